//! Decides which records of a run start a *hop*: the flight of a message that matters, which playback slows down for.
//!
//! A *record* is one event of a run. The *stage* is the animated picture of the replicas and the clients.

use replication::primitives::ids::{NodeId, OpId, Place, WriteId};
use replication::scenario::Scenario;
use replication::trace::{Kind, MessageKind, Record};
use run_index::{Message, SLOW_MOTION_US, draws_proxy, is_chatter, is_cluster_change};

/// Returns how long the hop that a record starts is in flight, in microseconds, or `None` if it starts none.
pub fn hop_us(record: &Record, scenario: &Scenario) -> Option<u64> {
    let flight_us = match record.kind {
        // A delayed message arrives later than the record of its sending said.
        Kind::Delayed { ends } => ends.0.saturating_sub(record.at.0),
        _ => {
            let message = Message::sent_in(record)?;
            // Replicas compare their data again and again. Only the answer that they differ matters.
            // Chatter is constant traffic, such as heartbeats, or questions about lag that belong to no operation.
            let polls_lag = message.carries.op.is_none();
            let is_routine =
                message.kind == MessageKind::Compare || is_chatter(message.kind, polls_lag);
            if is_routine || !is_drawn(&message, scenario) {
                return None;
            }
            // A lost message goes only half of its way.
            message.flight_us / if message.lost { 2 } else { 1 }
        }
    };
    (flight_us > 0).then_some(flight_us)
}

/// Whether the stage shows a message. If it hides the proxy, it also hides the messages between the proxy and the clients.
fn is_drawn(message: &Message, scenario: &Scenario) -> bool {
    let Some(proxy) = scenario.structure.proxy() else {
        return true;
    };
    let is_client_hop = matches!(
        (message.from, message.to),
        (Place::Client(_), Place::Node(node)) | (Place::Node(node), Place::Client(_)) if node == proxy
    );
    !is_client_hop || draws_proxy(scenario)
}

/// Changes the hops of an episode, the part of a run that the playground plays for one payment. There a fault counts as a hop, while
/// votes and repeated messages don't.
#[derive(Clone, Debug, Default)]
pub(super) struct EpisodeFilter {
    /// The messages since the last repair.
    seen: Vec<MessageKey>,
    /// Whether a link has healed so far, or a replica has restarted.
    is_repaired: bool,
    /// Whether no client has begun a request since a new leader was promoted. Then nobody waits for acknowledgements.
    is_leader_idle: bool,
}

/// What a message has in common with its retries: sender, receiver, kind, operation and write.
type MessageKey = (Place, Place, MessageKind, Option<OpId>, Option<WriteId>);

impl EpisodeFilter {
    /// Returns the length of the hop that the episode's next record starts, if any. `usual_us` is its [`hop_us`].
    pub fn adjust_hop(&mut self, record: &Record, usual_us: Option<u64>) -> Option<u64> {
        match record.kind {
            Kind::Healed { .. } | Kind::Restarted { .. } => {
                self.seen.clear();
                self.is_repaired = true;
            }
            Kind::Promoted { .. } => self.is_leader_idle = true,
            Kind::Invoked { .. } => self.is_leader_idle = false,
            _ => {}
        }
        let Some(message) = Message::sent_in(record) else {
            let is_notable =
                is_cluster_change(&record.kind) || matches!(record.kind, Kind::FellBack { .. });
            // A notable event without a message counts as a hop of a fixed length.
            return usual_us.or(is_notable.then_some(SLOW_MOTION_US));
        };
        let (kind, carries) = (message.kind, message.carries);
        let key = (message.from, message.to, kind, carries.op, carries.write);
        let is_about_data = if kind == MessageKind::Ack {
            !self.is_leader_idle
        } else {
            carries.op.is_some() || carries.write.is_some()
        };
        // The stage leaves out what a new leader sends in vain to the old one, node 0, until the fault is repaired.
        let is_to_old_leader = kind == MessageKind::Append && message.to == Place::Node(NodeId(0));
        let is_in_vain = is_to_old_leader && !self.is_repaired;
        if is_in_vain || !is_about_data || self.seen.contains(&key) {
            return None;
        }
        self.seen.push(key);
        usual_us
    }
}
