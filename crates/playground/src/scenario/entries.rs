//! Converts between a user's [`Action`] and the JSON entry of a scenario's script or of a URL, such as `{"cut": "L", "from": "F1"}`.

use replication::primitives::ids::NodeId;
use replication::scenario::{Scenario, Trigger, rename_replicas};
use serde_json::{Map, Value as Json, json};

use crate::{Action, ActionKind, Links, Target};

/// What URLs call the replicas, in every mode. A round (a generated scenario) has its own names, such as A and B, or Oslo and Lima.
const URL_NAMES: [&str; 12] = [
    "L", "F1", "F2", "F3", "F4", "F5", "F6", "F7", "F8", "F9", "F10", "F11",
];
/// The fields that are added to an entry when its round is built.
const GENERATED_FIELDS: [&str; 6] = [
    "at_ms",
    "at_us",
    "once",
    "by_hand",
    "drops_messages",
    "tells_clients",
];

/// When an entry takes effect: at a time, or once a client's operation has begun or ended.
pub(super) enum When {
    AtMs(u64),
    AtUs(u64),
    Once(Trigger),
}

impl Action {
    /// Reads an entry of a URL. If it is malformed, building the round reports that.
    pub fn from_url_entry(mut fields: Map<String, Json>) -> Self {
        let kind = fields
            .iter()
            .find_map(|(verb, object)| read_kind(verb, object, fields.get("from")))
            .unwrap_or(ActionKind::OneOff);
        // The fields that `kind` accounts for are removed. The rest are the arguments.
        let kind_fields = write_kind(&kind);
        fields.retain(|name, _| kind_fields.get(name).is_none());
        Action {
            kind,
            arguments: fields,
        }
    }

    /// The action's entry in a URL, without a time.
    pub fn url_entry(&self) -> Json {
        let mut entry = write_kind(&self.kind);
        for (name, value) in &self.arguments {
            entry[name] = value.clone();
        }
        entry
    }

    /// Reads an entry that uses this round's names for the replicas.
    pub fn from_round_entry(round: &Scenario, mut entry: Json) -> Self {
        let renames = Vec::from_iter(replica_names(round).zip(URL_NAMES));
        rename_replicas(&mut entry, &renames);
        let mut fields = entry.as_object().cloned().unwrap_or_default();
        fields.retain(|name, _| !GENERATED_FIELDS.contains(&name.as_str()));
        Action::from_url_entry(fields)
    }

    /// The action's entry in a round's script. `leader` finds the replica that a crash of the leader hits.
    pub(super) fn round_entry(
        &self,
        round: &Scenario,
        when: When,
        leader: &dyn Fn() -> NodeId,
    ) -> Json {
        let mut entry = self.url_entry();
        if self.kind == ActionKind::Crash(Target::Leader) {
            entry["crash"] = write_target(&Target::Replica(leader()));
        }
        let renames = Vec::from_iter(URL_NAMES.into_iter().zip(replica_names(round)));
        rename_replicas(&mut entry, &renames);
        match when {
            When::AtMs(ms) => entry["at_ms"] = json!(ms),
            When::AtUs(us) => entry["at_us"] = json!(us),
            When::Once(trigger) => entry["once"] = trigger.to_json(&round.names),
        }
        // Marks the entry as the user's own.
        entry["by_hand"] = json!(true);
        entry
    }
}

fn replica_names(round: &Scenario) -> impl Iterator<Item = &str> {
    round.names.nodes[..round.structure.nodes.into()]
        .iter()
        .map(String::as_str)
}

fn read_kind(verb: &str, object: &Json, from: Option<&Json>) -> Option<ActionKind> {
    let links = || {
        Some(Links {
            side: read_side(object)?,
            other_side: from.and_then(read_side),
        })
    };
    Some(match verb {
        "crash" => ActionKind::Crash(read_target(object)?),
        "restart" => ActionKind::Restart(read_target(object)?),
        "pause" => ActionKind::Pause(read_target(object)?),
        "resume" => ActionKind::Resume(read_target(object)?),
        "skew" => ActionKind::Skew(read_target(object)?),
        "cut" => ActionKind::Cut(links()?),
        "slow" => ActionKind::Slow(links()?),
        "heal" if object == "all" => ActionKind::HealAll,
        "heal" => ActionKind::Heal(links()?),
        "client" => ActionKind::Request(object.as_str()?.to_owned()),
        _ => return None,
    })
}

fn write_kind(kind: &ActionKind) -> Json {
    let on_node = |verb: &str, target| json!({ verb: write_target(target) });
    let on_links = |verb: &str, links: &Links| {
        let mut entry = json!({ verb: write_side(&links.side) });
        if let Some(other_side) = &links.other_side {
            entry["from"] = write_side(other_side);
        }
        entry
    };
    match kind {
        ActionKind::Crash(target) => on_node("crash", target),
        ActionKind::Restart(target) => on_node("restart", target),
        ActionKind::Pause(target) => on_node("pause", target),
        ActionKind::Resume(target) => on_node("resume", target),
        ActionKind::Skew(target) => on_node("skew", target),
        ActionKind::Cut(links) => on_links("cut", links),
        ActionKind::Slow(links) => on_links("slow", links),
        ActionKind::Heal(links) => on_links("heal", links),
        ActionKind::HealAll => json!({ "heal": "all" }),
        ActionKind::Request(client) => json!({ "client": client }),
        ActionKind::OneOff => json!({}),
    }
}

/// A side of a link is one name or a list of names.
fn read_side(side: &Json) -> Option<Vec<Target>> {
    let names = side
        .as_array()
        .map_or(std::slice::from_ref(side), Vec::as_slice);
    names.iter().map(read_target).collect()
}

fn write_side(side: &[Target]) -> Json {
    match side {
        [only] => write_target(only),
        several => several.iter().map(write_target).collect(),
    }
}

fn read_target(name: &Json) -> Option<Target> {
    let name = name.as_str()?;
    let position = URL_NAMES.iter().position(|replica| *replica == name);
    Some(match position {
        Some(position) => Target::Replica(NodeId(position as u8)),
        None if name == "leader" => Target::Leader,
        None => Target::Named(name.to_owned()),
    })
}

fn write_target(target: &Target) -> Json {
    Json::from(match target {
        Target::Replica(node) => URL_NAMES[usize::from(node.0)],
        Target::Leader => "leader",
        Target::Named(name) => name,
    })
}
