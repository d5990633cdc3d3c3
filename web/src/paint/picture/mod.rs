//! Exports the stage, the diagram or a chart as a standalone SVG, and a run as the frames of a GIF.
//!
//! The stage of a story or a payment is copied from the DOM, by [`snapshot`]. Everything else is rendered afresh by
//! `scene::export`, as in the CLI. [`standalone`] then makes the result independent of the app's style sheets.

mod snapshot;
mod standalone;

use std::cell::Cell;

use controls::links::address::Theme;
use playground::live::ChartDrawing;
use playground::picture::{RoundSurround, loop_near};
use replication::primitives::time::SimTime;
use scene::diagram::DiagramView;
use scene::export::frames::{Frames, PictureStyle, SLIDE, Subject, Surround};
use scene::export::shots::{longest_span, motion, rest};
use scene::export::still::Still;
use text::language::title;
use wasm_bindgen::JsValue;

use crate::app::context::AppContext;
use crate::app::links;
use crate::platform;

/// The CSS selector of the stage. It matches two stages while runs are compared.
pub const RUN: &str = ".stage:not(.with-diagram)";
/// The CSS selector of the space-time diagram, unless that is shown as text.
pub const DIAGRAM: &str = ".lanes:not(.as-text)";
/// The last argument of [`rest`] for a single picture, whose duration doesn't matter.
const NO_READING_TIME: bool = false;

thread_local! {
    /// The view of the most recently rendered diagram, so that an export shows the same time window.
    pub static SHOWN_DIAGRAM: Cell<DiagramView> = Cell::default();
}

/// Exports the stage or the diagram as SVG. `selector` is [`RUN`] or [`DIAGRAM`].
/// `has_captions` adds the run's title above the picture, and its verdict and caption below.
///
/// # Errors
/// If no stage matches the selector, or a DOM call fails.
pub fn draw(app: &AppContext, selector: &str, has_captions: bool) -> Result<String, JsValue> {
    let store = app.store();
    let title = title(&store.scenario.title);
    let is_dark = is_dark(app);
    if selector == DIAGRAM {
        return platform::on_paper(is_dark, || diagram_svg(app, has_captions));
    }
    if store.live().is_some() {
        return platform::on_paper(is_dark, || traffic_svg(app, has_captions));
    }
    // The snapshot can't read chips from the canvas, so the player shows them as SVG meanwhile.
    app.player().at_rest(|| {
        platform::on_paper(is_dark, || {
            snapshot::stages_svg(selector, title, has_captions)
        })
    })
}

/// Exports a chart of live traffic as SVG.
///
/// # Errors
/// If a DOM call fails.
pub fn of_chart(app: &AppContext, chart: &ChartDrawing, title: &str) -> Result<String, JsValue> {
    let (markup, (width, height)) =
        scene::export::svg::enlarged(&chart.shapes, (chart.width, chart.height));
    platform::on_paper(is_dark(app), || {
        standalone::from_markup(&markup, width, height, title)
    })
}

/// Renders the frames of the run's GIF for `web/js/page/picture.js`. Each frame has two lines: its duration in
/// milliseconds, and its SVG, which still depends on the app's style sheets.
pub fn frames(app: &AppContext, has_captions: bool) -> String {
    let mut run_copy = app.with(Still::again);
    let span = match app.store().live() {
        Some(_) => loop_near(run_copy.run(), app.run().now()),
        None => longest_span(&run_copy, None, None, app.run().now()),
    };
    let shots = motion(&mut run_copy, span, has_captions && !app.is_exam);
    let style = PictureStyle {
        has_words: has_captions,
        hides_verdicts: app.is_exam,
        ..PictureStyle::default()
    };
    let panels = traffic_panels(app, &run_copy);
    let mut frames = Frames::surrounded(run_copy, &shots, style, panels);
    let mut lines = String::new();
    for shot in &shots {
        lines += &format!("{}\n{}\n", shot.ms, frames.svg(shot.at).replace('\n', ""));
    }
    lines
}

/// Whether exports use the dark theme. They are on white unless the app's URL asks for dark.
pub fn is_dark(app: &AppContext) -> bool {
    let at_cursor = true;
    links::address(app, at_cursor).theme == Some(Theme::Dark)
}

/// Renders the diagram at the size of a presentation slide, whatever its size on the screen.
fn diagram_svg(app: &AppContext, has_captions: bool) -> Result<String, JsValue> {
    let mut run_copy = app.with(Still::again);
    let now = app.run().now();
    let view = SHOWN_DIAGRAM.get();
    run_copy.seek(SimTime(view.window.to_us));
    let style = slide_style(app, Subject::Diagram(view), has_captions);
    let shot = rest(&mut run_copy, now, NO_READING_TIME);
    frame_svg(app, Frames::new(run_copy, &[shot], style), now)
}

/// Renders live traffic, with its settings and cards, at the size of a presentation slide.
fn traffic_svg(app: &AppContext, has_captions: bool) -> Result<String, JsValue> {
    let mut run_copy = app.with(Still::again);
    let now = app.run().now();
    let style = slide_style(app, Subject::Stage, has_captions);
    let shot = rest(&mut run_copy, now, NO_READING_TIME);
    let panels = traffic_panels(app, &run_copy);
    let frames = Frames::surrounded(run_copy, &[shot], style, panels);
    frame_svg(app, frames, now)
}

fn slide_style(app: &AppContext, subject: Subject, has_captions: bool) -> PictureStyle {
    PictureStyle {
        subject,
        size: Some(SLIDE),
        has_words: has_captions,
        hides_verdicts: app.is_exam,
    }
}

/// The settings and cards that are drawn around live traffic. `None` for any other run.
fn traffic_panels(app: &AppContext, run_copy: &Still) -> Option<Box<dyn Surround>> {
    let store = app.store();
    let live = store.live()?;
    let panels = RoundSurround::of(live, &store.selection, run_copy.run(), &store.rates);
    Some(Box::new(panels))
}

/// Renders one frame as a standalone SVG. In an exam, the title is left out, because it may reveal the answer.
fn frame_svg(app: &AppContext, mut frames: Frames, at: SimTime) -> Result<String, JsValue> {
    let (width, height) = frames.size();
    let store = app.store();
    let title = if app.is_exam {
        ""
    } else {
        title(&store.scenario.title)
    };
    standalone::from_markup(&frames.svg(at), width.into(), height.into(), title)
}
