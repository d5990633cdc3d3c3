//! How long a run lasts. If a run stopped early, its numbers cover less time than planned.

use replication::run::{End, Run};
use text::tr;

use crate::quantity::duration;

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ending {
    end: End,
    at_us: u64,
    planned_us: u64,
}

impl Ending {
    /// How a run ended; `None` if that is not known yet.
    pub fn of(run: &dyn Run) -> Option<Ending> {
        let (end, at) = run.ended()?;
        Some(Ending {
            end,
            at_us: at.0,
            planned_us: run.scenario().limits.time.0,
        })
    }

    /// Which limit it reached before its time was up; `None` if it was not stopped.
    pub fn limit(self) -> Option<&'static str> {
        match self.end {
            End::Time | End::Quiet => None,
            End::Records => Some(tr!("its limit of events")),
            End::Operations => Some(tr!("its limit of operations")),
            End::InFlight => Some(tr!("its limit of messages on the wire")),
        }
    }

    /// How much simulated time its numbers cover. If nothing was left to happen, they cover all the
    /// planned time.
    pub fn length_us(self) -> u64 {
        match self.limit() {
            Some(_) => self.at_us,
            None => self.planned_us,
        }
    }

    /// "stopped early, at 120 s of 300 s: it reached its limit of events"; `None` if it was not stopped.
    pub fn stopped_early(self) -> Option<String> {
        let limit = self.limit()?;
        let (at, planned) = (duration(self.at_us), duration(self.planned_us));
        Some(
            tr!(context: "said of a run", "stopped early, at {at} of {planned}: it reached {limit}"),
        )
    }
}

/// A sentence for the numbers of a run that stopped early, once its cursor is at that moment.
pub fn stopped_early(run: &dyn Run) -> Option<String> {
    let ending = Ending::of(run).filter(|ending| run.now().0 >= ending.at_us)?;
    Some(tr!(
        "This run {stopped_early}.",
        stopped_early = ending.stopped_early()?
    ))
}
