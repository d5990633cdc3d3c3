// The page in WebKit, Safari's engine, by the W3C's WebDriver: Playwright's own build of WebKit is in no registry.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long anything may take that is waited for. */
const PATIENCE_MS = 90_000;

const ESCAPE = '\uE00C';

/** A browser window with one page. */
export class WebKit {
  #driver;
  #session = '';

  /** @param {number} port */
  constructor(port) {
    // Without a graphics card, WebKit paints through Mesa's software OpenGL, which now and then corrupts its memory.
    const env = { ...process.env, WEBKIT_SKIA_ENABLE_CPU_RENDERING: '1' };
    this.#driver = spawn('WebKitWebDriver', [`--port=${port}`], { env, stdio: 'ignore' });
    this.url = `http://127.0.0.1:${port}`;
  }

  /** Opens a window as large as a desk's. */
  static async start() {
    const browser = new WebKit(await freePort());
    await eventually('the driver answers', async () => {
      const { sessionId } = await browser.#send('POST', '/session', { capabilities: {} });
      browser.#session = `/session/${sessionId}`;
      return true;
    });
    await browser.#send('POST', '/window/rect', { x: 0, y: 0, width: 1440, height: 960 });
    return browser;
  }

  async stop() {
    await this.#send('DELETE', '');
    this.#driver.kill();
  }

  /** @param {string} url */
  async open(url) {
    await this.#send('POST', '/url', { url });
  }

  /**
   * Calls a function in the page; what it refers to has to be handed over.
   * @template {unknown[]} Arguments
   * @template Answer
   * @param {(...args: Arguments) => Answer} what
   * @param {Arguments} args
   * @returns {Promise<Answer>}
   */
  ask(what, ...args) {
    return this.#send('POST', '/execute/sync', { script: `return (${what}).apply(null, arguments)`, args });
  }

  /**
   * Waits until a function in the page says yes.
   * @template {unknown[]} Arguments
   * @param {(...args: Arguments) => unknown} what
   * @param {Arguments} args
   */
  async until(what, ...args) {
    await eventually(String(what), () => this.ask(what, ...args));
  }

  /** @param {string} key */
  async press(key) {
    const value = key === 'Escape' ? ESCAPE : key;
    await this.#act({ type: 'key', id: 'keys', actions: [{ type: 'keyDown', value }, { type: 'keyUp', value }] });
  }

  /**
   * Clicks the first element that is there to be seen and says these words, once it stands still with nothing on it.
   * @param {string} selector
   */
  async click(selector, words = '') {
    /** @type {{ x: number, y: number } | undefined} */
    let at;
    await eventually(`${selector} ${words}, to be clicked`, async () => {
      const before = at;
      at = await this.ask((selector, words) => {
        const found = [...document.querySelectorAll(selector)].find((each) => each.getClientRects().length && each.textContent?.includes(words));
        found?.scrollIntoView({ block: 'center' });
        const box = found?.getBoundingClientRect();
        const middle = box && { x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) };
        return middle && found?.contains(document.elementFromPoint(middle.x, middle.y)) ? middle : undefined;
      }, selector, words);
      return at && at.x === before?.x && at.y === before?.y;
    });
    const actions = [{ type: 'pointerMove', duration: 0, ...at }, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }];
    await this.#act({ type: 'pointer', id: 'mouse', actions });
  }

  /** @param {object} device */
  async #act(device) {
    await this.#send('POST', '/actions', { actions: [device] });
  }

  /**
   * One command of the protocol, within the session.
   * @param {string} method
   * @param {string} path
   * @param {object} [body]
   */
  async #send(method, path, body) {
    const answer = await fetch(`${this.url}${this.#session}${path}`, { method, body: body && JSON.stringify(body) });
    const { value } = await answer.json();
    if (value?.error) throw new Error(`${value.error}: ${value.message}`);
    return value;
  }
}

/**
 * Tries again and again until the answer is yes. What went wrong is told only when time is up.
 * @param {string} what
 * @param {() => Promise<unknown>} attempt
 */
async function eventually(what, attempt) {
  let wrong;
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await sleep(100)) {
    try {
      if (await attempt()) return;
    } catch (error) {
      wrong = error;
    }
  }
  throw new Error(`this never came: ${what}${wrong ? `\n${wrong}` : ''}`);
}

/** @returns {Promise<number>} */
function freePort() {
  return new Promise((resolve, reject) => {
    const server = createServer().once('error', reject).listen(0, '127.0.0.1', () => {
      const address = server.address();
      assert(address && typeof address === 'object');
      server.close(() => resolve(address.port));
    });
  });
}
