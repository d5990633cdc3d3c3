//! The sentences above the playground: one while an episode plays, and one for its result. The smaller line gives the rule
//! or the cause.

use replication::primitives::ids::OpId;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::scenario::{Ack, PlaygroundScene as Scene};
use replication::trace::{Action, Kind, MessageKind, Outcome};
use scene::narration::{activity, news, retold};
use scene::quantity::wait_words;
use scene::{Caption, SceneIndex};
use text::language::sentences;
use text::{tr, trn};

use super::results::{Holders, failed_write, reads_then_writes, tested_promise};
use super::summary::frequency;
use super::{Mode, ModeResult, Rates, Setup, Verdict, harm, why_kept};
use crate::playback::episode::{Episode, Finished, action_times};
use crate::playback::simulation::Simulation;
use crate::playback::violations::lit_here;

/// What to say at the cursor. `lit` is the violation that is highlighted. With `rates`, a result says how common it is.
pub fn caption(
    simulation: &Simulation,
    lit: Option<&AnyViolation>,
    rates: Option<&Rates>,
) -> Caption {
    let cached = simulation.cached();
    let narrator = Narrator {
        run: cached.run.as_ref(),
        index: &cached.index,
        mode: Setup::of(cached.run.scenario()).mode,
    };
    let (run, index) = (narrator.run, narrator.index);
    if let Some(own) = scene::figure_caption(run, index) {
        return own;
    }
    // In a round of 1.0 or 1.1, people go on after the episode.
    let episode = cached
        .episode
        .filter(|episode| run.now() <= episode.end || Scene::of_released(run.scenario()).is_none());
    let result = episode
        .filter(|episode| episode.end <= run.now())
        .and_then(|episode| Some((episode, ModeResult::of(run)?)));
    let is_loss = result.is_some_and(|(_, result)| result.is_loss());
    let (headline, text) = if let Some(violation) = lit
        .or_else(|| scene::fresh_harm(run, index))
        .filter(|_| !is_loss)
    {
        (
            harm::headline(run, index, violation),
            harm::cause(run, index, violation).unwrap_or_default(),
        )
    } else if let Some(answer) = answer(simulation, rates) {
        return answer;
    } else if let Some((episode, result)) = result {
        narrator.result(episode, result)
    } else if let Some(episode) = episode {
        (
            narrator
                .last_action()
                .unwrap_or_else(|| narrator.plan(episode.scene).to_owned()),
            if narrator.has_own_faults() {
                narrator.state()
            } else {
                narrator
                    .split_news()
                    .filter(|_| episode.scene == Scene::NetworkSplits)
                    .map_or_else(|| rule(run), str::to_owned)
            },
        )
    } else {
        (
            narrator.operation(activity::current_operation(run, index)),
            narrator.state(),
        )
    };
    let how_common = result
        .zip(rates)
        .and_then(|((_, result), rates)| frequency(result, rates));
    Caption {
        headline,
        text: sentences(&[text, how_common.unwrap_or_default()]),
    }
}

/// At a right read that was wrong before the visitor's change: what the change has done, unless chance may have done it.
fn answer(simulation: &Simulation, rates: Option<&Rates>) -> Option<Caption> {
    let cached = simulation.cached();
    let (baseline, episode) = (simulation.baseline()?, cached.episode?);
    let earlier = baseline.cached.borrow();
    let (run, before) = (cached.run.as_ref(), earlier.run.as_ref());
    let result = ModeResult::of(run)
        .filter(|result| result.verdict == Verdict::Fresh && run.now() == episode.end)?;
    if !result.is_guaranteed && !rates?.worst()?.0.is_good() {
        return None;
    }
    let violation = &before.all_violations()[lit_here(before)?];
    let mut answer = retold::answer(
        (run, &cached.index),
        (before, &earlier.index),
        violation,
        None,
    )?;
    answer.text = sentences(&[
        answer.text,
        reason(run, episode, result)
            .or_else(|| frequency(result, rates?))
            .unwrap_or_default(),
    ]);
    Some(answer)
}

/// When a write is "done" in this round.
pub fn rule(run: &dyn Run) -> String {
    let Setup { mode, w, .. } = Setup::of(run.scenario());
    match mode {
        Mode::MultiLeader if w == 1 => {
            tr!("A leader says “done” without waiting for the other.").to_owned()
        }
        Mode::Async => tr!("“Done” waits for nobody.").to_owned(),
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

/// Why a read was right, if there is more to say than the rule.
fn reason(run: &dyn Run, episode: Episode, result: ModeResult) -> Option<String> {
    match (Setup::of(run.scenario()).mode, tested_promise(episode)) {
        _ if !result.is_guaranteed => None,
        (Mode::Leaderless, PromiseId::ReadYourWrites) => Some(tr!("Every read meets the write.")),
        (mode, PromiseId::ConsistentPrefix) => why_kept(mode, PromiseId::ConsistentPrefix),
        _ => None,
    }
    .map(str::to_owned)
}

struct Narrator<'a> {
    run: &'a dyn Run,
    index: &'a SceneIndex,
    mode: Mode,
}

impl Narrator<'_> {
    fn plan(&self, scene: Scene) -> &'static str {
        match (scene, self.mode) {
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

    fn has_own_faults(&self) -> bool {
        let scenario = self.run.scenario();
        scenario
            .script
            .iter()
            .any(|entry| scenario.entry_has(entry.entry, "by_hand"))
    }

    /// The latest step of a split, up to the cursor.
    fn split_news(&self) -> Option<&'static str> {
        self.run.records()[..self.run.happened()]
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Promoted { epoch: 2.., .. } => {
                    Some(tr!("The other side chooses a new leader."))
                }
                Kind::FellBack { .. } => Some(tr!("Her leader stops waiting, and says “done”.")),
                Kind::Healed { .. } => Some(tr!("The network heals.")),
                _ => None,
            })
    }

    /// The last thing that the visitor has done, up to the cursor.
    fn last_action(&self) -> Option<String> {
        let run = self.run;
        let at = action_times(run).filter(|at| *at <= run.now()).max()?;
        news::fault_at(run, self.index, at).or_else(|| {
            run.records().iter().find_map(|record| match record.kind {
                Kind::Invoked { op, action } if record.at >= at && op.number >= OpId::SCRIPTED => {
                    let who = self.name(op);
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

    fn result(&self, episode: Episode, result: ModeResult) -> (String, String) {
        let (run, index, who) = (self.run, self.index, self.name(episode.write));
        let (time, seen) = (wait_words(result.wait_us), self.operation(episode.read));
        let is_payment = !episode.is_own() && episode.scene != Scene::Chat;
        let last_op = Finished::of(run, episode.read.unwrap_or(episode.write));
        let has_later_fault = action_times(run).max() > last_op.map(|op| op.end);
        let ends_with_own_read = !has_later_fault
            && episode
                .read
                .is_some_and(|read| read.number >= OpId::SCRIPTED);
        let copies = Holders::of(run, episode).when_done.count_ones();
        let had_it = trn!(
            copies,
            "Only one copy had it when it was “done”.",
            "{copies} copies had it when it was “done”."
        );
        let has_fallen_back = is_payment
            && episode.scene == Scene::NetworkSplits
            && run.records().iter().any(|record| {
                matches!(record.kind, Kind::FellBack { .. })
                    && record.at <= episode.start.after_us(result.wait_us)
            });
        match result.verdict {
            Verdict::Lost => {
                let headline = if is_payment {
                    tr!("{who}’s payment is lost for good.")
                } else {
                    tr!("A write that was “done” is lost for good.").to_owned()
                };
                (
                    headline,
                    if has_fallen_back {
                        tr!(
                            "After {time}, the leader said “done” alone. The new leader never got it."
                        )
                    } else if copies > 1 || episode.scene == Scene::NetworkSplits {
                        tr!("The others chose a new leader, which never got it.").to_owned()
                    } else {
                        had_it
                    },
                )
            }
            Verdict::Stuck => (
                tr!("Only copies that are down have {who}’s write."),
                news::faults(run, index),
            ),
            _ if ends_with_own_read
                && !result.is_loss()
                && (result.verdict, episode.test) != (Verdict::Fresh, episode.read) =>
            {
                (seen, news::faults(run, index))
            }
            Verdict::Safe => {
                let headline = if is_payment {
                    tr!("{who}’s payment is safe.")
                } else {
                    tr!("{who}’s write is safe.")
                };
                (
                    headline,
                    sentences(&[
                        &*had_it,
                        if news::lacks_leader(run, index) {
                            tr!("Nobody leads.")
                        } else {
                            ""
                        },
                    ]),
                )
            }
            Verdict::Conflict if is_payment && episode.scene == Scene::TwoPay => (
                tr!("One payment overwrites the other.").to_owned(),
                sentences(&[
                    if reads_then_writes(run) {
                        tr!("Both read $100, and then wrote a new balance.")
                    } else {
                        tr!("Each leader subtracted from its own $100.")
                    },
                    tr!("$10 should be left."),
                ]),
            ),
            Verdict::Conflict => (
                tr!("One write overwrites another.").to_owned(),
                news::conflict_words(run, index).unwrap_or_default(),
            ),
            _ if let Some(fault) = self.last_action().filter(|_| has_later_fault) => {
                (fault, self.state())
            }
            Verdict::NoRead | Verdict::Refused | Verdict::NoAnswer => {
                let op = failed_write(run, episode)
                    .or(episode.test)
                    .unwrap_or(episode.write);
                let who = self.name(op);
                let headline = match Finished::of(run, op).map(|op| op.outcome) {
                    Some(Outcome::Refused | Outcome::PositionLost) => {
                        tr!("{who}’s request is refused.")
                    }
                    _ if result.verdict == Verdict::NoRead => tr!("{who} can’t read."),
                    _ => tr!("{who} gets no answer."),
                };
                let is_sent_away = run.records().iter().any(|record| matches!(record.kind, Kind::Sent { message: MessageKind::NotLeader, carries, .. } if carries.op == Some(op)));
                let cause = if is_sent_away {
                    tr!("It went to a copy that no longer leads.").to_owned()
                } else if result.verdict == Verdict::NoAnswer {
                    // The scene's own fault is in its name.
                    let state = if self.has_own_faults() {
                        self.state()
                    } else {
                        rule(run)
                    };
                    // That would contradict a stage on which no copy has the write.
                    let is_held =
                        op != episode.write || Holders::of(run, episode).is_on_a_running_copy();
                    sentences(&[
                        &*state,
                        if is_held {
                            tr!("The write may still take effect.")
                        } else {
                            ""
                        },
                    ])
                } else if op == episode.write {
                    self.state()
                } else if let r @ 2.. = Setup::of(run.scenario()).r {
                    sentences(&[
                        news::faults(run, index),
                        trn!(
                            r,
                            "A read waits for {r} copy.",
                            "A read waits for {r} copies."
                        ),
                    ])
                } else {
                    news::faults(run, index)
                };
                (headline, cause)
            }
            Verdict::Paid
                if is_payment
                    && (episode.scene, self.mode) == (Scene::NetworkSplits, Mode::MultiLeader)
                    && !run.scenario().structure.has_one_log()
                    && action_times(run).next().is_none() =>
            {
                (
                    tr!("{who} has paid, in {time}."),
                    tr!("Each side had a leader. The other side got the payment later.").to_owned(),
                )
            }
            Verdict::Paid if is_payment => (tr!("{who} has paid, in {time}."), self.state()),
            Verdict::Paid => (tr!("{who}’s write was “done” in {time}."), self.state()),
            Verdict::Both => {
                let cause = if run.scenario().structure.has_one_log() {
                    tr!(
                        "The leader subtracts each one itself. Reading and then writing would lose one here too."
                    )
                } else {
                    &seen
                };
                (tr!("Both payments are kept.").to_owned(), cause.to_owned())
            }
            Verdict::Fresh => (
                seen,
                reason(run, episode, result).unwrap_or_else(|| self.state()),
            ),
            Verdict::Stale => (seen, self.state()),
        }
    }

    /// The faults in force, and the rule while a leader follows it.
    fn state(&self) -> String {
        let has_fallen_back = self
            .run
            .nodes()
            .iter()
            .any(|node| node.up && node.logs.iter().any(|log| log.fallen_back));
        let rule = if has_fallen_back || news::lacks_leader(self.run, self.index) {
            String::new()
        } else {
            rule(self.run)
        };
        sentences(&[news::faults(self.run, self.index), rule])
    }

    fn operation(&self, op: Option<OpId>) -> String {
        op.and_then(|op| activity::operation_words(self.run, self.index, op))
            .unwrap_or_default()
    }

    fn name(&self, op: OpId) -> &str {
        self.run.scenario().names.client(op.client)
    }
}
