//! A node in words, for screen readers.

use replication::primitives::ids::{KeyId, Place, Value};
use replication::run::{NodeView, Role};

use crate::quantity::{count, duration, listed};
use crate::query::behind::Behind;
use crate::query::moment::Moment;

/// The keys of which a node has a copy.
pub(super) fn keys_of(moment: &Moment<'_>, node: &NodeView) -> Vec<KeyId> {
    let keys = (0..node.held.len() as u8).map(KeyId);
    keys.filter(|key| moment.copies(*key).contains(&node.id))
        .collect()
}

/// What a screen reader says. `discarded` is the number of its entries that the leader will discard.
pub(super) fn aria(moment: &Moment<'_>, node: &NodeView, discarded: usize) -> String {
    let name = moment.names.node(node.id);
    let crown = moment.is_leader(node.id);
    let epoch = node.logs.iter().map(|log| log.epoch).max().unwrap_or(0);
    let mut parts = match node.role {
        Role::Manager => vec![format!("Failover manager {name}, holds nothing")],
        Role::Proxy => vec![format!("{name}, coordinates and holds nothing")],
        _ => vec![format!("Replica {name}")],
    };
    let role = match () {
        () if node.role == Role::Manager => String::new(),
        () if moment.has_many_leaders() && crown => {
            let region = moment.structure.region_of(Place::Node(node.id));
            let region = moment.names.regions.get(usize::from(region.0));
            format!("leader of {}", region.map_or("its region", String::as_str))
        }
        () if moment.is_deposed(node) => format!("old leader, of epoch {epoch}"),
        () if crown => format!("leader in epoch {epoch}"),
        () if node.role == Role::Candidate => format!("asks for epoch {epoch}"),
        () if moment.is_leaderless() => String::new(),
        () => "follower".to_owned(),
    };
    parts.push(role);
    if !node.up {
        parts.push("down".to_owned());
    } else {
        if node.paused {
            parts.push("paused".to_owned());
        }
        let (one, many, whom) = match moment.has_many_leaders() {
            true => ("write", "writes", "the others"),
            false => ("entry", "entries", "the leader"),
        };
        match moment.behind(node) {
            Some(Behind { entries: 0, .. }) => parts.push("caught up".to_owned()),
            Some(Behind {
                lacked: 0, entries, ..
            }) => {
                let entries = count(u64::from(entries), one, many);
                parts.push(format!("has everything, and does not show {entries} yet"));
            }
            Some(Behind { entries, us, .. }) => {
                let entries = count(u64::from(entries), one, many);
                parts.push(format!("{entries} and {} behind {whom}", duration(us)));
            }
            None => {}
        }
    }
    let says = if node.up { "shows" } else { "has on its disk" };
    for key in keys_of(moment, node) {
        let name = moment.names.key(key);
        let stale = match moment.is_stale(key, &node.held, &node.siblings) {
            true => ", older than what was acknowledged",
            false => "",
        };
        let all = Moment::all_held(&node.held, &node.siblings, key);
        let all: Vec<String> = all.map(|held| moment.value(held.value)).collect();
        parts.push(match (node.held[usize::from(key.0)].value, all.len()) {
            (Value::Absent, 1) => format!("{says} no {name}{stale}"),
            _ => format!("{says} {name} {}{stale}", listed(&all)),
        });
    }
    if let Some(waiting) = node.waiting.last().filter(|_| node.up) {
        let what = waiting
            .write
            .map_or("a read".to_owned(), |write| format!("write {}", write.0));
        parts.push(format!(
            "waits: {} of {}, {what}",
            waiting.have, waiting.need
        ));
    }
    if discarded > 0 {
        let entries = count(discarded as u64, "entry", "entries");
        parts.push(format!("{entries} will be discarded"));
    }
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}
