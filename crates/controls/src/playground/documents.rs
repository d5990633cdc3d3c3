//! Reads the playground's value from a document: a link or a file of 1.0 or 1.1, or a round that was saved as a file.
//!
//! The document keeps its own run. The value is what the next click changes.

use std::sync::Arc;

use replication::primitives::ordered::sort_by_key;
use replication::run;
use replication::scenario::{Intervention, PlaygroundScene, Scenario};

use super::{Playground, START, Version, VisitorAction};

/// The document that the links of 1.0 and 1.1 patch with `set=`. It must never change.
pub const OPENING: &str = include_str!("opening.json");

impl Playground {
    /// `None` for a story.
    pub fn of_document(round: &Scenario, seed: u64) -> Option<Playground> {
        // A document names no version. The clients' timeout tells the first one.
        let is_first = round.settings.client_timeout_us == 1000 * Version::FIRST.client_timeout_ms
            && !scene::is_live(round);
        let is_released = PlaygroundScene::of_released(round).is_some();
        let mut value = Playground {
            seed,
            version: if is_first || is_released {
                Version::FIRST
            } else {
                Version::NEWEST
            },
            ..Playground::default().in_scene(PlaygroundScene::of(round)?)
        }
        .with_settings_of(round);
        let mut timed = None;
        let mut script = Vec::from_iter(&round.script);
        // Entries that wait for an operation are in the order of the document, after the faults that are there from the start.
        sort_by_key(&mut script, |entry| {
            (round.trigger(entry.entry).is_some().into(), entry.at.0)
        });
        for entry in script {
            let when = match round.trigger(entry.entry) {
                // The scene brings its own faults.
                Some(_) if !round.entry_has(entry.entry, "by_hand") => continue,
                // So the releases carried a failover into their next round.
                None if entry.at < START
                    && matches!(
                        entry.does,
                        Intervention::Do { .. } | Intervention::Promote { .. }
                    ) =>
                {
                    continue;
                }
                None if entry.at >= START => {
                    let run = timed.get_or_insert_with(|| run::open(Arc::new(round.clone()), seed));
                    run.seek(entry.at);
                    Some(value.trigger_at(run.as_ref(), entry.at))
                }
                trigger => trigger,
            };
            value.actions.push(VisitorAction::of(
                round,
                round.document["script"][usize::from(entry.entry)].clone(),
                when,
            ));
        }
        // No version makes a round of 1.0 or 1.1, so there is no run that the next click could keep.
        if is_released {
            value.version = Version::NEWEST;
        }
        Some(value)
    }
}
