//! Recovers a [`Playground`] from a scenario that it generated: a saved file, or a *legacy* link of release 1.0 or 1.1.
//!
//! The page plays the scenario itself. It needs the `Playground` only for the next click, which generates a new round from it.
//! A *round* is one such scenario. Its script has the fault of its *situation* (a ready-made one), and the user's own *actions*.
//! An entry has a time, or a *trigger*, which counts from the start or end of an operation.

use std::sync::Arc;

use playback::episode::ROUND_START;
use replication::primitives::ordered::sort_by_key;
use replication::run;
use replication::scenario::{Intervention, PlaygroundScene, Scenario};

use super::settings::CLIENT_TIMEOUT_MS;
use crate::{Action, Activity, Playground, TimedAction};

/// The document that the links of 1.0 and 1.1 patch with `set=`. It must never change.
pub const OPENING: &str = include_str!("opening.json");

impl Playground {
    /// Returns the playground with a scenario's scene, settings and actions. `None` for a hand-written scenario.
    pub fn from_document(round: &Scenario, seed: u64) -> Option<Playground> {
        let mut playground = Playground::default()
            .in_scene(PlaygroundScene::from_scenario(round)?)
            .with_seed(seed);
        // Payments up to release 1.2.0 had a client timeout of 4 s. That was not the user's choice, so it is not kept as an
        // edited setting.
        let has_short_timeout =
            round.settings.client_timeout_us == 4_000_000 && playground.activity != Activity::Live;
        let mut settings = round.clone();
        if has_short_timeout {
            settings = round
                .with("/network/client_timeout_ms", CLIENT_TIMEOUT_MS.into())
                .ok()?;
        }
        playground = playground.with_settings_of(&settings);
        playground.actions = playground.user_actions_in(round);
        Some(playground)
    }

    /// The entries of a round's script that the user has added.
    fn user_actions_in(&self, round: &Scenario) -> Vec<TimedAction> {
        let mut script = Vec::from_iter(&round.script);
        // Entries with a time come first. Those with a trigger keep the order of the document.
        sort_by_key(&mut script, |scripted| {
            let has_trigger = round.trigger(scripted.entry).is_some();
            (has_trigger.into(), scripted.at.0)
        });
        // The run is opened only if a time has to become a trigger.
        let mut run = None;
        let mut actions = Vec::new();
        for scripted in script {
            let when = match round.trigger(scripted.entry) {
                Some(trigger) if round.entry_has(scripted.entry, "by_hand") => Some(trigger),
                // The situation will add its own fault again.
                Some(_) => continue,
                None if scripted.at >= ROUND_START => {
                    let run =
                        run.get_or_insert_with(|| run::open(Arc::new(round.clone()), self.seed));
                    run.seek(scripted.at);
                    Some(self.trigger_at(run.as_ref(), scripted.at))
                }
                // A legacy round has early requests and promotions only to repeat the failover of the round before it.
                None if matches!(
                    scripted.intervention,
                    Intervention::Do { .. } | Intervention::Promote { .. }
                ) =>
                {
                    continue;
                }
                // A fault from before playback begins.
                None => None,
            };
            let entry = round.document["script"][usize::from(scripted.entry)].clone();
            let action = Action::from_round_entry(round, entry);
            actions.push(TimedAction::new(round, action, when));
        }
        actions
    }
}
