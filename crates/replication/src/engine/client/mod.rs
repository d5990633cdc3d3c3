//! Simulated clients. Each is a sequential session: it runs one operation at a time, and retries only if it has a `Driver`.
//!
//! Like a replica, a client is a state machine: it handles an event (the `on_*` methods), and queues [`ClientEffect`]s.
//! An operation ends with a reply or a timeout. After a timeout the outcome stays unknown: the write may have happened, and may still.
//!
//! This file has the state, the event handlers, and the begin and end of an operation. Each submodule adds one job.

pub(crate) mod application;
mod driver;
mod lag_reports;
mod leader_discovery;
mod library;
pub(crate) mod pinned;
mod routing;
mod session;
mod workload;

use std::collections::VecDeque;

use crate::primitives::ids::{
    Change, ClientId, Held, IdempotencyKey, KeyId, NodeId, OpId, PartitionId, Position, RegionId,
    Value, Vector, WriteId,
};
use crate::primitives::rng::Rng;
use crate::primitives::time::SimTime;
use crate::protocol::{KnownLeader, Reply, Request};
use crate::scenario::{
    Act, ClientOperation, ClientWorkload, ProtocolKind, ReadPolicy, Scenario, Settings, Structure,
};
use crate::trace::{Action, Kind, Outcome};
use crate::view::ClientView;
use application::Application;
use driver::Driver;
use lag_reports::LagReports;

/// The state of one client. Its *plan* is the workload that the scenario gives it: a list of steps, or random operations.
#[derive(Clone, Debug, PartialEq)]
pub struct Client {
    id: ClientId,
    /// The number of the plan's next step or random operation.
    next_step: u32,
    /// When that step is due. `None` while a step is under way, or if no step is left.
    next_step_at: Option<SimTime>,
    /// When the last random operation began.
    last_random_op_at: SimTime,
    last_step_unanswered: bool,
    /// Extra operations, ordered by the scenario's script of timed events. They wait here for the pending one to end.
    scripted_ops: VecDeque<Act>,
    scripted_ops_begun: u32,
    pending: Option<PendingOperation>,
    /// An empty vector whose allocation is reused for the parts of the next operation.
    spare_parts: Vec<Part>,
    /// The last known leader, by partition.
    leaders: Vec<KnownLeader>,
    /// The partitions whose known leader is in doubt, as bits.
    doubted_partitions: u16,
    /// The replica for sticky reads, once it is chosen.
    sticky_replica: Option<NodeId>,
    /// Multi-leader with sticky reads: the region whose leader the client stays with, once it is chosen.
    sticky_region: Option<RegionId>,
    /// Replicas that did not answer, as bits.
    unresponsive: u16,
    /// Replicas that the client knows to have crashed, as bits. They are not even probed.
    crashed: u16,
    /// Replicas to which the client knows its link to be cut, as bits.
    cut_off: u16,
    /// How many probes were sent. A probe asks replicas who leads, and for their lag.
    probe_count: u32,
    last_probe_at: SimTime,
    /// When a write was last begun or acknowledged.
    last_write_at: Option<SimTime>,
    /// What the last read of each key returned. If it returned several siblings, this is the first.
    last_read: Vec<Held>,
    /// The other siblings (concurrent values of one key) that those reads returned.
    siblings: Vec<(KeyId, Held)>,
    /// By key: the value last read, with the client's acknowledged writes applied.
    expected_values: Vec<Value>,
    /// By key: a version vector of what the client has read and written.
    contexts: Vec<Vector>,
    /// With causal delivery: the values that the next write depends on.
    pub(super) dependencies: Vec<(KeyId, Held)>,
    /// The session token, by partition: the latest log position that the client has written or read.
    tokens: Vec<Position>,
    lag_reports: LagReports,
    /// The idempotency keys of acknowledged writes.
    acknowledged_keys: Vec<IdempotencyKey>,
    application: Option<Box<Application>>,
    /// The read policy of the current operation, if it overrides the settings.
    read_policy_override: Option<ReadPolicy>,
    /// The `ReadPolicy::LagBudget` that some of the client's reads use instead of the policy of the settings, if any do.
    lag_budget_override: Option<ReadPolicy>,
}

/// An operation that has begun and not ended.
#[derive(Clone, Debug, PartialEq)]
struct PendingOperation {
    op: OpId,
    /// The read or write, as it is sent and recorded.
    action: Action,
    /// The operation as the scenario states it, with options such as its quorum.
    act: Act,
    /// How often a part was sent again.
    attempt: u8,
    /// The parts that were sent and are not answered yet.
    parts: Vec<Part>,
    /// Until when leader discovery holds the operation back. `None` once it is sent.
    held_until: Option<SimTime>,
    /// Whether the operation comes from the plan, so that the next step waits for it.
    is_planned: bool,
    driver: Option<Box<Driver>>,
}

/// The part of an operation that concerns one partition, and where it is sent.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Part {
    partition: PartitionId,
    replica: NodeId,
    /// Whether only a leader may answer.
    leader_only: bool,
}

/// The context in which a client handles an event.
pub struct ClientCtx<'a> {
    /// True time. Clients' own clocks are not simulated.
    pub now: SimTime,
    /// The scenario that is run.
    pub scenario: &'a Scenario,
    /// The current settings.
    pub settings: &'a Settings,
    /// The source of random draws.
    pub rng: &'a mut Rng,
    /// How many writes all clients have begun.
    pub writes: &'a mut u32,
    /// How many operations all clients have begun.
    pub operations: &'a mut u32,
    /// The effects that the client has queued, in order.
    pub effects: &'a mut Vec<ClientEffect>,
}

/// What a client asks the engine to do.
#[derive(Debug)]
pub enum ClientEffect {
    /// Send a request to a replica.
    Send(NodeId, Request),
    /// Wake the client at this time.
    WakeAt(SimTime),
    /// Time the operation out after this many microseconds.
    Timeout(OpId, u64),
    /// Add a record to the trace.
    Note(Kind),
}

/// The leader that a client assumes until it hears of one.
const INITIAL_LEADER: KnownLeader = KnownLeader {
    epoch: 0,
    node: Some(NodeId(0)),
};

impl Client {
    /// A client that has done nothing yet.
    pub fn new(id: ClientId, structure: &Structure) -> Self {
        let keys = usize::from(structure.keys);
        let partitions = usize::from(structure.partitions);
        Client {
            id,
            next_step: 0,
            next_step_at: None,
            last_random_op_at: SimTime::ZERO,
            last_step_unanswered: false,
            scripted_ops: VecDeque::new(),
            scripted_ops_begun: 0,
            pending: None,
            spare_parts: Vec::new(),
            leaders: vec![INITIAL_LEADER; partitions],
            doubted_partitions: 0,
            sticky_replica: None,
            sticky_region: None,
            unresponsive: 0,
            crashed: 0,
            cut_off: 0,
            probe_count: 0,
            last_probe_at: SimTime::ZERO,
            last_write_at: None,
            last_read: vec![Held::default(); keys],
            siblings: Vec::new(),
            expected_values: vec![Value::Absent; keys],
            contexts: vec![Vector::default(); keys],
            dependencies: Vec::new(),
            tokens: vec![Position::default(); partitions],
            lag_reports: LagReports::new(structure),
            acknowledged_keys: Vec::new(),
            application: None,
            read_policy_override: None,
            lag_budget_override: None,
        }
    }

    /// Resets the client to the start of a run, and keeps its allocated memory.
    pub(super) fn reset(&mut self) {
        // All fields are named, so that none is forgotten.
        let Client {
            id: _,
            next_step,
            next_step_at,
            last_random_op_at,
            last_step_unanswered,
            scripted_ops,
            scripted_ops_begun,
            pending,
            spare_parts: _,
            leaders,
            doubted_partitions,
            sticky_replica,
            sticky_region,
            unresponsive,
            crashed,
            cut_off,
            probe_count,
            last_probe_at,
            last_write_at,
            last_read,
            siblings,
            expected_values,
            contexts,
            dependencies,
            tokens,
            lag_reports,
            acknowledged_keys,
            application,
            read_policy_override,
            lag_budget_override: _,
        } = self;
        (*next_step, *next_step_at, *last_step_unanswered) = (0, None, false);
        (*last_random_op_at, *last_probe_at) = (SimTime::ZERO, SimTime::ZERO);
        (*scripted_ops_begun, *probe_count, *pending) = (0, 0, None);
        (*doubted_partitions, *unresponsive, *crashed, *cut_off) = (0, 0, 0, 0);
        (*sticky_replica, *sticky_region) = (None, None);
        (*last_write_at, *read_policy_override) = (None, None);
        scripted_ops.clear();
        leaders.fill(INITIAL_LEADER);
        last_read.fill(Held::default());
        siblings.clear();
        expected_values.fill(Value::Absent);
        contexts.fill(Vector::default());
        dependencies.clear();
        tokens.fill(Position::default());
        lag_reports.reset();
        acknowledged_keys.clear();
        if let Some(application) = application {
            application.reset(expected_values);
        }
    }

    pub(super) fn has_application(&self) -> bool {
        self.application.is_some()
    }

    /// Whether the client will do nothing more, unless the script tells it to.
    pub(crate) fn is_done(&self) -> bool {
        self.pending.is_none() && self.next_step_at.is_none() && self.scripted_ops.is_empty()
    }

    /// The client's state, for display.
    pub fn view(&self) -> ClientView {
        ClientView {
            id: self.id,
            pending_op: self.pending.as_ref().map(|pending| pending.op),
            seen: self.last_read.clone(),
            siblings: self.siblings.clone(),
            tokens: self.tokens.clone(),
            evicted: self.lag_reports.evicted,
            expected_values: self.expected_values.clone(),
        }
    }

    /// Handles the start of the run.
    pub fn on_start(&mut self, ctx: &mut ClientCtx<'_>) {
        self.schedule_next_step(ctx);
        self.poll_lags(ctx);
    }

    /// Does whatever is due.
    pub(crate) fn on_wake(&mut self, ctx: &mut ClientCtx<'_>) {
        self.poll_lags(ctx);
        self.poll_leader_discovery(ctx);
        self.poll_driver(ctx);
        self.begin_due_operations(ctx);
    }

    /// Handles new settings, which may change the rate of random operations.
    pub(crate) fn on_settings(&mut self, ctx: &mut ClientCtx<'_>) {
        let plan = &ctx.scenario.clients[usize::from(self.id.0)].workload;
        if matches!(plan, ClientWorkload::Random { .. }) && !self.is_in_step() {
            self.schedule_next_step(ctx);
        }
        self.poll_lags(ctx);
    }

    /// Queues an operation that the script or a person orders, outside the plan.
    pub(crate) fn on_scripted(&mut self, act: Act, ctx: &mut ClientCtx<'_>) {
        self.scripted_ops.push_back(act);
        self.begin_due_operations(ctx);
    }

    /// Handles a reply, and the values that are [returned](crate::trace::DetailKind::Returned) with it.
    pub(crate) fn on_reply_with(
        &mut self,
        from: NodeId,
        reply: Reply,
        returned: &[Held],
        ctx: &mut ClientCtx<'_>,
    ) {
        self.unresponsive &= !from.bit();
        match reply {
            Reply::Done { op, version } => {
                if self.is_pending(op) {
                    self.observe_ack(version, returned, ctx);
                    self.end_operation(Outcome::Written { version }, ctx);
                }
            }
            Reply::Answer {
                op,
                partition,
                items,
                upto,
            } => {
                let Some(pending) = self.pending.as_mut().filter(|pending| pending.op == op) else {
                    return;
                };
                pending.parts.retain(|part| part.partition != partition);
                let is_complete = pending.parts.is_empty();
                self.advance_token(partition, upto, ctx.settings.token);
                self.observe_read(op, &items, ctx);
                if is_complete {
                    self.end_operation(Outcome::Answered, ctx);
                }
            }
            Reply::NotLeader {
                op,
                partition,
                leader,
            } => {
                self.update_leader(from, partition, leader);
                if leader.node.is_none() {
                    self.doubt_leader(partition, from);
                    self.probe_all(ctx);
                }
                if self.is_pending(op) {
                    self.on_rejection(from, ctx);
                } else {
                    self.shorten_leader_discovery(ctx);
                }
            }
            Reply::TooStale { op, partition } => self.retry_at_leader(op, partition, ctx),
            Reply::PositionLost { op, .. } => {
                if self.is_pending(op) {
                    // The entry that the token names is lost for good. The client starts again from what exists.
                    self.tokens.fill(Position::default());
                    self.end_operation(Outcome::PositionLost, ctx);
                }
            }
            Reply::Refused { op } => {
                if self.is_pending(op) {
                    self.on_rejection(from, ctx);
                }
            }
            Reply::Told { leaders, lags, .. } => {
                for (i, leader) in leaders.into_iter().enumerate() {
                    self.update_leader(from, PartitionId(i as u8), leader);
                    self.retry_after_failover(from, PartitionId(i as u8), leader, ctx);
                }
                self.shorten_leader_discovery(ctx);
                self.update_lags(from, &lags, ctx);
            }
        }
    }

    /// Gives up on the operation, if it is still pending.
    pub(crate) fn on_timeout(&mut self, op: OpId, ctx: &mut ClientCtx<'_>) {
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.op == op) else {
            return;
        };
        let driver = pending.driver.as_deref();
        let outcome = driver.map_or(Outcome::Unknown, Driver::failure_outcome);
        let parts = pending.parts.clone();
        let unresponsive = parts.iter().fold(0, |bits, part| bits | part.replica.bit());
        self.mark_unresponsive(unresponsive, &ctx.scenario.structure);
        for part in parts {
            self.doubt_leader(part.partition, part.replica);
        }
        self.probe_all(ctx);
        self.end_operation(outcome, ctx);
    }

    fn is_pending(&self, op: OpId) -> bool {
        matches!(&self.pending, Some(pending) if pending.op == op)
    }

    /// Whether an operation of the plan is under way.
    fn is_in_step(&self) -> bool {
        matches!(&self.pending, Some(pending) if pending.is_planned)
    }

    fn op_id(&self, number: u32) -> OpId {
        let client = self.id;
        OpId { client, number }
    }

    fn begin_operation(&mut self, op: OpId, act: Act, is_planned: bool, ctx: &mut ClientCtx<'_>) {
        debug_assert!(
            self.pending.is_none(),
            "a client has one operation at a time"
        );
        if self.has_application() {
            application::on_operation_begin(self, op, ctx);
        }
        *ctx.operations += 1;
        let action = match act.operation {
            ClientOperation::Write(key, mut change) => {
                *ctx.writes += 1;
                self.last_write_at = Some(ctx.now);
                if ctx.scenario.structure.kind == ProtocolKind::Leaderless {
                    // Leaderless replicas can't add. The application reads, adds, and sets.
                    let expected = self.expected_values[usize::from(key.0)];
                    change = Change::Set(change.applied_to(expected));
                }
                let write = WriteId(*ctx.writes);
                Action::Write { write, key, change }
            }
            ClientOperation::Read(keys) => Action::Read { keys },
        };
        ctx.effects
            .push(ClientEffect::Note(Kind::Invoked { op, action }));
        self.pending = Some(PendingOperation {
            op,
            action,
            act,
            attempt: 0,
            parts: Vec::new(),
            held_until: None,
            is_planned,
            driver: self.start_driver(op, ctx),
        });
        if self.knows_needed_leaders(ctx) {
            self.send_pending(ctx);
        } else {
            self.begin_leader_discovery(ctx);
        }
        let timeout_us = ctx.settings.client_timeout_us;
        ctx.effects.push(ClientEffect::Timeout(op, timeout_us));
        if self.unresponsive != 0 && ctx.now.since_us(self.last_probe_at) >= timeout_us {
            // The unresponsive replicas may be back.
            self.probe(self.unresponsive, ctx);
        }
    }

    fn end_operation(&mut self, outcome: Outcome, ctx: &mut ClientCtx<'_>) {
        let Some(ended) = self.pending.take() else {
            return;
        };
        let op = ended.op;
        ctx.effects
            .push(ClientEffect::Note(Kind::Ended { op, outcome }));
        if self.has_application() {
            application::on_operation_end(self, &ended, outcome, ctx.now);
        }
        self.spare_parts = ended.parts;
        self.spare_parts.clear();
        if ended.is_planned {
            self.last_step_unanswered = outcome == Outcome::Unknown;
            self.schedule_next_step(ctx);
        }
        self.begin_due_operations(ctx);
    }
}

fn partition_bit(partition: PartitionId) -> u16 {
    1 << partition.0
}

#[cfg(test)]
mod tests;
