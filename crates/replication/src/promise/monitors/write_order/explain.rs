//! Explains, with evidence, why a replica has a write without its dependency, or why the version order puts the write first.
//!
//! In the sentences, the dependency is the *earlier* write, and the write that depends on it is the *later* one.
//! A `Seq` is the number of a trace record, and `evidence` collects those that the explanation names. `tr!` translates a text and
//! fills in its placeholders.

use text::language::sentences;
use text::tr;

use crate::primitives::ids::{KeyId, NodeId, Position, Version, WriteId};
use crate::promise::Context;
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::words;
use crate::promise::monitors::write_order::{
    Anomaly, Dependency, Finding, WriteOrder, write_index,
};
use crate::trace::{Kind, Record, Seq};

/// The first record, for a search through the whole run.
const RUN_START: Seq = Seq(0);

impl WriteOrder {
    /// What is wrong with the two writes, in one or more sentences. Adds the records that prove it.
    pub fn describe_finding(
        &self,
        ctx: &Context<'_>,
        finding: &Finding,
        earlier: Dependency,
        evidence: &mut Vec<Seq>,
    ) -> String {
        let Finding {
            write: later,
            at,
            anomaly,
        } = *finding;
        evidence.push(at);
        let node = match anomaly {
            Anomaly::MissingDependency { node, .. } => node,
            Anomaly::Misordered { .. } => {
                return describe_misordering(ctx, finding, earlier, evidence);
            }
        };
        let Some(record) = ctx.record(at) else {
            return String::new();
        };
        let (replica, when) = (ctx.names().node(node), words::time(record.at));
        let (later_write, earlier_write) =
            (words::write_label(later), words::write_label(earlier.write));
        let missing = MissingWrite {
            write: earlier.write,
            key: earlier.key,
            version: earlier.version,
        };
        // The record `at` completes the violation: the replica lost the earlier write, or got the later one without it.
        match record.kind {
            Kind::Discarded {
                position,
                write: Some(discarded),
                ..
            } => {
                self.add_loss_evidence(ctx, (later, node, at), missing, position, evidence);
                let gone_write = words::write_label(discarded);
                if discarded == earlier.write {
                    let stale_replicas =
                        StaleReplicas::single(ctx, Lookup { node, seq: at }, missing);
                    // The cause is named only if it is a failover that left the write behind.
                    let is_failover = stale_replicas.promotion_without_write().is_some();
                    let cause = if is_failover {
                        stale_replicas.describe_causes(ctx, missing, RelativeTo::LastEvent)
                    } else {
                        None
                    };
                    if cause.is_some() {
                        evidence.extend(stale_replicas.evidence());
                    }
                    tr!(
                        "{replica} had both on its disk, and at {when} it discarded {earlier_write} and kept {later_write}{cause}.",
                        cause = words::cause_at_end(cause)
                    )
                } else {
                    tr!(
                        "{replica} had {later_write} on its disk, and {gone_write}, which supersedes {earlier_write}; at {when} \
                         it discarded {gone_write} and kept {later_write}."
                    )
                }
            }
            // A third write has replaced the earlier one.
            Kind::Stored { write, .. } if write != later => {
                let later_stored = self.last_write_to_disk(ctx, node, later, RUN_START, at);
                evidence.extend(later_stored);
                evidence.extend(last_stored_by_time(
                    ctx,
                    node,
                    earlier.key,
                    later_stored.unwrap_or(at),
                ));
                let other_write = words::write_label(write);
                tr!(
                    "{replica} had both on its disk, or what supersedes them, and at {when} it let {other_write} take the \
                     place of {earlier_write}."
                )
            }
            // The replica has the earlier write itself, but not the others in the merged value that the session saw.
            _ if self.holds(node, earlier.write) => {
                evidence.extend(self.last_write_to_disk(ctx, node, earlier.write, RUN_START, at));
                evidence.extend(
                    self.invocation(earlier.write)
                        .map(|invocation| invocation.invoked),
                );
                tr!(
                    "{replica} had {later_write} on its disk at {when}, without all that was merged into {earlier_write}."
                )
            }
            _ => tr!(
                "{replica} had {later_write} on its disk at {when}, without {earlier_write}{cause}.",
                cause = describe_cause(ctx, Lookup { node, seq: at }, missing, evidence)
            ),
        }
    }

    /// Adds the records which prove that the replica had an entry covering the missing write all the time,
    /// until it discarded the last such entry.
    fn add_loss_evidence(
        &self,
        ctx: &Context<'_>,
        (later, node, at): (WriteId, NodeId, Seq),
        missing: MissingWrite,
        discarded: Position,
        evidence: &mut Vec<Seq>,
    ) {
        let Some(later_stored) = self.last_write_to_disk(ctx, node, later, RUN_START, at) else {
            return;
        };
        evidence.push(later_stored);
        // The entries that cover the missing write, from the last one back to one that was there when the
        // later write came.
        let covers = |position: Position, write: WriteId| {
            let is_same_key = self
                .invocation(write)
                .is_some_and(|invocation| invocation.key == missing.key);
            is_same_key && Version::Log(position).covers(&missing.version)
        };
        let mut discards = vec![(discarded, at)];
        let mut intervals: Vec<Interval> = Vec::new();
        let partition = ctx.scenario.partition_of(missing.key);
        for record in ctx.replica_records(node, partition, RUN_START, at).rev() {
            match record.kind {
                Kind::Discarded {
                    position,
                    write: Some(write),
                    ..
                } if covers(position, write) => discards.push((position, record.seq)),
                Kind::Persisted {
                    position,
                    write: Some(write),
                    ..
                } if covers(position, write) => {
                    let discard = discards.iter().rfind(|(other, _)| *other == position);
                    let Some((_, until)) = discard.copied() else {
                        continue;
                    };
                    let from = record.seq;
                    intervals.push(Interval { write, from, until });
                    if record.at <= ctx.time_of(later_stored) && until == at {
                        break;
                    }
                }
                _ => {}
            }
        }
        // Picks one entry after another, and each time the one that stays longest. So none of them can be
        // left out.
        let mut covered = later_stored;
        while covered < at {
            let next = intervals
                .iter()
                .filter(|interval| {
                    ctx.time_of(interval.from) <= ctx.time_of(covered) && covered < interval.until
                })
                .max_by_key(|interval| interval.until);
            let Some(interval) = next else { return };
            evidence.extend([interval.from, interval.until]);
            evidence.extend(
                self.invocation(interval.write)
                    .map(|invocation| invocation.invoked),
            );
            covered = interval.until;
        }
    }

    /// The last record between two in which a write reached a replica's disk.
    fn last_write_to_disk(
        &self,
        ctx: &Context<'_>,
        node: NodeId,
        write: WriteId,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        let partition = ctx.scenario.partition_of(self.invocation(write)?.key);
        let mut records = ctx.replica_records(node, partition, after, before);
        let stores_write = |record: &&Record| match record.kind {
            Kind::Persisted { write: stored, .. } => stored == Some(write),
            Kind::Stored {
                write: stored,
                newest: true,
                ..
            } => stored == write,
            _ => false,
        };
        records.rfind(stores_write).map(|record| record.seq)
    }

    fn holds(&self, node: NodeId, write: WriteId) -> bool {
        let write = self.writes.get(write_index(write));
        write.is_some_and(|write| write.held_by & node.bit() != 0)
    }
}

/// The records between which an entry was on a disk.
#[derive(Clone, Copy, Debug)]
struct Interval {
    write: WriteId,
    from: Seq,
    until: Seq,
}

/// Why the store counts the later write as older than the earlier one, in a sentence or more.
fn describe_misordering(
    ctx: &Context<'_>,
    finding: &Finding,
    earlier: Dependency,
    evidence: &mut Vec<Seq>,
) -> String {
    let (later_write, earlier_write) = (
        words::write_label(finding.write),
        words::write_label(earlier.write),
    );
    let mut parts = vec![match earlier.version {
        Version::Stamp { .. } => tr!(
            "But {later_write} got the earlier timestamp, so the store counts it as older than {earlier_write}."
        ),
        Version::Revision { .. } => tr!(
            "But {later_write} got the lower version number, so the store counts it as older than {earlier_write}."
        ),
        Version::Log(_) => tr!(
            "But {later_write} went to a leader of an older epoch, so the store counts it as older than {earlier_write}."
        ),
        Version::Dotted { .. } => tr!("But {later_write} counts as older than {earlier_write}."),
    }];
    match earlier.version {
        Version::Stamp { .. } => {
            let invoked = ctx.index.invoked(finding.write);
            let later_version = ctx.version_in(finding.at, finding.write);
            let stamps = [
                (finding.write, later_version, invoked, finding.at),
                (
                    earlier.write,
                    Some(earlier.version),
                    None,
                    earlier.learnt_at,
                ),
            ];
            for (write, version, invoked, known) in stamps {
                let Some(skew) =
                    version.and_then(|version| ctx.skew_of_stamp(version, invoked, known))
                else {
                    continue;
                };
                parts.push(words::wrong_clock(ctx.names(), write, skew));
                evidence.push(skew.seq);
            }
        }
        Version::Log(Position { epoch, .. }) => {
            let partition = ctx.scenario.partition_of(earlier.key);
            if let Some(promotion) = ctx.index.promotion(partition, epoch) {
                parts.push(tr!(
                    "{replica} had become leader of epoch {epoch} at {time}.",
                    replica = ctx.names().node(promotion.node),
                    time = words::time(ctx.time_of(promotion.seq))
                ));
                evidence.push(promotion.seq);
            }
        }
        _ => {}
    }
    sentences(&parts)
}

/// The last record, up to the time of `moment`, in which a version of a key reached a disk.
fn last_stored_by_time(ctx: &Context<'_>, node: NodeId, key: KeyId, moment: Seq) -> Option<Seq> {
    let partition = ctx.scenario.partition_of(key);
    let records = ctx.replica_records(node, partition, RUN_START, Seq(u32::MAX));
    let records = records.take_while(|record| record.at <= ctx.time_of(moment));
    let stores_key = |record: &&Record| matches!(record.kind, Kind::Stored { key: stored, newest: true, .. } if stored == key);
    records.filter(stores_key).last().map(|record| record.seq)
}

/// Why the replica missed the write, as the end of a sentence: ": #1 was on its way to F1, and would arrive
/// 40 ms later".
fn describe_cause(
    ctx: &Context<'_>,
    lookup: Lookup,
    missing: MissingWrite,
    evidence: &mut Vec<Seq>,
) -> String {
    let stale_replicas = StaleReplicas::single(ctx, lookup, missing);
    if stale_replicas.is_on_disk()
        && let Some((replaced, replacement)) =
            last_stored(ctx, lookup.node, missing.key, lookup.seq)
        && replacement != missing.write
    {
        evidence.extend(stale_replicas.evidence().chain([replaced]));
        return tr!(
            ": {other_write} had taken its place",
            other_write = words::write_label(replacement)
        );
    }
    evidence.extend(stale_replicas.evidence());
    words::cause_at_end(stale_replicas.describe_causes(ctx, missing, RelativeTo::LastEvent))
}

/// The last version of a key that reached a disk: the record in which it did, and the write.
fn last_stored(ctx: &Context<'_>, node: NodeId, key: KeyId, now: Seq) -> Option<(Seq, WriteId)> {
    let partition = ctx.scenario.partition_of(key);
    let records = ctx.replica_records(node, partition, RUN_START, Seq(now.0 + 1));
    records.rev().find_map(|record| match record.kind {
        Kind::Stored {
            key: stored_key,
            write,
            newest: true,
            ..
        } if stored_key == key => Some((record.seq, write)),
        _ => None,
    })
}
