//! [`Moment`]: a run at its cursor (the playback position), and the basic queries about it.
//!
//! The modules in `replicas`, `requests`, `messages` and `violations` add the methods for their topics.
//! A run has a *trace*: a list of records of all that happens. A `Seq` is the position of a record in it.

use std::cell::OnceCell;

use replication::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Place, WriteId,
};
use replication::run::{ClientView, NodeView, Run};
use replication::scenario::{Names, Options, ProtocolKind, Structure};
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::display::{DisplayOptions, MessageFilter, visible_client_count};
use crate::index::RunIndex;
use crate::messages::message::{Message, polls_lag};
use crate::requests::index::{Request, RequestEnd};

/// How many of a client's newest requests [`Moment::last_op`] considers. Only a few requests of one client overlap.
const OVERLAPPING_REQUESTS_MAX: usize = 8;

/// A run at its cursor.
pub struct Moment<'a> {
    /// The run.
    pub run: &'a dyn Run,
    /// The index of the run's trace.
    pub index: &'a RunIndex,
    /// The names of nodes, clients and keys.
    pub names: &'a Names,
    /// The protocol, and the numbers of nodes, keys and partitions.
    pub structure: &'a Structure,
    /// How many records of the trace have happened by the cursor.
    pub happened: usize,
    /// The simulated time at the cursor.
    pub now_us: u64,
    /// What viewers are shown.
    pub display: DisplayOptions,
    // These copy the run's state, so they are filled on first use.
    nodes: OnceCell<Vec<NodeView>>,
    clients: OnceCell<Vec<ClientView>>,
    in_flight: OnceCell<Vec<Seq>>,
}

/// The request that a client has started or ended last.
#[derive(Clone, Copy)]
pub struct LastOp {
    /// The record that started the request.
    pub invoked: Seq,
    /// What the client asked for.
    pub action: Action,
    /// `None` while the request is open.
    pub outcome: Option<Outcome>,
}

impl<'a> Moment<'a> {
    /// The moment at the cursor of `run`. Records that `index` lacks count as not having happened.
    pub fn new(run: &'a dyn Run, index: &'a RunIndex) -> Moment<'a> {
        let scenario = run.scenario();
        Moment {
            run,
            index,
            names: &scenario.names,
            structure: &scenario.structure,
            happened: run.happened().min(index.record_count()),
            now_us: run.now().0,
            display: DisplayOptions::for_scenario(scenario),
            nodes: OnceCell::new(),
            clients: OnceCell::new(),
            in_flight: OnceCell::new(),
        }
    }

    /// Replaces the scenario's names.
    pub fn with_names(self, names: &'a Names) -> Moment<'a> {
        Moment { names, ..self }
    }

    /// Replaces the scenario's display options.
    pub fn with_display(self, display: DisplayOptions) -> Moment<'a> {
        Moment { display, ..self }
    }

    /// Whether the cursor is at the end of the run.
    pub fn is_over(&self) -> bool {
        self.run
            .ended()
            .is_some_and(|(_, end)| end.0 <= self.now_us)
    }

    /// Whether the protocol has no leaders.
    pub fn is_leaderless(&self) -> bool {
        self.structure.kind == ProtocolKind::Leaderless
    }

    /// Whether the protocol has several leaders.
    pub fn is_multi_leader(&self) -> bool {
        self.structure.kind == ProtocolKind::MultiLeader
    }

    /// Whether the replicas share a log: that of a single leader, or one order that several leaders agree on.
    pub fn has_logs(&self) -> bool {
        self.structure.has_one_log()
    }

    /// Whether clients constantly ask replicas for their lag.
    pub fn polls_lag(&self) -> bool {
        polls_lag(self.run)
    }

    /// The protocol's options at the cursor.
    pub fn options(&self) -> &Options {
        &self.run.settings().options
    }

    /// The IDs of all partitions. There is at least one.
    pub fn partitions(&self) -> impl Iterator<Item = PartitionId> + use<> {
        (0..self.structure.partitions.max(1)).map(PartitionId)
    }

    /// The state of all nodes, by ID: the replicas first, and then any proxy or failover managers.
    pub fn nodes(&self) -> &[NodeView] {
        self.nodes.get_or_init(|| self.run.nodes())
    }

    /// The nodes that hold data.
    pub fn replicas(&self) -> impl Iterator<Item = &NodeView> {
        self.nodes().iter().take(usize::from(self.structure.nodes))
    }

    /// All nodes except a virtual proxy, which stands for clients that coordinate their own requests.
    pub fn real_nodes(&self) -> &[NodeView] {
        &self.nodes()[..self.run.scenario().real_nodes().count()]
    }

    /// The failover managers.
    pub fn managers(&self) -> impl Iterator<Item = &NodeView> {
        (self.nodes().iter()).filter(|node| self.structure.is_manager(node.id))
    }

    /// The state of the clients that are shown.
    pub fn clients(&self) -> &[ClientView] {
        self.clients.get_or_init(|| {
            let mut clients = self.run.clients();
            clients.truncate(visible_client_count(self.run.scenario(), self.display));
            clients
        })
    }

    /// The records that sent the messages which are in flight, the oldest first.
    pub fn in_flight(&self) -> &[Seq] {
        self.in_flight.get_or_init(|| self.run.in_flight())
    }

    /// A record of the trace, also beyond the cursor.
    pub fn record(&self, seq: Seq) -> Option<&'a Record> {
        self.run.records().get(seq.index())
    }

    /// The time of a record in microseconds, or 0 if the trace has no such record.
    pub fn time_of(&self, seq: Seq) -> u64 {
        self.record(seq).map_or(0, |record| record.at.0)
    }

    /// A record and the message that it sends, if it sends one.
    pub fn message(&self, seq: Seq) -> Option<(&'a Record, Message)> {
        let record = self.record(seq)?;
        Message::sent_in(record).map(|message| (record, message))
    }

    /// Whether the display options filter a message out.
    pub fn hides_message(&self, message: &Message) -> bool {
        const FIRST_LEADER: NodeId = NodeId(0);
        match message.kind {
            _ if self.display.messages == MessageFilter::All => false,
            // Unless they poll the replicas' lag, these messages are a client's search for the leader.
            MessageKind::Ask | MessageKind::Told => !self.polls_lag(),
            MessageKind::Append | MessageKind::Heartbeat => {
                message.to == Place::Node(FIRST_LEADER)
                    && (self.is_link_cut(message.from, message.to) || !self.node(FIRST_LEADER).up)
            }
            _ => false,
        }
    }

    /// All values of a key, given a view's first value of each key (`held`) and its further concurrent values (`siblings`).
    pub fn values_with_siblings<'b>(
        held: &'b [Held],
        siblings: &'b [(KeyId, Held)],
        key: KeyId,
    ) -> impl Iterator<Item = Held> + 'b {
        let first = held.get(usize::from(key.0)).copied();
        let others = siblings
            .iter()
            .filter(move |(sibling_key, _)| *sibling_key == key);
        first.into_iter().chain(others.map(|(_, held)| *held))
    }

    /// The request that a client has started or ended last.
    pub fn last_op(&self, client: ClientId) -> Option<LastOp> {
        let last_record = |request: &&Request| {
            (request.end_within(self.happened)).map_or(request.invoked, |end| end.seq)
        };
        let requests = self.index.requests.newest_first(client, self.happened);
        let request = requests
            .take(OVERLAPPING_REQUESTS_MAX)
            .max_by_key(last_record)?;
        Some(LastOp {
            invoked: request.invoked,
            action: request.action,
            outcome: request.end_within(self.happened).map(|end| end.outcome),
        })
    }

    /// When a node last crashed.
    pub fn down_since_us(&self, node: NodeId) -> Option<u64> {
        let is_crash =
            |kind: &Kind| matches!(*kind, Kind::Crashed { node: crashed, .. } if crashed == node);
        self.last_state_change(is_crash).map(|crash| crash.at.0)
    }

    /// The last of the [`Self::state_changes`] that matches a predicate.
    pub fn last_state_change(&self, is_match: impl Fn(&Kind) -> bool) -> Option<&'a Record> {
        self.state_changes()
            .rev()
            .find(|record| is_match(&record.kind))
    }

    /// The [changes to replicas and links](crate::EventIndex::state_changes) up to the cursor, in order.
    pub fn state_changes(&self) -> impl DoubleEndedIterator<Item = &'a Record> {
        let changes = self.index.events.state_changes();
        let past_count = changes.partition_point(|seq| seq.index() < self.happened);
        changes[..past_count]
            .iter()
            .filter_map(|seq| self.record(*seq))
    }

    /// The request that made a write.
    pub fn request_of(&self, write: WriteId) -> Option<&'a Request> {
        self.index.requests.get(self.index.writes.get(write)?.op)
    }

    /// How a request ended, if it has by the cursor.
    pub fn request_end(&self, op: OpId) -> Option<RequestEnd> {
        self.index.requests.get(op)?.end_within(self.happened)
    }

    /// What the client of a write has learned, if its request has ended by the cursor.
    pub fn outcome_of(&self, write: WriteId) -> Option<Outcome> {
        Some(self.request_of(write)?.end_within(self.happened)?.outcome)
    }

    /// The write that a request makes. `None` for a read.
    pub fn write_of(&self, op: OpId) -> Option<WriteId> {
        match self.index.requests.get(op)?.action {
            Action::Write { write, .. } => Some(write),
            Action::Read { .. } => None,
        }
    }

    /// The write that a message carries, acknowledges or returns.
    pub fn carried_write(&self, message: &Message) -> Option<WriteId> {
        let (carries, writes) = (&message.carries, &self.index.writes);
        match message.kind {
            MessageKind::Done => self.write_of(carries.op?),
            MessageKind::Ack if carries.write.is_none() => {
                writes
                    .first_append(carries.partition?, carries.upto?)?
                    .write
            }
            _ => carries.write,
        }
    }

    /// The state of one node. Panics if the scenario has no such node.
    pub(crate) fn node(&self, id: NodeId) -> &NodeView {
        &self.nodes()[usize::from(id.0)]
    }

    /// Whether a link is cut in this direction.
    pub(crate) fn is_link_cut(&self, from: Place, to: Place) -> bool {
        (self.run.links().iter()).any(|link| link.cut && (link.from, link.to) == (from, to))
    }
}
