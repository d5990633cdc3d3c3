// A broken promise for each kind of replication: the card, the evidence and the tried fixes. A test in
// `crates/controls` has a story for every promise.
import { test, expect } from '../../fixtures.mjs';
import { open, scrub, search, turnTo } from '../../helpers.mjs';

/**
 * The promise, the story that breaks it, the sentence on the card, a change that keeps the promise, and one that does
 * not.
 * @type {[promise: string, story: string, sentence: RegExp, keeps: string, fails: string][]}
 */
const CASES = [
  ['Causal convergent', 'the-answer-overtakes', /^Lena saw question .* wrote answer .* Taro saw #2 .* with nothing: #1 was on its way to Tokyo/, 'Write and read each key in its home region', 'Merge conflicting writes'],
  // The textbook's answer does not help here. Its time window only covers a client's own writes, and the comment is
  // from somebody else.
  ['Monotonic reads', 'vanishing-comment', /saw .* \(#\d+\)/, 'Always read from the same copy', 'Read from the leader for 6000 ms after a write'],
  ['Convergence', 'repaired-only-where-read', /A and B held address = “7 Oak Lane” \(#2\), C did not: #2 had arrived while C was down/, 'Let copies compare what they have, twice a second', 'Before a read answers, write its result to W copies'],
];

for (const [promise, story, sentence, keeps, fails] of CASES) {
  test(`${promise}: the card, its evidence and its fixes`, { tag: '@once' }, async ({ page, axe }) => {
    await open(page);
    await turnTo(page, story);
    await expect(page.locator('[data-run-title]')).not.toHaveAttribute('data-run-title', 'The double transfer');
    await scrub(page, 1);
    await page.locator('button.promise.broken', { has: page.getByText(promise, { exact: true }) }).click();

    const card = page.locator('.violation-card');
    await expect(card.locator('.time').first()).toContainText(promise);
    await expect(card.locator('p').first()).toHaveText(sentence);
    // The stage highlights the places involved.
    await expect(page.locator('.node.bad, .person.bad').first()).toBeVisible();

    await search(page);
    const row = (name) => page.locator('.fix', { has: page.getByRole('button', { name, exact: true }) });
    const more = page.getByRole('button', { name: /more that help/ });
    if (await more.isVisible()) await more.click();
    await expect(row(keeps)).toContainText(/kept in [\d,]+ of/);
    await expect(row(fails)).toContainText('Still broken in this run');
    await axe();

    // With the change, the run keeps the promise, as the row claims.
    await row(keeps).getByRole('button', { name: /Run it like this/ }).click();
    await scrub(page, 1);
    await expect(page.locator('.promise.kept', { has: page.getByText(promise, { exact: true }) })).toBeVisible();
  });
}
