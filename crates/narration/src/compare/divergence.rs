//! Finds the first moment at which two runs differ, and describes the difference.
//!
//! A run's trace is a list of records. Only the notable ones are compared, the *events*: those at which the player stops when a
//! viewer steps through the run. Other differences are invisible, such as a heartbeat that was answered in only one run.

use replication::run::Run;
use replication::trace::{Kind, Record};
use run_index::Moment;
use text::language::{is_translating, map_text, sentences, tr_name};
use text::tr;

use crate::index::NarrationIndex;
use crate::phrases::events;
use crate::quantity::{timestamp, uncapitalised};

/// The result of comparing the traces of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Divergence {
    /// The runs have other replicas, clients or keys, so their events can't be compared.
    Incomparable,
    /// The runs are the same, as far as both have been simulated.
    Same {
        /// Whether both have been simulated to their ends.
        to_the_end: bool,
    },
    /// The runs diverge.
    Diverged {
        /// The first moment at which they differ, in microseconds.
        at_us: u64,
        /// The difference: "In the first run, L says “done” for #2; in the second, this happens at 432 ms."
        description: String,
    },
}

impl Divergence {
    /// Describes the result in a sentence or two.
    pub fn describe(&self) -> String {
        match self {
            Divergence::Incomparable => {
                tr!(context: "two runs", "They are set up differently from the start.").to_owned()
            }
            Divergence::Same { to_the_end: true } => {
                tr!(context: "two runs", "The same from the start to the end.").to_owned()
            }
            Divergence::Same { to_the_end: false } => {
                tr!(context: "two runs", "The same, as far as both are known.").to_owned()
            }
            Divergence::Diverged {
                at_us: 0,
                description,
            } => sentences(&[tr!("The runs differ from the start."), description]),
            Divergence::Diverged { at_us, description } => sentences(&[
                &tr!(context: "two runs", "The same until {time}.", time = timestamp(*at_us)),
                description,
            ]),
        }
    }
}

/// Compares the traces of two runs, as far as both have been simulated.
pub fn find_divergence(
    (left, left_index): (&dyn Run, &NarrationIndex),
    (right, right_index): (&dyn Run, &NarrationIndex),
) -> Divergence {
    let (a, b) = (left.scenario(), right.scenario());
    let is_comparable = a.names.nodes == b.names.nodes
        && a.names.clients == b.names.clients
        && a.names.keys == b.names.keys
        && a.structure.kind == b.structure.kind;
    if !is_comparable {
        return Divergence::Incomparable;
    }
    let (left, right) = (Side::new(left, left_index), Side::new(right, right_index));
    let known_until_us = left.known_until_us.min(right.known_until_us);
    // Walk through both lists of events together, one point in time after the other.
    let (mut left_next, mut right_next) = (0, 0);
    loop {
        let next = [left.events.get(left_next), right.events.get(right_next)];
        let earliest_us = next.into_iter().flatten().map(|record| record.at.0).min();
        let Some(at_us) = earliest_us.filter(|at_us| *at_us <= known_until_us) else {
            let to_the_end = known_until_us == u64::MAX;
            return Divergence::Same { to_the_end };
        };
        let left_events = left.events_at(left_next, at_us);
        let right_events = right.events_at(right_next, at_us);
        let only_left = left.first_unmatched(left_events, &right, right_events);
        let only_right = right.first_unmatched(right_events, &left, left_events);
        if let Some(description) = describe_difference(&left, only_left, &right, only_right) {
            return Divergence::Diverged { at_us, description };
        }
        left_next += left_events.len();
        right_next += right_events.len();
    }
}

/// One of the two runs.
struct Side<'a> {
    moment: Moment<'a>,
    /// The records that are compared, in order of time.
    events: Vec<&'a Record>,
    /// How far the run has been simulated: `u64::MAX` if to its end.
    known_until_us: u64,
}

impl<'a> Side<'a> {
    fn new(run: &'a dyn Run, index: &'a NarrationIndex) -> Self {
        let records = run.records();
        let events = (index.events.stops().iter())
            .filter_map(|seq| records.get(seq.index()))
            // That a run comes to rest is not an event.
            .filter(|record| !matches!(record.kind, Kind::Rested { .. }));
        Side {
            moment: Moment::new(run, index),
            events: events.collect(),
            known_until_us: match run.ended() {
                Some(_) => u64::MAX,
                None => records.last().map_or(0, |record| record.at.0),
            },
        }
    }

    /// The events from index `start` on that happen at exactly `at_us`.
    fn events_at(&self, start: usize, at_us: u64) -> &[&'a Record] {
        let rest = &self.events[start..];
        let simultaneous = rest.iter().take_while(|record| record.at.0 == at_us);
        &rest[..simultaneous.count()]
    }

    /// The first of `events` that the other run lacks at this time, and that can be put into words. The order of simultaneous
    /// events does not matter, and each of `other_events` matches at most one.
    fn first_unmatched(
        &self,
        events: &[&'a Record],
        other: &Side<'_>,
        other_events: &[&Record],
    ) -> Option<&'a Record> {
        let mut unmatched = other_events.to_vec();
        for record in events {
            match unmatched
                .iter()
                .position(|candidate| self.is_same_event(record, other, candidate))
            {
                Some(index) => _ = unmatched.swap_remove(index),
                None if self.describe(record).is_some() => return Some(record),
                None => {}
            }
        }
        None
    }

    /// Whether two records have the same content, or at least the same description.
    fn is_same_event(&self, record: &Record, other: &Side<'_>, other_record: &Record) -> bool {
        self.content(record) == other.content(other_record)
            || (self.describe(record))
                .is_some_and(|text| other.describe(other_record) == Some(text))
    }

    /// What happened, without numbers that depend on the position in the trace. If it happened to a message, the second value is
    /// the sending of that message.
    fn content(&self, record: &Record) -> (Kind, Option<Kind>) {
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

    fn describe(&self, record: &Record) -> Option<String> {
        events::describe(&self.moment, record.seq)
    }

    /// [`to_clause`] for any language. A translated sentence loses its capital unless it begins with a name.
    fn to_clause(&self, sentence: &str) -> String {
        let (clause, names) = (to_clause(sentence), self.moment.names);
        let begins_clause =
            |raw_name: &String| tr_name(raw_name).split(' ').next() == clause.split(' ').next();
        let all_names = [&names.nodes, &names.clients, &names.regions];
        if is_translating() && !all_names.into_iter().flatten().any(begins_clause) {
            uncapitalised(&clause)
        } else {
            clause
        }
    }
}

/// Describes the events that only one of the runs has at some moment. `None` if there is nothing to say.
fn describe_difference(
    left: &Side<'_>,
    only_left: Option<&Record>,
    right: &Side<'_>,
    only_right: Option<&Record>,
) -> Option<String> {
    match (only_left, only_right) {
        (None, None) => None,
        (Some(only_left), Some(only_right)) => Some(tr!(
            "In the first run: {sentence} In the second: {other_sentence}",
            sentence = left.describe(only_left)?,
            other_sentence = right.describe(only_right)?
        )),
        (Some(record), None) => describe_one_sided(left, record, right, true),
        (None, Some(record)) => describe_one_sided(right, record, left, false),
    }
}

/// Describes an event of `side`, and what `other` does later instead. `is_first` says whether `side` is the first run.
fn describe_one_sided(
    side: &Side<'_>,
    record: &Record,
    other: &Side<'_>,
    is_first: bool,
) -> Option<String> {
    let sentence = side.describe(record)?;
    let later = &other.events[other.events.partition_point(|event| event.at <= record.at)..];
    let other_clause = if let Some(same) = later
        .iter()
        .find(|event| side.is_same_event(record, other, event))
    {
        tr!("this happens at {time}", time = timestamp(same.at.0))
    } else if let Some(related) = later.iter().find(|event| is_same_step(record, event))
        && let Some(description) = other.describe(related)
    {
        tr!(
            "at {time}, {clause}",
            time = timestamp(related.at.0),
            clause = other.to_clause(&description)
        )
    } else {
        let other_has_ended = other.known_until_us == u64::MAX;
        return Some(match (other_has_ended, is_first) {
            (true, true) => tr!("Only in the first run: {sentence}"),
            (true, false) => tr!("Only in the second run: {sentence}"),
            (false, true) => tr!("So far only in the first run: {sentence}"),
            (false, false) => tr!("So far only in the second run: {sentence}"),
        });
    };
    let clause = side.to_clause(&sentence);
    Some(if is_first {
        tr!("In the first run, {clause}; in the second, {other_clause}.")
    } else {
        tr!("In the second run, {clause}; in the first, {other_clause}.")
    })
}

/// Whether two records are the same step of the same operation, perhaps with different results.
fn is_same_step(left: &Record, right: &Record) -> bool {
    match (left.kind, right.kind) {
        (Kind::Acknowledged { op: a, .. }, Kind::Acknowledged { op: b, .. })
        | (Kind::Ended { op: a, .. }, Kind::Ended { op: b, .. }) => a == b,
        (
            Kind::Saw { op, key, .. },
            Kind::Saw {
                op: other_op,
                key: other_key,
                ..
            },
        ) => (op, key) == (other_op, other_key),
        _ => false,
    }
}

/// Adapts an English sentence for use within another one. Names keep their capitals.
pub(super) fn to_clause(sentence: &str) -> String {
    let clause = map_text(sentence, &|text| {
        text.trim_end_matches(['.', '。']).to_owned()
    });
    match clause.split_once(' ') {
        Some(("The" | "A" | "All" | "Nobody" | "From", _)) if !is_translating() => {
            uncapitalised(&clause)
        }
        _ => clause,
    }
}
