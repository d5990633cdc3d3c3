//! The model without symmetry reduction, so that other model checkers can be compared with the search.

use std::fmt::Debug;

use super::abstraction::with_timer_substitutes;
use super::bounds::check;
use super::model::{Action, Model};
use super::{Bounds, Refused, SearchTarget};
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::scenario::{ProtocolKind, Scenario};

/// The state space of a search. A state is a vector of ids, and a step is the code of an action. Both have a meaning
/// only within this `Space`.
#[derive(Debug)]
pub struct Space {
    start: Vec<u32>,
    model: Box<dyn AnyModel>,
}

/// A [`Model`] whose protocol type is erased.
trait AnyModel: Debug + Send {
    fn actions(&self, state: &[u32], actions: &mut Vec<u32>);
    fn apply(&mut self, state: &mut [u32], action: u32);
    fn is_broken(&self, state: &[u32]) -> bool;
}

impl<R: Replica + Send> AnyModel for Model<R>
where
    Model<R>: Send,
{
    fn actions(&self, state: &[u32], actions: &mut Vec<u32>) {
        Model::actions(self, state, actions);
    }

    fn apply(&mut self, state: &mut [u32], action: u32) {
        Model::apply(self, state, Action::decode(action));
    }

    fn is_broken(&self, state: &[u32]) -> bool {
        Model::is_broken(self, state)
    }
}

impl Space {
    /// The states of a search.
    ///
    /// # Errors
    /// As [`Search::new`](super::Search::new).
    pub fn new(
        scenario: &Scenario,
        target: impl Into<SearchTarget>,
        bounds: Bounds,
    ) -> Result<Self, Refused> {
        let target = target.into();
        check(scenario, target, &bounds)?;
        let scenario = &with_timer_substitutes(scenario, target, &bounds);
        Ok(match scenario.structure.kind {
            ProtocolKind::SingleLeader => {
                Self::for_protocol::<SingleLeader>(scenario, target, bounds)
            }
            ProtocolKind::MultiLeader => {
                Self::for_protocol::<MultiLeader>(scenario, target, bounds)
            }
            ProtocolKind::Leaderless => Self::for_protocol::<Leaderless>(scenario, target, bounds),
        })
    }

    fn for_protocol<R: Replica + Send + 'static>(
        scenario: &Scenario,
        target: SearchTarget,
        bounds: Bounds,
    ) -> Self
    where
        Model<R>: Send,
    {
        let without_symmetry = None;
        let (model, start) = Model::<R>::new(scenario, target, bounds, without_symmetry);
        Space {
            start,
            model: Box::new(model),
        }
    }

    /// The state at the start.
    pub fn start(&self) -> &[u32] {
        &self.start
    }

    /// Adds every step that is possible in a state.
    pub fn steps(&self, state: &[u32], steps: &mut Vec<u32>) {
        self.model.actions(state, steps);
    }

    /// Changes a state to the one after a step.
    pub fn take(&mut self, state: &mut [u32], step: u32) {
        self.model.apply(state, step);
    }

    /// Whether a state is what the search looks for.
    pub fn is_broken(&self, state: &[u32]) -> bool {
        self.model.is_broken(state)
    }
}
