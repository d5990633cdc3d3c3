// Links: the address says which run is open, and opens it again.
import { readFileSync } from 'node:fs';
import { deflateRawSync } from 'node:zlib';
import { test, expect } from '../../fixtures.mjs';
import { choose, editor, now_us, open, scrub, storyTitle, turnTo } from '../../helpers.mjs';

const policy = (page) => page.locator('input[name=reads]:checked');

test('the address follows the visitor, and back, forward and reload lead to the same run', async ({ page }) => {
  await open(page);
  await scrub(page, 0.5);
  await expect(page).toHaveURL(/#double-transfer\?at=2000&made=/);
  const first = await page.evaluate(() => history.length);
  const story = storyTitle(page);
  await turnTo(page, 'split-brain');
  await expect(page).toHaveURL(/#split-brain$/);
  await page.goBack();
  await expect(story).toHaveText('The double transfer');
  await expect(page.locator('[data-now-us]')).toHaveAttribute('data-now-us', '2000000');
  await page.reload();
  await expect(page.locator('[data-now-us]')).toHaveAttribute('data-now-us', '2000000');
  await page.goForward();
  await expect(story).toHaveText('Split brain');
  expect(await page.evaluate(() => history.length)).toBe(first + 1);
});

test('a typed link says what is wrong, and its other parameters apply', async ({ page }) => {
  await page.goto('./?Mode=Sync&utm_source=mail#N=5&amp;seed=<b>x</b>');
  const alert = page.getByRole('alert');
  await expect(alert).toContainText('seed=<b>x</b>: a whole number');
  await expect(alert.locator('b')).toHaveCount(0);
  await expect(page.getByRole('slider', { name: 'Write W' })).toHaveValue('5');
  await expect(page).toHaveURL(/\?utm_source=mail#playground\?/);
});

test('a link of 1.0.0 says that it needs an older edition, and a refused one leads to its text', async ({ page }) => {
  const corpus = readFileSync(new URL('../../../../crates/dev/test_support/corpus/eb24540b.jsonl', import.meta.url), 'utf8').trim().split('\n');
  const { link } = corpus.map((line) => JSON.parse(line)).find(({ name }) => name === 'no catch-up');
  await page.goto(`./${new URL(link).hash}`);
  await expect(page.getByRole('alert')).toContainText('mongodb-w1@4, an older edition');
  await expect(page.locator('.stage .node')).toHaveCount(5);

  const text = '{ "version": 1, "title": "Without clients" }';
  await turnTo(page, `?story=${deflateRawSync(text).toString('base64url')}`);
  await expect(page.getByRole('alert')).toContainText('can’t be opened');
  await page.getByRole('link', { name: 'Open in Write' }).click();
  await expect(editor(page)).toHaveJSProperty('value', text);
  await expect(page.getByRole('alert')).toHaveCount(0);
});

test('the page says without an alert that an old link’s run was corrected, and a figure says nothing', async ({ page }) => {
  const old = 'playground?v=2&whatif=live&mode=leaderless&at=12000&made=5.0000000a';
  await page.goto(`./#${old}&view=figure`);
  await page.locator('.app:not(.awaits) [data-stage-ready]').waitFor();
  await expect(page.locator('.error')).toHaveCount(0);

  await page.goto('about:blank');
  await page.goto(`./#${old}`);
  await expect(page.getByRole('status').filter({ hasText: 'was corrected' })).toBeVisible();
  await expect(page.getByRole('alert')).toHaveCount(0);
});

test('a full stop behind a link belongs to the sentence around it', { tag: '@rare' }, async ({ page }) => {
  for (const link of ['split-brain.', 'split-brain?seed=7.']) {
    await page.goto('about:blank');
    await page.goto(`./#${link}`);
    await expect(storyTitle(page)).toHaveText('Split brain');
    await expect(page.getByRole('alert')).toHaveCount(0);
  }
});

test('a run that comes out differently than when its link was made is not passed off as the same', async ({ page }) => {
  await page.goto('./#double-transfer?at=1200&made=999.0000000a');
  await expect(page.getByRole('alert')).toContainText('The story has changed');
});

test('a link opens at the moment that one sees, and a figure at its start, in the colours that one chooses', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await page.locator('.play').click();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  await choose(page, 'Share');
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByLabel('Link', { exact: true })).toHaveValue(/#double-transfer\?at=/);
  await dialog.getByLabel('Colours').selectOption('Always light');
  await expect(dialog.getByRole('textbox', { name: 'Figure for your page' })).toHaveValue(/#double-transfer\?view=figure&amp;theme=light" title/);
  await dialog.getByLabel('The figures start at this moment').check();
  await expect(dialog.getByRole('textbox', { name: 'Figure for your page' })).toHaveValue(/#double-transfer\?at=/);
});

test('what one shares leads back to the run', { tag: '@phone' }, async ({ page, axe }) => {
  await open(page);
  await scrub(page, 0.3);
  await choose(page, 'Share');
  const dialog = page.getByRole('dialog');
  await expect(dialog).toBeVisible();
  await axe('dialog');
  const link = dialog.getByLabel('Link', { exact: true });
  // Within a story one means this moment.
  await expect(link).toHaveValue(/#double-transfer\?at=1200&made=/);
  await dialog.getByLabel('The link opens at this moment').uncheck();
  await expect(link).toHaveValue(/#double-transfer$/);
  await dialog.getByRole('button', { name: 'Copy: Link' }).click();
  await expect(dialog.getByRole('button', { name: 'Copied: Link' })).toBeVisible();
});

test('at=broken goes to the story’s own promise, even if another one breaks earlier', { tag: ['@rare', '@phone'] }, async ({ page }) => {
  for (const [story, promise] of [['two-titles', 'Conflicting writes survive'], ['quorum-no-overlap', 'Read your writes'], ['the-clock-decides', 'Conflicting writes survive']]) {
    await page.goto('about:blank');
    await page.goto(`./#${story}?at=broken`);
    await expect(page.locator('.lamp.lit')).toContainText(promise);
    await expect(page.locator('.lamp.lit')).toBeInViewport({ ratio: 0.95 });
  }
});

test('an address without a name needs no question mark', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#set=/reads/policy:leader');
  await expect(policy(page)).toHaveValue('leader');
});
