//! The faults, repairs and requests that the user adds to a run of the playground by hand.
//! They name replicas by position, so they mean the same in every replication mode.
//! A *situation* is a ready-made fault, such as a crash of the leader. In live traffic (the continuous workload), an *injection*
//! starts a situation at a given time.

mod timing;

use replication::primitives::ids::NodeId;
use replication::scenario::Trigger;
use serde_json::{Map, Value as Json};

use crate::{Playground, Situation};

/// The most actions that a playground has.
pub const ACTIONS_MAX: usize = 40;

/// An action, and when it happens.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedAction {
    /// The operation that the action follows, and by how long. With `None`, it has happened before playback begins.
    pub when: Option<Trigger>,
    /// What happens.
    pub action: Action,
}

/// Something that the user does.
#[derive(Clone, Debug, PartialEq)]
pub struct Action {
    /// What is done, and to whom.
    pub kind: ActionKind,
    /// The other fields of the script entry, such as a written value. Only the simulator reads and validates them.
    pub(crate) arguments: Map<String, Json>,
}

/// What an action does, and to whom.
#[derive(Clone, Debug, PartialEq)]
pub enum ActionKind {
    /// A node stops.
    Crash(Target),
    /// A crashed node starts again.
    Restart(Target),
    /// A node freezes.
    Pause(Target),
    /// A frozen node continues.
    Resume(Target),
    /// A node's clock is wrong from now on.
    Skew(Target),
    /// Links lose all messages.
    Cut(Links),
    /// Links get slower.
    Slow(Links),
    /// Links work as usual again.
    Heal(Links),
    /// All links work as usual again.
    HealAll,
    /// The client with this name reads or writes.
    Request(String),
    /// Any other script entry, such as dropping one message. None of these needs a repair.
    OneOff,
}

/// Whom an action hits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// The replica at this position. The initial leader, if there is one, is at 0.
    Replica(NodeId),
    /// The leader. In a mode without a leader, this stands for the replica that acknowledges Alice's write.
    Leader,
    /// A client, a region, a proxy or a failover manager.
    Named(String),
}

/// The network links between two sides.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Links {
    /// One side.
    pub side: Vec<Target>,
    /// The other side. `None` for everybody else.
    pub other_side: Option<Vec<Target>>,
}

impl Target {
    pub(crate) const FIRST_LEADER: Target = Target::Replica(NodeId(0));
}

impl Links {
    /// Whether both have the same two sides, in either order.
    fn are_same_as(&self, other: &Links) -> bool {
        let is_reversed = self.other_side.as_ref() == Some(&other.side)
            && other.other_side.as_ref() == Some(&self.side);
        self == other || is_reversed
    }
}

impl ActionKind {
    /// Whether this is a fault that lasts until its repair.
    pub(crate) fn needs_repair(&self) -> bool {
        matches!(
            self,
            Self::Crash(_) | Self::Pause(_) | Self::Cut(_) | Self::Slow(_)
        )
    }

    /// Returns the action that ends this fault, if it is a lasting one.
    fn repair(&self) -> Option<ActionKind> {
        Some(match self.clone() {
            Self::Crash(Target::Leader) => Self::Restart(Target::FIRST_LEADER),
            Self::Crash(target) => Self::Restart(target),
            Self::Pause(target) => Self::Resume(target),
            Self::Cut(links) | Self::Slow(links) => Self::Heal(links),
            _ => return None,
        })
    }

    fn is_repaired_by(&self, later: &ActionKind) -> bool {
        match (self, later) {
            (Self::Crash(Target::Leader), Self::Restart(Target::FIRST_LEADER)) => true,
            (Self::Crash(hit), Self::Restart(repaired))
            | (Self::Pause(hit), Self::Resume(repaired)) => hit == repaired,
            (Self::Cut(hit) | Self::Slow(hit), Self::Heal(repaired)) => hit.are_same_as(repaired),
            (Self::Cut(_) | Self::Slow(_), Self::HealAll) => true,
            _ => false,
        }
    }
}

impl Playground {
    /// Returns the playground without the user's actions.
    #[must_use]
    pub fn without_actions(&self) -> Self {
        Playground {
            actions: Vec::new(),
            ..self.clone()
        }
    }

    /// Whether this action would repair the injected situation of live traffic, rather than one of the user's own faults.
    pub fn is_situation_repaired_by(&self, action: &Action) -> bool {
        let situation = self.lasting_injection().map(|last| last.situation);
        let repairs_situation = match action.kind {
            ActionKind::Restart(_) => matches!(
                situation,
                Some(Situation::LeaderCrashes | Situation::FollowerDown)
            ),
            ActionKind::Heal(_) | ActionKind::HealAll => {
                situation == Some(Situation::NetworkSplits)
            }
            _ => false,
        };
        let is_repaired = |fault: &TimedAction| fault.action.kind.is_repaired_by(&action.kind);
        repairs_situation && !self.unrepaired_actions().iter().any(is_repaired)
    }

    /// Keeps only the faults that are still in force at the end, and makes them apply from the start.
    #[must_use]
    pub fn with_lasting_faults(&self) -> Self {
        let mut actions = self.unrepaired_actions();
        actions.retain(|TimedAction { action, .. }| {
            action.kind.needs_repair() || matches!(action.kind, ActionKind::Skew(_))
        });
        for fault in &mut actions {
            fault.when = None;
        }
        Playground {
            actions,
            injections: Vec::from_iter(self.lasting_injection()),
            ..self.clone()
        }
    }

    /// Repairs the user's faults in live traffic at `at_us`, and drops the user's later actions.
    pub(crate) fn with_user_faults_repaired(&self, at_us: u64) -> Self {
        let mut next = self.clone();
        (next.actions).retain(|timed| timed.when.is_none_or(|when| when.wait_us <= at_us));
        for fault in next.unrepaired_actions() {
            let repair = fault.action.kind.repair().map(|kind| TimedAction {
                when: Some(self.during_main_write(at_us)),
                action: Action {
                    kind,
                    arguments: Map::new(),
                },
            });
            next.actions.extend(repair);
        }
        next
    }

    /// The actions without each fault that was repaired, and without its repair.
    fn unrepaired_actions(&self) -> Vec<TimedAction> {
        let mut kept: Vec<TimedAction> = Vec::new();
        for next in &self.actions {
            let count = kept.len();
            kept.retain(|earlier| !earlier.action.kind.is_repaired_by(&next.action.kind));
            let has_repaired = kept.len() < count;
            if !has_repaired {
                kept.push(next.clone());
            }
        }
        kept
    }
}
