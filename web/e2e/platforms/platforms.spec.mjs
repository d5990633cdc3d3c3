// Each recipe for teachers, with the real platform. The pictures go to `target/platforms/pictures/`.
import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { test, expect } from '@playwright/test';
import { choose } from '../helpers.mjs';
import { serve } from '../../tools/server.mjs';
import { conda, follow, KEPT, RECIPES, ROOT } from './recipe.mjs';

/**
 * @typedef {object} Built A recipe that has been followed.
 * @property {import('@playwright/test').Page} page
 * @property {import('./recipe.mjs').Block[]} blocks
 * @property {string} folder
 * @property {string} site The address of a hosted site.
 * @property {string | undefined} server The address of the server that the recipe has started.
 * @property {(folder: string, path?: string) => Promise<unknown>} open Serves a folder of the project, and opens a page of it.
 * @property {(name?: string) => Promise<unknown>} photograph
 */

const DARK_INK = 'rgb(233, 235, 239)';

/**
 * Checks that the whole figure can be seen, and that it plays until its promise is broken.
 * @param {Built} built
 * @param {string} [name] For its picture.
 */
async function plays({ page, photograph }, name) {
  const figure = page.frameLocator('iframe:visible');
  const harmed = figure.locator('.stage .screen.harmed');
  // reveal.js starts a figure that is loaded when its slide appears.
  await expect(async () => {
    if (!(await harmed.isVisible())) await figure.getByRole('button', { name: 'Play' }).click({ timeout: 1000 });
  }).toPass();
  await expect(harmed).toBeVisible();
  await expect.poll(() => figure.locator('html').evaluate((all) => all.scrollHeight - all.clientHeight)).toBeLessThanOrEqual(1);
  await photograph(name);
}

/** @type {(folder: string, path?: string) => (built: Built) => Promise<void>} */
const playsIn = (folder, path) => async (built) => {
  await built.open(folder, path);
  await plays(built);
};

/** @param {Built} built */
async function vite(built) {
  await playsIn('dist')(built);
  await built.page.goto(built.server);
  await plays(built, 'dev');
}

/**
 * The two snippets of Share, each as a cleaner leaves it in a page: `frame.html` and `element.html`.
 * @param {Built} built
 * @param {string[]} command
 * @param {string} script
 */
async function clean({ page, site, folder }, [program, ...words], script) {
  await page.goto(`${site}#double-transfer`);
  await choose(page, 'Share');
  for (const name of ['frame', 'element']) {
    const input = await page.locator(`#share-${name}`).inputValue();
    const cleaned = execFileSync(program, [...words, fileURLToPath(new URL(script, import.meta.url))], { input });
    await writeFile(join(folder, `${name}.html`), `<!doctype html><meta charset="utf-8"><div style="max-width: 450px">${cleaned}</div>`);
  }
}

/**
 * @param {Built} built
 * @param {string} name
 */
async function isPictureWithLink({ page, open, photograph }, name) {
  await open('.', `${name}.html`);
  await expect(page.locator('iframe, script')).toHaveCount(0);
  await expect(page.locator('a img')).toHaveJSProperty('naturalWidth', 440);
  await photograph(name);
  await page.getByRole('link', { name: 'The double transfer' }).click();
  await expect(page.locator('[data-run-title="The double transfer"]')).toBeVisible();
}

/** @type {Record<string, (built: Built) => Promise<void>>} What a teacher does when a recipe is done. */
const LOOKS = {
  async 'Plain page'(built) {
    await playsIn('.')(built);
    await built.page.goto(pathToFileURL(join(built.folder, 'index.html')).href);
    await built.page.setViewportSize({ width: 390, height: 844 });
    await plays(built, 'disk');
  },
  'Plain page with npm': playsIn('.'),
  'Vite with React': vite,
  'Vite with Vue': vite,
  async 'MkDocs Material'(built) {
    await playsIn('site', 'week3/')(built);
    await built.page.getByTitle('Dark').click();
    const figure = built.page.frameLocator('iframe');
    await expect(figure.locator('body')).toHaveCSS('color', DARK_INK);
    await expect(figure.locator('.screen.harmed')).toBeVisible();
    await built.photograph('dark');
  },
  Sphinx: playsIn('_build'),
  Quarto: playsIn('_site', 'week3.html'),
  async 'Quarto with embed-resources'(built) {
    await mkdir(join(built.folder, 'mailed'));
    await cp(join(built.folder, 'week3.html'), join(built.folder, 'mailed/index.html'));
    await playsIn('mailed')(built);
  },
  async 'reveal.js'(built) {
    await built.page.setViewportSize({ width: 1920, height: 1080 });
    await built.open('.');
    await expect(built.page.locator('.reveal.ready')).toBeVisible();
    await built.page.keyboard.press('ArrowRight');
    await plays(built);
    await expect(built.page.frameLocator('iframe').locator('body')).toHaveCSS('color', DARK_INK);
    await expect(built.page.locator('h2')).toBeInViewport({ ratio: 0.99 });
    await expect(built.page.locator('iframe')).toBeInViewport({ ratio: 0.99 });
    await built.page.frameLocator('iframe').locator('.play').press('PageUp');
    await expect(built.page.locator('section.present')).toHaveText('Week 3');
  },
  async JupyterLab(built) {
    const { page, blocks, folder, server } = built;
    const cell = { id: 'figure', cell_type: 'code', metadata: {}, execution_count: null, outputs: [], source: blocks.at(-1).text };
    const metadata = { kernelspec: { name: 'python3', display_name: 'Python 3' } };
    await writeFile(join(folder, 'week3.ipynb'), JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata, cells: [cell] }));
    await page.setViewportSize({ width: 1200, height: 950 });
    await page.goto(server.replace('/lab', '/lab/tree/week3.ipynb'));
    await expect(page.getByText('| Idle')).toBeVisible();
    await page.locator('.jp-Cell .cm-content').click();
    await page.keyboard.press('Control+Enter');
    await plays(built);
  },
  async Moodle(built) {
    // Debian 12's HTML Purifier does not run with PHP 8.
    await clean(built, [...(await conda('php', '7.4')), 'php'], 'moodle.php');
    for (const name of ['frame', 'element']) await isPictureWithLink(built, name);
  },
  async Canvas(built) {
    await clean(built, [process.env.RUBY ?? 'ruby'], 'canvas.rb');
    await built.open('.', 'frame.html');
    await plays(built, 'frame');
    await isPictureWithLink(built, 'element');
  },
};

for (const [title, blocks] of Object.entries(RECIPES)) {
  test(title, async ({ page, context }) => {
    expect(Object.keys(LOOKS).sort(), 'each recipe has a check').toEqual(Object.keys(RECIPES).sort());
    const downloads = await mkdtemp(join(tmpdir(), 'recipe-'));
    const folder = join(downloads, 'course');
    await mkdir(folder);
    for (const name of ['dist-npm', 'dist-zip']) await cp(join(ROOT, name), downloads, { recursive: true });
    const { url: site, close } = await serve();
    /** @type {(() => unknown)[]} */
    const stops = [close];
    // A platform's theme may ask for fonts. No figure may need another host.
    await context.route((url) => url.protocol.startsWith('http') && !['localhost', '127.0.0.1'].includes(url.hostname), (route) => route.abort());
    const open = async (inside, path = '') => {
      const host = await serve({ folder: join(folder, inside), base: '/', headers: {} });
      stops.push(host.close);
      return page.goto(host.url + path);
    };
    const photograph = (name = '') => page.screenshot({ path: join(KEPT, 'pictures', `${`${title} ${name}`.toLowerCase().match(/\w+/g).join('-')}.png`) });
    try {
      const server = await follow(blocks, { folder, site, stops });
      await LOOKS[title]({ page, blocks, folder, site, server, open, photograph });
    } finally {
      await Promise.all(stops.map((stop) => stop()));
      await rm(downloads, { recursive: true, force: true, maxRetries: 5 });
    }
  });
}
