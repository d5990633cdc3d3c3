//! Measures how many states a second the search visits, and compares it with Stateright on the same steps.
//! Prints one line of JSON, which `cargo xtask bench` puts into its table.

#![expect(clippy::disallowed_types, reason = "a bench has a clock")]

use std::sync::Mutex;
use std::time::Instant;

use replication::explore::{Bounds, Search, Space};
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::json;
use stateright::{Checker, Model, Property};

/// Each figure is the best of this many measurements, because other work on the machine can only make it
/// slower.
const TIMES: u32 = 3;

/// Gives the steps of the search to Stateright.
struct Same(Mutex<Space>);

impl Model for Same {
    type State = Vec<u32>;
    type Action = u32;

    fn init_states(&self) -> Vec<Vec<u32>> {
        vec![self.space().start().to_vec()]
    }

    fn actions(&self, state: &Vec<u32>, steps: &mut Vec<u32>) {
        self.space().steps(state, steps);
    }

    fn next_state(&self, state: &Vec<u32>, step: u32) -> Option<Vec<u32>> {
        let mut state = state.clone();
        self.space().take(&mut state, step);
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("kept", |same: &Same, state: &Vec<u32>| {
            !same.space().is_broken(state)
        })]
    }
}

impl Same {
    fn space(&self) -> std::sync::MutexGuard<'_, Space> {
        self.0.lock().expect("one thread")
    }
}

fn main() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "A register",
        "protocol": {
            "kind": "leaderless", "nodes": 3, "w": 2, "r": 2, "repair": "write_back", "coordinator": "proxy",
        },
        "clients": [
            { "name": "Alice", "does": [{ "write": { "x": 1 } }, { "write": { "x": 2 } }] },
            { "name": "Bob", "does": [{ "read": ["x"] }, { "read": ["x"] }] },
        ],
    }));
    let scenario = scenario.expect("a valid scenario");
    let (promise, bounds) = (Promise::Linearizable, Bounds::default());
    let (mut ours, mut theirs) = (0.0_f64, 0.0_f64);
    let mut counts = (0, 0);
    for _ in 0..TIMES {
        let began = Instant::now();
        let mut search = Search::new(&scenario, promise, bounds).expect("it can be searched");
        while !search.advance(100_000).is_over {}
        counts.0 = u64::from(search.progress().states);
        ours = ours.max(counts.0 as f64 / began.elapsed().as_secs_f64());

        let began = Instant::now();
        let space = Space::new(&scenario, promise, bounds).expect("it can be searched");
        let checker = Same(Mutex::new(space)).checker().spawn_bfs().join();
        counts.1 = checker.unique_state_count() as u64;
        theirs = theirs.max(counts.1 as f64 / began.elapsed().as_secs_f64());
    }
    assert_eq!(counts.0, counts.1, "both visit the same states");
    println!(
        "{}",
        json!({ "states": counts.0, "search": ours, "stateright": theirs })
    );
}
