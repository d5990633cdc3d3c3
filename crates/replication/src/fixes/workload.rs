//! Adds client operations to a scenario (the *story*), so that a fix is tested beyond the story's own steps.
//!
//! A story has only the few operations that show its violation. A fix can make one of them fail, or suit their order, and cure
//! nothing. So the same clients get more operations, as entries of the *script* (the list of timed events), until the system has
//! settled. In a *round*, each client repeats its reads, or one of its writes.
//!
//! While a cut or a pause lasts, clients keep to the replicas that the story gives them. Otherwise they use the newest
//! leader that they can reach. In the end, cuts heal and pauses end, but a crashed replica stays down.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use super::{TIME_LIMIT, items, run_to_end};
use crate::engine::quiescence::settle_us;
use crate::primitives::ids::KeyId;
use crate::primitives::time::SimTime;
use crate::scenario::read::clients::{ACTS, TERMS};
use crate::scenario::{
    Ack, ClientWorkload, Intervention, ProtocolKind, RandomChanges, ReadPolicy, Scenario,
    ScriptEntry, limits,
};
use crate::trace::Kind;

/// After how many faults clients write, at most.
const FAULTS_MAX: usize = 8;
/// How many different reads a client repeats, at most.
const READS_MAX: usize = 3;
/// Added writes store numbers from here on, so that none looks like the retry of another.
const FIRST_VALUE: usize = 1_000_000;

/// What clients do besides their own steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Workload {
    /// Clients repeat their reads after the story. No write comes before that, since it could hide a lost one.
    Reads,
    /// As `Reads`, with a single write just after the fault with this index.
    OneWrite(usize),
    /// Clients also write just after each fault, and go on reading and writing.
    Writes,
    /// All clients read and write in bursts. The number says how many round trips before each fault a burst begins.
    Bursts(u64),
}

impl Workload {
    /// The changes that add this workload to a scenario.
    pub fn changes(self, scenario: &Scenario) -> Vec<(String, Json)> {
        let timeout_us = scenario.settings.client_timeout_us;
        let longest_us = limits::RUN_MS.end() * 1000;
        // The added operations must fit into the longest run that a scenario allows.
        let settle_us = settling_time_us(scenario).min(longest_us / 8);
        let end_us = scenario.limits.time.0.min(longest_us - 3 * settle_us);
        let just_after_us = 1000;
        let mut script = Script::of(scenario, self);
        let faults = if self == Workload::Reads {
            Vec::new()
        } else {
            fault_times_us(scenario)
        };
        for (index, &fault_us) in faults.iter().enumerate().take(FAULTS_MAX) {
            if let Workload::OneWrite(only) = self {
                if index == only {
                    script.add_write_round(fault_us + just_after_us, Route::Known);
                }
                continue;
            }
            let begin_us = match self {
                Workload::Bursts(trips) => {
                    fault_us.saturating_sub(trips * scenario.client_round_trip_us())
                }
                _ => fault_us,
            };
            script.add_write_round(begin_us + just_after_us, Route::Known);
            // More rounds follow after a quarter and three quarters of the time to the next fault, if that is long. A write just
            // before the next fault could be lost to it, which would be a different violation.
            let next_us = faults.get(index + 1).copied();
            let pause_us = next_us.map_or(settle_us, |us| us - fault_us);
            if next_us.is_none() || pause_us >= 2 * timeout_us {
                for at_us in [fault_us + pause_us / 4, fault_us + pause_us / 4 * 3] {
                    script.add_read_round(at_us, Route::at(scenario, at_us));
                    script.add_write_round(at_us, Route::at(scenario, at_us));
                }
            }
        }
        script.stop_random_clients(end_us);
        let mut at_us = end_us + settle_us;
        script.add_read_round(end_us, Route::at(scenario, end_us));
        // A cut or a pause outlasts the story. Clients read once more, and then it is ended.
        if Route::at(scenario, at_us) == Route::Pinned {
            script.add_read_round(at_us - timeout_us.min(settle_us), Route::Pinned);
            script.reconnect(at_us);
            at_us += settle_us;
        }
        // The last operations show whether the system still works. Each round is made twice, since the first try may go to a replica
        // that is down.
        for with_write in [false, false, true, true] {
            script.add_round(at_us, Route::Newest, with_write);
            at_us += timeout_us;
        }
        let limit_ms = (at_us + timeout_us).min(longest_us) / 1000;
        vec![
            ("/script".to_owned(), script.entries.into()),
            (TIME_LIMIT.to_owned(), limit_ms.into()),
        ]
    }
}

/// Where an added operation goes, if there is one leader.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Route {
    /// To the leader that its client knows.
    Known,
    /// Where the story has sent it.
    Pinned,
    /// As `Known`, and the client looks for the newest leader that it can reach.
    Newest,
}

impl Route {
    fn at(scenario: &Scenario, at_us: u64) -> Route {
        let (mut is_cut, mut paused) = (false, 0);
        for entry in scenario.script.iter().filter(|entry| entry.at.0 <= at_us) {
            match entry.intervention {
                Intervention::Cut { .. } => is_cut = true,
                // A heal that names no side heals all links.
                Intervention::Heal { from: None, .. } => is_cut = false,
                Intervention::Pause(_) => paused += 1,
                Intervention::Resume(_) => paused -= 1,
                _ => {}
            }
        }
        if is_cut || paused > 0 {
            Route::Pinned
        } else {
            Route::Newest
        }
    }
}

/// The operations that a client repeats, as entries of a script without their time.
#[derive(Default)]
struct Operations {
    writes: Vec<Json>,
    reads: Vec<Json>,
    /// Reads that wait for another client's step (a hand-over). Added writes have no hand-over, so these reads stop after the first.
    handed_reads: Vec<Json>,
}

impl Operations {
    fn of(scenario: &Scenario, client: usize) -> Operations {
        let (document, names) = (&scenario.document, &scenario.names);
        let plan = &scenario.clients[client];
        let mut all = Operations::default();
        if let ClientWorkload::Random { keys, changes } = &plan.workload {
            let rates = scenario.settings.rates[client];
            let keys = Vec::from_iter(keys.iter().map(|key| names.key(*key)));
            if rates.reads_per_s > 0.0 {
                all.reads.push(json!({ "read": keys }));
            }
            if rates.writes_per_s > 0.0 {
                all.writes.push(match changes {
                    RandomChanges::Write => json!({ "write": { keys[0]: 1 } }),
                    RandomChanges::Add => json!({ "add": { keys[0]: 1 } }),
                    RandomChanges::Items => json!({ "insert": { keys[0]: names.items.first() } }),
                });
            }
        }
        let steps = items(&document["clients"][client]["does"]);
        let script = items(&document["script"]);
        for step in steps.chain(script.filter(|entry| entry["client"] == plan.name)) {
            let mut operation = Json::Null;
            for field in ACTS.into_iter().chain(TERMS) {
                // A script can't have a lag budget of its own.
                if let Some(value) = step.get(field)
                    && field != "idempotency_key"
                    && value != "lag_budget"
                {
                    operation[field] = value.clone();
                }
            }
            let list = match (step.get("read"), step.get("after")) {
                (None, _) => &mut all.writes,
                (_, None) => &mut all.reads,
                _ => &mut all.handed_reads,
            };
            if !list.contains(&operation) {
                list.push(operation);
            }
        }
        all
    }
}

/// A story's script, with the entries that were added so far.
struct Script<'a> {
    scenario: &'a Scenario,
    entries: Vec<Json>,
    clients: Vec<Operations>,
    has_bursts: bool,
    write_rounds: usize,
}

impl<'a> Script<'a> {
    fn of(scenario: &'a Scenario, workload: Workload) -> Self {
        let clients = (0..scenario.clients.len()).map(|client| Operations::of(scenario, client));
        let mut clients = Vec::from_iter(clients);
        let has_bursts = matches!(workload, Workload::Bursts(_));
        if has_bursts {
            let keys = Vec::from_iter(
                (0..scenario.structure.keys).map(|key| scenario.names.key(KeyId(key))),
            );
            let write = clients.iter().find_map(|ops| ops.writes.first()).cloned();
            for client in &mut clients {
                client.reads.push(json!({ "read": keys }));
                client.writes.extend(write.clone());
            }
        }
        let entries = items(&scenario.document["script"]).cloned().collect();
        Script {
            scenario,
            entries,
            clients,
            has_bursts,
            write_rounds: 0,
        }
    }

    fn add_read_round(&mut self, at_us: u64, route: Route) {
        self.add_round(at_us, route, false);
    }

    fn add_write_round(&mut self, at_us: u64, route: Route) {
        self.add_round(at_us, route, true);
    }

    /// Each client makes its reads, after one of its writes if `writes` is set.
    fn add_round(&mut self, at_us: u64, route: Route, writes: bool) {
        for _ in 0..if self.has_bursts { 2 } else { 1 } {
            self.write_rounds += usize::from(writes);
            for client in 0..self.clients.len() {
                let operations = &self.clients[client];
                let mut cycle = operations.writes.iter().cycle();
                let write = writes.then(|| cycle.nth(self.write_rounds)).flatten();
                let handed_max = if self.write_rounds == 0 { READS_MAX } else { 0 };
                let handed = operations.handed_reads.iter().take(handed_max);
                let reads = &operations.reads[operations.reads.len().saturating_sub(READS_MAX)..];
                let all = write.into_iter().chain(reads).chain(handed);
                for operation in Vec::from_iter(all.cloned()) {
                    self.add_operation(at_us, route, client, operation);
                }
            }
        }
    }

    fn add_operation(&mut self, at_us: u64, route: Route, client: usize, mut operation: Json) {
        for verb in ["write", "add"] {
            let values = operation.get_mut(verb).and_then(Json::as_object_mut);
            for value in values.into_iter().flat_map(|fields| fields.values_mut()) {
                if !value.is_array() && value.get("call").is_none() {
                    *value = (FIRST_VALUE + self.entries.len()).into();
                }
            }
        }
        if self.scenario.structure.kind == ProtocolKind::SingleLeader && route != Route::Pinned {
            operation
                .as_object_mut()
                .and_then(|fields| fields.shift_remove("via"));
            operation["finds_leader"] = (route == Route::Newest).into();
        }
        operation["client"] = self.scenario.clients[client].name.as_str().into();
        self.add(at_us, operation);
    }

    /// Random clients at their full rate would make the longer run too large.
    fn stop_random_clients(&mut self, at_us: u64) {
        let mut entry = Json::Null;
        for (client, plan) in self.scenario.clients.iter().enumerate() {
            if let ClientWorkload::Random { .. } = plan.workload {
                for kind in ["reads", "writes"] {
                    entry["set"][format!("/clients/{client}/random/{kind}_per_s")] = 0.into();
                }
            }
        }
        if !entry.is_null() {
            self.add(at_us, entry);
        }
    }

    /// Ends all cuts and pauses.
    fn reconnect(&mut self, at_us: u64) {
        self.add(at_us, json!({ "heal": "all" }));
        let script = items(&self.scenario.document["script"]);
        for paused in script.filter_map(|entry| entry.get("pause")) {
            self.add(at_us, json!({ "resume": paused }));
        }
    }

    fn add(&mut self, at_us: u64, mut entry: Json) {
        entry["at_us"] = at_us.min(limits::TIME_MS.end() * 1000).into();
        self.entries.push(entry);
    }
}

/// Whether anything goes wrong in a story besides the usual lag.
pub(super) fn has_faults(scenario: &Scenario) -> bool {
    scripted_faults_us(scenario).next().is_some()
}

/// The times at which the script begins or ends a fault.
fn scripted_faults_us(scenario: &Scenario) -> impl Iterator<Item = u64> {
    let replicas = || scenario.structure.replicas();
    let is_stalled = move |at| replicas().any(|node| scenario.has_stopped_applying(node, at));
    let faults = scenario
        .script
        .iter()
        .filter(move |entry| match entry.intervention {
            Intervention::Do { .. } | Intervention::Drop(_) | Intervention::Delay { .. } => false,
            Intervention::Set(_) => is_stalled(entry.at),
            _ => true,
        });
    is_stalled(SimTime::ZERO)
        .then_some(0)
        .into_iter()
        .chain(faults.map(|entry| entry.at.0))
}

/// When faults begin or end, in order. If the script leaves a time open, the story's own run has it.
pub(super) fn fault_times_us(scenario: &Scenario) -> Vec<u64> {
    let has_trigger = |scripted: &ScriptEntry| scenario.trigger(scripted.entry).is_some();
    let mut times = Vec::new();
    if scenario.script.iter().any(has_trigger) {
        let run = run_to_end(&Arc::new(scenario.clone()), scenario.seed);
        let faults = run.records().iter().filter(|record| {
            matches!(
                record.kind,
                Kind::Crashed { .. }
                    | Kind::Restarted { .. }
                    | Kind::Cut { .. }
                    | Kind::Healed { .. }
                    | Kind::Paused { .. }
                    | Kind::Resumed { .. }
                    | Kind::Ordered { .. }
            )
        });
        times.extend(faults.map(|record| record.at.0));
    } else {
        times.extend(scripted_faults_us(scenario));
    }
    times.dedup();
    times
}

/// How long it takes until a failover is over and every timer of a fix has run out.
pub(super) fn settling_time_us(scenario: &Scenario) -> u64 {
    let settings = &scenario.settings;
    let window_us = match settings.reads {
        ReadPolicy::LeaderAfterWrite { window_us } => window_us,
        _ => 0,
    };
    let lease_us = settings
        .fencing
        .map_or(0, |fencing| fencing.lease_us + fencing.clock_error_us);
    let failover_us =
        settle_us(settings, &scenario.structure, 0) + lease_us + waits_for_followers_us(scenario);
    window_us.max(failover_us * u64::from(has_faults(scenario))) + 2 * settings.client_timeout_us
}

/// After how long a leader goes on without a follower; 0 if it has no such timer.
pub(super) fn waits_for_followers_us(scenario: &Scenario) -> u64 {
    match scenario.settings.ack {
        Ack::SemiSync { timeout_us, .. } | Ack::InSync { timeout_us, .. } => timeout_us,
        // A silent member is expelled after this time.
        Ack::Quorum if scenario.settings.options.ack_all_members => {
            scenario.settings.failure_timeout_us
        }
        _ => 0,
    }
}
