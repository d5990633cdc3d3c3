//! Replays the sessions side by side, on one copy of each key.
//!
//! This is a depth-first search that remembers the states from which it went back. An operation that can be next and
//! changes nothing comes next. So does a write that nobody sees, if nobody needs the value that it overwrites. A
//! write of unknown outcome happens only if another operation waits for it. A value that is still needed is not
//! overwritten if nobody will write it again.

use crate::check::graph::Graph;
use crate::check::mixed;
use crate::check::sequential::cells::Cells;
use crate::{Operation, Steps, ValueId};

/// How many words the remembered states may take.
const WORDS_MAX: usize = 32 << 20;

/// Whether the replay has to respect real time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    /// An operation may wait for others for any time.
    Any,
    /// An operation takes effect between its invocation and its return.
    RealTime,
}

/// The lines in the order of a replay that explains all operations, if there is one; `None` if the budget is too small.
pub(super) fn search(
    graph: &Graph,
    edges: &[(usize, usize)],
    initial: &[ValueId],
    pace: Pace,
    steps: &mut Steps,
) -> Option<Option<Vec<u32>>> {
    let mut replay = Replay::of(graph, edges, initial);
    if pace == Pace::RealTime {
        replay.due = Due::of(&graph.nodes);
    }
    let mut remembered = Remembered::default();
    let mut branches: Vec<Branch> = Vec::new();
    let mut ways: Vec<u32> = Vec::new();
    loop {
        replay.go_on(steps);
        if replay.left == 0 {
            let done = replay.done.iter();
            return Some(Some(
                done.map(|(node, _)| graph.nodes[*node].line).collect(),
            ));
        }
        if steps.is_spent() {
            return None;
        }
        if !remembered.has(&replay) {
            branches.push(Branch {
                done: replay.done.len(),
                ways: ways.len(),
            });
            ways.extend(replay.ways(steps));
        }
        // Goes back to the last state with something left to try.
        loop {
            let Some(branch) = branches.last() else {
                return Some(None);
            };
            replay.undo(branch.done);
            if ways.len() > branch.ways
                && let Some(next) = ways.pop()
            {
                replay.carry_out(next as usize);
                break;
            }
            remembered.add(&replay);
            branches.pop();
        }
    }
}

/// A state, and what is left to try from there.
struct Branch {
    /// How many operations had been carried out.
    done: usize,
    /// Where its operations begin in the list of all that are left to try.
    ways: usize,
}

struct Replay<'a> {
    nodes: &'a [Operation],
    cells: Vec<Cells>,
    /// By session, its operations that returned. `at` says how many of them have been carried out.
    sessions: Vec<Vec<usize>>,
    at: Vec<usize>,
    /// The operations of unknown outcome.
    unknown: Vec<usize>,
    /// By node, other nodes that come before it.
    before: Vec<Vec<usize>>,
    is_done: Vec<bool>,
    /// The operations that have been carried out, in order, each with the cell that its key held before.
    done: Vec<(usize, usize)>,
    /// By key, the cell that it holds.
    held: Vec<usize>,
    /// By cell, how many operations that returned still need to see it.
    wanted: Vec<u32>,
    /// By cell, how many operations may still write it.
    written: Vec<u32>,
    /// By cell, how many swaps of unknown outcome would replace it.
    swapped: Vec<u32>,
    /// By key, how many failed swaps are left.
    shunned: Vec<u32>,
    /// How many operations that returned are left to carry out.
    left: usize,
    /// If real time counts, the operations that have to happen first.
    due: Due,
    hash: u64,
}

/// The operations that returned, in the order of their returns. Empty if real time does not count.
#[derive(Default)]
struct Due {
    order: Vec<usize>,
    /// By node, its place in that order.
    places: Vec<usize>,
    /// All operations before this place have been carried out.
    next: usize,
}

impl Due {
    fn of(nodes: &[Operation]) -> Self {
        let returns = nodes.iter().zip(0..);
        let mut returns: Vec<(u32, usize)> = returns
            .filter_map(|(node, place)| Some((node.ends?, place)))
            .collect();
        returns.sort_unstable();
        let mut places = vec![0; nodes.len()];
        for (place, (_, node)) in returns.iter().enumerate() {
            places[*node] = place;
        }
        Due {
            order: returns.into_iter().map(|(_, node)| node).collect(),
            places,
            next: 0,
        }
    }
}

impl<'a> Replay<'a> {
    fn of(graph: &'a Graph, edges: &[(usize, usize)], initial: &[ValueId]) -> Self {
        let nodes = graph.nodes.as_slice();
        let (cells, held, count) = Cells::of(nodes, initial);
        let sessions = nodes
            .iter()
            .map(|node| node.session.0 as usize + 1)
            .max()
            .unwrap_or(0);
        let mut replay = Replay {
            nodes,
            cells,
            sessions: vec![Vec::new(); sessions],
            at: vec![0; sessions],
            unknown: Vec::new(),
            before: vec![Vec::new(); nodes.len()],
            is_done: vec![false; nodes.len()],
            done: Vec::new(),
            held,
            wanted: vec![0; count],
            written: vec![0; count],
            swapped: vec![0; count],
            shunned: vec![0; initial.len()],
            left: 0,
            due: Due::default(),
            hash: 0,
        };
        for (from, to) in edges {
            replay.before[*to].push(*from);
        }
        for (node, operation) in nodes.iter().enumerate() {
            if operation.ends.is_some() {
                replay.sessions[operation.session.0 as usize].push(node);
                replay.left += 1;
            } else {
                replay.unknown.push(node);
                replay.before[node].extend(graph.before(node));
            }
            replay.count(node, 1);
        }
        replay
    }

    /// Adds (1) or removes (-1) what a node needs to see and what it may write.
    fn count(&mut self, node: usize, by: i32) {
        let cells = self.cells[node];
        let key = self.nodes[node].key.0 as usize;
        let add = |count: &mut u32| *count = count.wrapping_add_signed(by);
        if let Some(saw) = cells.saw {
            match self.nodes[node].ends {
                Some(_) => add(&mut self.wanted[saw]),
                None => add(&mut self.swapped[saw]),
            }
        }
        if let Some(wrote) = cells.wrote {
            add(&mut self.written[wrote]);
        }
        if cells.shuns.is_some() {
            add(&mut self.shunned[key]);
        }
    }

    fn carry_out(&mut self, node: usize) {
        let key = self.nodes[node].key.0 as usize;
        let held = self.held[key];
        self.done.push((node, held));
        self.is_done[node] = true;
        self.count(node, -1);
        if self.nodes[node].ends.is_some() {
            self.at[self.nodes[node].session.0 as usize] += 1;
            self.left -= 1;
        }
        while (self.due.order.get(self.due.next)).is_some_and(|next| self.is_done[*next]) {
            self.due.next += 1;
        }
        if let Some(wrote) = self.cells[node].wrote {
            self.hold(key, wrote);
        }
        self.hash ^= mixed(node as u64);
    }

    fn undo(&mut self, done: usize) {
        for (node, held) in self.done.split_off(done).into_iter().rev() {
            let key = self.nodes[node].key.0 as usize;
            self.is_done[node] = false;
            self.count(node, 1);
            if self.nodes[node].ends.is_some() {
                self.at[self.nodes[node].session.0 as usize] -= 1;
                self.left += 1;
                if let Some(place) = self.due.places.get(node) {
                    self.due.next = self.due.next.min(*place);
                }
            }
            self.hold(key, held);
            self.hash ^= mixed(node as u64);
        }
    }

    fn hold(&mut self, key: usize, cell: usize) {
        self.hash ^= mixed(!(self.held[key] as u64)) ^ mixed(!(cell as u64));
        self.held[key] = cell;
    }

    /// Carries out operations that can come next without closing off any other way.
    fn go_on(&mut self, steps: &mut Steps) {
        let mut changed = true;
        while changed {
            changed = false;
            steps.take(self.sessions.len() as u64);
            for session in 0..self.sessions.len() {
                while let Some(node) = self.head(session)
                    && (self.cells[node].changes_nothing(self.held_by(node)) || self.is_idle(node))
                {
                    self.carry_out(node);
                    changed = true;
                }
            }
        }
    }

    /// The next operation of a session, if everything that must come before it has been carried out.
    fn head(&self, session: usize) -> Option<usize> {
        let node = *self.sessions[session].get(self.at[session])?;
        self.is_ready(node).then_some(node)
    }

    fn is_ready(&self, node: usize) -> bool {
        self.before[node].iter().all(|before| self.is_done[*before]) && self.has_begun(node)
    }

    /// Whether all operations that had returned before it was invoked have been carried out.
    fn has_begun(&self, node: usize) -> bool {
        let next = self.due.order.get(self.due.next);
        let ends = next.and_then(|next| self.nodes[*next].ends);
        ends.is_none_or(|ends| ends >= self.nodes[node].begins)
    }

    fn held_by(&self, node: usize) -> usize {
        self.held[self.nodes[node].key.0 as usize]
    }

    /// Whether it is a write that nobody needs to see, over a value that nobody needs.
    fn is_idle(&self, node: usize) -> bool {
        let (cells, held) = (self.cells[node], self.held_by(node));
        let is_needed = |cell: usize| self.wanted[cell] + self.swapped[cell] > 0;
        cells.saw.is_none()
            && cells.wrote.is_some_and(|wrote| !is_needed(wrote))
            && !is_needed(held)
            && self.shunned[self.nodes[node].key.0 as usize] == 0
    }

    /// Whether it overwrites a value that is still needed and that nobody will write again.
    fn is_fatal(&self, node: usize) -> bool {
        let (cells, held) = (self.cells[node], self.held_by(node));
        let own = u32::from(cells.saw == Some(held) && self.nodes[node].ends.is_some());
        cells.wrote != Some(held) && self.wanted[held] > own && self.written[held] == 0
    }

    /// The operations to try next, the likeliest last.
    fn ways(&self, steps: &mut Steps) -> impl Iterator<Item = u32> {
        steps.take((self.sessions.len() + self.unknown.len()) as u64);
        // The next operation of each session, even if something else must come before it.
        let next = self.sessions.iter().zip(&self.at);
        let heads: Vec<usize> = next.filter_map(|(of, at)| of.get(*at).copied()).collect();
        let awaited = heads.iter().filter_map(|head| self.cells[*head].saw);
        let mut awaited: Vec<usize> = awaited.collect();
        awaited.sort_unstable();
        let is_awaited = |node: &usize| {
            let wrote = self.cells[*node].wrote;
            wrote.is_some_and(|wrote| awaited.binary_search(&wrote).is_ok())
        };
        let is_way = |node: &usize| {
            let cells = self.cells[*node];
            cells.wrote.is_some() && cells.fits(self.held_by(*node)) && !self.is_fatal(*node)
        };
        let rank = |node: usize| u32::MAX - self.nodes[node].begins;
        let mut ways: Vec<(bool, bool, u32, usize)> = Vec::new();
        for node in heads
            .iter()
            .filter(|node| is_way(node) && self.is_ready(**node))
        {
            ways.push((true, is_awaited(node), rank(*node), *node));
        }
        let mut tried: Vec<Cells> = Vec::new();
        for node in &self.unknown {
            if self.is_done[*node] || !is_way(node) || !self.is_ready(*node) {
                continue;
            }
            let cells = self.cells[*node];
            let key = self.nodes[*node].key;
            let frees = |head: &usize| {
                self.nodes[*head].key == key && self.cells[*head].shuns == Some(self.held_by(*head))
            };
            let is_useful = is_awaited(node)
                || heads.iter().any(frees)
                || cells.wrote.is_some_and(|wrote| self.swapped[wrote] > 0);
            // Of equal operations, one is enough.
            if is_useful && !tried.contains(&cells) {
                tried.push(cells);
                ways.push((false, is_awaited(node), rank(*node), *node));
            }
        }
        ways.sort_unstable();
        ways.into_iter().map(|(.., node)| node as u32)
    }

    /// The state as words. Two states are the same exactly if their words are.
    fn words(&self) -> Vec<u32> {
        let at = self.at.iter().map(|at| *at as u32);
        let held = self.held.iter().map(|held| *held as u32);
        let done = self.unknown.iter().filter(|node| self.is_done[**node]);
        at.chain(held)
            .chain(done.map(|node| *node as u32))
            .collect()
    }
}

/// States from which no order was found.
#[derive(Default)]
struct Remembered {
    /// A hash table. Each entry has a hash, and where the words of that state begin and end.
    table: Vec<Option<(u64, usize, usize)>>,
    count: usize,
    words: Vec<u32>,
}

impl Remembered {
    fn has(&self, replay: &Replay<'_>) -> bool {
        let mut words = None;
        self.places(replay.hash).any(|place| {
            self.table[place].is_some_and(|(hash, from, to)| {
                hash == replay.hash
                    && self.words[from..to] == **words.get_or_insert_with(|| replay.words())
            })
        })
    }

    fn add(&mut self, replay: &Replay<'_>) {
        let words = replay.words();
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
        let mut place = entry.0 as usize & mask;
        while self.table[place].is_some() {
            place = (place + 1) & mask;
        }
        self.table[place] = Some(entry);
    }

    /// The places in the table at which a hash may be, up to the first free one.
    fn places(&self, hash: u64) -> impl Iterator<Item = usize> + '_ {
        let length = self.table.len();
        let mask = length.wrapping_sub(1);
        let places = (0..length).map(move |step| (hash as usize).wrapping_add(step) & mask);
        places.take_while(|place| self.table[*place].is_some())
    }
}
