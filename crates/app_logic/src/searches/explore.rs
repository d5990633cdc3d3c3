//! Answers “Can it ever break?” with the model checker, which tries every order of events under the settings of a run.
//!
//! [`Searches`] lives in the page, and has one search for each promise. A [`Searcher`] in a worker runs it in time slices:
//! the page sends [the next request](Searches::next_request), and passes the worker's report back.
//! A *promise* is a consistency guarantee. Each promise is searched in a minimal scenario, which has the run's settings.

use std::sync::Arc;

use playground::is_round;
use replication::explore::{Answer, Bounds, FaultBounds, Search, Summary};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, SearchRequest};
use replication::scenario::{Promotion, ProtocolKind, ReadPolicy, Scenario, Token};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The most states of one search. A phone has memory for that many.
const STATES_MAX: u32 = 3_000_000;
/// A search that nobody has asked for stops after about this many states.
const SHORT_SEARCH_STATES: u32 = 100_000;
/// The most bytes of one search.
pub(super) const MEMORY_BYTES_MAX: usize = 300_000_000;
/// The shortest time after which a failover manager considers a leader down, in milliseconds.
const MANAGER_TIMEOUT_MS_MIN: u64 = 300;
/// A searcher explores this many states before it looks at the clock.
pub(super) const STATES_PER_SLICE: u32 = 1_000;

/// The search for a violation of one promise.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// The promise.
    pub promise: Promise,
    /// How far the search is.
    pub finding: SearchFinding,
    /// What the search has found so far, as a sentence.
    pub summary: String,
    /// Whether the summary says why there can be no search. That text is English in every language.
    pub is_refused: bool,
    /// The scenario that is searched, as JSON.
    document: String,
    /// Whether the user has asked for more than a short search.
    is_long: bool,
}

/// How far a search is.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchFinding {
    /// The search waits for its turn.
    Waiting,
    /// The search is running.
    Searching,
    /// The search was stopped early. A longer one may have an answer.
    Stopped,
    /// There is no answer: the search was refused, has reached its limit, or never tests the promise.
    Unanswered,
    /// No order of events breaks the promise.
    Never,
    /// The shortest run that breaks the promise.
    Broken(Arc<Scenario>),
}

/// A search for each promise, one after the other.
#[derive(Clone, Debug, Default)]
pub struct Searches {
    explorations: Vec<Exploration>,
}

impl Searches {
    /// Plans a short search for each promise, under these settings.
    pub fn new(scenario: &Scenario) -> Self {
        let plan = |promise: Promise| {
            let (document, refusal, finding) = match minimal_scenario(scenario, promise) {
                Ok(minimal) => (
                    minimal.document.to_string(),
                    String::new(),
                    SearchFinding::Waiting,
                ),
                Err(why) => (String::new(), why, SearchFinding::Unanswered),
            };
            Exploration {
                promise,
                finding,
                is_refused: !refusal.is_empty(),
                summary: refusal,
                document,
                is_long: false,
            }
        };
        Searches {
            explorations: Search::promises(scenario).into_iter().map(plan).collect(),
        }
    }

    /// The search for each promise.
    pub fn explorations(&self) -> &[Exploration] {
        &self.explorations
    }

    /// Resumes a stopped search, this time to its end, or stops a pending one.
    pub fn toggle(&mut self, promise: Promise) {
        for exploration in self
            .explorations
            .iter_mut()
            .filter(|exploration| exploration.promise == promise)
        {
            exploration.is_long = true;
            exploration.finding = match &exploration.finding {
                SearchFinding::Stopped => SearchFinding::Waiting,
                SearchFinding::Waiting | SearchFinding::Searching => SearchFinding::Stopped,
                other => other.clone(),
            };
        }
    }

    /// Stops all pending searches.
    pub fn stop(&mut self) {
        for exploration in self
            .explorations
            .iter_mut()
            .filter(|exploration| exploration.is_pending())
        {
            exploration.finding = SearchFinding::Stopped;
        }
    }

    /// The next request for the [`Searcher`]: a scenario's document and the name of a promise. Both are empty if it should continue
    /// its search. `None` if all searches are over. Call this again only after [`Searches::receive`].
    pub fn next_request(&mut self) -> Option<(String, &'static str)> {
        if self.running_search().is_some() {
            return Some((String::new(), ""));
        }
        let exploration = self
            .explorations
            .iter_mut()
            .find(|exploration| exploration.is_pending())?;
        exploration.finding = SearchFinding::Searching;
        Some((exploration.document.clone(), exploration.promise.name()))
    }

    /// Records a searcher's report. If its search was stopped meanwhile, the report is dropped.
    pub fn receive(&mut self, report: SearchReport) {
        let Some(exploration) = self.running_search() else {
            return;
        };
        let run = report
            .run
            .and_then(|run| Scenario::from_bytes(run.as_bytes()).ok())
            .map(Arc::new);
        exploration.is_refused = report.summary.is_none();
        exploration.summary = match (report.summary, &run) {
            (Some(summary), Some(run)) => summary.translated(run, exploration.promise).sentence(),
            (Some(summary), None) => summary.sentence(),
            (None, _) => report.refusal,
        };
        exploration.finding = match run {
            Some(run) => SearchFinding::Broken(run),
            None if report.is_never => SearchFinding::Never,
            None if report.is_over => SearchFinding::Unanswered,
            None if report.states >= SHORT_SEARCH_STATES && !exploration.is_long => {
                SearchFinding::Stopped
            }
            None => SearchFinding::Searching,
        };
    }

    fn running_search(&mut self) -> Option<&mut Exploration> {
        let mut explorations = self.explorations.iter_mut();
        explorations.find(|exploration| exploration.finding == SearchFinding::Searching)
    }
}

impl Exploration {
    /// Whether the search is waiting or running.
    pub fn is_pending(&self) -> bool {
        matches!(
            self.finding,
            SearchFinding::Waiting | SearchFinding::Searching
        )
    }
}

/// A scenario with these settings, and only the few requests of two clients that are needed to break the promise. With more
/// requests, there would be too many orders to try.
fn minimal_scenario(scenario: &Scenario, promise: Promise) -> Result<Scenario, String> {
    let needs = promise.search().ok_or("no search for this promise")?;
    let [alice, bob] = needs.clients;
    let is_by_position = matches!(scenario.settings.reads, ReadPolicy::SessionToken { .. })
        && scenario.settings.token == Token::Position;
    if is_by_position && promise == Promise::ReadYourWrites {
        // Only another write can take the position that a token names.
        return with_requests(
            scenario,
            [alice, &[bob, &[SearchRequest::Write(2)]].concat()],
        );
    }
    with_requests(scenario, [alice, bob])
}

/// A scenario with these settings, and two clients that make these requests.
pub(super) fn with_requests(
    scenario: &Scenario,
    requests: [&[SearchRequest]; 2],
) -> Result<Scenario, String> {
    let mut document = scenario.document.clone();
    let fields = document.as_object_mut().ok_or("not an object")?;
    for field in [
        // Without its chapter, a run that is found is no round of the playground.
        "chapter",
        "script",
        "narration",
        "goal",
        "expect",
        "knobs",
        "shown_as",
        "playground",
        "backups",
    ] {
        fields.remove(field);
    }
    if is_round(scenario) {
        fields.insert("title".to_owned(), "An example from the search".into());
    }
    let keys = &scenario.names.keys;
    let key = &keys[0];
    let unused_key = if key == "y" { "x" } else { "y" };
    let second_key = keys.get(1).map_or(unused_key, String::as_str);
    let to_json = |request: &SearchRequest| match request {
        SearchRequest::Write(value) => json!({ "write": { key: value } }),
        SearchRequest::WriteOther(value) => json!({ "write": { second_key: value } }),
        SearchRequest::ReadBoth => json!({ "read": [key, second_key] }),
        _ => json!({ "read": [key] }),
    };
    let [alice, bob] = requests.map(|requests| Vec::from_iter(requests.iter().map(to_json)));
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
        let timeout_ms = if scenario.settings_at(SimTime::ZERO).options.long_timeouts {
            // Other timers would go off too often within a real system's timeout.
            MANAGER_TIMEOUT_MS_MIN
        } else {
            (scenario.settings.failure_timeout_us / 1000).max(MANAGER_TIMEOUT_MS_MIN)
        };
        document["protocol"]["failure_timeout_ms"] = timeout_ms.into();
        document["protocol"]["heartbeat_ms"] = (timeout_ms - 1).into();
    }
    Scenario::from_document(document).map_err(|error| error.to_string())
}

/// What a search knows so far.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct SearchReport {
    /// A worker knows no language but English, so the page puts this into words.
    summary: Option<Summary>,
    /// Why there can be no search.
    refusal: String,
    is_over: bool,
    /// Whether the search has tried every order, and none breaks the promise.
    is_never: bool,
    /// How many states the search has found.
    states: u32,
    /// The text of the shortest scenario that breaks the promise.
    run: Option<String>,
}

/// The worker's side: runs one search in time slices.
#[derive(Debug, Default)]
pub struct Searcher(Option<Search>);

impl Searcher {
    /// Starts to search in a scenario, or continues if `document` is empty, for about `budget_ms`. Returns what is known.
    ///
    /// # Errors
    /// If there is no search to continue, or the scenario is refused. The text says why.
    pub fn advance(
        &mut self,
        document: &str,
        promise: &str,
        budget_ms: f64,
        now_ms: &dyn Fn() -> f64,
    ) -> Result<SearchReport, String> {
        if !document.is_empty() {
            self.0 = None;
            let scenario = Scenario::from_bytes(document.as_bytes());
            let scenario = scenario.map_err(|error| error.to_string())?;
            let promise = Promise::named(promise).ok_or("there is no such promise")?;
            match Search::new(&scenario, promise, bounds(&scenario)) {
                Ok(search) => self.0 = Some(search),
                // If a case can't be searched, that is an answer too.
                Err(why) => {
                    return Ok(SearchReport {
                        refusal: why.to_string(),
                        is_over: true,
                        ..SearchReport::default()
                    });
                }
            }
        }
        let search = self.0.as_mut().ok_or("there is no search to go on with")?;
        let deadline_ms = now_ms() + budget_ms;
        while !search.advance(STATES_PER_SLICE).is_over && now_ms() < deadline_ms {}
        let answer = search.answer();
        let run = match &answer {
            Answer::Broken(found) if found.is_confirmed => {
                Some(found.scenario.document.to_string())
            }
            _ => None,
        };
        let progress = search.progress();
        Ok(SearchReport {
            summary: Some(search.summary()),
            refusal: String::new(),
            is_over: progress.is_over,
            is_never: answer == Answer::Never,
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
    let timers_us = if has_leader && !elects {
        settings.failure_timeout_us * 3 / 2
    } else {
        0
    };
    Bounds {
        faults: FaultBounds {
            crashes: 1,
            elections: elects.into(),
            ..FaultBounds::default()
        },
        time_us: timers_us,
        states: STATES_MAX,
        bytes: MEMORY_BYTES_MAX,
        ..Bounds::default()
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use test_support::shipped;

    use super::*;

    /// Searches to the end, and returns the number of pieces that it took.
    fn search(searches: &mut Searches, for_ms: f64) -> u32 {
        let mut searcher = Searcher::default();
        let mut pieces = 0;
        while let Some((document, promise)) = searches.next_request() {
            let given = searcher.advance(&document, promise, for_ms, &|| 0.0);
            searches.receive(given.expect("a valid scenario"));
            pieces += 1;
        }
        pieces
    }

    /// A long search for one promise.
    fn only(scenario: &Scenario, promise: Promise) -> Searches {
        let mut searches = Searches::new(scenario);
        searches.explorations.retain(|case| case.promise == promise);
        searches.explorations[0].is_long = true;
        searches
    }

    #[test]
    #[ignore = "two searches for each promise"]
    fn weekly_each_promise_gets_an_answer() {
        let one = shipped::one("quorum-no-overlap");
        let two = one.with_all([("/protocol/w", 2.into()), ("/protocol/r", 2.into())]);
        let [one, two] = [&*one, &two.expect("they may be set")].map(|scenario| {
            let mut searches = Searches::new(scenario);
            search(&mut searches, 1.0);
            searches
        });
        let finding = |searches: &Searches, promise: Promise| {
            let case = searches
                .explorations()
                .iter()
                .find(|case| case.promise == promise);
            let case = case.expect("there is such a case");
            assert!(!case.summary.is_empty());
            case.finding.clone()
        };
        let broken =
            |searches, promise| matches!(finding(searches, promise), SearchFinding::Broken(_));
        assert!(broken(&one, Promise::ReadYourWrites));
        assert_eq!(finding(&two, Promise::ReadYourWrites), SearchFinding::Never);
        assert!(broken(&two, Promise::Linearizable));
        assert!(broken(&one, Promise::ConsistentPrefix));
        assert!(broken(&one, Promise::Sequential));
    }

    #[test]
    fn a_token_that_names_a_position_can_return_old_data() {
        let own = shipped::one("everyone-reads-and-writes").with_all([
            ("/reads/policy", "session_token".into()),
            ("/reads/token", "position".into()),
        ]);
        let mut searches = only(&own.expect("it may be set"), Promise::ReadYourWrites);
        search(&mut searches, 1000.0);
        let case = &searches.explorations()[0];
        assert!(
            matches!(case.finding, SearchFinding::Broken(_)),
            "{}",
            case.summary
        );
    }

    #[test]
    fn a_long_search_comes_in_pieces() {
        let mut searches = only(
            &shipped::one("leader-crash-quorum"),
            Promise::NoAckedWriteLost,
        );
        assert!(search(&mut searches, 0.0) > 2);
        let says = &searches.explorations()[0].summary;
        assert!(says.contains("all of them"), "{says}");
    }

    #[test]
    fn a_search_that_is_cut_short_or_reaches_its_limit_never_says_never() {
        let mut searches = Searches::new(&shipped::one("double-transfer"));
        let hear = |searches: &mut Searches, is_over| {
            searches.next_request();
            searches.receive(SearchReport {
                is_over,
                states: SHORT_SEARCH_STATES,
                ..SearchReport::default()
            });
            searches.explorations()[0].finding.clone()
        };
        assert_eq!(hear(&mut searches, false), SearchFinding::Stopped);
        searches.toggle(Promise::ReadYourWrites);
        assert_eq!(hear(&mut searches, false), SearchFinding::Searching);
        assert_eq!(hear(&mut searches, true), SearchFinding::Unanswered);
    }

    #[test]
    fn a_run_that_is_found_in_the_playground_is_no_round() {
        let mut searches = only(&playground::opening(), Promise::ReadYourWrites);
        search(&mut searches, 1.0);
        let finding = &searches.explorations()[0].finding;
        assert_matches!(finding, SearchFinding::Broken(run) if !playground::is_round(run));
    }

    #[test]
    fn there_is_nothing_to_go_on_with_at_first() {
        assert!(Searcher::default().advance("", "", 1.0, &|| 0.0).is_err());
    }
}
