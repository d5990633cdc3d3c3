//! The messages on the wire: moving chips, and crosses where messages were lost.
//!
//! A flight is computed once from its record. Its position at any moment is one short formula. So it can be drawn
//! sixty times a second without asking the run anything.

mod chips;
pub mod legend;
pub(crate) mod underway;
mod ways;

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, Place, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use replication::scenario::Does;
use replication::trace::{Kind, MessageKind, Record, Seq};
use run_index::{Message, Moment, Participants, Refusal, Trip, is_chatter, is_of_election};
use text::language::joined;
use text::tr;

use crate::appearance::Appearance;
use crate::index::SceneIndex;
use crate::shapes::geometry::Point;
use crate::shapes::label::{Face, fit, width};
use crate::shapes::tone::Hue;
use crate::stage::Stage;
use crate::stage::layout::{Layout, is_phone};
use chips::{half_size, tone};

pub use chips::{ChipShape, Flight};

/// The widest text on a chip, as a multiple of its font size.
const TEXT_MAX: f64 = 8.0;

/// The same for a text that would only just not fit. It is better whole.
const WHOLE_MAX: f64 = 10.0;

/// Among more copies than this, a message that goes to or from each of them is a dot.
const WRITTEN_OUT_MAX: usize = 5;
/// How much smaller than a chip that is.
const DOT: f64 = 0.62;

/// A cross where a message was lost, for a short while of model time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LossMark {
    /// The record of the loss, which is its key.
    pub seq: Seq,
    /// Where the message was lost.
    pub at: Point,
    /// When it was lost, in microseconds of true time.
    pub since_us: u64,
    /// Until when it is shown.
    pub until_us: u64,
    /// The lost write's colour.
    pub hue: Option<Hue>,
    /// Whether the link is cut. Then the cross is at the cut.
    pub cut: bool,
}

/// How long a cross stays, in microseconds of model time.
pub const MARK_US: u64 = 150_000;

/// The most messages that are shown at once. If there are more, heartbeats and the oldest ones are left out.
pub const FLIGHTS_MAX: usize = 400;

/// The messages on the wire at the run's cursor, the oldest first. Heartbeats come before all others, so that they
/// cover nothing. Those that belong to the violation in focus come last.
///
/// `stage` gives the positions. It may be some frames old, because nothing on it moves.
pub fn flights(
    run: &dyn Run,
    index: &SceneIndex,
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    let moment = moment_on(stage, run, index);
    let mut shown: Vec<Seq> = moment.in_flight().to_vec();
    if shown.len() > FLIGHTS_MAX {
        let asks = moment.polls_lag();
        let is_beat = |seq: &Seq| {
            let message = moment.message(*seq);
            message.is_none_or(|(_, message)| is_chatter(message.kind, asks))
        };
        shown.retain(|seq| !is_beat(seq));
        shown.drain(..shown.len().saturating_sub(FLIGHTS_MAX));
    }
    flights_among(&moment, &shown, stage, focus)
}

/// The flights of only some messages. A message keeps its path, so the page only has to compute the messages that
/// were sent since the last frame.
///
/// `seqs` are the records of their sendings. Messages that have arrived in the meantime are included.
pub fn flights_of(
    run: &dyn Run,
    index: &SceneIndex,
    seqs: &[Seq],
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    flights_among(&moment_on(stage, run, index), seqs, stage, focus)
}

/// A number that changes whenever the messages that are under way may look different: after somebody has dropped or held one up.
pub fn looks_version(index: &SceneIndex) -> usize {
    index.messages.intervention_count()
}

/// What will happen on the wire.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Soon {
    /// The messages that will be sent, in order.
    pub sent: Vec<Seq>,
    /// The messages that will be received or lost, and when, in microseconds of true time.
    pub over: Vec<(Seq, u64)>,
}

/// What happens on the wire after the run's cursor and no later than `until`, as far as that is known.
pub fn soon(run: &dyn Run, index: &SceneIndex, until: SimTime) -> Soon {
    let moment = Moment::new(run, index);
    let ahead = &run.records()[moment.happened..moment.index.record_count()];
    let mut soon = Soon::default();
    for record in ahead.iter().take_while(|record| record.at <= until) {
        match (record.kind, record.cause) {
            (Kind::Sent { .. }, _) if soon.sent.len() < FLIGHTS_MAX => soon.sent.push(record.seq),
            (
                Kind::Delivered | Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped,
                Some(sent),
            ) => soon.over.push((sent, record.at.0)),
            _ => {}
        }
    }
    soon
}

/// The run at its cursor, with verdicts only if the stage has them.
fn moment_on<'a>(stage: &Stage, run: &'a dyn Run, index: &'a SceneIndex) -> Moment<'a> {
    let moment = Moment::new(run, index);
    let shows = moment.display.with_verdicts(stage.has_verdicts);
    moment.with_display(shows)
}

fn flights_among(
    moment: &Moment<'_>,
    seqs: &[Seq],
    stage: &Stage,
    focus: Option<&Violation>,
) -> Vec<Flight> {
    let focus = Participants::on(moment.run, focus);
    let flight = |seq: &Seq| flight(moment, &stage.layout, &focus, *seq);
    let mut flights: Vec<Flight> = seqs.iter().filter_map(flight).collect();
    sort_by_key(&mut flights, |flight| {
        (flight.layer().into(), flight.seq.0.into())
    });
    flights
}

/// Where a message is at a moment, in microseconds of true time.
///
/// Before it is sent, it is at the start of its path. After it has ended, it stays at the end.
pub fn position(flight: &Flight, t_us: f64) -> Point {
    flight.curve.at(flight.trip.share(t_us))
}

/// The crosses of messages that were lost within the last [`MARK_US`].
pub fn marks(run: &dyn Run, index: &SceneIndex, stage: &Stage) -> Vec<LossMark> {
    let moment = Moment::new(run, index);
    let losses = index.messages.losses();
    let before = losses.partition_point(|seq| seq.index() < moment.happened);
    let fresh = losses[..before].iter().rev().map_while(|seq| {
        let record = moment.record(*seq)?;
        (moment.now_us < record.at.0 + MARK_US).then_some(record)
    });
    let mark = |record: &Record| {
        let (sent, message) = moment.message(record.cause?)?;
        // Once a copy is back, its cross would seem to be about a newer message.
        let is_back = record.kind == Kind::Undelivered
            && moment
                .nodes()
                .iter()
                .any(|it| it.up && message.to == Place::Node(it.id));
        if is_back
            || is_chatter(message.kind, moment.polls_lag())
            || is_wire_working_again(&moment, record, &message)
        {
            return None;
        }
        let (share, cut) = match record.kind {
            Kind::Lost { cut } => (0.5, cut),
            Kind::Dropped => (
                Trip::of(&moment, sent, &message).share(f64::INFINITY),
                false,
            ),
            _ => (1.0, false),
        };
        let flight = flight(&moment, &stage.layout, &Participants::default(), sent.seq)?;
        let ends = (flight.from.min(flight.to), flight.from.max(flight.to));
        // Without its wire, a cross would float.
        if stage.wires.iter().all(|wire| (wire.from, wire.to) != ends) {
            return None;
        }
        let r = 0.6 * stage.chip_radius;
        let way = match record.kind {
            Kind::Lost { .. } => stage.layout.route(flight.from, flight.to)?,
            Kind::Dropped => flight.curve,
            // All that a copy misses over one wire leaves one cross.
            _ => ways::way(&stage.layout, &message, Point::new(r, r), 0.0)?,
        };
        Some(LossMark {
            seq: record.seq,
            at: way.at(share),
            since_us: record.at.0,
            until_us: record.at.0 + MARK_US,
            hue: moment
                .write_carried(&message)
                .map(|write| moment.hue(write)),
            cut,
        })
    };
    fresh.filter_map(mark).collect()
}

/// Whether the link on which a message was lost has healed since, or has brought the answer to a read. The message's cross
/// would then seem to say that the link is cut, or that the read has failed.
fn is_wire_working_again(moment: &Moment<'_>, loss: &Record, lost: &Message) -> bool {
    if loss.kind == (Kind::Lost { cut: true }) {
        let links = moment.run.links();
        let mut cuts = links.iter().filter(|link| link.cut);
        return !cuts.any(|link| (link.from, link.to) == (lost.from, lost.to));
    }
    let since = moment
        .recent_records()
        .take_while(|record| record.seq > loss.seq);
    since
        .filter_map(|record| moment.delivered(record))
        .any(|(_, message)| {
            matches!(message.kind, MessageKind::Answer | MessageKind::Fetched)
                && (message.to, message.from) == (lost.from, lost.to)
        })
}

/// The flight of the message that a record sent; `None` if it is not drawn.
fn flight(moment: &Moment<'_>, layout: &Layout, focus: &Participants, seq: Seq) -> Option<Flight> {
    let (record, message) = moment
        .message(seq)
        .filter(|(_, message)| !moment.hides_message(message))?;
    let (from, to) = layout.ends(&message)?;
    let wire = layout.route(from, to)?;
    let m = &layout.sizes;
    let refused = moment.refusal(record);
    let shape = match refused {
        Some(_) => ChipShape::Refusal,
        // Unless a story compares logs, a new leader's first entry matters only as a sign of life.
        None if message.carries_no_op() && !layout.cast.compares_logs => ChipShape::Heartbeat,
        None => shape(&message, moment.polls_lag()),
    };
    let mut write = moment.write_carried(&message);
    let mut hue = write.map(|write| moment.hue(write));
    let text = match (shape, write) {
        (ChipShape::Answer, _) => {
            let answered = answered(moment, record, &message);
            let newest = answered.iter().max_by_key(|(_, held)| held.write);
            write = newest.and_then(|(_, held)| held.write);
            // It keeps the colour that its copy had.
            hue = newest.and_then(|(key, held)| moment.hue_of_answer(*key, *held, seq.index()));
            let values = answered
                .iter()
                .map(|(key, held)| moment.value_label(*key, held.value));
            joined(&values.collect::<Vec<String>>(), &|one, next| {
                tr!("{one} · {next}")
            })
        }
        (ChipShape::Request, Some(write)) => moment.request_label(write),
        (ChipShape::Replicate | ChipShape::Hint | ChipShape::Handoff, Some(write)) => {
            moment.result_label(write)
        }
        (ChipShape::Snapshot, _) => tr!(context: "on a message", "all").to_owned(),
        (ChipShape::NoOp, _) => tr!(context: "on a message", "I lead").to_owned(),
        (ChipShape::Repair, _) => tr!(context: "on a message", "repair").to_owned(),
        (ChipShape::Compare, _) => tr!(context: "on a message", "compare").to_owned(),
        _ => refused.map_or("", refusal).to_owned(),
    };
    let aria = aria(moment, shape, write, &text, &message);
    // On a long wire, a chip may be longer.
    let room = (wire.from.distance(wire.to) - 2.0 * m.chip_r).min(2.0 * TEXT_MAX * m.small);
    let is_whole = width(&text, Face::Title, m.small) <= WHOLE_MAX * m.small;
    let room = room.max(if is_whole { WHOLE_MAX } else { TEXT_MAX } * m.small);
    let is_dot = is_dot(moment, layout, focus, (seq, &message), shape);
    let text = if is_dot {
        String::new()
    } else {
        fit(&text, Face::Title, m.small, room)
    };
    let (half_width, half_height) = half_size(
        shape,
        &text,
        if is_dot { DOT * m.chip_r } else { m.chip_r },
        m.small,
    );
    // Heartbeats and dots are too small to cover anything.
    let lane = if is_dot || is_chatter(message.kind, moment.polls_lag()) {
        0.0
    } else {
        ways::lane(moment, layout, (record, &message), 3)
    };
    let curve = ways::way(layout, &message, Point::new(half_width, half_height), lane)?;
    let bad = focus.blames(seq, message.carries.op, [from, to]);
    Some(Flight {
        seq,
        from,
        to,
        curve,
        trip: Trip::of(moment, record, &message),
        shape,
        write,
        hue,
        tone: tone(shape, bad),
        more: message.carries.entries.saturating_sub(1),
        aria,
        text,
        text_size: m.small,
        half_width,
        half_height,
        is_dot,
        bad,
    })
}

/// Whether a message is one of a crowd. The first one in the evidence of the violation in focus is the one that matters.
fn is_dot(
    moment: &Moment<'_>,
    layout: &Layout,
    focus: &Participants,
    (seq, message): (Seq, &Message),
    shape: ChipShape,
) -> bool {
    let is_one_of_many = matches!(
        shape,
        ChipShape::Replicate | ChipShape::AckCheck | ChipShape::Repair
    ) || matches!(message.kind, MessageKind::Fetch | MessageKind::Fetched)
        || moment.display.failover_steps && is_of_election(message)
        || shape == ChipShape::Compare && layout.cast.replicas > WRITTEN_OUT_MAX;
    let matters = || {
        focus
            .evidence
            .iter()
            .find(|sent| moment.in_flight().contains(sent))
            == Some(&seq)
    };
    // Without a leader, each person who never rests keeps a wire to every copy busy.
    let people = moment.run.scenario().clients.iter();
    let busy = people
        .filter(|person| moment.is_leaderless() && matches!(person.does, Does::Random { .. }));
    // On a phone, the wires of two people without a leader are a close net.
    let cast = &layout.cast;
    let is_net = cast.is_leaderless
        && !cast.has_long_wires
        && cast.clients > 1
        && is_phone(layout.stage.w)
        && (cast.replicas > 3 || cast.is_wordy);
    (is_net || cast.replicas * busy.count().max(1) > WRITTEN_OUT_MAX)
        && is_one_of_many
        && !matters()
}

fn shape(message: &Message, asks: bool) -> ChipShape {
    match message.kind {
        MessageKind::Write => ChipShape::Request,
        MessageKind::Read | MessageKind::Fetch => ChipShape::ReadRequest,
        MessageKind::Done => ChipShape::Done,
        MessageKind::Answer | MessageKind::Fetched => ChipShape::Answer,
        MessageKind::Ask if asks => ChipShape::Heartbeat,
        MessageKind::Told if asks => ChipShape::Pulse,
        MessageKind::Told => ChipShape::Told,
        MessageKind::NotLeader
        | MessageKind::TooStale
        | MessageKind::PositionLost
        | MessageKind::Refused => ChipShape::Refusal,
        MessageKind::Ask => ChipShape::Ask,
        // Without entries, it only asks where the logs diverge.
        MessageKind::Append if message.carries.entries == 0 => ChipShape::Ask,
        MessageKind::Append if message.carries_no_op() => ChipShape::NoOp,
        MessageKind::Certify if message.carries.write.is_none() => ChipShape::Ask,
        MessageKind::Append
        | MessageKind::Store
        | MessageKind::Replicate
        | MessageKind::Certify => ChipShape::Replicate,
        MessageKind::Snapshot => ChipShape::Snapshot,
        // Without a position it asks for entries, unless it is a refusal.
        MessageKind::Ack if message.carries.upto.is_none() => ChipShape::Told,
        MessageKind::Ack
        | MessageKind::Stored
        | MessageKind::Hinted
        | MessageKind::HandedOff
        | MessageKind::Repaired
        | MessageKind::Certified
        | MessageKind::Replicated => ChipShape::AckCheck,
        MessageKind::Heartbeat | MessageKind::Ping => ChipShape::Heartbeat,
        MessageKind::Alive | MessageKind::Pong => ChipShape::Pulse,
        MessageKind::VoteRequest => ChipShape::VoteRequest,
        MessageKind::Vote => ChipShape::Vote,
        MessageKind::Appoint => ChipShape::Appoint,
        MessageKind::Inspect => ChipShape::Inspect,
        MessageKind::Inspected => ChipShape::Inspected,
        MessageKind::Hint => ChipShape::Hint,
        MessageKind::Handoff => ChipShape::Handoff,
        MessageKind::Repair | MessageKind::Differ => ChipShape::Repair,
        MessageKind::Compare => ChipShape::Compare,
    }
}

/// The words on a refusal. A coordinator may not be drawn, and then only its message can give the reason.
fn refusal(refusal: Refusal) -> &'static str {
    match refusal {
        Refusal::NoQuorum => tr!(context: "on a message", "no: too few"),
        _ => tr!(context: "on a message", "no"),
    }
}

/// The values in an answer: those that its sender looked up for this read just before.
fn answered(moment: &Moment<'_>, record: &Record, message: &Message) -> Vec<(KeyId, Held)> {
    let Some(op) = message.carries.op else {
        return Vec::new();
    };
    let before = &moment.run.records()[..record.seq.index()];
    let looked_up = |record: &&Record| match (record.kind, message.from) {
        (Kind::Served { node, op: of, .. }, Place::Node(from)) => of == op && node == from,
        _ => false,
    };
    let same_moment = before
        .iter()
        .rev()
        .take(LOOK_BACK_MAX)
        .take_while(|earlier| earlier.at == record.at);
    let found = same_moment
        .filter(looked_up)
        .filter_map(|record| match record.kind {
            Kind::Served { key, held, .. } => Some((key, held)),
            _ => None,
        });
    let mut found: Vec<(KeyId, Held)> = found.collect();
    found.reverse();
    // A replica answers a read of several keys one by one.
    if message.kind == MessageKind::Fetched {
        found.retain(|(_, held)| held.write == message.carries.write);
        found.truncate(1);
    }
    if found.is_empty() {
        // A coordinator passes on what others looked up.
        let write = message.carries.write;
        let facts = write.and_then(|write| moment.index.writes.get(write));
        let value = facts.and_then(|facts| facts.value).unwrap_or_default();
        let version = None;
        found.push((
            facts.map_or(KeyId(0), |facts| facts.key),
            Held {
                version,
                value,
                write,
            },
        ));
    }
    found
}

fn aria(
    moment: &Moment<'_>,
    shape: ChipShape,
    write: Option<WriteId>,
    text: &str,
    message: &Message,
) -> String {
    let number = write
        .map(|write| format!(" {}", write.0))
        .unwrap_or_default();
    let what = match shape {
        ChipShape::Request | ChipShape::Replicate => match write {
            Some(WriteId(number)) => tr!(context: "a message", "Write {number}"),
            None => tr!(context: "a message", "Write").to_owned(),
        },
        ChipShape::NoOp => tr!("A new leader’s first entry, no write").to_owned(),
        ChipShape::AckCheck if write.is_none() => {
            tr!(context: "a message", "Acknowledgement").to_owned()
        }
        ChipShape::AckCheck => {
            tr!(context: "a message; the number brings its space", "Acknowledgement of write{number}")
        }
        ChipShape::Done => {
            tr!(context: "a message; the number brings its space", "“Done” for write{number}")
        }
        ChipShape::ReadRequest => tr!(context: "a message", "Read").to_owned(),
        ChipShape::Answer => tr!(context: "a message", "Answer {text}"),
        ChipShape::Refusal => tr!("Refusal: {text}"),
        ChipShape::Hint => {
            tr!(context: "a message; the number brings its space", "Hint with write{number}")
        }
        ChipShape::Handoff => {
            tr!(context: "a message; the number brings its space", "Hand-off of write{number}")
        }
        ChipShape::Repair => {
            tr!(context: "a message; the number brings its space", "Repair with write{number}")
        }
        ChipShape::Compare => tr!(context: "a message", "Comparison").to_owned(),
        ChipShape::Snapshot => tr!(context: "a message", "Snapshot").to_owned(),
        ChipShape::Inspect => tr!("“Which writes do you have?”").to_owned(),
        ChipShape::Inspected => tr!(context: "a message", "How far it is").to_owned(),
        ChipShape::Pulse => tr!(context: "a message", "Sign of life").to_owned(),
        ChipShape::Heartbeat if message.kind == MessageKind::Ask => {
            tr!(context: "a message", "Question").to_owned()
        }
        ChipShape::Heartbeat => tr!(context: "a message", "Heartbeat").to_owned(),
        ChipShape::VoteRequest => tr!(context: "a message", "Request for a vote").to_owned(),
        ChipShape::Vote => tr!(context: "a message", "Vote").to_owned(),
        ChipShape::Appoint => tr!(context: "a message", "Appointment as leader").to_owned(),
        ChipShape::Ask => tr!(context: "a message", "Question").to_owned(),
        ChipShape::Told => tr!(context: "a message", "Reply").to_owned(),
    };
    let (from, to) = (
        moment.place_name(message.from),
        moment.place_name(message.to),
    );
    tr!("{what}, from {from} to {to}")
}

/// How many records to look back for an answer's values. One step never makes more.
const LOOK_BACK_MAX: usize = 80;
