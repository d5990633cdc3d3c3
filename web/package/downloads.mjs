// Packs the built site for people without Rust: the npm package, the site as a zip, and the kit for figures.
//
// `node downloads.mjs FOLDER` writes `dist-npm/` and `dist-zip/` there.
import { execSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { zipSync } from 'fflate';
import { writeKit } from './kit.mjs';
import { SITE } from '../tools/server.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const NOTICES = 'THIRD-PARTY-NOTICES.txt';
const LICENCES = ['LICENSE-APACHE', 'LICENSE-MIT', NOTICES];

/**
 * Packs the npm package into a folder, and returns the path of the file. It is put together elsewhere, because npm would take the
 * repository's README.
 * @param {string} folder
 */
export async function packNpm(folder) {
  const { scripts: _, ...described } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8'));
  const staged = await mkdtemp(join(tmpdir(), 'replicascope-'));
  try {
    await writeKit(SITE, join(staged, 'kit'));
    await writeFile(join(staged, 'package.json'), `${JSON.stringify(described, null, 2)}\n`);
    await cp(join(ROOT, 'web/package/README.md'), join(staged, 'README.md'));
    for (const file of [...LICENCES, ...described.files.filter((name) => name.startsWith('web/'))]) await cp(join(ROOT, file), join(staged, file));
    execSync('npm pack --loglevel=error --no-update-notifier', { cwd: staged });
    const name = `${described.name}-${described.version}.tgz`;
    await cp(join(staged, name), join(folder, name));
    return join(folder, name);
  } finally {
    await rm(staged, { recursive: true });
  }
}

/**
 * Writes the two zips into a folder.
 * @param {string} folder
 */
export async function packZips(folder) {
  await mkdir(folder, { recursive: true });
  const kit = await mkdtemp(join(tmpdir(), 'replicascope-'));
  try {
    await writeKit(SITE, kit);
    const files = { ...(await contents(kit, ['replica-scope.js', 'replicascope.html'])), ...(await contents(ROOT, [NOTICES])) };
    await writeFile(join(folder, 'replicascope-kit.zip'), zipSync(files));
  } finally {
    await rm(kit, { recursive: true });
  }
  const site = { ...(await contents(SITE, await readdir(SITE, { recursive: true }))), ...(await contents(ROOT, LICENCES)) };
  await writeFile(join(folder, 'replicascope-site.zip'), zipSync({ replicascope: site }));
}

/**
 * @param {string} folder
 * @param {string[]} names
 */
async function contents(folder, names) {
  /** @type {Record<string, Uint8Array>} */
  const files = {};
  for (const name of names.toSorted()) {
    if ((await stat(join(folder, name))).isFile()) files[name.replaceAll(sep, '/')] = await readFile(join(folder, name));
  }
  return files;
}

if (import.meta.main) {
  const [into] = process.argv.slice(2);
  const isBuilt = await stat(join(SITE, 'replicascope.html')).then(() => true, () => false);
  if (!into || !isBuilt) {
    console.error(into ? `${SITE} has no replicascope.html. Build the site with: cargo xtask dist` : 'Where to? `node downloads.mjs FOLDER`');
    process.exit(1);
  }
  // A download of an earlier version would stay beside the new one.
  const [npm, zips] = ['dist-npm', 'dist-zip'].map((name) => join(into, name));
  for (const folder of [npm, zips]) await rm(folder, { recursive: true, force: true });
  await packNpm(npm);
  await packZips(zips);
}
