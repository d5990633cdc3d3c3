//! Tracks replication lag for a client that reads under a lag budget.
//!
//! The client probes all replicas at intervals. It evicts one that reports too much lag, which then gets none of its reads
//! until it has caught up.

use super::{Client, ClientCtx, ClientEffect};
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::protocol::Lag;
use crate::scenario::{ProtocolKind, ReadPolicy, Structure};
use crate::trace::Kind;

/// What replicas have reported about their lag.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct LagReports {
    /// By partition and replica.
    pub lags: Vec<Vec<Option<Lag>>>,
    /// The evicted replicas, as bits.
    pub evicted: u16,
    next_poll_at: Option<SimTime>,
}

impl LagReports {
    pub(super) fn new(structure: &Structure) -> Self {
        let by_replica = vec![None; usize::from(structure.nodes)];
        LagReports {
            lags: vec![by_replica; usize::from(structure.partitions)],
            evicted: 0,
            next_poll_at: None,
        }
    }

    pub(super) fn reset(&mut self) {
        // All fields are named, so that none is forgotten.
        let LagReports {
            lags,
            evicted,
            next_poll_at,
        } = self;
        lags.iter_mut().for_each(|lags| lags.fill(None));
        (*evicted, *next_poll_at) = (0, None);
    }
}

impl Client {
    /// Asks every replica for its lag, if the client has a lag budget and the next poll is due.
    pub(super) fn poll_lags(&mut self, ctx: &mut ClientCtx<'_>) {
        let policy = self.lag_budget_override.unwrap_or(ctx.settings.reads);
        let next_poll_at = &mut self.lag_reports.next_poll_at;
        let ReadPolicy::LagBudget { report_us, .. } = policy else {
            *next_poll_at = None;
            return;
        };
        if ctx.scenario.structure.kind == ProtocolKind::SingleLeader
            && next_poll_at.is_none_or(|at| at <= ctx.now)
        {
            let at = ctx.now.after_us(report_us);
            *next_poll_at = Some(at);
            ctx.effects.push(ClientEffect::WakeAt(at));
            self.probe_all(ctx);
        }
    }

    /// Stores the lags that a node reports, one for each partition. The highest decides whether it is evicted, or gets reads again.
    pub(super) fn update_lags(&mut self, node: NodeId, lags: &[Lag], ctx: &mut ClientCtx<'_>) {
        let (client, reports) = (self.id, &mut self.lag_reports);
        for (by_replica, lag) in reports.lags.iter_mut().zip(lags) {
            if let Some(stored) = by_replica.get_mut(usize::from(node.0)) {
                *stored = Some(*lag);
            }
        }
        let ReadPolicy::LagBudget {
            evict_us,
            return_us,
            ..
        } = self.lag_budget_override.unwrap_or(ctx.settings.reads)
        else {
            return;
        };
        let lag_us = lags.iter().map(|lag| lag.us).max().unwrap_or(0);
        let is_evicted = reports.evicted & node.bit() != 0;
        if !is_evicted && lag_us > evict_us {
            reports.evicted |= node.bit();
            ctx.effects.push(ClientEffect::Note(Kind::Evicted {
                client,
                node,
                lag_us,
            }));
        } else if is_evicted && lag_us <= return_us {
            reports.evicted &= !node.bit();
            ctx.effects
                .push(ClientEffect::Note(Kind::LetBack { client, node }));
        }
    }
}
