//! Pictures that a phone shows whole, and a printer in black and white: a value is always written on its colour.
//!
//! Colours are the tokens of the page's style sheet. The page gives them their theme, and a file has the light ones.

pub mod copies;

use serde::{Serialize, Serializer};

use crate::files::escaped;

/// The size of every picture. So marks can come onto a question's picture, and nothing moves.
pub const WIDTH: i32 = 360;
pub const HEIGHT: i32 = 280;

const TOKENS: &str = include_str!("../../../../web/styles/tokens.css");
const FONT: &str = "Inter, system-ui, Segoe UI, Roboto, Helvetica, Arial, sans-serif";

/// The name of a colour in [`TOKENS`].
pub type ColourName = &'static str;
/// The colours of three writes that follow each other.
pub const HUES: [ColourName; 3] = ["write-1", "write-2", "write-3"];
/// The colour of a value that nobody wrote.
pub const INITIAL: ColourName = "empty";

/// The ink that can be read on a colour.
fn ink_on(colour: ColourName) -> ColourName {
    match colour {
        "write-1" | "write-3" => "light-write-ink",
        _ => "write-ink",
    }
}

/// How wide a text is, in Latin letters. A Chinese character counts as two.
pub fn letters(words: &str) -> i32 {
    let each = words.chars().map(|it| 1 + i32::from(it >= '\u{2e80}'));
    each.sum()
}

/// A font size for a place that has room for so many letters of this size. A long translation gets a smaller one.
pub fn fitting(size: i32, room: i32, words: &str) -> i32 {
    (size * room / letters(words).max(room)).max(size * 2 / 3)
}

/// The middle of something, from the left and from the top.
pub type Centre = (i32, i32);

/// A picture, and the same in words.
#[derive(Clone, Debug, PartialEq)]
pub struct Illustration {
    words: String,
    shapes: String,
}

/// How a line is drawn.
#[derive(Clone, Copy)]
pub(crate) enum Line {
    Thin,
    Solid,
    Dashed,
}

/// How a label with a colour is drawn.
#[derive(Clone, Copy)]
pub(crate) enum Pill {
    /// A write, or a value that is there.
    Filled,
    /// A read.
    Hollow,
    /// Something that may happen.
    Dashed,
}

impl Illustration {
    /// All that it shows, for people who can't see it.
    pub fn words(&self) -> &str {
        &self.words
    }

    /// SVG for a page that has the style sheet `tokens.css`.
    pub fn themed(&self) -> String {
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{WIDTH}\" height=\"{HEIGHT}\" viewBox=\"0 0 {WIDTH} {HEIGHT}\" \
             role=\"img\" aria-label=\"{}\" font-family=\"{FONT}\" text-anchor=\"middle\" stroke-linecap=\"round\" \
             stroke-linejoin=\"round\"><rect width=\"{WIDTH}\" height=\"{HEIGHT}\" fill=\"var(--panel)\"/>{}</svg>",
            escaped(&self.words),
            self.shapes
        )
    }

    /// SVG that needs no style sheet, on white.
    pub fn svg(&self) -> String {
        let themed = self.themed().replace("var(--panel)", "#fff");
        let mut pieces = themed.split("var(");
        let mut svg = pieces.next().unwrap_or_default().to_owned();
        for (token, rest) in pieces.filter_map(|piece| piece.split_once(')')) {
            let declared = TOKENS.split_once(&format!("{token}: light-dark("));
            let light = declared.and_then(|(_, colours)| colours.split(',').next());
            svg += light.expect("pictures use only the colours of the style sheet");
            svg += rest;
        }
        svg
    }

    pub(crate) fn new(words: String) -> Illustration {
        let shapes = String::new();
        Illustration { words, shapes }
    }

    /// Text around a point.
    pub(crate) fn text(&mut self, at: Centre, size: i32, colour: ColourName, words: &str) {
        self.lettered(at, size, colour, "", words);
    }

    /// Bold text around a point.
    pub(crate) fn bold(&mut self, at: Centre, size: i32, colour: ColourName, words: &str) {
        self.lettered(at, size, colour, " font-weight=\"600\"", words);
    }

    /// Bold text that begins at a point.
    pub(crate) fn heading(&mut self, at: Centre, words: &str) {
        let look = " font-weight=\"600\" text-anchor=\"start\"";
        self.lettered(at, 14, "ink", look, words);
    }

    /// Text that begins at a point, at the left of a row.
    pub(crate) fn label(&mut self, at: Centre, words: &str) {
        let size = fitting(13, 20, words);
        self.lettered(at, size, "ink", " text-anchor=\"start\"", words);
    }

    fn lettered(&mut self, (x, y): Centre, size: i32, colour: ColourName, look: &str, words: &str) {
        let (y, words) = (y + size * 7 / 20, escaped(words));
        self.shapes += &format!(
            "<text x=\"{x}\" y=\"{y}\" font-size=\"{size}\" fill=\"var(--{colour})\"{look}>{words}</text>"
        );
    }

    /// A path without a filling.
    pub(crate) fn stroke(&mut self, d: &str, colour: ColourName, line: Line) {
        let stroke = line.attributes(colour);
        self.shapes += &format!("<path d=\"{d}\" fill=\"none\" {stroke}/>");
    }

    /// A filled path.
    pub(crate) fn shape(&mut self, d: &str, fill: ColourName, edge: ColourName) {
        let stroke = Line::Thin.attributes(edge);
        self.shapes += &format!("<path d=\"{d}\" fill=\"var(--{fill})\" {stroke}/>");
    }

    pub(crate) fn line(&mut self, from: Centre, to: Centre, colour: ColourName, line: Line) {
        let d = format!("M{} {}L{} {}", from.0, from.1, to.0, to.1);
        self.stroke(&d, colour, line);
    }

    /// A level or upright line with a head.
    pub(crate) fn arrow(&mut self, from: Centre, (x, y): Centre, colour: ColourName, line: Line) {
        self.line(from, (x, y), colour, line);
        let (dx, dy) = (5 * (x - from.0).signum(), 5 * (y - from.1).signum());
        let (one, other) = ((x - dx - dy, y - dy - dx), (x - dx + dy, y - dy + dx));
        let head = format!("M{} {}L{x} {y}L{} {}", one.0, one.1, other.0, other.1);
        self.stroke(&head, colour, Line::Solid);
    }

    pub(crate) fn cross(&mut self, (x, y): Centre, reach: i32) {
        let (left, top, side) = (x - reach, y - reach, 2 * reach);
        let d = format!("M{left} {top}l{side} {side}m0 -{side}l-{side} {side}");
        self.stroke(&d, "bad", Line::Solid);
    }

    /// A rectangle with round corners around a point.
    pub(crate) fn frame(
        &mut self,
        at: Centre,
        size: Centre,
        fill: ColourName,
        edge: ColourName,
        line: Line,
    ) {
        let ((width, height), stroke) = (size, line.attributes(edge));
        let (x, y) = (at.0 - width / 2, at.1 - height / 2);
        self.shapes += &format!(
            "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"7\" fill=\"var(--{fill})\" {stroke}/>"
        );
    }

    /// Marks what is to blame. It goes below that.
    pub(crate) fn halo(&mut self, at: Centre, size: Centre) {
        self.frame(at, size, "bad-soft", "bad", Line::Solid);
    }

    pub(crate) fn pill(
        &mut self,
        at: Centre,
        size: Centre,
        hue: ColourName,
        pill: Pill,
        words: &str,
    ) {
        let (fill, ink, line) = match pill {
            Pill::Filled => (hue, ink_on(hue), Line::Solid),
            Pill::Hollow => ("panel", "ink", Line::Solid),
            Pill::Dashed => ("panel", "ink", Line::Dashed),
        };
        self.frame(at, size, fill, hue, line);
        self.bold(at, if size.1 > 30 { 16 } else { 13 }, ink, words);
    }

    /// Draws something that does not matter now.
    pub(crate) fn faded(&mut self, is_faded: bool, draw: impl FnOnce(&mut Illustration)) {
        self.shapes += if is_faded { "<g opacity=\".35\">" } else { "" };
        draw(self);
        self.shapes += if is_faded { "</g>" } else { "" };
    }
}

impl Line {
    fn attributes(self, colour: ColourName) -> String {
        let look = match self {
            Line::Thin => "",
            Line::Solid => " stroke-width=\"2\"",
            Line::Dashed => " stroke-width=\"2\" stroke-dasharray=\"4 5\"",
        };
        format!("stroke=\"var(--{colour})\"{look}")
    }
}

impl Serialize for Illustration {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map([("words", &self.words), ("svg", &self.svg())])
    }
}
