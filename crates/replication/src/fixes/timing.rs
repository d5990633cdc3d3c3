//! Tells a story with other timings.
//!
//! Seeds vary the delays of messages, if the story lets them. They don't vary when clients act, when faults come, when
//! clients give up, or how long applying takes. A change that only suits these times cures nothing.

use std::fmt;

use serde_json::{Value as Json, json};
use text::language::joined;
use text::tr;

use super::workload::{Workload, fault_times_us, has_faults};
use crate::primitives::delay::Delay;
use crate::primitives::time::SimTime;
use crate::scenario::{
    Ack, AckWhen, ClientOperation, Does, ProtocolKind, ReadPolicy, Scenario, limits,
};

/// How many times as long a patient client waits for an answer.
const PATIENCE: u64 = 10;
/// How many pauses of a script get longer, at most. Each makes the run longer.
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
    /// If a fix adds failover managers: how many the story has. The others suffer each fault of the first one.
    had_managers: Option<u8>,
    /// What clients do besides their own steps.
    pub(super) workload: Option<Workload>,
}

/// When things happen. A factor is in halves: 1 is half as long, and 4 is twice as long.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
enum Pace {
    AsWritten,
    /// The waits of clients change by this factor.
    Clients(u64),
    /// The times of the script change too.
    Story(u64),
    /// The first pauses between the entries of the script are longer by this much.
    LongFaults {
        by_us: u64,
    },
    /// Followers take this long to show a write that they have.
    SlowApply {
        us: u64,
    },
    /// A client reads when its window after a write has just ended, and followers take twice as long to show the write.
    BeyondWindow {
        window_us: u64,
    },
    /// Delays vary.
    Jitter,
}

impl Timing {
    /// The story's own times.
    const AS_WRITTEN: Timing = Timing {
        pace: Pace::AsWritten,
        client_timeout_ms: None,
        had_managers: None,
        workload: None,
    };

    /// The other times at which things could happen in `changed`, which is `story` with a fix.
    pub(super) fn paces(story: &Scenario, changed: &Scenario) -> Vec<Timing> {
        let has_times = changed.script.iter().any(|entry| entry.at.0 > 0);
        let mut paces = Vec::new();

        for halves in [1, 4] {
            paces.push(Pace::Clients(halves));
            if has_times || !changed.deliveries.is_empty() {
                paces.push(Pace::Story(halves));
            }
        }
        paces.extend(Pace::slow_apply(changed));
        paces.extend(lacks_jitter(changed).then_some(Pace::Jitter));
        let first = Timing::as_written(story, changed);
        let timing = |pace| Timing { pace, ..first };
        paces.into_iter().map(timing).collect()
    }

    /// The timings in which the clients of `changed` go on. The first one is that of its price.
    pub(super) fn continued(story: &Scenario, changed: &Scenario) -> Vec<Timing> {
        let with = |workload, pace| Timing {
            pace,
            workload: Some(workload),
            ..Timing::as_written(story, changed)
        };
        let mut all = vec![with(Workload::Reads, Pace::AsWritten)];
        if has_faults(story) {
            all.insert(0, with(Workload::Writes, Pace::AsWritten));
            let faults = 0..fault_times_us(story).len().min(SINGLE_WRITES_MAX);
            all.extend(faults.map(|fault| with(Workload::OneWrite(fault), Pace::AsWritten)));
            // A longer timeout may only outlast the story's faults.
            let [before_us, after_us] = [story, changed]
                .map(|it| [waits_for_followers_us(it), it.settings.failure_timeout_us]);
            let raised_us = (0..2)
                .filter(|it| after_us[*it] > before_us[*it])
                .map(|it| after_us[it])
                .max();
            all.extend(
                raised_us.map(|us| with(Workload::Writes, Pace::LongFaults { by_us: 4 * us })),
            );
        }
        all
    }

    /// The timings that look for what a cure leaves open.
    pub(super) fn busy(story: &Scenario, changed: &Scenario) -> Vec<Timing> {
        let pace = if lacks_jitter(changed) {
            Pace::Jitter
        } else {
            Pace::AsWritten
        };
        let slow = Pace::slow_apply(changed).unwrap_or(pace);
        let with = |(trips, pace)| Timing {
            pace,
            workload: Some(Workload::Bursts(trips)),
            ..Timing::as_written(story, changed)
        };
        Vec::from_iter(
            [(0, slow), (1, pace), (3, pace)]
                .into_iter()
                .filter(|_| has_faults(story))
                .map(with),
        )
    }

    /// The story's own times for `changed`, in which no manager is spared because the story does not know it.
    pub(super) fn as_written(story: &Scenario, changed: &Scenario) -> Timing {
        let had = story.structure.managers;
        let has_more = (1..changed.structure.managers).contains(&had);
        Timing {
            had_managers: has_more.then_some(had),
            ..Timing::AS_WRITTEN
        }
    }

    /// The timings in which a solution of an exercise has to work. Unlike a fix, it is not made for the story's lag. So
    /// each of its own time limits is passed.
    pub(super) fn in_general(solution: &Scenario) -> Vec<Timing> {
        let mut timings = Timing::paces(solution, solution);
        if let ReadPolicy::LeaderAfterWrite { window_us } = solution.settings.reads {
            timings.push(Timing::at(Pace::BeyondWindow { window_us }));
        }
        let by_us = 4 * waits_for_followers_us(solution);
        let pace = match by_us > 0 && script_times(solution).len() > 1 {
            true => Pace::LongFaults { by_us },
            false => Pace::AsWritten,
        };
        timings.extend(Timing::at(pace).patient(solution).pop());
        timings
    }

    /// The same timing, but so long that it also passes the time limits of another solution.
    pub(super) fn passing(self, other: &Scenario) -> Timing {
        let is_alike = |it: &Timing| {
            matches!(
                (it.pace, self.pace),
                (Pace::BeyondWindow { .. }, Pace::BeyondWindow { .. })
                    | (Pace::LongFaults { .. }, Pace::LongFaults { .. })
            )
        };
        let alike = Timing::in_general(other).into_iter().find(is_alike);
        alike.filter(|it| it.pace > self.pace).unwrap_or(self)
    }

    /// Whether it can break a promise in ways that are no part of the story. Other waits or delays can't.
    pub(super) fn adds_causes(self) -> bool {
        self.workload.is_some() || matches!(self.pace, Pace::SlowApply { .. })
    }

    pub(super) fn has_long_faults(self) -> bool {
        matches!(self.pace, Pace::LongFaults { .. })
    }

    fn at(pace: Pace) -> Timing {
        Timing {
            pace,
            ..Timing::AS_WRITTEN
        }
    }

    /// The same timing with patient clients. If the leader waits for its followers even longer than they do, or a failover
    /// takes longer, there is a second one, in which they see what happens then.
    pub(super) fn patient(self, scenario: &Scenario) -> Vec<Timing> {
        let mut timeouts_us = vec![PATIENCE * scenario.settings.client_timeout_us];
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
        let retimed = scenario.with_all(
            changes
                .iter()
                .map(|(at, value)| (at.as_str(), value.clone())),
        );
        retimed.ok().filter(|_| !changes.is_empty())
    }

    /// What gives a scenario this timing: JSON pointers, and the new value at each. If things happen later, the run
    /// ends later too.
    pub fn changes(&self, scenario: &Scenario) -> Vec<(String, Json)> {
        let mut changes = Vec::new();
        let shared = self
            .had_managers
            .and_then(|had| with_shared_faults(scenario, had));
        changes.extend(
            shared
                .iter()
                .map(|it| ("/script".to_owned(), it.document["script"].clone())),
        );
        let scenario = shared.as_ref().unwrap_or(scenario);
        let mut later_us = self.pace.move_clients(scenario, &mut changes);
        match self.pace {
            Pace::Story(halves) => {
                move_script(scenario, halves, &mut changes);
                let last_us = scenario.script.last().map_or(0, |entry| entry.at.0);
                later_us = later_us.max((last_us * halves / 2).saturating_sub(last_us));
            }
            Pace::LongFaults { by_us } => later_us = spread_script(scenario, by_us, &mut changes),
            Pace::SlowApply { us } => later_us += slow_apply(scenario, us, &mut changes),
            Pace::BeyondWindow { window_us } => {
                later_us += slow_apply(scenario, 2 * window_us, &mut changes);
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
            later_us += ms * 1000;
        }
        if later_us > 0 {
            let end_ms = (scenario.limits.time.0 + later_us) / 1000;
            let end_ms = end_ms.min(*limits::RUN_MS.end());
            changes.push(("/limits/time_ms".to_owned(), json!(end_ms)));
        }
        if let Some(workload) = self.workload {
            let retimed = Timing {
                workload: None,
                had_managers: None,
                ..*self
            }
            .applied_to(scenario);
            changes.extend(workload.changes(retimed.as_ref().unwrap_or(scenario)));
        }
        changes
    }
}

impl Pace {
    /// Clients that wait for it still get their answer, and a window after a write is still long enough.
    fn slow_apply(scenario: &Scenario) -> Option<Pace> {
        let us = match scenario.settings.reads {
            ReadPolicy::LeaderAfterWrite { window_us } => window_us / 4,
            _ => scenario.settings.client_timeout_us / 2,
        };
        (scenario.structure.kind != ProtocolKind::Leaderless && us > scenario.settings.apply_us)
            .then_some(Pace::SlowApply { us })
    }

    /// Adds the changes of the clients. Returns how much later the last of them is done, at most.
    fn move_clients(self, scenario: &Scenario, changes: &mut Vec<(String, Json)>) -> u64 {
        let mut later_us = 0;
        for (client, plan) in scenario.clients.iter().enumerate() {
            let Does::Steps(steps) = &plan.does else {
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
            for (place, step) in steps.iter().enumerate() {
                let is_read = matches!(step.act.deed, ClientOperation::Read(_));
                let wait_us = match self {
                    Pace::Clients(halves) | Pace::Story(halves) => step.wait_us * halves / 2,
                    Pace::BeyondWindow { window_us } if is_read && follows_write => window_us,
                    _ => step.wait_us,
                };
                follows_write = !is_read;
                if wait_us != step.wait_us {
                    let wait_ms = (wait_us / 1000).min(*limits::TIME_MS.end());
                    changes.push((
                        format!("/clients/{client}/does/{place}/wait_ms"),
                        json!(wait_ms),
                    ));
                    added_us += wait_us.saturating_sub(step.wait_us);
                }
            }
            later_us = later_us.max(added_us);
        }
        later_us
    }
}

fn lacks_jitter(scenario: &Scenario) -> bool {
    matches!(scenario.settings.network.replication, Delay::LogNormal { p99_over_p50, .. } if p99_over_p50 <= 1.0)
}

/// After how long a leader goes on without a follower; 0 if it has no such timer.
pub(super) fn waits_for_followers_us(scenario: &Scenario) -> u64 {
    match scenario.settings.ack {
        Ack::SemiSync { timeout_us, .. } | Ack::InSync { timeout_us, .. } => timeout_us,
        _ => 0,
    }
}

/// Adds the change of the time to apply. Returns how much later the clients are done, at most.
fn slow_apply(scenario: &Scenario, us: u64, changes: &mut Vec<(String, Json)>) -> u64 {
    let ms = (us / 1000).min(*limits::WORK_MS.end() as u64);
    changes.push(("/protocol/apply_ms".to_owned(), json!(ms)));
    let is_waited_for = scenario.settings.ack_when == AckWhen::Applied;
    let steps = scenario.step_ops().filter(|_| is_waited_for).count() as u64;
    (steps + 1) * ms * 1000
}

/// The scenario with each entry about the first failover manager repeated for those after the first `had`. `None` if it has
/// no such entry.
fn with_shared_faults(scenario: &Scenario, had: u8) -> Option<Scenario> {
    let mut managers = scenario.structure.managers();
    let first = json!(scenario.names.nodes[usize::from(managers.next()?.0)]);
    let entries = scenario.document["script"].as_array().into_iter().flatten();
    let mut script: Vec<Json> = entries.clone().cloned().collect();
    for added in managers.skip(usize::from(had) - 1) {
        let name = json!(scenario.names.nodes[usize::from(added.0)]);
        for entry in entries.clone() {
            let mut again = entry.clone();
            replace(&mut again, &first, &name);
            script.extend((again != *entry).then_some(again));
        }
    }
    let is_longer = script.len() > entries.count();
    scenario
        .with("/script", script.into())
        .ok()
        .filter(|_| is_longer)
}

fn replace(json: &mut Json, old: &Json, new: &Json) {
    match json {
        Json::Array(items) => items.iter_mut().for_each(|it| replace(it, old, new)),
        Json::Object(fields) => fields.values_mut().for_each(|it| replace(it, old, new)),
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
    let (times, mut later_us) = (script_times(scenario), 0);
    for entry in &scenario.script {
        let pauses = times.partition_point(|at| *at < entry.at).min(PAUSES_MAX);
        later_us = pauses as u64 * by_us;
        for (name, per_ms) in [("at_ms", 1), ("at_us", 1000)] {
            let pointer = format!("/script/{}/{name}", entry.entry);
            if let Some(time) = scenario.document.pointer(&pointer).and_then(Json::as_f64) {
                let time = time as u64 + later_us / 1000 * per_ms;
                changes.push((pointer, json!(time.min(limits::TIME_MS.end() * per_ms))));
            }
        }
    }
    later_us
}

/// Adds the changes of all times in the script and the deliveries.
fn move_script(scenario: &Scenario, halves: u64, changes: &mut Vec<(String, Json)>) {
    for list in ["script", "deliveries"] {
        let entries = scenario.document[list].as_array().into_iter().flatten();
        for (place, entry) in entries.enumerate() {
            for (name, per_ms) in [
                ("at_ms", 1),
                ("at_us", 1000),
                ("as_of_ms", 1),
                ("within_ms", 1),
            ] {
                if let Some(time) = entry[name].as_f64() {
                    let time = (time as u64 * halves / 2).min(limits::TIME_MS.end() * per_ms);
                    changes.push((format!("/{list}/{place}/{name}"), json!(time)));
                }
            }
        }
    }
}

impl fmt::Display for Timing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let times = |halves: u64| match halves {
            1 => tr!(context: "… as long", "half").to_owned(),
            4 => tr!(context: "… as long", "twice").to_owned(),
            _ => tr!(context: "… as long", "{factor} times", factor = halves / 2),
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
            Pace::Jitter => Some(tr!("delays vary").to_owned()),
        };
        let patience = self
            .client_timeout_ms
            .map(|ms| tr!("clients wait {ms} ms for an answer"));
        let managers = self
            .had_managers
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
