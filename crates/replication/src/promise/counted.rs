//! A wrapper that counts how often a monitor tests and breaks its promise, without explaining violations.

pub use crate::facts::LostWrite;
use crate::promise::Promise;
use crate::promise::declaration::Declared;
use crate::trace::Record;

/// A set of promises, as bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Promises(u32);

const _: () = assert!(Promise::COUNT <= u32::BITS as usize);

impl Promises {
    pub fn contains(self, promise: Promise) -> bool {
        self.0 >> promise.number() & 1 == 1
    }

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
    pub tested: u32,
    pub broken: u32,
}

/// A monitor with its counts.
#[derive(Debug)]
pub(super) struct Counted<M: Declared> {
    monitor: M,
    /// New findings. Empty between two calls.
    findings: Vec<M::Finding>,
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
            findings: Vec::new(),
            count: Count::default(),
        }
    }

    /// Passes the next group of records to the monitor. Adds the acknowledged writes that it finds lost to `lost_writes`.
    pub fn observe(&mut self, records: &[Record], lost_writes: &mut Vec<LostWrite>) {
        self.monitor.observe(records, &mut self.findings);
        // One call tests the promise at most once.
        self.count.tested += u32::from(self.monitor.times_tested() > self.count.tested);
        if !self.findings.is_empty() {
            lost_writes.extend(self.findings.iter().filter_map(M::lost_write));
            self.count.broken += self.findings.len() as u32;
            self.findings.clear();
        }
    }

    /// Tells the monitor that all records of the current moment have been observed.
    pub fn settle(&mut self) {
        // Most monitors have nothing to settle. With a local vector, this then compiles to nothing.
        let mut findings = Vec::new();
        self.monitor.settle(&mut findings);
        self.count.broken += findings.len() as u32;
    }

    pub fn count(&self) -> Count {
        self.count
    }
}
