// The tab “Why”: one violation in a few steps, and all promises.
import { test, expect } from '../../fixtures.mjs';
import { drawFrames, now_us, open, openTab, playFast, scrub } from '../../helpers.mjs';

test('it tells who was told what, and each broken promise leads to its violation', { tag: '@phone' }, async ({ page, axe }) => {
  await open(page);
  await playFast(page);
  const broken_us = await now_us(page);
  const why = await openTab(page, 'Why');
  const told = why.locator('section.violation');
  await expect(told.getByRole('heading')).toHaveText('Read your writes');
  await expect(told).toContainText('You see your own writes, or newer ones.');
  await expect(told.getByRole('listitem')).toHaveText(['Alice hears “done” for $40.', 'F2 answers Alice with $100.', 'F2 gets $40, 67 ms too late.']);
  await expect(told.locator('.ordinal')).toHaveText(['1', '2', '3']);
  await expect(told).toContainText(`at ${(await page.locator('[data-now-us]').textContent()).trim()}`);
  await axe();

  for (const title of ['Linearizable', 'Read your writes']) {
    await scrub(page, 1);
    await why.locator('.promise.broken', { hasText: title }).click();
    await expect(told.getByRole('heading')).toHaveText(title);
    expect(await now_us(page)).toBe(broken_us);
    await expect(page.locator('.node.bad')).toHaveCount(1);
  }
});

test('promises are listed until one breaks, and then folded, with their meanings on request', async ({ page, axe }) => {
  await open(page);
  const why = await openTab(page, 'Why');
  await expect(why.getByRole('heading').first()).toHaveText('So far, this run breaks no promise.');
  const shown = why.locator('.promise').filter({ visible: true });
  const all = await why.locator('.promise').count();
  await expect(shown).toHaveCount(all);
  await playFast(page);
  await expect(shown).toHaveText([/Read your writes/, /Causal/, /Linearizable/]);
  await why.getByText(/^\d+ kept$/).click();
  await why.getByText(/^\d+ not tested$/).click();
  await expect(shown).toHaveCount(all);
  await why.getByText('Bounded staleness').click();
  await expect(why.getByText('No read is older than allowed.')).toBeVisible();
  await axe();
});

test('the keyboard goes from case to case, and keeps the focus at the first one', async ({ page }) => {
  await page.goto('./#quorum-overlap?at=broken&panel=why');
  const later = page.getByRole('button', { name: 'Later case' });
  await expect(later).toBeVisible();
  const first_us = await now_us(page);
  await later.press('Enter');
  expect(await now_us(page)).toBeGreaterThan(first_us);
  await page.getByRole('button', { name: 'Earlier case' }).press('Enter');
  expect(await now_us(page)).toBe(first_us);
  await expect(page.locator('.cases .at')).toBeFocused();
});

test('in the playground, nothing moves under the pointer', async ({ page }) => {
  await page.goto('./');
  const why = await openTab(page, 'Why');
  const broken = why.locator('.promise.broken').first();
  await broken.hover();
  const [words, box] = [await why.locator('.violation ol').innerText(), await broken.boundingBox()];
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  await scrubber.fill(String(Math.round(0.9 * Number(await scrubber.getAttribute('max')))));
  await drawFrames(page);
  expect([await why.locator('.violation ol').innerText(), await broken.boundingBox()]).toEqual([words, box]);
});

test('on paper, each tested promise has its verdict', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#double-transfer?at=broken&panel=why');
  await expect(page.locator('section.violation')).toBeVisible();
  await page.emulateMedia({ media: 'print' });
  await expect(page.locator('.promise.broken').filter({ visible: true }).first()).toHaveText('✗Read your writes1 of 1 read broke it');
  await expect(page.getByText(/^not tested here: .*Bounded staleness/)).toBeVisible();
});
