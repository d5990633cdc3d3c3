//! Hooks for results that are slow to derive from the open run. They are computed after a delay, so that the picture updates first.

use std::rc::Rc;

use app_logic::store::OpenRun;
use gloo_timers::callback::Timeout;
use playback::render_scheduler::SLIDER_REST_MS_MAX;
use playground::Playground;
use yew::prelude::*;

use crate::app::context::AppContext;

/// The result of `derive` for the open run and `input`, once both have been unchanged for `wait_ms`. `None` without an input.
#[hook]
pub fn use_deferred<I, T, F>(
    app: &AppContext,
    input: Option<I>,
    wait_ms: u32,
    derive: F,
) -> Option<Rc<T>>
where
    I: Copy + PartialEq + 'static,
    T: 'static,
    F: Fn(&OpenRun, I) -> T + 'static,
{
    let (run, last) = (app.run(), use_state(|| None));
    // `tag` marks a value as belonging to the open run, and `accept` returns it only while that run is open.
    let cached = last.as_ref().and_then(|last| run.accept(last));
    let result = cached
        .filter(|(cached_input, _)| Some(*cached_input) == input)
        .map(|(_, result)| Rc::clone(result));
    let last = last.setter();
    let compute = app.run_callback(move |app, input| {
        let run = app.run();
        last.set(Some(run.tag((input, Rc::new(derive(&run, input))))));
    });
    let missing = if result.is_none() { input } else { None };
    use_effect_with((run.generation, missing), move |(_, missing)| {
        let timer = missing.map(|input| Timeout::new(wait_ms, move || compute.emit(input)));
        move || drop(timer)
    });
    result
}

/// The last result of `derive` for the playground, and whether it is up to date.
#[hook]
pub fn use_derived<T, F>(app: &AppContext, derive: F) -> Option<(Rc<T>, bool)>
where
    T: 'static,
    F: Fn(&Playground) -> T + 'static,
{
    // After a move of a slider, another one may follow, and `derive` would delay it.
    let is_after_move = app.store().last_slider().is_some();
    let wait_ms = if is_after_move { SLIDER_REST_MS_MAX } else { 0 };
    let playground = app.store().playground().cloned();
    // The result depends only on the open run, so the input is `()`. `current` is `None` until the result has been computed.
    let current = use_deferred(app, Some(()), wait_ms, move |_, ()| {
        playground.as_deref().map(&derive).map(Rc::new)
    });
    let last = use_mut_ref(|| None);
    if let Some(current) = &current {
        last.replace(Option::clone(current));
    }
    last.borrow()
        .clone()
        .map(|result| (result, current.is_some()))
}
