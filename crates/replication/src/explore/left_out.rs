//! The behaviours of a scenario that the model checker does not try. Its answer covers only runs without them.

use std::fmt::{self, Display};

use serde::{Deserialize, Serialize};
use text::tr;

use super::{Bounds, FaultBounds};
use crate::scenario::{Conflicts, ProtocolKind, Scenario};

/// Something that a search does not try. As text, it is a noun: "slow disks".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum LeftOut {
    /// Timeouts after [`Bounds::time_us`]: no client gives up, and no replica stops waiting for another.
    Timeouts,
    /// Heartbeats after [`Bounds::time_us`]. They matter only with faults or timers.
    Heartbeats,
    /// The entries of the script.
    Script,
    /// The time that a disk takes.
    SlowDisks,
    /// Messages that the network loses by chance, and what is sent again because of that.
    Losses,
    /// Messages that arrive twice.
    Duplicates,
    /// Rounds of anti-entropy after [`Bounds::time_us`].
    AntiEntropy,
    /// Tombstones that expire after [`Bounds::time_us`].
    ExpiringTombstones,
    /// Connections that close in a crash. In the search none does, so nobody notices a crash before a timeout.
    NoticedCrashes,
}

impl LeftOut {
    /// All that a search within these bounds leaves out of a scenario.
    pub fn of(scenario: &Scenario, bounds: &Bounds) -> Vec<LeftOut> {
        let (settings, network) = (&scenario.settings, &scenario.settings.network);
        let is_leaderless = scenario.structure.kind == ProtocolKind::Leaderless;
        let may_crash = bounds.faults.crashes > 0;
        // A multi-leader system has heartbeats only if it refuses conflicting writes.
        let refuses_conflicts = scenario.structure.conflicts == Conflicts::Refuse;
        let has_heartbeats =
            scenario.structure.kind == ProtocolKind::SingleLeader || refuses_conflicts;
        let needs_heartbeats = bounds.faults != FaultBounds::default() || bounds.time_us > 0;
        let candidates = [
            (LeftOut::Timeouts, true),
            (LeftOut::Heartbeats, has_heartbeats && needs_heartbeats),
            (LeftOut::Script, !scenario.script.is_empty()),
            (LeftOut::SlowDisks, settings.disk.p999_us() > 0),
            (LeftOut::Losses, network.loss_ppm > 0),
            (LeftOut::Duplicates, network.duplicate_ppm > 0),
            (
                LeftOut::AntiEntropy,
                is_leaderless && settings.anti_entropy_us.is_some(),
            ),
            (
                LeftOut::ExpiringTombstones,
                is_leaderless && settings.tombstone_expires_us.is_some(),
            ),
            (
                LeftOut::NoticedCrashes,
                may_crash && scenario.settings.options.notice_crashes,
            ),
        ];
        let applicable = candidates.into_iter().filter(|(_, applies)| *applies);
        applicable.map(|(left_out, _)| left_out).collect()
    }

    /// Whether timers cause this behaviour. A search with timers covers it up to [`Bounds::time_us`].
    pub(super) fn needs_timers(self) -> bool {
        matches!(
            self,
            LeftOut::Timeouts
                | LeftOut::Heartbeats
                | LeftOut::AntiEntropy
                | LeftOut::ExpiringTombstones
        )
    }
}

impl Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // `tr!` translates the text. Its `context` is a note for translators.
        f.write_str(match self {
            LeftOut::Timeouts => {
                tr!(context: "a search leaves out", "timeouts (such as a client that gives up)")
            }
            LeftOut::Heartbeats => tr!(context: "a search leaves out", "heartbeats"),
            LeftOut::Script => tr!(context: "a search leaves out", "the script"),
            LeftOut::SlowDisks => tr!(context: "a search leaves out", "slow disks"),
            LeftOut::Losses => {
                tr!(context: "a search leaves out", "messages that are lost by chance")
            }
            LeftOut::Duplicates => {
                tr!(context: "a search leaves out", "messages that arrive twice")
            }
            LeftOut::AntiEntropy => tr!(context: "a search leaves out", "anti-entropy"),
            LeftOut::ExpiringTombstones => {
                tr!(context: "a search leaves out", "tombstones that expire")
            }
            LeftOut::NoticedCrashes => {
                tr!(context: "a search leaves out", "connections that close in a crash")
            }
        })
    }
}
