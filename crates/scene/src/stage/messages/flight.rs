//! Builds the [`Flight`] of one message from the record that sent it: the shape, text and colour of its chip, and its path.
//!
//! A *chip* is the small badge that moves along a wire of the stage. `focus` is what takes part in the highlighted violation.
//! A chip rides on its wire, or in a *lane* beside it to pass another one. `held` is what a replica holds for a key: a value, its
//! version, and the write that made it.

use narration::Wording;
use replication::primitives::ids::{Held, KeyId, Place, WriteId};
use replication::scenario::{ClientPlan, ClientWorkload};
use replication::trace::{Kind, MessageKind, Record, Seq};
use run_index::{Message, Moment, Participants, Refusal, Trip, is_chatter, is_election_message};
use text::language::joined;
use text::tr;

use super::chips::{ChipShape, Flight, half_size, tone};
use super::paths::{chip_path, choose_lane};
use crate::appearance::Appearance;
use crate::shapes::geometry::{Curve, Point};
use crate::shapes::label::{Face, fit, width};
use crate::stage::layout::{Layout, Sizes, is_phone};

/// The width to which a long text on a chip is shortened, as a multiple of its font size.
const TEXT_WIDTH_EM: f64 = 8.0;
/// A text up to this width is only slightly too long, and stays whole.
const WHOLE_TEXT_WIDTH_EM: f64 = 10.0;
/// With more replicas than this, a message that goes to or from each of them is drawn as a dot.
const FULL_CHIPS_MAX: usize = 5;
/// The size of such a dot, relative to a chip.
const DOT_SCALE: f64 = 0.62;
/// The recursion depth of [`choose_lane`].
const LANE_DEPTH: u8 = 3;
/// How many records to look back for the values of an answer. One step of the simulation never makes more.
const LOOK_BACK_MAX: usize = 80;

/// Returns the flight of the message that record `seq` sent, or `None` if it is not drawn.
pub(super) fn build_flight(
    moment: &Moment<'_>,
    layout: &Layout,
    focus: &Participants,
    seq: Seq,
) -> Option<Flight> {
    let (record, message) = moment.message(seq)?;
    if moment.hides_message(&message) {
        return None;
    }
    let (from, to) = layout.endpoints(&message)?;
    let (wire, sizes) = (layout.route(from, to)?, &layout.sizes);
    let refusal = moment.refusal(record);
    let shape = match refusal {
        Some(_) => ChipShape::Refusal,
        // A new leader's first log entry is a no-op. Unless the scenario is about comparing logs, it is drawn like a heartbeat.
        None if message.carries_no_op() && !layout.spec.compares_logs => ChipShape::Heartbeat,
        None => chip_shape(&message, moment.polls_lag()),
    };

    let mut write = moment.carried_write(&message);
    let mut hue = write.map(|write| moment.hue(write));
    let text = if shape == ChipShape::Answer {
        // An answer stands for the newest write among its values, in the colour that this value had at the replica.
        let values = answer_values(moment, record, &message);
        let newest = values.iter().max_by_key(|(_, held)| held.write);
        write = newest.and_then(|(_, held)| held.write);
        hue = newest.and_then(|(key, held)| moment.hue_of_answer(*key, *held, seq.index()));
        let label = |(key, held): &(KeyId, Held)| moment.value_label(*key, held.value);
        let labels: Vec<String> = values.iter().map(label).collect();
        joined(&labels, &|one, next| tr!("{one} · {next}"))
    } else {
        chip_text(moment, shape, write, refusal)
    };
    let aria = aria_label(moment, shape, write, &text, &message);

    // In a crowd, only the first message that proves the violation keeps its full chip.
    let is_dot =
        is_in_crowd(moment, layout, &message, shape) && !is_first_evidence(moment, focus, seq);
    let (text, radius) = if is_dot {
        (String::new(), DOT_SCALE * sizes.chip_r)
    } else {
        (shorten(&text, wire, sizes), sizes.chip_r)
    };
    let (half_width, half_height) = half_size(shape, &text, radius, sizes.small_font);
    // Heartbeats and dots are too small to cover anything, so they stay on the wire: in lane 0.
    let lane = if is_dot || is_chatter(message.kind, moment.polls_lag()) {
        0.0
    } else {
        choose_lane(moment, layout, (record, &message), LANE_DEPTH)
    };
    let is_blamed = focus.involves_message(seq, message.carries.op, [from, to]);
    Some(Flight {
        seq,
        from,
        to,
        curve: chip_path(layout, &message, Point::new(half_width, half_height), lane)?,
        trip: Trip::new(moment, record, &message),
        shape,
        write,
        hue,
        tone: tone(shape, is_blamed),
        extra_entries: message.carries.entries.saturating_sub(1),
        aria,
        text,
        text_size: sizes.small_font,
        half_width,
        half_height,
        is_dot,
        is_blamed,
    })
}

/// Returns the text on any chip but an answer.
fn chip_text(
    moment: &Moment<'_>,
    shape: ChipShape,
    write: Option<WriteId>,
    refusal: Option<Refusal>,
) -> String {
    match (shape, write) {
        (ChipShape::Request, Some(write)) => moment.request_label(write),
        (ChipShape::Replicate | ChipShape::Hint | ChipShape::Handoff, Some(write)) => {
            moment.result_label(write)
        }
        (ChipShape::Snapshot, _) => tr!(context: "on a message", "all").to_owned(),
        (ChipShape::NoOp, _) => tr!(context: "on a message", "I lead").to_owned(),
        (ChipShape::Repair, _) => tr!(context: "on a message", "repair").to_owned(),
        (ChipShape::Compare, _) => tr!(context: "on a message", "compare").to_owned(),
        _ => match refusal {
            // The coordinator may not be drawn, and then only its message can give the reason.
            Some(Refusal::NoQuorum) => tr!(context: "on a message", "no: too few").to_owned(),
            Some(_) => tr!(context: "on a message", "no").to_owned(),
            None => String::new(),
        },
    }
}

/// Shortens a text to fit on a chip. On a long wire, a chip may be up to twice as wide as usual.
fn shorten(text: &str, wire: Curve, sizes: &Sizes) -> String {
    let em = sizes.small_font;
    let stays_whole = width(text, Face::Title, em) <= WHOLE_TEXT_WIDTH_EM * em;
    let usual_em = if stays_whole {
        WHOLE_TEXT_WIDTH_EM
    } else {
        TEXT_WIDTH_EM
    };
    let usual_w = usual_em * em;
    let wire_w = wire.from.distance(wire.to) - 2.0 * sizes.chip_r;
    let available_w = wire_w.min(2.0 * TEXT_WIDTH_EM * em).max(usual_w);
    fit(text, Face::Title, em, available_w)
}

/// Whether a message is one of many alike, on a stage that has no room for all their chips.
fn is_in_crowd(moment: &Moment<'_>, layout: &Layout, message: &Message, shape: ChipShape) -> bool {
    let spec = &layout.spec;
    let is_one_of_many = match shape {
        ChipShape::Replicate | ChipShape::AckCheck | ChipShape::Repair => true,
        ChipShape::Compare if spec.replicas > FULL_CHIPS_MAX => true,
        _ if matches!(message.kind, MessageKind::Fetch | MessageKind::Fetched) => true,
        _ => moment.display.failover_steps && is_election_message(message),
    };
    // Without a leader, each client with random requests keeps a wire to every replica busy.
    let is_busy = |client: &&ClientPlan| {
        moment.is_leaderless() && matches!(client.workload, ClientWorkload::Random { .. })
    };
    let busy_clients = moment.run.scenario().clients.iter().filter(is_busy).count();
    // On a phone, the wires of two clients without a leader form a dense mesh.
    let is_dense_mesh = spec.is_leaderless
        && !spec.has_long_wires
        && spec.clients > 1
        && is_phone(layout.stage.w)
        && (spec.replicas > 3 || spec.has_long_values);
    is_one_of_many && (is_dense_mesh || spec.replicas * busy_clients.max(1) > FULL_CHIPS_MAX)
}

/// Whether a message is the first one in flight among the evidence of the highlighted violation.
fn is_first_evidence(moment: &Moment<'_>, focus: &Participants, seq: Seq) -> bool {
    let is_in_flight = |sent: &&Seq| moment.in_flight().contains(sent);
    focus.evidence.iter().find(is_in_flight) == Some(&seq)
}

/// Returns the shape for a message. If clients poll the replicas' lag, their questions and the replies look like heartbeats.
fn chip_shape(message: &Message, polls_lag: bool) -> ChipShape {
    match message.kind {
        MessageKind::Write => ChipShape::Request,
        MessageKind::Read | MessageKind::Fetch => ChipShape::ReadRequest,
        MessageKind::Done => ChipShape::Done,
        MessageKind::Answer | MessageKind::Fetched => ChipShape::Answer,
        MessageKind::Ask if polls_lag => ChipShape::Heartbeat,
        MessageKind::Told if polls_lag => ChipShape::HeartbeatReply,
        MessageKind::Told => ChipShape::Reply,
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
        MessageKind::Ack if message.carries.upto.is_none() => ChipShape::Reply,
        MessageKind::Ack
        | MessageKind::Stored
        | MessageKind::Hinted
        | MessageKind::HandedOff
        | MessageKind::Repaired
        | MessageKind::Certified
        | MessageKind::Replicated => ChipShape::AckCheck,
        MessageKind::Heartbeat | MessageKind::Ping => ChipShape::Heartbeat,
        MessageKind::Alive | MessageKind::Pong => ChipShape::HeartbeatReply,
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

/// Returns the values in an answer: those that its sender looked up for this read just before.
fn answer_values(moment: &Moment<'_>, record: &Record, message: &Message) -> Vec<(KeyId, Held)> {
    let Some(read) = message.carries.op else {
        return Vec::new();
    };
    let earlier = moment.run.records()[..record.seq.index()].iter().rev();
    let simultaneous = earlier
        .take(LOOK_BACK_MAX)
        .take_while(|earlier| earlier.at == record.at);
    let lookups = simultaneous.filter_map(|record| match record.kind {
        Kind::Served {
            node,
            op,
            key,
            held,
            ..
        } if op == read && Place::Node(node) == message.from => Some((key, held)),
        _ => None,
    });
    let mut values: Vec<(KeyId, Held)> = lookups.collect();
    values.reverse();
    // A replica answers a read of several keys one by one.
    if message.kind == MessageKind::Fetched {
        values.retain(|(_, held)| held.write == message.carries.write);
        values.truncate(1);
    }
    if values.is_empty() {
        // A coordinator passes on what others looked up.
        let write = message.carries.write;
        let indexed = write.and_then(|write| moment.index.writes.get(write));
        let held = Held {
            version: None,
            value: indexed.and_then(|write| write.value).unwrap_or_default(),
            write,
        };
        values.push((indexed.map_or(KeyId(0), |write| write.key), held));
    }
    values
}

/// Returns what a screen reader says for a message.
fn aria_label(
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
        ChipShape::HeartbeatReply => tr!(context: "a message", "Sign of life").to_owned(),
        ChipShape::Heartbeat if message.kind == MessageKind::Ask => {
            tr!(context: "a message", "Question").to_owned()
        }
        ChipShape::Heartbeat => tr!(context: "a message", "Heartbeat").to_owned(),
        ChipShape::VoteRequest => tr!(context: "a message", "Request for a vote").to_owned(),
        ChipShape::Vote => tr!(context: "a message", "Vote").to_owned(),
        ChipShape::Appoint => tr!(context: "a message", "Appointment as leader").to_owned(),
        ChipShape::Ask => tr!(context: "a message", "Question").to_owned(),
        ChipShape::Reply => tr!(context: "a message", "Reply").to_owned(),
    };
    let (from, to) = (
        moment.place_name(message.from),
        moment.place_name(message.to),
    );
    tr!("{what}, from {from} to {to}")
}
