// The bar at the top of every page, and the browser's Back.
import { test, expect } from '../../fixtures.mjs';
import { atTheTop, choose, now_us, open, scrub, storyTitle } from '../../helpers.mjs';

const PLACES = ['Playground', 'Stories', 'Learn', 'Puzzles', 'Compare', 'Write'];

/** @typedef {import('@playwright/test').Page} Page */

const isAt = (/** @type {Page} */ page, /** @type {string} */ place) => expect(page.locator('.listed [aria-current=page]')).toHaveText(place);

test('each place has the same bar, and a reload and Back work at each', { tag: ['@narrow'] }, async ({ page, isMobile, axe }) => {
  await page.goto('./manual.html');
  await atTheTop(page, 'Words');
  await axe();
  await page.keyboard.press('Escape');
  for (const place of PLACES) {
    await choose(page, place);
    await isAt(page, place);
    await page.reload();
    await isAt(page, place);
    // On a phone, the others are behind one tap.
    if (isMobile) await expect(page.locator('.ways .tab:visible')).toHaveText(['Learn']);
    if (isMobile) await page.getByRole('button', { name: 'Menu' }).click();
    const shown = await page.locator('.ways .tab:visible').allTextContents();
    expect(isMobile ? shown.sort() : shown).toEqual(isMobile ? PLACES.toSorted() : PLACES);
    await expect(page.getByRole('combobox', { name: 'Language' })).toBeVisible();
    await expect(page.getByRole('button', { name: 'Share', exact: true })).toBeVisible();
    await page.keyboard.press('Escape');
  }
  for (const place of PLACES.slice(0, -1).reverse()) {
    await page.goBack();
    await isAt(page, place);
  }
});

test('the way back to the playground leads to the visitor’s own run, and in the playground it starts afresh', async ({ page }) => {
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
    await expect(page.locator('.inspector')).toHaveCount(0);
  }
  // Leaving for Write has paused the run.
  await page.locator('.play').click();
  await expect(page.locator('.play')).toHaveText('Pause');
  await choose(page, 'Playground');
  await expect(page.getByRole('radio', { name: 'Async' })).toBeChecked();
  // A second press has nothing to undo.
  await choose(page, 'Playground');
  await page.goBack();
  await expect(mode).toBeChecked();
  expect(await page.locator('.play').textContent()).toBe('Pause');
});

test('a page leads back to the run or the lesson that the visitor came from, also after a reload', async ({ page }) => {
  await page.goto('./#split-brain');
  await expect(storyTitle(page)).toHaveText('Split brain');
  await choose(page, 'What is left out');
  await expect(page.locator('#limits')).toBeVisible();
  await page.reload();
  await page.getByRole('link', { name: 'Back to the run' }).click();
  await expect(storyTitle(page)).toHaveText('Split brain');

  await page.goto('./learn-lag.html');
  await page.locator('a.practice').click();
  await page.getByRole('link', { name: '← Back', exact: true }).click();
  await expect(page).toHaveURL(/learn-lag\.html$/);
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

test('Back leaves the lecture view after a reload, even before its story has loaded', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await choose(page, 'Lecture');
  await expect(page).toHaveURL(/view=lecture/);
  let wentBack = () => {};
  const isBack = new Promise((resolve) => { wentBack = () => resolve(null); });
  await page.route('**/scenarios/double-transfer.json', (route) => isBack.then(() => route.continue()));
  await page.reload();
  await expect(page.locator('.lecture-bar')).toBeAttached();
  await page.goBack();
  await expect(page.locator('.lecture-bar')).toHaveCount(0);
  wentBack();
  await expect(storyTitle(page)).toHaveText('The double transfer');
});

test('Back closes Help and Share, and the run stays; Close leaves no step behind', { tag: '@firefox' }, async ({ page }) => {
  const dialog = page.getByRole('dialog');
  await page.goto('./manual.html');
  await open(page);
  for (const name of /** @type {const} */ (['Help', 'Share'])) {
    // Early, so that the run is not over before a slow machine has opened the dialog.
    await scrub(page, 0.3);
    await page.locator('.play').click();
    await choose(page, name);
    await expect(dialog).toBeVisible();
    // The address follows the run while the dialog is open.
    await expect(page.locator('.play')).not.toHaveText('Pause');
    await expect(async () => expect(page.url()).toContain(`at=${(await now_us(page)) / 1000}&`)).toPass({ timeout: 30_000 });
    const at_us = await now_us(page);
    const address = page.url();
    await page.goBack();
    await expect(dialog).toHaveCount(0);
    await expect(page).toHaveURL(address);
    expect(await now_us(page)).toBe(at_us);
  }
  for (const close of [() => dialog.getByRole('button', { name: 'Close' }).click(), () => dialog.press('Escape')]) {
    await choose(page, 'Help');
    await close();
    await expect(dialog).toHaveCount(0);
  }
  await page.goBack();
  await expect(page).toHaveURL(/manual\.html$/);
});

test('on a page without a run, Share copies the page’s link, or gives it to the system', async ({ page }) => {
  await page.goto('./stories.html?q=quorum');
  await page.evaluate(() => {
    navigator.share = undefined;
  });
  await choose(page, 'Share');
  await expect(page.getByText('Link copied')).toBeVisible();
  const address = page.url();
  await page.getByRole('searchbox').fill('');
  await page.keyboard.press('ControlOrMeta+V');
  await expect(page.getByRole('searchbox')).toHaveValue(address);

  await page.goto('./manual.html');
  await page.evaluate(() => {
    navigator.share = async (data) => void Object.assign(globalThis, { shared: data.url });
  });
  await choose(page, 'Share');
  expect(await page.evaluate(() => globalThis.shared)).toBe(page.url());
  await expect(page.getByText('Link copied')).toHaveCount(0);
});

test('the bar fits every width, and is low in a low window', { tag: '@rare' }, async ({ page }) => {
  const bar = page.locator('.topbar');
  for (const address of ['stories.html', '#playground?lang=en', '#double-transfer?lang=es', '#playground?lang=es']) {
    await page.goto(`./${address}`);
    await expect(page.locator('.ways > .pinned')).toHaveText(address.endsWith('=es') ? 'Aprender' : 'Learn');
    for (const width of [320, 390, 899, 900, 960, 1120, 1440]) {
      await page.setViewportSize({ width, height: 400 });
      const { x, width: own } = await page.locator('.more-ways').boundingBox();
      expect(x + own, `${address} at ${width}`).toBeLessThanOrEqual(width - 8);
      expect((await bar.boundingBox()).height).toBe(41);
    }
  }
});

test.describe('without JavaScript', () => {
  test.use({ javaScriptEnabled: false });

  test('the bar has all its links, and no control', { tag: ['@rare', '@phone'] }, async ({ page }) => {
    await page.goto('./manual.html');
    await expect(page.locator('.ways .tab:visible')).toHaveText(PLACES);
    await expect(page.locator('.ways').getByRole('link', { name: 'Manual' })).toBeInViewport();
    await expect(page.locator('.ways :is(button, select):visible')).toHaveCount(0);
  });
});
