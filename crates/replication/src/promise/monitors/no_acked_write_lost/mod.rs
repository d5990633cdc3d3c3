//! Acknowledged writes survive: once a client has received the acknowledgement ("done") of a write, the write stays.
//!
//! Only acknowledgements that reached the client count. The disk of a crashed replica still holds its
//! content.
//!
//! *One leader.* An entry is lost when a leader of a higher epoch is promoted without it, or when the client
//! hears "done", if that is later. It does not help that other disks have the entry, because those replicas
//! will follow the new leader. A newer entry for the same key does not help either, because the new leader
//! can't have seen this one. If a later leader brings the entry back, it was still gone for a while, and the
//! violation stays.
//!
//! The promise is at risk while a majority of all replicas is up and misses an acknowledged entry, because
//! they could elect a leader without it. It is also at risk while only one disk has the entry. In a log, the
//! newest acknowledged entry is on the fewest disks, so the monitor looks only at that one. A single replica
//! is never at risk: no other replica can take over, and a crash keeps its disk.
//!
//! An entry is also lost when the last disk with it is lost, or is replaced by an older copy. A trimmed log
//! still counts as holding its trimmed entries.
//!
//! *Many leaders, or none.* A version is lost when no disk has it or one that supersedes it. A hint on a
//! disk counts as holding it. With last write wins and highest version wins, an acknowledged write replaces
//! every version that the protocol orders before it. It does not matter who wrote the two, what they had
//! seen, and whether the newer write is lost later: silent overwrites are another promise. The promise is at
//! risk while only one of several copies holds an acknowledged version that nothing supersedes. If every
//! replica has forgotten a deletion, the deletion is lost only if a disk holds an older value, which then
//! returns. If the last to arrive wins, a write may be on no disk for a while, and then reach one more copy. So it is
//! lost only when every copy has had it, or when the cluster rests.
//!
//! *In flight.* If messages carry a write when it leaves its last disk, it is only at risk. It is lost when none of them
//! can bring it to a disk any more, or when a leader is promoted without it.
//!
//! The monitor notes each write that has `Ended` with an acknowledgement, and rebuilds the disks from the records: as logs
//! with one leader (`logs.rs`), otherwise as registers (`registers.rs`). It looks for losses on an acknowledgement, a
//! promotion or a change to a disk, and for registers also at a rest. It reports a loss at once, unless messages can still
//! bring the write back (`in_flight.rs`). Then it waits, and reports only if the write is lost as defined above.
//!
//! A few records can't prove that no disk holds a write, because that depends on all disks. The evidence
//! proves that a client heard "done" for the write. It also proves that a leader took over without it, or how
//! the disks that held it from then on lost it, the last one now. It does not prove that no other disk held
//! it: only the monitor knows that.
//!
//! An *epoch* numbers the terms of leaders. A *hint* is a write that a node keeps for another replica. The cluster *rests* when
//! nothing will change by itself any more. A `Seq` is the number of a trace record.

use text::msg;

use crate::facts::LostWrite;
use crate::primitives::ids::{KeyId, NodeId, Position, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::SearchRequest::Write;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass};
use crate::promise::monitors::no_acked_write_lost::logs::InLogs;
use crate::promise::monitors::no_acked_write_lost::registers::InRegisters;
use crate::promise::sessions::{Retry, Sessions};
use crate::promise::{Context, Monitor, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

mod explain;
mod in_flight;
mod logs;
mod registers;
#[cfg(test)]
mod tests;

pub(crate) use in_flight::needs_messages;
use in_flight::{Carrier, InFlight};

/// The acknowledged writes, and the disks and messages that hold them.
#[derive(Debug)]
pub(crate) struct NoAckedWriteLost {
    sessions: Sessions,
    disks: Disks,
    /// `None` if the scenario [needs no messages](needs_messages).
    in_flight: Option<InFlight>,
    /// The possible losses: writes that are on no disk, each with the messages that still carry it.
    undecided: Vec<(Finding, Vec<Carrier>)>,
    /// The gaps that have ended, in order.
    gaps: Vec<Gap>,
    times_tested: u32,
}

clone_in_place!(NoAckedWriteLost: sessions, disks, in_flight, undecided, gaps, times_tested);

/// The acknowledged writes, and what the replicas hold.
#[derive(Debug)]
enum Disks {
    Logs(InLogs),
    Registers(InRegisters),
}

clone_in_place!(enum Disks: Logs, Registers);

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
struct Acked {
    write: WriteId,
    key: KeyId,
    version: Version,
    retry: Option<Retry>,
    invoked: Seq,
    ended: Seq,
}

impl Acked {
    /// The write's position in the log.
    fn position(&self) -> Option<Position> {
        match self.version {
            Version::Log(position) => Some(position),
            _ => None,
        }
    }
}

/// An interval in which an acknowledged write was on no disk, but in a message.
#[derive(Clone, Copy, Debug)]
struct Gap {
    write: WriteId,
    /// The record from which no disk had it.
    since: Seq,
    /// The record that brought it to a disk, or from which it is lost.
    until: Seq,
    /// A message that had it all this time.
    carrier: Carrier,
}

/// An acknowledged write that was lost.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    acked: Acked,
    at: Seq,
    /// The promotion of the leader without it; `None` if no disk has it.
    promoted: Option<Seq>,
    /// If the lost write is a deletion whose tombstone the replicas have dropped: a replica with an older value, and its version.
    older: Option<(NodeId, Version)>,
}

impl Finding {
    /// A finding that no disk holds the write from the record `at` on.
    fn on_no_disk(acked: Acked, at: Seq) -> Self {
        Finding {
            acked,
            at,
            promoted: None,
            older: None,
        }
    }

    /// Whether no message can bring the write back, because a leader or an older value has won over it with this record.
    fn is_final(&self, kind: &Kind) -> bool {
        let version = self.acked.version;
        let is_deletion_revision = version.revision_hash() == Some(0);
        self.promoted.is_some()
            || self.older.is_some()
            || version.wins_by_arrival()
            || is_deletion_revision
            || matches!(kind, Kind::Stored { .. } | Kind::TombstoneGone { .. })
    }
}

impl NoAckedWriteLost {
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        NoAckedWriteLost {
            sessions: Sessions::new(scenario.clients.len()),
            disks: if structure.has_one_log() {
                Disks::Logs(InLogs::new(structure))
            } else {
                Disks::Registers(InRegisters::new(scenario))
            },
            in_flight: needs_messages(scenario).then(|| InFlight::new(scenario)),
            undecided: Vec::new(),
            gaps: Vec::new(),
            times_tested: 0,
        }
    }

    /// Holds back the findings from `first_new` on whose writes are in flight, and decides those that were held back.
    fn follow_messages(&mut self, record: &Record, findings: &mut Vec<Finding>, first_new: usize) {
        let Some(in_flight) = &mut self.in_flight else {
            return;
        };
        in_flight.observe(record, &self.disks);
        if findings.len() == first_new && self.undecided.is_empty() {
            return;
        }
        for finding in findings.split_off(first_new) {
            let write = finding.acked.write;
            // A repeated request may be acknowledged again.
            if self
                .undecided
                .iter()
                .any(|(other, _)| other.acked.write == write)
            {
                continue;
            }
            let mut carriers = in_flight.carrying(&finding.acked, &record.kind, &self.disks);
            // A message brings a write only once.
            carriers.retain(|carrier| {
                !self
                    .gaps
                    .iter()
                    .any(|gap| (gap.write, gap.carrier.sent) == (write, carrier.sent))
            });
            if carriers.is_empty() || finding.is_final(&record.kind) {
                findings.push(finding);
            } else {
                self.undecided.push((finding, carriers));
            }
        }
        self.undecided.retain_mut(|(finding, carriers)| {
            let acked = finding.acked;
            let (is_back, is_left_behind) = match &mut self.disks {
                Disks::Logs(logs) => (
                    logs.resume_watching(acked, findings),
                    logs.promoted_without(&acked).is_some(),
                ),
                Disks::Registers(registers) => (registers.resume_watching(&acked), false),
            };
            let receiver = explain::node_of(record.kind);
            // Prefers the message to the replica that this record is about.
            let carrier = *carriers
                .iter()
                .find(|carrier| Some(carrier.to) == receiver)
                .unwrap_or(&carriers[0]);
            carriers.retain_mut(|carrier| in_flight.refresh(carrier));
            if !is_back && !is_left_behind && !carriers.is_empty() {
                return true;
            }
            self.gaps.push(Gap {
                write: acked.write,
                since: finding.at,
                until: record.seq,
                carrier,
            });
            if !is_back {
                findings.push(Finding::on_no_disk(acked, record.seq));
            }
            false
        });
    }
}

impl Monitor for NoAckedWriteLost {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS
        .union(RecordFilter::DISKS)
        .union(RecordFilter::REST)
        .union(RecordFilter::MESSAGES);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let (record, first_new) = (&records[0], findings.len());
        match record.kind {
            Kind::Sent { .. } | Kind::Delivered | Kind::Undelivered | Kind::Dropped => {}
            Kind::Invoked { op, action } => self.sessions.begin(op, action, record.seq),
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq)
            }
            Kind::Ended { op, outcome } => {
                let Some(open) = self.sessions.end(op) else {
                    return;
                };
                if let (Action::Write { write, key, .. }, Outcome::Written { version }) =
                    (open.action, outcome)
                {
                    let acked = Acked {
                        write: open.retry.map_or(write, |retry| retry.original),
                        retry: open.retry,
                        key,
                        version,
                        invoked: open.invoked,
                        ended: record.seq,
                    };
                    self.times_tested += 1;
                    match &mut self.disks {
                        Disks::Logs(logs) => logs.acknowledge(acked, findings),
                        Disks::Registers(registers) => registers.acknowledge(acked, findings),
                    }
                }
            }
            _ => match &mut self.disks {
                Disks::Logs(logs) => logs.observe(records, findings),
                Disks::Registers(registers) => registers.observe(records, findings),
            },
        }
        self.follow_messages(record, findings, first_new);
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn at_risk(&self) -> bool {
        !self.undecided.is_empty()
            || match &self.disks {
                Disks::Logs(logs) => logs.partitions_at_risk > 0,
                Disks::Registers(registers) => !registers.keys_at_risk.is_empty(),
            }
    }

    fn lost_write(finding: &Finding) -> Option<LostWrite> {
        Some(LostWrite {
            acked: finding.acked.ended,
            at: finding.at,
        })
    }

    fn writes(finding: &Finding) -> Vec<WriteId> {
        vec![finding.acked.write]
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        explain::violation(ctx, finding, &self.gaps)
    }
}

#[rustfmt::skip]
impl Declared for NoAckedWriteLost {
    const PROMISE: Declaration = Declaration {
        title: msg!("Acknowledged writes survive"),
        meaning: msg!("What was “done” is never lost."),
        term: GlossaryEntry {
            id: "no-acked-write-lost", name: msg!(context: "term", "acknowledged writes survive"), aliases: &[],
            definition: msg!("After a client has heard “done”, no failover or crash loses the write. Only a later write may replace it. It is at risk if one more failure can lose it: because only one disk has it, or because a new leader can be chosen without it."),
        },
        tested_by: "A client hears “done” for a write.",
        details: &[
            "With one leader, a write is lost when a new leader takes over without it, even if other disks have it. It is also lost with the last disk that has it.",
            "With many leaders or none, a write is lost when no disk has it or a newer one. A hint counts as having it.",
            "The disk of a crashed replica still holds its content.",
            "A write that no disk has is only at risk while a message can still bring it to one. If the run ends before that is decided, it does not count as lost.",
        ],
        source: None,
        story: "leader-crash-async",
        harm: msg!("Somebody made a change, and heard “done”. But the change is lost, and nobody said so."),
        harm_to_reader: None,
        counted: ["write", "writes"],
        tally: "{share} lost",
        fixes: &[
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("backlog_first", msg!("A new leader keeps what it has received.")),
            ("no_empty_leader", msg!("A follower that still has the data takes over, and does not copy an empty leader.")),
            ("steps_down", msg!("A leader that is cut off stops after the timeout. What it takes until then can still be lost.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had.")),
            ("quorum", msg!("A majority has the write before “done”. No failover loses it if the next leader comes from that majority.")),
            ("semi_sync", msg!("A second disk has the write before “done”, unless the leader stops waiting. But only this follower may lead next.")),
            ("sync", msg!("Every follower has the write before “done”, so any of them can lead next.")),
            ("in_sync", msg!("Each replica in the set has the write before “done”, and only one of them can lead next.")),
            ("fencing", msg!("The old leader stops by itself. So it takes no writes that the new leader would throw away.")),
            ("quorum_and_fencing", msg!("A majority has every write that was “done”, and the old leader does not say “done” any more.")),
            ("working_backups", msg!("A restore brings back what the last backup had.")),
            ("more_backups", msg!("The newer the last backup is, the less a restore loses.")),
            ("point_in_time", msg!("With the log, you can restore any moment, and not only the moments of the backups.")),
            ("higher_w", msg!("A write survives the loss of W − 1 disks.")),
            ("majorities", msg!("A write survives the loss of W − 1 disks.")),
            ("strict_quorum", msg!("A hint is deleted after a while. Only the key’s own copies keep a write.")),
            ("anti_entropy", msg!("If a write is missing on a copy, it gets it from another one, as long as one still has it.")),
            ("longer_hints", msg!("A hint is kept until the copy that was away has the write.")),
            ("dotted", msg!("A write replaces only the versions that its writer had seen.")),
            ("siblings", msg!("No write is dropped for another one whose writer had not seen it.")),
            ("merge", msg!("The result contains everything that was added.")),
            ("more_managers", msg!("A manager that is cut off alone replaces nobody. But if most managers can’t reach the leader, it is replaced all the same.")),
            ("patience", msg!("Messages on the wire have more time to arrive before another node leads. This is luck: a lost message is still lost, and in the meantime nobody leads.")),
            ("flush_at_once", msg!("A write is on disk before “done”. So a crash does not lose it.")),
            ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::SingleLeader, clients: [&[Write(1)], &[]] }),
    };
}
