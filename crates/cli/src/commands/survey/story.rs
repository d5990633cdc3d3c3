//! What a file is about and its survey does not show. Without this, a calm result would seem to deny the file's story.

use replication::promise::PromiseId;
use replication::scenario::Scenario;
use replication::survey::Survey;
use replication::warning::{Warning, WarningKind};
use serde::{Deserialize, Deserializer, Serialize, de};

/// The parts of a file's story that the runs of a survey don't show.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NotShown {
    /// Promises that the file watches, and that no survey judges.
    #[serde(deserialize_with = "promises")]
    pub unjudged: Vec<PromiseId>,
    /// Promises that the file expects to be broken, and that no run breaks.
    #[serde(deserialize_with = "promises")]
    unbroken: Vec<PromiseId>,
    /// The entries of `script` and `deliveries` that had no effect, as JSON pointers.
    without_effect: Vec<String>,
}

impl NotShown {
    pub fn of(scenario: &Scenario, survey: &Survey, warnings: &[Warning]) -> Self {
        let is_unbroken = |promise: &PromiseId| {
            survey
                .promises
                .iter()
                .any(|stats| *promise == stats.promise && stats.runs.hits == 0)
        };
        let ignored = warnings
            .iter()
            .filter(|warning| warning.kind == WarningKind::NoEffect);
        NotShown {
            unjudged: scenario
                .promises()
                .filter(|promise| promise.standard().is_none())
                .collect(),
            unbroken: scenario.expected_broken().filter(is_unbroken).collect(),
            without_effect: ignored.map(|warning| warning.pointer.clone()).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == NotShown::default()
    }

    /// Keeps what the runs of another part don't show either.
    pub fn merge(&mut self, other: NotShown) {
        // A part from an earlier release names none.
        if self.unjudged.is_empty() {
            self.unjudged = other.unjudged;
        }
        self.unbroken
            .retain(|promise| other.unbroken.contains(promise));
        self.without_effect
            .retain(|entry| other.without_effect.contains(entry));
    }

    pub fn sentences(&self) -> Vec<String> {
        let titles = |promises: &[PromiseId]| {
            Vec::from_iter(
                promises
                    .iter()
                    .map(|promise| format!("“{}”", promise.title())),
            )
            .join(", ")
        };
        let all = [
            (
                "The file is about ",
                titles(&self.unjudged),
                ", which a survey does not check. `replicascope run` does.",
            ),
            (
                "No run breaks ",
                titles(&self.unbroken),
                ", which the file's `expect` lists as broken.",
            ),
            (
                "In these runs, ",
                crate::output::line(&self.without_effect.join(", ")),
                " had no effect.",
            ),
        ];
        all.into_iter()
            .filter(|(_, what, _)| !what.is_empty())
            .map(|(start, what, end)| [start, &what, end].concat())
            .collect()
    }
}

pub fn promises<'de, D: Deserializer<'de>>(list: D) -> Result<Vec<PromiseId>, D::Error> {
    let named = |name: String| {
        PromiseId::named(&name)
            .ok_or_else(|| de::Error::custom(format!("{name:?} is not a promise")))
    };
    Vec::<String>::deserialize(list)?
        .into_iter()
        .map(named)
        .collect()
}
