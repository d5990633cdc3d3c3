//! Turns a path of the model into a scenario that anybody can run. The scenario fixes the order of events, with times
//! that a person can follow.
//!
//! The ordinary engine runs it, and the ordinary monitors check it. [`Found::is_confirmed`] tells whether they agree
//! with the model.
//! A *path* is a sequence of the model checker's actions, and the *target* is what the search looks for, usually a broken promise
//! (a consistency guarantee).

use std::sync::Arc;

use serde_json::{Value as Json, json};
use text::language::in_english;

use super::Bounds;
use super::draws::{self, ForcedDraw};
use super::model::{Action, Model, Path, PathEntry};
use super::process::{Envelope, LogPrefix, Payload, take_oldest};
use super::target::SearchTarget;
use crate::primitives::ids::{ClientId, NodeId, OpId, Place};
use crate::primitives::names::MessageKind;
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::SimTime;
use crate::promise::{Promise, State, Violation};
use crate::protocol::{Message, Replica};
use crate::run::{self, Run};
use crate::scenario::{Delivery, Names, ProtocolKind, ReadPolicy, Scenario, limits};
use crate::view::NodeView;

/// The candidates for the time between two events, in microseconds. The first that reproduces the path is used: a person can follow
/// long gaps best, but a timer may fire in them.
const GAPS_US: [u64; 9] = [40_000, 20_000, 10_000, 5_000, 2_000, 1_000, 100, 10, 1];

/// A run that breaks a promise, or that has a certain result.
#[derive(Clone, Debug, PartialEq)]
pub struct Found {
    /// The scenario, with the order of events written into it.
    pub scenario: Arc<Scenario>,
    /// How many transitions the path has. It is 0 if the scenario's ordinary run breaks the promise, so that there is no path.
    pub steps: u32,
    /// When the run has reached the target.
    pub at: SimTime,
    /// Whether the ordinary engine and monitors agree. If not, the search has a bug.
    pub is_confirmed: bool,
    /// The monitor's violation, if a promise is broken.
    pub violation: Option<Violation>,
}

/// Writes a path as a scenario, and runs it.
pub fn replay<R: Replica>(
    original: &Scenario,
    model: &Model<R>,
    path: &Path,
    target: impl Into<SearchTarget>,
    bounds: &Bounds,
) -> Found {
    replay_with_check(original, model, path, target.into(), bounds, &|_| true)
}

/// Like [`replay`]. If the search lists results, `has_result` checks that the run has the expected one.
pub fn replay_with_check<R: Replica>(
    original: &Scenario,
    model: &Model<R>,
    path: &Path,
    target: SearchTarget,
    bounds: &Bounds,
    has_result: &dyn Fn(&dyn Run) -> bool,
) -> Found {
    let try_gap = |gap_us| {
        let has_timers = bounds.time_us > 0;
        let mut schedule = Schedule::new(gap_us, has_timers, original);
        path.entries
            .iter()
            .for_each(|entry| schedule.add(entry, model));
        let scenario = schedule.scenario(target, bounds.seed);
        let at = SimTime(schedule.now_us);
        confirm(Arc::new(scenario), at, path.steps, target, has_result)
    };
    let mut attempts = GAPS_US.into_iter().map(try_gap);
    let confirmed = attempts.find(|found| found.is_confirmed);
    confirmed.unwrap_or_else(|| try_gap(GAPS_US[0]))
}

/// The scenario's ordinary run under a seed, if that breaks a promise.
pub fn own_run(scenario: &Scenario, promise: Promise, seed: u64) -> Option<Found> {
    let mut changes = vec![("/seed", seed.into())];
    changes.extend(watch_list_with(scenario, promise).map(|watched| ("/watch", watched)));
    let scenario = Arc::new(scenario.with_all(changes).ok()?);
    let mut run = run::open(Arc::clone(&scenario), seed);
    run.seek(SimTime(u64::MAX));
    let violation = run
        .violations()
        .iter()
        .find(|violation| violation.promise == promise)?;
    Some(Found {
        scenario,
        steps: 0,
        at: run.records()[violation.at.index()].at,
        is_confirmed: true,
        violation: Some(violation.clone()),
    })
}

/// The `watch` list with which a scenario also checks this promise, or `None` if it does so already.
fn watch_list_with(scenario: &Scenario, promise: Promise) -> Option<Json> {
    // Every run checks the standard promises, so only the others are listed.
    let extra = scenario.promises().filter(|other| !other.is_standard());
    (!scenario.watches(promise)).then(|| extra.chain([promise]).map(Promise::name).collect())
}

/// A path that may end before the target, as a scenario.
pub struct PartialReplay {
    pub scenario: Scenario,
    /// When the last event happens.
    pub at: SimTime,
    /// The messages that have not arrived by then, in the order of sending, each with its id in the model.
    pub in_flight: Vec<(u32, Delivery)>,
}

/// Writes a path as a scenario whose events follow so quickly that no timer fires between them.
pub fn replay_partial<R: Replica>(
    original: &Scenario,
    model: &Model<R>,
    path: &Path,
    target: SearchTarget,
    bounds: &Bounds,
) -> PartialReplay {
    let (gap_us, has_timers) = (100, false);
    let mut schedule = Schedule::new(gap_us, has_timers, original);
    path.entries
        .iter()
        .for_each(|entry| schedule.add(entry, model));
    PartialReplay {
        scenario: schedule.scenario(target, bounds.seed),
        at: SimTime(schedule.now_us),
        in_flight: schedule.in_flight,
    }
}

/// Runs a scenario up to `at`, and checks that it has reached the target.
fn confirm(
    scenario: Arc<Scenario>,
    at: SimTime,
    steps: u32,
    target: SearchTarget,
    has_result: &dyn Fn(&dyn Run) -> bool,
) -> Found {
    let mut run = run::open(Arc::clone(&scenario), scenario.seed);
    run.seek(at);
    let (is_confirmed, violation) = match target {
        SearchTarget::Results => (has_result(&*run), None),
        SearchTarget::Broken(promise) => {
            let mut violations = run.violations().iter();
            let violation = violations.find(|violation| promise == violation.promise);
            let is_broken = run.verdict(promise).state == State::Broken;
            (is_broken, violation.cloned())
        }
        SearchTarget::TwoLeaders => {
            let is_serving = |node: &&NodeView| node.up && node.logs.iter().any(|log| log.serving);
            (run.nodes().iter().filter(is_serving).count() > 1, None)
        }
    };
    Found {
        steps,
        at,
        is_confirmed,
        violation,
        scenario,
    }
}

/// Assigns a time in the run to each entry of a path.
struct Schedule<'a> {
    original: &'a Scenario,
    names: &'a Names,
    /// The replicas that requests must go to.
    forced_draws: Vec<ForcedDraw>,
    has_timers: bool,
    gap_us: u64,
    now_us: u64,
    /// Maps a process and a deadline in the model to the time at which that timer fires in the run, in microseconds.
    /// They differ because messages and steps take time in the run, so the timer is set later.
    timers: SortedMap<(Place, u32), u64>,
    /// The messages in flight with their ids, in the order of sending.
    in_flight: Vec<(u32, Delivery)>,
    deliveries: Vec<Json>,
    /// How many messages of each kind each sender has sent to each receiver.
    sent: SortedMap<(Place, Place, MessageKind), u32>,
    script: Vec<Json>,
    /// Each time that a replica began to apply writes, in order.
    applied: Vec<ApplyInterval>,
    /// For each replica, the writes that it has not shown yet, with their index in `applied`.
    applying: SortedMap<NodeId, SortedMap<LogPrefix, usize>>,
    /// The times of each client's steps.
    clients: Vec<ClientSchedule>,
    /// For each step that waits for a hand-over: when that is sent, and whether it has failed.
    handovers: SortedMap<OpId, (u64, bool)>,
}

/// When a replica began to apply some writes, and when it showed them, if it has.
struct ApplyInterval {
    start_us: u64,
    end_us: Option<u64>,
}

#[derive(Clone, Default)]
struct ClientSchedule {
    /// How long the client waited before each step so far.
    waits_ms: Vec<u64>,
    /// When its last step ended.
    ready_us: u64,
}

impl<'a> Schedule<'a> {
    fn new(gap_us: u64, has_timers: bool, scenario: &'a Scenario) -> Self {
        Schedule {
            original: scenario,
            names: &scenario.names,
            forced_draws: Vec::new(),
            has_timers,
            gap_us,
            now_us: 0,
            timers: SortedMap::default(),
            in_flight: Vec::new(),
            deliveries: Vec::new(),
            sent: SortedMap::default(),
            script: Vec::new(),
            applied: Vec::new(),
            applying: SortedMap::default(),
            clients: vec![ClientSchedule::default(); scenario.clients.len()],
            handovers: SortedMap::default(),
        }
    }

    /// When the wait of a client's next step begins, and whether a failed hand-over makes it skip the step at once.
    fn wait_start(&self, client: ClientId) -> (u64, bool) {
        let schedule = &self.clients[usize::from(client.0)];
        let number = schedule.waits_ms.len() as u32;
        match self.handovers.get(OpId { client, number }) {
            Some((failed_us, true)) => (schedule.ready_us.max(*failed_us), true),
            handover => handover.copied().unwrap_or((schedule.ready_us, false)),
        }
    }

    fn add<R: Replica>(&mut self, entry: &PathEntry, model: &Model<R>) {
        let process = model.process_of(entry.action);
        let at_us = self.now_us + self.gap_us;
        let mut skipped_us = None;
        let now_us = match entry.action {
            Action::Start(_) => 0,
            // A timer fires by itself, so it needs no gap.
            Action::FireTimer(_) => self.fires_us(process, entry.at_us),
            // Clients wait for whole milliseconds.
            Action::BeginStep(client, _) => {
                let (ready_us, skips) = self.wait_start(client);
                skipped_us = skips.then_some(ready_us);
                ready_us + (at_us - ready_us).next_multiple_of(1000)
            }
            Action::Deliver(message) if self.endpoints(model.envelope(message)).is_none() => {
                self.now_us
            }
            _ => at_us,
        };
        self.now_us = self.now_us.max(now_us);
        for due in &entry.timers {
            let after_us = u64::from(due.saturating_sub(entry.at_us));
            // If the process has set a timer with this deadline before, the later of the two counts.
            let fires_us = self.timers.or_insert((process, *due), 0);
            *fires_us = (*fires_us).max(now_us + after_us);
        }
        let name = |node: NodeId| &self.names.nodes[usize::from(node.0)];
        match entry.action {
            Action::Start(_) | Action::FireTimer(_) => {}
            Action::ApplyWrites(node, partition) => {
                if let Some(index) = take_oldest(self.applying_at(node), partition) {
                    self.applied[index].end_us = Some(self.now_us);
                }
            }
            Action::Deliver(message) => match &model.envelope(message).payload {
                Payload::HandOver(handed) => {
                    (self.handovers).insert(handed.to, (self.now_us, handed.has_failed()))
                }
                _ => self.add_delivery(message, time_field(self.now_us)),
            },
            Action::Drop(message) => self.add_delivery(message, json!({ "lost": true })),
            Action::BeginStep(id, choice) => {
                let (ready_us, _) = self.wait_start(id);
                let client = &mut self.clients[usize::from(id.0)];
                let step = client.waits_ms.len() as u32;
                if model.choices(id, step) > 1 {
                    self.forced_draws
                        .extend(draws::forced_draws(self.original, id, step, choice));
                }
                client.waits_ms.push((self.now_us - ready_us) / 1000);
            }
            Action::Crash(node) => {
                self.applying.remove(node);
                self.add_script_entry(json!({ "crash": name(node) }));
            }
            Action::StartElection(node) => {
                self.add_script_entry(json!({ "promote": name(node), "forced": true }))
            }
            Action::Restart(node) => self.add_script_entry(json!({ "restart": name(node) })),
        }
        if let (Place::Node(node), Some(prefix)) = (process, entry.applying) {
            let index = self.applied.len();
            self.applying_at(node).insert(prefix, index);
            self.applied.push(ApplyInterval {
                start_us: self.now_us,
                end_us: None,
            });
        }
        if let Some(ClientId(client)) = entry.unblocks {
            self.clients[usize::from(client)].ready_us = skipped_us.unwrap_or(self.now_us);
        }
        for message in &entry.sent {
            let Some((from, to)) = self.endpoints(model.envelope(*message)) else {
                continue;
            };
            let kind = model.envelope(*message).kind();
            let number = self.sent.or_insert((from, to, kind), 0);
            *number += 1;
            let delivery = Delivery {
                from,
                to,
                message: kind,
                number: *number,
                arrives: None,
            };
            self.in_flight.push((*message, delivery));
        }
    }

    fn add_script_entry(&mut self, entry: Json) {
        self.script
            .push(with_fields(entry, time_field(self.now_us)));
    }

    fn applying_at(&mut self, node: NodeId) -> &mut SortedMap<LogPrefix, usize> {
        self.applying.or_insert(node, SortedMap::default())
    }

    /// The first `apply_ms`, and the entries of the script that change it whenever a replica begins to apply something.
    /// What the path does not apply is shown at `last_us`.
    fn apply_times(&self, last_us: u64) -> (Json, Vec<Json>) {
        let apply_ms = |interval: &ApplyInterval| {
            let us = interval.end_us.unwrap_or(last_us) - interval.start_us;
            if us.is_multiple_of(1000) {
                json!(us / 1000)
            } else {
                json!(us as f64 / 1000.0)
            }
        };
        let mut entries = Vec::new();
        for [previous, interval] in self.applied.array_windows() {
            if apply_ms(previous) != apply_ms(interval) {
                let entry = json!({ "set": { "/protocol/apply_ms": apply_ms(interval) } });
                entries.push(with_fields(entry, time_field(interval.start_us)));
            }
        }
        (self.applied.first().map_or(json!(0), apply_ms), entries)
    }

    /// The sender and the receiver of a message in the run. It is `None` for a hand-over, and for a message that stays
    /// within a client that coordinates.
    fn endpoints<M: Message>(&self, envelope: &Envelope<M>) -> Option<(Place, Place)> {
        if !self.original.clients_coordinate() && !matches!(envelope.payload, Payload::HandOver(_))
        {
            return Some((envelope.from, envelope.to));
        }
        let Payload::Peer(message) = &envelope.payload else {
            return None;
        };
        let end = |process: Place| match (process, message.carries().op) {
            (Place::Node(node), Some(op)) => self.original.place_of(node, op),
            _ => process,
        };
        Some((end(envelope.from), end(envelope.to)))
    }

    /// When a timer fires in the run, in microseconds, if it fires at this time in the search.
    fn fires_us(&self, process: Place, at_us: u32) -> u64 {
        let timers = (self.timers.iter()).filter(|((owner, _), _)| *owner == process);
        let due = timers.take_while(|((_, due), _)| *due <= at_us).last();
        due.map_or(at_us.into(), |(_, fires_us)| *fires_us)
    }

    /// Removes a message from those in flight, and adds its arrival or loss to `deliveries`.
    fn add_delivery(&mut self, message: u32, outcome: Json) {
        if let Some(index) = self.in_flight.iter().position(|(id, _)| *id == message) {
            let (_, delivery) = self.in_flight.remove(index);
            self.deliveries
                .push(with_fields(self.delivery_json(&delivery), outcome));
        }
    }

    /// How `deliveries` names a message.
    fn delivery_json(&self, delivery: &Delivery) -> Json {
        let name = |place| in_english(|| self.names.place(place));
        let (from, to) = (name(delivery.from), name(delivery.to));
        json!({ "message": delivery.message.name(), "from": from, "to": to, "number": delivery.number })
    }

    /// Writes the schedule into a copy of the original scenario.
    fn scenario(&self, target: SearchTarget, seed: u64) -> Scenario {
        let original = self.original;
        let seed = match self.forced_draws[..] {
            [] => seed,
            _ => draws::seed_for(original, &self.forced_draws),
        };
        let mut document = {
            let mut stripped = original.clone();
            stripped.remove_step_captions();
            stripped.document
        };
        let mut after_us = self.now_us;
        let mut deliveries = self.deliveries.clone();
        // Messages that did not matter arrive after everything else.
        for (_, delivery) in &self.in_flight {
            after_us += self.gap_us;
            let entry = self.delivery_json(delivery);
            deliveries.push(with_fields(entry, time_field(after_us)));
        }
        after_us += self.gap_us;
        let clients = document.get_mut("clients").and_then(Json::as_array_mut);
        for ((client, schedule), id) in clients.into_iter().flatten().zip(&self.clients).zip(0..) {
            let steps = client.get_mut("does").and_then(Json::as_array_mut);
            for (number, step) in steps.into_iter().flatten().enumerate() {
                let next_ms = if number == schedule.waits_ms.len() {
                    (after_us - self.wait_start(ClientId(id)).0).div_ceil(1000)
                } else {
                    self.gap_us.div_ceil(1000)
                };
                let wait_ms = schedule.waits_ms.get(number).copied();
                step["wait_ms"] = wait_ms.unwrap_or(next_ms).into();
            }
        }
        for field in ["goal", "puzzle", "narration", "backups"] {
            if let Some(fields) = document.as_object_mut() {
                fields.remove(field);
            }
        }
        document["seed"] = seed.into();
        let (apply_ms, apply_times) = self.apply_times(after_us);
        document["script"] = [self.script.clone(), apply_times].concat().into();
        document["deliveries"] = deliveries.into();
        document["expect"] = match target.promise() {
            Some(promise) => json!({ "broken": [promise.name()] }),
            None => json!({}),
        };
        if let Some(watched) = target
            .promise()
            .and_then(|promise| watch_list_with(original, promise))
        {
            document["watch"] = watched;
        }
        // Leaves time until nothing more happens.
        let end_ms = after_us.div_ceil(1000) + 1_000;
        document["limits"] = json!({ "time_ms": end_ms });
        let protocol = &mut document["protocol"];
        // In the search, a disk has written everything before the next event.
        protocol["disk_ms"] = 0.into();
        // In the search, a crash takes the whole machine, which closes no connection.
        if let Some(notice_crashes) = protocol.get_mut("notice_crashes") {
            *notice_crashes = false.into();
        }
        if original.structure.kind != ProtocolKind::Leaderless {
            protocol["apply_ms"] = apply_ms;
        }
        if !self.has_timers && original.structure.kind == ProtocolKind::SingleLeader {
            // The script says which replica starts an election, and when. So timers must not do it.
            let max_ms = *limits::TIMEOUT_MS.end();
            protocol["heartbeat_ms"] = (max_ms - 1).into();
            protocol["failure_timeout_ms"] = max_ms.into();
            protocol["resend_ms"] = max_ms.into();
        }
        if document.get("network").is_none() {
            document["network"] = json!({});
        }
        let network = &mut document["network"];
        for field in ["loss_percent", "duplicate_percent", "reorder_percent"] {
            if network.get(field).is_some() {
                network[field] = 0.into();
            }
        }
        // Instead, each message has its own delivery time.
        if original.structure.kind != ProtocolKind::Leaderless {
            network["replication_lag_ms"] = 0.into();
            if let Some(spikes) = network.get_mut("lag_spikes") {
                *spikes = Json::Null;
            }
        }
        if let ReadPolicy::SessionToken { .. } = original.settings.reads
            && !self.has_timers
        {
            document["reads"]["wait_ms"] = 0.into();
        }
        let network = &mut document["network"];
        if !self.has_timers {
            // Without timers, clients wait as long as it takes.
            network["client_timeout_ms"] = end_ms.into();
        }
        // If the new times exceed a limit, the original scenario is used. It is confirmed only if its own run reaches
        // the target.
        Scenario::from_document(document).unwrap_or_else(|_| original.clone())
    }
}

/// A moment as a field of the scenario.
fn time_field(us: u64) -> Json {
    match us % 1000 {
        0 => json!({ "at_ms": us / 1000 }),
        _ => json!({ "at_us": us }),
    }
}

/// A JSON object with more fields.
fn with_fields(mut entry: Json, more: Json) -> Json {
    if let (Some(entry), Json::Object(more)) = (entry.as_object_mut(), more) {
        entry.extend(more);
    }
    entry
}
