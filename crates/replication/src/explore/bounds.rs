//! The bounds of a search (faults, timers, states, memory), and the checks that reject unsupported scenarios.
//!
//! A *search* is a run of the model checker, and a *game* is a puzzle in which a player makes its choices. A *promise* is a
//! consistency guarantee.

use std::error::Error;
use std::fmt::{self, Display};

use super::draws;
use super::history::{HistoryChecker, OPERATIONS_MAX};
use super::target::SearchTarget;
use crate::primitives::ids::{Change, OpId};
use crate::promise::Promise;
use crate::scenario::{
    ClientOperation, ClientWorkload, Promotion, ProtocolKind, ReadPolicy, Scenario,
};

/// A *route* is one way to choose a replica for each step of each client. A search that lists results allows at most this many.
/// Replaying a result needs a seed that draws its route, and finding one takes about as many tries as there are routes.
const ROUTES_MAX: u64 = 100_000;
/// The most routes in a game, which must find such a seed after each move.
const GAME_ROUTES_MAX: u64 = 5_000;

/// The faults and timers that a search explores, and its resource limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The faults that may happen.
    pub faults: FaultBounds,
    /// The time at which timers stop, in microseconds. With 0, no timer fires, and clients wait for ever.
    pub time_us: u64,
    /// The seed of all draws: where reads go, and how long replicas wait before an election.
    pub seed: u64,
    /// The largest number of states.
    pub states: u32,
    /// The largest memory use, in bytes, as an estimate.
    pub bytes: usize,
    /// The largest number of steps in one run.
    pub steps: u32,
}

/// Which faults may happen, and how often.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultBounds {
    /// Crashes. The replica can restart at any later time.
    pub crashes: u8,
    /// Lost messages in ordered channels, where later messages wait for them. Other messages need no limit,
    /// because they may stay in flight for ever.
    pub lost: u8,
    /// Elections, in systems with one leader that a majority elects. A replica may start one at any time, as
    /// if it had not heard from its leader for too long.
    pub elections: u8,
}

impl Default for Bounds {
    /// No faults and no timers, and a gigabyte.
    fn default() -> Self {
        Bounds {
            faults: FaultBounds::default(),
            time_us: 0,
            seed: 1,
            states: 100_000_000,
            bytes: 1 << 30,
            steps: 1_000,
        }
    }
}

/// What can stop a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Limit {
    /// [`Bounds::states`].
    States,
    /// [`Bounds::bytes`].
    Memory,
    /// [`Bounds::steps`].
    Steps,
}

/// Why a search can't answer a question, as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refused(String);

impl Refused {
    pub(super) fn one_seed() -> Self {
        Refused("this puzzle has no solution with its seed, but may have one with another: chance chooses replicas here, and not the player. Try another /seed".to_owned())
    }

    pub(super) fn no_puzzle() -> Self {
        Refused("a game needs a scenario with /puzzle".to_owned())
    }
}

impl Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Error for Refused {}

/// Rejects scenarios and targets that the search does not support.
pub(super) fn check(
    scenario: &Scenario,
    target: impl Into<SearchTarget>,
    bounds: &Bounds,
) -> Result<(), Refused> {
    let target = target.into();
    let reject = |why: String| Err(Refused(why));
    let options = &scenario.settings.options;
    // Each row: whether the option is on, and its name.
    let unsupported = [
        (options.chain, "chain"),
        (options.not_applying != 0, "not_applying"),
        (scenario.delivers_causally(), "causal_delivery"),
        (
            options.last_to_arrive && target != SearchTarget::Results,
            "last_to_arrive",
        ),
    ];
    if let Some((_, name)) = unsupported.iter().find(|(is_on, _)| *is_on) {
        return reject(format!(
            "a search can't have /protocol/{name}. A survey can try it under many seeds"
        ));
    }
    let allowed = HistoryChecker::supported_promises(&scenario.structure);
    let has_one_log =
        scenario.structure.kind == ProtocolKind::SingleLeader && scenario.structure.partitions == 1;
    if target == SearchTarget::TwoLeaders && !has_one_log {
        return reject(
            "two leaders can only be searched for where one is meant to lead one log".to_owned(),
        );
    }
    if let SearchTarget::Broken(promise) = target
        && !allowed.contains(&promise)
    {
        let names: Vec<&str> = allowed.iter().map(|promise| promise.name()).collect();
        let (name, names) = (promise.name(), names.join(", "));
        return reject(format!(
            "{name} can't be searched for here; allowed: {names}"
        ));
    }
    if let ReadPolicy::LeaderAfterWrite { .. } | ReadPolicy::LagBudget { .. } =
        scenario.settings.reads
    {
        return reject(
            "a search can't have reads that depend on how much time has passed".to_owned(),
        );
    }
    if scenario.settings.flush_us.is_some() && bounds.faults.crashes > 0 {
        return reject("a search can't have crashes together with flush_ms".to_owned());
    }
    let has_own_routes = |client: &_| {
        scenario.pool(*client).is_some() || !scenario.own_read_policies(*client).is_empty()
    };
    if let Some(client) = scenario.client_ids().find(has_own_routes) {
        let name = scenario.names.client(client);
        return reject(format!(
            "a search can't have a read_policy or a pool, and {name} has one"
        ));
    }
    // A counterexample names the sender and the receiver of each message, so names must be unambiguous.
    let names = &scenario.names;
    if let Some(name) = names.clients.iter().find(|name| names.nodes.contains(name)) {
        return reject(format!(
            "a search can't have a client with the name of a node: give the client {name:?} another name"
        ));
    }
    let mut operations = 0;
    for client in &scenario.clients {
        let ClientWorkload::Steps(steps) = &client.workload else {
            let name = &client.name;
            return reject(format!(
                "{name} acts at random, and a search needs a list of steps"
            ));
        };
        if steps.iter().any(|step| step.act.idempotency_key.is_some()) {
            return reject("a search can't have steps with an idempotency_key".to_owned());
        }
        operations += steps.len();
    }
    if operations > OPERATIONS_MAX {
        let most = OPERATIONS_MAX;
        return reject(format!(
            "{operations} steps are too many: at most {most} in all"
        ));
    }
    let structure = &scenario.structure;
    let has_elections =
        structure.kind == ProtocolKind::SingleLeader && structure.promotion == Promotion::Majority;
    if bounds.faults.elections > 0 && !has_elections {
        return reject("elections need one leader, and promotion by majority. With a failover manager, use --crashes and --timers-ms".to_owned());
    }
    if bounds.faults.elections > 0 && bounds.time_us > 0 {
        return reject("either elections at any time, or timers: not both".to_owned());
    }
    check_values(scenario, target, bounds).map_err(Refused)
}

/// Rejects what a search supports, but a game can't show.
pub(super) fn check_game(scenario: &Scenario, bounds: &Bounds) -> Result<(), Refused> {
    let routes = route_count(scenario, bounds);
    if routes > GAME_ROUTES_MAX {
        return Err(Refused(format!(
            "the steps can choose their replicas in {routes} ways, and a puzzle allows {GAME_ROUTES_MAX}. Use fewer reads, or name their replicas with ask"
        )));
    }
    if scenario.handovers().is_empty() {
        Ok(())
    } else {
        Err(Refused("a puzzle can't have steps with after".to_owned()))
    }
}

/// The number of ways in which all steps together can choose their replicas.
fn route_count(scenario: &Scenario, bounds: &Bounds) -> u64 {
    let choices = |op: OpId| u64::from(draws::choices(scenario, bounds, op.client, op.number));
    (scenario.step_ops().map(choices)).fold(1, u64::saturating_mul)
}

/// Rejects scenarios with values that the history can't track for this target, or with too many routes to list results.
fn check_values(scenario: &Scenario, target: SearchTarget, bounds: &Bounds) -> Result<(), String> {
    let has_write = |predicate: fn(Change) -> bool| {
        let steps = scenario.client_ids().flat_map(|id| scenario.steps_of(id));
        let mut operations = steps.map(|step| step.act.operation);
        operations.any(|op| matches!(op, ClientOperation::Write(_, change) if predicate(change)))
    };
    let has_call = has_write(|change| matches!(change, Change::Call(_)));
    let routes = route_count(scenario, bounds);
    let has_many_leaders = scenario.structure.kind == ProtocolKind::MultiLeader;
    match target {
        SearchTarget::Results if has_call => Err(
            "a list of results can't have a write with call: its value depends on time or chance"
                .to_owned(),
        ),
        SearchTarget::Results if routes > ROUTES_MAX => Err(format!(
            "the steps can choose their replicas in {routes} ways, and a list of results allows {ROUTES_MAX}. Use fewer reads, or name their replicas with ask"
        )),
        SearchTarget::Broken(Promise::Sequential)
            if has_call
                || has_many_leaders && has_write(|change| !matches!(change, Change::Set(_))) =>
        {
            Err(
                "sequential can't be searched for if each copy computes its own value from a write"
                    .to_owned(),
            )
        }
        _ => Ok(()),
    }
}
