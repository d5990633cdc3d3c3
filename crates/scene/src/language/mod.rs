//! Other languages than English.
//!
//! All code speaks English. A text is translated where it is measured or shown, by the [`Catalogue`] in use. So runs,
//! workers and saved files know nothing about languages. `docs/adr/0012-languages.md` has the reasons.

mod catalogue;
mod pattern;
mod search;
mod sentences;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

pub use catalogue::{BYTES_MAX, Catalogue};
use replication::scenario::Scenario;
pub(crate) use sentences::is_square;

/// The tag of the language that needs no catalogue.
pub const ENGLISH: &str = "en";
/// How many translations are remembered. A stage asks for the same texts in each frame.
const REMEMBERED_MAX: usize = 4096;

type Translate = fn(&str) -> Option<String>;

thread_local! {
    /// Only [`speak`] names the code that translates, so that the page's first part does not contain it.
    static TRANSLATE: Cell<Option<Translate>> = const { Cell::new(None) };
    static CATALOGUE: RefCell<Catalogue> = RefCell::default();
    static REMEMBERED: RefCell<BTreeMap<String, Option<String>>> = const { RefCell::new(BTreeMap::new()) };
}

/// From now on, this thread's pictures are in the language of this catalogue.
pub fn speak(catalogue: Catalogue) {
    CATALOGUE.set(catalogue);
    REMEMBERED.take();
    TRANSLATE.set(Some(remembered));
}

/// Tells the catalogue in use which story is open, so that it knows names from other words.
pub fn open(scenario: &Scenario) {
    let names = &scenario.names;
    let all = [
        &names.nodes,
        &names.clients,
        &names.keys,
        &names.texts,
        &names.items,
        &names.regions,
    ];
    let all = all.into_iter().flatten().map(String::as_str);
    CATALOGUE.with_borrow_mut(|catalogue| catalogue.open(&scenario.title, all));
    REMEMBERED.take();
}

/// A text in the language in use. `None` if it stays as it is.
#[inline(never)]
pub fn translated(text: &str) -> Option<String> {
    TRANSLATE.get()?(text)
}

/// The same for words of a story's author. These are translated only if the catalogue has exactly their sentences.
pub fn retold(text: &str) -> Option<String> {
    CATALOGUE.with_borrow(|catalogue| catalogue.quote(text))
}

/// Whether a text is the title of a story, or some of its sentences.
pub fn is_authors(scenario: &Scenario, text: &str) -> bool {
    // A headline gets a full stop.
    let text = text.trim().trim_end_matches('.');
    let has = |told: &str| {
        let starts = sentences::starts(told);
        starts.iter().any(|start| {
            let rest = told[*start..].strip_prefix(text);
            rest.is_some_and(|rest| {
                let rest = rest.trim_start_matches('.').trim_start();
                rest.is_empty() || starts.contains(&(told.len() - rest.len()))
            })
        })
    };
    let steps = scenario.step_lines();
    let lines = scenario.narration.iter().map(|line| &*line.say);
    let mut lines = lines.chain(steps.iter().map(|line| line.say));
    !text.is_empty() && (has(&scenario.title) || has(&scenario.story) || lines.any(has))
}

/// The tag of the language in which a story says that it is written.
pub fn of_story(scenario: &Scenario) -> Option<&str> {
    scenario.document["language"].as_str()
}

/// The names of the catalogues for a language's tag, the most exact one first: `es-MX`, `es`.
///
/// # Errors
/// If it is no tag. The error says what is allowed.
pub fn catalogues_for(tag: &str) -> Result<Vec<&str>, &'static str> {
    let first = tag.split('-').next().unwrap_or_default();
    let is_first =
        (2..=3).contains(&first.len()) && first.bytes().all(|it| it.is_ascii_alphabetic());
    let is_part = |part: &str| {
        (1..=8).contains(&part.len()) && part.bytes().all(|it| it.is_ascii_alphanumeric())
    };
    match is_first && tag.len() <= 35 && tag.split('-').all(is_part) {
        true if first == tag => Ok(vec![tag]),
        true => Ok(vec![tag, first]),
        false => Err("the tag of a language is allowed, as es or pt-BR"),
    }
}

fn remembered(text: &str) -> Option<String> {
    if !text.bytes().any(|byte| byte.is_ascii_alphabetic()) {
        return None;
    }
    REMEMBERED.with_borrow_mut(|known| {
        if let Some(translation) = known.get(text) {
            return translation.clone();
        }
        if known.len() >= REMEMBERED_MAX {
            known.clear();
        }
        let translation = CATALOGUE.with_borrow(|catalogue| catalogue.translate(text));
        if let Some(translation) = &translation {
            // A label comes here again when it is shown.
            known.entry(translation.clone()).or_insert(None);
        }
        known.insert(text.to_owned(), translation.clone());
        translation
    })
}
