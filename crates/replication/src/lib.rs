//! Simulates replicas, clients and the network between them, and checks which promises (consistency guarantees) hold.
//!
//! Most programs need only these:
//!
//! | Item | Purpose |
//! |---|---|
//! | [`scenario::Scenario`] | Parses the description of a run |
//! | [`run::open`], [`run::Run`] | Runs it with a seed, and seeks in time |
//! | [`promise::Promise`], [`promise::Violation`] | What is checked, and what went wrong |
//! | [`trace::Record`] | One event of a run |
//! | [`survey`] | Statistics over many seeds |
//! | [`custom`] | Tests a protocol of your own |
//!
//! Alice writes to the leader, hears "done", and reads from a follower that lags:
//!
//! ```
//! use std::sync::Arc;
//!
//! use replication::promise::{Promise, State};
//! use replication::run;
//! use replication::scenario::Scenario;
//!
//! let scenario = Arc::new(Scenario::from_bytes(br#"{
//!     "version": 1, "title": "Where is my write?",
//!     "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" } },
//!     "network": { "replication_lag_ms": 500 },
//!     "reads": { "policy": "any" },
//!     "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }]
//! }"#)?);
//!
//! let seed = 1;
//! let mut run = run::open(scenario.clone(), seed);
//! run.seek(scenario.limits.time);
//!
//! assert_eq!(run.verdict(Promise::ReadYourWrites).state, State::Broken);
//! for violation in run.violations() {
//!     println!("{}", violation.sentence);
//! }
//! # Ok::<(), replication::scenario::ScenarioError>(())
//! ```
//!
//! The crate is pure: no screen, no wall clock, no threads, no I/O. The same scenario and the same seed give the same
//! records, bit for bit, on every machine and in wasm.
//!
//! To read the code, follow this list. Each module uses only modules above it:
//!
//! 1. [`primitives`]: names and numbers, time, random draws.
//! 2. [`trace`]: what can happen in a run. [`view`]: the state at one moment.
//! 3. [`scenario`]: the description of a run. [`faults`]: links that are cut or slow.
//!    `facts` (hidden): what disks hold, what was acknowledged and what is lost.
//! 4. [`protocol`]: the replicas. [`promise`]: the monitors. These two do not know each other.
//! 5. [`engine`]: the world around the replicas.
//! 6. [`run`]: a world with a cursor that moves in time, watched by the monitors.
//! 7. [`measure`] and [`history`]: results from one run. `root_cause` (hidden): the faults that a violation or a failed request needs.
//! 8. [`fixes`]: what would have kept a promise. [`survey`]: results from many runs. [`explore`]: a search through all
//!    possible runs. [`custom`]: a protocol of your own, under the same faults and monitors.
//!
//! Public items that only our own crates need, such as the declarations of knobs and the rules of puzzles, are hidden.
//! They may change in any release.

#![forbid(unsafe_code)]

pub mod custom;
pub mod engine;
pub mod explore;
#[doc(hidden)]
pub mod facts;
pub mod faults;
pub mod fixes;
#[doc(hidden)]
pub mod guarantees;
pub mod history;
pub mod measure;
pub mod primitives;
pub mod promise;
pub mod protocol;
#[doc(hidden)]
pub mod root_cause;
pub mod run;
pub mod scenario;
pub mod survey;
pub mod trace;
pub mod view;
pub mod warning;
