// Changes to the run: knobs, crashes, the visitor's own writes, another seed, another text.
import { test, expect } from '../../fixtures.mjs';
import { documentOf, load, now_us, open, openTab, scrub, stageInWords, unfoldAll } from '../../helpers.mjs';

test.beforeEach(({ page }) => open(page));

test('a slider acts from the cursor on, once, and can be undone', async ({ page }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await unfoldAll(page);
  const lag = page.getByRole('slider', { name: 'Replication lag' });
  const before = await lag.inputValue();
  await lag.fill('0');

  await expect(page.locator('output[for="lag"]')).toHaveText('0 ms');
  expect(await now_us(page)).toBe(at_us + 1);
  const document = await documentOf(page);
  expect(document.script.filter((entry) => entry.by_hand)).toEqual([
    { at_us: at_us + 1, by_hand: true, set: { '/network/replication_lag_ms': 0 } },
  ]);

  await page.getByRole('button', { name: /^Undo/ }).click();
  await expect(lag).toHaveValue(before);
  expect(await now_us(page)).toBe(at_us);
});

test('a knob that is turned while time runs does not stop it', async ({ page }) => {
  await unfoldAll(page);
  await page.locator('.play').click();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  await page.getByRole('slider', { name: 'Jitter' }).fill('0');
  await expect(page.locator('.notice-words', { hasText: 'From here on, the run is different.' })).toBeAttached();
  await expect(page.locator('.play')).toHaveText('Pause');
  const at_us = await now_us(page);
  await expect.poll(() => now_us(page)).toBeGreaterThan(at_us);
});

test('where nobody leads, W and R mean something and the leader’s knobs do not', { tag: '@rare' }, async ({ page, axe }) => {
  await unfoldAll(page);
  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toHaveCount(0);
  await page.locator('#entrance').selectOption('leaderless');
  await unfoldAll(page);

  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toBeEnabled();
  await expect(page.locator('#done')).toHaveCount(0);
  await expect(page.locator('.settings .quorum')).not.toBeEmpty();
  await page.getByRole('slider', { name: 'Copies for a write (W)' }).fill('1');
  await page.getByRole('slider', { name: 'Copies for a read (R)' }).fill('1');
  await expect(page.locator('.settings .quorum')).toHaveClass(/miss/);
  await axe();
});

test('a replica is crashed and restarted from its menu', async ({ page, axe }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  const up = await stageInWords(page);
  await page.locator('[data-place=n2] .hit').click();
  const menu = page.getByRole('dialog');
  await expect(menu).toBeVisible();
  await axe();
  await menu.getByRole('button', { name: 'Crash it' }).click();

  await expect(page.locator('[data-place=n2]')).toHaveClass(/down/);
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await page.locator('[data-place=n2] .hit').click();
  await page.getByRole('button', { name: 'Restart it' }).click();
  await expect(page.locator('[data-place=n2]')).not.toHaveClass(/down/);
  expect(await now_us(page)).toBe(at_us + 2);

  await page.getByRole('button', { name: /^Undo/ }).click();
  await page.getByRole('button', { name: /^Undo/ }).click();
  expect(await stageInWords(page)).toEqual(up);
});

test('a client writes what one types', async ({ page, axe }) => {
  await scrub(page, 0.6);
  await page.locator('[data-place=c0] .hit').click();
  const menu = page.getByRole('dialog');
  await menu.getByLabel('New value').fill('777');
  await axe();
  await menu.getByRole('button', { name: 'Write' }).click();
  await scrub(page, 1);
  expect((await stageInWords(page)).join('\n')).toContain('777');
});

test('a seed that is none says what is allowed, and changes nothing', async ({ page, axe }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await unfoldAll(page);
  const seed = page.getByRole('textbox', { name: /^Seed/ });
  const before = await seed.inputValue();
  for (const bad of ['9007199254740992', '-1', 'seven', '1.5']) {
    await seed.fill(bad);
    await seed.press('Enter');
    await expect(page.getByRole('alert')).toContainText('a whole number from 0 to 9007199254740991');
    await expect(seed).toHaveValue(before);
  }
  expect(await now_us(page)).toBe(at_us);
  await axe();
  await page.getByRole('alert').getByRole('button', { name: 'Close' }).click();
  await seed.fill('8');
  await seed.press('Enter');
  await expect(page.getByRole('alert')).toHaveCount(0);
  expect(await now_us(page)).toBe(0);
});

test('names from right to left leave the sentence around them as it is', async ({ page }) => {
  await load(page, {
    version: 1, title: 'T', protocol: { kind: 'single_leader', nodes: 2 },
    clients: [{ name: 'Bob', does: [{ write: { تعليق: 'مرحبا 42!' } }, { read: ['تعليق'] }] }],
  });
  await scrub(page, 1);
  // Each name stands between two characters that isolate it.
  await expect(page.locator('.app')).toContainText('\u2068تعليق\u2069');
  await page.keyboard.press('ControlOrMeta+a');
  await page.evaluate(() => addEventListener('copy', (event) => {
    document.body.dataset.copied = event.clipboardData.getData('text/plain');
  }));
  await page.keyboard.press('ControlOrMeta+c');
  const copied = page.locator('body[data-copied]');
  await expect(copied).toHaveAttribute('data-copied', /تعليق/);
  await expect(copied).not.toHaveAttribute('data-copied', /[\u2068\u2069]/);
  // What a visitor does has the names as they were written.
  await page.locator('[data-place=n1] .hit').click();
  await expect(page.getByRole('dialog')).toBeVisible();
});

test('long names stay where they belong', { tag: '@phone' }, async ({ page }) => {
  const [key, name] = ['customer_billing_address_postal_code', 'W'.repeat(40)];
  await load(page, {
    version: 1, title: 'W'.repeat(60), story: 'W'.repeat(200), protocol: { kind: 'single_leader', nodes: 3 },
    network: { replication_lag_ms: 500 }, reads: { policy: 'any' },
    clients: [{ name, does: [{ write: { [key]: 'W'.repeat(40) } }, { read: [key] }] }],
  });
  await scrub(page, 0.5);
  await openTab(page, 'Why');
  const tab = page.getByRole('tabpanel');
  await expect(tab.locator('.violation')).toBeVisible();
  expect(await tab.evaluate((tab) => tab.scrollWidth - tab.clientWidth)).toBe(0);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
});
