// Writes the editor as one script, which ends with the licences of the packages in it.
//
//   node web/editor/bundle.mjs dist/editor.js
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const beside = (/** @type {string} */ path) => fileURLToPath(new URL(path, import.meta.url));
const packages = beside('../e2e/node_modules');
const { buildSync } = createRequire(beside('../e2e/package.json'))('esbuild');

const { outputFiles, metafile } = buildSync({
  entryPoints: [beside('editor.js')],
  nodePaths: [packages],
  mainFields: ['module', 'main'],
  // The paths in `tsconfig.json` lead to types, not to code.
  tsconfigRaw: {},
  bundle: true,
  minify: true,
  metafile: true,
  write: false,
});

const names = Object.keys(metafile.inputs).flatMap((path) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
const licences = [...new Set(names)].sort().map((name) => {
  const file = readdirSync(join(packages, name)).find((file) => file.startsWith('LICENSE'));
  return `${name}\n\n${readFileSync(join(packages, name, file), 'utf8')}`;
});
writeFileSync(process.argv[2], `${outputFiles[0].text}/*! This script contains these packages.\n\n${licences.join('\n\n')}*/\n`);
