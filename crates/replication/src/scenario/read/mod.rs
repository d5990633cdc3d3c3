//! Reads a document into a [`Scenario`]. All input is checked here.
//!
//! Fields are read in a fixed order, and the error is about the first wrong one. Keys and texts are numbered in the
//! order of their first mention: the clients come first, then the script. So a new entry of the script changes no
//! numbers.

pub(crate) mod applications;
pub(crate) mod clients;
pub(crate) mod declared;
pub(crate) mod delays;
pub(crate) mod deliveries;
pub(crate) mod kinds;
pub(crate) mod lenient_json;
pub(crate) mod network;
pub(crate) mod numbered;
pub(crate) mod pins;
pub(crate) mod places;
pub(crate) mod playground;
mod promises;
pub(crate) mod puzzle;
pub(crate) mod reader;
pub(crate) mod reads;
pub(crate) mod script;
pub(crate) mod settings;
pub(crate) mod shown_as;
pub(crate) mod systems;
pub(crate) mod triggers;
pub(crate) mod variants;
pub(crate) mod visible;

use serde_json::{Map, Value as Json};
use text::language::in_english;

use super::fields::objects;
use super::{
    Expect, Goal, Intervention, Limits, Names, Narration, NarrationEvent, Options, ProtocolKind,
    Scenario, Structure, Versions,
};
use super::{limits, pointer};
use crate::primitives::promise::Promise;
use crate::primitives::time::SimTime;
use clients::Mentioned;
use reader::{At, Object, Read};

use reader::ScenarioError;

pub(super) fn from_bytes(bytes: &[u8]) -> Read<Scenario> {
    spell_out_and_read(reader::parse(bytes)?)
}

pub(super) fn from_typed(bytes: &[u8]) -> Read<Scenario> {
    // Large files come from programs. They are plain JSON, and need not be rewritten first.
    if let Ok(document @ Json::Object(_)) = reader::parse(bytes) {
        return spell_out_and_read(document);
    }
    if bytes.len() > limits::FILE_BYTES {
        return from_bytes(bytes);
    }
    let text = text::file::decode(bytes);
    let text =
        text.map_err(|why| ScenarioError::new("", why.said("a scenario is a JSON object")))?;
    if text.trim().is_empty() {
        return from_bytes(text.as_bytes());
    }
    from_bytes(lenient_json::as_json(&text)?.as_bytes())
}

pub(super) fn from_document(document: Json) -> Read<Scenario> {
    spell_out_and_read(reader::within_depth(document)?)
}

/// In any language of the page, documents and errors are English and have the names as they were written.
fn spell_out_and_read(mut document: Json) -> Read<Scenario> {
    in_english(|| {
        pins::spell_out(&mut document)?;
        read(systems::spelled_out(document)?)
    })
}

/// Reads the document of a scenario after a change. Even if it has lost its words, it is about what its story was about.
fn changed(before: &Scenario, document: Json) -> Read<Scenario> {
    let mut scenario = from_document(document)?;
    if scenario.about.is_empty() {
        scenario.about.clone_from(&before.about);
    }
    Ok(scenario)
}

pub(super) fn with_all<'a>(
    scenario: &Scenario,
    changes: impl IntoIterator<Item = (&'a str, Json)>,
) -> Read<Scenario> {
    let mut document = scenario.document.clone();
    for (pointer, value) in changes {
        systems::put(&mut document, pointer, value)?;
    }
    changed(scenario, document)
}

pub(super) fn with_throughout(scenario: &Scenario, changes: &[(String, Json)]) -> Read<Scenario> {
    let mut document = scenario.document.clone();
    for (pointer, value) in changes {
        systems::put(&mut document, pointer, value.clone())?;
    }
    let script = document.get_mut("script").and_then(Json::as_array_mut);
    if let Some(script) = script {
        for entry in script.iter_mut() {
            let Some(set) = entry.get_mut("set").and_then(Json::as_object_mut) else {
                continue;
            };
            let inside = |place: &str, of: &str| {
                let rest = place.strip_prefix(of);
                rest.filter(|rest| rest.is_empty() || rest.starts_with('/'))
                    .map(str::to_owned)
            };
            for (pointer, value) in changes {
                set.retain(|place, _| inside(place, pointer).is_none());
                for (place, put) in set.iter_mut() {
                    if let Some(rest) = inside(pointer, place) {
                        pointer::put(put, &rest, value.clone())?;
                    }
                }
            }
        }
        script.retain(|entry| entry.get("set") != Some(&Json::Object(Map::new())));
    }
    changed(scenario, document)
}

pub(super) fn with_intervention(
    scenario: &Scenario,
    at: SimTime,
    intervention: Json,
) -> Read<Scenario> {
    let mut document = scenario.document.clone();
    let fields = document
        .as_object_mut()
        .expect("a scenario's document is an object");
    let script = fields
        .entry("script")
        .or_insert_with(|| Json::Array(Vec::new()));
    let script = script
        .as_array_mut()
        .expect("a scenario's script is a list");
    // The script that was read may be in another order than the document, so each entry's time is looked up.
    let time_of = |number: usize| {
        let entry = scenario
            .script
            .iter()
            .find(|entry| usize::from(entry.entry) == number);
        entry.map(|entry| entry.at)
    };
    let mut number = 0;
    script.retain(|entry| {
        let by_hand = entry.get("by_hand") == Some(&Json::Bool(true));
        let later = time_of(number) > Some(at);
        number += 1;
        !(by_hand && later)
    });
    let mut entry = match intervention {
        Json::Object(fields) => fields,
        other => {
            let pointer = format!("/script/{}", script.len());
            let message = format!("{} is not allowed: an object", reader::shortened(&other));
            return Err(ScenarioError::new(pointer, message));
        }
    };
    entry.insert("at_us".to_owned(), at.0.into());
    entry.insert("by_hand".to_owned(), true.into());
    script.push(Json::Object(entry));
    changed(scenario, document)
}

pub(super) fn in_force(scenario: &Scenario, entries: usize) -> Json {
    let mut parts = settings::extract(&scenario.document);
    let script = scenario.document.get("script").and_then(Json::as_array);
    for entry in scenario.script.iter().take(entries) {
        let written = script.and_then(|script| script.get(usize::from(entry.entry)));
        let set = written.and_then(|written| written.get("set")?.as_object());
        for (pointer, value) in set.into_iter().flatten() {
            // This can't fail, since it worked when the script was read.
            let _ = pointer::put(&mut parts, pointer, value.clone());
        }
    }
    parts
}

fn read(document: Json) -> Read<Scenario> {
    let root = At::root(&document).object(objects::ROOT)?;
    let version = root.at("version");
    let is_newer = version.json().and_then(Json::as_u64) > Some(limits::VERSION);
    let why = if is_newer {
        ". This file is for a newer version of Replicascope"
    } else {
        ""
    };
    version.whole_of(limits::VERSION..=limits::VERSION, why)?;
    let title = root.at("title").name(limits::TITLE_CHARS)?.to_owned();
    let story = root
        .or("story", "", |at| at.text(limits::STORY_CHARS))?
        .to_owned();
    let chapter = root
        .or("chapter", "", |at| at.name(limits::NAME_CHARS))?
        .to_owned();
    root.or("language", "", |at| at.name(limits::NAME_CHARS))?;
    let seed = root.or("seed", 1, |at| at.whole(0..=limits::INTEGER_MAX))?;
    let (mut structure, mut settings, regions) = settings::read(&document, &root)?;
    let mut mentioned = Mentioned::new(&structure, &settings.paths);
    let (clients, region_by_client) = clients::read(&root, &regions.names, &mut mentioned)?;
    structure.region_by_client = region_by_client;
    pins::mention(&document, &mut mentioned)?;
    settings::by_key(
        &document,
        &root,
        &mentioned.keys,
        &regions,
        &mut structure,
        &mut settings,
    )?;
    let mut names = Names {
        nodes: places::node_names(&document, &structure, &regions.names),
        clients: clients.iter().map(|client| client.name.clone()).collect(),
        regions: regions.names,
        ..Names::default()
    };
    places::check_names(&root, &structure, &names)?;
    let script = script::read(
        &root,
        &document,
        &structure,
        &settings,
        &clients,
        &mut mentioned,
        &names,
    )?;
    let deliveries = deliveries::read(&root, &names)?;
    let shown_as = shown_as::read(&root, &mentioned.keys)?;
    names.keys = mentioned.keys;
    names.texts = mentioned.texts.into_names();
    names.items = mentioned.items;
    names.idempotency_keys = mentioned.idempotency_keys.into_names();
    let limits = limits(&root, &structure)?;
    let knobs = knobs(&root)?;
    let narration = narration(&root)?;
    let expect = promises::expect(&root)?;
    let about = about(&narration, &expect);
    let goal = root.unless_null("goal").map(|at| goal(&at)).transpose()?;
    puzzle::read(&root)?;
    root.or("playground", None, |at| {
        at.one_of(&playground::PlaygroundScene::NAMED).map(Some)
    })?;
    let mut scenario = Scenario {
        title,
        story,
        chapter,
        seed,
        structure,
        settings,
        shown_as,
        clients,
        script,
        deliveries,
        limits,
        knobs,
        narration,
        about,
        expect,
        goal,
        names,
        document,
    };
    complete_options(&mut scenario);
    applications::finish(&mut scenario)?;
    pins::finish(&mut scenario)?;
    Ok(scenario)
}

/// Gives all options the keys' first values. Options change once at a moment, so each `set` has those of the moment's last one.
fn complete_options(scenario: &mut Scenario) {
    let first_values = pins::first_values::by_key(scenario);
    let mut later: Option<(SimTime, &Options)> = None;
    for entry in scenario.script.iter_mut().rev() {
        if let Intervention::Set(settings) = &mut entry.does {
            match later {
                Some((at, options)) if at == entry.at => settings.options.clone_from(options),
                _ => settings.options.first_values.clone_from(&first_values),
            }
            later = Some((entry.at, &settings.options));
        }
    }
    scenario.settings.options.first_values = first_values;
}

fn limits(root: &Object<'_>, structure: &Structure) -> Read<Limits> {
    let empty = Map::new();
    let object = match root.optional("limits") {
        Some(at) => at.object(objects::LIMITS)?,
        None => Object::empty("/limits", &empty),
    };
    let time_us = object.or("time_ms", 10_000_000, |at| at.ms_as_us(limits::RUN_MS))?;
    let counts_in_vectors =
        structure.kind == ProtocolKind::MultiLeader || structure.versions == Versions::Dotted;
    let (operations_max, why) = if counts_in_vectors {
        (limits::OPERATIONS_OF_VECTORS, " (version vectors)")
    } else {
        (*limits::OPERATIONS.end(), "")
    };
    Ok(Limits {
        time: SimTime(time_us),
        records: object.or("records", 500_000, |at| at.whole(limits::RECORDS))? as u32,
        operations: object.or("operations", operations_max, |at| {
            at.whole_of(*limits::OPERATIONS.start()..=operations_max, why)
        })? as u32,
        in_flight: object.or("in_flight", *limits::IN_FLIGHT.end(), |at| {
            at.whole(limits::IN_FLIGHT)
        })? as u32,
    })
}

fn knobs(root: &Object<'_>) -> Read<Vec<String>> {
    let Some(at) = root.optional("knobs") else {
        return Ok(Vec::new());
    };
    pointers(&at, limits::KNOBS)
}

fn pointers(at: &At<'_>, most: usize) -> Read<Vec<String>> {
    let pointer = |at: &At<'_>| match at.name(limits::POINTER_CHARS)? {
        pointer if pointer.starts_with('/') => Ok(pointer.to_owned()),
        _ => Err(at.refuse("a JSON pointer, as /reads/policy")),
    };
    at.list(0..=most, "JSON pointers")?
        .iter()
        .map(pointer)
        .collect()
}

fn narration(root: &Object<'_>) -> Read<Vec<Narration>> {
    let Some(at) = root.optional("narration") else {
        return Ok(Vec::new());
    };
    let line = |at: &At<'_>| {
        let line = at.object(objects::NARRATION)?;
        Ok(Narration {
            on: narration_event(&line.at("on"))?,
            say: line.at("say").name(limits::SAY_CHARS)?.to_owned(),
        })
    };
    at.list(0..=limits::NARRATION, "lines")?
        .iter()
        .map(line)
        .collect()
}

/// The standard promises that a story expects a verdict on or mentions.
fn about(narration: &[Narration], expect: &Expect) -> Vec<Promise> {
    let mut about = expect.standard_promises();
    if narration.is_empty() || about.is_empty() {
        return Vec::new();
    }
    about.extend(narration.iter().filter_map(|line| match line.on {
        NarrationEvent::Broken(promise) => Some(promise),
        _ => None,
    }));
    about
}

const PLAIN_EVENTS: [(&str, NarrationEvent); 24] = [
    ("start", NarrationEvent::Start),
    ("acknowledged", NarrationEvent::Acknowledged),
    ("crashed", NarrationEvent::Crashed),
    ("restarted", NarrationEvent::Restarted),
    ("promoted", NarrationEvent::Promoted),
    ("fell_back", NarrationEvent::FellBack),
    ("discarded", NarrationEvent::Discarded),
    ("conflict", NarrationEvent::Conflict),
    ("hinted", NarrationEvent::Hinted),
    ("handed_off", NarrationEvent::HandedOff),
    ("lease_lost", NarrationEvent::LeaseLost),
    ("restored", NarrationEvent::Restored),
    ("paused", NarrationEvent::Paused),
    ("resumed", NarrationEvent::Resumed),
    ("cut", NarrationEvent::Cut),
    ("healed", NarrationEvent::Healed),
    ("dropped", NarrationEvent::Dropped),
    ("delayed", NarrationEvent::Delayed),
    ("evicted", NarrationEvent::Evicted),
    ("let_back", NarrationEvent::LetBack),
    ("snapshot", NarrationEvent::Snapshot),
    ("stopped", NarrationEvent::Stopped),
    ("position_lost", NarrationEvent::PositionLost),
    ("end", NarrationEvent::End),
];

/// The names of all events that a line of narration can wait for.
pub(super) fn narration_events() -> Vec<String> {
    let plain = PLAIN_EVENTS.iter().map(|(name, _)| (*name).to_owned());
    let broken = Promise::STANDARD.iter();
    let broken = broken.map(|promise| format!("broken:{}", promise.name()));
    plain.chain(broken).collect()
}

fn narration_event(at: &At<'_>) -> Read<NarrationEvent> {
    let broken = at.as_str().and_then(|text| text.strip_prefix("broken:"));
    if let Some(promise) = broken.and_then(Promise::named)
        && promise.is_standard()
    {
        return Ok(NarrationEvent::Broken(promise));
    }
    let event = PLAIN_EVENTS
        .iter()
        .find(|(name, _)| at.as_str() == Some(name));
    event
        .map(|(_, event)| *event)
        .ok_or_else(|| at.refuse(narration_events().join(", ")))
}

fn goal(at: &At<'_>) -> Read<Goal> {
    let object = at.object(objects::GOAL)?;
    let keep = promises::list(&object, "keep", &[], &mut Vec::new())?;
    let stale_reads = object.unless_null("stale_reads");
    let stale_reads = stale_reads
        .map(|at| at.whole(0..=u32::MAX.into()))
        .transpose()?;
    if keep.is_empty() && stale_reads.is_none() {
        return Err(at.refuse("a goal with keep or stale_reads"));
    }
    let locked = object.at("locked");
    if !matches!(locked.json(), None | Some(Json::Bool(_))) {
        pointers(&locked, limits::KNOBS).map_err(|refused| refused.or("true"))?;
    }
    let mut answer = Vec::new();
    if let Some(at) = object.optional("answer") {
        let changes = at.json().and_then(Json::as_object);
        let is_pointer = |name: &String| name.starts_with('/');
        let Some(changes) = changes.filter(|changes| changes.keys().all(is_pointer)) else {
            return Err(at.refuse("an object, as {\"/reads/policy\": \"leader\"}"));
        };
        answer.extend(changes.clone());
    }
    Ok(Goal {
        keep,
        stale_reads: stale_reads.map(|most| most as u32),
        seeds: object.or("seeds", 50, |at| at.whole(limits::GOAL_SEEDS))? as u32,
        least: object.or("least", Vec::new(), |at| pointers(&at, limits::LEAST))?,
        answer,
    })
}
