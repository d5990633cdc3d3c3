//! How far a request has come at the cursor (the playback position): where it was sent, and which replicas have responded.
//!
//! Responses matter in leaderless systems, where a *coordinator* forwards the request to the replicas and waits for a quorum.

use replication::primitives::ids::{KeyId, NodeId, OpId, Place, Places, WriteId};
use replication::scenario::NodeList;
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::moment::Moment;
use crate::recent::CAPTION_DELAY_MAX_US;

/// How many records are scanned from the start of a request.
pub(super) const SCANNED_RECORDS_MAX: usize = 20_000;

/// A request, and the nodes that have taken part in it so far.
#[derive(Clone, Copy)]
pub struct RequestProgress {
    /// The request's ID.
    pub op: OpId,
    /// The record that started the request.
    pub invoked: Seq,
    /// What the client asked for.
    pub action: Action,
    /// `None` while the request is open.
    pub outcome: Option<Outcome>,
    /// The index of the record that ended the request, or else of the first one after the cursor.
    end_index: usize,
    /// The nodes to which the client sent the request.
    pub recipients: Places,
    /// In a leaderless system: the replicas whose responses counted for the quorum.
    pub responders: Places,
    pub(super) responders_in_order: NodeList,
    /// How many responses the request needs. This is known only while it waits for some, and once it has reached its quorum.
    pub need: Option<u8>,
}

impl RequestProgress {
    /// The progress of the request that the record `invoked` started.
    ///
    /// For a read of several keys, only the responses for one key count: `preferred_key` if it is read, or else the first.
    pub fn new(moment: &Moment<'_>, invoked: Seq, preferred_key: Option<KeyId>) -> Option<Self> {
        let Kind::Invoked { op, action } = moment.record(invoked)?.kind else {
            return None;
        };
        let end = moment.index.requests.get(op)?.end_within(moment.happened);
        let key = match action {
            Action::Write { key, .. } => key,
            Action::Read { keys } => preferred_key
                .filter(|key| keys.contains(*key))
                .or(keys.iter().next())?,
        };
        let mut progress = RequestProgress {
            op,
            invoked,
            action,
            outcome: end.map(|end| end.outcome),
            end_index: end.map_or(moment.happened, |end| end.seq.index()),
            recipients: Places::default(),
            responders: Places::default(),
            responders_in_order: NodeList::default(),
            need: None,
        };
        progress.scan_records(moment, key);
        let mut waits = moment.nodes().iter().flat_map(|node| &node.waiting);
        let wait = waits.find(|wait| wait.op == op);
        progress.need = progress.need.or(wait.map(|wait| wait.need));
        Some(progress)
    }

    /// The records from the start of the request to its end, or to the cursor.
    pub fn records<'a>(&self, moment: &Moment<'a>) -> &'a [Record] {
        let start = self.invoked.index();
        let end = self.end_index.min(start + SCANNED_RECORDS_MAX);
        moment.run.records().get(start..end).unwrap_or_default()
    }

    /// Whether the request ended more than [`CAPTION_DELAY_MAX_US`] before the cursor.
    pub fn is_past(&self, moment: &Moment<'_>) -> bool {
        let end = moment.run.records().get(self.end_index);
        self.outcome.is_some()
            && end.is_some_and(|end| end.at.after_us(CAPTION_DELAY_MAX_US) < moment.run.now())
    }

    /// The write that the request makes. `None` for a read.
    pub fn write(&self) -> Option<WriteId> {
        match self.action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => None,
        }
    }

    fn response_count(&self) -> u8 {
        self.responders.nodes.count_ones() as u8
    }

    /// Collects the request's recipients, and the replicas that respond for `key` until the quorum is reached.
    fn scan_records(&mut self, moment: &Moment<'_>, key: KeyId) {
        let read_key_count = match self.action {
            Action::Read { keys } => keys.iter().count(),
            Action::Write { .. } => 0,
        };
        // While the coordinator waits for another key, more responses for this one may arrive than the read quorum R. Count only R.
        let responses_max = if read_key_count > 1 {
            moment.run.settings().r
        } else {
            u8::MAX
        };
        for record in self.records(moment) {
            if let Kind::Sent {
                from, to, carries, ..
            } = record.kind
                && carries.op == Some(self.op)
                && from == Place::Client(self.op.client)
            {
                // If there is a proxy, it counts as the recipient. That includes the virtual one which stands for clients that
                // coordinate their own requests.
                self.recipients
                    .insert(moment.structure.proxy().map_or(to, Place::Node));
            } else if moment.is_leaderless() && self.proves_quorum(record, read_key_count) {
                self.need = Some(self.response_count());
                break;
            } else if let Some(responder) = self.responder_in(moment, record, key)
                && self.response_count() < responses_max
            {
                if let Place::Node(node) = responder
                    && !self.responders.contains(responder)
                {
                    self.responders_in_order =
                        self.responders_in_order.iter().chain([node]).collect();
                }
                self.responders.insert(responder);
            }
        }
    }

    /// Whether a record shows that the coordinator has had enough responses.
    fn proves_quorum(&self, record: &Record, read_key_count: usize) -> bool {
        match record.kind {
            Kind::Sent {
                message, carries, ..
            } if carries.op == Some(self.op) => match message {
                MessageKind::Done | MessageKind::Answer => true,
                // Read repair begins only once the responses are in. With several keys, it may be about another key.
                MessageKind::Repair => read_key_count == 1,
                _ => false,
            },
            // A client that coordinates gets its result without a message.
            Kind::Acknowledged { op, .. } | Kind::Saw { op, .. } => op == self.op,
            _ => false,
        }
    }

    /// The replica whose response for `counted_key` reaches the coordinator in this record, if any.
    fn responder_in(
        &self,
        moment: &Moment<'_>,
        record: &Record,
        counted_key: KeyId,
    ) -> Option<Place> {
        // A coordinator that is a replica itself, or keeps a hint for one, counts itself without a message.
        let if_coordinator =
            |node: NodeId| Some(Place::Node(node)).filter(|node| self.recipients.contains(*node));
        match record.kind {
            Kind::Delivered => {
                let (_, message) = moment.message(record.cause?)?;
                let is_response = matches!(
                    message.kind,
                    MessageKind::Stored | MessageKind::Hinted | MessageKind::Fetched
                );
                let is_ours =
                    message.carries.op == Some(self.op) && message.carries.key == Some(counted_key);
                (is_response && is_ours).then_some(message.from)
            }
            Kind::Stored { node, write, .. } if self.write() == Some(write) => if_coordinator(node),
            Kind::HintKept { node, write, .. }
                if self.write() == Some(write) && moment.run.settings().sloppy =>
            {
                if_coordinator(node)
            }
            Kind::Served { node, op, key, .. } if op == self.op && key == counted_key => {
                if_coordinator(node)
            }
            _ => None,
        }
    }
}
