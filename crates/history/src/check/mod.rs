//! The consistency checkers, and what they share.

use crate::Verdict;

pub(crate) mod appends;
pub(crate) mod causal;
pub(crate) mod graph;
pub(crate) mod linearizable;
pub(crate) mod lists;
pub(crate) mod parts;
pub(crate) mod reads_from;
pub(crate) mod sequential;
pub(crate) mod sessions;
pub(crate) mod touching;
pub(crate) mod transactions;
pub(crate) mod visible;

/// A verdict on a consistency model that asks for one order of all operations, such as linearizability.
#[derive(Clone, Debug)]
pub(crate) struct Decision {
    pub(crate) verdict: Verdict,
    /// For a `yes`, the operations in such an order, as line numbers of the file. Those that never returned may be missing.
    pub(crate) order: Vec<u32>,
}

impl Decision {
    pub(crate) fn yes(order: Vec<u32>) -> Self {
        let verdict = Verdict::Yes;
        Decision { verdict, order }
    }
}

impl From<Verdict> for Decision {
    fn from(verdict: Verdict) -> Self {
        let order = Vec::new();
        Decision { verdict, order }
    }
}

/// Hashes a number, with the last step of SplitMix64.
fn splitmix64(number: u64) -> u64 {
    let mut z = number.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
