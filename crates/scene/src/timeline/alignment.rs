//! Alignment: which moment of a second run is shown beside each moment of the first.
//!
//! A setting that keeps a promise usually costs time. With one clock, a person would read in one run while she still
//! waits for her write in the other. So the runs meet at *anchors*: the same person begins the same step, or gets its
//! answer, or the same fault happens. Between two anchors, the second run's time passes evenly.
//!
//! The cursor is the first run's time. After the last anchor, both clocks go at the same rate.

use replication::primitives::ids::OpId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Does;
use replication::trace::{Action, Kind, Record};
use run_index::first_relevant_violations;

/// Two people may act in another order in the second run, but time can't go back. Then the anchors with the greatest
/// total weight stay. These are the weights.
const BEGINNING: u64 = 1;
const ANSWER: u64 = 2;
const FAULT: u64 = 4;
const VALUE_READ: u64 = 6;
const BROKEN_PROMISE: u64 = 1 << 32;

/// A piecewise linear mapping from the cursor to the time of the second run. By default, both are the same.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alignment {
    /// The cursor and the second run's time, in microseconds. Both rise strictly, from after 0.
    anchors: Vec<(u64, u64)>,
}

/// Two moments that could be an anchor.
#[derive(Clone, Copy)]
struct Candidate {
    first_us: u64,
    second_us: u64,
    weight: u64,
}

/// An event that another run may have too.
struct Landmark {
    /// The same for the same event of both runs.
    key: (u64, u64),
    at_us: u64,
    weight: u64,
}

impl Alignment {
    /// Aligns two runs that are known to their ends. `parting` is the moment until which they are the same.
    pub fn of(first: &dyn Run, second: &dyn Run, parting: Option<SimTime>) -> Self {
        let theirs = landmarks(second, first);
        let matched = landmarks(first, second).into_iter().filter_map(|mine| {
            let place = theirs.binary_search_by_key(&mine.key, |it| it.key).ok()?;
            Some(Candidate {
                first_us: mine.at_us,
                second_us: theirs[place].at_us,
                weight: mine.weight.max(theirs[place].weight),
            })
        });
        let parting = parting.map(|at| Candidate {
            first_us: at.0,
            second_us: at.0,
            weight: BEGINNING,
        });
        let candidates = matched.chain(parting);
        let after_start = candidates.filter(|it| it.first_us > 0 && it.second_us > 0);
        let anchors = heaviest_chain(after_start.collect());
        Alignment { anchors }.with_violations_of(second)
    }

    /// The moment of the second run at a place of the cursor.
    pub fn second(&self, cursor: SimTime) -> SimTime {
        let next = self.anchors.partition_point(|(at, _)| *at <= cursor.0);
        let ((from, to), (run, rise)) = self.segment(next);
        let within = u128::from(cursor.0 - from) * rise / run;
        SimTime(to.saturating_add(within as u64))
    }

    /// The first place of the cursor at which a moment of the second run has come.
    pub fn cursor(&self, second: SimTime) -> SimTime {
        let next = self.anchors.partition_point(|(_, at)| *at <= second.0);
        let ((to, from), (run, rise)) = self.segment(next);
        let within = (u128::from(second.0 - from) * run).div_ceil(rise);
        SimTime(to.saturating_add(within as u64))
    }

    /// The anchor before the one with this number, and how far both clocks go from there to it.
    fn segment(&self, number: usize) -> ((u64, u64), (u128, u128)) {
        let start = number.checked_sub(1).map_or((0, 0), |it| self.anchors[it]);
        let lengths = match self.anchors.get(number) {
            Some(end) => ((end.0 - start.0).into(), (end.1 - start.1).into()),
            None => (1, 1),
        };
        (start, lengths)
    }

    /// Where the second run goes faster, the cursor skips some of its microseconds. It must not skip those in which a
    /// promise breaks, because the page highlights a violation only at its exact moment.
    fn with_violations_of(self, second: &dyn Run) -> Self {
        let violations = second.violations().iter();
        let moments = violations.map(|violation| second.records()[violation.at.index()].at);
        let exact = moments.filter(|at| at.0 > 0);
        let mut anchors = self.anchors.clone();
        anchors.extend(exact.map(|at| (self.cursor(at).0, at.0)));
        sort_by_key(&mut anchors, |(cursor, _)| (0, *cursor));
        anchors.dedup_by_key(|(cursor, _)| *cursor);
        Alignment { anchors }
    }
}

/// The events of a run that it may share with another one, sorted by their keys.
fn landmarks(run: &dyn Run, other: &dyn Run) -> Vec<Landmark> {
    let breaks: Vec<SimTime> = first_relevant_violations(run)
        .map(|violation| run.records()[violation.at.index()].at)
        .collect();
    let people = run.scenario().clients.len();
    let is_shared: Vec<bool> = (0..people).map(|it| is_in_both(it, run, other)).collect();
    // A person does one thing at a time. A step only counts as the same if it is a read in both runs, or a write.
    let mut is_reading = vec![false; people];
    let mut faults = [0; 4];
    let landmark = |record: &Record| {
        let mut fault = |kind: usize| {
            faults[kind] += 1;
            Some(((u64::MAX - kind as u64, faults[kind]), FAULT))
        };
        if let Kind::Invoked { op, action } = record.kind {
            is_reading[usize::from(op.client.0)] = matches!(action, Action::Read { .. });
        }
        let step = |op: OpId, phase: u64, weight: u64| {
            let person = usize::from(op.client.0);
            // A key has only two numbers: the person with the step, and the phase with a bit for a read.
            let step = (person as u64) << 32 | u64::from(op.number);
            let key = (step, phase << 1 | u64::from(is_reading[person]));
            is_shared[person].then_some((key, weight))
        };
        let (key, weight) = match record.kind {
            Kind::Invoked { op, .. } => step(op, 0, BEGINNING),
            Kind::Ended { op, .. } => step(op, 1, ANSWER),
            Kind::Saw { op, key, .. } => step(op, 2 + u64::from(key.0), VALUE_READ),
            Kind::Crashed { .. } => fault(0),
            Kind::Restarted { .. } => fault(1),
            Kind::Cut { .. } => fault(2),
            Kind::Healed { .. } => fault(3),
            _ => None,
        }?;
        let is_break = weight > BEGINNING && breaks.contains(&record.at);
        Some(Landmark {
            key,
            at_us: record.at.0,
            weight: if is_break { BROKEN_PROMISE } else { weight },
        })
    };
    let mut landmarks: Vec<Landmark> = run.records().iter().filter_map(landmark).collect();
    sort_by_key(&mut landmarks, |it| it.key);
    landmarks.dedup_by_key(|it| it.key);
    landmarks
}

/// Whether a person is in both runs. Somebody who acts at random does other things under another seed.
fn is_in_both(person: usize, run: &dyn Run, other: &dyn Run) -> bool {
    let (here, there) = (run.scenario(), other.scenario());
    let has_steps = matches!(here.clients[person].does, Does::Steps(_));
    here.names.clients.get(person) == there.names.clients.get(person)
        && (has_steps || run.seed() == other.seed())
}

/// The candidates with the greatest total weight in which both times rise strictly: a heaviest increasing subsequence.
fn heaviest_chain(mut candidates: Vec<Candidate>) -> Vec<(u64, u64)> {
    // Candidates of the same two moments become one.
    sort_by_key(&mut candidates, |it| (it.first_us, u64::MAX - it.second_us));
    candidates.dedup_by(|next, kept| {
        let is_same = (next.first_us, next.second_us) == (kept.first_us, kept.second_us);
        kept.weight += if is_same { next.weight } else { 0 };
        is_same
    });
    // The best chains so far, each by its last candidate and its weight. Each ends later than the one before, and is
    // heavier.
    let mut best: Vec<(usize, u64)> = Vec::new();
    let mut before = Vec::with_capacity(candidates.len());
    for (number, it) in candidates.iter().enumerate() {
        let place = best.partition_point(|(last, _)| candidates[*last].second_us < it.second_us);
        let extended = best[..place].last().copied();
        before.push(extended.map(|(last, _)| last));
        let weight = extended.map_or(0, |(_, weight)| weight) + it.weight;
        let beaten = best[place..].partition_point(|(_, other)| *other <= weight);
        let is_as_early = |(last, _): &(usize, u64)| candidates[*last].second_us == it.second_us;
        if beaten > 0 || !best.get(place).is_some_and(is_as_early) {
            best.splice(place..place + beaten, [(number, weight)]);
        }
    }
    let last = best.last().map(|(last, _)| *last);
    let chain = std::iter::successors(last, |number| before[*number]);
    let mut anchors: Vec<(u64, u64)> = chain
        .map(|number| (candidates[number].first_us, candidates[number].second_us))
        .collect();
    anchors.reverse();
    anchors
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chain(candidates: &[(u64, u64, u64)]) -> Vec<(u64, u64)> {
        let candidate = |&(first_us, second_us, weight)| Candidate {
            first_us,
            second_us,
            weight,
        };
        heaviest_chain(candidates.iter().map(candidate).collect())
    }

    #[test]
    fn of_anchors_that_cross_the_heavier_ones_stay() {
        let crossing = |weight| chain(&[(1, 9, weight), (2, 2, 1), (3, 3, 1), (10, 10, 1)]);
        assert_eq!(crossing(1), [(2, 2), (3, 3), (10, 10)]);
        assert_eq!(crossing(3), [(1, 9), (10, 10)]);
    }

    #[test]
    fn neither_clock_stands_still() {
        assert_eq!(chain(&[(5, 5, 1), (5, 8, 2)]), [(5, 8)]);
        assert_eq!(chain(&[(5, 5, 2), (8, 5, 1)]), [(5, 5)]);
    }

    #[test]
    fn the_cursor_of_a_moment_is_the_first_one_that_shows_it() {
        let anchors = vec![(3, 20), (30, 24)];
        let alignment = Alignment { anchors };
        for at in (1..40).map(SimTime) {
            let cursor = alignment.cursor(at);
            assert!(alignment.second(SimTime(cursor.0 - 1)) < at && at <= alignment.second(cursor));
        }
        assert_eq!(alignment.second(SimTime(40)), SimTime(34));
    }
}
