//! Reads what applications do: `after`, `read_policy`, `pool`, and a write of what a client `saw`.
//!
//! The types of clients and steps are closed, so these fields stay in the document. They are checked once, and the
//! methods here read them again.

use serde_json::Value as Json;

use super::reader::{At, Object, Read, ScenarioError, listed};
use super::reads;
use super::settings::known_key;
use crate::primitives::ids::{ClientId, KeyId, OpId, Value};
use crate::primitives::promise::Promise;
use crate::scenario::fields::{self, objects};
use crate::scenario::{
    ClientOperation, Does, Handover, Intervention, Pool, ProtocolKind, ReadPolicy, Scenario, Step,
    limits,
};

const ONE_LEADER: &str = "only with the kind single_leader";

/// How a step computes its value from what its client saw of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Formula {
    pub source: KeyId,
    /// `times` and `plus`. Without them, the step is a refill.
    terms: Option<(i64, i64)>,
}

impl Formula {
    /// The value to write. As for `add`, anything but a number counts as 0.
    pub fn of(self, seen: Value) -> Value {
        match (self.terms, seen) {
            (None, _) => seen,
            (Some((times, plus)), Value::Number(seen)) => {
                Value::Number(seen.saturating_mul(times).saturating_add(plus))
            }
            (Some((_, plus)), _) => Value::Number(plus),
        }
    }

    /// Whether [`Formula::of`] saturates.
    pub fn overflows(self, seen: Value) -> bool {
        let (Some((times, plus)), Value::Number(seen)) = (self.terms, seen) else {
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
        let at = op_field(self, op, "read_policy");
        let at = at.or_else(|| client_field(self, op.client, "read_policy"))?;
        policy(self, &at).ok()
    }

    /// Every `read_policy` that a client or one of its reads has.
    #[doc(hidden)]
    pub fn own_read_policies(&self, client: ClientId) -> Vec<ReadPolicy> {
        let steps = self.step_ops().filter(|op| op.client == client);
        let steps = steps.map(|op| step_field(self, op, "read_policy"));
        let scripted = entries_of(self, client);
        let scripted = scripted.map(|entry| entry_field(self, entry, "read_policy"));
        let own = [client_field(self, client, "read_policy")];
        let all = own.into_iter().chain(steps).chain(scripted).flatten();
        all.filter_map(|at| policy(self, &at).ok()).collect()
    }

    /// A client's pool of connections, if it has one.
    pub fn pool(&self, client: ClientId) -> Option<Pool> {
        pool(self, &client_field(self, client, "pool")?).ok()
    }

    /// If a step stores what its client saw: the key that the client had read. The step's own value means nothing then.
    pub fn refill_source(&self, op: OpId) -> Option<KeyId> {
        let formula = self.formula(op)?;
        formula.terms.is_none().then_some(formula.source)
    }

    /// If a step stores what its client saw, or computes its value from that: how.
    pub(crate) fn formula(&self, op: OpId) -> Option<Formula> {
        let written = field(step_json(self, op)?, "write")?.as_object()?;
        let source = written.values().next()?.get("saw")?;
        Some(Formula {
            source: known_key(source.as_str(), key_names(self).as_ref()).ok()?,
            terms: terms(&refill(&step_field(self, op, "write")?)?).ok()?,
        })
    }

    /// Whether a client has a pool or a policy of its own, takes part in a hand-over, or stores what it saw.
    pub(crate) fn applications(&self) -> Vec<bool> {
        let mut all: Vec<bool> = (self.client_ids())
            .map(|client| self.has_own_routing(client))
            .collect();
        for op in self.step_ops() {
            let giver = self.handover(op).map(|handover| handover.from.client);
            if giver.is_some() || self.formula(op).is_some() {
                all[usize::from(op.client.0)] = true;
            }
            if let Some(giver) = giver {
                all[usize::from(giver.0)] = true;
            }
        }
        all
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
        match &self.clients[usize::from(client.0)].does {
            Does::Steps(steps) => steps,
            Does::Random { .. } => &[],
        }
    }

    /// The W or R that an operation sets for itself.
    pub(crate) fn own_quorum(&self, op: OpId) -> Option<u8> {
        let Some(number) = op.number.checked_sub(OpId::SCRIPTED) else {
            return self.steps_of(op.client).get(op.number as usize)?.act.quorum;
        };
        let mut scripted = self.script.iter().filter_map(|entry| match entry.does {
            Intervention::Do { client, act } if client == op.client => Some(act.quorum),
            _ => None,
        });
        scripted.nth(number as usize)?
    }

    /// The time of a request and its answer, if nothing waits.
    pub(crate) fn client_round_trip_us(&self) -> u64 {
        2 * self.settings.network.client.seldom_more_us() + 1000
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
    keys.map(|name| bare(name).to_owned()).collect()
}

/// A name as the document spells it. On the screen, [`Scenario::names`] may have isolates around it.
pub(super) fn bare(name: &str) -> &str {
    let inner = name.strip_prefix('\u{2068}');
    let inner = inner.and_then(|name| name.strip_suffix('\u{2069}'));
    inner.unwrap_or(name)
}

/// A field of a small object. Each step is asked for several, and comparing a few names is faster than hashing one.
fn field<'a>(object: &'a Json, name: &str) -> Option<&'a Json> {
    let mut fields = object.as_object()?.iter();
    fields.find_map(|(its, value)| (its == name).then_some(value))
}

fn client_json(scenario: &Scenario, client: ClientId) -> Option<&Json> {
    field(&scenario.document, "clients")?.get(usize::from(client.0))
}

fn step_json(scenario: &Scenario, op: OpId) -> Option<&Json> {
    let steps = field(client_json(scenario, op.client)?, "does")?;
    steps.get(op.number as usize)
}

fn client_field<'a>(scenario: &'a Scenario, client: ClientId, name: &str) -> Option<At<'a>> {
    let value = field(client_json(scenario, client)?, name)?;
    let pointer = format!("/clients/{}/{name}", client.0);
    Some(At::new(&pointer, Some(value)))
}

pub(super) fn step_field<'a>(scenario: &'a Scenario, op: OpId, name: &str) -> Option<At<'a>> {
    let value = field(step_json(scenario, op)?, name)?;
    Some(At::new(&format!("{}/{name}", pointer_of(op)), Some(value)))
}

pub(super) fn entry_field<'a>(scenario: &'a Scenario, entry: u16, name: &str) -> Option<At<'a>> {
    let script = scenario.document.get("script")?;
    let value = script.get(usize::from(entry))?.get(name)?;
    Some(At::new(&format!("/script/{entry}/{name}"), Some(value)))
}

/// The entries of the script that make a client do something, in order of time.
fn entries_of(scenario: &Scenario, client: ClientId) -> impl Iterator<Item = u16> {
    let all = scenario.script.iter();
    all.filter(move |it| matches!(it.does, Intervention::Do { client: who, .. } if who == client))
        .map(|it| it.entry)
}

/// A field of the step or the entry of the script that an operation comes from.
pub(super) fn op_field<'a>(scenario: &'a Scenario, op: OpId, name: &str) -> Option<At<'a>> {
    let Some(number) = op.number.checked_sub(OpId::SCRIPTED) else {
        return step_field(scenario, op, name);
    };
    let entry = entries_of(scenario, op.client).nth(number as usize)?;
    entry_field(scenario, entry, name)
}

/// Checks these fields in a scenario whose other fields are valid.
///
/// Also names the promises about pools and refills in `watch`, unless the document has that field.
pub(super) fn finish(scenario: &mut Scenario) -> Read<()> {
    super::variants::check(scenario)?;
    let mut promises = Vec::new();
    for client in scenario.client_ids() {
        if let Some(at) = client_field(scenario, client, "read_policy") {
            policy(scenario, &at)?;
        }
        if let Some(at) = client_field(scenario, client, "pool") {
            pool(scenario, &at)?;
            promises = vec![Promise::WritesResume.name()];
        }
    }
    let (mut handovers, mut has_refill) = (Vec::new(), false);
    for op in scenario.step_ops() {
        let operation = scenario.steps_of(op.client)[op.number as usize].act.deed;
        if let Some(at) = step_field(scenario, op, "read_policy") {
            policy_of_read(scenario, operation, &at)?;
        }
        if let Some(at) = step_field(scenario, op, "after") {
            handovers.push(handover(scenario, op, &at)?);
        }
        if let Some(value) = step_field(scenario, op, "write").and_then(|at| refill(&at)) {
            check_refill(scenario, op, &value)?;
            has_refill |= terms(&value)?.is_none();
        }
    }
    check_script(scenario)?;
    check_circles(scenario, &handovers)?;
    promises.extend(has_refill.then(|| Promise::NoStaleRefill.name()));
    if !promises.is_empty() && scenario.document.get("watch").is_none() {
        scenario.document["watch"] = promises.into();
    }
    Ok(())
}

fn check_script(scenario: &Scenario) -> Read<()> {
    for entry in &scenario.script {
        let Intervention::Do { act, .. } = entry.does else {
            continue;
        };
        // Reports of the lag would have to begin before the entry, and an entry can't change the past.
        if let Some(at) = entry_field(scenario, entry.entry, "read_policy")
            && let ReadPolicy::LagBudget { .. } = policy_of_read(scenario, act.deed, &at)?
        {
            return Err(at.refuse("only a client or a step can have it; any other policy"));
        }
        if let Some(value) = entry_field(scenario, entry.entry, "write").and_then(|at| refill(&at))
        {
            let at = value.at("saw");
            return Err(at.refuse("only a client's step can store what the client saw"));
        }
    }
    Ok(())
}

fn policy(scenario: &Scenario, at: &At<'_>) -> Read<ReadPolicy> {
    let names = fields::READ_POLICY.field.choices();
    let name = at.as_str().filter(|name| names.contains(name));
    let name = name.ok_or_else(|| at.refuse(listed(names)))?;
    let policy = reads::policy(name, &scenario.document, scenario.structure.kind)?;
    policy.ok_or_else(|| at.refuse(reads::WITHOUT_ONE_LOG))
}

fn policy_of_read(
    scenario: &Scenario,
    operation: ClientOperation,
    at: &At<'_>,
) -> Read<ReadPolicy> {
    match operation {
        ClientOperation::Read(_) => policy(scenario, at),
        ClientOperation::Write(..) => Err(at.refuse("only reads have a read_policy")),
    }
}

fn pool(scenario: &Scenario, at: &At<'_>) -> Read<Pool> {
    let pool = at.object(objects::POOL)?;
    if scenario.structure.kind != ProtocolKind::SingleLeader {
        return Err(at.refuse(ONE_LEADER));
    }
    let lifetime = pool.unless_null("lifetime_ms");
    Ok(Pool {
        reconnects_on_refusal: pool.or("reconnect_on_refusal", false, |at| at.boolean())?,
        lifetime_us: (lifetime.map(|at| at.ms_as_us(limits::RUN_MS))).transpose()?,
    })
}

fn handover(scenario: &Scenario, to: OpId, at: &At<'_>) -> Read<Handover> {
    let after = at.object(objects::AFTER)?;
    let name = |client: ClientId| scenario.clients[usize::from(client.0)].name.as_str();
    let others = || {
        let all = scenario.client_ids();
        all.filter(|client| *client != to.client && !scenario.steps_of(*client).is_empty())
    };
    let at = after.at("client");
    let Some(client) = others().find(|client| at.as_str() == Some(name(*client))) else {
        let names: Vec<&str> = others().map(name).collect();
        return Err(match names[..] {
            [] => at.refuse("another client with steps, and there is none"),
            _ => at.refuse(format_args!(
                "another client with steps: {}",
                listed(&names)
            )),
        });
    };
    let steps = scenario.steps_of(client);
    let number = after.or("step", steps.len() - 1, |at| step_named(steps, &at))? as u32;
    let carries_token = after.or("token", false, |at| at.boolean())?;
    if carries_token && scenario.structure.kind != ProtocolKind::SingleLeader {
        return Err(after.at("token").refuse(ONE_LEADER));
    }
    Ok(Handover {
        from: OpId { client, number },
        to,
        carries_token,
    })
}

/// The step that has this `as`, or this number.
fn step_named(steps: &[Step], at: &At<'_>) -> Read<usize> {
    let last = steps.len() - 1;
    let is_named = |step: &Step| step.label.is_some() && step.label.as_deref() == at.as_str();
    let mut named = (0..).zip(steps).filter(|(_, step)| is_named(step));
    match (named.next(), named.next(), at.whole(0..=last as u64)) {
        (Some((number, _)), None, _) => Ok(number),
        (Some((one, _)), Some((other, _)), _) => Err(at.refuse(format_args!(
            "several steps have this name; the number of one, such as {one} or {other}"
        ))),
        (.., Ok(number)) => Ok(number as usize),
        _ => {
            let labels = steps.iter().filter_map(|step| step.label.as_deref());
            let labels: Vec<&str> = labels.take(10).collect();
            let labels = match labels[..] {
                [] => String::new(),
                _ => format!(", or its name: {}", listed(&labels)),
            };
            Err(at.refuse(format_args!(
                "the number of a step of that client, from 0 to {last}{labels}"
            )))
        }
    }
}

/// The value of a `write`, if it is an object with `saw`.
fn refill<'a>(write: &At<'a>) -> Option<Object<'a>> {
    let (_, value) = write.any_object("").ok()?.fields().next()?;
    value.json()?.get("saw")?;
    value.any_object("").ok()
}

/// The `times` and the `plus` of such a value, if it has one of them.
fn terms(value: &Object<'_>) -> Read<Option<(i64, i64)>> {
    let term = |name| value.optional(name).map(|at| at.integer()).transpose();
    let (times, plus) = (term("times")?, term("plus")?);
    Ok(times
        .or(plus)
        .map(|_| (times.unwrap_or(1), plus.unwrap_or(0))))
}

fn check_refill(scenario: &Scenario, op: OpId, value: &Object<'_>) -> Read<()> {
    let (_, at) = value.exactly_one(&["call", "saw"])?;
    value.only(&["saw", "times", "plus"], |_| None)?;
    let steps = scenario.steps_of(op.client);
    let keys = &scenario.names.keys;
    let is_read = |key: &usize| {
        let mut earlier = steps[..op.number as usize].iter();
        earlier.any(|step| {
            matches!(step.act.deed, ClientOperation::Read(keys) if keys.contains(KeyId(*key as u8)))
        })
    };
    let read: Vec<&str> = ((0..keys.len()).filter(is_read))
        .map(|key| keys[key].as_str())
        .collect();
    if !at.as_str().is_some_and(|name| read.contains(&name)) {
        let known = match read[..] {
            [] => ", and there is none".to_owned(),
            _ => format!(": {}", listed(&read)),
        };
        return Err(at.refuse(format_args!(
            "a key that an earlier step of this client reads{known}"
        )));
    }
    match step_field(scenario, op, "idempotency_key") {
        Some(at) => Err(at.refuse("a key stands for one write, and this one's value is open")),
        None => Ok(()),
    }
}

/// Refuses steps that wait for each other.
fn check_circles(scenario: &Scenario, handovers: &[Handover]) -> Read<()> {
    // By client: its hand-overs that are still open, the first at the end.
    let mut open: Vec<Vec<Handover>> = vec![Vec::new(); scenario.clients.len()];
    for handover in handovers.iter().rev() {
        open[usize::from(handover.to.client.0)].push(*handover);
    }
    let next = |open: &[Vec<Handover>], op: OpId| open[usize::from(op.client.0)].last().copied();
    let can_come = |open: &[Vec<Handover>], it: &Handover| {
        next(open, it.from).is_none_or(|blocked| it.from.number < blocked.to.number)
    };
    while let Some(free) =
        (open.iter()).position(|its| its.last().is_some_and(|it| can_come(&open, it)))
    {
        open[free].pop();
    }
    // Each client that is left waits for another one that is left.
    let mut way: Vec<Handover> = Vec::new();
    let mut at = open.iter().find_map(|its| its.last().copied());
    while let Some(handover) = at {
        if let Some(start) = way.iter().position(|known| *known == handover) {
            let name = |op: OpId| &scenario.clients[usize::from(op.client.0)].name;
            let waits = way[start..].iter().map(|it| {
                let (to, from) = (name(it.to), name(it.from));
                let (step, other) = (it.to.number, it.from.number);
                format!("step {step} of {to} waits for step {other} of {from}")
            });
            let waits = waits.collect::<Vec<_>>().join(", and ");
            let message = format!("a circle of hand-overs is not allowed: {waits}");
            let pointer = pointer_of(handover.to) + "/after";
            return Err(ScenarioError::new(pointer, message));
        }
        way.push(handover);
        at = next(&open, handover.from);
    }
    Ok(())
}
