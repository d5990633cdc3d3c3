//! Delay distributions, sampled by inverse transform: one uniform random `u64` (a draw) goes through the quantile function.
//!
//! This preserves ranks: a longer median or more jitter moves all delays in the same direction, and never changes their order.
//! All arithmetic uses `libm` and basic operations, roots included, so that native code and wasm agree bit for bit.
//! A `SigmaCache` remembers the σ of recent log-normal distributions, which takes a logarithm to compute.

use super::estimate;

/// A distribution of delays. Every delay is at least 1 us and at most [`Delay::MAX_US`].
#[derive(Clone, Debug, PartialEq)]
pub enum Delay {
    /// Always the same delay.
    Constant {
        /// In milliseconds.
        ms: f64,
    },
    /// Exponential.
    Exponential {
        /// In milliseconds.
        mean_ms: f64,
    },
    /// Log-normal, given by two percentiles that people usually measure.
    LogNormal {
        /// In milliseconds.
        median_ms: f64,
        /// The 99th percentile divided by the median: 1 means no jitter.
        p99_over_p50: f64,
    },
    /// Pareto: P(X > x) = (min / x)^alpha.
    Pareto {
        /// In milliseconds.
        min_ms: f64,
        /// The tail's exponent.
        alpha: f64,
    },
    /// One of several distributions, chosen by weight.
    Mix(Vec<(f64, Delay)>),
}

impl Delay {
    /// No message takes longer than this: an hour of simulated time.
    pub const MAX_US: u64 = 3_600_000_000;

    /// Samples the delay for a draw, in microseconds.
    pub(crate) fn sample_us(&self, draw: u64) -> u64 {
        self.sample_cached_us(draw, &mut SigmaCache::default())
    }

    /// Like [`Delay::sample_us`], but reuses a cache, which is faster for repeated calls.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn sample_cached_us(&self, draw: u64, sigmas: &mut SigmaCache) -> u64 {
        // Uses 53 bits and the centre of each cell, so that the result is never 0 or 1.
        let uniform = ((draw >> 11) as f64 + 0.5) / (1u64 << 53) as f64;
        // Fast path: an approximation, used only if it certainly rounds to the same microsecond.
        let estimate_ms = match *self {
            Delay::Exponential { mean_ms } if estimate::ENABLED => {
                Some(mean_ms * estimate::exponential(draw))
            }
            Delay::LogNormal {
                median_ms,
                p99_over_p50,
            } if estimate::ENABLED && p99_over_p50 > 1.0 => {
                let log_factor =
                    sigmas.get(p99_over_p50) * normal_quantile_with(uniform, estimate::polynomial);
                estimate::exp(log_factor).map(|factor| median_ms * factor)
            }
            _ => None,
        };
        // The closure computes the exact value, and is called only if the estimate is not good enough.
        round_to_us(estimate_ms, || self.quantile_ms(uniform, sigmas)).max(1)
    }

    /// Samples the delays for several draws, in microseconds. [`Delay::MAX_US`] fits in a `u32`.
    #[inline(never)]
    pub(super) fn sample_each_us<const N: usize>(
        &self,
        draws: &[u64; N],
        sigmas: &mut SigmaCache,
    ) -> [u32; N] {
        // No delay is 0, so 0 marks an entry that the fast approximation could not decide.
        let mut delays_us = [0; N];
        if let Delay::Exponential { mean_ms } = *self {
            for (us, draw) in delays_us.iter_mut().zip(draws) {
                *us =
                    estimate::rounded(mean_ms * 1000.0 * estimate::exponential(*draw)).unwrap_or(0);
            }
        }
        if delays_us.contains(&0) {
            for (us, draw) in delays_us.iter_mut().zip(draws) {
                *us = self.sample_cached_us(*draw, sigmas) as u32;
            }
        }
        delays_us
    }

    /// Whether the delay is the same at any [slowness](super::jitter), which is a link's or disk's current speed as a standard normal
    /// value. Only a log-normal delay with jitter varies with it.
    pub(super) fn is_steady(&self) -> bool {
        let varies = matches!(self, Delay::LogNormal { median_ms, p99_over_p50 } if *median_ms > 0.0 && *p99_over_p50 > 1.0);
        !varies
    }

    #[cfg(test)]
    pub(crate) fn at_slowness(&self, slowness: f64) -> u64 {
        self.us_at_slowness(slowness, &mut SigmaCache::default())
    }

    /// Returns the delay at a [slowness](super::jitter), in microseconds. A steady log-normal delay is always at its median.
    pub(super) fn us_at_slowness(&self, slowness: f64, sigmas: &mut SigmaCache) -> u64 {
        let ms = match self {
            Delay::LogNormal { median_ms, .. } if self.is_steady() => *median_ms,
            Delay::LogNormal {
                median_ms,
                p99_over_p50,
            } => median_ms * libm::exp(sigmas.get(*p99_over_p50) * slowness),
            other => other.quantile_ms(0.5, sigmas),
        };
        let no_estimate = None;
        round_to_us(no_estimate, || ms)
    }

    /// Returns the 99.9th percentile, in microseconds. For a mixture, returns the highest among its parts.
    pub(crate) fn p999_us(&self) -> u64 {
        match self {
            Delay::Mix(parts) => {
                let parts = parts.iter().map(|(_, delay)| delay.p999_us());
                parts.max().unwrap_or(0)
            }
            // The draw at 99.9 % of its range.
            _ => self.sample_us(u64::MAX - u64::MAX / 1000),
        }
    }

    /// The delay at this quantile, in milliseconds. `uniform` must lie strictly between 0 and 1.
    fn quantile_ms(&self, uniform: f64, sigmas: &mut SigmaCache) -> f64 {
        match self {
            Delay::Constant { ms } => *ms,
            Delay::Exponential { mean_ms } => -mean_ms * libm::log1p(-uniform),
            Delay::LogNormal {
                median_ms,
                p99_over_p50,
            } if *p99_over_p50 <= 1.0 => *median_ms,
            Delay::LogNormal {
                median_ms,
                p99_over_p50,
            } => median_ms * libm::exp(sigmas.get(*p99_over_p50) * normal_quantile(uniform)),
            Delay::Pareto { min_ms, alpha } => min_ms * libm::exp(-libm::log1p(-uniform) / alpha),
            Delay::Mix(parts) => {
                let total: f64 = parts.iter().map(|(weight, _)| weight).sum();
                let mut remainder = uniform * total;
                for (weight, delay) in parts {
                    if remainder < *weight {
                        // Within this part's share, the remainder is uniform again.
                        return delay.quantile_ms(
                            (remainder / weight).clamp(MIN_UNIFORM, 1.0 - MIN_UNIFORM),
                            sigmas,
                        );
                    }
                    remainder -= weight;
                }
                // Only rounding errors lead here.
                parts.last().map_or(0.0, |(_, delay)| {
                    delay.quantile_ms(1.0 - MIN_UNIFORM, sigmas)
                })
            }
        }
    }
}

/// Rounds a delay to microseconds. Calls `exact_ms` only if the estimate is missing or can't be rounded safely.
#[inline(always)]
pub(super) fn round_to_us(estimate_ms: Option<f64>, exact_ms: impl FnOnce() -> f64) -> u64 {
    let estimate_us = estimate_ms.and_then(|ms| estimate::rounded(ms * 1000.0));
    // A cast from float saturates, so even an absurd tail stays within the limit.
    let us = estimate_us.unwrap_or_else(|| (exact_ms() * 1000.0 + 0.5) as u32);
    u64::from(us).min(Delay::MAX_US)
}

/// The last two `(p99_over_p50, sigma)` pairs that were computed. A scenario seldom has more than two amounts of jitter.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SigmaCache([(f64, f64); 2]);

impl SigmaCache {
    /// Returns the standard deviation of the logarithm of a log-normal delay. The ratio must be above 1.
    pub(super) fn get(&mut self, p99_over_p50: f64) -> f64 {
        if let Some((_, sigma)) = self.0.iter().find(|(ratio, _)| *ratio == p99_over_p50) {
            return *sigma;
        }
        let sigma = libm::log(p99_over_p50) / Z99;
        self.0 = [(p99_over_p50, sigma), self.0[0]];
        sigma
    }
}

/// The 99th percentile of the standard normal distribution.
const Z99: f64 = 2.326_347_874_040_840_8;

const MIN_UNIFORM: f64 = 1.0 / (1u64 << 53) as f64;

/// The inverse of the standard normal distribution: Wichura, algorithm AS 241 (PPND16), 1988.
pub(super) fn normal_quantile(p: f64) -> f64 {
    normal_quantile_with(p, |c, x| c.iter().rev().fold(0.0, |sum, c| sum * x + c))
}

fn normal_quantile_with(p: f64, polynomial: impl Fn(&[f64; 8], f64) -> f64) -> f64 {
    let q = p - 0.5;
    if q.abs() <= 0.425 {
        let r = 0.180_625 - q * q;
        return q * polynomial(&A, r) / polynomial(&B, r);
    }
    let tail = if q < 0.0 { p } else { 1.0 - p };
    let r = (-libm::log(tail)).sqrt();
    let z = if r <= 5.0 {
        polynomial(&C, r - 1.6) / polynomial(&D, r - 1.6)
    } else {
        polynomial(&E, r - 5.0) / polynomial(&F, r - 5.0)
    };
    if q < 0.0 { -z } else { z }
}

// The polynomial coefficients of AS 241, lowest degree first.
const A: [f64; 8] = [
    3.387_132_872_796_366_5,
    1.331_416_678_917_843_8e2,
    1.971_590_950_306_551_3e3,
    1.373_169_376_550_946e4,
    4.592_195_393_154_987e4,
    6.726_577_092_700_87e4,
    3.343_057_558_358_813e4,
    2.509_080_928_730_122_7e3,
];
const B: [f64; 8] = [
    1.0,
    4.231_333_070_160_091e1,
    6.871_870_074_920_579e2,
    5.394_196_021_424_751e3,
    2.121_379_430_158_659_7e4,
    3.930_789_580_009_271e4,
    2.872_908_573_572_194_3e4,
    5.226_495_278_852_545e3,
];
const C: [f64; 8] = [
    1.423_437_110_749_683_5,
    4.630_337_846_156_546,
    5.769_497_221_460_691,
    3.647_848_324_763_204_5,
    1.270_458_252_452_368_4,
    2.417_807_251_774_506e-1,
    2.272_384_498_926_918_4e-2,
    7.745_450_142_783_414e-4,
];
const D: [f64; 8] = [
    1.0,
    2.053_191_626_637_759,
    1.676_384_830_183_803_8,
    6.897_673_349_851e-1,
    1.481_039_764_274_800_8e-1,
    1.519_866_656_361_645_7e-2,
    5.475_938_084_995_345e-4,
    1.050_750_071_644_416_9e-9,
];
const E: [f64; 8] = [
    6.657_904_643_501_103,
    5.463_784_911_164_114,
    1.784_826_539_917_291_3,
    2.965_605_718_285_048_7e-1,
    2.653_218_952_657_612_4e-2,
    1.242_660_947_388_078_4e-3,
    2.711_555_568_743_487_6e-5,
    2.010_334_399_292_288_1e-7,
];
const F: [f64; 8] = [
    1.0,
    5.998_322_065_558_88e-1,
    1.369_298_809_227_358e-1,
    1.487_536_129_085_061_5e-2,
    7.868_691_311_456_133e-4,
    1.846_318_317_510_054_8e-5,
    1.421_511_758_316_446e-7,
    2.044_263_103_389_939_8e-15,
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn estimates_change_no_delay() {
        let exact_us = |ms: f64| ((ms * 1000.0 + 0.5) as u64).min(Delay::MAX_US);
        let spread = (0..20_000_u64).map(|i| i.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        // The longer a delay is, the more of its digits matter.
        for ms in [0.002, 1.0, 320.0, 60_000.0, 3_600_000.0] {
            let jittery = Delay::LogNormal {
                median_ms: ms,
                p99_over_p50: 4.0,
            };
            for draw in spread.clone().chain([u64::MAX]) {
                let uniform = ((draw >> 11) as f64 + 0.5) / (1u64 << 53) as f64;
                let exact = |delay: &Delay| {
                    exact_us(delay.quantile_ms(uniform, &mut SigmaCache::default()))
                };
                for delay in [&jittery, &Delay::Exponential { mean_ms: ms }] {
                    assert_eq!(
                        delay.sample_us(draw),
                        exact(delay).max(1),
                        "{delay:?} at {draw}"
                    );
                    let draws = [draw, !draw];
                    let together = delay.sample_each_us(&draws, &mut SigmaCache::default());
                    assert_eq!(
                        together.map(u64::from),
                        draws.map(|draw| delay.sample_us(draw))
                    );
                }
                assert_eq!(
                    jittery.at_slowness(normal_quantile(uniform)),
                    exact(&jittery)
                );
            }
        }
    }

    /// Quantiles of the standard normal distribution, from published tables.
    #[test]
    fn the_normal_quantiles_are_those_of_the_tables() {
        for (p, z) in [
            (0.5, 0.0),
            (0.841_344_746_068_542_9, 1.0),
            (0.975, 1.959_963_984_540_054),
            (0.99, Z99),
            (0.001, -3.090_232_306_167_813_5),
            (1e-10, -6.361_340_902_404_056),
        ] {
            assert!(
                (normal_quantile(p) - z).abs() < 1e-9,
                "{p} gave {}",
                normal_quantile(p)
            );
        }
    }

    #[test]
    fn a_log_normal_has_the_median_and_the_p99_that_it_was_given() {
        let delay = Delay::LogNormal {
            median_ms: 320.0,
            p99_over_p50: 4.0,
        };
        let quantile_ms = |share| delay.quantile_ms(share, &mut SigmaCache::default());
        assert!((quantile_ms(0.5) - 320.0).abs() < 1e-9);
        assert!((quantile_ms(0.99) - 1280.0).abs() < 1e-6);
    }

    #[test]
    fn every_delay_stays_within_its_limits() {
        let absurd = Delay::Pareto {
            min_ms: 1.0,
            alpha: 0.01,
        };
        assert_eq!(absurd.sample_us(u64::MAX), Delay::MAX_US);
        assert_eq!(Delay::Constant { ms: 0.0 }.sample_us(0), 1);
    }

    #[test]
    fn a_mix_draws_each_part_by_its_weight() {
        let mix = Delay::Mix(vec![
            (3.0, Delay::Constant { ms: 1.0 }),
            (1.0, Delay::Constant { ms: 9.0 }),
        ]);
        let draws = 4096u64;
        let slow = (0..draws)
            .filter(|i| mix.sample_us(i << 52) == 9000)
            .count();
        assert_eq!(slow, 1024);
    }
}
