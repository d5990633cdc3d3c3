//! A node in words, for screen readers.

use narration::Wording;
use narration::quantity::{duration, listed};
use replication::primitives::ids::{KeyId, Place, Value};
use replication::run::{NodeView, Role};
use run_index::{Lag, Moment};
use text::language::{self, joined};
use text::{tr, trn};

/// The keys of which a node has a copy.
pub(crate) fn keys_of(moment: &Moment<'_>, node: &NodeView) -> Vec<KeyId> {
    let keys = (0..node.held.len() as u8).map(KeyId);
    keys.filter(|key| moment.replicas_of(*key).contains(&node.id))
        .collect()
}

/// What a screen reader says. `discarded` is the number of its entries that the leader will discard.
pub(crate) fn aria(moment: &Moment<'_>, node: &NodeView, discarded: usize) -> String {
    let name = moment.names.node(node.id);
    let crown = moment.is_leader(node.id);
    let epoch = node.logs.iter().map(|log| log.epoch).max().unwrap_or(0);
    let mut parts = match node.role {
        Role::Manager => vec![tr!("Failover manager {name}, holds nothing")],
        Role::Proxy => vec![tr!("{name}, coordinates and holds nothing")],
        _ => vec![tr!("Replica {name}")],
    };
    let role = match () {
        () if node.role == Role::Manager => String::new(),
        () if moment.is_multi_leader() && crown => {
            let region = moment.structure.region_of(Place::Node(node.id));
            let region = moment.names.regions.get(usize::from(region.0));
            let region = region.map_or(tr!("its region"), |it| language::name(it));
            tr!("leader of {region}")
        }
        () if moment.is_deposed(node) => tr!("old leader, of epoch {epoch}"),
        () if crown => tr!("leader in epoch {epoch}"),
        () if node.role == Role::Candidate => tr!("asks for epoch {epoch}"),
        () if moment.is_leaderless() => String::new(),
        () => tr!("follower").to_owned(),
    };
    parts.push(role);
    if !node.up {
        parts.push(tr!(context: "state of a replica", "down").to_owned());
    } else {
        if node.paused {
            parts.push(tr!(context: "state of a replica", "paused").to_owned());
        }
        let counted = |count: u32| {
            if moment.is_multi_leader() {
                trn!(count, "{count} write", "{count} writes")
            } else {
                trn!(count, "{count} entry", "{count} entries")
            }
        };
        match moment.replica_lag(node) {
            Some(Lag { entries: 0, .. }) => parts.push(tr!("caught up").to_owned()),
            Some(Lag {
                lacked: 0, entries, ..
            }) => {
                let entries = counted(entries);
                parts.push(tr!("has everything, and does not show {entries} yet"));
            }
            Some(Lag { entries, us, .. }) => {
                let (entries, time) = (counted(entries), duration(us));
                parts.push(if moment.is_multi_leader() {
                    tr!("{entries} and {time} behind the others")
                } else {
                    tr!("{entries} and {time} behind the leader")
                });
            }
            None => {}
        }
    }

    for key in keys_of(moment, node) {
        let name = moment.names.key(key);

        let all = Moment::values_with_siblings(&node.held, &node.siblings, key);
        let all: Vec<String> = all.map(|held| moment.value_text(held.value)).collect();
        let is_absent = node.held[usize::from(key.0)].value == Value::Absent && all.len() == 1;
        let value = listed(&all);
        parts.push(match (node.up, is_absent) {
            (true, true) => tr!("shows no {key}", key = name),
            (true, false) => tr!("shows {key} {value}", key = name),
            (false, true) => tr!("has on its disk no {key}", key = name),
            (false, false) => tr!(
                "has on its disk {key_and_value}",
                key_and_value = tr!("{name} {value}")
            ),
        });
        if moment.is_replica_marked_stale(node, key) {
            parts.push(tr!(context: "a value", "stale").to_owned());
        } else if moment.is_stale(key, &node.held, &node.siblings) {
            parts.push(tr!("older than what was acknowledged").to_owned());
        }
    }
    if let Some(waiting) = node.waiting.last().filter(|_| node.up) {
        let what = waiting.write.map_or(
            tr!("a read").to_owned(),
            |write| tr!(context: "a write and its number", "write {number}", number = write.0),
        );
        parts.push(tr!(
            "waits: {have} of {need}, {what}",
            have = waiting.have,
            need = waiting.need
        ));
    }
    if discarded > 0 {
        parts.push(trn!(
            discarded,
            "{discarded} entry will be discarded",
            "{discarded} entries will be discarded"
        ));
    }
    parts.retain(|part| !part.is_empty());
    joined(&parts, &with_comma)
}

/// Two parts of what is said about somebody.
pub(crate) fn with_comma(said: &str, more: &str) -> String {
    tr!("{said}, {more}")
}
