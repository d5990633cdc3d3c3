//! The main thread's handle to the worker that draws chips (the badges of messages in flight) on a canvas, `web/js/page/chips.js`.
//!
//! | Message to the worker | Meaning |
//! |---|---|
//! | `{ canvas }` | The canvas to draw on. The worker replies `"ready"` |
//! | `{ size: [width, height, scale] }` | The canvas's size in device pixels, and the device pixels per CSS pixel |
//! | `{ keep: n }` | Discard all sprites, and all styles but the first `n` |
//! | `[definitions, buffer]` | A [`PlanUpdate`]. The worker replies `"drawn"` once a blank canvas shows it |
//! | `["", []]` | Clear the canvas |
//!
//! The worker caches *sprites* (pictures of chips) and their *styles*. The `PaintPlan` mirrors those caches, and collects the chips'
//! trajectories. The *stage* is the picture of the run, and a `Pace` says how fast simulated time passes.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Array, Float64Array, Object, Reflect};
use playback::paint_plan::{PaintPlan, PlanUpdate};
use wasm_bindgen::prelude::*;
use web_sys::{HtmlCanvasElement, MessageEvent, Worker};

use crate::app::player::Pace;
use crate::platform;

/// The URL of the worker's script, relative to the page.
const WORKER_SCRIPT: &str = "chips.js";
/// How long the canvas keeps showing chips that have stopped. By then, their SVG is visible.
const CLEAR_DELAY_MS: u32 = 500;

/// A canvas over the stage, and the worker that draws on it.
pub struct WorkerCanvas {
    /// Collects what [`WorkerCanvas::send_plan`] sends next.
    pub plan: PaintPlan,
    element: HtmlCanvasElement,
    worker: WorkerState,
    viewport: Viewport,
    is_blank: Rc<Cell<bool>>,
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
    /// [`spawn_worker`] failed, so chips stay SVG.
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
            plan: PaintPlan::default(),
            element,
            worker: WorkerState::NotSpawned,
            viewport: Viewport::default(),
            is_blank: Rc::new(Cell::new(true)),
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

    /// Resizes the canvas if the viewport has changed. A new colour scheme also invalidates the worker's styles.
    pub fn set_viewport(&mut self, viewport: Viewport) {
        let previous = std::mem::replace(&mut self.viewport, viewport);
        if previous.is_dark != viewport.is_dark {
            let styles_kept = self.plan.clear_styles_and_sprites();
            self.send("keep", &styles_kept.into());
        }
        if previous != viewport {
            self.send_size();
        }
    }

    /// Has the worker animate the trajectories collected in the plan, instead of the previous ones.
    pub fn send_plan(&mut self, now_us: u64, pace: Pace) {
        let PlanUpdate {
            definitions,
            buffer,
        } = self.plan.take_update(now_us, pace);
        if let WorkerState::Spawned { worker, .. } = &self.worker {
            let _ = worker.post_message(&update_message(&definitions, &buffer));
        }
        self.is_blank.set(false);
        if self.plan.has_too_many_sprites() {
            let styles_kept = self.plan.clear_sprites();
            self.send("keep", &styles_kept.into());
        }
    }

    /// Whether no plan has been sent since the canvas was last cleared.
    pub fn is_blank(&self) -> bool {
        self.is_blank.get()
    }

    /// Whether the worker has reported a visible drawing since the canvas was last cleared.
    pub fn has_drawn(&self) -> bool {
        matches!(&self.worker, WorkerState::Spawned { has_drawn, .. } if has_drawn.get())
    }

    /// Clears the canvas after [`CLEAR_DELAY_MS`]. Further calls don't restart the timer: otherwise, dragging a slider
    /// would keep both the canvas and the SVG in use.
    pub fn schedule_clear(&mut self) {
        if let WorkerState::Spawned {
            worker, has_drawn, ..
        } = &self.worker
            && self.clear_timer.is_none()
        {
            let worker = worker.clone();
            let has_drawn = has_drawn.clone();
            let is_blank = self.is_blank.clone();
            self.clear_timer = Some(Timeout::new(CLEAR_DELAY_MS, move || {
                let _ = worker.post_message(&update_message("", &[]));
                has_drawn.set(false);
                is_blank.set(true);
            }));
        }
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
