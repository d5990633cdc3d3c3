//! The version of the rules by which a survey counted violations. Two releases can give the same runs and still count a promise
//! differently, so `merge` refuses to mix their parts (shards).
//! A *survey* collects statistics over many seeds. A *promise* is a consistency guarantee, which a *monitor* checks in each run.

use replication::promise::Promise;
use serde::{Deserialize, Serialize};

use super::basis::Basis;

/// Increment this when a monitor counts the same runs differently.
const VERSION: u32 = 5;

/// The rules of one survey.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counting {
    version: u32,
    /// Only in a survey that a release up to 1.5.0 merged: the promises that it lacks, because its parts counted them differently.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    left_out: Vec<Promise>,
    /// Also only in a survey that a release up to 1.5.0 merged: whether it adds up lost writes that were counted differently.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    mixes_losses: bool,
}

impl Counting {
    /// The rules of a new survey.
    pub const CURRENT: Counting = Counting {
        version: VERSION,
        left_out: Vec::new(),
        mixes_losses: false,
    };

    /// Infers the version for a part that does not state it, from its saved assumptions (`basis`). Only release 1.1.0, which is
    /// version 2, saved those but no version. Earlier releases saved neither, and are version 1.
    pub fn inferred(basis: &Basis) -> Self {
        let version = if basis.reads_go_to.is_empty() { 1 } else { 2 };
        Counting {
            version,
            ..Counting::CURRENT
        }
    }

    /// Merges the rules of another part, which must have the same version.
    pub fn merge(&mut self, other: &Counting) -> Result<(), String> {
        let (expected, version) = (self.version, other.version);
        if version != expected {
            return Err(format!(
                "version: {version} is not allowed: {expected}, as in the first file"
            ));
        }
        self.mixes_losses |= other.mixes_losses;
        Ok(())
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
