//! A hook for event listeners that Yew does not offer: for events of the whole page, and for events whose default action has to be
//! prevented.

use gloo_events::{EventListener, EventListenerOptions};
use web_sys::{Event, EventTarget};
use yew::prelude::*;

/// Listens to all events called `name`. `target` is called once the component is on the page, and returns what to listen on.
/// Each event goes to the `handler` of the latest render.
#[hook]
pub fn use_listener<T: AsRef<EventTarget>>(
    target: impl FnOnce() -> Option<T> + 'static,
    name: &'static str,
    handler: impl Fn(&Event) + 'static,
) {
    let latest = use_mut_ref(Callback::noop);
    latest.replace(Callback::from(move |event: Event| handler(&event)));
    use_effect_with((), move |()| {
        let listener = target().map(|target| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(target.as_ref(), name, options, move |event| {
                let handler = latest.borrow().clone();
                handler.emit(event.clone());
            })
        });
        move || drop(listener)
    });
}
