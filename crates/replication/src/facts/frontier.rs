//! The newest versions of a key: those that no other version supersedes.

use std::ops::Deref;

use crate::primitives::ids::Version;

/// Something that has a version.
pub trait Versioned {
    /// The item's version.
    fn version(&self) -> &Version;
}

impl Versioned for Version {
    fn version(&self) -> &Version {
        self
    }
}

/// The inserted items that no other one supersedes, in the order of insertion. That is one item, or several siblings with version
/// vectors.
#[derive(Clone, Debug, PartialEq)]
pub struct Frontier<T>(Vec<T>);

impl<T: Versioned> Frontier<T> {
    /// Adds an item and drops those that it supersedes, unless one equals or supersedes it. Returns whether it was added.
    pub fn insert(&mut self, new: T) -> bool {
        let is_new = !self.0.iter().any(|old| old.version().covers(new.version()));
        if is_new {
            self.0.retain(|old| !new.version().covers(old.version()));
            self.0.push(new);
        }
        is_new
    }

    /// Copies another frontier into this one, and reuses the allocated memory.
    pub(crate) fn copy_from(&mut self, other: &Self)
    where
        T: Copy,
    {
        self.0.clear();
        self.0.extend_from_slice(&other.0);
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    /// The item at an index. The caller must leave its version as it is.
    pub(crate) fn get_mut(&mut self, index: usize) -> &mut T {
        &mut self.0[index]
    }
}

impl<T> Default for Frontier<T> {
    fn default() -> Self {
        Frontier(Vec::new())
    }
}

impl<T> Deref for Frontier<T> {
    type Target = [T];

    fn deref(&self) -> &[T] {
        &self.0
    }
}
