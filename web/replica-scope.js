/**
 * `<replica-scope story="double-transfer">`: a figure of Replicascope in any page.
 *
 * It writes a frame that loads when it comes near the screen, gives it a title and the right height, and passes on what the
 * figure says as events: `replica-ready`, `replica-cursor`, `replica-broken`, `replica-changed`, `replica-ended`,
 * `replica-result`, `replica-error`. `play()`, `pause()`, `seek()`, `set()`, `reset()` and `run()` ask it for something.
 * `picture()` is answered by `replica-picture`.
 *
 * A classic script, because a page may load one from any other site, and a module only if that site allows it.
 */
(() => {
  // A program that is bundled may also run on a server, to write the page there. A server has no elements.
  if (!globalThis.customElements) return;

  /** The version of the messages between a page and a figure. */
  const VERSION = 1;

  /** What an attribute is called in the figure's address, where it has another name. */
  const PARTS = ['src', 'seed', 'at', 'knobs', 'play', 'theme'];

  /** The attributes that hold changes: of the run, and of a second one beside it. */
  const CHANGES = ['set', 'beside'];

  /** The folder of the site: that of this script, unless the element says another. A program that is bundled has none. */
  const { src } = /** @type {HTMLScriptElement} */ (document.currentScript) ?? {};
  const HOME = src && new URL('.', src).href;

  /**
   * The story in a file, packed as in an address; nothing if there is no such file.
   * @param {string} src
   */
  async function pack(src) {
    const answer = await fetch(new URL(src, document.baseURI));
    const text = await answer.text();
    // Some servers answer with a page if there is no such file.
    if (!answer.ok || text.trim().startsWith('<')) return '';
    const packed = new Response(new Blob([text]).stream().pipeThrough(new CompressionStream('deflate-raw')));
    const bytes = new Uint8Array(await packed.arrayBuffer());
    const letters = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
    return btoa(letters).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  }

  /**
   * The theme of a page, by the colour of its text, if it is not the one that the reader's device asks for.
   * @param {Element} element
   */
  function themeAround(element) {
    const [, red, green, blue] = /^rgba?\((\d+), (\d+), (\d+)/.exec(getComputedStyle(element).color) ?? [];
    if (!red) return undefined;
    const isDark = 0.3 * Number(red) + 0.6 * Number(green) + 0.1 * Number(blue) > 128;
    if (isDark === matchMedia('(prefers-color-scheme: dark)').matches) return undefined;
    return isDark ? 'dark' : 'light';
  }

  class ReplicaScope extends HTMLElement {
    static observedAttributes = ['story', 'text', 'site', ...CHANGES, ...PARTS];

    /** @type {HTMLIFrameElement | undefined} */
    #frame;

    /** The story of the file that `src` names, packed, if the file is where this page would find it. */
    #packed = '';

    connectedCallback() {
      const frame = document.createElement('iframe');
      frame.loading = 'lazy';
      frame.title = this.getAttribute('title') ?? 'Replicascope: a run of a replicated database';
      // Two runs are higher. Some pages, such as slides, centre the figure before it says how high it is, and limit their frames.
      const height = this.hasAttribute('beside') ? 670 : 480;
      frame.style.cssText = `display:block;width:100%;max-width:none;height:${height}px;max-height:none;border:0`;
      this.#frame = frame;
      this.replaceChildren(frame);
      this.#open();
      addEventListener('message', this.#hear);
    }

    disconnectedCallback() {
      removeEventListener('message', this.#hear);
      this.replaceChildren();
      this.#frame = undefined;
    }

    /** @param {string} name */
    attributeChangedCallback(name) {
      if (name === 'src') this.#packed = '';
      if (this.#frame) this.#open();
    }

    /** Shows the figure. A file is looked for from this page, as an image is; and if it is not there, in the folder of the site. */
    async #open() {
      const [frame, src] = [this.#frame, this.getAttribute('src')];
      if (src && !this.#packed) {
        const packed = await pack(src).catch(() => '');
        // Meanwhile, somebody may have removed the element or named another file.
        if (frame !== this.#frame || src !== this.getAttribute('src')) return;
        this.#packed = packed;
      }
      frame.src = this.address;
    }

    /** The address of the figure. */
    get address() {
      const part = (name, value) => `${name}=${encodeURIComponent(value).replace(/%(2F|3A|2C)/g, decodeURIComponent)}`;
      const parts = [];
      // A whole scenario, packed, as the page's own "Share" writes it.
      const text = this.#packed || this.getAttribute('text');
      if (text) parts.push(`story=${text}`);
      for (const name of CHANGES) {
        // Several changes stand between spaces, as classes do.
        for (const change of (this.getAttribute(name) ?? '').split(/\s+/)) if (change) parts.push(`${name}=${encodeURI(change).replaceAll('%25', '%').replaceAll('&', '%26')}`);
      }
      for (const name of PARTS) if (this.hasAttribute(name) && !(name === 'src' && this.#packed)) parts.push(part(name, this.getAttribute(name)));
      const theme = this.hasAttribute('theme') ? undefined : themeAround(this);
      if (theme) parts.push(`theme=${theme}`);
      parts.push('view=figure');
      const site = new URL(this.getAttribute('site') ?? HOME ?? 'replicascope/', document.baseURI);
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

    /** Asks what the stage looks like now. The event `replica-picture` has the answer as SVG. */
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
      this.#frame?.contentWindow?.postMessage({ replicascope: VERSION, ...message }, '*');
    }

    /** @param {MessageEvent} event */
    #hear = ({ source, data }) => {
      if (!this.#frame || source !== this.#frame.contentWindow || data?.replicascope !== VERSION) return;
      const { replicascope: _, type, ...detail } = data;
      const height = `${Math.min(Number(detail.height) || 480, 2000)}px`;
      if (type === 'resize' && height !== this.#frame.style.height) {
        this.#frame.style.height = height;
        // Slides are centred again only if their window seems to have another size.
        dispatchEvent(new Event('resize'));
      }
      this.dispatchEvent(new CustomEvent(`replica-${type}`, { detail, bubbles: true }));
    };
  }

  if (!customElements.get('replica-scope')) customElements.define('replica-scope', ReplicaScope);
})();
