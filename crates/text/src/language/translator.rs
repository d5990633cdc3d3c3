//! The backend that translates, and keeps each sentence in one language.
//!
//! A translated text is a plain `String`, which may become an argument of another template. So the translator remembers
//! its recent outputs, each with its English original. If a template or one of its arguments has no translation, the whole
//! text is made from the English originals.
//!
//! A *template* is a text with numbered placeholders, called *holes*. A *catalogue* holds the translations of one language.
//! A *story* is a hand-written scenario. Its texts, and the names in it, are translated only if its title is.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::fmt::Display;
use std::mem;

use super::template::{fill, renumber_holes};
use super::{BACKEND, Backend, STORY_CONTEXT, TITLE_CONTEXT};

/// At least this many recent texts are remembered. That is enough, because a sentence is made right after its parts.
const GENERATION_SIZE: usize = 4096;

/// The translations of one language.
pub trait Translations {
    /// Returns the translation of a [template](super::template). Each of its holes (numbered placeholders) has the number
    /// of the English hole that it stands for. With a count, `template` is the English plural, and the result is the form for
    /// that count.
    fn find(&self, context: &str, template: &str, count: Option<u64>) -> Option<&str>;
}

/// Maps each output to its English original. `None` marks an output that has no translation, and so is English itself.
type Originals = HashMap<String, Option<String>>;

thread_local! {
    static TRANSLATIONS: Cell<Option<&'static dyn Translations>> = const { Cell::new(None) };
    /// Two generations: the current one, and the one before it.
    static RECENT: RefCell<[Originals; 2]> = RefCell::default();
    static IS_STORY_TRANSLATED: Cell<bool> = const { Cell::new(false) };
    /// The names and values of the open story, each with its translation.
    static NAMES: RefCell<HashMap<String, Option<&'static str>>> = RefCell::default();
}

/// Sets this thread's language.
pub fn set_translations(translations: &'static dyn Translations) {
    TRANSLATIONS.set(Some(translations));
    RECENT.take();
    // A story without a title or names stands for no open story.
    Translator.open_story("", &mut [].into_iter());
    BACKEND.set(Some(&Translator));
}

fn find(context: &str, template: &str, count: Option<u64>) -> Option<&'static str> {
    TRANSLATIONS.get()?.find(context, template, count)
}

/// Records the English original of an output. With `None`, the output has no translation.
fn remember(text: &str, english: Option<&str>) {
    RECENT.with_borrow_mut(|[current, previous]| {
        if current.get(text).map(Option::as_deref) == Some(english) {
            return;
        }
        if current.len() >= GENERATION_SIZE {
            *previous = mem::take(current);
        }
        current.insert(text.to_owned(), english.map(str::to_owned));
    });
}

/// The English original of a text, or `None` if the text lacks a translation, and so keeps a sentence around it English.
/// An untranslated name, and a text that was never output, such as a number, suit every language: each is its own original.
fn english_of(text: &str) -> Option<String> {
    let is_untranslated_name = NAMES.with_borrow(|names| names.get(text) == Some(&None));
    if is_untranslated_name {
        return Some(text.to_owned());
    }
    let remembered = RECENT.with_borrow(|generations| {
        generations
            .iter()
            .find_map(|originals| originals.get(text))
            .cloned()
    });
    remembered.unwrap_or_else(|| Some(text.to_owned()))
}

/// A template without words only joins texts, and needs no translation.
fn has_words(template: &str) -> bool {
    template.bytes().any(|byte| byte.is_ascii_alphabetic())
}

fn fill_with<'a>(template: &str, arguments: impl Iterator<Item = &'a String>) -> String {
    let arguments = Vec::from_iter(arguments.map(|argument| argument as &dyn Display));
    fill(template, &arguments)
}

struct Translator;

impl Backend for Translator {
    fn translate(&self, context: &str, text: &str) -> Option<&'static str> {
        let translation = find(context, text, None);
        match translation {
            // A title is a name: it may stand in a sentence of any language.
            _ if context == TITLE_CONTEXT => {}
            Some(translation) => remember(translation, Some(text)),
            None if has_words(text) => remember(text, None),
            None => {}
        }
        translation
    }

    fn filled(
        &self,
        context: &str,
        template: &str,
        plural: Option<(u64, &str)>,
        arguments: &[&dyn Display],
    ) -> String {
        let rendered = Vec::from_iter(arguments.iter().map(ToString::to_string));
        let english = Vec::from_iter(rendered.iter().map(|argument| english_of(argument)));
        let english_arguments = (english.iter().zip(&rendered))
            .map(|(english, rendered)| english.as_ref().unwrap_or(rendered));
        let english_text = fill_with(template, english_arguments);
        // The whole text in the current language. `None` if the template or an argument that it uses has no translation.
        let translated = |template: &str, count| {
            // In a catalogue, the holes of an English template are numbered from left to right. `numbers` has the argument of each.
            let (key, numbers) = renumber_holes(template);
            let translation = find(context, &key, count);
            let translation = translation.or((!has_words(&key)).then_some(&key))?;
            let are_arguments_translated = numbers.iter().all(|number| english[*number].is_some());
            are_arguments_translated
                .then(|| fill_with(translation, numbers.iter().map(|number| &rendered[*number])))
        };
        // A catalogue without plural forms has each English form as a text of its own.
        let counted = plural.and_then(|(count, many)| translated(many, Some(count)));
        match counted.or_else(|| translated(template, None)) {
            Some(text) => {
                remember(&text, Some(&english_text));
                text
            }
            None => {
                remember(&english_text, None);
                english_text
            }
        }
    }

    fn reworded(&self, text: &str, change: &dyn Fn(&str) -> String) -> String {
        let changed = change(text);
        remember(
            &changed,
            english_of(text).map(|english| change(&english)).as_deref(),
        );
        changed
    }

    fn untranslated(&self, text: &str) {
        remember(text, None);
    }

    fn open_story(&self, title: &str, names: &mut dyn Iterator<Item = &str>) {
        IS_STORY_TRANSLATED.set(find(TITLE_CONTEXT, title, None).is_some());
        NAMES.set(
            names
                .map(|name| (name.to_owned(), self.story_text(name)))
                .collect(),
        );
    }

    fn story_text(&self, text: &str) -> Option<&'static str> {
        IS_STORY_TRANSLATED
            .get()
            .then(|| find(STORY_CONTEXT, text, None))?
    }

    fn name(&self, name: &str) -> Option<&'static str> {
        NAMES.with_borrow(|names| *names.get(name)?)
    }
}
