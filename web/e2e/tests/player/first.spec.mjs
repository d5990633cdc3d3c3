// What a first visitor sees: no panel, a story that waits for its reader, and the way to the rest.
import { test, expect } from '../../fixtures.mjs';
import { choose, drawFrames, now_us, open, openTab } from '../../helpers.mjs';
import { setSpeed, withTools } from '../../player.mjs';

test('a story opens with its own settings and no panel, and one button plays it', { tag: '@phone' }, async ({ page, axe }) => {
  await open(page);
  await expect(page.locator('.caption h2')).toHaveText('Alice puts $100 into her account.');
  await expect(page.locator('.transport .play')).toHaveText('Play');
  await expect(page.locator('.toolbar').getByRole('radiogroup', { name: 'Reads go to' })).toBeInViewport();
  await expect(page.locator('.inspector')).toHaveCount(0);
  await axe();
});

test('a story stops at each new sentence until its reader goes on, and its last sentence comes', async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  const [headline, play] = [page.locator('.caption h2'), page.locator('.transport .play')];
  await expect(headline).toHaveText('All writes go to the leader.');
  await setSpeed(page, 9);
  await play.click();
  await expect(play).toHaveText('Next');
  await expect(headline).toHaveText('The leader crashes, and only its disk has Alice’s payment.');
  // The story waits.
  const stopped_us = await now_us(page);
  await drawFrames(page);
  expect(await now_us(page)).toBe(stopped_us);
  await expect(play).toHaveText('Next');
  await play.click();
  await expect(headline).toHaveText('The new leader does not have Alice’s payment.');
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
  await page.locator('.toolbar').getByRole('radio', { name: 'Leader' }).check();
  await expect(headline).toBeInViewport();
  await expect(page.locator('.caption')).toHaveText('Now Alice sees $40.Before your change, it was $100.');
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
  await openTab(page, 'Why');
  const told = page.locator('section.violation');
  await expect(told).toContainText(/Alice.*“Great photo!”.*F2/s);
  await expect(told).toBeInViewport();
  await expect.poll(() => page.url().replace('&panel=why', '')).toBe(address);
  await page.locator('.transport .play').click();
  await expect(page.locator('.stage').first()).toBeInViewport({ ratio: 0.9 });
});

// A test in `crates/app_logic` checks how long each sentence stays.
test('a story can go on by itself', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#leader-crash-async');
  await expect(page.locator('.topbar .story')).toBeVisible();
  await withTools(page, () => page.getByRole('checkbox', { name: 'Wait at each sentence' }).uncheck());
  await page.locator('.transport .play').click();
  await expect(page.locator('.caption h2')).toHaveText('The leader crashes, and only its disk has Alice’s payment.');
  await expect(page.locator('.caption h2')).toHaveText('The new leader does not have Alice’s payment.');
});

test('a story that was played to its end has a mark', { tag: '@rare' }, async ({ page }) => {
  await open(page);
  await setSpeed(page, 10);
  const play = page.locator('.transport .play');
  await play.click();
  await expect(play).toHaveText('Go on');
  await play.click();
  await expect(play).toHaveText('Play again');
  await choose(page, 'Stories');
  await expect(page.getByRole('listitem').filter({ hasText: '✓ Seen' }).getByRole('link')).toHaveText(['The double transfer']);
});

test('Back leads from Compare to the story', { tag: '@rare' }, async ({ page }) => {
  const place = page.locator('.listed [aria-current=page]');
  await open(page);
  await choose(page, 'Compare');
  await expect(place).toHaveText('Compare');
  await expect(page).not.toHaveURL(/#double-transfer/);
  await page.goBack();
  await expect(page.locator('[data-run-title="The double transfer"] [data-stage-ready]')).toBeVisible();
  await expect(place).toHaveText('Stories');
});

test('with the panel open, too, a change at a broken promise applies from the start', { tag: '@rare' }, async ({ page }) => {
  await page.goto('./#double-transfer?at=broken');
  await expect(page.locator('.lamp.lit')).toBeVisible();
  await openTab(page, 'Settings');
  await page.locator('.toolbar').getByRole('radio', { name: 'Leader' }).check();
  await expect(page.locator('.caption h2')).toHaveText('Now Alice sees $40.');
  await expect(page).toHaveURL(/#double-transfer\?set=\/reads\/policy:leader&at=/);
});
