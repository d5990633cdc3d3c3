//! Time: timeouts and leases that drain, pauses, and clocks that are off.

use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Promotion};
use replication::trace::{Kind, MessageKind};

use super::icons::Icon;
use super::{Note, Piece};
use crate::picture::tone::Tone;
use crate::quantity::{clock, duration};
use crate::query::moment::Moment;
use crate::stage::Context;

/// A shorter wait of a client is not worth a note, in microseconds.
const LONG_WAIT_US: u64 = 400_000;

/// A ring for a timer of this length, of which so much has passed.
pub(super) fn ring(passed_us: u64, length_us: u64) -> Piece {
    Piece::Ring(length_us.saturating_sub(passed_us) as f64 / length_us.max(1) as f64)
}

/// What a clock shows. One that is behind may show a time before the start.
pub(super) fn reading(us: i64) -> String {
    format!(
        "{}{}",
        if us < 0 { "−" } else { "" },
        clock(us.unsigned_abs())
    )
}

/// The timers of a node.
pub(super) fn of_node(now: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if !node.up {
        return Vec::new();
    }
    let all = [
        pause(now, node),
        semi_sync(now, node),
        lease(now, node),
        silence(now, node),
        right_clock(now, node),
    ];
    all.into_iter().flatten().collect()
}

fn pause(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    // A leader that was replaced meanwhile does not know about its pause, so the note stays.
    if !node.paused && !now.is_deposed(node) {
        return None;
    }
    let began = now.last_turn(|kind| *kind == Kind::Paused { node: node.id })?;
    let (verb, until_us) = match node.paused {
        true => ("paused", now.now_us),
        false => (
            "was paused",
            now.last_turn(|kind| *kind == Kind::Resumed { node: node.id })?
                .at
                .0,
        ),
    };
    let long = format!(
        "{verb} for {}",
        duration(until_us.saturating_sub(began.at.0))
    );
    Some(Note::new("pause", Tone::Warn, &[&long, verb]).icon(Icon::Clock))
}

fn semi_sync(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let Ack::SemiSync { timeout_us, .. } = now.run.settings().ack else {
        return None;
    };
    if !now.is_leader(node.id) {
        return None;
    }
    if node.logs.iter().any(|log| log.fallen_back) {
        let wordings = ["timeout: fell back to async", "fell back to async", "async"];
        let note = Note::new("timeout", Tone::Warn, &wordings).with(Piece::Ring(0.0));
        return Some(note.said("it has stopped waiting for followers"));
    }
    let oldest = node.waiting.iter().find_map(|waiting| waiting.write)?;
    let waited_us = now.since_us(now.appended_us(node.id, oldest)?);
    let left = duration(timeout_us.saturating_sub(waited_us));
    let wordings = [&*format!("stops waiting in {left}"), &left];
    let note = Note::new("timeout", Tone::Warn, &wordings).with(ring(waited_us, timeout_us));
    (now.has_fault() || 4 * waited_us > timeout_us).then_some(note)
}

/// The lease of a leader that serves. It runs from the sending of the last heartbeat that a majority has answered.
fn lease(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let lease_us = now.run.settings().fencing?.lease_us;
    node.logs
        .iter()
        .find(|log| log.role == Role::Leader && log.serving)?;
    let answered = |other: &NodeView| {
        let arrival = now.last_heard(other.id, Place::Node(node.id), |it| {
            it.kind == MessageKind::Alive
        })?;
        Some(now.prompted_by(now.delivered(arrival)?.0)?.0.at.0)
    };
    let sent: Vec<u64> = now.replicas().filter_map(answered).collect();
    let needed = usize::from(now.structure.nodes / 2);
    let has_majority = |us: &&u64| sent.iter().filter(|other| other >= us).count() >= needed;
    let passed_us = sent
        .iter()
        .filter(has_majority)
        .max()
        .map_or(0, |us| now.since_us(*us));
    Some(Note::new("lease", Tone::Leader, &["lease"]).with(ring(passed_us, lease_us)))
}

/// The failure timeout of whoever would replace a silent leader.
fn silence(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let watches = match now.structure.promotion {
        Promotion::Majority => node.role == Role::Follower,
        Promotion::Reachable => node.role == Role::Manager,
    };
    if !watches || node.paused || now.has_many_leaders() {
        return None;
    }
    let leader = now.reference(PartitionId(0))?.node;
    if leader == node.id || !is_out_of_reach(now, leader, node.id) {
        return None;
    }
    let settings = now.run.settings();
    let silent_us = now.since_us(now.last_heard(leader, Place::Node(node.id), |_| true)?.at.0);
    let (name, silent) = (now.names.node(leader), duration(silent_us));
    let wordings = [
        &*format!("no word from {name} for {silent}"),
        &format!("silence: {silent}"),
        &silent,
    ];
    let note = Note::new("timeout", Tone::Warn, &wordings)
        .with(ring(silent_us, settings.failure_timeout_us));
    (silent_us > settings.heartbeat_us).then(|| note.said(format!("it hears nothing from {name}")))
}

fn is_out_of_reach(now: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let sender = &now.nodes()[usize::from(from.0)];
    let ends = (Place::Node(from), Place::Node(to));
    !sender.up
        || sender.paused
        || now
            .run
            .links()
            .iter()
            .any(|link| link.cut && (link.from, link.to) == ends)
}

/// A leader's clock that is right, beside one that is off.
fn right_clock(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let stamps = now.has_many_leaders() && now.is_leader(node.id);
    let is_shown =
        stamps && node.skew_us == 0 && now.nodes().iter().any(|other| other.skew_us != 0);
    is_shown.then(|| Note::new("clock", Tone::Muted, &[&clock(now.now_us)]).icon(Icon::Clock))
}

/// How long a fault has made a client wait.
pub(super) fn of_client(context: &Context<'_>, client: ClientId) -> Option<Note> {
    let now = context.now;
    let last = context.last[usize::from(client.0)].filter(|last| last.ended.is_none())?;
    let waited_us = now.since_us(now.record(last.invoked)?.at.0);
    if waited_us < LONG_WAIT_US || !now.has_fault() {
        return None;
    }
    let waited = duration(waited_us);
    let note = Note::new(
        "waiting",
        Tone::Warn,
        &[&format!("has waited {waited}"), &waited],
    );
    Some(note.with(ring(waited_us, now.run.settings().client_timeout_us)))
}
