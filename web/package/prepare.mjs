// npm runs this before it packs the repository, and so before it installs from a git address.
import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, realpathSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeKit } from './kit.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const SITE = join(ROOT, 'dist');

/** @param {string} why */
function fail(why) {
  console.error(`replicascope: ${why}`);
  process.exit(1);
}

// npm runs this twice for one installation.
if (!existsSync(join(SITE, 'replicascope.html'))) {
  console.error('replicascope: building the simulation with `cargo xtask dist`. That takes five minutes or more.');
  // npm may print its own result as JSON, so the build writes to the other stream. And the build's tools belong into this folder.
  const env = { ...process.env, npm_config_global: 'false', npm_config_dry_run: 'false', npm_config_include: 'dev' };
  const { error, status } = spawnSync('cargo', ['xtask', 'dist'], { cwd: ROOT, env, stdio: ['ignore', 2, 2] });
  const remedy = 'The packed file, replicascope-VERSION.tgz, is built already and needs no Rust.';
  if (error) fail(`the source has to be compiled, but there is no cargo on the path. Install Rust from https://rustup.rs/, and try again. ${remedy}`);
  if (status !== 0) fail(`the simulation could not be built: see above. ${remedy}`);
}
await writeKit(SITE, join(ROOT, 'kit'));

// npm takes the README at the root. Only in npm's own clone, which is in its cache, can that be replaced.
const cache = process.env.npm_config_cache;
if (cache && existsSync(cache) && realpathSync(ROOT).startsWith(join(realpathSync(cache), '_cacache') + sep)) {
  copyFileSync(join(ROOT, 'web/package/README.md'), join(ROOT, 'README.md'));
}
