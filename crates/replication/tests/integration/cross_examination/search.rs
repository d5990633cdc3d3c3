//! What a seed shows is never "never", and is on each complete list, unless the answer names it as left out.

use std::assert_matches;
use std::ops::Range;
use std::sync::Arc;

use replication::explore::game::{Game, Outlook};
use replication::explore::{Answer, Bounds, FaultBounds, Got, LeftOut, OutcomeSearch, Search};
use replication::primitives::ids::{KeyId, OpId, Value};
use replication::promise::{Promise, State};
use replication::run::{NodeView, Run};
use replication::scenario::presets::presets;
use replication::scenario::{Ack, ProtocolKind, ReadPolicy, Scenario};
use replication::trace::{Kind, Outcome};
use serde_json::{Value as Json, json};

use super::{assert_none, shipped, small, whole};

/// Larger searches stop, and then claim nothing.
const STATES: u32 = 3_000;
const SEEDS: u64 = 24;
/// A timeout that no run reaches, in milliseconds.
const FOR_EVER: u64 = 600_000;

/// How many answers were held against seeds.
#[derive(Debug, Default)]
struct Held {
    never: u32,
    broken: u32,
    complete: u32,
    wrong: Vec<String>,
}

/// The scenario without all that the search says that it leaves out. If the search has faults, those of the script stay.
fn without_left_out(scenario: &Scenario, bounds: &Bounds) -> Arc<Scenario> {
    let (kind, settings) = (scenario.structure.kind, &scenario.settings);
    let mut changes: Vec<(&str, Json)> = Vec::new();
    for left_out in LeftOut::of(scenario, bounds) {
        match left_out {
            LeftOut::Timeouts => {
                let timeouts = [
                    ("/network/client_timeout_ms", true),
                    (
                        "/protocol/failure_timeout_ms",
                        kind != ProtocolKind::Leaderless,
                    ),
                    ("/protocol/resend_ms", kind != ProtocolKind::Leaderless),
                    ("/protocol/doubt_after_ms", kind == ProtocolKind::Leaderless),
                    (
                        "/protocol/ack/timeout_ms",
                        matches!(settings.ack, Ack::SemiSync { .. } | Ack::InSync { .. }),
                    ),
                    (
                        "/protocol/fencing/lease_ms",
                        scenario.document["protocol"]["fencing"].is_object(),
                    ),
                    (
                        "/protocol/speculative_retry_ms",
                        settings.speculative_retry_us.is_some(),
                    ),
                    (
                        "/reads/wait_ms",
                        matches!(settings.reads, ReadPolicy::SessionToken { .. }),
                    ),
                ];
                let there = timeouts.into_iter().filter(|(_, is_there)| *is_there);
                changes.extend(there.map(|(pointer, _)| (pointer, json!(FOR_EVER))));
            }
            LeftOut::Heartbeats => changes.push(("/protocol/heartbeat_ms", json!(FOR_EVER - 1))),
            LeftOut::Script if bounds.faults != FaultBounds::default() => {}
            LeftOut::Script => changes.push(("/script", json!([]))),
            LeftOut::SlowDisks => changes.push(("/protocol/disk_ms", json!(0))),
            LeftOut::Losses => changes.push(("/network/loss_percent", json!(0))),
            LeftOut::Duplicates => changes.push(("/network/duplicate_percent", json!(0))),
            LeftOut::AntiEntropy => changes.push(("/protocol/anti_entropy_ms", Json::Null)),
            LeftOut::ExpiringTombstones => {
                changes.push(("/protocol/tombstone_expires_ms", Json::Null))
            }
            LeftOut::NoticedCrashes => changes.push(("/protocol/notice_crashes", json!(false))),
            other => panic!("this test does not know {other}"),
        }
    }
    Arc::new(scenario.with_all(changes).expect("only times have changed"))
}

/// The values that a read has returned for a key; `None` if it has not been answered.
fn read_in(run: &dyn Run, read: OpId, of: KeyId) -> Option<Vec<Value>> {
    let (mut values, mut is_answered) = (Vec::new(), false);
    for record in run.records() {
        match record.kind {
            Kind::Saw { op, key, held, .. } if (op, key) == (read, of) => values.push(held.value),
            Kind::Ended { op, outcome } if op == read => is_answered = outcome == Outcome::Answered,
            _ => {}
        }
    }
    values.sort();
    is_answered.then_some(values)
}

/// What the copies of a key hold, sorted and each once.
fn held_in(run: &dyn Run, key: KeyId) -> Vec<Vec<Value>> {
    let values = |node: &NodeView| {
        let siblings = node.siblings.iter().filter(|(of, _)| *of == key);
        let held = [node.held[usize::from(key.0)]].into_iter();
        let mut values = Vec::from_iter(held.chain(siblings.map(|it| it.1)).map(|it| it.value));
        values.sort();
        values
    };
    let (nodes, copies) = (run.nodes(), run.scenario().structure.copies_of(key));
    let mut held = Vec::from_iter(copies.map(|copy| values(&nodes[usize::from(copy.0)])));
    held.sort();
    held.dedup();
    held
}

impl Held {
    fn examine(&mut self, name: &str, scenario: &Scenario, faults: FaultBounds) {
        let bounds = Bounds {
            faults,
            states: STATES,
            seed: scenario.seed,
            ..Bounds::default()
        };
        let promises = Search::promises(scenario);
        let is_watched = |it: &Promise| promises.contains(it) || scenario.watches(*it);
        let extra = Vec::from_iter(Promise::all().filter(|it| !it.is_standard() && is_watched(it)));
        let watching = scenario
            .with("/watch", json!(extra))
            .expect("they can be watched");
        let searches = promises
            .iter()
            .filter_map(|it| Some((*it, Search::new(scenario, *it, bounds).ok()?)));
        let searches = Vec::from_iter(searches);
        if searches.is_empty() {
            return;
        }
        let plain = without_left_out(&watching, &bounds);
        let runs = Vec::from_iter((0..SEEDS).map(|seed| whole(&plain, seed)));
        let mut wrong = Vec::new();
        for (promise, search) in searches {
            wrong.extend(self.promise(promise, search, &runs));
        }
        if let Ok(outcomes) = OutcomeSearch::new(scenario, bounds) {
            wrong.extend(self.results(outcomes, &runs, faults));
        }
        let told = |what| format!("{name}: {what}\n  {}", plain.document);
        self.wrong.extend(wrong.into_iter().take(1).map(told));
    }

    fn promise(
        &mut self,
        promise: Promise,
        mut search: Search,
        runs: &[Box<dyn Run>],
    ) -> Option<String> {
        while !search.advance(STATES).is_over {}
        let name = promise.name();
        match search.answer() {
            Answer::Broken(found) => {
                self.broken += 1;
                (!found.is_confirmed)
                    .then(|| format!("the run that breaks {name} is not confirmed"))
            }
            Answer::Never | Answer::Untested => {
                self.never += 1;
                let breaks = |run: &&dyn Run| run.verdict(promise).state == State::Broken;
                let run = runs.iter().map(AsRef::as_ref).find(breaks)?;
                Some(format!(
                    "seed {} breaks {name}, which never happens",
                    run.seed()
                ))
            }
            _ => None,
        }
    }

    fn results(
        &mut self,
        mut outcomes: OutcomeSearch,
        runs: &[Box<dyn Run>],
        faults: FaultBounds,
    ) -> Option<String> {
        while !outcomes.advance(STATES).is_over {}
        let found = outcomes.reads().iter().map(|it| &it.run);
        if !found
            .chain(outcomes.finals().iter().map(|it| &it.run))
            .all(|it| it.is_confirmed)
        {
            return Some("the run of a result is not confirmed".to_owned());
        }
        if !outcomes.is_complete() {
            return None;
        }
        self.complete += 1;
        let mut finished = runs
            .iter()
            .map(AsRef::as_ref)
            .filter(|run| run.unfinished_clients().is_empty());
        finished.find_map(|run| {
            let has_reads = outcomes.reads().iter().any(|possible| {
                possible.result.iter().all(|read| {
                    match (&read.got, read_in(run, read.op, read.key)) {
                        (Got::Values(listed), got) => got.as_ref() == Some(listed),
                        (_, got) => got.is_none(),
                    }
                })
            });
            let reads = run
                .records()
                .iter()
                .any(|it| matches!(it.kind, Kind::Saw { .. }));
            let has_finals = outcomes.finals().iter().any(|possible| {
                possible
                    .result
                    .iter()
                    .all(|it| it.copies == held_in(run, it.key))
            });
            // A list has the final values only of runs that come to rest by themselves.
            let rests = faults == FaultBounds::default()
                && run.in_flight().is_empty()
                && run.scenario().deliveries.is_empty()
                && run.records().last().is_some_and(|last| last.at < run.now());
            let missing = [
                (reads && !has_reads, "reads"),
                (rests && !has_finals, "final values"),
            ];
            let (_, what) = missing.into_iter().find(|(is_missing, _)| *is_missing)?;
            Some(format!(
                "the {what} of seed {} are not on the complete list",
                run.seed()
            ))
        })
    }
}

#[test]
fn no_seed_of_a_shipped_scenario_contradicts_its_search() {
    let mut held = Held::default();
    for (name, scenario) in test_support::sweep(shipped()) {
        held.examine(&name, &scenario, FaultBounds::default());
    }
    assert_none(&held.wrong);
    assert!(
        test_support::exceeds(held.never, 100)
            && test_support::exceeds(held.broken, 50)
            && test_support::exceeds(held.complete, 20),
        "{held:?}"
    );
}

#[test]
#[ignore = "slow"]
fn no_seed_of_a_small_scenario_contradicts_its_search() {
    examine_small(0..60);
}

#[test]
#[ignore = "it takes minutes"]
fn weekly_no_seed_of_thousands_of_small_scenarios_contradicts_its_search() {
    examine_small(60..5_000);
}

fn examine_small(numbers: Range<u64>) {
    let count = (numbers.end - numbers.start) as u32;
    let mut held = Held::default();
    for number in numbers {
        let (scenario, faults) = small::scenario(number);
        held.examine(&format!("number {number}"), &scenario, faults);
    }
    println!(
        "{} never, {} broken, {} complete",
        held.never, held.broken, held.complete
    );
    assert_none(&held.wrong);
    assert!(
        held.never > count * 5 / 3 && held.broken > count / 4 && held.complete > count / 2,
        "{held:?}"
    );
}

#[test]
#[ignore = "slow"]
fn no_seed_of_a_preset_contradicts_its_search() {
    let mut held = Held::default();
    // The second name is also a replica's, in one kind of system or another.
    for (preset, name) in presets()
        .iter()
        .zip(["A", "L", "F1"].into_iter().cycle())
        .flat_map(|(preset, name)| [(preset, "Ann"), (preset, name)])
    {
        let document = json!({
         "version": 1, "title": "T", "preset": preset.id, "network": { "replication_lag_ms": 200 },
         "clients": [{ "name": name, "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
        });
        let scenario = Scenario::from_document(document).expect(&preset.id);
        held.examine(&preset.id, &scenario, FaultBounds::default());
    }
    assert_none(&held.wrong);
    assert!(held.never > 100 && held.broken > 10, "{held:?}");
}

/// Here the files keep their faults, their timeouts and their order of messages.
#[test]
fn no_search_denies_what_its_file_shows() {
    let small = (0..300).map(|number| (format!("number {number}"), small::scenario(number).0));
    let mut only_in_own_run = 0;
    for (name, scenario) in shipped().into_iter().chain(small) {
        let bounds = Bounds {
            states: STATES / 10,
            seed: scenario.seed,
            ..Bounds::default()
        };
        let run = whole(&scenario, scenario.seed);
        for promise in Promise::all().filter(|promise| run.verdict(*promise).state == State::Broken)
        {
            let Ok(mut search) = Search::after_own_run(&scenario, promise.into(), bounds) else {
                continue;
            };
            while !search.advance(STATES).is_over {}
            let Answer::Broken(found) = search.answer() else {
                panic!("{name}: {}", search.sentence());
            };
            only_in_own_run += u32::from(found.steps == 0);
        }
    }
    assert!(only_in_own_run > 20, "{only_in_own_run}");
}

/// Here nothing is left out: a puzzle makes no exception.
#[test]
fn no_seed_does_what_a_puzzle_calls_impossible() {
    let mut impossible = 0;
    for (name, level) in shipped().into_iter().filter(|(_, it)| it.is_puzzle()) {
        let mut game = Game::new(&level).expect("a puzzle");
        while game.look_ahead(10_000) {}
        if let Outlook::Never { .. } = game.best() {
            impossible += 1;
            let rough = [
                ("/network/jitter", json!(30)),
                ("/network/replication_lag_ms", json!(200)),
            ];
            for level in [Arc::new(level.with_all(rough).expect("valid")), level] {
                let breaks = |seed: &u64| {
                    whole(&level, *seed).verdict(game.puzzle().promise).state == State::Broken
                };
                assert_eq!((0..200).find(breaks), None, "{name}");
            }
        }
    }
    assert_eq!(impossible, 4);
}

fn sync(when: &str) -> Scenario {
    let document = json!({
        "version": 1, "title": "Sync, and a read at any copy", "reads": { "policy": "any" },
        "protocol": { "kind": "single_leader", "ack": { "mode": "sync", "when": when } },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
        "puzzle": { "break": "read_your_writes" }
    });
    Scenario::from_document(document).expect("valid")
}

#[test]
fn a_follower_that_has_a_write_may_not_show_it_yet() {
    let answer = |when| {
        let search = Search::new(&sync(when), Promise::ReadYourWrites, Bounds::default());
        let mut search = search.expect("it is small");
        while !search.advance(STATES).is_over {}
        (search.answer(), search.sentence())
    };
    assert_matches!(answer("persisted").0, Answer::Broken(found) if found.is_confirmed);
    let (applied, sentence) = answer("applied");
    assert_eq!(applied, Answer::Never);
    let left_out =
        "The search leaves out timeouts (such as a client that gives up) and slow disks.";
    assert!(sentence.ends_with(left_out), "{sentence}");
}

#[test]
fn in_a_puzzle_the_player_decides_when_a_follower_applies() {
    use replication::explore::game::Move;

    let mut game = Game::new(&sync("persisted")).expect("a puzzle");
    let next =
        |game: &Game, is_it: fn(&Move) -> bool| game.position().moves.iter().copied().find(is_it);
    let shows = |game: &Game| game.position().run.nodes()[1].logs[0].applied;
    game.play(next(&game, |it| matches!(it, Move::Step { .. })).expect("the write"));
    while let Some(arrival) = next(&game, |it| matches!(it, Move::Deliver(_))) {
        game.play(arrival);
    }
    assert_eq!(shows(&game), 0);
    while game.look_ahead(1_000) {}
    assert_eq!(game.outlook(), Outlook::Wins { moves: 1 });
    while let Some(apply) = next(&game, |it| matches!(it, Move::Apply(..))) {
        game.play(apply);
    }
    assert_eq!(shows(&game), 1);
    while game.look_ahead(1_000) {}
    assert_matches!(game.outlook(), Outlook::Never { .. });
}
