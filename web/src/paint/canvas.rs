//! Moving messages on a canvas, which a worker draws: `web/js/page/chips.js`.
//!
//! The page sends the look of each message once. At each turn, it sends the movement of each message, and the worker
//! moves them by itself until the next turn. The colours come from the style sheets: the page draws the same message as
//! SVG and reads the computed styles.

use std::cell::Cell;
use std::rc::Rc;

use gloo_timers::callback::Timeout;
use js_sys::{Array, Float64Array, Object, Reflect};
pub use playback::paint_plan::Look;
use playback::paint_plan::PaintPlan;
use scene::Flight;
use serde_json::Value;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::*;
use web_sys::{CssStyleDeclaration, Element, HtmlCanvasElement, MessageEvent, Worker};

use super::svg::Layer;
use crate::app::player::Pace;
use crate::platform;

/// The worker's script, which is next to the page.
const SCRIPT: &str = "chips.js";
/// How long the canvas shows messages that have stopped, in milliseconds. By then the page shows them as SVG.
const CLEAR_MS: u32 = 500;

/// A canvas over the stage, and the worker that draws on it.
pub struct Canvas {
    element: HtmlCanvasElement,
    hand: Hand,
    around: Surroundings,
    /// What the worker knows, and what to send it next.
    plan: PaintPlan,
    is_clear: Rc<Cell<bool>>,
    clearing: Option<Timeout>,
}

/// The surroundings that the drawing depends on.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Surroundings {
    /// The width of the stage.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// The number of screen pixels for each pixel of the page.
    pub pixels: f64,
    /// Whether the page is dark.
    pub is_dark: bool,
}

impl Surroundings {
    /// The current surroundings of a stage of this size.
    pub fn of(width: f64, height: f64) -> Self {
        Surroundings {
            width,
            height,
            pixels: platform::pixels_per_length(),
            is_dark: platform::is_dark(),
        }
    }
}

/// The state of the worker.
enum Hand {
    /// The canvas was not needed yet.
    Unasked,
    /// A worker. `ready` is set once it has the canvas. `drawn` is set once it has drawn, until the canvas is cleared.
    Worker {
        worker: Worker,
        ready: Rc<Cell<bool>>,
        drawn: Rc<Cell<bool>>,
        _heard: Closure<dyn FnMut(MessageEvent)>,
    },
    /// The browser does not allow a worker.
    None,
}

impl Drop for Canvas {
    fn drop(&mut self) {
        if let Hand::Worker { worker, .. } = &self.hand {
            worker.terminate();
        }
    }
}

impl Canvas {
    /// A canvas on which nothing is drawn.
    pub fn new(element: HtmlCanvasElement) -> Self {
        Canvas {
            element,
            hand: Hand::Unasked,
            around: Surroundings::default(),
            plan: PaintPlan::default(),
            is_clear: Rc::new(Cell::new(true)),
            clearing: None,
        }
    }

    /// Whether the canvas can be drawn on now. The first call starts the worker.
    pub fn is_ready(&mut self) -> bool {
        if let Hand::Unasked = self.hand {
            self.hand = hire(&self.element).unwrap_or(Hand::None);
            self.fit();
        }
        let is_measured = self.around.width > 0.0;
        matches!(&self.hand, Hand::Worker { ready, .. } if ready.get() && is_measured)
    }

    /// Sets the surroundings of the canvas.
    pub fn put_into(&mut self, around: Surroundings) {
        let before = std::mem::replace(&mut self.around, around);
        if before.is_dark != around.is_dark {
            let kept = self.plan.forget_all();
            self.send("keep", &kept.into());
        }
        if before != around {
            self.fit();
        }
    }

    /// Sets the size of the canvas in pixels.
    fn fit(&self) {
        let Surroundings { width, height, .. } = self.around;
        // A style sheet may zoom the canvas too. Reading the zoom is slow, but when it changes, the size of the stage
        // changes too. So it is enough to read it here.
        let ratio = self.around.pixels * platform::zoom(&self.element);
        let size = [(width * ratio).round(), (height * ratio).round(), ratio];
        self.send(
            "size",
            &size.map(JsValue::from).into_iter().collect::<Array>(),
        );
    }

    /// Whether the worker still has a look.
    pub fn knows(&self, look: Look) -> bool {
        self.plan.knows(look)
    }

    /// The look of a message. `layer` is the place where the computed styles are read.
    pub fn look(&mut self, flight: &Flight, radius: f64, layer: &mut Layer) -> Option<Look> {
        let ask = || styles(flight, radius, layer);
        self.plan.look(flight, radius, ask)
    }

    /// Adds a message, with its movement at a moment. It is drawn above the messages that were added before, and
    /// disappears at `over_us`.
    pub fn put(&mut self, look: Look, flight: &Flight, now_us: u64, over_us: Option<u64>) {
        self.plan.put(look, flight, now_us, over_us);
    }

    /// Draws the messages that were added since the last call, and no others. They move on from a moment, with a pace.
    pub fn draw(&mut self, now_us: u64, pace: Pace) {
        let (news, moves) = self.plan.take(now_us, pace);
        if let Hand::Worker { worker, .. } = &self.hand {
            let _ = worker.post_message(&message(&news, &moves));
        }
        self.is_clear.set(false);
        if self.plan.is_full() {
            let kept = self.plan.forget_looks();
            self.send("keep", &kept.into());
        }
    }

    /// Whether nothing is drawn on it.
    pub fn is_clear(&self) -> bool {
        self.is_clear.get()
    }

    /// Whether the worker has drawn since the canvas was last cleared.
    pub fn is_drawn(&self) -> bool {
        matches!(&self.hand, Hand::Worker { drawn, .. } if drawn.get())
    }

    /// Call this when the messages move again.
    pub fn cancel_clearing(&mut self) {
        self.clearing = None;
    }

    /// Clears the canvas, after enough time for the SVG to appear. The time counts from the first call, so that a moving
    /// slider does not keep both in use.
    pub fn clear_soon(&mut self) {
        if let (Hand::Worker { worker, drawn, .. }, None) = (&self.hand, &self.clearing) {
            let (worker, drawn, is_clear) = (worker.clone(), drawn.clone(), self.is_clear.clone());
            self.clearing = Some(Timeout::new(CLEAR_MS, move || {
                let _ = worker.post_message(&message("", &[]));
                drawn.set(false);
                is_clear.set(true);
            }));
        }
    }

    fn send(&self, name: &str, what: &JsValue) {
        if let Hand::Worker { worker, .. } = &self.hand {
            let message = Object::new();
            if Reflect::set(&message, &name.into(), what).is_ok() {
                let _ = worker.post_message(&message);
            }
        }
    }
}

/// Gives the canvas to a worker. Returns `None` if the browser has no support for that or does not allow it, for
/// example in a sandboxed frame.
fn hire(element: &HtmlCanvasElement) -> Option<Hand> {
    // Forced colours do not apply to a canvas.
    if platform::matches_media("(forced-colors: active)") {
        return None;
    }
    let worker = Worker::new(SCRIPT).ok()?;
    let ready = Rc::new(Cell::new(false));
    let drawn = Rc::new(Cell::new(false));
    let heard = {
        let (ready, drawn) = (ready.clone(), drawn.clone());
        Closure::new(move |event: MessageEvent| match event.data().as_string() {
            Some(said) if said == "drawn" => drawn.set(true),
            _ => ready.set(true),
        })
    };
    worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
    let canvas = element.transfer_control_to_offscreen().ok()?;
    let message = Object::new();
    Reflect::set(&message, &"canvas".into(), &canvas).ok()?;
    worker
        .post_message_with_transfer(&message, &Array::of1(&canvas))
        .ok()?;
    Some(Hand::Worker {
        worker,
        ready,
        drawn,
        _heard: heard,
    })
}

/// The worker's next drawing. It is a single message, because sending each has a fixed cost. New looks are sent as
/// text, which is faster than objects.
fn message(news: &str, moves: &[f64]) -> Array {
    Array::of2(&news.into(), &Float64Array::from(moves))
}

/// The computed style of each part of a message. To read it, the message is drawn on the stage.
fn styles(flight: &Flight, radius: f64, layer: &mut Layer) -> Option<Value> {
    let drawn = layer.chip(flight, radius)?;
    let window = web_sys::window()?;
    let style = |element: &Element| -> Option<Value> {
        Some(style(&window.get_computed_style(element).ok()??))
    };
    let styles = drawn.elements().iter().map(style).collect();
    layer.spare(drawn);
    styles
}

/// Fill, stroke, the stroke's width, ends and corners, opacity, and the font without its size.
fn style(of: &CssStyleDeclaration) -> Value {
    let value = |name: &str| of.get_property_value(name).unwrap_or_default();
    let names = [
        "fill",
        "stroke",
        "stroke-width",
        "stroke-linecap",
        "stroke-linejoin",
        "opacity",
        "font-weight",
        "font-family",
    ];
    names.map(value).to_vec().into()
}
