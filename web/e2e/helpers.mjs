// Functions that several tests of the page use.
import { readFileSync } from 'node:fs';
import { deflateRawSync } from 'node:zlib';
import { expect } from '@playwright/test';

/** @typedef {import('@playwright/test').Page} Page */

/**
 * Opens a tab of the panel, and returns its content.
 * @param {Page} page
 * @param {'Settings' | 'Why' | 'Fixes' | 'How often'} name
 */
export async function openTab(page, name) {
  // Until the program has started, a button of the same name stands in for this one.
  const opener = page.getByRole('button', { name: 'More settings' }).and(page.locator('[aria-expanded]'));
  if (!(await page.locator('.inspector').count())) {
    await showControls(page, 'Sliders');
    await opener.click();
  }
  await page.getByRole('tab', { name }).click();
  const content = page.getByRole('tabpanel', { name });
  await expect(content).not.toBeEmpty();
  return content;
}

/**
 * Shows a group of the playground's controls, if they are tabs.
 * @param {Page} page
 * @param {'Mode' | 'Sliders' | 'What if'} name
 */
export async function showControls(page, name) {
  await expect(page.locator('.still, .awaits')).toHaveCount(0);
  const tab = page.locator('.sidebar-tabs').getByRole('tab', { name });
  if (await tab.isVisible()) await tab.click();
}

/**
 * Opens the player's speed and steps, unless they are in sight.
 * @param {Page} page
 */
export async function openTools(page) {
  await expect(page.locator('.to-tools, .player-tools').first()).toBeVisible();
  if (!(await page.locator('.player-tools').count())) await page.locator('.to-tools').click();
}

/**
 * A moment as the page writes it, "17 ms" or "1.020 s", in milliseconds.
 * @param {string} written
 */
export function inMs(written) {
  const [, number, unit] = /^([\d.]+) (ms|s)/.exec(written);
  return Number(number) * (unit === 's' ? 1000 : 1);
}

/**
 * Opens a story, and waits for its stage and its time line.
 * @param {Page} page
 */
export async function open(page) {
  await page.goto('./#double-transfer');
  await expect(page.locator('[data-run-title="The double transfer"] [data-stage-ready]')).toBeVisible();
  await expect(page.locator('.strip')).toBeAttached();
}

/**
 * The cursor, in microseconds of model time, once the last action is drawn. That takes up to two frames. If Yew took
 * long and has put something off, it also takes a timer that was set before.
 * @param {Page} page
 */
export async function now_us(page) {
  await page.evaluate(async () => {
    const frame = () => new Promise((done) => requestAnimationFrame(done));
    await frame();
    await frame();
    await new Promise((done) => setTimeout(done));
  });
  return Number(await page.locator('[data-now-us]').getAttribute('data-now-us'));
}

/**
 * Waits until the browser has drawn so many frames. This is only for checks that something does *not* happen: there is
 * no state to wait for, but the page has had that many turns, however slow the machine is.
 * @param {Page} page
 */
export async function drawFrames(page, count = 30) {
  await page.evaluate(async (count) => {
    for (let frame = 0; frame < count; frame += 1) await new Promise((done) => requestAnimationFrame(done));
  }, count);
}

/**
 * Waits until the whole page shows the moment at the cursor. The parts that people read are drawn later than the stage.
 * @param {Page} page
 */
export async function settled(page) {
  if (await page.locator('.play', { hasText: 'Pause' }).count()) return;
  const at_us = String(await now_us(page));
  for (const part of await page.locator('.watch [data-at-us]').all()) await expect(part).toHaveAttribute('data-at-us', at_us);
}

/**
 * Goes to a place on the scrubber, 0 to 1.
 * @param {Page} page
 * @param {number} share
 */
export async function scrub(page, share) {
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  const last = Number(await scrubber.getAttribute('max'));
  await scrubber.fill(String(Math.round(last * share)));
  await settled(page);
}

/**
 * Starts time by calling `start`, and waits until time stops by itself. Time has run if the cursor has moved.
 * @param {Page} page
 * @param {() => Promise<void>} start
 */
export async function untilItStops(page, start) {
  const before = await page.locator('[data-now-us]').getAttribute('data-now-us');
  await start();
  await expect(page.locator('[data-now-us]')).not.toHaveAttribute('data-now-us', before);
  await expect(page.locator('.play')).not.toHaveText('Pause');
}

/**
 * Plays at ten times real time until a promise is broken or the run ends. It does not wait at the sentences of a story.
 * @param {Page} page
 */
export async function playFast(page) {
  await openTools(page);
  await page.getByRole('slider', { name: 'Speed' }).fill('10');
  if (await page.locator('.to-tools').count()) await page.locator('.to-tools').click();
  const play = page.locator('.play');
  do await untilItStops(page, () => play.click());
  while ((await play.innerText()) === 'Next');
}

/**
 * Opens the tab “Fixes”, and waits for all answers.
 * @param {Page} page
 */
export async function search(page) {
  await openTab(page, 'Fixes');
  await expect(page.locator('.fixes [role=status]')).toContainText('every time', { timeout: 60_000 });
}

/**
 * Presses Tab until an element that matches `selector` and contains `words` has the focus. On the stage, it presses an arrow key.
 * @param {Page} page
 * @param {string} selector
 */
export async function tabTo(page, selector, words = '') {
  const isThere = (/** @type {string[]} */ [selector, words]) => {
    const focused = document.activeElement;
    return focused?.matches(selector) && (focused.textContent ?? '').includes(words);
  };
  for (let i = 0; i < 160; i += 1) {
    const isOnItsStage = await page.evaluate((selector) => !!document.activeElement?.closest('.stage > .scene')?.querySelector(selector), selector);
    await page.keyboard.press(isOnItsStage ? 'ArrowRight' : 'Tab');
    if (await page.evaluate(isThere, [selector, words])) return;
  }
  throw new Error(`Tab never comes to ${selector} ${words}`);
}

/**
 * The stage in words. Time must stand still, because the words follow a moment after the cursor.
 * @param {Page} page
 */
export async function stageInWords(page) {
  await expect(page.locator('.stage > .unseen').first()).toHaveAttribute('data-at-us', String(await now_us(page)));
  return page.locator('.stage > .unseen li').allTextContents();
}

/**
 * The field with the text in "Write your own".
 * @param {Page} page
 */
export const editor = (page) => page.locator('.write .text');

/**
 * Goes to "Write your own", and waits for its first text.
 * @param {Page} page
 */
export async function openEditor(page) {
  await choose(page, 'Write');
  await expect(editor(page)).not.toHaveJSProperty('value', '');
}

/**
 * The same, with the text of the run that the visitor came from.
 * @param {Page} page
 */
export async function openRunInEditor(page) {
  await openEditor(page);
  await page.getByRole('button', { name: 'Text of the last run' }).click();
}

/**
 * Drops a file on the page, as from the desktop.
 * @param {Page} page
 * @param {string} name
 * @param {string} text
 */
export async function dropFile(page, name, text) {
  const dataTransfer = await page.evaluateHandle(([name, text]) => {
    const data = new DataTransfer();
    data.items.add(new File([text], name));
    return data;
  }, [name, text]);
  await page.locator('main').dispatchEvent('drop', { dataTransfer });
}

/**
 * The whole text of the editor, which draws only the lines that are in sight.
 * @param {Page} page
 */
export const typed = (page) => editor(page).evaluate((/** @type {HTMLTextAreaElement} */ field) => field.value);

/**
 * Replaces the text of the editor, as if it were pasted.
 * @param {Page} page
 * @param {string} text
 */
export const paste = (page, text) => editor(page).evaluate((/** @type {HTMLTextAreaElement} */ field, text) => {
  field.value = text;
  field.dispatchEvent(new Event('input', { bubbles: true }));
}, text);

/**
 * Goes back from the editor to the run that the visitor came from.
 * @param {Page} page
 */
export async function leaveEditor(page) {
  await page.evaluate(() => history.back());
  await expect(page.locator('main.write')).toHaveCount(0);
}

/**
 * Goes from the editor to the player, with the editor's text.
 * @param {Page} page
 */
export async function openInPlayer(page) {
  await page.getByRole('button', { name: 'Open in the player' }).click();
  await expect(page.locator('main.write')).toHaveCount(0);
}

/**
 * The scenario that is run, from its text in the editor.
 * @param {Page} page
 */
export async function documentOf(page) {
  await openRunInEditor(page);
  const text = await typed(page);
  await leaveEditor(page);
  return JSON.parse(text);
}

/**
 * Runs another scenario, as a link to it does.
 * @param {Page} page
 * @param {{ title: string, [field: string]: unknown }} document
 */
export async function load(page, document) {
  await page.evaluate((packed) => new Promise((done) => {
    addEventListener('hashchange', () => setTimeout(done), { once: true });
    location.assign(`#?story=${packed}`);
  }), deflateRawSync(JSON.stringify(document)).toString('base64url'));
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', document.title);
}

/**
 * The fingerprints of whole runs, from the page's own core.
 * @param {Page} page
 * @param {object} document
 * @param {number[]} seeds
 */
export async function fingerprints(page, document, seeds) {
  return page.evaluate(async ({ text, seeds }) => {
    const script = globalThis.document.querySelector('script[data-js]').getAttribute('data-js');
    const core = await import(new URL(script, globalThis.document.baseURI).href);
    return Promise.all(seeds.map((seed) => core.answer('fingerprint', { run: { document: text, seed } })));
  }, { text: JSON.stringify(document), seeds });
}

/**
 * Opens the tab “Settings”, and unfolds all its groups.
 * @param {import('@playwright/test').Page} page
 */
export async function unfoldAll(page) {
  await openTab(page, 'Settings');
  await page.locator('.settings details').evaluateAll((all) => {
    for (const group of all) group.setAttribute('open', '');
  });
}

/**
 * A button or link at the top of the page. If it is in the menu, this opens the menu.
 * @param {Page} page
 * @param {string} name
 */
export async function atTheTop(page, name) {
  const ways = page.getByRole('navigation', { name: 'Site' });
  await expect(ways).toBeVisible();
  const way = ways.getByRole('button', { name, exact: true }).or(ways.getByRole('link', { name, exact: true }));
  if (!(await way.isVisible())) await ways.getByRole('button', { name: 'Menu' }).click();
  return way;
}

/**
 * Clicks a button or link at the top of the page.
 * @param {Page} page
 * @param {string} name
 */
export async function choose(page, name) {
  await (await atTheTop(page, name)).click();
}

/**
 * The title of the open story, at the top of the page.
 * @param {Page} page
 */
export const storyTitle = (page) => page.locator('.topbar .story');

/**
 * Goes to another story without leaving the page, as the link “Next story” does.
 * @param {Page} page
 * @param {string} file
 */
export async function turnTo(page, file) {
  await page.evaluate((file) => location.assign(`#${file}`), file);
}

/**
 * What the lessons of bf5733b5 have stored for a student who did all of them right: the same text in a browser and in a SCORM package.
 * @returns {Record<string, { answers: Record<string, number>, solved: string[], done: boolean, points: number }>}
 */
export const releasedProgress = () => JSON.parse(readFileSync(new URL('progress-of-bf5733b5.json', import.meta.url), 'utf8'));

/**
 * Chooses a file in Share and saves it; a picture with what is said, if it is to have words.
 * @param {Page} page
 * @param {string} name
 */
export async function save(page, name, hasWords = false) {
  const dialog = page.getByRole('dialog');
  if (!(await dialog.isVisible())) await choose(page, 'Share');
  await dialog.getByLabel('File').selectOption(name);
  await dialog.getByLabel('Add title and explanation').setChecked(hasWords);
  const saving = page.waitForEvent('download');
  await dialog.getByRole('button', { name: 'Save', exact: true }).click();
  const saved = await saving;
  await expect(dialog.getByRole('status')).toContainText('Saved.');
  return { name: saved.suggestedFilename(), content: readFileSync(await saved.path()) };
}
