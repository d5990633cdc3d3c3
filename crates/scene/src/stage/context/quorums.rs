//! Selects the write and the read whose quorums the stage of a leaderless system shows.
//!
//! The *stage* is the picture of nodes and clients. `focus` has what takes part in the highlighted violation (a broken
//! consistency guarantee): its wrong read or lost write, and the trace records that are its `evidence`. `request.invoked` is the
//! index of the record that began a request, so it orders requests by their starts.

use replication::primitives::ids::KeyId;
use replication::scenario::ClientWorkload;
use replication::trace::{Action, Kind};
use run_index::{Moment, Participants, Request, RequestProgress};

/// How many requests of each client are searched for the last write and the last read.
const REQUESTS_SEARCHED_MAX: usize = 200;

/// The requests whose quorums are drawn.
#[derive(Default)]
pub(in crate::stage) struct Quorums {
    pub write: Option<RequestProgress>,
    pub read: Option<RequestProgress>,
    /// The same as `write`, but it stays when the caller clears `write` because the replicas have changed since.
    pub last_write: Option<RequestProgress>,
    /// An earlier write to the same key, drawn instead of the read: a lost one, or another client's if nobody has read since.
    pub rival: Option<RequestProgress>,
}

impl Quorums {
    /// Selects the last read, until the next write begins, and the last write to a key that this read asks for.
    ///
    /// If `focus` has a wrong read, selects that read and the last write to its stale key that had ended before it. If the read
    /// returned an older value than another read, the write need only have begun.
    pub fn select(moment: &Moment<'_>, focus: &Participants) -> Quorums {
        if !moment.is_leaderless() {
            return Quorums::default();
        }
        let evidence = || focus.evidence.iter().filter_map(|seq| moment.record(*seq));
        // `Saw` records that a value has reached a client, and `Served` that a replica has looked it up.
        let contradicts_other_read = evidence().any(
            |record| matches!(record.kind, Kind::Saw { op, .. } if Some(op) != focus.wrong_read),
        );
        let stale_key = evidence().find_map(|record| match record.kind {
            Kind::Served { op, key, .. } if Some(op) == focus.wrong_read => Some(key),
            _ => None,
        });
        let wrong_read = focus
            .wrong_read
            .and_then(|op| moment.index.requests.get(op));
        let wrong_read = wrong_read.filter(|read| read.invoked.index() < moment.happened);
        let read = wrong_read.or_else(|| {
            let write = newest_request(moment, &|request| key_written(request).is_some());
            newest_request(moment, &|request| key_written(request).is_none())
                .filter(|read| write.is_none_or(|write| !ends_before(read, write)))
        });

        // Whether a write to this key matters to the read. Without a read, every key does.
        let is_read_key = |key: KeyId| match read.map(|read| read.action) {
            Some(Action::Read { keys }) => {
                stale_key.map_or(keys.contains(key), |stale| stale == key)
            }
            _ => true,
        };
        let write = newest_request(moment, &|write| {
            let precedes = |read: &Request| {
                ends_before(write, read) || (contradicts_other_read && write.invoked < read.invoked)
            };
            key_written(write).is_some_and(is_read_key) && wrong_read.is_none_or(precedes)
        });

        // If the read has several keys, only its responses for the written key count.
        let key = write.and_then(key_written);
        let read = read.and_then(|read| RequestProgress::new(moment, read.invoked, key));
        let write = write.and_then(|write| RequestProgress::new(moment, write.invoked, None));
        let rival = write.and_then(|write| rival_write(moment, focus, &write, read.is_some()));
        Quorums {
            write,
            read: if rival.is_some() { None } else { read },
            last_write: write,
            rival,
        }
    }
}

/// Finds the [`Quorums::rival`] of `write`.
fn rival_write(
    moment: &Moment<'_>,
    focus: &Participants,
    write: &RequestProgress,
    has_read: bool,
) -> Option<RequestProgress> {
    let (requests, writes) = (&moment.index.requests, &moment.index.writes);
    let lost_write = focus
        .lost_write
        .and_then(|id| requests.get(writes.get(id)?.op));
    let rival = match lost_write {
        Some(lost) if lost.invoked != write.invoked => lost,
        _ if has_read => return None,
        _ => newest_of_other_clients(moment, write)?,
    };
    if key_written(rival) != key_written(requests.get(write.op)?) {
        return None;
    }
    RequestProgress::new(moment, rival.invoked, None)
}

/// The newest matching request of any client, other than one that only sets an initial value.
fn newest_request<'a>(
    moment: &'a Moment<'_>,
    is_match: &dyn Fn(&Request) -> bool,
) -> Option<&'a Request> {
    let requests = &moment.index.requests;
    let per_client = moment.clients().iter().filter_map(|client| {
        requests
            .newest_first(client.id, moment.happened)
            .take(REQUESTS_SEARCHED_MAX)
            .find(|request| is_match(request) && !moment.is_setup(request.invoked))
    });
    per_client.max_by_key(|request| request.invoked)
}

/// The newest request of anybody but the writer. `None` with random clients, because the picture would change its subject
/// with each of their requests.
fn newest_of_other_clients<'a>(
    moment: &'a Moment<'_>,
    write: &RequestProgress,
) -> Option<&'a Request> {
    let mut plans = moment.run.scenario().clients.iter();
    if plans.any(|client| matches!(client.workload, ClientWorkload::Random { .. })) {
        return None;
    }
    let requests = &moment.index.requests;
    moment
        .clients()
        .iter()
        .filter(|client| client.id != write.op.client)
        .filter_map(|client| requests.newest_first(client.id, moment.happened).next())
        .max_by_key(|request| request.invoked)
}

fn ends_before(earlier: &Request, later: &Request) -> bool {
    earlier.end.is_some_and(|end| end.seq < later.invoked)
}

fn key_written(request: &Request) -> Option<KeyId> {
    match request.action {
        Action::Write { key, .. } => Some(key),
        Action::Read { .. } => None,
    }
}
