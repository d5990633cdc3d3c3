// Takes pictures of each shipped scenario at its most telling moment, on a desktop and on a phone, in the light and in
// the dark theme.
//
// `node pictures.mjs FOLDER [NAME ...]`: each NAME is a file in `scenarios/`, without its ending.
// This needs a built site. It prints a line for each scenario: its name, the moment, and the reason for that moment.
import { mkdir, readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from './chromium.mjs';
import { playFast, settled } from '../e2e/helpers.mjs';
import { setSpeed, withTools } from '../e2e/player.mjs';
import { serve } from './server.mjs';

const SCENARIOS = fileURLToPath(new URL('../../scenarios', import.meta.url));
const SIZES = { desk: { width: 1440, height: 900 }, phone: { width: 390, height: 844 } };
const PATIENCE_MS = 60_000;
// At how many places of the run this looks for its narration.
const PLACES = 100;
// At how many broken promises this looks for the one that the scenario expects.
const STOPS = 5;

const [folder, ...names] = process.argv.slice(2);
if (!folder) throw new Error('Where to? `node pictures.mjs FOLDER [NAME ...]`');
const all = (await readdir(SCENARIOS)).filter((file) => file.endsWith('.json')).map((file) => file.replace(/\.json$/, ''));
const unknown = names.filter((name) => !all.includes(name));
if (unknown.length > 0) throw new Error(`There is no scenario called ${unknown.join(', ')}.`);
await mkdir(folder, { recursive: true });
const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
for (const name of names.length > 0 ? names : all.sort()) {
  for (const [size, viewport] of Object.entries(SIZES)) await pictures(name, size, viewport);
}
await browser.close();
await site.close();

async function pictures(name, size, viewport) {
  const scenario = JSON.parse(await readFile(join(SCENARIOS, `${name}.json`), 'utf8'));
  const context = await browser.newContext({ viewport, colorScheme: 'light' });
  const page = await context.newPage();
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(`${site.url}#${name}`);
  await page.locator(`[data-run-title=${JSON.stringify(scenario.title)}] [data-stage-ready]`).waitFor();
  const why = await goToItsMoment(page, scenario);
  await settled(page);
  await page.evaluate(() => scrollTo(0, 0));
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(folder, `${name}-${size}-${colorScheme}.png`) });
  }
  if (size === 'desk') {
    const at_us = Number(await page.locator('[data-now-us]').getAttribute('data-now-us'));
    console.log(`${name}: ${(at_us / 1e6).toFixed(3)} s, ${why}`);
  }
  await context.close();
}

/**
 * Goes to the moment at which the promise that the scenario names first is broken, or any promise if it names none.
 * If none is broken, it goes to the last line of the narration before the end, or else to a third of the run.
 */
async function goToItsMoment(page, scenario) {
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  const usual = await withTools(page, () => page.getByRole('slider', { name: 'Speed' }).inputValue());
  const why = await breaks(page, scenario.expect?.broken?.[0]);
  await setSpeed(page, usual);
  await page.mouse.move(0, 0);
  if (why) return why;
  const last = Number(await scrubber.getAttribute('max'));
  const told = (scenario.narration ?? []).filter(({ on }) => on !== 'start' && on !== 'end').at(-1);
  if (told) {
    for (let place = 1; place < PLACES; place += 1) {
      await scrubber.fill(String(Math.round((last * place) / PLACES)));
      if ((await page.locator('.caption').innerText()).includes(told.say.slice(0, 30))) return `“${told.on}”`;
    }
  }
  await scrubber.fill(String(Math.round(last / 3)));
  return 'a third of the way';
}

/**
 * Plays until this promise is broken, or any promise if none is given. Returns the reason for this moment. The page
 * pauses by itself at broken promises and at the end of the run.
 */
async function breaks(page, promise) {
  const title = promise?.replaceAll('_', ' ').replace('acked', 'acknowledged');
  for (let stop = 0; stop < STOPS; stop += 1) {
    await playFast(page);
    if ((await page.locator('.play').innerText()) !== 'Go on') return undefined;
    if (!title) return 'its first broken promise';
    const broken = await page.locator('.lamp.broken').allTextContents();
    if (broken.join().toLowerCase().includes(title)) return title;
  }
  return undefined;
}
