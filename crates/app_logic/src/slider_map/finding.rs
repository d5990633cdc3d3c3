//! What one cell of the heat map says about a promise, and how that is written.
//!
//! Each cell has its own settings, which are simulated under many seeds. A *promise* is a consistency guarantee. `tr!` translates
//! a text, and `trn!` also chooses the singular or the plural by a count.

use text::{tr, trn};

/// What the runs of a cell have found. Only the runs that test the promise count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CellFinding {
    /// There are no runs yet.
    Waiting,
    /// In an exercise, the user has not tried these settings.
    Hidden,
    /// The scenario refuses these settings.
    Refused,
    /// No run has tested the promise.
    Untested,
    /// No run has broken the promise, but the real system can.
    Unsure,
    /// No run has broken the promise.
    Kept {
        /// How many runs have tested it.
        runs: u64,
    },
    /// Some runs have broken the promise.
    Broken {
        /// How many runs have broken it.
        hits: u64,
        /// How many runs have tested it.
        runs: u64,
        /// The seed of the first run that has broken it.
        seed: u64,
    },
}

impl CellFinding {
    /// A symbol, or the percentage of broken runs. It shows as 100 only if all runs are broken, and never as 0.
    pub fn symbol(self) -> String {
        match self {
            Self::Waiting => String::new(),
            Self::Hidden | Self::Unsure => "?".to_owned(),
            Self::Refused | Self::Untested => "–".to_owned(),
            Self::Kept { .. } => "✓".to_owned(),
            // This is `100 * hits / runs`, rounded to the nearest integer.
            Self::Broken { hits, runs, .. } => match (hits * 200 + runs) / (runs * 2) {
                0 => "<1".to_owned(),
                100 if hits < runs => ">99".to_owned(),
                percent => percent.to_string(),
            },
        }
    }

    /// The finding as a phrase.
    pub fn description(self) -> String {
        match self {
            Self::Waiting => tr!("no runs yet").to_owned(),
            Self::Hidden => tr!("try it to find out").to_owned(),
            Self::Refused => tr!("not possible with the other settings").to_owned(),
            Self::Untested => tr!("no run tests this promise").to_owned(),
            Self::Unsure => {
                tr!(context: "a promise", "unsure: kept here, but the real system can break it")
                    .to_owned()
            }
            Self::Kept { runs } => trn!(
                runs,
                "broken in none of {runs} run",
                "broken in none of {runs} runs"
            ),
            Self::Broken { hits, runs, .. } => {
                trn!(
                    runs,
                    "broken in {hits} of {runs} run",
                    "broken in {hits} of {runs} runs"
                )
            }
        }
    }

    /// What the symbols of a map mean, in one line. For ✓, it names the fewest runs that any such cell has.
    pub fn legend(findings: &[CellFinding]) -> String {
        let kept = findings.iter().filter_map(|finding| match finding {
            Self::Kept { runs } => Some(*runs),
            _ => None,
        });
        let kept = kept.min().map(|runs| {
            trn!(
                runs,
                "✓ means none of {runs} run",
                "✓ means none of {runs} runs"
            )
        });
        let is_untested = findings
            .iter()
            .any(|finding| matches!(finding, Self::Untested | Self::Refused));
        let untested = is_untested.then(|| tr!("– Not tested").to_owned());
        let unsure = findings
            .contains(&Self::Unsure)
            .then(|| format!("? {}", Self::Unsure.description()));
        Vec::from_iter([kept, unsure, untested].into_iter().flatten()).join(" · ")
    }
}
