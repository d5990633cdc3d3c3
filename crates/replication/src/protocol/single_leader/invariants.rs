//! Debug assertions on a replica's state. They hold between events, under any settings and faults.
//!
//! Some of Raft's invariants are missing on purpose. A lost disk or a failover manager can give an epoch two leaders,
//! and can make a replica discard committed entries. The monitors report that.
//!
//! The counters are numbers of log entries. An entry is *persisted* (on disk), then *ready* (its apply lag is over), *evaluated*
//! (its value is computed) and *applied* (visible to reads). In the messages, "it" is the replica.

use super::{Group, Progress};
use crate::view::Role;

impl Group {
    pub(super) fn assert_invariants(&self) {
        self.assert_log();
        self.assert_role();
    }

    fn assert_log(&self) {
        let length = self.length();
        debug_assert!(
            self.applied <= self.persisted && self.ready <= self.persisted,
            "it shows only what is on its disk"
        );
        debug_assert!(
            self.applied <= self.evaluated,
            "it shows only what it has evaluated"
        );
        debug_assert!(
            self.trimmed <= self.applied,
            "a snapshot has all trimmed entries"
        );
        debug_assert!(
            self.persisted.max(self.evaluated).max(self.committed) <= length,
            "it counts only entries of its log"
        );
        debug_assert!(
            self.follower.verified <= length,
            "only entries that it has can match the leader's"
        );
        debug_assert!(
            self.last().epoch <= self.epoch && self.epoch_on_disk <= self.epoch,
            "its epoch never falls behind its log or its disk"
        );
    }

    fn assert_role(&self) {
        let (leads, leading) = (self.role == Role::Leader, &self.leading);
        let names_itself = self.leader == Some(self.id);
        debug_assert!(
            leads == names_itself,
            "it names itself as the leader exactly while it leads"
        );
        debug_assert!(
            leads || (leading.progress.is_empty() && leading.pending.is_empty()),
            "only a leader has followers and waiting writes"
        );
        debug_assert!(
            self.role != Role::Candidate
                || (self.leader.is_none() && !self.candidate.has_unused_vote),
            "a candidate has no leader, and has voted for itself"
        );
        // For each follower, `matched` is the last index that it has acknowledged, and `next` the next one to send.
        let is_in_log = |progress: &Progress| {
            progress.matched < progress.next && progress.next <= self.length() + 1
        };
        debug_assert!(
            leading.progress.iter().all(is_in_log),
            "a stream goes on after what was acknowledged, and within the log"
        );
        let oldest_and_newest = leading.pending.front().zip(leading.pending.back());
        debug_assert!(
            oldest_and_newest.is_none_or(|(oldest, newest)| oldest.index <= newest.index),
            "writes wait in the order of the log"
        );
        // `blocked` writes wait for a row lock, which a `pending` (unacknowledged) write holds.
        debug_assert!(
            leading.blocked.is_empty() || oldest_and_newest.is_some(),
            "only a waiting write holds a lock"
        );
    }
}
