//! Draws the contents of a diagram: first the shapes, and then the words, in order of their importance.

use narration::quantity::duration;
use replication::primitives::ids::Place;
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, Record};
use run_index::Moment;
use text::phrase::cut;
use text::tr;

use super::bands::{Band, BandKind};
use super::contents::{DiagramContents, LINES_MAX, LaneRemark, Passage, VALUE_MAX};
use super::labels::{LabelRoom, WantedLabel};
use super::light::place;
use super::managers::lane_name;
use super::parts::{Diagram, Slant};
use super::plan::{CROWN, Plan, region};
use super::things::{DiagramItem, PointerTarget};
use crate::appearance::Appearance;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::shapes::label::{Face, TextAnchor, fit, width};
use crate::shapes::shape::{Form, Shape};

/// Half the width of a copy's lane, in pixels.
const HALF_LANE: f64 = 3.0;
/// With more messages than this, they have no words.
const WORDED_MAX: usize = 100;
/// How many lines may cross words that the picture needs.
const CROSSINGS_MAX: usize = 4;

/// A diagram that is being drawn.
struct Drafting<'a> {
    moment: &'a Moment<'a>,
    contents: &'a DiagramContents,
    plan: &'a Plan,
    room: LabelRoom<'a>,
    ground: Vec<Shape>,
    bars: Vec<Shape>,
    areas: Vec<(PointerTarget, Rect)>,
}

/// The diagram of these contents.
pub(super) fn draw<'a>(moment: &'a Moment<'a>, contents: &DiagramContents, plan: Plan) -> Diagram {
    let lines: Vec<Slant> = contents
        .passages
        .iter()
        .map(|it| slant(contents, &plan, it))
        .collect();
    let (width, height) = plan.size;
    let room = LabelRoom {
        whole: Rect::new(0.0, 0.0, width, height),
        em: plan.em,
        lines: &lines,
        taken: Vec::new(),
        texts: Vec::new(),
    };
    let (ground, bars, areas) = (Vec::new(), Vec::new(), Vec::new());
    let mut draft = Drafting {
        moment,
        contents,
        plan: &plan,
        room,
        ground,
        bars,
        areas,
    };
    draft.names();
    draft.foot();
    draft.periods();
    draft.lanes();
    draft.words();
    let Drafting {
        room,
        ground,
        bars,
        areas,
        ..
    } = draft;
    let texts = room.texts;
    let Plan {
        plot, axis, lanes, ..
    } = plan;
    Diagram {
        width,
        height,
        plot,
        axis,
        lanes,
        ground,
        lines,
        bars,
        texts,
        areas,
    }
}

/// A message's arrow. It leaves and reaches a person at the edge of the bar.
fn slant(contents: &DiagramContents, plan: &Plan, passage: &Passage) -> Slant {
    let (during, window) = (passage.during, contents.window);
    let [from_y, to_y] = [passage.from, passage.to].map(|it| plan.y(it).unwrap_or_default());
    let down = (to_y - from_y).signum();
    let edge = |place: Place, us: u64| {
        let mut bars = contents.bars.iter();
        if bars.any(|it| Place::Client(it.op.client) == place && it.during.holds(us)) {
            plan.half_bar()
        } else {
            HALF_LANE
        }
    };
    let short = if passage.arrives {
        0.0
    } else {
        (0.8 * plan.em).min(0.25 * plan.step)
    };
    let from_y = from_y + down * edge(passage.from, during.from_us);
    let to_y = to_y - down * (edge(passage.to, during.to_us) + short);
    // Outside the window, a message has come as far as its time says.
    let point = |us: u64| {
        let part =
            (window.nearest(us).saturating_sub(during.from_us)) as f64 / during.length_us() as f64;
        let part = if window.holds(us) {
            part
        } else {
            part.clamp(0.15, 0.85)
        };
        Point::new(plan.x(us), from_y + part * (to_y - from_y))
    };
    Slant {
        seq: passage.seq,
        during,
        from: point(during.from_us),
        to: point(during.to_us),
        colour: passage.colour,
        lost: !passage.arrives && window.holds(during.to_us),
        head: 0.7 * plan.em,
    }
}

fn wanted<'a>(words: &'a str, class: &'a str, at_us: u64) -> WantedLabel<'a> {
    WantedLabel {
        words,
        class,
        at_us,
        crossings_max: CROSSINGS_MAX,
    }
}

impl<'a> Drafting<'a> {
    /// The names of lanes and regions, and the crowns of leaders that stay.
    fn names(&mut self) {
        let (moment, plan, em) = (self.moment, self.plan, self.plan.em);
        let left = if self.contents.is_sketch {
            0.0
        } else {
            0.6 * em
        };
        for lane in &plan.lanes {
            let leads = |it: &Band| matches!(it.kind, BandKind::Leads(_)) && it.place == lane.place;
            let is_crowned = plan.has_fixed_leaders && self.contents.bands.iter().any(leads);
            let right = plan.ends.0 - if is_crowned { CROWN * em } else { 0.0 };
            let name = fit(
                lane_name(moment, lane.place),
                Face::Title,
                em,
                right - 0.9 * em,
            );
            let class = match lane.place {
                Place::Client(_) => "f-title t-client",
                Place::Node(_) => "f-title",
            };
            let spot = (Point::new(left, lane.y), TextAnchor::Start);
            self.room.put(wanted(&name, class, 0), &[spot]);
            if is_crowned {
                let crown = Rect::new(right, lane.y - 0.45 * em, 1.1 * em, 0.75 * em);
                self.ground.push(Shape::path("crown", glyphs::crown(crown)));
            }
        }
        for group in plan
            .lanes
            .chunk_by(|a, b| region(moment, a.place) == region(moment, b.place))
        {
            let Some((_, name)) = region(moment, group[0].place) else {
                continue;
            };
            let beyond = (0.5 * plan.step - 2.0).min(plan.lanes[0].y - plan.plot.y);
            let (top, bottom) = (group[0].y - beyond, group[group.len() - 1].y + beyond);
            let area = Rect::new(1.0, top, plan.size.0 - 2.0, bottom - top);
            self.ground
                .insert(0, Shape::new("region-band", Form::Rect(area, 0.5 * em)));
            let name = fit(name, Face::Plain, em, plan.ends.0 - 0.7 * em);
            let spot = (
                Point::new(left, (top + 0.8 * em).min(group[0].y - 1.1 * em)),
                TextAnchor::Start,
            );
            self.room.put(wanted(&name, "f-plain t-muted", 0), &[spot]);
        }
        // No other words stand among the names.
        self.room.whole.x = plan.ends.0;
        self.room.whole.w = plan.ends.1 - plan.ends.0;
    }

    /// Round times about a hundred pixels apart, and what is left out.
    fn foot(&mut self) {
        let (plan, window) = (self.plan, self.contents.window);
        let corner = (
            Point::new(plan.ends.1, plan.size.1 - 0.7 * plan.em),
            TextAnchor::End,
        );
        self.room.put(
            wanted(self.contents.footnote, "f-plain t-muted", 0),
            &[corner],
        );
        let apart_us = 7.0 * plan.em * window.length_us() as f64 / plan.plot.w;
        let mut steps = (0..12).flat_map(|power| [1, 2, 5].map(|first| first * 10_u64.pow(power)));
        let Some(step) = steps.find(|step| *step as f64 >= apart_us && plan.has_times) else {
            return;
        };
        for us in (window.from_us.div_ceil(step)..=window.to_us / step).map(|it| it * step) {
            let at = Point::new(plan.x(us), plan.plot.bottom());
            self.ground.push(Shape::path(
                "tick",
                path("M# #V#", &[at.x, plan.plot.y, at.y]),
            ));
            let words = match step {
                1_000..1_000_000 => format!("{} ms", us / 1000),
                _ => duration(us),
            };
            let spot = (at.moved(0.0, 0.6 * plan.em), TextAnchor::Middle);
            self.room.put(wanted(&words, "f-plain t-muted", 0), &[spot]);
        }
    }

    /// The bands that are drawn, with their rectangles.
    fn bands(&self) -> Vec<(&'a Band, Rect)> {
        let plan = self.plan;
        let rects = self.contents.bands.iter().filter_map(|band| {
            let half = match band.kind {
                BandKind::Leads(_) if plan.has_fixed_leaders => return None,
                BandKind::Leads(_) => 0.55 * plan.em,
                _ => (1.65 * plan.em).min(0.45 * plan.step),
            };
            Some((band, plan.stretch(band.place, band.during, half)?))
        });
        // The places on one side of a cut share a band, if they are neighbours.
        let mut rects: Vec<(&Band, Rect)> = rects.collect();
        sort_by_key(&mut rects, |(band, rect)| {
            (band.seq.0.into(), rect.y as u64)
        });
        rects.dedup_by(|(band, rect), (above, its)| {
            let is_same =
                (band.seq, band.kind, band.during) == (above.seq, above.kind, above.during);
            let is_joined = is_same && rect.y - its.bottom() < plan.step - rect.h + 1.0;
            *its = if is_joined { its.joined(*rect) } else { *its };
            is_joined
        });
        rects
    }

    fn periods(&mut self) {
        for (band, rect) in self.bands() {
            self.ground.push(Shape::new(
                format!("plight {}", band.kind.class()),
                Form::Rect(rect, 4.0),
            ));
            let (what, at) = (
                DiagramItem::Event(band.seq),
                Point::new(rect.x, rect.centre().y),
            );
            self.areas.push((
                PointerTarget {
                    what,
                    at_us: band.during.from_us,
                    at,
                },
                rect,
            ));
        }
    }

    /// The lanes. That of a copy has the colour of what it shows, with stripes of what it has but does not show yet.
    fn lanes(&mut self) {
        let (plan, (left, right)) = (self.plan, self.plan.ends);
        for lane in &plan.lanes {
            self.ground
                .push(Shape::path("lane", path("M# #H#", &[left, lane.y, right])));
            let line = Rect::new(left, lane.y - HALF_LANE, right - left, 2.0 * HALF_LANE);
            self.room.taken.push(line);
        }
        let mut parts = Vec::new();
        for its in self.contents.holdings.chunk_by(|a, b| a.node == b.node) {
            let y = plan.y(Place::Node(its[0].node)).unwrap_or_default();
            for (place, holding) in its.iter().enumerate() {
                let from = if place == 0 {
                    left
                } else {
                    plan.x(holding.from_us)
                };
                let to = its
                    .get(place + 1)
                    .map_or(right, |next| plan.x(next.from_us));
                let (line, own) = (
                    path("M# #H#", &[from, y, to]),
                    self.moment.hue_class(holding.write),
                );
                let stripes = holding.hidden_by.map(|_| format!("unshown {own}"));
                parts.extend(stripes.map(|class| Shape::path(class, line.clone())));
                parts.push(Shape::path(
                    format!("holding {}", holding.hidden_by.unwrap_or(own)),
                    line,
                ));
            }
        }
        self.ground.extend(merged(parts));
        for line in self.room.lines.iter().filter(|line| line.lost) {
            self.room
                .taken
                .push(Rect::around(line.to, line.head, line.head));
        }
    }

    fn words(&mut self) {
        let contents = self.contents;
        let unlabelled = self.operations();
        if let Some((number, remark)) = &contents.harm {
            let (what, at_us) = (DiagramItem::Violation(*number), remark.at_us);
            let at_us = self
                .moment
                .run
                .violations()
                .get(*number)
                .map_or(at_us, |it| self.moment.time_of(it.at));
            if let Some(rect) = self.remark(remark, at_us, usize::MAX) {
                self.areas.push((
                    PointerTarget {
                        what,
                        at_us,
                        at: rect.centre(),
                    },
                    rect.grown(4.0),
                ));
            }
        }
        let crossings_max = if contents.is_sketch {
            usize::MAX
        } else {
            CROSSINGS_MAX
        };
        for remark in unlabelled
            .iter()
            .filter(|_| !contents.is_sketch)
            .chain(&contents.remarks)
        {
            self.remark(remark, remark.at_us, crossings_max);
        }
        if contents.is_sketch {
            return self.period_words();
        }
        self.lateness();
        self.values();
        self.messages(true);
        self.period_words();
        self.messages(false);
        self.events();
    }

    /// The words of each band, as near to its beginning as there is room.
    fn period_words(&mut self) {
        let (em, mut bands) = (self.plan.em, self.bands());
        // A leader is known by its colour, so problems choose first.
        sort_by_key(&mut bands, |(it, _)| {
            (
                matches!(it.kind, BandKind::Leads(_)).into(),
                it.seq.0.into(),
            )
        });
        for (band, rect) in bands {
            let class = format!("f-plain plight {}", band.kind.class());
            let label = wanted(&band.words, &class, band.during.from_us);
            let free = (rect.w - self.room.size(label).0 - 0.6 * em).max(0.0);
            let rows = self
                .plan
                .lanes
                .iter()
                .filter(|it| (rect.y..rect.bottom()).contains(&it.y));
            let rows: Vec<f64> = rows
                .flat_map(|lane| [lane.y - 1.05 * em, lane.y + 1.05 * em])
                .collect();
            let spots = [0.0, 0.1, 0.25, 0.5, 0.75, 1.0]
                .into_iter()
                .flat_map(|part| {
                    let x = rect.x + 0.3 * em + part * free;
                    rows.iter()
                        .map(move |y| (Point::new(x, *y), TextAnchor::Start))
                });
            let spots: Vec<_> = spots.collect();
            // Words that are longer than their band, or that find no room, lose their details.
            let words = match band.kind {
                BandKind::CutOff => tr!(context: "the state of a replica", "cut off"),
                _ => &band.words,
            };
            if free == 0.0 && words != band.words || self.room.put(label, &spots).is_none() {
                self.room.put(WantedLabel { words, ..label }, &spots);
            }
        }
    }

    /// The bars with their words. Returns those of victims whose bars are too short for them.
    fn operations(&mut self) -> Vec<LaneRemark> {
        let (plan, mut unlabelled) = (self.plan, Vec::new());
        let mut drawn: Vec<Rect> = Vec::new();
        // Where a client's operations overlap, the later one is on top.
        for bar in self.contents.bars.iter().rev() {
            let place = Place::Client(bar.op.client);
            let Some(rect) = plan.stretch(place, bar.during, plan.half_bar()) else {
                continue;
            };
            let covers = drawn.iter().filter(|it| it.overlaps(rect));
            let free = Rect {
                w: covers.fold(rect.w, |w, it| w.min(it.x - rect.x)),
                ..rect
            };
            let body = Form::Rect(rect, 0.35 * plan.em);
            self.bars
                .insert(0, Shape::new(format!("operation {}", bar.class), body));
            let (class, at_us) = (format!("f-title operation {}", bar.class), bar.during.to_us);
            let at_us = self.contents.window.nearest(at_us);
            let mut wordings = bar.wordings.iter().zip([1.5, 0.4, 0.3, 0.2]);
            let whole = wordings
                .find(|(it, pad)| width(it, Face::Title, plan.em) + pad * plan.em <= free.w);
            let shortened = || fit(&bar.wordings[3], Face::Title, plan.em, free.w - 4.0);
            let words = whole.map_or_else(shortened, |(words, _)| words.clone());
            if whole.is_none() && bar.class == "suffers" {
                if free.w > plan.em {
                    self.room.write(
                        wanted("✗", &class, at_us),
                        free.centre(),
                        TextAnchor::Middle,
                    );
                }
                let words = bar.wordings[3].clone();
                unlabelled.push(LaneRemark {
                    place,
                    at_us,
                    words,
                    class: "f-title t-bad",
                });
            } else if plan.step > plan.em && (whole.is_some() || words.chars().count() > 2) {
                self.room.write(
                    wanted(&words, &class, at_us),
                    free.centre(),
                    TextAnchor::Middle,
                );
            }
            drawn.push(rect);
            let (what, at) = (DiagramItem::Event(bar.seq), rect.centre());
            self.areas.push((
                PointerTarget {
                    what,
                    at_us: self.moment.time_of(bar.seq),
                    at,
                },
                rect,
            ));
        }
        self.room.taken.extend(drawn);
        unlabelled
    }

    /// The side of a lane that looks away from the middle: 1 is below, and −1 is above.
    fn outside(&self, y: f64) -> f64 {
        if y < self.plan.plot.centre().y {
            -1.0
        } else {
            1.0
        }
    }

    /// Writes a remark that is true from a moment on.
    fn remark(&mut self, remark: &LaneRemark, at_us: u64, crossings_max: usize) -> Option<Rect> {
        let at = self.plan.point(remark.at_us, remark.place)?;
        let mut spots = match remark.place {
            Place::Client(_) => self
                .room
                .around(at, self.plan.half_bar(), self.outside(at.y)),
            Place::Node(_) => self.room.around(at, HALF_LANE, -1.0),
        };
        // Words at the end of a bar stand over that bar.
        let mut ends = self
            .contents
            .bars
            .iter()
            .map(|it| (Place::Client(it.op.client), it.during.to_us));
        if ends.any(|end| end == (remark.place, remark.at_us)) {
            let over = [0, 1].map(|side| (Point::new(at.x, spots[side].0.y), TextAnchor::End));
            spots = [&over[..], &spots].concat();
        }
        let label = WantedLabel {
            crossings_max,
            ..wanted(&remark.words, remark.class, at_us)
        };
        let rect = self.room.put(label, &spots)?;
        if matches!(remark.place, Place::Node(_)) {
            self.bars
                .push(Shape::new("spot", Form::Circle(at, 0.3 * self.plan.em)));
        }
        Some(rect)
    }

    /// The value of each copy, where it changes.
    fn values(&mut self) {
        let (plan, all) = (self.plan, &self.contents.holdings);
        for its in all
            .chunk_by(|a, b| a.node == b.node)
            .filter(|_| all.len() <= LINES_MAX)
        {
            for (place, holding) in its.iter().enumerate() {
                let Some(at) = plan.point(holding.from_us, Place::Node(holding.node)) else {
                    continue;
                };
                let mut spots = self.room.around(at, HALF_LANE, 1.0);
                // Further away, it could be taken for the value of another moment or lane.
                spots.truncate(if plan.step > 5.0 * plan.em { 18 } else { 12 });
                if place == 0 {
                    spots = self.room.around(
                        Point::new(plan.ends.0 - 0.3 * plan.em, at.y),
                        HALF_LANE,
                        1.0,
                    );
                    spots.truncate(2);
                }
                let class = format!("f-title in-hue {}", self.moment.hue_class(holding.write));
                let words = cut(&holding.words, VALUE_MAX + 8);
                self.room
                    .put(wanted(&words, &class, holding.from_us), &spots);
            }
        }
    }

    /// The words of messages: either the answers of single copies, or all others that find a clear spot.
    fn messages(&mut self, are_answers: bool) {
        let (passages, lines) = (&self.contents.passages, self.room.lines);
        let mut said: Vec<(u64, &str)> = Vec::new();
        for (passage, line) in passages
            .iter()
            .zip(lines)
            .filter(|_| lines.len() <= WORDED_MAX)
        {
            let (class, at_us) = (
                format!("f-title in-hue {}", line.colour),
                passage.during.from_us,
            );
            let mut label = wanted(&passage.words, &class, at_us);
            let mut spots = self.room.along(line);
            if passage.is_one_of_many != are_answers {
                continue;
            } else if are_answers {
                // Answers run side by side, so each value stands where its arrow begins.
                let (em, towards) = (self.plan.em, (line.to.y - line.from.y).signum());
                // If all copies agree, the bar has their value too.
                let end = |it: &Passage| (it.to, it.is_one_of_many);
                let mut bars = self.contents.bars.iter();
                let read = bars.rfind(|it| it.during.holds(at_us)).map(|it| it.during);
                let mut others = passages.iter().filter(|it| {
                    end(it) == end(passage) && read.is_some_and(|read| read.meets(it.during))
                });
                if others.all(|it| it.words == passage.words) {
                    label.crossings_max = 0;
                }
                let ahead = line.from.moved(0.0, towards * 0.75 * em);
                let slope = (line.to.x - line.from.x) / (line.to.y - line.from.y).abs().max(1.0);
                let behind = line
                    .from
                    .moved(0.0, -towards * (2.0 * HALF_LANE + 0.7 * em));
                spots = vec![
                    (
                        ahead.moved((0.3 + 1.3 * slope.min(2.0)) * em, 0.0),
                        TextAnchor::Start,
                    ),
                    (behind, TextAnchor::Middle),
                    (behind, TextAnchor::Start),
                    (behind, TextAnchor::End),
                ];
            } else if said.contains(&(at_us, &passage.words)) {
                continue;
            } else {
                label.crossings_max = 0;
            }
            if self.room.put(label, &spots).is_some() {
                said.push((at_us, &passage.words));
            }
        }
    }

    /// A bracket from where a copy needed a write to where it got it.
    fn lateness(&mut self) -> Option<()> {
        let (place, late, words) = self.contents.lateness.as_ref()?;
        let (em, rect) = (self.plan.em, self.plan.stretch(*place, *late, 0.0)?);
        let spots = [1.6, -1.6].map(|dy| (rect.centre().moved(0.0, dy * em), TextAnchor::Middle));
        let label = WantedLabel {
            crossings_max: 0,
            ..wanted(words, "f-title t-bad", late.to_us)
        };
        let at = self.room.put(label, &spots)?.centre();
        let side = (at.y - rect.y).signum();
        let (tips, back) = (at.y - side * 1.1 * em, at.y - side * 0.75 * em);
        self.ground.push(Shape::path(
            "lateness",
            path("M# #V#H#V#", &[rect.x, tips, back, rect.right(), tips]),
        ));
        self.room
            .taken
            .push(Rect::around(Point::new(rect.centre().x, back), rect.w, 2.0));
        Some(())
    }

    /// The events at copies that have a sentence, so that they can be pointed at.
    fn events(&mut self) {
        let (moment, window) = (self.moment, self.contents.window);
        let loud = moment.index.events.stops();
        let within = &loud[loud.partition_point(|seq| moment.time_of(*seq) < window.from_us)..];
        let records = within.iter().filter_map(|seq| moment.record(*seq));
        let is_told = |it: &&Record| {
            !matches!(
                it.kind,
                Kind::Invoked { .. }
                    | Kind::Delivered
                    | Kind::Lost { .. }
                    | Kind::Undelivered
                    | Kind::Persisted { .. }
                    | Kind::Committed { .. }
            )
        };
        for record in records
            .take_while(|it| it.at.0 <= window.to_us)
            .filter(is_told)
            .take(LINES_MAX)
        {
            if let Some(at) = place(moment, record).and_then(|it| self.plan.point(record.at.0, it))
            {
                let thing = PointerTarget {
                    what: DiagramItem::Event(record.seq),
                    at_us: record.at.0,
                    at,
                };
                self.areas
                    .insert(0, (thing, Rect::around(at, self.plan.em, self.plan.em)));
            }
        }
    }
}

impl Diagram {
    /// All shapes but the words, from the bottom up.
    pub fn shapes(&self) -> Vec<Shape> {
        [
            self.ground.clone(),
            joined(self.lines.iter()),
            self.bars.clone(),
        ]
        .concat()
    }

    /// The words that are true at a moment.
    pub fn words(&self, now_us: u64) -> Vec<Shape> {
        let texts = self.texts.iter().filter(|text| text.at_us <= now_us);
        texts.map(|text| text.shape.clone()).collect()
    }

    /// The position of a moment. One outside the window is at an edge of the plot.
    pub fn x(&self, us: u64) -> f64 {
        self.plot.x + self.axis.share(us) * self.plot.w
    }

    /// The cursor at a moment, with its handle. Empty if that is outside the window.
    pub fn cursor(&self, now_us: u64) -> Vec<Shape> {
        let foot = Point::new(self.x(now_us), self.plot.bottom() - 4.0);
        let line = Shape::path(
            "cursor-line",
            path("M# #V#", &[foot.x, self.plot.y, foot.y]),
        );
        if self.axis.window().holds(now_us) {
            vec![line, Shape::new("cursor-hold", Form::Circle(foot, 4.0))]
        } else {
            Vec::new()
        }
    }
}

impl Slant {
    /// Its line, and its head or its cross.
    pub fn shapes(&self) -> [Shape; 2] {
        let (from, to, colour) = (self.from, self.to, self.colour);
        let part = self.head / from.distance(to).max(self.head);
        let (dx, dy) = (part * (to.x - from.x), part * (to.y - from.y));
        let base = to.moved(-dx, -dy);
        let [one, other] = [0.38, -0.38].map(|side| base.moved(-side * dy, side * dx));
        let corners = [to.x, to.y, one.x, one.y, other.x, other.y];
        let (end, tip) = if self.lost {
            (
                to,
                Shape::path(
                    format!("tip-lost {colour}"),
                    glyphs::cross(to, 0.5 * self.head),
                ),
            )
        } else {
            (
                base,
                Shape::path(
                    format!("tip-head {colour}"),
                    path("M# #L# #L# #z", &corners),
                ),
            )
        };
        let line = path("M# #L# #", &[from.x, from.y, end.x, end.y]);
        [Shape::path(format!("slant {colour}"), line), tip]
    }
}

/// The shapes of these messages.
pub fn joined<'a>(lines: impl Iterator<Item = &'a Slant>) -> Vec<Shape> {
    merged(lines.flat_map(Slant::shapes).collect())
}

/// Paths that look the same as one path, in the order of their classes. So a busy run has about twenty paths instead of
/// hundreds, and each keeps its element.
fn merged(shapes: Vec<Shape>) -> Vec<Shape> {
    let mut paths: Vec<(String, String)> = Vec::new();
    for Shape { class, form } in shapes {
        let Form::Path(d) = form else { continue };
        match paths.iter_mut().find(|(of, _)| *of == class) {
            Some((_, path)) => *path += &d,
            None => paths.push((class.into_owned(), d)),
        }
    }
    paths.sort_unstable();
    paths
        .into_iter()
        .map(|(class, d)| Shape::path(class, d))
        .collect()
}
