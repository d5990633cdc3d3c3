//! The event queue of the simulation. Events are ordered by time, then by the order in which they were queued.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;
use std::marker::PhantomData;

use crate::primitives::in_place;
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;

/// A priority queue over simulated time.
///
/// Events stay in their `slots`, and only small keys are sorted. Most new events come before nearly all others. For those, a sorted
/// list (`soon`) is faster than a heap (`later`), which gets the rest.
#[derive(Clone, Debug)]
pub(crate) struct Queue<E> {
    /// The key that was pushed last. It is sorted in only at the next push, so that the processor need not stall until the event's
    /// time has been computed.
    newest: Option<Key<E>>,
    /// Sorted, with the earliest key last. That key is also earlier than all keys in `later`.
    soon: Vec<Key<E>>,
    /// The keys that would have gone deeper into `soon` than [`INSERT_DEPTH_MAX`].
    later: BinaryHeap<Reverse<Key<E>>>,
    slots: Vec<Option<E>>,
    free_slots: Vec<u32>,
    next_order: u64,
}

/// An event's time, its order among pushes, and its slot. All three are packed into one number, which is faster to compare.
///
/// The unused type parameter makes the compiler copy the heap's code for each protocol. The web page loads protocols as separate
/// wasm modules, and a call from one module to another takes several times as long.
#[derive(Debug)]
struct Key<E>(u128, PhantomData<fn(E)>);

/// A reserved position in the order of events: a time, and a serial number that breaks ties.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Ticket(SimTime, u64);

/// The most keys that are shifted in `soon` to insert a new one.
const INSERT_DEPTH_MAX: usize = 32;

/// The width of a key's slot number. A run ends long before 2^24 events are queued at once, or 2^40 in all.
const SLOT_BITS: u32 = 24;

/// The memory that the queue needs for each event, beside the event itself.
pub(crate) const KEY_BYTES: usize = size_of::<Key<()>>();

impl<E> Key<E> {
    /// The time is in the high 64 bits, so it decides first. The order comes next, and the slot last.
    fn new(at: SimTime, order: u64, slot: u32) -> Self {
        let low_bits = order << SLOT_BITS | u64::from(slot);
        Key(u128::from(at.0) << 64 | u128::from(low_bits), PhantomData)
    }

    fn at(self) -> SimTime {
        SimTime((self.0 >> 64) as u64)
    }

    fn order(self) -> u64 {
        self.0 as u64 >> SLOT_BITS
    }

    fn slot(self) -> usize {
        self.0 as usize & ((1 << SLOT_BITS) - 1)
    }
}

impl<E> Clone for Key<E> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<E> Copy for Key<E> {}

impl<E> PartialEq for Key<E> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<E> Eq for Key<E> {}

impl<E> PartialOrd for Key<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> Ord for Key<E> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.cmp(&other.0)
    }
}

impl<E> Queue<E> {
    pub fn new() -> Self {
        Queue {
            newest: None,
            soon: Vec::new(),
            later: BinaryHeap::new(),
            slots: Vec::new(),
            free_slots: Vec::new(),
            next_order: 0,
        }
    }

    /// Removes all events and starts counting from zero.
    pub fn clear(&mut self) {
        self.newest = None;
        self.soon.clear();
        self.later.clear();
        self.slots.clear();
        self.free_slots.clear();
        self.next_order = 0;
    }

    // Inlining is forced only in native release builds. The web page's build (feature `parts`) must stay small.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn push(&mut self, at: SimTime, event: E) {
        let ticket = self.reserve(at);
        self.push_reserved(ticket, event);
    }

    /// Reserves the position that an event would get if it were pushed now.
    pub(crate) fn reserve(&mut self, at: SimTime) -> Ticket {
        self.next_order += 1;
        Ticket(at, self.next_order - 1)
    }

    /// Pushes an event at a reserved position, which must not have passed.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn push_reserved(&mut self, ticket: Ticket, event: E) {
        // `fill` assigns without running the drop code of the old value.
        in_place::fill(self.slot_for(ticket), Some(event));
    }

    /// Queues an empty slot, which the caller must fill. So an event can be built in place, and need not be copied.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn slot_for(&mut self, Ticket(at, order): Ticket) -> &mut Option<E> {
        let slot = self.free_slots.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() as u32 - 1
        });
        debug_assert!(self.slots[slot as usize].is_none(), "a free slot is empty");
        if let Some(key) = self.newest.replace(Key::new(at, order, slot)) {
            self.insert_key(key);
        }
        &mut self.slots[slot as usize]
    }

    fn insert_key(&mut self, key: Key<E>) {
        let mut index = self.soon.len();
        if index >= INSERT_DEPTH_MAX && self.soon[index - INSERT_DEPTH_MAX] < key {
            return self.later.push(Reverse(key));
        }
        self.soon.push(key);
        let soon = self.soon.as_mut_slice();
        while index > 0 && soon[index - 1] < key {
            soon[index] = soon[index - 1];
            index -= 1;
        }
        soon[index] = key;
    }

    /// The newest key, if its event comes next.
    fn newest_if_next(&self) -> Option<Key<E>> {
        self.newest
            .filter(|key| self.soon.last().is_none_or(|next| key < next))
    }

    /// When the next event comes.
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        self.newest_if_next()
            .or(self.soon.last().copied())
            .map(Key::at)
    }

    #[cfg(test)]
    fn pop(&mut self) -> Option<(SimTime, E)> {
        let (at, slot) = self.pop_if(|_| true)?;
        Some((at, slot.take()?))
    }

    /// Frees and returns the slot of the next event, if its time passes a test. The caller must take the event out of the slot.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn pop_if(
        &mut self,
        is_due: impl FnOnce(SimTime) -> bool,
    ) -> Option<(SimTime, &mut Option<E>)> {
        let newest = self.newest_if_next();
        let key = newest
            .or(self.soon.last().copied())
            .filter(|key| is_due(key.at()))?;
        if newest.is_some() {
            self.newest = None;
        } else {
            self.soon.pop();
            self.refill_soon();
        }
        debug_assert!(
            self.soon.last().is_none_or(|next| key < *next)
                && self.later.peek().is_none_or(|Reverse(next)| key < *next),
            "the earliest event comes first"
        );
        debug_assert!(self.slots[key.slot()].is_some(), "each key has its event");
        self.free_slots.push(key.slot() as u32);
        Some((key.at(), &mut self.slots[key.slot()]))
    }

    /// Makes sure that `soon` has the earliest key again, after a pop.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn refill_soon(&mut self) {
        if let Some(&Reverse(first)) = self.later.peek()
            && self.soon.last().is_none_or(|next| first < *next)
        {
            self.later.pop();
            self.soon.push(first);
        }
    }

    /// Removes the events that match, and returns them in the order in which they would come.
    pub fn extract(&mut self, mut is_match: impl FnMut(&E) -> bool) -> Vec<(SimTime, E)> {
        let mut extracted = Vec::new();
        for key in self.take_keys() {
            match self.slots[key.slot()].take_if(|event| is_match(event)) {
                Some(event) => {
                    extracted.push((key, event));
                    self.free_slots.push(key.slot() as u32);
                }
                None => self.insert_key(key),
            }
        }
        sort_by_key(&mut extracted, |(key, _)| (key.at().0, key.order()));
        let extracted = extracted.into_iter();
        extracted.map(|(key, event)| (key.at(), event)).collect()
    }

    /// All events, in no particular order.
    pub fn events(&self) -> impl Iterator<Item = &E> {
        self.slots.iter().flatten()
    }

    pub fn len(&self) -> usize {
        self.slots.len() - self.free_slots.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// All keys, in no particular order.
    fn keys(&self) -> Vec<Key<E>> {
        let mut keys = self.soon.clone();
        keys.extend(
            self.later
                .iter()
                .map(|Reverse(key)| key)
                .chain(&self.newest),
        );
        keys
    }

    fn take_keys(&mut self) -> Vec<Key<E>> {
        let keys = self.keys();
        self.newest = None;
        self.soon.clear();
        self.later.clear();
        keys
    }

    /// All events in the order in which they will come.
    fn sorted(&self) -> Vec<(SimTime, u64, &E)> {
        let mut keys = self.keys();
        keys.sort_unstable();
        keys.iter()
            .filter_map(|key| {
                self.slots[key.slot()]
                    .as_ref()
                    .map(|event| (key.at(), key.order(), event))
            })
            .collect()
    }
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Queue::new()
    }
}

/// Two queues are equal if the same events would come in the same order, wherever they are kept.
impl<E: PartialEq> PartialEq for Queue<E> {
    fn eq(&self, other: &Self) -> bool {
        self.next_order == other.next_order && self.sorted() == other.sorted()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::rng::{DrawAddress, Rng};

    #[test]
    fn events_come_by_time_then_in_the_order_put_in() {
        let mut queue = Queue::new();
        for (at, name) in [(5, "c"), (1, "a"), (5, "d"), (3, "b")] {
            queue.push(SimTime(at), name);
        }
        assert_eq!(queue.pop(), Some((SimTime(1), "a")));
        queue.push(SimTime(5), "e");
        let rest: String = std::iter::from_fn(|| queue.pop())
            .map(|(_, name)| name)
            .collect();
        assert_eq!(rest, "bcde");
    }

    #[test]
    fn a_queue_of_any_length_agrees_with_a_sorted_list() {
        let mut rng = Rng::new(1);
        for longest in [3, 2 * INSERT_DEPTH_MAX, 10 * INSERT_DEPTH_MAX] {
            let (mut queue, mut list, mut now) = (Queue::new(), Vec::new(), 0);
            for number in 0..20_000 {
                let draw = rng.draw(DrawAddress::scripted(number));
                if number % 1_000 == 999 {
                    let taken: Vec<_> = list.extract_if(.., |(_, event)| *event % 3 == 0).collect();
                    assert_eq!(queue.extract(|event| event % 3 == 0), taken);
                } else if draw.pick(2 * longest) >= list.len() {
                    // Many events have the same time, and some come long after the others.
                    let at = SimTime(now + draw.size % [4, 50, 5_000][draw.oddity as usize % 3]);
                    queue.push(at, number);
                    list.push((at, number));
                    list.sort_unstable();
                } else {
                    now = list[0].0.0;
                    assert_eq!(queue.pop(), Some(list.remove(0)));
                }
                assert_eq!(queue.next_at(), list.first().map(|(at, _)| *at));
                assert_eq!(queue.len(), list.len());
            }
            assert_eq!(queue.later.is_empty(), longest == 3);
        }
    }

    #[test]
    fn what_is_taken_out_leaves_the_order_of_the_rest() {
        let mut queue = Queue::new();
        for (at, name) in [(5, "c"), (1, "a"), (5, "d"), (3, "b")] {
            queue.push(SimTime(at), name);
        }
        let taken = queue.extract(|name| ["d", "a"].contains(name));
        assert_eq!(taken, [(SimTime(1), "a"), (SimTime(5), "d")]);
        // New events reuse their slots.
        queue.push(SimTime(4), "e");
        queue.push(SimTime(5), "f");
        assert_eq!(queue.events().count(), queue.len());
        let rest: String = std::iter::from_fn(|| queue.pop())
            .map(|(_, name)| name)
            .collect();
        assert_eq!(rest, "becf");
    }
}
