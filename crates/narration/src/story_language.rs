//! The language of a story, and which of its words a catalogue can translate.

use replication::scenario::Scenario;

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
