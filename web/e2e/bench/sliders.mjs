// The time from the move of a slider in the playground to the new picture.
//
// Prints one line of JSON.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../chromium.mjs';
import { serve } from '../server.mjs';
import { rank } from './figures.mjs';

/** How many moves are timed for each slider. */
const MOVES = 60;
const SLOWER = 6;

const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const figures = { slider: await slider(1), slower: await slider(SLOWER) };
await browser.close();
await site.close();
console.log(JSON.stringify(figures));

/** Drags the lag and W with a leader, and R and the lag without one, with five copies, at Alice's first read. */
async function slider(rate) {
  // The service worker would load the whole site meanwhile, from a server on the same processor.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
  await page.goto(site.url);
  await page.locator('.lamp.lit').waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await page.getByRole('slider', { name: 'Copies N' }).fill('5');
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Emulation.setCPUThrottlingRate', { rate });
  const times_ms = [];
  for (const name of ['Lag', 'Write W', 'Read R', 'Lag']) {
    times_ms.push(...(await page.getByRole('slider', { name }).evaluate(drag, MOVES)));
  }
  await page.close();
  return { p50_ms: rank(times_ms, 50), p95_ms: rank(times_ms, 95) };
}

/**
 * Moves a slider to and fro. Each time is from the move until the frame with the last change of the stage is painted.
 * @param {HTMLInputElement} input
 * @param {number} moves
 */
async function drag(input, moves) {
  const frame = () => new Promise((done) => requestAnimationFrame(done));
  // A message that is posted in a frame arrives when that frame has been laid out and painted.
  const painted = () => new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => done(performance.now());
    port2.postMessage(0);
  });
  let changed_ms = 0;
  const observer = new MutationObserver(() => { changed_ms = performance.now(); });
  for (const picture of document.querySelectorAll('.stage svg')) {
    observer.observe(picture, { subtree: true, childList: true, attributes: true, characterData: true });
  }
  const times_ms = [];
  let step = 1;
  for (let move = 0; move < moves; move += 1) {
    if (input.value === input.max) step = -1;
    if (input.value === input.min) step = 1;
    await frame();
    const from_ms = performance.now();
    input.value = String(Number(input.value) + step);
    input.dispatchEvent(new Event('input', { bubbles: true }));
    const frames_ms = [await painted()];
    for (let more = 0; more < 2; more += 1) frames_ms.push(await frame().then(painted));
    times_ms.push((frames_ms.find((at_ms) => at_ms >= changed_ms) ?? changed_ms) - from_ms);
  }
  observer.disconnect();
  return times_ms;
}
