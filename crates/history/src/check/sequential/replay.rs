//! Searches for a sequentially consistent order by replaying the sessions side by side, on one copy of each key.
//!
//! This is a depth-first search that remembers the states from which it backtracked. An operation that can be next and
//! changes nothing comes next. So does a write that nobody sees, if nobody needs the value that it overwrites. A
//! write of unknown outcome happens only if another operation waits for it. A value that is still needed is not
//! overwritten if nobody will write it again.
//!
//! A *cell* is a numbered pair of a key and a value (see [`Cells`]). A *node* is an operation's index in the graph.
//! An operation of *unknown outcome* never returned (its `ends` is `None`): it may take effect at any later time, or never.
//! A *swap* is a compare-and-swap. `Steps` is the remaining budget of work.

use crate::check::graph::Graph;
use crate::check::sequential::cells::Cells;
use crate::check::splitmix64;
use crate::{Operation, Steps, ValueId};

/// How many words the remembered states may take.
const WORDS_MAX: usize = 32 << 20;

/// Whether the replay has to respect real time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Timing {
    /// An operation may wait for others for any time.
    Any,
    /// An operation takes effect between its invocation and its return.
    RealTime,
}

/// Returns the lines in an order that explains all operations and respects `edges`. `Some(None)` if there is no such order;
/// `None` if the budget is too small.
pub(super) fn search(
    graph: &Graph,
    edges: &[(usize, usize)],
    initial: &[ValueId],
    timing: Timing,
    steps: &mut Steps,
) -> Option<Option<Vec<u32>>> {
    let mut replay = Replay::new(graph, edges, initial);
    if timing == Timing::RealTime {
        replay.due = Due::new(&graph.nodes);
    }
    let mut failed_states = FailedStates::default();
    let mut branches: Vec<Branch> = Vec::new();
    let mut candidates: Vec<u32> = Vec::new();
    loop {
        // Applies the operations that need no choice: see the top of this file.
        replay.apply_safe_operations(steps);
        if replay.remaining == 0 {
            let done = replay.done.iter();
            return Some(Some(
                done.map(|(node, _)| graph.nodes[*node].line).collect(),
            ));
        }
        if steps.is_spent() {
            return None;
        }
        if !failed_states.has(&replay) {
            branches.push(Branch {
                done: replay.done.len(),
                candidates: candidates.len(),
            });
            candidates.extend(replay.candidates(steps));
        }
        // Backtracks to the last state with something left to try.
        loop {
            let Some(branch) = branches.last() else {
                return Some(None);
            };
            // Restores the branch's state, and tries its next candidate.
            replay.undo(branch.done);
            if candidates.len() > branch.candidates
                && let Some(next) = candidates.pop()
            {
                replay.apply(next as usize);
                break;
            }
            failed_states.add(&replay);
            branches.pop();
        }
    }
}

/// A state, and what is left to try from there.
struct Branch {
    /// How many operations had been applied.
    done: usize,
    /// Where this state's untried operations begin in the stack that all branches share.
    candidates: usize,
}

struct Replay<'a> {
    nodes: &'a [Operation],
    cells: Vec<Cells>,
    /// For each session, its operations that returned.
    sessions: Vec<Vec<usize>>,
    /// For each session, how many of those have been applied.
    progress: Vec<usize>,
    /// The operations of unknown outcome.
    unknown: Vec<usize>,
    /// For each node, other nodes that come before it.
    before: Vec<Vec<usize>>,
    is_done: Vec<bool>,
    /// The operations that have been applied, in order, each with the cell that its key held before.
    done: Vec<(usize, usize)>,
    /// For each key, the cell that it holds.
    held: Vec<usize>,
    /// For each cell, how many operations that returned still need to see it.
    wanted: Vec<u32>,
    /// For each cell, how many operations may still write it.
    written: Vec<u32>,
    /// For each cell, how many swaps of unknown outcome would replace it.
    swapped: Vec<u32>,
    /// For each key, how many failed swaps are left.
    failed_swaps: Vec<u32>,
    /// How many operations that returned are left to apply.
    remaining: usize,
    /// If real time counts, the operations that have to happen first.
    due: Due,
    /// A hash of the applied operations and the held cells, by which failed states are looked up.
    hash: u64,
}

/// The operations that returned, in the order of their returns. Empty if real time does not count.
#[derive(Default)]
struct Due {
    order: Vec<usize>,
    /// For each node, its position in that order.
    positions: Vec<usize>,
    /// All operations before this position have been applied.
    next: usize,
}

impl Due {
    fn new(nodes: &[Operation]) -> Self {
        let returns = nodes.iter().zip(0..);
        let mut returns: Vec<(u32, usize)> = returns
            .filter_map(|(operation, node)| Some((operation.ends?, node)))
            .collect();
        returns.sort_unstable();
        let mut positions = vec![0; nodes.len()];
        for (position, (_, node)) in returns.iter().enumerate() {
            positions[*node] = position;
        }
        Due {
            order: returns.into_iter().map(|(_, node)| node).collect(),
            positions,
            next: 0,
        }
    }
}

impl<'a> Replay<'a> {
    fn new(graph: &'a Graph, edges: &[(usize, usize)], initial: &[ValueId]) -> Self {
        let nodes = graph.nodes.as_slice();
        let (cells, held, cell_count) = Cells::new(nodes, initial);
        let sessions = nodes
            .iter()
            .map(|node| node.session.0 as usize + 1)
            .max()
            .unwrap_or(0);
        let mut replay = Replay {
            nodes,
            cells,
            sessions: vec![Vec::new(); sessions],
            progress: vec![0; sessions],
            unknown: Vec::new(),
            before: vec![Vec::new(); nodes.len()],
            is_done: vec![false; nodes.len()],
            done: Vec::new(),
            held,
            wanted: vec![0; cell_count],
            written: vec![0; cell_count],
            swapped: vec![0; cell_count],
            failed_swaps: vec![0; initial.len()],
            remaining: 0,
            due: Due::default(),
            hash: 0,
        };
        for (from, to) in edges {
            replay.before[*to].push(*from);
        }
        for (node, operation) in nodes.iter().enumerate() {
            if operation.ends.is_some() {
                replay.sessions[operation.session.0 as usize].push(node);
                replay.remaining += 1;
            } else {
                replay.unknown.push(node);
                replay.before[node].extend(graph.before(node));
            }
            replay.adjust_counts(node, 1);
        }
        replay
    }

    /// Adds (1) or removes (-1) what a node needs to see and what it may write.
    fn adjust_counts(&mut self, node: usize, delta: i32) {
        let cells = self.cells[node];
        let key = self.nodes[node].key.0 as usize;
        let add = |count: &mut u32| *count = count.wrapping_add_signed(delta);
        if let Some(saw) = cells.saw {
            match self.nodes[node].ends {
                Some(_) => add(&mut self.wanted[saw]),
                None => add(&mut self.swapped[saw]),
            }
        }
        if let Some(wrote) = cells.wrote {
            add(&mut self.written[wrote]);
        }
        if cells.excludes.is_some() {
            add(&mut self.failed_swaps[key]);
        }
    }

    fn apply(&mut self, node: usize) {
        let key = self.nodes[node].key.0 as usize;
        let held = self.held[key];
        self.done.push((node, held));
        self.is_done[node] = true;
        self.adjust_counts(node, -1);
        if self.nodes[node].ends.is_some() {
            self.progress[self.nodes[node].session.0 as usize] += 1;
            self.remaining -= 1;
        }
        while (self.due.order.get(self.due.next)).is_some_and(|next| self.is_done[*next]) {
            self.due.next += 1;
        }
        if let Some(wrote) = self.cells[node].wrote {
            self.hold(key, wrote);
        }
        self.hash ^= splitmix64(node as u64);
    }

    fn undo(&mut self, done: usize) {
        for (node, held) in self.done.split_off(done).into_iter().rev() {
            let key = self.nodes[node].key.0 as usize;
            self.is_done[node] = false;
            self.adjust_counts(node, 1);
            if self.nodes[node].ends.is_some() {
                self.progress[self.nodes[node].session.0 as usize] -= 1;
                self.remaining += 1;
                if let Some(position) = self.due.positions.get(node) {
                    self.due.next = self.due.next.min(*position);
                }
            }
            self.hold(key, held);
            self.hash ^= splitmix64(node as u64);
        }
    }

    fn hold(&mut self, key: usize, cell: usize) {
        self.hash ^= splitmix64(!(self.held[key] as u64)) ^ splitmix64(!(cell as u64));
        self.held[key] = cell;
    }

    /// Applies operations that can come next without ruling out any other order.
    fn apply_safe_operations(&mut self, steps: &mut Steps) {
        let mut changed = true;
        while changed {
            changed = false;
            steps.spend(self.sessions.len() as u64);
            for session in 0..self.sessions.len() {
                while let Some(node) = self.head(session)
                    && (self.cells[node].changes_nothing(self.held_by(node))
                        || self.is_unobserved_write(node))
                {
                    self.apply(node);
                    changed = true;
                }
            }
        }
    }

    /// The next operation of a session, if everything that must come before it has been applied.
    fn head(&self, session: usize) -> Option<usize> {
        let node = *self.sessions[session].get(self.progress[session])?;
        self.is_ready(node).then_some(node)
    }

    fn is_ready(&self, node: usize) -> bool {
        self.before[node].iter().all(|before| self.is_done[*before]) && self.has_begun(node)
    }

    /// Whether all operations that had returned before this one was invoked have been applied.
    fn has_begun(&self, node: usize) -> bool {
        let next = self.due.order.get(self.due.next);
        let ends = next.and_then(|next| self.nodes[*next].ends);
        ends.is_none_or(|ends| ends >= self.nodes[node].begins)
    }

    fn held_by(&self, node: usize) -> usize {
        self.held[self.nodes[node].key.0 as usize]
    }

    /// Whether the node is a write that nobody needs to see, over a value that nobody needs.
    fn is_unobserved_write(&self, node: usize) -> bool {
        let (cells, held) = (self.cells[node], self.held_by(node));
        let is_needed = |cell: usize| self.wanted[cell] + self.swapped[cell] > 0;
        cells.saw.is_none()
            && cells.wrote.is_some_and(|wrote| !is_needed(wrote))
            && !is_needed(held)
            && self.failed_swaps[self.nodes[node].key.0 as usize] == 0
    }

    /// Whether the node overwrites a value that is still needed and that nobody will write again.
    fn is_fatal(&self, node: usize) -> bool {
        let (cells, held) = (self.cells[node], self.held_by(node));
        let own_reads = u32::from(cells.saw == Some(held) && self.nodes[node].ends.is_some());
        cells.wrote != Some(held) && self.wanted[held] > own_reads && self.written[held] == 0
    }

    /// The operations to try next, the likeliest last.
    fn candidates(&self, steps: &mut Steps) -> impl Iterator<Item = u32> {
        steps.spend((self.sessions.len() + self.unknown.len()) as u64);
        // The next operation of each session, even if something else must come before it.
        let next = self.sessions.iter().zip(&self.progress);
        let heads: Vec<usize> = next
            .filter_map(|(nodes, progress)| nodes.get(*progress).copied())
            .collect();
        let awaited = heads.iter().filter_map(|head| self.cells[*head].saw);
        let mut awaited: Vec<usize> = awaited.collect();
        awaited.sort_unstable();
        let is_awaited = |node: &usize| {
            let wrote = self.cells[*node].wrote;
            wrote.is_some_and(|wrote| awaited.binary_search(&wrote).is_ok())
        };
        let is_candidate = |node: &usize| {
            let cells = self.cells[*node];
            cells.wrote.is_some() && cells.fits(self.held_by(*node)) && !self.is_fatal(*node)
        };
        let rank = |node: usize| u32::MAX - self.nodes[node].begins;
        // Sort keys: whether it returned, whether a session waits for its value, how early it began; and the node.
        let mut candidates: Vec<(bool, bool, u32, usize)> = Vec::new();
        for node in heads
            .iter()
            .filter(|node| is_candidate(node) && self.is_ready(**node))
        {
            candidates.push((true, is_awaited(node), rank(*node), *node));
        }
        let mut tried: Vec<Cells> = Vec::new();
        for node in &self.unknown {
            if self.is_done[*node] || !is_candidate(node) || !self.is_ready(*node) {
                continue;
            }
            let cells = self.cells[*node];
            let key = self.nodes[*node].key;
            let frees = |head: &usize| {
                self.nodes[*head].key == key
                    && self.cells[*head].excludes == Some(self.held_by(*head))
            };
            let is_useful = is_awaited(node)
                || heads.iter().any(frees)
                || cells.wrote.is_some_and(|wrote| self.swapped[wrote] > 0);
            // Of equal operations, one is enough.
            if is_useful && !tried.contains(&cells) {
                tried.push(cells);
                candidates.push((false, is_awaited(node), rank(*node), *node));
            }
        }
        candidates.sort_unstable();
        candidates.into_iter().map(|(.., node)| node as u32)
    }

    /// The state as words. Two states are the same exactly if their words are.
    fn encode(&self) -> Vec<u32> {
        let progress = self.progress.iter().map(|progress| *progress as u32);
        let held = self.held.iter().map(|held| *held as u32);
        let done = self.unknown.iter().filter(|node| self.is_done[**node]);
        progress
            .chain(held)
            .chain(done.map(|node| *node as u32))
            .collect()
    }
}

/// States from which no order was found.
#[derive(Default)]
struct FailedStates {
    /// A hash table. Each entry has a hash, and where the words of that state begin and end.
    table: Vec<Option<(u64, usize, usize)>>,
    count: usize,
    words: Vec<u32>,
}

impl FailedStates {
    fn has(&self, replay: &Replay<'_>) -> bool {
        let mut words = None;
        self.probe(replay.hash).any(|slot| {
            self.table[slot].is_some_and(|(hash, from, to)| {
                hash == replay.hash
                    && self.words[from..to] == **words.get_or_insert_with(|| replay.encode())
            })
        })
    }

    fn add(&mut self, replay: &Replay<'_>) {
        let words = replay.encode();
        if self.words.len() + words.len() > WORDS_MAX {
            return;
        }
        if self.count * 2 >= self.table.len() {
            let larger = vec![None; (self.table.len() * 2).max(64)];
            let entries = std::mem::replace(&mut self.table, larger);
            for entry in entries.into_iter().flatten() {
                self.put(entry);
            }
        }
        let from = self.words.len();
        self.words.extend(words);
        self.put((replay.hash, from, self.words.len()));
        self.count += 1;
    }

    fn put(&mut self, entry: (u64, usize, usize)) {
        let mask = self.table.len() - 1;
        let mut slot = entry.0 as usize & mask;
        while self.table[slot].is_some() {
            slot = (slot + 1) & mask;
        }
        self.table[slot] = Some(entry);
    }

    /// The positions in the table at which a hash may be, up to the first free one.
    fn probe(&self, hash: u64) -> impl Iterator<Item = usize> + '_ {
        let length = self.table.len();
        let mask = length.wrapping_sub(1);
        let slots = (0..length).map(move |step| (hash as usize).wrapping_add(step) & mask);
        slots.take_while(|slot| self.table[*slot].is_some())
    }
}
