//! Pacing: the mapping from simulated time to *screen time*, the time that playback takes.
//!
//! A *hop* is the flight of a message that matters. Each hop gets enough screen time to be seen, however short it is, and hops that
//! overlap share their time. Silence is hurried through. In a busy run nobody can follow single hops, so time passes evenly there.
//! An *episode* is the part of a run that the playground plays for one payment. Its hops are slower still. A *hold* is a
//! step of a failover, which is slowed down so that its caption can be read.
//!
//! The result is a piecewise linear function. Its slope, the *pace*, is in screen milliseconds per simulated microsecond. It is
//! built incrementally, from each record once.

use std::collections::VecDeque;
use std::ops::Range;

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Outcome, Record};
use run_index::DisplayOptions;

use super::alignment::Alignment;
use super::holds::{Hold, holds};
use super::hops::{EpisodeFilter, hop_us};

/// The pace of a hop: four times slower than real time, so that a slow link looks slow.
const HOP_MS_PER_US: f64 = 0.004;
/// The limits of the screen time that a hop asks for.
const HOP_MS_MIN: f64 = 500.0;
const HOP_MS_MAX: f64 = 1200.0;
/// How many times longer a hop takes in an episode. `for_episode` starts with the default, and adjusts it within the limits.
const SLOWDOWN_DEFAULT: f64 = 1.8;
const SLOWDOWN_MIN: f64 = 0.4;
const SLOWDOWN_MAX: f64 = 4.0;
/// An episode lasts long enough to read its sentence, and no longer than a visitor waits.
const EPISODE_MS_MIN: f64 = 4_000.0;
const EPISODE_MS_MAX: f64 = 10_500.0;
/// The most screen time for a span without hops.
const SILENCE_MS_MAX: f64 = 500.0;
/// The pace of a short silence, of a busy run, and of what is not simulated yet: half the speed of real time.
const EVEN_MS_PER_US: f64 = 0.002;
/// A run is busy while it has more than this many hops within [`BUSY_WINDOW_US`].
const BUSY_HOPS: usize = 200;
const BUSY_WINDOW_US: u64 = 4_000_000;
/// The constant pace of live traffic: a third of the speed of real time.
const STEADY_MS_PER_US: f64 = 0.003;

/// A mapping between simulated time and screen time, for one run or for two that share a cursor (the playback position).
///
/// Screen time is in milliseconds since the start of the run, at normal speed.
#[derive(Clone, Debug, Default)]
pub struct Pacing {
    /// The spans of constant pace, in order and without gaps, from 0. Time passes evenly after the last one.
    segments: Vec<Segment>,
    /// How many of `segments` are *final*: records that are read later can't change them. The rest are provisional.
    final_count: usize,
    /// The last final segment, as it was before provisional time was added to it.
    last_final: Segment,
    /// The hops in flight at the end of the final segments. A hop is left out if another one [covers](Hop::covers) it, so each
    /// ends later than the one before, and has a faster pace.
    in_flight: Vec<Hop>,
    /// When the most recent hops began, the oldest first.
    recent_hops_us: VecDeque<u64>,
    /// For each run, the last record that was read.
    last_read: Vec<Option<Record>>,
    /// Maps the second run's time to the cursor.
    alignment: Alignment,
    /// Whether the run is live traffic, whose pace is constant, so that more lag looks slower.
    is_steady: bool,

    /// The span of the episode. Empty if there is none.
    episode_us: Range<u64>,
    /// How many times longer the episode's hops take.
    slowdown: f64,
    /// The spans of the episode that have a pace of their own, and how many of them have begun.
    holds: Vec<Hold>,
    holds_begun: usize,
    episode_filter: EpisodeFilter,
}

/// A span of constant pace. It begins where the previous one ends.
#[derive(Clone, Copy, Debug, Default)]
struct Segment {
    end_us: u64,
    end_ms: f64,
    ms_per_us: f64,
}

/// A hop, and the pace that it asks for until it ends.
#[derive(Clone, Copy, Debug)]
struct Hop {
    end_us: u64,
    ms_per_us: f64,
}

impl Pacing {
    /// Returns the pacing of a run, as far as it is simulated.
    pub fn new(run: &dyn Run) -> Self {
        let mut pacing = Pacing::default();
        pacing.update(&[run]);
        pacing
    }

    /// Returns a pacing for two runs with this alignment. It has not read their records yet.
    pub fn aligned(alignment: Alignment) -> Self {
        Pacing {
            alignment,
            ..Pacing::default()
        }
    }

    /// Returns the pacing of a whole run, in which the episode between two times is slow enough to follow.
    pub fn for_episode(run: &dyn Run, from: SimTime, until: SimTime) -> Self {
        // An episode that ends in a timeout has little to show.
        let ends_in_timeout = run.records().iter().any(|record| match record.kind {
            Kind::Ended { outcome, .. } => record.at == until && outcome == Outcome::Unknown,
            _ => false,
        });
        let length_ms_max = if ends_in_timeout {
            EPISODE_MS_MIN
        } else {
            EPISODE_MS_MAX
        };
        let mut holds = holds(run);
        holds.retain(|hold| (from.0..until.0).contains(&hold.span_us.start));
        // The slowdown is corrected until the length is within its limits. Silence does not scale, so one correction may not be
        // enough.
        let (mut slowdown, mut pacing) = (SLOWDOWN_DEFAULT, Pacing::default());
        for _ in 0..4 {
            pacing = Pacing {
                episode_us: from.0..until.0,
                slowdown,
                holds: holds.clone(),
                ..Pacing::default()
            };
            pacing.update(&[run]);
            let duration_ms = |span_us: &Range<u64>| {
                pacing.screen_ms(until.min(SimTime(span_us.end)))
                    - pacing.screen_ms(SimTime(span_us.start))
            };
            // The holds don't count towards the length, or they would rush the payment.
            let holds_ms: f64 = holds.iter().map(|hold| duration_ms(&hold.span_us)).sum();
            let length_ms = (duration_ms(&pacing.episode_us) - holds_ms).max(1.0);
            let correction = length_ms.clamp(EPISODE_MS_MIN, length_ms_max) / length_ms;
            if (correction - 1.0).abs() < 0.01 {
                break;
            }
            slowdown = (slowdown * correction).clamp(SLOWDOWN_MIN, SLOWDOWN_MAX);
        }
        pacing
    }

    /// Whether this pacing was made [for an episode](Self::for_episode).
    pub fn has_episode(&self) -> bool {
        !self.episode_us.is_empty()
    }

    /// Reads the records that are new since the last call. If the runs are not those of the last call, it starts over.
    pub fn update(&mut self, runs: &[&dyn Run]) {
        self.is_steady =
            matches!(runs, [run] if DisplayOptions::for_scenario(run.scenario()).constant_speed);
        if self.is_steady {
            return;
        }
        let is_same_run = |(run, last): (&&dyn Run, &Option<Record>)| {
            last.is_none_or(|last| run.records().get(last.seq.index()) == Some(&last))
        };
        if runs.len() != self.last_read.len() || !runs.iter().zip(&self.last_read).all(is_same_run)
        {
            *self = Pacing {
                last_read: vec![None; runs.len()],
                episode_us: self.episode_us.clone(),
                slowdown: self.slowdown,
                holds: std::mem::take(&mut self.holds),
                ..Pacing::aligned(std::mem::take(&mut self.alignment))
            };
        }
        // Undoes the provisional end of the last call.
        self.segments.truncate(self.final_count.saturating_sub(1));
        self.segments
            .extend((self.final_count > 0).then_some(self.last_final));

        while let Some((run, record)) = self.next_record(runs) {
            self.last_read[run] = Some(*record);
            let sent_us = self.cursor_at(run, record.at).0;
            self.begin_holds(sent_us);
            let mut flight_us = hop_us(record, runs[run].scenario());
            if self.episode_us.contains(&record.at.0) {
                flight_us = self.episode_filter.adjust_hop(record, flight_us);
            }
            if let Some(flight_us) = flight_us {
                let end_us = self.cursor_at(run, record.at.after_us(flight_us)).0;
                let span_us = sent_us..end_us.max(sent_us + 1);
                self.add_hop(span_us, flight_us, BUSY_HOPS * runs.len());
            }
        }
        (self.final_count, self.last_final) = (self.segments.len(), self.last_segment());

        // The rest is provisional, until more records are known.
        let known_us = runs.iter().enumerate().map(|(index, run)| {
            let known_until = match run.ended() {
                Some((_, end)) => end,
                None => run.records().last().map_or(SimTime::ZERO, |last| last.at),
            };
            self.cursor_at(index, known_until).0
        });
        let in_flight = self.in_flight.clone();
        let last_arrival_us = in_flight.last().map_or(0, |hop| hop.end_us);
        let until_us = known_us.fold(last_arrival_us, u64::max);
        self.extend_to(until_us);
        self.in_flight = in_flight;
    }

    /// Returns the screen time of a simulated time.
    pub fn screen_ms(&self, at: SimTime) -> f64 {
        let index = self
            .segments
            .partition_point(|segment| segment.end_us <= at.0);
        let (previous, ms_per_us) = self.previous_and_pace(index);
        previous.end_ms + (at.0 - previous.end_us) as f64 * ms_per_us
    }

    /// Returns the simulated time at a screen time.
    pub fn time_at(&self, screen_ms: f64) -> SimTime {
        let index = self
            .segments
            .partition_point(|segment| segment.end_ms <= screen_ms);
        let (previous, ms_per_us) = self.previous_and_pace(index);
        // Without the small addition, rounding could turn the screen time of a microsecond into the microsecond before it.
        let offset_us = (screen_ms - previous.end_ms) / ms_per_us + 0.001;
        SimTime(previous.end_us.saturating_add(offset_us as u64))
    }

    /// Returns the times after `at` at which the pace changes, in order.
    pub fn changes_after(&self, at: SimTime) -> impl Iterator<Item = SimTime> {
        let index = self
            .segments
            .partition_point(|segment| segment.end_us <= at.0);
        self.segments[index..]
            .iter()
            .map(|segment| SimTime(segment.end_us))
    }

    /// Returns the cursor position at a time of the run with this index.
    pub(super) fn cursor_at(&self, run: usize, at: SimTime) -> SimTime {
        match run {
            0 => at,
            _ => self.alignment.cursor_at(at),
        }
    }

    /// Returns the segment before the one with this index, and the pace after it.
    fn previous_and_pace(&self, index: usize) -> (Segment, f64) {
        let previous = self.segments[..index].last().copied().unwrap_or_default();
        match self.segments.get(index) {
            Some(segment) => (previous, segment.ms_per_us),
            None if self.is_steady => (previous, STEADY_MS_PER_US),
            None => (previous, EVEN_MS_PER_US),
        }
    }

    fn last_segment(&self) -> Segment {
        self.segments.last().copied().unwrap_or_default()
    }

    /// Returns the earliest unread record, and the index of its run. Returns `None` if a run may still get an earlier one.
    fn next_record<'a>(&self, runs: &[&'a dyn Run]) -> Option<(usize, &'a Record)> {
        let mut earliest: Option<(usize, &Record, SimTime)> = None;
        for (index, run) in runs.iter().enumerate() {
            let next = self.last_read[index].map_or(0, |last| last.seq.index() + 1);
            match run.records().get(next) {
                Some(record) => {
                    let at = self.cursor_at(index, record.at);
                    if earliest.is_none_or(|(.., earliest_at)| at < earliest_at) {
                        earliest = Some((index, record, at));
                    }
                }
                None if run.ended().is_none() => return None,
                None => {}
            }
        }
        earliest.map(|(index, record, _)| (index, record))
    }

    /// Adds a hop between two cursor positions. It takes `flight_us` by the clock of its own run.
    fn add_hop(&mut self, span_us: Range<u64>, flight_us: u64, busy_hops: usize) {
        let (sent_us, end_us) = (span_us.start, span_us.end);
        self.extend_to(sent_us);
        self.recent_hops_us.push_back(sent_us);
        let is_full = self.recent_hops_us.len() > busy_hops;
        let oldest_us = is_full.then(|| self.recent_hops_us.pop_front()).flatten();
        let is_busy = oldest_us.is_some_and(|oldest_us| sent_us - oldest_us < BUSY_WINDOW_US);

        let length_us = (end_us - sent_us) as f64;
        let mut wanted_ms = (flight_us as f64 * HOP_MS_PER_US).clamp(HOP_MS_MIN, HOP_MS_MAX);
        if self.episode_us.contains(&sent_us) {
            wanted_ms *= self.slowdown;
        }
        let ms_per_us = if is_busy {
            EVEN_MS_PER_US.min(HOP_MS_MAX / length_us)
        } else {
            wanted_ms / length_us
        };
        self.insert_in_flight(Hop { end_us, ms_per_us });
    }

    /// Treats the holds that begin up to a cursor position as hops.
    fn begin_holds(&mut self, until_us: u64) {
        while let Some(Hold { span_us, ms_per_us }) = self.holds.get(self.holds_begun).cloned()
            && span_us.start <= until_us
        {
            self.holds_begun += 1;
            self.extend_to(span_us.start);
            let end_us = span_us.end;
            self.insert_in_flight(Hop { end_us, ms_per_us });
        }
    }

    fn insert_in_flight(&mut self, hop: Hop) {
        if !self.in_flight.iter().any(|other| other.covers(hop)) {
            self.in_flight.retain(|other| !hop.covers(*other));
            let index = self
                .in_flight
                .partition_point(|other| other.end_us < hop.end_us);
            self.in_flight.insert(index, hop);
        }
    }

    /// Adds segments up to a cursor position. The slowest hop in flight sets the pace.
    fn extend_to(&mut self, until_us: u64) {
        while let Some(hop) = self.in_flight.first().copied() {
            self.push_segment(hop.end_us.min(until_us), hop.ms_per_us);
            if hop.end_us > until_us {
                return;
            }
            self.in_flight.remove(0);
        }
        let silence_us = until_us.saturating_sub(self.last_segment().end_us) as f64;
        self.push_segment(until_us, EVEN_MS_PER_US.min(SILENCE_MS_MAX / silence_us));
    }

    fn push_segment(&mut self, end_us: u64, ms_per_us: f64) {
        let last = self.last_segment();
        if end_us <= last.end_us {
            return;
        }
        if last.ms_per_us == ms_per_us {
            self.segments.pop();
        }
        self.segments.push(Segment {
            end_us,
            end_ms: last.end_ms + (end_us - last.end_us) as f64 * ms_per_us,
            ms_per_us,
        });
    }
}

impl Hop {
    /// Whether `other` asks for nothing more: it ends no later, and is no slower.
    fn covers(self, other: Hop) -> bool {
        self.end_us >= other.end_us && self.ms_per_us >= other.ms_per_us
    }
}
