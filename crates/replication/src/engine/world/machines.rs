//! The machines that replicas run on: their timers, their disks, and the events that wait during a pause.
//!
//! A `Step` is the handling of one event: the world, the sink for the trace, and `cause`, the record that causes what happens next.
//! A machine's *incarnation* counts its crashes. Timers and disk writes of an earlier incarnation are ignored.
//! A timer has two times: `fires_at` is when it should fire (`None` once it is cancelled), and `queued_for` is when its event is in
//! the queue. So a timer can be postponed or cancelled without touching the queue.

use super::{Event, EventKind, Machine, Step, TimerState, index};
use crate::primitives::ids::{NodeId, Place};
use crate::primitives::jitter::DISK_INTERVAL_US;
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::SimTime;
use crate::protocol::{Disk, Replica};
use crate::trace::{Kind, Seq, Sink};

/// The flush interval is divided into this many phases, so that each replica's disk flushes at a different time.
const FLUSH_PHASES: u64 = 16;

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Whether the replica that would handle this event is paused.
    pub(super) fn is_paused_for(&self, kind: &EventKind<R>) -> bool {
        (kind.pausable_node()).is_some_and(|node| self.world.nodes[index(node)].paused)
    }

    /// Keeps an event for a paused replica until it is resumed. Drops the event of an outdated timer.
    pub(super) fn defer_until_resumed(&mut self, kind: EventKind<R>) {
        let (cause, now) = (self.cause, self.world.now);
        let Some(node) = kind.pausable_node() else {
            return;
        };
        let machine = &mut self.world.nodes[index(node)];
        let is_current = match &kind {
            EventKind::Timer {
                incarnation, timer, ..
            } => {
                let state = machine.timers.get(*timer);
                machine.incarnation == *incarnation
                    && state.is_some_and(|state| state.queued_for == now)
            }
            _ => true,
        };
        if is_current {
            machine.deferred.push(Event { cause, kind });
        }
    }

    /// Starts a disk write, which finishes after all earlier ones.
    #[inline(never)]
    pub(super) fn persist(&mut self, node: NodeId, change: <R::Disk as Disk>::Change) {
        let now = self.world.now;
        // The random latency of a disk is drawn for its node and the current time.
        let address = DrawAddress::disk(node);
        let (delay, rng) = (&self.world.settings.disk, &mut self.world.rng);
        let disk_us = rng.delay_us(delay, address, now, DISK_INTERVAL_US);
        let machine = &mut self.world.nodes[index(node)];
        // Writes finish in order, even if the disk has become faster in between.
        machine.disk_idle_at = machine.disk_idle_at.max(now.after_us(disk_us));
        let (at, incarnation) = (machine.disk_idle_at, machine.incarnation);
        self.world.quiescence.mark_activity(at);
        let kind = EventKind::Persisted {
            node,
            incarnation,
            change,
        };
        let cause = self.cause;
        self.world.queue.push(at, Event { cause, kind });
    }

    /// Loses what the disk had not flushed, as a power cut does. `crashed` is the record of the crash.
    pub(super) fn lose_disk_cache(&mut self, node: NodeId, crashed: Seq) {
        let (now, flush_us) = (self.world.now, self.world.settings.flush_us);
        let machine = &mut self.world.nodes[index(node)];
        // Brings `machine.flushed` up to date: the time of the last flush, and the disk as it was then.
        machine.track_flush(node, now, flush_us);
        let Some((as_of, flushed)) = machine.flushed.take() else {
            return;
        };
        let disk = machine.disk.without_cache(&flushed);
        let contents = disk.contents(node);
        if contents != machine.disk.contents(node) {
            machine.disk = disk;
            self.cause = Some(crashed);
            self.record(Kind::Restored { node, as_of });
            for stored_item in contents {
                self.record(stored_item);
            }
        }
    }

    pub(super) fn notify_persisted(&mut self, node: NodeId, change: <R::Disk as Disk>::Change) {
        let cause = self.cause;
        let machine = &mut self.world.nodes[index(node)];
        if machine.paused {
            let kind = EventKind::PersistedMeanwhile { node, change };
            machine.deferred.push(Event { cause, kind });
        } else {
            self.run_replica(node, |replica, ctx| replica.on_persisted(change, ctx));
        }
    }

    /// Fires a timer, or queues its event again if the timer was moved to a later time. Ignores an outdated event.
    pub(super) fn on_timer_event(&mut self, node: NodeId, incarnation: u32, timer: R::Timer) {
        let now = self.world.now;
        let machine = &mut self.world.nodes[index(node)];
        let Some(state) = machine
            .timers
            .get_mut(timer)
            .filter(|state| machine.incarnation == incarnation && state.queued_for == now)
        else {
            return;
        };
        debug_assert!(
            machine.replica.is_some() && !machine.paused,
            "only the timers of a running replica go off"
        );
        match state.fires_at {
            Some(at) if at > now => {
                state.queued_for = at;
                let kind = EventKind::Timer {
                    node,
                    incarnation,
                    timer,
                };
                let cause = self.cause;
                self.world.queue.push(at, Event { cause, kind });
            }
            fires_at => {
                let is_cancelled = fires_at.is_none();
                machine.timers.remove(timer);
                if !is_cancelled {
                    self.run_replica(node, |replica, ctx| replica.on_timer(timer, ctx));
                }
            }
        }
    }

    pub(super) fn cancel_timer(&mut self, node: NodeId, timer: R::Timer) {
        let timers = &mut self.world.nodes[index(node)].timers;
        // The timer's event stays in the queue. Only a timer that may be set again needs to remember that.
        if R::is_set_once(timer) {
            timers.remove(timer);
        } else if let Some(state) = timers.get_mut(timer) {
            state.fires_at = None;
        }
    }

    /// Sets a timer. A new event is queued only if the timer has none at or before `at`.
    pub(super) fn set_timer(&mut self, node: NodeId, timer: R::Timer, at: SimTime) {
        let machine = &mut self.world.nodes[index(node)];
        let incarnation = machine.incarnation;
        let unset = TimerState {
            fires_at: None,
            queued_for: SimTime(u64::MAX),
        };
        let state = machine.timers.or_insert(timer, unset);
        state.fires_at = Some(at);
        if state.queued_for <= at {
            return;
        }
        state.queued_for = at;
        let kind = EventKind::Timer {
            node,
            incarnation,
            timer,
        };
        let cause = self.cause;
        self.world.queue.push(at, Event { cause, kind });
    }
}

impl<R: Replica> EventKind<R> {
    /// The node whose pause delays this event, if a pause can.
    fn pausable_node(&self) -> Option<NodeId> {
        match self {
            EventKind::Deliver { envelope, .. } if let Place::Node(node) = envelope.to => {
                Some(node)
            }
            EventKind::Depart { from: node, .. } | EventKind::Timer { node, .. } => Some(*node),
            _ => None,
        }
    }
}

impl<R: Replica> Machine<R> {
    /// Called before the disk changes. Keeps a copy of the disk if its cache was flushed since the last copy.
    pub(super) fn track_flush(&mut self, node: NodeId, now: SimTime, interval_us: Option<u64>) {
        let Some(interval_us) = interval_us else {
            self.flushed = None;
            return;
        };
        let phase_us = interval_us / FLUSH_PHASES * u64::from(node.0);
        let last_flush = (now.0 + phase_us) / interval_us * interval_us;
        let last_flush = SimTime(last_flush.saturating_sub(phase_us));
        if self.flushed.as_ref().is_none_or(|(at, _)| *at < last_flush) {
            self.flushed = Some((last_flush, self.disk.clone()));
        }
    }
}
