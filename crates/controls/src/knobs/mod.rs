//! The knobs: what decides how the replicas, the network and the clients behave.
//!
//! One file for each group. A knob is shown in full only if it has a meaning under the chosen protocol. Knobs that are
//! seldom used are folded away, unless the story is about them.

mod backups;
mod chain;
mod copies;
mod done;
mod entrance;
mod failover;
mod leaderless;
mod locked;
mod many_leaders;
mod network;
mod parts;
mod rates;
mod reads;
mod regions;
mod stream;

use replication::scenario::ProtocolKind;

pub use locked::{open_presets, with_locks};
pub use parts::{
    Board, Choice, ChoiceOptions, Knob, KnobChange, List, ListEntry, Locked, NoteKind, Slider,
    SliderStop, Switch, Words,
};

/// Where writes enter: the first knob, since all the others depend on it.
pub fn entrance(board: &Board) -> Knob {
    entrance::knobs(board)
}

/// All other knobs, in the order of the screen.
pub fn others(board: &Board) -> Vec<Knob> {
    let mut knobs = Vec::from_iter((!board.scenario.is_chain()).then(|| done::knobs(board)));
    if board.is(ProtocolKind::SingleLeader) {
        knobs.push(chain::switch(board));
    }
    if board.is(ProtocolKind::MultiLeader) {
        knobs.extend(many_leaders::knobs(board));
    }
    knobs.push(copies::knobs(board));
    if board.is(ProtocolKind::Leaderless) {
        knobs.extend(leaderless::knobs(board));
    }
    knobs.extend([reads::knobs(board), network::knobs(board)]);
    let mut folds = match board.kind() {
        _ if board.scenario.is_chain() => chain::folded(board),
        ProtocolKind::SingleLeader => vec![failover::knobs(board), stream::knobs(board)],
        ProtocolKind::MultiLeader => Vec::new(),
        ProtocolKind::Leaderless => leaderless::folded(board),
    };
    folds.extend([
        network::folded(board),
        regions::knobs(board),
        backups::knobs(board),
    ]);
    knobs.extend([Knob::Folds(folds), rates::knobs(board)]);
    knobs
}

/// As many of the knobs that [`told`] gives as a figure shows. The others are folded away.
pub const IN_A_FIGURE: usize = 3;

/// The knobs that the story is about, as small as they can be: without what is around them and said about them.
pub fn told(board: &Board) -> Vec<Knob> {
    let mut told = Vec::new();
    let all = others(board);
    all.into_iter().for_each(|knob| collect(knob, &mut told));
    told
}

fn collect(knob: Knob, told: &mut Vec<Knob>) {
    let inside = match knob {
        Knob::Choice(choice) if choice.is_told => {
            let options = choice.options.iter().zip(choice.changes);
            let entry =
                |((value, words, _), change): (&(&str, &str, &str), KnobChange)| ListEntry {
                    value: (*value).to_owned(),
                    words: (*words).to_owned(),
                    change: Some(change),
                };
            told.push(Knob::List(List {
                id: choice.id.to_owned(),
                name: choice.legend.to_owned(),
                entries: options.map(entry).collect(),
                chosen: choice.chosen,
                is_told: false,
            }));
            choice.more
        }
        Knob::List(list) if list.is_told => {
            return told.push(Knob::List(List {
                is_told: false,
                ..list
            }));
        }
        Knob::Slider(slider) if slider.is_told => {
            return told.push(Knob::Slider(Slider {
                is_told: false,
                starts_new_run: false,
                note: None,
                ..slider
            }));
        }
        Knob::Switch(switch) if switch.is_told => {
            return told.push(Knob::Switch(Switch {
                is_told: false,
                note: "",
                ..switch
            }));
        }
        Knob::Choice(choice) => choice.more,
        Knob::Group(_, knobs) | Knob::Fold { knobs, .. } | Knob::Folds(knobs) => knobs,
        _ => return,
    };
    inside.into_iter().for_each(|knob| collect(knob, told));
}

#[cfg(test)]
mod tests;
