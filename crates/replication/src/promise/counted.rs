//! A wrapper that counts how often a monitor tests and breaks its promise, without explaining violations.
//!
//! A *promise* is a consistency guarantee, and a *monitor* checks one on a run's trace records. An event *tests* a promise if it
//! could have broken it. A *finding* is a violation before it is explained. `Declared` is the trait of all monitors.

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
    /// A buffer for new findings. It is empty between two calls, so a clone gets a new one.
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
        let was_tested = self.monitor.times_tested() > self.count.tested;
        self.count.tested += u32::from(was_tested);
        if !self.findings.is_empty() {
            lost_writes.extend(self.findings.iter().filter_map(M::lost_write));
            self.count.broken += self.findings.len() as u32;
            self.findings.clear();
        }
    }

    /// Tells the monitor that all records of the current moment have been observed.
    pub fn settle(&mut self) {
        // Most monitors do nothing here. With a local vector instead of `self.findings`, the compiler can then remove this code.
        let mut findings = Vec::new();
        self.monitor.settle(&mut findings);
        self.count.broken += findings.len() as u32;
    }

    pub fn count(&self) -> Count {
        self.count
    }
}
