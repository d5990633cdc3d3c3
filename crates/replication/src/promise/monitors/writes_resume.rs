//! Writes resume: once there is a new leader, a client's writes are not refused for long.
//!
//! It is broken by a refused write that began a second or more after the client's first refusal under this leader, if
//! the client has heard no "done" between the two. A write that gets no answer proves nothing.
//!
//! The monitor keeps each partition's new leader, from its `Promoted` record (epoch 2 or later) until it crashes, and the
//! first refusal for each client and partition. It checks a write on `Ended`, if the write began after that promotion. An
//! acknowledgement clears the first refusal. A refusal is stored if it is the first, and is a violation if its write began at
//! least `GRACE_US` after the stored one.

use text::language::sentences;
use text::{msg, tr};

use crate::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::evidence::in_order;
use crate::promise::explain::words;
use crate::promise::sessions::Sessions;
use crate::promise::{Case, Monitor, Promise, RecordFilter, Violation};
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
    began: Vec<SimTime>,
    /// By partition: the successor of a leader, and its promotion, until it crashes.
    successors: Vec<Option<(NodeId, Seq)>>,
    /// By client and partition: its first refusal since that promotion and its last "done".
    first: Vec<Option<Refusal>>,
    checked: u32,
}

#[derive(Clone, Copy, Debug)]
struct Refusal {
    write: WriteId,
    invoked: Seq,
    ended: Seq,
    at: SimTime,
}

/// A write that was still refused.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    leader: NodeId,
    promoted: Seq,
    first: Refusal,
    last: Refusal,
}

impl WritesResume {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, structure) = (scenario.clients.len(), &scenario.structure);
        let partitions = usize::from(structure.partitions.max(1));
        WritesResume {
            partition_by_key: structure.partition_by_key.clone(),
            sessions: Sessions::new(clients),
            began: vec![SimTime::ZERO; clients],
            successors: vec![None; partitions],
            first: vec![None; clients * partitions],
            checked: 0,
        }
    }
}

impl Monitor for WritesResume {
    type Finding = Finding;
    const HEARS: RecordFilter = RecordFilter::CLIENTS.and(RecordFilter::DISKS);

    fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        let record = &what[0];
        match record.kind {
            Kind::Promoted {
                node,
                partition,
                epoch: 2..,
                ..
            } => self.successors[usize::from(partition.0)] = Some((node, record.seq)),
            Kind::Crashed { node, .. } => {
                for successor in &mut self.successors {
                    successor.take_if(|(leader, _)| *leader == node);
                }
            }
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                self.began[usize::from(op.client.0)] = record.at;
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
                let successor = self.successors[partition];
                let Some((leader, promoted)) = successor.filter(|(_, seq)| *seq < open.invoked)
                else {
                    return;
                };
                let first = &mut self.first[client * self.successors.len() + partition];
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
                        if self.began[client] >= first.at.after_us(GRACE_US) {
                            found.push(Finding {
                                leader,
                                promoted,
                                first,
                                last,
                            });
                        }
                    }
                    _ => return,
                }
                self.checked += 1;
            }
            _ => {}
        }
    }

    fn checked(&self) -> u32 {
        self.checked
    }

    fn explain(&self, finding: &Finding, case: &Case<'_>) -> Violation {
        let (first, last, names) = (finding.first, finding.last, case.names());
        let mut evidence = vec![finding.promoted, first.invoked, first.ended];
        evidence.extend([last.invoked, last.ended]);
        let client = case.record(last.ended).and_then(|it| it.kind.client());
        let client = client.map_or("", |client| names.client(client));
        let promoted = tr!(
            "{replica} became leader at {time}.",
            replica = names.node(finding.leader),
            time = words::moment(case.at(finding.promoted))
        );
        let (write, time) = (words::chip(first.write), words::moment(first.at));
        let (later_write, later_time) = (words::chip(last.write), words::moment(last.at));
        let refused = match refuser(case, last.ended) {
            Some((node, way)) => {
                evidence.extend(way);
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
            in_order(evidence),
            tr!("{client} still can’t write"),
            sentences(&[promoted, refused]),
        )
    }
}

/// The replica whose message ended an operation, with the sending and the delivery of that message.
fn refuser(case: &Case<'_>, ended: Seq) -> Option<(NodeId, [Seq; 2])> {
    let delivered = case.record(case.record(ended)?.cause?)?;
    let sent = case.record(delivered.cause?)?;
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
            id: "writes-resume", name: msg!(context: "term", "writes resume"), also: &["stuck connection pool"],
            means: msg!("Once there is a new leader, a client’s writes are refused for less than a second. A connection pool that stays on the old leader breaks this."),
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
