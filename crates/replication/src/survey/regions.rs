//! How long operations take, by the region of their clients.
//!
//! A client far from the leader waits longer for each write. So the median of all clients can be a time that no client
//! sees.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use super::{Latencies, Survey};
use crate::primitives::ids::RegionId;
use crate::scenario::Scenario;

/// Operations whose latencies are counted together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LatencyKind {
    /// Writes that ended before the first fault of their run.
    Writes,
    /// Reads that ended before the first fault of their run.
    Reads,
    /// Writes that ended after the first fault.
    WritesAfterFault,
    /// Reads that ended after the first fault.
    ReadsAfterFault,
}

/// How long the operations of a region's clients took.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RegionLatency {
    /// The region's name.
    pub region: String,
    #[serde(skip_serializing_if = "Latencies::is_empty")]
    writes: Latencies,
    #[serde(skip_serializing_if = "Latencies::is_empty")]
    reads: Latencies,
    #[serde(skip_serializing_if = "Latencies::is_empty")]
    writes_after_fault: Latencies,
    #[serde(skip_serializing_if = "Latencies::is_empty")]
    reads_after_fault: Latencies,
}

/// The latencies of one run and one region, in microseconds, in the order of [`LatencyKind`].
pub(super) type RunLatencies = [Vec<u64>; 4];

/// The regions that have clients, in order.
pub(super) fn regions_with_clients(scenario: &Scenario) -> Vec<RegionId> {
    let mut regions = scenario.structure.region_by_client.to_vec();
    regions.sort_unstable();
    regions.dedup();
    regions
}

impl RegionLatency {
    /// An empty entry for each region that has clients. No entries if all clients are in one region.
    pub(super) fn of(scenario: &Scenario) -> Vec<Self> {
        let regions = regions_with_clients(scenario);
        if regions.len() < 2 {
            return Vec::new();
        }
        let named = regions.iter().map(|region| RegionLatency {
            region: scenario.names.regions[usize::from(region.0)].clone(),
            ..RegionLatency::default()
        });
        named.collect()
    }

    /// Adds the operations of a run.
    pub(super) fn add_run(&mut self, seed: u64, run: &RunLatencies) {
        let [writes, reads, writes_after_fault, reads_after_fault] = run;
        self.writes.add_run(seed, writes);
        self.reads.add_run(seed, reads);
        self.writes_after_fault.add_run(seed, writes_after_fault);
        self.reads_after_fault.add_run(seed, reads_after_fault);
    }

    /// Adds the runs of another survey. Surveys saved by early versions have no regions, so either list can be empty.
    pub(super) fn merge(all: &mut Vec<Self>, others: &[Self]) {
        for other in others {
            let Some(known) = all.iter_mut().find(|known| known.region == other.region) else {
                all.push(other.clone());
                continue;
            };
            known.writes.merge(&other.writes);
            known.reads.merge(&other.reads);
            known.writes_after_fault.merge(&other.writes_after_fault);
            known.reads_after_fault.merge(&other.reads_after_fault);
        }
    }

    fn latency(&self, kind: LatencyKind) -> &Latencies {
        match kind {
            LatencyKind::Writes => &self.writes,
            LatencyKind::Reads => &self.reads,
            LatencyKind::WritesAfterFault => &self.writes_after_fault,
            LatencyKind::ReadsAfterFault => &self.reads_after_fault,
        }
    }
}

impl Survey {
    /// How long these operations took: those of a region's clients, or of all clients. Empty if the survey has no latencies
    /// of that region.
    pub fn latency(&self, kind: LatencyKind, region: Option<&str>) -> Cow<'_, Latencies> {
        if let Some(region) = region {
            let mut regions = self.regions.iter();
            let found = regions.find(|latency| latency.region == region);
            return found.map_or_else(Cow::default, |found| Cow::Borrowed(found.latency(kind)));
        }
        match kind {
            LatencyKind::Writes => Cow::Owned(self.usual_write_latency()),
            LatencyKind::Reads => Cow::Owned(self.usual_read_latency()),
            LatencyKind::WritesAfterFault => Cow::Borrowed(&self.write_latency_after_fault),
            LatencyKind::ReadsAfterFault => Cow::Borrowed(&self.read_latency_after_fault),
        }
    }

    /// The names of the regions whose latencies to show for these surveys. If some survey has no latencies by region, the list
    /// begins with `None`, which stands for all clients together.
    pub fn regions_of<'a>(surveys: &[&'a Survey]) -> Vec<Option<&'a str>> {
        let mut all: Vec<Option<&str>> = Vec::new();
        if surveys.iter().any(|survey| survey.regions.is_empty()) {
            all.push(None);
        }
        for latency in surveys.iter().flat_map(|survey| &survey.regions) {
            let region = Some(latency.region.as_str());
            if !all.contains(&region) {
                all.push(region);
            }
        }
        all
    }
}
