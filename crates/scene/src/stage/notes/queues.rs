//! What waits at a replica: a new leader's backlog, writes behind a lock, writes that readers can't see yet, and reads
//! that a follower has confirmed first.

use replication::primitives::ids::{Place, WriteId};
use replication::run::{LogView, NodeView, Role};
use replication::scenario::{Ack, Backlog, Visible};
use replication::trace::{Kind, MessageKind};
use replication::view::Waiting;
use run_index::Moment;
use text::{tr, trn};

use super::icons::Icon;
use super::{Fate, Note, Piece};
use crate::shapes::tone::Tone;

/// How many writes of a queue are drawn.
const DRAWN_MAX: usize = 3;

pub(super) fn notes(moment: &Moment<'_>, node: &NodeView) -> Vec<Note> {
    if !node.up || node.logs.is_empty() || moment.is_multi_leader() {
        return Vec::new();
    }
    let all = [
        backlog(moment, node),
        locked(moment, node),
        hidden(moment, node),
        confirming(moment, node),
    ];
    all.into_iter().flatten().collect()
}

/// A note with the first writes of a queue. `None` if it is empty. `said` puts their number in words for screen readers.
fn queue(
    moment: &Moment<'_>,
    note: Note,
    writes: &[WriteId],
    said: fn(usize) -> String,
) -> Option<Note> {
    let drawn = writes.iter().take(DRAWN_MAX);
    let drawn = drawn.map(|write| Piece::of(moment, *write, Fate::Awaited));

    (!writes.is_empty()).then(|| {
        drawn
            .fold(note, Note::with)
            .passing()
            .said(said(writes.len()))
    })
}

/// The writes of a log that reads don't show yet, up to an index.
fn unshown(log: &LogView, upto: u32) -> Vec<WriteId> {
    let entries = log.tail.iter();
    let unshown = entries.filter(|entry| (log.applied + 1..=upto).contains(&entry.position.index));
    unshown.filter_map(|entry| entry.write).collect()
}

fn led(node: &NodeView) -> Option<&LogView> {
    node.logs.iter().find(|log| log.role == Role::Leader)
}

fn backlog(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let log = led(node).filter(|log| log.epoch > 1)?;
    let (tone, wordings) = match moment.options().backlog {
        Backlog::AppliedFirst if !log.serving => (
            Tone::Warn,
            [tr!("backlog first: clients wait"), tr!("backlog")],
        ),
        Backlog::ServedStale => (Tone::Bad, [tr!("backlog: shows old data"), tr!("backlog")]),
        _ => return None,
    };
    let (inherited, promoted) =
        moment
            .state_changes()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Promoted {
                    node: it,
                    partition,
                    last,
                    ..
                } if (it, partition) == (node.id, log.partition) => Some((last.index, record)),
                _ => None,
            })?;
    let note = Note::new("backlog", tone, &wordings)
        .icon(Icon::Log)
        .object()
        .since(promoted);
    (log.applied < inherited).then(|| {
        let drawn = unshown(log, inherited).into_iter().take(DRAWN_MAX);
        let drawn = drawn.map(|write| Piece::of(moment, write, Fate::Awaited));
        let count = inherited - log.applied;
        let entries = trn!(count, "{count} entry", "{count} entries");
        drawn
            .fold(note, Note::with)
            .said(tr!("its backlog has {entries}"))
    })
}

/// Whether a write that waits at this node is behind a row lock. Such a write is in no log yet.
fn is_locked(moment: &Moment<'_>, node: &NodeView, waiting: &Waiting) -> bool {
    let mut entries = node.logs.iter().flat_map(|log| &log.tail);
    moment.options().row_locks && waiting.have == 0 && entries.all(|it| it.write != waiting.write)
}

fn locked(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let waiting = node.waiting.iter().filter(|it| is_locked(moment, node, it));
    let writes: Vec<WriteId> = waiting.filter_map(|waiting| waiting.write).collect();
    let note = Note::new(
        "lock",
        Tone::Warn,
        &[tr!("waits for the lock"), tr!(context: "a write", "waits")],
    )
    .icon(Icon::Lock);
    queue(moment, note, &writes, |count| {
        trn!(
            count,
            "{count} write behind a lock",
            "{count} writes behind a lock"
        )
    })
}

/// Kafka: what is above the high watermark.
fn hidden(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let (log, settings) = (led(node)?, moment.run.settings());
    let is_set =
        matches!(settings.ack, Ack::InSync { .. }) && settings.visible == Visible::OnCommit;
    if !is_set || !moment.options().ack_high_watermark {
        return None;
    }
    let note = Note::new(
        "watermark",
        Tone::Muted,
        &[
            tr!("hidden until the set has it"),
            tr!(context: "a write", "hidden"),
        ],
    );
    queue(moment, note, &unshown(log, log.length), |count| {
        trn!(
            count,
            "{count} write hidden from readers",
            "{count} writes hidden from readers"
        )
    })
}

fn confirming(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let busy = moment.clients().iter().filter_map(|client| client.busy);
    let reads: Vec<_> = busy.filter(|op| moment.write_of(*op).is_none()).collect();
    if reads.is_empty() || !moment.options().followers_confirm {
        return None;
    }
    let last = moment
        .recent_records()
        .find_map(|record| match record.kind {
            Kind::Sent {
                from,
                message,
                carries,
                ..
            } if from == Place::Node(node.id)
                && carries.op.is_some_and(|op| reads.contains(&op)) =>
            {
                Some(message)
            }
            _ => None,
        });
    let note = Note::new(
        "confirm",
        Tone::Leader,
        &[tr!("asks the leader first"), tr!("asks first")],
    )
    .icon(Icon::Clock);
    (last == Some(MessageKind::Inspect)).then(|| {
        note.passing()
            .said(tr!("it confirms a read with the leader"))
    })
}
