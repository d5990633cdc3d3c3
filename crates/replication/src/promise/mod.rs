//! The promises (consistency guarantees), and the monitors that check them.
//!
//! A monitor reads only the [`Record`]s of a run's trace. A violation names the few records that prove it. Each monitor's file
//! also declares the promise's texts and fixes, which the methods of [`Promise`] return.
//!
//! Read your writes, monotonic reads and linearizability are checked per key, as in most checkers. The promises
//! about the order of writes, such as consistent prefix and causal consistency, span keys.
//!
//! "Equals or supersedes" means [`Version::covers`](crate::primitives::ids::Version::covers). That is the order
//! of the log, of last-write-wins stamps, of revisions or of version vectors. It is never the order of real
//! time. If a read returns siblings (concurrent values), it is enough that one of them covers the version in question.
//!
//! An event *tests* a promise if it could have broken it. A `Seq` is the number of a record.

use serde::{Deserialize, Serialize};

use crate::primitives::ids::WriteId;
pub use crate::primitives::promise::Promise;
use crate::trace::{Record, Seq};

pub(crate) mod counted;
pub(crate) mod counters;
pub(crate) mod declaration;
pub mod explain;
pub(crate) mod handovers;
mod happens_before;
pub mod monitors;
pub(crate) mod read_value;
mod records;
mod sessions;
#[cfg(test)]
mod tests;
mod watch;

pub use counted::LostWrite;
pub use declaration::{GlossaryEntry, SearchNeeds, SearchRequest, unsurveyed_note};
pub(crate) use explain::context::Context;
pub(crate) use explain::root_causes::Causes;
pub use monitors::linearizable::{Judgement, linearizable};
pub(crate) use records::{RecordFilter, group_len, is_in_group};
pub use watch::{DETAILS_MAX, Watch};
/// The status of a promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// No operation has tested it yet.
    Unknown,
    /// Tested, and kept so far.
    Kept,
    /// Kept so far, but one more crash could break it.
    AtRisk,
    /// Broken.
    Broken,
}

/// The status of a promise at one moment of a run, with its counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The status.
    pub state: State,
    /// How often the promise was tested.
    pub checked: u32,
    /// How often the promise was broken.
    pub violations: u32,
}

impl Verdict {
    /// The verdict on a promise that nothing has tested, or that is not watched.
    pub(crate) const UNKNOWN: Verdict = Verdict {
        state: State::Unknown,
        checked: 0,
        violations: 0,
    };
}

/// One violation of a promise.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    /// The promise.
    pub promise: Promise,
    /// The record that completes the violation.
    pub at: Seq,
    /// The few records that prove the violation and show its cause, in order. `at` is among them.
    pub evidence: Vec<Seq>,
    /// A few words: who was harmed, and how.
    pub title: String,
    /// One or two plain sentences, written from the evidence.
    pub sentence: String,
    /// The writes that were harmed: one that was lost, overwritten silently or missed by its own writer, or both attempts of a write
    /// that took effect twice. Empty for the other promises.
    pub writes: Vec<WriteId>,
    pub(crate) causes: Causes,
}

impl Violation {
    /// A violation whose harmed writes and causes are still to be filled in.
    pub(crate) fn new(
        promise: Promise,
        at: Seq,
        evidence: Vec<Seq>,
        title: String,
        sentence: String,
    ) -> Self {
        Violation {
            promise,
            at,
            evidence,
            title,
            sentence,
            writes: Vec::new(),
            causes: Causes::NONE,
        }
    }
}

/// Checks one promise.
///
/// A monitor finds violations and explains them, in two separate steps. To find one, it looks at every record
/// and at nothing else. So if a new monitor gets only the evidence of a violation, it finds the same
/// violation again. To explain one, it looks back into the trace for the cause. This is done only for
/// violations that were found.
pub(crate) trait Monitor {
    /// Everything that is needed to explain a violation.
    type Finding;

    /// The categories of records that this monitor receives.
    const FILTER: RecordFilter;

    /// Processes the next records, and adds the violations to `findings`.
    ///
    /// `records` is usually a single record. Several form a group: all siblings that a read returned for a key, or the
    /// replacement of a disk and its new content.
    fn observe(&mut self, records: &[Record], findings: &mut Vec<Self::Finding>);

    /// Called when all records of one moment have been observed. For violations that a monitor can find only
    /// then.
    fn settle(&mut self, _findings: &mut Vec<Self::Finding>) {}

    /// How often the promise was tested so far. One call of [`Monitor::observe`] tests it at most once.
    fn times_tested(&self) -> u32;

    /// The [writes that a violation harms](Violation::writes).
    fn writes(_finding: &Self::Finding) -> Vec<WriteId>
    where
        Self: Sized,
    {
        Vec::new()
    }

    /// Whether nothing in the scenario can test the promise. A survey then leaves the monitor out.
    fn is_idle(&self) -> bool {
        false
    }

    /// Whether one more crash could break the promise.
    fn at_risk(&self) -> bool {
        false
    }

    /// Whether the run is beyond what the monitor can judge. Then the promise is unknown, unless it is broken already.
    fn has_given_up(&self) -> bool {
        false
    }

    /// The acknowledged write that was lost, if the finding is about one.
    fn lost_write(_finding: &Self::Finding) -> Option<LostWrite> {
        None
    }

    /// Explains a finding. The trace in `ctx` ends where the finding was made.
    fn explain(&self, finding: &Self::Finding, ctx: &Context<'_>) -> Violation;
}
