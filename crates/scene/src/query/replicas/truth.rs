//! The true value of a key: what a client was promised or has been shown, and how many replicas have it.

use replication::primitives::ids::{ClientId, KeyId, Value, WriteId};
use replication::trace::Outcome;
use text::{tr, trn};

use crate::quantity::listed;
use crate::query::indexes::trace_index::Acked;
use crate::query::moment::Moment;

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
    pub fn value(&self, now: &Moment<'_>) -> String {
        if let Some(merged) = self.merged {
            return now.value(merged);
        }
        let value = |write: &WriteId| now.value_of(*write).unwrap_or_else(|| "?".to_owned());
        let values: Vec<String> = self.writes.iter().map(value).collect();
        listed(&values)
    }
}

/// The last acknowledged write to a key. If a client has been shown a later write without an answer, that one counts:
/// from then on, nobody may be shown anything older. `None` if nothing has been acknowledged.
pub(crate) fn truth(now: &Moment<'_>, key: KeyId) -> Option<Truth> {
    let front = now.truths(key)?;
    let of = now.copies(key).len();
    let copies = trn!(of, "{of} copy", "{of} copies");
    let writes: Vec<WriteId> = front.acked.iter().map(|acked| acked.write).collect();
    if front.merged.is_some() {
        // How many replicas show everything that was acknowledged.
        let whole = now
            .replicas()
            .filter(|node| !now.is_stale(key, &node.held, &node.siblings));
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
        && let Some(surfaced) = now.surfaced(key, acked)
        && surfaced.seen
    {
        let (number, on) = (now.number(surfaced.write), surfaced.on);
        return Some(Truth {
            writes: vec![surfaced.write],
            merged: None,
            note: tr!("{number}, never “done”, but seen, on {on} of {copies}"),
        });
    }
    Some(Truth {
        note: note(now, key, &front.acked, &copies),
        writes,
        merged: None,
    })
}

fn note(now: &Moment<'_>, key: KeyId, front: &[Acked], copies: &str) -> String {
    let numbers: Vec<String> = front.iter().map(|acked| now.number(acked.write)).collect();
    let number = listed(&numbers);
    let have = |acked: &Acked| now.holders(acked).len();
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
    if now.is_abandoned(acked) {
        return tr!("{number}, “done”, on {have} of {copies}, to be discarded");
    }
    if let Some(surfaced) = now.surfaced(key, acked) {
        let (other, on) = (now.number(surfaced.write), surfaced.on);
        return tr!(
            "{number} is the last “done” write; {other} is not “done”, and is on {on} of {copies}"
        );
    }
    let but_no_answer = unheard(now, acked.write).map_or(String::new(), |client| {
        tr!(
            ", but {client} got no answer",
            client = now.names.client(client)
        )
    });
    // If each replica evaluates a statement for itself, the values may differ.
    let made = now.values_of(key, acked.write).len();
    if made > 1 {
        return trn!(
            made,
            "{number}, “done”, on {have} of {copies}, as {made} different value{but_no_answer}",
            "{number}, “done”, on {have} of {copies}, as {made} different values{but_no_answer}"
        );
    }
    // Without a log, a replica may have a later write in its place.
    match now.replaced(key, acked) {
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
fn unheard(now: &Moment<'_>, write: WriteId) -> Option<ClientId> {
    let outcome = |write: WriteId| {
        let (seq, outcome) = now.index.op(now.index.write(write)?.op)?.ended?;
        (seq.index() < now.happened).then_some(outcome)
    };
    let mut again = now.index.sent_again(write, now.happened);
    let is_heard = again.any(|again| matches!(outcome(again), Some(Outcome::Written { .. })));
    let gave_up = outcome(write) == Some(Outcome::Unknown) && !is_heard;
    gave_up.then_some(now.index.write(write)?.op.client)
}
