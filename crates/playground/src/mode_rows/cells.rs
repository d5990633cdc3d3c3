//! Words the cells of the table of modes.

use replication::promise::Promise;
use scene::Tone;
use scene::quantity::wait_words;
use text::tr;

use super::Question;
use crate::live::lane_of;
use crate::payment::{Ending, PaymentRates};
use crate::summary::unbroken;
use crate::{Activity, Playground, RateCache, Setup, Share};

/// A mode's answer to one question.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// Red is harm, and amber a request that fails or stalls. Green is a promise that the settings guarantee.
    pub tone: Tone,
    /// As "36 %" or "data lost".
    pub words: String,
    /// A second line, as "no pause".
    pub detail: Option<String>,
    /// The length of its bar, in percent of the longest possible one. Only a quantity has one.
    pub bar: Option<u32>,
}

impl Cell {
    /// The answer for a mode's settings, once it is measured. `is_early` accepts the first rounds of live traffic, as the cards do.
    pub(crate) fn of(
        question: Question,
        settings: &Playground,
        cache: &RateCache,
        is_early: bool,
    ) -> Option<Self> {
        let setup = settings.setup;
        if settings.activity == Activity::Live && question.situation().is_none() {
            let rates = (cache.live(settings)).filter(|rates| is_early || rates.is_complete())?;
            return Some(match question {
                Question::Rate(promise) => {
                    let lane = lane_of(promise);
                    Self::rate(rates.lanes[lane], rates.guaranteed[lane])
                }
                _ => Self::wait(rates.write_wait_us(), setup),
            });
        }
        if (question.cases(settings).iter()).any(|case| cache.payment(case).is_none()) {
            return None;
        }
        let case = question.deciding_case(settings, cache);
        let rates = cache.payment(&case)?;
        let Some((worst, share)) = rates.worst() else {
            // All its runs have reached a limit.
            return Some(Self::new(Tone::Muted, "–"));
        };
        let failed = rates.failed_writes();
        Some(match question {
            Question::WriteWait => {
                let wait_us = rates.write_wait_us();
                Self::wait(wait_us.filter(|_| 2 * failed.part < failed.whole), setup)
            }
            // Its reads are timed to break the promise, so a share would say nothing.
            Question::Rate(_) if !case.is_unstaged_payment() && worst.is_harm() => {
                Self::new(Tone::Bad, tr!(context: "a promise is broken", "possible"))
            }
            Question::Rate(promise) => {
                // The two other films route their reads, so what holds in them may not hold in live traffic.
                let is_guaranteed = !rates.is_unproven && promise == Promise::ReadYourWrites;
                Self::rate(rates.share_of(Ending::Stale), is_guaranteed)
            }
            Question::CopyDown | Question::SmallSide | Question::BigSide => {
                Self::service(rates, setup)
            }
            _ if worst > Ending::Stale => Self::loss(worst, share),
            Question::TwoWriters => Self::two_writers(rates),
            Question::LeaderCrashes => Cell {
                detail: match rates.outage_us() {
                    Some(0) => Some(tr!(context: "after a crash", "no pause").to_owned()),
                    Some(_) => None,
                    None => Some(tr!(context: "after a crash", "but stops").to_owned()),
                },
                ..Self::not_lost(rates.is_durable)
            },
            // Each side has paid from the same balance, whether or not the copies ever compare the two.
            Question::AfterSplit if !case.actions.is_empty() && failed.part < failed.whole => {
                if rates.has_siblings {
                    Self::two_writers(rates)
                } else {
                    Self::new(Tone::Bad, Ending::Conflict.word())
                }
            }
            Question::AfterSplit => Self::not_lost(rates.is_durable),
        })
    }

    /// Both of its lines.
    pub fn text(&self) -> String {
        match &self.detail {
            Some(service) => tr!("{result}, {service}", result = self.words),
            None => self.words.clone(),
        }
    }

    /// The same after the head of its column.
    pub fn description(&self, question: Question) -> String {
        tr!(
            "{name}: {value}",
            name = question.head(),
            value = self.text()
        )
    }

    pub(super) fn new(tone: Tone, words: impl Into<String>) -> Self {
        Cell {
            tone,
            words: words.into(),
            detail: None,
            bar: None,
        }
    }

    pub(super) fn unbroken_promise(is_guaranteed: bool) -> Self {
        if is_guaranteed {
            Self::new(Tone::Ok, tr!(context: "a promise is broken", "never"))
        } else {
            Self::new(Tone::Muted, tr!(context: "stale", "not seen"))
        }
    }

    fn rate(broken: Share, is_guaranteed: bool) -> Self {
        match broken.percent() {
            None => Self::new(Tone::Muted, "–"),
            Some(percent) if broken.part > 0 => Cell {
                bar: Some((100 * broken.part).div_ceil(broken.whole)),
                ..Self::new(Tone::Ink, percent)
            },
            Some(_) => Self::unbroken_promise(is_guaranteed),
        }
    }

    /// `None` stands for writes that are not acknowledged.
    fn wait(wait_us: Option<u64>, setup: Setup) -> Self {
        // A write that waits for all copies takes about twice the lag. Below the usual lag, the scale stays, so that all bars shrink.
        let longest_us = 2000 * u64::from(setup.lag_ms.max(Setup::USUAL.lag_ms));
        wait_us.map_or_else(Self::blocked, |us| Cell {
            bar: Some((100 * us).div_ceil(longest_us).min(100) as u32),
            ..Self::new(Tone::Ink, unbroken(&wait_words(us)))
        })
    }

    fn blocked() -> Self {
        Self::new(Tone::Warn, tr!(context: "result of a mode", "blocks"))
    }

    /// Adds how many of the runs have this result, unless all do.
    fn in_runs(self, runs: Share) -> Self {
        let percent = runs.percent().filter(|_| runs.part < runs.whole);
        let detail = percent.map(
            |percent| tr!(context: "of the runs", "in {percent}", percent = unbroken(&percent)),
        );
        Cell { detail, ..self }
    }

    fn service(rates: &PaymentRates, setup: Setup) -> Self {
        let (failed, unread) = (rates.failed_writes(), rates.share_of(Ending::NoRead));
        match rates.write_wait_us() {
            _ if failed.part > 0 => Self::blocked().in_runs(failed),
            _ if unread.part > 0 => {
                Self::new(Tone::Warn, tr!(context: "result of a mode", "no reads")).in_runs(unread)
            }
            Some(us) if is_stall(us, setup) => Cell {
                detail: Some(unbroken(&wait_words(us))),
                ..Self::new(Tone::Warn, tr!(context: "result of a mode", "stalls"))
            },
            _ => Self::new(Tone::Muted, tr!(context: "result of a mode", "goes on")),
        }
    }

    fn loss(ending: Ending, runs: Share) -> Self {
        let words = match ending {
            Ending::Lost => tr!(context: "result of a mode", "data lost"),
            _ => ending.word(),
        };
        Self::new(Tone::Bad, words).in_runs(runs)
    }

    fn not_lost(is_guaranteed: bool) -> Self {
        let words = if is_guaranteed {
            Ending::Safe.word()
        } else {
            tr!(context: "writes", "not lost")
        };
        Self::new(Tone::Muted, words)
    }

    /// No write is overwritten.
    fn two_writers(rates: &PaymentRates) -> Self {
        let failed = rates.failed_writes();
        if failed.part > 0 {
            Self::new(Tone::Warn, tr!(context: "of two writes", "one fails")).in_runs(failed)
        } else if rates.has_siblings {
            Self::new(Tone::Muted, tr!(context: "of two writes", "both kept"))
        } else {
            Self::new(Tone::Muted, tr!(context: "of two writes", "in order"))
        }
    }
}

/// Whether a median wait is too long to come from the lag, whose 99th percentile is three times its median.
pub(crate) fn is_stall(wait_us: u64, setup: Setup) -> bool {
    wait_us > 1000 * (3 * u64::from(setup.lag_ms) + 300)
}
