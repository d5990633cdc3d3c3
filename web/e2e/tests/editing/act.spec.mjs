// Changes to the run: knobs, crashes, the visitor's own writes, another seed, another text.
import { test, expect } from '../../fixtures.mjs';
import { choose, load, now_us, open, scrub, stageInWords, storyTitle, unfoldKnobs } from '../../helpers.mjs';

test.beforeEach(({ page }) => open(page));

test('a slider acts from the cursor on, once, and can be undone', { tag: '@desk' }, async ({ page }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await unfoldKnobs(page);
  const lag = page.getByRole('slider', { name: 'Replication lag' });
  const before = await lag.inputValue();
  await lag.fill('0');

  await expect(page.locator('output[for="lag"]')).toHaveText('0 ms');
  expect(await now_us(page)).toBe(at_us + 1);
  await choose(page, 'Open or edit…');
  const document = JSON.parse(await page.getByRole('textbox', { name: 'Scenario, as JSON' }).inputValue());
  expect(document.script.filter((entry) => entry.by_hand)).toEqual([
    { at_us: at_us + 1, by_hand: true, set: { '/network/replication_lag_ms': 0 } },
  ]);
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: /^Undo/ }).click();
  await expect(lag).toHaveValue(before);
  expect(await now_us(page)).toBe(at_us);
});

// This is only for desktops. On a phone, the stage is out of sight next to the knobs, so time does not run.
test('a knob that is turned while time runs does not stop it', { tag: '@once' }, async ({ page }) => {
  await unfoldKnobs(page);
  await page.locator('.play').click();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  await page.getByRole('slider', { name: 'Jitter' }).fill('0');
  await expect(page.locator('.notice-words', { hasText: 'From here on, the run is different.' })).toBeAttached();
  await expect(page.locator('.play')).toHaveText('Pause');
  const at_us = await now_us(page);
  await expect.poll(() => now_us(page)).toBeGreaterThan(at_us);
});

test('another number of copies applies to the whole run, and the picture keeps its event', { tag: '@desk' }, async ({ page }) => {
  await scrub(page, 0.4);
  await unfoldKnobs(page);
  await expect(page.locator('.stage [data-place=c0]')).toContainText(/saw.*\$100/);
  await page.getByRole('slider', { name: 'Copies N' }).fill('5');

  await expect(page.locator('.node')).toHaveCount(5);
  // Her read is still the last thing that Alice did. Another copy may answer it now.
  await expect(page.locator('.stage [data-place=c0]')).toContainText(/saw|sees/);
  await expect(page.getByText('Your changes apply from the start.')).toBeVisible();
});

test('where nobody leads, W and R mean something and the leader’s knobs do not', async ({ page, axe }) => {
  await unfoldKnobs(page);
  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toBeDisabled();
  await page.getByRole('radio', { name: 'No leader' }).check({ force: true });

  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toBeEnabled();
  await expect(page.getByRole('radio', { name: 'Semi-sync' })).toBeDisabled();
  await expect(page.locator('.quorum')).not.toBeEmpty();
  await page.getByRole('slider', { name: 'Copies for a write (W)' }).fill('1');
  await page.getByRole('slider', { name: 'Copies for a read (R)' }).fill('1');
  await expect(page.locator('.quorum')).toHaveClass(/miss/);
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

test('opening a menu pauses', async ({ page }) => {
  await page.locator('.play').click();
  await page.locator('[data-place=n0] .hit').click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await expect(page.locator('.play')).not.toHaveText('Pause');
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

test('a seed that is none says what is allowed, and changes nothing', { tag: '@desk' }, async ({ page, axe }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await unfoldKnobs(page);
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

test('a bad text is refused with its field, and the last good one runs on', { tag: '@desk' }, async ({ page, axe }) => {
  await scrub(page, 0.4);
  const at_us = await now_us(page);
  await choose(page, 'Open or edit…');
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  const good = await text.inputValue();
  const refused = page.getByRole('dialog').getByRole('alert');
  const broken = JSON.parse(good);
  for (const [bad, says] of /** @type {[string, RegExp][]} */ ([
    ['{ "version": 1, ', /./],
    [JSON.stringify({ ...broken, network: { replication_lag_ms: -5 } }), /\/network\/replication_lag_ms.*-5.*0/],
    [JSON.stringify({ ...broken, sed: 7 }), /sed/],
    ['['.repeat(100_000), /./],
  ])) {
    await text.fill(bad);
    await page.getByRole('button', { name: 'Run this' }).click();
    await expect(refused).toContainText(says);
  }
  await axe();
  await page.keyboard.press('Escape');
  expect(await now_us(page)).toBe(at_us);
  await expect(page.getByRole('dialog')).toHaveCount(0);

  // The typed text is still there.
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(/^\[+$/);
  await page.getByRole('button', { name: 'Show the text of this run' }).click();
  await expect(text).toHaveValue(good);
  await text.fill(good.replace('The double transfer', 'My own story'));
  await page.getByRole('button', { name: 'Run this' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(storyTitle(page)).toHaveText('My own story');
});

test('a name in two spellings is doubted once, and then the text runs', { tag: '@once' }, async ({ page }) => {
  await choose(page, 'Open or edit…');
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  const clients = [{ name: 'Alice', does: [{ write: { comment: 1 } }] }, { name: 'Bob', does: [{ read: ['coment'] }] }];
  await text.fill(JSON.stringify({ version: 1, title: 'Mine', protocol: { kind: 'single_leader' }, clients }));
  const run = page.getByRole('button', { name: 'Run this' });
  await run.click();
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('Clients read "coment", but nobody writes it.');
  await run.click();
  await expect(storyTitle(page)).toHaveText('Mine');
});

test('a typed scenario outlives a reload, and keeps its comments after the run', { tag: '@once' }, async ({ page }) => {
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  await choose(page, 'Open or edit…');
  const mine = (await text.inputValue()).replace('{', '{ // my comment').replace('The double transfer', 'My own story');
  await text.fill(mine);
  await page.reload();
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(mine);
  const before = page.url();
  await page.getByRole('button', { name: 'Run this' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(page).not.toHaveURL(before);
  for (const again of [() => {}, () => page.reload()]) {
    await again();
    await expect(storyTitle(page)).toHaveText('My own story');
    await choose(page, 'Open or edit…');
    await expect(text).toHaveValue(mine);
    await page.keyboard.press('Escape');
  }
});

test('a half-written scenario comes back after the text of the run, and after a file', { tag: '@once' }, async ({ page }) => {
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  const again = page.getByRole('button', { name: 'Show my text again' });
  const ofRun = page.getByRole('button', { name: 'Show the text of this run' });
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(/The double transfer/);
  const good = await text.inputValue();
  await text.fill('{ half');
  await page.keyboard.press('Escape');
  await choose(page, 'Open or edit…');
  await ofRun.click();
  await expect(text).toHaveValue(good);
  await again.click();
  await expect(text).toHaveValue('{ half');
  await expect(again).toHaveCount(0);

  const buffer = Buffer.from(good.replace('The double transfer', 'From a file'));
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles({ name: 'good.json', mimeType: 'application/json', buffer });
  await expect(text).toHaveValue(/From a file/);
  await page.keyboard.press('Escape');
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(/From a file/);
  await expect(page.getByRole('dialog')).toContainText('You have not run this text yet.');
  await page.getByRole('button', { name: 'Run this' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(/From a file/);
  await expect(ofRun).toHaveCount(0);
  await again.click();
  await expect(text).toHaveValue('{ half');
});

test('a file with a mistake can be corrected in the editor', { tag: '@once' }, async ({ page }) => {
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  const alert = page.getByRole('dialog').getByRole('alert');
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(/The double transfer/);
  const wrong = (await text.inputValue()).replace('"title"', '"titel"');
  await page.getByRole('dialog').locator('input[type=file]').setInputFiles({ name: 'mine.json', mimeType: 'application/json', buffer: Buffer.from(wrong) });
  await expect(alert).toHaveText(/^mine\.json: .*titel/);
  await expect(text).toHaveValue(wrong);
  await text.fill(wrong.replace('titel', 'title'));
  await page.getByRole('button', { name: 'Run this' }).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
});

test('what is typed is still there on the next visit', { tag: '@once' }, async ({ page, context }) => {
  const text = (of) => of.getByRole('textbox', { name: 'Scenario, as JSON' });
  await choose(page, 'Open or edit…');
  await text(page).fill('{ half');
  await page.goto('./#history');
  await page.getByRole('textbox', { name: 'The history' }).fill('half a line');
  await page.close();
  const next = await context.newPage();
  await next.goto('./#history');
  await expect(next.getByRole('textbox', { name: 'The history' })).toHaveValue('half a line');
  await next.goto('./#double-transfer');
  await choose(next, 'Open or edit…');
  await expect(text(next)).toHaveValue('{ half');
});

test('names from right to left leave the sentence around them as it is', { tag: '@once' }, async ({ page }) => {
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

test('own stories stay in the gallery', { tag: '@once' }, async ({ page }) => {
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  await choose(page, 'Open or edit…');
  const shipped = await text.inputValue();
  const mine = shipped.replace('{', '{ // my comment').replace('The double transfer', 'My own story');
  // The second one has the title of a story of the site.
  for (const own of [mine, shipped.replace('{', '{ // the same title')]) {
    await text.fill(own);
    await page.getByRole('button', { name: 'Run this' }).click();
    await expect(page.getByRole('dialog')).toHaveCount(0);
    await choose(page, 'Open or edit…');
  }
  await page.keyboard.press('Escape');
  await choose(page, 'Stories');
  const own = page.locator('h2:text("Your stories") + ul').getByRole('link');
  await expect(own).toHaveText(['The double transfer', 'My own story']);
  await own.last().click();
  await expect(page).toHaveURL(/#\?story=/);
  await expect(storyTitle(page)).toHaveText('My own story');
  await choose(page, 'Open or edit…');
  await expect(text).toHaveValue(mine);
});

test('Back leads from an own story to the one before', { tag: '@once' }, async ({ page }) => {
  await page.goto('./#split-brain');
  const title = 'Split brain';
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', title);
  await choose(page, 'Open or edit…');
  const text = page.getByRole('textbox', { name: 'Scenario, as JSON' });
  const shipped = await text.inputValue();
  await text.fill(shipped.replace(title, 'My own story'));
  await page.getByRole('button', { name: 'Run this' }).click();
  await expect(page).toHaveURL(/text=|story=/);
  await page.goBack();
  await expect(page).toHaveURL(/#split-brain$/);
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', title);
});

test('long names stay where they belong', async ({ page }) => {
  const [key, name] = ['customer_billing_address_postal_code', 'W'.repeat(40)];
  await choose(page, 'Open or edit…');
  await page.getByRole('textbox', { name: 'Scenario, as JSON' }).fill(JSON.stringify({
    version: 1, title: 'W'.repeat(60), story: 'W'.repeat(200), protocol: { kind: 'single_leader', nodes: 3 },
    network: { replication_lag_ms: 500 }, reads: { policy: 'any' },
    clients: [{ name, does: [{ write: { [key]: 'W'.repeat(40) } }, { read: [key] }] }],
  }));
  await page.getByRole('button', { name: 'Run this' }).click();
  await scrub(page, 0.5);
  const key_in_card = page.locator('.screen dt', { hasText: key }).first();
  await expect(key_in_card).toBeVisible();
  expect(await key_in_card.evaluate((dt) => dt.scrollWidth - dt.clientWidth)).toBeLessThanOrEqual(0);
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
});

test('a scenario is opened from a file, and a file that is none is refused', { tag: '@once' }, async ({ page }) => {
  await choose(page, 'Open or edit…');
  const file = page.locator('input[type=file]');
  await file.setInputFiles({ name: 'not.json', mimeType: 'application/json', buffer: Buffer.from([0xff, 0xfe, 0x00]) });
  await expect(page.getByRole('dialog').getByRole('alert')).not.toBeEmpty();
});
