//! A simulated run with a cursor that can move back and forth in time.
//!
//! [`open`] picks the protocol that a scenario names. The [`Run`] trait hides that choice, and returns only plain data. The web app,
//! the command line and workers all use it.
//!
//! A *record* is one event in the trace of the run, and a *detail* is extra information about one. A *promise* is a consistency
//! guarantee, and a *verdict* says whether it was kept.

pub(crate) mod notes;
pub mod session;

use std::ops::Range;
use std::sync::Arc;

use session::Session;

use crate::primitives::ids::ClientId;
use crate::primitives::time::SimTime;
use crate::promise::counted::Promises;
use crate::promise::{Promise, Verdict, Violation};
use crate::protocol::chain::Chain;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::single_leader::SingleLeader;
use crate::scenario::{ProtocolKind, Scenario, Settings};
use crate::trace::{Detail, Record, Seq};
pub use crate::view::{
    BackupView, ClientView, End, EntryView, HintView, LinkView, LogView, NodeView, Role, TimerKind,
    TimerView, UnsentView, Waiting,
};

/// The version of the simulation. Increase it if a scenario, or a shared URL of one, may give a different run than before.
pub const ENGINE: u32 = 7;

/// Opens a run at its start.
///
/// ```
/// use std::sync::Arc;
///
/// use replication::primitives::time::SimTime;
/// use replication::run;
/// use replication::scenario::Scenario;
///
/// let scenario = Scenario::from_bytes(br#"{
///     "version": 1, "title": "One write",
///     "protocol": { "kind": "leaderless", "nodes": 3, "copies": 3, "w": 2, "r": 2 },
///     "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]
/// }"#)?;
/// let mut run = run::open(Arc::new(scenario), 7);
/// run.seek(SimTime(1_000_000));
/// let after_a_second = run.happened();
///
/// // The cursor can go back, too.
/// run.seek(SimTime::ZERO);
/// assert!(run.happened() < after_a_second);
/// # Ok::<(), replication::scenario::ScenarioError>(())
/// ```
pub fn open(scenario: Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    match scenario.structure.kind {
        // Chain replication is an option of the single-leader kind, and has a protocol of its own.
        _ if scenario.is_chain() => Box::new(Session::<Chain>::open(scenario, seed)),
        ProtocolKind::SingleLeader => Box::new(Session::<SingleLeader>::open(scenario, seed)),
        ProtocolKind::MultiLeader => Box::new(Session::<MultiLeader>::open(scenario, seed)),
        ProtocolKind::Leaderless => Box::new(Session::<Leaderless>::open(scenario, seed)),
    }
}

/// Runs a scenario to its end under each seed, and shows each run to `visit`. Of [`Run::violations`], it has only those of the
/// `explained` promises. That, and reusing one run's memory for the next, makes it faster than to [`open`] each.
pub(crate) fn each_to_end(
    scenario: &Arc<Scenario>,
    seeds: Range<u64>,
    explained: Promises,
    visit: &mut dyn FnMut(&dyn Run),
) {
    let each_to_end = match scenario.structure.kind {
        _ if scenario.is_chain() => Session::<Chain>::each_to_end,
        ProtocolKind::SingleLeader => Session::<SingleLeader>::each_to_end,
        ProtocolKind::MultiLeader => Session::<MultiLeader>::each_to_end,
        ProtocolKind::Leaderless => Session::<Leaderless>::each_to_end,
    };
    each_to_end(scenario, seeds, explained, visit);
}

/// A run with a cursor that moves in time.
///
/// Everything up to the cursor has happened, its own moment included. Records are known up to the furthest
/// moment that the cursor has reached, or that [`look_ahead`](Run::look_ahead) has.
pub trait Run {
    /// The scenario.
    fn scenario(&self) -> &Arc<Scenario>;

    /// The seed of the run's random draws.
    fn seed(&self) -> u64;

    /// The cursor.
    fn now(&self) -> SimTime;

    /// Moves the cursor: forward by running, backward from the nearest checkpoint. It stops at the end of the
    /// run.
    fn seek(&mut self, to: SimTime);

    /// Simulates about `events` more events beyond the known records, without moving the cursor. Returns the time up to which the
    /// run is then known.
    ///
    /// A long run takes a while. With this, a user interface can simulate it in short pieces.
    fn look_ahead(&mut self, events: u32) -> SimTime;

    /// Why and when the run ends, if that is already known.
    fn ended(&self) -> Option<(End, SimTime)>;

    /// All known records, including those after the cursor.
    fn records(&self) -> &[Record];

    /// All known details, including those after the cursor.
    fn details(&self) -> &[Detail];

    /// How many records lie at or before the cursor.
    fn happened(&self) -> usize;

    /// All known violations, in order, including those after the cursor.
    fn violations(&self) -> &[Violation];

    /// The verdict on a promise at the cursor. It is unknown if the scenario does not [watch](Scenario::watches) the promise.
    fn verdict(&self, promise: Promise) -> Verdict;

    /// Like `verdict`, but looks past the cursor, to the end of the known records.
    fn foreseen(&self, promise: Promise) -> Verdict;

    /// From now on, [`Run::violations`] gets only those of these promises, which is faster. Records and verdicts stay the same.
    #[doc(hidden)]
    fn explain_only(&mut self, promises: &[Promise]);

    /// The settings in force at the cursor.
    fn settings(&self) -> &Settings;

    /// The replicas at the cursor. If there is a proxy, it comes last.
    fn nodes(&self) -> Vec<NodeView>;

    /// The clients at the cursor.
    fn clients(&self) -> Vec<ClientView>;

    /// The clients that wait for an answer at the cursor, or have more to do.
    fn unfinished_clients(&self) -> Vec<ClientId>;

    /// The links that are cut or slowed at the cursor, by direction.
    fn links(&self) -> Vec<LinkView>;

    /// The backups that were taken up to the cursor and are still kept, oldest first.
    fn backups(&self) -> Vec<BackupView>;

    /// The messages on the wire at the cursor, oldest first, as their
    /// [`Kind::Sent`](crate::trace::Kind::Sent) records. Includes messages that will be lost on the way.
    fn in_flight(&self) -> Vec<Seq>;

    /// The writes that wait at their sender at the cursor, by stream.
    fn unsent(&self) -> Vec<UnsentView>;

    /// The timers that run at the cursor, except routine ones such as heartbeats.
    fn timers(&self) -> Vec<TimerView>;

    /// A new run that is the same up to the cursor, and then follows the given scenario. That scenario may
    /// differ from this one only in its script after the cursor.
    fn fork(&self, scenario: Arc<Scenario>) -> Box<dyn Run>;

    /// The estimated size of the checkpoints, in bytes.
    fn checkpoint_bytes(&self) -> usize;
}
