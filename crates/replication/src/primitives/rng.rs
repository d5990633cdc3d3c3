//! A counter-based random number generator: each draw depends only on the seed and on an address that encodes its purpose.
//!
//! A draw does not depend on how many came before. So if one setting changes, or one more message is sent, all other draws stay the
//! same, and two configurations can be compared under the same random numbers.

use super::chacha;
use super::delay::SigmaCache;
use crate::primitives::ids::{ClientId, NodeId, OpId, PartitionId, Place};
use crate::primitives::names::MessageKind;

/// Identifies a draw: a ChaCha stream, which encodes the purpose and the participants, and an index in that stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DrawAddress {
    pub(super) stream: u64,
    pub(super) number: u32,
}

// The bit fields of `DrawAddress::stream`, from its highest byte down: purpose, from, to, origin and partition have one byte each,
// and the attempt has three. If one of these constants changes, saved runs change.
const PURPOSE_SHIFT: u32 = 56;
const FROM_SHIFT: u32 = 48;
const TO_SHIFT: u32 = 40;
const ORIGIN_SHIFT: u32 = 32;
const PARTITION_SHIFT: u32 = 24;
const ATTEMPT_MASK: u32 = (1 << PARTITION_SHIFT) - 1;

// Values of the purpose byte. A message uses its `MessageKind`, which is below all of these.
/// The first of the purposes of a [`ClientChoice`].
const CHOICE: u64 = 0x80;
const RANDOM_FAULT: u64 = 0xf9;
const SCRIPTED: u64 = 0xfa;
const SPIKES: u64 = 0xfb;
const DISK: u64 = 0xfc;
const LINK: u64 = 0xfd;
const EVALUATION: u64 = 0xfe;
const ELECTION: u64 = 0xff;

/// In the byte that encodes an endpoint, this bit distinguishes a client from a node.
const IS_CLIENT: u64 = 0x80;

impl DrawAddress {
    /// Returns the address with another index in the same stream.
    pub(super) fn numbered(self, number: u32) -> Self {
        DrawAddress { number, ..self }
    }

    /// The next draw of the same stream.
    pub(super) fn next(self) -> Self {
        self.numbered(self.number.wrapping_add(1))
    }

    /// The slot for this stream in a cache with this many entries, which must be a power of two.
    pub(super) fn slot(self, entries: usize) -> usize {
        // Fibonacci hashing: streams differ in their high and low bytes.
        (self.stream.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (64 - entries.ilog2())) as usize
    }

    /// Like [`DrawAddress::slot`], for a cache of single draws instead of streams.
    pub(super) fn draw_slot(self, entries: usize) -> usize {
        let stream = self.stream ^ u64::from(self.number);
        DrawAddress { stream, ..self }.slot(entries)
    }

    /// A message's loss and delay.
    pub fn message(kind: MessageKind, from: Place, to: Place, topic: Topic) -> Self {
        let stream = (kind as u64) << PURPOSE_SHIFT
            | place_code(from) << FROM_SHIFT
            | place_code(to) << TO_SHIFT
            | u64::from(topic.origin) << ORIGIN_SHIFT
            | u64::from(topic.partition.0) << PARTITION_SHIFT
            | u64::from(topic.attempt & ATTEMPT_MASK);
        DrawAddress {
            stream,
            number: topic.number,
        }
    }

    /// What a client does or chooses at random.
    pub(crate) fn choice(choice: ClientChoice, op: OpId, partition: PartitionId) -> Self {
        let stream = (CHOICE | choice as u64) << PURPOSE_SHIFT
            | u64::from(op.client.0) << FROM_SHIFT
            | u64::from(partition.0) << PARTITION_SHIFT;
        DrawAddress {
            stream,
            number: op.number,
        }
    }

    /// The result of a function that a replica evaluates for an operation.
    pub(crate) fn evaluation(node: NodeId, op: OpId) -> Self {
        let stream = EVALUATION << PURPOSE_SHIFT
            | u64::from(node.0) << FROM_SHIFT
            | u64::from(op.client.0) << TO_SHIFT;
        DrawAddress {
            stream,
            number: op.number,
        }
    }

    /// The [slowness](super::jitter) of the link from one place to another. Each partition has its own.
    pub(crate) fn link(from: Place, to: Place, partition: PartitionId) -> Self {
        let stream = LINK << PURPOSE_SHIFT
            | place_code(from) << FROM_SHIFT
            | place_code(to) << TO_SHIFT
            | u64::from(partition.0) << PARTITION_SHIFT;
        DrawAddress { stream, number: 0 }
    }

    /// When replication from one node to another has lag spikes.
    pub(crate) fn spikes(from: NodeId, to: NodeId, partition: PartitionId) -> Self {
        let stream = SPIKES << PURPOSE_SHIFT
            | u64::from(from.0) << FROM_SHIFT
            | u64::from(to.0) << TO_SHIFT
            | u64::from(partition.0) << PARTITION_SHIFT;
        DrawAddress { stream, number: 0 }
    }

    /// When an entry of the script takes place.
    pub(crate) fn scripted(entry: u16) -> Self {
        DrawAddress {
            stream: SCRIPTED << PURPOSE_SHIFT,
            number: entry.into(),
        }
    }

    /// One choice in a random fault schedule.
    pub(crate) fn random_fault(number: u32) -> Self {
        let stream = RANDOM_FAULT << PURPOSE_SHIFT;
        DrawAddress { stream, number }
    }

    /// How fast a node's disk is.
    pub(crate) fn disk(node: NodeId) -> Self {
        let stream = DISK << PURPOSE_SHIFT | u64::from(node.0) << FROM_SHIFT;
        DrawAddress { stream, number: 0 }
    }

    /// How long a replica waits before it starts its election number `round`.
    pub(crate) fn election(node: NodeId, partition: PartitionId, round: u32) -> Self {
        let stream = ELECTION << PURPOSE_SHIFT
            | u64::from(node.0) << FROM_SHIFT
            | u64::from(partition.0) << PARTITION_SHIFT;
        DrawAddress {
            stream,
            number: round,
        }
    }
}

fn place_code(place: Place) -> u64 {
    match place {
        Place::Node(NodeId(node)) => u64::from(node),
        Place::Client(ClientId(client)) => IS_CLIENT | u64::from(client),
    }
}

/// What a message is about. This tells it apart from others of its kind on its link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Topic {
    /// The client whose operation the message serves, or [`Topic::PROTOCOL`] or [`Topic::NO_OP`].
    pub origin: u8,
    /// The operation's number, or a counter of the sender.
    pub number: u32,
    /// The partition of the log.
    pub partition: PartitionId,
    /// 0 for the first attempt, then one more for each time that it is sent again.
    pub attempt: u32,
}

impl Topic {
    /// The origin of messages that serve no operation.
    pub(crate) const PROTOCOL: u8 = 0xff;
    /// The origin of a new leader's no-op.
    pub(crate) const NO_OP: u8 = 0xfe;

    /// A message that serves an operation.
    pub fn for_op(op: OpId) -> Self {
        Topic {
            origin: op.client.0,
            number: op.number,
            partition: PartitionId(0),
            attempt: 0,
        }
    }

    /// A message that serves no operation, numbered by its sender.
    pub(crate) fn counted(number: u32, partition: PartitionId) -> Self {
        Topic {
            origin: Self::PROTOCOL,
            number,
            partition,
            attempt: 0,
        }
    }
}

/// What a client makes a random choice about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientChoice {
    /// When its next random operation comes, and on which key.
    Pace,
    /// Whether its next random operation is a write.
    WriteOrRead,

    /// Which replica an operation goes to.
    Target,
    /// Which copies a read is sent to.
    Copies,
    /// Which replica is near, in the WAN latency model.
    Near,
    /// What a random write does to a set.
    Item,
}

/// The result of a draw. All parts are always drawn, so that a changed loss rate does not change
/// the delays.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Draw {
    /// Uniform over all `u32`: decides whether a message is lost, or which of several things is
    /// chosen.
    pub which: u32,
    /// Uniform over all `u32`: decides whether a message arrives twice, and whether it is held
    /// back.
    pub oddity: u32,
    /// Uniform over all `u64`: decides how long something takes.
    pub size: u64,
}

impl Draw {
    /// Extracts one draw from a block.
    #[inline]
    fn from_row(words: &Words, row: u32) -> Self {
        let [which, oddity, low, high] = [0, 1, 2, 3].map(|column| words[column][row as usize]);
        Draw {
            which,
            oddity,
            size: u64::from(high) << 32 | u64::from(low),
        }
    }

    /// Returns an index below `count`, which must be at least 1.
    pub(crate) fn pick(self, count: usize) -> usize {
        // The draw as a fraction of 2^32, times `count`.
        ((u64::from(self.which) * count as u64) >> 32) as usize
    }

    /// Uniform in 0..1.
    pub(crate) fn uniform(self) -> f64 {
        (self.size >> 11) as f64 / (1u64 << 53) as f64
    }
}

/// The source of all draws: ChaCha8, addressed by stream and word position.
pub struct Rng {
    pub(super) seed: u64,
    /// Blocks already computed. This is derived data, not part of a world's state.
    cache: Vec<Block>,
    /// The noise intervals that [jitter](super::jitter) last asked for. Also derived data.
    pub(super) spells: Vec<Option<NoiseInterval>>,
    /// Also derived data.
    pub(crate) sigmas: SigmaCache,
}

/// One cached interval of a link's or disk's [jitter](super::jitter).
#[derive(Clone, Copy, Debug)]
pub(super) struct NoiseInterval {
    pub seed: u64,
    pub address: DrawAddress,
    /// The slowness at the start and at the end.
    pub ends: [f64; 2],
}

#[derive(Clone, Copy)]
struct Block {
    seed: u64,
    stream: u64,
    number: u32,
    words: Words,
}

/// The columns of a ChaCha block. Each row is one draw.
type Words = [[u32; DRAWS_PER_BLOCK as usize]; 4];
pub(super) const DRAWS_PER_BLOCK: u32 = 4;
/// A power of two, close to the number of streams in a busy run.
const CACHED_BLOCKS: usize = 512;
/// The number of a block that holds nothing yet.
const NO_BLOCK: u32 = u32::MAX;

impl Rng {
    /// All draws of a seed.
    pub fn new(seed: u64) -> Self {
        Rng {
            seed,
            cache: Vec::new(),
            spells: Vec::new(),
            sigmas: SigmaCache::default(),
        }
    }

    /// From now on, gives the draws of another seed.
    pub(crate) fn reseed(&mut self, seed: u64) {
        self.seed = seed;
    }

    /// The draw at an address.
    // Inlined, because most draws find their block in the cache, and a call would cost more than
    // the lookup.
    #[inline]
    pub fn draw(&mut self, address: DrawAddress) -> Draw {
        let number = address.number / DRAWS_PER_BLOCK;
        let slot = address.slot(CACHED_BLOCKS);
        let wanted = (self.seed, address.stream, number);
        let block = match self.cache.get(slot) {
            Some(block) if (block.seed, block.stream, block.number) == wanted => block,
            _ => self.compute(slot, address.stream, number),
        };
        Draw::from_row(&block.words, address.number % DRAWS_PER_BLOCK)
    }

    /// Like [`Rng::draw`], but bypasses the cache. For a stream whose next draw is seldom needed, and would only evict others.
    #[inline]
    pub(crate) fn draw_once(&self, address: DrawAddress) -> Draw {
        let number = address.number / DRAWS_PER_BLOCK;
        let words = chacha::block(self.seed, address.stream, number.into());
        Draw::from_row(&words, address.number % DRAWS_PER_BLOCK)
    }

    /// The [`Draw::size`] at an address, under this seed and the next ones.
    pub(super) fn sizes_across_seeds(&self, address: DrawAddress) -> [u64; chacha::LANES] {
        let number = address.number / DRAWS_PER_BLOCK;
        let size_words = match address.number % DRAWS_PER_BLOCK {
            0 => chacha::size_words_across_seeds::<0>,
            1 => chacha::size_words_across_seeds::<1>,
            2 => chacha::size_words_across_seeds::<2>,
            _ => chacha::size_words_across_seeds::<3>,
        };
        let [low, high] = size_words(self.seed, address.stream, number.into());
        std::array::from_fn(|lane| u64::from(high[lane]) << 32 | u64::from(low[lane]))
    }

    /// Makes a block and keeps it in this slot of the cache.
    #[inline(never)]
    fn compute(&mut self, slot: usize, stream: u64, number: u32) -> &Block {
        if self.cache.is_empty() {
            // Allocated only at the first draw, so that a checkpoint carries no cache.
            let empty = Block {
                seed: 0,
                stream: 0,
                number: NO_BLOCK,
                words: Words::default(),
            };
            self.cache = vec![empty; CACHED_BLOCKS];
        }
        let seed = self.seed;
        let block = &mut self.cache[slot];
        *block = Block {
            seed,
            stream,
            number,
            words: chacha::block(seed, stream, number.into()),
        };
        block
    }
}

impl Clone for Rng {
    fn clone(&self) -> Self {
        Rng::new(self.seed)
    }
}

impl PartialEq for Rng {
    fn eq(&self, other: &Self) -> bool {
        self.seed == other.seed
    }
}

impl std::fmt::Debug for Rng {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Rng({})", self.seed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn addresses() -> impl Iterator<Item = DrawAddress> {
        (0..2000).map(|i| {
            let op = OpId {
                client: ClientId((i % 3) as u8),
                number: i * 7 % 50,
            };
            DrawAddress::choice(
                if i % 2 == 0 {
                    ClientChoice::Pace
                } else {
                    ClientChoice::Target
                },
                op,
                PartitionId((i % 5) as u8),
            )
        })
    }

    #[test]
    fn a_draw_depends_on_its_address_alone() {
        let mut in_order = Rng::new(7);
        let forward: Vec<_> = addresses().map(|address| in_order.draw(address)).collect();
        let mut backward: Vec<_> = addresses()
            .collect::<Vec<_>>()
            .into_iter()
            .rev()
            .map(|a| Rng::new(7).draw(a))
            .collect();
        backward.reverse();
        assert_eq!(forward, backward);
    }

    #[test]
    fn another_seed_gives_other_draws() {
        let same = addresses()
            .filter(|address| Rng::new(1).draw(*address) == Rng::new(2).draw(*address))
            .count();
        assert_eq!(same, 0);
    }
}
