//! How long a text takes to read, in real time and roughly in model time.

use replication::primitives::delay::Delay;
use replication::scenario::{ProtocolKind, Scenario};

use crate::language::is_square;

/// How many words a second are read by somebody who learned English later.
const WORDS_PER_S: f64 = 3.0;
/// How long it takes to read a Chinese character, in milliseconds.
const SQUARE_MS: f64 = 200.0;
/// How long a usual flight takes on a page, in milliseconds. The eye can follow that.
const FLIGHT_MS: f64 = 1250.0;
/// The smallest and the largest model time that passes on a page in a millisecond, in microseconds.
const US_PER_MS: (f64, f64) = (100.0, 1_000.0);
/// A page hurries through silence, so time may pass faster there by about this factor.
const FASTER: f64 = 1.5;

/// How long a write usually travels to a replica, in milliseconds of model time.
fn usual_flight_ms(scenario: &Scenario) -> f64 {
    let network = &scenario.settings.network;
    match scenario.structure.kind {
        ProtocolKind::SingleLeader | ProtocolKind::MultiLeader => usual_ms(&network.replication),
        ProtocolKind::Leaderless => usual_ms(&network.w),
    }
}

/// How long it takes to read a text, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    let squares = text.chars().filter(|it| is_square(*it)).count();
    text.split_whitespace().count() as f64 / WORDS_PER_S * 1000.0 + squares as f64 * SQUARE_MS
}

/// How much model time passes on a page while somebody reads a text there, in microseconds.
pub(crate) fn reading_us(scenario: &Scenario, text: &str) -> u64 {
    let us_per_ms = usual_flight_ms(scenario) * 1000.0 / FLIGHT_MS;
    (reading_ms(text) * us_per_ms.clamp(US_PER_MS.0, US_PER_MS.1) * FASTER) as u64
}

/// About how long a delay usually is, in milliseconds.
fn usual_ms(delay: &Delay) -> f64 {
    match delay {
        Delay::Constant { ms } => *ms,
        Delay::LogNormal { median_ms, .. } => *median_ms,
        Delay::Exponential { mean_ms } => *mean_ms,
        Delay::Pareto { min_ms, .. } => *min_ms,
        Delay::Mix(parts) => {
            let weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
            parts
                .iter()
                .map(|(share, delay)| share / weight * usual_ms(delay))
                .sum()
        }
    }
}
