//! Messages as slanted lines, and events at places as dots.

use replication::primitives::ids::Place;
use replication::trace::{Kept, Kind, MessageKind, Outcome, Seq};

use super::axis::{EARLIER_MAX, Window};
use super::parts::{EventDot, Slant};
use super::plan::Plan;
use crate::picture::geometry::Point;
use crate::picture::label;
use crate::picture::label::Face;
use crate::picture::tone::{Hue, Tone};
use crate::query::focus::Focus;
use crate::query::moment::Moment;
use crate::query::trip::{Trip, TripEnd};

/// The most messages that one diagram shows: those nearest to the cursor.
pub const LINES_MAX: usize = 400;

/// The most events that one diagram looks at for its dots: those nearest to the cursor.
const LOUD_MAX: usize = 1200;

/// Where a lost message ends, as a part of the way between two lanes.
const LOST_AT: f64 = 0.42;

/// The font size of a write's number.
pub const NUMBER_SIZE: f64 = 11.0;

/// How far a ring around evidence reaches, with some free space.
const RING: f64 = 8.0;

/// The smallest distance between two numbers on a lane.
const NUMBERS_APART: f64 = 24.0;

pub(super) fn lines(now: &Moment<'_>, plan: &Plan<'_>, focus: &Focus) -> Vec<Slant> {
    let records = now.run.records();
    let time = |seq: &Seq| records.get(seq.index()).map_or(0, |record| record.at.0);
    let sent = now.index.sent();
    let window = plan.axis.window();
    let begin = sent.partition_point(|seq| time(seq) < window.from_us);
    let end = sent.partition_point(|seq| time(seq) <= window.to_us);
    let cursor = sent.partition_point(|seq| time(seq) <= now.run.now().0);
    // A message that was sent before the window may arrive within it.
    let (begin, end) = around(cursor, begin.saturating_sub(EARLIER_MAX), end, LINES_MAX);
    let slant = |seq: &Seq| {
        let (record, message) = now.message(*seq)?;
        let trip = Trip::of(now, record, &message);
        let during = Window::new(record.at.0, trip.ends_us);
        if during.to_us < window.from_us {
            return None;
        }
        let from = plan.point(record.at.0, message.from)?;
        let to = plan.point(during.to_us, message.to)?;
        // A lost message ends half-way, and is drawn a little shorter. There may be a lane in the middle, which it
        // never reached.
        let part = match trip.end {
            TripEnd::Arrives => 1.0,
            TripEnd::Lost => LOST_AT,
            TripEnd::Dropped => trip.share(f64::INFINITY),
        };
        let to = Point::new(to.x, from.y + part * (to.y - from.y));
        let lost = trip.is_cut_short() && to.x <= plan.plot.right();
        let (from, to) = plan.clipped(from, to);
        let write = now.write_carried(&message);
        let is_request = matches!(
            (message.from, message.kind),
            (Place::Client(_), MessageKind::Write | MessageKind::Store)
        );
        let is_first = is_request && window.holds(record.at.0);
        Some(Slant {
            seq: *seq,
            during,
            from,
            to,
            write,
            hue: write.map(Hue::of),
            label: write.filter(|_| is_first).map(|write| {
                let number = now.number(write);
                let away = if to.y > from.y { -3.5 } else { 11.5 };
                // The number ends before the line and a possible ring around its start, but it does not cover the
                // lanes' names.
                let first = plan.plot.x + label::width(&number, Face::Value, NUMBER_SIZE);
                let at = Point::new((from.x - RING).max(first), from.y + away);
                (at, number)
            }),
            tone: match message.kind {
                MessageKind::Read | MessageKind::Fetch => Tone::Client,
                MessageKind::VoteRequest
                | MessageKind::Vote
                | MessageKind::Appoint
                | MessageKind::Inspect
                | MessageKind::Inspected => Tone::Leader,
                MessageKind::TooStale | MessageKind::PositionLost | MessageKind::Refused => {
                    Tone::Warn
                }
                _ => Tone::Muted,
            },
            reply: matches!(
                message.kind,
                MessageKind::Ack
                    | MessageKind::Stored
                    | MessageKind::Fetched
                    | MessageKind::Answer
                    | MessageKind::Done
                    | MessageKind::Told
                    | MessageKind::NotLeader
                    | MessageKind::TooStale
                    | MessageKind::PositionLost
                    | MessageKind::Refused
                    | MessageKind::Inspected
                    | MessageKind::Hinted
                    | MessageKind::HandedOff
                    | MessageKind::Repaired
                    | MessageKind::Replicated
                    | MessageKind::Certified
            ),
            lost,
            // A message that had not arrived yet is not to blame, so it keeps its colour.
            bad: focus.has(*seq, message.carries)
                && !matches!(
                    message.kind,
                    MessageKind::Append | MessageKind::Store | MessageKind::Replicate
                ),
        })
    };
    let mut lines: Vec<Slant> = sent[begin..end].iter().filter_map(slant).collect();
    thin_out(&mut lines);
    let room = LINES_MAX - lines.len();
    lines.extend(handovers(now, plan, focus).take(room));
    lines
}

/// Hand-overs between clients. They have no sending, so each has the record in which its receiver begins.
fn handovers(now: &Moment<'_>, plan: &Plan<'_>, focus: &Focus) -> impl Iterator<Item = Slant> {
    let window = plan.axis.window();
    let all = now.run.scenario().handovers().into_iter();
    all.filter_map(move |handover| {
        let (handed, seq) = (now.handed(handover)?, now.index.op(handover.to)?.invoked);
        let during = Window::new(handed.left_us, now.record(seq)?.at.0);
        if during.to_us < window.from_us || during.from_us > window.to_us {
            return None;
        }
        let (from, to) = plan.clipped(
            plan.point(during.from_us, Place::Client(handover.from.client))?,
            plan.point(during.to_us, Place::Client(handover.to.client))?,
        );
        Some(Slant {
            seq,
            during,
            from,
            to,
            write: None,
            hue: None,
            label: None,
            tone: Tone::Ink,
            reply: false,
            lost: false,
            bad: [handed.left, seq]
                .iter()
                .all(|it| focus.evidence.contains(it)),
        })
    })
}

/// Removes numbers that would overlap others.
fn thin_out(lines: &mut [Slant]) {
    let mut shown: Vec<Point> = Vec::new();
    for line in lines {
        let Some((at, _)) = line.label else { continue };
        let free = |other: &Point| other.y != at.y || (at.x - other.x).abs() >= NUMBERS_APART;
        if shown.iter().rev().take(24).all(free) {
            shown.push(at);
        } else {
            line.label = None;
        }
    }
}

/// At most `max` of `begin..end`, around the cursor. There are more before the cursor than after it.
pub(super) fn around(cursor: usize, begin: usize, end: usize, max: usize) -> (usize, usize) {
    let last = (cursor + max / 4).clamp(begin.min(end), end);
    let first = last.saturating_sub(max).max(begin.min(end));
    (first, end.min(first + max))
}

pub(super) fn dots(now: &Moment<'_>, plan: &Plan<'_>, focus: &Focus) -> Vec<EventDot> {
    let records = now.run.records();
    let time = |seq: &Seq| records.get(seq.index()).map_or(0, |record| record.at.0);
    let loud = now.index.loud();
    let window = plan.axis.window();
    let begin = loud.partition_point(|seq| time(seq) < window.from_us);
    let end = loud.partition_point(|seq| time(seq) <= window.to_us);
    let dot = |seq: &Seq| {
        let record = now.record(*seq)?;
        let bad = focus.evidence.contains(seq);
        let (place, tone, radius) = match record.kind {
            Kind::Ended { op, outcome } => {
                let tone = match outcome {
                    Outcome::Written { .. } => Tone::Ok,
                    _ => Tone::Warn,
                };
                (Place::Client(op.client), tone, 4.5)
            }
            Kind::Saw { op, .. } => (Place::Client(op.client), Tone::Follower, 3.5),
            Kind::Acknowledged { node, .. } => (Place::Node(node), Tone::Ok, 3.5),
            Kind::Promoted { node, .. } => (Place::Node(node), Tone::Leader, 5.0),
            Kind::Served { node, .. } if bad => (Place::Node(node), Tone::Bad, 4.5),
            Kind::Discarded { node, .. } => (Place::Node(node), Tone::Bad, 3.5),
            Kind::Conflict { node, kept, .. } => {
                let tone = match kept {
                    Kept::There | Kept::Came => Tone::Bad,
                    Kept::Both | Kept::Merged | Kept::Refused => Tone::Warn,
                };
                (Place::Node(node), tone, 4.5)
            }
            Kind::HintKept { node, .. } | Kind::TombstoneGone { node, .. } => {
                (Place::Node(node), Tone::Warn, 4.0)
            }
            Kind::HintGone { node, .. } => (Place::Node(node), Tone::Ok, 4.0),
            Kind::LeaseLost { node, .. } | Kind::Stopped { node, .. } => {
                (Place::Node(node), Tone::Warn, 4.5)
            }
            Kind::Installed { node, .. } => (Place::Node(node), Tone::Follower, 4.5),
            Kind::Restored { node, .. } => (Place::Node(node), Tone::Client, 5.0),
            Kind::Evicted { client, .. } => (Place::Client(client), Tone::Warn, 3.5),
            Kind::LetBack { client, .. } => (Place::Client(client), Tone::Ok, 3.5),
            _ => return None,
        };
        Some(EventDot {
            seq: *seq,
            at_us: record.at.0,
            at: plan.point(record.at.0, place)?,
            tone: if bad && tone != Tone::Ok {
                Tone::Bad
            } else {
                tone
            },
            radius: if bad { radius + 1.0 } else { radius },
        })
    };
    let cursor = loud.partition_point(|seq| time(seq) <= now.run.now().0);
    let (begin, end) = around(cursor, begin, end, LOUD_MAX);
    loud[begin..end].iter().filter_map(dot).collect()
}
