//! The caption for a violation of a consistency guarantee: a headline that says who is harmed, and a line with the cause.
//! In the playground, the clients either pay from a bank balance or post questions and answers in a chat.
//! A *promise* is a consistency guarantee. A *post* is a question or an answer. *Live traffic* is the continuous form of the
//! chat. The *cursor* is the playback position.

use narration::Caption;
use narration::fault_captions::describe_last_conflict;
use narration::stale_read::explain_stale_read;
use replication::primitives::ids::{Change, KeyId, NodeId, OpId, Value};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};
use scene::SceneIndex;
use text::tr;

use crate::payment::QUESTION;
use crate::records::{is_fault, stored_write};
use crate::{Activity, Film};

/// The caption while a violation is on the screen.
pub(crate) fn caption(run: &dyn Run, index: &SceneIndex, violation: &Violation) -> Caption {
    Caption {
        headline: headline(run, index, violation),
        text: cause(run, index, violation).unwrap_or_default(),
    }
}

/// Explains the violation, in a way that fits what the replicas show at the cursor.
fn cause(run: &dyn Run, index: &SceneIndex, violation: &Violation) -> Option<String> {
    if violation.promise == Promise::NoSilentOverwrite {
        return describe_last_conflict(run, index);
    }
    if lost_post(run, violation).is_some() {
        let cause = match run.records()[violation.at.index()].kind {
            Kind::Crashed { .. } => tr!("It was saved only on a disk that is now gone."),
            _ if met_two_faults(run, violation) => {
                tr!("A copy that had it lost its disk, and then a second fault came.")
            }
            _ => tr!("It was saved, but the copies that go on do not have it."),
        };
        return Some(cause.to_owned());
    }
    let is_live = Activity::from_scenario(run.scenario()) == Some(Activity::Live);
    if is_live
        && violation.promise == Promise::ConsistentPrefix
        && run.scenario().structure.partitions > 1
    {
        let cause =
            tr!("Questions and answers are in 2 partitions, and each is copied on its own.");
        return Some(cause.to_owned());
    }
    let names = narration::stage_names(run, index);
    let overtaken = overtaken_copy(run, violation).map(|copy| names.node(copy));
    let overtaken = overtaken.map(|name| tr!("It overtook the question on the way to {name}."));
    overtaken.or_else(|| explain_stale_read(run, &names, violation))
}

/// Whether a replica that stored the lost write had lost its disk, and another fault followed before the loss.
fn met_two_faults(run: &dyn Run, violation: &Violation) -> bool {
    let (mut holders, mut is_wiped) = (Vec::new(), false);
    for record in &run.records()[..violation.at.index()] {
        if is_wiped && is_fault(record) {
            return true;
        }
        let stored =
            stored_write(record.kind).filter(|(_, write)| violation.writes.contains(write));
        holders.extend(stored.map(|(node, _)| node));
        is_wiped |= matches!(record.kind, Kind::Crashed { node, disk_lost: true, .. } if holders.contains(&node));
    }
    false
}

/// In the chat: the replica that served the wrong read, if it still holds the answer without the question at the cursor.
fn overtaken_copy(run: &dyn Run, violation: &Violation) -> Option<NodeId> {
    let is_chat = Activity::from_scenario(run.scenario()) == Some(Activity::Payment(Film::Chat));
    if !is_chat || violation.promise != Promise::ConsistentPrefix {
        return None;
    }
    let nodes = run.nodes();
    let is_overtaken = |copy: &NodeId| {
        let node = &nodes[usize::from(copy.0)];
        // The value that the replica shows for each key. A write in its log has arrived, even if it is not shown yet.
        let [question, answer] = node.held[..] else {
            return false;
        };
        let mut log = node.logs.iter().flat_map(|log| &log.tail);
        answer.write.is_some()
            && question.write.is_none()
            && log.all(|entry| entry.write != Some(QUESTION))
    };
    run_index::stale_answers(run, violation)
        .map(|(_, copy)| copy)
        .filter(is_overtaken)
        .min()
}

/// Says who is harmed.
fn headline(run: &dyn Run, index: &SceneIndex, violation: &Violation) -> String {
    let (records, names) = (run.records(), &run.scenario().names);
    if let Some(LostPost { op, key, number }) = lost_post(run, violation) {
        let who = names.client(op.client);
        return match key {
            KeyId(0) => tr!("{who}’s Question {number} is lost."),
            _ => tr!("{who}’s Answer {number} is lost."),
        };
    }
    let Kind::Saw { op, held, .. } = records[violation.at.index()].kind else {
        return narration::violation_headline(run, index, violation);
    };
    let who = names.client(op.client);
    match (violation.promise, Activity::from_scenario(run.scenario())) {
        (Promise::ReadYourWrites, Some(Activity::Payment(_)))
            if misses_payment(run, violation, held.value) =>
        {
            tr!("{who}’s payment is missing.")
        }
        (Promise::MonotonicReads, _) => tr!("For {who}, time runs backwards."),
        (Promise::ConsistentPrefix, Some(Activity::Live)) => {
            tr!("{who} sees the chat out of order.")
        }
        (Promise::ConsistentPrefix, _) => tr!("{who} sees only the answer."),
        (Promise::Linearizable, _) => tr!("{who} sees an old value."),
        _ => narration::violation_headline(run, index, violation),
    }
}

/// A question (key 0) or an answer of the chat that was acknowledged, and then lost.
pub(crate) struct LostPost {
    pub op: OpId,
    key: KeyId,
    number: i64,
}

/// Returns the write that a violation proves lost. `None` outside live traffic.
pub(crate) fn lost_post(run: &dyn Run, violation: &Violation) -> Option<LostPost> {
    if violation.promise != Promise::NoAckedWriteLost
        || Activity::from_scenario(run.scenario()) != Some(Activity::Live)
    {
        return None;
    }
    run.records().iter().find_map(|record| match record.kind {
        Kind::Invoked {
            op,
            action:
                Action::Write {
                    write,
                    key,
                    change: Change::Set(Value::Number(number)),
                },
        } if violation.writes.first() == Some(&write) => Some(LostPost { op, key, number }),
        _ => None,
    })
}

/// Whether the write that a read has missed is a planned one, not the user's, and lowers the balance that the read has seen.
fn misses_payment(run: &dyn Run, violation: &Violation, seen: Value) -> bool {
    violation.evidence.iter().any(|record| {
        let Kind::Invoked {
            op,
            action: Action::Write { change, .. },
        } = run.records()[record.index()].kind
        else {
            return false;
        };
        let (Change::Set(Value::Number(new)), Value::Number(old)) = (change, seen) else {
            return false;
        };
        op.number < OpId::SCRIPTED && new < old
    })
}
