//! Jitter: how slow a link or a disk is at a given time.
//!
//! "Slowness" is smooth noise. Time is cut into intervals of fixed length, each boundary gets an independent normal value, and
//! values in between are interpolated. So at each moment, slowness is normally distributed with mean 0 and variance 1. A [`Delay`]
//! turns it into microseconds, and so follows its own distribution exactly.
//!
//! Slowness depends only on the link or disk and on the time, never on what is sent. Two messages that are sent together over one
//! link take equally long, and a slow phase lasts. If a link's delays are short compared to [`LINK_INTERVAL_US`], no message
//! overtakes another. With a longer median or more jitter, the fast and slow phases stay at the same times.
//! A `source` is the address of a link's or disk's random draws, and `source.numbered(n)` is its draw for interval `n`.

use super::delay::{Delay, normal_quantile, round_to_us};
use super::estimate;
use super::rng::{DrawAddress, NoiseInterval, Rng};
use super::time::SimTime;

/// The length of a link's noise intervals: roughly how long it keeps its speed.
pub const LINK_INTERVAL_US: u64 = 5_000_000;
/// The length of a disk's noise intervals: roughly how long it keeps its speed.
pub(crate) const DISK_INTERVAL_US: u64 = 100_000;

/// The timing of a recurring episode, such as a lag spike.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episodes {
    /// The duration of one episode.
    pub lasts_us: u64,
    /// The mean time between the starts of episodes. Not less than `lasts_us`.
    pub every_us: u64,
}

/// The size of `Rng::spells`, the cache of noise intervals. A power of two, close to the number of links in a busy run.
const CACHED_INTERVALS: usize = 128;

impl Rng {
    /// Returns the slowness of `source`, a link or a disk, at a time.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn slowness(&mut self, source: DrawAddress, at: SimTime, interval_us: u64) -> f64 {
        let [from, to] = self.interval_ends(source.numbered((at.0 / interval_us) as u32));
        let progress = (at.0 % interval_us) as f64 / interval_us as f64;
        // Interpolates between two independent values, scaled so that the variance is always 1.
        let (from_weight, to_weight) = (1.0 - progress, progress);
        let norm = (from_weight * from_weight + to_weight * to_weight).sqrt();
        (from * from_weight + to * to_weight) / norm
    }

    /// Samples `delay` at the current slowness of `source`.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn delay_us(
        &mut self,
        delay: &Delay,
        source: DrawAddress,
        at: SimTime,
        interval_us: u64,
    ) -> u64 {
        if estimate::ENABLED
            && let Some(us) = self.estimate_us(delay, source, at, interval_us)
        {
            return us;
        }
        self.exact_us(delay, source, at, interval_us)
    }

    #[cfg_attr(not(feature = "parts"), inline(never))]
    fn exact_us(
        &mut self,
        delay: &Delay,
        source: DrawAddress,
        at: SimTime,
        interval_us: u64,
    ) -> u64 {
        let slowness = if delay.is_steady() {
            0.0
        } else {
            self.slowness(source, at, interval_us)
        };
        delay.us_at_slowness(slowness, &mut self.sigmas)
    }

    /// Fast path of [`Rng::delay_us`]. Returns `None` if an [`estimate`] can't decide the result.
    #[inline(always)]
    fn estimate_us(
        &mut self,
        delay: &Delay,
        source: DrawAddress,
        at: SimTime,
        interval_us: u64,
    ) -> Option<u64> {
        let Delay::LogNormal {
            median_ms,
            p99_over_p50,
        } = *delay
        else {
            return None;
        };
        if delay.is_steady() {
            let no_estimate = None;
            return Some(round_to_us(no_estimate, || median_ms));
        }
        let [from, to] = self.interval_ends(source.numbered((at.0 / interval_us) as u32));
        // The formula of `slowness`, rearranged so that no division depends on another one or on the square root.
        let elapsed_us = at.0 % interval_us;
        let (from_weight, to_weight) = ((interval_us - elapsed_us) as f64, elapsed_us as f64);
        let norm_squared = from_weight * from_weight + to_weight * to_weight;
        // `sigmas` caches the σ of the log-normal distribution.
        let sum = self.sigmas.get(p99_over_p50) * (from * from_weight + to * to_weight);
        let us = median_ms * 1000.0 * estimate::exp(sum / norm_squared * norm_squared.sqrt())?;
        estimate::rounded(us).map(|us| u64::from(us).min(Delay::MAX_US))
    }

    /// Returns the remaining time of the current episode of `source`, or 0 if there is none.
    pub(crate) fn episode_left_us(
        &mut self,
        source: DrawAddress,
        at: SimTime,
        episodes: Episodes,
    ) -> u64 {
        let Episodes { lasts_us, every_us } = episodes;
        // One episode begins at a random moment in each period, so the current one may have begun in the previous period.
        // Time is shifted by a period, so that there always is a previous one.
        let now = at.0 + every_us;
        let period = now / every_us;
        let remaining_us = |rng: &mut Self, period: u64| {
            let draw = rng.draw(source.numbered(period as u32));
            // The draw as a fraction of 2^64, times the length of the period.
            let offset_us = (u128::from(draw.size) * u128::from(every_us)) >> 64;
            let start_us = period * every_us + offset_us as u64;
            if start_us <= now {
                (start_us + lasts_us).saturating_sub(now)
            } else {
                0
            }
        };
        remaining_us(self, period).max(remaining_us(self, period - 1))
    }

    /// Returns the slowness at the start and at the end of an interval, from the cache if possible.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn interval_ends(&mut self, address: DrawAddress) -> [f64; 2] {
        let slot = address.slot(CACHED_INTERVALS);
        if let Some(Some(cached)) = self.spells.get(slot)
            && (cached.seed, cached.address) == (self.seed, address)
        {
            return cached.ends;
        }
        self.compute_interval_ends(slot, address)
    }

    #[inline(never)]
    fn compute_interval_ends(&mut self, slot: usize, address: DrawAddress) -> [f64; 2] {
        let ends = [address, address.next()].map(|address| {
            let draw = self.draw(address);
            // Half a step of the 53-bit uniform value is added, so that it is never 0 or 1.
            normal_quantile(draw.uniform() + 0.5 / (1u64 << 53) as f64)
        });
        if self.spells.is_empty() {
            self.spells = vec![None; CACHED_INTERVALS];
        }
        let seed = self.seed;
        self.spells[slot] = Some(NoiseInterval {
            seed,
            address,
            ends,
        });
        ends
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::ids::{NodeId, PartitionId, Place};

    fn link(to: u8) -> DrawAddress {
        let [from, to] = [0, to].map(|node| Place::Node(NodeId(node)));
        DrawAddress::link(from, to, PartitionId(0))
    }

    fn slowness(seed: u64, to: u8, at_us: u64) -> f64 {
        Rng::new(seed).slowness(link(to), SimTime(at_us), LINK_INTERVAL_US)
    }

    #[test]
    fn estimates_change_no_delay() {
        let mut rng = Rng::new(7);
        // The longer a delay is, the more of its digits matter.
        for median_ms in [0.0, 0.0025, 1.0, 320.0, 60_000.0, 3_600_000.0] {
            for p99_over_p50 in [1.0, 1.2, 100.0] {
                let delay = Delay::LogNormal {
                    median_ms,
                    p99_over_p50,
                };
                for at in (0..10_000).map(|step| SimTime(step * 77_773)) {
                    let exact_us = delay.at_slowness(rng.slowness(link(1), at, LINK_INTERVAL_US));
                    let us = rng.delay_us(&delay, link(1), at, LINK_INTERVAL_US);
                    assert_eq!(us, exact_us, "{delay:?} at {at:?}");
                }
            }
        }
    }

    #[test]
    fn it_depends_on_place_and_time_alone() {
        let mut asked_before = Rng::new(7);
        for at_us in [9_000_000, 3, 4_999_999, 5_000_000, 70_000_000] {
            for to in 1..4 {
                let now = asked_before.slowness(link(to), SimTime(at_us), LINK_INTERVAL_US);
                assert_eq!(now, slowness(7, to, at_us));
            }
        }
        assert_ne!(slowness(7, 1, 3), slowness(7, 2, 3));
    }

    #[test]
    fn a_moment_later_it_is_much_the_same() {
        for at_us in (0..60_000_000).step_by(7_919) {
            let change = slowness(1, 1, at_us + 1_000) - slowness(1, 1, at_us);
            assert!(change.abs() < 0.003, "{change} within a millisecond");
        }
    }

    #[test]
    fn spells_come_as_often_as_they_should_and_last_as_long() {
        let spells = Episodes {
            lasts_us: 3_000_000,
            every_us: 20_000_000,
        };
        let source = DrawAddress::spikes(NodeId(0), NodeId(1), PartitionId(0));
        let mut rng = Rng::new(3);
        let mut left =
            |at_ms: u64| rng.episode_left_us(source, SimTime(at_ms * 1_000), spells) / 1_000;
        let (mut begun, mut within, mut before) = (0, 0, left(0));
        for at_ms in (100..20_000_000).step_by(100) {
            let now = left(at_ms);
            // It counts down, unless another one begins.
            let goes_on = now == before.saturating_sub(100);
            assert!(
                goes_on || (2_900..=3_000).contains(&now),
                "{before}, then {now}"
            );
            begun += u32::from(!goes_on);
            within += u32::from(now > 0);
            before = now;
        }
        assert!((999..=1_001).contains(&begun), "{begun} in 1,000 periods");
        // A little less than 3 of 20, since two may overlap.
        let share = f64::from(within) / 200_000.0;
        assert!((0.13..0.15).contains(&share), "{share} of the time");
    }

    #[test]
    fn at_each_moment_a_spell_is_equally_likely() {
        let spells = Episodes {
            lasts_us: 2_000_000,
            every_us: 20_000_000,
        };
        let source = DrawAddress::spikes(NodeId(0), NodeId(1), PartitionId(0));
        for at_us in [0, 1_000, 10_000_000, 19_999_999, 20_000_000] {
            let is_one =
                |seed: &u64| Rng::new(*seed).episode_left_us(source, SimTime(at_us), spells) > 0;
            let within = (0..20_000).filter(is_one).count();
            assert!((1_870..=2_130).contains(&within), "{within} at {at_us} µs");
        }
    }

    /// Allows three standard errors, at the ends of a spell and in its middle.
    #[test]
    fn at_each_moment_it_is_normal() {
        const SEEDS: u64 = 20_000;
        for at_us in [0, 1_300_000, 2_500_000, 4_999_999] {
            let values: Vec<f64> = (0..SEEDS).map(|seed| slowness(seed, 1, at_us)).collect();
            let share = |below: f64| {
                values.iter().filter(|value| **value < below).count() as f64 / SEEDS as f64
            };
            for (below, expected) in [
                (-1.0, 0.158_655),
                (0.0, 0.5),
                (1.0, 0.841_345),
                (2.0, 0.977_25),
            ] {
                let error = 3.0 * f64::sqrt(expected * (1.0 - expected) / SEEDS as f64);
                let found = share(below);
                assert!(
                    (found - expected).abs() < error,
                    "{found} of {expected} below {below}"
                );
            }
        }
    }
}
