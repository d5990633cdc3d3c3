//! The versions of the questions, and how the seed of a class names one.
//!
//! A question is generated from a seed. Its *key* is the correct choice. `promise` and `failover` are kinds of questions.

use std::fmt;
use std::str::FromStr;

use text::tr;

use crate::SEED_MAX;

/// Which questions the seeds give. Once a version is released, its facts, choices and keys never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum QuestionVersion {
    /// Some keys of `promise` hold only under the definitions that come with the question.
    One = 1,
    /// The common textbooks agree on each key. Histories and runs have one size, and no history is trivial.
    Two = 2,
    /// In `failover`, the replicas elect their leader, as the lesson teaches.
    Three = 3,
}

impl QuestionVersion {
    /// All versions, from the oldest.
    pub const ALL: [QuestionVersion; 3] = [
        QuestionVersion::One,
        QuestionVersion::Two,
        QuestionVersion::Three,
    ];
    /// The version for new questions.
    pub const NEWEST: QuestionVersion = QuestionVersion::Three;

    /// The number in URLs and files.
    pub fn number(self) -> u32 {
        self as u32
    }

    /// The prefix of a [`ClassSeed`] of this version.
    pub(crate) fn prefix(self) -> &'static str {
        match self {
            QuestionVersion::One => "",
            QuestionVersion::Two => "v2-",
            QuestionVersion::Three => "v3-",
        }
    }
}

/// The seed of a class, as a teacher types it: `7` in version 1, and `v3-7` in version 3. So a seed that somebody has noted is
/// enough to get the same questions again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClassSeed {
    /// The version of the questions.
    pub version: QuestionVersion,
    /// At most [`SEED_MAX`].
    pub number: u64,
}

impl FromStr for ClassSeed {
    /// A description of the allowed values.
    type Err = String;

    fn from_str(text: &str) -> Result<ClassSeed, String> {
        let seed = QuestionVersion::ALL.into_iter().find_map(|version| {
            let number = text.strip_prefix(version.prefix())?.parse().ok()?;
            (number <= SEED_MAX).then_some(ClassSeed { version, number })
        });
        let prefix = QuestionVersion::NEWEST.prefix();
        seed.ok_or_else(|| {
            tr!(
                "a whole number from 0 to {most}, alone or after “{prefix}”",
                most = SEED_MAX
            )
        })
    }
}

impl fmt::Display for ClassSeed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.version.prefix(), self.number)
    }
}
