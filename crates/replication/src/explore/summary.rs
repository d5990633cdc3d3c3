//! Describes the answer of a search as text.
//!
//! There are two kinds of search: one for a counterexample (a run that breaks a consistency guarantee), and one that lists all
//! possible results. Some searches cover the random draws of only one seed.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use text::language::{is_translating, listed, sentences};
use text::number::grouped;
use text::{tr, trn};

use super::draws::depends_on_seed;
use super::{Answer, Bounds, FaultBounds, LeftOut, Limit, OutcomeSearch, Progress};
use crate::primitives::time::SimTime;
use crate::promise::Promise;
use crate::run;
use crate::scenario::{ClientOperation, ClientWorkload, Scenario};

/// What a search has found, and what it covered. It can be sent to another thread, which writes the text in its own
/// language.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Summary {
    end: Status,
    /// The size of the scenario and of the bounds: one count for each noun in [`COUNTED`].
    counts: [u32; 6],
    /// The seed, if the search covers only that seed's random draws.
    seed: Option<u64>,
    /// The time up to which timers fire.
    timers_us: u64,
    left_out: Vec<LeftOut>,
    states: u32,
    /// The length of the counterexample. Without one, the length up to which all runs were tried.
    steps: u32,
    /// When the counterexample reaches the violation.
    at_us: u64,
    /// The description of the violation in the counterexample. The field's name is part of the serialised form.
    harm: Option<String>,
    /// The limit at which the search stopped.
    limit: Option<Limit>,
    /// Whether the ordinary engine confirms all runs that were found.
    is_confirmed: bool,
}

/// The status of a search. The first six belong to a search for a counterexample, the others to a list of results.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Status {
    Broken,
    /// No run breaks the guarantee.
    Never,
    /// In no run does anything happen that could break it.
    Untested,
    Stopped,
    /// The search for a counterexample is not over.
    Open,
    /// Nothing was found, but only the random draws of one seed were covered.
    NotWithOneSeed,
    /// The search for results is not over.
    Listing,
    /// A result did not fit into its list.
    Full,
    /// The listing was stopped before it had seen all states.
    CutShort,
    Complete,
    /// The lists are complete for the random draws of one seed.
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
            let ClientWorkload::Steps(steps) = &client.workload else {
                continue;
            };
            for step in steps {
                match step.act.operation {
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
            end: Status::Open,
            counts: [
                replicas,
                writes,
                reads,
                crashes.into(),
                lost.into(),
                elections.into(),
            ],
            seed: depends_on_seed(scenario, bounds).then_some(bounds.seed),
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

    /// Summarises a search for a counterexample. `harm` is the monitor's description of the violation.
    pub(super) fn of_answer(
        scenario: &Scenario,
        bounds: &Bounds,
        answer: &Answer,
        progress: &Progress,
        harm: Option<String>,
    ) -> Self {
        let mut summary = Summary::new(scenario, bounds, progress);
        summary.end = match answer {
            Answer::Broken(found) => {
                (summary.steps, summary.at_us) = (found.steps, found.at.0);
                (summary.harm, summary.is_confirmed) = (harm, found.is_confirmed);
                Status::Broken
            }
            Answer::Never => Status::Never,
            Answer::Untested => Status::Untested,
            Answer::Stopped(limit) => {
                summary.limit = Some(*limit);
                Status::Stopped
            }
            Answer::Open if progress.is_over => Status::NotWithOneSeed,
            Answer::Open => Status::Open,
        };
        summary
    }

    /// Summarises a search for all results. `is_full` means that a result did not fit into its list.
    pub(super) fn of_outcomes(
        outcomes: &OutcomeSearch,
        scenario: &Scenario,
        bounds: &Bounds,
        is_full: bool,
    ) -> Self {
        let progress = outcomes.progress();
        let runs = outcomes.reads().iter().map(|possible| &possible.run);
        let mut runs = runs.chain(outcomes.finals().iter().map(|possible| &possible.run));
        Summary {
            end: match outcomes.limit() {
                _ if !progress.is_over => Status::Listing,
                Some(_) if is_full => Status::Full,
                Some(_) => Status::CutShort,
                None if !outcomes.is_exhausted => Status::CutShort,
                None if outcomes.is_complete() => Status::Complete,
                None => Status::OfOneSeed,
            },
            limit: outcomes.limit(),
            is_confirmed: runs.all(|run| run.is_confirmed),
            ..Summary::new(scenario, bounds, &progress)
        }
    }

    /// Translates the monitor's description into the language of this thread. `found` is the run that breaks the
    /// promise.
    #[must_use]
    pub fn translated(mut self, found: &Arc<Scenario>, promise: Promise) -> Self {
        if is_translating() {
            self.harm = violation_text(found, SimTime(self.at_us), promise).or(self.harm);
        }
        self
    }

    /// The answer in a few sentences.
    pub fn sentence(&self) -> String {
        let (setup, states) = (self.coverage(), counted(self.states.into(), "state"));
        let steps = counted(self.steps.into(), "step");
        let covered = tr!("Every run of up to {steps} was tried: {states}.");
        let limit = match self.limit {
            Some(Limit::States) => tr!("the limit on states"),
            Some(Limit::Memory) => tr!("the limit on memory"),
            Some(Limit::Steps) => tr!("the limit on steps"),
            None => "",
        };
        let (first, second) = match self.end {
            Status::Broken => return self.counterexample_text(&steps),
            Status::Never => (
                tr!("No order of events breaks this with {setup}: {states}, all of them."),
                self.left_out_text(),
            ),
            Status::Untested => (
                tr!("No order of events even tests this with {setup}: {states}, all of them."),
                self.left_out_text(),
            ),
            Status::Stopped => (
                tr!(
                    "Nothing found with {setup}, but the search stopped at {limit}. So it may still happen."
                ),
                covered,
            ),
            Status::Open => (tr!("Nothing found yet with {setup}."), covered),
            Status::NotWithOneSeed => (
                tr!(
                    "Nothing found with {setup}: {states}. With another seed, it may still happen."
                ),
                self.left_out_text(),
            ),
            Status::Listing => (
                tr!("More results may follow with {setup}: {states} so far."),
                String::new(),
            ),
            Status::Full => (
                tr!(
                    "More results are possible with {setup}: a list has at most {results}.",
                    results = counted(OutcomeSearch::RESULTS_MAX as u64, "result")
                ),
                String::new(),
            ),
            Status::CutShort if self.limit.is_some() => (
                tr!(
                    "More results may be possible with {setup}: the search stopped at {limit}, after {states}."
                ),
                String::new(),
            ),
            Status::CutShort => (
                tr!(
                    "More results may be possible with {setup}: the search was stopped after {states}."
                ),
                String::new(),
            ),
            Status::Complete => (
                tr!("No other result is possible with {setup}: {states}, all of them."),
                self.left_out_text(),
            ),
            Status::OfOneSeed => (
                tr!("These are all results with {setup}: {states}. Another seed may give more."),
                self.left_out_text(),
            ),
        };
        let warning = if self.is_confirmed {
            ""
        } else {
            tr!(
                "The ordinary engine does not confirm all of them. This is a mistake in Replicascope."
            )
        };
        let script_note = if self.must_mention_script() {
            tr!("The search leaves out the crashes, cuts and other events that this file plans.")
        } else {
            ""
        };
        sentences(&[script_note, &first, &second, warning])
    }

    /// Whether the answer is that nothing was found, and the file has faults that were not tried.
    fn must_mention_script(&self) -> bool {
        matches!(
            self.end,
            Status::Never | Status::Untested | Status::Stopped | Status::NotWithOneSeed
        ) && self.left_out.contains(&LeftOut::Script)
    }

    fn counterexample_text(&self, steps: &str) -> String {
        let can = match self.steps {
            0 => tr!("This can happen: the file’s own run shows it.").to_owned(),
            _ => tr!("This can happen. The shortest run has {steps}."),
        };
        match &self.harm {
            Some(harm) => sentences(&[&can, harm]),
            // Only the CLI looks for two leaders, so this text needs no translation.
            None if self.is_confirmed => {
                let at = self.at_us / 1000;
                format!("{can} In its scenario, two leaders may say “done” at {at} ms.")
            }
            None => tr!(
                "The search found a run of {steps}, but the ordinary engine does not confirm it. This is a mistake in Replicascope."
            ),
        }
    }

    /// Lists what the search covered: the counts, the seed and the timers.
    fn coverage(&self) -> String {
        let counts = self.counts.into_iter().zip(COUNTED);
        let counts = counts.filter(|(count, _)| *count > 0);
        let mut parts = Vec::from_iter(counts.map(|(count, what)| counted(count.into(), what)));
        parts.extend(self.seed.map(|seed| tr!("the draws of seed {seed}")));
        if self.timers_us > 0 {
            parts.push(tr!("timers up to {ms} ms", ms = self.timers_us / 1000));
        }
        listed(&parts)
    }

    /// A sentence that lists what the search leaves out.
    fn left_out_text(&self) -> String {
        let describe = |what: &LeftOut| match self.timers_us / 1000 {
            ms @ 1.. if what.needs_timers() => {
                tr!(context: "a search leaves out", "{what} after {ms} ms")
            }
            _ => what.to_string(),
        };
        let all = Vec::from_iter(
            self.left_out
                .iter()
                .filter(|what| **what != LeftOut::Script || !self.must_mention_script())
                .map(describe),
        );
        tr!("The search leaves out {things}.", things = listed(&all))
    }
}

/// The monitor's description of the first violation of a promise, in a run up to a moment.
pub(super) fn violation_text(
    found: &Arc<Scenario>,
    at: SimTime,
    promise: Promise,
) -> Option<String> {
    let mut run = run::open(Arc::clone(found), found.seed);
    run.seek(at);
    let mut violations = run.violations().iter();
    let violation = violations.find(|violation| violation.promise == promise);
    Some(violation?.sentence.clone())
}

/// A number with its noun: "1 crash", "48,210 states".
pub(super) fn counted(number: u64, what: &str) -> String {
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
