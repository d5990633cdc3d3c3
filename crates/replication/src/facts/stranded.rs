//! Finds *stranded* writes in multi-leader systems: acknowledged writes that did not leave their region before it failed.
//!
//! The other regions go on without them, as a new leader does in a system with one leader. So they count even if a newer
//! write has replaced them: otherwise the two kinds of system could not be compared. The promise "Acknowledged writes survive" asks
//! for less. It is about the newest value of each key, and a disk that is down still has that.
//! A `Seq` is the number of a trace record.

use super::{LostWrite, get_or_grow};
use crate::primitives::ids::{KeyId, NodeId, Place, WriteId};
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// Tracks which replicas hold each write of a run.
#[derive(Clone, Debug)]
pub struct Stranded {
    /// By node: the leader of its region.
    leaders: Vec<NodeId>,
    /// The replicas that are down, as bits.
    down: u16,
    /// By a region's leader: the last record in which a replica of that region crashed or got another disk.
    last_failure: Vec<Seq>,
    /// By client.
    open_writes: Vec<Option<WriteId>>,
    /// By write id.
    writes: Vec<Write>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Write {
    /// The leader of the region that stored the write first, and the write's key.
    origin: Option<(NodeId, KeyId)>,
    /// The replicas that have stored the write, as bits.
    holders: u16,
    /// The record in which the client got the acknowledgement.
    ack: Option<Seq>,
}

/// How many acknowledged writes can only come back with a region's leader, after these records.
pub fn recoverable_count(scenario: &Scenario, records: &[Record]) -> usize {
    Stranded::new(scenario).map_or(0, |mut stranded| {
        records.iter().for_each(|record| stranded.observe(record));
        let writes = stranded.writes().into_iter();
        writes.filter(|(_, may_return)| *may_return).count()
    })
}

impl Stranded {
    /// `None` unless each region has a leader that takes writes by itself.
    pub fn new(scenario: &Scenario) -> Option<Self> {
        let structure = &scenario.structure;
        if structure.kind != ProtocolKind::MultiLeader || structure.has_one_log() {
            return None;
        }
        let leader = |node| structure.leader_of(structure.region_of(Place::Node(node)));
        Some(Stranded {
            leaders: structure.replicas().map(leader).collect(),
            down: 0,
            last_failure: vec![Seq(0); structure.nodes.into()],
            open_writes: vec![None; scenario.clients.len()],
            writes: Vec::new(),
        })
    }

    /// Updates the tracker with the next record of the trace.
    pub fn observe(&mut self, record: &Record) {
        match record.kind {
            Kind::Invoked { op, action } => {
                self.open_writes[usize::from(op.client.0)] = match action {
                    Action::Write { write, .. } => Some(write),
                    Action::Read { .. } => None,
                };
            }
            // A leader has recognised the open write as a retry, so its acknowledgement will be that of the earlier write.
            Kind::Recognised { op, earlier, .. } => {
                let open = &mut self.open_writes[usize::from(op.client.0)];
                if open.is_some() {
                    *open = Some(earlier);
                }
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } => {
                if let Some(write) = self.open_writes[usize::from(op.client.0)].take() {
                    self.write_mut(write).ack.get_or_insert(record.seq);
                }
            }
            Kind::Stored {
                node, key, write, ..
            } => {
                let leader = self.leaders[usize::from(node.0)];
                let write = self.write_mut(write);
                write.origin.get_or_insert((leader, key));
                write.holders |= node.bit();
            }
            Kind::Crashed { node, disk_lost } => {
                self.down |= node.bit();
                self.on_failure(node, record.seq, disk_lost);
            }
            Kind::Restored { node, .. } => {
                let loses_disk = true;
                self.on_failure(node, record.seq, loses_disk);
            }
            Kind::Restarted { node } => self.down &= !node.bit(),
            _ => {}
        }
    }

    /// The acknowledged writes that no working region has. The flag tells whether some disk still has the write, so that it may
    /// return.
    pub fn writes(&self) -> Vec<(LostWrite, bool)> {
        // A replica works if both it and its region's leader are up.
        let is_up = |node: NodeId| self.down & node.bit() == 0;
        let mut working: u16 = 0;
        for (&leader, node) in self.leaders.iter().zip((0..).map(NodeId)) {
            if is_up(node) && is_up(leader) {
                working |= node.bit();
            }
        }
        if working == 0 {
            return Vec::new();
        }
        // Of one region's writes to a key, another region may get only the last, which then stands for the earlier ones. So this goes
        // newest first, and skips an origin once one of its writes is on a working replica.
        let mut replicated_origins = Vec::new();
        let mut stranded = Vec::new();
        for write in self.writes.iter().rev() {
            let Some(origin @ (leader, _)) = write.origin else {
                continue;
            };
            if replicated_origins.contains(&origin) {
                continue;
            }
            if write.holders & working != 0 {
                replicated_origins.push(origin);
            } else if let Some(ack) = write.ack {
                let at = self.last_failure[usize::from(leader.0)].max(ack);
                let may_return = write.holders != 0;
                stranded.push((LostWrite { acked: ack, at }, may_return));
            }
        }
        stranded
    }

    /// Adds the writes that are not among the lost ones yet. Returns how many of those may come back.
    pub(crate) fn add_to(&self, lost: &mut Vec<LostWrite>) -> usize {
        let mut stranded = self.writes();
        stranded.retain(|(write, _)| lost.iter().all(|lost| lost.acked != write.acked));
        lost.extend(stranded.iter().map(|(write, _)| *write));
        stranded
            .iter()
            .filter(|(_, may_return)| *may_return)
            .count()
    }

    fn on_failure(&mut self, node: NodeId, seq: Seq, loses_disk: bool) {
        let leader = self.leaders[usize::from(node.0)];
        self.last_failure[usize::from(leader.0)] = seq;
        // Only disks in a write's own region are cleared. If it has left that region, the monitor of lost writes judges it.
        let is_from_region =
            |write: &&mut Write| write.origin.is_some_and(|(origin, _)| origin == leader);
        if loses_disk {
            for write in self.writes.iter_mut().filter(is_from_region) {
                write.holders &= !node.bit();
            }
        }
    }

    fn write_mut(&mut self, write: WriteId) -> &mut Write {
        get_or_grow(&mut self.writes, write.0 as usize)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use super::*;
    use crate::survey::{Asked, Surveyor};

    /// Ten writes to one key, 200 ms apart, and a crash at 2.3 s. Each write waits for 1 s before it is sent. Returns how
    /// many are lost, and how far back that goes, in tenths of a second.
    fn lost(kind: &str, script: Json) -> (u64, u64) {
        let writes = (0..10).map(|value| json!({ "wait_ms": 200, "write": { "x": value } }));
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": kind },
            "regions": [{ "name": "us", "nodes": 1 }, { "name": "eu", "nodes": 2 }],
            "network": { "replication_lag_ms": 1000, "lag_split": { "unsent": 1 }, "jitter": 1, "client_ms": 1 },
            "clients": [
                { "name": "Ann", "region": "us", "does": Vec::from_iter(writes) },
                { "name": "Bob", "region": "eu", "does": [{ "wait_ms": 4000, "write": { "x": 99 } }] }
            ],
            "script": script, "limits": { "time_ms": 9000 }
        }));
        let mut scenario = scenario.unwrap();
        if kind == "single_leader" {
            scenario = scenario.with("/protocol/ack/mode", json!("async")).unwrap();
        }
        let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
        surveyor.add(0..1);
        let survey = surveyor.take();
        let [writes, us] = [survey.lost_writes, survey.lost_us]
            .map(|losses| losses.worst.map_or(0, |worst| worst.value));
        (writes, us / 100_000)
    }

    #[test]
    fn a_region_that_fails_loses_as_many_writes_as_a_single_leader() {
        let crash = |who: &str| json!([{ "at_ms": 2300, "crash": who }]);
        let alone = lost("single_leader", crash("leader"));
        assert_eq!(alone, (4, 8));
        assert_eq!(lost("multi_leader", crash("us")), alone);
        let wiped = json!([{ "at_ms": 2300, "crash": "us", "lose_disk": true }, { "at_ms": 3000, "restart": "us" }]);
        assert_eq!(lost("multi_leader", wiped), alone);
        let back = json!([{ "at_ms": 2300, "crash": "us" }, { "at_ms": 3000, "restart": "us" }]);
        assert_eq!(lost("multi_leader", back), (0, 0));
    }
}
