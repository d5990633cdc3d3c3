//! Draws a history of reads and writes: a horizontal lane for each person, and a bar for each operation. Time runs to the right.

use serde::Serialize;
use text::language::{joined, sentences};
use text::tr;

use super::{PEOPLE, display_name};
use crate::drawing::{HEIGHT, Illustration, Line, Pill, Position, Size, WIDTH, value_hue};

/// The latest time in a history. Times are abstract units from 0.
pub const END_TIME: usize = 24;
/// The shortest operation whose bar is wide enough for its label.
pub const DURATION_MIN: usize = 6;
const PIXELS_PER_TIME: i32 = 14;
const AXIS_Y: i32 = HEIGHT - 22;
const BAR_HEIGHT: i32 = 28;

/// A write (if `writes`) or a read, by the person with this index. All written values differ, and each key starts at 0.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Operation {
    pub person: usize,
    pub writes: bool,
    pub key: char,
    pub value: usize,
    pub begins: usize,
    pub ends: usize,
}

/// What a picture highlights. The numbers are indices into the history.
#[derive(Clone, Copy)]
pub enum Marks<'a> {
    Nothing,
    /// The operations that prove a violation, because no order of them explains what the reads return. All others are faded.
    Witness(&'a [usize]),
    /// Surprising reads. The other operations matter as much, so they are not faded.
    Anomalies(&'a [usize]),
    /// An order that ignores time. Each operation gets its number at the middle of its bar.
    Order(&'a [usize]),
    /// An order that respects time. Each operation gets its number where it takes effect.
    Linearization(&'a [usize]),
}

impl Operation {
    fn label(self) -> String {
        if self.writes {
            format!("{} = {}", self.key, self.value)
        } else {
            tr!(context: "short label in a picture", "reads {key}: {value}", key = self.key, value = self.value)
        }
    }

    fn describe(self) -> String {
        let (who, key, value) = (display_name(PEOPLE[self.person]), self.key, self.value);
        if self.writes {
            tr!("{who} writes {key} = {value}")
        } else {
            tr!("{who} reads {key}: {value}")
        }
    }

    fn draw(self, picture: &mut Illustration, at: Position, size: Size, label: &str) {
        let pill = if self.writes {
            Pill::Filled
        } else {
            Pill::Hollow
        };
        picture.pill(at, size, value_hue(self.value), pill, label);
    }
}

fn x_of(time: usize) -> i32 {
    (WIDTH - END_TIME as i32 * PIXELS_PER_TIME) / 2 + time as i32 * PIXELS_PER_TIME
}

fn describe_each(history: &[Operation], indices: &[usize]) -> Vec<String> {
    Vec::from_iter(indices.iter().map(|index| history[*index].describe()))
}

fn describe_in_order(history: &[Operation], order: &[usize]) -> String {
    joined(&describe_each(history, order), &|first, next| {
        tr!("{first}, then {next}")
    })
}

/// The picture of a history of [`PEOPLE`], with its description.
pub fn timeline(history: &[Operation], marks: Marks<'_>) -> Illustration {
    let description = match marks {
        Marks::Nothing => {
            let parts = history.iter().map(|op| {
                let (start_time, end_time, event) = (op.begins, op.ends, op.describe());
                tr!("From {start_time} to {end_time}, {event}.")
            });
            sentences(&Vec::from_iter(parts))
        }
        Marks::Witness(indices) | Marks::Anomalies(indices) => {
            let operations = joined(&describe_each(history, indices), &|a, b| tr!("{a}; {b}"));
            tr!("These are marked: {operations}.")
        }
        Marks::Order(order) | Marks::Linearization(order) => {
            tr!("{clause}.", clause = describe_in_order(history, order))
        }
    };
    let (picture, names) = (Illustration::new(description), PEOPLE.map(display_name));
    draw_lanes(picture, history, marks, &names, Operation::label)
}

/// Draws the time axis, the lanes and the marks on an empty picture. `names` are the headings of the lanes.
pub(super) fn draw_lanes(
    mut picture: Illustration,
    history: &[Operation],
    marks: Marks<'_>,
    names: &[&str],
    label: fn(Operation) -> String,
) -> Illustration {
    let people = history.iter().map(|op| op.person + 1).max().unwrap_or(1);
    // The lanes share the height above the axis equally. This is just below the middle of a person's lane.
    let y_of = |person: usize| (2 * person as i32 + 1) * AXIS_Y / (2 * people as i32) + 4;
    let centre = |op: &Operation| ((x_of(op.begins) + x_of(op.ends)) / 2, y_of(op.person));
    // A vertical line at every second time, in SVG path syntax. "wire", "ink" and "ink-2" name colours of the style sheet.
    let grid = (0..=END_TIME)
        .step_by(2)
        .map(|time| format!("M{} 6V{AXIS_Y}", x_of(time)));
    picture.faded(true, |picture| {
        picture.stroke(&String::from_iter(grid), "wire", Line::Thin)
    });
    let (left, right) = (x_of(0), x_of(END_TIME));
    picture.arrow((left, AXIS_Y), (right, AXIS_Y), "wire", Line::Solid);
    let axis_label = tr!(context: "label of an axis", "time");
    picture.note((right - 20, AXIS_Y + 13), axis_label);
    // An order is drawn as numbered badges under the bars, joined by lines.
    let mut badges: Vec<Position> = match marks {
        Marks::Nothing | Marks::Witness(_) | Marks::Anomalies(_) => Vec::new(),
        Marks::Order(order) => order.iter().map(|index| centre(&history[*index])).collect(),
        Marks::Linearization(order) => {
            let ys = order.iter().map(|index| y_of(history[*index].person));
            Vec::from_iter(linearization_xs(history, order).into_iter().zip(ys))
        }
    };
    for (_, y) in &mut badges {
        *y += BAR_HEIGHT / 2 + 6;
    }
    for [from, to] in badges.array_windows() {
        picture.line(*from, *to, "ink-2", Line::Thin);
    }
    for (person, name) in names[..people].iter().enumerate() {
        picture.heading((left + 3, y_of(person) - 30), name);
    }
    for (index, op) in history.iter().enumerate() {
        let width = x_of(op.ends) - x_of(op.begins);
        if let Marks::Witness(marked) | Marks::Anomalies(marked) = marks
            && marked.contains(&index)
        {
            picture.highlight(centre(op), (width + 9, BAR_HEIGHT + 10));
        }
        let is_faded = matches!(marks, Marks::Witness(marked) if !marked.contains(&index));
        picture.faded(is_faded, |picture| {
            op.draw(picture, centre(op), (width, BAR_HEIGHT), &label(*op))
        });
    }
    for (number, at) in (1..).zip(badges) {
        picture.pill(at, (16, 16), "ink", Pill::Filled, &format!("{number}"));
    }
    picture
}

/// The x at which each operation of an order takes effect: halfway between the earliest and the latest possible.
fn linearization_xs(history: &[Operation], order: &[usize]) -> Vec<i32> {
    let (mut earliest, mut latest) = (0, WIDTH);
    let mut xs = Vec::from_iter(order.iter().map(|index| {
        earliest = x_of(history[*index].begins).max(earliest) + 2;
        earliest
    }));
    for (x, index) in xs.iter_mut().zip(order).rev() {
        latest = x_of(history[*index].ends).min(latest) - 2;
        *x = (*x + latest) / 2;
    }
    xs
}

/// The picture of a causal history. Each view is a person, and the order in which they see the operations.
pub fn views_picture(history: &[Operation], views: &[(usize, Vec<usize>)]) -> Illustration {
    const PER_ROW: i32 = 3;
    let parts = views.iter().map(|(person, order)| {
        let who = display_name(PEOPLE[*person]);
        let operations = describe_in_order(history, order);
        tr!(context: "how a person sees it", "For {who}: {operations}.")
    });
    let mut picture = Illustration::new(sentences(&Vec::from_iter(parts)));
    let view_height = HEIGHT / views.len() as i32;
    for (number, (person, order)) in (0..).zip(views) {
        let top = number * view_height + (view_height - 90) / 2;
        let who = display_name(PEOPLE[*person]);
        let heading = tr!(context: "sequence of operations", "{who}’s order");
        picture.heading((10, top + 12), &heading);
        for (step, index) in (0..).zip(order) {
            let (x, y) = (72 + step % PER_ROW * 116, top + 38 + step / PER_ROW * 32);
            if step > 0 {
                picture.arrow((x - 66, y), (x - 50, y), "wire", Line::Solid);
            }
            history[*index].draw(&mut picture, (x, y), (88, 24), &history[*index].label());
        }
    }
    picture
}
