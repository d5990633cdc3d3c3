//! The playground's value in an address, as `playground?v=4&mode=sync&n=5&whatif=leader-crashes`.

use playground::live::ROUND_MS_MAX;
use playground::{
    ACTIONS_MAX, Action, Activity, Extra, ExtraSource, ExtraStatus, INJECTIONS_MAX, Injection,
    Mode, Parameter, Playground, PlaygroundScene, Setup, Situation, TimedAction,
};
use replication::fixes::{Fix, differs};
use replication::primitives::ids::{ClientId, OpId};
use replication::scenario::fields::{self, Field, FieldForm, SCRIPT_ENTRY_FIELDS};
use replication::scenario::presets::{Preset, named_quorum};
use replication::scenario::{Trigger, limits};
use serde_json::{Map, Value as Json, json};
use text::address::{PLAYGROUND, refusal};

use super::migration::migrated;
use super::run::with_valid;
use super::{Address, CHANGES_MAX, Patch, StorySource, name_of, notation, one_of};
use crate::scenario_changes::reshape::REGIONS;

/// The parameter `v` of new links. All formats open the same simulation.
pub(super) const FORMAT: u32 = 4;
/// The parameters, in the order in which they are read.
pub(super) const PARTS: [&str; 13] = [
    "v", "whatif", "fault", "arranged", "preset", "n", "mode", "w", "r", "lag", "fix", "with", "do",
];
pub(super) const MODES: [(&str, Mode); 6] = [
    ("async", Mode::Async),
    ("semi-sync", Mode::SemiSync),
    ("sync", Mode::Sync),
    ("majority", Mode::Majority),
    ("leaderless", Mode::Leaderless),
    ("multi-leader", Mode::MultiLeader),
];
const PEOPLE: [(&str, u8); 3] = [("Alice", 0), ("Bob", 1), ("Carol", 2)];
/// The fields of an action that name its operation, and whether each counts from that one's start.
const MOMENTS: [(&str, bool); 2] = [("during", true), ("after", false)];

/// The fields of a script entry that [`MOMENTS`] replace.
const TIME_FIELDS: [&str; 3] = ["at_ms", "at_us", "once"];

/// The address of a value. It leaves out what is as usual.
pub(super) fn write(value: &Playground) -> Address {
    let (setup, usual) = (value.setup, Playground::default());
    let extras = Vec::from_iter(value.extras.iter().map(write_extra));
    let extras_in = |part: &str| {
        let own = extras.iter().filter(|(name, _)| *name == part);
        Vec::from_iter(own.map(|(_, item)| item.clone()))
    };
    let preset = extras_in("preset").pop();
    let implied = usual
        .setup
        .with_slider(Parameter::Copies, setup.n)
        .in_mode(setup.mode);
    // A preset moves the sliders, so beside one they are all written.
    let number = |own: u32, implied: u32| (own != implied || preset.is_some()).then(|| json!(own));
    let list = |mut items: Vec<Json>| {
        if items.len() > 1 {
            Some(items.into())
        } else {
            items.pop()
        }
    };
    let parts = [
        ("v", Some(json!(FORMAT))),
        ("mode", Some(json!(name_of(&setup.mode, &MODES)))),
        ("n", number(setup.n, usual.setup.n)),
        ("w", number(setup.w, implied.w)),
        ("r", number(setup.r, implied.r)),
        ("lag", number(setup.lag_ms, implied.lag_ms)),
        (
            "whatif",
            (value.scene() != usual.scene()).then(|| json!(value.scene().id())),
        ),
        (
            "fault",
            list(value.injections.iter().map(write_injection).collect()),
        ),
        ("arranged", value.is_arranged.then(|| json!(1))),
        ("preset", preset.clone()),
        ("fix", list(extras_in("fix"))),
        ("with", list(extras_in("with"))),
        (
            "do",
            list(
                value
                    .actions
                    .iter()
                    .map(|action| write_action(value, action))
                    .collect(),
            ),
        ),
    ];
    Address {
        story: StorySource::Named(PLAYGROUND.to_owned()),
        playground: parts
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect(),
        seed: (value.seed != usual.seed).then_some(value.seed),
        ..Address::default()
    }
}

/// The parameter that holds an extra, and its item there.
pub(super) fn write_extra(extra: &Extra) -> (&'static str, Json) {
    let changes = Map::from_iter(extra.changes.iter().cloned());
    match &extra.source {
        ExtraSource::Preset(id) => ("preset", json!(id)),
        ExtraSource::Fix(id) if Fix::named(id).is_some_and(|fix| fix.changes == extra.changes) => {
            ("fix", json!(id))
        }
        ExtraSource::Fix(id) => (
            "fix",
            json!({ "id": id, "name": extra.name, "set": changes }),
        ),
        ExtraSource::Settings => ("with", changes.into()),
    }
}

/// The items of a parameter, which may be a list or be repeated.
pub(super) fn items<'a>(address: &'a Address, part: &'a str) -> impl Iterator<Item = &'a Json> {
    let given = address
        .playground
        .iter()
        .filter(move |(name, _)| *name == part);
    given.flat_map(|(_, given)| {
        given
            .as_array()
            .map_or(std::slice::from_ref(given), Vec::as_slice)
    })
}

/// The value of an address. Its `set=` applies last, as a change in the panel would.
/// A bad parameter is skipped, and its error is added to `problems`.
pub(super) fn read(address: &Address, problems: &mut Vec<String>) -> Playground {
    let mut value = Playground::default();
    value.seed = address.seed.unwrap_or(value.seed);
    let has = |part: &str| address.playground.iter().any(|(name, _)| *name == part);
    if (has("fault") || address.lanes.is_some() || address.promise.is_some()) && !has("whatif") {
        value = value.in_scene(PlaygroundScene::Live);
    }
    let names_mode = address
        .playground
        .iter()
        .any(|(name, given)| *name == "mode" && MODES.iter().any(|(mode, _)| given == mode));
    for name in PARTS {
        for item in items(address, name) {
            let mut next = value.clone();
            match take(&mut next, name, item, names_mode) {
                Ok(()) => value = next,
                Err(why) => problems.push(refusal(name, &notation::write(item), &why)),
            }
            if problems.len() > CHANGES_MAX {
                return value;
            }
        }
    }
    let value = migrated(address, value);
    if address.changes.is_empty() {
        return value;
    }
    let apply = |changes: &[Patch]| {
        let changes = || {
            changes
                .iter()
                .map(|(pointer, value)| (pointer.as_str(), value.clone()))
        };
        value
            .changed(&|fault_free| fault_free.with_all(changes()))
            .map_err(|why| why.to_string())
    };
    with_valid("set", &address.changes, problems, &apply).unwrap_or(value)
}

fn take(value: &mut Playground, name: &str, item: &Json, names_mode: bool) -> Result<(), String> {
    let (text, setup) = (item.as_str().unwrap_or_default(), value.setup);
    let quorum = named_quorum(item, setup.n.into()).filter(|_| matches!(name, "w" | "r"));
    let whole = |least: u32, most: u32| {
        let number = quorum
            .or(item.as_u64())
            .filter(|number| (least.into()..=most.into()).contains(number));
        number.map(|number| number as u32).ok_or_else(|| {
            let why = reason_for_range(name, setup, names_mode);
            if least == most {
                format!("only {least} is allowed{why}")
            } else {
                format!("a whole number from {least} to {most} is allowed{why}")
            }
        })
    };
    if value.extras.len() >= CHANGES_MAX {
        return Err(format!("at most {CHANGES_MAX} changes are allowed"));
    }
    match (name, setup.mode) {
        ("v", _) => _ = whole(1, FORMAT)?,
        ("whatif", _) => *value = value.in_scene(one_of(text, &PlaygroundScene::NAMED)?),
        ("fault", _) => value.injections.push(read_injection(value, text)?),
        ("arranged", _) => {
            if value.activity() == Activity::Live || value.situation() != Situation::NothingFails {
                return Err(
                    "only whatif=nothing-fails, two-reads and chat can be arranged".to_owned(),
                );
            }
            value.is_arranged = whole(0, 1)? == 1;
        }
        ("preset", _) => {
            *value = Preset::named(text)
                .and_then(|preset| value.with_preset(&preset))
                .map_err(|why| why.message)?
        }
        ("n", _) => {
            let [least, _, most] = setup.slider_range(Parameter::Copies);
            *value = value.with_slider(Parameter::Copies, whole(least, most)?);
        }
        ("mode", _) => value.setup = setup.in_mode(one_of(text, &MODES)?),
        ("w", Mode::SemiSync) if names_mode => value.setup.w = whole(2, setup.n)?,
        ("w", mode) if names_mode && mode != Mode::Leaderless => _ = whole(setup.w, setup.w)?,
        ("r", mode) if names_mode && mode != Mode::Leaderless => _ = whole(1, 1)?,
        ("w", _) => *value = value.with_slider(Parameter::Write, whole(1, setup.n)?),
        ("r", _) => value.setup = setup.with_slider(Parameter::Read, whole(1, setup.n)?),
        ("lag", _) => value.setup.lag_ms = whole(0, *limits::LAG_MS.end() as u32)?,
        ("fix", _) => {
            let fix = read_fix(item).ok_or_else(|| fixes_that_fit(value))?;
            if names_mode {
                value.extras.push(Extra::of_fix(&fix));
            } else {
                *value = value.with_fix(&fix).map_err(|why| why.to_string())?;
            }
        }
        ("with", _) => {
            let changes = patches(item).ok_or("settings are allowed, as (/network/jitter:5)")?;
            let is_plausible = changes.iter().all(|(pointer, to)| is_declared(pointer, to));
            value.extras.push(Extra::of_settings(changes));
            if !is_plausible {
                in_some_mode(value, &|other| match other.round().extra_statuses.pop() {
                    Some(ExtraStatus::Rejected(why)) => Some(why.to_string()),
                    _ => None,
                })?;
            }
        }
        _ if value.actions.len() == ACTIONS_MAX => {
            return Err(format!("at most {ACTIONS_MAX} actions are allowed"));
        }
        _ => {
            let action = read_action(value, item)?;
            let mut alone = value.clone();
            alone.actions = vec![action.clone()];
            if !names_optional_place(item) {
                in_some_mode(&alone, &|other| {
                    other.round().left_out.pop().map(|why| why.message)
                })?;
            }
            value.actions.push(action);
        }
    }
    Ok(())
}

/// The end of an error about a number: its unit, or why it has this range.
fn reason_for_range(name: &str, setup: Setup, names_mode: bool) -> String {
    let n = setup.n;
    let mode = if names_mode {
        setup.mode
    } else {
        Mode::Leaderless
    };
    let why = match (name, mode) {
        ("lag", _) => return ", in milliseconds, or a time such as 1.5s".to_owned(),
        ("w" | "r", Mode::Leaderless) => return format!(", because n is {n}"),
        ("w", Mode::SemiSync) => {
            return format!(
                ", because semi-sync waits for the leader and a follower, and n is {n}"
            );
        }
        ("w", Mode::Sync) => format!("sync waits for all {n} copies"),
        ("w", Mode::Majority) => format!("that is the majority of {n} copies"),
        ("w", _) => "this mode waits only for a leader".to_owned(),
        ("r", _) => "a read asks one copy if there is a leader".to_owned(),
        _ => return String::new(),
    };
    format!(", because {why}. For another {name}, leave out mode, or use mode=leaderless")
}

/// A value keeps what only another mode or more copies can use. What none can use is a mistake.
fn in_some_mode(
    value: &Playground,
    objection: &dyn Fn(&Playground) -> Option<String>,
) -> Result<(), String> {
    let Some(why) = objection(value) else {
        return Ok(());
    };
    let largest: Setup = value.setup.with_slider(Parameter::Copies, u32::MAX);
    let fits = |mode| objection(&value.with_setup(largest.in_mode(mode))).is_none();
    if Mode::ALL.into_iter().any(fits) {
        Ok(())
    } else {
        Err(why)
    }
}

/// Whether an action names a node or a region that only some settings have. A link keeps it after these have changed.
fn names_optional_place(entry: &Json) -> bool {
    names_any(entry, &["proxy", "manager", "manager 2", "manager 3"]) || names_any(entry, &REGIONS)
}

/// Whether one of these names stands anywhere in an action.
pub(super) fn names_any(entry: &Json, names: &[&str]) -> bool {
    match entry {
        Json::Object(fields) => fields.values().any(|field| names_any(field, names)),
        Json::Array(items) => items.iter().any(|item| names_any(item, names)),
        text => names.iter().any(|name| text == name),
    }
}

/// Whether a setting can have this value in some scenario. A link keeps it even if no mode can use it now, because the
/// preset, the regions or the scene that it needs are gone.
fn is_declared(pointer: &str, value: &Json) -> bool {
    let has_settings = |object: &str| fields::settings().any(|field| field.object() == object);
    if let Some(inner) = value.as_object().filter(|_| has_settings(pointer)) {
        let mut inner = inner.iter();
        return inner.all(|(name, value)| is_declared(&format!("{pointer}/{name}"), value));
    }
    let declares = |field: &Field| match pointer.strip_prefix(field.pointer) {
        Some("") => has_form(value, &field.form) || field.is_nullable && value.is_null(),
        Some(inner) if inner.starts_with('/') && !has_settings(field.pointer) => {
            has_form(&json!({}), &field.form) || has_form(&json!([]), &field.form)
        }
        _ => false,
    };
    match Vec::from_iter(pointer.split('/'))[..] {
        ["", "regions"] => value.is_array(),
        ["", "regions", _, "name" | "nodes"] | ["", "clients", _, "region"] => true,
        _ => fields::settings().any(declares),
    }
}

/// The contents of lists and objects are not checked.
fn has_form(value: &Json, form: &FieldForm) -> bool {
    match *form {
        FieldForm::Flag => value.is_boolean(),
        FieldForm::Whole(least, most) => {
            (value.as_u64()).is_some_and(|number| (least..=most).contains(&(number as f64)))
        }
        FieldForm::Number(least, most) => {
            (value.as_f64()).is_some_and(|number| (least..=most).contains(&number))
        }
        FieldForm::Choice(names) => names.iter().any(|name| value == name),
        FieldForm::Text(..) => value.is_string(),
        FieldForm::List(..) => value.is_array(),
        FieldForm::Object | FieldForm::Map(_) => value.is_object(),
        FieldForm::Either(forms) => forms.iter().any(|form| has_form(value, form)),
        FieldForm::Null => value.is_null(),
        _ => false,
    }
}

pub(super) fn patches(object: &Json) -> Option<Vec<Patch>> {
    Some(object.as_object()?.clone().into_iter().collect())
}

pub(super) fn read_fix(item: &Json) -> Option<Fix> {
    let spelled_out = || {
        Some(Fix {
            id: item["id"].as_str()?.to_owned(),
            name: item["name"].as_str()?.to_owned(),
            why: String::new(),
            changes: patches(&item["set"])?,
        })
    };
    item.as_str().and_then(Fix::named).or_else(spelled_out)
}

/// The end of an error about `fix`: the IDs of the fixes that change something in this playground.
pub(super) fn fixes_that_fit(value: &Playground) -> String {
    let (round, mode) = (value.round_without_faults().scenario, value.setup.mode);
    let fits = |fix: &Fix| {
        let mut fixed = value.clone();
        fixed.extras.push(Extra::of_fix(fix));
        let mut fixed = fixed.round_without_faults();
        fixed.extra_statuses.pop() == Some(ExtraStatus::Whole) && differs(&fixed.scenario, &round)
    };
    let ids = Vec::from_iter(Fix::all_named().into_iter().filter(fits).map(|fix| fix.id));
    format!(
        "with mode={}, these fixes are allowed: {}",
        name_of(&mode, &MODES),
        ids.join(", ")
    )
}

/// As `leader-crashes@12345`, with the time in milliseconds unless it is the usual one.
fn write_injection(Injection { situation, from_ms }: &Injection) -> Json {
    let name = situation.scene().id();
    json!(match *from_ms {
        Injection::USUAL_MS => name.to_owned(),
        _ => format!("{name}@{from_ms}"),
    })
}

fn read_injection(value: &Playground, text: &str) -> Result<Injection, String> {
    if value.activity() != Activity::Live {
        return Err(
            "only whatif=live takes a fault. For one payment, name it in whatif".to_owned(),
        );
    }
    if value.injections.len() == INJECTIONS_MAX {
        return Err(format!("at most {INJECTIONS_MAX} faults are allowed"));
    }
    let (name, time) = text
        .split_once('@')
        .map_or((text, None), |(name, time)| (name, Some(time)));
    let situations = Activity::Live.situations().iter();
    let named = Vec::from_iter(situations.map(|situation| (situation.scene().id(), *situation)));
    let situation = one_of(name, &named)?;
    let earliest_ms = value.injections.last().map_or(0, |last| last.from_ms + 1);
    let from_ms = time
        .map_or(Some(Injection::USUAL_MS), |time| time.parse().ok())
        .filter(|ms| (earliest_ms..=ROUND_MS_MAX).contains(ms))
        .ok_or_else(|| {
            format!(
                "a time from {earliest_ms} to {ROUND_MS_MAX} is allowed, in milliseconds after an @"
            )
        })?;
    Ok(Injection { situation, from_ms })
}

pub(super) fn write_action(value: &Playground, timed: &TimedAction) -> Json {
    let mut item = timed.action.url_entry();
    if let Some(Trigger { op, begun, wait_us }) = timed.when {
        item[name_of(&begun, &MOMENTS)] = match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => json!(format!("{}-{}", name_of(&op.client.0, &PEOPLE), number + 1)),
            None if op == value.main_write() => json!("write"),
            None => json!("read"),
        };
        if wait_us != 1 {
            item["wait_us"] = json!(wait_us);
        }
    }
    item
}

fn read_action(value: &Playground, item: &Json) -> Result<TimedAction, String> {
    let mut fields = item
        .as_object()
        .ok_or("a script entry without its time is allowed, as (crash:F1,after:write)")?
        .clone();
    let operation = |name: &str| match name {
        "write" => Some(value.main_write()),
        "read" => Some(value.last_operation()),
        _ => {
            let (who, number) = name.split_once('-')?;
            Some(OpId {
                client: ClientId(one_of(who, &PEOPLE).ok()?),
                number: OpId::SCRIPTED + u32::from(number.parse::<u8>().ok()?.checked_sub(1)?),
            })
        }
    };
    let has = |field: &str| fields.contains_key(field);
    let moments = MOMENTS.iter().filter(|(field, _)| has(field)).count();
    if TIME_FIELDS.into_iter().any(has) || moments > 1 || moments == 0 && has("wait_us") {
        return Err("the time of an action is either during or after an operation, plus any wait_us. For 15 s into live traffic, write (crash:F1,during:write,wait_us:15000000)".to_owned());
    }
    let of_script = SCRIPT_ENTRY_FIELDS
        .iter()
        .filter(|field| !TIME_FIELDS.contains(field));
    let allowed = Vec::from_iter(
        ["during", "after", "wait_us"]
            .iter()
            .chain(of_script)
            .copied(),
    );
    if let Some(unknown) = fields
        .keys()
        .find(|field| !allowed.contains(&field.as_str()))
    {
        return Err(format!(
            "an action has no field {}; allowed are {}",
            text::escape::quoted(unknown),
            allowed.join(", ")
        ));
    }
    let mut when = None;
    if let Some((name, begun)) = MOMENTS
        .iter()
        .find_map(|(field, begun)| Some((fields.shift_remove(*field)?, *begun)))
    {
        let op = name
            .as_str()
            .and_then(operation)
            .ok_or("the operation is write, read, or an added one such as Bob-1")?;
        let wait_us = fields
            .shift_remove("wait_us")
            .map_or(Some(1), |us| us.as_u64())
            .ok_or("wait_us is a whole number")?;
        when = Some(Trigger { op, begun, wait_us });
    }
    Ok(TimedAction {
        when,
        action: Action::of_url_entry(fields),
    })
}
