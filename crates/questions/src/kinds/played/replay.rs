//! Simulates a story on the engine, and answers queries about the result in terms of its steps and copies.
//!
//! A *story* is the list of steps (writes, reads, faults) that a question asks about, and a *copy* is a replica. Both are
//! identified by their index. A *label* is a value as text, such as "7" or "tea".

use std::sync::Arc;

use replication::primitives::ids::{KeyId, OpId, Value};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::trace::{Kind, Outcome};
use text::language::in_english;

use super::Story;

const END: SimTime = SimTime(u64::MAX);

/// The finished simulation of a story.
pub struct StoryRun {
    run: Box<dyn Run>,
    /// The time at which each step ends.
    step_ends: Vec<SimTime>,
}

impl StoryRun {
    /// Simulates a story. `None` if the protocol can't make it happen.
    pub fn new(story: &Story) -> Option<StoryRun> {
        in_english(|| StoryRun::simulate(story))
    }

    fn simulate(story: &Story) -> Option<StoryRun> {
        // The story becomes a scenario in text. `last_lines` has the number of the last line of each step.
        let (text, last_lines) = story.text();
        let compiled = text_form::read(&text).ok()?;
        let step_ends = last_lines.iter().map(|last| {
            let (_, time) = compiled.line_ends.iter().rfind(|(line, _)| line <= last)?;
            Some(*time)
        });
        let (step_ends, seed) = (step_ends.collect::<Option<_>>()?, compiled.scenario.seed);
        let mut run = run::open(Arc::new(compiled.scenario), seed);
        run.seek(END);
        Some(StoryRun { run, step_ends })
    }

    /// The step that this time falls into.
    fn step_at(&self, at: SimTime) -> usize {
        self.step_ends.partition_point(|end| *end < at)
    }

    /// The read or write of a step.
    fn operation(&self, step: usize) -> Option<OpId> {
        let mut records = self.run.records().iter().rev();
        records.find_map(|record| match record.kind {
            Kind::Invoked { op, .. } if record.at <= self.step_ends[step] => Some(op),
            _ => None,
        })
    }

    /// The English labels of a value. A set has one for each item. A shop order or a chat post is a string under a key of its own,
    /// and its label is the name of that key.
    fn labels(&self, key: KeyId, value: Value) -> Vec<String> {
        let names = &self.run.scenario().names;
        match value {
            Value::Absent => Vec::new(),
            Value::Number(number) => vec![number.to_string()],
            Value::Text(_) => vec![names.keys[usize::from(key.0)].clone()],
            Value::Set(items) => {
                let indices = items.iter().map(|item| usize::from(item.0));
                indices.map(|index| names.items[index].clone()).collect()
            }
        }
    }

    /// The step in which the write of the step `write` is acknowledged, if ever.
    pub fn acknowledged(&self, write: usize) -> Option<usize> {
        let wanted = self.operation(write)?;
        let mut records = self.run.records().iter();
        records.find_map(|record| match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } if op == wanted => Some(self.step_at(record.at)),
            _ => None,
        })
    }

    /// What the read of a step returns.
    pub fn result(&self, read: usize) -> Vec<String> {
        let wanted = self.operation(read);
        let records = self.run.records().iter();
        let labels = records.flat_map(|record| match record.kind {
            Kind::Saw { op, key, held, .. } if Some(op) == wanted => self.labels(key, held.value),
            _ => Vec::new(),
        });
        labels.collect()
    }

    /// What each copy holds in the end.
    pub fn holdings(&self) -> Vec<Vec<String>> {
        let by_node = self.run.nodes().into_iter().map(|node| {
            // `held` has a value for each key, in order. `siblings` are further concurrent values, each with its key.
            let entries = (0..).map(KeyId).zip(node.held).chain(node.siblings);
            Vec::from_iter(entries.flat_map(|(key, held)| self.labels(key, held.value)))
        });
        by_node.collect()
    }

    /// What each copy holds after a step.
    pub fn holdings_after(&mut self, step: usize) -> Vec<Vec<String>> {
        self.run.seek(self.step_ends[step]);
        let holdings = self.holdings();
        self.run.seek(END);
        holdings
    }

    /// The copies that hold the value with this label in the end.
    pub fn holders(&self, label: &str) -> Vec<usize> {
        let all = self.holdings().into_iter().enumerate();
        let holders = all.filter(|(_, held)| held.iter().any(|value| value == label));
        holders.map(|(copy, _)| copy).collect()
    }

    /// The last copy that was promoted to leader after the start.
    pub fn new_leader(&self) -> Option<usize> {
        let mut records = self.run.records().iter().rev();
        records.find_map(|record| match record.kind {
            Kind::Promoted { node, .. } if record.at > SimTime::ZERO => Some(usize::from(node.0)),
            _ => None,
        })
    }

    /// The step in which the promise of this name first breaks, if it does.
    pub fn violation_step(&self, promise: &str) -> Option<usize> {
        let mut violations = self.run.violations().iter();
        let first = violations.find(|violation| violation.promise.name() == promise)?;
        Some(self.step_at(self.run.records()[first.at.index()].at))
    }
}
