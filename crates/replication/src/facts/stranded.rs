//! Many leaders: the acknowledged writes that did not leave their region before it failed.
//!
//! The other regions go on without them, as a new leader does in a system with one leader. So they count even if a newer
//! write has replaced them: otherwise the two kinds of system could not be compared. "Acknowledged writes survive" asks for
//! less. It is about the newest value of each key, and a disk that is down still has that.

use super::{LostWrite, grown};
use crate::primitives::ids::{KeyId, NodeId, Place, WriteId};
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// Follows where the writes of a run are.
#[derive(Clone, Debug)]
pub struct Stranded {
    /// By node: the leader of its region.
    leaders: Vec<NodeId>,
    /// The replicas that are down, as bits.
    down: u16,
    /// By region's leader: the last time that a replica of its region crashed or got another disk.
    failed: Vec<Seq>,
    /// By client: its open write.
    open: Vec<Option<WriteId>>,
    /// By number.
    writes: Vec<Write>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Write {
    /// The leader of the region that stored it first, and its key.
    origin: Option<(NodeId, KeyId)>,
    /// The replicas that have stored it, as bits.
    holders: u16,
    /// The record in which its client heard "done".
    told: Option<Seq>,
}

/// How many acknowledged writes can only come back with a region's leader, after these records.
pub fn writes_away(scenario: &Scenario, records: &[Record]) -> usize {
    Stranded::new(scenario).map_or(0, |mut stranded| {
        records.iter().for_each(|record| stranded.take(record));
        let writes = stranded.writes().into_iter();
        writes.filter(|(_, may_return)| *may_return).count()
    })
}

impl Stranded {
    /// `None` unless each region has a leader that takes writes by itself.
    pub fn new(
        Scenario {
            structure, clients, ..
        }: &Scenario,
    ) -> Option<Self> {
        let leader = |node| structure.leader_of(structure.region_of(Place::Node(node)));
        (structure.kind == ProtocolKind::MultiLeader && !structure.has_one_log()).then(|| {
            Stranded {
                leaders: structure.replicas().map(leader).collect(),
                down: 0,
                failed: vec![Seq(0); structure.nodes.into()],
                open: vec![None; clients.len()],
                writes: Vec::new(),
            }
        })
    }

    /// Takes the next record.
    pub fn take(&mut self, record: &Record) {
        match record.kind {
            Kind::Invoked { op, action } => {
                self.open[usize::from(op.client.0)] = match action {
                    Action::Write { write, .. } => Some(write),
                    Action::Read { .. } => None,
                };
            }
            Kind::Recognised { op, earlier, .. } => {
                let open = &mut self.open[usize::from(op.client.0)];
                *open = open.and(Some(earlier));
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } => {
                if let Some(write) = self.open[usize::from(op.client.0)].take() {
                    self.write(write).told.get_or_insert(record.seq);
                }
            }
            Kind::Stored {
                node, key, write, ..
            } => {
                let leader = self.leaders[usize::from(node.0)];
                let write = self.write(write);
                write.origin.get_or_insert((leader, key));
                write.holders |= node.bit();
            }
            Kind::Crashed { node, disk_lost } => {
                self.down |= node.bit();
                self.fail(node, record.seq, disk_lost);
            }
            Kind::Restored { node, .. } => self.fail(node, record.seq, true),
            Kind::Restarted { node } => self.down &= !node.bit(),
            _ => {}
        }
    }

    /// The writes that no working region has, each with whether it comes back with its region's leader.
    pub fn writes(&self) -> Vec<(LostWrite, bool)> {
        let nodes = self.leaders.iter().zip(0..);
        let working = nodes.filter(|(leader, node)| self.down & (leader.bit() | 1 << node) == 0);
        let working = working.fold(0, |all: u16, (_, node)| all | 1 << node);
        // A region may get only the last of several writes to a key, which stands for the earlier ones.
        let mut arrived = Vec::new();
        let mut stranded = Vec::new();
        for write in self.writes.iter().rev().filter(|_| working != 0) {
            let Some(origin @ (leader, _)) = write.origin.filter(|it| !arrived.contains(it)) else {
                continue;
            };
            if write.holders & working != 0 {
                arrived.push(origin);
            } else if let Some(told) = write.told {
                let at = self.failed[usize::from(leader.0)].max(told);
                stranded.push((LostWrite { told, at }, write.holders != 0));
            }
        }
        stranded
    }

    /// Adds the writes that are not among the lost ones yet. Returns how many of those may come back.
    pub(crate) fn add_to(&self, lost: &mut Vec<LostWrite>) -> usize {
        let mut stranded = self.writes();
        stranded.retain(|(write, _)| lost.iter().all(|lost| lost.told != write.told));
        lost.extend(stranded.iter().map(|(write, _)| *write));
        stranded
            .iter()
            .filter(|(_, may_return)| *may_return)
            .count()
    }

    fn fail(&mut self, node: NodeId, seq: Seq, loses_disk: bool) {
        let leader = self.leaders[usize::from(node.0)];
        self.failed[usize::from(leader.0)] = seq;
        // If a write has left its region, the promise says whether it survives.
        let is_own = |write: &&mut Write| write.origin.is_some_and(|(of, _)| of == leader);
        if loses_disk {
            for write in self.writes.iter_mut().filter(is_own) {
                write.holders &= !node.bit();
            }
        }
    }

    fn write(&mut self, write: WriteId) -> &mut Write {
        grown(&mut self.writes, write.0 as usize)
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
        let [writes, us] =
            [survey.lost_writes, survey.lost_us].map(|it| it.worst.map_or(0, |it| it.value));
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
