// The gallery's words in the page's language. A translated page has those that it needs in its head: see
// `crates/dev/xtask/src/documents/scripts.rs`. The data stays English, and is translated where it is shown.

/** @type {{ texts?: Record<string, unknown>, contexts?: Record<string, Record<string, unknown>> } | undefined} */
let catalogue = JSON.parse(globalThis.document?.querySelector('script#translations')?.textContent ?? 'null') ?? undefined;

/**
 * Takes another catalogue, or none for English.
 * @param {typeof catalogue} other
 */
export function speak(other) {
  catalogue = other;
}

export const isTranslating = () => Boolean(catalogue);

/**
 * The translation of a text, if there is one. The program's own texts have an empty context.
 * @param {string} context
 * @param {string} text
 */
function translation(context, text) {
  const found = (context ? catalogue?.contexts?.[context] : catalogue?.texts)?.[text];
  return (typeof found === 'string' && found) || undefined;
}

/**
 * The same for a label of a picture, whose context is not known. A story's word comes first. Other contexts have to agree.
 * @param {string} text
 */
export function translatedLabel(text) {
  const others = [...new Set(Object.keys(catalogue?.contexts ?? {}).map((context) => translation(context, text)))].filter(Boolean);
  return translation('story', text) ?? translation('', text) ?? (others.length === 1 ? others[0] : undefined);
}

/** @param {string} context */
const inContext = (context) => (/** @type {string} */ text) => translation(context, text) ?? text;

/** How each kind of data is shown. */
export const shown = {
  title: inContext('story title'),
  story: inContext('story'),
  /** A chapter, a term or a mode. */
  label: inContext('gallery'),
  /** The name of an entry in the glossary. */
  term: inContext('term'),
  /** A promise, or what an entry of the glossary means. */
  ofProgram: inContext(''),
};

/**
 * A text of a script, with its `{placeholders}` filled. The build finds each literal that this is called with.
 * @param {string} text
 * @param {Record<string, unknown>} values
 */
export function tr(text, values = {}) {
  return inContext('site')(text).replace(/\{(\w+)\}/g, (_, name) => String(values[name]));
}
