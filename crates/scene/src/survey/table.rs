//! The results of several settings, side by side: the one table of the page and the command line.

use narration::quantity::duration;
use replication::promise::Promise;
use replication::survey::{
    AFTER_US, BUDGETS_US, LATE_US, MOMENTS_US, PerRun, Period, Survey, Timed,
};
use text::language::{tr_in, tr_with};
use text::{msg, tr};

use super::cells::{Cell, after, between, lasted, missed, part, share, time};
use super::figures::{self, Figure, PERCENTILES, Shown, Source, stats};

/// Rows that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct RowGroup {
    /// What they are about.
    /// It is English, and is translated where it is shown.
    pub title: &'static str,
    /// The rows.
    pub rows: Vec<SurveyRow>,
    /// Whether they have latencies or outages.
    pub has_times: bool,
}

/// One result for each of the settings.
#[derive(Clone, Debug, PartialEq)]
pub struct SurveyRow {
    /// What tells it from the other rows of its group in every language: an English label, and a number.
    pub id: (&'static str, usize),
    /// Its name: "writes, median".
    pub name: String,
    /// Its value for each of the settings.
    pub cells: Vec<Cell>,
    /// The promise that it is about. A run that shows the result breaks it. Without one, the row is about a failure.
    pub promise: Option<Promise>,
    /// If it is an assumption: the place in the scenario that changes it, as a JSON pointer.
    pub pointer: Option<&'static str>,
    /// Whether it is only for readers who ask for all numbers.
    pub is_detail: bool,
}

/// The results for all settings: the main ones, or all. A result is left out if no run has it.
pub fn table(surveys: &[&Survey], with_details: bool) -> Vec<RowGroup> {
    let mut table = Table {
        surveys,
        groups: Vec::new(),
    };
    let [misses, takes] = if table.any(&Survey::has_faults) {
        [
            msg!("Until something fails: reads that miss a write"),
            msg!("Until something fails: how long it takes"),
        ]
    } else {
        [msg!("Reads that miss a write"), msg!("How long it takes")]
    };
    let [any_after, own_after, any, own, ages] = figures::READS;
    let reads = [own, own_after, any, any_after, ages];
    let latencies = Vec::from_iter(figures::LATENCIES);
    table.group(misses, &reads, Period::Usual);
    table.group(takes, &latencies, Period::Usual);
    if table.any(&shows_failures) {
        table.of_whole_runs(msg!("When something fails"), figures::FAILURES);
    }
    let misses = msg!("After a failure: reads that miss a write");
    let takes = msg!("After a failure: how long it takes, if an answer comes");
    table.group(misses, &reads, Period::AfterFault);
    table.group(takes, &latencies, Period::AfterFault);
    if table.any(&|survey| survey.asked.latencies) {
        table.of_whole_runs(msg!("In whole runs"), figures::OPERATIONS);
    }
    if table.any(&|survey| survey.dropped.hits > 0) {
        table.of_whole_runs(
            msg!("“Done” writes that a conflict drops"),
            figures::CONFLICTS,
        );
    }
    table.of_whole_runs(
        msg!("Runs that break a promise at least once"),
        figures::PROMISES,
    );
    let is_shown = |row: &SurveyRow| (with_details || !row.is_detail) && row.has_values();
    table.groups.retain_mut(|group| {
        group.rows.retain(is_shown);
        !group.rows.is_empty()
    });
    table.groups
}

/// Whether the table has rows about failures. If nothing fails, "0 %" would look like a promise.
pub fn shows_failures(survey: &Survey) -> bool {
    survey.has_faults() || survey.lost_writes.some.hits > 0 || survey.outage_us.some.hits > 0
}

impl SurveyRow {
    pub(super) fn new(label: &'static str, cells: Vec<Cell>) -> Self {
        SurveyRow {
            id: (label, 0),
            name: tr(label).to_owned(),
            cells,
            promise: None,
            pointer: None,
            is_detail: false,
        }
    }

    pub(super) fn has_values(&self) -> bool {
        self.cells.iter().any(|cell| !cell.value.is_empty())
    }
}

/// The table while it is built.
struct Table<'a> {
    surveys: &'a [&'a Survey],
    groups: Vec<RowGroup>,
}

impl Table<'_> {
    fn any(&self, holds: &dyn Fn(&Survey) -> bool) -> bool {
        self.surveys.iter().any(|survey| holds(survey))
    }

    fn of_whole_runs(&mut self, title: &'static str, figures: &[Figure]) {
        self.group(title, &Vec::from_iter(figures), Period::Whole);
    }

    fn group(&mut self, title: &'static str, figures: &[&Figure], period: Period) {
        let rows = Vec::new();
        let has_times = figures::LATENCIES
            .iter()
            .chain(figures::FAILURES)
            .any(|timed| figures.iter().any(|figure| figure.name == timed.name));
        self.groups.push(RowGroup {
            title,
            rows,
            has_times,
        });
        figures.iter().for_each(|figure| self.add(figure, period));
    }

    fn row(
        &mut self,
        figure: &Figure,
        name: &str,
        cell: &dyn Fn(&Survey) -> Cell,
    ) -> &mut SurveyRow {
        let cells = self.surveys.iter().map(|survey| cell(survey)).collect();
        let group = self.groups.last_mut().expect("a title comes first");
        let before = group.rows.iter().filter(|row| row.id.0 == figure.label);
        group.rows.push_mut(SurveyRow {
            id: (figure.label, before.count()),
            name: name.to_owned(),
            cells,
            promise: figure.promise,
            pointer: None,
            is_detail: figure.shown == Shown::Detail,
        })
    }

    /// Adds the rows of a figure.
    fn add(&mut self, figure: &Figure, period: Period) {
        // One region may still write while another can't.
        let has_regions = self.any(&|survey| survey.premises.client_regions > 1);
        let label = match figure.name {
            "longest_outage_typical_us" if has_regions => {
                tr!("Time in which a region can’t write: median")
            }
            "longest_outage_worst_us" if has_regions => {
                tr!("Time in which a region can’t write: most")
            }
            _ => tr(figure.label),
        };
        let is_always = figure.shown == Shown::Always;
        let amount = |runs: &PerRun, value: u64| {
            if figure.is_time() {
                lasted(runs, value)
            } else {
                value.to_string()
            }
        };
        match figure.source {
            Source::Curve(of) => {
                let buckets = AFTER_US.windows(2);
                for bucket in buckets.filter(|bucket| MOMENTS_US.contains(&bucket[0])) {
                    let us = bucket[0];
                    let is_main = period == Period::Usual
                        && figure.promise == Some(Promise::ReadYourWrites)
                        && (50_000..=1_000_000).contains(&us);
                    let name = tr!(
                        "{whose_write}, after {time}",
                        whose_write = label,
                        time = between(us, bucket[1])
                    );
                    let cell = |survey: &Survey| missed(of(survey.seen(period)).at(us), "");
                    self.row(figure, &name, &cell).is_detail = !is_main;
                }
                let name = tr!(
                    "{whose_write}, at worst after {time} or more",
                    whose_write = label,
                    time = duration(LATE_US)
                );
                let cell = |survey: &Survey| {
                    let worst = of(survey.seen(period)).worst_from(LATE_US);
                    let when = worst.as_ref().map(after).unwrap_or_default();
                    missed(worst, &when)
                };
                self.row(figure, &name, &cell).is_detail = true;
            }
            Source::Reads(of) => _ = self.row(figure, label, &|it| share(of(it.seen(period)))),
            Source::Ages => {
                for (place, us) in BUDGETS_US.into_iter().enumerate() {
                    if self.any(&|survey| survey.seen(period).old[place].hits > 0) {
                        let name = tr_with(figure.label, &[("", &duration(us))]);
                        let cell = |survey: &Survey| share(&survey.seen(period).old[place]);
                        self.row(figure, &name, &cell).is_detail = period != Period::Usual;
                    }
                }
            }
            Source::Latency([usual, _]) if period == Period::Usual => self.latency(figure, usual),
            Source::Latency([_, after_fault]) => self.latency(figure, after_fault),
            Source::Share(of) => {
                if is_always || self.any(&|it| of(it).is_some_and(|share| share.hits > 0)) {
                    self.row(figure, label, &|it| of(it).map(share).unwrap_or_default());
                }
            }
            Source::Part(of) => {
                if is_always || self.any(&|survey| of(survey).0 > 0) {
                    self.row(figure, label, &|survey| part(of(survey)));
                }
            }
            Source::Median(of) => {
                self.row(figure, label, &|survey| match of(survey).typical() {
                    Some(median) => Cell::plain(amount(of(survey), median)),
                    None if is_always && of(survey).some.tests > 0 => {
                        Cell::plain(tr!(context: "no outage or loss", "none").to_owned())
                    }
                    None => Cell::default(),
                });
            }
            Source::Worst(of) => {
                self.row(figure, label, &|survey| match of(survey).worst {
                    Some(worst) => Cell {
                        seed: Some(worst.seed),
                        ..Cell::plain(amount(of(survey), worst.value))
                    },
                    None => Cell::default(),
                });
            }
            Source::Promises => Promise::STANDARD
                .into_iter()
                .for_each(|it| self.promise(figure, it)),
        }
    }

    fn latency(&mut self, figure: &Figure, timed: Timed) {
        for region in Survey::regions_of(self.surveys) {
            let operations = tr_in("plural noun", figure.label);
            let operations = match region.map(text::language::name) {
                Some(region) => {
                    tr!(context: "writes or reads from a region", "{operations} from {region}")
                }
                None => operations.to_owned(),
            };
            for (_, rank, share) in PERCENTILES {
                let is_main = match timed {
                    Timed::Writes | Timed::Reads => share != 0.99,
                    Timed::WritesAfterFault => share == 0.5,
                    Timed::ReadsAfterFault => false,
                };
                let name = tr!("{operations}, {rank}", rank = tr(rank));
                let cell = |it: &Survey| time(it, it.latency(timed, region).quantile(share));
                self.row(figure, &name, &cell).is_detail = !is_main;
            }
        }
    }

    fn promise(&mut self, figure: &Figure, promise: Promise) {
        let is_broken = self.any(&|it| stats(it, promise).is_some_and(|stats| stats.runs.hits > 0));
        // The rows about failures say this, and count the writes that may return too.
        let is_said = promise == Promise::NoAckedWriteLost;
        let cell =
            |it: &Survey| stats(it, promise).map_or_else(Cell::default, |stats| share(&stats.runs));
        let name = tr_with(figure.label, &[("", &tr(promise.title()))]);
        let row = self.row(figure, &name, &cell);
        row.promise = Some(promise);
        row.is_detail = is_said || !is_broken && promise != Promise::ReadYourWrites;
    }
}
