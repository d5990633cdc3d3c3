//! The labels of a space-time diagram that compete for space: remarks, the values of replicas, and the texts of bands and messages.
//!
//! They are placed in order of importance. Each comes with a list of candidate spots, and is left out if none of them is free.
//! A *lane* is the horizontal line of one `Place`: a client or a node. A *remark* is a text about one point of a lane, a *band*
//! is a shaded period on it, and a *bar* is a client's operation. `em` is the font size. A label is *true from* the time at which
//! its event has happened.

use replication::primitives::ids::Place;
use replication::primitives::ordered::sort_by_key;
use text::phrase::shorten;
use text::tr;

use super::label_placer::{ABOVE, BELOW, CROSSINGS_MAX, LabelRequest, SPOTS_PER_RING};
use super::{LANE_HALF_H, Painter};
use crate::appearance::Appearance;
use crate::diagram::contents::{BandKind, LINES_MAX, Remark, VALUE_CHARS_MAX};
use crate::diagram::parts::{DiagramItem, PointerTarget};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::TextAnchor;
use crate::shapes::shape::{Form, Shape};

/// With more messages than this, they get no labels.
const LABELLED_MESSAGES_MAX: usize = 100;
/// Lets any number of arrows cross a label.
const ANY_CROSSINGS: usize = usize::MAX;

impl Painter<'_> {
    /// Places all labels. `overflowing_labels` did not fit into their bars.
    pub(super) fn annotate(&mut self, overflowing_labels: &[Remark]) {
        let contents = self.contents;
        self.label_violation();
        // A sketch is the small diagram of a violation, in which the remarks are the numbers of its steps.
        if contents.is_sketch {
            for remark in &contents.remarks {
                self.place_remark(remark, remark.at_us, ANY_CROSSINGS);
            }
            return self.label_bands();
        }
        for remark in overflowing_labels.iter().chain(&contents.remarks) {
            self.place_remark(remark, remark.at_us, CROSSINGS_MAX);
        }
        self.label_late_write();
        if contents.holdings.len() <= LINES_MAX {
            self.label_values();
        }
        let has_few_messages = contents.transfers.len() <= LABELLED_MESSAGES_MAX;
        if has_few_messages {
            self.label_replica_answers();
        }
        self.label_bands();
        if has_few_messages {
            self.label_other_messages();
        }
    }

    /// Names the broken promise, with a label that can be pointed at.
    fn label_violation(&mut self) {
        let Some((index, remark)) = &self.contents.violation else {
            return;
        };
        let violation = self.moment.run.violations().get(*index);
        let at_us = violation.map_or(remark.at_us, |violation| self.moment.time_of(violation.at));
        if let Some(rect) = self.place_remark(remark, at_us, ANY_CROSSINGS) {
            let target = PointerTarget {
                item: DiagramItem::Violation(*index),
                at_us,
                anchor: rect.centre(),
            };
            self.hit_areas.push((target, rect.grown(4.0)));
        }
    }

    /// Places a remark that is true from `true_from_us` on, and returns its area. On a node's lane, its point gets a dot.
    fn place_remark(
        &mut self,
        remark: &Remark,
        true_from_us: u64,
        crossings_max: usize,
    ) -> Option<Rect> {
        let layout = self.layout;
        let point = layout.point(remark.at_us, remark.place)?;
        let is_in_upper_half = point.y < layout.plot.centre().y;
        let outwards = if is_in_upper_half { ABOVE } else { BELOW };
        let mut spots = match remark.place {
            Place::Client(_) => (self.labels).spots_around(point, layout.bar_half_h(), outwards),
            Place::Node(_) => self.labels.spots_around(point, LANE_HALF_H, ABOVE),
        };
        // A remark about the end of a bar is best right-aligned with that end. The first two spots give the heights above and
        // below.
        if (self.contents.bars.iter()).any(|bar| bar.ends_at(remark.place, remark.at_us)) {
            let sides = [spots[0], spots[1]];
            let along_bar = sides.map(|(spot, _)| (Point::new(point.x, spot.y), TextAnchor::End));
            spots = [&along_bar[..], &spots].concat();
        }
        let mut label = LabelRequest::new(&remark.text, remark.class, true_from_us);
        label.crossings_max = crossings_max;
        let rect = self.labels.place(label, &spots)?;
        if matches!(remark.place, Place::Node(_)) {
            let dot = Form::Circle(point, 0.3 * layout.em);
            self.bars.push(Shape::new("spot", dot));
        }
        Some(rect)
    }

    /// Draws a labelled bracket from where a replica needed a write to where it got it.
    fn label_late_write(&mut self) -> Option<()> {
        let (late, em) = (self.contents.late_write.as_ref()?, self.layout.em);
        let span = self.layout.period_rect(late.place, late.delay, 0.0)?;
        // Below the middle of the span, or else above it.
        let spots = [1.6, -1.6].map(|dy| (span.centre().moved(0.0, dy * em), TextAnchor::Middle));
        let mut label = LabelRequest::new(&late.text, "f-title t-bad", late.delay.to_us);
        label.crossings_max = 0;
        let label_y = self.labels.place(label, &spots)?.centre().y;
        // The bracket is between the label and the lane, and opens towards the lane.
        let side = (label_y - span.y).signum();
        let (tips_y, back_y) = (label_y - side * 1.1 * em, label_y - side * 0.75 * em);
        let numbers = [span.x, tips_y, back_y, span.right(), tips_y];
        let bracket = Shape::path("lateness", path("M# #V#H#V#", &numbers));
        self.background.push(bracket);
        let back = Rect::around(Point::new(span.centre().x, back_y), span.w, 2.0);
        self.labels.reserved.push(back);
        Some(())
    }

    /// Labels each replica's lane with its value: at the start of the lane, and wherever it changes.
    fn label_values(&mut self) {
        let layout = self.layout;
        // Further away, a value could be taken for that of another time or lane.
        let has_wide_lanes = layout.lane_spacing > 5.0 * layout.em;
        // The candidate spots come in rings around a point, the nearest ring first.
        let rings = if has_wide_lanes { 3 } else { 2 };
        for holdings in self.contents.holdings.chunk_by(|a, b| a.node == b.node) {
            for (index, holding) in holdings.iter().enumerate() {
                let Some(mut point) = layout.point(holding.from_us, Place::Node(holding.node))
                else {
                    continue;
                };
                let mut spot_count = rings * SPOTS_PER_RING;
                if index == 0 {
                    // The initial value is just below or above the start of the lane.
                    (point.x, spot_count) = (layout.lanes_left - 0.3 * layout.em, 2);
                }
                let spots = self.labels.spots_around(point, LANE_HALF_H, BELOW);
                let class = format!("f-title in-hue {}", self.moment.hue_class(holding.write));
                let text = shorten(&holding.text, VALUE_CHARS_MAX + 8);
                let label = LabelRequest::new(&text, &class, holding.from_us);
                self.labels.place(label, &spots[..spot_count]);
            }
        }
    }

    /// Labels each band, as near to its start as there is space.
    fn label_bands(&mut self) {
        let (em, mut bands) = (self.layout.em, self.band_rects());
        // The labels of faults are placed first, because the colour of a leader's band says enough without a label.
        sort_by_key(&mut bands, |(band, _)| {
            (band.kind.is_leadership().into(), band.seq.0.into())
        });
        for (band, rect) in bands {
            let class = format!("f-plain plight {}", band.kind.class());
            let label = LabelRequest::new(&band.text, &class, band.during.from_us);
            let spare_w = (rect.w - self.labels.width(label) - 0.6 * em).max(0.0);
            let lanes = self.layout.lanes.iter();
            let lanes = lanes.filter(|lane| (rect.y..rect.bottom()).contains(&lane.y));
            let ys =
                Vec::from_iter(lanes.flat_map(|lane| [lane.y - 1.05 * em, lane.y + 1.05 * em]));
            let mut spots = Vec::new();
            for share in [0.0, 0.1, 0.25, 0.5, 0.75, 1.0] {
                let x = rect.x + 0.3 * em + share * spare_w;
                spots.extend(ys.iter().map(|y| (Point::new(x, *y), TextAnchor::Start)));
            }
            // A text that is longer than its band, or that finds no space, loses its details.
            let mut short = label;
            if band.kind == BandKind::CutOff {
                short.text = tr!(context: "the state of a replica", "cut off");
            }
            let prefers_short = spare_w == 0.0 && short.text != band.text;
            if prefers_short || self.labels.place(label, &spots).is_none() {
                self.labels.place(short, &spots);
            }
        }
    }

    /// Labels the answers of single replicas to a read. They run side by side, so each value stands where its arrow starts.
    fn label_replica_answers(&mut self) {
        let (contents, em) = (self.contents, self.layout.em);
        let answers = contents.transfers.iter().zip(self.labels.arrows);
        let answers = answers.filter(|(transfer, _)| transfer.is_replica_answer);
        for (answer, arrow) in answers.clone() {
            let class = format!("f-title in-hue {}", arrow.colour);
            let sent_us = answer.during.from_us;
            let mut label = LabelRequest::new(&answer.text, &class, sent_us);
            // If all replicas agree, the read's bar has their value too. Then the label needs a clear spot.
            let read = contents
                .bars
                .iter()
                .rfind(|bar| bar.during.contains(sent_us));
            let mut to_same_read = answers.clone().filter(|(other, _)| {
                other.to == answer.to && read.is_some_and(|read| read.during.overlaps(other.during))
            });
            if to_same_read.all(|(other, _)| other.text == answer.text) {
                label.crossings_max = 0;
            }
            let (dx, dy) = (arrow.to.x - arrow.from.x, arrow.to.y - arrow.from.y);
            let (direction, flatness) = (dy.signum(), dx / dy.abs().max(1.0));
            let ahead = arrow.from.moved(0.0, direction * 0.75 * em);
            let beside_arrow = ahead.moved((0.3 + 1.3 * flatness.min(2.0)) * em, 0.0);
            let behind_lane = (arrow.from).moved(0.0, -direction * (2.0 * LANE_HALF_H + 0.7 * em));
            let spots = [
                (beside_arrow, TextAnchor::Start),
                (behind_lane, TextAnchor::Middle),
                (behind_lane, TextAnchor::Start),
                (behind_lane, TextAnchor::End),
            ];
            self.labels.place(label, &spots);
        }
    }

    /// Labels the other messages where no arrow crosses the label. Of those with the same text and time, one label is enough.
    fn label_other_messages(&mut self) {
        let mut placed: Vec<(u64, &str)> = Vec::new();
        for (transfer, arrow) in self.contents.transfers.iter().zip(self.labels.arrows) {
            let (sent_us, text) = (transfer.during.from_us, transfer.text.as_str());
            if transfer.is_replica_answer || placed.contains(&(sent_us, text)) {
                continue;
            }
            let class = format!("f-title in-hue {}", arrow.colour);
            let mut label = LabelRequest::new(text, &class, sent_us);
            label.crossings_max = 0;
            let spots = self.labels.spots_along(arrow);
            if self.labels.place(label, &spots).is_some() {
                placed.push((sent_us, text));
            }
        }
    }
}
