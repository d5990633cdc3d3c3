// Saves a SCORM package. Share adds this script again for each package: see `web/src/components/dialogs/scorm.rs`.
import { strFromU8, strToU8, zipSync } from '../e2e/node_modules/fflate/esm/browser.js';
import { LAUNCH, launchPage, manifest } from './manifest.js';

/**
 * @typedef {object} Content What a package shows.
 * @property {string} title
 * @property {string} body The HTML of its first page.
 * @property {Record<string, Uint8Array>} files
 */

const script = /** @type {HTMLScriptElement} */ (document.currentScript);

save(script.dataset).catch((error) => `The package can’t be made: ${error.message}`).then((answer) => {
  script.dataset.answer = answer;
  script.dispatchEvent(new Event('answer'));
});

/** @param {DOMStringMap} task */
async function save(task) {
  const [content, version] = task.package.split(' ');
  const { title, body, files } = await (content === 'lessons' ? lessons() : figure(task.element));
  for (const name of ['scorm/launch.js', 'scorm/launch.css']) files[name] = strToU8(await read(name));
  files[LAUNCH] = strToU8(launchPage({ version, content, title, body }));
  const id = title.toLowerCase().match(/[a-z0-9]+/g)?.join('-').slice(0, 60) ?? content;
  const described = strToU8(manifest({ version, id, title, files: Object.keys(files) }));
  const zip = /** @type {Uint8Array<ArrayBuffer>} */ (zipSync({ 'imsmanifest.xml': described, ...files }));
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([zip], { type: 'application/zip' }));
  link.download = `${id}-scorm-${version}.zip`;
  link.click();
  URL.revokeObjectURL(link.href);
  return 'Saved. Upload the zip as it is.';
}

/**
 * One figure, with the page that is a single file.
 * @param {string} html The element, as Share writes it.
 * @returns {Promise<Content>}
 */
async function figure(html) {
  const element = new DOMParser().parseFromString(html, 'text/html').querySelector('replica-scope');
  element.replaceChildren();
  element.setAttribute('site', 'replicascope.html');
  const files = {};
  for (const name of ['replicascope.html', 'replica-scope.js']) files[name] = strToU8(await read(name));
  // The site may have added or corrected the story since that file was built.
  const story = element.getAttribute('story');
  const path = element.getAttribute('src') ?? (story && story !== 'playground' && `scenarios/${story}.json`);
  if (path) {
    files['story.json'] = strToU8(await read(path));
    element.removeAttribute('story');
    element.setAttribute('src', 'story.json');
  }
  return { title: element.title.trim() || 'Replicascope', body: element.outerHTML, files };
}

/**
 * The learning path, with the whole site that it links to.
 * @returns {Promise<Content>}
 */
async function lessons() {
  /** @type {string[]} */
  const names = JSON.parse(await read('scorm/site-files.json'));
  const files = Object.fromEntries(await Promise.all(names.map(async (name) => [name, await bytes(name)])));
  const change = (name, old, text) => {
    files[name] = strToU8(strFromU8(files[name]).replaceAll(old, text));
  };
  const chapters = names.filter((name) => /^learn-.*\.html$/.test(name));
  const points = chapters.flatMap((name) => strFromU8(files[name]).match(/class="question"|data-challenge=/g)).length;
  // Platforms have no page for a folder.
  for (const name of chapters) change(name, '<replica-scope ', '<replica-scope site="index.html" ');
  change('learn.html', 'kept in this browser, and nowhere else', 'kept in your course');
  const body = `<iframe title="The lessons" data-src="learn.html" data-chapters="${chapters.length}" data-points="${points}"></iframe>`;
  return { title: 'Learn replication', body, files };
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
