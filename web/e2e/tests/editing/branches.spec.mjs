// Earlier runs are kept, and the visitor can name them and go back to them. Keys go to broken promises.
import { test, expect } from '../../fixtures.mjs';
import { choose, documentOf, fingerprints, now_us, open, openTab, openTools, scrub, stageInWords, turnTo } from '../../helpers.mjs';

test.beforeEach(async ({ page }) => {
  await open(page);
  await openTab(page, 'Settings');
});

async function crash(page, place) {
  await page.locator(`[data-place=${place}]`).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Crash it' }).click();
  await expect(page.locator(`[data-place=${place}]`)).toHaveClass(/down/);
}

const runs = (page) => page.getByRole('region', { name: 'Runs of this story' });

/** The fingerprints of the current run and of the run before, from the comparison. */
async function shown(page) {
  await page.getByRole('button', { name: 'Close the panel' }).click();
  await page.getByRole('button', { name: 'Compare with the previous run' }).click();
  await page.locator('.outcome summary').click();
  await expect(page.locator('[data-fingerprint]')).toHaveCount(2);
  const [left, right] = await page.locator('[data-fingerprint]').allTextContents();
  await page.getByRole('button', { name: 'Back to the run' }).click();
  return { left, right };
}

test('both branches are intact, and bit-equal to fresh runs of what they are', { tag: '@rare' }, async ({ page }) => {
  const story = await documentOf(page);
  await scrub(page, 0.2);
  const left_us = await now_us(page);
  const before = await stageInWords(page);
  await crash(page, 'n2');
  const crashed = await documentOf(page);
  await scrub(page, 0.7);
  const crashed_us = await now_us(page);
  const after = await stageInWords(page);

  // Go back to the first run, on to its end, and forward again.
  await runs(page).getByRole('button', { name: 'the story as it was', exact: true }).click();
  expect(await now_us(page)).toBe(left_us);
  expect(await stageInWords(page)).toEqual(before);
  await scrub(page, 1);
  await runs(page).getByRole('button', { name: /^crash F2 at/ }).click();
  expect(await now_us(page)).toBe(crashed_us);
  expect(await stageInWords(page)).toEqual(after);

  const { left, right } = await shown(page);
  const [of_crashed] = await fingerprints(page, crashed, [crashed.seed]);
  const [of_story] = await fingerprints(page, story, [story.seed]);
  expect(left).toBe(of_crashed);
  expect(right).toBe(of_story);
  expect(left).not.toBe(right);
});

test('a branch is renamed and removed, and U goes to the one above', async ({ page, axe }) => {
  await scrub(page, 0.2);
  await crash(page, 'n2');
  await scrub(page, 0.4);
  await crash(page, 'n1');
  await expect(runs(page).getByRole('listitem')).toHaveCount(3);
  await axe();

  await runs(page).getByRole('button', { name: /^Rename: crash F1/ }).click();
  await page.getByLabel('Name of this run').fill('nobody is left');
  await page.keyboard.press('Enter');
  await expect(runs(page).getByText('nobody is left')).toBeVisible();
  await page.keyboard.press('u');
  await expect(runs(page).locator('[aria-current]')).toContainText('crash F2');
  await runs(page).getByRole('button', { name: 'Remove: nobody is left' }).click();
  await expect(runs(page).getByRole('listitem')).toHaveCount(2);
  await page.keyboard.press('u');
  await runs(page).getByRole('button', { name: /^Remove/ }).click();
  await expect(runs(page)).toHaveCount(0);
});

test('runs and their names come back after a reload, another story, and another page', async ({ page }) => {
  await scrub(page, 0.2);
  await crash(page, 'n2');
  await runs(page).getByRole('button', { name: /^Rename: crash F2/ }).click();
  await page.getByLabel('Name of this run').fill('for class');
  await page.keyboard.press('Enter');
  // The address follows once time stands still.
  await expect(page).toHaveURL(/double-transfer\?.*crash/);
  const same = async () => {
    await expect(runs(page).getByRole('listitem')).toHaveCount(2);
    await expect(runs(page).locator('[aria-current]')).toHaveText('for class');
  };
  await page.reload();
  await same();
  await turnTo(page, 'split-brain?panel=settings');
  await expect(page.locator('[data-run-title="Split brain"] .settings')).toBeVisible();
  await expect(runs(page)).toHaveCount(0);
  await page.goBack();
  await same();
  await choose(page, 'Learn');
  await expect(page).toHaveURL(/learn/);
  await page.goBack();
  await same();
  // The story itself has them, too.
  await page.goto('./#double-transfer?panel=settings');
  await expect(runs(page).locator('[aria-current]')).toHaveText('the story as it was');
  await runs(page).getByRole('button', { name: 'Remove: for class' }).click();
  await page.reload();
  await expect(page.locator('.settings')).toBeVisible();
  await expect(runs(page)).toHaveCount(0);
});

test('N goes from one broken promise to the next, and Shift+N back', async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', 'The leader crashes: async');
  await openTools(page);
  const next = page.getByRole('button', { name: 'Next broken promise' });
  const before = page.getByRole('button', { name: 'Previous broken promise' });
  await expect(before).toBeDisabled();
  await page.keyboard.press('n');
  const first_us = await now_us(page);
  expect(first_us).toBeGreaterThan(0);
  await expect(page.locator('.lamp.lit')).toBeVisible();
  await next.click();
  const second_us = await now_us(page);
  expect(second_us).toBeGreaterThan(first_us);
  await expect(next).toBeDisabled();
  await page.keyboard.press('Shift+N');
  expect(await now_us(page)).toBe(first_us);
});

test('a mark on the time line leads to its moment', async ({ page }) => {
  await page.getByRole('button', { name: 'Close the panel' }).click();
  // If there are several marks at one moment, the last is on top.
  await page.locator('.marks .violation').last().click();
  const at_us = await now_us(page);
  expect(at_us).toBeGreaterThan(0);
  await page.keyboard.press('Home');
  await page.keyboard.press('n');
  expect(await now_us(page)).toBe(at_us);
});
