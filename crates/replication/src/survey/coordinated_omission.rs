//! What independent users would have met while a client waited.
//!
//! A random client waits for each answer before it asks again. While one operation takes long, it does not begin the writes
//! and reads that independent users would have begun. Without them, bad times would look shorter than they are
//! ("coordinated omission"). A survey adds them. Each ends like the next one of its kind that a client of the same region
//! began, unless something has failed in between, or an outage has begun or ended.

use crate::scenario::{Does, Scenario};

/// How many operations are added to a run at most.
const ABSENT_MAX: usize = 1_000_000;

/// Writes or reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ask {
    Write,
    Read,
}

/// How an operation ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Answered,
    Refused,
    Unanswered,
}

/// An operation that has ended, or would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Waited {
    pub ask: Ask,
    /// The place of the client's region.
    pub region: usize,
    pub since_us: u64,
    pub took_us: u64,
    pub fate: Fate,
    /// Whether something had failed when it ended.
    pub is_after_fault: bool,
}

/// The operations that nobody began in a run.
#[derive(Debug)]
pub(super) struct Absents {
    /// By client. `None` if it is not random.
    paces: Vec<Option<Pace>>,
    /// How long a client waits before it gives up.
    patience_us: u64,
    /// By region, for writes and reads: the operations of random clients, in the order in which they began.
    begun: Vec<[Vec<Waited>; 2]>,
    /// The operations that took so long that their clients left out others.
    long: Vec<(Waited, Pace)>,
}

/// How often a random client asks.
#[derive(Clone, Copy, Debug)]
struct Pace {
    /// The average time between two operations.
    every_us: u64,
    /// The share of writes among them.
    writes: f64,
}

impl Absents {
    /// Those of a scenario whose clients are in this many regions.
    pub fn new(scenario: &Scenario, regions: usize) -> Self {
        let plans = scenario.clients.iter().zip(&scenario.settings.rates);
        let paces = plans.map(|(plan, rates)| {
            let per_s = rates.writes_per_s + rates.reads_per_s;
            (matches!(plan.does, Does::Random { .. }) && per_s > 0.0).then(|| Pace {
                every_us: (1e6 / per_s).ceil() as u64,
                writes: rates.writes_per_s / per_s,
            })
        });
        Absents {
            paces: paces.collect(),
            patience_us: scenario.settings.client_timeout_us,
            begun: vec![Default::default(); regions],
            long: Vec::new(),
        }
    }

    /// Forgets the previous run.
    pub fn clear(&mut self) {
        self.begun.iter_mut().flatten().for_each(Vec::clear);
        self.long.clear();
    }

    /// Takes an operation of a client.
    pub fn take(&mut self, client: usize, waited: Waited) {
        let Some(pace) = self.paces[client] else {
            return;
        };
        let begun = &mut self.begun[waited.region][waited.ask as usize];
        // Mostly at the end: few operations end in another order than they begin.
        let before = begun.iter().rposition(|it| it.since_us <= waited.since_us);
        begun.insert(before.map_or(0, |before| before + 1), waited);
        if waited.took_us > pace.every_us {
            self.long.push((waited, pace));
        }
    }

    /// Call this when the run is over. `tell` gets each operation that nobody began, as it would have ended.
    pub fn finish(&mut self, is_outage_at: impl Fn(u64) -> bool, mut tell: impl FnMut(Waited)) {
        if self.long.is_empty() {
            return;
        }
        for begun in &mut self.begun {
            complete(&mut begun[Ask::Write as usize]);
        }
        let left_out = self.long.iter().flat_map(|(waited, pace)| {
            let after = (1..).map(|number| number * pace.every_us);
            let after = after.take_while(|us| *us < waited.took_us);
            after.map(move |us| (waited, pace, waited.since_us + us))
        });
        // Writes and reads take turns, each with its share.
        let mut writes_due = 0.5;
        for (waited, pace, at_us) in left_out.take(ABSENT_MAX) {
            writes_due += pace.writes;
            let ask = if writes_due >= 1.0 {
                Ask::Write
            } else {
                Ask::Read
            };
            writes_due = f64::fract(writes_due);
            let begun = &self.begun[waited.region][ask as usize];
            let next = begun.partition_point(|begun| begun.since_us <= at_us);
            let [before, after] = [begun[..next].last(), begun.get(next)].map(|other| {
                other.filter(|other| {
                    other.is_after_fault == waited.is_after_fault
                        && is_outage_at(other.since_us) == is_outage_at(at_us)
                })
            });
            let is_queued = [ask, waited.ask] == [Ask::Write; 2] && !waited.is_after_fault;
            match (before, after) {
                (Some(before), Some(after)) if is_queued && before.fate != Fate::Refused => {
                    tell(queued(before, after, at_us, self.patience_us));
                }
                (_, Some(like)) | (Some(like), None) => tell(*like),
                (None, None) => {}
            }
        }
    }
}

/// A write without an answer would have had it when the next one had. They are in the order in which they began.
fn complete(begun: &mut [Waited]) {
    let mut answer_us = 0;
    for begun in begun.iter_mut().rev().filter(|begun| !begun.is_after_fault) {
        match begun.fate {
            Fate::Answered => answer_us = begun.since_us + begun.took_us,
            Fate::Refused => {}
            Fate::Unanswered => {
                begun.took_us = begun.took_us.max(answer_us.saturating_sub(begun.since_us));
            }
        }
    }
}

/// A write that would have waited behind a slow one. It takes between what the one before it and the one after it took.
fn queued(before: &Waited, after: &Waited, at_us: u64, patience_us: u64) -> Waited {
    let (done, all) = (at_us - before.since_us, after.since_us - before.since_us);
    // A run lasts an hour at most, so this is less than 2^64.
    let took_us = (before.took_us * (all - done) + after.took_us * done) / all;
    Waited {
        since_us: at_us,
        took_us,
        fate: if took_us < patience_us {
            Fate::Answered
        } else {
            Fate::Unanswered
        },
        ..*before
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(since_us: u64, took_us: u64, fate: Fate) -> Waited {
        Waited {
            ask: Ask::Write,
            region: 0,
            since_us,
            took_us,
            fate,
            is_after_fault: false,
        }
    }

    #[test]
    fn whoever_comes_later_in_a_stall_waits_for_less_long() {
        let done = |since_us, took_us| write(since_us, took_us, Fate::Answered);
        let in_stall = |patience_us| queued(&done(0, 2000), &done(2000, 0), 500, patience_us);
        assert_eq!(in_stall(9000), done(500, 1500));
        assert_eq!(in_stall(1500).fate, Fate::Unanswered);
        // If each operation takes as long, so would the absent one.
        assert_eq!(
            queued(&done(0, 150), &done(150, 150), 100, 9000),
            done(100, 150)
        );
    }

    #[test]
    fn an_operation_without_an_answer_would_have_had_it_with_the_next_one() {
        let mut all = [
            write(0, 2000, Fate::Unanswered),
            write(2000, 2000, Fate::Unanswered),
            write(4000, 1000, Fate::Answered),
        ];
        complete(&mut all);
        assert_eq!(all.map(|begun| begun.took_us), [5000, 3000, 1000]);
    }
}
