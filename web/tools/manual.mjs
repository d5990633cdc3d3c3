// Takes the README's film, and the manual's pictures of the page. Those of the stage and the diagram come from `replicascope picture`.
//
// `node manual.mjs FOLDER`. This needs a built site.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from './chromium.mjs';
import { settled } from '../e2e/helpers.mjs';
import { screencast } from './screencast.mjs';
import { serve } from './server.mjs';

const [folder] = process.argv.slice(2);
if (!folder) throw new Error('Where to? `node manual.mjs FOLDER`');

/** @param {string} name */
const manual = (name) => readFile(new URL(`../../docs/${name}.md`, import.meta.url), 'utf8');

/**
 * Each sets up its page, and returns what the picture shows.
 * @type {Record<string, (page: import('@playwright/test').Page) => Promise<import('@playwright/test').Locator | import('@playwright/test').Page>>}
 */
const PICTURES = {
  async playground(page) {
    await page.goto('./#playground');
    await page.locator('button.promise-card.lit').waitFor();
    await page.getByRole('radio', { name: 'Leaderless' }).check();
    await page.locator('.play', { hasText: 'Live traffic' }).waitFor();
    await page.getByRole('slider', { name: 'Copies N' }).fill('5');
    await page.getByRole('slider', { name: 'Write W' }).fill('3');
    await page.getByRole('slider', { name: 'Read R' }).fill('3');
    await page.locator('.mode-table label > span').nth(11).waitFor({ state: 'attached' });
    await settled(page);
    return page;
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
  await page.locator('.mode-table label > span').nth(11).waitFor({ state: 'attached' });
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
    await page.locator('.stage text', { hasText: 'lost' }).first().waitFor({ timeout: 20_000 });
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
