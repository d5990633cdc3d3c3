//! What has happened to copies and links, in the playground's words.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kept, Kind};
use run_index::{Moment, Vacancy};
use text::language::sentences;
use text::{tr, trn};

use crate::captions::first_sentence;
use crate::index::NarrationIndex;
use crate::phrases::events::words;
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::state::disturbed_words;
use crate::wording::Wording;

/// The faults that are in force at the cursor. It is empty if all is well.
pub fn faults(run: &dyn Run, index: &NarrationIndex) -> String {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let down = Vec::from_iter(
        moment
            .nodes()
            .iter()
            .filter(|node| !node.up)
            .map(|node| names.node(node.id)),
    );
    let fallen_back = moment
        .replicas()
        .find(|node| node.up && node.logs.iter().any(|log| log.fallen_back));
    let all = [
        (
            !down.is_empty(),
            &*trn!(
                down.len(),
                "{who} is down.",
                "{who} are down.",
                who = listed(&down)
            ),
        ),
        (
            run.links().iter().any(|link| link.cut),
            tr!("The network is cut."),
        ),
        (true, vacancy(run, index)),
        (
            fallen_back.is_some(),
            if fallen_back.is_some_and(|node| moment.is_deposed(node)) {
                tr!("The old leader has stopped waiting for followers.")
            } else {
                tr!("The leader has stopped waiting for followers.")
            },
        ),
    ];
    sentences(&all.map(|(holds, say)| if holds { say } else { "" }))
}

/// Whether writes need a leader, and there is none.
pub fn lacks_leader(run: &dyn Run, index: &NarrationIndex) -> bool {
    Moment::new(run, index).vacancy().is_some()
}

/// Says that a leader is missing. It is empty if none is.
pub fn vacancy(run: &dyn Run, index: &NarrationIndex) -> &'static str {
    let moment = Moment::new(run, index);
    match moment.vacancy() {
        None => "",
        // Only the model has a leader for the order of their writes.
        Some(_) if moment.is_multi_leader() => tr!("The copies can’t agree on an order of writes."),
        Some(Vacancy::Total) => tr!("Nobody leads."),
        Some(Vacancy::Partial) => tr!("A partition has no leader."),
    }
}

/// What was done to a copy, a link or a message at a moment up to the cursor.
pub fn fault_at(run: &dyn Run, index: &NarrationIndex, at: SimTime) -> Option<String> {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    let record = moment.state_changes().find(|record| record.at == at)?;
    let say = match record.kind {
        Kind::Crashed { node, .. }
            if node.0 == 0 && moment.has_logs() && !moment.is_multi_leader() =>
        {
            tr!("The first leader has crashed.").to_owned()
        }
        Kind::Crashed { node, .. } => tr!("{name} has crashed.", name = names.node(node)),
        Kind::Restarted { node } => tr!("{name} is back.", name = names.node(node)),
        Kind::Dropped | Kind::Delayed { .. } => disturbed_words(&moment, record)?,
        _ => words(&moment, record.seq)?,
    };
    Some(first_sentence(&say).0.to_owned())
}

/// The last conflict up to the cursor, if it has cost a write.
pub fn conflict_words(run: &dyn Run, index: &NarrationIndex) -> Option<String> {
    let moment = Moment::new(run, index);
    let record = moment.last_state_change(|kind| matches!(kind, Kind::Conflict { .. }))?;
    let Kind::Conflict {
        there, came, kept, ..
    } = record.kind
    else {
        return None;
    };
    let (won, lost) = match kept {
        Kept::There => (moment.result_label(there), moment.result_label(came)),
        Kept::Came => (moment.result_label(came), moment.result_label(there)),
        Kept::Both | Kept::Merged | Kept::Refused => return None,
    };
    Some(tr!("A conflict: {won} wins over {lost}."))
}
