//! What is wrong with a replica, or special about it. The stage in words says these too.

use narration::Wording;
use narration::phrases::places::{ahead, skew};
use narration::quantity::listed;
use replication::primitives::ids::{ClientId, NodeId};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Stream};
use replication::trace::Kind;
use run_index::{Moment, lease_over};
use text::{tr, trn};

use super::groups::in_sync_set;
use super::icons::Icon;
use super::timers::{reading, ring};
use super::{Fate, Note, Piece};
use crate::shapes::tone::Tone;
use crate::stage::replicas::spoken::keys_of;

/// The notes on a replica's health, the most urgent first. Other code says whether it is down or paused.
pub(crate) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    let mut notes = Vec::new();
    let crashed = |kind: &Kind| matches!(kind, Kind::Crashed { node: of, .. } if *of == node.id);
    let crash = moment.last_state_change(crashed).filter(|_| !node.up);
    if let Some(Kind::Crashed {
        disk_lost: true, ..
    }) = crash.map(|record| record.kind)
    {
        let note = Note::new("crash", Tone::Bad, &[tr!("disk lost"), tr!("no disk")]);
        notes.push(
            note.icon(Icon::Disk)
                .since(crash)
                .said(tr!("its disk is lost")),
        );
    }
    let applies_others_writes = node.role != Role::Leader || moment.is_multi_leader();
    if node.up && applies_others_writes && moment.options().not_applying & node.id.bit() != 0 {
        let wordings = [
            tr!("stopped applying"),
            tr!(context: "state of a replica", "stopped"),
        ];
        let changed = moment.last_state_change(|kind| matches!(kind, Kind::Changed { .. }));
        notes.push(
            Note::new("stream", Tone::Bad, &wordings)
                .icon(Icon::Cross)
                .since(changed)
                .said(wordings[0]),
        );
    } else if node.up && node.logs.iter().any(|log| log.stopped) {
        let note = Note::new(
            "stream",
            Tone::Bad,
            &[
                tr!("can’t apply the log"),
                tr!("can’t apply"),
                tr!(context: "state of a replica", "stopped"),
            ],
        );
        notes.push(
            note.icon(Icon::Cross)
                .since(moment.last_state_change(|kind| matches!(kind, Kind::Stopped { .. })))
                .said(tr!("it has stopped, since it can’t apply what it was sent")),
        );
    }
    let lease = || {
        moment.last_state_change(|kind| matches!(kind, Kind::LeaseLost { node: of, .. } | Kind::Promoted { node: of, .. } if *of == node.id))
    };
    match lease_over(moment, node) {
        Some(true) => {
            let note = Note::new(
                "lease",
                Tone::Bad,
                &[tr!("lease over: answers nobody"), tr!("lease over")],
            );
            notes.push(
                note.with(Piece::Ring(0.0))
                    .object()
                    .since(lease())
                    .said(tr!("its lease is over, and it answers nobody")),
            );
        }
        Some(false) if moment.run.settings().fencing.is_some() => {
            let note = Note::new(
                "lease",
                Tone::Warn,
                &[
                    tr!("waits for old lease"),
                    tr!(context: "state of a replica", "waits"),
                ],
            );
            notes.push(
                note.icon(Icon::Clock)
                    .object()
                    .since(lease())
                    .said(tr!("it waits until older leases are over")),
            );
        }
        _ => {}
    }
    if node.skew_us != 0 {
        let (shows, by) = (
            reading(moment.now_us as i64 + node.skew_us),
            ahead(node.skew_us),
        );
        let off = skew(node.skew_us);
        let wordings = [
            &*tr!(
                "{time}: clock {ahead_or_behind}",
                time = shows,
                ahead_or_behind = by
            ),
            &tr!("clock {offset}", offset = off),
            &off,
        ];
        let note = Note::new("clock", Tone::Warn, &wordings).icon(Icon::Clock);
        let set = moment.last_state_change(|kind| matches!(kind, Kind::Skewed { .. }));
        notes.push(
            note.object()
                .since(set)
                .said(tr!("its clock is {ahead_or_behind}", ahead_or_behind = by)),
        );
    }
    notes.extend(unsent(moment, node.id));
    notes.extend(hints(moment, node));
    notes.extend(evicted(moment, node.id));
    notes.extend(standby(moment, node.id));
    notes.extend(in_sync(moment, node));
    if is_upgraded(moment, node.id) {
        let note = Note::new(
            "stream",
            Tone::Muted,
            &[
                tr!("other storage version"),
                tr!("other version"),
                tr!(context: "version 2", "v2"),
            ],
        );
        notes.push(
            note.icon(Icon::Disk)
                .said(tr!("it has another storage version")),
        );
    }
    let trimmed = node.logs.iter().map(|log| log.trimmed).max().unwrap_or(0);
    if trimmed > 0 {
        let wordings = [
            &*tr!("log deleted up to entry {trimmed}"),
            &trn!(context: "entries of a log", trimmed, "{trimmed} trimmed", "{trimmed} trimmed"),
        ];
        let note = Note::new("trimmed", Tone::Muted, &wordings).icon(Icon::Log);
        notes.push(note.said(tr!("its log begins after entry {trimmed}")));
    }
    notes
}

/// The writes that a replica still has to send. If it crashes now, they are lost.
fn unsent(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let unsent = moment.run.unsent().into_iter();
    // Writes for a replica that is down can't be sent anyway.
    let is_up = |to: NodeId| {
        moment
            .replicas()
            .any(|replica| replica.id == to && replica.up)
    };
    let waiting = unsent.filter(|unsent| unsent.from == node && is_up(unsent.to));
    let waiting: Vec<_> = waiting.collect();
    let writes = waiting.iter().map(|unsent| unsent.writes).max()?;
    let most = waiting.iter().filter(|unsent| unsent.writes == writes);
    let to: Vec<&str> = most.map(|unsent| moment.names.node(unsent.to)).collect();
    let said = trn!(
        writes,
        "{writes} write still to be sent to {replicas}",
        "{writes} writes still to be sent to {replicas}",
        replicas = listed(&to)
    );
    let long = trn!(
        writes,
        "{writes} write not sent",
        "{writes} writes not sent"
    );
    let short = trn!(writes, "{writes} unsent", "{writes} unsent");
    Some(
        Note::new("unsent", Tone::Warn, &[&long, &short])
            .passing()
            .said(said),
    )
}

/// The hints that are parked at a node, with the time that is left until the first one expires.
fn hints(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let first = node.hints.first()?;
    let (mut homes, mut numbers): (Vec<&str>, Vec<String>) = Default::default();
    for hint in &node.hints {
        let (home, number) = (
            moment.names.node(hint.home),
            moment.write_number(hint.write),
        );
        homes.extend((!homes.contains(&home)).then_some(home));
        numbers.extend((!numbers.contains(&number)).then_some(number));
    }
    let homes = listed(&homes);
    let count = node.hints.len();
    let long = trn!(count, "hint for {homes}", "{count} hints for {homes}");
    let mut note = Note::new(
        "hint",
        Tone::Warn,
        &[
            &long,
            &tr!(context: "a hint, for these replicas", "for {homes}"),
        ],
    );
    let kept = Kind::HintKept {
        node: node.id,
        home: first.home,
        key: first.key,
        write: first.write,
    };
    let settings = moment.run.settings();
    if settings.sloppy
        && let Some(kept) = moment.last_state_change(|kind| *kind == kept)
    {
        note = note
            .since(kept)
            .with(ring(moment.elapsed_us(kept.at.0), settings.hint_expires_us));
    }
    // A node without a copy of its own shows the hint in its cylinder.
    if !keys_of(moment, node).is_empty() {
        note = note.with(Piece::of(moment, first.write, Fate::Awaited));
    }
    Some(note.object().said(tr!(
        "it keeps {writes} for {homes}",
        writes = listed(&numbers)
    )))
}

fn evicted(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let avoid = |client: &&replication::run::ClientView| client.evicted & node.bit() != 0;
    let who: Vec<ClientId> = moment
        .clients()
        .iter()
        .filter(avoid)
        .map(|client| client.id)
        .collect();
    let names: Vec<&str> = who
        .iter()
        .map(|client| moment.names.client(*client))
        .collect();
    if who.is_empty() {
        return None;
    }
    let people = listed(&names);
    let short = [
        tr!("avoided by {people}"),
        tr!(context: "state of a replica", "avoided").to_owned(),
    ];
    let said = trn!(
        who.len(),
        "{people} no longer reads from it",
        "{people} no longer read from it"
    );
    let note = Note::new("avoided", Tone::Warn, &[&short[0], &short[1]]);
    Some(
        note.since(moment.last_state_change(|kind| matches!(kind, Kind::Evicted { .. })))
            .said(said),
    )
}

/// For PostgreSQL's standbys: whether a replica is on the list, and whether its leader believes that it is connected.
fn standby(moment: &Moment<'_>, node: NodeId) -> Option<Note> {
    let Ack::Standbys {
        list,
        first,
        count: needed,
    } = moment.run.settings().ack
    else {
        return None;
    };
    if moment.is_leader(node) {
        return None;
    }
    // The leader itself does not count as a standby.
    let standbys: Vec<NodeId> = list.iter().filter(|of| !moment.is_leader(*of)).collect();
    let place = standbys.iter().position(|of| *of == node)?;
    let is_gone = |standby: &NodeId| {
        let last = moment
            .last_state_change(|kind| matches!(kind, Kind::Standby { of, .. } if of == standby));
        last.is_some_and(|record| {
            matches!(
                record.kind,
                Kind::Standby {
                    connected: false,
                    ..
                }
            )
        })
    };
    let name = if first {
        tr!("standby {number}", number = place + 1)
    } else {
        tr!(context: "state of a replica", "standby").to_owned()
    };
    let before = standbys[..place]
        .iter()
        .filter(|other| !is_gone(other))
        .count();
    let (tone, state, said) = match (is_gone(&node), first) {
        (true, _) => (
            Tone::Warn,
            tr!(context: "after “standby 1”", ": out"),
            tr!("it is a standby, and the leader does not count on it now").to_owned(),
        ),
        (false, true) if before < usize::from(needed) => (
            Tone::Ok,
            tr!(context: "after “standby 1”", ": waited for"),
            tr!("it is {standby_1} of the list", standby_1 = name),
        ),
        (false, true) => (
            Tone::Muted,
            tr!(context: "after “standby 1”", ": in reserve"),
            tr!("it is {standby_1} of the list", standby_1 = name),
        ),
        (false, false) => (
            Tone::Muted,
            "",
            tr!("it is a standby of the list").to_owned(),
        ),
    };
    let note = Note::new("standby", tone, &[&tr!("{name}{state}"), &name]).object();
    Some(
        note.since(moment.last_state_change(|kind| matches!(kind, Kind::Standby { .. })))
            .said(said),
    )
}

/// Whether a replica is in the in-sync set, as its leader knows it.
fn in_sync(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let members = in_sync_set(moment).filter(|_| node.role != Role::Manager)?;
    let (tone, wordings, said) = match (members & node.id.bit(), members.count_ones()) {
        (0, _) => (
            Tone::Warn,
            [tr!("out of the set"), tr!(context: "not a member", "out")],
            tr!("it is not in the in-sync set"),
        ),
        (_, 1) => (
            Tone::Ok,
            [tr!("alone in the in-sync set"), tr!("in sync, alone")],
            tr!("it is in the in-sync set"),
        ),
        _ => (
            Tone::Ok,
            [tr!("in the in-sync set"), tr!("in sync")],
            tr!("it is in the in-sync set"),
        ),
    };
    let changed = moment.last_state_change(|kind| matches!(kind, Kind::InSync { .. }));
    Some(Note::new("set", tone, &wordings).since(changed).said(said))
}

fn is_upgraded(moment: &Moment<'_>, node: NodeId) -> bool {
    let settings = moment.run.settings();
    settings.stream == Stream::WriteAheadLog && settings.upgraded & node.bit() != 0
}
