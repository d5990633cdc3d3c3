//! `replicascope fixes`: for each broken promise of a run, tries the known fixes on that run, with many seeds and other timings.
//!
//! A *promise* is a consistency guarantee, and a *fix* is a change of settings. A *trial* is one run in detail. A *preset* is the
//! settings of a real system, and the *advice* is the short default output, with only the recommended fixes.

mod advice;
pub mod command;
mod lookahead;
mod outage;
mod progress;

use std::sync::Arc;

use narration::{FixRow, fix_rows};
use replication::fixes::{
    self, Comparison, Finding, Fix, FixSearch, InSystem, RealSystem, Seeds, SiblingPile, Trial,
    price_changes,
};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use replication::warning::beyond_the_model;
use serde::Serialize;
use serde_json::{Value as Json, json};

use crate::output::report::{ByPromise, state_name, test_counts};
use crate::output::violation::Explainer;
use crate::output::{BAD, FAINT, GOOD, TITLE, Text, UNSURE};
use crate::run_to_end;
use crate::runner::Runner;

pub use advice::advise;
use lookahead::Lookahead;
use outage::Outage;
use progress::SearchProgress;

/// The full report: every fix that was tried for a run.
#[derive(Debug, Serialize)]
pub struct Fixes {
    /// The scenario's title.
    pub scenario: String,
    /// The seed.
    pub seed: u64,
    /// A warning if the preset's times were not checked against a real server, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
    /// The promises that the real system can break in a way that the model leaves out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub beyond_the_model: Vec<Promise>,
    /// The run without any fix.
    pub before: Trial,
    /// How each of the promises below fares under other seeds without any change.
    pub before_seeds: ByPromise<Seeds>,
    /// What was tried, for each broken promise that was asked for. The advice comes first.
    pub tried: ByPromise<Vec<FixReport>>,
    /// Siblings that pile up. That breaks no promise, so it is left out if only one promise was asked for.
    pub siblings: Option<Pile>,
    /// Requests that fail or stall. That breaks no promise either.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outage: Option<Outage>,
    /// The promise that was asked for, if it was only one.
    #[serde(skip)]
    asked: Option<Promise>,
}

/// Siblings (concurrent values of one key) that keep piling up, and the fix for that.
#[derive(Debug, Serialize)]
pub struct Pile {
    #[serde(flatten)]
    pile: SiblingPile,
    /// The fix as settings of the scenario's real system.
    in_system: Vec<InSystem>,
}

/// A fix, and what it did.
#[derive(Debug, Serialize)]
pub struct FixReport {
    /// The fix.
    pub fix: Fix,
    /// What it did to this run, in words.
    pub comparison: Comparison,
    /// The run with the fix.
    pub after: Trial,
    /// The overall result, other seeds included.
    pub finding: Finding,
    /// The finding as a sentence.
    pub verdict: String,
    /// Whether the short advice lists this fix.
    pub advised: bool,
    /// If it stops all writes under some fault: "safe, but writes wait while B is down".
    pub outage: Option<String>,
    /// What can still break the promise, although the fix repairs this run.
    pub remark: Option<&'static str>,
    /// How the promise fares with it under other seeds.
    pub seeds: Seeds,
    /// A timing with which it breaks the promise, if only that shows it.
    pub other_timing: Option<OtherTiming>,
    /// The real system of the scenario's preset, if it does not have this fix.
    pub not_in: Option<String>,
    /// The fix as settings of that system, if they are known.
    pub in_system: Vec<InSystem>,
    /// Promises that it breaks under other seeds, at least twice as often as they are broken without it.
    pub breaks: Vec<Promise>,
    /// What the fix costs, with a phrase for each difference.
    pub price: Vec<String>,
    /// The result as the web app displays it.
    #[serde(skip)]
    row: FixRow,
}

/// A run that breaks the promise in spite of a fix.
#[derive(Debug, Serialize)]
pub struct OtherTiming {
    /// The timing in words.
    pub when: String,
    /// The changes that give the scenario this timing. They come after those of the fix.
    pub changes: Vec<(String, Json)>,
    /// The seed.
    pub seed: u64,
}

impl Fixes {
    /// Tries the known fixes for each broken promise, or only for the given one.
    pub fn of(
        scenario: &Arc<Scenario>,
        system: &RealSystem,
        seed: u64,
        asked: Option<Promise>,
    ) -> Self {
        // Make sure that the promise is monitored, and run the scenario without any fix.
        let scenario = &watching(scenario, asked);
        let before = explained_trial(scenario, seed);
        let (mut before_seeds, mut tried) = (Vec::new(), Vec::new());
        let mut search: Option<FixSearch> = None;
        let broken = broken_promises(&before, asked);
        let mut lookahead = Lookahead::new(Runner::default(), &broken);
        for promise in broken {
            // One search serves all promises in turn.
            let search = search.get_or_insert_with(|| FixSearch::new(scenario, seed, promise));
            search.turn_to(promise);
            search_until(search, &mut lookahead, |_| false);
            before_seeds.push((promise, search.before_seeds()));
            tried.push((promise, fix_reports(search, scenario, &before)));
        }
        let (mut siblings, mut outage) = (None, None);
        if asked.is_none() {
            siblings = Pile::of(scenario, system, seed, &before);
            outage = Outage::of(scenario, system, seed);
        }
        Fixes {
            siblings,
            outage,
            scenario: scenario.title.clone(),
            caveat: RealSystem::caveat(scenario),
            beyond_the_model: beyond_the_model(scenario),
            seed,
            before_seeds: ByPromise(before_seeds),
            tried: ByPromise(tried),
            before,
            asked,
        }
    }
}

/// Runs the tasks of a search until it has none left, or `is_enough`.
fn search_until(
    search: &mut FixSearch,
    lookahead: &mut Lookahead,
    is_enough: fn(&FixSearch) -> bool,
) {
    let (mut progress, mut runs) = (SearchProgress::new(), 0);
    while let Some(task) = search.next_task()
        && !is_enough(search)
    {
        progress.update(search, runs);
        search.add_result(lookahead.run(&task, search));
        // A task with 0 seeds is a trial, which is one run.
        runs += u64::from(task.seeds.max(1));
    }
}

/// The promises that a run breaks, or only the one that was asked for.
fn broken_promises(trial: &Trial, asked: Option<Promise>) -> Vec<Promise> {
    let candidates = Promise::all().filter(|promise| asked.is_none_or(|asked| asked == *promise));
    Vec::from_iter(candidates.filter(|promise| trial.of(*promise).state == State::Broken))
}

/// Returns the scenario, changed if necessary so that it monitors the promise that was asked for.
fn watching(scenario: &Arc<Scenario>, asked: Option<Promise>) -> Arc<Scenario> {
    let unwatched = asked.filter(|asked| !scenario.watches(*asked));
    let changed = unwatched.and_then(|asked| {
        let watched = scenario.promises().filter(|promise| !promise.is_standard());
        let watched = Vec::from_iter(watched.chain([asked]));
        scenario.with("/watch", json!(watched)).ok()
    });
    changed.map_or_else(|| Arc::clone(scenario), Arc::new)
}

/// The result of the unchanged run, with the same explanations as `replicascope run` gives.
fn explained_trial(scenario: &Arc<Scenario>, seed: u64) -> Trial {
    let run = run_to_end(scenario, seed);
    let (mut trial, mut explainer) = (Trial::of_run(run.as_ref()), Explainer::of(run.as_ref()));
    for (verdict, promise) in trial.promises.iter_mut().zip(Promise::all()) {
        verdict.first = explainer.first(promise).map(|first| first.sentence);
    }
    trial
}

fn fix_reports(search: &FixSearch, scenario: &Scenario, before: &Trial) -> Vec<FixReport> {
    let tried = search.tried().into_iter().zip(fix_rows(search));
    let tried = tried.map(|(tried, row)| {
        let comparison = fixes::compare(before, tried.after, search.promise());
        let [price_before, price_after] = &tried.prices;
        let other_timing = search.other_timing(tried.number);
        let other_timing = other_timing.zip(tried.fix.applied_to(scenario).ok());
        FixReport {
            other_timing: other_timing.map(|((timing, seed), changed)| OtherTiming {
                when: timing.to_string(),
                changes: timing.changes(&changed),
                seed,
            }),
            not_in: search.lacking_system(tried.number),
            in_system: search.in_system(tried.number),
            price: price_changes(price_before, price_after),
            fix: tried.fix.clone(),
            after: tried.after.clone(),
            finding: tried.finding,
            verdict: row.verdict.clone(),
            advised: row.is_recommended,
            outage: search.outage(tried.number),
            remark: search.remark(tried.number),
            seeds: tried.seeds,
            breaks: tried.breaks,
            comparison,
            row,
        }
    });
    tried.collect()
}

impl Fixes {
    /// The report for people. Without `lists_all`, it omits the cures of an outage that are not advised.
    pub fn text(&self, lists_all: bool) -> Text {
        let mut text = Text::default();
        text.styled(TITLE, &self.scenario);
        writeln!(text, "\nseed {}", self.seed);
        if let Some(caveat) = &self.caveat {
            writeln!(text, "\n{caveat}");
        }
        if self.tried.0.is_empty() && self.siblings.is_none() {
            writeln!(text, "\n{}", self.why_nothing_tried());
        }
        let mut explained: Vec<(&str, &String)> = Vec::new();
        for ((promise, tried), (_, seeds)) in self.tried.0.iter().zip(&self.before_seeds.0) {
            let verdict = self.before.of(*promise);
            writeln!(text);
            text.styled(TITLE, promise.title());
            let counts = test_counts(verdict.checked.into(), verdict.violations.into());
            writeln!(text, ": {counts}");
            if let Some(first) = &verdict.first {
                match explained.iter().find(|(_, other)| *other == first) {
                    Some((title, _)) => writeln!(text, "For what happened, see “{title}”."),
                    None => writeln!(text, "{first}"),
                }
                explained.push((promise.title(), first));
            }
            write!(text, "as it is: broken in {}", seeds.share(seeds.broken));
            if (seeds.tried as usize) < fixes::SEEDS {
                writeln!(text, "; the runs are too large to try more")
            } else {
                writeln!(text)
            }
            if tried.is_empty() {
                writeln!(
                    text,
                    "  none of the fixes that Replicascope knows fits this file"
                );
            }
            tried.iter().for_each(|tried| tried.write(&mut text));
        }
        if let Some(pile) = &self.siblings {
            pile.write(&mut text);
        }
        if let Some(outage) = &self.outage {
            outage.write(&mut text, lists_all);
        }
        text
    }

    fn why_nothing_tried(&self) -> String {
        let is_asked = |promise: &&Promise| self.asked.is_none_or(|asked| asked == **promise);
        if let Some(promise) = self.beyond_the_model.iter().find(is_asked) {
            format!(
                "{} is unsure: the real system can break it, but this run does not, so no fix can be tried",
                promise.title()
            )
        } else if let Some(promise) = self.asked {
            let (title, state) = (promise.title(), state_name(self.before.of(promise).state));
            format!("{title} is not broken but {state}: there is nothing to fix")
        } else if self.outage.is_some() {
            "No standard promise is broken.".to_owned()
        } else {
            "no standard promise is broken: there is nothing to fix".to_owned()
        }
    }
}

impl Pile {
    fn of(
        scenario: &Arc<Scenario>,
        system: &RealSystem,
        seed: u64,
        before: &Trial,
    ) -> Option<Self> {
        let pile = SiblingPile::of(scenario, seed, before)?;
        Some(Pile {
            in_system: system.support_for(&pile.fix),
            pile,
        })
    }

    fn write(&self, text: &mut Text) {
        let pile = &self.pile;
        writeln!(text);
        text.styled(TITLE, "Siblings pile up");
        writeln!(text, ": {} ends with {} values", pile.key, pile.values);
        writeln!(text, "{}", pile.fix.why);
        write!(text, "  ");
        text.label(GOOD, "helps", 10);
        writeln!(text, "{}", pile.fix.name);
        let (left, runs) = (pile.values_with_fix, pile.runs);
        writeln!(
            text,
            "            It ends with at most {left} in {runs} runs"
        );
        for in_system in &self.in_system {
            writeln!(text, "            {in_system}");
        }
    }
}

impl FixReport {
    fn write(&self, text: &mut Text) {
        let row = &self.row;
        let result = [
            &row.verdict,
            &row.remark,
            &row.breaks,
            &row.unavailable_note,
        ]
        .into_iter();
        let details = result
            .chain(&row.instructions)
            .chain((row.finding <= Finding::Unproven).then_some(&row.cost))
            .chain(&self.price)
            .chain(&row.final_values);
        write_row(text, row, details);
    }
}

/// Writes the finding of a fix, its name, and a line for each detail that is not empty.
fn write_row<'a>(text: &mut Text, row: &'a FixRow, details: impl IntoIterator<Item = &'a String>) {
    write_heading(text, row);
    let details = [&row.outage].into_iter().chain(details);
    for detail in details.filter(|detail| !detail.is_empty()) {
        writeln!(text, "            {detail}");
    }
}

/// Writes the line with the finding of a fix and its name.
fn write_heading(text: &mut Text, row: &FixRow) {
    let (style, word) = match row.finding {
        Finding::Holds if !row.outage.is_empty() && row.is_safe => (UNSURE, "safe"),
        Finding::Holds if !row.outage.is_empty() => (UNSURE, "holds"),
        Finding::Holds => (GOOD, "holds"),
        Finding::HoldsBut => (UNSURE, "but"),
        Finding::Unproven => (UNSURE, "unproven"),
        Finding::Luck => (UNSURE, "luck"),
        Finding::Broken => (BAD, "BROKEN"),
        Finding::Untested => (FAINT, "not shown"),
    };
    write!(text, "  ");
    text.label(style, word, 10);
    writeln!(text, "{}", row.name);
}
