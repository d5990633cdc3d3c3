//! A quick count of a file's operations, sessions and keys, before it is read.
//!
//! Reading takes several times the memory of the file. So each format is counted first, and a file that exceeds a limit is
//! refused at once. Where the count is in doubt it is too low, and the reader checks the limits again.

use super::error::{ParseError, check_limit};
use super::{KEYS_MAX, LINES_MAX, SESSIONS_MAX};

/// The counts so far.
#[derive(Default)]
pub struct Census {
    operations: usize,
    sessions: DistinctNames,
    keys: DistinctNames,
}

impl Census {
    /// Counts an operation.
    pub fn operation(&mut self, line: usize) -> Result<(), ParseError> {
        self.operations += 1;
        let unfinished = 0;
        self.with_open(line, unfinished)
    }

    /// Checks the limit as if `open` unfinished operations were counted, too.
    pub fn with_open(&self, line: usize, open: usize) -> Result<(), ParseError> {
        let count = (self.operations + open).min(LINES_MAX + 1);
        check_limit(Some(line), "the file", count, LINES_MAX, "operations")
    }

    /// Counts a session, unless it is known.
    pub fn session(&mut self, line: usize, name: &str) -> Result<(), ParseError> {
        let count = self.sessions.add(&[name]);
        check_limit(Some(line), "session", count, SESSIONS_MAX, "sessions")
    }

    /// Counts a key, unless it is known. The name may have several parts.
    pub fn key(&mut self, line: usize, name: &[&str]) -> Result<(), ParseError> {
        check_limit(Some(line), "key", self.keys.add(name), KEYS_MAX, "keys")
    }
}

/// Counts different names by their hashes.
struct DistinctNames {
    /// A hash table with linear probing. 0 marks a free slot.
    hashes: Vec<u64>,
    count: usize,
}

/// The table has two to this power slots: enough for one name more than a limit allows.
const BITS: u32 = 15;
const _: () = assert!(SESSIONS_MAX < 1 << BITS && KEYS_MAX < 1 << BITS);

impl Default for DistinctNames {
    fn default() -> Self {
        DistinctNames {
            hashes: vec![0; 1 << BITS],
            count: 0,
        }
    }
}

impl DistinctNames {
    /// Adds a name, and returns how many there are.
    fn add(&mut self, name: &[&str]) -> usize {
        let bytes = name.iter().flat_map(|part| part.bytes());
        // A multiplicative hash, as FxHash. Setting the lowest bit keeps it from being 0. The highest bits choose the slot.
        let hash = bytes.fold(1_u64, |hash, byte| {
            (hash.rotate_left(5) ^ u64::from(byte)).wrapping_mul(0x517c_c1b7_2722_0a95)
        }) | 1;
        let mut slot = (hash >> (u64::BITS - BITS)) as usize;
        while self.hashes[slot] != 0 && self.hashes[slot] != hash {
            slot = (slot + 1) % self.hashes.len();
        }
        if self.hashes[slot] == 0 {
            self.hashes[slot] = hash;
            self.count += 1;
        }
        self.count
    }
}
