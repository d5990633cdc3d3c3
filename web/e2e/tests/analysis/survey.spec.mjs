// “Compare”: many runs of several designs in one world.
import { readFileSync } from 'node:fs';
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, now_us, open, openRunInEditor, typed, unfoldAll } from '../../helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

/** @param {Page} page */
const rows = (page) => page.locator('.design-row');
/** @param {Page} page */
const names = (page) => rows(page).locator('option:checked');
/** @param {Page} page */
const scores = (page) => page.locator('.scored').allInnerTexts();
/** @param {Page} page */
const runs = async (page) => Number(/^\d+/.exec(await page.locator('.runs-made span').innerText())?.[0]);

/**
 * Opens a story as the only design. Its figures are open then.
 * @param {Page} page
 */
async function ask(page, story = 'double-transfer') {
  await page.goto(`./#${story}?often=`);
  await expect(rows(page)).toHaveCount(1);
}

/** @param {Page} page */
async function stop(page) {
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  await expect(page.getByRole('button', { name: 'Go on' })).toBeVisible();
}

/**
 * Presses a button in the menu of a row.
 * @param {Page} page
 * @param {number} place
 * @param {string} name
 */
async function change(page, place, name) {
  await rows(page).nth(place).getByRole('button', { name: /^Change: / }).click();
  await rows(page).nth(place).getByRole('button', { name, exact: true }).click();
}

/**
 * Says in the panel where reads go.
 * @param {Page} page
 * @param {string} policy
 */
const readFrom = (page, policy) => page.locator('#reads').selectOption(policy);

/**
 * How many sheets of paper the page fills.
 * @param {import('@playwright/test').Page} page
 */
async function sheets(page) {
  const pdf = (await page.pdf({ format: 'A4', preferCSSPageSize: true })).toString('latin1');
  return pdf.match(/\/Type\s*\/Page\b/g)?.length;
}

test('“Compare” opens with real systems, and one number in each cell', { tag: ['@narrow', '@firefox'] }, async ({ page, axe }) => {
  await open(page);
  await choose(page, 'Compare');
  await expect(names(page)).toHaveText(['PostgreSQL, async', 'PostgreSQL, remote_apply', 'Cassandra, QUORUM', 'etcd (Raft)']);
  const places = () => page.locator('.designs :is(select, .worst, .opener)').evaluateAll((all) => all.map((it) => it.getBoundingClientRect().top));
  const before = await places();
  await expect(rows(page).nth(0).locator('.scored b')).toHaveText([/^[1-9][\d.]* %/, /^\d+ ms/, /^[1-9]\d? %/, 'none', /^5.* s/]);
  await expect(rows(page).nth(2).locator('.scored').last()).toContainText(/none\s*in \d+ runs/);
  await expect(rows(page).nth(3).locator('.scored b')).toHaveText(['none', /^\d+ ms/, 'none', 'none', /^1\.\d+ s/]);
  await expect(rows(page).locator('.named small')).toContainText(['checked', 'checked', 'documentation', 'checked']);
  await expect(page.getByText('not checked against a real server').locator('visible=true')).toHaveCount(1);
  await expect(page.getByRole('heading', { name: 'Only one of these had no stale read and kept every write.' })).toBeInViewport();
  expect(await places()).toEqual(before);
  await stop(page);
  await axe();

  await page.getByRole('button', { name: 'Curves and all figures' }).click();
  await page.getByRole('button', { name: 'What this assumes' }).click();
  const charts = page.locator('.designs').getByRole('figure');
  await expect(charts.locator('figcaption b')).toHaveText(['Stale reads', 'Latency', 'Writes lost', 'Time without service']);
  await expect(charts.first().getByRole('img').first()).toHaveAccessibleName(/, [1-9][\d.]* % of reads miss the write \(/);
  await expect(page.getByRole('row', { name: /^Each run/ })).toContainText('crash at 5 s, failover after 5 s');
  expect(await page.locator('html, .designs').evaluateAll((all) => all.filter((it) => it.scrollWidth > it.clientWidth).length)).toBe(0);
  await axe();
});

test('“Back” undoes one step: the panel, the worst run, and “Compare” itself', async ({ page }) => {
  await open(page);
  await choose(page, 'Compare');
  await expect(rows(page).first().locator('.scored').nth(2)).toContainText('of runs');
  await stop(page);
  const made = await runs(page);
  await change(page, 2, 'Settings');
  await expect(page).toHaveURL(/panel=settings/);
  await page.goBack();
  await expect(page.locator('.inspector')).toHaveCount(0);
  await rows(page).first().getByRole('button', { name: 'Worst run' }).click();
  await expect(page.locator('.lamp.broken.lit')).toContainText(/writes/i);
  await expect(page).not.toHaveURL(/often=/);
  await page.goBack();
  await expect(rows(page)).toHaveCount(4);
  expect(await runs(page)).toBeGreaterThanOrEqual(made);
  await page.goBack();
  await expect(page.locator('[data-run-title="The double transfer"] [data-stage-ready]')).toBeVisible();
});

test('the address has every change, and leads first to the same numbers', async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes?often=designs');
  await rows(page).nth(1).getByRole('combobox').selectOption('kafka');
  await page.getByRole('button', { name: 'Add a design' }).click();
  await change(page, 0, 'Remove');
  await rows(page).nth(2).getByRole('button', { name: /^Change: / }).click();
  await page.getByRole('textbox', { name: 'Name' }).fill('(c) ours');
  await page.getByRole('slider', { name: 'Lag' }).press('ArrowRight');
  await page.getByRole('slider', { name: 'Writes a second' }).press('ArrowRight');
  await page.getByRole('radio', { name: 'The network splits' }).check();
  await page.getByRole('button', { name: 'What this assumes' }).click();
  const expected = ['Kafka, acks=all', 'Cassandra, QUORUM', '(c) ours', 'PostgreSQL, asynchronous (the default)'];
  await expect(names(page)).toHaveText([...expected.slice(0, 3), /MySQL/]);
  await rows(page).nth(3).getByRole('combobox').selectOption('postgresql');
  await expect(page.locator('.scored b', { hasText: '…' })).toHaveCount(0);
  await stop(page);
  const [made, numbers] = [await runs(page), await scores(page)];
  // This address is only for paper.
  const printed = page.locator('.designs .address');
  await expect(printed).toBeHidden();
  await expect.poll(() => printed.evaluate((/** @type {HTMLAnchorElement} */ link) => link.hash === location.hash)).toBe(true);

  await page.reload();
  await expect(page.locator('.runs-made')).toContainText(`${made} runs, as the sender of this link had them`);
  await expect(names(page)).toHaveText(expected);
  expect(await scores(page)).toEqual(numbers);
  await expect(page.locator('.world .dial b')).toHaveText(['120 ms', '8']);
  await expect(page.getByRole('radio', { name: 'The network splits' })).toBeChecked();
  await expect(page.getByRole('row', { name: /^Each run/ })).toContainText('cut at 5 s');
  await page.getByRole('button', { name: 'More runs' }).click();
  await expect.poll(() => runs(page)).toBeGreaterThan(made);
});

test('a link of the first version opens, and its designs can be put in one world', async ({ page }) => {
  const link = readFileSync(new URL('../../../../crates/app_logic/src/survey/link-v1.txt', import.meta.url), 'utf8').trim();
  await page.goto(`./#double-transfer?set=/network/replication_lag_ms:40&often=${link}`);
  await expect(names(page)).toHaveText(['from the leader', 'the story']);
  await expect(page.getByRole('radio', { name: 'The leader crashes' })).toBeChecked();
  await page.getByRole('button', { name: 'What this assumes' }).click();
  const lags = page.getByRole('row', { name: /^Lag/ }).getByRole('cell');
  await expect(lags).toHaveText([/^(?!40 ms)\d+ ms/, /^40 ms/]);
  await page.getByRole('button', { name: 'Make them the same' }).click();
  await expect(lags).toHaveText([/^40 ms/, /^40 ms/]);
  await expect(page.locator('.finding')).not.toContainText('differ');
});

test('runs are made until there are enough, and can be stopped', { tag: '@firefox' }, async ({ page, axe }) => {
  await ask(page);
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(10);
  await stop(page);
  const made = await runs(page);
  await drawFrames(page);
  expect(await runs(page)).toBe(made);
  await page.getByRole('button', { name: 'Go on' }).click();
  await expect.poll(() => runs(page), { timeout: 20_000 }).toBeGreaterThan(made);
  await expect(page.locator('.designs .sentences')).toContainText(/“Read your writes” is broken in [\d.]+ % of the runs \([\d.]+ to [\d.]+ %\)/);
  await axe();
});

test.describe('if results come faster than the page can draw them', () => {
  test.use({ interrupted: true });

  /** Waits until the browser's address is the one that the page would print. */
  const addressFollows = (page) => expect.poll(() => page.locator('.designs .address').evaluate((link) => link.hash === location.hash)).toBe(true);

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

  test('“Back” from an example finds all runs that were made', { tag: '@rare' }, async ({ page }) => {
    const early = await runs(page);
    // The address names a round number of runs, which is another one by then.
    await expect.poll(() => runs(page)).toBeGreaterThan(2.5 * early);
    const made = await runs(page);
    await page.getByRole('button', { name: 'Worst run' }).click();
    await page.evaluate(() => { globalThis.isBehind = false; });
    await expect(page).not.toHaveURL(/often=/);
    await page.goBack();
    await expect.poll(() => runs(page)).toBeGreaterThanOrEqual(made);
  });
});

test('the panel changes the marked row, which keeps its place', async ({ page }) => {
  await ask(page);
  const row = page.getByRole('row', { name: /^Read your writes/ });
  await expect(row.getByRole('cell')).toHaveCount(1);
  await change(page, 0, 'Copy and change');
  await expect(rows(page).nth(1)).toHaveAttribute('aria-current', 'true');
  await readFrom(page, 'leader');
  await expect(row.getByRole('cell')).toHaveText([/^(?!0 %)\d/, /^0 %/]);
  await page.getByRole('button', { name: 'What this assumes' }).click();
  const reads = page.getByRole('row', { name: /^Reads go to/ }).getByRole('cell');
  await expect(reads).toHaveText(['any replica', 'the leader']);
  await change(page, 0, 'Settings');
  await expect(rows(page).nth(0)).toContainText('Open in Settings');
  await readFrom(page, 'sticky');
  await expect(reads).toHaveText([/same/, 'the leader']);
  await change(page, 0, 'Remove');
  await expect(row.getByRole('cell')).toHaveCount(1);
});

test('an example shows the promise that was asked for, and leads back to the same runs', { tag: '@rare' }, async ({ page }) => {
  await ask(page, 'everyone-reads-and-writes');
  await page.getByRole('radio', { name: 'The leader crashes' }).check();
  await expect.poll(() => runs(page)).toBeGreaterThan(100);
  await stop(page);
  const made = await runs(page);

  // In this story, other promises break first.
  await page.getByRole('button', { name: 'Show a run: Monotonic reads' }).click();
  await expect(page.locator('.lamp.broken.lit')).toContainText('Monotonic reads');
  expect(await now_us(page)).toBeGreaterThan(0);
  await expect(page).not.toHaveURL(/often=/);
  await page.goBack();
  await expect.poll(() => runs(page)).toBeGreaterThanOrEqual(made);

  // An outage begins at its crash, which is added only once.
  await page.getByRole('button', { name: 'Show a run: Time in which nobody can write: most' }).click();
  await expect.poll(() => now_us(page)).toBe(5_000_000);
  await openRunInEditor(page);
  expect((await typed(page)).match(/"crash"/g)).toHaveLength(1);
});

test('four designs fit on one page of paper, with their rows or with their figures', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#compare');
  await expect.poll(() => runs(page)).toBeGreaterThan(50);
  await stop(page);
  expect(await sheets(page)).toBe(1);
  expect((await page.pdf()).toString('latin1')).toMatch(/\/URI \(http[^)]*often=/);
  await page.getByRole('button', { name: 'Curves and all figures' }).click();
  await expect(page.getByRole('button', { name: 'Print' })).toBeVisible();
  expect(await sheets(page)).toBe(1);
  const details = page.getByRole('row', { name: /, 99th percentile/ });
  await expect(details).toHaveCount(0);
  await page.getByLabel('Show all numbers and settings').check();
  await expect(details).toHaveCount(4);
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

test('another system beside a story keeps the story’s crash', { tag: '@rare' }, async ({ page }) => {
  await ask(page, 'leader-crash-async');
  await page.getByRole('button', { name: 'Add a design' }).click();
  await rows(page).nth(1).getByRole('combobox').selectOption('cassandra-quorum');
  await page.getByRole('button', { name: 'What this assumes' }).click();
  await expect(page.getByRole('row', { name: /^Each run/ }).getByRole('cell')).toContainText(['crash', 'crash']);
  await expect(page.locator('.designs')).not.toContainText('their script is not that of the first');
});

test('four designs in two regions, with a crash, fit on one page of paper until all numbers are asked for', { tag: '@rare' }, async ({ page }) => {
  await ask(page, 'everyone-reads-and-writes');
  await rows(page).first().getByRole('combobox').selectOption('postgresql');
  await change(page, 0, 'Settings');
  await unfoldAll(page);
  for (const [slider, comes] of [['lag-spikes', 'lag-spikes-together'], ['regions', 'region-0']]) {
    await page.locator(`#${slider}`).press('ArrowRight');
    await expect(page.locator(`#${comes}`)).toBeVisible();
  }
  await page.getByRole('button', { name: 'Close the panel' }).click();
  await page.getByRole('radio', { name: 'The leader crashes' }).check();
  for (const [place, preset] of ['postgresql-on', 'cassandra-quorum', 'cassandra-local-quorum'].entries()) {
    await page.getByRole('button', { name: 'Add a design' }).click();
    await rows(page).nth(place + 1).getByRole('combobox').selectOption(preset);
  }
  await page.getByRole('button', { name: 'What this assumes' }).click();
  await expect(page.getByRole('cell', { name: '…' })).toHaveCount(0, { timeout: 20_000 });
  await stop(page);
  await expect(page.getByRole('row', { name: /^Replicas/ })).toContainText('2 in us-east, 1 in eu-west');
  expect(await sheets(page)).toBe(1);
  const details = page.getByRole('row', { name: /, 99th percentile/ });
  await expect(details).toHaveCount(0);
  await page.getByLabel('Show all numbers and settings').check();
  await expect(details).toHaveCount(8);
});

test('“Compare” opens from two runs side by side', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await choose(page, 'Side by side');
  await choose(page, 'Compare');
  await expect(rows(page)).toHaveCount(4);
});

test('the table is still there after a run and in a new tab, and takes the design of a story', async ({ page, context }) => {
  await page.goto('./#compare');
  await expect(page.locator('.conditions')).toContainText('all replicas in one place');
  await rows(page).nth(1).getByRole('combobox').selectOption('galera');
  const own = await names(page).allTextContents();
  await rows(page).nth(1).locator('.worst').click();
  await expect(rows(page)).toHaveCount(0);
  await choose(page, 'Compare');
  await expect(names(page)).toHaveText(own);

  const next = await context.newPage();
  await next.goto('./#playground?mode=majority&preset=etcd');
  await choose(next, 'Compare');
  await expect(names(next)).toHaveText([...own, /^etcd/]);
  await next.getByRole('link', { name: 'Start again' }).click();
  await expect(names(next)).toHaveCount(4);
});
