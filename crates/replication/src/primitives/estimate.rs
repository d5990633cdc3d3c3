//! Quick estimates of `exp`, logarithms and polynomials, for delays.
//!
//! A delay is rounded to whole microseconds, so its last digits seldom matter. An estimate decides only if all values
//! within its error round alike. Otherwise `libm` decides. So the page, which has no room for estimates, gets the same delays.

use std::f64::consts::{FRAC_1_SQRT_2, LN_2, LOG2_E};

pub(super) const IS_USED: bool = !cfg!(feature = "parts");

/// No estimate is off by this share. Tests allow a tenth of it.
const ERROR: f64 = 1e-9;

/// The lowest bits of an `f64` are its fraction, and its exponent follows.
const FRACTION_BITS: u32 = 52;
/// An `f64` stores its exponent plus this.
const EXPONENT_BIAS: u64 = 1023;

/// Adding this to a small number leaves the nearest whole number in the lowest bits.
const SHIFT: f64 = (3_u64 << (FRACTION_BITS - 1)) as f64;

/// The nearest whole number, unless an estimate is negative, or too close to the middle between two.
#[inline]
pub(super) fn rounded(estimate: f64) -> Option<u32> {
    let shifted = estimate + SHIFT;
    let off_by = (estimate - (shifted - SHIFT)).abs() + estimate * ERROR;
    ((estimate >= 0.0) & (off_by < 0.5)).then_some(shifted.to_bits() as u32)
}

/// A polynomial whose terms are all positive, by Estrin's scheme: its pairs of terms don't wait for each other.
#[inline]
pub(super) fn polynomial(c: &[f64; 8], x: f64) -> f64 {
    let (pair, x2) = (|low: usize| c[low] + c[low + 1] * x, x * x);
    pair(0) + x2 * pair(2) + x2 * x2 * (pair(4) + x2 * pair(6))
}

/// e to the power of `x`, unless that is extreme.
#[inline]
pub(super) fn exp(x: f64) -> Option<f64> {
    (IS_USED && x.abs() < 100.0).then(|| {
        let shifted = x * LOG2_E + SHIFT;
        let power_of_two = f64::from_bits((shifted.to_bits() + EXPONENT_BIAS) << FRACTION_BITS);
        // Taylor's series for the rest, in pairs of terms that don't wait for each other.
        let r = x - (shifted - SHIFT) * LN_2;
        let r2 = r * r;
        let r4 = r2 * r2;
        let pair = |factorial: f64, next: f64| 1.0 / factorial + r * (1.0 / (factorial * next));
        let low = pair(1.0, 1.0) + r2 * pair(2.0, 3.0);
        let middle = pair(24.0, 5.0) + r2 * pair(720.0, 7.0);
        power_of_two * (low + r4 * middle + r4 * r4 * pair(40_320.0, 9.0))
    })
}

/// The exponential distribution with a mean of 1, at a draw. It is not a number in the far tails, where the draw's last
/// bits matter. Nothing here branches or converts, so a loop over draws gets vector instructions.
#[inline(always)]
pub(super) fn exponential(draw: u64) -> f64 {
    const ONE: u64 = 1.0_f64.to_bits();
    let above = 2.0 - f64::from_bits(ONE | draw >> (u64::BITS - FRACTION_BITS));
    let biased = (above.to_bits() + (ONE - FRAC_1_SQRT_2.to_bits())) >> FRACTION_BITS;
    let exponent = f64::from_bits(SHIFT.to_bits() + biased) - (SHIFT + EXPONENT_BIAS as f64);
    let near_one = f64::from_bits(above.to_bits() + ONE - (biased << FRACTION_BITS));
    // The series of 2 artanh(s).
    let s = (near_one - 1.0) / (near_one + 1.0);
    let s2 = s * s;
    let s4 = s2 * s2;
    let pair = |n: f64| 2.0 / n + s2 * (2.0 / (n + 2.0));
    let log = exponent * LN_2 + s * (pair(1.0) + s4 * pair(5.0) + s4 * s4 * pair(9.0));
    let sign = if (above - 0.5).abs() < 0.4999 {
        -1.0
    } else {
        f64::NAN
    };
    sign * log
}

#[cfg(test)]
#[cfg(not(feature = "parts"))]
mod tests {
    use super::*;

    fn assert_close(estimate: fn(f64) -> Option<f64>, exact: fn(f64) -> f64, [from, to]: [f64; 2]) {
        for step in 1..200_000 {
            let x = from + (to - from) * f64::from(step) / 200_000.0;
            let error = (estimate(x).unwrap() / exact(x) - 1.0).abs();
            assert!(error < ERROR / 10.0, "{x}: {error}");
        }
    }

    #[test]
    fn estimates_stay_well_within_their_error() {
        for range in [[-100.0, 100.0], [-1.0, 1.0]] {
            assert_close(exp, libm::exp, range);
        }
        let estimate = |uniform| Some(exponential((uniform * u64::MAX as f64) as u64));
        for range in [[1e-4, 0.9999], [1e-4, 2e-4], [0.9998, 0.9999]] {
            assert_close(estimate, |uniform| -libm::log1p(-uniform), range);
        }
    }

    #[test]
    fn what_is_unsure_is_left_to_libm() {
        let near_the_middle = [1_000.499_9, 1_000.499_999_9, 1_000.500_000_1, 1_000.500_1];
        assert_eq!(
            near_the_middle.map(rounded),
            [Some(1_000), None, None, Some(1_001)]
        );
        assert_eq!([-800.0, 800.0, f64::NAN].map(exp), [None; 3]);
        assert_eq!([-3.0, 5e9, f64::INFINITY, f64::NAN].map(rounded), [None; 4]);
        assert!(exponential(0).is_nan() && exponential(u64::MAX).is_nan());
    }
}
