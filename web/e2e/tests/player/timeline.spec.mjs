// The player's time line: operations as bars, a scrubber, and the tools behind one button.
import { test, expect } from '../../fixtures.mjs';
import { now_us, open } from '../../helpers.mjs';

test.beforeEach(async ({ page }) => {
  await open(page);
  await expect(page.locator('.op-broken')).toHaveCount(1);
});

test('the player is one low strip, with nothing greyed out', { tag: ['@desk', '@phone'] }, async ({ page, isMobile, axe }) => {
  const player = page.getByRole('group', { name: 'Player' });
  // On a desk, a story also has a row of 20 pixels for its notices.
  expect((await player.boundingBox()).height).toBeLessThanOrEqual(isMobile ? 56 : 136);
  await expect(player.locator('[aria-disabled="true"], :disabled')).toHaveCount(0);
  await axe();
});

test('a read of a few milliseconds is a bar, and a drag over it moves the cursor through it', async ({ page }) => {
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

test('the time line opens into the diagram', { tag: ['@desk', '@phone'] }, async ({ page, isMobile }) => {
  await expect(page.locator('.lanes')).toHaveCount(0);
  if (isMobile) await page.getByRole('button', { name: /speed and steps/ }).click();
  await page.getByRole('button', { name: 'Diagram', exact: true }).click();
  await expect(page.locator('.lanes .lane').first()).toBeAttached();
});
