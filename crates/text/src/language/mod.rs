//! Translation of user-visible text, in the style of gettext: the English text in the code is the lookup key.
//!
//! ```
//! use text::{msg, tr, trn};
//!
//! let (who, lost) = ("Alice", 2_u32);
//! assert_eq!(tr!("Play"), "Play");
//! assert_eq!(tr!("{who} reads {key}.", key = "cart"), "Alice reads cart.");
//! // The same English may need two translations.
//! assert_eq!(tr!(context: "button", "Read"), "Read");
//! // A language has its own plural forms.
//! assert_eq!(trn!(lost, "{lost} write is lost", "{lost} writes are lost"), "2 writes are lost");
//! // A constant stays English, and is translated where it is used.
//! const TITLE: &str = msg!("Read your writes");
//! assert_eq!(tr(TITLE), "Read your writes");
//! ```
//!
//! The language belongs to the thread, and is English until [`set_translations`] is called. Text for programs must be made [`in_english`].
//!
//! A sentence is wholly translated or wholly English, also if it is put together from several texts. For that, its parts
//! must be put together only by the macros and by the functions here, and never by `format!`, `+` or `join`.
//!
//! A *catalogue* holds the translations of one language. A *story* is a hand-written scenario of the simulator, and the *open*
//! story is the one on the screen. A story's texts and names are translated only if its title is.

mod compose;
mod tag;
pub mod template;
#[cfg(test)]
mod tests;
mod translator;

use std::cell::Cell;
use std::fmt::Display;

pub use compose::{
    capitalised, is_full_width, joined, listed, listed_with_or, sentences, uncapitalised,
};
pub use tag::{best_match, catalogues_for};
pub use translator::{Translations, set_translations};

/// The tag of the language that needs no catalogue.
pub const ENGLISH: &str = "en";
/// The catalogue context of a story's title.
pub const TITLE_CONTEXT: &str = "story title";
/// The catalogue context of all other texts of a story.
pub const STORY_CONTEXT: &str = "story";

/// Does the translating for the functions below. Only [`set_translations`] names the implementation, so the linker leaves it
/// out of an English-only program.
trait Backend {
    fn translate(&self, context: &str, text: &str) -> Option<&'static str>;
    /// Translates the English `template` and fills in the arguments. `plural` has the count, and the English plural template.
    fn filled(
        &self,
        context: &str,
        template: &str,
        plural: Option<(u64, &str)>,
        arguments: &[&dyn Display],
    ) -> String;
    /// Serves `map_text`. The methods below likewise serve `untranslated`, `open_story`, `story_text` and `tr_name`.
    fn reworded(&self, text: &str, change: &dyn Fn(&str) -> String) -> String;
    fn untranslated(&self, text: &str);
    fn open_story(&self, title: &str, names: &mut dyn Iterator<Item = &str>);
    fn story_text(&self, text: &str) -> Option<&'static str>;
    fn name(&self, name: &str) -> Option<&'static str>;
}

thread_local! {
    static BACKEND: Cell<Option<&'static dyn Backend>> = const { Cell::new(None) };
}

/// Whether this thread's language is not English.
pub fn is_translating() -> bool {
    BACKEND.get().is_some()
}

/// Sets this thread's language back to English.
pub fn reset_to_english() {
    BACKEND.set(None);
}

/// Runs `make` with translation switched off: for a document, a message for a program, or an error about one of these.
pub fn in_english<T>(make: impl FnOnce() -> T) -> T {
    let backend = BACKEND.take();
    let result = make();
    BACKEND.set(backend);
    result
}

/// Translates a text that `msg!` has marked.
#[inline(never)]
pub fn tr(text: &str) -> &str {
    tr_in("", text)
}

/// Like [`tr()`], for a text with a context.
#[inline(never)]
pub fn tr_in<'a>(context: &str, text: &'a str) -> &'a str {
    let translation = BACKEND
        .get()
        .and_then(|backend| backend.translate(context, text));
    translation.unwrap_or(text)
}

/// Like [`tr()`], for a text with `{placeholders}`. A placeholder without an argument stays as it is.
pub fn tr_with(text: &str, arguments: &[(&str, &dyn Display)]) -> String {
    // In the template, numbers replace the names. `filled` translates it, and inserts the arguments by number.
    let (template, names) = template::parse(text);
    let placeholders = Vec::from_iter(names.iter().map(|name| format!("{{{name}}}")));
    let argument_for = |(name, placeholder)| {
        let found = arguments
            .iter()
            .find(|(argument_name, _)| argument_name == name);
        found.map_or(placeholder as &dyn Display, |(_, argument)| *argument)
    };
    filled(
        &template,
        &Vec::from_iter(names.iter().zip(&placeholders).map(argument_for)),
    )
}

/// Marks a text that is never translated, such as an error about a document. A sentence that includes it then stays English.
pub fn untranslated(text: &str) -> &str {
    if let Some(backend) = BACKEND.get() {
        backend.untranslated(text);
    }
    text
}

/// Applies a `change` that suits every language, such as capitalising. The result can still be a part of a sentence.
pub fn map_text(text: &str, change: &dyn Fn(&str) -> String) -> String {
    match BACKEND.get() {
        Some(backend) => backend.reworded(text, change),
        None => change(text),
    }
}

/// Sets the open story, by its title and its names and values. If the title has no translation, nothing of the story is
/// translated. So what a user wrote stays as it is, even if the program has the same words.
pub fn open_story(title: &str, names: &mut dyn Iterator<Item = &str>) {
    if let Some(backend) = BACKEND.get() {
        backend.open_story(title, names);
    }
}

/// The title of a story that has none.
pub const UNTITLED: &str = crate::msg!("A figure");

/// Translates the title of any story, if the catalogue has it.
pub fn tr_title(title: &str) -> &str {
    if title == UNTITLED {
        return tr(UNTITLED);
    }
    let translation = BACKEND
        .get()
        .and_then(|backend| backend.translate(TITLE_CONTEXT, title));
    translation.unwrap_or(title)
}

/// Translates a text of the open story. See [`open_story`].
#[inline(never)]
pub fn story_text(text: &str) -> &str {
    BACKEND
        .get()
        .and_then(|backend| backend.story_text(text))
        .unwrap_or(text)
}

/// Translates a name or a value of the open story.
#[inline(never)]
pub fn tr_name(name: &str) -> &str {
    BACKEND
        .get()
        .and_then(|backend| backend.name(name))
        .unwrap_or(name)
}

/// What `tr!` with placeholders expands to.
#[doc(hidden)]
#[inline(never)]
pub fn filled(template: &str, arguments: &[&dyn Display]) -> String {
    filled_in("", template, arguments)
}

/// What `tr!` with a context and placeholders expands to.
#[doc(hidden)]
#[inline(never)]
pub fn filled_in(context: &str, template: &str, arguments: &[&dyn Display]) -> String {
    match BACKEND.get() {
        Some(backend) => backend.filled(context, template, None, arguments),
        None => template::fill(template, arguments),
    }
}

/// What `trn!` expands to.
#[doc(hidden)]
#[inline(never)]
pub fn counted(
    context: &str,
    count: u64,
    one: &str,
    many: &str,
    arguments: &[&dyn Display],
) -> String {
    let template = if count == 1 { one } else { many };
    match BACKEND.get() {
        Some(backend) => backend.filled(context, template, Some((count, many)), arguments),
        None => template::fill(template, arguments),
    }
}

/// What `trn!` can count.
#[doc(hidden)]
pub trait Count {
    fn count(self) -> u64;
}

macro_rules! counts {
    ($($number:ty),*) => {$(
        impl Count for $number {
            fn count(self) -> u64 {
                self as u64
            }
        }
    )*};
}
counts!(u8, u16, u32, u64, usize);
