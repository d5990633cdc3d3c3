//! The state of a world as plain data, for display.

use super::{Event, EventKind, Machine, TimerState, World, index};
use crate::engine::client::Client;
use crate::primitives::ids::{ClientId, NodeId, Place};
use crate::primitives::ordered::{SortedMap, sort_by_key};
use crate::primitives::time::{LocalTime, SimTime};
use crate::protocol::{Message, PendingTimer, Replica, view_of};
use crate::scenario::Settings;
use crate::trace::Seq;
use crate::view::{BackupView, ClientView, LinkView, NodeView, TimerKind, TimerView, UnsentView};

impl<R: Replica> World<R> {
    /// The current settings.
    pub(crate) fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The links that are cut or slow.
    pub(crate) fn links(&self) -> Vec<LinkView> {
        self.faults.links()
    }

    /// The backups that are kept.
    pub(crate) fn backups(&self) -> Vec<BackupView> {
        self.backups.views()
    }

    /// The state of the replicas. The proxy or manager comes last, if there is one.
    pub fn nodes(&self) -> Vec<NodeView> {
        let structure = &self.scenario.structure;
        let view = |(i, node): (usize, &Machine<R>)| {
            let id = NodeId(i as u8);
            let view = match &node.replica {
                Some(replica) => view_of(replica, &self.settings),
                // A replica that is down is shown as it would restart from its disk.
                None => view_of(
                    &R::recover(id, structure, &self.settings, &node.disk),
                    &self.settings,
                ),
            };
            NodeView {
                up: node.replica.is_some(),
                paused: node.paused,
                skew_us: node.skew_us,
                ..view
            }
        };
        self.nodes.iter().enumerate().map(view).collect()
    }

    /// The state of the clients.
    pub fn clients(&self) -> Vec<ClientView> {
        self.clients.iter().map(Client::view).collect()
    }

    /// The clients that wait for an answer, or have more to do.
    pub(crate) fn unfinished_clients(&self) -> Vec<ClientId> {
        let clients = (0..).map(ClientId).zip(&self.clients);
        let unfinished = clients.filter(|(_, client)| !client.is_done());
        unfinished.map(|(id, _)| id).collect()
    }

    /// The timers of the replicas that are up, and of the clients that wait. `now` must not be after the next event.
    pub(crate) fn timers(&self, now: SimTime) -> Vec<TimerView> {
        let mut timers = Vec::new();
        for (id, node) in (0..).map(NodeId).zip(&self.nodes) {
            let to_local = |at: SimTime| LocalTime(at.0 as i64 + node.skew_us);
            let view = |(timer, state): (R::Timer, &TimerState)| {
                let pending = PendingTimer {
                    due: to_local(state.fires_at?),
                    now: to_local(now),
                    structure: &self.scenario.structure,
                    settings: &self.settings,
                };
                // The replica says what the timer means to a viewer, and when that happens, by its own skewed clock.
                let (kind, due) = node.replica.as_ref()?.deadline(timer, pending)?;
                let (place, due) = (Place::Node(id), SimTime((due.0 - node.skew_us) as u64));
                Some(TimerView { place, kind, due })
            };
            timers.extend(node.timers.iter().filter_map(view));
        }
        let clients = self.clients().into_iter().zip(&self.timeouts);
        let waiting = clients.filter(|(client, _)| client.pending_op.is_some());
        timers.extend(waiting.map(|(client, timeouts)| TimerView {
            place: Place::Client(client.id),
            kind: TimerKind::Answer,
            due: timeouts.due,
        }));
        timers
    }

    /// The `Sent` records of all messages on the wire, oldest first.
    pub(crate) fn in_flight(&self) -> Vec<Seq> {
        let sent_record = |event: &Event<R>| match event.kind {
            EventKind::Deliver { .. } | EventKind::Lose { .. } => event.cause,
            _ => None,
        };
        // A message that waits at a paused replica has not been received.
        let deferred = self.nodes.iter().flat_map(|node| &node.deferred);
        let events = self.queue.events().chain(deferred);
        let mut sent: Vec<Seq> = events.filter_map(sent_record).collect();
        // This sort takes a pair as its key, and only one half is needed.
        sort_by_key(&mut sent, |seq| (0, seq.0.into()));
        sent
    }

    /// How many writes wait at their sender, by link. Those that were queued before the sender's last crash don't count.
    pub(crate) fn unsent(&self) -> Vec<UnsentView> {
        let mut by_link: SortedMap<(NodeId, NodeId), u32> = SortedMap::default();
        let deferred = self.nodes.iter().flat_map(|node| &node.deferred);
        for event in self.queue.events().chain(deferred) {
            if let EventKind::Depart {
                from,
                to,
                incarnation,
                message,
                ..
            } = &event.kind
                && self.nodes[index(*from)].incarnation == *incarnation
            {
                *by_link.or_insert((*from, *to), 0) += message.writes();
            }
        }
        let view = |((from, to), writes): (_, &u32)| UnsentView {
            from,
            to,
            writes: *writes,
        };
        let by_link = by_link.iter().map(view);
        by_link.filter(|unsent| unsent.writes > 0).collect()
    }
}
