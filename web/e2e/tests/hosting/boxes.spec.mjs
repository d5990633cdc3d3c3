// A figure fills the box that it is given. The window stands for its frame.
import { test, expect } from '../../fixtures.mjs';
import { misfits } from '../../misfits.mjs';

/** The frames that version 1.1 gave to a phone and to a column, today's frame, and a slide. */
const BOXES = [[328, 650], [720, 480], [720, 640], [1200, 760]];

/** @param {import('@playwright/test').Page} page */
async function expectToFit(page) {
  for (const [width, height] of BOXES) {
    await page.setViewportSize({ width, height });
    const stage = page.locator('.stage');
    await expect.poll(() => stage.evaluate((it) => Number(it.firstElementChild.getAttribute('height')) - it.clientHeight)).toBe(0);
    await expect.poll(() => page.evaluate(misfits), `${width}x${height}`).toEqual([]);
    if (width >= 720 && height >= 640) expect((await stage.boundingBox()).height / height).toBeGreaterThanOrEqual(0.55);
  }
}

for (const address of ['playground?mode=async&at=key', 'double-transfer?at=broken']) {
  test(`all controls and labels are inside the box, also after a fix and a crash: ${address}`, async ({ page }) => {
    const goTo = async (/** @type {'Home' | 'End'} */ key) => {
      await expect(page.locator('.extras:not([aria-busy=true]) button, .notice-row button').first()).toBeVisible();
      await page.getByRole('slider', { name: 'Moment of the run' }).press(key);
    };
    await page.goto(`./#${address}&view=figure`);
    const fix = page.locator('.offer .best');
    await expect(fix).toBeVisible();
    await expectToFit(page);
    await fix.click();
    await goTo('End');
    await expectToFit(page);
    await goTo('Home');
    await page.getByRole('button', { name: /^Crash / }).first().press('Enter');
    await expect(page.getByRole('button', { name: /^Restart / })).toBeAttached();
    await goTo('End');
    await expectToFit(page);
  });
}
