//! Deliberate bugs that tests inject into a protocol, to prove that the monitors (the consistency checks) catch them.
//!
//! A protocol checks for each defect at one place. Outside tests there are no defects, and the check costs nothing.

use crate::scenario::Structure;

/// A bug that can be injected.
#[cfg_attr(not(test), allow(dead_code))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Defect {
    /// One leader: what was sent to a follower counts as persisted there.
    AckOnSend,
    /// One leader: session tokens are ignored.
    TokenIgnored,
    /// A session that should stick to one replica picks a random one for each read.
    StickyWanders,
    /// One leader: a follower keeps its own entry where the leader has another.
    TruncationSkipped,
    /// One leader: a leader keeps serving after its lease has expired.
    FencingForgotten,
    /// One leader: a read of several keys does not show them all as of one moment.
    ViewTorn,
    /// One leader: a replica is read whatever its lag.
    BudgetIgnored,
    /// Many leaders: a replica accepts an update although an earlier one is missing.
    GapPassed,
    /// Many leaders: updates from other leaders are forwarded late.
    PassedOnLate,
    /// Leaderless: a hint is dropped, and not delivered.
    HintDropped,
    /// Leaderless: coordinators assign equal timestamps to different writes.
    StampsTied,
    /// Leaderless: a read that should first write its result back to W copies returns without that.
    WriteBackSkipped,
    /// Leaderless: a write claims to have seen all versions that its coordinator holds, and so overwrites concurrent ones.
    ConflictCovered,
}

/// Whether this defect is injected.
#[cfg(test)]
pub(crate) fn is_active(structure: &Structure, defect: Defect) -> bool {
    structure.defect == Some(defect)
}

/// Always `false`: only tests inject defects.
#[cfg(not(test))]
#[inline(always)]
pub(crate) const fn is_active(_: &Structure, _: Defect) -> bool {
    false
}
