//! What the records of a run amount to: what each disk holds, what was acknowledged, and what is lost.
//!
//! Monitors, measurements and charts all ask here, so they can't disagree. Each keeps an instance of its own and gives it
//! the records in order. The judge of histories and the brute-force definitions in the tests use none of this.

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
pub fn wiped(kind: &Kind) -> Option<NodeId> {
    match *kind {
        Kind::Crashed {
            node,
            disk_lost: true,
        }
        | Kind::Restored { node, .. } => Some(node),
        _ => None,
    }
}

/// The item at an index of a list, which grows if needed.
pub fn grown<T: Default>(list: &mut Vec<T>, index: usize) -> &mut T {
    if list.len() <= index {
        list.resize_with(index + 1, T::default);
    }
    &mut list[index]
}
