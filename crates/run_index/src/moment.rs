//! The run at its cursor, with the answers that the stage, sentences and messages all need.
//!
//! More answers are in `leaders` (who leads), `copies` (who has what) and `behind` (how far a replica is behind).

use std::cell::OnceCell;

use replication::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Place, WriteId,
};
use replication::run::{ClientView, NodeView, Run};
use replication::scenario::{Names, Options, ProtocolKind, Structure};
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::display::{DisplayOptions, Messages, visible_client_count};
use crate::index::RunIndex;
use crate::messages::message::{Message, polls_lag};
use crate::requests::index::{Request, RequestEnd};

/// A run at its cursor.
pub struct Moment<'a> {
    pub run: &'a dyn Run,
    pub index: &'a RunIndex,
    pub names: &'a Names,
    pub structure: &'a Structure,
    nodes: OnceCell<Vec<NodeView>>,
    clients: OnceCell<Vec<ClientView>>,
    /// How many records have happened.
    pub happened: usize,
    pub now_us: u64,
    /// What is drawn.
    pub display: DisplayOptions,
    in_flight: OnceCell<Vec<Seq>>,
}

impl<'a> Moment<'a> {
    pub fn new(run: &'a dyn Run, index: &'a RunIndex) -> Moment<'a> {
        let scenario = run.scenario();
        Moment {
            run,
            index,
            names: &scenario.names,
            structure: &scenario.structure,
            nodes: OnceCell::new(),
            clients: OnceCell::new(),
            // Records that the index does not know yet don't exist for the scene.
            happened: run.happened().min(index.record_count()),
            now_us: run.now().0,
            display: DisplayOptions::of(scenario),
            in_flight: OnceCell::new(),
        }
    }

    /// The same moment, whose sentences use other names.
    pub fn with_names(self, names: &'a Names) -> Moment<'a> {
        Moment { names, ..self }
    }

    /// Whether the run ends at the cursor.
    pub fn is_over(&self) -> bool {
        self.run.ended().is_some_and(|(_, at)| at.0 <= self.now_us)
    }

    /// The same moment, drawn with other options than those of its scenario.
    pub fn with_display(self, shows: DisplayOptions) -> Moment<'a> {
        Moment {
            display: shows,
            ..self
        }
    }

    /// Whether the options leave a message out.
    pub fn hides_message(&self, message: &Message) -> bool {
        let is_in_vain = || {
            let is_cut = self
                .run
                .links()
                .iter()
                .any(|link| link.cut && (link.from, link.to) == (message.from, message.to));
            message.to == Place::Node(NodeId(0)) && (is_cut || !self.nodes()[0].up)
        };
        match message.kind {
            _ if self.display.messages == Messages::All => false,
            MessageKind::Ask | MessageKind::Told => !self.polls_lag(),
            MessageKind::Append | MessageKind::Heartbeat => is_in_vain(),
            _ => false,
        }
    }

    pub fn is_leaderless(&self) -> bool {
        self.structure.kind == ProtocolKind::Leaderless
    }

    pub fn is_multi_leader(&self) -> bool {
        self.structure.kind == ProtocolKind::MultiLeader
    }

    /// Whether replicas have logs: those of one leader, or the single order of many leaders.
    pub fn has_logs(&self) -> bool {
        self.structure.has_one_log()
    }

    /// Whether clients constantly ask replicas for their lag.
    pub fn polls_lag(&self) -> bool {
        polls_lag(self.run)
    }

    pub fn record(&self, seq: Seq) -> Option<&'a Record> {
        self.run.records().get(seq.index())
    }

    /// When a record happened, in microseconds.
    pub fn time_of(&self, seq: Seq) -> u64 {
        self.record(seq).map_or(0, |record| record.at.0)
    }

    pub fn message(&self, seq: Seq) -> Option<(&'a Record, Message)> {
        let record = self.record(seq)?;
        Message::of(record).map(|message| (record, message))
    }

    /// All replicas, without proxies and managers.
    pub fn replicas(&self) -> impl Iterator<Item = &NodeView> {
        self.nodes().iter().take(usize::from(self.structure.nodes))
    }

    /// All nodes but the proxy of clients that coordinate, which is no place.
    pub fn real_nodes(&self) -> &[NodeView] {
        &self.nodes()[..self.run.scenario().real_nodes().count()]
    }

    pub fn managers(&self) -> impl Iterator<Item = &NodeView> {
        let nodes = self.nodes().iter();
        nodes.filter(|node| self.structure.is_manager(node.id))
    }

    pub fn partitions(&self) -> impl Iterator<Item = PartitionId> + use<> {
        (0..self.structure.partitions.max(1)).map(PartitionId)
    }

    // Views copy what they show, so they are made only when they are needed.

    pub fn nodes(&self) -> &[NodeView] {
        self.nodes.get_or_init(|| self.run.nodes())
    }

    /// The clients that are shown.
    pub fn clients(&self) -> &[ClientView] {
        self.clients.get_or_init(|| {
            let mut clients = self.run.clients();
            clients.truncate(visible_client_count(self.run.scenario(), self.display));
            clients
        })
    }

    /// The records of the messages on the wire, the oldest first.
    pub fn in_flight(&self) -> &[Seq] {
        self.in_flight.get_or_init(|| self.run.in_flight())
    }

    /// Everything that is held for a key: its value and the siblings.
    pub fn values_with_siblings<'b>(
        held: &'b [Held],
        siblings: &'b [(KeyId, Held)],
        key: KeyId,
    ) -> impl Iterator<Item = Held> + 'b {
        let first = held.get(usize::from(key.0)).copied();
        let beside = siblings.iter().filter(move |(of, _)| *of == key);
        first.into_iter().chain(beside.map(|(_, held)| *held))
    }

    // Questions about what has happened so far.

    /// The operation that a client last began or ended, and how it ended, if it has.
    pub fn last_op(&self, client: ClientId) -> Option<LastOp> {
        let last_record = |request: &&Request| {
            request
                .end_within(self.happened)
                .map_or(request.invoked, |end| end.seq)
        };
        // Only a few operations of a client overlap.
        let recent = self
            .index
            .requests
            .newest_first(client, self.happened)
            .take(8);
        let request = recent.max_by_key(last_record)?;
        Some(LastOp {
            invoked: request.invoked,
            action: request.action,
            outcome: request.end_within(self.happened).map(|end| end.outcome),
        })
    }

    /// Since when a replica has been down.
    pub fn down_since_us(&self, node: NodeId) -> Option<u64> {
        let turns = self.index.events.state_changes();
        let before = turns.partition_point(|seq| seq.index() < self.happened);
        turns[..before].iter().rev().find_map(|seq| {
            let record = self.record(*seq)?;
            match record.kind {
                Kind::Crashed { node: other, .. } if other == node => Some(record.at.0),
                _ => None,
            }
        })
    }

    /// The options in force.
    pub fn options(&self) -> &Options {
        &self.run.settings().options
    }

    /// The last change to replicas and links that passes a test.
    pub fn last_state_change(&self, is: impl Fn(&Kind) -> bool) -> Option<&'a Record> {
        self.state_changes().rev().find(|record| is(&record.kind))
    }

    /// The changes to replicas and links up to the cursor, in order.
    pub fn state_changes(&self) -> impl DoubleEndedIterator<Item = &'a Record> {
        let turns = self.index.events.state_changes();
        let before = turns.partition_point(|seq| seq.index() < self.happened);
        turns[..before].iter().filter_map(|seq| self.record(*seq))
    }

    /// The request that made a write.
    pub fn request_of(&self, write: WriteId) -> Option<&'a Request> {
        self.index.requests.get(self.index.writes.get(write)?.op)
    }

    /// How a request ended, if it has by the cursor.
    pub fn end_of(&self, op: OpId) -> Option<RequestEnd> {
        self.index.requests.get(op)?.end_within(self.happened)
    }

    /// What the client of a write has learned, if its request has ended by the cursor.
    pub fn outcome_of(&self, write: WriteId) -> Option<Outcome> {
        Some(self.request_of(write)?.end_within(self.happened)?.outcome)
    }

    /// The write of an operation, if it is one.
    pub fn write_of(&self, op: OpId) -> Option<WriteId> {
        match self.index.requests.get(op)?.action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => None,
        }
    }

    /// The write that a message carries, acknowledges or returns.
    pub fn write_carried(&self, message: &Message) -> Option<WriteId> {
        let carries = &message.carries;
        let of_op = || self.write_of(carries.op?);
        let at_position = || {
            self.index
                .writes
                .first_append(carries.partition?, carries.upto?)?
                .write
        };
        match message.kind {
            MessageKind::Done => of_op(),
            MessageKind::Ack => carries.write.or_else(at_position),
            _ => carries.write,
        }
    }
}

/// The last operation of a client, and how it ended.
#[derive(Clone, Copy)]
pub struct LastOp {
    pub invoked: Seq,
    pub action: Action,
    pub outcome: Option<Outcome>,
}
