// The site on hosts with all sorts of habits, and while it is updated. Online, a visitor gets what the server has.
// Offline, they get what they had.
import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test as base, expect } from '../../fixtures.mjs';
import { choose } from '../../helpers.mjs';
import { serve, SITE } from '../../../tools/server.mjs';

/**
 * @typedef {import('@playwright/test').Page} Page
 * @typedef {import('../../../tools/server.mjs').Habits} Habits
 * @typedef {Awaited<ReturnType<typeof serve>>} Host
 */

const [FIRST, SECOND] = ['web-1111111111111111', 'web-2222222222222222'];

/** How the names of files begin that are only on the server in these tests. */
const UNUSED = /(gallery\/|figures\/|pictures\/|reference)/;

/** A host that caches, redirects `.html`, and does not know `.wasm`. */
const AWKWARD = { maxAge: 3600, dropsHtml: true, knowsNoWasm: true };

/** @type {{ host?: Host, folder: string }[]} */
const used = [];

const test = /** @type {typeof base.extend<{ hostWith: (habits: Habits) => Promise<Host> }>} */ (base.extend)({
  /** Starts a host that has the first version of the site in `a/`. */
  hostWith: async ({ complaints }, use) => {
    // These tests cut the line, and take files away. Errors in scripts still count.
    complaints.expect(/^(another host|failed|console: Failed to load resource)/);
    const folder = await mkdtemp(join(tmpdir(), 'host-'));
    let host;
    await use(async (habits) => {
      host = await serve({ folder, base: '/', ...habits });
      await publish(host, 'a', FIRST);
      return host;
    });
    used.push({ host, folder });
  },
});

// A page may still be loading a part when its test ends. So its host stays until the page is closed.
test.afterAll(async () => {
  for (const { host, folder } of used.splice(0)) {
    await host?.close();
    await rm(folder, { recursive: true });
  }
});

test.use({ cold: true, serviceWorkers: 'allow' });

/**
 * Replaces a site of the host by the built one, with another name for its program, as another build would have.
 * @param {Host} host
 * @param {string} site
 * @param {string} program
 */
async function publish(host, site, program) {
  const folder = join(host.folder, site);
  await rm(folder, { recursive: true, force: true });
  await cp(SITE, folder, { recursive: true });
  const built = (await readdir(folder)).find((name) => /^web-\w+\.js$/.test(name)).slice(0, -3);
  for (const end of ['', '.js', '_bg.wasm']) await rename(join(folder, built + end), join(folder, program + end));
  for (const name of ['index.html', 'offline.js', `${program}.js`, `${program}/parts.js`]) await edit(host, `${site}/${name}`, built, program, false);
  // Keeping files takes most of these tests' time, and none of them needs these offline. `offline.spec.mjs` keeps all.
  const worker = await readFile(join(folder, 'offline.js'), 'utf8');
  await writeFile(join(folder, 'offline.js'), worker.replace(new RegExp(`"${UNUSED.source}[^"]+",`, 'g'), ''));
}

/** @param {Host} host */
async function edit(host, name, old, text, mustBeThere = true) {
  const before = await readFile(join(host.folder, name), 'utf8');
  if (mustBeThere) expect(before).toContain(old);
  await writeFile(join(host.folder, name), before.replaceAll(old, text));
}

/** Adds a story to a site, and to its list. */
async function addStory(host, name, title) {
  const story = { version: 1, title, protocol: { kind: 'single_leader', nodes: 2 }, clients: [{ name: 'Zoë', does: [{ write: { a: 1 } }] }] };
  await writeFile(join(host.folder, `a/scenarios/${name}.json`), JSON.stringify(story));
  const list = JSON.parse(await readFile(join(host.folder, 'a/scenarios/index.json'), 'utf8'));
  list.chapters.push({ chapter: title, stories: [{ file: name, title }] });
  await writeFile(join(host.folder, 'a/scenarios/index.json'), JSON.stringify(list));
}

/**
 * Comes to an address anew, as from a link.
 * @param {Page} page
 */
async function visit(page, address) {
  await page.goto('about:blank');
  await page.goto(address, { waitUntil: 'commit' });
}

/** @param {Page} page */
async function shows(page, title, program = FIRST) {
  await expect(page.locator('script[data-js]')).toHaveAttribute('data-js', `./${program}.js`);
  await expect(page.locator(`[data-run-title="${title}"] [data-stage-ready]`)).toBeVisible();
  await expect(page.locator('.strip')).toBeAttached();
  await expect(page.getByRole('alert')).toHaveCount(0);
}

/**
 * Lets the newest service worker take over now. By itself, that happens some seconds later.
 * @param {Page} page
 */
const takeOver = (page) => page.evaluate(async () => {
  const registration = await navigator.serviceWorker.register('offline.js');
  await registration.update();
  const isDone = () => !registration.installing && !registration.waiting && navigator.serviceWorker.controller?.state === 'activated';
  while (!isDone()) await new Promise((done) => setTimeout(done, 50));
});

/**
 * The addresses of all files that service workers have kept.
 * @param {Page} page
 */
const kept = (page) => page.evaluate(async () => {
  const all = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return all.flat().map(({ url }) => url).join(' ');
});

/**
 * Cuts the line, and empties the browser's own cache, so that only the service worker can answer.
 * @param {Page} page
 * @param {Host} host
 */
async function goOffline(page, host) {
  host.line.is = 'cut';
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
}

/** Opens the judge of histories, which needs a part of its own and a worker. */
async function judge(page) {
  await page.getByRole('button', { name: 'An example' }).click();
  await expect(page.locator('.verdicts > li').first()).toHaveAttribute('data-verdict', 'no');
}

for (const hasWorker of [true, false]) {
  test.describe(hasWorker ? 'with a service worker' : 'without a service worker', () => {
    test.use({ serviceWorkers: hasWorker ? 'allow' : 'block' });

    test('a returning visitor gets edited stories and lessons, and then a new version', { tag: '@rare' }, async ({ page, hostWith }) => {
      const host = await hostWith(AWKWARD);
      const [story, lesson] = [`${host.url}a/#double-transfer`, `${host.url}a/learn-lag.html`];
      await visit(page, lesson);
      await expect(page.getByRole('heading', { level: 1 })).toHaveText('A copy is late');
      await visit(page, story);
      await shows(page, 'The double transfer');
      if (hasWorker) await takeOver(page);

      await edit(host, 'a/scenarios/double-transfer.json', 'The double transfer', 'Corrected');
      await edit(host, 'a/learn-lag.html', 'A copy is late', 'Corrected');
      const seesCorrections = async () => {
        await visit(page, lesson);
        await expect(page.getByRole('heading', { level: 1 })).toHaveText('Corrected');
        // A figure asks the server for the story's page again. If the lesson is left just then, the browser may drop that
        // page from its cache.
        const frames = page.locator('.live iframe');
        await expect(frames.first()).toBeAttached();
        for (const frame of await frames.all()) await expect(frame.contentFrame().locator('.strip')).toBeAttached();
        await page.waitForLoadState('networkidle');
        await visit(page, story);
        await shows(page, 'Corrected');
      };
      await seesCorrections();
      if (hasWorker) await goOffline(page, host);
      else host.line.is = 'cut';
      await seesCorrections();

      host.line.is = 'up';
      await publish(host, 'a', SECOND);
      await visit(page, story);
      await shows(page, 'The double transfer', SECOND);
      if (!hasWorker) return;
      await takeOver(page);
      await goOffline(page, host);
      await visit(page, `${host.url}a/index.html#split-brain`);
      await shows(page, 'Split brain', SECOND);
    });

    test('a tab that is open during an update can still load a part', { tag: '@rare' }, async ({ page, context, hostWith }) => {
      const host = await hostWith({ maxAge: 3600 });
      await visit(page, `${host.url}a/#split-brain`);
      await shows(page, 'Split brain');
      if (hasWorker) await takeOver(page);
      await publish(host, 'a', SECOND);
      if (hasWorker) {
        const other = await context.newPage();
        await visit(other, `${host.url}a/#split-brain`);
        await takeOver(other);
        await visit(other, `${host.url}a/#split-brain`);
        await shows(other, 'Split brain', SECOND);
        await other.close();
      }
      await choose(page, 'Judge a history');
      await judge(page);
      // If its files are kept, the tab stays as it is. Else it loads the new version.
      await expect(page.locator('script[data-js]')).toHaveAttribute('data-js', `./${hasWorker ? FIRST : SECOND}.js`);
      if (!hasWorker) return;
      await visit(page, `${host.url}a/#split-brain`);
      await shows(page, 'Split brain', SECOND);
      await expect.poll(() => kept(page)).not.toContain(FIRST);
    });
  });
}

test('if an update is not complete, the version before it still opens offline', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({ fallback: 'a/index.html' });
  const story = `${host.url}a/#split-brain`;
  await visit(page, story);
  await shows(page, 'Split brain');
  await takeOver(page);
  await publish(host, 'a', SECOND);
  await rm(join(host.folder, 'a', SECOND, 'split_judge.wasm'));
  await takeOver(page);
  await visit(page, story);
  await shows(page, 'Split brain', SECOND);
  await goOffline(page, host);
  await visit(page, `${host.url}a/#history`);
  await judge(page);
});

test('if the server does not answer, the kept site opens', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({});
  await visit(page, `${host.url}a/#split-brain`);
  await shows(page, 'Split brain');
  await takeOver(page);
  host.line.is = 'silent';
  await visit(page, `${host.url}a/#double-transfer`);
  await shows(page, 'The double transfer');
});

test('stories that a teacher has added open offline, even if they were never opened', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({ maxAge: 3600 });
  await addStory(host, 'week-1', 'Week 1');
  await visit(page, `${host.url}a/#split-brain`);
  await shows(page, 'Split brain');
  await takeOver(page);
  await addStory(host, 'week-2', 'Week 2');
  await visit(page, `${host.url}a/#split-brain`);
  await shows(page, 'Split brain');
  await expect.poll(() => kept(page)).toContain('week-2.json');
  await goOffline(page, host);
  for (const week of [1, 2]) {
    await visit(page, `${host.url}a/#week-${week}`);
    await shows(page, `Week ${week}`);
  }
});

test('two sites on one origin both open offline', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({ maxAge: 3600 });
  const sites = [['a', FIRST], ['a/b', SECOND]];
  for (const [site, program] of sites.slice(1)) await publish(host, site, program);
  for (const [site, program] of sites) {
    await visit(page, `${host.url}${site}/#split-brain`);
    await takeOver(page);
    await visit(page, `${host.url}${site}/#split-brain`);
    await shows(page, 'Split brain', program);
  }
  await goOffline(page, host);
  for (const [site, program] of sites) {
    await visit(page, `${host.url}${site}/#double-transfer`);
    await shows(page, 'The double transfer', program);
  }
});

test('two sites on one origin share no progress and no drafts, and both have those of version 1', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({ dropsHtml: true });
  await publish(host, 'b', SECOND);
  await page.goto(`${host.url}a/search.html`);
  await page.evaluate(() => {
    localStorage.setItem('replicascope.learn', '{"why-copies":{"answers":{"0":1},"solved":[],"done":true}}');
    localStorage.setItem('replicascope.seen', 'double-transfer');
    localStorage.setItem('replicascope.history', 'typed before');
  });
  const chapter = (name) => page.getByRole('listitem').filter({ hasText: name });
  const history = page.getByRole('textbox', { name: 'The history' });

  await page.goto(`${host.url}a/learn-lag.html`);
  await page.getByRole('button', { name: '$40 or $100' }).click();
  await expect(page.getByText('Right!')).toBeVisible();
  await page.goto(`${host.url}a/learn.html`);
  await expect(page.getByText(/^You have done 1 of \d+ chapters\.$/)).toBeVisible();
  await expect(chapter('A copy is late')).toContainText('Started');
  await page.goto(`${host.url}a/#history`);
  await expect(history).toHaveValue('typed before');
  await history.fill('typed in a');
  await visit(page, `${host.url}a/#history`);
  await expect(history).toHaveValue('typed in a');

  await page.goto(`${host.url}b/#history`);
  await expect(history).toHaveValue('typed before');
  await visit(page, `${host.url}b/`);
  await expect(page.getByRole('link', { name: /^Welcome back/ })).toBeVisible();
  await page.goto(`${host.url}b/learn.html`);
  await expect(page.getByText(/^You have done 1 of \d+ chapters\.$/)).toBeVisible();
  await expect(chapter('A copy is late')).not.toContainText('Started');
  await page.getByRole('button', { name: 'Forget my progress' }).dblclick();
  await page.reload();
  await expect(page.getByText(/^You have done 0 of \d+ chapters\.$/)).toBeVisible();
  await page.goto(`${host.url}a/learn.html`);
  await expect(page.getByText(/^You have done 1 of \d+ chapters\.$/)).toBeVisible();
});

test('on a host without pages for folders, lessons have their figures, and the site opens offline', { tag: '@rare' }, async ({ page, hostWith }) => {
  const host = await hostWith({ hasNoIndex: true, knowsNoWasm: true });
  await page.goto(`${host.url}a/learn-lag.html`);
  await page.locator('.live').first().scrollIntoViewIfNeeded();
  await expect(page.locator('.live').first().frameLocator('iframe').getByRole('button', { name: 'Play' })).toBeVisible();
  await page.getByRole('link', { name: 'Stories', exact: true }).click();
  await page.getByRole('searchbox').fill('split brain');
  await expect(page.getByRole('link', { name: 'Split brain', exact: true })).toHaveAttribute('href', 'index.html#split-brain?play');
  await page.getByRole('link', { name: 'Replicascope', exact: true }).click();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  await takeOver(page);
  await goOffline(page, host);
  await visit(page, `${host.url}a/index.html#history`);
  await judge(page);
});

for (const saveData of [false, true]) {
  test(`the site is ${saveData ? 'not kept for a visitor who wants to save data' : 'kept from the playground and from a lesson'}`, { tag: '@rare' }, async ({ page }) => {
    await page.clock.install();
    await page.addInitScript((saveData) => {
      Object.defineProperty(navigator, 'connection', { value: { saveData } });
      navigator.serviceWorker.register = async () => {
        globalThis.isKept = true;
        return undefined;
      };
    }, saveData);
    for (const [address, there] of [['./learn.html', '.forget'], ['./#split-brain', '.strip']]) {
      await page.goto(address, { waitUntil: 'networkidle' });
      await expect(page.locator(there)).toBeAttached();
      await page.clock.fastForward(60_000);
      expect(await page.evaluate(() => globalThis.isKept === true), address).toBe(!saveData);
    }
  });
}
