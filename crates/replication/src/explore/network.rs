//! The network of a state: the multiset of messages in flight, interned as one id.
//!
//! Most messages can arrive in any order, so they are sorted by id, and the order of sending does not distinguish
//! states. Only the messages of an ordered channel keep the order of sending.

use std::ops::Range;

use super::interner::{MemoIndex, hash_of};

/// A FIFO channel between two nodes. Each partition has its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Channel {
    pub from: u8,
    pub to: u8,
    pub partition: u8,
}

/// The id of the network without messages.
pub const EMPTY_NETWORK: u32 = 0;

/// All networks that have occurred, in a hash table with chaining. Operations take the id of a network and return the id of another.
/// Messages are ids too.
#[derive(Debug)]
pub struct NetworkInterner {
    /// The index in `messages` at which each network begins, followed by the end of the last one.
    offsets: Vec<u32>,
    messages: Vec<u32>,
    /// Maps the hash and the length of a network to its bucket.
    buckets: MemoIndex<2>,
    /// For each bucket, the network that was added last.
    bucket_heads: Vec<u32>,
    /// For each network, the one before it in its bucket.
    chain: Vec<u32>,
    /// The ordered channel of each message, if it has one.
    channels: Vec<Option<Channel>>,
    /// The messages of the network that is being built.
    scratch: Vec<u32>,
}

/// Marks the end of a bucket's chain.
const END_OF_CHAIN: u32 = u32::MAX;

impl NetworkInterner {
    /// A table with only the empty network.
    pub fn new() -> Self {
        let mut networks = NetworkInterner {
            offsets: vec![0],
            messages: Vec::new(),
            buckets: MemoIndex::new(),
            bucket_heads: Vec::new(),
            chain: Vec::new(),
            channels: Vec::new(),
            scratch: Vec::new(),
        };
        networks.intern_scratch();
        networks
    }

    /// Records the channel of a message, unless the message is known already. Ids are consecutive, so a new one is the next index.
    pub fn register(&mut self, message: u32, channel: Option<Channel>) {
        if message as usize == self.channels.len() {
            self.channels.push(channel);
        }
    }

    /// The messages in flight.
    pub fn get(&self, network: u32) -> &[u32] {
        &self.messages[self.range(network)]
    }

    fn range(&self, network: u32) -> Range<usize> {
        let network = network as usize;
        self.offsets[network] as usize..self.offsets[network + 1] as usize
    }

    /// The messages that can arrive next, each once. The flag tells whether it is the head of an ordered channel, where
    /// others may wait behind it.
    pub fn deliverable(&self, network: u32) -> impl Iterator<Item = (u32, bool)> {
        let messages = self.get(network);
        messages.iter().enumerate().filter_map(|(index, message)| {
            let channel = self.channels[*message as usize];
            let previous = index.checked_sub(1).map(|index| messages[index]);
            // The messages of a channel are adjacent, oldest first, and so are the copies of an unordered message. Only the first
            // counts.
            let is_next = match channel {
                None => previous != Some(*message),
                Some(_) => {
                    previous.is_none_or(|previous| self.channels[previous as usize] != channel)
                }
            };
            is_next.then_some((*message, channel.is_some()))
        })
    }

    /// The network with one more message.
    pub fn with(&mut self, network: u32, message: u32) -> u32 {
        self.scratch.clear();
        let range = self.range(network);
        self.scratch.extend_from_slice(&self.messages[range]);
        self.insert_sorted(message);
        self.intern_scratch()
    }

    /// The network in which each message is replaced by `image(message)`.
    pub fn map(&mut self, network: u32, image: impl Fn(u32) -> u32) -> u32 {
        self.scratch.clear();
        for index in self.range(network) {
            self.insert_sorted(image(self.messages[index]));
        }
        self.intern_scratch()
    }

    fn insert_sorted(&mut self, message: u32) {
        // Unordered messages come first, by id. Those of one channel have equal keys, so a new one goes behind the others.
        let sort_key = |message: u32| match self.channels[message as usize] {
            None => (None, message),
            channel => (channel, 0),
        };
        let index = (self.scratch).partition_point(|other| sort_key(*other) <= sort_key(message));
        self.scratch.insert(index, message);
    }

    /// The network without one copy of a message, which must be in flight.
    pub fn without(&mut self, network: u32, message: u32) -> u32 {
        let mut is_found = false;
        self.without_all(network, |other| {
            let is_first_match = !is_found && other == message;
            is_found |= is_first_match;
            is_first_match
        })
    }

    /// The network without the messages that match.
    pub fn without_all(&mut self, network: u32, mut should_remove: impl FnMut(u32) -> bool) -> u32 {
        self.scratch.clear();
        let others = self.messages[self.range(network)].iter().copied();
        self.scratch
            .extend(others.filter(|message| !should_remove(*message)));
        self.intern_scratch()
    }

    /// The id of the network in `scratch`, which is added if it is new.
    fn intern_scratch(&mut self) -> u32 {
        let key = [hash_of(&self.scratch) as u32, self.scratch.len() as u32];
        let bucket = self.buckets.find(&key).unwrap_or_else(|| {
            self.bucket_heads.push(END_OF_CHAIN);
            self.buckets.insert(key)
        }) as usize;
        let mut network = self.bucket_heads[bucket];
        while network != END_OF_CHAIN && self.get(network) != self.scratch {
            network = self.chain[network as usize];
        }
        if network == END_OF_CHAIN {
            network = self.chain.len() as u32;
            self.messages.extend_from_slice(&self.scratch);
            self.offsets.push(self.messages.len() as u32);
            let previous = std::mem::replace(&mut self.bucket_heads[bucket], network);
            self.chain.push(previous);
        }
        network
    }

    /// The memory use in bytes.
    pub fn bytes(&self) -> usize {
        let ids = self.offsets.capacity()
            + self.messages.capacity()
            + self.bucket_heads.capacity()
            + self.chain.capacity();
        ids * size_of::<u32>() + self.buckets.bytes()
    }
}
