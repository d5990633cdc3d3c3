//! Sessions divided into lanes, so that no lane overlaps with itself.
//!
//! In real time, overlapping operations of one session may take effect in either order. So each session is
//! divided into lanes. In a lane, each operation begins after the one before it has returned.

use crate::check::graph::Graph;
use crate::check::touching::touching;
use crate::{Operation, SessionId};

/// Operations that belong to lanes instead of sessions.
pub(super) struct Lanes {
    pub(super) operations: Vec<Operation>,
    /// By lane, its session.
    sessions: Vec<SessionId>,
}

impl Lanes {
    /// Divides the sessions. The operations are in the order of a history.
    pub(super) fn of(operations: &[Operation]) -> Self {
        let mut lanes = Lanes {
            operations: operations.to_vec(),
            sessions: Vec::new(),
        };
        // By session, its lanes, and when each one is free again.
        let mut free: Vec<Vec<(usize, u32)>> = Vec::new();
        for operation in &mut lanes.operations {
            let session = operation.session;
            if free.len() <= session.0 as usize {
                free.resize(session.0 as usize + 1, Vec::new());
            }
            let own = &mut free[session.0 as usize];
            let found = own.iter().position(|(_, from)| *from <= operation.begins);
            let place = found.unwrap_or_else(|| {
                lanes.sessions.push(session);
                own.push((lanes.sessions.len() - 1, 0));
                own.len() - 1
            });
            // An operation that never returned does not block its lane.
            own[place].1 = operation.ends.unwrap_or(own[place].1);
            operation.session = SessionId(own[place].0 as u32);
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
        let is_lane =
            |one: usize, other: usize| graph.nodes[one].session == graph.nodes[other].session;
        let touching = touching(&nodes).into_iter().enumerate();
        let edges =
            touching.flat_map(|(to, before)| before.into_iter().map(move |from| (from, to)));
        edges.filter(|(from, to)| !is_lane(*from, *to)).collect()
    }
}
