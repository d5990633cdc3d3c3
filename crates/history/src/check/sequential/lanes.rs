//! Divides sessions into lanes, so that no lane overlaps with itself.
//!
//! In real time, overlapping operations of one session may take effect in either order. So each session is
//! divided into lanes. In a lane, each operation begins after the one before it has returned.

use crate::check::graph::Graph;
use crate::check::touching::touching;
use crate::{Operation, SessionId};

/// Operations that belong to lanes instead of sessions.
pub(super) struct Lanes {
    /// Copies of the operations, in which `session` is the number of the lane.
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
            let (lane, free_from) = &mut session_lanes[index];
            // An operation that never returned does not block its lane.
            if let Some(ends) = operation.ends {
                *free_from = ends;
            }
            operation.session = SessionId(*lane as u32);
        }
        lanes
    }

    /// The order that the division into lanes would lose, as pairs of indices in `graph.nodes`. The two operations belong to one
    /// session but to different lanes, and the first returns at the very moment when the second is invoked (they *touch*).
    pub(super) fn edges(&self, graph: &Graph) -> Vec<(usize, usize)> {
        // The graph has lanes as sessions. This copy gets the real sessions back.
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
