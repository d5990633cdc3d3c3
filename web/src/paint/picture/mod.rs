//! Exports the stage, the diagram or a chart as a standalone SVG, and a run as the frames of a GIF.
//!
//! The *stage* is the animated picture of a run. It is copied from the DOM, by [`snapshot`], unless it shows *live traffic*
//! (the playground's continuous workload). Everything else is rendered afresh by
//! `scene::export`, as in the CLI. [`standalone`] then makes the result independent of the app's style sheets.
//!
//! The exporter works on a [`Still`], which is its own copy of the run. A *shot* is one frame: a simulated time, and how long
//! it is shown. A single picture has one shot, and an animation many. [`Frames`] draws them.

mod snapshot;
mod standalone;

use std::cell::Cell;

use app_logic::links::address::Theme;
use app_logic::store::Comparison;
use playground::live::ChartDrawing;
use playground::picture::{RoundAnnotations, loop_near};
use replication::primitives::time::SimTime;
use scene::diagram::DiagramView;
use scene::export::frames::{Annotations, Frames, PictureStyle, SLIDE_SIZE, Subject};
use scene::export::pair::{Side, side_by_side};
use scene::export::shots::{Shot, animation, longest_span, pause};
use scene::export::still::Still;
use text::language::tr_title;
use wasm_bindgen::JsValue;

use crate::app::context::AppContext;
use crate::pages::compare::differing_setting_name;
use crate::platform;

/// The CSS selector of the stage. It matches two stages while runs are compared.
pub const STAGE_SELECTOR: &str = ".stage:not(.with-diagram)";
/// The CSS selector of the space-time diagram, unless that is shown as text.
pub const DIAGRAM_SELECTOR: &str = ".lanes:not(.as-text)";

thread_local! {
    /// The view of the most recently rendered diagram, so that an export shows the same time window.
    pub static LAST_DIAGRAM_VIEW: Cell<DiagramView> = Cell::default();
}

/// How an exported picture looks.
#[derive(Clone, Copy)]
pub struct ExportOptions {
    /// Whether it has the run's title above it, and its verdict and caption below.
    pub has_captions: bool,
    /// Without a theme, it is on white.
    pub theme: Option<Theme>,
}

impl ExportOptions {
    /// With captions, and in the theme that the page's URL asks for.
    pub fn from_url() -> Self {
        let (params, _errors) = platform::fragment().shared_params();
        ExportOptions {
            has_captions: true,
            theme: params.theme,
        }
    }

    /// Calls `render` while the document has these colours. They are restored before the browser draws again.
    fn in_theme<T>(self, render: impl FnOnce() -> T) -> T {
        platform::with_export_theme(self.theme == Some(Theme::Dark), render)
    }
}

/// Exports the stage or the diagram as SVG. `selector` is [`STAGE_SELECTOR`] or [`DIAGRAM_SELECTOR`].
///
/// # Errors
/// If no stage matches the selector, or a DOM call fails.
pub fn export_svg(
    app: &AppContext,
    selector: &str,
    options: ExportOptions,
) -> Result<String, JsValue> {
    let (store, has_captions) = (app.store(), options.has_captions);
    let title = tr_title(&store.scenario.title);
    if selector == DIAGRAM_SELECTOR {
        return options.in_theme(|| diagram_svg(app, has_captions));
    }
    if store.live_traffic().is_some() {
        return options.in_theme(|| traffic_svg(app, has_captions));
    }
    // The snapshot can't read moving messages from the canvas, so the player shows them as SVG meanwhile.
    app.player().with_messages_in_svg(|| {
        options.in_theme(|| snapshot::stages_svg(selector, title, has_captions))
    })
}

/// Exports a chart of live traffic as SVG.
///
/// # Errors
/// If a DOM call fails.
pub fn chart_svg(chart: &ChartDrawing, title: &str) -> Result<String, JsValue> {
    let (markup, (width, height)) =
        scene::export::svg::enlarged(&chart.shapes, (chart.width, chart.height));
    ExportOptions::from_url().in_theme(|| standalone::from_markup(&markup, width, height, title))
}

/// Renders the frames of the run's GIF for `web/js/page/picture.js`. Each frame has two lines: its duration in
/// milliseconds, and its SVG, which still depends on the app's style sheets.
pub fn gif_frames(app: &AppContext, has_captions: bool) -> String {
    let mut run_copy = app.with_run(Still::from_run);
    // A GIF shows a limited span of the run: a loop of live traffic from the cursor on, or as much of a story as fits.
    let span = match app.store().live_traffic() {
        Some(_) => loop_near(run_copy.run(), app.run().now()),
        None => {
            let (from, to) = (None, None);
            longest_span(&run_copy, from, to, app.run().now())
        }
    };
    let pauses_for_reading = has_captions && !app.is_exam;
    let mut shots = animation(&mut run_copy, span, pauses_for_reading);
    let style = PictureStyle {
        has_text: has_captions,
        hides_verdicts: app.is_exam,
        promise: Some(app.store().selection.chosen_promise()),
        ..PictureStyle::default()
    };
    let pictures = match (
        &app.store().comparison,
        app.run().with_second_run(Still::from_run),
    ) {
        (Some(Comparison::With(second)), Some(second_copy)) => {
            // The second run may go on after the end of the first. If the GIF shows all of the first, add a shot of the common end.
            let end = SimTime(app.run().length_us());
            let is_whole = run_copy
                .run()
                .ended()
                .is_some_and(|(_, at)| at.0 <= span.to_us);
            let last = shots.last().filter(|last| is_whole && last.at < end);
            shots.extend(last.map(|last| Shot { at: end, ..*last }));
            let in_second = |shot: &Shot| Shot {
                at: app.run().to_second_run_time(shot.at),
                ..*shot
            };
            let left = Side {
                name: differing_setting_name(&app.store().scenario, second)
                    .unwrap_or_else(|| app.store().branches.current().name.clone()),
                still: run_copy,
                shots: shots.clone(),
            };
            let right = Side {
                name: second.name.clone(),
                still: second_copy,
                shots: shots.iter().map(in_second).collect(),
            };
            side_by_side([left, right], style)
        }
        _ => {
            let panels = traffic_panels(app, &run_copy);
            let mut frames = Frames::with_annotations(run_copy, &shots, style, panels);
            shots.iter().map(|shot| frames.svg(shot.at)).collect()
        }
    };
    let lines = shots.iter().zip(pictures);
    lines
        .map(|(shot, svg)| format!("{}\n{}\n", shot.duration_ms, svg.replace('\n', "")))
        .collect()
}

/// Renders the diagram at the size of a presentation slide, whatever its size on the screen.
fn diagram_svg(app: &AppContext, has_captions: bool) -> Result<String, JsValue> {
    let mut run_copy = app.with_run(Still::from_run);
    let now = app.run().now();
    let view = LAST_DIAGRAM_VIEW.get();
    run_copy.seek(SimTime(view.window.to_us));
    let style = slide_style(app, Subject::Diagram(view), has_captions);
    let shot = single_shot(&mut run_copy, now);
    frame_svg(app, Frames::new(run_copy, &[shot], style), now)
}

/// Renders live traffic, with its settings and cards, at the size of a presentation slide.
fn traffic_svg(app: &AppContext, has_captions: bool) -> Result<String, JsValue> {
    let mut run_copy = app.with_run(Still::from_run);
    let now = app.run().now();
    let style = slide_style(app, Subject::Stage, has_captions);
    let shot = single_shot(&mut run_copy, now);
    let panels = traffic_panels(app, &run_copy);
    let frames = Frames::with_annotations(run_copy, &[shot], style, panels);
    frame_svg(app, frames, now)
}

fn single_shot(run_copy: &mut Still, at: SimTime) -> Shot {
    let pauses_for_reading = false;
    pause(run_copy, at, pauses_for_reading)
}

fn slide_style(app: &AppContext, subject: Subject, has_captions: bool) -> PictureStyle {
    PictureStyle {
        subject,
        size: Some(SLIDE_SIZE),
        has_text: has_captions,
        hides_verdicts: app.is_exam,
        promise: Some(app.store().selection.chosen_promise()),
    }
}

/// The settings and cards that are drawn around live traffic. `None` for any other run.
fn traffic_panels(app: &AppContext, run_copy: &Still) -> Option<Box<dyn Annotations>> {
    let store = app.store();
    let live = store.live_traffic().and(store.run.playground.as_deref())?;
    let panels = RoundAnnotations::new(live, &store.selection, run_copy.run(), &store.rates);
    Some(Box::new(panels))
}

/// Renders one frame as a standalone SVG. In an exam, the title is left out, because it may reveal the answer.
fn frame_svg(app: &AppContext, mut frames: Frames, at: SimTime) -> Result<String, JsValue> {
    let (width, height) = frames.size();
    let store = app.store();
    let title = if app.is_exam {
        ""
    } else {
        tr_title(&store.scenario.title)
    };
    standalone::from_markup(&frames.svg(at), width.into(), height.into(), title)
}
