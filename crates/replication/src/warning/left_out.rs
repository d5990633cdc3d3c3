//! Warns where a scenario depends on behaviour of a real system (Kafka, Redis, Patroni…) that its preset does not model. A verdict
//! then says little about that system.
//!
//! Each check looks for one such gap. In its message, "here" means in the simulation.
//! A *preset* has the settings that imitate a real system. A *promise* is a consistency guarantee, and a *verdict* says whether a
//! run kept it. The *script* lists the scenario's faults and other interventions.

use super::{Warning, WarningKind};
use crate::primitives::ids::Place;
use crate::promise::{Promise, State};
use crate::scenario::{
    Ack, AckWhen, Intervention, LeaderReads, Promotion, ReplacedLeader, RestartedLeader, Scenario,
    Target, Winner, fields,
};

/// The result of a check, if the scenario runs into its gap: the JSON pointer of the relevant setting, and the message.
type ModelGap = Option<(&'static str, String)>;

pub(super) fn all(scenario: &Scenario) -> impl Iterator<Item = Warning> {
    let checks = [
        power_cut,
        planned_handover,
        lock_times,
        redis_wait,
        old_lease,
        restarted_leader,
        group_disks,
        key_order,
    ];
    checks.into_iter().filter_map(move |check| {
        let (pointer, message) = check(scenario)?;
        Some(Warning::new(WarningKind::LeftOut, pointer, message))
    })
}

/// The promises that the real system can break in this scenario, in a way that the simulation does not model. If a simulated run
/// keeps one of them, that says nothing about the real system.
pub fn beyond_the_model(scenario: &Scenario) -> Vec<Promise> {
    let loses_writes = planned_handover(scenario).or(group_disks(scenario));
    let has_two_leaders = restarted_leader(scenario).is_some();
    let reorders = key_order(scenario).is_some();
    let promises = [
        (Promise::MonotonicWrites, reorders),
        (Promise::WritesFollowReads, reorders),
        (Promise::ConsistentPrefix, reorders),
        (Promise::Causal, reorders),
        (
            Promise::NoAckedWriteLost,
            loses_writes.is_some() || has_two_leaders,
        ),
        (Promise::OneLeaderAtATime, has_two_leaders),
        (Promise::Linearizable, old_lease(scenario).is_some()),
    ];
    let affected = promises.into_iter().filter(|(_, is_affected)| *is_affected);
    affected.map(|(promise, _)| promise).collect()
}

/// Whether a verdict is "unsure": the model has kept the promise, but that is [`beyond_the_model`].
#[doc(hidden)]
pub fn is_unsure(scenario: &Scenario, promise: Promise, state: State) -> bool {
    matches!(state, State::Kept | State::AtRisk) && beyond_the_model(scenario).contains(&promise)
}

fn count_entries(scenario: &Scenario, is_match: fn(&Intervention) -> bool) -> usize {
    let script = scenario.script.iter();
    script.filter(|entry| is_match(&entry.intervention)).count()
}

fn is_crash(intervention: &Intervention) -> bool {
    matches!(intervention, Intervention::Crash { .. })
}

fn is_cut_or_pause(intervention: &Intervention) -> bool {
    matches!(
        intervention,
        Intervention::Cut { .. } | Intervention::Pause(_)
    )
}

fn restarts_first_leader(intervention: &Intervention) -> bool {
    matches!(intervention, Intervention::Restart(node) if node.is_first_leader())
}

fn has_in_sync_set(scenario: &Scenario) -> bool {
    matches!(scenario.settings.ack, Ack::InSync { .. })
}

/// A simulated crash may keep unflushed writes in the cache, but a power cut would lose them.
fn power_cut(scenario: &Scenario) -> ModelGap {
    let keeps_cache = scenario.script.iter().any(|entry| {
        matches!(
            entry.intervention,
            Intervention::Crash {
                lose_disk: false,
                ..
            }
        ) && scenario.settings_at(entry.at).options.crash_keeps_cache
    });
    let pointer = fields::CRASH_KEEPS_CACHE.pointer;
    let message = format!(
        "Here a crash stops only the process. A power cut also loses the writes that were not flushed: for that, set {pointer} to false."
    );
    (keeps_cache && scenario.settings.flush_us.is_some()).then_some((pointer, message))
}

/// Kafka with acks=1: a planned change of leader does not wait until the next leader has all writes.
fn planned_handover(scenario: &Scenario) -> ModelGap {
    let waits_for_successor = scenario.script.iter().any(|entry| {
        let options = &scenario.settings_at(entry.at).options;
        matches!(
            entry.intervention,
            Intervention::Promote { forced: false, .. }
        ) && options.ack_leader_alone
            && has_in_sync_set(scenario)
            && !options.forces_promote
    });
    let pointer = fields::FORCES_PROMOTE.pointer;
    let message = format!(
        "Here a planned change of leader waits for the next leader. Kafka does not wait, so it can lose writes with acks=1: for that, set {pointer} to true."
    );
    waits_for_successor.then_some((pointer, message))
}

/// Patroni keeps its leader lock in an external *store*, for which the simulation has *manager* nodes. If a primary loses contact
/// with the store, the real one steps down at another time than the simulated one.
fn lock_times(scenario: &Scenario) -> ModelGap {
    let is_manager =
        |place| matches!(place, Place::Node(node) if scenario.structure.is_manager(node));
    let hits_store = scenario
        .script
        .iter()
        .any(|entry| match &entry.intervention {
            Intervention::Crash {
                node: Target::Node(node),
                ..
            }
            | Intervention::Pause(Target::Node(node)) => is_manager(Place::Node(*node)),
            Intervention::Cut { from, to, .. } => to
                .iter()
                .chain([from])
                .any(|side| side.places.iter().any(is_manager)),
            _ => false,
        });
    let options = &scenario.settings.options;
    let message = if options.lock_retry_us == 0 {
        "Here a primary without its store goes on until its lock is about to expire. Patroni stops after loop_wait + retry_timeout, however long its ttl is: for that, set /protocol/lock_retry_ms."
    } else {
        "Here a primary without its store steps down loop_wait + retry_timeout (heartbeat_ms + lock_retry_ms) after it last renewed its lock. A real one can give up several seconds sooner."
    };
    (hits_store && options.leader_lock).then(|| (fields::LEADER_LOCK.pointer, message.to_owned()))
}

/// With Redis’s WAIT, a follower applies a write before it acknowledges it.
fn redis_wait(scenario: &Scenario) -> ModelGap {
    let settings = &scenario.settings;
    let is_redis_wait =
        matches!(settings.ack, Ack::SemiSync { .. }) && scenario.settings.options.ack_each_write;
    let pointer = fields::ACK_WHEN.pointer;
    let message = format!(
        "Here a follower acknowledges a write before it shows it. With Redis’s WAIT, it shows the write first: for that, set {pointer} to \"applied\"."
    );
    (is_redis_wait && settings.ack_when != AckWhen::Applied).then_some((pointer, message))
}

/// Consul has Raft's kind of lease: a leader steps down if it hears from no majority, but its successor does not wait for that.
fn old_lease(scenario: &Scenario) -> ModelGap {
    let (settings, options) = (&scenario.settings, &scenario.settings.options);
    let has_rafts_lease = settings.leader_reads == LeaderReads::Lease
        && (options.raft_election || options.steps_down);
    if count_entries(scenario, is_cut_or_pause) == 0 || !has_rafts_lease || !is_real_group(scenario)
    {
        return None;
    }
    Some((
        fields::FENCING.pointer,
        "With Raft’s leases, the next leader does not wait for the old lease, so a read may be stale for a short time, but here it waits.".to_owned(),
    ))
}

/// An old leader that comes back after a failover takes writes in Redis, PostgreSQL and MySQL. In these cases, ours does not.
fn restarted_leader(scenario: &Scenario) -> ModelGap {
    let (settings, options) = (&scenario.settings, &scenario.settings.options);
    let takes_writes_alone = matches!(settings.ack, Ack::Async | Ack::SemiSync { .. })
        && settings.fencing.is_none()
        && !options.steps_down;
    if !(scenario.restarts_replaced_leader() && takes_writes_alone && options.long_timeouts) {
        return None;
    }
    let (pointer, message) = if settings.replaced_leader == ReplacedLeader::GoesOn {
        if settings.flush_us.is_none() || options.crash_keeps_cache {
            return None;
        }
        (
            fields::FLUSH_MS.pointer,
            "Here a primary that loses its cache comes back as a standby. A real one comes back as a primary, and takes writes.",
        )
    } else if options.restarted_leader != RestartedLeader::Overwrites {
        return None;
    } else if options.demotion_us == 0 {
        (
            fields::DEMOTION_MS.pointer,
            "Here an old master comes back as a replica. In Redis it takes writes until Sentinel demotes it: for that, set /protocol/demotion_ms to 10000.",
        )
    } else {
        if count_entries(scenario, restarts_first_leader) <= 1 {
            return None;
        }
        (
            fields::DEMOTION_MS.pointer,
            "Here a master that restarts a second time may come back as a replica. In Redis it takes writes until Sentinel demotes it.",
        )
    };
    Some((pointer, message.to_owned()))
}

/// Group Replication and Galera agree on a write in memory. Other systems with a majority wait for their disks.
fn group_disks(scenario: &Scenario) -> ModelGap {
    let loses_majority =
        count_entries(scenario, is_crash) > usize::from(scenario.structure.nodes / 2);
    if !loses_majority || !is_real_group(scenario) {
        return None;
    }
    let system = match scenario.preset_name()? {
        id if id.starts_with("galera") => "Galera",
        id if id.starts_with("mysql-group") || id == "mysql-multi-primary" => "MySQL",
        _ => return None,
    };
    let message = format!(
        "In {system} the majority need not have the write on disk when it agrees, but here it does."
    );
    Some((fields::ACK_WHEN.pointer, message))
}

fn key_order(scenario: &Scenario) -> ModelGap {
    let message = "Here a server’s writes reach another one in their order. CouchDB replicates documents in any order, so an answer can show before its question.";
    (scenario.structure.keys > 1
        && scenario.settings.options.winner == Winner::Edit
        && scenario.preset_name() == Some("couchdb"))
    .then(|| (fields::CONFLICTS.pointer, message.to_owned()))
}

/// Whether a majority acknowledges writes and elects leaders, with the timeouts of a real system.
fn is_real_group(scenario: &Scenario) -> bool {
    scenario.settings.ack == Ack::Quorum
        && scenario.structure.promotion == Promotion::Majority
        && scenario.settings.options.long_timeouts
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::primitives::time::SimTime;
    use crate::warning::for_scenario;

    fn places(preset: &str, protocol: Json, script: &Json) -> Vec<String> {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "preset": preset, "protocol": protocol, "script": script,
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
        }));
        let all = for_scenario(&scenario.expect(preset), 0..1, u32::MAX).into_iter();
        let left_out = all.filter(|warning| warning.kind == WarningKind::LeftOut);
        left_out.map(|warning| warning.pointer).collect()
    }

    #[test]
    fn a_restarted_leader_that_is_safer_than_the_real_one_is_named() {
        let restarts = |times_s: &[u64]| {
            let both = |at_s: &u64| {
                [
                    json!({ "at_ms": at_s * 500, "crash": "L" }),
                    json!({ "at_ms": at_s * 1000, "restart": "L" }),
                ]
            };
            Json::from_iter(times_s.iter().flat_map(both))
        };
        let (demotion, flush) = (&["/protocol/demotion_ms"][..], &["/protocol/flush_ms"][..]);
        for (preset, protocol, times_s, expected) in [
            ("redis-sentinel@7", json!({}), &[80][..], demotion),
            ("redis-sentinel@7", json!({}), &[2], &[]),
            ("redis-sentinel@7", json!({ "fencing": true }), &[80], &[]),
            ("redis-sentinel", json!({}), &[80], &[]),
            ("redis-sentinel", json!({}), &[2, 80], demotion),
            ("postgresql", json!({}), &[80], &[]),
            ("postgresql", json!({ "flush_ms": 200 }), &[80], &[]),
            ("postgresql@9", json!({ "flush_ms": 200 }), &[80], flush),
            ("patroni", json!({ "flush_ms": 200 }), &[80], &[]),
        ] {
            let found = places(preset, protocol, &restarts(times_s));
            assert_eq!(found, expected, "{preset}, {times_s:?}");
        }
    }

    #[test]
    fn a_limit_of_a_group_has_the_name_of_its_own_system() {
        let majority = json!({ "ack": { "mode": "quorum" }, "promotion": "majority" });
        for (preset, protocol, expected) in [
            ("galera", json!({}), Some("In Galera")),
            ("galera-sync-wait", json!({}), Some("In Galera")),
            ("mysql-multi-primary", json!({}), Some("In MySQL ")),
            ("postgresql", majority.clone(), None),
            ("kafka", majority, None),
        ] {
            let mut scenario = Scenario::from_document(json!({
                "version": 1, "title": "T", "preset": preset, "protocol": protocol,
                "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
            }))
            .unwrap();
            for node in scenario.names.nodes.clone().iter().take(2) {
                let crash = json!({ "crash": node });
                scenario = scenario.with_intervention(SimTime(500), crash).unwrap();
            }
            let said = group_disks(&scenario).map(|(_, said)| said[..9].to_owned());
            assert_eq!(said.as_deref(), expected, "{preset}");
        }
    }

    #[test]
    fn a_limit_is_named_only_if_the_scenario_meets_it() {
        let of = |action: &str, nodes: &[&str]| {
            Json::from_iter(
                nodes
                    .iter()
                    .map(|node| json!({ "at_ms": 500, action: node })),
            )
        };
        let (none, crash, cut) = (json!([]), of("crash", &["L"]), of("cut", &["L"]));
        let (promote, two) = (of("promote", &["F1"]), of("crash", &["L", "F1"]));
        let group = "mysql-group-replication";
        let (cache, when) = ("/protocol/crash_keeps_cache", "/protocol/ack/when");
        let forces = "/protocol/forces_promote";
        for (preset, nodes, script, expected) in [
            ("kafka", 3, &crash, &[cache][..]),
            ("kafka", 3, &cut, &[]),
            ("kafka@3", 3, &crash, &[]),
            ("kafka-acks-1@3", 3, &promote, &[forces]),
            ("kafka-acks-1", 3, &promote, &[]),
            (
                "patroni",
                3,
                &of("crash", &["manager"]),
                &["/protocol/leader_lock"],
            ),
            ("patroni", 2, &cut, &[]),
            (group, 3, &cut, &[]),
            ("redis-wait@3", 3, &none, &[when]),
            ("redis-wait", 3, &none, &[]),
            ("consul", 3, &cut, &[]),
            ("consul@3", 3, &cut, &["/protocol/fencing"]),
            ("dynamodb-strong", 3, &cut, &[]),
            (group, 3, &two, &[when]),
            ("mysql-group-replication-eventual", 3, &two, &[when]),
            (group, 3, &crash, &[]),
            ("mongodb-majority", 3, &two, &[]),
        ] {
            let found = places(preset, json!({ "nodes": nodes }), script);
            assert_eq!(found, expected, "{preset}, {nodes}, {script}");
        }
        for (field, value) in [
            "row_locks",
            "pre_vote",
            "announce_commits",
            "notice_crashes",
            "steps_down",
        ]
        .into_iter()
        .flat_map(|field| [(field, true), (field, false)])
        {
            assert_eq!(
                places("consul@9", json!({ field: value }), &cut),
                ["/protocol/fencing"],
                "{field}"
            );
            assert_eq!(
                places(group, json!({ field: value }), &two),
                [when],
                "{field}"
            );
        }
    }
}
