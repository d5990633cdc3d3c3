//! Clients. Each one is a sequential session: it does one thing after another, and never retries by itself, unless
//! it has a driver that does: see `driver.rs`.
//!
//! An operation ends with an answer or a timeout. After a timeout the outcome is unknown, and stays
//! so: the write may have happened, and may still.
//!
//! With one leader, a client may no longer know who leads: an operation timed out, or a replica said that
//! it does not lead and could not name the leader. Then the client asks all replicas. Its next operation
//! begins at once, but it is sent only when a replica has named another leader, or when the old leader has
//! answered. The other replicas then get as much time again to name a newer leader. If nobody can answer
//! within half of the timeout, the client tries the leader that it knew.

pub(crate) mod application;
mod driver;
mod library;
pub(crate) mod pinned;

use std::collections::VecDeque;

use crate::primitives::ids::{
    Change, ClientId, Held, IdempotencyKey, ItemId, KeyId, KeySet, NodeId, OpId, PartitionId,
    Place, Position, RegionId, Value, Vector, Version, WriteId,
};
use crate::primitives::rng::{ClientChoice, DrawAddress, Rng};
use crate::primitives::time::SimTime;
use crate::protocol::routing::{self, Knows};
use crate::protocol::{Items, KnownLeader, Lag, Reply, Request, Terms};
use crate::scenario::{
    Act, ClientOperation, Does, ProtocolKind, RandomChanges, ReadPolicy, Scenario, Settings,
    Structure, Token, When, WritePolicy,
};
use crate::trace::{Action, Kind, Outcome};
use crate::view::ClientView;
use application::Application;

/// A client, at a moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Client {
    id: ClientId,
    /// The next step of its list, or how many random operations it has begun.
    step: u32,
    /// When the next step is due. `None` while an operation of the list is under way, or if no step is left.
    due: Option<SimTime>,
    /// When its last random operation began.
    last_began: SimTime,
    /// Whether the last operation of its list got no answer.
    unanswered: bool,
    /// Operations from the script that wait for the current one to end.
    scripted: VecDeque<Act>,
    scripted_begun: u32,
    busy: Option<PendingOperation>,
    /// Always empty: the memory for the parts of its next operation.
    spare: Vec<Part>,
    /// Who leads, by partition.
    leaders: Vec<KnownLeader>,
    /// As bits, the partitions for which it no longer knows who leads.
    without_leader: u16,
    sticky: Option<NodeId>,
    /// Many leaders, sticky: the region of the leader that it stays with, once it has chosen one.
    sticky_region: Option<RegionId>,
    /// Replicas that did not answer, as bits.
    silent: u16,
    /// Replicas of whose crash it was told, as bits. It does not even ask whether they are back.
    crashed: u16,
    /// Replicas from which it was told that it is cut off, as bits.
    cut_off: u16,
    /// How often it has asked replicas for the leader and their lag, and when it last did.
    asked: u32,
    asked_at: SimTime,
    /// When it last sent a write, or was told that a write was done.
    wrote_at: Option<SimTime>,
    seen: Vec<Held>,
    siblings: Vec<(KeyId, Held)>,
    /// The value that it expects each key to have: what it last read, with its acknowledged writes applied.
    believes: Vec<Value>,
    /// Version vectors: what it has seen and written, by key.
    contexts: Vec<Vector>,
    /// Causal delivery: the values that its next write depends on.
    pub(super) past: Vec<(KeyId, Held)>,
    /// The latest entry that it was told of or saw, by partition.
    tokens: Vec<Position>,
    reported: LagReports,
    /// The idempotency keys of writes for which it was told "done".
    acknowledged_keys: Vec<IdempotencyKey>,
    application: Option<Box<Application>>,
    /// The policy of its current operation, if that is not the one of the settings.
    own_reads: Option<ReadPolicy>,
    /// The lag budget, if some of its reads have that as their own policy.
    own_budget: Option<ReadPolicy>,
}

/// What replicas have reported about their lag.
#[derive(Clone, Debug, Default, PartialEq)]
struct LagReports {
    /// By partition and replica.
    lags: Vec<Vec<Option<Lag>>>,
    /// The replicas that it no longer reads from, because they lag too far behind, as bits.
    evicted: u16,
    /// When to ask again.
    due: Option<SimTime>,
}

#[derive(Clone, Debug, PartialEq)]
struct PendingOperation {
    op: OpId,
    action: Action,
    act: Act,
    /// How often a part of it was sent to another replica.
    attempt: u8,
    /// Where each unanswered part was sent.
    parts: Vec<Part>,
    /// When the client stops waiting to hear who leads. `None` once the operation is sent.
    held_until: Option<SimTime>,
    /// Whether the operation comes from the client's list, so that the next step waits for it.
    planned: bool,
    driver: Option<Box<driver::Driver>>,
}

/// The part of an operation that concerns one partition, the replica that gets it, and whether only a leader may answer.
type Part = (PartitionId, NodeId, bool);

/// In the address of a draw for a whole session. No partition has this number, so no operation shares the draw.
const WHOLE_SESSION: PartitionId = PartitionId(u8::MAX);

/// What a client has at hand while it handles something.
pub struct ClientCtx<'a> {
    /// True time. Clients' own clocks are not simulated.
    pub now: SimTime,
    /// The scenario that is run.
    pub scenario: &'a Scenario,
    /// What is in force now.
    pub settings: &'a Settings,
    /// Random numbers, by address.
    pub chance: &'a mut Rng,
    /// How many writes there have been, by all clients.
    pub writes: &'a mut u32,
    /// How many operations there have been, by all clients.
    pub operations: &'a mut u32,
    /// The effects that the client wants, in order.
    pub effects: &'a mut Vec<ClientEffect>,
}

/// What a client wants done.
#[derive(Debug)]
pub enum ClientEffect {
    /// Send to a replica.
    Send(NodeId, Request),
    /// Wake it at this time.
    WakeAt(SimTime),
    /// Tell it when it has waited this many microseconds for the operation.
    Timeout(OpId, u64),
    /// Record that this happened.
    Note(Kind),
}

impl Client {
    /// A client that has done nothing yet.
    pub fn new(id: ClientId, structure: &Structure) -> Self {
        let first_leader = KnownLeader {
            epoch: 0,
            node: Some(NodeId(0)),
        };
        Client {
            id,
            step: 0,
            due: None,
            last_began: SimTime::ZERO,
            unanswered: false,
            scripted: VecDeque::new(),
            scripted_begun: 0,
            busy: None,
            spare: Vec::new(),
            leaders: vec![first_leader; usize::from(structure.partitions)],
            without_leader: 0,
            sticky: None,
            sticky_region: None,
            silent: 0,
            crashed: 0,
            cut_off: 0,
            asked: 0,
            asked_at: SimTime::ZERO,
            wrote_at: None,
            seen: vec![Held::default(); usize::from(structure.keys)],
            siblings: Vec::new(),
            contexts: vec![Vector::default(); usize::from(structure.keys)],
            past: Vec::new(),
            tokens: vec![Position::default(); usize::from(structure.partitions)],
            reported: LagReports {
                lags: vec![
                    vec![None; usize::from(structure.nodes)];
                    usize::from(structure.partitions)
                ],
                ..LagReports::default()
            },
            believes: vec![Value::Absent; usize::from(structure.keys)],
            acknowledged_keys: Vec::new(),
            application: None,
            own_reads: None,
            own_budget: None,
        }
    }

    /// Resets it to what [`Client::new`] returns. It keeps its allocated memory.
    pub(super) fn renew(&mut self) {
        // All fields are named, so that none is forgotten.
        let Client {
            id: _,
            step,
            due,
            last_began,
            unanswered,
            scripted,
            scripted_begun,
            busy,
            spare: _,
            leaders,
            without_leader,
            sticky,
            sticky_region,
            silent,
            crashed,
            cut_off,
            asked,
            asked_at,
            wrote_at,
            seen,
            siblings,
            believes,
            contexts,
            past,
            tokens,
            reported,
            acknowledged_keys,
            application,
            own_reads,
            own_budget: _,
        } = self;
        (*step, *due, *last_began, *unanswered) = (0, None, SimTime::ZERO, false);
        scripted.clear();
        (*crashed, *cut_off) = (0, 0);
        (*scripted_begun, *busy) = (0, None);
        leaders.fill(KnownLeader {
            epoch: 0,
            node: Some(NodeId(0)),
        });
        (*without_leader, *sticky, *sticky_region, *silent) = (0, None, None, 0);
        (*asked, *asked_at, *wrote_at) = (0, SimTime::ZERO, None);
        seen.fill(Held::default());
        siblings.clear();
        believes.fill(Value::Absent);
        contexts.fill(Vector::default());
        past.clear();
        tokens.fill(Position::default());
        let LagReports { lags, evicted, due } = reported;
        lags.iter_mut().for_each(|lags| lags.fill(None));
        (*evicted, *due) = (0, None);
        acknowledged_keys.clear();
        application
            .iter_mut()
            .for_each(|application| application.renew(believes));
        *own_reads = None;
    }

    pub(super) fn has_application(&self) -> bool {
        self.application.is_some()
    }

    /// Where its current read goes.
    fn reads(&self, ctx: &ClientCtx<'_>) -> ReadPolicy {
        self.own_reads.unwrap_or(ctx.settings.reads)
    }

    /// Whether it will do nothing more, unless the script tells it to.
    pub(crate) fn is_done(&self) -> bool {
        self.busy.is_none() && self.due.is_none() && self.scripted.is_empty()
    }

    /// The run starts.
    pub fn on_start(&mut self, ctx: &mut ClientCtx<'_>) {
        self.plan_next(ctx);
        self.ask_for_lags(ctx);
    }

    /// A step may be due.
    pub(crate) fn on_wake(&mut self, ctx: &mut ClientCtx<'_>) {
        self.ask_for_lags(ctx);
        self.poll_leader_discovery(ctx);
        self.poll_for_leader(ctx);
        self.begin_due_operations(ctx);
    }

    /// The settings have changed, perhaps also its rate of operations.
    pub(crate) fn on_settings(&mut self, ctx: &mut ClientCtx<'_>) {
        let random = matches!(
            ctx.scenario.clients[usize::from(self.id.0)].does,
            Does::Random { .. }
        );
        if random && !self.busy.as_ref().is_some_and(|busy| busy.planned) {
            self.plan_next(ctx);
        }
        self.ask_for_lags(ctx);
    }

    /// The script or a person makes it do something that is not in its list.
    pub(crate) fn on_scripted(&mut self, act: Act, ctx: &mut ClientCtx<'_>) {
        self.scripted.push_back(act);
        self.begin_due_operations(ctx);
    }

    /// An answer arrives together with [returned](crate::trace::DetailKind::Returned) values.
    pub(crate) fn on_reply_with(
        &mut self,
        from: NodeId,
        reply: Reply,
        returned: &[Held],
        ctx: &mut ClientCtx<'_>,
    ) {
        self.silent &= !from.bit();
        match reply {
            Reply::Done { op, version } => {
                let Some(busy) = self.busy.as_ref().filter(|busy| busy.op == op) else {
                    return;
                };
                debug_assert!(
                    matches!(busy.action, Action::Write { .. }),
                    "only a write is done"
                );
                if let Action::Write { key, change, .. } = busy.action {
                    // A retry with the same idempotency key is the same write, so the client counts it once.
                    let again = busy.act.idempotency_key;
                    if again.is_none_or(|again| !self.acknowledged_keys.contains(&again)) {
                        let believed = &mut self.believes[usize::from(key.0)];
                        *believed = change.applied_to(*believed);
                    }
                    self.acknowledged_keys.extend(again);
                    if !self.would_hide_others(key, version) {
                        self.observe_version(key, version, ctx);
                    }
                    returned
                        .iter()
                        .for_each(|held| self.merge_returned(key, held, ctx));
                    self.wrote_at = Some(ctx.now);
                }
                self.end(Outcome::Written { version }, ctx);
            }
            Reply::Answer {
                op,
                partition,
                items,
                upto,
            } => {
                let Some(busy) = self.busy.as_mut().filter(|busy| busy.op == op) else {
                    return;
                };
                busy.parts.retain(|(part, ..)| *part != partition);
                let done = busy.parts.is_empty();
                self.advance_token(partition, upto, ctx.settings.token);
                self.observe_read(op, &items, ctx);
                if done {
                    self.end(Outcome::Answered, ctx);
                }
            }
            Reply::NotLeader {
                op,
                partition,
                leader,
            } => {
                self.update_leader(from, partition, leader);
                if leader.node.is_none() {
                    self.suspect_leader(partition, from);
                    self.ask_all(ctx);
                }
                if self.busy.as_ref().is_some_and(|busy| busy.op == op) {
                    if let Some(outcome) = self.after_rejection(from, ctx) {
                        self.end(outcome, ctx);
                    }
                } else {
                    self.shorten_leader_discovery(ctx);
                }
            }
            Reply::TooStale { op, partition } => self.retry_at_leader(op, partition, ctx),
            Reply::PositionLost { op, .. } => {
                if self.busy.as_ref().is_some_and(|busy| busy.op == op) {
                    // The entry that the token names is lost for good. The client starts again from what exists.
                    self.tokens.fill(Position::default());
                    self.end(Outcome::PositionLost, ctx);
                }
            }
            Reply::Refused { op } => {
                if self.busy.as_ref().is_some_and(|busy| busy.op == op)
                    && let Some(outcome) = self.after_rejection(from, ctx)
                {
                    self.end(outcome, ctx);
                }
            }
            Reply::Told { leaders, lags, .. } => {
                for (i, leader) in leaders.into_iter().enumerate() {
                    self.update_leader(from, PartitionId(i as u8), leader);
                    self.retry_at(from, PartitionId(i as u8), leader, ctx);
                }
                self.shorten_leader_discovery(ctx);
                self.update_lags(from, &lags, ctx);
            }
        }
    }

    /// An operation may have timed out.
    pub(crate) fn on_timeout(&mut self, op: OpId, ctx: &mut ClientCtx<'_>) {
        let Some(busy) = self.busy.as_ref().filter(|busy| busy.op == op) else {
            return;
        };
        let outcome = busy
            .driver
            .as_ref()
            .map_or(Outcome::Unknown, |driver| driver.failure());
        let parts = busy.parts.clone();
        let silent = parts.iter().fold(0, |bits, (_, node, _)| bits | node.bit());
        self.avoid(silent, &ctx.scenario.structure);
        for (partition, node, _) in parts {
            self.suspect_leader(partition, node);
        }
        self.ask_all(ctx);
        self.end(outcome, ctx);
    }

    /// It is told that a node has crashed.
    pub(super) fn on_crash(&mut self, node: NodeId, structure: &Structure) {
        self.crashed |= node.bit();
        self.lose_connection(node, structure);
    }

    /// It is told that its link to a node is cut.
    pub(super) fn on_cut(&mut self, node: NodeId, structure: &Structure) {
        self.cut_off |= node.bit();
        self.lose_connection(node, structure);
    }

    /// Its link to a node works. That is news only if it was told of the cut.
    pub(super) fn on_heal(&mut self, node: NodeId) {
        self.silent &= !(self.cut_off & !self.crashed & node.bit());
        self.cut_off &= !node.bit();
    }

    fn lose_connection(&mut self, node: NodeId, structure: &Structure) {
        self.avoid(node.bit(), structure);
        for partition in 0..structure.partitions {
            self.suspect_leader(PartitionId(partition), node);
        }
    }

    /// A node has restarted. It knows that only if it was told of the crash.
    pub(super) fn on_restart(&mut self, node: NodeId) {
        self.silent &= !(self.crashed & !self.cut_off & node.bit());
        self.crashed &= !node.bit();
    }

    /// Routes its next operations around these replicas, which are given as bits.
    fn avoid(&mut self, silent: u16, structure: &Structure) {
        self.silent |= silent;
        if let Some(sticky) = self.sticky
            && routing::avoided(silent, structure) & sticky.bit() != 0
        {
            let avoided = routing::avoided(self.silent, structure);
            self.sticky = Some(routing::next_answering(sticky, avoided, structure));
        }
    }

    /// The client's state, for display.
    pub fn view(&self) -> ClientView {
        ClientView {
            id: self.id,
            busy: self.busy.as_ref().map(|busy| busy.op),
            seen: self.seen.clone(),
            siblings: self.siblings.clone(),
            tokens: self.tokens.clone(),
            evicted: self.reported.evicted,
            believes: self.believes.clone(),
        }
    }

    /// Takes in what a read returned. Siblings follow each other.
    fn observe_read(&mut self, op: OpId, items: &Items, ctx: &mut ClientCtx<'_>) {
        let mut last = None;
        for (key, from, held) in items.iter().copied() {
            let at = usize::from(key.0);
            if last == Some(key) {
                self.siblings.push((key, held));
                self.believes[at] = self.believes[at].merged_with(held.value);
            } else {
                self.siblings.retain(|(other, _)| *other != key);
                self.seen[at] = held;
                self.believes[at] = held.value;
            }
            last = Some(key);
            if let Some(version) = held.version {
                self.observe_version(key, version, ctx);
            }
            ctx.effects.push(ClientEffect::Note(Kind::Saw {
                op,
                key,
                from,
                held,
            }));
        }
    }

    /// Takes in a value that came with "done". Its next write to the key builds on that value, and replaces it.
    fn merge_returned(&mut self, key: KeyId, held: &Held, ctx: &ClientCtx<'_>) {
        let believed = &mut self.believes[usize::from(key.0)];
        *believed = believed.merged_with(held.value);
        if let Some(version) = held.version {
            self.observe_version(key, version, ctx);
        }
    }

    /// The client has written or seen the log up to this position. Its token never goes back.
    fn advance_token(&mut self, partition: PartitionId, upto: Position, names: Token) {
        let token = &mut self.tokens[usize::from(partition.0)];
        let is_newer = match names {
            Token::Entry => upto > *token,
            Token::Position => upto.index > token.index,
        };
        if is_newer {
            *token = upto;
        }
    }

    /// The client now knows a version that it was told of or saw.
    fn observe_version(&mut self, key: KeyId, version: Version, ctx: &ClientCtx<'_>) {
        match version {
            Version::Log(position) => {
                let partition = ctx.scenario.partition_of(key);
                self.advance_token(partition, position, ctx.settings.token);
            }
            Version::Dotted { dot, seen } => {
                let context = &mut self.contexts[usize::from(key.0)];
                context.join(&seen);
                context.cover(dot);
            }
            Version::Stamp { .. } | Version::Revision { .. } => {}
        }
    }

    /// Version vectors: whether recording its own write would claim that the client has seen what others wrote at
    /// that node before. A vector can't leave those writes out. So they must come with "done", or with a read.
    fn would_hide_others(&self, key: KeyId, version: Version) -> bool {
        let Version::Dotted { dot, .. } = version else {
            return false;
        };
        !self.contexts[usize::from(key.0)].covers_before(dot)
    }

    /// A replica lacks the entry that the session token names, so the client asks the leader.
    fn retry_at_leader(&mut self, op: OpId, partition: PartitionId, ctx: &mut ClientCtx<'_>) {
        let leader = self.leaders[usize::from(partition.0)]
            .node
            .unwrap_or(NodeId(0));
        let Some(busy) = self.busy.as_mut().filter(|busy| busy.op == op) else {
            return;
        };
        let Some(part) = busy.parts.iter_mut().find(|(part, ..)| *part == partition) else {
            return;
        };
        part.1 = leader;
        busy.attempt = busy.attempt.saturating_add(1);
        let (act, attempt) = (busy.act, busy.attempt);
        self.send_part(op, act, partition, leader, true, attempt, ctx);
    }

    fn update_lags(&mut self, from: NodeId, lags: &[Lag], ctx: &mut ClientCtx<'_>) {
        for (of_partition, lag) in self.reported.lags.iter_mut().zip(lags) {
            if let Some(known) = of_partition.get_mut(usize::from(from.0)) {
                *known = Some(*lag);
            }
        }
        let ReadPolicy::LagBudget {
            evict_us,
            return_us,
            ..
        } = self.own_budget.unwrap_or(ctx.settings.reads)
        else {
            return;
        };
        let (client, node) = (self.id, from);
        let lag_us = lags.iter().map(|lag| lag.us).max().unwrap_or(0);
        let is_out = self.reported.evicted & from.bit() != 0;
        if !is_out && lag_us > evict_us {
            self.reported.evicted |= from.bit();
            ctx.effects.push(ClientEffect::Note(Kind::Evicted {
                client,
                node,
                lag_us,
            }));
        } else if is_out && lag_us <= return_us {
            self.reported.evicted &= !from.bit();
            ctx.effects
                .push(ClientEffect::Note(Kind::LetBack { client, node }));
        }
    }

    /// Lag budget: asks every replica for its lag at intervals.
    fn ask_for_lags(&mut self, ctx: &mut ClientCtx<'_>) {
        let ReadPolicy::LagBudget { report_us, .. } = self.own_budget.unwrap_or(ctx.settings.reads)
        else {
            self.reported.due = None;
            return;
        };
        if ctx.scenario.structure.kind == ProtocolKind::SingleLeader
            && self.reported.due.is_none_or(|due| due <= ctx.now)
        {
            let due = ctx.now.after_us(report_us);
            self.reported.due = Some(due);
            ctx.effects.push(ClientEffect::WakeAt(due));
            self.ask_all(ctx);
        }
    }

    /// Begins what is due, if it is free.
    fn begin_due_operations(&mut self, ctx: &mut ClientCtx<'_>) {
        while self.busy.is_none() {
            if let Some(act) = self.scripted.pop_front() {
                let number = OpId::SCRIPTED + self.scripted_begun;
                self.scripted_begun += 1;
                self.begin(act, number, false, ctx);
            } else if self.due.is_some_and(|due| due <= ctx.now) {
                self.due = None;
                self.begin_planned(ctx);
            } else {
                return;
            }
        }
    }

    fn begin_planned(&mut self, ctx: &mut ClientCtx<'_>) {
        let number = self.step;
        self.step += 1;
        match &ctx.scenario.clients[usize::from(self.id.0)].does {
            Does::Steps(steps) => {
                let step = &steps[number as usize];
                let as_seen = |(key, value): &(KeyId, Value)| self.last_seen(*key) == *value;
                let When { saw, unanswered } = &step.when;
                if saw.iter().all(as_seen)
                    && (self.unanswered || !unanswered)
                    && let Some(act) = match self.application {
                        Some(_) => application::prepare(self, number, step.act, ctx),
                        None => Some(step.act),
                    }
                {
                    self.begin(act, number, true, ctx);
                } else {
                    self.plan_next(ctx);
                }
            }
            Does::Random { keys, changes } => {
                self.last_began = ctx.now;
                let op = OpId {
                    client: self.id,
                    number,
                };
                let rates = ctx.settings.rates[usize::from(self.id.0)];
                let total = rates.writes_per_s + rates.reads_per_s;
                let writes = ctx.chance.draw(DrawAddress::choice(
                    ClientChoice::WriteOrRead,
                    op,
                    PartitionId(0),
                ));
                let operation = if writes.uniform() * total < rates.writes_per_s {
                    let key = keys[writes.pick(keys.len())];
                    ClientOperation::Write(key, self.random_change(op, *changes, ctx))
                } else {
                    ClientOperation::Read(keys.iter().copied().collect())
                };
                let act = Act {
                    deed: operation,
                    quorum: None,
                    path: 0,
                    idempotency_key: None,
                };
                self.begin(act, number, true, ctx);
            }
        }
    }

    fn random_change(&self, op: OpId, changes: RandomChanges, ctx: &mut ClientCtx<'_>) -> Change {
        match changes {
            // The number of the write: it is unique, and the page shows it.
            RandomChanges::Write => Change::Set(Value::Number(i64::from(*ctx.writes) + 1)),
            RandomChanges::Add => Change::Add(1),
            RandomChanges::Items => {
                let draw =
                    ctx.chance
                        .draw(DrawAddress::choice(ClientChoice::Item, op, PartitionId(0)));
                let item = ItemId(draw.pick(ctx.scenario.names.items.len().max(1)) as u8);
                // Inserts are twice as frequent as removals.
                if draw.oddity % 3 < 2 {
                    Change::Insert(item)
                } else {
                    Change::Remove(item)
                }
            }
        }
    }

    /// What it last saw of a key, as one value.
    fn last_seen(&self, key: KeyId) -> Value {
        let siblings = self.siblings.iter().filter(|(other, _)| *other == key);
        siblings.fold(self.seen[usize::from(key.0)].value, |value, (_, held)| {
            value.merged_with(held.value)
        })
    }

    /// Schedules the next step.
    fn plan_next(&mut self, ctx: &mut ClientCtx<'_>) {
        self.due = match &ctx.scenario.clients[usize::from(self.id.0)].does {
            _ if (self.application.as_ref())
                .is_some_and(|application| application.holds(self.step)) =>
            {
                None
            }
            Does::Steps(steps) => steps
                .get(self.step as usize)
                .map(|step| ctx.now.after_us(step.wait_us)),
            Does::Random { .. } => {
                let rates = ctx.settings.rates[usize::from(self.id.0)];
                let per_s = rates.writes_per_s + rates.reads_per_s;
                let op = OpId {
                    client: self.id,
                    number: self.step,
                };
                let pace =
                    ctx.chance
                        .draw(DrawAddress::choice(ClientChoice::Pace, op, PartitionId(0)));
                // This is a Poisson process, except that an operation waits for the one before.
                let gap_us = -libm::log1p(-pace.uniform()) / per_s * 1e6;
                (per_s > 0.0).then(|| self.last_began.after_us(gap_us as u64).max(ctx.now))
            }
        };
        if let Some(due) = self.due {
            ctx.effects.push(ClientEffect::WakeAt(due));
        }
    }

    fn begin(&mut self, act: Act, number: u32, planned: bool, ctx: &mut ClientCtx<'_>) {
        debug_assert!(self.busy.is_none(), "a client has one operation at a time");
        let (structure, op) = (
            &ctx.scenario.structure,
            OpId {
                client: self.id,
                number,
            },
        );
        if self.has_application() {
            application::begin(self, op, ctx);
        }
        *ctx.operations += 1;
        let action = match act.deed {
            ClientOperation::Write(key, change) => {
                *ctx.writes += 1;
                self.wrote_at = Some(ctx.now);
                let change = match (structure.kind, change) {
                    (_, Change::Set(_)) => change,
                    // Leaderless replicas can't add. The application reads, adds, and sets.
                    (ProtocolKind::Leaderless, _) => {
                        Change::Set(change.applied_to(self.believes[usize::from(key.0)]))
                    }
                    _ => change,
                };
                Action::Write {
                    write: WriteId(*ctx.writes),
                    key,
                    change,
                }
            }
            ClientOperation::Read(keys) => Action::Read { keys },
        };
        ctx.effects
            .push(ClientEffect::Note(Kind::Invoked { op, action }));
        self.busy = Some(PendingOperation {
            op,
            action,
            act,
            attempt: 0,
            parts: Vec::new(),
            held_until: None,
            planned,
            driver: self.start_driver(op, ctx),
        });
        if self.knows_its_leaders(ctx) {
            self.send_out(ctx);
        } else {
            self.begin_leader_discovery(ctx);
        }
        ctx.effects
            .push(ClientEffect::Timeout(op, ctx.settings.client_timeout_us));
        if self.silent != 0 && ctx.now.since_us(self.asked_at) >= ctx.settings.client_timeout_us {
            // The silent replicas may be back.
            self.ask(self.silent, ctx);
        }
    }

    /// Where the parts of its operation go.
    fn targets(&mut self, ctx: &mut ClientCtx<'_>) -> Vec<Part> {
        let Some(PendingOperation {
            op, action, act, ..
        }) = self.busy
        else {
            return Vec::new();
        };
        let structure = &ctx.scenario.structure;
        let keys = match action {
            Action::Write { key, .. } => KeySet::from_iter([key]),
            Action::Read { keys } => keys,
        };
        let mut targets = std::mem::take(&mut self.spare);
        for partition in (0..structure.partitions).map(PartitionId) {
            let first = keys
                .iter()
                .find(|key| structure.partition_of(*key) == partition);
            let Some(key) = first else { continue };
            if let Some(leader) = self.sticky_leader(key, ctx) {
                targets.push((partition, leader, false));
                continue;
            }
            // Behind a proxy there is no replica to choose, which saves a draw.
            let sticky = (structure.proxy()).unwrap_or_else(|| self.sticky(structure, ctx.chance));
            let knows = Knows {
                client: self.id,
                leader: self.leaders[usize::from(partition.0)]
                    .node
                    .unwrap_or(NodeId(0)),
                sticky,
                silent: self.silent,
                since_write_us: self.wrote_at.map(|at| ctx.now.since_us(at)),
                lags: &self.reported.lags[usize::from(partition.0)],
                evicted: self.reported.evicted,
            };
            let (node, by_leader) = routing::target_under(
                op,
                (act, self.reads(ctx)),
                (partition, key),
                knows,
                structure,
                ctx.settings,
                ctx.chance,
            );
            targets.push((partition, node, by_leader));
        }
        targets
    }

    /// Sends its operation. If only a leader may answer, it goes to the leader that the client
    /// knows.
    fn send_out(&mut self, ctx: &mut ClientCtx<'_>) {
        let targets = self.targets(ctx);
        let Some(busy) = &mut self.busy else { return };
        debug_assert!(busy.parts.is_empty(), "an operation is sent out once");
        busy.held_until = None;
        let (op, act) = (busy.op, busy.act);
        for &(partition, node, by_leader) in &targets {
            if by_leader {
                self.without_leader &= !partition_bit(partition);
            }
            self.send_part(op, act, partition, node, by_leader, 0, ctx);
        }
        if let Some(busy) = &mut self.busy {
            busy.parts = targets;
        }
    }

    fn end(&mut self, outcome: Outcome, ctx: &mut ClientCtx<'_>) {
        let Some(busy) = self.busy.take() else { return };
        ctx.effects.push(ClientEffect::Note(Kind::Ended {
            op: busy.op,
            outcome,
        }));
        if self.has_application() {
            application::end(self, &busy, outcome, ctx.now);
        }
        self.spare = busy.parts;
        self.spare.clear();
        if busy.planned {
            self.unanswered = outcome == Outcome::Unknown;
            self.plan_next(ctx);
        }
        self.begin_due_operations(ctx);
    }

    /// Sends the part of an operation that concerns one partition.
    #[allow(clippy::too_many_arguments)]
    fn send_part(
        &mut self,
        op: OpId,
        act: Act,
        partition: PartitionId,
        node: NodeId,
        by_leader: bool,
        attempt: u8,
        ctx: &mut ClientCtx<'_>,
    ) {
        let Some(busy) = &self.busy else { return };
        let structure = &ctx.scenario.structure;
        let mut terms = Terms {
            quorum: act.quorum,
            attempt,
            ..Terms::default()
        };
        let action = match busy.action {
            Action::Read { keys } => {
                if let ReadPolicy::SessionToken { .. } = self.reads(ctx)
                    && structure.kind == ProtocolKind::SingleLeader
                {
                    terms.token = Some(self.tokens[usize::from(partition.0)]);
                }
                let here = keys
                    .iter()
                    .filter(|key| structure.partition_of(*key) == partition);
                Action::Read {
                    keys: here.collect(),
                }
            }
            Action::Write { write, key, change } => {
                let context = self.contexts[usize::from(key.0)];
                terms.seen = (context != Vector::default()).then(|| Box::new(context));
                terms.idempotency_key = act.idempotency_key;
                Action::Write { write, key, change }
            }
        };
        ctx.effects.push(ClientEffect::Send(
            node,
            Request::Do {
                op,
                action,
                partition,
                by_leader,
                terms,
            },
        ));
    }

    /// The replica that it always uses, drawn once.
    fn sticky(&mut self, structure: &Structure, rng: &mut Rng) -> NodeId {
        let session = OpId {
            client: self.id,
            number: 0,
        };
        *self.sticky.get_or_insert_with(|| {
            let draw = rng.draw(DrawAddress::choice(
                ClientChoice::Target,
                session,
                WHOLE_SESSION,
            ));
            NodeId(draw.pick(usize::from(structure.nodes)) as u8)
        })
    }

    /// Many leaders, sticky: the leader at which it reads and writes a key. `None` for a client that only reads,
    /// because any replica will do for that.
    fn sticky_leader(&mut self, key: KeyId, ctx: &ClientCtx<'_>) -> Option<NodeId> {
        let (structure, settings) = (&ctx.scenario.structure, ctx.settings);
        let applies = structure.kind == ProtocolKind::MultiLeader
            && self.reads(ctx) == ReadPolicy::Sticky
            && (self.wrote_at.is_some() || self.plans_to_write(ctx));
        if !applies {
            return None;
        }
        let own = structure.region_of(Place::Client(self.id));
        let region = self.sticky_region.unwrap_or(own);
        let silent = routing::avoided(self.silent, structure);
        let leader = routing::regional_leader(key, region, silent, structure, settings);
        if matches!(settings.writes, WritePolicy::Local) {
            self.sticky_region = Some(structure.region_of(Place::Node(leader)));
        }
        Some(leader)
    }

    fn plans_to_write(&self, ctx: &ClientCtx<'_>) -> bool {
        let id = usize::from(self.id.0);
        match &ctx.scenario.clients[id].does {
            Does::Steps(steps) => steps
                .iter()
                .any(|step| matches!(step.act.deed, ClientOperation::Write(..))),
            Does::Random { .. } => ctx.settings.rates[id].writes_per_s > 0.0,
        }
    }

    fn ask_all(&mut self, ctx: &mut ClientCtx<'_>) {
        self.ask(u16::MAX, ctx);
    }

    fn ask(&mut self, whom: u16, ctx: &mut ClientCtx<'_>) {
        let structure = &ctx.scenario.structure;
        if structure.proxy().is_some() {
            // The client can only reach the proxy.
            return;
        }
        let request = Request::Ask {
            client: self.id,
            number: self.asked,
        };
        self.asked += 1;
        self.asked_at = ctx.now;
        for node in structure
            .replicas()
            .filter(|node| whom & !(self.crashed | self.cut_off) & node.bit() != 0)
        {
            ctx.effects.push(ClientEffect::Send(node, request.clone()));
        }
    }
}

/// Who leads, when there is one leader.
impl Client {
    fn update_leader(&mut self, from: NodeId, partition: PartitionId, leader: KnownLeader) {
        if let Some(known) = self.leaders.get_mut(usize::from(partition.0))
            && leader.node.is_some()
            && leader.epoch >= known.epoch
        {
            // Other replicas may still name the old leader, because they have not noticed yet.
            if leader.node != known.node || leader.node == Some(from) {
                self.without_leader &= !partition_bit(partition);
            }
            *known = leader;
        }
    }

    /// A replica has not answered, or says that it does not lead.
    fn suspect_leader(&mut self, partition: PartitionId, node: NodeId) {
        let known = self.leaders.get(usize::from(partition.0));
        if known.is_some_and(|known| known.node == Some(node)) {
            self.without_leader |= partition_bit(partition);
        }
    }

    fn knows_its_leaders(&mut self, ctx: &mut ClientCtx<'_>) -> bool {
        let without = self.without_leader;
        // This is the usual case.
        without == 0
            || self.targets(ctx).iter().all(|(partition, _, by_leader)| {
                !by_leader || without & partition_bit(*partition) == 0
            })
    }

    /// Asks who leads before it sends its operation.
    fn begin_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let patience_us = ctx.settings.client_timeout_us / 2;
        let until = ctx.now.after_us(patience_us);
        if let Some(busy) = &mut self.busy {
            busy.held_until = Some(until);
        }
        if self.asked_at != ctx.now {
            self.ask_all(ctx);
        }
        let again = ctx.now.after_us(patience_us / 2);
        ctx.effects.push(ClientEffect::WakeAt(again));
        ctx.effects.push(ClientEffect::WakeAt(until));
    }

    /// The client has waited for a while. It asks again, or sends its operation to the leader that it knew.
    fn poll_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let Some(until) = self.busy.as_ref().and_then(|busy| busy.held_until) else {
            return;
        };
        if until <= ctx.now {
            self.send_out(ctx);
        } else if ctx.now.since_us(self.asked_at) >= ctx.settings.client_timeout_us / 4 {
            self.ask_all(ctx);
        }
    }

    /// A replica has answered. If the client now knows who leads, the others get as much time again to
    /// name a newer leader.
    fn shorten_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let Some(until) = self.busy.as_ref().and_then(|busy| busy.held_until) else {
            return;
        };
        let soon = ctx.now.after_us(ctx.now.since_us(self.asked_at));
        if soon < until
            && self.knows_its_leaders(ctx)
            && let Some(busy) = &mut self.busy
        {
            busy.held_until = Some(soon);
            ctx.effects.push(ClientEffect::WakeAt(soon));
        }
    }
}

fn partition_bit(partition: PartitionId) -> u16 {
    1 << partition.0
}

#[cfg(test)]
mod tests;
