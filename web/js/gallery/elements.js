// The gallery's elements. Texts come from hosts and visitors, so they are only ever added as text.
import { deleteVersions } from './kept.js';
import { drawWhenNear } from './pictures.js';
import { shown, tr } from './words.js';

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @param {(Node | string)[]} children
 */
export function element(tag, properties = {}, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** @type {WeakMap<object, HTMLElement>} A story keeps its picture while the visitor searches. */
const pictures = new WeakMap();

/**
 * A story's card.
 * @param {import('./catalogue.js').Story} story
 * @param {{ page: string, isSeen: boolean, term?: string, label: string }} how `page` plays it, `term` says why a search has found it, and `label` what it is.
 */
export function card(story, { page, isSeen, label, term = story.terms[0] ?? '' }) {
  if (!pictures.has(story)) pictures.set(story, picture(story));
  const verdict = element('span', { className: story.isBroken ? 'breaks' : 'keeps' },
    element('span', { ariaHidden: 'true' }, story.isBroken ? '✗ ' : '✓ '),
    element('span', { className: 'unseen' }, `${story.isBroken ? tr('Breaks:') : tr('Keeps:')} `),
    shown.ofProgram(story.promise));
  const labels = [story.promise && verdict, ...[shown.label(story.mode), label].map((text) => text && element('span', {}, text))].filter(Boolean);
  return element('li', {},
    pictures.get(story),
    element('a', { href: `${page}#${story.address}`, dir: 'auto' }, story.isOwn ? story.title : shown.title(story.title)),
    story.versions?.length > 1 ? earlierVersions(story, page) : '',
    story.isOwn ? element('button', { type: 'button', onclick: () => location.assign(`${page}#write${story.address}`) }, tr('Change the text')) : '',
    story.isOwn ? deleteStoryButton(story) : '',
    isSeen ? element('span', { className: 'mark done' }, tr('✓ Seen')) : '',
    term && element('p', {}, shown.label(term).replace(/^./u, (first) => first.toUpperCase())),
    labels.length > 0 ? element('p', { className: 'labels' }, ...labels.flatMap((one) => [one, ' '])) : '');
}

/**
 * A link to each, with its first line that the next version no longer has. That tells them apart.
 * @param {import('./catalogue.js').Story} story
 * @param {string} page
 */
function earlierVersions({ title, versions }, page) {
  const rows = versions.slice(1).map((version, index) => {
    const name = tr('Version {number}', { number: versions.length - 1 - index });
    const next = new Set(versions[index].lines);
    const line = version.lines.find((line) => line.trim() && !next.has(line)) ?? version.lines.findLast((line) => line.trim()) ?? '';
    const button = deleteButton(tr('Delete'), `${tr('Delete this version from this browser?')}\n${title}: ${name}`, [version]);
    button.setAttribute('aria-label', `${tr('Delete')}: ${name}`);
    return element('div', {}, element('a', { href: `${page}#${version.address}` }, name), element('bdi', { translate: false }, line.slice(0, 200)), button);
  });
  return element('details', { className: 'versions' }, element('summary', {}, tr('Earlier versions: {count}', { count: rows.length })), ...rows);
}

/** @param {import('./catalogue.js').Story} story */
function deleteStoryButton({ title, versions }) {
  const question = versions.length > 1 ? tr('Delete this story and its earlier versions from this browser?') : tr('Delete this story from this browser?');
  return deleteButton(tr('Delete this story'), `${question}\n${title}`, versions);
}

/**
 * The page deletes no story by itself, so this is how a visitor makes room.
 * @param {string} label
 * @param {string} question
 * @param {import('./kept.js').Version[]} versions
 */
function deleteButton(label, question, versions) {
  const onclick = () => {
    if (!confirm(question)) return;
    deleteVersions(versions);
    location.reload();
  };
  return element('button', { type: 'button', onclick }, label);
}

/** @param {import('./catalogue.js').Story} story */
function picture(story) {
  if (story.rows.length > 0) {
    const rows = element('pre', { translate: false }, story.rows.join('\n'));
    rows.style.setProperty('--columns', String(Math.max(...story.rows.map((row) => row.length))));
    return element('div', { className: 'key-moment rows', ariaHidden: 'true' }, rows);
  }
  const place = element('span', { className: story.hasPicture ? 'key-moment' : 'key-moment stand-in' });
  if (story.hasPicture) {
    place.dataset.picture = story.file;
    drawWhenNear(place);
  } else {
    place.append(element('i'), element('i'), element('i'));
  }
  return place;
}

/**
 * A chapter that shows its cards on request.
 * @param {string} heading
 * @param {HTMLElement[]} cards
 * @param {boolean} open
 * @returns {HTMLElement}
 */
export function group(heading, cards, open) {
  const summary = element('summary', {}, element('h2', {}, heading), ' ', element('span', {}, String(cards.length)));
  return element('details', { open }, summary, element('ul', {}, ...cards));
}

/** @param {import('./catalogue.js').Term[]} terms */
export function definitions(terms) {
  return element('dl', {}, ...terms.map(({ name, means }) => element('div', {}, element('dt', {}, shown.term(name)), element('dd', {}, shown.ofProgram(means)))));
}

/**
 * A filter as a list. Its first option filters nothing.
 * @param {string} name Its name in the address. Its values are English there, in each language.
 * @param {{ label: string, any: string, show: (value: string) => string }} words
 * @param {string[]} values
 */
export function filter(name, { label, any, show }, values) {
  const options = [...new Set(values)].filter(Boolean).map((value) => new Option(show(value), value));
  const list = element('select', { name }, new Option(any, ''), ...options);
  list.setAttribute('aria-label', label);
  return list;
}

/**
 * The filter for chapters, as a row of buttons.
 * @param {string[]} chapters
 */
export function chapterFilter(chapters) {
  const buttons = ['', ...new Set(chapters)].map((value) => element('label', {},
    element('input', { type: 'radio', name: 'chapter', value, checked: !value }),
    element('span', {}, shown.label(value) || tr('All'))));
  return element('fieldset', {}, element('legend', { className: 'unseen' }, tr('Chapter')), ...buttons);
}
