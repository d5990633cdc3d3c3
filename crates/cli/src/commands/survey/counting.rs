//! By which rules the monitors counted a survey. Releases can give the same runs, and still count a promise differently.

use replication::promise::Promise;
use serde::{Deserialize, Serialize};

use super::basis::Basis;

/// Each version of the rules, with a promise whose counts it has changed. Version 1 is that of 1.0.0, 2 of 1.1.0, and 3 of 1.2.0.
/// 1.3.0 counted by version 5, but recorded 3 or 4 for many scenarios.
const CHANGES: [(u32, Promise); 6] = [
    (2, Promise::ReadYourWrites),
    (2, Promise::MonotonicReads),
    (3, Promise::MonotonicReads),
    (3, Promise::NoAckedWriteLost),
    (4, Promise::NoSilentOverwrite),
    (5, Promise::ReadYourWrites),
];
const VERSION: u32 = CHANGES[CHANGES.len() - 1].0;
/// Since this version, the recovery point is that of one failure, and a write in flight is not lost.
const LOSSES_CHANGED: u32 = 3;

/// The rules of one survey.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counting {
    version: u32,
    /// The promises that it lacks, because its parts counted them by different rules.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<Promise>,
    /// Whether it adds up lost writes that were counted by different rules.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    mixes_losses: bool,
}

impl Counting {
    /// That of a new survey.
    pub const CURRENT: Counting = Counting {
        version: VERSION,
        left_out: Vec::new(),
        mixes_losses: false,
    };

    /// That of a part which does not name its rules. Only 1.1.0 wrote a basis and no rules.
    pub fn unnamed(basis: &Basis) -> Self {
        let version = if basis.reads_go_to.is_empty() { 1 } else { 2 };
        Counting {
            version,
            ..Counting::CURRENT
        }
    }

    /// That of the sum of two parts, which were asked for these promises. `has_losses` is whether either has lost a write.
    pub fn merged(
        &self,
        other: &Counting,
        asked: &[Promise],
        has_losses: bool,
    ) -> Result<Self, String> {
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
        let mixes_losses = self.mixes_losses
            || other.mixes_losses
            || has_losses && (oldest + 1..=version).contains(&LOSSES_CHANGED);
        Ok(Counting {
            version,
            left_out,
            mixes_losses,
        })
    }

    /// A warning for each promise that is left out, and for mixed losses.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        let losses = self.mixes_losses.then(|| "lost writes and the recovery point may be too high, because some parts are from before 1.2.0. Run all parts with one release".to_owned());
        let promises = self.left_out.iter().map(|promise| {
            format!(
                "{} is left out, because the releases that made these parts count it differently. To get it, run all parts with one release",
                promise.name()
            )
        });
        promises.chain(losses)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn losses_that_were_counted_by_different_rules_keep_their_warning() {
        for (version, has_losses, warnings) in [(2, true, 1), (2, false, 0), (VERSION, true, 0)] {
            let part = Counting {
                version,
                ..Counting::CURRENT
            };
            let sum = part.merged(&Counting::CURRENT, &[], has_losses).unwrap();
            let sum = Counting::CURRENT.merged(&sum, &[], has_losses).unwrap();
            assert_eq!(sum.warnings().count(), warnings, "{version} {has_losses}");
        }
    }
}
