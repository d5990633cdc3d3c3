//! Draws for messages to come. A processor computes several side by side, which is faster than one after the other.
//!
//! The runs of a survey often begin with the same messages, so those are drawn for the next seeds. Later in a run, the
//! same streams go on, so their next draws are made. Either way, the delays are those of single draws.

use super::chacha::{self, BLOCKS, LANES};
use super::delay::Delay;
use super::rng::{DRAWS_PER_BLOCK, DrawAddress, Rng};

/// How many messages are kept: a power of two.
const MESSAGES: usize = 256;
/// The same for streams.
const STREAMS: usize = 2048;

/// What was drawn ahead. An address must always come with the same distribution.
#[derive(Debug)]
pub(crate) struct Lookahead {
    messages: [Option<Drawn>; MESSAGES],
    /// Empty until a run is long enough to need it.
    streams: Vec<Stretch>,
}

/// Some blocks of a stream.
#[derive(Clone, Copy, Debug, Default)]
struct Stretch {
    seed: u64,
    stream: u64,
    /// `None` until the stream is used a second time.
    first_block: Option<u32>,
    rows: [[[u32; BLOCKS]; 2]; 4],
}

/// The delays of one message, under `seeds` seeds from `first_seed` on.
#[derive(Clone, Copy, Debug)]
struct Drawn {
    address: DrawAddress,
    first_seed: u64,
    seeds: u64,
    delays_us: [u32; LANES],
}

impl Lookahead {
    pub fn new() -> Box<Self> {
        Box::new(Lookahead {
            messages: [None; MESSAGES],
            streams: Vec::new(),
        })
    }

    /// The delay at the draw with this address, in microseconds. It looks ahead in the address's stream.
    #[inline(never)]
    pub fn along_stream_us(&mut self, rng: &mut Rng, address: DrawAddress, delay: &Delay) -> u64 {
        delay.at_by(self.size(rng, address), &mut rng.sigmas)
    }

    fn size(&mut self, rng: &Rng, address: DrawAddress) -> u64 {
        if self.streams.is_empty() {
            self.streams = vec![Stretch::default(); STREAMS];
        }
        let (seed, stream, block) = (rng.seed, address.stream, address.number / DRAWS_PER_BLOCK);
        let kept = &mut self.streams[address.slot(STREAMS)];
        if (kept.seed, kept.stream) != (seed, stream) {
            (kept.seed, kept.stream, kept.first_block) = (seed, stream, None);
            return rng.draw_once(address).size;
        }
        let lane = kept
            .first_block
            .map(|first| block.wrapping_sub(first) as usize);
        let lane = lane.filter(|lane| *lane < BLOCKS).unwrap_or_else(|| {
            kept.first_block = Some(block);
            kept.rows = chacha::ends_of_blocks(seed, stream, block);
            0
        });
        let [low, high] = &kept.rows[(address.number % DRAWS_PER_BLOCK) as usize];
        u64::from(high[lane]) << 32 | u64::from(low[lane])
    }

    /// The same delay. It looks ahead to the next seeds.
    #[inline(always)]
    pub fn across_seeds_us<'a>(
        &mut self,
        rng: &mut Rng,
        address: DrawAddress,
        delay: impl FnOnce() -> &'a Delay,
    ) -> u64 {
        let kept = &mut self.messages[address.own_slot(MESSAGES)];
        let mut is_usual = false;
        if let Some(drawn) = kept.as_ref().filter(|drawn| drawn.address == address) {
            let lane = rng.seed.wrapping_sub(drawn.first_seed);
            if lane < drawn.seeds {
                return drawn.delays_us[lane as usize].into();
            }
            is_usual = lane == drawn.seeds;
        }
        draw(kept, rng, address, delay(), is_usual)
    }
}

/// Draws for the seeds to come only if the message is usual: the seed before this one had a delay for it, too.
#[inline(never)]
fn draw(
    kept: &mut Option<Drawn>,
    rng: &mut Rng,
    address: DrawAddress,
    delay: &Delay,
    is_usual: bool,
) -> u64 {
    let (seeds, delays_us) = if is_usual {
        let sizes = rng.sizes_ahead(address);
        (LANES as u64, delay.at_each(&sizes, &mut rng.sigmas))
    } else {
        let [delay_us] = delay.at_each(&[rng.draw_once(address).size], &mut rng.sigmas);
        (1, [delay_us; LANES])
    };
    let drawn = kept.insert(Drawn {
        address,
        first_seed: rng.seed,
        seeds,
        delays_us,
    });
    drawn.delays_us[0].into()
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
                let expected = DELAY.at(rng.draw(address).size);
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
