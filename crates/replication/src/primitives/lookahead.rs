//! Computes message delays ahead of time in batches, because SIMD makes several draws cheaper than one after the other.
//!
//! The runs of a survey (one scenario under consecutive seeds) often begin with the same messages, so their delays are drawn for
//! the next seeds at once. Later in a run, the same RNG streams continue, so their next blocks are computed at once. Either way,
//! the delays equal those of single draws.
//! A `DrawAddress` names one random draw: a ChaCha stream, and a number in it. Each ChaCha block has four draws, one in each *row*.
//! A draw's `size` is the 64 bits that decide a delay. A *lane* is an index within a batch.

use super::chacha::{self, BLOCKS, LANES};
use super::delay::Delay;
use super::rng::{DRAWS_PER_BLOCK, DrawAddress, Rng};

// The sizes of the two direct-mapped caches. Both must be powers of two.
const MESSAGE_SLOTS: usize = 256;
const STREAM_SLOTS: usize = 2048;

/// The caches of draws made ahead. An address must always be used with the same distribution.
#[derive(Debug)]
pub(crate) struct Lookahead {
    messages: [Option<SeedBatch>; MESSAGE_SLOTS],
    /// Empty until a run is long enough to need it.
    streams: Vec<StreamBatch>,
}

/// [`BLOCKS`] consecutive ChaCha blocks of one stream.
#[derive(Clone, Copy, Debug, Default)]
struct StreamBatch {
    seed: u64,
    stream: u64,
    /// `None` until the stream is used a second time.
    first_block: Option<u32>,
    /// The low and the high half of each draw's `size`, as `[row][low, high][block]`.
    rows: [[[u32; BLOCKS]; 2]; 4],
}

/// The delays of one message, under `seeds` seeds from `first_seed` on.
#[derive(Clone, Copy, Debug)]
struct SeedBatch {
    address: DrawAddress,
    first_seed: u64,
    seeds: u64,
    delays_us: [u32; LANES],
}

impl Lookahead {
    pub fn new() -> Box<Self> {
        Box::new(Lookahead {
            messages: [None; MESSAGE_SLOTS],
            streams: Vec::new(),
        })
    }

    /// Samples `delay` at `address`, and computes the next draws of the same stream too.
    #[inline(never)]
    pub fn along_stream_us(&mut self, rng: &mut Rng, address: DrawAddress, delay: &Delay) -> u64 {
        delay.sample_cached_us(self.draw_size(rng, address), &mut rng.sigmas)
    }

    /// Returns the same value as `rng.draw(address).size`.
    fn draw_size(&mut self, rng: &Rng, address: DrawAddress) -> u64 {
        if self.streams.is_empty() {
            self.streams = vec![StreamBatch::default(); STREAM_SLOTS];
        }
        let (seed, stream, block) = (rng.seed, address.stream, address.number / DRAWS_PER_BLOCK);
        let slot = &mut self.streams[address.slot(STREAM_SLOTS)];
        // On its first use, a stream only claims the slot.
        if (slot.seed, slot.stream) != (seed, stream) {
            (slot.seed, slot.stream, slot.first_block) = (seed, stream, None);
            return rng.draw_once(address).size;
        }
        let offset = slot
            .first_block
            .map(|first| block.wrapping_sub(first) as usize);
        let cached_lane = offset.filter(|offset| *offset < BLOCKS);
        // On a miss, a new batch begins with this block.
        let lane = cached_lane.unwrap_or_else(|| {
            slot.first_block = Some(block);
            slot.rows = chacha::size_words_across_blocks(seed, stream, block);
            0
        });
        let [low, high] = &slot.rows[(address.number % DRAWS_PER_BLOCK) as usize];
        u64::from(high[lane]) << 32 | u64::from(low[lane])
    }

    /// Samples `delay` at `address`, and computes it for the next seeds too.
    #[inline(always)]
    pub fn across_seeds_us<'a>(
        &mut self,
        rng: &mut Rng,
        address: DrawAddress,
        delay: impl FnOnce() -> &'a Delay,
    ) -> u64 {
        let slot = &mut self.messages[address.draw_slot(MESSAGE_SLOTS)];
        let mut is_recurring = false;
        if let Some(batch) = slot.as_ref().filter(|batch| batch.address == address) {
            let lane = rng.seed.wrapping_sub(batch.first_seed);
            if lane < batch.seeds {
                return batch.delays_us[lane as usize].into();
            }
            // This seed directly follows the batch.
            is_recurring = lane == batch.seeds;
        }
        refill_slot(slot, rng, address, delay(), is_recurring)
    }
}

/// Handles a cache miss. Draws for the next seeds only if the message is recurring: the previous seed needed its delay too.
#[inline(never)]
fn refill_slot(
    slot: &mut Option<SeedBatch>,
    rng: &mut Rng,
    address: DrawAddress,
    delay: &Delay,
    is_recurring: bool,
) -> u64 {
    let (seeds, delays_us) = if is_recurring {
        let sizes = rng.sizes_across_seeds(address);
        (LANES as u64, delay.sample_each_us(&sizes, &mut rng.sigmas))
    } else {
        let [delay_us] = delay.sample_each_us(&[rng.draw_once(address).size], &mut rng.sigmas);
        (1, [delay_us; LANES])
    };
    let batch = slot.insert(SeedBatch {
        address,
        first_seed: rng.seed,
        seeds,
        delays_us,
    });
    batch.delays_us[0].into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const DELAY: Delay = Delay::Exponential { mean_ms: 10.0 };

    #[test]
    fn delays_are_those_of_single_draws_in_any_order_of_seeds() {
        let across = |seed: u64| (0..80).map(move |more| (seed - 20).wrapping_add(more));
        let seeds = [20, 30, 1 << 32, u64::MAX].into_iter().flat_map(across);
        let (mut lookahead, mut rng) = (Lookahead::new(), Rng::new(0));
        for seed in seeds.chain((0..40).rev()) {
            rng.reseed(seed);
            // Some of so many share a slot.
            for address in (0..300).chain((0..40).rev()).map(DrawAddress::scripted) {
                let expected = DELAY.sample_us(rng.draw(address).size);
                let found = lookahead.across_seeds_us(&mut rng, address, || &DELAY);
                let along = lookahead.along_stream_us(&mut rng, address, &DELAY);
                assert_eq!([found, along], [expected; 2], "seed {seed}, {address:?}");
            }
        }
    }

    #[test]
    fn only_a_message_of_two_seeds_in_a_row_is_drawn_ahead() {
        let draws = |step| {
            let (mut lookahead, mut draws) = (Lookahead::new(), 0);
            for seed in (0..).step_by(step).take(1 + LANES) {
                lookahead.across_seeds_us(&mut Rng::new(seed), DrawAddress::scripted(0), || {
                    draws += 1;
                    &DELAY
                });
            }
            draws
        };
        assert_eq!([draws(1), draws(2)], [2, 1 + LANES]);
    }
}
