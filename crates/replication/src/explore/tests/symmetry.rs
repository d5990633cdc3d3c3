//! Checks that symmetry reduction changes neither the number of states nor the length of a counterexample.

use std::collections::BTreeSet;

use serde_json::{Value as Json, json};
use test_support::{Random, exceeds, try_all};

use super::{elections, leaderless, one_leader, single_key_promises, write_and_two_reads};
use crate::explore::bfs::Bfs;
use crate::explore::{Answer, Bounds, FaultBounds, Search, SearchTarget, Space};
use crate::promise::Promise;
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::single_leader::SingleLeader;
use crate::scenario::Scenario;

/// The largest number of states in a random case.
const MOST: u32 = 2_000;

/// The length of the shortest run, or how many states there are, when every state is visited.
fn search_without_reduction(mut space: Space) -> Result<u32, usize> {
    let mut seen = BTreeSet::from([space.start().to_vec()]);
    let (mut now, mut steps) = (vec![space.start().to_vec()], Vec::new());
    for length in 1.. {
        let mut next = Vec::new();
        for state in &now {
            steps.clear();
            space.steps(state, &mut steps);
            for step in &steps {
                let mut after = state.clone();
                space.take(&mut after, *step);
                if space.is_broken(&after) {
                    return Ok(length);
                }
                if seen.insert(after.clone()) {
                    next.push(after);
                }
            }
        }
        if next.is_empty() {
            break;
        }
        now = next;
    }
    Err(seen.len())
}

/// One to three operations of one to three clients.
fn clients(random: &mut Random) -> Json {
    let mut clients = Vec::new();
    let mut left = random.between(1, 3);
    for name in ["Ann", "Bob", "Cyd"] {
        let steps = random.below(left + 1).max(u32::from(clients.is_empty()));
        let does = (0..steps).map(|_| {
            if random.percent(50) {
                json!({ "read": ["x"] })
            } else {
                json!({ "write": { "x": random.between(1, 3) } })
            }
        });
        let does: Vec<Json> = does.collect();
        clients.push(json!({ "name": name, "does": does }));
        left -= steps;
    }
    clients.into()
}

fn one_of<'a>(random: &mut Random, these: &[&'a str]) -> &'a str {
    these[random.below(these.len() as u32) as usize]
}

fn scenario(random: &mut Random) -> Scenario {
    let nodes = random.between(2, 4);
    let mut clients = clients(random);
    let protocol = random.below(3);
    if protocol == 2 {
        let regions = ["East", "West", "East"];
        let clients = clients.as_array_mut().into_iter().flatten();
        clients
            .zip(regions)
            .for_each(|(client, region)| client["region"] = region.into());
    }
    let document = match protocol {
        0 => json!({
            "version": 1, "title": "Leaderless",
            "protocol": {
                "kind": "leaderless", "nodes": nodes,
                "w": random.between(1, nodes), "r": random.between(1, nodes),
                "repair": one_of(random, &["off", "write_back", "contacted"]),
                "coordinator": one_of(random, &["proxy", "node"]),
                "versions": one_of(random, &["timestamps", "dotted"]),
            },
            "clients": clients,
        }),
        1 => json!({
            "version": 1, "title": "One leader",
            "protocol": {
                "kind": "single_leader", "nodes": nodes, "promotion": "majority",
                "ack": { "mode": one_of(random, &["async", "quorum"]) },
            },
            "reads": { "policy": one_of(random, &["leader", "any", "sticky", "nearest", "session_token"]) },
            "clients": clients,
        }),
        _ => json!({
            "version": 1, "title": "Two leaders",
            "regions": [{ "name": "East" }, { "name": "West" }],
            "protocol": {
                "kind": "multi_leader",
                "conflicts": one_of(random, &["last_write_wins", "siblings", "highest_version"]),
            },
            "reads": { "policy": one_of(random, &["leader", "any"]) },
            "clients": clients,
        }),
    };
    Scenario::from_document(document).unwrap()
}

#[test]
fn a_representative_stands_for_its_whole_orbit() {
    let (mut compared, mut broken) = (0, 0);
    try_all(40, |_, random| {
        let scenario = scenario(random);
        let elects = scenario.document["protocol"]["kind"] == "single_leader";
        let faults = FaultBounds {
            crashes: random.percent(20).into(),
            lost: random.percent(20).into(),
            elections: (elects && random.percent(50)).into(),
        };
        let bounds = Bounds {
            faults,
            states: MOST,
            ..Bounds::default()
        };
        let promises = single_key_promises(&scenario).into_iter();
        let promises = promises.map(SearchTarget::Broken);
        for sought in promises.chain(elects.then_some(SearchTarget::TwoLeaders)) {
            let mut search = Search::new(&scenario, sought, bounds).unwrap();
            while !search.advance(1_000).is_over {}
            let found = match search.answer() {
                Answer::Broken(found) => {
                    assert!(found.is_confirmed, "{}", found.scenario.to_text());
                    broken += 1;
                    Ok(found.steps)
                }
                Answer::Stopped(_) => continue,
                _ => Err(search.progress().states as usize),
            };
            compared += 1;
            let space = Space::new(&scenario, sought, bounds).unwrap();
            assert_eq!(
                found,
                search_without_reduction(space),
                "{sought:?} {}",
                scenario.to_text()
            );
        }
    });
    assert!(
        exceeds(compared, 50) && exceeds(broken, 0),
        "{compared}, {broken}"
    );
}

/// How many states each visited one stands for, on average.
fn mean_orbit_size<R: Replica>(scenario: &Scenario, promise: Promise, bounds: Bounds) -> f64 {
    let mut search = Bfs::<R>::new(scenario, SearchTarget::Broken(promise), bounds);
    search.advance(u32::MAX);
    f64::from(search.progress().states) / search.representatives.len() as f64
}

#[test]
fn followers_and_copies_are_interchangeable() {
    let copies = leaderless(2, 2, "write_back");
    let saved_copies =
        mean_orbit_size::<Leaderless>(&copies, Promise::Linearizable, Bounds::default());
    assert!(saved_copies > 5.0, "{saved_copies}");
    let clients = write_and_two_reads();
    let followers = one_leader("quorum", clients);
    let promise = Promise::MonotonicReads;
    let saved_followers = mean_orbit_size::<SingleLeader>(&followers, promise, elections(0));
    assert!(saved_followers > 1.4, "{saved_followers}");
}
