//! The size limits and value ranges of a scenario file.
//!
//! A scenario that exceeds one is refused when it is read. The limits that end a run early are in [`Limits`](super::Limits).
//!
//! Each constant is a maximum or an allowed range, and its comment says of what.

use std::ops::RangeInclusive;

use crate::primitives::ids::ItemSet;

/// Bytes of a scenario's file.
pub const FILE_BYTES: usize = 1 << 20;
/// How deep arrays and objects may be nested.
pub const DEPTH: usize = text::lenient_json::DEPTH_MAX;
/// The version of the format.
pub const VERSION: u64 = 1;

/// The largest integer that JavaScript can hold exactly: the largest seed and the largest value.
pub const INTEGER_MAX: u64 = (1 << 53) - 1;
/// Characters of the title.
pub(crate) const TITLE_CHARS: usize = 200;
/// Characters of the scenario's description (`story`).
pub(crate) const STORY_CHARS: usize = 2000;
/// Characters of a client's, a key's or a step's name.
pub const NAME_CHARS: usize = 40;
/// Characters of a text value.
pub(crate) const TEXT_CHARS: usize = 200;
/// Different idempotency keys. A log keeps every key that it has seen.
pub(crate) const IDEMPOTENCY_KEYS: usize = 1000;
/// Different text values in one scenario.
pub(crate) const TEXTS: usize = 10_000;

/// Replicas, the leader included.
pub const NODES: RangeInclusive<u64> = 1..=12;
/// Failover managers.
pub const MANAGERS: RangeInclusive<u64> = 1..=3;
/// Partitions.
pub const PARTITIONS: RangeInclusive<u64> = 1..=8;
/// Regions.
pub const REGIONS: RangeInclusive<usize> = 1..=6;
/// Clients.
pub const CLIENTS: RangeInclusive<usize> = 1..=12;
/// Steps of one client.
pub const STEPS: usize = 1000;
/// Keys of all clients together.
pub const KEYS: usize = 32;
/// Different items that sets can hold.
pub(crate) const ITEMS: usize = ItemSet::LIMIT;
/// Read paths: named classes of reads, each with the lag that it tolerates.
pub const PATHS: RangeInclusive<usize> = 1..=8;
/// Writes, or reads, that a random client makes in a second.
pub(crate) const RATE_PER_S: RangeInclusive<f64> = 0.0..=1000.0;
/// Endpoints that a script entry names at one end of the links it cuts.
pub const PLACES: usize = 32;
/// Entries of the script.
pub const SCRIPT: usize = 2000;
/// Messages whose arrival the scenario decides.
pub(crate) const DELIVERIES: usize = 2000;

/// A wait before a step, or the moment of an intervention, in milliseconds: an hour.
pub(crate) const TIME_MS: RangeInclusive<u64> = 0..=3_600_000;
/// A timeout or an interval, in milliseconds.
pub const TIMEOUT_MS: RangeInclusive<u64> = 1..=600_000;
/// How long hints and tombstones can be kept: ten days.
pub const RETENTION_MS: RangeInclusive<u64> = 1..=864_000_000;
/// A duration that may be 0, such as a wait or the error of a clock, in milliseconds.
pub const WAIT_MS: RangeInclusive<u64> = 0..=600_000;
/// How far ahead of true time a clock may be set, or behind, in milliseconds.
pub const SKEW_MS: i64 = 3_600_000;
/// Log entries: those that a log keeps, or that a read path may miss.
pub(crate) const ENTRIES: RangeInclusive<u64> = 0..=2_000_000;
/// Backups that are kept.
pub(crate) const BACKUPS: RangeInclusive<u64> = 1..=8;
/// How long a disk or applying an entry takes, in milliseconds.
pub(crate) const WORK_MS: RangeInclusive<f64> = 0.0..=60_000.0;
/// The median delay of a message, in milliseconds.
pub const LAG_MS: RangeInclusive<f64> = 0.0..=60_000.0;
/// Writes a second that a stream between replicas can take.
pub(crate) const STREAM_PER_S: RangeInclusive<f64> = 0.1..=1_000_000.0;
/// The 99th percentile of a delay as a multiple of its median.
pub const JITTER: RangeInclusive<f64> = 1.0..=100.0;
/// A time in the delay distribution of a leaderless request or response, in milliseconds: a microsecond to an hour.
pub const DELAY_MS: RangeInclusive<f64> = 0.001..=3_600_000.0;
/// The exponent of a Pareto tail.
pub(crate) const ALPHA: RangeInclusive<f64> = 0.1..=1000.0;
/// The weight of one part of a mixture.
pub(crate) const WEIGHT: RangeInclusive<f64> = 0.000_001..=1_000_000.0;
/// Parts of a mixture.
pub(crate) const MIX: RangeInclusive<usize> = 1..=8;
/// Messages lost, arriving twice or held back, in percent.
pub const LOSS_PERCENT: RangeInclusive<f64> = 0.0..=100.0;

/// Simulated time of a run, in milliseconds.
pub const RUN_MS: RangeInclusive<u64> = 1..=3_600_000;
/// Records in a run's trace.
pub const RECORDS: RangeInclusive<u64> = 1..=2_000_000;
/// Operations of a run.
pub const OPERATIONS: RangeInclusive<u64> = 1..=200_000;
/// Operations of a run with version vectors, whose counters have 16 bits.
pub const OPERATIONS_OF_VECTORS: u64 = 60_000;
/// Messages in flight at once.
pub(crate) const IN_FLIGHT: RangeInclusive<u64> = 1..=20_000;

/// Entries of `knobs`, the settings that the web app shows expanded.
pub const KNOBS: usize = 32;
/// Characters of a JSON pointer.
pub(crate) const POINTER_CHARS: usize = 200;
/// The crashes that a puzzle's player may use. The same range holds for cuts, and for elections.
pub(crate) const PUZZLE_FAULTS: RangeInclusive<u64> = 0..=3;
/// The reasons that a puzzle offers for “It can’t be done”.
pub(crate) const PUZZLE_REASONS: RangeInclusive<usize> = 3..=3;
/// Runs, each with another seed, in which an exercise's goal must be reached.
pub const GOAL_SEEDS: RangeInclusive<u64> = 1..=1000;
/// Settings that an exercise's goal asks to minimise.
pub const LEAST: usize = 4;
/// Lines of narration.
pub(crate) const NARRATION: usize = 100;
/// Characters of a caption (`say`).
pub(crate) const SAY_CHARS: usize = 500;
