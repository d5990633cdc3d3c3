// What a first visitor sees: few panels, a story that waits for its reader, and the way to the rest.
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, now_us, open } from '../../helpers.mjs';


test('a story opens with its own settings and no panel, and one button plays it', { tag: '@phone' }, async ({ page, axe }) => {
  await open(page);
  await expect(page.locator('.caption h2')).toHaveText('Alice puts $100 into her account.');
  await expect(page.locator('.transport .play')).toHaveText('Play');
  await expect(page.locator('.toolbar').getByRole('combobox', { name: 'Reads go to' })).toBeInViewport();
  await expect(page.locator('.results, .knobs')).toHaveCount(0);
  await axe();
});

test('a story stops at each new sentence until its reader goes on, and its last sentence comes', async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  const [headline, play] = [page.locator('.caption h2'), page.locator('.transport .play')];
  await expect(headline).toHaveText('All writes go to L, the leader.');
  await play.click();
  await expect(play).toHaveText('Next');
  await expect(headline).toHaveText('L crashes, and only its disk has Alice’s payment.');
  // The story waits.
  const stopped_us = await now_us(page);
  await drawFrames(page);
  expect(await now_us(page)).toBe(stopped_us);
  await expect(play).toHaveText('Next');
  await play.click();
  await expect(headline).toHaveText('F1 and F2 elect a new leader, but it does not have the payment.');
  const scrubber = page.getByRole('slider', { name: 'Moment of the run' });
  await scrubber.fill(String(await scrubber.getAttribute('max')));
  await expect(headline).toHaveText('Alice heard “done”, but her payment is lost.');
  await page.getByRole('link', { name: /^Next story: / }).click();
  await expect(headline).not.toHaveText('Alice heard “done”, but her payment is lost.');
  await expect(play).toHaveText('Play');
});

test('whoever changes a setting stays at the same read, and hears what is different now', { tag: '@phone' }, async ({ page, axe }) => {
  await page.goto('./#double-transfer?at=broken');
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  const [headline, play] = [page.locator('.caption h2'), page.locator('.transport .play')];
  await expect(headline).toHaveText('Her payment is missing.');
  await page.locator('.toolbar').getByRole('combobox', { name: 'Reads go to' }).selectOption('leader');
  await expect(headline).toBeInViewport();
  await expect(page.locator('.caption')).toHaveText('Now Alice sees 40.Before your change, it was 100.');
  await axe();
  await play.click();
  await expect(play).toHaveText('Play again');
  await expect(page.locator('.caption')).toContainText(/This run keeps “Read your writes”.* 1000 more times.*the same/);
});

test('where a promise is broken, the page says why in simple words, and shows how it goes on', { tag: '@phone' }, async ({ page }) => {
  await page.goto('./#vanishing-comment?at=broken');
  // The address follows after a while.
  await expect.poll(() => page.url()).toContain('made=');
  const address = page.url();
  await page.getByRole('button', { name: 'Other fixes' }).click();
  const card = page.locator('.violation-card');
  await expect(card).toContainText('Alice had already seen “Great photo!” in “comment”. Then F2 answered with the old value: nothing.');
  const exactly = card.getByText(/was on its way to F2/);
  await expect(exactly).toBeHidden();
  await card.getByText('Exactly what happened').click();
  await expect(exactly).toBeVisible();
  await expect(card).toBeInViewport();
  expect(page.url()).toBe(address);
  await page.locator('.transport .play').click();
  await expect(page.locator('.stage').first()).toBeInViewport({ ratio: 0.9 });
});

test('all panels open when they are asked for, and are there on the next visit', async ({ page }) => {
  await open(page);
  await page.getByRole('button', { name: 'More settings' }).click();
  await expect(page.locator('.results .promises').first()).toBeVisible();
  await page.reload();
  await expect(page.locator('.results .promises').first()).toBeVisible();
  await page.getByRole('button', { name: 'More settings' }).click();
  await expect(page.locator('.results, .knobs')).toHaveCount(0);
});

test.describe('with all panels', () => {

  // A test in `crates/controls` checks how long each sentence stays.
  test('a story can go on by itself', { tag: '@rare' }, async ({ page }) => {
    await page.goto('./#leader-crash-async');
    await page.getByRole('checkbox', { name: 'Wait at each sentence' }).uncheck();
    await page.locator('.transport .play').click();
    await expect(page.locator('.caption h2')).toHaveText('L crashes, and only its disk has Alice’s payment.');
    await expect(page.locator('.caption h2')).toHaveText('F1 and F2 elect a new leader, but it does not have the payment.');
  });

  test('a story that was played to its end has a mark', { tag: '@rare' }, async ({ page }) => {
    await open(page);
    await page.getByRole('slider', { name: 'Speed' }).fill('10');
    const play = page.locator('.transport .play');
    await play.click();
    await expect(play).toHaveText('Go on');
    await play.click();
    await expect(play).toHaveText('Play again');
    await choose(page, 'Stories');
    await expect(page.getByRole('listitem').filter({ hasText: '✓ Seen' }).getByRole('link')).toHaveText(['The double transfer']);
  });
});

test('an engineer finds many runs of people who read and write all the time', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await choose(page, 'Compare');
  await expect(page.getByRole('heading', { name: 'How often does it happen?' })).toBeVisible();
  await expect(page.getByRole('slider', { name: 'Everyone writes' })).toBeEnabled();
  for (const after of ['50 to 63 ms', '200 to 250 ms', '1 to 1.25 s']) {
    const row = page.getByRole('row', { name: `the reader’s own write, after ${after}` });
    await expect(row.getByRole('cell').first()).toContainText('%', { timeout: 20_000 });
  }
  await page.goBack();
  await expect(page.locator('[data-run-title="The double transfer"]')).toBeVisible();
  await expect(page.getByRole('heading', { name: 'How often does it happen?' })).toBeHidden();
});

test('with all settings, too, a change at a broken promise applies from the start', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#double-transfer?at=broken');
  await expect(page.locator('.lamp.lit')).toBeVisible();
  await page.getByRole('button', { name: 'More settings' }).click();
  await expect(page.getByText('Your changes apply from the start.')).toBeVisible();
  await page.locator('#reads input[value=leader]').check({ force: true });
  await expect(page.locator('.caption h2')).toHaveText('Now Alice sees 40.');
  await expect(page).toHaveURL(/#double-transfer\?set=\/reads\/policy:leader&at=/);
});
