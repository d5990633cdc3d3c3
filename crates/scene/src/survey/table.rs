//! The results of one to four settings, side by side.

use replication::promise::Promise;
use replication::survey::{
    AFTER_US, BUDGETS_US, LATE_US, MOMENTS_US, Outcomes, Period, Proportion, StaleReads, Staleness,
    Survey, Timed,
};

use super::cells::{Cell, after, between, lasted, missed, part, share, time, typical, worst};
use crate::quantity::duration;

/// Rows that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct RowGroup {
    /// What they are about.
    pub title: &'static str,
    /// The rows.
    pub rows: Vec<SurveyRow>,
}

/// One result for each of the settings.
#[derive(Clone, Debug, PartialEq)]
pub struct SurveyRow {
    /// Its name: "writes, median".
    pub name: String,
    /// Its value for each of the settings.
    pub cells: Vec<Cell>,
    /// The promise that it is about. A run that shows the result breaks it. Without one, the row is about a failure.
    pub promise: Option<Promise>,
    /// Whether it is only for readers who ask for all numbers.
    pub is_detail: bool,
}

/// The results for all settings: the main ones, or all. A result is left out if no run has it.
pub fn table(surveys: &[&Survey], with_details: bool) -> Vec<RowGroup> {
    let mut table = Table {
        surveys,
        groups: Vec::new(),
    };
    let [misses, takes] = match table.any(&Survey::has_faults) {
        true => [
            "Until something fails: reads that miss a write",
            "Until something fails: how long it takes",
        ],
        false => ["Reads that miss a write", "How long it takes"],
    };
    table.reads(misses, Period::Usual);
    table.latencies(takes, Period::Usual);
    table.failures();
    table.reads(
        "After a failure: reads that miss a write",
        Period::AfterFault,
    );
    table.latencies(
        "After a failure: how long it takes, if an answer comes",
        Period::AfterFault,
    );
    table.whole_runs();
    let is_shown = |row: &SurveyRow| (with_details || !row.is_detail) && row.has_values();
    table.groups.retain_mut(|group| {
        group.rows.retain(is_shown);
        !group.rows.is_empty()
    });
    table.groups
}

impl SurveyRow {
    pub(super) fn new(name: &str, cells: Vec<Cell>) -> Self {
        SurveyRow {
            name: name.to_owned(),
            cells,
            promise: None,
            is_detail: false,
        }
    }

    pub(super) fn has_values(&self) -> bool {
        self.cells.iter().any(|cell| !cell.value.is_empty())
    }

    fn about(&mut self, promise: Promise) -> &mut Self {
        self.promise = Some(promise);
        self
    }

    fn detail_if(&mut self, is_detail: bool) {
        self.is_detail = is_detail;
    }
}

/// The table while it is built.
struct Table<'a> {
    surveys: &'a [&'a Survey],
    groups: Vec<RowGroup>,
}

/// The reads that miss some kind of write: all of them, and by the time since.
type Misses = for<'a> fn(StaleReads<'a>) -> (&'a Proportion, &'a Staleness);
/// How writes or reads ended.
type Operations = fn(&Survey) -> &Outcomes;
/// How many of them ended in some way.
type Ended = fn(&Outcomes) -> u64;

impl Table<'_> {
    fn group(&mut self, title: &'static str) {
        self.groups.push(RowGroup {
            title,
            rows: Vec::new(),
        });
    }

    fn row(&mut self, name: &str, cell: &dyn Fn(&Survey) -> Cell) -> &mut SurveyRow {
        let cells = self.surveys.iter().map(|survey| cell(survey)).collect();
        let group = self.groups.last_mut().expect("a title comes first");
        group.rows.push_mut(SurveyRow::new(name, cells))
    }

    fn any(&self, holds: &dyn Fn(&Survey) -> bool) -> bool {
        self.surveys.iter().any(|survey| holds(survey))
    }

    fn reads(&mut self, title: &'static str, period: Period) {
        self.group(title);
        let is_usual = period == Period::Usual;
        let kinds: [(&str, Misses, Promise); 2] = [
            (
                "the reader’s own write",
                |seen| (seen.missed_own, seen.own_reads),
                Promise::ReadYourWrites,
            ),
            (
                "anybody’s write",
                |seen| (seen.stale, seen.any_reads),
                Promise::Linearizable,
            ),
        ];
        for (write, of, promise) in kinds {
            self.row(&format!("{write}, at any time"), &|survey| {
                share(of(survey.seen(period)).0)
            })
            .about(promise);
            let buckets = AFTER_US.windows(2);
            for bucket in buckets.filter(|bucket| MOMENTS_US.contains(&bucket[0])) {
                let us = bucket[0];
                let is_main = is_usual
                    && promise == Promise::ReadYourWrites
                    && (50_000..=1_000_000).contains(&us);
                let name = format!("{write}, after {}", between(us, bucket[1]));
                let cell = |survey: &Survey| missed(of(survey.seen(period)).1.at(us), "");
                self.row(&name, &cell).about(promise).detail_if(!is_main);
            }
            let name = format!("{write}, at worst after {} or more", duration(LATE_US));
            let cell = |survey: &Survey| {
                let worst = of(survey.seen(period)).1.worst_from(LATE_US);
                let when = worst.as_ref().map(after).unwrap_or_default();
                missed(worst, &when)
            };
            self.row(&name, &cell).about(promise).detail_if(true);
        }
        for (place, us) in BUDGETS_US.into_iter().enumerate() {
            if self.any(&|survey| survey.seen(period).old[place].hits > 0) {
                let name = format!("a write that is more than {} old", duration(us));
                self.row(&name, &|survey| share(&survey.seen(period).old[place]))
                    .about(Promise::Linearizable)
                    .detail_if(!is_usual);
            }
        }
    }

    fn latencies(&mut self, title: &'static str, period: Period) {
        self.group(title);
        let ranks = [
            ("median", 0.5),
            ("99th percentile", 0.99),
            ("99.9th percentile", 0.999),
        ];
        let is_usual = period == Period::Usual;
        let kinds = match is_usual {
            true => [Timed::Writes, Timed::Reads],
            false => [Timed::WritesAfterFault, Timed::ReadsAfterFault],
        };
        for (what, timed) in ["writes", "reads"].into_iter().zip(kinds) {
            for region in Survey::regions_of(self.surveys) {
                let from = region.map_or_else(String::new, |region| format!(" from {region}"));
                for (rank, share) in ranks {
                    let is_main = match is_usual {
                        true => share != 0.99,
                        false => share == 0.5 && timed == Timed::WritesAfterFault,
                    };
                    let cell = |survey: &Survey| {
                        time(survey, survey.latency(timed, region).quantile(share))
                    };
                    self.row(&format!("{what}{from}, {rank}"), &cell)
                        .detail_if(!is_main);
                }
            }
        }
    }

    fn failures(&mut self) {
        // If nothing fails, "0 %" would look like a promise.
        let has_failed = |survey: &Survey| {
            survey.has_faults() || survey.lost_writes.some.hits + survey.outage_us.some.hits > 0
        };
        if !self.any(&has_failed) {
            return;
        }
        self.group("When something fails");
        self.row("Runs that lose an acknowledged write", &|survey| {
            share(&survey.lost_writes.some)
        })
        .about(Promise::NoAckedWriteLost);
        if self.any(&|survey| survey.may_return.hits > 0) {
            self.row("Of these: it returns if its leader does", &|survey| {
                share(&survey.may_return)
            });
        }
        let writes = |writes: u64| writes.to_string();
        self.row("Writes lost in such a run: median", &|survey| {
            typical(&survey.lost_writes, &writes)
        });
        self.row("Writes lost in such a run: most so far", &|survey| {
            worst(&survey.lost_writes, &writes)
        })
        .about(Promise::NoAckedWriteLost);
        self.row("How far back the losses go: median", &|survey| {
            typical(&survey.lost_us, &duration)
        });
        self.row("How far back the losses go: most so far", &|survey| {
            worst(&survey.lost_us, &duration)
        })
        .about(Promise::NoAckedWriteLost);
        // One region may still write while another can't.
        let who = match self.any(&|survey| survey.premises.client_regions > 1) {
            true => "a region can’t",
            false => "nobody can",
        };
        self.row(
            &format!("Time in which {who} write: median"),
            &|survey| match survey.longest_outage_us.some.hits {
                0 => Cell {
                    value: "none".to_owned(),
                    ..Cell::default()
                },
                _ => typical(&survey.longest_outage_us, &|us| {
                    lasted(&survey.longest_outage_us, us)
                }),
            },
        );
        self.row(&format!("Time in which {who} write: most"), &|survey| {
            worst(&survey.longest_outage_us, &|us| {
                lasted(&survey.longest_outage_us, us)
            })
        });
        self.row("Longest wait of a client: median", &|survey| {
            typical(&survey.longest_wait_us, &|us| {
                lasted(&survey.longest_wait_us, us)
            })
        });
    }

    fn whole_runs(&mut self) {
        self.group("In whole runs");
        let kinds: [(&str, Operations); 2] = [
            ("writes", |survey| &survey.writes),
            ("reads", |survey| &survey.reads),
        ];
        let ends: [(&str, Ended); 2] = [
            ("that are refused", |outcomes| outcomes.refused),
            ("without an answer", Outcomes::unanswered),
        ];
        for (what, of) in kinds {
            for (how, ended) in ends {
                if self.any(&|survey| ended(of(survey)) > 0) {
                    self.row(&format!("{what} {how}"), &|survey| {
                        part((ended(of(survey)), of(survey).all()))
                    });
                }
            }
        }
        self.row("reads that are older than their budget", &|survey| {
            let mut promises = survey.promises.iter();
            let bounded =
                promises.find(|it| it.promise == Promise::BoundedStaleness && it.tested > 0);
            bounded.map_or_else(Cell::default, |it| part((it.violations, it.tested)))
        });
        if self.any(&|survey| survey.dropped.hits > 0) {
            self.group("“Done” writes that a conflict drops");
            if self.any(&Survey::has_faults) {
                self.row("until something fails", &|survey| {
                    share(&survey.usually_dropped)
                })
                .about(Promise::NoSilentOverwrite);
            }
            self.row("in whole runs", &|survey| share(&survey.dropped))
                .about(Promise::NoSilentOverwrite);
        }
        self.group("Runs that break a promise at least once");
        let first = self.surveys.first().into_iter();
        for (place, fared) in first.flat_map(|survey| &survey.promises).enumerate() {
            let is_broken = self.any(&|survey| survey.promises[place].runs.hits > 0);
            // The rows about failures say this, and count the writes that may return too.
            let is_said = fared.promise == Promise::NoAckedWriteLost;
            let name = format!("{}: broken in", fared.promise.title());
            self.row(&name, &|survey| share(&survey.promises[place].runs))
                .about(fared.promise)
                .detail_if(is_said || !is_broken && fared.promise != Promise::ReadYourWrites);
        }
    }
}
