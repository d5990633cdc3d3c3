//! The public search for a counterexample, for any protocol.
//!
//! A counterexample is a run that reaches the *target*, usually a broken promise (a consistency guarantee). The *own run* is the
//! scenario's ordinary run in the simulator, with one seed.

use std::fmt::Debug;

use super::abstraction::with_timer_substitutes;
use super::bfs::{Bfs, SearchEnd};
use super::bounds::check;
use super::draws::depends_on_seed;
use super::history::HistoryChecker;
use super::replay::own_run;
use super::summary::{Summary, violation_text};
use super::{Bounds, Found, Limit, Refused, SearchTarget};
use crate::promise::Promise;
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::scenario::{ProtocolKind, Scenario};

/// A search for a run that breaks a promise.
#[derive(Debug)]
pub struct Search {
    scenario: Scenario,
    target: SearchTarget,
    bounds: Bounds,
    bfs: Box<dyn AnyBfs>,
    found: Option<Found>,
    /// The scenario's ordinary run, if that breaks the promise.
    own_run: Option<Found>,
}

/// The progress of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// How many different states the search has found.
    pub states: u32,
    /// How many of them it has expanded. The search is over when it has expanded all.
    pub visited: u32,
    /// The depth: it has tried every run with up to this many steps (transitions).
    pub steps: u32,
    /// How many steps it has tried, whether or not they led to a new state.
    pub tried: u64,
    /// The memory use in bytes, as an estimate.
    pub bytes: usize,
    /// Whether the search is over.
    pub is_over: bool,
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// The target can be reached, and this is a shortest run.
    Broken(Found),
    /// Within the bounds, and without what the search [leaves out](super::LeftOut), no order of events reaches the target.
    Never,
    /// In no run does anything happen that could break the promise.
    Untested,
    /// The search reached a limit before it found anything.
    Stopped(Limit),
    /// The search is not over. Or it has found nothing, but covered the random draws of only one seed, which proves nothing.
    Open,
}

impl Search {
    /// The promises that a search in this scenario can answer questions about.
    pub fn promises(scenario: &Scenario) -> Vec<Promise> {
        HistoryChecker::supported_promises(&scenario.structure)
    }

    /// A search that has seen only the start.
    ///
    /// # Errors
    /// If the search can't answer this: see [`Refused`].
    pub fn new(
        scenario: &Scenario,
        target: impl Into<SearchTarget>,
        bounds: Bounds,
    ) -> Result<Self, Refused> {
        let target = target.into();
        check(scenario, target, &bounds)?;
        let scenario = &with_timer_substitutes(scenario, target, &bounds);
        let new_bfs = match scenario.structure.kind {
            ProtocolKind::SingleLeader => new_bfs::<SingleLeader>,
            ProtocolKind::MultiLeader => new_bfs::<MultiLeader>,
            ProtocolKind::Leaderless => new_bfs::<Leaderless>,
        };
        Ok(Search {
            bfs: new_bfs(scenario, target, bounds),
            scenario: scenario.clone(),
            target,
            bounds,
            found: None,
            own_run: None,
        })
    }

    /// As [`Search::new`], but it first simulates the scenario as it is, including the behaviours that the search leaves out. If that
    /// run breaks the promise and the search finds no other, it is the answer, with 0 [steps](Found::steps).
    ///
    /// # Errors
    /// As [`Search::new`].
    pub fn after_own_run(
        scenario: &Scenario,
        target: SearchTarget,
        bounds: Bounds,
    ) -> Result<Self, Refused> {
        let mut search = Search::new(scenario, target, bounds)?;
        search.own_run = target
            .promise()
            .and_then(|promise| own_run(scenario, promise, bounds.seed));
        Ok(search)
    }

    /// Explores up to `states` more states. A page can call this again and again, and draw in between.
    pub fn advance(&mut self, states: u32) -> Progress {
        self.bfs.advance(states);
        if self.found.is_none() {
            self.found = self.bfs.counterexample(&self.scenario, self.target);
        }
        self.progress()
    }

    /// Ends the search as if it had reached this limit, unless it is over.
    pub fn stop_at(&mut self, limit: Limit) {
        self.bfs.stop_at(limit);
    }

    /// The progress so far.
    pub fn progress(&self) -> Progress {
        self.bfs.progress()
    }

    /// The result so far.
    pub fn answer(&self) -> Answer {
        match (self.bfs.end(), &self.found) {
            (Some(SearchEnd::Broken(_)), Some(found)) => Answer::Broken(found.clone()),
            (Some(_), _) if let Some(run) = &self.own_run => Answer::Broken(run.clone()),
            (Some(SearchEnd::Exhausted), _) if depends_on_seed(&self.scenario, &self.bounds) => {
                Answer::Open
            }
            (Some(SearchEnd::Exhausted), _) if self.bfs.is_tested() => Answer::Never,
            (Some(SearchEnd::Exhausted), _) => Answer::Untested,
            (Some(SearchEnd::Stopped(limit)), _) => Answer::Stopped(limit),
            _ => Answer::Open,
        }
    }

    /// The result in words. It says exactly what was searched, and claims no more.
    pub fn sentence(&self) -> String {
        self.summary().sentence()
    }

    /// The data from which [`Search::sentence`] is written.
    #[doc(hidden)]
    pub fn summary(&self) -> Summary {
        Summary::of_answer(
            &self.scenario,
            &self.bounds,
            &self.answer(),
            &self.progress(),
            self.violation_sentence(),
        )
    }

    /// The monitor's description of the counterexample.
    fn violation_sentence(&self) -> Option<String> {
        let (found, promise) = (
            self.found.as_ref().or(self.own_run.as_ref())?,
            self.target.promise()?,
        );
        if promise.is_standard() {
            return Some(found.violation.as_ref()?.sentence.clone());
        }
        violation_text(&found.scenario, found.at, promise)
    }
}

/// A [`Bfs`] whose protocol type is erased.
trait AnyBfs: Debug {
    fn advance(&mut self, states: u32);
    fn stop_at(&mut self, limit: Limit);
    fn progress(&self) -> Progress;
    fn end(&self) -> Option<SearchEnd>;
    /// Whether some run tests the promise.
    fn is_tested(&self) -> bool;
    fn counterexample(&mut self, scenario: &Scenario, target: SearchTarget) -> Option<Found>;
}

fn new_bfs<R: Replica + 'static>(
    scenario: &Scenario,
    target: SearchTarget,
    bounds: Bounds,
) -> Box<dyn AnyBfs> {
    Box::new(Bfs::<R>::new(scenario, target, bounds))
}

impl<R: Replica> AnyBfs for Bfs<R> {
    fn advance(&mut self, states: u32) {
        Bfs::advance(self, states);
    }

    fn stop_at(&mut self, limit: Limit) {
        Bfs::stop_at(self, limit);
    }

    fn progress(&self) -> Progress {
        Bfs::progress(self)
    }

    fn end(&self) -> Option<SearchEnd> {
        Bfs::end(self)
    }

    fn is_tested(&self) -> bool {
        self.model.is_tested()
    }

    fn counterexample(&mut self, scenario: &Scenario, target: SearchTarget) -> Option<Found> {
        match Bfs::end(self) {
            Some(SearchEnd::Broken(id)) => Bfs::counterexample(self, id, scenario, target),
            _ => None,
        }
    }
}
