//! Identifiers, bit sets of them, and the values and versions that replicas store.
//!
//! The core refers to nodes, clients and keys by small numbers. Their names are in the scenario's `Names`.

use serde::Serialize;

/// A replica, numbered from 0. A leaderless proxy or a failover manager has the number after the
/// last replica's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct NodeId(pub u8);

impl NodeId {
    /// Returns this node's bit in a bit set of nodes, such as the members of an in-sync set.
    pub fn bit(self) -> u16 {
        1 << self.0
    }
}

/// A client, which is also a session, numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct ClientId(pub u8);

/// A key, numbered in the order in which the scenario first mentions it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct KeyId(pub u8);

/// A partition: keys whose writes share one log. Leaderless systems have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct PartitionId(pub u8);

/// A region, in which nodes and clients are located. Systems without regions have one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct RegionId(pub u8);

/// A write, numbered from 1 in the order of invocation. Pictures label the write with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct WriteId(pub u32);

/// An operation: its client, and its number among that client's operations.
///
/// Operations that the scenario's script of timed events adds are numbered from [`OpId::SCRIPTED`]. So adding one does not change
/// the numbers of the client's own operations, nor their random draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct OpId {
    /// The client.
    pub client: ClientId,
    /// The index among that client's operations.
    pub number: u32,
}

impl OpId {
    /// The number of a client's first scripted operation.
    pub const SCRIPTED: u32 = 1 << 24;
}

/// A network endpoint: the sender or the receiver of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Place {
    /// A replica, or the proxy.
    Node(NodeId),
    /// A client.
    Client(ClientId),
}

/// A set of endpoints.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Places {
    /// One bit for each [`NodeId`].
    pub nodes: u16,
    /// One bit for each [`ClientId`].
    pub clients: u16,
}

impl Places {
    /// Whether `place` is in the set.
    pub fn contains(self, place: Place) -> bool {
        match place {
            Place::Node(NodeId(node)) => self.nodes & (1 << node) != 0,
            Place::Client(ClientId(client)) => self.clients & (1 << client) != 0,
        }
    }

    /// Adds a place.
    pub fn insert(&mut self, place: Place) {
        match place {
            Place::Node(NodeId(node)) => self.nodes |= 1 << node,
            Place::Client(ClientId(client)) => self.clients |= 1 << client,
        }
    }

    /// The places in the set, nodes first.
    pub fn iter(self) -> impl Iterator<Item = Place> {
        let nodes = (0..16).map(|i| Place::Node(NodeId(i)));
        let clients = (0..16).map(|i| Place::Client(ClientId(i)));
        nodes
            .chain(clients)
            .filter(move |place| self.contains(*place))
    }

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.nodes == 0 && self.clients == 0
    }
}

impl FromIterator<Place> for Places {
    fn from_iter<I: IntoIterator<Item = Place>>(places: I) -> Self {
        let mut set = Places::default();
        places.into_iter().for_each(|place| set.insert(place));
        set
    }
}

/// A text value: its index in the scenario's table of texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct TextId(pub u16);

/// A key that marks two requests as the same: its index in the scenario's table of idempotency
/// keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdempotencyKey(pub u16);

/// An item of a set: its index in the scenario's table of items.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct ItemId(pub u8);

/// A set of items, as bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct ItemSet(pub u32);

impl ItemSet {
    /// The largest number of different items in a scenario.
    pub(crate) const LIMIT: usize = 32;

    /// Whether `item` is in the set.
    pub(crate) fn contains(self, item: ItemId) -> bool {
        self.0 & (1 << item.0) != 0
    }

    /// The set with `item`.
    pub fn with(self, item: ItemId) -> Self {
        ItemSet(self.0 | 1 << item.0)
    }

    /// The set without `item`.
    pub(crate) fn without(self, item: ItemId) -> Self {
        ItemSet(self.0 & !(1 << item.0))
    }

    /// The items that are in either set.
    pub fn union(self, other: Self) -> Self {
        ItemSet(self.0 | other.0)
    }

    /// The items in the set, lowest first.
    pub fn iter(self) -> impl Iterator<Item = ItemId> {
        (0..32).map(ItemId).filter(move |item| self.contains(*item))
    }
}

/// What a key can hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Value {
    /// Never written, or erased.
    #[default]
    Absent,
    /// An integer.
    Number(i64),
    /// A text.
    Text(TextId),
    /// A set.
    Set(ItemSet),
}

impl Value {
    /// How an application merges two siblings: the union of two sets, otherwise the greater value.
    pub(crate) fn merged_with(self, other: Value) -> Value {
        match (self, other) {
            (Value::Set(a), Value::Set(b)) => Value::Set(a.union(b)),
            _ => self.max(other),
        }
    }

    /// The items of a set; empty for any other value.
    pub fn items(self) -> ItemSet {
        match self {
            Value::Set(items) => items,
            _ => ItemSet::default(),
        }
    }
}

/// What a write does to its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Change {
    /// Replaces the value.
    Set(Value),
    /// Adds to the current number; any other value counts as 0.
    Add(i64),
    /// Inserts an item into the current set; any other value counts as an empty set.
    Insert(ItemId),
    /// Removes an item from the current set.
    Remove(ItemId),
    /// Replaces the value by the result of a function. Each replica that evaluates it may get
    /// another result.
    Call(Function),
}

impl Change {
    /// The value after this change to `before`. A [`Change::Call`] does not change it: the replica
    /// that evaluates the function first turns the call into a [`Change::Set`].
    pub fn applied_to(self, before: Value) -> Value {
        match (self, before) {
            (Change::Set(value), _) => value,
            (Change::Add(by), Value::Number(number)) => Value::Number(number.saturating_add(by)),
            (Change::Add(by), _) => Value::Number(by),
            (Change::Insert(item), _) => Value::Set(before.items().with(item)),
            (Change::Remove(item), _) => Value::Set(before.items().without(item)),
            (Change::Call(_), _) => before,
        }
    }
}

/// A function of SQL whose value depends on where and when it is evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Function {
    /// `NOW()`: the evaluating replica's clock, in milliseconds.
    Now,
    /// `RAND()`: drawn by the evaluating replica, 0 to 999,999.
    Rand,
    /// `UUID()`: drawn by the evaluating replica, below 2^32.
    Uuid,
    /// An auto-increment column: each replica has its own counter, which starts at its own offset.
    NextId,
}

/// A position in a log. Entries are ordered by epoch, then index; after a truncation, an index is
/// used again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Position {
    /// The epoch of the leader that appended the entry, from 1; 0 stands before the first entry.
    pub epoch: u32,
    /// The index in the log, from 1.
    pub index: u32,
}

/// One write, named by the coordinator or leader that took it and its number, from 1, among that
/// node's writes to this key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Dot {
    /// The node that took the write.
    pub node: NodeId,
    /// The number of the write.
    pub counter: u16,
}

/// A version vector: for each node, how many of its writes are covered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Vector(pub [u16; Vector::NODES]);

impl Vector {
    /// The largest number of nodes, plus a proxy.
    pub(crate) const NODES: usize = 13;

    /// Whether the vector covers a write.
    pub(crate) fn covers(&self, dot: Dot) -> bool {
        self.0[usize::from(dot.node.0)] >= dot.counter
    }

    /// Whether the vector covers all earlier writes of the same node.
    pub(crate) fn covers_before(&self, dot: Dot) -> bool {
        let counter = dot.counter.saturating_sub(1);
        self.covers(Dot { counter, ..dot })
    }

    /// Covers a write, and all earlier writes of the same node.
    pub(crate) fn cover(&mut self, dot: Dot) {
        let counter = &mut self.0[usize::from(dot.node.0)];
        *counter = (*counter).max(dot.counter);
    }

    /// Covers everything that `other` covers.
    pub(crate) fn join(&mut self, other: &Vector) {
        for (mine, theirs) in self.0.iter_mut().zip(other.0) {
            *mine = (*mine).max(theirs);
        }
    }

    /// Whether the vector covers everything that `other` covers.
    pub(crate) fn covers_all(&self, other: &Vector) -> bool {
        self.0
            .iter()
            .zip(other.0)
            .all(|(mine, theirs)| *mine >= theirs)
    }
}

/// The version of a value. Versions are ordered as the protocol itself decides which write may
/// replace another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Version {
    /// A log with one leader: the position in it.
    Log(Position),
    /// Last write wins: ordered by the coordinator's clock at receipt, then the coordinator, then
    /// its counter.
    Stamp {
        /// The coordinator's own clock, in microseconds.
        at_us: i64,
        /// The coordinator.
        coordinator: NodeId,
        /// Distinguishes writes that one coordinator stamped in the same microsecond. See also [`Version::wins_by_arrival`].
        counter: u32,
    },
    /// Highest version wins: ordered by how many times the value was edited, then by the node.
    Revision {
        /// One more than the count of the value that was edited. It may hold a [hash](Version::revision_hash) too.
        count: u32,
        /// The node that took the write. The higher number wins a tie.
        node: NodeId,
    },
    /// A dotted version vector: a write, and which writes it had seen. If neither of two covers the
    /// other, both stay as siblings.
    Dotted {
        /// The write.
        dot: Dot,
        /// The writes that it had seen, without itself. For a merged value: all merged writes, and
        /// itself.
        seen: Vector,
    },
}

impl Version {
    /// The counter of a timestamp that replicas do not compare.
    pub(crate) const BY_ARRIVAL: u32 = u32::MAX;
    /// A revision with a hash stores it in this many low bits of `count`. No run has enough writes to count that far.
    pub(crate) const HASH_BITS: u32 = 16;

    /// Whether the write replaces whatever a replica holds when it arrives (`last_to_arrive`).
    pub fn wins_by_arrival(self) -> bool {
        matches!(self, Version::Stamp { counter, .. } if counter == Self::BY_ARRIVAL)
    }

    /// Whether the version was merged from several writes. Only such a version has seen its own dot.
    pub(crate) fn is_merged(self) -> bool {
        matches!(self, Version::Dotted { dot, seen } if seen.covers(dot))
    }

    /// For a revision: how often the value was edited.
    pub fn edits(self) -> Option<u32> {
        let Version::Revision { count, .. } = self else {
            return None;
        };
        Some(match count >> Self::HASH_BITS {
            0 => count,
            edits => edits,
        })
    }

    /// For a revision of `edit_wins`: the hash of its value, which decides a tie. It is 0 for a deletion.
    pub fn revision_hash(self) -> Option<u16> {
        match self {
            Version::Revision { count, .. } if count >> Self::HASH_BITS > 0 => Some(count as u16),
            _ => None,
        }
    }

    /// Whether a value of this version equals or supersedes one of the other version, in the protocol's
    /// order. Of two dotted versions, perhaps neither does.
    pub fn covers(&self, other: &Version) -> bool {
        match (self, other) {
            (Version::Log(mine), Version::Log(theirs)) => mine >= theirs,
            (
                Version::Stamp {
                    at_us: a,
                    coordinator: b,
                    counter: c,
                },
                Version::Stamp {
                    at_us: x,
                    coordinator: y,
                    counter: z,
                },
            ) => (a, b, c) >= (x, y, z),
            (Version::Revision { count: a, node: b }, Version::Revision { count: x, node: y }) => {
                (a, b) >= (x, y)
            }
            (Version::Dotted { dot, seen }, Version::Dotted { dot: other, .. }) => {
                dot == other || seen.covers(*other)
            }
            _ => false,
        }
    }

    /// Whether this version is strictly newer than `other`.
    pub fn supersedes(&self, other: &Version) -> bool {
        self != other && self.covers(other)
    }
}

/// [`Version::covers`] for values that may never have been written. Every version covers a missing
/// one.
pub fn covers(version: Option<Version>, other: Option<Version>) -> bool {
    match (version, other) {
        (_, None) => true,
        (None, Some(_)) => false,
        (Some(version), Some(other)) => version.covers(&other),
    }
}

/// What a replica holds, or a read returned, for one key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Held {
    /// `None` if the key was never written.
    pub version: Option<Version>,
    /// The value.
    pub value: Value,
    /// The write that made it.
    pub write: Option<WriteId>,
}

impl Held {
    /// Whether the value was merged from several writes.
    pub(crate) fn is_merged(self) -> bool {
        self.version.is_some_and(Version::is_merged)
    }
}

/// A set of keys, as bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct KeySet(pub u32);

impl KeySet {
    /// Whether `key` is in the set.
    pub fn contains(self, key: KeyId) -> bool {
        self.0 & (1 << key.0) != 0
    }

    /// Adds a key.
    pub fn insert(&mut self, key: KeyId) {
        self.0 |= 1 << key.0;
    }

    /// The keys in the set, lowest first.
    pub fn iter(self) -> impl Iterator<Item = KeyId> {
        let end = (u32::BITS - self.0.leading_zeros()) as u8;
        (0..end).map(KeyId).filter(move |key| self.contains(*key))
    }

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }
}

impl FromIterator<KeyId> for KeySet {
    fn from_iter<I: IntoIterator<Item = KeyId>>(keys: I) -> Self {
        let mut set = KeySet::default();
        keys.into_iter().for_each(|key| set.insert(key));
        set
    }
}
