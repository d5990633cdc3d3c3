//! `survey --precision`: stops a survey when the confidence intervals of its main figures are narrow enough.
//!
//! A *survey* runs a scenario under many seeds, and a *figure* is one of its metrics. A figure's *precision* is the larger
//! distance from its value to an end of its interval, relative to the value. It is checked at *checkpoints*, after fixed numbers
//! of runs. So neither the number of threads nor the other scenarios change where a survey stops. Stopping early biases a rate
//! upwards a little, since a streak of events ends the survey sooner: by about 0.2 % of its value at ±10 %. A test measures that,
//! and how often the interval covers the true value.

use replication::survey::Survey;
use serde::Serialize;
use text::number::{grouped, percent};

use super::records::{FigureRecord, records};
use crate::arguments::Precision;

/// The fewest runs between two checkpoints. Fewer would say too little about how much runs differ.
const RUNS_MIN: u64 = 100;

/// The figures that have to be precise, if they are asked for. So do those named `broken_…`, one for each consistency guarantee.
/// The other figures break these down further, and some subgroup is always too rare to become precise.
const MAIN_FIGURES: [&str; 8] = [
    "stale_reads",
    "stale_reads_before_fault",
    "write_latency_p50_us",
    "write_latency_p99_us",
    "read_latency_p50_us",
    "read_latency_p99_us",
    "lost_writes_runs",
    "outage_runs",
];

/// How precise a survey is.
#[derive(Debug, Serialize)]
pub struct Reached {
    /// The precision that was asked for.
    wanted: f64,
    /// The main figures that are less precise.
    too_wide: Vec<TooWide>,
    /// The main figures whose event did not happen. Zero has no precision: the upper end of its interval tells more.
    never_happened: Vec<String>,
    #[serde(skip)]
    runs: u64,
}

#[derive(Debug, Serialize)]
struct TooWide {
    figure: String,
    /// `None` if its interval has no upper end.
    precision: Option<f64>,
}

/// The number of runs at the next checkpoint. It grows by about a tenth, so a survey makes few runs more than it needs.
pub fn next_checkpoint(runs: u64) -> u64 {
    runs + (runs / 10).next_multiple_of(RUNS_MIN).max(RUNS_MIN)
}

impl Reached {
    /// How precise the main figures of a survey are.
    pub fn of(wanted: Precision, survey: &Survey) -> Reached {
        let unsure_promises = &[];
        Reached::of_figures(wanted, records(survey, unsure_promises), survey.seeds.len())
    }

    fn of_figures(Precision(wanted): Precision, figures: Vec<FigureRecord>, runs: u64) -> Reached {
        let is_main = |name: &str| MAIN_FIGURES.contains(&name) || name.starts_with("broken_");
        let mut reached = Reached {
            wanted,
            too_wide: Vec::new(),
            never_happened: Vec::new(),
            runs,
        };
        for record in figures.into_iter().filter(|record| is_main(&record.figure)) {
            let (figure, value) = (record.figure, record.value);
            let ends = record.low.zip(record.high);
            let precision = ends.map(|(low, high)| f64::max(value - low, high - value) / value);
            if value == 0.0 {
                reached.never_happened.push(figure);
            } else if precision.is_none_or(|precision| precision > wanted) {
                reached.too_wide.push(TooWide { figure, precision });
            }
        }
        reached
    }

    /// Whether the survey can stop. If an event has never happened, the survey waits for it: for 1,000 runs if 10 % is wanted, and
    /// for 100,000 at 1 %.
    pub fn is_enough(&self) -> bool {
        let patience = (10.0 / (self.wanted * self.wanted)).round() as u64;
        self.too_wide.is_empty() && (self.never_happened.is_empty() || self.runs >= patience)
    }

    /// The figure that is furthest from the precision, in words.
    pub fn worst(&self) -> Option<String> {
        let width = |figure: &TooWide| figure.precision.unwrap_or(f64::INFINITY);
        let worst = (self.too_wide.iter()).max_by(|a, b| width(a).total_cmp(&width(b)));
        worst.map(TooWide::describe)
    }

    /// A warning if some figures are not precise enough.
    pub fn warning(&self) -> Option<String> {
        let figures = Vec::from_iter(self.too_wide.iter().map(TooWide::describe));
        let (wanted, runs) = (plus_minus(self.wanted), grouped(self.runs));
        (!figures.is_empty()).then(|| {
            let figures = figures.join(", ");
            format!("{runs} runs are too few for {wanted}: {figures}. Allow more with --seeds")
        })
    }

    /// The result, for the report.
    pub fn sentences(&self) -> Vec<String> {
        let wanted = plus_minus(self.wanted);
        let mut sentences = vec![if self.too_wide.is_empty() {
            format!("Each main figure above 0 is known to {wanted} of its value.")
        } else {
            format!("That is too few for {wanted}.")
        }];
        if !self.never_happened.is_empty() {
            let figures = self.never_happened.join(", ");
            sentences.push(format!(
                "Never seen in these runs: {figures}. More runs, without --precision, can find rarer events."
            ));
        }
        sentences
    }
}

impl TooWide {
    fn describe(&self) -> String {
        match self.precision {
            // Rounded up, so that it never looks like the wanted one.
            Some(precision) => {
                let rounded = (precision * 1e3).ceil() / 1e3;
                format!("{} has {}", self.figure, plus_minus(rounded))
            }
            None => format!("{} has no upper end", self.figure),
        }
    }
}

fn plus_minus(share: f64) -> String {
    // `percent` takes parts per million.
    format!("±{}", percent((share * 1e6).round() as u64))
}

#[cfg(test)]
mod tests {
    use replication::survey::Proportion;
    use test_support::Random;

    use super::*;

    /// The figure with which a survey stops, if this many of a thousand runs lose a write.
    fn stopped(random: &mut Random, per_mille: u32) -> FigureRecord {
        let mut lost = Proportion::default();
        loop {
            for seed in lost.runs..next_checkpoint(lost.runs) {
                lost.add_run(seed, 1, (random.below(1000) < per_mille).into());
            }
            let estimate = lost.estimate().unwrap();
            let figure = FigureRecord {
                figure: "lost_writes_runs".to_owned(),
                value: estimate.value,
                low: Some(estimate.low),
                high: Some(estimate.high),
                of: lost.runs,
                ..FigureRecord::default()
            };
            let reached = Reached::of_figures(Precision(0.1), vec![figure.clone()], lost.runs);
            if reached.is_enough() {
                return figure;
            }
        }
    }

    #[test]
    fn stopping_by_itself_leaves_the_value_and_its_interval_true() {
        const SURVEYS: u64 = 1_000;
        for per_mille in [140, 600] {
            let truth = f64::from(per_mille) / 1e3;
            let (mut sum, mut covered) = (0.0, 0);
            for survey in 0..SURVEYS {
                let figure = stopped(&mut Random::of(survey * 1_000_003), per_mille);
                sum += figure.value;
                covered += u64::from(figure.low <= Some(truth) && Some(truth) <= figure.high);
            }
            let bias = sum / SURVEYS as f64 / truth - 1.0;
            println!("{truth}: bias {bias}, covered {covered}");
            assert!(bias.abs() < 0.01, "{truth}: {bias}");
            assert!(covered * 100 >= SURVEYS * 93, "{truth}: {covered}");
        }
    }

    #[test]
    fn an_event_that_never_happens_is_waited_for_a_while() {
        assert_eq!(stopped(&mut Random::of(1), 0).of, 1_000);
    }
}
