//! Describes the edit that turned one scenario into another, in a few words: "crash L at 1.200 s", "seed 8", "5 copies".
//!
//! The description serves as the name of the edited run. A scenario has a `structure` (its protocol and its numbers of nodes and
//! keys), `settings`, and a `script` of timed interventions such as crashes. A *preset* is a named configuration. In the texts, a
//! "copy" is a replica.

use replication::scenario::presets::Preset;
use replication::scenario::{
    ClientOperation, Conflicts, Intervention, MessageSelector, Promotion, ProtocolKind, Scenario,
    ScriptEntry, Target, Targets, Topology, Versions, Winner,
};
use replication::trace::MessageKind;
use text::language::tr_title;
use text::{tr, trn};

use crate::phrases::events::message_kind_name;
use crate::phrases::settings_changes::{describe_differences, describe_script_entry};
use crate::phrases::with_leading_space;
use crate::quantity::{duration, listed, timestamp, uncapitalised};

/// Describes the change from `before` to `after`. `seeds` are the seeds of their runs, in the same order.
pub fn describe_change(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> String {
    let (description, _) = describe(before, after, seeds);
    description
}

/// Whether [`describe_change`] says what has changed. Some settings have no description, and only give "changed".
pub fn is_change_described(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> bool {
    let (_, is_specific) = describe(before, after, seeds);
    is_specific
}

/// Returns the description of a change, and whether it is specific. The first kind of difference that applies is described.
fn describe(before: &Scenario, after: &Scenario, seeds: (u64, u64)) -> (String, bool) {
    let (seed_before, seed_after) = seeds;
    if seed_before != seed_after && before.structure == after.structure {
        return (tr!(context: "of random numbers", "seed {seed_after}"), true);
    }
    // With another title and other clients, it is another scenario altogether.
    if before.title != after.title && before.clients != after.clients {
        return (tr_title(&after.title).to_owned(), true);
    }
    if let Some(name) = after.preset_name()
        && before.preset_name() != Some(name)
        && let Ok(preset) = Preset::named(name)
    {
        return (tr(&preset.name).to_owned(), true);
    }
    if before.structure != after.structure || conflict_winner(before) != conflict_winner(after) {
        return (describe_structure_change(before, after), true);
    }
    let is_new = |entry: &ScriptEntry| {
        !(before.script.iter())
            .any(|old| old.at == entry.at && old.intervention == entry.intervention)
    };
    let mut new_entries = after
        .script
        .iter()
        .enumerate()
        .filter(|(_, entry)| is_new(entry));
    if after.settings == before.settings
        && let Some((index, first)) = new_entries.next()
    {
        let (mut change, is_specific) = match &first.intervention {
            Intervention::Set(_) => summarize_settings(&describe_script_entry(after, index)),
            intervention => (describe_intervention(after, intervention), true),
        };
        let others = new_entries.count();
        if others > 0 {
            let more = trn!(context: "changes", others, "and {others} more", "and {others} more");
            let more = with_leading_space(&more);
            change = tr!("{words}{more}", words = change);
        }
        let time = timestamp(first.at.0);
        let text = tr!(context: "a change and its time", "{change} at {time}");
        return (text, is_specific);
    }
    summarize_settings(&describe_differences(
        (&before.settings, &before.document),
        (&after.settings, &after.document),
    ))
}

/// Joins the descriptions of changed settings. Also returns whether the text is specific, and not just "changed".
fn summarize_settings(differences: &[String]) -> (String, bool) {
    let text = match differences {
        [] => tr!("changed").to_owned(),
        [only] => only.clone(),
        [one, other] => tr!("{one}, and {other}"),
        [first, others @ ..] => trn!(
            others.len(),
            "{first}, and {count} other setting",
            "{first}, and {count} other settings",
            count = others.len()
        ),
    };
    (text, !differences.is_empty())
}

/// The name of a protocol for use in a sentence, such as "many leaders".
pub fn protocol_name(kind: ProtocolKind) -> &'static str {
    match kind {
        ProtocolKind::SingleLeader => tr!("one leader"),
        ProtocolKind::MultiLeader => tr!("many leaders"),
        ProtocolKind::Leaderless => tr!("no leader"),
    }
}

fn conflict_winner(scenario: &Scenario) -> Winner {
    scenario.settings.options.winner
}

fn describe_structure_change(before: &Scenario, after: &Scenario) -> String {
    let (old, new) = (&before.structure, &after.structure);
    if old.kind != new.kind {
        return protocol_name(new.kind).to_owned();
    }
    if before.is_chain() != after.is_chain() {
        let text = if after.is_chain() {
            tr!("a chain")
        } else {
            tr!("no chain")
        };
        return text.to_owned();
    }
    // `copies` is how many nodes hold each key. Only in a leaderless system can it differ from `nodes`.
    if old.copies != new.copies || old.nodes != new.nodes {
        let count = if old.copies == new.copies {
            new.nodes
        } else {
            new.copies
        };
        return trn!(count, "{count} copy", "{count} copies");
    }
    if old.partitions != new.partitions {
        let count = new.partitions;
        return trn!(count, "{count} partition", "{count} partitions");
    }
    if old.regions != new.regions {
        let count = new.regions;
        return trn!(count, "{count} region", "{count} regions");
    }
    if old.keys != new.keys {
        let count = new.keys;
        return trn!(count, "{count} key", "{count} keys");
    }
    let text = if old.conflicts != new.conflicts
        || conflict_winner(before) != conflict_winner(after)
    {
        match new.conflicts {
            _ if conflict_winner(after) == Winner::Edit => tr!("an edit wins over a deletion"),
            _ if conflict_winner(after) == Winner::LastToArrive => tr!("the last to arrive wins"),
            Conflicts::LastWriteWins => tr!("the last write wins"),
            Conflicts::HighestVersion => tr!("the highest version wins"),
            Conflicts::Merge => tr!("changes are merged"),
            Conflicts::Siblings => tr!("both versions stay"),
            Conflicts::Refuse => tr!("the later write is refused"),
        }
    } else if old.topology != new.topology {
        match new.topology {
            Topology::AllToAll => tr!("each leader sends to all others"),
            Topology::Ring => tr!("the leaders form a ring"),
            Topology::Star => tr!("the leaders form a star"),
        }
    } else if old.versions != new.versions {
        match new.versions {
            Versions::Timestamps => tr!("the newer timestamp wins"),
            Versions::Dotted => tr!("both versions stay"),
        }
    } else if old.promotion != new.promotion {
        match new.promotion {
            Promotion::Majority => tr!("a majority elects the leader"),
            Promotion::Reachable => tr!("a manager chooses the leader"),
        }
    } else {
        tr!("another set-up")
    };
    text.to_owned()
}

fn describe_intervention(scenario: &Scenario, intervention: &Intervention) -> String {
    let names = &scenario.names;
    let node_name = |target: &Target| match target {
        Target::Node(node) => names.node(*node),
        Target::Leader => tr!("the leader"),
    };
    let list_targets = |targets: &Targets| {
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
    let cut_from = |to: &Option<Targets>| match to {
        Some(to) => with_leading_space(
            &tr!(context: "in “cut A from B”", "from {others}", others = list_targets(to)),
        ),
        None => String::new(),
    };
    let describe_message = |which: &MessageSelector| {
        let (from, to) = (list_targets(&which.from), list_targets(&which.to));
        let name = match which.message {
            // Most of these messages carry a write, so all of them get the name of such a message.
            Some(MessageKind::Append) => message_kind_name(MessageKind::Store, None),
            Some(kind) => message_kind_name(kind, None),
            None => tr!("A message").to_owned(),
        };
        tr!(
            "{message} from {from} to {to}",
            message = uncapitalised(&name)
        )
    };
    match intervention {
        Intervention::Crash { node, .. } => {
            tr!(context: "a change, as the name of a run", "crash {who}", who = node_name(node))
        }
        Intervention::Restart(node) => {
            tr!(context: "a change, as the name of a run", "restart {who}", who = node_name(node))
        }
        Intervention::Pause(node) => {
            tr!(context: "a change, as the name of a run", "pause {who}", who = node_name(node))
        }
        Intervention::Resume(node) => {
            tr!(context: "a change, as the name of a run", "resume {who}", who = node_name(node))
        }
        Intervention::Skew { node, .. } => {
            tr!(context: "a change, as the name of a run", "set the clock of {who}", who = node_name(node))
        }
        Intervention::Cut { from, to, .. } => {
            tr!(context: "a change, as the name of a run", "cut {who}{from_others}", who = list_targets(from), from_others = cut_from(to))
        }
        Intervention::Heal { from: None, .. } => {
            tr!(context: "a change, as the name of a run", "heal all links").to_owned()
        }
        Intervention::Heal {
            from: Some(from), ..
        } => tr!(context: "a change, as the name of a run", "heal {who}", who = list_targets(from)),
        Intervention::Slow { from, by_us: 0, .. } => {
            tr!(context: "a change, as the name of a run", "{who} no longer slow", who = list_targets(from))
        }
        Intervention::Slow { from, by_us, .. } => {
            tr!(context: "a change, as the name of a run", "slow {who} by {time}", who = list_targets(from), time = duration(*by_us))
        }
        Intervention::Drop(which) => {
            tr!(context: "a change, as the name of a run", "drop {message}", message = describe_message(which))
        }
        Intervention::Delay { which, by_us } => {
            tr!(context: "a change, as the name of a run", "hold up {message} by {time}", message = describe_message(which), time = duration(*by_us))
        }
        Intervention::Restore {
            node: Some(node), ..
        } => tr!(context: "a change, as the name of a run", "restore {who}", who = node_name(node)),
        Intervention::Restore { node: None, .. } => {
            tr!(context: "a change, as the name of a run", "restore all").to_owned()
        }
        Intervention::Promote { node, .. } => {
            tr!(context: "a change, as the name of a run", "{who} is to lead", who = names.node(*node))
        }
        Intervention::Do { client, act } => {
            let name = names.client(*client);
            match act.operation {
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
