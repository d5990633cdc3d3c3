// Accessibility: every page in every state, in the light and in the dark theme.
import { test, expect } from '../../fixtures.mjs';
import { open, openEditor, playFast, unfoldAll } from '../../helpers.mjs';

for (const [address, heading] of [
  ['#limits', /does not model/],
  ['#history', /history/i],
  ['#glossary', /words mean/],
  ['#practice', /Practice/],
]) {
  test(`nothing keeps people out of ${address}`, { tag: '@dark' }, async ({ page, axe }) => {
    await page.goto(`./${address}`);
    await expect(page.getByRole('heading', { level: 2 }).filter({ hasText: heading })).toBeVisible();
    await axe();
  });
}

test('nothing keeps people out where a promise was broken, with everything unfolded', { tag: '@dark' }, async ({ page, axe }) => {
  await open(page);
  await unfoldAll(page);
  await playFast(page);
  await axe();
  await page.getByRole('button', { name: 'Diagram', exact: true }).click();
  await expect(page.locator('.lanes .lane').first()).toBeAttached();
  await axe('.stage');
});

test('nothing keeps people out of what can be opened', { tag: ['@phone', '@dark'] }, async ({ page, axe }) => {
  await open(page);
  await page.locator('[data-place=n1] .hit').click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await axe();
  await page.keyboard.press('Escape');
  await openEditor(page);
  await expect(page.locator('.arrivals')).toBeVisible();
  await axe();
});

test('nothing keeps people out of the lecture view', { tag: '@dark' }, async ({ page, axe }) => {
  await open(page);
  await page.keyboard.press('l');
  await expect(page.locator('.lecture-bar')).toBeVisible();
  await axe();
});
