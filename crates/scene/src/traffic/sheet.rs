//! A picture that is being drawn: its layers, the room that its labels have taken, and when it expires.

use std::borrow::Cow;

use replication::primitives::time::SimTime;

use super::layout::{Layout, TYPE};
use super::{About, Mark};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, width};
use crate::shapes::shape::{Form, Shape};

/// What lasts is drawn from and up to a multiple of this many pixels, so that its shape seldom changes. Each dash pattern
/// divides it, so that no dashes jump then.
const STRIDE: f64 = 72.0;

/// The layers of the past, from the bottom up.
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

/// The marks of a picture so far.
pub(super) struct Sheet<'a> {
    layout: &'a Layout,
    pub now_us: u64,
    /// Nothing before this moment is in sight.
    pub oldest_us: u64,
    /// From where and up to where lasting things are drawn, in the layer of the past.
    ends: [f64; 2],
    past: [Vec<Mark>; Layer::Labels as usize + 1],
    present: Vec<Mark>,
    /// The areas that labels must avoid, in the layer of the past.
    taken: Vec<Rect>,
    /// The straight lines there, which a label avoids if it can.
    lines: Vec<[Point; 2]>,
    /// The labels that are pinned to the left edge of the window, in the layer of the present.
    pinned: Vec<Rect>,
    expires_us: u64,
}

/// A text with its classes, and with the classes of its ground if it has one.
#[derive(Clone, Copy)]
pub(super) struct Text<'a> {
    pub words: &'a str,
    pub class: &'a str,
    pub ground: Option<&'a str>,
    pub size: f64,
}

impl<'a> Text<'a> {
    /// A text without a ground.
    pub fn plain(words: &'a str, class: &'a str) -> Self {
        Text {
            words,
            class,
            ground: None,
            size: TYPE,
        }
    }

    /// The same in another size of type.
    pub fn sized(self, size: f64) -> Self {
        Text { size, ..self }
    }

    /// Its height with its ground.
    pub fn height(self) -> f64 {
        self.size + if self.ground.is_some() { 4.0 } else { 2.0 }
    }

    /// Its width with its ground.
    pub fn width(self) -> f64 {
        width(self.words, Face::Title, self.size) + if self.ground.is_some() { 10.0 } else { 0.0 }
    }

    /// Its area, from `x` on and around `y`.
    pub fn area(self, x: f64, y: f64) -> Rect {
        Rect::new(x, y - 0.5 * self.height(), self.width(), self.height())
    }

    /// Its shapes in an area. The estimate of its width is generous, so the anchor says where the room to spare is.
    pub fn shapes(self, area: Rect, anchor: TextAnchor) -> impl Iterator<Item = Shape> {
        let ground = self
            .ground
            .map(|class| Shape::new(class.to_owned(), Form::Rect(area, 0.5 * area.h)));
        let anchor = if ground.is_some() {
            TextAnchor::Middle
        } else {
            anchor
        };
        let x = match anchor {
            TextAnchor::Start => area.x,
            TextAnchor::Middle => area.centre().x,
            TextAnchor::End => area.right(),
        };
        let baseline = Point::new(x, area.centre().y + 0.35 * self.size);
        let class = format!("{} {}", Face::Title.class(), self.class);
        let text = Shape::new(
            class,
            Form::Text(baseline, anchor, self.size, self.words.to_owned()),
        );
        ground.into_iter().chain([text])
    }
}

impl<'a> Sheet<'a> {
    /// A sheet whose present covers the past on both sides of its window.
    pub fn new(layout: &'a Layout, now_us: u64) -> Self {
        let (window, stride_us) = (layout.past, (STRIDE / layout.px_per_us) as u64);
        let stride = (now_us / stride_us) as f64;
        let from = (stride - (window.w / STRIDE).ceil()).max(0.0) * STRIDE;
        let mut sheet = Sheet {
            layout,
            now_us,
            oldest_us: (from / STRIDE) as u64 * stride_us,
            ends: [from, (stride + 1.0) * STRIDE + 4.0],
            past: Default::default(),
            present: Vec::new(),
            taken: Vec::new(),
            lines: Vec::new(),
            pinned: Vec::new(),
            expires_us: (now_us / stride_us + 1) * stride_us,
        };
        // On paper, more than the picture's own width can be in sight.
        for x in [window.x - layout.size.0, window.right()] {
            let cover = Rect::new(x, window.y, layout.size.0, window.h);
            sheet.stand(
                About::Nothing,
                Shape::new("picture-ground", Form::Rect(cover, 0.0)),
            );
        }
        sheet
    }

    /// The marks of the past and of the present, and the first moment for which they don't hold.
    pub fn finish(self) -> (Vec<Mark>, Vec<Mark>, SimTime) {
        let past = self.past.into_iter().flatten().collect();
        (past, self.present, SimTime(self.expires_us))
    }

    /// Notes that the picture changes at a moment, unless that has come.
    pub fn expire_at(&mut self, at_us: u64) {
        if at_us > self.now_us {
            self.expires_us = self.expires_us.min(at_us);
        }
    }

    /// Whether a position in the layer of the past is left of "now". If it is not, the picture expires when it is.
    pub fn has_passed(&mut self, x: f64) -> bool {
        let at_us = (x / self.layout.px_per_us).ceil() as u64;
        self.expire_at(at_us);
        at_us <= self.now_us
    }

    /// Whether a position in the layer of the past has scrolled to the left of one in the picture.
    pub fn has_scrolled_past(&mut self, x: f64, picture_x: f64) -> bool {
        self.has_passed(x + self.layout.past.right() - picture_x)
    }

    /// The area of a span of time around `y`, in the layer of the past. Without an end, it reaches beyond "now".
    pub fn span(&self, from_us: u64, until_us: Option<u64>, y: f64, h: f64) -> Rect {
        let left = self.layout.x(from_us).max(self.ends[0]);
        let right = until_us.map_or(self.ends[1], |until_us| self.layout.x(until_us));
        Rect::new(left, y - 0.5 * h, (right - left).max(0.0), h)
    }

    /// Adds a shape to the past.
    pub fn add(
        &mut self,
        layer: Layer,
        about: About,
        class: impl Into<Cow<'static, str>>,
        form: Form,
    ) {
        let shape = Shape::new(class, form);
        self.past[layer as usize].push(Mark { about, shape });
    }

    /// Adds a straight line to the past.
    pub fn line(
        &mut self,
        layer: Layer,
        about: About,
        class: impl Into<Cow<'static, str>>,
        [from, to]: [Point; 2],
    ) {
        let d = path("M# #L# #", &[from.x, from.y, to.x, to.y]);
        self.add(layer, about, class, Form::Path(d));
        self.avoid_line([from, to]);
    }

    /// Notes a line of the past that labels should not cover.
    pub fn avoid_line(&mut self, ends: [Point; 2]) {
        // A row's own line runs behind its bands.
        if ends[0].y != ends[1].y {
            self.lines.push(ends);
        }
    }

    /// Whether a line runs through an area of the past.
    pub fn is_crossed(&self, area: Rect) -> bool {
        self.lines.iter().any(|[from, to]| {
            let (top, bottom) = (from.y.min(to.y), from.y.max(to.y));
            let x_at = |y: f64| {
                from.x + (to.x - from.x) * (y.clamp(top, bottom) - from.y) / (to.y - from.y)
            };
            let (one, other) = (x_at(area.y), x_at(area.bottom()));
            top < area.bottom()
                && area.y < bottom
                && one.min(other) < area.right()
                && area.x < one.max(other)
        })
    }

    /// Adds shapes to the past, above all others.
    pub fn add_on_top(&mut self, about: About, shapes: impl Iterator<Item = Shape>) {
        let marks = shapes.map(|shape| Mark { about, shape });
        self.past[Layer::Labels as usize].extend(marks);
    }

    /// Adds a shape to the present.
    pub fn stand(&mut self, about: About, shape: Shape) {
        self.present.push(Mark { about, shape });
    }

    /// Adds shapes that stand for nothing to the present.
    pub fn stand_all(&mut self, shapes: impl IntoIterator<Item = Shape>) {
        for shape in shapes {
            self.stand(About::Nothing, shape);
        }
    }

    /// Keeps later labels off an area of the past.
    pub fn reserve(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// Whether nothing has taken any of an area of the past.
    pub fn is_free(&self, area: Rect) -> bool {
        !self.taken.iter().any(|other| other.overlaps(area))
    }

    /// Whether all of an area of the past is in the window, and right of each pinned label at its height.
    pub fn is_in_sight(&mut self, area: Rect) -> bool {
        let beside = self
            .pinned
            .iter()
            .filter(|pinned| pinned.y < area.bottom() && area.y < pinned.bottom());
        let left = beside.fold(self.layout.past.x, |left, pinned| left.max(pinned.right()));
        self.has_passed(area.right()) && !self.has_scrolled_past(area.x, left)
    }

    /// Takes an area for a label if it is free, and returns whether it was. The label is drawn while it is whole.
    pub fn label(&mut self, about: About, text: Text<'_>, area: Rect, anchor: TextAnchor) -> bool {
        let is_free = self.is_free(area);
        if is_free {
            self.reserve(area);
            if self.is_in_sight(area) {
                self.add_on_top(about, text.shapes(area, anchor));
            }
        }
        is_free
    }

    /// Puts a label at the first of some spots that is free and in sight, and if possible not on a line.
    pub fn label_at_best(&mut self, text: Text<'_>, spots: &[(Rect, TextAnchor)]) -> bool {
        let mut spots = spots.to_vec();
        spots.sort_by_cached_key(|(area, _)| self.is_crossed(*area));
        (spots.into_iter())
            .any(|(area, anchor)| self.label_in_sight(About::Nothing, text, area, anchor))
    }

    /// Like [`Self::label`], but only if the label is whole now. So the caller can try another area while this one is out of sight.
    pub fn label_in_sight(
        &mut self,
        about: About,
        text: Text<'_>,
        area: Rect,
        anchor: TextAnchor,
    ) -> bool {
        self.is_in_sight(area) && self.label(about, text, area, anchor)
    }

    /// Labels a span at its start. When that has scrolled away, the label stays at the edge of the window until the span's
    /// end comes near. `texts` has the longest form first, and `pinned_texts` is for the edge.
    pub fn sticky_label(
        &mut self,
        span: Rect,
        has_ended: bool,
        texts: &[Text<'_>],
        pinned_texts: &[Text<'_>],
    ) {
        const INSET: f64 = 5.0;
        let (window, y) = (self.layout.past, span.centre().y);
        if !self.has_scrolled_past(span.x + INSET, window.x) {
            for text in texts {
                let area = text.area(span.x + INSET, y);
                let has_room = !has_ended || area.right() + 2.0 <= span.right();
                if has_room && area.w < window.w && self.has_passed(area.right() + 2.0) {
                    self.label(About::Nothing, *text, area, TextAnchor::Start);
                    return;
                }
            }
            return;
        }
        for text in pinned_texts {
            let area = text.area(window.x + INSET, y);
            let is_free = !self.pinned.iter().any(|other| other.overlaps(area));
            if is_free
                && area.right() < window.right()
                && !(has_ended && self.has_scrolled_past(span.right(), area.right() + 2.0))
            {
                self.pinned.push(area);
                return self.stand_all(text.shapes(area, TextAnchor::Start));
            }
        }
    }

    /// Removes the scrolling labels that a pinned one would cover. Call this after the last label was pinned.
    pub fn clear_pinned(&mut self) {
        let labels = std::mem::take(&mut self.past[Layer::Labels as usize]);
        for mark in labels {
            if mark
                .shape
                .bounds()
                .is_none_or(|area| self.is_in_sight(area))
            {
                self.past[Layer::Labels as usize].push(mark);
            }
        }
    }
}
