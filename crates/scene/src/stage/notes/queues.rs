//! Notes on what waits at a replica: a new leader's backlog, writes behind a row lock, writes above the high watermark, and reads
//! that a follower first confirms with its leader.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. A `Transient` note comes and goes
//! with each write, and ranks last.

use replication::primitives::ids::{Place, WriteId};
use replication::run::{LogView, NodeView, Role};
use replication::scenario::{Ack, Backlog, Visible};
use replication::trace::{Kind, MessageKind, Record};
use replication::view::Waiting;
use run_index::Moment;
use text::{tr, trn};

use super::icons::Icon;
use super::note::{Element, Note, NoteKind, ValueState};
use crate::shapes::tone::Tone;

/// How many writes of a queue are drawn.
const DRAWN_WRITES_MAX: usize = 3;

pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if !node.up || node.logs.is_empty() || moment.is_multi_leader() {
        return Vec::new();
    }
    let notes = [
        backlog(moment, node),
        locked_writes(moment, node),
        above_high_watermark(moment, node),
        confirming_read(moment, node),
    ];
    notes.into_iter().flatten().collect()
}

/// Adds the values of a queue's first writes to a note.
fn with_queue(moment: &Moment<'_>, note: Note, writes: &[WriteId]) -> Note {
    let drawn = writes.iter().take(DRAWN_WRITES_MAX);
    note.with_all(drawn.map(|write| Element::value(moment, *write, ValueState::Pending)))
}

/// The writes of a log that reads don't show yet, up to and including `last_index`.
fn unapplied_writes(log: &LogView, last_index: u32) -> Vec<WriteId> {
    log.tail
        .iter()
        .filter(|entry| (log.applied + 1..=last_index).contains(&entry.position.index))
        .filter_map(|entry| entry.write)
        .collect()
}

/// The first log that a node leads.
fn leader_log(node: &NodeView) -> Option<&LogView> {
    node.logs.iter().find(|log| log.role == Role::Leader)
}

/// The entries that a promoted leader had when it took over, and has not applied yet.
fn backlog(moment: &Moment<'_>, leader: &NodeView) -> Option<Note> {
    // The initial leader has epoch 1, so a higher one means a promotion.
    let log = leader_log(leader).filter(|log| log.epoch > 1)?;
    let (tone, long) = match moment.options().backlog {
        Backlog::AppliedFirst if !log.serving => (Tone::Warn, tr!("backlog first: clients wait")),
        Backlog::ServedStale => (Tone::Bad, tr!("backlog: shows old data")),
        _ => return None,
    };
    let mut changes = moment.state_changes().rev();
    let (promotion, inherited_length) = changes.find_map(|record| match record.kind {
        Kind::Promoted {
            node,
            partition,
            last,
            ..
        } if (node, partition) == (leader.id, log.partition) => Some((record, last.index)),
        _ => None,
    })?;
    if log.applied >= inherited_length {
        return None;
    }
    let count = inherited_length - log.applied;
    let entries = trn!(count, "{count} entry", "{count} entries");
    let note = Note::new("backlog", tone, &[long, tr!("backlog")])
        .icon(Icon::Log)
        .indicator()
        .since(promotion)
        .aria(tr!("its backlog has {entries}"));
    let writes = unapplied_writes(log, inherited_length);
    Some(with_queue(moment, note, &writes))
}

/// The writes that wait for a row lock. Such a write is in no log yet.
fn locked_writes(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    // `have` counts the acknowledgements so far.
    let is_locked = |waiting: &&Waiting| {
        let mut entries = node.logs.iter().flat_map(|log| &log.tail);
        moment.options().row_locks
            && waiting.have == 0
            && entries.all(|entry| entry.write != waiting.write)
    };
    let locked = node.waiting.iter().filter(is_locked);
    let writes: Vec<WriteId> = locked.filter_map(|waiting| waiting.write).collect();
    if writes.is_empty() {
        return None;
    }
    let aria = trn!(
        writes.len(),
        "{count} write behind a lock",
        "{count} writes behind a lock",
        count = writes.len()
    );
    let wordings = [tr!("waits for the lock"), tr!(context: "a write", "waits")];
    let note = Note::new("lock", Tone::Warn, &wordings)
        .icon(Icon::Lock)
        .kind(NoteKind::Transient);
    Some(with_queue(moment, note, &writes).aria(aria))
}

/// Kafka: the writes that readers can't see until the in-sync set has them.
fn above_high_watermark(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let (log, settings) = (leader_log(node)?, moment.run.settings());
    let has_watermark = matches!(settings.ack, Ack::InSync { .. })
        && settings.visible == Visible::OnCommit
        && moment.options().ack_high_watermark;
    if !has_watermark {
        return None;
    }
    let writes = unapplied_writes(log, log.length);
    let count = writes.len();
    (count > 0).then(|| {
        let aria = trn!(
            count,
            "{count} write hidden from readers",
            "{count} writes hidden from readers"
        );
        let long = tr!("hidden until the set has it");
        let short = tr!(context: "a write", "hidden");
        let note = Note::new("watermark", Tone::Muted, &[long, short]).kind(NoteKind::Transient);
        with_queue(moment, note, &writes).aria(aria)
    })
}

/// A follower whose last message about a pending read is a question to its leader.
fn confirming_read(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let pending = moment
        .clients()
        .iter()
        .filter_map(|client| client.pending_op);
    let reads: Vec<_> = pending
        .filter(|op| moment.write_of(*op).is_none())
        .collect();
    if reads.is_empty() || !moment.options().followers_confirm {
        return None;
    }
    let sent_for_read = |record: &Record| match record.kind {
        Kind::Sent {
            from,
            message,
            carries,
            ..
        } if from == Place::Node(node.id) && reads.contains(&carries.op?) => Some(message),
        _ => None,
    };
    // `Inspect` asks the leader how far its log is.
    if moment.recent_records().find_map(sent_for_read)? != MessageKind::Inspect {
        return None;
    }
    let wordings = [tr!("asks the leader first"), tr!("asks first")];
    let note = Note::new("confirm", Tone::Leader, &wordings)
        .icon(Icon::Clock)
        .kind(NoteKind::Transient);
    Some(note.aria(tr!("it confirms a read with the leader")))
}
