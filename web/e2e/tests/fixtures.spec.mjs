// The fixtures themselves: they notice every kind of complaint, and make the test fail.
import { test, expect } from '../fixtures.mjs';
import { BLANK } from '../../tools/server.mjs';

test.describe('the fixtures', () => {
  test.beforeEach(({ page }) => page.goto('./'));

  test('hear an error on the console', { tag: '@rare' }, async ({ page, complaints }) => {
    complaints.expect(/^console: a complaint$/);
    await page.evaluate(() => console.error('a complaint'));
  });

  test('hear an error that nobody caught', { tag: '@rare' }, async ({ page, complaints }) => {
    complaints.expect(/^error: a complaint$/);
    await page.evaluate(() => { setTimeout(() => { throw new Error('a complaint'); }); });
  });

  test('hear of a file that is not there', { tag: '@rare' }, async ({ page, complaints }) => {
    complaints.expect(/^failed: .*missing\.txt 404$/);
    complaints.expect(/^console: .*404/);
    await page.evaluate(() => fetch('./missing.txt').then(() => undefined));
  });

  test('hear of another host, and of a breach of the policy', { tag: '@rare' }, async ({ page, complaints }) => {
    complaints.expect(/^another host: https:\/\/elsewhere\.test\/pixel\.png$/);
    complaints.expect(/^policy: img-src blocked https:\/\/elsewhere\.test\/pixel\.png$/);
    complaints.expect(/^console: .*Content Security Policy/);
    complaints.expect(/^failed: .*pixel\.png/);
    await page.evaluate(() => new Promise((/** @type {(value: void) => void} */ resolve) => {
      const picture = new Image();
      picture.onload = picture.onerror = () => resolve();
      picture.src = 'https://elsewhere.test/pixel.png';
    }));
  });

  test('fail a test for a complaint', async ({ page }) => {
    test.fail();
    await page.evaluate(() => console.error('a complaint'));
  });

  test('fail a test whose expected complaint does not come', { tag: '@rare' }, async ({ complaints }) => {
    test.fail();
    complaints.expect(/never heard/);
  });

  test('fail a test for what axe finds', { tag: '@rare' }, async ({ page, axe }) => {
    test.fail();
    await page.evaluate(() => document.body.append(new Image()));
    await axe();
  });
});

test.describe('a tab that is used again', () => {
  test.describe.configure({ mode: 'serial' });
  test.beforeEach(({ page }) => page.goto(BLANK));
  let used;

  test('keeps things during one test', { tag: '@rare' }, async ({ page }) => {
    used = page;
    await page.evaluate(() => {
      for (const storage of [localStorage, sessionStorage]) storage.setItem('left', 'behind');
      for (const step of [1, 2, 3]) history.pushState(step, '');
    });
  });

  test('has none of them in the next', { tag: '@rare' }, async ({ page }) => {
    expect(page === used, 'the same tab').toBe(true);
    expect(await page.evaluate(() => [localStorage.getItem('left'), sessionStorage.getItem('left'), history.length <= 2])).toEqual([null, null, true]);
    await page.addInitScript(() => { globalThis.isChanged = true; });
  });

  test('is not used again after a change that would last', { tag: '@rare' }, async ({ page }) => {
    expect(await page.evaluate(() => globalThis.isChanged)).toBeUndefined();
  });
});
