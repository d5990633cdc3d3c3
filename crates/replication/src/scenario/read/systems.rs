//! Loads the presets (the settings of real systems), and expands a document's `preset` into them. The document's own fields take
//! precedence.
//!
//! The settings are data, in `presets.json`. Their descriptions are in another file, since the web app needs those only later: see
//! `scenario::presets`.
//!
//! `NAME@2` is an edition: the settings that a release gave to that name. The newest edition is `presets.json`. The older ones
//! never change, and are tables in `preset_editions.json`, with a row of values for each preset:
//!
//! ```text
//! presets.json:          [{ "id": NAME, "kind": KIND, "changes": { POINTER: VALUE, … } }, …]
//! preset_editions.json:  [{ "edition": 2, "kind": KIND, "settings": [POINTER, …], "presets": { NAME: [VALUE, …], … } }, …]
//! ```

use std::sync::LazyLock;

use serde_json::{Value as Json, json};

use super::network::PEER_MS;
use super::reader::{self, Input};
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::{fields, pointer};

/// The edition that a bare name stands for. Shared links record it. So before you change `presets.json`, copy it into
/// `preset_editions.json`, and raise this number.
#[doc(hidden)]
pub const NEWEST_EDITION: u32 = 10;

/// The pointer to the number of replicas, which a document with regions does not need.
pub(crate) const NODES: &str = "/protocol/nodes";

const TIME_LIMIT: &str = "/limits/time_ms";

/// One edition of a preset.
pub(crate) struct System {
    /// The name in files and links: `NAME` for the newest edition, and `NAME@2` for an older one.
    pub id: String,
    /// The name with the edition, even if that is the newest.
    pub edition_id: String,
    /// The kind of replication, as `/protocol/kind` names it.
    pub kind: String,
    /// The settings, as JSON pointers and values. The first one sets `/protocol/system` to `edition_id`.
    pub changes: Vec<(String, Json)>,
}

impl System {
    fn new(
        name: &str,
        edition: u64,
        kind: &Json,
        settings: impl Iterator<Item = (String, Json)>,
    ) -> Self {
        let edition_id = format!("{name}@{edition}");
        let is_newest = edition == u64::from(NEWEST_EDITION);
        let system_setting = (fields::SYSTEM.pointer.to_owned(), json!(edition_id));
        System {
            id: if is_newest { name } else { &edition_id }.to_owned(),
            edition_id,
            kind: kind.as_str().unwrap_or_default().to_owned(),
            changes: [system_setting].into_iter().chain(settings).collect(),
        }
    }

    /// Returns the value that this system sets at a pointer.
    pub(crate) fn value(&self, pointer: &str) -> Option<&Json> {
        let change = self.changes.iter().find(|(key, _)| key == pointer);
        change.map(|(_, value)| value)
    }

    /// Returns the system that a document's settings come from, if the document names one of its own kind.
    pub(crate) fn from_document(document: &Json) -> Option<&'static System> {
        let system = named(&fields::SYSTEM.input(document)?).ok()?;
        (document["protocol"]["kind"] == *system.kind).then_some(system)
    }

    /// Returns the newest edition of this system.
    pub(crate) fn newest(&self) -> &'static System {
        let newest = systems()
            .iter()
            .find(|system| system.id == without_edition(&self.id));
        newest.expect("a released preset stays: a test names each edition")
    }
}

/// The newest edition of each system, in display order.
pub(crate) fn systems() -> &'static [System] {
    static ALL: LazyLock<Vec<System>> = LazyLock::new(read_systems);
    &ALL
}

fn read_systems() -> Vec<System> {
    let file = reader::parse(include_bytes!("../../../presets.json"));
    let file = file.expect("the presets are JSON: a test reads them");
    let list = file.as_array().into_iter().flatten();
    let system = |entry: &Json| {
        let changes = entry["changes"].as_object().cloned().into_iter().flatten();
        let name = entry["id"].as_str().unwrap_or_default();
        System::new(name, NEWEST_EDITION.into(), &entry["kind"], changes)
    };
    list.map(system).collect()
}

/// All editions, the oldest first.
fn editions() -> impl Iterator<Item = &'static System> {
    static OLDER: LazyLock<Vec<System>> = LazyLock::new(read_editions);
    OLDER.iter().chain(systems())
}

fn read_editions() -> Vec<System> {
    let file = reader::parse(include_bytes!("../../../preset_editions.json"));
    let file = file.expect("the editions are JSON: a test reads them");
    let mut editions = Vec::new();
    for table in file.as_array().into_iter().flatten() {
        let edition = table["edition"].as_u64().unwrap_or_default();
        for (name, row) in table["presets"].as_object().into_iter().flatten() {
            let pointers = table["settings"].as_array().into_iter().flatten();
            let pointers = pointers.filter_map(Json::as_str).map(str::to_owned);
            let values = row.as_array().into_iter().flatten().cloned();
            editions.push(System::new(
                name,
                edition,
                &table["kind"],
                pointers.zip(values),
            ));
        }
    }
    editions
}

/// Every name that `preset` allows.
pub(crate) fn names() -> Vec<String> {
    let bare_names = systems().iter().map(|system| system.id.clone());
    bare_names
        .chain(editions().map(|system| system.edition_id.clone()))
        .collect()
}

/// The name of a preset without its edition: `patroni` for `patroni@2`.
#[doc(hidden)]
pub fn without_edition(name: &str) -> &str {
    name.split('@').next().unwrap_or(name)
}

/// Replaces a document's `preset` by the settings that it names. Fields that the document has itself stay.
pub(crate) fn expand_preset(mut document: Json) -> ReadResult<Json> {
    // If the document is no object, the main reader reports that. So the error needs no text here.
    let root = Input::root(&document).any_object("").ok();
    let Some(input) = root.and_then(|root| root.optional("preset")) else {
        return Ok(document);
    };
    let system = named(&input)?;
    let kind = document.pointer("/protocol/kind");
    if let Some(kind) = kind.filter(|kind| **kind != *system.kind) {
        let message = format!(
            "{} is not allowed: the preset {} has the kind {}",
            reader::shortened(kind),
            system.id,
            system.kind
        );
        return Err(ScenarioError::new("/protocol/kind", message));
    }
    if let Some(fields) = document.as_object_mut() {
        fields.remove("preset");
    }
    // The system has no failover tool, but the file expects one.
    if system.value(fields::FAILOVER_TOOL.pointer) == Some(&Json::Bool(false))
        && fields::FAILOVER_TOOL.raw_value(&document).is_none()
        && describes_failover(&document)
    {
        let _ = pointer::put(&mut document, fields::FAILOVER_TOOL.pointer, true.into());
    }
    // Not every system has leases, but a file may ask for lease reads.
    if fields::LEADER_READS.chosen(&document) == Some("lease")
        && document.pointer(fields::FENCING.pointer).is_none()
    {
        let _ = pointer::put(&mut document, fields::FENCING.pointer, true.into());
    }
    // If a file has a timeout of its own, that is also how long a crashed leader may stay away.
    if let Some(timeout) = fields::FAILURE_TIMEOUT_MS.raw_value(&document).cloned()
        && fields::CRASH_TIMEOUT_MS.raw_value(&document).is_none()
        && system.kind == "single_leader"
    {
        let _ = pointer::put(&mut document, fields::CRASH_TIMEOUT_MS.pointer, timeout);
    }
    for (pointer, value) in settings(system, &document) {
        if document.pointer(&pointer).is_none() {
            // If there is a plain value on the way, the reader refuses that.
            let _ = pointer::put(&mut document, &pointer, value);
        }
    }
    // Without a time limit of its own, the run lasts long enough for this system's failover.
    if document.pointer(TIME_LIMIT).is_none() && document.get("script").is_some() {
        return Ok(super::read(document)?.with_time_for_failover().document);
    }
    Ok(document)
}

/// Whether a file configures a failover tool, or narrates what one does.
fn describes_failover(document: &Json) -> bool {
    let tool_fields = [
        fields::MANAGERS.field,
        fields::MANAGER_REGION.field,
        fields::CRASH_TIMEOUT_MS.field,
        fields::FAILURE_TIMEOUT_MS.field,
        fields::FENCING.field,
    ];
    let entries = |list: &str| document[list].as_array().into_iter().flatten();
    tool_fields
        .iter()
        .any(|field| field.raw_value(document).is_some())
        || entries("narration").any(|line| line["on"] == "promoted")
            && entries("script").all(|entry| entry.get("promote").is_none())
}

/// Puts a value into a document. At `/preset`, the value is the name of a system, and all its settings are put there.
pub(crate) fn put(document: &mut Json, pointer: &str, value: Json) -> ReadResult<()> {
    if pointer == "/reads/policy" {
        super::pins::drop_asks_for_policy(document, &value);
    }
    let has_near_replica = fields::NEAR_REPLICA.raw_value(document) == Some(&Json::Bool(true));
    if pointer == fields::VERSIONS.pointer
        && value != "timestamps"
        && has_near_replica
        && fields::clients_coordinate(document)
    {
        // Clients can't number the writes of version vectors. The near replica can, and waits stay the same.
        pointer::put(document, fields::COORDINATOR.pointer, "node".into())?;
    }
    match pointer {
        "/preset" => put_system(document, value),
        _ => pointer::put(document, pointer, value),
    }
}

fn put_system(document: &mut Json, value: Json) -> ReadResult<()> {
    let system = named(&Input::new("/preset", Some(&value)))?;
    if let Some(previous) = System::from_document(document) {
        // Within one kind, a system without a read policy leaves the choice as it is.
        let stays = |pointer: &str| {
            previous.kind == system.kind
                && (pointer == fields::READ_POLICY.pointer || system.value(pointer).is_some())
        };
        for (pointer, _) in &previous.changes {
            if !stays(pointer) {
                pointer::remove(document, pointer);
            }
        }
    }
    for (pointer, value) in settings(system, document) {
        pointer::put(document, &pointer, value)?;
    }
    Ok(())
}

/// Looks up the system that a value names. If only the edition is wrong, the error lists only the editions of that system.
pub(crate) fn named(input: &Input<'_>) -> ReadResult<&'static System> {
    let name = input.as_str().unwrap_or_default();
    if let Some(system) = systems().iter().find(|system| system.edition_id == name) {
        return Ok(system);
    }
    let base_name = without_edition(name);
    let mut choices = Vec::from_iter(systems().iter().map(|system| (&*system.id, system)));
    if name != base_name && choices.iter().any(|(id, _)| *id == base_name) {
        choices.retain(|(id, _)| *id == base_name);
        let system_editions = editions().filter(|system| without_edition(&system.id) == base_name);
        choices.extend(system_editions.map(|system| (&*system.edition_id, system)));
    }
    input.one_of(&choices)
}

/// Returns the settings that a system puts into this document, its kind first.
fn settings(system: &System, document: &Json) -> Vec<(String, Json)> {
    let mut settings = vec![("/protocol/kind".to_owned(), system.kind.clone().into())];
    let has_regions = document.get("regions").is_some();
    // Each of many leaders needs a region: one for each of the document's names, or else three. They are near one another.
    if !has_regions && system.kind == "multi_leader" {
        let default_names = json!(["node-1", "node-2", "node-3"]);
        let names = fields::NAMES.raw_value(document).unwrap_or(&default_names);
        let names = names.as_array().into_iter().flatten();
        let regions = names.map(|name| json!({ "name": name })).collect();
        settings.push(("/regions".to_owned(), regions));
        settings.push(("/network/distance_ms".to_owned(), 1.into()));
    }
    // Without a leader, a write takes as long to another replica as the answer takes back, unless the document says otherwise.
    if system.kind == "leaderless" && document.pointer("/network/replication_lag_ms").is_none() {
        let peer_ms = document.pointer("/network/peer_ms").cloned();
        let peer_ms = peer_ms.unwrap_or_else(|| PEER_MS.into());
        settings.push(("/network/replication_lag_ms".to_owned(), peer_ms));
    }
    // Regions decide how many replicas there are.
    let applies = |(pointer, _): &&(String, Json)| !(has_regions && pointer == NODES);
    settings.extend(system.changes.iter().filter(applies).cloned());
    settings
}

#[cfg(test)]
mod tests {
    use crate::scenario::presets::presets;
    use crate::scenario::{Ack, ReadPolicy, Scenario};

    use super::*;

    fn named(preset: &str) -> Json {
        json!({
            "version": 1, "title": "T", "preset": preset,
            "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]
        })
    }

    fn read(document: Json) -> Scenario {
        Scenario::from_document(document).unwrap_or_else(|error| panic!("{error}"))
    }

    fn refused(document: Json) -> String {
        Scenario::from_document(document).unwrap_err().to_string()
    }

    #[test]
    fn a_file_that_names_a_system_has_the_same_settings_as_one_that_spells_them_out() {
        for preset in presets() {
            let named = read(named(&preset.id));
            let mut spelled = preset.fields();
            spelled["version"] = 1.into();
            spelled["title"] = "T".into();
            spelled["clients"] = named.document["clients"].clone();
            assert_eq!(named, read(spelled), "{}", preset.id);
            let again = read(named.document.clone());
            assert_eq!(named, again, "{}", preset.id);
        }
    }

    #[test]
    fn the_fields_of_the_file_come_on_top() {
        let mut document = named("mongodb");
        document["protocol"] = json!({ "nodes": 5, "ack": { "mode": "async" } });
        document["reads"] = json!({ "policy": "any" });
        let scenario = read(document);
        assert_eq!(scenario.structure.nodes, 5);
        assert_eq!(scenario.settings.ack, Ack::Async);
        assert_eq!(scenario.settings.reads, ReadPolicy::Any);
        assert_eq!(scenario.document["protocol"]["visible"], "on_append");
    }

    #[test]
    fn regions_say_how_many_replicas_there_are() {
        let mut document = named("cassandra-quorum");
        document["regions"] =
            json!([{ "name": "here", "nodes": 2 }, { "name": "there", "nodes": 2 }]);
        let scenario = read(document);
        assert_eq!(
            (scenario.structure.nodes, scenario.structure.copies),
            (4, 3)
        );
    }

    #[test]
    fn without_a_leader_a_write_reaches_the_other_copies_as_fast_as_their_answers_return() {
        let with = |network: Json| {
            let mut document = named("cassandra");
            document["network"] = network;
            let settings = read(document).settings;
            (settings.network.w, settings.network.a)
        };
        for network in [json!({}), json!({ "peer_ms": 2 })] {
            let (there, back) = with(network);
            assert_eq!(there, back);
        }
        let (there, back) = with(json!({ "replication_lag_ms": 30 }));
        assert_ne!(there, back);
    }

    #[test]
    fn a_local_quorum_has_copies_in_each_region() {
        let mut document = named("cassandra-local-quorum");
        document["regions"] =
            json!([{ "name": "here", "nodes": 3 }, { "name": "there", "nodes": 3 }]);
        assert_eq!(read(document).structure.copies, 6);
    }

    #[test]
    fn a_name_that_nobody_has_is_refused_with_those_that_there_are() {
        let error = refused(named("postgres"));
        let start = "/preset: \"postgres\" is not allowed: postgresql, postgresql-on, ";
        assert!(error.starts_with(start), "{error}");
        for preset in presets() {
            assert!(error.contains(&preset.id), "{error}");
        }
        let mut document = named("mysql");
        document["preset"] = Json::Null;
        assert!(refused(document).starts_with("/preset: null is not allowed: postgresql, "));
    }

    #[test]
    fn a_wrong_edition_is_refused_with_those_that_there_are() {
        for (name, allowed) in [
            (
                "patroni@1",
                "patroni, patroni@2, patroni@3, patroni@4, patroni@5, patroni@6, patroni@7, patroni@8, patroni@9, patroni@10",
            ),
            (
                "patroni@",
                "patroni, patroni@2, patroni@3, patroni@4, patroni@5, patroni@6, patroni@7, patroni@8, patroni@9, patroni@10",
            ),
            (
                "patroni@2@3",
                "patroni, patroni@2, patroni@3, patroni@4, patroni@5, patroni@6, patroni@7, patroni@8, patroni@9, patroni@10",
            ),
            (
                "couchdb@2",
                "couchdb, couchdb@3, couchdb@4, couchdb@5, couchdb@6, couchdb@7, couchdb@8, couchdb@9, couchdb@10",
            ),
        ] {
            let error = format!("/preset: \"{name}\" is not allowed: {allowed}");
            assert_eq!(refused(named(name)), error);
        }
        let start = "/preset: \"postgres@2\" is not allowed: postgresql, postgresql-on, ";
        assert!(refused(named("postgres@2")).starts_with(start));
    }

    #[test]
    fn a_change_to_an_edition_leaves_nothing_of_another() {
        for edition in test_support::sweep(editions()) {
            let direct = read(named(&edition.id));
            for other in editions().filter(|other| other.newest().id == edition.newest().id) {
                let changed = read(named(&other.id)).with("/preset", edition.id.as_str().into());
                let (from, to) = (&other.id, &edition.id);
                assert_eq!(changed.unwrap().document, direct.document, "{from}, {to}");
            }
        }
        let of_another_kind = read(named("kafka@2")).with("/preset", "riak@2".into());
        let riak = read(named("riak@2"));
        assert_eq!(of_another_kind.unwrap().settings, riak.settings);
    }

    #[test]
    fn an_edition_without_timeouts_keeps_those_of_the_file() {
        let mut document = named("patroni@2");
        document["protocol"] = json!({ "failure_timeout_ms": 700 });
        let changed = read(document).with("/preset", "mysql@2".into()).unwrap();
        assert_eq!(changed.settings.failure_timeout_us, 700_000);
    }

    #[test]
    fn a_system_of_another_kind_is_refused() {
        let mut document = named("riak");
        document["protocol"] = json!({ "kind": "single_leader" });
        assert_eq!(
            refused(document),
            "/protocol/kind: \"single_leader\" is not allowed: the preset riak has the kind leaderless"
        );
        let mut document = named("riak");
        document["protocol"] = "riak".into();
        assert!(refused(document).starts_with("/protocol: \"riak\" is not allowed: "));
    }

    #[test]
    fn a_change_to_another_system_replaces_its_settings() {
        let scenario = read(named("postgresql"));
        let changed = scenario.with("/preset", "etcd".into()).unwrap();
        assert_eq!(changed, read(named("etcd")));
        // The settings of one kind mean nothing to another.
        let other = scenario.with("/preset", "cassandra".into()).unwrap();
        assert_eq!(other.settings, read(named("cassandra")).settings);
        let refused = scenario.with("/preset", "oracle".into()).unwrap_err();
        assert_eq!(refused.pointer, "/preset");
    }
}
