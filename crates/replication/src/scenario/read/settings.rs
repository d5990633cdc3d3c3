//! Reads what decides how replicas, network and clients behave: `regions`, `protocol`, `network`, `reads`, `writes`,
//! `backups` and the clients' rates.
//!
//! This is read once for the start of a run, and again for each `set` of its script.

use serde_json::{Map, Value as Json};

use super::places::{self, Regions};
use super::reader::{At, Object, Read, ScenarioError, listed};
use super::{declared, kinds, network, reads};
use crate::primitives::ids::{KeyId, PartitionId, RegionId};
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{Backups, ProtocolKind, Rates, Settings, Structure, WritePolicy};

/// The parts of a document that a script can set.
pub(crate) const SETTABLE: [&str; 5] = ["protocol", "network", "reads", "writes", "backups"];

/// The parts of a document that decide the settings, and nothing else. So they are small, however long the clients'
/// lists and the script are.
pub(crate) fn extract(document: &Json) -> Json {
    let mut parts = Map::new();
    for name in SETTABLE.into_iter().chain(["regions"]) {
        if let Some(part) = document.get(name) {
            parts.insert(name.to_owned(), part.clone());
        }
    }
    let clients = document.get("clients").and_then(Json::as_array);
    let rates = |client: &Json| match client.get("random") {
        Some(random) => Json::Object(Map::from_iter([("random".to_owned(), random.clone())])),
        None => Json::Object(Map::new()),
    };
    let clients = clients.map(|clients| clients.iter().map(rates).collect());
    parts.insert(
        "clients".to_owned(),
        Json::Array(clients.unwrap_or_default()),
    );
    Json::Object(parts)
}

/// Reads the settings and the structure, except for what depends on the clients: see [`by_key`].
pub(crate) fn read(document: &Json, root: &Object<'_>) -> Read<(Structure, Settings, Regions)> {
    let regions = places::regions(root)?;
    declared::check_object(root.optional("network"))?;
    let network = network::read(document, &regions.names)?;
    let (structure, mut settings) = kinds::read(document, root, &regions, network)?;
    declared::check_object(root.optional("reads"))?;
    reads::read(document, structure.kind, &mut settings)?;
    if let Some(at) = root.unless_null("backups") {
        declared::check_object(Some(at))?;
        settings.backups = Some(backups(document, structure.kind)?);
    }
    settings.rates = rates(root)?;
    Ok((structure, settings, regions))
}

/// Reads what depends on the keys: which partition each belongs to, and which region.
pub(crate) fn by_key(
    document: &Json,
    root: &Object<'_>,
    keys: &[String],
    regions: &Regions,
    structure: &mut Structure,
    settings: &mut Settings,
) -> Read<()> {
    structure.keys = keys.len() as u8;
    structure.partition_by_key = together(document, keys, structure.partitions)?;
    settings.writes = writes(document, root, keys, structure.kind, &regions.names)?;
    Ok(())
}

/// The partition of each key: the key's number modulo the number of partitions. Keys that belong together are all in
/// the partition of the first of them.
fn together(document: &Json, keys: &[String], partitions: u8) -> Read<Vec<PartitionId>> {
    let numbers = 0..keys.len() as u8;
    let mut by_key: Vec<PartitionId> = numbers.map(|key| PartitionId(key % partitions)).collect();
    let Some(at) = fields::TOGETHER.place(document) else {
        return Ok(by_key);
    };
    let mut grouped: Vec<KeyId> = Vec::new();
    for at in at.list(0..=limits::KEYS, "groups of keys")? {
        let mut first = None;
        for at in at.list(2..=limits::KEYS, "keys")? {
            let key = known_key(at.as_str(), keys).map_err(|known| at.refuse(known))?;
            if grouped.contains(&key) {
                return Err(at.refuse("it is in a group already; each key once"));
            }
            grouped.push(key);
            let number = usize::from(key.0);
            by_key[number] = *first.get_or_insert(by_key[number]);
        }
    }
    Ok(by_key)
}

/// The number of a key that the clients use. An error names all of those.
pub(crate) fn known_key(name: Option<&str>, keys: &[String]) -> Result<KeyId, String> {
    let key = keys.iter().position(|key| name == Some(key));
    key.map(|key| KeyId(key as u8)).ok_or_else(|| {
        let known: Vec<&str> = keys.iter().map(String::as_str).collect();
        format!("the clients' keys are allowed: {}", listed(&known))
    })
}

fn writes(
    document: &Json,
    root: &Object<'_>,
    keys: &[String],
    kind: ProtocolKind,
    regions: &[String],
) -> Read<WritePolicy> {
    let Some(at) = root.optional("writes") else {
        return Ok(WritePolicy::Local);
    };
    if kind != ProtocolKind::MultiLeader {
        return Err(at.refuse("only with the kind multi_leader"));
    }
    declared::check_object(Some(at))?;
    let mut homes: Vec<RegionId> = (0..keys.len())
        .map(|key| RegionId((key % regions.len().max(1)) as u8))
        .collect();
    if let Some(at) = fields::HOMES.place(document) {
        let object = at.any_object("an object of keys and their regions")?;
        for (name, at) in object.fields() {
            let key = known_key(Some(name), keys).map_err(|known| {
                ScenarioError::new(at.pointer.clone(), format!("unknown key; {known}"))
            })?;
            homes[usize::from(key.0)] = places::region(&at, regions)?;
        }
    }
    Ok(if fields::WRITE_TO_HOME.get(document) {
        WritePolicy::Home { homes }
    } else {
        WritePolicy::Local
    })
}

fn backups(document: &Json, kind: ProtocolKind) -> Read<Backups> {
    let point_in_time = fields::BACKUP_POINT_IN_TIME.get(document);
    if point_in_time && kind != ProtocolKind::SingleLeader {
        let allowed = "it needs a log, which only single_leader has; false";
        return Err(fields::BACKUP_POINT_IN_TIME.refuse(document, &allowed));
    }
    Ok(Backups {
        every_us: fields::BACKUP_EVERY_MS.get(document),
        keep: fields::BACKUP_KEEP.get(document) as u8,
        failing: fields::BACKUP_FAILING.get(document),
        point_in_time,
    })
}

/// How often each client writes and reads; zeros for one with a list of its own.
fn rates(root: &Object<'_>) -> Read<Vec<Rates>> {
    let clients = root.at("clients").list(limits::CLIENTS, "clients")?;
    let rates = |client: &At<'_>| {
        let client = client.any_object("a client")?;
        let Some(random) = client.optional("random") else {
            return Ok(Rates::default());
        };
        let random = random.object(objects::RANDOM)?;
        let rate = |at: At<'_>| at.number(limits::RATE_PER_S);
        Ok(Rates {
            writes_per_s: random.or("writes_per_s", 0.0, rate)?,
            reads_per_s: random.or("reads_per_s", 0.0, rate)?,
        })
    };
    clients.iter().map(rates).collect()
}
