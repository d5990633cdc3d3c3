// An exercise, from a wrong try to the solution.
import { test, expect } from '../../fixtures.mjs';
import { unfoldKnobs } from '../../helpers.mjs';

test('a wrong try shows a run that went wrong, a costly one says so, and the solution is found', async ({ page, axe }) => {
  await page.goto('./#exercise-quorums');
  const exercise = page.getByRole('region', { name: 'Exercise' });
  const check = exercise.getByRole('button', { name: 'Check my settings' });
  const said = exercise.getByRole('status');
  await expect(exercise).toContainText('no read misses a write that was already “done”');
  await check.click();
  await expect(said).toHaveText(/^Not yet: in 50 runs, \d+ reads missed a write that was already “done”\.$/);
  await axe('.exercise');
  await exercise.getByRole('button', { name: 'Show me such a run' }).click();
  await expect(page.locator('.stage .screen.harmed').first()).toBeVisible();

  await unfoldKnobs(page);
  for (const name of ['Copies for a write (W)', 'Copies for a read (R)']) await page.getByRole('slider', { name }).fill('3');
  await expect(said).toHaveText('');
  await check.click();
  await expect(said).toContainText('one setting is higher than it has to be: Copies for a write (W)');
  for (const name of ['Copies for a write (W)', 'Copies for a read (R)']) await page.getByRole('slider', { name }).fill('2');
  await check.click();
  await expect(said).toContainText('Solved: it works in all 50 runs.');
});

test('a check right after an arrow key is about the new setting', { tag: '@once' }, async ({ page }) => {
  await page.goto('./#exercise-quorums?set=/protocol/w:2&view=figure');
  const exercise = page.getByRole('region', { name: 'Exercise' });
  const check = exercise.getByRole('button', { name: 'Check my settings' });
  const reads = page.getByRole('slider', { name: 'Copies for a read (R)' });
  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toHaveValue('2');
  for (const [key, verdict] of [['ArrowRight', 'Solved'], ['ArrowLeft', 'Not yet']]) {
    await reads.press(key);
    await check.press('Enter');
    await expect(exercise.getByRole('status')).toContainText(verdict);
  }
});
