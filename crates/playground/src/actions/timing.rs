//! Times the user's actions (faults, repairs and requests) relative to the operations of a run.
//!
//! A write takes longer in one mode than in another, so a time would not mean the same in both. An action has a [`Trigger`]
//! instead, such as "5 ms after Alice's payment is acknowledged". It counts from the start of its operation if `begun` is set,
//! and otherwise from the end.
//!
//! A client's planned operations are numbered from 0, and those that a script adds from [`OpId::SCRIPTED`].
//! A *round* is one scenario that the playground generates. Its activity is live traffic, or a *film*: one payment or chat,
//! played slowly.

use playback::episode::{ALICE, BOB, CAROL, ROUND_START, is_legacy_round, trigger_time};
use replication::primitives::ids::{ClientId, OpId};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{ProtocolKind, Scenario, Trigger};
use replication::trace::Kind;

use super::{Action, ActionKind, Target, TimedAction};
use crate::{Activity, Film, Playground, Situation};

impl TimedAction {
    /// A crash of the leader during playback is stored as `Target::Leader`, and not by position. So if the user then switches to the
    /// leaderless mode, it still hits a replica that has the write.
    pub(crate) fn new(round: &Scenario, mut action: Action, when: Option<Trigger>) -> Self {
        let has_leader = round.structure.kind != ProtocolKind::Leaderless;
        if has_leader && when.is_some() && action.kind == ActionKind::Crash(Target::FIRST_LEADER) {
            action.kind = ActionKind::Crash(Target::Leader);
        }
        TimedAction { when, action }
    }
}

impl Playground {
    /// The write that a round is about. URLs call it `write`.
    pub fn main_write(&self) -> OpId {
        let number = match self.activity {
            // Alice's write number 0 sets the opening balance.
            Activity::Payment(Film::OwnRead | Film::TwoReads) => 1,
            Activity::Payment(Film::Chat) | Activity::Live => 0,
        };
        OpId {
            client: ALICE,
            number,
        }
    }

    /// The read that ends a film (the slow playback of one payment), or the main write if there is none. URLs call it `read`.
    pub fn last_operation(&self) -> OpId {
        // Alice reads after two writes, Bob reads twice, and Carol once.
        let (client, number) = match self.activity {
            Activity::Payment(Film::OwnRead) if self.alice_checks_balance() => (ALICE, 2),
            Activity::Payment(Film::TwoReads) => (BOB, 1),
            Activity::Payment(Film::Chat) => (CAROL, 0),
            _ => return self.main_write(),
        };
        OpId { client, number }
    }

    /// Inserts an action just after the cursor of `run`. Returns the new playground, and the action's trigger.
    pub fn with_action(&self, run: &dyn Run, action: Action) -> (Self, Trigger) {
        let when = self.trigger_at(run, run.now().after_us(1));
        let time = |trigger| trigger_time(run, trigger).unwrap_or(SimTime::ZERO);
        let is_past =
            |other: &&TimedAction| other.when.is_none_or(|trigger| time(trigger) <= time(when));
        let index = self.actions.iter().take_while(is_past).count();
        let mut next = self.clone();
        if let Some(request) = self.request_id(run.scenario(), &action.kind, index) {
            // The client's later requests get the next higher number, so the triggers that name them must too.
            let triggers = next.actions.iter_mut().flat_map(|other| &mut other.when);
            for Trigger { op, .. } in triggers {
                if op.client == request.client && op.number >= request.number {
                    op.number += 1;
                }
            }
        }
        next.actions
            .insert(index, TimedAction::new(run.scenario(), action, Some(when)));
        (next, when)
    }

    /// The ID that a request gets if it is inserted at this index of the actions. `None` for any other kind of action.
    fn request_id(&self, round: &Scenario, kind: &ActionKind, index: usize) -> Option<OpId> {
        let ActionKind::Request(name) = kind else {
            return None;
        };
        let clients = &round.names.clients;
        let client = ClientId(clients.iter().position(|client| client == name)? as u8);
        let earlier = self.actions[..index].iter();
        let by_user = earlier.filter(|timed| timed.action.kind == *kind).count();
        // In the situation `TwoPay`, the script already has one request of Bob: his payment.
        let by_situation = u32::from(self.situation == Situation::TwoPay && client == BOB);
        Some(OpId {
            client,
            number: OpId::SCRIPTED + by_situation + by_user as u32,
        })
    }

    /// The trigger for a moment of a run.
    pub(crate) fn trigger_at(&self, run: &dyn Run, at: SimTime) -> Trigger {
        match self.activity {
            Activity::Payment(_) => self
                .after_latest_operation(run, at)
                .unwrap_or(self.during_main_write(0)),
            // Alice's first write begins at time 0, so this trigger is a plain time.
            Activity::Live => self.during_main_write(at.0),
        }
    }

    pub(crate) fn during_main_write(&self, wait_us: u64) -> Trigger {
        Trigger {
            op: self.main_write(),
            begun: true,
            wait_us,
        }
    }

    /// Returns a trigger that counts from the latest start or end of an operation that has the same ID under any settings.
    fn after_latest_operation(&self, run: &dyn Run, at: SimTime) -> Option<Trigger> {
        // A round that was saved by release 1.0 or 1.1 numbers its added requests differently.
        let are_requests_stable = !is_legacy_round(run.scenario());
        let has_stable_id = |op: OpId| {
            op == self.main_write()
                || op == self.last_operation()
                || (are_requests_stable && op.number >= OpId::SCRIPTED)
        };
        let earlier = run
            .records()
            .iter()
            .filter(|record| (ROUND_START..at).contains(&record.at));
        earlier.rev().find_map(|record| {
            let (op, begun) = match record.kind {
                Kind::Invoked { op, .. } => (op, true),
                Kind::Ended { op, .. } => (op, false),
                _ => return None,
            };
            has_stable_id(op).then(|| Trigger {
                op,
                begun,
                wait_us: at.0 - record.at.0,
            })
        })
    }

    /// Prepares the actions for a replay. A film drops the faults that were repaired. A fault that came after the result
    /// would show nothing, so it moves to the start.
    #[must_use]
    pub fn with_replayable_actions(&self) -> Self {
        let Activity::Payment(_) = self.activity else {
            // Live traffic is not replayed from its start.
            return self.clone();
        };
        let is_follower_down = self.situation == Situation::FollowerDown;
        // Whether a trigger counts from the end of an operation that gives the film its result.
        let is_after_result = |when: Trigger| {
            // While a follower is down, a payment that fails is already the result.
            let gives_result = is_follower_down
                || when.op == self.last_operation()
                || when.op.number >= OpId::SCRIPTED;
            gives_result && !when.begun
        };
        let mut actions = self.unrepaired_actions();
        for TimedAction { when, action } in &mut actions {
            match &action.kind {
                // This crash tests whether the write before it survives, so the actions from here on keep their times.
                ActionKind::Crash(Target::Leader) => break,
                _ if !when.is_some_and(is_after_result) => {}
                fault if fault.needs_repair() => *when = None,
                // The restart repairs the situation's own fault, which strikes just before the write.
                ActionKind::Restart(_) if is_follower_down => {
                    *when = Some(self.during_main_write(1))
                }
                _ => {}
            }
        }
        Playground {
            actions,
            ..self.clone()
        }
    }
}
