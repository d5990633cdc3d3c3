//! Chips: the small badges that represent messages as they move along the wires of the stage, and the shapes that draw them.
//!
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. Each write has a colour (`Hue`),
//! and a `Tone` is a colour with a fixed meaning.

use replication::primitives::ids::{Place, WriteId};
use replication::trace::Seq;
use run_index::Trip;

use crate::shapes::geometry::{Curve, Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::{Hue, Tone};

/// How far the streak behind a moving chip reaches, as a multiple of half the chip's height.
const TRAIL_LENGTH: f64 = 5.0;

/// A message in flight: the appearance of its chip, its path and its timing.
#[derive(Clone, Debug, PartialEq)]
pub struct Flight {
    /// The record that sent the message, which identifies it in every frame.
    pub seq: Seq,
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// The path, in the direction of travel. A lost message goes only half of it.
    pub curve: Curve,
    /// The timing: where the message is on its path at each moment.
    pub trip: Trip,
    /// The kind of chip.
    pub shape: ChipShape,
    /// The write that the message carries, acknowledges or returns.
    pub write: Option<WriteId>,
    /// The colour of `write`.
    pub hue: Option<Hue>,
    /// The colour of the outline, where the write's colour does not decide it.
    pub tone: Tone,
    /// How many log entries the message carries besides the one whose value it shows. They are drawn as a stack.
    pub extra_entries: u16,
    /// The text on the chip, such as "$40". Empty for a chip with only a symbol.
    pub text: String,
    /// The font size of `text`, in pixels.
    pub text_size: f64,
    /// Half the chip's width.
    pub half_width: f64,
    /// Half the chip's height.
    pub half_height: f64,
    /// Whether the chip is only a coloured dot, because there are many like it.
    pub is_dot: bool,
    /// Whether the message is part of the highlighted violation.
    pub is_blamed: bool,
    /// What a screen reader says: "Write 7, from Leader to F2".
    pub aria: String,
}

/// How a message is drawn. The class is [`ChipShape::class`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChipShape {
    /// A client's write: its value on its colour, with a bold outline.
    Request,
    /// A write on its way to a replica: its value on its colour.
    Replicate,
    /// A new leader's first entry, which changes nothing, on its way to a replica: a grey pill with “I lead”.
    NoOp,
    /// An acknowledgement by a replica: a green circle with a check mark.
    AckCheck,
    /// The "done" for a client: a hollow green circle with a check mark.
    Done,
    /// A request to read: a filled circle with a question mark.
    ReadRequest,
    /// The answer to a read: the value on its colour, outlined like a read.
    Answer,
    /// A heartbeat: a small dot.
    Heartbeat,
    /// A request for a vote: a hollow ballot box.
    VoteRequest,
    /// A vote: a ballot box with a check mark.
    Vote,
    /// The appointment of a leader: a ballot box with a crown.
    Appoint,
    /// The question who leads: a small hollow circle with a question mark.
    Ask,
    /// The reply to [`Ask`](Self::Ask): a small hollow pill.
    Reply,
    /// A refusal: a hollow pill with “no”.
    Refusal,
    /// A write that is kept for a replica that is away: its value in a box.
    Hint,
    /// A hint on its way to the replica that was away: its value in a box with an outline.
    Handoff,
    /// A write that a replica lacks: a pill in its colour with “repair”.
    Repair,
    /// The question whether a replica has the same data: a hollow pill with “compare”.
    Compare,
    /// All data at once: a filled square on two more.
    Snapshot,
    /// The question which writes a replica has: a hollow circle with a question mark, in the leader's colour.
    Inspect,
    /// The reply to [`Inspect`](Self::Inspect): a hollow circle with a check mark, in the leader's colour.
    Inspected,
    /// The reply to a heartbeat: a small hollow dot.
    HeartbeatReply,
}

impl ChipShape {
    /// Returns the CSS class.
    pub fn class(self) -> &'static str {
        match self {
            ChipShape::Request => "k-request",
            ChipShape::Replicate => "k-replicate",
            ChipShape::NoOp => "k-noop",
            ChipShape::AckCheck => "k-ack",
            ChipShape::Done => "k-done",
            ChipShape::ReadRequest => "k-read",
            ChipShape::Answer => "k-answer",
            ChipShape::Heartbeat => "k-heartbeat",
            ChipShape::VoteRequest => "k-vote-request",
            ChipShape::Vote => "k-vote",
            ChipShape::Appoint => "k-appoint",
            ChipShape::Ask => "k-ask",
            ChipShape::Reply => "k-told",
            ChipShape::Refusal => "k-refusal",
            ChipShape::Hint => "k-hint",
            ChipShape::Handoff => "k-handoff",
            ChipShape::Repair => "k-repair",
            ChipShape::Compare => "k-compare",
            ChipShape::Snapshot => "k-snapshot",
            ChipShape::Inspect => "k-inspect",
            ChipShape::Inspected => "k-inspected",
            ChipShape::HeartbeatReply => "k-pulse",
        }
    }
}

impl Flight {
    /// Whether another message looks the same, wherever it is.
    pub fn looks_like(&self, other: &Flight) -> bool {
        (self.shape, self.tone, self.hue, self.is_blamed)
            == (other.shape, other.tone, other.hue, other.is_blamed)
            && (self.extra_entries > 0) == (other.extra_entries > 0)
            && (self.half_width, self.half_height) == (other.half_width, other.half_height)
            && (&self.text, self.text_size) == (&other.text, other.text_size)
    }

    /// Returns the z-order: from 0 for dots, at the bottom, to 3 for the evidence of a violation, at the top.
    pub fn z_order(&self) -> u8 {
        let is_small =
            self.is_dot || matches!(self.shape, ChipShape::Heartbeat | ChipShape::HeartbeatReply);
        match (self.is_blamed, is_small) {
            (false, true) => 0,
            (false, false) => 1,
            (true, true) => 2,
            (true, false) => 3,
        }
    }

    /// Returns the CSS classes that give the chip its colours.
    pub fn class(&self) -> String {
        let hue = self.hue.map_or("v-none", Hue::class);
        let bad = if self.is_blamed { " bad" } else { "" };
        format!("{} {} {hue}{bad}", self.shape.class(), self.tone.class())
    }

    /// Returns the chip's shapes, centred on the origin and in drawing order. `radius` is the stage's
    /// [`chip_radius`](crate::stage::Stage::chip_radius).
    pub fn shapes(&self, radius: f64) -> Vec<Shape> {
        let (w, h) = (self.half_width, self.half_height);
        let centre = Point::default();
        if self.is_dot {
            return vec![Shape::new("body", Form::Circle(centre, w))];
        }
        let body = Rect::around(centre, 2.0 * w, 2.0 * h);
        let mut shapes = Vec::new();
        let stacked_body = |offset: f64, corner_radius: f64| {
            let at = centre.moved(offset * radius, -offset * radius);
            let rect = Rect::around(at, 2.0 * w, 2.0 * h);
            Shape::new("body more", Form::Rect(rect, corner_radius))
        };
        match self.shape {
            ChipShape::Snapshot => {
                shapes.extend([
                    stacked_body(0.44, 0.25 * radius),
                    stacked_body(0.22, 0.25 * radius),
                ]);
                shapes.push(Shape::new("body", Form::Rect(body, 0.25 * radius)));
            }
            ChipShape::Request
            | ChipShape::Replicate
            | ChipShape::Answer
            | ChipShape::Refusal
            | ChipShape::Repair
            | ChipShape::Compare
            | ChipShape::NoOp => {
                shapes.extend((self.extra_entries > 0).then(|| stacked_body(0.3, h)));
                shapes.push(Shape::new("body", Form::Rect(body, h)));
            }
            ChipShape::Reply => {
                let pill = Rect::around(centre, 2.0 * w, 1.24 * h);
                shapes.push(Shape::new("body", Form::Rect(pill, 0.62 * h)));
            }
            ChipShape::VoteRequest
            | ChipShape::Vote
            | ChipShape::Appoint
            | ChipShape::Hint
            | ChipShape::Handoff => {
                shapes.push(Shape::new("body", Form::Rect(body, 0.22 * radius)));
            }
            _ => shapes.push(Shape::new("body", Form::Circle(centre, w))),
        }
        let label = |text: &str| {
            // Half pixels are exact in SVG and on a canvas. Other baselines are rounded differently in each, so the
            // text may jump by a pixel when time stops.
            let at = centre.moved(0.0, 0.5 * (0.72 * self.text_size).round());
            Shape::new(
                "f-title",
                Form::Text(at, TextAnchor::Middle, self.text_size, text.to_owned()),
            )
        };
        match self.shape {
            ChipShape::AckCheck | ChipShape::Done | ChipShape::Vote | ChipShape::Inspected => {
                shapes.push(Shape::path("glyph", glyphs::check(centre, w)));
            }
            ChipShape::Appoint => {
                let crown = glyphs::crown(Rect::around(centre, 1.15 * radius, 0.75 * radius));
                shapes.push(Shape::path("glyph filled", crown));
            }
            ChipShape::ReadRequest
            | ChipShape::Ask
            | ChipShape::VoteRequest
            | ChipShape::Inspect => shapes.push(label("?")),
            _ => {}
        }
        if !self.text.is_empty() {
            shapes.push(label(&self.text));
        }
        shapes
    }

    /// Returns the share of the path that the trail behind the chip covers. Minor messages have no trail, and return 0.
    pub fn trail_share(&self) -> f64 {
        let has_trail = matches!(
            self.shape,
            ChipShape::Request
                | ChipShape::Replicate
                | ChipShape::AckCheck
                | ChipShape::ReadRequest
                | ChipShape::Answer
                | ChipShape::Hint
                | ChipShape::Handoff
                | ChipShape::Repair
        );
        let path_length = self.curve.from.distance(self.curve.to).max(1.0);
        if has_trail {
            (self.half_width + TRAIL_LENGTH * self.half_height) / path_length
        } else {
            0.0
        }
    }

    /// Returns the SVG path of the trail when the chip has covered this `share` of its path, relative to the chip's centre.
    /// The CSS class is `trail`. `web/js/page/chips.js` draws the same.
    pub fn trail(&self, share: f64) -> String {
        let tail = (share - self.trail_share()).max(0.0);
        if tail >= share {
            return String::new();
        }
        let Curve { from, control, to } = self.curve.between(tail, share);
        let (x, y, control) = (from.x - to.x, from.y - to.y, control.moved(-to.x, -to.y));
        let width_ratio = 0.6 * self.half_height / from.distance(to).max(1.0);
        // The trail is a curved wedge. Its tip is at (x, y), and its base reaches from (nx, ny) to (-nx, -ny).
        let (nx, ny) = (-y * width_ratio, x * width_ratio);
        let numbers = [
            x, y, control.x, control.y, nx, ny, -nx, -ny, control.x, control.y, x, y,
        ];
        path("M# #Q# # # #L# #Q# # # #z", &numbers)
    }
}

/// Returns half the width and half the height of a chip with this text. `radius` is the stage's
/// [`chip_radius`](crate::stage::Stage::chip_radius).
pub(super) fn half_size(shape: ChipShape, text: &str, radius: f64, text_size: f64) -> (f64, f64) {
    match shape {
        _ if !text.is_empty() => (
            radius.max(width(text, Face::Title, text_size) / 2.0 + 0.5 * radius),
            radius,
        ),
        ChipShape::Heartbeat | ChipShape::HeartbeatReply => (0.2 * radius, 0.2 * radius),
        ChipShape::Ask | ChipShape::Reply => (0.7 * radius, 0.7 * radius),
        _ => (0.85 * radius, 0.85 * radius),
    }
}

/// Returns the colour of a chip's outline.
pub(super) fn tone(shape: ChipShape, is_blamed: bool) -> Tone {
    match shape {
        _ if is_blamed => Tone::Bad,
        ChipShape::Done | ChipShape::AckCheck => Tone::Ok,
        ChipShape::Request => Tone::Client,
        ChipShape::ReadRequest | ChipShape::Answer => Tone::Follower,
        ChipShape::Refusal => Tone::Warn,
        ChipShape::VoteRequest
        | ChipShape::Vote
        | ChipShape::Appoint
        | ChipShape::Inspect
        | ChipShape::Inspected => Tone::Leader,
        ChipShape::Replicate
        | ChipShape::Snapshot
        | ChipShape::Hint
        | ChipShape::Handoff
        | ChipShape::Repair => Tone::Ink,
        ChipShape::Heartbeat
        | ChipShape::HeartbeatReply
        | ChipShape::NoOp
        | ChipShape::Ask
        | ChipShape::Reply
        | ChipShape::Compare => Tone::Muted,
    }
}
