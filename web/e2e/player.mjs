// Works the player's tools, which are behind one button.
import { expect } from '@playwright/test';
import { openTools } from './helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

/**
 * Opens the tools, uses them, and closes them again, because they cover a part of the stage.
 * @template T
 * @param {Page} page
 * @param {() => Promise<T>} use
 */
export async function withTools(page, use) {
  await openTools(page);
  const result = await use();
  await page.locator('.to-tools').click();
  await expect(page.locator('.player-tools')).toHaveCount(0);
  return result;
}

/**
 * Sets the speed.
 * @param {Page} page
 * @param {number | string} place Its place on the slider, from 0 to 10.
 */
export const setSpeed = (page, place) => withTools(page, () => page.getByRole('slider', { name: 'Speed' }).fill(String(place)));
