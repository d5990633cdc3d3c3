// The home page: a picture, its cards, and the controls beside it.
import { census } from '../../census.mjs';
import { test, expect } from '../../fixtures.mjs';
import { choose, now_us, showControls, tabTo } from '../../helpers.mjs';
import { misfits } from '../../misfits.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const mode = (/** @type {Page} */ page, name) => page.getByRole('radio', { name, exact: true });
const slider = (/** @type {Page} */ page, name) => page.getByRole('slider', { name, exact: true });
const promise = (/** @type {Page} */ page, name) => page.getByRole('group', { name: 'Promises' }).getByRole('button', { name });
const cell = (/** @type {Page} */ page, /** @type {string} */ name) => page.locator('.mode-table').getByRole('button', { name });
const alice = (/** @type {Page} */ page) => page.locator('.stage [data-place=c0]');

/** Opens the home page, and waits until it has played up to Alice's missing payment. */
async function arrive(/** @type {Page} */ page) {
  await page.goto('./');
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('button.promise-card.lit')).toBeVisible();
}

/** Opens the playground at that payment, without playing up to it. */
async function openAtPayment(/** @type {Page} */ page) {
  await page.goto('./#playground?mode=async&at=broken');
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('button.promise-card.lit')).toBeVisible();
  await expect(page.locator('.caption h2')).toHaveText('Alice’s payment is missing.');
}

/** Waits for the result of a replay in a playground that was paused. */
async function played(/** @type {Page} */ page) {
  await expect(page.locator('.play')).toHaveText('Pause');
  await expect(page.locator('.play')).toHaveText('Play again', { timeout: 40_000 });
}

test('the opening rests on its result, with everything in sight', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, isMobile, axe }) => {
  await page.setViewportSize(isMobile ? { width: 390, height: 844 } : { width: 1366, height: 650 });
  await arrive(page);
  await expect(page.locator('.caption h2')).toHaveText('Alice’s payment is missing.');
  await expect(page.locator('.play')).toHaveText('Play again');
  await expect(page.locator('.subject')).toHaveText('A database with 3 copies · Async replication');
  await expect(page.locator('.mode-cell:not(.outdated) > span')).toHaveCount(30);
  await expect.poll(() => page.evaluate(misfits)).toEqual([]);
  expect(await page.evaluate(() => [scrollX, scrollY])).toEqual([0, 0]);
  await axe();
});

const WINDOWS = [[1366, 650], [1024, 768], [1920, 1080], [820, 1180], [390, 844], [390, 664], [844, 390]];
const SCREENS = { 'a payment with a fix': 'whatif=leader-crashes&fix=leader_reads&at=key', 'live traffic in a split': 'mode=leaderless&w=1&r=3&fault=network-splits&at=14000' };

for (const language of ['en', 'es', 'zh']) {
  for (const [screen, parameters] of Object.entries(SCREENS)) {
    test(`in each window, everything is in sight and nothing touches: ${screen}, ${language}`, { tag: language === 'es' && screen.startsWith('live') ? [] : '@rare' }, async ({ page }) => {
      await page.goto(`./#playground?v=4&${parameters}&lang=${language}`);
      await expect(page.locator('.mode-table[aria-busy=false]')).toBeVisible({ timeout: 30_000 });
      for (const [width, height] of WINDOWS) {
        await page.setViewportSize({ width, height });
        await expect.poll(() => page.evaluate(misfits), `${width}x${height}`).toEqual([]);
        if (height === 844) expect((await page.locator('.stage').boundingBox()).height).toBeGreaterThanOrEqual(0.4 * height);
        for (const tab of (await page.locator('.sidebar-tabs > :visible').all()).reverse()) {
          await tab.click();
          expect(await page.evaluate(misfits), `${width}x${height}`).toEqual([]);
        }
      }
      await page.locator('.sidebar-tabs > [data-tab=sliders]').click();
      for (const each of await page.locator('.stage, .slider input').all()) await expect(each).toBeInViewport({ ratio: 0.99 });
    });
  }
}

test('on a phone, each tab says its values, and nothing covers the time line of a story', { tag: '@phone' }, async ({ page }) => {
  await openAtPayment(page);
  await showControls(page, 'Sliders');
  await slider(page, 'Write W').fill('3');
  await showControls(page, 'What if');
  await page.getByRole('button', { name: 'A copy is down' }).click();
  await expect(page.locator('.sidebar-tabs > *')).toHaveText(['Mode Sync', 'Sliders N 3 · W 3 · R 1 · 320 ms', 'What if A copy is down']);

  await page.goto('./#leader-crash-async?at=broken');
  const [offer, timeline] = [await page.locator('.offer .best').boundingBox(), await page.locator('.scrub').boundingBox()];
  expect(offer.y).toBeGreaterThanOrEqual(timeline.y + timeline.height);
  await page.locator('.offer .best').click();
  for (const name of ['Undo', 'Diagram']) await expect(page.getByRole('button', { name })).toBeInViewport({ ratio: 1 });
});

test('in a low window, each of many copies keeps its name and its values, and the picture scrolls', async ({ page }) => {
  await page.setViewportSize({ width: 844, height: 340 });
  await page.goto('./#playground?v=4&n=12&promise=consistent-prefix&at=15000');
  await expect(page.locator('.stage .present text.name')).toHaveCount(15);
  await expect(page.locator('.stage .present text.on-hue')).toHaveCount(24);
  await page.locator('.stage [data-place=n11]').click();
  await expect(page.locator('.stage .menu')).toContainText('11');
});

test('the stage is nearly half of the first screen, which has no small type', async ({ page }) => {
  await openAtPayment(page);
  await expect(page.getByRole('button', { name: 'Why?' })).toBeVisible();
  const { stage_percent, sizes } = await census(page);
  expect(stage_percent).toBeGreaterThan(46);
  await expect(page.locator('.track g text')).toHaveText(['writes $40', 'reads $100 ✗']);
  expect(sizes[0]).toBeGreaterThanOrEqual(12);
});

test('the switch leads into live traffic, which flows on under a slider and replays a violation', { tag: ['@desk', '@firefox'] }, async ({ page, axe }) => {
  await openAtPayment(page);
  await page.getByRole('button', { name: 'Live traffic' }).click();
  const [headline, card] = [page.locator('.caption h2'), page.locator('.promise-card').first()];
  await expect(headline).toHaveText(/^42\s% of Alice’s reads miss her own write/, { timeout: 40_000 });
  await expect(mode(page, 'Async')).toHaveAccessibleDescription(/Own write missed: 42\s%/);
  await slider(page, 'Write W').fill('3');
  await expect(card).toHaveAccessibleName(/^Read your writes ✓ always kept/);
  await page.getByRole('button', { name: '1 copy down can stop it' }).click();
  await expect(page.locator('.conditions')).toContainText('worst case');
  await expect(page.locator('.play')).toHaveText('Pause');
  // The picture's text is in the page only during a pause.
  await page.locator('.play').click();
  await expect(page.locator('.stage .past .hop').first()).toBeAttached();
  await expect(page.locator('.stage text', { hasText: 'but saw' })).toHaveCount(0);
  await page.locator('.play').click();
  await slider(page, 'Write W').fill('1');
  // Before any fault, only the lag can be the cause.
  await page.getByRole('button', { name: 'Why?' }).click();
  await expect(page.getByRole('tabpanel', { name: 'Why' })).toContainText('too late');
  await axe();
  await page.getByRole('button', { name: 'Close the panel' }).click();
  await page.locator('.play').click();
  await page.getByRole('button', { name: 'The leader crashes' }).click();
  // The moment of the click decides whether the crash loses one write or several.
  await expect(headline).toHaveText(/\d is lost|\d of Alice’s questions are lost/, { timeout: 15_000 });
  await page.getByRole('button', { name: 'Repair' }).click();
  await expect(page.getByRole('button', { name: 'The leader crashes' })).toHaveAttribute('aria-pressed', 'false');
});

test('the sidebar follows the cursor past a timed fault, and back', { tag: '@desk' }, async ({ page }) => {
  await page.goto('./#playground?v=4&mode=sync&fault=network-splits@11500&at=10000');
  const [button, heads] = [page.getByRole('button', { name: 'The network splits' }), page.locator('.mode-table .heads')];
  await expect(button).toHaveAttribute('aria-pressed', 'false');
  await page.locator('.play').click();
  await expect(button).toHaveAttribute('aria-pressed', 'true');
  await expect(heads).toContainText('After the split');
  await page.locator('.play').click();
  await page.keyboard.press('Home');
  await expect(button).toHaveAttribute('aria-pressed', 'false');
  await expect(heads).toContainText('Two writers');
});

test('paused traffic follows a drag and the arrow keys, and a red read opens its replay', { tag: ['@desk', '@firefox'] }, async ({ page }) => {
  await page.goto('./#playground?v=4&whatif=live&at=15000');
  const wrong = page.getByRole('button', { name: 'Watch again: Read your writes' }).last();
  const before = await wrong.boundingBox();
  const y = (await page.locator('.stage [data-place=n1]').boundingBox()).y;
  await page.mouse.move(400, y);
  await page.mouse.down();
  await page.mouse.move(520, y, { steps: 3 });
  await page.mouse.up();
  await expect.poll(async () => (await wrong.boundingBox()).x - before.x).toBeCloseTo(120, 0);
  const dragged_us = await now_us(page);
  await page.keyboard.press('ArrowRight');
  expect(await now_us(page)).toBeGreaterThan(dragged_us);
  await wrong.click();
  await expect(page.locator('.caption')).toContainText(/Alice.*replay/);
  await expect(page.locator('.promise-card.lit').first()).toContainText('Read your writes');
  await expect(page.locator('.stage text', { hasText: /Alice wrote Question \d+, but saw/ })).toBeVisible();
});

test('the URL follows playing traffic through a card, a fault, a new round, a reload and Back', { tag: ['@desk', '@firefox'] }, async ({ page }) => {
  await page.goto('./#playground?v=4&mode=sync&fault=follower-down@20000&at=29300');
  const [fault, card] = [page.locator('.what-if').getByRole('button', { name: 'A copy is down' }), page.getByRole('tab', { name: 'Monotonic reads' })];
  const entries = () => page.evaluate(() => history.length);
  await expect(fault).toHaveAttribute('aria-pressed', 'true');
  const before = await entries();
  await page.locator('.play').click();
  await expect(page).toHaveURL(/follower-down@11200.*at=10\d{3}\D.*play=seen/, { timeout: 20_000 });
  expect(await entries()).toBe(before);
  await card.click();
  await expect(page).toHaveURL(/at=11[3-9]\d\d\D/, { timeout: 20_000 });
  await page.reload();
  await expect(card).toHaveAttribute('aria-selected', 'true');
  await expect(page.locator('.play')).toHaveText('Pause');
  await page.locator('.play').click();
  await expect(page.locator('.stage text', { hasText: 'crashed' })).toBeVisible();
  await page.goBack();
  await expect(card).toHaveAttribute('aria-selected', 'false');
  await expect(fault).toHaveAttribute('aria-pressed', 'true');
});

test('with reduced motion, live traffic steps and does not scroll, and a violation is spoken', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto('./#playground?v=4&whatif=live&at=13400');
  await page.locator('.stage .hop').first().waitFor({ state: 'attached' });
  await page.locator('.play').click();
  const framesOfThreeSteps = await page.locator('.stage .past').evaluate(async (past) => {
    const places = new Set();
    let frames = 0;
    for (; places.size < 4; frames += 1) {
      await new Promise(requestAnimationFrame);
      places.add(past.firstElementChild.getAttribute('transform') + past.style.transform);
    }
    return frames;
  });
  expect(framesOfThreeSteps).toBeGreaterThan(8);
  await expect(page.getByRole('log')).toContainText(/Read your writes: Alice wrote Question \d+/);
});

test('a drag applies its latest move once a frame, and the rest of the page follows when it rests', { tag: ['@desk', '@firefox'] }, async ({ page }) => {
  await page.goto('./#playground?v=4&whatif=live&at=12000');
  await expect(page.locator('.promise-card').first()).toContainText('%');
  const seen = await slider(page, 'Copies N').evaluate(async (/** @type {HTMLInputElement} */ copies) => {
    const shown = () => [copies.ariaValueText, document.querySelectorAll('.stage .present .lid').length, document.querySelector('.subject').textContent.match(/\d+/)[0]];
    const all = [];
    for (const value of ['4', '5', '6']) {
      copies.value = value;
      copies.dispatchEvent(new Event('input', { bubbles: true }));
      all.push(shown()[1]);
    }
    await new Promise(requestAnimationFrame);
    return [all, shown()];
  });
  expect(seen).toEqual([[4, 4, 4], ['6', 6, '3']]);
  await expect(page.locator('.subject')).toContainText('6');
  await expect(page).toHaveURL(/n=6/);
});

test('on a phone, a short drag moves a slider by one', { tag: '@phone' }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto('./#playground?v=4&whatif=live&at=12000');
  const copies = slider(page, 'Copies N');
  await showControls(page, 'Sliders');
  const { x, y, width, height } = await copies.boundingBox();
  const at = (/** @type {number} */ n) => [{ x: x + 9 + ((width - 18) * (n - 2)) / 10, y: y + height / 2 }];
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: at(3) });
  await cdp.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: at(4) });
  await cdp.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  await expect(page.locator('.stage [data-place^=n]')).toHaveCount(4);
  await expect(copies).toHaveValue('4');
});

test('a mode plays the payment beside the run before, and the rows follow a slider', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, axe }) => {
  await openAtPayment(page);
  await mode(page, 'Sync').check();
  await expect(alice(page)).toContainText(/saving.*53 ms/);
  await expect(page.locator('.track .who')).toHaveText(['Sync', 'Async']);
  await played(page);
  await expect(mode(page, 'Async')).toHaveAccessibleDescription(/^A write waits: 51\sms · Own write missed: 64\s% · Leader crashes: data lost/);
  await expect(page.locator('.figure > [role=status]')).toContainText('Result: fresh. The writer waits 588 ms.');
  await axe();
  await page.locator('.play').click();
  await expect(alice(page)).toContainText(/saving.*53 ms/);
  await showControls(page, 'Sliders');
  await expect(page.locator('.mode-table')).toHaveAttribute('aria-busy', 'false');
  const dimmed = await slider(page, 'Lag').evaluate(async (/** @type {HTMLInputElement} */ lag) => {
    lag.value = '0';
    lag.dispatchEvent(new Event('input', { bubbles: true }));
    await new Promise((done) => new MutationObserver(done).observe(document.querySelector('.mode-table'), { attributeFilter: ['aria-busy'] }));
    return document.querySelectorAll('.mode-cell.outdated > span')[1]?.textContent;
  });
  expect(dimmed).toMatch(/^64\s%$/);
  await expect(page.locator('.mode-cell:not(.outdated) > span').nth(1)).toHaveText('not seen');
});

test('a cell plays its case, and a slider that is let go shows the payment going wrong', async ({ page }) => {
  await page.goto('./#playground?v=4&mode=leaderless&at=key');
  await expect(alice(page)).toContainText(/sees.*\$40/);
  await slider(page, 'Read R').press('ArrowLeft');
  await expect(page.locator('.caption h2')).toHaveText('Alice’s payment is missing.');
  await cell(page, 'Async · Leader crashes: data lost').click();
  await expect(mode(page, 'Async')).toBeChecked();
  await expect(page.locator('.caption h2')).toHaveText('Step 1 of 3: the timeout runs out.');
});

test('the card of consistent prefix opens the chat, and Back returns to the bank', async ({ page }) => {
  await openAtPayment(page);
  // The second click comes before the page is rendered, with the index of a violation in the old run.
  await page.getByRole('button', { name: 'Why?' }).evaluate((/** @type {HTMLElement} */ why) => {
    /** @type {HTMLElement} */ (document.querySelector('.promise-card[data-promise=consistent_prefix]')).click();
    why.click();
  });
  await expect(page.locator('.stage .person')).toHaveCount(3);
  await expect(page).toHaveURL(/whatif=chat/);
  await expect(page.locator('.inspector')).toHaveCount(0);
  await page.goBack();
  await expect(page.locator('.caption h2')).toHaveText('Alice’s payment is missing.');
});

test('under the finger, less lag turns Alice’s $100 into $40', { tag: '@smoke' }, async ({ page }) => {
  await openAtPayment(page);
  await expect(alice(page)).toContainText(/wrote.*\$40.*saw.*\$100/);
  const { x, y, width, height } = await slider(page, 'Lag').boundingBox();
  const [lagging, quick] = [x + 0.64 * width, x + 2];
  await page.mouse.move(lagging, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(quick, y + height / 2, { steps: 8 });
  await expect(alice(page)).toContainText(/sees.*\$40/);
  await expect(promise(page, 'Read your writes')).toHaveAccessibleName(/kept/);
  await page.mouse.move(lagging, y + height / 2, { steps: 8 });
  await expect(alice(page)).toContainText(/saw.*\$100/);
  await page.mouse.up();
  await expect(page.locator('button.promise-card.lit')).toContainText('Read your writes');
});

test('when a slider rests, the time line and the words for screen readers follow it', async ({ page }) => {
  await openAtPayment(page);
  await expect(page.locator('.track .op-broken')).not.toHaveCount(0);
  await slider(page, 'Write W').fill('3');
  await expect(page.locator('.track .op-broken')).toHaveCount(0);
  await expect(page.locator('.stage > .unseen')).toHaveAttribute('data-at-us', String(await now_us(page)));
});

test('in a story, the lamp of a promise that it keeps opens Why, and the story stays', async ({ page }) => {
  await page.goto('./#double-transfer?set=/reads/policy:leader');
  await expect(page.locator('[data-run-title="The double transfer"]')).toBeVisible();
  await promise(page, 'Read your writes').click();
  await expect(page.getByRole('tabpanel', { name: 'Why' })).toBeVisible();
  await expect(page.locator('[data-run-title="The double transfer"]')).toBeVisible();
});

test('one button fixes the same read, and one takes the fix back', { tag: '@phone' }, async ({ page }) => {
  await openAtPayment(page);
  await page.getByRole('button', { name: 'Try: Read from the leader' }).click();
  await expect(alice(page)).toContainText(/sees.*\$40/);
  await page.getByRole('button', { name: /^Take back: / }).click();
  await expect(alice(page)).toContainText(/saw.*\$100/);
  await page.getByRole('button', { name: 'Why?' }).click();
  await page.getByRole('tab', { name: 'Fixes' }).click();
  await expect(page.getByRole('tabpanel', { name: 'Fixes' }).locator('.fix').first()).toBeInViewport();
});

test('the table follows the sliders, a cell plays, and What if leads on from there', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, isMobile, axe }) => {
  await page.goto('./#playground?mode=async&show=modes');
  const table = page.getByRole('table', { name: 'All modes' });
  await expect(table.getByRole(isMobile ? 'rowheader' : 'columnheader', { name: 'Semi-sync' })).toBeVisible();
  await expect(table.getByRole('button', { name: 'stale' })).toHaveCount(4);
  await axe();
  await showControls(page, 'Sliders');
  await slider(page, 'Lag').fill('0');
  await expect(table.getByRole('button', { name: 'fresh' }).first()).toHaveAttribute('title', /^fresh in 100 of 100 runs/);
  await expect(table.getByRole('button', { name: /^conflict/ })).toHaveCount(2);
  await table.getByRole('button', { name: /^conflict/ }).first().click();
  await expect(page).toHaveURL(/mode=leaderless.*two-pay/);
  await showControls(page, 'What if');
  await page.locator('.what-if').getByRole('button', { name: 'A copy is down' }).click();
  await expect(page).toHaveURL(/mode=leaderless&lag=5&whatif=follower-down/);
  await page.goBack();
  await expect(page).toHaveURL(/two-pay/);
  await page.goBack();
  await expect(table).toBeVisible();
});

test('on a large phone, a person’s Write takes one tap', { tag: '@phone' }, async ({ page }) => {
  await page.setViewportSize({ width: 430, height: 932 });
  await openAtPayment(page);
  await page.getByRole('button', { name: 'Let Alice write' }).tap();
  await expect(alice(page)).toContainText(/sav.*\$25/);
  await expect(page.locator('.play')).toHaveText('Pause');
});

test('a card asks before it changes the mode', { tag: ['@desk', '@phone'] }, async ({ page, axe }) => {
  await openAtPayment(page);
  await mode(page, 'Sync').check();
  const question = page.getByRole('alertdialog', { name: /did not break with Sync/ });
  await promise(page, 'Read your writes').press('Enter');
  await expect(question.getByRole('button', { name: 'Switch to Async' })).toBeFocused();
  await expect(question).toBeInViewport({ ratio: 1 });
  await axe();
  await page.keyboard.press('Escape');
  await expect(question).toHaveCount(0);
  await expect(promise(page, 'Read your writes')).toBeFocused();
  await expect(mode(page, 'Sync')).toBeChecked();
  await page.keyboard.press('Enter');
  await question.getByRole('button', { name: 'Switch to Async' }).click();
  await expect(page.locator('.caption')).toContainText('To break it, the mode is now Async.');
  await expect(promise(page, 'Read your writes')).toBeFocused();
});

test('its address opens the same settings at the same moment', async ({ page, context }) => {
  await openAtPayment(page);
  await mode(page, 'Leaderless').check();
  await played(page);
  await slider(page, 'Copies N').fill('5');
  for (const name of ['Write W', 'Read R']) await slider(page, name).fill('1');
  await expect(alice(page)).toContainText(/saw.*\$100/);
  await expect(page.locator('.sidebar-tabs')).toContainText('W 1 · R 1');
  const at_us = await now_us(page);
  await expect(page).toHaveURL(new RegExp(`at=${at_us / 1000}&`));
  const other = await context.newPage();
  await other.goto(page.url());
  await expect(mode(other, 'Leaderless')).toBeChecked();
  await expect(slider(other, 'Copies N')).toHaveValue('5');
  await expect(other.locator('button.promise-card.lit')).toBeVisible();
  expect(await now_us(other)).toBe(at_us);
  await expect(other.getByRole('alert')).toHaveCount(0);
});

test('an address with parts but without a name still opens the double transfer', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#?at=broken');
  await expect(page.locator('.still')).toHaveCount(0);
  await expect(page.locator('.caption h2')).toHaveText('Her payment is missing.');
  expect(await now_us(page)).toBe(1_189_956);
  await choose(page, 'Playground');
  await expect(mode(page, 'Async')).toBeChecked();
});

test('the keyboard reaches modes, sliders, cards and the buttons on the stage', { tag: '@firefox' }, async ({ page }) => {
  await openAtPayment(page);
  // In Firefox, Tab does not lead from the end of the page back to its start.
  const toStart = () => page.getByRole('button', { name: 'Menu' }).focus();
  await toStart();
  await tabTo(page, '.mode-table input');
  await page.keyboard.press('ArrowRight');
  await expect(mode(page, 'Semi-sync')).toBeChecked();
  await page.keyboard.press('Space');
  await expect(page.locator('.play')).toHaveText('Play');
  await page.keyboard.press('Tab');
  await expect(cell(page, 'Semi-sync · A write waits')).toBeFocused();
  await tabTo(page, '.slider input');
  await page.keyboard.press('ArrowRight');
  await expect(page.locator('.stage .node')).toHaveCount(4);
  await expect(slider(page, 'Copies N')).toBeFocused();
  await toStart();
  await tabTo(page, '.promise-card', 'Monotonic reads');
  await page.keyboard.press('Enter');
  await expect(page.locator('button.promise-card.lit')).toBeFocused();
  await expect(page.locator('.figure > [role=status]')).toContainText('Bob');
  await toStart();
  await tabTo(page, '[aria-label="Let Bob write"]');
  await page.keyboard.press('Enter');
  await expect(page.locator('.stage [data-place=c1]')).toContainText('saved');
});

test.describe('where motion is reduced', () => {
  test.use({ contextOptions: { reducedMotion: 'reduce' } });

  test('it waits with full copies until it is asked', async ({ page }) => {
    await page.goto('./');
    await expect(promise(page, 'Read your writes')).toBeVisible();
    await expect(page.locator('.play')).toHaveText('Play');
    await expect(page.locator('.stage .node')).toContainText(['$100', '$100', '$100']);
    await promise(page, 'Read your writes').click();
    await expect(alice(page)).toContainText(/saw.*\$100/);
  });
});

test('when a slider adds shapes to a machine, its name is not drawn again', async ({ page }) => {
  await openAtPayment(page);
  const names = await page.locator('.stage .actor text.name').elementHandles();
  const shown = () => Promise.all(names.map((name) => name.evaluate((it) => it.isConnected && it.textContent)));
  const before = await shown();
  expect(before).toContain('Alice');
  for (const w of [2, 3, 1]) {
    await slider(page, 'Write W').fill(String(w));
    await expect(page.locator('.stage .slot')).toHaveCount(w);
    expect(await shown()).toEqual(before);
  }
});

test('in a pause, the canvas is cleared although a slider keeps moving', async ({ page }) => {
  await openAtPayment(page);
  await page.locator('.play').click();
  const isCleared = await slider(page, 'Lag').evaluate(async (/** @type {HTMLInputElement} */ lag) => {
    const frame = () => new Promise((done) => requestAnimationFrame(done));
    const post = Worker.prototype.postMessage;
    /** The numbers of the worker's last plan. An empty one clears the canvas. The third is the speed. */
    let plan = [];
    Worker.prototype.postMessage = function (message, ...others) {
      if (Array.isArray(message)) [, plan] = message;
      post.call(this, message, ...others);
    };
    while (!plan[2]) await frame();
    /** @type {HTMLElement} */ (document.querySelector('.play')).click();
    for (let move = 0; move < 300 && plan.length > 0; move += 1) {
      lag.stepUp(move % 2 ? 1 : -1);
      lag.dispatchEvent(new Event('input', { bubbles: true }));
      await frame();
    }
    return plan.length === 0;
  });
  expect(isCleared).toBe(true);
});
