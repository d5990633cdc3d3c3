//! `/protocol/names`: what the replicas are called.

use serde_json::{Value as Json, json};

use crate::scenario::read::reader::{At, Read};
use crate::scenario::{ProtocolKind, Scenario, fields, limits};

/// Scripts use these names for something else.
const RESERVED: [&str; 6] = [
    "leader",
    "all",
    "proxy",
    "manager",
    "manager 2",
    "manager 3",
];

/// Checks the names. Unless the document has regions, there are as many replicas as names, and each of many leaders gets
/// a region of its name.
pub(crate) fn spell_out(document: &mut Json) -> Read<()> {
    let Some(at) = fields::NAMES.place(document) else {
        return Ok(());
    };
    let has_regions = document.get("regions").is_some();
    let needs_regions = !has_regions && fields::KIND.chosen(document) == Some("multi_leader");
    let list = if needs_regions {
        at.list(2..=*limits::REGIONS.end(), "leaders")?
    } else {
        at.list(1..=*limits::NODES.end() as usize, "names")?
    };
    let mut names: Vec<&str> = Vec::new();
    for at in list {
        let name = at.name(limits::NAME_CHARS)?;
        if names.contains(&name) {
            return Err(at.refuse("another replica has this name; a name of its own"));
        }
        if RESERVED.contains(&name) {
            return Err(at.refuse("it has a meaning of its own in scripts; another name"));
        }
        names.push(name);
    }
    if needs_regions {
        let regions: Json = names.iter().map(|name| json!({ "name": name })).collect();
        document["regions"] = regions;
    } else if !has_regions && fields::NODES.written(document).is_none() {
        let nodes = names.len();
        document["protocol"]["nodes"] = nodes.into();
    }
    Ok(())
}

/// Replaces the usual `names` of the replicas by the document's. A replica beyond the document's list keeps its own,
/// if that is free.
pub(crate) fn rename(document: &Json, names: &mut [String]) {
    let given = fields::NAMES.written(document).and_then(Json::as_array);
    let Some(given) = given else { return };
    let mut taken: Vec<String> = (given.iter())
        .filter_map(|name| Some(name.as_str()?.to_owned()))
        .collect();
    for (node, usual) in names.iter().enumerate().skip(taken.len()) {
        let candidate = |further: usize| match (fields::KIND.get(document), further) {
            (_, 0) => usual.clone(),
            (ProtocolKind::SingleLeader, _) => format!("F{}", node + further),
            (ProtocolKind::Leaderless, _) => char::from(b'A' + (node + further) as u8).to_string(),
            (ProtocolKind::MultiLeader, _) => format!("{usual}.{further}"),
        };
        let free = (0..=taken.len())
            .map(candidate)
            .find(|name| !taken.contains(name));
        taken.extend(free);
    }
    names.iter_mut().zip(taken).for_each(|(to, it)| *to = it);
}

/// Refuses a name that a client has too.
pub(super) fn check_against_others(scenario: &Scenario) -> Read<()> {
    let given = fields::NAMES.written(&scenario.document);
    let given = given.and_then(Json::as_array).into_iter().flatten();
    for (number, name) in given.enumerate() {
        if scenario.clients.iter().any(|client| *name == *client.name) {
            let at = At::new(&format!("{}/{number}", fields::NAMES.pointer), Some(name));
            return Err(at.refuse("a client has this name; another one"));
        }
    }
    Ok(())
}
