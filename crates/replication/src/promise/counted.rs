//! One monitor that only counts, and the types of its results.

pub use crate::facts::LostWrite;
use crate::promise::Promise;
use crate::promise::declaration::Declared;
use crate::trace::Record;

/// A set of promises, as bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Promises(u32);

const _: () = assert!(Promise::COUNT <= u32::BITS as usize);

impl Promises {
    /// Whether the set has this promise.
    pub fn contains(self, promise: Promise) -> bool {
        self.0 >> promise.number() & 1 == 1
    }

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }
}

impl FromIterator<Promise> for Promises {
    fn from_iter<I: IntoIterator<Item = Promise>>(promises: I) -> Self {
        let bits = promises.into_iter().map(|promise| 1 << promise.number());
        Promises(bits.fold(0, |all, bit| all | bit))
    }
}

/// How often a run tested and broke a promise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Count {
    /// How often it was tested.
    pub tested: u32,
    /// How often it was broken.
    pub broken: u32,
}

/// A monitor, and what it has counted.
#[derive(Debug)]
pub(super) struct Counted<M: Declared> {
    monitor: M,
    /// New findings. Empty between two calls.
    found: Vec<M::Finding>,
    count: Count,
}

impl<M: Declared + Clone> Clone for Counted<M> {
    fn clone(&self) -> Self {
        Counted {
            count: self.count,
            ..Counted::new(self.monitor.clone())
        }
    }

    fn clone_from(&mut self, other: &Self) {
        self.monitor.clone_from(&other.monitor);
        self.count = other.count;
    }
}

impl<M: Declared> Counted<M> {
    pub fn new(monitor: M) -> Self {
        Counted {
            monitor,
            found: Vec::new(),
            count: Count::default(),
        }
    }

    pub fn observe(&mut self, what: &[Record], lost: &mut Vec<LostWrite>) {
        self.monitor.observe(what, &mut self.found);
        // One call tests the promise at most once.
        self.count.tested += u32::from(self.monitor.checked() > self.count.tested);
        if !self.found.is_empty() {
            lost.extend(self.found.iter().filter_map(M::lost_write));
            self.count.broken += self.found.len() as u32;
            self.found.clear();
        }
    }

    pub fn settle(&mut self) {
        // Most monitors have nothing to settle. With a list of its own, this then compiles to nothing.
        let mut found = Vec::new();
        self.monitor.settle(&mut found);
        self.count.broken += found.len() as u32;
    }

    pub fn count(&self) -> Count {
        self.count
    }
}
