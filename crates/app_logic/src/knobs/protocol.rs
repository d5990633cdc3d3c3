//! The knob (a control of the settings panel) that chooses the protocol: single-leader, multi-leader or leaderless.

use replication::scenario::fields;
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{Choice, ChoiceOptions, Knob, KnobChange};
use crate::scenario_changes::presets::protocol_named;
use crate::scenario_changes::reshape::Reshape;

/// The value, the label and the description of each option. The descriptions answer the question "Where do writes enter?".
const PROTOCOLS: ChoiceOptions = &[
    (
        "single_leader",
        msg!(context: "option of a setting", "One leader"),
        msg!("At one replica, the leader. It sends them on to its followers."),
    ),
    (
        "multi_leader",
        msg!(context: "option of a setting", "Multi-leader"),
        msg!(
            "At a leader in each region. It says “done” alone, and tells the other leaders afterwards. So two leaders may change the same key without knowing of each other."
        ),
    ),
    (
        "leaderless",
        msg!(context: "option of a setting", "Leaderless"),
        msg!(
            "There is no leader. A coordinator sends writes and reads to the copies, and counts their answers."
        ),
    ),
];

pub fn choice(ctx: &KnobContext) -> Knob {
    // Another protocol changes the scenario's structure, which is called a reshape.
    let change =
        |(kind, ..): &(&str, _, _)| KnobChange::Reshape(Reshape::Kind(protocol_named(kind)));
    Knob::Choice(Choice {
        id: "entrance",
        label: tr!("Where do writes enter?"),
        starts_new_run: true,
        options: PROTOCOLS,
        changes: PROTOCOLS.iter().map(change).collect(),
        chosen: ctx.chosen_name(&fields::KIND).to_owned(),
        ..Choice::default()
    })
}
