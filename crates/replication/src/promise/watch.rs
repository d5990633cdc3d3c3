//! Watches all promises at once, and remembers how each one stood at any moment.
//!
//! For each promise, a history lists the records at which it was tested, was broken, or came into or out of
//! danger. To know how it stood at a cursor, count the records before the cursor. All violations are counted,
//! but after the first [`DETAILS_MAX`] of a promise, only one in each second is explained and kept.

use crate::primitives::in_place::clone_in_place;
use crate::primitives::promise::with_promises;
use crate::promise::counted::{Count, Counted, LostWrite, Promises};
use crate::promise::declaration::Declared;
use crate::promise::explain::diagnosis::diagnose;
use crate::promise::explain::evidence::{Case, Index};
use crate::promise::{Monitor, Promise, State, Verdict, Violation, monitors};
use crate::scenario::Scenario;
use crate::trace::{Kind, MessageKind, Record, Seq};

/// How many violations of one promise are explained and kept. After that, only the first of each second is. So
/// people still see for how long the promise is broken.
pub const DETAILS_MAX: u32 = 1_000;

/// Groups of records, as a set of bits. Each monitor names the groups that it needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecordFilter(u8);

impl RecordFilter {
    /// Records that no monitor needs.
    pub const NOTHING: RecordFilter = RecordFilter(0);
    /// What clients do and see.
    pub const CLIENTS: RecordFilter = RecordFilter(1);
    /// What disks hold, and what happens to disks and their replicas.
    pub(crate) const DISKS: RecordFilter = RecordFilter(2);
    /// Acknowledgements of writes.
    pub const DONE: RecordFilter = RecordFilter(4);
    /// What replicas show to reads.
    pub(crate) const SERVED: RecordFilter = RecordFilter(8);
    /// Two writes meet whose writers did not know of each other.
    pub const CONFLICTS: RecordFilter = RecordFilter(16);
    /// The cluster comes to rest. Also everything that can keep replicas from becoming equal while it lasts.
    pub(crate) const REST: RecordFilter = RecordFilter(32);
    /// The messages that may bring writes to a disk or answer for them, and what becomes of messages.
    pub(crate) const MESSAGES: RecordFilter = RecordFilter(64);

    /// The groups of both sets.
    pub const fn and(self, other: RecordFilter) -> RecordFilter {
        RecordFilter(self.0 | other.0)
    }

    /// Whether the sets have a group in common.
    const fn meets(self, other: RecordFilter) -> bool {
        self.0 & other.0 != 0
    }

    /// The group of a record.
    pub(super) fn of(kind: &Kind) -> RecordFilter {
        use MessageKind as M;
        match kind {
            Kind::Invoked { .. }
            | Kind::Saw { .. }
            | Kind::Ended { .. }
            | Kind::Recognised { .. } => RecordFilter::CLIENTS,
            Kind::Appended { .. }
            | Kind::Persisted { .. }
            | Kind::Discarded { .. }
            | Kind::Stored { .. }
            | Kind::HintKept { .. }
            | Kind::HintGone { .. }
            | Kind::TombstoneGone { .. }
            | Kind::Promoted { .. }
            | Kind::Crashed { .. }
            | Kind::Restored { .. }
            | Kind::Restarted { .. } => RecordFilter::DISKS,
            Kind::Acknowledged { .. } => RecordFilter::DONE,
            Kind::Served { .. } => RecordFilter::SERVED,
            Kind::Conflict { .. } => RecordFilter::CONFLICTS,
            Kind::Rested { .. }
            | Kind::Cut { .. }
            | Kind::Healed { .. }
            | Kind::Paused { .. }
            | Kind::Resumed { .. }
            | Kind::Stopped { .. }
            | Kind::Evaluated { .. }
            | Kind::Changed { .. } => RecordFilter::REST,
            Kind::Sent {
                message:
                    M::Write
                    | M::Read
                    | M::Done
                    | M::Answer
                    | M::NotLeader
                    | M::TooStale
                    | M::PositionLost
                    | M::Refused
                    | M::Ask
                    | M::Told
                    | M::Heartbeat
                    | M::Fetch
                    | M::Fetched,
                ..
            } => RecordFilter::NOTHING,
            Kind::Sent { .. } | Kind::Delivered | Kind::Undelivered | Kind::Dropped => {
                RecordFilter::MESSAGES
            }
            _ => RecordFilter::NOTHING,
        }
    }
}

/// Makes structs with one field for each monitor, named after its promise.
macro_rules! monitor_sets {
    ($($name:ident: $Monitor:ident,)*) => {
        /// The monitors of the promises that a scenario watches.
        #[derive(Clone, Debug)]
        struct Monitors {
            $($name: Option<Watched<monitors::$name::$Monitor>>,)*
        }

        /// The monitors of some promises. They only count violations.
        #[derive(Debug)]
        pub(super) struct Counting {
            $($name: Option<Counted<monitors::$name::$Monitor>>,)*
        }

        clone_in_place!(Counting: $($name),*);

        impl Counting {
            pub fn new(scenario: &Scenario, promises: Promises) -> Self {
                Counting {
                    $($name: promises
                        .contains(Promise::$Monitor)
                        .then(|| monitors::$name::$Monitor::new(scenario))
                        .filter(|monitor| !monitor.is_idle())
                        .map(Counted::new),)*
                }
            }

            pub fn observe(&mut self, what: &[Record], lost: &mut Vec<LostWrite>) {
                let kind = RecordFilter::of(&what[0].kind);
                $(if monitors::$name::$Monitor::HEARS.meets(kind)
                    && let Some(counted) = &mut self.$name
                {
                    counted.observe(what, lost);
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

            fn observe(&mut self, kind: RecordFilter, what: &[Record], case: &Case<'_>, kept: &mut Vec<Violation>) {
                $(if monitors::$name::$Monitor::HEARS.meets(kind)
                    && let Some(watched) = &mut self.$name
                {
                    watched.observe(what, case, kept);
                })*
            }

            fn settle(&mut self, case: &Case<'_>, kept: &mut Vec<Violation>) {
                $(if let Some(watched) = &mut self.$name {
                    watched.settle(case, kept);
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
with_promises!(monitor_sets);

/// All monitors, with their findings so far.
///
/// A watch only goes forward. If the run takes another future, start a new watch.
#[derive(Clone, Debug)]
pub struct Watch {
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

    /// Looks at the new records of `trace`. Since the last call, records may only have been added at its end.
    /// The trace must contain all records of its last moment.
    pub fn observe(&mut self, trace: &[Record], scenario: &Scenario) {
        let mut is_unsettled = false;
        while let rest @ [_, ..] = &trace[self.observed.min(trace.len())..] {
            let what = &rest[..together(rest)];
            what.iter()
                .for_each(|record| self.index.observe(record, trace));
            self.observed += what.len();
            let case = Case {
                trace: &trace[..self.observed],
                index: &self.index,
                scenario,
            };
            let kind = RecordFilter::of(&what[0].kind);
            if kind != RecordFilter::NOTHING
                && (kind != RecordFilter::MESSAGES || self.needs_messages)
            {
                self.monitors
                    .observe(kind, what, &case, &mut self.violations);
                is_unsettled = true;
            }
            let next = trace.get(self.observed);
            if is_unsettled && next.is_none_or(|next| next.at != what[0].at) {
                is_unsettled = false;
                self.monitors.settle(&case, &mut self.violations);
            }
        }
    }

    /// The explained violations, in the order of the records that caused them.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// How a promise stood after the first `happened` records.
    pub fn verdict(&self, promise: Promise, happened: usize) -> Verdict {
        let history = self.monitors.history(promise);
        history.map_or(Verdict::UNKNOWN, |history| history.verdict(happened))
    }
}

/// How many records at the start belong together: all siblings that a read returned for a key, or the
/// replacement of a disk and its new content.
pub(crate) fn together(records: &[Record]) -> usize {
    match records {
        [] => 0,
        [first, rest @ ..] => {
            1 + rest
                .iter()
                .take_while(|other| belongs(first, other))
                .count()
        }
    }
}

/// Whether a record belongs together with an earlier one, if all records between them do too.
pub(crate) fn belongs(first: &Record, other: &Record) -> bool {
    match (first.kind, other.kind) {
        (
            Kind::Saw { op, key, .. },
            Kind::Saw {
                op: of, key: same, ..
            },
        ) => (op, key) == (of, same),
        (
            Kind::Restored { node, .. },
            Kind::Persisted { node: of, .. }
            | Kind::Stored { node: of, .. }
            | Kind::HintKept { node: of, .. }
            | Kind::TombstoneGone { node: of, .. },
        ) => node == of && first.at == other.at,
        _ => false,
    }
}

/// The record that completes what happened. For siblings, that is the last of them; for a replaced disk, the
/// replacement itself.
fn moment(what: &[Record]) -> Seq {
    match what[0].kind {
        Kind::Restored { .. } => what[0].seq,
        _ => what[what.len() - 1].seq,
    }
}

/// A monitor, and the history of its promise.
#[derive(Clone, Debug)]
struct Watched<M: Declared> {
    monitor: M,
    /// New findings. Empty between two calls.
    found: Vec<M::Finding>,
    history: History,
}

impl<M: Declared> Watched<M> {
    fn new(monitor: M) -> Self {
        Watched {
            monitor,
            found: Vec::new(),
            history: History::default(),
        }
    }

    fn observe(&mut self, what: &[Record], case: &Case<'_>, kept: &mut Vec<Violation>) {
        self.monitor.observe(what, &mut self.found);
        let seq = moment(what);
        self.history
            .keep(seq, self.monitor.checked(), self.monitor.at_risk());
        if self.monitor.has_given_up() {
            self.history.given_up.get_or_insert(seq);
        }
        if !self.found.is_empty() {
            self.keep_found(seq, case, kept);
        }
    }

    fn settle(&mut self, case: &Case<'_>, kept: &mut Vec<Violation>) {
        // Most monitors have nothing to settle. For them the length can't change, so this compiles to nothing.
        let before = self.found.len();
        self.monitor.settle(&mut self.found);
        if self.found.len() != before
            && let Some(last) = case.trace.last()
        {
            self.keep_found(last.seq, case, kept);
        }
    }

    /// Records the new findings as violations at this record.
    #[cold]
    fn keep_found(&mut self, seq: Seq, case: &Case<'_>, kept: &mut Vec<Violation>) {
        for finding in self.found.drain(..) {
            let second = |seq: &Seq| case.trace[seq.index()].at.0 / 1_000_000;
            let broken = &self.history.broken;
            if broken.len() < DETAILS_MAX as usize
                || broken.last().map(second) != Some(second(&seq))
            {
                let mut violation = Violation {
                    writes: M::writes(&finding),
                    ..self.monitor.explain(&finding, case)
                };
                diagnose(&mut violation, case);
                // One that was found at the end of a moment may belong before others.
                let before = kept.iter().rposition(|other| other.at <= violation.at);
                kept.insert(before.map_or(0, |index| index + 1), violation);
            }
            self.history.broken.push(seq);
        }
    }
}

/// The records at which something changed for a promise.
#[derive(Clone, Debug, Default)]
struct History {
    /// The promise was tested here.
    tested: Vec<Seq>,
    /// The promise was broken here. A record that broke it several times is listed several times.
    broken: Vec<Seq>,
    /// Here the promise came to be at risk, then was no longer at risk, and so on in turns.
    risk: Vec<Seq>,
    /// From here on the monitor could not judge.
    given_up: Option<Seq>,
}

impl History {
    fn keep(&mut self, seq: Seq, checked: u32, at_risk: bool) {
        if checked as usize > self.tested.len() {
            self.tested.push(seq);
        }
        if at_risk != is_odd(self.risk.len()) {
            self.risk.push(seq);
        }
    }

    fn verdict(&self, happened: usize) -> Verdict {
        let before = |seqs: &[Seq]| seqs.partition_point(|seq| seq.index() < happened);
        let (checked, violations) = (before(&self.tested), before(&self.broken));
        let state = match () {
            () if violations > 0 => State::Broken,
            () if before(self.given_up.as_slice()) > 0 => return Verdict::UNKNOWN,
            () if is_odd(before(&self.risk)) => State::AtRisk,
            () if checked > 0 => State::Kept,
            () => State::Unknown,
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
        let mut history = HistoryBuilder::of(one_leader(3));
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
        let mut history = HistoryBuilder::of(one_leader(3));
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
