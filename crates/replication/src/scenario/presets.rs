//! Presets: the named settings of real systems, with descriptions.
//!
//! A preset says what a system does about acknowledgements, visibility, timeouts, promotion, copies and repair. It
//! leaves delays and clients as they are, so that two systems can be compared under the same conditions.
//!
//! The settings are in `presets.json`, which `read::systems` loads. The descriptions are in `preset_texts.json`, in the same order.
//! An edition, as in `patroni@2`, is the version of a preset's settings that an earlier release had.

use serde_json::Value as Json;

use super::read::{self, reader, systems};
use super::{Scenario, ScenarioError, fields};

#[doc(hidden)]
pub use fields::named_quorum;
pub use systems::{NEWEST_EDITION, without_edition};

/// The settings of a real system.
#[derive(Clone, Debug, PartialEq)]
pub struct Preset {
    /// The name in scenario files, as `postgresql-remote-apply`.
    pub id: String,
    /// The system, or a few that are alike: the heading under which it is listed.
    pub system: String,
    /// The display name.
    pub name: String,
    /// What the system's documentation promises for these settings.
    pub claims: String,
    /// In one sentence, where the model differs.
    pub leaves_out: String,
    /// The URL of the documentation that the preset follows.
    pub link: String,
    /// The version that the page is about, or the year of a paper.
    pub version: String,
    /// The kind of replication, as `/protocol/kind` names it.
    pub kind: String,
    /// The settings, as JSON pointers and values.
    pub changes: Vec<(String, Json)>,
}

/// All presets, system by system. The first one of each system has that system's defaults.
pub fn presets() -> Vec<Preset> {
    let texts = reader::parse(include_bytes!("../../preset_texts.json"));
    let texts = texts.expect("the texts of the presets are JSON: a test reads them");
    let texts = texts.as_array().into_iter().flatten();
    let preset = |(system, texts): (&systems::System, &Json)| {
        let text = |name: &str| texts[name].as_str().unwrap_or_default().to_owned();
        Preset {
            id: system.id.clone(),
            system: text("system"),
            name: text("name"),
            claims: text("claims"),
            leaves_out: text("leaves_out"),
            link: text("link"),
            version: text("version"),
            kind: system.kind.clone(),
            changes: system.changes.clone(),
        }
    };
    systems::systems().iter().zip(texts).map(preset).collect()
}

/// Whether `value` is the default of the option at `pointer`.
#[doc(hidden)]
pub fn is_default(pointer: &str, value: &Json) -> bool {
    let mut document = Json::Null;
    let option = fields::options().find(|field| field.pointer == pointer);
    option.is_some_and(|field| {
        // `steps` reads the field as an integer. In the empty document `Null`, that gives the default.
        systems::put(&mut document, pointer, value.clone()).is_ok()
            && field.steps(&document) == field.steps(&Json::Null)
    })
}

/// Whether a document has a preset's `value` at a pointer. `None` if nothing is there. If `value` is a named quorum, such as
/// "majority", the number that it stands for matches too.
#[doc(hidden)]
pub fn has_value(document: &Json, pointer: &str, value: &Json) -> Option<bool> {
    let actual = document.pointer(pointer)?;
    let quorum_size = || {
        let copies = fields::COPIES.steps(document);
        named_quorum(value, copies.or(fields::NODES.steps(document))?)
    };
    Some(is_same(actual, value) || (actual.is_u64() && actual.as_u64() == quorum_size()))
}

/// Whether two values are equal, apart from alternative spellings such as "semi-sync" and "semi_sync".
fn is_same(a: &Json, b: &Json) -> bool {
    match (a, b) {
        (Json::String(a), Json::String(b)) => {
            fields::canonical_choice(a) == fields::canonical_choice(b)
        }
        (Json::Object(a), Json::Object(b)) => {
            let matches = |(name, a)| b.get::<String>(name).is_some_and(|b| is_same(a, b));
            a.len() == b.len() && a.iter().all(matches)
        }
        _ => a == b,
    }
}

impl Preset {
    /// Looks up a preset by its name in files. An older edition, as `patroni@2`, has its own id and settings, and the newest texts.
    ///
    /// # Errors
    /// If there is no such preset, or no such edition of it.
    pub fn named(name: &str) -> Result<Self, ScenarioError> {
        let system = systems::named(&reader::Input::new("/preset", Some(&name.into())))?;
        let mut all = presets().into_iter();
        let newest = all.find(|preset| preset.id == without_edition(name));
        Ok(Preset {
            id: system.id.clone(),
            changes: system.changes.clone(),
            ..newest.expect("a released preset stays: a test names each edition")
        })
    }

    /// The newest edition of the preset that the settings in a document come from, whatever has been changed since.
    pub fn from_document(document: &Json) -> Option<Self> {
        Self::named(&systems::System::from_document(document)?.newest().id).ok()
    }

    /// Switches on automatic failover, if the preset switches it off.
    #[must_use]
    #[doc(hidden)]
    pub fn with_failover_tool(mut self) -> Self {
        for (pointer, value) in &mut self.changes {
            if pointer == fields::FAILOVER_TOOL.pointer {
                *value = true.into();
            }
        }
        self
    }

    /// Whether the system replaces no leader by itself.
    #[doc(hidden)]
    pub fn lacks_failover(&self) -> bool {
        let mut changes = self.changes.iter();
        changes.any(|(pointer, value)| pointer == fields::FAILOVER_TOOL.pointer && value == false)
    }

    /// Returns the settings as a fragment of a scenario document: the fields that a file gets by naming this preset.
    pub fn fields(&self) -> Json {
        let mut fields = Json::Null;
        // Putting a name at `/preset` puts all of its settings into the document.
        systems::put(&mut fields, "/preset", self.id.as_str().into())
            .expect("its own settings can be put into nothing");
        fields
    }

    /// Returns the settings that apply to this document. If it has regions, these decide the number of replicas instead.
    pub fn changes_in(&self, document: &Json) -> impl Iterator<Item = &(String, Json)> {
        let has_regions = document.get("regions").is_some();
        let changes = self.changes.iter();
        changes.filter(move |(pointer, _)| !(has_regions && pointer == systems::NODES))
    }

    /// Returns the minimum number of replicas, if the preset sets one.
    pub fn nodes(&self) -> Option<u64> {
        let mut changes = self.changes.iter();
        let (_, nodes) = changes.find(|(pointer, _)| pointer == systems::NODES)?;
        nodes.as_u64()
    }

    /// Returns a copy of the scenario with the settings of this system.
    ///
    /// # Errors
    /// If the scenario is of another kind, or if another part of it, such as its script, does
    /// not fit the system.
    pub fn applied_to(&self, scenario: &Scenario) -> Result<Scenario, ScenarioError> {
        let kind = scenario.document.pointer("/protocol/kind");
        if kind.and_then(Json::as_str) != Some(&self.kind) {
            let message = format!("{} is of the kind {}", self.name, self.kind);
            return Err(ScenarioError::new("/protocol/kind", message));
        }
        let changes = self.changes_in(&scenario.document);
        read::with_all(
            scenario,
            changes.map(|(pointer, value)| (pointer.as_str(), value.clone())),
        )
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::scenario::{
        Ack, AckWhen, Conflicts, Coordinator, LeaderReads, NodeList, Promotion, QuorumScope,
        ReadPolicy, ReadsSentTo, Repair, Settings, Stream, Structure, Versions, Visible,
    };

    fn base(kind: &str) -> Scenario {
        let mut document = json!({
            "version": 1, "title": "T", "protocol": { "kind": kind },
            "reads": { "policy": "any" },
            "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]
        });
        if kind == "multi_leader" {
            document["regions"] = json!([{ "name": "a" }, { "name": "b" }, { "name": "c" }]);
        }
        Scenario::from_document(document).unwrap()
    }

    fn applied(id: &str) -> Scenario {
        let presets = presets();
        let preset = presets.iter().find(|preset| preset.id == id).expect(id);
        let applied = preset.applied_to(&base(&preset.kind));
        applied.unwrap_or_else(|error| panic!("{id}: {error}"))
    }

    #[test]
    fn each_has_an_id_of_its_own_and_says_what_it_claims_and_where() {
        let presets = presets();
        assert!(presets.len() >= 25);
        let texts = reader::parse(include_bytes!("../../preset_texts.json")).unwrap();
        let texts = texts.as_array().unwrap().iter();
        let ids: Vec<&str> = texts.map(|text| text["id"].as_str().unwrap()).collect();
        let settings: Vec<&str> = presets.iter().map(|preset| &*preset.id).collect();
        assert_eq!(
            ids, settings,
            "the two files have other presets, or another order"
        );
        for preset in &presets {
            let same = presets.iter().filter(|other| other.id == preset.id);
            assert_eq!(same.count(), 1, "{}", preset.id);
            assert!(!preset.name.is_empty() && !preset.claims.is_empty());
            assert!(!preset.system.is_empty() && !preset.version.is_empty());
            let sentence = preset.leaves_out.strip_suffix('.');
            let one = sentence.is_some_and(|text| !text.contains(". "));
            assert!(one, "{}: one sentence on what is left out", preset.id);
            assert!(preset.link.starts_with("https://"), "{}", preset.id);
            assert!(!preset.changes.is_empty(), "{}", preset.id);
        }
    }

    #[test]
    fn the_systems_stand_together_and_begin_with_what_most_people_run() {
        let presets = presets();
        let mut systems: Vec<(&str, &str)> = Vec::new();
        for preset in &presets {
            if systems
                .last()
                .is_none_or(|(system, _)| *system != preset.system)
            {
                systems.push((&preset.system, &preset.id));
            }
            let together = presets.iter().filter(|other| other.system == preset.system);
            let kinds = together.map(|other| &other.kind);
            assert!(
                kinds.into_iter().all(|kind| *kind == preset.kind),
                "{}",
                preset.id
            );
        }
        let firsts: Vec<&str> = systems.iter().map(|(_, id)| *id).collect();
        assert_eq!(firsts[..4], ["postgresql", "mysql", "mongodb", "cassandra"]);
        for (system, _) in &systems {
            let times = systems.iter().filter(|(other, _)| other == system).count();
            assert_eq!(times, 1, "{system} is listed in two places");
        }
    }

    #[test]
    fn each_goes_from_any_other_of_its_kind_to_the_same_settings() {
        let presets = presets();
        for preset in &presets {
            let direct = preset.applied_to(&base(&preset.kind)).unwrap();
            for other in presets.iter().filter(|other| other.kind == preset.kind) {
                let there = other.applied_to(&base(&preset.kind)).unwrap();
                let here = preset.applied_to(&there).unwrap();
                // If a preset has no read policy, the policy of the last one stays.
                let mut settings = here.settings.clone();
                settings.reads = direct.settings.reads;
                let both = (&settings, &here.structure);
                let (from, to) = (&other.id, &preset.id);
                assert_eq!(both, (&direct.settings, &direct.structure), "{from}, {to}");
            }
        }
    }

    #[test]
    fn quorum_and_all_follow_the_copies_except_in_older_editions() {
        let of_five = |preset: &str| {
            let five = base("leaderless")
                .with_all([
                    ("/preset", json!(preset)),
                    ("/protocol/nodes", json!(7)),
                    ("/protocol/copies", json!(5)),
                ])
                .unwrap();
            (five.settings.w, five.settings.r)
        };
        assert_eq!(
            [
                "cassandra-quorum",
                "cassandra-all",
                "riak",
                "cassandra-quorum@6"
            ]
            .map(of_five),
            [(3, 3), (5, 5), (3, 3), (2, 2)]
        );
    }

    #[test]
    fn one_of_another_kind_is_refused() {
        let refused = presets()[0].applied_to(&base("leaderless")).unwrap_err();
        assert_eq!(
            refused.to_string(),
            "/protocol/kind: PostgreSQL, asynchronous (the default) is of the kind single_leader"
        );
    }

    #[test]
    fn systems_with_one_leader_are_what_their_documentation_says() {
        use AckWhen::{Applied, Persisted};
        use Promotion::{Majority, Reachable};
        use Visible::{OnAck, OnAppend, OnCommit};
        let list: NodeList = [0, 1, 2]
            .map(crate::primitives::ids::NodeId)
            .into_iter()
            .collect();
        let standbys = |first| Ack::Standbys {
            count: 1,
            first,
            list,
        };
        let semi_sync = Ack::SemiSync {
            k: 1,
            timeout_us: 10_000_000,
        };
        for (id, ack, when, visible, promotion) in [
            ("postgresql", Ack::Async, Persisted, OnAck, Reachable),
            ("postgresql-on", standbys(true), Persisted, OnAck, Reachable),
            (
                "postgresql-remote-apply",
                standbys(true),
                Applied,
                OnAck,
                Reachable,
            ),
            (
                "postgresql-any-1",
                standbys(false),
                Persisted,
                OnAck,
                Reachable,
            ),
            ("mysql", Ack::Async, Persisted, OnAck, Reachable),
            ("mysql-after-sync", semi_sync, Persisted, OnAck, Reachable),
            (
                "mysql-after-commit",
                semi_sync,
                Persisted,
                OnAppend,
                Reachable,
            ),
            ("mongodb", Ack::Quorum, Persisted, OnAppend, Majority),
            ("mongodb-w1", Ack::Async, Persisted, OnAppend, Majority),
            (
                "mongodb-majority",
                Ack::Quorum,
                Persisted,
                OnCommit,
                Majority,
            ),
            (
                "mongodb-linearizable",
                Ack::Quorum,
                Persisted,
                OnCommit,
                Majority,
            ),
        ] {
            let Scenario {
                settings,
                structure,
                ..
            } = applied(id);
            assert_eq!((settings.ack, settings.ack_when), (ack, when), "{id}");
            assert_eq!(
                (settings.visible, structure.promotion),
                (visible, promotion),
                "{id}"
            );
            assert_eq!(settings.fencing, None, "{id}");
            let stream = if id.starts_with("postgresql") {
                Stream::WriteAheadLog
            } else {
                Stream::LogicalRows
            };
            assert_eq!(settings.stream, stream, "{id}");
            let leader_reads = match id {
                "mongodb-linearizable" => LeaderReads::Confirmed,
                _ => LeaderReads::Local,
            };
            assert_eq!(settings.leader_reads, leader_reads, "{id}");
            let policy = if id.starts_with("mongodb") {
                ReadPolicy::Leader
            } else {
                ReadPolicy::Any
            };
            assert_eq!(settings.reads, policy, "{id}");
        }
    }

    #[test]
    fn systems_that_let_only_a_lease_serve_have_fencing() {
        use LeaderReads::{Confirmed, Lease, Local};
        use Promotion::{Majority, Reachable};
        use ReadPolicy::{Any, Leader};
        for (id, ack, promotion, fenced, leader_reads, policy) in [
            ("patroni", Ack::Async, Reachable, false, Local, Any),
            (
                "redis-sentinel",
                Ack::Async,
                Reachable,
                false,
                Local,
                Leader,
            ),
            (
                "mysql-group-replication",
                Ack::Quorum,
                Majority,
                false,
                Local,
                Any,
            ),
            ("dynamodb", Ack::Quorum, Majority, true, Lease, Any),
            (
                "dynamodb-strong",
                Ack::Quorum,
                Majority,
                true,
                Lease,
                Leader,
            ),
            ("etcd", Ack::Quorum, Majority, false, Confirmed, Leader),
            ("consul", Ack::Quorum, Majority, false, Local, Leader),
        ] {
            let Scenario {
                settings,
                structure,
                ..
            } = applied(id);
            let of_writes = (settings.ack, structure.promotion);
            assert_eq!(of_writes, (ack, promotion), "{id}");
            assert_eq!(settings.fencing.is_some(), fenced, "{id}");
            let of_reads = (settings.leader_reads, settings.reads);
            assert_eq!(of_reads, (leader_reads, policy), "{id}");
        }
    }

    #[test]
    fn systems_with_many_leaders_refuse_a_conflicting_write() {
        for (id, reads) in [
            ("galera", LeaderReads::Local),
            ("galera-sync-wait", LeaderReads::Confirmed),
            ("mysql-multi-primary", LeaderReads::Local),
        ] {
            let scenario = applied(id);
            assert_eq!(scenario.structure.conflicts, Conflicts::Refuse, "{id}");
            assert_eq!(scenario.settings.leader_reads, reads, "{id}");
        }
    }

    #[test]
    fn systems_without_a_leader_are_what_their_documentation_says() {
        let check = |id: &str, quorums: (u8, u8)| -> (Structure, Settings) {
            let Scenario {
                settings,
                structure,
                ..
            } = applied(id);
            assert_eq!((settings.w, settings.r), quorums, "{id}");
            assert_eq!((structure.nodes, structure.copies), (5, 3), "{id}");
            assert_eq!(structure.coordinator, Coordinator::Node, "{id}");
            (structure, settings)
        };
        let local = applied("cassandra-local-quorum");
        let scopes = [local.settings.write_quorum, local.settings.read_quorum];
        assert_eq!(scopes, [QuorumScope::OwnRegion; 2]);
        assert_eq!((local.structure.nodes, local.structure.copies), (3, 3));
        for (id, quorums) in [
            ("cassandra", (1, 1)),
            ("scylladb", (1, 1)),
            ("cassandra-quorum", (2, 2)),
            ("cassandra-all", (3, 3)),
        ] {
            let (structure, settings) = check(id, quorums);
            assert_eq!(structure.versions, Versions::Timestamps, "{id}");
            assert_eq!(settings.reads_sent_to, ReadsSentTo::R, "{id}");
            assert_eq!(settings.repair, Repair::Contacted, "{id}");
            assert_eq!(settings.reads, ReadPolicy::Nearest, "{id}");
            assert_eq!(
                (settings.sloppy, settings.anti_entropy_us),
                (false, None),
                "{id}"
            );
        }
        for id in ["dynamo", "riak"] {
            let (structure, settings) = check(id, (2, 2));
            assert_eq!(structure.versions, Versions::Dotted, "{id}");
            assert_eq!(settings.reads_sent_to, ReadsSentTo::All, "{id}");
            assert_eq!(settings.repair, Repair::Background, "{id}");
            assert!(settings.sloppy, "{id}");
        }
    }
}
