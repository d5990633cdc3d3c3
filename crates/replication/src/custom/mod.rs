//! Runs a protocol of your own under the faults of a scenario, and judges its promises (consistency guarantees).
//!
//! Implement [`Protocol`], and give it to [`check_with_faults`] or [`check`]. `examples/abd.rs` does that, and `docs/own-protocol.md` explains it.
//! The web app's stage, surveys and the model checker know only the protocols of [`crate::protocol`].
//!
//! # Example
//!
//! One node serves all requests, but keeps its value only in memory. Random crashes find that bug.
//!
//! ```
//! use replication::custom::{ClientRequest, Host, NodeId, Protocol, RandomFaults, Tagged, check_with_faults};
//! use replication::promise::Promise;
//! use replication::scenario::Scenario;
//!
//! #[derive(Clone, Debug, Default, PartialEq)]
//! struct Forgetful(Option<Tagged>);
//!
//! impl Protocol for Forgetful {
//!     type Message = ClientRequest;
//!
//!     fn on_request(&mut self, request: ClientRequest, host: &mut Host<Self>) {
//!         host.send(NodeId(0), request);
//!     }
//!
//!     fn on_message(&mut self, _from: NodeId, request: ClientRequest, host: &mut Host<Self>) {
//!         let value = self.0.get_or_insert(host.get(request.key()));
//!         if request.is_write() {
//!             *value = request.tagged(value.number() + 1); // `host.store(*value)` is missing.
//!         }
//!         host.reply(request, *value);
//!     }
//! }
//!
//! let scenario = Scenario::from_bytes(br#"{
//!     "version": 1, "title": "Forgetful",
//!     "protocol": { "kind": "leaderless", "coordinator": "node" },
//!     "clients": [{ "name": "Alice", "random": { "keys": ["x"], "writes_per_s": 5, "reads_per_s": 20 } }]
//! }"#)?;
//! let report = check_with_faults::<Forgetful>(&scenario, RandomFaults::default(), 1..=5)?;
//! let run = report.first_failure(Promise::Linearizable).expect("a crash loses the value");
//! println!("{report}{}", run.transcript);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # What a replica must note
//!
//! A monitor reads only [records](crate::trace::Kind). The engine records what clients do and see, and all faults. Only a
//! replica can [note](crate::protocol::Ctx::note) what happens inside it, which adds a record to the trace.
//!
//! | Promises | What the replica must note | Judged by |
//! |---|---|---|
//! | `linearizable`, `causal`, `read_your_writes`, `monotonic_reads`, `consistent_prefix`, `no_stale_refill` | Nothing. But each reply must name the write, its value and its one version | [`check`], [`check_replica`] |
//! | `monotonic_writes`, `writes_follow_reads` | Nothing for [`check`]. For a `Session`, each change of its disk, as for `convergence` | [`check`], by what clients see |
//! | `no_acked_write_lost`, `convergence` | Each change of its disk: `Stored`, `HintKept`, `HintGone` and `TombstoneGone`. With a log: `Appended`, `Persisted`, `Discarded` and `Promoted` | [`check`], where the [`Host`] notes it |
//! | `bounded_staleness` | `Served` and `Acknowledged` | neither |
//! | `no_silent_overwrite` | `Stored`, also for a write that loses, and `Conflict` | neither |
//! | `one_leader_at_a_time` | `Acknowledged`, with its epoch | neither |
//! | `at_most_once`, `writes_resume` | `Promoted`, and for the first also `Appended` | neither |
//! | `sequential` | Nothing, as for `linearizable` | the judge of histories |
//!
//! A replica that skips a repeated write must also note `Recognised`.
//!
//! A trace does not always show that a note is missing. So these functions judge no promise that depends on your notes, and
//! their report names those promises. A [`Session`](crate::run::session::Session) judges them all, unless it
//! [finds a write that no replica has noted](crate::run::session::Session::missing_notes).

mod adapter;
mod audit;
mod faults;
mod host;
mod report;
mod run_verdict;
mod transcript;
mod verdicts;
mod write_order;

use std::fmt::Debug;

pub use faults::RandomFaults;
pub use host::{ClientRequest, Host, Tagged};
pub use report::{
    CheckReport, FailedRun, check, check_replica, check_replica_with_faults, check_with_faults,
};

pub use crate::primitives::ids::{KeyId, NodeId};

/// One node of a protocol that replicates registers.
///
/// The value is the node's memory. It begins as [`Default::default`], and does so again after a crash. Only what the node
/// has [stored](Host::store) survives.
pub trait Protocol: Clone + Debug + Default + PartialEq {
    /// The messages that nodes send to one another.
    type Message: Clone + Debug + PartialEq;

    /// The node starts, for the first time or after a crash.
    fn on_start(&mut self, _host: &mut Host<Self>) {}

    /// A client wants to read or write one key. Clients may ask any node.
    fn on_request(&mut self, request: ClientRequest, host: &mut Host<Self>);

    /// A node's message arrives.
    fn on_message(&mut self, from: NodeId, message: Self::Message, host: &mut Host<Self>);

    /// A [timer](Host::set_timer) goes off.
    fn on_timer(&mut self, _timer: u32, _host: &mut Host<Self>) {}
}
