//! The cure `more_replicas`: the changes that add spare replicas to a scenario (the `story`), with their names and regions.
//!
//! A *change* is a JSON pointer into the scenario's document, with the new value there.
//! A network partition is a script entry such as `{"cut": ["A"], "from": ["B", "C"]}`, and `heal` ends it in the same form.

use serde_json::{Value as Json, json};

use crate::scenario::{ProtocolKind, Scenario, fields};

/// The changes that give each key `count` more replicas.
pub(super) fn changes(story: &Scenario, count: u8) -> Vec<(String, Json)> {
    let structure = &story.structure;
    let mut changes = Vec::new();
    let mut nodes = structure.nodes + count;
    if structure.kind == ProtocolKind::Leaderless {
        let copies = structure.copies + count;
        nodes = copies.max(structure.nodes);
        changes.push((fields::COPIES.pointer.to_owned(), json!(copies)));
    }
    changes.push((fields::NODES.pointer.to_owned(), json!(nodes)));
    let spares =
        Vec::from_iter((structure.nodes..nodes).map(|node| json!(format!("spare-{}", node + 1))));
    // The change that appends to the list at a pointer. `None` if the document has no such list.
    let extended = |pointer: &str, more: &[Json]| {
        let list = items(story.document.pointer(pointer)?);
        Some((pointer.to_owned(), json!([list, more].concat())))
    };
    let names = structure
        .replicas()
        .map(|node| json!(story.names.node(node)));
    changes.push((
        fields::NAMES.pointer.to_owned(),
        names.chain(spares.clone()).collect(),
    ));
    // If the scenario lists the followers whose acknowledgement counts, the spares join them.
    changes.extend(extended("/protocol/ack/of", &spares));
    if structure.kind == ProtocolKind::MultiLeader {
        // With many leaders, each spare is a new region.
        let regions = Vec::from_iter(spares.iter().map(|name| json!({ "name": name })));
        changes.extend(extended("/regions", &regions));
    } else if let Some(regions) = story.document["regions"].as_array() {
        // The spares join the last region, so that the other replicas keep their numbers.
        let last = regions.len() - 1;
        let size = regions[last]["nodes"].as_u64().unwrap_or(1) + spares.len() as u64;
        changes.push((format!("/regions/{last}/nodes"), json!(size)));
    }
    for (index, entry) in items(&story.document["script"]).iter().enumerate() {
        if let Some(side) = larger_side(story, entry) {
            changes.extend(extended(&format!("/script/{index}/{side}"), &spares));
        }
    }
    changes
}

/// If a script entry splits all replicas into two sides, or heals such a split: the name of the field that lists the larger side.
/// The spares join that side. On neither, they would reach both and bridge the partition. If the sides are equal, the result is
/// `None`, and the spares act as a third site.
fn larger_side(story: &Scenario, entry: &Json) -> Option<&'static str> {
    let verb = ["cut", "heal"]
        .into_iter()
        .find(|verb| entry.get(verb).is_some())?;
    let [verb_side, from_side] = [verb, "from"].map(|field| {
        let is_named = |node: &_| items(&entry[field]).contains(&json!(story.names.node(*node)));
        story.structure.replicas().filter(is_named).count()
    });
    let covers_all = verb_side + from_side == usize::from(story.structure.nodes);
    let larger = if verb_side > from_side { verb } else { "from" };
    (covers_all && verb_side != from_side && entry.get("from").is_some()).then_some(larger)
}

/// The items of a list, or a single name.
fn items(value: &Json) -> &[Json] {
    value
        .as_array()
        .map_or(std::slice::from_ref(value), Vec::as_slice)
}
