// How soon a puzzle answers a move, and a request for a hint. Each level is played by its hints.
//
// Prints one line of JSON.
import { turnTo } from '../e2e/helpers.mjs';
import { rank } from './figures.mjs';
import { inPage } from './measure.mjs';

const times = await inPage(async (page) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await turnTo(page, 'puzzle-own-write');
  await page.locator('.puzzle .hit').first().waitFor();
  return page.evaluate(playAll);
});
const move = { p50_ms: rank(times.moves_ms, 50), p95_ms: rank(times.moves_ms, 95) };
console.log(JSON.stringify({ move, hint: { first_ms: rank(times.first_ms, 100), later_ms: rank(times.later_ms, 100) } }));

/** Plays all levels. This function runs in the page, so that a hint is asked for as soon as it can be. */
async function playAll() {
  /** @param {string} selector */
  const appears = (selector) => new Promise((found) => {
    const look = () => {
      if (!document.querySelector(selector)) return;
      observer.disconnect();
      found(document.querySelector(selector));
    };
    const observer = new MutationObserver(look);
    observer.observe(document.body, { subtree: true, childList: true, attributes: true });
    look();
  });
  /** From a click until the answer is laid out. */
  const timed = async (target, answer) => {
    const start = performance.now();
    target.dispatchEvent(new MouseEvent('click', { bubbles: true }));
    (await appears(answer)).getBoundingClientRect();
    return performance.now() - start;
  };
  const hint = () => timed([...document.querySelectorAll('.actions button')].find((it) => it.textContent === 'Hint'), '.puzzle .hinted');
  const times = { moves_ms: [], first_ms: [], later_ms: [] };
  for (const level of [...document.querySelectorAll('.levels a')].map((link) => link.getAttribute('href')).reverse()) {
    location.hash = level;
    await appears(`.puzzle[data-moves="0"]:has([aria-current][href="${level}"]) .hit`);
    times.first_ms.push(await hint());
    for (let moves = 1; document.querySelector('.hinted .hit'); moves += 1) {
      await new Promise(requestAnimationFrame);
      times.moves_ms.push(await timed(document.querySelector('.hinted .hit'), `.puzzle[data-moves="${moves}"]`));
      if (!document.querySelector('.puzzle.solved')) times.later_ms.push(await hint());
    }
  }
  return times;
}
