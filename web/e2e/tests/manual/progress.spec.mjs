// The reader's progress across tabs and the browser's Back button. Playwright turns the back/forward cache off, so this file has a
// browser of its own.
import { test, expect } from '../../fixtures.mjs';
import { ARGUMENTS, executablePath } from '../../../tools/chromium.mjs';
import { serve } from '../../../tools/server.mjs';

// Chromium's headless shell also needs a switch for that cache.
test.use({ cold: true, launchOptions: { executablePath: executablePath(), args: [...ARGUMENTS, '--enable-bfcache'], ignoreDefaultArgs: ['--disable-back-forward-cache'] } });

test('a challenge counts if it is solved in a tab of its own, and Back shows that', async ({ page, context, complaints }) => {
  // The usual server forbids browsers to keep its pages.
  const host = await serve({ maxAge: 3600 });
  complaints.expect(/another host/);
  await page.goto(`${host.url}learn.html`);
  await page.evaluate(() => addEventListener('pageshow', ({ persisted }) => persisted && sessionStorage.setItem('restored', document.querySelector('[role=status]').textContent)));
  await page.getByRole('link', { name: 'Never back in time' }).click();
  await expect(page.getByText('Chapter 4 of 12')).toBeVisible();
  await page.waitForLoadState();
  for (const question of await page.locator('.question').all()) await question.getByRole('button').first().click();

  const challenge = page.locator('[data-challenge]');
  await challenge.scrollIntoViewIfNeeded();
  const opening = context.waitForEvent('page');
  await challenge.frameLocator('iframe').getByRole('link', { name: 'Open in Replicascope' }).click();
  const tab = await opening;
  await tab.getByRole('radio', { name: 'Sticky' }).check();
  await tab.getByRole('button', { name: 'Check my settings' }).click();
  await expect(page.getByText('You have solved this challenge.')).toBeVisible();

  // Playwright can't follow a page that comes from the cache, so the list has noted what it says.
  // The timer lets `evaluate` return before the page is left.
  await page.evaluate(() => void setTimeout(() => history.back()));
  await expect(async () => {
    expect(await page.evaluate(() => sessionStorage.getItem('restored'))).toBe('You have done 1 of 12 chapters.');
  }).toPass({ timeout: 20_000 });
  await host.close();
});
