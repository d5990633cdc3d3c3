//! Inside a copy: what is received, on disk or visible, what a crash took, and what a repair or a backup brought.

use narration::Wording;
use narration::quantity::duration;
use replication::primitives::ids::{Change, KeyId, NodeId, Value, WriteId};
use replication::run::NodeView;
use replication::scenario::Repair;
use replication::trace::{Kind, MessageKind, Record};
use run_index::Moment;
use text::{tr, trn};

use super::icons::Icon;
use super::timers::ring;
use super::{Fate, Note, Piece};
use crate::shapes::tone::Tone;

/// The notes on what a node stores, the most urgent first.
pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if node.held.is_empty() {
        return Vec::new();
    }
    let all = [
        forgotten(moment, node),
        last_event(moment, node),
        lost_by_leader(moment, node),
        diverged(moment, node),
        on_its_way_in(moment, node),
        tombstone(moment, node),
        missed(moment, node),
        backups(moment, node),
    ];
    all.into_iter().flatten().collect()
}

/// The last thing that happened to a node's data, other than an ordinary write.
fn last_event(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let lost = |write| Piece::of(moment, write, Fate::Lost);
    let note = |record: &Record| match record.kind {
        Kind::Restored { node: at, .. } if at == node.id && record.cause.is_some() => {
            let write = last_on_disk(moment, at, record)?;
            let wordings = [tr!("never reached the disk"), tr!("not on disk")];
            let note = Note::new("crash", Tone::Bad, &wordings)
                .icon(Icon::Memory)
                .with(lost(write));
            Some(
                note.said(tr!(
                    "the crash took {write} from its cache",
                    write = moment.write_number(write)
                ))
                .verdict(),
            )
        }
        Kind::Restored { node: at, as_of } if at == node.id => {
            let when = duration(as_of.0);
            let wordings = [
                &*tr!("restored to {when}"),
                tr!(context: "state of a replica", "restored"),
            ];
            let note = Note::new("restore", Tone::Warn, &wordings).icon(Icon::Rewind);
            Some(note.said(tr!("it was restored to {when}")))
        }
        Kind::Discarded {
            node: at,
            write: Some(write),
            ..
        } if at == node.id => {
            let note = Note::new(
                "discard",
                Tone::Warn,
                &[tr!(context: "a write", "thrown away")],
            )
            .with(lost(write));
            Some(
                note.said(tr!(
                    "it has thrown {write} away",
                    write = moment.write_number(write)
                ))
                .verdict(),
            )
        }
        Kind::Installed { node: at, .. } if at == node.id => {
            let note = Note::new(
                "snapshot",
                Tone::Ok,
                &[tr!("got a snapshot"), tr!("snapshot")],
            );
            Some(
                note.icon(Icon::Disk)
                    .said(tr!("it has installed a snapshot")),
            )
        }
        Kind::HintGone {
            node: at,
            home,
            write,
            expired: true,
            ..
        } if at == node.id => {
            let home = moment.names.node(home);
            let note = Note::new(
                "hint",
                Tone::Warn,
                &[
                    &tr!("hint for {home} expired"),
                    tr!(context: "a hint or a tombstone", "expired"),
                ],
            );
            Some(
                note.with(Piece::Ring(0.0))
                    .object()
                    .with(lost(write))
                    .said(tr!("its hint for {home} has expired")),
            )
        }
        Kind::Stored {
            node: at,
            write,
            newest: true,
            ..
        } if at == node.id => repaired(moment, record, write),
        _ => None,
    };
    moment
        .since_last_write()
        .find_map(|record| Some(note(record)?.since(record)))
}

/// The newest write that a node had persisted before a record.
fn last_on_disk(moment: &Moment<'_>, at: NodeId, before: &Record) -> Option<WriteId> {
    let mut earlier = moment
        .recent_records()
        .skip_while(|record| record.seq >= before.seq);
    earlier.find_map(|record| match record.kind {
        Kind::Persisted { node, write, .. } if node == at => Some(write),
        Kind::Stored {
            node,
            write,
            newest: true,
            ..
        } if node == at => Some(Some(write)),
        _ => None,
    })?
}

fn repaired(moment: &Moment<'_>, stored: &Record, write: WriteId) -> Option<Note> {
    let (_, message) = moment.triggering_message(stored)?;
    let from = moment.place_name(message.from);
    let (long, short) = match (message.kind, moment.run.settings().repair) {
        (MessageKind::Repair, Repair::Background) => {
            (tr!("repaired after a read").to_owned(), tr!("read repair"))
        }
        (MessageKind::Repair, Repair::WriteBack) => (
            tr!("repaired before the answer").to_owned(),
            tr!("written back"),
        ),
        (MessageKind::Repair, _) => (
            tr!("repaired before the answer").to_owned(),
            tr!("read repair"),
        ),
        (MessageKind::Compare | MessageKind::Differ, _) => {
            (tr!("found by comparing with {from}"), tr!("by comparing"))
        }
        (MessageKind::Handoff, _) => (
            tr!("handed over by {from}"),
            tr!(context: "a write", "handed over"),
        ),
        _ => return None,
    };
    let note = Note::new("repair", Tone::Ok, &[&long, short]).icon(Icon::Repair);
    Some(note.with(Piece::of(moment, write, Fate::Kept)).said(tr!(
        "{write} was {repaired_how}",
        write = moment.write_number(write),
        repaired_how = long
    )))
}

/// An acknowledged write that the leader does not have.
fn lost_by_leader(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !node.up || !moment.is_leader(node.id) {
        return None;
    }
    let mut acked = (0..moment.structure.keys).filter_map(|key| moment.newest_acked(KeyId(key)));
    let write = acked.find(|acked| moment.is_abandoned(acked))?.write;
    let had_it = moment.appended_us(node.id, write).is_some();
    let words = if had_it {
        tr!("lost here")
    } else {
        tr!("never came here")
    };
    Some(
        Note::new(
            "lost-write",
            Tone::Bad,
            &[words, tr!(context: "a write", "lost")],
        )
        .since(moment.last_state_change(|kind| {
            matches!(kind, Kind::Promoted { .. } | Kind::Restarted { .. })
        }))
        .with(Piece::of(moment, write, Fate::Lost))
        .said(tr!(
            "it does not have {write}, which was acknowledged",
            write = moment.write_number(write)
        ))
        .verdict(),
    )
}

/// The same write has another value here than at another copy. Both have one colour, so nothing else would show it.
fn diverged(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let write = node.held.iter().enumerate().find_map(|(key, own)| {
        let mut others = moment.replicas().filter_map(|other| other.held.get(key));
        let differs = others.any(|other| other.write == own.write && other.value != own.value);
        let is_call = matches!(moment.index.writes.get(own.write?)?.change, Change::Call(_));
        own.write.filter(|_| differs && is_call)
    })?;
    let call = moment.request_label(write);
    let note = Note::new(
        "diverged",
        Tone::Bad,
        &[
            &tr!("its own {call}"),
            tr!(context: "state of a replica", "differs"),
        ],
    );
    Some(
        note.icon(Icon::Unequal)
            .since_us(moment.appended_us(node.id, write).unwrap_or(0))
            .said(tr!("it has its own result of {call}"))
            .verdict(),
    )
}

/// Why a copy does not show a write that it has. The write itself is drawn in the copy.
fn on_its_way_in(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let mut keys = (0..moment.structure.keys).map(KeyId).filter(|_| node.up);
    let (key, write) = keys.find_map(|key| Some((key, moment.unapplied_write(node, key)?)))?;
    let log = moment.log_of(node, moment.structure.partition_of(key))?;
    if moment.options().ack_high_watermark && moment.is_leader(node.id) {
        // The note on the high watermark says more.
        return None;
    }
    let entry = log.tail.iter().rfind(|entry| entry.write == Some(write))?;
    let is_held = node
        .waiting
        .iter()
        .any(|waiting| waiting.write == Some(write) && waiting.need > 1);
    let is_disk_slow =
        entry.position.index > log.persisted && moment.has_had_a_while(node.id, write);
    let wordings: &[&str] = if is_held {
        &[tr!("held until “done”"), tr!("not shown yet")]
    } else if is_disk_slow {
        &[
            tr!("received, not on disk yet"),
            tr!(context: "a write", "received"),
        ]
    } else {
        &[tr!("not shown yet")]
    };
    let note = Note::new("inside", Tone::Muted, wordings).passing();
    Some(note.with(Piece::of(moment, write, Fate::Awaited)))
}

/// Without a leader, a copy remembers a deletion, perhaps only for a while.
fn tombstone(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let mut deleted = node
        .held
        .iter()
        .filter(|held| moment.is_leaderless() && held.value == Value::Absent);
    let of =
        deleted.find_map(|held| held.write.filter(|_| !moment.has_forgotten(node.id, *held)))?;
    let note = Note::new("tombstone", Tone::Muted, &[tr!("tombstone")])
        .object()
        .icon(Icon::Tombstone);
    let is_it = |record: &&Record| matches!(record.kind, Kind::Stored { node: at, write, newest: true, .. } if (at, write) == (node.id, of));
    let timer = moment
        .run
        .settings()
        .tombstone_expires_us
        .zip(moment.recent_records().find(is_it));
    let timer = timer.map(|(expires_us, stored)| ring(moment.elapsed_us(stored.at.0), expires_us));
    Some(
        timer
            .into_iter()
            .fold(note, Note::with)
            .said(tr!("it keeps a tombstone")),
    )
}

fn forgotten(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let is_it = |record: &&Record| matches!(record.kind, Kind::TombstoneGone { node: at, .. } if at == node.id);
    moment.since_last_write().find(is_it).map(|gone| {
        let note = Note::new(
            "tombstone",
            Tone::Warn,
            &[
                tr!("tombstone expired"),
                tr!(context: "a hint or a tombstone", "expired"),
            ],
        );
        note.with(Piece::Ring(0.0))
            .object()
            .since(gone)
            .icon(Icon::Tombstone)
            .said(tr!("it has forgotten a deletion"))
    })
}

/// Without a leader, a copy that was down lacks a write, and nothing brings it by itself.
fn missed(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !moment.is_leaderless() || !node.up {
        return None;
    }
    let back = moment.last_state_change(|kind| *kind == Kind::Restarted { node: node.id })?;
    let down = moment.last_state_change(
        |kind| matches!(kind, Kind::Crashed { node: at, .. } if *at == node.id),
    )?;
    let keys = (0..moment.structure.keys).map(KeyId);
    let mut stale = keys.filter(|key| {
        moment.replicas_of(*key).contains(&node.id)
            && moment.is_stale(*key, &node.held, &node.siblings)
    });
    let acked = stale.find_map(|key| {
        moment
            .newest_acked(key)
            .filter(|acked| (down.seq..back.seq).contains(&acked.seq))
    })?;
    let note = Note::new(
        "missed",
        Tone::Warn,
        &[
            tr!("missed while it was down"),
            tr!(context: "a write", "missed"),
        ],
    );
    Some(
        note.with(Piece::of(moment, acked.write, Fate::Awaited))
            .since(moment.record(acked.seq))
            .read_out()
            .verdict(),
    )
}

/// The shelf of backups. It stands at the first replica.
fn backups(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    const SHOWN: usize = 3;
    let kept = if node.id.0 == 0 {
        moment.run.backups()
    } else {
        Vec::new()
    };
    let all = trn!(
        kept.len(),
        "{count} backup",
        "{count} backups",
        count = kept.len()
    );
    let (tone, wordings) = if kept.last()?.worked {
        (Tone::Muted, &[&*all][..])
    } else {
        (
            Tone::Bad,
            &[tr!("backups failed, unnoticed"), tr!("backups failed")][..],
        )
    };
    let row = kept[kept.len().saturating_sub(SHOWN)..]
        .iter()
        .flat_map(|backup| {
            let icon = if backup.worked {
                Icon::Disk
            } else {
                Icon::Cross
            };
            let made =
                tr!(context: "when a backup was made", "at {time}", time = duration(backup.at.0));
            [Piece::Icon(icon), Piece::Words(made)]
        });
    Some(Note {
        rows: vec![row.collect()],
        ..Note::new("backups", tone, wordings).object()
    })
}
