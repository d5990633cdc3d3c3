//! Cures: the fixes that remove a cause of violations, such as a stalled follower or a wrong clock, whichever promise (consistency
//! guarantee) was broken.
//!
//! `story` is a scenario without a fix, and `changed` is the same with it. `msg!` marks a text for translation. In those texts,
//! "done" is a write's acknowledgement, and a copy is a replica.

use text::msg;

use super::computed::wrong_clocks;
use crate::promise::Causes;
use crate::protocol::write_wait::write_quorum;
use crate::scenario::{Ack, Intervention, LeaderReads, Promotion, ReadPolicy, Scenario, Stream};

/// The id of a fix, and why it should help.
type Suggestion = (&'static str, &'static str);
struct Cure {
    /// The cause that it removes.
    cause: Causes,
    suggestion: Suggestion,
    /// Whether a scenario already has it.
    is_in_place: fn(&Scenario) -> bool,
}

const IN_SYNC: Suggestion = (
    "in_sync",
    msg!(
        "Each replica in the set has the write before “done”, and only one of them can lead next."
    ),
);
const RIGHT_CLOCKS: Suggestion = (
    "right_clocks",
    msg!("With right clocks, a later write gets a later timestamp, and a lease ends in time."),
);

#[rustfmt::skip]
const CURES: [Cure; 8] = [
    Cure { cause: Causes::STALLED, is_in_place: |scenario| matches!(scenario.settings.reads, ReadPolicy::LagBudget { .. }),
        suggestion: ("lag_budget", msg!("Nobody reads from copies that say they are far behind. But the newest writes may still be missing.")) },
    Cure { cause: Causes::DISCONNECTED, is_in_place: |scenario| scenario.settings.options.refuses_stale_reads,
        suggestion: ("refuse_stale_reads", msg!("A follower that has lost its leader sends its readers away. But it needs some time to notice that.")) },
    Cure { cause: Causes::STALLED,
        is_in_place: |scenario| scenario.settings.options.followers_confirm && scenario.settings.leader_reads == LeaderReads::Confirmed,
        suggestion: ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")) },
    Cure { cause: Causes::UNCLEAN_ELECTION, is_in_place: |scenario| matches!(scenario.settings.ack, Ack::InSync { unclean: false, .. }),
        suggestion: ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")) },
    Cure { cause: Causes::SHRUNKEN_SET, is_in_place: |scenario| matches!(scenario.settings.ack, Ack::InSync { min: 2.., .. }),
        suggestion: IN_SYNC },
    Cure { cause: Causes::LOG_FORMAT, is_in_place: |scenario| scenario.settings.stream == Stream::LogicalRows,
        suggestion: ("logical_rows", msg!("Each copy gets the finished rows from the leader, and calculates nothing itself.")) },
    Cure { cause: Causes::CLOCK, is_in_place: |scenario| wrong_clocks(scenario).next().is_none(), suggestion: RIGHT_CLOCKS },
    Cure { cause: Causes::TOMBSTONE, is_in_place: |scenario| scenario.settings.tombstone_expires_us.is_none(),
        suggestion: ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")) },
];

/// Fixes that keep a failover from losing a write, and so also help the reads that would miss it.
#[rustfmt::skip]
const FOR_FAILOVERS: [Suggestion; 3] = [
    ("switchover", msg!("Writes pause until the next leader has them all. This works only for a planned change of leader.")),
    IN_SYNC,
    ("in_sync_alone", msg!("Only a replica that has every acknowledged write can lead. But if the leader is the last one, a write has no second copy.")),
];

/// A lost disk or a wrong clock can break any promise, also if the explanation does not find it.
const FOR_ANY_PROMISE: [Suggestion; 3] = [
    (
        "rebuild_first",
        msg!("An empty replica has forgotten the writes that it confirmed, so it must not count."),
    ),
    (
        "client_timestamps",
        msg!(
            "All writes of a client get their timestamps from one clock, so they keep their order."
        ),
    ),
    RIGHT_CLOCKS,
];

/// The fixes to try, in order: the cures for these causes, the promise's `usual` fixes, and then the general ones.
pub(super) fn suggestions(causes: Causes, usual: &[Suggestion]) -> Vec<Suggestion> {
    let cures = CURES.iter().filter(|cure| causes.intersects(cure.cause));
    let mut all = Vec::from_iter(cures.map(|cure| cure.suggestion));
    all.extend(usual);
    if causes.intersects(Causes::FAILOVER) {
        all.extend(FOR_FAILOVERS);
    }
    all.extend(FOR_ANY_PROMISE);
    all
}

/// The causes for which `changed` has a cure that `story` lacks.
pub(super) fn removed(story: &Scenario, changed: &Scenario) -> Causes {
    let added = CURES
        .iter()
        .filter(|cure| (cure.is_in_place)(changed) && !(cure.is_in_place)(story));
    added.fold(Causes::NONE, |all, cure| all.union(cure.cause))
}

/// Whether `changed` adds a guard against electing a leader that lacks an acknowledged write, at the risk of having none:
///
/// - only an in-sync replica may lead,
/// - or the voters overlap with the replicas of each write,
/// - or a restart is removed from the script, which keeps a replica with an empty disk from voting.
pub(super) fn guards_failover(story: &Scenario, changed: &Scenario) -> bool {
    let overlaps = |scenario: &Scenario| {
        // With two replicas, the survivor is no majority, so a majority vote would only turn failover off.
        scenario.structure.promotion == Promotion::Majority
            && scenario.structure.nodes > 2
            && write_quorum(scenario) > scenario.structure.nodes / 2
    };
    let restarts = |scenario: &Scenario| {
        let script = scenario.script.iter();
        script
            .filter(|entry| matches!(entry.intervention, Intervention::Restart(_)))
            .count()
    };
    removed(story, changed).intersects(Causes::UNCLEAN_ELECTION)
        || overlaps(changed) && !overlaps(story)
        || restarts(changed) < restarts(story)
}
