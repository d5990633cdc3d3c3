//! State that is derived from a run's trace: what each disk holds, which writes were acknowledged, and which are lost.
//!
//! Monitors, measurements and charts all use these trackers, so they can't disagree. Each keeps its own instance, and feeds it the
//! records in order. The history checker and the brute-force definitions in the tests are independent of them.

pub(crate) mod acknowledged;
mod frontier;
mod logs;
mod lost;
mod registers;
pub mod stranded;

pub use frontier::{Frontier, Versioned};
pub use logs::{ReplicaLog, ReplicaLogs};
pub(crate) use lost::Acknowledgement;
pub use lost::{Loss, LostWrite};
pub use registers::{Registers, Stored};

use crate::primitives::ids::NodeId;
use crate::trace::Kind;

/// The node whose disk loses all its content with this record. After [`Kind::Restored`], the next records list the new
/// content.
pub fn wiped_node(kind: &Kind) -> Option<NodeId> {
    match *kind {
        Kind::Crashed {
            node,
            disk_lost: true,
        }
        | Kind::Restored { node, .. } => Some(node),
        _ => None,
    }
}

/// The item at an index. A list that is too short first grows, with default items.
pub fn get_or_grow<T: Default>(list: &mut Vec<T>, index: usize) -> &mut T {
    if list.len() <= index {
        list.resize_with(index + 1, T::default);
    }
    &mut list[index]
}
