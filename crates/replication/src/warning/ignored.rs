//! Warns about entries of `script` and `deliveries` that have no effect: a promotion that does not happen, or a dropped, delayed
//! or timed message that does not exist. Only the records of a run can show that.
//! A scenario's `script` lists interventions at given times, such as `promote`, which orders a replica to become leader. Its
//! `deliveries` give the times of single messages. *Records* are the events of a run. A warning's `pointer` is the entry's JSON
//! pointer.

use std::ops::Range;
use std::sync::Arc;

use super::{Warning, WarningKind};
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::run;
use crate::scenario::{Delivery, Intervention, Promotion, Scenario, ScriptEntry};
use crate::trace::{Kind, Record};

/// How many failure timeouts a change of leader may take. What happens later has another cause.
const PROMOTION_TIMEOUTS_MAX: u64 = 4;
/// No further seed is tried once the runs have had this many records.
const RECORDS_MAX: usize = 500_000;
/// The most entries that get a warning of their own.
const WARNINGS_MAX: usize = 5;

/// Warnings for the entries that have no effect under any of these seeds. Empty if a run has more events than `events_max`.
pub(super) fn in_all_runs(scenario: &Scenario, seeds: Range<u64>, events_max: u32) -> Vec<Warning> {
    let depends_on_the_run = |entry: &ScriptEntry| {
        use Intervention::{Delay, Drop, Promote};
        matches!(entry.intervention, Promote { .. } | Drop(_) | Delay { .. })
    };
    if scenario.deliveries.is_empty() && !scenario.script.iter().any(depends_on_the_run) {
        return Vec::new();
    }
    let scenario = Arc::new(scenario.clone());
    let (mut ignored_in_all, mut record_count) = (None::<Vec<Warning>>, 0);
    for seed in seeds {
        let mut run = run::open(Arc::clone(&scenario), seed);
        // Simulates up to this many events.
        run.look_ahead(events_max);
        let Some((_, end)) = run.ended() else {
            return Vec::new();
        };
        let ignored = in_run(&scenario, run.records(), end);
        // Keeps the intersection of the warnings of all runs so far.
        let ignored_in_all = ignored_in_all.get_or_insert_with(|| ignored.clone());
        ignored_in_all.retain(|kept| {
            ignored
                .iter()
                .any(|warning| warning.pointer == kept.pointer)
        });
        record_count += run.records().len();
        if ignored_in_all.is_empty() || record_count >= RECORDS_MAX {
            break;
        }
    }
    let mut ignored_in_all = ignored_in_all.unwrap_or_default();
    if ignored_in_all.len() > WARNINGS_MAX {
        let more = ignored_in_all.len() - WARNINGS_MAX;
        let message = format!("Like these, {more} more did not take effect.");
        ignored_in_all.truncate(WARNINGS_MAX);
        let whole_scenario = "";
        ignored_in_all.push(Warning::new(WarningKind::NoEffect, whole_scenario, message));
    }
    ignored_in_all
}

/// Warnings for the entries that have no effect in one run, which ends at `end`.
fn in_run(scenario: &Scenario, records: &[Record], end: SimTime) -> Vec<Warning> {
    let mut ignored = Vec::new();
    // `says` is the message without its subject, or `None` if the entry had its effect.
    let mut add = |list: &str, number: usize, says: Option<String>| {
        ignored.extend(says.map(|says| {
            let pointer = format!("/{list}/{number}");
            Warning::new(WarningKind::NoEffect, &pointer, format!("{pointer} {says}"))
        }));
    };
    let affects_roles = |record: &&Record| affects_leadership(record.kind);
    let role_records: Vec<&Record> = records.iter().filter(affects_roles).collect();
    // Finds the `Ordered` record of a `promote` entry. An entry with `once` has it later than its own time, or has none.
    let mut taken = Vec::new();
    let mut take_order = |candidate, not_before| {
        let index = (0..role_records.len()).find(|index| {
            let record = role_records[*index];
            matches!(record.kind, Kind::Ordered { node, .. } if node == candidate)
                && record.at >= not_before
                && !taken.contains(index)
        })?;
        taken.push(index);
        Some(index)
    };
    for entry in scenario.script.iter().take_while(|entry| entry.at < end) {
        let says = match entry.intervention {
            Intervention::Promote { node, forced } => {
                take_order(node, entry.at).and_then(|order| {
                    let (before, after) = role_records.split_at(order + 1);
                    let forced = forced || scenario.settings_at(entry.at).options.forces_promote;
                    let at = role_records[order].at;
                    let why = why_not_promoted(scenario, at, node, forced, before, after)?;
                    let node = scenario.names.node(node);
                    Some(format!("does not make {node} the leader: {why}."))
                })
            }
            // An entry with only a caption is stored as a `Drop` of no message.
            _ if entry.intervention == Intervention::NOTHING => None,
            Intervention::Drop(_) | Intervention::Delay { .. } => missed_message(entry, records),
            _ => None,
        };
        let index_in_document = entry.entry.into();
        add("script", index_in_document, says);
    }
    for (number, says) in ignored_deliveries(scenario, records)
        .into_iter()
        .enumerate()
    {
        add("deliveries", number, says);
    }
    ignored
}

/// Whether a record changes who leads, or who could.
fn affects_leadership(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Ordered { .. }
            | Kind::Promoted { .. }
            | Kind::SteppedDown { .. }
            | Kind::Crashed { .. }
            | Kind::Restarted { .. }
            | Kind::Paused { .. }
            | Kind::Resumed { .. }
    )
}

/// The status of a node after some records.
#[derive(Default)]
struct NodeStatus {
    /// The partitions that it leads: bit n stands for partition n.
    led_partitions: u16,
    is_down: bool,
    is_paused: bool,
}

impl NodeStatus {
    fn after(records: &[&Record], subject: NodeId) -> Self {
        let mut status = NodeStatus::default();
        for record in records {
            match record.kind {
                Kind::Promoted {
                    node, partition, ..
                } if node == subject => status.led_partitions |= 1 << partition.0,
                Kind::SteppedDown {
                    node, partition, ..
                } if node == subject => status.led_partitions &= !(1 << partition.0),
                Kind::Crashed { node, .. } if node == subject => {
                    (status.led_partitions, status.is_down, status.is_paused) = (0, true, false);
                }
                Kind::Restarted { node } if node == subject => status.is_down = false,
                Kind::Paused { node } if node == subject => status.is_paused = true,
                Kind::Resumed { node } if node == subject => status.is_paused = false,
                _ => {}
            }
        }
        status
    }
}

/// Why a `promote` entry did not make `node` the leader. `None` if it did. `before` are the records about leadership up to
/// and including the order, and `after` the later ones.
fn why_not_promoted(
    scenario: &Scenario,
    at: SimTime,
    node: NodeId,
    forced: bool,
    before: &[&Record],
    after: &[&Record],
) -> Option<&'static str> {
    let structure = &scenario.structure;
    let candidate = NodeStatus::after(before, node);
    let manager = structure.manager().map(|id| NodeStatus::after(before, id));
    let leads_all = candidate.led_partitions.count_ones() == u32::from(structure.partitions);
    let has_elections = structure.promotion == Promotion::Majority;
    // A request for votes, or a manager's message, can still succeed much later.
    let (why, may_take_long) = match manager {
        _ if leads_all => ("it leads already", false),
        _ if candidate.is_down => ("it is down", forced && !has_elections),
        _ if candidate.is_paused => ("it is paused", forced && !has_elections),
        Some(manager) if manager.is_down || manager.is_paused => {
            ("the failover manager is not running", !forced)
        }
        _ if !forced => (
            "without “forced”, a leader has to hand over to it within “failure_timeout_ms”",
            false,
        ),
        _ if has_elections => ("it only asks for votes, and no majority elects it", true),
        _ => (
            "the failover manager can’t reach it, or it is not in the in-sync set",
            true,
        ),
    };
    let changed_timeouts_us = scenario
        .script
        .iter()
        .map(|entry| match &entry.intervention {
            Intervention::Set(settings) => settings.failure_timeout_us,
            _ => 0,
        });
    let timeout_us = changed_timeouts_us.fold(scenario.settings.failure_timeout_us, u64::max);
    let deadline = at.after_us(PROMOTION_TIMEOUTS_MAX * timeout_us);
    for record in after {
        match record.kind {
            _ if record.at > deadline && !may_take_long => break,
            Kind::Ordered { node: ordered, .. } if ordered == node && record.at > deadline => break,
            Kind::Promoted { node: leader, .. } if leader == node => return None,
            _ => {}
        }
    }
    Some(why)
}

/// The explanation if a `drop` or a `delay` has found no message.
fn missed_message(entry: &ScriptEntry, records: &[Record]) -> Option<String> {
    let start = records.partition_point(|record| record.at < entry.at);
    let mut simultaneous = records[start..]
        .iter()
        .take_while(|record| record.at == entry.at);
    let has_effect = simultaneous.any(|record| match entry.intervention {
        Intervention::Drop(_) => matches!(record.kind, Kind::Dropped),
        _ => matches!(record.kind, Kind::Delayed { .. }),
    });
    let says = "has no effect: no such message is on the wire at that moment.";
    (!has_effect).then(|| says.to_owned())
}

/// For each entry of `deliveries`: the explanation if it has no effect.
fn ignored_deliveries(scenario: &Scenario, records: &[Record]) -> Vec<Option<String>> {
    let deliveries = &scenario.deliveries;
    // For each entry: the number of the last such message, and whether the one that it names is lost.
    let mut seen = vec![(0, false); deliveries.len()];
    for (_, sent) in Delivery::of_each_sent(records) {
        for (delivery, (count, is_lost)) in deliveries.iter().zip(&mut seen) {
            if (delivery.from, delivery.to, delivery.message) == (sent.from, sent.to, sent.message)
            {
                *count = sent.number;
                *is_lost |= delivery.number == sent.number && sent.arrives.is_none();
            }
        }
    }
    let name = |place| scenario.names.place(place);
    let explanations = deliveries
        .iter()
        .zip(seen)
        .map(|(delivery, (count, is_lost))| {
            let (from, to, message) = (
                name(delivery.from),
                name(delivery.to),
                delivery.message.name(),
            );
            let why = match count {
                0 => format!("{from} sends no “{message}” to {to}"),
                _ if count < delivery.number => {
                    format!("the last “{message}” from {from} to {to} is number {count}")
                }
                _ if is_lost && delivery.arrives.is_some() => "the link is cut".to_owned(),
                _ => return None,
            };
            Some(format!("has no effect: {why}."))
        });
    explanations.collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value as Json, json};

    use super::*;

    fn said(promotion: &str, script: Json, deliveries: Json) -> Vec<String> {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader", "promotion": promotion },
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "wait_ms": 1500, "write": { "x": 2 } }] }],
            "script": script, "deliveries": deliveries,
        }));
        let ignored = in_all_runs(&scenario.unwrap(), 1..2, u32::MAX);
        ignored.iter().map(Warning::to_string).collect()
    }

    fn order(at_ms: u32, node: &str, forced: bool) -> Json {
        json!({ "at_ms": at_ms, "promote": node, "forced": forced })
    }

    #[test]
    fn an_order_that_is_skipped_is_not_judged_by_the_next_one() {
        let skipped = json!({ "at_ms": 900, "promote": "F1", "once": { "client": "Ann" } });
        let script = json!([skipped, order(1000, "F2", false)]);
        assert_eq!(said("majority", script, json!([])), [""; 0]);
    }

    #[test]
    fn an_order_that_is_obeyed_is_not_named() {
        for promotion in ["majority", "reachable"] {
            for forced in [false, true] {
                let script = json!([order(1000, "F2", forced), order(3000, "L", forced)]);
                assert_eq!(said(promotion, script, json!([])), [""; 0]);
            }
        }
    }

    #[test]
    fn an_order_that_is_not_obeyed_says_why() {
        for (promotion, fault, of, node, forced, why) in [
            ("majority", "pause", "F2", "L", true, "it leads already"),
            ("reachable", "pause", "F2", "L", false, "it leads already"),
            ("majority", "crash", "F1", "F1", true, "it is down"),
            ("reachable", "pause", "F1", "F1", true, "it is paused"),
            ("majority", "cut", "F1", "F1", true, "no majority"),
            ("reachable", "cut", "F1", "F1", true, "can’t reach it"),
            ("reachable", "crash", "manager", "F1", true, "not running"),
            ("majority", "cut", "F1", "F1", false, "hand over"),
        ] {
            let script = json!([{ "at_ms": 0, fault: of }, order(200, node, forced)]);
            let said = said(promotion, script, json!([]));
            let start = format!("/script/1 does not make {node} the leader: ");
            assert!(
                said.len() == 1 && said[0].starts_with(&start) && said[0].contains(why),
                "{why}: {said:?}"
            );
        }
    }

    #[test]
    fn a_later_order_does_not_count_for_an_earlier_one() {
        let script = json!([
            { "at_ms": 900, "crash": "F1" }, order(1000, "F1", true),
            { "at_ms": 2000, "restart": "F1" }, order(5000, "F1", true),
        ]);
        let early = "/script/1 does not make F1 the leader: it is down.";
        assert_eq!(said("majority", script, json!([])), [early]);
    }

    #[test]
    fn a_delivery_that_decides_nothing_says_why() {
        let deliveries = json!([
            { "message": "done", "from": "L", "to": "Ann", "at_ms": 300 },
            { "message": "done", "from": "F1", "to": "Ann", "at_ms": 300 },
            { "message": "write", "from": "Ann", "to": "L", "number": 3, "lost": true },
            { "message": "append", "from": "L", "to": "F2", "at_ms": 300 },
            { "message": "append", "from": "L", "to": "F1", "lost": true },
        ]);
        assert_eq!(
            said(
                "reachable",
                json!([{ "at_ms": 0, "cut": "F2" }]),
                deliveries
            ),
            [
                "/deliveries/1 has no effect: F1 sends no “done” to Ann.",
                "/deliveries/2 has no effect: the last “write” from Ann to L is number 2.",
                "/deliveries/3 has no effect: the link is cut.",
            ]
        );
    }

    #[test]
    fn a_drop_or_a_delay_needs_a_message() {
        let write = json!({ "from": "Ann", "to": "L" });
        let script = json!([
            { "at_ms": 1, "delay": write, "by_ms": 5 }, { "at_ms": 2, "drop": write },
            { "at_ms": 3, "delay": write, "by_ms": 5 }, { "at_ms": 4, "drop": write },
        ]);
        let says = "has no effect: no such message is on the wire at that moment.";
        let late = [2, 3].map(|entry| format!("/script/{entry} {says}"));
        assert_eq!(said("majority", script, json!([])), late);
    }
}
