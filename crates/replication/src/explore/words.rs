//! Puts the answer into words.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use text::language::{is_translating, joined, listed, sentences};
use text::number::grouped;
use text::{tr, trn};

use super::draws::has_one_seed;
use super::game::{Outlook, ValueFormat};
use super::{
    Answer, Bounds, FaultBounds, Got, LeftOut, Limit, OutcomeSearch, Progress, ReadResult,
};
use crate::primitives::time::SimTime;
use crate::promise::PromiseId;
use crate::run;
use crate::scenario::{ClientOperation, Does, Scenario};

/// What a search has found, and what it covered. Another thread can put it into words, in its own language.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Summary {
    end: End,
    /// How many there are of each of [`COUNTED`].
    counts: [u32; 6],
    /// The seed, if the search has only its draws.
    seed: Option<u64>,
    timers_us: u64,
    left_out: Vec<LeftOut>,
    states: u32,
    /// The steps of the run that was found, or else those of the longest runs that were all tried.
    steps: u32,
    /// When the run that was found has reached what was sought.
    at_us: u64,
    /// What a monitor says about that run.
    harm: Option<String>,
    /// The limit at which the search stopped.
    limit: Option<Limit>,
    /// Whether the ordinary engine confirms all runs that were found.
    is_confirmed: bool,
}

/// How far a search has come. The first six are of a search for one run, the others of a list of results.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum End {
    Broken,
    Never,
    Untested,
    Stopped,
    Open,
    NotWithOneSeed,
    Listing,
    Full,
    CutShort,
    Complete,
    OfOneSeed,
}

const COUNTED: [&str; 6] = [
    "replica",
    "write",
    "read",
    "crash",
    "lost message",
    "election",
];

impl Summary {
    fn new(scenario: &Scenario, bounds: &Bounds, progress: &Progress) -> Self {
        let (mut writes, mut reads) = (0, 0);
        for client in &scenario.clients {
            let Does::Steps(steps) = &client.does else {
                continue;
            };
            for step in steps {
                match step.act.deed {
                    ClientOperation::Write(..) => writes += 1,
                    ClientOperation::Read(_) => reads += 1,
                }
            }
        }
        let FaultBounds {
            crashes,
            lost,
            elections,
        } = bounds.faults;
        let replicas = scenario.structure.nodes.into();
        Summary {
            end: End::Open,
            counts: [
                replicas,
                writes,
                reads,
                crashes.into(),
                lost.into(),
                elections.into(),
            ],
            seed: has_one_seed(scenario, bounds).then_some(bounds.seed),
            timers_us: bounds.time_us,
            left_out: LeftOut::of(scenario, bounds),
            states: progress.states,
            steps: progress.steps,
            at_us: 0,
            harm: None,
            limit: None,
            is_confirmed: true,
        }
    }

    /// `harm` is what a monitor says about the run that was found.
    pub(super) fn of_answer(
        scenario: &Scenario,
        bounds: &Bounds,
        answer: &Answer,
        progress: &Progress,
        harm: Option<String>,
    ) -> Self {
        let open = Summary::new(scenario, bounds, progress);
        match answer {
            Answer::Broken(found) => Summary {
                end: End::Broken,
                steps: found.steps,
                at_us: found.at.0,
                harm,
                is_confirmed: found.is_confirmed,
                ..open
            },
            Answer::Never => Summary {
                end: End::Never,
                ..open
            },
            Answer::Untested => Summary {
                end: End::Untested,
                ..open
            },
            Answer::Stopped(limit) => Summary {
                end: End::Stopped,
                limit: Some(*limit),
                ..open
            },
            Answer::Open if progress.is_over => Summary {
                end: End::NotWithOneSeed,
                ..open
            },
            Answer::Open => open,
        }
    }

    /// Whether a list of results is complete. If it `is_full`, a result was left out.
    pub(super) fn of_outcomes(
        outcomes: &OutcomeSearch,
        scenario: &Scenario,
        bounds: &Bounds,
        is_full: bool,
    ) -> Self {
        let progress = outcomes.progress();
        let runs = outcomes.reads().iter().map(|it| &it.run);
        let mut runs = runs.chain(outcomes.finals().iter().map(|it| &it.run));
        Summary {
            end: match outcomes.limit() {
                _ if !progress.is_over => End::Listing,
                Some(_) if is_full => End::Full,
                Some(_) => End::CutShort,
                None if !outcomes.has_seen_all => End::CutShort,
                None if outcomes.is_complete() => End::Complete,
                None => End::OfOneSeed,
            },
            limit: outcomes.limit(),
            is_confirmed: runs.all(|run| run.is_confirmed),
            ..Summary::new(scenario, bounds, &progress)
        }
    }

    /// The same, with the words of the monitor in the language of this thread. `found` is the run that breaks the promise.
    #[must_use]
    pub fn retold(mut self, found: &Arc<Scenario>, promise: PromiseId) -> Self {
        if is_translating() {
            self.harm = harm_in(found, SimTime(self.at_us), promise).or(self.harm);
        }
        self
    }

    /// The answer in a few sentences.
    pub fn sentence(&self) -> String {
        let (setup, states) = (self.within(), counted(self.states.into(), "state"));
        let steps = counted(self.steps.into(), "step");
        let covered = tr!("Every run of up to {steps} was tried: {states}.");
        let limit = match self.limit {
            Some(Limit::States) => tr!("the limit on states"),
            Some(Limit::Memory) => tr!("the limit on memory"),
            Some(Limit::Steps) => tr!("the limit on steps"),
            None => "",
        };
        let (first, second) = match self.end {
            End::Broken => return self.broken(&steps),
            End::Never => (
                tr!("No order of events breaks this with {setup}: {states}, all of them."),
                self.left_out(),
            ),
            End::Untested => (
                tr!("No order of events even tests this with {setup}: {states}, all of them."),
                self.left_out(),
            ),
            End::Stopped => (
                tr!(
                    "Nothing found with {setup}, but the search stopped at {limit}. So it may still happen."
                ),
                covered,
            ),
            End::Open => (tr!("Nothing found yet with {setup}."), covered),
            End::NotWithOneSeed => (
                tr!(
                    "Nothing found with {setup}: {states}. With another seed, it may still happen."
                ),
                self.left_out(),
            ),
            End::Listing => (
                tr!("More results may follow with {setup}: {states} so far."),
                String::new(),
            ),
            End::Full => (
                tr!(
                    "More results are possible with {setup}: a list has at most {results}.",
                    results = counted(OutcomeSearch::MOST as u64, "result")
                ),
                String::new(),
            ),
            End::CutShort if self.limit.is_some() => (
                tr!(
                    "More results may be possible with {setup}: the search stopped at {limit}, after {states}."
                ),
                String::new(),
            ),
            End::CutShort => (
                tr!(
                    "More results may be possible with {setup}: the search was stopped after {states}."
                ),
                String::new(),
            ),
            End::Complete => (
                tr!("No other result is possible with {setup}: {states}, all of them."),
                self.left_out(),
            ),
            End::OfOneSeed => (
                tr!("These are all results with {setup}: {states}. Another seed may give more."),
                self.left_out(),
            ),
        };
        let doubt = match self.is_confirmed {
            true => "",
            false => tr!(
                "The ordinary engine does not confirm all of them. This is a mistake in Replicascope."
            ),
        };
        let faults = if self.begins_with_faults() {
            tr!("The search leaves out the crashes, cuts and other events that this file plans.")
        } else {
            ""
        };
        sentences(&[faults, &first, &second, doubt])
    }

    /// Whether the answer is that nothing was found, and the file has faults that were not tried.
    fn begins_with_faults(&self) -> bool {
        matches!(
            self.end,
            End::Never | End::Untested | End::Stopped | End::NotWithOneSeed
        ) && self.left_out.contains(&LeftOut::Script)
    }

    fn broken(&self, steps: &str) -> String {
        let can = match self.steps {
            0 => tr!("This can happen: the file’s own run shows it.").to_owned(),
            _ => tr!("This can happen. The shortest run has {steps}."),
        };
        match &self.harm {
            Some(harm) => sentences(&[&can, harm]),
            // Only the command looks for two leaders.
            None if self.is_confirmed => {
                let at = self.at_us / 1000;
                format!("{can} In its scenario, two leaders may say “done” at {at} ms.")
            }
            None => tr!(
                "The search found a run of {steps}, but the ordinary engine does not confirm it. This is a mistake in Replicascope."
            ),
        }
    }

    /// What the search covered.
    fn within(&self) -> String {
        let counts = self
            .counts
            .into_iter()
            .zip(COUNTED)
            .filter(|(count, _)| *count > 0);
        let mut parts = Vec::from_iter(counts.map(|(count, what)| counted(count.into(), what)));
        parts.extend(self.seed.map(|seed| tr!("the draws of seed {seed}")));
        if self.timers_us > 0 {
            parts.push(tr!("timers up to {ms} ms", ms = self.timers_us / 1000));
        }
        listed(&parts)
    }

    /// What the answer says nothing about, in a sentence.
    fn left_out(&self) -> String {
        let named = |what: &LeftOut| match self.timers_us / 1000 {
            ms @ 1.. if what.needs_timers() => {
                tr!(context: "a search leaves out", "{what} after {ms} ms")
            }
            _ => what.to_string(),
        };
        let all = Vec::from_iter(
            self.left_out
                .iter()
                .filter(|what| **what != LeftOut::Script || !self.begins_with_faults())
                .map(named),
        );
        tr!("The search leaves out {things}.", things = listed(&all))
    }
}

/// What the monitor of a promise says about a run up to a moment.
pub(super) fn harm_in(found: &Arc<Scenario>, at: SimTime, promise: PromiseId) -> Option<String> {
    let mut run = run::open(Arc::clone(found), found.seed);
    run.seek(at);
    let violation = run.all_violations().iter().find(|it| it.promise == promise);
    Some(violation?.sentence.clone())
}

/// What the search knows of a puzzle.
pub fn of_outlook(outlook: Outlook, is_tested: bool) -> String {
    match outlook {
        Outlook::Open => tr!("The search is not over.").to_owned(),
        Outlook::Wins { moves } => tr!(
            "The best solution has {moves}.",
            moves = counted(moves.into(), "move")
        ),
        Outlook::Never { states } => {
            let positions = counted(states.into(), "position");
            match is_tested {
                true => tr!("The search tried all {positions}, and none breaks the promise."),
                false => tr!("The search tried all {positions}, and none even tests the promise."),
            }
        }
        Outlook::Stopped { moves, .. } => trn!(
            moves,
            "The search stopped at its limit. It knows only that {count} move can’t break the promise.",
            "The search stopped at its limit. It knows only that {count} moves can’t break the promise.",
            count = grouped(moves.into())
        ),
    }
}

/// That reads can return nothing else, as a further sentence. Empty if there are no results.
pub fn of_only_results(
    results: &[Vec<ReadResult>],
    level: &Scenario,
    shown: ValueFormat<'_>,
) -> String {
    let Some(first) = results.first() else {
        return String::new();
    };
    let mut readers = Vec::from_iter(first.iter().map(|read| level.names.client(read.op.client)));
    readers.dedup();
    let value = |read: &ReadResult| {
        let Got::Values(values) = &read.got else {
            return read.text(&level.names);
        };
        let values: Vec<_> = values.iter().map(|it| shown(read.key, *it)).collect();
        values.join(" | ")
    };
    let result = |reads: &Vec<ReadResult>| match &reads[..] {
        [only] => value(only),
        all => format!("({})", Vec::from_iter(all.iter().map(value)).join(", ")),
    };
    let results = Vec::from_iter(results.iter().map(result));
    let results = joined(&results, &|a, b| tr!("{a} or {b}"));
    let said = trn!(
        readers.len(),
        "{who} can only read {results}.",
        "{who} can only read {results}.",
        who = listed(&readers)
    );
    format!(" {said}")
}

/// A number with its noun: "1 crash", "48,210 states".
fn counted(number: u64, what: &str) -> String {
    let count = grouped(number);
    match what {
        "replica" => trn!(number, "{count} replica", "{count} replicas"),
        "write" => trn!(number, "{count} write", "{count} writes"),
        "read" => trn!(number, "{count} read", "{count} reads"),
        "crash" => trn!(number, "{count} crash", "{count} crashes"),
        "lost message" => trn!(number, "{count} lost message", "{count} lost messages"),
        "election" => trn!(number, "{count} election", "{count} elections"),
        "state" => trn!(context: "of a search", number, "{count} state", "{count} states"),
        "step" => trn!(number, "{count} step", "{count} steps"),
        "result" => trn!(number, "{count} result", "{count} results"),
        "move" => trn!(context: "in a game", number, "{count} move", "{count} moves"),
        _ => trn!(context: "in a game", number, "{count} position", "{count} positions"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_read_well() {
        assert_eq!(counted(1, "crash"), "1 crash");
        assert_eq!(counted(2, "crash"), "2 crashes");
        assert_eq!(counted(999, "state"), "999 states");
        assert_eq!(counted(1_048_210, "state"), "1,048,210 states");
    }
}
