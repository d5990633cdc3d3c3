//! The cases that have once found a fault. Each line of their list names a test's file, and a place in its sweeps.

use std::collections::BTreeSet;
use std::fs::{self, OpenOptions};
use std::io::Write;
use std::path::PathBuf;

/// The found cases of the sweeps in one file.
pub struct Cases {
    /// Where the list is.
    pub list: PathBuf,
    /// The test's file, from the root of the repository.
    pub file: String,
}

impl Cases {
    /// Their places.
    pub fn read(&self) -> BTreeSet<usize> {
        let list = fs::read_to_string(&self.list).unwrap_or_default();
        let lines = list.lines().filter_map(|line| line.rsplit_once(' '));
        let own = lines.filter(|(file, _)| *file == self.file);
        own.map(|(file, place)| {
            let why = |_| {
                panic!(
                    "{}: '{place}' after {file} is no number",
                    self.list.display()
                )
            };
            place.parse().unwrap_or_else(why)
        })
        .collect()
    }

    /// Adds one, and says so. This runs while a test fails, so it only reports an error of its own.
    pub fn add(&self, place: usize) {
        if self.read().contains(&place) {
            return;
        }
        let (line, name) = (format!("{} {place}\n", self.file), self.list.display());
        let list = OpenOptions::new()
            .create(true)
            .append(true)
            .open(&self.list);
        match list.and_then(|mut list| list.write_all(line.as_bytes())) {
            Ok(()) => eprintln!("case {place} of this sweep now runs every time: see {name}"),
            Err(error) => eprintln!("case {place} could not be added to {name}: {error}"),
        }
    }
}
