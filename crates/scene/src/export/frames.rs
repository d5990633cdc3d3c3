//! Whole pictures of a run, all of one size: a ground, the title, the stage or the diagram, and the caption.
//!
//! The command and the page both save these. The children of a frame are its layers, and those that change least come
//! first. So a painter can keep the lower ones from one frame to the next.

use std::fmt::Write;

use replication::primitives::time::SimTime;
use text::escape;

use super::shots::Shot;
use super::still::Still;
use super::svg::Drawing;
use super::wrap::wrap;
use crate::diagram::{Axis, DiagramItem, Window, around_cursor, busy, light, space_time};
use crate::messages::{flights, marks};
use crate::narration::captions::caption;
use crate::picture::geometry::{Point, Rect};
use crate::picture::label::{Face, Label};
use crate::picture::shape::{Form, Shape};
use crate::picture::tone::Tone;
use crate::stage::for_exam;

/// The usual width of a picture, in pixels.
const WIDTH: u32 = 800;
/// The usual height of the stage.
const STAGE_HEIGHT: u32 = 440;
/// The usual height of the diagram: for its axis and its brackets, and for each lane.
const DIAGRAM_HEIGHT: (u32, u32) = (70, 40);
/// The least height of the stage or the diagram.
pub const DRAWN_HEIGHT_MIN: u32 = 180;
/// The room around the words.
const MARGIN: u32 = 16;

/// The face, the size and the colour of a kind of words.
type Style = (Face, u32, Tone);
const TITLE: Style = (Face::Title, 13, Tone::Muted);
const HEADLINE: Style = (Face::Title, 16, Tone::Ink);
const TEXT: Style = (Face::Plain, 14, Tone::Ink);

/// What pictures show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// The stage.
    #[default]
    Stage,
    /// The space-time diagram of a span, or else of the time around the moment.
    Diagram(Option<Window>),
}

/// How pictures look.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PictureStyle {
    /// What they show.
    pub subject: Subject,
    /// Their width and height in pixels. Without it, they are as high as their words need.
    pub size: Option<(u32, u32)>,
    /// Whether they have the title and the caption.
    pub has_words: bool,
    /// Whether nothing may show what went wrong. Then there are no words, because those say it.
    pub is_exam: bool,
}

/// Draws the pictures of one run.
pub struct Frames {
    still: Still,
    look: PictureStyle,
    width: u32,
    /// The heights of the title, of the stage or the diagram, and of the longest caption.
    rows: [u32; 3],
}

impl Frames {
    /// Finds the size that all these shots fit into.
    pub fn new(still: Still, shots: &[Shot], mut look: PictureStyle) -> Frames {
        look.has_words &= !look.is_exam;
        let mut frames = Frames {
            still,
            look,
            width: look.size.map_or(WIDTH, |(width, _)| width),
            rows: [0; 3],
        };
        let (mut above, mut below) = (0, 0);
        if look.has_words {
            above = frames.title(&mut Vec::new());
            for shot in shots {
                frames.still.seek(shot.at);
                below = below.max(frames.caption(0, &mut Vec::new()) + MARGIN);
            }
        }
        let drawn = match (look.size, look.subject) {
            (Some((_, height)), _) => height.saturating_sub(above + below),
            (None, Subject::Stage) => STAGE_HEIGHT,
            (None, Subject::Diagram(_)) => {
                let (run, index) = (frames.still.run(), &frames.still.index);
                let axis = Axis::even(Window::new(0, 1));
                let any_size = (WIDTH.into(), STAGE_HEIGHT.into());
                let lanes = space_time(run, index, any_size, &axis, None).lanes.len();
                DIAGRAM_HEIGHT.0 + DIAGRAM_HEIGHT.1 * lanes as u32
            }
        };
        frames.rows = [above, drawn.max(DRAWN_HEIGHT_MIN), below];
        frames
    }

    /// The width and the height of each picture. It is higher than the look says if that leaves no room for the words.
    pub fn size(&self) -> (u32, u32) {
        (self.width, self.rows.iter().sum())
    }

    /// The picture of a moment, as SVG with classes.
    pub fn svg(&mut self, at: SimTime) -> String {
        self.still.seek(at);
        let (width, height) = self.size();
        let mut out = Drawing {
            text: format!(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" width=\"{width}\" height=\"{height}\">\n<g>\n"
            ),
        };
        let class = match self.look.subject {
            Subject::Stage => "picture-ground",
            Subject::Diagram(_) => "picture-ground of-diagram",
        };
        let (w, h) = (width.into(), height.into());
        let whole = Rect {
            x: 0.0,
            y: 0.0,
            w,
            h,
        };
        let mut ground = vec![Shape::new(class, Form::Rect(whole, 0.0))];
        if self.look.has_words {
            self.title(&mut ground);
            self.caption(self.rows[0] + self.rows[1], &mut ground);
        }
        out.shapes(&ground);
        self.next_layer(&mut out);
        match self.look.subject {
            Subject::Stage => self.stage(&mut out),
            Subject::Diagram(span) => self.diagram(span, &mut out),
        }
        out.text += "</g>\n";
        if !self.look.is_exam {
            let title = text::escape::line(&self.still.run().scenario().title);
            let _ = writeln!(out.text, "<title>{}</title>", escape::markup(&title));
        }
        out.finish()
    }

    fn next_layer(&self, out: &mut Drawing) {
        let class = if self.look.is_exam { "exam" } else { "" };
        let _ = writeln!(
            out.text,
            "</g>\n<g class=\"{class}\" transform=\"translate(0 {})\">",
            self.rows[0]
        );
    }

    fn stage(&self, out: &mut Drawing) {
        let (run, index) = (self.still.run(), &self.still.index);
        let size = (self.width.into(), self.rows[1].into());
        let (stage, lit) = match self.look.is_exam {
            true => (for_exam(run, index, size, self.still.violation()), None),
            false => (self.still.stage(size.0, size.1), self.still.violation()),
        };
        out.stage(&stage);
        self.next_layer(out);
        let flights = flights(run, index, &stage, lit);
        out.messages(&stage, &flights, &marks(run, index, &stage), run.now().0);
    }

    fn diagram(&self, span: Option<Window>, out: &mut Drawing) {
        let (run, index) = (self.still.run(), &self.still.index);
        let size = (self.width.into(), self.rows[1].into());
        let window = span.unwrap_or_else(|| around_cursor(run, index));
        let axis = Axis::folded(window, &busy(run, index, window));
        let focus = self.still.focus.filter(|_| !self.look.is_exam);
        let diagram = space_time(run, index, size, &axis, focus.and(self.still.violation()));
        let lit =
            focus.map(|number| light(run, index, &diagram, &axis, DiagramItem::Violation(number)));
        out.diagram(&diagram, lit.as_ref());
        self.next_layer(out);
        out.over_diagram(&diagram, lit.as_ref());
    }

    /// Adds the title, and returns how far down it goes.
    fn title(&self, shapes: &mut Vec<Shape>) -> u32 {
        self.write(
            &self.still.run().scenario().title,
            TITLE,
            MARGIN / 2,
            shapes,
        ) + MARGIN / 4
    }

    /// Adds the caption below a height, and returns how far down it goes.
    fn caption(&self, top: u32, shapes: &mut Vec<Shape>) -> u32 {
        let said = caption(self.still.run(), &self.still.index, self.still.violation());
        let top = self.write(&said.headline, HEADLINE, top + MARGIN / 2, shapes);
        self.write(&said.text, TEXT, top, shapes)
    }

    fn write(
        &self,
        words: &str,
        (face, size, tone): Style,
        mut down: u32,
        shapes: &mut Vec<Shape>,
    ) -> u32 {
        let room = self.width.saturating_sub(2 * MARGIN);
        for line in wrap(&text::escape::lines(words), face, size.into(), room.into()) {
            down += size * 7 / 5;
            let at = Point::new(MARGIN.into(), (down - size / 3).into());
            shapes.push(Label::new(at, line, face, size.into()).toned(tone).shape());
        }
        down
    }
}
