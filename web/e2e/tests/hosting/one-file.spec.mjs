// The whole site in one file: from a disk, and in a frame that may do nothing but run scripts.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test, expect, scratchFolder } from '../../fixtures.mjs';
import { choose, openEditor, scrub, typed } from '../../helpers.mjs';
import { SITE, serve } from '../../../tools/server.mjs';

const FILE = join(SITE, 'replicascope.html');

test.use({ cold: true });

test('it opens from a disk, with all its stories', async ({ page }) => {
  // Alone in a folder, as somebody saved it.
  const folder = await scratchFolder();
  const saved = join(folder, 'lesson.html');
  await writeFile(saved, await readFile(FILE));
  await page.goto(`${pathToFileURL(saved)}#double-transfer?set=/reads/policy:leader`);
  await expect(page.locator('input[name=reads]:checked')).toHaveValue('leader');
  await scrub(page, 1);
  await expect(page.locator('.lamp.kept', { hasText: 'Read your writes' })).toBeVisible();
  await expect(page.locator('.lamp.broken')).toHaveCount(0);
  await choose(page, 'Stories');
  const gallery = page.getByRole('dialog', { name: 'Stories' });
  await gallery.getByRole('searchbox').pressSequentially('partial quorum');
  await gallery.getByRole('listitem').filter({ has: page.locator('[data-picture=quorum-no-overlap] svg') }).getByRole('link').click();
  await expect(gallery).toHaveCount(0);
  await expect(page.locator('[data-run-title]')).not.toHaveAttribute('data-run-title', 'The double transfer');
  // The other pages are not there.
  await choose(page, 'Share');
  await expect(page.getByRole('dialog').getByRole('textbox').first()).toBeVisible();
  await expect(page.locator('a[href$=".html"]:visible')).toHaveCount(0);
  await expect(page.locator('#share-element')).toBeHidden();
  await page.getByRole('dialog').getByLabel('File').selectOption('Picture of the stage (PNG)');
  const saving = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  expect((await readFile(await (await saving).path())).toString('latin1', 1, 4)).toBe('PNG');
  // The editor is a plain text box there.
  await page.keyboard.press('Escape');
  await openEditor(page);
  await page.locator('textarea.text').fill((await typed(page)).replaceAll(/\b(Alice|Ann)\b/g, 'Zoe'));
  await expect(page.locator('.write .stage')).toContainText('Zoe');
});

test('a figure from it opens a known figure by its name, and says that it can’t show a history', async ({ page }) => {
  await page.goto(`${pathToFileURL(FILE)}#time-goes-backwards?view=figure`);
  await expect(page.locator('[data-run-title]')).toHaveAttribute('data-run-title', 'Time goes backwards');
  await page.goto(`${pathToFileURL(FILE)}#two-orders?view=figure`);
  await expect(page.getByRole('alert')).toContainText('“two-orders” is a history');
  await expect(page.locator('[data-run-title]')).toHaveCount(0);
});

test('it plays in a frame that may only run scripts', { tag: '@rare' }, async ({ page, complaints }) => {
  complaints.expect(/another host/);
  const site = await serve({ folder: SITE, headers: {} });
  const folder = await scratchFolder();
  await writeFile(join(folder, 'index.html'), `<!doctype html><link rel="icon" href="data:,"><title>Week 3</title>
    <iframe sandbox="allow-scripts" width="700" height="480" src="${site.url}replicascope.html#double-transfer?view=figure"></iframe>`);
  const course = await serve({ folder, headers: {} });
  await page.goto(course.url);
  const figure = page.frameLocator('iframe');
  await figure.getByRole('button', { name: 'Play' }).click();
  await expect(figure.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await Promise.all([site, course].map((host) => host.close()));
});

test('under the site’s own policy it says what to do, and under the other one it starts', { tag: '@rare' }, async ({ page, complaints }) => {
  complaints.expect(/another host/);
  complaints.expect(/^policy: .* blocked inline/);
  complaints.expect(/violates the following Content Security Policy/);
  const strict = await serve({ folder: SITE });
  await page.goto(`${strict.url}replicascope.html`);
  const policy = await page.locator('pre').textContent();
  await expect(page.getByText('policy of this server forbids that')).toBeVisible();
  await expect(page.locator('#app')).not.toBeVisible();
  const [name, value] = policy.split(': ');
  const other = await serve({ folder: SITE, headers: { [name]: value } });
  await page.goto(`${other.url}replicascope.html`);
  await expect(page.locator('[data-stage-ready]')).toBeVisible();
  // The first story plays by itself, unless the address names it.
  await page.goto(`${other.url}replicascope.html#double-transfer`);
  await page.locator('[data-run-title="The double transfer"]').waitFor();
  await scrub(page, 1);
  await expect(page.locator('.lamp.broken').first()).toBeVisible();
  await expect(page.locator('pre')).toHaveCount(0);
  await Promise.all([strict, other].map((host) => host.close()));
});

test('where the site itself can’t start, it names the cause', { tag: '@rare' }, async ({ page, complaints }) => {
  complaints.expect(/another host/);
  complaints.expect(/Failed to load resource/);
  complaints.expect(/CORS/);
  complaints.expect(/^failed: /);
  complaints.expect(/dynamically imported module/);
  const host = await serve({ folder: SITE, headers: {} });
  await page.goto(`${host.url}worker.js`);
  await page.setContent(`<iframe sandbox="allow-scripts" width="700" height="480" src="${host.url}"></iframe>`);
  await expect(page.frameLocator('iframe').getByRole('alert')).toContainText('replicascope.html');
  await host.close();
});
