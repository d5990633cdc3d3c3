//! Explains how an acknowledged write was lost: the sentences, and the records that prove them.
//!
//! The explanation begins with the acknowledgement ("done"). It goes on with each [`Gap`], in which only a message had the write, and
//! ends with the leader that took over without the write, or with the disks that lost it. `evidence` collects the numbers (`Seq`) of
//! the trace records that it names. `tr!` translates a text and fills in its placeholders.

use smallvec::SmallVec;
use text::language::sentences;
use text::tr;

use crate::primitives::ids::{NodeId, Version, WriteId};
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::holdings::{
    Holding, covering_chain, covering_chain_since, holdings_on,
};
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::no_acked_write_lost::{Acked, Finding, Gap};
use crate::promise::sessions::Retry;
use crate::promise::{Context, Promise, Violation};
use crate::trace::{Kind, Record, Seq};

pub(super) fn violation(ctx: &Context<'_>, finding: &Finding, gaps: &[Gap]) -> Violation {
    // `at` is the record of the loss, and `promoted` that of a leader without the write. `older` is an old value that has come back
    // after a deletion.
    let Finding {
        acked,
        at,
        promoted,
        older,
    } = *finding;
    let mut evidence = vec![acked.invoked, acked.ended, at];
    evidence.extend(acked.retry.map(|retry| retry.recognised));
    let mut sentence = String::new();
    if let Some(Record {
        kind: Kind::Ended { op, .. },
        ..
    }) = ctx.record(acked.ended)
    {
        let (who, time) = (
            ctx.names().client(op.client),
            words::time(ctx.time_of(acked.ended)),
        );
        let (write, sent_again) = (
            ctx.describe_write(acked.write, acked.invoked),
            Retry::clause(acked.retry),
        );
        let ack = Acknowledgement::find(ctx, &acked);
        evidence.extend(ack.map(|ack| ack.seq));
        let ack_clause = match ack {
            Some(ack) => tr!(
                "{who} heard “done” for {write} at {time} from {replica}",
                write = words::appended(&write, &sent_again),
                replica = ctx.names().node(ack.node)
            ),
            None => tr!("{who} heard “done” for {write}{sent_again} at {time}"),
        };
        let mut loss = Loss {
            last_disk_lost: at,
            acked,
            missing: MissingWrite {
                write: acked.write,
                key: acked.key,
                version: acked.version,
            },
            ack,
            at,
            last_gap_end: None,
        };
        let mut parts = Vec::new();
        for gap in gaps
            .iter()
            .filter(|gap| gap.write == acked.write && gap.since >= acked.ended)
        {
            let before_gap = Loss {
                at: gap.since,
                last_disk_lost: gap.since,
                ..loss
            };
            parts.extend(before_gap.describe_disk_losses(ctx, &ack_clause, &mut evidence));
            parts.push(describe_gap(ctx, gap, at, &mut evidence));
            loss.last_gap_end = Some(gap.until);
        }
        let is_rest = |record: &Record| matches!(record.kind, Kind::Rested { .. });
        // In these cases the loss was noticed only later, so `at` is not the record in which the last disk lost the write.
        if older.is_some() || ctx.record(at).is_some_and(is_rest) {
            loss.last_disk_lost = loss.find_last_disk_loss(ctx);
        }
        parts.extend(match (promoted, loss.last_gap_end) {
            (Some(promoted), None) => {
                loss.describe_failover(ctx, &ack_clause, promoted, &mut evidence)
            }
            (None, last_gap_end) if last_gap_end != Some(at) => {
                loss.describe_disk_losses(ctx, &ack_clause, &mut evidence)
            }
            // The gaps have told the rest. Only a promotion may be left to name.
            _ => Vec::from_iter(
                promotion_clause(ctx, at, acked.write).map(|clause| words::full_stop(&clause)),
            ),
        });
        parts.extend(older.map(|older| loss.describe_older_value(ctx, older, &mut evidence)));
        sentence = sentences(&parts);
    }
    Violation::new(
        Promise::NoAckedWriteLost,
        at,
        sorted_unique(evidence),
        match promoted {
            Some(_) => tr!("“Done”, but the new leader does not have it"),
            None => tr!("“Done”, but no disk has it"),
        }
        .to_owned(),
        sentence,
    )
}

/// What became of the message that had the write during a gap. The write is lost from the record `lost_at` on.
fn describe_gap(ctx: &Context<'_>, gap: &Gap, lost_at: Seq, evidence: &mut Vec<Seq>) -> String {
    evidence.extend([gap.since, gap.carrier.sent, gap.until]);
    let (write, replica) = (
        words::write_label(gap.write),
        ctx.names().node(gap.carrier.to),
    );
    if gap.until != lost_at || promotion_clause(ctx, lost_at, gap.write).is_some() {
        return tr!("{write} was still on its way to {replica}.");
    }
    evidence.extend(gap.carrier.delivered);
    tr!("{write} was still on its way to {replica}, but never reached its disk.")
}

/// If the record is a promotion: the clause that the new leader missed the write.
fn promotion_clause(ctx: &Context<'_>, promoted: Seq, write: WriteId) -> Option<String> {
    let record = ctx.record(promoted)?;
    let Kind::Promoted { node, epoch, .. } = record.kind else {
        return None;
    };
    let (leader, when, write) = (
        ctx.names().node(node),
        words::time(record.at),
        words::write_label(write),
    );
    Some(tr!(
        "{leader} became leader of epoch {epoch} at {when}, without {write}"
    ))
}

/// The acknowledgement by a leader or coordinator.
#[derive(Clone, Copy, Debug)]
struct Acknowledgement {
    node: NodeId,
    seq: Seq,
}

impl Acknowledgement {
    fn find(ctx: &Context<'_>, acked: &Acked) -> Option<Acknowledgement> {
        let seq = ctx.index.acknowledged(acked.write)?;
        match ctx.kind(seq)? {
            Kind::Acknowledged { node, .. } if seq < acked.ended => {
                Some(Acknowledgement { node, seq })
            }
            _ => None,
        }
    }
}

/// A lost write, as it is being explained.
#[derive(Clone, Copy, Debug)]
struct Loss {
    acked: Acked,
    missing: MissingWrite,
    ack: Option<Acknowledgement>,
    /// The record from which the write is lost.
    at: Seq,
    /// The record in which the last disk lost the write.
    last_disk_lost: Seq,
    /// The end of the write's last gap. What came before that has been described.
    last_gap_end: Option<Seq>,
}

/// Completes a clause that ends with the replica that acknowledged the write, by saying whether that replica had the write.
fn ack_sentence(ctx: &Context<'_>, clause: &str, had_it: bool) -> String {
    if !had_it {
        return words::full_stop(clause);
    }
    match ctx.scenario.settings.flush_us {
        None => tr!(context: "a replica had the write", "{clause}, which had it on its disk."),
        // The write may have been only in the disk's cache.
        Some(_) => tr!(context: "a replica had the write", "{clause}, which had it."),
    }
}

impl Loss {
    /// What happened to the replica that had the write, and which leader took over without it, and why.
    fn describe_failover(
        self,
        ctx: &Context<'_>,
        ack_clause: &str,
        promoted: Seq,
        evidence: &mut Vec<Seq>,
    ) -> Vec<String> {
        let Loss { acked, missing, .. } = self;
        // If this leader misses the write because it followed an earlier leader without it, the earlier one
        // is the cause.
        let stale_replicas = self.why_leader_missed(ctx, promoted);
        let earlier_promotion = stale_replicas
            .as_ref()
            .and_then(StaleReplicas::promotion_without_write);
        if let Some(earlier) = earlier_promotion
            && promoted < acked.ended
        {
            return self.describe_failover(ctx, ack_clause, earlier, evidence);
        }
        let Some(Record {
            at,
            kind: Kind::Promoted { node, epoch, .. },
            ..
        }) = ctx.record(promoted)
        else {
            return vec![words::full_stop(ack_clause)];
        };
        evidence.push(promoted);
        let (mut parts, others_held_from) =
            self.describe_acking_replica(ctx, ack_clause, *node, evidence);
        if acked.ended < promoted
            && let Some(from) = others_held_from
        {
            evidence.extend(self.other_disks_evidence(ctx, from, *node));
        }
        let (leader, when) = (ctx.names().node(*node), words::time(*at));
        let write = words::write_label(acked.write);
        let mut clause = if promoted < acked.ended {
            tr!(
                "But {clause}",
                clause =
                    tr!("{leader} had become leader of epoch {epoch} at {when}, without {write}")
            )
        } else {
            promotion_clause(ctx, promoted, acked.write).unwrap_or_default()
        };
        if let Some(stale_replicas) = stale_replicas
            && let Some(cause) = stale_replicas.describe_causes(ctx, missing, RelativeTo::LastEvent)
        {
            clause = words::with_cause(&clause, &cause);
            evidence.extend(stale_replicas.evidence());
        }
        parts.push(words::full_stop(&clause));
        parts
    }

    /// Whether the replica that acknowledged the write had it, and what happened to that replica, in sentences
    /// that begin with the clause `ack_clause`. Also the record from which other replicas must have held the
    /// write, if they must.
    fn describe_acking_replica(
        self,
        ctx: &Context<'_>,
        ack_clause: &str,
        leader: NodeId,
        evidence: &mut Vec<Seq>,
    ) -> (Vec<String>, Option<Seq>) {
        let ended = self.acked.ended;
        let Some(ack) = self.ack else {
            return (vec![words::full_stop(ack_clause)], Some(ended));
        };
        let on_disk = ctx.first_persisted(ack.node, (self.missing.write, self.missing.key), ended);
        evidence.extend(on_disk);
        let mut parts = vec![ack_sentence(ctx, ack_clause, on_disk.is_some())];
        let mut others_held_from = on_disk.is_none().then_some(ended);
        // If it is also the new leader, its crash is already given as the cause.
        if ack.node != leader
            && let Some(crashed) = self.crash_of(ctx, ack.node)
        {
            evidence.push(crashed.seq);
            let disk_lost = matches!(crashed.kind, Kind::Crashed { disk_lost, .. } if disk_lost);
            if disk_lost {
                others_held_from = Some(ended.max(crashed.seq));
            }
            let and_disk_lost = if disk_lost {
                tr!(", and its disk was lost")
            } else {
                ""
            };
            parts.push(tr!(
                "{replica} crashed at {time}{and_disk_lost}.",
                replica = ctx.names().node(ack.node),
                time = words::time(crashed.at)
            ));
        }
        (parts, others_held_from)
    }

    /// Why a leader missed the write; `None` if the write was made only later.
    fn why_leader_missed(self, ctx: &Context<'_>, promoted: Seq) -> Option<StaleReplicas> {
        let Kind::Promoted { node, .. } = ctx.kind(promoted)? else {
            return None;
        };
        let seq = promoted;
        (self.acked.invoked < promoted)
            .then(|| StaleReplicas::single(ctx, Lookup { node, seq }, self.missing))
    }

    /// The crash from which a replica had not recovered.
    fn crash_of<'a>(self, ctx: &Context<'a>, node: NodeId) -> Option<&'a Record> {
        let partition = ctx.scenario.partition_of(self.missing.key);
        ctx.record(ctx.unrecovered_crash(node, partition, self.acked.invoked, self.at)?)
    }

    /// The records which prove that a disk held the write from this record on. Leaves out the replica that
    /// acknowledged it, and the leader.
    fn other_disks_evidence(
        self,
        ctx: &Context<'_>,
        from: Seq,
        leader: NodeId,
    ) -> SmallVec<Seq, 4> {
        let acking_node = self.ack.map(|ack| ack.node);
        let nodes = ctx.scenario.structure.replicas();
        let mut others = nodes
            .filter(|node| *node != leader && Some(*node) != acking_node)
            .flat_map(|node| holdings_on(ctx, node, self.missing, (None, self.at)));
        match others.find(|holding| holding.since < from) {
            Some(holding) => SmallVec::from_iter([holding.since]),
            None => covering_chain(ctx, self.missing, (from, self.at), None, None)
                .iter()
                .flat_map(|holding| [Some(holding.since), holding.until])
                .flatten()
                .collect(),
        }
    }

    /// How the disks with the write lost it, one after another.
    fn describe_disk_losses(
        self,
        ctx: &Context<'_>,
        ack_clause: &str,
        evidence: &mut Vec<Seq>,
    ) -> Vec<String> {
        let Loss {
            acked,
            missing,
            at,
            last_disk_lost,
            ..
        } = self;
        if at == acked.ended {
            return vec![
                words::full_stop(ack_clause),
                self.describe_loss_before_ack(ctx, evidence),
            ];
        }
        let last_node = ctx
            .record(last_disk_lost)
            .and_then(|record| node_of(record.kind));
        let (chain, mut parts) = if let Some(last_gap_end) = self.last_gap_end {
            let chain = covering_chain_since(
                ctx,
                missing,
                Some(Seq(last_gap_end.0 - 1)),
                (last_gap_end, last_disk_lost),
                None,
                last_node,
            );
            (chain.unwrap_or_default(), Vec::new())
        } else {
            let first = self
                .ack
                .and_then(|ack| self.holding_before_ack(ctx, ack.node));
            (
                covering_chain(
                    ctx,
                    missing,
                    (acked.ended, last_disk_lost),
                    first,
                    last_node,
                ),
                vec![ack_sentence(ctx, ack_clause, first.is_some())],
            )
        };
        for holding in &chain {
            evidence.push(holding.since);
            let Some(until) = holding.until else {
                continue;
            };
            evidence.push(until);
            let clause = loss_clause(ctx, until, Tense::Past);
            parts.push(if until == at {
                tr!(context: "“it” is a write", "{clause}, and no other disk has it.")
            } else {
                words::full_stop(&clause)
            });
        }
        parts
    }

    /// The record in which the last disk lost the write.
    fn find_last_disk_loss(self, ctx: &Context<'_>) -> Seq {
        let nodes = ctx.scenario.structure.replicas();
        let all = nodes.flat_map(|node| holdings_on(ctx, node, self.missing, (None, self.at)));
        all.filter_map(|holding| holding.until)
            .max()
            .unwrap_or(self.at)
    }

    /// The sentence about a replica with an older value, after replicas have forgotten a deletion. Empty if no disk would hold
    /// the deletion anyway.
    fn describe_older_value(
        self,
        ctx: &Context<'_>,
        (node, version): (NodeId, Version),
        evidence: &mut Vec<Seq>,
    ) -> String {
        let (missing, end) = (self.missing, Seq(self.at.0 + 1));
        let partition = ctx.scenario.partition_of(missing.key);
        let history = |node| ctx.replica_records(node, partition, Seq(0), end).rev();
        let is_tombstone_gone =
            |record: &&Record| matches!(record.kind, Kind::TombstoneGone { .. });
        let mut cited = evidence.iter().filter_map(|seq| ctx.record(*seq));
        if !cited.any(|record| is_tombstone_gone(&record)) {
            if self.last_disk_lost == self.at {
                return String::new();
            }
            let forgets_write = |record: &&Record| {
                is_tombstone_gone(record) && missing.is_held_after(record) == Some(false)
            };
            let nodes = ctx.scenario.structure.replicas();
            let gone = nodes.filter_map(|node| history(node).find(forgets_write));
            evidence.extend(gone.map(|record| record.seq).max());
        }
        let older = history(node).find_map(|record| match record.kind {
            Kind::Stored {
                key,
                version: stored,
                write,
                ..
            } if (key, stored) == (missing.key, version) => Some((record.seq, write)),
            _ => None,
        });
        older.map_or_else(String::new, |(seq, write)| {
            evidence.push(seq);
            let (replica, write) = (ctx.names().node(node), words::write_label(write));
            tr!("But {replica} has {write}, which is older.")
        })
    }

    /// The sentence for a write that had left its last disk before the acknowledgement reached the client.
    fn describe_loss_before_ack(self, ctx: &Context<'_>, evidence: &mut Vec<Seq>) -> String {
        let on_acking_replica = self
            .ack
            .and_then(|ack| self.holding_before_ack(ctx, ack.node));
        let nodes = ctx.scenario.structure.replicas();
        let mut all = nodes.flat_map(|node| holdings_on(ctx, node, self.missing, (None, self.at)));
        let lost_last = || {
            all.by_ref().fold(None, |last: Option<Holding>, holding| {
                if last.is_some_and(|last| last.until >= holding.until) {
                    last
                } else {
                    Some(holding)
                }
            })
        };
        match on_acking_replica.or_else(lost_last) {
            Some(Holding {
                since,
                until: Some(until),
                ..
            }) => {
                evidence.extend([since, until]);
                let clause = loss_clause(ctx, until, Tense::PastPerfect);
                tr!(context: "“it” is a write", "But {clause}, and no disk held it.")
            }
            _ => tr!(context: "“it” is a write", "No disk held it.").to_owned(),
        }
    }

    /// The interval in which a replica's disk held the write itself, if that began before the client got the acknowledgement.
    fn holding_before_ack(self, ctx: &Context<'_>, node: NodeId) -> Option<Holding> {
        let all = holdings_on(ctx, node, self.missing, (None, self.at));
        all.into_iter()
            .find(|holding| holding.is_exact_write && holding.since < self.acked.ended)
    }
}

/// The replica that a record is about.
pub(super) fn node_of(kind: Kind) -> Option<NodeId> {
    match kind {
        Kind::Persisted { node, .. }
        | Kind::HintKept { node, .. }
        | Kind::Discarded { node, .. }
        | Kind::Crashed { node, .. }
        | Kind::Restored { node, .. }
        | Kind::Stored { node, .. }
        | Kind::HintGone { node, .. }
        | Kind::TombstoneGone { node, .. } => Some(node),
        _ => None,
    }
}

/// Whether a clause describes the next event, or one that had happened before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tense {
    Past,
    PastPerfect,
}

/// How a disk lost the write, without a full stop: "A lost its disk at 4.1 s".
fn loss_clause(ctx: &Context<'_>, until: Seq, tense: Tense) -> String {
    let Some(&Record {
        at, kind, cause, ..
    }) = ctx.record(until)
    else {
        return String::new();
    };
    let (Kind::Discarded { node, .. }
    | Kind::Crashed { node, .. }
    | Kind::Restored { node, .. }
    | Kind::Stored { node, .. }
    | Kind::TombstoneGone { node, .. }
    | Kind::HintGone { node, .. }) = kind
    else {
        return String::new();
    };
    let (replica, when) = (ctx.names().node(node), words::time(at));
    match kind {
        Kind::Discarded { .. } => match tense {
            Tense::Past => tr!(context: "“it” is a write", "{replica} discarded it at {when}"),
            Tense::PastPerfect => {
                tr!(context: "“it” is a write", "{replica} had discarded it at {when}")
            }
        },
        Kind::Crashed { .. } => match tense {
            Tense::Past => tr!("{replica} lost its disk at {when}"),
            Tense::PastPerfect => tr!("{replica} had lost its disk at {when}"),
        },
        Kind::Restored { .. } if cause.is_some() => match tense {
            Tense::Past => {
                tr!("{replica} crashed at {when}, before the write was flushed to its disk")
            }
            Tense::PastPerfect => {
                tr!("{replica} had crashed at {when}, before the write was flushed to its disk")
            }
        },
        Kind::Restored { as_of, .. } => {
            let data_time = words::time(as_of);
            match tense {
                Tense::Past => {
                    tr!("{replica}’s disk was replaced at {when} by older data, of {data_time}")
                }
                Tense::PastPerfect => tr!(
                    "{replica}’s disk had been replaced at {when} by older data, of {data_time}"
                ),
            }
        }
        Kind::Stored { write, .. } => {
            let write = words::write_label(write);
            match tense {
                Tense::Past => tr!("{replica} put {write}, which is older, in its place at {when}"),
                Tense::PastPerfect => {
                    tr!("{replica} had put {write}, which is older, in its place at {when}")
                }
            }
        }
        Kind::TombstoneGone { .. } => match tense {
            Tense::Past => tr!("{replica} forgot the deletion at {when}"),
            Tense::PastPerfect => tr!("{replica} had forgotten the deletion at {when}"),
        },
        Kind::HintGone { home, expired, .. } => {
            let other_replica = ctx.names().node(home);
            if expired {
                match tense {
                    Tense::Past => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, dropped it because it was too old at {when}")
                    }
                    Tense::PastPerfect => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, had dropped it because it was too old at {when}")
                    }
                }
            } else {
                match tense {
                    Tense::Past => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, delivered it at {when}")
                    }
                    Tense::PastPerfect => {
                        tr!(context: "“it” is a write", "{replica}, which had kept it for {other_replica}, had delivered it at {when}")
                    }
                }
            }
        }
        _ => String::new(),
    }
}
