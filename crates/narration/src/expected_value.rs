//! Says which value each key should hold at the cursor, and how many replicas have it:
//! "The value of balance should be 40: #2, “done”, on 2 of 3 copies." ("Done" means acknowledged, and "#2" is a write.)
//! The *cursor* is the playback position, and a `Moment` is the run there. A key's *frontier* is its acknowledged writes that no
//! other one supersedes: usually one, but several if they are concurrent. `trn!` picks the singular or plural of a translated text.

use replication::primitives::ids::{ClientId, KeyId, Value, WriteId};
use replication::run::Run;
use replication::trace::Outcome;
use run_index::{AckedWrite, Moment};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::quantity::listed;
use crate::wording::Wording;

/// Returns a sentence for each key that has an acknowledged write.
pub fn describe_expected_values(run: &dyn Run, index: &NarrationIndex) -> Vec<String> {
    let moment = Moment::new(run, index);
    let describe = |key: KeyId| {
        let expected = expected_value(&moment, key)?;
        Some(tr!(
            "The value of {name} should be {value}: {note}.",
            name = moment.names.key(key),
            value = expected.text(&moment),
            note = expected.note
        ))
    };
    (0..moment.structure.keys)
        .map(KeyId)
        .filter_map(describe)
        .collect()
}

/// The value that a key should hold.
struct ExpectedValue {
    /// The writes that determine the value. With version vectors, there may be several.
    writes: Vec<WriteId>,
    /// The result of merging all acknowledged writes, if they merge.
    merged: Option<Value>,
    /// Which write it is, how it came about, and how many replicas have it.
    note: String,
}

impl ExpectedValue {
    fn text(&self, moment: &Moment<'_>) -> String {
        if let Some(merged) = self.merged {
            return moment.value_text(merged);
        }
        let value = |write: &WriteId| {
            moment
                .value_text_after(*write)
                .unwrap_or_else(|| "?".to_owned())
        };
        listed(&Vec::from_iter(self.writes.iter().map(value)))
    }
}

/// The last acknowledged write to a key. If a client has read a later, unacknowledged write, that one counts:
/// from then on, nobody may be shown anything older. `None` if nothing has been acknowledged.
fn expected_value(moment: &Moment<'_>, key: KeyId) -> Option<ExpectedValue> {
    let frontier = moment.ack_frontier(key)?;
    let replica_count = moment.replicas_of(key).len();
    let copies = trn!(
        replica_count,
        "{count} copy",
        "{count} copies",
        count = replica_count
    );
    let writes: Vec<WriteId> = frontier.acked.iter().map(|acked| acked.write).collect();
    if frontier.merged.is_some() {
        let up_to_date = moment
            .replicas()
            .filter(|node| !moment.is_stale(key, &node.held, &node.siblings));
        let note = tr!(
            "all that is “done”, on {have} of {copies}",
            have = up_to_date.count()
        );
        return Some(ExpectedValue {
            writes,
            merged: frontier.merged,
            note,
        });
    }
    if let [acked] = &frontier.acked[..]
        && let Some(unacked) = moment.unacked_overwrite(key, acked)
        && unacked.was_read
    {
        let (number, on) = (moment.write_number(unacked.write), unacked.replica_count);
        return Some(ExpectedValue {
            writes: vec![unacked.write],
            merged: None,
            note: tr!("{number}, never “done”, but seen, on {on} of {copies}"),
        });
    }
    Some(ExpectedValue {
        note: describe_acked_writes(moment, key, &frontier.acked, &copies),
        writes,
        merged: None,
    })
}

/// `frontier` has the acknowledged writes that no other one supersedes. `copies` is the number of replicas as text: "3 copies".
fn describe_acked_writes(
    moment: &Moment<'_>,
    key: KeyId,
    frontier: &[AckedWrite],
    copies: &str,
) -> String {
    let numbers: Vec<String> = frontier
        .iter()
        .map(|acked| moment.write_number(acked.write))
        .collect();
    let number = listed(&numbers);
    let holder_count = |acked: &AckedWrite| moment.holders(acked).len();
    let have = frontier.iter().map(holder_count).min().unwrap_or(0);
    // `have` is the number of replicas with the write. The two forms below differ only in some translations.
    if have == 0 {
        return trn!(
            numbers.len(),
            "{number} was “done”, but it is lost: no disk has it",
            "{number} was “done”, but it is lost: no disk has it"
        );
    }
    let [acked] = frontier else {
        return match numbers.len() {
            2 => tr!("{number}, “done”, both kept, on {have} of {copies}"),
            _ => tr!("{number}, “done”, all kept, on {have} of {copies}"),
        };
    };
    if moment.is_abandoned(acked) {
        return tr!("{number}, “done”, on {have} of {copies}, to be discarded");
    }
    if let Some(unacked) = moment.unacked_overwrite(key, acked) {
        let (other, on) = (moment.write_number(unacked.write), unacked.replica_count);
        return tr!(
            "{number} is the last “done” write; {other} is not “done”, and is on {on} of {copies}"
        );
    }
    let but_no_answer = client_without_ack(moment, acked.write).map_or(String::new(), |client| {
        tr!(
            ", but {client} got no answer",
            client = moment.names.client(client)
        )
    });
    // One write can make several values, if each replica evaluates a function such as `RAND()` for itself.
    let made = moment.distinct_values(key, acked.write).len();
    if made > 1 {
        return trn!(
            made,
            "{number}, “done”, on {have} of {copies}, as {made} different value{but_no_answer}",
            "{number}, “done”, on {have} of {copies}, as {made} different values{but_no_answer}"
        );
    }
    // Without a log, a replica may have a later write in its place.
    match moment.overwritten_count(key, acked) {
        0 => tr!("{number}, “done”, on {have} of {copies}{but_no_answer}"),
        newer => trn!(
            newer,
            "{number}, “done”, on {have} of {copies}{but_no_answer}; {newer} has a newer one",
            "{number}, “done”, on {have} of {copies}{but_no_answer}; {newer} have a newer one",
            have = have - newer
        ),
    }
}

/// The client of an acknowledged write, if it timed out before the acknowledgement came, and got none for a retry either.
fn client_without_ack(moment: &Moment<'_>, write: WriteId) -> Option<ClientId> {
    let mut retries = moment.index.writes.retries_of(write, moment.happened);
    let has_acked_retry =
        retries.any(|retry| matches!(moment.outcome_of(retry), Some(Outcome::Written { .. })));
    let gave_up = moment.outcome_of(write) == Some(Outcome::Unknown) && !has_acked_retry;
    gave_up.then_some(moment.index.writes.get(write)?.op.client)
}
