// Holds the catalogues against each other and against the sources. `node web/e2e/catalogue.mjs` lists what is missing or unused.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The files and folders whose texts the playground, the stage or a figure shows, by the folder that they are in. */
const SOURCES = {
  'crates/scene/src': 'diagram messages narration/branches narration/captions.rs narration/fixes.rs narration/news.rs narration/retold.rs narration/state.rs narration/text_alternative.rs phrases query stage timeline',
  'crates/controls/src': 'editing/commands.rs editing/requests.rs edits.rs knobs playback/marks.rs playground searches/exercise.rs searches/offers.rs settings_tab.rs store.rs texts/announcements.rs texts/help.rs texts/words.rs',
  'crates/replication/src': 'promise fixes/one_read.rs fixes/pairs.rs fixes/timing.rs fixes/verdict.rs',
  'crates/text/src': 'phrase.rs',
  'web/src': 'app/drafts.rs app/flow.rs app/language.rs app/late.rs app/progress.rs app/shipped_languages.rs app/stories.rs pages/mod.rs pages/watch.rs',
  'web/src/components':
    'diagram dialogs/actions.rs dialogs/help.rs dialogs/menu.rs dialogs/modal.rs dialogs/requests.rs figure.rs inspector.rs knobs/branches.rs knobs/draw.rs knobs/line.rs knobs/mod.rs panels/exercise.rs panels/lamps.rs panels/offer.rs panels/places.rs panels/toolbar.rs panels/topbar.rs player results/fixes.rs results/paper.rs results/promises.rs results/violation.rs results/why.rs stage',
};
/** The declarations of fields. Only their knobs are shown. */
const FIELDS = 'crates/replication/src/scenario/fields';

const LITERAL = /\/\/.*|r#"[\s\S]*?"#|"(?:[^"\\]|\\[\s\S])*"|'(?:[^'\\]|\\.)'/g;
/** What stands before a literal that only developers or the manual get. */
const UNSHOWN = /(expect\(|panic!\(|unreachable!\(|reason = |means: |tested_by: |source: Some\(|name: |(also|details): &\[[^\]]*|\(\s*"\w+",\s*)\s*$/;
/** A path of SVG, a media query, and what only the console gets. */
const CODE = /^(m -?\d|\(min-|what is found is|below a dialog|Page (Up|Down)$|a part of the program)/;
/** Classes, selectors and paths have none of this. */
const PROSE = /[’“…]|^[A-Z][a-z]+ |(^| )(a|an|the|is|are|was|has|not|no|of|for|to|from|and|it|its|by|in|at|with) /;

const read = (/** @type {string} */ path) => readFileSync(join(ROOT, path), 'utf8');

/** @param {string} path @returns {string[]} */
function filesIn(path) {
  if (/\btests?\b/.test(path)) return [];
  return statSync(join(ROOT, path)).isDirectory() ? readdirSync(join(ROOT, path)).flatMap((name) => filesIn(`${path}/${name}`)) : [path];
}

/** The literals of a Rust file, without those of its tests. @param {string} path */
function literalsOf(path) {
  const [code] = read(path).split(/#\[cfg\(test\)\]\nmod \w+ \{/);
  const literals = [...code.matchAll(LITERAL)].filter(([literal]) => literal.startsWith('"'));
  return literals.map(({ 0: literal, index }) => {
    const text = literal.slice(1, -1).replace(/\\\n\s*/g, '').replaceAll('\\"', '"').replaceAll('\\n', '\n');
    const before = code.slice(Math.max(0, index - 1000), index);
    const isUnshown = path.startsWith(FIELDS) ? !/knob: [a-z]+\("[^;]*$/.test(before.replace(/(?<=\w); (?=\w)/g, '')) : UNSHOWN.test(path.includes('/promise/') ? before : before.slice(-13));
    return { path, text, isNeeded: !isUnshown && PROSE.test(text) && !CODE.test(text) };
  });
}

/** The texts in a JSON file. Those in these fields need a translation. @param {string} path @param {string[]} fields */
function textsOf(path, fields) {
  const texts = [];
  JSON.parse(read(path), (field, text) => {
    texts.push({ path, text: field, isNeeded: false });
    if (typeof text === 'string') texts.push({ path, text, isNeeded: fields.includes(field) });
    return text;
  });
  return texts;
}

/** The files of the stories that are translated: those of the first chapter. @type {string[]} */
export const STORIES = JSON.parse(read('web/stories/index.json')).chapters[0].stories.map(({ file }) => file);

/** The words of a text, in the pieces between its placeholders and marks. @param {string} text */
const piecesOf = (text) => (text.replace(/\{[^}]*\}/g, '|').toLowerCase().match(/[a-z]+(?:[ -][a-z]+)*/g) ?? []).map(String);

/** Whether these words can be put together from pieces. @param {string} words @param {Set<string>} pieces @returns {boolean} */
function isMadeOf(words, pieces) {
  return pieces.has(words) || [...words.matchAll(/ /g)].some(({ index }) => pieces.has(words.slice(0, index)) && isMadeOf(words.slice(index + 1), pieces));
}

/** All problems, each as a line. */
export function problems() {
  const paths = Object.entries(SOURCES).flatMap(([folder, names]) => names.split(' ').flatMap((name) => filesIn(`${folder}/${name}`)));
  const stories = [...STORIES.map((name) => `scenarios/${name}.json`), ...paths.filter((path) => path.includes('playground/') && path.endsWith('.json'))];
  const texts = [
    ...[...paths, ...filesIn(FIELDS)].filter((path) => path.endsWith('.rs')).flatMap(literalsOf),
    ...stories.flatMap((path) => textsOf(path, ['title', 'story', 'say', 'as'])),
    ...filesIn('crates/replication').filter((path) => path.endsWith('/fixes.json')).flatMap((path) => textsOf(path, ['name'])),
  ];
  const keysOf = (/** @type {string} */ name) => Object.keys(JSON.parse(read(`web/languages/${name}`)).texts);
  const english = keysOf('en.json');

  // A text of the catalogue may be a whole sentence that the code puts together.
  const written = new Set(texts.flatMap(({ text }) => piecesOf(text)));
  const known = ` ${english.flatMap(piecesOf).join(' | ')} `;
  const isKnown = (/** @type {string} */ text) => piecesOf(text).every((piece) => known.includes(` ${piece} `));
  const lines = [
    ...texts.filter(({ text, isNeeded }) => isNeeded && !isKnown(text)).map(({ path, text }) => `en.json lacks ${JSON.stringify(text)}, of ${path}`),
    ...english.filter((text) => !piecesOf(text).every((piece) => isMadeOf(piece, written))).map((text) => `en.json has the unused ${JSON.stringify(text)}`),
  ];
  for (const name of readdirSync(join(ROOT, 'web/languages'))) {
    const keys = keysOf(name);
    lines.push(...english.filter((text) => !keys.includes(text)).map((text) => `${name} lacks ${JSON.stringify(text)}`));
    lines.push(...keys.filter((text) => !english.includes(text)).map((text) => `${name} has the unused ${JSON.stringify(text)}`));
  }
  return lines;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const lines = problems();
  for (const line of lines) console.log(line);
  process.exitCode = lines.length > 0 ? 1 : 0;
}
