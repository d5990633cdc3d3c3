//! What is wrong with a replica, or special about it. The stage in words says these too.

use replication::primitives::ids::{ClientId, NodeId};
use replication::run::{NodeView, Role};
use replication::scenario::{Ack, Stream};
use replication::trace::Kind;

use super::groups::in_sync_set;
use super::icons::Icon;
use super::timers::{reading, ring};
use super::{Fate, Note, Piece};
use crate::phrases::places::{ahead, skew};
use crate::picture::tone::Tone;
use crate::quantity::{count, listed};
use crate::query::moment::Moment;
use crate::stage::spoken::keys_of;

/// Whether a leader's lease is over. `Some(false)` if the leader still waits for older leases, and `None` if it
/// serves or does not lead.
pub(crate) fn lease_over(moment: &Moment<'_>, node: &NodeView) -> Option<bool> {
    let silent = |log: &replication::run::LogView| log.role == Role::Leader && !log.serving;
    if !node.up || !node.logs.iter().any(silent) {
        return None;
    }
    let of_node = |kind: &Kind| match kind {
        Kind::LeaseLost { node: of, .. }
        | Kind::LeaseRegained { node: of, .. }
        | Kind::Promoted { node: of, .. } => *of == node.id,
        _ => false,
    };
    let last = moment.last_turn(of_node);
    Some(last.is_some_and(|record| matches!(record.kind, Kind::LeaseLost { .. })))
}

/// The notes on a replica's health, the most urgent first. Other code says whether it is down or paused.
pub(crate) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    let mut notes = Vec::new();
    let crashed = |kind: &Kind| matches!(kind, Kind::Crashed { node: of, .. } if *of == node.id);
    let crash = moment.last_turn(crashed).filter(|_| !node.up);
    if let Some(Kind::Crashed {
        disk_lost: true, ..
    }) = crash.map(|record| record.kind)
    {
        let note = Note::new("crash", Tone::Bad, &["disk lost", "no disk"]);
        notes.push(note.icon(Icon::Disk).since(crash).said("its disk is lost"));
    }
    if node.up && node.logs.iter().any(|log| log.stopped) {
        let note = Note::new(
            "stream",
            Tone::Bad,
            &["can’t apply the log", "can’t apply", "stopped"],
        );
        notes.push(
            note.icon(Icon::Cross)
                .since(moment.last_turn(|kind| matches!(kind, Kind::Stopped { .. })))
                .said("it has stopped, since it can’t apply what it was sent"),
        );
    }
    let lease = || {
        moment.last_turn(|kind| matches!(kind, Kind::LeaseLost { node: of, .. } | Kind::Promoted { node: of, .. } if *of == node.id))
    };
    match lease_over(moment, node) {
        Some(true) => {
            let note = Note::new(
                "lease",
                Tone::Bad,
                &["lease over: answers nobody", "lease over"],
            );
            notes.push(
                note.with(Piece::Ring(0.0))
                    .object()
                    .since(lease())
                    .said("its lease is over, and it answers nobody"),
            );
        }
        Some(false) if moment.run.settings().fencing.is_some() => {
            let note = Note::new("lease", Tone::Warn, &["waits for old lease", "waits"]);
            notes.push(
                note.icon(Icon::Clock)
                    .object()
                    .since(lease())
                    .said("it waits until older leases are over"),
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
            &*format!("{shows}: clock {by}"),
            &format!("clock {off}"),
            &off,
        ];
        let note = Note::new("clock", Tone::Warn, &wordings).icon(Icon::Clock);
        let set = moment.last_turn(|kind| matches!(kind, Kind::Skewed { .. }));
        notes.push(note.object().since(set).said(format!("its clock is {by}")));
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
            &["other storage version", "other version", "v2"],
        );
        notes.push(note.icon(Icon::Disk).said("it has another storage version"));
    }
    let trimmed = node.logs.iter().map(|log| log.trimmed).max().unwrap_or(0);
    if trimmed > 0 {
        let wordings = [
            &*format!("log deleted up to entry {trimmed}"),
            &format!("{trimmed} trimmed"),
        ];
        let note = Note::new("trimmed", Tone::Muted, &wordings).icon(Icon::Log);
        notes.push(note.said(format!("its log begins after entry {trimmed}")));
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
    let said = format!(
        "{} still to be sent to {}",
        count(u64::from(writes), "write", "writes"),
        listed(&to)
    );
    let long = format!("{} not sent", count(u64::from(writes), "write", "writes"));
    Some(
        Note::new("unsent", Tone::Warn, &[&long, &format!("{writes} unsent")])
            .passing()
            .said(said),
    )
}

/// The hints that are parked at a node, with the time that is left until the first one expires.
fn hints(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let first = node.hints.first()?;
    let (mut homes, mut numbers): (Vec<&str>, Vec<String>) = Default::default();
    for hint in &node.hints {
        let (home, number) = (moment.names.node(hint.home), moment.number(hint.write));
        homes.extend((!homes.contains(&home)).then_some(home));
        numbers.extend((!numbers.contains(&number)).then_some(number));
    }
    let homes = listed(&homes);
    let long = match node.hints.len() {
        1 => format!("hint for {homes}"),
        many => format!("{many} hints for {homes}"),
    };
    let mut note = Note::new("hint", Tone::Warn, &[&long, &format!("for {homes}")]);
    let kept = Kind::HintKept {
        node: node.id,
        home: first.home,
        key: first.key,
        write: first.write,
    };
    if let Some((kept, sloppy)) = moment
        .last_turn(|kind| *kind == kept)
        .zip(moment.run.settings().sloppy)
    {
        note = note
            .since(kept)
            .with(ring(moment.since_us(kept.at.0), sloppy.hint_expires_us));
    }
    // A node without a copy of its own shows the hint in its cylinder.
    if !keys_of(moment, node).is_empty() {
        note = note.with(Piece::of(moment, first.write, Fate::Awaited));
    }
    Some(
        note.object()
            .said(format!("it keeps {} for {homes}", listed(&numbers))),
    )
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
    let all = listed(&names);
    let verb = match who.len() {
        0 => return None,
        1 => "reads",
        _ => "read",
    };
    let short = [format!("avoided by {all}"), "avoided".to_owned()];
    let said = format!("{all} no longer {} from it", verb.trim_end_matches('s'));
    let said = if who.len() == 1 {
        said.replace("read from", "reads from")
    } else {
        said
    };
    let note = Note::new("avoided", Tone::Warn, &[&short[0], &short[1]]);
    Some(
        note.since(moment.last_turn(|kind| matches!(kind, Kind::Evicted { .. })))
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
        let last =
            moment.last_turn(|kind| matches!(kind, Kind::Standby { of, .. } if of == standby));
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
    let name = match first {
        true => format!("standby {}", place + 1),
        false => "standby".to_owned(),
    };
    let before = standbys[..place]
        .iter()
        .filter(|other| !is_gone(other))
        .count();
    let (tone, state, said) = match (is_gone(&node), first) {
        (true, _) => (
            Tone::Warn,
            ": out",
            "it is a standby, and the leader does not count on it now".to_owned(),
        ),
        (false, true) if before < usize::from(needed) => (
            Tone::Ok,
            ": waited for",
            format!("it is {name} of the list"),
        ),
        (false, true) => (
            Tone::Muted,
            ": in reserve",
            format!("it is {name} of the list"),
        ),
        (false, false) => (Tone::Muted, "", "it is a standby of the list".to_owned()),
    };
    let note = Note::new("standby", tone, &[&format!("{name}{state}"), &name]).object();
    Some(
        note.since(moment.last_turn(|kind| matches!(kind, Kind::Standby { .. })))
            .said(said),
    )
}

/// Whether a replica is in the in-sync set, as its leader knows it.
fn in_sync(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let members = in_sync_set(moment).filter(|_| node.role != Role::Manager)?;
    let (tone, wordings, said) = match (members & node.id.bit(), members.count_ones()) {
        (0, _) => (
            Tone::Warn,
            ["out of the set", "out"],
            "it is not in the in-sync set",
        ),
        (_, 1) => (
            Tone::Ok,
            ["alone in the in-sync set", "in sync, alone"],
            "it is in the in-sync set",
        ),
        _ => (
            Tone::Ok,
            ["in the in-sync set", "in sync"],
            "it is in the in-sync set",
        ),
    };
    let changed = moment.last_turn(|kind| matches!(kind, Kind::InSync { .. }));
    Some(Note::new("set", tone, &wordings).since(changed).said(said))
}

fn is_upgraded(moment: &Moment<'_>, node: NodeId) -> bool {
    let settings = moment.run.settings();
    settings.stream == Stream::WriteAheadLog && settings.upgraded & node.bit() != 0
}
