// The time from the move of a slider to the new picture, on a processor that is four times slower.
//
// Prints one line of JSON. `BEFORE_SITE` in the environment names the folder of another build, which then takes turns with this one.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';
import { drag } from './drag.mjs';
import { rank, round } from './figures.mjs';

/** Each link opens paused, so that only a slider changes the picture. */
const LINKS = { payment: 'mode=async&at=key', usual: 'whatif=live&mode=async&at=10000', quorums: 'whatif=live&mode=leaderless&n=5&at=10000' };
const SLIDERS = ['Lag', 'Write W'];
const MOVES = 40;
const SLOWER = 4;
const TURNS = 3;

const sites = [await serve(), ...(process.env.BEFORE_SITE ? [await serve({ folder: process.env.BEFORE_SITE })] : [])];
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
/** @type {Record<string, Record<string, number | null>>} */
const figures = {};
for (const [name, link] of Object.entries(LINKS)) {
  const times_ms = sites.map(() => /** @type {number[]} */ ([]));
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const [index, site] of sites.entries()) times_ms[index].push(...(await drags(`${site.url}#playground?v=4&${link}`)));
  }
  const [p50_ms, before_ms] = times_ms.map((all) => rank(all, 50));
  figures[name] = { p50_ms, p95_ms: rank(times_ms[0], 95), before_ms: before_ms ?? null, ratio: before_ms ? round(p50_ms / before_ms) : null };
}
await browser.close();
await Promise.all(sites.map((site) => site.close()));
console.log(JSON.stringify(figures));

/** Drags each slider, once the rates of all modes are known. */
async function drags(/** @type {string} */ url) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
  await page.goto(url);
  // An earlier release has other markup.
  await page.locator('.modes .wait-bar.of-read, .mode-table label > span:last-of-type, .mode-table[aria-busy=false] > .mode-row').nth(5).waitFor({ state: 'attached' });
  const cdp = await page.context().newCDPSession(page);
  await cdp.send('Emulation.setCPUThrottlingRate', { rate: SLOWER });
  const times_ms = [];
  for (const name of SLIDERS) times_ms.push(...(await page.getByRole('slider', { name, exact: true }).evaluate(drag, MOVES)));
  await page.close();
  return times_ms;
}
