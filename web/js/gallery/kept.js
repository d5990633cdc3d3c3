// What the page has kept in this browser about the visitor's stories.

/**
 * The names of the stories that were played to their end, and of the puzzles that were solved: see `web/src/app/progress.rs`
 * and `crates/app_logic/src/puzzles/levels.rs`.
 */
export function seenStories() {
  const solved = kept('localStorage', 'replicascope.puzzles')?.replaceAll('*', '').split(' ').slice(1) ?? [];
  return new Set([...(kept('localStorage', 'replicascope.seen')?.split(' ') ?? []), ...solved]);
}

/** The title of each text without one: see `crates/text/src/language/mod.rs`. */
const UNTITLED = 'A figure';

/** @typedef {{ address: string, lines: string[] }} Version One text of a story. */

/**
 * The stories that the visitor wrote, the newest first. Texts with the same title are versions of one story:
 * see `crates/app_logic/src/storage/drafts.rs`.
 * @returns {{ title: string, versions: Version[] }[]}
 */
export function ownStories() {
  // A tab has stories of its own if the browser has refused to keep them.
  const all = [kept('sessionStorage', 'replicascope.stories'), kept('localStorage', 'replicascope.stories')].join('\0');
  const stories = new Map();
  for (const story of new Set(all.split('\0'))) {
    const [title, address, ...lines] = story.split('\n');
    const hasTitle = title !== UNTITLED && title.trim() !== '';
    const key = hasTitle ? title : address;
    if (address) stories.set(key, { title: hasTitle ? title : firstLines(lines), versions: [...(stories.get(key)?.versions ?? []), { address, lines }] });
  }
  return [...stories.values()];
}

/**
 * What stands for a story without a title, as in `Own::name`.
 * @param {string[]} lines
 */
const firstLines = (lines) => [...lines.map((line) => line.trim()).filter(Boolean).slice(0, 4).join(' · ')].slice(0, 120).join('');

/** @param {Version[]} versions */
export function deleteVersions(versions) {
  const addresses = new Set(versions.map(({ address }) => address));
  for (const storage of /** @type {const} */ (['sessionStorage', 'localStorage'])) {
    const others = kept(storage, 'replicascope.stories')?.split('\0').filter((story) => !addresses.has(story.split('\n', 2)[1]));
    if (others) window[storage].setItem(ofSite('replicascope.stories'), others.join('\0'));
  }
}

/** @param {string} name */
const ofSite = (name) => `${name}:${location.pathname.replace(/[^/]*$/, '')}`;

/**
 * A text of this site. Until the site has its own, it is the one that version 1 kept for the whole origin.
 * @param {'localStorage' | 'sessionStorage'} storage
 * @param {string} name
 */
function kept(storage, name) {
  try {
    return window[storage].getItem(ofSite(name)) ?? window[storage].getItem(name);
  } catch {
    // A sandboxed frame has no storage.
    return null;
  }
}
