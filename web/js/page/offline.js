// The site's service worker. Online, a visitor gets what the server has. Offline, they get what they had.
//
// - A file with a hash in its name never changes. If it is kept, the server is not asked.
// - For every other file the server is asked, even if it lets browsers keep the file. The answer is kept.
// - `index.html` is kept only together with its whole program, so the kept site always starts.
// - A new worker takes over at once. The files of older versions stay until no other tab is open.
// - Each site has one cache, which is named after its folder.
//
// Frames in other pages have no service worker. There, `boot.js` and `docs.js` ask the server.

const worker = /** @type {any} */ (globalThis);

/** @type {string} The address of the site's folder. */
const SITE = worker.registration.scope;

/** Workers of version 1 delete all caches that begin with "replicascope ", also those of other sites. */
const CACHE = `replicascope:${SITE}`;

/** @type {string[]} The files of this version. The build writes them here. */
const FILES = globalThis.SITE_FILES;

const PAGE = 'index.html';

/** The list of stories. Anyone who hosts the site may add to it. */
const LIST = 'scenarios/index.json';

/** How many stories of that list are kept before a visitor opens them. */
const STORIES_MAX = 1000;

/** If the server is silent for this long, the kept files are used until it answers. */
const PATIENCE_MS = 8000;

/** @param {string} name */
const isHashed = (name) => /^(web-[0-9a-f]{10,16}(\/.+|_bg\.wasm|\.js)|[\w-]+-[0-9a-f]{10,16}\.(css|svg))$/.test(name);

const HASHED = FILES.filter(isHashed);
const PROGRAM = HASHED.find((name) => name.endsWith('_bg.wasm'));

let isServerSilent = false;

/** @type {Promise<void> | undefined} */
let completing;

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  // If this fails, the worker is still of use, and it tries again at the next visit.
  event.waitUntil(keepSite(new Set()).catch(() => {}));
});

worker.addEventListener('activate', (event) => event.waitUntil(worker.clients.claim()));

worker.addEventListener('fetch', (event) => {
  const { method, url, referrer } = event.request;
  const name = nameOf(url);
  // The folder may have other things in it, such as a course or another site.
  const isStory = name?.startsWith('scenarios/') || (name?.endsWith('.json') && nameOf(referrer) === PAGE);
  if (method === 'GET' && name && (FILES.includes(name) || isHashed(name) || isStory)) event.respondWith(answer(event, name));
});

/**
 * The name of a file in the site, by any of its addresses; undefined for an address outside the site.
 * @param {string} address
 */
function nameOf(address) {
  if (!address.startsWith(SITE)) return undefined;
  const name = address.slice(SITE.length).replace(/[?#].*/, '') || PAGE;
  // Some hosts drop the `.html`.
  return FILES.includes(`${name}.html`) ? `${name}.html` : name;
}

/**
 * @param {any} event
 * @param {string} name
 * @returns {Promise<Response>}
 */
async function answer(event, name) {
  const kept = await caches.match(SITE + name, { cacheName: CACHE }).catch(() => undefined);
  if (kept && (isHashed(name) || !navigator.onLine)) return kept;
  const fresh = ask(event, name);
  // The answer is kept even if it comes too late.
  event.waitUntil(fresh.catch(() => {}));
  if (!kept) return fresh.catch(() => fetch(event.request, { cache: 'force-cache' }));
  if (isServerSilent) return kept;
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      isServerSilent = true;
      resolve(kept);
    }, PATIENCE_MS);
    fresh.then((got) => resolve(got.status >= 500 ? kept : got), () => resolve(kept)).then(() => clearTimeout(timer));
  });
}

/**
 * Asks the server, and keeps its answer.
 * @param {any} event
 * @param {string} name
 */
async function ask(event, name) {
  let got = await fetch(event.request, { cache: 'no-cache' }).finally(() => {
    isServerSilent = false;
  });
  // Some hosts have no page for a folder.
  if (name === PAGE && [403, 404].includes(got.status)) got = await copy(await fetch(SITE + PAGE, { cache: 'no-cache' }));
  event.waitUntil(note(event, name, got.clone()).catch(() => {}));
  return got;
}

/**
 * Brings the cache up to date with an answer of the server.
 * @param {any} event
 * @param {string} name
 * @param {Response} got
 */
async function note(event, name, got) {
  const cache = await caches.open(CACHE);
  if (got.status === 404 && name !== PAGE) await cache.delete(SITE + name);
  const isKept = await keep(cache, name, got);
  if (isKept && name === PAGE && event.request.mode === 'navigate') await forgetOldVersions(cache, event.resultingClientId);
  if (isKept && name === LIST) {
    completing ??= namesIn(cache).then(keepSite).finally(() => {
      completing = undefined;
    });
    await completing;
  }
}

/**
 * Keeps an answer, if it is the file with that name. Returns whether it is kept.
 * @param {Cache} cache
 * @param {string} name
 * @param {Response} got
 */
async function keep(cache, name, got) {
  const whole = got.status === 200 && (await copy(got));
  // A host may send a visitor to a login page, or answer with a page if there is no such file.
  if (!whole || (got.redirected && nameOf(got.url) !== name)) return false;
  const content = await whole.clone().blob();
  if (!name.endsWith('.html') && /^\s*<(!doctype )?html/i.test(await content.slice(0, 100).text())) return false;
  if (name === PAGE) {
    const names = await namesIn(cache);
    if (!(await content.text()).includes(PROGRAM) || !HASHED.every((each) => names.has(each))) return false;
  }
  await cache.put(SITE + name, whole);
  return true;
}

/**
 * Loads and keeps this version and all listed stories, unless the visitor wants to save data.
 * @param {Set<string>} present The files that need not be loaded.
 */
async function keepSite(present) {
  if (worker.navigator.connection?.saveData) return;
  const cache = await caches.open(CACHE);
  const load = async (name, address = name) => present.has(name) || keep(cache, name, await fetch(SITE + address, { cache: 'no-cache' }));
  const loadAll = (/** @type {string[]} */ names) => Promise.all(names.map((name) => load(name)));
  // The program comes first. If it is not all there, the files of the last version stay as they are.
  if ((await loadAll(HASHED)).includes(false)) return;
  await loadAll(FILES.filter((name) => !isHashed(name) && name !== PAGE));
  if (!(await load(PAGE))) await load(PAGE, '');

  const { chapters } = await (await cache.match(SITE + LIST)).json();
  // The histories are in the program.
  const stories = chapters.filter((chapter) => chapter?.folder !== 'histories').flatMap((chapter) => chapter?.stories ?? []).slice(0, STORIES_MAX);
  const listed = stories.map((story) => nameOf(new URL(`scenarios/${story?.file}.json`, SITE).href));
  await loadAll(listed.filter((name) => name && !FILES.includes(name)));
}

/**
 * Deletes the programs of older versions, unless an open page may still need a part of one.
 * @param {Cache} cache
 * @param {string} opening The client that is being opened, with this version.
 */
async function forgetOldVersions(cache, opening) {
  const pages = await worker.clients.matchAll();
  if (pages.some(({ id }) => id !== opening)) return;
  for (const name of await namesIn(cache)) {
    if (isHashed(name) && !FILES.includes(name)) await cache.delete(SITE + name);
  }
  // The name of a cache of version 1 does not say whose it is.
  for (const cacheName of await caches.keys()) {
    if (cacheName.startsWith('replicascope ') && (await caches.match(SITE + PAGE, { cacheName, ignoreVary: true }))) await caches.delete(cacheName);
  }
}

/** @param {Cache} cache */
async function namesIn(cache) {
  return new Set((await cache.keys()).map(({ url }) => url.slice(SITE.length)));
}

/**
 * The same answer, for any request. Browsers refuse to show a page from an answer that was redirected.
 * @param {Response} got
 */
async function copy(got) {
  const headers = new Headers(got.headers);
  headers.delete('vary');
  return new Response(await got.blob(), { status: got.status, headers });
}
