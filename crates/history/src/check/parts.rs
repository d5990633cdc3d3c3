//! Splits a history into parts that have no session and no key in common, and judges each.
//!
//! Without real time, such parts do not affect each other: if each part has an order, the whole has one. So each part
//! is judged alone, which keeps the searches small: a hundred locks with sessions of their own cost no more than one lock that is
//! a hundred times as busy. `Steps` is the remaining budget of work.

use crate::{History, KeyId, Operation, SessionId, Steps, ValueId, Verdict};

/// Judges each part, the smallest first. `judge` gets its operations and the initial values of its keys.
pub(crate) fn judge(
    history: &History,
    steps: &mut Steps,
    mut judge: impl FnMut(&[Operation], &[ValueId], &mut Steps) -> Verdict,
) -> Verdict {
    let mut union_find = UnionFind::new(history);
    // A part is identified by its root in the union-find structure. `part_of` is by key, and `sizes` counts operations by root.
    let part_of: Vec<u32> = (0..history.keys.len())
        .map(|key| union_find.root(key))
        .collect();
    let mut sizes = vec![0_u32; history.keys.len() + history.sessions.len()];
    for operation in &history.operations {
        sizes[part_of[operation.key.0 as usize] as usize] += 1;
    }
    if sizes.iter().filter(|size| **size > 0).count() < 2 {
        return judge(&history.operations, &history.initial, steps);
    }
    let part = |operation: &Operation| part_of[operation.key.0 as usize];
    let mut operations = history.operations.clone();
    operations.sort_by_key(|operation| (sizes[part(operation) as usize], part(operation)));
    let mut verdict = Verdict::Yes;
    // By the id of a key or session in the history, its new id within its part.
    let mut keys = vec![None; history.keys.len()];
    let mut sessions = vec![None; history.sessions.len()];
    for of_part in operations.chunk_by_mut(|a, b| part(a) == part(b)) {
        // Renumbers the part's keys and sessions from 0, so that the checker's lists by id are only as long as the part needs.
        let (mut initial, mut session_count) = (Vec::new(), 0);
        for operation in of_part.iter_mut() {
            operation.key = *keys[operation.key.0 as usize].get_or_insert_with(|| {
                initial.push(history.initial[operation.key.0 as usize]);
                KeyId(initial.len() as u32 - 1)
            });
            operation.session = *sessions[operation.session.0 as usize].get_or_insert_with(|| {
                session_count += 1;
                SessionId(session_count - 1)
            });
        }
        match judge(of_part, &initial, steps) {
            Verdict::Yes => {}
            Verdict::Unknown => verdict = Verdict::Unknown,
            no => return no,
        }
    }
    verdict
}

/// A union-find structure over the keys, followed by the sessions. Each entry is the index of its parent; a root is its own
/// parent.
struct UnionFind(Vec<u32>);

impl UnionFind {
    fn new(history: &History) -> Self {
        let keys = history.keys.len();
        let mut parts = UnionFind((0..(keys + history.sessions.len()) as u32).collect());
        for operation in &history.operations {
            let key = parts.root(operation.key.0 as usize);
            let session = parts.root(keys + operation.session.0 as usize);
            parts.0[session as usize] = key;
        }
        parts
    }

    /// The representative of the part that a key or session belongs to.
    fn root(&mut self, mut node: usize) -> u32 {
        while self.0[node] as usize != node {
            let next = self.0[node] as usize;
            // Shortens the path for later calls.
            self.0[node] = self.0[next];
            node = next;
        }
        node as u32
    }
}
