//! Hooks that observe an element's size and visibility, through `ResizeObserver` and `IntersectionObserver`.

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};
use yew::prelude::*;

use crate::platform;

/// The width and height of an element, once they are known. `on_visibility` is called when the enclosing view of a run
/// (`[data-figure]`), with all its panels, scrolls into or out of view.
#[hook]
pub fn use_size(area: &NodeRef, on_visibility: impl Fn(bool) + 'static) -> (f64, f64) {
    let size = use_state_eq(|| (0.0, 0.0));
    let (area, set_size) = (area.clone(), size.setter());
    use_effect_with((), move |()| {
        let area = area.cast::<Element>();
        let observers = area.and_then(|area| observe(area, set_size, on_visibility));
        move || drop(observers)
    });
    *size
}

/// Reports the height of the element that matches `selector`, at first and after each change.
#[hook]
pub fn use_height(selector: &'static str, on_height: impl Fn(f64) + 'static) {
    use_effect_with((), move |()| {
        let element = platform::document().and_then(|page| page.query_selector(selector).ok()?);
        let measured = element.clone();
        let on_size = Closure::<dyn FnMut()>::new(move || {
            let rect = measured.as_ref().map(Element::get_bounding_client_rect);
            on_height(rect.map_or(0.0, |rect| rect.height()));
        });
        let resize = ResizeObserver::new(on_size.as_ref().unchecked_ref()).ok();
        if let Some((resize, element)) = resize.as_ref().zip(element) {
            resize.observe(&element);
        }
        move || {
            resize.iter().for_each(ResizeObserver::disconnect);
            drop(on_size);
        }
    });
}

/// Observes the size of an element and whether it is visible, until this is dropped.
struct Observers {
    resize: ResizeObserver,
    intersection: IntersectionObserver,
    _on_size: Closure<dyn FnMut()>,
    _on_visibility: Closure<dyn FnMut(js_sys::Array)>,
}

impl Drop for Observers {
    fn drop(&mut self) {
        self.resize.disconnect();
        self.intersection.disconnect();
    }
}

fn observe(
    area: Element,
    size: UseStateSetter<(f64, f64)>,
    on_visibility: impl Fn(bool) + 'static,
) -> Option<Observers> {
    let measured = area.clone();
    let measure = move || {
        let (width, height) = (measured.client_width(), measured.client_height());
        size.set((width.into(), height.into()));
    };
    // In an iframe that is out of sight, browsers call no observer, but they may print it. So it is measured at once.
    if platform::is_framed() {
        measure();
    }
    let on_size = Closure::<dyn FnMut()>::new(measure);
    let on_visibility = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let last = entries.pop().dyn_into::<IntersectionObserverEntry>();
        on_visibility(last.is_ok_and(|entry| entry.is_intersecting()));
    });
    let resize = ResizeObserver::new(on_size.as_ref().unchecked_ref()).ok()?;
    let intersection = IntersectionObserver::new(on_visibility.as_ref().unchecked_ref()).ok()?;
    resize.observe(&area);
    let figure = area.closest("[data-figure]").ok().flatten();
    intersection.observe(figure.as_ref().unwrap_or(&area));
    Some(Observers {
        resize,
        intersection,
        _on_size: on_size,
        _on_visibility: on_visibility,
    })
}
