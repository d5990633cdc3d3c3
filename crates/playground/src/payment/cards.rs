//! The three cards below a film (one payment, played slowly). Each says whether this run keeps one promise (consistency guarantee).
//! A click on a card plays a film that breaks its promise.

use playback::episode::Episode;
use playback::lamps::{lamp, reading_clients};
use replication::guarantees::is_guaranteed;
use replication::promise::Promise;
use replication::run::Run;
use run_index::READ_PROMISES;
use text::tr;

use crate::{Activity, Card, CardVerdict, Film};

/// The cards at the cursor of a film. Without a run, as in a picture for an exam, they give no verdict.
pub fn cards(run: Option<&dyn Run>) -> [Card; 3] {
    let film = match run.and_then(|run| Activity::from_scenario(run.scenario())) {
        Some(Activity::Payment(film)) => Some(film),
        _ => None,
    };
    // Only a film without a fault or a second payment is brief. Any other is about what goes wrong, so no card is chosen.
    let has_situation = run
        .and_then(Episode::from_run)
        .is_some_and(|episode| !episode.is_brief());
    READ_PROMISES.map(|promise| {
        let verdict = run.map_or(CardVerdict::Untested, |run| judge(run, promise));
        let rate = match verdict {
            CardVerdict::Broken => tr!("broken in this run"),
            CardVerdict::Guaranteed => tr!("✓ always kept"),
            CardVerdict::Lucky => tr!("kept in this run"),
            CardVerdict::Untested => tr!("show me"),
        };
        let rule = match promise {
            Promise::ReadYourWrites if film != Some(Film::Chat) => {
                tr!("Alice should see her own payment.")
            }
            _ => Card::default_rule(promise),
        };
        let short_rate = match verdict {
            CardVerdict::Broken => tr!(context: "a promise", "broken here"),
            _ => rate,
        };
        Card {
            promise,
            verdict,
            rate: rate.to_owned(),
            short_rate: short_rate.to_owned(),
            rule: rule.to_owned(),
            is_chosen: !has_situation && film.is_some_and(|film| film.promise() == promise),
            recent_violation: None,
        }
    })
}

fn judge(run: &dyn Run, promise: Promise) -> CardVerdict {
    // The promise's state at the playback position: whether it is tested, and how often it was violated.
    let status = lamp(run, promise);
    let is_kept_for = |reader| is_guaranteed(run.scenario(), promise, reader);
    if status.violation_count > 0 {
        CardVerdict::Broken
    } else if !status.is_tested {
        CardVerdict::Untested
    } else if reading_clients(run).into_iter().all(is_kept_for) {
        CardVerdict::Guaranteed
    } else {
        CardVerdict::Lucky
    }
}
