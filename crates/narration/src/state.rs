//! Describes the state of the replicas at the cursor (the current playback time), for a caption that no author has written.
//!
//! The most urgent fact comes first. In the sentences, "done" means acknowledged, and a "copy" is a replica.
//! A `Moment` is the run at the cursor, and `moment.happened` is the number of trace records up to it.

use replication::primitives::ids::{Held, KeyId, NodeId, Place, Places, WriteId};
use replication::run::{NodeView, Role};
use replication::scenario::Promotion;
use replication::trace::{Kept, Kind, Outcome, Record};
use run_index::{AckedWrite, Moment, draws_proxy, has_lost_lease, notices_crash};
use text::language::sentences;
use text::{tr, trn};

use crate::activity;
use crate::phrases::events::describe_unflushed_loss;
use crate::phrases::places::{describe_cut, describe_side, describe_skew, group_cuts};
use crate::phrases::{full_stop, with_leading_space};
use crate::quantity::{duration, listed, timestamp};
use crate::wording::Wording;

/// How long an event counts as recent.
const RECENT_US: u64 = 1_500_000;

/// Returns one or a few sentences.
pub(crate) fn describe_state(moment: &Moment<'_>) -> String {
    let urgent = [
        describe_leadership,
        describe_recent_event,
        describe_network_cut,
        describe_siblings,
        describe_disagreeing_leaders,
        describe_diverged_statement,
    ];
    if let Some(text) = urgent.iter().find_map(|describe| describe(moment)) {
        return text;
    }
    let minor_fault = describe_minor_fault(moment).unwrap_or_default();
    if let Some((wait, acks)) = activity::describe_ack_wait(moment) {
        let value = acks.write.map(|write| moment.write_in_sentence(write));
        let (value, need) = (value.unwrap_or_default(), acks.need);
        let rule = trn!(
            need,
            "The write of {value} needs {need} copy.",
            "The write of {value} needs {need} copies."
        );
        return sentences(&[wait, rule, minor_fault]);
    }
    let has_begun = (moment.clients().iter()).any(|client| moment.last_op(client.id).is_some());
    let progress = match moment.index.acks.newest_of_any_key(moment.happened) {
        _ if let Some(operation) = activity::describe_single_operation(moment) => operation,
        Some(acked) => describe_replication_progress(moment, acked),
        None if has_begun => tr!("No write is “done” yet.").to_owned(),
        None => tr!("Nothing has been written yet.").to_owned(),
    };
    sentences(&[minor_fault, progress])
}

/// Describes an event that has just happened and leaves no lasting mark in the picture.
fn describe_recent_event(moment: &Moment<'_>) -> Option<String> {
    let is_transient = |kind: &Kind| {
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
    let record = moment.last_state_change(is_transient)?;
    if moment.now_us > record.at.0 + RECENT_US {
        return None;
    }
    let name = |node: NodeId| moment.names.node(node);
    match record.kind {
        Kind::Conflict {
            node,
            there: stored,
            came: incoming,
            kept,
            ..
        } => describe_conflict(moment, name(node), stored, incoming, kept),
        // If another record caused the restore, a crash has lost unflushed data. Otherwise a backup was restored.
        Kind::Restored { node, as_of } if record.cause.is_some() => {
            Some(describe_unflushed_loss(moment, node, as_of))
        }
        Kind::Restored { node, as_of } => Some(tr!(
            "{who}’s disk has been replaced by a copy as of {time}: what came after that is gone there.",
            who = name(node),
            time = timestamp(as_of.0)
        )),
        Kind::NothingToRestore { node } => Some(tr!(
            "There is no backup to restore {who} from.",
            who = name(node)
        )),
        // The end of a request counts as a state change only if the client got no answer, or if the log position that its session
        // token names is lost.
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
        Kind::Dropped | Kind::Delayed { .. } => describe_message_fault(moment, record),
        Kind::Installed { node, .. } => Some(tr!(
            "{who} has installed a snapshot, since the log no longer reaches back to where it was.",
            who = name(node)
        )),
        _ => None,
    }
}

/// `stored` is the write that `replica` had (`Kept::There`), and `incoming` the one that has arrived (`Kept::Came`).
fn describe_conflict(
    moment: &Moment<'_>,
    replica: &str,
    stored: WriteId,
    incoming: WriteId,
    kept: Kept,
) -> Option<String> {
    let (won, lost) = match kept {
        Kept::There | Kept::Refused => (stored, incoming),
        Kept::Came => (incoming, stored),
        // Both values stay, side by side. The picture shows that, so it needs no sentence.
        Kept::Both => return None,
        Kept::Merged => {
            return Some(tr!(
                "{replica} has merged {one} and {other}. Neither writer had seen the other’s write, and both count.",
                one = moment.write_in_sentence(stored),
                other = moment.write_in_sentence(incoming),
            ));
        }
    };
    let resolution = match kept {
        Kept::Refused => tr!("The other write is refused.").to_owned(),
        _ => tr!(
            "The other write is dropped{although}.",
            although = although_acked_clause(moment, lost)
        ),
    };
    let (won, lost) = (
        moment.write_in_sentence(won),
        moment.write_in_sentence(lost),
    );
    Some(sentences(&[
        tr!("A conflict: {won} wins over {lost}."),
        resolution,
    ]))
}

/// Says that the script or the visitor has dropped or delayed a message.
pub(crate) fn describe_message_fault(moment: &Moment<'_>, record: &Record) -> Option<String> {
    let (_, message) = moment.message(record.cause?)?;
    let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
    let is_sender_down =
        (moment.nodes().iter()).any(|node| !node.up && message.from == Place::Node(node.id));
    Some(match record.kind {
        Kind::Dropped if is_sender_down => {
            tr!("{from} has crashed, and its last messages are lost.")
        }
        Kind::Dropped => tr!("A message from {from} to {to} was dropped."),
        _ => tr!("A message from {from} to {to} was held up."),
    })
}

/// ", although Alice heard “done”", if a client heard it.
fn although_acked_clause(moment: &Moment<'_>, write: WriteId) -> String {
    if let Some(entry) = moment.index.writes.get(write)
        && let Some(end) = moment.request_end(entry.op)
        && matches!(end.outcome, Outcome::Written { .. })
    {
        let who = moment.names.client(entry.op.client);
        return tr!(", although {who} heard “done”");
    }
    String::new()
}

fn describe_network_cut(moment: &Moment<'_>) -> Option<String> {
    let (from, to, both_ways) = group_cuts(&moment.run.links()).first().copied()?;
    if !both_ways {
        let (one, other) = (
            describe_side(moment, from, to),
            describe_side(moment, to, from),
        );
        return Some(tr!(
            "Messages from {one} to {other} are lost; the other way they arrive."
        ));
    }
    let has_leader = |side: Places| {
        let mut nodes = moment
            .replicas()
            .filter(|node| side.contains(Place::Node(node.id)));
        nodes.any(|node| node.up && !node.paused && moment.is_leader(node.id))
    };
    let mut clause = describe_cut(moment, from, to);
    if !moment.has_logs() && has_leader(from) && has_leader(to) {
        let more =
            tr!(context: "each side of a cut", "; each goes on saying “done” for what reaches it");
        clause = tr!("{clause}{more}");
    }
    Some(full_stop(&clause))
}

/// Lists the concurrent versions of a key, at the replica that has most of them.
fn describe_siblings(moment: &Moment<'_>) -> Option<String> {
    let replica = moment.replicas().max_by_key(|node| node.siblings.len())?;
    let (key, _) = replica.siblings.first()?;
    let versions: Vec<Held> =
        Moment::values_with_siblings(&replica.held, &replica.siblings, *key).collect();
    let labels: Vec<String> = versions
        .iter()
        .map(|held| moment.value_in_sentence(*key, held.value))
        .collect();
    let numerals = [
        tr!(context: "before “versions”", "Two"),
        tr!(context: "before “versions”", "Three"),
        tr!(context: "before “versions”", "Four"),
        tr!(context: "before “versions”", "Five"),
    ];
    let count = numerals
        .get(versions.len().saturating_sub(2))
        .copied()
        .unwrap_or(tr!(context: "before “versions”", "Many"));
    Some(tr!(
        "{count} versions of {key} stand side by side: {values}.",
        key = moment.names.key(*key),
        values = listed(&labels)
    ))
}

/// With many leaders: says that they show different written values for a key.
fn describe_disagreeing_leaders(moment: &Moment<'_>) -> Option<String> {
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
        let mut leaders_by_value: Vec<(Held, Vec<&str>)> = Vec::new();
        for leader in &leaders {
            let (current, name) = (held(leader), moment.names.node(leader.id));
            match leaders_by_value.iter_mut().find(|(known, _)| known.value == current.value) {
                Some((_, names)) => names.push(name),
                None => leaders_by_value.push((current, vec![name])),
            }
        }
        let written_values = leaders_by_value
            .iter()
            .filter(|(held, _)| held.write.is_some())
            .count();
        if written_values < 2 {
            return None;
        }
        let parts: Vec<String> = leaders_by_value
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

/// Describes a fault that is not urgent enough to be the only sentence.
fn describe_minor_fault(moment: &Moment<'_>) -> Option<String> {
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
            ahead_or_behind = describe_skew(node.skew_us)
        ));
    }
    let links = moment.run.links();
    if let Some(link) = links.iter().find(|link| link.slow_us > 0) {
        let both_ways = links
            .iter()
            .any(|other| (other.from, other.to) == (link.to, link.from));
        let (from, to) = (moment.place_name(link.from), moment.place_name(link.to));
        let slow = duration(link.slow_us);
        let and_elsewhere = if links.len() > 1 + usize::from(both_ways) {
            with_leading_space(tr!(context: "on other links too", "and elsewhere"))
        } else {
            String::new()
        };
        return Some(if both_ways {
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

/// Says that replicas have different values for one write, because each has evaluated the statement for itself.
fn describe_diverged_statement(moment: &Moment<'_>) -> Option<String> {
    if !moment.has_logs() {
        return None;
    }
    (0..moment.structure.keys).map(KeyId).find_map(|key| {
        let held = |node: &NodeView| node.held.get(usize::from(key.0)).copied();
        let leader = moment.replicas().find(|node| moment.is_leader(node.id))?;
        let at_leader = held(leader).filter(|held| held.write.is_some())?;
        let other = moment.replicas().find(|node| {
            held(node).is_some_and(|held| held.write == at_leader.write && held.value != at_leader.value)
        })?;
        Some(tr!(
            "{write} has become {value} at {replica} and {other_value} at {other_replica}: the replicas no longer agree on {key}, and nothing tells them.",
            write = moment.request_label(at_leader.write?),
            value = moment.value_in_sentence(key, at_leader.value),
            replica = moment.names.node(leader.id),
            other_value = moment.value_in_sentence(key, held(other)?.value),
            other_replica = moment.names.node(other.id),
            key = moment.names.key(key)
        ))
    })
}

/// With one leader: describes a split brain, a leader that does not serve, or a missing leader.
fn describe_leadership(moment: &Moment<'_>) -> Option<String> {
    if !moment.has_logs() || moment.is_multi_leader() {
        return None;
    }
    if let Some(deposed) = moment.replicas().find(|node| moment.is_deposed(node)) {
        let log = deposed.logs.iter().find(|log| log.role == Role::Leader)?;
        let (leader, leader_log) = moment.leader(log.partition)?;
        let (who, epoch) = (moment.names.node(leader), leader_log.epoch);
        let (old_leader, old_epoch) = (moment.names.node(deposed.id), log.epoch);
        return Some(if log.serving {
            tr!(
                "{who} leads, in epoch {epoch}. {old_leader} does not know it yet, and believes that it still leads in epoch {old_epoch}."
            )
        } else {
            tr!(
                "{who} leads, in epoch {epoch}. {old_leader} does not know it yet; its lease is over, and it answers nobody."
            )
        });
    }
    let not_serving = moment
        .replicas()
        .find_map(|node| Some((node, has_lost_lease(moment, node)?)));
    if let Some((node, is_lease_over)) = not_serving {
        let name = moment.names.node(node.id);
        return Some(if is_lease_over {
            tr!("{name} can’t reach a majority; its lease is over, and it answers nobody.")
        } else if moment.run.settings().fencing.is_none() {
            tr!("{name} leads, and applies its backlog before it says “done”.")
        } else {
            tr!(
                "{name} leads, and waits until all older leases are over before it says “done” or serves."
            )
        });
    }
    describe_failover(moment)
}

/// Says since when a partition has had no leader, and how far the failover has got. `None` if each has a leader.
fn describe_failover(moment: &Moment<'_>) -> Option<String> {
    let leaderless = moment
        .partitions()
        .find(|partition| moment.leader(*partition).is_none())?;
    let last_leader = moment.last_leader_log(leaderless)?;
    let name = moment.names.node(last_leader.node);
    let candidate = moment
        .replicas()
        .find(|node| node.up && node.role == Role::Candidate);
    let has_noticed = |node: &NodeView| {
        node.up && !node.paused && notices_crash(moment, last_leader.node, node.id)
    };
    let up = moment.replicas().filter(|node| node.up).count();
    let can_elect = 2 * up > usize::from(moment.structure.nodes);
    let noticing_manager = moment.managers().find(|manager| has_noticed(manager));
    let next_step = if moment.structure.promotion == Promotion::Majority && !can_elect {
        tr!("An election needs a majority, and too few copies are up.").to_owned()
    } else if let Some(node) = candidate {
        let epoch = node.logs.first().map_or(0, |log| log.epoch);
        tr!(
            "{who} asks the others for epoch {epoch}.",
            who = moment.names.node(node.id)
        )
    } else if let Some(manager) = noticing_manager {
        tr!(
            "The {manager} has noticed the crash.",
            manager = moment.names.node(manager.id)
        )
    } else if let Some(manager) = moment.managers().next() {
        tr!(
            "The {manager} has not noticed yet, or is asking the other replicas which writes they have.",
            manager = moment.names.node(manager.id)
        )
    } else if moment.replicas().any(has_noticed) {
        tr!("The followers have noticed the crash.").to_owned()
    } else {
        tr!("The followers have not noticed yet, or will soon elect a new leader.").to_owned()
    };
    let outage = match moment.down_since_us(last_leader.node) {
        Some(since) if !moment.nodes()[usize::from(last_leader.node.0)].up => {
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
    Some(sentences(&[outage, next_step]))
}

/// Whether a node is a proxy that the stage leaves out. A caption does not name it then.
fn is_hidden_proxy(moment: &Moment<'_>, node: NodeId) -> bool {
    moment.structure.proxy() == Some(node) && !draws_proxy(moment.run.scenario())
}

/// Says who has acknowledged a write, and which replicas have it.
fn describe_replication_progress(moment: &Moment<'_>, acked: &AckedWrite) -> String {
    let acker = moment.names.node(acked.by);
    let who = if !moment.is_leader(acked.by) {
        as_subject(acker)
    } else if moment.is_multi_leader() {
        tr!("The leader of {region}", region = acker)
    } else {
        tr!("The leader").to_owned()
    };
    let value = moment.write_in_sentence(acked.write);
    let ack_sentence =
        if moment.run.scenario().clients_coordinate() || is_hidden_proxy(moment, acked.by) {
            tr!("The write of {value} is “done”.")
        } else {
            tr!("{who} said “done” for {value}.")
        };
    let Some(key) = moment.index.writes.get(acked.write).map(|entry| entry.key) else {
        return ack_sentence;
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
    let has_later_write = |node: &NodeView| {
        let mut stored = moment.stored_values(node, key);
        moment.covers(node, key, Some(acked.version))
            && stored.all(|held| held.write != Some(acked.write))
    };
    let spread_sentence = match (holders.len(), lacking.len()) {
        _ if let Some(surfaced) = moment.unacked_overwrite(key, acked) => {
            // A number at the start would run into that of the write before it.
            let some_copies = match surfaced.replica_count {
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
        (_, 0) if moment.replicas().any(has_later_write) => {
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
    sentences(&[ack_sentence, spread_sentence])
}

/// A name at the beginning of a sentence. A lowercase name is a role, and gets an article: "The proxy".
fn as_subject(name: &str) -> String {
    if name.starts_with(char::is_lowercase) {
        tr!(context: "before a role such as manager or proxy", "The {role}", role = name)
    } else {
        name.to_owned()
    }
}
