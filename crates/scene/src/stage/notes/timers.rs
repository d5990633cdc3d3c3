//! Time: timeouts and leases that drain, pauses, and clocks that are off.
//!
//! When a timer goes off is the protocol's rule. So the run reports it, and nothing here works it out.

use narration::phrases::events::has_stepped_down;
use narration::quantity::{clock, duration};
use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::{NodeView, Role, TimerKind};
use replication::scenario::{Ack, Promotion};
use replication::trace::Kind;
use run_index::{Moment, Notes, is_cut, notices_crash};
use text::tr;

use super::icons::Icon;
use super::{Note, Piece};
use crate::shapes::tone::Tone;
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
    fn running(self, moment: &Moment<'_>, passed_us: u64, left_us: u64) -> Note {
        let note = self.with(ring(passed_us, passed_us + left_us)).object();
        note.since_us(moment.now_us.saturating_sub(passed_us))
    }
}

/// How long the run's first timer of a kind still runs at a place, in microseconds.
fn left_us(moment: &Moment<'_>, place: Place, is_it: impl Fn(TimerKind) -> bool) -> Option<u64> {
    let timers = moment.run.timers().into_iter();
    let own = timers.filter(|timer| timer.place == place && is_it(timer.kind));
    own.map(|timer| timer.due.0.saturating_sub(moment.now_us))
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
pub(super) fn of_node(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if !node.up {
        return Vec::new();
    }
    let all = [
        pause(moment, node),
        semi_sync(moment, node),
        lease(moment, node),
        silence(moment, node),
        stepping_down(moment, node),
        right_clock(moment, node),
    ];
    all.into_iter().flatten().collect()
}

fn pause(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    // A leader that was replaced meanwhile does not know about its pause, so the note stays.
    if !node.paused && !moment.is_deposed(node) {
        return None;
    }
    let began = moment.last_state_change(|kind| *kind == Kind::Paused { node: node.id })?;
    let (state, until_us) = if node.paused {
        (tr!(context: "state of a replica", "paused"), moment.now_us)
    } else {
        (
            tr!(context: "state of a replica", "was paused"),
            moment
                .last_state_change(|kind| *kind == Kind::Resumed { node: node.id })?
                .at
                .0,
        )
    };
    let long = tr!(context: "a state, and how long it has lasted", "{state} for {time}", time = duration(until_us.saturating_sub(began.at.0)));
    Some(
        Note::new("pause", Tone::Warn, &[&long, state])
            .icon(Icon::Clock)
            .object()
            .since(began),
    )
}

fn semi_sync(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let Ack::SemiSync { timeout_us, .. } = moment.run.settings().ack else {
        return None;
    };
    // In a split, the leader that falls back has been replaced without knowing it.
    let is_replaced =
        moment.display.failover_traces && node.logs.iter().any(|log| log.role == Role::Leader);
    if !moment.is_leader(node.id) && !is_replaced {
        return None;
    }
    if node.logs.iter().any(|log| log.fallen_back) {
        let wordings = [
            tr!("timeout: fell back to async"),
            tr!("fell back to async"),
            tr!("async"),
        ];
        let note = Note::new("fallback", Tone::Warn, &wordings).with(Piece::Ring(0.0));
        let fell = moment.last_state_change(|kind| matches!(kind, Kind::FellBack { .. }));
        return Some(
            note.object()
                .since(fell)
                .said(tr!("it has stopped waiting for followers")),
        );
    }
    let left_us = left_us(moment, Place::Node(node.id), |it| it == TimerKind::FallBack)?;
    let (waited_us, left) = (timeout_us.saturating_sub(left_us), duration(left_us));
    let wordings = [&*tr!("stops waiting in {left}"), &left];
    let note = Note::new("fallback", Tone::Warn, &wordings).running(moment, waited_us, left_us);
    (moment.has_fault() && moment.display.notes == Notes::All || 4 * waited_us > timeout_us)
        .then_some(note)
}

/// The lease of a leader that serves.
fn lease(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let lease_us = moment.run.settings().fencing?.lease_us;
    node.logs
        .iter()
        .find(|log| log.role == Role::Leader && log.serving)?;
    let left_us = left_us(moment, Place::Node(node.id), |it| it == TimerKind::Lease)?;
    let passed_us = lease_us.saturating_sub(left_us);
    Some(
        Note::new("lease", Tone::Leader, &[tr!("lease")])
            .object()
            .with(ring(passed_us, lease_us)),
    )
}

/// How long a node that would replace the silent leader still waits for it, in microseconds.
pub(in crate::stage) fn silence_left_us(moment: &Moment<'_>, node: &NodeView) -> Option<u64> {
    let watches = match moment.structure.promotion {
        Promotion::Majority => node.role == Role::Follower,
        Promotion::Reachable => node.role == Role::Manager,
    };
    if !watches || !node.up || node.paused || moment.is_multi_leader() {
        return None;
    }
    let leader = moment.last_leader_log(PartitionId(0))?.node;
    if leader == node.id || !is_out_of_reach(moment, leader, node.id) {
        return None;
    }
    let is_it = |kind| matches!(kind, TimerKind::Silence(of) if of.is_none_or(|of| of == leader));
    left_us(moment, Place::Node(node.id), is_it)
}

/// The failure timeout of whoever would replace a silent leader.
fn silence(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let left_us = silence_left_us(moment, node)?;
    let (leader, settings) = (
        moment.last_leader_log(PartitionId(0))?.node,
        moment.run.settings(),
    );
    if let Some(note) = crash(moment, leader, node.id, left_us) {
        return Some(note);
    }
    let silent_us = moment.elapsed_us(
        moment
            .last_delivery(leader, Place::Node(node.id), |_| true)?
            .at
            .0,
    );
    let (name, silent) = (stage_name(moment, leader), duration(silent_us));
    let wordings = [
        &*tr!("no word from {name} for {silent}"),
        &tr!("silence: {silent}"),
    ];
    let note = Note::new("timeout", Tone::Warn, &wordings).running(moment, silent_us, left_us);
    (silent_us > settings.heartbeat_us.min(NOTICEABLE_US))
        .then(|| note.said(tr!("it hears nothing from {name}")))
}

/// The time that a leader has to come back, once its connection has closed.
fn crash(moment: &Moment<'_>, leader: NodeId, watcher: NodeId, left_us: u64) -> Option<Note> {
    let down_us = moment.elapsed_us(moment.down_since_us(leader)?);
    if !notices_crash(moment, leader, watcher) {
        return None;
    }
    let (name, left) = (stage_name(moment, leader), duration(left_us));
    let wordings = [
        &*tr!("{name} crashed: failover in {left}"),
        &tr!("failover in {left}"),
    ];
    let note = Note::new("timeout", Tone::Warn, &wordings).running(moment, down_us, left_us);
    Some(note.said(tr!("it has noticed that {name} crashed")))
}

/// A leader that misses a majority, before and after it steps down.
fn stepping_down(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !moment.has_fault()
        || node.paused
        || node.logs.is_empty()
        || !(moment.options().steps_down || moment.has_leader_lock())
    {
        return None;
    }
    let has_lock = moment.has_leader_lock();
    let others = || {
        moment.nodes().iter().filter(|other| {
            other.id != node.id && moment.structure.is_manager(other.id) == has_lock
        })
    };
    let needed = usize::from(if has_lock {
        moment.structure.managers / 2 + 1
    } else {
        moment.structure.nodes / 2
    });
    if others()
        .filter(|other| !is_out_of_reach(moment, other.id, node.id))
        .count()
        >= needed
    {
        return None;
    }
    if node.role != Role::Leader {
        let last = moment.last_state_change(|kind| matches!(kind, Kind::SteppedDown { node: it, .. } | Kind::Crashed { node: it, .. } if *it == node.id))?;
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
        return has_stepped_down(moment, last).then(|| {
            note.with(Piece::Ring(0.0))
                .since(last)
                .said(tr!("it has stepped down"))
        });
    }
    let heard = |other: &NodeView| moment.last_delivery(other.id, Place::Node(node.id), |_| true);
    let mut heard: Vec<u64> = others()
        .filter_map(heard)
        .map(|record| record.at.0)
        .collect();
    heard.sort_unstable();
    let silent_us = moment.elapsed_us(*heard.iter().nth_back(needed - 1)?);
    let left_us = left_us(moment, Place::Node(node.id), |it| it == TimerKind::StepDown)?;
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
    Some(note.running(moment, silent_us, left_us).said(said))
}

fn is_out_of_reach(moment: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let sender = &moment.nodes()[usize::from(from.0)];
    !sender.up || sender.paused || is_cut(moment, from, to)
}

/// A leader's clock that is right, beside one that is off.
fn right_clock(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let stamps = moment.is_multi_leader() && moment.is_leader(node.id);
    let is_shown =
        stamps && node.skew_us == 0 && moment.nodes().iter().any(|other| other.skew_us != 0);
    is_shown.then(|| {
        Note::new("clock", Tone::Muted, &[&clock(moment.now_us)])
            .object()
            .icon(Icon::Clock)
    })
}

/// How long a fault has made a client wait.
pub(super) fn of_client(context: &Context<'_>, client: ClientId) -> Option<Note> {
    let moment = context.moment;
    let last = context.last[usize::from(client.0)].filter(|last| last.outcome.is_none())?;
    let waited_us = moment.elapsed_us(moment.record(last.invoked)?.at.0);
    if waited_us < LONG_WAIT_US || !moment.has_fault() {
        return None;
    }
    let left_us = left_us(moment, Place::Client(client), |it| it == TimerKind::Answer)?;
    let waited = duration(waited_us);
    let note = Note::new(
        "waiting",
        Tone::Warn,
        &[&tr!("has waited {waited}"), &waited],
    );
    Some(note.running(moment, waited_us, left_us))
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
            let moment = Moment::new(run.as_ref(), &index);
            let leader = &moment.nodes()[0];
            match stepping_down(&moment, leader).unwrap().pieces[..] {
                [Piece::Ring(left)] if leader.role == Role::Leader => rings.push(left),
                _ => break,
            }
        }
        assert!(rings[0] > 0.9 && rings[rings.len() - 1] < 0.01, "{rings:?}");
        assert!(rings.is_sorted_by(|one, next| one > next), "{rings:?}");
    }
}
