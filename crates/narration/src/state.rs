//! What is going on at the cursor, in one or two sentences: the most urgent thing first.

use replication::primitives::ids::{Held, KeyId, NodeId, Place, Places, WriteId};
use replication::run::{NodeView, Role};
use replication::scenario::Promotion;
use replication::trace::{Kept, Kind, Outcome, Record};
use run_index::{Acked, Moment, draws_proxy, lease_over, notices_crash};
use text::language::sentences;
use text::{tr, trn};

use crate::activity;
use crate::phrases::places::{ahead, cut_off, cuts, places};
use crate::phrases::{added, full_stop};
use crate::quantity::{duration, listed, timestamp};
use crate::wording::Wording;

/// How long a recent event still counts as what is going on, in microseconds.
const NEWS_US: u64 = 1_500_000;

/// What is going on, in one or a few sentences: the most urgent thing first.
pub(crate) fn state_words(moment: &Moment<'_>) -> String {
    let urgent = [
        leadership_words,
        news_words,
        cut_words,
        sibling_words,
        parted_words,
        diverged_words,
    ];
    if let Some(words) = urgent.iter().find_map(|words| words(moment)) {
        return words;
    }
    let trouble = trouble_words(moment).unwrap_or_default();
    if let Some((waits, acks)) = activity::wait(moment) {
        let value = acks
            .write
            .map(|write| moment.write_in_sentence(write))
            .unwrap_or_default();
        let need = acks.need;
        let rule = trn!(
            need,
            "The write of {value} needs {need} copy.",
            "The write of {value} needs {need} copies."
        );
        return sentences(&[waits, rule, trouble]);
    }
    let has_begun = moment
        .clients()
        .iter()
        .any(|client| moment.last_op(client.id).is_some());
    let ordinary = match moment.index.acks.newest_of_any_key(moment.happened) {
        _ if let Some(operation) = activity::single_operation(moment) => operation,
        Some(acked) => progress_words(moment, acked),
        None if has_begun => tr!("No write is “done” yet.").to_owned(),
        None => tr!("Nothing has been written yet.").to_owned(),
    };
    sentences(&[trouble, ordinary])
}

/// What has just happened and can't be seen for long.
fn news_words(moment: &Moment<'_>) -> Option<String> {
    let is_news = |kind: &Kind| {
        matches!(
            kind,
            Kind::Conflict { .. }
                | Kind::Restored { .. }
                | Kind::NothingToRestore { .. }
                | Kind::Ended { .. }
                | Kind::Installed { .. }
                | Kind::Dropped
                | Kind::Delayed { .. }
        )
    };
    let record = moment.last_state_change(is_news)?;
    if moment.now_us > record.at.0 + NEWS_US {
        return None;
    }
    let node = |node: NodeId| moment.names.node(node);
    match record.kind {
        Kind::Conflict {
            node: at,
            there,
            came,
            kept,
            ..
        } => {
            let (won, lost) = match kept {
                Kept::There | Kept::Refused => (there, came),
                Kept::Came => (came, there),
                // Values that exist side by side can be seen on the stage.
                Kept::Both => return None,
                Kept::Merged => {
                    return Some(tr!(
                        "{replica} has merged {one} and {other}. Neither writer had seen the other’s write, and both count.",
                        replica = node(at),
                        one = moment.write_in_sentence(there),
                        other = moment.write_in_sentence(came),
                    ));
                }
            };
            let fate = match kept {
                Kept::Refused => tr!("The other write is refused.").to_owned(),
                _ => tr!(
                    "The other write is dropped{although}.",
                    although = told_done(moment, lost)
                ),
            };
            let (won, lost) = (
                moment.write_in_sentence(won),
                moment.write_in_sentence(lost),
            );
            Some(sentences(&[
                tr!("A conflict: {won} wins over {lost}."),
                fate,
            ]))
        }
        Kind::Restored { node, as_of } if record.cause.is_some() => {
            Some(crate::phrases::events::unflushed(moment, node, as_of))
        }
        Kind::Restored { node: at, as_of } => Some(tr!(
            "{who}’s disk has been replaced by a copy as of {time}: what came after that is gone there.",
            who = node(at),
            time = timestamp(as_of.0)
        )),
        Kind::NothingToRestore { node: at } => Some(tr!(
            "There is no backup to restore {who} from.",
            who = node(at)
        )),
        Kind::Ended { op, outcome } => {
            let name = moment.names.client(op.client);
            if outcome == Outcome::Unknown {
                let value = moment.write_in_sentence(moment.write_of(op)?);
                return Some(tr!(
                    "{name} got no answer for {value}. Perhaps the write is stored, or will be stored later."
                ));
            }
            Some(tr!(
                "{name} is told that the position is lost: no replica still has what {name} saw."
            ))
        }
        Kind::Dropped | Kind::Delayed { .. } => disturbed_words(moment, record),
        Kind::Installed { node: at, .. } => Some(tr!(
            "{who} has installed a snapshot, since the log no longer reaches back to where it was.",
            who = node(at)
        )),
        _ => None,
    }
}

/// That somebody has dropped a message, or held it up.
pub(super) fn disturbed_words(moment: &Moment<'_>, record: &Record) -> Option<String> {
    let (_, message) = moment.message(record.cause?)?;
    let (from, to) = (
        moment.place_name(message.from),
        moment.place_name(message.to),
    );
    Some(match record.kind {
        Kind::Dropped
            if moment
                .nodes()
                .iter()
                .any(|it| !it.up && message.from == Place::Node(it.id)) =>
        {
            tr!("{from} has crashed, and its last messages are lost.")
        }
        Kind::Dropped => tr!("A message from {from} to {to} was dropped."),
        _ => tr!("A message from {from} to {to} was held up."),
    })
}

/// ", although Alice heard “done”", if a client heard it.
fn told_done(moment: &Moment<'_>, write: WriteId) -> String {
    let told = moment.index.writes.get(write).and_then(|facts| {
        matches!(moment.end_of(facts.op)?.outcome, Outcome::Written { .. })
            .then_some(facts.op.client)
    });
    match told {
        Some(client) => tr!(
            ", although {who} heard “done”",
            who = moment.names.client(client)
        ),
        None => String::new(),
    }
}

/// Who is cut off from whom.
pub(super) fn cut_words(moment: &Moment<'_>) -> Option<String> {
    let (from, to, both) = cuts(&moment.run.links()).first().copied()?;
    if !both {
        let (one, other) = (places(moment, from, to), places(moment, to, from));
        return Some(tr!(
            "Messages from {one} to {other} are lost; the other way they arrive."
        ));
    }
    let leads = |side: Places| {
        let mut nodes = moment
            .replicas()
            .filter(|node| side.contains(Place::Node(node.id)));
        nodes.any(|node| node.up && !node.paused && moment.is_leader(node.id))
    };
    let mut clause = cut_off(moment, from, to);
    if !moment.has_logs() && leads(from) && leads(to) {
        let more =
            tr!(context: "each side of a cut", "; each goes on saying “done” for what reaches it");
        clause = tr!("{clause}{more}");
    }
    Some(full_stop(&clause))
}

/// Several values that exist side by side.
fn sibling_words(moment: &Moment<'_>) -> Option<String> {
    let most = moment.replicas().max_by_key(|node| node.siblings.len())?;
    let (key, _) = most.siblings.first()?;
    let all: Vec<Held> = Moment::values_with_siblings(&most.held, &most.siblings, *key).collect();
    let words: Vec<String> = all
        .iter()
        .map(|held| moment.value_in_sentence(*key, held.value))
        .collect();
    let many = [
        tr!(context: "before “versions”", "Two"),
        tr!(context: "before “versions”", "Three"),
        tr!(context: "before “versions”", "Four"),
        tr!(context: "before “versions”", "Five"),
    ];
    let count = many
        .get(all.len().saturating_sub(2))
        .copied()
        .unwrap_or(tr!(context: "before “versions”", "Many"));
    Some(tr!(
        "{count} versions of {key} stand side by side: {values}.",
        key = moment.names.key(*key),
        values = listed(&words)
    ))
}

/// Leaders that show different values of a key, although clients heard “done” for each of them.
fn parted_words(moment: &Moment<'_>) -> Option<String> {
    if !moment.is_multi_leader() {
        return None;
    }
    let leaders: Vec<&NodeView> = moment
        .replicas()
        .filter(|node| moment.is_leader(node.id))
        .collect();
    (0..moment.structure.keys).map(KeyId).find_map(|key| {
        let held = |node: &NodeView| {
            node.held
                .get(usize::from(key.0))
                .copied()
                .unwrap_or_default()
        };
        let mut shown: Vec<(Held, Vec<&str>)> = Vec::new();
        for leader in &leaders {
            let (own, name) = (held(leader), moment.names.node(leader.id));
            match shown.iter_mut().find(|(known, _)| known.value == own.value) {
                Some((_, names)) => names.push(name),
                None => shown.push((own, vec![name])),
            }
        }
        let written = shown
            .iter()
            .filter(|(held, _)| held.write.is_some())
            .count();
        if written < 2 {
            return None;
        }
        let parts: Vec<String> = shown
            .iter()
            .map(|(held, names)| tr!(context: "a value in some regions", "{value} in {regions}", value = moment.value_in_sentence(key, held.value), regions = listed(names)))
            .collect();
        Some(tr!(
            "The value of {key} is {values}: the copies have not all heard of each other’s writes yet.",
            key = moment.names.key(key),
            values = listed(&parts)
        ))
    })
}

/// A problem that is not urgent enough to be the only sentence.
fn trouble_words(moment: &Moment<'_>) -> Option<String> {
    let name = |node: &NodeView| moment.names.node(node.id);
    if let Some(node) = moment.nodes().iter().find(|node| node.up && node.paused) {
        return Some(tr!("{who} is paused: new messages wait.", who = name(node)));
    }
    let stopped = |node: &&NodeView| node.up && node.logs.iter().any(|log| log.stopped);
    if let Some(node) = moment.replicas().find(stopped) {
        return Some(tr!(
            "{who} has stopped, since it can’t apply what it was sent.",
            who = name(node)
        ));
    }
    let hints = moment
        .replicas()
        .flat_map(|node| node.hints.iter().map(move |hint| (node, hint)));
    if let Some((node, hint)) = hints.last() {
        let home = moment.names.node(hint.home);
        return Some(tr!(
            "{who} keeps a hint for {home}: {value}.",
            who = name(node),
            value = moment.write_in_sentence(hint.write)
        ));
    }
    if let Some(client) = moment.clients().iter().find(|client| client.evicted != 0) {
        let nodes = moment
            .replicas()
            .filter(|node| client.evicted & node.id.bit() != 0);
        let nodes: Vec<&str> = nodes.map(name).collect();
        return Some(tr!(
            "{who} no longer reads from {replicas}, which lags too much.",
            who = moment.names.client(client.id),
            replicas = listed(&nodes)
        ));
    }
    if let Some(node) = moment.replicas().find(|node| node.skew_us != 0) {
        return Some(tr!(
            "{who}’s clock is {ahead_or_behind}.",
            who = name(node),
            ahead_or_behind = ahead(node.skew_us)
        ));
    }
    let links = moment.run.links();
    if let Some(link) = links.iter().find(|link| link.slow_us > 0) {
        let both = links
            .iter()
            .any(|other| (other.from, other.to) == (link.to, link.from));
        let (from, to) = (moment.place_name(link.from), moment.place_name(link.to));
        let slow = duration(link.slow_us);
        let and_elsewhere = if links.len() > 1 + usize::from(both) {
            added(tr!(context: "on other links too", "and elsewhere"))
        } else {
            String::new()
        };
        return Some(if both {
            tr!("Messages between {from} and {to}{and_elsewhere} take {slow} longer.")
        } else {
            tr!("Messages from {from} to {to}{and_elsewhere} take {slow} longer.")
        });
    }
    let last = moment.last_state_change(|kind| matches!(kind, Kind::BackedUp { .. }));
    let last = last.map(|record| record.kind);
    if let Some(Kind::BackedUp { worked: false, .. }) = last {
        return Some(tr!("The last backup failed, and nobody was told.").to_owned());
    }
    None
}

/// Replicas that have different values for one write, because each evaluated the statement for itself.
fn diverged_words(moment: &Moment<'_>) -> Option<String> {
    if !moment.has_logs() {
        return None;
    }
    (0..moment.structure.keys).map(KeyId).find_map(|key| {
        let held = |node: &NodeView| node.held.get(usize::from(key.0)).copied();
        let leader = moment.replicas().find(|node| moment.is_leader(node.id))?;
        let own = held(leader).filter(|held| held.write.is_some())?;
        let other = moment.replicas().find(|node| {
            held(node).is_some_and(|held| held.write == own.write && held.value != own.value)
        })?;
        Some(tr!(
            "{write} has become {value} at {replica} and {other_value} at {other_replica}: the replicas no longer agree on {key}, and nothing tells them.",
            write = moment.request_label(own.write?),
            value = moment.value_in_sentence(key, own.value),
            replica = moment.names.node(leader.id),
            other_value = moment.value_in_sentence(key, held(other)?.value),
            other_replica = moment.names.node(other.id),
            key = moment.names.key(key)
        ))
    })
}

pub(super) fn leadership_words(moment: &Moment<'_>) -> Option<String> {
    if !moment.has_logs() || moment.is_multi_leader() {
        return None;
    }
    if let Some(deposed) = moment.replicas().find(|node| moment.is_deposed(node)) {
        let log = deposed.logs.iter().find(|log| log.role == Role::Leader)?;
        let (leader, leading) = moment.leader(log.partition)?;
        if !log.serving {
            return Some(tr!(
                "{who} leads, in epoch {epoch}. {old_leader} does not know it yet; its lease is over, and it answers nobody.",
                who = moment.names.node(leader),
                epoch = leading.epoch,
                old_leader = moment.names.node(deposed.id)
            ));
        }
        return Some(tr!(
            "{who} leads, in epoch {epoch}. {old_leader} does not know it yet, and believes that it still leads in epoch {old_epoch}.",
            who = moment.names.node(leader),
            epoch = leading.epoch,
            old_leader = moment.names.node(deposed.id),
            old_epoch = log.epoch
        ));
    }
    let silent = moment
        .replicas()
        .find_map(|node| Some((node, lease_over(moment, node)?)));
    if let Some((node, over)) = silent {
        let name = moment.names.node(node.id);
        return Some(match over {
            true => {
                tr!("{name} can’t reach a majority; its lease is over, and it answers nobody.")
            }
            false if moment.run.settings().fencing.is_none() => {
                tr!("{name} leads, and applies its backlog before it says “done”.")
            }
            false => tr!(
                "{name} leads, and waits until all older leases are over before it says “done” or serves."
            ),
        });
    }
    let leaderless = moment
        .partitions()
        .find(|partition| moment.leader(*partition).is_none())?;
    let last = moment.last_leader_log(leaderless)?;
    let name = moment.names.node(last.node);
    let asks = moment
        .replicas()
        .find(|node| node.up && node.role == Role::Candidate);
    let has_noticed =
        |node: &NodeView| node.up && !node.paused && notices_crash(moment, last.node, node.id);
    let up = moment.replicas().filter(|node| node.up).count();
    let can_elect = 2 * up > usize::from(moment.structure.nodes);
    let next = match asks {
        _ if moment.structure.promotion == Promotion::Majority && !can_elect => {
            tr!("An election needs a majority, and too few copies are up.").to_owned()
        }
        Some(node) => {
            let epoch = node.logs.first().map_or(0, |log| log.epoch);
            tr!(
                "{who} asks the others for epoch {epoch}.",
                who = moment.names.node(node.id)
            )
        }
        None => match moment.managers().next() {
            _ if let Some(manager) = moment.managers().find(|it| has_noticed(it)) => {
                tr!(
                    "The {manager} has noticed the crash.",
                    manager = moment.names.node(manager.id)
                )
            }
            None if moment.replicas().any(has_noticed) => {
                tr!("The followers have noticed the crash.").to_owned()
            }
            Some(manager) => tr!(
                "The {manager} has not noticed yet, or is asking the other replicas which writes they have.",
                manager = moment.names.node(manager.id)
            ),
            None => tr!("The followers have not noticed yet, or will soon elect a new leader.")
                .to_owned(),
        },
    };
    let since = match moment.down_since_us(last.node) {
        Some(since) if !moment.nodes()[usize::from(last.node.0)].up => {
            match moment.now_us - since {
                0..1_000 => tr!("Nobody leads: {name} has just gone down."),
                down_us => tr!(
                    "Nobody leads: {name} has been down for {time}.",
                    time = duration(down_us)
                ),
            }
        }
        _ => tr!("Nobody leads.").to_owned(),
    };
    Some(sentences(&[since, next]))
}

/// Whether a node is a proxy that the stage leaves out. A caption does not name it then.
fn is_unseen(moment: &Moment<'_>, node: NodeId) -> bool {
    moment.structure.proxy() == Some(node) && !draws_proxy(moment.run.scenario())
}

/// How many replicas have the last acknowledged write.
fn progress_words(moment: &Moment<'_>, acked: &Acked) -> String {
    let by = match moment.is_leader(acked.by) {
        true if moment.is_multi_leader() => {
            tr!(
                "The leader of {region}",
                region = moment.names.node(acked.by)
            )
        }
        true => tr!("The leader").to_owned(),
        false => as_subject(moment.names.node(acked.by)),
    };
    let value = moment.write_in_sentence(acked.write);
    let said = if moment.run.scenario().clients_coordinate() || is_unseen(moment, acked.by) {
        tr!("The write of {value} is “done”.")
    } else {
        tr!("{who} said “done” for {value}.", who = by)
    };
    let Some(key) = moment.index.writes.get(acked.write).map(|facts| facts.key) else {
        return said;
    };
    let copies = moment.replicas_of(key);
    let holders = moment.holders(acked);
    let name = |node: &NodeId| {
        if moment.is_deposed(&moment.nodes()[usize::from(node.0)]) {
            tr!("The old leader")
        } else {
            moment.names.node(*node)
        }
    };
    let lacking: Vec<&str> = copies
        .iter()
        .filter(|node| !holders.contains(node))
        .map(name)
        .collect();
    let down: Vec<&str> = moment
        .replicas()
        .filter(|node| copies.contains(&node.id) && !node.up)
        .map(|node| moment.names.node(node.id))
        .collect();
    let shows_later = |node: &NodeView| {
        let mut kept = moment.stored_values(node, key);
        moment.covers(node, key, Some(acked.version))
            && kept.all(|held| held.write != Some(acked.write))
    };
    let rest = match (holders.len(), lacking.len()) {
        _ if let Some(surfaced) = moment.surfaced(key, acked) => {
            // A number at the start would run into that of the write before it.
            let some_copies = match surfaced.on {
                on if on == copies.len() => tr!("all copies").to_owned(),
                on => trn!(
                    copies.len(),
                    "{on} of {all} copies",
                    "{on} of {all} copies",
                    all = copies.len()
                ),
            };
            let value = moment.write_in_sentence(surfaced.write);
            tr!("The later write of {value} is on {some_copies}, but it was never acknowledged.")
        }
        (_, 0) if moment.replicas().any(shows_later) => {
            tr!("All copies have it, or what came after it.").to_owned()
        }
        (_, 0) if down.len() == copies.len() => {
            tr!("All copies have it, and all are down.").to_owned()
        }
        (_, 0) if !down.is_empty() => {
            trn!(
                down.len(),
                "All copies have it; {who} is down.",
                "All copies have it; {who} are down.",
                who = listed(&down)
            )
        }
        (1, 0) => tr!("Only {who} has it.", who = moment.names.node(holders[0])),
        (_, 0) => {
            if moment.replicas().all(|node| {
                !copies.contains(&node.id) || !moment.is_stale(key, &node.held, &node.siblings)
            }) {
                tr!("All copies have it and show it.").to_owned()
            } else {
                tr!("All copies have it, but some still show the old value.").to_owned()
            }
        }
        (0, _) => tr!("No disk has it.").to_owned(),
        _ if moment.is_abandoned(acked) => {
            let holders: Vec<&str> = holders
                .iter()
                .map(|node| moment.names.node(*node))
                .collect();
            let holders = listed(&holders);
            tr!("The new leader does not have it. So {holders} will have to discard it.")
        }
        (_, count) => trn!(
            count,
            "{who} does not have it yet.",
            "{who} do not have it yet.",
            who = listed(&lacking)
        ),
    };
    sentences(&[said, rest])
}

/// A name at the beginning of a sentence. One in small letters is a role: "The proxy".
fn as_subject(name: &str) -> String {
    if name.starts_with(char::is_lowercase) {
        tr!(context: "before a role such as manager or proxy", "The {role}", role = name)
    } else {
        name.to_owned()
    }
}
