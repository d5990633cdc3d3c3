//! Reduces the [`LiveRates`] of many runs to their most important [`Finding`], and words that for a cell of the table "All modes".
//!
//! *Live traffic* is the playground's continuous workload, in which Alice posts questions, Bob answers, and Carol reads. A
//! *situation* is a ready-made fault, such as a crash of the leader. A `Share` counts the `part` that went wrong out of a
//! `whole`.

use narration::quantity::rounded_duration;
use replication::promise::Promise;
use text::tr;

use super::LiveRates;
use crate::summary::non_breaking;
use crate::{Detail, Mode, Playground, Share, Situation, Summary};

/// The first variant that is true of the rates. Lost writes and failed requests come before everything else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// Some run has lost an acknowledged write.
    LosesWrites,
    /// Only the larger side of a split accepts writes.
    AliceCutOff,
    /// No request succeeds.
    NoService,
    /// No write succeeds.
    NoWrites,
    /// No read succeeds.
    NoReads,
    /// At least 1 % of the requests fail: this share.
    RequestsFail(String),
    /// The leader has crashed, and no run has lost a write.
    SurvivesCrash,
    /// This share of the reads is stale.
    Stale(String),
    /// The settings guarantee that no read is stale.
    NeverStale,
    /// No read was stale, but nothing guarantees that.
    NoneSeen,
}

impl Finding {
    /// Whether writes are kept and requests are answered, so that what reads return matters most.
    pub(super) fn is_about_reads(&self) -> bool {
        matches!(self, Self::Stale(_) | Self::NeverStale | Self::NoneSeen)
    }
}

impl LiveRates {
    pub(super) fn finding(&self, situation: Situation) -> Finding {
        match self.runs_with_loss {
            0 => self.finding_with(situation, self.failed()),
            _ => Finding::LosesWrites,
        }
    }

    /// The finding for a headline. It ignores lost writes, and counts only the failed requests that the promise's picture draws.
    pub(super) fn finding_in_picture(&self, situation: Situation, promise: Promise) -> Finding {
        self.finding_with(situation, self.failed_in_picture(promise))
    }

    fn finding_with(&self, situation: Situation, failed: Share) -> Finding {
        let often_fails = 100 * failed.part >= failed.whole;
        // The first is `None` if no write was acknowledged, and the second if no read was answered.
        match (self.write_wait_us(), self.stale.percent()) {
            _ if situation == Situation::NetworkSplits && self.is_alice_cut_off() => {
                Finding::AliceCutOff
            }
            (None, None) => Finding::NoService,
            (None, _) => Finding::NoWrites,
            (_, None) => Finding::NoReads,
            _ if often_fails && let Some(percent) = failed.percent() => {
                Finding::RequestsFail(percent)
            }
            _ if situation == Situation::LeaderCrashes => Finding::SurvivesCrash,
            (_, Some(percent)) if self.stale.part > 0 => Finding::Stale(percent),
            _ if self.is_never_stale => Finding::NeverStale,
            _ => Finding::NoneSeen,
        }
    }

    /// What a cell of All modes says about these rates of a playground.
    pub fn summary(&self, playground: &Playground) -> Summary {
        let finding = self.finding(playground.situation());
        // A CSS class, and a sign: ✓ is guaranteed, (✓) is not, ✗ is harm, and ‖ is a failed request.
        let (tone, sign) = match finding {
            Finding::LosesWrites => ("t-bad", "✗"),
            Finding::Stale(_) => ("t-bad", ""),
            Finding::NeverStale => ("t-ok", "✓"),
            Finding::SurvivesCrash if self.is_durable => ("t-ok", "✓"),
            Finding::SurvivesCrash | Finding::NoneSeen => ("t-ok", "(✓)"),
            _ => ("t-warn", "‖"),
        };
        let words = match &finding {
            Finding::LosesWrites => tr!("loses writes").to_owned(),
            Finding::NoService => tr!("all stops").to_owned(),
            Finding::NoWrites => tr!("writes stop").to_owned(),
            Finding::NoReads => tr!("reads stop").to_owned(),
            Finding::AliceCutOff => tr!("Alice can’t write").to_owned(),
            Finding::RequestsFail(percent) => tr!("{percent} fail"),
            Finding::SurvivesCrash => tr!("loses nothing").to_owned(),
            Finding::Stale(percent) => tr!("{percent} stale"),
            Finding::NeverStale => tr!("never stale").to_owned(),
            Finding::NoneSeen => tr!(context: "reads", "none stale").to_owned(),
        };
        let full_text = match finding {
            Finding::Stale(ref percent) => tr!("{percent} of all reads are stale"),
            Finding::NoneSeen => tr!("no stale read seen, but that is not guaranteed").to_owned(),
            Finding::SurvivesCrash if !self.is_durable => {
                tr!("{words}, but that is not guaranteed")
            }
            _ => words.clone(),
        };
        // In these situations, the cell is about availability. If writes never pause, it says that, with stale reads as a detail.
        let asks_for_service = matches!(
            playground.situation(),
            Situation::FollowerDown | Situation::NetworkSplits
        );
        if asks_for_service && finding.is_about_reads() && self.outage_us() == Some(0) {
            let goes_on = tr!("writes go on").to_owned();
            return Summary {
                tone: "t-ok",
                sign: "(✓)",
                label: goes_on.clone(),
                full_text: goes_on,
                detail: Some(Detail::Service(words)),
            };
        }
        let detail = if playground.has_lasting_fault() {
            let availability = self.describe_availability(&finding, playground.setup.mode);
            Some(Detail::Service(availability))
        } else {
            let waits_us = self.write_wait_us().zip(self.read_wait_us());
            waits_us.map(|waits_us| Detail::Waits(waits_us.into()))
        };
        Summary {
            tone,
            sign,
            label: words,
            full_text,
            detail,
        }
    }

    /// Whether semi-sync has stopped waiting for its followers.
    pub(crate) fn has_fallen_back(&self, mode: Mode) -> bool {
        mode == Mode::SemiSync && self.fewest_copies == Some(1)
    }

    /// Says whether requests go on under a fault.
    fn describe_availability(&self, finding: &Finding, mode: Mode) -> String {
        match (finding, self.outage_us()) {
            (Finding::AliceCutOff, _) => {
                tr!(context: "Alice can’t write", "the big side can").to_owned()
            }
            (Finding::NoService | Finding::NoWrites | Finding::NoReads, _) => {
                tr!("until the repair").to_owned()
            }
            _ if self.has_fallen_back(mode) => tr!("stalls, then async").to_owned(),
            (Finding::RequestsFail(_), None) => tr!("until the repair").to_owned(),
            (_, None) => tr!("writes stop").to_owned(),
            (_, Some(0)) => tr!("no pause").to_owned(),
            (_, Some(us)) => tr!("pauses {time}", time = non_breaking(&rounded_duration(us))),
        }
    }
}
