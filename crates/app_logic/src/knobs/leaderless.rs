//! Leaderless: who coordinates, which copies a read asks, what it repairs, and who stands in for whom.

use replication::scenario::{Versions, fields};
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange};
use crate::scenario_changes::reshape::Reshape;

/// The knobs about writes.
pub fn writes(board: &Board) -> Vec<Knob> {
    let mut knobs = vec![coordinator(board)];
    if board.structure().regions > 1 {
        knobs.extend(board.knobs(&[&fields::WRITE_QUORUM]));
    }
    knobs
}

/// The knobs about reads.
pub fn reads(board: &Board) -> Vec<Knob> {
    let mut knobs = board.knobs(&[&fields::REPAIR]);
    if board.structure().regions > 1 {
        knobs.extend(board.knobs(&[&fields::READ_QUORUM]));
    }
    knobs
}

/// The groups that are only there without a leader.
pub fn groups(board: &Board) -> Vec<Knob> {
    let mut stand_ins = vec![quorum(board)];
    stand_ins.extend(board.knobs(&[&fields::HINT_EXPIRES_MS, &fields::DOUBT_AFTER_MS]));
    let mut others = board.knobs(&[&fields::READS_SENT_TO, &fields::SPECULATIVE_RETRY_MS]);
    let versions = board.structure().versions;
    let named = fields::VERSIONS.name_of(versions).unwrap_or_default();
    let mut choice = board.choice(&fields::VERSIONS, named);
    if board.scenario.clients_coordinate() {
        choice.changes[1] = both("node", "dotted");
    }
    // If the last to arrive wins, versions decide nothing.
    if board.at(&fields::LAST_TO_ARRIVE) != true {
        others.push(Knob::Choice(choice));
    }
    others.extend(board.knobs(&[
        &fields::ANTI_ENTROPY_MS,
        &fields::TOMBSTONE_EXPIRES_MS,
        &fields::LAST_TO_ARRIVE,
    ]));
    // Measured legs include the disk.
    let is_included = board.at(&fields::LEGS).is_string() && board.at(&fields::DISK_MS).is_null();
    others.extend(if is_included {
        vec![board.knob_at(&fields::DISK_MS, 0)]
    } else {
        board.knobs(&[&fields::DISK_MS])
    });
    others.extend(board.knobs(&[&fields::FLUSH_MS]));
    others.extend(board.options(false));
    vec![
        Knob::Group(
            msg!(context: "group of settings", "Stand-ins and hints"),
            stand_ins,
        ),
        Knob::Group(
            msg!(context: "group of settings", "Versions, repair, disks"),
            others,
        ),
    ]
}

fn coordinator(board: &Board) -> Knob {
    let mut choice = board.choice(&fields::COORDINATOR, board.chosen(&fields::COORDINATOR));
    if board.structure().versions == Versions::Dotted {
        choice.changes[2] = both("client", "timestamps");
    }
    Knob::Choice(choice)
}

/// Clients that coordinate can't have version vectors. So whoever chooses one of the two gives up the other.
fn both(coordinator: &str, versions: &str) -> KnobChange {
    KnobChange::Renew(vec![
        (fields::COORDINATOR.pointer.to_owned(), coordinator.into()),
        (fields::VERSIONS.pointer.to_owned(), versions.into()),
    ])
}

fn quorum(board: &Board) -> Knob {
    let mut choice = board.choice(&fields::SLOPPY, board.chosen(&fields::SLOPPY));
    // A sloppy quorum needs spare nodes that can stand in.
    if board.structure().nodes == board.structure().copies {
        choice.changes[1] = KnobChange::Reshape(Reshape::StandIns);
        choice.means = Some(tr(NO_SPARE).to_owned());
    }
    Knob::Choice(choice)
}

const NO_SPARE: &str = msg!(
    "Only the key’s own copies count, and every node holds one. “Sloppy” adds two nodes to stand in, in a new run."
);
