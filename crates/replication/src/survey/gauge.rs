//! Measures one run for a survey: latencies, stale reads, lost writes, outages and broken promises.
//!
//! The [`Gauge`] is the engine's trace sink. It buffers the records, and processes a few hundred at a time.
//! A *survey* runs one scenario under many seeds. A *promise* is a consistency guarantee, and a *monitor* checks one.
//! A *fault* is a crash or a cut link. An *outage* is a time in which no write is accepted.

use std::slice;
use std::sync::Arc;

use super::coordinated_omission::{EndedOp, OmittedOps, OpKind, OpResult};
use super::periods::{RunStaleness, Tally, ValueRead};
use super::regions::{RunLatencies, regions_with_clients};
use super::waits::Waits;
use super::{Asked, LatencyKind, Outcomes, Period, Premises, Rate};
use crate::facts::acknowledged::{Acknowledged, covers};
use crate::facts::stranded::Stranded;
use crate::facts::{Acknowledgement, Loss, get_or_grow};
use crate::measure::outage::Outages;
use crate::primitives::ids::{KeyId, OpId, Version, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::counted::Count;
use crate::promise::counters::Counters;
use crate::promise::monitors::no_acked_write_lost::needs_messages;
use crate::promise::{Promise, is_in_group};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq, Sink};

/// About how many records are buffered. Measuring and simulating are both faster if they alternate less often.
const BATCH_LEN: usize = 256;

/// The measurements of a run so far.
#[derive(Debug)]
pub(super) struct Gauge {
    scenario: Arc<Scenario>,
    /// What to measure.
    asked: Asked,
    /// The records that are not processed yet.
    batch: Vec<Record>,
    /// The time of the last record that the monitors got.
    monitor_time: SimTime,
    /// The monitors of the promises. `None` if no promise needs one.
    counters: Option<Box<Counters>>,
    /// The monitors at the start of a run. A copy is quicker than new ones, which read the scenario.
    initial_counters: Option<Box<Counters>>,
    /// Whether a monitor needs the records of messages.
    needs_messages: bool,
    outages: Outages,
    /// Finds *stranded* writes: acknowledged writes that did not leave their region before it failed. `None` unless the
    /// system has many leaders, the scenario has a script, and losses are measured.
    stranded: Option<Stranded>,
    /// By client: the index of its region in [`RunMeasurements::took_us`].
    region_indices: Vec<usize>,
    has_had_fault: bool,
    /// By client: its open operation.
    open_ops: Vec<Option<OpenOp>>,
    /// When the first write was acknowledged to a client.
    first_ack_at: Option<SimTime>,
    /// For how long after `first_ack_at` reads do not count: see [`WarmUp`](super::WarmUp).
    warm_up_us: u64,
    /// The newest acknowledged versions, which a read must return so as not to be stale.
    newest: Acknowledged,
    /// By key: its acknowledged writes, in order.
    acked_by_key: Vec<Vec<AckedWrite>>,
    /// By client and key: the client's latest acknowledged write.
    own_writes: Vec<Option<AckedWrite>>,
    client_acks: Vec<ClientAck>,
    /// By [`WriteId`]: the write's first acknowledgement by a replica.
    replica_acks: Vec<Option<Acknowledgement>>,
    /// The crashes and cuts.
    faults: Vec<Record>,
    /// The operations that clients did not begin because they were waiting for an answer.
    omitted: OmittedOps,
    /// Whether an operation has ended since the last call of [`Gauge::may_be_complete`].
    has_op_ended: bool,
    /// What the run adds to a survey.
    pub run: RunMeasurements,
    /// How long clients waited after the first fault.
    pub waits: Waits,
    /// How stale the reads were, by [`Period`]: in the whole run, before its first fault, and after that fault.
    pub values: [RunStaleness; 3],
}

#[derive(Debug, Default)]
pub(super) struct RunMeasurements {
    pub writes: Outcomes,
    pub reads: Outcomes,
    /// How long operations took, for each region that has clients.
    pub took_us: Vec<RunLatencies>,
    /// Set at the first fault: the writes acknowledged until then (`tests`), and those of them dropped in conflicts (`hits`).
    pub before_fault: Option<Tally>,
    /// The acknowledged writes until something failed, or until the end.
    pub usual_rate: Rate,
    /// Includes the stranded writes.
    pub lost_writes: u64,
    /// How far back in time the lost writes go.
    pub lost_us: u64,
    /// The writes that exist only in regions whose leader was down when the run ended.
    pub stranded_writes: u64,
    pub outage_us: u64,
    pub longest_outage_us: u64,
    /// Whether an outage lasted until the run ended.
    pub has_unended_outage: bool,
}

/// An operation that has begun and not ended.
#[derive(Clone, Copy, Debug)]
struct OpenOp {
    op: OpId,
    action: Action,
    since: SimTime,
    /// Whether it began during an outage.
    in_outage: bool,
    /// The earlier write that this one repeats, if a leader has recognised the repetition.
    repeats: Option<WriteId>,
}

#[derive(Clone, Copy, Debug)]
struct AckedWrite {
    version: Version,
    since: SimTime,
}

/// An acknowledgement that reached a client.
#[derive(Clone, Copy, Debug)]
struct ClientAck {
    /// The record in which the client got it.
    seq: Seq,
    acknowledgement: Acknowledgement,
}

impl Gauge {
    pub fn new(scenario: &Arc<Scenario>, asked: &Asked) -> Self {
        let regions = regions_with_clients(scenario);
        let index_of = |region| regions.partition_point(|other| other < region);
        let region_indices = scenario.structure.region_by_client.iter().map(index_of);
        // `settling` is the warm-up at the start of a run. A short run can't leave out its reads.
        let warm_up = Premises::of(scenario).settling;
        let warm_up = warm_up.filter(|warm_up| warm_up.is_left_out);
        let promises = asked.watched();
        let mut gauge = Gauge {
            initial_counters: (!promises.is_empty())
                .then(|| Box::new(Counters::new(scenario, promises))),
            needs_messages: promises.contains(Promise::NoAckedWriteLost)
                && needs_messages(scenario),
            region_indices: region_indices.collect(),
            has_had_fault: false,
            first_ack_at: None,
            warm_up_us: warm_up.map_or(0, |warm_up| warm_up.us),
            scenario: Arc::clone(scenario),
            asked: asked.clone(),
            batch: Vec::new(),
            monitor_time: SimTime::ZERO,
            counters: None,
            outages: Outages::default(),
            stranded: None,
            open_ops: Vec::new(),
            newest: Acknowledged::default(),
            acked_by_key: Vec::new(),
            own_writes: Vec::new(),
            client_acks: Vec::new(),
            replica_acks: Vec::new(),
            faults: Vec::new(),
            omitted: OmittedOps::new(scenario, regions.len()),
            has_op_ended: false,
            waits: Waits::default(),
            values: Default::default(),
            run: RunMeasurements {
                took_us: vec![RunLatencies::default(); regions.len()],
                ..RunMeasurements::default()
            },
        };
        gauge.begin();
        gauge
    }

    /// Forgets the previous run and prepares for the next one.
    pub fn begin(&mut self) {
        let clients = self.scenario.clients.len();
        let keys = usize::from(self.scenario.structure.keys);
        self.batch.clear();
        self.monitor_time = SimTime::ZERO;
        self.has_had_fault = false;
        self.first_ack_at = None;
        self.counters.clone_from(&self.initial_counters);
        self.outages = Outages::default();
        let can_lose = self.asked.losses && !self.scenario.script.is_empty();
        self.stranded = can_lose.then(|| Stranded::new(&self.scenario)).flatten();
        self.open_ops.clear();
        self.open_ops.resize(clients, None);
        self.newest.clear();
        self.acked_by_key.iter_mut().for_each(Vec::clear);
        self.acked_by_key.resize(keys, Vec::new());
        self.own_writes.clear();
        self.own_writes.resize(clients * keys, None);
        self.client_acks.clear();
        self.replica_acks.clear();
        self.faults.clear();
        self.omitted.clear();
        self.waits.begin(clients);
        self.run.clear();
        self.values.iter_mut().for_each(RunStaleness::clear);
    }

    /// Whether an operation has just ended and only operations are measured. If that was the last operation,
    /// nothing later matters.
    pub fn may_be_complete(&mut self) -> bool {
        std::mem::take(&mut self.has_op_ended) && self.counters.is_none() && !self.asked.outages
    }

    /// Call this when the run is over.
    pub fn end(&mut self, now: SimTime) {
        self.process_batch();
        if let Some(counters) = &mut self.counters {
            counters.settle();
        }
        for open in self.open_ops.iter().flatten() {
            let outcomes = self.run.outcomes(open.action);
            outcomes.pending += 1;
            if self.has_had_fault {
                let client = usize::from(open.op.client.0);
                self.waits
                    .record(client, op_kind(open.action), [open.since.0, now.0], None);
            }
            let is_early = now.since_us(open.since) < self.scenario.settings.client_timeout_us / 2;
            outcomes.cut_off += u64::from(is_early);
        }
        if !self.has_had_fault {
            self.record_usual_rate(now);
        }
        self.add_omitted_ops();
        self.run.outage_us = self.outages.total_us(now);
        let longest = self.outages.longest(now);
        self.run.longest_outage_us = longest.map_or(0, |longest| longest.duration_us(now));
        self.run.has_unended_outage = self.run.outage_us > 0 && self.is_in_outage();
        if self.asked.losses {
            self.measure_losses();
        }
    }

    fn record_usual_rate(&mut self, now: SimTime) {
        let (writes, us) = (self.run.writes.ok, now.0);
        self.run.usual_rate = Rate { writes, us };
    }

    /// Adds the operations that independent users would have begun while clients waited.
    fn add_omitted_ops(&mut self) {
        let run = &mut self.run;
        let timeout_us = self.scenario.settings.client_timeout_us;
        let outages = self.outages.all();
        let is_outage_at = |us: u64| {
            let begun = &outages[..outages.partition_point(|outage| outage.since.0 <= us)];
            begun
                .last()
                .is_some_and(|outage| outage.until.is_none_or(|until| us < until.0))
        };
        self.omitted.finish(is_outage_at, |op| {
            let (outcomes, timed) = match op.kind {
                OpKind::Write => (&mut run.writes, LatencyKind::Writes),
                OpKind::Read => (&mut run.reads, LatencyKind::Reads),
            };
            match op.result {
                OpResult::Answered => outcomes.absent_ok += 1,
                OpResult::Refused => outcomes.refused += 1,
                OpResult::Unanswered => outcomes.absent_unknown += 1,
            }
            if !op.is_after_fault && op.result != OpResult::Refused {
                run.took_us[op.region][timed as usize].push(op.latency_us.min(timeout_us));
            }
        });
    }

    pub fn count(&self, promise: Promise) -> Count {
        let counters = self.counters.as_ref();
        counters.map_or(Count::default(), |counters| counters.count(promise))
    }

    fn measure_losses(&mut self) {
        let Some(counters) = &self.counters else {
            return;
        };
        let mut lost = counters.lost().to_vec();
        if let Some(stranded) = &self.stranded {
            self.run.stranded_writes = stranded.add_to(&mut lost) as u64;
        }
        let lost = lost.iter().map(|lost| {
            let acks = &self.client_acks;
            let index = acks.binary_search_by_key(&lost.acked, |ack| ack.seq).ok();
            (index.map(|index| acks[index].acknowledgement), lost.at)
        });
        let loss = Loss::new(&Vec::from_iter(lost), &self.faults);
        self.run.lost_writes = loss.writes.into();
        self.run.lost_us = loss.recovery_point_us();
    }

    #[inline(never)]
    fn process_batch(&mut self) {
        let mut batch = std::mem::take(&mut self.batch);
        let mut rest = batch.as_slice();
        while let [first, others @ ..] = rest {
            // A gap in the sequence numbers means that the record of a message came in between.
            let seqs = (first.seq.0 + 1..).zip(others);
            let related =
                seqs.take_while(|(seq, other)| is_in_group(first, other) && other.seq.0 == *seq);
            let (group, after) = rest.split_at(1 + related.count());
            self.process(group);
            rest = after;
        }
        batch.clear();
        self.batch = batch;
    }

    /// Processes one record, or several that belong together.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn process(&mut self, group: &[Record]) {
        let record = &group[0];
        if let Some(counters) = &mut self.counters
            && Counters::needs(&record.kind)
        {
            if record.at != self.monitor_time {
                counters.settle();
                self.monitor_time = record.at;
            }
            counters.observe(group);
        }
        if let Some(stranded) = &mut self.stranded {
            group.iter().for_each(|record| stranded.observe(record));
        }
        match record.kind {
            Kind::Invoked { op, action } => self.on_invoked(op, action, record.at),
            Kind::Saw { op, key, .. } => self.on_saw(op, key, group),
            Kind::Ended { op, outcome } => self.on_ended(op, outcome, record),
            Kind::Recognised { op, earlier, .. } => {
                if let Some(open) = self.open_mut(op) {
                    open.repeats = Some(earlier);
                }
            }
            Kind::Acknowledged { write, .. } if self.asked.losses => {
                get_or_grow(&mut self.replica_acks, write.0 as usize)
                    .get_or_insert(Acknowledgement::new(record));
            }
            _ if is_routine(&record.kind) || is_about_a_message(&record.kind) => {}
            _ => self.process_rare(record),
        }
    }

    /// Processes a record that may be a fault, or begin or end an outage. Stale reads and latencies depend on outages too.
    #[inline(never)]
    fn process_rare(&mut self, record: &Record) {
        self.outages
            .observe(slice::from_ref(record), Some(&self.scenario));
        if !self.has_had_fault && is_a_fault(&record.kind) {
            self.has_had_fault = true;
            self.record_usual_rate(record.at);
            let dropped = self.count(Promise::NoSilentOverwrite).broken;
            self.run.before_fault = Some(Tally {
                tests: self.run.writes.ok,
                hits: dropped.into(),
            });
        }
        if let Kind::Crashed { .. } | Kind::Cut { .. } = record.kind {
            self.faults.push(*record);
        }
    }

    fn is_in_outage(&self) -> bool {
        let last = self.outages.all().last();
        last.is_some_and(|outage| outage.until.is_none())
    }

    fn open_mut(&mut self, op: OpId) -> Option<&mut OpenOp> {
        let open = self.open_ops[usize::from(op.client.0)].as_mut();
        open.filter(|open| open.op == op)
    }

    #[inline(never)]
    fn on_invoked(&mut self, op: OpId, action: Action, since: SimTime) {
        let client = usize::from(op.client.0);
        self.open_ops[client] = Some(OpenOp {
            op,
            action,
            since,
            in_outage: self.is_in_outage(),
            repeats: None,
        });
        if self.asked.staleness
            && let Action::Read { keys } = action
        {
            self.newest.begin_read(op.client, keys);
        }
    }

    #[inline(never)]
    fn on_saw(&mut self, op: OpId, key: KeyId, saw_records: &[Record]) {
        let client = usize::from(op.client.0);
        let Some(open) = self.open_ops[client].filter(|open| open.op == op && self.asked.staleness)
        else {
            return;
        };
        let mut value = ValueRead {
            in_outage: open.in_outage,
            max_age_us: self
                .first_ack_at
                .map_or(0, |first| open.since.0.saturating_sub(first.0)),
            ..ValueRead::default()
        };
        if value.max_age_us < self.warm_up_us {
            return;
        }
        if let Some(newest) = self.newest.before_read(op.client, key) {
            let missed = newest.is_missed_by(saw_records);
            value.any = Some((open.since.since_us(newest.since), missed));
            let acked = &self.acked_by_key[usize::from(key.0)][..newest.writes];
            if missed {
                value.age_us = open.since.since_us(oldest_missed(acked, saw_records));
            }
        }
        let own_write = self.own_writes[client * self.acked_by_key.len() + usize::from(key.0)];
        if let Some(AckedWrite { version, since }) = own_write {
            value.own = Some((open.since.since_us(since), !covers(saw_records, version)));
        }
        self.values[Period::Whole as usize].add(value);
        // Without a script, nothing fails.
        if !self.scenario.script.is_empty() {
            let period = if self.has_had_fault {
                Period::AfterFault
            } else {
                Period::Usual
            };
            self.values[period as usize].add(value);
        }
    }

    #[inline(never)]
    fn on_ended(&mut self, op: OpId, outcome: Outcome, record: &Record) {
        let client = usize::from(op.client.0);
        let Some(open) = self.open_ops[client].take_if(|open| open.op == op) else {
            return;
        };
        let outcomes = self.run.outcomes(open.action);
        let (count, result) = match outcome {
            Outcome::Written { .. } | Outcome::Answered => (&mut outcomes.ok, OpResult::Answered),
            Outcome::Refused | Outcome::PositionLost => (&mut outcomes.refused, OpResult::Refused),
            Outcome::Unknown => (&mut outcomes.unknown, OpResult::Unanswered),
        };
        *count += 1;
        let kind = op_kind(open.action);
        if self.has_had_fault {
            let interval_us = [open.since.0, record.at.0];
            self.waits.record(client, kind, interval_us, Some(result));
        }
        let took_us = record.at.since_us(open.since);
        if self.asked.latencies {
            self.omitted.record(
                client,
                EndedOp {
                    kind,
                    region: self.region_indices[client],
                    start_us: open.since.0,
                    latency_us: took_us,
                    result,
                    is_after_fault: self.has_had_fault,
                },
            );
        }
        match (open.action, outcome) {
            (Action::Write { write, key, .. }, Outcome::Written { version }) => {
                self.record_latency(
                    client,
                    [LatencyKind::Writes, LatencyKind::WritesAfterFault],
                    took_us,
                );
                if self.asked.staleness {
                    self.acknowledge(client, key, version, &open, record.at);
                }
                if self.asked.losses {
                    let write = open.repeats.unwrap_or(write);
                    let by_replica = self.replica_acks.get(write.0 as usize).copied().flatten();
                    self.client_acks.push(ClientAck {
                        seq: record.seq,
                        acknowledgement: by_replica.unwrap_or(Acknowledgement::new(record)),
                    });
                }
            }
            (_, Outcome::Answered) => {
                self.record_latency(
                    client,
                    [LatencyKind::Reads, LatencyKind::ReadsAfterFault],
                    took_us,
                );
            }
            // After a fault, the outages say for how long there was no answer.
            (action, Outcome::Unknown) if !self.has_had_fault => {
                let timed = match action {
                    Action::Write { .. } => LatencyKind::Writes,
                    Action::Read { .. } => LatencyKind::Reads,
                };
                let timeout_us = self.scenario.settings.client_timeout_us;
                self.record_latency(client, [timed; 2], took_us.max(timeout_us));
            }
            _ => {}
        }
    }

    /// Records a latency in the first class before a fault, and in the second after one.
    fn record_latency(&mut self, client: usize, classes: [LatencyKind; 2], took_us: u64) {
        if self.asked.latencies {
            let timed = classes[usize::from(self.has_had_fault)];
            self.run.took_us[self.region_indices[client]][timed as usize].push(took_us);
        }
    }

    /// Records that a client got the acknowledgement of its write.
    fn acknowledge(
        &mut self,
        client: usize,
        key: KeyId,
        version: Version,
        open: &OpenOp,
        since: SimTime,
    ) {
        self.first_ack_at.get_or_insert(since);
        let keys = self.acked_by_key.len();
        self.newest.insert(key, version, since);
        let acked = &mut self.acked_by_key[usize::from(key.0)];
        // If versions are totally ordered, each entry has the newest version so far. That lets `oldest_missed` search by bisection.
        let before = acked.last().map(|last| last.version);
        let newer_version =
            before.filter(|before| is_totally_ordered(before) && before.covers(&version));
        acked.push(AckedWrite {
            version: newer_version.unwrap_or(version),
            since,
        });
        let own_write = &mut self.own_writes[client * keys + usize::from(key.0)];
        // A repeated request does not make its write newer.
        if open.repeats.is_none() || own_write.is_none_or(|last| !last.version.covers(&version)) {
            *own_write = Some(AckedWrite { version, since });
        }
    }
}

fn op_kind(action: Action) -> OpKind {
    match action {
        Action::Write { .. } => OpKind::Write,
        Action::Read { .. } => OpKind::Read,
    }
}

/// Whether versions of this kind are totally ordered, so that one of two always covers the other.
fn is_totally_ordered(version: &Version) -> bool {
    !matches!(version, Version::Dotted { .. })
}

/// When the first write that a read misses was acknowledged. The read must miss one of these.
fn oldest_missed(acked: &[AckedWrite], read: &[Record]) -> SimTime {
    let is_seen = |acked: &AckedWrite| covers(read, acked.version);
    let first = match acked.last() {
        Some(last) if is_totally_ordered(&last.version) => acked.partition_point(is_seen),
        _ => acked.iter().take_while(|acked| is_seen(acked)).count(),
    };
    acked[first.min(acked.len() - 1)].since
}

/// Whether a replica or a link fails.
fn is_a_fault(kind: &Kind) -> bool {
    match kind {
        Kind::Crashed { .. } | Kind::Paused { .. } | Kind::Cut { .. } => true,
        Kind::Slowed { by_us, .. } => *by_us > 0,
        _ => false,
    }
}

/// Whether replicas make such a record for each operation. Only monitors and losses depend on these.
fn is_routine(kind: &Kind) -> bool {
    matches!(
        kind,
        Kind::Acknowledged { .. }
            | Kind::Served { .. }
            | Kind::Stored { .. }
            | Kind::Appended { .. }
            | Kind::Persisted { .. }
            | Kind::Applied { .. }
    )
}

/// Whether a record is about a message. Most are, and no measurement depends on them.
fn is_about_a_message(kind: &Kind) -> bool {
    matches!(
        kind,
        Kind::Sent { .. } | Kind::Delivered | Kind::Undelivered | Kind::Lost { .. }
    )
}

impl Sink for Gauge {
    // Inlined into the world's code, so that unneeded records are not even created.
    #[inline(always)]
    fn record(&mut self, record: &Record) {
        if is_about_a_message(&record.kind)
            && !(self.needs_messages && Counters::needs(&record.kind))
            || self.counters.is_none() && is_routine(&record.kind)
        {
            return;
        }
        // Records that belong together have the same time, so they stay in one batch.
        if self.batch.len() >= BATCH_LEN
            && self.batch.last().is_some_and(|last| last.at < record.at)
        {
            self.process_batch();
        }
        self.has_op_ended |= matches!(record.kind, Kind::Ended { .. });
        self.batch.push(*record);
    }
}

impl RunMeasurements {
    fn outcomes(&mut self, action: Action) -> &mut Outcomes {
        match action {
            Action::Write { .. } => &mut self.writes,
            Action::Read { .. } => &mut self.reads,
        }
    }

    /// Empties everything, but keeps the memory.
    fn clear(&mut self) {
        let mut took_us = std::mem::take(&mut self.took_us);
        took_us.iter_mut().flatten().for_each(Vec::clear);
        *self = RunMeasurements {
            took_us,
            ..RunMeasurements::default()
        };
    }
}
