//! Whole pictures of a run, all of one size: a ground, the title, the stage or the diagram, and the caption.
//!
//! The command and the page both save these. The children of a frame are its layers, and those that change least come
//! first. So a painter can keep the lower ones from one frame to the next.

use std::fmt::Write;

use narration::{Caption, timed_lines, timed_step_lines};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::NarrationEvent;
use run_index::{DisplayOptions, READ_PROMISES};
use text::language::{self, UNTITLED, sentences, story_text};
use text::{escape, tr};

use super::shots::Shot;
use super::still::Still;
use super::svg::Drawing;
use super::wrap::wrap;
use crate::diagram::{Diagram, DiagramView, space_time};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, Label};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::Tone;
use crate::stage::messages::{flights, marks};
use crate::stage::without_verdicts;
use crate::traffic::{Traffic, View};

/// The usual width of a picture, in pixels.
const WIDTH: u32 = 800;
/// The usual height of the stage.
const STAGE_HEIGHT: u32 = 440;
/// The usual height of the diagram: for its margins, and for each lane.
const DIAGRAM_HEIGHT: (u32, u32) = (30, 64);
/// The size of a slide. A larger picture is laid out for this size and then enlarged, so its type grows.
pub const SLIDE: (u32, u32) = (960, 540);
/// How many of its author's last lines a diagram has.
const SAID_MAX: usize = 3;
/// The least height of the stage or the diagram.
pub(crate) const DRAWN_HEIGHT_MIN: u32 = 180;
/// If the words leave less than that, the whole picture shrinks by this factor until they don't.
const ZOOM_STEP: f64 = 0.97;
/// It shrinks no further than this, and gets higher instead.
const ZOOM_MIN: f64 = 0.1;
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
    /// A space-time diagram. In a series of pictures, it grows from one to the next.
    Diagram(DiagramView),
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
    pub hides_verdicts: bool,
    /// The promise that a picture of live traffic explains. Without it, that is the first of the three.
    pub promise: Option<Promise>,
}

/// What stands around the picture of a run that is no story.
pub trait Surround {
    /// Its settings at the cursor. They take the place of the title, and stay in a picture without words.
    fn settings(&self, still: &Still) -> String;

    /// What is said at the cursor.
    fn caption(&self, still: &Still) -> Caption;

    /// Adds what stands between the stage and the caption, from the top of an area on. Returns its height.
    fn footer(&self, still: &Still, area: Rect, shapes: &mut Vec<Shape>) -> u32;
}

/// Draws the pictures of one run.
pub struct Frames {
    still: Still,
    surround: Option<Box<dyn Surround>>,
    /// The height of its highest footer.
    footer_height: u32,
    look: PictureStyle,
    /// By how much a picture is enlarged or shrunk. All lengths here are those before that.
    zoom: f64,
    width: u32,
    /// The heights of the title, of the stage or the diagram, and of the footer with the longest caption.
    rows: [u32; 3],
    /// The diagram, which is the same in all pictures.
    diagram: Option<Diagram>,
    /// Draws live traffic, which has no stage.
    traffic: Traffic,
    /// Whether there are several pictures.
    is_series: bool,
}

impl Frames {
    /// Finds the size that all these shots fit into.
    pub fn new(still: Still, shots: &[Shot], look: PictureStyle) -> Frames {
        Frames::surrounded(still, shots, look, None)
    }

    /// The same, with a surround in place of the story's words.
    pub fn surrounded(
        still: Still,
        shots: &[Shot],
        mut look: PictureStyle,
        surround: Option<Box<dyn Surround>>,
    ) -> Frames {
        look.has_words &= !look.hides_verdicts;
        let zoom = look.size.map_or(1.0, |(width, height)| {
            let by = |length: u32, usual: u32| f64::from(length) / f64::from(usual);
            by(width, SLIDE.0).min(by(height, SLIDE.1)).max(1.0)
        });
        let mut frames = Frames {
            still,
            surround,
            footer_height: 0,
            look,
            zoom,
            diagram: None,
            traffic: Traffic::default(),
            is_series: shots.len() > 1,
            width: WIDTH,
            rows: [0; 3],
        };
        let (above, below) = frames.fit_words(shots);
        let diagram = |height: u32| {
            let Subject::Diagram(view) = look.subject else {
                return None;
            };
            let view = DiagramView {
                hides_verdicts: look.hides_verdicts,
                ..view
            };
            let size = (frames.width.into(), height.into());
            Some(space_time(
                frames.still.run(),
                &frames.still.index,
                size,
                view,
                None,
            ))
        };
        let drawn = match look.size {
            Some((_, height)) => frames.unzoomed(height).saturating_sub(above + below),
            None => diagram(STAGE_HEIGHT).map_or(STAGE_HEIGHT, |diagram| {
                DIAGRAM_HEIGHT.0 + DIAGRAM_HEIGHT.1 * diagram.lanes.len() as u32
            }),
        };
        let drawn = drawn.max(DRAWN_HEIGHT_MIN);
        (frames.diagram, frames.rows) = (diagram(drawn), [above, drawn, below]);
        frames
    }

    fn unzoomed(&self, length: u32) -> u32 {
        (f64::from(length) / self.zoom) as u32
    }

    /// Sets the zoom and the width at which the words leave room for the drawing. Returns the heights of what is above and
    /// below that.
    fn fit_words(&mut self, shots: &[Shot]) -> (u32, u32) {
        let (mut captions, mut titles) = (Vec::new(), vec![self.title()]);
        for shot in shots {
            if self.look.has_words || self.surround.is_some() {
                self.still.seek(shot.at);
                captions.extend(self.look.has_words.then(|| self.caption()));
                titles.push(self.title());
                self.footer_height = self.footer_height.max(self.footer(&mut Vec::new()));
            }
        }
        titles.dedup();
        loop {
            self.width = self
                .look
                .size
                .map_or(WIDTH, |(width, _)| self.unzoomed(width));
            let heights = captions
                .iter()
                .map(|caption| self.write_caption(caption, 0, &mut Vec::new()));
            let below = self.footer_height + heights.max().map_or(0, |height| height + MARGIN);
            let heights = titles
                .iter()
                .map(|title| self.write_title(title, &mut Vec::new()));
            let above = heights.max().unwrap_or(0);
            if above + below == 0 {
                return (0, 0);
            }
            let fits = |(_, height)| above + DRAWN_HEIGHT_MIN + below <= self.unzoomed(height);
            if self.look.size.is_none_or(fits) || self.zoom < ZOOM_MIN {
                return (above, below);
            }
            self.zoom *= ZOOM_STEP;
        }
    }

    /// The run, at the moment of the last picture.
    pub fn still(&self) -> &Still {
        &self.still
    }

    /// The width and the height of each picture.
    pub fn size(&self) -> (u32, u32) {
        let needed = (f64::from(self.rows.iter().sum::<u32>()) * self.zoom) as u32;
        let (width, height) = self.look.size.unwrap_or((self.width, 0));
        (width, height.max(needed))
    }

    /// The picture of a moment, as SVG with classes.
    pub fn svg(&mut self, at: SimTime) -> String {
        self.still.seek(at);
        let (width, height) = self.size();
        let mut out = Drawing {
            text: format!(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" width=\"{width}\" height=\"{height}\">\n<g{}>\n",
                self.transform(0)
            ),
        };
        // The zoom is rounded down in the SVG, so the ground of a shrunk picture needs some to spare.
        let cover = if self.zoom < 1.0 {
            1.02 / self.zoom
        } else {
            1.0
        };
        let (w, h) = (f64::from(width) * cover, f64::from(height) * cover);
        let whole = Rect {
            x: 0.0,
            y: 0.0,
            w,
            h,
        };
        let mut ground = vec![Shape::new("picture-ground", Form::Rect(whole, 0.0))];
        self.write_title(&self.title(), &mut ground);
        if self.look.has_words {
            let top = self.rows[0] + self.rows[1] + self.footer_height;
            self.write_caption(&self.caption(), top, &mut ground);
        }
        out.shapes(&ground);
        self.next_layer(&mut out);
        match &self.diagram {
            Some(diagram) => self.diagram(diagram, &mut out),
            None if self.is_traffic() => self.traffic(&mut out),
            None => self.stage(&mut out),
        }
        let mut footer = Vec::new();
        self.footer(&mut footer);
        out.shapes(&footer);
        out.text += "</g>\n";
        if !self.look.hides_verdicts {
            let title = text::escape::line(language::title(&self.still.run().scenario().title));
            let _ = writeln!(out.text, "<title>{}</title>", escape::markup(&title));
        }
        out.finish()
    }

    fn next_layer(&self, out: &mut Drawing) {
        let transform = self.transform(self.rows[0]);
        let _ = writeln!(out.text, "</g>\n<g{transform}>");
    }

    /// The attribute that enlarges a layer and moves it down.
    fn transform(&self, down: u32) -> String {
        let (whole, rest) = (self.zoom as u32, (self.zoom.fract() * 1000.0) as u32);
        format!(" transform=\"scale({whole}.{rest:03}) translate(0 {down})\"")
    }

    fn is_traffic(&self) -> bool {
        DisplayOptions::of(self.still.run().scenario()).subject == run_index::Subject::Traffic
    }

    fn traffic(&mut self, out: &mut Drawing) {
        let view = View {
            size: (self.width.into(), self.rows[1].into()),
            promise: self.look.promise.unwrap_or(READ_PROMISES[0]),
            selected: None,
            hides_verdicts: self.look.hides_verdicts,
        };
        let run = self.still.run();
        out.traffic(
            &self.traffic.picture(run, &self.still.index, view),
            run.now(),
        );
    }

    fn stage(&self, out: &mut Drawing) {
        let (run, index) = (self.still.run(), &self.still.index);
        let size = (self.width.into(), self.rows[1].into());
        let (stage, lit) = if self.look.hides_verdicts {
            (
                without_verdicts(run, index, size, self.still.violation()),
                None,
            )
        } else {
            (self.still.stage(size.0, size.1), self.still.violation())
        };
        out.stage(&stage);
        self.next_layer(out);
        let flights = flights(run, index, &stage, lit);
        out.messages(&stage, &flights, &marks(run, index, &stage), run.now().0);
    }

    /// A single picture has all of the diagram. In a series, what has not happened yet is covered.
    fn diagram(&self, diagram: &Diagram, out: &mut Drawing) {
        out.shapes(&diagram.shapes());
        self.next_layer(out);
        let now_us = self.still.run().now().0;
        if !self.is_series || now_us >= diagram.axis.window().to_us {
            return out.group("lane-words", "", &diagram.words(u64::MAX));
        }
        let rest = Rect::new(diagram.x(now_us) + 3.0, 0.0, diagram.width, diagram.height);
        out.shapes(&[Shape::new("picture-ground", Form::Rect(rest, 0.0))]);
        out.group("lane-words", "", &diagram.words(now_us));
    }

    /// The title at the cursor.
    fn title(&self) -> String {
        match &self.surround {
            Some(surround) => surround.settings(&self.still),
            None => language::title(&self.still.run().scenario().title).to_owned(),
        }
    }

    /// Adds a title, if the picture has one, and returns how far down it goes.
    fn write_title(&self, title: &str, shapes: &mut Vec<Shape>) -> u32 {
        match self.surround {
            None if !self.look.has_words => return 0,
            None if self.still.run().scenario().title == UNTITLED => return MARGIN / 2,
            _ => {}
        }
        self.write(title, TITLE, MARGIN / 2, shapes) + MARGIN / 4
    }

    /// Adds the footer to the layer of the drawing, and returns its height. It would give an exam's answer away.
    fn footer(&self, shapes: &mut Vec<Shape>) -> u32 {
        let whole = Rect::new(0.0, self.rows[1].into(), self.width.into(), 0.0);
        let area = whole.inset(MARGIN.into(), 0.0);
        let shown = self.surround.as_ref().filter(|_| !self.look.hides_verdicts);
        shown.map_or(0, |surround| surround.footer(&self.still, area, shapes))
    }

    fn caption(&self) -> Caption {
        match (&self.surround, self.look.subject) {
            (Some(surround), _) => surround.caption(&self.still),
            (_, Subject::Diagram(view)) if !self.is_series => self.about(view),
            _ => self.still.caption(),
        }
    }

    /// Adds a caption below a height, and returns how far down it goes.
    fn write_caption(&self, said: &Caption, top: u32, shapes: &mut Vec<Shape>) -> u32 {
        let top = self.write(&said.headline, HEADLINE, top + MARGIN / 2, shapes);
        self.write(&said.text, TEXT, top, shapes)
    }

    /// The words under a whole diagram: what the author says at its steps, or else about its violation or at its end.
    /// Only if the author says nothing, the violation speaks for itself.
    fn about(&self, view: DiagramView) -> Caption {
        let (run, index) = (self.still.run(), &self.still.index);
        let violation = view.violation.and_then(|it| run.violations().get(it));
        let steps = timed_step_lines(run, index).into_iter();
        let is_whole = view.is_whole(run, index);
        let steps = steps.filter(|(at, _)| is_whole || view.window.holds(at.0));
        let last = run
            .scenario()
            .narration
            .iter()
            .filter(|it| is_whole && it.on == NarrationEvent::End);
        let said: Vec<&str> = steps
            .map(|(_, say)| say)
            .chain(last.map(|it| story_text(&it.say)))
            .collect();
        let narrated = || {
            let mut lines = timed_lines(run, index).into_iter();
            let line = match violation.map(|it| run.records()[it.at.index()].at) {
                Some(broken) => lines.rfind(|(at, _)| *at == broken),
                None => lines
                    .filter(|(at, _)| view.window.holds(at.0))
                    .max_by_key(|(at, _)| *at),
            };
            let title = violation.map(|it| tr!("{title}.", title = it.title));
            line.map(|(_, say)| say.to_owned()).or(title)
        };
        let headline = if said.is_empty() {
            narrated().unwrap_or_default()
        } else {
            sentences(&said[said.len().saturating_sub(SAID_MAX)..])
        };
        Caption {
            headline,
            text: String::new(),
        }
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
