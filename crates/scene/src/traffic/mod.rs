//! The picture of live traffic: a space-time diagram that scrolls to the left as time passes.
//!
//! It illustrates one promise (a consistency guarantee). The writes of the client Alice are always drawn, and anything else only
//! as evidence for that promise. Each client and replica has a row, which ends in its icon at the "now" line. A picture has three
//! layers:
//!
//! 1. The *scrolling* layer has x coordinates that grow with time, and is shifted left by [`Picture::scroll_offset`]. What is still in
//!    progress is drawn ahead of "now", so this layer changes only when something happens.
//! 2. The *fixed* layer masks the scrolling one outside the plot, and has the names, the icons and the legend.
//! 3. The *flights* are the messages that move between the icons.
//!
//! A picture depends only on the records up to its cursor, and is valid until [`Picture::expires_at`].
//! The *cursor* is the playback position. A *record* is one event of the run.

mod arrows;
mod bands;
mod callout;
mod canvas;
mod context;
mod controls;
mod evidence;
mod faults;
mod flights;
mod icons;
mod layout;
mod legend;
mod quorums;
mod reads;
mod row_labels;
mod row_texts;
mod scope;
mod styled_text;
mod violations;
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
use canvas::Canvas;
use context::Context;
use flights::Flight;
use scope::Scope;
use violations::DrawnViolationKind;

pub use controls::{Controls, controls};
pub use flights::Chip;
pub use layout::{Layout, SPAN_US};
pub use scope::{draws_requests, is_drawn_read, reader_of};
pub use violations::{DrawnViolation, drawn_promises, is_drawn, next_change, violations_in_span};

/// How far a tap may miss the red mark of a violation, in pixels.
const TAP_TOLERANCE: f64 = 10.0;

/// Draws the pictures of live traffic. Keep one while the cursor moves, because it caches what it has read of the run.
#[derive(Default)]
pub struct Traffic {
    timelines: Timelines,
}

/// The options for drawing a picture.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct View {
    /// The width and the height, in pixels.
    pub size: (f64, f64),
    /// The promise to illustrate: one of [`READ_PROMISES`](run_index::READ_PROMISES).
    pub promise: Promise,
    /// The index of the violation to label. The default is the newest lost write, or else the newest wrong read.
    pub selected: Option<usize>,
    /// Whether to hide what is stale or wrong, as in an exam.
    pub hides_verdicts: bool,
}

impl View {
    /// The default options for a promise.
    pub fn new(promise: Promise, size: (f64, f64)) -> Self {
        View {
            size,
            promise,
            selected: None,
            hides_verdicts: false,
        }
    }
}

/// The shapes of live traffic, from the cursor until something changes. Each layer is in painting order.
#[derive(Clone, Debug, PartialEq)]
pub struct Picture {
    /// The positions of the rows.
    pub layout: Layout,
    /// The scrolling layer, at the bottom.
    pub scrolling: Vec<Mark>,
    /// The fixed layer, above the scrolling one.
    pub fixed: Vec<Mark>,
    /// The arcs that the flights follow, above the fixed layer.
    pub arcs: Vec<Shape>,
    /// The first time that needs another picture.
    pub expires_at: SimTime,
    flights: Vec<Flight>,
}

/// A shape, and what it depicts.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The part of the run that the shape depicts.
    pub depicts: Depicts,
    /// The shape.
    pub shape: Shape,
}

/// The part of a run that a shape depicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depicts {
    /// The shape is only a label or a decoration.
    Nothing,
    /// A message, by the record that sent it.
    Message(Seq),
    /// A key on a replica.
    Key(NodeId, KeyId),
    /// A write or a read.
    Request(OpId),
    /// The violation with this index.
    Violation(usize),
}

/// Returns the smallest height at which each row shows its name and its values. A shorter window has to scroll.
pub fn legible_height(run: &dyn Run, index: &SceneIndex, promise: Promise, width: f64) -> f64 {
    let moment = &Moment::new(run, index);
    layout::legible_height(moment, Scope::new(moment, promise), width)
}

impl Traffic {
    /// Draws the picture at the run's cursor.
    pub fn picture(&mut self, run: &dyn Run, index: &SceneIndex, view: View) -> Picture {
        let display =
            DisplayOptions::for_scenario(run.scenario()).with_verdicts(!view.hides_verdicts);
        let moment = &Moment::new(run, index).with_display(display);
        self.timelines.update(moment);
        let scope = Scope::new(moment, view.promise);
        let layout = Layout::new(moment, scope, view.size);
        let mut drawn_violations = violations::in_span(moment);
        drawn_violations.retain(|drawn| match drawn.kind {
            DrawnViolationKind::WrongRead { .. } => drawn.promise == view.promise,
            DrawnViolationKind::LostWrite(write) => scope.has_write(moment, write),
        });
        let selected =
            (drawn_violations.iter()).find(|drawn| Some(drawn.violation) == view.selected);
        let newest_loss = (drawn_violations.iter())
            .rfind(|drawn| matches!(drawn.kind, DrawnViolationKind::LostWrite(_)));
        let mut context = Context {
            moment,
            timelines: &self.timelines,
            scope,
            layout: &layout,
            violations: &drawn_violations,
            labelled_violation: selected.or(newest_loss).or(drawn_violations.last()),
            evidence_messages: Vec::new(),
        };
        context.evidence_messages = evidence::messages(&context);

        let mut canvas = Canvas::new(&layout, moment.now_us);
        let next_changes_us = [
            self.timelines.next_change_us(moment.now_us),
            violations::next_change_after(moment).map(|at| at.0),
        ];
        for at_us in next_changes_us.into_iter().flatten() {
            canvas.expire_at(at_us);
        }
        draw_marks(&context, &mut canvas);
        let (arcs, flights) = flights::arcs_and_flights(&context, &mut canvas);
        let (scrolling, fixed, valid_until) = canvas.finish();
        Picture {
            layout,
            scrolling,
            fixed,
            arcs,
            expires_at: valid_until,
            flights,
        }
    }
}

/// Draws the scrolling and the fixed layer. Labels compete for space, and get it in this order.
fn draw_marks(context: &Context<'_>, canvas: &mut Canvas<'_>) {
    let Context {
        moment,
        scope,
        layout,
        ..
    } = *context;
    let bars = writes::bars(context, canvas);
    let pills = reads::pills(context, canvas);
    faults::draw(context, canvas);
    let band_labels = bands::draw(context, canvas, &evidence::stale_lookups(context));
    arrows::draw(context, canvas);
    writes::draw_bars(context, canvas, &bars);
    reads::draw(context, canvas, &pills);
    evidence::draw(context, canvas);
    canvas.remove_covered_labels();
    if scope.has_quorum_badges {
        quorums::draw(context, canvas, &pills);
    }
    evidence::draw_labels(context, canvas);
    reads::draw_results(context, canvas, &pills);
    writes::draw_labels(context, canvas, &bars);
    bands::draw_labels(canvas, &band_labels);
    callout::draw(context, canvas);
    icons::draw(context, canvas);
    let now_x = layout.plot.right();
    canvas.extend_fixed(legend::shapes(
        moment,
        scope,
        layout.legend,
        layout.is_narrow,
        now_x,
    ));
}

impl Picture {
    /// Returns how far the scrolling layer is shifted to the left at a time, in pixels.
    pub fn scroll_offset(&self, at: SimTime) -> f64 {
        self.layout.scroll_offset(at.0)
    }

    /// Returns the messages between the icons at a time, in painting order.
    pub fn chips(&self, at: SimTime) -> Vec<Chip<'_>> {
        flights::chips(&self.flights, at.0)
    }

    /// Returns the index of the violation whose red mark is nearest to a point, if that is near enough for a tap.
    pub fn violation_at(&self, point: Point, at: SimTime) -> Option<usize> {
        let point = point.moved(self.scroll_offset(at), 0.0);
        let oldest_x = self.layout.plot.x + self.scroll_offset(at);
        let distances = self.scrolling.iter().filter_map(|mark| {
            let (Depicts::Violation(index), Some(bounds)) = (mark.depicts, mark.shape.bounds())
            else {
                return None;
            };
            let distance = bounds.closest_point(point).distance(point);
            (distance <= TAP_TOLERANCE && bounds.right() > oldest_x).then_some((index, distance))
        });
        let nearest = distances.min_by(|(_, a), (_, b)| a.total_cmp(b));
        nearest.map(|(index, _)| index)
    }

    /// Returns the index of each violation whose red read or write is visible at a time, with the area of that request.
    pub fn violations(&self, at: SimTime) -> Vec<(usize, Rect)> {
        let is_request = |mark: &&Mark| mark.shape.class.starts_with("request-bar ");
        let areas = self.scrolling.iter().filter(is_request).filter_map(|mark| {
            let (Depicts::Violation(index), Some(area)) = (mark.depicts, mark.shape.bounds())
            else {
                return None;
            };
            let x = area.x - self.scroll_offset(at);
            (x >= self.layout.plot.x).then_some((index, Rect { x, ..area }))
        });
        areas.collect()
    }

    /// Returns the message whose chip is near a point at a time, if it is still in flight.
    pub fn message_at(&self, point: Point, at: SimTime) -> Option<Seq> {
        let is_hit =
            |chip: &Chip<'_>| chip.is_underway && chip.at.distance(point) <= 2.0 * TAP_TOLERANCE;
        Some(self.chips(at).into_iter().rfind(is_hit)?.message)
    }

    /// Returns the area of the icon of a client or a replica, if it has a row.
    pub fn icon(&self, place: Place) -> Option<Rect> {
        self.layout.icon(place)
    }
}
