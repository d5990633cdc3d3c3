// The time from a key press in "Write your own" to the new picture.
//
// Prints one line of JSON.
import { editor, openRunInEditor, turnTo } from '../e2e/helpers.mjs';
import { rank } from './figures.mjs';
import { inPage } from './measure.mjs';

/** How many keys are timed for each form. */
const KEYS = 40;

const figures = await inPage(async (page) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await turnTo(page, 'write');
  // Each key changes a value that is written, so it makes another run.
  const text = await typing(page, /writes \w+ = \d+/);
  await turnTo(page, 'double-transfer');
  await page.locator('[data-run-title="The double transfer"]').waitFor();
  await openRunInEditor(page);
  return { text, json: await typing(page, /"write": \{ ?"\w+": -?\d+/) };
});
console.log(JSON.stringify(figures));

/**
 * Types and deletes a digit after some words of the text.
 * @param {import('@playwright/test').Page} page
 * @param {RegExp} words
 */
async function typing(page, words) {
  await page.locator('.write .arrivals circle').first().waitFor();
  await editor(page).getByRole('textbox').focus();
  const text = await editor(page).evaluate((/** @type {HTMLTextAreaElement} */ field) => field.value);
  const found = words.exec(text);
  await page.keyboard.press('ControlOrMeta+Home');
  for (let at = 0; at < found.index + found[0].length; at += 1) await page.keyboard.press('ArrowRight');
  const times_ms = [];
  for (let key = 0; key < KEYS; key += 1) {
    const timing = await page.evaluateHandle(timeNextKey);
    await page.keyboard.press(key % 2 ? 'Backspace' : '7');
    times_ms.push(await timing.evaluate(({ time_ms }) => time_ms));
  }
  return { p50_ms: rank(times_ms, 50), p95_ms: rank(times_ms, 95) };
}

/** From the next key until the frame with the changed stage is painted. This function runs in the page. */
function timeNextKey() {
  const time_ms = new Promise((done, fail) => {
    addEventListener('keydown', ({ timeStamp }) => {
      setTimeout(() => fail(new Error('the key has not changed the stage')), 5000);
      new MutationObserver((_, observer) => {
        observer.disconnect();
        // A timer that is set in a frame fires when that frame has been laid out and painted.
        requestAnimationFrame(() => setTimeout(() => done(performance.now() - timeStamp)));
      }).observe(document.querySelector('.stage'), { subtree: true, childList: true, characterData: true });
    }, { once: true, capture: true });
  });
  return { time_ms };
}
