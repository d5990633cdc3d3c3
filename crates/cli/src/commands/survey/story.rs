//! Notes on what a file is about but its survey does not show, such as an expected violation that no run has. Without them, an
//! uneventful result would seem to refute the file's story.
//! A *survey* is the statistics of a scenario file over many seeds. A *promise* is a consistency guarantee. Surveys check only
//! the standard promises, though a file can ask to *watch* others.

use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::survey::Survey;
use replication::warning::{Warning, WarningKind};
use serde::{Deserialize, Serialize};

/// The parts of a file's story that the runs of a survey don't show.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NotShown {
    /// Promises that the file watches, and that no survey judges.
    pub unjudged: Vec<Promise>,
    /// Promises that the file expects to be broken, and that no run breaks.
    unbroken: Vec<Promise>,
    /// The entries of `script` and `deliveries` that had no effect, as JSON pointers.
    without_effect: Vec<String>,
}

impl NotShown {
    pub fn of(scenario: &Scenario, survey: &Survey, warnings: &[Warning]) -> Self {
        let is_unbroken = |promise: &Promise| {
            let mut judged = survey.promises.iter();
            judged.any(|stats| *promise == stats.promise && stats.runs.hits == 0)
        };
        let ignored = (warnings.iter()).filter(|warning| warning.kind == WarningKind::NoEffect);
        let unjudged = scenario.promises().filter(|promise| !promise.is_standard());
        let expected = scenario.expect.broken.iter().copied();
        NotShown {
            unjudged: unjudged.collect(),
            unbroken: expected.filter(is_unbroken).collect(),
            without_effect: ignored.map(|warning| warning.pointer.clone()).collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        *self == NotShown::default()
    }

    /// Merges another part (shard) of the survey: a note stays only if it is true of both parts.
    pub fn merge(&mut self, other: NotShown) {
        self.unbroken
            .retain(|promise| other.unbroken.contains(promise));
        self.without_effect
            .retain(|entry| other.without_effect.contains(entry));
    }

    pub fn sentences(&self) -> Vec<String> {
        let titles = |promises: &[Promise]| {
            let quote = |promise: &Promise| format!("“{}”", promise.title());
            Vec::from_iter(promises.iter().map(quote)).join(", ")
        };
        let templates = [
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
                crate::output::escape_line(&self.without_effect.join(", ")),
                " had no effect.",
            ),
        ];
        templates
            .into_iter()
            .filter(|(_, list, _)| !list.is_empty())
            .map(|(start, list, end)| [start, &list, end].concat())
            .collect()
    }
}
