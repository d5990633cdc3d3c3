//! Runs all monitors of a scenario over a trace, and keeps each promise's verdict for any moment of the run.
//!
//! A *promise* is a consistency guarantee, and its *monitor* checks it. A monitor *observes* each record, and *settles* once it has
//! seen all records with one time.
//!
//! For each promise, a history lists the records at which it was tested, was broken, or started or stopped being at
//! risk. The verdict at a cursor comes from counting the entries before the cursor. All violations are counted,
//! but after the first [`DETAILS_MAX`] of a promise, only one in each second is explained and kept.

use crate::primitives::in_place::clone_in_place;
use crate::primitives::promise::with_promises;
use crate::promise::counted::{Count, Counted, LostWrite, Promises};
use crate::promise::declaration::Declared;
use crate::promise::explain::diagnosis::diagnose;
use crate::promise::explain::index::Index;
use crate::promise::records::{RecordFilter, group_len};
use crate::promise::{Context, Monitor, Promise, State, Verdict, Violation, monitors};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record, Seq};

/// How many violations of one promise are explained and kept. After that, only the first of each second is. So
/// people still see for how long the promise is broken.
pub const DETAILS_MAX: u32 = 1_000;

/// Defines two sets of monitors, with one field for each promise, so that all calls are dispatched statically.
macro_rules! monitor_sets {
    ($($name:ident: $Monitor:ident,)*) => {
        /// The monitors of the promises that a scenario watches.
        #[derive(Clone, Debug)]
        struct Monitors {
            $($name: Option<Watched<monitors::$name::$Monitor>>,)*
        }

        /// The monitors of some promises, which only count tests and violations.
        #[derive(Debug)]
        pub(super) struct CountingMonitors {
            $($name: Option<Counted<monitors::$name::$Monitor>>,)*
        }

        clone_in_place!(CountingMonitors: $($name),*);

        impl CountingMonitors {
            pub fn new(scenario: &Scenario, promises: Promises) -> Self {
                CountingMonitors {
                    $($name: promises
                        .contains(Promise::$Monitor)
                        .then(|| monitors::$name::$Monitor::new(scenario))
                        .filter(|monitor| !monitor.is_idle())
                        .map(Counted::new),)*
                }
            }

            pub fn observe(&mut self, records: &[Record], lost_writes: &mut Vec<LostWrite>) {
                let category = RecordFilter::for_kind(&records[0].kind);
                $(if monitors::$name::$Monitor::FILTER.intersects(category)
                    && let Some(counted) = &mut self.$name
                {
                    counted.observe(records, lost_writes);
                })*
            }

            pub fn settle(&mut self) {
                $(if let Some(counted) = &mut self.$name {
                    counted.settle();
                })*
            }

            pub fn count(&self, promise: Promise) -> Count {
                let count = match promise {
                    $(Promise::$Monitor => self.$name.as_ref().map(Counted::count),)*
                };
                count.unwrap_or_default()
            }
        }

        impl Monitors {
            fn new(scenario: &Scenario) -> Self {
                Monitors {
                    $($name: scenario
                        .watches(Promise::$Monitor)
                        .then(|| Watched::new(monitors::$name::$Monitor::new(scenario))),)*
                }
            }

            fn explain_only(&mut self, promises: Promises) {
                $(if let Some(watched) = &mut self.$name {
                    watched.explains = promises.contains(Promise::$Monitor);
                })*
            }

            fn observe(&mut self, category: RecordFilter, records: &[Record], ctx: &Context<'_>, violations: &mut Vec<Violation>) {
                $(if monitors::$name::$Monitor::FILTER.intersects(category)
                    && let Some(watched) = &mut self.$name
                {
                    watched.observe(records, ctx, violations);
                })*
            }

            fn settle(&mut self, ctx: &Context<'_>, violations: &mut Vec<Violation>) {
                $(if let Some(watched) = &mut self.$name {
                    watched.settle(ctx, violations);
                })*
            }

            fn history(&self, promise: Promise) -> Option<&History> {
                match promise {
                    $(Promise::$Monitor => Some(&self.$name.as_ref()?.history),)*
                }
            }
        }
    };
}
// Calls `monitor_sets!` with `module: Monitor` for each promise.
with_promises!(monitor_sets);

/// All monitors, with their findings so far.
///
/// A watch only goes forward. If the run is rewound and continues differently, start a new watch.
#[derive(Clone, Debug)]
pub struct Watch {
    /// How many records have been processed.
    observed: usize,
    index: Index,
    monitors: Monitors,
    /// Whether a monitor needs the records of messages, which are most of a trace.
    needs_messages: bool,
    violations: Vec<Violation>,
}

impl Watch {
    /// Monitors that have seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        Watch {
            observed: 0,
            index: Index::new(scenario),
            monitors: Monitors::new(scenario),
            needs_messages: monitors::no_acked_write_lost::needs_messages(scenario),
            violations: Vec::new(),
        }
    }

    /// Processes the new records of `trace`. Since the last call, records may only have been added at its end.
    /// The trace must contain all records of its last moment.
    pub fn observe(&mut self, trace: &[Record], scenario: &Scenario) {
        let mut is_unsettled = false;
        while self.observed < trace.len() {
            let rest = &trace[self.observed..];
            // Some records must be observed together, such as all values that a read returned for one key.
            let records = &rest[..group_len(rest)];
            for record in records {
                self.index.observe(record, trace);
            }
            self.observed += records.len();
            let ctx = Context {
                trace: &trace[..self.observed],
                index: &self.index,
                scenario,
            };
            let category = RecordFilter::for_kind(&records[0].kind);
            if category != RecordFilter::NOTHING
                && (category != RecordFilter::MESSAGES || self.needs_messages)
            {
                self.monitors
                    .observe(category, records, &ctx, &mut self.violations);
                is_unsettled = true;
            }
            let next = trace.get(self.observed);
            if is_unsettled && next.is_none_or(|next| next.at != records[0].at) {
                is_unsettled = false;
                self.monitors.settle(&ctx, &mut self.violations);
            }
        }
    }

    /// From now on, the violations of other promises are only counted.
    pub(crate) fn explain_only(&mut self, promises: Promises) {
        self.monitors.explain_only(promises);
    }

    /// The explained violations, in the order of the records that caused them.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// The verdict on a promise after the first `happened` records.
    pub fn verdict(&self, promise: Promise, happened: usize) -> Verdict {
        let history = self.monitors.history(promise);
        history.map_or(Verdict::UNKNOWN, |history| history.verdict(happened))
    }
}

/// The record that completes a group: the last of the siblings, or the replacement of a disk.
fn completing_record(records: &[Record]) -> Seq {
    match records[0].kind {
        Kind::Restored { .. } => records[0].seq,
        _ => records[records.len() - 1].seq,
    }
}

/// A monitor, and the history of its promise.
#[derive(Clone, Debug)]
struct Watched<M: Declared> {
    monitor: M,
    /// New findings. Empty between two calls.
    findings: Vec<M::Finding>,
    history: History,
    /// Whether violations are explained, and not only counted.
    explains: bool,
}

impl<M: Declared> Watched<M> {
    fn new(monitor: M) -> Self {
        Watched {
            monitor,
            findings: Vec::new(),
            history: History::default(),
            explains: true,
        }
    }

    fn observe(&mut self, records: &[Record], ctx: &Context<'_>, violations: &mut Vec<Violation>) {
        self.monitor.observe(records, &mut self.findings);
        let seq = completing_record(records);
        self.history
            .update(seq, self.monitor.times_tested(), self.monitor.at_risk());
        if self.monitor.has_given_up() {
            self.history.given_up.get_or_insert(seq);
        }
        if !self.findings.is_empty() {
            self.record_findings(seq, ctx, violations);
        }
    }

    fn settle(&mut self, ctx: &Context<'_>, violations: &mut Vec<Violation>) {
        // Most monitors have nothing to settle. For them the length can't change, so this compiles to nothing.
        let len_before = self.findings.len();
        self.monitor.settle(&mut self.findings);
        if self.findings.len() != len_before
            && let Some(last) = ctx.trace.last()
        {
            self.record_findings(last.seq, ctx, violations);
        }
    }

    /// Records the new findings as violations at this record.
    #[cold]
    fn record_findings(&mut self, seq: Seq, ctx: &Context<'_>, violations: &mut Vec<Violation>) {
        for finding in self.findings.drain(..) {
            let second = |seq: &Seq| ctx.trace[seq.index()].at.0 / 1_000_000;
            let broken = &self.history.broken;
            if self.explains
                && (broken.len() < DETAILS_MAX as usize
                    || broken.last().map(second) != Some(second(&seq)))
            {
                let mut violation = Violation {
                    writes: M::writes(&finding),
                    ..self.monitor.explain(&finding, ctx)
                };
                diagnose(&mut violation, ctx);
                // A violation that was found at the end of a moment may belong before others.
                let before = violations
                    .iter()
                    .rposition(|other| other.at <= violation.at);
                violations.insert(before.map_or(0, |index| index + 1), violation);
            }
            self.history.broken.push(seq);
        }
    }
}

/// The records at which something changed for a promise.
#[derive(Clone, Debug, Default)]
struct History {
    /// Where the promise was tested.
    tested: Vec<Seq>,
    /// Where the promise was broken, once for each violation.
    broken: Vec<Seq>,
    /// Where the promise started and stopped being at risk, alternately.
    risk_changes: Vec<Seq>,
    /// The record from which the monitor could not judge.
    given_up: Option<Seq>,
}

impl History {
    fn update(&mut self, seq: Seq, times_tested: u32, at_risk: bool) {
        if times_tested as usize > self.tested.len() {
            self.tested.push(seq);
        }
        if at_risk != is_odd(self.risk_changes.len()) {
            self.risk_changes.push(seq);
        }
    }

    fn verdict(&self, happened: usize) -> Verdict {
        let count_before = |seqs: &[Seq]| seqs.partition_point(|seq| seq.index() < happened);
        let (checked, violations) = (count_before(&self.tested), count_before(&self.broken));
        let state = if violations > 0 {
            State::Broken
        } else if count_before(self.given_up.as_slice()) > 0 {
            return Verdict::UNKNOWN;
        } else if is_odd(count_before(&self.risk_changes)) {
            State::AtRisk
        } else if checked > 0 {
            State::Kept
        } else {
            State::Unknown
        };
        Verdict {
            state,
            checked: checked as u32,
            violations: violations as u32,
        }
    }
}

fn is_odd(count: usize) -> bool {
    !count.is_multiple_of(2)
}

#[cfg(test)]
mod tests {
    use crate::primitives::ids::Held;
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};

    /// Alice writes, and reads five times: the second and the fourth read miss her write.
    fn history() -> HistoryBuilder {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(10).wrote(ALICE, BALANCE);
        for number in 1..=5 {
            let held = if number % 2 == 0 {
                Held::default()
            } else {
                write.held()
            };
            history.at(100 * number).read(ALICE, BALANCE, F1, held);
        }
        history
    }

    #[test]
    fn the_verdict_is_that_of_the_moment() {
        let history = history();
        let watch = history.watched();
        let mut states: Vec<(State, u32, u32)> = Vec::new();
        for happened in 0..=history.trace.len() {
            let verdict = watch.verdict(Promise::ReadYourWrites, happened);
            states.push((verdict.state, verdict.checked, verdict.violations));
        }
        states.dedup();
        let expected = [
            (State::Unknown, 0, 0),
            (State::Kept, 1, 0),
            (State::Broken, 2, 1),
            (State::Broken, 3, 1),
            (State::Broken, 4, 2),
            (State::Broken, 5, 2),
        ];
        assert_eq!(states, expected);
        assert!(
            watch
                .violations()
                .is_sorted_by_key(|violation| violation.at)
        );
    }

    #[test]
    fn after_very_many_violations_one_in_each_second_is_explained() {
        let mut history = HistoryBuilder::new(one_leader(3));
        history.at(10).wrote(ALICE, BALANCE);
        for number in 0..1500 {
            history
                .at(1000 + 100 * number)
                .read(ALICE, BALANCE, F1, Held::default());
        }
        let watch = history.watched();
        let own = watch.violations().iter();
        let own = own.filter(|violation| violation.promise == Promise::ReadYourWrites);
        let seconds = own.map(|violation| history.trace[violation.at.index()].at.0 / 1_000_000);
        let later: Vec<u64> = seconds.skip(super::DETAILS_MAX as usize).collect();
        assert_eq!(later, Vec::from_iter(101..=150));
    }
}
