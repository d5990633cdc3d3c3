// While the cursor moves, a worker draws the messages, or all of live traffic, on a canvas. At rest they are elements. Both must look the same.
import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { test, expect } from '../../fixtures.mjs';
import { drawFrames, load, now_us, open, scrub } from '../../helpers.mjs';
import { setSpeed } from '../../player.mjs';

/** These messages are so slow that they hardly move at a hundredth of real time. */
const SLOW = {
  version: 1,
  title: 'Slow wires',
  protocol: { kind: 'single_leader', nodes: 4, heartbeat_ms: 10_000, failure_timeout_ms: 120_000 },
  network: { replication_lag_ms: 40_000, peer_ms: 8_000, jitter: 1, client_ms: 8_000 },
  clients: ['Ann', 'Bob'].map((name) => ({ name, random: { writes_per_s: 0.5, reads_per_s: 0.5, keys: ['a', 'b'] } })),
  script: [],
  limits: { time_ms: 60_000 },
};

/** Goes to a moment with many messages on the wire. */
async function busy(page) {
  await open(page);
  await load(page, SLOW);
  await setSpeed(page, 0);
  await scrub(page, 0.53);
  expect(await page.locator('.chip').count()).toBeGreaterThan(8);
}

/** How much each chip differs between two pictures of the stage: the mean over its pixels, from 0 to 255. */
async function difference(page, one, other, boxes) {
  return page.evaluate(async ([one, other, boxes]) => {
    const pixels = async (base64) => {
      const bytes = Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
      const image = await createImageBitmap(new Blob([bytes], { type: 'image/png' }));
      const context = new OffscreenCanvas(image.width, image.height).getContext('2d', { willReadFrequently: true });
      context.drawImage(image, 0, 0);
      return (box) => {
        const [x, y, width, height] = box.map((length) => Math.round(length * devicePixelRatio));
        return context.getImageData(x, y, width, height).data;
      };
    };
    const [ours, theirs] = await Promise.all([one, other].map(pixels));
    return boxes.map(({ x, y, width, height }) => {
      const [mine, yours] = [ours, theirs].map((of) => of([x, y, width, height]));
      return mine.reduce((sum, value, place) => sum + Math.abs(value - yours[place]), 0) / mine.length;
    });
  }, [one.toString('base64'), other.toString('base64'), boxes]);
}

/**
 * When time stops, the worker draws the final places, and clears its canvas once the elements are there. This keeps the
 * canvas from being cleared. So both can be compared at the same moment, even on a slow machine.
 */
async function keepCanvas(page) {
  await page.addInitScript(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (message, ...others) {
      const clears = Array.isArray(message) && message[1].length === 0;
      if (!clears) post.call(this, message, ...others);
    };
  });
}

/** Stops time, compares the worker's drawing with the elements, and returns how many messages there are. */
async function looksAlike(page) {
  const picture = async (...hidden) => {
    for (const part of ['canvas.moving', '.chips']) {
      const visibility = hidden.includes(part) ? 'hidden' : 'visible';
      await page.locator(part).evaluate((element, value) => element.style.setProperty('visibility', value), visibility);
    }
    return page.locator('.stage').screenshot();
  };
  await expect(page.locator('.chip')).toHaveCount(0);
  await page.locator('.play').click();
  await expect(page.locator('.chip').first()).toBeAttached();
  const stage = await page.locator('.stage').boundingBox();
  const boxes = [];
  // The box of a whole chip has its trail in it, and is mostly empty.
  for (const chip of await page.locator('.chip .body:not(.more)').all()) {
    const { x, y, width, height } = await chip.boundingBox();
    boxes.push({ x: x - stage.x, y: y - stage.y, width, height });
  }
  const still = await picture('canvas.moving');
  const bare = await picture('canvas.moving', '.chips');
  const moving = await picture('.chips');

  const seen = await difference(page, moving, still, boxes);
  const unlike = await difference(page, moving, bare, boxes);
  const unequal = boxes.filter((_, place) => seen[place] >= unlike[place] / 4);
  // Where chips cover each other, either may be on top.
  const meets = (one, other) => Math.abs(one.x - other.x) < one.width + 1 && Math.abs(one.y - other.y) < one.height + 1;
  const alone = boxes.filter((box) => boxes.every((other) => other === box || !meets(box, other)));
  expect(alone.length).toBeGreaterThan(5);
  expect(unequal.filter((box) => alone.includes(box))).toEqual([]);
  expect(unequal.length, JSON.stringify(unequal)).toBeLessThan(boxes.length / 4);
  return boxes.length;
}

test('what moves looks as it does at rest', { tag: ['@narrow', '@dark'] }, async ({ page, isMobile }) => {
  // A phone is here for its small pixels. On its own narrow stage, too few of these messages lie alone.
  if (isMobile) await page.setViewportSize({ width: 1000, height: 1000 });
  await keepCanvas(page);
  await busy(page);
  await page.locator('.play').click();
  expect(await looksAlike(page)).toBeGreaterThan(8);
});

test('live traffic looks the same while it plays, and the page asks for few frames', { tag: ['@desk', '@dark'] }, async ({ page }) => {
  await page.goto('./#playground?v=4&mode=leaderless&n=5&fault=network-splits@11000&at=13000');
  const [canvas, shapes] = [page.locator('.stage canvas'), page.locator('.stage .past g > *')];
  await expect(shapes.first()).toBeAttached();
  // The worker's last plan ends in a still of the moment at which the page pauses.
  await page.evaluate(() => {
    const [post, ask] = [Worker.prototype.postMessage, globalThis.requestAnimationFrame];
    globalThis.asked = 0;
    globalThis.requestAnimationFrame = (draw) => {
      globalThis.asked += 1;
      return ask(draw);
    };
    Worker.prototype.postMessage = function (message, ...others) {
      const clears = Array.isArray(message) && message[1].length === 0;
      if (clears) globalThis.showStill = (at_us) => post.call(this, ['', [0, at_us, 0, at_us]]);
      else post.call(this, message, ...others);
    };
  });
  await page.locator('.play').click();
  await expect(shapes).toHaveCount(0);
  const asked = () => page.evaluate(() => [globalThis.asked, performance.now()]);
  const [before, from_ms] = await asked();
  await expect.poll(async () => Number(await page.locator('[data-now-us]').getAttribute('data-now-us'))).toBeGreaterThan(13_500_000);
  const [after, until_ms] = await asked();
  expect(after - before).toBeLessThanOrEqual(2 + (until_ms - from_ms) / 100);
  await page.locator('.play').click();
  await expect(canvas).toHaveCSS('opacity', '0');
  await page.evaluate((at_us) => globalThis.showStill(at_us), await now_us(page));
  const stage = page.locator('.stage');
  const still = await stage.screenshot();
  const { width, height } = await stage.boundingBox();
  await stage.evaluate((element) => {
    for (const layer of element.querySelectorAll('svg[aria-hidden]')) /** @type {SVGElement} */ (layer).style.opacity = '0';
  });
  const bare = await stage.screenshot();
  await canvas.evaluate((element) => element.style.setProperty('opacity', '1'));
  const moving = await stage.screenshot();
  // The past, and the icons with the messages between them.
  const boxes = [[0, 0.7], [0.7, 0.3]].map(([from, share]) => ({ x: from * width, y: 0, width: share * width - 1, height: height - 1 }));
  const [seen, unlike] = [await difference(page, moving, still, boxes), await difference(page, bare, still, boxes)];
  for (const [index, each] of seen.entries()) expect(each).toBeLessThan(unlike[index] / 4);
});

test('no picture lacks what moves, when time begins to run or stops', { tag: '@rare' }, async ({ page, context }) => {
  test.slow();
  await busy(page);
  const boxes = [];
  for (const chip of await page.locator('.chip').all()) boxes.push(await chip.boundingBox());
  const seen = [];
  const session = await context.newCDPSession(page);
  session.on('Page.screencastFrame', ({ data, sessionId }) => {
    seen.push(data);
    // The last picture may come while the session ends.
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => {});
  });
  await session.send('Page.startScreencast', { format: 'jpeg', quality: 90 });
  for (let time = 0; time < 5; time += 1) {
    for (const word of ['Play', 'Pause']) {
      await expect(page.locator('.play')).toHaveText(word);
      await page.locator('.play').click();
      // The canvas takes over from the elements, or they from the canvas.
      await expect(page.locator('.chip').first()).toBeAttached({ attached: word === 'Pause' });
      await drawFrames(page, 12);
    }
  }
  await session.send('Page.stopScreencast');
  await session.detach();
  expect(seen.length).toBeGreaterThan(10);
  const counts = [];
  for (const picture of new Set(seen)) {
    counts.push(await page.evaluate(async ([picture, places]) => {
      const text = atob(picture);
      const bytes = new Uint8Array(text.length).map((_, place) => text.charCodeAt(place));
      const image = await createImageBitmap(new Blob([bytes], { type: 'image/jpeg' }));
      const context = new OffscreenCanvas(image.width, image.height).getContext('2d', { willReadFrequently: true });
      context.drawImage(image, 0, 0);
      const ratio = image.width / innerWidth;
      // A chip has dark pixels, which the background does not have.
      return JSON.parse(places).filter((box) => {
        const [x, y, width, height] = [box.x, box.y, box.width, box.height].map((length) => Math.round(length * ratio));
        const { data } = context.getImageData(x, y, width, height);
        let dark = 0;
        for (let place = 0; place < data.length; place += 1) if (place % 4 !== 3 && data[place] < 160) dark += 1;
        return dark > data.length / 20;
      }).length;
    }, [picture, JSON.stringify(boxes)]));
  }
  const most = Math.max(...counts);
  expect(most).toBeGreaterThan(boxes.length / 2);
  expect(counts.filter((count) => count < most / 2)).toEqual([]);
});

test('after hundreds of messages, too', { tag: '@rare' }, async ({ page }) => {
  test.slow();
  const network = { replication_lag_ms: 6000, lag_split: { on_wire: 1 }, jitter: 2, client_ms: 6000 };
  const many = { ...structuredClone(SLOW), network };
  for (const client of many.clients) Object.assign(client.random, { writes_per_s: 5, reads_per_s: 5 });
  many.limits.time_ms = 600_000;
  await keepCanvas(page);
  await open(page);
  await load(page, many);
  await setSpeed(page, 10);
  await page.locator('.play').click();
  // Each write has its own looks. When a broken promise stops time, the test plays on.
  await expect.poll(async () => {
    if ((await page.locator('.play').innerText()) !== 'Pause') await page.locator('.play').click();
    return now_us(page);
  }, { timeout: 60_000 }).toBeGreaterThan(120_000_000);
  await setSpeed(page, 0);
  expect(await looksAlike(page)).toBeGreaterThan(20);
});

test('what a worker moves asks the page for no frame of its own', { tag: '@rare' }, async ({ page }) => {
  await page.addInitScript(() => {
    const ask = globalThis.requestAnimationFrame;
    globalThis.asked = 0;
    globalThis.requestAnimationFrame = (draw) => {
      globalThis.asked += 1;
      return ask(draw);
    };
  });
  await busy(page);
  const asked = () => page.evaluate(() => [globalThis.asked, performance.now()]);
  await page.locator('.play').click();
  await expect(page.locator('.chip')).toHaveCount(0);
  const from_us = await now_us(page);
  const [before, from_ms] = await asked();
  expect(before).toBeGreaterThan(0);
  // At this speed, that is three seconds: in one, a turn at each end would count too much.
  // `now_us` would ask for frames itself.
  await expect.poll(async () => Number(await page.locator('[data-now-us]').getAttribute('data-now-us'))).toBeGreaterThan(from_us + 30_000);
  const [after, until_ms] = await asked();
  // There is one frame at each turn, for the rest of the page. If the page moved the messages, there would be one for
  // each frame of the screen.
  expect((after - before) / ((until_ms - from_ms) / 1000)).toBeLessThanOrEqual(8);
});

test('a worker goes on as it was told, and no further', async () => {
  const drawn = [];
  let turn;
  let heard;
  const said = [];
  let asked;
  const fontLoaded = Promise.reject(new Error('There is no font.'));
  const context = {
    setTransform: (...matrix) => ([, , , , ...turn] = matrix),
    clearRect: () => drawn.splice(0),
    fill: () => drawn.push(turn),
  };
  runInNewContext(readFileSync(new URL('../../../js/page/chips.js', import.meta.url), 'utf8'), {
    addEventListener: (_, listener) => (heard = listener),
    postMessage: (word) => said.push(word),
    performance: { timeOrigin: 1_000_000 },
    requestAnimationFrame: (draw) => {
      asked = draw;
      return 1;
    },
    Path2D: class {
      roundRect() {}
    },
    FontFace: class {
      load = () => fontLoaded;
    },
  });
  const tell = (data) => heard({ data });
  /** The drawing at a time of the worker's own clock, and whether the worker asks for another frame. */
  const at = (frame_ms) => {
    const draw = asked;
    asked = undefined;
    draw(frame_ms);
    return [drawn.map(([x, y]) => [Math.round(x), Math.round(y)]), asked !== undefined];
  };
  tell({ canvas: { getContext: () => context, width: 0, height: 0 } });
  await new Promise(setImmediate);
  tell({ size: [200, 200, 1] });
  const style = ['red', 'none', '1px', 'butt', 'miter', '1', '400', 'serif', '1', '1', 'none', 'normal'];
  const look = [0, [['rect', [0, 0, 1, 1, 0]]]];
  const straight = [1, 0, 0, 50, 0, 100, 0];
  const bent = [0, 0, 0, 100, 0, 100, 100];
  const noTrail = [0, 0];
  const plan = (now_us, stop_us) => new Float64Array([
    // At 1,000,500 ms since 1970, the moment is `now_us`. Ten microseconds pass in a millisecond.
    1_000_500, now_us, 10, stop_us,
    // The first moves from 1000 to 2000. The second waits half-way until 1600. The third is sent at 1200. The last has
    // arrived, and waits until 1600.
    ...straight, 0, 1000, 2000, 1000, 1000, ...noTrail, Infinity,
    ...bent, 0.5, 1600, 2000, 1000, 400, ...noTrail, Infinity,
    ...straight, 0, 1200, 2200, 1000, 1200, ...noTrail, Infinity,
    ...straight, 0, 100, 1000, 900, 100, ...noTrail, 1600,
  ]);
  tell([JSON.stringify({ styles: [[style]], looks: [look] }), new Float64Array([])]);
  tell([JSON.stringify({ styles: [], looks: [look] }), plan(1000, 1700)]);
  expect(at(500)).toEqual([[[0, 0], [75, 25], [100, 0]], true]);
  expect(at(510)).toEqual([[[10, 0], [75, 25], [100, 0]], true]);
  expect(at(530)).toEqual([[[30, 0], [75, 25], [10, 0], [100, 0]], true]);
  expect(at(565)).toEqual([[[65, 0], [80, 30], [45, 0]], true]);
  // Time has stopped here.
  expect(at(900)).toEqual([[[70, 0], [84, 36], [50, 0]], false]);
  tell(['', plan(1700, 1700)]);
  expect(at(910)).toEqual([[[70, 0], [84, 36], [50, 0]], false]);
  expect(said).toEqual(['ready', 'drawn']);
  // After each clearing, the page waits for "drawn". Time may run again before the worker has had a frame.
  tell(['', new Float64Array([])]);
  tell(['', plan(1000, 1700)]);
  for (const frame_ms of [500, 510, 520]) at(frame_ms);
  expect(said).toEqual(['ready', 'drawn', 'drawn']);
  tell(['', new Float64Array([])]);
  expect(at(920)).toEqual([[], false]);
});

test('where there can be no worker, the elements move', async ({ page }) => {
  await page.addInitScript(() => delete globalThis.Worker);
  await busy(page);
  const chip = page.locator('.chip').first();
  const place = () => chip.evaluate((/** @type {SVGGElement} */ group) => group.transform.baseVal.getItem(0).matrix.e);
  const before = await place();
  await setSpeed(page, 5);
  await page.locator('.play').click();
  await expect.poll(place).not.toBe(before);
  await expect(page.locator('.play')).toHaveText('Pause');
  await page.goto('./#playground?v=4&whatif=live&at=13000');
  const past = page.locator('.stage .past');
  await past.locator('.hop').first().waitFor({ state: 'attached' });
  await page.locator('.play').click();
  await expect.poll(() => past.evaluate((element) => new DOMMatrix(element.style.transform).e)).toBeLessThan(-20);
});
