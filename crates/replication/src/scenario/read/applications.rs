//! Reads the fields of clients and their steps that model an application:
//! - `after`: a *hand-over*. The step waits for a message that another client sends when one of its steps succeeds.
//! - `read_policy` and `pool`: the client's own read routing, and its pool of connections to the leader.
//! - `"write": { "cache": { "saw": "price" } }`: writes what the client last read of another key. That is a *refill*, as of a
//!   cache. With `times` and `plus` beside `saw`, the value is computed from it instead.
//!
//! The public types of clients and steps can't get new fields, so these stay in the JSON document. [`finish`] validates them once,
//! and the methods of [`Scenario`] here parse them again on demand. An `OpId` is a client and the index of one of its steps.

use serde_json::Value as Json;

use super::clients::known_key;
use super::reader::{Input, Object};
use super::reads;
use crate::primitives::ids::{ClientId, KeyId, OpId, Value};
use crate::primitives::promise::Promise;
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, objects};
use crate::scenario::{
    ClientOperation, ClientWorkload, Handover, Intervention, Pool, ProtocolKind, ReadPolicy,
    Scenario, Step, limits,
};

const ONLY_SINGLE_LEADER: &str = "only with the kind single_leader";

/// How a step computes its value from what its client saw of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Formula {
    pub source: KeyId,
    /// `(times, plus)`, for the value `seen * times + plus`. Without them, the step is a refill.
    coefficients: Option<(i64, i64)>,
}

impl Formula {
    /// Returns the value to write. In the computation, a `seen` that is not a number counts as 0.
    pub fn apply(self, seen: Value) -> Value {
        match (self.coefficients, seen) {
            (None, _) => seen,
            (Some((times, plus)), Value::Number(seen)) => {
                Value::Number(seen.saturating_mul(times).saturating_add(plus))
            }
            (Some((_, plus)), _) => Value::Number(plus),
        }
    }

    /// Whether [`Formula::apply`] saturates.
    pub fn overflows(self, seen: Value) -> bool {
        let (Some((times, plus)), Value::Number(seen)) = (self.coefficients, seen) else {
            return false;
        };
        let product = seen.checked_mul(times);
        product
            .and_then(|product| product.checked_add(plus))
            .is_none()
    }
}

impl Scenario {
    /// The hand-over that a step waits for.
    pub fn handover(&self, to: OpId) -> Option<Handover> {
        handover(self, to, &step_field(self, to, "after")?).ok()
    }

    /// All hand-overs, in the order of the steps that wait for them.
    pub fn handovers(&self) -> Vec<Handover> {
        let steps = self.step_ops();
        steps.filter_map(|op| self.handover(op)).collect()
    }

    /// The `read_policy` of a read, or else that of its client. With `None`, it follows [`Scenario::settings`].
    pub fn own_read_policy(&self, op: OpId) -> Option<ReadPolicy> {
        let input = op_field(self, op, "read_policy");
        let input = input.or_else(|| client_field(self, op.client, "read_policy"))?;
        policy(self, &input).ok()
    }

    /// Every `read_policy` that a client or one of its reads has.
    #[doc(hidden)]
    pub fn own_read_policies(&self, client: ClientId) -> Vec<ReadPolicy> {
        let steps = self.step_ops().filter(|op| op.client == client);
        let steps = steps.map(|op| step_field(self, op, "read_policy"));
        let scripted = scripted_entries(self, client);
        let scripted = scripted.map(|entry| entry_field(self, entry, "read_policy"));
        let of_client = [client_field(self, client, "read_policy")];
        let all = of_client.into_iter().chain(steps).chain(scripted).flatten();
        all.filter_map(|input| policy(self, &input).ok()).collect()
    }

    /// A client's pool of connections, if it has one.
    pub fn pool(&self, client: ClientId) -> Option<Pool> {
        pool(self, &client_field(self, client, "pool")?).ok()
    }

    /// If a step is a refill, returns the key whose value it stores. The value in the step's `act` is then only a placeholder.
    pub fn refill_source(&self, op: OpId) -> Option<KeyId> {
        let formula = self.formula(op)?;
        formula.coefficients.is_none().then_some(formula.source)
    }

    /// If a step writes what its client saw, or computes its value from that, returns how.
    pub(crate) fn formula(&self, op: OpId) -> Option<Formula> {
        let write = get_field(step_json(self, op)?, "write")?.as_object()?;
        let source = write.values().next()?.get("saw")?;
        Some(Formula {
            source: known_key(source.as_str(), key_names(self).as_ref()).ok()?,
            coefficients: coefficients(&saw_object(&step_field(self, op, "write")?)?).ok()?,
        })
    }

    /// For each client: whether it has a pool or a read policy of its own, takes part in a hand-over, or writes what it saw.
    pub(crate) fn applications(&self) -> Vec<bool> {
        let mut is_application: Vec<bool> = (self.client_ids())
            .map(|client| self.has_own_routing(client))
            .collect();
        for op in self.step_ops() {
            let sender = self.handover(op).map(|handover| handover.from.client);
            if sender.is_some() || self.formula(op).is_some() {
                is_application[usize::from(op.client.0)] = true;
            }
            if let Some(sender) = sender {
                is_application[usize::from(sender.0)] = true;
            }
        }
        is_application
    }

    /// Whether a client has a pool or a read policy of its own.
    pub(crate) fn has_own_routing(&self, client: ClientId) -> bool {
        self.pool(client).is_some() || !self.own_read_policies(client).is_empty()
    }

    pub(crate) fn client_ids(&self) -> impl Iterator<Item = ClientId> + use<> {
        (0..self.clients.len() as u8).map(ClientId)
    }

    /// The steps of a client. A random client has none.
    pub(crate) fn steps_of(&self, client: ClientId) -> &[Step] {
        match &self.clients[usize::from(client.0)].workload {
            ClientWorkload::Steps(steps) => steps,
            ClientWorkload::Random { .. } => &[],
        }
    }

    /// The quorum size (W or R) that an operation sets for itself.
    pub(crate) fn own_quorum(&self, op: OpId) -> Option<u8> {
        // Operations in the script are numbered from `SCRIPTED`. Lower numbers are steps.
        let Some(number) = op.number.checked_sub(OpId::SCRIPTED) else {
            return self.steps_of(op.client).get(op.number as usize)?.act.quorum;
        };
        let mut scripted = self
            .script
            .iter()
            .filter_map(|entry| match entry.intervention {
                Intervention::Do { client, act } if client == op.client => Some(act.quorum),
                _ => None,
            });
        scripted.nth(number as usize)?
    }

    /// Returns a generous time for a request and its answer, if nothing waits: twice the 99.9th percentile of the delay, plus 1 ms.
    pub(crate) fn client_round_trip_us(&self) -> u64 {
        2 * self.settings.network.client.p999_us() + 1000
    }

    /// The operations of all steps, client by client.
    pub(crate) fn step_ops(&self) -> impl Iterator<Item = OpId> {
        self.client_ids().flat_map(|client| {
            let numbers = 0..self.steps_of(client).len() as u32;
            numbers.map(move |number| OpId { client, number })
        })
    }
}

/// The JSON pointer of a step.
pub(crate) fn pointer_of(op: OpId) -> String {
    format!("/clients/{}/does/{}", op.client.0, op.number)
}

/// The keys as the document spells them.
fn key_names(scenario: &Scenario) -> Vec<String> {
    let keys = scenario.names.keys.iter();
    keys.map(|name| without_isolates(name).to_owned()).collect()
}

/// Returns a name as the document spells it. For display, [`Scenario::names`] may have Unicode bidi isolates around it.
pub(super) fn without_isolates(name: &str) -> &str {
    let inner = name.strip_prefix('\u{2068}');
    let inner = inner.and_then(|name| name.strip_suffix('\u{2069}'));
    inner.unwrap_or(name)
}

/// Looks up a field of a small object. Each step is asked for several, and comparing a few names is faster than hashing one.
fn get_field<'a>(object: &'a Json, name: &str) -> Option<&'a Json> {
    let mut fields = object.as_object()?.iter();
    fields.find_map(|(key, value)| (key == name).then_some(value))
}

fn client_json(scenario: &Scenario, client: ClientId) -> Option<&Json> {
    get_field(&scenario.document, "clients")?.get(usize::from(client.0))
}

fn step_json(scenario: &Scenario, op: OpId) -> Option<&Json> {
    let steps = get_field(client_json(scenario, op.client)?, "does")?;
    steps.get(op.number as usize)
}

fn client_field<'a>(scenario: &'a Scenario, client: ClientId, name: &str) -> Option<Input<'a>> {
    let value = get_field(client_json(scenario, client)?, name)?;
    let pointer = format!("/clients/{}/{name}", client.0);
    Some(Input::new(&pointer, Some(value)))
}

pub(super) fn step_field<'a>(scenario: &'a Scenario, op: OpId, name: &str) -> Option<Input<'a>> {
    let value = get_field(step_json(scenario, op)?, name)?;
    let pointer = format!("{}/{name}", pointer_of(op));
    Some(Input::new(&pointer, Some(value)))
}

pub(super) fn entry_field<'a>(scenario: &'a Scenario, entry: u16, name: &str) -> Option<Input<'a>> {
    let script = scenario.document.get("script")?;
    let value = script.get(usize::from(entry))?.get(name)?;
    Some(Input::new(&format!("/script/{entry}/{name}"), Some(value)))
}

/// Returns the document indices of the script entries that make a client do something, in order of time.
fn scripted_entries(scenario: &Scenario, client: ClientId) -> impl Iterator<Item = u16> {
    let entries = scenario.script.iter();
    entries.filter_map(move |entry| match entry.intervention {
        Intervention::Do { client: actor, .. } if actor == client => Some(entry.entry),
        _ => None,
    })
}

/// A field of the step or the entry of the script that an operation comes from.
pub(super) fn op_field<'a>(scenario: &'a Scenario, op: OpId, name: &str) -> Option<Input<'a>> {
    let Some(number) = op.number.checked_sub(OpId::SCRIPTED) else {
        return step_field(scenario, op, name);
    };
    let entry = scripted_entries(scenario, op.client).nth(number as usize)?;
    entry_field(scenario, entry, name)
}

/// Validates this module's fields, in a scenario whose other fields are valid.
///
/// Also names the promises about pools and refills in `watch`, unless the document has that field.
pub(super) fn finish(scenario: &mut Scenario) -> ReadResult<()> {
    let mut promises = Vec::new();
    for client in scenario.client_ids() {
        if let Some(input) = client_field(scenario, client, "read_policy") {
            policy(scenario, &input)?;
        }
        if let Some(input) = client_field(scenario, client, "pool") {
            pool(scenario, &input)?;
            promises = vec![Promise::WritesResume.name()];
        }
    }
    let (mut handovers, mut has_refill) = (Vec::new(), false);
    for op in scenario.step_ops() {
        let operation = scenario.steps_of(op.client)[op.number as usize]
            .act
            .operation;
        if let Some(input) = step_field(scenario, op, "read_policy") {
            operation_policy(scenario, operation, &input)?;
        }
        if let Some(input) = step_field(scenario, op, "after") {
            handovers.push(handover(scenario, op, &input)?);
        }
        if let Some(value) = step_field(scenario, op, "write").and_then(|input| saw_object(&input))
        {
            check_saw_write(scenario, op, &value)?;
            has_refill |= coefficients(&value)?.is_none();
        }
    }
    check_script(scenario)?;
    check_cycles(scenario, &handovers)?;
    promises.extend(has_refill.then(|| Promise::NoStaleRefill.name()));
    if !promises.is_empty() && scenario.document.get("watch").is_none() {
        scenario.document["watch"] = promises.into();
    }
    Ok(())
}

fn check_script(scenario: &Scenario) -> ReadResult<()> {
    for entry in &scenario.script {
        let Intervention::Do { act, .. } = entry.intervention else {
            continue;
        };
        // Reports of the lag would have to begin before the entry, and an entry can't change the past.
        if let Some(input) = entry_field(scenario, entry.entry, "read_policy")
            && let ReadPolicy::LagBudget { .. } = operation_policy(scenario, act.operation, &input)?
        {
            return Err(input.refuse("only a client or a step can have it; any other policy"));
        }
        if let Some(value) =
            entry_field(scenario, entry.entry, "write").and_then(|input| saw_object(&input))
        {
            let input = value.field("saw");
            return Err(input.refuse("only a client's step can store what the client saw"));
        }
    }
    Ok(())
}

fn policy(scenario: &Scenario, input: &Input<'_>) -> ReadResult<ReadPolicy> {
    let names = fields::READ_POLICY.field.choices();
    let name = input.as_str().filter(|name| names.contains(name));
    let name = name.ok_or_else(|| input.refuse(names.join(", ")))?;
    let policy = reads::policy(name, &scenario.document, scenario.structure.kind)?;
    policy.ok_or_else(|| input.refuse(reads::NEEDS_SINGLE_LEADER))
}

fn operation_policy(
    scenario: &Scenario,
    operation: ClientOperation,
    input: &Input<'_>,
) -> ReadResult<ReadPolicy> {
    match operation {
        ClientOperation::Read(_) => policy(scenario, input),
        ClientOperation::Write(..) => Err(input.refuse("only reads have a read_policy")),
    }
}

fn pool(scenario: &Scenario, input: &Input<'_>) -> ReadResult<Pool> {
    let pool = input.object(objects::POOL)?;
    if scenario.structure.kind != ProtocolKind::SingleLeader {
        return Err(input.refuse(ONLY_SINGLE_LEADER));
    }
    let lifetime = pool.unless_null("lifetime_ms");
    Ok(Pool {
        reconnects_on_refusal: pool.flag("reconnect_on_refusal")?,
        lifetime_us: (lifetime.map(|input| input.ms_as_us(limits::RUN_MS))).transpose()?,
    })
}

fn handover(scenario: &Scenario, to: OpId, input: &Input<'_>) -> ReadResult<Handover> {
    let after = input.object(objects::AFTER)?;
    let name = |client: ClientId| scenario.clients[usize::from(client.0)].name.as_str();
    let senders = || {
        let clients = scenario.client_ids();
        clients.filter(|client| *client != to.client && !scenario.steps_of(*client).is_empty())
    };
    let input = after.field("client");
    let Some(client) = senders().find(|client| input.as_str() == Some(name(*client))) else {
        let names: Vec<&str> = senders().map(name).collect();
        return Err(match names[..] {
            [] => input.refuse("another client with steps, and there is none"),
            _ => input.refuse(format_args!(
                "another client with steps: {}",
                names.join(", ")
            )),
        });
    };
    let steps = scenario.steps_of(client);
    let number = after.read_or("step", steps.len() - 1, |input| find_step(steps, &input))? as u32;
    let carries_token = after.flag("token")?;
    if carries_token && scenario.structure.kind != ProtocolKind::SingleLeader {
        return Err(after.field("token").refuse(ONLY_SINGLE_LEADER));
    }
    Ok(Handover {
        from: OpId { client, number },
        to,
        carries_token,
    })
}

/// Returns the index of a step that is given by its `as` label or by its index.
fn find_step(steps: &[Step], input: &Input<'_>) -> ReadResult<usize> {
    let last = steps.len() - 1;
    let is_named = |step: &Step| step.label.is_some() && step.label.as_deref() == input.as_str();
    let mut named = (0..).zip(steps).filter(|(_, step)| is_named(step));
    match (named.next(), named.next(), input.uint(0..=last as u64)) {
        (Some((number, _)), None, _) => Ok(number),
        (Some((one, _)), Some((other, _)), _) => Err(input.refuse(format_args!(
            "several steps have this name; the number of one, such as {one} or {other}"
        ))),
        (.., Ok(number)) => Ok(number as usize),
        _ => {
            let labels = steps.iter().filter_map(|step| step.label.as_deref());
            let labels: Vec<&str> = labels.take(10).collect();
            let labels = match labels[..] {
                [] => String::new(),
                _ => format!(", or its name: {}", labels.join(", ")),
            };
            Err(input.refuse(format_args!(
                "the number of a step of that client, from 0 to {last}{labels}"
            )))
        }
    }
}

/// Returns the value of a `write`, if it is an object with `saw`.
fn saw_object<'a>(write: &Input<'a>) -> Option<Object<'a>> {
    let (_, value) = write.any_object("").ok()?.fields().next()?;
    value.json()?.get("saw")?;
    value.any_object("").ok()
}

/// Reads `times` and `plus`. `None` if the object has neither.
fn coefficients(value: &Object<'_>) -> ReadResult<Option<(i64, i64)>> {
    let term = |name| value.read_or(name, None, |term| term.integer().map(Some));
    let (times, plus) = (term("times")?, term("plus")?);
    let has_either = times.is_some() || plus.is_some();
    Ok(has_either.then_some((times.unwrap_or(1), plus.unwrap_or(0))))
}

fn check_saw_write(scenario: &Scenario, op: OpId, value: &Object<'_>) -> ReadResult<()> {
    let (_, input) = value.exactly_one(&["call", "saw"])?;
    value.allow_only(&["saw", "times", "plus"], |_| None)?;
    let steps = scenario.steps_of(op.client);
    let keys = &scenario.names.keys;
    let is_read = |key: &usize| {
        let mut earlier = steps[..op.number as usize].iter();
        earlier.any(|step| {
            matches!(step.act.operation, ClientOperation::Read(keys) if keys.contains(KeyId(*key as u8)))
        })
    };
    let read_keys: Vec<&str> = ((0..keys.len()).filter(is_read))
        .map(|key| keys[key].as_str())
        .collect();
    if !input.as_str().is_some_and(|name| read_keys.contains(&name)) {
        let known = match read_keys[..] {
            [] => ", and there is none".to_owned(),
            _ => format!(": {}", read_keys.join(", ")),
        };
        return Err(input.refuse(format_args!(
            "a key that an earlier step of this client reads{known}"
        )));
    }
    match step_field(scenario, op, "idempotency_key") {
        Some(input) => {
            Err(input.refuse("a key stands for one write, and this one's value is open"))
        }
        None => Ok(()),
    }
}

/// Refuses steps that wait for each other.
fn check_cycles(scenario: &Scenario, handovers: &[Handover]) -> ReadResult<()> {
    // By client: the hand-overs that it still waits for, the first at the end.
    let mut pending: Vec<Vec<Handover>> = vec![Vec::new(); scenario.clients.len()];
    for handover in handovers.iter().rev() {
        pending[usize::from(handover.to.client.0)].push(*handover);
    }
    // The hand-over that blocks the client of an operation.
    let blocker =
        |pending: &[Vec<Handover>], op: OpId| pending[usize::from(op.client.0)].last().copied();
    let can_be_sent = |pending: &[Vec<Handover>], handover: &Handover| {
        blocker(pending, handover.from)
            .is_none_or(|blocker| handover.from.number < blocker.to.number)
    };
    while let Some(client) = (pending.iter())
        .position(|queue| queue.last().is_some_and(|next| can_be_sent(&pending, next)))
    {
        pending[client].pop();
    }
    // Each client that is left waits for another one that is left.
    let mut path: Vec<Handover> = Vec::new();
    let mut current = pending.iter().find_map(|queue| queue.last().copied());
    while let Some(handover) = current {
        if let Some(start) = path.iter().position(|known| *known == handover) {
            let name = |op: OpId| &scenario.clients[usize::from(op.client.0)].name;
            let waits = path[start..].iter().map(|link| {
                let (to, from) = (name(link.to), name(link.from));
                let (step, other) = (link.to.number, link.from.number);
                format!("step {step} of {to} waits for step {other} of {from}")
            });
            let waits = waits.collect::<Vec<_>>().join(", and ");
            let message = format!("a circle of hand-overs is not allowed: {waits}");
            let pointer = pointer_of(handover.to) + "/after";
            return Err(ScenarioError::new(pointer, message));
        }
        path.push(handover);
        current = blocker(&pending, handover.from);
    }
    Ok(())
}
