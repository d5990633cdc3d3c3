//! Delays that mean something else in another kind of replication.
//!
//! With leaders, `replication_lag_ms` says how far a replica is behind. Without a leader, the same field is the delay of
//! a message that a write waits for. So neither value can stand for the other.

use narration::quantity::duration;
use replication::primitives::delay::Delay;
use replication::scenario::{PEER_MS, ProtocolKind, Scenario};
use serde_json::{Map, Value as Json, json};
use text::tr;

use super::fields_of;

/// The settings that describe replication lag.
pub(crate) const LAG: [&str; 5] = [
    "/network/replication_lag_ms",
    "/network/lag_split",
    "/network/lag_spikes",
    "/network/stream_writes_per_s",
    "/network/jitter",
];

/// Delays and timeouts of one kind of replication. A real system's settings have some of them, and those stay.
const OF_KIND: [&str; 7] = [
    "/protocol/heartbeat_ms",
    "/protocol/failure_timeout_ms",
    "/protocol/resend_ms",
    "/protocol/apply_ms",
    "/protocol/snapshot_ms",
    "/protocol/doubt_after_ms",
    "/protocol/legs",
];

/// How much such a delay varies at most. Lag can vary much more.
const JITTER_MAX: f64 = 10.0;

/// Whether replicas lag behind a leader.
fn has_lag(kind: ProtocolKind) -> bool {
    kind != ProtocolKind::Leaderless
}

/// Gives the new kind delays of its own, if the old ones mean something else there.
pub(super) fn fit(document: &mut Json, old: ProtocolKind, new: ProtocolKind) {
    if has_lag(old) == has_lag(new) {
        return;
    }
    let network = part_of(document, "network");
    let names = LAG.map(|pointer| pointer.trim_start_matches("/network/"));
    for name in names.into_iter().filter(|name| *name != "jitter") {
        network.remove(name);
    }
    if !has_lag(new) {
        // A write takes as long to a copy as its acknowledgement takes back.
        let peer_ms = network.get("peer_ms").cloned();
        let peer_ms = peer_ms.unwrap_or_else(|| PEER_MS.into());
        network.insert("replication_lag_ms".to_owned(), peer_ms);
        let jitter = network.get("jitter").and_then(Json::as_f64);
        if jitter.is_some_and(|jitter| jitter > JITTER_MAX) {
            network.insert("jitter".to_owned(), JITTER_MAX.into());
        }
    }
    // Without a leader, clients only choose who coordinates. That says nothing about where they read if there is one.
    let reads = part_of(document, "reads");
    if has_lag(new) {
        drop(reads.remove("policy"))
    } else {
        drop(reads.insert("policy".to_owned(), "nearest".into()))
    }
    if let Some(Json::Array(script)) = document.get_mut("script") {
        fit_script(script, old, new);
    }
}

/// Removes changes of the lag from a script, if the new kind has none or another one.
pub(super) fn fit_script(script: &mut Vec<Json>, old: ProtocolKind, new: ProtocolKind) {
    if has_lag(old) == has_lag(new) {
        return;
    }
    script.retain_mut(|entry| match entry.get_mut("set") {
        Some(Json::Object(set)) => {
            set.retain(|pointer, _| !LAG.contains(&pointer.as_str()));
            !set.is_empty()
        }
        _ => true,
    });
}

/// The scenario with the delays of an earlier one, as far as they mean the same in both. So a visitor who tries another
/// kind and comes back finds them again. If no system has said where reads go, that comes back too.
pub(crate) fn with_delays_of(earlier: &Scenario, made: Scenario) -> Scenario {
    let (old, new) = (earlier.structure.kind, made.structure.kind);
    if has_lag(old) != has_lag(new) {
        return made;
    }
    let own = OF_KIND
        .iter()
        .filter(|pointer| old == new && made.document.pointer(pointer).is_none());
    let policy = "/reads/policy";
    let open = made.document.pointer(policy).is_none().then_some(&policy);
    let with = |pointers: &mut dyn Iterator<Item = &&str>| {
        let mut document = made.document.clone();
        for pointer in pointers {
            let (part, name) = pointer[1..].split_once('/')?;
            let part = part_of(&mut document, part);
            match earlier.document.pointer(pointer) {
                Some(value) => drop(part.insert(name.to_owned(), value.clone())),
                None => drop(part.remove(name)),
            }
        }
        Scenario::from_document(document).ok()
    };
    // Some kinds can't read as the earlier one did.
    with(&mut LAG.iter().chain(own.clone()).chain(open))
        .or_else(|| with(&mut LAG.iter().chain(own)))
        .unwrap_or(made)
}

/// A part of a scenario that the document may leave out.
fn part_of<'a>(document: &'a mut Json, name: &str) -> &'a mut Map<String, Json> {
    fields_of(fields_of(document).entry(name).or_insert_with(|| json!({})))
}

/// A sentence about the delays that did not come along into another kind of replication, if there are any.
pub(crate) fn delays_words(old: &Scenario, new: &Scenario) -> Option<String> {
    let kinds = [old, new].map(|scenario| has_lag(scenario.structure.kind));
    let network = &new.settings.network;
    let written = |delay: &Delay| match delay {
        Delay::LogNormal { median_ms, .. } => duration((median_ms * 1000.0) as u64),
        _ => tr!(context: "a duration that is not one number", "another time").to_owned(),
    };
    match kinds {
        [true, false] => Some(tr!(
            "The replication lag did not come along, because nothing here lags behind a leader: a write takes {time} to another copy.",
            time = written(&network.w)
        )),
        [false, true] => Some(tr!(
            "The settings before had no replication lag. Here it is {time}.",
            time = written(&network.replication)
        )),
        _ => None,
    }
}
