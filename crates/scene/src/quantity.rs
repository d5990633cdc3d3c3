//! Times, numbers and lists in words, in the same form as in the sentences about broken promises.

use replication::promise::explain::words::span;

pub use replication::promise::explain::words::listed;

/// A moment, as the time since the start of the run: "330 ms", "1.842 s".
pub fn moment(us: u64) -> String {
    span(us).to_string()
}

/// A moment on a running clock, always in seconds, so that its digits stay in place: "0.330 s".
pub fn clock(us: u64) -> String {
    let ms = (us + 500) / 1000;
    format!("{}.{:03} s", ms / 1000, ms % 1000)
}

/// A length of time, short: "0.4 ms", "3.2 ms", "140 ms", "1.25 s", "42 s".
pub fn duration(us: u64) -> String {
    let exact_to_us = match us {
        0..999_500 => 1,
        999_500..9_995_000 => 10_000,
        _ => 100_000,
    };
    let rounded_us = (us + exact_to_us / 2) / exact_to_us * exact_to_us;
    let written = moment(rounded_us);
    match written.strip_suffix(" s") {
        Some(seconds) => format!("{} s", without_zeros(seconds)),
        None => written,
    }
}

/// A fraction as people write it: "1.5", "20".
pub fn decimal(parts: u64, of: u64) -> String {
    let digits = of.ilog10() as usize;
    without_zeros(&format!("{}.{:0digits$}", parts / of, parts % of)).to_owned()
}

// "1.850" as "1.85", "20.0" as "20".
fn without_zeros(decimal: &str) -> &str {
    decimal.trim_end_matches('0').trim_end_matches('.')
}

/// "1 entry", "2 entries".
pub fn count(number: u64, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}

/// A sentence without its first capital letter, for use within another one.
pub(crate) fn uncapitalised(sentence: &str) -> String {
    let mut chars = sentence.chars();
    match chars.next() {
        Some(first) => first.to_lowercase().chain(chars).collect(),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_short() {
        for (us, at, long) in [
            (0, "0 ms", "0 ms"),
            (3_250, "3.3 ms", "3.3 ms"),
            (140_900, "141 ms", "141 ms"),
            (999_700, "1.000 s", "1 s"),
            (1_842_371, "1.842 s", "1.84 s"),
            (12_345_678, "12.346 s", "12.3 s"),
            (20_000_000, "20.000 s", "20 s"),
        ] {
            assert_eq!((moment(us), duration(us)), (at.to_owned(), long.to_owned()));
        }
    }

    #[test]
    fn a_clock_keeps_its_digits_in_place() {
        let shown = [0, 330_400, 999_700, 12_345_678].map(clock);
        assert_eq!(shown, ["0.000 s", "0.330 s", "1.000 s", "12.346 s"]);
    }

    #[test]
    fn parts_are_decimals() {
        let written =
            [(15, 10), (200, 10), (1, 10_000), (0, 10)].map(|(parts, of)| decimal(parts, of));
        assert_eq!(written, ["1.5", "20", "0.0001", "0"]);
    }
}
