// The bar at the top of every page, and the browser's Back.
import { test, expect } from '../../fixtures.mjs';
import { atTheTop, choose, open, storyTitle } from '../../helpers.mjs';


const PLACES = ['Playground', 'Stories', 'Learn', 'Puzzles', 'Compare', 'Write'];

/** @typedef {import('@playwright/test').Page} Page */

const isAt = (/** @type {Page} */ page, /** @type {string} */ place) => expect(page.locator('.listed [aria-current=page]')).toHaveText(place);

test('each place has the same bar, and a reload and Back work at each', { tag: ['@desk', '@phone'] }, async ({ page, isMobile, axe }) => {
  await page.goto('./manual.html');
  await atTheTop(page, 'Words');
  await axe();
  await page.keyboard.press('Escape');
  for (const place of PLACES) {
    await choose(page, place);
    await isAt(page, place);
    await page.reload();
    await isAt(page, place);
    // On a phone, they are behind one tap.
    if (isMobile) await page.getByRole('button', { name: 'Menu' }).click();
    const shown = await page.locator('.ways .tab:visible').allTextContents();
    expect(isMobile ? shown.sort() : shown).toEqual(isMobile ? PLACES.toSorted() : PLACES);
    await page.keyboard.press('Escape');
  }
  for (const place of PLACES.slice(0, -1).reverse()) {
    await page.goBack();
    await isAt(page, place);
  }
});

test('the way back to the playground leads to the visitor’s own run', async ({ page }) => {
  await page.goto('./');
  const mode = page.getByRole('radio', { name: 'Leaderless' });
  await expect(page.getByRole('navigation', { name: 'Site' })).toBeVisible();
  await mode.check();
  await expect(page).toHaveURL(/#playground\?/);
  for (const place of ['Learn', 'Compare', 'Write']) {
    await choose(page, place);
    await isAt(page, place);
    await choose(page, 'Playground');
    await isAt(page, 'Playground');
    await expect(mode).toBeChecked();
    await expect(page.locator('main.explores')).toHaveCount(0);
  }
});

test('the lecture view and two runs side by side have an address, and Back leaves them', async ({ page }) => {
  await open(page);
  for (const [view, part] of [['Lecture', /view=lecture/], ['Side by side', /beside=/]]) {
    const shown = page.locator(view === 'Lecture' ? '.lecture-bar' : '.compare-head');
    await choose(page, /** @type {string} */ (view));
    await expect(page).toHaveURL(part);
    await page.reload();
    await expect(shown).toBeVisible();
    await page.goBack();
    await expect(shown).toHaveCount(0);
    await expect(storyTitle(page)).toHaveText('The double transfer');
  }
});
