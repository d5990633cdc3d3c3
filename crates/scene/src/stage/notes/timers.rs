//! Notes on time: timeouts and leases, drawn as rings that drain, as well as pauses and clocks.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. An *indicator* is a note that may
//! still be drawn, in brief, when another one ranks higher. A *deposed* leader has been replaced, but does not know it.

use narration::phrases::events::has_stepped_down;
use narration::quantity::{clock, duration};
use narration::role_names::stage_name;
use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::{NodeView, Role, TimerKind};
use replication::scenario::Ack;
use replication::trace::Kind;
use run_index::{Moment, NoteFilter, notices_crash};
use text::tr;

use super::icons::Icon;
use super::note::{Element, Note};
use crate::shapes::tone::Tone;
use crate::stage::context::Context;
use crate::stage::timeouts::{failure_timeout_left_us, is_unreachable, time_left_us};

/// A shorter wait of a client is not worth a note.
const LONG_WAIT_US: u64 = 400_000;

/// A leader's silence of this length is worth a note, even if heartbeats are rarer.
const NOTICEABLE_SILENCE_US: u64 = 1_000_000;

impl Note {
    /// Makes this an indicator with the ring of a timer that has been running for `elapsed_us`, and fires in `left_us`.
    fn countdown(self, moment: &Moment<'_>, elapsed_us: u64, left_us: u64) -> Note {
        self.with(Element::timer(elapsed_us, elapsed_us + left_us))
            .indicator()
            .since_us(moment.now_us.saturating_sub(elapsed_us))
    }
}

/// Formats what a clock shows. One that is behind may show a time before the start.
pub(super) fn clock_text(us: i64) -> String {
    let sign = if us < 0 { "−" } else { "" };
    format!("{}{}", sign, clock(us.unsigned_abs()))
}

/// The notes beside a node.
pub(super) fn of_node(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if !node.up {
        return Vec::new();
    }
    let notes = [
        pause(moment, node),
        semi_sync_timeout(moment, node),
        lease(moment, node),
        failure_timeout(moment, node),
        stepping_down(moment, node),
        correct_clock(moment, node),
    ];
    notes.into_iter().flatten().collect()
}

/// How long a node has been paused. A leader that was replaced meanwhile does not know about its pause, so its note stays.
fn pause(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !node.paused && !moment.is_deposed(node) {
        return None;
    }
    let start = moment.last_state_change(|kind| *kind == Kind::Paused { node: node.id })?;
    let (state, end_us) = if node.paused {
        (tr!(context: "state of a replica", "paused"), moment.now_us)
    } else {
        let end = moment.last_state_change(|kind| *kind == Kind::Resumed { node: node.id })?;
        (tr!(context: "state of a replica", "was paused"), end.at.0)
    };
    let time = duration(end_us.saturating_sub(start.at.0));
    let long = tr!(context: "a state, and how long it has lasted", "{state} for {time}");
    let note = Note::new("pause", Tone::Warn, &[&long, state]).icon(Icon::Clock);
    Some(note.indicator().since(start))
}

/// The timeout after which a semi-synchronous leader falls back to asynchronous replication, before and after it fires.
fn semi_sync_timeout(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let Ack::SemiSync { timeout_us, .. } = moment.run.settings().ack else {
        return None;
    };
    // In a network partition, the leader that falls back has been replaced without knowing it.
    let claims_to_lead = node.logs.iter().any(|log| log.role == Role::Leader);
    let is_shown = moment.is_leader(node.id) || (claims_to_lead && moment.display.failover_traces);
    if !is_shown {
        return None;
    }
    if node.logs.iter().any(|log| log.fallen_back) {
        let wordings = [
            tr!("timeout: fell back to async"),
            tr!("fell back to async"),
            tr!("async"),
        ];
        let note = Note::new("fallback", Tone::Warn, &wordings)
            .with(Element::Ring(0.0))
            .indicator()
            .since(moment.last_state_change(|kind| matches!(kind, Kind::FellBack { .. })));
        return Some(note.aria(tr!("it has stopped waiting for followers")));
    }
    let is_fallback = |kind| kind == TimerKind::FallBack;
    let left_us = time_left_us(moment, Place::Node(node.id), is_fallback)?;
    let (waited_us, left) = (timeout_us.saturating_sub(left_us), duration(left_us));
    let wordings = [&*tr!("stops waiting in {left}"), &left];
    let note = Note::new("fallback", Tone::Warn, &wordings).countdown(moment, waited_us, left_us);
    // The countdown appears after a quarter of the timeout, or at once if there is a fault and all notes are shown.
    let is_shown_at_once = moment.has_fault() && moment.display.notes == NoteFilter::All;
    (is_shown_at_once || 4 * waited_us > timeout_us).then_some(note)
}

/// The lease of a leader that serves.
fn lease(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let lease_us = moment.run.settings().fencing?.lease_us;
    if !node
        .logs
        .iter()
        .any(|log| log.role == Role::Leader && log.serving)
    {
        return None;
    }
    let is_lease = |kind| kind == TimerKind::Lease;
    let left_us = time_left_us(moment, Place::Node(node.id), is_lease)?;
    let note = Note::new("lease", Tone::Leader, &[tr!("lease")]).indicator();
    Some(note.with(Element::timer(lease_us.saturating_sub(left_us), lease_us)))
}

/// The timeout of a node that would replace a silent or crashed leader.
fn failure_timeout(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let left_us = failure_timeout_left_us(moment, node)?;
    let leader = moment.last_leader_log(PartitionId(0))?.node;
    let name = stage_name(moment, leader);
    // If the node has noticed the crash, by a closed connection, the timer shows how long the leader still has to restart.
    if let Some(crashed_us) = moment.down_since_us(leader)
        && notices_crash(moment, leader, node.id)
    {
        let left = duration(left_us);
        let long = tr!("{name} crashed: failover in {left}");
        let note = Note::new("timeout", Tone::Warn, &[&long, &tr!("failover in {left}")])
            .countdown(moment, moment.elapsed_us(crashed_us), left_us);
        return Some(note.aria(tr!("it has noticed that {name} crashed")));
    }
    let any_kind = |_: &_| true;
    let last_message = moment.last_delivery(leader, Place::Node(node.id), any_kind)?;
    let silent_us = moment.elapsed_us(last_message.at.0);
    let silent = duration(silent_us);
    let long = tr!("no word from {name} for {silent}");
    let note = Note::new("timeout", Tone::Warn, &[&long, &tr!("silence: {silent}")])
        .countdown(moment, silent_us, left_us);
    let heartbeat_us = moment.run.settings().heartbeat_us;
    let is_noticeable = silent_us > heartbeat_us.min(NOTICEABLE_SILENCE_US);
    is_noticeable.then(|| note.aria(tr!("it hears nothing from {name}")))
}

/// A leader that can't reach a majority, before and after it steps down.
fn stepping_down(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let (structure, has_lock) = (moment.structure, moment.has_leader_lock());
    let may_step_down = moment.options().steps_down || has_lock;
    if !may_step_down || !moment.has_fault() || node.paused || node.logs.is_empty() {
        return None;
    }
    // If the failover managers hold a lock for the leader, it must reach a majority of them. Otherwise it needs a majority of the
    // replicas, of which it is one itself.
    let needed = usize::from(if has_lock {
        structure.managers / 2 + 1
    } else {
        structure.nodes / 2
    });
    let voters = moment
        .nodes()
        .iter()
        .map(|other| other.id)
        .filter(|id| *id != node.id && structure.is_manager(*id) == has_lock);
    let is_reachable = |voter: &NodeId| !is_unreachable(moment, *voter, node.id);
    if voters.clone().filter(is_reachable).count() >= needed {
        return None;
    }
    if node.role != Role::Leader {
        return stepped_down(moment, node.id, has_lock);
    }
    let last_message = |voter| moment.last_delivery(voter, Place::Node(node.id), |_| true);
    let last_messages = voters.filter_map(last_message);
    let mut last_contacts_us: Vec<u64> = last_messages.map(|record| record.at.0).collect();
    last_contacts_us.sort_unstable();
    let silent_us = moment.elapsed_us(*last_contacts_us.iter().nth_back(needed - 1)?);
    let is_step_down = |kind| kind == TimerKind::StepDown;
    let left_us = time_left_us(moment, Place::Node(node.id), is_step_down)?;
    let silent = duration(silent_us);
    let (long, short, aria) = if has_lock {
        let short = tr!("lock not renewed");
        (tr!("lock not renewed for {silent}"), short, short)
    } else {
        let long = tr!("no majority for {silent}");
        (long, tr!("no majority"), tr!("it misses a majority"))
    };
    let note = Note::new("step-down", Tone::Warn, &[&long, short]);
    Some(note.countdown(moment, silent_us, left_us).aria(aria))
}

fn stepped_down(moment: &Moment<'_>, leader: NodeId, has_lock: bool) -> Option<Note> {
    let last = moment.last_state_change(|kind| match kind {
        Kind::SteppedDown { node, .. } | Kind::Crashed { node, .. } => *node == leader,
        _ => false,
    })?;
    let long = if has_lock {
        tr!("lock lost: stepped down")
    } else {
        tr!("no majority: stepped down")
    };
    has_stepped_down(moment, last).then(|| {
        Note::new("step-down", Tone::Warn, &[long, tr!("stepped down")])
            .with(Element::Ring(0.0))
            .since(last)
            .aria(tr!("it has stepped down"))
    })
}

/// With many leaders: a leader's correct clock, for comparison with one that is skewed.
fn correct_clock(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let assigns_timestamps = moment.is_multi_leader() && moment.is_leader(node.id);
    let is_any_skewed = || moment.nodes().iter().any(|other| other.skew_us != 0);
    (assigns_timestamps && node.skew_us == 0 && is_any_skewed()).then(|| {
        Note::new("clock", Tone::Muted, &[&clock(moment.now_us)])
            .indicator()
            .icon(Icon::Clock)
    })
}

/// The note beside a client: how long a fault has made it wait.
pub(super) fn of_client(context: &Context<'_>, client: ClientId) -> Option<Note> {
    let moment = context.moment;
    let request = context.last_requests[usize::from(client.0)]?;
    let waited_us = moment.elapsed_us(moment.record(request.invoked)?.at.0);
    if request.outcome.is_some() || waited_us < LONG_WAIT_US || !moment.has_fault() {
        return None;
    }
    let is_timeout = |kind| kind == TimerKind::Answer;
    let left_us = time_left_us(moment, Place::Client(client), is_timeout)?;
    let waited = duration(waited_us);
    let wordings = [&*tr!("has waited {waited}"), &waited];
    Some(Note::new("waiting", Tone::Warn, &wordings).countdown(moment, waited_us, left_us))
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
            match stepping_down(&moment, leader).unwrap().elements[..] {
                [Element::Ring(left)] if leader.role == Role::Leader => rings.push(left),
                _ => break,
            }
        }
        assert!(rings[0] > 0.9 && rings[rings.len() - 1] < 0.01, "{rings:?}");
        assert!(rings.is_sorted_by(|one, next| one > next), "{rings:?}");
    }
}
