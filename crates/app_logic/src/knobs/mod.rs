//! The knobs: what decides how the replicas, the network and the clients behave.
//!
//! One file for each group. Whether a setting counts, and so gets its knob, follows from its declaration.

mod backups;
mod chain;
mod change_name;
mod copies;
mod done;
mod entrance;
mod failover;
mod leaderless;
mod lines;
mod locked;
mod many_leaders;
mod network;
mod parts;
mod rates;
mod reads;
mod real_names;
mod regions;
mod stream;

use replication::scenario::ProtocolKind;
use text::msg;

pub(crate) use change_name::change_name;
pub use change_name::setting_name;
pub use lines::{KnobGroup, KnobLine, groups};
pub use locked::{open_presets, with_locks};
pub use parts::{
    Board, Choice, Knob, KnobChange, List, ListEntry, Locked, NoteKind, Slider, SliderStop, Switch,
    Words,
};

/// All knobs in their groups, in the order of the screen.
pub fn all(board: &Board) -> Vec<Knob> {
    let mut writes = vec![entrance::knobs(board)];
    let mut reads = Vec::from_iter(reads::knobs(board));
    let own = match board.kind() {
        _ if board.scenario.is_chain() => {
            writes.push(chain::switch(board));
            chain::groups(board)
        }
        ProtocolKind::SingleLeader => {
            writes.extend([done::knobs(board), chain::switch(board)]);
            vec![failover::knobs(board), stream::knobs(board)]
        }
        ProtocolKind::MultiLeader => {
            writes.extend(many_leaders::knobs(board));
            many_leaders::groups(board)
        }
        ProtocolKind::Leaderless => {
            writes.extend(leaderless::writes(board));
            reads.extend(leaderless::reads(board));
            leaderless::groups(board)
        }
    };
    let mut groups = vec![
        Knob::Group(msg!(context: "group of settings", "Writes"), writes),
        Knob::Group(msg!(context: "group of settings", "Reads"), reads),
        copies::knobs(board),
        network::knobs(board),
    ];
    groups.extend(own);
    groups.extend([
        regions::knobs(board),
        backups::knobs(board),
        rates::knobs(board),
    ]);
    groups
}

/// As many of the knobs that [`story_knobs`] gives are beside the stage. The others are in the panel, or in a figure folded away.
pub const TOLD_IN_SIGHT: usize = 3;

/// The knobs that the story is about, without what is said about them. A choice comes as a list.
pub fn story_knobs(board: &Board) -> Vec<Knob> {
    let lines = groups(all(board)).into_iter().flat_map(|group| group.lines);
    lines.map(|line| line.knob).filter(Knob::is_told).collect()
}

/// The `choices` of a story's main bar: the four modes of the playground, and the story's own.
pub fn usual_choices(story: &replication::scenario::Scenario) -> String {
    format!(
        "async,semi_sync,sync,quorum,{}",
        done::name(story.settings.ack)
    )
}

/// Leaves in each menu only its present value and these `choices`, which have commas between them. A menu that has none of them
/// stays whole.
///
/// # Errors
/// If no menu has one of the choices. The others count all the same.
pub fn narrow(knobs: &mut [Knob], choices: &str) -> Result<(), String> {
    let is_named = |entry: &ListEntry| choices.split(',').any(|choice| choice == entry.value);
    let mut allowed = Vec::new();
    for knob in knobs {
        if let Knob::List(List {
            entries, chosen, ..
        }) = knob
        {
            allowed.extend(entries.iter().map(|entry| entry.value.clone()));
            if entries.iter().any(is_named) {
                entries.retain(|entry| is_named(entry) || entry.value == *chosen);
            }
        }
    }
    match choices
        .split_terminator(',')
        .find(|choice| !allowed.iter().any(|value| value == choice))
    {
        Some(unknown) => Err(format!(
            "choices: no menu of this figure has {unknown:?}. Allowed: {}",
            allowed.join(", ")
        )),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests;
