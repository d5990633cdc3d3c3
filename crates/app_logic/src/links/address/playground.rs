//! Writes and reads a [`Playground`] as URL parameters, such as `playground?v=4&mode=sync&n=5&whatif=leader-crashes`.
//!
//! Besides its mode and sliders, a playground has *extras* (a preset, fixes and single settings: `preset`, `fix` and `with`),
//! faults that are injected into live traffic (`fault`), and the user's own *actions*, such as a crash (`do`).
//! A *scene* (`whatif`) is what the clients do and what fails meanwhile. One scene is *live traffic*, an endless stream of
//! requests.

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
use text::address::{PLAYGROUND, param_error};

use super::changes::apply_valid_changes;
use super::migration::migrated;
use super::parameters::{FORMAT, MODES, PLAYGROUND_PARAMETERS, items, mentions_any};
use super::{Address, CHANGES_MAX, Patch, StorySource, name_of, notation, one_of};
use crate::scenario_changes::reshape::REGIONS;

/// The name and the ID of each of the playground's clients.
const CLIENTS: [(&str, u8); 3] = [("Alice", 0), ("Bob", 1), ("Carol", 2)];
/// The fields that tie an action's time to a client's operation. The flag is true if the time counts from the operation's start.
const TRIGGER_FIELDS: [(&str, bool); 2] = [("during", true), ("after", false)];

/// The time fields of a script entry. An action has [`TRIGGER_FIELDS`] instead.
const TIME_FIELDS: [&str; 3] = ["at_ms", "at_us", "once"];

/// The address of a playground. Parameters that have their default values are left out.
pub(super) fn write(playground: &Playground) -> Address {
    let (setup, default) = (playground.setup, Playground::default());
    let extras = Vec::from_iter(playground.extras.iter().map(write_extra));
    let extras_in = |parameter: &str| {
        let matching = extras.iter().filter(|(name, _)| *name == parameter);
        Vec::from_iter(matching.map(|(_, item)| item.clone()))
    };
    let preset = extras_in("preset").pop();
    // The values that W, R and the lag get if a URL gives only N and the mode.
    let implied = default
        .setup
        .with_slider(Parameter::Copies, setup.n)
        .in_mode(setup.mode);
    // A preset moves the sliders too, so a URL with a preset states all of them.
    let unless_implied =
        |actual: u32, implied: u32| (actual != implied || preset.is_some()).then(|| json!(actual));
    let item_or_list = |mut items: Vec<Json>| {
        if items.len() > 1 {
            Some(items.into())
        } else {
            items.pop()
        }
    };
    let parts = [
        ("v", Some(json!(FORMAT))),
        ("mode", Some(json!(name_of(&setup.mode, &MODES)))),
        ("n", unless_implied(setup.n, default.setup.n)),
        ("w", unless_implied(setup.w, implied.w)),
        ("r", unless_implied(setup.r, implied.r)),
        ("lag", unless_implied(setup.lag_ms, implied.lag_ms)),
        (
            "whatif",
            (playground.scene() != default.scene()).then(|| json!(playground.scene().id())),
        ),
        (
            "fault",
            item_or_list(playground.injections.iter().map(write_injection).collect()),
        ),
        ("arranged", playground.is_arranged.then(|| json!(1))),
        ("preset", preset.clone()),
        ("fix", item_or_list(extras_in("fix"))),
        ("with", item_or_list(extras_in("with"))),
        (
            "do",
            item_or_list(
                playground
                    .actions
                    .iter()
                    .map(|action| write_action(playground, action))
                    .collect(),
            ),
        ),
    ];
    Address {
        story: StorySource::Named(PLAYGROUND.to_owned()),
        playground: parts
            .into_iter()
            .filter_map(|(name, json)| Some((name, json?)))
            .collect(),
        seed: (playground.seed != default.seed).then_some(playground.seed),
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

/// The playground that an address describes. Its `set=` applies last, as a change in the panel would.
/// A bad parameter is skipped, and its error is added to `problems`.
pub(super) fn read(address: &Address, problems: &mut Vec<String>) -> Playground {
    let mut playground = Playground::default();
    playground.seed = address.seed.unwrap_or(playground.seed);
    let has = |parameter: &str| {
        address
            .playground
            .iter()
            .any(|(name, _)| *name == parameter)
    };
    // Only live traffic has injected faults and promise cards (`lanes`, `promise`), so these imply it.
    if (has("fault") || address.lanes.is_some() || address.promise.is_some()) && !has("whatif") {
        playground = playground.in_scene(PlaygroundScene::Live);
    }
    let has_explicit_mode = address
        .playground
        .iter()
        .any(|(name, given)| *name == "mode" && MODES.iter().any(|(mode, _)| given == mode));
    for name in PLAYGROUND_PARAMETERS {
        for item in items(address, name) {
            let mut next = playground.clone();
            match apply_parameter(&mut next, name, item, has_explicit_mode) {
                Ok(()) => playground = next,
                Err(why) => problems.push(param_error(name, &notation::write(item), &why)),
            }
            if problems.len() > CHANGES_MAX {
                return playground;
            }
        }
    }
    let playground = migrated(address, playground);
    if address.changes.is_empty() {
        return playground;
    }
    let apply = |changes: &[Patch]| {
        let changes = || {
            changes
                .iter()
                .map(|(pointer, json)| (pointer.as_str(), json.clone()))
        };
        playground
            .with_panel_edit(&|fault_free| fault_free.with_all(changes()))
            .map_err(|why| why.to_string())
    };
    apply_valid_changes("set", &address.changes, problems, &apply).unwrap_or(playground)
}

/// Applies one value of a parameter. Without an explicit mode, `w`, `r` and `fix` may change the mode, as the controls do.
fn apply_parameter(
    playground: &mut Playground,
    name: &str,
    item: &Json,
    has_explicit_mode: bool,
) -> Result<(), String> {
    let (text, setup) = (item.as_str().unwrap_or_default(), playground.setup);
    let quorum = match name {
        "w" | "r" => named_quorum(item, setup.n.into()),
        _ => None,
    };
    let number_in = |least: u32, most: u32| {
        let number = quorum
            .or(item.as_u64())
            .filter(|number| (least.into()..=most.into()).contains(number));
        number.map(|number| number as u32).ok_or_else(|| {
            let why = reason_for_range(name, setup, has_explicit_mode);
            if least == most {
                format!("only {least} is allowed{why}")
            } else {
                format!("a whole number from {least} to {most} is allowed{why}")
            }
        })
    };
    if playground.extras.len() >= CHANGES_MAX {
        return Err(format!("at most {CHANGES_MAX} changes are allowed"));
    }
    match (name, setup.mode) {
        ("v", _) => _ = number_in(1, FORMAT)?,
        ("whatif", _) => *playground = playground.in_scene(one_of(text, &PlaygroundScene::NAMED)?),
        ("fault", _) => playground
            .injections
            .push(read_injection(playground, text)?),
        ("arranged", _) => {
            if playground.activity() == Activity::Live
                || playground.situation() != Situation::NothingFails
            {
                return Err(
                    "only whatif=nothing-fails, two-reads and chat can be arranged".to_owned(),
                );
            }
            playground.is_arranged = number_in(0, 1)? == 1;
        }
        ("preset", _) => {
            *playground = Preset::named(text)
                .and_then(|preset| playground.with_preset(&preset))
                .map_err(|why| why.message)?
        }
        ("n", _) => {
            let [least, _, most] = setup.slider_range(Parameter::Copies);
            *playground = playground.with_slider(Parameter::Copies, number_in(least, most)?);
        }
        ("mode", _) => playground.setup = setup.in_mode(one_of(text, &MODES)?),
        ("w", Mode::SemiSync) if has_explicit_mode => playground.setup.w = number_in(2, setup.n)?,
        ("w", mode) if has_explicit_mode && mode != Mode::Leaderless => {
            _ = number_in(setup.w, setup.w)?
        }
        ("r", mode) if has_explicit_mode && mode != Mode::Leaderless => _ = number_in(1, 1)?,
        ("w", _) => *playground = playground.with_slider(Parameter::Write, number_in(1, setup.n)?),
        ("r", _) => playground.setup = setup.with_slider(Parameter::Read, number_in(1, setup.n)?),
        ("lag", _) => playground.setup.lag_ms = number_in(0, *limits::LAG_MS.end() as u32)?,
        ("fix", _) => {
            let fix = read_fix(item).ok_or_else(|| allowed_fixes_message(playground))?;
            if has_explicit_mode {
                playground.extras.push(Extra::from_fix(&fix));
            } else {
                *playground = playground.with_fix(&fix).map_err(|why| why.to_string())?;
            }
        }
        ("with", _) => {
            let changes = patches(item).ok_or("settings are allowed, as (/network/jitter:5)")?;
            let is_plausible = changes
                .iter()
                .all(|(pointer, value)| is_declared(pointer, value));
            playground.extras.push(Extra::from_settings(changes));
            if !is_plausible {
                check_in_any_mode(
                    playground,
                    &|other| match other.round().extra_statuses.pop() {
                        Some(ExtraStatus::Rejected(why)) => Some(why.to_string()),
                        _ => None,
                    },
                )?;
            }
        }
        _ if playground.actions.len() == ACTIONS_MAX => {
            return Err(format!("at most {ACTIONS_MAX} actions are allowed"));
        }
        _ => {
            let action = read_action(playground, item)?;
            let mut only_this_action = playground.clone();
            only_this_action.actions = vec![action.clone()];
            if !names_optional_place(item) {
                check_in_any_mode(&only_this_action, &|other| {
                    other.round().left_out.pop().map(|why| why.message)
                })?;
            }
            playground.actions.push(action);
        }
    }
    Ok(())
}

/// The end of an error about a number: its unit, or why it has this range.
fn reason_for_range(name: &str, setup: Setup, has_explicit_mode: bool) -> String {
    let n = setup.n;
    let mode = if has_explicit_mode {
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

/// Fails only if `objection` has one in every mode, even with the most copies. A playground keeps what only another mode can use.
fn check_in_any_mode(
    playground: &Playground,
    objection: &dyn Fn(&Playground) -> Option<String>,
) -> Result<(), String> {
    let Some(why) = objection(playground) else {
        return Ok(());
    };
    let largest: Setup = playground.setup.with_slider(Parameter::Copies, u32::MAX);
    let fits = |mode| objection(&playground.with_setup(largest.in_mode(mode))).is_none();
    if Mode::ALL.into_iter().any(fits) {
        Ok(())
    } else {
        Err(why)
    }
}

/// Whether an action names a node or a region that only some settings have. A link keeps it after these have changed.
fn names_optional_place(entry: &Json) -> bool {
    mentions_any(entry, &["proxy", "manager", "manager 2", "manager 3"])
        || mentions_any(entry, &REGIONS)
}

/// Whether a setting can have this value in some scenario. A link keeps it even if no mode can use it now, because the
/// preset, the regions or the scene that it needs are gone.
fn is_declared(pointer: &str, value: &Json) -> bool {
    let has_settings = |object: &str| fields::settings().any(|field| field.object() == object);
    if let Some(inner) = value.as_object()
        && has_settings(pointer)
    {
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

/// Whether a value has the declared type and range. The contents of lists and objects are not checked.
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
pub(super) fn allowed_fixes_message(playground: &Playground) -> String {
    let (round, mode) = (
        playground.round_without_faults().scenario,
        playground.setup.mode,
    );
    let fits = |fix: &Fix| {
        let mut fixed = playground.clone();
        fixed.extras.push(Extra::from_fix(fix));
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

/// Writes a fault as `leader-crashes@12345`, with the time in milliseconds unless it is the default.
fn write_injection(Injection { situation, from_ms }: &Injection) -> Json {
    let name = situation.scene().id();
    json!(match *from_ms {
        Injection::DEFAULT_MS => name.to_owned(),
        _ => format!("{name}@{from_ms}"),
    })
}

fn read_injection(playground: &Playground, text: &str) -> Result<Injection, String> {
    if playground.activity() != Activity::Live {
        return Err(
            "only whatif=live takes a fault. For one payment, name it in whatif".to_owned(),
        );
    }
    if playground.injections.len() == INJECTIONS_MAX {
        return Err(format!("at most {INJECTIONS_MAX} faults are allowed"));
    }
    let (name, time) = text
        .split_once('@')
        .map_or((text, None), |(name, time)| (name, Some(time)));
    let situations = Activity::Live.situations().iter();
    let named = Vec::from_iter(situations.map(|situation| (situation.scene().id(), *situation)));
    let situation = one_of(name, &named)?;
    let earliest_ms = playground
        .injections
        .last()
        .map_or(0, |last| last.from_ms + 1);
    let from_ms = time
        .map_or(Some(Injection::DEFAULT_MS), |time| time.parse().ok())
        .filter(|ms| (earliest_ms..=ROUND_MS_MAX).contains(ms))
        .ok_or_else(|| {
            format!(
                "a time from {earliest_ms} to {ROUND_MS_MAX} is allowed, in milliseconds after an @"
            )
        })?;
    Ok(Injection { situation, from_ms })
}

pub(super) fn write_action(playground: &Playground, timed: &TimedAction) -> Json {
    let mut item = timed.action.url_entry();
    if let Some(Trigger { op, begun, wait_us }) = timed.when {
        item[name_of(&begun, &TRIGGER_FIELDS)] = match op.number.checked_sub(OpId::SCRIPTED) {
            Some(number) => json!(format!(
                "{}-{}",
                name_of(&op.client.0, &CLIENTS),
                number + 1
            )),
            None if op == playground.main_write() => json!("write"),
            None => json!("read"),
        };
        if wait_us != 1 {
            item["wait_us"] = json!(wait_us);
        }
    }
    item
}

fn read_action(playground: &Playground, item: &Json) -> Result<TimedAction, String> {
    let mut fields = item
        .as_object()
        .ok_or("a script entry without its time is allowed, as (crash:F1,after:write)")?
        .clone();
    let operation = |name: &str| match name {
        "write" => Some(playground.main_write()),
        "read" => Some(playground.last_operation()),
        _ => {
            let (who, number) = name.split_once('-')?;
            Some(OpId {
                client: ClientId(one_of(who, &CLIENTS).ok()?),
                number: OpId::SCRIPTED + u32::from(number.parse::<u8>().ok()?.checked_sub(1)?),
            })
        }
    };
    let has = |field: &str| fields.contains_key(field);
    let trigger_count = TRIGGER_FIELDS
        .iter()
        .filter(|(field, _)| has(field))
        .count();
    if TIME_FIELDS.into_iter().any(has) || trigger_count > 1 || trigger_count == 0 && has("wait_us")
    {
        return Err("the time of an action is either during or after an operation, plus any wait_us. For 15 s into live traffic, write (crash:F1,during:write,wait_us:15000000)".to_owned());
    }
    let script_fields = SCRIPT_ENTRY_FIELDS
        .iter()
        .filter(|field| !TIME_FIELDS.contains(field));
    let allowed = Vec::from_iter(
        ["during", "after", "wait_us"]
            .iter()
            .chain(script_fields)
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
    if let Some((name, begun)) = TRIGGER_FIELDS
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
        action: Action::from_url_entry(fields),
    })
}
