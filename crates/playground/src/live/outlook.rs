//! How a promise stands at the cursor. Its card, the headline and the table of modes all ask here, and so they agree.

use playback::violations::violation_time;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use scene::traffic::is_drawn_read;

use super::{FIRST_IN_SIGHT, LiveRates, lane_of};
use crate::{Activity, Status};

/// What the rates say about a promise, unless the round on the screen contradicts them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outlook {
    /// This share of the reads breaks it.
    Breaks(String),
    /// The same after a fault or a repair, while this round does not show that yet.
    WillBreak(String),
    /// The rates have no violation, but this round has shown one.
    BrokenHere,
    /// The settings guarantee it.
    Guaranteed,
    /// No read has broken it, but one could.
    Unseen,
    /// No read is answered.
    Untested,
}

/// The violations of one promise in a round.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Breaks {
    /// When its picture last showed one.
    pub last: Option<SimTime>,
    /// Whether there is any, for anybody, as far as the round is simulated.
    pub has_any: bool,
}

impl Breaks {
    /// Those at a round's cursor.
    pub(crate) fn of(run: &dyn Run, promise: Promise) -> Self {
        let own = run.violations().iter().enumerate();
        let mut own = own.filter(|(_, violation)| violation.promise == promise);
        let has_any = own.clone().next().is_some();
        let is_film = Activity::of(run.scenario()) != Some(Activity::Live);
        let last = own.rfind(|(_, violation)| {
            violation.at.index() < run.happened() && (is_film || is_drawn_read(run, violation))
        });
        let last = last.map(|(index, _)| violation_time(run, index));
        Breaks {
            last: last.filter(|at| is_film || *at >= FIRST_IN_SIGHT),
            has_any,
        }
    }
}

impl Outlook {
    /// That of a promise in a status. `rates` are those of [`Status::settings`].
    pub fn of(promise: Promise, rates: &LiveRates, status: &Status) -> Self {
        let lane = lane_of(promise);
        let (share, breaks) = (rates.lanes[lane], status.breaks[lane]);
        let is_shown = breaks.last >= status.changed_at;
        match share.percent() {
            Some(percent) if share.part > 0 && is_shown && !status.is_recovering => {
                Self::Breaks(percent)
            }
            Some(percent) if share.part > 0 => Self::WillBreak(percent),
            _ if breaks.last.is_some() => Self::BrokenHere,
            None => Self::Untested,
            _ if rates.guaranteed[lane] && !breaks.has_any => Self::Guaranteed,
            _ => Self::Unseen,
        }
    }

    /// Whether reads break the promise, in the rates or in this round.
    pub fn is_broken(&self) -> bool {
        matches!(
            self,
            Self::Breaks(_) | Self::WillBreak(_) | Self::BrokenHere
        )
    }
}
