//! The steps of a violation: a short sentence for each record of its evidence that says something new.

use narration::Wording;
use narration::phrases::events;
use narration::quantity::{listed, timestamp};
use replication::primitives::ids::{Change, NodeId, Place, Value, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::promise::Promise;
use replication::trace::{Action, Kept, Kind, Outcome, Record, Seq};
use run_index::Delivery;
use text::{tr, trn};

use super::evidence::Exhibits;
use crate::diagram::light::place;

/// A step, and where it happens.
pub(super) struct PlacedStep {
    pub words: String,
    pub is_harm: bool,
    /// Usually one. There are more if several replicas do the same.
    pub spots: Vec<StepSpot>,
}

/// Where and when a step happens.
#[derive(Clone, Copy)]
pub(super) struct StepSpot {
    /// Its record. For the end of a message, that is the sending.
    pub seq: Seq,
    pub at_us: u64,
    pub place: Place,
}

/// What happens at a spot. Replicas that do the same, one after the other, share a sentence.
#[derive(PartialEq)]
enum Happening {
    Stores(String),
    Answers {
        reader: String,
        value: String,
    },
    Forgets(String),
    GetsLate {
        write: String,
        by: String,
    },
    /// A whole sentence.
    Other(String),
}

/// The steps, in order of time.
pub(super) fn of(exhibits: &Exhibits<'_>) -> Vec<PlacedStep> {
    let of_record = |record: &&Record| {
        let spot = StepSpot {
            seq: record.seq,
            at_us: record.at.0,
            place: place_of(exhibits, record),
        };
        Some((spot, happening(exhibits, record)?))
    };
    let mut all: Vec<(StepSpot, Happening)> =
        exhibits.records.iter().filter_map(of_record).collect();
    let mut seqs = all.iter().map(|(spot, _)| spot.seq);
    let harm = seqs.rfind(|seq| *seq <= exhibits.violation.at);
    for (sent, write) in exhibits.carriers() {
        all.extend(end_of_message(exhibits, sent, write));
    }
    sort_by_key(&mut all, |(spot, _)| (spot.at_us, spot.seq.0.into()));

    let mut merged: Vec<(Vec<StepSpot>, Happening)> = Vec::new();
    for (spot, happening) in all {
        match merged.last_mut() {
            Some((spots, last)) if *last == happening => spots.push(spot),
            _ => merged.push((vec![spot], happening)),
        }
    }
    let step = |(spots, happening): (Vec<StepSpot>, Happening)| PlacedStep {
        words: sentence(exhibits, &spots, happening),
        is_harm: spots.iter().any(|spot| Some(spot.seq) == harm),
        spots,
    };
    merged.into_iter().map(step).collect()
}

/// Where a record happens. What happens to the whole cluster is shown at a replica that suffers from it.
fn place_of(exhibits: &Exhibits<'_>, record: &Record) -> Place {
    let blamed = exhibits.focus.nodes.first().copied();
    place(exhibits.moment, record).unwrap_or(Place::Node(blamed.unwrap_or(NodeId(0))))
}

fn sentence(exhibits: &Exhibits<'_>, spots: &[StepSpot], happening: Happening) -> String {
    let mut names: Vec<&str> = spots
        .iter()
        .map(|it| exhibits.moment.place_name(it.place))
        .collect();
    names.dedup();
    let who = listed(&names);
    let count = names.len();
    match happening {
        Happening::Stores(write) => trn!(count, "{who} stores {write}.", "{who} store {write}."),
        Happening::Answers { reader, value } => trn!(
            count,
            "{who} answers {reader} with {value}.",
            "{who} answer {reader} with {value}."
        ),
        Happening::Forgets(write) => trn!(count, "{who} forgets {write}.", "{who} forget {write}."),
        Happening::GetsLate { write, by } => trn!(
            count,
            "{who} gets {write}, {time} too late.",
            "{who} get {write}, {time} too late.",
            time = by
        ),
        Happening::Other(sentence) => sentence,
    }
}

/// What a record says; `None` if another step says it too.
fn happening(exhibits: &Exhibits<'_>, record: &Record) -> Option<Happening> {
    let moment = exhibits.moment;
    let name = |node| moment.names.node(node);
    let words = |write| exhibits.write_words(write);
    let sentence = match record.kind {
        Kind::Invoked { .. } | Kind::Saw { .. } | Kind::Ended { .. } => {
            of_client(exhibits, record)?
        }
        Kind::Served { op, key, held, .. } => {
            return Some(Happening::Answers {
                reader: moment.names.client(op.client).to_owned(),
                value: exhibits.value_words(key, held.value),
            });
        }
        Kind::Persisted {
            node,
            write: Some(write),
            ..
        }
        | Kind::Stored { node, write, .. } => return Some(stored(exhibits, record, node, write)),
        Kind::Appended {
            node,
            write: Some(write),
            ..
        } => tr!(
            "{who} puts {write} into its log.",
            who = name(node),
            write = words(write)
        ),
        Kind::TombstoneGone { write, .. } => return Some(Happening::Forgets(words(write))),
        Kind::Acknowledged {
            node,
            op,
            write,
            partition,
            epoch,
            ..
        } => {
            let is_replaced = exhibits.records.iter().any(|other| {
                matches!(other.kind, Kind::Promoted { partition: of, epoch: newer, .. }
                    if of == partition && newer > epoch && other.seq < record.seq)
            });
            let is_heard =
                exhibits.has(|kind| matches!(*kind, Kind::Ended { op: it, .. } if it == op));
            let (who, write) = (moment.coordinator_name(node, op), words(write));
            match (is_replaced, is_heard) {
                (true, _) => tr!("{who}, the old leader, says “done” for {write}."),
                (false, true) => return None,
                (false, false) => tr!("{who} says “done” for {write}."),
            }
        }
        Kind::Promoted { node, .. } => {
            let missed = exhibits.missed;
            match missed.filter(|write| exhibits.begins_before(*write, record.seq)) {
                Some(write) => tr!(
                    "{who} becomes leader without {write}.",
                    who = name(node),
                    write = words(write)
                ),
                None => tr!("{who} becomes leader.", who = name(node)),
            }
        }
        Kind::Conflict {
            node,
            there,
            came,
            kept: kept @ (Kept::There | Kept::Came),
            ..
        } => match kept {
            Kept::There => keeps(exhibits, node, there, came),
            _ => keeps(exhibits, node, came, there),
        },
        Kind::HintKept {
            node, home, write, ..
        } => tr!(
            "{who} keeps {write} for {home}.",
            who = name(node),
            write = words(write),
            home = name(home)
        ),
        Kind::HintGone {
            node,
            home,
            write,
            expired: true,
            ..
        } => {
            let (node, write, home) = (name(node), words(write), name(home));
            tr!("{node} drops {write}, which it kept for {home}.")
        }
        Kind::Crashed {
            node,
            disk_lost: false,
        } => tr!("{who} crashes.", who = name(node)),
        Kind::Stopped { node, .. } => {
            tr!(
                "{who} stops applying writes, and still answers reads.",
                who = name(node)
            )
        }
        Kind::Rested { .. } => tr!("Nothing changes any more, and the copies differ.").to_owned(),
        // The end of a message has a step of its own.
        Kind::Sent { .. }
        | Kind::Delivered
        | Kind::Lost { .. }
        | Kind::Undelivered
        | Kind::Dropped
        | Kind::Delayed { .. } => return None,
        _ => events::words(moment, record.seq)?,
    };
    Some(Happening::Other(sentence))
}

/// What a client does, sees or hears.
fn of_client(exhibits: &Exhibits<'_>, record: &Record) -> Option<String> {
    let moment = exhibits.moment;
    let who = moment.names.client(record.kind.client()?);
    Some(match record.kind {
        Kind::Invoked {
            action: Action::Write { write, key, change },
            ..
        } if !is_implied(exhibits, record, write, change) => match change {
            Change::Set(Value::Absent) => tr!("{who} deletes {key}.", key = moment.names.key(key)),
            _ => tr!("{who} writes {write}.", write = exhibits.write_words(write)),
        },
        Kind::Saw {
            op,
            key,
            from,
            held,
        } => {
            let is_served = |kind: &Kind| {
                matches!(*kind, Kind::Served { op: read, key: of, held: it, .. }
                    if (read, of, it) == (op, key, held))
            };
            let (value, from) = (
                exhibits.value_words(key, held.value),
                moment.names.node(from),
            );
            (!exhibits.has(is_served)).then(|| tr!("{who} sees {value}, from {from}."))?
        }
        Kind::Ended { op, outcome } => {
            let Some(write) = moment.write_of(op).map(|write| exhibits.write_words(write)) else {
                return events::words(moment, record.seq);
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

/// Whether a later step says enough about the beginning of a write. It does not if the write comes after something that
/// its client has seen or heard, or if its value does not show what it does.
fn is_implied(exhibits: &Exhibits<'_>, begins: &Record, write: WriteId, change: Change) -> bool {
    let is_answered = exhibits.has(|kind| match *kind {
        Kind::Ended { op, .. } | Kind::Acknowledged { op, .. } => {
            exhibits.moment.write_of(op) == Some(write)
        }
        _ => false,
    });
    let is_seen =
        exhibits.has(|kind| matches!(kind, Kind::Saw { held, .. } if held.write == Some(write)));
    let mut earlier = exhibits.records.iter().filter(|it| it.seq < begins.seq);
    let follows = earlier.any(|it| it.kind.client() == begins.kind.client());
    is_answered
        || is_seen && !follows && matches!(change, Change::Set(value) if value != Value::Absent)
}

/// A replica gets a write on its disk.
fn stored(exhibits: &Exhibits<'_>, record: &Record, node: NodeId, write: WriteId) -> Happening {
    let (who, words) = (
        exhibits.moment.names.node(node),
        exhibits.write_words(write),
    );
    let mut earlier = exhibits.records.iter().filter(|it| it.seq < record.seq);
    let there = earlier.rfind(|it| matches!(it.kind, Kind::Stored { node: at, .. } if at == node));
    let there = there.and_then(|there| match there.kind {
        Kind::Stored { write: it, .. } if it != write => Some(it),
        _ => None,
    });
    let there = there.filter(|_| exhibits.violation.promise == Promise::NoSilentOverwrite);
    // A replica that answers without a write has either lost it since, or does not show it yet.
    let mut later = (exhibits.records.iter()).filter(|it| it.seq > record.seq);
    let next = later.find(|it| place(exhibits.moment, it) == Some(Place::Node(node)));
    let hides = exhibits.missed == Some(write)
        && next.is_some_and(|next| matches!(next.kind, Kind::Served { .. }));
    Happening::Other(match (record.kind, there) {
        (Kind::Stored { newest: true, .. }, Some(there)) => keeps(exhibits, node, write, there),
        (Kind::Stored { newest: false, .. }, Some(there)) => keeps(exhibits, node, there, write),
        (Kind::Stored { newest: false, .. }, None) => {
            tr!(
                "{who} gets {write}, but counts its own value as newer.",
                write = words
            )
        }
        (Kind::Persisted { .. }, _) if hides => {
            tr!(
                "{who} stores {write}, but does not show it yet.",
                write = words
            )
        }
        _ => return Happening::Stores(words),
    })
}

fn keeps(exhibits: &Exhibits<'_>, node: NodeId, kept: WriteId, dropped: WriteId) -> String {
    let [kept, dropped] = [kept, dropped].map(|write| exhibits.write_words(write));
    let who = exhibits.moment.names.node(node);
    tr!("{who} keeps {kept}, and drops {dropped}.")
}

/// What becomes of a message that should have brought a write.
fn end_of_message(
    exhibits: &Exhibits<'_>,
    sent: Seq,
    write: WriteId,
) -> Option<(StepSpot, Happening)> {
    let moment = exhibits.moment;
    let (sending, message) = moment.message(sent)?;
    let (delivery, at_us) = moment.delivery(sending, &message);
    let (write, to) = (exhibits.write_words(write), moment.place_name(message.to));
    let mut lacking = exhibits.lacking();
    let needed = lacking.find(|(node, _)| Place::Node(*node) == message.to);
    let late_us = needed.and_then(|(_, needed)| at_us.checked_sub(needed.at.0));
    let spot = StepSpot {
        seq: sent,
        at_us,
        place: message.to,
    };
    let sentence = match (delivery, late_us.filter(|us| *us > 0)) {
        (Delivery::Arrives, Some(us)) => {
            let by = timestamp(us);
            return Some((spot, Happening::GetsLate { write, by }));
        }
        (Delivery::Arrives, None) => tr!("{to} gets {write}."),
        (Delivery::Lost, _) => tr!("{to} does not get {write}: the message is lost."),
        (Delivery::LinkIsCut, _) => tr!("{to} does not get {write}: the link is cut."),
        (Delivery::ReceiverIsDown, _) => tr!("{to} is down, and does not get {write}."),
    };
    Some((spot, Happening::Other(sentence)))
}
