//! An explicit-state model checker: it tries every order of events within [`Bounds`].
//!
//! The checker runs the ordinary replicas and clients, and replaces only the engine around them. It tries every order in which
//! messages arrive, followers apply writes, clients begin their steps, and the allowed faults happen. [`Search`] looks
//! for a shortest counterexample to a promise (a consistency guarantee), and [`OutcomeSearch`] lists all possible
//! results. An answer names what the model [leaves out](LeftOut).
//!
//! ```
//! use replication::explore::{Answer, Bounds, Search};
//! use replication::promise::Promise;
//! use replication::scenario::Scenario;
//! use serde_json::json;
//!
//! let scenario = Scenario::from_document(json!({
//!     "version": 1, "title": "Two of three",
//!     "protocol": { "kind": "leaderless", "nodes": 3, "w": 2, "r": 2, "coordinator": "proxy" },
//!     "clients": [
//!         { "name": "Alice", "does": [ { "write": { "x": 1 } } ] },
//!         { "name": "Bob", "does": [ { "read": ["x"] }, { "read": ["x"] } ] }
//!     ]
//! }))?;
//! let mut search = Search::new(&scenario, Promise::Linearizable, Bounds::default())?;
//! while !search.advance(1_000).is_over {
//!     // Here a page can draw, and a user can cancel.
//! }
//! let Answer::Broken(found) = search.answer() else {
//!     panic!("one read sees the write, the next one does not");
//! };
//! assert!(found.is_confirmed);
//! println!("{}\n{}", search.sentence(), found.scenario.to_text());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # The algorithm
//!
//! 1. A state is a short vector of interned ids: one for each process (a node or a client), one for the network, and one
//!    for the history that the promise is checked on. The time and the number of faults so far follow them.
//! 2. An action, such as the delivery of a message, makes one process take a local transition. Local transitions are
//!    memoised, so most successors are computed without running any code of the protocol.
//! 3. A breadth-first search expands each state once, so the first counterexample is a shortest one.
//! 4. Symmetry reduction stores one representative for all states that differ only by a permutation of interchangeable
//!    processes. The search assumes optimistically that all processes of one role are interchangeable, checks that on
//!    every new transition, and restarts with fewer permutations if the check fails.
//! 5. The counterexample is written as a scenario and replayed in the ordinary engine, whose monitors must confirm it.
//!
//! # The modules
//!
//! | Module | Job |
//! |---|---|
//! | `search`, `outcomes` | The two public searches, for any protocol |
//! | `target`, `bounds`, `left_out` | What is searched for, within which limits, and what is not modelled |
//! | `bfs` | The visited set, the frontier, restarts, and the path to a state |
//! | `model` | The state vector, actions, memoised transitions and canonical forms |
//! | `symmetry` | The permutation group, and why the reduction is sound |
//! | `process`, `network`, `history` | The components of a state |
//! | `interner` | Tables that map values and states to ids |
//! | `abstraction`, `draws` | Replace a scenario's delays and random draws by nondeterministic choices |
//! | `replay` | Turns a path into a scenario, and runs that in the engine |
//! | `results`, `summary` | The results of a run, and the answer as text |
//! | `space` | The model without symmetry reduction, for other checkers such as Stateright |
//! | `game` | Puzzles, in which a player chooses the actions |

mod abstraction;
mod bfs;
mod bounds;
mod draws;
#[doc(hidden)]
pub mod game;
mod history;
mod interner;
mod left_out;
mod model;
mod network;
mod outcomes;
mod process;
mod replay;
mod results;
mod search;
mod space;
mod summary;
mod symmetry;
mod target;
#[cfg(test)]
mod tests;

pub use bounds::{Bounds, FaultBounds, Limit, Refused};
pub use left_out::LeftOut;
pub use outcomes::{OutcomeSearch, Possible};
pub use replay::Found;
pub use results::{FinalValue, Got, ReadResult};
pub use search::{Answer, Progress, Search};
pub use space::Space;
#[doc(hidden)]
pub use summary::Summary;
pub use target::SearchTarget;
