//! A random walk in search of a sequentially consistent order, for histories in which values repeat. Such a history has very
//! many orders, or none.
//!
//! The walk replays the sessions side by side, roughly in real time. It looks only at the sessions that are farthest behind, so a
//! step costs the same however many there are. At a dead end it goes back and chooses anew: mostly a short way, and now and then
//! a long one. It can find an order, but it can't prove that there is none.
//!
//! A *cell* is a numbered pair of a key and a value (see [`Cells`]). Equal operations of unknown outcome form a *class*.
//! An operation of *unknown outcome* never returned (its `ends` is `None`): it may take effect at any later time, or never.
//! The *head* of a session is its next operation. `Steps` is the remaining budget of work.

use std::collections::BTreeSet;

use crate::check::lists::Lists;
use crate::check::sequential::cells::Cells;
use crate::check::splitmix64;
use crate::{Operation, Steps, ValueId};

/// How many sessions a step looks at, if one of them can go on.
const WINDOW: usize = 16;
/// Usually, one choice in so many is random.
const RANDOM_ONE_IN: u64 = 8;
/// Returns the operations' lines in an order that explains them; `None` is inconclusive. The walk ends after `patience` steps
/// without progress.
pub(super) fn order(
    operations: &[Operation],
    initial: &[ValueId],
    patience: u64,
    steps: &mut Steps,
) -> Option<Vec<u32>> {
    let mut walk = Walk::new(operations, initial);
    // An initial value that nobody writes again can only be read at the start. So the first window has all sessions.
    let all_sessions = usize::MAX;
    walk.apply_reads(all_sessions, steps);
    let start_depth = walk.done.len();
    // The fewest operations that were left at a dead end, the steps that were left then, and the dead ends since.
    let (mut fewest, mut steps_at_best, mut dead_ends) = (usize::MAX, 0, 0_u32);
    while walk.remaining > 0 && !steps.is_spent() {
        match walk.choose(steps) {
            Some(next) => walk.apply(next),
            None => {
                if walk.remaining < fewest {
                    (fewest, steps_at_best, dead_ends) = (walk.remaining, steps.remaining(), 0);
                } else if steps_at_best - steps.remaining() > patience
                    || walk.done.len() == start_depth
                {
                    return None;
                }
                dead_ends += 1;
                // The distances are 8, 16, 8, 32, 8, 16, 8, 64, and so on. So each distance gets about the same share of the time.
                let distance = 8_usize.saturating_mul(1 << dead_ends.trailing_zeros());
                walk.dead_end_depth = walk.done.len();
                // `splitmix64` is a hash. The complement keeps this seed apart from the random numbers, which hash `draws` itself.
                walk.retry_seed = splitmix64(!walk.draws);
                walk.undo(walk.done.len().saturating_sub(distance).max(start_depth));
            }
        }
        walk.apply_reads(WINDOW, steps);
    }
    let lines = walk.done.iter().map(|(index, _)| operations[*index].line);
    (walk.remaining == 0).then(|| lines.collect())
}

struct Walk<'a> {
    operations: &'a [Operation],
    cells: Vec<Cells>,
    /// For each operation, those that come directly after it in its session.
    after: Lists<usize>,
    /// The next operation of each session.
    heads: BTreeSet<usize>,
    /// The classes as `(cell written, cell needed)`, sorted.
    classes: Vec<(Option<usize>, Option<usize>)>,
    /// For each class, the operations that may come next.
    ready: Vec<Vec<usize>>,
    /// The operations that have been applied, in order, each with the cell that its key held before.
    done: Vec<(usize, usize)>,
    /// For each key, the cell that it holds.
    held: Vec<usize>,
    /// By cell.
    counts: Vec<Counts>,
    /// How many operations that returned are left to apply.
    remaining: usize,
    /// The heads that the current step looks at.
    window: Vec<usize>,
    /// How many random numbers were drawn. The next random number is the hash of this count.
    draws: u64,
    /// How many operations were applied at the last dead end.
    dead_end_depth: usize,
    /// The seed for the choices on the way back to that depth.
    retry_seed: u64,
}

/// How many operations still need to see a cell, and how many may still write it.
#[derive(Clone, Copy, Default)]
struct Counts {
    wanted: u32,
    written: u32,
}

impl<'a> Walk<'a> {
    fn new(operations: &'a [Operation], initial: &[ValueId]) -> Self {
        let (cells, held, cell_count) = Cells::new(operations, initial);
        let open = operations.iter().zip(&cells);
        let open = open.filter(|(op, _)| op.ends.is_none());
        let mut classes: Vec<_> = open.map(|(_, cells)| (cells.wrote, cells.saw)).collect();
        classes.sort_unstable();
        classes.dedup();
        let sessions = operations.iter().map(|op| op.session.0 as usize + 1);
        let mut last = vec![None; sessions.max().unwrap_or(0)];
        let (mut edges, mut firsts) = (Vec::new(), Vec::new());
        for (index, op) in operations.iter().enumerate() {
            let last = &mut last[op.session.0 as usize];
            match *last {
                Some(before) => edges.push((before, index)),
                None => firsts.push(index),
            }
            // An operation of unknown outcome comes before nothing.
            if op.ends.is_some() {
                *last = Some(index);
            }
        }
        let mut walk = Walk {
            operations,
            cells,
            after: Lists::new(operations.len(), edges.iter().copied()),
            heads: BTreeSet::new(),
            ready: vec![Vec::new(); classes.len()],
            classes,
            done: Vec::new(),
            held,
            counts: vec![Counts::default(); cell_count],
            remaining: 0,
            window: Vec::new(),
            draws: 0,
            dead_end_depth: 0,
            retry_seed: 0,
        };
        (0..operations.len()).for_each(|index| walk.adjust_counts(index, 1));
        firsts.into_iter().for_each(|index| walk.admit(index));
        walk
    }

    /// Adds (1) or removes (-1) what an operation needs to see and what it may write.
    fn adjust_counts(&mut self, index: usize, delta: i32) {
        let Cells { saw, wrote, .. } = self.cells[index];
        let add = |count: &mut u32| *count = count.wrapping_add_signed(delta);
        if self.operations[index].ends.is_some() {
            self.remaining = self.remaining.wrapping_add_signed(delta as isize);
            if let Some(saw) = saw {
                add(&mut self.counts[saw].wanted);
            }
        }
        if let Some(wrote) = wrote {
            add(&mut self.counts[wrote].written);
        }
    }

    /// The class of an operation of unknown outcome.
    fn class(&self, index: usize) -> Option<usize> {
        let kind = (self.cells[index].wrote, self.cells[index].saw);
        let is_open = self.operations[index].ends.is_none();
        is_open.then(|| self.classes.partition_point(|other| *other < kind))
    }

    /// Lets an operation come next.
    fn admit(&mut self, index: usize) {
        match self.class(index) {
            Some(class) => self.ready[class].push(index),
            None => _ = self.heads.insert(index),
        }
    }

    /// Undoes [`Self::admit`]. Within a class, this is always the operation that was admitted last.
    fn withdraw(&mut self, index: usize) {
        match self.class(index) {
            Some(class) => _ = self.ready[class].pop(),
            None => _ = self.heads.remove(&index),
        }
    }

    fn apply(&mut self, index: usize) {
        let held = &mut self.held[self.operations[index].key.0 as usize];
        self.done.push((index, *held));
        *held = self.cells[index].wrote.unwrap_or(*held);
        self.adjust_counts(index, -1);
        self.withdraw(index);
        for offset in 0..self.after.get(index).len() {
            self.admit(self.after.get(index)[offset]);
        }
    }

    fn undo(&mut self, done: usize) {
        for (index, held) in self.done.split_off(done).into_iter().rev() {
            self.held[self.operations[index].key.0 as usize] = held;
            self.adjust_counts(index, 1);
            for offset in 0..self.after.get(index).len() {
                self.withdraw(self.after.get(index)[offset]);
            }
            self.admit(index);
        }
    }

    fn held_by(&self, index: usize) -> usize {
        self.held[self.operations[index].key.0 as usize]
    }

    /// Applies the operations that change nothing, in the first `sessions` sessions.
    fn apply_reads(&mut self, sessions: usize, steps: &mut Steps) {
        self.fill_window(sessions, steps);
        for offset in 0..self.window.len() {
            let mut head = Some(self.window[offset]);
            while let Some(index) = head
                && self.cells[index].changes_nothing(self.held_by(index))
            {
                self.apply(index);
                let mut after = self.after.get(index).iter().copied();
                head = after.rfind(|next| self.operations[*next].ends.is_some());
                steps.spend(4);
            }
        }
    }

    fn fill_window(&mut self, sessions: usize, steps: &mut Steps) {
        self.window.clear();
        self.window.extend(self.heads.iter().take(sessions));
        steps.spend(4 + self.window.len() as u64);
    }

    /// Chooses the next operation. Looks at more sessions if none of the first can go on.
    fn choose(&mut self, steps: &mut Steps) -> Option<usize> {
        let mut sessions = WINDOW;
        loop {
            self.fill_window(sessions, steps);
            let chosen = self.choose_in_window();
            if chosen.is_some() || self.window.len() < sessions {
                return chosen;
            }
            sessions *= 4;
        }
    }

    fn choose_in_window(&mut self) -> Option<usize> {
        self.draws += 1;
        // Each of the choices below shifts this draw by another amount, instead of making its own.
        let random = splitmix64(self.draws);
        let seed = (self.done.len() < self.dead_end_depth).then_some(self.retry_seed);
        let random_one_in = seed.map_or(RANDOM_ONE_IN, |seed| {
            [2, RANDOM_ONE_IN, 4 * RANDOM_ONE_IN][(seed % 3) as usize]
        });
        // A session may have to run far ahead, or to wait for long. Single random choices would hardly ever do that.
        let rank = |index: usize| match seed {
            Some(seed) if seed % 4 > 0 => {
                splitmix64(seed ^ u64::from(self.operations[index].session.0))
            }
            _ => 0,
        };
        let first = &self.window[..self.window.len().min(WINDOW)];
        let is_awaited = |index: usize| {
            let wrote = self.cells[index].wrote;
            first.iter().any(|head| self.cells[*head].saw == wrote)
        };
        let possible = self
            .window
            .iter()
            .copied()
            .filter(|head| self.is_candidate(*head));
        let known = match random % random_one_in {
            0 => possible.min_by_key(|index| splitmix64(random ^ *index as u64)),
            _ => possible.min_by_key(|index| {
                // What has found its value may not get another chance.
                let Cells { saw, excludes, .. } = self.cells[*index];
                let is_blind = saw.or(excludes).is_none();
                let prefers_readers = seed.is_none_or(|seed| seed % 8 < 4);
                let later = prefers_readers.then(|| (is_blind, is_blind && !is_awaited(*index)));
                (later, rank(*index))
            }),
        };
        // Operations of unknown outcome can wait, so they are mostly kept for dead ends.
        if known.is_some() && !(random >> 16).is_multiple_of(4 * random_one_in + 8) {
            return known;
        }
        let (late, early) =
            (self.window).split_at((random >> 8) as usize % self.window.len().max(1));
        let mut heads = early.iter().chain(late);
        let unknown = heads.find_map(|head| self.unknown_for(*head, random >> 32));
        unknown.or(known)
    }

    /// Whether an operation can come next, and overwrites no value that is needed and that nobody will write again.
    fn is_candidate(&self, index: usize) -> bool {
        let (cells, held) = (self.cells[index], self.held_by(index));
        let Counts { wanted, written } = self.counts[held];
        let own_reads = u32::from(cells.saw == Some(held) && self.operations[index].ends.is_some());
        cells.fits(held)
            && (cells.wrote.is_none_or(|cell| cell == held) || written > 0 || wanted <= own_reads)
    }

    /// An operation of unknown outcome that lets a session go on, or that leads to a swap which does.
    fn unknown_for(&self, head: usize, random: u64) -> Option<usize> {
        let (cells, key) = (self.cells[head], self.operations[head].key);
        if cells.fits(self.held_by(head)) {
            return None;
        }
        let ready = |wrote: Option<usize>| {
            let from = self.classes.partition_point(|class| class.0 < wrote);
            let count =
                self.classes[from..].partition_point(|class| wrote.is_none() || class.0 == wrote);
            let ready = self.ready[from..from + count.min(4 * WINDOW)].iter();
            ready.filter_map(|ready| ready.last().copied())
        };
        let to = |wrote: Option<usize>| {
            let helpful = ready(wrote).filter(|index| {
                self.operations[*index].key == key
                    && self.cells[*index].wrote != Some(self.held_by(head))
                    && self.is_candidate(*index)
            });
            helpful.min_by_key(|index| splitmix64(random ^ *index as u64))
        };
        to(cells.saw).or_else(|| ready(cells.saw).find_map(|swap| to(Some(self.cells[swap].saw?))))
    }
}
