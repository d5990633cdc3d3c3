//! Times and routes the reads of the two scenes that chance alone would seldom give.
//!
//! For monotonic reads, Bob asks the first copy that shows the payment, and then the last one. For consistent prefix,
//! Alice's question is held up on its way to the copies that Carol asks, because all partitions share the delay of a link.
//! Bob reads as soon as a copy shows the question, and Carol as soon as hers shows the answer. These times come from trial
//! runs, so the story is the same at every position of a slider.

use std::sync::Arc;

use replication::primitives::ids::{ClientId, NodeId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::run::{self, NodeView, Run};
use replication::scenario::{PlaygroundScene, ProtocolKind, ReadPolicy, Scenario};
use replication::trace::Kind;
use serde_json::{Value as Json, json};

use super::Setup;
use crate::playback::episode::{ALICE, BOB, CAROL};

const PAYMENT: WriteId = WriteId(2);
const QUESTION: WriteId = WriteId(1);
const ANSWER: WriteId = WriteId(2);
/// How many times the lag the question is held up, and for how long at most, in milliseconds.
const HELD_LAGS: u64 = 6;
const HELD_MAX_MS: u64 = 20_000;
/// A trial run is made in pieces of this many events, until all copies show a write.
const EVENTS_AT_ONCE: u32 = 50;

/// The copies that show the answer at the cursor, and have not got the question.
pub(super) fn overtaken_copies(run: &dyn Run) -> Vec<NodeId> {
    let nodes = if PlaygroundScene::of(run.scenario()) == Some(PlaygroundScene::Chat) {
        run.nodes()
    } else {
        Vec::new()
    };
    let is_overtaken = |node: &NodeView| {
        let mut entries = node.logs.iter().flat_map(|log| &log.tail);
        matches!(node.held[..], [question, answer] if question.write.is_none() && answer.write.is_some())
            && entries.all(|entry| entry.write != Some(QUESTION))
    };
    nodes
        .into_iter()
        .filter(is_overtaken)
        .map(|node| node.id)
        .collect()
}

/// The round with the copies and the times that fit its settings. `None` if its scene needs none.
pub(super) fn with_timed_reads(scene: PlaygroundScene, round: &Scenario) -> Option<Scenario> {
    let stage = match scene {
        PlaygroundScene::Chat => stage_chat,
        PlaygroundScene::TwoReads => stage_two_reads,
        _ => return None,
    };
    // What the visitor does during the scene must not change its past.
    let script = round.document["script"].as_array()?;
    let standing = script
        .iter()
        .filter(|entry| entry.get("once").is_none())
        .cloned()
        .collect();
    stage(&round.with("/script", standing).ok()?)?
        .with("/script", script.clone().into())
        .ok()
}

/// How many copies a read is sent to by name. With 0, the policy chooses.
fn pinned_copies(round: &Scenario) -> usize {
    match (round.structure.kind, round.settings.reads) {
        (ProtocolKind::Leaderless, _) => usize::from(round.settings.r),
        (ProtocolKind::SingleLeader, ReadPolicy::Any) => 1,
        _ => 0,
    }
}

fn stage_two_reads(bank: &Scenario) -> Option<Scenario> {
    let (mut shown, structure) = (arrivals(bank, PAYMENT), &bank.structure);
    shown.retain(|(copy, _)| {
        structure.region_of(Place::Node(*copy)) == structure.region_of(Place::Client(BOB))
    });
    let copies = Vec::from_iter(shown.iter().map(|(copy, _)| *copy));
    let asked = pinned_copies(bank).min(copies.len());
    let bank = with_read(bank, BOB, &copies[..asked], shown.get(..1)?)?;
    if asked == 0 {
        return Some(bank);
    }
    let last = copies[copies.len() - asked..]
        .iter()
        .map(|copy| bank.names.nodes[usize::from(copy.0)].as_str());
    bank.with("/clients/1/does/1/ask", last.collect()).ok()
}

fn stage_chat(chat: &Scenario) -> Option<Scenario> {
    let chat = &with_late_question(chat)?;
    let question = arrivals(chat, QUESTION);
    let mut copies: Vec<NodeId> = question.iter().map(|(copy, _)| *copy).collect();
    let asked = pinned_copies(chat).min(copies.len());
    // One copy with the question is enough for Bob.
    let chat = with_read(
        chat,
        BOB,
        &copies[..asked],
        if asked > 0 { &question[..1] } else { &question },
    )?;
    copies.sort_unstable();
    with_read(
        &chat,
        CAROL,
        &copies[copies.len() - asked..],
        &arrivals(&chat, ANSWER),
    )
}

/// The chat in which the question is late at the last R copies. The first copy always gets it in time.
fn with_late_question(chat: &Scenario) -> Option<Scenario> {
    let (message, sender) = match chat.structure.kind {
        ProtocolKind::SingleLeader => ("append", NodeId(0)),
        ProtocolKind::Leaderless => ("store", chat.structure.proxy()?),
        ProtocolKind::MultiLeader => return Some(chat.clone()),
    };
    let (Setup { n, r, lag_ms, .. }, names) = (Setup::of(chat), &chat.names.nodes);
    let mut document = chat.document.clone();
    let asked_ms = first_step(&mut document, ALICE)?["wait_ms"].as_u64()?;
    let way_ms = document["network"]["client_ms"].as_u64().unwrap_or(0);
    let at_ms = asked_ms + way_ms + (HELD_LAGS * u64::from(lag_ms)).min(HELD_MAX_MS);
    let late = |copy: u32| json!({ "message": message, "from": names[usize::from(sender.0)], "to": names[copy as usize], "at_ms": at_ms });
    document["deliveries"] = (n.saturating_sub(r).max(1)..n).map(late).collect();
    Scenario::from_document(document).ok()
}

/// The round in which a reader asks these copies after the last of these arrivals there. Without copies, it waits for all.
fn with_read(
    chat: &Scenario,
    reader: ClientId,
    copies: &[NodeId],
    arrivals: &[(NodeId, SimTime)],
) -> Option<Scenario> {
    let last = arrivals.iter().rfind(|(copy, _)| copies.contains(copy));
    let (_, at) = last.or(arrivals.last())?;
    let mut document = chat.document.clone();
    let step = first_step(&mut document, reader)?;
    step["wait_ms"] = json!(at.0.div_ceil(1000));
    if !copies.is_empty() {
        step["ask"] = copies
            .iter()
            .map(|copy| chat.names.nodes[usize::from(copy.0)].as_str())
            .collect();
    }
    Scenario::from_document(document).ok()
}

fn first_step(document: &mut Json, person: ClientId) -> Option<&mut Json> {
    document.pointer_mut(&format!("/clients/{}/does/0", person.0))
}

/// When each copy begins to show a write, in order.
fn arrivals(chat: &Scenario, write: WriteId) -> Vec<(NodeId, SimTime)> {
    let mut run = run::open(Arc::new(chat.clone()), chat.seed);
    loop {
        run.look_ahead(EVENTS_AT_ONCE);
        let shown = shown_so_far(run.as_ref(), write);
        if shown.len() == usize::from(chat.structure.nodes) || run.ended().is_some() {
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
            } if entry.is_some_and(|(log, place)| log == partition && place <= position) => node,
            Kind::Stored { node, write, .. } if write == wanted => node,
            _ => continue,
        };
        if shown.iter().all(|(known, _)| *known != copy) {
            shown.push((copy, record.at));
        }
    }
    shown
}
