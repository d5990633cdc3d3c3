//! Explains, in records and in words, why a write is missing an earlier one, or why the store's order puts it
//! before that one.

use text::language::sentences;
use text::tr;

use crate::primitives::ids::{KeyId, NodeId, Position, Version, WriteId};
use crate::promise::Case;
use crate::promise::explain::answer::Lacking;
use crate::promise::explain::cause::{Missing, Since};
use crate::promise::explain::evidence::Look;
use crate::promise::explain::words;
use crate::promise::monitors::write_order::{Earlier, Finding, WriteOrder, Wrong, write_index};
use crate::trace::{Kind, Record, Seq};

impl WriteOrder {
    /// What is wrong with the two writes, in one or more sentences. Adds the records that prove it.
    pub fn describe_finding(
        &self,
        case: &Case<'_>,
        finding: &Finding,
        earlier: Earlier,
        evidence: &mut Vec<Seq>,
    ) -> String {
        let Finding { later, at, wrong } = *finding;
        evidence.push(at);
        let node = match wrong {
            Wrong::Without { node, .. } => node,
            Wrong::Misplaced { .. } => return misplaced(case, finding, earlier, evidence),
        };
        let Some(record) = case.record(at) else {
            return String::new();
        };
        let (replica, when) = (case.names().node(node), words::moment(record.at));
        let (later_write, earlier_write) = (words::chip(later), words::chip(earlier.write));
        let missing = Missing {
            write: earlier.write,
            key: earlier.key,
            version: earlier.version,
        };
        match record.kind {
            Kind::Discarded {
                position,
                write: Some(gone),
                ..
            } => {
                self.show_loss(case, (later, node, at), missing, position, evidence);
                let gone_write = words::chip(gone);
                if gone == earlier.write {
                    let lacking = Lacking::at(case, Look { node, served: at }, missing);
                    let cause = lacking.left_behind().and(lacking.describe_causes(
                        case,
                        missing,
                        Since::JustTold,
                    ));
                    if cause.is_some() {
                        evidence.extend(lacking.evidence());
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
            Kind::Stored { write, .. } if write != later => {
                let held = self.on_disk(case, node, later, Seq(0), at);
                evidence.extend(held);
                evidence.extend(stored(case, node, earlier.key, held.unwrap_or(at)));
                let other_write = words::chip(write);
                tr!(
                    "{replica} had both on its disk, or what supersedes them, and at {when} it let {other_write} take the \
                     place of {earlier_write}."
                )
            }
            _ if self.holds(node, earlier.write) => {
                evidence.extend(self.on_disk(case, node, earlier.write, Seq(0), at));
                evidence.extend(self.invocation(earlier.write).map(|begun| begun.invoked));
                tr!(
                    "{replica} had {later_write} on its disk at {when}, without all that was merged into {earlier_write}."
                )
            }
            _ => tr!(
                "{replica} had {later_write} on its disk at {when}, without {earlier_write}{cause}.",
                cause = why(case, Look { node, served: at }, missing, evidence)
            ),
        }
    }

    /// Adds the records which prove that the replica had an entry covering the missing write all the time,
    /// until it discarded the last such entry.
    fn show_loss(
        &self,
        case: &Case<'_>,
        (later, node, at): (WriteId, NodeId, Seq),
        missing: Missing,
        discarded: Position,
        evidence: &mut Vec<Seq>,
    ) {
        let Some(held) = self.on_disk(case, node, later, Seq(0), at) else {
            return;
        };
        evidence.push(held);
        // The entries that cover the missing write, from the last one back to one that was there when the
        // later write came.
        let covers = |position: Position, write: WriteId| {
            let of_key = self
                .invocation(write)
                .is_some_and(|begun| begun.key == missing.key);
            of_key && Version::Log(position).covers(&missing.version)
        };
        let mut gone = vec![(discarded, at)];
        let mut stays: Vec<Stay> = Vec::new();
        let partition = case.scenario.partition_of(missing.key);
        for record in case.of_replica(node, partition, Seq(0), at).rev() {
            match record.kind {
                Kind::Discarded {
                    position,
                    write: Some(write),
                    ..
                } if covers(position, write) => gone.push((position, record.seq)),
                Kind::Persisted {
                    position,
                    write: Some(write),
                    ..
                } if covers(position, write) => {
                    let left = gone.iter().rfind(|(other, _)| *other == position);
                    let Some((_, until)) = left.copied() else {
                        continue;
                    };
                    let from = record.seq;
                    stays.push(Stay { write, from, until });
                    if record.at <= case.at(held) && until == at {
                        break;
                    }
                }
                _ => {}
            }
        }
        // Picks one entry after another, and each time the one that stays longest. So none of them can be
        // left out.
        let mut covered = held;
        while covered < at {
            let next = stays
                .iter()
                .filter(|stay| case.at(stay.from) <= case.at(covered) && covered < stay.until)
                .max_by_key(|stay| stay.until);
            let Some(stay) = next else { return };
            evidence.extend([stay.from, stay.until]);
            evidence.extend(self.invocation(stay.write).map(|begun| begun.invoked));
            covered = stay.until;
        }
    }

    /// The last record between two in which a write reached a replica's disk.
    fn on_disk(
        &self,
        case: &Case<'_>,
        node: NodeId,
        write: WriteId,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        let partition = case.scenario.partition_of(self.invocation(write)?.key);
        let mut records = case.of_replica(node, partition, after, before);
        let is_it = |record: &&Record| match record.kind {
            Kind::Persisted { write: of, .. } => of == Some(write),
            Kind::Stored {
                write: of,
                newest: true,
                ..
            } => of == write,
            _ => false,
        };
        records.rfind(is_it).map(|record| record.seq)
    }

    fn holds(&self, node: NodeId, write: WriteId) -> bool {
        let write = self.writes.get(write_index(write));
        write.is_some_and(|write| write.held_by & node.bit() != 0)
    }
}

/// The time that an entry was on a disk.
#[derive(Clone, Copy, Debug)]
struct Stay {
    write: WriteId,
    from: Seq,
    until: Seq,
}

/// Why the store counts the later write as older than the earlier one, in a sentence or more.
fn misplaced(
    case: &Case<'_>,
    finding: &Finding,
    earlier: Earlier,
    evidence: &mut Vec<Seq>,
) -> String {
    let (later_write, earlier_write) = (words::chip(finding.later), words::chip(earlier.write));
    let mut told = vec![match earlier.version {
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
            let begun = case.index.invoked(finding.later);
            let later = case.version_in(finding.at, finding.later);
            let stamps = [
                (finding.later, later, begun, finding.at),
                (earlier.write, Some(earlier.version), None, earlier.by),
            ];
            for (write, version, begun, known) in stamps {
                let Some((set, node, by_us)) =
                    version.and_then(|version| case.clock_of(version, begun, known))
                else {
                    continue;
                };
                told.push(words::wrong_clock(case.names().node(node), write, by_us));
                evidence.push(set);
            }
        }
        Version::Log(Position { epoch, .. }) => {
            let partition = case.scenario.partition_of(earlier.key);
            if let Some(promotion) = case.index.promotion(partition, epoch) {
                told.push(tr!(
                    "{replica} had become leader of epoch {epoch} at {time}.",
                    replica = case.names().node(promotion.node),
                    time = words::moment(case.at(promotion.seq))
                ));
                evidence.push(promotion.seq);
            }
        }
        _ => {}
    }
    sentences(&told)
}

/// The last record, up to the time of `moment`, in which a version of a key reached a disk.
fn stored(case: &Case<'_>, node: NodeId, key: KeyId, moment: Seq) -> Option<Seq> {
    let partition = case.scenario.partition_of(key);
    let records = case.of_replica(node, partition, Seq(0), Seq(u32::MAX));
    let records = records.take_while(|record| record.at <= case.at(moment));
    let is_it = |record: &&Record| matches!(record.kind, Kind::Stored { key: of, newest: true, .. } if of == key);
    records.filter(is_it).last().map(|record| record.seq)
}

/// Why the replica missed the write, as the end of a sentence: ": #1 was on its way to F1, and would arrive
/// 40 ms later".
fn why(case: &Case<'_>, look: Look, missing: Missing, evidence: &mut Vec<Seq>) -> String {
    let lacking = Lacking::at(case, look, missing);
    if lacking.is_on_disk()
        && let Some((replaced, by)) = last(case, look.node, missing.key, look.served)
        && by != missing.write
    {
        evidence.extend(lacking.evidence().chain([replaced]));
        return tr!(
            ": {other_write} had taken its place",
            other_write = words::chip(by)
        );
    }
    evidence.extend(lacking.evidence());
    words::cause_at_end(lacking.describe_causes(case, missing, Since::JustTold))
}

/// The last version of a key that reached a disk: the record in which it did, and the write.
fn last(case: &Case<'_>, node: NodeId, key: KeyId, now: Seq) -> Option<(Seq, WriteId)> {
    let partition = case.scenario.partition_of(key);
    let records = case.of_replica(node, partition, Seq(0), Seq(now.0 + 1));
    records.rev().find_map(|record| match record.kind {
        Kind::Stored {
            key: of,
            write,
            newest: true,
            ..
        } if of == key => Some((record.seq, write)),
        _ => None,
    })
}
