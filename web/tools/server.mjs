// A static server for the built site. It is as strict as a host may be: the site is in a folder, and has the page's
// policy.
//
// `node server.mjs [FOLDER OF FILES]` serves until it is stopped.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { readFile } from 'node:fs/promises';
import { extname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

/** The strictest policy under which the site promises to work. */
export const POLICY = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'";

/** The folder of the built site: the value of SITE, or else the project's own. */
export const SITE = process.env.SITE ?? fileURLToPath(new URL('../../dist', import.meta.url));

/** The path of an empty page, from which tests reach the site's storage. */
export const BLANK = '/blank';

const TYPES = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.ico': 'image/x-icon',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.mjs': 'text/javascript; charset=utf-8',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
  '.wasm': 'application/wasm',
  '.woff2': 'font/woff2',
};

/**
 * @typedef {object} Habits What some hosts do.
 * @property {number} [maxAge] Browsers may keep each file for so many seconds. Without it, they may keep nothing.
 * @property {boolean} [keepsHashed] Browsers may keep the files that have a hash in their name or folder.
 * @property {boolean} [dropsHtml] It redirects `learn.html` to `learn`, and `index.html` to its folder.
 * @property {boolean} [hasNoIndex] It has no page for a folder.
 * @property {boolean} [knowsNoWasm] It sends `.wasm` as an unknown type.
 * @property {boolean} [compresses] It sends each file with gzip.
 * @property {string} [fallback] It answers with this file if there is no such file.
 */

/**
 * Serves `folder` on a free port of this machine, under `base`, with `headers`.
 * Returns the folder, the site's address, its `line`, and a function that stops the server.
 * While `line.is` is `'cut'`, each request fails. While it is `'silent'`, none is answered.
 * @param {{ folder?: string, base?: string, headers?: Record<string, string>, port?: number } & Habits} [where]
 */
export async function serve({ folder = SITE, base = '/some/folder/', headers = { 'content-security-policy': POLICY }, port = 0, ...habits } = {}) {
  /** @type {{ is: 'up' | 'cut' | 'silent' }} */
  const line = { is: 'up' };
  const server = createServer(async (request, response) => {
    if (line.is === 'cut') request.socket.destroy();
    if (line.is !== 'up') return;
    const path = new URL(request.url, 'http://localhost').pathname;
    if (path === BLANK) return response.writeHead(200, { 'content-type': TYPES['.html'] }).end('<!doctype html><link rel="icon" href="data:,">');
    if (habits.hasNoIndex && path.endsWith('/')) return refuse(response);
    if (habits.dropsHtml && path.endsWith('.html')) {
      return response.writeHead(308, { location: path.replace(/((?<=\/)index)?\.html$/, '') }).end();
    }
    const named = fileFor(folder, base, path);
    const files = named ? [named, habits.dropsHtml && `${named}.html`, habits.fallback && join(folder, habits.fallback)] : [];
    for (const file of files.filter(Boolean)) {
      const body = await readFile(file).catch(() => undefined);
      if (!body) continue;
      const etag = habits.maxAge && `"${createHash('sha1').update(body).digest('hex')}"`;
      const isUnchanged = etag && request.headers['if-none-match'] === etag;
      const isUnknown = habits.knowsNoWasm && file.endsWith('.wasm');
      const isKept = habits.keepsHashed && /-[0-9a-f]{10,16}[./_]/.test(path);
      response.writeHead(isUnchanged ? 304 : 200, {
        ...headers,
        'content-type': isUnknown ? 'document/unknown' : (TYPES[extname(file)] ?? 'application/octet-stream'),
        ...(habits.compresses ? { 'content-encoding': 'gzip' } : {}),
        'x-content-type-options': 'nosniff',
        ...(etag ? { 'cache-control': `max-age=${habits.maxAge}`, etag } : { 'cache-control': isKept ? 'max-age=86400, immutable' : 'no-store' }),
      });
      if (isUnchanged) return response.end();
      return response.end(habits.compresses ? gzipSync(body) : body);
    }
    refuse(response);
  });
  await new Promise((resolve, reject) => server.once('error', reject).listen(port, '127.0.0.1', () => resolve(undefined)));
  const address = /** @type {import('node:net').AddressInfo} */ (server.address());
  return {
    folder,
    line,
    url: `http://127.0.0.1:${address.port}${base}`,
    close: () => new Promise((resolve) => { server.close(resolve); server.closeAllConnections(); }),
  };
}

// The file for an address; undefined if the address leads out of the folder.
function fileFor(folder, base, encoded) {
  const path = decodeURIComponent(encoded);
  if (!path.startsWith(base)) return undefined;
  const inside = normalize(path.slice(base.length) || 'index.html');
  if (inside.startsWith('..')) return undefined;
  return join(folder, inside.endsWith('/') ? join(inside, 'index.html') : inside);
}

function refuse(response) {
  response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' });
  response.end('not found\n');
}

if (import.meta.main) {
  const { url } = await serve({ folder: process.argv[2] ?? SITE, port: Number(process.env.PORT ?? 0) });
  console.log(url);
}
