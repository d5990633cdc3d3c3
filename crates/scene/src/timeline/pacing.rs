//! Pacing: how much time on the screen each stretch of model time gets.
//!
//! A *hop* is the flight of a message that matters. Each hop gets enough time to be seen, however short it is, and hops
//! that overlap share their time. Silence is hurried through. In a busy run nobody can follow single hops, so time
//! passes evenly there.
//!
//! The result is a piecewise linear function. It only reads records, and each of them once.

use std::collections::VecDeque;
use std::ops::Range;

use replication::primitives::ids::{NodeId, OpId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::{Kind, MessageKind, Outcome, Record};
use run_index::{BEAT_US, DisplayOptions, Message, draws_proxy, is_chatter, is_cluster_change};

use super::Alignment;
use super::holds::{Hold, holds};

/// The least time that a hop is on the screen, in milliseconds.
const HOP_MS_MIN: f64 = 500.0;
/// The most time that a hop asks for, in milliseconds.
const HOP_MS_MAX: f64 = 1200.0;
/// Between these limits a hop is shown four times slower than it is, so that a slow link looks slow.
const HOP_MS_PER_US: f64 = 0.004;
/// How many times longer a hop takes in an episode of the playground: usually, at least and at most.
const SLOWDOWN: [f64; 3] = [1.8, 0.4, 4.0];
/// An episode lasts long enough to read its sentence, and no longer than a visitor waits. In milliseconds.
const EPISODE_MS: [f64; 2] = [4_000.0, 10_500.0];
/// The most time for a stretch without hops, in milliseconds.
const SILENCE_MS_MAX: f64 = 500.0;
/// The pace of a short silence, of a busy run, and of what is not known yet: half of real time.
const EVEN_MS_PER_US: f64 = 0.002;
/// A run is busy while it has more than this many hops within [`BUSY_US`].
const BUSY_HOPS: usize = 200;
const BUSY_US: u64 = 4_000_000;
/// The pace of live traffic: a third of real time.
const STEADY_MS_PER_US: f64 = 0.003;

/// A mapping between model time and screen time, for one run or for two that share a cursor.
///
/// Screen time is in milliseconds since the start of the run, at the usual speed.
#[derive(Clone, Debug, Default)]
pub struct Pacing {
    /// Stretches of constant pace, in order and without gaps, from 0. Time passes evenly after the last one.
    segments: Vec<Segment>,
    /// What later records can't change: the number of segments, and the last of them as it was then.
    settled: (usize, Segment),
    /// The hops that are on the wire at the end of the settled part, without those that ask for nothing more than
    /// another one does. So each ends later than the one before, and is faster.
    on_wire: Vec<Hop>,
    /// When the last hops began, the oldest first.
    recent_us: VecDeque<u64>,
    /// For each run: how many records were read, and the last of them.
    read: Vec<(usize, Option<Record>)>,
    /// Where the cursor is at each moment of the second run.
    alignment: Alignment,
    /// The stretch that is replayed slowly, in microseconds.
    replayed_us: Range<u64>,
    /// How many times longer its hops take.
    slowdown: f64,
    /// The stretches that have a pace of their own, and how many of them have begun.
    holds: Vec<Hold>,
    holds_begun: usize,
    /// Whether a link has healed in it so far, or a copy has restarted.
    is_repaired: bool,
    /// Whether a new leader has had no request yet. Nobody waits for the acknowledgements that it gets.
    is_leader_idle: bool,
    /// The messages in it so far, so that a repeated one gets no time.
    shown: Vec<MessageKey>,
    /// Whether it is live traffic, whose clock is steady, so that more lag looks slower.
    is_steady: bool,
}

/// What a message has in common with its retries: sender, receiver, kind, operation and write.
type MessageKey = (Place, Place, MessageKind, Option<OpId>, Option<WriteId>);

/// A stretch of constant pace, by its end.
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
    /// The pacing of a run, as far as it is known.
    pub fn of(run: &dyn Run) -> Self {
        let mut pacing = Pacing::default();
        pacing.update(&[run]);
        pacing
    }

    /// A pacing for two runs with this alignment. It has not read their records yet.
    pub fn aligned(alignment: Alignment) -> Self {
        Pacing {
            alignment,
            ..Pacing::default()
        }
    }

    /// The pacing of a whole run, in which the episode between two moments is slow enough to follow.
    pub fn of_episode(run: &dyn Run, from: SimTime, until: SimTime) -> Self {
        let ([mut slowdown, least, most], mut pacing) = (SLOWDOWN, Pacing::default());
        // A wait in vain has little to show.
        let times_out = run.records().iter().any(|record| {
            record.at == until
                && matches!(
                    record.kind,
                    Kind::Ended {
                        outcome: Outcome::Unknown,
                        ..
                    }
                )
        });
        let longest_ms = EPISODE_MS[usize::from(!times_out)];
        let mut holds = holds(run);
        holds.retain(|hold| (from.0..until.0).contains(&hold.span_us.start));
        // Silence does not scale with the hops, so one correction may not be enough.
        for _ in 0..4 {
            pacing = Pacing {
                replayed_us: from.0..until.0,
                slowdown,
                holds: holds.clone(),
                ..Pacing::default()
            };
            pacing.update(&[run]);
            let screen_ms = |span_us: &Range<u64>| {
                pacing.screen_ms(until.min(SimTime(span_us.end)))
                    - pacing.screen_ms(SimTime(span_us.start))
            };
            // The holds come on top, or they would rush the payment.
            let held_ms: f64 = holds.iter().map(|hold| screen_ms(&hold.span_us)).sum();
            let length_ms = (screen_ms(&pacing.replayed_us) - held_ms).max(1.0);
            let factor = length_ms.clamp(EPISODE_MS[0], longest_ms) / length_ms;
            if (factor - 1.0).abs() < 0.01 {
                break;
            }
            slowdown = (slowdown * factor).clamp(least, most);
        }
        pacing
    }

    /// Whether it was made [for an episode](Self::of_episode).
    pub fn has_episode(&self) -> bool {
        !self.replayed_us.is_empty()
    }

    /// Where the cursor is at a moment of the run with this number.
    pub(super) fn cursor(&self, run: usize, at: SimTime) -> SimTime {
        match run {
            0 => at,
            _ => self.alignment.cursor(at),
        }
    }

    /// Takes in the records that are new since the last call. If it is shown other runs, it starts again.
    pub fn update(&mut self, runs: &[&dyn Run]) {
        self.is_steady = matches!(runs, [run] if DisplayOptions::of(run.scenario()).steady_clock);
        if self.is_steady {
            return;
        }
        let is_same = |(run, (count, last)): (&&dyn Run, &(usize, Option<Record>))| {
            last.is_none() || run.records().get(count - 1) == last.as_ref()
        };
        if runs.len() != self.read.len() || !runs.iter().zip(&self.read).all(is_same) {
            *self = Pacing {
                replayed_us: self.replayed_us.clone(),
                slowdown: self.slowdown,
                holds: std::mem::take(&mut self.holds),
                ..Pacing::aligned(std::mem::take(&mut self.alignment))
            };
            self.read.resize(runs.len(), (0, None));
        }
        let (count, last) = self.settled;
        self.segments.truncate(count.saturating_sub(1));
        self.segments.extend((count > 0).then_some(last));
        while let Some((number, record)) = self.next_record(runs) {
            self.read[number] = (record.seq.index() + 1, Some(*record));
            self.begin_holds(self.cursor(number, record.at).0);
            if let Some(flight_us) = self.wanted_us(record, runs[number].scenario()) {
                let sent_us = self.cursor(number, record.at).0;
                let end_us = self.cursor(number, record.at.after_us(flight_us)).0;
                let span = (sent_us, end_us.max(sent_us + 1));
                self.add_hop(span, flight_us, BUSY_HOPS * runs.len());
            }
        }
        self.settled = (self.segments.len(), self.last());

        // The rest holds only until more records are known.
        let known_us = runs.iter().enumerate().map(|(number, run)| {
            let known = match run.ended() {
                Some((_, end)) => end,
                None => run.records().last().map_or(SimTime::ZERO, |last| last.at),
            };
            self.cursor(number, known).0
        });
        let on_wire = self.on_wire.clone();
        let landed_us = on_wire.last().map_or(0, |hop| hop.end_us);
        let until_us = known_us.fold(landed_us, u64::max);
        self.extend_to(until_us);
        self.on_wire = on_wire;
    }

    /// When a moment is on the screen.
    pub fn screen_ms(&self, at: SimTime) -> f64 {
        let next = self.segments.partition_point(|of| of.end_us <= at.0);
        let (start, ms_per_us) = self.segment(next);
        start.end_ms + (at.0 - start.end_us) as f64 * ms_per_us
    }

    /// The moment that is on the screen at a time.
    pub fn moment(&self, screen_ms: f64) -> SimTime {
        let next = self.segments.partition_point(|of| of.end_ms <= screen_ms);
        let (start, ms_per_us) = self.segment(next);
        // Without the small addition, rounding could turn the screen time of a moment into the moment before it.
        let within_us = (screen_ms - start.end_ms) / ms_per_us + 0.001;
        SimTime(start.end_us.saturating_add(within_us as u64))
    }

    /// The moments after `at` at which the pace changes, in order.
    pub fn changes_after(&self, at: SimTime) -> impl Iterator<Item = SimTime> {
        let next = self.segments.partition_point(|of| of.end_us <= at.0);
        self.segments[next..].iter().map(|of| SimTime(of.end_us))
    }

    /// The segment before the one with this number, and the pace after it.
    fn segment(&self, number: usize) -> (Segment, f64) {
        let before = number.checked_sub(1).map(|before| self.segments[before]);
        let own = self.segments.get(number);
        let ms_per_us = own.map_or(
            if self.is_steady {
                STEADY_MS_PER_US
            } else {
                EVEN_MS_PER_US
            },
            |own| own.ms_per_us,
        );
        (before.unwrap_or_default(), ms_per_us)
    }

    fn last(&self) -> Segment {
        self.segments.last().copied().unwrap_or_default()
    }

    /// The earliest record that was not read yet, and the number of its run. `None` if a run may still get an earlier
    /// one.
    fn next_record<'a>(&self, runs: &[&'a dyn Run]) -> Option<(usize, &'a Record)> {
        let mut earliest: Option<(usize, &Record, SimTime)> = None;
        for (number, run) in runs.iter().enumerate() {
            match run.records().get(self.read[number].0) {
                Some(record) => {
                    let at = self.cursor(number, record.at);
                    if earliest.is_none_or(|(.., other)| at < other) {
                        earliest = Some((number, record, at));
                    }
                }
                None if run.ended().is_none() => return None,
                None => {}
            }
        }
        earliest.map(|(number, record, _)| (number, record))
    }

    /// As [`hop_us`]. In an episode, a fault counts as a hop, while votes and repeated messages don't.
    fn wanted_us(&mut self, record: &Record, scenario: &Scenario) -> Option<u64> {
        let flight_us = hop_us(record, scenario);
        if !self.replayed_us.contains(&record.at.0) {
            return flight_us;
        }
        let Some(Message {
            from,
            to,
            kind,
            carries,
            ..
        }) = Message::of(record)
        else {
            if matches!(record.kind, Kind::Healed { .. } | Kind::Restarted { .. }) {
                self.shown.clear();
                self.is_repaired = true;
            }
            match record.kind {
                Kind::Promoted { .. } => self.is_leader_idle = true,
                Kind::Invoked { .. } => self.is_leader_idle = false,
                _ => {}
            }
            return flight_us.or((is_cluster_change(&record.kind)
                || matches!(record.kind, Kind::FellBack { .. }))
            .then_some(BEAT_US));
        };
        let key = (from, to, kind, carries.op, carries.write);
        let is_about_data = if kind == MessageKind::Ack {
            !self.is_leader_idle
        } else {
            carries.op.is_some() || carries.write.is_some()
        };
        // The stage leaves out what a new leader sends to the old one in vain.
        let is_hidden =
            (kind, to) == (MessageKind::Append, Place::Node(NodeId(0))) && !self.is_repaired;
        if is_hidden || !is_about_data || self.shown.contains(&key) {
            return None;
        }
        self.shown.push(key);
        flight_us
    }

    /// Adds a hop between two places of the cursor. It takes `flight_us` by the clock of its own run.
    fn add_hop(&mut self, (sent_us, end_us): (u64, u64), flight_us: u64, busy_hops: usize) {
        self.extend_to(sent_us);
        self.recent_us.push_back(sent_us);
        let is_full = self.recent_us.len() > busy_hops;
        let oldest_us = is_full.then(|| self.recent_us.pop_front()).flatten();
        let is_busy = oldest_us.is_some_and(|oldest_us| sent_us - oldest_us < BUSY_US);
        let length_us = (end_us - sent_us) as f64;
        let mut wanted_ms = (flight_us as f64 * HOP_MS_PER_US).clamp(HOP_MS_MIN, HOP_MS_MAX);
        if self.replayed_us.contains(&sent_us) {
            wanted_ms *= self.slowdown;
        }
        let hop = Hop {
            end_us,
            ms_per_us: if is_busy {
                EVEN_MS_PER_US.min(HOP_MS_MAX / length_us)
            } else {
                wanted_ms / length_us
            },
        };
        self.put_on_wire(hop);
    }

    /// Treats the holds that begin up to a place of the cursor as hops.
    fn begin_holds(&mut self, until_us: u64) {
        while let Some(Hold { span_us, ms_per_us }) = self.holds.get(self.holds_begun).cloned()
            && span_us.start <= until_us
        {
            self.holds_begun += 1;
            self.extend_to(span_us.start);
            let end_us = span_us.end;
            self.put_on_wire(Hop { end_us, ms_per_us });
        }
    }

    fn put_on_wire(&mut self, hop: Hop) {
        let covers = |a: &Hop, b: &Hop| a.end_us >= b.end_us && a.ms_per_us >= b.ms_per_us;
        if !self.on_wire.iter().any(|other| covers(other, &hop)) {
            self.on_wire.retain(|other| !covers(&hop, other));
            let place = self.on_wire.partition_point(|of| of.end_us < hop.end_us);
            self.on_wire.insert(place, hop);
        }
    }

    /// Adds segments up to a moment. The slowest hop on the wire sets the pace.
    fn extend_to(&mut self, until_us: u64) {
        while let Some(hop) = self.on_wire.first().copied() {
            self.push(hop.end_us.min(until_us), hop.ms_per_us);
            if hop.end_us > until_us {
                return;
            }
            self.on_wire.remove(0);
        }
        let silence_us = until_us.saturating_sub(self.last().end_us) as f64;
        self.push(until_us, EVEN_MS_PER_US.min(SILENCE_MS_MAX / silence_us));
    }

    fn push(&mut self, end_us: u64, ms_per_us: f64) {
        let last = self.last();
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

/// If a hop begins with a record: how long it is on the wire, in microseconds.
pub fn hop_us(record: &Record, scenario: &Scenario) -> Option<u64> {
    let flight_us = match record.kind {
        // A message that is held up arrives later than its sending said.
        Kind::Delayed { ends } => ends.0.saturating_sub(record.at.0),
        _ => {
            let message = Message::of(record)?;
            // Copies compare their data again and again. Only the answer that they differ matters.
            let is_routine = message.kind == MessageKind::Compare
                || is_chatter(message.kind, message.carries.op.is_none());
            if is_routine || !is_drawn(&message, scenario) {
                return None;
            }
            // A lost message goes only half of its way.
            message.flight_us / if message.lost { 2 } else { 1 }
        }
    };
    (flight_us > 0).then_some(flight_us)
}

/// Whether the stage shows a message. If it leaves out the proxy, it leaves out the way from a client to it too.
fn is_drawn(message: &Message, scenario: &Scenario) -> bool {
    let Some(proxy) = scenario.structure.proxy() else {
        return true;
    };
    let is_to_or_from_it = matches!(
        (message.from, message.to),
        (Place::Client(_), Place::Node(node)) | (Place::Node(node), Place::Client(_)) if node == proxy
    );
    !is_to_or_from_it || draws_proxy(scenario)
}
