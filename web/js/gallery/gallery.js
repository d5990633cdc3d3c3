// The gallery: a search, filters, and a card for each story that they leave.
import { loadCatalogue } from './catalogue.js';
import { card, chapterFilter, definitions, element, filter, group } from './elements.js';
import { seenStories } from './kept.js';
import { search } from './search.js';
import { shown, tr } from './words.js';

/** @typedef {import('./catalogue.js').Story} Story */

/** A phone, upright or on its side. There, the gallery is a list of its chapters. */
const SMALL = matchMedia('(max-width: 720px), (max-height: 480px)');

/**
 * Adds the gallery to an element, and returns a function that draws its cards again.
 * @param {HTMLElement} root
 * @param {object} options
 * @param {string} options.page The address of the page that plays stories.
 * @param {URLSearchParams} [options.choice] The search and the filters at the start.
 * @param {(choice: URLSearchParams) => void} [options.onchoice]
 * @param {string[]} [options.open] The chapters that are open at the start, on a phone. By default, the first one is.
 */
export async function showGallery(root, { page, choice = new URLSearchParams(), onchoice, open }) {
  const { stories, glossary, isComplete } = await loadCatalogue();
  const form = formFor(stories, choice);
  const status = element('p', { className: 'found' });
  status.setAttribute('role', 'status');
  const results = element('div');

  const chosen = () => new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]).filter(([, value]) => value.trim()));
  const draw = () => {
    const now = chosen();
    const seen = seenStories();
    const query = now.get('q');
    const found = query ? search(query, stories, glossary) : { stories: stories.map((story) => ({ story, term: undefined })), glossary: [], isExact: true };
    const passed = found.stories.filter(({ story }) => passes(story, now));
    const left = passed
      .filter(({ story }) => !passed.some((other) => other.story.file === story.twinOf))
      .filter(({ story }) => !(now.has('unseen') && seen.has(story.file)));

    /** @type {Map<string, HTMLElement[]>} */
    const chapters = new Map();
    for (const { story, term } of left) {
      const heading = query ? tr('Stories') : shown.label(now.get('chapter') ?? story.chapter);
      if (!chapters.has(heading)) chapters.set(heading, []);
      chapters.get(heading).push(card(story, { page, isSeen: seen.has(story.file), term, label: query ? story.label : '' }));
    }
    const isFolded = SMALL.matches && !query && !now.has('chapter');
    if (results.querySelector(':scope > details')) open = openChapters(results);
    form.querySelector('fieldset').hidden = SMALL.matches && !choice.has('chapter') && !now.has('chapter');
    results.replaceChildren(
      found.glossary.length > 0 ? definitions(found.glossary) : '',
      ...[...chapters].flatMap(([heading, cards], index) => (isFolded
        ? [group(heading, cards, open?.includes(heading) ?? index === 0)]
        : [element('h2', { className: query ? 'unseen' : '' }, heading), element('ul', {}, ...cards)])),
    );
    status.textContent = summary(left.length, found, left.filter(({ story }) => seen.has(story.file)).length);
  };

  form.addEventListener('input', () => {
    draw();
    onchoice?.(chosen());
  });
  form.addEventListener('submit', (event) => event.preventDefault());
  SMALL.addEventListener('change', draw);
  root.append(form, status, results);
  if (!isComplete) form.before(element('p', { role: 'alert' }, tr('The list of stories did not load. Check your connection, and reload the page.')));
  draw();
  return draw;
}

/**
 * The chapters that the visitor has opened on a phone.
 * @param {HTMLElement} root
 */
export function openChapters(root) {
  return [...root.querySelectorAll('details[open] h2')].map((heading) => heading.textContent);
}

/**
 * The search and the filters. The names of its fields are those in the address.
 * @param {Story[]} stories
 * @param {URLSearchParams} choice
 */
function formFor(stories, choice) {
  const query = element('input', { type: 'search', name: 'q', value: choice.get('q') ?? '', placeholder: tr('Search: split brain, Raft, Kafka…'), maxLength: 100 });
  query.setAttribute('aria-label', tr('Search stories and words'));
  const chapters = chapterFilter(stories.map((story) => story.chapter));
  const promises = stories.map((story) => story.promise).sort((one, other) => shown.ofProgram(one).localeCompare(shown.ofProgram(other)));
  const lists = [
    filter('mode', { label: tr('Mode'), any: tr('Any mode'), show: shown.label }, stories.map((story) => story.mode)),
    filter('promise', { label: tr('Promise'), any: tr('Any promise'), show: shown.ofProgram }, promises),
  ];
  for (const button of chapters.querySelectorAll('input')) button.checked ||= button.value === choice.get('chapter');
  for (const list of lists) for (const option of list.options) option.selected ||= option.value === choice.get(list.name);
  const unseen = element('label', {}, element('input', { type: 'checkbox', name: 'unseen', checked: choice.has('unseen') }), tr('Not seen'));
  return element('form', { role: 'search', autocomplete: 'off' }, query, chapters, element('div', { className: 'filters' }, ...lists, unseen));
}

/**
 * @param {Story} story
 * @param {URLSearchParams} choice
 */
function passes(story, choice) {
  const allows = (/** @type {string} */ name, /** @type {string[]} */ ...values) => !choice.has(name) || values.includes(choice.get(name));
  return allows('chapter', story.chapter, story.alsoIn) && allows('mode', story.mode) && allows('promise', story.promise);
}

/**
 * @param {number} count How many stories are shown.
 * @param {import('./search.js').Found} found What there was before the filters.
 * @param {number} seen
 */
function summary(count, found, seen) {
  if (count === 0 && found.stories.length > 0) return tr('These filters leave no story.');
  if (count === 0 && found.glossary.length === 0) return tr('Nothing was found. Try another word.');
  if (!found.isExact) return tr('Nothing matches exactly. This comes closest:');
  if (count === 0) return tr('Only the glossary has this.');
  if (count === 1) return seen > 0 ? tr('1 story, 1 seen') : tr('1 story');
  return seen > 0 ? tr('{count} stories, {seen} seen', { count, seen }) : tr('{count} stories', { count });
}
