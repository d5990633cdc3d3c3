//! Writes resume: once there is a new leader, a client's writes are not refused for long.
//!
//! The promise is broken by a refused write that began a second or more after the client's first refusal under this leader,
//! if none of its writes was acknowledged between the two. A write that gets no answer proves nothing.
//!
//! The monitor keeps each partition's new leader, from its `Promoted` record (epoch 2 or later) until it crashes, and the
//! first refusal for each client and partition. It checks a write on `Ended`, if the write began after that promotion. An
//! acknowledgement clears the first refusal. A refusal is stored if it is the first, and is a violation if its write began at
//! least `GRACE_US` after the stored one.
//!
//! An *epoch* numbers the terms of leaders, from 1. `Invoked` and `Ended` enclose an operation in the trace, and a `Seq` is the
//! number of a record.

use text::language::sentences;
use text::{msg, tr};

use crate::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::sessions::Sessions;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// How long a client may need to find the new leader.
const GRACE_US: u64 = 1_000_000;

/// Each partition's new leader, and each client's first refusal under it.
#[derive(Clone, Debug)]
pub(crate) struct WritesResume {
    partition_by_key: Vec<PartitionId>,
    sessions: Sessions,
    /// By client: when its open operation began.
    invoked_at: Vec<SimTime>,
    /// By partition: the leader after a failover, and the record of its promotion, until it crashes.
    new_leaders: Vec<Option<(NodeId, Seq)>>,
    /// By client and partition: the first refusal since that promotion and since the client's last acknowledged write.
    first_refusals: Vec<Option<Refusal>>,
    times_tested: u32,
}

#[derive(Clone, Copy, Debug)]
struct Refusal {
    write: WriteId,
    invoked: Seq,
    ended: Seq,
    at: SimTime,
}

/// A client's writes were still refused after the grace period.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    leader: NodeId,
    promoted: Seq,
    first: Refusal,
    last: Refusal,
}

impl WritesResume {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, structure) = (scenario.clients.len(), &scenario.structure);
        let partitions = usize::from(structure.partitions.max(1));
        WritesResume {
            partition_by_key: structure.partition_by_key.clone(),
            sessions: Sessions::new(clients),
            invoked_at: vec![SimTime::ZERO; clients],
            new_leaders: vec![None; partitions],
            first_refusals: vec![None; clients * partitions],
            times_tested: 0,
        }
    }
}

impl Monitor for WritesResume {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS.union(RecordFilter::DISKS);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Promoted {
                node,
                partition,
                epoch: 2..,
                ..
            } => self.new_leaders[usize::from(partition.0)] = Some((node, record.seq)),
            Kind::Crashed { node, .. } => {
                for new_leader in &mut self.new_leaders {
                    new_leader.take_if(|(leader, _)| *leader == node);
                }
            }
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                self.invoked_at[usize::from(op.client.0)] = record.at;
            }
            Kind::Ended { op, outcome } => {
                let Some(open) = self.sessions.end(op) else {
                    return;
                };
                let Action::Write { write, key, .. } = open.action else {
                    return;
                };
                let client = usize::from(op.client.0);
                let partition = usize::from(self.partition_by_key[usize::from(key.0)].0);
                let new_leader = self.new_leaders[partition];
                // Only a write that began after the promotion counts.
                let Some((leader, promoted)) = new_leader.filter(|(_, seq)| *seq < open.invoked)
                else {
                    return;
                };
                let first = &mut self.first_refusals[client * self.new_leaders.len() + partition];
                // Forgets a refusal from under an earlier leader.
                first.take_if(|first| first.invoked < promoted);
                match outcome {
                    Outcome::Written { .. } => *first = None,
                    Outcome::Refused => {
                        let last = Refusal {
                            write,
                            invoked: open.invoked,
                            ended: record.seq,
                            at: record.at,
                        };
                        let first = *first.get_or_insert(last);
                        if self.invoked_at[client] >= first.at.after_us(GRACE_US) {
                            findings.push(Finding {
                                leader,
                                promoted,
                                first,
                                last,
                            });
                        }
                    }
                    _ => return,
                }
                self.times_tested += 1;
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let (first, last, names) = (finding.first, finding.last, ctx.names());
        let mut evidence = vec![finding.promoted, first.invoked, first.ended];
        evidence.extend([last.invoked, last.ended]);
        let client = ctx
            .record(last.ended)
            .and_then(|record| record.kind.client());
        let client = client.map_or("", |client| names.client(client));
        let promoted = tr!(
            "{replica} became leader at {time}.",
            replica = names.node(finding.leader),
            time = words::time(ctx.time_of(finding.promoted))
        );
        let (write, time) = (words::write_label(first.write), words::time(first.at));
        let (later_write, later_time) = (words::write_label(last.write), words::time(last.at));
        let refused = match refusing_replica(ctx, last.ended) {
            Some((node, route)) => {
                evidence.extend(route);
                tr!(
                    "{client}’s write {write} was refused at {time}, and {later_write} was still refused by {replica} at {later_time}.",
                    replica = names.node(node)
                )
            }
            None => tr!(
                "{client}’s write {write} was refused at {time}, and {later_write} was still refused at {later_time}."
            ),
        };
        Violation::new(
            Promise::WritesResume,
            last.ended,
            sorted_unique(evidence),
            tr!("{client} still can’t write"),
            sentences(&[promoted, refused]),
        )
    }
}

/// The replica whose message ended an operation, with the sending and the delivery of that message.
fn refusing_replica(ctx: &Context<'_>, ended: Seq) -> Option<(NodeId, [Seq; 2])> {
    let delivered = ctx.record(ctx.record(ended)?.cause?)?;
    let sent = ctx.record(delivered.cause?)?;
    match sent.kind {
        Kind::Sent {
            from: Place::Node(node),
            ..
        } => Some((node, [sent.seq, delivered.seq])),
        _ => None,
    }
}

#[rustfmt::skip]
impl Declared for WritesResume {
    const PROMISE: Declaration = Declaration {
        title: msg!("Writes resume"),
        meaning: msg!("After a failover, your writes soon work again."),
        term: GlossaryEntry {
            id: "writes-resume", name: msg!(context: "term", "writes resume"), aliases: &["stuck connection pool"],
            definition: msg!("Once there is a new leader, a client’s writes are refused for less than a second. A connection pool that stays on the old leader breaks this."),
        },
        tested_by: "A write that begins under a new leader, and is done or refused.",
        details: &[
            "The second counts from the client’s first refusal under that leader. A write that gets no answer proves nothing.",
            "A scenario with a `pool` watches this promise, unless it has its own `watch`.",
        ],
        source: None,
        story: "stuck-pool",
        harm: msg!("There is a new leader, but somebody’s writes keep failing."),
        harm_to_reader: None,
        counted: ["write", "writes"],
        tally: "{share} still refused",
        fixes: &[
            ("reconnect", msg!("A refusal tells the pool that this replica no longer leads. Only that one write fails.")),
            ("pool_lifetime", msg!("A new connection goes to the new leader. Until then, writes fail.")),
        ],
        search: None,
    };
}
