//! Input handling of the space-time diagram: mouse, touch, wheel and keyboard.
//!
//! A *viewport* is the diagram's current layout with its visible time range. `area` is its element, and an *item* is an event, a message
//! or a violation in it.

use std::cell::RefCell;
use std::rc::Rc;

use playback::diagram_range::RangeChange;
use scene::diagram::DiagramItem;
use scene::shapes::geometry::Point;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::{Entries, Hover, Viewport};
use crate::platform;
use crate::platform::listeners::use_listener;

/// How far a pressed pointer must move to start a drag. A shorter movement is a click.
pub const DRAG_THRESHOLD_PX: f64 = 5.0;
/// How far the wheel zooms for each pixel that it scrolls.
const ZOOM_PER_PIXEL: f64 = 0.002;

/// A pointer that is pressed.
pub struct Drag {
    pointer: i32,
    /// Where the pointer was pressed, or where it last panned the diagram.
    from_x: f64,
    /// Whether the pointer has passed [`DRAG_THRESHOLD_PX`].
    pub has_moved: bool,
}

pub struct PointerHandlers {
    pub down: Callback<PointerEvent>,
    pub r#move: Callback<PointerEvent>,
    pub leave: Callback<PointerEvent>,
    pub cancel: Callback<PointerEvent>,
}

/// The position of an event in the diagram's coordinates, allowing for CSS zoom.
pub fn pointer_position(event: &MouseEvent, area: &NodeRef) -> Option<Point> {
    let area = area.cast::<Element>()?;
    let (bounds, zoom) = (platform::client_rect(&area), platform::zoom(&area));
    Some(Point::new(
        (f64::from(event.client_x()) - bounds.left) / zoom,
        (f64::from(event.client_y()) - bounds.top) / zoom,
    ))
}

/// The position of a press of the primary button or the first finger. `None` for any other press.
pub fn press_position(event: &PointerEvent, area: &NodeRef) -> Option<Point> {
    (event.button() == 0 && event.is_primary()).then(|| pointer_position(event, area))?
}

pub fn is_touch(event: &MouseEvent) -> bool {
    let pointer = event.dyn_ref::<web_sys::PointerEvent>();
    pointer.is_some_and(|pointer| pointer.pointer_type() == "touch")
}

/// A drag pans the diagram, and a mouse that is not pressed hovers over items. A finger that moves up or down scrolls the page,
/// which the style sheet takes care of.
pub fn pointer_handlers(
    viewport: &Viewport,
    area: &NodeRef,
    drag_state: &Rc<RefCell<Option<Drag>>>,
    hover: &UseStateHandle<Hover>,
) -> PointerHandlers {
    let down = {
        let (area, drag_state) = (area.clone(), drag_state.clone());
        Callback::from(move |event: PointerEvent| {
            *drag_state.borrow_mut() = press_position(&event, &area).map(|at| Drag {
                pointer: event.pointer_id(),
                from_x: at.x,
                has_moved: false,
            });
        })
    };
    let r#move = {
        let (viewport, area) = (viewport.clone(), area.clone());
        let (drag_state, hover) = (drag_state.clone(), hover.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(at) = pointer_position(&event, &area) else {
                return;
            };
            let is_primary_button_down = event.buttons() & 1 == 1;
            if is_primary_button_down && let Some(drag) = drag_state.borrow_mut().as_mut() {
                if drag.pointer != event.pointer_id() {
                    return;
                }
                if !drag.has_moved && (at.x - drag.from_x).abs() > DRAG_THRESHOLD_PX {
                    drag.has_moved = true;
                    hover.set(None);
                    // The drag continues beyond the edge of the diagram.
                    let _ = area
                        .cast::<Element>()
                        .map(|area| area.set_pointer_capture(drag.pointer));
                }
                if drag.has_moved {
                    let from_x = std::mem::replace(&mut drag.from_x, at.x);
                    // As a fraction of the plot's width.
                    let distance = (from_x - at.x) / viewport.layout.picture.plot.w;
                    viewport.change_range(RangeChange::Pan(distance));
                }
                return;
            }
            if is_touch(&event) {
                return;
            }
            let item = viewport.layout.picture.item_at(at, super::HIT_RADIUS_PX);
            // While the item is the same, its tooltip stays where it appeared. `tag` makes the hover expire with the run.
            if item != viewport.hovered_item(&hover).map(|(item, _)| item) {
                hover.set(item.map(|item| viewport.run.tag((item, at))));
            }
        })
    };
    let leave = {
        let hover = hover.clone();
        Callback::from(move |event: PointerEvent| {
            if !is_touch(&event) {
                hover.set(None);
            }
        })
    };
    let cancel = {
        let drag_state = drag_state.clone();
        Callback::from(move |_: PointerEvent| *drag_state.borrow_mut() = None)
    };
    PointerHandlers {
        down,
        r#move,
        leave,
        cancel,
    }
}

/// With Ctrl or a pinch, the wheel zooms around the pointer. Sideways, it pans. In all other cases it scrolls the page.
#[hook]
pub fn use_wheel(viewport: &Viewport, area: &NodeRef) {
    let (viewport, wheel_target) = (viewport.clone(), area.clone());
    let area = area.clone();
    use_listener(
        move || area.cast::<Element>(),
        "wheel",
        move |event| {
            let event = event.unchecked_ref::<WheelEvent>();
            if let Some(change) = wheel_change(event, &wheel_target, &viewport) {
                event.prevent_default();
                viewport.change_range(change);
            }
        },
    );
}

fn wheel_change(event: &WheelEvent, area: &NodeRef, viewport: &Viewport) -> Option<RangeChange> {
    let x_fraction = viewport.layout.x_fraction(pointer_position(event, area)?.x);
    let (x, y) = (event.delta_x(), event.delta_y());
    if event.ctrl_key() || event.meta_key() {
        return Some(RangeChange::Zoom {
            factor: 1.0 + ZOOM_PER_PIXEL * y.clamp(-200.0, 200.0),
            pivot: x_fraction.clamp(0.0, 1.0),
        });
    }
    let sideways = if event.shift_key() && x == 0.0 { y } else { x };
    let is_sideways = sideways != 0.0 && (event.shift_key() || x.abs() > y.abs());
    let distance = sideways / viewport.layout.picture.plot.w.max(1.0);
    is_sideways.then(|| RangeChange::Pan(distance.clamp(-0.5, 0.5)))
}

/// Up and Down select the adjacent entry, and Enter seeks to it. + - 0 zoom. With Shift, Left and Right pan; without it, they
/// keep their meaning for the page.
pub fn on_keydown(
    viewport: &Viewport,
    active: &UseStateHandle<Option<DiagramItem>>,
    entries: &Entries,
    key_index: &Rc<RefCell<Option<usize>>>,
    seek: &Callback<(DiagramItem, Option<u64>)>,
) -> Callback<KeyboardEvent> {
    let (viewport, active, entries) = (viewport.clone(), active.clone(), entries.clone());
    let (key_index, seek) = (key_index.clone(), seek.clone());
    Callback::from(move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let current = *key_index.borrow();
        match event.key().as_str() {
            "ArrowDown" | "ArrowUp" => {
                // The first key press starts at the cursor.
                let now_us = viewport.app.with_run(|run, _| run.now().0);
                let at_cursor = || entries.partition_point(|(target, _)| target.at_us < now_us);
                let next = if event.key() == "ArrowDown" {
                    current.map_or_else(at_cursor, |index| index + 1)
                } else {
                    current.unwrap_or_else(at_cursor).saturating_sub(1)
                };
                if let Some(last) = entries.len().checked_sub(1) {
                    let next = next.min(last);
                    key_index.replace(Some(next));
                    active.set(Some(entries[next].0.item));
                }
            }
            "Enter" => match current {
                Some(index) => seek.emit((entries[index].0.item, None)),
                None => return,
            },
            "Escape" if active.is_some() => active.set(None),
            "+" | "=" => viewport.change_range(RangeChange::ZOOM_IN),
            "-" => viewport.change_range(RangeChange::ZOOM_OUT),
            "0" => viewport.change_range(RangeChange::ShowWholeRun),
            "ArrowRight" if event.shift_key() => viewport.change_range(RangeChange::PAN_RIGHT),
            "ArrowLeft" if event.shift_key() => viewport.change_range(RangeChange::PAN_LEFT),
            _ => return,
        }
        event.prevent_default();
    })
}
