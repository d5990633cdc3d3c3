// The tab "How often": the map of two sliders, and "Can it ever break?".
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { now_us } from '../../helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

/** @param {Page} page @param {string} position */
const field = (page, position) => page.getByRole('grid').getByRole('button', { name: position });
/** @param {Page} page */
const made = async (page) => Number(await page.locator('.how-often progress').getAttribute('value'));

/** @param {Page} page */
async function filled(page) {
  await expect(field(page, 'broken in')).not.toHaveCount(0);
  await expect(field(page, 'no runs yet')).toHaveCount(0);
}

test('a tap on the map moves the sliders, and only other settings renew it', { tag: ['@narrow', '@firefox'] }, async ({ page, axe, isMobile }) => {
  await page.goto('./#playground?panel=often');
  await filled(page);
  await expect(field(page, 'W 1 (Async), lag 320 ms')).toHaveAttribute('aria-current', 'true');
  await expect(page.locator('.how-often > .signs')).toHaveText(/^✓ means none of \d+ runs?$/);
  await axe();
  await expect.poll(() => made(page)).toBe(15_000);
  await field(page, 'W 3 (Sync), lag 20 ms').click();
  await expect(field(page, 'W 3 (Sync), lag 20 ms')).toHaveAttribute('aria-current', 'true');
  expect(await made(page)).toBe(15_000);
  await expect(page.locator('.slider b')).toHaveText(['3', '3', '1', '20 ms']);
  await page.getByRole('combobox', { name: 'Promise' }).selectOption('Consistent prefix');
  await expect(page.getByRole('grid').getByRole('button')).toHaveText(Array(15).fill('–'));
  if (isMobile) return;
  await page.locator('.sidebar-tabs').getByRole('tab', { name: 'Sliders' }).click();
  await page.getByRole('slider', { name: 'Lag' }).fill('3');
  await expect(field(page, 'lag 20 ms (nearest to your lag)')).toHaveAttribute('aria-current', 'true');
  expect(await made(page)).toBe(15_000);
  await page.getByRole('slider', { name: 'Copies N' }).fill('5');
  await expect(page.getByRole('grid').getByRole('button')).toHaveCount(25);
  await expect(page.getByRole('combobox', { name: 'Promise' }).locator(':checked')).toHaveText('Consistent prefix');
  await page.getByRole('combobox', { name: 'Promise' }).selectOption('Read your writes');
  await page.getByRole('slider', { name: 'Write W' }).fill('1');
  await page.getByRole('slider', { name: 'Lag' }).fill('9');
  await page.locator('.promise-card', { hasText: 'Read your writes' }).click();
  await expect(page.locator('.offer button').first()).toBeVisible();
  await filled(page);
  await page.getByRole('button', { name: 'Close the panel' }).click();
  await expect.poll(() => page.workers().filter((worker) => worker.url().endsWith('/worker.js')).length).toBe(0);
});

test('in live traffic it is a chart, whose points move the sliders, and which can be saved', async ({ page, axe }) => {
  await page.goto('./#playground?v=4&whatif=live&mode=leaderless&n=2&w=1&r=1&at=12000&panel=often');
  const point = (/** @type {string} */ name) => page.locator('.rate-chart').getByRole('radio', { name });
  await expect(page.locator('.rate-chart')).toHaveAttribute('aria-busy', 'false', { timeout: 30_000 });
  await axe();
  await point('W 1, R 1').press('ArrowUp');
  await expect(point('W 2, R 1')).toBeFocused();
  await expect(point('W 2, R 1')).toBeChecked();
  await expect(page.locator('.slider b')).toHaveText(['2', '2', '1', '320 ms']);
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save as SVG' }).click();
  expect(await readFile(await (await saving).path(), 'utf8')).toMatch(/N = 2 · Lag 320 ms.*W \+ R ≤ N/s);
});

test('the map and its promise stay when the payment plays again', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#playground?mode=async&at=9000&panel=often');
  await page.getByRole('combobox', { name: 'Promise' }).selectOption('Monotonic reads');
  await expect.poll(() => made(page)).toBe(15_000);
  await page.getByRole('button', { name: 'Play again' }).click();
  await expect.poll(() => now_us(page)).toBeLessThan(6_000_000);
  expect(await made(page)).toBe(15_000);
  await expect(page.getByRole('combobox', { name: 'Promise' }).locator(':checked')).toHaveText('Monotonic reads');
});

test('the map is one stop for the Tab key, and arrows move in it', async ({ page }) => {
  await page.goto('./#exercise-quorums?panel=often');
  await expect(field(page, 'try it to find out')).toHaveCount(8);
  await page.getByRole('combobox', { name: 'Promise' }).press('Tab');
  await expect(field(page, 'W 1, R 1')).toBeFocused();
  for (const key of ['ArrowLeft', 'ArrowUp', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
  await expect(field(page, 'W 2, R 2')).toHaveAttribute('aria-current', 'true');
  await expect(field(page, 'W 2, R 2')).toBeFocused();
  await expect(field(page, 'try it to find out')).toHaveCount(7);
  await expect(page.getByRole('grid').locator('[tabindex="0"]')).toHaveCount(1);
});

test('a search says what can ever break, and shows the shortest run', { tag: '@firefox' }, async ({ page, axe }) => {
  await page.goto('./#double-transfer?panel=often');
  const search = page.getByRole('region', { name: 'Can it ever break?' });
  await search.getByText('What was searched').click();
  await expect(search.getByRole('definition').first()).toContainText('The shortest run has 2 steps.', { timeout: 20_000 });
  await axe();
  const cross = search.getByRole('button', { name: 'Read your writes: Yes. Show the shortest run' });
  await cross.click();
  await expect(page.locator('.lamp.lit', { hasText: 'Read your writes' })).toBeVisible();
  await expect(cross).toBeFocused();
});

test('if the search finds nothing, a cross opens a run of the map', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#split-brain?panel=often');
  const search = page.getByRole('region', { name: 'Can it ever break?' });
  await search.getByText('What was searched').click();
  await expect(search).toContainText(/In the map, it is broken in \d+ of \d+ runs/);
  await search.getByRole('button', { name: 'One leader at a time: Yes. Show a run of the map' }).click();
  await expect(page.locator('.lamp.lit', { hasText: 'One leader at a time' })).toBeVisible();
});

test('an example leaves the map as it is, and Back returns to the playground', async ({ page }) => {
  await page.goto('./#playground?panel=often');
  await page.getByRole('radio', { name: 'Sync', exact: true }).check();
  await page.getByRole('button', { name: 'Read your writes: Yes. Show the shortest run' }).click();
  await expect(page.locator('[data-run-title="An example from the search"] .lamp.lit')).toBeVisible();
  await page.getByRole('tab', { name: 'Why' }).click();
  await expect(page.locator('section.violation')).toContainText('does not show it yet');
  await expect(page).toHaveURL(/panel=why/);
  await page.goBack();
  await expect(field(page, 'W 3 (Sync), lag 320 ms')).toHaveAccessibleName(/broken in none/);
  await page.goBack();
  await expect(page.getByRole('radio', { name: 'Sync', exact: true })).toBeChecked();
});
