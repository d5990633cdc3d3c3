//! Names a change of settings, for the list of runs: "Replication lag: 80 ms".
//!
//! A *knob* is a control of the settings panel.

use replication::scenario::Scenario;
use text::tr;

use super::{KnobContext, all, groups};

/// Describes how `after` differs from `before`. If `narration` has no wording for that, this is the name and the new value of
/// the first knob that differs. `seeds` are those of the two runs.
pub(crate) fn change_name(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> String {
    let description = || narration::describe_change(before, after, seeds);
    if narration::is_change_described(before, after, seeds) {
        return description();
    }
    // The settings panel of each scenario, as groups of lines with one knob each.
    let panels = [before, after].map(|scenario| groups(all(&KnobContext::at_start(scenario))));
    let [old_values, new_values] = panels.each_ref().map(|groups| {
        let lines = groups.iter().flat_map(|group| &group.lines);
        Vec::from_iter(lines.filter_map(|line| line.knob.id_name_value()))
    });
    let changed = new_values
        .into_iter()
        .find(|value| !old_values.contains(value));
    changed.map_or_else(description, |(_, name, value)| tr!("{name}: {value}"))
}

/// Describes how `after` differs from `before`, for two scenarios that run under the same seed.
pub fn setting_name(before: &Scenario, after: &Scenario) -> String {
    let equal_seeds = (0, 0);
    change_name(before, after, equal_seeds)
}
