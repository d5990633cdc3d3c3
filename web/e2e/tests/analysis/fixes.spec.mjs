// "What would fix it?": a worker tries each change that theory proposes, in this run and then with other seeds. A click
// runs one.
import { test, expect } from '../../fixtures.mjs';
import { drawFrames, load, now_us, open, playFast, scrub, search, storyTitle, unfoldKnobs } from '../../helpers.mjs';

const READ_YOUR_WRITES = /Read your writes/;

/** The workers that make runs. Another worker draws the moving messages. */
const searching = (page) => page.workers().filter((worker) => worker.url().endsWith('/worker.js'));

/** The visible text of the rows. */
const rowsOf = (page) => page.locator('.fix').allInnerTexts();

/** The verdict on a promise, in the words of its row. */
const standing = (page, title) => page.locator('.promise', { hasText: title }).locator('.state').innerText();

test.describe('where the promise of the opening story is broken', () => {
  test.beforeEach(async ({ page }) => {
    await open(page);
    await playFast(page);
  });

  test('every change is tried on the same run: some keep the promise, some do not', { tag: '@phone' }, async ({ page, axe }) => {
    await search(page);
    const kept = page.locator('.fix.kept');
    const broken = page.locator('.fix.broken');
    await expect(kept.filter({ hasText: 'Read from the leader' }).first()).toContainText('The promise is kept in 1,000 of 1,000 runs');
    await expect(kept.first()).toContainText('L has more work.');
    await expect(broken.first()).toContainText(/Still broken in this run: \d+ of \d+ checks failed/);
    // A majority has her payment, but the copy that answers may not show it. So this helps in this run and not in
    // others.
    await expect(page.locator('.fix.luck', { hasText: 'Wait for a majority' })).toContainText(/Luck: kept in this run, broken in \d+ of 1,000 runs/);
    await axe();

    await broken.first().getByRole('button', { expanded: false }).click();
    await expect(broken.first().locator('.again')).toContainText('Alice');
    await expect(broken.first().getByRole('row', { name: /a slow write/ })).toContainText('ms');
    await axe();
    expect(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'nothing sticks out').toBe(true);
  });

  test('one click runs it like this, and the promise is kept to the end', async ({ page, axe }) => {
    const at_us = await now_us(page);
    const before = await page.locator('.violation-card').getByRole('heading').first().innerText();
    await search(page);
    const rows = await rowsOf(page);
    const row = page.locator('.fix', { hasText: 'Read from the leader' }).first();
    await row.getByRole('button', { name: /Run it like this/ }).click();

    // It is the same read, but the leader answers it a little sooner.
    expect(await now_us(page)).toBe(1_187_520);
    await expect(page.locator('.stage [data-place=c0]')).toContainText(/sees.*\$40/);
    await expect(page.locator('.notice-words', { hasText: /With one change: “Read from the leader”/ })).toBeVisible();
    await expect(storyTitle(page)).toHaveText('The double transfer · Read from the leader');
    await expect(page.locator('.play')).toBeFocused();
    await axe();
    await scrub(page, 1);
    expect(await standing(page, READ_YOUR_WRITES)).toMatch(/^kept · \d+ checked$/);

    // This is the same moment of the run before, with the results that were found there.
    await page.getByRole('button', { name: /^Undo/ }).click();
    expect(await now_us(page)).toBe(at_us);
    await expect(page.locator('.violation-card').getByRole('heading').first()).toHaveText(before);
    expect(await rowsOf(page)).toEqual(rows);
  });

  test('it works by keyboard, and the focus is never lost', { tag: '@rare' }, async ({ page }) => {
    await page.getByRole('button', { name: 'What would fix it?' }).focus();
    await page.keyboard.press('Enter');
    await expect(page.getByRole('status').filter({ hasText: 'every time' })).toBeVisible();
    await expect(page.getByRole('button', { name: 'Close' })).toBeFocused();
    await page.keyboard.press('Tab');
    const name = page.locator('.fix').first().getByRole('button').first();
    await expect(name).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(name).toHaveAttribute('aria-expanded', 'true');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await expect(page.locator('.notice-words', { hasText: /With one change:/ })).toBeVisible();
    await expect(page.locator('.play')).toBeFocused();
  });

  test('a row that has the focus stays in its place while others are tried', { tag: '@rare' }, async ({ page }) => {
    await page.getByRole('button', { name: 'What would fix it?' }).click();
    const first = page.locator('.fix').first().locator('.name');
    // In one step, because the rows may still move until one has the focus.
    const name = await first.evaluate((row) => {
      const inFront = /** @type {HTMLElement} */ (row.ownerDocument.querySelector('.fix .name'));
      inFront.focus();
      return inFront.textContent ?? '';
    });
    await expect(page.getByRole('status').filter({ hasText: 'every time' })).toBeVisible();
    await expect(first).toHaveText(name);
    await expect(first).toBeFocused();
  });

  test('another run makes what was found worthless, and it is gone', { tag: '@rare' }, async ({ page }) => {
    await search(page);
    const seed = page.getByRole('textbox', { name: /^Seed/ });
    const first = await seed.inputValue();
    for (const value of [String(Number(first) + 1), first]) {
      await seed.fill(value);
      await seed.press('Enter');
      await scrub(page, 1);
      await expect(page.locator('.fix')).toHaveCount(0);
    }
    await expect(page.getByRole('button', { name: 'What would fix it?' })).toBeVisible();
  });

  test('other promises that broke at the same moment are a click away', async ({ page }) => {
    const at_us = await now_us(page);
    const card = page.locator('.violation-card');
    await expect(card).toContainText(READ_YOUR_WRITES);
    await card.locator('.also').getByRole('button', { name: 'Linearizable' }).click();
    expect(await now_us(page)).toBe(at_us);
    await expect(card.locator('.time').first()).toContainText('Linearizable');
    await card.locator('.also').getByRole('button', { name: READ_YOUR_WRITES }).click();
    await expect(card.locator('.time').first()).toContainText(READ_YOUR_WRITES);
  });
});

test('promises that the run does not test are one line, which opens', async ({ page, axe }) => {
  await open(page);
  const line = page.locator('.untested summary');
  await expect(line).toContainText('not tested here: ');
  await expect(line).toContainText('Bounded staleness');
  const promises = page.locator('.promises > li');
  const [tested, all] = [await promises.filter({ visible: true }).count(), await promises.count()];
  expect(tested).toBeLessThan(all);
  await line.click();
  await expect(promises.filter({ visible: true })).toHaveCount(all);
  await axe();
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

test('a search goes on beside the page, and is cancelled at once', async ({ page }) => {
  await open(page);
  await load(page, LONG);
  await playFast(page);
  await page.getByRole('button', { name: 'What would fix it?' }).click();
  const status = page.locator('.fixes [role=status]');
  await expect(page.locator('.fixes .tried')).toHaveText(/^[1-9]\d* of \d+ tried/);
  await expect.poll(() => searching(page).length).toBe(1);
  await page.getByRole('button', { name: 'Cancel' }).click();

  await expect(status).toHaveText(/^Cancelled: \d+ of \d+ tried .*\.$/);
  await expect.poll(() => searching(page).length).toBe(0);
  const after = await status.innerText();
  await drawFrames(page);
  expect(await status.innerText(), 'nothing goes on').toBe(after);
  await page.getByRole('button', { name: 'Close' }).click();
  await expect(page.getByRole('button', { name: 'What would fix it?' })).toBeFocused();
});

test('a search in a run that was left is given up', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await load(page, LONG);
  await playFast(page);
  await page.getByRole('button', { name: 'What would fix it?' }).click();
  await expect.poll(() => searching(page).length).toBe(1);
  await unfoldKnobs(page);
  await page.getByRole('slider', { name: 'Jitter' }).fill('0');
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
  await alone.getByRole('button', { name: 'What would fix it?' }).click();
  await expect(alone.locator('.fixes .tried')).toHaveText(/^[1-9]\d* of \d+ tried/);
  await alone.getByRole('button', { name: 'Cancel' }).click();
  await expect(alone.locator('.fixes [role=status]')).toHaveText(/^Cancelled/);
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
  await page.getByRole('button', { name: /more that help/ }).click();
  const fix = (name) => page.locator('.fix', { hasText: name }).first();
  await expect(fix('Wait until every follower shows it').locator('.how')).toContainText('In PostgreSQL: synchronous_commit = remote_apply');
  await expect(fix('Read from a leader that a majority confirms')).toContainText('Not available in PostgreSQL');
  await axe();
});
