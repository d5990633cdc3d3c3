//! The columns of the table that compares replication modes, and the *cases* (variants of the playground) that are run to answer each.
//!
//! A case is either a *payment* (one write by Alice and the reads after it, played as a *film*), or continuous *live traffic*. A
//! *situation* is a ready-made fault, such as a crash of the leader. A *promise* is a consistency guarantee.

use replication::promise::Promise;
use text::tr;

use crate::payment::PaymentRates;
use crate::{Activity, Playground, RateCache, Selection, Situation};

/// What a column asks of each mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// The median latency of a write, under the faults that are in force.
    WriteWait,
    /// How often reads break this promise.
    Rate(Promise),
    /// Whether an acknowledged write survives the crash of the replica that has acknowledged it.
    LeaderCrashes,
    /// Whether writes and reads go on without one replica.
    CopyDown,
    /// Whether two writes to one key both count.
    TwoWriters,
    /// Whether Alice can write while she is cut off with a minority.
    SmallSide,
    /// Whether Bob can write meanwhile.
    BigSide,
    /// Whether the acknowledged writes of both sides survive when the split heals.
    AfterSplit,
}

impl Question {
    /// The columns under some settings.
    pub fn columns(settings: &Playground, selection: &Selection) -> [Question; 5] {
        let promise = match settings.activity {
            Activity::Payment(film) => film.promise(),
            Activity::Live => selection.chosen_promise(),
        };
        let [first, second, third] = if settings.situation() == Situation::NetworkSplits {
            [Self::SmallSide, Self::BigSide, Self::AfterSplit]
        } else {
            [Self::LeaderCrashes, Self::CopyDown, Self::TwoWriters]
        };
        [Self::WriteWait, Self::Rate(promise), first, second, third]
    }

    /// The heading of the column, for two short lines.
    pub fn heading(self) -> &'static str {
        match self {
            Self::WriteWait => tr!(context: "head of a narrow column", "A write waits"),
            Self::Rate(Promise::ReadYourWrites) => {
                tr!(context: "head of a narrow column", "Own write missed")
            }
            Self::Rate(Promise::MonotonicReads) => {
                tr!(context: "head of a narrow column", "Time goes back")
            }
            Self::Rate(_) => tr!(context: "head of a narrow column", "Out of order"),
            Self::LeaderCrashes => tr!(context: "head of a narrow column", "Leader crashes"),
            Self::CopyDown => tr!(context: "head of a narrow column", "A copy is down"),
            Self::TwoWriters => tr!(context: "head of a narrow column", "Two writers"),
            Self::SmallSide => tr!(context: "head of a narrow column", "Small side writes"),
            Self::BigSide => tr!(context: "head of a narrow column", "Big side writes"),
            Self::AfterSplit => tr!(context: "head of a narrow column", "After the split"),
        }
    }

    /// The question in full.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::WriteWait => tr!("How long does a write usually wait for “done”?"),
            Self::Rate(Promise::ReadYourWrites) => {
                tr!("How many of Alice’s reads miss her own write?")
            }
            Self::Rate(Promise::MonotonicReads) => tr!("How many reads go back in time?"),
            Self::Rate(_) => tr!("How many reads show an answer without its question?"),
            Self::LeaderCrashes => {
                tr!("A copy says “done”, and then loses its disk. Does the write survive?")
            }
            Self::CopyDown => tr!("One copy is down. Do writes and reads go on?"),
            Self::TwoWriters => tr!("Two people change one value at once. Do both writes count?"),
            Self::SmallSide => tr!("Can people write if they reach only a minority of the copies?"),
            Self::BigSide => tr!("Can people write if they reach the other copies?"),
            Self::AfterSplit => {
                tr!("The network heals. Do the saved writes of both sides survive?")
            }
        }
    }

    /// What fails in the question's cases. `None` if it has no fault of its own.
    pub fn situation(self) -> Option<Situation> {
        match self {
            Self::WriteWait | Self::Rate(_) => None,
            Self::LeaderCrashes => Some(Situation::LeaderCrashes),
            Self::CopyDown => Some(Situation::FollowerDown),
            Self::TwoWriters => Some(Situation::TwoPay),
            Self::SmallSide | Self::BigSide | Self::AfterSplit => Some(Situation::NetworkSplits),
        }
    }

    /// The case whose result is the answer for these settings, with a seed that shows it.
    pub fn example(self, settings: &Playground, cache: &RateCache) -> Playground {
        let mut cases = self.cases(settings);
        // If Alice's payment alone survives the split, the answer comes from the second case, in which Bob pays too.
        let is_about_both = self == Self::AfterSplit
            && cache
                .payment(&cases[0])
                .is_some_and(PaymentRates::keeps_payment);
        let index = if is_about_both { 1 } else { 0 };
        cases.swap_remove(index).with_worst_seed(cache)
    }

    /// The playgrounds that are run to answer the question: its main case, and then those that qualify the answer.
    ///
    /// A question about a fault is always answered by a payment, even during live traffic, so that both show the same answer.
    pub(super) fn cases(self, settings: &Playground) -> Vec<Playground> {
        let payment = |situation| settings.payment_in(situation);
        let split = || payment(Situation::NetworkSplits);
        match self {
            // The same settings, without any delays that were arranged for one run.
            Self::WriteWait => vec![settings.unstaged()],
            Self::Rate(_) if settings.activity == Activity::Live => vec![settings.clone()],
            // Under a fault, Alice reads long after her payment, when no replica lags any more.
            Self::Rate(Promise::ReadYourWrites) => vec![payment(Situation::NothingFails)],
            // The films of the other promises are staged to break them, so only live traffic has their rates.
            Self::Rate(_) => vec![settings.traffic_in(Situation::NothingFails)],
            Self::LeaderCrashes => vec![payment(Situation::LeaderCrashes), split()],
            Self::CopyDown => vec![
                payment(Situation::FollowerDown),
                split(),
                settings.payments_across_split(),
            ],
            Self::TwoWriters => vec![payment(Situation::TwoPay)],
            Self::SmallSide => vec![split()],
            Self::BigSide => vec![settings.payments_across_split()],
            Self::AfterSplit => vec![split(), settings.payments_across_split()],
        }
    }
}
