//! What a message looks like on its wire.

use replication::primitives::ids::{Place, WriteId};
use replication::trace::Seq;
use run_index::Trip;

use crate::shapes::geometry::{Curve, Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::{Hue, Tone};

/// How far a trail reaches beyond its chip, as a multiple of half the chip's height.
const TRAIL: f64 = 5.0;

/// A message on its way.
#[derive(Clone, Debug, PartialEq)]
pub struct Flight {
    /// The record of its sending, which is its key in every frame.
    pub seq: Seq,
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// Its path, in its direction of travel. A lost message goes only half of it.
    pub curve: Curve,
    /// Where it is on its path at each moment.
    pub trip: Trip,
    /// How it is drawn.
    pub shape: ChipShape,
    /// The write that it carries, acknowledges or returns.
    pub write: Option<WriteId>,
    /// That write's colour.
    pub hue: Option<Hue>,
    /// The colour of its outline, if the write's colour does not say it.
    pub tone: Tone,
    /// How many entries it carries besides the one whose value it shows. They are drawn as a stack.
    pub more: u16,
    /// The text on it: "$40". Empty for marks without text.
    pub text: String,
    /// That text's font size in pixels.
    pub text_size: f64,
    /// Half its width.
    pub half_width: f64,
    /// Half its height.
    pub half_height: f64,
    /// Whether it is only a dot in its colour, because it is one of a crowd.
    pub is_dot: bool,
    /// Whether it is part of the violation in focus.
    pub bad: bool,
    /// What a screen reader says: "Write 7, from Leader to F2".
    pub aria: String,
}

/// How a message is drawn. The class is [`ChipShape::class`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChipShape {
    /// A client's write: its value on its colour, with a bold outline.
    Request,
    /// A write on its way to a copy: its value on its colour.
    Replicate,
    /// A new leader's first entry, which changes nothing, on its way to a copy: a grey pill with “I lead”.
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
    /// The reply to that question: a small hollow pill.
    Told,
    /// A refusal: a hollow pill with “no”.
    Refusal,
    /// A write that is kept for a replica that is away: its value in a box.
    Hint,
    /// Such a write on its way to that replica: the same with an outline.
    Handoff,
    /// A write that a replica lacks: a pill in its colour with “repair”.
    Repair,
    /// The question whether a replica has the same data: a hollow pill with “compare”.
    Compare,
    /// All data at once: a filled square on two more.
    Snapshot,
    /// The question which writes a replica has: a hollow circle with a question mark, in the leader's colour.
    Inspect,
    /// The reply to that question: a hollow circle with a check mark, in the leader's colour.
    Inspected,
    /// The reply to a heartbeat: a small hollow dot.
    Pulse,
}

impl ChipShape {
    /// Its class in style sheets.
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
            ChipShape::Told => "k-told",
            ChipShape::Refusal => "k-refusal",
            ChipShape::Hint => "k-hint",
            ChipShape::Handoff => "k-handoff",
            ChipShape::Repair => "k-repair",
            ChipShape::Compare => "k-compare",
            ChipShape::Snapshot => "k-snapshot",
            ChipShape::Inspect => "k-inspect",
            ChipShape::Inspected => "k-inspected",
            ChipShape::Pulse => "k-pulse",
        }
    }
}

impl Flight {
    /// Whether another message looks the same, wherever it is.
    pub fn looks_like(&self, other: &Flight) -> bool {
        (self.shape, self.tone, self.hue, self.bad)
            == (other.shape, other.tone, other.hue, other.bad)
            && (self.more > 0) == (other.more > 0)
            && (self.half_width, self.half_height) == (other.half_width, other.half_height)
            && (&self.text, self.text_size) == (&other.text, other.text_size)
    }

    /// What it lies on top of: dots are at the bottom, with 0, and the evidence of a violation is at the top, with 3.
    pub fn layer(&self) -> u8 {
        let is_small = self.is_dot || matches!(self.shape, ChipShape::Heartbeat | ChipShape::Pulse);
        2 * u8::from(self.bad) + u8::from(!is_small)
    }

    /// The classes that give it its colours.
    pub fn class(&self) -> String {
        let hue = self.hue.map_or("v-none", Hue::class);
        let bad = if self.bad { " bad" } else { "" };
        format!("{} {} {hue}{bad}", self.shape.class(), self.tone.class())
    }

    /// Its shapes, around its own middle and from the bottom up. `r` is the stage's
    /// [`chip_radius`](crate::stage::Stage::chip_radius).
    pub fn shapes(&self, r: f64) -> Vec<Shape> {
        let (w, h) = (self.half_width, self.half_height);
        let middle = Point::default();
        if self.is_dot {
            return vec![Shape::new("body", Form::Circle(middle, w))];
        }
        let body = Rect::around(middle, 2.0 * w, 2.0 * h);
        let mut shapes = Vec::new();
        let behind = |by: f64, round: f64| {
            let at = middle.moved(by * r, -by * r);
            Shape::new(
                "body more",
                Form::Rect(Rect::around(at, 2.0 * w, 2.0 * h), round),
            )
        };
        match self.shape {
            ChipShape::Snapshot => {
                shapes.extend([behind(0.44, 0.25 * r), behind(0.22, 0.25 * r)]);
                shapes.push(Shape::new("body", Form::Rect(body, 0.25 * r)));
            }
            ChipShape::Request
            | ChipShape::Replicate
            | ChipShape::Answer
            | ChipShape::Refusal
            | ChipShape::Repair
            | ChipShape::Compare
            | ChipShape::NoOp => {
                shapes.extend((self.more > 0).then(|| behind(0.3, h)));
                shapes.push(Shape::new("body", Form::Rect(body, h)));
            }
            ChipShape::Told => {
                let low = Rect::around(middle, 2.0 * w, 1.24 * h);
                shapes.push(Shape::new("body", Form::Rect(low, 0.62 * h)));
            }
            ChipShape::VoteRequest
            | ChipShape::Vote
            | ChipShape::Appoint
            | ChipShape::Hint
            | ChipShape::Handoff => {
                shapes.push(Shape::new("body", Form::Rect(body, 0.22 * r)));
            }
            _ => shapes.push(Shape::new("body", Form::Circle(middle, w))),
        }
        let written = |text: &str| {
            // Half pixels are exact in SVG and on a canvas. Other baselines are rounded differently in each, so the
            // text may jump by a pixel when time stops.
            let at = middle.moved(0.0, 0.5 * (0.72 * self.text_size).round());
            Shape::new(
                "f-title",
                Form::Text(at, TextAnchor::Middle, self.text_size, text.to_owned()),
            )
        };
        match self.shape {
            ChipShape::AckCheck | ChipShape::Done | ChipShape::Vote | ChipShape::Inspected => {
                shapes.push(Shape::path("glyph", glyphs::check(middle, w)));
            }
            ChipShape::Appoint => {
                let crown = glyphs::crown(Rect::around(middle, 1.15 * r, 0.75 * r));
                shapes.push(Shape::path("glyph filled", crown));
            }
            ChipShape::ReadRequest
            | ChipShape::Ask
            | ChipShape::VoteRequest
            | ChipShape::Inspect => shapes.push(written("?")),
            _ => {}
        }
        if !self.text.is_empty() {
            shapes.push(written(&self.text));
        }
        shapes
    }

    /// How much of its way its trail covers; 0 for a message that is too quiet to have one.
    pub fn trail_share(&self) -> f64 {
        let is_loud = matches!(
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
        let way = self.curve.from.distance(self.curve.to).max(1.0);
        if is_loud {
            (self.half_width + TRAIL * self.half_height) / way
        } else {
            0.0
        }
    }

    /// The `d` of the trail behind it when it has covered this much of its way, around its own middle. The class is
    /// `trail`. `web/js/page/chips.js` draws the same.
    pub fn trail(&self, share: f64) -> String {
        let tail = (share - self.trail_share()).max(0.0);
        if tail >= share {
            return String::new();
        }
        let Curve { from, bend, to } = self.curve.between(tail, share);
        let (x, y, bend) = (from.x - to.x, from.y - to.y, bend.moved(-to.x, -to.y));
        let part = 0.6 * self.half_height / from.distance(to).max(1.0);
        let (nx, ny) = (-y * part, x * part);
        let numbers = [x, y, bend.x, bend.y, nx, ny, -nx, -ny, bend.x, bend.y, x, y];
        path("M# #Q# # # #L# #Q# # # #z", &numbers)
    }
}

/// Half the width and half the height of a chip with this text, in this font size, where `r` is the stage's
/// [`chip_radius`](crate::stage::Stage::chip_radius).
pub(super) fn half_size(shape: ChipShape, text: &str, r: f64, text_size: f64) -> (f64, f64) {
    match shape {
        _ if !text.is_empty() => (
            r.max(width(text, Face::Title, text_size) / 2.0 + 0.5 * r),
            r,
        ),
        ChipShape::Heartbeat | ChipShape::Pulse => (0.2 * r, 0.2 * r),
        ChipShape::Ask | ChipShape::Told => (0.7 * r, 0.7 * r),
        _ => (0.85 * r, 0.85 * r),
    }
}

pub(super) fn tone(shape: ChipShape, bad: bool) -> Tone {
    match shape {
        _ if bad => Tone::Bad,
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
        | ChipShape::Pulse
        | ChipShape::NoOp
        | ChipShape::Ask
        | ChipShape::Told
        | ChipShape::Compare => Tone::Muted,
    }
}
