//! The run at its cursor, with the answers that the stage, sentences and messages all need.
//!
//! More answers are in `leaders` (who leads), `copies` (who has what) and `behind` (how far a replica is behind).

use std::cell::OnceCell;

use replication::primitives::ids::{
    ClientId, Held, ItemId, KeyId, KeySet, NodeId, OpId, PartitionId, Place, Value, WriteId,
};
use replication::run::{ClientView, NodeView, Run};
use replication::scenario::{Names, Options, ProtocolKind, ReadPolicy, Structure};
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};
use text::tr;

use crate::options::{Messages, SceneOptions, people_shown};
use crate::quantity::listed;
use crate::query::indexes::index::SceneIndex;
use crate::query::indexes::trace_index::{OpFacts, TraceIndex};
use crate::records::Message;

/// A run at its cursor.
pub(crate) struct Moment<'a> {
    pub run: &'a dyn Run,
    pub index: &'a TraceIndex,
    pub names: &'a Names,
    pub structure: &'a Structure,
    nodes: OnceCell<Vec<NodeView>>,
    clients: OnceCell<Vec<ClientView>>,
    /// How many records have happened.
    pub happened: usize,
    pub now_us: u64,
    /// What is drawn.
    pub shows: SceneOptions,
    in_flight: OnceCell<Vec<Seq>>,
}

impl<'a> Moment<'a> {
    pub fn of(run: &'a dyn Run, index: &'a SceneIndex) -> Moment<'a> {
        let scenario = run.scenario();
        Moment {
            run,
            index: &index.trace,
            names: &scenario.names,
            structure: &scenario.structure,
            nodes: OnceCell::new(),
            clients: OnceCell::new(),
            // Records that the index does not know yet don't exist for the scene.
            happened: run.happened().min(index.trace.known()),
            now_us: run.now().0,
            shows: SceneOptions::of(scenario),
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
    pub fn showing(self, shows: SceneOptions) -> Moment<'a> {
        Moment { shows, ..self }
    }

    /// Whether the options leave a message out.
    pub fn hides(&self, message: &Message) -> bool {
        let is_in_vain = || {
            let is_cut = self
                .run
                .links()
                .iter()
                .any(|link| link.cut && (link.from, link.to) == (message.from, message.to));
            message.to == Place::Node(NodeId(0)) && (is_cut || !self.nodes()[0].up)
        };
        match message.kind {
            _ if self.shows.messages == Messages::All => false,
            MessageKind::Ask | MessageKind::Told => !self.asks_for_lag(),
            MessageKind::Append | MessageKind::Heartbeat => is_in_vain(),
            _ => false,
        }
    }

    pub fn is_leaderless(&self) -> bool {
        self.structure.kind == ProtocolKind::Leaderless
    }

    pub fn has_many_leaders(&self) -> bool {
        self.structure.kind == ProtocolKind::MultiLeader
    }

    /// Whether replicas have logs: those of one leader, or the single order of many leaders.
    pub fn has_logs(&self) -> bool {
        self.structure.has_one_log()
    }

    /// Whether clients constantly ask replicas for their lag.
    pub fn asks_for_lag(&self) -> bool {
        matches!(self.run.settings().reads, ReadPolicy::LagBudget { .. })
    }

    pub fn record(&self, seq: Seq) -> Option<&'a Record> {
        self.run.records().get(seq.index())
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

    /// The name of whoever works on an operation as this node: see [`Scenario::place_of`](replication::scenario::Scenario::place_of).
    pub fn worker(&self, node: NodeId, op: OpId) -> &'a str {
        self.place(self.run.scenario().place_of(node, op))
    }

    pub fn managers(&self) -> impl Iterator<Item = &NodeView> {
        let nodes = self.nodes().iter();
        nodes.filter(|node| self.structure.is_manager(node.id))
    }

    pub fn partitions(&self) -> impl Iterator<Item = PartitionId> + use<> {
        (0..self.structure.partitions.max(1)).map(PartitionId)
    }

    pub fn place(&self, place: Place) -> &'a str {
        self.names.place(place)
    }

    /// "photo and balance".
    pub fn key_names(&self, keys: KeySet) -> String {
        let names: Vec<&str> = keys.iter().map(|key| self.names.key(key)).collect();
        listed(&names)
    }

    /// "#7".
    pub fn number(&self, write: WriteId) -> String {
        format!("#{}", write.0)
    }

    /// The number of a write as its client knows it: "#6 (same as #4)", if a leader had #4 with the same idempotency key.
    /// Then no replica shows a #6.
    pub fn number_sent(&self, write: WriteId) -> String {
        match self.index.repeats(write, self.happened) {
            Some(earlier) => tr!(
                "#{number} (same as #{earlier})",
                number = write.0,
                earlier = earlier.0
            ),
            None => self.number(write),
        }
    }

    /// "100 (#5)", or "nothing".
    pub fn held(&self, held: Held) -> String {
        match (held.value, held.write) {
            (Value::Absent, _) | (_, None) => self.value(held.value),
            (value, Some(write)) => tr!(
                "{value} ({write})",
                value = self.value(value),
                write = self.number(write)
            ),
        }
    }

    /// An item's name.
    pub fn item(&self, item: ItemId) -> &'a str {
        self.names
            .items
            .get(usize::from(item.0))
            .map_or("", |item| text::language::name(item))
    }

    /// A value as people see it: a number has a true minus sign, and a set is a list of its items.
    pub fn value(&self, value: Value) -> String {
        match value {
            Value::Number(number) => number.to_string().replace('-', "−"),
            _ => self.names.value(value),
        }
    }

    /// A value in a sentence. A text is in quotes.
    pub fn quoted(&self, value: Value) -> String {
        match value {
            Value::Text(_) => tr!("“{value}”", value = self.value(value)),
            _ => self.value(value),
        }
    }

    // Views copy what they show, so they are made only when they are needed.

    pub fn nodes(&self) -> &[NodeView] {
        self.nodes.get_or_init(|| self.run.nodes())
    }

    /// The clients that are shown.
    pub fn clients(&self) -> &[ClientView] {
        self.clients.get_or_init(|| {
            let mut clients = self.run.clients();
            clients.truncate(people_shown(self.run.scenario(), self.shows));
            clients
        })
    }

    /// The records of the messages on the wire, the oldest first.
    pub fn in_flight(&self) -> &[Seq] {
        self.in_flight.get_or_init(|| self.run.in_flight())
    }

    /// Everything that is held for a key: its value and the siblings.
    pub fn all_held<'b>(
        held: &'b [Held],
        siblings: &'b [(KeyId, Held)],
        key: KeyId,
    ) -> impl Iterator<Item = Held> + 'b {
        let first = held.get(usize::from(key.0)).copied();
        let beside = siblings.iter().filter(move |(of, _)| *of == key);
        first.into_iter().chain(beside.map(|(_, held)| *held))
    }

    /// "Blue (#3) and Red (#4)".
    pub fn held_words(&self, held: &[Held], siblings: &[(KeyId, Held)], key: KeyId) -> String {
        let all: Vec<String> = Self::all_held(held, siblings, key)
            .map(|held| self.held(held))
            .collect();
        listed(&all)
    }

    // Questions about what has happened so far.

    /// The operation that a client last began or ended, and how it ended, if it has.
    pub fn last_op(&self, client: ClientId) -> Option<LastOp> {
        let ended = |facts: &OpFacts| facts.ended.filter(|(seq, _)| seq.index() < self.happened);
        let last_of = |facts: &&OpFacts| ended(facts).map_or(facts.invoked, |(seq, _)| seq);
        // Only a few operations of a client overlap.
        let recent = self.index.ops_back(client, self.happened).take(8);
        let facts = recent.max_by_key(last_of)?;
        let ended = ended(facts);
        Some(LastOp {
            invoked: facts.invoked,
            action: facts.action,
            ended: ended.map(|(_, outcome)| outcome),
        })
    }

    /// Since when a replica has been down.
    pub fn down_since_us(&self, node: NodeId) -> Option<u64> {
        let turns = self.index.turns();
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
    pub fn last_turn(&self, is: impl Fn(&Kind) -> bool) -> Option<&'a Record> {
        self.turns().rev().find(|record| is(&record.kind))
    }

    /// The changes to replicas and links up to the cursor, in order.
    pub fn turns(&self) -> impl DoubleEndedIterator<Item = &'a Record> {
        let turns = self.index.turns();
        let before = turns.partition_point(|seq| seq.index() < self.happened);
        turns[..before].iter().filter_map(|seq| self.record(*seq))
    }

    /// The write of an operation, if it is one.
    pub fn write_of(&self, op: OpId) -> Option<WriteId> {
        match self.index.op(op)?.action {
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
                .appended(carries.partition?, carries.upto?)?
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
pub(crate) struct LastOp {
    pub invoked: Seq,
    pub action: Action,
    pub ended: Option<Outcome>,
}
