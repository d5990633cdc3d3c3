//! Breadth-first search over a model's states. Of each orbit (states that are [symmetric](super::symmetry) to each other),
//! it visits one representative.
//!
//! States get their ids in the order of discovery. So the visited set is also the queue: the frontier is the states
//! from the id `next` on.
//! Which processes (nodes and clients) are interchangeable is only assumed. If a transition refutes that for a pair, the search
//! restarts without the symmetry of that pair.

use super::interner::StateSet;
use super::model::{Action, Model, Path};
use super::replay::{Found, replay};
use super::symmetry::ProcessPair;
use super::{Bounds, Limit, Progress, SearchTarget};
use crate::protocol::Replica;
use crate::scenario::Scenario;

/// A search in progress.
#[derive(Debug)]
pub struct Bfs<R: Replica> {
    pub model: Model<R>,
    bounds: Bounds,
    /// The visited set: one state for each orbit. The initial state has id 0.
    pub representatives: StateSet,
    /// For each representative, the one from which it was discovered. The initial state refers to itself.
    parents: Vec<u32>,
    /// For each representative, the size of its orbit.
    orbit_sizes: Vec<u8>,
    /// How many states the representatives stand for: the sum of the orbit sizes.
    states: u32,
    /// How many of `states` have been expanded. [`Progress::visited`] reports this.
    expanded: u32,
    /// The pairs of processes that are known not to be interchangeable. Each has caused one restart.
    asymmetric: Vec<ProcessPair>,
    /// The head of the frontier: the next representative to expand.
    next: u32,
    /// The first representative that is one level deeper than `next`.
    next_level: u32,
    /// The distance of `next` from the initial state.
    depth: u32,
    /// How many transitions a search without symmetry reduction would have tried, whether or not they led to a new state.
    tried: u64,
    end: Option<SearchEnd>,
    /// Buffers that are reused for each state.
    actions: Vec<u32>,
    successor: Vec<u32>,
}

/// How a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchEnd {
    /// The representative with this id breaks the promise.
    Broken(u32),
    /// The frontier is empty.
    Exhausted,
    /// The search reached a limit.
    Stopped(Limit),
}

impl<R: Replica> Bfs<R> {
    /// A search that has seen only the initial state.
    pub fn new(scenario: &Scenario, target: impl Into<SearchTarget>, bounds: Bounds) -> Self {
        Self::with_asymmetric(scenario, target.into(), bounds, Vec::new())
    }

    fn with_asymmetric(
        scenario: &Scenario,
        target: SearchTarget,
        bounds: Bounds,
        mut asymmetric: Vec<ProcessPair>,
    ) -> Self {
        // Building the model may already refute a symmetry.
        let (model, state) = loop {
            let (model, state) = Model::new(scenario, target, bounds, Some(&asymmetric));
            match model.asymmetry() {
                Some(pair) => asymmetric.push(pair),
                None => break (model, state),
            }
        };
        let mut representatives = StateSet::new(model.state_len());
        representatives.insert(&state);
        let initial_id = 0;
        Bfs {
            end: model
                .is_broken(&state)
                .then_some(SearchEnd::Broken(initial_id)),
            model,
            bounds,
            representatives,
            parents: vec![initial_id],
            orbit_sizes: vec![1],
            states: 1,
            expanded: 0,
            asymmetric,
            next: initial_id,
            next_level: 1,
            depth: 0,
            tried: 0,
            actions: Vec::new(),
            successor: state,
        }
    }

    /// Expands up to `budget` representatives.
    pub fn advance(&mut self, budget: u32) {
        for _ in 0..budget {
            if self.end.is_some() {
                return;
            }
            self.end = self.expand_next();
            self.restart_if_asymmetric();
        }
    }

    /// Restarts with fewer permutations if the assumed symmetry has been refuted. Returns whether it did.
    fn restart_if_asymmetric(&mut self) -> bool {
        let Some(pair) = self.model.asymmetry() else {
            return false;
        };
        let mut asymmetric = std::mem::take(&mut self.asymmetric);
        asymmetric.push(pair);
        let checker = self.model.checker();
        *self = Self::with_asymmetric(&checker.scenario, checker.target, self.bounds, asymmetric);
        true
    }

    fn expand_next(&mut self) -> Option<SearchEnd> {
        if let Some(end) = self.before_expansion() {
            return Some(end);
        }
        let mut actions = std::mem::take(&mut self.actions);
        actions.clear();
        self.model
            .actions(self.representatives.get(self.next), &mut actions);
        self.tried += actions.len() as u64 * u64::from(self.orbit_sizes[self.next as usize]);
        let end = actions
            .iter()
            .find_map(|action| self.visit_successor(*action));
        self.actions = actions;
        end.or_else(|| self.after_expansion())
    }

    /// Moves on to the next level if this one is complete, and checks whether the search is over.
    fn before_expansion(&mut self) -> Option<SearchEnd> {
        if self.next == self.next_level {
            self.next_level = self.representatives.len() as u32;
            self.depth += 1;
        }
        if self.next as usize == self.representatives.len() {
            return Some(SearchEnd::Exhausted);
        }
        (self.depth == self.bounds.steps).then_some(SearchEnd::Stopped(Limit::Steps))
    }

    /// Applies an action to the head of the frontier, and adds the successor's representative if it is new.
    fn visit_successor(&mut self, action: u32) -> Option<SearchEnd> {
        self.successor
            .copy_from_slice(self.representatives.get(self.next));
        self.model
            .apply(&mut self.successor, Action::decode(action));
        let orbit_size = self.model.canonicalise(&mut self.successor);
        let (id, is_new) = self.representatives.insert(&self.successor);
        if !is_new {
            return None;
        }
        self.parents.push(self.next);
        self.orbit_sizes.push(orbit_size);
        self.states = self.states.saturating_add(orbit_size.into());
        let is_broken = self.model.is_broken(&self.successor);
        is_broken.then_some(SearchEnd::Broken(id))
    }

    /// Removes the head of the frontier, and checks the limits on states and memory.
    fn after_expansion(&mut self) -> Option<SearchEnd> {
        self.expanded = self
            .expanded
            .saturating_add(self.orbit_sizes[self.next as usize].into());
        self.next += 1;
        if self.states >= self.bounds.states {
            return Some(SearchEnd::Stopped(Limit::States));
        }
        // The estimate is slow, so it is made only now and then.
        let is_full = self.next.is_multiple_of(1024) && self.bytes() > self.bounds.bytes;
        is_full.then_some(SearchEnd::Stopped(Limit::Memory))
    }

    /// Ends the search at this limit, unless it has ended.
    pub fn stop_at(&mut self, limit: Limit) {
        self.end.get_or_insert(SearchEnd::Stopped(limit));
    }

    /// How the search ended, if it has.
    pub fn end(&self) -> Option<SearchEnd> {
        self.end
    }

    /// A number that grows with each restart. A restart invalidates the ids of all states.
    pub fn restarts(&self) -> usize {
        self.asymmetric.len()
    }

    /// Frees all states but the initial one. The search can't continue after this.
    pub fn free_states(&mut self) {
        let start = self.representatives.get(0).to_vec();
        self.representatives = StateSet::new(start.len());
        self.representatives.insert(&start);
        (self.parents, self.orbit_sizes) = (Vec::new(), Vec::new());
    }

    pub fn progress(&self) -> Progress {
        Progress {
            states: self.states,
            visited: self.expanded,
            steps: self.depth,
            tried: self.tried,
            bytes: self.bytes(),
            is_over: self.end.is_some(),
        }
    }

    /// The memory use in bytes, as an estimate.
    pub fn bytes(&self) -> usize {
        let parents = self.parents.capacity() * size_of::<u32>();
        self.representatives.bytes() + parents + self.orbit_sizes.capacity() + self.model.bytes()
    }

    /// Replays the path to a representative in the engine. Returns `None` if the search had to restart.
    pub fn counterexample(
        &mut self,
        id: u32,
        scenario: &Scenario,
        target: impl Into<SearchTarget>,
    ) -> Option<Found> {
        let path = self.path_to(id)?;
        Some(replay(scenario, &self.model, &path, target, &self.bounds))
    }

    /// The path to a state in a representative's orbit. Returns `None` if the search had to restart.
    pub fn path_to(&mut self, id: u32) -> Option<Path> {
        let actions = self.actions_to(id);
        // Finding the actions may have computed new transitions, and those may have refuted the symmetry.
        (!self.restart_if_asymmetric()).then(|| self.path_of(&actions))
    }

    /// The path that these actions take from the initial state.
    pub fn path_of(&mut self, actions: &[Action]) -> Path {
        self.model.record_path(self.representatives.get(0), actions)
    }

    /// The actions that lead from the initial state into a representative's orbit.
    ///
    /// The chain of parents is not a path, because each link may include a permutation. So this follows real states,
    /// and each time picks an action whose successor has the next representative as its canonical form.
    fn actions_to(&mut self, mut id: u32) -> Vec<Action> {
        let mut ancestors = Vec::new();
        while id != 0 {
            ancestors.push(id);
            id = self.parents[id as usize];
        }
        let mut state = self.representatives.get(0).to_vec();
        let (mut actions, mut enabled) = (Vec::new(), Vec::new());
        for id in ancestors.into_iter().rev() {
            enabled.clear();
            self.model.actions(&state, &mut enabled);
            let action = enabled
                .iter()
                .map(|action| Action::decode(*action))
                .find(|action| {
                    self.successor.copy_from_slice(&state);
                    self.model.apply(&mut self.successor, *action);
                    self.model.canonicalise(&mut self.successor);
                    self.successor == self.representatives.get(id)
                });
            // A state enables the same actions as its representative, up to the permutation. So one is found, unless
            // these very transitions refute the symmetry. Then the caller discards the path, and the search restarts.
            let Some(action) = action else { break };
            self.model.apply(&mut state, action);
            actions.push(action);
        }
        actions
    }
}
