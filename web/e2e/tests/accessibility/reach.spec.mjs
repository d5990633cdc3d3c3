// The page works by keyboard alone, in words, on any screen and in both themes.
import { test, expect } from '../../fixtures.mjs';
import { atTheTop, choose, drawFrames, now_us, open, openTab, openTools, scrub, search, tabTo, turnTo, unfoldAll } from '../../helpers.mjs';

test.beforeEach(({ page }) => open(page));

test('the keyboard alone plays, steps, acts and goes back', { tag: '@firefox' }, async ({ page }) => {
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowRight');
  const at_us = await now_us(page);
  expect(at_us).toBeGreaterThan(0);
  await page.keyboard.press('ArrowLeft');
  await expect.poll(() => now_us(page)).toBeLessThan(at_us);
  await page.keyboard.press('Space');
  await expect(page.locator('.play')).toHaveText('Pause');
  await page.keyboard.press('Space');
  await expect(page.locator('.play')).toHaveText('Play');

  await tabTo(page, '[data-place=n1] .hit');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.locator('[data-place=n1]')).toHaveClass(/down/);
  // The focus is back on the element that opened the menu.
  await expect(page.locator('[data-place=n1] .hit')).toBeFocused();

  await page.keyboard.press('u');
  await expect(page.locator('[data-place=n1]')).not.toHaveClass(/down/);

  await tabTo(page, '[data-place=c0] .hit');
  await page.keyboard.press('Enter');
  await tabTo(page, '.menu input');
  await page.keyboard.type('5');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toHaveCount(0);

  await page.keyboard.press('?');
  await expect(page.getByRole('dialog', { name: 'Help' })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);
});

test('a whole story by keyboard alone: its violation, what would have fixed it, and the run with that', { tag: '@rare' }, async ({ page }) => {
  await tabTo(page, '.play');
  await page.keyboard.press('Enter');
  await tabTo(page, '.to-tools');
  await page.keyboard.press('Enter');
  await tabTo(page, '.speed input');
  await page.keyboard.press('End');
  await expect(page.locator('.play')).toHaveText('Go on');
  await expect(page.locator('.lamp.lit')).toBeVisible();

  await tabTo(page, '.offer button', 'Why?');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('tab', { name: 'Why' })).toBeFocused();
  await page.keyboard.press('ArrowRight');
  await expect(page.getByRole('tab', { name: 'Fixes' })).toBeFocused();
  await search(page);
  await tabTo(page, '.fix.kept button', 'Try');
  await page.keyboard.press('Enter');
  await page.keyboard.press('Escape');
  await expect(page.locator('.play')).toBeFocused();
  await page.keyboard.press('Space');
  await expect(page.locator('.play')).toHaveText('Play again');
  await expect(page.locator('.lamp', { hasText: 'Read your writes' })).toHaveClass(/kept/);
});

test('the keyboard turns a knob, and several keys in a row are one change', async ({ page }) => {
  await page.keyboard.press('ArrowRight');
  const lag = page.locator('#lag');
  const before = await page.locator('output[for="lag"]').textContent();
  await lag.focus();
  await page.keyboard.press('ArrowRight');
  await expect(page.locator('output[for="lag"]')).not.toHaveText(before);
  await page.keyboard.press('ArrowRight');
  const undo = page.getByRole('button', { name: 'Undo your last change' });
  await expect(undo).toBeVisible();
  await expect(lag).toBeFocused();
  await undo.click();
  await expect(page.locator('output[for="lag"]')).toHaveText(before);
});

test('of many things what people hear is told, then a broken promise, the end, and which run it is', async ({ page }) => {
  const told = page.locator('[role=status][aria-live=polite]').last();
  // If the story loads after the program, its arrival is announced.
  await expect(told).toHaveText(/^(The double transfer: the story as it was\.)?$/);
  await scrub(page, 0.2);
  await page.keyboard.press('Home');
  await expect(told).toHaveText('Alice sets balance to 100 (#1).');
  await scrub(page, 0.28);
  // The very last event before this moment was a follower's write to its disk, which is not worth telling.
  await expect(told).toHaveText('Alice hears “done” for #2.');
  await openTools(page);
  await page.getByRole('button', { name: 'Next broken promise' }).click();
  await expect(told).toContainText('Alice’s own write was missing.');
  await scrub(page, 1);
  await expect(told).toHaveText(/^The run is over: .* was broken/);
  await unfoldAll(page);
  await page.getByLabel('Seed', { exact: true }).fill('8');
  await page.keyboard.press('Enter');
  await expect(told).toContainText('This started a new run from 0.');
  await page.getByRole('button', { name: 'Undo' }).click();
  await expect(told).toContainText('Back in “the story as it was”.');
});

test('the focus stays with whoever uses it', async ({ page }) => {
  const play = page.locator('.play');
  await page.keyboard.press('ArrowRight');
  await openTools(page);
  for (const name of ['To the start', 'Next broken promise', 'Previous broken promise']) {
    const button = page.getByRole('button', { name, exact: true });
    await button.focus();
    await page.keyboard.press('Enter');
    await expect(button).toBeFocused();
    await expect(button).toHaveAttribute('aria-disabled', 'true');
    await page.keyboard.press('ArrowRight');
  }
  await page.locator('[data-place=n1] .hit').focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog').locator(':focus')).toBeAttached();
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Undo your last change' }).focus();
  await page.keyboard.press('Enter');
  await expect(play).toBeFocused();

  await page.keyboard.press('l');
  await expect(page.getByRole('button', { name: 'Next ▸' })).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(play).toBeFocused();

  await (await atTheTop(page, 'Words')).focus();
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Back to the run' }).focus();
  await page.keyboard.press('Enter');
  await expect(play).toBeFocused();
});

test('the theme can be chosen, and is kept', async ({ page }) => {
  const ground = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const light = await ground();
  await choose(page, 'Dark');
  await expect.poll(ground).not.toBe(light);
  const dark = await ground();
  await page.reload();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  expect(await ground()).toBe(dark);
});

test('nothing is wider than the screen, at 200 % too', { tag: ['@desk', '@phone'] }, async ({ page }) => {
  const overflow_px = () => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  await unfoldAll(page);
  expect(await overflow_px()).toBe(0);
  const { width, height } = page.viewportSize();
  await page.setViewportSize({ width: Math.max(320, Math.round(width / 2)), height: Math.round(height / 2) });
  await drawFrames(page, 3);
  expect(await overflow_px()).toBe(0);
});

test('what one touches on a phone is large enough', { tag: '@phone' }, async ({ page }) => {
  await unfoldAll(page);
  const small = await page.locator('button:visible, select:visible, input:visible, .stage .hit').evaluateAll((controls) =>
    controls
      .map((control) => ({ control, box: (control.closest('.modes label, .waits, .flip, .setting:has([type=checkbox])') ?? control).getBoundingClientRect() }))
      // What a small button on the stage does is also in the menu of its copy or person.
      .filter(({ control, box }) => box.height < (control.matches('.stage [role=button]:not([aria-haspopup])') ? 24 : 40))
      .filter(({ control }) => !control.matches('.link, .term, [type=file]'))
      .map(({ control, box }) => `${control.outerHTML.slice(0, 80)}: ${Math.round(box.height)} px`),
  );
  expect(small).toEqual([]);
});

for (const [width, height] of [[844, 390], [640, 360]]) {
  test(`a window of ${width} by ${height} shows the stage and Play together, with the panel too`, { tag: width === 640 ? [] : '@rare' }, async ({ page, axe }) => {
    await page.setViewportSize({ width, height });
    for (const show of [() => turnTo(page, 'playground'), () => openTab(page, 'Settings')]) {
      await show();
      for (const part of ['.topbar', '.stage', '.play']) await expect(page.locator(part)).toBeInViewport({ ratio: 0.99 });
      expect((await page.locator('.stage').boundingBox()).height).toBeGreaterThan(240);
      await axe();
    }
  });
}
