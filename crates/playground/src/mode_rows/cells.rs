//! The cells of the table that compares replication modes: each turns the rates of many runs into the answer to one [`Question`].
//!
//! *Rates* are statistics over many runs with the same settings. A *case* is a variant of the playground that is run for a
//! question: either one *payment* (a write and its reads), or continuous *live traffic*. A `Share` counts the `part` that went
//! wrong out of a `whole`. A *promise* is a consistency guarantee. A *lane* is a promise's index in `READ_PROMISES`.

use narration::quantity::rounded_duration;
use scene::Tone;
use text::tr;

use super::Question;
use crate::live::lane_of;
use crate::payment::{Ending, PaymentRates};
use crate::summary::non_breaking;
use crate::{Activity, Playground, RateCache, Setup, Share};

/// A mode's answer to one question.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// Red is harm, and amber a request that fails or stalls. Green is a promise that the settings guarantee.
    pub tone: Tone,
    /// As "36 %" or "data lost".
    pub label: String,
    /// A second line, as "no pause".
    pub detail: Option<String>,
    /// The length of the cell's bar, in percent of the longest possible one. Only a quantity has one.
    pub bar: Option<u32>,
}

impl Cell {
    /// The answer for a mode's settings, once it is measured. `accepts_partial` also takes incomplete rates of live traffic.
    pub(crate) fn from_cache(
        question: Question,
        settings: &Playground,
        cache: &RateCache,
        accepts_partial: bool,
    ) -> Option<Self> {
        let (setup, cases) = (settings.setup, question.cases(settings));
        if cases[0].activity == Activity::Live {
            let rates =
                (cache.live(&cases[0])).filter(|rates| accepts_partial || rates.is_complete())?;
            return Some(match question {
                Question::Rate(promise) => {
                    let lane = lane_of(promise);
                    Self::rate(rates.lanes[lane], rates.guaranteed[lane])
                }
                _ => Self::wait(rates.write_wait_us(), setup),
            });
        }
        let rates: Vec<_> =
            (cases.iter().map(|case| cache.payment(case))).collect::<Option<_>>()?;
        if rates[0].worst().is_none() {
            // No run of the main case has a result, because each has reached a limit first.
            return Some(Self::new(Tone::Muted, "–"));
        }
        // The rates are in the order of `Question::cases`.
        Some(match (question, &rates[..]) {
            (Question::WriteWait, [rates]) => {
                let failed = rates.failed_writes();
                let mostly_succeeds = 2 * failed.part < failed.whole;
                Self::wait(
                    mostly_succeeds.then(|| rates.write_wait_us()).flatten(),
                    setup,
                )
            }
            (Question::Rate(_), [rates]) => {
                Self::rate(rates.share_of(Ending::Stale), !rates.is_unproven)
            }
            (Question::LeaderCrashes, [crash, split]) => Self::leader_crashes(crash, split),
            (Question::CopyDown, [down, small_side, big_side]) => {
                Self::copy_down(down, [small_side, big_side], setup)
            }
            (Question::TwoWriters, [rates]) => Self::two_writers(rates),
            (Question::AfterSplit, [alone, with_bob]) => Self::after_split(alone, with_bob),
            _ => Self::availability(rates[0], setup),
        })
    }

    /// Both lines of the cell as one text.
    pub fn text(&self) -> String {
        match &self.detail {
            Some(service) => tr!("{result}, {service}", result = self.label),
            None => self.label.clone(),
        }
    }

    /// The cell's text after the heading of its column.
    pub fn description(&self, question: Question) -> String {
        tr!(
            "{name}: {value}",
            name = question.heading(),
            value = self.text()
        )
    }

    pub(super) fn new(tone: Tone, label: impl Into<String>) -> Self {
        Cell {
            tone,
            label: label.into(),
            detail: None,
            bar: None,
        }
    }

    pub(super) fn with_detail(self, detail: impl Into<String>) -> Self {
        let detail = Some(detail.into());
        Cell { detail, ..self }
    }

    pub(super) fn kept_promise(is_guaranteed: bool) -> Self {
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
            Some(_) => Self::kept_promise(is_guaranteed),
        }
    }

    /// `None` stands for writes that are not acknowledged.
    fn wait(wait_us: Option<u64>, setup: Setup) -> Self {
        // A full bar is twice the lag: about as long as a write that waits for all replicas. The scale never drops below that of the
        // default lag, so that a shorter lag visibly shortens the bars.
        let longest_us = 2 * 1000 * u64::from(setup.lag_ms.max(Setup::DEFAULT.lag_ms));
        wait_us.map_or_else(Self::blocked, |us| Cell {
            bar: Some((100 * us).div_ceil(longest_us).min(100) as u32),
            ..Self::new(Tone::Ink, non_breaking(&rounded_duration(us)))
        })
    }

    fn blocked() -> Self {
        Self::new(Tone::Warn, tr!(context: "result of a mode", "blocks"))
    }

    /// Adds how many of the runs have this result, unless all do.
    fn with_share_of_runs(self, runs: Share) -> Self {
        if runs.part >= runs.whole {
            return self;
        }
        let detail = runs.percent().map(
            |percent| tr!(context: "of the runs", "in {percent}", percent = non_breaking(&percent)),
        );
        Cell { detail, ..self }
    }

    /// Says whether writes and reads go on.
    fn availability(rates: &PaymentRates, setup: Setup) -> Self {
        let (failed, unread) = (rates.failed_writes(), rates.share_of(Ending::NoRead));
        match rates.write_wait_us() {
            _ if failed.part > 0 => Self::blocked().with_share_of_runs(failed),
            _ if unread.part > 0 => {
                Self::new(Tone::Warn, tr!(context: "result of a mode", "no reads"))
                    .with_share_of_runs(unread)
            }
            Some(us) if is_stall(us, setup) => {
                Self::new(Tone::Warn, tr!(context: "result of a mode", "stalls"))
                    .with_detail(non_breaking(&rounded_duration(us)))
            }
            _ => Self::new(Tone::Muted, tr!(context: "result of a mode", "goes on")),
        }
    }

    /// A split is what sets two modes apart that both go on without a replica.
    fn copy_down(down: &PaymentRates, sides: [&PaymentRates; 2], setup: Setup) -> Self {
        let cell = Self::availability(down, setup);
        let goes_on = |side: &&PaymentRates| Self::availability(side, setup).tone == Tone::Muted;
        if cell.tone == Tone::Muted && sides.iter().all(goes_on) && sides[0].keeps_payment() {
            return cell.with_detail(tr!(context: "writes go on", "if split too"));
        }
        cell
    }

    /// A leader that is only cut off is replaced just as one that has crashed, so "safe" must not hide a loss in a split.
    fn leader_crashes(crash: &PaymentRates, split: &PaymentRates) -> Self {
        let cell = Self::durability(crash);
        match crash.outage_us() {
            _ if cell.tone == Tone::Bad => cell,
            _ if split.loss().is_some() => {
                cell.with_detail(tr!(context: "a write is safe", "not if split"))
            }
            Some(0) => cell.with_detail(tr!(context: "after a crash", "no pause")),
            _ => cell,
        }
    }

    /// If both sides pay from the same balance, that is a conflict, whether or not the replicas ever compare the two.
    fn after_split(alone: &PaymentRates, with_bob: &PaymentRates) -> Self {
        let failed = with_bob.failed_writes();
        if !alone.keeps_payment() || failed.part == failed.whole {
            Self::durability(alone)
        } else if with_bob.has_siblings {
            Self::two_writers(with_bob)
        } else {
            Self::new(Tone::Bad, Ending::Conflict.label())
        }
    }

    fn durability(rates: &PaymentRates) -> Self {
        match rates.loss() {
            Some((Ending::Lost, runs)) => {
                Self::new(Tone::Bad, tr!(context: "result of a mode", "data lost"))
                    .with_share_of_runs(runs)
            }
            Some((ending, runs)) => Self::new(Tone::Bad, ending.label()).with_share_of_runs(runs),
            None if rates.is_durable => Self::new(Tone::Muted, Ending::Safe.label()),
            None => Self::new(Tone::Muted, tr!(context: "writes", "not lost")),
        }
    }

    fn two_writers(rates: &PaymentRates) -> Self {
        let failed = rates.failed_writes();
        if rates.loss().is_some() {
            Self::durability(rates)
        } else if failed.part > 0 {
            Self::new(Tone::Warn, tr!(context: "of two writes", "one fails"))
                .with_share_of_runs(failed)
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
