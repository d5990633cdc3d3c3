//! Adapts a scenario's delays when it changes between a protocol with leaders and the leaderless one.
//!
//! With leaders, `replication_lag_ms` says how far a replica is behind. Without a leader, the same field is the delay of a message
//! that a write waits for. So its value can't be carried over. The functions here edit a scenario's JSON *document*.

use narration::quantity::duration;
use replication::primitives::delay::Delay;
use replication::scenario::{PEER_MS, ProtocolKind, Scenario};
use serde_json::{Map, Value as Json, json};
use text::tr;

use super::object_mut;

/// The settings that describe replication lag.
pub(crate) const LAG_POINTERS: [&str; 5] = [
    "/network/replication_lag_ms",
    "/network/lag_split",
    "/network/lag_spikes",
    "/network/stream_writes_per_s",
    "/network/jitter",
];

/// Delays and timeouts that belong to one protocol. `with_delays_of` restores only those that its target does not set itself.
const PROTOCOL_DELAY_POINTERS: [&str; 7] = [
    "/protocol/heartbeat_ms",
    "/protocol/failure_timeout_ms",
    "/protocol/resend_ms",
    "/protocol/apply_ms",
    "/protocol/snapshot_ms",
    "/protocol/doubt_after_ms",
    "/protocol/legs",
];

/// The most jitter that is kept when the lag becomes a message delay. Lag can vary much more than that.
const JITTER_MAX: f64 = 10.0;

/// Whether replicas lag behind a leader.
fn has_lag(kind: ProtocolKind) -> bool {
    kind != ProtocolKind::Leaderless
}

/// Replaces the delays that mean something else under the new protocol.
pub(super) fn adapt_delays(document: &mut Json, old: ProtocolKind, new: ProtocolKind) {
    if has_lag(old) == has_lag(new) {
        return;
    }
    let network = section_mut(document, "network");
    let names = LAG_POINTERS.map(|pointer| pointer.trim_start_matches("/network/"));
    for name in names.into_iter().filter(|name| *name != "jitter") {
        network.remove(name);
    }
    if !has_lag(new) {
        // A write takes as long to reach a replica as its acknowledgement takes to come back, which is `peer_ms`.
        let peer_ms = network.get("peer_ms").cloned();
        let peer_ms = peer_ms.unwrap_or_else(|| PEER_MS.into());
        network.insert("replication_lag_ms".to_owned(), peer_ms);
        let jitter = network.get("jitter").and_then(Json::as_f64);
        if jitter.is_some_and(|jitter| jitter > JITTER_MAX) {
            network.insert("jitter".to_owned(), JITTER_MAX.into());
        }
    }
    // Without a leader, the read policy only chooses the coordinator. With one, it chooses the replica to read. So it is reset.
    let reads = section_mut(document, "reads");
    if has_lag(new) {
        reads.remove("policy");
    } else {
        reads.insert("policy".to_owned(), "nearest".into());
    }
    if let Some(Json::Array(script)) = document.get_mut("script") {
        remove_lag_changes(script, old, new);
    }
}

/// Removes changes of the lag from a script, if the lag means something else under the new protocol.
pub(super) fn remove_lag_changes(script: &mut Vec<Json>, old: ProtocolKind, new: ProtocolKind) {
    if has_lag(old) == has_lag(new) {
        return;
    }
    script.retain_mut(|entry| match entry.get_mut("set") {
        Some(Json::Object(set)) => {
            set.retain(|pointer, _| !LAG_POINTERS.contains(&pointer.as_str()));
            !set.is_empty()
        }
        _ => true,
    });
}

/// Returns `target` with the delays of an `earlier` scenario, as far as they mean the same in both. So a user who tries another
/// protocol and comes back finds them again. The read policy comes back too, unless `target` sets one.
pub(crate) fn with_delays_of(earlier: &Scenario, target: Scenario) -> Scenario {
    let (old, new) = (earlier.structure.kind, target.structure.kind);
    if has_lag(old) != has_lag(new) {
        return target;
    }
    let unset_delays = PROTOCOL_DELAY_POINTERS
        .iter()
        .filter(|pointer| old == new && target.document.pointer(pointer).is_none());
    let policy = "/reads/policy";
    let unset_policy = target.document.pointer(policy).is_none().then_some(&policy);
    // `target` with the values that `earlier` has at these pointers. `None` if the result is invalid.
    let with_copied = |pointers: &mut dyn Iterator<Item = &&str>| {
        let mut document = target.document.clone();
        for pointer in pointers {
            let (section, name) = pointer[1..].split_once('/')?;
            let section = section_mut(&mut document, section);
            match earlier.document.pointer(pointer) {
                Some(value) => drop(section.insert(name.to_owned(), value.clone())),
                None => drop(section.remove(name)),
            }
        }
        Scenario::from_document(document).ok()
    };
    // The new protocol may not allow the earlier read policy.
    with_copied(
        &mut LAG_POINTERS
            .iter()
            .chain(unset_delays.clone())
            .chain(unset_policy),
    )
    .or_else(|| with_copied(&mut LAG_POINTERS.iter().chain(unset_delays)))
    .unwrap_or(target)
}

/// A top-level object of the document, which is created if it is missing.
fn section_mut<'a>(document: &'a mut Json, name: &str) -> &'a mut Map<String, Json> {
    object_mut(
        object_mut(document)
            .entry(name)
            .or_insert_with(|| json!({})),
    )
}

/// A sentence that says that the lag was not carried over to the new protocol, if it was not.
pub(crate) fn changed_delays_notice(old: &Scenario, new: &Scenario) -> Option<String> {
    let had_lag = has_lag(old.structure.kind);
    if had_lag == has_lag(new.structure.kind) {
        return None;
    }
    let network = &new.settings.network;
    let describe = |delay: &Delay| match delay {
        Delay::LogNormal { median_ms, .. } => duration((median_ms * 1000.0) as u64),
        _ => tr!(context: "a duration that is not one number", "another time").to_owned(),
    };
    Some(if had_lag {
        tr!(
            "The replication lag did not come along, because nothing here lags behind a leader: a write takes {time} to another copy.",
            time = describe(&network.w)
        )
    } else {
        tr!(
            "The settings before had no replication lag. Here it is {time}.",
            time = describe(&network.replication)
        )
    })
}
