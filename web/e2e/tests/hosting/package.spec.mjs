// The npm package in projects that are built with React, Vue and TypeScript.
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { test as base, expect } from '../../fixtures.mjs';
import { serve } from '../../server.mjs';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const MODULES = join(ROOT, 'web/e2e/node_modules');

const test = /** @type {typeof base.extend<{ project: string }>} */ (base.extend)({
  /** The folder of a project in which the package is installed. */
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads from the pattern what a fixture needs.
  project: async ({}, use) => {
    const folder = await mkdtemp(join(tmpdir(), 'project-'));
    const { files } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
    for (const file of ['package.json', ...files.filter((name) => !name.includes('*'))]) {
      await cp(join(ROOT, file), join(folder, 'node_modules/replicascope', file));
    }
    await use(folder);
    await rm(folder, { recursive: true });
  },
});

test.use({ cold: true });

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
  test(`in ${name}, set and play are attributes and methods`, { tag: '@once' }, async ({ page, baseURL, project, complaints }) => {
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

test('the files of the package can be imported by their paths', { tag: '@once' }, async ({ project }) => {
  const paths = ['web/replica-scope.js', 'web/replica-scope', 'package.json'];
  const stdin = { contents: paths.map((path) => `import 'replicascope/${path}';`).join(''), resolveDir: project };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, logLevel: 'error' });
  expect(outputFiles[0].text).toContain('customElements.define');
});

test('TypeScript knows the element without React, and its tag in JSX', { tag: '@once' }, async ({ project }) => {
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
