// The tab “Fixes”: a worker tries each change that theory proposes, in this run and then with other seeds. A click runs one.
import { test, expect } from '../../fixtures.mjs';
import { load, now_us, open, openTab, playFast, scrub, search, storyTitle, tabTo } from '../../helpers.mjs';

/** The workers that make runs. Another worker draws the moving messages. */
const searching = (page) => page.workers().filter((worker) => worker.url().endsWith('/worker.js'));

/** The text of all rows. */
const rowsOf = (page) => page.locator('.fix details').allTextContents();

/** The row of the fix with this name. */
const fix = (page, name) => page.locator('.fix', { has: page.getByText(name, { exact: true }) });

test.describe('where the promise of the opening story is broken', () => {
  test.beforeEach(async ({ page }) => {
    await open(page);
    await playFast(page);
  });

  test('every change is tried on the same run: some keep the promise, some do not', { tag: '@phone' }, async ({ page, axe }) => {
    await page.getByRole('button', { name: 'Why?' }).click();
    await page.getByRole('tab', { name: 'Fixes' }).click();
    await expect(page.locator('.fixes h2')).toHaveText('What keeps Read your writes?');
    await search(page);
    const kept = page.locator('.fix.kept');
    const broken = page.locator('.fix.broken');
    await expect(fix(page, 'Read from the leader')).toContainText('The promise is kept in 1,000 of 1,000 runs');
    await expect(kept.first().locator('summary')).toContainText('L has more work.');
    await expect(broken.first()).toContainText(/Still broken in this run: \d+ of \d+ checks failed/);
    // A majority has her payment, but the copy that answers may not show it. So this helps in this run and not in
    // others.
    await expect(fix(page, 'Wait for a majority')).toContainText(/Luck: kept in this run, broken in \d+ of 1,000 runs/);
    await expect(fix(page, 'Wait for a majority')).toHaveClass(/luck/);
    await axe();

    await page.getByText(/^\d+ more$/).click();
    await broken.first().locator('summary').click();
    await expect(broken.first().locator('.again')).toContainText('Alice');
    await expect(broken.first().getByRole('row', { name: /a slow write/ })).toContainText('ms');
    await axe();
    expect(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'nothing sticks out').toBe(true);
  });

  test('one click runs it like this, and the promise is kept to the end', { tag: '@rare' }, async ({ page, axe }) => {
    const at_us = await now_us(page);
    await search(page);
    const rows = await rowsOf(page);
    await fix(page, 'Read from the leader').getByRole('button', { name: /^Try/ }).click();

    // It is the same read, but the leader answers it a little sooner.
    expect(await now_us(page)).toBe(1_187_520);
    await expect(page.locator('.stage [data-place=c0]')).toContainText(/sees.*\$40/);
    await expect(page.locator('.notice-words', { hasText: /With one change: “Read from the leader”/ })).toBeVisible();
    await expect(storyTitle(page)).toHaveText('The double transfer · Read from the leader');
    await axe();
    await scrub(page, 1);
    const why = await openTab(page, 'Why');
    await expect(why.locator('.promise', { hasText: 'Read your writes' }).locator('.state')).toHaveText(/^kept · \d+ checked$/);

    // This is the same moment of the run before, with the results that were found there.
    await page.getByRole('button', { name: /^Undo/ }).click();
    expect(await now_us(page)).toBe(at_us);
    await expect(page.locator('.violation h2')).toHaveText('Read your writes');
    await openTab(page, 'Fixes');
    expect(await rowsOf(page)).toEqual(rows);
  });

  test('the list stays, and a fix takes the place of the one before', { tag: '@rare' }, async ({ page }) => {
    const at_us = await now_us(page);
    await search(page);
    const rows = await rowsOf(page);
    await page.getByText(/^\d+ more that help$/).click();
    for (const name of ['Read from the leader', 'Wait for a majority', 'Carry a session token']) {
      await fix(page, name).getByRole('button', { name: /^Try/ }).click();
      await expect(storyTitle(page)).toHaveText(`The double transfer · ${name}`);
      await expect(page.locator('.fix.applied .name')).toHaveText(name);
      expect(await rowsOf(page)).toEqual(rows);
    }
    await page.getByRole('button', { name: /^Trying/ }).click();
    await expect(storyTitle(page)).toHaveText('The double transfer');
    await expect(page.locator('.fix.applied')).toHaveCount(0);
    expect(await now_us(page)).toBe(at_us);

    await fix(page, 'Read from the leader').getByRole('button', { name: /^Try/ }).click();
    await fix(page, 'Read from the leader').locator('summary').click();
    await page.getByRole('button', { name: 'See both side by side: Read from the leader' }).click();
    await expect(page.locator('.pair .screen.harmed')).toHaveCount(1);
  });

  test('it works by keyboard, and the focus is never lost', { tag: '@rare' }, async ({ page }) => {
    await search(page);
    await tabTo(page, '.fix summary');
    await page.keyboard.press('Enter');
    await expect(page.locator('.fix .more').first()).toBeVisible();
    await tabTo(page, '.fix .try');
    await page.keyboard.press('Enter');
    await expect(page.locator('.notice-words', { hasText: /With one change:/ })).toBeVisible();
    await expect(page.getByRole('button', { name: /^Trying/ })).toBeFocused();
  });

  test('a row stays in its place while others are tried', { tag: '@rare' }, async ({ page }) => {
    await openTab(page, 'Fixes');
    const first = page.locator('.fix .try').first();
    await first.focus();
    const [name, box] = [await first.getAttribute('aria-label'), await first.boundingBox()];
    await expect(page.getByRole('status').filter({ hasText: 'every time' })).toBeAttached();
    await expect(first).toHaveAttribute('aria-label', name);
    await expect(first).toBeFocused();
    expect(await first.boundingBox()).toEqual(box);
  });

  test('in another run, the list is gone', { tag: '@rare' }, async ({ page }) => {
    await search(page);
    await page.getByRole('radio', { name: 'Leader' }).check();
    await page.getByRole('slider', { name: 'Replication lag' }).press('ArrowRight');
    await expect(page.locator('.fixes')).toHaveText('No promise breaks in this run.');
  });
});

test('the playground keeps the list when the payment plays again', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./');
  await search(page);
  await page.locator('.fix .try').first().click();
  const list = await page.locator('.fix').first().elementHandle();
  await scrub(page, 1);
  await page.getByRole('button', { name: 'Play again' }).click();
  await expect.poll(() => now_us(page)).toBeLessThan(6_000_000);
  await expect(page.locator('.fix').first()).toHaveClass(/applied/);
  expect(await list.evaluate((row) => row.isConnected), 'it is the same list').toBe(true);
});

test('an exercise gives its answer away only on request', async ({ page }) => {
  await page.goto('./#exercise-balance?at=broken&panel=fixes');
  await expect(page.locator('.fixes')).toContainText('gives the answer');
  expect(searching(page)).toHaveLength(0);
  await page.getByRole('button', { name: 'Look for a fix' }).click();
  await expect(page.locator('.fix').first()).toBeVisible();
});

/** A long run of readers and writers, in which a promise is soon broken. */
const LONG = {
  version: 1,
  title: 'A long run',
  seed: 1,
  protocol: { kind: 'single_leader', nodes: 5 },
  network: { replication_lag_ms: 300, jitter: 4 },
  reads: { policy: 'any' },
  clients: ['Ann', 'Bob', 'Cleo', 'Dan'].map((name) => ({ name, random: { writes_per_s: 8, reads_per_s: 20, keys: ['a', 'b', 'c'] } })),
  script: [],
  limits: { time_ms: 300_000 },
};

test('a search goes on beside the page, and stops when the tab is closed', async ({ page }) => {
  await open(page);
  await load(page, LONG);
  await playFast(page);
  await openTab(page, 'Fixes');
  await expect(page.locator('.fixes .tried')).toHaveText(/^[1-9]\d* of \d+ tried/);
  await expect.poll(() => searching(page).length).toBe(1);
  await page.getByRole('button', { name: 'Close the panel' }).click();
  await expect.poll(() => searching(page).length).toBe(0);
});

test('a search in a run that was left is given up', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await load(page, LONG);
  await playFast(page);
  await openTab(page, 'Fixes');
  await expect.poll(() => searching(page).length).toBe(1);
  await load(page, { ...LONG, title: 'Nothing breaks', reads: { policy: 'leader' }, limits: { time_ms: 1000 } });
  await expect.poll(() => searching(page).length).toBe(0);
});

test('where there are no workers, the page finds the same by itself', { tag: '@rare' }, async ({ browser, page, baseURL }) => {
  // On the page's own thread, a thousand seeds take long.
  test.slow();
  await open(page);
  await playFast(page);
  await search(page);
  const found = await rowsOf(page);

  const context = await browser.newContext({ baseURL });
  await context.addInitScript(() => { Object.assign(globalThis, { Worker: class { constructor() { throw new Error('none here'); } } }); });
  const alone = await context.newPage();
  await open(alone);
  await playFast(alone);
  await search(alone);
  expect(await rowsOf(alone)).toEqual(found);
  expect(alone.workers()).toHaveLength(0);

  // The search leaves the page time to draw, and stops at once.
  await load(alone, LONG);
  await playFast(alone);
  await openTab(alone, 'Fixes');
  await expect(alone.locator('.fixes .tried')).toHaveText(/^[1-9]\d* of \d+ tried/);
  await alone.getByRole('button', { name: 'Close the panel' }).click();
  await expect(alone.locator('.fixes')).toHaveCount(0);
  await context.close();
});

test('with a preset, a fix names the real setting, or says that the system has none', { tag: '@rare' }, async ({ page, axe }) => {
  await open(page);
  await load(page, {
    version: 1, title: 'Like PostgreSQL', preset: 'postgresql', protocol: { nodes: 2 },
    network: { replication_lag_ms: 300 }, reads: { policy: 'any' }, limits: { time_ms: 1500 },
    clients: [{ name: 'Ann', does: [{ write: { x: 1 } }, { read: ['x'] }, { read: ['x'] }, { read: ['x'] }, { read: ['x'] }] }],
  });
  await playFast(page);
  await search(page);
  await page.getByText(/more that help/).click();
  await expect(fix(page, 'Wait until every follower shows it').locator('summary .how')).toContainText('In PostgreSQL: synchronous_commit = remote_apply');
  await expect(fix(page, 'Read from a leader that a majority confirms').locator('summary')).toContainText('Not available in PostgreSQL');
  await axe();
});
