//! Finds the next time at which the stage (the animated view of clients and replicas) must be rendered again.
//!
//! Between two renders, only the messages are animated. They halt at the time of the next change until the stage has been rendered
//! again, so that no effect is seen before its cause.
//! The *cursor* is the playback position.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use scene::timeline::hop_us;

use super::clock::Clock;
use super::simulation::Simulation;

/// Changes within this much wall time count as one, because they are rendered together.
const BATCH_MS: f64 = 30.0;
/// With more changes than this within `BUSY_WINDOW_MS`, messages don't wait: they would stall all the time, and no viewer
/// could follow the order anyway.
const BUSY_CHANGE_COUNT: usize = 24;
const BUSY_WINDOW_MS: f64 = 2_000.0;

/// The first simulated time after the cursor at which the stage changes. `None` if there is none, or if the run is too busy
/// for messages to wait.
pub fn next_stage_change(simulation: &Simulation, clock: &Clock) -> Option<SimTime> {
    if simulation.is_live_traffic() {
        // The picture of live traffic is not rendered by Yew, so only the texts beside it need a render, and so does the next round.
        return simulation.with_run(|run, index| {
            let end = run.ended().map(|(_, at)| at).filter(|at| *at > run.now());
            let change = scene::traffic::next_change(run, index);
            change.into_iter().chain(end).min()
        });
    }
    let first = change_after(simulation, simulation.now())?;
    (!is_busy(simulation, clock, first)).then_some(first)
}

/// Whether more than `BUSY_CHANGE_COUNT` changes happen within `BUSY_WINDOW_MS` from the change at `first`.
fn is_busy(simulation: &Simulation, clock: &Clock, first: SimTime) -> bool {
    simulation.with_pacing(|pacing| {
        let window_end = clock.position_after(pacing, first, BUSY_WINDOW_MS);
        let mut change = first;
        for _ in 0..BUSY_CHANGE_COUNT {
            let batch_end = clock.position_after(pacing, change, BATCH_MS);
            match change_after(simulation, batch_end) {
                Some(next) if next < window_end => change = next,
                _ => return false,
            }
        }
        true
    })
}

/// The time of the next change after `after`. That is the next event at which single-stepping stops, unless a message arrives
/// earlier: single-stepping skips an acknowledgement that does not complete a quorum, but the stage shows it.
fn change_after(simulation: &Simulation, after: SimTime) -> Option<SimTime> {
    let next_event = simulation.next_event(after)?;
    simulation.with_run(|run, _| {
        let records = run.records();
        let arrival = records[records.partition_point(|record| record.at <= after)..]
            .iter()
            .take_while(|record| record.at < next_event)
            .find(|record| {
                record.kind == Kind::Delivered
                    && record.cause.is_some_and(|sent| is_animated(run, sent))
            });
        Some(arrival.map_or(next_event, |arrival| arrival.at))
    })
}

/// Whether playback slows down to show the message that this record sent. Heartbeats, for example, are not shown that way.
fn is_animated(run: &dyn Run, sent: Seq) -> bool {
    hop_us(&run.records()[sent.index()], run.scenario()).is_some()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use playground::{Mode, Playground, opening};
    use replication::run;
    use replication::scenario::Scenario;
    use serde_json::json;

    use super::*;
    use crate::episode::ROUND_START;
    use crate::speed::Speed;

    /// Plays like the web app, with every timer `late_ms` late. `on_tick` gets the time up to which messages may move.
    fn play(scenario: Scenario, late_ms: f64, mut on_tick: impl FnMut(&Simulation, SimTime)) {
        let seed = scenario.seed;
        let simulation = Simulation::new(run::open(Arc::new(scenario), seed));
        simulation.simulate_to_end();
        simulation.seek(ROUND_START);
        let mut clock = Clock::default();
        let mut now_ms = 0.0;
        clock.set(Some(Speed::NORMAL), None, ROUND_START, now_ms);
        while simulation.now() < ROUND_START.after_us(4_000_000) {
            let cursor = simulation.now();
            let change = next_stage_change(&simulation, &clock);
            clock.take_tick(now_ms);
            let pace = simulation.with_pacing(|pacing| clock.pace(pacing, cursor, change, now_ms));
            on_tick(&simulation, pace.until);
            let wait_ms = simulation
                .with_pacing(|pacing| clock.ms_until_update(pacing, cursor, change, now_ms));
            now_ms += f64::from(wait_ms) + late_ms;
            let to = simulation.with_pacing(|pacing| clock.advance(pacing, cursor, now_ms));
            simulation.seek(to.expect("the clock is running"));
        }
    }

    #[test]
    fn messages_wait_when_a_replica_changes_or_a_quorum_slot_fills() {
        // For each replica: how many acknowledgements its pending writes have, and the values that it holds.
        let stage_state = |simulation: &Simulation| {
            let nodes = simulation.with_run(|run, _| run.nodes()).into_iter();
            let filled_slots =
                |node: &run::NodeView| node.waiting.iter().map(|wait| wait.have).sum::<u8>();
            nodes
                .map(|node| (filled_slots(&node), node.held))
                .collect::<Vec<_>>()
        };
        let mut waits = 0;
        for (mode, late_ms) in Mode::ALL
            .into_iter()
            .flat_map(|mode| [(mode, 1.0), (mode, 200.0)])
        {
            let mut round = Ok(Playground::default().in_mode(mode).scenario());
            if mode == Mode::MultiLeader {
                // In this mode a replica applies a write 1 ms after its record, and no message depends on that.
                round = round.and_then(|round| round.with("/protocol/apply_ms", json!(0)));
            }
            play(round.unwrap(), late_ms, |simulation, until| {
                let cursor = simulation.now();
                let drawn = stage_state(simulation);
                simulation.seek(SimTime(until.0 - 1));
                assert_eq!(stage_state(simulation), drawn, "{mode:?} at {cursor:?}");
                simulation.seek(until);
                waits += usize::from(stage_state(simulation) != drawn);
                simulation.seek(cursor);
            });
        }
        assert!(waits > 20, "{waits}");
    }

    #[test]
    fn in_a_busy_run_messages_do_not_wait() {
        let random = json!({ "writes_per_s": 100, "reads_per_s": 100, "keys": ["balance"] });
        let default_round = opening();
        let busy = default_round.with_all([
            ("/clients", json!([{ "name": "Ann", "random": random }])),
            ("/limits/time_ms", json!(10_000)),
        ]);
        let mut clock = Clock::default();
        clock.set(Some(Speed::NORMAL), None, ROUND_START, 0.0);
        play(busy.unwrap(), 1.0, |simulation, _| {
            assert_eq!(next_stage_change(simulation, &clock), None);
        });
    }
}
