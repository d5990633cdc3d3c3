// Lends a browser's tab to one test after another.
//
// A new tab costs more than most tests do in it: a process starts, finds its fonts, loads the files and compiles the
// program. So a tab is used again, with the browser's caches as they are and with everything else as new.

/**
 * @typedef {import('@playwright/test').BrowserContext} Context
 * @typedef {object} Tab
 * @property {string} kind Tests get the same tab only if they ask for the same kind.
 * @property {Context} context
 * @property {import('@playwright/test').Page} page
 * @property {boolean} isChanged Whether a test has changed it in a way that a reset does not undo.
 */

/** The methods of a page or a context whose effects outlast a navigation. */
const LASTING = [
  'addCookies', 'addInitScript', 'addLocatorHandler', 'close', 'emulateMedia', 'exposeBinding', 'exposeFunction',
  'grantPermissions', 'newCDPSession', 'newPage', 'route', 'routeFromHAR', 'routeWebSocket', 'setDefaultNavigationTimeout',
  'setDefaultTimeout', 'setExtraHTTPHeaders', 'setGeolocation', 'setOffline', 'setViewportSize',
];

/** The tabs of one worker. It keeps at most one between two tests. */
export class Tabs {
  /** @type {Tab | undefined} */
  #kept;
  #blank;

  /** @param {string} blank The address of an empty page with the site's origin. */
  constructor(blank) {
    this.#blank = blank;
  }

  /**
   * The kept tab if it is of this kind, and else a tab in a new context.
   * @param {string} kind
   * @param {() => Promise<Context>} newContext
   * @returns {Promise<Tab>}
   */
  async take(kind, newContext) {
    const kept = this.#kept;
    if (kept?.kind === kind) {
      this.#kept = undefined;
      return kept;
    }
    const context = await newContext();
    const tab = { kind, context, page: await context.newPage(), isChanged: false };
    watch(tab, context, LASTING);
    watch(tab, tab.page, LASTING);
    watch(tab, context.clock, ['install', 'pauseAt', 'runFor', 'fastForward', 'setFixedTime', 'setSystemTime']);
    return tab;
  }

  /**
   * Resets a tab and keeps it, or closes it if it can't be reset.
   * @param {Tab} tab
   */
  async giveBack(tab) {
    const { context, page } = tab;
    if (tab.isChanged || context.pages().length !== 1) return context.close();
    await this.#kept?.context.close();
    // The page may save something while it is left, so the storage is emptied after that.
    await page.goto(this.#blank);
    await page.evaluate(() => {
      localStorage.clear();
      sessionStorage.clear();
    });
    await page.mouse.move(-1, -1);
    const session = await context.newCDPSession(page);
    await session.send('Page.resetNavigationHistory');
    await session.detach();
    this.#kept = Object.assign(tab, { isChanged: false });
  }
}

/**
 * Marks the tab as changed when one of these methods is called.
 * @param {Tab} tab
 * @param {object} target
 * @param {string[]} methods
 */
function watch(tab, target, methods) {
  for (const name of methods.filter((name) => name in target)) {
    const method = target[name];
    target[name] = (...given) => {
      tab.isChanged = true;
      return method.apply(target, given);
    };
  }
}
