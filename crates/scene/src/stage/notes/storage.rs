//! Notes on a replica's storage: lost, discarded, repaired and unapplied writes, tombstones and backups.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. A `verdict` note is hidden in
//! exams. A *hint* is a write that is kept for its `home` replica while that is away.

use narration::Wording;
use narration::quantity::duration;
use replication::primitives::ids::{KeyId, NodeId, Value, WriteId};
use replication::run::NodeView;
use replication::scenario::Repair;
use replication::trace::{Kind, MessageKind, Record};
use run_index::Moment;
use text::{tr, trn};

use super::icons::Icon;
use super::note::{Element, Note, NoteKind, ValueState};
use crate::shapes::tone::Tone;

/// How many of the newest backups are listed.
const BACKUPS_LISTED: usize = 3;

/// The notes on what a node stores, the most urgent first.
pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    // `held` has a value for each key. A proxy or a failover manager has none.
    if node.held.is_empty() {
        return Vec::new();
    }
    let notes = [
        expired_tombstone(moment, node),
        last_event(moment, node.id),
        lost_by_leader(moment, node),
        diverged(moment, node),
        unapplied(moment, node),
        tombstone(moment, node),
        missed_while_down(moment, node),
        backups(moment, node),
    ];
    notes.into_iter().flatten().collect()
}

/// The last thing that has happened to a replica's data since the newest write began, other than an ordinary write.
fn last_event(moment: &Moment<'_>, replica: NodeId) -> Option<Note> {
    let note = |record: &Record| match record.kind {
        // A restore that another record has caused is a crash that lost unflushed writes.
        Kind::Restored { node, .. } if node == replica && record.cause.is_some() => {
            lost_from_cache(moment, replica, record)
        }
        Kind::Restored { node, as_of } if node == replica => Some(restored(as_of.0)),
        Kind::Discarded { node, write, .. } if node == replica => Some(discarded(moment, write?)),
        Kind::Installed { node, .. } if node == replica => Some(snapshot()),
        Kind::HintGone {
            node,
            home,
            write,
            expired: true,
            ..
        } if node == replica => Some(expired_hint(moment, home, write)),
        Kind::Stored {
            node,
            write,
            newest: true,
            ..
        } if node == replica => repaired(moment, record, write),
        _ => None,
    };
    let mut records = moment.records_since_write();
    records.find_map(|record| Some(note(record)?.since(record)))
}

/// The newest write that a replica had stored before the `rollback` of a crash.
fn lost_from_cache(moment: &Moment<'_>, replica: NodeId, rollback: &Record) -> Option<Note> {
    let lost = moment
        .recent_records()
        .skip_while(|record| record.seq >= rollback.seq)
        .find_map(|record| match record.kind {
            // The search stops at a log entry even if it has no write. Then there is no note.
            Kind::Persisted { node, write, .. } if node == replica => Some(write),
            Kind::Stored {
                node,
                write,
                newest: true,
                ..
            } if node == replica => Some(Some(write)),
            _ => None,
        })
        .flatten()?;
    let write = moment.write_number(lost);
    let wordings = [tr!("never reached the disk"), tr!("not on disk")];
    let note = Note::new("crash", Tone::Bad, &wordings)
        .icon(Icon::Memory)
        .with(Element::value(moment, lost, ValueState::Lost))
        .aria(tr!("the crash took {write} from its cache"));
    Some(note.verdict())
}

fn restored(as_of_us: u64) -> Note {
    let when = duration(as_of_us);
    let short = tr!(context: "state of a replica", "restored");
    Note::new("restore", Tone::Warn, &[&tr!("restored to {when}"), short])
        .icon(Icon::Rewind)
        .aria(tr!("it was restored to {when}"))
}

fn discarded(moment: &Moment<'_>, lost: WriteId) -> Note {
    let write = moment.write_number(lost);
    let text = tr!(context: "a write", "thrown away");
    Note::new("discard", Tone::Warn, &[text])
        .with(Element::value(moment, lost, ValueState::Lost))
        .aria(tr!("it has thrown {write} away"))
        .verdict()
}

fn snapshot() -> Note {
    let wordings = [tr!("got a snapshot"), tr!("snapshot")];
    let note = Note::new("snapshot", Tone::Ok, &wordings).icon(Icon::Disk);
    note.aria(tr!("it has installed a snapshot"))
}

fn expired_hint(moment: &Moment<'_>, home: NodeId, write: WriteId) -> Note {
    let home = moment.names.node(home);
    let long = tr!("hint for {home} expired");
    let short = tr!(context: "a hint or a tombstone", "expired");
    Note::new("hint", Tone::Warn, &[&long, short])
        // A timer with no time left.
        .with(Element::Ring(0.0))
        .with(Element::value(moment, write, ValueState::Lost))
        .indicator()
        .aria(tr!("its hint for {home} has expired"))
}

/// A write that has come by read repair, anti-entropy or hinted handoff.
fn repaired(moment: &Moment<'_>, stored: &Record, write: WriteId) -> Option<Note> {
    let (_, message) = moment.triggering_message(stored)?;
    let from = moment.place_name(message.from);
    let (long, short) = match message.kind {
        MessageKind::Repair => {
            let (long, short) = match moment.run.settings().repair {
                Repair::Background => (tr!("repaired after a read"), tr!("read repair")),
                Repair::WriteBack => (tr!("repaired before the answer"), tr!("written back")),
                _ => (tr!("repaired before the answer"), tr!("read repair")),
            };
            (long.to_owned(), short)
        }
        MessageKind::Compare | MessageKind::Differ => {
            (tr!("found by comparing with {from}"), tr!("by comparing"))
        }
        MessageKind::Handoff => (
            tr!("handed over by {from}"),
            tr!(context: "a write", "handed over"),
        ),
        _ => return None,
    };
    let value = Element::value(moment, write, ValueState::Present);
    let write = moment.write_number(write);
    let aria = tr!("{write} was {repaired_how}", repaired_how = long);
    let note = Note::new("repair", Tone::Ok, &[&long, short]).icon(Icon::Repair);
    Some(note.with(value).aria(aria))
}

/// An acknowledged write that the leader does not have.
fn lost_by_leader(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !node.up || !moment.is_leader(node.id) {
        return None;
    }
    let mut acked = (0..moment.structure.keys).filter_map(|key| moment.newest_acked(KeyId(key)));
    let lost = acked.find(|acked| moment.is_abandoned(acked))?.write;
    let long = match moment.appended_us(node.id, lost) {
        Some(_) => tr!("lost here"),
        None => tr!("never came here"),
    };
    let (short, write) = (tr!(context: "a write", "lost"), moment.write_number(lost));
    let is_takeover = |kind: &Kind| matches!(kind, Kind::Promoted { .. } | Kind::Restarted { .. });
    let note = Note::new("lost-write", Tone::Bad, &[long, short])
        .since(moment.last_state_change(is_takeover))
        .with(Element::value(moment, lost, ValueState::Lost))
        .aria(tr!("it does not have {write}, which was acknowledged"));
    Some(note.verdict())
}

/// A function call, such as `RAND()`, that has another result here than at another replica. Nothing else would show that.
fn diverged(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let write = node.held.iter().enumerate().find_map(|(key, held)| {
        let write = held.write?;
        let mut others = moment.replicas().filter_map(|other| other.held.get(key));
        let differs = others.any(|other| other.write == held.write && other.value != held.value);
        (differs && moment.calls_function(write)).then_some(write)
    })?;
    let call = moment.request_label(write);
    let short = tr!(context: "state of a replica", "differs");
    let note = Note::new("diverged", Tone::Bad, &[&tr!("its own {call}"), short])
        .icon(Icon::Unequal)
        .since_us(moment.appended_us(node.id, write).unwrap_or(0))
        .aria(tr!("it has its own result of {call}"));
    Some(note.verdict())
}

/// Why a replica does not show a write that it has received. The write itself is drawn in the cylinder.
fn unapplied(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    // The note on the high watermark says more.
    let has_watermark = moment.options().ack_high_watermark && moment.is_leader(node.id);
    if !node.up || has_watermark {
        return None;
    }
    let mut keys = (0..moment.structure.keys).map(KeyId);
    let (key, write) = keys.find_map(|key| Some((key, moment.unapplied_write(node, key)?)))?;
    let log = moment.log_of(node, moment.structure.partition_of(key))?;
    let entry = log.tail.iter().rfind(|entry| entry.write == Some(write))?;
    let awaits_acks = node
        .waiting
        .iter()
        .any(|waiting| waiting.write == Some(write) && waiting.need > 1);
    let is_disk_slow =
        entry.position.index > log.persisted && moment.is_apply_overdue(node.id, write);
    let wordings: &[&str] = if awaits_acks {
        &[tr!("held until “done”"), tr!("not shown yet")]
    } else if is_disk_slow {
        &[
            tr!("received, not on disk yet"),
            tr!(context: "a write", "received"),
        ]
    } else {
        &[tr!("not shown yet")]
    };
    let note = Note::new("inside", Tone::Muted, wordings).kind(NoteKind::Transient);
    Some(note.with(Element::value(moment, write, ValueState::Pending)))
}

/// Without a leader, a replica remembers a deletion, perhaps only for a while.
fn tombstone(moment: &Moment<'_>, replica: &NodeView) -> Option<Note> {
    if !moment.is_leaderless() {
        return None;
    }
    let deletion = replica
        .held
        .iter()
        .filter(|held| held.value == Value::Absent && held.write.is_some())
        .find(|held| !moment.dropped_tombstone(replica.id, **held))?
        .write?;
    let is_store = |record: &&Record| match record.kind {
        Kind::Stored {
            node,
            write,
            newest,
            ..
        } => newest && (node, write) == (replica.id, deletion),
        _ => false,
    };
    let mut note = Note::new("tombstone", Tone::Muted, &[tr!("tombstone")]).icon(Icon::Tombstone);
    if let Some(expires_us) = moment.run.settings().tombstone_expires_us
        && let Some(stored) = moment.recent_records().find(is_store)
    {
        note = note.with(Element::timer(moment.elapsed_us(stored.at.0), expires_us));
    }
    Some(note.indicator().aria(tr!("it keeps a tombstone")))
}

fn expired_tombstone(moment: &Moment<'_>, replica: &NodeView) -> Option<Note> {
    let is_expiry = |record: &&Record| matches!(record.kind, Kind::TombstoneGone { node, .. } if node == replica.id);
    let expiry = moment.records_since_write().find(is_expiry)?;
    let short = tr!(context: "a hint or a tombstone", "expired");
    let note = Note::new("tombstone", Tone::Warn, &[tr!("tombstone expired"), short])
        .with(Element::Ring(0.0))
        .icon(Icon::Tombstone)
        .aria(tr!("it has forgotten a deletion"));
    Some(note.indicator().since(expiry))
}

/// Without a leader, a replica that was down lacks a write, and nothing brings it by itself.
fn missed_while_down(moment: &Moment<'_>, replica: &NodeView) -> Option<Note> {
    if !moment.is_leaderless() || !replica.up {
        return None;
    }
    let restart = moment.last_state_change(|kind| *kind == Kind::Restarted { node: replica.id })?;
    let is_crash = |kind: &Kind| matches!(kind, Kind::Crashed { node, .. } if *node == replica.id);
    let downtime = moment.last_state_change(is_crash)?.seq..restart.seq;
    let missed = (0..moment.structure.keys)
        .map(KeyId)
        .filter(|key| moment.replicas_of(*key).contains(&replica.id))
        .filter(|key| moment.is_stale(*key, &replica.held, &replica.siblings))
        .filter_map(|key| moment.newest_acked(key))
        .find(|acked| downtime.contains(&acked.seq))?;
    let long = tr!("missed while it was down");
    let short = tr!(context: "a write", "missed");
    let note = Note::new("missed", Tone::Warn, &[long, short])
        .with(Element::value(moment, missed.write, ValueState::Pending))
        .since(moment.record(missed.seq));
    Some(note.aria_from_wording().verdict())
}

/// The list of backups, which is drawn at the first replica.
fn backups(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if node.id.0 != 0 {
        return None;
    }
    let backups = moment.run.backups();
    let count = backups.len();
    let note = if backups.last()?.worked {
        let text = trn!(count, "{count} backup", "{count} backups");
        Note::new("backups", Tone::Muted, &[&text])
    } else {
        let wordings = [tr!("backups failed, unnoticed"), tr!("backups failed")];
        Note::new("backups", Tone::Bad, &wordings)
    };
    let newest = &backups[count.saturating_sub(BACKUPS_LISTED)..];
    let row = newest.iter().flat_map(|backup| {
        let icon = if backup.worked {
            Icon::Disk
        } else {
            Icon::Cross
        };
        let time = duration(backup.at.0);
        let text = tr!(context: "when a backup was made", "at {time}");
        [Element::Icon(icon), Element::Text(text)]
    });
    Some(note.rows(vec![row.collect()]).indicator())
}
