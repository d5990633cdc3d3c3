// The library. `scenarios/index.json` says what is in it, and a host may have changed that. `facts.json` has what the build
// knows about its own entries: see `crates/scene/tests/integration/gallery`.
import { ownStories } from './kept.js';
import { tr } from './words.js';

/**
 * @typedef {object} Story
 * @property {string} file Its name.
 * @property {string} address What opens it: the part of the page's address after the `#`.
 * @property {string} label What it is, unless it is a story.
 * @property {string} title
 * @property {string} chapter
 * @property {string[]} terms The field's words for what it shows, the main one first.
 * @property {string} alsoIn Another chapter whose filter shows it, or nothing.
 * @property {string} twinOf The story that makes the same point, and is listed in its place, or nothing.
 * @property {boolean} [isOwn] Whether the visitor wrote it. Then its title is not translated.
 * @property {import('./kept.js').Version[]} [versions] Its texts, if the visitor wrote it. The first is the one that its card opens.
 * @property {boolean} hasPicture
 * @property {string} kind This and the rest are empty for stories that the build has not seen.
 * @property {string} mode
 * @property {string} promise
 * @property {boolean} isBroken
 * @property {string} story
 * @property {string[]} rows The lines of a history.
 *
 * @typedef {{ name: string, also: string[], means: string }} Term An entry of the glossary. The words in `also` find it, and not all are synonyms.
 */

const UNKNOWN = { label: '', rows: [], terms: [], alsoIn: '', twinOf: '', hasPicture: false, kind: '', mode: '', promise: '', isBroken: false, story: '' };

/** What the entries of a chapter are, by its `folder`. */
const labels = () => new Map([['puzzles', tr('Puzzle')], ['figures', tr('Known figure')], ['histories', tr('History')]]);

/**
 * The visitor's own stories, then those of the site. If the list of the site can't be read, `isComplete` is false.
 * @returns {Promise<{ stories: Story[], glossary: Term[], isComplete: boolean }>}
 */
export async function loadCatalogue() {
  const [index, facts] = await Promise.all(['scenarios/index.json', 'gallery/facts.json'].map(read));
  const built = new Map(Object.entries(facts?.stories ?? {}));
  const own = ownStories().map(({ title, versions }) => ({ ...UNKNOWN, file: versions[0].address, address: versions[0].address, title, versions, isOwn: true, chapter: tr('Your stories') }));
  const listed = list(index?.chapters).flatMap((chapter) => list(chapter?.stories).filter((entry) => text(entry?.file)).map((entry) => ({
    ...UNKNOWN,
    ...factsOf(built.get(entry.file), chapter.folder),
    file: entry.file,
    address: addressOf(entry.file, chapter.folder),
    label: labels().get(chapter.folder) ?? '',
    title: text(entry.title) || entry.file,
    chapter: text(chapter.chapter) || tr('More stories'),
    terms: list(entry.terms).filter(text),
    alsoIn: text(entry.also_in),
    twinOf: text(entry.twin_of),
  })));
  return { stories: [...own, ...listed], glossary: list(facts?.glossary), isComplete: Array.isArray(index?.chapters) };
}

/**
 * What the build knows about an entry. A host's own story may have the name of a history or a known figure, and is another thing.
 * @param {any} facts
 * @param {unknown} folder
 */
function factsOf(facts, folder) {
  if (!facts || text(facts.folder) !== text(folder)) return {};
  return { ...facts, promise: text(facts.promise), hasPicture: !facts.rows };
}

/**
 * A card opens its run playing. A puzzle has no player.
 * @param {string} file
 * @param {unknown} folder
 */
function addressOf(file, folder) {
  if (folder === 'histories') return `history=${file}`;
  return folder === 'puzzles' || file.includes('?') ? file : `${file}?play`;
}

/** @param {unknown} json */
const list = (json) => (Array.isArray(json) ? json : []);

/** @param {unknown} json */
const text = (json) => (typeof json === 'string' ? json : '');

/**
 * A JSON file as the server has it now or, without a network, as the browser has kept it. Undefined if there is none.
 * @param {string} path
 */
function read(path) {
  return fetch(path, { cache: 'no-cache' })
    .catch(() => fetch(path, { cache: 'force-cache' }))
    .then((answer) => answer.json())
    .catch(() => undefined);
}
