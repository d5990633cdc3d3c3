//! Records in detail what happens along a sequence of actions, so that the engine can replay it.
//!
//! An *action* is one transition of the model checker, such as a delivery. A client's *step* is one of its reads or writes.

use super::memo::LocalTransition;
use super::{Action, Model, Slot};
use crate::explore::process::LogPrefix;
use crate::primitives::ids::{ClientId, Place};
use crate::protocol::Replica;

/// A path from the initial state, such as a counterexample.
pub struct Path {
    /// The number of transitions.
    pub steps: u32,
    /// What happens, in order. There are more entries than transitions: the start of each process (node or client) has one, and so
    /// has each message that is delivered within the action that sends it.
    pub entries: Vec<PathEntry>,
}

/// An action on a path, with its effects.
#[derive(Clone, Debug, PartialEq)]
pub struct PathEntry {
    pub action: Action,
    /// The time of the model, in microseconds.
    pub at_us: u32,
    /// The ids of the messages that the action sent.
    pub sent: Vec<u32>,
    /// The deadlines of the timers that it set, in microseconds.
    pub timers: Vec<u32>,
    /// The log entries that the acting replica began to apply: their partition, and the last index.
    pub applying: Option<LogPrefix>,
    /// The client whose step the action ended, if that client may begin another one.
    pub unblocks: Option<ClientId>,
}

impl<R: Replica> Model<R> {
    /// Applies actions to the initial state, and records what happens.
    pub fn record_path(&mut self, initial: &[u32], actions: &[Action]) -> Path {
        self.log = Some(self.startup_log.clone());
        let mut state = initial.to_vec();
        for action in actions {
            self.apply(&mut state, *action);
        }
        Path {
            steps: actions.len() as u32,
            entries: self.log.take().unwrap_or_default(),
        }
    }

    /// Adds an entry if a path is being recorded. `state` must still have the local state from before the action.
    /// `transition` is `None` for a message that is lost.
    pub(super) fn log_action(
        &mut self,
        state: &[u32],
        action: Action,
        transition: Option<LocalTransition>,
    ) {
        if self.log.is_none() {
            return;
        }
        let unblocks = match (self.process_of(action), transition) {
            (Place::Client(client), Some(LocalTransition { next_state, .. })) => {
                let was_in_step = matches!(action, Action::BeginStep(..))
                    || self.client_state(state, client).is_waiting();
                let is_ready = next_state != self.finished_client
                    && !self.client_states.get(next_state).is_waiting();
                (was_in_step && is_ready).then_some(client)
            }
            _ => None,
        };
        // A transition has ranges into two pools that all transitions share.
        let sent = transition.map_or(0..0, |transition| transition.sent.range());
        let timers = transition.map_or(0..0, |transition| transition.timers.range());
        let entry = PathEntry {
            action,
            at_us: state[self.slot(Slot::Time)],
            sent: self.sent_pool[sent].to_vec(),
            timers: self.timer_pool[timers].to_vec(),
            applying: transition.and_then(|transition| transition.applying),
            unblocks,
        };
        self.log.get_or_insert_default().push(entry);
    }
}
