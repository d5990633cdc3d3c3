//! Divides sessions into lanes, so that no lane overlaps with itself.
//!
//! In real time, overlapping operations of one session may take effect in either order. So each session is
//! divided into lanes. In a lane, each operation begins after the one before it has returned.

use crate::check::graph::Graph;
use crate::check::touching::touching;
use crate::{Operation, SessionId};

/// Operations that belong to lanes instead of sessions.
pub(super) struct Lanes {
    pub(super) operations: Vec<Operation>,
    /// For each lane, its session.
    sessions: Vec<SessionId>,
}

impl Lanes {
    /// Divides the sessions. The operations are sorted by invocation, as in a `History`.
    pub(super) fn new(operations: &[Operation]) -> Self {
        let mut lanes = Lanes {
            operations: operations.to_vec(),
            sessions: Vec::new(),
        };
        // For each session, its lanes, and when each one is free again.
        let mut free: Vec<Vec<(usize, u32)>> = Vec::new();
        for operation in &mut lanes.operations {
            let session = operation.session;
            if free.len() <= session.0 as usize {
                free.resize(session.0 as usize + 1, Vec::new());
            }
            let session_lanes = &mut free[session.0 as usize];
            let found = session_lanes
                .iter()
                .position(|(_, from)| *from <= operation.begins);
            let index = found.unwrap_or_else(|| {
                lanes.sessions.push(session);
                session_lanes.push((lanes.sessions.len() - 1, 0));
                session_lanes.len() - 1
            });
            // An operation that never returned does not block its lane.
            session_lanes[index].1 = operation.ends.unwrap_or(session_lanes[index].1);
            operation.session = SessionId(session_lanes[index].0 as u32);
        }
        lanes
    }

    /// Pairs of operations where the first precedes the second: they touch at one moment and belong
    /// to one session, but to different lanes.
    pub(super) fn edges(&self, graph: &Graph) -> Vec<(usize, usize)> {
        let mut nodes = graph.nodes.clone();
        for node in &mut nodes {
            node.session = self.sessions[node.session.0 as usize];
        }
        let is_same_lane = |a: usize, b: usize| graph.nodes[a].session == graph.nodes[b].session;
        let touching = touching(&nodes).into_iter().enumerate();
        let edges =
            touching.flat_map(|(to, before)| before.into_iter().map(move |from| (from, to)));
        edges
            .filter(|(from, to)| !is_same_lane(*from, *to))
            .collect()
    }
}
