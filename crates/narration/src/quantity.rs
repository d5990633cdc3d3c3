//! Formats times, numbers and lists. These are the functions of the crate `text`, each returning a `String`.

pub use text::language::{listed, uncapitalised};
pub use text::time::duration;

/// A moment, as the time since the start of the run: "330 ms", "1.842 s".
pub fn timestamp(us: u64) -> String {
    text::time::timestamp(us).to_string()
}

/// A moment on a running clock: "0.330 s".
pub fn clock(us: u64) -> String {
    text::time::clock(us).to_string()
}

/// A fraction whose denominator is a power of ten: "1.5", "20".
pub fn decimal(numerator: u64, denominator: u64) -> String {
    text::number::decimal(numerator, denominator).to_string()
}

/// A duration, rounded to whole milliseconds: "53 ms", "1.2 s".
pub fn rounded_duration(us: u64) -> String {
    duration(us.saturating_add(500) / 1000 * 1000)
}
