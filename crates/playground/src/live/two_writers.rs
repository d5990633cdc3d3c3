//! What some settings do with two writes to one key. Live traffic has no such writes, so All modes says it.

use replication::scenario::{Conflicts, ProtocolKind, Scenario, Versions, Winner, WritePolicy};
use text::tr;

/// What becomes of two writes to one key at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TwoWriters {
    /// One leader puts them in order.
    TakeTurns,
    /// The later one is rejected.
    OneIsRefused,
    /// Both values stay, as siblings.
    BothStay,
    /// Both values stay, but reads show only one, and nobody is told.
    OneIsHidden,
    /// One silently replaces the other.
    Overwrite,
}

impl TwoWriters {
    /// What a scenario's settings do with them.
    pub fn of(round: &Scenario) -> Self {
        let structure = &round.structure;
        match (structure.kind, structure.conflicts) {
            (ProtocolKind::SingleLeader, _) => Self::TakeTurns,
            (ProtocolKind::Leaderless, _) if structure.versions == Versions::Dotted => {
                Self::BothStay
            }
            (ProtocolKind::Leaderless, _) => Self::Overwrite,
            _ if round.settings.writes != WritePolicy::Local => Self::TakeTurns,
            (_, Conflicts::Refuse) => Self::OneIsRefused,
            (_, Conflicts::Siblings) => Self::BothStay,
            // A tree of revisions keeps the one that loses.
            _ if round.settings.options.winner == Winner::Edit => Self::OneIsHidden,
            // Only counters and sets merge.
            (_, Conflicts::Merge | Conflicts::LastWriteWins | Conflicts::HighestVersion) => {
                Self::Overwrite
            }
        }
    }

    /// Whether readers miss one of the writes, although both were acknowledged.
    pub fn is_harm(self) -> bool {
        matches!(self, Self::OneIsHidden | Self::Overwrite)
    }

    /// The end of a sentence that begins with "Two writers".
    pub fn words(self) -> &'static str {
        match self {
            Self::TakeTurns => tr!(context: "Two writers", "take turns"),
            Self::OneIsRefused => tr!(context: "Two writers", "race, and one is refused"),
            Self::BothStay => tr!(context: "Two writers", "leave two versions"),
            Self::OneIsHidden => tr!(context: "Two writers", "leave two versions, one hidden"),
            Self::Overwrite => tr!(context: "Two writers", "can overwrite each other"),
        }
    }
}
