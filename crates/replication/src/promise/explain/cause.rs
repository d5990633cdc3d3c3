//! Finds out why a replica did not have a write at some moment, and puts the reason into a clause.
//!
//! [`Cause::find`] replays the records about that replica, and keeps how far the write had come. Each `Seq` in a [`Cause`] is
//! the number of a record that proves it.
//! An *epoch* numbers the terms of leaders. A *hint* is a write that one replica keeps for another, and a *tombstone* marks a
//! deletion.

use text::tr;

use crate::primitives::ids::{NodeId, Version};
use crate::primitives::time::SimTime;
use crate::promise::explain::context::{Context, STEPS_MAX};
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::{MissingWrite, origin};
use crate::promise::explain::obstacle::Obstacle;
use crate::promise::explain::words;
use crate::scenario::{Backlog, ProtocolKind};
use crate::trace::{Kind, Record, Seq};

/// The moment from which a clause such as "it would arrive 312 ms later" counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RelativeTo {
    /// The event that the sentence has just described.
    LastEvent,
    /// The replica's answer, which the sentence must name.
    Answer,
}

/// Why a replica missed a write at a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A leader of a higher epoch was promoted without the write.
    LeftBehind { promoted: Seq },
    /// The replica had removed the write from its log.
    Discarded { discarded: Seq },
    /// The replica had the write only in memory, and crashed.
    Forgotten { arrived: Seq, crashed: Seq },
    /// No message with the write had been sent to the replica.
    NotSent,
    /// A fault had kept the write from being sent.
    Blocked(Obstacle),
    /// Leaderless: the replica coordinated the write, but had not stored it itself.
    NotStored,
    /// The message was lost on the way.
    Lost { sent: Seq },
    /// The message was sent over a link that was cut.
    Cut { sent: Seq, lost: Seq },
    /// The message was dropped on purpose.
    Dropped { sent: Seq, dropped: Seq },
    /// The replica was down, and another replica keeps a hint for it.
    KeptAsHint { kept: Seq },
    /// Another replica kept a hint for it, but deleted the hint because it was too old.
    HintExpired { gone: Seq },
    /// The write is a deletion, and the replica had deleted the tombstone because it was too old.
    TombstoneGone { gone: Seq },
    /// The message arrived while the replica was paused, and the replica had not handled it yet.
    QueuedWhilePaused {
        sent: Seq,
        delayed: Option<Seq>,
        paused: Seq,
        resumed: Seq,
    },
    /// The replica had the write on a disk that it lost.
    DiskLost { persisted: Seq, crashed: Seq },
    /// The replica had the write, but its disk was replaced by an older copy.
    DiskReplaced { had: Seq, restored: Seq },
    /// The replica had stored the write, but its rule for conflicts chose an older one.
    Outranked { had: Seq, replaced: Seq },
    /// The message arrived while the replica was down.
    Undelivered { sent: Seq, undelivered: Seq },
    /// The message was still on the wire. `delayed` is set if it was delayed on purpose.
    InFlight {
        sent: Seq,
        arrives: SimTime,
        delayed: Option<Seq>,
    },
    /// The entry arrived before an earlier entry of the log, so the replica could not take it.
    Gap { sent: Seq },
    /// The replica had stopped, because it could not apply an entry.
    Stopped { stopped: Seq },
    /// The write had arrived, but was not on the disk yet.
    Persisting { arrived: Seq },
    /// The write was on the disk, but reads did not show it yet.
    NotShown { persisted: Seq },
    /// The replica had become the leader, and had not yet applied its backlog of log entries. The write is in that backlog. Or, if
    /// `acknowledged` is set, the replica took the write as leader, and shows it only after the backlog.
    Backlog {
        had: Seq,
        promoted: Seq,
        acknowledged: Option<Seq>,
    },
    /// The write may have been sent: the records do not name everything that a message carried.
    Unclear { sent: Seq },
    /// The trace lacks the invocation of the write, or the search reached its limit.
    Unknown,
}

impl Cause {
    /// Why `node` missed the write just before the record `before`.
    pub(crate) fn find(
        ctx: &Context<'_>,
        node: NodeId,
        missing: MissingWrite,
        before: Seq,
    ) -> Self {
        let Some(invoked) = ctx.index.invoked(missing.write) else {
            return Cause::Unknown;
        };
        let partition = ctx.scenario.partition_of(missing.key);
        if let Version::Log(position) = missing.version
            && let Some(promoted) = ctx.promotion_without(partition, position, invoked, before)
        {
            return Cause::LeftBehind { promoted };
        }
        // The leader that took the write had a successor before the write began.
        if let Version::Log(position) = missing.version
            && let Some(successor) = ctx
                .index
                .successor(partition, position.epoch)
                .filter(|successor| successor.seq < invoked.min(before))
        {
            return Cause::Blocked(Obstacle::OldLeader {
                new_leader: successor.node,
                promoted: successor.seq,
            });
        }
        let now = ctx.time_of(before);
        let has_coordinated_write = origin(missing.version) == Some(node);
        let mut cause = if has_coordinated_write {
            Cause::NotStored
        } else {
            Cause::NotSent
        };
        let mut paused = None;
        for (step, record) in ctx
            .replica_records(node, partition, invoked, before)
            .enumerate()
        {
            if step == STEPS_MAX {
                return Cause::Unknown;
            }
            match record.kind {
                Kind::Paused { .. } => paused = Some(record),
                // A replica that resumes first handles the messages that waited, in order. If the write's message arrived during
                // the pause, and has not had its turn yet, the pause is the cause.
                Kind::Resumed { .. } if record.at == now => {
                    if let (Cause::Gap { sent } | Cause::Persisting { arrived: sent }, Some(paused)) =
                        (cause, paused)
                        && let Some(delayed) = ctx.arrival_since(sent, paused.at, before)
                        && !ctx.was_delivered_between(record.seq, sent, before)
                    {
                        cause = Cause::QueuedWhilePaused {
                            sent,
                            delayed,
                            paused: paused.seq,
                            resumed: record.seq,
                        };
                    }
                }
                // After a restart it may be able to apply the entry. The next records tell.
                Kind::Restarted { .. } if matches!(cause, Cause::Stopped { .. }) => {
                    cause = Cause::NotSent;
                }
                _ => {}
            }
            let update = cause_in(missing, record, node, now, cause);
            match update.map(|next| next.with_drop_or_delay(ctx, now, before)) {
                // Nothing had arrived before. A link keeps the order of repeated messages, unless one was
                // delayed.
                Some(
                    next @ Cause::InFlight {
                        arrives, delayed, ..
                    },
                ) if !cause.has_arrived() => {
                    if !matches!(cause, Cause::InFlight { arrives: earliest, .. } if earliest <= arrives)
                    {
                        cause = next;
                    }
                    if delayed.is_none() {
                        return cause;
                    }
                }
                Some(next) if next.is_setback() => cause = next,
                Some(next) if next.progress() >= cause.progress() => cause = next,
                _ => {}
            }
        }
        match cause {
            Cause::NotSent => {
                Obstacle::find(ctx, node, missing, invoked, before).map_or(cause, Cause::Blocked)
            }
            Cause::NotShown { persisted: had } => {
                Cause::backlog(ctx, node, missing, had, before).unwrap_or(cause)
            }
            Cause::Stopped { stopped } if ctx.scenario.has_stopped_applying(node, now) => {
                Cause::backlog(ctx, node, missing, stopped, before).unwrap_or(cause)
            }
            _ => cause,
        }
    }

    /// The backlog, if that is why a replica does not show a write that it `had`.
    fn backlog(
        ctx: &Context<'_>,
        node: NodeId,
        missing: MissingWrite,
        had: Seq,
        before: Seq,
    ) -> Option<Self> {
        let (Version::Log(position), ProtocolKind::SingleLeader) =
            (missing.version, ctx.scenario.structure.kind)
        else {
            return None;
        };
        let promotion =
            ctx.active_promotion(node, ctx.scenario.partition_of(missing.key), before)?;
        let acknowledged = if position.epoch < promotion.epoch {
            None
        } else {
            // Without a backlog, a leader shows a write when it acknowledges it, or when it commits it.
            let acknowledged = ctx.index.acknowledged(missing.write)?;
            let options = &ctx.scenario.settings.options;
            let is_behind_backlog = options.backlog == Backlog::ServedStale
                && ctx.time_of(promotion.seq) > SimTime::ZERO
                && acknowledged < before;
            Some(is_behind_backlog.then_some(acknowledged)?)
        };
        Some(Cause::Backlog {
            had,
            promoted: promotion.seq,
            acknowledged,
        })
    }

    /// Corrects the cause that a `Sent` record suggests, if the message was dropped or delayed afterwards.
    fn with_drop_or_delay(self, ctx: &Context<'_>, now: SimTime, before: Seq) -> Self {
        let (Cause::Lost { sent }
        | Cause::InFlight { sent, .. }
        | Cause::Gap { sent }
        | Cause::Persisting { arrived: sent }) = self
        else {
            return self;
        };
        let Some(interference) = ctx.last_drop_or_delay(sent, before) else {
            return self;
        };
        match (interference.kind, self) {
            (Kind::Dropped, _) => Cause::Dropped {
                sent,
                dropped: interference.seq,
            },
            (
                Kind::Delayed { ends },
                Cause::InFlight { .. } | Cause::Gap { .. } | Cause::Persisting { .. },
            ) if ends >= now => Cause::InFlight {
                sent,
                arrives: ends,
                delayed: Some(interference.seq),
            },
            _ => self,
        }
    }

    /// How close the write had come to being shown. Comparing this keeps a resent message from hiding how far an earlier
    /// one had come.
    fn progress(self) -> u8 {
        match self {
            Cause::Unknown | Cause::Unclear { .. } | Cause::NotSent | Cause::NotStored => 0,
            Cause::Lost { .. } | Cause::Cut { .. } | Cause::Dropped { .. } => 1,
            Cause::Undelivered { .. } | Cause::Blocked(_) => 1,
            Cause::KeptAsHint { .. }
            | Cause::HintExpired { .. }
            | Cause::QueuedWhilePaused { .. } => 1,
            Cause::TombstoneGone { .. } | Cause::Outranked { .. } => 1,
            Cause::DiskLost { .. } | Cause::DiskReplaced { .. } => 1,
            Cause::LeftBehind { .. } | Cause::Discarded { .. } | Cause::Forgotten { .. } => 1,
            Cause::Gap { .. } => 1,
            Cause::InFlight { .. } => 2,
            Cause::Persisting { .. } => 3,
            Cause::NotShown { .. } | Cause::Backlog { .. } | Cause::Stopped { .. } => 4,
        }
    }

    /// Whether the write had reached the replica, so that later records there may tell more.
    fn has_arrived(self) -> bool {
        matches!(
            self,
            Cause::Gap { .. }
                | Cause::Persisting { .. }
                | Cause::NotShown { .. }
                | Cause::Stopped { .. }
        )
    }

    /// Whether this cause replaces every earlier one, because the replica lost what it had.
    fn is_setback(self) -> bool {
        matches!(
            self,
            Cause::Undelivered { .. }
                | Cause::Stopped { .. }
                | Cause::Discarded { .. }
                | Cause::Forgotten { .. }
                | Cause::DiskLost { .. }
                | Cause::DiskReplaced { .. }
                | Cause::Outranked { .. }
                | Cause::TombstoneGone { .. }
        )
    }

    /// The records that prove the cause. A search through only these records finds the same cause again.
    pub(crate) fn evidence(self) -> impl Iterator<Item = Seq> {
        let mut fourth = None;
        let (first, second, third) = match self {
            Cause::LeftBehind { promoted: seq }
            | Cause::Discarded { discarded: seq }
            | Cause::Lost { sent: seq }
            | Cause::Unclear { sent: seq }
            | Cause::Gap { sent: seq }
            | Cause::Stopped { stopped: seq }
            | Cause::Persisting { arrived: seq }
            | Cause::KeptAsHint { kept: seq }
            | Cause::HintExpired { gone: seq }
            | Cause::TombstoneGone { gone: seq }
            | Cause::NotShown { persisted: seq } => (Some(seq), None, None),
            Cause::InFlight { sent, delayed, .. } => (Some(sent), delayed, None),
            Cause::Undelivered {
                sent: first,
                undelivered: second,
            }
            | Cause::Dropped {
                sent: first,
                dropped: second,
            }
            | Cause::Cut {
                sent: first,
                lost: second,
            }
            | Cause::Forgotten {
                arrived: first,
                crashed: second,
            }
            | Cause::DiskLost {
                persisted: first,
                crashed: second,
            }
            | Cause::Outranked {
                had: first,
                replaced: second,
            }
            | Cause::DiskReplaced {
                had: first,
                restored: second,
            } => (Some(first), Some(second), None),
            Cause::QueuedWhilePaused {
                sent,
                delayed,
                paused,
                resumed,
            } => {
                fourth = delayed;
                (Some(sent), Some(paused), Some(resumed))
            }
            Cause::Backlog {
                had,
                promoted,
                acknowledged,
            } => (Some(had), Some(promoted), acknowledged),
            Cause::Blocked(obstacle) => {
                let [first, second] = obstacle.evidence();
                (first, second, None)
            }
            Cause::NotSent | Cause::NotStored | Cause::Unknown => (None, None, None),
        };
        [first, second, third, fourth].into_iter().flatten()
    }

    /// The cause as a clause, without a full stop. Empty for [`Cause::Unknown`].
    pub(crate) fn clause(
        self,
        ctx: &Context<'_>,
        lookup: Lookup,
        missing: MissingWrite,
        relative_to: RelativeTo,
    ) -> String {
        let names = ctx.names();
        let (write, replica) = (words::write_label(missing.write), names.node(lookup.node));
        let not_applied =
            || tr!("{replica} had stopped applying writes, so it did not show {write}");
        match self {
            Cause::LeftBehind { promoted } => match ctx.kind(promoted) {
                Some(Kind::Promoted { node, epoch, .. }) => {
                    let (leader, when) = (names.node(node), words::time(ctx.time_of(promoted)));
                    tr!("{leader} had become leader of epoch {epoch} at {when} without {write}")
                }
                _ => String::new(),
            },
            Cause::Discarded { discarded } => {
                tr!(
                    "{replica} had discarded {write} at {when}",
                    when = words::time(ctx.time_of(discarded))
                )
            }
            Cause::Stopped { stopped }
                if ctx
                    .scenario
                    .has_stopped_applying(lookup.node, ctx.time_of(stopped)) =>
            {
                not_applied()
            }
            Cause::NotShown { .. }
                if ctx
                    .scenario
                    .has_stopped_applying(lookup.node, ctx.time_of(lookup.seq)) =>
            {
                not_applied()
            }
            Cause::Stopped { stopped } => {
                let when = words::time(ctx.time_of(stopped));
                tr!(
                    "{replica} had stopped at {when}, since it can’t apply the log of another storage version"
                )
            }
            Cause::Forgotten { crashed, .. } => {
                let when = words::time(ctx.time_of(crashed));
                tr!("{replica} had crashed at {when}, before {write} was on its disk")
            }
            Cause::NotSent => tr!("{write} had not been sent to {replica} yet"),
            Cause::Blocked(obstacle) => obstacle.clause(ctx, lookup.node, missing),
            Cause::NotStored => tr!("{replica} had not stored {write} yet"),
            Cause::Lost { .. } => {
                tr!("{write} had not reached {replica}, because the message was lost")
            }
            Cause::Cut { .. } => {
                tr!("{write} had been sent to {replica} over a link that was cut")
            }
            Cause::Dropped { dropped, .. } => {
                let when = words::time(ctx.time_of(dropped));
                tr!("{write} had been dropped on its way to {replica} at {when}")
            }
            Cause::KeptAsHint { kept: seq } | Cause::HintExpired { gone: seq } => {
                match ctx.kind(seq) {
                    Some(Kind::HintKept { node, .. }) => {
                        let keeper = names.node(node);
                        tr!("{keeper} kept {write} for {replica}, which seemed to be down")
                    }
                    Some(Kind::HintGone { node, .. }) => {
                        let (keeper, when) = (names.node(node), words::time(ctx.time_of(seq)));
                        tr!("{keeper} had kept {write} for {replica} only until {when}")
                    }
                    _ => String::new(),
                }
            }
            Cause::TombstoneGone { gone } => {
                let when = words::time(ctx.time_of(gone));
                tr!("{replica} had forgotten the deletion {write} at {when}")
            }
            Cause::QueuedWhilePaused { paused, .. } => {
                let when = words::time(ctx.time_of(paused));
                tr!(
                    "{write} had arrived after {replica} was paused at {when}, and {replica} had not come to it yet"
                )
            }
            Cause::DiskLost { crashed, .. } => {
                let when = words::time(ctx.time_of(crashed));
                tr!("{replica} had lost its disk at {when}, and {write} with it")
            }
            Cause::DiskReplaced { restored, .. } => {
                tr!(
                    "{clause}, without {write}",
                    clause = words::restored_disk(ctx, restored)
                )
            }
            Cause::Outranked { .. } => {
                tr!("{replica} had got {write}, but let another write win over it")
            }
            Cause::Undelivered { .. } => tr!("{write} had arrived while {replica} was down"),
            Cause::InFlight {
                arrives, delayed, ..
            } => {
                let wait = words::duration(arrives.since_us(ctx.time_of(lookup.seq)));
                match (delayed, relative_to) {
                    (Some(_), RelativeTo::LastEvent) => tr!(
                        "{write} had been delayed on its way to {replica}, and was due {wait} later"
                    ),
                    (Some(_), RelativeTo::Answer) => tr!(
                        "{write} had been delayed on its way to {replica}, and was due {wait} after {replica} answered"
                    ),
                    (None, RelativeTo::LastEvent) => {
                        tr!("{write} was on its way to {replica}, and would arrive {wait} later")
                    }
                    (None, RelativeTo::Answer) => tr!(
                        "{write} was on its way to {replica}, and would arrive {wait} after {replica} answered"
                    ),
                }
            }
            Cause::Gap { .. } => {
                tr!("{write} had reached {replica}, but an entry before it had not")
            }
            Cause::Persisting { .. } if ctx.scenario.delivers_causally() => tr!(
                "{write} had reached {replica}, but still waited for an earlier write or for the disk"
            ),
            Cause::Persisting { .. } => {
                tr!("{write} had reached {replica}, but was not on its disk yet")
            }
            Cause::NotShown { .. } => {
                tr!("{replica} had stored {write}, but did not show it yet")
            }
            Cause::Backlog { promoted, .. } => tr!(
                "{replica} had become leader at {when}, but had not applied its backlog yet, so it did not show {write}",
                when = words::time(ctx.time_of(promoted))
            ),
            Cause::Unclear { sent } => tr!(
                "{write} may have been among what was sent to {replica} at {when}",
                when = words::time(ctx.time_of(sent))
            ),
            Cause::Unknown => String::new(),
        }
    }
}

/// The cause after a record about `replica`, given the cause `so_far`. `None` if the record says nothing about the write.
fn cause_in(
    missing: MissingWrite,
    record: &Record,
    replica: NodeId,
    now: SimTime,
    so_far: Cause,
) -> Option<Cause> {
    let seq = record.seq;
    match record.kind {
        Kind::Sent {
            message,
            carries,
            arrives,
            ..
        } => match missing.is_carried_by(message, carries) {
            Some(true) => Some(match (arrives, missing.version) {
                (None, _) => Cause::Lost { sent: seq },
                (Some(arrives), _) if arrives >= now => Cause::InFlight {
                    sent: seq,
                    arrives,
                    delayed: None,
                },
                (Some(_), Version::Log(_)) => Cause::Gap { sent: seq },
                (Some(_), _) => Cause::Persisting { arrived: seq },
            }),
            Some(false) => None,
            None => Some(Cause::Unclear { sent: seq }),
        },
        Kind::Lost { cut: true }
            if so_far
                == (Cause::Lost {
                    sent: record.cause?,
                }) =>
        {
            let sent = record.cause?;
            Some(Cause::Cut { sent, lost: seq })
        }
        Kind::Undelivered => match so_far {
            Cause::Gap { sent } | Cause::Persisting { arrived: sent }
                if record.cause == Some(sent) =>
            {
                Some(Cause::Undelivered {
                    sent,
                    undelivered: seq,
                })
            }
            _ => None,
        },
        Kind::Appended { position, .. } if missing.is_at(position) => {
            Some(Cause::Persisting { arrived: seq })
        }
        Kind::Persisted { position, .. } if missing.is_at(position) => {
            Some(Cause::NotShown { persisted: seq })
        }
        Kind::Stored { write, newest, .. } if write == missing.write => {
            Some(if newest || missing.version.revision_hash() != Some(0) {
                Cause::NotShown { persisted: seq }
            } else {
                Cause::Outranked {
                    had: seq,
                    replaced: seq,
                }
            })
        }
        Kind::Stored { .. }
            if missing.can_lose_to_older() && missing.is_held_after(record) == Some(false) =>
        {
            match so_far {
                Cause::NotShown { persisted: had } => Some(Cause::Outranked { had, replaced: seq }),
                _ => None,
            }
        }
        Kind::Discarded { position, .. } if missing.is_at(position) => {
            Some(Cause::Discarded { discarded: seq })
        }
        Kind::Stopped { .. } => Some(Cause::Stopped { stopped: seq }),
        Kind::Crashed { disk_lost, .. } => match so_far {
            Cause::NotShown { persisted } if disk_lost => Some(Cause::DiskLost {
                persisted,
                crashed: seq,
            }),
            Cause::Persisting { arrived } => Some(Cause::Forgotten {
                arrived,
                crashed: seq,
            }),
            _ => None,
        },
        Kind::Restored { .. } => match so_far {
            Cause::NotShown { persisted: had } | Cause::Persisting { arrived: had } => {
                Some(Cause::DiskReplaced { had, restored: seq })
            }
            _ => None,
        },
        Kind::HintKept { home, write, .. } if (home, write) == (replica, missing.write) => {
            Some(Cause::KeptAsHint { kept: seq })
        }
        Kind::HintGone {
            home,
            write,
            expired: true,
            ..
        } if (home, write) == (replica, missing.write) => Some(Cause::HintExpired { gone: seq }),
        Kind::TombstoneGone { write, .. } if write == missing.write => {
            Some(Cause::TombstoneGone { gone: seq })
        }
        _ => None,
    }
}
