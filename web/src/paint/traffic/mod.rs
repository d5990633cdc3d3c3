//! Paints live traffic, the playground's continuous workload, outside Yew's virtual DOM.
//!
//! While it plays, a worker draws the whole picture on a canvas, so a frame always shows a single moment, and the main thread
//! only sends the next pictures at each *tick*, a few times a second (see ADR 10). Otherwise the picture is SVG, which can
//! be printed. Without a worker, the SVG is updated in every frame.

mod shape_list;
mod svg;

use playback::cached_run::CachedRun;
use playback::traffic_pictures::TrafficPictures;
use playback::traffic_plan::TrafficPlan;
use scene::traffic::{Picture, View};
use web_sys::HtmlCanvasElement;

use super::svg_number;
use super::worker_canvas::{Viewport, WorkerCanvas};
use crate::app::player::{NextPaint, Pace};
pub use svg::Layers;
use svg::SvgTraffic;

/// The style of the canvas while the SVG is shown.
const HIDDEN: &str = "opacity: 0";

/// Paints live traffic into its [`Layers`], or onto the opaque canvas that covers them.
pub struct TrafficPainter {
    /// The size and display options of the picture.
    pub view: View,
    pictures: TrafficPictures,
    svg: SvgTraffic,
    canvas: WorkerCanvas,
    canvas_element: HtmlCanvasElement,
    /// The size of the canvas in CSS pixels. `None` while it is hidden.
    canvas_size: Option<(f64, f64)>,
    plan: TrafficPlan,
}

impl TrafficPainter {
    /// Creates a painter. Returns `None` if the past's group has no parent.
    pub fn new(layers: Layers, canvas: HtmlCanvasElement, view: View) -> Option<Self> {
        canvas.style().set_css_text(HIDDEN);
        Some(TrafficPainter {
            view,
            pictures: TrafficPictures::default(),
            svg: SvgTraffic::new(layers)?,
            canvas: WorkerCanvas::new(canvas.clone()),
            canvas_element: canvas,
            canvas_size: None,
            plan: TrafficPlan::default(),
        })
    }

    /// The picture at the cursor of the last paint, or `None` before the first.
    pub fn picture(&self) -> Option<&Picture> {
        self.pictures.current().map(|picture| &**picture)
    }

    /// Paints the moment at the run's cursor. Without a `pace`, as when playback is paused, the result can be printed.
    /// Returns when the next call is due while playback runs.
    pub fn paint(&mut self, cached: &mut CachedRun, pace: Option<Pace>) -> NextPaint {
        let (width, _) = self.view.size;
        if width <= 0.0 {
            return NextPaint::Frame;
        }
        let now = cached.run.now();
        // A dragged cursor has a pace, too, but one that stands still.
        let canvas_pace = pace.filter(|pace| pace.us_per_ms > 0.0 && self.prepare_canvas());
        let horizon = canvas_pace.unwrap_or(Pace::paused(now));
        let pictures = self.pictures.update(cached, self.view, horizon);
        if let Some(pace) = canvas_pace {
            let read_style = |shape: &_| self.svg.computed_style(shape).unwrap_or_default();
            let update = self.plan.update(pictures, now, pace, &read_style);
            self.canvas.send_plan(&update);
        } else if !self.canvas.is_blank() {
            self.canvas.clear();
        }
        let next_paint = if self.canvas.has_taken_over() {
            self.svg.clear();
            NextPaint::Tick
        } else {
            self.svg.show(&pictures[0].picture, now, pace.is_none());
            NextPaint::Frame
        };
        let is_canvas_visible = canvas_pace.is_some() && self.canvas.has_drawn();
        self.show_canvas(is_canvas_visible.then_some(self.view.size));
        next_paint
    }

    /// Gives the canvas the picture's size and colours. Returns whether the worker can draw.
    fn prepare_canvas(&mut self) -> bool {
        let (width, height) = self.view.size;
        if self.canvas.set_viewport(Viewport::current(width, height)) {
            self.plan = TrafficPlan::default();
            self.canvas.keep_styles(0);
        }
        self.canvas.ensure_ready()
    }

    /// Shows the canvas in this size, or hides it. The worker could not clear it in the same frame in which the SVG changes.
    fn show_canvas(&mut self, size: Option<(f64, f64)>) {
        if std::mem::replace(&mut self.canvas_size, size) != size {
            let style = size.map(|(width, height)| {
                let [width, height] = [width, height].map(svg_number);
                format!("width: {width}px; height: {height}px")
            });
            (self.canvas_element.style()).set_css_text(style.as_deref().unwrap_or(HIDDEN));
        }
    }
}
