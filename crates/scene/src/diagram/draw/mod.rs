//! Draws a space-time diagram from its contents and its layout: the names, the lanes, the bands and the bars of operations.
//!
//! `annotations` then adds the labels that compete for the remaining space. Lengths are in pixels, and `em` is the font size.
//! A *lane* is the horizontal line of one `Place`: a client or a node. A *band* is a shaded period on a lane, and a *transfer* is
//! a message or anything else that gets an arrow. A *hit area* reacts to the pointer.

mod annotations;
mod label_placer;

use narration::quantity::duration;
use replication::primitives::ids::Place;
use replication::primitives::ordered::sort_by_key;
use replication::trace::Kind;
use run_index::Moment;

use super::arrow::{Arrow, merge_paths};
use super::contents::{Band, Contents, LINES_MAX, Remark, Transfer, VICTIM_CLASS};
use super::lanes::{lane_name, named_region, place_of};
use super::layout::{CROWN_EM, Layout};
use super::parts::{Diagram, DiagramItem, PointerTarget};
use crate::appearance::Appearance;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, fit, width};
use crate::shapes::shape::{Form, Shape};
use label_placer::{LabelPlacer, LabelRequest};

/// Half the thickness of a replica's lane.
const LANE_HALF_H: f64 = 3.0;
/// The smallest distance between two ticks of the time axis.
const TICK_SPACING_EM: f64 = 7.0;
/// A bar has four alternative labels, the longest first. Each is chosen only if it fits with this much padding.
const BAR_PADDINGS_EM: [f64; 4] = [1.5, 0.4, 0.3, 0.2];

/// A diagram that is being drawn.
struct Painter<'a> {
    moment: &'a Moment<'a>,
    contents: &'a Contents,
    layout: &'a Layout,
    labels: LabelPlacer<'a>,
    background: Vec<Shape>,
    bars: Vec<Shape>,
    hit_areas: Vec<(PointerTarget, Rect)>,
}

pub(super) fn draw<'a>(moment: &'a Moment<'a>, contents: &Contents, layout: Layout) -> Diagram {
    let transfers = contents.transfers.iter();
    let arrows = Vec::from_iter(transfers.map(|transfer| arrow(contents, &layout, transfer)));
    let bounds = Rect::new(0.0, 0.0, layout.width, layout.height);
    let mut painter = Painter {
        moment,
        contents,
        layout: &layout,
        labels: LabelPlacer::new(bounds, layout.em, &arrows),
        background: Vec::new(),
        bars: Vec::new(),
        hit_areas: Vec::new(),
    };
    painter.draw_lane_names();
    painter.draw_regions();
    // From here on, labels stay out of the column of the lanes' names.
    painter.labels.bounds.x = layout.lanes_left;
    painter.labels.bounds.w = layout.lanes_right - layout.lanes_left;
    painter.draw_footer();
    painter.draw_bands();
    painter.draw_lanes();
    let overflowing_labels = painter.draw_bars();
    painter.annotate(&overflowing_labels);
    // A sketch is the small diagram beside the explanation of a violation.
    if !contents.is_sketch {
        painter.add_event_hit_areas();
    }
    Diagram {
        background: painter.background,
        bars: painter.bars,
        hit_areas: painter.hit_areas,
        texts: painter.labels.placed,
        arrows,
        width: layout.width,
        height: layout.height,
        plot: layout.plot,
        axis: layout.axis,
        lanes: layout.lanes,
    }
}

/// Returns the arrow of a transfer. At a client, it starts or ends at the edge of the operation's bar.
fn arrow(contents: &Contents, layout: &Layout, transfer: &Transfer) -> Arrow {
    let (during, window) = (transfer.during, contents.window);
    let [from_y, to_y] =
        [transfer.from, transfer.to].map(|place| layout.y(place).unwrap_or_default());
    let direction = (to_y - from_y).signum();
    // How far from the middle of a lane the arrow starts or ends.
    let clearance = |place: Place, us: u64| {
        let mut bars = contents.bars.iter();
        if bars.any(|bar| Place::Client(bar.op.client) == place && bar.during.contains(us)) {
            layout.bar_half_h()
        } else {
            LANE_HALF_H
        }
    };
    // A lost message stops short of its receiver.
    let shortfall = if transfer.arrives {
        0.0
    } else {
        (0.8 * layout.em).min(0.25 * layout.lane_spacing)
    };
    let from_y = from_y + direction * clearance(transfer.from, during.from_us);
    let to_y = to_y - direction * (clearance(transfer.to, during.to_us) + shortfall);
    let point_at = |us: u64| {
        let elapsed_us = window.clamp(us).saturating_sub(during.from_us);
        let mut progress = elapsed_us as f64 / during.length_us() as f64;
        // If the window cuts the arrow off, that end stays clear of both lanes.
        if !window.contains(us) {
            progress = progress.clamp(0.15, 0.85);
        }
        Point::new(layout.x(us), from_y + progress * (to_y - from_y))
    };
    Arrow {
        seq: transfer.seq,
        during,
        from: point_at(during.from_us),
        to: point_at(during.to_us),
        colour: transfer.colour,
        lost: !transfer.arrives && window.contains(during.to_us),
        head_length: 0.7 * layout.em,
    }
}

impl<'a> Painter<'a> {
    /// Draws the name of each lane, with a crown if its node leads all the time.
    fn draw_lane_names(&mut self) {
        let (layout, em) = (self.layout, self.layout.em);
        for lane in &layout.lanes {
            let leads = |band: &Band| band.kind.is_leadership() && band.place == lane.place;
            let has_crown = layout.has_fixed_leaders && self.contents.bands.iter().any(leads);
            let right = layout.lanes_left - if has_crown { CROWN_EM * em } else { 0.0 };
            let name = lane_name(self.moment, lane.place);
            let name = fit(name, Face::Title, em, right - 0.9 * em);
            let class = match lane.place {
                Place::Client(_) => "f-title t-client",
                Place::Node(_) => "f-title",
            };
            let start = Point::new(self.names_left(), lane.y);
            self.add_caption(&name, class, start, TextAnchor::Start);
            if has_crown {
                let crown =
                    glyphs::crown(Rect::new(right, lane.y - 0.45 * em, 1.1 * em, 0.75 * em));
                self.background.push(Shape::path("crown", crown));
            }
        }
    }

    /// Draws a named box behind each group of neighbouring lanes in the same region.
    fn draw_regions(&mut self) {
        let (moment, layout, em) = (self.moment, self.layout, self.layout.em);
        let region = |place| named_region(moment, place);
        for group in (layout.lanes).chunk_by(|a, b| region(a.place) == region(b.place)) {
            let (first, last) = (&group[0], &group[group.len() - 1]);
            let Some((_, name)) = region(first.place) else {
                continue;
            };
            let padding = (0.5 * layout.lane_spacing - 2.0).min(layout.lanes[0].y - layout.plot.y);
            let (top, bottom) = (first.y - padding, last.y + padding);
            let area = Rect::new(1.0, top, layout.width - 2.0, bottom - top);
            let shape = Shape::new("region-band", Form::Rect(area, 0.5 * em));
            self.background.insert(0, shape);
            let name = fit(name, Face::Plain, em, layout.lanes_left - 0.7 * em);
            let start = Point::new(self.names_left(), (top + 0.8 * em).min(first.y - 1.1 * em));
            self.add_caption(&name, "f-plain t-muted", start, TextAnchor::Start);
        }
    }

    fn names_left(&self) -> f64 {
        if self.contents.is_sketch {
            0.0
        } else {
            0.6 * self.layout.em
        }
    }

    /// Adds a text that is true at all times, if its one spot is free.
    fn add_caption(&mut self, text: &str, class: &str, point: Point, anchor: TextAnchor) {
        let label = LabelRequest::new(text, class, 0);
        self.labels.place(label, &[(point, anchor)]);
    }

    /// Draws the footnote, and ticks at round times about a hundred pixels apart.
    fn draw_footer(&mut self) {
        let (layout, window, footnote) =
            (self.layout, self.contents.window, self.contents.footnote);
        let corner = Point::new(layout.lanes_right, layout.height - 0.7 * layout.em);
        self.add_caption(footnote, "f-plain t-muted", corner, TextAnchor::End);
        if !layout.has_time_ticks {
            return;
        }
        let step_us_min = TICK_SPACING_EM * layout.em * window.length_us() as f64 / layout.plot.w;
        let mut round_steps =
            (0..12).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        let Some(step_us) = round_steps.find(|step_us| *step_us as f64 >= step_us_min) else {
            return;
        };
        for tick in window.from_us.div_ceil(step_us)..=window.to_us / step_us {
            let us = tick * step_us;
            let foot = Point::new(layout.x(us), layout.plot.bottom());
            let line = path("M# #V#", &[foot.x, layout.plot.y, foot.y]);
            self.background.push(Shape::path("tick", line));
            let text = match step_us {
                1_000..1_000_000 => format!("{} ms", us / 1000),
                _ => duration(us),
            };
            let centre = foot.moved(0.0, 0.6 * layout.em);
            self.add_caption(&text, "f-plain t-muted", centre, TextAnchor::Middle);
        }
    }

    /// Returns the bands that are drawn, with their rectangles.
    fn band_rects(&self) -> Vec<(&'a Band, Rect)> {
        let layout = self.layout;
        let mut rects = Vec::from_iter(self.contents.bands.iter().filter_map(|band| {
            let half_h = if !band.kind.is_leadership() {
                (1.65 * layout.em).min(0.45 * layout.lane_spacing)
            } else if layout.has_fixed_leaders {
                return None;
            } else {
                0.55 * layout.em
            };
            Some((band, layout.period_rect(band.place, band.during, half_h)?))
        }));
        // The places on one side of a cut share a band, if they are neighbours.
        sort_by_key(&mut rects, |(band, rect)| {
            (band.seq.0.into(), rect.y as u64)
        });
        rects.dedup_by(|(band, rect), (upper, upper_rect)| {
            let is_same =
                (band.seq, band.kind, band.during) == (upper.seq, upper.kind, upper.during);
            let is_adjacent = rect.y - upper_rect.bottom() < layout.lane_spacing - rect.h + 1.0;
            if is_same && is_adjacent {
                *upper_rect = upper_rect.union(*rect);
            }
            is_same && is_adjacent
        });
        rects
    }

    fn draw_bands(&mut self) {
        for (band, rect) in self.band_rects() {
            let class = format!("plight {}", band.kind.class());
            let shape = Shape::new(class, Form::Rect(rect, 4.0));
            self.background.push(shape);
            let target = PointerTarget {
                item: DiagramItem::Event(band.seq),
                at_us: band.during.from_us,
                anchor: Point::new(rect.x, rect.centre().y),
            };
            self.hit_areas.push((target, rect));
        }
    }

    /// Draws the lanes. A replica's has the colour of what reads get, with stripes of a write that is stored but not visible yet.
    fn draw_lanes(&mut self) {
        let layout = self.layout;
        let (left, right) = (layout.lanes_left, layout.lanes_right);
        for lane in &layout.lanes {
            let line = path("M# #H#", &[left, lane.y, right]);
            self.background.push(Shape::path("lane", line));
            let area = Rect::new(left, lane.y - LANE_HALF_H, right - left, 2.0 * LANE_HALF_H);
            self.labels.reserved.push(area);
        }
        let mut segments = Vec::new();
        for holdings in self.contents.holdings.chunk_by(|a, b| a.node == b.node) {
            let y = layout.y(Place::Node(holdings[0].node)).unwrap_or_default();
            let mut from_x = left;
            for (index, holding) in holdings.iter().enumerate() {
                let to_x = (holdings.get(index + 1)).map_or(right, |next| layout.x(next.from_us));
                let line = path("M# #H#", &[from_x, y, to_x]);
                let own = self.moment.hue_class(holding.write);
                if holding.older_colour.is_some() {
                    segments.push(Shape::path(format!("unshown {own}"), line.clone()));
                }
                let class = format!("holding {}", holding.older_colour.unwrap_or(own));
                segments.push(Shape::path(class, line));
                from_x = to_x;
            }
        }
        self.background.extend(merge_paths(segments));
        for arrow in self.labels.arrows.iter().filter(|arrow| arrow.lost) {
            let cross = Rect::around(arrow.to, arrow.head_length, arrow.head_length);
            self.labels.reserved.push(cross);
        }
    }

    /// Draws the bars with their labels. Returns the labels of victims whose bars are too short for them.
    fn draw_bars(&mut self) -> Vec<Remark> {
        let (layout, em) = (self.layout, self.layout.em);
        let (mut overflowing, mut later_rects) = (Vec::new(), Vec::<Rect>::new());
        // Where a client's operations overlap, the later one is on top.
        for bar in self.contents.bars.iter().rev() {
            let place = Place::Client(bar.op.client);
            let Some(rect) = layout.period_rect(place, bar.during, layout.bar_half_h()) else {
                continue;
            };
            let mut visible = rect;
            for later in later_rects.iter().filter(|later| later.overlaps(rect)) {
                visible.w = visible.w.min(later.x - rect.x);
            }
            let shape = Shape::new(
                format!("operation {}", bar.class),
                Form::Rect(rect, 0.35 * em),
            );
            self.bars.insert(0, shape);

            let class = format!("f-title operation {}", bar.class);
            let at_us = self.contents.window.clamp(bar.during.to_us);
            let mut write = |text: &str| {
                let label = LabelRequest::new(text, &class, at_us);
                (self.labels).write(label, visible.centre(), TextAnchor::Middle);
            };
            let [.., shortest] = &bar.labels;
            let fitting = (bar.labels.iter().zip(BAR_PADDINGS_EM))
                .find(|(label, padding)| width(label, Face::Title, em) + padding * em <= visible.w);
            if fitting.is_none() && bar.class == VICTIM_CLASS {
                if visible.w > em {
                    write("✗");
                }
                overflowing.push(Remark {
                    place,
                    at_us,
                    text: shortest.clone(),
                    class: "f-title t-bad",
                });
            } else if layout.lane_spacing > em {
                if let Some((label, _)) = fitting {
                    write(label);
                } else if let truncated = fit(shortest, Face::Title, em, visible.w - 4.0)
                    && truncated.chars().count() > 2
                {
                    write(&truncated);
                }
            }
            later_rects.push(rect);
            let target = PointerTarget {
                item: DiagramItem::Event(bar.seq),
                at_us: self.moment.time_of(bar.seq),
                anchor: rect.centre(),
            };
            self.hit_areas.push((target, rect));
        }
        self.labels.reserved.extend(later_rects);
        overflowing
    }

    /// Lets the pointer find the events on the lanes that have a description. Their areas are below all others.
    fn add_event_hit_areas(&mut self) {
        let (moment, layout, window) = (self.moment, self.layout, self.contents.window);
        let events = moment.index.events.stops();
        let start = events.partition_point(|seq| moment.time_of(*seq) < window.from_us);
        let records = (events[start..].iter().filter_map(|seq| moment.record(*seq)))
            .take_while(|record| record.at.0 <= window.to_us)
            .filter(|record| {
                !matches!(
                    record.kind,
                    Kind::Invoked { .. }
                        | Kind::Delivered
                        | Kind::Lost { .. }
                        | Kind::Undelivered
                        | Kind::Persisted { .. }
                        | Kind::Committed { .. }
                )
            });
        for record in records.take(LINES_MAX) {
            let at_us = record.at.0;
            if let Some(anchor) =
                place_of(moment, record).and_then(|place| layout.point(at_us, place))
            {
                let target = PointerTarget {
                    item: DiagramItem::Event(record.seq),
                    at_us,
                    anchor,
                };
                let area = Rect::around(anchor, layout.em, layout.em);
                self.hit_areas.insert(0, (target, area));
            }
        }
    }
}
