//! Time: timeouts and leases that drain, pauses, and clocks that are off.
//!
//! When a timer goes off is the protocol's rule. So the run reports it, and nothing here works it out.

use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::{NodeView, Role, TimerKind};
use replication::scenario::{Ack, Promotion};
use replication::trace::Kind;
use text::tr;

use super::icons::Icon;
use super::{Note, Piece};
use crate::options::Notes;
use crate::phrases::events::has_stepped_down;
use crate::picture::tone::Tone;
use crate::quantity::{clock, duration};
use crate::query::moment::Moment;
use crate::query::story::role_names::stage_name;
use crate::stage::Context;

/// A shorter wait of a client is not worth a note, in microseconds.
const LONG_WAIT_US: u64 = 400_000;

/// Silence of this length is worth a note, even if heartbeats are rarer, in microseconds.
const NOTICEABLE_US: u64 = 1_000_000;

/// A ring for a timer of this length, of which so much has passed.
pub(super) fn ring(passed_us: u64, length_us: u64) -> Piece {
    Piece::Ring(length_us.saturating_sub(passed_us) as f64 / length_us.max(1) as f64)
}

impl Note {
    /// With a ring for a timer that has been running for `passed_us`, and goes off in `left_us`.
    fn running(self, now: &Moment<'_>, passed_us: u64, left_us: u64) -> Note {
        let note = self.with(ring(passed_us, passed_us + left_us)).object();
        note.since_us(now.now_us.saturating_sub(passed_us))
    }
}

/// How long the run's first timer of a kind still runs at a place, in microseconds.
fn left_us(now: &Moment<'_>, place: Place, is_it: impl Fn(TimerKind) -> bool) -> Option<u64> {
    let timers = now.run.timers().into_iter();
    let own = timers.filter(|timer| timer.place == place && is_it(timer.kind));
    own.map(|timer| timer.due.0.saturating_sub(now.now_us))
        .min()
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
        stepping_down(now, node),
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
    let (state, until_us) = match node.paused {
        true => (tr!(context: "state of a replica", "paused"), now.now_us),
        false => (
            tr!(context: "state of a replica", "was paused"),
            now.last_turn(|kind| *kind == Kind::Resumed { node: node.id })?
                .at
                .0,
        ),
    };
    let long = tr!(context: "a state, and how long it has lasted", "{state} for {time}", time = duration(until_us.saturating_sub(began.at.0)));
    Some(
        Note::new("pause", Tone::Warn, &[&long, state])
            .icon(Icon::Clock)
            .object()
            .since(began),
    )
}

fn semi_sync(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let Ack::SemiSync { timeout_us, .. } = now.run.settings().ack else {
        return None;
    };
    // In a split, the leader that falls back has been replaced without knowing it.
    let is_replaced =
        now.shows.failover_traces && node.logs.iter().any(|log| log.role == Role::Leader);
    if !now.is_leader(node.id) && !is_replaced {
        return None;
    }
    if node.logs.iter().any(|log| log.fallen_back) {
        let wordings = [
            tr!("timeout: fell back to async"),
            tr!("fell back to async"),
            tr!("async"),
        ];
        let note = Note::new("fallback", Tone::Warn, &wordings).with(Piece::Ring(0.0));
        let fell = now.last_turn(|kind| matches!(kind, Kind::FellBack { .. }));
        return Some(
            note.object()
                .since(fell)
                .said(tr!("it has stopped waiting for followers")),
        );
    }
    let left_us = left_us(now, Place::Node(node.id), |it| it == TimerKind::FallBack)?;
    let (waited_us, left) = (timeout_us.saturating_sub(left_us), duration(left_us));
    let wordings = [&*tr!("stops waiting in {left}"), &left];
    let note = Note::new("fallback", Tone::Warn, &wordings).running(now, waited_us, left_us);
    (now.has_fault() && now.shows.notes == Notes::All || 4 * waited_us > timeout_us).then_some(note)
}

/// The lease of a leader that serves.
fn lease(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let lease_us = now.run.settings().fencing?.lease_us;
    node.logs
        .iter()
        .find(|log| log.role == Role::Leader && log.serving)?;
    let left_us = left_us(now, Place::Node(node.id), |it| it == TimerKind::Lease)?;
    let passed_us = lease_us.saturating_sub(left_us);
    Some(
        Note::new("lease", Tone::Leader, &[tr!("lease")])
            .object()
            .with(ring(passed_us, lease_us)),
    )
}

/// How long a node that would replace the silent leader still waits for it, in microseconds.
pub(in crate::stage) fn silence_left_us(now: &Moment<'_>, node: &NodeView) -> Option<u64> {
    let watches = match now.structure.promotion {
        Promotion::Majority => node.role == Role::Follower,
        Promotion::Reachable => node.role == Role::Manager,
    };
    if !watches || !node.up || node.paused || now.has_many_leaders() {
        return None;
    }
    let leader = now.reference(PartitionId(0))?.node;
    if leader == node.id || !is_out_of_reach(now, leader, node.id) {
        return None;
    }
    let is_it = |kind| matches!(kind, TimerKind::Silence(of) if of.is_none_or(|of| of == leader));
    left_us(now, Place::Node(node.id), is_it)
}

/// The failure timeout of whoever would replace a silent leader.
fn silence(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let left_us = silence_left_us(now, node)?;
    let (leader, settings) = (now.reference(PartitionId(0))?.node, now.run.settings());
    if let Some(note) = crash(now, leader, node.id, left_us) {
        return Some(note);
    }
    let silent_us = now.since_us(now.last_heard(leader, Place::Node(node.id), |_| true)?.at.0);
    let (name, silent) = (stage_name(now, leader), duration(silent_us));
    let wordings = [
        &*tr!("no word from {name} for {silent}"),
        &tr!("silence: {silent}"),
    ];
    let note = Note::new("timeout", Tone::Warn, &wordings).running(now, silent_us, left_us);
    (silent_us > settings.heartbeat_us.min(NOTICEABLE_US))
        .then(|| note.said(tr!("it hears nothing from {name}")))
}

/// The time that a leader has to come back, once its connection has closed.
fn crash(now: &Moment<'_>, leader: NodeId, watcher: NodeId, left_us: u64) -> Option<Note> {
    let down_us = now.since_us(now.down_since_us(leader)?);
    if !notices_crash(now, leader, watcher) {
        return None;
    }
    let (name, left) = (stage_name(now, leader), duration(left_us));
    let wordings = [
        &*tr!("{name} crashed: failover in {left}"),
        &tr!("failover in {left}"),
    ];
    let note = Note::new("timeout", Tone::Warn, &wordings).running(now, down_us, left_us);
    Some(note.said(tr!("it has noticed that {name} crashed")))
}

/// Whether the leader is down, and `watcher` can tell because their connection has closed.
pub(crate) fn notices_crash(now: &Moment<'_>, leader: NodeId, watcher: NodeId) -> bool {
    let is_down = !now.nodes()[usize::from(leader.0)].up;
    now.options().notice_crashes && is_down && !is_cut(now, leader, watcher)
}

/// A leader that misses a majority, before and after it steps down.
fn stepping_down(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !now.has_fault()
        || node.paused
        || node.logs.is_empty()
        || !(now.options().steps_down || now.has_leader_lock())
    {
        return None;
    }
    let has_lock = now.has_leader_lock();
    let others = || {
        now.nodes()
            .iter()
            .filter(|other| other.id != node.id && now.structure.is_manager(other.id) == has_lock)
    };
    let needed = usize::from(if has_lock {
        now.structure.managers / 2 + 1
    } else {
        now.structure.nodes / 2
    });
    if others()
        .filter(|other| !is_out_of_reach(now, other.id, node.id))
        .count()
        >= needed
    {
        return None;
    }
    if node.role != Role::Leader {
        let last = now.last_turn(|kind| matches!(kind, Kind::SteppedDown { node: it, .. } | Kind::Crashed { node: it, .. } if *it == node.id))?;
        let note = Note::new(
            "step-down",
            Tone::Warn,
            &[
                if has_lock {
                    tr!("lock lost: stepped down")
                } else {
                    tr!("no majority: stepped down")
                },
                tr!("stepped down"),
            ],
        );
        return has_stepped_down(now, last).then(|| {
            note.with(Piece::Ring(0.0))
                .since(last)
                .said(tr!("it has stepped down"))
        });
    }
    let heard = |other: &NodeView| now.last_heard(other.id, Place::Node(node.id), |_| true);
    let mut heard: Vec<u64> = others()
        .filter_map(heard)
        .map(|record| record.at.0)
        .collect();
    heard.sort_unstable();
    let silent_us = now.since_us(*heard.iter().nth_back(needed - 1)?);
    let left_us = left_us(now, Place::Node(node.id), |it| it == TimerKind::StepDown)?;
    let silent = duration(silent_us);
    let (long, short, said) = if has_lock {
        (
            tr!("lock not renewed for {silent}"),
            tr!("lock not renewed"),
            tr!("lock not renewed"),
        )
    } else {
        (
            tr!("no majority for {silent}"),
            tr!("no majority"),
            tr!("it misses a majority"),
        )
    };
    let note = Note::new("step-down", Tone::Warn, &[&long, short]);
    Some(note.running(now, silent_us, left_us).said(said))
}

fn is_cut(now: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let ends = (Place::Node(from), Place::Node(to));
    now.run
        .links()
        .iter()
        .any(|link| link.cut && (link.from, link.to) == ends)
}

fn is_out_of_reach(now: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let sender = &now.nodes()[usize::from(from.0)];
    !sender.up || sender.paused || is_cut(now, from, to)
}

/// A leader's clock that is right, beside one that is off.
fn right_clock(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let stamps = now.has_many_leaders() && now.is_leader(node.id);
    let is_shown =
        stamps && node.skew_us == 0 && now.nodes().iter().any(|other| other.skew_us != 0);
    is_shown.then(|| {
        Note::new("clock", Tone::Muted, &[&clock(now.now_us)])
            .object()
            .icon(Icon::Clock)
    })
}

/// How long a fault has made a client wait.
pub(super) fn of_client(context: &Context<'_>, client: ClientId) -> Option<Note> {
    let now = context.now;
    let last = context.last[usize::from(client.0)].filter(|last| last.ended.is_none())?;
    let waited_us = now.since_us(now.record(last.invoked)?.at.0);
    if waited_us < LONG_WAIT_US || !now.has_fault() {
        return None;
    }
    let left_us = left_us(now, Place::Client(client), |it| it == TimerKind::Answer)?;
    let waited = duration(waited_us);
    let note = Note::new(
        "waiting",
        Tone::Warn,
        &[&tr!("has waited {waited}"), &waited],
    );
    Some(note.running(now, waited_us, left_us))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::time::SimTime;
    use replication::run;
    use replication::scenario::Scenario;

    use super::*;
    use crate::SceneIndex;

    /// This leader stops one heartbeat before the failure timeout, and its last answer comes after its last heartbeat.
    #[test]
    fn a_ring_drains_evenly_and_is_empty_when_its_timer_goes_off() {
        let story = br#"{ "version": 1, "title": "A leader steps down", "preset": "patroni", "limits": { "time_ms": 40000 },
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }], "script": [{ "at_ms": 11000, "cut": "L" }] }"#;
        let mut run = run::open(Arc::new(Scenario::from_bytes(story).unwrap()), 1);
        let mut rings = Vec::new();
        for ms in (11_000..40_000).step_by(100) {
            run.seek(SimTime(ms * 1000));
            let mut index = SceneIndex::new();
            index.update(run.as_ref());
            let now = Moment::of(run.as_ref(), &index);
            let leader = &now.nodes()[0];
            match stepping_down(&now, leader).unwrap().pieces[..] {
                [Piece::Ring(left)] if leader.role == Role::Leader => rings.push(left),
                _ => break,
            }
        }
        assert!(rings[0] > 0.9 && rings[rings.len() - 1] < 0.01, "{rings:?}");
        assert!(rings.is_sorted_by(|one, next| one > next), "{rings:?}");
    }
}
