//! The version that a leader gives a write under the rules of [`Winner`](crate::scenario::Winner).
//!
//! Each rule has its own form of version, so the rule can be told from the version. A disk therefore needs no settings to
//! resolve a conflict, and the rule may change during a run. A `Held` is a key's current value, with its version.

use crate::primitives::ids::{Held, NodeId, Value, Version};
use crate::primitives::time::LocalTime;

/// 2^64 divided by the golden ratio. A product with it has well-mixed high bits (Fibonacci hashing).
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// Shifts such a product down to `HASH_BITS - 1` bits. So it still fits after adding 1, which reserves the hash 0 for deletions.
const HASH_SHIFT: u32 = u64::BITS - (Version::HASH_BITS - 1);

/// The version for a write of `value` over `replaced`, as in CouchDB: more edits win, and a hash of the value breaks a tie.
///
/// `count` has the number of edits in its high bits, and the hash in its low `HASH_BITS`. A deletion has the lowest hash.
pub(super) fn hashed_revision(replaced: Held, value: Value, node: NodeId) -> Version {
    let edits = replaced.version.and_then(Version::edits).unwrap_or(0);
    let content = match value {
        Value::Absent => None,
        Value::Number(number) => Some(number as u64),
        Value::Text(text) => Some(u64::from(text.0) + 1),
        // Each item flips one of the 64 bits.
        Value::Set(items) => Some(
            items
                .iter()
                .fold(0, |bits, item| bits ^ (1 << (item.0 % 64))),
        ),
    };
    let hash = content.map_or(0, |content| {
        1 + (content.wrapping_mul(GOLDEN_RATIO) >> HASH_SHIFT) as u32
    });
    Version::Revision {
        count: ((edits + 1) << Version::HASH_BITS) | hash,
        node,
    }
}

/// The version under the rule "the last write to arrive wins". Replicas do not compare this timestamp. It only tells the
/// consistency checks which write is newer, so it is later than that of `replaced`, whatever the clock says.
pub(super) fn by_arrival(replaced: Held, now: LocalTime, node: NodeId) -> Version {
    Version::Stamp {
        at_us: match replaced.version {
            Some(Version::Stamp { at_us, .. }) => now.0.max(at_us.saturating_add(1)),
            _ => now.0,
        },
        coordinator: node,
        counter: Version::BY_ARRIVAL,
    }
}
