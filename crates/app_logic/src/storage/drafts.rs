//! The format in which the browser stores what users write. Each function takes the stored string, and most return a new one.
//!
//! There are two such strings, both lists that are separated by NUL:
//! - the *drafts* of a text box: first the current text, then the texts that were set aside, the newest first;
//! - the user's own *stories*, each as a line with its title, a line with its URL fragment, and its text.

use text::language::UNTITLED;

use crate::links::address::{Address, StorySource};
use crate::store::PageState;
use crate::writing;

/// Separates two texts. Nobody types it.
const BETWEEN: char = '\0';

/// The longest text that a text box shows, in bytes. Browsers take too long to lay out more.
pub const SHOWN_BYTES_MAX: usize = 256 << 10;
/// The corresponding limit in lines. Each line costs as much as fifty bytes.
const SHOWN_LINES_MAX: usize = 5_000;

/// How many lines, and how many characters of them, stand for a story without a title.
const NAME_LINES: usize = 4;
const NAME_CHARS: usize = 120;

/// Whether a text is too long for a box.
pub fn is_long(text: &str) -> bool {
    text.len() > SHOWN_BYTES_MAX || text.lines().nth(SHOWN_LINES_MAX).is_some()
}

/// The text that the user works on. Empty while the box shows a text that the page has put there, such as an example.
pub fn current(stored: &str) -> &str {
    stored.split(BETWEEN).next().unwrap_or_default()
}

/// All texts but the current one, the newest first. Empty if there are none.
fn set_aside_texts(stored: &str) -> &str {
    stored.split_once(BETWEEN).map_or("", |(_, others)| others)
}

/// Whether there are texts that [`rotated`] brings back.
pub fn has_set_aside(stored: &str) -> bool {
    !set_aside_texts(stored).is_empty()
}

/// Replaces the current text after the user has edited it. A blank text is not kept.
pub fn with_current(stored: &str, text: &str) -> String {
    let text = if text.trim().is_empty() { "" } else { text };
    match set_aside_texts(stored) {
        "" => text.to_owned(),
        others => format!("{text}{BETWEEN}{others}"),
    }
}

/// Sets the current text aside, because the page puts another text into the box.
pub fn set_aside(stored: &str) -> String {
    match current(stored) {
        "" => stored.to_owned(),
        _ => format!("{BETWEEN}{kept}", kept = stored),
    }
}

/// Makes the newest text that was set aside the current one. The current one becomes the oldest, so nothing is lost.
pub fn rotated(stored: &str) -> String {
    match (current(stored), set_aside_texts(stored)) {
        (text, "") | ("", text) => text.to_owned(),
        (text, others) => format!("{others}{BETWEEN}{text}"),
    }
}

/// Merges this browser tab's texts with the `shared` ones of all tabs: its own first, then those that only other tabs have added.
/// `before` is what this tab had before its last change. A shared text that is in `before` but not in `this_tab` is dropped.
pub fn merged(this_tab: &str, before: &str, shared: &str) -> String {
    let contains = |texts: &str, text: &str| texts.split(BETWEEN).any(|other| other == text);
    let mut all = this_tab.to_owned();
    for text in shared.split(BETWEEN) {
        if !text.is_empty() && !contains(before, text) && !contains(&all, text) {
            all.push(BETWEEN);
            all += text;
        }
    }
    all
}

/// A story that the user wrote and ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UserStory<'a> {
    /// The story's title.
    pub title: &'a str,
    /// The URL fragment that opens the story.
    pub address: &'a str,
    /// The story's source, as it was written.
    pub text: &'a str,
}

impl UserStory<'_> {
    /// The title, or else the first lines. `web/js/gallery/kept.js` has the same rule.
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

    /// Whether this story has the same text as `old`, or only adds a title to it.
    fn replaces(&self, old: &UserStory) -> bool {
        let is_title = |line: &&str| line.trim_start().starts_with("title ");
        let untitled = self.text.lines().filter(|line| !is_title(line));
        let only_adds_title = !old.has_title() && untitled.eq(old.text.lines());
        self.text == old.text || only_adds_title
    }

    fn has_title(&self) -> bool {
        self.title != UNTITLED && !self.title.trim().is_empty()
    }
}

/// The stories without their earlier versions, which are those with the title of a newer story.
pub fn newest_versions<'a>(stories: &'a [UserStory<'a>]) -> Vec<&'a UserStory<'a>> {
    let mut newest: Vec<&UserStory> = Vec::new();
    for story in stories {
        if !story.has_title() || newest.iter().all(|newer| newer.title != story.title) {
            newest.push(story);
        }
    }
    newest
}

/// The user's own stories, the newest first.
pub fn stories(stored: &str) -> Vec<UserStory<'_>> {
    let read = |story| {
        let (title, rest) = str::split_once(story, '\n')?;
        let (address, text) = rest.split_once('\n')?;
        Some(UserStory {
            title,
            address,
            text,
        })
    };
    stored.split(BETWEEN).filter_map(read).collect()
}

/// Adds a story, and removes any older one with the same text. Those with only the same title stay, as earlier versions. The only
/// limit is that of the browser's storage.
pub fn with_story(stored: &str, new: UserStory) -> String {
    let title = new.title.replace('\n', " ");
    let mut all = format!("{title}\n{}\n{}", new.address, new.text);
    for old in stories(stored).into_iter().filter(|old| !new.replaces(old)) {
        all += &format!("{BETWEEN}{}\n{}\n{}", old.title, old.address, old.text);
    }
    all
}

/// The source text of the open run: as its author wrote it, if the scenario is still the same. `stored` has the user's stories.
pub fn text_of_run(stored: &str, state: &PageState) -> String {
    let scenario = &state.scenario;
    let is_source =
        |text: &str| writing::read(text).is_ok_and(|read| read.document == scenario.document);
    let is_source_story = |story: &&UserStory| {
        if is_long(story.text) {
            // The address of a long text has its scenario on one line, and is read much faster.
            Address::read(story.address).is_ok_and(|address| {
                address.story == StorySource::Text(scenario.document.to_string())
            })
        } else {
            is_source(story.text)
        }
    };
    let all = stories(stored);
    match all
        .iter()
        .filter(|story| story.title == scenario.title)
        .find(is_source_story)
    {
        Some(story) => story.text.to_owned(),
        None if writing::is_laid_out(&state.story_text) && is_source(&state.story_text) => {
            state.story_text.to_string()
        }
        None => state.scenario_text(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replaced_text_comes_back_whatever_is_typed_in_its_place() {
        let mine = with_current("", "mine");
        assert!(!has_set_aside(&mine));
        let example = set_aside(&mine);
        assert_eq!((current(&example), has_set_aside(&example)), ("", true));
        // An example that nobody has changed is not the user's.
        assert_eq!(rotated(&example), mine);
        let typed = with_current(&with_current(&example, "example "), "example 2");
        let back = rotated(&typed);
        assert_eq!((current(&back), has_set_aside(&back)), ("mine", true));
        assert_eq!(current(&rotated(&back)), "example 2");
    }

    #[test]
    fn a_tab_changes_its_own_text_and_leaves_those_of_other_tabs() {
        let shared = merged("b", "", &merged("a", "", ""));
        let shared = merged("a, longer", "a", &shared);
        assert_eq!(shared, "a, longer\0b");
        assert_eq!(merged("b", "b", &shared), "b\0a, longer");
        // The other tab's text does not become the current one.
        let emptied = merged("", "a, longer", &shared);
        assert_eq!((current(&emptied), &*rotated(&emptied)), ("", "b"));
    }

    #[test]
    fn a_text_is_too_long_by_its_bytes_or_by_its_lines() {
        for (of, most) in [(" ", SHOWN_BYTES_MAX), ("{\n", SHOWN_LINES_MAX)] {
            assert!(!is_long(&of.repeat(most)));
            assert!(is_long(&of.repeat(most + 1)));
        }
    }

    #[test]
    fn of_several_texts_none_is_lost() {
        let texts = ["one", "two", "three"];
        let kept = texts.iter().fold(String::new(), |kept, text| {
            with_current(&set_aside(&set_aside(&kept)), text)
        });
        let mut seen = vec![kept];
        for _ in texts {
            seen.push(rotated(&seen[seen.len() - 1]));
        }
        let seen: Vec<&str> = seen.iter().map(|kept| current(kept)).collect();
        assert_eq!(seen, ["three", "two", "one", "three"]);
    }

    #[test]
    fn a_text_that_was_emptied_is_not_kept() {
        assert_eq!(with_current("mine", " \n"), "");
        let emptied = with_current(&with_current(&set_aside("old"), "new"), "");
        assert_eq!(rotated(&emptied), "old");
    }

    #[test]
    fn no_story_replaces_another_whatever_their_titles_and_their_number() {
        let texts = Vec::from_iter(
            (0..30).map(|number| (format!("?story={number}"), format!("{{\n// {number}\n}}"))),
        );
        let all = Vec::from_iter(texts.iter().map(|(address, text)| UserStory {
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
