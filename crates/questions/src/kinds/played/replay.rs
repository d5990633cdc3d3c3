//! The engine's run of a story, and what it says about each step.

use std::sync::Arc;

use replication::primitives::ids::{KeyId, OpId, Value};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::trace::{Kind, Outcome};
use text::language::in_english;

use super::Tale;

const END: SimTime = SimTime(u64::MAX);

/// A story that the engine has played to its end.
pub struct TaleRun {
    run: Box<dyn Run>,
    /// When each step is over.
    over: Vec<SimTime>,
}

impl TaleRun {
    /// `None` if the protocol can't make the story true.
    pub fn of(tale: &Tale) -> Option<TaleRun> {
        in_english(|| TaleRun::played(tale))
    }

    fn played(tale: &Tale) -> Option<TaleRun> {
        let (text, ends) = tale.text();
        let compiled = text_form::read(&text).ok()?;
        let over = ends.iter().map(|end| {
            let last = compiled.line_ends.iter().rfind(|(line, _)| line <= end);
            last.map(|(_, over)| *over)
        });
        let (over, seed) = (over.collect::<Option<_>>()?, compiled.scenario.seed);
        let mut run = run::open(Arc::new(compiled.scenario), seed);
        run.seek(END);
        Some(TaleRun { run, over })
    }

    /// The step during which this moment is.
    fn step_at(&self, at: SimTime) -> usize {
        self.over.partition_point(|over| *over < at)
    }

    /// The read or write of a step.
    fn operation(&self, step: usize) -> Option<OpId> {
        let mut records = self.run.records().iter().rev();
        records.find_map(|record| match record.kind {
            Kind::Invoked { op, .. } if record.at <= self.over[step] => Some(op),
            _ => None,
        })
    }

    /// A number, the items of a set, or else the name of the key: it is an order or a post. All are as they are written.
    fn words(&self, key: KeyId, value: Value) -> Vec<String> {
        let names = &self.run.scenario().names;
        match value {
            Value::Absent => Vec::new(),
            Value::Number(number) => vec![number.to_string()],
            Value::Text(_) => vec![names.keys[usize::from(key.0)].clone()],
            Value::Set(items) => Vec::from_iter(
                items
                    .iter()
                    .map(|it| names.items[usize::from(it.0)].clone()),
            ),
        }
    }

    /// The step during which the writer of this step hears “done”, if ever.
    pub fn acknowledged(&self, write: usize) -> Option<usize> {
        let meant = self.operation(write)?;
        let mut records = self.run.records().iter();
        records.find_map(|record| match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } if op == meant => Some(self.step_at(record.at)),
            _ => None,
        })
    }

    /// What the read of a step returns.
    pub fn result(&self, read: usize) -> Vec<String> {
        let meant = self.operation(read);
        let records = self.run.records().iter();
        let each = records.flat_map(|record| match record.kind {
            Kind::Saw { op, key, held, .. } if Some(op) == meant => self.words(key, held.value),
            _ => Vec::new(),
        });
        each.collect()
    }

    /// What each copy holds in the end.
    pub fn holdings(&self) -> Vec<Vec<String>> {
        let each = self.run.nodes().into_iter().map(|node| {
            let all = (0..).map(KeyId).zip(node.held).chain(node.siblings);
            Vec::from_iter(all.flat_map(|(key, held)| self.words(key, held.value)))
        });
        each.collect()
    }

    /// What each copy holds after a step.
    pub fn holdings_after(&mut self, step: usize) -> Vec<Vec<String>> {
        self.run.seek(self.over[step]);
        let holdings = self.holdings();
        self.run.seek(END);
        holdings
    }

    /// The copies that hold this in the end.
    pub fn holders(&self, what: &str) -> Vec<usize> {
        let all = self.holdings().into_iter().enumerate();
        let holders = all.filter(|(_, held)| held.iter().any(|it| it == what));
        holders.map(|(copy, _)| copy).collect()
    }

    /// The copy that has replaced a leader last.
    pub fn new_leader(&self) -> Option<usize> {
        let mut records = self.run.records().iter().rev();
        records.find_map(|record| match record.kind {
            Kind::Promoted { node, .. } if record.at > SimTime::ZERO => Some(usize::from(node.0)),
            _ => None,
        })
    }

    /// The step in which the promise of this name first breaks, if it does.
    pub fn broken(&self, promise: &str) -> Option<usize> {
        let mut violations = self.run.violations().iter();
        let first = violations.find(|it| it.promise.name() == promise)?;
        Some(self.step_at(self.run.records()[first.at.index()].at))
    }
}
