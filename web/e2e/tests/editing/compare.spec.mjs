// Two runs side by side: one cursor, where they diverge, and how each ended.
import { test, expect } from '../../fixtures.mjs';
import { choose, documentOf, fingerprints, now_us, openTab, playFast, scrub, untilItStops } from '../../helpers.mjs';

test.beforeEach(async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', 'The leader crashes: async');
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
});

async function beside(page, name) {
  await choose(page, 'Side by side');
  await page.getByRole('button', { name }).click();
  await expect(page.locator('[data-stage-ready]')).toHaveCount(2);
  await expect(page.locator('.outcome table.different')).toBeVisible();
}

const sides = (page, selector) => page.locator(`.side ${selector}`);

/** The time of each run, in microseconds, once the last action is drawn. */
async function clocks_us(page) {
  await now_us(page);
  return sides(page, '.time').evaluateAll((clocks) => clocks.map((clock) => Number(clock.dataset.clockUs)));
}

test('both runs show the same read, each with its own clock and its verdict', async ({ page, axe }) => {
  await page.goto('./#double-transfer?beside=/protocol/ack:(mode:sync)&at=1190');
  await expect(sides(page, '.time').first()).toHaveText('1.190 s');
  await page.goto('./#double-transfer?beside=/protocol/ack:(mode:sync)&at=broken');
  await expect(sides(page, '.lamp')).toHaveText(['✗ Read your writes: broken', '✓ Read your writes: kept']);
  const [first_us, second_us] = await clocks_us(page);
  expect(first_us).toBe(await now_us(page));
  expect(second_us).toBeGreaterThan(first_us);
  // On the time line, each step of the second run is below the same step of the first.
  const ends = (lane) => page.locator('.track').nth(lane).locator('rect').evaluateAll((bars) => bars.map((bar) => Math.round(bar.getBoundingClientRect().right)));
  expect(await ends(1)).toEqual((await ends(0)).slice(0, 3));
  await axe();
});

test('async beside semi-sync, under the same crash, in two clicks', { tag: '@firefox' }, async ({ page, axe }) => {
  const story = await documentOf(page);
  await choose(page, 'Side by side');
  await axe();
  await page.getByRole('button', { name: /^Semi-sync/ }).click();
  await expect(page.locator('[data-stage-ready]')).toHaveCount(2);

  await expect(page.locator('select.left option:checked')).toHaveText('Async: the leader alone');
  const lost = page.getByRole('row', { name: /^acknowledged writes lost/ });
  await expect(lost.getByRole('cell')).toHaveText(['1', '0']);
  await expect(page.getByRole('row', { name: /^time span of lost writes/ }).getByRole('cell')).toHaveText([/^\d+ ms$/, 'none']);
  await expect(page.locator('.parting-words')).toContainText(/The same until .*In the first run, L says “done” for #1; in the second, this happens at/);
  await page.getByRole('button', { name: 'Go there' }).click();
  const parted_us = await now_us(page);
  expect(parted_us).toBeGreaterThan(0);
  // The leader has crashed on both sides, but only one side has lost an acknowledged write.
  await scrub(page, 0.32);
  await expect(sides(page, '[data-place=n0].down')).toHaveCount(2);
  await axe();

  await page.locator('.outcome summary').click();
  const [left, right] = await page.locator('[data-fingerprint]').allTextContents();
  expect(left).toBe((await fingerprints(page, story, [story.seed]))[0]);
  const changed = structuredClone(story);
  changed.protocol.ack = { mode: 'semi_sync', k: 1, timeout_ms: 1000 };
  expect(right).toBe((await fingerprints(page, changed, [story.seed]))[0]);
});

test('both are on one cursor: played, stepped and scrubbed', async ({ page }) => {
  await beside(page, /^Majority/);
  await scrub(page, 0.15);
  const words = () => sides(page, '.stage .unseen').allTextContents();
  const settled = async () => {
    for (const [side, at_us] of (await clocks_us(page)).entries()) await expect(sides(page, '.stage .unseen').nth(side)).toHaveAttribute('data-at-us', String(at_us));
    return words();
  };
  const at_first = await settled();
  await page.getByRole('button', { name: 'step ▸' }).click();
  await page.getByRole('button', { name: 'step ▸' }).click();
  const later = await settled();
  expect(later[0]).not.toEqual(at_first[0]);
  await scrub(page, 0.15);
  expect(await settled()).toEqual(at_first);
  await page.locator('.play').click();
  await expect.poll(words).not.toEqual(at_first);
  // Time stops when the left run breaks its first promise, which the right one keeps.
  await expect(page.getByText('Paused: a promise was broken.')).toBeVisible();
  await expect(sides(page, '.lamp')).toHaveText([/: broken$/, /: kept$/]);
  await expect(sides(page, '.node.bad, .person.bad').first()).toBeVisible();
});

test('both stages are seen at once, above the player', { tag: ['@desk', '@phone'] }, async ({ page }) => {
  await beside(page, /^Semi-sync/);
  await page.locator('.compare').evaluate((compare) => compare.scrollIntoView());
  const player = await page.locator('.compare .player').boundingBox();
  const boxes = [];
  for (const place of await page.locator('.side [data-place]').all()) boxes.push(await place.boundingBox());
  expect(boxes.length).toBe(10);
  expect(Math.min(...boxes.map(({ y }) => y))).toBeGreaterThan(0);
  expect(Math.max(...boxes.map(({ y, height }) => y + height))).toBeLessThan(player.y);
});

test('each run shows its whole clock, and the player its whole slider', { tag: '@rare' }, async ({ page }) => {
  await beside(page, /^Semi-sync/);
  await scrub(page, 1);
  const player = page.locator('.compare .player');
  const room = await player.boundingBox();
  const time = sides(page, '.time').last();
  const text = await time.evaluate((time) => {
    const range = document.createRange();
    range.selectNodeContents(time);
    return range.getBoundingClientRect().toJSON();
  });
  await expect(time).toHaveText(/^[\d.]+ s$/);
  const slider = await player.getByRole('slider', { name: 'Moment of the run' }).boundingBox();
  const right = Math.min(room.x + room.width, page.viewportSize().width);
  expect(text.right).toBeLessThanOrEqual(right);
  // Half a pixel is less than a letter.
  const clock = await time.boundingBox();
  expect(text.right).toBeLessThanOrEqual(clock.x + clock.width + 0.5);
  expect(slider.x + slider.width).toBeLessThanOrEqual(right);
});

test('a promise that the second run breaks is lit there, and told', { tag: '@rare' }, async ({ page }) => {
  await beside(page, /^Sync/);
  await page.getByRole('button', { name: /^Go on with “/ }).click();
  await openTab(page, 'Settings');
  await page.getByRole('button', { name: 'Compare this run with: the story as it was' }).click();
  await expect(page.locator('[data-stage-ready]')).toHaveCount(2);
  await playFast(page);
  const [first, second] = ['First run', 'Second run'].map((name) => page.getByRole('region', { name }));
  const lost = '“Done”, but the new leader does not have it.';
  await expect(second.locator('.bad').first()).toBeVisible();
  // The story's own sentence is said there, too.
  await expect(second.locator('.says')).toContainText('does not have Alice’s payment');
  await expect(first.locator('.bad')).toHaveCount(0);
  await expect(page.locator('[role=status][aria-live=polite]').last()).toContainText(`Paused. In the second run: ${lost}`);
});

test('the lecture view shows both runs, and in the end what came of them', { tag: '@rare' }, async ({ page, axe }) => {
  await beside(page, /^Sync/);
  await page.getByRole('slider', { name: 'Speed' }).fill('10');
  await choose(page, 'Lecture');
  await expect(page.locator('.lecture-bar')).toBeVisible();
  await expect(page.locator('.outcome')).toHaveCount(0);
  await axe();

  const on = page.getByRole('button', { name: 'Next ▸' });
  const stops = [await now_us(page)];
  while (await on.isEnabled()) {
    await untilItStops(page, () => page.keyboard.press('PageDown'));
    stops.push(await now_us(page));
    expect(stops.at(-1)).toBeGreaterThan(stops.at(-2));
  }
  expect(stops.length).toBeGreaterThan(4);
  await expect(page.locator('.outcome table.different')).toBeInViewport({ ratio: 0.99 });
  await axe();

  await page.keyboard.press('PageUp');
  expect(await now_us(page)).toBe(stops.at(-2));
  await expect(page.locator('.outcome')).toHaveCount(0);
  for (const stage of await page.locator('.side .stage').all()) await expect(stage).toBeInViewport({ ratio: 0.99 });
  await page.keyboard.press('Escape');
  await expect(page.locator('.lecture-bar')).toHaveCount(0);
  await expect(page.locator('.side .stage')).toHaveCount(2);
});

test('one goes on with the right one, and finds the left one among the branches', async ({ page }) => {
  await beside(page, /^Sync/);
  await scrub(page, 0.1);
  const [, at_us] = await clocks_us(page);
  await page.getByRole('button', { name: /^Go on with “/ }).click();
  await expect(page.locator('[data-stage-ready]')).toHaveCount(1);
  expect(await now_us(page)).toBe(at_us);
  await openTab(page, 'Settings');
  const runs = page.getByRole('region', { name: 'Runs of this story' });
  await expect(runs.locator('[aria-current]')).toContainText('With: Sync');
  await runs.getByRole('button', { name: 'Compare this run with: the story as it was' }).click();
  await expect(page.locator('select.right option:checked')).toHaveText('the story as it was');
  await page.keyboard.press('Escape');
  await expect(page.locator('.play')).toBeFocused();
});

test.describe('where others have their turn before a rendering is done with', () => {
  test.use({ interrupted: true });

  test('who is back at once has the focus on the player, too', async ({ page }) => {
    await page.evaluate(() => {
      const observer = new MutationObserver(() => {
        if (!document.querySelector('main.compare')) return;
        observer.disconnect();
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true }));
      });
      observer.observe(document, { childList: true, subtree: true });
    });
    await choose(page, 'Side by side');

    await expect(page.locator('.play')).toBeFocused();
  });
});
