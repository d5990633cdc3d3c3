//! The in-sync set: "done" waits for each of its members, and only members may lead.
//!
//! A leader removes a member that is silent, or that lacks a write for too long. It adds a follower that has every
//! acknowledged write. It relies on a new set only once the keepers have it on disk. The keepers are the failover
//! manager (or most of them), or a majority of the replicas if these elect leaders. Until then, "done" waits for the
//! members of both sets. So whoever chooses the next leader knows a set whose members all have each acknowledged
//! write, even if only one is left. (Kafka's in-sync replicas. Patroni's synchronous mode is alike.)

use std::cmp::Reverse;

use super::members;
use crate::primitives::ids::{NodeId, Position};
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::elections::witness::has_witness;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Progress, WhatChanged};
use crate::scenario::{Ack, Settings, Structure};
use crate::trace::Kind;
use crate::view::Role;

/// An in-sync set. A later one is greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct InSync {
    /// The epoch of the leader that made it, and its number among that leader's sets.
    epoch: u32,
    number: u32,
    /// As bits.
    members: u16,
}

/// What a leader knows of its set.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Agreed {
    /// The latest set that it has asked the keepers to keep, and the nodes that have done so, as bits.
    asked: InSync,
    kept_by: u16,
    /// The members of the latest set that enough keepers have on disk, as bits. 0 before the first one.
    members: u16,
}

impl InSync {
    /// The set with which a system begins.
    pub(crate) fn all(structure: &Structure) -> Self {
        InSync {
            members: structure.replicas().fold(0, |all, node| all | node.bit()),
            ..InSync::default()
        }
    }

    /// Its members, as bits.
    pub(crate) fn members(self) -> u16 {
        self.members
    }

    /// The next leader: the replica with the longest log among those that may lead. Among equals it is `first`.
    pub(crate) fn choose(
        self,
        logs: impl Iterator<Item = (NodeId, Position)>,
        first: NodeId,
        settings: &Settings,
    ) -> Option<NodeId> {
        let (members, unclean) = match settings.ack {
            Ack::InSync { unclean, .. } => (self.members, unclean),
            _ => (u16::MAX, false),
        };
        let is_member = |node: NodeId| members & node.bit() != 0;
        let candidates = logs.filter(|(node, _)| unclean || is_member(*node));
        let best = candidates
            .max_by_key(|(node, last)| (is_member(*node), *last, *node == first, Reverse(*node)));
        best.map(|(node, _)| node)
    }
}

impl Agreed {
    /// A new leader begins with the set by which it was chosen. The set of the very first leader counts as agreed.
    pub(crate) fn of(asked: InSync, is_first: bool) -> Self {
        Agreed {
            asked,
            kept_by: 0,
            members: if is_first { asked.members } else { 0 },
        }
    }

    /// A leader that goes on after a restart begins alone, since it can't know who had its last writes.
    pub(crate) fn alone(node: NodeId, last: InSync) -> Self {
        let asked = InSync {
            epoch: 0,
            members: node.bit(),
            ..last
        };
        Agreed::of(asked, false)
    }

    pub(crate) fn has(&self, node: NodeId) -> bool {
        self.asked.members & node.bit() != 0
    }

    /// The members of the set that it has asked for, and of the agreed one if there is one, as bits.
    pub(crate) fn sets(&self) -> impl Iterator<Item = u16> {
        [self.asked.members, self.members]
            .into_iter()
            .filter(|members| *members != 0)
    }

    /// Whether enough keepers keep a set of this leader.
    pub(crate) fn seek_agreement(&self) -> bool {
        self.members != 0
    }

    /// Whether a write can be taken: there are enough members.
    fn is_enough(&self, min: u8) -> bool {
        let members = match self.members {
            0 => self.asked.members,
            members => members,
        };
        members.count_ones() >= u32::from(min)
    }
}

impl Group {
    /// The replicas that "done" waits for, itself included, as bits.
    pub(crate) fn in_sync_set(&self) -> u16 {
        let Agreed { asked, members, .. } = self.leading.agreed;
        let progress = self.leading.progress.iter().enumerate();
        let joining = progress.filter(|(_, progress)| progress.connected);
        let joining = joining.fold(0, |all, (node, _)| all | 1 << node);
        asked.members | members | joining | self.id.bit()
    }

    /// How many entries all members have: Kafka's high watermark. 0 until the keepers have its set.
    pub(crate) fn high_watermark(&self, settings: &Settings) -> u32 {
        let members = self.in_sync_set() & !self.id.bit();
        let progress = self.leading.progress.iter().enumerate();
        let of_members = progress.filter(|(node, _)| members & 1 << node != 0);
        let counted = of_members.map(|(_, progress)| progress.counted(settings.ack_when));
        let own = if self.leading.agreed.seek_agreement() {
            self.persisted
        } else {
            0
        };
        let held = counted.fold(own, u32::min);
        if self.has_enough_members(settings) {
            return held;
        }
        // With too few members, none of its own writes is committed. Its no-op is, or it could not answer reads.
        let uncommitted = self.log.range(self.committed as usize..self.log.len());
        let mut own_entries = uncommitted.filter(|entry| entry.position.epoch == self.epoch);
        let first_write = own_entries.find(|entry| entry.row.is_some());
        first_write.map_or(held, |entry| held.min(entry.position.index - 1))
    }

    /// Whether the set has its minimum size, or there is no set.
    pub(crate) fn has_enough_members(&self, settings: &Settings) -> bool {
        match settings.ack {
            Ack::InSync { min, .. } => self.leading.agreed.is_enough(min),
            _ => true,
        }
    }

    /// Asks the managers about each member that has not answered the previous heartbeat.
    pub(crate) fn ask_about_sessions(&self, ctx: GroupCtx<'_, '_>) {
        if !ctx.settings.options.broker_sessions || !matches!(ctx.settings.ack, Ack::InSync { .. })
        {
            return;
        }
        let overdue = LocalTime(ctx.now.0 - 3 * ctx.settings.heartbeat_us as i64 / 2);
        for (of, progress) in ctx.structure.replicas().zip(&self.leading.progress) {
            if of != self.id && progress.connected && progress.heard <= overdue {
                let number = self.leading.beats;
                for manager in ctx.structure.managers() {
                    self.send(manager, Body::Session { of, number }, ctx);
                }
            }
        }
    }

    /// A manager asks whether this replica runs, or says that another one does.
    pub(crate) fn on_session(
        &mut self,
        manager: NodeId,
        of: NodeId,
        number: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        if of == self.id {
            self.send(manager, Body::Session { of, number }, ctx);
        } else if let Some(progress) = self.leading.progress.get_mut(usize::from(of.0)) {
            progress.vouched = Some(ctx.now);
        }
    }

    /// Counts the previous leader's silence from when this replica last heard from it, so that a dead leader leaves
    /// the set now. One more heartbeat is added, since whoever ordered the change may have heard from it that much
    /// earlier.
    pub(crate) fn mind_last_leader(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((last, at)) = self.follower.last_leader.zip(self.follower.heard) else {
            return;
        };
        if matches!(ctx.settings.ack, Ack::InSync { .. }) || members::patience_us(ctx).is_some() {
            let since = at.0.saturating_sub_unsigned(ctx.settings.heartbeat_us);
            self.leading.progress[usize::from(last.0)].heard = LocalTime(since);
        }
    }

    /// Whether a follower has lacked an entry for too long, as far as this leader can tell.
    pub(crate) fn lacks_for_too_long(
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
                // An entry of another leader has its time by that leader's clock, so its time is not used.
                let written = (first.position.epoch == self.epoch).then_some(first.at);
                let from = written.map_or(since, |at| at.max(since));
                from.0.saturating_add(timeout_us as i64) <= ctx.now.0
            })
    }

    /// Asks the keepers to keep a new set if the members have changed, unless an earlier request is still open.
    pub(crate) fn ask_for_set(&mut self, ctx: GroupCtx<'_, '_>) {
        let Agreed { asked, members, .. } = self.leading.agreed;
        if members != asked.members && asked.epoch == self.epoch {
            return;
        }
        let acked = if ctx.settings.options.ack_leader_alone {
            self.committed
        } else {
            self.leading.acked
        };
        let progress = self.leading.progress.iter().enumerate();
        let wanted = progress.filter(|(node, progress)| {
            let has_all = progress.counted(ctx.settings.ack_when) >= acked;
            progress.connected && (has_all || asked.members & 1 << node != 0)
        });
        let wanted = wanted.fold(self.id.bit(), |all, (node, _)| all | 1 << node);
        // Without a quorum, it can't take anybody's vote away.
        let is_frozen = has_witness(ctx) && !self.hears_quorum(ctx);
        let wanted = wanted | if is_frozen { asked.members } else { 0 };
        if wanted != members {
            self.ask_to_keep(asked.number, wanted, ctx);
        }
    }

    fn ask_to_keep(&mut self, after: u32, members: u16, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            self.role == Role::Leader && members != 0,
            "only a leader makes a set, and never an empty one"
        );
        let asked = InSync {
            epoch: self.epoch,
            number: after + 1,
            members,
        };
        self.leading.agreed.asked = asked;
        self.leading.agreed.kept_by = 0;
        ctx.persist(self.change(WhatChanged::InSync { asked, by: None }));
        // Does not wait for the next heartbeat, since writes may wait for the set.
        self.leading.beats += 1;
        self.send_heartbeats(self.leading.beats, false, ctx);
    }

    /// The set that a node is asked to keep, if it is a keeper.
    pub(crate) fn to_keep(
        &self,
        node: NodeId,
        structure: &Structure,
        settings: &Settings,
    ) -> Option<InSync> {
        let is_keeper = structure.managers == 0 || structure.is_manager(node);
        let is_set = matches!(settings.ack, Ack::InSync { .. });
        (is_set && is_keeper).then_some(self.leading.agreed.asked)
    }

    /// A node has this set on its disk.
    pub(crate) fn count_kept(&mut self, by: NodeId, kept: InSync, ctx: GroupCtx<'_, '_>) {
        let agreed = &mut self.leading.agreed;
        if kept > agreed.asked {
            // The node keeps a set from before this leader's restart.
            let members = agreed.asked.members;
            return self.ask_to_keep(kept.number, members, ctx);
        }
        if kept != agreed.asked || agreed.members == kept.members {
            return;
        }
        agreed.kept_by |= by.bit();
        // More than half of the managers are needed, or of the replicas if these elect leaders.
        let structure = ctx.structure;
        let managers = structure.managers().fold(0, |all, node| all | node.bit());
        let (keepers, all) = match structure.managers {
            0 => (u16::MAX, structure.nodes),
            count => (managers, count),
        };
        if (agreed.kept_by & keepers).count_ones() > u32::from(all / 2) {
            agreed.members = kept.members;
            ctx.note(Kind::InSync {
                node: self.id,
                partition: self.partition,
                members: kept.members,
            });
            self.settle(ctx);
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
