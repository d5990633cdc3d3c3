//! A quick count of a file's operations, sessions and keys, before it is read.
//!
//! Reading takes several times the memory of the file. So each format is counted first, and a file that exceeds a limit is
//! refused at once. Where the count is in doubt it is too low, and the reader has the last word.

use super::{KEYS_MAX, LINES_MAX, ParseError, SESSIONS_MAX, limit};

/// The counts so far.
#[derive(Default)]
pub struct Census {
    operations: usize,
    sessions: Distinct,
    keys: Distinct,
}

impl Census {
    /// Counts an operation.
    pub fn operation(&mut self, line: usize) -> Result<(), ParseError> {
        self.operations += 1;
        self.with_open(line, 0)
    }

    /// Checks the limit with so many operations that have only begun.
    pub fn with_open(&self, line: usize, open: usize) -> Result<(), ParseError> {
        let count = (self.operations + open).min(LINES_MAX + 1);
        limit(Some(line), "the file", count, LINES_MAX, "operations")
    }

    /// Counts a session, unless it is known.
    pub fn session(&mut self, line: usize, name: &str) -> Result<(), ParseError> {
        let count = self.sessions.add(&[name]);
        limit(Some(line), "session", count, SESSIONS_MAX, "sessions")
    }

    /// Counts a key, unless it is known. Its name may have several parts.
    pub fn key(&mut self, line: usize, name: &[&str]) -> Result<(), ParseError> {
        limit(Some(line), "key", self.keys.add(name), KEYS_MAX, "keys")
    }
}

/// Counts different names by their hashes.
struct Distinct {
    /// Each hash, at the first free place from its own on. 0 is a free place.
    hashes: Vec<u64>,
    count: usize,
}

/// The table has two to this power places: enough for one name more than a limit allows.
const BITS: u32 = 15;
const _: () = assert!(SESSIONS_MAX < 1 << BITS && KEYS_MAX < 1 << BITS);

impl Default for Distinct {
    fn default() -> Self {
        Distinct {
            hashes: vec![0; 1 << BITS],
            count: 0,
        }
    }
}

impl Distinct {
    /// Adds a name, and returns how many there are.
    fn add(&mut self, name: &[&str]) -> usize {
        let bytes = name.iter().flat_map(|part| part.bytes());
        let hash = bytes.fold(1_u64, |hash, byte| {
            (hash.rotate_left(5) ^ u64::from(byte)).wrapping_mul(0x517c_c1b7_2722_0a95)
        }) | 1;
        let mut place = (hash >> (u64::BITS - BITS)) as usize;
        while self.hashes[place] != 0 && self.hashes[place] != hash {
            place = (place + 1) % self.hashes.len();
        }
        self.count += usize::from(std::mem::replace(&mut self.hashes[place], hash) == 0);
        self.count
    }
}
