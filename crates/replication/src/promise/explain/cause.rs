//! Finds out why a replica missed a write, and says it in a clause.

use text::tr;

use crate::primitives::ids::{KeyId, NodeId, Position, Version, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::Case;
use crate::promise::explain::evidence::{Look, STEPS_MAX};
use crate::promise::explain::obstacle::Obstacle;
use crate::promise::explain::words;
use crate::scenario::{Backlog, ProtocolKind};
use crate::trace::{Carries, Kind, MessageKind, Record, Seq};

/// What the word "later" in a sentence refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Since {
    /// The event that the sentence has just described.
    JustTold,
    /// The replica's answer, which the sentence must name.
    Answered,
}

/// A write that a replica should have had.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Missing {
    /// The write.
    pub write: WriteId,
    /// Its key.
    pub key: KeyId,
    /// Its version.
    pub version: Version,
}

/// Why a replica missed a write at a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A leader of a higher epoch was promoted without it.
    LeftBehind { promoted: Seq },
    /// The replica had removed it from its log.
    Discarded { discarded: Seq },
    /// The replica had it only in memory, and crashed.
    Forgotten { arrived: Seq, crashed: Seq },
    /// No message with the write had been sent to the replica.
    NotSent,
    /// None had been sent, because of a fault.
    Hindered(Obstacle),
    /// Leaderless: the replica coordinated the write, but had not stored it itself.
    NotStored,
    /// The message was lost on the way.
    Lost { sent: Seq },
    /// The message was sent over a link that was cut.
    Cut { sent: Seq, lost: Seq },
    /// Somebody dropped the message.
    Dropped { sent: Seq, dropped: Seq },
    /// The replica was down, and another replica keeps a hint for it.
    KeptElsewhere { kept: Seq },
    /// Another replica kept a hint for it, but deleted the hint because it was too old.
    Expired { gone: Seq },
    /// The write is a deletion, and the replica had deleted the tombstone because it was too old.
    TombstoneGone { gone: Seq },
    /// The message arrived while the replica was paused, and the replica had not handled it yet.
    Waited {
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
    Outranked { had: Seq, by: Seq },
    /// The message arrived while the replica was down.
    Undelivered { sent: Seq, undelivered: Seq },
    /// The message was still on the wire. Somebody may have delayed it.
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
    /// The replica had become the leader, and had not applied its backlog. The write is part of that, or the replica has
    /// `acknowledged` it since, and shows it only after the backlog.
    Backlog {
        had: Seq,
        promoted: Seq,
        acknowledged: Option<Seq>,
    },
    /// The write may have been sent: the records do not name everything that a message carried.
    Unclear { sent: Seq },
    /// The search went too far back and was given up.
    Untold,
}

impl Missing {
    /// The replica or proxy that took the write from its client, if the version names it.
    fn taken_by(self) -> Option<NodeId> {
        match self.version {
            Version::Log(_) => None,
            Version::Stamp { coordinator, .. } => Some(coordinator),
            Version::Revision { node, .. } => Some(node),
            Version::Dotted { dot, .. } => Some(dot.node),
        }
    }

    /// Whether the replica's disk holds the write, or one that supersedes it, after a record that concerns
    /// the replica. `None` if the record does not tell. Hints do not count.
    pub(crate) fn is_held_after(self, record: &Record) -> Option<bool> {
        match record.kind {
            Kind::Persisted { position, .. } if self.is_at(position) => Some(true),
            Kind::Discarded { position, .. } if self.is_at(position) => Some(false),
            Kind::Stored {
                key,
                version,
                newest: true,
                ..
            } if key == self.key => {
                if version.covers(&self.version) {
                    Some(true)
                } else {
                    // If neither version covers the other, both stay as siblings.
                    self.version.covers(&version).then_some(false)
                }
            }
            Kind::TombstoneGone { key, version, .. } if key == self.key => {
                version.covers(&self.version).then_some(false)
            }
            Kind::Crashed {
                disk_lost: true, ..
            }
            | Kind::Restored { .. } => Some(false),
            _ => None,
        }
    }

    /// Whether its rule for conflicts can prefer an older write: an edit to a deletion, or the last to arrive.
    fn can_lose_to_older(self) -> bool {
        self.version.wins_by_arrival() || self.version.revision_hash().is_some()
    }

    /// What a record that concerns the replica tells about the write there, if it does.
    fn told_by(self, record: &Record, of: NodeId, now: SimTime, so_far: Cause) -> Option<Cause> {
        let seq = record.seq;
        match record.kind {
            Kind::Sent {
                message,
                carries,
                arrives,
                ..
            } => match self.is_carried_by(message, carries) {
                Some(true) => Some(match (arrives, self.version) {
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
            Kind::Appended { position, .. } if self.is_at(position) => {
                Some(Cause::Persisting { arrived: seq })
            }
            Kind::Persisted { position, .. } if self.is_at(position) => {
                Some(Cause::NotShown { persisted: seq })
            }
            Kind::Stored { write, newest, .. } if write == self.write => {
                Some(if newest || self.version.revision_hash() != Some(0) {
                    Cause::NotShown { persisted: seq }
                } else {
                    Cause::Outranked { had: seq, by: seq }
                })
            }
            Kind::Stored { .. }
                if self.can_lose_to_older() && self.is_held_after(record) == Some(false) =>
            {
                match so_far {
                    Cause::NotShown { persisted: had } => Some(Cause::Outranked { had, by: seq }),
                    _ => None,
                }
            }
            Kind::Discarded { position, .. } if self.is_at(position) => {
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
            Kind::HintKept { home, write, .. } if (home, write) == (of, self.write) => {
                Some(Cause::KeptElsewhere { kept: seq })
            }
            Kind::HintGone {
                home,
                write,
                expired: true,
                ..
            } if (home, write) == (of, self.write) => Some(Cause::Expired { gone: seq }),
            Kind::TombstoneGone { write, .. } if write == self.write => {
                Some(Cause::TombstoneGone { gone: seq })
            }
            _ => None,
        }
    }

    fn is_at(self, position: Position) -> bool {
        self.version == Version::Log(position)
    }

    /// Whether a message carries the write; `None` if the record does not tell.
    fn is_carried_by(self, message: MessageKind, carries: Carries) -> Option<bool> {
        let is_last = carries.write == Some(self.write);
        match self.version {
            Version::Log(position) => Some(match (message, carries.from, carries.upto) {
                (MessageKind::Append, from, Some(upto)) if carries.entries > 0 => {
                    let starts = from.map_or(upto.index, |from| from.index);
                    // A later epoch may use an index again. The end of the batch shows which entry it is.
                    (starts..=upto.index).contains(&position.index)
                        && position.epoch <= upto.epoch
                        && (position.index < upto.index || position == upto)
                }
                (MessageKind::Snapshot, _, Some(upto)) => position <= upto,
                _ => is_last,
            }),
            // A message with several updates names only the last.
            _ => (is_last || carries.entries <= 1).then_some(is_last),
        }
    }
}

impl Cause {
    /// Why `node` missed the write just before the record `before`.
    pub(crate) fn of(case: &Case<'_>, node: NodeId, missing: Missing, before: Seq) -> Self {
        let Some(invoked) = case.index.invoked(missing.write) else {
            return Cause::Untold;
        };
        let partition = case.scenario.partition_of(missing.key);
        if let Version::Log(position) = missing.version
            && let Some(promoted) = case.left_behind(partition, position, invoked, before)
        {
            return Cause::LeftBehind { promoted };
        }
        if let Version::Log(position) = missing.version
            && let Some(successor) = case
                .index
                .successor(partition, position.epoch)
                .filter(|it| it.seq < invoked.min(before))
        {
            return Cause::Hindered(Obstacle::OldLeader {
                by: successor.node,
                promoted: successor.seq,
            });
        }
        let now = case.at(before);
        let mut cause = if missing.taken_by() == Some(node) {
            Cause::NotStored
        } else {
            Cause::NotSent
        };
        let mut paused = None;
        for (step, record) in case
            .of_replica(node, partition, invoked, before)
            .enumerate()
        {
            if step == STEPS_MAX {
                return Cause::Untold;
            }
            match record.kind {
                Kind::Paused { .. } => paused = Some(record),
                // A replica that resumes first handles the messages that waited, in order.
                Kind::Resumed { .. } if record.at == now => {
                    if let (Cause::Gap { sent } | Cause::Persisting { arrived: sent }, Some(paused)) =
                        (cause, paused)
                        && let Some(delayed) = case.arrived_by(sent, paused.at, before)
                        && !case.delivered_since(record.seq, sent, before)
                    {
                        cause = Cause::Waited {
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
            let told = missing.told_by(record, node, now, cause);
            match told.map(|told| told.as_it_went(case, now, before)) {
                // Nothing had arrived before. A link keeps the order of repeated messages, unless one was
                // delayed.
                Some(
                    next @ Cause::InFlight {
                        arrives, delayed, ..
                    },
                ) if !cause.has_arrived() => {
                    if !matches!(cause, Cause::InFlight { arrives: known, .. } if known <= arrives)
                    {
                        cause = next;
                    }
                    if delayed.is_none() {
                        return cause;
                    }
                }
                Some(next) if next.is_setback() => cause = next,
                Some(next) if next.nears() >= cause.nears() => cause = next,
                _ => {}
            }
        }
        match cause {
            Cause::NotSent => {
                Obstacle::of(case, node, missing, invoked, before).map_or(cause, Cause::Hindered)
            }
            Cause::NotShown { persisted: had } => {
                Cause::backlog(case, node, missing, had, before).unwrap_or(cause)
            }
            Cause::Stopped { stopped } if case.scenario.has_stopped_applying(node, now) => {
                Cause::backlog(case, node, missing, stopped, before).unwrap_or(cause)
            }
            _ => cause,
        }
    }

    /// The backlog, if that is why a replica does not show a write that it `had`.
    fn backlog(
        case: &Case<'_>,
        node: NodeId,
        missing: Missing,
        had: Seq,
        before: Seq,
    ) -> Option<Self> {
        let (Version::Log(position), ProtocolKind::SingleLeader) =
            (missing.version, case.scenario.structure.kind)
        else {
            return None;
        };
        let promotion = case.leads_since(node, case.scenario.partition_of(missing.key), before)?;
        let acknowledged = if position.epoch < promotion.epoch {
            None
        } else {
            // Without a backlog, a leader shows a write when it acknowledges it, or when it commits it.
            let acknowledged = case.index.acknowledged(missing.write)?;
            let options = &case.scenario.settings.options;
            let is_behind_backlog = options.backlog == Backlog::ServedStale
                && case.at(promotion.seq) > SimTime::ZERO
                && acknowledged < before;
            Some(is_behind_backlog.then_some(acknowledged)?)
        };
        Some(Cause::Backlog {
            had,
            promoted: promotion.seq,
            acknowledged,
        })
    }

    /// Corrects the cause that a sending suggests, if somebody has dropped or delayed the message since.
    fn as_it_went(self, case: &Case<'_>, now: SimTime, before: Seq) -> Self {
        let (Cause::Lost { sent }
        | Cause::InFlight { sent, .. }
        | Cause::Gap { sent }
        | Cause::Persisting { arrived: sent }) = self
        else {
            return self;
        };
        let Some(disturbed) = case.disturbed(sent, before) else {
            return self;
        };
        match (disturbed.kind, self) {
            (Kind::Dropped, _) => Cause::Dropped {
                sent,
                dropped: disturbed.seq,
            },
            (
                Kind::Delayed { ends },
                Cause::InFlight { .. } | Cause::Gap { .. } | Cause::Persisting { .. },
            ) if ends >= now => Cause::InFlight {
                sent,
                arrives: ends,
                delayed: Some(disturbed.seq),
            },
            _ => self,
        }
    }

    /// How close the write had come to being shown. So a repeated message does not hide how far an earlier
    /// one had come.
    fn nears(self) -> u8 {
        match self {
            Cause::Untold | Cause::Unclear { .. } | Cause::NotSent | Cause::NotStored => 0,
            Cause::Lost { .. } | Cause::Cut { .. } | Cause::Dropped { .. } => 1,
            Cause::Undelivered { .. } | Cause::Hindered(_) => 1,
            Cause::KeptElsewhere { .. } | Cause::Expired { .. } | Cause::Waited { .. } => 1,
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
        let mut further = None;
        let (one, two, three) = match self {
            Cause::LeftBehind { promoted: seq }
            | Cause::Discarded { discarded: seq }
            | Cause::Lost { sent: seq }
            | Cause::Unclear { sent: seq }
            | Cause::Gap { sent: seq }
            | Cause::Stopped { stopped: seq }
            | Cause::Persisting { arrived: seq }
            | Cause::KeptElsewhere { kept: seq }
            | Cause::Expired { gone: seq }
            | Cause::TombstoneGone { gone: seq }
            | Cause::NotShown { persisted: seq } => (Some(seq), None, None),
            Cause::InFlight { sent, delayed, .. } => (Some(sent), delayed, None),
            Cause::Undelivered {
                sent: one,
                undelivered: two,
            }
            | Cause::Dropped {
                sent: one,
                dropped: two,
            }
            | Cause::Cut {
                sent: one,
                lost: two,
            }
            | Cause::Forgotten {
                arrived: one,
                crashed: two,
            }
            | Cause::DiskLost {
                persisted: one,
                crashed: two,
            }
            | Cause::Outranked { had: one, by: two }
            | Cause::DiskReplaced {
                had: one,
                restored: two,
            } => (Some(one), Some(two), None),
            Cause::Waited {
                sent,
                delayed,
                paused,
                resumed,
            } => {
                further = delayed;
                (Some(sent), Some(paused), Some(resumed))
            }
            Cause::Backlog {
                had,
                promoted,
                acknowledged,
            } => (Some(had), Some(promoted), acknowledged),
            Cause::Hindered(obstacle) => {
                let [one, two] = obstacle.evidence();
                (one, two, None)
            }
            Cause::NotSent | Cause::NotStored | Cause::Untold => (None, None, None),
        };
        [one, two, three, further].into_iter().flatten()
    }

    /// The cause as a clause, without a full stop. Empty for [`Cause::Untold`].
    pub(crate) fn clause(
        self,
        case: &Case<'_>,
        look: Look,
        missing: Missing,
        since: Since,
    ) -> String {
        let names = case.names();
        let (write, replica) = (words::chip(missing.write), names.node(look.node));
        let not_applied =
            || tr!("{replica} had stopped applying writes, so it did not show {write}");
        match self {
            Cause::LeftBehind { promoted } => match case.record(promoted).map(|record| record.kind)
            {
                Some(Kind::Promoted { node, epoch, .. }) => {
                    let (leader, when) = (names.node(node), words::moment(case.at(promoted)));
                    tr!("{leader} had become leader of epoch {epoch} at {when} without {write}")
                }
                _ => String::new(),
            },
            Cause::Discarded { discarded } => {
                tr!(
                    "{replica} had discarded {write} at {when}",
                    when = words::moment(case.at(discarded))
                )
            }
            Cause::Stopped { stopped }
                if case
                    .scenario
                    .has_stopped_applying(look.node, case.at(stopped)) =>
            {
                not_applied()
            }
            Cause::NotShown { .. }
                if case
                    .scenario
                    .has_stopped_applying(look.node, case.at(look.served)) =>
            {
                not_applied()
            }
            Cause::Stopped { stopped } => {
                let when = words::moment(case.at(stopped));
                tr!(
                    "{replica} had stopped at {when}, since it can’t apply the log of another storage version"
                )
            }
            Cause::Forgotten { crashed, .. } => {
                let when = words::moment(case.at(crashed));
                tr!("{replica} had crashed at {when}, before {write} was on its disk")
            }
            Cause::NotSent => tr!("{write} had not been sent to {replica} yet"),
            Cause::Hindered(obstacle) => obstacle.clause(case, look.node, missing),
            Cause::NotStored => tr!("{replica} had not stored {write} yet"),
            Cause::Lost { .. } => {
                tr!("{write} had not reached {replica}, because the message was lost")
            }
            Cause::Cut { .. } => {
                tr!("{write} had been sent to {replica} over a link that was cut")
            }
            Cause::Dropped { dropped, .. } => {
                let when = words::moment(case.at(dropped));
                tr!("{write} had been dropped on its way to {replica} at {when}")
            }
            Cause::KeptElsewhere { kept } | Cause::Expired { gone: kept } => {
                match case.record(kept).map(|record| record.kind) {
                    Some(Kind::HintKept { node, .. }) => {
                        let keeper = names.node(node);
                        tr!("{keeper} kept {write} for {replica}, which seemed to be down")
                    }
                    Some(Kind::HintGone { node, .. }) => {
                        let (keeper, when) = (names.node(node), words::moment(case.at(kept)));
                        tr!("{keeper} had kept {write} for {replica} only until {when}")
                    }
                    _ => String::new(),
                }
            }
            Cause::TombstoneGone { gone } => {
                let when = words::moment(case.at(gone));
                tr!("{replica} had forgotten the deletion {write} at {when}")
            }
            Cause::Waited { paused, .. } => {
                let when = words::moment(case.at(paused));
                tr!(
                    "{write} had arrived after {replica} was paused at {when}, and {replica} had not come to it yet"
                )
            }
            Cause::DiskLost { crashed, .. } => {
                let when = words::moment(case.at(crashed));
                tr!("{replica} had lost its disk at {when}, and {write} with it")
            }
            Cause::DiskReplaced { restored, .. } => {
                tr!(
                    "{clause}, without {write}",
                    clause = words::restored(case, restored)
                )
            }
            Cause::Outranked { .. } => {
                tr!("{replica} had got {write}, but let another write win over it")
            }
            Cause::Undelivered { .. } => tr!("{write} had arrived while {replica} was down"),
            Cause::InFlight {
                arrives, delayed, ..
            } => {
                let wait = words::span(arrives.since_us(case.at(look.served)));
                match (delayed, since) {
                    (Some(_), Since::JustTold) => tr!(
                        "{write} had been delayed on its way to {replica}, and was due {wait} later"
                    ),
                    (Some(_), Since::Answered) => tr!(
                        "{write} had been delayed on its way to {replica}, and was due {wait} after {replica} answered"
                    ),
                    (None, Since::JustTold) => {
                        tr!("{write} was on its way to {replica}, and would arrive {wait} later")
                    }
                    (None, Since::Answered) => tr!(
                        "{write} was on its way to {replica}, and would arrive {wait} after {replica} answered"
                    ),
                }
            }
            Cause::Gap { .. } => {
                tr!("{write} had reached {replica}, but an entry before it had not")
            }
            Cause::Persisting { .. } if case.scenario.delivers_causally() => tr!(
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
                when = words::moment(case.at(promoted))
            ),
            Cause::Unclear { sent } => tr!(
                "{write} may have been among what was sent to {replica} at {when}",
                when = words::moment(case.at(sent))
            ),
            Cause::Untold => String::new(),
        }
    }
}
