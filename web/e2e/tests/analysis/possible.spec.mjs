// "Which results are possible?", in the tab "How often".
import { test, expect } from '../../fixtures.mjs';
import { now_us } from '../../helpers.mjs';

test('each possible result is a row, and opens a run that has it', async ({ page, axe }) => {
  await page.goto('./#?src=figures/which-values-can-be-read.json&panel=often');
  const possible = page.getByRole('group', { name: 'Which results are possible?' });
  await possible.getByText('Which results are possible?').click();
  await possible.getByRole('button', { name: 'List them' }).click();
  await expect(possible.getByRole('status')).toHaveText('✓ Complete', { timeout: 20_000 });
  await expect(possible.getByRole('button', { name: 'List them' })).toBeFocused();
  const result = (/** @type {string} */ values) => possible.getByRole('button', { name: `The reads can return: ${values}` });
  await expect(result('')).toHaveCount(20);
  await expect(result('a, c, a')).toHaveCount(0);
  await expect(possible.getByRole('table', { name: 'The final values can be' }).locator('.value')).toHaveText(['c']);
  await axe();
  await result('c, b, b').press('Enter');
  await expect(result('c, b, b')).toBeFocused();
  await expect.poll(() => now_us(page)).toBeGreaterThan(0);
  await expect(page.locator('.lamp.broken', { hasText: 'Monotonic reads' })).toBeVisible();
});
