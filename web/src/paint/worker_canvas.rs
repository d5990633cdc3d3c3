//! The main thread's handle to the worker that draws what moves on a canvas, `web/js/page/chips.js`.
//!
//! | Message to the worker | Meaning |
//! |---|---|
//! | `{ canvas }` | The canvas to draw on. The worker replies `"ready"` |
//! | `{ size: [width, height, scale, language] }` | The canvas's size in device pixels, the device pixels per CSS pixel, and the language of its text |
//! | `{ keep: n }` | Discard all sprites, and all styles but the first `n` |
//! | `[definitions, buffer]` | A [`PlanUpdate`]. The worker replies `"drawn"` once a blank canvas shows it |
//! | `["", []]` | Clear the canvas |
//!
//! The worker caches *sprites* (pictures of messages) and *styles* (computed CSS). The *stage* is the picture of the run.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Array, Float64Array, Object, Reflect};
use playback::paint_plan::PlanUpdate;
use serde_json::Value;
use wasm_bindgen::prelude::*;
use web_sys::{Element, HtmlCanvasElement, MessageEvent, Worker};

use crate::platform;

/// The URL of the worker's script, relative to the page.
const WORKER_SCRIPT: &str = "chips.js";
/// How long the canvas keeps showing chips that have stopped. By then, their SVG is visible.
const CLEAR_DELAY_MS: u32 = 500;
/// How many more plans are sent before the SVG stops moving, because the canvas becomes visible a little after it is drawn.
const HANDOVER_PLANS: u32 = 4;
/// The CSS properties that the worker needs, in the order in which `shapePainter` of `chips.js` reads them.
const STYLE_PROPERTIES: [&str; 12] = [
    "fill",
    "stroke",
    "stroke-width",
    "stroke-linecap",
    "stroke-linejoin",
    "opacity",
    "font-weight",
    "font-family",
    "fill-opacity",
    "stroke-opacity",
    "stroke-dasharray",
    "paint-order",
];

/// A canvas over the stage, and the worker that draws on it.
pub struct WorkerCanvas {
    element: HtmlCanvasElement,
    worker: WorkerState,
    viewport: Viewport,
    is_blank: Rc<Cell<bool>>,
    /// The number of moving plans that were sent since the worker started to draw.
    plans_drawn: u32,
    /// Dropping the timer cancels it.
    clear_timer: Option<Timeout>,
}

/// The properties of the display that the canvas depends on.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Viewport {
    /// The stage's width in CSS pixels. It is 0 until the stage has been measured.
    width: f64,
    height: f64,
    device_pixel_ratio: f64,
    is_dark: bool,
}

enum WorkerState {
    /// The canvas has not been needed yet.
    NotSpawned,
    Spawned {
        worker: Worker,
        /// Set once the worker has received the canvas.
        is_ready: Rc<Cell<bool>>,
        /// Set once the worker's drawing is visible, and reset when the canvas is cleared.
        has_drawn: Rc<Cell<bool>>,
        _on_message: Closure<dyn FnMut(MessageEvent)>,
    },
    /// [`spawn_worker`] failed, so the picture stays SVG.
    Unavailable,
}

impl Viewport {
    /// The viewport of a stage of this size, with the browser's current pixel ratio and colour scheme.
    pub fn current(width: f64, height: f64) -> Self {
        Viewport {
            width,
            height,
            device_pixel_ratio: platform::device_pixel_ratio(),
            is_dark: platform::is_dark(),
        }
    }
}

impl WorkerCanvas {
    /// Wraps a blank canvas. The worker is spawned only when it is first needed.
    pub fn new(element: HtmlCanvasElement) -> Self {
        WorkerCanvas {
            element,
            worker: WorkerState::NotSpawned,
            viewport: Viewport::default(),
            is_blank: Rc::new(Cell::new(true)),
            plans_drawn: 0,
            clear_timer: None,
        }
    }

    /// Spawns the worker on the first call. Returns whether it can draw yet.
    pub fn ensure_ready(&mut self) -> bool {
        if let WorkerState::NotSpawned = self.worker {
            self.worker = spawn_worker(&self.element).unwrap_or(WorkerState::Unavailable);
            self.send_size();
        }
        let WorkerState::Spawned { is_ready, .. } = &self.worker else {
            return false;
        };
        is_ready.get() && self.viewport.width > 0.0
    }

    /// Resizes the canvas if the viewport has changed. Returns whether the colour scheme has, which invalidates the worker's styles.
    pub fn set_viewport(&mut self, viewport: Viewport) -> bool {
        let previous = std::mem::replace(&mut self.viewport, viewport);
        if previous != viewport {
            self.send_size();
        }
        previous.is_dark != viewport.is_dark
    }

    /// Has the worker discard its sprites, and all styles but the first `count`.
    pub fn keep_styles(&self, count: usize) {
        self.send("keep", &count.into());
    }

    /// Has the worker animate this plan, instead of the previous one.
    pub fn send_plan(&mut self, plan: &PlanUpdate) {
        if let WorkerState::Spawned { worker, .. } = &self.worker {
            let _ = worker.post_message(&update_message(&plan.definitions, &plan.buffer));
        }
        self.is_blank.set(false);
        self.plans_drawn = self.plans_drawn.saturating_add(self.has_drawn().into());
    }

    /// Whether the canvas is surely visible, so that the SVG is no longer needed.
    pub fn has_taken_over(&self) -> bool {
        self.plans_drawn > HANDOVER_PLANS
    }

    /// Whether no plan has been sent since the canvas was last cleared.
    pub fn is_blank(&self) -> bool {
        self.is_blank.get()
    }

    /// Whether the worker has reported a visible drawing since the canvas was last cleared.
    pub fn has_drawn(&self) -> bool {
        matches!(&self.worker, WorkerState::Spawned { has_drawn, .. } if has_drawn.get())
    }

    /// Leaves the picture to the SVG, and clears the canvas after [`CLEAR_DELAY_MS`]. Further calls don't restart the timer:
    /// otherwise, dragging a slider would keep both the canvas and the SVG in use.
    pub fn schedule_clear(&mut self) {
        self.plans_drawn = 0;
        if self.clear_timer.is_none() {
            self.clear_timer = self
                .clearing()
                .map(|clear| Timeout::new(CLEAR_DELAY_MS, clear));
        }
    }

    /// Leaves the picture to the SVG, and clears the canvas now.
    pub fn clear(&mut self) {
        self.plans_drawn = 0;
        if let Some(clear) = self.clearing() {
            clear();
        }
    }

    /// A function that clears the canvas, if there is a worker.
    fn clearing(&self) -> Option<impl FnOnce() + use<>> {
        let WorkerState::Spawned {
            worker, has_drawn, ..
        } = &self.worker
        else {
            return None;
        };
        let (worker, has_drawn, is_blank) =
            (worker.clone(), has_drawn.clone(), self.is_blank.clone());
        Some(move || {
            let _ = worker.post_message(&update_message("", &[]));
            has_drawn.set(false);
            is_blank.set(true);
        })
    }

    /// Cancels [`WorkerCanvas::schedule_clear`], when playback resumes.
    pub fn cancel_clear(&mut self) {
        self.clear_timer = None;
    }

    fn send_size(&self) {
        let Viewport { width, height, .. } = self.viewport;
        // CSS may zoom the canvas. Reading the zoom is slow, but a new zoom also resizes the stage, so reading it here
        // is enough.
        let scale = self.viewport.device_pixel_ratio * platform::zoom(&self.element);
        let size = [(width * scale).round(), (height * scale).round(), scale];
        let size: Array = size.map(JsValue::from).into_iter().collect();
        size.push(&platform::page_language().into());
        self.send("size", &size);
    }

    /// Posts `{ key: value }` to the worker, if there is one.
    fn send(&self, key: &str, value: &JsValue) {
        if let WorkerState::Spawned { worker, .. } = &self.worker {
            let message = Object::new();
            if Reflect::set(&message, &key.into(), value).is_ok() {
                let _ = worker.post_message(&message);
            }
        }
    }
}

impl Drop for WorkerCanvas {
    fn drop(&mut self) {
        if let WorkerState::Spawned { worker, .. } = &self.worker {
            worker.terminate();
        }
    }
}

/// The computed CSS of a shape's element, for the worker. Style sheets don't apply to a canvas.
pub fn computed_style(element: &Element) -> Option<Value> {
    let style = web_sys::window()?.get_computed_style(element).ok()??;
    let value = |name| style.get_property_value(name).unwrap_or_default();
    Some(STYLE_PROPERTIES.map(value).to_vec().into())
}

/// Spawns a worker and transfers the canvas to it. Returns `None` if the browser can't or won't, as in a sandboxed frame.
fn spawn_worker(element: &HtmlCanvasElement) -> Option<WorkerState> {
    // A canvas would ignore the user's forced colours.
    if platform::matches_media("(forced-colors: active)") {
        return None;
    }
    let worker = Worker::new(WORKER_SCRIPT).ok()?;
    let is_ready = Rc::new(Cell::new(false));
    let has_drawn = Rc::new(Cell::new(false));
    let on_message = {
        let is_ready = is_ready.clone();
        let has_drawn = has_drawn.clone();
        Closure::new(move |event: MessageEvent| match event.data().as_string() {
            Some(reply) if reply == "drawn" => has_drawn.set(true),
            _ => is_ready.set(true),
        })
    };
    worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    let canvas = element.transfer_control_to_offscreen().ok()?;
    let message = Object::new();
    Reflect::set(&message, &"canvas".into(), &canvas).ok()?;
    worker
        .post_message_with_transfer(&message, &Array::of1(&canvas))
        .ok()?;
    Some(WorkerState::Spawned {
        worker,
        is_ready,
        has_drawn,
        _on_message: on_message,
    })
}

/// Packs both parts of a [`PlanUpdate`] into one message, because each `postMessage` has a fixed cost.
fn update_message(definitions: &str, buffer: &[f64]) -> Array {
    Array::of2(&definitions.into(), &Float64Array::from(buffer))
}
