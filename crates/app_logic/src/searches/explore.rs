//! Answers “Can it ever break?”: searches through every order of events, under the settings of a run.
//!
//! A worker does the searching, in pieces. The page asks for [the next piece](Searches::next_ask), and brings back what
//! the worker's [`Searcher`] returned.

use std::sync::Arc;

use playground::is_round;
use replication::explore::{Answer, Bounds, FaultBounds, Search, Summary};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, SearchRequest};
use replication::scenario::{Promotion, ProtocolKind, ReadPolicy, Scenario, Token};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The most states of one search: a phone has room for that.
const STATES: u32 = 3_000_000;
/// A search that nobody has asked for stops after about this many states.
const SHORT_STATES: u32 = 100_000;
/// The most bytes of one search.
pub(super) const BYTES: usize = 300_000_000;
/// The shortest time after which a failover manager considers a leader down, in milliseconds.
const MANAGER_MS: u64 = 300;
/// A searcher explores this many states before it looks at the clock.
pub(super) const SLICE: u32 = 1_000;

/// A promise, and what is known about it.
#[derive(Clone, Debug)]
pub struct Exploration {
    /// The promise.
    pub promise: Promise,
    /// How far the search is.
    pub finding: SearchFinding,
    /// What it has found so far, in words.
    pub says: String,
    /// Whether `says` tells why there can be no search. That is English in every language.
    pub is_refused: bool,
    /// The scenario that is searched.
    document: String,
    /// Whether the visitor has asked for more than a short search.
    is_long: bool,
}

/// How far a search is.
#[derive(Clone, Debug, PartialEq)]
pub enum SearchFinding {
    /// It waits for its turn.
    Waiting,
    /// It is under way.
    Searching,
    /// It was stopped early. A longer search may have an answer.
    CutShort,
    /// There is no answer: the search was refused, has reached its limit, or never tests the promise.
    Unanswered,
    /// No order of events breaks the promise.
    Never,
    /// This is the shortest run that breaks it.
    Broken(Arc<Scenario>),
}

/// A search for each promise, one after the other.
#[derive(Clone, Debug, Default)]
pub struct Searches {
    cases: Vec<Exploration>,
}

impl Searches {
    /// Plans a short search for each promise, under these settings.
    pub fn of(scenario: &Scenario) -> Self {
        let case = |promise: Promise| {
            let (document, says, finding) = match small(scenario, promise) {
                Ok(it) => (
                    it.document.to_string(),
                    String::new(),
                    SearchFinding::Waiting,
                ),
                Err(why) => (String::new(), why, SearchFinding::Unanswered),
            };
            Exploration {
                promise,
                finding,
                is_refused: !says.is_empty(),
                says,
                document,
                is_long: false,
            }
        };
        Searches {
            cases: Search::promises(scenario).into_iter().map(case).collect(),
        }
    }

    /// All cases.
    pub fn cases(&self) -> &[Exploration] {
        &self.cases
    }

    /// Searches to the end for a promise whose search was cut short, or cuts its search short.
    pub fn toggle(&mut self, promise: Promise) {
        for case in self.cases.iter_mut().filter(|case| case.promise == promise) {
            case.is_long = true;
            case.finding = match &case.finding {
                SearchFinding::CutShort => SearchFinding::Waiting,
                SearchFinding::Waiting | SearchFinding::Searching => SearchFinding::CutShort,
                other => other.clone(),
            };
        }
    }

    /// Cuts all searches short that are not over.
    pub fn stop(&mut self) {
        for case in self.cases.iter_mut().filter(|case| case.is_open()) {
            case.finding = SearchFinding::CutShort;
        }
    }

    /// The next question for the searcher: a document and the name of a promise. Both are empty if it should continue.
    /// `None` if all searches are over. Ask again only once the answer is taken.
    pub fn next_ask(&mut self) -> Option<(String, &'static str)> {
        if self.under_way().is_some() {
            return Some((String::new(), ""));
        }
        let case = self.cases.iter_mut().find(|case| case.is_open())?;
        case.finding = SearchFinding::Searching;
        Some((case.document.clone(), case.promise.name()))
    }

    /// Takes a searcher's answer. If its search was stopped meanwhile, it is dropped.
    pub fn take(&mut self, report: SearchReport) {
        let Some(case) = self.under_way() else { return };
        let run = report
            .run
            .and_then(|run| Scenario::from_bytes(run.as_bytes()).ok())
            .map(Arc::new);
        case.is_refused = report.summary.is_none();
        case.says = match (report.summary, &run) {
            (Some(summary), Some(run)) => summary.retold(run, case.promise).sentence(),
            (Some(summary), None) => summary.sentence(),
            (None, _) => report.refusal,
        };
        case.finding = match run {
            Some(run) => SearchFinding::Broken(run),
            None if report.is_never => SearchFinding::Never,
            None if report.is_over => SearchFinding::Unanswered,
            None if report.states >= SHORT_STATES && !case.is_long => SearchFinding::CutShort,
            None => SearchFinding::Searching,
        };
    }

    fn under_way(&mut self) -> Option<&mut Exploration> {
        let mut cases = self.cases.iter_mut();
        cases.find(|case| case.finding == SearchFinding::Searching)
    }
}

impl Exploration {
    /// Whether its search waits or is under way.
    pub fn is_open(&self) -> bool {
        matches!(
            self.finding,
            SearchFinding::Waiting | SearchFinding::Searching
        )
    }
}

/// The same settings, with only the few requests of two clients that are needed to break the promise. With more
/// requests, there would be too many orders to try.
fn small(scenario: &Scenario, promise: Promise) -> Result<Scenario, String> {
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

/// The same settings, with two clients that make these requests.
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
        let timeout_ms = if scenario.settings_at(SimTime::ZERO).options.long_timeouts {
            // Other timers would go off too often within a real system's timeout.
            MANAGER_MS
        } else {
            (scenario.settings.failure_timeout_us / 1000).max(MANAGER_MS)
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
    /// Whether it has tried every order, and none breaks the promise.
    is_never: bool,
    /// How many states it has found.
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
        let until = now_ms() + for_ms;
        while !search.advance(SLICE).is_over && now_ms() < until {}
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
        states: STATES,
        bytes: BYTES,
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
        while let Some((document, promise)) = searches.next_ask() {
            let given = searcher.go_on(&document, promise, for_ms, &|| 0.0);
            searches.take(given.expect("a valid scenario"));
            pieces += 1;
        }
        pieces
    }

    /// A long search for one promise.
    fn only(scenario: &Scenario, promise: Promise) -> Searches {
        let mut searches = Searches::of(scenario);
        searches.cases.retain(|case| case.promise == promise);
        searches.cases[0].is_long = true;
        searches
    }

    #[test]
    #[ignore = "two searches for each promise"]
    fn weekly_each_promise_gets_an_answer() {
        let one = shipped::one("quorum-no-overlap");
        let two = one.with_all([("/protocol/w", 2.into()), ("/protocol/r", 2.into())]);
        let [one, two] = [&*one, &two.expect("they may be set")].map(|scenario| {
            let mut searches = Searches::of(scenario);
            search(&mut searches, 1.0);
            searches
        });
        let finding = |searches: &Searches, promise: Promise| {
            let case = searches.cases().iter().find(|case| case.promise == promise);
            let case = case.expect("there is such a case");
            assert!(!case.says.is_empty());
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
        let case = &searches.cases()[0];
        assert!(
            matches!(case.finding, SearchFinding::Broken(_)),
            "{}",
            case.says
        );
    }

    #[test]
    fn a_long_search_comes_in_pieces() {
        let mut searches = only(
            &shipped::one("leader-crash-quorum"),
            Promise::NoAckedWriteLost,
        );
        assert!(search(&mut searches, 0.0) > 2);
        let says = &searches.cases()[0].says;
        assert!(says.contains("all of them"), "{says}");
    }

    #[test]
    fn a_search_that_is_cut_short_or_reaches_its_limit_never_says_never() {
        let mut searches = Searches::of(&shipped::one("double-transfer"));
        let hear = |searches: &mut Searches, is_over| {
            searches.next_ask();
            searches.take(SearchReport {
                is_over,
                states: SHORT_STATES,
                ..SearchReport::default()
            });
            searches.cases()[0].finding.clone()
        };
        assert_eq!(hear(&mut searches, false), SearchFinding::CutShort);
        searches.toggle(Promise::ReadYourWrites);
        assert_eq!(hear(&mut searches, false), SearchFinding::Searching);
        assert_eq!(hear(&mut searches, true), SearchFinding::Unanswered);
    }

    #[test]
    fn a_run_that_is_found_in_the_playground_is_no_round() {
        let mut searches = only(&playground::opening(), Promise::ReadYourWrites);
        search(&mut searches, 1.0);
        let finding = &searches.cases()[0].finding;
        assert_matches!(finding, SearchFinding::Broken(run) if !playground::is_round(run));
    }

    #[test]
    fn there_is_nothing_to_go_on_with_at_first() {
        assert!(Searcher::default().go_on("", "", 1.0, &|| 0.0).is_err());
    }
}
