//! Each read: where it was served, and what it returned.

use replication::primitives::ids::{KeyId, NodeId, OpId, Value, WriteId};
use replication::trace::{Action, Kind, Outcome, Record, Seq};

/// All reads.
#[derive(Default)]
pub struct Reads {
    /// In the order in which they began.
    pub all: Vec<Read>,
}

/// One read.
pub struct Read {
    pub op: OpId,
    pub invoked: Seq,
    pub begin_us: u64,
    pub end: Option<(u64, Outcome)>,
    /// The lookups that copies have made for it while it was open.
    pub served: Vec<Served>,
    /// The values that it has returned.
    pub seen: Vec<Seen>,
}

/// A copy has looked up a key.
#[derive(Clone, Copy, PartialEq)]
pub struct Served {
    pub at_us: u64,
    pub node: NodeId,
    pub key: KeyId,
    pub value: Value,
    pub write: Option<WriteId>,
}

/// A value has reached the reader.
#[derive(Clone, Copy)]
pub struct Seen {
    pub at_us: u64,
    pub key: KeyId,
    pub value: Value,
    /// Where it came from.
    pub source: Option<Served>,
}

impl Reads {
    /// The read with this ID.
    pub fn of(&self, op: OpId) -> Option<&Read> {
        self.all.iter().rfind(|read| read.op == op)
    }

    /// Takes in the next record, and returns whether it has changed a read.
    pub(super) fn take(&mut self, record: &Record) -> bool {
        let at_us = record.at.0;
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Read { .. },
            } => self.all.push(Read {
                op,
                invoked: record.seq,
                begin_us: at_us,
                end: None,
                served: Vec::new(),
                seen: Vec::new(),
            }),
            Kind::Served {
                node,
                op,
                key,
                held,
            } if let Some(read) = self.open(op) => read.served.push(Served {
                at_us,
                node,
                key,
                value: held.value,
                write: held.write,
            }),
            Kind::Saw {
                op,
                key,
                from,
                held,
            } if let Some(read) = self.open(op) => {
                let with_value = |served: &&Served| (served.key, served.write) == (key, held.write);
                let mut sources = read.served.iter().filter(with_value);
                let source = sources.clone().rfind(|served| served.node == from);
                read.seen.push(Seen {
                    at_us,
                    key,
                    value: held.value,
                    source: source.or_else(|| sources.next()).copied(),
                });
            }
            Kind::Ended { op, outcome } if let Some(read) = self.open(op) => {
                read.end = Some((at_us, outcome));
            }
            _ => return false,
        }
        true
    }

    /// A client has one open operation at most.
    fn open(&mut self, op: OpId) -> Option<&mut Read> {
        let last = self
            .all
            .iter_mut()
            .rfind(|read| read.op.client == op.client);
        last.filter(|read| read.op == op && read.end.is_none())
    }
}

impl Read {
    /// The lookup whose value it has returned for a key.
    pub fn source(&self, key: KeyId) -> Option<Served> {
        self.seen.iter().find(|seen| seen.key == key)?.source
    }
}
