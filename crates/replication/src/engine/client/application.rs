//! What an application adds to a client: hand-overs, its own routing, a pool, writes of what it saw, and
//! the first values that it knows.
//!
//! Most clients have none of this, and the engine calls it only for those that have.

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

const PARTITIONS: usize = *limits::PARTITIONS.end() as usize;

type Woken = Vec<(ClientId, u64)>;

/// The state of a client's application.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Application {
    /// The hand-over that each step waits for, and how the step has ended.
    steps: Vec<StepState>,
    /// The step whose hand-over has been looked at, and what it brought.
    received: Option<(u32, Option<Sent>)>,
    /// The keys whose last read got an answer.
    answered: KeySet,
    library: Option<Library>,
    pool: Option<Pool>,
    /// By partition: where the pool is connected, and since when.
    connections: [Option<(NodeId, SimTime)>; PARTITIONS],
    /// By key, what it believes before it has read or written.
    first_values: Vec<Value>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct StepState {
    after: Option<Handover>,
    /// `None` until the step has its "done" or its answer.
    sent: Option<Sent>,
}

/// What a step hands over.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Sent {
    at: SimTime,
    tokens: [Position; PARTITIONS],
}

/// A pool is connected to the first leader from the start.
const CONNECTED: [Option<(NodeId, SimTime)>; PARTITIONS] =
    [Some((NodeId(0), SimTime::ZERO)); PARTITIONS];

impl Application {
    /// Resets it, and what its client believes, to the start of a run.
    pub(super) fn renew(&mut self, believes: &mut [Value]) {
        believes
            .iter_mut()
            .zip(&self.first_values)
            .for_each(|(to, first)| *to = *first);
        self.steps.iter_mut().for_each(|step| step.sent = None);
        (self.received, self.answered) = (None, KeySet::default());
        self.connections = CONNECTED;
    }

    /// Whether a step waits for a hand-over. Then only [`settle`] makes it due.
    pub(super) fn holds(&self, step: u32) -> bool {
        let step = self.steps.get(step as usize);
        step.is_some_and(|step| step.after.is_some())
    }
}

/// Gives an application to each client that needs one and has none yet.
pub(crate) fn equip(clients: &mut [Client], scenario: &Scenario) {
    let applications = scenario.applications();
    let library = Library::of(scenario);
    for client in clients {
        let has_start = scenario.document.get("start").is_some();
        let needs_one =
            applications[usize::from(client.id.0)] || has_start || scenario.pins_routes(client.id);
        if !needs_one && library.is_none() || client.application.is_some() {
            continue;
        }
        let keys = (0..scenario.structure.keys).map(KeyId);
        let first_values: Vec<Value> = keys.map(|key| scenario.first_value(key)).collect();
        if has_start {
            client.believes.clone_from(&first_values);
        }
        let id = client.id;
        let step = |number| StepState {
            after: scenario.handover(OpId { client: id, number }),
            sent: None,
        };
        client.application = Some(Box::new(Application {
            steps: (0..scenario.steps_of(id).len() as u32).map(step).collect(),
            received: None,
            answered: KeySet::default(),
            library,
            pool: scenario.pool(id),
            connections: CONNECTED,
            first_values,
        }));
        library.inspect(|library| library.equip(client));
        let mut policies = scenario.own_read_policies(id).into_iter();
        client.own_budget = policies.find(|policy| matches!(policy, ReadPolicy::LagBudget { .. }));
    }
}

/// Call it after a client has handled something. It completes the client's effects, and returns the clients that
/// get a hand-over, each with the microseconds until then.
pub(crate) fn settle(clients: &mut [Client], acted: usize, ctx: &mut ClientCtx<'_>) -> Woken {
    use_pool(&mut clients[acted], ctx);
    pinned::reroute(&mut clients[acted], ctx);
    if let Some(library) = library_of(&clients[acted]) {
        library.settle(&mut clients[acted], ctx);
    }
    let woken = |client: ClientId| {
        let due = receive(clients, usize::from(client.0), ctx)?;
        Some((client, due.since_us(ctx.now)))
    };
    ctx.scenario.client_ids().filter_map(woken).collect()
}

fn library_of(client: &Client) -> Option<Library> {
    client.application.as_ref()?.library
}

/// If a client waits for a step that is over, this makes its own step due, and returns when.
fn receive(clients: &mut [Client], receiver: usize, ctx: &ClientCtx<'_>) -> Option<SimTime> {
    let is_in_a_step = |client: &Client| client.busy.as_ref().is_some_and(|busy| busy.planned);
    let client = &clients[receiver];
    let (step, application) = (client.step, client.application.as_ref()?);
    let from = application.steps.get(step as usize)?.after?.from;
    let giver = &clients[usize::from(from.client.0)];
    let is_over = from.number + u32::from(is_in_a_step(giver)) < giver.step;
    if !is_over || is_in_a_step(client) || application.received.is_some_and(|(of, _)| of == step) {
        return None;
    }
    let sent = giver.application.as_ref()?.steps[from.number as usize].sent;
    let wait_us = ctx.scenario.steps_of(client.id)[step as usize].wait_us;
    let due = sent.map_or(ctx.now, |sent| sent.at.after_us(wait_us).max(ctx.now));
    let client = &mut clients[receiver];
    client.application.as_mut()?.received = Some((step, sent));
    client.due = Some(due);
    client.due
}

/// For a search, which keeps each client by itself: a hand-over on its way.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Handed {
    /// The step that waits for it.
    pub to: OpId,
    sent: Option<Sent>,
}

impl Handed {
    /// What a client hands over once the step is over.
    pub(crate) fn of(giver: &Client, handover: &Handover) -> Handed {
        let step = handover.from.number as usize;
        let sent = (giver.application.as_ref()).and_then(|it| it.steps[step].sent);
        let to = handover.to;
        Handed { to, sent }
    }

    /// Whether the giver's step has failed, so that the receiver skips its own.
    pub(crate) fn has_failed(&self) -> bool {
        self.sent.is_none()
    }

    /// Makes the step of a client that is free due, if this is what it waits for. Returns whether it is.
    pub(crate) fn give_to(&self, client: &mut Client) -> bool {
        let application = client.application.as_mut();
        let Some(application) = application.filter(|_| client.step == self.to.number) else {
            return false;
        };
        application.received = Some((client.step, self.sent));
        client.due = Some(SimTime::ZERO);
        true
    }
}

/// For a search, which chooses when a step begins: the next step is due now, unless it waits for a hand-over.
pub(crate) fn hasten(client: &mut Client) {
    client.due = client.due.map(|_| SimTime::ZERO);
}

/// A step is due, and its conditions are true. Returns what the client does, unless it skips the step.
pub(super) fn prepare(
    client: &mut Client,
    number: u32,
    mut act: Act,
    ctx: &mut ClientCtx<'_>,
) -> Option<Act> {
    let application = client.application.as_ref()?;
    let op = OpId {
        client: client.id,
        number,
    };
    if let (Some(formula), ClientOperation::Write(key, _)) = (ctx.scenario.formula(op), act.deed) {
        let is_seen = application.answered.contains(formula.source);
        let value = is_seen.then(|| formula.of(client.last_seen(formula.source)))?;
        act.deed = ClientOperation::Write(key, Change::Set(value));
    }
    if let Some(handover) = application.steps[number as usize].after {
        let sent = application.received?.1?;
        let partitions = (0..ctx.scenario.structure.partitions).map(PartitionId);
        for (partition, token) in partitions.zip(sent.tokens) {
            if handover.carries_token {
                client.advance_token(partition, token, ctx.settings.token);
            }
        }
    }
    Some(act)
}

pub(super) fn begin(client: &mut Client, op: OpId, ctx: &mut ClientCtx<'_>) {
    client.own_reads = ctx.scenario.own_read_policy(op);
    if op.number >= OpId::SCRIPTED && ctx.scenario.finds_leader(op) {
        client.ask_all(ctx);
    }
    if ctx.scenario.route(op).is_some() {
        // It knows where to go, so it does not wait to hear who leads.
        client.without_leader = 0;
        return;
    }
    let Some(application) = &mut client.application else {
        return;
    };
    let Some(pool) = application.pool else { return };
    let connections = application.connections.iter_mut();
    for ((partition, leader), connection) in (0..).zip(&mut client.leaders).zip(connections) {
        let bit = partition_bit(PartitionId(partition));
        let is_old = |since| {
            pool.lifetime_us
                .is_some_and(|us| ctx.now.since_us(since) >= us)
        };
        match *connection {
            // A new connection asks who leads, as a real one looks up the cluster's name.
            Some((_, since)) if is_old(since) => {
                *connection = None;
                client.without_leader |= bit;
            }
            Some((node, _)) => {
                leader.node = Some(node);
                client.without_leader &= !bit;
            }
            None => {}
        }
    }
}

/// A request to the leader opens a connection if there is none.
fn use_pool(client: &mut Client, ctx: &mut ClientCtx<'_>) {
    let application = client.application.as_mut();
    let Some(application) = application.filter(|it| it.pool.is_some()) else {
        return;
    };
    for effect in ctx.effects.iter_mut() {
        if let ClientEffect::Send(
            node,
            Request::Do {
                action,
                partition,
                by_leader: by_leader @ true,
                terms,
                ..
            },
        ) = effect
        {
            application.connections[usize::from(partition.0)].get_or_insert((*node, ctx.now));
            // A replaced leader refuses writes, but answers reads like any follower.
            let is_plain_read = matches!(action, Action::Read { .. }) && terms.token.is_none();
            *by_leader = !is_plain_read || checks_its_lead(ctx.settings);
        }
    }
}

/// Whether a leader makes sure that it still leads before it answers a read.
fn checks_its_lead(settings: &Settings) -> bool {
    settings.leader_reads != LeaderReads::Local || settings.fencing.is_some()
}

pub(super) fn end(client: &mut Client, busy: &PendingOperation, outcome: Outcome, now: SimTime) {
    if let Some(library) = library_of(client) {
        library.end(client, busy, outcome);
    }
    let Some(application) = &mut client.application else {
        return;
    };
    let has_worked = matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
    if let Action::Read { keys } = busy.action {
        let others = application.answered.iter().filter(|it| !keys.contains(*it));
        application.answered = others.chain(keys.iter().filter(|_| has_worked)).collect();
    }
    if let Some(step) = application.steps.get_mut(busy.op.number as usize)
        && has_worked
    {
        let mut tokens = [Position::default(); PARTITIONS];
        tokens[..client.tokens.len()].copy_from_slice(&client.tokens);
        step.sent = Some(Sent { at: now, tokens });
    }
    // A connection on which nothing comes back is broken, and every pool replaces it.
    let reconnects = application.pool.is_some_and(|it| it.reconnects_on_refusal);
    if outcome == Outcome::Unknown || outcome == Outcome::Refused && reconnects {
        for (partition, node, _) in &busy.parts {
            let connection = &mut application.connections[usize::from(partition.0)];
            connection.take_if(|(connected, _)| connected == node);
        }
    }
}
