//! Abstracts a scenario for the model checker: delays and timers are replaced by nondeterministic actions.
//!
//! Each change must keep every behaviour of the ordinary engine. What the model can't keep is reported as [left
//! out](super::LeftOut).

use super::target::SearchTarget;
use super::{Bounds, FaultBounds};
use crate::primitives::delay::Delay;
use crate::primitives::ids::OpId;
use crate::scenario::{
    Ack, AckWhen, Backlog, ClientOperation, ClientWorkload, Conflicts, MemberWait, ProtocolKind,
    ReadPolicy, Scenario, Visible,
};

/// Replaces the options that rely on timers by ones that give the same behaviours without them.
///
/// Followers that show only committed writes learn of a commit from a heartbeat, and without timers there is none. So the leader
/// announces commits instead, in a message that the search can deliver at any later time. That also replaces `repeats_commits`.
///
/// Four election options only wait for a timer. They are turned off, because the search reaches the same states without them:
///
/// - `no_head_start`: it lets a client begin later.
/// - `catches_up` and `shares_leader`: it lets the replica with the newer log win.
/// - `waits_for_votes`: it lets the best log be among the first votes.
///
/// `waits_for_members` would block for ever after a fault, since only a timer expels a member. So any majority is enough instead.
pub fn with_timer_substitutes(
    scenario: &Scenario,
    target: SearchTarget,
    bounds: &Bounds,
) -> Scenario {
    let has_no_timers = bounds.time_us == 0;
    let needs_announcements = scenario.structure.kind == ProtocolKind::SingleLeader
        && scenario.settings.visible == Visible::OnCommit
        && has_no_timers
        && (target == SearchTarget::Results || reads_at_followers(scenario));
    let options = &scenario.settings.options;
    // Each row: whether the change is needed, the JSON pointer of the option, and its new value.
    let substitutes = [
        (needs_announcements, "/protocol/announce_commits", true),
        (options.no_head_start, "/protocol/no_head_start", false),
        (options.catches_up, "/protocol/catches_up", false),
        (options.waits_for_votes, "/protocol/waits_for_votes", false),
        (options.shares_leader, "/protocol/shares_leader", false),
        (options.repeats_commits, "/protocol/repeats_commits", false),
    ];
    let needed = substitutes.into_iter().filter(|(is_needed, ..)| *is_needed);
    let mut changes = Vec::from_iter(needed.map(|(_, pointer, value)| (pointer, value.into())));
    if options.waits_for_members != MemberWait::Majority
        && bounds.faults != FaultBounds::default()
        && has_no_timers
    {
        changes.push(("/protocol/waits_for_members", "majority".into()));
    }
    if !changes.is_empty()
        && let Ok(changed) = scenario.with_all(changes)
    {
        return changed;
    }
    scenario.clone()
}

/// Removes the scenario's waits and lags. The search chooses when a client begins a step, when a message arrives, and when
/// a follower applies a write.
pub fn without_times(scenario: &Scenario, bounds: &Bounds) -> Scenario {
    let mut timeless = scenario.clone();
    for client in &mut timeless.clients {
        if let ClientWorkload::Steps(steps) = &mut client.workload {
            // With 0, a client would begin its next step as soon as it gets a reply.
            steps.iter_mut().for_each(|step| step.wait_us = 1);
        }
    }
    let settings = &mut timeless.settings;
    // This is 1 or 0. With any time above 0, a follower sets a timer, which the model fires as an action of its own.
    settings.apply_us = applying_is_an_action(scenario, bounds).into();
    settings.network.lag.unsent = Delay::Constant { ms: 0.0 };
    settings.network.lag.unapplied = Delay::Constant { ms: 0.0 };
    settings.network.lag.spikes = None;
    if let ReadPolicy::SessionToken { wait_us } = &mut settings.reads
        && bounds.time_us == 0
    {
        // Waiting at a replica has the same effect as arriving later.
        *wait_us = 0;
    }
    timeless
}

/// Whether applying a write must be an action apart from receiving it. If nothing depends on what a follower has
/// received but not applied, a late delivery has the same effect, and saves many states.
pub fn applying_is_an_action(scenario: &Scenario, bounds: &Bounds) -> bool {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    let lag = &settings.network.lag;
    let is_nonzero = |delay: &Delay| delay.p999_us() > 0;
    // If the scenario does not say where the lag arises, a lag in sending may also be a lag in applying.
    let takes_time = settings.apply_us > 0
        || is_nonzero(&lag.unapplied)
        || is_nonzero(&lag.unsent) && !lag.is_known
        || lag.spikes.is_some();
    if structure.kind != ProtocolKind::SingleLeader {
        return takes_time && structure.conflicts == Conflicts::Refuse;
    }
    let may_fail_over = bounds.faults.elections > 0 || bounds.time_us > 0;
    let acks_before_applying = settings.ack != Ack::Async && settings.ack_when != AckWhen::Applied;
    let receipt_matters =
        acks_before_applying || settings.visible == Visible::OnCommit || may_fail_over;
    // With a backlog, a new leader takes time to apply what it has received.
    let has_backlog = may_fail_over && scenario.settings.options.backlog != Backlog::Instant;
    takes_time && (receipt_matters && reads_at_followers(scenario) || has_backlog)
}

fn reads_at_followers(scenario: &Scenario) -> bool {
    let is_pinned = |client| scenario.pins_routes(client);
    let reads = |op: OpId| {
        let step = &scenario.steps_of(op.client)[op.number as usize];
        matches!(step.act.operation, ClientOperation::Read(_))
            && (scenario.settings.reads != ReadPolicy::Leader || is_pinned(op.client))
    };
    scenario.step_ops().any(reads)
}
