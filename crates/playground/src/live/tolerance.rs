//! Fault tolerance: how many replicas may be down while everybody can still write and read.
//!
//! That depends on elections, leases, timeouts and fallbacks, so a binary search with short runs measures it, not a formula.
//! A *probe* is such a run: some replicas crash, and then each client makes several attempts. A *round* is one scenario that the
//! playground generates.

use std::sync::Arc;

use narration::quantity::rounded_duration;
use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{ProtocolKind, Scenario};
use replication::trace::{Kind, Outcome};
use text::language::sentences;
use text::{tr, trn};

use crate::scenario::probe::{ATTEMPTS, with_copies_down};
use crate::share::Durations;
use crate::summary::non_breaking;
use crate::{Mode, Playground, PlaygroundScene, Setup, run_to_end};

/// The shortest stall of writes that is mentioned, in microseconds.
const STALL_MIN_US: u64 = 500_000;

/// The crashes that some settings survive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tolerance {
    /// How many machines there are, if there are more than N replicas per key. Then the other numbers count machines, and not
    /// replicas.
    pub machines: Option<usize>,
    /// How many replicas may be down, whichever they are.
    pub worst_case: usize,
    /// How many may be down if a leader stays up.
    pub best_case: usize,
    /// For how long writes first stall with that many down, in microseconds.
    pub stall_us: u64,
}

impl Tolerance {
    /// Measures the playground's settings, whatever its activity and its faults are.
    pub fn measure(playground: &Playground) -> Self {
        let playground = playground.in_scene(PlaygroundScene::Live);
        // The answer does not depend on the lag, but a long one makes the runs long.
        let setup = Setup {
            lag_ms: Setup::DEFAULT.lag_ms,
            ..playground.setup
        };
        let round = playground.with_setup(setup).round_without_faults().scenario;
        // Returns how many replicas may crash in this order, and the stall with that many down.
        let search = |order: &[NodeId]| {
            // If the system answers with some replicas down, it also does with fewer.
            let (mut tolerated, mut stall_us, mut too_many) = (0, 0, order.len());
            while tolerated + 1 < too_many {
                let count = tolerated.midpoint(too_many);
                let probe = with_copies_down(&round, &order[..count]);
                match stall_before_answers(probe) {
                    Some(us) => (tolerated, stall_us) = (count, us),
                    None => too_many = count,
                }
            }
            (tolerated, stall_us)
        };
        // The worst case crashes the most needed replicas first, and the best case crashes them last.
        let mut order = most_needed_first(&round);
        let (with_needed_down_first, mut stall_us) = search(&order);
        let mut best_case = with_needed_down_first;
        if round.structure.kind != ProtocolKind::Leaderless {
            order.reverse();
            (best_case, stall_us) = search(&order);
        }
        let has_spares = order.len() > Setup::from_scenario(&round).n as usize;
        Tolerance {
            machines: has_spares.then_some(order.len()),
            worst_case: with_needed_down_first.min(best_case),
            best_case,
            stall_us,
        }
    }

    /// The worst case, as the short text beside the slider for N, the number of replicas.
    pub fn fact(self) -> String {
        match (self.worst_case, self.machines) {
            (0, Some(_)) => tr!("1 machine down can stop it").to_owned(),
            (any, Some(machines)) => tr!("any {any} of {machines} machines may be down"),
            (0, None) => tr!("1 copy down can stop it").to_owned(),
            (any, None) => trn!(
                any,
                "works with any {any} copy down",
                "works with any {any} copies down"
            ),
        }
    }

    /// Explains [`Self::fact`]: what it means, what holds in a better case, and whether writes first stall.
    pub fn conditions(self, mode: Mode) -> String {
        let at_best = self.best_case;
        let worst =
            tr!("This is the worst case. It asks only if everybody can still write and read.");
        let best = match mode {
            _ if self.worst_case == at_best => String::new(),
            Mode::MultiLeader => tr!("If one leader stays up, {at_best} may be down."),
            _ => tr!("If the leader stays up, {at_best} may be down."),
        };
        let stall = (self.stall_us >= STALL_MIN_US).then(|| {
            tr!(
                "With that many down, writes first stall for {time}.",
                time = non_breaking(&rounded_duration(self.stall_us))
            )
        });
        sentences(&[worst, &best, &stall.unwrap_or_default()])
    }
}

/// All replicas: the leaders first or, without any, those that have both keys.
fn most_needed_first(round: &Scenario) -> Vec<NodeId> {
    let structure = &round.structure;
    let is_needed = |node: &NodeId| match structure.kind {
        ProtocolKind::SingleLeader => *node == NodeId(0),
        ProtocolKind::MultiLeader => {
            *node == structure.leader_of(structure.region_of(Place::Node(*node)))
        }
        // The second key's replicas begin at the second node.
        ProtocolKind::Leaderless => *node != NodeId(0),
    };
    let (needed, others): (Vec<_>, Vec<_>) = structure.replicas().partition(is_needed);
    [needed, others].concat()
}

/// For how long a probe accepts no writes, in microseconds. `None` unless the last attempt of each client succeeds.
fn stall_before_answers(probe: Scenario) -> Option<u64> {
    let (client_count, seed) = (probe.clients.len(), probe.seed);
    let run = run_to_end(Arc::new(probe), seed);
    let successes = run.records().iter().filter(|record| {
        matches!(
            record.kind,
            Kind::Ended { op, outcome: Outcome::Written { .. } | Outcome::Answered }
                if op.number == ATTEMPTS - 1
        )
    });
    let mut outage = Durations::default();
    outage.add_outage(run.as_ref());
    (successes.count() == client_count).then(|| outage.median_us().unwrap_or(0))
}
