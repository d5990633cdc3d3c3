// Shortly after the first visit, the site works without a network.
import { test, expect } from '../../fixtures.mjs';
import { open } from '../../helpers.mjs';

test.use({ cold: true, serviceWorkers: 'allow' });

test('after a moment, the site and its stories open without a network', { tag: '@once' }, async ({ page, context }) => {
  await open(page);
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await context.setOffline(true);
  await page.goto('./#split-brain?at=1000');
  await page.reload();
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  await expect(page.getByRole('combobox', { name: 'Story' })).toHaveValue('split-brain');
  await expect(page.locator('[data-now-us]')).toHaveAttribute('data-now-us', '1000000');
});
