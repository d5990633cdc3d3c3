// The playground's memory after an hour. The hour is that of the page's clock, which runs as fast as the page can follow.
//
// Prints one line of JSON.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';
import { memoryOf, mib, watchMemory } from './figures.mjs';

/** By then the code is compiled, and every cache has been filled once. */
const WARM_UP_MINUTES = 5;
const MINUTES = 60;

const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
await watchMemory(page);
await page.addInitScript(installClock);
await page.goto(site.url);
await page.locator('.app:not(.still) .heading .activities button', { hasText: 'Live traffic' }).dispatchEvent('click');
const cdp = await page.context().newCDPSession(page);
const first = await after(WARM_UP_MINUTES);
const last = await after(MINUTES);
await page.getByRole('button', { name: 'Pause', exact: true }).dispatchEvent('click');
await after(1);
const hour = {
  // If the playground had stopped, its memory would be flat for the wrong reason.
  seed: Number(/seed=(\d+)/.exec(page.url())?.[1]),
  wasm_mib: mib(last.wasm),
  wasm_grown_mib: mib(last.wasm - first.wasm),
  heap_grown_mib: mib(last.heap - first.heap),
  nodes_grown: last.nodes - first.nodes,
};
await browser.close();
await site.close();
console.log(JSON.stringify({ hour }));

/** @param {number} minutes */
async function after(minutes) {
  for (let second = 0; second < 60 * minutes; second += 5) await page.evaluate(() => globalThis.runFor(5000));
  return memoryOf(page, cdp);
}

/**
 * Replaces the page's timers, frames and clocks. They follow real time until `runFor(ms)` is first called, and then move
 * only by that. It calls each timer and frame that is due, but the browser need not paint in between, as it does under
 * Playwright's clock. This function runs in the page.
 */
function installClock() {
  const FRAME_MS = 16;
  const [realNow, realTimeout, epoch_ms] = [performance.now.bind(performance), setTimeout, Date.now() - performance.now()];
  /** @type {Map<number, { at_ms: number, every_ms: number, call: (now_ms: number) => void }>} */
  const timers = new Map();
  let [now_ms, lastId, isReal] = [0, 0, true];
  const add = (call, at_ms, every_ms = 0) => {
    lastId += 1;
    timers.set(lastId, { at_ms, every_ms, call });
    return lastId;
  };
  const remove = (id) => { timers.delete(id); };
  performance.now = () => now_ms;
  Date.now = () => Math.floor(epoch_ms + now_ms);
  Object.assign(globalThis, {
    setTimeout: (call, wait_ms = 0) => add(() => call(), now_ms + Math.max(wait_ms, 1)),
    setInterval: (call, every_ms) => add(() => call(), now_ms + every_ms, every_ms),
    requestAnimationFrame: (call) => add(call, (Math.floor(now_ms / FRAME_MS) + 1) * FRAME_MS),
    clearTimeout: remove,
    clearInterval: remove,
    cancelAnimationFrame: remove,
    runFor(ms) {
      isReal = false;
      return runUntil(now_ms + ms);
    },
  });

  async function runUntil(until_ms) {
    for (;;) {
      const [due] = [...timers].filter(([, { at_ms }]) => at_ms <= until_ms).sort(([, one], [, other]) => one.at_ms - other.at_ms);
      if (!due) break;
      const [id, timer] = due;
      now_ms = timer.at_ms;
      timer.at_ms += timer.every_ms;
      if (!timer.every_ms) timers.delete(id);
      timer.call(now_ms);
      // Yew renders in microtasks, which start further ones.
      for (let turn = 0; turn < 20; turn += 1) await undefined;
    }
    now_ms = until_ms;
  }

  (async function follow() {
    if (!isReal) return;
    await runUntil(realNow());
    realTimeout(follow, FRAME_MS);
  })();
}
