//! Warnings about a scenario that is valid, but probably not what its author means, or that shows less than it seems to.
//!
//! [`for_text`] and [`for_scenario`] return all warnings about a scenario. Those about the results of many runs come from
//! [`Survey::warnings`](crate::survey::Survey::warnings). A warning points to a field of the scenario, and never to a UI control:
//! each user interface knows which of its controls sets that field.
//! The *script* is a scenario's list of timed interventions, such as crashes. A *survey* runs a scenario under many seeds.

mod ignored;
mod left_out;
mod lints;
mod overflow;
mod thousands;

use std::fmt;
use std::ops::Range;

use text::confusables::lookalike_warning;
use text::language::in_english;

use crate::scenario::Scenario;

pub use left_out::{beyond_the_model, is_unsure};
pub(crate) use lints::too_late;
pub use thousands::for_text;

/// A warning about a scenario, or about the results of its runs.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Warning {
    /// What is wrong.
    pub kind: WarningKind,
    /// The part of the scenario to look at, as a JSON pointer. Empty for the whole scenario.
    pub pointer: String,
    /// One or two sentences for people. The wording may change.
    pub message: String,
}

/// What a [`Warning`] is about. The kinds are ordered by importance, the most important first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum WarningKind {
    /// Runs of a survey stopped at a limit, and no figure includes them.
    StoppedEarly,
    /// The run ends before a step, an entry of the script or a failover. A crash that never happens makes any system look safe.
    TooLate,
    /// An entry of `script` or `deliveries` did not do what it says in any run.
    NoEffect,
    /// A time such as `1.500` may be meant as 1500, with the point as a thousands separator.
    Thousands,
    /// A key is changed like a number or a set, but may hold something else.
    MixedTypes,
    /// A step waits for a value that its key can't have.
    NeverSeen,
    /// The script has a `restart` before any `crash`, or a `resume` before any `pause`.
    NothingToEnd,
    /// A random client's rates of reads and writes are always 0.
    IdleClient,
    /// The distance between two regions would be known if their names were in lower case.
    UnknownDistance,
    /// Two names of clients, or of keys, look alike.
    ConfusableNames,
    /// Clients read a key that nobody writes.
    UnwrittenKey,
    /// The runs of a survey end too soon after a failover to show what it breaks.
    EndsAfterFailover,
    /// The runs are too short to leave out the warm-up, in which clients have not yet noticed which followers lag.
    NoWarmUp,
    /// Without a leader, the replication lag has become the delay of each write to a copy.
    LagWithoutLeader,
    /// Clients write clearly less often than planned.
    SlowClients,
    /// Nobody reads what others write, or what is written in another region.
    NoSharedReads,
    /// No key has two writers whose writes could conflict.
    NoSharedWrites,
    /// A crash during a spike of the lag can lose more than any run has shown.
    RareLoss,
    /// No write was lost, but only because each failover reached a follower that had it.
    LuckyFailover,
    /// The scenario does not say how often the lag rises.
    GuessedSpikes,
    /// A region has so few copies that one crash stops its writes.
    FewLocalCopies,
    /// Clients give up before the slowest answers come.
    ClientsGiveUp,
    /// The settings are those of a real system, which would behave differently in this scenario.
    LeftOut,
    /// The result of a write is too large for a number.
    Overflow,
}

impl Warning {
    pub(crate) fn new(
        kind: WarningKind,
        pointer: impl Into<String>,
        message: impl Into<String>,
    ) -> Self {
        Warning {
            kind,
            pointer: pointer.into(),
            message: message.into(),
        }
    }
}

/// The message, and the pointer unless the message includes it.
impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.message.contains(&self.pointer) {
            f.write_str(&self.message)
        } else {
            write!(f, "{} See {}.", self.message, self.pointer)
        }
    }
}

/// The warnings about a scenario, the most important first.
///
/// Only runs show whether an entry of the script has an effect. So the scenario is run with `seeds`. If a run has more than
/// `events_max` events, there are no warnings of that kind.
pub fn for_scenario(scenario: &Scenario, seeds: Range<u64>, events_max: u32) -> Vec<Warning> {
    // These messages are not translated.
    in_english(|| collect_warnings(scenario, seeds, events_max))
}

fn collect_warnings(scenario: &Scenario, seeds: Range<u64>, events_max: u32) -> Vec<Warning> {
    let names = &scenario.names;
    let confusable = lookalike_warning("clients", &names.clients)
        .or_else(|| lookalike_warning("keys", &names.keys));
    let confusable =
        confusable.map(|message| Warning::new(WarningKind::ConfusableNames, "/clients", message));
    let mut warnings = lints::all(scenario);
    warnings.extend(overflow::first_overflow(scenario, seeds.start, events_max));
    warnings.extend(ignored::in_all_runs(scenario, seeds, events_max));
    warnings.extend(left_out::all(scenario));
    // If a key is spelt in two ways, nobody may write one of them. The warning about the names explains that already.
    warnings.extend(confusable.or_else(|| lints::unwritten_key(scenario)));
    warnings.sort_by_key(|warning| warning.kind);
    warnings
}
