// The panel beside the stage: its room, its address, and the browser's Back.
import { census } from '../../census.mjs';
import { test, expect } from '../../fixtures.mjs';
import { open, openTab, showControls } from '../../helpers.mjs';

const openName = (page) => page.getByRole('tab', { selected: true });

test('each tab has an address and is a step for Back, which keeps the settings', { tag: '@smoke' }, async ({ page }) => {
  await open(page);
  await openTab(page, 'Settings');
  await expect(page).toHaveURL(/panel=settings/);
  await page.keyboard.press('ArrowRight');
  await expect(openName(page)).toBeFocused();
  await expect(page).toHaveURL(/panel=why/);
  await page.getByRole('radio', { name: 'Leader' }).check();

  await page.goBack();
  await expect(openName(page)).toHaveText('Settings');
  await page.goBack();
  await expect(page.locator('.inspector')).toHaveCount(0);
  await expect(page.getByRole('radio', { name: 'Leader' })).toBeChecked();
  await expect(page).toHaveURL(/policy:leader/);

  await openTab(page, 'Fixes');
  await expect(page).toHaveURL(/panel=fixes/);
  await page.reload();
  await expect(openName(page)).toHaveText('Fixes');
  // It is closed on the next visit.
  await page.goto('./');
  await expect(page.locator('[data-run-title=Playground] .cards button').first()).toBeVisible();
  await expect(page.locator('.inspector')).toHaveCount(0);
});

for (const story of ['playground', 'double-transfer', 'exercise-cart']) {
  test(`beside each tab, the stage of ${story} has 45 % of the window`, { tag: story === 'playground' ? [] : '@rare' }, async ({ page }) => {
    await page.goto(`./#${story}?at=broken`);
    await expect(page.locator(':is(.lamp, .promise-card).lit')).toBeVisible();
    for (const name of /** @type {const} */ (['Settings', 'Why', 'Fixes', 'How often'])) {
      await openTab(page, name);
      const { stage_percent } = await census(page);
      expect(stage_percent, name).toBeGreaterThanOrEqual(45);
    }
  });
}

test('“More settings” shows settings at once, under the whole stage', { tag: '@phone' }, async ({ page }) => {
  await page.goto('./');
  await showControls(page, 'Sliders');
  await page.getByRole('region', { name: 'Main settings' }).getByRole('button', { name: 'More settings' }).click();
  for (const part of ['.stage', '.play', '#preset', '#reads']) await expect(page.locator(part)).toBeInViewport({ ratio: 0.99 });
});

test('a broken promise offers Why', { tag: '@phone' }, async ({ page }) => {
  await page.goto('./#double-transfer?at=broken');
  await page.getByRole('button', { name: 'Why?' }).click();
  await expect(page.locator('.violation li').first()).toBeInViewport();
});
