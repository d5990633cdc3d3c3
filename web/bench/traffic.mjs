// How much of the main thread's time live traffic takes while it plays, by the browser's own trace.
//
// Prints one line of JSON. `BEFORE_SITE` in the environment names the folder of another build, which then takes turns with this one.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';
import { rank, round } from './figures.mjs';
import { trace } from './tasks.mjs';

const SETTINGS = { usual: 'mode=async', quorums: 'mode=leaderless&n=5' };
const PLAYED_MS = 6000;
const TURNS = 3;

const sites = [await serve(), ...(process.env.BEFORE_SITE ? [await serve({ folder: process.env.BEFORE_SITE })] : [])];
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const tracing = await browser.newBrowserCDPSession();
/** @type {Record<string, { busy_percent: number, ratio: number | null }>} */
const figures = {};
for (const [name, settings] of Object.entries(SETTINGS)) {
  const percents = sites.map(() => /** @type {number[]} */ ([]));
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const [index, site] of sites.entries()) percents[index].push(await busyPercent(`${site.url}#playground?v=4&whatif=live&${settings}&at=10000`));
  }
  const [own, before] = percents.map((all) => rank(all, 50));
  figures[name] = { busy_percent: own, ratio: before ? round(own / before) : null };
}
await browser.close();
await Promise.all(sites.map((site) => site.close()));
console.log(JSON.stringify(figures));

/** Plays the traffic of a URL once the rates of all modes are known. */
async function busyPercent(/** @type {string} */ url) {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
  await page.goto(url);
  await page.locator(':is(.traffic, .cards)[aria-busy=false]').waitFor({ state: 'attached' });
  // An earlier release has other markup.
  await page.locator('.modes .wait-bar.of-read, .mode-table label > span:last-of-type, .mode-table[aria-busy=false] > .mode-row').nth(5).waitFor({ state: 'attached' });
  await page.locator('.play').click();
  await page.waitForTimeout(1500);
  const { tasks, result: lasted_ms } = await trace(tracing, async () => {
    const from_ms = performance.now();
    await page.waitForTimeout(PLAYED_MS);
    return performance.now() - from_ms;
  });
  await page.close();
  return (100 * tasks.reduce((sum, task) => sum + task.ms, 0)) / lasted_ms;
}
