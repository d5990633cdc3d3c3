//! Settings of systems with many leaders.

use crate::primitives::ids::RegionId;

/// Many leaders: who sends to whom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topology {
    /// Each leader sends to all others.
    AllToAll,
    /// Each leader sends to the next one, which passes the writes on.
    Ring,
    /// The first leader sends to all others. They only send to the first one, which passes the writes on.
    Star,
}

/// Many leaders: how conflicts between writes are resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conflicts {
    /// The higher timestamp wins, by each leader's own clock.
    LastWriteWins,
    /// The value that was edited more often wins.
    HighestVersion,
    /// Sets and counters merge. For any other key, the last write wins.
    Merge,
    /// Both stay, until the application resolves them.
    Siblings,
    /// The later of the two writes is refused. For that, all writes have one order.
    Refuse,
}

/// Many leaders: which write stays, for the rules that [`Conflicts`] has no variant for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Winner {
    /// As [`Conflicts`] says.
    ByConflicts,
    /// `edit_wins`: as [`Conflicts::HighestVersion`], but an edit wins over a deletion, and a hash decides a tie.
    Edit,
    /// `last_to_arrive`: as [`Conflicts::LastWriteWins`], but "last" is by arrival at each replica.
    LastToArrive,
}

/// Many leaders: which leader a write goes to.
#[derive(Clone, Debug, PartialEq)]
pub enum WritePolicy {
    /// The leader of the client's own region.
    Local,
    /// The leader of the key's home region. If that one is silent, the leader of the next region.
    Home {
        /// The home region of each key.
        homes: Vec<RegionId>,
    },
}
