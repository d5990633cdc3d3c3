//! Code that the page loads after its first picture.
//!
//! The first part of the page contains all code that it calls by name. So it calls later code through a [`Late`],
//! which a later part fills. Only the page turns this on, with the feature `parts`. In every other program, on any
//! target, all code is there from the start.

use std::sync::OnceLock;

/// Pointers to functions that a later part of the page contains.
#[derive(Debug, Default)]
pub struct Late<T>(OnceLock<T>);

impl<T> Late<T> {
    /// Nothing has arrived yet.
    pub const fn new() -> Self {
        Late(OnceLock::new())
    }

    /// Stores the functions. Later calls change nothing.
    pub fn set(&self, functions: T) {
        self.0.get_or_init(|| functions);
    }

    /// The functions. `arrive` is the function that [sets](Late::set) them.
    ///
    /// With the feature `parts`, this is `None` until a later part has called `arrive`. Without it, it is never `None`.
    #[cfg_attr(feature = "parts", expect(unused_variables))]
    pub fn get(&self, arrive: impl FnOnce()) -> Option<&T> {
        #[cfg(not(feature = "parts"))]
        arrive();
        self.0.get()
    }
}
