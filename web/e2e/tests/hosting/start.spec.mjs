// The page starts from a folder of a static host, under its policy, or says plainly why it can't.
import { test, expect } from '../../fixtures.mjs';

test.use({ cold: true });

test('mounts under the policy, from a folder', { tag: '@firefox' }, async ({ page, axe }) => {
  const response = await page.goto('./');

  expect(response.headers()['content-security-policy']).toContain("script-src 'self' 'wasm-unsafe-eval'");
  expect(new URL(page.url()).pathname).toBe('/some/folder/');
  await expect(page.locator('#app .still')).toHaveCount(0);
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await expect(page.getByRole('alert')).toHaveCount(0);
  await axe();
});

test('is no wider than the screen', { tag: '@phone' }, async ({ page }) => {
  await page.goto('./');
  await expect(page.locator('#app .still')).toHaveCount(0);

  const overflow_px = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  expect(overflow_px).toBe(0);
});

test('hears a key as soon as the stage is there', async ({ page }) => {
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      if (!document.querySelector('[data-stage-ready]')) return;
      observer.disconnect();
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: '?', bubbles: true }));
    });
    observer.observe(document, { childList: true, subtree: true, attributes: true });
  });
  await page.goto('./');

  await expect(page.getByRole('dialog', { name: 'Help' })).toBeVisible();
});

test('shows the still while the code is on its way', { tag: ['@rare', '@firefox'] }, async ({ page, axe }) => {
  let deliver;
  const delivery = new Promise((resolve) => { deliver = resolve; });
  await page.route('**/*.wasm', async (route) => {
    await delivery;
    await route.continue();
  });
  await page.goto('./', { waitUntil: 'commit' });

  await expect(page.getByRole('img', { name: 'Alice, a leader, and the two followers' }).filter({ visible: true })).toHaveCount(1);
  await expect(page.getByRole('alert')).toHaveCount(0);
  await axe();

  deliver();
  await expect(page.locator('#app .still')).toHaveCount(0);
});

test('shows a story’s title and poster until its last part has come', async ({ page }) => {
  let deliver;
  const delivery = new Promise((resolve) => { deliver = resolve; });
  await page.route('**/split_common.wasm', (route) => delivery.then(() => route.continue()));
  await page.goto('./#split-brain', { waitUntil: 'commit' });
  await expect(page.locator('.awaits')).toBeAttached();
  await expect(page.locator('.poster h2')).toHaveText('Split brain');
  await expect(page.locator('.poster img[src$="split-brain.svg"]')).toBeInViewport();
  await expect(page.getByRole('progressbar')).toBeInViewport();
  deliver();
  await expect(page.locator('.poster')).toHaveCount(0);
});

test('if a later part does not load, “Try again” opens the same address', async ({ page, complaints }) => {
  complaints.expect(/^failed: .*ERR_FAILED/);
  complaints.expect(/^console: /);
  await page.route('**/split_tools.wasm', (route) => route.abort(), { times: 1 });
  await page.goto('./#split-brain?at=broken&panel=why');
  await expect(page.getByRole('alert')).toContainText('A part of the page did not load');

  await page.getByRole('button', { name: 'Try again' }).click();
  await expect(page.locator('[data-run-title="Split brain"]').getByRole('tabpanel', { name: 'Why' })).not.toBeEmpty();
  await expect(page.getByRole('alert')).toHaveCount(0);
});

test.describe('without JavaScript', () => {
  test.use({ javaScriptEnabled: false });

  test('says that it needs it, beside the still', { tag: '@rare' }, async ({ page, complaints }) => {
    // The browser reports that it was not allowed to run the script.
    complaints.expect(/^failed: .*\.js csp$/);
    await page.goto('./');

    const notice = page.locator('noscript .notice');
    await expect(notice).toBeVisible();
    expect(await notice.textContent()).toContain('it needs JavaScript and WebAssembly');
    await expect(page.getByRole('img')).toBeVisible();
  });
});

test('without WebAssembly says that it needs it', { tag: '@rare' }, async ({ page, complaints, axe }) => {
  complaints.expect(/WebAssembly is not available/);
  await page.addInitScript(() => { delete window.WebAssembly; });
  await page.goto('./');

  await expect(page.getByRole('alert')).toContainText('needs WebAssembly');
  await expect(page.getByRole('alert')).toContainText('allow it for this page and reload');
  await axe();
});

for (const [what, files] of [['script', '**/web-*.js'], ['WebAssembly', '**/*.wasm']]) {
  test(`says so when its ${what} does not load`, async ({ page, complaints }) => {
    complaints.expect(/^failed: .*ERR_FAILED/);
    complaints.expect(/^console: /);
    await page.route(files, (route) => route.abort());
    await page.goto('./#split-brain');

    await expect(page.getByRole('alert')).toContainText('its code did not load');
    await page.unroute(files);
    await page.getByRole('button', { name: 'Try again' }).click();
    await expect(page.locator('[data-run-title="Split brain"]')).toBeVisible();
  });
}

test('opened from a file says that it needs a server', { tag: '@rare' }, async ({ page, complaints, site }) => {
  complaints.expect(/^console: /);
  complaints.expect(/^failed: file:/);
  await page.goto(`file://${site.folder}/index.html`);

  await expect(page.getByRole('alert')).toContainText('can’t start from a file');
});
