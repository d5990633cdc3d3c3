// "How often?": many runs of the settings, next to others that the visitor has kept.
import { readFileSync } from 'node:fs';
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, now_us, open, openEditor, typed, unfoldAll } from '../../helpers.mjs';

/** @param {import('@playwright/test').Page} page */
async function ask(page) {
  await open(page);
  await page.getByRole('button', { name: 'How often?' }).click();
  await expect(page.getByRole('heading', { name: 'How often does it happen?' })).toBeVisible();
}

/** @param {import('@playwright/test').Page} page */
const runs = async (page) => Number(/^\d+/.exec(await page.locator('.often > .row > span').innerText())?.[0]);

/** @param {import('@playwright/test').Page} page */
async function stop(page) {
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await expect(page.locator('.often').getByRole('button', { name: 'Go on' })).toBeVisible();
}

/**
 * How many sheets of paper the page fills.
 * @param {import('@playwright/test').Page} page
 */
async function sheets(page) {
  const pdf = (await page.pdf({ format: 'A4', preferCSSPageSize: true })).toString('latin1');
  return pdf.match(/\/Type\s*\/Page\b/g)?.length;
}

test('runs are made until there are enough, and can be stopped', { tag: '@firefox' }, async ({ page, axe }) => {
  await ask(page);
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(10);
  await stop(page);
  const made = await runs(page);
  await drawFrames(page);
  expect(await runs(page)).toBe(made);
  await page.getByRole('button', { name: 'Go on' }).click();
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(made);
  await expect(page.locator('.often .lines')).toContainText(/“Read your writes” is broken in [\d.]+ % of the runs \([\d.]+ to [\d.]+ %\)/);
  await axe();
});

test.describe('if results come faster than the page can draw them', () => {
  test.use({ interrupted: true });

  /** Waits until the browser's address is the one that the page would print. */
  const addressFollows = (page) => expect.poll(() => page.locator('.often .address').evaluate((link) => link.hash === location.hash)).toBe(true);

  test.beforeEach(async ({ page }) => {
    await page.goto('./#everyone-reads-and-writes?set=/limits/time_ms:120000&often=');
    await expect.poll(() => runs(page)).toBeGreaterThan(0);
    await stop(page);
    await addressFollows(page);
    const made = await runs(page);
    // Yew goes on with a timer. From here on, the next result comes before it.
    await page.evaluate(() => {
      const { setTimeout } = globalThis;
      const late = (act, ms) => setTimeout(act, ms === 0 && globalThis.isBehind ? 600 : ms);
      Object.assign(globalThis, { setTimeout: late, isBehind: true });
    });
    await page.getByRole('button', { name: 'Go on' }).click();
    await expect.poll(() => runs(page)).toBeGreaterThan(made);
  });

  test('“Stop” stops the runs', async ({ page }) => {
    await stop(page);
    const made = await runs(page);
    await addressFollows(page);
    expect(await runs(page)).toBe(made);
  });

  test('“Back” from an example finds all runs that were made', async ({ page }) => {
    const early = await runs(page);
    // The address names a round number of runs, which is another one by then.
    await expect.poll(() => runs(page)).toBeGreaterThan(2.5 * early);
    const made = await runs(page);
    await page.getByRole('button', { name: 'Show a run: Read your writes' }).click();
    await page.evaluate(() => { globalThis.isBehind = false; });
    await expect(page).not.toHaveURL(/often=/);
    await page.goBack();
    await expect.poll(() => runs(page)).toBeGreaterThanOrEqual(made);
  });
});

test('settings that are kept stand beside the new ones', async ({ page }) => {
  await ask(page);
  const row = page.getByRole('row', { name: /^Read your writes/ });
  await expect(row.getByRole('cell')).toHaveCount(1, { timeout: 20_000 });
  await page.getByRole('button', { name: 'Keep these to compare' }).click();
  await expect(page.getByRole('status').filter({ hasText: 'Kept.' })).toBeVisible();
  const knobs = page.getByRole('button', { name: 'Settings' });
  if (await knobs.isVisible()) await knobs.click();
  await page.locator('#reads input[value=leader]').check({ force: true });
  await expect(row.getByRole('cell')).toHaveCount(2);
  await expect(row.getByRole('cell').nth(0)).not.toHaveText(/^0 %/);
  await expect(row.getByRole('cell').nth(1)).toHaveText(/^0 %/, { timeout: 20_000 });
  await page.getByRole('button', { name: 'Remove', exact: true }).click();
  await expect(row.getByRole('cell')).toHaveCount(1);
});

test('a column that was kept can be changed, and the others stay', { tag: '@rare' }, async ({ page }) => {
  await ask(page);
  const reads = page.getByRole('row', { name: /^Reads go to/ }).getByRole('cell');
  await page.getByRole('button', { name: 'Keep these to compare' }).click();
  await page.locator('#reads input[value=leader]').check({ force: true });
  await expect(reads).toHaveText(['any replica', 'the leader']);
  await page.getByRole('button', { name: 'Change', exact: true }).click();
  await expect(reads).toHaveText(['the leader', 'any replica']);
  await page.locator('#reads input[value=sticky]').check({ force: true });
  await expect(reads).toHaveText(['the leader', /same/]);
});

test('a result leads to a run that shows it', async ({ page }) => {
  await ask(page);
  await page.getByRole('button', { name: 'Show a run: Read your writes' }).click({ timeout: 20_000 });
  await expect(page.locator('.promise.broken', { hasText: 'Read your writes' })).toBeVisible();
  expect(await now_us(page)).toBeGreaterThan(0);
});

test('an example shows the promise that was asked for, and leads back to the same runs', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=');
  await page.getByLabel('In each run, a replica crashes: the leader, if there is one').check();
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(100);
  await stop(page);
  const made = await runs(page);
  const heading = page.getByRole('heading', { name: 'How often does it happen?' });

  // In this story, other promises break first.
  await page.getByRole('button', { name: 'Show a run: Monotonic reads' }).click();
  await expect(page.locator('.promise.broken', { hasText: 'Monotonic reads' })).toBeVisible();
  await expect(page.locator('.violation-card')).toContainText('Monotonic reads');
  await expect(page).not.toHaveURL(/often=/);
  await page.goBack();
  await expect(heading).toBeVisible();
  await expect.poll(() => runs(page)).toBeGreaterThanOrEqual(made);

  // The crash is added only once.
  await page.getByRole('button', { name: 'Show a run: Read your writes' }).click();
  await page.getByRole('button', { name: 'How often?' }).click();
  await expect(heading).toBeVisible();
  await expect.poll(() => runs(page)).toBeGreaterThanOrEqual(made);
  await page.getByRole('button', { name: 'Show a run: Read your writes' }).click();
  await openEditor(page);
  const text = await typed(page);
  expect(text.match(/"crash"/g)).toHaveLength(1);
});

test('an example of an outage begins at its crash', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=');
  await page.getByLabel('In each run, a replica crashes').check();
  await page.getByRole('button', { name: 'Show a run: Time in which nobody can write: most' }).click({ timeout: 20_000 });
  await expect.poll(() => now_us(page)).toBe(5_000_000);
});

test('a search first names a run that was found above', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=');
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(10);
  const search = page.getByRole('region', { name: 'Can it ever happen?' });
  await search.getByRole('button', { name: 'Search' }).click();
  await expect(search).toContainText(/This happens in [\d.]+ % of the runs above/);
});

test('the address leads to the same settings and numbers', { tag: '@rare' }, async ({ page }) => {
  // It makes 20,000 runs twice.
  test.slow();
  await ask(page);
  const row = page.getByRole('row', { name: /^Runs that lose an acknowledged write/ });
  await page.getByRole('button', { name: 'Keep these to compare' }).click();
  await page.locator('#reads input[value=leader]').check({ force: true });
  await page.getByLabel('In each run, a replica crashes: the leader, if there is one').check();
  await expect(page.locator('.often > .row [role=status]')).toHaveText('20000 runs', { timeout: 60_000 });
  const cells = await row.getByRole('cell').allInnerTexts();
  await expect(page).toHaveURL(/often=/);
  // Its address is only for paper.
  const printed = page.locator('.often > .address');
  await expect(printed).toBeHidden();
  expect((await page.pdf()).toString('latin1')).toMatch(/\/URI \(http[^)]*often=/);
  const link = String(await printed.getAttribute('href'));

  await page.goto(link);
  await expect(page.getByLabel('In each run, a replica crashes: the leader, if there is one')).toBeChecked({ timeout: 20_000 });
  await expect(page.locator('.often > .row [role=status]')).toHaveText('20000 runs', { timeout: 60_000 });
  expect(await row.getByRole('cell').allInnerTexts()).toEqual(cells);
  expect(cells[0]).not.toMatch(/^0 %/);
});

test('a link stops first where its sender stopped', async ({ page }) => {
  await ask(page);
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(10);
  await stop(page);
  const made = await runs(page);
  const said = await page.locator('.often .lines').innerText();

  await page.reload();
  await page.getByRole('button', { name: 'Make more runs' }).waitFor({ timeout: 30_000 });
  expect(await runs(page)).toBe(made);
  await expect(page.locator('.often > .row')).toContainText('as the sender of this link had them');
  expect(await page.locator('.often .lines').innerText()).toBe(said);
  await page.getByRole('button', { name: 'Make more runs' }).click();
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(made);
});

test('another system beside this one keeps the crash, and a column can have another name', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await page.getByRole('button', { name: 'How often?' }).click();
  await page.getByRole('button', { name: 'Keep these to compare' }).click();
  await page.locator('#preset').selectOption('cassandra-quorum');
  const names = page.getByLabel('Name of these settings');
  await expect(names).toHaveCount(2);
  await names.nth(1).fill('(c) quorum');
  await names.nth(1).blur();
  await expect(page.getByRole('columnheader', { name: '(c) quorum' })).toBeVisible();
  await expect(page.locator('.often')).not.toContainText('their script is not that of the first');
});

test('a corrected assumption can be given to all columns', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=');
  await page.getByRole('button', { name: 'Keep these to compare' }).click();
  await page.locator('#reads input[value=leader]').check({ force: true });
  const lags = page.getByRole('row', { name: /^Lag/ }).getByRole('cell');
  await expect(lags).toHaveText(['100 ms', '100 ms'], { timeout: 20_000 });
  await page.locator('#lag').press('ArrowRight');
  await expect(lags).toHaveText(['100 ms', '120 ms']);
  await page.getByRole('button', { name: 'Use this network and these clients in all columns' }).click();
  await expect(lags).toHaveText(['120 ms', '120 ms']);
});

test('four settings fit on one page of paper', async ({ page }) => {
  await ask(page);
  for (const policy of ['leader', 'sticky', 'session_token']) {
    await page.getByRole('button', { name: 'Keep these to compare' }).click();
    await page.locator(`#reads input[value=${policy}]`).check({ force: true });
  }
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(50);
  await expect(page.getByText('To add another, remove one.')).toBeVisible();
  expect(await sheets(page)).toBe(1);
  await page.getByRole('button', { name: 'Remove all other columns' }).click();
  await expect(page.getByLabel('Name of these settings')).toHaveCount(0);
});

test('four designs in two regions, with a crash, fit on one page of paper until all numbers are asked for', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=');
  await page.locator('#preset').selectOption('postgresql');
  await unfoldAll(page);
  for (const [slider, comes] of [['lag-spikes', 'lag-spikes-together'], ['regions', 'region-0']]) {
    await page.locator(`#${slider}`).press('ArrowRight');
    await expect(page.locator(`#${comes}`)).toBeVisible();
  }
  await page.getByLabel('In each run, a replica crashes').check();
  for (const [place, preset] of ['postgresql-on', 'cassandra-quorum', 'cassandra-local-quorum'].entries()) {
    await page.getByRole('button', { name: 'Keep these to compare' }).click();
    await page.locator('#preset').selectOption(preset);
    await expect(page.getByLabel('Name of these settings')).toHaveCount(place + 2);
  }
  await expect(page.getByRole('cell', { name: '…' })).toHaveCount(0, { timeout: 20_000 });
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await expect(page.getByRole('row', { name: /^Replicas/ })).toContainText('2 in us-east, 1 in eu-west');
  expect(await sheets(page)).toBe(1);
  const details = page.getByRole('row', { name: /, 99th percentile/ });
  await expect(details).toHaveCount(0);
  await page.getByLabel('Show all numbers and settings').check();
  await expect(details).toHaveCount(8);
});

test('a search says what can ever happen, and shows the shortest run', { tag: '@firefox' }, async ({ page, axe }) => {
  await ask(page);
  // At first, the table above grows and moves the search.
  await expect(page.getByRole('row', { name: /^Read your writes/ })).toBeVisible({ timeout: 20_000 });
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  const search = page.getByRole('region', { name: 'Can it ever happen?' });
  await search.getByRole('button', { name: 'Search' }).click();
  await expect(search.getByRole('definition').first()).toContainText('The shortest run has 2 steps.', { timeout: 20_000 });
  await axe();
  await expect(search.getByRole('button', { name: 'Stop the search' })).toBeFocused();
  await search.getByRole('button', { name: 'Stop the search' }).click();
  await search.getByRole('button', { name: 'Show the shortest run: Read your writes' }).click();
  await expect(page.locator('.promise.broken', { hasText: 'Read your writes' })).toBeVisible();
});

test('the page counts the same as the command line', async ({ page }) => {
  const read = (/** @type {string} */ name) => readFileSync(new URL(`../../../../crates/cli/tests/${name}`, import.meta.url), 'utf8');
  await open(page);
  const counted = await page.evaluate(async (scenario) => {
    const { js } = /** @type {HTMLElement} */ (document.querySelector('script[data-js]')).dataset;
    const core = await import(new URL(js, document.baseURI).href);
    const survey = await core.answer('survey', { document: scenario, seeds: { start: 0, end: 40 } });
    return JSON.stringify(survey, (_, value) => (typeof value === 'bigint' ? Number(value) : (value ?? null)));
  }, read('survey-scenario.json'));
  expect(JSON.parse(counted)).toEqual(JSON.parse(read('survey.json')).surveys[0].counts);
});

test('“Compare” opens with real systems, and leads with four charts', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, axe, isMobile }) => {
  await open(page);
  await choose(page, 'Compare');
  const charts = page.locator('.often').getByRole('figure');
  await expect(charts.locator('figcaption b')).toHaveText(['Stale reads', 'Latency', 'Writes lost', 'Time without service']);
  const plot = (/** @type {number} */ chart, /** @type {string} */ design) => charts.nth(chart).locator('.design-plot', { hasText: design });
  await expect(plot(0, 'PostgreSQL, asynchronous').getByRole('img')).toHaveAccessibleName(/, [1-9][\d.]* % of reads miss the write \(/, { timeout: 20_000 });
  await expect(plot(0, 'etcd')).toContainText(/all reads 0 % 0 to [\d.]+ %/, { timeout: 20_000 });
  await expect(plot(1, 'PostgreSQL, sync')).toContainText(/writes \d+ ms p99 \d+ ms/);
  await expect(plot(2, 'PostgreSQL, asynchronous')).toContainText(/runs with a loss by failure [1-9]/, { timeout: 20_000 });
  await expect(plot(3, 'Cassandra')).toContainText('write outage none');
  await expect(plot(3, 'etcd (Raft)')).toContainText(/write outage 1\.\d+ s/);
  await expect(charts.first().locator('figcaption')).toBeInViewport();
  if (!isMobile) for (const chart of await charts.all()) await expect(chart).toBeInViewport({ ratio: 0.99 });
  expect(await charts.evaluateAll((all) => all.filter((chart) => chart.getBoundingClientRect().right > innerWidth).length)).toBe(0);
  await stop(page);
  await axe();
});

test('the way to compare designs is still there once all panels are shown', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await choose(page, 'Side by side');
  await choose(page, 'Compare');
  await expect(page.getByRole('heading', { name: 'How often does it happen?' })).toBeVisible();
});
