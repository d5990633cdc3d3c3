//! Compares the search with Stateright in two ways: on the same transitions, and on a separate model of the same
//! system.

use std::sync::Mutex;

use stateright::{Checker, Model, Property};

use super::{elections, leaderless, one_leader, search};
use crate::explore::{Answer, Bounds, Space};
use crate::promise::Promise;
use crate::scenario::Scenario;

/// Gives the steps of the search to another checker.
struct SpaceModel(Mutex<Space>);

impl SpaceModel {
    fn new(scenario: &Scenario, promise: Promise, bounds: Bounds) -> Self {
        SpaceModel(Mutex::new(Space::new(scenario, promise, bounds).unwrap()))
    }
}

impl Model for SpaceModel {
    type State = Vec<u32>;
    type Action = u32;

    fn init_states(&self) -> Vec<Vec<u32>> {
        vec![self.0.lock().unwrap().start().to_vec()]
    }

    fn actions(&self, state: &Vec<u32>, steps: &mut Vec<u32>) {
        self.0.lock().unwrap().steps(state, steps);
    }

    fn next_state(&self, state: &Vec<u32>, step: u32) -> Option<Vec<u32>> {
        let mut state = state.clone();
        self.0.lock().unwrap().take(&mut state, step);
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(
            "kept",
            |model: &SpaceModel, state: &Vec<u32>| !model.0.lock().unwrap().is_broken(state),
        )]
    }
}

#[test]
fn stateright_counts_the_same_states_and_finds_runs_of_the_same_length() {
    let one_write = serde_json::json!([{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]);
    let cases = [
        (
            leaderless(2, 2, "write_back"),
            Promise::Linearizable,
            Bounds::default(),
        ),
        (
            leaderless(2, 2, "off"),
            Promise::Linearizable,
            Bounds::default(),
        ),
        (
            leaderless(3, 1, "contacted"),
            Promise::Linearizable,
            Bounds::default(),
        ),
        (
            one_leader("quorum", one_write.clone()),
            Promise::NoAckedWriteLost,
            elections(1),
        ),
        (
            one_leader("async", one_write),
            Promise::NoAckedWriteLost,
            elections(1),
        ),
    ];
    let mut found = 0;
    for (scenario, promise, bounds) in cases {
        let checker = SpaceModel::new(&scenario, promise, bounds)
            .checker()
            .spawn_bfs()
            .join();
        let search = search(&scenario, promise, bounds);
        match (search.answer(), checker.discovery("kept")) {
            (Answer::Never, None) => {
                let states = checker.unique_state_count();
                assert_eq!(search.progress().states as usize, states);
            }
            (Answer::Broken(run), Some(path)) => {
                assert_eq!(run.steps as usize, path.into_actions().len());
                found += 1;
            }
            other => panic!("{other:?}"),
        }
    }
    assert_eq!(found, 3);
}

/// Three copies of a register, a write to two of them, and two reads from two, one after the other. This
/// model was written only from the description of quorums.
struct Quorum {
    /// Whether to visit all states, or to stop when a read goes back.
    visits_all: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Register {
    /// Each of these is a set of copies, as bits. The copies that have the value:
    has: u8,
    /// The copies that will be asked to store it, those whose acknowledgement is on its way, and those whose
    /// acknowledgement has arrived.
    store: u8,
    stored: u8,
    acked: u8,
    write: Phase,
    read: Phase,
    /// The copies that will be asked, those whose answer with or without the value is on its way, and those
    /// whose answer has arrived.
    fetch: u8,
    with: u8,
    without: u8,
    answered: u8,
    /// Whether one of the answers had the value.
    newest: bool,
    /// What the reads have returned.
    returned: Vec<bool>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Idle,
    UnderWay,
    Over,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Act {
    Write,
    Read,
    Store(u8),
    Stored(u8),
    Fetch(u8),
    Fetched(u8),
}

impl Model for Quorum {
    type State = Register;
    type Action = Act;

    fn init_states(&self) -> Vec<Register> {
        vec![Register::default()]
    }

    fn actions(&self, state: &Register, acts: &mut Vec<Act>) {
        if state.write == Phase::Idle {
            acts.push(Act::Write);
        }
        if state.read == Phase::Idle {
            acts.push(Act::Read);
        }
        for copy in [1, 2, 4] {
            let ways = [
                (state.store, Act::Store(copy)),
                (state.stored, Act::Stored(copy)),
                (state.fetch, Act::Fetch(copy)),
                (state.with | state.without, Act::Fetched(copy)),
            ];
            let possible = ways.into_iter().filter(|(copies, _)| copies & copy != 0);
            acts.extend(possible.map(|(_, act)| act));
        }
    }

    fn next_state(&self, state: &Register, act: Act) -> Option<Register> {
        let mut next = state.clone();
        match act {
            Act::Write => (next.write, next.store) = (Phase::UnderWay, 7),
            Act::Read => (next.read, next.fetch) = (Phase::UnderWay, 7),
            Act::Store(copy) => {
                next.store &= !copy;
                next.has |= copy;
                // The write does not wait for a third acknowledgement.
                if next.write == Phase::UnderWay {
                    next.stored |= copy;
                }
            }
            Act::Stored(copy) => {
                next.stored &= !copy;
                next.acked |= copy;
                if next.acked.count_ones() == 2 {
                    (next.write, next.stored, next.acked) = (Phase::Over, 0, 0);
                }
            }
            Act::Fetch(copy) => {
                next.fetch &= !copy;
                match next.has & copy {
                    0 => next.without |= copy,
                    _ => next.with |= copy,
                }
            }
            Act::Fetched(copy) => {
                next.newest |= next.with & copy != 0;
                next.with &= !copy;
                next.without &= !copy;
                next.answered |= copy;
                if next.answered.count_ones() == 2 {
                    next.returned.push(next.newest);
                    next.read = match next.returned.len() {
                        1 => Phase::Idle,
                        _ => Phase::Over,
                    };
                    (next.fetch, next.with, next.without, next.answered) = (0, 0, 0, 0);
                    next.newest = false;
                }
            }
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always(
            "no going back",
            |model: &Quorum, state: &Register| model.visits_all || state.returned != [true, false],
        )]
    }
}

#[test]
fn a_model_written_without_it_has_the_same_states() {
    let checked = |visits_all| Quorum { visits_all }.checker().spawn_bfs().join();
    let checker = checked(true);
    let scenario = leaderless(2, 2, "off");
    // No client reads its own write, so this search ends only when it has seen everything.
    let all = search(&scenario, Promise::ReadYourWrites, Bounds::default());
    assert_eq!(all.answer(), Answer::Untested);
    assert_eq!(all.progress().states as usize, checker.unique_state_count());
    let Answer::Broken(run) = search(&scenario, Promise::Linearizable, Bounds::default()).answer()
    else {
        panic!("a read can go back");
    };
    let path = checked(false).discovery("no going back").unwrap();
    assert_eq!(run.steps as usize, path.into_actions().len());
}
