//! The picture of live traffic: a space-time diagram that scrolls into the past.
//!
//! It explains one promise. Alice's writes are always drawn, and anything else only as evidence for that promise. Each person and
//! copy has a row, which ends in its icon at the line of "now". A picture has three layers:
//!
//! 1. The *past* is drawn in coordinates that grow with time, and is moved left by [`Picture::scroll`]. What is under way is
//!    drawn ahead, so this layer changes only when something happens.
//! 2. The *present* stands still. It covers the past outside its window, and has the names, the icons and the legend.
//! 3. The *flights* are the messages between the icons.
//!
//! A picture depends only on the records up to its cursor, and is true until [`Picture::lasts_until`].

mod arrows;
mod bands;
mod cast;
mod controls;
mod evidence;
mod faults;
mod flights;
mod harm;
mod icons;
mod label;
mod layout;
mod legend;
mod quorums;
mod reads;
mod sheet;
mod waits;
mod writes;

use replication::primitives::ids::{KeyId, NodeId, OpId, Place};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::Seq;
use run_index::timelines::Timelines;
use run_index::{DisplayOptions, Moment};

use crate::index::SceneIndex;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;
use cast::Cast;
use flights::Flight;
use harm::HarmKind;
use sheet::Sheet;

pub use cast::{draws_requests, is_drawn_read, reader_of};
pub use controls::{Controls, controls};
pub use flights::Chip;
pub use harm::{Harm, harms_in_span, is_drawn, next_news};
pub use layout::{Layout, SPAN_US};

/// How far a tap may miss a red mark, in pixels.
const REACH: f64 = 10.0;

/// Draws the pictures of live traffic. Keep it while the cursor moves, because it remembers what it has read of the run.
#[derive(Default)]
pub struct Traffic {
    timelines: Timelines,
}

/// How a picture is drawn.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct View {
    /// The width and the height, in pixels.
    pub size: (f64, f64),
    /// The promise that it explains: one of [`PICTURED`](run_index::PICTURED).
    pub promise: Promise,
    /// The index of the violation that has the label. Without it, the newest loss has, or else the newest wrong read.
    pub selected: Option<usize>,
    /// Whether nothing may show what is stale or wrong, as in an exam.
    pub hides_verdicts: bool,
}

impl View {
    /// The usual picture of a promise.
    pub fn of(promise: Promise, size: (f64, f64)) -> Self {
        View {
            size,
            promise,
            selected: None,
            hides_verdicts: false,
        }
    }
}

/// Live traffic from one moment on, until something changes.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The positions of its rows.
    pub layout: Layout,
    /// What scrolls, from the bottom up.
    pub past: Vec<Mark>,
    /// What stands still above that.
    pub present: Vec<Mark>,
    /// The lines of the flights, above that.
    pub wires: Vec<Shape>,
    /// The first moment that needs another picture.
    pub lasts_until: SimTime,
    flights: Vec<Flight>,
}

/// A shape, and what it stands for.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// What it stands for.
    pub about: About,
    /// The shape.
    pub shape: Shape,
}

/// What a shape stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum About {
    /// Nothing that has happened, or only a label.
    Nothing,
    /// A message, by the record that sent it.
    Message(Seq),
    /// A key on a copy.
    Key(NodeId, KeyId),
    /// A write or a read.
    Request(OpId),
    /// The violation with this index.
    Violation(usize),
}

/// What every part of a picture is drawn from.
struct Context<'a> {
    moment: &'a Moment<'a>,
    timelines: &'a Timelines,
    cast: Cast,
    layout: &'a Layout,
    /// The violations that are drawn, the oldest first.
    harms: &'a [Harm],
    /// The one of them that has the label, and all its evidence.
    labelled: Option<&'a Harm>,
    /// The messages among that evidence.
    evidence: Vec<Seq>,
}

impl Context<'_> {
    fn is_labelled(&self, harm: &Harm) -> bool {
        self.labelled == Some(harm)
    }

    /// Whether the copies of Alice's quorums are marked with W and R.
    fn has_quorum_marks(&self) -> bool {
        quorums::are_marked(self.moment, self.cast)
    }
}

/// The least height of a run's picture at which each row has its name and its values. A lower window has to scroll.
pub fn legible_height(run: &dyn Run, index: &SceneIndex, promise: Promise, width: f64) -> f64 {
    let moment = &Moment::new(run, index);
    layout::legible_height(moment, Cast::of(moment, promise), width)
}

impl Traffic {
    /// The picture at the run's cursor.
    pub fn picture(&mut self, run: &dyn Run, index: &SceneIndex, view: View) -> Picture {
        let shows = DisplayOptions::of(run.scenario()).with_verdicts(!view.hides_verdicts);
        let moment = &Moment::new(run, index).with_display(shows);
        self.timelines.update(moment);
        let cast = Cast::of(moment, view.promise);
        let layout = Layout::of(moment, cast, view.size);
        let mut sheet = Sheet::new(&layout, moment.now_us);
        let mut harms = harm::in_span(moment);
        harms.retain(|harm| match harm.kind {
            HarmKind::Read { .. } => harm.promise == view.promise,
            HarmKind::Loss(write) => cast.has_write(moment, write),
        });
        let selected = (harms.iter()).find(|harm| Some(harm.violation) == view.selected);
        let loss = (harms.iter()).rfind(|harm| matches!(harm.kind, HarmKind::Loss(_)));
        let mut context = Context {
            moment,
            timelines: &self.timelines,
            cast,
            layout: &layout,
            harms: &harms,
            labelled: selected.or(loss).or(harms.last()),
            evidence: Vec::new(),
        };
        context.evidence = evidence::messages(&context);
        let context = &context;
        let changes_us = [
            self.timelines.next_change_us(moment.now_us),
            harm::next_news_at(moment).map(|at| at.0),
        ];
        for at_us in changes_us.into_iter().flatten() {
            sheet.expire_at(at_us);
        }
        let (bars, pills) = (
            writes::bars(context, &sheet),
            reads::pills(context, &mut sheet),
        );
        // Labels get their room in this order.
        faults::draw(context, &mut sheet);
        let bands = bands::draw(context, &mut sheet);
        arrows::draw(context, &mut sheet);
        writes::draw_bars(context, &mut sheet, &bars);
        reads::draw(context, &mut sheet, &pills);
        evidence::draw(context, &mut sheet);
        sheet.clear_pinned();
        if context.has_quorum_marks() {
            quorums::draw(context, &mut sheet, &pills);
        }
        evidence::draw_values(context, &mut sheet);
        reads::draw_results(context, &mut sheet, &pills);
        writes::draw_labels(context, &mut sheet, &bars);
        bands::draw_labels(&mut sheet, &bands);
        label::draw(context, &mut sheet);
        icons::draw(context, &mut sheet);
        legend::draw(context, &mut sheet);
        let (wires, flights) = flights::of(context, &mut sheet);
        let (past, present, lasts_until) = sheet.finish();
        Picture {
            layout,
            past,
            present,
            wires,
            lasts_until,
            flights,
        }
    }
}

impl Picture {
    /// How far the past is moved to the left at a moment, in pixels.
    pub fn scroll(&self, at: SimTime) -> f64 {
        self.layout.scroll(at.0)
    }

    /// The messages between the icons at a moment, from the bottom up.
    pub fn chips(&self, at: SimTime) -> Vec<Chip<'_>> {
        flights::chips(&self.flights, at.0)
    }

    /// The violation whose red mark is nearest to a point at a moment, if that is near enough for a tap.
    pub fn violation_at(&self, point: Point, at: SimTime) -> Option<usize> {
        let point = point.moved(self.scroll(at), 0.0);
        let oldest_x = self.layout.past.x + self.scroll(at);
        let distances = self.past.iter().filter_map(|mark| {
            let (About::Violation(index), Some(bounds)) = (mark.about, mark.shape.bounds()) else {
                return None;
            };
            let distance = bounds.closest(point).distance(point);
            (distance <= REACH && bounds.right() > oldest_x).then_some((index, distance))
        });
        let nearest = distances.min_by(|(_, one), (_, other)| one.total_cmp(other));
        nearest.map(|(index, _)| index)
    }

    /// Each violation whose red read or write is in sight at a moment, with the area of that.
    pub fn violations(&self, at: SimTime) -> Vec<(usize, Rect)> {
        let is_request = |mark: &&Mark| mark.shape.class.starts_with("request-bar ");
        let areas = self.past.iter().filter(is_request).filter_map(|mark| {
            let (About::Violation(index), Some(area)) = (mark.about, mark.shape.bounds()) else {
                return None;
            };
            let x = area.x - self.scroll(at);
            Some((index, Rect { x, ..area }))
        });
        areas
            .filter(|(_, area)| area.x >= self.layout.past.x)
            .collect()
    }

    /// The message whose chip is near a point at a moment, if it is still under way.
    pub fn message_at(&self, point: Point, at: SimTime) -> Option<Seq> {
        let mut chips = self.chips(at).into_iter();
        let chip = chips.rfind(|chip| chip.is_underway && chip.at.distance(point) <= 2.0 * REACH);
        chip.map(|chip| chip.message)
    }

    /// The area of the icon of a person or a copy, if that is drawn.
    pub fn icon(&self, place: Place) -> Option<Rect> {
        self.layout.icon(place)
    }
}
