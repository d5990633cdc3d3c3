//! Every request of a run: when it started and ended, and what a read returned.
//!
//! The index is built from the *trace*, the list of records of all that happens in a run. A `Seq` is a position in it.

use replication::facts::get_or_grow;
use replication::primitives::ids::{ClientId, KeyId, NodeId, OpId, Value, WriteId};
use replication::primitives::ordered::SortedMap;
use replication::trace::{Action, Kind, Outcome, Record, Seq};

/// The requests of a run, as far as it has been simulated.
#[derive(Clone, Debug, Default)]
pub struct RequestIndex {
    /// In the order in which they started.
    requests: Vec<Request>,
    /// By client.
    clients: Vec<ClientRequests>,
}

/// One client's requests, as indexes into [`RequestIndex::requests`].
#[derive(Clone, Debug, Default)]
struct ClientRequests {
    in_start_order: Vec<usize>,
    by_op_number: SortedMap<u32, usize>,
}

/// A client's read or write.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    /// The request's ID.
    pub op: OpId,
    /// What the client asked for.
    pub action: Action,
    /// The record that started it.
    pub invoked: Seq,
    /// The time of that record.
    pub start_us: u64,
    /// `None` if it is still open at the end of the simulated trace.
    pub end: Option<RequestEnd>,
    /// For a read: the lookups that replicas made while it was open.
    pub lookups: Vec<Lookup>,
    /// For a read: the values that it returned.
    pub results: Vec<ReadResult>,
}

/// The client of a request got its answer, or gave up.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RequestEnd {
    /// The record of that.
    pub seq: Seq,
    /// The time of that record.
    pub at_us: u64,
    /// What the client learned.
    pub outcome: Outcome,
}

/// A replica looked up a key for a read.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Lookup {
    /// When it did so.
    pub at_us: u64,
    /// The replica.
    pub node: NodeId,
    /// The key.
    pub key: KeyId,
    /// The value that it found.
    pub value: Value,
    /// The write that made this value. `None` for an initial value.
    pub write: Option<WriteId>,
}

/// A value reached the client of a read. If a key has concurrent values (siblings), each is a result of its own.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReadResult {
    /// When it arrived.
    pub at_us: u64,
    /// The key.
    pub key: KeyId,
    /// The value.
    pub value: Value,
    /// The write that made this value. `None` for an initial value.
    pub write: Option<WriteId>,
    /// The lookup that found the value.
    pub source: Option<Lookup>,
}

impl RequestIndex {
    /// Indexes a whole trace, for a caller that needs no other index.
    pub fn new(records: &[Record]) -> Self {
        let mut index = RequestIndex::default();
        for record in records {
            index.add(record);
        }
        index
    }

    /// All requests, in the order in which they started.
    pub fn all(&self) -> &[Request] {
        &self.requests
    }

    /// All reads, in the order in which they started.
    pub fn reads(&self) -> impl DoubleEndedIterator<Item = &Request> + Clone {
        self.requests.iter().filter(|request| !request.is_write())
    }

    /// The request with this ID, if it has started.
    pub fn get(&self, op: OpId) -> Option<&Request> {
        Some(&self.requests[self.position(op)?])
    }

    /// A client's requests that started within the first `happened` records, the newest first.
    pub fn newest_first(
        &self,
        client: ClientId,
        happened: usize,
    ) -> impl Iterator<Item = &Request> {
        let (past, _) = self.split_at(client, happened);
        past.iter().rev().map(|index| &self.requests[*index])
    }

    /// A client's requests that start after the first `happened` records, the next one first.
    pub fn upcoming(&self, client: ClientId, happened: usize) -> impl Iterator<Item = &Request> {
        let (_, future) = self.split_at(client, happened);
        future.iter().map(|index| &self.requests[*index])
    }

    /// Indexes the next record of the trace.
    pub(crate) fn add(&mut self, record: &Record) {
        let (seq, at_us) = (record.seq, record.at.0);
        match record.kind {
            Kind::Invoked { op, action } => {
                let client = get_or_grow(&mut self.clients, op.client.0.into());
                client.in_start_order.push(self.requests.len());
                client.by_op_number.insert(op.number, self.requests.len());
                self.requests.push(Request {
                    op,
                    action,
                    invoked: seq,
                    start_us: at_us,
                    end: None,
                    lookups: Vec::new(),
                    results: Vec::new(),
                });
            }
            Kind::Served {
                node,
                op,
                key,
                held,
            } if let Some(read) = self.open_request(op) => {
                read.lookups.push(Lookup {
                    at_us,
                    node,
                    key,
                    value: held.value,
                    write: held.write,
                });
            }
            Kind::Saw {
                op,
                key,
                from,
                held,
            } if let Some(read) = self.open_request(op) => {
                let source = read.find_lookup(key, held.write, from);
                read.results.push(ReadResult {
                    at_us,
                    key,
                    value: held.value,
                    write: held.write,
                    source,
                });
            }
            Kind::Ended { op, outcome } if let Some(request) = self.open_request(op) => {
                request.end = Some(RequestEnd {
                    seq,
                    at_us,
                    outcome,
                });
            }
            _ => {}
        }
    }

    fn position(&self, op: OpId) -> Option<usize> {
        let client = self.clients.get(usize::from(op.client.0))?;
        client.by_op_number.get(op.number).copied()
    }

    fn open_request(&mut self, op: OpId) -> Option<&mut Request> {
        let index = self.position(op)?;
        Some(&mut self.requests[index]).filter(|request| request.end.is_none())
    }

    /// The indexes of a client's requests that started within the first `happened` records, and of its later ones.
    fn split_at(&self, client: ClientId, happened: usize) -> (&[usize], &[usize]) {
        let Some(client) = self.clients.get(usize::from(client.0)) else {
            return (&[], &[]);
        };
        let all = &client.in_start_order;
        all.split_at(all.partition_point(|index| self.requests[*index].invoked.index() < happened))
    }
}

impl RequestEnd {
    /// Whether the request was rejected, or timed out.
    pub fn has_failed(self) -> bool {
        !matches!(self.outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}

impl Request {
    /// Whether it is a write, and not a read.
    pub fn is_write(&self) -> bool {
        matches!(self.action, Action::Write { .. })
    }

    /// The request's end, if that is among the first `happened` records.
    pub fn end_within(&self, happened: usize) -> Option<RequestEnd> {
        self.end.filter(|end| end.seq.index() < happened)
    }

    /// When and how it ended, if it had ended by `time_us`.
    pub fn outcome_by(&self, time_us: u64) -> Option<(u64, Outcome)> {
        let end = self.end.filter(|end| end.at_us <= time_us)?;
        Some((end.at_us, end.outcome))
    }

    /// For a read: the lookup whose value it returned for a key.
    pub fn source(&self, key: KeyId) -> Option<Lookup> {
        self.results.iter().find(|result| result.key == key)?.source
    }

    /// The last lookup by `replica` that found a write, or else the first one by any replica.
    fn find_lookup(&self, key: KeyId, write: Option<WriteId>, replica: NodeId) -> Option<Lookup> {
        let mut matching =
            (self.lookups.iter()).filter(|lookup| (lookup.key, lookup.write) == (key, write));
        let by_replica = matching.clone().rfind(|lookup| lookup.node == replica);
        by_replica.or_else(|| matching.next()).copied()
    }
}

/// Whether a record is the start of a write request.
pub(crate) fn starts_write(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Invoked {
            action: Action::Write { .. },
            ..
        }
    )
}
