//! Lines that take effect only when a timer goes off. MongoDB's winner of an election first waits for newer logs, and
//! Galera holds a write until a crashed member is expelled. Nothing is recorded meanwhile, so such a line seems to be over.

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use replication::trace::{Kind, Outcome};

use super::{LINE_MS, Stage, Story, at_ms};
use crate::error::TextError;
use crate::plot::{Copies, Event, FAR_MS, Plot};
use crate::syntax::{Fate, Reply};

/// The form's own settings have no such timers.
pub(super) fn may_matter(plot: &Plot, scenario: &Scenario) -> bool {
    let options = scenario.first_options();
    plot.document.get("preset").is_some()
        || options.catches_up
        || options.no_head_start
        || options.switchover_us > 0
}

impl Stage<'_> {
    /// When the latest event takes effect if no other one follows. `None` if it does not within the time of a `wait`.
    pub(super) fn awaited_effect_ms(&mut self, event: usize) -> Result<Option<u64>, TextError> {
        if !self.awaits_timers {
            return Ok(None);
        }
        let mut run = self.open(FAR_MS - 1)?;
        // Most effects come soon, and a long wait has many heartbeats.
        let effect = [LINE_MS, self.plot.wait_ms].into_iter().find_map(|ms| {
            run.seek(at_ms(self.begins[event] + ms));
            self.effect(event, &Story::of(self.plot, run.as_ref()))
        });
        *self.work += run.records().len();
        Ok(effect.map(|at| at.0 / 1000))
    }

    /// When an event has done what its line says. `None` if it has not yet.
    fn effect(&self, event: usize, story: &Story<'_>) -> Option<SimTime> {
        let begins = at_ms(self.begins[event]);
        let has_reached = |write: usize, copies: &Copies| {
            let mut copies = copies.it.iter();
            copies.try_fold(begins, |last, copy| {
                Some(last.max(story.reached(write, copy.it)?))
            })
        };
        match &self.plot.events[event].it {
            Event::Scripted(entry) => {
                let Some(name) = self.document["script"][entry]["promote"].as_str() else {
                    return Some(begins);
                };
                let mut later = story.records.iter().filter(|record| record.at >= begins);
                later.find_map(|record| match record.kind {
                    Kind::Promoted { node, .. } if self.plot.cast.name(node) == name => {
                        Some(record.at)
                    }
                    _ => None,
                })
            }
            Event::Write {
                write,
                fate: Fate::Arrives,
                copies,
                ..
            } => has_reached(*write, copies),
            Event::Operation(operation) => match (&operation.reaching, &operation.gets) {
                (Some(copies), _) => {
                    has_reached(event, copies).map(|at| at.max(story.sent(event).unwrap_or(begins)))
                }
                (None, Some(said)) if said.it == Reply::NoAnswer => Some(begins),
                (None, _) => match story.end_of(operation.op)? {
                    (Outcome::Unknown, _) => story.sent(event).or(Some(begins)),
                    (_, ended) => Some(ended.at),
                },
            },
            _ => Some(begins),
        }
    }
}
