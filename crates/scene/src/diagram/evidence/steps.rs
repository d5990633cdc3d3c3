//! The steps of a violation: a short sentence for each record of its evidence that says something new.
//!
//! The *evidence* of a violation (a broken consistency guarantee) is the trace records that prove it. A `Seq` is the index of a
//! record, and a `Place` is a client or a node.

use narration::Wording;
use narration::phrases::events;
use narration::quantity::{listed, timestamp};
use replication::primitives::ids::{Change, NodeId, Place, Value, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::promise::Promise;
use replication::trace::{Action, Kept, Kind, Outcome, Record, Seq};
use run_index::Delivery;
use text::{tr, trn};

use super::Evidence;
use crate::diagram::lanes::place_of;

/// A sentence, and the events that it describes.
pub(in crate::diagram) struct Step {
    pub text: String,
    /// Whether this is the step that breaks the promise.
    pub is_violation: bool,
    /// Usually one. There are more if several replicas do the same.
    pub events: Vec<StepEvent>,
}

/// Where and when a step happens.
#[derive(Clone, Copy)]
pub(in crate::diagram) struct StepEvent {
    /// The record. For the arrival or the loss of a message, it is the record that sent it.
    pub seq: Seq,
    pub at_us: u64,
    pub place: Place,
}

/// What is said about an event, still without its subject. Consecutive events with equal phrases share a sentence: "A and B
/// store x = 1." The strings are the names of writes, values and clients.
#[derive(PartialEq)]
enum Phrase {
    Stores(String),
    Answers {
        reader: String,
        value: String,
    },
    Forgets(String),
    GetsLate {
        write: String,
        delay: String,
    },
    /// A whole sentence, with its subject.
    Sentence(String),
}

impl Evidence<'_> {
    /// Returns the steps, in order of time.
    pub fn steps(&self) -> Vec<Step> {
        // An event that has no single place is shown at the first replica that is at fault.
        let blamed = self.participants.nodes.first().copied();
        let default_place = Place::Node(blamed.unwrap_or(NodeId(0)));
        let mut phrases = Vec::from_iter(self.records.iter().filter_map(|record| {
            let event = StepEvent {
                seq: record.seq,
                at_us: record.at.0,
                place: place_of(self.moment, record).unwrap_or(default_place),
            };
            Some((event, record_phrase(self, record)?))
        }));
        // The violation's own record may have no phrase. Then the last one before it breaks the promise.
        let mut seqs = phrases.iter().map(|(event, _)| event.seq);
        let violating = seqs.rfind(|seq| *seq <= self.violation.at);
        // Add what became of each message that should have brought the missing write to a replica.
        for (sending, write) in self.carriers() {
            phrases.extend(delivery_phrase(self, sending, write));
        }
        sort_by_key(&mut phrases, |(event, _)| (event.at_us, event.seq.0.into()));

        let mut groups: Vec<(Vec<StepEvent>, Phrase)> = Vec::new();
        for (event, phrase) in phrases {
            match groups.last_mut() {
                Some((events, last)) if *last == phrase => events.push(event),
                _ => groups.push((vec![event], phrase)),
            }
        }
        let steps = groups.into_iter().map(|(events, phrase)| Step {
            text: sentence(self, &events, phrase),
            is_violation: events.iter().any(|event| Some(event.seq) == violating),
            events,
        });
        steps.collect()
    }
}

/// Completes a phrase with the places of its events as the subject.
fn sentence(evidence: &Evidence<'_>, events: &[StepEvent], phrase: Phrase) -> String {
    let places = events.iter().map(|event| event.place);
    let mut names = Vec::from_iter(places.map(|place| evidence.moment.place_name(place)));
    names.dedup();
    let (who, count) = (listed(&names), names.len());
    match phrase {
        Phrase::Stores(write) => trn!(count, "{who} stores {write}.", "{who} store {write}."),
        Phrase::Answers { reader, value } => trn!(
            count,
            "{who} answers {reader} with {value}.",
            "{who} answer {reader} with {value}."
        ),
        Phrase::Forgets(write) => trn!(count, "{who} forgets {write}.", "{who} forget {write}."),
        Phrase::GetsLate { write, delay } => trn!(
            count,
            "{who} gets {write}, {time} too late.",
            "{who} get {write}, {time} too late.",
            time = delay
        ),
        Phrase::Sentence(sentence) => sentence,
    }
}

/// Returns the phrase for a record, or `None` if another step says the same.
fn record_phrase(evidence: &Evidence<'_>, record: &Record) -> Option<Phrase> {
    let moment = evidence.moment;
    let node_name = |node| moment.names.node(node);
    let write_name = |write| evidence.write_name(write);
    let sentence = match record.kind {
        Kind::Invoked { .. } | Kind::Saw { .. } | Kind::Ended { .. } => {
            client_sentence(evidence, record)?
        }
        Kind::Served { op, key, held, .. } => {
            return Some(Phrase::Answers {
                reader: moment.names.client(op.client).to_owned(),
                value: evidence.value_name(key, held.value),
            });
        }
        Kind::Persisted {
            node,
            write: Some(write),
            ..
        }
        | Kind::Stored { node, write, .. } => {
            return Some(storage_phrase(evidence, record, node, write));
        }
        Kind::Appended {
            node,
            write: Some(write),
            ..
        } => {
            let (who, write) = (node_name(node), write_name(write));
            tr!("{who} puts {write} into its log.")
        }
        Kind::TombstoneGone { write, .. } => return Some(Phrase::Forgets(write_name(write))),
        Kind::Acknowledged {
            node,
            op,
            write,
            partition,
            epoch,
            ..
        } => {
            let is_deposed = evidence.records.iter().any(|other| {
                matches!(other.kind, Kind::Promoted { partition: led, epoch: newer, .. }
                    if led == partition && newer > epoch && other.seq < record.seq)
            });
            let has_client_step = evidence
                .has_record(|kind| matches!(*kind, Kind::Ended { op: ended, .. } if ended == op));
            let (who, write) = (moment.coordinator_name(node, op), write_name(write));
            if is_deposed {
                tr!("{who}, the old leader, says “done” for {write}.")
            } else if has_client_step {
                return None;
            } else {
                tr!("{who} says “done” for {write}.")
            }
        }
        Kind::Promoted { node, .. } => {
            let who = node_name(node);
            if let Some(write) = evidence.missed_write
                && evidence.starts_before(write, record.seq)
            {
                let write = write_name(write);
                tr!("{who} becomes leader without {write}.")
            } else {
                tr!("{who} becomes leader.")
            }
        }
        Kind::Conflict {
            node,
            there: existing,
            came: incoming,
            kept: kept @ (Kept::There | Kept::Came),
            ..
        } => match kept {
            Kept::There => conflict_sentence(evidence, node, existing, incoming),
            _ => conflict_sentence(evidence, node, incoming, existing),
        },
        Kind::HintKept {
            node, home, write, ..
        } => {
            let (who, write, home) = (node_name(node), write_name(write), node_name(home));
            tr!("{who} keeps {write} for {home}.")
        }
        Kind::HintGone {
            node,
            home,
            write,
            expired: true,
            ..
        } => {
            let (node, write, home) = (node_name(node), write_name(write), node_name(home));
            tr!("{node} drops {write}, which it kept for {home}.")
        }
        Kind::Crashed {
            node,
            disk_lost: false,
        } => tr!("{who} crashes.", who = node_name(node)),
        Kind::Stopped { node, .. } => {
            let who = node_name(node);
            tr!("{who} stops applying writes, and still answers reads.")
        }
        Kind::Rested { .. } => tr!("Nothing changes any more, and the copies differ.").to_owned(),
        // What becomes of a message is in `delivery_phrase`.
        Kind::Sent { .. }
        | Kind::Delivered
        | Kind::Lost { .. }
        | Kind::Undelivered
        | Kind::Dropped
        | Kind::Delayed { .. } => return None,
        _ => events::describe(moment, record.seq)?,
    };
    Some(Phrase::Sentence(sentence))
}

/// Says what a client writes or reads, or how its request ends.
fn client_sentence(evidence: &Evidence<'_>, record: &Record) -> Option<String> {
    let moment = evidence.moment;
    let who = moment.names.client(record.kind.client()?);
    Some(match record.kind {
        Kind::Invoked {
            action: Action::Write { write, key, change },
            ..
        } if !is_start_implied(evidence, record, write, change) => match change {
            Change::Set(Value::Absent) => tr!("{who} deletes {key}.", key = moment.names.key(key)),
            _ => tr!("{who} writes {write}.", write = evidence.write_name(write)),
        },
        Kind::Saw {
            op,
            key,
            from,
            held,
        } => {
            let has_replica_step = evidence.has_record(|kind| {
                matches!(*kind, Kind::Served { op: served_op, key: served_key, held: served, .. }
                    if (served_op, served_key, served) == (op, key, held))
            });
            if has_replica_step {
                return None;
            }
            let value = evidence.value_name(key, held.value);
            let from = moment.names.node(from);
            tr!("{who} sees {value}, from {from}.")
        }
        Kind::Ended { op, outcome } => {
            let Some(write) = moment.write_of(op).map(|write| evidence.write_name(write)) else {
                return events::describe(moment, record.seq);
            };
            match outcome {
                Outcome::Written { .. } => tr!("{who} hears “done” for {write}."),
                Outcome::Unknown => tr!("{who} gets no answer for {write}."),
                _ => tr!("{who} hears that {write} is refused."),
            }
        }
        _ => return None,
    })
}

/// Whether a later step says enough about the start of a write: its answer, or a read of it. A read is not enough if the write
/// follows another record of its client, or if its value does not show what it does.
fn is_start_implied(
    evidence: &Evidence<'_>,
    start: &Record,
    write: WriteId,
    change: Change,
) -> bool {
    let is_answered = evidence.has_record(|kind| match *kind {
        Kind::Ended { op, .. } | Kind::Acknowledged { op, .. } => {
            evidence.moment.write_of(op) == Some(write)
        }
        _ => false,
    });
    let is_read = evidence
        .has_record(|kind| matches!(kind, Kind::Saw { held, .. } if held.write == Some(write)));
    let follows_own_record = (evidence.records.iter())
        .any(|other| other.seq < start.seq && other.kind.client() == start.kind.client());
    let sets_value = matches!(change, Change::Set(value) if value != Value::Absent);
    is_answered || is_read && !follows_own_record && sets_value
}

/// Returns the phrase for a record in which a replica gets a write onto its disk.
fn storage_phrase(
    evidence: &Evidence<'_>,
    record: &Record,
    replica: NodeId,
    incoming: WriteId,
) -> Phrase {
    let previous = evidence
        .records
        .iter()
        .rev()
        .find_map(|other| match other.kind {
            Kind::Stored { node, write, .. } if node == replica && other.seq < record.seq => {
                Some(write)
            }
            _ => None,
        });
    let is_about_conflict = evidence.violation.promise == Promise::NoSilentOverwrite;
    let rival = previous.filter(|previous| is_about_conflict && *previous != incoming);
    // A replica that answers without a write has either lost it since, or does not show it yet.
    let mut later = (evidence.records.iter()).filter(|other| other.seq > record.seq);
    let next = later.find(|other| place_of(evidence.moment, other) == Some(Place::Node(replica)));
    let is_hidden = evidence.missed_write == Some(incoming)
        && next.is_some_and(|next| matches!(next.kind, Kind::Served { .. }));
    let who = evidence.moment.names.node(replica);
    let write = evidence.write_name(incoming);
    Phrase::Sentence(match (record.kind, rival) {
        (Kind::Stored { newest: true, .. }, Some(rival)) => {
            conflict_sentence(evidence, replica, incoming, rival)
        }
        (Kind::Stored { newest: false, .. }, Some(rival)) => {
            conflict_sentence(evidence, replica, rival, incoming)
        }
        (Kind::Stored { newest: false, .. }, None) => {
            tr!("{who} gets {write}, but counts its own value as newer.")
        }
        (Kind::Persisted { .. }, _) if is_hidden => {
            tr!("{who} stores {write}, but does not show it yet.")
        }
        _ => return Phrase::Stores(write),
    })
}

fn conflict_sentence(
    evidence: &Evidence<'_>,
    node: NodeId,
    kept: WriteId,
    dropped: WriteId,
) -> String {
    let [kept, dropped] = [kept, dropped].map(|write| evidence.write_name(write));
    let who = evidence.moment.names.node(node);
    tr!("{who} keeps {kept}, and drops {dropped}.")
}

/// Says what becomes of a message that should have carried a write. `seq` is the record that sent it.
fn delivery_phrase(
    evidence: &Evidence<'_>,
    seq: Seq,
    write: WriteId,
) -> Option<(StepEvent, Phrase)> {
    let moment = evidence.moment;
    let (sending, message) = moment.message(seq)?;
    let (delivery, at_us) = moment.delivery(sending, &message);
    let place = message.to;
    let event = StepEvent { seq, at_us, place };
    let (write, to) = (evidence.write_name(write), moment.place_name(place));
    let late_us =
        (evidence.needed_us(place)).map_or(0, |needed_us| at_us.saturating_sub(needed_us));
    let sentence = match delivery {
        Delivery::Arrives if late_us > 0 => {
            let delay = timestamp(late_us);
            return Some((event, Phrase::GetsLate { write, delay }));
        }
        Delivery::Arrives => tr!("{to} gets {write}."),
        Delivery::Lost => tr!("{to} does not get {write}: the message is lost."),
        Delivery::LinkIsCut => tr!("{to} does not get {write}: the link is cut."),
        Delivery::ReceiverIsDown => tr!("{to} is down, and does not get {write}."),
    };
    Some((event, Phrase::Sentence(sentence)))
}
