//! The visitor's faults and operations. Each is tied to an operation, so it means the same in every mode.

use replication::primitives::ids::{NodeId, OpId};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{PlaygroundScene, ProtocolKind, Scenario, Trigger};
use replication::trace::Kind;
use serde_json::{Value as Json, json};

use super::{Playground, START, situations};
use crate::editing::reshape::rename_replicas;
use crate::playback::episode::{BOB, time_of};

/// The most actions that a playground has.
pub const ACTIONS_MAX: usize = 40;
/// What actions call the copies, in every mode.
const COPIES: [&str; 12] = [
    "L", "F1", "F2", "F3", "F4", "F5", "F6", "F7", "F8", "F9", "F10", "F11",
];
/// What they call the copy that has acknowledged the scene's write.
const LEADER: &str = "leader";
/// The faults that last, each with the verb that ends it.
const LASTING: [(&str, &str); 4] = [
    ("crash", "restart"),
    ("pause", "resume"),
    ("cut", "heal"),
    ("slow", "heal"),
];
/// The fields of a script entry that the playground writes itself.
const DERIVED: [&str; 6] = [
    "at_ms",
    "at_us",
    "once",
    "by_hand",
    "drops_messages",
    "tells_clients",
];

/// Something that the visitor has done.
#[derive(Clone, Debug, PartialEq)]
pub struct VisitorAction {
    /// When it happens; `None` for before the scene's write.
    pub when: Option<Trigger>,
    /// A script entry without its time, which is an object. The copies are called L, F1, F2 and so on.
    pub entry: Json,
}

impl VisitorAction {
    /// The action for a script entry of a round.
    pub(super) fn of(round: &Scenario, mut entry: Json, when: Option<Trigger>) -> Self {
        if let Some(fields) = entry.as_object_mut() {
            fields.retain(|name, _| !DERIVED.contains(&name.as_str()));
        }
        let copies = round.names.nodes.iter().take(round.structure.nodes.into());
        rename_replicas(
            &mut entry,
            &Vec::from_iter(copies.map(String::as_str).zip(COPIES.map(str::to_owned))),
        );
        if entry["crash"] == COPIES[0]
            && when.is_some()
            && round.structure.kind != ProtocolKind::Leaderless
        {
            entry["crash"] = json!(LEADER);
        }
        VisitorAction { when, entry }
    }

    /// Its script entry in a round.
    pub(super) fn entry_in(&self, value: &Playground, fault_free: &Scenario) -> Json {
        let (mut entry, names) = (self.entry.clone(), &fault_free.names);
        rename_replicas(
            &mut entry,
            &Vec::from_iter(
                COPIES
                    .into_iter()
                    .zip(names.nodes.iter().cloned())
                    .take(fault_free.structure.nodes.into()),
            ),
        );
        if self.crashes_leader() {
            entry["crash"] =
                json!(names.nodes[usize::from(situations::own_copy(value, fault_free).0)]);
        }
        match self.when {
            Some(trigger) if value.is_live() => entry["at_us"] = json!(trigger.wait_us),
            None if value.is_live() => entry["at_ms"] = json!(super::live::EARLIER_FAULTS_MS),
            Some(trigger) => entry["once"] = trigger.to_json(names),
            None => {
                let writes_ms = if value.scene == PlaygroundScene::Chat {
                    START.0 / 1000
                } else {
                    value.payment_delay_ms()
                };
                // A crash leaves time for its failover. After a cut, Alice would not know of one.
                let ahead_ms = if entry.get("crash").is_some() {
                    3_000
                } else {
                    1
                };
                entry["at_ms"] = json!(writes_ms - ahead_ms);
            }
        }
        entry["by_hand"] = json!(true);
        entry
    }

    /// By how much it can lengthen a round, if clients give up after `timeout_ms`.
    pub(super) fn longest_ms(&self, timeout_ms: u64) -> u64 {
        self.when.map_or(0, |when| when.wait_us / 1000)
            + if self.entry.get("client").is_some() {
                timeout_ms
            } else {
                0
            }
    }

    fn crashes_leader(&self) -> bool {
        self.entry["crash"] == LEADER
    }

    fn is_ended_by(&self, repair: &VisitorAction) -> bool {
        let (fault, repair) = (&self.entry, &repair.entry);
        self.crashes_leader() && repair["restart"] == COPIES[0]
            || LASTING.iter().any(|(begins, ends)| {
                let (one, other) = (
                    (&fault[begins], &fault["from"]),
                    (&repair[ends], &repair["from"]),
                );
                !one.0.is_null() && (one == other || one == (other.1, other.0) || *other.0 == "all")
            })
    }
}

impl Playground {
    /// The same with one more script entry, just after the cursor of its run. Also returns that moment.
    pub fn with_action(&self, run: &dyn Run, entry: Json) -> (Self, Trigger) {
        let when = self.trigger_at(run, run.now().after_us(1));
        let is_past = |action: &&VisitorAction| {
            action.when.and_then(|other| time_of(run, other)) <= time_of(run, when)
        };
        let (mut next, place) = (
            self.clone(),
            self.actions.iter().take_while(is_past).count(),
        );
        if let Some(client) = run
            .scenario()
            .names
            .clients
            .iter()
            .position(|name| entry["client"] == **name)
        {
            // The later operations of this client get the next higher number.
            let earlier = self.actions[..place]
                .iter()
                .filter(|action| action.entry["client"] == entry["client"])
                .count();
            let of_scene = self.scene == PlaygroundScene::TwoPay && client == usize::from(BOB.0);
            let number = OpId::SCRIPTED + earlier as u32 + u32::from(of_scene);
            for Trigger { op, .. } in next
                .actions
                .iter_mut()
                .filter_map(|action| action.when.as_mut())
            {
                op.number += u32::from(client == usize::from(op.client.0) && op.number >= number);
            }
        }
        next.actions
            .insert(place, VisitorAction::of(run.scenario(), entry, Some(when)));
        (next, when)
    }

    /// Whether the visitor has crashed a copy before the scene.
    pub(super) fn is_down_at_first(&self, copy: NodeId) -> bool {
        self.actions.iter().any(|action| {
            action.when.is_none() && action.entry["crash"] == COPIES[usize::from(copy.0)]
        })
    }

    /// A moment of a run, by the last operation before it that every mode has.
    pub(super) fn trigger_at(&self, run: &dyn Run, at: SimTime) -> Trigger {
        let named = self.named_operations();
        if self.is_live() {
            return Trigger {
                op: named[0],
                begun: true,
                wait_us: at.0,
            };
        }
        let is_made_from_this = PlaygroundScene::of_released(run.scenario()).is_none();
        let mut earlier = run
            .records()
            .iter()
            .rev()
            .filter(|record| (START..at).contains(&record.at));
        let last = earlier.find_map(|record| {
            let (op, begun) = match record.kind {
                Kind::Invoked { op, .. } => (op, true),
                Kind::Ended { op, .. } => (op, false),
                _ => return None,
            };
            (named.contains(&op) || is_made_from_this && op.number >= OpId::SCRIPTED).then(|| {
                Trigger {
                    op,
                    begun,
                    wait_us: at.0 - record.at.0,
                }
            })
        });
        last.unwrap_or(Trigger {
            op: named[0],
            begun: true,
            wait_us: 0,
        })
    }

    /// The same with only the faults that are still in force at the end, and these from the start.
    pub(super) fn with_lasting_faults(&self) -> Self {
        let is_fault = |action: &VisitorAction| {
            LASTING
                .iter()
                .any(|(verb, _)| action.entry.get(verb).is_some())
                || action.entry.get("skew").is_some()
        };
        let faults = self.unrepaired_actions().into_iter().filter(is_fault);
        Playground {
            actions: faults
                .map(|fault| VisitorAction {
                    when: None,
                    ..fault
                })
                .collect(),
            ..self.clone()
        }
    }

    /// The actions without each fault that was repaired, and without its repair.
    fn unrepaired_actions(&self) -> Vec<VisitorAction> {
        let mut actions: Vec<VisitorAction> = Vec::new();
        for action in &self.actions {
            let before = actions.len();
            actions.retain(|fault| !fault.is_ended_by(action));
            if actions.len() == before {
                actions.push(action.clone());
            }
        }
        actions
    }

    /// What a replay plays: the faults that are in force. One that was repaired is gone, and one that came after the result
    /// is there from the start. But a leader's crash asks what becomes of the write before it, so from there on all stays.
    #[must_use]
    pub fn with_replayable_actions(&self) -> Self {
        // Live traffic is never replayed from its start.
        if self.is_live() {
            return self.clone();
        }
        let mut actions = self.unrepaired_actions();
        let [write, last] = self.named_operations();
        for action in actions
            .iter_mut()
            .take_while(|action| !action.crashes_leader())
        {
            let is_after_result = |when: &mut Trigger| {
                // While a follower is down, a payment that fails is the result.
                let ends_scene = when.op == last || self.scene == PlaygroundScene::FollowerDown;
                !when.begun && (ends_scene || when.op.number >= OpId::SCRIPTED)
            };
            if LASTING
                .iter()
                .any(|(verb, _)| action.entry.get(verb).is_some())
            {
                action.when.take_if(is_after_result);
            } else if self.scene == PlaygroundScene::FollowerDown
                && action.entry.get("restart").is_some()
                && action.when.as_mut().is_some_and(is_after_result)
            {
                // It repairs the situation's own fault.
                action.when = Some(Trigger {
                    op: write,
                    begun: true,
                    wait_us: 1,
                });
            }
        }
        Playground {
            actions,
            ..self.clone()
        }
    }
}
