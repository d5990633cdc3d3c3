//! A small SVG canvas for the pictures of questions. They fit a phone, and print in black and white: colour never replaces a label.
//!
//! Colours are CSS variables of the site's `tokens.css`. A page gives them its theme, and an exported file has the light values.

pub mod copies;

use scene::Form;
use scene::export::svg::{element, styled_markup};
use scene::shapes::geometry::{Point, Rect};
use scene::shapes::label::TextAnchor;
use serde::{Serialize, Serializer};

/// The size of every picture, in pixels. It is fixed, so nothing moves when the answer adds marks to a question's picture.
pub const WIDTH: i32 = 360;
pub const HEIGHT: i32 = 280;

const TOKENS: &str = include_str!("../../../../web/styles/tokens.css");
const FONT: &str = "Inter, system-ui, Segoe UI, Roboto, Helvetica, Arial, sans-serif";

/// Presentation attributes of SVG.
type Style = &'static [(&'static str, &'static str)];

const BOLD: Style = &[("font-weight", "600")];

/// The name of a colour in [`TOKENS`].
pub type ColourName = &'static str;
/// The colours of the first three writes.
pub const HUES: [ColourName; 3] = ["write-1", "write-2", "write-3"];
/// The colour of an initial value.
pub const INITIAL_HUE: ColourName = "empty";

/// The colour of a value in a history where the nth write writes n, and 0 is the initial value.
pub fn value_hue(value: usize) -> ColourName {
    value
        .checked_sub(1)
        .map_or(INITIAL_HUE, |write| HUES[write])
}

/// The text colour that is legible on this background.
fn ink_on(colour: ColourName) -> ColourName {
    match colour {
        "write-1" | "write-3" => "light-write-ink",
        _ => "write-ink",
    }
}

/// The width of a text, in Latin letters. A CJK character (from U+2E80 on) counts as two.
pub fn letter_count(text: &str) -> i32 {
    text.chars()
        .map(|c| if c >= '\u{2e80}' { 2 } else { 1 })
        .sum()
}

/// Shrinks a font size, by a third at most, if a translation has more letters than fit at that size.
pub fn fitted_size(size: i32, letters_max: i32, text: &str) -> i32 {
    let letters = letter_count(text).max(letters_max);
    let shrunk = size * letters_max / letters;
    shrunk.max(size * 2 / 3)
}

/// `(x, y)` in pixels, from the top left.
pub type Position = (i32, i32);
/// `(width, height)` in pixels.
pub type Size = (i32, i32);

/// A picture, with a description for screen readers.
#[derive(Clone, Debug, PartialEq)]
pub struct Illustration {
    description: String,
    /// The SVG markup of the shapes, from back to front.
    shapes: String,
}

/// How a line is drawn.
#[derive(Clone, Copy)]
pub(crate) enum Line {
    Thin,
    Solid,
    Dashed,
}

/// The style of a pill, which is a label in a rounded box.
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
    /// The description of everything in the picture.
    pub fn description(&self) -> &str {
        &self.description
    }

    /// SVG for a page that has the style sheet `tokens.css`.
    pub fn themed_svg(&self) -> String {
        let (width, height) = (WIDTH.to_string(), HEIGHT.to_string());
        let attributes = [
            ("xmlns", "http://www.w3.org/2000/svg"),
            ("width", &width),
            ("height", &height),
            ("viewBox", &format!("0 0 {width} {height}")),
            ("role", "img"),
            ("aria-label", &self.description),
            ("font-family", FONT),
            ("stroke-linecap", "round"),
            ("stroke-linejoin", "round"),
        ];
        let background = Form::Rect(Rect::new(0.0, 0.0, WIDTH.into(), HEIGHT.into()), 0.0);
        let background = styled_markup(background, &[("fill", &css_colour("panel"))]);
        element("svg", &attributes, &(background + &self.shapes))
    }

    /// Standalone SVG on white: each `var(--token)` is replaced with its light colour.
    pub fn svg(&self) -> String {
        let themed = self.themed_svg().replace("var(--panel)", "#fff");
        let mut pieces = themed.split("var(");
        let mut svg = pieces.next().unwrap_or_default().to_owned();
        for (token, rest) in pieces.filter_map(|piece| piece.split_once(')')) {
            // The style sheet declares a colour as `--token: light-dark(LIGHT, DARK)`.
            let declared = TOKENS.split_once(&format!("{token}: light-dark("));
            let light = declared.and_then(|(_, colours)| colours.split(',').next());
            svg += light.expect("pictures use only the colours of the style sheet");
            svg += rest;
        }
        svg
    }

    pub(crate) fn new(description: String) -> Illustration {
        let shapes = String::new();
        Illustration {
            description,
            shapes,
        }
    }

    /// Draws centred text.
    pub(crate) fn text(&mut self, at: Position, size: i32, colour: ColourName, text: &str) {
        self.add_text((at, TextAnchor::Middle), size, colour, &[], text);
    }

    /// Draws small, grey, centred text.
    pub(crate) fn note(&mut self, at: Position, text: &str) {
        self.text(at, 13, "ink-2", text);
    }

    /// Draws centred bold text.
    pub(crate) fn bold(&mut self, at: Position, size: i32, colour: ColourName, text: &str) {
        self.add_text((at, TextAnchor::Middle), size, colour, BOLD, text);
    }

    /// Draws left-aligned bold text.
    pub(crate) fn heading(&mut self, at: Position, text: &str) {
        self.add_text((at, TextAnchor::Start), 14, "ink", BOLD, text);
    }

    /// Draws the left-aligned label of a row.
    pub(crate) fn label(&mut self, at: Position, text: &str) {
        let (full_size, letters_max) = (13, 20);
        let size = fitted_size(full_size, letters_max, text);
        self.add_text((at, TextAnchor::Start), size, "ink", &[], text);
    }

    fn add_text(
        &mut self,
        ((x, y), anchor): (Position, TextAnchor),
        size: i32,
        colour: ColourName,
        font: Style,
        text: &str,
    ) {
        // The baseline is a little below the middle of the letters.
        let baseline = Point::new(x.into(), (y + size * 7 / 20).into());
        let form = Form::Text(baseline, anchor, size.into(), text.to_owned());
        self.shapes += &styled_markup(form, &[&[("fill", &*css_colour(colour))], font].concat());
    }

    /// Draws an unfilled path. `d` is SVG path data.
    pub(crate) fn stroke(&mut self, d: &str, colour: ColourName, line: Line) {
        self.add_shape(Form::Path(d.to_owned()), "none", colour, line);
    }

    /// Draws a filled path.
    pub(crate) fn shape(&mut self, d: &str, fill: ColourName, edge: ColourName) {
        let path = Form::Path(d.to_owned());
        self.add_shape(path, &css_colour(fill), edge, Line::Thin);
    }

    fn add_shape(&mut self, form: Form, css_fill: &str, edge: ColourName, line: Line) {
        let colours = [("fill", css_fill), ("stroke", &css_colour(edge))];
        self.shapes += &styled_markup(form, &[&colours, line.style()].concat());
    }

    pub(crate) fn line(&mut self, from: Position, to: Position, colour: ColourName, line: Line) {
        let d = format!("M{} {}L{} {}", from.0, from.1, to.0, to.1);
        self.stroke(&d, colour, line);
    }

    /// Draws a horizontal or vertical arrow.
    pub(crate) fn arrow(
        &mut self,
        from: Position,
        (x, y): Position,
        colour: ColourName,
        line: Line,
    ) {
        self.line(from, (x, y), colour, line);
        let (dx, dy) = (5 * (x - from.0).signum(), 5 * (y - from.1).signum());
        let (a, b) = ((x - dx - dy, y - dy - dx), (x - dx + dy, y - dy + dx));
        let head = format!("M{} {}L{x} {y}L{} {}", a.0, a.1, b.0, b.1);
        self.stroke(&head, colour, Line::Solid);
    }

    pub(crate) fn cross(&mut self, (x, y): Position, radius: i32) {
        let (left, top, side) = (x - radius, y - radius, 2 * radius);
        let d = format!("M{left} {top}l{side} {side}m0 -{side}l-{side} {side}");
        self.stroke(&d, "bad", Line::Solid);
    }

    /// Draws a rounded rectangle around a centre.
    pub(crate) fn frame(
        &mut self,
        at: Position,
        size: Size,
        fill: ColourName,
        edge: ColourName,
        line: Line,
    ) {
        let (width, height) = size;
        let (x, y) = (at.0 - width / 2, at.1 - height / 2);
        let area = Rect::new(x.into(), y.into(), width.into(), height.into());
        self.add_shape(Form::Rect(area, 7.0), &css_colour(fill), edge, line);
    }

    /// Draws a red box behind something that is wrong. Call it before drawing that.
    pub(crate) fn highlight(&mut self, at: Position, size: Size) {
        self.frame(at, size, "bad-soft", "bad", Line::Solid);
    }

    pub(crate) fn pill(
        &mut self,
        at: Position,
        size: Size,
        hue: ColourName,
        pill: Pill,
        text: &str,
    ) {
        let (fill, ink, line) = match pill {
            Pill::Filled => (hue, ink_on(hue), Line::Solid),
            Pill::Hollow => ("panel", "ink", Line::Solid),
            Pill::Dashed => ("panel", "ink", Line::Dashed),
        };
        self.frame(at, size, fill, hue, line);
        self.bold(at, if size.1 > 30 { 16 } else { 13 }, ink, text);
    }

    /// Calls `draw`, and makes what it draws translucent if `is_faded`.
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
        serializer.collect_map([("words", &self.description), ("svg", &self.svg())])
    }
}
