// Scrollbars that take up space, as on Windows and most Linux desktops. In all other tests, Playwright hides them.
import { test, expect } from '../../fixtures.mjs';
import { ARGUMENTS, executablePath } from '../../chromium.mjs';
import { open } from '../../helpers.mjs';

test.use({ launchOptions: { executablePath: executablePath(), args: ARGUMENTS, ignoreDefaultArgs: ['--hide-scrollbars'] } });

for (const [width, height] of [[1440, 640], [1366, 640], [1280, 720]]) {
  test(`the speed stays in its line at ${width} pixels`, { tag: '@rare' }, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await open(page);
    const bar_px = await page.locator('.results').evaluate((/** @type {HTMLElement} */ element) => element.offsetWidth - element.clientWidth);
    expect(bar_px, 'the width of a scrollbar').toBeGreaterThan(5);
    const [step, speed] = [await page.getByRole('button', { name: 'step ▸' }).boundingBox(), await page.getByRole('slider', { name: 'Speed' }).boundingBox()];
    expect(speed.y + speed.height / 2).toBeCloseTo(step.y + step.height / 2, -1);
    expect(speed.width).toBeGreaterThanOrEqual(40);
  });
}
