// The learning path, which is made from `docs/learn/`.
import { test, expect } from '../../fixtures.mjs';
import { tabTo } from '../../helpers.mjs';

/** @typedef {import('@playwright/test').Page} Page */

/**
 * The figures of a chapter, from the first to the last. Each is loaded when the reader comes near. This waits for all
 * of them.
 * @param {Page} page
 */
async function figures(page) {
  const loaded = [];
  for (const place of await page.locator('.live').all()) {
    await place.scrollIntoViewIfNeeded();
    const figure = place.frameLocator('iframe');
    await expect(figure.getByRole('button', { name: (await place.getAttribute('data-puzzle')) === null ? 'Play' : 'Hint' })).toBeVisible();
    loaded.push(figure);
  }
  return loaded;
}

test('a chapter is done when its questions are answered and its challenge solved, and stays done', async ({ page, axe }) => {
  await page.goto('./learn.html');
  await expect(page.getByText('You have done 0 of 12 chapters.')).toBeVisible();
  await axe();
  await page.getByRole('link', { name: 'A copy is late' }).click();
  await expect(page.getByText('Chapter 3 of 12')).toBeVisible();
  // An answer only counts after the page's script has run.
  await page.waitForLoadState();

  // Answer the question, by keyboard.
  await page.locator('.live').first().scrollIntoViewIfNeeded();
  await page.locator('.live').first().frameLocator('iframe').getByRole('button', { name: 'Play' }).focus();
  const question = page.getByRole('group', { name: /What can she see\?$/ });
  await expect(question.getByRole('status')).toBeEmpty();
  const outcome = page.locator('.question + p').first();
  await page.mouse.move(0, 0);
  await expect(outcome).toHaveCSS('filter', /blur/);
  await tabTo(page, 'button', 'Always $40');
  await page.keyboard.press('Enter');
  await expect(question.getByRole('status')).toContainText('Not quite. The right answer is “$40 or $100”.');
  await expect(question.getByRole('status')).toContainText('A follower that does not have the payment yet answers $100.');
  await expect(question.getByRole('button', { name: 'Always $40' })).toBeFocused();
  await expect(outcome).toHaveCSS('filter', 'none');
  // There is no second try.
  await question.getByRole('button', { name: '$40 or $100' }).dispatchEvent('click');
  await expect(question.getByRole('status')).toContainText('Not quite');
  await axe();

  // Play the figure of the question.
  const [, run, race, , , , , challenge] = await figures(page);
  // The paragraph says what to try, so the figure offers no other fix.
  await expect(race.getByRole('heading', { name: 'Alice sees her old balance.' })).toBeVisible();
  await expect(race.getByRole('button', { name: /^Try: / })).toHaveCount(0);
  const lag = race.getByRole('slider', { name: 'Replication lag' });
  for (const ms of [320, 300, 250, 200]) {
    await lag.press('ArrowLeft');
    await expect(lag).toHaveAttribute('aria-valuetext', new RegExp(`^${ms}`));
  }
  await expect(race.getByRole('heading', { name: 'The write has won the race.' })).toBeVisible();
  await page.locator('.live').nth(1).scrollIntoViewIfNeeded();
  await run.getByRole('button', { name: 'Play' }).click();
  await expect(run.getByRole('heading', { name: 'Alice sees her old balance.' })).toBeVisible();

  await page.getByRole('button', { name: 'A check for fraud' }).click();

  // Solve the challenge, after a wrong try.
  const solved = page.getByText('You have solved this challenge.');
  const check = challenge.getByRole('button', { name: 'Check my settings' });
  await check.click();
  await expect(challenge.getByText(/^Not yet/)).toBeVisible();
  await expect(solved).toBeHidden();
  await expect(challenge.getByRole('option')).toHaveCount(3);
  await challenge.getByRole('combobox', { name: 'Reads go to' }).selectOption('leader');
  await check.click();
  await expect(solved).toBeVisible();

  await page.reload();
  await expect(solved).toBeVisible();
  await expect(question.getByRole('status')).toContainText('Not quite');
  await expect(question.getByRole('button', { name: 'Always $40' })).toHaveAttribute('aria-pressed', 'true');
  await figures(page);
  await page.getByRole('link', { name: 'Next chapter: Never back in time' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Never back in time');
  await figures(page);
  await page.getByRole('link', { name: 'Learn', exact: true }).click();
  await expect(page.getByRole('listitem').filter({ hasText: 'A copy is late' })).toContainText('✓ Done');
  await expect(page.getByText('You have done 1 of 12 chapters.')).toBeVisible();
  await page.getByRole('button', { name: 'Forget my progress' }).click();
  await expect(page.getByText('You have done 1 of 12 chapters.')).toBeVisible();
  await page.getByRole('button', { name: 'Really forget it? Press again' }).click();
  await expect(page.getByText('You have done 0 of 12 chapters.')).toBeVisible();
  await page.reload();
  await expect(page.getByText('You have done 0 of 12 chapters.')).toBeVisible();
});

test('every chapter leads to the next, and its figures can be played', { tag: ['@rare', '@phone'] }, async ({ page, axe }) => {
  test.slow();
  await page.goto('./learn-why-copies.html');
  for (let chapter = 1; chapter <= 12; chapter += 1) {
    await expect(page.getByText(`Chapter ${chapter} of 12`)).toBeVisible();
    const tooWide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    expect(tooWide, 'nothing is wider than the page').toBe(0);
    expect(await page.locator('.live, .bars').count(), 'runs and a challenge').toBeGreaterThan(4);
    await figures(page);
    await axe();
    const next = page.getByRole('link', { name: 'Next chapter' });
    if (chapter < 12) await next.click();
    else await expect(next).toHaveCount(0);
  }
});

test('a figure is loaded when the reader comes near, and a chapter leads to Practice', async ({ page }) => {
  await page.goto('./learn-healing.html');
  await expect(page.locator('.live')).toHaveCount(6);
  const written = page.locator('.live').nth(4);
  await expect(written.locator('iframe')).toHaveCount(0);
  await written.scrollIntoViewIfNeeded();
  await expect(written.frameLocator('iframe').getByText('B has forgotten the new code.').first()).toBeVisible();
  await page.getByRole('link', { name: 'Practice for this chapter' }).click();
  await expect(page).toHaveURL(/#practice\?.*chapter=healing/);
  await expect(page.getByRole('group', { name: 'Choices' })).toBeVisible();
});

test('a term is explained beside its word, in the language of the page', { tag: ['@desk', '@phone', '@firefox'] }, async ({ page }) => {
  await page.goto('./learn-why-copies.html');
  const [word, card] = [page.locator('[data-term="replicationlag"]').first(), page.getByRole('dialog')];
  await word.press('Enter');
  await expect(card).toBeFocused();
  await expect(card).toHaveAccessibleName('replication lag');
  await expect(card).toBeInViewport({ ratio: 0.99 });
  await page.keyboard.press('Escape');
  await expect(card).toHaveCount(0);
  await expect(word).toBeFocused();

  await page.goto('./learn-why-copies.zh.html');
  await word.click();
  await expect(card).toHaveAccessibleName(/^复制.*\(replication lag\)$/);
  await expect(card).toHaveAccessibleDescription(/。/);
  await page.locator('.where').click();
  await expect(card).toHaveCount(0);
});

test('on paper, a figure that is not loaded is a picture', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./learn-lag.html');
  const picture = page.locator('[data-challenge] img');
  await expect(picture).toHaveJSProperty('naturalWidth', 0);
  await page.pdf();
  await expect(picture).toHaveJSProperty('naturalWidth', 440);
  await expect(picture).toBeHidden();
});

test.describe('a reader who does not save data', () => {
  test.use({ cold: true });

  test('prints each figure of a lesson without scrolling', { tag: '@rare' }, async ({ page }) => {
    await page.goto('./learn-failover.html');
    await page.emulateMedia({ media: 'print' });
    await expect(page.locator('.live iframe')).toHaveCount(8);
    for (const frame of await page.locator('.live iframe').all()) {
      await expect(frame.contentFrame().locator('.scene:visible').first()).toContainText('Alice');
    }
  });
});

test('the text does not move when a figure loads', { tag: ['@rare', '@desk', '@phone'] }, async ({ page }) => {
  await page.goto('./learn-lag.html');
  const heights = () => page.locator('.live').evaluateAll((places) => places.map((place) => place.getBoundingClientRect().height));
  const before = await heights();
  await expect(page.locator('.live').last().locator('iframe')).toHaveCount(0);
  const loaded = await figures(page);
  await expect(loaded[7].getByRole('button', { name: 'Check my settings' })).toBeVisible();
  for (const [at, figure] of loaded.entries()) {
    const place = page.locator('.live').nth(at);
    await place.scrollIntoViewIfNeeded();
    const [frame, inside] = [place.locator('iframe'), figure.locator('.app')];
    await expect.poll(async () => Math.abs((await frame.boundingBox()).height - (await inside.boundingBox()).height)).toBeLessThan(2);
  }
  expect(await heights()).toEqual(before);
});

test('the Tab key stops at a figure that is not loaded yet, and goes on inside it', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./learn-choosing.html');
  await page.getByRole('link', { name: 'The playground' }).focus();
  await expect(page.locator('.live').last().locator('iframe')).toBeFocused();
});

for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
  test(`a value in the text has its colour on the stage, and can be read in the ${colorScheme} theme`, { tag: colorScheme === 'dark' ? [] : '@rare' }, async ({ page, axe }) => {
    await page.emulateMedia({ colorScheme });
    await page.goto('./learn-many-leaders.html');
    await page.locator('.live').first().scrollIntoViewIfNeeded();
    const figure = page.locator('.live').first().frameLocator('iframe');
    for (const [value, write] of [['Blue', 'v1'], ['Red', 'v2']]) {
      const word = page.locator('.value', { hasText: value }).first();
      const colour = await word.evaluate((element) => getComputedStyle(element).backgroundColor);
      const shapes = figure.locator(`.stage .${write}, .stage .${write} *`);
      await expect.poll(() => shapes.evaluateAll((all) => all.map((shape) => getComputedStyle(shape).fill))).toContain(colour);
    }
    await axe();
  });
}
