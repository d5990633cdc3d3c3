// Drives the site and the CLI of a release, and records what they make. `cargo xtask corpus` runs it.
//
//   node record.mjs TREE CLI OUT
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { chromium, expect } from '@playwright/test';
import { choose, drawFrames, editor, openRunInEditor, openInPlayer, paste, typed } from '../../e2e/helpers.mjs';
import { ARGUMENTS, executablePath } from '../chromium.mjs';
import { serve } from '../server.mjs';
import { COMMANDS, CORRECTED, LIVE, PLAYGROUND, SITUATIONS, storiesOf } from './cases.mjs';

const [tree, program, out] = process.argv.slice(2);
const scratch = mkdtempSync(join(tmpdir(), 'corpus-'));
const site = await serve({ folder: join(tree, 'dist'), keepsHashed: true });
const browser = await chromium.launch({ executablePath: executablePath(), args: ARGUMENTS });
const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block', reducedMotion: 'reduce' });

/** What the CLI prints, if it accepts this. */
function cli(/** @type {string} */ line, input = '') {
  const { status, stdout } = spawnSync(program, line.split(' '), { input, cwd: scratch, encoding: 'utf8' });
  return status === 0 ? stdout : undefined;
}

const fingerprint = (/** @type {string} */ text) => JSON.parse(cli('run - --json', text) ?? '{}').fingerprint;

const readJson = (/** @type {string} */ file) => JSON.parse(readFileSync(join(tree, 'crates/replication', file), 'utf8'));

/** The three fields of Share. */
async function share() {
  await choose(page, 'Share');
  const [link, frame, element] = await Promise.all(['link', 'frame', 'element'].map((name) => page.locator(`#share-${name}`).inputValue()));
  await page.keyboard.press('Escape');
  return { link, frame, element };
}

/**
 * Pastes a story into Write, shares it there, opens it in the player, and shares it again.
 * @param {string} text
 */
async function publish(text) {
  await page.goto(`${site.url}#write`);
  await editor(page).waitFor();
  await expect(editor(page)).not.toHaveJSProperty('value', '');
  await page.evaluate(() => localStorage.clear());
  await paste(page, text);
  const inWrite = await share();
  await openInPlayer(page);
  const stored = await page.evaluate(() => Object.entries(localStorage).find(([key]) => key.startsWith('replicascope.stories'))[1]);
  return { write_link: inWrite.link, ...(await share()), stored };
}

/** Opens an address as a new visitor. */
async function visit(/** @type {string} */ address) {
  await page.evaluate(() => [localStorage, sessionStorage].map((storage) => storage.clear()));
  await page.goto('about:blank');
  await page.goto(address);
  await page.locator('.app:not(.awaits) [data-stage-ready]').waitFor();
  await page.locator('.still').waitFor({ state: 'detached' });
}

/** The fingerprint of the run that the release opens for an address. */
async function fingerprintAt(/** @type {string} */ address) {
  await visit(address);
  await openRunInEditor(page);
  await expect.poll(() => typed(page)).toMatch(/^\{/);
  // With a `--set`, the exit code does not depend on `expect`.
  return JSON.parse(cli('run - --json --set /title=T', await typed(page))).fingerprint;
}

/** @param {import('./cases.mjs').Move[]} moves */
async function play(moves, parameters = 'at=broken') {
  await visit(`${site.url}#playground?v=${format}&${parameters}`);
  if (parameters.includes('at=broken')) await page.locator(':is(.lamp, button.promise-card).lit').waitFor();
  for (const move of moves) {
    await move(page);
    await drawFrames(page);
  }
  const shared = await share();
  // A figure begins at the start, with the settings in force from there. So it can be another run than the link.
  const figure = /href="([^"]*)"/.exec(shared.frame)[1].replaceAll('&amp;', '&');
  return { ...shared, fingerprint: await fingerprintAt(shared.link), figure_fingerprint: await fingerprintAt(figure) };
}

const edition = Math.max(...readJson('preset_editions.json').map((/** @type {{ edition: number }} */ table) => table.edition)) + 1;
/** @type {object[]} */
const records = [{ kind: 'release', format: 1, version: cli('--version').trim().split(' ').at(-1), edition }];
await page.goto(site.url);
// Each URL names the format that the release itself writes, so that the release has nothing to guess.
await visit(`${site.url}#playground?mode=sync`);
const format = /[?&]v=(\d+)/.exec((await share()).link)[1];
for (const [name, moves] of Object.entries(PLAYGROUND)) records.push({ kind: 'playground', name, ...(await play(moves)) });
for (const [name, moves] of Object.entries(SITUATIONS)) records.push({ kind: 'playground', name, ...(await play(moves, 'mode=async&at=broken')) });
for (const [name, parameters, moves] of LIVE) records.push({ kind: 'playground', name: `live, ${name}`, ...(await play(moves, `whatif=live&${parameters}&at=12000`)) });
for (const [name, wordings] of [...readJson('presets.json').flatMap(storiesOf), ...CORRECTED]) {
  // Unlike `run`, `check` and Write accept no text that needs an older edition.
  const text = wordings.find((wording) => cli('check -', wording));
  if (text) records.push({ kind: 'story', name, text, fingerprint: fingerprint(text), ...(await publish(text)) });
  else console.log(`this release refuses: ${name}`);
}
for (const { line, input = '' } of COMMANDS) {
  const output = cli(line, input);
  if (output) records.push({ kind: 'command', name: line, input, output });
  else console.log(`this release refuses: ${line}`);
}
writeFileSync(out, records.map((record) => `${JSON.stringify(record).replaceAll(site.url, 'https://example.org/')}\n`).join(''));
console.log(`${out}: ${records.length - 1} records`);
await browser.close();
await site.close();
rmSync(scratch, { recursive: true });
