//! Draws the operations that prove a verdict as bars over time, with one lane for each session (client).
//!
//! Horizontal positions are in percent of the width, so a drawing fits a phone too.
//! A *history* is a log of reads and writes. A drawing shows either the operations that prove a consistency guarantee broken, or
//! an *order* of operations that proves it kept, with a numbered *point* where each takes effect.

use history::{Action, History, Operation};
use scene::shapes::geometry::{Point, Rect, path};
use scene::shapes::label::TextAnchor;
use scene::shapes::tone::Hue;
use scene::{Form, Shape};
use serde::{Deserialize, Serialize};

/// The width that a small phone has for a drawing.
const WIDTH_MIN_PX: f64 = 280.0;
const CHAR_WIDTH_PX: f64 = 7.6;
/// The space between two bars in one row, including their labels.
const GAP_MIN_PX: f64 = 8.0;
/// The length limits for a session's name and for a bar's label.
const NAME_CHARS_MAX: usize = 16;
const LABEL_CHARS_MAX: usize = 42;
/// The space that each numbered point of an order needs.
const POINT_WIDTH_MIN_PX: f64 = 26.0;

/// The height of a row of bars, in pixels.
pub const ROW_HEIGHT: f64 = 46.0;
const BAR_MIDDLE_Y: f64 = 32.0;

/// Operations as bars over time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Drawing {
    /// A text alternative, for screen readers.
    pub words: String,
    /// The smallest width at which all labels fit, in pixels.
    pub width_min: usize,
    /// The label of the horizontal axis.
    pub axis: String,
    /// A lane for each session.
    pub lanes: Vec<SessionLane>,
}

/// The operations of a session.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SessionLane {
    /// The session's name.
    pub name: String,
    /// The session's operations. Where two would touch, the second one is in another row.
    pub rows: Vec<Vec<OperationBar>>,
}

/// The bar for one operation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OperationBar {
    /// The number on the bar: the operation's line in the file, or its position in an order. Both count from 1.
    pub line: usize,
    /// In the drawing of an order: where the operation takes effect, in percent.
    pub point: Option<f64>,
    /// The left edge, in percent.
    pub from: f64,
    /// The right edge, in percent.
    pub to: f64,
    /// Whether the outcome is unknown, so that the bar has no end.
    pub is_open: bool,
    /// Whether the operation is a write.
    pub writes: bool,
    /// The index of its value's colour.
    pub hue: usize,
    /// The label, which says what the operation did.
    pub words: String,
    /// Whether the label is aligned with the bar's right edge, because there is more space on the left.
    pub has_words_at_end: bool,
}

/// The shapes of one row of bars, for a width in pixels. The row is [`ROW_HEIGHT`] high.
pub fn row_shapes(row: &[OperationBar], width: f64) -> Vec<Shape> {
    // `path` builds SVG path data: it replaces each `#` with the next number.
    let mut shapes = vec![Shape::path(
        "baseline",
        path("M0 #H#", &[BAR_MIDDLE_Y, width]),
    )];
    shapes.extend(row.iter().flat_map(|operation| operation.shapes(width)));
    shapes
}

impl OperationBar {
    /// The bar, the label above it, and the number.
    fn shapes(&self, width: f64) -> Vec<Shape> {
        let x = |percent: f64| percent * width / 100.0;
        let (label_x, anchor, number_inset) = if self.has_words_at_end {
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
        let label = Form::Text(Point::new(label_x, 16.0), anchor, 14.0, self.words.clone());
        let mut shapes = vec![
            Shape::new(
                format!("proof-bar v{}{open}{writes}", self.hue),
                Form::Rect(bar, 5.0),
            ),
            Shape::new("bar-label", label),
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
            None => shapes.push(Shape::new("number", number(label_x + number_inset, anchor))),
        }
        shapes
    }

    fn label_width(&self) -> f64 {
        self.words.chars().count() as f64 * CHAR_WIDTH_PX
    }

    /// The width of a drawing in which the label just reaches the edge, in pixels.
    fn required_width(&self) -> f64 {
        self.label_width() * 100.0 / self.to.max(100.0 - self.from)
    }

    /// The left and right edges of the bar together with its label, in pixels, in a drawing of this width.
    fn extent(&self, width: f64) -> (f64, f64) {
        let [from, to] = [self.from, self.to].map(|percent| percent * width / 100.0);
        if self.has_words_at_end {
            (from.min(to - self.label_width()), to)
        } else {
            (from, to.max(from + self.label_width()))
        }
    }
}

/// Draws the operations on the lines in `proof`, which show that the promise with this title is broken.
pub fn draw_proof(history: &History, proof: &[u32], title: &str) -> Drawing {
    let picture = history::picture(history, proof);
    let descriptions = picture.bars.iter().map(|bar| {
        // A history that is written as in courses has a row for each session, so its operations have no lines of their own.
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
    let alt_text = format!(
        "{title}, the operations {how}: {}",
        Vec::from_iter(descriptions).join("; ")
    );
    arrange_in_lanes(&picture, bars(history, proof), alt_text, axis)
}

/// Draws an order of operations that proves that the promise with this title is kept. Each operation has a numbered point where
/// it takes effect. Unless `is_real_time`, the operations are moved so that they follow each other.
pub fn draw_order(history: &History, order: &[u32], is_real_time: bool, title: &str) -> Drawing {
    let position_of = |line: u32| order.iter().position(|other| *other == line);
    let moved = |operation: &Operation| {
        let step = position_of(operation.line)? as u32;
        let (begins, ends) = if is_real_time {
            (operation.begins, operation.ends)
        } else {
            (step, Some(step + 1))
        };
        Some(Operation {
            begins,
            ends,
            ..*operation
        })
    };
    let mut operations: Vec<Operation> = history.operations.iter().filter_map(moved).collect();
    operations.sort_by_key(|operation| operation.begins);
    let ordered_history = History {
        operations,
        ..history.clone()
    };
    let mut picture = history::picture(&ordered_history, order);
    picture.bars.sort_by_key(|bar| position_of(bar.line));
    let descriptions = Vec::from_iter(picture.bars.iter().map(|bar| describe_bar(&picture, bar)));
    let mut bars = bars(&ordered_history, order);
    bars.sort_by_key(|(_, bar)| position_of(bar.line as u32));
    // Each operation takes effect as early as it can. Those that could do so at the same moment share the space up to the next edge.
    let mut edges: Vec<f64> = bars
        .iter()
        .flat_map(|(_, bar)| [bar.from, bar.to])
        .collect();
    edges.sort_by(f64::total_cmp);
    let mut earliest = 0.0_f64;
    for (_, bar) in &mut bars {
        earliest = earliest.max(bar.from);
        bar.point = Some(earliest);
        bar.line = position_of(bar.line as u32).map_or(0, |index| index + 1);
    }
    for simultaneous in bars.chunk_by_mut(|(_, bar), (_, next)| bar.point == next.point) {
        let from = simultaneous[0].1.point.unwrap_or_default();
        let to = edges.iter().find(|edge| **edge > from).unwrap_or(&from);
        let spacing = (to - from) / simultaneous.len() as f64;
        for (index, (_, bar)) in simultaneous.iter_mut().enumerate() {
            bar.point = Some(bar.to.min(from + spacing * (index as f64 + 0.5)));
        }
    }
    let alt_text = format!(
        "{title}, the order that proves it: {}",
        descriptions.join("; then ")
    );
    let mut drawing = arrange_in_lanes(
        &picture,
        bars,
        alt_text,
        if is_real_time {
            "time →"
        } else {
            "one order →"
        },
    );
    drawing.width_min = drawing
        .width_min
        .max((POINT_WIDTH_MIN_PX * order.len() as f64) as usize);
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

/// Puts each bar into its lane, in the first row where it touches no other bar.
fn arrange_in_lanes(
    picture: &history::Picture,
    bars: Vec<(usize, OperationBar)>,
    alt_text: String,
    axis: &str,
) -> Drawing {
    let widths = bars.iter().map(|(_, bar)| bar.required_width());
    let width = widths.fold(WIDTH_MIN_PX, f64::max);
    let lanes = picture.lanes.iter().map(|name| SessionLane {
        name: text::phrase::shorten(name, NAME_CHARS_MAX),
        rows: Vec::new(),
    });
    let mut lanes: Vec<SessionLane> = lanes.collect();
    for (lane, bar) in bars {
        let (from, to) = bar.extent(width);
        let is_clear = |other: &OperationBar| {
            let (other_from, other_to) = other.extent(width);
            other_to + GAP_MIN_PX <= from || to + GAP_MIN_PX <= other_from
        };
        let rows = &mut lanes[lane].rows;
        match rows.iter_mut().find(|row| row.iter().all(is_clear)) {
            Some(row) => row.push(bar),
            None => rows.push(vec![bar]),
        }
    }
    Drawing {
        words: alt_text,
        axis: axis.to_owned(),
        width_min: width.ceil() as usize,
        lanes,
    }
}

/// The bars for the operations on these lines, each with the index of its lane.
fn bars(history: &History, proof: &[u32]) -> Vec<(usize, OperationBar)> {
    let picture = history::short_picture(history, proof, LABEL_CHARS_MAX);
    // An open bar goes on after all others have ended.
    let has_open = picture.bars.iter().any(|bar| bar.to.is_none());
    let columns = picture.columns + usize::from(has_open);
    let percent_at = |column: usize| column as f64 * 100.0 / columns as f64;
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
        let known_index = values.iter().position(|other| *other == value);
        let hue = known_index.unwrap_or_else(|| {
            values.push(value);
            values.len() - 1
        });
        let (from, to) = (bar.from, bar.to.unwrap_or(columns));
        let drawn = OperationBar {
            line: bar.line as usize,
            point: None,
            from: percent_at(from),
            to: percent_at(to),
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
