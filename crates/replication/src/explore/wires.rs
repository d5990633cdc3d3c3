//! The messages on the wire in a state, as one small number.
//!
//! Messages can arrive in any order, so they are sorted: their order of sending does not matter. Only
//! messages of an ordered stream stay in the order of sending.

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
        };
        wires.add(&[]);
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
        let wire = wire as usize;
        &self.messages[self.begins[wire] as usize..self.begins[wire + 1] as usize]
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

    /// The number of the wire with one more message. Writes the messages of that wire to `messages`. Returns
    /// `None` if it was not [added](Self::add) yet.
    pub fn with(&self, wire: u32, message: u32, messages: &mut Vec<u32>) -> Option<u32> {
        messages.clear();
        messages.extend_from_slice(self.get(wire));
        self.put(message, messages);
        self.find(messages)
    }

    /// The wire with another message instead of each. See [`with`](Self::with).
    pub fn instead(
        &self,
        wire: u32,
        other: impl Fn(u32) -> u32,
        messages: &mut Vec<u32>,
    ) -> Option<u32> {
        messages.clear();
        let others = self.get(wire).iter();
        others.for_each(|message| self.put(other(*message), messages));
        self.find(messages)
    }

    fn put(&self, message: u32, messages: &mut Vec<u32>) {
        let rank = |message: u32| match self.streams[message as usize] {
            None => (None, message),
            stream => (stream, 0),
        };
        let place = messages.partition_point(|other| rank(*other) <= rank(message));
        messages.insert(place, message);
    }

    /// The wire without one message, which must be on it. See [`with`](Self::with).
    pub fn without(&self, wire: u32, message: u32, messages: &mut Vec<u32>) -> Option<u32> {
        let mut is_found = false;
        let is_out = |other| {
            let is_it = !is_found && other == message;
            is_found |= is_it;
            is_it
        };
        self.without_all(wire, is_out, messages)
    }

    /// The wire without some messages. See [`with`](Self::with).
    pub fn without_all(
        &self,
        wire: u32,
        mut is_out: impl FnMut(u32) -> bool,
        messages: &mut Vec<u32>,
    ) -> Option<u32> {
        messages.clear();
        let others = self.get(wire).iter().copied();
        messages.extend(others.filter(|message| !is_out(*message)));
        self.find(messages)
    }

    /// The number of the wire with these messages.
    fn find(&self, messages: &[u32]) -> Option<u32> {
        let place = self.last.find(&key_of(messages))?;
        let mut wire = self.last_of[place as usize];
        while wire != NONE && self.get(wire) != messages {
            wire = self.before[wire as usize];
        }
        (wire != NONE).then_some(wire)
    }

    /// Adds the wire with these messages, which must be new.
    pub fn add(&mut self, messages: &[u32]) {
        let number = self.before.len() as u32;
        self.messages.extend_from_slice(messages);
        self.begins.push(self.messages.len() as u32);
        let key = key_of(messages);
        match self.last.find(&key) {
            Some(place) => {
                let last = &mut self.last_of[place as usize];
                self.before.push(std::mem::replace(last, number));
            }
            None => {
                self.last.insert(key);
                self.last_of.push(number);
                self.before.push(NONE);
            }
        }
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

fn key_of(messages: &[u32]) -> [u32; 2] {
    [hash_of(messages) as u32, messages.len() as u32]
}
