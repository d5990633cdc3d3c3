//! Reads what decides how replicas, network and clients behave: `regions`, `protocol`, `network`, `reads`, `writes`,
//! `backups` and the clients' rates.
//!
//! This is read once for the start of a run, and again for each script entry `set`, which changes settings during the run.
//! `document` is the scenario's JSON, and `root` a validating view of it.

use serde_json::{Map, Value as Json};

use super::clients::known_key;
use super::places::{self, Regions};
use super::reader::{Input, Object};
use super::{declared, network, protocol, reads};
use crate::primitives::ids::{KeyId, PartitionId, RegionId};
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{Backups, ProtocolKind, Rates, Settings, Structure, WritePolicy};

/// The parts of a document that a script can set.
pub(crate) const SETTABLE: [&str; 5] = ["protocol", "network", "reads", "writes", "backups"];

/// Returns the "settings document": a copy of only those parts of a document that decide the settings. It is small, however long
/// the clients' steps and the script are.
pub(crate) fn extract_document(document: &Json) -> Json {
    let mut parts = Map::new();
    for name in SETTABLE.into_iter().chain(["regions"]) {
        if let Some(part) = document.get(name) {
            parts.insert(name.to_owned(), part.clone());
        }
    }
    // Of each client, only `random` is kept, which has its rates.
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

/// Reads the settings and the structure, except for what depends on the clients: see [`read_per_key`].
pub(crate) fn read(
    document: &Json,
    root: &Object<'_>,
) -> ReadResult<(Structure, Settings, Regions)> {
    let regions = places::regions(root)?;
    declared::check_object(root.optional("network"))?;
    let network = network::read(document, &regions.names)?;
    let (structure, mut settings) = protocol::read(document, root, &regions, network)?;
    declared::check_object(root.optional("reads"))?;
    reads::read(document, structure.kind, &mut settings)?;
    if let Some(input) = root.unless_null("backups") {
        declared::check_object(Some(input))?;
        settings.backups = Some(backups(document, structure.kind)?);
    }
    settings.rates = rates(root)?;
    Ok((structure, settings, regions))
}

/// Reads what depends on the keys: the partition and the home region of each.
pub(crate) fn read_per_key(
    document: &Json,
    root: &Object<'_>,
    keys: &[String],
    regions: &Regions,
    structure: &mut Structure,
    settings: &mut Settings,
) -> ReadResult<()> {
    structure.keys = keys.len() as u8;
    structure.partition_by_key = partition_by_key(document, keys, structure.partitions)?;
    settings.writes = writes(document, root, keys, structure.kind, &regions.names)?;
    Ok(())
}

/// The partition of each key: the key's number modulo the number of partitions. Keys that belong together are all in
/// the partition of the first of them.
fn partition_by_key(
    document: &Json,
    keys: &[String],
    partitions: u8,
) -> ReadResult<Vec<PartitionId>> {
    let numbers = 0..keys.len() as u8;
    let mut by_key: Vec<PartitionId> = numbers.map(|key| PartitionId(key % partitions)).collect();
    let Some(input) = fields::TOGETHER.input(document) else {
        return Ok(by_key);
    };
    let mut grouped: Vec<KeyId> = Vec::new();
    for group in input.list(0..=limits::KEYS, "groups of keys")? {
        let mut group_partition = None;
        for input in group.list(2..=limits::KEYS, "keys")? {
            let key = known_key(input.as_str(), keys).map_err(|allowed| input.refuse(allowed))?;
            if grouped.contains(&key) {
                return Err(input.refuse("it is in a group already; each key once"));
            }
            grouped.push(key);
            let number = usize::from(key.0);
            by_key[number] = *group_partition.get_or_insert(by_key[number]);
        }
    }
    Ok(by_key)
}

fn writes(
    document: &Json,
    root: &Object<'_>,
    keys: &[String],
    kind: ProtocolKind,
    regions: &[String],
) -> ReadResult<WritePolicy> {
    let Some(input) = root.optional("writes") else {
        return Ok(WritePolicy::Local);
    };
    if kind != ProtocolKind::MultiLeader {
        return Err(input.refuse("only with the kind multi_leader"));
    }
    declared::check_object(Some(input))?;
    // By default, the keys get their home regions in turn.
    let mut homes: Vec<RegionId> = (0..keys.len())
        .map(|key| RegionId((key % regions.len().max(1)) as u8))
        .collect();
    if let Some(input) = fields::HOMES.input(document) {
        let object = input.any_object("an object of keys and their regions")?;
        for (name, input) in object.fields() {
            let key = known_key(Some(name), keys).map_err(|known| {
                ScenarioError::new(input.pointer.clone(), format!("unknown key; {known}"))
            })?;
            homes[usize::from(key.0)] = places::region(&input, regions)?;
        }
    }
    Ok(if fields::WRITE_TO_HOME.get(document) {
        WritePolicy::Home { homes }
    } else {
        WritePolicy::Local
    })
}

fn backups(document: &Json, kind: ProtocolKind) -> ReadResult<Backups> {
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

/// Reads how often each client writes and reads; zeros for a client with steps.
fn rates(root: &Object<'_>) -> ReadResult<Vec<Rates>> {
    let clients = root.field("clients").list(limits::CLIENTS, "clients")?;
    let rates = |client: &Input<'_>| {
        let client = client.any_object("a client")?;
        let Some(random) = client.optional("random") else {
            return Ok(Rates::default());
        };
        let random = random.object(objects::RANDOM)?;
        let rate = |input: Input<'_>| input.number(limits::RATE_PER_S);
        Ok(Rates {
            writes_per_s: random.read_or("writes_per_s", 0.0, rate)?,
            reads_per_s: random.read_or("reads_per_s", 0.0, rate)?,
        })
    };
    clients.iter().map(rates).collect()
}
