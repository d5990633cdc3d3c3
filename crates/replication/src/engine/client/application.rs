//! Optional application logic around a client. Most clients have none, and the engine calls this only for those that have.
//!
//! - Handovers: a step of one client (the receiver) waits for a step of another (the sender), as with a job or a redirect. It may
//!   get the sender's session tokens: for each partition, the latest log position that the sender has seen.
//! - A connection pool, whose connections stay with the old leader after a failover.
//! - Writes whose value a formula computes from what the client has read.
//! - Initial values, read policies for single operations, [pinned routes](pinned), and the protocol's client [`Library`].

use super::library::Library;
use super::{Client, ClientCtx, ClientEffect, PendingOperation, partition_bit, pinned};
use crate::primitives::ids::{
    Change, ClientId, KeyId, KeySet, NodeId, OpId, PartitionId, Position, Value,
};
use crate::primitives::time::SimTime;
use crate::protocol::Request;
use crate::scenario::{
    Act, ClientOperation, Handover, LeaderReads, Pool, ReadPolicy, Scenario, Settings, limits,
};
use crate::trace::{Action, Outcome};

const PARTITIONS_MAX: usize = *limits::PARTITIONS.end() as usize;

/// The state of a client's application.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Application {
    steps: Vec<StepState>,
    /// The last handover that arrived: the number of the step that waited for it, and the result of the sender's step.
    received: Option<(u32, Option<StepResult>)>,
    /// The keys whose last read got an answer.
    answered_keys: KeySet,
    library: Option<Library>,
    pool: Option<Pool>,
    connections: Connections,
    /// By key: the value that the client expects before it has read or written.
    initial_values: Vec<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct StepState {
    waits_for: Option<Handover>,
    /// `None` unless the step has succeeded.
    result: Option<StepResult>,
}

/// What a successful step hands over.
#[derive(Clone, Copy, Debug, PartialEq)]
struct StepResult {
    ended_at: SimTime,
    tokens: [Position; PARTITIONS_MAX],
}

/// By partition: the node to which the pool is connected, and since when.
type Connections = [Option<(NodeId, SimTime)>; PARTITIONS_MAX];

/// A pool is connected to the first leader from the start.
const INITIAL_CONNECTIONS: Connections = [Some((NodeId(0), SimTime::ZERO)); PARTITIONS_MAX];

impl Application {
    /// Resets the application, and the values that its client expects, to the start of a run.
    pub(super) fn reset(&mut self, expected_values: &mut [Value]) {
        for (expected, initial) in expected_values.iter_mut().zip(&self.initial_values) {
            *expected = *initial;
        }
        self.steps.iter_mut().for_each(|step| step.result = None);
        (self.received, self.answered_keys) = (None, KeySet::default());
        self.connections = INITIAL_CONNECTIONS;
    }

    /// Whether a step waits for a handover. Such a step is scheduled when the handover arrives, and not before.
    pub(super) fn waits_for_handover(&self, step: u32) -> bool {
        let step = self.steps.get(step as usize);
        step.is_some_and(|step| step.waits_for.is_some())
    }
}

/// Gives an application to each client that needs one and has none yet.
pub(crate) fn attach_to_clients(clients: &mut [Client], scenario: &Scenario) {
    let uses_application = scenario.applications();
    let library = Library::for_scenario(scenario);
    for client in clients {
        let id = client.id;
        let has_initial_values = scenario.document.get("start").is_some();
        let needs_application = uses_application[usize::from(id.0)]
            || has_initial_values
            || scenario.pins_routes(id)
            || library.is_some();
        if !needs_application || client.has_application() {
            continue;
        }
        let keys = (0..scenario.structure.keys).map(KeyId);
        let initial_values: Vec<Value> = keys.map(|key| scenario.first_value(key)).collect();
        if has_initial_values {
            client.expected_values.clone_from(&initial_values);
        }
        let step = |number| StepState {
            waits_for: scenario.handover(OpId { client: id, number }),
            result: None,
        };
        client.application = Some(Box::new(Application {
            steps: (0..scenario.steps_of(id).len() as u32).map(step).collect(),
            received: None,
            answered_keys: KeySet::default(),
            library,
            pool: scenario.pool(id),
            connections: INITIAL_CONNECTIONS,
            initial_values,
        }));
        if let Some(library) = library {
            library.init_client(client);
        }
        let mut policies = scenario.own_read_policies(id).into_iter();
        client.lag_budget_override =
            policies.find(|policy| matches!(policy, ReadPolicy::LagBudget { .. }));
    }
}

/// Called after `clients[index]` has handled an event. Rewrites the effects that it has queued, and returns the clients that
/// get a handover, each with the microseconds until it is to be woken.
pub(crate) fn after_event(
    clients: &mut [Client],
    index: usize,
    ctx: &mut ClientCtx<'_>,
) -> Vec<(ClientId, u64)> {
    let client = &mut clients[index];
    use_pool(client, ctx);
    pinned::reroute(client, ctx);
    if let Some(library) = library_of(client) {
        library.after_event(client, ctx);
    }
    let wake_up = |receiver: ClientId| {
        let due = receive_handover(clients, usize::from(receiver.0), ctx)?;
        Some((receiver, due.since_us(ctx.now)))
    };
    ctx.scenario.client_ids().filter_map(wake_up).collect()
}

fn library_of(client: &Client) -> Option<Library> {
    client.application.as_ref()?.library
}

/// If the next step of `clients[index]` waits for a step that has ended, schedules it, and returns when it is due.
fn receive_handover(clients: &mut [Client], index: usize, ctx: &ClientCtx<'_>) -> Option<SimTime> {
    let receiver = &clients[index];
    let (step, application) = (receiver.next_step, receiver.application.as_ref()?);
    let awaited = application.steps.get(step as usize)?.waits_for?.from;
    let sender = &clients[usize::from(awaited.client.0)];
    // `next_step` advances when a step begins, so it also counts a step that is under way.
    let steps_under_way = u32::from(sender.is_in_step());
    let has_ended = awaited.number + steps_under_way < sender.next_step;
    let is_received = matches!(application.received, Some((number, _)) if number == step);
    if !has_ended || receiver.is_in_step() || is_received {
        return None;
    }
    let result = sender.application.as_ref()?.steps[awaited.number as usize].result;
    let wait_us = ctx.scenario.steps_of(receiver.id)[step as usize].wait_us;
    let due = result.map_or(ctx.now, |result| result.ended_at.after_us(wait_us));
    let receiver = &mut clients[index];
    receiver.application.as_mut()?.received = Some((step, result));
    receiver.next_step_at = Some(due.max(ctx.now));
    receiver.next_step_at
}

/// A handover as a message, for the model checker, which keeps each client's state apart.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HandoverMessage {
    /// The step that waits for the handover.
    pub to: OpId,
    result: Option<StepResult>,
}

impl HandoverMessage {
    /// What `sender` hands over once its step has ended.
    pub(crate) fn new(sender: &Client, handover: &Handover) -> HandoverMessage {
        let (step, to) = (handover.from.number as usize, handover.to);
        let application = sender.application.as_ref();
        let result = application.and_then(|application| application.steps[step].result);
        HandoverMessage { to, result }
    }

    /// Whether the sender's step has failed, so that the receiver skips its own.
    pub(crate) fn has_failed(&self) -> bool {
        self.result.is_none()
    }

    /// Makes an idle client's next step due, if that step waits for this handover. Returns whether it does.
    pub(crate) fn deliver_to(&self, client: &mut Client) -> bool {
        if let Some(application) = &mut client.application
            && client.next_step == self.to.number
        {
            application.received = Some((client.next_step, self.result));
            client.next_step_at = Some(SimTime::ZERO);
            return true;
        }
        false
    }
}

/// For the model checker, which chooses when a step begins: makes the next step due, unless it waits for a handover.
pub(crate) fn make_next_step_due(client: &mut Client) {
    client.next_step_at = client.next_step_at.map(|_| SimTime::ZERO);
}

/// Applies the formula and the handover of a step that is due. Returns `None` if the step is to be skipped, because the
/// formula's input was not read, or the sender's step has failed.
pub(super) fn prepare_step(
    client: &mut Client,
    op: OpId,
    mut act: Act,
    ctx: &mut ClientCtx<'_>,
) -> Option<Act> {
    let application = client.application.as_ref()?;
    if let (Some(formula), ClientOperation::Write(key, _)) =
        (ctx.scenario.formula(op), act.operation)
    {
        let was_read = application.answered_keys.contains(formula.source);
        let value = was_read.then(|| formula.apply(client.last_read_value(formula.source)))?;
        act.operation = ClientOperation::Write(key, Change::Set(value));
    }
    if let Some(handover) = application.steps[op.number as usize].waits_for {
        let (_, result) = application.received?;
        let tokens = result?.tokens;
        if handover.carries_token {
            let partitions = (0..ctx.scenario.structure.partitions).map(PartitionId);
            for (partition, token) in partitions.zip(tokens) {
                client.advance_token(partition, token, ctx.settings.token);
            }
        }
    }
    Some(act)
}

/// Prepares the routing of an operation: its read policy, and the leaders to which the pool is connected.
pub(super) fn on_operation_begin(client: &mut Client, op: OpId, ctx: &mut ClientCtx<'_>) {
    client.read_policy_override = ctx.scenario.own_read_policy(op);
    if op.number >= OpId::SCRIPTED && ctx.scenario.finds_leader(op) {
        client.probe_all(ctx);
    }
    if ctx.scenario.route(op).is_some() {
        // A pinned operation does not wait for leader discovery.
        client.doubted_partitions = 0;
        return;
    }
    let Some(application) = &mut client.application else {
        return;
    };
    let Some(pool) = application.pool else { return };
    let is_expired = |since| matches!(pool.lifetime_us, Some(us) if ctx.now.since_us(since) >= us);
    let connections = application.connections.iter_mut();
    for ((partition, leader), connection) in (0..).zip(&mut client.leaders).zip(connections) {
        let bit = partition_bit(PartitionId(partition));
        match *connection {
            // A new connection asks who leads, as a real one looks up the cluster's name.
            Some((_, since)) if is_expired(since) => {
                *connection = None;
                client.doubted_partitions |= bit;
            }
            Some((node, _)) => {
                leader.node = Some(node);
                client.doubted_partitions &= !bit;
            }
            None => {}
        }
    }
}

/// Passes the queued requests for a leader through the pool, which opens a connection if it has none.
fn use_pool(client: &mut Client, ctx: &mut ClientCtx<'_>) {
    let application = client.application.as_mut();
    let Some(application) = application.filter(|application| application.pool.is_some()) else {
        return;
    };
    for effect in ctx.effects.iter_mut() {
        if let ClientEffect::Send(node, request) = effect
            && let Request::Do {
                action,
                partition,
                by_leader: by_leader @ true,
                terms,
                ..
            } = request
        {
            application.connections[usize::from(partition.0)].get_or_insert((*node, ctx.now));
            // A replaced leader refuses writes, but answers reads like any follower.
            let is_plain_read = matches!(action, Action::Read { .. }) && terms.token.is_none();
            *by_leader = !is_plain_read || reads_confirm_leadership(ctx.settings);
        }
    }
}

/// Whether a leader makes sure that it still leads before it answers a read.
fn reads_confirm_leadership(settings: &Settings) -> bool {
    settings.leader_reads != LeaderReads::Local || settings.fencing.is_some()
}

/// Keeps an operation's result for formulas and handovers, and closes the connections on which it failed.
pub(super) fn on_operation_end(
    client: &mut Client,
    ended: &PendingOperation,
    outcome: Outcome,
    now: SimTime,
) {
    if let Some(library) = library_of(client) {
        library.on_operation_end(client, ended.action, outcome);
    }
    let Some(application) = &mut client.application else {
        return;
    };
    let succeeded = matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
    if let Action::Read { keys } = ended.action {
        if succeeded {
            application.answered_keys.0 |= keys.0;
        } else {
            application.answered_keys.0 &= !keys.0;
        }
    }
    if succeeded && let Some(step) = application.steps.get_mut(ended.op.number as usize) {
        let mut tokens = [Position::default(); PARTITIONS_MAX];
        tokens[..client.tokens.len()].copy_from_slice(&client.tokens);
        step.result = Some(StepResult {
            ended_at: now,
            tokens,
        });
    }
    // A connection on which nothing comes back is broken, and every pool replaces it.
    let reconnects = matches!(application.pool, Some(pool) if pool.reconnects_on_refusal);
    if outcome == Outcome::Unknown || outcome == Outcome::Refused && reconnects {
        for part in &ended.parts {
            let connection = &mut application.connections[usize::from(part.partition.0)];
            connection.take_if(|(node, _)| *node == part.replica);
        }
    }
}
