// The player's time line: operations as bars, a scrubber, the tools behind one button, and the switch to the diagram.
import { test, expect } from '../../fixtures.mjs';
import { choose, now_us, open, stageInWords } from '../../helpers.mjs';

test.beforeEach(async ({ page }) => {
  await open(page);
  await expect(page.locator('.marks .violation')).toHaveCount(1);
});

test('the player is one low strip, with nothing greyed out', { tag: ['@desk', '@phone'] }, async ({ page, isMobile, axe }) => {
  const player = page.getByRole('group', { name: 'Player' });
  // On a desk, a story also has a row of 20 pixels for its notices.
  expect((await player.boundingBox()).height).toBeLessThanOrEqual(isMobile ? 98 : 136);
  await expect(player.locator('[aria-disabled="true"], :disabled')).toHaveCount(0);
  await axe();
});

test('a read of a few milliseconds is a bar, and a drag over it moves the cursor through it', async ({ page }) => {
  await expect(page.locator('.op-broken')).toHaveText('reads $100 ✗');
  const bar = await page.locator('.op-broken rect').boundingBox();
  expect(bar.width).toBeGreaterThan(15);
  const y = bar.y + bar.height / 2;
  await page.mouse.move(bar.x + 3, y);
  await page.mouse.down();
  await expect.poll(() => now_us(page)).toBeGreaterThan(1_000_000);
  const from_us = await now_us(page);
  await page.mouse.move(bar.x + bar.width - 3, y - 80);
  await page.mouse.up();
  await expect.poll(() => now_us(page)).toBeGreaterThan(from_us);
  const until_us = await now_us(page);
  expect(until_us - from_us).toBeLessThan(100_000);
});

test('the window stands still under a finger, and then goes to the cursor', { tag: '@firefox' }, async ({ page }) => {
  await page.goto('./#everyone-reads-and-writes');
  await expect(page.locator('.track')).toHaveCount(4);
  await expect(page.locator('.making')).toHaveCount(0);
  const bars = () => page.locator('.track g g').evaluateAll((all) => all.map((bar) => bar.innerHTML));
  const { x, y, width, height } = await page.locator('.strip').boundingBox();
  await page.mouse.move(x + 0.5 * width, y + 0.6 * height);
  await page.mouse.down();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  const first = await bars();
  await page.mouse.move(x + width + 5, y + 0.6 * height);
  await expect(page.locator('.play')).toHaveText('Play again');
  expect(await bars()).toEqual(first);
  await page.mouse.up();
  await expect.poll(bars).not.toEqual(first);
  expect(await bars()).toHaveLength(5);
});

test('the speed button opens the tools, and Escape closes them', async ({ page, axe }) => {
  const opener = page.getByRole('button', { name: /speed and steps/ });
  const speed = page.getByRole('slider', { name: 'Speed' });
  await expect(speed).toHaveCount(0);
  await opener.click();
  await speed.fill('2');
  await expect(opener).toHaveText('¼×');
  await axe();
  await speed.press('Escape');
  await expect(speed).toHaveCount(0);
  await expect(opener).toBeFocused();
});

test('the diagram takes the stage’s place, and its address and Share follow', { tag: ['@desk', '@phone'] }, async ({ page, axe }) => {
  const show = async (/** @type {string} */ name) => {
    const button = page.getByRole('button', { name, exact: true });
    await button.click();
    await expect(button).toBeFocused();
  };
  await expect(page.locator('.lanes')).toHaveCount(0);
  await expect(page.locator('.lamp').first()).toBeVisible();
  const words = await stageInWords(page);
  const steps = await page.evaluate(() => history.length);
  const place = await page.locator('.stage').boundingBox();
  await show('Diagram');
  await expect(page.locator('.lanes .lane').first()).toBeAttached();
  await expect(page.locator('[data-stage-ready]')).toHaveCount(0);
  expect(await page.locator('.diagram').boundingBox()).toEqual(place);
  expect(await stageInWords(page)).toEqual(words);
  await axe();

  await expect(page).toHaveURL(/show=diagram/);
  expect(await page.evaluate(() => history.length)).toBe(steps);
  await page.reload();
  await expect(page.locator('.lanes .lane').first()).toBeAttached();
  await choose(page, 'Share');
  await expect(page.locator('#share-element')).toHaveValue(/ show="diagram"/);
  await expect(page.locator('#share-file')).toHaveValue('Space-time diagram (SVG)');
  await page.getByRole('button', { name: 'Close' }).click();
  await show('Stage');
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  await expect(page).not.toHaveURL(/show=/);
});

test('the handle can be dragged, although it is below the strip', async ({ page }) => {
  const { x, y, width, height } = await page.locator('.playhead circle').boundingBox();
  const before_us = await now_us(page);
  await page.mouse.move(x + width / 2, y + height / 2 + 3);
  await page.mouse.down();
  await page.mouse.move(x + 200, y + height / 2 + 3);
  await page.mouse.up();
  await expect.poll(() => now_us(page)).toBeGreaterThan(before_us);
});
