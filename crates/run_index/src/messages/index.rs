//! The messages of a run, and each delay or loss that happened to one.
//!
//! A `Seq` is the position of a record in the trace (the list of all that happens in a run).
//! The *script* is the scenario's list of planned faults. An *intervention* is a delay or a drop by the script or by the user.

use replication::trace::{Kind, Record, Seq};

use crate::messages::message::is_chatter;

/// The messages of a run, as far as it has been simulated. A message is identified by the record that sent it.
#[derive(Clone, Debug, Default)]
pub struct MessageIndex {
    significant: Vec<Seq>,
    losses: Vec<Seq>,
    /// Sorted by message, and then by time.
    incidents: Vec<Incident>,
    intervention_count: usize,
}

/// A message was delayed or lost.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Incident {
    message: Seq,
    pub at_us: u64,
    pub kind: IncidentKind,
}

/// What happened in an [`Incident`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IncidentKind {
    /// The script or the user held the message up.
    Delayed {
        until_us: u64,
    },
    /// The script or the user dropped it.
    Dropped,
    /// The network lost it at random.
    Lost,
    LinkIsCut,
    ReceiverIsDown,
}

impl MessageIndex {
    /// All messages except heartbeats and other [chatter](is_chatter), in the order in which they were sent.
    pub fn significant(&self) -> &[Seq] {
        &self.significant
    }

    /// The records in which a message was lost or dropped, or reached a replica that was down.
    pub fn losses(&self) -> &[Seq] {
        &self.losses
    }

    /// How often the script or the user has dropped or delayed a message.
    pub fn intervention_count(&self) -> usize {
        self.intervention_count
    }

    /// Whether the script or the user has dropped or delayed this message.
    pub fn has_intervention(&self, message: Seq) -> bool {
        (self.incidents(message).iter()).any(|incident| incident.kind.is_intervention())
    }

    /// When a message is due, if it had been delayed by `time_us`.
    pub fn delayed_until_us(&self, message: Seq, time_us: u64) -> Option<u64> {
        let mut newest_first = self.incidents(message).iter().rev();
        newest_first.find_map(|incident| match incident.kind {
            IncidentKind::Delayed { until_us } if incident.at_us <= time_us => Some(until_us),
            _ => None,
        })
    }

    /// When a message was lost, if it was.
    pub fn lost_at_us(&self, message: Seq) -> Option<u64> {
        self.loss(message).map(|loss| loss.at_us)
    }

    pub(crate) fn loss(&self, message: Seq) -> Option<&Incident> {
        let mut incidents = self.incidents(message).iter();
        incidents.find(|incident| !matches!(incident.kind, IncidentKind::Delayed { .. }))
    }

    /// What happened to a message, in order of time.
    pub(crate) fn incidents(&self, message: Seq) -> &[Incident] {
        let start = (self.incidents).partition_point(|incident| incident.message < message);
        let end = (self.incidents).partition_point(|incident| incident.message <= message);
        &self.incidents[start..end]
    }

    /// Indexes the next record of the trace. `polls_lag` says whether clients constantly ask replicas for their lag.
    pub(crate) fn add(&mut self, record: &Record, polls_lag: bool) {
        let kind = match record.kind {
            Kind::Sent { message, .. } if !is_chatter(message, polls_lag) => {
                self.significant.push(record.seq);
                return;
            }
            Kind::Delayed { ends } => IncidentKind::Delayed { until_us: ends.0 },
            Kind::Dropped => IncidentKind::Dropped,
            Kind::Lost { cut: false } => IncidentKind::Lost,
            Kind::Lost { cut: true } => IncidentKind::LinkIsCut,
            Kind::Undelivered => IncidentKind::ReceiverIsDown,
            _ => return,
        };
        if !matches!(kind, IncidentKind::Delayed { .. }) {
            self.losses.push(record.seq);
        }
        // The cause of a delay or a loss is the record that sent the message.
        if let Some(message) = record.cause {
            self.intervention_count += usize::from(kind.is_intervention());
            let index = (self.incidents).partition_point(|incident| incident.message <= message);
            let at_us = record.at.0;
            self.incidents.insert(
                index,
                Incident {
                    message,
                    at_us,
                    kind,
                },
            );
        }
    }
}

impl IncidentKind {
    fn is_intervention(self) -> bool {
        matches!(self, IncidentKind::Delayed { .. } | IncidentKind::Dropped)
    }
}
