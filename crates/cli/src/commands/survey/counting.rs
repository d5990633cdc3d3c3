//! By which rules the monitors counted a survey. Releases can give the same runs, and still count a promise differently.

use replication::promise::Promise;
use serde::{Deserialize, Serialize};

use super::basis::Basis;

/// Each version of the rules, with a promise whose counts it has changed. Version 1 is that of 1.0.0, and 2 that of 1.1.0.
const CHANGES: [(u32, Promise); 4] = [
    (2, Promise::ReadYourWrites),
    (2, Promise::MonotonicReads),
    (3, Promise::MonotonicReads),
    (3, Promise::NoAckedWriteLost),
];
const VERSION: u32 = CHANGES[CHANGES.len() - 1].0;

/// The rules of one survey.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counting {
    version: u32,
    /// The promises that it lacks, because its parts counted them by different rules.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<Promise>,
}

impl Counting {
    pub const CURRENT: Counting = Counting {
        version: VERSION,
        left_out: Vec::new(),
    };

    /// That of a part which does not name its rules. Only 1.1.0 wrote a basis and no rules.
    pub fn unnamed(basis: &Basis) -> Self {
        let version = if basis.reads_go_to.is_empty() { 1 } else { 2 };
        Counting {
            version,
            left_out: Vec::new(),
        }
    }

    /// That of the sum of two parts, which were asked for these promises.
    pub fn merged(&self, other: &Counting, asked: &[Promise]) -> Result<Self, String> {
        let (oldest, version) = (
            self.version.min(other.version),
            self.version.max(other.version),
        );
        if version > VERSION {
            return Err(format!(
                "version: {version} is not allowed: at most {VERSION}. Merge with the release that made this part"
            ));
        }
        let is_left_out = |promise: &Promise| {
            let has_changed =
                (oldest + 1..=version).any(|since| CHANGES.contains(&(since, *promise)));
            has_changed && asked.contains(promise)
                || self.left_out.contains(promise)
                || other.left_out.contains(promise)
        };
        let left_out = Promise::ALL.into_iter().filter(is_left_out).collect();
        Ok(Counting { version, left_out })
    }

    /// A warning for each promise that is left out.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        self.left_out.iter().map(|promise| {
            format!(
                "{} is left out, because the releases that made these parts count it differently. To get it, run all parts with one release",
                promise.name()
            )
        })
    }
}
