//! The description of a node for screen readers: its role, its lag, its values and what it waits for.
//!
//! A `Moment` is a simulated run at its *cursor*, the playback position. `node.held` has the node's value for each key, and
//! `node.siblings` any concurrent ones. A *deposed* leader has been replaced, but does not know it.

use narration::Wording;
use narration::quantity::{duration, listed};
use replication::primitives::ids::{KeyId, Place, Value};
use replication::run::{NodeView, Role};
use run_index::{Lag, Moment};
use text::language::{self, joined};
use text::{tr, trn};

/// The keys that a node replicates.
pub(in crate::stage) fn replicated_keys(moment: &Moment<'_>, node: &NodeView) -> Vec<KeyId> {
    let keys = (0..node.held.len() as u8).map(KeyId);
    keys.filter(|key| moment.replicas_of(*key).contains(&node.id))
        .collect()
}

/// Describes a node. `discarded` is the number of its log entries that the leader will discard.
pub(crate) fn describe_node(moment: &Moment<'_>, node: &NodeView, discarded: usize) -> String {
    let name = moment.names.node(node.id);
    let mut parts = match node.role {
        Role::Manager => vec![tr!("Failover manager {name}, holds nothing")],
        Role::Proxy => vec![tr!("{name}, coordinates and holds nothing")],
        _ => vec![tr!("Replica {name}")],
    };
    parts.extend(role_phrase(moment, node));
    if node.up {
        if node.paused {
            parts.push(tr!(context: "state of a replica", "paused").to_owned());
        }
        parts.extend(moment.replica_lag(node).map(|lag| lag_phrase(moment, lag)));
    } else {
        parts.push(tr!(context: "state of a replica", "down").to_owned());
    }
    for key in replicated_keys(moment, node) {
        parts.push(value_phrase(moment, node, key));
        if moment.is_replica_marked_stale(node, key) {
            parts.push(tr!(context: "a value", "stale").to_owned());
        } else if moment.is_stale(key, &node.held, &node.siblings) {
            parts.push(tr!("older than what was acknowledged").to_owned());
        }
    }
    if node.up
        && let Some(waiting) = node.waiting.last()
    {
        let what = match waiting.write {
            None => tr!("a read").to_owned(),
            Some(write) => {
                tr!(context: "a write and its number", "write {number}", number = write.0)
            }
        };
        // How many responses the request has, and how many it needs.
        let (have, need) = (waiting.have, waiting.need);
        parts.push(tr!("waits: {have} of {need}, {what}"));
    }
    if discarded > 0 {
        parts.push(trn!(
            discarded,
            "{discarded} entry will be discarded",
            "{discarded} entries will be discarded"
        ));
    }
    joined(&parts, &join_with_comma)
}

fn role_phrase(moment: &Moment<'_>, node: &NodeView) -> Option<String> {
    let is_leader = moment.is_leader(node.id);
    let epoch = node.logs.iter().map(|log| log.epoch).max().unwrap_or(0);
    if node.role == Role::Manager {
        None
    } else if moment.is_multi_leader() && is_leader {
        let region = moment.structure.region_of(Place::Node(node.id));
        let region = moment.names.regions.get(usize::from(region.0));
        let region = region.map_or(tr!("its region"), |name| language::tr_name(name));
        Some(tr!("leader of {region}"))
    } else if moment.is_deposed(node) {
        Some(tr!("old leader, of epoch {epoch}"))
    } else if is_leader {
        Some(tr!("leader in epoch {epoch}"))
    } else if node.role == Role::Candidate {
        Some(tr!("asks for epoch {epoch}"))
    } else {
        (!moment.is_leaderless()).then(|| tr!("follower").to_owned())
    }
}

fn lag_phrase(moment: &Moment<'_>, lag: Lag) -> String {
    let (count, time) = (lag.entries, duration(lag.age_us));
    if count == 0 {
        return tr!("caught up").to_owned();
    }
    let entries = if moment.is_multi_leader() {
        trn!(count, "{count} write", "{count} writes")
    } else {
        trn!(count, "{count} entry", "{count} entries")
    };
    if lag.unreceived == 0 {
        tr!("has everything, and does not show {entries} yet")
    } else if moment.is_multi_leader() {
        tr!("{entries} and {time} behind the others")
    } else {
        tr!("{entries} and {time} behind the leader")
    }
}

fn value_phrase(moment: &Moment<'_>, node: &NodeView, key: KeyId) -> String {
    let values = Moment::values_with_siblings(&node.held, &node.siblings, key);
    let texts: Vec<String> = values.map(|held| moment.value_text(held.value)).collect();
    let is_absent = node.held[usize::from(key.0)].value == Value::Absent && texts.len() == 1;
    let (name, value) = (moment.names.key(key), listed(&texts));
    match (node.up, is_absent) {
        (true, true) => tr!("shows no {key}", key = name),
        (true, false) => tr!("shows {key} {value}", key = name),
        (false, true) => tr!("has on its disk no {key}", key = name),
        (false, false) => tr!(
            "has on its disk {key_and_value}",
            key_and_value = tr!("{name} {value}")
        ),
    }
}

/// Appends a phrase to a description, with the language's comma.
pub(crate) fn join_with_comma(description: &str, more: &str) -> String {
    tr!("{said}, {more}", said = description)
}
