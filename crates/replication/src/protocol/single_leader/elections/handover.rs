//! Switchover, or handover: a planned change of leader. Nothing is lost, since the successor has the whole log before it leads.
//!
//! The leader refuses new writes. Once every client has its answer and the successor has persisted the whole log, the leader
//! steps down. It notifies the failover manager, which appoints the successor, or else the successor itself, which starts an
//! election. If catching up takes longer than the failure timeout, the switchover is abandoned.

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::view::Role;

impl Group {
    /// Starts to hand over to another replica, if this one leads.
    pub(crate) fn hand_over(&mut self, to: NodeId, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader && to != self.id {
            self.leading.handover = Some((to, ctx.now));
            self.advance(ctx);
        }
    }

    /// Names the successor to the manager, or else to the successor itself, unless a failover has begun a new epoch meanwhile.
    pub(crate) fn announce_successor(&mut self, ctx: GroupCtx<'_, '_>) {
        if let Some((to, epoch)) = self.follower.successor.take()
            && epoch == self.epoch
        {
            self.send(
                ctx.structure.manager().unwrap_or(to),
                Body::HandOver(to),
                ctx,
            );
        }
    }

    /// Hands over once everything is ready. Called with each heartbeat, and whenever anything it waits for may have
    /// happened.
    pub(crate) fn advance_handover(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((to, since)) = self.leading.handover else {
            return;
        };
        // No client waits for a write or a read.
        let is_drained = self.leading.pending.is_empty() && self.leading.reads.is_empty();
        let is_caught_up = self.leading.progress[usize::from(to.0)].matched == self.length();
        if is_drained && is_caught_up {
            debug_assert!(
                self.leading.blocked.is_empty(),
                "a hand-over leaves no write without an answer"
            );
            self.follower.successor = Some((to, self.epoch));
            // The old leader may take a while to shut down. `Timer::Choose` then makes the announcement.
            let max_pause_us = ctx.settings.failure_timeout_us / 4;
            match ctx.settings.options.switchover_us.min(max_pause_us) {
                0 => self.announce_successor(ctx),
                pause_us => ctx.set_timer(Timer::Choose(self.partition), pause_us),
            }
            self.step_down(ctx);
            self.reset_leader(None);
        } else if ctx.now.0 - since.0 > ctx.settings.failure_timeout_us as i64 {
            self.leading.handover = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use crate::primitives::promise::Promise;
    use crate::primitives::time::SimTime;
    use crate::promise::State;
    use crate::run::{self, Run};
    use crate::scenario::Scenario;
    use crate::trace::{Kind, Outcome};

    /// Runs two clients that write all the time, with asynchronous replication. The nodes 0 to 2 are named L, F1 and F2.
    fn run_to_end(promotion: &str, script: &Json, seed: u64) -> Box<dyn Run> {
        let client = |name: &str| json!({ "name": name, "random": { "keys": ["x", "y"], "writes_per_s": 50 } });
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "A change of leader",
            "protocol": {
                "kind": "single_leader", "promotion": promotion, "heartbeat_ms": 50, "failure_timeout_ms": 400
            },
            "network": { "replication_lag_ms": 40, "client_timeout_ms": 500 },
            "clients": [client("Ann"), client("Bob")], "script": script, "limits": { "time_ms": 4000 }
        }));
        let mut run = run::open(Arc::new(scenario.expect("valid")), seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    fn leaders(run: &dyn Run) -> Vec<u8> {
        let promoted = run.records().iter().filter_map(|record| match record.kind {
            Kind::Promoted { node, .. } => Some(node.0),
            _ => None,
        });
        promoted.collect()
    }

    fn loses_acked_write(run: &dyn Run) -> bool {
        run.verdict(Promise::NoAckedWriteLost).state == State::Broken
    }

    const PROMOTIONS: [&str; 2] = ["majority", "reachable"];

    #[test]
    fn a_planned_change_loses_nothing() {
        let script = json!([{ "at_ms": 1000, "promote": "F2" }, { "at_ms": 2500, "promote": "L" }]);
        for promotion in PROMOTIONS {
            for seed in 0..20 {
                let run = run_to_end(promotion, &script, seed);
                assert_eq!(leaders(run.as_ref()), [0, 2, 0], "{promotion} {seed}");
                assert!(!loses_acked_write(run.as_ref()), "{promotion} {seed}");
            }
        }
    }

    #[test]
    fn a_forced_change_can_lose_writes() {
        let script = json!([{ "at_ms": 1000, "promote": "F2", "forced": true }]);
        let lost = |seed| {
            let run = run_to_end("reachable", &script, seed);
            assert_eq!(leaders(run.as_ref()), [0, 2], "{seed}");
            loses_acked_write(run.as_ref())
        };
        assert!((0..20).filter(|seed| lost(*seed)).count() > 10);
    }

    #[test]
    fn a_leader_whose_successor_does_not_answer_goes_on() {
        let script = json!([{ "at_ms": 900, "cut": "F2" }, { "at_ms": 1000, "promote": "F2" }]);
        for promotion in PROMOTIONS {
            let run = run_to_end(promotion, &script, 1);
            assert_eq!(leaders(run.as_ref()), [0], "{promotion}");
            let first_write_after = |at_ms: u64| {
                let after = |at: SimTime| at >= SimTime(at_ms * 1000);
                let mut records = run.records().iter().filter(|record| after(record.at));
                records.find(|record| {
                    matches!(
                        record.kind,
                        Kind::Ended {
                            outcome: Outcome::Written { .. },
                            ..
                        }
                    )
                })
            };
            let first = first_write_after(1100).expect("it takes writes again");
            assert!(first.at > SimTime(1_400_000), "{first:?}");
        }
    }
}
