//! Fast approximations of `exp`, the logarithm and polynomials, for sampling delays.
//!
//! A delay is rounded to whole microseconds, so its last digits seldom matter. An estimate is used only if all values within its
//! error bound round to the same number. Otherwise the caller falls back to `libm`. So the web build (feature `parts`), which omits
//! the estimates to stay small, gets the same delays.

use std::f64::consts::{FRAC_1_SQRT_2, LN_2, LOG2_E};

pub(super) const ENABLED: bool = !cfg!(feature = "parts");

/// A bound on the error of every estimate. Tests allow only a tenth of it.
const MAX_RELATIVE_ERROR: f64 = 1e-9;

/// The lowest bits of an `f64` are its fraction, and its exponent follows.
const FRACTION_BITS: u32 = 52;
/// An `f64` stores its exponent plus this.
const EXPONENT_BIAS: u64 = 1023;

/// 1.5 × 2^52. At this magnitude, an `f64` has no fractional digits. So adding this to a small number rounds it, and leaves the
/// nearest integer in the lowest bits of the sum.
const ROUNDING_SHIFT: f64 = (3_u64 << (FRACTION_BITS - 1)) as f64;

/// Rounds to the nearest integer. Returns `None` if the estimate is negative, or too close to a tie to be sure.
#[inline]
pub(super) fn rounded(estimate: f64) -> Option<u32> {
    let shifted = estimate + ROUNDING_SHIFT;
    let nearest = shifted - ROUNDING_SHIFT;
    let max_distance = (estimate - nearest).abs() + estimate * MAX_RELATIVE_ERROR;
    // `&` instead of `&&` avoids a branch.
    ((estimate >= 0.0) & (max_distance < 0.5)).then_some(shifted.to_bits() as u32)
}

/// Evaluates a polynomial with positive terms by Estrin's scheme, whose pairs of terms can be computed in parallel.
#[inline]
pub(super) fn polynomial(coefficients: &[f64; 8], x: f64) -> f64 {
    let pair = |degree: usize| coefficients[degree] + coefficients[degree + 1] * x;
    let x2 = x * x;
    pair(0) + x2 * pair(2) + x2 * x2 * (pair(4) + x2 * pair(6))
}

/// Estimates e^x. Returns `None` if `x` is extreme.
#[inline]
pub(super) fn exp(x: f64) -> Option<f64> {
    (ENABLED && x.abs() < 100.0).then(|| {
        // Range reduction: e^x = 2^k * e^r, where k is the integer nearest to x / ln 2.
        let shifted = x * LOG2_E + ROUNDING_SHIFT;
        // k is in the low bits of `shifted`. Moved into the exponent field, it gives 2^k.
        let power_of_two = f64::from_bits((shifted.to_bits() + EXPONENT_BIAS) << FRACTION_BITS);
        // The Taylor series of e^r up to r^9, in independent pairs of terms. `pair(n!, n + 1)` is 1/n! + r/(n + 1)!.
        let r = x - (shifted - ROUNDING_SHIFT) * LN_2;
        let r2 = r * r;
        let r4 = r2 * r2;
        let pair = |factorial: f64, next_n: f64| 1.0 / factorial + r * (1.0 / (factorial * next_n));
        let low = pair(1.0, 1.0) + r2 * pair(2.0, 3.0);
        let middle = pair(24.0, 5.0) + r2 * pair(720.0, 7.0);
        power_of_two * (low + r4 * middle + r4 * r4 * pair(40_320.0, 9.0))
    })
}

/// Estimates -ln(1 - u), a sample of the exponential distribution with mean 1, where u is `draw` as a fraction of 2^64.
///
/// Returns NaN in the far tails, where the draw's last bits matter. Nothing here branches or converts, so a loop over draws
/// vectorises.
#[inline(always)]
pub(super) fn exponential(draw: u64) -> f64 {
    const ONE: u64 = 1.0_f64.to_bits();
    // 1 - u, by using the draw's high bits as the fraction of a float in 1..2.
    let survival = 2.0 - f64::from_bits(ONE | draw >> (u64::BITS - FRACTION_BITS));
    // Range reduction: survival = 2^exponent * mantissa, with the mantissa between 1/√2 and √2. The added offset carries into the
    // exponent field exactly when the fraction is √2 or more.
    let biased_exponent = (survival.to_bits() + (ONE - FRAC_1_SQRT_2.to_bits())) >> FRACTION_BITS;
    // Converts the exponent to a float by the inverse of the rounding trick, and removes the bias.
    let exponent = f64::from_bits(ROUNDING_SHIFT.to_bits() + biased_exponent)
        - (ROUNDING_SHIFT + EXPONENT_BIAS as f64);
    // Divides by 2^exponent, by subtracting from the exponent field.
    let mantissa = f64::from_bits(survival.to_bits() + ONE - (biased_exponent << FRACTION_BITS));
    // ln(mantissa) = 2 artanh(s) = s (2/1 + 2s²/3 + 2s⁴/5 + …). `pair(n)` has the terms with the denominators n and n + 2.
    let s = (mantissa - 1.0) / (mantissa + 1.0);
    let s2 = s * s;
    let s4 = s2 * s2;
    let pair = |n: f64| 2.0 / n + s2 * (2.0 / (n + 2.0));
    let log = exponent * LN_2 + s * (pair(1.0) + s4 * pair(5.0) + s4 * s4 * pair(9.0));
    let is_central = (survival - 0.5).abs() < 0.4999;
    let sign = if is_central { -1.0 } else { f64::NAN };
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
            assert!(error < MAX_RELATIVE_ERROR / 10.0, "{x}: {error}");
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
