//! Short sentences about faults and conflicts, for the playground's captions: "F1 is down. The network is cut."
//!
//! They describe the state at the cursor, the run's current playback time.

use replication::primitives::time::SimTime;
use replication::run::{NodeView, Run};
use replication::trace::{Kept, Kind};
use run_index::{Moment, Vacancy};
use text::language::sentences;
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::phrases::events;
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::sentence::split_first_sentence;
use crate::state::describe_message_fault;
use crate::wording::Wording;

/// Describes the faults that are in force. The text is empty if all is well.
pub fn describe_faults(run: &dyn Run, index: &NarrationIndex) -> String {
    // Replicas are named by their current roles, as in the picture.
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let down = moment.nodes().iter().filter(|node| !node.up);
    let down = Vec::from_iter(down.map(|node| names.node(node.id)));
    let mut faults = Vec::new();
    if !down.is_empty() {
        faults.push(trn!(
            down.len(),
            "{who} is down.",
            "{who} are down.",
            who = listed(&down)
        ));
    }
    if run.links().iter().any(|link| link.cut) {
        faults.push(tr!("The network is cut.").to_owned());
    }
    faults.push(describe_missing_leader(run, index).to_owned());
    // A semi-synchronous leader that has fallen back to asynchronous replication.
    let has_fallen_back = |node: &&NodeView| node.up && node.logs.iter().any(|log| log.fallen_back);
    if let Some(leader) = moment.replicas().find(has_fallen_back) {
        faults.push(if moment.is_deposed(leader) {
            tr!("The old leader has stopped waiting for followers.").to_owned()
        } else {
            tr!("The leader has stopped waiting for followers.").to_owned()
        });
    }
    sentences(&faults)
}

/// Whether writes need a leader, and there is none.
pub fn lacks_leader(run: &dyn Run, index: &NarrationIndex) -> bool {
    Moment::new(run, index).vacancy().is_some()
}

/// Says that a leader is missing. The text is empty if none is.
pub fn describe_missing_leader(run: &dyn Run, index: &NarrationIndex) -> &'static str {
    let moment = Moment::new(run, index);
    match moment.vacancy() {
        None => "",
        // With many leaders, the simulator treats the node that orders all writes as a leader. Viewers don't know it by that name.
        Some(_) if moment.is_multi_leader() => tr!("The copies can’t agree on an order of writes."),
        Some(Vacancy::Total) => tr!("Nobody leads."),
        Some(Vacancy::Partial) => tr!("A partition has no leader."),
    }
}

/// Describes the first change to a replica, a link or a message at time `at`, which must not be after the cursor.
pub fn describe_fault_at(run: &dyn Run, index: &NarrationIndex, at: SimTime) -> Option<String> {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let record = moment.state_changes().find(|record| record.at == at)?;
    let text = match record.kind {
        // In a single-leader system, node 0 leads at the start.
        Kind::Crashed { node, .. }
            if node.0 == 0 && moment.has_logs() && !moment.is_multi_leader() =>
        {
            tr!("The first leader has crashed.").to_owned()
        }
        Kind::Crashed { node, .. } => tr!("{name} has crashed.", name = names.node(node)),
        Kind::Restarted { node } => tr!("{name} is back.", name = names.node(node)),
        Kind::Dropped | Kind::Delayed { .. } => describe_message_fault(&moment, record)?,
        _ => events::describe(&moment, record.seq)?,
    };
    let (first_sentence, _) = split_first_sentence(&text);
    Some(first_sentence.to_owned())
}

/// Describes the latest conflict, if one write won and the other was dropped.
pub fn describe_last_conflict(run: &dyn Run, index: &NarrationIndex) -> Option<String> {
    let moment = Moment::new(run, index);
    let record = moment.last_state_change(|kind| matches!(kind, Kind::Conflict { .. }))?;
    let Kind::Conflict {
        there, came, kept, ..
    } = record.kind
    else {
        return None;
    };
    // `there` is the write that the replica had, and `came` the one that has arrived.
    let (won, lost) = match kept {
        Kept::There => (moment.result_label(there), moment.result_label(came)),
        Kept::Came => (moment.result_label(came), moment.result_label(there)),
        Kept::Both | Kept::Merged | Kept::Refused => return None,
    };
    Some(tr!("A conflict: {won} wins over {lost}."))
}
