//! The version that a leader gives a write under the rules of [`Winner`](crate::scenario::Winner).
//!
//! A version names its rule. So a disk needs no settings to resolve a conflict, and the rule may change during a run.

use crate::primitives::ids::{Held, NodeId, Value, Version};
use crate::primitives::time::LocalTime;

/// 2^64 divided by the golden ratio. A product with it has well-mixed high bits (Fibonacci hashing).
const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// Keeps one bit less of that product than a hash has, so that adding 1 can't overflow. 0 is for deletions.
const HASH_SHIFT: u32 = u64::BITS - (Version::HASH_BITS - 1);

/// A revision with a hash: one edit more than the value that it replaces. A deletion has the lowest hash.
pub(super) fn hashed_revision(edited: Held, value: Value, node: NodeId) -> Version {
    let edits = edited.version.and_then(Version::edits).unwrap_or(0);
    let content = match value {
        Value::Absent => None,
        Value::Number(number) => Some(number as u64),
        Value::Text(text) => Some(u64::from(text.0) + 1),
        Value::Set(items) => Some(items.iter().fold(0, |bits, item| bits ^ 1 << (item.0 % 64))),
    };
    let hash = content.map_or(0, |content| {
        1 + (content.wrapping_mul(GOLDEN_RATIO) >> HASH_SHIFT) as u32
    });
    Version::Revision {
        count: (edits + 1) << Version::HASH_BITS | hash,
        node,
    }
}

/// A timestamp that replicas do not compare. It only tells the monitors which write is newer. So it is later than that of
/// the value that it replaces, whatever the clock says.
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
