// The gallery's search, in stories and in the glossary.
//
// It compares phrases first. Only if no story and no entry has the phrase does it try looser ways, and then it says so.
// So "write skew" does not lead to a story about writes and clock skew.
//
// In another language, it finds both the translation and the English words.
import { shown } from './words.js';

/**
 * @typedef {import('./catalogue.js').Story} Story
 * @typedef {import('./catalogue.js').Term} Term
 * @typedef {(wanted: string[], words: string[]) => boolean} Match Whether the words of a text have those of a query.
 * @typedef {{ stories: { story: Story, term?: string }[], glossary: Term[], isExact: boolean }} Found
 */

/** A query means the same without these words. */
const FILLERS = new Set('a an and are as do does for how in is of on or replication the to vs what why with your'.split(' '));

/** These words are nearly everywhere, so one of them alone is no reason to show something. */
const COMMON = ['read', 'write', 'data', 'replica', 'consistency', 'leader'].map(stem);

/** @type {Found} */
const NOTHING = { stories: [], glossary: [], isExact: true };

/** The most entries of the glossary that a search shows. */
const TERMS_MAX = 3;

/** @type {Match} "Write-ahead", "write ahead" and "writeahead" are the same. */
const hasPhrase = (wanted, words) => words.some((_, from) => {
  const phrase = wanted.join('');
  let text = '';
  for (let at = from; at < words.length && text.length < phrase.length; at += 1) text += words[at];
  return text === phrase;
});

/** @type {Match} The visitor is still typing. */
const beginsPhrase = (wanted, words) => words.some((_, from) => words.slice(from).join('').startsWith(wanted.join('')));

/** @type {Match} */
const hasAllWords = (wanted, words) => wanted.every((one) => words.some((word) => word.startsWith(one) || isMistyped(one, word)));

/** @type {Match} */
const hasAnyWord = (wanted, words) => wanted.some((one) => one.length > 2 && !COMMON.includes(one) && words.includes(one));

/**
 * The stories and the entries of the glossary for a query, the best first.
 * @param {string} query
 * @param {Story[]} stories
 * @param {Term[]} glossary
 * @returns {Found}
 */
export function search(query, stories, glossary) {
  const wanted = wordsOf(query);
  if (wanted.length === 0) return NOTHING;
  const isIt = (/** @type {string} */ text) => formsOf(text).some((form) => wordsOf(form).join('') === wanted.join(''));
  const named = glossary.filter((term) => [term.name, ...term.also].some(isIt));
  // "LWW" also finds the stories about "last write wins".
  const synonyms = named.map((term) => wordsOf(term.name));

  for (const match of [hasPhrase, beginsPhrase, hasAllWords, hasAnyWord]) {
    const has = (/** @type {string} */ text) => formsOf(text).some((form) => match(wanted, wordsOf(form)));
    const means = (/** @type {string} */ text) => has(text) || synonyms.some((name) => hasPhrase(name, wordsOf(text)));
    // Nearly every sentence has one word of a long query.
    const mentions = match === hasAnyWord ? () => false : has;

    const found = ranked(stories, [
      (story) => [story.title, ...story.terms.slice(0, 1)].some(isIt),
      (story) => [story.promise, story.mode, story.chapter, story.alsoIn, story.file].some(isIt),
      // A story explains its term, so it comes before a puzzle, a known figure or a history.
      (story) => !story.label && [story.title, ...story.terms.slice(0, 1)].some(has),
      (story) => [story.title, ...story.terms, story.promise].some(has),
      (story) => [story.title, ...story.terms, story.promise, story.mode, story.kind, story.file].some(means),
      (story) => mentions([story.title, ...story.terms, story.chapter, story.story].flatMap(formsOf).join(' . ')),
    ]);
    const terms = named.length > 0 ? named : ranked(glossary, [(term) => [term.name, ...term.also].some(has), (term) => mentions(term.means)]);
    if (found.length + terms.length === 0) continue;
    return {
      stories: found.map((story) => ({ story, term: story.terms.find(has) ?? story.terms.find(means) })),
      glossary: terms.slice(0, TERMS_MAX),
      isExact: match === hasPhrase || match === beginsPhrase,
    };
  }
  return NOTHING;
}

/**
 * The things that pass a test, in the order of the first test that each passes.
 * @template T
 * @param {T[]} things
 * @param {((thing: T) => boolean)[]} tests
 */
function ranked(things, tests) {
  return [...new Set(tests.flatMap((test) => things.filter(test)))];
}

/**
 * A text in English, and as it may be shown.
 * @param {string} text
 */
function formsOf(text) {
  return [...new Set([text, ...Object.values(shown).map((show) => show(text))])];
}

/** @type {Map<string, string[]>} Each key that is pressed asks for the same texts again. */
const known = new Map();

/**
 * The words of a text, without case, accents, punctuation and endings. A full stop stays, so no phrase goes across it.
 * Chinese and Japanese have no spaces, so each of their characters is a word.
 * @param {string} text
 */
function wordsOf(text) {
  if (!known.has(text)) {
    const plain = text.normalize('NFD').toLowerCase().replace(/\p{M}|['’]s?/gu, '');
    const spaced = plain.replaceAll('。', '. ').replace(/[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/gu, ' $& ');
    const words = spaced.match(/[\p{L}\p{N}]+|[>≤]|\.(?= +\S)/gu) ?? [];
    const telling = words.filter((word) => !FILLERS.has(word));
    known.set(text, (telling.length > 0 ? telling : words).map(stem));
  }
  return known.get(text);
}

/**
 * What the forms of a word have in common: "replicas" and "replica", "linearisability" and "linearizable".
 * @param {string} word
 */
function stem(word) {
  return word
    .replace(/(..)ies$/, '$1y')
    .replace(/(..[^su])s$/, '$1')
    .replace(/is(e|ed|ation|able|ability)$/, 'iz$1')
    .replace(/ability$/, 'able')
    .replace(/centre$/, 'center')
    .replace(/(....)[ae]n(t|ce|cy)$/, '$1ent')
    .replace(/(....)(?:ing|ed)$|(...)e$/, '$1$2');
}

/**
 * Whether two long words differ in one letter, or in the order of two.
 * @param {string} one
 * @param {string} other
 */
function isMistyped(one, other) {
  if (one.length < 5) return false;
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const isRestEqual = (/** @type {number} */ skipped, /** @type {number} */ there) => one.slice(at + skipped) === other.slice(at + there);
  const isSwapped = one[at] === other[at + 1] && one[at + 1] === other[at] && isRestEqual(2, 2);
  return isSwapped || isRestEqual(1, 1) || isRestEqual(1, 0) || isRestEqual(0, 1);
}
