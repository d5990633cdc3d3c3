//! The parts of a diagram, each with its position.

use replication::primitives::ids::{Place, WriteId};
use replication::promise::PromiseId;
use replication::trace::Seq;

use super::axis::Window;
use crate::picture::geometry::{Point, Rect};
use crate::picture::tone::{Hue, Tone};

/// A space-time diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Diagram {
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// The area of the time axis, to the right of the names.
    pub plot: Rect,
    /// A lane for each client, then for each replica.
    pub lanes: Vec<Lane>,
    /// Times along the bottom: the position and the text, such as "1.5 s".
    pub ticks: Vec<(f64, String)>,
    /// Folded periods.
    pub breaks: Vec<Break>,
    /// Messages.
    pub lines: Vec<Slant>,
    /// Events at places.
    pub dots: Vec<EventDot>,
    /// Periods with a problem. That of a place is over its lane, and that of the network over all lanes.
    pub bands: Vec<Band>,
    /// Who led when.
    pub reigns: Vec<Reign>,
    /// Broken promises.
    pub brackets: Vec<Bracket>,
    /// What clients do and get, and vectors: where each text begins, and the text.
    pub labels: Vec<(Point, String)>,
    /// The position of the cursor. It is outside the plot if the window does not have it.
    pub cursor_x: f64,
    /// The cursor, in microseconds.
    pub now_us: u64,
}

impl Diagram {
    /// Whether it shows the same, except for the cursor.
    pub fn is_same_at_another_cursor(&self, other: &Diagram) -> bool {
        let Diagram {
            width,
            height,
            plot,
            lanes,
            ticks,
            breaks,
            lines,
            dots,
            bands,
            reigns,
            brackets,
            labels,
            cursor_x: _,
            now_us: _,
        } = other;
        (self.width, self.height, self.plot) == (*width, *height, *plot)
            && self.lines == *lines
            && self.dots == *dots
            && self.labels == *labels
            && (&self.lanes, &self.ticks, &self.breaks) == (lanes, ticks, breaks)
            && (&self.bands, &self.reigns, &self.brackets) == (bands, reigns, brackets)
    }
}

/// A place's lane.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The place.
    pub place: Place,
    /// Its name.
    pub name: String,
    /// Its vertical position.
    pub y: f64,
}

/// A folded period.
#[derive(Clone, Debug, PartialEq)]
pub struct Break {
    /// Where it is, over all lanes.
    pub rect: Rect,
    /// "2.3 s of quiet"; empty if there is no room for it.
    pub text: String,
}

/// A message, as a slanted line.
#[derive(Clone, Debug, PartialEq)]
pub struct Slant {
    /// The record of its sending, which is its key. For a hand-over, the record in which its receiver begins.
    pub seq: Seq,
    /// When it left, and when it arrived or was lost.
    pub during: Window,
    /// Where and when it left.
    pub from: Point,
    /// Where and when it arrived or was lost.
    pub to: Point,
    /// The write that it carries.
    pub write: Option<WriteId>,
    /// That write's colour.
    pub hue: Option<Hue>,
    /// That write's number, if the message leaves the client that made it: where the text ends, and the text.
    pub label: Option<(Point, String)>,
    /// Its colour if it carries no write.
    pub tone: Tone,
    /// Whether it is a reply. Replies are drawn thinner.
    pub reply: bool,
    /// Whether it was lost. Then it ends with a cross.
    pub lost: bool,
    /// Whether it is part of the violation in focus.
    pub bad: bool,
}

/// An event at a place.
#[derive(Clone, Debug, PartialEq)]
pub struct EventDot {
    /// Its record, which is its key.
    pub seq: Seq,
    /// When it happened.
    pub at_us: u64,
    /// Its position.
    pub at: Point,
    /// Its colour.
    pub tone: Tone,
    /// Its radius.
    pub radius: f64,
}

/// A period during which a place or the network had a problem.
#[derive(Clone, Debug, PartialEq)]
pub struct Band {
    /// The record that began it; `None` if it was so from the start.
    pub seq: Option<Seq>,
    /// When it began.
    pub at_us: u64,
    /// The problem.
    pub fault: FaultInterval,
    /// Its rectangle.
    pub rect: Rect,
    /// Where its label begins, and the text. The text is empty if there is no room for it.
    pub label: (Point, String),
}

/// A problem that lasts for a while.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultInterval {
    /// A replica does not run.
    Down,
    /// A replica is paused.
    Paused,
    /// A place is cut off from others. Only the smaller side is marked.
    CutOff,
    /// Messages to and from a place take longer. Only the smaller side is marked.
    Slow,
    /// A clock is wrong.
    Skewed,
    /// Messages are lost everywhere.
    Lossy,
}

impl FaultInterval {
    /// Its name in style sheets: the class is this and `-band`.
    pub fn name(self) -> &'static str {
        match self {
            FaultInterval::Down => "down",
            FaultInterval::Paused => "paused",
            FaultInterval::CutOff => "cut",
            FaultInterval::Slow => "slow",
            FaultInterval::Skewed => "skewed",
            FaultInterval::Lossy => "lossy",
        }
    }
}

/// A period during which a replica leads, or believes that it does.
#[derive(Clone, Debug, PartialEq)]
pub struct Reign {
    /// The record of its promotion, which is its key.
    pub seq: Seq,
    /// The vertical position of its lane.
    pub y: f64,
    /// Where it begins.
    pub from_x: f64,
    /// Where it ends.
    pub to_x: f64,
    /// "epoch 2"; empty if there is no room for it.
    pub label: String,
}

/// A broken promise, over the lanes.
#[derive(Clone, Debug, PartialEq)]
pub struct Bracket {
    /// The number of the violation in the run.
    pub number: usize,
    /// The record at which the promise was broken.
    pub seq: Seq,
    /// When that happened.
    pub at_us: u64,
    /// The promise.
    pub promise: PromiseId,
    /// Where its evidence begins.
    pub from_x: f64,
    /// Where its evidence is complete.
    pub to_x: f64,
    /// Its vertical position.
    pub y: f64,
    /// The background of its label.
    pub chip: Rect,
    /// Its label.
    pub text: String,
}
