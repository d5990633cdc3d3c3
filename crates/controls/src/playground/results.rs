//! What an episode gives: a word and a time.

use replication::guarantees::is_guaranteed;
use replication::primitives::ids::{Change, OpId, Version};
use replication::promise::PromiseId;
use replication::run::Run;
use replication::scenario::PlaygroundScene;
use replication::trace::{Action, Kind, Outcome};
use scene::quantity::wait_words;
use serde::{Deserialize, Serialize};
use text::tr;

use super::{Mode, PAYMENT_SEEDS, Playground, RateCache, SITUATIONS};
use crate::playback::episode::{Episode, Finished, SECOND_PAYMENT};
use crate::playback::violations::own_at;

/// How many records a click may simulate to find a seed. The page stands still meanwhile.
const CLICK_RECORDS_MAX: u32 = 20_000;

/// How an episode has ended: the good results, then the failed requests, and then the harm, with the worst last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Verdict {
    /// The read was right.
    Fresh,
    /// The write has survived the crash of a copy that acknowledged it.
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
    /// Only copies that are down have the write.
    Stuck,
    /// One write has overwritten another that it did not know of.
    Conflict,
    /// An acknowledged write is gone.
    Lost,
}

/// The result of an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ModeResult {
    /// How it has ended.
    pub verdict: Verdict,
    /// Whether it has kept a promise that no seed can break.
    pub is_guaranteed: bool,
    /// How long the writer has waited, in microseconds.
    pub wait_us: u64,
}

impl Verdict {
    /// Whether all went well.
    pub fn is_good(self) -> bool {
        self <= Verdict::Both
    }

    /// Whether somebody was told something untrue.
    pub fn is_harm(self) -> bool {
        self >= Verdict::Stale
    }

    /// Its word.
    pub fn word(self) -> &'static str {
        match self {
            Verdict::Fresh => tr!(context: "result of a mode", "fresh"),
            Verdict::Safe => tr!(context: "result of a mode", "safe"),
            Verdict::Paid => tr!(context: "result of a mode", "paid"),
            Verdict::Both => tr!(context: "result of a mode", "both"),
            Verdict::NoRead => tr!(context: "result of a mode", "can’t read"),
            Verdict::Refused => tr!(context: "result of a mode", "refused"),
            Verdict::NoAnswer => tr!(context: "result of a mode", "no answer"),
            Verdict::Stale => tr!(context: "result of a mode", "stale"),
            Verdict::Stuck => tr!(context: "result of a mode", "stuck"),
            Verdict::Conflict => tr!(context: "result of a mode", "conflict"),
            Verdict::Lost => tr!(context: "result of a mode", "lost"),
        }
    }
}

impl Playground {
    /// The result of its run. `None` if that reaches a limit first.
    pub fn result(&self) -> Option<ModeResult> {
        ModeResult::of(self.run().as_ref())
    }

    /// The same with a seed that shows its worst result. It keeps its own seed if that does.
    #[must_use]
    pub fn with_worst_seed(self, cache: &RateCache) -> Self {
        if !SITUATIONS.contains(&self.scene) || !self.actions.is_empty() {
            return self;
        }
        let run = self.run();
        let Some(own) = ModeResult::of(run.as_ref()) else {
            return self;
        };
        let is_worse = |verdict: Verdict| !verdict.is_good() && verdict > own.verdict;
        let seed = match cache.get(&self) {
            Some(rates) => {
                let worst = rates
                    .verdicts
                    .iter()
                    .flatten()
                    .max()
                    .filter(|worst| is_worse(**worst));
                worst.and_then(|worst| {
                    rates
                        .verdicts
                        .iter()
                        .position(|verdict| *verdict == Some(*worst))
                })
            }
            None if own.is_guaranteed || !own.verdict.is_good() => None,
            // A click does not wait for the worker.
            None => {
                let seeds = PAYMENT_SEEDS.min(CLICK_RECORDS_MAX / run.records().len() as u32);
                (0..seeds).position(|seed| {
                    self.with_seed(seed.into())
                        .result()
                        .is_some_and(|other| is_worse(other.verdict))
                })
            }
        };
        self.with_seed(seed.map_or(self.seed, |seed| seed as u64))
    }

    /// The cheapest mode that loses and overwrites nothing here, and that also survives a crash. Another kind of
    /// replication is the dearest change.
    pub fn safer_mode(&self) -> Option<Mode> {
        let cost = |mode: Mode| {
            let other = self.in_mode(mode);
            let (here, crash) = (
                other.result()?,
                other.in_scene(PlaygroundScene::LeaderCrashes).result()?,
            );
            let is_chance =
                matches!(here.verdict, Verdict::Safe | Verdict::Both) && !here.is_guaranteed;
            (!here.verdict.is_harm() && !is_chance && crash.is_guaranteed)
                .then_some((mode.kind() != self.setup.mode.kind(), crash.wait_us))
        };
        let others = Mode::ALL
            .into_iter()
            .filter(|mode| *mode != self.setup.mode);
        others
            .filter_map(|mode| Some((mode, cost(mode)?)))
            .min_by_key(|(_, cost)| *cost)
            .map(|(mode, _)| mode)
    }
}

impl ModeResult {
    /// The result of a round that is known to its end, wherever its cursor is.
    pub fn of(run: &dyn Run) -> Option<ModeResult> {
        let episode = Episode::of(run)?;
        let verdict = verdict(run, episode);
        let promise = match verdict {
            Verdict::Fresh => Some(tested_promise(episode)),
            Verdict::Safe => Some(PromiseId::NoAckedWriteLost),
            Verdict::Both => Some(PromiseId::NoSilentOverwrite),
            _ => None,
        };
        let client = episode.test.unwrap_or(episode.write).client;
        Some(ModeResult {
            verdict,
            is_guaranteed: promise
                .is_some_and(|promise| is_guaranteed(run.scenario(), promise, client)),
            wait_us: Finished::of(run, episode.write)?.took_us(),
        })
    }

    /// Whether an acknowledged write is gone, or out of reach.
    pub fn is_loss(self) -> bool {
        self.verdict > Verdict::Stale
    }

    /// The word and the time, for screen readers.
    pub fn sentence(self) -> String {
        tr!(
            "Result: {word}. The writer waits {time}.",
            word = self.verdict.word(),
            time = wait_words(self.wait_us)
        )
    }
}

/// The promise that an episode's read tests.
pub(super) fn tested_promise(episode: Episode) -> PromiseId {
    let is_writer = episode
        .test
        .is_none_or(|read| read.client == episode.write.client);
    match episode.scene {
        PlaygroundScene::Chat => PromiseId::ConsistentPrefix,
        _ if is_writer => PromiseId::ReadYourWrites,
        _ => PromiseId::MonotonicReads,
    }
}

/// The first write of an episode that was not acknowledged.
pub(super) fn failed_write(run: &dyn Run, episode: Episode) -> Option<OpId> {
    let second =
        (episode.scene == PlaygroundScene::TwoPay && !episode.is_own()).then_some(SECOND_PAYMENT);
    [episode.write]
        .into_iter()
        .chain(second)
        .find(|op| Finished::of(run, *op).is_none_or(|op| !op.is_written()))
}

fn verdict(run: &dyn Run, episode: Episode) -> Verdict {
    let is_scene = |scene| episode.scene == scene && !episode.is_own();
    let outcome = |op| Finished::of(run, op).map(|op| op.outcome);
    let has_failed = |read: &OpId| outcome(*read) != Some(Outcome::Answered);
    match failed_write(run, episode).map(outcome) {
        Some(Some(Outcome::Refused)) => return Verdict::Refused,
        Some(_) => return Verdict::NoAnswer,
        None => {}
    }
    if let Some(loss) = episode.loss(run) {
        let is_lost = run.all_violations()[loss].promise == PromiseId::NoAckedWriteLost;
        return if is_lost {
            Verdict::Lost
        } else {
            Verdict::Conflict
        };
    }
    let is_wrong =
        |read| Finished::of(run, read).is_some_and(|read| own_at(run, read.end).is_some());
    let holders = Holders::of(run, episode);
    match episode.test {
        _ if !holders.is_on_a_running_copy() && holders.at_end != 0 => Verdict::Stuck,
        _ if own_at(run, episode.end).is_some() => Verdict::Stale,
        Some(read) if read.number >= OpId::SCRIPTED && has_failed(&read) => Verdict::NoRead,
        _ if holders.has_lost_one => Verdict::Safe,
        Some(read) if has_failed(&read) => Verdict::NoRead,
        Some(read) if is_wrong(read) => Verdict::Stale,
        _ if is_scene(PlaygroundScene::TwoPay) => Verdict::Both,
        Some(read)
            if read.number >= OpId::SCRIPTED
                || !is_scene(PlaygroundScene::NetworkSplits)
                    && !is_scene(PlaygroundScene::FollowerDown) =>
        {
            Verdict::Fresh
        }
        _ => Verdict::Paid,
    }
}

/// If two pay at once: whether a payer sends a new balance, and not the amount to subtract.
pub(super) fn reads_then_writes(run: &dyn Run) -> bool {
    run.records().iter().any(|record| {
        matches!(
            record.kind,
            Kind::Invoked {
                op: SECOND_PAYMENT,
                action: Action::Write {
                    change: Change::Set(_),
                    ..
                }
            }
        )
    })
}

/// The copies that have got an episode's write, as bits.
#[derive(Default)]
pub(super) struct Holders {
    pub when_done: u16,
    at_end: u16,
    /// All copies that are down at the end.
    down: u16,
    /// Whether its leader has crashed since "done" or, without a leader, a copy that had it then.
    has_lost_one: bool,
}

impl Holders {
    pub fn is_on_a_running_copy(&self) -> bool {
        self.at_end & !self.down != 0
    }

    pub fn of(run: &dyn Run, episode: Episode) -> Holders {
        let (mut holders, mut own, mut answerable) = (Holders::default(), None, 0);
        for record in run
            .records()
            .iter()
            .take_while(|record| record.at <= episode.end)
        {
            match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                } if op == episode.write => own = Some(write),
                Kind::Appended {
                    node,
                    write: Some(write),
                    ..
                }
                | Kind::Stored { node, write, .. }
                | Kind::HintKept { node, write, .. }
                    if own == Some(write) =>
                {
                    holders.at_end |= node.bit()
                }
                Kind::Acknowledged {
                    node, op, version, ..
                } if op == episode.write => {
                    holders.when_done = holders.at_end;
                    answerable = if matches!(version, Version::Log(_)) {
                        node.bit()
                    } else {
                        holders.at_end
                    };
                }
                Kind::Crashed { node, disk_lost } => {
                    if disk_lost {
                        holders.at_end &= !node.bit();
                    }
                    holders.down |= node.bit();
                    holders.has_lost_one |= answerable & node.bit() != 0;
                }
                Kind::Restarted { node } => holders.down &= !node.bit(),
                _ => {}
            }
        }
        holders
    }
}
