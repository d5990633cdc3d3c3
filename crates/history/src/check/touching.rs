//! Finds the operations of a session that *touch* (one returns at the moment when the next is invoked), and those that overlap.
//!
//! A session may return from one operation and begin the next while its clock shows the same time. Its
//! operations are still in order: an operation that has returned when another is invoked precedes it. If both
//! begin and end at that very moment, the order of the list counts.

use crate::Operation;

/// For each operation, the indices of the earlier operations of its session that return at the moment when it is invoked. If one
/// of those precedes another, only the later one is listed. `operations` must be sorted by invocation (`begins`). An operation
/// that never returned has no `ends`.
pub(crate) fn touching(operations: &[Operation]) -> Vec<Vec<usize>> {
    let mut sessions: Vec<Session> = Vec::new();
    let mut touching = Vec::with_capacity(operations.len());
    for (index, operation) in operations.iter().enumerate() {
        let number = operation.session.0 as usize;
        if sessions.len() <= number {
            sessions.resize_with(number + 1, Session::default);
        }
        let session = &mut sessions[number];
        touching.push(session.returned_at(operation.begins).to_vec());
        match operation.ends {
            // An operation that takes no time follows all that have returned at this moment, so it replaces them in the list.
            Some(ends) if ends == operation.begins => session.returned = vec![index],
            Some(ends) => session.pending.push((ends, index)),
            None => {}
        }
    }
    touching
}

/// Two operations of one session that overlap, if there are any: the second was invoked before the first had
/// returned. The reads of a transaction are one step, so they don't count.
pub(crate) fn overlapping(operations: &[Operation]) -> Option<(&Operation, &Operation)> {
    // For each session, the operation with the latest return so far. In the comparisons, `None` is less than any time.
    let mut latest: Vec<Option<&Operation>> = Vec::new();
    operations.iter().find_map(|operation| {
        let session = operation.session.0 as usize;
        if latest.len() <= session {
            latest.resize(session + 1, None);
        }
        let latest = &mut latest[session];
        let overlapped = latest.filter(|latest| {
            latest.ends > Some(operation.begins) && !latest.is_same_transaction(operation)
        });
        if operation.ends > latest.and_then(|latest| latest.ends) {
            *latest = Some(operation);
        }
        overlapped.map(|overlapped| (overlapped, operation))
    })
}

/// What a session has done so far.
#[derive(Default)]
struct Session {
    /// When its open operations return, and their indices.
    pending: Vec<(u32, usize)>,
    /// The moment at which it last began an operation.
    moment: Option<u32>,
    /// The operations that returned at that moment, without those that precede others of them.
    returned: Vec<usize>,
}

impl Session {
    /// The operations that return at this moment.
    fn returned_at(&mut self, moment: u32) -> &[usize] {
        if self.moment != Some(moment) {
            self.moment = Some(moment);
            self.returned.clear();
        }
        let returned = &mut self.returned;
        self.pending.retain(|(ends, index)| {
            if *ends == moment {
                returned.push(*index);
            }
            *ends > moment
        });
        &self.returned
    }
}
