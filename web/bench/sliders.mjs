// The time from the move of a slider in the playground to the new picture, and how soon the map of "How often" appears.
//
// Prints one line of JSON.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';
import { drag } from './drag.mjs';
import { rank } from './figures.mjs';

/** How many moves are timed for each slider. */
const MOVES = 60;
/** The places of the sliders, whose names depend on the language. */
const [W, R, LAG] = [1, 2, 3];
/** How often the map is opened, and each language has its turn. */
const TURNS = 3;

const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const figures = { slider: await slider(), rates: await rates(), table: await table(), map: await map(), languages: await languages() };
await browser.close();
await site.close();
console.log(JSON.stringify(figures));

/** The playground with five copies, at Alice's first read. */
async function paused() {
  // The service worker would load the whole site meanwhile, from a server on the same processor.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
  await page.goto(site.url);
  await page.locator(':is(.lamp, button.promise-card).lit').waitFor();
  await page.getByRole('slider', { name: 'Copies N' }).fill('5');
  return page;
}

/** The same in live traffic, with complete rates. It is paused too, so that only a slider changes the picture. */
async function live() {
  const page = await paused();
  await page.locator('.activities').getByRole('button', { name: 'Live traffic' }).click();
  await page.locator(':is(.traffic, .cards)[aria-busy=false]').waitFor();
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  return page;
}

/** The median times from a step of the lag to its first rates, and to the complete ones, while traffic flows. */
async function rates() {
  const page = await live();
  await page.locator('.play').click();
  const times = [];
  for (let turn = 0; turn < 3 * TURNS; turn += 1) {
    times.push(await page.locator(':is(.toolbar, .sidebar) input[type=range]').nth(LAG).evaluate(async (/** @type {HTMLInputElement} */ input) => {
      const from_ms = performance.now();
      const until = async (holds) => {
        do await new Promise(requestAnimationFrame); while (!holds(document.querySelector('.cards')));
        return performance.now() - from_ms;
      };
      input.stepDown();
      input.dispatchEvent(new Event('input', { bubbles: true }));
      // The cards show the old rates until the page has followed the slider.
      await until(() => input.parentElement.querySelector('span').dataset.room === input.ariaValueText);
      return { first_ms: await until((cards) => cards.querySelector('.rate').textContent !== '…'), all_ms: await until((cards) => cards.ariaBusy === 'false') };
    }));
  }
  await page.close();
  return medians(times);
}

/** The median times from opening All modes to its first cell, and to its last. */
async function table() {
  const times = [];
  for (let turn = 0; turn < TURNS; turn += 1) {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
    await page.goto(`${site.url}#playground?v=4&at=key`);
    await page.locator('.mode-table[aria-busy=false]').waitFor({ state: 'attached' });
    times.push(await page.getByRole('button', { name: 'All modes' }).evaluate(async (/** @type {HTMLElement} */ button) => {
      const from_ms = performance.now();
      const until = async (cells) => {
        while (document.querySelectorAll('.all-modes td button').length < cells) await new Promise(requestAnimationFrame);
        return performance.now() - from_ms;
      };
      button.click();
      return { first_ms: await until(1), all_ms: await until(30) };
    }));
    await page.close();
  }
  return medians(times);
}

function medians(times) {
  const median = (name) => rank(times.map((each) => each[name]), 50);
  return { first_ms: median('first_ms'), all_ms: median('all_ms') };
}

/** Drags the lag and W with a leader, and R and the lag without one. `before` is awaited before each drag. */
async function drags(page, before = async () => {}) {
  const times_ms = [];
  for (const place of [LAG, W, R, LAG]) {
    await before();
    times_ms.push(...(await page.locator(':is(.toolbar, .sidebar) input[type=range]').nth(place).evaluate(drag, MOVES)));
  }
  await page.close();
  return times_ms;
}

async function slider() {
  const times_ms = await drags(await paused());
  return { p50_ms: rank(times_ms, 50), p95_ms: rank(times_ms, 95) };
}

function ratios(times_ms, others_ms) {
  const ratio = (percent) => Number((rank(times_ms, percent) / rank(others_ms, percent)).toFixed(2));
  return { p50_ratio: ratio(50), p95_ratio: ratio(95) };
}

/** The sliders in each shipped language, against those in English. They take turns. */
async function languages() {
  const times_ms = { en: [], es: [], zh: [] };
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const tag of Object.keys(times_ms)) {
      const page = await paused();
      await page.locator('.ways .language').selectOption(tag);
      await page.locator(`html[lang=${tag}] .stage svg`).first().waitFor();
      times_ms[tag].push(...(await drags(page)));
    }
  }
  const ratio = (tag) => Number((rank(times_ms[tag], 50) / rank(times_ms.en, 50)).toFixed(2));
  return { es: ratio('es'), zh: ratio('zh') };
}

/** The time until the map appears, and the sliders beside it, against the sliders without a panel. They take turns. */
async function map() {
  const [without_ms, with_ms, filled] = [[], [], []];
  for (let turn = 0; turn < TURNS; turn += 1) {
    without_ms.push(...(await drags(await paused())));
    const page = await paused();
    await page.getByRole('button', { name: 'More settings' }).click();
    filled.push(await page.getByRole('tab', { name: 'How often' }).evaluate(fill));
    with_ms.push(...(await drags(page, () => page.locator('.how-often progress').evaluate(grows))));
  }
  return { ...medians(filled), ...ratios(with_ms, without_ms) };
}

/**
 * Opens the tab. The times are until the first field has a result, and until all have one.
 * @param {HTMLElement} tab
 */
async function fill(tab) {
  const from_ms = performance.now();
  const until = async (holds) => {
    while (!holds([...document.querySelectorAll('.slider-map button')].map((field) => field.textContent !== ''))) await new Promise(requestAnimationFrame);
    return performance.now() - from_ms;
  };
  tab.click();
  return { first_ms: await until((fields) => fields.includes(true)), all_ms: await until((fields) => !fields.includes(false)) };
}

/**
 * Waits for more runs, so that a drag begins while the map computes.
 * @param {HTMLProgressElement} progress
 */
async function grows(progress) {
  const [before, from_ms] = [progress.value, performance.now()];
  while (progress.value === before || progress.value === 0 || progress.value === progress.max) {
    if (performance.now() - from_ms > 10_000) throw new Error('The map does not compute.');
    await new Promise(requestAnimationFrame);
  }
}
