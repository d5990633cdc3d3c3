//! Makes the scenario from a [`Playground`]. Links depend on this, so a change must keep the runs of `tests/links.txt`.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Ack, PlaygroundScene, Scenario, ScenarioError, limits, pointer};
use serde_json::{Value as Json, json};

use super::{Extra, Playground, Setup, Version, live, readers, situations};

/// Each click makes several whole runs, so they must stay short.
const RECORDS_MAX: u32 = 30_000;

/// A scenario, and which of the visitor's choices are in it.
pub struct Round {
    /// The scenario.
    pub scenario: Scenario,
    /// For each extra (a preset, a fix or a single setting), whether it is in force.
    pub extra_statuses: Vec<ExtraStatus>,
    /// Why actions were left out, such as the crash of a copy that no longer exists.
    pub left_out: Vec<ScenarioError>,
}

/// Whether an extra is in force.
#[derive(Clone, Debug, PartialEq)]
pub enum ExtraStatus {
    /// It is.
    Whole,
    /// It is a preset, and the mode and the sliders replace its rule for "done".
    Adapted,
    /// It is for another mode, or contradicts the sliders.
    Off,
    /// The scenario rejects it.
    Rejected(ScenarioError),
}

impl Playground {
    /// Its scenario.
    pub fn scenario(&self) -> Scenario {
        self.round().scenario
    }

    /// Its run, at the end.
    pub fn run(&self) -> Box<dyn Run> {
        let mut run = run::open(Arc::new(self.scenario()), self.seed);
        run.seek(SimTime(u64::MAX));
        run
    }

    /// Its scenario, with what did not fit.
    pub fn round(&self) -> Round {
        let mut round = self.round_without_faults();
        self.outwait_timeouts(&mut round.scenario);
        let fault_free = &round.scenario;
        let (settings, lag_ms) = (&fault_free.settings, u64::from(self.setup.lag_ms));
        let timeout_ms = settings.client_timeout_us / 1000;
        let failover_ms = if fault_free.structure.has_one_log() {
            3 * settings.failure_timeout_us / 1000
        } else if self.scene == PlaygroundScene::NetworkSplits && self.version.outwaits_timeouts {
            // A coordinator keeps hints for silent replicas only once the request has timed out.
            timeout_ms
        } else {
            0
        };
        // A client that waits longer does not make the system slower.
        let settle_ms = if self.version.outwaits_timeouts {
            failover_ms + 8 * lag_ms + 1_000
        } else {
            failover_ms.max(timeout_ms) + 5 * lag_ms + 100
        };
        let mut script = situations::script(self, fault_free, settle_ms);
        script.extend(
            self.actions
                .iter()
                .map(|action| action.entry_in(self, fault_free)),
        );
        if !script.is_empty() {
            script
                .iter_mut()
                .for_each(|entry| add_fault_flags(entry, self.version));
            let mut document = fault_free.document.clone();
            let read_delay_ms = situations::settle_periods(self) * settle_ms;
            if read_delay_ms > 0 {
                _ = pointer::put(
                    &mut document,
                    "/clients/0/does/2/wait_ms",
                    json!(read_delay_ms),
                );
            }
            let actions_ms: u64 = self
                .actions
                .iter()
                .map(|action| action.longest_ms(timeout_ms))
                .sum();
            // The payment and the read may both time out.
            let waits_ms = if self.version.outwaits_timeouts {
                2 * timeout_ms
            } else {
                0
            };
            if !self.is_live() {
                document["limits"]["time_ms"] = json!(
                    (fault_free.limits.time.0 / 1000
                        + read_delay_ms
                        + actions_ms
                        + settle_ms
                        + waits_ms)
                        .min(*limits::RUN_MS.end())
                );
            }
            round.add_script(&document, script);
        }
        if let Some(timed) = readers::with_timed_reads(self.scene, &round.scenario) {
            round.scenario = timed;
        }
        round
    }

    /// The round with its people and all its settings, but without faults.
    pub(crate) fn round_without_faults(&self) -> Round {
        let mut document = json!({ "version": 1, "title": "Playground", "story": "", "chapter": "Playground", "playground": self.scene.id(), "seed": self.seed });
        if self.is_live() {
            document["clients"] = live::people(self.seed);
        } else {
            situations::write_people(self, &mut document);
        }
        self.setup.write(self.version, &mut document);
        situations::write_settings(self, &mut document);
        let mut time_ms = self.payment_delay_ms() + 8_000 + 6 * u64::from(self.setup.lag_ms);
        if self.scene == PlaygroundScene::Chat {
            time_ms *= 2;
            // In a single log, no key could overtake another.
            if self.setup.mode.kind() == "single_leader" {
                document["protocol"]["partitions"] = json!(2);
            }
        }
        document["limits"] = json!({ "time_ms": time_ms, "records": RECORDS_MAX });
        if self.is_live() {
            live::write_settings(self, &mut document);
        }
        (
            document["script"],
            document["narration"],
            document["expect"],
        ) = (json!([]), json!([]), json!({}));
        let mut scenario = Scenario::from_document(document)
            .expect("each mode is valid at each position of the sliders");
        let extra_statuses = self
            .extras
            .iter()
            .map(|extra| self.apply(extra, &mut scenario))
            .collect();
        Round {
            scenario,
            extra_statuses,
            left_out: Vec::new(),
        }
    }

    /// Lets the clients wait until the system's longest timeout has had its effect, unless the visitor has set their timeout.
    fn outwait_timeouts(&self, scenario: &mut Scenario) {
        let (settings, usual_ms) = (&scenario.settings, self.version.client_timeout_ms);
        let ack_us = match settings.ack {
            Ack::SemiSync { timeout_us, .. } | Ack::InSync { timeout_us, .. } => timeout_us,
            _ => 0,
        };
        let longest_ms = ack_us
            .max(settings.failure_timeout_us)
            .max(settings.doubt_after_us)
            / 1000;
        let needed_ms = longest_ms + (8 * u64::from(self.setup.lag_ms)).max(5_000);
        if self.version.outwaits_timeouts
            && !self.is_live()
            && settings.client_timeout_us == 1000 * usual_ms
            && needed_ms > usual_ms
            && let Ok(patient) = scenario.with("/network/client_timeout_ms", json!(needed_ms))
        {
            *scenario = patient;
        }
    }

    /// How long Alice waits after her first write, so that all copies have that.
    pub(super) fn payment_delay_ms(&self) -> u64 {
        (8 * u64::from(self.setup.lag_ms)).max(5_000)
    }

    fn apply(&self, extra: &Extra, scenario: &mut Scenario) -> ExtraStatus {
        if !extra.is_for(self.setup.mode) || extra.is_preset() && self.is_preset_elsewhere() {
            return ExtraStatus::Off;
        }
        let mut document = scenario.document.clone();
        for (field, value) in &extra.changes {
            if let Err(why) = pointer::put(&mut document, field, value.clone()) {
                return ExtraStatus::Rejected(why);
            }
        }
        let mut take = |document: Json| match Scenario::from_document(document) {
            Ok(changed) if Setup::of(&changed).chosen() == self.setup => {
                *scenario = changed;
                ExtraStatus::Whole
            }
            Ok(_) => ExtraStatus::Off,
            Err(why) => ExtraStatus::Rejected(why),
        };
        if !extra.is_preset() {
            return take(document);
        }
        self.setup.write_copies(&mut document["protocol"]);
        if take(document.clone()) == ExtraStatus::Whole {
            return ExtraStatus::Whole;
        }
        self.setup.write_quorums(&mut document["protocol"]);
        match take(document) {
            ExtraStatus::Whole => ExtraStatus::Adapted,
            other => other,
        }
    }
}

impl Round {
    /// Takes a document with as much of a script as it accepts.
    fn add_script(&mut self, document: &Json, script: Vec<Json>) {
        let with = |script: &[Json]| {
            let mut document = document.clone();
            document["script"] = script.into();
            Scenario::from_document(document)
        };
        if let Ok(whole) = with(&script) {
            self.scenario = whole;
            return;
        }
        let mut kept = Vec::new();
        for entry in script {
            kept.push(entry);
            match with(&kept) {
                Ok(longer) => self.scenario = longer,
                Err(why) => {
                    kept.pop();
                    self.left_out.push(why);
                }
            }
        }
    }
}

/// Adds what holds for every fault here: it kills the messages on their way, and clients know of it.
fn add_fault_flags(entry: &mut Json, version: Version) {
    if entry.get("once").is_some() {
        entry["at_ms"] = json!(0);
    }
    if entry.get("crash").is_some() || version.clients_avoid_faults && entry.get("cut").is_some() {
        entry["tells_clients"] = json!(true);
    }
    if entry.get("crash").or(entry.get("cut")).is_some() {
        entry["drops_messages"] = json!(true);
    }
}
