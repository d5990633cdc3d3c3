//! Can it ever happen? This module searches through every order of events, within bounds.
//!
//! The replicas and clients are the ordinary ones. The search replaces the engine around them. It tries every
//! order in which messages arrive, followers apply writes, clients begin their steps, and the allowed faults happen.
//! What it [leaves out](LeftOut), its answer names. It visits each
//! state once, breadth first, so the first run that breaks the promise is a shortest one. Of states that differ
//! only by the names of interchangeable replicas or clients, it visits one and counts all. The search writes the
//! run that it found as a scenario. [`OutcomeSearch`] visits all states, and lists the results that are possible.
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
//! To read the code, follow this order: `interner`, `wires`, `draws`, `searched`, `parts`, `ledger`, `symmetry`, `system`,
//! `replay`, `bfs`, `search`, `outcomes`.

mod bfs;
mod bounds;
mod draws;
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod game;
mod interner;
mod ledger;
mod left_out;
mod outcomes;
mod parts;
mod replay;
mod results;
mod search;
mod searched;
mod space;
mod symmetry;
mod system;
mod target;
#[cfg(test)]
mod tests;
mod wires;
mod words;

pub use crate::compat::explore::*;
pub use bounds::{Bounds, FaultBounds, Limit, Refused, Sought};
pub use left_out::LeftOut;
pub use outcomes::{OutcomeSearch, Possible};
pub use replay::Found;
pub use results::{FinalValue, Got, ReadResult};
pub use search::{Answer, Progress, Search};
pub use space::Space;
pub use target::SearchTarget;
#[doc(hidden)]
pub use words::Summary;
