//! Compares what [twins](super::Symmetry) do, and chooses one of several states that differ only by names.

use std::iter::successors;

use smallvec::SmallVec;

use super::{DistinctPlaces, Event, NumberKind, Outcome, PLACE_MASK, StateSlot, System, kind_of};
use crate::primitives::ids::{ClientId, NodeId, Place};
use crate::protocol::Replica;

impl<R: Replica> System<R> {
    /// Two places that turned out not to be interchangeable. Then what was found since may be wrong.
    pub fn apart(&self) -> Option<DistinctPlaces> {
        self.symmetry.apart()
    }

    /// Before anything starts, a place has the state that its twin has under another name.
    pub(super) fn begin_symmetry(&mut self, state: &[u32]) {
        for swap in 0..self.symmetry.len() {
            for at in 0..self.nodes + self.clients {
                let other = state[self.symmetry.to(swap, at)];
                self.symmetry.learn(self.of(at), swap, state[at], other);
            }
            self.symmetry
                .learn(NumberKind::Session, swap, self.over, self.over);
            self.symmetry.learn(NumberKind::News, swap, 0, 0);
            self.symmetry.learn(NumberKind::Ledger, swap, 0, 0);
        }
    }

    /// The start has no other names: each state is as far from it as its twins.
    pub(super) fn end_start(&mut self, state: &[u32]) {
        for swap in 1..self.symmetry.len() {
            let is_same = |at| self.word(state, swap, at) == state[at];
            if !(0..state.len()).all(is_same) {
                self.symmetry.differ(swap);
                return;
            }
        }
    }

    /// Replaces a state by the first of its twins, and returns how many twins there are, itself included.
    pub(super) fn settle(&mut self, state: &mut [u32]) -> u8 {
        let swaps = self.symmetry.len();
        if swaps == 1 {
            return 1;
        }
        let before: SmallVec<[u32; 32]> = SmallVec::from_slice(state);
        let mut first: SmallVec<[(u32, u8); 24]> = (0..swaps as u8).map(|swap| (0, swap)).collect();
        for (at, place) in state.iter_mut().enumerate().take(self.at(StateSlot::Time)) {
            for (word, swap) in &mut first {
                *word = self.word(&before, (*swap).into(), at);
            }
            let least = first.iter().map(|(word, _)| *word).min().unwrap_or(0);
            first.retain(|(word, _)| *word == least);
            *place = least;
        }
        (swaps / first.len()) as u8
    }

    /// A word of a state's twin.
    fn word(&mut self, state: &[u32], swap: usize, at: usize) -> u32 {
        let symmetry = &self.symmetry;
        let permuted = |of, word| symmetry.get(of, swap, word);
        if at < self.nodes + self.clients {
            return permuted(self.of(at), state[symmetry.from(swap, at)]);
        }
        if at == self.at(StateSlot::Ledger) {
            return permuted(NumberKind::Ledger, state[at]);
        }
        if at == self.at(StateSlot::Wire) && swap > 0 {
            let other = |message| permuted(NumberKind::Letter, message);
            return self.wires.instead(state[at], other);
        }
        state[at]
    }

    /// What the number of a part stands for.
    fn of(&self, at: usize) -> NumberKind {
        match at < self.nodes {
            true => NumberKind::Machine,
            false => NumberKind::Session,
        }
    }

    /// The same question about a twin: what a part does with an event.
    pub(super) fn renamed(
        &self,
        [part, event, at_us, ticks_and_place]: [u32; 4],
        swap: usize,
    ) -> [u32; 4] {
        if swap == 0 {
            return [part, event, at_us, ticks_and_place];
        }
        let at = (ticks_and_place & PLACE_MASK) as usize;
        let permuted = |place| self.place(self.symmetry.to(swap, self.index(place)));
        let node = |node| match permuted(Place::Node(node)) {
            Place::Node(node) => node,
            Place::Client(_) => node,
        };
        let event = match Event::of(event) {
            Event::Start(place) => Event::Start(permuted(place)),
            Event::Timer(place) => Event::Timer(permuted(place)),
            Event::Arrives(letter) => {
                Event::Arrives(self.symmetry.get(NumberKind::Letter, swap, letter))
            }
            Event::Lost(letter) => Event::Lost(self.symmetry.get(NumberKind::Letter, swap, letter)),
            Event::Applies(of, partition) => Event::Applies(node(of), partition),
            Event::Crash(of) => Event::Crash(node(of)),
            Event::Restart(of) => Event::Restart(node(of)),
            Event::Stands(of) => Event::Stands(node(of)),
            Event::Step(client, pick) => {
                // A pick has one digit for each replica that it names.
                let base = u32::from(self.around.scenario.structure.nodes);
                let choices = u32::from(self.choices_at(at, part));
                let units = successors(Some(1), |unit| Some(unit * base));
                let digit = |unit| node(NodeId((u32::from(pick) / unit % base) as u8)).0;
                let units = units.take_while(|unit| *unit < choices);
                let pick = units.map(|unit| digit(unit) * unit as u8).sum();
                match permuted(Place::Client(client)) {
                    Place::Client(client) => Event::Step(client, pick),
                    Place::Node(_) => Event::Step(client, pick),
                }
            }
        };
        let part = self.symmetry.get(self.of(at), swap, part);
        let ticks_and_place = ticks_and_place & !PLACE_MASK | self.symmetry.to(swap, at) as u32;
        [part, event.code(), at_us, ticks_and_place]
    }

    /// Between how many replicas a client can choose now. 0 if it can't begin a step.
    fn choices_at(&self, at: usize, part: u32) -> u8 {
        let client = ClientId((at - self.nodes) as u8);
        let step = self.sessions.get(part).next_step();
        step.map_or(0, |step| self.choices(client, step))
    }

    /// What the rest of the system sees of a part.
    fn seen(&self, at: usize, part: u32) -> (Option<u32>, u8, u8) {
        match at < self.nodes {
            true => {
                let machine = self.machines.get(part);
                (
                    machine.due(),
                    machine.replica.is_some().into(),
                    machine.can_apply(),
                )
            }
            false => (self.sessions.get(part).due(), self.choices_at(at, part), 0),
        }
    }

    /// Compares what the twins of a part do, by swap.
    pub(super) fn compare_outcomes(&mut self, at: usize, did: &[u32]) {
        for swap in 1..self.symmetry.len() {
            for first in 0..did.len() {
                let one = self.outcomes[did[first] as usize];
                let other = self.outcomes[did[self.symmetry.both(first, swap)] as usize];
                let at = self.symmetry.to(first, at);
                let to = self.symmetry.to(swap, at);
                self.symmetry.learn(self.of(at), swap, one.part, other.part);
                self.symmetry
                    .learn(NumberKind::News, swap, one.news, other.news);
                let is_same = one.ends == other.ends
                    && one.holds == other.holds
                    && self.seen(at, one.part) == self.seen(to, other.part)
                    && self.compare_sent(swap, one, other);
                if !is_same {
                    self.symmetry.differ(swap);
                }
                if self.apart().is_some() {
                    return;
                }
            }
        }
    }

    /// Compares what two twins sent. Messages between replicas go on the wire, so it matters only in which order
    /// each replica is sent its messages.
    fn compare_sent(&mut self, swap: usize, one: Outcome, other: Outcome) -> bool {
        let sent = |outcome: Outcome| outcome.sent.0 as usize..outcome.sent.1 as usize;
        let mut left: SmallVec<[u32; 8]> = self.sent[sent(other)].into();
        for at in sent(one) {
            let letter = self.letters.get(self.sent[at]);
            let to = self.place(self.symmetry.to(swap, self.index(letter.to)));
            let is_between = |from, to| matches!((from, to), (Place::Node(_), Place::Node(_)));
            let is_next = |message: &u32| {
                let other = self.letters.get(*message);
                match is_between(letter.from, letter.to) {
                    true => other.to == to,
                    false => !is_between(other.from, other.to),
                }
            };
            let Some(next) = left.iter().position(is_next) else {
                return false;
            };
            let permuted = left.remove(next);
            let other = self.letters.get(permuted);
            if other.to != to || kind_of(other) != kind_of(letter) {
                return false;
            }
            self.symmetry
                .learn(NumberKind::Letter, swap, self.sent[at], permuted);
        }
        left.is_empty()
    }

    /// Compares the ledgers of twins, by swap.
    pub(super) fn compare_ledgers(&mut self, did: &[u32]) {
        for swap in 1..self.symmetry.len() {
            for first in 0..did.len() {
                let (one, other) = (did[first], did[self.symmetry.both(first, swap)]);
                self.symmetry.learn(NumberKind::Ledger, swap, one, other);
                // A result names its clients and values, so only the same ledger has the same result.
                let is_renamed = self.checker.lists_results() && one != other;
                if is_renamed || self.broken[one as usize] != self.broken[other as usize] {
                    self.symmetry.differ(swap);
                }
                if self.apart().is_some() {
                    return;
                }
            }
        }
    }
}
