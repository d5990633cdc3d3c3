//! What the payment has given in each mode that was played: its time, and whether the read was right.

use replication::primitives::ids::ClientId;
use replication::promise::PromiseId;
use replication::run::Run;
use replication::trace::Outcome;
use scene::quantity::wait_words;
use text::tr;

use super::{Mode, Setup, chat, is_guaranteed};
use crate::playback::episode::{Episode, Finished};
use crate::playback::violations::own_at;

/// The episode that shows a mode: Alice's payment, or the question and its answer.
pub fn main_episode(run: &dyn Run) -> Option<Episode> {
    if chat::is_chat(run.scenario()) {
        Episode::first(run, chat::CAROL, PromiseId::ConsistentPrefix)
    } else {
        Episode::first(run, ClientId(0), PromiseId::ReadYourWrites)
    }
}

/// How an episode has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadVerdict {
    /// The read was right, and the settings guarantee that.
    Safe,
    /// The read was right, but they don't.
    Lucky,
    /// The read broke a promise.
    Wrong,
    /// The write was not "done", or the read got no answer.
    Failed,
}

/// What the main episode has given in one mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ModeResult {
    /// How long the writer has waited, in microseconds.
    pub wait_us: u64,
    /// How it has ended.
    pub verdict: ReadVerdict,
}

/// The modes that were played since the last move of a slider.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PlayedModes {
    /// The seed of all results. Under another one, the times could not be compared.
    pub seed: Option<u64>,
    results: [Option<ModeResult>; Mode::ALL.len()],
}

impl ModeResult {
    /// `None` until the cursor has reached the result.
    pub fn of(run: &dyn Run) -> Option<ModeResult> {
        let episode = main_episode(run)?;
        let (write, op) = (Finished::of(run, episode.write)?, episode.read()?);
        let read = Finished::of(run, op).filter(|read| read.end <= run.now())?;
        let verdict = if own_at(run, read.end).is_some() {
            ReadVerdict::Wrong
        } else if !write.is_written() || read.outcome != Outcome::Answered {
            ReadVerdict::Failed
        } else if is_guaranteed(run.scenario(), episode.promise, op.client) {
            ReadVerdict::Safe
        } else {
            ReadVerdict::Lucky
        };
        Some(ModeResult {
            wait_us: write.took_us(),
            verdict,
        })
    }

    /// What its button shows: "✓ 608 ms".
    pub fn written(self) -> String {
        let sign = match self.verdict {
            ReadVerdict::Safe => "✓",
            ReadVerdict::Lucky => "(✓)",
            ReadVerdict::Wrong | ReadVerdict::Failed => "✗",
        };
        format!("{sign} {}", wait_words(self.wait_us))
    }

    /// The same as a sentence.
    pub fn sentence(self) -> String {
        let time = wait_words(self.wait_us);
        match self.verdict {
            ReadVerdict::Safe => tr!("The write took {time}, and the read was right."),
            ReadVerdict::Lucky => {
                tr!("The write took {time}, and the read was right only by luck.")
            }
            ReadVerdict::Wrong => tr!("The write took {time}, and the read was wrong."),
            ReadVerdict::Failed => tr!("The write or the read failed.").to_owned(),
        }
    }
}

impl PlayedModes {
    /// The result of a mode, if it was played.
    pub fn of(&self, mode: Mode) -> Option<ModeResult> {
        *self.results.get(mode as usize)?
    }

    /// The same with the result of this run, if its cursor has reached that.
    #[must_use]
    pub fn with(mut self, run: &dyn Run) -> PlayedModes {
        if self.seed.is_none_or(|seed| seed == run.seed())
            && let Some(result) = ModeResult::of(run)
            && let Some(place) = self
                .results
                .get_mut(Setup::of(run.scenario()).mode as usize)
        {
            (self.seed, *place) = (Some(run.seed()), Some(result));
        }
        self
    }
}
