//! Times and routes the reads of a [`Film`] (one write and the reads after it), to force an anomaly that chance would seldom produce.
//!
//! For monotonic reads, Bob asks the first replica that shows the payment, and then the last one. For consistent prefix,
//! Alice's question is held up on its way to the replicas that Carol asks, so that the answer overtakes it.
//! Bob reads as soon as a replica shows the question, and Carol as soon as hers shows the answer. These times come from trial
//! runs, so the sequence of events is the same at every position of a slider.
//!
//! An *arranged* film goes further, for settings under which even that breaks nothing. Its write is held up for long on the way
//! to the replicas that are read last.
//!
//! Each step returns a changed copy of the scenario, which is called `round`, or `bank` or `chat` after its workload.

use std::sync::Arc;

use playback::episode::{ALICE, BOB, CAROL};
use replication::primitives::ids::{ClientId, KeyId, NodeId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Delivery, ProtocolKind, ReadPolicy, Scenario};
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};

use crate::payment::{ANSWER, PAYMENT, QUESTION};
use crate::{Film, Mode, Setup, run_to_end};

/// A write is held up for this many times the lag, but for no longer than `DELAY_MAX_MS`.
const DELAY_LAGS: u64 = 6;
const DELAY_MAX_MS: u64 = 20_000;
/// An arranged write is held up for at least this long, since the clients need some time however short the lag is.
const ARRANGED_DELAY_MIN_MS: u64 = 1_000;
/// The replica that leads at first.
const LEADER: NodeId = NodeId(0);
/// A trial run is made in pieces of this many events, until all replicas show a write.
const EVENTS_AT_ONCE: u32 = 50;

/// Returns the scenario with its reads timed and routed to fit its settings. `None` if the film needs no staging.
pub(super) fn with_timed_reads(
    film: Film,
    is_arranged: bool,
    round: &Scenario,
) -> Option<Scenario> {
    if film == Film::OwnRead && !is_arranged {
        return None;
    }
    let min_ms = if is_arranged {
        ARRANGED_DELAY_MIN_MS
    } else {
        0
    };
    let setup = Setup::from_scenario(round);
    let delay_ms = (DELAY_LAGS * u64::from(setup.lag_ms)).clamp(min_ms, DELAY_MAX_MS);
    // A leader shows a write once it is acknowledged. So if it waits for its only follower, only the leader can be late.
    let leader_is_late =
        is_arranged && setup.n == 2 && matches!(setup.mode, Mode::Sync | Mode::SemiSync);
    let arrange = |round: &Scenario| match film {
        Film::Chat if leader_is_late => time_chat(
            &with_late_write(round, QUESTION, &[LEADER], delay_ms)?,
            Some(LEADER),
        ),
        Film::Chat => time_chat(&with_late_question(round, delay_ms)?, None),
        Film::TwoReads if is_arranged => {
            let late = if leader_is_late {
                vec![LEADER]
            } else {
                last_copies(round, BOB)
            };
            time_two_reads(&with_late_write(round, PAYMENT, &late, delay_ms)?)
        }
        Film::TwoReads => time_two_reads(round),
        Film::OwnRead => arrange_own_read(round, delay_ms),
    };
    // The trial runs leave out the user's actions during the film, which have a trigger (`once`). Otherwise adding
    // one could move an earlier read.
    let script = round.document["script"].as_array()?;
    let earlier_faults = script.iter().filter(|entry| entry.get("once").is_none());
    let trial = round.with("/script", earlier_faults.cloned().collect());
    let timed = arrange(&trial.ok()?)?;
    timed.with("/script", script.clone().into()).ok()
}

/// How many replicas the film picks for each read. With 0, it leaves the choice to the read policy.
fn pinned_copies(round: &Scenario) -> usize {
    match (round.structure.kind, round.settings.reads) {
        (ProtocolKind::Leaderless, _) => usize::from(round.settings.r),
        (ProtocolKind::SingleLeader, ReadPolicy::Any) => 1,
        _ => 0,
    }
}

/// The last R replicas of the balance in a reader's region. The first one is never among them.
fn last_copies(bank: &Scenario, reader: ClientId) -> Vec<NodeId> {
    let structure = &bank.structure;
    let region = structure.region_of(Place::Client(reader));
    let is_near = |copy: &NodeId| structure.region_of(Place::Node(*copy)) == region;
    let mut copies = Vec::from_iter(structure.copies_of(KeyId(0)).filter(is_near).skip(1));
    copies.split_off(
        copies
            .len()
            .saturating_sub(Setup::from_scenario(bank).r as usize),
    )
}

/// Alice reads from replicas that her payment reaches late.
fn arrange_own_read(bank: &Scenario, delay_ms: u64) -> Option<Scenario> {
    let late = last_copies(bank, ALICE);
    let bank = with_late_write(bank, PAYMENT, &late, delay_ms)?;
    if pinned_copies(&bank) != late.len() {
        return Some(bank);
    }
    // The replicas that Alice's third step, her read, asks.
    bank.with("/clients/0/does/2/ask", names_of(&bank, &late))
        .ok()
}

/// Delays a write on its way to the `late` replicas. If that is the leader, delays the followers' acknowledgements instead.
fn with_late_write(
    round: &Scenario,
    write: WriteId,
    late: &[NodeId],
    delay_ms: u64,
) -> Option<Scenario> {
    let run = run_to_end(Arc::new(round.clone()), round.seed);
    // The write's partition and log position, once it has been sent.
    let mut entry = None;
    // For each message to delay, an entry of `deliveries` that fixes when it arrives.
    let held_up = Delivery::of_each_sent(run.records()).filter_map(|(seq, sent)| {
        let record = run.records()[seq.index()];
        let (Kind::Sent { carries, .. }, Place::Node(to)) = (record.kind, sent.to) else {
            return None;
        };
        let message = MessageKind::NAMED.iter().find(|(_, kind)| *kind == sent.message)?.0;
        let is_about_write = match sent.message {
            MessageKind::Append | MessageKind::Store | MessageKind::Replicate if carries.write == Some(write) => {
                entry = Some((carries.partition, carries.upto));
                true
            }
            // An acknowledgement names the log position, and not the write.
            MessageKind::Ack => to == LEADER && entry == Some((carries.partition, carries.upto)),
            _ => false,
        };
        let name = |place| round.names.place(place);
        (is_about_write && late.contains(&to)).then(|| {
            let at_ms = record.at.0 / 1000 + delay_ms;
            let (from, to) = (name(sent.from), name(sent.to));
            json!({ "message": message, "from": from, "to": to, "number": sent.number, "at_ms": at_ms })
        })
    });
    round.with("/deliveries", held_up.collect()).ok()
}

fn names_of(round: &Scenario, copies: &[NodeId]) -> Json {
    let name = |copy: &NodeId| round.names.nodes[usize::from(copy.0)].as_str();
    copies.iter().map(name).collect()
}

/// Bob's first read goes to the replicas that show the payment first, and his second to those that show it last.
fn time_two_reads(bank: &Scenario) -> Option<Scenario> {
    let (mut shown, structure) = (arrivals(bank, PAYMENT), &bank.structure);
    shown.retain(|(copy, _)| {
        structure.region_of(Place::Node(*copy)) == structure.region_of(Place::Client(BOB))
    });
    let copies = Vec::from_iter(shown.iter().map(|(copy, _)| *copy));
    let count = pinned_copies(bank).min(copies.len());
    let (_, first_shown) = *shown.first()?;
    let bank = with_first_read(bank, BOB, first_shown, &copies[..count])?;
    if count == 0 {
        return Some(bank);
    }
    let last = names_of(&bank, &copies[copies.len() - count..]);
    bank.with("/clients/1/does/1/ask", last).ok()
}

/// Bob reads where the question arrives first, and Carol where it is held up: at `late`, or else at the replicas with the highest IDs.
fn time_chat(chat: &Scenario, late: Option<NodeId>) -> Option<Scenario> {
    let question = arrivals(chat, QUESTION);
    let copies: Vec<NodeId> = question.iter().map(|(copy, _)| *copy).collect();
    let count = pinned_copies(chat).min(copies.len());
    // If Bob's replicas are picked, the first arrival is enough. Otherwise every replica must have the question.
    let (_, bob_at) = *if count > 0 {
        question.first()?
    } else {
        question.last()?
    };
    let chat = with_first_read(chat, BOB, bob_at, &copies[..count])?;
    let mut by_id = copies;
    by_id.retain(|copy| late.is_none_or(|late| *copy == late));
    by_id.sort_unstable();
    let held_up = &by_id[by_id.len().saturating_sub(count)..];
    let answer = arrivals(&chat, ANSWER);
    let last_there = answer.iter().rfind(|(copy, _)| held_up.contains(copy));
    let (_, carol_at) = *last_there.or(answer.last())?;
    with_first_read(&chat, CAROL, carol_at, held_up)
}

/// The chat in which the question is late at the last R replicas. The first replica always gets it in time.
fn with_late_question(chat: &Scenario, delay_ms: u64) -> Option<Scenario> {
    let (message, sender) = match chat.structure.kind {
        ProtocolKind::SingleLeader => ("append", Place::Node(LEADER)),
        ProtocolKind::Leaderless if chat.clients_coordinate() => ("store", Place::Client(ALICE)),
        ProtocolKind::Leaderless => ("store", Place::Node(chat.structure.proxy()?)),
        ProtocolKind::MultiLeader => return Some(chat.clone()),
    };
    let (Setup { n, r, .. }, names) = (Setup::from_scenario(chat), &chat.names.nodes);
    let mut document = chat.document.clone();
    let asked_ms = first_step(&mut document, ALICE)?["wait_ms"].as_u64()?;
    let request_ms = document["network"]["client_ms"].as_u64().unwrap_or(0);
    let at_ms = asked_ms + request_ms + delay_ms;
    let late = |copy: u32| json!({ "message": message, "from": chat.names.place(sender), "to": names[copy as usize], "at_ms": at_ms });
    document["deliveries"] = (n.saturating_sub(r).max(1)..n).map(late).collect();
    Scenario::from_document(document).ok()
}

/// Sends a client's first read at this time, to these replicas. If there are none, the read policy chooses.
fn with_first_read(
    round: &Scenario,
    reader: ClientId,
    at: SimTime,
    copies: &[NodeId],
) -> Option<Scenario> {
    let mut document = round.document.clone();
    let step = first_step(&mut document, reader)?;
    step["wait_ms"] = json!(at.0.div_ceil(1000));
    if !copies.is_empty() {
        step["ask"] = names_of(round, copies);
    }
    Scenario::from_document(document).ok()
}

fn first_step(document: &mut Json, client: ClientId) -> Option<&mut Json> {
    document.pointer_mut(&format!("/clients/{}/does/0", client.0))
}

/// When each replica begins to show a write, in order.
fn arrivals(round: &Scenario, write: WriteId) -> Vec<(NodeId, SimTime)> {
    let mut run = run::open(Arc::new(round.clone()), round.seed);
    loop {
        run.look_ahead(EVENTS_AT_ONCE);
        let shown = shown_so_far(run.as_ref(), write);
        if shown.len() == usize::from(round.structure.nodes) || run.ended().is_some() {
            return shown;
        }
    }
}

fn shown_so_far(run: &dyn Run, wanted: WriteId) -> Vec<(NodeId, SimTime)> {
    let (mut shown, mut entry) = (Vec::new(), None);
    for record in run.records() {
        let copy = match record.kind {
            Kind::Appended {
                partition,
                position,
                write,
                ..
            } if write == Some(wanted) => {
                entry = Some((partition, position));
                continue;
            }
            Kind::Applied {
                node,
                partition,
                position,
            } if entry.is_some_and(|(log, index)| log == partition && index <= position) => node,
            Kind::Stored { node, write, .. } if write == wanted => node,
            _ => continue,
        };
        if shown.iter().all(|(known, _)| *known != copy) {
            shown.push((copy, record.at));
        }
    }
    shown
}
