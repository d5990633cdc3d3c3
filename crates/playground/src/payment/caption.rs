//! The caption of a film (one payment, played slowly): what is about to happen, and in the end the result.
//! The [`Episode`] is the part of the run that is played: from the write to its result.
//! *Rates* are statistics over many runs with the same settings. The *baseline* is the run before the user's last change of
//! settings. The *cursor* is the playback position.

use narration::edited_story::cured_violation_caption;
use narration::{Caption, fault_captions};
use playback::episode::{Episode, is_legacy_round, user_action_times};
use playback::simulation::Simulation;
use playback::violations::violation_at_cursor;
use replication::primitives::ids::OpId;
use replication::run::Run;
use replication::scenario::PlaygroundScene as Scene;
use replication::trace::{Action, Kind};
use run_index::FailoverStep;
use text::language::sentences;
use text::tr;

use super::result_caption::why_guaranteed;
use super::{Ending, PaymentRates, PaymentResult};
use crate::narrator::{Narrator, arrangement_note, describe_ack_rule};
use crate::{Mode, Setup};

/// Whether the caption is still about the episode. In a scenario of release 1.0 or 1.1, the clients go on after it.
pub(crate) fn is_current(run: &dyn Run, episode: Episode) -> bool {
    run.now() <= episode.end || !is_legacy_round(run.scenario())
}

impl Narrator<'_> {
    /// Returns the caption at the cursor. At the end, that is the first of: a lost write, a violation on the screen, a violation that the
    /// user's change has prevented, or the plain result. A remark says how common that is.
    pub(crate) fn film_caption(
        &self,
        simulation: &Simulation,
        episode: Episode,
        violation_caption: Option<Caption>,
        rates: Option<&PaymentRates>,
    ) -> Caption {
        let is_over = episode.end <= self.run.now();
        let Some(result) = is_over.then(|| PaymentResult::from_run(self.run)).flatten() else {
            return violation_caption
                .or_else(|| Some(self.failover_caption(&FailoverStep::at_cursor(self.run)?)))
                .unwrap_or_else(|| self.before_result(episode.scene));
        };
        let how_common = rates.and_then(|rates| rates.describe_frequency(result));
        let has_just_succeeded = self.run.now() == episode.end && is_reliably_fresh(result, rates);
        let (mut caption, remark) = match violation_caption {
            Some(caption) if !result.is_loss() => (caption, how_common),
            _ if has_just_succeeded && let Some(caption) = self.before_and_after(simulation) => (
                caption,
                why_guaranteed(self.run, episode, result).or(how_common),
            ),
            _ => (self.result_caption(episode, result), how_common),
        };
        caption.text = sentences(&[caption.text, remark.unwrap_or_default()]);
        caption
    }

    /// Says what the user's change of settings has cured, if the same read was wrong in the run before that change.
    fn before_and_after(&self, simulation: &Simulation) -> Option<Caption> {
        let baseline = simulation.baseline()?;
        let before = baseline.cached.borrow();
        let old_run = before.run.as_ref();
        // The cursor of the baseline rests at its own result.
        let violation = &old_run.violations()[violation_at_cursor(old_run)?];
        let remaining_violation = None;
        cured_violation_caption(
            (self.run, self.index),
            (old_run, &before.index),
            violation,
            remaining_violation,
        )
    }

    fn before_result(&self, scene: Scene) -> Caption {
        if scene == Scene::LeaderCrashes
            && !self.has_user_acted()
            && let Some(caption) = self.after_failover()
        {
            return caption;
        }
        let text = if self.has_user_acted() {
            self.faults_and_rule()
        } else if scene == Scene::NetworkSplits
            && let Some(progress) = self.split_progress()
        {
            progress.to_owned()
        } else if arrangement_note(self.run.scenario()).is_empty() {
            describe_ack_rule(self.run)
        } else {
            // The note about the delayed write follows, and there is no time to read both.
            String::new()
        };
        let headline = self
            .last_action()
            .unwrap_or_else(|| self.synopsis(scene).to_owned());
        Caption { headline, text }
    }

    fn synopsis(&self, scene: Scene) -> &'static str {
        match (scene, Setup::from_scenario(self.run.scenario()).mode) {
            (Scene::Live, _) => tr!("Alice asks, Bob answers, Carol reads."),
            (Scene::NothingFails, _) => tr!("Alice pays $60, and checks her balance."),
            (Scene::LeaderCrashes, Mode::Leaderless) => {
                tr!("Alice pays $60, and a copy that has it crashes.")
            }
            (Scene::LeaderCrashes, _) => tr!("Alice pays $60, and then her leader crashes."),
            (Scene::FollowerDown, Mode::Leaderless | Mode::MultiLeader) => {
                tr!("A copy is down, and Alice pays $60.")
            }
            (Scene::FollowerDown, _) => tr!("A follower is down, and Alice pays $60."),
            (Scene::NetworkSplits, _) => tr!("The network splits, and Alice pays $60."),
            (Scene::TwoPay, _) => tr!("Alice pays $60 while Bob pays $30."),
            (Scene::TwoReads, _) => tr!("Alice pays $60, and Bob reads twice."),
            (Scene::Chat, _) => tr!("Alice asks, Bob answers, and Carol reads."),
        }
    }

    pub(super) fn has_user_acted(&self) -> bool {
        let scenario = self.run.scenario();
        scenario
            .script
            .iter()
            .any(|entry| scenario.entry_has(entry.entry, "by_hand"))
    }

    /// Describes the latest step of a network split, up to the cursor.
    fn split_progress(&self) -> Option<&'static str> {
        self.run.records()[..self.run.happened()]
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                // Epoch 1 is that of the initial leader.
                Kind::Promoted { epoch: 2.., .. } => {
                    Some(tr!("The other side chooses a new leader."))
                }
                Kind::FellBack { .. } => Some(tr!("Her leader stops waiting, and says “done”.")),
                Kind::Healed { .. } => Some(tr!("The network heals.")),
                _ => None,
            })
    }

    /// Describes the last thing that the user has done, up to the cursor.
    pub(super) fn last_action(&self) -> Option<String> {
        let run = self.run;
        let at = user_action_times(run).filter(|at| *at <= run.now()).max()?;
        fault_captions::describe_fault_at(run, self.index, at).or_else(|| {
            run.records().iter().find_map(|record| match record.kind {
                // Operations that the user has added are numbered from `OpId::SCRIPTED`.
                Kind::Invoked { op, action } if record.at >= at && op.number >= OpId::SCRIPTED => {
                    let who = self.client_name(op);
                    Some(if matches!(action, Action::Write { .. }) {
                        tr!("{who} writes a new value.")
                    } else {
                        tr!("{who} reads.")
                    })
                }
                _ => None,
            })
        })
    }
}

/// Whether the read was right, and not by luck.
fn is_reliably_fresh(result: PaymentResult, rates: Option<&PaymentRates>) -> bool {
    let worst = rates.and_then(PaymentRates::worst);
    result.ending == Ending::Fresh
        && (result.is_guaranteed || worst.is_some_and(|(ending, _)| ending.is_good()))
}
