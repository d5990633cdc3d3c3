//! Tracks under which faults writes and reads succeed. A consistency guarantee is easy to keep if no request succeeds, so a fix that
//! only stops the system must be recognised.
//!
//! A *kind* is `WRITES` or `READS`. *Scripted* operations are those in the scenario's script, where the test of a fix adds its own.

use serde::{Deserialize, Serialize};
use text::language::listed;
use text::{tr, trn};

use crate::primitives::ids::OpId;
use crate::run::Run;
use crate::scenario::{Scenario, limits};
use crate::trace::{Action, Kind, Outcome};
use crate::view::Role;

/// The indices of the two kinds of operation.
pub(super) const WRITES: usize = 0;
pub(super) const READS: usize = 1;

/// What has worked in at least one of some runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Availability {
    /// By kind: the faults under which such operations began, in order, and whether one of them succeeded.
    periods: [Vec<(Faults, bool)>; 2],
    /// By kind: whether the last scripted operation of some client succeeded.
    pub at_end: [bool; 2],
    /// Whether some replica leads at the end.
    pub has_leader: bool,
}

/// The faults at one moment. The sets of nodes are bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Faults {
    /// The nodes that are crashed or paused.
    down: u16,
    cut_off: u16,
    /// Whether there has been any fault so far.
    have_begun: bool,
}

/// A client's progress while the records of a run are scanned.
#[derive(Clone, Copy, Default)]
struct ClientProgress {
    /// The kind of its open operation.
    kind: usize,
    /// The faults when that operation began.
    faults: Faults,
    /// By kind: whether its last operation was a scripted one that succeeded.
    last_succeeded: [bool; 2],
}

impl Availability {
    pub fn add(&mut self, run: &dyn Run) {
        let mut clients = [ClientProgress::default(); *limits::CLIENTS.end()];
        let mut faults = Faults::default();
        for record in run.records() {
            match record.kind {
                Kind::Crashed { node, .. } | Kind::Paused { node } => {
                    faults.down |= node.bit();
                    faults.have_begun = true;
                }
                Kind::Restarted { node } | Kind::Resumed { node } => faults.down &= !node.bit(),
                Kind::Cut { from, .. } => {
                    faults.cut_off |= from.nodes;
                    faults.have_begun = true;
                }
                Kind::Healed { from, to } => faults.cut_off &= !(from.nodes | to.nodes),
                Kind::Invoked { op, action } => {
                    let client = &mut clients[usize::from(op.client.0)];
                    client.kind = match action {
                        Action::Write { .. } => WRITES,
                        Action::Read { .. } => READS,
                    };
                    client.faults = faults;
                }
                Kind::Ended { op, outcome } => {
                    let client = &mut clients[usize::from(op.client.0)];
                    let succeeded = matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
                    let is_scripted = op.number >= OpId::SCRIPTED;
                    client.last_succeeded[client.kind] = succeeded && is_scripted;
                    // A failure is not counted if the faults changed during the operation. Before the first fault, it is not counted
                    // either if the scenario fixes when messages arrive (`deliveries`), since that may hold them back.
                    let is_undisturbed = client.faults == faults
                        && (faults.have_begun || run.scenario().deliveries.is_empty());
                    if succeeded || is_undisturbed {
                        self.record(client.kind, client.faults, succeeded);
                    }
                }
                _ => {}
            }
        }
        for kind in [WRITES, READS] {
            self.at_end[kind] |= clients.iter().any(|client| client.last_succeeded[kind]);
        }
        self.has_leader |= run
            .nodes()
            .iter()
            .any(|node| node.up && node.logs.iter().any(|log| log.role == Role::Leader));
    }

    pub fn append(&mut self, other: &Availability) {
        for kind in [WRITES, READS] {
            for &(faults, succeeded) in &other.periods[kind] {
                self.record(kind, faults, succeeded);
            }
            self.at_end[kind] |= other.at_end[kind];
        }
        self.has_leader |= other.has_leader;
    }

    fn record(&mut self, kind: usize, faults: Faults, succeeded: bool) {
        let mut periods = self.periods[kind].iter_mut();
        match periods.find(|(other, _)| *other == faults) {
            Some((_, has_succeeded)) => *has_succeeded |= succeeded,
            None => self.periods[kind].push((faults, succeeded)),
        }
    }

    /// The faults under which no operation of a kind has succeeded, in order.
    pub fn outages(&self, kind: usize) -> impl DoubleEndedIterator<Item = Faults> {
        let periods = self.periods[kind].iter();
        periods.filter_map(|(faults, succeeded)| (!succeeded).then_some(*faults))
    }

    /// The last faults under which writes fail with a fix (`self`), although they succeeded without it (`before`).
    pub fn new_outage(&self, before: &Availability) -> Option<Faults> {
        match self.periods[WRITES].last() {
            Some((faults, _)) if before.at_end[WRITES] && !self.at_end[WRITES] => Some(*faults),
            _ => self
                .outages(WRITES)
                .rfind(|faults| before.periods[WRITES].contains(&(*faults, true))),
        }
    }

    /// Whether all operations of a kind that began after the first fault have failed. If none began then, the earlier ones count.
    pub fn fails_all(&self, kind: usize) -> bool {
        // The maximum prefers periods after the first fault, and among those a success.
        let best = self.periods[kind]
            .iter()
            .map(|(faults, succeeded)| (faults.have_begun, *succeeded))
            .max();
        best.is_some_and(|(_, succeeded)| !succeeded)
    }
}

impl Faults {
    /// Whether there have been faults, and all have been repaired.
    pub fn are_over(self) -> bool {
        self.have_begun && self.down == 0 && self.cut_off == 0
    }

    /// A clause that says that writes stop under these faults.
    pub fn stop_writes(self, scenario: &Scenario) -> String {
        let [down, cut_off] = [self.down, self.cut_off & !self.down].map(|set| {
            let members = scenario
                .structure
                .replicas()
                .filter(|node| set & node.bit() != 0);
            Vec::from_iter(members.map(|node| scenario.names.node(node)))
        });
        match (down.len(), cut_off.len()) {
            (1, _) if scenario.structure.nodes == 2 => {
                tr!("writes wait while the other replica is down").to_owned()
            }
            _ if self.are_over() => tr!("writes stop, also after the fault").to_owned(),
            (0, 0) => tr!("writes get no answer in time").to_owned(),
            (0, count) => trn!(
                count,
                "writes wait while {who} is cut off",
                "writes wait while {who} are cut off",
                who = listed(&cut_off)
            ),
            (count, cut_count) => {
                let clause = trn!(
                    count,
                    "writes wait while {who} is down",
                    "writes wait while {who} are down",
                    who = listed(&down)
                );
                match cut_count {
                    0 => clause,
                    _ => trn!(
                        cut_count,
                        "{clause} and {who} is cut off",
                        "{clause} and {who} are cut off",
                        who = listed(&cut_off)
                    ),
                }
            }
        }
    }
}
