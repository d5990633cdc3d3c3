//! The messages on the wire in a state, as one small number.
//!
//! Messages can arrive in any order, so they are sorted: their order of sending does not matter. Only
//! messages of an ordered stream stay in the order of sending.

use std::ops::Range;

use super::interner::{Memo, hash_of};

/// An ordered stream: from, to and partition.
pub type Channel = (u8, u8, u8);

/// All sets of messages that have occurred on the wire. The empty one is number 0.
#[derive(Debug)]
pub struct Wires {
    /// The index in `messages` where each wire begins, and the end of the last one.
    begins: Vec<u32>,
    messages: Vec<u32>,
    /// A chain of wires for each hash: the last wire with this hash and, by wire, the previous one.
    last: Memo<2>,
    last_of: Vec<u32>,
    before: Vec<u32>,
    /// By message: its stream.
    streams: Vec<Option<Channel>>,
    /// The messages of the wire that is being made.
    draft: Vec<u32>,
}

/// Marks the end of such a chain.
const NONE: u32 = u32::MAX;

impl Wires {
    /// A table with only the empty wire.
    pub fn new() -> Self {
        let mut wires = Wires {
            begins: vec![0],
            messages: Vec::new(),
            last: Memo::new(),
            last_of: Vec::new(),
            before: Vec::new(),
            streams: Vec::new(),
            draft: Vec::new(),
        };
        wires.of_draft();
        wires
    }

    /// Sets the stream of a new message.
    pub fn learn(&mut self, message: u32, stream: Option<Channel>) {
        if message as usize == self.streams.len() {
            self.streams.push(stream);
        }
    }

    /// The messages on a wire.
    pub fn get(&self, wire: u32) -> &[u32] {
        &self.messages[self.range(wire)]
    }

    fn range(&self, wire: u32) -> Range<usize> {
        let wire = wire as usize;
        self.begins[wire] as usize..self.begins[wire + 1] as usize
    }

    /// The messages that can arrive next, each once. The flag tells whether it is in an ordered stream, where
    /// others may wait behind it.
    pub fn next(&self, wire: u32) -> impl Iterator<Item = (u32, bool)> {
        let messages = self.get(wire);
        messages.iter().enumerate().filter_map(|(place, message)| {
            let stream = self.streams[*message as usize];
            let before = place.checked_sub(1).map(|place| messages[place]);
            let is_next = match stream {
                None => before != Some(*message),
                Some(_) => before.is_none_or(|before| self.streams[before as usize] != stream),
            };
            is_next.then_some((*message, stream.is_some()))
        })
    }

    /// The wire with one more message.
    pub fn with(&mut self, wire: u32, message: u32) -> u32 {
        self.draft.clear();
        let range = self.range(wire);
        self.draft.extend_from_slice(&self.messages[range]);
        self.put(message);
        self.of_draft()
    }

    /// The wire with another message instead of each.
    pub fn instead(&mut self, wire: u32, other: impl Fn(u32) -> u32) -> u32 {
        self.draft.clear();
        for at in self.range(wire) {
            self.put(other(self.messages[at]));
        }
        self.of_draft()
    }

    fn put(&mut self, message: u32) {
        let rank = |message: u32| match self.streams[message as usize] {
            None => (None, message),
            stream => (stream, 0),
        };
        let place = (self.draft).partition_point(|other| rank(*other) <= rank(message));
        self.draft.insert(place, message);
    }

    /// The wire without one message, which must be on it.
    pub fn without(&mut self, wire: u32, message: u32) -> u32 {
        let mut is_found = false;
        self.without_all(wire, |other| {
            let is_it = !is_found && other == message;
            is_found |= is_it;
            is_it
        })
    }

    /// The wire without some messages.
    pub fn without_all(&mut self, wire: u32, mut is_out: impl FnMut(u32) -> bool) -> u32 {
        self.draft.clear();
        let others = self.messages[self.range(wire)].iter().copied();
        self.draft
            .extend(others.filter(|message| !is_out(*message)));
        self.of_draft()
    }

    /// The number of the wire with the messages of the draft. Adds the wire if it is new.
    fn of_draft(&mut self) -> u32 {
        let key = [hash_of(&self.draft) as u32, self.draft.len() as u32];
        let place = self.last.find(&key).unwrap_or_else(|| {
            self.last_of.push(NONE);
            self.last.insert(key)
        }) as usize;
        let mut wire = self.last_of[place];
        while wire != NONE && self.get(wire) != self.draft {
            wire = self.before[wire as usize];
        }
        if wire == NONE {
            wire = self.before.len() as u32;
            self.messages.extend_from_slice(&self.draft);
            self.begins.push(self.messages.len() as u32);
            let last = std::mem::replace(&mut self.last_of[place], wire);
            self.before.push(last);
        }
        wire
    }

    /// Its memory use in bytes.
    pub fn bytes(&self) -> usize {
        let words = self.begins.capacity()
            + self.messages.capacity()
            + self.last_of.capacity()
            + self.before.capacity();
        words * size_of::<u32>() + self.last.bytes()
    }
}
