// Records a page in real time, as a GIF. This needs Chromium and FFmpeg.
import { execFileSync } from 'node:child_process';

/** Live traffic scrolls, so each frame costs much of the picture. */
const FRAMES_PER_S = 6.25;

/** One palette for the whole film, and no dithering: what stands still then costs no bytes. */
const FILTER = 'split[a][b];[a]palettegen=max_colors=64[palette];[b][palette]paletteuse=dither=none:diff_mode=rectangle';

/**
 * Records the page for as long as `play` takes.
 * @param {import('@playwright/test').Page} page
 * @param {string} file
 * @param {() => Promise<void>} play
 */
export async function screencast(page, file, play) {
  let newest = await page.screenshot();
  const frames = [newest];
  const cdp = await page.context().newCDPSession(page);
  // Chromium sends a frame only when the page changes, so a timer takes the newest one.
  cdp.on('Page.screencastFrame', ({ data, sessionId }) => {
    newest = Buffer.from(data, 'base64');
    // The last frame may come while the page closes.
    cdp.send('Page.screencastFrameAck', { sessionId }).catch(() => {});
  });
  await cdp.send('Page.startScreencast', { format: 'png' });
  const timer = setInterval(() => frames.push(newest), 1000 / FRAMES_PER_S);
  await play().finally(() => clearInterval(timer));
  await cdp.send('Page.stopScreencast');
  const input = ['-f', 'image2pipe', '-framerate', String(FRAMES_PER_S), '-i', '-'];
  execFileSync('ffmpeg', ['-y', '-loglevel', 'error', ...input, '-filter_complex', FILTER, file], { input: Buffer.concat(frames) });
}
