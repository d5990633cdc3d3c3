// For the pages of `docs/` that belong to the site: works the bar's buttons, puts the site's own address into the examples, and
// adds a button to copy each. It also does what `boot.js` does to keep a page up to date: see `offline.js`.
//
// This script is in the head and not deferred, so that the page has its colours before it is visible.
(() => {
  /** The examples have this address instead of the site's. `crates/dev/xtask/src/documents/page.rs` uses it too. */
  const EXAMPLE = 'https://example.org/replicascope/';

  /** The theme that the visitor has chosen. */
  const THEME = 'replicascope.theme';
  /** The sites on one origin keep their choices apart by this. */
  const FOLDER = new URL('.', location.href).pathname;
  /** The language that the visitor has chosen: see `web/src/app/language.rs`. */
  const LANGUAGE = `replicascope.language:${FOLDER}`;
  /** The visitor's run in the playground: see `web/src/app/routing.rs`. */
  const PLAYGROUND = `replicascope.playground:${FOLDER}`;
  /** The run to which “Back to the run” leads: see the same file. */
  const LEFT_RUN = `replicascope.left-run:${FOLDER}`;

  const root = document.documentElement;
  root.classList.add('scripted');
  const chosen = withStorage(() => localStorage.getItem(THEME));
  if (chosen) root.dataset.theme = chosen;

  const site = new URL('.', document.baseURI).href;

  /** @type {Record<string, string>} A translated page has them in its head: see `crates/dev/xtask/src/documents/scripts.rs`. */
  const translations = JSON.parse(document.querySelector('script#translations')?.textContent ?? '{}').contexts?.site ?? {};
  /** @type {(text: string, values?: Record<string, unknown>) => string} The build finds each literal that this is called with. */
  const tr = (text, values = {}) => (translations[text] ?? text).replace(/\{(\w+)\}/g, (_, name) => String(values[name]));

  /** `lang=` in the query or the fragment of an address. */
  const NAMED_LANGUAGE = /([?&#]lang=)([a-z]{2,3}(?:-[a-z\d]{1,8})*)(?![\w-])/gi;
  const namedLanguage = () => [...location.href.matchAll(NAMED_LANGUAGE)].at(-1)?.[2];
  const chosenLanguage = () => namedLanguage() ?? withStorage(() => sessionStorage.getItem(LANGUAGE) ?? localStorage.getItem(LANGUAGE));
  /** The language of the figures in a translated page. It may be a regional form of the page's own. */
  const figureLanguage = () => (chosenLanguage() && !otherPage(chosenLanguage()) ? chosenLanguage() : root.lang);
  // For `learn.js`.
  globalThis.replicascopePage = { tr, figureLanguage };

  followAddress();
  addEventListener('hashchange', () => namedLanguage() && followAddress());
  // After Back, the page may be as it was left, while the choice is not.
  addEventListener('pageshow', ({ persisted }) => persisted && goTo(chosenLanguage()));
  // From now on, the way back leads to this page.
  addEventListener('pageshow', () => withStorage(() => sessionStorage.removeItem(LEFT_RUN)));
  // The list can be used while the page's other scripts are still loading.
  document.addEventListener('change', ({ target }) => {
    if (target instanceof HTMLSelectElement && target.matches('.language')) chooseLanguage(target.value);
  });

  renew().catch(() => {});
  // Some hosts have no page for a folder. Others send `index.html` on to an address from which the site does not work.
  const needsName = fetch(site).then((answer) => answer.text().then(() => [403, 404].includes(answer.status))).catch(() => false);
  if (globalThis.IS_BUILT && window === window.parent && !(/** @type {any} */ (navigator).connection?.saveData)) {
    setTimeout(() => navigator.serviceWorker?.register(`${site}offline.js`).catch(() => {}), 5000);
  }

  document.addEventListener('DOMContentLoaded', () => {
    workTheBar();
    replaceInExamples(EXAMPLE, site);
    needsName.then((isNeeded) => {
      if (!isNeeded) return;
      nameThePage();
      // The gallery adds its links later.
      new MutationObserver(nameThePage).observe(document.body, { childList: true, subtree: true });
    });
    // On a phone, each row looks like a paragraph, so each cell shows the heading of its column.
    for (const table of document.querySelectorAll('table')) {
      const heads = [...table.rows[0].cells].map((cell) => cell.textContent);
      for (const cell of table.querySelectorAll('td')) cell.dataset.head = heads[cell.cellIndex];
    }
    const said = document.createElement('p');
    said.className = 'unseen';
    said.setAttribute('role', 'status');
    document.body.append(said);
    for (const example of document.querySelectorAll('pre')) {
      const button = document.createElement('button');
      button.type = 'button';
      button.className = 'copy';
      button.textContent = 'Copy';
      button.addEventListener('click', () => {
        const copied = copy(example.textContent.trimEnd());
        button.textContent = copied ? 'Copied' : 'Select it, and copy it by hand';
        said.textContent = button.textContent;
        setTimeout(() => {
          button.textContent = 'Copy';
          said.textContent = '';
        }, 2000);
      });
      example.before(button);
    }
  });

  /**
   * @template T
   * @param {() => T} use
   */
  function withStorage(use) {
    try {
      return use();
    } catch {
      // A frame may have no storage.
      return undefined;
    }
  }

  /**
   * This page in a language, if that is another file. `es-MX` gets `es`, and a language without pages gets English.
   * The manuals and the pages of a SCORM package have no other file.
   * @param {string} tag
   */
  function otherPage(tag) {
    const pages = [.../** @type {NodeListOf<HTMLLinkElement>} */ (document.querySelectorAll('link[hreflang]'))];
    const inLanguage = (/** @type {string} */ wanted) => pages.find(({ hreflang }) => hreflang.toLowerCase() === wanted.toLowerCase());
    const page = inLanguage(tag) ?? inLanguage(tag.split('-')[0]) ?? inLanguage('en');
    return page?.hreflang === root.lang ? undefined : page?.href;
  }

  /**
   * Goes to this page in a language. Returns whether that is another file.
   * @param {string | null | undefined} tag
   */
  function goTo(tag) {
    const page = tag && otherPage(tag);
    if (page) location.replace(page + location.search + location.hash);
    return Boolean(page);
  }

  /** The language of the address comes first, and stays for the tab. Then come the visitor's choice and the browser's. */
  function followAddress() {
    const tag = namedLanguage() ?? (isChosenByAddress() ? root.lang : undefined);
    if (tag) withStorage(() => sessionStorage.setItem(LANGUAGE, tag));
    if (goTo(tag ?? chosenLanguage() ?? browserLanguage())) root.hidden = true;
  }

  /** The first language that the browser asks for and this page has. A page in a frame ignores the browser. */
  function browserLanguage() {
    const offered = [...document.querySelectorAll('link[hreflang]')].map((link) => link.getAttribute('hreflang'));
    const asked = window === window.parent ? navigator.languages : [];
    return asked.map((tag) => tag.toLowerCase().split('-')[0]).find((tag) => offered.includes(tag));
  }

  /** Whether the address of a translated page makes a new choice, as `lang=es` does on the page with the program. */
  function isChosenByAddress() {
    if (root.lang === 'en') return false;
    const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    const isFromOutside = visit?.type === 'navigate' && !document.referrer.startsWith(site);
    // If the browser has led here, nobody has chosen, and a story in another language keeps its own.
    if (!chosenLanguage()) return browserLanguage() !== root.lang;
    return isFromOutside && Boolean(otherPage(chosenLanguage()));
  }

  function linkToTheRun() {
    const run = withStorage(() => sessionStorage.getItem(PLAYGROUND));
    for (const link of run ? document.querySelectorAll('.topbar :is(.brand, [href*="#playground"])') : []) {
      link.setAttribute('href', `${link.getAttribute('href').split('#')[0]}#${run}`);
    }
  }

  function workTheBar() {
    linkToTheRun();
    /** @type {HTMLElement} */
    const menu = document.querySelector('.more-ways');
    // A SCORM package has none.
    if (!menu) return;
    const ways = menu.parentElement;
    const language = ways.querySelector('select');
    const show = (/** @type {boolean} */ isOpen) => {
      // The entry with the focus disappears.
      if (!isOpen && document.activeElement.closest('.ways.open .listed')) menu.focus();
      menu.setAttribute('aria-expanded', String(ways.classList.toggle('open', isOpen)));
    };
    document.addEventListener('click', ({ target }) => language.contains(/** @type {Node} */ (target)) || show(target === menu && !ways.matches('.open')));
    document.addEventListener('keydown', ({ key }) => key === 'Escape' && show(false));

    const theme = ways.querySelector('.theme');
    const isDark = () => (root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches);
    theme.setAttribute('aria-pressed', String(isDark()));
    theme.addEventListener('click', () => {
      root.dataset.theme = isDark() ? 'light' : 'dark';
      theme.setAttribute('aria-pressed', String(isDark()));
      withStorage(() => localStorage.setItem(THEME, root.dataset.theme));
    });
    showLanguage(language);
    workShare(ways.querySelector('.share-it'));
  }

  /**
   * Shows the choice in the bar's list.
   * @param {HTMLSelectElement} list
   */
  function showLanguage(list) {
    // After Back, the page may be as it was left, while the choice is not.
    const showChoice = () => {
      const tag = chosenLanguage() || root.lang;
      if (![...list.options].some(({ value }) => value === tag)) list.options[0].after(new Option(tag));
      list.value = tag;
    };
    showChoice();
    addEventListener('pageshow', showChoice);
  }

  /**
   * The lessons and the gallery have a page for each language. A manual stays English, but its figures follow the choice.
   * @param {string} tag
   */
  function chooseLanguage(tag) {
    // An address that names the old language would bring it back.
    if (namedLanguage()) history.replaceState(history.state, '', location.href.replace(NAMED_LANGUAGE, `$1${tag}`));
    withStorage(() => {
      for (const storage of [sessionStorage, localStorage]) storage.setItem(LANGUAGE, tag);
      const run = sessionStorage.getItem(PLAYGROUND);
      if (run) sessionStorage.setItem(PLAYGROUND, run.replace(NAMED_LANGUAGE, `$1${tag}`));
    });
    if (goTo(tag)) return;
    linkToTheRun();
    // A figure reads the choice when it starts. Its address has its run.
    for (const frame of document.querySelectorAll('iframe')) frame.contentDocument?.location.reload();
  }

  /**
   * Gives this page's link to the system's share sheet, or else copies it.
   * @param {HTMLElement} button
   */
  function workShare(button) {
    const said = Object.assign(document.createElement('p'), { className: 'link-copied' });
    said.setAttribute('aria-live', 'polite');
    button.closest('.topbar').append(said);
    /** @type {ReturnType<typeof setTimeout>} */
    let timer;
    const copyLink = () => {
      said.textContent = copy(location.href) ? tr('Link copied') : tr('Copy the link from the address bar');
      clearTimeout(timer);
      timer = setTimeout(() => said.replaceChildren(), 3000);
    };
    button.addEventListener('click', () => {
      if (!navigator.share) return copyLink();
      // If the visitor closes the sheet, that is an AbortError.
      navigator.share({ title: document.title, url: location.href }).catch(({ name }) => name === 'AbortError' || copyLink());
    });
  }

  /** Loads the page again if it came from the browser's cache, and the server has another text by now. */
  async function renew() {
    const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
    if (visit.transferSize > 0 || visit.type === 'reload') return;
    const text = async (/** @type {RequestCache} */ cache) => {
      const answer = await fetch(location.href, { cache });
      if (!answer.ok) throw new Error(answer.statusText);
      return answer.text();
    };
    if ((await text('force-cache')) !== (await text('no-cache'))) location.reload();
  }

  /** Writes `index.html` into all links, frames and examples that name only the site's folder. */
  function nameThePage() {
    for (const name of ['href', 'src']) {
      for (const element of document.querySelectorAll(`[${name}="./"], [${name}^="./#"]`)) {
        element.setAttribute(name, element.getAttribute(name).replace('./', 'index.html'));
      }
    }
    replaceInExamples(`${site}#`, `${site}index.html#`);
  }

  /**
   * @param {string} old
   * @param {string} text
   */
  function replaceInExamples(old, text) {
    for (const code of document.querySelectorAll('code')) {
      if (code.textContent.includes(old)) code.textContent = code.textContent.replaceAll(old, text);
    }
  }

  /**
   * Copies a text, and returns whether that worked. The newer clipboard API needs HTTPS, which a course's site may not
   * have.
   * @param {string} text
   */
  function copy(text) {
    /** @param {ClipboardEvent} event */
    const write = (event) => {
      event.clipboardData.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', write);
    const copied = document.execCommand('copy');
    document.removeEventListener('copy', write);
    return copied;
  }
})();
