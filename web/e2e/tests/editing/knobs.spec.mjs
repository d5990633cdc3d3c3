// The knobs from the visitor's view. Tests in `crates/app_logic` check what each of them writes into the scenario.
import { test, expect } from '../../fixtures.mjs';
import { documentOf, drawFrames, fingerprints, load, now_us, open, openTab, scrub, stageInWords, unfoldAll } from '../../helpers.mjs';

const SEED = 5;
const busy = (name, keys, more = {}) => ({ name, random: { writes_per_s: 6, reads_per_s: 8, keys }, ...more });
const scenario = (protocol, more = {}) => ({
  version: 1,
  title: 'Knobs',
  seed: SEED,
  protocol,
  network: { replication_lag_ms: 120, jitter: 4 },
  reads: { policy: 'any' },
  clients: [busy('Ann', ['a', 'b']), busy('Bob', ['b', 'a']), { name: 'Cyd', does: [{ write: { a: 1 } }, { wait_ms: 300, add: { a: 2 } }, { wait_ms: 500, read: ['a', 'b'] }] }],
  limits: { time_ms: 4000 },
  ...more,
});
const REGIONS = [{ name: 'us-east', nodes: 2 }, { name: 'eu-west', nodes: 1 }];
const CRASH = [{ at_ms: 1500, crash: 'leader' }, { at_ms: 2500, restart: 'leader' }];

const one = scenario({ kind: 'single_leader', nodes: 3, partitions: 2 }, { script: CRASH });
const one_placed = { ...one, regions: REGIONS, clients: [...one.clients.slice(0, 2), busy('Eve', ['a'], { region: 'eu-west' })] };
const many = scenario({ kind: 'multi_leader' }, { regions: REGIONS, clients: [busy('Ann', ['a']), busy('Bob', ['a'], { region: 'eu-west' })], reads: {} });
const none = scenario(
  { kind: 'leaderless', nodes: 5, copies: 3, w: 2, r: 2 },
  { script: [{ at_ms: 1000, crash: 'B' }, { at_ms: 2500, restart: 'B' }] },
);

const choose = (page, id, value) => page.locator(`#${id}`).selectOption(value);
const slide = (page, id, place) => page.locator(`#${id}`).fill(String(place));

test('a choice, a slider, a box and a list write into the scenario, and the run is another one', async ({ page }) => {
  await open(page);
  await load(page, one);
  await unfoldAll(page);
  await choose(page, 'done', 'quorum');
  await slide(page, 'regions', 2);
  await page.locator('#fencing').click();
  await page.locator('#region-0').selectOption('eu-west');
  await expect(page.getByRole('alert')).toHaveCount(0);
  const changed = await documentOf(page);
  expect(changed.protocol).toMatchObject({ ack: { mode: 'quorum' }, fencing: { lease_ms: 300 } });
  expect(changed.regions).toHaveLength(2);
  expect(changed.clients[0].region).toBe('eu-west');
  const [before, after] = [await fingerprints(page, one, [SEED]), await fingerprints(page, changed, [SEED])];
  expect(after).not.toEqual(before);
});

test('the knobs of each kind are for everyone', { tag: ['@rare', '@desk', '@phone'] }, async ({ page, axe }) => {
  // Axe checks all knobs of three systems.
  test.slow();
  await open(page);
  for (const system of [one_placed, many, none]) {
    await load(page, { ...system, backups: {} });
    await unfoldAll(page);
    await axe();
    expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
  }
  // Without a leader, the quorum decides when a write is acknowledged.
  await expect(page.locator('#done')).toHaveCount(0);
});

test.describe('real systems', () => {
  test('one can be chosen, is then the one that is chosen, and links to what its makers say', async ({ page }) => {
    await open(page);
    await openTab(page, 'Settings');
    await page.getByRole('button', { name: 'Explain: Like a real system' }).click();
    const presets = page.getByLabel('Like a real system', { exact: true });
    await expect(presets.locator('optgroup').first()).toHaveAttribute('label', 'PostgreSQL');
    const claims = new Set();
    for (const id of ['postgresql-on', 'dynamo', 'riak']) {
      await presets.selectOption(id);
      await expect(page.getByRole('alert')).toHaveCount(0);
      await expect(presets).toHaveValue(id);
      await now_us(page);
      claims.add(await page.locator('#preset-note p').first().innerText());
      const link = page.getByRole('link', { name: 'What its makers say' });
      expect(await link.getAttribute('href')).toMatch(/^https:\/\//);
      expect(await link.getAttribute('rel')).toBe('noopener noreferrer');
    }
    expect(claims.size).toBe(3);
  });

  test('one says whether it was measured against a real server', { tag: '@rare' }, async ({ page }) => {
    await open(page);
    await openTab(page, 'Settings');
    await page.getByRole('button', { name: 'Explain: Like a real system' }).click();
    const presets = page.getByLabel('Like a real system', { exact: true });
    await presets.selectOption('postgresql-on');
    await expect(page.locator('#preset-evidence')).toContainText('Measured against a real server, PostgreSQL');
    await presets.selectOption('dynamo');
    await expect(page.locator('#preset-evidence')).toContainText('Only read from its documentation');
  });

  test('a pasted row of pg_stat_replication gives the lag in its three places', async ({ page }) => {
    await open(page);
    await load(page, one);
    await unfoldAll(page);
    const pasted = page.locator('.pasted-lag');
    const rows = pasted.getByLabel('Paste rows of pg_stat_replication');
    await rows.fill('<b> | soon');
    await expect(pasted.locator('.refused')).toContainText('line 1');
    await rows.fill('<b> | 00:00:00.25 | 00:00:00.25 | 00:00:00.55');
    await pasted.getByLabel('Ping to the standby').fill('200');
    await expect(pasted.locator('td:last-child')).toHaveText(['50 ms', '100 ms', '300 ms']);
    await pasted.getByRole('button', { name: /^Use the lag of\s+<b>$/ }).click();
    await expect(page.locator('#lag-split')).toHaveValue('own');
    expect(JSON.stringify(await documentOf(page))).toMatch(/lag_split":\{"unsent":50,"on_wire":100,"unapplied":300\}/);
  });
});

test('a slider keeps the focus if other knobs come or go', async ({ page }) => {
  await open(page);
  await load(page, one);
  await unfoldAll(page);
  for (const [slider, comes] of [['lag-spikes', 'lag-spikes-every'], ['regions', 'region-0']]) {
    await page.locator(`#${slider}`).focus();
    await page.keyboard.press('ArrowRight');
    await expect(page.locator(`#${comes}`)).toBeVisible();
    await expect(page.locator(`#${slider}`)).toBeFocused();
  }
});

test('backups begin when they are switched on', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await load(page, { ...one, script: [] });
  await scrub(page, 0.25);
  await unfoldAll(page);
  await slide(page, 'backup-every', 1);
  await scrub(page, 1);
  expect((await stageInWords(page)).join('\n')).toMatch(/backup/i);
  await openTab(page, 'Why');
  await expect(page.locator('.backups li').first()).toContainText('✓');
});

test('a setting is found by a real system’s name, explained on request, marked once it is changed, and undone', async ({ page, axe }) => {
  await open(page);
  const tab = await openTab(page, 'Settings');
  await tab.getByRole('searchbox').fill('wal_sender');
  const line = tab.locator('.setting');
  await expect(line).toHaveCount(1);
  await expect(line).toContainText('PostgreSQL: wal_sender_timeout');
  const note = line.getByText('A slow or paused leader looks the same');
  await expect(note).toBeHidden();
  await line.getByRole('button', { name: /^Explain/ }).click();
  await expect(note).toBeVisible();
  await axe();

  await tab.getByRole('searchbox').fill('rule for');
  const rule = tab.locator('.setting:has(#done)');
  for (const mode of ['sync', 'quorum']) await rule.getByRole('combobox').selectOption(mode);
  await expect(rule).toHaveClass(/changed/);
  await tab.getByRole('button', { name: 'Undo' }).click();
  await expect(rule.getByRole('combobox')).toHaveValue('sync');
  await tab.getByRole('button', { name: 'Undo' }).click();
  await expect(rule).not.toHaveClass(/changed/);
});

for (const address of ['playground', 'quorum-no-overlap?at=broken', 'leader-after-write?at=broken&view=figure']) {
  test(`no slider of ${address} moves under the finger`, { tag: ['@desk', '@phone', ...(address === 'playground' ? [] : ['@rare'])] }, async ({ page }) => {
    await page.goto(`./#${address}`);
    await expect(page.locator('.offer button').first()).toBeVisible();
    for (const slider of await page.locator(':is(.dial, .slider) input').all()) {
      await slider.scrollIntoViewIfNeeded();
      const box = await slider.boundingBox();
      await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
      await page.mouse.down();
      for (const share of [0.99, 0.5, 0.01]) {
        await page.mouse.move(box.x + box.width * share, box.y + box.height / 2);
        await drawFrames(page, 10);
        expect(await slider.boundingBox()).toEqual(box);
      }
      await page.mouse.up();
      await drawFrames(page, 10);
    }
  });
}
