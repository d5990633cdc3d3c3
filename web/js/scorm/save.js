// Saves a SCORM package. Share adds this script again for each package: see `web/src/components/dialogs/scorm.rs`.
import { deflateSync, gunzipSync, strFromU8, strToU8, Zip, ZipPassThrough } from 'fflate';
import { trimmed } from './catalogue.js';
import { LAUNCH, launchPage, manifest } from './manifest.js';

/**
 * @typedef {object} Content What a package shows.
 * @property {string} title
 * @property {string} body The HTML of its first page.
 * @property {Record<string, Uint8Array>} files
 * @property {Record<string, Uint8Array<ArrayBuffer>>} [deflated] Some of the files as raw deflate streams.
 */

/** What Moodle takes by default, in bytes. It is PHP's limit for an upload. */
const UPLOAD_MAX = 2 << 20;

/** The licences of Replicascope and of what it contains. */
const NOTICES = 'THIRD-PARTY-NOTICES.txt';

/** How a zip says that a file is compressed in the usual way. */
const DEFLATED = 8;

/** The bytes before and after the deflate stream of a gzip file without a name. */
const [GZIP_HEADER, GZIP_TRAILER] = [10, 8];

/** Whether only the whole page needs a file, and no figure. With these, a package would be over that limit. */
const isPageOnly = (/** @type {string} */ path) => ['editor.js', 'offline.js', ...globalThis.PAGE_ONLY_WASM].includes(path.split('/').pop());

/** A file in the page that is a single file: its name, and its content. */
const PACKED_FILE = /<script [^>]*data-file="([^"]+)">([^<]*)<\/script>/g;

/** What no lesson of a package loads either: what draws the gallery's pictures, and the script that saves a picture. */
const NOT_FOR_LESSONS = /^(gallery\/\w+\.js|picture\.js|stage-.*\.css)$/;

/** How styles and scripts name the file of the font. */
const FONT_FILE = /url\("?inter\.woff2"?\)/;

/** Hides the ways from a figure to the whole page. In another tab, a result would be lost. In this one, any exercise would count. */
const NO_WAY_OUT = '.topbar,a[href^="#"][target]{display:none!important}';

/** The hints of a puzzle lead to its solution, move by move. */
const NO_HINTS = '.ask-for-hint{display:none!important}';

const script = /** @type {HTMLScriptElement} */ (document.currentScript);

save(script.dataset).catch((error) => `The package can’t be made: ${error.message}`).then((answer) => {
  script.dataset.answer = answer;
  script.dispatchEvent(new Event('answer'));
});

/** @param {DOMStringMap} task */
async function save(task) {
  const [content, version] = task.package.split(' ');
  const { title, body, files, deflated = {} } = await (content === 'lessons' ? lessons() : figure(task.element, content === 'exercise'));
  for (const name of ['scorm/launch.js', 'scorm/launch.css', NOTICES]) files[name] = strToU8(await read(name));
  files[LAUNCH] = strToU8(launchPage({ version, title, body, ...(content === 'lessons' ? { content } : assigned(task)) }));
  const id = title.toLowerCase().match(/[a-z0-9]+/g)?.join('-').slice(0, 60) ?? content;
  const described = strToU8(manifest({ version, id, title, files: Object.keys(files) }));
  const zip = await zipped({ 'imsmanifest.xml': described, ...files }, deflated);
  const link = document.createElement('a');
  link.href = URL.createObjectURL(zip);
  link.download = `${id}-scorm-${version}.zip`;
  link.click();
  URL.revokeObjectURL(link.href);
  if (zip.size <= UPLOAD_MAX) return 'Saved. Upload the zip as it is.';
  const megabytes = Math.ceil((10 * zip.size) / 2 ** 20) / 10;
  return `Saved. The zip has ${megabytes} MB, and Moodle takes only 2 MB by default. If it refuses the zip, ask its administrator to raise the limit.`;
}

/**
 * What a figure's package asks for, in the language of the page: see `Assignment` in `controls::links::sharing`.
 * @param {DOMStringMap} task
 */
function assigned({ assignment, instruction, confirmation }) {
  return { content: assignment, task: { instruction, confirmation, lang: document.documentElement.lang } };
}

/**
 * The files as a zip. The browser compresses those that are not `deflated`, because it makes them smaller than `fflate` does.
 * @param {Record<string, Uint8Array>} files
 * @param {Content['deflated']} deflated
 */
async function zipped(files, deflated) {
  const pieces = [];
  const zip = new Zip((error, piece) => {
    if (error) throw error;
    pieces.push(piece);
  });
  for (const [name, content] of Object.entries(files)) {
    const stream = () => new Blob([content.slice()]).stream().pipeThrough(new CompressionStream('deflate-raw'));
    const compressed = deflated[name] ?? new Uint8Array(await new Response(stream()).arrayBuffer());
    const file = new ZipPassThrough(name);
    Object.assign(file, { compression: DEFLATED, process: () => file.ondata(null, compressed, true) });
    zip.add(file);
    file.push(content, true);
  }
  zip.end();
  return new Blob(pieces, { type: 'application/zip' });
}

/**
 * One figure, with the page that is a single file.
 * @param {string} html The element, as Share writes it.
 * @param {boolean} isExercise
 * @returns {Promise<Content>}
 */
async function figure(html, isExercise) {
  const element = new DOMParser().parseFromString(html, 'text/html').querySelector('replica-scope');
  element.replaceChildren();
  element.setAttribute('site', 'replicascope.html');
  // The package is in the language in which the teacher sees the figure.
  const tag = document.documentElement.lang;
  element.setAttribute('lang', tag);
  /** @type {Content['files']} */
  const files = { 'replica-scope.js': strToU8(await read('replica-scope.js')) };
  // The site may have added or corrected the story since that file was built.
  const story = element.getAttribute('story');
  const path = element.getAttribute('src') ?? (story && story !== 'playground' && `scenarios/${story}.json`);
  const text = path ? await read(path) : '';
  if (path) {
    // A teacher may check the unpacked package, and a page on a disk can't read a file beside it.
    const packed = btoa(strFromU8(deflateSync(strToU8(text)), true));
    for (const name of ['story', 'src']) element.removeAttribute(name);
    element.setAttribute('text', packed.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', ''));
  }
  // Of the packed files, a figure loads only its program and its catalogue.
  const catalogues = [tag, tag.split('-')[0]].map((name) => `${name}.json`);
  const isSpare = (name) => isPageOnly(name) || !(name.endsWith('.wasm') || catalogues.includes(name));
  let page = (await read('replicascope.html')).replace(PACKED_FILE, (file, name) => (isSpare(name) ? '' : file));
  // A package has no Share and no gallery, and so needs neither their scripts nor their styles.
  page = page.replace(/<script type="text\/plain" id="(scorm\/save|picture)\.js">[\s\S]*?<\/script>|<style id="gallery\.css">[\s\S]*?<\/style>/g, '');
  const packed = [...page.matchAll(PACKED_FILE)];
  const programs = packed.filter(([, name]) => name.endsWith('.wasm')).map(([, , content]) => content);
  for (const [, , content] of packed.filter(([, name]) => catalogues.includes(name))) {
    page = page.split(content).join(await trimmed(content, programs, text));
  }
  files['replicascope.html'] = strToU8(`${page}<style>${NO_WAY_OUT}${isExercise ? NO_HINTS : ''}</style>`);
  return { title: element.title.trim() || 'Replicascope', body: element.outerHTML, files };
}

/**
 * The learning path, with what its figures need.
 * @returns {Promise<Content>}
 */
async function lessons() {
  /** @type {string[]} */
  const names = JSON.parse(await read('scorm/site-files.json'));
  // A package is English. The pages of other languages have names such as `learn-lag.es.html`.
  const chapters = names.filter((name) => /^learn-[^.]*\.html$/.test(name));
  const pages = await Promise.all(['learn.html', ...chapters].map(async (name) => [name, graded(strFromU8(await bytes(name)))]));
  const text = pages.map(([, page]) => page).join('');
  const isOfProgram = (name) => /^(web-|index\.html$)|^[^/]*\.svg$|\.(css|js)$/.test(name) && !isPageOnly(name);
  // A story is named without its folder and its extension.
  const isNamed = (name) => {
    const story = /^scenarios\/(.*)\.json$/.exec(name);
    const ways = story ? [`story="${story[1]}"`, `#${story[1]}?`] : [name];
    return ways.some((way) => text.includes(way));
  };
  const needed = names.filter((name) => (isOfProgram(name) && !NOT_FOR_LESSONS.test(name)) || (!name.endsWith('.html') && isNamed(name)));
  const fetched = needed.filter((name) => !name.endsWith('.wasm'));
  const files = Object.fromEntries(await Promise.all(fetched.map(async (name) => [name, await bytes(name)])));
  // The page that is a single file has the WebAssembly compressed better than a browser can.
  /** @type {Content['deflated']} */
  const deflated = {};
  const packed = [...(await read('replicascope.html')).matchAll(PACKED_FILE)];
  for (const name of needed.filter((name) => name.endsWith('.wasm'))) {
    const base64 = packed.find(([, file]) => file === name.split('/').pop())?.[2];
    if (!base64) throw missing('replicascope.html');
    const gzip = strToU8(atob(base64), true);
    [files[name], deflated[name]] = [gunzipSync(gzip), gzip.subarray(GZIP_HEADER, -GZIP_TRAILER)];
  }
  for (const [name, page] of pages) files[name] = strToU8(page);
  const hasItsFile = (link) => !names.some((name) => link.includes(name) && !(name in files));
  files['index.html'] = strToU8(withoutRecording(strFromU8(files['index.html'])).replace(/<link [^>]*>/g, (link) => (hasItsFile(link) ? link : '')));
  files[needed.find((name) => /^page-.*\.css$/.test(name))] = await bytes('scorm/figures.css');
  // The font is left out, to stay below Moodle's limit.
  for (const name of needed.filter((name) => /\.(css|js)$/.test(name))) files[name] = strToU8(strFromU8(files[name]).replace(FONT_FILE, 'local(Inter)'));
  files['figure.css'] = strToU8(strFromU8(files['figure.css']) + NO_WAY_OUT);
  const points = text.match(/class="question"|data-challenge=/g).length;
  const body = `<iframe title="The lessons" allowfullscreen data-src="learn.html" data-chapters="${chapters.length}" data-points="${points}"></iframe>`;
  return { title: 'Learn replication', body, files, deflated };
}

/**
 * The app's page without the recording of the playground's opening, which no figure plays, and without a poster.
 * @param {string} html
 */
function withoutRecording(html) {
  const page = new DOMParser().parseFromString(html, 'text/html');
  for (const element of page.querySelectorAll('.still :is(.stage > *, .cards, .sidebar, .poster img)')) element.remove();
  return `<!doctype html>${page.documentElement.outerHTML}`;
}

/**
 * A page of the lessons as a package has it. Its links lead only to other lessons, to other sites, and to puzzles without points.
 * @param {string} html
 */
function graded(html) {
  const page = new DOMParser().parseFromString(html, 'text/html');
  page.body.dataset.graded = '';
  for (const element of page.querySelectorAll('.not-in-package, link[hreflang]')) element.remove();
  // With the pictures of the list of chapters, a package would be over Moodle's limit.
  for (const element of page.querySelectorAll('.key-moment, script[src^="gallery/"], link[href^="stage-"]')) element.remove();
  // Platforms have no page for a folder.
  for (const { content } of page.querySelectorAll('template')) content.querySelector('replica-scope')?.setAttribute('site', 'index.html');
  page.querySelector('.ways').replaceChildren(page.querySelector('.ways [href="learn.html"]'));
  for (const link of page.querySelectorAll('a')) {
    const address = link.getAttribute('href');
    // Other sites refuse to be shown in the platform's frame.
    if (/^https?:/.test(address)) link.target = '_blank';
    if (/^(learn[.-]|#|https?:)/.test(address)) continue;
    if (link.closest('.live')) {
      // It only keeps the place of a figure, also for the Tab key.
      link.removeAttribute('href');
      link.tabIndex = 0;
    } else if (address.startsWith('./#puzzle-')) {
      link.setAttribute('href', `index.html${address.slice(2)}?view=figure`);
      link.target = '_blank';
    } else if (link.closest('header')) {
      link.remove();
    } else {
      link.replaceWith(...link.childNodes);
    }
  }
  return `<!DOCTYPE html>${page.documentElement.outerHTML}`.replace('kept in this browser, and nowhere else', 'kept in your course. For your grade, answer the questions and solve the challenges of all chapters. Only your first answer to a question counts');
}

/** @param {string} name */
const missing = (name) => new Error(`${name} did not load. Check your connection, and that the site has this file.`);

/**
 * A text of the site. Only `boot.js` can also read those in the page that is a single file.
 * @param {string} name
 * @returns {Promise<string>}
 */
async function read(name) {
  const text = await new Promise((done) => globalThis.replicascopeSite.read(name, done));
  // Some servers answer with the site's first page if there is no such file.
  if (!text || /<script [^>]*data-js=/.test(text)) throw missing(name);
  return text;
}

/** @param {string} name */
async function bytes(name) {
  const answer = await fetch(name, { cache: 'no-cache' }).catch(() => undefined);
  if (!answer?.ok) throw missing(name);
  return new Uint8Array(await answer.arrayBuffer());
}
