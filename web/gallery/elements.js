// The gallery's elements. Texts come from hosts and visitors, so they are only ever added as text.
import { drawWhenNear } from './pictures.js';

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
 * @param {{ href: string, isSeen: boolean, term?: string, label: string }} shown `term` says why a search has found it, and `label` what it is.
 */
export function card(story, { href, isSeen, label, term = story.terms[0] ?? '' }) {
  if (!pictures.has(story)) pictures.set(story, picture(story));
  const verdict = element('span', { className: story.isBroken ? 'breaks' : 'keeps' },
    element('span', { ariaHidden: 'true' }, story.isBroken ? '✗ ' : '✓ '),
    element('span', { className: 'unseen' }, story.isBroken ? 'Breaks: ' : 'Keeps: '),
    story.promise);
  const labels = [story.promise && verdict, ...[story.mode, label].map((text) => text && element('span', {}, text))].filter(Boolean);
  return element('li', {},
    pictures.get(story),
    element('a', { href, dir: 'auto' }, story.title),
    isSeen ? element('span', { className: 'mark done' }, '✓ Seen') : '',
    term && element('p', {}, term[0].toUpperCase() + term.slice(1)),
    labels.length > 0 ? element('p', { className: 'labels' }, ...labels.flatMap((one) => [one, ' '])) : '');
}

/** @param {import('./catalogue.js').Story} story */
function picture(story) {
  if (story.rows.length > 0) {
    const rows = element('pre', {}, story.rows.join('\n'));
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
  return element('dl', {}, ...terms.map(({ name, means }) => element('div', {}, element('dt', {}, name), element('dd', {}, means))));
}

/**
 * A filter as a list. Its first option filters nothing.
 * @param {string} name
 * @param {string} any
 * @param {string[]} values
 */
export function filter(name, any, values) {
  const options = [...new Set(values)].filter(Boolean).map((value) => new Option(value, value));
  const list = element('select', { name: name.toLowerCase() }, new Option(any, ''), ...options);
  list.setAttribute('aria-label', name);
  return list;
}

/**
 * The filter for chapters, as a row of buttons.
 * @param {string[]} chapters
 */
export function chapterFilter(chapters) {
  const buttons = ['', ...new Set(chapters)].map((value) => element('label', {},
    element('input', { type: 'radio', name: 'chapter', value, checked: !value }),
    element('span', {}, value || 'All')));
  return element('fieldset', {}, element('legend', { className: 'unseen' }, 'Chapter'), ...buttons);
}
