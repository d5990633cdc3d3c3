//! The true value of a key: what a client was promised or has been shown, and how many replicas have it.

use replication::primitives::ids::{ClientId, KeyId, Value, WriteId};
use replication::run::Run;
use replication::trace::Outcome;
use run_index::{Acked, Moment};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::quantity::listed;
use crate::wording::Wording;

/// The true value of a key.
pub(crate) struct Truth {
    /// The writes that count. With version vectors, there may be several.
    pub writes: Vec<WriteId>,
    /// What the key should hold, if all acknowledged writes merge.
    pub merged: Option<Value>,
    /// Which write it is, how it came about, and how many replicas have it.
    pub note: String,
}

impl Truth {
    /// The value in words.
    pub fn value(&self, moment: &Moment<'_>) -> String {
        if let Some(merged) = self.merged {
            return moment.value_text(merged);
        }
        let value = |write: &WriteId| {
            moment
                .value_text_after(*write)
                .unwrap_or_else(|| "?".to_owned())
        };
        let values: Vec<String> = self.writes.iter().map(value).collect();
        listed(&values)
    }
}

/// The last acknowledged write to a key. If a client has been shown a later write without an answer, that one counts:
/// from then on, nobody may be shown anything older. `None` if nothing has been acknowledged.
pub(crate) fn truth(moment: &Moment<'_>, key: KeyId) -> Option<Truth> {
    let front = moment.ack_frontier(key)?;
    let of = moment.replicas_of(key).len();
    let copies = trn!(of, "{of} copy", "{of} copies");
    let writes: Vec<WriteId> = front.acked.iter().map(|acked| acked.write).collect();
    if front.merged.is_some() {
        // How many replicas show everything that was acknowledged.
        let whole = moment
            .replicas()
            .filter(|node| !moment.is_stale(key, &node.held, &node.siblings));
        let note = tr!(
            "all that is “done”, on {have} of {copies}",
            have = whole.count()
        );
        return Some(Truth {
            writes,
            merged: front.merged,
            note,
        });
    }
    if let [acked] = &front.acked[..]
        && let Some(surfaced) = moment.surfaced(key, acked)
        && surfaced.seen
    {
        let (number, on) = (moment.write_number(surfaced.write), surfaced.on);
        return Some(Truth {
            writes: vec![surfaced.write],
            merged: None,
            note: tr!("{number}, never “done”, but seen, on {on} of {copies}"),
        });
    }
    Some(Truth {
        note: note(moment, key, &front.acked, &copies),
        writes,
        merged: None,
    })
}

fn note(moment: &Moment<'_>, key: KeyId, front: &[Acked], copies: &str) -> String {
    let numbers: Vec<String> = front
        .iter()
        .map(|acked| moment.write_number(acked.write))
        .collect();
    let number = listed(&numbers);
    let have = |acked: &Acked| moment.holders(acked).len();
    let have = front.iter().map(have).min().unwrap_or(0);
    if have == 0 {
        return trn!(
            numbers.len(),
            "{number} was “done”, but it is lost: no disk has it",
            "{number} was “done”, but it is lost: no disk has it"
        );
    }
    let [acked] = front else {
        return match numbers.len() {
            2 => tr!("{number}, “done”, both kept, on {have} of {copies}"),
            _ => tr!("{number}, “done”, all kept, on {have} of {copies}"),
        };
    };
    if moment.is_abandoned(acked) {
        return tr!("{number}, “done”, on {have} of {copies}, to be discarded");
    }
    if let Some(surfaced) = moment.surfaced(key, acked) {
        let (other, on) = (moment.write_number(surfaced.write), surfaced.on);
        return tr!(
            "{number} is the last “done” write; {other} is not “done”, and is on {on} of {copies}"
        );
    }
    let but_no_answer = unheard(moment, acked.write).map_or(String::new(), |client| {
        tr!(
            ", but {client} got no answer",
            client = moment.names.client(client)
        )
    });
    // If each replica evaluates a statement for itself, the values may differ.
    let made = moment.values_of(key, acked.write).len();
    if made > 1 {
        return trn!(
            made,
            "{number}, “done”, on {have} of {copies}, as {made} different value{but_no_answer}",
            "{number}, “done”, on {have} of {copies}, as {made} different values{but_no_answer}"
        );
    }
    // Without a log, a replica may have a later write in its place.
    match moment.replaced(key, acked) {
        0 => tr!("{number}, “done”, on {have} of {copies}{but_no_answer}"),
        newer => trn!(
            newer,
            "{number}, “done”, on {have} of {copies}{but_no_answer}; {newer} has a newer one",
            "{number}, “done”, on {have} of {copies}{but_no_answer}; {newer} have a newer one",
            have = have - newer
        ),
    }
}

/// The client of an acknowledged write, if it gave up before "done" came, and has not heard "done" for the same write sent
/// again.
fn unheard(moment: &Moment<'_>, write: WriteId) -> Option<ClientId> {
    let mut again = moment.index.writes.retries_of(write, moment.happened);
    let is_heard =
        again.any(|again| matches!(moment.outcome_of(again), Some(Outcome::Written { .. })));
    let gave_up = moment.outcome_of(write) == Some(Outcome::Unknown) && !is_heard;
    gave_up.then_some(moment.index.writes.get(write)?.op.client)
}

/// What each key should hold at the cursor, and how many copies have that.
pub fn true_values(run: &dyn Run, index: &NarrationIndex) -> Vec<String> {
    let moment = Moment::new(run, index);
    let line = |key: KeyId| {
        let truth = truth(&moment, key)?;
        let (name, value) = (moment.names.key(key), truth.value(&moment));
        Some(tr!(
            "The value of {name} should be {value}: {note}.",
            note = truth.note
        ))
    };
    (0..moment.structure.keys)
        .map(KeyId)
        .filter_map(line)
        .collect()
}
