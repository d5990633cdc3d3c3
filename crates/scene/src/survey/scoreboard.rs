//! Designs at a glance: one number for each design and each question, and what these numbers say together.

use narration::quantity::duration;
use replication::promise::Promise;
use replication::survey::{Period, Proportion, Survey, Timed};
use text::{msg, tr, trn};

use super::cells::{rounded_percent, time};
use super::charts::slowest;

/// The questions. Less is always better.
pub const SCORES: [&str; 5] = [
    msg!("Stale reads"),
    msg!("A write takes"),
    msg!("Writes lost by a failure"),
    msg!("Writes overwritten in a conflict"),
    msg!("No writes for"),
];

/// With fewer runs than this, "none" gets no tick and there is no verdict. So many runs without harm show that it comes in
/// fewer than one run in ten, with a confidence of 95 %.
const RUNS_MIN: u64 = 30;

/// All designs.
#[derive(Clone, Debug, PartialEq)]
pub struct Scoreboard {
    /// What the runs have shown. It says nothing about runs that were not made.
    pub headline: String,
    /// What the best design pays for it. Empty if its writes are not certainly slower.
    pub price: String,
    /// A row for each design.
    pub rows: Vec<ScoreRow>,
}

/// One design.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoreRow {
    /// Its answer to each of [`SCORES`].
    pub scores: [Score; SCORES.len()],
    /// The seed of a run with the worst kind of harm, and the promise that this breaks. An outage breaks none.
    pub worst: Option<(u64, Option<Promise>)>,
}

/// One number.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Score {
    /// "22 %". Empty if no run has measured it.
    pub value: String,
    /// What belongs to it: "of runs".
    pub note: String,
    /// Whether it was looked for and did not happen.
    pub is_none: bool,
    /// The length of its bar, in percent of the longest one for this question.
    pub bar: f64,
}

/// The scoreboard of these surveys, which have these names. `unsure` has the promises of each that get no tick.
pub fn scoreboard(surveys: &[&Survey], names: &[&str], unsure: &[Vec<Promise>]) -> Scoreboard {
    let row = |survey: &&Survey| ScoreRow {
        scores: [stale, write, lost, overwritten, outage].map(|score| {
            let score = score(survey);
            if score.is_none && survey.seeds.len() < RUNS_MIN {
                Score::default()
            } else {
                score
            }
        }),
        worst: worst(survey),
    };
    let mut rows: Vec<ScoreRow> = surveys.iter().map(row).collect();
    let mut is_unsure = false;
    for (row, unsure) in rows.iter_mut().zip(unsure) {
        let [stale, _, lost, overwritten, _] = &mut row.scores;
        for (score, promise) in [
            (stale, Promise::Linearizable),
            (lost, Promise::NoAckedWriteLost),
            (overwritten, Promise::NoSilentOverwrite),
        ] {
            if score.is_none && unsure.contains(&promise) {
                *score = Score {
                    value: tr!("unsure").to_owned(),
                    ..Score::default()
                };
                is_unsure = true;
            }
        }
    }
    for question in 0..SCORES.len() {
        let bars = rows.iter().map(|row| row.scores[question].bar);
        let longest = bars.fold(f64::MIN_POSITIVE, f64::max);
        for row in &mut rows {
            row.scores[question].bar = row.scores[question].bar / longest * 100.0;
        }
    }
    let is_ready = surveys.iter().all(|survey| survey.seeds.len() >= RUNS_MIN);
    let (headline, price) = match is_ready {
        true if is_unsure => (
            tr!("Unsure: a real system can do worse than these runs.").to_owned(),
            None,
        ),
        true => (headline(&rows), price(&rows, surveys, names)),
        false => (tr!("Making the first runs…").to_owned(), None),
    };
    Scoreboard {
        headline,
        price: price.unwrap_or_default(),
        rows,
    }
}

impl ScoreRow {
    /// The scores for stale reads, lost writes and overwritten writes.
    fn harms(&self) -> [&Score; 3] {
        let [stale, _, lost, overwritten, _] = &self.scores;
        [stale, lost, overwritten]
    }

    /// Whether no read was stale, and no write was lost or overwritten.
    fn is_clean(&self) -> bool {
        self.harms().iter().all(|score| score.is_none)
    }
}

fn headline(rows: &[ScoreRow]) -> String {
    let is_measured = |row: &ScoreRow| row.harms().iter().all(|score| !score.value.is_empty());
    let clean = rows.iter().filter(|row| row.is_clean()).count();
    let words = match (rows, clean) {
        _ if !rows.iter().all(is_measured) => {
            tr!("These runs have too few reads or writes for a verdict.")
        }
        ([only], _) => match only.harms().map(|score| score.is_none) {
            [true, true, true] => tr!("This design had no stale read and kept every write."),
            [true, false, _] => tr!("This design had no stale read, but it lost writes."),
            [true, true, false] => tr!("This design had no stale read, but it overwrote writes."),
            [false, true, true] => tr!("This design had stale reads, but it kept every write."),
            [false, false, _] => tr!("This design had stale reads, and it lost writes."),
            [false, true, false] => tr!("This design had stale reads, and it overwrote writes."),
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
    words.to_owned()
}

/// Compares the fastest design without harm with the fastest of all.
fn price(rows: &[ScoreRow], surveys: &[&Survey], names: &[&str]) -> Option<String> {
    let medians = surveys.iter().map(|it| slowest(it, Timed::Writes)[0]);
    let medians = medians.enumerate().filter_map(|(at, it)| Some((at, it?)));
    let fastest = |only_clean: bool| {
        let open = medians
            .clone()
            .filter(|(at, _)| !only_clean || rows[*at].is_clean());
        open.min_by_key(|(_, median)| median.value as u64)
    };
    let ((clean, slow), (other, fast)) = (fastest(true)?, fastest(false)?);
    let [takes, not] = [clean, other].map(|at| &rows[at].scores[1].value);
    let design = names[clean];
    (slow.low > fast.high && takes != not).then(|| match rows.iter().filter(|row| row.is_clean()).count() {
1 => tr!("“{design}” pays for it: a write takes {takes}, not {not}."),
_ => tr!("Even the fastest of them, “{design}”, pays for it: a write takes {takes}, not {not}."),
})
}

/// The higher of the shares before and after a fault. A share of whole runs would depend on how long they are.
fn stale(survey: &Survey) -> Score {
    let [usual, after] = [Period::Usual, Period::AfterFault].map(|it| survey.seen(it).stale);
    let value = |share: &Proportion| share.estimate().map_or(0.0, |it| it.value);
    match () {
        () if survey.stale.hits == 0 => share(&survey.stale, ""),
        () if value(after) > value(usual) => share(after, tr!("after the fault")),
        () if survey.reads_after_faults() => share(usual, tr!("before the fault")),
        () => share(usual, ""),
    }
}

/// The median until something fails, in the slowest region.
fn write(survey: &Survey) -> Score {
    let [median, _] = slowest(survey, Timed::Writes);
    Score {
        value: time(survey, median).value,
        bar: median.map_or(0.0, |it| it.value),
        ..Score::default()
    }
}

/// The share of runs in which a failure loses an acknowledged write. Each run has one failure, so this is a share of failures.
fn lost(survey: &Survey) -> Score {
    share(
        &survey.lost_writes.some,
        tr!(context: "after a percentage", "of runs"),
    )
}

/// The share of acknowledged writes that a conflict discards. A share of runs would depend on how long they are.
fn overwritten(survey: &Survey) -> Score {
    share(
        &survey.dropped,
        tr!(context: "after a percentage", "of writes"),
    )
}

/// The longest outage of a run: the median of the runs that have one.
fn outage(survey: &Survey) -> Score {
    let runs = &survey.longest_outage_us;
    let Some(us) = runs.typical() else {
        return share(&runs.some, "");
    };
    Score {
        value: if runs.is_at_least(us) {
            format!("≥ {}", duration(us))
        } else {
            duration(us)
        },
        note: match () {
            () if runs.some.hits < runs.some.tests
                && let Some(estimate) = runs.some.estimate() =>
            {
                tr!("in {percent} of runs", percent = rounded_percent(estimate))
            }
            () if survey.premises.client_regions > 1 => tr!("in one region").to_owned(),
            () => String::new(),
        },
        is_none: false,
        bar: us as f64,
    }
}

fn share(of: &Proportion, note: &str) -> Score {
    match of.estimate() {
        None => Score::default(),
        Some(_) if of.hits == 0 => Score {
            value: tr!(context: "no outage or loss", "none").to_owned(),
            note: trn!(of.runs, "in {runs} run", "in {runs} runs", runs = of.runs),
            is_none: true,
            bar: 0.0,
        },
        Some(estimate) => Score {
            value: rounded_percent(estimate),
            note: note.to_owned(),
            is_none: false,
            bar: estimate.value,
        },
    }
}

/// The run that lost the most writes. Else one with a conflict, one with a stale read, or that with the longest outage.
fn worst(survey: &Survey) -> Option<(u64, Option<Promise>)> {
    let first = |share: &Proportion| share.seeds.seeds().first().copied();
    let harms = [
        (
            survey.lost_writes.worst.map(|it| it.seed),
            Some(Promise::NoAckedWriteLost),
        ),
        (first(&survey.dropped), Some(Promise::NoSilentOverwrite)),
        (first(&survey.missed_own), Some(Promise::ReadYourWrites)),
        (first(&survey.stale), Some(Promise::Linearizable)),
        (survey.longest_outage_us.worst.map(|it| it.seed), None),
    ];
    let mut harms = harms.into_iter();
    harms.find_map(|(seed, promise)| Some((seed?, promise)))
}
