//! Reads the script: timed interventions, and the settings after each `set`.

use serde_json::Value as Json;

use super::clients::{self, ACTS, Mentioned, TERMS};
use super::places::{target, targets};
use super::reader::{At, Object, Read, ScenarioError, listed};
use super::settings;
use super::triggers::Trigger;
use crate::primitives::ids::{ClientId, NodeId};
use crate::primitives::names::MessageKind;
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;
use crate::scenario::fields::objects;
use crate::scenario::limits;
use crate::scenario::pointer;
use crate::scenario::{
    ClientPlan, Intervention, Names, OnTheWire, ProtocolKind, Scripted, Settings, Structure,
};

/// What an entry can do. Each entry does exactly one of these.
const ACTIONS: [&str; 14] = [
    "crash", "restart", "pause", "resume", "skew", "cut", "heal", "slow", "drop", "delay",
    "restore", "promote", "set", "client",
];

/// Fields that only entries of some kinds may have.
const BESIDE: [(&str, &[&str]); 10] = [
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

/// Fields that are looked up by the time of their entry.
const NEED_A_TIME: [&str; 6] = ["set", "say", "finds_leader", "via", "ask", "read_policy"];

/// Reads the script, in order of time.
pub(crate) fn read(
    root: &Object<'_>,
    document: &Json,
    structure: &Structure,
    initial: &Settings,
    plans: &[ClientPlan],
    mentioned: &mut Mentioned,
    names: &Names,
) -> Read<Vec<Scripted>> {
    let Some(at) = root.optional("script") else {
        return Ok(Vec::new());
    };
    mentioned.close(plans);
    let mut entries = Vec::new();
    let mut sets = Vec::new();
    for (number, at) in at
        .list(0..=limits::SCRIPT, "interventions")?
        .iter()
        .enumerate()
    {
        let entry = at.object(objects::SCRIPT_ENTRY)?;
        let time = time(&entry)?;
        for flag in ["by_hand", "drops_messages", "tells_clients"] {
            entry.or(flag, false, |at| at.boolean())?;
        }
        let has_action = ACTIONS
            .iter()
            .any(|action| entry.optional(action).is_some());
        let (action, what) = match entry.optional("say") {
            Some(say) if !has_action => ("say", say),
            _ => entry.exactly_one(&ACTIONS)?,
        };
        refuse_strays(&entry, action)?;
        if let Some(once) = entry.optional("once") {
            Trigger::read(&once, names, plans)?;
            if let Some(field) = NEED_A_TIME
                .iter()
                .find(|field| entry.optional(field).is_some())
            {
                return Err(once.refuse(format!("not beside {field}, which needs a fixed time")));
            }
        }
        let does = match action {
            "set" => {
                // Its settings depend on everything that was set earlier in time: see below.
                sets.push((time, number, what));
                continue;
            }
            "say" => Intervention::NOTHING,
            "client" => Intervention::Do {
                client: client(&what, names)?,
                act: clients::act(&entry, mentioned)?,
            },
            _ => fault(action, &what, &entry, time, structure, names)?,
        };
        entries.push(Scripted {
            at: time,
            entry: number as u16,
            does,
        });
    }
    sort_by_key(&mut sets, |(time, number, _)| (time.0, *number as u64));
    let mut parts = settings::extract(document);
    for (at, number, what) in sets {
        entries.push(Scripted {
            at,
            entry: number as u16,
            does: set(&what, &mut parts, structure, initial, &mentioned.keys)?,
        });
    }
    sort_by_key(&mut entries, |entry| (entry.at.0, entry.entry.into()));
    Ok(entries)
}

fn time(entry: &Object<'_>) -> Read<SimTime> {
    let us = match entry.exactly_one(&["at_ms", "at_us"])? {
        ("at_ms", at) => at.ms_as_us(limits::TIME_MS)?,
        (_, at) => at.whole(0..=limits::TIME_MS.end() * 1000)?,
    };
    Ok(SimTime(us))
}

/// Refuses fields that belong to entries of another kind.
fn refuse_strays(entry: &Object<'_>, action: &str) -> Read<()> {
    let client: &[&str] = &["client"];
    let of_clients = ACTS.iter().chain(&TERMS).map(|name| (*name, client));
    for (stray, actions) in BESIDE.into_iter().chain(of_clients) {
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

/// Reads what is done to replicas and links.
fn fault(
    action: &str,
    what: &At<'_>,
    entry: &Object<'_>,
    time: SimTime,
    structure: &Structure,
    names: &Names,
) -> Read<Intervention> {
    let node = || target(what, structure, names, false);
    let replica = || target(what, structure, names, true);
    let places = |at: &At<'_>| targets(at, structure, names);
    let others = || entry.optional("from").map(|at| places(&at)).transpose();
    let is_all = what.as_str() == Some("all");
    Ok(match action {
        "crash" => Intervention::Crash {
            node: node()?,
            lose_disk: entry.or("lose_disk", false, |at| at.boolean())?,
            within_us: entry.or("within_ms", 0, |at| at.ms_as_us(limits::TIME_MS))?,
        },
        "restart" => Intervention::Restart(node()?),
        "pause" => Intervention::Pause(node()?),
        "resume" => Intervention::Resume(node()?),
        "skew" => Intervention::Skew {
            node: replica()?,
            by_us: entry.at("by_ms").integer_within(limits::SKEW_MS)? * 1000,
        },
        "cut" => Intervention::Cut {
            from: places(what)?,
            to: others()?,
            one_way: entry.or("one_way", false, |at| at.boolean())?,
        },
        "heal" if is_all => match entry.optional("from") {
            Some(at) => return Err(at.refuse("not beside all, which heals every link")),
            None => Intervention::Heal {
                from: None,
                to: None,
            },
        },
        "heal" => Intervention::Heal {
            from: Some(places(what).map_err(|error| error.or("all"))?),
            to: others()?,
        },
        "slow" => Intervention::Slow {
            from: places(what)?,
            to: others()?,
            by_us: entry.at("by_ms").fractional_ms_as_us(limits::LAG_MS)?,
        },
        "drop" => Intervention::Drop(on_the_wire(what, structure, names)?),
        "delay" => Intervention::Delay {
            which: on_the_wire(what, structure, names)?,
            by_us: entry.at("by_ms").fractional_ms_as_us(limits::LAG_MS)?,
        },
        "promote" => Intervention::Promote {
            node: leader_to_be(what, structure, names)?,
            forced: entry.or("forced", false, |at| at.boolean())?,
        },
        _ => Intervention::Restore {
            node: if is_all {
                None
            } else {
                Some(replica().map_err(|error| error.or("all"))?)
            },
            as_of: entry.or("as_of_ms", None, |at| {
                let as_of = SimTime(at.ms_as_us(limits::TIME_MS)?);
                if as_of > time {
                    return Err(at.refuse("no later than the restore itself"));
                }
                Ok(Some(as_of))
            })?,
        },
    })
}

/// Reads which replica is to lead.
fn leader_to_be(at: &At<'_>, structure: &Structure, names: &Names) -> Read<NodeId> {
    if structure.kind != ProtocolKind::SingleLeader {
        return Err(at.refuse("a change of leader needs the kind single_leader"));
    }
    let replicas = names.nodes.iter().map(String::as_str);
    let choices: Vec<(&str, NodeId)> = replicas.zip(structure.replicas()).collect();
    at.one_of(&choices)
}

/// Reads which message on the wire is meant.
fn on_the_wire(at: &At<'_>, structure: &Structure, names: &Names) -> Read<OnTheWire> {
    let which = at.object(objects::ON_THE_WIRE)?;
    let most = *limits::IN_FLIGHT.end();
    Ok(OnTheWire {
        from: targets(&which.at("from"), structure, names)?,
        to: targets(&which.at("to"), structure, names)?,
        message: which
            .optional("message")
            .map(|at| at.one_of(&MessageKind::NAMED))
            .transpose()?,
        number: which.or("number", 1, |at| at.whole(1..=most))? as u16,
    })
}

pub(super) fn client(at: &At<'_>, names: &Names) -> Read<ClientId> {
    let text = at.as_str();
    let client = names.clients.iter().position(|name| text == Some(name));
    client.map(|client| ClientId(client as u8)).ok_or_else(|| {
        let allowed: Vec<&str> = names.clients.iter().map(String::as_str).collect();
        at.refuse(listed(&allowed))
    })
}

/// Applies the changes to `parts`, which already hold all earlier ones, and reads the resulting settings.
fn set(
    at: &At<'_>,
    parts: &mut Json,
    structure: &Structure,
    initial: &Settings,
    keys: &[String],
) -> Read<Intervention> {
    let changes = at.any_object("an object of JSON pointers and what to put there")?;
    if changes.len() == 0 {
        return Err(at.refuse("at least one JSON pointer and what to put there"));
    }
    let mut places = Vec::new();
    for (pointer, change) in changes.fields() {
        if !settable(pointer, parts) {
            let message = "can't change within a run; allowed: pointers into /protocol, /network, /reads, \
                           /writes and /backups, and /clients/N/random/writes_per_s and reads_per_s";
            return Err(ScenarioError::new(change.pointer, message));
        }
        let value = change
            .json()
            .expect("a field that was listed is there")
            .clone();
        pointer::put(parts, pointer, value)
            .map_err(|error| ScenarioError::new(change.pointer.clone(), error.message))?;
        places.push((pointer, change.pointer));
    }
    // If there is only one change, the error is at its place.
    let place = |wrong: &str| match &places[..] {
        [(_, place)] => place.clone(),
        several => {
            let to_blame = several
                .iter()
                .find(|(pointer, _)| wrong.starts_with(pointer));
            to_blame.map_or(&at.pointer, |(_, place)| place).clone()
        }
    };
    let blame = |error: ScenarioError| ScenarioError::new(place(&error.pointer), error.to_string());
    let root = At::root(parts).any_object("the settings").map_err(blame)?;
    let (mut changed, mut settings, regions) = settings::read(parts, &root).map_err(blame)?;
    settings::by_key(parts, &root, keys, &regions, &mut changed, &mut settings).map_err(blame)?;
    changed.region_by_client = structure.region_by_client.clone();
    if changed != *structure {
        let message = "starts a new run, it can't change within one: what the protocol is, as its kind, nodes, \
                       copies, partitions, promotion, coordinator, versions, topology and conflicts";
        return Err(ScenarioError::new(place("/protocol"), message));
    }
    let (paths, before) = (settings.paths.iter(), initial.paths.iter());
    if !paths
        .map(|path| &path.name)
        .eq(before.map(|path| &path.name))
    {
        let message = "the names of read paths can't change within a run";
        return Err(ScenarioError::new(place("/reads/paths"), message));
    }
    Ok(Intervention::Set(Box::new(settings)))
}

/// Whether a pointer leads to something that a run can change. A client's rates only count if it has any.
fn settable(pointer: &str, parts: &Json) -> bool {
    let inside = |part: &&str| {
        let rest = pointer.strip_prefix('/');
        let rest = rest.and_then(|rest| rest.strip_prefix(part));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let random = ["/writes_per_s", "/reads_per_s"]
        .iter()
        .find_map(|rate| pointer.strip_suffix(rate))
        .filter(|random| random.starts_with("/clients/") && random.ends_with("/random"));
    random.is_some_and(|random| parts.pointer(random).is_some())
        || settings::SETTABLE.iter().any(inside)
}
