//! The text alternative of the stage, for screen readers and terminals.
//!
//! The *stage* is the picture of nodes and clients. A `Moment` is a simulated run at its *cursor*, the playback position. `tr!`
//! translates a text, and its `context` is a hint for translators.

use narration::phrases::places::{describe_side, group_cuts};
use narration::quantity::{duration, listed, timestamp};
use narration::{Wording, describe_expected_values};
use replication::primitives::ids::{KeyId, Value, WriteId};
use replication::run::{NodeView, Role, Run};
use replication::trace::MessageKind;
use run_index::{Lag, Moment};
use text::language::sentences;
use text::{tr, trn};

use crate::index::SceneIndex;
use crate::stage::notes::health;
use crate::stage::replicas::aria_text::replicated_keys;
use crate::stage::{backups, people};

/// Describes the stage in lines of text: the time, each client, each node, the links, the backups and the messages in flight.
pub fn text_alternative(run: &dyn Run, index: &SceneIndex) -> Vec<String> {
    let moment = Moment::new(run, index);
    let time = timestamp(moment.now_us);
    let mut lines = vec![tr!(context: "a moment of the run", "At {time}.")];
    for client in moment.clients() {
        let (who, doing) = (
            moment.names.client(client.id),
            people::describe_activity(&moment, client),
        );
        let session = people::session_text(&moment, client);
        let and_more = session.map_or(String::new(), |text| tr!(", and {said}", said = text.aria));
        lines.push(tr!(context: "who does what", "{who} {doing}{and_more}."));
    }
    for node in moment.real_nodes() {
        lines.push(node_line(&moment, node));
    }
    lines.extend(describe_expected_values(run, index));
    lines.extend(link_lines(&moment));
    lines.extend(backups::summary(&moment));
    lines.extend(in_flight_line(&moment));
    lines
}

/// Which links are cut, and which are slow.
fn link_lines(moment: &Moment<'_>) -> Vec<String> {
    let links = moment.run.links();
    // Each cut separates two sets of nodes and clients. `describe_side` names the first set that it is given.
    let cut = group_cuts(&links)
        .into_iter()
        .map(|(from, to, is_two_way)| {
            let (from, to) = (
                describe_side(moment, from, to),
                describe_side(moment, to, from),
            );
            if is_two_way {
                tr!(context: "a network link", "Cut: {from} from {to}.")
            } else {
                tr!(context: "a network link", "Cut one way: from {from} to {to}.")
            }
        });
    let mut lines: Vec<String> = cut.collect();
    let slow = links.iter().filter(|link| link.slow_us > 0).map(|link| {
        let (from, to) = (moment.place_name(link.from), moment.place_name(link.to));
        tr!(context: "a network link", "{from} to {to} (+{time})", time = duration(link.slow_us))
    });
    let slow: Vec<String> = slow.collect();
    if !slow.is_empty() {
        lines.push(tr!(context: "a network link", "Slow: {links}.", links = listed(&slow)));
    }
    lines
}

/// A node's role, values, pending requests and health.
fn node_line(moment: &Moment<'_>, node: &NodeView) -> String {
    let mut parts = role_phrases(moment, node);
    let keys = replicated_keys(moment, node).into_iter();
    let values: Vec<String> = keys.map(|key| value_phrase(moment, node, key)).collect();
    if !values.is_empty() {
        let values = listed(&values);
        parts.push(if node.up {
            tr!(context: "said of a replica", "shows {values}")
        } else {
            tr!(context: "said of a replica", "would show {values}")
        });
    }
    let pending = if node.up { &node.waiting[..] } else { &[] };
    for waiting in pending {
        let what = match waiting.write {
            Some(write) => format!("#{}", write.0),
            None => tr!(context: "noun: a client’s request", "a read").to_owned(),
        };
        // How many responses the request has, and how many it needs.
        let (have, need) = (waiting.have, waiting.need);
        parts.push(tr!(context: "said of a replica that waits for answers", "has {have} of {need} for {what}"));
    }
    if parts.is_empty() {
        parts.push(tr!(context: "said of a replica", "holds no copy").to_owned());
    }
    let (who, does) = (moment.names.node(node.id), listed(&parts));
    let mut line = vec![tr!(context: "who does what", "{who} {does}.")];
    for note in health::notes(moment, node) {
        line.push(tr!("Also, {clause}.", clause = note.aria));
    }
    sentences(&line)
}

fn role_phrases(moment: &Moment<'_>, node: &NodeView) -> Vec<String> {
    let mut parts = Vec::new();
    if !node.up {
        parts.push(tr!(context: "said of a replica", "is down").to_owned());
    } else if node.role == Role::Manager {
        parts.push(tr!("watches the leader and holds nothing").to_owned());
    } else if moment.is_multi_leader() {
        if moment.is_leader(node.id) {
            parts.push(tr!(context: "said of a replica", "leads its region").to_owned());
        }
        parts.extend(lag_phrase(moment, node));
    } else if moment.is_deposed(node) {
        parts.push(tr!("believes that it leads, and was replaced").to_owned());
    } else if moment.is_leader(node.id) {
        let epoch = node.logs.iter().map(|log| log.epoch).max().unwrap_or(0);
        parts.push(tr!(context: "said of a replica", "leads in epoch {epoch}"));
    } else {
        match node.role {
            Role::Proxy => parts.push(tr!(context: "said of a replica", "coordinates").to_owned()),
            Role::Candidate => {
                parts.push(tr!(context: "said of a replica", "asks to lead").to_owned())
            }
            _ => parts.extend(lag_phrase(moment, node)),
        }
    }
    if node.up && node.paused {
        parts.push(tr!(context: "said of a replica", "is paused").to_owned());
    }

    parts
}

fn value_phrase(moment: &Moment<'_>, node: &NodeView, key: KeyId) -> String {
    let (name, held) = (moment.names.key(key), node.held[usize::from(key.0)]);
    if held.write.is_none() && held.value == Value::Absent {
        return tr!(context: "in “shows no …”: the key has no value", "no {key}", key = name);
    }
    let value = moment.siblings_text(&node.held, &node.siblings, key);
    tr!(context: "a key and its value", "{key} {value}", key = name)
}

fn lag_phrase(moment: &Moment<'_>, node: &NodeView) -> Option<String> {
    let Lag {
        entries, age_us, ..
    } = moment.replica_lag(node)?;

    Some(match entries {
        0 => tr!(context: "said of a replica", "is caught up").to_owned(),
        _ => {
            let entries = if moment.is_multi_leader() {
                trn!(entries, "{entries} write", "{entries} writes")
            } else {
                trn!(context: "of a log", entries, "{entries} entry", "{entries} entries")
            };
            tr!(context: "said of a replica", "is {entries} and {time} behind", time = duration(age_us))
        }
    })
}

/// The writes and snapshots in flight, in one line.
fn in_flight_line(moment: &Moment<'_>) -> Option<String> {
    let mut phrases: Vec<String> = Vec::new();
    for seq in moment.in_flight() {
        let Some((_, message)) = moment.message(*seq) else {
            continue;
        };
        let carries_write = matches!(
            message.kind,
            MessageKind::Write
                | MessageKind::Append
                | MessageKind::Store
                | MessageKind::Replicate
                | MessageKind::Hint
                | MessageKind::Handoff
                | MessageKind::Repair
        );
        let to = || moment.place_name(message.to);
        if message.kind == MessageKind::Snapshot {
            phrases.push(tr!(context: "a message on its way", "a snapshot to {to}", to = to()));
        } else if carries_write && let Some(WriteId(number)) = message.carries.write {
            phrases.push(tr!(context: "a message on its way", "#{number} to {to}", to = to()));
        }
    }
    phrases.dedup();
    (!phrases.is_empty()).then(|| tr!("On the wire: {messages}.", messages = listed(&phrases)))
}
