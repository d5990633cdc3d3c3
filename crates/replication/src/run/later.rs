//! What the first part of the page does not have: the monitors, failovers, all protocols but one, and applications.
//!
//! Other programs need nothing from here: without the feature `parts`, all code is there from the start.

use std::fmt::Debug;
use std::sync::Arc;

use crate::engine::client::application;
use crate::primitives::late::Late;
use crate::promise::{AnyViolation, PromiseId, Verdict, Violation, Watch};
use crate::protocol::chain::Chain;
use crate::protocol::leaderless::Leaderless;
use crate::protocol::multi_leader::MultiLeader;
use crate::protocol::{Replica, single_leader};
use crate::run::Run;
use crate::run::session::Session;
use crate::scenario::Scenario;
use crate::scenario::read::pins;
use crate::trace::Record;

/// Opens a run of one protocol.
type Open = fn(Arc<Scenario>, u64) -> Box<dyn Run>;

/// Everything from the later parts that the core needs. The first part calls it only through these function
/// pointers, so it does not contain their code.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Later {
    pub chain: Open,
    pub multi_leader: Open,
    pub leaderless: Open,
    pub watch: fn(&Scenario) -> Box<dyn Watching>,
}

static LATER: Late<Later> = Late::new();

/// The page calls this once all code is there. Without the feature `parts`, it makes no difference.
pub fn arrive() {
    single_leader::arrive();
    pins::arrive();
    application::arrive();
    LATER.set(Later {
        chain: open_as::<Chain>,
        multi_leader: open_as::<MultiLeader>,
        leaderless: open_as::<Leaderless>,
        watch: |scenario| Box::new(Watch::new(scenario)),
    });
}

/// The later parts, if they have arrived.
pub(crate) fn later() -> Option<&'static Later> {
    LATER.get(arrive)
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
