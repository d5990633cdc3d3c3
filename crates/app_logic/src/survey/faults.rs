//! The fault that each run of each design has, in addition to the events of its story.

use std::sync::Arc;

use narration::quantity::duration;
use playground::{PlaygroundScene, scene_name};
use replication::primitives::time::SimTime;
use replication::scenario::limits::RUN_MS;
use replication::scenario::{
    ClientPlan, Does, Intervention, ProtocolKind, Scenario, Scripted, Target,
};
use serde_json::{Value as Json, json};
use text::tr;

use super::{Lab, Line, has_same_runs};

/// What fails half-way through each run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WorldFault {
    /// Only what fails in the story.
    #[default]
    Nothing,
    /// The leader crashes, or the first replica if there is no single leader. It does not restart.
    Crash,
    /// The first replica and the first client are cut off from all others, and later the network heals.
    Split,
}

impl WorldFault {
    /// All of them, in the order of the page.
    pub const ALL: [WorldFault; 3] = [WorldFault::Nothing, WorldFault::Crash, WorldFault::Split];

    /// The playground's situation that asks the same of one payment.
    fn situation(self) -> PlaygroundScene {
        match self {
            WorldFault::Nothing => PlaygroundScene::NothingFails,
            WorldFault::Crash => PlaygroundScene::LeaderCrashes,
            WorldFault::Split => PlaygroundScene::NetworkSplits,
        }
    }

    /// What happens to a design with these settings, and when, as a part of a sentence.
    pub(super) fn short_meaning(self, settings: &Scenario) -> String {
        let time = duration(settings.limits.time.0 / 2);
        match self {
            WorldFault::Nothing => tr!(context: "fault", "none").to_owned(),
            WorldFault::Crash => tr!("the leader (or else the first replica) crashes at {time}"),
            WorldFault::Split => tr!("one replica and one client are cut off at {time}"),
        }
    }

    /// What exactly happens.
    pub fn meaning(self) -> &'static str {
        match self {
            WorldFault::Nothing => tr!("No fault is added to the runs."),
            WorldFault::Crash => {
                tr!(
                    "In each run, the leader crashes and stays down. If there is no single leader, the first replica crashes."
                )
            }
            WorldFault::Split => {
                tr!(
                    "In each run, the first replica and the first client are cut off from all others. With one leader, that replica is the leader. The split lasts long enough for the design to fail over, and then it heals."
                )
            }
        }
    }

    /// The same scenario with this fault. The run is longer by the time until a failover, so that all designs take writes
    /// for equally long. It also has time for random clients to give up on a replica, and to go on elsewhere.
    pub(super) fn added_to(self, settings: &Arc<Scenario>) -> Arc<Scenario> {
        let has_one_leader = settings.structure.kind == ProtocolKind::SingleLeader;
        let first = settings.names.nodes[0].as_str();
        let half_us = settings.limits.time.0 / 2;
        let entry = match self {
            WorldFault::Nothing => return Arc::clone(settings),
            WorldFault::Crash => {
                json!({ "at_us": half_us, "crash": if has_one_leader { "leader" } else { first } })
            }
            WorldFault::Split => {
                let client = settings.clients.first().map(|client| client.name.as_str());
                json!({ "at_us": half_us, "cut": Vec::from_iter([first].into_iter().chain(client)) })
            }
        };
        let is_random = |client: &ClientPlan| matches!(client.does, Does::Random { .. });
        let more_us = if settings.clients.iter().any(is_random) {
            (settings.settings.client_timeout_us * 5 / 2).saturating_sub(half_us)
        } else {
            0
        };
        let waits = has_one_leader || settings.settings_at(SimTime(half_us)).options.long_timeouts;
        let outage_us = self.failover_us(settings, half_us).filter(|_| waits);
        let mut time_us = settings.limits.time.0 + outage_us.unwrap_or_default() + more_us;
        let mut script = script_of(settings).to_vec();
        script.push(entry);
        if self == WorldFault::Split {
            // What the two sides lose shows only once they meet again.
            script.push(json!({ "at_us": time_us.min(RUN_MS.end() * 1000), "heal": "all" }));
            time_us += half_us;
        }
        let time_ms = (time_us / 1000).min(*RUN_MS.end());
        let failing = settings.with_all([
            ("/script", script.into()),
            ("/limits/time_ms", time_ms.into()),
        ]);
        // This is refused only if the script is already full.
        failing.map_or_else(|_| Arc::clone(settings), Arc::new)
    }

    /// How long a design with one log takes at most to notice this fault.
    fn failover_us(self, settings: &Scenario, at_us: u64) -> Option<u64> {
        let does = match self {
            WorldFault::Crash => Intervention::Crash {
                node: Target::Leader,
                lose_disk: false,
                within_us: 0,
            },
            // A leader that is cut off is as silent as one that is paused.
            _ => Intervention::Pause(Target::Leader),
        };
        let (entry, at) = (0, SimTime(at_us));
        settings.longest_patience_us(&Scripted { entry, at, does })
    }
}

impl Lab {
    /// What fails in each run.
    pub fn fault(&self) -> WorldFault {
        self.fault
    }

    /// What the page calls a fault. In a story with events of its own, something fails even if no fault is added.
    pub fn fault_name(&self, fault: WorldFault) -> &'static str {
        if fault == WorldFault::Nothing && self.world().has_events() {
            tr!("As in the story")
        } else {
            scene_name(fault.situation())
        }
    }

    /// Has this fail in each run. All runs start again.
    pub fn fail(&mut self, fault: WorldFault) {
        (self.fault, self.is_edited) = (fault, true);
        for place in 0..self.lines.len() {
            self.start_again(place, &Arc::clone(&self.lines[place].settings));
        }
    }

    /// Whether the fault comes after the clients have done all that the story has them do.
    pub fn is_fault_late(&self) -> bool {
        let is_late = |line: &Line| !line.survey.seeds.is_empty() && !line.survey.has_faults();
        self.fault != WorldFault::Nothing && self.lines.iter().all(is_late)
    }

    /// The current settings with the fault that was added to them. `None` if there is none.
    pub fn with_fault(&self) -> Option<&Arc<Scenario>> {
        let line = self.lines.get(self.current)?;
        (!added(line).is_empty()).then_some(&line.scenario)
    }

    /// The settings behind a run that the visitor was shown, and may have changed since. `None` if the run does not have
    /// the fault that this lab has added.
    pub(super) fn without_fault(&self, shown: &Scenario) -> Option<Arc<Scenario>> {
        let lines = self.lines.iter().filter(|line| !added(line).is_empty());
        if let Some(line) = lines
            .clone()
            .find(|line| has_same_runs(&line.scenario, shown))
        {
            return Some(Arc::clone(&line.settings));
        }
        let mut script = script_of(shown).to_vec();
        let is_as_long = |line: &&Line| line.scenario.limits.time == shown.limits.time;
        let fitting = lines.filter(|line| added(line).iter().all(|entry| script.contains(entry)));
        let line = fitting.max_by_key(is_as_long)?;
        script.retain(|entry| !added(line).contains(entry));
        // If the visitor has chosen another length since, that stays.
        let time = if is_as_long(&line) {
            line.settings.limits.time
        } else {
            shown.limits.time
        };
        let settings = shown.with_all([
            ("/script", script.into()),
            ("/limits/time_ms", (time.0 / 1000).into()),
        ]);
        settings.ok().map(Arc::new)
    }
}

fn script_of(scenario: &Scenario) -> &[Json] {
    let script = scenario.document["script"].as_array();
    script.map_or(&[], Vec::as_slice)
}

/// The entries of a line's script that are the fault of the world.
fn added(line: &Line) -> &[Json] {
    &script_of(&line.scenario)[script_of(&line.settings).len()..]
}
