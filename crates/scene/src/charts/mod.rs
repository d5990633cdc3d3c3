//! Measurements as small charts at the cursor. Each row has a name, a picture and a number.
//!
//! The names and numbers would be enough for a table, so the charts need no other text for screen readers. A chart
//! with a time axis shows everything that is known of the run, and the page veils the part after the cursor. Every
//! number, and every chart without a time axis, covers only what has happened.

mod draw;
mod lag;
mod logs;
mod recovery;
mod registers;
mod tally;
#[cfg(test)]
mod tests;
mod trilemma;

use replication::measure::{Latency, latency};
use replication::primitives::ids::KeyId;
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::Outcome;
use text::language::sentences;
use text::time::in_ms;
use text::{tr, trn};

pub use draw::{ChartShape, PLOT_H, PLOT_W};
pub use recovery::recovery;
pub use tally::ChartData;
pub use trilemma::{Measure, trilemma};

use crate::shapes::tone::Tone;
use crate::timeline::length_us;
use draw::{Axis, Plot};
use lag::Behind;
use narration::quantity::{duration, listed};
use tally::Ended;

/// A chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Chart {
    /// Its name in the page.
    pub id: &'static str,
    /// Its title.
    pub title: &'static str,
    /// What it says at the cursor.
    pub sentence: String,
    /// Its rows, at least one.
    pub rows: Vec<ChartRow>,
    /// Where the cursor is, as a share of the width; `None` if the axis does not show time.
    pub cursor: Option<f64>,
    /// The labels at the left and the right end of its axis.
    pub ends: [String; 2],
}

/// A row of a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct ChartRow {
    /// What is measured.
    pub name: String,
    /// The value at the cursor.
    pub value: String,
    /// Whether that is good or bad.
    pub tone: Tone,
    /// Its picture, which is [`PLOT_W`] wide and [`PLOT_H`] high.
    pub shapes: Vec<ChartShape>,
}

/// All charts that a run has, at its cursor. The tally must have been updated.
pub fn charts(run: &dyn Run, tally: &ChartData) -> Vec<Chart> {
    let happened = run.happened().min(tally.known());
    let length_us = length_us(run).max(1);
    let now_us = run.now().0;
    let look = Look {
        run,
        tally,
        happened,
        now_us,
        known_us: run.records().last().map_or(0, |last| last.at.0).max(now_us),
        axis: Axis::Time { length_us },
        length_us,
    };
    vec![
        look.lag(),
        look.copies(),
        look.waits(),
        look.answers(),
        look.reads(),
        look.load(),
    ]
}

/// A test for one way in which an operation can end.
type IsOne = fn(&Ended) -> bool;

/// A run at its cursor, as the charts see it.
struct Look<'a> {
    run: &'a dyn Run,
    tally: &'a ChartData,
    happened: usize,
    now_us: u64,
    known_us: u64,
    length_us: u64,
    axis: Axis,
}

impl Look<'_> {
    fn node(&self, node: usize) -> String {
        let names = &self.run.scenario().names.nodes;
        text::language::name(names.get(node).map_or("", String::as_str)).to_owned()
    }

    fn over_time(
        &self,
        id: &'static str,
        title: &'static str,
        sentence: String,
        rows: Vec<ChartRow>,
    ) -> Chart {
        Chart {
            id,
            title,
            sentence,
            rows,
            cursor: Some(self.now_us.min(self.length_us) as f64 / self.length_us as f64),
            ends: ["0 s".to_owned(), duration(self.length_us)],
        }
    }

    fn lag(&self) -> Chart {
        let most = |steps: &lag::Steps<Behind>, happened: usize, until_us: u64| {
            let steps = steps.before(happened);
            let ends = steps.iter().skip(1).map(|step| step.at_us);
            let ends = ends.chain([until_us]);
            let ages = steps.iter().zip(ends);
            ages.map(|(step, end_us)| step.is.us_at(end_us)).max()
        };
        let lags = &self.tally.lag;
        // Without a leader, some replicas may have no copy of any key. They can't lack anything.
        let scenario = self.run.scenario();
        let structure = &scenario.structure;
        let keys = (0..scenario.names.keys.len() as u8).map(KeyId);
        let copies: Vec<usize> = keys
            .flat_map(|key| structure.copies_of(key))
            .map(|node| usize::from(node.0))
            .collect();
        let has_copies =
            |node: usize| structure.kind != ProtocolKind::Leaderless || copies.contains(&node);
        let highest = lags
            .iter()
            .filter_map(|steps| most(steps, usize::MAX, self.known_us));
        let highest_us = highest.max().unwrap_or(0);
        let row = |(node, steps): (usize, &lag::Steps<Behind>)| {
            let behind = steps.at(self.happened).unwrap_or_default();
            ChartRow {
                name: self.node(node),
                value: match behind.entries {
                    0 if !has_copies(node) => tr!("no copy").to_owned(),
                    0 => tr!("caught up").to_owned(),
                    entries => format!("−{entries} · {}", duration(behind.us_at(self.now_us))),
                },
                tone: match behind.entries {
                    0 if !has_copies(node) => Tone::Muted,
                    0 => Tone::Ok,
                    _ => Tone::Warn,
                },
                shapes: Plot::new(self.axis).ages(&steps.0, self.known_us, highest_us),
            }
        };
        let rows: Vec<ChartRow> = lags.iter().enumerate().map(row).collect();
        let so_far = lags.iter().enumerate().filter_map(|(node, steps)| {
            most(steps, self.happened, self.now_us).map(|us| (us, node))
        });
        let sentence = match so_far.max_by_key(|(us, node)| (*us, usize::MAX - node)) {
            Some((us, node)) if us > 0 => tr!(
                "At most {lag} so far, at {replica}. Full height: {highest}.",
                lag = duration(us),
                replica = self.node(node),
                highest = duration(highest_us)
            ),
            _ => tr!("No replica has fallen behind yet.").to_owned(),
        };
        self.over_time("lag", tr!("How far behind each replica is"), sentence, rows)
    }

    fn copies(&self) -> Chart {
        let now = self.tally.copies.at(self.happened);
        let value = now.map_or("–".to_owned(), |now| {
            tr!(context: "a number out of all", "{some} of {all}", some = now.have, all = now.of)
        });
        let sentence = match now {
            None => tr!("No write is “done” yet.").to_owned(),
            Some(now) => trn!(
                now.of,
                "#{write}, the newest acknowledged write, or what replaced it, is on {some} of {all} disk.",
                "#{write}, the newest acknowledged write, or what replaced it, is on {some} of {all} disks.",
                write = now.write.0,
                some = now.have,
                all = now.of
            ),
        };
        let tone = match now {
            Some(now) if now.have == 0 => Tone::Bad,
            Some(now) if now.have == 1 && now.of > 1 => Tone::Warn,
            Some(_) => Tone::Ok,
            None => Tone::Muted,
        };
        let steps = &self.tally.copies.0;
        let shapes = Plot::new(self.axis).shares(steps, self.known_us);
        let row = ChartRow {
            name: tr!("on disk").to_owned(),
            value,
            tone,
            shapes,
        };
        let title = tr!("Copies of the newest write");
        self.over_time("copies", title, sentence, vec![row])
    }

    fn waits(&self) -> Chart {
        let ended = self.tally.ended_before(self.happened);
        let took = |write: bool| -> Vec<u64> {
            let answered = ended
                .iter()
                .filter(|op| op.is_answered() && op.write == write);
            answered.map(|op| op.took_us).collect()
        };
        let all = [true, false].map(|is_write| (is_write, took(is_write)));
        let longest_us = all.iter().flat_map(|(_, took)| took).max().copied();
        let longest_us = longest_us.unwrap_or(0).max(1);
        let mut said = Vec::new();
        let mut rows = Vec::new();
        for (is_write, took) in all {
            let number = took.len();
            let (name, counted) = if is_write {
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
            let shapes = Plot::new(Axis::Wait { longest_us });
            let of = latency(took.clone());
            let Some(Latency { p50, p99 }) = of else {
                rows.push(ChartRow::empty(name));
                continue;
            };
            said.push(counted);
            rows.push(ChartRow {
                name: name.to_owned(),
                value: both(p50, p99),
                tone: Tone::Ink,
                shapes: shapes.marks_of(took.into_iter(), Tone::Client, &[p50, p99]),
            });
        }
        let left_out = ended.iter().filter(|op| !op.is_answered()).count();
        let mut sentence = if said.is_empty() {
            tr!("Nothing has been answered yet.").to_owned()
        } else {
            tr!(
                "p50 and p99 are of {operations}: half, and 99 in 100, took no longer.",
                operations = listed(&said)
            )
        };
        if left_out > 0 {
            let left_out = trn!(
                left_out,
                "Left out: {left_out} refused or without an answer.",
                "Left out: {left_out} refused or without an answer."
            );
            sentence = sentences(&[sentence, left_out]);
        }
        Chart {
            id: "waits",
            title: tr!("How long clients waited: p50 · p99"),
            sentence,
            rows,
            cursor: None,
            ends: ["0 ms".to_owned(), duration(longest_us)],
        }
    }

    fn answers(&self) -> Chart {
        let total = self.tally.ended_before(self.happened).len();
        let kinds: [(&str, Tone, IsOne); 3] = [
            (
                tr!(context: "operations", "answered"),
                Tone::Ok,
                Ended::is_answered,
            ),
            (tr!(context: "operations", "refused"), Tone::Warn, |op| {
                matches!(op.outcome, Outcome::Refused | Outcome::PositionLost)
            }),
            (tr!(context: "operations", "unknown"), Tone::Bad, |op| {
                op.outcome == Outcome::Unknown
            }),
        ];
        let mut numbers = Vec::new();
        let rows = kinds.map(|(name, tone, is)| {
            let before = self.tally.ended_before(self.happened);
            let number = before.iter().filter(|op| is(op)).count();
            numbers.push(number);
            let at = self.tally.ended.iter().filter(|op| is(op));
            ChartRow {
                name: name.to_owned(),
                value: number.to_string(),
                tone: if number > 0 { tone } else { Tone::Muted },
                shapes: Plot::new(self.axis).marks_of(at.map(|op| op.at_us), tone, &[]),
            }
        });
        let sentence = match total {
            0 => tr!("No operation is over yet.").to_owned(),
            _ => sentences(&[
                &trn!(
                    total,
                    "{some} of {total} operation got an answer.",
                    "{some} of {total} operations got an answer.",
                    some = numbers[0]
                ),
                tr!("“Unknown” means no answer in time. The operation may still have happened."),
            ]),
        };
        let title = tr!("How each operation ended");
        self.over_time("answers", title, sentence, rows.into())
    }

    fn reads(&self) -> Chart {
        let before = self.tally.reads_before(self.happened);
        let rows = [
            (tr!(context: "reads", "fresh"), Tone::Ok, false),
            (tr!(context: "reads", "stale"), Tone::Bad, true),
        ]
        .map(|(name, tone, stale)| {
            let number = before.iter().filter(|read| read.stale == stale).count();
            let at = self.tally.reads.iter().filter(|read| read.stale == stale);
            ChartRow {
                name: name.to_owned(),
                value: number.to_string(),
                tone: if number > 0 { tone } else { Tone::Muted },
                shapes: Plot::new(self.axis).marks_of(at.map(|read| read.at_us), tone, &[]),
            }
        });
        let stale = before.iter().filter(|read| read.stale).count();
        let sentence = match before.len() {
            0 => tr!("Nothing has been read yet.").to_owned(),
            all => trn!(
                all,
                "{stale} of {all} value that was read missed a write that was acknowledged before.",
                "{stale} of {all} values that were read missed a write that was acknowledged before."
            ),
        };
        self.over_time("reads", tr!("What reads returned"), sentence, rows.into())
    }

    fn load(&self) -> Chart {
        let reached = self.tally.reached.iter().map(|reached| {
            let happened = reached.partition_point(|one| one.seq.index() < self.happened);
            let clients = reached[..happened].iter().filter(|one| one.from_client);
            (happened, clients.count())
        });
        let loads: Vec<(usize, usize)> = reached.collect();
        let most = loads.iter().map(|(all, _)| *all).max().unwrap_or(0);
        let rows = loads
            .iter()
            .enumerate()
            .map(|(node, (all, clients))| ChartRow {
                name: self.node(node),
                value: format!("{all} · {clients}"),
                tone: Tone::Ink,
                shapes: draw::bars(*all, *clients, most),
            });
        let busiest: Vec<String> = loads
            .iter()
            .enumerate()
            .filter(|(_, (all, _))| *all == most)
            .map(|(node, _)| self.node(node))
            .collect();
        let sentence = match most {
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
            sentence,
            rows: rows.collect(),
            cursor: None,
            ends: ["0".to_owned(), most.to_string()],
        }
    }
}

/// "31 · 140 ms", "0.9 ms · 1.2 s".
fn both(p50: u64, p99: u64) -> String {
    let first = in_ms(p99).and(in_ms(p50)).unwrap_or_else(|| duration(p50));
    format!("{first} · {}", duration(p99))
}

impl ChartRow {
    fn empty(name: &str) -> ChartRow {
        ChartRow {
            name: name.to_owned(),
            value: "–".to_owned(),
            tone: Tone::Muted,
            shapes: Vec::new(),
        }
    }
}
