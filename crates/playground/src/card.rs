//! The view model of a card: the box below the picture that says whether one promise (consistency guarantee) holds.
//!
//! The playground has two workloads: a single *payment*, and *live traffic*, which is a chat of questions and answers.

use replication::promise::Promise;
use text::tr;

/// Whether a promise holds under some settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CardVerdict {
    /// Some read has broken the promise.
    Broken,
    /// No read can break it.
    Guaranteed,
    /// No read has broken it, but one could.
    Lucky,
    /// No read has tested it, or the runs are not counted yet.
    Untested,
}

/// The card of read-your-writes, monotonic reads or consistent prefix.
#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    /// The promise.
    pub promise: Promise,
    /// Whether the promise holds.
    pub verdict: CardVerdict,
    /// How often it breaks, as "broken in 16 % of Alice's reads". For a single payment, what this run shows.
    pub rate: String,
    /// `rate`, shortened to one line on a phone.
    pub short_rate: String,
    /// What the promise asks for, or why its rate is not what a student would expect.
    pub rule: String,
    /// Whether the picture is about this promise.
    pub is_chosen: bool,
    /// Who has just been harmed, while a violation in live traffic highlights the card.
    pub recent_violation: Option<String>,
}

impl Card {
    /// What one of the three promises asks for, in terms of the chat workload.
    pub(crate) fn default_rule(promise: Promise) -> &'static str {
        match promise {
            Promise::ReadYourWrites => tr!("Alice should see her own question."),
            Promise::MonotonicReads => tr!("What you have seen should not vanish."),
            _ => tr!("An answer should follow its question."),
        }
    }
}
