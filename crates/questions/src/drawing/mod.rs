//! Pictures that a phone shows whole, and a printer in black and white: a value is always written on its colour.
//!
//! Colours are the tokens of the page's style sheet. The page gives them their theme, and a file has the light ones.

pub mod copies;

use scene::Form;
use scene::export::svg::{element, styled_markup};
use scene::shapes::geometry::{Point, Rect};
use scene::shapes::label::TextAnchor;
use serde::{Serialize, Serializer};

/// The size of every picture. So marks can come onto a question's picture, and nothing moves.
pub const WIDTH: i32 = 360;
pub const HEIGHT: i32 = 280;

const TOKENS: &str = include_str!("../../../../web/styles/tokens.css");
const FONT: &str = "Inter, system-ui, Segoe UI, Roboto, Helvetica, Arial, sans-serif";

/// Presentation attributes of SVG.
type Style = &'static [(&'static str, &'static str)];

const BOLD: Style = &[("font-weight", "600")];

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
    /// The markup of its shapes, from the bottom up.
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
        let (width, height) = (WIDTH.to_string(), HEIGHT.to_string());
        let attributes = [
            ("xmlns", "http://www.w3.org/2000/svg"),
            ("width", &width),
            ("height", &height),
            ("viewBox", &format!("0 0 {width} {height}")),
            ("role", "img"),
            ("aria-label", &self.words),
            ("font-family", FONT),
            ("stroke-linecap", "round"),
            ("stroke-linejoin", "round"),
        ];
        let ground = Form::Rect(Rect::new(0.0, 0.0, WIDTH.into(), HEIGHT.into()), 0.0);
        let ground = styled_markup(ground, &[("fill", &css_colour("panel"))]);
        element("svg", &attributes, &(ground + &self.shapes))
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
        self.lettered((at, TextAnchor::Middle), size, colour, &[], words);
    }

    /// Bold text around a point.
    pub(crate) fn bold(&mut self, at: Centre, size: i32, colour: ColourName, words: &str) {
        self.lettered((at, TextAnchor::Middle), size, colour, BOLD, words);
    }

    /// Bold text that begins at a point.
    pub(crate) fn heading(&mut self, at: Centre, words: &str) {
        self.lettered((at, TextAnchor::Start), 14, "ink", BOLD, words);
    }

    /// Text that begins at a point, at the left of a row.
    pub(crate) fn label(&mut self, at: Centre, words: &str) {
        let size = fitting(13, 20, words);
        self.lettered((at, TextAnchor::Start), size, "ink", &[], words);
    }

    fn lettered(
        &mut self,
        ((x, y), anchor): (Centre, TextAnchor),
        size: i32,
        colour: ColourName,
        font: Style,
        words: &str,
    ) {
        // The baseline is a little below the middle of the letters.
        let baseline = Point::new(x.into(), (y + size * 7 / 20).into());
        let text = Form::Text(baseline, anchor, size.into(), words.to_owned());
        self.shapes += &styled_markup(text, &[&[("fill", &*css_colour(colour))], font].concat());
    }

    /// A path without a filling.
    pub(crate) fn stroke(&mut self, d: &str, colour: ColourName, line: Line) {
        self.outlined(Form::Path(d.to_owned()), "none", colour, line);
    }

    /// A filled path.
    pub(crate) fn shape(&mut self, d: &str, fill: ColourName, edge: ColourName) {
        self.outlined(
            Form::Path(d.to_owned()),
            &css_colour(fill),
            edge,
            Line::Thin,
        );
    }

    fn outlined(&mut self, form: Form, css_fill: &str, edge: ColourName, line: Line) {
        let colours = [("fill", css_fill), ("stroke", &css_colour(edge))];
        self.shapes += &styled_markup(form, &[&colours, line.style()].concat());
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
        let (width, height) = size;
        let (x, y) = (at.0 - width / 2, at.1 - height / 2);
        let area = Rect::new(x.into(), y.into(), width.into(), height.into());
        self.outlined(Form::Rect(area, 7.0), &css_colour(fill), edge, line);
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
        let start = self.shapes.len();
        draw(self);
        if is_faded {
            let drawn = self.shapes.split_off(start);
            self.shapes += &element("g", &[("opacity", ".35")], &drawn);
        }
    }
}

impl Line {
    fn style(self) -> Style {
        match self {
            Line::Thin => &[],
            Line::Solid => &[("stroke-width", "2")],
            Line::Dashed => &[("stroke-width", "2"), ("stroke-dasharray", "4 5")],
        }
    }
}

fn css_colour(name: ColourName) -> String {
    format!("var(--{name})")
}

impl Serialize for Illustration {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map([("words", &self.words), ("svg", &self.svg())])
    }
}
