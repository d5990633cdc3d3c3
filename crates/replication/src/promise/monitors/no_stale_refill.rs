//! No stale refill: a client that fills a cache with what it read does not store a value that was already replaced.
//!
//! A refill is a write that stores the value that its client read from another key.
//! The promise is broken when a refill is acknowledged, if another write to the key that was read had been acknowledged
//! before the refill began, and the value that was read neither equals nor supersedes it.
//!
//! The monitor keeps the newest acknowledged write of each key, and what each client last `Saw` of each key. The scenario
//! says which steps are refills, and from which key. When a refill is `Invoked`, the monitor notes whether the value that was
//! read misses that key's newest write. If it does, and the refill has `Ended` with an acknowledgement, that is a violation.
//!
//! `Invoked`, `Saw` and `Ended` are trace records. A `Seq` is a record's number, a `SawRange` spans the records of what a read
//! returned for one key, and a `Held` is such a value with its version.

use text::{msg, tr};

use crate::primitives::ids::{Held, KeyId, OpId, Version, WriteId, covers};
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::read_value::{self, SawRange};
use crate::promise::sessions::Sessions;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The newest acknowledged write of each key, each client's last reads, and the open refills.
#[derive(Clone, Debug)]
pub(crate) struct NoStaleRefill {
    keys: usize,
    /// By client and step: if the step is a refill, the key whose value it stores.
    sources: Vec<Vec<Option<KeyId>>>,
    sessions: Sessions,
    /// By key: the newest acknowledged write.
    newest: Vec<Option<Acked>>,
    /// By client and key: the records and the values of the last read.
    seen: Vec<Option<(SawRange, Vec<Held>)>>,
    /// By client: the read that its open refill stores, and the acknowledged write that this read misses.
    refills: Vec<Option<(SawRange, Option<Acked>)>>,
    times_tested: u32,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
struct Acked {
    write: WriteId,
    version: Version,
    invoked: Seq,
    ended: Seq,
}

/// A stale value that was stored.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    read: SawRange,
    missed: Acked,
    refill: Acked,
}

impl NoStaleRefill {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        let mut sources = vec![Vec::new(); clients];
        for op in scenario.step_ops() {
            sources[usize::from(op.client.0)].push(scenario.refill_source(op));
        }
        NoStaleRefill {
            keys,
            sources,
            sessions: Sessions::new(clients),
            newest: vec![None; keys],
            seen: vec![None; clients * keys],
            refills: vec![None; clients],
            times_tested: 0,
        }
    }

    /// If an operation is a refill: the read that it stores, and the acknowledged write that this read misses.
    fn as_refill(&self, op: OpId) -> Option<(SawRange, Option<Acked>)> {
        let client = usize::from(op.client.0);
        let source = *self.sources[client].get(op.number as usize)?;
        let key = usize::from(source?.0);
        let (shown, held) = self.seen[client * self.keys + key].as_ref()?;
        let is_missed = |acked: &Acked| {
            !held
                .iter()
                .any(|value| covers(value.version, Some(acked.version)))
        };
        Some((*shown, self.newest[key].filter(is_missed)))
    }
}

impl Monitor for NoStaleRefill {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                self.refills[usize::from(op.client.0)] = self.as_refill(op);
            }
            Kind::Saw { op, key, .. } => {
                self.seen[usize::from(op.client.0) * self.keys + usize::from(key.0)] =
                    Some((SawRange::new(records), read_value::held(records).collect()));
            }
            Kind::Ended { op, outcome } => {
                let Some(open) = self.sessions.end(op) else {
                    return;
                };
                let (Action::Write { write, key, .. }, Outcome::Written { version }) =
                    (open.action, outcome)
                else {
                    return;
                };
                let acked = Acked {
                    write,
                    version,
                    invoked: open.invoked,
                    ended: record.seq,
                };
                let newest = &mut self.newest[usize::from(key.0)];
                if newest.is_none_or(|newest| !newest.version.covers(&version)) {
                    *newest = Some(acked);
                }
                if let Some((read, missed)) = self.refills[usize::from(op.client.0)].take() {
                    self.times_tested += 1;
                    findings.extend(missed.map(|missed| Finding {
                        read,
                        missed,
                        refill: acked,
                    }));
                }
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let (read, missed, refill) = (finding.read, finding.missed, finding.refill);
        let mut evidence = vec![missed.invoked, missed.ended, refill.invoked, refill.ended];
        evidence.extend(read.seqs());
        let (mut title, mut sentence) = (String::new(), String::new());
        if let Some(Kind::Saw { op, key, from, .. }) = ctx.kind(read.last)
            && let Some((_, cache, _)) = ctx.invoked_write(refill.invoked)
        {
            let names = ctx.names();
            let (client, cache) = (names.client(op.client), names.key(cache));
            title = tr!("{client} stored a stale value again");
            sentence = tr!(
                "{client} saw {key} = {value}, from {replica}, and stored it in {cache} ({number}) at {time}, although {write} was done at {done_time}. \
                 The stale value stays there until somebody writes {cache} again.",
                key = names.key(key),
                value = words::held_values(names, ctx.values(read)),
                replica = names.node(from),
                number = words::write_label(refill.write),
                time = words::time(ctx.time_of(refill.invoked)),
                write = ctx.describe_write(missed.write, missed.invoked),
                done_time = words::time(ctx.time_of(missed.ended))
            );
        }
        Violation::new(
            Promise::NoStaleRefill,
            refill.ended,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for NoStaleRefill {
    const PROMISE: Declaration = Declaration {
        title: msg!("No stale refill"),
        meaning: msg!("A cache is not filled with a value that was already replaced."),
        term: GlossaryEntry {
            id: "no-stale-refill", name: msg!(context: "term", "no stale refill"), aliases: &["stale refill"],
            definition: msg!("If a client stores what it has read, as in a cache, that value is still the newest. Otherwise it stays there after all copies have caught up."),
        },
        tested_by: "A write of what the client saw, once it is “done”.",
        details: &[
            "The value is stale if a newer write to its key was “done” before the client began to store it.",
            "A scenario with such a write watches this promise, unless it has its own `watch`.",
        ],
        source: Some("Nishtala et al., “Scaling Memcache at Facebook” (2013), which calls it a stale set"),
        story: "stale-cache",
        harm: msg!("An old value was stored again. It stays there, even after all copies have caught up."),
        harm_to_reader: None,
        counted: ["refill", "refills"],
        tally: "{share} stored an old value",
        fixes: &[
            ("refill_from_leader", msg!("The leader has every write that it said “done” to. Other reads may go to any copy.")),
            ("leader_reads", msg!("The leader has every write that it said “done” to.")),
            ("sync_applied", msg!("Every follower shows a write before “done”, so any copy can fill the cache.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
        ],
        search: None,
    };
}
