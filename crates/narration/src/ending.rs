//! Describes how a run ended. If it hit a resource limit and stopped early, its measurements cover less time than planned.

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
    /// Returns `None` if the run has not been simulated to its end.
    pub fn from_run(run: &dyn Run) -> Option<Ending> {
        let (end, at) = run.ended()?;
        Some(Ending {
            end,
            at_us: at.0,
            planned_us: run.scenario().limits.time.0,
        })
    }

    /// Names the limit that stopped the run early, if any.
    pub fn limit(self) -> Option<&'static str> {
        match self.end {
            // The planned time is over, or nothing was left to happen.
            End::Time | End::Quiet => None,
            End::Records => Some(tr!("its limit of events")),
            End::Operations => Some(tr!("its limit of operations")),
            End::InFlight => Some(tr!("its limit of messages on the wire")),
        }
    }

    /// The simulated time that the run's measurements cover. If nothing was left to happen, that is all the planned time.
    pub fn length_us(self) -> u64 {
        match self.limit() {
            Some(_) => self.at_us,
            None => self.planned_us,
        }
    }

    /// "stopped early, at 120 s of 300 s: it reached its limit of events"; `None` if it was not stopped.
    pub fn early_stop_clause(self) -> Option<String> {
        let limit = self.limit()?;
        let (at, planned) = (duration(self.at_us), duration(self.planned_us));
        Some(
            tr!(context: "said of a run", "stopped early, at {at} of {planned}: it reached {limit}"),
        )
    }
}

/// Returns a sentence saying that the run stopped early, once playback has reached that moment.
pub fn describe_early_stop(run: &dyn Run) -> Option<String> {
    let ending = Ending::from_run(run).filter(|ending| run.now().0 >= ending.at_us)?;
    Some(tr!(
        "This run {stopped_early}.",
        stopped_early = ending.early_stop_clause()?
    ))
}
