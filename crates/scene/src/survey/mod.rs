//! How often things happen: the results of many runs of one or more designs, as a scoreboard, sentences, a table and charts.

mod against;
mod caveats;
mod cells;
mod charts;
mod designs;
pub mod figures;
mod scale;
mod scoreboard;
mod table;
#[cfg(test)]
mod tests;
mod unsure;

use narration::phrases::promises::unsure_words;
use narration::quantity::listed;
use replication::promise::Promise;
use replication::survey::{Period, Survey};
use text::language::tr_with;
use text::{msg, tr, trn};

pub use against::against;
pub use caveats::{assumptions, warnings};
pub use cells::{Cell, share};
use cells::{after, lasted, percent};
pub use charts::{CurvePaths, DesignChart, IntervalBar, Plot, Reading, charts};
pub use designs::{DESIGNS, designs, reads_go_to};
pub use scale::Tick;
pub use scoreboard::{SCORES, Score, ScoreRow, Scoreboard, scoreboard};
pub use table::{RowGroup, SurveyRow, shows_failures, table};
pub use unsure::{mark_unsure, unsure_in};

/// What stands beside a time or an outage whose preset has not met its server.
pub const UNCHECKED: &str = msg!("not checked against a real server");

/// What the runs say about these settings, in a few sentences. If there are several settings, all sentences are about
/// the same moment. Empty until a run has come to its end.
///
/// If the scenario is about promises that are `unjudged` by a survey, or if some are `unsure`, it can't say that none is broken.
pub fn sentences(
    survey: &Survey,
    all: &[&Survey],
    unjudged: &[Promise],
    unsure: &[Promise],
) -> Vec<String> {
    let runs = survey.ended.whole;
    if runs == 0 {
        return Vec::new();
    }
    let worst = survey.promises.iter().filter(|stats| stats.runs.hits > 0);
    // These two break together with most others, which say more. Of several, the first one counts.
    let is_wide = |promise| matches!(promise, Promise::Linearizable | Promise::Causal);
    let worst = worst
        .rev()
        .max_by_key(|stats| (!is_wide(stats.promise), stats.runs.hits));
    let promise = match worst {
        Some(stats) => {
            let (broken, range) = percent(stats.runs.estimate());
            Some(tr!(
                "“{promise}” is broken in {broken} of the runs ({range}).",
                promise = tr(stats.promise.title())
            ))
        }
        None => (survey.promises.len() == Promise::STANDARD.len()
            && unjudged.is_empty()
            && unsure.is_empty())
        .then(|| {
            trn!(
                runs,
                "No promise is broken in {runs} run.",
                "No promise is broken in {runs} runs."
            )
        }),
    };
    let failed = [
        (msg!("{percent} of writes"), &survey.failed_writes),
        (msg!("{percent} of reads"), &survey.failed_reads),
    ];
    let failed = failed
        .into_iter()
        .filter(|(_, failed)| survey.asked.latencies && failed.hits > 0);
    let failed =
        failed.map(|(what, failed)| tr_with(what, &[("percent", &percent(failed.estimate()).0)]));
    let failed = listed(&failed.collect::<Vec<String>>());
    let failed = (!failed.is_empty()).then(|| {
        let length = if survey.has_faults() {
            tr!("That share depends on how long the runs are.")
        } else {
            ""
        };
        text::language::sentences(&[
            &tr!("{failed} fail: they are refused or get no answer."),
            length,
        ])
    });
    let sentences = [promise, unsure_words(unsure)]
        .into_iter()
        .chain(of_reads(survey, all));
    sentences.chain([failed]).flatten().collect()
}

/// Sentences about stale reads.
fn of_reads(survey: &Survey, all: &[&Survey]) -> [Option<String>; 3] {
    let period = survey.main_period();
    let seen = survey.seen(period);
    let reads = seen.any_reads;
    let curves: Vec<_> = all
        .iter()
        .map(|survey| survey.seen(period).any_reads)
        .collect();
    let told = reads
        .comparable_point(&curves)
        .filter(|_| seen.stale.hits > 0);
    let later = told.as_ref().and_then(|told| {
        let worst = reads.worst_from(told.to_us + 1)?;
        (worst.share.low > told.share.high).then(|| {
            let (missed, range) = percent(Some(worst.share));
            let after = after(&worst);
            if worst.is_of_outages() {
tr!("Later reads can be worse: {after} after it, {missed} miss it ({range}), mostly during outages.")
} else {
tr!("Later reads can be worse: {after} after it, {missed} miss it ({range}).")
}
        })
    });
    let stale = match told {
        Some(point) => {
            let (missed, range) = percent(Some(point.share));
            let after = after(&point);
            Some(tr!(
                "A read {after} after anybody’s write misses it in {missed} of cases ({range})."
            ))
        }
        None => (seen.stale.tests > 0)
            .then(|| tr!("No read missed a write that was “done” before it began.").to_owned()),
    };
    let failed = survey.seen(Period::AfterFault).stale.estimate();
    let failed = failed
        .filter(|_| period == Period::Usual && survey.stale.hits > 0)
        .map(|stale| {
            let (missed, _) = percent(Some(stale));
            tr!("That holds until something fails. After that, {missed} of reads miss a write.")
        });
    [stale, later, failed]
}
