//! Reads the playground's value from a document: a legacy round, or a round that was saved as a file.
//!
//! The page plays the document itself. It needs the value only for the next click, which builds a new round from it.

use std::sync::Arc;

use playback::episode::{ROUND_START, is_legacy_round};
use replication::primitives::ordered::sort_by_key;
use replication::run;
use replication::scenario::{Intervention, PlaygroundScene, Scenario};

use crate::{Action, Activity, Playground, TimedAction, Version};

/// The document that the links of 1.0 and 1.1 patch with `set=`. It must never change.
pub const OPENING: &str = include_str!("opening.json");

impl Playground {
    /// The value with a document's scene, settings and actions. `None` for a story.
    pub fn of_document(round: &Scenario, seed: u64) -> Option<Playground> {
        let mut playground = Playground::default()
            .in_scene(PlaygroundScene::of(round)?)
            .with_seed(seed);
        // Settings that differ from this version's defaults become extras.
        playground.version = nearest_version(round);
        playground = playground.with_settings_of(round);
        playground.actions = playground.actions_of(round);
        // An old version serves only to rebuild the same round, and none can rebuild a legacy one.
        if is_legacy_round(round) {
            playground.version = Version::NEWEST;
        }
        Some(playground)
    }

    /// The entries of a round's script that the visitor has added.
    fn actions_of(&self, round: &Scenario) -> Vec<TimedAction> {
        let mut script = Vec::from_iter(&round.script);
        // Entries with a time come first. Those with a trigger keep the order of the document.
        sort_by_key(&mut script, |scripted| {
            (
                round.trigger(scripted.entry).is_some().into(),
                scripted.at.0,
            )
        });
        // It is opened only if a time has to become a trigger.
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
                    scripted.does,
                    Intervention::Do { .. } | Intervention::Promote { .. }
                ) =>
                {
                    continue;
                }
                // A fault from before playback begins.
                None => None,
            };
            let entry = round.document["script"][usize::from(scripted.entry)].clone();
            actions.push(TimedAction::new(
                round,
                Action::of_round_entry(round, entry),
                when,
            ));
        }
        actions
    }
}

/// The version whose defaults a document has. It names none, but the versions differ in the client timeout of a payment.
fn nearest_version(round: &Scenario) -> Version {
    let has_first_timeout = matches!(Activity::of(round), Some(Activity::Payment(_)))
        && round.settings.client_timeout_us == 1000 * Version::FIRST.client_timeout_ms;
    if has_first_timeout || is_legacy_round(round) {
        Version::FIRST
    } else {
        Version::NEWEST
    }
}
