//! Why a promise, such as linearizability, is kept although an `expect` line says that it is broken.
//!
//! A promise is *tested* when the run does something that could break it, such as a read. A *stale* read misses a newer write.

use std::sync::Arc;

use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::promise::explain::custody::Custody;
use replication::run;
use replication::trace::{Action, Kind, Outcome};

use crate::cause::Cause;
use crate::schedule::verify::Verifier;

/// The promises that hold if no read is stale.
const READ_PROMISES: [Promise; 7] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::ConsistentPrefix,
    Promise::Causal,
    Promise::Linearizable,
    Promise::BoundedStaleness,
    Promise::Sequential,
];

impl Verifier<'_> {
    /// Why a promise holds, given that the run has tested it.
    pub fn why_kept(&self, promise: Promise) -> Cause {
        let scenario = self.schedule.run.scenario();
        let mut clients = (0..self.program.symbols.clients.len() as u8).map(ClientId);
        let cause = match promise {
            _ if clients.all(|client| is_guaranteed(scenario, promise, client)) => {
                Some(Cause::Guaranteed)
            }
            _ if READ_PROMISES.contains(&promise) => self.fresh_reads(),
            Promise::NoAckedWriteLost => self.complete_successor().or_else(|| self.still_stored()),
            _ => None,
        };
        cause.unwrap_or_else(|| {
            // Replay the run to find the lines during which the checker has tested the promise.
            let mut run = run::open(Arc::clone(scenario), scenario.seed);
            let mut checks_so_far = 0;
            let mut times = self.schedule.ends.clone();
            times.push(self.schedule.run.now());
            times.retain(|at| {
                run.seek(*at);
                let checks_before = checks_so_far;
                checks_so_far = run.verdict(promise).checked;
                checks_so_far > checks_before
            });
            Cause::Tested(promise, times)
        })
    }

    /// [`Cause::FreshReads`], if every read returns the last write that began before it ended.
    fn fresh_reads(&self) -> Option<Cause> {
        let mut newest_by_key = vec![None; self.program.symbols.keys.len()];
        // The first write that a read returns, and the replica that it comes from.
        let mut example = None;
        for record in self.trace.records {
            match record.kind {
                Kind::Invoked {
                    action: Action::Write { write, key, .. },
                    ..
                } => *newest_by_key.get_mut(usize::from(key.0))? = Some(write),
                // A `Saw` record is the result of a read. This one is stale.
                Kind::Saw { key, held, .. }
                    if held.write != *newest_by_key.get(usize::from(key.0))? =>
                {
                    return None;
                }
                Kind::Saw { from, held, .. } => {
                    example = example.or(held.write.map(|write| (write, from)))
                }
                _ => {}
            }
        }
        let (write, replica) = example?;
        let arrival = self.arrival(self.trace.event_of(write)?, replica)?;
        Some(Cause::FreshReads(write, replica, arrival))
    }

    /// [`Cause::StillStored`] for the acknowledged write that the fewest running replicas have. In a tie, the latest write wins.
    /// `Custody` finds the replicas that have a write on disk.
    fn still_stored(&self) -> Option<Cause> {
        let custody = Custody::new(self.schedule.run.scenario(), self.trace.records);
        let writes = (0..self.program.events.len()).filter_map(|event| self.trace.write_of(event));
        let (write, holders) = writes
            .rev()
            .map(|write| (write, custody.holders(write)))
            .filter(|(_, holders)| !holders.is_empty())
            .min_by_key(|(_, holders)| holders.iter().filter(|holder| !holder.is_down).count())?;
        Some(Cause::StillStored(write, holders))
    }

    /// [`Cause::CompleteSuccessor`], if there is a new leader that has every acknowledged write.
    fn complete_successor(&self) -> Option<Cause> {
        let leader = self.trace.successor_at(self.schedule.run.now())?;
        let is_missing = |event| {
            let outcome = self
                .program
                .operation(event)
                .and_then(|operation| self.trace.end_of(operation.op));
            matches!(outcome, Some((Outcome::Written { .. }, _)))
                && self.trace.reached_at(event, leader).is_none()
        };
        (!(0..self.program.events.len()).any(is_missing))
            .then_some(Cause::CompleteSuccessor(leader))
    }
}
