//! The stage in plain lines, for screen readers and terminals.

use narration::phrases::places::{cuts, places};
use narration::quantity::{duration, listed, timestamp};
use narration::{Wording, true_values};
use replication::primitives::ids::{KeyId, Value};
use replication::run::{NodeView, Role, Run};
use replication::trace::MessageKind;
use run_index::{Lag, Moment};
use text::language::sentences;
use text::{tr, trn};

use crate::index::SceneIndex;
use crate::stage::notes::health;
use crate::stage::people;

/// The stage in plain lines, for screen readers and terminals.
pub fn text_alternative(run: &dyn Run, index: &SceneIndex) -> Vec<String> {
    let moment = Moment::new(run, index);
    let mut lines =
        vec![tr!(context: "a moment of the run", "At {time}.", time = timestamp(moment.now_us))];
    lines.extend(moment.clients().iter().map(|client| {
        let doing = people::doing(&moment, client);
        let aside = people::aside(&moment, client);
        let aside = aside.map_or(String::new(), |(_, said)| tr!(", and {said}"));
        tr!(context: "who does what", "{who} {doing}{and_more}.", who = moment.names.client(client.id), and_more = aside)
    }));
    lines.extend(
        moment
            .real_nodes()
            .iter()
            .map(|node| node_line(&moment, node)),
    );
    lines.extend(true_values(run, index));
    lines.extend(link_lines(&moment));
    let backups = crate::stage::backups::words(&moment);
    lines.extend(backups);
    lines.extend(flying(&moment));
    lines
}

/// Which links are cut, and which are slow.
fn link_lines(moment: &Moment<'_>) -> Vec<String> {
    let links = moment.run.links();
    let cut = cuts(&links).into_iter().map(|(from, to, both)| {
        let (from, to) = (places(moment, from, to), places(moment, to, from));
        if both {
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

fn node_line(moment: &Moment<'_>, node: &NodeView) -> String {
    let name = moment.names.node(node.id);
    let mut parts = Vec::new();
    if !node.up {
        parts.push(tr!(context: "said of a replica", "is down").to_owned());
    } else if node.role == Role::Manager {
        parts.push(tr!("watches the leader and holds nothing").to_owned());
    } else if moment.is_multi_leader() {
        if moment.is_leader(node.id) {
            parts.push(tr!(context: "said of a replica", "leads its region").to_owned());
        }
        parts.extend(behind_words(moment, node));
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
            _ => parts.extend(behind_words(moment, node)),
        }
    }
    if node.up && node.paused {
        parts.push(tr!(context: "said of a replica", "is paused").to_owned());
    }

    let keys = (0..moment.structure.keys).map(KeyId);
    let held = keys.filter(|key| {
        moment.replicas_of(*key).contains(&node.id) && node.held.len() > usize::from(key.0)
    });
    let values: Vec<String> = held
        .map(|key| {
            let name = moment.names.key(key);
            let first = node.held[usize::from(key.0)];
            match (first.write, first.value) {
                (None, Value::Absent) => {
                    tr!(context: "in “shows no …”: the key has no value", "no {key}", key = name)
                }
                _ => {
                    let held = moment.siblings_text(&node.held, &node.siblings, key);
                    tr!(context: "a key and its value", "{key} {value}", key = name, value = held)
                }
            }
        })
        .collect();
    if !values.is_empty() {
        let values = listed(&values);
        parts.push(if node.up {
            tr!(context: "said of a replica", "shows {values}")
        } else {
            tr!(context: "said of a replica", "would show {values}")
        });
    }
    for waiting in node.waiting.iter().filter(|_| node.up) {
        let what = waiting.write.map_or(
            tr!(context: "noun: a client’s request", "a read").to_owned(),
            |write| format!("#{}", write.0),
        );
        parts.push(tr!(
            context: "said of a replica that waits for answers", "has {have} of {need} for {what}",
            have = waiting.have, need = waiting.need
        ));
    }
    if parts.is_empty() {
        parts.push(tr!(context: "said of a replica", "holds no copy").to_owned());
    }
    let mut all =
        vec![tr!(context: "who does what", "{who} {does}.", who = name, does = listed(&parts))];
    for note in health::notes(moment, node) {
        all.push(tr!("Also, {clause}.", clause = note.said));
    }
    sentences(&all)
}

fn behind_words(moment: &Moment<'_>, node: &NodeView) -> Option<String> {
    let Lag { entries, us, .. } = moment.replica_lag(node)?;

    Some(match entries {
        0 => tr!(context: "said of a replica", "is caught up").to_owned(),
        _ => {
            let entries = if moment.is_multi_leader() {
                trn!(entries, "{entries} write", "{entries} writes")
            } else {
                trn!(context: "of a log", entries, "{entries} entry", "{entries} entries")
            };
            tr!(context: "said of a replica", "is {entries} and {time} behind", time = duration(us))
        }
    })
}

/// The messages on the wire, in one line.
fn flying(moment: &Moment<'_>) -> Option<String> {
    let mut writes: Vec<String> = Vec::new();
    for seq in moment.in_flight() {
        let Some((_, message)) = moment.message(*seq) else {
            continue;
        };
        let carries_one = matches!(
            message.kind,
            MessageKind::Write
                | MessageKind::Append
                | MessageKind::Store
                | MessageKind::Replicate
                | MessageKind::Hint
                | MessageKind::Handoff
                | MessageKind::Repair
        );
        if message.kind == MessageKind::Snapshot {
            writes.push(tr!(context: "a message on its way", "a snapshot to {to}", to = moment.place_name(message.to)));
        }
        if carries_one && let Some(write) = message.carries.write {
            writes.push(tr!(context: "a message on its way", "#{number} to {to}", number = write.0, to = moment.place_name(message.to)));
        }
    }
    writes.dedup();
    (!writes.is_empty()).then(|| tr!("On the wire: {messages}.", messages = listed(&writes)))
}
