//! A row of copies, and the people who ask them.

use super::{Centre, ColourName, Illustration, Line, Pill, WIDTH, ink_on, letters};

/// How far a copy reaches above and below its middle.
pub const REACH: i32 = 24;

/// Where the copies stand.
#[derive(Clone, Copy)]
pub struct CopyRow {
    pub count: usize,
    pub y: i32,
}

impl CopyRow {
    fn pitch(self) -> i32 {
        ((WIDTH - 16) / self.count as i32).min(84)
    }

    pub fn at(self, place: usize) -> Centre {
        let from_middle = 2 * place as i32 + 1 - self.count as i32;
        (WIDTH / 2 + from_middle * self.pitch() / 2, self.y)
    }

    /// The room that a copy takes.
    pub fn size(self) -> Centre {
        (2 * self.radius() + 10, 2 * REACH + 12)
    }

    fn radius(self) -> i32 {
        (self.pitch() / 2 - 6).min(25)
    }

    /// A copy with its value. One that is down is pale, and crossed out.
    pub fn copy(
        self,
        picture: &mut Illustration,
        place: usize,
        hue: ColourName,
        value: &str,
        is_down: bool,
    ) {
        let ((x, y), radius) = (self.at(place), self.radius());
        let (left, top, width, side) = (x - radius, y - REACH + 6, 2 * radius, 2 * REACH - 12);
        let (there, back) = (
            format!("a{radius} 6 0 0 0 {width} 0"),
            format!("a{radius} 6 0 0 0 -{width} 0"),
        );
        let (fill, edge, ink) = if is_down {
            ("sunken", "wire", "ink-2")
        } else {
            (hue, "panel", ink_on(hue))
        };
        picture.shape(
            &format!("M{left} {top}v{side}{there}v-{side}{back}{there}"),
            fill,
            edge,
        );
        picture.bold((x, y + 6), 20, ink, value);
        if is_down {
            let is_empty = value.is_empty();
            let (at, reach) = if is_empty {
                ((x, y + 5), 10)
            } else {
                ((x + radius - 5, top + 2), 7)
            };
            picture.cross(at, reach);
        }
    }

    /// Somebody above or below the row, with a line to each of these copies. Lines end this far from a copy's middle.
    pub fn asks(
        self,
        picture: &mut Illustration,
        y: i32,
        copies: &[usize],
        gap: i32,
        (colour, line): (ColourName, Line),
    ) {
        let side = (y - self.y).signum();
        for place in copies {
            let copy = (self.at(*place).0, self.y + side * gap);
            picture.line((WIDTH / 2, y - side * 17), copy, colour, line);
        }
    }
}

/// What somebody does or gets, in the middle of the picture.
pub fn person(picture: &mut Illustration, y: i32, hue: ColourName, pill: Pill, words: &str) {
    let width = 32 + 9 * letters(words);
    picture.pill((WIDTH / 2, y), (width, 34), hue, pill, words);
}
