// Records the playground as the moving picture of the README.
//
// `node animation.mjs FILE`. This needs a built site.
import { writeFile } from 'node:fs/promises';
import { chromium } from '@playwright/test';
import gifenc from 'gifenc';
import { PNG } from 'pngjs';
import { ARGUMENTS, executablePath } from './chromium.mjs';
import { serve } from './server.mjs';

const SIZE = { width: 1200, height: 720 };
/** Frames that come sooner are left out. */
const FRAME_MS = 80;
/** The palette's last place. It stands for a pixel that is the same as in the frame before. */
const SAME = 255;

const [file] = process.argv.slice(2);
if (!file) throw new Error('Where to? `node animation.mjs FILE`');

const site = await serve();
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const frames = await record(await browser.newPage({ viewport: SIZE, colorScheme: 'light' }));
await browser.close();
await site.close();
await writeFile(file, gif(frames));

/**
 * What a visitor might do in their first half minute.
 * @param {import('@playwright/test').Page} page
 */
async function visit(page) {
  const look = (ms) => page.waitForTimeout(ms);
  const drag = async (name, to) => {
    const slider = page.getByRole('slider', { name });
    for (let place = Number(await slider.inputValue()); place !== to; await look(260)) {
      place += Math.sign(to - place);
      await slider.fill(String(place));
    }
    await look(1400);
  };
  await page.locator('.lamp.lit').waitFor();
  await page.getByRole('button', { name: 'Pause' }).click();
  await look(2200);
  await drag('Lag', 3);
  await drag('Lag', 9);
  await page.getByRole('radio', { name: 'Sync', exact: true }).check();
  await look(1800);
  await page.getByRole('radio', { name: 'Leaderless' }).check();
  await drag('Copies N', 5);
  await look(800);
  await drag('Read R', 4);
  await page.locator('.play').click();
  await look(4000);
}

/**
 * The pictures that the browser shows during the visit, with their times.
 * @param {import('@playwright/test').Page} page
 */
async function record(page) {
  await page.goto(`${site.url}#playground`);
  await page.locator('button.lamp').first().waitFor();
  const cdp = await page.context().newCDPSession(page);
  /** @type {{ at_ms: number, png: string }[]} */
  const all = [];
  cdp.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    all.push({ at_ms: metadata.timestamp * 1000, png: data });
    cdp.send('Page.screencastFrameAck', { sessionId }).catch(() => {});
  });
  await cdp.send('Page.startScreencast', { format: 'png' });
  await visit(page);
  await cdp.send('Page.stopScreencast');
  const slot = (frame) => Math.floor(frame?.at_ms / FRAME_MS);
  return all.filter((frame, place) => slot(frame) !== slot(all[place + 1]));
}

/** @param {{ at_ms: number, png: string }[]} frames */
function gif(frames) {
  const pixels = ({ png }) => new Uint8Array(PNG.sync.read(Buffer.from(png, 'base64')).data);
  const samples = frames.filter((_, place) => place % Math.ceil(frames.length / 12) === 0);
  const palette = gifenc.quantize(new Uint8Array(Buffer.concat(samples.map(pixels))), SAME);
  const encoder = gifenc.GIFEncoder();
  let before = new Uint8Array();
  for (const [place, frame] of frames.entries()) {
    const colours = gifenc.applyPalette(pixels(frame), palette);
    const changed = colours.map((colour, pixel) => (colour === before[pixel] ? SAME : colour));
    before = colours;
    encoder.writeFrame(changed, SIZE.width, SIZE.height, {
      palette: place === 0 ? Array.from({ length: SAME + 1 }, (_, colour) => palette[colour] ?? [0, 0, 0]) : undefined,
      delay: (frames[place + 1]?.at_ms ?? frame.at_ms + 1000) - frame.at_ms,
      transparent: place > 0,
      transparentIndex: SAME,
      // Each frame is drawn over the one before.
      dispose: 1,
    });
  }
  encoder.finish();
  return encoder.bytes();
}
