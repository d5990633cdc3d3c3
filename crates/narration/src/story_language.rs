//! Connects a story (a hand-written scenario) to the translation system: its language, and its translatable names.

use replication::scenario::Scenario;

/// Tells the translator which story is shown. Its texts and names are then translated, if its title has a translation.
pub fn open(scenario: &Scenario) {
    // A fix (a change that repairs the story's anomaly) appends " · " and its name to the title. Only the original is looked up.
    let title = scenario.title.split(" · ").next().unwrap_or_default();
    text::language::open_story(title, &mut translatable_names(scenario));
}

/// Returns the story's names and text values, untranslated.
pub fn translatable_names(scenario: &Scenario) -> impl Iterator<Item = &str> {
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

/// Returns the language tag that the story declares, if any.
pub fn declared_tag(scenario: &Scenario) -> Option<&str> {
    scenario.document["language"].as_str()
}
