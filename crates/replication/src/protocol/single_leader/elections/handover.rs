//! A planned change of leader: nothing is lost, since the next leader has everything before it leads.
//!
//! The leader takes no more writes. Once every client has its answer and the next leader has the whole log on
//! its disk, the leader steps down and says so: to the failover manager, which appoints the next one, or to
//! the next one itself, which asks for votes. If that takes longer than the failure timeout, the leader goes
//! on as before.

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::view::Role;

impl Group {
    /// Starts to hand over to another replica, if this one leads.
    pub(crate) fn hand_over(&mut self, to: NodeId, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader && to != self.id {
            self.leading.hands_over = Some((to, ctx.now));
            self.settle(ctx);
        }
    }

    /// Says who is to lead next, unless a failover has decided that in the meantime.
    pub(crate) fn name_successor(&mut self, ctx: GroupCtx<'_, '_>) {
        if let Some((to, _)) = self
            .follower
            .successor
            .take()
            .filter(|(_, epoch)| *epoch == self.epoch)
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
    pub(crate) fn go_on_handing_over(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((to, since)) = self.leading.hands_over else {
            return;
        };
        let nobody_waits = self.leading.pending.is_empty() && self.leading.reads.is_empty();
        let has_all = self.leading.progress[usize::from(to.0)].matched == self.length();
        if nobody_waits && has_all {
            debug_assert!(
                self.leading.blocked.is_empty(),
                "a hand-over leaves no write without an answer"
            );
            self.follower.successor = Some((to, self.epoch));
            match ctx
                .settings
                .options
                .switchover_us
                .min(ctx.settings.failure_timeout_us / 4)
            {
                0 => self.name_successor(ctx),
                pause_us => ctx.set_timer(Timer::Choose(self.partition), pause_us),
            }
            self.step_down(ctx);
            self.reset_leader(None);
        } else if ctx.now.0 - since.0 > ctx.settings.failure_timeout_us as i64 {
            self.leading.hands_over = None;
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

    /// Two clients write without pause, and "done" waits for nobody.
    fn ran(promotion: &str, script: &Json, seed: u64) -> Box<dyn Run> {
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

    fn lost(run: &dyn Run) -> bool {
        run.verdict(Promise::NoAckedWriteLost).state == State::Broken
    }

    const BOTH: [&str; 2] = ["majority", "reachable"];

    #[test]
    fn a_planned_change_loses_nothing() {
        let script = json!([{ "at_ms": 1000, "promote": "F2" }, { "at_ms": 2500, "promote": "L" }]);
        for promotion in BOTH {
            for seed in 0..20 {
                let run = ran(promotion, &script, seed);
                assert_eq!(leaders(run.as_ref()), [0, 2, 0], "{promotion} {seed}");
                assert!(!lost(run.as_ref()), "{promotion} {seed}");
            }
        }
    }

    #[test]
    fn a_forced_change_can_lose_writes() {
        let script = json!([{ "at_ms": 1000, "promote": "F2", "forced": true }]);
        let lost = |seed| {
            let run = ran("reachable", &script, seed);
            assert_eq!(leaders(run.as_ref()), [0, 2], "{seed}");
            lost(run.as_ref())
        };
        assert!((0..20).filter(|seed| lost(*seed)).count() > 10);
    }

    #[test]
    fn a_leader_whose_successor_does_not_answer_goes_on() {
        let script = json!([{ "at_ms": 900, "cut": "F2" }, { "at_ms": 1000, "promote": "F2" }]);
        for promotion in BOTH {
            let run = ran(promotion, &script, 1);
            assert_eq!(leaders(run.as_ref()), [0], "{promotion}");
            let done = |at_ms: u64| {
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
            let first = done(1100).expect("it takes writes again");
            assert!(first.at > SimTime(1_400_000), "{first:?}");
        }
    }
}
