//! Reads a JSON document into a [`Scenario`], and applies changes to one. All input is validated here.
//!
//! Fields are read in a fixed order, and the error is about the first wrong one. Keys and texts are numbered in the
//! order of their first mention: the clients come first, then the script. So a new entry of the script changes no
//! numbers.

pub(crate) mod applications;
pub(crate) mod clients;
pub(crate) mod declared;
pub(crate) mod delays;
pub(crate) mod deliveries;
pub(crate) mod interner;
pub(crate) mod lenient_json;
pub(crate) mod network;
pub(crate) mod pins;
pub(crate) mod places;
pub(crate) mod playground;
mod promises;
pub(crate) mod protocol;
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

use super::error::{ReadResult, ScenarioError};
use super::fields::objects;
use super::{
    Expect, Goal, Intervention, Limits, Names, Narration, NarrationEvent, Options, ProtocolKind,
    Scenario, Structure, Versions,
};
use super::{limits, pointer};
use crate::primitives::promise::Promise;
use crate::primitives::time::SimTime;
use clients::SymbolTable;
use reader::{Input, Object};

pub(super) fn from_bytes(bytes: &[u8]) -> ReadResult<Scenario> {
    expand_and_read(reader::parse(bytes)?)
}

/// Reads hand-written JSON, which may have comments, trailing commas and the like.
pub(super) fn from_lenient(bytes: &[u8]) -> ReadResult<Scenario> {
    // Large files come from programs. They are plain JSON, and need not be rewritten first.
    if let Ok(document @ Json::Object(_)) = reader::parse(bytes) {
        return expand_and_read(document);
    }
    // The strict reader has the errors for a file that is too long, and for an empty one.
    if bytes.len() > limits::FILE_BYTES {
        return from_bytes(bytes);
    }
    let text = text::file::decode(bytes);
    let text =
        text.map_err(|why| ScenarioError::new("", why.message("a scenario is a JSON object")))?;
    if text.trim().is_empty() {
        return from_bytes(text.as_bytes());
    }
    from_bytes(lenient_json::as_json(&text)?.as_bytes())
}

pub(super) fn from_document(document: Json) -> ReadResult<Scenario> {
    expand_and_read(reader::within_depth(document)?)
}

/// Expands `/protocol/names` and `preset` into the fields that they stand for, and reads the result.
///
/// This runs in English whatever the UI's language, so that documents and errors are English and names stay untranslated.
fn expand_and_read(mut document: Json) -> ReadResult<Scenario> {
    in_english(|| {
        pins::expand_names(&mut document)?;
        read(systems::expand_preset(document)?)
    })
}

/// Reads an edited copy of the document of `before`. [`Scenario::about`] (the promises that it demonstrates) is empty without
/// captions, so it is carried over if the edit has removed them.
fn read_changed(before: &Scenario, document: Json) -> ReadResult<Scenario> {
    let mut scenario = from_document(document)?;
    if scenario.about.is_empty() {
        scenario.about.clone_from(&before.about);
    }
    Ok(scenario)
}

/// Applies changes, given as JSON pointers and values. A change at `/preset` expands to all of the preset's settings.
pub(super) fn with_all<'a>(
    scenario: &Scenario,
    changes: impl IntoIterator<Item = (&'a str, Json)>,
) -> ReadResult<Scenario> {
    let mut document = scenario.document.clone();
    for (pointer, value) in changes {
        systems::put(&mut document, pointer, value)?;
    }
    read_changed(scenario, document)
}

/// Like `with_all`, and makes sure that no `set` entry of the script overrides the changes during the run.
pub(super) fn with_throughout(
    scenario: &Scenario,
    changes: &[(String, Json)],
) -> ReadResult<Scenario> {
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
            for (changed, value) in changes {
                // `set` maps pointers to values. Drops those at or inside `changed`, and patches the objects that contain it.
                set.retain(|scripted, _| pointer::relative_to(scripted, changed).is_none());
                for (scripted, scripted_value) in set.iter_mut() {
                    if let Some(relative) = pointer::relative_to(changed, scripted) {
                        pointer::put(scripted_value, relative, value.clone())?;
                    }
                }
            }
        }
        script.retain(|entry| entry.get("set") != Some(&Json::Object(Map::new())));
    }
    read_changed(scenario, document)
}

/// Adds a script entry at `time`, and drops the later entries that a user has added (`by_hand`).
pub(super) fn with_intervention(
    scenario: &Scenario,
    time: SimTime,
    intervention: Json,
) -> ReadResult<Scenario> {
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
    let time_of = |index: usize| {
        let entry = scenario
            .script
            .iter()
            .find(|entry| usize::from(entry.entry) == index);
        entry.map(|entry| entry.at)
    };
    let mut index = 0;
    script.retain(|entry| {
        let by_hand = entry.get("by_hand") == Some(&Json::Bool(true));
        let is_later = time_of(index) > Some(time);
        index += 1;
        !(by_hand && is_later)
    });
    let mut entry = match intervention {
        Json::Object(fields) => fields,
        other => {
            let pointer = format!("/script/{}", script.len());
            let message = format!("{} is not allowed: an object", reader::shortened(&other));
            return Err(ScenarioError::new(pointer, message));
        }
    };
    entry.insert("at_us".to_owned(), time.0.into());
    entry.insert("by_hand".to_owned(), true.into());
    script.push(Json::Object(entry));
    read_changed(scenario, document)
}

pub(super) fn in_force(scenario: &Scenario, entries: usize) -> Json {
    let mut settings_document = settings::extract_document(&scenario.document);
    let script = scenario.document.get("script").and_then(Json::as_array);
    for entry in scenario.script.iter().take(entries) {
        let entry_json = script.and_then(|script| script.get(usize::from(entry.entry)));
        let set = entry_json.and_then(|entry_json| entry_json.get("set")?.as_object());
        for (pointer, value) in set.into_iter().flatten() {
            // This can't fail, since it worked when the script was read.
            let _ = pointer::put(&mut settings_document, pointer, value.clone());
        }
    }
    settings_document
}

fn read(document: Json) -> ReadResult<Scenario> {
    let root = Input::root(&document).object(objects::ROOT)?;
    let version = root.field("version");
    let is_newer = version.json().and_then(Json::as_u64) > Some(limits::VERSION);
    let hint = if is_newer {
        ". This file is for a newer version of Replicascope"
    } else {
        ""
    };
    version.uint_with_hint(limits::VERSION..=limits::VERSION, hint)?;
    let title = root
        .field("title")
        .nonempty_text(limits::TITLE_CHARS)?
        .to_owned();
    let story = root
        .read_or("story", "", |input| input.text(limits::STORY_CHARS))?
        .to_owned();
    let chapter = root
        .read_or("chapter", "", |input| input.name())?
        .to_owned();
    root.read_or("language", "", |input| input.name())?;
    let seed = root.uint_or("seed", 1, 0..=limits::INTEGER_MAX)?;
    let (mut structure, mut settings, regions) = settings::read(&document, &root)?;
    let mut symbols = SymbolTable::new(&structure, &settings.paths);
    let (clients, region_by_client) = clients::read(&root, &regions.names, &mut symbols)?;
    structure.region_by_client = region_by_client;
    pins::declare_first_values(&document, &mut symbols)?;
    settings::read_per_key(
        &document,
        &root,
        &symbols.keys,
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
        &mut symbols,
        &names,
    )?;
    let deliveries = deliveries::read(&root, &names)?;
    let shown_as = shown_as::read(&root, &symbols.keys)?;
    names.keys = symbols.keys;
    names.texts = symbols.texts.into_names();
    names.items = symbols.items;
    names.idempotency_keys = symbols.idempotency_keys.into_names();
    let limits = limits(&root, &structure)?;
    let knobs = knobs(&root)?;
    let narration = narration(&root)?;
    let expect = promises::expect(&root)?;
    let about = about(&narration, &expect);
    let goal = root.unless_null("goal").as_ref().map(goal).transpose()?;
    puzzle::read(&root)?;
    root.read_or("playground", None, |input| {
        input.one_of(&playground::PlaygroundScene::NAMED).map(Some)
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
    variants::check(&scenario)?;
    applications::finish(&mut scenario)?;
    pins::finish(&mut scenario)?;
    Ok(scenario)
}

/// Copies the keys' initial values into all options. Options change only once at a given time, so all `set` entries of the same
/// time get the options of the last one.
fn complete_options(scenario: &mut Scenario) {
    let first_values = pins::first_values::by_key(scenario);
    let mut later: Option<(SimTime, &Options)> = None;
    for entry in scenario.script.iter_mut().rev() {
        if let Intervention::Set(settings) = &mut entry.intervention {
            match later {
                Some((time, options)) if time == entry.at => settings.options.clone_from(options),
                _ => settings.options.first_values.clone_from(&first_values),
            }
            later = Some((entry.at, &settings.options));
        }
    }
    scenario.settings.options.first_values = first_values;
}

fn limits(root: &Object<'_>, structure: &Structure) -> ReadResult<Limits> {
    let empty = Map::new();
    let object = match root.optional("limits") {
        Some(input) => input.object(objects::LIMITS)?,
        None => Object::empty("/limits", &empty),
    };
    let time_us = object.read_or("time_ms", 10_000_000, |input| {
        input.ms_as_us(limits::RUN_MS)
    })?;
    let uses_version_vectors =
        structure.kind == ProtocolKind::MultiLeader || structure.versions == Versions::Dotted;
    let (operations_max, hint) = if uses_version_vectors {
        (limits::OPERATIONS_OF_VECTORS, " (version vectors)")
    } else {
        (*limits::OPERATIONS.end(), "")
    };
    Ok(Limits {
        time: SimTime(time_us),
        records: object.uint_or("records", 500_000, limits::RECORDS)? as u32,
        operations: object.read_or("operations", operations_max, |input| {
            input.uint_with_hint(*limits::OPERATIONS.start()..=operations_max, hint)
        })? as u32,
        in_flight: object.uint_or("in_flight", *limits::IN_FLIGHT.end(), limits::IN_FLIGHT)? as u32,
    })
}

fn knobs(root: &Object<'_>) -> ReadResult<Vec<String>> {
    let Some(input) = root.optional("knobs") else {
        return Ok(Vec::new());
    };
    pointers(&input, limits::KNOBS)
}

fn pointers(input: &Input<'_>, max_count: usize) -> ReadResult<Vec<String>> {
    let pointer = |input: &Input<'_>| match input.nonempty_text(limits::POINTER_CHARS)? {
        pointer if pointer.starts_with('/') => Ok(pointer.to_owned()),
        _ => Err(input.refuse("a JSON pointer, as /reads/policy")),
    };
    input
        .list(0..=max_count, "JSON pointers")?
        .iter()
        .map(pointer)
        .collect()
}

fn narration(root: &Object<'_>) -> ReadResult<Vec<Narration>> {
    let Some(input) = root.optional("narration") else {
        return Ok(Vec::new());
    };
    let line = |input: &Input<'_>| {
        let line = input.object(objects::NARRATION)?;
        Ok(Narration {
            on: narration_event(&line.field("on"))?,
            say: line
                .field("say")
                .nonempty_text(limits::SAY_CHARS)?
                .to_owned(),
        })
    };
    input
        .list(0..=limits::NARRATION, "lines")?
        .iter()
        .map(line)
        .collect()
}

/// Returns the standard promises that a story expects a verdict on, or has a caption for.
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

fn narration_event(input: &Input<'_>) -> ReadResult<NarrationEvent> {
    let broken = input.as_str().and_then(|text| text.strip_prefix("broken:"));
    if let Some(promise) = broken.and_then(Promise::named)
        && promise.is_standard()
    {
        return Ok(NarrationEvent::Broken(promise));
    }
    let event = PLAIN_EVENTS
        .iter()
        .find(|(name, _)| input.as_str() == Some(name));
    event
        .map(|(_, event)| *event)
        .ok_or_else(|| input.refuse(narration_events().join(", ")))
}

fn goal(input: &Input<'_>) -> ReadResult<Goal> {
    let object = input.object(objects::GOAL)?;
    let keep = promises::list(&object, "keep", &[], &mut Vec::new())?;
    let stale_reads = object.unless_null("stale_reads");
    let stale_reads = stale_reads
        .map(|input| input.uint(0..=u32::MAX.into()))
        .transpose()?;
    if keep.is_empty() && stale_reads.is_none() {
        return Err(input.refuse("a goal with keep or stale_reads"));
    }
    let locked = object.field("locked");
    if !matches!(locked.json(), None | Some(Json::Bool(_))) {
        pointers(&locked, limits::KNOBS).map_err(|refused| refused.also_allowing("true"))?;
    }
    let mut answer = Vec::new();
    if let Some(input) = object.optional("answer") {
        let changes = input.json().and_then(Json::as_object);
        let is_pointer = |name: &String| name.starts_with('/');
        let Some(changes) = changes.filter(|changes| changes.keys().all(is_pointer)) else {
            return Err(input.refuse("an object, as {\"/reads/policy\": \"leader\"}"));
        };
        answer.extend(changes.clone());
    }
    Ok(Goal {
        keep,
        stale_reads: stale_reads.map(|max| max as u32),
        seeds: object.uint_or("seeds", 50, limits::GOAL_SEEDS)? as u32,
        least: object.read_or("least", Vec::new(), |input| pointers(&input, limits::LEAST))?,
        answer,
    })
}
