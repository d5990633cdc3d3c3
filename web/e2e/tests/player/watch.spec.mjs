// The story as a visitor sees it: one sentence, one button, and a broken promise with its reason.
import { test, expect } from '../../fixtures.mjs';
import { now_us, open, openTab, openTools, playFast, scrub, stageInWords } from '../../helpers.mjs';
import { setSpeed, withTools } from '../../player.mjs';

test.beforeEach(({ page }) => open(page));

test('pauses by itself where the promise is broken, and says who was told what', { tag: ['@slow', '@smoke'] }, async ({ page, axe }) => {
  await playFast(page);

  await expect(page.locator('.play')).toHaveText('Go on');
  await expect(page.locator('.lamp.lit')).toContainText('Read your writes');
  await openTab(page, 'Why');
  const told = page.locator('section.violation');
  await expect(told.getByRole('heading', { level: 2 })).toContainText('Read your writes');
  await expect(told).toContainText('Alice');
  await expect(told).toContainText('“done”');
  await expect(told).toContainText((await page.locator('[data-now-us]').textContent()).trim());
  await expect(page.locator('.inspector .promise.broken').first()).toContainText('Read your writes');
  await expect(page.locator('.node.bad')).toHaveCount(1);
  await axe();

  // This speed is slow enough that the run is not over before the next check.
  await setSpeed(page, 0);
  await page.getByRole('button', { name: 'Go on' }).click();
  await expect(page.locator('.play')).toHaveText('Pause');
});

test('time stops where each promise of the story is first broken, and a button leads back to each broken promise', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#split-brain');
  await expect(page.locator('[data-run-title="Split brain"] [data-stage-ready]')).toBeVisible();
  await openTab(page, 'Why');
  const stops_us = [];
  const told = new Set();
  for (;;) {
    await playFast(page);
    if ((await page.locator('.play').textContent()) !== 'Go on') break;
    stops_us.push(await now_us(page));
    for (const name of await page.locator('.lamp.broken > span').allTextContents()) told.add(name);
  }
  expect(stops_us.length).toBeGreaterThan(1);
  expect(stops_us).toEqual([...new Set(stops_us)].sort((one, other) => one - other));
  expect([...told].sort()).toEqual(['Acknowledged writes survive', 'One leader at a time']);
  // A promise that the story is not about is broken too, but it only has a mark.
  await expect(page.locator('.inspector .promise.broken', { hasText: 'Linearizable' })).toBeVisible();

  await withTools(page, () => page.getByRole('button', { name: 'Previous broken promise' }).click());
  // The promise that only has a mark is broken later.
  expect(await now_us(page)).toBeGreaterThan(stops_us.at(-1));
  await expect(page.locator('section.violation h2')).toContainText('Linearizable');
});

test('that a promise was broken comes into sight on a small screen too', { tag: '@phone' }, async ({ page }) => {
  await page.setViewportSize({ width: page.viewportSize().width, height: 620 });
  await playFast(page);
  // The whole copy is visible. The ratio is not quite 1, because the browser divides two areas in single precision.
  await expect(page.locator('[data-place=n2] .hit')).toBeInViewport({ ratio: 0.999999 });
});

test('a broken promise leads to its moment', { tag: ['@phone', '@slow'] }, async ({ page }) => {
  await playFast(page);
  const broken_us = await now_us(page);
  await scrub(page, 1);
  expect(await now_us(page)).toBeGreaterThan(broken_us);

  await page.locator('.lamp.broken').first().click();
  expect(await now_us(page)).toBe(broken_us);
  await expect(page.locator('.node.bad')).toHaveCount(1);
  await expect(page.locator('.node.bad')).toBeInViewport();
});

test('a promise that is broken still says what it means', { tag: '@rare' }, async ({ page }) => {
  const meaning = 'You see your own writes, or newer ones.';
  const lamp = page.locator('button.lamp', { hasText: 'Read your writes' });
  await expect(lamp).toHaveAttribute('title', new RegExp(`^${meaning}`));
  await playFast(page);
  await expect(await openTab(page, 'Why')).toContainText(meaning);
});

test('a step back restores what was there', { tag: ['@slow', '@firefox'] }, async ({ page }) => {
  await scrub(page, 0.08);
  const before = { at_us: await now_us(page), words: await stageInWords(page) };
  await openTools(page);
  const step = page.getByRole('button', { name: 'step ▸' });
  const back = page.getByRole('button', { name: '◂ step' });
  await step.click();
  const first = { at_us: await now_us(page), words: await stageInWords(page) };
  expect(first.at_us).toBeGreaterThan(before.at_us);
  for (let i = 0; i < 5; i += 1) await step.click();
  for (let i = 0; i < 5; i += 1) await back.click();
  expect(await now_us(page)).toBe(first.at_us);
  expect(await stageInWords(page)).toEqual(first.words);
});

test('the scrubber goes anywhere', async ({ page }) => {
  await scrub(page, 1);
  const end_us = await now_us(page);
  await expect(page.locator('.play')).toHaveText('Play again');
  await scrub(page, 0.5);
  expect(await now_us(page)).toBeLessThan(end_us);
  await openTools(page);
  await page.getByRole('button', { name: 'To the start' }).click();
  expect(await now_us(page)).toBe(0);
});

test('a click in the diagram goes to its moment', { tag: '@firefox' }, async ({ page, axe }) => {
  await page.getByRole('button', { name: 'Diagram', exact: true }).click();
  const lanes = page.locator('.lanes');
  await expect(lanes.locator('.lane')).toHaveCount(4);
  const { width, height } = await lanes.boundingBox();
  await lanes.click({ position: { x: width * 0.6, y: height / 2 } });
  expect(await now_us(page)).toBeGreaterThan(500_000);
  await axe();
});

test('a chip is drawn where its record says', async ({ page }) => {
  // This looks for a moment with messages on the wire.
  let chips = [];
  for (let share = 0.02; share < 1 && chips.length < 2; share += 0.01) {
    await scrub(page, share);
    chips = await page.locator('.chip').evaluateAll((/** @type {SVGGElement[]} */ groups) =>
      groups.map((group) => {
        const { e: x, f: y } = group.transform.baseVal.getItem(0).matrix;
        return { way: group.dataset.way.split(' ').map(Number), x, y };
      }),
    );
  }
  expect(chips.length).toBeGreaterThan(1);
  const now = await now_us(page);
  for (const { way: [x0, y0, x1, y1, x2, y2, sentUs, flightUs, endsUs], x, y } of chips) {
    const t = (Math.min(now, endsUs) - sentUs) / flightUs;
    const on = (a, b, c) => (1 - t) ** 2 * a + 2 * (1 - t) * t * b + t ** 2 * c;
    expect(x).toBeCloseTo(on(x0, x1, x2), 1);
    expect(y).toBeCloseTo(on(y0, y1, y2), 1);
  }
});

test('paused, nothing runs', async ({ page }) => {
  const frames = () => page.evaluate(async () => {
    const ask = window.requestAnimationFrame;
    let asked = 0;
    window.requestAnimationFrame = (callback) => { asked += 1; return ask.call(window, callback); };
    for (let frame = 0; frame < 24; frame += 1) await new Promise((done) => ask.call(window, done));
    window.requestAnimationFrame = ask;
    return asked;
  });
  await expect.poll(frames).toBe(0);
  await page.locator('.play').click();
  await expect.poll(frames).toBeGreaterThan(3);
  await page.locator('.play').click();
  await expect.poll(frames).toBe(0);
});

test.describe('where motion is reduced', () => {
  test.use({ contextOptions: { reducedMotion: 'reduce' } });

  test('time goes from event to event', async ({ page }) => {
    const from_ms = performance.now();
    await page.locator('.play').click();
    const moments = new Set();
    await expect.poll(async () => moments.add(await now_us(page)).size, { intervals: [50] }).toBe(4);
    // Each event stays on the screen for 900 ms, and nothing is shown between two events.
    const stays = (performance.now() - from_ms) / 900;
    expect(moments.size).toBeLessThanOrEqual(Math.ceil(stays) + 1);
  });
});

test.describe('where others have their turn before a rendering is done with', () => {
  test.use({ interrupted: true });

  test('who goes on as soon as time has stopped goes on', async ({ page }) => {
    await page.evaluate(() => {
      const observer = new MutationObserver(() => {
        if (document.querySelector('.play').textContent !== 'Go on') return;
        observer.disconnect();
        globalThis.stopped_us = Number(document.querySelector('[data-now-us]').getAttribute('data-now-us'));
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: ' ', bubbles: true }));
      });
      observer.observe(document, { childList: true, subtree: true, characterData: true });
    });
    await setSpeed(page, 10);
    await page.locator('.play').click();

    await expect.poll(() => page.evaluate(() => globalThis.stopped_us ?? 0)).toBeGreaterThan(0);
    const stopped_us = await page.evaluate(() => globalThis.stopped_us);
    await expect.poll(() => now_us(page)).toBeGreaterThan(stopped_us);
  });
});
