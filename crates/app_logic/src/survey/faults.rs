//! The fault that the page Compare adds to each run of each design (a row of its table), on top of the story's own events.
//!
//! A *design* is a scenario with one choice of replication settings. The *story* is the scenario whose clients and events all
//! designs share.

use std::sync::Arc;

use narration::quantity::duration;
use playground::{PlaygroundScene, scene_name};
use replication::primitives::time::SimTime;
use replication::scenario::limits::RUN_MS;
use replication::scenario::{
    ClientPlan, ClientWorkload, Intervention, ProtocolKind, Scenario, ScriptEntry, Target,
};
use serde_json::{Value as Json, json};
use text::tr;

use super::{DesignRow, DesignTable, is_same_design};

/// What fails half-way through each run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AddedFault {
    /// Only what fails in the story.
    #[default]
    Nothing,
    /// The leader crashes, or the first replica if there is no single leader. It does not restart.
    Crash,
    /// The first replica and the first client are cut off from all others, and later the network heals.
    Split,
}

impl AddedFault {
    /// All faults, in the order of the page.
    pub const ALL: [AddedFault; 3] = [AddedFault::Nothing, AddedFault::Crash, AddedFault::Split];

    /// The playground's scene with the same fault, whose name the page reuses.
    fn playground_scene(self) -> PlaygroundScene {
        match self {
            AddedFault::Nothing => PlaygroundScene::NothingFails,
            AddedFault::Crash => PlaygroundScene::LeaderCrashes,
            AddedFault::Split => PlaygroundScene::NetworkSplits,
        }
    }

    /// What happens to a design, and when, as a part of a sentence.
    pub(super) fn short_description(self, design: &Scenario) -> String {
        let time = duration(design.limits.time.0 / 2);
        match self {
            AddedFault::Nothing => tr!(context: "fault", "none").to_owned(),
            AddedFault::Crash => tr!("the leader (or else the first replica) crashes at {time}"),
            AddedFault::Split => tr!("one replica and one client are cut off at {time}"),
        }
    }

    /// What exactly happens.
    pub fn description(self) -> &'static str {
        match self {
            AddedFault::Nothing => tr!("No fault is added to the runs."),
            AddedFault::Crash => {
                tr!(
                    "In each run, the leader crashes and stays down. If there is no single leader, the first replica crashes."
                )
            }
            AddedFault::Split => {
                tr!(
                    "In each run, the first replica and the first client are cut off from all others. With one leader, that replica is the leader. The split lasts long enough for the design to fail over, and then it heals."
                )
            }
        }
    }

    /// Returns the design with this fault. The run is extended by the time that a failover takes, so that all designs accept
    /// writes for equally long. It is also extended so that clients with a random workload can give up on a replica and try
    /// another.
    pub(super) fn added_to(self, design: &Arc<Scenario>) -> Arc<Scenario> {
        let has_one_leader = design.structure.kind == ProtocolKind::SingleLeader;
        let first_replica = design.names.nodes[0].as_str();
        let half_us = design.limits.time.0 / 2;
        let entry = match self {
            AddedFault::Nothing => return Arc::clone(design),
            AddedFault::Crash => {
                json!({ "at_us": half_us, "crash": if has_one_leader { "leader" } else { first_replica } })
            }
            AddedFault::Split => {
                let client = design.clients.first().map(|client| client.name.as_str());
                json!({ "at_us": half_us, "cut": Vec::from_iter([first_replica].into_iter().chain(client)) })
            }
        };
        let is_random =
            |client: &ClientPlan| matches!(client.workload, ClientWorkload::Random { .. });
        // Such clients get two and a half timeouts after the fault.
        let client_retry_us = if design.clients.iter().any(is_random) {
            (design.settings.client_timeout_us * 5 / 2).saturating_sub(half_us)
        } else {
            0
        };
        let waits_for_failover =
            has_one_leader || design.settings_at(SimTime(half_us)).options.long_timeouts;
        let outage_us = if waits_for_failover {
            self.failover_us(design, half_us).unwrap_or(0)
        } else {
            0
        };
        let mut time_us = design.limits.time.0 + outage_us + client_retry_us;
        let mut script = script_of(design).to_vec();
        script.push(entry);
        if self == AddedFault::Split {
            // The network heals and the run goes on, since lost writes show only once the two sides meet again.
            script.push(json!({ "at_us": time_us.min(RUN_MS.end() * 1000), "heal": "all" }));
            time_us += half_us;
        }
        let time_ms = (time_us / 1000).min(*RUN_MS.end());
        let with_fault = design.with_all([
            ("/script", script.into()),
            ("/limits/time_ms", time_ms.into()),
        ]);
        // This is refused only if the script is already full.
        with_fault.map_or_else(|_| Arc::clone(design), Arc::new)
    }

    /// The longest time that a design takes to notice this fault at its leader.
    fn failover_us(self, design: &Scenario, at_us: u64) -> Option<u64> {
        let intervention = match self {
            AddedFault::Crash => Intervention::Crash {
                node: Target::Leader,
                lose_disk: false,
                within_us: 0,
            },
            // A leader that is cut off is as silent as one that is paused.
            _ => Intervention::Pause(Target::Leader),
        };
        let (entry, at) = (0, SimTime(at_us));
        design.longest_detection_us(&ScriptEntry {
            entry,
            at,
            intervention,
        })
    }
}

impl DesignTable {
    /// What fails in each run.
    pub fn fault(&self) -> AddedFault {
        self.fault
    }

    /// What the page calls a fault. In a story with events of its own, something fails even if no fault is added.
    pub fn fault_name(&self, fault: AddedFault) -> &'static str {
        if fault == AddedFault::Nothing && self.environment().has_events() {
            tr!("As in the story")
        } else {
            scene_name(fault.playground_scene())
        }
    }

    /// Sets the fault. All runs start again.
    pub fn set_fault(&mut self, fault: AddedFault) {
        (self.fault, self.is_edited) = (fault, true);
        for index in 0..self.rows.len() {
            self.restart_row(index, &Arc::clone(&self.rows[index].settings));
        }
    }

    /// Whether the fault comes after the clients have done all that the story has them do.
    pub fn is_fault_late(&self) -> bool {
        let is_late = |row: &DesignRow| !row.survey.seeds.is_empty() && !row.survey.has_faults();
        self.fault != AddedFault::Nothing && self.rows.iter().all(is_late)
    }

    /// The current settings with the fault that was added to them. `None` if there is none.
    pub fn current_with_fault(&self) -> Option<&Arc<Scenario>> {
        let row = self.rows.get(self.current)?;
        (!fault_entries(row).is_empty()).then_some(&row.scenario)
    }

    /// Removes the added fault from a run that was opened from the table, and may have been changed since. `None` if the run
    /// does not have that fault.
    pub(super) fn without_fault(&self, shown: &Scenario) -> Option<Arc<Scenario>> {
        let rows = self
            .rows
            .iter()
            .filter(|row| !fault_entries(row).is_empty());
        if let Some(row) = rows
            .clone()
            .find(|row| is_same_design(&row.scenario, shown))
        {
            return Some(Arc::clone(&row.settings));
        }
        let mut script = script_of(shown).to_vec();
        let is_as_long = |row: &&DesignRow| row.scenario.limits.time == shown.limits.time;
        let fitting = rows.filter(|row| {
            fault_entries(row)
                .iter()
                .all(|entry| script.contains(entry))
        });
        let row = fitting.max_by_key(is_as_long)?;
        script.retain(|entry| !fault_entries(row).contains(entry));
        // If the user has chosen another length since, that stays.
        let time = if is_as_long(&row) {
            row.settings.limits.time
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

/// The entries that the added fault has appended to a row's script.
fn fault_entries(row: &DesignRow) -> &[Json] {
    &script_of(&row.scenario)[script_of(&row.settings).len()..]
}
