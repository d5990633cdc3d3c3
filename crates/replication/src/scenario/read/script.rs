//! Reads `script`: the timed interventions, such as faults. For each `set` entry, computes the settings that are in force
//! afterwards.
//!
//! An entry has a time, one action and its options, as in `{ "at_ms": 500, "crash": "leader", "lose_disk": true }`. `set` changes
//! settings, `client` makes a request, and `say` adds a caption. With `once`, the entry waits for a client's operation.

use serde_json::Value as Json;

use super::clients::{self, ACTS, SymbolTable, TERMS};
use super::places::{self, target, targets};
use super::reader::{Input, Object};
use super::settings;
use super::triggers::Trigger;
use crate::primitives::ids::NodeId;
use crate::primitives::names::MessageKind;
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::objects;
use crate::scenario::limits;
use crate::scenario::pointer;
use crate::scenario::{
    ClientPlan, Intervention, MessageSelector, Names, ProtocolKind, ScriptEntry, Settings,
    Structure,
};

/// What an entry can do. Each entry does exactly one of these.
const ACTIONS: [&str; 14] = [
    "crash", "restart", "pause", "resume", "skew", "cut", "heal", "slow", "drop", "delay",
    "restore", "promote", "set", "client",
];

/// Optional fields, each with the actions that allow it.
const ACTION_OPTIONS: [(&str, &[&str]); 10] = [
    ("lose_disk", &["crash"]),
    ("within_ms", &["crash"]),
    ("drops_messages", &["crash", "cut"]),
    ("tells_clients", &["crash", "cut"]),
    ("by_ms", &["skew", "slow", "delay"]),
    ("from", &["cut", "heal", "slow"]),
    ("one_way", &["cut"]),
    ("as_of_ms", &["restore"]),
    ("forced", &["promote"]),
    ("finds_leader", &["client"]),
];

/// Fields that are looked up by the time of their entry, and so can't be combined with `once`.
const NEED_FIXED_TIME: [&str; 6] = ["set", "say", "finds_leader", "via", "ask", "read_policy"];

/// Reads the script, in order of time.
pub(crate) fn read(
    root: &Object<'_>,
    document: &Json,
    structure: &Structure,
    initial: &Settings,
    plans: &[ClientPlan],
    symbols: &mut SymbolTable,
    names: &Names,
) -> ReadResult<Vec<ScriptEntry>> {
    let Some(input) = root.optional("script") else {
        return Ok(Vec::new());
    };
    // The script may use only the keys that the clients use.
    symbols.close(plans);
    let mut entries = Vec::new();
    let mut sets = Vec::new();
    let script = input.list(0..=limits::SCRIPT, "interventions")?;
    for (index, input) in script.iter().enumerate() {
        let entry = input.object(objects::SCRIPT_ENTRY)?;
        let time = time(&entry)?;
        // These flags and `once` are only validated here. They are read from the document when they are needed.
        for flag in ["by_hand", "drops_messages", "tells_clients"] {
            entry.flag(flag)?;
        }
        let has_action = ACTIONS
            .iter()
            .any(|action| entry.optional(action).is_some());
        // An entry may be only a caption.
        let (action, argument) = match entry.optional("say") {
            Some(say) if !has_action => ("say", say),
            _ => entry.exactly_one(&ACTIONS)?,
        };
        check_options(&entry, action)?;
        if let Some(once) = entry.optional("once") {
            Trigger::read(&once, names, plans)?;
            if let Some(field) = NEED_FIXED_TIME
                .iter()
                .find(|field| entry.optional(field).is_some())
            {
                return Err(once.refuse(format!("not beside {field}, which needs a fixed time")));
            }
        }
        let intervention = match action {
            "set" => {
                // Deferred, because the result depends on all `set` entries that are earlier in time.
                sets.push((time, index, argument));
                continue;
            }
            "say" => Intervention::NOTHING,
            "client" => Intervention::Do {
                client: places::client(&argument, names)?,
                act: clients::act(&entry, symbols)?,
            },
            _ => fault(action, &argument, &entry, time, structure, names)?,
        };
        entries.push(ScriptEntry {
            at: time,
            entry: index as u16,
            intervention,
        });
    }
    sort_by_key(&mut sets, |(time, index, _)| (time.0, *index as u64));
    let mut current = settings::extract_document(document);
    for (time, index, argument) in sets {
        entries.push(ScriptEntry {
            at: time,
            entry: index as u16,
            intervention: set(&argument, &mut current, structure, initial, &symbols.keys)?,
        });
    }
    sort_by_key(&mut entries, |entry| (entry.at.0, entry.entry.into()));
    Ok(entries)
}

fn time(entry: &Object<'_>) -> ReadResult<SimTime> {
    let us = match entry.exactly_one(&["at_ms", "at_us"])? {
        ("at_ms", input) => input.ms_as_us(limits::TIME_MS)?,
        (_, input) => input.uint(0..=limits::TIME_MS.end() * 1000)?,
    };
    Ok(SimTime(us))
}

/// Refuses fields that belong to another action.
fn check_options(entry: &Object<'_>, action: &str) -> ReadResult<()> {
    // The operations (`ACTS`) and the options of a request (`TERMS`) belong to the action `client`.
    let client: &[&str] = &["client"];
    let client_options = ACTS.iter().chain(&TERMS).map(|name| (*name, client));
    for (stray, actions) in ACTION_OPTIONS.into_iter().chain(client_options) {
        if !actions.contains(&action) && entry.optional(stray).is_some() {
            let needs = match actions {
                ["client"] => "a client".to_owned(),
                _ => actions.join(" or "),
            };
            let message =
                format!("{action} and {stray} together are not allowed: {stray} needs {needs}");
            return Err(ScenarioError::new(entry.pointer.clone(), message));
        }
    }
    Ok(())
}

/// Reads an action on replicas, links or messages. `argument` is the value of the action's field.
fn fault(
    action: &str,
    argument: &Input<'_>,
    entry: &Object<'_>,
    time: SimTime,
    structure: &Structure,
    names: &Names,
) -> ReadResult<Intervention> {
    // The last argument is `replicas_only`, which refuses a proxy or a manager.
    let node = || target(argument, structure, names, false);
    let replica = || target(argument, structure, names, true);
    let endpoints = |input: &Input<'_>| targets(input, structure, names);
    let from = entry.optional("from");
    let other_end = || from.as_ref().map(endpoints).transpose();
    let is_all = argument.as_str() == Some("all");
    Ok(match action {
        "crash" => Intervention::Crash {
            node: node()?,
            lose_disk: entry.flag("lose_disk")?,
            within_us: entry.read_or("within_ms", 0, |input| input.ms_as_us(limits::TIME_MS))?,
        },
        "restart" => Intervention::Restart(node()?),
        "pause" => Intervention::Pause(node()?),
        "resume" => Intervention::Resume(node()?),
        "skew" => Intervention::Skew {
            node: replica()?,
            by_us: entry.field("by_ms").integer_within(limits::SKEW_MS)? * 1000,
        },
        "cut" => Intervention::Cut {
            from: endpoints(argument)?,
            to: other_end()?,
            one_way: entry.flag("one_way")?,
        },
        "heal" if is_all => match &from {
            Some(input) => return Err(input.refuse("not beside all, which heals every link")),
            None => Intervention::Heal {
                from: None,
                to: None,
            },
        },
        "heal" => Intervention::Heal {
            from: Some(endpoints(argument).map_err(|error| error.also_allowing("all"))?),
            to: other_end()?,
        },
        "slow" => Intervention::Slow {
            from: endpoints(argument)?,
            to: other_end()?,
            by_us: entry.field("by_ms").fractional_ms_as_us(limits::LAG_MS)?,
        },
        "drop" => Intervention::Drop(message_selector(argument, structure, names)?),
        "delay" => Intervention::Delay {
            which: message_selector(argument, structure, names)?,
            by_us: entry.field("by_ms").fractional_ms_as_us(limits::LAG_MS)?,
        },
        "promote" => Intervention::Promote {
            node: new_leader(argument, structure, names)?,
            forced: entry.flag("forced")?,
        },
        _ => Intervention::Restore {
            node: if is_all {
                None
            } else {
                Some(replica().map_err(|error| error.also_allowing("all"))?)
            },
            as_of: entry.read_or("as_of_ms", None, |input| {
                let as_of = SimTime(input.ms_as_us(limits::TIME_MS)?);
                if as_of > time {
                    return Err(input.refuse("no later than the restore itself"));
                }
                Ok(Some(as_of))
            })?,
        },
    })
}

/// Reads which replica is to lead.
fn new_leader(input: &Input<'_>, structure: &Structure, names: &Names) -> ReadResult<NodeId> {
    if structure.kind != ProtocolKind::SingleLeader {
        return Err(input.refuse("a change of leader needs the kind single_leader"));
    }
    let replicas = names.nodes.iter().map(String::as_str);
    let choices: Vec<(&str, NodeId)> = replicas.zip(structure.replicas()).collect();
    input.one_of(&choices)
}

/// Reads which message on the wire is meant.
fn message_selector(
    input: &Input<'_>,
    structure: &Structure,
    names: &Names,
) -> ReadResult<MessageSelector> {
    let selector = input.object(objects::ON_THE_WIRE)?;
    Ok(MessageSelector {
        from: targets(&selector.field("from"), structure, names)?,
        to: targets(&selector.field("to"), structure, names)?,
        message: selector
            .optional("message")
            .map(|input| input.one_of(&MessageKind::NAMED))
            .transpose()?,
        number: selector.uint_or("number", 1, 1..=*limits::IN_FLIGHT.end())? as u16,
    })
}

/// Applies a `set` entry to `current`, the settings document after all earlier ones, and reads the resulting settings.
fn set(
    input: &Input<'_>,
    current: &mut Json,
    structure: &Structure,
    initial: &Settings,
    keys: &[String],
) -> ReadResult<Intervention> {
    let changes = input.any_object("an object of JSON pointers and what to put there")?;
    if changes.len() == 0 {
        return Err(input.refuse("at least one JSON pointer and what to put there"));
    }
    // For each change: the setting that it points to, and its own pointer in the script.
    let mut locations = Vec::new();
    for (pointer, change) in changes.fields() {
        if !is_settable(pointer, current) {
            let message = "can't change within a run; allowed: pointers into /protocol, /network, /reads, \
                           /writes and /backups, and /clients/N/random/writes_per_s and reads_per_s";
            return Err(ScenarioError::new(change.pointer, message));
        }
        let value = change
            .json()
            .expect("a field that was listed is there")
            .clone();
        pointer::put(current, pointer, value)
            .map_err(|error| ScenarioError::new(change.pointer.clone(), error.message))?;
        locations.push((pointer, change.pointer));
    }
    // Finds the change to blame for a wrong setting: the only one, or the one that contains the setting, or else the whole entry.
    let locate = |wrong: &str| match &locations[..] {
        [(_, location)] => location.clone(),
        several => {
            let culprit = several
                .iter()
                .find(|(setting, _)| wrong.starts_with(setting));
            culprit.map_or(&input.pointer, |(_, found)| found).clone()
        }
    };
    let blame =
        |error: ScenarioError| ScenarioError::new(locate(&error.pointer), error.to_string());
    let root = Input::root(current)
        .any_object("the settings")
        .map_err(blame)?;
    let (mut changed, mut settings, regions) = settings::read(current, &root).map_err(blame)?;
    settings::read_per_key(current, &root, keys, &regions, &mut changed, &mut settings)
        .map_err(blame)?;
    changed.region_by_client = structure.region_by_client.clone();
    if changed != *structure {
        let message = "starts a new run, it can't change within one: what the protocol is, as its kind, nodes, \
                       copies, partitions, promotion, coordinator, versions, topology and conflicts";
        return Err(ScenarioError::new(locate("/protocol"), message));
    }
    let (paths, before) = (settings.paths.iter(), initial.paths.iter());
    if !paths
        .map(|path| &path.name)
        .eq(before.map(|path| &path.name))
    {
        let message = "the names of read paths can't change within a run";
        return Err(ScenarioError::new(locate("/reads/paths"), message));
    }
    Ok(Intervention::Set(Box::new(settings)))
}

/// Whether a pointer leads to something that a run can change. A client's rates only count if it has any.
fn is_settable(pointer: &str, current: &Json) -> bool {
    let is_inside = |part: &&str| {
        let path = pointer.strip_prefix('/');
        path.is_some_and(|path| pointer::relative_to(path, part).is_some())
    };
    let random = ["/writes_per_s", "/reads_per_s"]
        .iter()
        .find_map(|rate| pointer.strip_suffix(rate))
        .filter(|random| random.starts_with("/clients/") && random.ends_with("/random"));
    random.is_some_and(|random| current.pointer(random).is_some())
        || settings::SETTABLE.iter().any(is_inside)
}
