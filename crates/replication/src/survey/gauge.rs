//! Measures one run as it happens, a few hundred records at a time.

use std::slice;
use std::sync::Arc;

use super::coordinated_omission::{Absents, Ask, Fate, Waited};
use super::periods::{Tally, Value, Values};
use super::regions::{Took, with_clients};
use super::waits::Waits;
use super::{Asked, Outcomes, Period, Premises, Rate, Timed};
use crate::facts::acknowledged::{Acknowledged, covers};
use crate::facts::stranded::Stranded;
use crate::facts::{Acknowledgement, Loss, grown};
use crate::measure::outage::Outages;
use crate::primitives::ids::{KeyId, OpId, Version, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::counted::Count;
use crate::promise::counters::Counters;
use crate::promise::monitors::no_acked_write_lost::needs_messages;
use crate::promise::{Promise, belongs};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq, Sink};

/// About how many records wait. Measuring and simulating are both faster if they take turns less often.
const BATCH: usize = 256;

/// The measurements of a run so far.
#[derive(Debug)]
pub(super) struct Gauge {
    scenario: Arc<Scenario>,
    asked: Asked,
    /// The records that wait to be measured.
    batch: Vec<Record>,
    /// The time of the last record that the monitors got.
    at: SimTime,
    counters: Option<Box<Counters>>,
    /// The monitors at the start of a run. A copy is quicker than new ones, which read the scenario.
    fresh: Option<Box<Counters>>,
    /// Whether a monitor needs the records of messages.
    needs_messages: bool,
    outages: Outages,
    /// Many leaders, if losses are asked for and something can fail.
    stranded: Option<Stranded>,
    /// By client: the place of its region in [`Measured::took_us`].
    region: Vec<usize>,
    /// Whether something has failed in this run.
    has_failed: bool,
    /// By client: its open operation.
    open: Vec<Option<Open>>,
    /// When a client first heard "done".
    first_done: Option<SimTime>,
    /// Reads do not count for so long after that, in microseconds: see [`WarmUp`](super::WarmUp).
    warm_up_us: u64,
    newest: Acknowledged,
    /// By key: its acknowledged writes, in order.
    acked: Vec<Vec<Acked>>,
    /// By client and key: its latest acknowledged write.
    own: Vec<Option<Acked>>,
    done: Vec<Done>,
    /// By write, from #1: its first acknowledgement.
    acknowledged: Vec<Option<Acknowledgement>>,
    /// The crashes and cuts.
    faults: Vec<Record>,
    /// What nobody began, because clients waited.
    absents: Absents,
    /// Whether an operation has ended since the last call of [`Gauge::may_be_complete`].
    has_ended: bool,
    /// What the run adds to a survey.
    pub run: Measured,
    /// For how long clients waited after a fault.
    pub waits: Waits,
    /// The values that were read, by [`Period`].
    pub values: [Values; 3],
}

/// The measurements of a run.
#[derive(Debug, Default)]
pub(super) struct Measured {
    pub writes: Outcomes,
    pub reads: Outcomes,
    /// How long operations took, for each region that has clients.
    pub took_us: Vec<Took>,
    /// If something has failed: how many writes had been acknowledged until then, and how many dropped in conflicts.
    pub before_fault: Option<Tally>,
    /// The acknowledged writes until something failed, or until the end.
    pub usual_rate: Rate,
    /// Includes those that are away.
    pub lost_writes: u64,
    pub lost_us: u64,
    /// Those that only regions have whose leader was down when the run ended.
    pub writes_away: u64,
    pub outage_us: u64,
    pub longest_outage_us: u64,
    /// Whether an outage lasted until the run ended.
    pub has_unended_outage: bool,
}

/// An open operation.
#[derive(Clone, Copy, Debug)]
struct Open {
    op: OpId,
    action: Action,
    since: SimTime,
    /// Whether it began during an outage.
    in_outage: bool,
    /// If a leader recognised it as a repetition: the earlier write.
    again: Option<WriteId>,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
struct Acked {
    version: Version,
    since: SimTime,
}

/// An acknowledgement that reached a client.
#[derive(Clone, Copy, Debug)]
struct Done {
    told: Seq,
    acked: Acknowledgement,
}

impl Gauge {
    /// A gauge for runs of a scenario.
    pub fn new(scenario: &Arc<Scenario>, asked: &Asked) -> Self {
        let regions = with_clients(scenario);
        let by_client = scenario.structure.region_by_client.iter();
        let by_client = by_client.map(|region| regions.partition_point(|other| other < region));
        let warm_up = Premises::of(scenario).settling;
        let promises = asked.watched();
        let mut gauge = Gauge {
            fresh: (!promises.is_empty()).then(|| Box::new(Counters::new(scenario, promises))),
            needs_messages: promises.contains(Promise::NoAckedWriteLost)
                && needs_messages(scenario),
            region: by_client.collect(),
            has_failed: false,
            first_done: None,
            warm_up_us: warm_up.filter(|it| it.is_left_out).map_or(0, |it| it.us),
            scenario: Arc::clone(scenario),
            asked: asked.clone(),
            batch: Vec::new(),
            at: SimTime::ZERO,
            counters: None,
            outages: Outages::default(),
            stranded: None,
            open: Vec::new(),
            newest: Acknowledged::default(),
            acked: Vec::new(),
            own: Vec::new(),
            done: Vec::new(),
            acknowledged: Vec::new(),
            faults: Vec::new(),
            absents: Absents::new(scenario, regions.len()),
            has_ended: false,
            waits: Waits::default(),
            values: Default::default(),
            run: Measured {
                took_us: vec![Took::default(); regions.len()],
                ..Measured::default()
            },
        };
        gauge.begin();
        gauge
    }

    /// Forgets the previous run and prepares for the next one.
    pub fn begin(&mut self) {
        let (clients, keys) = (
            self.scenario.clients.len(),
            usize::from(self.scenario.structure.keys),
        );
        self.batch.clear();
        self.at = SimTime::ZERO;
        self.has_failed = false;
        self.first_done = None;
        self.counters.clone_from(&self.fresh);
        self.outages = Outages::default();
        let can_lose = self.asked.losses && !self.scenario.script.is_empty();
        self.stranded = can_lose.then(|| Stranded::new(&self.scenario)).flatten();
        self.open.clear();
        self.open.resize(clients, None);
        self.newest.clear();
        self.acked.iter_mut().for_each(Vec::clear);
        self.acked.resize(keys, Vec::new());
        self.own.clear();
        self.own.resize(clients * keys, None);
        self.done.clear();
        self.acknowledged.clear();
        self.faults.clear();
        self.absents.clear();
        self.waits.begin(clients);
        self.run.clear();
        self.values.iter_mut().for_each(Values::clear);
    }

    /// Whether an operation has just ended and only operations are measured. If that was the last operation,
    /// nothing later matters.
    pub fn may_be_complete(&mut self) -> bool {
        std::mem::take(&mut self.has_ended) && self.counters.is_none() && !self.asked.outages
    }

    /// Call this when the run is over.
    pub fn end(&mut self, now: SimTime) {
        self.take_batch();
        if let Some(counters) = &mut self.counters {
            counters.settle();
        }
        for open in self.open.iter().flatten() {
            let outcomes = self.run.outcomes(open.action);
            outcomes.pending += 1;
            if self.has_failed {
                let client = usize::from(open.op.client.0);
                self.waits
                    .take(client, ask(open.action), [open.since.0, now.0], None);
            }
            let is_early = now.since_us(open.since) < self.scenario.settings.client_timeout_us / 2;
            outcomes.cut_off += u64::from(is_early);
        }
        if !self.has_failed {
            self.note_rate(now);
        }
        self.add_absents();
        self.run.outage_us = self.outages.total_us(now);
        self.run.longest_outage_us = self
            .outages
            .longest(now)
            .map_or(0, |longest| longest.us_until(now));
        self.run.has_unended_outage = self.run.outage_us > 0 && self.is_in_outage();
        self.measure_losses();
    }

    fn note_rate(&mut self, now: SimTime) {
        let (writes, us) = (self.run.writes.ok, now.0);
        self.run.usual_rate = Rate { writes, us };
    }

    /// Adds the operations that independent users would have begun while clients waited.
    fn add_absents(&mut self) {
        let run = &mut self.run;
        let patience_us = self.scenario.settings.client_timeout_us;
        let outages = self.outages.all();
        let is_outage_at = |us: u64| {
            let begun = &outages[..outages.partition_point(|outage| outage.since.0 <= us)];
            begun
                .last()
                .is_some_and(|outage| outage.until.is_none_or(|until| us < until.0))
        };
        self.absents.finish(is_outage_at, |absent| {
            let (outcomes, timed) = match absent.ask {
                Ask::Write => (&mut run.writes, Timed::Writes),
                Ask::Read => (&mut run.reads, Timed::Reads),
            };
            match absent.fate {
                Fate::Answered => outcomes.absent_ok += 1,
                Fate::Refused => outcomes.refused += 1,
                Fate::Unanswered => outcomes.absent_unknown += 1,
            }
            if !absent.is_after_fault && absent.fate != Fate::Refused {
                run.took_us[absent.region][timed as usize].push(absent.took_us.min(patience_us));
            }
        });
    }

    /// The count for a promise.
    pub fn count(&self, promise: Promise) -> Count {
        let counters = self.counters.as_ref();
        counters.map_or(Count::default(), |counters| counters.count(promise))
    }

    fn measure_losses(&mut self) {
        let Some(counters) = self.counters.as_ref().filter(|_| self.asked.losses) else {
            return;
        };
        let mut lost = counters.lost().to_vec();
        if let Some(stranded) = &self.stranded {
            self.run.writes_away = stranded.add_to(&mut lost) as u64;
        }
        let lost = lost.iter().map(|lost| {
            let done = self.done.binary_search_by_key(&lost.told, |done| done.told);
            (done.ok().map(|place| self.done[place].acked), lost.at)
        });
        let loss = Loss::new(&Vec::from_iter(lost), &self.faults);
        self.run.lost_writes = loss.writes.into();
        self.run.lost_us = loss.goes_back_us();
    }

    #[inline(never)]
    fn take_batch(&mut self) {
        let mut batch = std::mem::take(&mut self.batch);
        let mut rest = batch.as_slice();
        while let [first, others @ ..] = rest {
            // If a number is missing, a message came in between.
            let seqs = (first.seq.0 + 1..).zip(others);
            let group =
                seqs.take_while(|(seq, other)| belongs(first, other) && other.seq.0 == *seq);
            let (what, after) = rest.split_at(1 + group.count());
            self.take(what);
            rest = after;
        }
        batch.clear();
        self.batch = batch;
    }

    /// Takes one record, or several that belong together.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn take(&mut self, what: &[Record]) {
        let record = &what[0];
        if let Some(counters) = &mut self.counters
            && Counters::hears(&record.kind)
        {
            if record.at != self.at {
                counters.settle();
                self.at = record.at;
            }
            counters.observe(what);
        }
        if let Some(stranded) = &mut self.stranded {
            what.iter().for_each(|record| stranded.take(record));
        }
        match record.kind {
            Kind::Invoked { op, action } => self.invoked(op, action, record.at),
            Kind::Saw { op, key, .. } => self.saw(op, key, what),
            Kind::Ended { op, outcome } => self.ended(op, outcome, record),
            Kind::Recognised { op, earlier, .. } => {
                if let Some(open) = self.open_mut(op) {
                    open.again = Some(earlier);
                }
            }
            Kind::Acknowledged { write, .. } if self.asked.losses => {
                grown(&mut self.acknowledged, write.0 as usize)
                    .get_or_insert(Acknowledgement::of(record));
            }
            _ if is_routine(&record.kind) || is_about_a_message(&record.kind) => {}
            _ => self.take_rare(record),
        }
    }

    /// Takes a record that may be a fault, or begin or end an outage. Stale reads and latencies depend on outages too.
    #[inline(never)]
    fn take_rare(&mut self, record: &Record) {
        self.outages
            .take(slice::from_ref(record), Some(&self.scenario));
        if !self.has_failed && is_a_fault(&record.kind) {
            self.has_failed = true;
            self.note_rate(record.at);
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

    /// Whether there is an outage now.
    fn is_in_outage(&self) -> bool {
        let last = self.outages.all().last();
        last.is_some_and(|outage| outage.until.is_none())
    }

    fn open_mut(&mut self, op: OpId) -> Option<&mut Open> {
        let open = self.open[usize::from(op.client.0)].as_mut();
        open.filter(|open| open.op == op)
    }

    #[inline(never)]
    fn invoked(&mut self, op: OpId, action: Action, since: SimTime) {
        let client = usize::from(op.client.0);
        self.open[client] = Some(Open {
            op,
            action,
            since,
            in_outage: self.is_in_outage(),
            again: None,
        });
        if let (Action::Read { keys }, true) = (action, self.asked.staleness) {
            self.newest.begin_read(op.client, keys);
        }
    }

    #[inline(never)]
    fn saw(&mut self, op: OpId, key: KeyId, what: &[Record]) {
        let client = usize::from(op.client.0);
        let Some(open) = self.open[client].filter(|open| open.op == op && self.asked.staleness)
        else {
            return;
        };
        let mut value = Value {
            in_outage: open.in_outage,
            most_age_us: self
                .first_done
                .map_or(0, |first| open.since.0.saturating_sub(first.0)),
            ..Value::default()
        };
        if value.most_age_us < self.warm_up_us {
            return;
        }
        if let Some(newest) = self.newest.before_read(op.client, key) {
            let missed = newest.is_missed_by(what);
            value.any = Some((open.since.since_us(newest.since), missed));
            let acked = &self.acked[usize::from(key.0)][..newest.writes];
            if missed {
                value.age_us = open.since.since_us(oldest_missed(acked, what));
            }
        }
        let own = self.own[client * self.acked.len() + usize::from(key.0)];
        value.own = own.map(|own| (open.since.since_us(own.since), !covers(what, own.version)));
        self.values[Period::Whole as usize].add(value);
        // Without a script, nothing fails.
        if !self.scenario.script.is_empty() {
            let period = if self.has_failed {
                Period::AfterFault
            } else {
                Period::Usual
            };
            self.values[period as usize].add(value);
        }
    }

    #[inline(never)]
    fn ended(&mut self, op: OpId, outcome: Outcome, record: &Record) {
        let client = usize::from(op.client.0);
        let Some(open) = self.open[client].take_if(|open| open.op == op) else {
            return;
        };
        let outcomes = self.run.outcomes(open.action);
        let (count, fate) = match outcome {
            Outcome::Written { .. } | Outcome::Answered => (&mut outcomes.ok, Fate::Answered),
            Outcome::Refused | Outcome::PositionLost => (&mut outcomes.refused, Fate::Refused),
            Outcome::Unknown => (&mut outcomes.unknown, Fate::Unanswered),
        };
        *count += 1;
        if self.has_failed {
            self.waits.take(
                client,
                ask(open.action),
                [open.since.0, record.at.0],
                Some(fate),
            );
        }
        let took_us = record.at.since_us(open.since);
        if self.asked.latencies {
            self.absents.take(
                client,
                Waited {
                    ask: ask(open.action),
                    region: self.region[client],
                    since_us: open.since.0,
                    took_us,
                    fate,
                    is_after_fault: self.has_failed,
                },
            );
        }
        match (open.action, outcome) {
            (Action::Write { write, key, .. }, Outcome::Written { version }) => {
                self.time(client, [Timed::Writes, Timed::WritesAfterFault], took_us);
                if self.asked.staleness {
                    self.acknowledge(client, key, version, &open, record.at);
                }
                if self.asked.losses {
                    let write = open.again.unwrap_or(write);
                    let said = self.acknowledged.get(write.0 as usize);
                    let acked = said
                        .copied()
                        .flatten()
                        .unwrap_or(Acknowledgement::of(record));
                    let told = record.seq;
                    self.done.push(Done { told, acked });
                }
            }
            (_, Outcome::Answered) => {
                self.time(client, [Timed::Reads, Timed::ReadsAfterFault], took_us);
            }
            // After a fault, the outages say for how long there was no answer.
            (action, Outcome::Unknown) if !self.has_failed => {
                let timed = match action {
                    Action::Write { .. } => Timed::Writes,
                    Action::Read { .. } => Timed::Reads,
                };
                let patience_us = self.scenario.settings.client_timeout_us;
                self.time(client, [timed; 2], took_us.max(patience_us));
            }
            _ => {}
        }
    }

    /// Takes a latency. `of` is what it counts for before something has failed, and after that.
    fn time(&mut self, client: usize, of: [Timed; 2], took_us: u64) {
        if self.asked.latencies {
            let timed = of[usize::from(self.has_failed)];
            self.run.took_us[self.region[client]][timed as usize].push(took_us);
        }
    }

    /// A client hears that its write is done.
    fn acknowledge(
        &mut self,
        client: usize,
        key: KeyId,
        version: Version,
        open: &Open,
        since: SimTime,
    ) {
        self.first_done.get_or_insert(since);
        let keys = self.acked.len();
        self.newest.insert(key, version, since);
        let acked = &mut self.acked[usize::from(key.0)];
        // If versions have one order, each entry has the newest version so far. So the first missing one is
        // found quickly.
        let before = acked.last().map(|last| last.version);
        let all = before.filter(|before| is_in_order(before) && before.covers(&version));
        acked.push(Acked {
            version: all.unwrap_or(version),
            since,
        });
        let own = &mut self.own[client * keys + usize::from(key.0)];
        // A repeated request does not make its write newer.
        if open.again.is_none() || own.is_none_or(|own| !own.version.covers(&version)) {
            *own = Some(Acked { version, since });
        }
    }
}

fn ask(action: Action) -> Ask {
    match action {
        Action::Write { .. } => Ask::Write,
        Action::Read { .. } => Ask::Read,
    }
}

/// Whether such versions have one order, so that one of two always covers the other.
fn is_in_order(version: &Version) -> bool {
    !matches!(version, Version::Dotted { .. })
}

/// When the first write that a read misses was acknowledged. The read must miss one of these.
fn oldest_missed(acked: &[Acked], read: &[Record]) -> SimTime {
    let has = |acked: &Acked| covers(read, acked.version);
    let first = match acked.last() {
        Some(last) if is_in_order(&last.version) => acked.partition_point(has),
        _ => acked.iter().take_while(|acked| has(acked)).count(),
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

/// What replicas do for each operation. Only monitors and losses depend on it.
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

/// Most records are about messages, and no measurement depends on them.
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
            && !(self.needs_messages && Counters::hears(&record.kind))
            || self.counters.is_none() && is_routine(&record.kind)
        {
            return;
        }
        // Records that belong together have the same time, so they stay in one batch.
        if self.batch.len() >= BATCH && self.batch.last().is_some_and(|last| last.at < record.at) {
            self.take_batch();
        }
        self.has_ended |= matches!(record.kind, Kind::Ended { .. });
        self.batch.push(*record);
    }
}

impl Measured {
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
        *self = Measured {
            took_us,
            ..Measured::default()
        };
    }
}
