// Starts the page: loads the script and the WebAssembly that Trunk built, and says plainly when it can't.
//
// A file of its own because the page's policy forbids inline scripts, and a classic script because a module would
// not even be loaded where the page is opened from disk, which is when a plain message is needed most.
// `Trunk.toml` writes the tag that loads this file, and names the two others on it.
//
// It also does its part of what `offline.js` describes, because frames and first visits have no service worker.
(() => {
  const { js, wasm } = /** @type {HTMLElement} */ (document.currentScript).dataset;
  // In the page that is one file, the program is there already.
  const program = globalThis.replicascope;
  // The lessons are pages of their own, which that file does not have.
  if (program) document.documentElement.classList.add('alone');
  const hasWebAssembly = typeof WebAssembly === 'object';
  // The smallest program with a reference to something outside: browsers from before 2022 refuse it, and Replicascope too.
  const isRecent = hasWebAssembly && WebAssembly.validate(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 1, 5, 1, 96, 1, 111, 0));
  const still = document.querySelector('.still');
  const loading = still.querySelector('.loading');

  // A file that can change has a hash in its name. So these names tell one version of the page from another.
  const named = [...document.querySelectorAll('link[href^="./"]')].map((link) => link.getAttribute('href'));
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  /** @param {string} name */
  const key = (name) => `${name}:${location.pathname.replace(/[^/]*$/, '')}`;
  /** @type {Promise<unknown> | undefined} */
  let styling;
  // For the program: see `web/src/platform/mod.rs` and `web/js/page/part.js`.
  globalThis.replicascopeSite = { read, key, renew, loadStyles };
  // The browser has taken the page from its cache, without asking the server.
  if (visit?.transferSize === 0) renew();

  // The page is drawn behind the recording, which goes when the stage is there: so nothing blinks.
  const app = document.getElementById('app');
  new MutationObserver((_, observer) => {
    const drawn = still.matches('.elsewhere') ? '.still ~ div > *' : '[data-stage-ready]';
    if (!app.querySelector(`${drawn}, #app > .notice`)) return;
    observer.disconnect();
    const hadFocus = still.contains(document.activeElement);
    still.remove();
    if (hadFocus) /** @type {HTMLElement | null} */ (app.querySelector('.play'))?.focus();
  }).observe(app, { attributeFilter: ['data-stage-ready'], childList: true, subtree: true });

  // Once a visitor has chosen from a list, browsers ignore the attribute `selected`, and Yew sets nothing else.
  new MutationObserver((changes) => {
    for (const { target } of changes) if (target instanceof HTMLOptionElement && target.hasAttribute('selected')) target.selected = true;
  }).observe(app, { attributeFilter: ['selected'], subtree: true });

  // The page puts names from right to left between two invisible characters. Nobody wants to copy those.
  document.addEventListener('copy', (event) => {
    const text = String(getSelection());
    const clean = text.replace(/[\u2068\u2069]/g, '');
    if (clean === text || /** @type {Element} */ (event.target).matches?.('input, textarea')) return;
    event.clipboardData.setData('text/plain', clean);
    event.preventDefault();
  });

  // An address with a name asks for another story or page: no recording of the playground then.
  if (location.hash.length > 1) still.classList.add('elsewhere');
  else runFilm();

  // Only a figure in somebody else's page needs its styles.
  if (!program && /[?&]view=figure/.test(location.hash)) {
    const styles = document.createElement('link');
    styles.rel = 'stylesheet';
    styles.href = new URL('figure.css', document.baseURI).href;
    document.head.append(styles);
  }

  // The page around a figure may ask for something before the program can listen, as reveal.js does.
  if (window !== window.parent) {
    const early = [];
    globalThis.earlyMessages = early;
    addEventListener('message', (event) => {
      if (early.length < 20) early.push(event);
    });
  }

  tellAround({ type: 'loading' });
  start().then(keepForLater).catch(async (error) => {
    console.error(error);
    await renew();
    const [text, remedy] = explain(error);
    say(text, remedy);
    tellAround({ type: 'error', text });
  });

  /** @param {object} message For the page around this one, if there is any. */
  function tellAround(message) {
    if (window !== window.parent) parent.postMessage({ replicascope: 1, ...message }, '*');
  }

  /**
   * Reads a file as the server has it now or, without a network, as the browser has kept it.
   * @param {string} path
   * @param {(content: string | ArrayBuffer | undefined) => void} done
   * @param {'text' | 'arrayBuffer'} form
   */
  function read(path, done, form = 'text') {
    fetch(path, { cache: 'no-cache' })
      .catch(() => fetch(path, { cache: 'force-cache' }))
      .then((answer) => answer[form]().then((content) => (answer.ok ? content : undefined)))
      .then(done, () => done(undefined));
  }

  // Loads the page again if the server has another version. In that case, the promise is never settled.
  async function renew() {
    if (program || !globalThis.IS_BUILT) return;
    const page = await new Promise((done) => read(location.href, done));
    if (!page?.includes('data-js') || named.every((name) => page.includes(name))) return;
    try {
      // If a reload has brought the same version again, another one would not help.
      if (visit.type === 'reload' && sessionStorage[key('replicascope.left')] === js) return;
      sessionStorage[key('replicascope.left')] = js;
    } catch {
      if (visit?.type === 'reload') return;
    }
    location.reload();
    await new Promise(() => {});
  }

  // Loads the style sheets that `index.html` has disabled, each in its place in the cascade. The next call tries again
  // those that have failed.
  function loadStyles() {
    const load = (/** @type {Element} */ disabled) => new Promise((done, fail) => {
      // Not every browser says when a link has loaded that was disabled before.
      const link = document.createElement('link');
      link.rel = 'stylesheet';
      link.href = disabled.getAttribute('href');
      link.onload = done;
      link.onerror = () => {
        link.replaceWith(disabled);
        styling = undefined;
        fail(new Error(`${link.href} did not load`));
      };
      disabled.replaceWith(link);
    });
    styling ??= Promise.all([...document.querySelectorAll('link[disabled]')].map(load));
    return styling;
  }

  async function start() {
    if (!hasWebAssembly) throw new Error('WebAssembly is not available');
    if (!isRecent) throw new Error('WebAssembly is too old here');
    const page = program ?? (await import(new URL(js, document.baseURI).href));
    const answer = await fetch(wasm);
    if (!answer.ok) throw new Error(`${answer.status} ${answer.statusText}`);
    count(answer.clone()).catch(() => {});
    // Only the built site has its program in parts. In one piece, it can draw any view at once.
    if (!globalThis.IS_BUILT) await loadStyles();
    await page.default({ module_or_path: answer });
  }

  // Keeps the site for visits without a network, once nothing that is needed now is on its way. Only the built site is kept: not
  // for a frame in another page, and not if the visitor wants to save data.
  function keepForLater() {
    if (!globalThis.IS_BUILT || program || window !== window.parent || /** @type {any} */ (navigator).connection?.saveData) return;
    setTimeout(() => navigator.serviceWorker?.register(new URL('offline.js', document.baseURI)).catch(() => {}), 5000);
  }

  /**
   * Says how much has come.
   * @param {Response} answer
   */
  async function count({ headers, body }) {
    // The length of what is sent packed says nothing about what comes out.
    const all = headers.has('content-encoding') ? 0 : Number(headers.get('content-length'));
    const reader = body.getReader();
    let bytes = 0;
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      bytes += piece.value.length;
      loading.lastElementChild.textContent = all ? `: ${Math.floor((100 * bytes) / all)} %` : `: ${(bytes / 1e6).toFixed(1)} MB so far`;
    }
  }

  // The recording moves by itself. This adds what is said meanwhile, and the button that stops it.
  function runFilm() {
    const films = [.../** @type {NodeListOf<SVGSVGElement>} */ (still.querySelectorAll('.film'))];
    const [film] = films;
    const lines = [.../** @type {NodeListOf<HTMLElement>} */ (still.querySelectorAll('[data-from-s]'))];
    const end_s = Number(lines[lines.length - 1].dataset.fromS);
    /** @type {HTMLButtonElement} */
    const button = still.querySelector('.play');
    const icon = button.querySelector('path');
    const PAUSE = ['Pause', icon.getAttribute('d')];
    const PLAY = ['Play', 'M2 0.5L13 7L2 13.5z'];
    const AGAIN = ['Play again', 'M7 1a6 6 0 1 0 6 6h-2.2A3.8 3.8 0 1 1 7 3.2V6l4.4-3.6L7-1z'];
    const isOver = () => film.getCurrentTime() >= end_s;

    const tell = () => {
      const [word, drawn] = isOver() ? AGAIN : film.animationsPaused() ? PLAY : PAUSE;
      if (button.lastChild.textContent !== word) {
        button.lastChild.textContent = word;
        icon.setAttribute('d', drawn);
      }
      // Where motion is reduced the picture stays at its beginning, and so does what is said.
      if (matchMedia('(prefers-reduced-motion: reduce)').matches) return;
      const said = lines.filter((line) => Number(line.dataset.fromS) <= film.getCurrentTime()).pop();
      for (const line of lines) line.hidden = line !== said;
    };
    button.onclick = () => {
      const goesOn = isOver() || film.animationsPaused();
      for (const each of films) {
        if (isOver()) each.setCurrentTime(0);
        if (goesOn) each.unpauseAnimations();
        else each.pauseAnimations();
      }
      tell();
    };
    button.hidden = false;
    // Until the page has taken over.
    const telling = setInterval(() => (still.nextElementSibling || !still.isConnected ? clearInterval(telling) : tell()), 100);
  }

  /**
   * What happened, and what to do about it.
   * @param {unknown} error
   * @returns {[string, string]}
   */
  function explain(error) {
    if (!hasWebAssembly) {
      return [
        'Replicascope needs WebAssembly, and this browser does not offer it.',
        'Some browsers switch it off in their strictest security mode: allow it for this page and reload, or open the page in a current Firefox, Chrome, Edge or Safari.',
      ];
    }
    if (!isRecent) {
      return [
        'This browser is too old for Replicascope.',
        'Update it, or open the page in a current Firefox, Chrome, Edge or Safari. On an iPhone or iPad, Safari is updated with the system.',
      ];
    }
    if (location.protocol === 'file:') {
      return [
        'Replicascope can’t start from a file: browsers load its code only from a web server.',
        'Open “replicascope.html” beside this file: it has everything inside. Or put the folder on any web server.',
      ];
    }
    if (origin === 'null') {
      return [
        'Replicascope can’t start in this frame: the page around it does not let the frame load anything.',
        'The author of that page can write sandbox="allow-scripts allow-same-origin". Or use “replicascope.html”, which has everything inside, if its server allows inline scripts.',
      ];
    }
    return [
      'Replicascope could not start: its code did not load.',
      `Reload the page. If that does not help, check your connection, or whether an extension blocks this page. The browser says: ${error}`,
    ];
  }

  /**
   * Puts the message at the top, above the recording.
   * @param {string} what
   * @param {string} remedy
   */
  function say(what, remedy) {
    const notice = document.createElement('div');
    notice.className = 'notice';
    notice.setAttribute('role', 'alert');
    for (const text of [what, remedy]) {
      const paragraph = document.createElement('p');
      paragraph.textContent = text;
      notice.append(paragraph);
    }
    loading.remove();
    (still.isConnected ? still.firstElementChild : document.getElementById('app')).append(notice);
  }
})();
