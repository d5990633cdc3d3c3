//! Variations of a scenario's timing, under which a fix is tested. The *story* is the scenario without the fix, and the
//! *incident* is its violation.
//!
//! Seeds vary the delays of messages, if the story has jitter. They don't vary when clients act, when faults come, when clients give
//! up, or how long applying takes. A fix that only suits these times cures nothing. So it is tested in *trials*, each with one
//! [`Timing`]. The *script* is the story's list of timed faults.

use std::fmt;

use serde_json::{Value as Json, json};
use text::language::joined;
use text::tr;

use super::computed::has_unplanned_promotion;
use super::items;
use super::workload::{Workload, fault_times_us, has_faults, waits_for_followers_us};
use crate::primitives::delay::Delay;
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::scenario::{
    AckWhen, ClientOperation, ClientWorkload, ProtocolKind, ReadPolicy, Scenario, limits,
};

/// How many times as long a patient client waits for an answer.
const PATIENCE_FACTOR: u64 = 10;
/// How many gaps between the script's entries `Pace::LongFaults` stretches, at most. Each makes the run longer.
const PAUSES_MAX: usize = 3;
/// How many faults get a run with a single write after them, at most.
const SINGLE_WRITES_MAX: usize = 2;
/// The `jitter` for a story whose delays never vary.
const JITTER: u32 = 3;

/// How the times of a story are changed. As text, it is a condition: "clients wait half as long between their steps".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    pace: Pace,
    /// How long clients wait for an answer, if that is longer than in the story.
    client_timeout_ms: Option<u64>,
    /// If a fix adds failover managers: how many the story has. The added ones suffer each fault that hits the first manager.
    story_managers: Option<u8>,
    /// What clients do besides their own steps.
    pub(super) workload: Option<Workload>,
}

/// When things happen. A factor is in halves: 1 is half as long, and 4 is twice as long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pace {
    AsWritten,
    /// The waits of clients change by this factor.
    Clients(u64),
    /// The waits of clients and the times of the script change by this factor.
    Story(u64),
    /// The first pauses between the entries of the script are longer by this much.
    LongFaults {
        by_us: u64,
    },
    /// Followers take this long to show a write that they have.
    SlowApply {
        us: u64,
    },
    /// With reads that go to the leader for a window after each write: a client reads just after that window, and followers take
    /// twice the window to show the write.
    BeyondWindow {
        window_us: u64,
    },
    /// One replica gets its writes this much later, and the script leaves the others time to acknowledge them.
    SlowReplica {
        node: NodeId,
        by_us: u64,
    },
    /// Constant delays vary.
    Jitter,
    /// The jitter (the ratio of a delay's 99th percentile to its median) is squared, so that rare delays come often.
    MoreJitter,
}

/// What a violation in a trial says about a fix.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    /// The trial only changes the story's times, so any violation counts against the fix.
    Story,
    /// The trial can add other causes. A violation counts if it has a cause of the incident, and is only a caveat otherwise.
    Incident,
    /// The trial is harder than the incident. A violation is only a caveat.
    Beyond,
}

impl Timing {
    /// The trials of `changed`, which is `story` with a fix. The first has the story's own times. The second adds client operations,
    /// and shows what the fix costs.
    pub(super) fn trials(story: &Scenario, changed: &Scenario) -> Vec<(Timing, Scope)> {
        // Managers that the fix adds must not escape the faults only because the script does not name them.
        let story_managers = Some(story.structure.managers)
            .filter(|count| (1..changed.structure.managers).contains(count));
        let mut all = Vec::new();
        // `workload` is `None` if clients make only the story's own operations.
        let mut add = |pace, workload, scope| {
            let timing = Timing {
                pace,
                client_timeout_ms: None,
                story_managers,
                workload,
            };
            all.push((timing, scope));
        };
        let (has_faults, slow_apply) = (has_faults(story), Pace::slow_apply(changed));
        add(Pace::AsWritten, None, Scope::Story);
        if has_faults {
            add(Pace::AsWritten, Some(Workload::Writes), Scope::Incident);
        }
        add(Pace::AsWritten, Some(Workload::Reads), Scope::Incident);
        for fault in 0..fault_times_us(story).len().min(SINGLE_WRITES_MAX) {
            let workload = Some(Workload::OneWrite(fault));
            add(Pace::AsWritten, workload, Scope::Incident);
        }
        // A fix that raises a timeout may just outlast the story's faults, so longer faults count against it. If it raises none, they
        // only add a caveat.
        let timeouts_us = |scenario: &Scenario| {
            [
                waits_for_followers_us(scenario),
                scenario.settings.failure_timeout_us,
            ]
        };
        let pairs = timeouts_us(story).into_iter().zip(timeouts_us(changed));
        let raised_us = pairs.filter_map(|(old, new)| (new > old).then_some(new));
        let (timeout_us, scope) = match raised_us.max() {
            Some(us) => (us, Scope::Incident),
            None => (waits_for_followers_us(changed), Scope::Beyond),
        };
        if has_faults && timeout_us > 0 {
            let by_us = 4 * timeout_us;
            add(Pace::LongFaults { by_us }, Some(Workload::Writes), scope);
        }
        // A jitter of 1 means constant delays.
        if jitter(changed) > Some(1.0) {
            add(Pace::MoreJitter, None, Scope::Beyond);
        }
        let has_times =
            changed.script.iter().any(|entry| entry.at.0 > 0) || !changed.deliveries.is_empty();
        for halves in [1, 4] {
            add(Pace::Clients(halves), None, Scope::Story);
            if has_times {
                add(Pace::Story(halves), None, Scope::Story);
            }
        }
        if let Some(pace) = slow_apply {
            add(pace, None, Scope::Incident);
        }
        // If the script promotes a fixed follower after a fault, an operator would hardly pick the slow one. So that is only a
        // caveat.
        let scope = if has_unplanned_promotion(story) {
            Scope::Beyond
        } else {
            Scope::Incident
        };
        for pace in Pace::slow_replicas(changed) {
            add(pace, has_faults.then_some(Workload::Reads), scope);
        }
        let mut varied = Pace::AsWritten;
        if jitter(changed) == Some(1.0) {
            varied = Pace::Jitter;
            add(varied, None, Scope::Story);
        }
        if let ReadPolicy::LeaderAfterWrite { window_us } = changed.settings.reads {
            add(Pace::BeyondWindow { window_us }, None, Scope::Beyond);
        }
        if has_faults {
            for (trips, pace) in [(0, slow_apply.unwrap_or(varied)), (1, varied), (3, varied)] {
                add(pace, Some(Workload::Bursts(trips)), Scope::Beyond);
            }
        }
        all
    }

    /// The `jitter` that it gives a scenario, if it raises that.
    pub(super) fn more_jitter(self, scenario: &Scenario) -> Option<f64> {
        let current = jitter(scenario)?;
        (self.pace == Pace::MoreJitter).then(|| (current * current).min(*limits::JITTER.end()))
    }

    /// Whether clients that give up could hide a violation in it.
    pub(super) fn may_need_patience(self) -> bool {
        self.client_timeout_ms.is_none()
            && match self.pace {
                Pace::LongFaults { .. } => true,
                Pace::SlowReplica { .. } | Pace::MoreJitter => false,
                _ => self.workload.is_none(),
            }
    }

    /// This timing with patient clients. If the leader waits for its followers even longer than they do, or a failover
    /// takes longer, there is a second one, in which they see what happens then.
    pub(super) fn patient(self, scenario: &Scenario) -> Vec<Timing> {
        let mut timeouts_us = vec![PATIENCE_FACTOR * scenario.settings.client_timeout_us];
        let longest_us = waits_for_followers_us(scenario).max(scenario.settings.failure_timeout_us);
        if 2 * longest_us > timeouts_us[0] {
            timeouts_us.push(2 * longest_us);
        }
        let timing = |us: u64| Timing {
            client_timeout_ms: Some((us / 1000).min(*limits::TIMEOUT_MS.end())),
            ..self
        };
        timeouts_us.into_iter().map(timing).collect()
    }

    /// The scenario with this timing. `None` if that changes nothing, or if the scenario does not allow it.
    pub(super) fn applied_to(&self, scenario: &Scenario) -> Option<Scenario> {
        let changes = self.changes(scenario);
        if changes.is_empty() {
            return None;
        }
        let changes = changes
            .iter()
            .map(|(pointer, value)| (pointer.as_str(), value.clone()));
        scenario.with_all(changes).ok()
    }

    /// What gives a scenario this timing: JSON pointers, and the new value at each. If things happen later, the run
    /// ends later too.
    pub fn changes(&self, scenario: &Scenario) -> Vec<(String, Json)> {
        let mut changes = Vec::new();
        let shared = (self.story_managers).and_then(|count| with_shared_faults(scenario, count));
        if let Some(shared) = &shared {
            changes.push(("/script".to_owned(), shared.document["script"].clone()));
        }
        let scenario = shared.as_ref().unwrap_or(scenario);
        let mut extra_us = self.pace.move_clients(scenario, &mut changes);
        match self.pace {
            Pace::Story(halves) => {
                extra_us = extra_us.max(move_script(scenario, halves, &mut changes))
            }
            Pace::SlowReplica { node, by_us } => {
                extra_us += slow_replica(scenario, node, by_us, &mut changes)
            }
            Pace::MoreJitter => changes.push((
                "/network/jitter".to_owned(),
                json!(self.more_jitter(scenario)),
            )),
            Pace::LongFaults { by_us } => extra_us = spread_script(scenario, by_us, &mut changes),
            Pace::SlowApply { us } => extra_us += slow_apply(scenario, us, &mut changes),
            Pace::BeyondWindow { window_us } => {
                extra_us += slow_apply(scenario, 2 * window_us, &mut changes);
            }
            Pace::Jitter => changes.push(("/network/jitter".to_owned(), json!(JITTER))),
            Pace::AsWritten | Pace::Clients(_) => {}
        }
        if let Some(ms) = self.client_timeout_ms {
            changes.push(("/network/client_timeout_ms".to_owned(), json!(ms)));
            for entry in 0..scenario.script.len() {
                let pointer = format!("/script/{entry}/set/~1network~1client_timeout_ms");
                if scenario.document.pointer(&pointer).is_some() {
                    changes.push((pointer, json!(ms)));
                }
            }
            extra_us += ms * 1000;
        }
        if extra_us > 0 {
            let end_ms = (scenario.limits.time.0 + extra_us) / 1000;
            let end_ms = end_ms.min(*limits::RUN_MS.end());
            changes.push(("/limits/time_ms".to_owned(), json!(end_ms)));
        }
        if let Some(workload) = self.workload {
            let retimed = Timing {
                workload: None,
                story_managers: None,
                ..*self
            }
            .applied_to(scenario);
            changes.extend(workload.changes(retimed.as_ref().unwrap_or(scenario)));
        }
        changes
    }
}

impl Pace {
    /// Slow applying, within limits: waiting clients still get their answer, and a window after a write is still long enough.
    fn slow_apply(scenario: &Scenario) -> Option<Pace> {
        let us = match scenario.settings.reads {
            ReadPolicy::LeaderAfterWrite { window_us } => window_us / 4,
            _ => scenario.settings.client_timeout_us / 2,
        };
        (scenario.structure.kind != ProtocolKind::Leaderless && us > scenario.settings.apply_us)
            .then_some(Pace::SlowApply { us })
    }

    /// Each follower in turn or, without a leader, each replica. None is so slow that a timeout fires.
    fn slow_replicas(scenario: &Scenario) -> impl Iterator<Item = Pace> {
        let (settings, structure) = (&scenario.settings, &scenario.structure);
        let mut limit_us = settings.client_timeout_us.min(settings.failure_timeout_us);
        if let ReadPolicy::LeaderAfterWrite { window_us } = settings.reads {
            limit_us = limit_us.min(window_us);
        }
        let leaders = usize::from(structure.kind == ProtocolKind::SingleLeader);
        structure
            .replicas()
            .skip(leaders)
            .map(move |node| Pace::SlowReplica {
                node,
                by_us: limit_us / 8,
            })
    }

    /// Adds the changes of the clients. Returns how much later the last of them is done, at most.
    fn move_clients(self, scenario: &Scenario, changes: &mut Vec<(String, Json)>) -> u64 {
        let mut extra_us = 0;
        for (client, plan) in scenario.clients.iter().enumerate() {
            let ClientWorkload::Steps(steps) = &plan.workload else {
                if let Pace::Clients(halves) | Pace::Story(halves) = self {
                    let rates = scenario.settings.rates[client];
                    for (name, rate) in
                        [("writes", rates.writes_per_s), ("reads", rates.reads_per_s)]
                    {
                        let rate = (rate * 2.0 / halves as f64).min(*limits::RATE_PER_S.end());
                        changes.push((
                            format!("/clients/{client}/random/{name}_per_s"),
                            json!(rate),
                        ));
                    }
                }
                continue;
            };
            let (mut added_us, mut follows_write) = (0, false);
            for (index, step) in steps.iter().enumerate() {
                let is_read = matches!(step.act.operation, ClientOperation::Read(_));
                let wait_us = match self {
                    Pace::Clients(halves) | Pace::Story(halves) => step.wait_us * halves / 2,
                    Pace::SlowReplica { .. } if has_faults(scenario) => 2 * step.wait_us,
                    Pace::BeyondWindow { window_us } if is_read && follows_write => window_us,
                    _ => step.wait_us,
                };
                follows_write = !is_read;
                if wait_us != step.wait_us {
                    let wait_ms = (wait_us / 1000).min(*limits::TIME_MS.end());
                    changes.push((
                        format!("/clients/{client}/does/{index}/wait_ms"),
                        json!(wait_ms),
                    ));
                    added_us += wait_us.saturating_sub(step.wait_us);
                }
            }
            extra_us = extra_us.max(added_us);
        }
        extra_us
    }
}

fn jitter(scenario: &Scenario) -> Option<f64> {
    match scenario.settings.network.replication {
        Delay::LogNormal { p99_over_p50, .. } => Some(p99_over_p50),
        _ => None,
    }
}

/// Adds the changes that slow down the links of one replica to the others. The story no longer holds back what those get.
/// Returns how much later it ends.
fn slow_replica(
    scenario: &Scenario,
    node: NodeId,
    by_us: u64,
    changes: &mut Vec<(String, Json)>,
) -> u64 {
    let name = scenario.names.node(node);
    let others = scenario.structure.replicas().filter(|other| *other != node);
    let others = Vec::from_iter(others.map(|other| scenario.names.node(other)));
    let entry = json!({ "at_ms": 0, "slow": name, "from": others, "by_ms": by_us / 1000 });
    let script = items(&scenario.document["script"]);
    let script = script.cloned().chain([entry]).collect();
    changes.push(("/script".to_owned(), script));
    let extra_us = move_script(scenario, 4, changes) + 4 * by_us;
    let mut pinned = Vec::from_iter(items(&scenario.document["deliveries"]).cloned());
    pinned.retain(|delivery| delivery["to"] == name && delivery["lost"] == true);
    // A slow link delays all logs alike. Here the other logs can also overtake the first write.
    if scenario.structure.partitions > 1 && pinned.is_empty() {
        pinned.extend(others.iter().map(|from| json!({ "message": "append", "from": from, "to": name, "at_us": scenario.settings.client_timeout_us / 2 })));
    }
    changes.push(("/deliveries".to_owned(), pinned.into()));
    extra_us
}

/// Adds the change of the time to apply. Returns how much later the clients are done, at most.
fn slow_apply(scenario: &Scenario, us: u64, changes: &mut Vec<(String, Json)>) -> u64 {
    let ms = (us / 1000).min(*limits::WORK_MS.end() as u64);
    changes.push(("/protocol/apply_ms".to_owned(), json!(ms)));
    let is_waited_for = scenario.settings.ack_when == AckWhen::Applied;
    let steps = u64::from(is_waited_for) * scenario.step_ops().count() as u64;
    (steps + 1) * ms * 1000
}

/// The scenario with each entry about the first failover manager repeated for those after the story's own. `None` if it has
/// no such entry.
fn with_shared_faults(scenario: &Scenario, story_managers: u8) -> Option<Scenario> {
    let mut managers = scenario.structure.managers();
    let first = json!(scenario.names.nodes[usize::from(managers.next()?.0)]);
    let entries = items(&scenario.document["script"]);
    let mut script: Vec<Json> = entries.clone().cloned().collect();
    for added in managers.skip(usize::from(story_managers) - 1) {
        let name = json!(scenario.names.nodes[usize::from(added.0)]);
        for entry in entries.clone() {
            let mut copy = entry.clone();
            replace(&mut copy, &first, &name);
            script.extend((copy != *entry).then_some(copy));
        }
    }
    let is_longer = script.len() > entries.count();
    is_longer.then(|| scenario.with("/script", script.into()).ok())?
}

fn replace(json: &mut Json, old: &Json, new: &Json) {
    match json {
        Json::Array(list) => list.iter_mut().for_each(|item| replace(item, old, new)),
        Json::Object(map) => map.values_mut().for_each(|value| replace(value, old, new)),
        _ if json == old => json.clone_from(new),
        _ => {}
    }
}

/// The different times in the script, in order.
fn script_times(scenario: &Scenario) -> Vec<SimTime> {
    let mut times: Vec<SimTime> = scenario.script.iter().map(|entry| entry.at).collect();
    times.dedup();
    times
}

/// Adds the changes that make the first pauses of the script longer. Returns how much later it ends.
fn spread_script(scenario: &Scenario, by_us: u64, changes: &mut Vec<(String, Json)>) -> u64 {
    let (times, mut extra_us) = (script_times(scenario), 0);
    for entry in &scenario.script {
        let pauses = times.partition_point(|at| *at < entry.at).min(PAUSES_MAX);
        extra_us = pauses as u64 * by_us;
        for (name, per_ms) in [("at_ms", 1), ("at_us", 1000)] {
            let pointer = format!("/script/{}/{name}", entry.entry);
            if let Some(time) = scenario.document.pointer(&pointer).and_then(Json::as_f64) {
                let time = time as u64 + extra_us / 1000 * per_ms;
                changes.push((pointer, json!(time.min(limits::TIME_MS.end() * per_ms))));
            }
        }
    }
    extra_us
}

/// Adds the changes of all times in the script and the deliveries. Returns how much later the script ends.
fn move_script(scenario: &Scenario, halves: u64, changes: &mut Vec<(String, Json)>) -> u64 {
    for list in ["script", "deliveries"] {
        for (index, entry) in items(&scenario.document[list]).enumerate() {
            for (name, per_ms) in [
                ("at_ms", 1),
                ("at_us", 1000),
                ("as_of_ms", 1),
                ("within_ms", 1),
            ] {
                if let Some(time) = entry[name].as_f64() {
                    let time = (time as u64 * halves / 2).min(limits::TIME_MS.end() * per_ms);
                    changes.push((format!("/{list}/{index}/{name}"), json!(time)));
                }
            }
        }
    }
    let last_us = scenario.script.last().map_or(0, |entry| entry.at.0);
    (last_us * halves / 2).saturating_sub(last_us)
}

impl fmt::Display for Timing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let times = |halves: u64| match halves {
            1 => tr!(context: "… as long", "half").to_owned(),
            _ => tr!(context: "… as long", "twice").to_owned(),
        };
        let pace = match self.pace {
            Pace::AsWritten => None,
            Pace::Clients(halves) => Some(tr!(
                "clients wait {twice} as long between their steps",
                twice = times(halves)
            )),
            Pace::Story(halves) => Some(tr!(
                "all waits and faults take {twice} as long",
                twice = times(halves)
            )),
            Pace::LongFaults { by_us } => {
                Some(tr!("faults last {ms} ms longer", ms = by_us / 1000))
            }
            Pace::SlowApply { us } => Some(tr!(
                "followers take {ms} ms to apply a write",
                ms = us / 1000
            )),
            Pace::BeyondWindow { window_us } => Some(tr!(
                "followers are more than {ms} ms behind",
                ms = window_us / 1000
            )),
            Pace::SlowReplica { .. } => {
                Some(tr!("one replica is slower than the others").to_owned())
            }
            Pace::MoreJitter => Some(tr!("delays vary more").to_owned()),
            Pace::Jitter => Some(tr!("delays vary").to_owned()),
        };
        let patience = self
            .client_timeout_ms
            .map(|ms| tr!("clients wait {ms} ms for an answer"));
        let managers = self
            .story_managers
            .map(|_| tr!("the new managers suffer the same faults as the first").to_owned());
        let workload = self.workload.map(|workload| match workload {
            Workload::Reads => tr!("clients go on after the story").to_owned(),
            Workload::OneWrite(_) | Workload::Writes | Workload::Bursts(_) => {
                tr!("clients also write after each fault").to_owned()
            }
        });
        let all = Vec::from_iter([workload, pace, patience, managers].into_iter().flatten());
        f.write_str(&joined(&all, &|one, other| tr!("{one}, and {other}")))
    }
}
