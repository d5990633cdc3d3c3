//! What a change of the settings is called in the list of runs.

use replication::scenario::Scenario;
use text::tr;

use super::{Board, all, groups};

/// How the second scenario differs from the first. A setting without words of its own is named as its knob is.
pub(crate) fn change_name(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> String {
    let words = || narration::describe_change(before, after, seeds);
    if narration::is_named(before, after, seeds) {
        return words();
    }
    let [before, after] = [before, after].map(|it| groups(all(&Board::at_start(it))));
    let [before, after] = [&before, &after].map(|groups| {
        let lines = groups.iter().flat_map(|group| &group.lines);
        Vec::from_iter(lines.filter_map(|line| line.knob.reading()))
    });
    let changed = after.into_iter().find(|it| !before.contains(it));
    changed.map_or_else(words, |(_, name, value)| tr!("{name}: {value}"))
}

/// The same for two scenarios that run under one seed.
pub fn setting_name(before: &Scenario, after: &Scenario) -> String {
    change_name(before, after, (0, 0))
}
