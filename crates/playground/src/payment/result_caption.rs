//! The caption at the end of a payment's playback: a headline with the result, and a line with its cause.
//! The [`Episode`] is the part of the run from the write to its result. On the screen, “done” means acknowledged.

use narration::quantity::rounded_duration;
use narration::{Caption, fault_captions};
use playback::episode::{Episode, FinishedOperation, user_action_times};
use replication::measure::outage::Outages;
use replication::primitives::ids::OpId;
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::{PlaygroundScene as Scene, Winner};
use replication::trace::{Kind, MessageKind, Outcome};
use text::language::sentences;
use text::{tr, trn};

use super::counterexample::why_kept;
use super::result::{failed_write, reads_then_writes, tested_promise};
use super::{Ending, Holders, PaymentResult};
use crate::narrator::{Narrator, describe_ack_rule};
use crate::setup::{Mode, Setup, quorums_overlap};

type HeadlineAndCause = (String, String);

impl Narrator<'_> {
    /// Returns the caption for a result. It reports the first of these that applies: a loss, the user's own read, a write that
    /// has survived, the user's last fault, and then any other ending.
    pub(super) fn result_caption(&self, episode: Episode, result: PaymentResult) -> Caption {
        let Narrator { run, index } = *self;
        let last_operation =
            FinishedOperation::find(run, episode.last_read.unwrap_or(episode.write));
        let ends_with_fault =
            user_action_times(run).any(|at| last_operation.is_none_or(|op| at > op.end));
        // Operations that the user has added are numbered from `OpId::SCRIPTED`.
        let ends_with_user_read = !ends_with_fault
            && episode
                .last_read
                .is_some_and(|read| read.number >= OpId::SCRIPTED);
        // The last read may be by another client than the writer. Such a read tests no guarantee, so it does not decide the result.
        let read_is_the_result =
            result.ending == Ending::Fresh && episode.deciding_read == episode.last_read;
        let who = self.client_name(episode.write);
        let read_sentence = self.operation_sentence(episode.last_read);
        let (headline, text) = match result.ending {
            Ending::Lost => self.describe_loss(episode, result),
            Ending::Conflict => self.describe_conflict(episode),
            Ending::Stuck => (
                tr!("Only copies that are down have {who}’s write."),
                fault_captions::describe_faults(run, index),
            ),
            _ if ends_with_user_read && !read_is_the_result => {
                (read_sentence, fault_captions::describe_faults(run, index))
            }
            Ending::Safe => self.describe_survival(episode),
            _ if ends_with_fault && let Some(fault) = self.last_action() => {
                (fault, self.faults_and_rule())
            }
            Ending::NoRead | Ending::Refused | Ending::NoAnswer => {
                self.describe_failure(episode, result.ending)
            }
            Ending::Paid => self.describe_payment(episode, result),
            Ending::Both => {
                let cause = if run.scenario().structure.has_one_log() {
                    tr!(
                        "The leader subtracts each one itself. Reading and then writing would lose one here too."
                    )
                } else {
                    &read_sentence
                };
                (tr!("Both payments are kept.").to_owned(), cause.to_owned())
            }
            Ending::Fresh | Ending::Stale => (
                read_sentence,
                why_guaranteed(run, episode, result).unwrap_or_else(|| self.faults_and_rule()),
            ),
        };
        Caption { headline, text }
    }

    fn describe_loss(&self, episode: Episode, result: PaymentResult) -> HeadlineAndCause {
        let who = self.client_name(episode.write);
        let headline = if is_payment(episode) {
            tr!("{who}’s payment is lost for good.")
        } else {
            tr!("A write that was “done” is lost for good.").to_owned()
        };
        let is_split = episode.scene == Scene::NetworkSplits;
        let acked_at = episode.start.after_us(result.wait_us);
        let mut records = self.run.records().iter();
        let fell_back_to_async = records
            .any(|record| matches!(record.kind, Kind::FellBack { .. }) && record.at <= acked_at);
        // How many replicas had the write when it was acknowledged.
        let copies = Holders::from_run(self.run, episode).at_ack.count_ones();
        // Epoch 1 is that of the initial leader.
        let has_new_leader = self.run.records()[..self.run.happened()]
            .iter()
            .any(|record| matches!(record.kind, Kind::Promoted { epoch: 2.., .. }));
        let cause = if is_split && is_payment(episode) && fell_back_to_async {
            let time = rounded_duration(result.wait_us);
            tr!("After {time}, the leader said “done” alone. The new leader never got it.")
        } else if (is_split || copies > 1) && has_new_leader {
            tr!("The others chose a new leader, which never got it.").to_owned()
        } else {
            describe_holders(copies)
        };
        (headline, cause)
    }

    fn describe_conflict(&self, episode: Episode) -> HeadlineAndCause {
        if !is_payment(episode) || episode.scene != Scene::TwoPay {
            let cause =
                fault_captions::describe_last_conflict(self.run, self.index).unwrap_or_default();
            return (tr!("One write overwrites another.").to_owned(), cause);
        }
        let cause = if reads_then_writes(self.run) {
            tr!("Both read $100, and then wrote a new balance.")
        } else {
            tr!("Each leader subtracted from its own $100.")
        };
        let headline = match self.run.scenario().settings.options.winner {
            // This rule keeps the losing write in a tree of revisions, so it is only hidden.
            Winner::Edit => tr!("One payment hides the other."),
            _ => tr!("One payment overwrites the other."),
        };
        let cause = sentences(&[cause, tr!("$10 should be left.")]);
        (headline.to_owned(), cause)
    }

    fn describe_survival(&self, episode: Episode) -> HeadlineAndCause {
        let who = self.client_name(episode.write);
        let mut headline = if is_payment(episode) {
            tr!("{who}’s payment is safe.")
        } else {
            tr!("{who}’s write is safe.")
        };
        let mut cause = describe_holders(Holders::from_run(self.run, episode).at_ack.count_ones());
        let is_unanswered = |read: &OpId| {
            FinishedOperation::find(self.run, *read)
                .is_none_or(|read| read.outcome != Outcome::Answered)
        };
        let mut reads = episode.deciding_read.into_iter().chain(episode.last_read);
        if let Some(read) = reads.find(is_unanswered) {
            headline = tr!("{who} can’t read.", who = self.client_name(read));
            cause = sentences(&[tr!("The write is not lost."), &cause]);
        }
        let mut outages = Outages::default();
        outages.observe(self.run.records(), Some(self.run.scenario()));
        let is_blocked = (outages.all().last()).is_some_and(|outage| outage.until.is_none());
        let outage = match fault_captions::describe_missing_leader(self.run, self.index) {
            "" if is_blocked => tr!("But new writes are blocked."),
            vacancy => vacancy,
        };
        (headline, sentences(&[&*cause, outage]))
    }

    fn describe_payment(&self, episode: Episode, result: PaymentResult) -> HeadlineAndCause {
        let (who, time) = (
            self.client_name(episode.write),
            rounded_duration(result.wait_us),
        );
        if !is_payment(episode) {
            let headline = tr!("{who}’s write was “done” in {time}.");
            return (headline, self.faults_and_rule());
        }
        let round = self.run.scenario();
        let has_independent_leaders =
            Setup::from_scenario(round).mode == Mode::MultiLeader && !round.structure.has_one_log();
        let is_plain_split =
            episode.scene == Scene::NetworkSplits && user_action_times(self.run).next().is_none();
        let cause = if is_plain_split && has_independent_leaders {
            tr!("Each side had a leader. The other side got the payment later.").to_owned()
        } else {
            self.faults_and_rule()
        };
        (tr!("{who} has paid, in {time}."), cause)
    }

    fn describe_failure(&self, episode: Episode, ending: Ending) -> HeadlineAndCause {
        let Narrator { run, index } = *self;
        let op = failed_write(run, episode)
            .or(episode.deciding_read)
            .unwrap_or(episode.write);
        let who = self.client_name(op);
        let headline = match FinishedOperation::find(run, op).map(|op| op.outcome) {
            Some(Outcome::Refused | Outcome::PositionLost) => tr!("{who}’s request is refused."),
            _ if ending == Ending::NoRead => tr!("{who} can’t read."),
            _ => tr!("{who} gets no answer."),
        };
        let met_old_leader = run.records().iter().any(|record| match record.kind {
            Kind::Sent {
                message, carries, ..
            } => message == MessageKind::NotLeader && carries.op == Some(op),
            _ => false,
        });
        let cause = if met_old_leader {
            tr!("It went to a copy that no longer leads.").to_owned()
        } else if ending == Ending::NoAnswer {
            self.why_no_answer(episode, op)
        } else if op == episode.write {
            self.faults_and_rule()
        } else if let r @ 2.. = Setup::from_scenario(run.scenario()).r {
            let quorum = trn!(
                r,
                "A read waits for {r} copy.",
                "A read waits for {r} copies."
            );
            sentences(&[fault_captions::describe_faults(run, index), quorum])
        } else {
            fault_captions::describe_faults(run, index)
        };
        (headline, cause)
    }

    fn why_no_answer(&self, episode: Episode, write: OpId) -> String {
        // A fault that is not the user's is already named on the situation's button.
        let cause = if self.has_user_acted() {
            self.faults_and_rule()
        } else {
            describe_ack_rule(self.run)
        };
        if write == episode.write && !Holders::from_run(self.run, episode).is_on_a_running_copy() {
            return cause;
        }
        sentences(&[&*cause, tr!("The write may still take effect.")])
    }
}

/// Explains why a read was right, if there is more to say than the acknowledgement rule.
pub(super) fn why_guaranteed(
    run: &dyn Run,
    episode: Episode,
    result: PaymentResult,
) -> Option<String> {
    let round = run.scenario();
    match tested_promise(episode) {
        _ if !result.is_guaranteed => None,
        Promise::ReadYourWrites if quorums_overlap(round) == Some(true) => {
            Some(tr!("Every read meets the write."))
        }
        promise @ Promise::ConsistentPrefix => why_kept(round, promise, episode.last_read?.client),
        _ => None,
    }
    .map(str::to_owned)
}

/// Whether the episode's write is Alice's payment, and not her question or a write that the user has added.
fn is_payment(episode: Episode) -> bool {
    !episode.is_user_write() && episode.scene != Scene::Chat
}

fn describe_holders(copies: u32) -> String {
    trn!(
        copies,
        "Only one copy had it when it was “done”.",
        "{copies} copies had it when it was “done”."
    )
}
