// What the browser keeps, if there are two tabs or no room, and what it has kept for an earlier version.
import { inflateRawSync } from 'node:zlib';
import { test, expect } from '../../fixtures.mjs';
import { choose, editor, openInPlayer, paste, releasedProgress, storyTitle } from '../../helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const story = (/** @type {string} */ title) => `title ${title}\nleader Oslo followers Lima\nAlice writes x = 1`;

const ownStories = (/** @type {Page} */ page) => page.locator('h2:text("Your stories") + ul').getByRole('link');

/**
 * Goes to the editor, and waits for its first text.
 * @param {Page} page
 */
async function toEditor(page) {
  await page.goto('./#write');
  await expect(editor(page)).not.toHaveJSProperty('value', '');
}

test('two tabs keep each other’s stories and drafts, and the versions of a story share its card', async ({ page, context }) => {
  const other = await context.newPage();
  for (const [turn, tab] of [page, other, page].entries()) {
    await toEditor(tab);
    await paste(tab, `${story(`Week ${(turn % 2) + 1}`)}\n# Try ${turn + 1}\npreset mysql`);
    await expect(tab.locator('.understood')).toContainText('2 copies: Oslo, Lima');
    await openInPlayer(tab);
  }
  await other.close();
  await toEditor(page);
  await paste(page, 'first draft');
  // A new tab begins with that draft, and its visitor writes over it.
  const third = await context.newPage();
  await toEditor(third);
  await expect(editor(third)).toHaveJSProperty('value', 'first draft');
  await paste(third, 'second draft');
  await expect.poll(() => third.evaluate(() => Object.values(localStorage).join())).toContain('first draft');
  await page.reload();
  await expect(editor(page)).toHaveJSProperty('value', 'first draft');
  for (const tab of [page, third]) await tab.close();

  const next = await context.newPage();
  await toEditor(next);
  await expect(editor(next)).toHaveJSProperty('value', 'second draft');
  await next.getByRole('button', { name: 'Show my text again' }).click();
  await expect(editor(next)).toHaveJSProperty('value', 'first draft');
  await choose(next, 'Stories');
  await expect(ownStories(next)).toHaveText(['Week 1', 'Week 2']);
  await next.getByText('Earlier versions: 1').click();
  await next.getByRole('link', { name: 'Version 1' }).click();
  await expect(storyTitle(next)).toHaveText('Week 1');
  const packed = /story=([\w-]+)/.exec(next.url())[1];
  expect(String(inflateRawSync(Buffer.from(packed, 'base64url')))).toMatch(/# Try 1\npreset mysql@\d+$/);
});

test('deleting one untitled story leaves the others', { tag: '@rare' }, async ({ page }) => {
  for (const name of ['Oslo', 'Lima']) {
    await toEditor(page);
    await paste(page, `leader ${name}\nAlice writes x = 1`);
    await openInPlayer(page);
  }
  await choose(page, 'Stories');
  await expect(ownStories(page)).toHaveCount(2);
  page.once('dialog', (dialog) => dialog.accept());
  await page.getByRole('button', { name: /^Delete/ }).first().click();
  await expect(ownStories(page)).toHaveCount(1);
});

test('two tabs keep each other’s progress in the lessons', { tag: '@rare' }, async ({ page, context }) => {
  const other = await context.newPage();
  await page.goto('./learn-lag.html');
  await other.goto('./learn-done.html');
  for (const tab of [page, other]) await tab.locator('[data-right]').first().click();
  await page.goto('./learn.html');
  await expect(page.getByText('Started')).toHaveCount(2);
});

test('progress from a released version still counts, also in a chapter that has got more questions', async ({ page }) => {
  const progress = releasedProgress();
  // As if the other questions of this chapter were new.
  progress.choosing.answers = { 0: progress.choosing.answers[0] };
  const keep = (/** @type {object} */ all) => page.evaluate((text) => localStorage.setItem('replicascope.learn:/some/folder/', text), JSON.stringify(all));
  await page.goto('./learn.html');
  await keep(progress);
  await page.goto('./learn-choosing.html');
  await page.locator('[data-right]').nth(1).click();
  await expect(page.locator('.verdict')).toHaveCount(2);
  await page.goto('./learn.html');
  await expect(page.locator('.mark.done')).toHaveCount(Object.keys(progress).length);

  await keep(releasedProgress());
  for (const [chapter, { answers }] of Object.entries(releasedProgress())) {
    await page.goto(`./learn-${chapter}.html`);
    await expect(page.locator('.verdict'), chapter).toHaveText(Object.keys(answers).map(() => 'Right!'));
    await expect(page.getByText('You have solved this challenge.'), chapter).toHaveCount(1);
  }
});

test('if the storage is full, the page says what is not saved, and the tab still has it', { tag: '@rare' }, async ({ page, axe }) => {
  await toEditor(page);
  await page.evaluate(() => {
    for (let length = 1 << 23; length >= 1; length /= 2) {
      try {
        localStorage.setItem('filler', (localStorage.getItem('filler') ?? '') + 'x'.repeat(length));
      } catch {
        // Half as much may fit.
      }
    }
  });
  const notSaved = page.getByText(/is not saved, because the browser’s storage is full/);
  await paste(page, story('Mine'));
  await expect(notSaved).toBeVisible();
  await page.reload();
  await expect(notSaved).toBeVisible();
  await axe();
  await openInPlayer(page);
  await expect(storyTitle(page)).toHaveText('Mine');
  await expect(page.getByRole('alert')).toContainText('Your story is not saved');
  await choose(page, 'Stories');
  await expect(ownStories(page)).toHaveText(['Mine']);

  await page.goto('./learn-lag.html');
  await page.locator('[data-right]').first().click();
  await expect(notSaved).toBeVisible();

  await page.goto('./#practice');
  await page.locator('.answers button').first().click();
  await expect(notSaved).toBeVisible();

  await page.goto('./#history');
  const history = page.getByRole('textbox', { name: 'The history' });
  await history.fill('P1: W(x)1');
  await expect(notSaved).toBeVisible();
  await page.evaluate(() => localStorage.removeItem('filler'));
  await history.fill('P1: W(x)2');
  await expect(notSaved).toHaveCount(0);
});
