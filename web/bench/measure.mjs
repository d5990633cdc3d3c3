// Opens the built page, and measures something there.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';

/**
 * What `measure` gives, once the stage stands.
 * @template T
 * @param {(page: import('@playwright/test').Page) => Promise<T>} measure
 * @returns {Promise<T>}
 */
export async function inPage(measure) {
  const site = await serve();
  const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
  // The service worker would fetch the whole site in the middle of a measurement.
  const page = await browser.newPage({ serviceWorkers: 'block' });
  await page.goto(site.url);
  await page.waitForSelector('[data-stage-ready]');
  const figures = await measure(page);
  await browser.close();
  await site.close();
  return figures;
}
