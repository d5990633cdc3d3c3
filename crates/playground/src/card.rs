//! The card of a promise. Both activities have one for each of the three promises.

use replication::promise::Promise;
use text::tr;

/// How a promise stands under some settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Some read has broken it.
    Broken,
    /// No read can.
    Guaranteed,
    /// No read has, but one could.
    Lucky,
    /// No read has tested it, or the runs are not counted yet.
    Untested,
}

/// The card of one promise.
#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    /// The promise.
    pub promise: Promise,
    /// How it stands.
    pub standing: Standing,
    /// How often it breaks, with what that is a share of. In a film, what this run shows.
    pub rate: String,
    /// The same for one line of a phone's card.
    pub short_rate: String,
    /// What it asks for, or why its rate is not what a student would expect.
    pub rule: String,
    /// Whether the picture is about its promise.
    pub is_chosen: bool,
    /// While a violation of live traffic lights it: who has just been harmed.
    pub news: Option<String>,
}

impl Card {
    /// What one of the three promises asks for, in the words of the chat.
    pub(crate) fn usual_rule(promise: Promise) -> &'static str {
        match promise {
            Promise::ReadYourWrites => tr!("Alice should see her own question."),
            Promise::MonotonicReads => tr!("What you have seen should not vanish."),
            _ => tr!("An answer should follow its question."),
        }
    }
}
