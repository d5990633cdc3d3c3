//! Computes the changes of the fixes that depend on the scenario, such as a timeout that is four times the current one.
//!
//! Fixes are named by their ids in `fixes.json`. A change is a JSON pointer into the scenario's document, with a new value.
//! `fields::X` declares a setting and its pointer. In a leaderless system, N, W and R are the numbers of replicas that store a key,
//! that a write waits for, and that a read waits for.

use serde_json::{Value as Json, json};

use super::RealSystem;
use crate::primitives::ids::{Change, ClientId, KeySet, OpId};
use crate::protocol::write_wait::write_quorum;
use crate::scenario::limits;
use crate::scenario::{
    Ack, AckWhen, Act, Backlog, ClientOperation, ClientWorkload, Intervention, QuorumScope,
    RandomChanges, ReadPolicy, RestartedLeader, Scenario, Settings, Visible, When, fields,
};

type Changes = Vec<(String, Json)>;

/// Stands for the number in the name of a fix whose name has none.
const NO_NUMBER: u64 = 0;

/// Adapts the changes that `fixes.json` lists for a fix to the scenario. `None` if the fix makes no sense there.
pub(super) fn fitted(id: &str, mut changes: Changes, scenario: &Scenario) -> Option<Changes> {
    let settings = &scenario.settings;
    // If the scenario already has fencing (leases), it keeps its own values for it.
    if settings.fencing.is_some() {
        changes.retain(|(pointer, _)| pointer != "/protocol/fencing");
    }
    let sets = |changes: &Changes, field: &fields::Field, value: Json| {
        changes.contains(&(field.pointer.to_owned(), value))
    };
    // Waiting for a majority (`quorum`) counts only copies on disk, so an acknowledgement on receipt has to change too.
    if sets(&changes, &fields::ACK_MODE, json!("quorum")) && settings.ack_when == AckWhen::Received
    {
        changes.push((fields::ACK_WHEN.pointer.to_owned(), json!("persisted")));
    }
    // If the minimum size of the in-sync set is already 3 or more, the fix leaves it alone.
    if let Ack::InSync { min: 3.., .. } = settings.ack {
        changes.retain(|(pointer, _)| pointer != fields::ACK_MIN.pointer);
    }
    // In a run of more than 100 s, lag reports at the usual rate would leave time for too few seeds. So they are spaced out to 200.
    let run_us = scenario.limits.time.0;
    if id == "lag_budget"
        && run_us > 100_000_000
        && !matches!(settings.reads, ReadPolicy::LagBudget { .. })
    {
        changes.push((
            fields::REPORT_MS.pointer.to_owned(),
            json!(run_us / 1000 / 200),
        ));
    }
    let is_applicable = match id {
        // Without faults, no leader is replaced.
        "fencing" | "lease_reads" | "quorum_and_fencing" => can_fail_over(scenario),
        // One replica of two is no majority, so this would only turn failover off.
        "majority_promotion" => can_fail_over(scenario) && scenario.structure.nodes > 2,
        // With async replication, the leader waits for no acknowledgement, so it does not matter what one
        // means.
        "remote_apply" => write_quorum(scenario) > 1 && settings.ack_when != AckWhen::Applied,
        "clean_election" => matches!(settings.ack, Ack::InSync { unclean: true, .. }),
        "in_sync_alone" => RealSystem::of(scenario).has_setting(id),
        // Only counters and sets can be merged. For other values, the last write would still win.
        "merge" => has_counter_or_set(scenario),
        "point_in_time" => settings.backups.is_some(),
        "each_region" => scenario.structure.regions > 1,
        _ => true,
    };
    (is_applicable && !changes.is_empty()).then_some(changes)
}

/// Computes a fix for which `fixes.json` lists no changes. Returns the number to show in the fix's name, and the changes.
/// `done_twice` lists the writes that a retry has duplicated.
pub(super) fn changes(
    id: &str,
    scenario: &Scenario,
    done_twice: &[OpId],
) -> Option<(u64, Changes)> {
    let settings = &scenario.settings;
    let timeout_ms = |us: u64| (us / 1000).clamp(1, *limits::TIMEOUT_MS.end());
    let set_number =
        |pointer: &str, number: u64| Some((number, vec![(pointer.to_owned(), json!(number))]));
    let (n, w, r) = (scenario.structure.copies, settings.w, settings.r);
    match id {
        "leader_after_write" if !matches!(settings.reads, ReadPolicy::LeaderAfterWrite { .. }) => {
            let (window_ms, mut changes) =
                set_number("/reads/window_ms", timeout_ms(window_us(scenario)))?;
            changes.insert(0, ("/reads/policy".to_owned(), json!("leader_after_write")));
            Some((window_ms, changes))
        }
        "longer_window" => match settings.reads {
            ReadPolicy::LeaderAfterWrite { window_us: old_us } => set_number(
                "/reads/window_ms",
                timeout_ms(window_us(scenario).max(2 * old_us)),
            ),
            _ => None,
        },
        "faster_reports" => match settings.reads {
            ReadPolicy::LagBudget { report_us, .. } => {
                set_number("/reads/report_ms", timeout_ms(report_us / 4))
            }
            _ => None,
        },
        "smaller_budget" => smaller_budget(scenario),
        // Quadruples the failure timeout. The run must last twice as long as that, or it could end before a new leader takes over.
        "patience"
            if can_fail_over(scenario)
                && 8 * settings.failure_timeout_us < scenario.limits.time.0 =>
        {
            set_number(
                "/protocol/failure_timeout_ms",
                timeout_ms(4 * settings.failure_timeout_us),
            )
        }
        "backlog_first" | "no_empty_leader" | "followers_confirm" | "steps_down" => {
            Some((NO_NUMBER, real_system_changes(id, scenario)?))
        }
        "read_first" => Some((NO_NUMBER, super::siblings::read_first(scenario))),
        "together" => together(scenario),
        "idempotency_key" => idempotency_key(scenario, done_twice),
        "right_clocks" => {
            let reset = |entry| (format!("/script/{entry}/by_ms"), json!(0));
            let changes = Changes::from_iter(wrong_clocks(scenario).map(reset));
            (!changes.is_empty()).then_some((NO_NUMBER, changes))
        }
        "client_timestamps" if wrong_clocks(scenario).next().is_some() => {
            Some((NO_NUMBER, client_timestamps(scenario)))
        }
        "switchover" => Some((NO_NUMBER, switchover(scenario)?)),
        "working_backups" => {
            let failing = settings.backups?.failing;
            failing.then(|| {
                (
                    NO_NUMBER,
                    vec![("/backups/failing".to_owned(), json!(false))],
                )
            })
        }
        "more_backups" => set_number(
            "/backups/every_ms",
            timeout_ms(settings.backups?.every_us / 4),
        ),
        "longer_hints" => {
            let longer_ms = timeout_ms(10 * settings.hint_expires_us);
            let helps = settings.sloppy && longer_ms * 1000 > settings.hint_expires_us;
            helps.then(|| set_number("/protocol/hint_expires_ms", longer_ms))?
        }
        // The smallest quorum with W + R > N, or all replicas if that holds already.
        "higher_r" => {
            let r = if w + r > n { n } else { n - w + 1 };
            Some((r.into(), quorums(scenario, None, Some(r))))
        }
        "higher_w" => {
            let w = if w + r > n { n } else { n - r + 1 };
            Some((w.into(), quorums(scenario, Some(w), None)))
        }
        "majorities" => {
            let majority = n / 2 + 1;
            let changes = quorums(scenario, Some(majority), Some(majority));
            Some((majority.into(), changes))
        }
        "majorities_and_write_back" => {
            let majority = n / 2 + 1;
            let mut changes = quorums(scenario, Some(majority), Some(majority));
            changes.push(("/protocol/repair".to_owned(), json!("write_back")));
            Some((majority.into(), changes))
        }
        _ => None,
    }
}

/// A time after a write by which every follower that works shows it, in whole seconds. It is twice the 99.9th percentile
/// of the lag, and what distances, spikes, slow links and heartbeats add.
fn window_us(scenario: &Scenario) -> u64 {
    let announces = scenario.settings.options.announce_commits;
    let longest_us = |settings: &Settings| {
        let network = &settings.network;
        let spike_us = network.lag.spikes.map_or(0, |spikes| {
            spikes.unsent_us + spikes.on_the_wire_us + spikes.unapplied_us
        });
        let distance_us = network.distances_us.iter().copied().max().unwrap_or(0);
        let usual_us = network.replication.p999_us() + settings.disk.p999_us();
        // Followers may hear of a commit only with the next heartbeat.
        let awaits_heartbeat = settings.visible == Visible::OnCommit && !announces;
        let heartbeat_us = u64::from(awaits_heartbeat) * settings.heartbeat_us;
        2 * usual_us + settings.apply_us + spike_us + distance_us + heartbeat_us
    };
    let (mut lag_us, mut slower_us) = (longest_us(&scenario.settings), 0);
    for entry in &scenario.script {
        match &entry.intervention {
            Intervention::Set(settings) => lag_us = lag_us.max(longest_us(settings)),
            Intervention::Slow { by_us, .. } | Intervention::Delay { by_us, .. } => {
                slower_us = slower_us.max(*by_us);
            }
            _ => {}
        }
    }
    (lag_us + slower_us).next_multiple_of(1_000_000)
}

fn has_counter_or_set(scenario: &Scenario) -> bool {
    let merges = |act: &Act| {
        matches!(
            act.operation,
            ClientOperation::Write(_, Change::Add(_) | Change::Insert(_) | Change::Remove(_))
        )
    };
    let mut script = scenario.script.iter();
    script.any(|entry| matches!(&entry.intervention, Intervention::Do { act, .. } if merges(act)))
        || scenario.clients.iter().any(|plan| match &plan.workload {
            ClientWorkload::Steps(steps) => steps.iter().any(|step| merges(&step.act)),
            ClientWorkload::Random { changes, .. } => *changes != RandomChanges::Write,
        })
}

/// Whether anything could make a leader seem to be down.
pub(super) fn can_fail_over(scenario: &Scenario) -> bool {
    scenario.settings.network.loss_ppm > 0
        || scenario.script.iter().any(|entry| {
            !matches!(
                entry.intervention,
                Intervention::Set(_) | Intervention::Do { .. } | Intervention::Heal { .. }
            )
        })
}

/// Sets W and R, also for requests that set their own.
pub(super) fn quorums(scenario: &Scenario, w: Option<u8>, r: Option<u8>) -> Changes {
    let mut changes = Vec::new();
    for (name, number) in [("w", w), ("r", r)] {
        let Some(number) = number else { continue };
        changes.push((format!("/protocol/{name}"), json!(number)));
        let (scope_pointer, scope) = match name {
            "w" => ("/protocol/write_quorum", scenario.settings.write_quorum),
            _ => ("/protocol/read_quorum", scenario.settings.read_quorum),
        };
        if scope != QuorumScope::All {
            changes.push((scope_pointer.to_owned(), json!(name)));
        }
        let mut set_in_request = |request: String| {
            let pointer = format!("{request}/{name}");
            if scenario.document.pointer(&pointer).is_some() {
                changes.push((pointer, json!(number)));
            }
        };
        for (client, plan) in scenario.clients.iter().enumerate() {
            if let ClientWorkload::Steps(steps) = &plan.workload {
                (0..steps.len())
                    .for_each(|step| set_in_request(format!("/clients/{client}/does/{step}")));
            }
        }
        (0..scenario.script.len()).for_each(|entry| set_in_request(format!("/script/{entry}")));
    }
    changes
}

fn smaller_budget(scenario: &Scenario) -> Option<(u64, Changes)> {
    let ReadPolicy::LagBudget { .. } = scenario.settings.reads else {
        return None;
    };
    let paths = &scenario.settings.paths;
    if scenario.document.pointer("/reads/paths").is_none() {
        let half = paths.first()?.max_us? / 2000;
        let path = json!([{ "name": paths[0].name, "max_ms": half }]);
        return Some((half, vec![("/reads/paths".to_owned(), path)]));
    }
    let mut changes = Vec::new();
    for (path, budget) in paths.iter().enumerate() {
        if let Some(max_us) = budget.max_us {
            changes.push((format!("/reads/paths/{path}/max_ms"), json!(max_us / 2000)));
        }
        if let Some(max) = budget.max_entries {
            changes.push((format!("/reads/paths/{path}/max_entries"), json!(max / 2)));
        }
    }
    Some((0, changes))
}

/// Puts all keys of a read into one partition. Reads that share a key share the partition.
fn together(scenario: &Scenario) -> Option<(u64, Changes)> {
    if scenario.structure.partitions < 2 {
        return None;
    }
    let mut groups: Vec<KeySet> = Vec::new();
    for read_keys in read_key_sets(scenario) {
        let (overlapping, others): (Vec<KeySet>, Vec<KeySet>) = groups
            .into_iter()
            .partition(|group| read_keys.iter().any(|key| group.contains(key)));
        let keys = overlapping.iter().flat_map(|group| group.iter());
        let group = keys.chain(read_keys.iter()).collect();
        groups = others;
        groups.push(group);
    }
    let named = |group: &KeySet| -> Vec<&str> {
        group
            .iter()
            .map(|key| &*scenario.names.keys[usize::from(key.0)])
            .collect()
    };
    let groups = groups.iter().map(named).filter(|group| group.len() > 1);
    let groups: Vec<Vec<&str>> = groups.collect();
    let change = ("/protocol/together".to_owned(), json!(groups));
    (!groups.is_empty()).then(|| (0, vec![change]))
}

/// If a client takes a step only because of what it saw, and the step repeats an earlier one, it is a retry:
/// both get the same idempotency key. If a client repeats a step in any case, it may really mean to do it
/// twice, unless the monitor has found that it was `done_twice`.
fn idempotency_key(scenario: &Scenario, done_twice: &[OpId]) -> Option<(u64, Changes)> {
    let mut changes = Vec::new();
    let is_taken = |key: &String| scenario.names.idempotency_keys.contains(key);
    let mut keys = (1..)
        .map(|number| format!("once-{number}"))
        .filter(|key| !is_taken(key));
    for (client, plan) in scenario.clients.iter().enumerate() {
        let ClientWorkload::Steps(steps) = &plan.workload else {
            continue;
        };
        // The key of each step that has been repeated.
        let mut assigned: Vec<(usize, String)> = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            let was_done_twice = |step: usize| {
                done_twice.contains(&OpId {
                    client: ClientId(client as u8),
                    number: step as u32,
                })
            };
            let repeats = matches!(step.act.operation, ClientOperation::Write(..))
                && step.when != When::default()
                || was_done_twice(index);
            let first = (0..index).find(|other| {
                steps[*other].act.operation == step.act.operation
                    && (was_done_twice(*other) || !was_done_twice(index))
            });
            if !repeats {
                continue;
            }
            let Some(first) = first else { continue };
            let mut assign = |step: usize, key: &str| {
                let pointer = format!("/clients/{client}/does/{step}/idempotency_key");
                changes.push((pointer, json!(key)));
            };
            let known = assigned.iter().find(|(other, _)| *other == first);
            let key = match (known, steps[first].act.idempotency_key) {
                (Some((_, key)), _) => key.clone(),
                (None, Some(key)) => scenario.names.idempotency_keys[usize::from(key.0)].clone(),
                (None, None) => {
                    let key = keys.next()?;
                    assign(first, &key);
                    assigned.push((first, key.clone()));
                    key
                }
            };
            assign(index, &key);
        }
    }
    (!changes.is_empty()).then_some((0, changes))
}

/// The entries of the script that set a clock wrong.
pub(super) fn wrong_clocks(scenario: &Scenario) -> impl Iterator<Item = usize> {
    let skews = scenario.script.iter().filter(
        |entry| matches!(entry.intervention, Intervention::Skew { by_us, .. } if by_us != 0),
    );
    skews.map(|skew| skew.entry as usize)
}

/// In the model, the coordinator sets a timestamp. So the clients have to coordinate their requests.
fn client_timestamps(scenario: &Scenario) -> Changes {
    let mut changes = super::applications::unpinned(scenario, &Vec::from_iter(scenario.step_ops()));
    changes.push(("/protocol/coordinator".to_owned(), json!("client")));
    changes
}

/// Whether the script names a new leader while a fault lasts.
pub(super) fn has_unplanned_promotion(scenario: &Scenario) -> bool {
    let (mut down, mut is_cut) = (0, false);
    scenario.script.iter().any(|entry| {
        match entry.intervention {
            Intervention::Crash { .. } | Intervention::Pause(_) => down += 1,
            Intervention::Restart(_) | Intervention::Resume(_) => down -= 1,
            Intervention::Cut { .. } => is_cut = true,
            Intervention::Heal { .. } => is_cut = false,
            _ => {}
        }
        matches!(entry.intervention, Intervention::Promote { .. }) && (down > 0 || is_cut)
    })
}

/// Lets each forced promotion catch up first. That takes a leader that still works.
fn switchover(scenario: &Scenario) -> Option<Changes> {
    let forces_all = scenario.settings.options.forces_promote;
    let forced = scenario.script.iter().filter(
        |entry| matches!(entry.intervention, Intervention::Promote { forced, .. } if forced || forces_all),
    );
    let pointers = forced.map(|scripted| format!("/script/{}/forced", scripted.entry));
    let mut changes = Changes::from_iter(pointers.map(|pointer| (pointer, json!(false))));
    if changes.is_empty() || has_unplanned_promotion(scenario) {
        return None;
    }
    changes.push((fields::FORCES_PROMOTE.pointer.to_owned(), json!(false)));
    Some(changes)
}

/// The keys of each read.
fn read_key_sets(scenario: &Scenario) -> Vec<KeySet> {
    let mut read_key_sets = Vec::new();
    for plan in &scenario.clients {
        match &plan.workload {
            ClientWorkload::Steps(steps) => {
                read_key_sets.extend(steps.iter().filter_map(|step| match step.act.operation {
                    ClientOperation::Read(keys) => Some(keys),
                    ClientOperation::Write(..) => None,
                }))
            }
            ClientWorkload::Random { keys, .. } => {
                read_key_sets.push(keys.iter().copied().collect())
            }
        }
    }
    read_key_sets
}

/// The changes that only make sense beside what real systems do.
fn real_system_changes(id: &str, scenario: &Scenario) -> Option<Vec<(String, Json)>> {
    let (settings, options) = (&scenario.settings, &scenario.settings.options);
    let set = |field: &fields::Field, value: Json| (field.pointer.to_owned(), value);
    match id {
        "backlog_first" if matches!(options.backlog, Backlog::ServedStale | Backlog::Discarded) => {
            Some(vec![set(&fields::BACKLOG, json!("applied_first"))])
        }
        // It keeps a leader out only until the failover.
        "no_empty_leader"
            if options.restarted_leader == RestartedLeader::Overwrites
                && !scenario.restarts_replaced_leader() =>
        {
            Some(vec![set(&fields::RESTARTED_LEADER, json!("waits"))])
        }
        // A follower can confirm only what a majority has committed.
        "followers_confirm"
            if settings.ack == Ack::Quorum && settings.reads != ReadPolicy::Leader =>
        {
            Some(vec![
                set(&fields::LEADER_READS, json!("confirmed")),
                set(&fields::FOLLOWERS_CONFIRM, json!(true)),
            ])
        }
        "steps_down" if options.long_timeouts => Some(vec![set(&fields::STEPS_DOWN, json!(true))]),
        _ => None,
    }
}
