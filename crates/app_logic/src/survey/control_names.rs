//! Maps a setting's JSON pointer to the label of its control (its *knob*).
//!
//! The warnings and assumptions of a *survey* (statistics over many seeds) refer to settings by pointer, and the page shows these
//! labels in their place.

use text::{msg, tr};

/// Each pointer with its English label. `msg!` marks a text that `tr` translates later.
const NAMES: [(&str, &str); 6] = [
    ("/limits/time_ms", msg!("A run ends after")),
    ("/network/client_timeout_ms", msg!("Clients give up after")),
    ("/network/lag_split", msg!("Where the lag is")),
    (
        "/network/lag_spikes/to_ms",
        msg!("At times the lag rises to"),
    ),
    (
        "/network/lag_spikes/every_ms",
        msg!("That happens about every"),
    ),
    (
        "/network/lag_spikes/together",
        msg!("For all followers at once"),
    ),
];

/// The label of the control for the setting at this pointer, if a single control sets it.
pub fn control_name(pointer: &str) -> Option<&'static str> {
    let found = NAMES.iter().find(|(known, _)| *known == pointer);
    found.map(|(_, name)| tr(name))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use serde_json::json;
    use test_support::shipped;

    use super::*;
    use crate::knobs::{Knob, KnobContext, all};

    fn has_control(knob: &Knob, pointer: &str, wanted: &str) -> bool {
        let name = match knob {
            Knob::Group(_, knobs) => {
                return knobs.iter().any(|knob| has_control(knob, pointer, wanted));
            }
            Knob::Slider(slider) => &slider.name,
            Knob::Switch(switch) => &switch.name,
            Knob::List(list) => &list.name,
            _ => return false,
        };
        name == wanted && format!("{knob:?}").contains(pointer)
    }

    #[test]
    fn each_name_is_that_of_the_knob_that_sets_its_place() {
        let story = shipped::one("everyone-reads-and-writes");
        let story = story.with("/network/lag_spikes", json!({ "to_ms": 5000 }));
        let story = Arc::new(story.unwrap());
        let run = run::open(Arc::clone(&story), 0);
        let all = Knob::Group("", all(&KnobContext::at_cursor(&story, run.as_ref())));
        for (pointer, name) in NAMES {
            assert!(has_control(&all, pointer, name), "{pointer}");
        }
    }
}
