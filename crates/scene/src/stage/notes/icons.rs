//! The icons on notes (the small cards beside nodes and clients), as SVG paths that can be scaled.

use crate::shapes::geometry::{Point, path};

/// A small line drawing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Icon {
    Retry,
    Check,
    Clock,
    Cross,
    Disk,
    /// The flap of an envelope.
    Flap,
    Home,
    Lock,
    Log,
    Memory,
    /// The "no entry" road sign. A cross would look like a cut network link.
    NoEntry,
    Pencil,
    Pin,
    Repair,
    Rewind,
    Token,
    Tombstone,
    Unequal,
}

impl Icon {
    /// The SVG path in a square of 16 units, starting from its centre. All commands are relative.
    fn strokes(self) -> &'static str {
        match self {
            Icon::Retry => "m 5.5 -3 a 6 6 0 1 0 .5 4 m .5 -8 v 4.5 h -4.5",
            Icon::Check => "m -5.5 .5 l 4 4 l 7 -9",
            Icon::Clock => "m -7 0 a 7 7 0 1 0 14 0 a 7 7 0 1 0 -14 0 m 7 -4 v 4 l 3 2",
            Icon::Cross => "m -5 -5 l 10 10 m 0 -10 l -10 10",
            Icon::Disk => {
                "m -7 -4 a 7 2.6 0 1 0 14 0 a 7 2.6 0 1 0 -14 0 v 8 a 7 2.6 0 0 0 14 0 v -8"
            }
            Icon::Flap => "m -7 -4.6 l 7 5.6 l 7 -5.6",
            Icon::Home => "m -7 0 l 7 -7 l 7 7 m -12 -1.5 v 8 h 10 v -8",
            Icon::Lock => "m -5.5 -1 h 11 v 8 h -11 v -8 m 2 0 v -2.5 a 3.5 3.5 0 0 1 7 0 v 2.5",
            Icon::Log => "m -7.5 -3.5 h 15 v 7 h -15 v -7 m 5 0 v 7 m 5 0 v -7",
            Icon::Memory => {
                "m -5 -5 h 10 v 10 h -10 v -10 m 3 0 v -2.5 m 4 0 v 2.5 m 0 10 v 2.5 m -4 0 v -2.5 \
                 m -3 -3 h -2.5 m 0 -4 h 2.5 m 10 0 h 2.5 m 0 4 h -2.5"
            }
            Icon::NoEntry => "m -7 0 a 7 7 0 1 0 14 0 a 7 7 0 1 0 -14 0 m 3.5 0 h 7",
            Icon::Pencil => "m -6.5 6.5 l 1 -4 l 9 -9 l 3 3 l -9 9 l -4 1",
            Icon::Pin => "m 0 7 v -5 m -5 0 h 10 l -2.5 -3 v -6 h -5 v 6 l -2.5 3",
            Icon::Repair => "m -6 0 h 12 m -6 -6 v 12",
            Icon::Rewind => "m 0 -5 l -7 5 l 7 5 v -10 m 7 0 l -7 5 l 7 5 v -10",
            Icon::Token => {
                "m -7.5 -5 h 15 v 3 a 2 2 0 0 0 0 4 v 3 h -15 v -3 a 2 2 0 0 0 0 -4 v -3"
            }
            Icon::Tombstone => "m -5 7 v -9 a 5 5 0 0 1 10 0 v 9 m 2 0 h -14 m 4.5 -8 h 5",
            Icon::Unequal => "m -6 -2.5 h 12 m 0 5 h -12 m 3 4.5 l 6 -14",
        }
    }

    /// The SVG path, scaled to a square with this centre and side.
    pub fn path(self, centre: Point, side: f64) -> String {
        // `path` fills each `#` with a rounded number.
        let mut scaled = path("M# #", &[centre.x, centre.y]);
        let mut tokens_since_arc = usize::MAX;
        for token in self.strokes().split_whitespace() {
            tokens_since_arc = match token {
                "a" => 0,
                _ => tokens_since_arc.saturating_add(1),
            };
            // An arc's third to fifth arguments are an angle and two flags, which must not be scaled.
            let is_angle_or_flag = (3..=5).contains(&tokens_since_arc);
            match parse_number(token) {
                Some(length) if !is_angle_or_flag => scaled += &path(" #", &[length * side / 16.0]),
                _ => scaled.extend([" ", token]),
            }
        }
        scaled
    }
}

/// Parses a number with at most one decimal. The standard float parser is large: see `docs/adr/0004-the-size-of-the-page.md`.
fn parse_number(token: &str) -> Option<f64> {
    let digits: i32 = token.replace('.', "").parse().ok()?;
    Some(f64::from(digits) / if token.contains('.') { 10.0 } else { 1.0 })
}
