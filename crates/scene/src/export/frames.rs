//! Complete pictures of a run for export, all of one size: a background, the title, a drawing, and the caption.
//!
//! The drawing is the stage (nodes and clients), a space-time diagram, or live traffic. The CLI and the page both save these
//! frames. The children of a frame's `<svg>` are its layers, and those that change least come first. So a rasteriser can keep the
//! lower ones from one frame to the next. A `Still` is a run that is paused at its *cursor*, and a `Shot` is a moment that
//! becomes a picture. *Live traffic* is a scrolling picture of many requests.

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
use super::svg::SvgWriter;
use super::wrap::wrap;
use crate::diagram::{Diagram, DiagramView, space_time};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::{Face, Label};
use crate::shapes::shape::{Form, Shape};
use crate::shapes::tone::Tone;
use crate::stage::messages::{flights, loss_marks};
use crate::stage::stage_without_verdicts;
use crate::traffic::{Traffic, View};

pub use super::still::SLIDE_SIZE;

/// The default width of a picture, in pixels.
const DEFAULT_WIDTH: u32 = 800;
/// The default height of the stage.
const STAGE_HEIGHT: u32 = 440;
/// The default height of a diagram is that of its margins, and that of each lane.
const DIAGRAM_MARGINS_HEIGHT: u32 = 30;
const DIAGRAM_LANE_HEIGHT: u32 = 64;
/// The most lines of the author's narration under a diagram. The last ones are kept.
const NARRATION_LINES_MAX: usize = 3;
/// The least height of the drawing.
const DRAWING_HEIGHT_MIN: u32 = 180;
/// While the text leaves less than `DRAWING_HEIGHT_MIN` for the drawing, the whole picture shrinks by this factor.
const ZOOM_STEP: f64 = 0.97;
/// Below this zoom, the picture gets taller instead.
const ZOOM_MIN: f64 = 0.1;
/// The space around the text.
const MARGIN: u32 = 16;

/// The font, the font size and the colour of a text.
type TextStyle = (Face, u32, Tone);
const TITLE: TextStyle = (Face::Title, 13, Tone::Muted);
const HEADLINE: TextStyle = (Face::Title, 16, Tone::Ink);
const TEXT: TextStyle = (Face::Plain, 14, Tone::Ink);

/// The drawing in a picture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// The stage.
    #[default]
    Stage,
    /// A space-time diagram. In a series of pictures, it grows from one to the next.
    Diagram(DiagramView),
}

/// The options for exported pictures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PictureStyle {
    /// The drawing.
    pub subject: Subject,
    /// The width and height in pixels. With `None`, a picture is as tall as its text needs.
    pub size: Option<(u32, u32)>,
    /// Whether to include the title and the caption.
    pub has_text: bool,
    /// Whether to hide what went wrong, as for an exam. Then there is no title or caption either.
    pub hides_verdicts: bool,
    /// The guarantee that a picture of live traffic explains. The default is the first of [`READ_PROMISES`].
    pub promise: Option<Promise>,
}

/// The texts around the drawing, for a run that has no hand-written story to supply them.
pub trait Annotations {
    /// Returns the run's settings at the cursor. They replace the title, and appear even in a picture without other text.
    fn settings(&self, still: &Still) -> String;

    /// Returns the caption at the cursor.
    fn caption(&self, still: &Still) -> Caption;

    /// Adds the shapes between the drawing and the caption, from the top of `area` down. Returns their height.
    fn footer(&self, still: &Still, area: Rect, shapes: &mut Vec<Shape>) -> u32;
}

/// Draws the pictures of one run.
pub struct Frames {
    still: Still,
    annotations: Option<Box<dyn Annotations>>,
    /// The height of the tallest footer.
    footer_height: u32,
    style: PictureStyle,
    /// The factor by which a picture is enlarged or shrunk. All lengths here are before zooming.
    zoom: f64,
    width: u32,
    title_height: u32,
    drawing_height: u32,
    /// The height of the footer and the longest caption together.
    bottom_height: u32,
    /// The diagram, which is the same in all pictures.
    diagram: Option<Diagram>,
    /// Draws live traffic, which has no stage.
    traffic: Traffic,
    /// Whether there are several pictures.
    is_series: bool,
}

impl Frames {
    /// Chooses a size that fits the pictures of all `shots`.
    pub fn new(still: Still, shots: &[Shot], style: PictureStyle) -> Frames {
        Frames::with_annotations(still, shots, style, None)
    }

    /// Like [`new`](Self::new), but `annotations` replace the story's title and caption.
    pub fn with_annotations(
        still: Still,
        shots: &[Shot],
        mut style: PictureStyle,
        annotations: Option<Box<dyn Annotations>>,
    ) -> Frames {
        if style.hides_verdicts {
            style.has_text = false;
        }
        // A picture that is larger than a slide is laid out at a slide's size, and then enlarged.
        let (slide_width, slide_height) = SLIDE_SIZE;
        let zoom = style.size.map_or(1.0, |(width, height)| {
            let ratio = |length: u32, on_slide: u32| f64::from(length) / f64::from(on_slide);
            ratio(width, slide_width)
                .min(ratio(height, slide_height))
                .max(1.0)
        });
        let mut frames = Frames {
            still,
            annotations,
            footer_height: 0,
            style,
            zoom,
            diagram: None,
            traffic: Traffic::default(),
            is_series: shots.len() > 1,
            width: DEFAULT_WIDTH,
            title_height: 0,
            drawing_height: 0,
            bottom_height: 0,
        };
        frames.fit_text(shots);
        let text_height = frames.title_height + frames.bottom_height;
        let drawing_height = if let Some((_, height)) = style.size {
            frames.unzoomed(height).saturating_sub(text_height)
        } else if let Some(diagram) = frames.build_diagram(STAGE_HEIGHT) {
            // This trial diagram only serves to count the lanes.
            DIAGRAM_MARGINS_HEIGHT + DIAGRAM_LANE_HEIGHT * diagram.lanes.len() as u32
        } else {
            STAGE_HEIGHT
        };
        frames.drawing_height = drawing_height.max(DRAWING_HEIGHT_MIN);
        frames.diagram = frames.build_diagram(frames.drawing_height);
        frames
    }

    /// Lays out the diagram at this height, if it is the subject.
    fn build_diagram(&self, height: u32) -> Option<Diagram> {
        let Subject::Diagram(mut view) = self.style.subject else {
            return None;
        };
        view.hides_verdicts = self.style.hides_verdicts;
        let (run, size) = (self.still.run(), (self.width.into(), height.into()));
        Some(space_time(run, &self.still.index, size, view, None))
    }

    fn unzoomed(&self, length: u32) -> u32 {
        (f64::from(length) / self.zoom) as u32
    }

    /// Lowers the zoom until the text of every shot leaves room for the drawing. Sets the width, and the heights around the drawing.
    fn fit_text(&mut self, shots: &[Shot]) {
        let (mut captions, mut titles) = (Vec::new(), vec![self.title()]);
        if self.style.has_text || self.annotations.is_some() {
            for shot in shots {
                self.still.seek(shot.at);
                captions.extend(self.style.has_text.then(|| self.caption()));
                titles.push(self.title());
                self.footer_height = self.footer_height.max(self.write_footer(&mut Vec::new()));
            }
        }
        titles.dedup();
        let size = self.style.size;
        loop {
            self.width = size.map_or(DEFAULT_WIDTH, |(width, _)| self.unzoomed(width));
            let caption_height = |caption| self.write_caption(caption, 0, &mut Vec::new()) + MARGIN;
            let below = self.footer_height + captions.iter().map(caption_height).max().unwrap_or(0);
            let title_height = |title: &String| self.write_title(title, &mut Vec::new());
            let above = titles.iter().map(title_height).max().unwrap_or(0);
            (self.title_height, self.bottom_height) = (above, below);
            let fits = |(_, height)| above + DRAWING_HEIGHT_MIN + below <= self.unzoomed(height);
            if above + below == 0 || size.is_none_or(fits) || self.zoom < ZOOM_MIN {
                return;
            }
            self.zoom *= ZOOM_STEP;
        }
    }

    /// Returns the run, at the moment of the last picture.
    pub fn still(&self) -> &Still {
        &self.still
    }

    /// Returns the width and the height of each picture.
    pub fn size(&self) -> (u32, u32) {
        let content_height = self.title_height + self.drawing_height + self.bottom_height;
        let needed = (f64::from(content_height) * self.zoom) as u32;
        let (width, height) = self.style.size.unwrap_or((self.width, 0));
        (width, height.max(needed))
    }

    /// Returns the picture of a moment, as SVG with CSS classes.
    pub fn svg(&mut self, at: SimTime) -> String {
        self.still.seek(at);
        let (width, height) = self.size();
        let mut out = SvgWriter {
            text: format!(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"scene\" width=\"{width}\" height=\"{height}\">\n<g{}>\n",
                self.transform(0)
            ),
        };
        // The zoom is rounded down in the SVG, so the background of a shrunk picture needs some to spare.
        let cover = if self.zoom < 1.0 {
            1.02 / self.zoom
        } else {
            1.0
        };
        let (w, h) = (f64::from(width) * cover, f64::from(height) * cover);
        let whole = Rect::new(0.0, 0.0, w, h);
        let mut background = vec![Shape::new("picture-ground", Form::Rect(whole, 0.0))];
        self.write_title(&self.title(), &mut background);
        if self.style.has_text {
            let top = self.title_height + self.drawing_height + self.footer_height;
            self.write_caption(&self.caption(), top, &mut background);
        }
        out.shapes(&background);
        self.next_layer(&mut out);
        match &self.diagram {
            Some(diagram) => self.draw_diagram(diagram, &mut out),
            None if self.is_traffic() => self.draw_traffic(&mut out),
            None => self.draw_stage(&mut out),
        }
        let mut footer = Vec::new();
        self.write_footer(&mut footer);
        out.shapes(&footer);
        out.text += "</g>\n";
        if !self.style.hides_verdicts {
            let title = escape::line(language::tr_title(&self.still.run().scenario().title));
            let _ = writeln!(out.text, "<title>{}</title>", escape::markup(&title));
        }
        out.finish()
    }

    fn next_layer(&self, out: &mut SvgWriter) {
        let transform = self.transform(self.title_height);
        let _ = writeln!(out.text, "</g>\n<g{transform}>");
    }

    /// Returns the attribute that zooms a layer and moves it down.
    fn transform(&self, down: u32) -> String {
        let (whole, rest) = (self.zoom as u32, (self.zoom.fract() * 1000.0) as u32);
        format!(" transform=\"scale({whole}.{rest:03}) translate(0 {down})\"")
    }

    fn is_traffic(&self) -> bool {
        DisplayOptions::for_scenario(self.still.run().scenario()).subject
            == run_index::Subject::Traffic
    }

    fn draw_traffic(&mut self, out: &mut SvgWriter) {
        let view = View {
            size: (self.width.into(), self.drawing_height.into()),
            promise: self.style.promise.unwrap_or(READ_PROMISES[0]),
            selected: None,
            hides_verdicts: self.style.hides_verdicts,
        };
        let run = self.still.run();
        out.traffic(
            &self.traffic.picture(run, &self.still.index, view),
            run.now(),
        );
    }

    fn draw_stage(&self, out: &mut SvgWriter) {
        let (run, index) = (self.still.run(), &self.still.index);
        let size = (self.width.into(), self.drawing_height.into());
        let violation = self.still.violation();
        let (stage, highlighted) = if self.style.hides_verdicts {
            (stage_without_verdicts(run, index, size, violation), None)
        } else {
            (self.still.stage(size.0, size.1), violation)
        };
        out.stage(&stage);
        self.next_layer(out);
        let flights = flights(run, index, &stage, highlighted);
        out.messages(
            &stage,
            &flights,
            &loss_marks(run, index, &stage),
            run.now().0,
        );
    }

    /// A single picture has all of the diagram. In a series, what has not happened yet is covered.
    fn draw_diagram(&self, diagram: &Diagram, out: &mut SvgWriter) {
        out.shapes(&diagram.shapes());
        self.next_layer(out);
        let now_us = self.still.run().now().0;
        if !self.is_series || now_us >= diagram.axis.window().to_us {
            return out.group("lane-words", "", &diagram.labels_at(u64::MAX));
        }
        let future = Rect::new(diagram.x(now_us) + 3.0, 0.0, diagram.width, diagram.height);
        out.shapes(&[Shape::new("picture-ground", Form::Rect(future, 0.0))]);
        out.group("lane-words", "", &diagram.labels_at(now_us));
    }

    /// The title at the cursor.
    fn title(&self) -> String {
        match &self.annotations {
            Some(annotations) => annotations.settings(&self.still),
            None => language::tr_title(&self.still.run().scenario().title).to_owned(),
        }
    }

    /// Adds a title, if the picture has one, and returns its bottom edge.
    fn write_title(&self, title: &str, shapes: &mut Vec<Shape>) -> u32 {
        match self.annotations {
            None if !self.style.has_text => return 0,
            None if self.still.run().scenario().title == UNTITLED => return MARGIN / 2,
            _ => {}
        }
        self.write_text(title, TITLE, MARGIN / 2, shapes) + MARGIN / 4
    }

    /// Adds the footer to the layer of the drawing, and returns its height. An exam has none, because it would give the answer away.
    fn write_footer(&self, shapes: &mut Vec<Shape>) -> u32 {
        let whole = Rect::new(0.0, self.drawing_height.into(), self.width.into(), 0.0);
        let area = whole.inset(MARGIN.into(), 0.0);
        match &self.annotations {
            Some(annotations) if !self.style.hides_verdicts => {
                annotations.footer(&self.still, area, shapes)
            }
            _ => 0,
        }
    }

    fn caption(&self) -> Caption {
        match (&self.annotations, self.style.subject) {
            (Some(annotations), _) => annotations.caption(&self.still),
            (_, Subject::Diagram(view)) if !self.is_series => self.diagram_caption(view),
            _ => self.still.caption(),
        }
    }

    /// Adds a caption below `top`, and returns its bottom edge.
    fn write_caption(&self, caption: &Caption, top: u32, shapes: &mut Vec<Shape>) -> u32 {
        let top = self.write_text(&caption.headline, HEADLINE, top + MARGIN / 2, shapes);
        self.write_text(&caption.text, TEXT, top, shapes)
    }

    /// Returns the caption of a whole diagram: the narration of its steps, or else that of its violation, or else its last line.
    /// Without any narration, it is the violation's title.
    fn diagram_caption(&self, view: DiagramView) -> Caption {
        let (run, index) = (self.still.run(), &self.still.index);
        let violation = view.violation.and_then(|i| run.violations().get(i));
        let shows_whole_run = view.is_whole(run, index);
        let mut lines: Vec<&str> = Vec::new();
        for (at, line) in timed_step_lines(run, index) {
            if shows_whole_run || view.window.contains(at.0) {
                lines.push(line);
            }
        }
        if shows_whole_run {
            let narration = run.scenario().narration.iter();
            let endings = narration.filter(|line| line.on == NarrationEvent::End);
            lines.extend(endings.map(|line| story_text(&line.say)));
        }
        let headline = if lines.is_empty() {
            let mut all_lines = timed_lines(run, index).into_iter();
            let line = match violation.map(|violation| self.still.time_of(violation)) {
                Some(violated_at) => all_lines.rfind(|(at, _)| *at == violated_at),
                None => all_lines
                    .filter(|(at, _)| view.window.contains(at.0))
                    .max_by_key(|(at, _)| *at),
            };
            let title = violation.map(|violation| tr!("{title}.", title = violation.title));
            let line = line.map(|(_, line)| line.to_owned());
            line.or(title).unwrap_or_default()
        } else {
            sentences(&lines[lines.len().saturating_sub(NARRATION_LINES_MAX)..])
        };
        Caption {
            headline,
            text: String::new(),
        }
    }

    /// Adds wrapped text below `y`, and returns its bottom edge.
    fn write_text(
        &self,
        text: &str,
        (face, size, tone): TextStyle,
        mut y: u32,
        shapes: &mut Vec<Shape>,
    ) -> u32 {
        let width_max = self.width.saturating_sub(2 * MARGIN);
        for line in wrap(&escape::lines(text), face, size.into(), width_max.into()) {
            y += size * 7 / 5;
            let at = Point::new(MARGIN.into(), (y - size / 3).into());
            shapes.push(
                Label::new(at, line, face, size.into())
                    .with_tone(tone)
                    .shape(),
            );
        }
        y
    }
}
