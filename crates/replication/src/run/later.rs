//! Code that may be loaded later than the rest: the monitors, and two of the three protocols.
//!
//! The page loads its program in parts. The first part has neither the monitors nor these two protocols. The
//! next part calls [`arrive`] when it is loaded. Until then no promise is judged, and only scenarios with one
//! leader can be opened. Everywhere else, all code is there from the start.

use std::fmt::Debug;
use std::sync::{Arc, OnceLock};

use crate::promise::{AnyViolation, PromiseId, Verdict, Violation, Watch};
use crate::protocol::Replica;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::run::Run;
use crate::run::session::Session;
use crate::scenario::Scenario;
use crate::scenario::read::systems;
use crate::trace::Record;

/// Opens a run of one protocol.
type Open = fn(Arc<Scenario>, u64) -> Box<dyn Run>;

/// Everything from the later parts that the core needs. The first part calls it only through these function
/// pointers, so it does not contain their code.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Later {
    pub multi_leader: Open,
    pub leaderless: Open,
    pub watch: fn(&Scenario) -> Box<dyn Watching>,
}

static LATER: OnceLock<Later> = OnceLock::new();

/// Call this once all code is there.
pub fn arrive() {
    systems::arrive();
    LATER.get_or_init(|| Later {
        multi_leader: open_as::<MultiLeader>,
        leaderless: open_as::<Leaderless>,
        watch: |scenario| Box::new(Watch::new(scenario)),
    });
}

/// The later parts, if they have arrived.
pub(crate) fn later() -> Option<&'static Later> {
    #[cfg(not(target_family = "wasm"))]
    arrive();
    LATER.get()
}

/// Opens a run at its start.
pub(crate) fn open_as<R: Replica + 'static>(scenario: Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    Box::new(Session::<R>::open(scenario, seed))
}

/// The monitors of a run: a [`Watch`].
pub(crate) trait Watching: Debug {
    fn observe(&mut self, trace: &[Record], scenario: &Scenario);
    fn violations(&self) -> &[Violation];
    fn all_violations(&self) -> &[AnyViolation];
    fn verdict(&self, promise: PromiseId, happened: usize) -> Verdict;
}

impl Watching for Watch {
    fn observe(&mut self, trace: &[Record], scenario: &Scenario) {
        Watch::observe(self, trace, scenario);
    }

    fn violations(&self) -> &[Violation] {
        Watch::violations(self)
    }

    fn all_violations(&self) -> &[AnyViolation] {
        Watch::all_violations(self)
    }

    fn verdict(&self, promise: PromiseId, happened: usize) -> Verdict {
        Watch::verdict_of(self, promise, happened)
    }
}
