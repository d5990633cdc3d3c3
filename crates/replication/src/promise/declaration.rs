//! The metadata of each promise (consistency guarantee): its texts, glossary entry and fixes. It is declared in the file of the
//! promise's *monitor*, which checks it.
//!
//! The declarations exist only at compile time. Each field becomes a table of its own and a method of [`Promise`]. So
//! a WebAssembly chunk of the page contains only the texts that it uses.
//!
//! The texts are English. Those that the page shows are marked with `msg!`, and are translated where they are shown.

use text::language::{joined, sentences};
use text::{msg, tr};

use crate::primitives::promise::{Promise, with_promises};
use crate::promise::{Monitor, monitors};
use crate::scenario::Scenario;

/// A monitor of a promise in [the list](with_promises), with its metadata. Implementers also have `fn new(&Scenario) -> Self`.
pub(crate) trait Declared: Monitor {
    const PROMISE: Declaration;
}

/// Defines `Declaration`, and for each of its fields a method of [`Promise`] that looks the value up in a table.
macro_rules! declaration {
    ($($(#[$doc:meta])* $field:ident: $Type:ty,)*) => {
        pub(crate) struct Declaration {
            $($(#[$doc])* pub $field: $Type,)*
        }

        impl Promise {
            $($(#[$doc])* pub const fn $field(self) -> $Type {
                // Copies this field of every declaration. Constants can't use iterators, hence the loop.
                const TABLE: &[$Type; Promise::COUNT] = &{
                    let mut table = [DECLARATIONS[0].$field; Promise::COUNT];
                    let mut index = 0;
                    while index < table.len() {
                        table[index] = DECLARATIONS[index].$field;
                        index += 1;
                    }
                    table
                };
                TABLE[self.number()]
            })*
        }
    };
}

declaration! {
    /// The display name.
    title: &'static str,
    /// A summary in a few plain words.
    meaning: &'static str,
    /// The glossary entry, with the definition.
    #[doc(hidden)]
    term: GlossaryEntry,
    /// The event that tests the promise. Until it happens, the state is unknown.
    tested_by: &'static str,
    /// What the definition leaves open, and how the monitor decides.
    details: &'static [&'static str],
    /// The source in the literature.
    source: Option<&'static str>,
    /// A story in `scenarios/` that breaks the promise.
    #[doc(hidden)]
    story: &'static str,
    /// What a violation means, for somebody who sees one for the first time.
    #[doc(hidden)]
    harm: &'static str,
    /// Replaces `harm` if a read shows the violation. Its placeholders: `{who}` read `{value}` of `{key}` from the replica `{copy}`,
    /// and had seen `{newer}`.
    #[doc(hidden)]
    harm_to_reader: Option<&'static str>,
    /// The noun for what the monitor counts: singular and plural.
    #[doc(hidden)]
    counted: [&'static str; 2],
    /// A template for the number of violations. `{count}` is like "2 reads", and `{share}` like "2 of 9 reads".
    #[doc(hidden)]
    tally: &'static str,
    /// The changes that theory suggests, the most likely first: the `id` in `fixes.json`, and why it may help.
    #[doc(hidden)]
    fixes: &'static [(&'static str, &'static str)],
    /// What a search through every order of events needs. `None` if there is no search for it.
    #[doc(hidden)]
    search: Option<SearchNeeds>,
}

macro_rules! declarations {
    ($($name:ident: $Monitor:ident,)*) => {
        const DECLARATIONS: [Declaration; Promise::COUNT] = [$(monitors::$name::$Monitor::PROMISE,)*];
    };
}
// Calls `declarations!` with `module: Monitor` for each promise.
with_promises!(declarations);

/// The [`harm`](Promise::harm) of a promise that only reads can break.
pub(crate) const WRONG_ANSWER: &str = msg!("Somebody got an answer that can’t be right.");
/// The [`harm_to_reader`](Promise::harm_to_reader) of a promise about the order of writes.
pub(crate) const EFFECT_BEFORE_CAUSE: &str =
    msg!("{who} sees something new, but not what came before it.");

/// A promise as a term of the glossary.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
#[doc(hidden)]
pub struct GlossaryEntry {
    /// The anchor in the glossary.
    pub id: &'static str,
    /// The headword.
    pub name: &'static str,
    /// Other words that link to the entry: forms of its name, and related terms. They need not be synonyms, so nothing prints them.
    pub aliases: &'static [&'static str],
    /// The definition, in a few sentences.
    pub definition: &'static str,
}

/// What the model checker needs to search for a violation.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
#[doc(hidden)]
pub struct SearchNeeds {
    pub(crate) system: SystemClass,
    /// The few requests with which two clients can break the promise.
    pub clients: [&'static [SearchRequest]; 2],
}

/// A request in a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub enum SearchRequest {
    /// Writes this number.
    Write(u32),
    /// Reads.
    Read,
    /// Writes this number to a second key.
    WriteOther(u32),
    /// Reads both keys in one view.
    ReadBoth,
}

/// Classes of systems. Each is a subset of the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SystemClass {
    Any,
    /// A key never returns siblings or merged values.
    OneValue,
    /// As `OneValue`, and there are no multiple leaders that each take writes.
    Registers,
    SingleLeader,
}

/// Returns a note of one or two sentences if the scenario watches promises that a survey (a run under many seeds) can't judge.
#[doc(hidden)]
pub fn unsurveyed_note(scenario: &Scenario) -> Option<String> {
    let titles = |has_search: bool| {
        let extra = scenario.promises().filter(|promise| !promise.is_standard());
        let extra = extra.filter(|promise| promise.search().is_some() == has_search);
        let titles =
            Vec::from_iter(extra.map(|promise| tr!("“{title}”", title = tr(promise.title()))));
        let comma = |most: &str, next: &str| tr!(context: "list", "{most}, {next}");
        (!titles.is_empty()).then(|| joined(&titles, &comma))
    };
    let (without_search, with_search) = (titles(false), titles(true));
    let single = without_search
        .map(|titles| tr!("Only a single run judges {titles}. Surveys and searches do not."));
    let searched = with_search.map(|titles| tr!("Surveys do not judge {titles}."));
    (single.into_iter().chain(searched)).reduce(|first, second| sentences(&[first, second]))
}
