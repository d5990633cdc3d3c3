//! The catalogues of other languages than English. [`text::language`] translates with them.

mod catalogue;
mod file;
mod first_version;
mod plural;
mod renamed;
#[cfg(test)]
mod tests;

pub use catalogue::{Catalogue, key};
pub use file::{BYTES_MAX, CatalogueEntry, CatalogueFile, VERSION};
pub use plural::{ENGLISH_PLURAL, Plural};
use replication::scenario::Scenario;
pub use text::language::catalogues_for;

/// The tag of the language that needs no catalogue.
pub const ENGLISH: &str = "en";

/// Says which story is open, so that its words are translated if it is one that the catalogue has.
pub fn open(scenario: &Scenario) {
    // After a fix, the title also has the name of that.
    let title = scenario.title.split(" · ").next().unwrap_or_default();
    text::language::open_story(title, &mut names_of(scenario));
}

/// The names and values of a story, as they are written.
pub fn names_of(scenario: &Scenario) -> impl Iterator<Item = &str> {
    let names = &scenario.names;
    let all = [
        &names.nodes,
        &names.clients,
        &names.keys,
        &names.texts,
        &names.items,
        &names.regions,
    ];
    let paths = scenario.settings.paths.iter().map(|path| &path.name);
    all.into_iter().flatten().chain(paths).map(String::as_str)
}

/// The tag of the language in which a story says that it is written.
pub fn of_story(scenario: &Scenario) -> Option<&str> {
    scenario.document["language"].as_str()
}

/// Whether a character is of a script whose characters are squares, and stand without spaces.
pub(crate) fn is_square(character: char) -> bool {
    matches!(character, '\u{2e80}'..='\u{d7af}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}' | '\u{20000}'..='\u{3ffff}')
}
