//! The caption above the stage (the animated cluster): a headline that says what happens, and a line with the rule or the cause.
//!
//! While live traffic flows, the page shows [`crate::live::caption`] instead.
//! A *round* is one scenario that the playground generates. A *payment* is one write by Alice and the reads after it. Its
//! *episode* is the part of the run that is played, as a *film*. The *cursor* is the playback position.

use narration::{Caption, activity};
use playback::simulation::Simulation;
use replication::promise::Violation;
use replication::scenario::Scenario;
use text::language::sentences;

use crate::harm;
use crate::narrator::{Narrator, arrangement_note};
use crate::payment::{self, PaymentRates};

/// Returns the caption at the cursor. With `rates` (statistics over many seeds), it also says how common a payment's result is.
pub fn caption(
    simulation: &Simulation,
    highlighted: Option<&Violation>,
    rates: Option<&PaymentRates>,
) -> Caption {
    let caption = base_caption(simulation, highlighted, rates);
    simulation.with_run(|run, _| with_arrangement_note(caption, run.scenario()))
}

/// Appends the note that the round delays a write on purpose, if it does.
pub(crate) fn with_arrangement_note(caption: Caption, round: &Scenario) -> Caption {
    Caption {
        text: sentences(&[&*caption.text, arrangement_note(round)]),
        ..caption
    }
}

fn base_caption(
    simulation: &Simulation,
    highlighted: Option<&Violation>,
    rates: Option<&PaymentRates>,
) -> Caption {
    let cached = simulation.cached();
    let (run, index) = (cached.run.as_ref(), &cached.index);
    // The author of an embedded figure may have written a caption for this moment.
    if let Some(by_author) = narration::figure_caption(run, index) {
        return by_author;
    }
    let narrator = Narrator { run, index };
    let violation = highlighted.or_else(|| narration::headline_violation(run, index));
    let violation_caption = violation.map(|violation| harm::caption(run, index, violation));
    match cached
        .episode
        .filter(|episode| payment::caption::is_current(run, *episode))
    {
        Some(episode) => narrator.film_caption(simulation, episode, violation_caption, rates),
        None => violation_caption.unwrap_or_else(|| Caption {
            headline: narrator.operation_sentence(activity::current_operation(run, index)),
            text: narrator.faults_and_rule(),
        }),
    }
}
