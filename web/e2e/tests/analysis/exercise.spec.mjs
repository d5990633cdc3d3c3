// An exercise, from a wrong try to the solution.
import { readFile } from 'node:fs/promises';
import { test, expect } from '../../fixtures.mjs';
import { openTab, unfoldAll } from '../../helpers.mjs';

test('a wrong try plays a run that went wrong, a costly one says so, and the solution is found', async ({ page, axe }) => {
  await page.goto('./#exercise-quorums');
  const exercise = page.getByRole('region', { name: 'Exercise' });
  const check = exercise.getByRole('button', { name: 'Check my settings' });
  const said = exercise.getByRole('status');
  await expect(exercise).toContainText('no read misses a write that was already “done”');
  await check.click();
  await expect(said).toHaveText(/^Not yet: in 50 runs, \d+ reads missed a write that was already “done”\.$/);
  await axe('.exercise');
  await expect(page.locator('.stage .screen.harmed').first()).toBeVisible();

  for (const name of ['Copies for a write (W)', 'Copies for a read (R)']) await page.getByRole('slider', { name }).fill('3');
  await expect(said).toHaveText('');
  await check.click();
  await expect(said).toContainText('one setting is higher than it has to be: Copies for a write (W)');
  for (const name of ['Copies for a write (W)', 'Copies for a read (R)']) await page.getByRole('slider', { name }).fill('2');
  await check.click();
  await expect(said).toContainText('Solved: it works in all 50 runs.');
  await expect(exercise).toHaveClass(/solved/);
  await expect(page.locator('.play')).toHaveText('Pause');
});

test('a check right after an arrow key is about the new setting', { tag: '@rare' }, async ({ page }) => {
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

test('a locked setting can’t be turned, and neither an address nor a preset gets around it', { tag: '@rare' }, async ({ page, axe }) => {
  const story = JSON.parse(await readFile(new URL('../../../../crates/replication/tests/exercises/lowest-r.json', import.meta.url), 'utf8'));
  story.goal = { stale_reads: 0, seeds: 5, least: ['/protocol/r'], locked: true };
  await page.route('**/locked.json', (route) => route.fulfill({ json: story }));
  const exercise = page.getByRole('region', { name: 'Exercise' });
  const said = exercise.getByRole('status');
  const writes = page.locator('.locked#write-quorum');
  await page.goto('./#?src=locked.json&set=/protocol/w:5&set=/goal/least:[]');
  await expect(said).toContainText('This run does not count');
  await page.reload();
  await expect(said).toContainText('This run does not count');
  await openTab(page, 'Settings');
  await expect(writes).toBeAttached();
  await unfoldAll(page);
  await expect(writes).toHaveText('5 locked');
  await expect(page.getByRole('slider', { name: 'Copies for a write (W)' })).toHaveCount(0);
  await axe('.inspector');

  await exercise.getByRole('button', { name: 'Start again' }).click();
  await expect(said).toHaveText('');
  await openTab(page, 'Settings');
  await expect(writes).toHaveText('2 locked');
  await page.getByRole('slider', { name: 'Copies for a read (R)' }).fill('4');
  await exercise.getByRole('button', { name: 'Check my settings' }).click();
  await expect(said).toContainText('Solved');
  await expect(page.locator('#preset')).toHaveCount(0);
  await expect(page).toHaveURL(/src=locked\.json.*\/protocol\/r:4/);
});
