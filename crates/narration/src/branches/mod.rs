//! Names a run after the change that made it.

use replication::scenario::presets::Preset;
use replication::scenario::{
    ClientOperation, Conflicts, Intervention, OnTheWire, Promotion, ProtocolKind, Scenario,
    Scripted, Target, Targets, Topology, Versions, Winner,
};
use replication::trace::MessageKind;
use text::language::title;
use text::{tr, trn};

use crate::phrases::added;
use crate::phrases::events::kind_words;
use crate::phrases::settings::{differences, set_by};
use crate::quantity::{duration, listed, timestamp, uncapitalised};

/// The change that made one run from another, in a few words: "crash L at 1.200 s", "seed 8", "5 copies".
pub fn describe_change(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> String {
    described(before, after, seeds).0
}

/// Whether [`describe_change`] names the change. Some settings have no words of their own.
pub fn is_named(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> bool {
    described(before, after, seeds).1
}

/// The words for a change, and whether they name it.
fn described(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> (String, bool) {
    let of_settings = |differences: Vec<String>| (short(&differences), !differences.is_empty());
    let (seed_before, seed_after) = seeds;
    if seed_before != seed_after && before.structure == after.structure {
        return (tr!(context: "of random numbers", "seed {seed_after}"), true);
    }
    if before.title != after.title && before.clients != after.clients {
        return (title(&after.title).to_owned(), true);
    }
    let new_preset = after
        .preset_name()
        .filter(|name| before.preset_name() != Some(name));
    if let Some(preset) = new_preset.and_then(|name| Preset::named(name).ok()) {
        return (tr(&preset.name).to_owned(), true);
    }
    if before.structure != after.structure || winner(before) != winner(after) {
        return (structure_words(before, after), true);
    }
    let is_known = |entry: &Scripted| {
        let mut known = before.script.iter();
        known.any(|other| other.at == entry.at && other.does == entry.does)
    };
    let mut new = (0..)
        .zip(&after.script)
        .filter(|(_, entry)| !is_known(entry));
    if let (Some((place, first)), true) = (new.next(), after.settings == before.settings) {
        let (mut words, is_named) = match &first.does {
            Intervention::Set(_) => of_settings(set_by(after, place)),
            does => (intervention_words(after, does), true),
        };
        let others = new.count();
        if others > 0 {
            let more = trn!(context: "changes", others, "and {others} more", "and {others} more");
            words = tr!("{words}{more}", more = added(&more));
        }
        let time = timestamp(first.at.0);
        return (
            tr!(context: "a change and its time", "{change} at {time}", change = words),
            is_named,
        );
    }
    of_settings(differences(
        (&before.settings, &before.document),
        (&after.settings, &after.document),
    ))
}

fn short(differences: &[String]) -> String {
    match differences {
        [] => tr!("changed").to_owned(),
        [only] => only.clone(),
        [one, other] => tr!("{one}, and {other}"),
        [first, others @ ..] => trn!(
            others.len(),
            "{first}, and {count} other setting",
            "{first}, and {count} other settings",
            count = others.len()
        ),
    }
}

/// "many leaders".
pub fn protocol_words(kind: ProtocolKind) -> &'static str {
    match kind {
        ProtocolKind::SingleLeader => tr!("one leader"),
        ProtocolKind::MultiLeader => tr!("many leaders"),
        ProtocolKind::Leaderless => tr!("no leader"),
    }
}

fn winner(scenario: &Scenario) -> Winner {
    scenario.settings.options.winner
}

fn structure_words(before: &Scenario, after: &Scenario) -> String {
    let (was, is) = (&before.structure, &after.structure);
    if was.kind != is.kind {
        return protocol_words(is.kind).to_owned();
    }
    match (before.is_chain(), after.is_chain()) {
        (false, true) => return tr!("a chain").to_owned(),
        (true, false) => return tr!("no chain").to_owned(),
        _ => {}
    }
    if was.copies != is.copies || was.nodes != is.nodes {
        let count = if was.copies == is.copies {
            is.nodes
        } else {
            is.copies
        };
        return trn!(count, "{count} copy", "{count} copies");
    }
    if was.partitions != is.partitions {
        return trn!(
            is.partitions,
            "{count} partition",
            "{count} partitions",
            count = is.partitions
        );
    }
    if was.regions != is.regions {
        return trn!(
            is.regions,
            "{count} region",
            "{count} regions",
            count = is.regions
        );
    }
    if was.keys != is.keys {
        return trn!(is.keys, "{count} key", "{count} keys", count = is.keys);
    }
    let words = if was.conflicts != is.conflicts || winner(before) != winner(after) {
        match is.conflicts {
            _ if winner(after) == Winner::Edit => tr!("an edit wins over a deletion"),
            _ if winner(after) == Winner::LastToArrive => tr!("the last to arrive wins"),
            Conflicts::LastWriteWins => tr!("the last write wins"),
            Conflicts::HighestVersion => tr!("the highest version wins"),
            Conflicts::Merge => tr!("changes are merged"),
            Conflicts::Siblings => tr!("both versions stay"),
            Conflicts::Refuse => tr!("the later write is refused"),
        }
    } else if was.topology != is.topology {
        match is.topology {
            Topology::AllToAll => tr!("each leader sends to all others"),
            Topology::Ring => tr!("the leaders form a ring"),
            Topology::Star => tr!("the leaders form a star"),
        }
    } else if was.versions != is.versions {
        match is.versions {
            Versions::Timestamps => tr!("the newer timestamp wins"),
            Versions::Dotted => tr!("both versions stay"),
        }
    } else if was.promotion != is.promotion {
        match is.promotion {
            Promotion::Majority => tr!("a majority elects the leader"),
            Promotion::Reachable => tr!("a manager chooses the leader"),
        }
    } else {
        tr!("another set-up")
    };
    words.to_owned()
}

fn intervention_words(scenario: &Scenario, does: &Intervention) -> String {
    let names = &scenario.names;
    let one = |target: &Target| match target {
        Target::Node(node) => names.node(*node),
        Target::Leader => tr!("the leader"),
    };
    let some = |targets: &Targets| {
        let places = targets.places.iter().map(|place| names.place(place));
        let mut places: Vec<&str> = places.collect();
        if targets.leader {
            places.push(tr!("the leader"));
        }
        match places.len() {
            0..=3 => listed(&places),
            all => trn!(context: "replicas or clients", all, "{all} place", "{all} places"),
        }
    };
    let others = |to: &Option<Targets>| match to {
        Some(to) => added(&tr!(context: "in “cut A from B”", "from {others}", others = some(to))),
        None => String::new(),
    };
    let message = |which: &OnTheWire| {
        let (from, to) = (some(&which.from), some(&which.to));
        let what = match which.message {
            // Most of these messages carry a write, so the words for that are used for all.
            Some(MessageKind::Append) => kind_words(MessageKind::Store, None),
            Some(kind) => kind_words(kind, None),
            None => tr!("A message").to_owned(),
        };
        tr!(
            "{message} from {from} to {to}",
            message = uncapitalised(&what)
        )
    };
    match does {
        Intervention::Crash { node, .. } => {
            tr!(context: "a change, as the name of a run", "crash {who}", who = one(node))
        }
        Intervention::Restart(node) => {
            tr!(context: "a change, as the name of a run", "restart {who}", who = one(node))
        }
        Intervention::Pause(node) => {
            tr!(context: "a change, as the name of a run", "pause {who}", who = one(node))
        }
        Intervention::Resume(node) => {
            tr!(context: "a change, as the name of a run", "resume {who}", who = one(node))
        }
        Intervention::Skew { node, .. } => {
            tr!(context: "a change, as the name of a run", "set the clock of {who}", who = one(node))
        }
        Intervention::Cut { from, to, .. } => {
            tr!(context: "a change, as the name of a run", "cut {who}{from_others}", who = some(from), from_others = others(to))
        }
        Intervention::Heal { from: None, .. } => {
            tr!(context: "a change, as the name of a run", "heal all links").to_owned()
        }
        Intervention::Heal {
            from: Some(from), ..
        } => tr!(context: "a change, as the name of a run", "heal {who}", who = some(from)),
        Intervention::Slow { from, by_us: 0, .. } => {
            tr!(context: "a change, as the name of a run", "{who} no longer slow", who = some(from))
        }
        Intervention::Slow { from, by_us, .. } => {
            tr!(context: "a change, as the name of a run", "slow {who} by {time}", who = some(from), time = duration(*by_us))
        }
        Intervention::Drop(which) => {
            tr!(context: "a change, as the name of a run", "drop {message}", message = message(which))
        }
        Intervention::Delay { which, by_us } => {
            tr!(context: "a change, as the name of a run", "hold up {message} by {time}", message = message(which), time = duration(*by_us))
        }
        Intervention::Restore {
            node: Some(node), ..
        } => tr!(context: "a change, as the name of a run", "restore {who}", who = one(node)),
        Intervention::Restore { node: None, .. } => {
            tr!(context: "a change, as the name of a run", "restore all").to_owned()
        }
        Intervention::Promote { node, .. } => {
            tr!(context: "a change, as the name of a run", "{who} is to lead", who = names.node(*node))
        }
        Intervention::Do { client, act } => {
            let name = names.client(*client);
            match act.deed {
                ClientOperation::Write(key, _) => tr!("{name} writes {key}", key = names.key(key)),
                ClientOperation::Read(keys) => {
                    let keys: Vec<&str> = keys.iter().map(|key| names.key(key)).collect();
                    tr!("{name} reads {keys}", keys = listed(&keys))
                }
            }
        }
        _ => tr!(context: "a change, as the name of a run", "something done").to_owned(),
    }
}

#[cfg(test)]
mod tests;
