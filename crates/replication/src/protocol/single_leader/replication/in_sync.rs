//! The in-sync set: a write is acknowledged once all of its members have it, and only members may lead.
//!
//! A leader removes a member that is silent, or that lacks a write for too long. It adds a follower that has every acknowledged
//! write. It relies on a new set only once the *keepers* have it on disk: most of the failover managers, or a majority of the
//! replicas if these elect leaders. Until then, writes wait for the members of both sets. So whoever chooses the next leader
//! knows a set whose members all have each acknowledged write, even if only one is left. (Kafka's in-sync replicas. Patroni's
//! synchronous mode is alike.)
//!
//! Sets of replicas are bitmasks, by node id. `Progress` is what the leader knows of a follower, and its `counted` is how many
//! entries that follower has acknowledged. `agreement` has the `proposed` set, and the `members` of the last one that the keepers
//! have stored.

use super::members;
use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::in_sync_set::{InSync, InSyncAgreement};
use crate::protocol::single_leader::{Body, ChangeKind, Group, GroupCtx, Progress};
use crate::scenario::{Ack, Settings, Structure};
use crate::trace::Kind;
use crate::view::Role;

impl Group {
    /// The replicas that a write waits for, the leader included, as a bitmask.
    pub(crate) fn awaited_in_sync(&self) -> u16 {
        let InSyncAgreement {
            proposed, members, ..
        } = self.leading.agreement;
        let progress = self.leading.progress.iter().enumerate();
        // A connected follower is waited for even before it is in either set.
        let joining = progress.filter(|(_, progress)| progress.connected);
        let joining = joining.fold(0, |all, (node, _)| all | (1 << node));
        proposed.members | members | joining | self.id.bit()
    }

    /// How many entries all members have: Kafka's high watermark. 0 until the keepers have stored a set of this leader.
    pub(crate) fn high_watermark(&self, settings: &Settings) -> u32 {
        let members = self.awaited_in_sync() & !self.id.bit();
        let progress = self.leading.progress.iter().enumerate();
        let member_progress = progress.filter(|(node, _)| members & (1 << node) != 0);
        let counted = member_progress.map(|(_, progress)| progress.counted(settings.ack_when));
        let on_leader = if self.leading.agreement.is_agreed() {
            self.persisted
        } else {
            0
        };
        let on_all = counted.fold(on_leader, u32::min);
        if self.has_enough_members(settings) {
            return on_all;
        }
        // With too few members, the watermark stops before this leader's first uncommitted write. The no-op with which it began
        // its epoch (an entry without a row) may still commit, or the leader could not answer reads.
        let uncommitted = self.log.range(self.committed as usize..self.log.len());
        let mut own_entries = uncommitted.filter(|entry| entry.position.epoch == self.epoch);
        let first_write = own_entries.find(|entry| entry.row.is_some());
        first_write.map_or(on_all, |entry| on_all.min(entry.position.index - 1))
    }

    /// Whether the set has its minimum size, or there is no set.
    pub(crate) fn has_enough_members(&self, settings: &Settings) -> bool {
        match settings.ack {
            Ack::InSync { min, .. } => self.leading.agreement.has_at_least(min),
            _ => true,
        }
    }

    /// Asks the managers whether each member that has not answered the previous heartbeat is alive, as Kafka's controller knows
    /// from the broker's session.
    pub(crate) fn ask_about_sessions(&self, ctx: GroupCtx<'_, '_>) {
        if !ctx.settings.options.broker_sessions || !matches!(ctx.settings.ack, Ack::InSync { .. })
        {
            return;
        }
        let overdue = LocalTime(ctx.now.0 - 3 * ctx.settings.heartbeat_us as i64 / 2);
        for (replica, progress) in ctx.structure.replicas().zip(&self.leading.progress) {
            if replica != self.id && progress.connected && progress.last_heard <= overdue {
                let number = self.leading.heartbeats;
                for manager in ctx.structure.managers() {
                    self.send(manager, Body::Session { replica, number }, ctx);
                }
            }
        }
    }

    /// Answers a manager's liveness query about this replica, or records its confirmation that another one is alive.
    pub(crate) fn on_session(
        &mut self,
        manager: NodeId,
        replica: NodeId,
        number: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        if replica == self.id {
            self.send(manager, Body::Session { replica, number }, ctx);
        } else if let Some(progress) = self.leading.progress.get_mut(usize::from(replica.0)) {
            progress.session_confirmed_at = Some(ctx.now);
        }
    }

    /// On a new leader: counts the previous leader as silent since this replica last heard from it, so that a dead leader leaves
    /// the set now. The silence is made one heartbeat longer, because whoever ordered the failover may have missed that
    /// leader up to one heartbeat earlier than this replica.
    pub(crate) fn backdate_last_leader(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((last_leader, last_contact)) =
            self.follower.last_leader.zip(self.follower.last_heard)
        else {
            return;
        };
        if matches!(ctx.settings.ack, Ack::InSync { .. }) || members::expel_after_us(ctx).is_some()
        {
            let since = last_contact
                .0
                .saturating_sub_unsigned(ctx.settings.heartbeat_us);
            self.leading.progress[usize::from(last_leader.0)].last_heard = LocalTime(since);
        }
    }

    /// Whether a follower has lacked an entry for too long, as far as this leader can tell.
    pub(crate) fn lags_for_too_long(
        &self,
        progress: &Progress,
        since: LocalTime,
        ctx: GroupCtx<'_, '_>,
    ) -> bool {
        let Ack::InSync { timeout_us, .. } = ctx.settings.ack else {
            return false;
        };
        let counted = progress.counted(ctx.settings.ack_when) as usize;
        self.log
            .range(counted..self.log.len())
            .next()
            .is_some_and(|first| {
                // The lag begins when the first missing entry was written, but not before `since`. The time in an earlier
                // leader's entry is by another clock, so it is not used.
                let written = (first.position.epoch == self.epoch).then_some(first.at);
                let from = written.map_or(since, |at| at.max(since));
                from.0.saturating_add(timeout_us as i64) <= ctx.now.0
            })
    }

    /// Proposes a new set to the keepers if the members have changed, unless an earlier proposal is still pending.
    pub(crate) fn propose_set_if_changed(&mut self, ctx: GroupCtx<'_, '_>) {
        let InSyncAgreement {
            proposed, members, ..
        } = self.leading.agreement;
        let is_proposal_pending = members != proposed.members && proposed.epoch == self.epoch;
        if is_proposal_pending {
            return;
        }
        // How many entries a follower needs in order to join.
        let acked = if ctx.settings.options.ack_leader_alone {
            self.committed
        } else {
            self.leading.acked
        };
        let progress = self.leading.progress.iter().enumerate();
        let wanted = progress.filter(|(node, progress)| {
            let is_caught_up = progress.counted(ctx.settings.ack_when) >= acked;
            progress.connected && (is_caught_up || proposed.members & (1 << node) != 0)
        });
        let wanted = wanted.fold(self.id.bit(), |all, (node, _)| all | (1 << node));
        // With a witness, the members are also the voters. Without a quorum of them, the leader may not remove one.
        let is_frozen = self.lacks_witness_quorum(ctx);
        let wanted = wanted | if is_frozen { proposed.members } else { 0 };
        if wanted != members {
            self.propose_members(proposed.number, wanted, ctx);
        }
    }

    fn propose_members(&mut self, previous_number: u32, members: u16, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            self.role == Role::Leader && members != 0,
            "only a leader makes a set, and never an empty one"
        );
        let proposed = InSync {
            epoch: self.epoch,
            number: previous_number + 1,
            members,
        };
        self.leading.agreement.proposed = proposed;
        self.leading.agreement.stored_by = 0;
        ctx.persist(self.change(ChangeKind::InSync {
            proposed,
            source: None,
        }));
        // Does not wait for the next heartbeat, since writes may wait for the set.
        self.leading.heartbeats += 1;
        self.send_heartbeats(self.leading.heartbeats, false, ctx);
    }

    /// The set that `node` must store, if it is a keeper.
    pub(crate) fn set_to_store(
        &self,
        node: NodeId,
        structure: &Structure,
        settings: &Settings,
    ) -> Option<InSync> {
        let is_keeper = structure.managers == 0 || structure.is_manager(node);
        let is_set = matches!(settings.ack, Ack::InSync { .. });
        (is_set && is_keeper).then_some(self.leading.agreement.proposed)
    }

    /// Records that `keeper` has this set on its disk.
    pub(crate) fn on_set_stored(&mut self, keeper: NodeId, stored: InSync, ctx: GroupCtx<'_, '_>) {
        let agreement = &mut self.leading.agreement;
        if stored > agreement.proposed {
            // The keeper has a set from before this leader's restart.
            let members = agreement.proposed.members;
            return self.propose_members(stored.number, members, ctx);
        }
        if stored != agreement.proposed || agreement.members == stored.members {
            return;
        }
        agreement.stored_by |= keeper.bit();
        // More than half of the managers are needed, or of the replicas if these elect leaders.
        let structure = ctx.structure;
        let managers = structure
            .managers()
            .fold(0, |keeper_count, node| keeper_count | node.bit());
        let (keepers, keeper_count) = match structure.managers {
            0 => (u16::MAX, structure.nodes),
            count => (managers, count),
        };
        if (agreement.stored_by & keepers).count_ones() > u32::from(keeper_count / 2) {
            agreement.members = stored.members;
            ctx.note(Kind::InSync {
                node: self.id,
                partition: self.partition,
                members: stored.members,
            });
            self.advance(ctx);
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

    /// Three replicas and one client, which writes every 300 ms.
    fn ran(promotion: &str, ack: Json, script: Json) -> Box<dyn Run> {
        let mut rule = json!({ "mode": "in_sync", "timeout_ms": 500 });
        for (field, value) in ack.as_object().expect("an object") {
            rule[field] = value.clone();
        }
        let steps: Vec<Json> = (0..24)
            .map(|i| json!({ "wait_ms": 300, "write": { "x": i } }))
            .collect();
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "A set",
            "protocol": {
                "kind": "single_leader", "ack": rule, "promotion": promotion,
                "heartbeat_ms": 50, "failure_timeout_ms": 200, "resend_ms": 300,
            },
            "network": { "replication_lag_ms": 5, "client_timeout_ms": 1000 },
            "clients": [{ "name": "App", "does": steps }],
            "script": script,
        }));
        let mut run = run::open(Arc::new(scenario.expect("valid")), 1);
        run.seek(SimTime(u64::MAX));
        run
    }

    fn sets(run: &dyn Run) -> Vec<(u8, u16)> {
        let set = |kind: &Kind| match *kind {
            Kind::InSync { node, members, .. } => Some((node.0, members)),
            _ => None,
        };
        run.records()
            .iter()
            .filter_map(|record| set(&record.kind))
            .collect()
    }

    fn leaders(run: &dyn Run) -> Vec<u8> {
        let leader = |kind: &Kind| match *kind {
            Kind::Promoted { node, .. } => Some(node.0),
            _ => None,
        };
        run.records()
            .iter()
            .filter_map(|record| leader(&record.kind))
            .collect()
    }

    fn ended(run: &dyn Run, how: Outcome) -> usize {
        let ended = |kind: &Kind| matches!(kind, Kind::Ended { outcome, .. } if *outcome == how);
        run.records()
            .iter()
            .filter(|record| ended(&record.kind))
            .count()
    }

    fn lost(run: &dyn Run) -> bool {
        run.verdict(Promise::NoAckedWriteLost).state == State::Broken
    }

    const BOTH: [&str; 2] = ["majority", "reachable"];

    #[test]
    fn who_is_silent_leaves_the_set_and_returns() {
        for promotion in BOTH {
            let script =
                json!([{ "at_ms": 1000, "crash": "F1" }, { "at_ms": 3000, "restart": "F1" }]);
            let run = ran(promotion, json!({ "min": 2 }), script);
            assert_eq!(sets(run.as_ref()), [(0, 0b101), (0, 0b111)], "{promotion}");
            assert_eq!(ended(run.as_ref(), Outcome::Unknown), 0);
        }
    }

    #[test]
    fn who_answers_and_has_nothing_leaves_too() {
        // F1 can't apply what it is sent.
        let script = json!([{ "at_ms": 1000, "set": { "/protocol/stream": "write_ahead_log", "/protocol/upgraded": ["F1"] } }]);
        let run = ran("majority", json!({}), script);
        assert_eq!(sets(run.as_ref()), [(0, 0b101)]);
    }

    #[test]
    fn with_too_few_members_writes_are_refused() {
        // A manager keeps the set: of three replicas, one alone is no majority.
        let script = json!([{ "at_ms": 1000, "crash": "F1" }, { "at_ms": 1000, "crash": "F2" },
            { "at_ms": 4000, "restart": "F2" }]);
        let run = ran("reachable", json!({ "min": 2 }), script);
        assert_eq!(sets(run.as_ref()), [(0, 0b001), (0, 0b101)]);
        assert!(ended(run.as_ref(), Outcome::Refused) > 3);
        assert!(!lost(run.as_ref()));
    }

    #[test]
    fn only_a_member_may_lead() {
        for promotion in BOTH {
            // The set is L and F1, and then both crash. F2 lacks the last writes.
            let script = json!([
                { "at_ms": 1000, "cut": "L", "from": "F2" },
                { "at_ms": 2500, "crash": "L" }, { "at_ms": 2500, "crash": "F1" },
                { "at_ms": 2600, "heal": "all" }, { "at_ms": 4000, "restart": "F1" },
            ]);
            let clean = ran(promotion, json!({}), script.clone());
            assert_eq!(leaders(clean.as_ref())[..2], [0, 1], "{promotion}");
            assert!(!lost(clean.as_ref()));
        }
    }

    #[test]
    fn if_anybody_may_lead_a_write_can_be_lost() {
        let script = json!([
            { "at_ms": 1000, "crash": "F1" }, { "at_ms": 1000, "crash": "F2" }, { "at_ms": 3000, "crash": "L" },
            { "at_ms": 3100, "restart": "F1" }, { "at_ms": 3100, "restart": "F2" }, { "at_ms": 5000, "restart": "L" },
        ]);
        let clean = ran("reachable", json!({}), script.clone());
        assert_eq!(
            (leaders(clean.as_ref()), lost(clean.as_ref())),
            (vec![0, 0], false)
        );
        let unclean = ran("reachable", json!({ "unclean": true }), script);
        assert_eq!(
            (leaders(unclean.as_ref()), lost(unclean.as_ref())),
            (vec![0, 1], true)
        );
    }

    #[test]
    fn an_old_leader_can_change_nothing() {
        // It is cut off with one follower, and its successor has the other.
        let script = json!([
            { "at_ms": 1000, "cut": ["L", "F1", "App"], "from": ["F2", "manager"] }, { "at_ms": 5000, "heal": "all" },
        ]);
        let run = ran("reachable", json!({}), script);
        assert!(!lost(run.as_ref()), "{:?}", sets(run.as_ref()));
        assert_eq!(leaders(run.as_ref()), [0, 2]);
    }
}
