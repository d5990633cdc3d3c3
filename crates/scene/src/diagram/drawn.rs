//! How the parts of a diagram are drawn: shapes, from the bottom up.

use std::iter;

use replication::primitives::ids::Place;

use super::parts::{Band, Bracket, Break, Diagram, EventDot, Reign, Slant};
use super::{NAME_SIZE, NUMBER_SIZE};
use crate::picture::geometry::{Point, Rect, path};
use crate::picture::glyphs;
use crate::picture::label::{Face, Label, TextAnchor};
use crate::picture::shape::{Form, Shape};
use crate::picture::tone::{Hue, Tone};

/// The font sizes of times, and of words on bands.
const TIME_SIZE: f64 = 11.0;
pub(super) const WORD_SIZE: f64 = 11.0;

impl Diagram {
    /// Everything below the messages: problems, lanes, leaders and times.
    pub fn ground(&self) -> Vec<Shape> {
        let plot = self.plot;
        let mut all: Vec<Shape> = self.bands.iter().map(Band::shape).collect();
        for lane in &self.lanes {
            let line = [plot.x, lane.y, plot.right()];
            all.push(Shape::path("lane", path("M# #H#", &line)));
            let tone = match lane.place {
                Place::Client(_) => Tone::Client,
                Place::Node(_) => Tone::Ink,
            };
            let at = Point::new(10.0, lane.y + 4.0);
            let name = Label::new(at, lane.name.as_str(), Face::Plain, NAME_SIZE);
            all.push(name.toned(tone).shape());
        }
        all.extend(self.reigns.iter().map(Reign::shape));
        for (x, words) in &self.ticks {
            let line = [*x, plot.y, plot.bottom()];
            all.push(Shape::path("tick", path("M# #V#", &line)));
            let at = Point::new(*x, self.height - 4.0);
            let time = Label::new(at, words.as_str(), Face::Mono, TIME_SIZE);
            all.push(time.anchored(TextAnchor::Middle).toned(Tone::Muted).shape());
        }
        all
    }

    /// The texts above the messages, so that no line crosses them out: problems, epochs and labels.
    pub fn names(&self) -> Vec<Shape> {
        let faults = self.bands.iter().map(|band| {
            let (at, words) = &band.label;
            (band.class(), *at, words)
        });
        let reigns = self.reigns.iter().map(|reign| {
            let at = Point::new(reign.from_x + 3.0, reign.y + 11.5);
            (
                format!("reign-label {}", Tone::Leader.class()),
                at,
                &reign.label,
            )
        });
        let labels = self.labels.iter();
        let labels = labels.map(|(at, words)| ("reign-label t-ink".to_owned(), *at, words));
        let all = faults
            .chain(reigns)
            .chain(labels)
            .filter(|(_, _, words)| !words.is_empty());
        let written = all.map(|(class, at, words)| {
            Shape::new(
                class,
                Form::Text(at, TextAnchor::Start, WORD_SIZE, words.clone()),
            )
        });
        written.collect()
    }

    /// The area after the cursor.
    pub fn future(&self) -> Option<Shape> {
        let (plot, x) = (self.plot, self.cursor_x.max(self.plot.x));
        let w = plot.right() - x;
        let rest = Rect { x, w, ..plot };
        (w >= 0.0).then(|| Shape::new("future", Form::Rect(rest, 0.0)))
    }

    /// The cursor with its handle. Empty if the cursor is outside the window.
    pub fn cursor(&self) -> Vec<Shape> {
        let (plot, x) = (self.plot, self.cursor_x);
        if !(plot.x - 0.5..=plot.right() + 0.5).contains(&x) {
            return Vec::new();
        }
        let (top, bottom) = (plot.y - 4.0, plot.bottom());
        vec![
            Shape::path("cursor-line", path("M# #V#", &[x, top, bottom])),
            Shape::path("cursor-hold", path("M# #l5.5 7h-11z", &[x, bottom])),
        ]
    }
}

impl Band {
    fn class(&self) -> String {
        format!("plight {}-band", self.fault.name())
    }

    fn shape(&self) -> Shape {
        let w = self.rect.w.max(1.0);
        Shape::new(self.class(), Form::Rect(Rect { w, ..self.rect }, 3.0))
    }
}

impl Reign {
    fn shape(&self) -> Shape {
        let line = [self.from_x, self.y, self.to_x];
        Shape::path("reign", path("M# #H#", &line))
    }
}

impl Break {
    /// A gap with torn edges.
    pub fn shapes(&self) -> Vec<Shape> {
        let Rect { x, y, w, h } = self.rect;
        let torn = |x: f64| {
            let teeth = ["l2.5 4l-2.5 4", "l-2.5 4l2.5 4"].into_iter().cycle();
            let teeth: String = teeth.take((h / 8.0) as usize).collect();
            Shape::path("", path("M# #", &[x, y]) + &teeth)
        };
        let mut all = vec![
            Shape::new("", Form::Rect(self.rect, 0.0)),
            torn(x),
            torn(x + w),
        ];
        if !self.text.is_empty() {
            let written = Form::Upright(self.rect.centre(), 11.0, self.text.clone());
            all.push(Shape::new(Face::Mono.class(), written));
        }
        all
    }
}

impl Slant {
    /// Its line.
    pub fn line(&self, is_chosen: bool) -> Shape {
        let mut class = format!("slant {}", self.tone.class());
        if let Some(hue) = self.hue {
            class += " hued ";
            class += hue.class();
        }
        for (is_so, name) in [
            (self.reply, " reply"),
            (self.bad, " bad"),
            (is_chosen, " chosen"),
        ] {
            if is_so {
                class += name;
            }
        }
        let ends = [self.from.x, self.from.y, self.to.x, self.to.y];
        Shape::path(class, path("M# #L# #", &ends))
    }

    /// The cross of a lost message, and the number of a write that leaves its client.
    pub fn ends(&self) -> Vec<Shape> {
        let lost = self.lost.then(|| glyphs::cross(self.to, 4.0));
        let lost = lost.map(|cross| Shape::path("lost", cross));
        let number = self.label.as_ref().map(|(at, number)| {
            let hue = self.hue.map_or("", Hue::class);
            let class = format!("slant-number {} {hue}", Face::Value.class());
            let written = Form::Text(*at, TextAnchor::End, NUMBER_SIZE, number.clone());
            Shape::new(class, written)
        });
        lost.into_iter().chain(number).collect()
    }
}

/// The lines of these messages. Those that look the same share one path. So a busy run has about twenty paths instead
/// of hundreds.
pub fn joined<'a>(lines: impl Iterator<Item = &'a Slant>) -> Vec<Shape> {
    let mut paths: Vec<(String, String)> = Vec::new();
    for Shape { class, form } in lines.map(|line| line.line(false)) {
        let Form::Path(d) = form else { continue };
        match paths.iter_mut().find(|(of, _)| *of == class) {
            Some((_, path)) => *path += &d,
            None => paths.push((class.into_owned(), d)),
        }
    }
    // The order is always the same, so that each path keeps its element.
    paths.sort_unstable();
    let joined = paths.into_iter().map(|(class, d)| Shape::path(class, d));
    joined.collect()
}

impl EventDot {
    /// The dot as a shape.
    pub fn shape(&self, is_chosen: bool) -> Shape {
        let chosen = if is_chosen { " chosen" } else { "" };
        let class = format!("dot {}{chosen}", self.tone.class());
        Shape::new(class, Form::Circle(self.at, self.radius))
    }
}

impl Bracket {
    /// A bracket over its evidence, with the promise's name.
    pub fn shapes(&self) -> Vec<Shape> {
        let (end, chip) = (self.y + 5.0, self.chip);
        let line = [self.from_x, end, self.y, self.to_x, end];
        let at = Point::new(chip.centre().x, chip.bottom() - 4.0);
        let name = Form::Text(at, TextAnchor::Middle, TIME_SIZE, self.text.clone());
        vec![
            Shape::path("", path("M# #V#H#V#", &line)),
            Shape::new("", Form::Rect(chip, chip.h / 2.0)),
            Shape::new(Face::Title.class(), name),
        ]
    }
}

/// The records that prove a violation, connected by a line.
pub fn evidence(points: &[Point]) -> Vec<Shape> {
    if points.len() < 2 {
        return Vec::new();
    }
    let mut line = String::new();
    for (place, point) in points.iter().enumerate() {
        let template = if place == 0 { "M# #" } else { "L# #" };
        line += &path(template, &[point.x, point.y]);
    }
    let rings = points
        .iter()
        .map(|at| Shape::new("", Form::Circle(*at, 6.5)));
    iter::once(Shape::path("", line)).chain(rings).collect()
}
