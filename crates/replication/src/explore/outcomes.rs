//! Lists all possible results: what the reads can return, and what the replicas can store in the end.
//!
//! A *collector* runs the model checker's breadth-first search for one protocol, and adds each new result to the lists.

use std::fmt::Debug;

use super::abstraction::with_timer_substitutes;
use super::bfs::{Bfs, SearchEnd};
use super::bounds::check;
use super::draws::depends_on_seed;
use super::interner::hash_of;
use super::model::{Action, Path};
use super::replay::replay_with_check;
use super::results::{FinalValue, Got, ReadResult};
use super::target::SearchTarget;
use super::{Bounds, Found, Limit, Progress, Refused, Summary};
use crate::primitives::ids::{KeyId, Value};
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::run::Run;
use crate::scenario::{ProtocolKind, Scenario};

/// How many random walks are made when a search is stopped early.
const RANDOM_WALKS: u32 = 200;

/// A search for all results of a scenario.
///
/// ```
/// use replication::explore::{Bounds, OutcomeSearch};
/// use replication::scenario::Scenario;
///
/// let scenario = Scenario::from_bytes(br#"{
///     "version": 1, "title": "A lost update", "protocol": { "kind": "single_leader" }, "start": { "x": 10 },
///     "clients": [
///         { "name": "Ann", "does": [{ "read": ["x"] }, { "write": { "x": { "saw": "x", "plus": 1 } } }] },
///         { "name": "Bob", "does": [{ "read": ["x"] }, { "write": { "x": { "saw": "x", "times": 2 } } }] }
///     ]
/// }"#)?;
/// let mut outcomes = OutcomeSearch::new(&scenario, Bounds::default())?;
/// while !outcomes.advance(1_000).is_over {}
/// let finals = outcomes.finals().iter().map(|possible| possible.result[0].text(&scenario.names));
/// assert_eq!(finals.collect::<Vec<_>>(), ["11", "20", "21", "22"]);
/// assert!(outcomes.is_complete());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct OutcomeSearch {
    lists: ResultLists,
    /// `None` once the search is over. That frees its memory.
    collector: Option<Box<dyn AnyCollector>>,
    progress: Progress,
    limit: Option<Limit>,
    /// Whether the search has visited all states.
    pub(super) is_exhausted: bool,
}

/// A result, and a run that has it.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Possible<T> {
    /// One entry for each read or key. All results of one list have the same reads or keys, in the same order.
    pub result: Vec<T>,
    /// A run that has the result at [`Found::at`].
    pub run: Found,
}

/// The results so far.
#[derive(Debug)]
struct ResultLists {
    scenario: Scenario,
    bounds: Bounds,
    reads: Vec<Possible<ReadResult>>,
    finals: Vec<Possible<FinalValue>>,
    /// Whether a result was left out, because its list was full.
    is_full: bool,
}

impl OutcomeSearch {
    /// The maximum number of results in each of the two lists.
    pub const RESULTS_MAX: usize = 1_000;

    /// A search that has seen only the start.
    ///
    /// # Errors
    /// If the search can't answer this: see [`Refused`].
    pub fn new(scenario: &Scenario, bounds: Bounds) -> Result<Self, Refused> {
        check(scenario, SearchTarget::Results, &bounds)?;
        let scenario = with_timer_substitutes(scenario, SearchTarget::Results, &bounds);
        let new_collector = match scenario.structure.kind {
            ProtocolKind::SingleLeader => new_collector::<SingleLeader>,
            ProtocolKind::MultiLeader => new_collector::<MultiLeader>,
            ProtocolKind::Leaderless => new_collector::<Leaderless>,
        };
        let collector = new_collector(&scenario, bounds);
        Ok(OutcomeSearch {
            progress: collector.progress(),
            collector: Some(collector),
            limit: None,
            is_exhausted: false,
            lists: ResultLists {
                scenario,
                bounds,
                reads: Vec::new(),
                finals: Vec::new(),
                is_full: false,
            },
        })
    }

    /// Explores up to `states` more states. A page can call this again and again, and draw in between.
    pub fn advance(&mut self, states: u32) -> Progress {
        if let Some(collector) = &mut self.collector {
            let end = collector.advance(states, &mut self.lists);
            self.progress = collector.progress();
            match end {
                _ if self.lists.is_full => self.stop_at(Limit::Memory),
                Some(SearchEnd::Stopped(limit)) => self.stop_at(limit),
                Some(_) => {
                    self.collector = None;
                    self.is_exhausted = true;
                }
                None => {}
            }
        }
        self.progress()
    }

    /// Ends the search, unless it is over.
    ///
    /// A breadth-first search tries short runs first, so it may not have seen the end of any. This therefore makes
    /// some random walks to the end of a run, and lists their results too.
    pub fn stop(&mut self) {
        if let Some(mut collector) = self.collector.take() {
            collector.random_walks(&mut self.lists);
        }
    }

    /// Like [`OutcomeSearch::stop`], and reports this limit as the reason.
    pub fn stop_at(&mut self, limit: Limit) {
        if self.collector.is_some() {
            self.limit = Some(limit);
        }
        self.stop();
    }

    /// The progress so far.
    pub fn progress(&self) -> Progress {
        Progress {
            is_over: self.collector.is_none(),
            ..self.progress
        }
    }

    /// The possible combinations of what the reads return, sorted. A combination has an entry for each key of each read, client by
    /// client. A run in which a read waits for ever has none.
    pub fn reads(&self) -> &[Possible<ReadResult>] {
        &self.lists.reads
    }

    /// The possible combinations of what the keys hold in the end, sorted. The end is when the clients are done, all replicas are up,
    /// and no message is under way. After a fault, replicas may differ then, though a timer beyond [`Bounds::time_us`] might repair
    /// them.
    pub fn finals(&self) -> &[Possible<FinalValue>] {
        &self.lists.finals
    }

    /// The limit that has stopped the search. More than [`OutcomeSearch::RESULTS_MAX`] results count as [`Limit::Memory`].
    pub fn limit(&self) -> Option<Limit> {
        self.limit
    }

    /// Whether no other result is possible with the faults and timers of its bounds, and without what it
    /// [leaves out](super::LeftOut).
    pub fn is_complete(&self) -> bool {
        self.is_exhausted && !depends_on_seed(&self.lists.scenario, &self.lists.bounds)
    }

    /// Whether the lists are complete, in words. It says exactly what was searched, and claims no more.
    pub fn sentence(&self) -> String {
        self.summary().sentence()
    }

    /// The data from which [`OutcomeSearch::sentence`] is written.
    #[doc(hidden)]
    pub fn summary(&self) -> Summary {
        let lists = &self.lists;
        Summary::of_outcomes(self, &lists.scenario, &lists.bounds, lists.is_full)
    }
}

/// An entry of a result: a [`ReadResult`] or a [`FinalValue`].
trait ResultPart: PartialEq + Sized {
    /// The key by which results are sorted. The initial value of a key comes first, because it is the oldest.
    fn sort_key(&self, scenario: &Scenario) -> impl Ord;

    fn list(lists: &mut ResultLists) -> (&mut Vec<Possible<Self>>, &Scenario);
}

fn values_sort_key<'a>(
    values: &'a [Value],
    key: KeyId,
    scenario: &Scenario,
) -> (bool, &'a [Value]) {
    (values != [scenario.first_value(key)], values)
}

impl ResultPart for ReadResult {
    fn sort_key(&self, scenario: &Scenario) -> impl Ord {
        match &self.got {
            Got::Values(values) => Ok(values_sort_key(values, self.key, scenario)),
            other => Err(other),
        }
    }

    fn list(lists: &mut ResultLists) -> (&mut Vec<Possible<Self>>, &Scenario) {
        (&mut lists.reads, &lists.scenario)
    }
}

impl ResultPart for FinalValue {
    fn sort_key(&self, scenario: &Scenario) -> impl Ord {
        let copies = self.copies.iter();
        let copies = copies.map(|values| values_sort_key(values, self.key, scenario));
        (self.differs(), copies.collect::<Vec<_>>())
    }

    fn list(lists: &mut ResultLists) -> (&mut Vec<Possible<Self>>, &Scenario) {
        (&mut lists.finals, &lists.scenario)
    }
}

impl ResultLists {
    /// Adds a result with its run, unless it is known.
    fn add<T: ResultPart>(
        &mut self,
        result: Vec<T>,
        run: impl FnOnce(&[T], &Self) -> Option<Found>,
    ) {
        let (list, scenario) = T::list(self);
        let Err(index) = list.binary_search_by(|known| {
            let keys = known.result.iter().map(|part| part.sort_key(scenario));
            keys.cmp(result.iter().map(|part| part.sort_key(scenario)))
        }) else {
            return;
        };
        if list.len() == OutcomeSearch::RESULTS_MAX {
            self.is_full = true;
        } else if let Some(run) = run(&result, self) {
            T::list(self).0.insert(index, Possible { result, run });
        }
    }
}

/// A [`Collector`] whose protocol type is erased.
trait AnyCollector: Debug {
    fn advance(&mut self, states: u32, lists: &mut ResultLists) -> Option<SearchEnd>;
    /// Abandons the search, and collects the results of some random walks. They are the same each time.
    fn random_walks(&mut self, lists: &mut ResultLists);
    fn progress(&self) -> Progress;
}

/// A search that collects the results of every state that it discovers.
#[derive(Debug)]
struct Collector<R: Replica> {
    bfs: Bfs<R>,
    /// How many representatives have had their results collected.
    collected: u32,
    /// The value of [`Bfs::restarts`] to which `collected` refers.
    restarts: usize,
}

/// How a state was reached, so that a run to it can be written.
#[derive(Clone, Copy)]
enum Origin<'a> {
    Representative(u32),
    Actions(&'a [Action]),
}

fn new_collector<R: Replica + 'static>(
    scenario: &Scenario,
    bounds: Bounds,
) -> Box<dyn AnyCollector> {
    Box::new(Collector::<R> {
        bfs: Bfs::new(scenario, SearchTarget::Results, bounds),
        collected: 0,
        restarts: 0,
    })
}

impl<R: Replica> Collector<R> {
    /// Adds the results of a state.
    fn collect_results(&mut self, state: &[u32], origin: Origin<'_>, lists: &mut ResultLists) {
        let model = &self.bfs.model;
        let (reads, finals) = (model.reads(state), model.finals(state));
        let restarts = self.bfs.restarts();
        if let Some(reads) = reads.filter(|reads| !reads.is_empty()) {
            lists.add(reads, |reads, lists| {
                let checker = self.bfs.model.checker().clone();
                self.witness(origin, lists, &|run| checker.reads_in(run) == reads)
            });
        }
        // A restart while the reads were replayed has invalidated the ids of states.
        if let Some(finals) = finals
            && self.bfs.restarts() == restarts
        {
            lists.add(finals, |finals, lists| {
                let structure = &lists.scenario.structure;
                let has_result = |run: &dyn Run| FinalValue::of(&run.nodes(), structure) == finals;
                self.witness(origin, lists, &has_result)
            });
        }
    }

    /// Replays the path to a state in the engine. Returns `None` if the search had to restart.
    fn witness(
        &mut self,
        origin: Origin<'_>,
        lists: &ResultLists,
        has_result: &dyn Fn(&dyn Run) -> bool,
    ) -> Option<Found> {
        let path: Path = match origin {
            Origin::Representative(id) => self.bfs.path_to(id)?,
            Origin::Actions(actions) => self.bfs.path_of(actions),
        };
        let (scenario, bounds, model) = (&lists.scenario, &lists.bounds, &self.bfs.model);
        let target = SearchTarget::Results;
        let found = replay_with_check(scenario, model, &path, target, bounds, has_result);
        Some(found)
    }

    /// The next representative whose results have not been collected.
    fn next_uncollected(&mut self) -> Option<u32> {
        let restarts = self.bfs.restarts();
        if self.restarts != restarts {
            (self.collected, self.restarts) = (0, restarts);
        }
        let id = self.collected;
        let exists = (id as usize) < self.bfs.representatives.len();
        self.collected += u32::from(exists);
        exists.then_some(id)
    }
}

impl<R: Replica> AnyCollector for Collector<R> {
    fn advance(&mut self, states: u32, lists: &mut ResultLists) -> Option<SearchEnd> {
        let mut state = vec![0; self.bfs.model.state_len()];
        for _ in 0..states {
            if self.bfs.end().is_some() || lists.is_full {
                break;
            }
            self.bfs.advance(1);
            while let Some(id) = self.next_uncollected() {
                state.copy_from_slice(self.bfs.representatives.get(id));
                self.collect_results(&state, Origin::Representative(id), lists);
            }
        }
        self.bfs.end()
    }

    fn random_walks(&mut self, lists: &mut ResultLists) {
        self.bfs.free_states();
        let (mut actions, mut enabled) = (Vec::new(), Vec::new());
        for walk in 0..RANDOM_WALKS {
            let mut state = self.bfs.representatives.get(0).to_vec();
            actions.clear();
            for step in 0..lists.bounds.steps {
                enabled.clear();
                self.bfs.model.actions(&state, &mut enabled);
                if enabled.is_empty() || lists.is_full {
                    break;
                }
                let pick = hash_of(&[walk, step, walk]) % enabled.len() as u64;
                let action = Action::decode(enabled[pick as usize]);
                self.bfs.model.apply(&mut state, action);
                actions.push(action);
                self.collect_results(&state, Origin::Actions(&actions), lists);
            }
        }
    }

    fn progress(&self) -> Progress {
        self.bfs.progress()
    }
}
