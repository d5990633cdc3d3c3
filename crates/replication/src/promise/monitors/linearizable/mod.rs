//! Linearizable: some order of the operations on a key respects real time and explains what reads returned.
//!
//! Each key is judged alone, as a register. Writes are told apart by their numbers, so an addition at the
//! leader works like a set. A write whose outcome is unknown stays open: it may take effect at any time after
//! its invocation, or never. A refused write never takes effect. A read counts from the moment when its value
//! arrives. A write has one value. If each replica evaluates a statement itself and reads show two different
//! results, no order explains that.
//!
//! The method is that of Gibbons and Korach, "Testing shared memories" (1997). A write and the reads that saw
//! it form a cluster. One cluster is before another if one of its operations ended before an operation of the
//! other began. A history is linearizable if and only if no two clusters are each before the other, and no
//! value was seen before it was written. So the monitor needs only the first end and the last beginning of
//! each cluster, and only an answer can break the promise.
//!
//! If an answer breaks the promise, the monitor leaves it out and continues as if that read had returned
//! nothing. So each violation is one answer that contradicts the correct ones before it. (A write may be
//! refused after somebody saw it. Then the refusal is left out, and the write stays open.)
//!
//! An answer counts as tested if some write to the key had been acknowledged or seen before the read began.
//! Before that, a read can't miss anything. If a key returns siblings or a merged value, it is not a
//! register: the monitor stops judging it, and what it has found so far stands. A key that was never judged
//! is *unknown*.
//!
//! The monitor keeps a few numbers for each write, and nothing for each read.

pub(in crate::promise) use monitor::Linearizable;

use crate::primitives::ids::{Held, KeyId, Version};
use crate::promise::explain::evidence::in_order;
use crate::promise::watch::together;
use crate::trace::{Action, Kind, Record, Seq};

/// The result for a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// Such an order exists.
    Yes,
    /// No such order exists. These records alone prove it, in order.
    No(Vec<Seq>),
    /// The key is not a register.
    Unknown,
}

/// Judges the operations on one key.
pub fn linearizable(trace: &[Record], key: KeyId) -> Judgement {
    let mut clients = 0;
    let mut keys = usize::from(key.0) + 1;
    for record in trace {
        if let Kind::Invoked { op, action } = record.kind {
            clients = clients.max(usize::from(op.client.0) + 1);
            if let Action::Write { key, .. } = action {
                keys = keys.max(usize::from(key.0) + 1);
            }
        }
    }
    let mut monitor = Linearizable::of(clients, keys);
    let mut proof = None;
    let mut rest = trace;
    while !rest.is_empty() {
        let what = &rest[..together(rest)];
        rest = &rest[what.len()..];
        let concerns = match what[0].kind {
            Kind::Saw { op, key: of, .. } => of == key && usize::from(op.client.0) < clients,
            Kind::Ended { op, .. } | Kind::Recognised { op, .. } => {
                usize::from(op.client.0) < clients
            }
            Kind::Invoked { .. } => true,
            _ => false,
        };
        if concerns
            && let Some(finding) = monitor.look(what)
            && proof.is_none()
        {
            proof = Some(in_order(monitor.proof(&finding)));
        }
    }
    match proof {
        _ if !monitor.is_register(key) => Judgement::Unknown,
        Some(proof) => Judgement::No(proof),
        None => Judgement::Yes,
    }
}

/// Whether the value was merged from several writes.
fn is_merged(held: Held) -> bool {
    matches!(held.version, Some(Version::Dotted { dot, seen }) if seen.covers(dot))
}

mod monitor;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod zones;
