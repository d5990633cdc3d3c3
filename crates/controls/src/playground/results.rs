//! What an episode gives: a word and a time.

use replication::guarantees::is_guaranteed;
use replication::primitives::ids::OpId;
use replication::promise::PromiseId;
use replication::run::Run;
use replication::scenario::{PlaygroundScene, ProtocolKind};
use replication::trace::{Action, Kind, Outcome};
use scene::quantity::wait_words;
use text::tr;

use super::{Mode, Playground};
use crate::playback::episode::{Episode, Finished, SECOND_PAYMENT};
use crate::playback::violations::own_at;

/// How an episode has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The read was right.
    Fresh,
    /// The read broke a promise.
    Stale,
    /// The write has survived the crash of a copy that acknowledged it.
    Safe,
    /// An acknowledged write is gone.
    Lost,
    /// Only copies that are down have the write.
    Stuck,
    /// The write was acknowledged.
    Paid,
    /// This operation was refused, or got no answer.
    Blocked(OpId),
    /// Both payments count.
    Both,
    /// One write has overwritten another that it did not know of.
    Conflict,
}

/// The result of an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ModeResult {
    /// How it has ended.
    pub verdict: Verdict,
    /// Whether it has kept a promise that the settings don't guarantee.
    pub is_luck: bool,
    /// How long the writer has waited, in microseconds.
    pub wait_us: u64,
}

impl Playground {
    /// The result of its run. `None` if that reaches a limit first.
    pub fn result(&self) -> Option<ModeResult> {
        ModeResult::of(self.run().as_ref())
    }

    /// What a click on each mode gives.
    pub fn results(&self) -> [Option<ModeResult>; Mode::ALL.len()] {
        Mode::ALL.map(|mode| self.in_mode(mode).result())
    }

    /// If a replay would end otherwise than this run, because the faults have changed since its write: a sentence that says so.
    pub fn replay_hint(&self, run: &dyn Run) -> Option<&'static str> {
        let (replayed, word) = (
            self.with_replayable_actions(),
            |result: Option<ModeResult>| result.map(ModeResult::word),
        );
        (replayed != *self && word(replayed.result()) != word(ModeResult::of(run)))
            .then(|| tr!("Now it would end differently: press Again."))
    }

    /// The cheapest mode that loses and overwrites nothing here. Another kind of replication is the dearest change.
    pub fn safer_mode(&self) -> Option<Mode> {
        let results = Mode::ALL
            .into_iter()
            .zip(self.results())
            .filter_map(|(mode, result)| Some((mode, result?)));
        let holding = results.filter(|(mode, result)| {
            *mode != self.setup.mode && !result.is_harm() && !result.is_luck
        });
        holding
            .min_by_key(|(mode, result)| (mode.kind() != self.setup.mode.kind(), result.wait_us))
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
            is_luck: promise.is_some_and(|promise| !is_guaranteed(run.scenario(), promise, client)),
            wait_us: Finished::of(run, episode.write)?.took_us(),
        })
    }

    /// Whether somebody was told something untrue.
    pub fn is_harm(self) -> bool {
        matches!(
            self.verdict,
            Verdict::Stale | Verdict::Lost | Verdict::Stuck | Verdict::Conflict
        )
    }

    /// Whether an acknowledged write is gone, or out of reach.
    pub fn is_loss(self) -> bool {
        self.is_harm() && self.verdict != Verdict::Stale
    }

    /// Whether all went well, and not by luck.
    pub fn is_good(self) -> bool {
        !self.is_harm() && !self.is_luck && !matches!(self.verdict, Verdict::Blocked(_))
    }

    /// The class of its colour, and its sign.
    pub fn look(self) -> (&'static str, &'static str) {
        match self.verdict {
            Verdict::Blocked(_) => ("t-warn", "‖"),
            _ if self.is_harm() => ("t-bad", "✗"),
            _ if self.is_luck => ("t-warn", "(✓)"),
            _ => ("t-ok", "✓"),
        }
    }

    /// Its word.
    pub fn word(self) -> &'static str {
        match self.verdict {
            _ if self.is_luck => tr!(context: "result of a mode", "luck"),
            Verdict::Fresh => tr!(context: "result of a mode", "fresh"),
            Verdict::Stale => tr!(context: "result of a mode", "stale"),
            Verdict::Safe => tr!(context: "result of a mode", "safe"),
            Verdict::Lost => tr!(context: "result of a mode", "lost"),
            Verdict::Stuck => tr!(context: "result of a mode", "stuck"),
            Verdict::Paid => tr!(context: "result of a mode", "paid"),
            Verdict::Blocked(_) => tr!(context: "result of a mode", "blocked"),
            Verdict::Both => tr!(context: "result of a mode", "both"),
            Verdict::Conflict => tr!(context: "result of a mode", "conflict"),
        }
    }

    /// The word and the time, for screen readers.
    pub fn sentence(self) -> String {
        tr!(
            "Result: {word}. The writer waits {time}.",
            word = self.word(),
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

fn verdict(run: &dyn Run, episode: Episode) -> Verdict {
    let is_scene = |scene| episode.scene == scene && !episode.is_own();
    let has_failed = |op: &OpId| {
        Finished::of(run, *op).is_none_or(|op| !op.is_written() && op.outcome != Outcome::Answered)
    };
    let writes = [
        Some(episode.write),
        is_scene(PlaygroundScene::TwoPay).then_some(SECOND_PAYMENT),
    ];
    if let Some(failed) = writes.into_iter().flatten().find(has_failed) {
        return Verdict::Blocked(failed);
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
        _ if holders.at_end & !holders.down == 0 && holders.at_end != 0 => Verdict::Stuck,
        _ if own_at(run, episode.end).is_some() => Verdict::Stale,
        Some(read) if read.number >= OpId::SCRIPTED && has_failed(&read) => Verdict::Blocked(read),
        _ if holders.has_lost_one => Verdict::Safe,
        Some(read) if has_failed(&read) => Verdict::Blocked(read),
        Some(read) if is_wrong(read) => Verdict::Stale,
        Some(read) if is_scene(PlaygroundScene::TwoPay) && misses_a_payment(run, read) => {
            Verdict::Conflict
        }
        _ if is_scene(PlaygroundScene::TwoPay) => Verdict::Both,
        Some(_) if !is_scene(PlaygroundScene::NetworkSplits) => Verdict::Fresh,
        _ => Verdict::Paid,
    }
}

/// Without a leader, each payer writes a balance that lacks the other's payment. So only siblings keep both. No monitor
/// objects if one proxy has put the two writes in order.
fn misses_a_payment(run: &dyn Run, read: OpId) -> bool {
    let balances = run
        .records()
        .iter()
        .filter(|record| matches!(record.kind, Kind::Saw { op, .. } if op == read));
    run.scenario().structure.kind == ProtocolKind::Leaderless && balances.count() == 1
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
    pub fn of(run: &dyn Run, episode: Episode) -> Holders {
        let (mut holders, mut own, mut answerable) = (Holders::default(), None, 0);
        let is_leaderless = run.scenario().structure.kind == ProtocolKind::Leaderless;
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
                Kind::Acknowledged { node, op, .. } if op == episode.write => {
                    holders.when_done = holders.at_end;
                    answerable = if is_leaderless {
                        holders.at_end
                    } else {
                        node.bit()
                    };
                }
                Kind::Crashed { node, .. } => {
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
