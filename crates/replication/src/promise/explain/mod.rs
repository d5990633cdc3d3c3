//! Explains a violation: the records that prove it (its evidence), its cause, and its sentence.

use crate::primitives::ordered::sort_by_key;
use crate::trace::Seq;

pub(crate) mod cause;
pub(crate) mod context;
#[doc(hidden)]
pub mod custody;
pub(crate) mod diagnosis;
mod guard;
pub(crate) mod holdings;
pub(crate) mod index;
pub(crate) mod lookups;
pub(crate) mod missing;
mod obstacle;
pub(crate) mod root_causes;
pub(crate) mod stale_read;
#[doc(hidden)]
pub mod words;

/// Sorts the numbers of records, and removes duplicates.
pub(crate) fn sorted_unique(seqs: impl IntoIterator<Item = Seq>) -> Vec<Seq> {
    let mut seqs: Vec<Seq> = seqs.into_iter().collect();
    // This sort takes a pair as its key, and only one half is needed.
    sort_by_key(&mut seqs, |seq| (0, seq.0.into()));
    seqs.dedup();
    seqs
}
