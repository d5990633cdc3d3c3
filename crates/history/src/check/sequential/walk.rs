//! A random walk to an order, for histories in which values repeat. Such a history has very many orders, or none.
//!
//! The walk replays the sessions side by side, roughly in real time. It looks only at the sessions that are farthest behind, so a
//! step costs the same however many there are. At a dead end it goes back and chooses anew: mostly a short way, and now and then
//! a long one. It can only say `yes`.

use std::collections::BTreeSet;

use crate::check::lists::Lists;
use crate::check::mixed;
use crate::check::sequential::cells::Cells;
use crate::{Operation, Steps, ValueId};

/// At how many sessions a step looks, if one of them can go on.
const WINDOW: usize = 16;
/// Usually, one choice in so many is random.
const CALM: u64 = 8;
/// The lines in an order that explains them; `None` says nothing. The walk ends after `patience` steps without progress.
pub(super) fn order(
    operations: &[Operation],
    initial: &[ValueId],
    patience: u64,
    steps: &mut Steps,
) -> Option<Vec<u32>> {
    let mut walk = Walk::of(operations, initial);
    // Only now can a session see an initial value that nobody writes again.
    walk.settle(usize::MAX, steps);
    let first = walk.done.len();
    // The fewest operations that were left at a dead end, the steps that were left then, and the dead ends since.
    let (mut fewest, mut then, mut dead_ends) = (usize::MAX, 0, 0_u32);
    while walk.left > 0 && !steps.is_spent() {
        match walk.choose(steps) {
            Some(next) => walk.carry_out(next),
            None => {
                if walk.left < fewest {
                    (fewest, then, dead_ends) = (walk.left, steps.left(), 0);
                } else if then - steps.left() > patience || walk.done.len() == first {
                    return None;
                }
                dead_ends += 1;
                // Each length of the way back gets about the same share of the time.
                let back = 8_usize.saturating_mul(1 << dead_ends.trailing_zeros());
                walk.detour = (walk.done.len(), mixed(!walk.draws));
                walk.undo(walk.done.len().saturating_sub(back).max(first));
            }
        }
        walk.settle(WINDOW, steps);
    }
    let lines = walk.done.iter().map(|(place, _)| operations[*place].line);
    (walk.left == 0).then(|| lines.collect())
}

struct Walk<'a> {
    operations: &'a [Operation],
    cells: Vec<Cells>,
    /// By operation, those that come directly after it in its session.
    after: Lists<usize>,
    /// The next operation of each session.
    heads: BTreeSet<usize>,
    /// What the operations of unknown outcome write and need, each kind once and in order.
    classes: Vec<(Option<usize>, Option<usize>)>,
    /// By class, the operations that may come next.
    ready: Vec<Vec<usize>>,
    /// The operations that have been carried out, in order, each with the cell that its key held before.
    done: Vec<(usize, usize)>,
    /// By key, the cell that it holds.
    held: Vec<usize>,
    /// By cell, how many operations still need to see it, and how many may still write it.
    counts: Vec<(u32, u32)>,
    /// How many operations that returned are left to carry out.
    left: usize,
    /// The heads that the current step looks at.
    window: Vec<usize>,
    draws: u64,
    /// How many operations were carried out at the last dead end, and the seed for the choices up to there.
    detour: (usize, u64),
}

impl<'a> Walk<'a> {
    fn of(operations: &'a [Operation], initial: &[ValueId]) -> Self {
        let (cells, held, count) = Cells::of(operations, initial);
        let open = operations.iter().zip(&cells);
        let open = open.filter(|(one, _)| one.ends.is_none());
        let mut classes: Vec<_> = open.map(|(_, cells)| (cells.wrote, cells.saw)).collect();
        classes.sort_unstable();
        classes.dedup();
        let sessions = operations.iter().map(|one| one.session.0 as usize + 1);
        let mut last = vec![None; sessions.max().unwrap_or(0)];
        let (mut edges, mut firsts) = (Vec::new(), Vec::new());
        for (place, one) in operations.iter().enumerate() {
            let last = &mut last[one.session.0 as usize];
            match *last {
                Some(before) => edges.push((before, place)),
                None => firsts.push(place),
            }
            *last = one.ends.map(|_| place).or(*last);
        }
        let mut walk = Walk {
            operations,
            cells,
            after: Lists::of(operations.len(), edges.iter().copied()),
            heads: BTreeSet::new(),
            ready: vec![Vec::new(); classes.len()],
            classes,
            done: Vec::new(),
            held,
            counts: vec![(0, 0); count],
            left: 0,
            window: Vec::new(),
            draws: 0,
            detour: (0, 0),
        };
        (0..operations.len()).for_each(|place| walk.count(place, 1));
        firsts.into_iter().for_each(|place| walk.admit(place));
        walk
    }

    /// Adds (1) or removes (-1) what an operation needs to see and what it may write.
    fn count(&mut self, place: usize, by: i32) {
        let Cells { saw, wrote, .. } = self.cells[place];
        let add = |count: &mut u32| *count = count.wrapping_add_signed(by);
        if self.operations[place].ends.is_some() {
            self.left = self.left.wrapping_add_signed(by as isize);
            saw.into_iter().for_each(|saw| add(&mut self.counts[saw].0));
        }
        if let Some(wrote) = wrote {
            add(&mut self.counts[wrote].1);
        }
    }

    /// The class of an operation of unknown outcome.
    fn class(&self, place: usize) -> Option<usize> {
        let kind = (self.cells[place].wrote, self.cells[place].saw);
        let is_open = self.operations[place].ends.is_none();
        is_open.then(|| self.classes.partition_point(|other| *other < kind))
    }

    /// Lets an operation come next.
    fn admit(&mut self, place: usize) {
        match self.class(place) {
            Some(class) => self.ready[class].push(place),
            None => _ = self.heads.insert(place),
        }
    }

    /// The opposite. Of a class, it is always the operation that was admitted last.
    fn withdraw(&mut self, place: usize) {
        match self.class(place) {
            Some(class) => _ = self.ready[class].pop(),
            None => _ = self.heads.remove(&place),
        }
    }

    fn carry_out(&mut self, place: usize) {
        let held = &mut self.held[self.operations[place].key.0 as usize];
        self.done.push((place, *held));
        *held = self.cells[place].wrote.unwrap_or(*held);
        self.count(place, -1);
        self.withdraw(place);
        for at in 0..self.after.get(place).len() {
            self.admit(self.after.get(place)[at]);
        }
    }

    fn undo(&mut self, done: usize) {
        for (place, held) in self.done.split_off(done).into_iter().rev() {
            self.held[self.operations[place].key.0 as usize] = held;
            self.count(place, 1);
            for at in 0..self.after.get(place).len() {
                self.withdraw(self.after.get(place)[at]);
            }
            self.admit(place);
        }
    }

    fn held_by(&self, place: usize) -> usize {
        self.held[self.operations[place].key.0 as usize]
    }

    /// Carries out what changes nothing, in so many sessions.
    fn settle(&mut self, sessions: usize, steps: &mut Steps) {
        self.look_at(sessions, steps);
        for at in 0..self.window.len() {
            let mut head = Some(self.window[at]);
            while let Some(place) = head
                && self.cells[place].changes_nothing(self.held_by(place))
            {
                self.carry_out(place);
                let mut after = self.after.get(place).iter().copied();
                head = after.rfind(|next| self.operations[*next].ends.is_some());
                steps.take(4);
            }
        }
    }

    fn look_at(&mut self, sessions: usize, steps: &mut Steps) {
        self.window.clear();
        self.window.extend(self.heads.iter().take(sessions));
        steps.take(4 + self.window.len() as u64);
    }

    /// The next operation. It looks at more sessions if none of the first can go on.
    fn choose(&mut self, steps: &mut Steps) -> Option<usize> {
        let mut sessions = WINDOW;
        loop {
            self.look_at(sessions, steps);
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
        let dice = mixed(self.draws);
        let seed = (self.done.len() < self.detour.0).then_some(self.detour.1);
        let calm = seed.map_or(CALM, |seed| [2, CALM, 4 * CALM][(seed % 3) as usize]);
        // A session may have to run far ahead, or to wait for long. Single random choices would hardly ever do that.
        let rank = |place: usize| match seed {
            Some(seed) if seed % 4 > 0 => mixed(seed ^ u64::from(self.operations[place].session.0)),
            _ => 0,
        };
        let first = &self.window[..self.window.len().min(WINDOW)];
        let is_awaited = |place: usize| {
            let wrote = self.cells[place].wrote;
            first.iter().any(|head| self.cells[*head].saw == wrote)
        };
        let possible = self.window.iter().copied().filter(|it| self.is_way(*it));
        let known = match dice % calm {
            0 => possible.min_by_key(|place| mixed(dice ^ *place as u64)),
            _ => possible.min_by_key(|place| {
                // What has found its value may not get another chance.
                let Cells { saw, shuns, .. } = self.cells[*place];
                let is_blind = saw.or(shuns).is_none();
                let has_haste = seed.is_none_or(|seed| seed % 8 < 4);
                let later = has_haste.then(|| (is_blind, is_blind && !is_awaited(*place)));
                (later, rank(*place))
            }),
        };
        // Operations of unknown outcome can wait, so they are mostly kept for dead ends.
        if known.is_some() && !(dice >> 16).is_multiple_of(4 * calm + 8) {
            return known;
        }
        let (late, early) = (self.window).split_at((dice >> 8) as usize % self.window.len().max(1));
        let mut heads = early.iter().chain(late);
        let unknown = heads.find_map(|head| self.unknown_for(*head, dice >> 32));
        unknown.or(known)
    }

    /// Whether an operation can come next, and overwrites no value that is needed and that nobody will write again.
    fn is_way(&self, place: usize) -> bool {
        let (cells, held) = (self.cells[place], self.held_by(place));
        let (wanted, written) = self.counts[held];
        let own = u32::from(cells.saw == Some(held) && self.operations[place].ends.is_some());
        cells.fits(held)
            && (cells.wrote.is_none_or(|it| it == held) || written > 0 || wanted <= own)
    }

    /// An operation of unknown outcome that lets a session go on, or that leads to a swap which does.
    fn unknown_for(&self, head: usize, dice: u64) -> Option<usize> {
        let (cells, key) = (self.cells[head], self.operations[head].key);
        if cells.fits(self.held_by(head)) {
            return None;
        }
        let ready = |wrote: Option<usize>| {
            let from = self.classes.partition_point(|class| class.0 < wrote);
            let count = self.classes[from..].partition_point(|it| wrote.is_none() || it.0 == wrote);
            let ready = self.ready[from..from + count.min(4 * WINDOW)].iter();
            ready.filter_map(|ready| ready.last().copied())
        };
        let to = |wrote: Option<usize>| {
            let helpful = ready(wrote).filter(|place| {
                self.operations[*place].key == key
                    && self.cells[*place].wrote != Some(self.held_by(head))
                    && self.is_way(*place)
            });
            helpful.min_by_key(|place| mixed(dice ^ *place as u64))
        };
        to(cells.saw).or_else(|| ready(cells.saw).find_map(|swap| to(Some(self.cells[swap].saw?))))
    }
}
