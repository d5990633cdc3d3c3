//! Aligns two runs for side-by-side playback: which moment of the second run is shown with each moment of the first.
//!
//! A safer setting usually costs time. With one clock, a client would read in one run while it still waits for its write in the
//! other. So the runs meet at *anchors*: the same client begins the same request, or gets its answer, or the same fault happens.
//! Between two anchors, the second run's time passes evenly. After the last one, both clocks go at the same rate.
//!
//! The *cursor*, the playback position, is the first run's time.

use replication::primitives::ids::OpId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::ClientWorkload;
use replication::trace::{Action, Kind, Record};
use run_index::first_relevant_violations;

// Two clients may act in another order in the second run, but time can't go back. Of anchors that contradict each other, those
// with the greatest total weight are kept.
const START_WEIGHT: u64 = 1;
const ANSWER_WEIGHT: u64 = 2;
const FAULT_WEIGHT: u64 = 4;
const READ_VALUE_WEIGHT: u64 = 6;
const VIOLATION_WEIGHT: u64 = 1 << 32;

/// A piecewise linear mapping from the cursor to the time of the second run. The default is the identity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alignment {
    /// Sorted: `first_us` and `second_us` both increase strictly, and are above 0.
    anchors: Vec<Anchor>,
}

/// A time of each run. The two are shown together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Anchor {
    first_us: u64,
    second_us: u64,
}

/// A possible anchor. It is dropped if it contradicts heavier ones.
#[derive(Clone, Copy)]
struct Candidate {
    anchor: Anchor,
    weight: u64,
}

/// An event of one run that the other run may have too.
struct Landmark {
    /// Equal for the same event in both runs.
    key: (u64, u64),
    at_us: u64,
    weight: u64,
}

impl Alignment {
    /// Aligns two runs that are simulated to their ends. They are identical until `divergence`.
    pub fn new(first: &dyn Run, second: &dyn Run, divergence: Option<SimTime>) -> Self {
        let second_landmarks = landmarks(second, first);
        let matches = landmarks(first, second).into_iter().filter_map(|landmark| {
            let found = second_landmarks.binary_search_by_key(&landmark.key, |other| other.key);
            let other = &second_landmarks[found.ok()?];
            let weight = landmark.weight.max(other.weight);
            Some(Candidate::new(landmark.at_us, other.at_us, weight))
        });
        let candidates = matches
            .chain(divergence.map(|at| Candidate::new(at.0, at.0, START_WEIGHT)))
            .filter(|Candidate { anchor, .. }| anchor.first_us > 0 && anchor.second_us > 0);
        // Keeps the candidates with the greatest total weight whose times rise in both runs.
        let anchors = heaviest_chain(candidates.collect());
        Alignment { anchors }.with_violations_of(second)
    }

    /// Returns the second run's time at a cursor position.
    pub fn second_time(&self, cursor: SimTime) -> SimTime {
        let next = self
            .anchors
            .partition_point(|anchor| anchor.first_us <= cursor.0);
        let (start, [first_span, second_span]) = self.segment_before(next);
        let offset_us = u128::from(cursor.0 - start.first_us) * second_span / first_span;
        SimTime(start.second_us.saturating_add(offset_us as u64))
    }

    /// Returns the first cursor position at which the second run has reached `time`.
    pub fn cursor_at(&self, time: SimTime) -> SimTime {
        let next = self
            .anchors
            .partition_point(|anchor| anchor.second_us <= time.0);
        let (start, [first_span, second_span]) = self.segment_before(next);
        let offset_us = (u128::from(time.0 - start.second_us) * first_span).div_ceil(second_span);
        SimTime(start.first_us.saturating_add(offset_us as u64))
    }

    /// Returns the start of the segment that ends at the anchor with this index, and its length in each run.
    fn segment_before(&self, index: usize) -> (Anchor, [u128; 2]) {
        let start = self.anchors[..index].last().copied().unwrap_or_default();
        let spans_us = match self.anchors.get(index) {
            Some(end) => [
                end.first_us - start.first_us,
                end.second_us - start.second_us,
            ],
            // After the last anchor, both clocks go at the same rate.
            None => [1, 1],
        };
        (start, spans_us.map(u128::from))
    }

    /// Adds an anchor at each violation of the second run. Where that run goes faster, the cursor skips some of its microseconds,
    /// and the page highlights a violation only at its exact time.
    fn with_violations_of(self, second: &dyn Run) -> Self {
        let violations = second.violations().iter();
        let times = violations.map(|violation| second.records()[violation.at.index()].at);
        let mut anchors = self.anchors.clone();
        anchors.extend(times.filter(|at| at.0 > 0).map(|at| Anchor {
            first_us: self.cursor_at(at).0,
            second_us: at.0,
        }));
        // This sort takes a pair as its key. Only the second half is needed.
        sort_by_key(&mut anchors, |anchor| (0, anchor.first_us));
        anchors.dedup_by_key(|anchor| anchor.first_us);
        Alignment { anchors }
    }
}

impl Candidate {
    fn new(first_us: u64, second_us: u64, weight: u64) -> Self {
        let anchor = Anchor {
            first_us,
            second_us,
        };
        Candidate { anchor, weight }
    }
}

/// Returns the events of a run that it may share with the `other` one, sorted by their keys.
fn landmarks(run: &dyn Run, other: &dyn Run) -> Vec<Landmark> {
    let violation_times: Vec<SimTime> = first_relevant_violations(run)
        .map(|violation| run.records()[violation.at.index()].at)
        .collect();
    let clients = run.scenario().clients.len();
    let is_shared: Vec<bool> = (0..clients).map(|i| is_in_both(i, run, other)).collect();
    // A client does one thing at a time. A request only counts as the same if it is a read in both runs, or a write.
    let mut is_reading = vec![false; clients];
    // How many crashes, restarts, cuts and healings there have been, in this order.
    let mut fault_counts = [0; 4];
    let landmark = |record: &Record| {
        // The key of a fault is its kind, and how many of that kind there have been.
        let mut fault = |kind: usize| {
            fault_counts[kind] += 1;
            Some(((u64::MAX - kind as u64, fault_counts[kind]), FAULT_WEIGHT))
        };
        if let Kind::Invoked { op, action } = record.kind {
            is_reading[usize::from(op.client.0)] = matches!(action, Action::Read { .. });
        }
        // The key of a request's event packs the client with the request's number, and the phase with a bit for a read.
        // The phases are: 0 for the start, 1 for the end, and 2 + k for reading the value of key k.
        let request = |op: OpId, phase: u64, weight: u64| {
            let client = usize::from(op.client.0);
            let id = (client as u64) << 32 | u64::from(op.number);
            let key = (id, phase << 1 | u64::from(is_reading[client]));
            is_shared[client].then_some((key, weight))
        };
        let (key, weight) = match record.kind {
            Kind::Invoked { op, .. } => request(op, 0, START_WEIGHT),
            Kind::Ended { op, .. } => request(op, 1, ANSWER_WEIGHT),
            Kind::Saw { op, key, .. } => request(op, 2 + u64::from(key.0), READ_VALUE_WEIGHT),
            Kind::Crashed { .. } => fault(0),
            Kind::Restarted { .. } => fault(1),
            Kind::Cut { .. } => fault(2),
            Kind::Healed { .. } => fault(3),
            _ => None,
        }?;
        let is_violation = weight > START_WEIGHT && violation_times.contains(&record.at);
        Some(Landmark {
            key,
            at_us: record.at.0,
            weight: if is_violation {
                VIOLATION_WEIGHT
            } else {
                weight
            },
        })
    };
    let mut landmarks: Vec<Landmark> = run.records().iter().filter_map(landmark).collect();
    sort_by_key(&mut landmarks, |landmark| landmark.key);
    landmarks.dedup_by_key(|landmark| landmark.key);
    landmarks
}

/// Whether a client is in both runs. One that acts at random does other things under another seed.
fn is_in_both(client: usize, run: &dyn Run, other: &dyn Run) -> bool {
    let [name, other_name] = [run, other].map(|run| run.scenario().names.clients.get(client));
    let has_steps = matches!(
        run.scenario().clients[client].workload,
        ClientWorkload::Steps(_)
    );
    name == other_name && (has_steps || run.seed() == other.seed())
}

/// Returns the candidates with the greatest total weight in which both times rise strictly: a heaviest increasing subsequence.
fn heaviest_chain(mut candidates: Vec<Candidate>) -> Vec<Anchor> {
    sort_by_key(&mut candidates, |Candidate { anchor, .. }| {
        (anchor.first_us, u64::MAX - anchor.second_us)
    });
    // Candidates for the same anchor become one, with the sum of their weights.
    candidates.dedup_by(|next, kept| {
        let is_same = next.anchor == kept.anchor;
        kept.weight += if is_same { next.weight } else { 0 };
        is_same
    });
    // The best chains so far, each as the index of its last candidate and its weight. Each ends later than the one before, and is
    // heavier.
    let mut chains: Vec<(usize, u64)> = Vec::new();
    let mut predecessors = Vec::with_capacity(candidates.len());
    let second_us = |index: usize| candidates[index].anchor.second_us;
    for (index, candidate) in candidates.iter().enumerate() {
        let slot = chains.partition_point(|(last, _)| second_us(*last) < second_us(index));
        let extended = chains[..slot].last().copied();
        predecessors.push(extended.map(|(last, _)| last));
        let weight = extended.map_or(0, |(_, weight)| weight) + candidate.weight;
        let beaten = chains[slot..].partition_point(|(_, other)| *other <= weight);
        let ends_as_early = |(last, _): &(usize, u64)| second_us(*last) == second_us(index);
        if beaten > 0 || !chains.get(slot).is_some_and(ends_as_early) {
            chains.splice(slot..slot + beaten, [(index, weight)]);
        }
    }
    let last = chains.last().map(|(last, _)| *last);
    let chain = std::iter::successors(last, |index| predecessors[*index]);
    let mut anchors: Vec<Anchor> = chain.map(|index| candidates[index].anchor).collect();
    anchors.reverse();
    anchors
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chain(candidates: &[(u64, u64, u64)]) -> Vec<(u64, u64)> {
        let candidate =
            |&(first_us, second_us, weight)| Candidate::new(first_us, second_us, weight);
        let anchors = heaviest_chain(candidates.iter().map(candidate).collect());
        Vec::from_iter(anchors.iter().map(|at| (at.first_us, at.second_us)))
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
        let anchors = heaviest_chain(vec![Candidate::new(3, 20, 1), Candidate::new(30, 24, 1)]);
        let alignment = Alignment { anchors };
        for at in (1..40).map(SimTime) {
            let cursor = alignment.cursor_at(at);
            assert!(
                alignment.second_time(SimTime(cursor.0 - 1)) < at
                    && at <= alignment.second_time(cursor)
            );
        }
        assert_eq!(alignment.second_time(SimTime(40)), SimTime(34));
    }
}
