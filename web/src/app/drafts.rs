//! What the visitor has typed and tried. It is still there after another page, another story, a reload or a closed tab.
//!
//! Each tab keeps its own. A new tab begins with what another one kept last. If the browser can't keep a text, it lasts
//! until the page is left. That is so in a sandboxed frame, and if the text is too long.

use std::cell::RefCell;

use controls::storage::drafts;
use web_sys::Storage;

use crate::platform;

/// Texts, by the name under which the browser keeps them.
pub struct Draft(&'static str);

/// A scenario that the visitor is writing.
pub const SCENARIO: Draft = Draft("replicascope.scenario");
/// The title of the story that was open when that was typed.
pub const SCENARIO_BESIDE: Draft = Draft("replicascope.scenario-beside");
/// The visitor's own stories that have run, with their comments and their formatting.
pub const STORIES: Draft = Draft("replicascope.stories");
/// The runs that the visitor has tried, by story.
pub const RUNS: Draft = Draft("replicascope.runs");
/// A history.
pub const HISTORY: Draft = Draft("replicascope.history");

thread_local! {
    /// The texts that the browser does not keep.
    static HERE: RefCell<Vec<(&'static str, String)>> = const { RefCell::new(Vec::new()) };
}

impl Draft {
    /// Keeps what the visitor has typed, in place of the current text. Empty texts are not kept.
    pub fn keep(&self, text: &str) {
        self.change(|kept| drafts::written(kept, text));
    }

    /// The current text, if there is one.
    pub fn kept(&self) -> Option<String> {
        let all = self.all();
        let text = drafts::current(&all);
        (!text.is_empty()).then(|| text.to_owned())
    }

    /// Notes that the page shows another text in place of the current one.
    pub fn set_aside(&self) {
        self.change(drafts::set_aside);
    }

    /// Whether there are texts that were set aside.
    pub fn has_replaced(&self) -> bool {
        drafts::has_replaced(&self.all())
    }

    /// Brings back the text that was set aside last.
    pub fn turn(&self) {
        self.change(drafts::turned);
    }

    /// Everything that is kept under this name.
    pub fn all(&self) -> String {
        let here = HERE.with_borrow(|here| {
            let found = here.iter().find(|(name, _)| *name == self.0);
            found.map(|(_, text)| text.clone())
        });
        let stored = || platform::kept_in(&storage()?, self.0);
        let last = || platform::kept(self.0);
        here.or_else(stored).or_else(last).unwrap_or_default()
    }

    /// Changes what is kept under this name.
    pub fn change(&self, change: impl FnOnce(&str) -> String) {
        let text = change(&self.all());
        HERE.with_borrow_mut(|here| here.retain(|(name, _)| *name != self.0));
        platform::keep(self.0, &text);
        // An empty text is kept too, so that this tab does not go back to the text of another one.
        let is_kept = storage().is_some_and(|storage| platform::keep_in(&storage, self.0, &text));
        if !is_kept {
            HERE.with_borrow_mut(|here| here.push((self.0, text)));
        }
    }
}

fn storage() -> Option<Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}
