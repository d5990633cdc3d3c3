//! Maps a fix to a real system, such as PostgreSQL: to one of its settings, to work for the application, or to "not available".
//!
//! The table is `real_settings.json`. There, a system has one of these for a fix:
//!
//! | Entry | Meaning |
//! |---|---|
//! | a text | its setting. The function `filled_in` replaces the placeholders in it |
//! | `{"application": "how"}` | the application does it |
//! | `{"add_on": "how"}` | it takes another tool or another kind of cluster |
//! | `false` | it can't do that |
//! | `null` | we don't know |
//! | none | as in the system named in `like`. Otherwise the application does it, if the fix changes only clients or is marked `in_any_system` |
//!
//! A setting's text covers everything that its fix changes. A system's entry can have these further fields:
//!
//! - `does`: for a setting that works differently from the fix, the `changes` to test instead. They replace the fixes in `for`,
//!   optionally only in clusters of at least `min_nodes`. In them, `"{nodes}"` is the number of replicas.
//! - `only_for`: for a setting that does less than the fix, the promises (consistency guarantees) that it keeps.
//! - `not_for`: for a promise, the fixes that don't keep it in this system.
//! - `same_setting`: groups of fixes that use one setting, each before those that ask for more.
//! - `levels`: the names of the quorum sizes, if W and R can only have some.
//! - `can_lose_writes`: the fixes with which the real system can still lose an acknowledged write, although the model doesn't.
//!
//! `real_settings_sources.json` has a source for each entry. `real_settings_outages.json` adds the fixes for outages, which the web
//! app does not need. A *preset* is a scenario's settings for one real system. The id of a pair of fixes joins both ids with `+`.

use serde::Serialize;
use serde_json::Value as Json;
use text::language::{joined, sentences, tr_with};
use text::{msg, tr};

use super::{Fix, TIME_LIMIT, fix_entry, items};
use crate::primitives::ids::NodeId;
use crate::promise::Promise;
use crate::scenario::presets::{Preset, named_quorum};
use crate::scenario::provenance::why_unchecked;
use crate::scenario::read::lenient_json;
use crate::scenario::read::systems::without_edition;
use crate::scenario::{Scenario, fields};

/// The real system of a scenario's preset.
#[derive(Clone, Debug)]
pub struct RealSystem {
    /// The system's entry in the table; `None` if the scenario has no preset.
    entry: Option<Json>,
    nodes: u8,
    copies: u8,
    /// All replicas, as a list in PostgreSQL's syntax.
    names: String,
    heartbeat_ms: u64,
    /// Whether the leader steps down if it can't renew its leader lock within `lock_retry_ms`.
    has_lock_retry: bool,
    /// The promise that its fixes are to keep, if that is known.
    promise: Option<Promise>,
}

/// What a fix is in one real system. As text, it is a sentence without its full stop.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct InSystem {
    /// The name of the system.
    pub system: String,
    /// Whether it has the fix.
    pub support: Support,
    /// The setting, or what the application does: "synchronous_commit = remote_apply".
    pub how: Option<String>,
}

/// Whether a real system has a fix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Support {
    /// The system has a setting for the fix.
    Setting,
    /// The application has to do it.
    Application,
    /// The system can't do that.
    Lacking,
}

/// How easily a system's users can make a fix, the easiest first.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum Effort {
    Setting,
    Application,
    AddOn,
    Unknown,
    Impossible,
}

impl RealSystem {
    /// The system of a scenario, by the name of its preset.
    pub fn of(scenario: &Scenario) -> Self {
        Self::with_preset(scenario, scenario.preset_name())
    }

    /// The system of this preset, whatever the scenario has changed.
    pub fn named(scenario: &Scenario, preset: &str) -> Self {
        Self::with_preset(scenario, Some(preset))
    }

    /// A caveat to show above the verdicts: why a scenario has [unchecked times](super::has_unchecked_times) and what its preset
    /// leaves out, and whether it adds a failover tool.
    #[doc(hidden)]
    pub fn caveat(scenario: &Scenario) -> Option<String> {
        let preset = Preset::named(scenario.preset_name()?).ok()?;
        let mut caveats = Vec::new();
        if let Some(why) = why_unchecked(scenario) {
            caveats.push(tr_with(why, &[("preset", &preset.id)]));
            caveats.push(tr(&preset.leaves_out).to_owned());
        }
        if scenario.adds_failover_tool() {
            caveats.push(tr!(
                "{system} replaces no leader by itself. Here a failover tool does that (failover_tool).",
                system = tr(&preset.system)
            ));
        }
        (!caveats.is_empty()).then(|| sentences(&caveats))
    }

    /// Whether the settings are those of no real system.
    pub(super) fn is_unknown(&self) -> bool {
        self.entry.is_none()
    }

    pub(super) fn has_setting(&self, id: &str) -> bool {
        (self.entry.as_ref()).is_some_and(|entry| entry["fixes"][id].is_string())
    }

    /// Whether a fix comes down to the setting of an `earlier` one, or only asks for more.
    pub(super) fn repeats(&self, fix: &Fix, earlier: &Fix) -> bool {
        let how = |fix| {
            self.support_for(fix)
                .into_iter()
                .find_map(|mapped| mapped.how)
        };
        self.asks_less(earlier, fix)
            || how(fix).is_some_and(|setting| Some(setting) == how(earlier))
    }

    /// Whether `lesser` comes before `fix` in a `same_setting` group: it uses the same setting, and demands less.
    pub(super) fn asks_less(&self, lesser: &Fix, fix: &Fix) -> bool {
        let mut groups = (self.entry.iter()).flat_map(|entry| items(&entry["same_setting"]));
        groups.any(|group| {
            let mut later = items(group).skip_while(|id| **id != lesser.id).skip(1);
            later.any(|id| *id == fix.id)
        })
    }

    /// Whether a failover of the real system can lose an acknowledged write in spite of this fix, or of one half of this pair.
    pub(super) fn can_lose_writes(&self, fix: &Fix) -> bool {
        let mut lists = self.entry.iter().map(|entry| &entry["can_lose_writes"]);
        lists.any(|ids| fix.id.split('+').any(|id| has_fix(ids, id)))
    }

    /// Without a real system, every fix is a setting.
    pub(super) fn effort(&self, fix: &Fix) -> Effort {
        let Some(entry) = &self.entry else {
            return Effort::Setting;
        };
        let is_add_on = |id| entry["fixes"][id]["add_on"].is_string();
        match self.in_system(entry, fix).map(|mapped| mapped.support) {
            None => Effort::Unknown,
            Some(Support::Lacking) => Effort::Impossible,
            _ if fix.id.split('+').any(is_add_on) => Effort::AddOn,
            Some(Support::Application) => Effort::Application,
            Some(Support::Setting) => Effort::Setting,
        }
    }

    /// The preset that a scenario's file names, if it does.
    pub fn preset_in(file: &[u8]) -> Option<String> {
        let text = text::file::decode(file).ok()?;
        let document: Json = serde_json::from_str(&lenient_json::as_json(&text).ok()?).ok()?;
        Some(document["preset"].as_str()?.to_owned())
    }

    /// Makes a setting count only if it keeps this promise.
    #[must_use]
    pub fn for_promise(self, promise: Promise) -> Self {
        RealSystem {
            promise: Some(promise),
            ..self
        }
    }

    /// Adds the system's settings for the cures of outages.
    pub(super) fn with_outage_settings(mut self) -> Self {
        let table = outage_table();
        if let Some(entry) = &mut self.entry {
            for (id, same) in SAME_CELLS {
                entry["fixes"][id] = entry["fixes"][same].clone();
            }
            for field in ["like", "name"] {
                let more = &table[entry[field].as_str().unwrap_or_default()];
                for (id, cell) in more["fixes"].as_object().into_iter().flatten() {
                    entry["fixes"][id] = cell.clone();
                }
                entry["does"] = items(&entry["does"])
                    .chain(items(&more["does"]))
                    .cloned()
                    .collect();
            }
        }
        self
    }

    /// A fix with all that the system's setting for it brings along. Otherwise a verdict would be about another change
    /// than the one that is advised.
    #[must_use]
    #[doc(hidden)]
    pub fn adapt_fix(&self, mut fix: Fix) -> Fix {
        if let Some(entry) = &self.entry {
            let rules = items(&entry["does"])
                .filter(|rule| has_fix(&rule["for"], &fix.id))
                .filter(|rule| u64::from(self.nodes) >= rule["min_nodes"].as_u64().unwrap_or(0));
            let changes = rules.filter_map(|rule| rule["changes"].as_object());
            for (pointer, value) in changes.flatten() {
                fix.changes.retain(|(other, _)| other != pointer);
                let value = if value == "{nodes}" {
                    self.nodes.into()
                } else {
                    value.clone()
                };
                fix.changes.push((pointer.clone(), value));
            }
        }
        let timeout_ms = number_in(&fix, fields::FAILURE_TIMEOUT_MS.pointer);
        let retry = fields::LOCK_RETRY_MS.pointer;
        let sets_retry = fix.changes.iter().any(|(pointer, _)| pointer == retry);
        if self.has_lock_retry && timeout_ms > 0 && !sets_retry {
            fix.changes
                .push((retry.to_owned(), (1000 * self.retry_s(timeout_ms)).into()));
        }
        self.entry
            .iter()
            .fold(fix, |fix, entry| self.raised_to_levels(entry, fix))
    }

    /// Raises each W and R of a fix to the next size that the system has a level for.
    fn raised_to_levels(&self, entry: &Json, mut fix: Fix) -> Fix {
        let mut raised = None;
        for (pointer, value) in &mut fix.changes {
            if let Some(size) = value.as_u64()
                && (pointer.ends_with("/w") || pointer.ends_with("/r"))
            {
                let sizes = self.levels(entry).map(|(_, size)| size);
                let level = sizes.filter(|level| *level >= size).min();
                if let Some(level) = level.filter(|level| *level > size) {
                    (*value, raised) = (level.into(), Some(level));
                }
            }
        }
        let known = fix_entry(&fix.id).unwrap_or_default();
        if let (Some(size), Some(name)) = (raised, known["name"].as_str()) {
            fix.name = tr_with(name, &[("n", &size)]);
        }
        fix
    }

    /// The names and sizes of a system's levels. Of two names for one size, the first is the usual one.
    fn levels<'a>(&self, entry: &'a Json) -> impl Iterator<Item = (&'a str, u64)> {
        let (copies, levels) = (u64::from(self.copies), entry["levels"].as_object());
        levels
            .into_iter()
            .flatten()
            .filter_map(move |(name, size)| {
                Some((&**name, size.as_u64().or(named_quorum(size, copies))?))
            })
    }

    /// What a fix is in the system. Empty if that is not known.
    pub fn support_for(&self, fix: &Fix) -> Vec<InSystem> {
        let entry = self.entry.as_ref();
        Vec::from_iter(entry.and_then(|entry| self.in_system(entry, fix)))
    }

    /// The name of the system, if it is known not to have this fix, or one half of this pair.
    #[doc(hidden)]
    pub fn name_if_lacking(&self, fix: &Fix) -> Option<String> {
        let mapped = self.in_system(self.entry.as_ref()?, fix)?;
        (mapped.support == Support::Lacking).then_some(mapped.system)
    }

    fn with_preset(scenario: &Scenario, preset: Option<&str>) -> Self {
        RealSystem {
            entry: preset.and_then(|id| table().into_iter().find(|entry| has_preset(entry, id))),
            nodes: scenario.structure.nodes,
            copies: scenario.structure.copies,
            names: standby_names(scenario),
            heartbeat_ms: scenario.settings.heartbeat_us / 1000,
            has_lock_retry: scenario.settings.options.lock_retry_us > 0,
            promise: None,
        }
    }

    fn in_system(&self, entry: &Json, fix: &Fix) -> Option<InSystem> {
        let half = |id: &str| match (entry["only_for"][id].as_array(), self.promise) {
            (Some(kept), Some(promise)) if !kept.iter().any(|name| name == promise.name()) => {
                Some((Support::Lacking, None))
            }
            (_, Some(promise)) if has_fix(&entry["not_for"][promise.name()], id) => {
                Some((Support::Lacking, None))
            }
            _ => cell(entry, id, fix),
        };
        let halves: Vec<_> = fix.id.split('+').map(half).collect();
        let known = || halves.iter().flatten();
        let has = |support| known().any(|(other, _)| *other == support);
        let support = if has(Support::Lacking) {
            Support::Lacking
        } else if halves.contains(&None) {
            return None;
        } else if has(Support::Setting) {
            Support::Setting
        } else {
            Support::Application
        };
        let texts = known().filter_map(|half| match *half {
            _ if support == Support::Lacking => None,
            (Support::Application, None) if support == Support::Setting => {
                Some(msg!("a change in the application"))
            }
            (_, how) => how,
        });
        let texts = texts.map(|how| self.filled_in(entry, how, fix));
        let texts: Vec<String> = texts.collect::<Option<_>>()?;
        let how = joined(&texts, &|a, b| tr!("{a}; {b}"));
        Some(InSystem {
            system: entry["name"].as_str()?.to_owned(),
            support,
            how: (!how.is_empty()).then_some(how),
        })
    }

    /// The longest `retry_timeout` that Patroni allows with this `ttl`.
    fn retry_s(&self, ttl_ms: u64) -> u64 {
        (ttl_ms.saturating_sub(self.heartbeat_ms) / 2000).max(1)
    }

    /// Puts the numbers of the scenario and the fix into a setting. `None` if the system has no level for the fix's W or R.
    fn filled_in(&self, entry: &Json, how: &str, fix: &Fix) -> Option<String> {
        let number_at = |pointer| number_in(fix, pointer);
        let nodes = number_at("/protocol/nodes").max(self.nodes.into());
        let min = number_at("/protocol/ack/min");
        let ack_timeout_ms = number_at("/protocol/ack/timeout_ms");
        let acks = number_at("/protocol/ack/any") + number_at("/protocol/ack/k");
        let level = |size: u64| match self.levels(entry).find(|(_, other)| *other == size) {
            Some((name, _)) => Some(name),
            None => (size == 0 || entry["levels"].is_null()).then_some(""),
        };
        let (w, r) = (number_at("/protocol/w"), number_at("/protocol/r"));
        let timeout_ms = number_at("/protocol/failure_timeout_ms");
        Some(tr_with(
            how,
            &[
                ("nodes", &nodes),
                ("followers", &(nodes - 1)),
                ("names", &self.names),
                ("half", &(nodes / 2)),
                ("timeout_ms", &timeout_ms),
                ("timeout_s", &timeout_ms.div_ceil(1000)),
                ("retry_s", &self.retry_s(timeout_ms)),
                ("ack_timeout_ms", &ack_timeout_ms),
                ("ack_timeout_s", &ack_timeout_ms.div_ceil(1000)),
                ("acks", &acks),
                ("min", &min),
                ("min_followers", &min.saturating_sub(1)),
                ("copies", &number_at("/protocol/copies")),
                ("w", &w),
                ("r", &r),
                ("w_level", &level(w)?),
                ("r_level", &level(r)?),
            ],
        ))
    }
}

/// All replicas as a list for PostgreSQL's `synchronous_standby_names`.
///
/// The list has the first primary too, because that is a standby after a failover. With `*` instead, any client of the log would
/// count, also one that is no standby.
fn standby_names(scenario: &Scenario) -> String {
    let replicas = || scenario.structure.replicas();
    let consists_of = |node, signs: &str| {
        let mut chars = scenario.names.node(node).chars();
        chars.all(|ch| ch.is_ascii_alphanumeric() || signs.contains(ch))
    };
    // PostgreSQL rewrites an `application_name` that is not ASCII, so it would match nothing in the list.
    let are_usable = replicas().all(|node| consists_of(node, "_-. "));
    let listed = |node: NodeId| {
        let name = scenario.names.node(node);
        let is_keyword = ["any", "first"].contains(&&*name.to_ascii_lowercase());
        if !are_usable {
            format!("node{}", node.0 + 1)
        } else if is_keyword
            || !consists_of(node, "_")
            || name.starts_with(|ch: char| ch.is_ascii_digit())
        {
            format!("\"{name}\"")
        } else {
            name.to_owned()
        }
    };
    Vec::from_iter(replicas().map(listed)).join(", ")
}

impl std::fmt::Display for InSystem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let system = &self.system;
        f.write_str(&match (self.support, &self.how) {
            (Support::Lacking, _) => tr!("Not available in {system}"),
            (_, None) => tr!("In the application").to_owned(),
            (Support::Application, Some(how)) => tr!("In the application, with {system}: {how}"),
            (Support::Setting, Some(how)) => tr!("In {system}: {how}"),
        })
    }
}

/// The number that a fix sets at a pointer, or 0.
pub(super) fn number_in(fix: &Fix, pointer: &str) -> u64 {
    let change = fix.changes.iter().find(|(other, _)| other == pointer);
    change.and_then(|(_, value)| value.as_u64()).unwrap_or(0)
}

/// The table. Each system also has the entries, `levels` and `does` of the earlier one that it is like.
fn table() -> Vec<Json> {
    let table = serde_json::from_str(include_str!("../../real_settings.json"));
    let Ok(Json::Array(mut systems)) = table else {
        unreachable!("the real settings are a list in JSON: a test reads them")
    };
    for index in 0..systems.len() {
        let (earlier, [system, ..]) = systems.split_at_mut(index) else {
            break;
        };
        let like = earlier.iter().find(|other| other["name"] == system["like"]);
        if let Some(like) = like {
            for field in ["levels", "does"] {
                if system[field].is_null() {
                    system[field] = like[field].clone();
                }
            }
        }
        let inherited = like.and_then(|like| like["fixes"].as_object());
        for (id, cell) in inherited.into_iter().flatten() {
            if system["fixes"].get(id).is_none() {
                system["fixes"][id] = cell.clone();
            }
        }
    }
    systems
}

/// The cures of outages that use the setting of a fix, with another value.
const SAME_CELLS: [(&str, &str); 3] = [
    ("faster_failover", "patience"),
    ("lower_w", "higher_w"),
    ("lower_r", "higher_r"),
];

/// By the name of a system: its `fixes` and `does` for the cures of outages.
fn outage_table() -> Json {
    serde_json::from_str(include_str!("../../real_settings_outages.json"))
        .expect("the real settings are JSON: a test reads them")
}

/// What a system has for the fix with this id, which is `whole` or one half of it.
fn cell<'a>(system: &'a Json, id: &str, whole: &Fix) -> Option<(Support, Option<&'a str>)> {
    match system["fixes"].get(id) {
        Some(Json::String(how)) => Some((Support::Setting, Some(how))),
        Some(Json::Bool(false)) => Some((Support::Lacking, None)),
        Some(other) if let Some(how) = other["add_on"].as_str() => {
            Some((Support::Setting, Some(how)))
        }
        Some(other) => Some((Support::Application, Some(other["application"].as_str()?))),
        None => needs_no_setting(id, whole).then_some((Support::Application, None)),
    }
}

/// Whether the users of any system can make the fix with this id, which is `whole` or one half of it.
fn needs_no_setting(id: &str, whole: &Fix) -> bool {
    let entry = fix_entry(id).unwrap_or_default();
    // A pair does not say which change is whose. If this half has no changes in the data, the pair's all count.
    entry["in_any_system"] == true
        || match &entry["changes"] {
            Json::Object(changes) => changes.keys().all(|pointer| affects_only_clients(pointer)),
            _ => (whole.changes.iter()).all(|(pointer, _)| affects_only_clients(pointer)),
        }
}

/// Whether the value at a JSON pointer only decides what clients do, and where they send it.
pub(super) fn affects_only_clients(pointer: &str) -> bool {
    let mut parts = ["/clients", "/script", "/reads", "/writes", TIME_LIMIT].into_iter();
    parts.any(|part| pointer.starts_with(part)) && pointer != "/reads/leader"
}

fn has_preset(system: &Json, id: &str) -> bool {
    items(&system["presets"]).any(|other| other == without_edition(id))
}

fn has_fix(ids: &Json, id: &str) -> bool {
    items(ids).any(|other| other == id)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::fixes::{candidates, fix_entries};
    use crate::primitives::time::SimTime;
    use crate::promise::Promise;
    use crate::scenario::presets::presets;

    fn like(preset: &str) -> Scenario {
        let document = json!({
            "version": 1, "title": "T", "preset": preset, "limits": { "time_ms": 600_000 },
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
            "script": [{ "at_ms": 100, "cut": "Ann" }]
        });
        Scenario::from_document(document).unwrap()
    }

    fn said(system: &RealSystem, scenario: &Scenario, id: &str) -> Vec<String> {
        let mut all = Promise::STANDARD
            .into_iter()
            .flat_map(|promise| candidates(scenario, promise));
        let fix = all.find(|fix| fix.id == id).expect(id);
        let said = system.support_for(&fix);
        said.iter().map(InSystem::to_string).collect()
    }

    #[test]
    fn each_preset_has_one_system_and_each_entry_is_about_a_fix() {
        let (fixes, systems) = (fix_entries(), table());
        for preset in presets() {
            let has_it = |system: &&Json| has_preset(system, &preset.id);
            assert_eq!(systems.iter().filter(has_it).count(), 1, "{}", preset.id);
        }
        for system in &systems {
            let is_like = |other: &Json| other["name"] == system["like"];
            assert!(system["like"].is_null() || systems.iter().any(is_like));
            let described = items(&system["does"]).map(|variant| &variant["for"]);
            for id in described
                .chain(items(&system["same_setting"]))
                .chain([&system["can_lose_writes"]])
                .flat_map(items)
            {
                assert!(fixes.iter().any(|fix| fix["id"] == *id), "{id}");
            }
            for (promise, ids) in system["not_for"].as_object().into_iter().flatten() {
                assert!(Promise::named(promise).is_some(), "{promise}");
                for id in ids.as_array().unwrap() {
                    assert!(fixes.iter().any(|fix| fix["id"] == *id), "{id}");
                }
            }
            for (id, cell) in system["fixes"].as_object().unwrap() {
                assert!(fixes.iter().any(|fix| fix["id"] == *id), "{id}");
                let is_text = cell.is_string()
                    || cell["application"].is_string()
                    || cell["add_on"].is_string();
                assert!(is_text || cell.is_null() || *cell == false, "{id}");
            }
        }
    }

    #[test]
    fn each_entry_has_its_source() {
        let read = |text| serde_json::from_str::<Json>(text).unwrap();
        let sources = read(include_str!("../../real_settings_sources.json"));
        for system in read(include_str!("../../real_settings.json"))
            .as_array()
            .unwrap()
        {
            let sources = sources[system["name"].as_str().unwrap()]
                .as_object()
                .unwrap();
            let more = &outage_table()[system["name"].as_str().unwrap()]["fixes"];
            let cells = system["fixes"].as_object().unwrap().iter();
            let cells = cells.chain(more.as_object().into_iter().flatten());
            let named = cells.filter(|(_, cell)| cell.is_string() || cell.is_object());
            assert_eq!(named.clone().count(), sources.len(), "{}", system["name"]);
            for (id, _) in named {
                assert!(sources[id].as_str().unwrap().starts_with("http"), "{id}");
            }
            for (id, kept) in system["only_for"].as_object().into_iter().flatten() {
                assert!(
                    kept.as_array()
                        .unwrap()
                        .iter()
                        .all(|name| name.as_str().and_then(Promise::named).is_some()),
                    "{id}"
                );
            }
        }
    }

    #[test]
    fn a_setting_is_named_only_for_the_promises_that_it_keeps() {
        let scenario = like("redis-sentinel");
        let of = |promise| {
            said(
                &RealSystem::of(&scenario).for_promise(promise),
                &scenario,
                "fencing",
            )
            .concat()
        };
        assert_eq!(of(Promise::Linearizable), "Not available in Redis");
        assert!(of(Promise::NoAckedWriteLost).contains("min-replicas-to-write"));
    }

    #[test]
    fn only_a_consistent_read_is_linearizable_in_consul() {
        let scenario = like("consul").with("/reads/policy", json!("any")).unwrap();
        let of = |promise, id| {
            said(
                &RealSystem::of(&scenario).for_promise(promise),
                &scenario,
                id,
            )
            .concat()
        };
        assert_eq!(
            of(Promise::Linearizable, "leader_reads"),
            "Not available in Consul"
        );
        assert!(of(Promise::Linearizable, "confirmed_reads").ends_with("?consistent"));
        assert!(of(Promise::ReadYourWrites, "leader_reads").ends_with("without ?stale"));
    }

    #[test]
    fn a_longer_timeout_comes_with_the_settings_that_it_needs() {
        let mut fix = Fix::named("leader_reads").unwrap();
        fix.id = "patience".to_owned();
        fix.changes = vec![("/protocol/failure_timeout_ms".to_owned(), json!(80_000))];
        let [patroni, sql_server] =
            ["patroni", "sql-server-synchronous"].map(|id| RealSystem::of(&like(id)));
        let how = |system: &RealSystem| system.support_for(&fix)[0].to_string();
        assert!(how(&patroni).ends_with("ttl: 80, retry_timeout: 35"));
        assert!(how(&sql_server).contains("CrossSubnetThreshold = 80"));
        assert!(how(&sql_server).ends_with("LeaseTimeout = 80000"));
        assert_eq!(
            number_in(&patroni.adapt_fix(fix), "/protocol/lock_retry_ms"),
            35_000
        );
    }

    #[test]
    fn each_preset_is_recognised_and_its_settings_get_their_numbers() {
        for preset in presets() {
            let scenario = like(&preset.id);
            let system = RealSystem::of(&scenario);
            assert_eq!(system.entry, RealSystem::named(&scenario, &preset.id).entry);
            let fixes = Promise::STANDARD.map(|promise| candidates(&scenario, promise));
            let said = fixes
                .iter()
                .flatten()
                .flat_map(|fix| system.support_for(fix));
            let hows: Vec<String> = said.filter_map(|said| said.how).collect();
            // That one already has every setting of its system.
            let has_all = preset.id == "galera-sync-wait";
            assert!(has_all || !hows.is_empty(), "{}", preset.id);
            let is_open = |how: &String| how.replace("{'", "").contains('{');
            assert!(!hows.iter().any(is_open), "{hows:?}");
        }
    }

    #[test]
    fn a_fix_is_a_setting_or_in_the_application_or_impossible_or_unknown() {
        let five = like("postgresql-on").with("/protocol/nodes", json!(5));
        let scenario = five.unwrap();
        let of = |id| said(&RealSystem::of(&scenario), &scenario, id);
        assert_eq!(
            of("remote_apply"),
            ["In PostgreSQL: synchronous_commit = remote_apply"]
        );
        assert_eq!(
            of("quorum"),
            [
                "In PostgreSQL: synchronous_standby_names = 'ANY 2 (L, F1, F2, F3, F4)' on every server, each with its name as application_name in primary_conninfo"
            ]
        );
        assert_eq!(of("sticky"), ["In the application"]);
        assert_eq!(of("semi_sync"), ["Not available in PostgreSQL"]);
        assert_eq!(of("lease_reads"), [""; 0]);
    }

    #[test]
    fn fixes_whose_texts_begin_with_one_setting_count_as_that_setting() {
        for preset in presets()
            .iter()
            .filter(|preset| preset.kind == "single_leader")
        {
            let scenario = like(&preset.id)
                .with("/reads/policy", json!("any"))
                .unwrap();
            let system = RealSystem::named(&scenario, &preset.id);
            let fixes = [Promise::Linearizable, Promise::OneLeaderAtATime];
            let fixes = fixes.map(|promise| candidates(&scenario, promise)).concat();
            let settings = fixes.iter().filter_map(|fix| {
                let how = system.support_for(fix).pop()?.how?;
                let setting = how.split(", with").next()?.split(", and").next()?;
                Some((fix, setting.split(" for th").next()?.to_owned()))
            });
            let settings =
                Vec::from_iter(settings.filter(|(fix, _)| system.effort(fix) < Effort::AddOn));
            for (index, (one, setting)) in settings.iter().enumerate() {
                for (other, _) in settings[..index].iter().filter(|(_, used)| used == setting) {
                    assert!(
                        system.repeats(one, other) || system.repeats(other, one),
                        "{setting}"
                    );
                }
            }
        }
    }

    #[test]
    fn standby_names_are_quoted_or_replaced_if_postgresql_needs_that() {
        for (names, list) in [
            (["pg_1", "db-2", "3rd"], r#"pg_1, "db-2", "3rd""#),
            (["First", "any", "a b"], r#""First", "any", "a b""#),
            (["Zürich", "O'Hare", "Bern"], "node1, node2, node3"),
        ] {
            let scenario = like("postgresql").with(fields::NAMES.pointer, json!(names));
            assert_eq!(standby_names(&scenario.unwrap()), list);
        }
    }

    #[test]
    fn other_times_and_a_preset_that_is_chosen_during_the_run_are_recognised() {
        let times = ["flush_ms", "heartbeat_ms", "failure_timeout_ms"];
        let pointers = times.map(|name| format!("/protocol/{name}"));
        let changes = pointers.iter().zip([7, 8, 99]);
        let changes = changes.map(|(pointer, ms)| (pointer.as_str(), json!(ms)));
        let tuned = like("redis-sentinel").with_all(changes).unwrap();
        assert_eq!(RealSystem::of(&tuned).entry.unwrap()["name"], "Redis");
        let mysql = presets().into_iter().find(|preset| preset.id == "mysql");
        let set = Json::Object(mysql.unwrap().changes.into_iter().collect());
        let later = like("postgresql").with_intervention(SimTime(500), json!({ "set": set }));
        assert_eq!(
            RealSystem::of(&later.unwrap()).entry.unwrap()["name"],
            "MySQL"
        );
    }

    #[test]
    fn a_pair_needs_both_halves() {
        let scenario = like("postgresql");
        let of = |id: &str| {
            let pair = Fix {
                id: id.to_owned(),
                name: String::new(),
                why: String::new(),
                changes: vec![("/protocol/ack".to_owned(), json!({}))],
            };
            let said = RealSystem::of(&scenario).support_for(&pair);
            said.first().map(InSystem::to_string)
        };
        assert_eq!(
            of("sticky+remote_apply").unwrap(),
            "In PostgreSQL: a change in the application; synchronous_commit = remote_apply"
        );
        assert_eq!(
            of("quorum+visible_on_commit").unwrap(),
            "Not available in PostgreSQL"
        );
        assert_eq!(of("quorum+lease_reads"), None);
    }
}
