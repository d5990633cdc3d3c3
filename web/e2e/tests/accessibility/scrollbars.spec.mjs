// Scrollbars that take up space, as on Windows and most Linux desktops. In all other tests, Playwright hides them.
import { test, expect } from '../../fixtures.mjs';
import { ARGUMENTS, executablePath } from '../../../tools/chromium.mjs';
import { open, openTools, unfoldAll } from '../../helpers.mjs';

test.use({ launchOptions: { executablePath: executablePath(), args: ARGUMENTS, ignoreDefaultArgs: ['--hide-scrollbars'] } });

for (const [width, height] of [[1440, 640], [1366, 640], [1280, 720]]) {
  test(`the settings and the speed fit at ${width} pixels`, { tag: '@rare' }, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await open(page);
    await unfoldAll(page);
    await openTools(page);
    const bar_px = await page.getByRole('tabpanel').evaluate((/** @type {HTMLElement} */ element) => element.offsetWidth - element.clientWidth);
    expect(bar_px, 'the width of a scrollbar').toBeGreaterThan(5);
    expect(await page.getByRole('tabpanel').evaluate((tab) => tab.scrollWidth - tab.clientWidth)).toBe(0);
    const speed = await page.getByRole('slider', { name: 'Speed' }).boundingBox();
    expect(speed.width).toBeGreaterThanOrEqual(40);
  });
}
