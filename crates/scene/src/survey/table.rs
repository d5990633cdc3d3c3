//! The table of surveys (statistics over many runs), which the page and the CLI share. It has a column for each design that is
//! compared, and rows for the metrics that [`figures`] declares.
//! A *design* is a scenario, and a *figure* is a metric. `Period::Usual` is the part of each run before its first fault.

use narration::quantity::duration;
use replication::promise::Promise;
use replication::survey::{
    BUCKET_STARTS_US, BUDGETS_US, LATE_US, LatencyKind, MOMENTS_US, PerRun, Period, Survey,
};
use text::language::{tr_in, tr_with};
use text::{msg, tr};

use super::cells::{
    Cell, duration_range, fraction_cell, latency_cell, read_delay, run_duration, share_cell,
    stale_cell,
};
use super::figures::{self, Figure, PERCENTILES, Shown, Source, promise_stats};

/// Rows that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct RowGroup {
    /// The title in English. It is translated where it is shown.
    pub title: &'static str,
    /// The rows.
    pub rows: Vec<SurveyRow>,
    /// Whether the rows have latencies or outages.
    pub has_times: bool,
}

/// One metric, for each design.
#[derive(Clone, Debug, PartialEq)]
pub struct SurveyRow {
    /// Identifies the row within its group in every language: an English label, and its number among the rows with that label.
    pub id: (&'static str, usize),
    /// The translated name, such as "writes, median".
    pub name: String,
    /// The value for each design.
    pub cells: Vec<Cell>,
    /// The promise (consistency guarantee) that a cell's example run breaks. With `None`, the example shows a failure.
    pub promise: Option<Promise>,
    /// For a row that states an assumption of the survey: the JSON pointer of the scenario's field that changes it.
    pub pointer: Option<&'static str>,
    /// Whether the row is only for readers who ask for all numbers.
    pub is_detail: bool,
}

/// Returns the table of these surveys, with the main rows or with all. A row is left out if no survey has a value for it.
pub fn table(surveys: &[&Survey], with_details: bool) -> Vec<RowGroup> {
    let mut table = TableBuilder {
        surveys,
        groups: Vec::new(),
    };
    let [stale_title, latency_title] = if table.any(&Survey::has_faults) {
        [
            msg!("Until something fails: reads that miss a write"),
            msg!("Until something fails: how long it takes"),
        ]
    } else {
        [msg!("Reads that miss a write"), msg!("How long it takes")]
    };
    // The table has the reader's own writes first, unlike the JSON.
    let [any_curve, own_curve, any_total, own_total, ages] = figures::READS;
    let reads = [own_total, own_curve, any_total, any_curve, ages];
    let latencies = Vec::from_iter(figures::LATENCIES);
    table.add_group(stale_title, &reads, Period::Usual);
    table.add_group(latency_title, &latencies, Period::Usual);
    if table.any(&shows_failures) {
        table.add_whole_run_group(msg!("When something fails"), figures::FAILURES);
    }
    let stale_title = msg!("After a failure: reads that miss a write");
    let latency_title = msg!("After a failure: how long it takes, if an answer comes");
    table.add_group(stale_title, &reads, Period::AfterFault);
    table.add_group(latency_title, &latencies, Period::AfterFault);
    if table.any(&|survey| survey.asked.latencies) {
        table.add_whole_run_group(msg!("In whole runs"), figures::OPERATIONS);
    }
    if table.any(&|survey| survey.dropped.hits > 0) {
        table.add_whole_run_group(
            msg!("“Done” writes that a conflict drops"),
            figures::CONFLICTS,
        );
    }
    table.add_whole_run_group(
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

/// Whether the table has rows about failures. They are left out if nothing fails, because "0 %" would look like a guarantee.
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

    /// The English label.
    pub(super) fn label(&self) -> &'static str {
        self.id.0
    }

    pub(super) fn has_values(&self) -> bool {
        self.cells.iter().any(|cell| !cell.value.is_empty())
    }
}

struct TableBuilder<'a> {
    surveys: &'a [&'a Survey],
    groups: Vec<RowGroup>,
}

impl TableBuilder<'_> {
    fn any(&self, test: &dyn Fn(&Survey) -> bool) -> bool {
        self.surveys.iter().any(|survey| test(survey))
    }

    fn add_whole_run_group(&mut self, title: &'static str, figures: &[Figure]) {
        self.add_group(title, &Vec::from_iter(figures), Period::Whole);
    }

    fn add_group(&mut self, title: &'static str, figures: &[&Figure], period: Period) {
        let mut timed_figures = figures::LATENCIES.iter().chain(figures::FAILURES);
        let has_times =
            timed_figures.any(|timed| figures.iter().any(|figure| figure.name == timed.name));
        self.groups.push(RowGroup {
            title,
            rows: Vec::new(),
            has_times,
        });
        for figure in figures {
            self.add_figure(figure, period);
        }
    }

    /// Adds a row to the last group.
    fn add_row(
        &mut self,
        figure: &Figure,
        name: &str,
        cell: &dyn Fn(&Survey) -> Cell,
    ) -> &mut SurveyRow {
        let cells = self.surveys.iter().map(|survey| cell(survey)).collect();
        let group = self.groups.last_mut().expect("a title comes first");
        let same_label = group.rows.iter().filter(|row| row.label() == figure.label);
        group.rows.push_mut(SurveyRow {
            id: (figure.label, same_label.count()),
            name: name.to_owned(),
            cells,
            promise: figure.promise,
            pointer: None,
            is_detail: figure.shown == Shown::Detail,
        })
    }

    /// Adds the rows of a figure.
    fn add_figure(&mut self, figure: &Figure, period: Period) {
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
        let format_amount = |runs: &PerRun, value: u64| {
            if figure.is_time() {
                run_duration(runs, value)
            } else {
                value.to_string()
            }
        };
        match figure.source {
            Source::Curve(get) => {
                let buckets = BUCKET_STARTS_US.array_windows();
                for &[from_us, to_us] in buckets.filter(|[from_us, _]| MOMENTS_US.contains(from_us))
                {
                    let is_main = period == Period::Usual
                        && figure.promise == Some(Promise::ReadYourWrites)
                        && (50_000..=1_000_000).contains(&from_us);
                    let name = tr!(
                        "{whose_write}, after {time}",
                        whose_write = label,
                        time = duration_range(from_us, to_us)
                    );
                    let cell = |survey: &Survey| {
                        stale_cell(get(survey.stale_reads_in(period)).at(from_us), "")
                    };
                    self.add_row(figure, &name, &cell).is_detail = !is_main;
                }
                let name = tr!(
                    "{whose_write}, at worst after {time} or more",
                    whose_write = label,
                    time = duration(LATE_US)
                );
                let cell = |survey: &Survey| {
                    let worst = get(survey.stale_reads_in(period)).worst_from(LATE_US);
                    let delay = worst.as_ref().map(read_delay).unwrap_or_default();
                    stale_cell(worst, &delay)
                };
                self.add_row(figure, &name, &cell).is_detail = true;
            }
            Source::Reads(get) => {
                _ = self.add_row(figure, label, &|survey| {
                    share_cell(get(survey.stale_reads_in(period)))
                })
            }
            Source::Ages => {
                for (index, us) in BUDGETS_US.into_iter().enumerate() {
                    if self.any(&|survey| survey.stale_reads_in(period).old[index].hits > 0) {
                        let name = tr_with(figure.label, &[("", &duration(us))]);
                        let cell =
                            |survey: &Survey| share_cell(&survey.stale_reads_in(period).old[index]);
                        self.add_row(figure, &name, &cell).is_detail = period != Period::Usual;
                    }
                }
            }
            Source::Latency([usual, _]) if period == Period::Usual => {
                self.add_latency(figure, usual)
            }
            Source::Latency([_, after_fault]) => self.add_latency(figure, after_fault),
            Source::Share(get) => {
                if is_always || self.any(&|survey| get(survey).is_some_and(|share| share.hits > 0))
                {
                    self.add_row(figure, label, &|survey| {
                        get(survey).map(share_cell).unwrap_or_default()
                    });
                }
            }
            Source::Part(get) => {
                if is_always || self.any(&|survey| get(survey).0 > 0) {
                    self.add_row(figure, label, &|survey| fraction_cell(get(survey)));
                }
            }
            Source::Median(get) => {
                self.add_row(figure, label, &|survey| match get(survey).typical() {
                    Some(median) => Cell::plain(format_amount(get(survey), median)),
                    None if is_always && get(survey).some.tests > 0 => {
                        Cell::plain(tr!(context: "no outage or loss", "none").to_owned())
                    }
                    None => Cell::default(),
                });
            }
            Source::Worst(get) => {
                self.add_row(figure, label, &|survey| match get(survey).worst {
                    Some(worst) => Cell {
                        seed: Some(worst.seed),
                        ..Cell::plain(format_amount(get(survey), worst.value))
                    },
                    None => Cell::default(),
                });
            }
            Source::Promises => {
                for promise in Promise::STANDARD {
                    self.add_promise(figure, promise);
                }
            }
        }
    }

    fn add_latency(&mut self, figure: &Figure, timed: LatencyKind) {
        for region in Survey::regions_of(self.surveys) {
            let operations = tr_in("plural noun", figure.label);
            let operations = match region.map(text::language::tr_name) {
                Some(region) => {
                    tr!(context: "writes or reads from a region", "{operations} from {region}")
                }
                None => operations.to_owned(),
            };
            for (_, rank, quantile) in PERCENTILES {
                let is_main = match timed {
                    LatencyKind::Writes | LatencyKind::Reads => quantile != 0.99,
                    LatencyKind::WritesAfterFault => quantile == 0.5,
                    LatencyKind::ReadsAfterFault => false,
                };
                let name = tr!("{operations}, {rank}", rank = tr(rank));
                let cell = |survey: &Survey| {
                    latency_cell(survey, survey.latency(timed, region).quantile(quantile))
                };
                self.add_row(figure, &name, &cell).is_detail = !is_main;
            }
        }
    }

    fn add_promise(&mut self, figure: &Figure, promise: Promise) {
        let is_broken = self
            .any(&|survey| promise_stats(survey, promise).is_some_and(|stats| stats.runs.hits > 0));
        // The rows about failures say this, and count the writes that may return too.
        let is_redundant = promise == Promise::NoAckedWriteLost;
        let cell = |survey: &Survey| {
            promise_stats(survey, promise)
                .map_or_else(Cell::default, |stats| share_cell(&stats.runs))
        };
        let name = tr_with(figure.label, &[("", &tr(promise.title()))]);
        let row = self.add_row(figure, &name, &cell);
        row.promise = Some(promise);
        row.is_detail = is_redundant || !is_broken && promise != Promise::ReadYourWrites;
    }
}
