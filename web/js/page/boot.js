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
  const [loading, bar] = [still.querySelector('.loading'), still.querySelector('progress')];

  // A file that can change has a hash in its name. So these names tell one version of the page from another.
  const named = [...document.querySelectorAll('link[href^="./"]')].map((link) => link.getAttribute('href'));
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  /** @param {string} name */
  const key = (name) => `${name}:${location.pathname.replace(/[^/]*$/, '')}`;
  // For the program: see `web/src/platform/mod.rs` and `web/js/page/part.js`.
  globalThis.replicascopeSite = { read, key, renew, tellAround };
  // The browser has taken the page from its cache, without asking the server.
  if (visit?.transferSize === 0) renew();

  // Once a visitor has chosen from a list, browsers ignore the attribute `selected`, and Yew sets nothing else.
  new MutationObserver((changes) => {
    for (const { target } of changes) if (target instanceof HTMLOptionElement && target.hasAttribute('selected')) target.selected = true;
  }).observe(document.getElementById('app'), { attributeFilter: ['selected'], subtree: true });

  // The page puts names from right to left between two invisible characters. Nobody wants to copy those.
  document.addEventListener('copy', (event) => {
    const text = String(getSelection());
    const clean = text.replace(/[\u2068\u2069]/g, '');
    if (clean === text || /** @type {Element} */ (event.target).matches?.('input, textarea')) return;
    event.clipboardData.setData('text/plain', clean);
    event.preventDefault();
  });

  // Only a figure in somebody else's page needs its styles.
  const isFigure = /view(%20)*=(%20)*figure/i.test(location.href);
  if (isFigure && !program) {
    const styles = document.createElement('link');
    styles.rel = 'stylesheet';
    styles.href = new URL('figure.css', document.baseURI).href;
    document.head.append(styles);
  }

  // A figure grows with its frame. CSS can't divide one length by another in all browsers, so it gets the size as numbers.
  const measure = () => {
    document.documentElement.style.setProperty('--frame-w', `${innerWidth}`);
    document.documentElement.style.setProperty('--frame-h', `${innerHeight}`);
  };
  if (isFigure) {
    measure();
    addEventListener('resize', measure);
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
    const [text, remedy, mayPass] = explain(error);
    say(text, remedy, mayPass);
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

  async function start() {
    if (!hasWebAssembly) throw new Error('WebAssembly is not available');
    if (!isRecent) throw new Error('WebAssembly is too old here');
    const page = program ?? (await import(new URL(js, document.baseURI).href));
    const answer = await fetch(wasm);
    if (!answer.ok) throw new Error(`${answer.status} ${answer.statusText}`);
    count(answer.clone()).catch(() => {});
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
    // If a server compresses the file, its header says nothing about what comes out. So the build writes the length here.
    const all = globalThis.PROGRAM_BYTES ?? Number(headers.get('content-length'));
    if (!all) return;
    const reader = body.getReader();
    let bytes = 0;
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      bytes += piece.value.length;
      loading.lastElementChild.textContent = `: ${Math.floor((100 * bytes) / all)} %`;
      bar.value = bytes / all;
    }
    // The rest comes in further files, whose size is not known here.
    bar.removeAttribute('value');
    loading.lastElementChild.textContent = '';
  }

  /**
   * What happened, what to do about it, and whether another try may help.
   * @param {unknown} error
   * @returns {[string, string, boolean?]}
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
      `Check your connection, or whether an extension blocks this page. The browser says: ${error}`,
      true,
    ];
  }

  /**
   * Puts the message at the top, above the recording.
   * @param {string} what
   * @param {string} remedy
   * @param {boolean} [mayPass] Whether to offer another try.
   */
  function say(what, remedy, mayPass) {
    const notice = document.createElement('div');
    notice.className = 'notice';
    notice.setAttribute('role', 'alert');
    for (const text of [what, remedy]) {
      const paragraph = document.createElement('p');
      paragraph.textContent = text;
      notice.append(paragraph);
    }
    if (mayPass) notice.append(Object.assign(document.createElement('button'), { textContent: 'Try again', onclick: () => location.reload() }));
    loading.remove();
    bar.remove();
    for (const controls of still.querySelectorAll('.sidebar, .activities')) controls.toggleAttribute('inert', true);
    (still.isConnected ? still.firstElementChild : document.getElementById('app')).append(notice);
  }
})();
