//! The builder of a live-traffic picture. It collects the shapes, places labels so that they don't overlap, and tracks when the
//! picture expires.
//!
//! Shapes go to the scrolling layer, whose x grows with time, or to the fixed layer. Positions are those of the scrolling layer,
//! unless a comment says otherwise. Methods that test visibility take `&mut self`, because they also make the picture
//! expire at the time when their answer would change.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! The *plot* is the area in which it is visible, and its right edge is "now". A picture *expires* when it has to be built again.

use std::borrow::Cow;

use replication::primitives::time::SimTime;

use super::layout::Layout;
use super::styled_text::StyledText;
use super::{Depicts, Mark};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// Long spans are cut off at multiples of this many pixels, so that their shapes seldom change. The length of each dash pattern
/// divides it, so that no dashes jump when they do change.
const STRIDE: f64 = 72.0;

/// The sublayers of the scrolling layer, in painting order.
#[derive(Clone, Copy)]
pub(super) enum Layer {
    Rows,
    Bands,
    FaintLines,
    Lines,
    Requests,
    Dots,
    Labels,
}

pub(super) struct Canvas<'a> {
    layout: &'a Layout,
    pub now_us: u64,
    /// Nothing before this time is visible.
    pub oldest_us: u64,
    /// The x at which long spans are cut off: one left of the plot, and one ahead of "now".
    span_left: f64,
    span_right: f64,
    scrolling: [Vec<Mark>; Layer::Labels as usize + 1],
    fixed: Vec<Mark>,
    /// The areas that labels must avoid.
    reserved: Vec<Rect>,
    /// The straight lines that labels avoid if they can.
    avoided_lines: Vec<[Point; 2]>,
    /// The areas of the labels that are pinned to the left edge of the plot, in the fixed layer.
    pinned: Vec<Rect>,
    expires_us: u64,
}

impl<'a> Canvas<'a> {
    /// A canvas that has only the masks that hide the scrolling layer on both sides of the plot.
    pub fn new(layout: &'a Layout, now_us: u64) -> Self {
        let (plot, stride_us) = (layout.plot, (STRIDE / layout.px_per_us) as u64);
        let strides_passed = now_us / stride_us;
        let visible_strides = (plot.w / STRIDE).ceil();
        let span_left = (strides_passed as f64 - visible_strides).max(0.0) * STRIDE;
        let mut canvas = Canvas {
            layout,
            now_us,
            oldest_us: (span_left / STRIDE) as u64 * stride_us,
            span_left,
            span_right: (strides_passed as f64 + 1.0) * STRIDE + 4.0,
            scrolling: Default::default(),
            fixed: Vec::new(),
            reserved: Vec::new(),
            avoided_lines: Vec::new(),
            pinned: Vec::new(),
            expires_us: (strides_passed + 1) * stride_us,
        };
        // The masks reach beyond the picture, because more than its own width can be visible in print.
        for x in [plot.x - layout.width(), plot.right()] {
            let mask = Rect::new(x, plot.y, layout.width(), plot.h);
            canvas.extend_fixed([Shape::new("picture-ground", Form::Rect(mask, 0.0))]);
        }
        canvas
    }

    /// Returns the scrolling marks, the fixed marks, and the time at which they expire.
    pub fn finish(self) -> (Vec<Mark>, Vec<Mark>, SimTime) {
        let scrolling = self.scrolling.into_iter().flatten().collect();
        (scrolling, self.fixed, SimTime(self.expires_us))
    }

    /// Makes the picture expire no later than at a time, if that is in the future.
    pub fn expire_at(&mut self, at_us: u64) {
        if at_us > self.now_us {
            self.expires_us = self.expires_us.min(at_us);
        }
    }

    /// Whether `x` is left of the "now" line. If not, the picture expires when it gets there.
    fn has_passed_now(&mut self, x: f64) -> bool {
        let at_us = (x / self.layout.px_per_us).ceil() as u64;
        self.expire_at(at_us);
        at_us <= self.now_us
    }

    /// Whether `x` has scrolled to the left of `fixed_x`, a position in the fixed layer.
    pub fn has_scrolled_past(&mut self, x: f64, fixed_x: f64) -> bool {
        self.has_passed_now(x + self.layout.plot.right() - fixed_x)
    }

    /// Returns the rectangle of a span of time, centred on `y`. Without an end, it reaches beyond "now".
    pub fn span_rect(&self, from_us: u64, until_us: Option<u64>, y: f64, h: f64) -> Rect {
        let left = self.layout.x(from_us).max(self.span_left);
        let right = until_us.map_or(self.span_right, |until_us| self.layout.x(until_us));
        Rect::new(left, y - 0.5 * h, (right - left).max(0.0), h)
    }

    /// Adds a shape to the scrolling layer.
    pub fn add(
        &mut self,
        layer: Layer,
        depicts: Depicts,
        class: impl Into<Cow<'static, str>>,
        form: Form,
    ) {
        let shape = Shape::new(class, form);
        self.scrolling[layer as usize].push(Mark { depicts, shape });
    }

    /// Adds a straight line to the scrolling layer.
    pub fn add_line(
        &mut self,
        layer: Layer,
        depicts: Depicts,
        class: impl Into<Cow<'static, str>>,
        [from, to]: [Point; 2],
    ) {
        // `path` builds SVG path data: it replaces each `#` with the next number.
        let line = path("M# #L# #", &[from.x, from.y, to.x, to.y]);
        self.add(layer, depicts, class, Form::Path(line));
        self.avoid_line([from, to]);
    }

    /// Adds shapes to the scrolling layer, above all others.
    pub fn add_on_top(&mut self, depicts: Depicts, shapes: impl Iterator<Item = Shape>) {
        let marks = shapes.map(|shape| Mark { depicts, shape });
        self.scrolling[Layer::Labels as usize].extend(marks);
    }

    /// Adds a shape to the fixed layer.
    pub fn add_fixed(&mut self, depicts: Depicts, shape: Shape) {
        self.fixed.push(Mark { depicts, shape });
    }

    /// Adds labels or decorations to the fixed layer.
    pub fn extend_fixed(&mut self, shapes: impl IntoIterator<Item = Shape>) {
        for shape in shapes {
            self.add_fixed(Depicts::Nothing, shape);
        }
    }

    /// Keeps later labels off an area.
    pub fn reserve(&mut self, area: Rect) {
        self.reserved.push(area);
    }

    pub fn is_free(&self, area: Rect) -> bool {
        !self.reserved.iter().any(|other| other.overlaps(area))
    }

    /// Notes a line that labels should not cover. Horizontal ones don't count, because a row's own line runs behind its bands.
    pub fn avoid_line(&mut self, [from, to]: [Point; 2]) {
        if from.y != to.y {
            self.avoided_lines.push([from, to]);
        }
    }

    /// Whether one of the avoided lines runs through an area.
    pub fn is_crossed(&self, area: Rect) -> bool {
        self.avoided_lines.iter().any(|[from, to]| {
            let (top, bottom) = (from.y.min(to.y), from.y.max(to.y));
            let x_at = |y: f64| {
                from.x + (to.x - from.x) * (y.clamp(top, bottom) - from.y) / (to.y - from.y)
            };
            let (upper_x, lower_x) = (x_at(area.y), x_at(area.bottom()));
            top < area.bottom()
                && area.y < bottom
                && upper_x.min(lower_x) < area.right()
                && area.x < upper_x.max(lower_x)
        })
    }

    /// Whether all of an area is inside the plot, and right of each pinned label at its height.
    pub fn is_fully_visible(&mut self, area: Rect) -> bool {
        let beside = (self.pinned.iter())
            .filter(|pinned| pinned.y < area.bottom() && area.y < pinned.bottom());
        let left = beside.fold(self.layout.plot.x, |left, pinned| left.max(pinned.right()));
        self.has_passed_now(area.right()) && !self.has_scrolled_past(area.x, left)
    }

    /// Reserves an area for a label if it is free, and returns whether it was. The label is drawn only while it is fully visible.
    pub fn try_label(&mut self, text: StyledText<'_>, area: Rect, anchor: TextAnchor) -> bool {
        let is_free = self.is_free(area);
        if is_free {
            self.reserve(area);
            if self.is_fully_visible(area) {
                self.add_on_top(Depicts::Nothing, text.shapes(area, anchor));
            }
        }
        is_free
    }

    /// Like [`Self::try_label`], but fails unless the area is fully visible. So the caller can try another area meanwhile.
    pub fn try_visible_label(
        &mut self,
        text: StyledText<'_>,
        area: Rect,
        anchor: TextAnchor,
    ) -> bool {
        self.is_fully_visible(area) && self.try_label(text, area, anchor)
    }

    /// Puts a label at the first of some spots that is free and visible, and if possible not on a line. Returns whether any was.
    pub fn try_label_spots(&mut self, text: StyledText<'_>, spots: &[(Rect, TextAnchor)]) -> bool {
        let mut spots = spots.to_vec();
        spots.sort_by_cached_key(|(area, _)| self.is_crossed(*area));
        (spots.into_iter()).any(|(area, anchor)| self.try_visible_label(text, area, anchor))
    }

    /// Puts the first of `texts` that has space to the right of a request's area.
    pub fn label_after(&mut self, request: Rect, texts: &[String], class: &str) {
        for text in texts {
            let text = StyledText::new(text, class).with_size(self.layout.font_size);
            let area = text.area(request.right() + 4.0, request.centre().y);
            if self.try_label(text, area, TextAnchor::Start) {
                return;
            }
        }
    }

    /// Labels a span at its start, with the first of `texts` that fits. When the start has scrolled away, the first fitting one
    /// of `pinned_texts` stays at the left edge of the plot, until the span's end comes near.
    pub fn add_sticky_label(
        &mut self,
        span: Rect,
        has_ended: bool,
        texts: &[StyledText<'_>],
        pinned_texts: &[StyledText<'_>],
    ) {
        const INSET: f64 = 5.0;
        const END_GAP: f64 = 2.0;
        let (plot, y) = (self.layout.plot, span.centre().y);
        if !self.has_scrolled_past(span.x + INSET, plot.x) {
            for text in texts {
                let area = text.area(span.x + INSET, y);
                let fits_span = !has_ended || area.right() + END_GAP <= span.right();
                if fits_span && area.w < plot.w && self.has_passed_now(area.right() + END_GAP) {
                    self.try_label(*text, area, TextAnchor::Start);
                    return;
                }
            }
            return;
        }
        for text in pinned_texts {
            let area = text.area(plot.x + INSET, y);
            let is_free = !self.pinned.iter().any(|other| other.overlaps(area));
            if is_free
                && area.right() < plot.right()
                && !(has_ended && self.has_scrolled_past(span.right(), area.right() + END_GAP))
            {
                self.pinned.push(area);
                return self.extend_fixed(text.shapes(area, TextAnchor::Start));
            }
        }
    }

    /// Removes the scrolling labels that a pinned one would cover. Call this after the last label was pinned.
    pub fn remove_covered_labels(&mut self) {
        for mark in std::mem::take(&mut self.scrolling[Layer::Labels as usize]) {
            if (mark.shape.bounds()).is_none_or(|area| self.is_fully_visible(area)) {
                self.scrolling[Layer::Labels as usize].push(mark);
            }
        }
    }
}
