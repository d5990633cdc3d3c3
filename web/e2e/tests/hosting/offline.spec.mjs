// Shortly after the first visit, the site works without a network.
import { test, expect } from '../../fixtures.mjs';
import { open, storyTitle } from '../../helpers.mjs';

test.use({ cold: true, serviceWorkers: 'allow' });

test('after a moment, the site and its stories open without a network', async ({ page, context }) => {
  await open(page);
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await context.setOffline(true);
  await page.goto('./#split-brain?at=1000');
  await page.reload();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  await expect(storyTitle(page)).toHaveText('Split brain');
  await expect(page.locator('[data-now-us]')).toHaveAttribute('data-now-us', '1000000');

  await page.goto('./stories.html?q=tombstone');
  await expect(page.locator('[data-picture=deleted-and-back] svg')).toBeVisible();
});
