//! What mouse, finger, wheel and keys do in the diagram.

use std::cell::RefCell;
use std::rc::Rc;

use playback::diagram_range::RangeChange;
use scene::diagram::DiagramItem;
use scene::shapes::geometry::Point;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::{Lines, Pointed, Sight};
use crate::platform;
use crate::platform::listeners::use_listener;

/// A pointer that moves less than this is a click, in pixels.
pub const STILL: f64 = 5.0;
/// How far the wheel zooms for each pixel that it scrolls.
const ZOOM_PER_PIXEL: f64 = 0.002;

/// A pointer that is pressed.
pub struct Drag {
    pointer: i32,
    /// Where it was pressed, or last moved the visible stretch.
    from_x: f64,
    /// Whether it has moved too far for a click.
    pub moved: bool,
}

/// The handlers for a pointer.
pub struct Pointing {
    pub down: Callback<PointerEvent>,
    pub r#move: Callback<PointerEvent>,
    pub leave: Callback<PointerEvent>,
    pub cancel: Callback<PointerEvent>,
}

/// The place of an event in the diagram.
pub fn point_of(event: &MouseEvent, area: &NodeRef) -> Option<Point> {
    let area = area.cast::<Element>()?;
    let (at, zoom) = (platform::place_of(&area), platform::zoom(&area));
    Some(Point::new(
        (f64::from(event.client_x()) - at.left) / zoom,
        (f64::from(event.client_y()) - at.top) / zoom,
    ))
}

/// Whether an event comes from a finger.
pub fn is_finger(event: &MouseEvent) -> bool {
    let pointer = event.dyn_ref::<web_sys::PointerEvent>();
    pointer.is_some_and(|pointer| pointer.pointer_type() == "touch")
}

/// A drag moves the visible stretch. A mouse that is not pressed points at things. A finger that moves up or down
/// scrolls the page, as the style sheet says.
pub fn pointing(
    sight: &Sight,
    area: &NodeRef,
    dragged: &Rc<RefCell<Option<Drag>>>,
    pointed: &UseStateHandle<Pointed>,
) -> Pointing {
    let down = {
        let (area, dragged) = (area.clone(), dragged.clone());
        Callback::from(move |event: PointerEvent| {
            let at = point_of(&event, &area).filter(|_| event.button() == 0 && event.is_primary());
            *dragged.borrow_mut() = at.map(|at| Drag {
                pointer: event.pointer_id(),
                from_x: at.x,
                moved: false,
            });
        })
    };
    let r#move = {
        let (sight, area) = (sight.clone(), area.clone());
        let (dragged, pointed) = (dragged.clone(), pointed.clone());
        Callback::from(move |event: PointerEvent| {
            let Some(at) = point_of(&event, &area) else {
                return;
            };
            let is_down = event.buttons() & 1 == 1;
            if let Some(drag) = dragged.borrow_mut().as_mut().filter(|_| is_down) {
                if drag.pointer != event.pointer_id() {
                    return;
                }
                if !drag.moved && (at.x - drag.from_x).abs() > STILL {
                    drag.moved = true;
                    pointed.set(None);
                    // The drag continues beyond the edge of the diagram.
                    let _ = area
                        .cast::<Element>()
                        .map(|area| area.set_pointer_capture(drag.pointer));
                }
                if drag.moved {
                    let from_x = std::mem::replace(&mut drag.from_x, at.x);
                    sight.go(RangeChange::Pan(
                        (from_x - at.x) / sight.seen.picture.plot.w,
                    ));
                }
                return;
            }
            if is_finger(&event) {
                return;
            }
            let what = sight.seen.picture.nearest(at, super::REACH);
            // The tip stays where it appeared.
            if what != sight.pointed_item(&pointed).map(|(what, _)| what) {
                pointed.set(what.map(|what| sight.run.tag((what, at))));
            }
        })
    };
    let leave = {
        let pointed = pointed.clone();
        Callback::from(move |event: PointerEvent| {
            if !is_finger(&event) {
                pointed.set(None);
            }
        })
    };
    let cancel = {
        let dragged = dragged.clone();
        Callback::from(move |_: PointerEvent| *dragged.borrow_mut() = None)
    };
    Pointing {
        down,
        r#move,
        leave,
        cancel,
    }
}

/// With Ctrl or a pinch, the wheel zooms around the pointer. Sideways, it moves the visible stretch. In all other cases
/// it scrolls the page.
#[hook]
pub fn use_wheel(sight: &Sight, area: &NodeRef) {
    let (sight, turned) = (sight.clone(), area.clone());
    let area = area.clone();
    use_listener(
        move || area.cast::<Element>(),
        "wheel",
        move |event| {
            let event = event.unchecked_ref::<WheelEvent>();
            let at = point_of(event, &turned);
            if let Some(step) = at.and_then(|at| wheeled(event, sight.seen.share(at.x), &sight)) {
                event.prevent_default();
                sight.go(step);
            }
        },
    );
}

fn wheeled(event: &WheelEvent, share: f64, sight: &Sight) -> Option<RangeChange> {
    let (x, y) = (event.delta_x(), event.delta_y());
    if event.ctrl_key() || event.meta_key() {
        let by = 1.0 + ZOOM_PER_PIXEL * y.clamp(-200.0, 200.0);
        return Some(RangeChange::Zoom {
            factor: by,
            pivot: share.clamp(0.0, 1.0),
        });
    }
    let sideways = if event.shift_key() && x == 0.0 { y } else { x };
    let is_sideways = sideways != 0.0 && (event.shift_key() || x.abs() > y.abs());
    let by = sideways / sight.seen.picture.plot.w.max(1.0);
    is_sideways.then(|| RangeChange::Pan(by.clamp(-0.5, 0.5)))
}

/// Up and Down go from one thing to the next, and Enter goes to its moment. + - 0 zoom. With Shift, Left and Right move
/// the visible stretch; without it, they keep their meaning for the page.
pub fn keys(
    sight: &Sight,
    active: &UseStateHandle<Option<DiagramItem>>,
    lines: &Lines,
    pressed_at: &Rc<RefCell<Option<usize>>>,
    go: &Callback<(DiagramItem, Option<u64>)>,
) -> Callback<KeyboardEvent> {
    let (sight, active, lines, go) = (sight.clone(), active.clone(), lines.clone(), go.clone());
    let pressed_at = pressed_at.clone();
    Callback::from(move |event: KeyboardEvent| {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let at = *pressed_at.borrow();
        match event.key().as_str() {
            "ArrowDown" | "ArrowUp" => {
                // The first key press starts at the cursor.
                let now_us = sight.app.with(|run, _| run.now().0);
                let here = || lines.partition_point(|(thing, _)| thing.at_us < now_us);
                let next = if event.key() == "ArrowDown" {
                    at.map_or_else(here, |place| place + 1)
                } else {
                    at.unwrap_or_else(here).saturating_sub(1)
                };
                if let Some(last) = lines.len().checked_sub(1) {
                    let next = next.min(last);
                    pressed_at.replace(Some(next));
                    active.set(Some(lines[next].0.what));
                }
            }
            "Enter" => match at {
                Some(place) => go.emit((lines[place].0.what, None)),
                None => return,
            },
            "Escape" if active.is_some() => active.set(None),
            "+" | "=" => sight.go(RangeChange::ZOOM_IN),
            "-" => sight.go(RangeChange::ZOOM_OUT),
            "0" => sight.go(RangeChange::ShowWholeRun),
            "ArrowRight" if event.shift_key() => sight.go(RangeChange::PAN_RIGHT),
            "ArrowLeft" if event.shift_key() => sight.go(RangeChange::PAN_LEFT),
            _ => return,
        }
        event.prevent_default();
    })
}
