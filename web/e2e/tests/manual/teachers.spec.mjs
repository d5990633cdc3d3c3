// The page for teachers, which is made from `docs/embedding.md`.
import { test, expect, scratchFolder } from '../../fixtures.mjs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { choose, open, tabTo } from '../../helpers.mjs';
import { serve } from '../../../tools/server.mjs';

test('an example shows its figure, and its code works in a page of another site', async ({ page, complaints, axe }) => {
  complaints.expect(/another host/);
  await open(page);
  await choose(page, 'Share');
  const link = page.getByRole('link', { name: 'How to put a figure into a course page' });
  await page.goto(await link.getAttribute('href'));
  await expect(page.frameLocator('.live iframe').first().getByRole('button', { name: 'Play' })).toBeVisible();
  await axe();
  await tabTo(page, 'button', 'Copy');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('status')).toHaveText('Copied');

  // A teacher pastes the code into a page of their own.
  const folder = await scratchFolder();
  await writeFile(join(folder, 'index.html'), '<!doctype html><link rel="icon" href="data:,"><title>Week 3</title><textarea></textarea>');
  const host = await serve({ folder, headers: {} });
  await page.goto(host.url);
  await page.locator('textarea').focus();
  await page.keyboard.press('ControlOrMeta+V');
  const code = await page.locator('textarea').inputValue();
  await writeFile(join(folder, 'index.html'), `<!doctype html><link rel="icon" href="data:,"><title>Week 3</title>${code}`);
  await page.reload();
  await expect(page.frameLocator('iframe').getByRole('button', { name: 'Play' })).toBeVisible();
  await host.close();
});
