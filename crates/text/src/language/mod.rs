//! Translates a text where it is made, as gettext does. The English template is the key.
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
//! A thread speaks English until it calls [`speak`]. What a program reads must be made [`in_english`].
//!
//! A sentence is wholly translated or wholly English, also if it is put together from several texts. For that, its parts
//! must be put together only by the macros and by the functions here, and never by `format!`, `+` or `join`.

mod speaker;
mod tag;
pub mod template;
#[cfg(test)]
mod tests;
mod words;

use std::cell::Cell;
use std::fmt::Display;

pub use speaker::{Translations, speak};
pub use tag::{best_match, catalogues_for};
pub use words::{capital, either, is_square, joined, listed, sentences, uncapitalised};

/// The tag of the language that needs no catalogue.
pub const ENGLISH: &str = "en";
/// The context of a story's title. A story is translated only if its title is.
pub const STORY_TITLE: &str = "story title";
/// The context of all other words of a story.
pub const STORY: &str = "story";

/// What a language does. Only [`speak`] names the code for it, so that a program for English does not contain that.
trait Speaker {
    fn plain(&self, context: &str, text: &str) -> Option<&'static str>;
    /// `template` is the English one. `plural` has the count, and the English template for many.
    fn filled(
        &self,
        context: &str,
        template: &str,
        plural: Option<(u64, &str)>,
        arguments: &[&dyn Display],
    ) -> String;
    fn reworded(&self, text: &str, change: &dyn Fn(&str) -> String) -> String;
    fn untranslated(&self, text: &str);
    fn open_story(&self, title: &str, names: &mut dyn Iterator<Item = &str>);
    fn story_text(&self, text: &str) -> Option<&'static str>;
    fn name(&self, name: &str) -> Option<&'static str>;
}

thread_local! {
    static SPEAKER: Cell<Option<&'static dyn Speaker>> = const { Cell::new(None) };
}

/// Whether this thread speaks another language than English.
pub fn is_translating() -> bool {
    SPEAKER.get().is_some()
}

/// From now on, this thread speaks English.
pub fn speak_english() {
    SPEAKER.set(None);
}

/// Makes something in English: a document, a message for a program, or an error about one of these.
pub fn in_english<T>(make: impl FnOnce() -> T) -> T {
    let speaker = SPEAKER.take();
    let made = make();
    SPEAKER.set(speaker);
    made
}

/// A text that `msg!` has marked, in the language in use.
#[inline(never)]
pub fn tr(text: &str) -> &str {
    tr_in("", text)
}

/// The same for a text with a context.
#[inline(never)]
pub fn tr_in<'a>(context: &str, text: &'a str) -> &'a str {
    let translation = SPEAKER.get().and_then(|it| it.plain(context, text));
    translation.unwrap_or(text)
}

/// The same for a text with `{placeholders}`. One that has no argument here stays as it is.
pub fn tr_with(text: &str, arguments: &[(&str, &dyn Display)]) -> String {
    let (template, names) = template::read(text);
    let unknown = Vec::from_iter(names.iter().map(|name| format!("{{{name}}}")));
    let named = |(name, unknown)| {
        let found = arguments.iter().find(|(each, _)| each == name);
        found.map_or(unknown as &dyn Display, |(_, argument)| *argument)
    };
    filled(
        &template,
        &Vec::from_iter(names.iter().zip(&unknown).map(named)),
    )
}

/// Says that a text is English in every language, as an error about a document is. So a sentence around it stays English.
pub fn untranslated(text: &str) -> &str {
    if let Some(speaker) = SPEAKER.get() {
        speaker.untranslated(text);
    }
    text
}

/// A text after a change that suits every language, such as a capital letter. It can still be a part of a sentence.
pub fn reworded(text: &str, change: &dyn Fn(&str) -> String) -> String {
    match SPEAKER.get() {
        Some(speaker) => speaker.reworded(text, change),
        None => change(text),
    }
}

/// Says which story is open, and which names and values it has. Its words are translated only if its title is.
/// So what a user wrote stays as it is, even if the program has the same words.
pub fn open_story(title: &str, names: &mut dyn Iterator<Item = &str>) {
    if let Some(speaker) = SPEAKER.get() {
        speaker.open_story(title, names);
    }
}

/// The title of a text that has none.
pub const UNTITLED: &str = crate::msg!("A figure");

/// The title of any story, as it is shown.
pub fn title(title: &str) -> &str {
    if title == UNTITLED {
        return tr(UNTITLED);
    }
    let translation = SPEAKER.get().and_then(|it| it.plain(STORY_TITLE, title));
    translation.unwrap_or(title)
}

/// What the author of the open story wrote, as it is shown. See [`open_story`].
#[inline(never)]
pub fn story_text(text: &str) -> &str {
    SPEAKER
        .get()
        .and_then(|it| it.story_text(text))
        .unwrap_or(text)
}

/// A name or a value of the open story, as it is shown.
#[inline(never)]
pub fn name(name: &str) -> &str {
    SPEAKER.get().and_then(|it| it.name(name)).unwrap_or(name)
}

#[doc(hidden)]
#[inline(never)]
pub fn filled(template: &str, arguments: &[&dyn Display]) -> String {
    filled_in("", template, arguments)
}

#[doc(hidden)]
#[inline(never)]
pub fn filled_in(context: &str, template: &str, arguments: &[&dyn Display]) -> String {
    match SPEAKER.get() {
        Some(speaker) => speaker.filled(context, template, None, arguments),
        None => template::fill(template, arguments),
    }
}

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
    match SPEAKER.get() {
        Some(speaker) => speaker.filled(context, template, Some((count, many)), arguments),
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
