// Takes the README's film, and the manual's pictures of the page. Those of the stage and the diagram come from `replicascope picture`.
//
// `node manual.mjs FOLDER`. This needs a built site.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from './chromium.mjs';
import { screencast } from './screencast.mjs';
import { serve } from './server.mjs';

const [folder] = process.argv.slice(2);
if (!folder) throw new Error('Where to? `node manual.mjs FOLDER`');

/** @param {string} name */
const manual = (name) => readFile(new URL(`../../docs/${name}.md`, import.meta.url), 'utf8');

/**
 * The still of live traffic that `docs/playground.md` explains, by the numbers of these labels. A label points at the `nth`
 * match of the selector `on`, and its centre is `offset` pixels from that element's centre.
 */
const TRAFFIC = {
  link: 'playground?v=4&whatif=live&mode=semi-sync&at=20750',
  labels: [
    { text: 'write', on: '.past .request-bar.t-asker', nth: 0, offset: [0, -40] },
    { text: 'on its way', on: '.past .hop.t-asker', nth: 2, offset: [-62, 66] },
    { text: 'hidden', on: '.past .withheld-band', nth: 0, offset: [180, 34] },
    { text: 'confirmation', on: '.past .hop.t-ok', nth: 0, offset: [100, 56] },
    { text: 'stale copy', on: '.past .stale-band', nth: 0, offset: [110, -30] },
    { text: 'read', on: '.past .request-bar.of-read', nth: 0, offset: [0, -40] },
    { text: 'wrong read', on: '.past .request-bar.t-bad', nth: 0, offset: [78, 50] },
    { text: 'now', on: '.now-line', nth: 0, offset: [48, 98] },
  ],
};

/**
 * Runs in the page.
 * @param {Element} target
 * @param {{ text: string, offset: number[] }} label
 */
function addLabel(target, { text, offset: [dx, dy] }) {
  const { x, y, width, height } = target.getBoundingClientRect();
  const [left, top] = [x + width / 2, y + height / 2];
  const add = (/** @type {string} */ style) => {
    const element = document.body.appendChild(document.createElement('div'));
    element.style.cssText = `position: fixed; z-index: 99; background: #1b1f27; ${style}`;
    return element;
  };
  add(`left: ${left}px; top: ${top}px; width: ${Math.hypot(dx, dy)}px; height: 1.5px; transform-origin: 0; rotate: ${Math.atan2(dy, dx)}rad`);
  add(`left: ${left + dx}px; top: ${top + dy}px; translate: -50% -50%; padding: 1px 8px; border-radius: 4px; color: white; font-size: 14px; font-weight: 600`)
    .textContent = text;
}

/**
 * Each sets up its page, and returns what the picture shows.
 * @type {Record<string, (page: import('@playwright/test').Page) => Promise<import('@playwright/test').Locator>>}
 */
const PICTURES = {
  async playground(page) {
    await page.goto(`./#${TRAFFIC.link}`);
    await page.locator('.mode-table[aria-busy=false]').waitFor({ state: 'attached', timeout: 60_000 });
    await page.mouse.move(0, 0);
    for (const [index, label] of TRAFFIC.labels.entries()) {
      await page.locator(`.stage ${label.on}`).nth(label.nth).evaluate(addLabel, { ...label, text: `${index + 1} ${label.text}` });
    }
    return page.locator('.stage').last();
  },
  async survey(page) {
    await page.goto('./#compare');
    await page.getByRole('status').getByText('4000 runs').waitFor({ timeout: 120_000 });
    return page.locator('.scoreboard');
  },
  async history(page) {
    await page.goto('./#history');
    const lines = (await manual('histories')).match(/(?<=^ {4})\{.*/gm) ?? [];
    await page.getByRole('textbox', { name: 'The history' }).fill(lines.join('\n'));
    await page.getByRole('button', { name: 'Judge it' }).click();
    return page.locator('.overall');
  },
};

/**
 * In live traffic, more lag makes more copies stale. The leader's crash then loses a write, and Majority survives it.
 * @param {import('@playwright/test').Page} page
 * @param {string} file
 */
async function film(page, file) {
  const READING_MS = 2000;
  await page.goto('./#playground?whatif=live');
  await page.locator('.mode-table[aria-busy=false]').waitFor({ state: 'attached', timeout: 60_000 });
  const slide = async (/** @type {string} */ name, /** @type {number} */ steps) => {
    for (let step = 0; step < Math.abs(steps); step += 1) {
      await page.getByRole('slider', { name, exact: true }).press(steps > 0 ? 'ArrowRight' : 'ArrowLeft', { delay: 100 });
    }
    await page.waitForTimeout(READING_MS);
  };
  await screencast(page, file, async () => {
    await page.waitForTimeout(READING_MS);
    await slide('Lag', 4);
    await page.getByRole('button', { name: 'The leader crashes' }).click();
    await page.locator('.caption h2', { hasText: 'lost' }).waitFor({ timeout: 20_000 });
    await page.waitForTimeout(2 * READING_MS);
    await page.getByRole('radio', { name: 'Majority' }).check();
    await page.locator('.caption h2', { hasText: 'No saved write is lost' }).waitFor({ timeout: 20_000 });
    await page.waitForTimeout(2 * READING_MS);
  });
}

const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const newPage = () => browser.newPage({
  baseURL: site.url, viewport: { width: 1280, height: 720 }, colorScheme: 'light', serviceWorkers: 'block',
});
for (const [name, setUp] of Object.entries(PICTURES)) {
  const page = await newPage();
  await (await setUp(page)).screenshot({ path: join(folder, `${name}.png`) });
  await page.close();
}
await film(await newPage(), join(folder, 'playground.gif'));
await browser.close();
await site.close();
