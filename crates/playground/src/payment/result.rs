//! Classifies the result of one payment, and measures its write latency. The [`Episode`] is the part of the run from write to result.
//!
//! A *payment* is one write by Alice and the reads after it. In two variants, Bob pays too, or they chat instead.
//! A *round* is one scenario that the playground generates. A *promise*
//! is a consistency guarantee.

use narration::quantity::rounded_duration;
use playback::episode::{Episode, FinishedOperation, SECOND_PAYMENT};
use playback::violations::violation_at;
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::{Change, OpId};
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::PlaygroundScene;
use replication::trace::{Action, Kind, Outcome};
use serde::{Deserialize, Serialize};
use text::tr;

use super::Holders;
use crate::Playground;

/// How an episode has ended: the good results, then the failed requests, and then the harm, with the worst last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Ending {
    /// The read was right.
    Fresh,
    /// The write has survived the crash of a replica that acknowledged it.
    Safe,
    /// The write was acknowledged.
    Paid,
    /// Both payments count.
    Both,
    /// The write was acknowledged, but the read failed.
    NoRead,
    /// A write was refused.
    Refused,
    /// A write timed out. It may still take effect.
    NoAnswer,
    /// The read broke a promise.
    Stale,
    /// Only replicas that are down have the write.
    Stuck,
    /// One write has overwritten another that it did not know of.
    Conflict,
    /// An acknowledged write is gone.
    Lost,
}

/// The result of an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PaymentResult {
    /// How the episode has ended.
    pub ending: Ending,
    /// Whether the ending is good because the settings guarantee a promise, so that no other seed could break it.
    pub is_guaranteed: bool,
    /// How long the writer has waited, in microseconds.
    pub wait_us: u64,
}

impl Ending {
    /// Whether all went well.
    pub fn is_good(self) -> bool {
        self <= Ending::Both
    }

    /// Whether somebody was told something untrue.
    pub fn is_harm(self) -> bool {
        self >= Ending::Stale
    }

    /// The word on the screen.
    pub fn label(self) -> &'static str {
        match self {
            Ending::Fresh => tr!(context: "result of a mode", "fresh"),
            Ending::Safe => tr!(context: "result of a mode", "safe"),
            Ending::Paid => tr!(context: "result of a mode", "paid"),
            Ending::Both => tr!(context: "result of a mode", "both"),
            Ending::NoRead => tr!(context: "result of a mode", "can’t read"),
            Ending::Refused => tr!(context: "result of a mode", "refused"),
            Ending::NoAnswer => tr!(context: "result of a mode", "no answer"),
            Ending::Stale => tr!(context: "result of a mode", "stale"),
            Ending::Stuck => tr!(context: "result of a mode", "stuck"),
            Ending::Conflict => tr!(context: "result of a mode", "conflict"),
            Ending::Lost => tr!(context: "result of a mode", "lost"),
        }
    }
}

impl Playground {
    /// Runs the payment, and returns its result. `None` if the run reaches a limit first.
    pub fn result(&self) -> Option<PaymentResult> {
        PaymentResult::from_run(self.run().as_ref())
    }
}

impl PaymentResult {
    /// The result of a round that is simulated to its end, wherever its cursor is.
    pub fn from_run(run: &dyn Run) -> Option<PaymentResult> {
        let episode = Episode::from_run(run)?;
        let ending = ending(run, episode);
        let promise = match ending {
            Ending::Fresh => Some(tested_promise(episode)),
            Ending::Safe => Some(Promise::NoAckedWriteLost),
            Ending::Both => Some(Promise::NoSilentOverwrite),
            _ => None,
        };
        // The deciding read is the last one that can violate a promise.
        let client = episode.deciding_read.unwrap_or(episode.write).client;
        Some(PaymentResult {
            ending,
            is_guaranteed: promise
                .is_some_and(|promise| is_guaranteed(run.scenario(), promise, client)),
            wait_us: FinishedOperation::find(run, episode.write)?.latency_us(),
        })
    }

    /// Whether an acknowledged write is gone, or out of reach.
    pub fn is_loss(self) -> bool {
        // `Ending` is ordered from good to bad, and a stale read is the worst result that loses nothing.
        self.ending > Ending::Stale
    }

    /// The word and the time, for screen readers.
    pub fn sentence(self) -> String {
        tr!(
            "Result: {word}. The writer waits {time}.",
            word = self.ending.label(),
            time = rounded_duration(self.wait_us)
        )
    }
}

/// The promise that an episode's read tests.
pub(super) fn tested_promise(episode: Episode) -> Promise {
    let is_writer = episode
        .deciding_read
        .is_none_or(|read| read.client == episode.write.client);
    match episode.scene {
        PlaygroundScene::Chat => Promise::ConsistentPrefix,
        _ if is_writer => Promise::ReadYourWrites,
        _ => Promise::MonotonicReads,
    }
}

/// The first write of an episode that was not acknowledged.
pub(super) fn failed_write(run: &dyn Run, episode: Episode) -> Option<OpId> {
    let second = (episode.scene == PlaygroundScene::TwoPay && !episode.is_user_write())
        .then_some(SECOND_PAYMENT);
    [episode.write]
        .into_iter()
        .chain(second)
        .find(|op| FinishedOperation::find(run, *op).is_none_or(|op| !op.is_acknowledged_write()))
}

fn ending(run: &dyn Run, episode: Episode) -> Ending {
    let outcome = |op| FinishedOperation::find(run, op).map(|op| op.outcome);
    if let Some(write) = failed_write(run, episode) {
        return match outcome(write) {
            Some(Outcome::Refused) => Ending::Refused,
            _ => Ending::NoAnswer,
        };
    }
    if let Some(loss) = episode.lost_write_violation(run) {
        return match run.violations()[loss].promise {
            Promise::NoAckedWriteLost => Ending::Lost,
            _ => Ending::Conflict,
        };
    }
    let holders = Holders::from_run(run, episode);
    let is_scene = |scene| episode.scene == scene && !episode.is_user_write();
    let is_about_paying =
        is_scene(PlaygroundScene::NetworkSplits) || is_scene(PlaygroundScene::FollowerDown);
    let is_by_user = |read: OpId| read.number >= OpId::SCRIPTED;
    let has_failed = |read| outcome(read) != Some(Outcome::Answered);
    let is_wrong = |read| {
        FinishedOperation::find(run, read).is_some_and(|read| violation_at(run, read.end).is_some())
    };
    match episode.deciding_read {
        _ if holders.is_out_of_reach() => Ending::Stuck,
        _ if violation_at(run, episode.end).is_some() => Ending::Stale,
        Some(read) if is_by_user(read) && has_failed(read) => Ending::NoRead,
        _ if holders.acknowledger_crashed => Ending::Safe,
        Some(read) if has_failed(read) => Ending::NoRead,
        Some(read) if is_wrong(read) => Ending::Stale,
        _ if is_scene(PlaygroundScene::TwoPay) => Ending::Both,
        Some(read) if is_by_user(read) || !is_about_paying => Ending::Fresh,
        _ => Ending::Paid,
    }
}

/// If two pay at once: whether a payer sends a new balance, and not the amount to subtract.
pub(crate) fn reads_then_writes(run: &dyn Run) -> bool {
    run.records().iter().any(|record| {
        matches!(record.kind, Kind::Invoked { op: SECOND_PAYMENT, action }
            if matches!(action, Action::Write { change: Change::Set(_), .. }))
    })
}
