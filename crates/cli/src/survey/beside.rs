//! A table with all surveys side by side.

use replication::promise::Promise;
use replication::survey::{
    AFTER_US, BUDGETS_US, LATE_US, MOMENTS_US, Outcomes, PerRun, Period, Proportion, Staleness,
    StalenessPoint, Survey, Timed,
};

use super::OfFile;
use super::figures::PERCENTILES;
use super::quantities::{after, percent, seeds, share, span, time};
use super::words::{Ended, lasted};
use crate::output;

/// If a curve has more points than this, the table shows only a few moments and the worst point. `--csv` has all.
const POINTS: usize = 12;

/// The table while it is built.
struct Table<'a> {
    surveys: &'a [OfFile],
    /// The name of each row, and its cells: one for each survey.
    rows: Vec<(String, Vec<String>)>,
}

/// The table as text.
pub fn table(surveys: &[OfFile]) -> String {
    let mut table = Table {
        surveys,
        rows: Vec::new(),
    };
    table.add("Runs to the end", |survey| {
        Some(survey.ended.whole.to_string())
    });
    table.add("Runs that stopped early", |survey| {
        let stopped = survey.ended.stopped();
        (stopped > 0).then(|| stopped.to_string())
    });
    // After a crash, requests can take longer for the rest of the run. That is not the usual latency.
    let usually = match surveys.iter().any(|file| file.survey.has_faults()) {
        true => " until something fails",
        false => "",
    };
    table.add_latency("Write latency", usually, Timed::Writes);
    table.add_latency("Write latency", " after that", Timed::WritesAfterFault);
    table.add_failed("Writes", |survey| &survey.writes);
    table.add_latency("Read latency", usually, Timed::Reads);
    table.add_latency("Read latency", " after that", Timed::ReadsAfterFault);
    table.add_failed("Reads", |survey| &survey.reads);
    let before = if usually.is_empty() {
        ""
    } else {
        "Until something fails: "
    };
    table.add_reads(before, Period::Usual);
    table.add_reads("After that: ", Period::AfterFault);
    if surveys.iter().any(|file| file.survey.dropped.hits > 0) {
        table.add_share("Writes dropped in conflicts", |survey| {
            Some(&survey.dropped)
        });
        if !before.is_empty() {
            table.add_share("The same until something fails", |survey| {
                Some(&survey.usually_dropped)
            });
        }
    }
    // The promise is only broken by writes that are lost for good.
    let mut files = surveys.iter();
    let lose = match files.any(|file| file.survey.may_return.hits > 0) {
        true => "Runs that lose a write (it may return)",
        false => "Runs that lose a write",
    };
    table.add_share(lose, |survey| Some(&survey.lost_writes.some));
    table.add_amount(
        "Writes lost then",
        |survey| &survey.lost_writes,
        |_, writes| writes.to_string(),
    );
    table.add_amount("They go back", |survey| &survey.lost_us, |_, us| time(us));
    table.add_share("Runs with an outage", |survey| Some(&survey.outage_us.some));
    table.add_amount("Outages last", |survey| &survey.outage_us, lasted);
    table.add_amount(
        "Longest wait of a client after a failure",
        |survey| &survey.longest_wait_us,
        lasted,
    );
    for promise in Promise::ALL {
        table.add_share(&format!("Runs that break: {}", promise.title()), |survey| {
            let mut promises = survey.promises.iter();
            let fared = promises.find(|fared| fared.promise == promise)?;
            Some(&fared.runs)
        });
    }
    table.aligned()
}

impl Table<'_> {
    /// Adds a row, unless it is empty for all surveys.
    fn add(&mut self, name: &str, cell: impl Fn(&Survey) -> Option<String>) {
        let surveys = self.surveys.iter();
        let cells: Vec<Option<String>> = surveys.map(|of| cell(&of.survey)).collect();
        if cells.iter().any(Option::is_some) {
            let cells = cells.into_iter().map(Option::unwrap_or_default);
            // The name of a region is measured as it is printed.
            self.rows.push((output::line(name), cells.collect()));
        }
    }

    /// Adds latencies for each region that has clients. `when` says which part of the runs they are from.
    fn add_latency(&mut self, name: &str, when: &str, timed: Timed) {
        let surveys: Vec<&Survey> = self.surveys.iter().map(|file| &file.survey).collect();
        for region in Survey::regions_of(&surveys) {
            let from = region.map_or_else(String::new, |region| format!(" from {region}"));
            for (rank, share) in PERCENTILES {
                let rank = rank.replace("p999", "p99.9");
                self.add(&format!("{name}{from}{when}, {rank}"), |survey| {
                    let latency = survey.latency(timed, region).quantile(share)?;
                    Some(match survey.is_given_up(latency.value as u64) {
                        true => format!("over {}", time(survey.premises.patience_us?)),
                        false => span(latency),
                    })
                });
            }
        }
    }

    /// Adds the shares of operations that were refused or got no answer, so that they have no latency. If there were none,
    /// there is no row.
    fn add_failed(&mut self, name: &str, of: impl Fn(&Survey) -> &Outcomes) {
        let ends: [(Ended, &str); 2] = [
            (|outcomes| outcomes.refused, "that were refused"),
            (Outcomes::unanswered, "without an answer"),
        ];
        for (count, how) in ends {
            let mut surveys = self.surveys.iter();
            if surveys.any(|file| count(of(&file.survey)) > 0) {
                self.add(&format!("{name} {how}"), |survey| {
                    let (all, failed) = (of(survey).all(), count(of(survey)));
                    (all > 0).then(|| format!("{} %", percent(failed as f64 / all as f64)))
                });
            }
        }
    }

    /// Adds how stale the reads of a period were. The name of each row begins with `when`.
    fn add_reads(&mut self, when: &str, period: Period) {
        self.add_share(&format!("{when}Stale reads"), |survey| {
            Some(survey.seen(period).stale)
        });
        for (place, budget_us) in BUDGETS_US.into_iter().enumerate() {
            let name = format!("{when}Values more than {} old", time(budget_us));
            let mut files = self.surveys.iter();
            if files.any(|file| file.survey.seen(period).old[place].hits > 0) {
                self.add_share(&name, |survey| Some(&survey.seen(period).old[place]));
            }
        }
        self.add_curve(&format!("{when}Newest write missed"), |survey| {
            survey.seen(period).any_reads
        });
        self.add_curve(&format!("{when}Own write missed"), |survey| {
            survey.seen(period).own_reads
        });
    }

    fn add_share(&mut self, name: &str, of: impl Fn(&Survey) -> Option<&Proportion>) {
        let alone = self.surveys.len() == 1;
        self.add(name, |survey| {
            let of = of(survey)?;
            Some(shown(share(of.estimate()?), of.seeds.seeds(), alone))
        });
    }

    /// Adds an amount, typical and worst, over the runs in which it was not zero.
    fn add_amount(
        &mut self,
        name: &str,
        of: impl Fn(&Survey) -> &PerRun,
        show: impl Fn(&PerRun, u64) -> String,
    ) {
        self.add(name, |survey| {
            let of = of(survey);
            let (typical, worst) = (show(of, of.typical()?), show(of, of.worst?.value));
            Some(format!("{typical} typically, {worst} at worst"))
        });
    }

    fn add_curve(&mut self, name: &str, of: impl Fn(&Survey) -> &Staleness) {
        let surveys = self.surveys;
        let points = |begin| {
            surveys
                .iter()
                .filter_map(|file| of(&file.survey).at(begin))
                .collect::<Vec<_>>()
        };
        let begins = AFTER_US
            .into_iter()
            .filter(|begin| !points(*begin).is_empty());
        let mut begins: Vec<u64> = begins.collect();
        let has_all = begins.len() <= POINTS;
        if !has_all {
            begins.retain(|begin| MOMENTS_US.contains(begin));
        }
        let alone = surveys.len() == 1;
        for begin in begins {
            let points = points(begin);
            let from = points.iter().map(|point| point.from_us).min().unwrap_or(0);
            let to = points.iter().map(|point| point.to_us).max().unwrap_or(0);
            self.add(&format!("{name} after {}", after(from, to)), |survey| {
                Some(point_shown(&of(survey).at(begin)?, alone))
            });
        }
        if !has_all {
            self.add(
                &format!("{name} at worst, after {} or more", time(LATE_US)),
                |survey| {
                    let worst = of(survey).worst_from(LATE_US)?;
                    let when = after(worst.from_us, worst.to_us);
                    Some(format!("{when}: {}", point_shown(&worst, alone)))
                },
            );
        }
    }

    fn aligned(self) -> String {
        let width = |text: &str| text.chars().count();
        let names = self
            .rows
            .iter()
            .map(|(name, _)| width(name))
            .max()
            .unwrap_or(0);
        let mut text = String::new();
        let heads: Vec<String> = (1..=self.surveys.len())
            .map(|number| format!("[{number}]"))
            .collect();
        let head = (String::new(), heads);
        let head = (self.surveys.len() > 1).then_some(&head);
        let widths: Vec<usize> = (0..self.surveys.len())
            .map(|column| {
                self.rows
                    .iter()
                    .map(|(_, cells)| width(&cells[column]))
                    .max()
                    .unwrap_or(0)
            })
            .collect();
        for (name, cells) in head.into_iter().chain(&self.rows) {
            let mut line = format!("{name:names$}");
            for (cell, width) in cells.iter().zip(&widths) {
                line += &format!("  {cell:width$}");
            }
            text += line.trim_end();
            text.push('\n');
        }
        text
    }
}

/// The share of reads that missed a write, and whether most of them began during an outage.
fn point_shown(point: &StalenessPoint, alone: bool) -> String {
    let outages = match point.is_of_outages() {
        true => ", mostly during outages",
        false => "",
    };
    shown(share(point.share) + outages, &point.seeds, alone)
}

/// A cell. If the table has only one survey, there is room for example seeds.
fn shown(cell: String, examples: &[u64], alone: bool) -> String {
    match alone && !examples.is_empty() {
        true => format!("{cell}, as in {}", seeds(examples)),
        false => cell,
    }
}
