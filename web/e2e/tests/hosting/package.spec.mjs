// The npm package in projects that are built with React, Vue and TypeScript.
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { unzipSync } from 'fflate';
import { packNpm, packZips } from '../../../package/downloads.mjs';
import { test as base, expect } from '../../fixtures.mjs';
import { POLICY, serve, SITE } from '../../../tools/server.mjs';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const MODULES = join(ROOT, 'web/node_modules');
const HEAD = '<!doctype html><link rel="icon" href="data:,">';
const TAG = '<replica-scope story="split-brain"></replica-scope>';

const test = /** @type {typeof base.extend<{ project: string }, { tarball: string }>} */ (base.extend)({
  /** The packed package. */
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads from the pattern what a fixture needs.
  tarball: [async ({}, use) => {
    const folder = await mkdtemp(join(tmpdir(), 'tarball-'));
    await use(await packNpm(folder));
    await rm(folder, { recursive: true });
  }, { scope: 'worker' }],

  /** The folder of a project in which the package is installed. */
  project: async ({ tarball }, use) => {
    const folder = await mkdtemp(join(tmpdir(), 'project-'));
    const installed = join(folder, 'node_modules/replicascope');
    await mkdir(installed, { recursive: true });
    execFileSync('tar', ['-xzf', tarball, '--strip-components=1', '-C', installed]);
    await use(folder);
    await rm(folder, { recursive: true });
  },
});

/** @param {import('@playwright/test').Page} page */
async function plays(page) {
  const figure = page.frameLocator('iframe');
  await expect(figure.locator('[data-run-title]')).toHaveAttribute('data-run-title', 'Split brain');
  await figure.getByRole('button', { name: 'Play' }).click();
  await expect(figure.locator('[data-now-us]')).not.toHaveAttribute('data-now-us', '0');
}

test.use({ cold: true });

/**
 * Builds a page that imports the package, and returns its folder.
 * @param {string} project
 * @param {string} tags
 */
async function bundled(project, tags) {
  const folder = join(project, 'built');
  const stdin = { contents: "import 'replicascope';", resolveDir: project };
  await build({ stdin, bundle: true, splitting: true, format: 'esm', entryNames: 'app', outdir: folder });
  await writeFile(join(folder, 'index.html'), `${HEAD}<script type="module" src="app.js"></script>${tags}`);
  return folder;
}

test('one import and one tag are enough, without a site', { tag: '@firefox' }, async ({ page, project, complaints }) => {
  // The look for a folder finds none. That must not be an error in the console.
  complaints.expect(/another host|^failed: .*\/replicascope\/ 404$/);
  expect(await readFile(join(project, 'node_modules/replicascope/THIRD-PARTY-NOTICES.txt'), 'utf8')).toContain('fflate');
  const folder = await bundled(project, TAG);
  expect((await readFile(join(folder, 'app.js'))).length, 'pages without a figure load no simulation').toBeLessThan(20_000);
  const host = await serve({ folder, headers: {} });
  await page.goto(host.url);
  await plays(page);
  await page.locator('replica-scope').evaluate((element) => element.setAttribute('story', 'double-transfer'));
  await expect(page.frameLocator('iframe').locator('[data-run-title]')).toHaveAttribute('data-run-title', 'The double transfer');
  await host.close();
});

test('a server that answers with its own page for any address has no site', { tag: '@rare' }, async ({ page, project, complaints }) => {
  complaints.expect(/another host/);
  const host = await serve({ folder: await bundled(project, TAG), headers: {}, fallback: 'index.html' });
  await page.goto(host.url);
  await plays(page);
  await host.close();
});

for (const [kind, headers] of Object.entries({ 'any page': {}, 'a page with a strict policy': { 'content-security-policy': `${POLICY}; img-src 'self' data:` } })) {
  test(`after an import, ${kind} shows the stories of its folder replicascope/`, { tag: '@rare' }, async ({ page, project, complaints }) => {
    complaints.expect(/another host/);
    // It forbids the worker that looks for the folder.
    if ('content-security-policy' in headers) complaints.expect(/worker/);
    const folder = await bundled(project, '<replica-scope story="week3"></replica-scope>');
    await cp(SITE, join(folder, 'replicascope'), { recursive: true });
    const story = JSON.parse(await readFile(join(SITE, 'scenarios/split-brain.json'), 'utf8'));
    for (const name of ['week3', 'split-brain']) await writeFile(join(folder, `replicascope/scenarios/${name}.json`), JSON.stringify({ ...story, title: `My ${name}` }));
    const host = await serve({ folder, headers });
    await page.goto(host.url);
    const title = page.frameLocator('iframe').locator('[data-run-title]');
    await expect(title).toHaveAttribute('data-run-title', 'My week3');
    await page.locator('replica-scope').evaluate((element) => element.setAttribute('story', 'split-brain'));
    await expect(title).toHaveAttribute('data-run-title', 'My split-brain');
    await host.close();
  });
}

test('a script tag is enough too, and the package has its own README', { tag: '@rare' }, async ({ page, project, complaints }) => {
  complaints.expect(/another host/);
  const [script] = /<script .*<\/script>/.exec(await readFile(join(project, 'node_modules/replicascope/README.md'), 'utf8'));
  await writeFile(join(project, 'index.html'), HEAD + script + TAG);
  const host = await serve({ folder: project, headers: {} });
  await page.goto(host.url);
  await plays(page);
  await host.close();
});

test('the kit runs from a disk, and the zip of the site has all of it', { tag: '@rare' }, async ({ page, project }) => {
  await packZips(project);
  const site = unzipSync(await readFile(join(project, 'replicascope-site.zip')));
  for (const name of ['index.html', 'scenarios/split-brain.json']) expect(await readFile(join(SITE, name))).toEqual(Buffer.from(site[`replicascope/${name}`]));
  const kit = unzipSync(await readFile(join(project, 'replicascope-kit.zip')));
  expect(Object.keys(kit)).toEqual(['replica-scope.js', 'replicascope.html', 'THIRD-PARTY-NOTICES.txt']);
  for (const [name, content] of Object.entries(kit)) await writeFile(join(project, name), content);
  await writeFile(join(project, 'index.html'), `${HEAD}<script src="replica-scope.js"></script>${TAG}`);
  await page.goto(pathToFileURL(join(project, 'index.html')).href);
  await plays(page);
});

test('a clone says that it needs Rust, and takes a site that is built', { tag: '@rare' }, async ({ project }) => {
  for (const name of ['web/package', 'web/replica-scope.js']) await cp(join(ROOT, name), join(project, name), { recursive: true });
  const prepare = () => spawnSync(process.execPath, ['web/package/prepare.mjs'], { cwd: project, env: { PATH: project }, encoding: 'utf8' });
  expect(prepare()).toMatchObject({ status: 1, stderr: expect.stringContaining('there is no cargo on the path') });
  await cp(join(SITE, 'replicascope.html'), join(project, 'dist/replicascope.html'));
  expect(prepare()).toMatchObject({ status: 0, stderr: '' });
  expect(await readFile(join(project, 'kit/module.js'), 'utf8')).toContain("import('./simulation.js')");
});

/** Each defines `show(attributes)`, which draws the element, or draws it again. */
const FRAMEWORKS = {
  React: `import { createElement } from 'react';
    import { createRoot } from 'react-dom/client';
    const root = createRoot(document.querySelector('main'));
    globalThis.show = (attributes) => root.render(createElement('replica-scope', attributes));`,
  Vue: `import { h, render } from 'vue';
    globalThis.show = (attributes) => render(h('replica-scope', attributes), document.querySelector('main'));`,
};

for (const [name, source] of Object.entries(FRAMEWORKS)) {
  test(`in ${name}, set and play are attributes and methods`, { tag: '@rare' }, async ({ page, baseURL, project, complaints }) => {
    complaints.expect(/another host/);
    const stdin = { contents: `import 'replicascope'; ${source}`, resolveDir: project };
    await build({ stdin, bundle: true, minify: true, nodePaths: [MODULES], outfile: join(project, 'app.js') });
    await writeFile(join(project, 'index.html'), '<!doctype html><link rel="icon" href="data:,"><main></main><script src="app.js"></script>');
    const host = await serve({ folder: project, headers: {} });
    await page.goto(host.url);
    const show = (more) => page.evaluate((attributes) => globalThis.show(attributes), { site: baseURL, story: 'double-transfer', seed: 7, ...more });
    const [element, figure] = [page.locator('replica-scope'), page.frameLocator('iframe')];
    const policy = figure.getByRole('combobox', { name: 'Reads go to' });

    await show({ set: '/reads/policy:leader', play: 'seen' });
    await expect(element).toHaveJSProperty('address', `${baseURL}#double-transfer?set=/reads/policy:leader&seed=7&play=seen&view=figure`);
    await expect(policy).toHaveValue('leader');
    await expect(figure.locator('.play')).toHaveText('Pause');

    await show({});
    await expect(element).toHaveJSProperty('address', `${baseURL}#double-transfer?seed=7&view=figure`);
    await expect(policy).toHaveValue('any');
    await element.evaluate((/** @type {any} */ it) => it.set({ '/reads/policy': 'leader' }));
    await expect(policy).toHaveValue('leader');
    await element.evaluate((/** @type {any} */ it) => it.play());
    await expect(figure.locator('.play')).toHaveText('Pause');
    await host.close();
  });
}

const STORY = 'title Mine\nleader Oslo followers Lima\nAlice writes x = 1';

/** Each defines `show(text)`. It draws the text in an element, and then `STORY` as an author would type it into the template. */
const WITH_TEXT = {
  React: `import { createRoot } from 'react-dom/client';
    const root = createRoot(document.querySelector('main'));
    globalThis.show = (text) => root.render(<><replica-scope site={SITE}>{text}</replica-scope><replica-scope site={SITE}>${STORY}</replica-scope></>);`,
  Vue: `import { createApp, ref } from 'vue/dist/vue.esm-bundler.js';
    const text = ref('');
    const template = \`<replica-scope :site="site">{{ text }}</replica-scope><replica-scope :site="site">${STORY}</replica-scope>
      <replica-scope :site="site"><pre>${STORY.replace('Mine', 'In a block')}\n# {{ text.length }}</pre></replica-scope>\`;
    const app = createApp({ template, setup: () => ({ text, site: SITE }), compilerOptions: { isCustomElement: (tag) => tag === 'replica-scope' } });
    globalThis.show = (shown) => {
      const isFirst = !text.value;
      text.value = shown;
      if (isFirst) app.mount('main');
    };`,
};

for (const [name, source] of Object.entries(WITH_TEXT)) {
  test(`in ${name}, the figure follows the text in the element, and joined lines are an error`, { tag: name === 'React' ? '@rare' : [] }, async ({ page, baseURL, project, complaints }) => {
    complaints.expect(/another host/);
    const stdin = { contents: `import 'replicascope'; ${source}`, resolveDir: project, loader: /** @type {const} */ ('jsx') };
    const define = { SITE: JSON.stringify(baseURL) };
    await build({ stdin, define, jsx: 'automatic', bundle: true, minify: true, nodePaths: [MODULES], outfile: join(project, 'app.js') });
    await writeFile(join(project, 'index.html'), `${HEAD}<main></main><script src="app.js"></script>`);
    const host = await serve({ folder: project, headers: {} });
    await page.goto(host.url);
    const [given, typed, block] = [0, 1, 2].map((place) => page.locator('replica-scope').nth(place));
    for (const title of ['First', 'Second']) {
      await page.evaluate((text) => globalThis.show(text), STORY.replace('Mine', title));
      await expect(given.frameLocator('iframe').locator('h1')).toHaveText(title);
      expect(await given.innerText(), 'the text itself is not shown').toBe('');
    }
    await expect(typed.getByRole('alert')).toContainText('all on one line');
    await expect(typed.locator('iframe')).toBeHidden();
    if (name === 'Vue') await expect(block.frameLocator('iframe').locator('h1')).toHaveText('In a block');
    await host.close();
  });
}

test('the files of the package can be imported by their paths', { tag: '@rare' }, async ({ project }) => {
  const paths = ['web/replica-scope.js', 'package.json'];
  const stdin = { contents: paths.map((path) => `import 'replicascope/${path}';`).join(''), resolveDir: project };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, logLevel: 'error' });
  expect(outputFiles[0].text).toContain('customElements.define');
});

test('TypeScript knows the element without React, and its tag in JSX', { tag: '@rare' }, async ({ project }) => {
  const complaintsAbout = async (file, source) => {
    await writeFile(join(project, file), `import 'replicascope';\n${source}`);
    const compilerOptions = { strict: true, noEmit: true, jsx: 'react-jsx', module: 'preserve', lib: ['es2023', 'dom'], types: [] };
    await writeFile(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: [file] }));
    const tsc = join(MODULES, 'typescript/bin/tsc');
    return new Promise((done) => execFile(process.execPath, [tsc], { cwd: project }, (error, output) => done(error ? output || error.message : '')));
  };
  expect(await complaintsAbout('app.ts', "document.querySelector('replica-scope')?.set({ '/seed': 1 });")).toBe('');

  await mkdir(join(project, 'node_modules/@types'));
  await symlink(join(MODULES, '@types/react'), join(project, 'node_modules/@types/react'), 'junction');
  const tag = `export const figure = <replica-scope key="a" story="split-brain" set="/seed:1" play="seen" seed={7} className="wide"
    ref={(element) => element?.pause()} onreplica-ready={(event) => event.detail.seed.toFixed()} />;`;
  expect(await complaintsAbout('app.tsx', tag)).toBe('');
  expect(await complaintsAbout('app.tsx', tag.replace('play="seen"', 'theme="blue"'))).toContain('"blue"');
});
