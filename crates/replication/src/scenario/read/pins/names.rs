//! Validates `/protocol/names`, the custom names of the replicas.
//!
//! `refuse` makes the error for a wrong value. Its text gives the reason, and after a semicolon what is allowed instead.

use serde_json::{Value as Json, json};

use crate::scenario::error::ReadResult;
use crate::scenario::read::reader::Input;
use crate::scenario::{Scenario, fields, limits};

/// Scripts use these names for something else.
const RESERVED: [&str; 6] = [
    "leader",
    "all",
    "proxy",
    "manager",
    "manager 2",
    "manager 3",
];

/// Validates the names, and adds the fields that they imply. Unless the document has regions, there are as many replicas as names,
/// and in a multi-leader system each leader gets a region of its name.
pub(crate) fn expand_names(document: &mut Json) -> ReadResult<()> {
    let Some(input) = fields::NAMES.input(document) else {
        return Ok(());
    };
    let has_regions = document.get("regions").is_some();
    let needs_regions = !has_regions && fields::KIND.chosen(document) == Some("multi_leader");
    let list = if needs_regions {
        input.list(2..=*limits::REGIONS.end(), "leaders")?
    } else {
        input.list(1..=*limits::NODES.end() as usize, "names")?
    };
    let mut names: Vec<&str> = Vec::new();
    for input in list {
        let name = input.name()?;
        if names.contains(&name) {
            return Err(input.refuse("another replica has this name; a name of its own"));
        }
        if RESERVED.contains(&name) {
            return Err(input.refuse("it has a meaning of its own in scripts; another name"));
        }
        names.push(name);
    }
    if needs_regions {
        let regions: Json = names.iter().map(|name| json!({ "name": name })).collect();
        document["regions"] = regions;
    } else if !has_regions && fields::NODES.raw_value(document).is_none() {
        let nodes = names.len();
        document["protocol"]["nodes"] = nodes.into();
    }
    Ok(())
}

/// Refuses a name that a client has too.
pub(super) fn check_against_clients(scenario: &Scenario) -> ReadResult<()> {
    let given = fields::NAMES.raw_value(&scenario.document);
    let given = given.and_then(Json::as_array).into_iter().flatten();
    for (number, name) in given.enumerate() {
        if scenario.clients.iter().any(|client| *name == *client.name) {
            let input = Input::new(&format!("{}/{number}", fields::NAMES.pointer), Some(name));
            return Err(input.refuse("a client has this name; another one"));
        }
    }
    Ok(())
}
