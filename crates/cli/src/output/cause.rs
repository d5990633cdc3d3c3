//! The faults that a violation or a failed request depends on, as a part of a report.

use replication::root_cause::{Dependence, RootCause};
use serde::Serialize;
use text::language::sentences;

use crate::output::Text;

/// The result of a root cause analysis, which reruns the scenario without some of its faults.
#[derive(Debug, Serialize)]
pub struct Cause {
    /// How the violation depends on `faults`.
    pub depends_on: &'static str,
    /// The faults, in the order of the run.
    pub faults: Vec<CausingFault>,
    /// How many reruns this rests on.
    pub runs: u32,
    /// How many faults were not tested.
    pub untested: usize,
}

/// A fault that a violation depends on.
#[derive(Debug, PartialEq, Serialize)]
pub struct CausingFault {
    /// The JSON pointer to its entry in the scenario.
    pub pointer: String,
    /// When it strikes, in simulated time.
    pub at_us: u64,
    /// Whether it is one of several of which any one is enough.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub redundant: bool,
    /// What happens.
    pub sentence: String,
}

impl Cause {
    /// `texts` has a sentence for each of `cause.culprits`, which are the faults.
    pub fn of(cause: &RootCause, texts: Vec<String>) -> Self {
        let faults = cause.culprits.iter().zip(texts);
        let faults = faults.map(|(culprit, sentence)| CausingFault {
            pointer: culprit.fault.pointer(),
            at_us: culprit.at.0,
            redundant: culprit.is_redundant,
            sentence,
        });
        Cause {
            depends_on: match cause.dependence {
                Dependence::NoFaults | Dependence::Independent => "none",
                Dependence::Each => "each",
                Dependence::Together => "together",
                Dependence::Unknown => "unknown",
            },
            faults: faults.collect(),
            runs: cause.runs,
            untested: cause.untested,
        }
    }

    /// The faults in one paragraph.
    pub fn sentences(&self) -> String {
        let texts = self.faults.iter().map(|fault| &fault.sentence);
        sentences(&Vec::from_iter(texts))
    }

    /// Writes the faults as a list.
    pub fn write_faults(&self, text: &mut Text) {
        for fault in &self.faults {
            writeln!(text, "         - {}", fault.sentence);
        }
    }
}
