//! Saves the user's work in the browser: the editors' drafts, their own stories (hand-written scenarios), and the runs
//! that they have tried.
//!
//! All tabs share `localStorage`, so every write re-reads it and replaces only this tab's data. A tab also has its own copy
//! in `sessionStorage` and in memory, in case storage is full or blocked.
//!
//! Storage holds strings, so a list of texts is encoded as one string, with the current text first. The pure functions of
//! [`app_logic::storage::drafts`] take such a string and return the changed one.
//!
//! `read_shared` reads `localStorage`. `read_tab` and `write_tab` access this tab's own copy.

use std::cell::RefCell;
use std::thread::LocalKey;

use app_logic::storage::drafts;
use gloo_events::EventListener;
use text::tr;
use web_sys::Storage;

use crate::platform;

/// The warning for a draft that could not be saved.
pub const TEXT_NOT_SAVED: &str = "This text is not saved, because the browser’s storage is full or blocked. Copy it before you leave.";
/// The warning for a user's story that could not be saved.
pub const STORY_NOT_SAVED: &str = "Your story is not saved, because the browser’s storage is full or blocked. To keep it, copy the address of this page.";

/// The warning for unsaved progress: a score, a solved puzzle, a finished story, or the runs that the user has tried.
pub fn progress_not_saved_message() -> &'static str {
    tr!("Your progress is not saved, because the browser’s storage is full or blocked.")
}

/// Stores the stories that the user has written and run, with their comments and formatting.
const STORIES_KEY: &str = "replicascope.stories";
/// Stores the runs that the user has tried, by story.
const RUNS_KEY: &str = "replicascope.runs";

/// The saved texts of one editor: the current text, and earlier ones that were set aside and can be restored.
///
/// Each tab has its own current text, initially the one last typed in any tab. Other tabs' texts count as set aside.
#[derive(Clone, Copy)]
pub struct Draft {
    key: &'static str,
}

/// The draft of the scenario editor.
pub const SCENARIO_DRAFT: Draft = Draft {
    key: "replicascope.scenario",
};
/// The draft of the history checker's input.
pub const HISTORY_DRAFT: Draft = Draft {
    key: "replicascope.history",
};

/// A small map from storage keys to values. The function `insert` sets a value, and returns the previous one.
type KeyMap<T> = RefCell<Vec<(&'static str, T)>>;

thread_local! {
    /// This tab's values, including those that `sessionStorage` has rejected.
    static TAB_CACHE: KeyMap<String> = const { RefCell::new(Vec::new()) };
    /// For each draft that this tab has changed, whether the last write to `localStorage` succeeded.
    static IS_SAVED: KeyMap<bool> = const { RefCell::new(Vec::new()) };
}

impl Draft {
    /// Replaces the current text. A blank text is saved as no text.
    pub fn save(self, text: &str) {
        self.update(|tab_texts| drafts::with_current(tab_texts, text));
    }

    /// The current text, if there is one.
    pub fn current_text(self) -> Option<String> {
        let tab_texts = self.tab_texts();
        let text = drafts::current(&tab_texts);
        (!text.is_empty()).then(|| text.to_owned())
    }

    /// Whether there is a current text that could not be written to `localStorage`.
    pub fn is_unsaved(self) -> bool {
        let failed_write = (self.key, false);
        self.current_text().is_some()
            && IS_SAVED.with_borrow(|writes| writes.contains(&failed_write))
    }

    /// Sets the current text aside. Call this before the editor shows another text, such as an example.
    pub fn set_aside(self) {
        self.update(drafts::set_aside);
    }

    /// Whether there is a text that can be restored.
    pub fn has_previous_text(self) -> bool {
        drafts::has_set_aside(&self.with_other_tabs(&self.tab_texts()))
    }

    /// Makes the text that was set aside last the current one. Repeated calls cycle through all texts.
    pub fn restore_previous_text(self) {
        // This rotates the list, so no text is lost.
        self.update(|tab_texts| drafts::rotated(&self.with_other_tabs(tab_texts)));
    }

    /// This tab's texts, encoded as one string. The first read caches them, so other tabs can't change them later.
    fn tab_texts(self) -> String {
        let texts = read_tab(self.key).unwrap_or_else(|| read_shared(self.key));
        let is_first_read = insert(&TAB_CACHE, self.key, texts.clone()).is_none();
        // After a reload, `sessionStorage` may hold a text that `localStorage` rejected. Try to save it again.
        if is_first_read && !read_shared(self.key).contains(drafts::current(&texts)) {
            // The old and the new texts are the same, so nothing is removed.
            self.write(&texts, &texts);
        }
        texts
    }

    fn with_other_tabs(self, tab_texts: &str) -> String {
        union(tab_texts, &read_shared(self.key))
    }

    /// Applies `change` to this tab's texts, and saves the result.
    fn update(self, change: impl FnOnce(&str) -> String) {
        let old = self.tab_texts();
        self.write(&old, &change(&old));
    }

    /// Stores this tab's `new` texts. In `localStorage`, they replace its `old` ones, and other tabs' texts stay.
    fn write(self, old: &str, new: &str) {
        write_tab(self.key, new);
        let merged = drafts::merged(new, old, &read_shared(self.key));
        let is_saved = platform::store(self.key, &merged);
        let is_first_write = insert(&IS_SAVED, self.key, is_saved).is_none();
        if is_first_write && let Some(window) = web_sys::window() {
            EventListener::new(&window, "storage", move |_| self.resave_if_overwritten()).forget();
        }
    }

    /// Adds the current text to `localStorage` again if it is gone. That happens when another tab starts with it and edits it.
    fn resave_if_overwritten(self) {
        let shared = read_shared(self.key);
        let merged = union(&shared, drafts::current(&self.tab_texts()));
        if merged != shared {
            let is_saved = platform::store(self.key, &merged);
            insert(&IS_SAVED, self.key, is_saved);
        }
    }
}

/// The user's stories from all tabs, encoded as one string. `web/js/gallery/kept.js` reads them, too.
pub fn user_stories() -> String {
    let unsaved = read_tab(STORIES_KEY).unwrap_or_default();
    union(&unsaved, &read_shared(STORIES_KEY))
}

/// Applies `change` to the user's stories. Returns whether `localStorage` accepted them; if not, only this tab has them.
pub fn update_user_stories(change: impl FnOnce(&str) -> String) -> bool {
    let stories = change(&user_stories());
    let is_saved = platform::store(STORIES_KEY, &stories);
    let unsaved = if is_saved { "" } else { &stories };
    write_tab(STORIES_KEY, unsaved);
    is_saved
}

/// The runs that the user has tried, encoded as one string. This tab's come first, then those of all tabs.
pub fn saved_runs() -> String {
    match read_tab(RUNS_KEY).filter(|runs| !runs.is_empty()) {
        Some(tab_runs) => format!("{tab_runs}\n{}", read_shared(RUNS_KEY)),
        None => read_shared(RUNS_KEY),
    }
}

/// Applies `change` both to this tab's saved runs and to the shared ones. Returns whether `localStorage` accepted them.
pub fn update_saved_runs(change: impl Fn(&str) -> String) -> bool {
    write_tab(RUNS_KEY, &change(&read_tab(RUNS_KEY).unwrap_or_default()));
    platform::store(RUNS_KEY, &change(&read_shared(RUNS_KEY)))
}

/// The texts of `first`, followed by those that only `second` has.
fn union(first: &str, second: &str) -> String {
    let to_remove = "";
    drafts::merged(first, to_remove, second)
}

/// Reads from `localStorage`. A missing value is empty.
fn read_shared(key: &str) -> String {
    platform::load(key).unwrap_or_default()
}

/// Reads this tab's value from memory, or else from `sessionStorage`.
fn read_tab(key: &str) -> Option<String> {
    let cached = TAB_CACHE.with_borrow(|cache| {
        let (_, value) = cache.iter().find(|(other_key, _)| *other_key == key)?;
        Some(value.clone())
    });
    cached.or_else(|| platform::load_from(&session_storage()?, key))
}

/// Writes this tab's value. An empty value is stored too, so that reads don't fall back to another tab's value.
fn write_tab(key: &'static str, value: &str) {
    insert(&TAB_CACHE, key, value.to_owned());
    if let Some(storage) = session_storage() {
        platform::store_in(&storage, key, value);
    }
}

/// Sets the value of `key`, and returns its previous value.
fn insert<T>(map: &'static LocalKey<KeyMap<T>>, key: &'static str, value: T) -> Option<T> {
    map.with_borrow_mut(|entries| {
        let index = entries.iter().position(|(other_key, _)| *other_key == key);
        entries.push((key, value));
        let (_, previous) = entries.swap_remove(index?);
        Some(previous)
    })
}

fn session_storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}
