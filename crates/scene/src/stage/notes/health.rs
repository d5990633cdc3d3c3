//! Notes on a replica's health, such as a lost disk, a skewed clock or unsent writes. Screen readers get these too.
//!
//! Each function returns one [`Note`] if it applies: a small card beside the replica. `Note::new` takes its subject (a CSS
//! class), its colour, and its *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. `since`
//! records when its subject last changed, which ranks it.

use narration::Wording;
use narration::phrases::places::{describe_skew, signed_skew};
use narration::quantity::listed;
use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Stream};
use replication::trace::Kind;
use run_index::{Moment, has_lost_lease};
use text::{tr, trn};

use super::groups::in_sync_set;
use super::icons::Icon;
use super::note::{Element, Note, NoteKind, ValueState};
use super::timers::clock_text;
use crate::shapes::tone::Tone;
use crate::stage::replicas::aria_text::replicated_keys;

/// The notes on a replica's health, the most urgent first. Being down or paused is not among them.
pub(in crate::stage) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    let notes = [
        lost_disk(moment, node),
        stopped_applying(moment, node),
        no_lease(moment, node),
        clock_skew(moment, node),
        unsent_writes(moment, node.id),
        hints(moment, node),
        evicted(moment, node.id),
        standby(moment, node.id),
        in_sync(moment, node),
        other_storage_version(moment, node.id),
        trimmed_log(node),
    ];
    notes.into_iter().flatten().collect()
}

fn lost_disk(moment: &Moment<'_>, replica: &NodeView) -> Option<Note> {
    let is_crash = |kind: &Kind| matches!(kind, Kind::Crashed { node, .. } if *node == replica.id);
    let crash = moment.last_state_change(is_crash)?;
    if replica.up || !matches!(crash.kind, Kind::Crashed { disk_lost, .. } if disk_lost) {
        return None;
    }
    let note = Note::new("crash", Tone::Bad, &[tr!("disk lost"), tr!("no disk")]).icon(Icon::Disk);
    Some(note.since(crash).aria(tr!("its disk is lost")))
}

/// A running replica that applies no writes, because a setting says so or because it can't apply its log.
fn stopped_applying(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let receives_writes = node.role != Role::Leader || moment.is_multi_leader();
    // `not_applying` has a bit for each replica.
    let is_listed = moment.options().not_applying & node.id.bit() != 0;
    let is_switched_off = receives_writes && is_listed;
    if !node.up || !(is_switched_off || node.logs.iter().any(|log| log.stopped)) {
        return None;
    }
    let stopped = tr!(context: "state of a replica", "stopped");
    let note = if is_switched_off {
        Note::new("stream", Tone::Bad, &[tr!("stopped applying"), stopped])
            .since(moment.last_state_change(|kind| matches!(kind, Kind::Changed { .. })))
            .aria_from_wording()
    } else {
        let wordings = [tr!("can’t apply the log"), tr!("can’t apply"), stopped];
        Note::new("stream", Tone::Bad, &wordings)
            .since(moment.last_state_change(|kind| matches!(kind, Kind::Stopped { .. })))
            .aria(tr!("it has stopped, since it can’t apply what it was sent"))
    };
    Some(note.icon(Icon::Cross))
}

/// A leader that does not serve, because its lease is over or because older leases are not.
fn no_lease(moment: &Moment<'_>, leader: &NodeView) -> Option<Note> {
    // `None` unless this is a running leader that does not serve.
    let is_lease_over = has_lost_lease(moment, leader)?;
    let note = if is_lease_over {
        let wordings = [tr!("lease over: answers nobody"), tr!("lease over")];
        // The ring is a timer with no time left.
        Note::new("lease", Tone::Bad, &wordings)
            .with(Element::Ring(0.0))
            .aria(tr!("its lease is over, and it answers nobody"))
    } else if moment.run.settings().fencing.is_some() {
        let waits = tr!(context: "state of a replica", "waits");
        Note::new("lease", Tone::Warn, &[tr!("waits for old lease"), waits])
            .icon(Icon::Clock)
            .aria(tr!("it waits until older leases are over"))
    } else {
        return None;
    };
    let change = moment.last_state_change(|kind| match kind {
        Kind::LeaseLost { node, .. } | Kind::Promoted { node, .. } => *node == leader.id,
        _ => false,
    });
    Some(note.indicator().since(change))
}

fn clock_skew(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if node.skew_us == 0 {
        return None;
    }
    let time = clock_text(moment.now_us as i64 + node.skew_us);
    let (ahead_or_behind, offset) = (describe_skew(node.skew_us), signed_skew(node.skew_us));
    let long = tr!("{time}: clock {ahead_or_behind}");
    let wordings = [&*long, &tr!("clock {offset}"), &offset];
    let note = Note::new("clock", Tone::Warn, &wordings)
        .icon(Icon::Clock)
        .indicator()
        .since(moment.last_state_change(|kind| matches!(kind, Kind::Skewed { .. })));
    Some(note.aria(tr!("its clock is {ahead_or_behind}")))
}

/// The longest queue of writes that a replica still has to send. If it crashes now, they are lost.
fn unsent_writes(moment: &Moment<'_>, sender: NodeId) -> Option<Note> {
    // Writes for a replica that is down can't be sent anyway.
    let is_up = |id: NodeId| moment.replicas().any(|node| node.id == id && node.up);
    let mut queues = moment.run.unsent();
    queues.retain(|queue| queue.from == sender && is_up(queue.to));
    let writes = queues.iter().map(|queue| queue.writes).max()?;
    let longest = queues.iter().filter(|queue| queue.writes == writes);
    let receivers: Vec<&str> = longest.map(|queue| moment.names.node(queue.to)).collect();
    let aria = trn!(
        writes,
        "{writes} write still to be sent to {replicas}",
        "{writes} writes still to be sent to {replicas}",
        replicas = listed(&receivers)
    );
    let long = trn!(
        writes,
        "{writes} write not sent",
        "{writes} writes not sent"
    );
    let short = trn!(writes, "{writes} unsent", "{writes} unsent");
    let note = Note::new("unsent", Tone::Warn, &[&long, &short]);
    Some(note.kind(NoteKind::Transient).aria(aria))
}

/// The hints that a node keeps for other replicas (hinted handoff), with the time until the first one expires.
fn hints(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let first = node.hints.first()?;
    // A hint's home is the replica that it is meant for.
    let (mut homes, mut writes): (Vec<&str>, Vec<String>) = Default::default();
    for hint in &node.hints {
        let (home, write) = (
            moment.names.node(hint.home),
            moment.write_number(hint.write),
        );
        if !homes.contains(&home) {
            homes.push(home);
        }
        if !writes.contains(&write) {
            writes.push(write);
        }
    }
    let (count, homes, writes) = (node.hints.len(), listed(&homes), listed(&writes));
    let long = trn!(count, "hint for {homes}", "{count} hints for {homes}");
    let short = tr!(context: "a hint, for these replicas", "for {homes}");
    let mut note = Note::new("hint", Tone::Warn, &[&long, &short]);
    let first_kept = Kind::HintKept {
        node: node.id,
        home: first.home,
        key: first.key,
        write: first.write,
    };
    let settings = moment.run.settings();
    if settings.sloppy
        && let Some(kept) = moment.last_state_change(|kind| *kind == first_kept)
    {
        let timer = Element::timer(moment.elapsed_us(kept.at.0), settings.hint_expires_us);
        note = note.since(kept).with(timer);
    }
    // A node that replicates no key shows the hinted value in its cylinder instead.
    if !replicated_keys(moment, node).is_empty() {
        note = note.with(Element::value(moment, first.write, ValueState::Pending));
    }
    Some(note.indicator().aria(tr!("it keeps {writes} for {homes}")))
}

/// The clients that no longer read from a replica, because it lags too far behind.
fn evicted(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let names: Vec<&str> = moment
        .clients()
        .iter()
        .filter(|client| client.evicted & node.bit() != 0)
        .map(|client| moment.names.client(client.id))
        .collect();
    if names.is_empty() {
        return None;
    }
    let people = listed(&names);
    let long = tr!("avoided by {people}");
    let short = tr!(context: "state of a replica", "avoided");
    let aria = trn!(
        names.len(),
        "{people} no longer reads from it",
        "{people} no longer read from it"
    );
    let eviction = moment.last_state_change(|kind| matches!(kind, Kind::Evicted { .. }));
    let note = Note::new("avoided", Tone::Warn, &[&long, short]);
    Some(note.since(eviction).aria(aria))
}

/// For PostgreSQL's standbys: whether a replica is on the list, and whether its leader believes that it is connected.
fn standby(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let Ack::Standbys {
        list,
        first: by_priority,
        count: needed,
    } = moment.run.settings().ack
    else {
        return None;
    };
    // The leader itself does not count as a standby.
    let standbys: Vec<NodeId> = list.iter().filter(|id| !moment.is_leader(*id)).collect();
    let index = standbys.iter().position(|id| *id == node)?;
    let is_connected = |standby: &NodeId| {
        let last = moment
            .last_state_change(|kind| matches!(kind, Kind::Standby { of, .. } if of == standby));
        last.is_none_or(
            |record| matches!(record.kind, Kind::Standby { connected, .. } if connected),
        )
    };
    let name = if by_priority {
        tr!("standby {number}", number = index + 1)
    } else {
        tr!(context: "state of a replica", "standby").to_owned()
    };
    let connected_before = standbys[..index].iter().filter(|id| is_connected(id));
    let ranked_aria = || tr!("it is {standby_1} of the list", standby_1 = name);
    let (tone, state, aria) = if !is_connected(&node) {
        let state = tr!(context: "after “standby 1”", ": out");
        let aria = tr!("it is a standby, and the leader does not count on it now");
        (Tone::Warn, state, aria.to_owned())
    } else if !by_priority {
        let aria = tr!("it is a standby of the list");
        (Tone::Muted, "", aria.to_owned())
    } else if connected_before.count() < usize::from(needed) {
        let state = tr!(context: "after “standby 1”", ": waited for");
        (Tone::Ok, state, ranked_aria())
    } else {
        let state = tr!(context: "after “standby 1”", ": in reserve");
        (Tone::Muted, state, ranked_aria())
    };
    let change = moment.last_state_change(|kind| matches!(kind, Kind::Standby { .. }));
    let note = Note::new("standby", tone, &[&tr!("{name}{state}"), &name]);
    Some(note.indicator().since(change).aria(aria))
}

/// Whether a replica is in the first partition's in-sync set, as its leader knows it.
fn in_sync(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let members = in_sync_set(moment)?;
    if node.role == Role::Manager {
        return None;
    }
    let note = if members & node.id.bit() == 0 {
        let wordings = [tr!("out of the set"), tr!(context: "not a member", "out")];
        Note::new("set", Tone::Warn, &wordings).aria(tr!("it is not in the in-sync set"))
    } else {
        let wordings = match members.count_ones() {
            1 => [tr!("alone in the in-sync set"), tr!("in sync, alone")],
            _ => [tr!("in the in-sync set"), tr!("in sync")],
        };
        Note::new("set", Tone::Ok, &wordings).aria(tr!("it is in the in-sync set"))
    };
    Some(note.since(moment.last_in_sync_change(PartitionId(0))))
}

fn other_storage_version(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let settings = moment.run.settings();
    if settings.stream != Stream::WriteAheadLog || settings.upgraded & node.bit() == 0 {
        return None;
    }
    let wordings = [
        tr!("other storage version"),
        tr!("other version"),
        tr!(context: "version 2", "v2"),
    ];
    let note = Note::new("stream", Tone::Muted, &wordings).icon(Icon::Disk);
    Some(note.aria(tr!("it has another storage version")))
}

fn trimmed_log(node: &NodeView) -> Option<Note> {
    let trimmed = node.logs.iter().map(|log| log.trimmed).max();
    let trimmed = trimmed.filter(|entries| *entries > 0)?;
    let long = tr!("log deleted up to entry {trimmed}");
    let short =
        trn!(context: "entries of a log", trimmed, "{trimmed} trimmed", "{trimmed} trimmed");
    let note = Note::new("trimmed", Tone::Muted, &[&long, &short]).icon(Icon::Log);
    Some(note.aria(tr!("its log begins after entry {trimmed}")))
}
