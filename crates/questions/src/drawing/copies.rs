//! Draws a row of replicas ("copies") as database cylinders, and the clients that send requests to them.
//!
//! Lengths are in pixels. Strings such as "sunken" and "ink-2" name colours of the site's style sheet.

use super::{ColourName, Illustration, Line, Pill, Position, Size, WIDTH, ink_on, letter_count};

/// Half the height of a cylinder.
pub const HALF_HEIGHT: i32 = 24;
const CLIENT_HEIGHT: i32 = 34;

/// `count` evenly spaced copies, whose centres are at `y`.
#[derive(Clone, Copy)]
pub struct CopyRow {
    pub count: usize,
    pub y: i32,
}

impl CopyRow {
    /// The distance between two centres. The copies share the width inside a margin, up to a limit.
    fn pitch(self) -> i32 {
        ((WIDTH - 16) / self.count as i32).min(84)
    }

    pub fn centre(self, index: usize) -> Position {
        // The distance from the middle of the row, in half pitches.
        let from_middle = 2 * index as i32 + 1 - self.count as i32;
        (WIDTH / 2 + from_middle * self.pitch() / 2, self.y)
    }

    /// The size of a box around one copy.
    pub fn size(self) -> Size {
        (2 * self.radius() + 10, 2 * HALF_HEIGHT + 12)
    }

    fn radius(self) -> i32 {
        (self.pitch() / 2 - 6).min(25)
    }

    /// Draws a copy with its value. A copy that is down is pale and crossed out.
    pub fn draw_copy(
        self,
        picture: &mut Illustration,
        index: usize,
        hue: ColourName,
        value: &str,
        is_down: bool,
    ) {
        let ((x, y), radius) = (self.centre(index), self.radius());
        // The straight side of the cylinder leaves room for an ellipse, with a vertical radius of 6, at its top and its bottom.
        let (left, top) = (x - radius, y - HALF_HEIGHT + 6);
        let (width, side) = (2 * radius, 2 * HALF_HEIGHT - 12);
        // Half an ellipse in SVG path syntax: the lower half from left to right, and the upper half from right to left.
        let arc_right = format!("a{radius} 6 0 0 0 {width} 0");
        let arc_left = format!("a{radius} 6 0 0 0 -{width} 0");
        let (fill, edge, ink) = if is_down {
            ("sunken", "wire", "ink-2")
        } else {
            (hue, "panel", ink_on(hue))
        };
        // Down the left side, along the bottom, up the right side, and then once around the lid.
        let outline = format!("M{left} {top}v{side}{arc_right}v-{side}{arc_left}{arc_right}");
        picture.shape(&outline, fill, edge);
        let font_size = 20;
        picture.bold((x, y + 6), font_size, ink, value);
        // A large cross in the middle, or a small one in the corner if a value is in the way.
        if is_down && value.is_empty() {
            picture.cross((x, y + 5), 10);
        } else if is_down {
            picture.cross((x + radius - 5, top + 2), 7);
        }
    }

    /// Draws a line from a client at `client_y` to each of these copies. The lines end `gap` pixels from a copy's centre.
    pub fn draw_requests(
        self,
        picture: &mut Illustration,
        client_y: i32,
        copies: &[usize],
        gap: i32,
        (colour, line): (ColourName, Line),
    ) {
        // 1 if the client is below the copies, and -1 if it is above.
        let direction = (client_y - self.y).signum();
        for index in copies {
            let (x, y) = self.centre(*index);
            let client = (WIDTH / 2, client_y - direction * CLIENT_HEIGHT / 2);
            picture.line(client, (x, y + direction * gap), colour, line);
        }
    }
}

/// Draws a horizontally centred pill with what a client does or gets.
pub fn draw_client(picture: &mut Illustration, y: i32, hue: ColourName, pill: Pill, text: &str) {
    // Padding, and an estimate for each letter.
    let width = 32 + 9 * letter_count(text);
    picture.pill((WIDTH / 2, y), (width, CLIENT_HEIGHT), hue, pill, text);
}
