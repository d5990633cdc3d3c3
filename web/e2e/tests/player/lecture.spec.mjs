// The lecture view: only the run, in large type, from one key moment to the next.
import { test, expect } from '../../fixtures.mjs';
import { choose, load, now_us, open, untilItStops } from '../../helpers.mjs';
import { setSpeed } from '../../player.mjs';

test('what is worth saying next may be further away than the page has looked', { tag: '@rare' }, async ({ page }) => {
  const at_ms = 500_000;
  await open(page);
  await load(page, {
    version: 1,
    title: 'A long day',
    protocol: { kind: 'single_leader', nodes: 5 },
    clients: ['Ann', 'Bob', 'Cyd'].map((name) => ({ name, random: { writes_per_s: 10, reads_per_s: 10, keys: ['a'] } })),
    reads: { policy: 'leader' },
    script: [{ at_ms, crash: 'F1' }],
    narration: [{ on: 'start', say: 'A long day begins.' }, { on: 'crashed', say: 'Now F1 is gone.' }],
    limits: { time_ms: at_ms + 1000, records: 1_000_000 },
  });
  await page.keyboard.press('l');
  // The first key press plays up to the key moment, and the next one jumps there. Each press looks further ahead, but
  // less far on a slow machine.
  await expect.poll(async () => {
    await page.keyboard.press('PageDown');
    return now_us(page);
  }).toBe(at_ms * 1000);
  await expect(page.locator('.caption')).toContainText('Now F1 is gone.');
});

test('a presenter’s keys go from one thing worth saying to the next, and back', { tag: '@firefox' }, async ({ page }) => {
  await open(page);
  await setSpeed(page, 10);
  await expect(page.locator('.toolbar')).toBeVisible();
  await choose(page, 'Lecture');
  await expect(page.locator('.toolbar')).toBeHidden();
  const headline = page.locator('.caption h2');
  const size = await headline.evaluate((element) => element.getBoundingClientRect().height);
  expect(size).toBeGreaterThan(30);

  const here = async () => ({ at_us: await now_us(page), said: await headline.innerText() });
  const stops = [await here()];
  for (let stop = 0; stop < 2; stop += 1) {
    await untilItStops(page, () => page.keyboard.press('PageDown'));
    stops.push(await here());
    expect(stops.at(-1).at_us).toBeGreaterThan(stops.at(-2).at_us);
  }
  expect(new Set(stops.map(({ said }) => said)).size).toBeGreaterThan(2);
  for (const { at_us, said } of stops.slice(0, -1).reverse()) {
    await page.keyboard.press('PageUp');
    expect(await now_us(page)).toBe(at_us);
    await expect(headline).toHaveText(said);
  }
  await page.keyboard.press('Escape');
  await expect(page.locator('.toolbar')).toBeVisible();
});

for (const [width, height, least_px] of [[1024, 768, 16], [1440, 900, 24], [1920, 1080, 30]]) {
  test(`at ${width} by ${height}, the stage fills the window, and no type is under ${least_px} px`, { tag: width === 1440 ? [] : '@rare' }, async ({ page }) => {
    await page.setViewportSize({ width, height });
    await page.goto('./#double-transfer?at=broken');
    await expect(page.locator('.lamp.lit')).toBeVisible();
    await page.keyboard.press('l');
    await expect(page.locator('.lecture-bar')).toBeInViewport({ ratio: 0.99 });
    await expect(page.locator('.stage')).toBeInViewport({ ratio: 0.99 });
    expect((await page.locator('.stage').boundingBox()).height).toBeGreaterThan(0.75 * height);
    await expect(page.locator('.time')).toBeHidden();

    const smallest_px = () => page.locator('.lecture *').evaluateAll((all) => {
      const hasText = (element) => [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
      const seen = all.filter((element) => hasText(element) && element.getClientRects().length && !element.closest('.unseen'));
      return Math.min(...seen.map((element) => Number.parseFloat(getComputedStyle(element).fontSize) * element.currentCSSZoom));
    });
    await expect.poll(smallest_px).toBeGreaterThanOrEqual(least_px);
  });
}

test('the playground keeps its table, and Why opens inside the lecture', async ({ page }) => {
  await page.goto('./#playground?v=4&view=lecture&at=broken');
  await expect(page.getByRole('button', { name: 'Async · Leader crashes: data lost' })).toBeInViewport({ ratio: 1 });
  await page.getByRole('button', { name: 'Why?' }).click();
  await expect(page.getByRole('tabpanel', { name: 'Why' })).toContainText('too late');
  await expect(page.locator('.lecture-bar')).toBeVisible();
});
