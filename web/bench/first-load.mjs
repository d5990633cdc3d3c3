// A first visit on a slow line: what the browser loads until a slider changes the picture, and how long that takes.
//
// Prints one line of JSON.
import { chromium } from '@playwright/test';
import { ARGUMENTS, executablePath } from '../tools/chromium.mjs';
import { serve } from '../tools/server.mjs';

/** 1.6 Mbit/s, with a round trip of 150 ms. */
const LINE = { offline: false, downloadThroughput: 200_000, uploadThroughput: 94_000, latency: 150 };
const COPIES = 5;

const site = await serve({ compresses: true });
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
const cdp = await page.context().newCDPSession(page);
await cdp.send('Network.enable');
await cdp.send('Network.emulateNetworkConditions', LINE);
/** @type {import('@playwright/test').Request[]} */
const requests = [];
page.on('request', (request) => requests.push(request));

await page.goto(site.url, { waitUntil: 'commit' });
const moves_ms = await when(() => /** @type {SVGSVGElement} */ (document.querySelector('.film'))?.getCurrentTime() > 0 && performance.now());
await page.getByRole('slider', { name: 'Copies N' }).fill(String(COPIES));
const answers_ms = await when((copies) => document.querySelectorAll('[data-stage-ready] .node').length === copies && performance.now());
// A request that has begun counts whole, with its headers.
const sizes = await Promise.all(requests.map((request) => request.sizes()));
const bytes = sizes.reduce((sum, size) => sum + size.responseHeadersSize + size.responseBodySize, 0);

await browser.close();
await site.close();
console.log(JSON.stringify({ visit: { kb: Math.round(bytes / 1000), requests: sizes.length, moves_ms, answers_ms } }));

/** @param {(copies: number) => number | false} time Runs in the page before each frame, until it gives a time. */
async function when(time) {
  return Math.round(Number(await (await page.waitForFunction(time, COPIES)).jsonValue()));
}
