// A recording of the playground plays before the code is loaded, and the page continues from its moment.
import { test, expect } from '../../fixtures.mjs';
import { drawFrames, now_us } from '../../helpers.mjs';

const FILM = '.film:visible';
/** Where the visitor joins the playground. */
const START_US = 5_000_000;

// These tests see the page as a first visitor does.
test.use({ cold: true });

/** Opens the page without its code. The code loads when the returned function is called. */
async function openWithoutCode(page, address = './') {
  let deliver;
  const delivery = new Promise((resolve) => { deliver = resolve; });
  await page.route('**/*.wasm', async (route) => {
    await delivery;
    await route.continue();
  });
  await page.goto(address, { waitUntil: 'domcontentloaded' });
  await expect(page.locator('.still .loading')).toBeVisible();
  return deliver;
}

/** Plays the recording from a moment, in seconds. */
async function playFrom(page, seconds) {
  await page.evaluate((seconds) => {
    for (const film of document.querySelectorAll('svg')) film.setCurrentTime(seconds);
  }, seconds);
}

/** Stops the recording at a moment, in seconds. */
async function holdAt(page, seconds) {
  await page.evaluate((seconds) => {
    for (const film of document.querySelectorAll('svg')) {
      film.pauseAnimations();
      film.setCurrentTime(seconds);
    }
  }, seconds);
}

/** The centres of the cards and messages, in whole pixels of the window. */
async function places(page, selector) {
  return page.locator(selector).evaluateAll((all) => all
    .map((each) => each.getBoundingClientRect())
    .filter(({ width }) => width > 0)
    .map(({ x, y, width, height }) => [x + width / 2, y + height / 2].map(Math.round)));
}

/** Expects an element at each place, at most `away` pixels from it, and no others. The order does not matter. */
function expectSame(found, expected, away) {
  expect(found).toHaveLength(expected.length);
  const left = [...found];
  for (const [x, y] of expected) {
    const near = left.findIndex(([otherX, otherY]) => Math.abs(otherX - x) <= away && Math.abs(otherY - y) <= away);
    expect(near, `${found} for ${expected}`).toBeGreaterThanOrEqual(0);
    left.splice(near, 1);
  }
}

test('moves while the code and the font are on their way, and can be stopped', { tag: '@dark' }, async ({ page, axe }) => {
  const font = page.waitForRequest('**/inter.woff2');
  await page.route('**/inter.woff2', () => {});
  await openWithoutCode(page);
  await font;
  const time = () => page.locator(FILM).evaluate((/** @type {SVGSVGElement} */ film) => film.getCurrentTime());

  // The recording starts again, because on a slow machine it may already be over.
  await playFrom(page, 0);
  await expect.poll(time).toBeGreaterThan(0.1);
  await page.getByRole('button', { name: 'Pause', exact: true }).press('Enter');
  const stopped = await time();
  await drawFrames(page, 12);
  expect(await time()).toBe(stopped);
  await expect(page.getByRole('button', { name: 'Play' })).toBeFocused();
  await axe();
});

test('can be seen again when it is over', { tag: '@rare' }, async ({ page }) => {
  await openWithoutCode(page);
  await holdAt(page, 6);
  await expect(page.getByRole('heading', { level: 2 }).first()).toContainText('Alice’s payment is missing');
  await page.getByRole('button', { name: 'Play again' }).click();
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
});

test('the page goes on in the same place, and stays stopped if it was', { tag: ['@desk', '@phone', '@slow'] }, async ({ page, isMobile }) => {
  const deliver = await openWithoutCode(page);
  await holdAt(page, 3);
  await page.getByRole('button', { name: 'Play' }).focus();
  const selectors = ['.node .lid', '.chip .k-replicate .body', '.mode-row input', '.mode-cell > span', '.slider input', '.what-if button', '.promise-card', '.activities', '.play', '.caption h2'];
  const all = (within) => Promise.all(selectors.map((selector) => places(page, `${within} ${selector}:visible`)));
  const before = await all('.still');
  expect(before.map((found) => found.length)).toEqual([3, 2, 6, 30, ...(isMobile ? [0, 0] : [4, 4]), 3, 1, 1, 1]);

  deliver();
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('.play')).toHaveText('Play');
  await expect(page.locator('.play')).toBeFocused();
  expect(await now_us(page)).toBeGreaterThan(START_US);
  // The recording knows hundredths of a second. In that time, a message moves up to four pixels.
  await expect(async () => {
    for (const [place, found] of (await all('.app')).entries()) expectSame(found, before[place], selectors[place].includes('chip') ? 4 : 2);
  }).toPass({ timeout: 30_000 });
});

test('in a window of another size, the copies glide from their places in the recording', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 640 });
  await (await page.context().newCDPSession(page)).send('Animation.setPlaybackRate', { playbackRate: 0 });
  const deliver = await openWithoutCode(page);
  const before = await places(page, '.still .node .lid');

  deliver();
  await expect(page.locator('.still')).toHaveCount(0);
  expectSame(await places(page, '.stage .node .lid'), before, 20);
  await page.evaluate(() => {
    for (const animation of document.getAnimations()) animation.finish();
  });
  await expect(page.locator('.film')).toHaveCount(0);
});

test('the page plays on where nobody has stopped it, up to the broken promise', { tag: '@slow' }, async ({ page }) => {
  const deliver = await openWithoutCode(page);
  await playFrom(page, 1);

  deliver();
  await expect(page.locator('.still')).toHaveCount(0);
  expect(await now_us(page)).toBeGreaterThan(START_US);
  await expect(page.locator('button.promise-card.lit')).toContainText('Read your writes');
});

test('moves that are made while the code loads are carried out, and need no later part', { tag: ['@slow', '@firefox'] }, async ({ page }) => {
  const deliver = await openWithoutCode(page, './#playground');
  await page.route(/\/(chunk|split)_\w+\.wasm$/, () => {});
  const [copies, read] = ['Copies N', 'Read R'].map((name) => page.getByRole('slider', { name }));
  await page.getByRole('radio', { name: 'Leaderless' }).check();
  await read.fill('3');
  await copies.fill('5');
  await expect(page.locator('.slider b').first()).toHaveText('5');

  deliver();
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('.stage .node .lid')).toHaveCount(5);
  await expect(page.getByRole('radio', { name: 'Leaderless' })).toBeChecked();
  await expect(read).toHaveValue('3');
  await expect(copies).toBeFocused();
});

test('a slider that is being dragged when the code comes is not torn away', { tag: '@rare' }, async ({ page }) => {
  const deliver = await openWithoutCode(page);
  await page.getByRole('slider', { name: 'Copies N' }).hover();
  await page.mouse.down();
  deliver();
  await expect(page.locator('[data-stage-ready]')).toBeAttached();
  await page.mouse.move(1439, 100);
  await page.mouse.up();
  await expect(page.locator('[data-stage-ready] .node')).toHaveCount(12);
});

test('if the recording is over, the page begins at its broken promise', { tag: '@rare' }, async ({ page }) => {
  const deliver = await openWithoutCode(page);
  await playFrom(page, 7);
  const first = page.waitForFunction(() => document.querySelector('[data-stage-ready]')?.innerHTML);
  deliver();
  expect(await (await first).jsonValue()).toContain('harmed');
  await expect(page.locator('.play')).toHaveText('Play again');
});

test.describe('where motion is reduced', () => {
  test.use({ contextOptions: { reducedMotion: 'reduce' } });

  test('nothing moves, and the page waits at the start', async ({ page }) => {
    const deliver = await openWithoutCode(page);
    await holdAt(page, 0);
    const first = await page.screenshot();
    for (const seconds of [1, 3, 7]) {
      await holdAt(page, seconds);
      await drawFrames(page, 3);
      expect((await page.screenshot()).equals(first), `the same after ${seconds} s`).toBe(true);
    }
    await expect(page.locator('.still .play')).toBeHidden();

    deliver();
    await expect(page.locator('.still')).toHaveCount(0);
    expect(await now_us(page)).toBe(START_US);
    await expect(page.locator('.play')).toHaveText('Play');
  });
});

test('an address with a story shows nothing of the playground', async ({ page, axe }) => {
  const deliver = await openWithoutCode(page, './#split-brain');
  await expect(page.getByRole('img')).toHaveCount(0);
  await expect(page.locator('.still .words:visible')).toHaveCount(0);
  await axe();

  deliver();
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('.play')).toHaveText('Play');
});

test('says how much of the code has come', { tag: '@rare' }, async ({ page }) => {
  await page.addInitScript(() => {
    globalThis.said = [];
    new MutationObserver(() => {
      const text = document.querySelector('.still .loading')?.textContent;
      if (text && text !== globalThis.said.at(-1)) globalThis.said.push(text);
    }).observe(document, { childList: true, subtree: true });
  });
  await page.goto('./');
  await expect(page.locator('.still')).toHaveCount(0);

  const said = await page.evaluate(() => globalThis.said);
  expect(said[0]).toBe('The simulation is still loading.');
  // Further files may follow, so the number goes once the first one is there.
  expect(said.slice(-2)).toEqual(['The simulation is still loading: 100 %.', 'The simulation is still loading.']);
});
