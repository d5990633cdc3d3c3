//! Answers “Can it ever happen?”: searches through every order of events, under the settings of one run or of several.
//!
//! A worker does the searching, in pieces. The page asks for [the next piece](Searches::next_ask), and brings back what
//! the worker's [`Searcher`] returned.

use std::sync::Arc;

use replication::explore::{Answer, Bounds, FaultBounds, Search};
use replication::primitives::time::SimTime;
use replication::promise::{PromiseId, SearchRequest};
use replication::scenario::{Promotion, ProtocolKind, ReadPolicy, Scenario, Token};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The most states and bytes of one search: a phone has room for that.
const STATES: u32 = 3_000_000;
pub(super) const BYTES: usize = 300_000_000;
/// The shortest time after which a failover manager considers a leader down, in milliseconds.
const MANAGER_MS: u64 = 300;
/// A searcher explores this many states before it looks at the clock.
pub(super) const SLICE: u32 = 1_000;

/// A promise under some settings, and what is known about it.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// Which of the settings it is about, counted from 0.
    pub place: usize,
    /// The name of the settings.
    pub settings: String,
    /// The promise.
    pub promise: PromiseId,
    /// What the search has found so far, in words.
    pub says: String,
    /// The shortest run that breaks it, if there is one.
    pub run: Option<Arc<Scenario>>,
    /// The scenario that is searched.
    document: String,
    state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Waits,
    Begun,
    Over,
}

/// Several searches, one after the other.
#[derive(Clone, Debug, Default)]
pub struct Searches {
    cases: Vec<Exploration>,
}

impl Searches {
    /// Plans a search for each promise, under each of these settings.
    pub fn of<'a>(settings: impl Iterator<Item = (&'a str, &'a Scenario)>) -> Self {
        let cases = settings.enumerate().flat_map(|(place, (name, scenario))| {
            let case = move |promise: PromiseId| {
                let (document, says, state) = match small(scenario, promise) {
                    Ok(small) => (small.document.to_string(), String::new(), State::Waits),
                    Err(why) => (String::new(), why, State::Over),
                };
                Exploration {
                    place,
                    settings: name.to_owned(),
                    promise,
                    says,
                    run: None,
                    document,
                    state,
                }
            };
            Search::all_promises(scenario).into_iter().map(case)
        });
        Searches {
            cases: cases.collect(),
        }
    }

    /// All cases.
    pub fn cases(&self) -> &[Exploration] {
        &self.cases
    }

    /// The next question for the searcher: a document and the name of a promise. Both are empty if it should continue.
    /// `None` if all searches are over.
    pub fn next_ask(&mut self) -> Option<(String, &'static str)> {
        let mut cases = self.cases.iter_mut();
        let case = cases.find(|case| case.state != State::Over)?;
        Some(match std::mem::replace(&mut case.state, State::Begun) {
            State::Waits => (case.document.clone(), case.promise.name()),
            _ => (String::new(), ""),
        })
    }

    /// Takes a searcher's answer.
    ///
    /// # Errors
    /// If no search has begun, or the run in the report is refused.
    pub fn take(&mut self, report: SearchReport) -> Result<(), String> {
        let mut cases = self.cases.iter_mut();
        let case = cases.find(|case| case.state == State::Begun);
        let case = case.ok_or("nobody has asked")?;
        case.says = report.says;
        if report.is_over {
            case.state = State::Over;
        }
        if let Some(run) = report.run {
            let run = Scenario::from_bytes(run.as_bytes());
            case.run = Some(Arc::new(run.map_err(|error| error.to_string())?));
        }
        Ok(())
    }
}

/// The same settings, with only the few requests of two clients that are needed to break the promise. With more
/// requests, there would be too many orders to try.
fn small(scenario: &Scenario, promise: PromiseId) -> Result<Scenario, String> {
    let needs = promise.search().ok_or("no search for this promise")?;
    let [alice, bob] = needs.clients;
    let is_by_position = matches!(scenario.settings.reads, ReadPolicy::SessionToken { .. })
        && scenario.settings.token == Token::Position;
    if is_by_position && promise == PromiseId::ReadYourWrites {
        // Only another write can take the position that a token names.
        return with_requests(
            scenario,
            [alice, &[bob, &[SearchRequest::Write(2)]].concat()],
        );
    }
    with_requests(scenario, [alice, bob])
}

/// The same settings, with two clients that make these requests.
pub(super) fn with_requests(
    scenario: &Scenario,
    requests: [&[SearchRequest]; 2],
) -> Result<Scenario, String> {
    let mut document = scenario.document.clone();
    let fields = document.as_object_mut().ok_or("not an object")?;
    for field in [
        "script",
        "narration",
        "goal",
        "expect",
        "knobs",
        "shown_as",
        "backups",
    ] {
        fields.remove(field);
    }
    let keys = &scenario.names.keys;
    let key = &keys[0];
    let spare = if key == "y" { "x" } else { "y" };
    let other = keys.get(1).map_or(spare, String::as_str);
    let request = |request: &SearchRequest| match request {
        SearchRequest::Write(value) => json!({ "write": { key: value } }),
        SearchRequest::WriteOther(value) => json!({ "write": { other: value } }),
        SearchRequest::ReadBoth => json!({ "read": [key, other] }),
        _ => json!({ "read": [key] }),
    };
    let [alice, bob] = requests.map(|requests| Vec::from_iter(requests.iter().map(request)));
    let mut clients = vec![
        json!({ "name": "Alice", "does": alice }),
        json!({ "name": "Bob", "does": bob }),
    ];
    if scenario.structure.regions > 1 {
        // The two clients are in different regions, if there are several.
        let regions = [&scenario.names.regions[0], &scenario.names.regions[1]];
        for (client, region) in clients.iter_mut().zip(regions) {
            client["region"] = region.as_str().into();
        }
    }
    document["clients"] = clients.into();
    if scenario.structure.promotion == Promotion::Reachable {
        // The timeout is long enough for other events before it. One heartbeat is enough to notice that a leader is
        // silent.
        let timeout_ms = match scenario.options(SimTime::ZERO).long_timeouts {
            // Other timers would go off too often within a real system's timeout.
            true => MANAGER_MS,
            false => (scenario.settings.failure_timeout_us / 1000).max(MANAGER_MS),
        };
        document["protocol"]["failure_timeout_ms"] = timeout_ms.into();
        document["protocol"]["heartbeat_ms"] = (timeout_ms - 1).into();
    }
    Scenario::from_document(document).map_err(|error| error.to_string())
}

/// What a search knows so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SearchReport {
    says: String,
    is_over: bool,
    /// How many states it has found. The benchmark reads this.
    states: u32,
    /// The text of the shortest scenario that breaks the promise.
    run: Option<String>,
}

/// Searches in pieces.
#[derive(Debug, Default)]
pub struct Searcher(Option<Search>);

impl Searcher {
    /// Starts to search in a scenario, or continues if `document` is empty, for about `for_ms`. Returns what is known.
    ///
    /// # Errors
    /// If there is no search to continue, or the scenario is refused. The text says why.
    pub fn go_on(
        &mut self,
        document: &str,
        promise: &str,
        for_ms: f64,
        now_ms: &dyn Fn() -> f64,
    ) -> Result<SearchReport, String> {
        if !document.is_empty() {
            self.0 = None;
            let scenario = Scenario::from_bytes(document.as_bytes());
            let scenario = scenario.map_err(|error| error.to_string())?;
            let promise = PromiseId::named(promise).ok_or("there is no such promise")?;
            match Search::new(&scenario, promise, bounds(&scenario)) {
                Ok(search) => self.0 = Some(search),
                // If a case can't be searched, that is an answer too.
                Err(why) => {
                    return Ok(SearchReport {
                        says: why.to_string(),
                        is_over: true,
                        ..SearchReport::default()
                    });
                }
            }
        }
        let search = self.0.as_mut().ok_or("there is no search to go on with")?;
        let until = now_ms() + for_ms;
        while !search.advance(SLICE).is_over && now_ms() < until {}
        let run = match search.answer() {
            Answer::Broken(found) if found.is_confirmed => {
                Some(found.scenario.document.to_string())
            }
            _ => None,
        };
        let progress = search.progress();
        Ok(SearchReport {
            says: search.sentence(),
            is_over: progress.is_over,
            states: progress.states,
            run,
        })
    }
}

/// The faults that a search tries: one crash, and a change of a single leader. If replicas elect their leader, an
/// election may happen at any time. If not, timers run long enough for a failover.
fn bounds(scenario: &Scenario) -> Bounds {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    let has_leader = structure.kind == ProtocolKind::SingleLeader;
    let elects =
        has_leader && structure.promotion == Promotion::Majority && settings.fencing.is_none();
    let timers_us = match has_leader && !elects {
        true => settings.failure_timeout_us * 3 / 2,
        false => 0,
    };
    Bounds {
        faults: FaultBounds {
            crashes: 1,
            elections: elects.into(),
            ..FaultBounds::default()
        },
        time_us: timers_us,
        states: STATES,
        bytes: BYTES,
        ..Bounds::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::shipped;

    /// Searches to the end, and returns the number of pieces that it took.
    fn search(searches: &mut Searches, for_ms: f64) -> u32 {
        let mut searcher = Searcher::default();
        let mut pieces = 0;
        while let Some((document, promise)) = searches.next_ask() {
            let given = searcher.go_on(&document, promise, for_ms, &|| 0.0);
            searches
                .take(given.expect("a valid scenario"))
                .expect("its own answer");
            pieces += 1;
        }
        pieces
    }

    #[test]
    fn each_promise_of_each_setting_gets_an_answer() {
        let one = shipped::one("quorum-no-overlap");
        let two = one.with_all([("/protocol/w", 2.into()), ("/protocol/r", 2.into())]);
        let two = two.expect("they may be set");
        let mut searches = Searches::of([("one", &*one), ("two", &two)].into_iter());
        search(&mut searches, 1.0);
        let broken = |settings: &str, promise: PromiseId| {
            let mut cases = searches.cases().iter();
            let case = cases.find(|case| case.settings == settings && case.promise == promise);
            let case = case.expect("there is such a case");
            assert!(!case.says.is_empty());
            case.run.is_some()
        };
        assert!(broken("one", PromiseId::ReadYourWrites));
        assert!(!broken("two", PromiseId::ReadYourWrites));
        assert!(broken("two", PromiseId::Linearizable));
        assert!(broken("one", PromiseId::ConsistentPrefix));
        assert!(broken("one", PromiseId::Sequential));
    }

    #[test]
    fn a_token_that_names_a_position_can_return_old_data() {
        let own = shipped::one("everyone-reads-and-writes").with_all([
            ("/reads/policy", "session_token".into()),
            ("/reads/token", "position".into()),
        ]);
        let own = own.expect("it may be set");
        let mut searches = Searches::of(std::iter::once(("it", &own)));
        searches
            .cases
            .retain(|case| case.promise == PromiseId::ReadYourWrites);
        search(&mut searches, 1000.0);
        let case = &searches.cases()[0];
        assert!(case.run.is_some(), "{}", case.says);
    }

    #[test]
    fn a_long_search_comes_in_pieces() {
        let scenario = shipped::one("leader-crash-quorum");
        let mut searches = Searches::of(std::iter::once(("it", &*scenario)));
        let is_it = |case: &Exploration| case.promise == PromiseId::NoAckedWriteLost;
        searches.cases.retain(is_it);
        assert!(search(&mut searches, 0.0) > 2);
        let says = &searches.cases()[0].says;
        assert!(says.contains("all of them"), "{says}");
    }

    #[test]
    fn what_nobody_asked_for_is_refused() {
        assert!(Searches::default().take(SearchReport::default()).is_err());
        assert!(Searcher::default().go_on("", "", 1.0, &|| 0.0).is_err());
    }
}
