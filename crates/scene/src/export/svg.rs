//! Writes shapes as SVG text. The elements have CSS classes, and the page’s style sheets give them their colours and strokes.
//!
//! The *stage* is the picture of nodes and clients. A `Flight` is a message in flight on it, drawn as a small badge: its *chip*.

use std::fmt::Write;

use replication::primitives::time::SimTime;
use text::escape;

use crate::diagram::Diagram;
use crate::shapes::geometry::{Point, Rect, format_tenths};
use crate::shapes::glyphs;
use crate::shapes::shape::{Form, Shape};
use crate::stage::Stage;
use crate::stage::messages::{Flight, LossMark, chip_position};
use crate::traffic;

/// Returns an SVG of the stage, with the messages in flight at `now_us` and the marks of lost ones.
pub fn svg(stage: &Stage, flights: &[Flight], marks: &[LossMark], now_us: u64) -> String {
    let mut out = SvgWriter::new(stage.width, stage.height);
    out.stage(stage);
    out.messages(stage, flights, marks, now_us);
    out.finish()
}

/// Returns an SVG of a space-time diagram.
pub fn diagram(diagram: &Diagram) -> String {
    let mut out = SvgWriter::new(diagram.width, diagram.height);
    out.shapes(&diagram.shapes());
    let (no_title, all_labels) = ("", diagram.labels_at(u64::MAX));
    out.group("lane-words", no_title, &all_labels);
    out.finish()
}

/// Returns an SVG of shapes on a background, with a margin and at twice their size, which suits a slide. Returns its size too.
pub fn enlarged(shapes: &[Shape], size: (f64, f64)) -> (String, (f64, f64)) {
    const MARGIN: u8 = 10;
    let background = Rect::new(0.0, 0.0, size.0, size.1).grown(MARGIN.into());
    let [width, height] = [background.w, background.h].map(|length| format_tenths(2.0 * length));
    let mut out = SvgWriter {
        text: format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" width=\"{width}\" height=\"{height}\">\n\
             <g transform=\"scale(2) translate({MARGIN} {MARGIN})\">\n"
        ),
    };
    out.shapes(&[Shape::new("picture-ground", Form::Rect(background, 0.0))]);
    out.shapes(shapes);
    out.text += "</g>\n";
    (out.finish(), (2.0 * background.w, 2.0 * background.h))
}

/// Escapes the control characters in XML that a browser has serialised, so that other programs can open it. If a user's text
/// has such characters, browsers leave them as they are, although XML forbids them.
pub fn well_formed(xml: &str) -> String {
    text::escape::line(xml).into_owned()
}

/// Returns the SVG element of a shape.
pub fn markup(shape: &Shape) -> String {
    // Only a `<text>` element has content.
    match shape.markup_parts() {
        (tag, text) if text.is_empty() => format!("<{tag}/>"),
        (tag, text) => format!("<{tag}>{text}</text>"),
    }
}

/// Returns an element that has presentation attributes in place of classes, for SVG that is shown without a style sheet.
pub fn styled_markup(form: Form, style: &[(&str, &str)]) -> String {
    let shape = Shape::new("", form);
    let (name, attributes, text) = shape.element();
    let geometry = attributes.iter().filter(|(name, _)| *name != "class");
    let geometry = geometry.map(|(name, value)| (*name, &**value));
    let attributes = Vec::from_iter(geometry.chain(style.iter().copied()));
    element(name, &attributes, &escape::markup(&escape::line(text)))
}

/// Returns any element. The attributes are escaped, but `content` must be markup already.
pub fn element(name: &str, attributes: &[(&str, &str)], content: &str) -> String {
    let mut tag = name.to_owned();
    for (name, value) in attributes {
        let _ = write!(tag, " {name}=\"{}\"", escape::markup(&escape::line(value)));
    }
    if content.is_empty() {
        format!("<{tag}/>")
    } else {
        format!("<{tag}>{content}</{name}>")
    }
}

/// SVG text that is being written.
pub(super) struct SvgWriter {
    pub text: String,
}

impl SvgWriter {
    /// Starts an SVG of this size. It links the page's style sheets, so a browser can show the file by itself.
    fn new(width: f64, height: f64) -> Self {
        let mut text = String::new();
        for style in ["tokens", "stage", "diagram"] {
            let _ = writeln!(
                text,
                "<?xml-stylesheet href=\"../../../../web/styles/{style}.css\"?>"
            );
        }
        let (width, height) = (format_tenths(width), format_tenths(height));
        let _ = writeln!(
            text,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" viewBox=\"0 0 {width} {height}\">"
        );
        SvgWriter { text }
    }

    pub fn finish(self) -> String {
        text::escape::lines(&self.text).into_owned() + "</svg>\n"
    }

    pub fn group(&mut self, class: &str, title: &str, shapes: &[Shape]) {
        if shapes.is_empty() {
            return;
        }
        let _ = writeln!(self.text, "<g class=\"{class}\">");
        if !title.is_empty() {
            let _ = writeln!(self.text, "<title>{}</title>", escape::markup(title));
        }
        self.shapes(shapes);
        self.text += "</g>\n";
    }

    /// Writes everything on the stage that does not move.
    pub fn stage(&mut self, stage: &Stage) {
        for group in stage.groups() {
            self.group(group.class, group.aria, &group.shapes);
        }
    }

    /// Writes all layers of the picture of live traffic at a moment.
    pub fn traffic(&mut self, picture: &traffic::Picture, at: SimTime) {
        self.translated_group(
            Point::new(-picture.scroll_offset(at), 0.0),
            picture.scrolling.iter().map(|mark| &mark.shape),
        );
        self.shapes(picture.fixed.iter().map(|mark| &mark.shape));
        self.shapes(&picture.arcs);
        for chip in picture.chips(at) {
            self.translated_group(chip.at, chip.shapes);
        }
    }

    fn translated_group<'a>(&mut self, offset: Point, shapes: impl IntoIterator<Item = &'a Shape>) {
        let _ = writeln!(
            self.text,
            "<g transform=\"translate({} {})\">",
            format_tenths(offset.x),
            format_tenths(offset.y)
        );
        self.shapes(shapes);
        self.text += "</g>\n";
    }

    /// Writes the crosses of lost messages, and the messages in flight with their trails.
    pub fn messages(&mut self, stage: &Stage, flights: &[Flight], marks: &[LossMark], now_us: u64) {
        for mark in marks {
            let cross = glyphs::cross(mark.at, 0.5 * stage.chip_radius);
            self.shapes(&[Shape::path("lost", cross)]);
        }
        for flight in flights {
            let at = chip_position(flight, now_us as f64);
            let transform = format!("translate({} {})", format_tenths(at.x), format_tenths(at.y));
            let _ = writeln!(self.text, "<g class=\"chip\" transform=\"{transform}\">");
            let trail = flight.trail(flight.trip.progress_at(now_us as f64));
            let mut shapes = flight.shapes(stage.chip_radius);
            if !trail.is_empty() {
                shapes.insert(0, Shape::path("trail", trail));
            }
            self.group(&flight.class(), "", &shapes);
            self.text += "</g>\n";
        }
    }

    pub fn shapes<'a>(&mut self, shapes: impl IntoIterator<Item = &'a Shape>) {
        for shape in shapes {
            self.text += &markup(shape);
            self.text.push('\n');
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_has_no_character_that_xml_forbids() {
        let mut drawing = SvgWriter::new(1.0, 1.0);
        drawing.group(
            "node",
            "<\u{1b}\u{ffff}]]>",
            &[Shape::path("lost", "M0 0".to_owned())],
        );
        assert!(
            drawing
                .finish()
                .contains(r"<title>&lt;\u{1b}\u{ffff}]]&gt;</title>")
        );
        assert_eq!(well_formed("<text>a\0</text>"), r"<text>a\u{0}</text>");
    }
}
