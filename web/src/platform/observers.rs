//! How large an element is, and whether it can be seen.

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, ResizeObserver};
use yew::prelude::*;

use crate::platform;

/// The width and height of an element, once they are known. `on_sight` is called when the figure around it, with all
/// its panels, scrolls into or out of view.
#[hook]
pub fn use_size(area: &NodeRef, on_sight: impl Fn(bool) + 'static) -> (f64, f64) {
    let size = use_state_eq(|| (0.0, 0.0));
    let (area, measured) = (area.clone(), size.setter());
    use_effect_with((), move |()| {
        let area = area.cast::<Element>();
        let watching = area.and_then(|area| watch(area, measured, on_sight));
        move || drop(watching)
    });
    *size
}

/// Reports the height of an element, at first and after each change. `of` is its selector.
#[hook]
pub fn use_height(of: &'static str, tell: impl Fn(f64) + 'static) {
    use_effect_with((), move |()| {
        let element = platform::document().and_then(|page| page.query_selector(of).ok()?);
        let measured = element.clone();
        let on_size = Closure::<dyn FnMut()>::new(move || {
            let element = measured.as_ref().map(Element::get_bounding_client_rect);
            tell(element.map_or(0.0, |at| at.height()));
        });
        let sizes = ResizeObserver::new(on_size.as_ref().unchecked_ref()).ok();
        if let Some((sizes, element)) = sizes.as_ref().zip(element) {
            sizes.observe(&element);
        }
        move || {
            sizes.iter().for_each(ResizeObserver::disconnect);
            drop(on_size);
        }
    });
}

/// Observes the size of an element and whether it is visible, until this is dropped.
struct Watching {
    sizes: ResizeObserver,
    sights: IntersectionObserver,
    _on_size: Closure<dyn FnMut()>,
    _on_sight: Closure<dyn FnMut(js_sys::Array)>,
}

impl Drop for Watching {
    fn drop(&mut self) {
        self.sizes.disconnect();
        self.sights.disconnect();
    }
}

fn watch(
    area: Element,
    size: UseStateSetter<(f64, f64)>,
    on_sight: impl Fn(bool) + 'static,
) -> Option<Watching> {
    let measured = area.clone();
    let measure = move || {
        size.set((
            f64::from(measured.client_width()),
            f64::from(measured.client_height()),
        ));
    };
    // Browsers call no observer in a frame that is out of sight, but they print it.
    if platform::is_framed() {
        measure();
    }
    let on_size = Closure::<dyn FnMut()>::new(measure);
    let on_sight = Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
        let last = entries.pop().dyn_into::<IntersectionObserverEntry>();
        on_sight(last.is_ok_and(|entry| entry.is_intersecting()));
    });
    let sizes = ResizeObserver::new(on_size.as_ref().unchecked_ref()).ok()?;
    let sights = IntersectionObserver::new(on_sight.as_ref().unchecked_ref()).ok()?;
    sizes.observe(&area);
    let figure = area.closest("[data-figure]").ok().flatten();
    sights.observe(figure.as_ref().unwrap_or(&area));
    Some(Watching {
        sizes,
        sights,
        _on_size: on_size,
        _on_sight: on_sight,
    })
}
