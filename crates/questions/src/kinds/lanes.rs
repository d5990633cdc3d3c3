//! The pictures of a history: a lane for each person, and a bar for each operation.

use serde::Serialize;
use text::language::{joined, sentences};
use text::tr;

use super::{PEOPLE, shown_name};
use crate::drawing::{Centre, ColourName, HEIGHT, HUES, INITIAL, Illustration, Line, Pill, WIDTH};

/// The last moment of a history.
pub const END: usize = 24;
/// The shortest time whose bar has room for its words.
pub const DURATION_MIN: usize = 6;
const PIXELS_PER_TIME: i32 = 14;
const AXIS_Y: i32 = HEIGHT - 22;
const BAR_HEIGHT: i32 = 28;

/// All written values differ, and each key starts at 0.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct LaneOperation {
    pub person: usize,
    pub writes: bool,
    pub key: char,
    pub value: usize,
    pub begins: usize,
    pub ends: usize,
}

/// What a picture points out. Numbers are places in the history.
#[derive(Clone, Copy)]
pub enum Marks<'a> {
    Nothing,
    /// The operations that no order explains.
    Witness(&'a [usize]),
    /// The reads that surprise. The other operations matter as much, so they stay as clear.
    Surprise(&'a [usize]),
    /// An order that ignores time.
    Order(&'a [usize]),
    /// An order in which each operation has a moment.
    Moments(&'a [usize]),
}

impl LaneOperation {
    fn words(self) -> String {
        if self.writes {
            format!("{} = {}", self.key, self.value)
        } else {
            tr!(context: "short label in a picture", "reads {key}: {value}", key = self.key, value = self.value)
        }
    }

    fn describe(self) -> String {
        let (who, key, value) = (shown_name(PEOPLE[self.person]), self.key, self.value);
        if self.writes {
            tr!("{who} writes {key} = {value}")
        } else {
            tr!("{who} reads {key}: {value}")
        }
    }

    fn draw(self, picture: &mut Illustration, at: Centre, size: Centre, label: &str) {
        let hue: ColourName = self
            .value
            .checked_sub(1)
            .map_or(INITIAL, |write| HUES[write]);
        let pill = if self.writes {
            Pill::Filled
        } else {
            Pill::Hollow
        };
        picture.pill(at, size, hue, pill, label);
    }
}

fn x_of(time: usize) -> i32 {
    (WIDTH - END as i32 * PIXELS_PER_TIME) / 2 + time as i32 * PIXELS_PER_TIME
}

fn describe_each(history: &[LaneOperation], places: &[usize]) -> Vec<String> {
    Vec::from_iter(places.iter().map(|place| history[*place].describe()))
}

fn describe_in_order(history: &[LaneOperation], order: &[usize]) -> String {
    joined(&describe_each(history, order), &|first, next| {
        tr!("{first}, then {next}")
    })
}

pub fn over_time(history: &[LaneOperation], marks: Marks<'_>) -> Illustration {
    let picture = Illustration::new(match marks {
        Marks::Nothing => {
            let each = history.iter().map(|it| {
                let (start_time, end_time, event) = (it.begins, it.ends, it.describe());
                tr!("From {start_time} to {end_time}, {event}.")
            });
            sentences(&Vec::from_iter(each))
        }
        Marks::Witness(places) | Marks::Surprise(places) => {
            let operations = joined(&describe_each(history, places), &|a, b| tr!("{a}; {b}"));
            tr!("These are marked: {operations}.")
        }
        Marks::Order(order) | Marks::Moments(order) => {
            tr!("{clause}.", clause = describe_in_order(history, order))
        }
    });
    bars(
        picture,
        history,
        marks,
        &PEOPLE.map(shown_name),
        LaneOperation::words,
    )
}

/// Adds the lanes of people with these names to an empty picture.
pub(super) fn bars(
    mut picture: Illustration,
    history: &[LaneOperation],
    marks: Marks<'_>,
    names: &[&str],
    label: fn(LaneOperation) -> String,
) -> Illustration {
    let people = history.iter().map(|it| it.person + 1).max().unwrap_or(1);
    let y_of = |person: usize| (2 * person as i32 + 1) * AXIS_Y / (2 * people as i32) + 4;
    let middle = |it: &LaneOperation| ((x_of(it.begins) + x_of(it.ends)) / 2, y_of(it.person));
    let grid = (0..=END)
        .step_by(2)
        .map(|time| format!("M{} 6V{AXIS_Y}", x_of(time)));
    picture.faded(true, |picture| {
        picture.stroke(&String::from_iter(grid), "wire", Line::Thin)
    });
    picture.arrow((x_of(0), AXIS_Y), (x_of(END), AXIS_Y), "wire", Line::Solid);
    picture.text(
        (x_of(END) - 20, AXIS_Y + 13),
        13,
        "ink-2",
        tr!(context: "label of an axis", "time"),
    );
    let numbered: Vec<Centre> = match marks {
        Marks::Nothing | Marks::Witness(_) | Marks::Surprise(_) => Vec::new(),
        Marks::Order(order) => order.iter().map(|place| middle(&history[*place])).collect(),
        Marks::Moments(order) => {
            let ys = order.iter().map(|place| y_of(history[*place].person));
            moments(history, order).into_iter().zip(ys).collect()
        }
    };
    let numbered = Vec::from_iter(
        numbered
            .into_iter()
            .map(|(x, y)| (x, y + BAR_HEIGHT / 2 + 6)),
    );
    for pair in numbered.windows(2) {
        picture.line(pair[0], pair[1], "ink-2", Line::Thin);
    }
    for (person, name) in names[..people].iter().enumerate() {
        picture.heading((x_of(0) + 3, y_of(person) - 30), name);
    }
    for (place, operation) in history.iter().enumerate() {
        let (at, width) = (
            middle(operation),
            x_of(operation.ends) - x_of(operation.begins),
        );
        let is_blamed = match marks {
            Marks::Witness(places) => Some(places.contains(&place)),
            Marks::Surprise(places) => places.contains(&place).then_some(true),
            _ => None,
        };
        if is_blamed == Some(true) {
            picture.halo(at, (width + 9, BAR_HEIGHT + 10));
        }
        picture.faded(is_blamed == Some(false), |picture| {
            operation.draw(picture, at, (width, BAR_HEIGHT), &label(*operation))
        });
    }
    for (number, at) in (1..).zip(numbered) {
        picture.pill(at, (16, 16), "ink", Pill::Filled, &format!("{number}"));
    }
    picture
}

/// Where each operation of an order takes effect, in pixels: halfway between as early and as late as it can.
fn moments(history: &[LaneOperation], order: &[usize]) -> Vec<i32> {
    let mut last = 0;
    let mut moments = Vec::from_iter(order.iter().map(|place| {
        last = x_of(history[*place].begins).max(last) + 2;
        last
    }));
    last = WIDTH;
    for (moment, place) in moments.iter_mut().zip(order).rev() {
        last = x_of(history[*place].ends).min(last) - 2;
        *moment = (*moment + last) / 2;
    }
    moments
}

/// For each of some people, the order in which they see things.
pub fn views(history: &[LaneOperation], views: &[(usize, Vec<usize>)]) -> Illustration {
    const IN_A_ROW: i32 = 3;
    let each = views.iter().map(|(person, order)| {
        let (who, operations) = (
            shown_name(PEOPLE[*person]),
            describe_in_order(history, order),
        );
        tr!(context: "how a person sees it", "For {who}: {operations}.")
    });
    let mut picture = Illustration::new(sentences(&Vec::from_iter(each)));
    let pitch = HEIGHT / views.len() as i32;
    for (number, (person, order)) in (0..).zip(views) {
        let top = number * pitch + (pitch - 90) / 2;
        let who = shown_name(PEOPLE[*person]);
        let heading = tr!(context: "sequence of operations", "{who}’s order");
        picture.heading((10, top + 12), &heading);
        for (step, place) in (0..).zip(order) {
            let (x, y) = (72 + step % IN_A_ROW * 116, top + 38 + step / IN_A_ROW * 32);
            if step > 0 {
                picture.arrow((x - 66, y), (x - 50, y), "wire", Line::Solid);
            }
            history[*place].draw(&mut picture, (x, y), (88, 24), &history[*place].words());
        }
    }
    picture
}
