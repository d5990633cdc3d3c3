//! The sentences above the stage: a headline that says what happens, and a smaller line with the rule or the cause.
//!
//! While live traffic flows, the page shows [`crate::live::caption`] instead.

use narration::{Caption, activity, news};
use playback::simulation::Simulation;
use replication::primitives::ids::OpId;
use replication::promise::Violation;
use replication::run::Run;
use replication::scenario::{Ack, Scenario};
use scene::SceneIndex;
use text::language::sentences;
use text::{tr, trn};

use crate::payment::{self, PaymentRates};
use crate::{Mode, Setup, harm};

/// What to say at the cursor. With `rates`, the result of a payment says how common it is.
pub fn caption(
    simulation: &Simulation,
    highlighted: Option<&Violation>,
    rates: Option<&PaymentRates>,
) -> Caption {
    let caption = narration(simulation, highlighted, rates);
    simulation.with(|run, _| with_arrangement(caption, run.scenario()))
}

pub(crate) fn with_arrangement(caption: Caption, round: &Scenario) -> Caption {
    Caption {
        text: sentences(&[&*caption.text, arrangement(round)]),
        ..caption
    }
}

/// Says that a round holds a message up. It is empty if the round does not.
pub fn arrangement(round: &Scenario) -> &'static str {
    if round.deliveries.iter().any(|held| held.arrives.is_some()) {
        tr!("This case is arranged: the write is held up on purpose.")
    } else {
        ""
    }
}

fn narration(
    simulation: &Simulation,
    highlighted: Option<&Violation>,
    rates: Option<&PaymentRates>,
) -> Caption {
    let cached = simulation.cached();
    let (run, index) = (cached.run.as_ref(), &cached.index);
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

/// When a write is "done" in this round.
pub fn ack_rule(run: &dyn Run) -> String {
    let Setup { mode, w, .. } = Setup::of(run.scenario());
    match mode {
        Mode::MultiLeader if w == 1 => {
            tr!("A leader says “done” without waiting for the other.").to_owned()
        }
        Mode::Async => tr!("The leader says “done” at once.").to_owned(),
        Mode::SemiSync if w == 2 => tr!("“Done” waits for one follower.").to_owned(),
        Mode::Sync
            if matches!(
                run.scenario().settings.ack,
                Ack::Quorum | Ack::InSync { .. }
            ) =>
        {
            tr!("“Done” waits for every follower that still answers.").to_owned()
        }
        Mode::Sync => tr!("“Done” waits for every follower.").to_owned(),
        Mode::Majority => tr!("“Done” waits for a majority.").to_owned(),
        _ => trn!(
            w,
            "“Done” waits for {w} copy.",
            "“Done” waits for {w} copies."
        ),
    }
}

/// Describes a run at its cursor.
pub(crate) struct Narrator<'a> {
    pub run: &'a dyn Run,
    pub index: &'a SceneIndex,
}

impl Narrator<'_> {
    /// The faults in force, and when a write is "done". That is left out while nobody leads, or semi-sync has fallen back to async.
    pub fn faults_and_rule(&self) -> String {
        let has_fallen_back = self
            .run
            .nodes()
            .iter()
            .any(|node| node.up && node.logs.iter().any(|log| log.fallen_back));
        let rule = if has_fallen_back || news::lacks_leader(self.run, self.index) {
            String::new()
        } else {
            ack_rule(self.run)
        };
        sentences(&[news::faults(self.run, self.index), rule])
    }

    /// A sentence about what an operation does, or what it has returned.
    pub fn operation_sentence(&self, op: Option<OpId>) -> String {
        op.and_then(|op| activity::operation_words(self.run, self.index, op))
            .unwrap_or_default()
    }

    pub fn client_name(&self, op: OpId) -> &str {
        self.run.scenario().names.client(op.client)
    }
}
