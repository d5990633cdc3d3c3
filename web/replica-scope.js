/**
 * `<replica-scope story="double-transfer">`: a figure of Replicascope in any page.
 * In place of a name, the element can have a scenario as its text. It never changes its own content, which may belong to Vue or
 * React: it only hides that, and adds the frame.
 *
 * It gives the frame a title and a height, unless `height` or CSS sets the element's, and passes on what the figure says as events: `replica-ready`,
 * `replica-cursor`, `replica-broken`, `replica-changed`, `replica-ended`, `replica-result`, `replica-error`.
 * `play()`, `pause()`, `seek()`, `set()`, `reset()` and `run()` ask it for something.
 * `picture()` is answered by `replica-picture`. Calls before `replica-ready` wait for it.
 *
 * A classic script, because a page may load one from any other site, and a module only if that site allows it.
 */
(() => {
  // A program that is bundled may also run on a server, to write the page there. A server has no elements.
  if (!globalThis.customElements) return;

  /** The version of the messages between a page and a figure. */
  const VERSION = 1;

  /** The attributes that set up the playground, and so imply it. */
  const OF_THE_PLAYGROUND = ['v', 'mode', 'n', 'w', 'r', 'lag', 'whatif', 'what-if', 'fault', 'arranged', 'preset', 'fix', 'with', 'do', 'lanes', 'promise'];

  /** The attributes that are parameters of the figure's URL. */
  const PARTS = ['src', 'seed', 'at', 'show', 'knobs', 'choices', 'captions', 'print', 'play', 'theme', 'lang', 'moves', ...OF_THE_PLAYGROUND];

  /** The attributes that size the element, as those of a frame do. */
  const SIZES = ['width', 'height'];

  /** Attributes of frameworks, those of HTML without a property of the same name, and one that older embed codes of Compare have. */
  const FOREIGN = /^((data|aria|ng|hx|v|x)-|item|on|_)|[:@.]|^(class|is|key|ref|markdown|exportparts|xmlns|often)$/;

  /** The attributes that hold changes: of the run, and of a second one beside it. */
  const CHANGES = ['set', 'beside'];

  /** The attributes that change a story. If the element names none, they change “The double transfer”, as in an address. */
  const OF_A_STORY = [...CHANGES, 'seed', 'at', 'knobs'];

  /** How many calls wait for a figure. After that, the oldest ones are dropped. */
  const WAITING_MAX = 100;

  /** How long a frame may be silent after it has loaded. A site of version 1 says nothing until its program runs. */
  const PATIENCE_MS = 5000;

  /** The same, if there is another address to try. */
  const SHORT_PATIENCE_MS = 1000;

  /** The height of a frame until its figure asks for one, in pixels. */
  const HEIGHT = 640;

  /**
   * A low window, as on a phone held sideways, and the most that a figure takes of it. A page in a frame may be low only because that
   * frame follows its content, so there it also takes a touch screen.
   */
  const LOW = `screen and (max-height: 499px) and (orientation: landscape)${window === window.parent ? '' : ' and (pointer: coarse)'}`;
  const LOW_HEIGHT = 'max(95svh, 280px)';

  /** The slot of the frame, and of a notice. No other child of the element is shown. */
  const SLOT = 'replicascope';

  const JOINED = 'The story in this figure is all on one line, so it can’t be read. Vue and JSX join the lines of a template. Pass the story as a string, or name its file in “src”. In Vue, you can also put it into <pre>.';

  const NO_STORY = 'This figure has no story. Name one in “story” or “src”, or write one between the tags. In Markdown, put a <div> around the element.';

  /** The folder of the site: that of this script, unless the element says another. A program that is bundled has none. */
  const { src } = /** @type {HTMLScriptElement} */ (document.currentScript) ?? {};
  const HOME = src && new URL('.', src).href;

  /** Where an element without `site` has its site, unless it uses the simulation that comes with this script. */
  const folder = () => new URL(HOME ?? 'replicascope/', document.baseURI);

  /**
   * The simulation that comes with this script, for elements without `site`. `web/package/kit.mjs` fills this in.
   * @type {{ address?: string, load?: () => Promise<{ default: string }> }}
   */
  const OWN = {};

  /** @type {Map<string, Promise<boolean>>} By the address of a folder: whether the site is there. */
  const FOUND = new Map();

  /** @type {Promise<unknown>} When the next figure that is out of sight may load: after the page, and after those before it. */
  let turn = new Promise((done) => (document.readyState === 'complete' ? done(undefined) : addEventListener('load', done)));

  const DEVICE_IS_DARK = matchMedia('(prefers-color-scheme: dark)');
  const themeOfDevice = () => (DEVICE_IS_DARK.matches ? 'dark' : 'light');

  /**
   * The story in a file, packed as in an address; nothing if there is no such file.
   * @param {string} src
   */
  async function pack(src) {
    const address = new URL(src, document.baseURI);
    // As the server has it now or, without a network, as the browser has kept it.
    const answer = await fetch(address, { cache: 'no-cache' }).catch(() => fetch(address, { cache: 'force-cache' }));
    // The figure finds out the encoding.
    const file = await answer.blob();
    // Some servers answer with a page if there is no such file.
    if (!answer.ok || (await file.text()).trim().startsWith('<')) return '';
    return packText(file);
  }

  /** @param {string | Blob} text */
  async function packText(text) {
    const packed = new Response(new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw')));
    const bytes = new Uint8Array(await packed.arrayBuffer());
    const letters = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
    return btoa(letters).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  }

  /**
   * Whether a folder of this page's host has the site.
   * @param {URL} address
   */
  function hasSite({ href, origin }) {
    if (!href.startsWith('http') || origin !== location.origin) return false;
    // Some servers answer with their own page if there is no such folder.
    const isSite = (page) => /<title>Replicascope/.test(page) && /<div id="?app\b/.test(page);
    const plainly = () => fetch(href).then((answer) => answer.text());
    if (!FOUND.has(href)) FOUND.set(href, fetchQuietly(href).catch(plainly).then(isSite, () => false));
    return FOUND.get(href);
  }

  /**
   * The text at an address. A worker asks for it, because a page's own request for what is not there is an error in the console.
   * It fails if the page's policy allows no such worker.
   * @param {string} address
   * @returns {Promise<string>}
   */
  async function fetchQuietly(address) {
    const program = `fetch(${JSON.stringify(address)}).then((answer) => answer.text()).catch(() => '').then((text) => postMessage(text))`;
    const source = URL.createObjectURL(new Blob([program], { type: 'text/javascript' }));
    const worker = new Worker(source);
    return new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = reject;
    }).finally(() => {
      worker.terminate();
      URL.revokeObjectURL(source);
    });
  }

  /** A line of the text form that says what there is. */
  const SETUP = /^(title|story|start|set|preset|version(?= \d)|leader(s|less)?|(one|single|many|multi)[ -]leaders?|primary|raft|chain)\s/i;

  /** A line of the text form in which a client does something. */
  const OPERATION = /\s((writes?|sets|puts)\s([^=]+=|\S+\s+(in)?to\s)|(adds?|inserts|removes?|subtracts|asks)\s.+\s(to|into|from|for)\s|(reads?|deletes?)\s+\S+(,|\s+(from|asking|via|at|gets?|sees|returns|and|->|→)\s|\s*$))/i;

  /** How JSON begins, perhaps with a comment. */
  const JSON_START = /^(\s*\/\/.*\n)*\s*(\{|\/\*)/;

  /**
   * Whether a text is meant as a scenario, and not as words for pages without this script. In doubt it is one, because then a mistake
   * gets its own error.
   * @param {string} text
   */
  function isScenario(text) {
    const lines = text.split('\n').map((line) => line.trim()).filter((line) => !/^(#|\/\/|$)/.test(line));
    // If its lines were joined, a scenario may be one long comment.
    if (lines.length === 0) return text.trim() !== '';
    if (JSON_START.test(text) || /^version \d+\s*(#|$)/i.test(lines[0]) || /\w ?= ?\S/.test(text)) return true;
    const has = (/** @type {RegExp} */ kind) => lines.some((line) => kind.test(line));
    if (!/[.!?…]$/.test(lines.at(-1))) return SETUP.test(lines[0]) || has(OPERATION);
    // Sentences need both kinds of line, and must begin with one of them.
    return has(SETUP) && has(OPERATION) && (SETUP.test(lines[0]) || OPERATION.test(lines[0]));
  }

  /**
   * The text of a node with its line breaks, and without what the element has added.
   * @param {Node} node
   * @returns {string}
   */
  function textOf(node) {
    if (node instanceof Text) return node.data;
    if (!(node instanceof Element) || node.slot === SLOT) return '';
    const text = [...node.childNodes].map(textOf).join('');
    return node.matches('br, p, div') ? `${text}\n` : text;
  }

  /**
   * The scenario that is written in an element, without the indent of the HTML; undefined if the element has other content.
   * @param {Element} element
   * @param {boolean} hadOne If it had a scenario before, whatever it has now is one too.
   */
  function textInside(element, hadOne) {
    // Around a block of code, Markdown tools put its language, a button or the numbers of its lines.
    const block = element.querySelector('pre code') ?? element.querySelector('pre');
    const text = textOf(block ?? element);
    if (!block && !hadOne && (element.querySelector('a, img') || !isScenario(text))) return undefined;
    const lines = text.replace(/^\s*\n/, '').trimEnd().split('\n');
    const indent = lines.reduce((least, line) => (line.trim() ? Math.min(least, line.search(/\S/)) : least), Infinity);
    return lines.map((line) => line.slice(indent)).join('\n');
  }

  /**
   * Markdown puts the element into a paragraph, which a `<pre>` in it ends. The parser then leaves the element empty, with its block
   * directly after that paragraph, and an empty paragraph after the block.
   * @param {Element} element
   */
  function takeBackBlock(element) {
    const isCutOff = !element.textContent.trim() && !element.nextSibling && element.parentNode.nodeName === 'P';
    const block = element.parentNode.nextSibling;
    if (isCutOff && block instanceof HTMLPreElement && block.matches(':has(+ p:empty)')) element.append(block);
  }

  /**
   * The theme of a page, by the colour of its text, if it is not the one that the reader's device asks for.
   * @param {Element} element
   */
  function themeAround(element) {
    const { color } = getComputedStyle(element);
    if (!color) return undefined;
    const [red, green, blue] = channels(color);
    const theme = 0.3 * red + 0.6 * green + 0.1 * blue > 128 ? 'dark' : 'light';
    return theme === themeOfDevice() ? undefined : theme;
  }

  /**
   * Red, green and blue, from 0 to 255. Only a canvas can convert the other notations, such as `oklch()`.
   * @param {string} color
   */
  function channels(color) {
    if (color.startsWith('rgb')) return color.match(/[\d.]+/g).map(Number);
    const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    return [...canvas.getImageData(0, 0, 1, 1).data];
  }

  /**
   * Makes the element a block whose frame fills it, if the page gives it a height. The page's own styles win over these.
   * @param {Element} element
   */
  function attachBox(element) {
    const root = element.attachShadow({ mode: 'open' });
    root.append(Object.assign(document.createElement('slot'), { name: SLOT }));
    // A page's policy may forbid `<style>`. Safari has these sheets since 16.4.
    if (!root.adoptedStyleSheets) return;
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(`:host(:not([hidden])) { display: block; break-inside: avoid }
      slot { display: flex; flex-direction: column; height: 100%; min-height: inherit; max-height: inherit }
      ::slotted(iframe) { flex: auto; min-height: 0 }
      @media ${LOW} { ::slotted(iframe) { height: min(var(--asked), ${LOW_HEIGHT}) !important } }
      @media print { ::slotted(iframe) { height: 460px !important } }`);
    root.adoptedStyleSheets = [sheet, new CSSStyleSheet()];
  }

  /**
   * The CSS size that `width` or `height` gives: a number of pixels, or any value of that property but 0, which would hide the figure.
   * @param {Element} element
   * @param {string} name
   */
  function sizeOf(element, name) {
    const size = (element.getAttribute(name) ?? '').trim().replace(/^([\d.]+)\s*([a-z%]*)$/i, (_, number, unit) => number + (unit || 'px'));
    return parseFloat(size) !== 0 && CSS.supports(name, size) ? size : undefined;
  }

  /**
   * Gives the element the size of its attributes. It is never wider than its room or higher than a low window, and on paper it has its usual height.
   * @param {Element} element
   */
  function applySize(element) {
    const [width, height] = SIZES.map((name) => sizeOf(element, name));
    element.shadowRoot.adoptedStyleSheets?.[1].replaceSync(`${width ? `:host { width: ${width}; max-width: 100% }` : ''}
      ${height ? `@media screen { :host { height: ${height} } } @media ${LOW} { :host { max-height: ${LOW_HEIGHT} } }` : ''}`);
  }

  /**
   * Gives a frame the height that its figure asks for.
   * @param {HTMLIFrameElement} frame
   * @param {string} height
   */
  function setHeight(frame, height) {
    frame.style.height = height;
    frame.style.setProperty('--asked', height);
  }

  /**
   * Repeats a key of a presenter's remote that was pressed in a frame, where the page can't hear it.
   * @param {HTMLIFrameElement} frame
   * @param {string} key
   */
  function press(frame, key) {
    // reveal.js knows keys by these numbers.
    const keyCode = { PageUp: 33, PageDown: 34 }[key];
    const init = { key, code: key, keyCode, bubbles: true, cancelable: true, composed: true };
    // If the page has used it, the figure's slide may be gone. Then the next keys are the page's too.
    if (!keyCode || frame.dispatchEvent(new KeyboardEvent('keydown', init))) return;
    frame.blur();
    if (document.fullscreenElement === frame) document.exitFullscreen();
  }

  /**
   * Loads a frame that the reader has not come near, because a browser does not wait for it when it prints. A hidden one is not printed.
   * @param {Element} element
   * @param {HTMLIFrameElement} frame
   */
  async function loadUnseen(element, frame) {
    const savesData = /** @type {any} */ (navigator).connection?.saveData;
    if (savesData || frame.getClientRects().length === 0) return;
    frame.loading = 'eager';
    await new Promise((done) => {
      for (const type of ['ready', 'error']) element.addEventListener(`replica-${type}`, done, { once: true });
      setTimeout(done, PATIENCE_MS);
    });
  }

  /**
   * Removes older frames and notices.
   * @param {Element} element
   * @param {HTMLIFrameElement} frame
   */
  function keepOnly(element, frame) {
    for (const child of [...element.children]) if (child.slot === SLOT && child !== frame) child.remove();
  }

  /**
   * The attributes that mean nothing to us or to HTML. They go into the URL, so that the figure reports them.
   * @param {Element} element
   */
  function unknownAttributes(element) {
    const known = new Set(ReplicaScope.observedAttributes);
    for (const property in HTMLIFrameElement.prototype) known.add(property.toLowerCase());
    for (const name of SIZES) if (element.getAttribute(name) && !sizeOf(element, name)) known.delete(name);
    const isUnknown = (/** @type {Attr} */ { name, value }) => !known.has(name) && !FOREIGN.test(name) && `${name}=${value}` !== 'view=figure';
    return [...element.attributes].filter(isUnknown).map(({ name }) => name);
  }

  /** @type {(element: Element, type: string, detail: object) => boolean} */
  const tell = (element, type, detail) => element.dispatchEvent(new CustomEvent(`replica-${type}`, { detail, bubbles: true }));

  class ReplicaScope extends HTMLElement {
    static observedAttributes = ['story', 'text', 'site', ...SIZES, ...CHANGES, ...PARTS];

    /** @type {HTMLIFrameElement | undefined} */
    #frame;

    /** @type {'silent' | 'loading' | 'ready'} What the frame has said so far. */
    #state = 'silent';

    /** The address of the page in the frame, without the part after the `#`. */
    #page = '';

    /** @type {object[]} What was asked for before the figure was ready. */
    #waiting = [];

    /** The story of the file that `src` names, packed, if the file is where this page would find it. */
    #packed = '';

    /** Whether the folder has the site. It comes before the imported simulation, because it may have a teacher's own stories. */
    #hasSite = false;

    /** @type {{ text?: string, packed: string }} The scenario that is written in the element: as it is, and packed. */
    #inside = { packed: '' };

    /** How often a story was asked for. */
    #openings = 0;

    /** @type {string | undefined} The theme that the figure was given. Without one, it follows the device. */
    #theme;

    /** A framework may change the text, and remove the frame with it. */
    #content = new MutationObserver(() => {
      const isRemoved = this.#frame.parentNode !== this;
      const hasChanged = this.#readInside();
      if (isRemoved) this.#show();
      if (isRemoved || hasChanged) this.#open();
    });

    connectedCallback() {
      // Some servers answer with this very page if there is no site. It must not show itself without end.
      if (window !== window.parent && /^#[^?]*\?(.*&)?view=figure$/.test(location.hash)) return;
      // The parser may not have added the text yet.
      if (!this.#hasSource && document.readyState === 'loading') return document.addEventListener('DOMContentLoaded', this.#connectLate);
      // The frame stays a child, so that the page's own styles and scripts find it.
      if (!this.shadowRoot) attachBox(this);
      applySize(this);
      if (!this.#hasSource) takeBackBlock(this);
      this.#readInside();
      // An empty frame keeps the place while a file is loading.
      this.#show();
      this.#open();
      this.#content.observe(this, { childList: true, characterData: true, subtree: true });
      addEventListener('message', this.#hear);
      DEVICE_IS_DARK.addEventListener('change', this.#followTheme);
    }

    /** Reads the scenario in the element, unless an attribute names one. Returns whether it has changed. */
    #readInside() {
      const text = this.#hasSource ? undefined : textInside(this, this.#inside.text !== undefined);
      if (text === this.#inside.text) return false;
      this.#inside = { text, packed: '' };
      return true;
    }

    #connectLate = () => this.connectedCallback();

    /** Whether an attribute says where the story comes from. */
    get #hasSource() {
      return ['story', 'text', 'src'].some((name) => this.getAttribute(name));
    }

    disconnectedCallback() {
      document.removeEventListener('DOMContentLoaded', this.#connectLate);
      removeEventListener('message', this.#hear);
      DEVICE_IS_DARK.removeEventListener('change', this.#followTheme);
      this.#content.disconnect();
      this.#frame?.remove();
      this.#frame = undefined;
      this.#state = 'silent';
    }

    /** @param {string} name */
    attributeChangedCallback(name) {
      if (name === 'src') this.#packed = '';
      if (!this.#frame) return;
      if (SIZES.includes(name)) return applySize(this);
      this.#readInside();
      this.#open();
    }

    /** Shows the figure. A file is looked for from this page, as an image is; and if it is not there, in the folder of the site. */
    async #open() {
      // Meanwhile, somebody may remove the element or ask for another story.
      this.#openings += 1;
      const opening = this.#openings;
      const isOutdated = () => !this.#frame || opening !== this.#openings;
      const src = this.getAttribute('src');
      if (src && !this.#packed) {
        const packed = await pack(src).catch(() => '');
        if (isOutdated()) return;
        this.#packed = packed;
      }
      const inside = this.#inside;
      const impliesStory = inside.text === undefined && ([...OF_A_STORY, ...OF_THE_PLAYGROUND].some((name) => this.hasAttribute(name)) || /modes/i.test(this.getAttribute('show')));
      if (!this.#hasSource && !inside.text && !impliesStory) {
        // A script may give it a story in its next line.
        await Promise.resolve();
        if (isOutdated()) return;
        this.#show();
        // The page may still be loading the text, so this is no error yet.
        const text = [NO_STORY, ...unknownAttributes(this).map((name) => `It has no attribute “${name}”.`)].join(' ');
        setTimeout(() => isOutdated() || tell(this, 'error', { text }), PATIENCE_MS);
        return this.#showNotice(text);
      }
      // Names may have several words, so nobody can tell where its lines ended.
      if (inside.text && !inside.text.includes('\n') && !JSON_START.test(inside.text)) {
        this.#show();
        return this.#complain(JOINED);
      }
      if (inside.text && !inside.packed) {
        inside.packed = await packText(inside.text);
        if (isOutdated()) return;
      }
      const isImported = OWN.load && !this.hasAttribute('site');
      if (isImported) {
        this.#hasSite = await hasSite(folder());
        if (isOutdated()) return;
      }
      if (isImported && !this.#hasSite && !OWN.address) {
        // Every bundler can bring a module along, but not every one a page.
        const page = await OWN.load().catch(() => undefined);
        if (page) OWN.address ??= URL.createObjectURL(new Blob([page.default], { type: 'text/html' }));
        if (isOutdated()) return;
        if (!page) return this.#complain('The simulation did not load. Check your connection, and reload the page.');
      }
      const [site, fragment] = this.address.split(/#(.*)/s);
      // Some hosts have no page for a folder. And a folder may have only this script and the one file.
      const others = this.hasAttribute('site') ? ['index.html'] : ['index.html', 'replicascope.html'];
      const pages = [site, ...(site.endsWith('/') ? others : []).map((name) => site + name)];
      // A new `src` for a frame would add a step to the browser's Back button. Neither of these does.
      if (this.#state !== 'silent' && this.#frame.isConnected && pages.includes(this.#page)) {
        this.#frame.contentWindow.location.replace(`${this.#page}#${fragment}`);
      } else {
        this.#show(pages, fragment);
      }
      this.#theme ??= this.getAttribute('theme') ?? themeAround(this);
      this.#followTheme();
    }

    /**
     * Puts a new frame into the element.
     * @param {string[]} [pages] The addresses to try, one after the other.
     * @param {string} [fragment]
     */
    #show([page = '', ...others] = [], fragment = '') {
      const frame = document.createElement('iframe');
      frame.slot = SLOT;
      frame.loading = 'lazy';
      frame.allowFullscreen = true;
      frame.title = this.getAttribute('title') ?? 'Replicascope: a run of a replicated database';
      // Two runs are higher. Some pages, such as slides, centre the figure before it says how high it is, and limit their frames.
      frame.style.cssText = 'display:block;width:100%;max-width:none;max-height:none;border:0';
      setHeight(frame, `${this.hasAttribute('beside') ? 670 : HEIGHT}px`);
      // Pages change their theme in many ways, but each changes the colour that the frame inherits.
      frame.style.setProperty('transition', 'color 1ms', 'important');
      frame.addEventListener('transitionend', this.#followTheme);
      if (page) {
        frame.src = `${page}#${fragment}`;
        const giveUp = () => {
          if (frame !== this.#frame || this.#state !== 'silent') return;
          if (others.length > 0) this.#show(others, fragment);
          else this.#complain(`No figure answers at ${this.address.split('#')[0]}. The attribute “site” must be the address of Replicascope’s folder, or of replicascope.html.`);
        };
        frame.addEventListener('load', () => setTimeout(giveUp, others.length > 0 ? SHORT_PATIENCE_MS : PATIENCE_MS), { once: true });
        turn = turn.then(() => this.#state === 'ready' || loadUnseen(this, frame));
      }
      this.#frame = frame;
      this.#page = page;
      this.#state = 'silent';
      this.#theme = /[?&]theme=(\w+)/.exec(fragment)?.[1];
      keepOnly(this, this.#frame);
      this.append(frame);
    }

    /** Gives the figure the theme of the page. A new address would also undo what the reader has done. */
    #followTheme = () => {
      if (this.#state !== 'ready') return;
      const theme = this.getAttribute('theme') ?? themeAround(this) ?? themeOfDevice();
      if (theme === (this.#theme ?? themeOfDevice())) return;
      this.#theme = theme;
      this.#ask({ type: 'theme', theme });
    };

    /**
     * Tells the reader and the page that there is no figure.
     * @param {string} text
     */
    #complain(text) {
      this.#showNotice(text);
      tell(this, 'error', { text });
    }

    /**
     * The frame stays, hidden, because a slow one may still answer.
     * @param {string} text
     */
    #showNotice(text) {
      const notice = document.createElement('p');
      notice.slot = SLOT;
      notice.setAttribute('role', 'alert');
      notice.textContent = text;
      this.#frame.style.display = 'none';
      keepOnly(this, this.#frame);
      this.append(notice);
    }

    /** The address of the figure. */
    get address() {
      const part = (name, value) => `${name}=${encodeURIComponent(value).replace(/%(2F|3A|2C)/g, decodeURIComponent)}`;
      const parts = [];
      // A whole scenario, packed, as the page's own "Share" writes it.
      const text = this.#hasSource ? this.#packed || this.getAttribute('text') : this.#inside.packed;
      if (text) parts.push(`story=${text}`);
      for (const name of CHANGES) {
        // Several changes stand between spaces, as classes do.
        for (const change of (this.getAttribute(name) ?? '').trim().split(/\s+(?=\/)/)) if (change) parts.push(`${name}=${encodeURI(change).replaceAll('%25', '%').replaceAll('&', '%26')}`);
      }
      for (const name of [...PARTS, ...unknownAttributes(this)]) if (this.hasAttribute(name) && !(name === 'src' && this.#packed)) parts.push(part(name, this.getAttribute(name)));
      const theme = this.hasAttribute('theme') ? undefined : themeAround(this);
      if (theme) parts.push(`theme=${theme}`);
      parts.push('view=figure');
      const own = this.#hasSite ? undefined : OWN.address;
      const site = new URL(this.getAttribute('site') ?? own ?? folder(), document.baseURI);
      site.hash = '';
      return `${site.href}#${encodeURIComponent(this.getAttribute('story') ?? '')}?${parts.join('&')}`;
    }

    /** Lets time run. */
    play() {
      this.#ask({ type: 'play' });
    }

    /** Stops it. */
    pause() {
      this.#ask({ type: 'pause' });
    }

    /** Asks what the stage or the diagram looks like now. The event `replica-picture` has the answer as SVG. */
    picture() {
      this.#ask({ type: 'picture' });
    }

    /**
     * Goes to a moment, and waits there.
     * @param {number | 'broken'} at A time in milliseconds, or the next broken promise.
     */
    seek(at) {
      this.#ask({ type: 'seek', at });
    }

    /**
     * Changes settings from this moment on.
     * @param {Record<string, unknown>} set JSON pointers and values, as `{ '/reads/policy': 'leader' }`.
     */
    set(set) {
      this.#ask({ type: 'set', set });
    }

    /** Goes back to the story as the attributes have it. */
    reset() {
      this.#ask({ type: 'reset' });
    }

    /**
     * Runs it many times, and says what came of that: `replica-result`.
     * @param {number} [seeds] How many times, up to 1000. Without it, as often as its goal says.
     */
    run(seeds) {
      this.#ask({ type: 'run', seeds });
    }

    /** @param {object} message */
    #ask(message) {
      const whole = { replicascope: VERSION, ...message };
      if (this.#state === 'ready') this.#frame.contentWindow?.postMessage(whole, '*');
      else this.#waiting = [...this.#waiting, structuredClone(whole)].slice(-WAITING_MAX);
    }

    /** @param {MessageEvent} event */
    #hear = ({ source, data }) => {
      if (!this.#frame || source !== this.#frame.contentWindow || data?.replicascope !== VERSION) return;
      const { replicascope: _, type, ...detail } = data;
      if (this.#state === 'silent' || type === 'loading') {
        this.#state = 'loading';
        this.#frame.style.display = 'block';
        keepOnly(this, this.#frame);
      }
      if (type === 'ready') {
        this.#state = 'ready';
        for (const message of this.#waiting.splice(0)) this.#ask(message);
      }
      if (type === 'key') return press(this.#frame, detail.key);
      // A hidden frame, as on another slide, has no transitions.
      if (type === 'ready' || type === 'resize') this.#followTheme();
      // An older site does not know that message, and the page has not asked for it.
      if (type === 'error' && String(detail.text).startsWith('type: "theme"')) return;
      const height = `${Math.min(Number(detail.height) || HEIGHT, 2000)}px`;
      if (type === 'resize' && height !== this.#frame.style.height) {
        setHeight(this.#frame, height);
        // Slides are centred again only if their window seems to have another size.
        dispatchEvent(new Event('resize'));
      }
      tell(this, type, detail);
    };
  }

  // These are attributes and methods. If an element has a property with an attribute's name, React and Vue assign to the
  // property. So that writes the attribute, and the method stays.
  for (const name of ['play', 'set']) {
    const method = ReplicaScope.prototype[name];
    Object.defineProperty(ReplicaScope.prototype, name, {
      get: () => method,
      set(value) {
        if (typeof value === 'function') Object.defineProperty(this, name, { value, writable: true, configurable: true });
        else if (value) this.setAttribute(name, value);
        else this.removeAttribute(name);
      },
    });
  }

  if (!customElements.get('replica-scope')) customElements.define('replica-scope', ReplicaScope);
})();
