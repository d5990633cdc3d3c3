//! The measurements of one run as small charts: lag, latency, load and so on. Each row of a chart has a name, a plot and a value.
//!
//! The names and values would be enough for a table, so the charts need no other text for screen readers. A chart with a time axis
//! shows all of the run that is simulated, and the page veils the part after the cursor (the playback position). Every value, and
//! every chart without a time axis, covers only what has happened up to the cursor.

mod data;
mod draw;
mod lag;
mod logs;
mod recovery;
mod registers;
#[cfg(test)]
mod tests;
mod trilemma;

use std::cmp::Reverse;

use narration::quantity::{duration, listed};
use replication::measure::{Latency, latency};
use replication::primitives::ids::{KeyId, NodeId};
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::Outcome;
use text::language::sentences;
use text::time::in_ms;
use text::{tr, trn};

pub use data::ChartData;
pub use draw::{ChartShape, PLOT_H, PLOT_W};
pub use recovery::recovery;
pub use trilemma::{Measure, trilemma};

use crate::shapes::tone::Tone;
use crate::timeline::length_us;
use data::EndedOp;
use draw::Plot;
use lag::{Lag, Steps};

/// A chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Chart {
    /// The ID by which the page knows the chart.
    pub id: &'static str,
    /// The title.
    pub title: &'static str,
    /// A summary at the cursor.
    pub summary: String,
    /// The rows, at least one.
    pub rows: Vec<ChartRow>,
    /// Where the cursor is, as a share of the width; `None` if the axis does not show time.
    pub cursor: Option<f64>,
    /// The labels at the left and the right end of the axis.
    pub axis_labels: [String; 2],
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct ChartRow {
    /// What is measured.
    pub name: String,
    /// The value at the cursor.
    pub value: String,
    /// The colour of the value, which says whether it is good or bad.
    pub tone: Tone,
    /// The plot, which is [`PLOT_W`] wide and [`PLOT_H`] high.
    pub shapes: Vec<ChartShape>,
}

/// Returns all charts of a run at its cursor. `data` must be up to date.
pub fn charts(run: &dyn Run, data: &ChartData) -> Vec<Chart> {
    let now_us = run.now().0;
    let builder = ChartBuilder {
        run,
        data,
        happened: run.happened().min(data.record_count()),
        now_us,
        simulated_us: run.records().last().map_or(0, |last| last.at.0).max(now_us),
        length_us: length_us(run).max(1),
    };
    vec![
        builder.lag_chart(),
        builder.copies_chart(),
        builder.latency_chart(),
        builder.outcomes_chart(),
        builder.reads_chart(),
        builder.load_chart(),
    ]
}

struct ChartBuilder<'a> {
    run: &'a dyn Run,
    data: &'a ChartData,
    /// How many records of the trace are before the cursor.
    happened: usize,
    now_us: u64,
    /// How far the run is simulated. That may be beyond the cursor.
    simulated_us: u64,
    /// The length of the time axis.
    length_us: u64,
}

impl ChartBuilder<'_> {
    fn lag_chart(&self) -> Chart {
        let lags = &self.data.lag;
        // The scale is the highest lag in all records, even in those after the cursor.
        let peaks_us = lags
            .iter()
            .filter_map(|steps| peak_lag_us(steps, usize::MAX, self.simulated_us));
        let lag_max_us = peaks_us.max().unwrap_or(0);
        let row = |(node, steps): (usize, &Steps<Lag>)| {
            let lag = steps.at(self.happened).unwrap_or_default();
            let (value, tone) = match lag.entries {
                0 if !self.stores_data(node) => (tr!("no copy").to_owned(), Tone::Muted),
                0 => (tr!("caught up").to_owned(), Tone::Ok),
                entries => {
                    let age = duration(lag.age_us(self.now_us));
                    (format!("−{entries} · {age}"), Tone::Warn)
                }
            };
            ChartRow {
                name: self.node_name(node),
                value,
                tone,
                shapes: Plot::new(self.length_us).lag_area(&steps.0, self.simulated_us, lag_max_us),
            }
        };
        let rows: Vec<ChartRow> = lags.iter().enumerate().map(row).collect();
        let peaks_so_far = lags.iter().enumerate().filter_map(|(node, steps)| {
            peak_lag_us(steps, self.happened, self.now_us).map(|us| (us, node))
        });
        // Of equal peaks, the first replica's is named.
        let sentence = match peaks_so_far.max_by_key(|(us, node)| (*us, Reverse(*node))) {
            Some((us, node)) if us > 0 => tr!(
                "At most {lag} so far, at {replica}. Full height: {highest}.",
                lag = duration(us),
                replica = self.node_name(node),
                highest = duration(lag_max_us)
            ),
            _ => tr!("No replica has fallen behind yet.").to_owned(),
        };
        self.time_chart("lag", tr!("How far behind each replica is"), sentence, rows)
    }

    fn copies_chart(&self) -> Chart {
        let current = self.data.copies.at(self.happened);
        let value = current.map_or("–".to_owned(), |copies| {
            tr!(context: "a number out of all", "{some} of {all}", some = copies.holders, all = copies.replicas)
        });
        let sentence = match current {
            None => tr!("No write is “done” yet.").to_owned(),
            Some(copies) => trn!(
                copies.replicas,
                "#{write}, the newest acknowledged write, or what replaced it, is on {some} of {all} disk.",
                "#{write}, the newest acknowledged write, or what replaced it, is on {some} of {all} disks.",
                write = copies.write.0,
                some = copies.holders,
                all = copies.replicas
            ),
        };
        let tone = match current {
            Some(copies) if copies.holders == 0 => Tone::Bad,
            Some(copies) if copies.holders == 1 && copies.replicas > 1 => Tone::Warn,
            Some(_) => Tone::Ok,
            None => Tone::Muted,
        };
        let row = ChartRow {
            name: tr!("on disk").to_owned(),
            value,
            tone,
            shapes: Plot::new(self.length_us).copies_area(&self.data.copies.0, self.simulated_us),
        };
        let title = tr!("Copies of the newest write");
        self.time_chart("copies", title, sentence, vec![row])
    }

    fn latency_chart(&self) -> Chart {
        let ended = self.data.operations_before(self.happened);
        let successes = || ended.iter().filter(|op| op.succeeded());
        let longest_us = successes().map(|op| op.latency_us).fold(1, u64::max);
        let (mut counts, mut rows) = (Vec::new(), Vec::new());
        for is_write in [true, false] {
            let of_kind = successes().filter(|op| op.is_write() == is_write);
            let latencies_us: Vec<u64> = of_kind.map(|op| op.latency_us).collect();
            let number = latencies_us.len();
            let (name, count) = if is_write {
                (
                    tr!(context: "plural noun", "writes"),
                    trn!(number, "{number} write", "{number} writes"),
                )
            } else {
                (
                    tr!(context: "plural noun", "reads"),
                    trn!(number, "{number} read", "{number} reads"),
                )
            };
            let mut row = ChartRow {
                name: name.to_owned(),
                value: "–".to_owned(),
                tone: Tone::Muted,
                shapes: Vec::new(),
            };
            if let Some(Latency { p50, p99 }) = latency(latencies_us.clone()) {
                counts.push(count);
                (row.value, row.tone) = (percentiles_text(p50, p99), Tone::Ink);
                let plot = Plot::new(longest_us);
                row.shapes = plot.histogram(latencies_us.into_iter(), Tone::Client, &[p50, p99]);
            }
            rows.push(row);
        }
        let mut summary = if counts.is_empty() {
            tr!("Nothing has been answered yet.").to_owned()
        } else {
            tr!(
                "p50 and p99 are of {operations}: half, and 99 in 100, took no longer.",
                operations = listed(&counts)
            )
        };
        let left_out = ended.len() - successes().count();
        if left_out > 0 {
            let note = trn!(
                left_out,
                "Left out: {left_out} refused or without an answer.",
                "Left out: {left_out} refused or without an answer."
            );
            summary = sentences(&[summary, note]);
        }
        Chart {
            id: "waits",
            title: tr!("How long clients waited: p50 · p99"),
            summary,
            rows,
            cursor: None,
            axis_labels: ["0 ms".to_owned(), duration(longest_us)],
        }
    }

    fn outcomes_chart(&self) -> Chart {
        let ended = self.data.operations_before(self.happened);
        let count = |test: fn(&EndedOp) -> bool| ended.iter().filter(|op| test(op)).count();
        let row = |name: &str, tone: Tone, test: fn(&EndedOp) -> bool| {
            let all = self.data.operations.iter().filter(|op| test(op));
            self.count_row(name, count(test), tone, all.map(|op| op.at_us))
        };
        let is_refused =
            |op: &EndedOp| matches!(op.outcome, Outcome::Refused | Outcome::PositionLost);
        let is_unknown = |op: &EndedOp| op.outcome == Outcome::Unknown;
        let rows = vec![
            row(
                tr!(context: "operations", "answered"),
                Tone::Ok,
                EndedOp::succeeded,
            ),
            row(
                tr!(context: "operations", "refused"),
                Tone::Warn,
                is_refused,
            ),
            row(tr!(context: "operations", "unknown"), Tone::Bad, is_unknown),
        ];
        let sentence = match ended.len() {
            0 => tr!("No operation is over yet.").to_owned(),
            total => sentences(&[
                &trn!(
                    total,
                    "{some} of {total} operation got an answer.",
                    "{some} of {total} operations got an answer.",
                    some = count(EndedOp::succeeded)
                ),
                tr!("“Unknown” means no answer in time. The operation may still have happened."),
            ]),
        };
        self.time_chart("answers", tr!("How each operation ended"), sentence, rows)
    }

    fn reads_chart(&self) -> Chart {
        let reads = self.data.reads_before(self.happened);
        let count = |stale: bool| reads.iter().filter(|read| read.stale == stale).count();
        let row = |name: &str, tone: Tone, stale: bool| {
            let all = self.data.reads.iter().filter(|read| read.stale == stale);
            self.count_row(name, count(stale), tone, all.map(|read| read.at_us))
        };
        let rows = vec![
            row(tr!(context: "reads", "fresh"), Tone::Ok, false),
            row(tr!(context: "reads", "stale"), Tone::Bad, true),
        ];
        let stale = count(true);
        let sentence = match reads.len() {
            0 => tr!("Nothing has been read yet.").to_owned(),
            all => trn!(
                all,
                "{stale} of {all} value that was read missed a write that was acknowledged before.",
                "{stale} of {all} values that were read missed a write that was acknowledged before."
            ),
        };
        self.time_chart("reads", tr!("What reads returned"), sentence, rows)
    }

    fn load_chart(&self) -> Chart {
        // For each node: all messages that it has received, and those from clients.
        let loads = Vec::from_iter(self.data.received.iter().map(|received| {
            let all = received.partition_point(|message| message.seq.index() < self.happened);
            let from_clients = received[..all].iter().filter(|message| message.from_client);
            (all, from_clients.count())
        }));
        let most = loads.iter().map(|(all, _)| *all).max().unwrap_or(0);
        let (mut rows, mut busiest) = (Vec::new(), Vec::new());
        for (node, &(all, clients)) in loads.iter().enumerate() {
            rows.push(ChartRow {
                name: self.node_name(node),
                value: format!("{all} · {clients}"),
                tone: Tone::Ink,
                shapes: draw::bars(all, clients, most),
            });
            if all == most {
                busiest.push(self.node_name(node));
            }
        }
        let summary = match most {
            0 => tr!("No message has reached a node yet.").to_owned(),
            most => sentences(&[
                &trn!(
                    most,
                    "Most reached {replicas}: {most} message, heartbeats too.",
                    "Most reached {replicas}: {most} messages, heartbeats too.",
                    replicas = listed(&busiest)
                ),
                tr!("The first part of each bar came from clients."),
            ]),
        };
        Chart {
            id: "load",
            title: tr!("Load: messages in · from clients"),
            summary,
            rows,
            cursor: None,
            axis_labels: ["0".to_owned(), most.to_string()],
        }
    }

    /// Returns a chart whose axis is the time of the run.
    fn time_chart(
        &self,
        id: &'static str,
        title: &'static str,
        summary: String,
        rows: Vec<ChartRow>,
    ) -> Chart {
        Chart {
            id,
            title,
            summary,
            rows,
            cursor: Some(self.now_us.min(self.length_us) as f64 / self.length_us as f64),
            axis_labels: ["0 s".to_owned(), duration(self.length_us)],
        }
    }

    /// Returns a row with the `count` of some events up to the cursor, and a plot of the times of all of them.
    fn count_row(
        &self,
        name: &str,
        count: usize,
        tone: Tone,
        times_us: impl Iterator<Item = u64>,
    ) -> ChartRow {
        ChartRow {
            name: name.to_owned(),
            value: count.to_string(),
            tone: if count > 0 { tone } else { Tone::Muted },
            shapes: Plot::new(self.length_us).histogram(times_us, tone, &[]),
        }
    }

    fn node_name(&self, node: usize) -> String {
        let names = &self.run.scenario().names.nodes;
        text::language::tr_name(names.get(node).map_or("", String::as_str)).to_owned()
    }

    /// Whether a replica has a copy of any key. Without a leader, some may have none, and so can't lag.
    fn stores_data(&self, node: usize) -> bool {
        let scenario = self.run.scenario();
        let keys = (0..scenario.names.keys.len() as u8).map(KeyId);
        let mut replicas = keys.flat_map(|key| scenario.structure.copies_of(key));
        scenario.structure.kind != ProtocolKind::Leaderless
            || replicas.any(|NodeId(id)| usize::from(id) == node)
    }
}

/// Returns a replica's highest lag within the first `happened` records, and up to `until_us`.
fn peak_lag_us(steps: &Steps<Lag>, happened: usize, until_us: u64) -> Option<u64> {
    let steps = steps.before(happened);
    let ends_us = steps.iter().skip(1).map(|next| next.at_us);
    let steps = steps.iter().zip(ends_us.chain([until_us]));
    steps.map(|(step, end_us)| step.value.age_us(end_us)).max()
}

/// Formats two latencies, with one unit if both are in milliseconds: "31 · 140 ms", "0.9 ms · 1.2 s".
fn percentiles_text(p50: u64, p99: u64) -> String {
    let first = in_ms(p99).and(in_ms(p50)).unwrap_or_else(|| duration(p50));
    format!("{first} · {}", duration(p99))
}
