//! A fast path for surveys, which run one scenario under many seeds.
//!
//! On a *plain* network, no message is lost, duplicated or reordered, and no replica is farther away than another. A message then
//! only needs its delay, and a [`Lookahead`] draws many delays at once. The results are the same as without the fast path.

use std::sync::Arc;

use super::messages::{delay, is_ordered, is_quorum_leg, is_reliable};
use super::{Step, World};
use crate::primitives::ids::Place;
use crate::primitives::lookahead::Lookahead;
use crate::primitives::rng::{Draw, DrawAddress, Topic};
use crate::protocol::Replica;
use crate::scenario::Scenario;
use crate::trace::{MessageKind, Sink};

/// The web page's build (feature `parts`) leaves the fast path out, to stay small.
const IS_ENABLED: bool = !cfg!(feature = "parts");

/// While a run has fewer trace records than this, a message's delay is drawn for the next seeds too. Beyond that, the cached delays
/// would evict each other, so delays are drawn ahead for the next messages of this run instead.
const ACROSS_SEEDS_RECORDS_MAX: u32 = 256;

impl<R: Replica> World<R> {
    /// A world to be [reset](World::reset) for one seed after another. It has the fast path if the network is plain.
    pub(crate) fn for_many_seeds(scenario: Arc<Scenario>) -> Self {
        let network = &scenario.settings.network;
        let is_plain = IS_ENABLED
            && is_reliable(network)
            && network.wan_us == 0
            && !scenario.settings.options.near_replica
            && scenario.structure.regions <= 1
            && scenario.deliveries.is_empty();
        let placeholder_seed = 0;
        let mut world = World::new(scenario, placeholder_seed);
        world.scratch.lookahead = is_plain.then(Lookahead::new);
        world
    }
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// The delay of a message that is sent now, or `None` if the fast path does not apply.
    #[inline(always)]
    pub(super) fn plain_flight_us(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
        topic: Topic,
    ) -> Option<u64> {
        let world = &mut *self.world;
        if !IS_ENABLED {
            return None;
        }
        let lookahead = world.scratch.lookahead.as_mut()?;
        // Once the scenario's script has begun, links may be cut or slow, and settings may have changed.
        let has_script_begun = world.next_script_index > 0;
        if has_script_begun || is_ordered(kind) {
            return None;
        }
        debug_assert!(
            is_reliable(&world.settings.network) && !world.faults.is_cut(from, to),
            "the shortcut is only for messages that arrive"
        );
        // Only the messages of leaderless quorums have a delay that is drawn for each message.
        if !is_quorum_leg(kind) {
            return Some(self.base_delay_us(from, to, kind, Draw::default()));
        }
        let address = DrawAddress::message(kind, from, to, topic);
        let delay = || delay(&world.settings.network, kind);
        Some(if world.record_count < ACROSS_SEEDS_RECORDS_MAX {
            lookahead.across_seeds_us(&mut world.rng, address, delay)
        } else {
            lookahead.along_stream_us(&mut world.rng, address, delay())
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::engine::world::InitialState;
    use crate::protocol::leaderless::Leaderless;
    use crate::protocol::single_leader::SingleLeader;
    use crate::trace::Record;

    fn records<R: Replica>(world: &mut World<R>) -> Vec<Record> {
        let mut records = Vec::new();
        world.start(&mut records);
        while world.step(&mut records) {}
        records
    }

    fn assert_same_runs<R: Replica>(scenario: Scenario) {
        let (fresh, scenario) = (InitialState::new(&scenario), Arc::new(scenario));
        let mut renewed = World::<R>::for_many_seeds(Arc::clone(&scenario));
        for seed in 0..40 {
            renewed.reset(&fresh, seed);
            let ordinary = records(&mut World::<R>::new(Arc::clone(&scenario), seed));
            assert!(
                records(&mut renewed) == ordinary,
                "seed {seed} of {}",
                scenario.document
            );
        }
    }

    fn busy(kind: &str) -> Scenario {
        Scenario::from_document(json!({
            "version": 1, "title": "Busy", "protocol": { "kind": kind, "nodes": 3 },
            "network": { "replication_lag_ms": 20, "jitter": 3 },
            "clients": [{ "name": "Ann", "random": { "writes_per_s": 20, "reads_per_s": 20, "keys": ["x"] } }],
            "limits": { "time_ms": 1000 }
        }))
        .unwrap()
    }

    #[test]
    fn the_shortcut_changes_no_record_on_any_network() {
        assert_same_runs::<SingleLeader>(busy("single_leader"));
        assert_same_runs::<Leaderless>(busy("leaderless"));
        let changes = json!([
            ["/protocol/coordinator", "node"],
            ["/protocol/legs", "ymmr"],
            ["/protocol/legs", "wan"],
            ["/network/loss_percent", 10],
            ["/network/duplicate_percent", 10],
            ["/network/reorder_percent", 10],
            ["/regions", [{ "name": "Oslo", "nodes": 2 }, { "name": "Lima", "nodes": 1 }]],
            ["/deliveries", [{ "message": "store", "from": "proxy", "to": "A", "lost": true }]],
            ["/script", [{ "at_ms": 50, "cut": "A", "from": "proxy" }]],
            ["/script", [{ "at_ms": 50, "slow": "A", "from": "proxy", "by_ms": 30 }]],
            ["/script", [{ "at_ms": 50, "set": { "/network/replication_lag_ms": 5 } }]]
        ]);
        for change in changes.as_array().unwrap() {
            let changed = busy("leaderless").with(change[0].as_str().unwrap(), change[1].clone());
            assert_same_runs::<Leaderless>(changed.unwrap());
        }
    }
}
