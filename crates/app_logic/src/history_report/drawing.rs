//! The operations of a proof as bars over time. Places are in percent of the width, so a drawing fits a phone too.

use history::{Action, History, Operation};
use scene::shapes::geometry::{Point, Rect, path};
use scene::shapes::label::TextAnchor;
use scene::shapes::tone::Hue;
use scene::{Form, Shape};
use serde::{Deserialize, Serialize};

/// The width that a small phone has for a drawing, in pixels.
const WIDTH_MIN: f64 = 280.0;
/// How wide a character is, in pixels.
const CHARACTER: f64 = 7.6;
/// The least room between the words of two bars, in pixels.
const GAP: f64 = 8.0;
/// How many characters the name of a session and the words of a bar have at most.
const NAME_CHARS: usize = 16;
const WORDS_CHARS: usize = 42;
/// The least room for each numbered point of an order, in pixels.
const POINT: f64 = 26.0;

/// The height of a row of bars, in pixels.
pub const ROW_HEIGHT: f64 = 46.0;
const BAR_MIDDLE_Y: f64 = 32.0;

/// Operations as bars over time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Drawing {
    /// The same in words.
    pub words: String,
    /// The least width at which all words have room, in pixels.
    pub width_min: usize,
    /// What the direction from left to right means.
    pub axis: String,
    /// A lane for each session.
    pub lanes: Vec<SessionLane>,
}

/// The operations of a session.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SessionLane {
    /// Its name.
    pub name: String,
    /// Its operations. Where two would touch, the second one is in another row.
    pub rows: Vec<Vec<JudgedOperation>>,
}

/// An operation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct JudgedOperation {
    /// The number of its line, or its place in an order, from 1.
    pub line: usize,
    /// In an order: where it takes effect, in percent.
    pub point: Option<f64>,
    /// Its left edge, in percent.
    pub from: f64,
    /// Its right edge, in percent.
    pub to: f64,
    /// Whether its outcome is unknown, so that it has no end.
    pub is_open: bool,
    /// Whether it writes.
    pub writes: bool,
    /// The number of its value's colour.
    pub hue: usize,
    /// What it did.
    pub words: String,
    /// Whether the words end with the bar, because there is more room on its left. If not, they begin with it.
    pub has_words_at_end: bool,
}

/// The shapes of one row of bars, for a width in pixels. The row is [`ROW_HEIGHT`] high.
pub fn row_shapes(row: &[JudgedOperation], width: f64) -> Vec<Shape> {
    let mut shapes = vec![Shape::path(
        "baseline",
        path("M0 #H#", &[BAR_MIDDLE_Y, width]),
    )];
    shapes.extend(row.iter().flat_map(|operation| operation.shapes(width)));
    shapes
}

impl JudgedOperation {
    /// Its bar, its words above that, and its number.
    fn shapes(&self, width: f64) -> Vec<Shape> {
        let x = |percent: f64| percent * width / 100.0;
        let (words_x, anchor, number_inset) = if self.has_words_at_end {
            (x(self.to), TextAnchor::End, -6.0)
        } else {
            (x(self.from), TextAnchor::Start, 6.0)
        };
        let open = if self.is_open { " open" } else { "" };
        let writes = if self.writes { " writes" } else { "" };
        let bar = Rect::new(
            x(self.from),
            BAR_MIDDLE_Y - 10.0,
            x(self.to - self.from),
            20.0,
        );
        let words = Form::Text(Point::new(words_x, 16.0), anchor, 14.0, self.words.clone());
        let mut shapes = vec![
            Shape::new(
                format!("proof-bar v{}{open}{writes}", self.hue),
                Form::Rect(bar, 5.0),
            ),
            Shape::new("bar-label", words),
        ];
        let number = |x, anchor| {
            Form::Text(
                Point::new(x, BAR_MIDDLE_Y + 4.0),
                anchor,
                12.0,
                self.line.to_string(),
            )
        };
        match self.point.map(x) {
            Some(x) => shapes.extend([
                Shape::new("point", Form::Circle(Point::new(x, BAR_MIDDLE_Y), 10.0)),
                Shape::new("number step", number(x, TextAnchor::Middle)),
            ]),
            None => shapes.push(Shape::new("number", number(words_x + number_inset, anchor))),
        }
        shapes
    }

    fn words_width(&self) -> f64 {
        self.words.chars().count() as f64 * CHARACTER
    }

    /// The width of a drawing in which the words just reach the edge, in pixels.
    fn needs(&self) -> f64 {
        self.words_width() * 100.0 / self.to.max(100.0 - self.from)
    }

    /// From where to where the bar and its words reach in a drawing of this width, in pixels.
    fn reach(&self, width: f64) -> (f64, f64) {
        let [from, to] = [self.from, self.to].map(|at| at * width / 100.0);
        if self.has_words_at_end {
            (from.min(to - self.words_width()), to)
        } else {
            (from, to.max(from + self.words_width()))
        }
    }
}

/// Draws these lines of a history, which prove that the promise of this title is broken.
pub fn drawing(history: &History, proof: &[u32], title: &str) -> Drawing {
    let picture = history::picture(history, proof);
    let told = picture.bars.iter().map(|bar| {
        if history.is_of_a_course() {
            describe_bar(&picture, bar)
        } else {
            format!("line {}, {}", bar.line, describe_bar(&picture, bar))
        }
    });
    let (how, axis) = if history.has_times() {
        ("over time", "time →")
    } else {
        ("of each session", "each session’s order →")
    };
    let words = format!(
        "{title}, the operations {how}: {}",
        Vec::from_iter(told).join("; ")
    );
    arranged(&picture, bars(history, proof), words, axis)
}

/// Draws an order that proves that the promise of this title is kept. Each operation has a numbered point where it takes effect.
/// If real time does not count, the operations are moved until they follow each other.
pub fn order(history: &History, order: &[u32], is_in_time: bool, title: &str) -> Drawing {
    let place = |line: u32| order.iter().position(|other| *other == line);
    let moved = |one: &Operation| {
        let place = place(one.line)? as u32;
        let (begins, ends) = if is_in_time {
            (one.begins, one.ends)
        } else {
            (place, Some(place + 1))
        };
        Some(Operation {
            begins,
            ends,
            ..*one
        })
    };
    let mut operations: Vec<Operation> = history.operations.iter().filter_map(moved).collect();
    operations.sort_by_key(|one| one.begins);
    let part = History {
        operations,
        ..history.clone()
    };
    let mut picture = history::picture(&part, order);
    picture.bars.sort_by_key(|bar| place(bar.line));
    let told = Vec::from_iter(picture.bars.iter().map(|bar| describe_bar(&picture, bar)));
    let mut bars = bars(&part, order);
    bars.sort_by_key(|(_, bar)| place(bar.line as u32));
    // Each takes effect as early as it can. Those that could do so at the same moment share the room up to the next edge.
    let mut edges: Vec<f64> = bars
        .iter()
        .flat_map(|(_, bar)| [bar.from, bar.to])
        .collect();
    edges.sort_by(f64::total_cmp);
    let mut earliest = 0.0_f64;
    for (_, bar) in &mut bars {
        earliest = earliest.max(bar.from);
        bar.point = Some(earliest);
        bar.line = place(bar.line as u32).map_or(0, |place| place + 1);
    }
    for together in bars.chunk_by_mut(|one, next| one.1.point == next.1.point) {
        let from = together[0].1.point.unwrap_or_default();
        let to = edges.iter().find(|edge| **edge > from).unwrap_or(&from);
        let room = (to - from) / together.len() as f64;
        for (before, (_, bar)) in together.iter_mut().enumerate() {
            bar.point = Some(bar.to.min(from + room * (before as f64 + 0.5)));
        }
    }
    let words = format!(
        "{title}, the order that proves it: {}",
        told.join("; then ")
    );
    let mut drawing = arranged(
        &picture,
        bars,
        words,
        if is_in_time {
            "time →"
        } else {
            "one order →"
        },
    );
    drawing.width_min = drawing.width_min.max((POINT * order.len() as f64) as usize);
    drawing
}

fn describe_bar(picture: &history::Picture, bar: &history::Bar) -> String {
    let open = if bar.to.is_none() {
        ", outcome unknown"
    } else {
        ""
    };
    format!("{}: {}{open}", picture.lanes[bar.lane], bar.words)
}

/// Puts the bars into the lanes of their picture.
fn arranged(
    picture: &history::Picture,
    bars: Vec<(usize, JudgedOperation)>,
    words: String,
    axis: &str,
) -> Drawing {
    let needs = bars.iter().map(|(_, bar)| bar.needs());
    let width = needs.fold(WIDTH_MIN, f64::max);
    let lanes = picture.lanes.iter().map(|name| SessionLane {
        name: text::phrase::cut(name, NAME_CHARS),
        rows: Vec::new(),
    });
    let mut lanes: Vec<SessionLane> = lanes.collect();
    for (lane, bar) in bars {
        let (from, to) = bar.reach(width);
        let is_clear = |other: &JudgedOperation| {
            let other = other.reach(width);
            other.1 + GAP <= from || to + GAP <= other.0
        };
        let rows = &mut lanes[lane].rows;
        match rows.iter_mut().find(|row| row.iter().all(is_clear)) {
            Some(row) => row.push(bar),
            None => rows.push(vec![bar]),
        }
    }
    Drawing {
        words,
        axis: axis.to_owned(),
        width_min: width.ceil() as usize,
        lanes,
    }
}

/// The bars, each with the number of its lane.
fn bars(history: &History, proof: &[u32]) -> Vec<(usize, JudgedOperation)> {
    let picture = history::short_picture(history, proof, WORDS_CHARS);
    // An open bar goes on after all others have ended.
    let has_open = picture.bars.iter().any(|bar| bar.to.is_none());
    let columns = picture.columns + usize::from(has_open);
    let at = |column: usize| column as f64 * 100.0 / columns as f64;
    let operations = history.operations.iter();
    let operations = operations.filter(|operation| proof.contains(&operation.line));
    let mut values = Vec::new();
    let bars = picture.bars.into_iter().zip(operations);
    let bars = bars.map(|(bar, operation)| {
        let (value, writes) = match operation.action {
            Action::Write(value) | Action::Swap(_, value) => (value, true),
            Action::Read(value) | Action::NoSwap(value) => (value, false),
        };
        let value = (operation.key, value);
        let known = values.iter().position(|other| *other == value);
        let hue = known.unwrap_or_else(|| {
            values.push(value);
            values.len() - 1
        });
        let (from, to) = (bar.from, bar.to.unwrap_or(columns));
        let drawn = JudgedOperation {
            line: bar.line as usize,
            point: None,
            from: at(from),
            to: at(to),
            is_open: bar.to.is_none(),
            writes,
            hue: hue % Hue::COUNT as usize,
            words: bar.words,
            has_words_at_end: from + to > columns,
        };
        (bar.lane, drawn)
    });
    bars.collect()
}
