//! What visitors write, as the browser keeps it: several texts in one string.

use text::language::UNTITLED;

use crate::links::address::{Address, StorySource};
use crate::store::PageState;
use crate::writing;

/// Stands between two texts. Nobody types it.
const BETWEEN: char = '\0';

/// The longest text that a box shows, in bytes. Browsers take too long to lay out more.
pub const SHOWN_BYTES: usize = 256 << 10;
/// The same in lines. Each costs as much as fifty bytes.
const SHOWN_LINES: usize = 5_000;

/// How many lines, and how many characters of them, stand for a story without a title.
const NAME_LINES: usize = 4;
const NAME_CHARS: usize = 120;

/// Whether a text is too long for a box.
pub fn is_long(text: &str) -> bool {
    text.len() > SHOWN_BYTES || text.lines().nth(SHOWN_LINES).is_some()
}

/// The text that the visitor works on. It is empty if the box has a text of the page's.
pub fn current(kept: &str) -> &str {
    kept.split(BETWEEN).next().unwrap_or_default()
}

/// The texts whose place another one has taken, the newest first; empty if there are none.
fn replaced(kept: &str) -> &str {
    kept.split_once(BETWEEN).map_or("", |(_, others)| others)
}

/// Whether there are texts that [`turned`] brings back.
pub fn has_replaced(kept: &str) -> bool {
    !replaced(kept).is_empty()
}

/// After the visitor has changed the current text. A blank text is not kept.
pub fn written(kept: &str, text: &str) -> String {
    let text = if text.trim().is_empty() { "" } else { text };
    match replaced(kept) {
        "" => text.to_owned(),
        others => format!("{text}{BETWEEN}{others}"),
    }
}

/// After the page has put another text in the place of the current one.
pub fn set_aside(kept: &str) -> String {
    match current(kept) {
        "" => kept.to_owned(),
        _ => format!("{BETWEEN}{kept}"),
    }
}

/// With the newest replaced text as the current one. The current one becomes the oldest, so nothing is lost.
pub fn turned(kept: &str) -> String {
    match (current(kept), replaced(kept)) {
        (text, "") | ("", text) => text.to_owned(),
        (text, others) => format!("{others}{BETWEEN}{text}"),
    }
}

/// A tab's texts, followed by those that only other tabs have put among the `shared` ones. `before` is what the tab had before
/// its last change: a tab takes away no other text than these.
pub fn merged(own: &str, before: &str, shared: &str) -> String {
    let is_in = |texts: &str, text: &str| texts.split(BETWEEN).any(|it| it == text);
    let mut all = own.to_owned();
    for text in shared.split(BETWEEN) {
        if !text.is_empty() && !is_in(before, text) && !is_in(&all, text) {
            all.push(BETWEEN);
            all += text;
        }
    }
    all
}

/// A story that the visitor wrote and ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Own<'a> {
    /// Its title.
    pub title: &'a str,
    /// The part of the page's address after the `#` that opens it.
    pub address: &'a str,
    /// Its text, as it was written.
    pub text: &'a str,
}

impl Own<'_> {
    /// Its title, or else its first lines. `web/js/gallery/kept.js` has the same rule.
    pub fn name(&self) -> String {
        if self.has_title() {
            return self.title.to_owned();
        }
        let lines = self
            .text
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty());
        let start = Vec::from_iter(lines.take(NAME_LINES)).join(" · ");
        start.chars().take(NAME_CHARS).collect()
    }

    /// Whether it is the same text, or the same with a title in place of none.
    fn replaces(&self, old: &Own) -> bool {
        let is_title = |line: &&str| line.trim_start().starts_with("title ");
        let untitled = self.text.lines().filter(|line| !is_title(line));
        self.text == old.text || !old.has_title() && untitled.eq(old.text.lines())
    }

    fn has_title(&self) -> bool {
        self.title != UNTITLED && !self.title.trim().is_empty()
    }
}

/// Without the earlier versions: those with the title of a newer story.
pub fn newest_versions<'a>(stories: &'a [Own<'a>]) -> Vec<&'a Own<'a>> {
    let mut newest: Vec<&Own> = Vec::new();
    for story in stories {
        if !story.has_title() || newest.iter().all(|newer| newer.title != story.title) {
            newest.push(story);
        }
    }
    newest
}

/// The visitor's own stories, the newest first.
pub fn stories(kept: &str) -> Vec<Own<'_>> {
    let read = |story| {
        let (title, rest) = str::split_once(story, '\n')?;
        let (address, text) = rest.split_once('\n')?;
        Some(Own {
            title,
            address,
            text,
        })
    };
    kept.split(BETWEEN).filter_map(read).collect()
}

/// With one more story. Only the same text is replaced, and the gallery shows texts with one title as the versions of one
/// story. The limit is that of the browser's storage.
pub fn with_story(kept: &str, new: Own) -> String {
    let title = new.title.replace('\n', " ");
    let mut all = format!("{title}\n{}\n{}", new.address, new.text);
    for old in stories(kept).into_iter().filter(|old| !new.replaces(old)) {
        all += &format!("{BETWEEN}{}\n{}\n{}", old.title, old.address, old.text);
    }
    all
}

/// The text of the store's run: as its author wrote it, if the scenario is still the same. `kept` are the visitor's own stories.
pub fn text_of_run(kept: &str, store: &PageState) -> String {
    let scenario = &store.scenario;
    let is_it = |text: &str| writing::read(text).is_ok_and(|it| it.document == scenario.document);
    let is_own = |own: &&Own| {
        if is_long(own.text) {
            // The address of a long text has its scenario on one line, and is read much faster.
            Address::read(own.address)
                .is_ok_and(|it| it.story == StorySource::Text(scenario.document.to_string()))
        } else {
            is_it(own.text)
        }
    };
    let all = stories(kept);
    match all
        .iter()
        .filter(|own| own.title == scenario.title)
        .find(is_own)
    {
        Some(own) => own.text.to_owned(),
        None if writing::is_laid_out(&store.story_text) && is_it(&store.story_text) => {
            store.story_text.to_string()
        }
        None => store.scenario_text(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replaced_text_comes_back_whatever_is_typed_in_its_place() {
        let mine = written("", "mine");
        assert!(!has_replaced(&mine));
        let example = set_aside(&mine);
        assert_eq!((current(&example), has_replaced(&example)), ("", true));
        // An example that nobody has changed is not the visitor's.
        assert_eq!(turned(&example), mine);
        let typed = written(&written(&example, "example "), "example 2");
        let back = turned(&typed);
        assert_eq!((current(&back), has_replaced(&back)), ("mine", true));
        assert_eq!(current(&turned(&back)), "example 2");
    }

    #[test]
    fn a_tab_changes_its_own_text_and_leaves_those_of_other_tabs() {
        let shared = merged("b", "", &merged("a", "", ""));
        let shared = merged("a, longer", "a", &shared);
        assert_eq!(shared, "a, longer\0b");
        assert_eq!(merged("b", "b", &shared), "b\0a, longer");
        // The other tab's text does not become the current one.
        let emptied = merged("", "a, longer", &shared);
        assert_eq!((current(&emptied), &*turned(&emptied)), ("", "b"));
    }

    #[test]
    fn a_text_is_too_long_by_its_bytes_or_by_its_lines() {
        for (of, most) in [(" ", SHOWN_BYTES), ("{\n", SHOWN_LINES)] {
            assert!(!is_long(&of.repeat(most)));
            assert!(is_long(&of.repeat(most + 1)));
        }
    }

    #[test]
    fn of_several_texts_none_is_lost() {
        let texts = ["one", "two", "three"];
        let kept = texts.iter().fold(String::new(), |kept, text| {
            written(&set_aside(&set_aside(&kept)), text)
        });
        let mut seen = vec![kept];
        for _ in texts {
            seen.push(turned(&seen[seen.len() - 1]));
        }
        let seen: Vec<&str> = seen.iter().map(|kept| current(kept)).collect();
        assert_eq!(seen, ["three", "two", "one", "three"]);
    }

    #[test]
    fn a_text_that_was_emptied_is_not_kept() {
        assert_eq!(written("mine", " \n"), "");
        let emptied = written(&written(&set_aside("old"), "new"), "");
        assert_eq!(turned(&emptied), "old");
    }

    #[test]
    fn no_story_replaces_another_whatever_their_titles_and_their_number() {
        let texts = Vec::from_iter(
            (0..30).map(|number| (format!("?story={number}"), format!("{{\n// {number}\n}}"))),
        );
        let all = Vec::from_iter(texts.iter().map(|(address, text)| Own {
            title: "A figure",
            address,
            text,
        }));
        let kept = all
            .iter()
            .rev()
            .fold(String::new(), |kept, own| with_story(&kept, *own));
        assert_eq!(stories(&kept), all);
        let again = with_story(&kept, all[7]);
        assert_eq!((stories(&again).len(), stories(&again)[0]), (30, all[7]));
        assert_eq!(stories(""), []);
    }
}
