// Puzzles: each level by its shortest solution, and what helps on the way.
import { execFileSync } from 'node:child_process';
import { test, expect } from '../../fixtures.mjs';
import { NATIVE } from '../../programs.mjs';

/** @typedef {import('@playwright/test').Page} Page */

const [WRITE, READ] = ['Alice: Write $40', 'Alice: Read'];
const to = (what, from, receiver) => new RegExp(`^Deliver: ${what}.*, from ${from} to ${receiver}$`);
const stored = (copy) => [to('Write', 'Alice', copy), to('Ack', copy, 'Alice')];
const asked = (who, copy) => [to('Read', who, copy), to('Answer', copy, who)];
const elected = (copy, voter) => [`Elect ${copy}`, to('Request for a vote', copy, voter), to('Vote', voter, copy)];

/** A shortest solution of each level, in their order. `null` if it can't be done. */
const SOLUTIONS = {
  'own-write': [WRITE, 'Alice: Read from Follower'],
  'back-in-time': [WRITE, 'Bob: Read from Leader', 'Bob: Read from Follower'],
  'one-waits': [WRITE, to('Write', 'L', 'F1'), to('Ack', 'F1', 'L'), 'Alice: Read from F2'],
  'all-wait': null,
  'lost-write': [WRITE, 'Crash L', ...elected('F1', 'F2')],
  majority: null,
  'no-overlap': [WRITE, ...stored('A'), ...stored('B'), READ, ...asked('Alice', 'C')],
  overlap: null,
  'old-leader': [...elected('F1', 'F2'), WRITE, ...['A new leader', 'Write'].flatMap((what) => [to(what, 'F1', 'F2'), to('Ack', 'F2', 'F1')]), 'Bob: Read'],
  'answer-first': [
    'Alice: Write Tea?', to('Write', 'Alice', 'L'), to('“Done”', 'L', 'Alice'), 'Alice: Write Yes', to('Write', 'Alice', 'L'), to('Write 2', 'L', 'F1'),
    'Bob: Read', ...asked('Bob', 'F1'), ...asked('Bob', 'F1'),
  ],
  'one-log': null,
  'quorum-back': [WRITE, to('Write', 'Alice', 'A'), 'Bob: Read', ...asked('Bob', 'A'), ...asked('Bob', 'B'), 'Bob: Read', ...asked('Bob', 'B'), ...asked('Bob', 'C')],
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
    for (const [place, [level, moves]] of Object.entries(SOLUTIONS).entries()) {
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
      if (!moves) await press(button(page, 'It can’t be done'));
      await expect(headline(page)).toContainText(moves ? `Solved in ${moves.length} moves. Nothing is shorter.` : 'Right: it can’t be done.');
    }
    await page.reload();
    await expect(levels.getByRole('link', { name: /solved with a star$/ })).toHaveCount(12);
  });
}

test('a level is played by touch or mouse, with a wrong turn, and its solution is an ordinary run', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page, axe, hasTouch }) => {
  const press = (name) => (hasTouch ? button(page, name).tap() : button(page, name).click());
  await page.goto('./#puzzle-one-waits');
  const line = page.locator('.puzzle .caption p').first();
  await press(WRITE);
  await axe();
  await press('It can’t be done');
  await expect(line).toHaveText('It can be done, in 4 moves. Keep trying.');
  await press(to('Write', 'L', 'F1'));
  await press(to('Write', 'L', 'F2'));
  await press('Hint');
  await expect(page.locator('.actions .hinted')).toHaveText('Undo');
  await press('Undo');
  await press('Hint');
  await expect(page.locator('.piece.hinted .hit')).toHaveAccessibleName(to('Ack', 'F1', 'L'));
  await press(to('Ack', 'F1', 'L'));
  await press('Alice: Read from F2');
  await expect(headline(page)).toHaveText('Solved in 4 moves. Nothing is shorter.');
  await expect(page.locator('.stage .screen.harmed')).toBeVisible();
  await axe();
  expect(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
  await page.getByRole('link', { name: 'Watch this run' }).click();
  await expect(page.locator('.watch .stage .screen.harmed')).toBeVisible();
});

test('a link changes a level, and one that the search refuses says why', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#puzzle-overlap?set=/protocol/r:1');
  await button(page, WRITE).click();
  await button(page, 'It can’t be done').click();
  await expect(page.locator('.puzzle .caption')).toContainText('It can be done, in 8 moves.');
  await page.goto('./#puzzle-overlap?set=/puzzle/break:convergence');
  await expect(page.getByRole('alert')).toContainText(/convergence .* allowed: read_your_writes/);
});

test('a puzzle in a lesson tells the page around it when it is solved', async ({ page }) => {
  await page.goto('./learn-lag.html');
  const place = page.locator('.live[data-puzzle]');
  await place.scrollIntoViewIfNeeded();
  const result = place.evaluate((it) => new Promise((heard) => it.addEventListener('replica-result', (/** @type {any} */ event) => heard(event.detail))));
  for (const name of SOLUTIONS['own-write']) await place.frameLocator('iframe').getByRole('button', { name }).click();
  expect(await result).toMatchObject({ reached: true, moves: 2 });
});
