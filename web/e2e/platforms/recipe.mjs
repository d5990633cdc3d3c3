// Reads the recipes of `docs/reference/platforms.md`, and follows one as a teacher would.
import { execFile, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify, stripVTControlCharacters } from 'node:util';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** The folder for the programs that are installed, and for the pictures. */
export const KEPT = join(ROOT, 'target/platforms');

/** What the recipes write for the address of a hosted site. */
const EXAMPLE = 'https://example.org/replicascope/';

/** This comment marks a command that serves until it is stopped. */
const SERVES = '# shows the page while you write';

const run = promisify(execFile);

/**
 * @typedef {object} Block A block of code.
 * @property {string | undefined} file The name before it, if it is a file.
 * @property {string} language
 * @property {string} text
 */

/** @type {Record<string, Block[]>} The recipes, by their headings. */
export const RECIPES = Object.fromEntries(readFileSync(join(ROOT, 'docs/reference/platforms.md'), 'utf8').split(/^## /m).slice(1).map((section) => {
  const blocks = section.matchAll(/^(?:`(?<file>[^`\n]+)`:\n\n)?(?<fence>`{3,})(?<language>\w+)\n(?<text>.*?)^\k<fence>$/gms);
  return [section.split('\n')[0], [...blocks].map(({ groups: { file, language, text } }) => ({ file, language, text }))];
}));

/**
 * Installs a package of conda-forge, unless it is there, and returns what must stand before a command that needs it.
 * @param {string} name
 * @param {string} version
 */
export async function conda(name, version) {
  const folder = join(KEPT, name);
  if (!existsSync(join(folder, 'bin', name))) {
    await run('micromamba', ['create', '--yes', '--prefix', folder, '--channel', 'conda-forge', `${name}=${version}`]).catch((error) => {
      throw error.code === 'ENOENT' ? new Error(`This recipe needs micromamba, which installs ${name} from conda-forge.`) : error;
    });
  }
  return ['micromamba', 'run', '--prefix', folder];
}

/**
 * Writes the files of a recipe, and runs its commands. Returns the address of the server that it starts, if it starts one.
 * @param {Block[]} blocks
 * @param {{ folder: string, site: string, stops: (() => unknown)[] }} where
 */
export async function follow(blocks, { folder, site, stops }) {
  for (const { file, text } of blocks.filter((block) => block.file)) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text.replaceAll(EXAMPLE, site));
  }
  const python = join(KEPT, 'python');
  // No recipe may need Rust. A folder of the system has to stay, whatever else it has.
  const path = process.env.PATH.split(delimiter).filter((each) => !existsSync(join(each, 'cargo')) || existsSync(join(each, 'sh')));
  const jupyter = join(folder, '.jupyter');
  const env = { ...process.env, PATH: [join(python, 'bin'), ...path].join(delimiter), JUPYTER_CONFIG_DIR: jupyter, JUPYTER_DATA_DIR: jupyter };
  for (const line of blocks.filter(({ language }) => language === 'sh').flatMap(({ text }) => text.trim().split('\n'))) {
    if (line.startsWith('pip ') && !existsSync(python)) await run('python3', ['-m', 'venv', python]);
    if (line.startsWith('jupyter ')) await keepJupyterQuiet(jupyter);
    const [program, ...words] = [...(line.startsWith('quarto ') ? await conda('quarto', '1.9') : []), 'sh', '-c', line];
    if (line.endsWith(SERVES)) return addressOf(spawn(program, words, { cwd: folder, env, detached: true }), stops);
    await run(program, words, { cwd: folder, env });
  }
  return undefined;
}

/**
 * Jupyter opens no browser, asks no other host, and runs as root too.
 * @param {string} folder
 */
async function keepJupyterQuiet(folder) {
  const settings = {
    ServerApp: { allow_root: true, open_browser: false, ip: '127.0.0.1' },
    LabApp: { open_browser: false, news_url: null, extension_manager: 'readonly', check_for_updates_class: 'jupyterlab.NeverCheckForUpdate' },
  };
  await mkdir(folder, { recursive: true });
  for (const name of ['jupyter_server_config.json', 'jupyter_lab_config.json']) await writeFile(join(folder, name), JSON.stringify(settings));
}

/**
 * The first address that a server prints.
 * @param {import('node:child_process').ChildProcess} server
 * @param {(() => unknown)[]} stops
 * @returns {Promise<string>}
 */
function addressOf(server, stops) {
  stops.push(() => server.exitCode === null && process.kill(-server.pid));
  return new Promise((found, fail) => {
    let output = '';
    for (const stream of [server.stdout, server.stderr]) {
      stream.on('data', (text) => {
        output += text;
        const address = /http:\/\/(localhost|127\.0\.0\.1):\d+\S*(?=\s)/.exec(stripVTControlCharacters(output));
        if (address) found(address[0]);
      });
    }
    server.on('exit', () => fail(new Error(output)));
  });
}
