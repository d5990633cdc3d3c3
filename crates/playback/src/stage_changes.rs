//! When the stage changes next. Moving messages wait there until the stage has drawn the change, so that no effect is seen
//! before its cause.

use std::iter::successors;

use replication::primitives::time::SimTime;
use replication::trace::{Kind, Seq};
use scene::timeline::hop_us;

use super::clock::Clock;
use super::simulation::Simulation;

/// Changes within this many milliseconds are drawn together.
const TOGETHER_MS: f64 = 30.0;
/// With more changes than this in so many milliseconds, nobody can tell what came first. Messages would wait all the time.
const CROWD: (usize, f64) = (24, 2_000.0);

/// The next moment after the cursor at which the stage changes. `None` if there is none, or if too many follow each other.
/// Live traffic paints its picture in each frame, so there only the changes of its cards and its headline count.
pub fn next_change(simulation: &Simulation, clock: &Clock) -> Option<SimTime> {
    if simulation.is_steady() {
        return simulation.with(scene::stage::traffic::next_news);
    }
    let first = change_after(simulation, simulation.now())?;
    let is_crowded = simulation.with_pacing(|pacing| {
        let next = |at: &SimTime| change_after(simulation, clock.later(pacing, *at, TOGETHER_MS));
        let too_many = successors(Some(first), next).nth(CROWD.0);
        too_many.is_some_and(|at| at < clock.later(pacing, first, CROWD.1))
    });
    (!is_crowded).then_some(first)
}

/// The next event worth telling, or an earlier arrival of a message: an answer may only fill a slot.
fn change_after(simulation: &Simulation, at: SimTime) -> Option<SimTime> {
    let event = simulation.next_event(at)?;
    simulation.with(|run, _| {
        let records = run.records();
        let is_hop = |sent: Seq| hop_us(&records[sent.index()], run.scenario()).is_some();
        let later = records[records.partition_point(|it| it.at <= at)..].iter();
        let mut before = later.take_while(|it| it.at < event);
        let arrival = before.find(|it| it.kind == Kind::Delivered && it.cause.is_some_and(is_hop));
        Some(arrival.map_or(event, |arrival| arrival.at))
    })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use playground::{Mode, Playground, opening};
    use replication::run;
    use replication::scenario::Scenario;
    use serde_json::json;

    use super::*;
    use crate::episode::START;
    use crate::speed::Speed;

    /// Plays as the page does if it wakes up late each time. Calls `each` with the moment up to which messages may move.
    fn play(scenario: Scenario, late_ms: f64, mut each: impl FnMut(&Simulation, SimTime)) {
        let seed = scenario.seed;
        let simulation = Simulation::of(run::open(Arc::new(scenario), seed));
        simulation.look_ahead(&|| 0.0);
        simulation.seek(START);
        let (mut clock, mut now_ms) = (Clock::default(), 0.0);
        clock.set(Some(Speed::USUAL), None, START, now_ms);
        while simulation.now() < START.after_us(4_000_000) {
            let (cursor, change) = (simulation.now(), next_change(&simulation, &clock));
            clock.turns(now_ms);
            let pace = simulation.with_pacing(|it| clock.pace(it, cursor, change, now_ms));
            each(&simulation, pace.until);
            let wait_ms = simulation.with_pacing(|it| clock.wait_ms(it, cursor, change, now_ms));
            now_ms += f64::from(wait_ms) + late_ms;
            let to = simulation.with_pacing(|it| clock.go_on(it, cursor, now_ms));
            simulation.seek(to.expect("time runs"));
        }
    }

    #[test]
    fn no_message_moves_past_a_moment_at_which_a_copy_changes_or_a_slot_fills() {
        let shown = |simulation: &Simulation| {
            let nodes = simulation.with(|run, _| run.nodes()).into_iter();
            let slots = |node: &run::NodeView| node.waiting.iter().map(|it| it.have).sum::<u8>();
            nodes.map(|it| (slots(&it), it.held)).collect::<Vec<_>>()
        };
        let mut waits = 0;
        for (mode, late_ms) in Mode::ALL
            .into_iter()
            .flat_map(|it| [(it, 1.0), (it, 200.0)])
        {
            let mut round = Ok(Playground::default().in_mode(mode).scenario());
            if mode == Mode::MultiLeader {
                // Such a follower shows a write a millisecond after its record. No message follows from that.
                round = round.and_then(|round| round.with("/protocol/apply_ms", json!(0)));
            }
            play(round.unwrap(), late_ms, |simulation, until| {
                let (cursor, drawn) = (simulation.now(), shown(simulation));
                simulation.seek(SimTime(until.0 - 1));
                assert_eq!(shown(simulation), drawn, "{mode:?} at {cursor:?}");
                simulation.seek(until);
                waits += usize::from(shown(simulation) != drawn);
                simulation.seek(cursor);
            });
        }
        assert!(waits > 20, "{waits}");
    }

    #[test]
    fn in_a_busy_run_messages_do_not_wait() {
        let random = json!({ "writes_per_s": 100, "reads_per_s": 100, "keys": ["balance"] });
        let busy = opening().with_all([
            ("/clients", json!([{ "name": "Ann", "random": random }])),
            ("/limits/time_ms", json!(10_000)),
        ]);
        let mut clock = Clock::default();
        clock.set(Some(Speed::USUAL), None, START, 0.0);
        play(busy.unwrap(), 1.0, |simulation, _| {
            assert_eq!(next_change(simulation, &clock), None);
        });
    }
}
