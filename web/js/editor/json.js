// Colours and completion for a scenario in JSON. The text may have comments, and is often half written.
import { createScanner, getLocation } from 'jsonc-parser';

const SCHEMA = 'reference/scenario.schema.json';

/** @type {Promise<object | undefined> | undefined} */
let loading;

/**
 * The names of fields, the texts and the comments that end after `from`.
 * @param {string} text
 * @param {number} from
 */
export function jsonTokens(text, from) {
  const scanner = createScanner(text);
  const tokens = [];
  while (scanner.getPosition() < text.length) {
    scanner.scan();
    const [start, end] = [scanner.getTokenOffset(), scanner.getPosition()];
    if (end <= from) continue;
    const isName = /^\s*:/.test(text.slice(end, end + 8));
    const kind = text[start] === '/' ? 'comment' : isName ? 'keyword' : text[start] === '"' && 'prose';
    if (kind) tokens.push({ from: start, to: end, kind });
  }
  return tokens;
}

/**
 * The fields or values that the schema allows at the cursor.
 * @param {string} text
 * @param {number} cursor
 * @param {boolean} isAsked Whether the visitor has asked for them, and is not just typing.
 * @returns {Promise<import('@codemirror/autocomplete').CompletionResult | null>}
 */
export async function jsonCompletions(text, cursor, isAsked) {
  const before = text.slice(Math.max(0, cursor - 200), cursor);
  const typed = /(?<=[{[,:\s])"?[\w-]*$/.exec(before)?.[0];
  if (typed === undefined || (!typed && !isAsked) || /\/\/[^\n]*$/.test(before)) return null;
  loading ??= fetch(SCHEMA).then((answer) => answer.json()).catch(() => {
    loading = undefined;
  });
  const root = await loading;
  if (!root) return null;
  const from = cursor - typed.length;
  const { path, isAtPropertyKey } = getLocation(`${text.slice(0, from)}""`, from + 1);
  const schemas = (isAtPropertyKey ? path.slice(0, -1) : path).reduce(
    (schemas, step) => schemas.flatMap((schema) => alternatives(typeof step === 'number' ? schema.items : schema.properties?.[step], root)),
    alternatives(root, root),
  );
  const rest = /^[\w-]*"?/.exec(text.slice(cursor, cursor + 200))[0];
  const colon = /^\s*:/.test(text.slice(cursor + rest.length)) ? '' : ': ';
  const options = schemas.flatMap((schema) => (isAtPropertyKey ? fields(schema, colon) : values(schema)));
  const once = new Map(options.map((option) => [option.label, option]));
  return { from, to: cursor + (typed.startsWith('"') ? rest.length : 0), ...matching([...once.values()], typed) };
}

/**
 * Those that have the typed letters. None is left once a whole word is typed, so that Enter begins a new line.
 * @param {import('@codemirror/autocomplete').Completion[]} all
 * @param {string} typed
 */
function matching(all, typed) {
  const letters = typed.replace('"', '');
  const options = all.filter(({ label }) => label.includes(letters) && label !== typed);
  options.sort((one, other) => one.label.indexOf(letters) - other.label.indexOf(letters));
  return { options, filter: false };
}

/** A schema, and all that it refers to or is made of. */
function alternatives(schema, root) {
  if (!schema) return [];
  const named = schema.$ref?.split('/').slice(1).reduce((within, name) => within[name], root);
  const parts = [named, ...(schema.anyOf ?? []), ...(schema.allOf ?? [])];
  return [schema, ...parts.flatMap((part) => alternatives(part, root))];
}

function fields(schema, colon) {
  return Object.entries(schema.properties ?? {}).map(([name, { description }]) => ({
    label: `"${name}"`,
    apply: `"${name}"${colon}`,
    // Descriptions are Markdown.
    info: description?.replace(/\[(.*?)\]\(.*?\)/g, '$1').replaceAll('`', ''),
  }));
}

function values(schema) {
  const all = schema.enum ?? (schema.type === 'boolean' ? [true, false] : []);
  return all.map((value) => ({ label: JSON.stringify(value) }));
}
