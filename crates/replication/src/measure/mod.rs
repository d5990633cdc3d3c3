//! Computes the metrics of a run from its trace: latencies, lost writes, outages and stale reads.
//!
//! Everything is measured as clients see it: a write counts as acknowledged when the acknowledgement reaches its client.
//! Only outages are measured even if nobody writes: see [`outage`].

use serde::{Deserialize, Serialize};

use crate::facts::Acknowledgement;
pub use crate::facts::Loss;
use crate::facts::acknowledged::Acknowledged;
use crate::primitives::ids::{KeyId, OpId};
use crate::primitives::ordered::{SortedMap, sort_by_key};
use crate::primitives::time::SimTime;
use crate::promise::{Promise, Violation, group_len};
use crate::run::Run;
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

pub mod outage;

use outage::Outages;

/// Measurements up to a moment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Metrics {
    /// How operations ended.
    pub operations: Operations,
    /// The time from the beginning of a write to its acknowledgement; `None` if no write was acknowledged.
    pub write_latency_us: Option<Latency>,
    /// The time from the beginning of a read to its answer; `None` if no read was answered.
    pub read_latency_us: Option<Latency>,
    /// How many acknowledged writes were lost.
    pub acked_writes_lost: u32,
    /// The recovery point (RPO): how far back the worst failure's losses go, in milliseconds, rounded up. 0 if nothing was lost.
    /// It is measured from the acknowledgement of the earliest write that the failure lost. It ends at the acknowledgement of the
    /// last one, or at the last crash before the loss if that is later.
    pub rpo_ms: u64,
    /// The longest outage (recovery time), in milliseconds, rounded up: the longest time in which no write
    /// would have been accepted, even if nobody wrote. [`outage`] defines it. 0 if there was none.
    pub rto_ms: u64,
    /// How many values reads returned: one for each key, and siblings count as one.
    pub reads: u32,
    /// How many of these values were stale. Before the read began, a write to the key was acknowledged to some client, and nothing
    /// that the read returned equals or supersedes that write.
    pub stale_reads: u32,
    /// How many reads began while a write to one of their keys was in flight.
    pub reads_during_writes: u32,
    /// When the longest outage began, in milliseconds since the start; `None` if there was none.
    pub outage_began_ms: Option<u64>,
    /// All outages together, in milliseconds, rounded up.
    pub without_service_ms: u64,
    /// The longest time in which writes were wanted and none was acknowledged, in milliseconds, rounded up. It begins when a write
    /// is invoked, or at the last acknowledgement if another write was in flight then. It ends with the next acknowledgement or now,
    /// even if the writer gives up before. If all goes well, this is the latency of the slowest write.
    pub writers_waited_ms: u64,
}

/// How operations ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operations {
    /// Acknowledged, or answered.
    pub ok: u32,
    /// Certainly without effect. This includes reads whose session token no replica could satisfy.
    pub refused: u32,
    /// No answer in time.
    pub unknown: u32,
    /// Still open.
    pub pending: u32,
}

/// How long operations took, in microseconds, by nearest rank.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Latency {
    /// The median.
    pub p50: u64,
    /// The 99th percentile.
    pub p99: u64,
}

/// Measures a run up to its cursor.
pub fn measure_run(run: &dyn Run) -> Metrics {
    let records = &run.records()[..run.happened()];
    measure_records(Some(run.scenario()), records, run.violations(), run.now())
}

/// Measures what has happened up to `now`, and ignores later violations.
///
/// The records don't say which acknowledgement rule or quorum applied. So this finds outages only in systems
/// with one leader, and only while there is none. [`measure_run`] finds all outages.
pub fn measure(records: &[Record], violations: &[Violation], now: SimTime) -> Metrics {
    let unknown_scenario = None;
    measure_records(unknown_scenario, records, violations, now)
}

fn measure_records(
    scenario: Option<&Scenario>,
    records: &[Record],
    violations: &[Violation],
    now: SimTime,
) -> Metrics {
    let mut meter = Meter::default();
    // Only the totals are needed, so the callback for single events does nothing.
    meter.observe(records, |_, _| ());
    let mut metrics = meter.finish(now);
    let lost = violations
        .iter()
        .filter(|violation| violation.promise == Promise::NoAckedWriteLost)
        .filter(|violation| violation.at.index() < records.len());
    let crashes: Vec<Seq> = records
        .iter()
        .filter(|record| matches!(record.kind, Kind::Crashed { .. }))
        .map(|record| record.seq)
        .collect();
    let loss = Loss::from_violations(records, &crashes, lost);
    metrics.acked_writes_lost = loss.writes;
    metrics.rpo_ms = loss.recovery_point_us().div_ceil(1000);
    let mut outages = Outages::default();
    outages.observe(records, scenario);
    if let Some(longest) = outages.longest(now) {
        metrics.rto_ms = longest.duration_us(now).div_ceil(1000);
        metrics.outage_began_ms = Some(longest.since.0 / 1000);
        metrics.without_service_ms = outages.total_us(now).div_ceil(1000);
    }
    metrics
}

/// An event of a client, as the [`Meter`] reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MeterEvent {
    /// A read returned a value for a key.
    Saw {
        /// Whether the value was stale, as in [`Metrics::stale_reads`].
        stale: bool,
    },
    /// An operation has ended.
    Ended {
        /// The operation.
        action: Action,
        /// How it ended.
        outcome: Outcome,
        /// When it was invoked.
        since: SimTime,
    },
}

/// Measures a run in one pass over its records. It can take them piece by piece as they become known.
#[derive(Clone, Debug, Default)]
pub struct Meter {
    metrics: Metrics,
    open: SortedMap<OpId, OpenOperation>,
    write_latencies_us: Vec<u64>,
    read_latencies_us: Vec<u64>,
    acknowledged: Acknowledged,
    writes_in_flight_by_key: SortedMap<KeyId, u32>,
    writes_in_flight: u32,
    /// Since when a write has been waiting for an acknowledgement, with none in between.
    writers_waiting_since: Option<SimTime>,
    longest_wait_us: u64,
}

#[derive(Clone, Debug)]
struct OpenOperation {
    since: SimTime,
    action: Action,
}

impl Meter {
    /// Measures the next records, and calls `on_event` for each value read and each operation ended. A piece must contain all
    /// records of its last step, as the records of a run do after a `seek`.
    pub fn observe(&mut self, records: &[Record], mut on_event: impl FnMut(&Record, MeterEvent)) {
        let mut rest = records;
        while !rest.is_empty() {
            let (group, later) = rest.split_at(group_len(rest));
            if let Some(metered) = self.observe_group(group) {
                on_event(&group[0], metered);
            }
            rest = later;
        }
    }

    /// Handles records that belong [`group_len`], such as the `Saw` records of a key's siblings.
    fn observe_group(&mut self, group: &[Record]) -> Option<MeterEvent> {
        let record = &group[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.on_invoked(op, action, record.at);
                None
            }
            Kind::Saw { op, key, .. } => {
                let acked = self.acknowledged.before_read(op.client, key);
                let stale = acked.is_some_and(|acked| acked.is_missed_by(group));
                self.metrics.reads += 1;
                self.metrics.stale_reads += u32::from(stale);
                Some(MeterEvent::Saw { stale })
            }
            Kind::Ended { op, outcome } => Some(self.on_ended(op, outcome, record.at)),
            _ => None,
        }
    }

    fn on_invoked(&mut self, op: OpId, action: Action, at: SimTime) {
        match action {
            Action::Write { key, .. } => {
                *self.writes_in_flight_by_key.or_insert(key, 0) += 1;
                self.writes_in_flight += 1;
                self.writers_waiting_since.get_or_insert(at);
            }
            Action::Read { keys } => {
                let is_written = |key| {
                    self.writes_in_flight_by_key
                        .get(key)
                        .is_some_and(|writes| *writes > 0)
                };
                self.metrics.reads_during_writes += u32::from(keys.iter().any(is_written));
                self.acknowledged.begin_read(op.client, keys);
            }
        }
        self.open.insert(op, OpenOperation { since: at, action });
    }

    fn on_ended(&mut self, op: OpId, outcome: Outcome, at: SimTime) -> MeterEvent {
        let open = self.open.remove(op).expect("what ends has begun");
        let latency_us = at.since_us(open.since);
        if let Action::Write { key, .. } = open.action {
            *self.writes_in_flight_by_key.or_insert(key, 0) -= 1;
            self.writes_in_flight -= 1;
            if let Outcome::Written { version } = outcome {
                self.acknowledged.insert(key, version, at);
                let waited_us = self
                    .writers_waiting_since
                    .map_or(0, |since| at.since_us(since));
                self.longest_wait_us = self.longest_wait_us.max(waited_us);
                self.writers_waiting_since = (self.writes_in_flight > 0).then_some(at);
            }
        }
        let operations = &mut self.metrics.operations;
        match outcome {
            Outcome::Written { .. } => {
                operations.ok += 1;
                self.write_latencies_us.push(latency_us);
            }
            Outcome::Answered => {
                operations.ok += 1;
                self.read_latencies_us.push(latency_us);
            }
            Outcome::Refused | Outcome::PositionLost => operations.refused += 1,
            Outcome::Unknown => operations.unknown += 1,
        }
        MeterEvent::Ended {
            action: open.action,
            outcome,
            since: open.since,
        }
    }

    fn finish(mut self, now: SimTime) -> Metrics {
        let waited_us = self
            .writers_waiting_since
            .map_or(0, |since| now.since_us(since));
        self.metrics.writers_waited_ms = self.longest_wait_us.max(waited_us).div_ceil(1000);
        self.metrics.operations.pending = self.open.len() as u32;
        self.metrics.write_latency_us = latency(self.write_latencies_us);
        self.metrics.read_latency_us = latency(self.read_latencies_us);
        self.metrics
    }
}

/// The latency of operations that took these times; `None` if there are none.
pub fn latency(mut latencies_us: Vec<u64>) -> Option<Latency> {
    sort_by_key(&mut latencies_us, |us| (0, *us));
    let count = latencies_us.len();
    // The smallest value that at least `percent` percent of the values do not exceed.
    let nearest_rank = |percent: usize| latencies_us[(count * percent).div_ceil(100) - 1];
    (count > 0).then(|| Latency {
        p50: nearest_rank(50),
        p99: nearest_rank(99),
    })
}

impl Loss {
    /// The losses that these violations of [`Promise::NoAckedWriteLost`] prove. `crashes` are the
    /// crashes among the records.
    pub fn from_violations<'a>(
        records: &[Record],
        crashes: &[Seq],
        violations: impl Iterator<Item = &'a Violation>,
    ) -> Loss {
        let lost = Vec::from_iter(violations.map(|violation| {
            let mut evidence = violation.evidence.iter().map(|seq| &records[seq.index()]);
            let ack = evidence.find(|record| is_acknowledgement(record));
            (ack.map(Acknowledgement::new), violation.at)
        }));
        let end = lost.iter().map(|(_, at)| at.index()).max().unwrap_or(0);
        let cuts = records
            .iter()
            .take(end)
            .filter(|record| matches!(record.kind, Kind::Cut { .. }));
        let faults = crashes.iter().map(|seq| &records[seq.index()]).chain(cuts);
        Loss::new(&lost, &Vec::from_iter(faults.copied()))
    }
}

fn is_acknowledgement(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Acknowledged { .. }
            | Kind::Ended {
                outcome: Outcome::Written { .. },
                ..
            }
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::ids::{
        Change, ClientId, Dot, Held, KeySet, NodeId, PartitionId, Position, Value, Vector, Version,
        WriteId,
    };

    /// A handwritten history. Each call adds a record at a time in milliseconds.
    #[derive(Default)]
    struct History {
        records: Vec<Record>,
        violations: Vec<Violation>,
    }

    impl History {
        fn add(&mut self, at_ms: u64, kind: Kind) -> Seq {
            let seq = Seq(self.records.len() as u32);
            let at = SimTime(at_ms * 1000);
            let cause = None;
            self.records.push(Record {
                seq,
                at,
                cause,
                kind,
            });
            seq
        }

        fn write(&mut self, at_ms: u64, client: u8, number: u32, key: u8) {
            let write = WriteId(1 + self.records.len() as u32);
            let change = Change::Set(Value::Number(0));
            let key = KeyId(key);
            let action = Action::Write { write, key, change };
            self.add(
                at_ms,
                Kind::Invoked {
                    op: op(client, number),
                    action,
                },
            );
        }

        fn read(&mut self, at_ms: u64, client: u8, number: u32, keys: &[u8]) {
            let keys: KeySet = keys.iter().map(|key| KeyId(*key)).collect();
            let action = Action::Read { keys };
            self.add(
                at_ms,
                Kind::Invoked {
                    op: op(client, number),
                    action,
                },
            );
        }

        fn saw(
            &mut self,
            at_ms: u64,
            client: u8,
            number: u32,
            key: u8,
            version: Option<(u32, u32)>,
        ) {
            let version = version.map(|(epoch, index)| log(epoch, index));
            self.saw_version(at_ms, client, number, key, version);
        }

        fn saw_version(
            &mut self,
            at_ms: u64,
            client: u8,
            number: u32,
            key: u8,
            version: Option<Version>,
        ) {
            let held = Held {
                version,
                ..Held::default()
            };
            let (key, from) = (KeyId(key), NodeId(0));
            self.add(
                at_ms,
                Kind::Saw {
                    op: op(client, number),
                    key,
                    from,
                    held,
                },
            );
        }

        fn ended(&mut self, at_ms: u64, client: u8, number: u32, outcome: Outcome) -> Seq {
            self.add(
                at_ms,
                Kind::Ended {
                    op: op(client, number),
                    outcome,
                },
            )
        }

        fn crashed(&mut self, at_ms: u64) -> Seq {
            self.add(
                at_ms,
                Kind::Crashed {
                    node: NodeId(0),
                    disk_lost: false,
                },
            )
        }

        fn promoted(&mut self, at_ms: u64) -> Seq {
            let (node, partition) = (NodeId(1), PartitionId(0));
            let (epoch, last) = (2, Position::default());
            self.add(
                at_ms,
                Kind::Promoted {
                    node,
                    partition,
                    epoch,
                    last,
                },
            )
        }

        fn lost(&mut self, acknowledged: Seq, at: Seq) {
            self.violations.push(Violation::new(
                Promise::NoAckedWriteLost,
                at,
                vec![acknowledged, at],
                String::new(),
                String::new(),
            ));
        }

        fn measured(&self, now_ms: u64) -> Metrics {
            measure(&self.records, &self.violations, SimTime(now_ms * 1000))
        }
    }

    fn op(client: u8, number: u32) -> OpId {
        let client = ClientId(client);
        OpId { client, number }
    }

    fn dot(node: u8) -> Dot {
        let (node, counter) = (NodeId(node), 1);
        Dot { node, counter }
    }

    fn log(epoch: u32, index: u32) -> Version {
        Version::Log(Position { epoch, index })
    }

    fn done(epoch: u32, index: u32) -> Outcome {
        Outcome::Written {
            version: log(epoch, index),
        }
    }

    #[test]
    fn nothing_happened_measures_nothing() {
        assert_eq!(History::default().measured(10_000), Metrics::default());
    }

    #[test]
    fn operations_are_counted_by_how_they_ended() {
        let mut history = History::default();
        for number in 0..4 {
            history.write(0, number, 0, 0);
        }
        history.ended(5, 0, 0, done(1, 1));
        history.ended(6, 1, 0, Outcome::Refused);
        history.ended(7, 2, 0, Outcome::Unknown);
        let expected = Operations {
            ok: 1,
            refused: 1,
            unknown: 1,
            pending: 1,
        };
        assert_eq!(history.measured(9).operations, expected);
    }

    #[test]
    fn latencies_are_those_of_nearest_rank_among_what_went_well() {
        let mut history = History::default();
        for (number, took) in [10, 40, 20, 30].into_iter().enumerate() {
            let at = number as u64 * 100;
            history.write(at, 0, number as u32, 0);
            history.ended(at + took, 0, number as u32, done(1, number as u32 + 1));
        }
        history.write(500, 0, 4, 0);
        history.ended(1500, 0, 4, Outcome::Unknown);
        let measured = history.measured(2000);
        assert_eq!(
            measured.write_latency_us,
            Some(Latency {
                p50: 20_000,
                p99: 40_000
            })
        );
        assert_eq!(measured.read_latency_us, None);
    }

    #[test]
    fn a_read_is_stale_only_against_what_was_acknowledged_before_it_began() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        history.ended(10, 0, 0, done(1, 1));
        history.write(20, 0, 1, 0);
        // The second write is not acknowledged yet, so the first one is still fresh.
        history.read(25, 1, 0, &[0]);
        history.ended(30, 0, 1, done(1, 2));
        history.saw(35, 1, 0, 0, Some((1, 1)));
        history.ended(35, 1, 0, Outcome::Answered);
        let fresh = history.measured(40);
        assert_eq!((fresh.reads, fresh.stale_reads), (1, 0));
        // Now it is acknowledged, and the same value is stale. An empty answer is stale too.
        history.read(45, 1, 1, &[0]);
        history.saw(55, 1, 1, 0, Some((1, 1)));
        history.ended(55, 1, 1, Outcome::Answered);
        history.read(65, 1, 2, &[0]);
        history.saw(75, 1, 2, 0, None);
        history.ended(75, 1, 2, Outcome::Answered);
        let stale = history.measured(80);
        assert_eq!((stale.reads, stale.stale_reads), (3, 2));
    }

    #[test]
    fn siblings_are_stale_together_where_none_of_them_covers_what_was_acknowledged() {
        let dotted = |node, seen: &[Dot]| {
            let mut vector = Vector::default();
            seen.iter().for_each(|dot| vector.cover(*dot));
            let (dot, seen) = (dot(node), vector);
            Version::Dotted { dot, seen }
        };
        let mut history = History::default();
        let versions = [dotted(0, &[]), dotted(1, &[])];
        for (number, version) in versions.into_iter().enumerate() {
            history.write(0, 0, number as u32, 0);
            history.ended(10, 0, number as u32, Outcome::Written { version });
        }
        let shown = [
            (versions.to_vec(), 0),
            (vec![versions[1]], 1),
            (vec![dotted(2, &[dot(0), dot(1)])], 0),
            (vec![dotted(2, &[dot(0)]), versions[0]], 1),
        ];
        let mut stale = 0;
        for (number, (versions, is_stale)) in shown.into_iter().enumerate() {
            history.read(20, 1, number as u32, &[0]);
            for version in versions {
                history.saw_version(25, 1, number as u32, 0, Some(version));
            }
            history.ended(30, 1, number as u32, Outcome::Answered);
            stale += is_stale;
            let measured = history.measured(40);
            assert_eq!(
                (measured.reads, measured.stale_reads),
                (number as u32 + 1, stale)
            );
        }
    }

    #[test]
    fn a_key_never_written_is_not_stale_and_a_newer_value_neither() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        history.ended(10, 0, 0, done(1, 1));
        history.read(20, 1, 0, &[0, 1]);
        history.saw(30, 1, 0, 0, Some((2, 1)));
        history.saw(30, 1, 0, 1, None);
        let measured = history.measured(40);
        assert_eq!((measured.reads, measured.stale_reads), (2, 0));
    }

    #[test]
    fn a_later_epoch_is_newer_than_a_longer_log() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        history.ended(10, 0, 0, done(2, 5));
        history.read(20, 1, 0, &[0]);
        history.saw(30, 1, 0, 0, Some((1, 7)));
        assert_eq!(history.measured(40).stale_reads, 1);
    }

    #[test]
    fn reads_during_writes_are_those_begun_while_a_write_to_their_key_was_in_flight() {
        let mut history = History::default();
        history.read(0, 1, 0, &[0]);
        history.write(5, 0, 0, 0);
        history.read(10, 2, 0, &[1]);
        history.read(10, 3, 0, &[0, 1]);
        history.ended(20, 0, 0, Outcome::Unknown);
        history.read(25, 4, 0, &[0]);
        assert_eq!(history.measured(30).reads_during_writes, 1);
    }

    #[test]
    fn writers_wait_from_the_first_write_wanted_to_the_next_one_done() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        history.ended(30, 0, 0, done(1, 1));
        // Nobody wants to write until 1000, so this time does not count.
        history.write(1000, 0, 1, 0);
        history.ended(3000, 0, 1, Outcome::Unknown);
        history.write(3100, 0, 2, 0);
        history.ended(3500, 0, 2, done(2, 2));
        assert_eq!(history.measured(9000).writers_waited_ms, 2500);
    }

    #[test]
    fn a_wait_that_goes_on_lasts_until_now() {
        let mut history = History::default();
        history.write(100, 0, 0, 0);
        assert_eq!(history.measured(700).writers_waited_ms, 600);
    }

    #[test]
    fn a_write_in_flight_is_wanted_from_the_acknowledgement_before_it() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        history.write(10, 1, 0, 0);
        history.ended(30, 0, 0, done(1, 1));
        history.ended(500, 1, 0, done(1, 2));
        assert_eq!(history.measured(900).writers_waited_ms, 470);
    }

    #[test]
    fn the_recovery_point_reaches_from_the_first_lost_write_to_the_crash() {
        let mut history = History::default();
        let mut acknowledged = Vec::new();
        for (number, at) in [(0, 100), (1, 200), (2, 300)] {
            history.write(at - 50, 0, number, 0);
            acknowledged.push(history.ended(at, 0, number, done(1, number + 1)));
        }
        history.crashed(350);
        let promoted = history.promoted(900);
        let crashed = history.crashed(900);
        history.lost(acknowledged[1], promoted);
        history.lost(acknowledged[2], promoted);
        let measured = history.measured(2000);
        assert_eq!((measured.acked_writes_lost, measured.rpo_ms), (2, 150));
        // A crash counts if it is the loss itself, because it destroys the last disk. It is another failure.
        history.lost(acknowledged[2], crashed);
        assert_eq!(history.measured(2000).rpo_ms, 600);
    }

    #[test]
    fn a_loss_after_now_is_not_measured_yet() {
        let mut history = History::default();
        history.write(0, 0, 0, 0);
        let acknowledged = history.ended(10, 0, 0, done(1, 1));
        history.lost(acknowledged, Seq(7));
        let measured = history.measured(20);
        assert_eq!((measured.acked_writes_lost, measured.rpo_ms), (0, 0));
    }
}
