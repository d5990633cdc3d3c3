//! The field `playground`, which marks a scenario as a scene of the web app's playground.
//!
//! The playground is a page on which visitors try replication modes in one of a few fixed scenes. Other scenarios are *stories*.

use super::reader::Input;
use crate::scenario::Scenario;

/// What the people in the playground do, and what fails meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlaygroundScene {
    /// Alice pays, and reads.
    NothingFails,
    /// The replica that acknowledged her payment crashes for good.
    LeaderCrashes,
    /// Another replica is down before Alice pays.
    FollowerDown,
    /// Alice is cut off with her replica, and later the network heals.
    NetworkSplits,
    /// Alice and Bob pay at once.
    TwoPay,
    /// Alice pays, and Bob reads twice.
    TwoReads,
    /// Alice asks, Bob answers, and Carol reads both.
    Chat,
    /// Steady traffic: Alice keeps asking, Bob answering, and Carol reading.
    Live,
}

impl PlaygroundScene {
    /// The names in files and URLs, in the order of the variants.
    pub const NAMED: [(&str, Self); 8] = [
        ("nothing-fails", Self::NothingFails),
        ("leader-crashes", Self::LeaderCrashes),
        ("follower-down", Self::FollowerDown),
        ("network-splits", Self::NetworkSplits),
        ("two-pay", Self::TwoPay),
        ("two-reads", Self::TwoReads),
        ("chat", Self::Chat),
        ("live", Self::Live),
    ];

    /// Returns the name in files and URLs.
    pub fn id(self) -> &'static str {
        let (name, _) = Self::NAMED[self as usize];
        name
    }

    /// The scene of a scenario; `None` for a story.
    pub fn from_scenario(scenario: &Scenario) -> Option<Self> {
        match scenario.document.get("playground") {
            None => Self::from_released(scenario),
            // The error is discarded, so the `Input` needs no JSON pointer.
            name => Input::new("", name).one_of(&Self::NAMED).ok(),
        }
    }

    /// Recognises the scene of a document from release 1.0 or 1.1. Those have no field `playground`, so the chapter, the title
    /// and the keys decide. Their clients go on after the scene.
    pub fn from_released(scenario: &Scenario) -> Option<Self> {
        let is_playground =
            scenario.chapter == "Playground" && scenario.title.starts_with("Playground");
        (is_playground && scenario.document.get("playground").is_none()).then(|| {
            if scenario.names.keys == ["question", "answer"] {
                Self::Chat
            } else {
                Self::NothingFails
            }
        })
    }
}
