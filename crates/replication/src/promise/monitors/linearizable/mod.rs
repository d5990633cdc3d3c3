//! Linearizable: some order of the operations on a key respects real time and explains what reads returned.
//!
//! Each key is judged alone, as a register. Writes are identified by their numbers, not their values, so an
//! increment counts as writing its result. A write whose outcome is unknown stays open: it may take effect at any time after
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
//! The monitor (`monitor.rs`) keeps a few numbers for each write, and nothing for each read. For each key it lists the writes
//! in the order in which they were first acknowledged (`Ended`) or seen. On `Saw` it scans that list backwards, and reports a
//! violation if another cluster is after the answer's cluster and before the read. It also reports an answer that shows a
//! refused write, or a second value of one write.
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
//! A *register* holds one value at a time, and *siblings* are concurrent values. `Saw` is the trace record of a value that a read
//! returned, and a `Seq` is a record's number.

pub(in crate::promise) use monitor::Linearizable;

use monitor::Finding;
use text::msg;

use crate::primitives::ids::KeyId;
use crate::promise::declaration::SearchRequest::{Read, Write};
use crate::promise::declaration::{
    Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass, WRONG_ANSWER,
};
use crate::promise::explain::sorted_unique;
use crate::promise::{Context, Monitor, RecordFilter, Violation, group_len};
use crate::trace::{Action, Kind, Record, Seq};

mod explain;
mod monitor;
mod proof;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod zones;

/// Whether the history of a key is linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// An order of the operations exists that explains all reads.
    Yes,
    /// No such order exists. These records alone prove it, in order.
    No(Vec<Seq>),
    /// The key is not a register.
    Unknown,
}

/// Checks whether the operations on one key in a whole trace are linearizable.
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
    let mut monitor = Linearizable::with_size(clients, keys);
    let mut proof = None;
    let mut rest = trace;
    while !rest.is_empty() {
        // The siblings that a read returned form one group.
        let records = &rest[..group_len(rest)];
        rest = &rest[records.len()..];
        // A client beyond `clients` has invoked nothing in this trace, and the monitor has no session for it.
        let is_relevant = match records[0].kind {
            Kind::Saw {
                op, key: read_key, ..
            } => read_key == key && usize::from(op.client.0) < clients,
            Kind::Ended { op, .. } | Kind::Recognised { op, .. } => {
                usize::from(op.client.0) < clients
            }
            Kind::Invoked { .. } => true,
            _ => false,
        };
        if is_relevant
            && let Some(finding) = monitor.check(records)
            && proof.is_none()
        {
            proof = Some(sorted_unique(monitor.proof(&finding)));
        }
    }
    if !monitor.is_register(key) {
        return Judgement::Unknown;
    }
    proof.map_or(Judgement::Yes, Judgement::No)
}

impl Monitor for Linearizable {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        findings.extend(self.check(records));
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        self.violation(finding, ctx)
    }
}

#[rustfmt::skip]
impl Declared for Linearizable {
    const PROMISE: Declaration = Declaration {
        title: msg!("Linearizable"),
        meaning: msg!("All copies together act like one copy."),
        term: GlossaryEntry {
            id: "linearizable", name: msg!(context: "term", "linearizable"), aliases: &["linearizability"],
            definition: msg!("The store behaves as if there were one copy, and each operation happened at one moment between its call and its answer. After a write is done, or after anyone has seen it, every later read returns it or something newer."),
        },
        tested_by: "A read of a key, if some write to it had been acknowledged or seen before the read began.",
        details: &[
            "The monitor knows which write each read returned, so it can decide at once, by zones.",
            "A write whose outcome is unknown may take effect at any later time, or never.",
            "With siblings or merged values a key is no register, and the monitor stops judging it.",
        ],
        source: Some("Gibbons and Korach, “Testing shared memories” (1997), for the method"),
        story: "trap-read-during-write",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(msg!("{who} sees {value}. But there is a newer value, and this read should have found it.")),
        counted: ["answer", "answers"],
        tally: "{share} broke it",
        fixes: &[
            ("leader_reads", msg!("A single leader always shows the newest data, until another one takes its place.")),
            ("pass_token", msg!("Only a copy that has what came before the hand-over may answer its receiver. Other clients may still see old data.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("confirmed_reads", msg!("A replaced leader can’t answer with old data: no majority confirms it.")),
            ("lease_reads", msg!("A leader answers only while nobody else can lead. This is as reliable as the clocks are.")),
            ("backlog_first", msg!("A new leader answers only once it shows all that it has.")),
            ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had.")),
            ("quorum", msg!("A majority has the write before “done”. But another copy may answer the read.")),
            ("linearizable_leader", msg!("A majority has everything that is shown, and a leader may answer only if a majority confirms it.")),
            ("fencing", msg!("The old leader stops by itself, so it does not answer beside the new one.")),
            ("quorum_and_fencing", msg!("A majority has every write that was “done”, and only one leader says “done”.")),
            ("session_token", msg!("Each session sees its own order. But two sessions may see two different orders.")),
            ("sync_applied", msg!("Every copy shows a write before “done”. But before that, one copy may show it and another may not.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
            ("visible_on_ack", msg!("The leader does not show a write before its client hears “done”.")),
            ("visible_on_commit", msg!("A majority has everything that is shown, so the next leader has it too.")),
            ("home_reads", msg!("The same leader takes all writes and answers all reads of a key, as long as it works.")),
            ("higher_r", msg!("With W + R > N, a read finds every write that was “done”. But of a write that is not “done” yet, one read may see the new value, and the next read the old one.")),
            ("higher_w", msg!("With W + R > N, a read finds every write that was “done”. But of a write that is not “done” yet, one read may see the new value, and the next read the old one.")),
            ("each_region", msg!("A read in any region finds every write that was “done”. But of a write that is not “done” yet, one read may see the new value, and the next read the old one.")),
            ("majorities", msg!("With W + R > N, a read finds every write that was “done”. But of a write that is not “done” yet, one read may see the new value, and the next read the old one.")),
            ("repair_contacted", msg!("A read first gives what it found to the copies that answered. This is enough only if R is a majority, too.")),
            ("write_back", msg!("Before a read answers, W copies have what it returns. This is linearizable if W + R > N and the clocks agree.")),
            ("majorities_and_write_back", msg!("Before a read answers, a majority has what it returns. This is linearizable if the clocks agree.")),
            ("strict_quorum", msg!("W + R > N helps only if writes and reads go to the key’s own copies.")),
            ("idempotency_key", msg!("Reads don’t get fresher. But a write that is sent twice is done only once, and perhaps that is all you need.")),
            ("flush_at_once", msg!("A write is on disk before “done”. So a crash does not lose it.")),
            ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
            ("certified_reads", msg!("All leaders agree on one order of writes, and a read waits for its place in it.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::Registers, clients: [&[Write(1)], &[Read, Read]] }),
    };
}
