//! The scoreboard of surveys (statistics over many runs): five numbers for each design that is compared, and a headline about them.
//!
//! A *design* is a scenario. It is *safe* if no run had a stale read, a lost write or an overwritten write. A *promise* is a
//! consistency guarantee.

use narration::quantity::duration;
use replication::promise::Promise;
use replication::survey::{LatencyKind, Period, Proportion, Survey};
use text::{msg, tr, trn};

use super::cells::{latency_cell, rounded_percent};
use super::charts::slowest_latency;

/// The titles of the columns. Less is always better.
pub const SCORE_TITLES: [&str; 5] = [
    msg!("Stale reads"),
    msg!("A write takes"),
    msg!("Writes lost by a failure"),
    msg!("Writes overwritten in a conflict"),
    msg!("No writes for"),
];

/// With fewer runs than this, no score says "none", and the headline has no verdict. This many runs without a problem show that it
/// occurs in fewer than one run in ten, with a confidence of 95 %.
const RUNS_MIN: u64 = 30;

/// The scores of all designs.
#[derive(Clone, Debug, PartialEq)]
pub struct Scoreboard {
    /// What the runs have shown. It says nothing about runs that were not made.
    pub headline: String,
    /// A sentence about how much slower the writes of the fastest safe design are. Empty unless the difference is significant.
    pub latency_cost: String,
    /// A row for each design.
    pub rows: Vec<ScoreRow>,
}

/// The scores of one design.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoreRow {
    /// A score for each of [`SCORE_TITLES`].
    pub scores: [Score; SCORE_TITLES.len()],
    /// The seed of a run with the worst kind of problem, and the guarantee that it breaks. An outage breaks none.
    pub worst_run: Option<(u64, Option<Promise>)>,
}

/// One cell of the scoreboard.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Score {
    /// The value, such as "22 %". Empty if no run has measured it.
    pub value: String,
    /// The text after the value, such as "of runs".
    pub note: String,
    /// Whether the problem was looked for, and did not occur.
    pub is_clean: bool,
    /// The length of the bar, in percent of the longest one in its column.
    pub bar: f64,
}

/// Returns the scoreboard. The slices have one entry for each design. `unsure` lists the promises that no simulated run has broken,
/// but that the real system can break.
pub fn scoreboard(surveys: &[&Survey], names: &[&str], unsure: &[Vec<Promise>]) -> Scoreboard {
    let row = |survey: &&Survey| {
        let mut scores = [
            stale_score(survey),
            latency_score(survey),
            lost_score(survey),
            overwritten_score(survey),
            outage_score(survey),
        ];
        for score in &mut scores {
            if score.is_clean && survey.seeds.len() < RUNS_MIN {
                *score = Score::default();
            }
        }
        let worst = worst_run(survey);
        ScoreRow {
            scores,
            worst_run: worst,
        }
    };
    let mut rows: Vec<ScoreRow> = surveys.iter().map(row).collect();
    // A clean score says "unsure" instead if its promise is one of the unsure ones.
    let mut is_unsure = false;
    for (row, unsure) in rows.iter_mut().zip(unsure) {
        let [stale, _, lost, overwritten, _] = &mut row.scores;
        for (score, promise) in [
            (stale, Promise::Linearizable),
            (lost, Promise::NoAckedWriteLost),
            (overwritten, Promise::NoSilentOverwrite),
        ] {
            if score.is_clean && unsure.contains(&promise) {
                *score = Score {
                    value: tr!("unsure").to_owned(),
                    ..Score::default()
                };
                is_unsure = true;
            }
        }
    }
    // Scales the bars of each column, so that the longest one is 100.
    for column in 0..SCORE_TITLES.len() {
        let bars = rows.iter().map(|row| row.scores[column].bar);
        let longest = bars.fold(f64::MIN_POSITIVE, f64::max);
        for row in &mut rows {
            row.scores[column].bar = row.scores[column].bar / longest * 100.0;
        }
    }
    let has_enough_runs = surveys.iter().all(|survey| survey.seeds.len() >= RUNS_MIN);
    let (headline, price) = if !has_enough_runs {
        (tr!("Making the first runs…").to_owned(), None)
    } else if is_unsure {
        let headline = tr!("Unsure: a real system can do worse than these runs.");
        (headline.to_owned(), None)
    } else {
        (headline(&rows), price_of_safety(&rows, surveys, names))
    };
    Scoreboard {
        headline,
        latency_cost: price.unwrap_or_default(),
        rows,
    }
}

impl ScoreRow {
    /// The scores for stale reads, lost writes and overwritten writes.
    fn anomalies(&self) -> [&Score; 3] {
        let [stale, _, lost, overwritten, _] = &self.scores;
        [stale, lost, overwritten]
    }

    /// Whether no read was stale, and no write was lost or overwritten.
    fn is_safe(&self) -> bool {
        self.anomalies().iter().all(|score| score.is_clean)
    }
}

fn headline(rows: &[ScoreRow]) -> String {
    let is_measured = |row: &ScoreRow| row.anomalies().iter().all(|score| !score.value.is_empty());
    let clean = rows.iter().filter(|row| row.is_safe()).count();
    let headline = match (rows, clean) {
        _ if !rows.iter().all(is_measured) => {
            tr!("These runs have too few reads or writes for a verdict.")
        }
        ([only], _) => match only.anomalies().map(|score| !score.is_clean) {
            // Whether there were stale reads, lost writes and overwritten writes.
            [false, false, false] => tr!("This design had no stale read and kept every write."),
            [false, true, _] => tr!("This design had no stale read, but it lost writes."),
            [false, false, true] => tr!("This design had no stale read, but it overwrote writes."),
            [true, false, false] => tr!("This design had stale reads, but it kept every write."),
            [true, true, _] => tr!("This design had stale reads, and it lost writes."),
            [true, false, true] => tr!("This design had stale reads, and it overwrote writes."),
        },
        (_, 0) => tr!("Each of these had stale reads, or did not keep every write."),
        (_, 1) => tr!("Only one of these had no stale read and kept every write."),
        _ if clean == rows.len() => tr!("All of these had no stale read and kept every write."),
        _ => {
            return trn!(
                clean,
                "{clean} of these had no stale read and kept every write.",
                "{clean} of these had no stale read and kept every write."
            );
        }
    };
    headline.to_owned()
}

/// Compares the writes of the fastest [safe](ScoreRow::is_safe) design with those of the fastest of all.
fn price_of_safety(rows: &[ScoreRow], surveys: &[&Survey], names: &[&str]) -> Option<String> {
    let medians = surveys.iter().enumerate().filter_map(|(index, survey)| {
        let [median, _] = slowest_latency(survey, LatencyKind::Writes);
        Some((index, median?))
    });
    let fastest = |only_safe: bool| {
        let candidates = medians
            .clone()
            .filter(|(index, _)| !only_safe || rows[*index].is_safe());
        candidates.min_by_key(|(_, median)| median.value as u64)
    };
    let ((safe, safe_median), (best, best_median)) = (fastest(true)?, fastest(false)?);
    let [takes, not] = [safe, best].map(|index| {
        let [_, write_latency, ..] = &rows[index].scores;
        &write_latency.value
    });
    let design = names[safe];
    let is_slower = safe_median.low > best_median.high && takes != not;
    let safe_count = rows.iter().filter(|row| row.is_safe()).count();
    is_slower.then(|| match safe_count {
        1 => tr!("“{design}” pays for it: a write takes {takes}, not {not}."),
        _ => tr!(
            "Even the fastest of them, “{design}”, pays for it: a write takes {takes}, not {not}."
        ),
    })
}

/// The higher of the shares before and after a fault. A share of whole runs would depend on how long they are.
fn stale_score(survey: &Survey) -> Score {
    let [before, after] =
        [Period::Usual, Period::AfterFault].map(|period| survey.stale_reads_in(period).stale);
    let value = |share: &Proportion| share.estimate().map_or(0.0, |estimate| estimate.value);
    if survey.stale.hits == 0 {
        share_score(&survey.stale, "")
    } else if value(after) > value(before) {
        share_score(after, tr!("after the fault"))
    } else if survey.has_reads_after_faults() {
        share_score(before, tr!("before the fault"))
    } else {
        share_score(before, "")
    }
}

/// The median until something fails, in the slowest region.
fn latency_score(survey: &Survey) -> Score {
    let [median, _] = slowest_latency(survey, LatencyKind::Writes);
    Score {
        value: latency_cell(survey, median).value,
        bar: median.map_or(0.0, |median| median.value),
        ..Score::default()
    }
}

/// The share of runs in which a failure loses an acknowledged write. Each run has one failure, so this is a share of failures.
fn lost_score(survey: &Survey) -> Score {
    let note = tr!(context: "after a percentage", "of runs");
    share_score(&survey.lost_writes.some, note)
}

/// The share of acknowledged writes that a conflict discards. A share of runs would depend on how long they are.
fn overwritten_score(survey: &Survey) -> Score {
    let note = tr!(context: "after a percentage", "of writes");
    share_score(&survey.dropped, note)
}

/// The longest outage of a run: the median of the runs that have one.
fn outage_score(survey: &Survey) -> Score {
    let runs = &survey.longest_outage_us;
    let Some(us) = runs.typical() else {
        return share_score(&runs.some, "");
    };
    Score {
        value: if runs.is_lower_bound(us) {
            format!("≥ {}", duration(us))
        } else {
            duration(us)
        },
        note: if runs.some.hits < runs.some.tests
            && let Some(estimate) = runs.some.estimate()
        {
            tr!("in {percent} of runs", percent = rounded_percent(estimate))
        } else if survey.premises.client_regions > 1 {
            tr!("in one region").to_owned()
        } else {
            String::new()
        },
        is_clean: false,
        bar: us as f64,
    }
}

fn share_score(share: &Proportion, note: &str) -> Score {
    let runs = share.runs;
    match share.estimate() {
        None => Score::default(),
        Some(_) if share.hits == 0 => Score {
            value: tr!(context: "no outage or loss", "none").to_owned(),
            note: trn!(runs, "in {runs} run", "in {runs} runs"),
            is_clean: true,
            bar: 0.0,
        },
        Some(estimate) => Score {
            value: rounded_percent(estimate),
            note: note.to_owned(),
            is_clean: false,
            bar: estimate.value,
        },
    }
}

/// Returns the run that lost the most writes. Else one with a conflict, one with a stale read, or that with the longest outage.
fn worst_run(survey: &Survey) -> Option<(u64, Option<Promise>)> {
    let first_seed = |share: &Proportion| share.seeds.seeds().first().copied();
    let examples = [
        (
            survey.lost_writes.worst.map(|run| run.seed),
            Some(Promise::NoAckedWriteLost),
        ),
        (
            first_seed(&survey.dropped),
            Some(Promise::NoSilentOverwrite),
        ),
        (
            first_seed(&survey.missed_own),
            Some(Promise::ReadYourWrites),
        ),
        (first_seed(&survey.stale), Some(Promise::Linearizable)),
        (survey.longest_outage_us.worst.map(|run| run.seed), None),
    ];
    let mut examples = examples.into_iter();
    examples.find_map(|(seed, promise)| Some((seed?, promise)))
}
