// "Which results are possible?", and the promises about several keys in "Can it ever happen?".
import { test, expect } from '../../fixtures.mjs';
import { now_us } from '../../helpers.mjs';

/**
 * Opens a scenario under "How often?", and stops the runs there, because their table moves what is below it.
 * @param {import('@playwright/test').Page} page
 * @param {string} address It ends where a parameter can follow.
 * @param {string} name
 */
async function panel(page, address, name) {
  await page.goto(`./#${address}often=`);
  await expect(page.locator('.often > table tbody tr').first()).toBeVisible({ timeout: 20_000 });
  await page.getByRole('button', { name: 'Stop', exact: true }).click();
  return page.getByRole('region', { name });
}

test('each possible result is a row, and opens a run that has it', async ({ page, axe }) => {
  const possible = await panel(page, '?src=figures/which-values-can-be-read.json&', 'Which results are possible?');
  await possible.getByRole('button', { name: 'List them' }).click();
  await expect(possible.getByRole('status')).toHaveText('✓ Complete', { timeout: 20_000 });
  await expect(possible.getByRole('button', { name: 'List them' })).toBeFocused();
  const result = (/** @type {string} */ values) => possible.getByRole('button', { name: `The reads can return: ${values}` });
  await expect(result('')).toHaveCount(20);
  await expect(result('a, c, a')).toHaveCount(0);
  await expect(possible.getByRole('table', { name: 'The final values can be' }).locator('.value')).toHaveText(['c']);
  await axe();
  await result('c, b, b').press('Enter');
  await expect(possible).toBeHidden();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  await expect(page.locator('.promise.broken', { hasText: 'Monotonic reads' })).toBeVisible();
});
