//! Two runs side by side: where they diverge, in words, and how each ended.
//!
//! It compares only events that are worth telling. Nobody could see that a heartbeat was answered in only one run, or
//! that a record has another number.

mod verdict;

use replication::fixes::Trial;
use replication::measure::{Metrics, measure_run};
use replication::promise::{Promise, State};
use replication::run::Run;
use replication::trace::{Kind, Record, fingerprint};
use run_index::Moment;
use text::language::{is_translating, name, reworded, sentences};
use text::{tr, trn};

use crate::ending::Ending;
use crate::fixes::measured;
use crate::index::NarrationIndex;
use crate::phrases::events::words;
use crate::phrases::promises::unsure_promises;
use crate::quantity::{duration, timestamp, uncapitalised};

pub use verdict::verdicts;

/// How two runs compare over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Course {
    /// The runs have other replicas, clients or keys, so their events can't be compared.
    Apart,
    /// The runs are the same, as far as both are known.
    Same {
        /// Whether both are known to their ends.
        to_the_end: bool,
    },
    /// The runs diverge.
    Parted {
        /// The first moment at which they differ, in microseconds.
        at_us: u64,
        /// What happens there: "There, in the first run, L says “done” for #2; in the second that comes at 432 ms."
        words: String,
    },
}

impl Course {
    /// The comparison, in a sentence or two.
    pub fn words(&self) -> String {
        match self {
            Course::Apart => {
                tr!(context: "two runs", "They are set up differently from the start.").to_owned()
            }
            Course::Same { to_the_end: true } => {
                tr!(context: "two runs", "The same from the start to the end.").to_owned()
            }
            Course::Same { to_the_end: false } => {
                tr!(context: "two runs", "The same, as far as both are known.").to_owned()
            }
            Course::Parted { at_us: 0, words } => {
                sentences(&[tr!("The runs differ from the start."), words])
            }
            Course::Parted { at_us, words } => sentences(&[
                &tr!(context: "two runs", "The same until {time}.", time = timestamp(*at_us)),
                words,
            ]),
        }
    }
}

/// The results of a run that are compared.
#[derive(Clone, Debug)]
pub struct RunSummary {
    /// Promises, price and truth.
    pub trial: Trial,
    /// The promises that it has kept, but that the real system can break.
    pub unsure: Vec<Promise>,
    /// More measurements.
    pub metrics: Metrics,
    /// How the run ended; `None` if that is not known.
    pub ending: Option<Ending>,
    /// A hash over every field of every record. If two runs have the same hash, they are the same.
    pub fingerprint: String,
}

impl RunSummary {
    /// The outcome of a run whose cursor is at its end.
    pub fn of_run(run: &dyn Run) -> Self {
        let records = &run.records()[..run.happened()];
        RunSummary {
            trial: Trial::of_run(run),
            unsure: unsure_promises(run),
            metrics: measure_run(run),
            ending: Ending::of(run),
            fingerprint: fingerprint(records),
        }
    }
}

/// What to say before the numbers of two runs, if one run is longer or stopped early.
pub fn unequal_lengths(left: &RunSummary, right: &RunSummary) -> Option<String> {
    let (one, other) = (left.ending?, right.ending?);
    let is_stopped = one.limit().or(other.limit()).is_some();
    let differ = one.length_us() != other.length_us();
    (is_stopped || differ).then(|| {
        let first = match one.stopped_early() {
            Some(stopped_early) => tr!("The first run {stopped_early}."),
            None => tr!(
                "The first run lasts {time}.",
                time = duration(one.length_us())
            ),
        };
        let second = match other.stopped_early() {
            Some(stopped_early) => tr!("The second run {stopped_early}."),
            None => tr!(
                "The second run lasts {time}.",
                time = duration(other.length_us())
            ),
        };
        let so = if differ {
            tr!("So their numbers cover different lengths of time.")
        } else {
            ""
        };
        sentences(&[&first, &second, so])
    })
}

/// One result of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutcomeRow {
    /// The name of the result.
    pub name: String,
    /// Its value in the first run.
    pub left: String,
    /// Its value in the second run.
    pub right: String,
    /// Whether something went wrong, in the first run and in the second.
    pub bad: (bool, bool),
}

impl OutcomeRow {
    /// Whether the two runs differ in it.
    pub fn differs(&self) -> bool {
        self.left != self.right
    }
}

/// A run, with the records that are worth telling.
struct Side<'a> {
    moment: Moment<'a>,
    told: Vec<&'a Record>,
    known_us: u64,
}

impl<'a> Side<'a> {
    fn of(run: &'a dyn Run, index: &'a NarrationIndex) -> Self {
        let records = run.records();
        let loud = index.events.stops().iter();
        let told = loud.filter_map(|seq| records.get(seq.index()));
        let known_us = match run.ended() {
            Some(_) => u64::MAX,
            None => records.last().map_or(0, |record| record.at.0),
        };
        Side {
            moment: Moment::new(run, index),
            // It is no event that a run comes to rest.
            told: told
                .filter(|record| !matches!(record.kind, Kind::Rested { .. }))
                .collect(),
            known_us,
        }
    }

    /// What happened, without numbers that depend on the place in the trace.
    fn what(&self, record: &Record) -> (Kind, Option<Kind>) {
        let sent = record.cause.and_then(|seq| {
            let cause = self.moment.run.records().get(seq.index())?;
            matches!(cause.kind, Kind::Sent { .. }).then_some(cause.kind)
        });
        match record.kind {
            Kind::Delivered
            | Kind::Lost { .. }
            | Kind::Undelivered
            | Kind::Dropped
            | Kind::Delayed { .. } => (record.kind, sent),
            Kind::Changed { .. } => (Kind::Changed { script: 0 }, None),
            kind => (kind, None),
        }
    }

    fn words(&self, record: &Record) -> Option<String> {
        words(&self.moment, record.seq)
    }

    /// A [`clause`] in any language. A translated one loses its capital unless it begins with a name.
    fn clause(&self, sentence: &str) -> String {
        let (clause, names) = (clause(sentence), self.moment.names);
        let is_first = |it: &String| name(it).split(' ').next() == clause.split(' ').next();
        let all = [&names.nodes, &names.clients, &names.regions];
        if is_translating() && !all.into_iter().flatten().any(is_first) {
            uncapitalised(&clause)
        } else {
            clause
        }
    }

    /// The told records from place `from` on that happened at this moment.
    fn moment(&self, from: usize, at_us: u64) -> &[&'a Record] {
        let rest = &self.told[from..];
        let length = rest
            .iter()
            .take_while(|record| record.at.0 == at_us)
            .count();
        &rest[..length]
    }
}

/// Where two runs diverge, as far as both are known.
pub fn course(
    (left, left_index): (&dyn Run, &NarrationIndex),
    (right, right_index): (&dyn Run, &NarrationIndex),
) -> Course {
    let (one, other) = (left.scenario(), right.scenario());
    let alike = one.names.nodes == other.names.nodes
        && one.names.clients == other.names.clients
        && one.names.keys == other.names.keys
        && one.structure.kind == other.structure.kind;
    if !alike {
        return Course::Apart;
    }
    let (left, right) = (Side::of(left, left_index), Side::of(right, right_index));
    let known_us = left.known_us.min(right.known_us);
    let (mut i, mut j) = (0, 0);
    loop {
        let next = [left.told.get(i), right.told.get(j)];
        let next = next.into_iter().flatten().map(|record| record.at.0).min();
        let Some(at_us) = next.filter(|at_us| *at_us <= known_us) else {
            let to_the_end = known_us == u64::MAX;
            return Course::Same { to_the_end };
        };
        let (mine, theirs) = (left.moment(i, at_us), right.moment(j, at_us));
        let only = (
            only_in((&left, mine), (&right, theirs)),
            only_in((&right, theirs), (&left, mine)),
        );
        if let Some(words) = parting((&left, only.0), (&right, only.1)) {
            return Course::Parted { at_us, words };
        }
        i += mine.len();
        j += theirs.len();
    }
}

/// The first record of a moment that the other run does not have at that moment, in any order.
fn only_in<'a>(
    (here, mine): (&Side<'a>, &[&'a Record]),
    (there, theirs): (&Side<'a>, &[&'a Record]),
) -> Option<&'a Record> {
    let mut left: Vec<&Record> = theirs.to_vec();
    mine.iter().copied().find(|record| {
        let same = left
            .iter()
            .position(|other| are_same((here, record), (there, other)));
        match same {
            Some(place) => {
                left.swap_remove(place);
                false
            }
            None => here.words(record).is_some(),
        }
    })
}

/// Whether two records say the same, even if their other fields differ.
fn are_same((here, one): (&Side<'_>, &Record), (there, other): (&Side<'_>, &Record)) -> bool {
    here.what(one) == there.what(other)
        || here
            .words(one)
            .is_some_and(|words| there.words(other) == Some(words))
}

/// What happens where two runs diverge; `None` if there is nothing to say.
fn parting(
    left: (&Side<'_>, Option<&Record>),
    right: (&Side<'_>, Option<&Record>),
) -> Option<String> {
    match (left.1, right.1) {
        (None, None) => None,
        (Some(mine), Some(theirs)) => Some(tr!(
            "In the first run: {sentence} In the second: {other_sentence}",
            sentence = left.0.words(mine)?,
            other_sentence = right.0.words(theirs)?
        )),
        (Some(mine), None) => one_sided(left.0, mine, right.0, true),
        (None, Some(theirs)) => one_sided(right.0, theirs, left.0, false),
    }
}

/// A sentence for use within another one. Names keep their capitals. For a translated one, see [`Side::clause`].
fn clause(sentence: &str) -> String {
    let clause = reworded(sentence, &|it| it.trim_end_matches(['.', '。']).to_owned());
    match clause.split_once(' ') {
        Some(("The" | "A" | "All" | "Nobody" | "From", _)) if !is_translating() => {
            uncapitalised(&clause)
        }
        _ => clause,
    }
}

/// What happens `here` and not `there`. `is_first` says whether it happens in the first run.
fn one_sided(here: &Side<'_>, record: &Record, there: &Side<'_>, is_first: bool) -> Option<String> {
    let sentence = here.words(record)?;
    let after = there.told.partition_point(|other| other.at <= record.at);
    let later = &there.told[after..];
    let same = later
        .iter()
        .find(|other| are_same((here, record), (there, other)));
    let close = || later.iter().find(|other| is_about_the_same(record, other));
    let other = match same {
        Some(same) => tr!("this happens at {time}", time = timestamp(same.at.0)),
        None => match close().and_then(|close| Some((close.at.0, there.words(close)?))) {
            Some((at_us, words)) => tr!(
                "at {time}, {clause}",
                time = timestamp(at_us),
                clause = there.clause(&words)
            ),
            None => {
                return Some(match (there.known_us == u64::MAX, is_first) {
                    (true, true) => tr!("Only in the first run: {sentence}"),
                    (true, false) => tr!("Only in the second run: {sentence}"),
                    (false, true) => tr!("So far only in the first run: {sentence}"),
                    (false, false) => tr!("So far only in the second run: {sentence}"),
                });
            }
        },
    };
    let clause = here.clause(&sentence);
    Some(if is_first {
        tr!(
            "In the first run, {clause}; in the second, {other_clause}.",
            other_clause = other
        )
    } else {
        tr!(
            "In the second run, {clause}; in the first, {other_clause}.",
            other_clause = other
        )
    })
}

/// Whether two records are about the same thing, perhaps with another result.
fn is_about_the_same(one: &Record, other: &Record) -> bool {
    match (one.kind, other.kind) {
        (Kind::Acknowledged { op, .. }, Kind::Acknowledged { op: same, .. })
        | (Kind::Ended { op, .. }, Kind::Ended { op: same, .. }) => op == same,
        (
            Kind::Saw { op, key, .. },
            Kind::Saw {
                op: same, key: its, ..
            },
        ) => (op, key) == (same, its),
        _ => false,
    }
}

/// The results of two runs: first the promises, then the measurements, then the true values at the end.
pub fn outcome_rows(left: &RunSummary, right: &RunSummary) -> Vec<OutcomeRow> {
    let mut rows = Vec::new();
    for promise in Promise::STANDARD {
        let (one, other) = (left.trial.of(promise), right.trial.of(promise));
        let broken = (one.state == State::Broken, other.state == State::Broken);
        if broken.0 || broken.1 || one.state != other.state {
            rows.push(OutcomeRow {
                name: tr(promise.title()).to_owned(),
                left: standing(left, promise),
                right: standing(right, promise),
                bad: broken,
            });
        }
    }
    if let (Some(one), Some(other)) = (left.ending, right.ending) {
        let length = |ending: Ending| match ending.limit() {
            Some(_) => tr!("{time}, stopped early", time = duration(ending.length_us())),
            None => duration(ending.length_us()),
        };
        rows.push(OutcomeRow {
            name: tr!("simulated time").to_owned(),
            left: length(one),
            right: length(other),
            bad: (one.limit().is_some(), other.limit().is_some()),
        });
    }
    let mut number =
        |name: &str, count: fn(&RunSummary) -> String, bad: fn(&RunSummary) -> bool| {
            rows.push(OutcomeRow {
                name: name.to_owned(),
                left: count(left),
                right: count(right),
                bad: (bad(left), bad(right)),
            });
        };
    number(
        tr!("acknowledged writes lost"),
        |of| of.metrics.acked_writes_lost.to_string(),
        |of| of.metrics.acked_writes_lost > 0,
    );
    number(
        tr!("time span of lost writes"),
        |of| milliseconds(of.metrics.rpo_ms),
        |of| of.metrics.rpo_ms > 0,
    );
    number(
        tr!("longest time without service"),
        |of| milliseconds(of.metrics.rto_ms),
        |of| of.metrics.rto_ms > 0,
    );
    number(
        tr!("stale reads"),
        |of| tr!(context: "a part of a total", "{part} of {all}", part = of.metrics.stale_reads, all = of.metrics.reads),
        |of| of.metrics.stale_reads > 0,
    );
    number(
        tr!(context: "requests that a table counts", "answered"),
        |of| of.metrics.operations.ok.to_string(),
        |_| false,
    );
    let pairs = measured(&left.trial.price, &right.trial.price);
    rows.extend(pairs.into_iter().map(|pair| OutcomeRow {
        name: pair.name.to_owned(),
        left: pair.now,
        right: pair.then,
        bad: (false, false),
    }));
    let truths = left.trial.truth.iter().zip(&right.trial.truth);
    rows.extend(truths.map(|(one, other)| OutcomeRow {
        name: tr!(context: "a key’s last value", "{key} in the end", key = one.key),
        left: one.values.join(" | "),
        right: other.values.join(" | "),
        bad: (false, false),
    }));
    rows
}

/// "none", "339 ms", "30 s".
fn milliseconds(ms: u64) -> String {
    match ms {
        0 => tr!(context: "no time at all", "none").to_owned(),
        ms => duration(ms * 1000),
    }
}

fn standing(run: &RunSummary, promise: Promise) -> String {
    let standing = run.trial.of(promise);
    let (checked, violations) = (standing.checked, standing.violations);
    match standing.state {
        _ if run.unsure.contains(&promise) => format!("? {}", tr!("unsure")),
        State::Unknown => tr!(context: "a promise", "– not tested").to_owned(),
        State::Kept => {
            trn!(context: "a promise", checked, "✓ kept, {checked} checked", "✓ kept, {checked} checked")
        }
        State::AtRisk => tr!(context: "a promise", "! kept, and at risk").to_owned(),
        State::Broken if violations <= checked => {
            tr!(context: "a promise", "✗ broken, {violations} of {checked}")
        }
        State::Broken => {
            trn!(context: "a promise", violations, "✗ broken, {violations} times", "✗ broken, {violations} times")
        }
    }
}

#[cfg(test)]
mod tests;
