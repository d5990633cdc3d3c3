// Puzzles: each level by its shortest solution, and what helps on the way.
import { execFileSync } from 'node:child_process';
import { test, expect } from '../../fixtures.mjs';
import { NATIVE } from '../../../tools/programs.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const [WRITE, READ] = [/^Alice: Write \$40 to /, /^Alice: Read from /];
const to = (what, from, receiver) => `Deliver “${what}” from ${from} to ${receiver}`;
const stored = (copy, from = 'Alice') => [to('write $40', from, copy), to('I have $40', copy, from)];
const asked = (who, copy, value) => [to('read', who, copy), to(`it is ${value}`, copy, who)];
const elected = (copy, voter) => [`Elect ${copy}`, to('vote for me', copy, voter), to('my vote', voter, copy)];

/** A shortest solution of each level, in their order. If it can't be done, the right reason. */
const SOLUTIONS = {
  'own-write': [WRITE, 'Alice: Read from Follower'],
  'back-in-time': [WRITE, 'Bob: Read from Leader', 'Bob: Read from Follower'],
  'one-waits': [WRITE, ...stored('F1', 'L'), 'Alice: Read from F2'],
  'all-wait': /then every copy has/,
  'lost-write': [WRITE, 'Crash L', ...elected('F1', 'F2')],
  majority: /can’t get two votes/,
  'no-overlap': [WRITE, ...stored('A'), ...stored('B'), READ, ...asked('Alice', 'C', '$100')],
  overlap: /must have the write/,
  'old-leader': [...elected('F1', 'F2'), WRITE, to('I lead', 'F1', 'F2'), to('I follow you', 'F2', 'F1'), ...stored('F2', 'F1'), 'Bob: Read from L'],
  'answer-first': [
    'Alice: Write Tea? to L', to('write Tea?', 'Alice', 'L'), to('saved', 'L', 'Alice'), 'Alice: Write Yes to L', to('write Yes', 'Alice', 'L'), to('write Yes', 'L', 'F1'),
    'Bob: Read from F1', to('read question', 'Bob', 'F1'), to('no question', 'F1', 'Bob'), to('read answer', 'Bob', 'F1'), to('answer: Yes', 'F1', 'Bob'),
  ],
  'one-log': /an earlier one is missing/,
  'quorum-back': [
    WRITE, to('write $40', 'Alice', 'A'), 'Bob: Read from A, B and C', ...asked('Bob', 'A', '$40'), ...asked('Bob', 'B', '$100'),
    'Bob: Read from A, B and C', ...asked('Bob', 'B', '$100'), ...asked('Bob', 'C', '$100'),
  ],
};

/** @type {(page: Page, name: string | RegExp) => import('@playwright/test').Locator} */
const button = (page, name) => page.getByRole('button', { name, exact: true }).first();
/** @param {Page} page */
const headline = (page) => page.locator('.puzzle h2');

/**
 * Presses Tab until a button has the focus, and then Enter.
 * @param {import('@playwright/test').Locator} target
 */
async function byKeyboard(target) {
  await expect(target).toBeVisible();
  for (let tabs = 0; !(await target.evaluate((it) => it === document.activeElement)); tabs += 1) {
    expect(tabs).toBeLessThan(60);
    const isBehind = await target.evaluate((it) => it.compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING);
    await target.page().keyboard.press(isBehind ? 'Shift+Tab' : 'Tab');
  }
  await target.page().keyboard.press('Enter');
}

/** @type {[string, (target: import('@playwright/test').Locator) => Promise<void>][]} */
const WAYS = [['mouse', (target) => target.click()], ['keyboard', byKeyboard]];

for (const [way, press] of WAYS) {
  test(`each level is solved by its shortest solution, by ${way}`, { tag: '@rare' }, async ({ page }) => {
    await page.goto('./#puzzle-own-write');
    const levels = page.getByRole('navigation', { name: 'Levels' });
    await expect(levels.getByRole('link')).toHaveCount(Object.keys(SOLUTIONS).length);
    for (const [place, [level, solution]] of Object.entries(SOLUTIONS).entries()) {
      const moves = Array.isArray(solution) ? solution : null;
      if (place > 0) await press(page.getByRole('link', { name: 'Next level' }));
      await expect(levels.getByRole('link', { name: `Level ${place + 1}`, exact: true })).toHaveAttribute('aria-current', 'page');
      await expect(page.locator('.puzzle:not(.solved)')).toHaveAttribute('data-moves', '0');
      await expect(button(page, 'It can’t be done')).toHaveCount(0);
      const checked = execFileSync(NATIVE, ['check', `puzzle-${level}`], { encoding: 'utf8' });
      expect(checked).toContain(moves ? `The best solution has ${moves.length} moves` : 'The search tried all');
      for (const [made, move] of (moves ?? [/^Alice: Write/]).entries()) {
        await press(button(page, move));
        await expect(page.locator('.puzzle')).toHaveAttribute('data-moves', `${made + 1}`);
      }
      for (const name of Array.isArray(solution) ? [] : ['It can’t be done', solution]) await press(button(page, name));
      await expect(headline(page)).toContainText(moves ? `Solved in ${moves.length} moves. Nothing is shorter.` : 'Right: it can’t be done.');
    }
    await expect(page.getByRole('link', { name: 'To the lessons' })).toHaveAttribute('href', 'learn.html');
    await page.reload();
    await expect(levels.getByRole('link', { name: /solved with a star$/ })).toHaveCount(12);
  });
}

test('a level is played by touch or mouse, with a wrong turn and a reload, and its solution is an ordinary run', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, axe, hasTouch }) => {
  const press = (name) => (hasTouch ? button(page, name).tap() : button(page, name).click());
  await page.goto('./#puzzle-one-waits');
  const line = page.locator('.puzzle .move-note');
  await press(WRITE);
  await expect(line).toHaveText('Alice sends $40 to L, and waits for “saved”.');
  await axe();
  await press('It can’t be done');
  await expect(page.getByRole('group', { name: 'Why can’t it be done?' }).getByRole('button')).toHaveCount(3);
  const top = async (part) => (await page.locator(`.puzzle ${part}`).boundingBox()).y;
  await expect.poll(async () => (await top('.stage')) + (await page.locator('.puzzle .scene').boundingBox()).height - (await top('.reasons'))).toBeLessThan(2);
  await axe();
  await press(/the majority decides/);
  await expect(line).toHaveText('A read asks only one copy. Nobody counts votes. It can be done, in 4 moves. Keep trying.');
  await press(to('write $40', 'L', 'F1'));
  await press(to('write $40', 'L', 'F2'));
  await page.reload();
  await expect(page.locator('.puzzle')).toHaveAttribute('data-moves', '3');
  await press('Hint');
  await expect(page.locator('.actions .hinted')).toHaveText('Undo');
  await press('Undo');
  await press('Hint');
  await expect(page.locator('.piece.hinted .hit')).toHaveAccessibleName(to('I have $40', 'F1', 'L'));
  await press(to('I have $40', 'F1', 'L'));
  await press('Alice: Read from F2');
  await expect(headline(page)).toHaveText('Solved in 4 moves. Nothing is shorter.');
  await expect(page.locator('.stage .screen.harmed')).toBeVisible();
  await axe();
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
  await page.getByRole('link', { name: 'Watch this run' }).click();
  await expect(page.locator('.watch .stage .screen.harmed')).toBeVisible();
});

test('a level that can’t be done stays solved after Share and a reload', async ({ page }) => {
  await page.goto('./#puzzle-overlap');
  for (const name of [WRITE, 'It can’t be done', SOLUTIONS.overlap]) await button(page, name).click();
  await expect(headline(page)).toContainText('Right: it can’t be done.');
  for (const name of ['Share', 'Close']) await button(page, name).click();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await expect(page.getByRole('link', { name: 'Next level' })).toBeVisible();
  await page.reload();
  await expect(page.getByRole('link', { name: 'Next level' })).toBeVisible();
});

test('a link changes a level, and one that the search refuses says why', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#puzzle-overlap?set=/protocol/r:1');
  await button(page, WRITE).click();
  await button(page, 'It can’t be done').click();
  await button(page, /must have the write/).click();
  await expect(page.locator('.puzzle .move-note')).toContainText('It can be done, in 8 moves.');
  await page.goto('./#puzzle-overlap?set=/puzzle/break:convergence');
  await expect(page.getByRole('alert')).toContainText(/convergence .* allowed: read_your_writes/);
});

test('a level announces its new rules, starts again if its moves are damaged, and fits a phone on its side', async ({ page }) => {
  await page.setViewportSize({ width: 844, height: 390 });
  await page.goto('./#puzzle-one-log?moves=p0,m999');
  await expect(page.getByRole('alert')).toContainText('The moves in this link don’t fit the puzzle, so it starts again.');
  await expect(page).toHaveURL(/#puzzle-one-log$/);
  await expect(page.locator('.puzzle .new')).toHaveText(['People’s messages arrive by themselves.', 'With Cut, you may lose one message.']);
  await button(page, 'Close').click();
  for (const part of ['h2', '.stage', '.actions']) await expect(page.locator(`.puzzle ${part}`)).toBeInViewport({ ratio: 0.99 });
});

test('a puzzle in a lesson keeps its moves, and tells the page around it when it is solved', async ({ page }) => {
  await page.goto('./learn-lag.html');
  const place = page.locator('.live[data-puzzle]');
  await place.scrollIntoViewIfNeeded();
  const [first, second] = SOLUTIONS['own-write'].map((name) => place.frameLocator('iframe').getByRole('button', { name }));
  await first.click();
  await expect.poll(() => page.evaluate(() => history.state?.moves)).toBeTruthy();
  await page.reload();
  await place.scrollIntoViewIfNeeded();
  const result = place.evaluate((it) => new Promise((heard) => it.addEventListener('replica-result', (/** @type {any} */ event) => heard(event.detail))));
  await second.click();
  expect(await result).toMatchObject({ reached: true, moves: 2 });
});
