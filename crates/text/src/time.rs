//! Formats times, given in microseconds. Below one second, a moment and a duration read the same.
//!
//! Each division rounds to the nearest, by adding half of the divisor first. A range ends where rounding would reach the next
//! format: 9,950 µs is "10 ms". `decimal(n, 10)` writes `n / 10` without trailing zeros.

use std::fmt::{Display, from_fn};

use crate::number::decimal;

/// A moment, as the time since the start: "0.35 ms", "3.2 ms", "256 ms", "1.446 s". It keeps the milliseconds, so it
/// also suits a duration that a reader may check against two moments.
pub fn timestamp(us: u64) -> impl Display {
    from_fn(move |f| match in_ms(us) {
        Some(ms) => write!(f, "{ms} ms"),
        None => clock(us).fmt(f),
    })
}

/// The number of milliseconds without its unit, if the time is short enough to be given in them.
pub fn in_ms(us: u64) -> Option<String> {
    match us {
        0..1_000 => Some(decimal(us, 1_000).to_string()),
        1_000..9_950 => Some(decimal((us + 50) / 100, 10).to_string()),
        9_950..999_500 => Some(((us + 500) / 1_000).to_string()),
        _ => None,
    }
}

/// A length of time, short: "0.35 ms", "3.2 ms", "256 ms", "1.45 s", "42 s".
pub fn duration(us: u64) -> String {
    let seconds = match us {
        0..999_500 => return timestamp(us).to_string(),
        999_500..9_995_000 => decimal((us + 5_000) / 10_000, 100),
        _ => decimal(us.saturating_add(50_000) / 100_000, 10),
    };
    format!("{seconds} s")
}

/// A moment on a running clock, always in seconds, so that its digits stay in place: "0.330 s".
pub fn clock(us: u64) -> impl Display {
    let ms = us.saturating_add(500) / 1_000;
    from_fn(move |f| write!(f, "{}.{:03} s", ms / 1_000, ms % 1_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_and_durations_differ_only_from_one_second_on() {
        for (us, at, long) in [
            (0, "0 ms", "0 ms"),
            (1, "0.001 ms", "0.001 ms"),
            (350, "0.35 ms", "0.35 ms"),
            (3_000, "3 ms", "3 ms"),
            (3_249, "3.2 ms", "3.2 ms"),
            (3_250, "3.3 ms", "3.3 ms"),
            (9_949, "9.9 ms", "9.9 ms"),
            (9_950, "10 ms", "10 ms"),
            (140_900, "141 ms", "141 ms"),
            (256_400, "256 ms", "256 ms"),
            (999_499, "999 ms", "999 ms"),
            (999_500, "1.000 s", "1 s"),
            (1_842_371, "1.842 s", "1.84 s"),
            (9_995_000, "9.995 s", "10 s"),
            (12_345_678, "12.346 s", "12.3 s"),
            (20_000_000, "20.000 s", "20 s"),
        ] {
            assert_eq!([timestamp(us).to_string(), duration(us)], [at, long]);
        }
    }

    #[test]
    fn a_clock_keeps_its_digits_in_place() {
        let shown = [0, 330_400, 999_700, 12_345_678].map(|us| clock(us).to_string());
        assert_eq!(shown, ["0.000 s", "0.330 s", "1.000 s", "12.346 s"]);
    }
}
