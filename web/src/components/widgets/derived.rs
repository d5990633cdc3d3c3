//! Results that take several runs to derive from the open one. They follow a moment later, so that the picture is first.

use std::rc::Rc;

use app_logic::store::OpenRun;
use gloo_timers::callback::Timeout;
use playground::Playground;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::player::SLIDER_REST_MS;

/// The result of `derive` for the open run and `input`, once both have stayed for `wait_ms`. Without an input, there is none.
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
    let known = last.as_ref().and_then(|last| run.accept(last));
    let result = known
        .filter(|(of, _)| Some(*of) == input)
        .map(|(_, result)| Rc::clone(result));
    let last = last.setter();
    let compute = app.run_callback(move |app, input| {
        let run = app.run();
        last.set(Some(run.tag((input, Rc::new(derive(&run, input))))));
    });
    use_effect_with(
        (run.generation, input.filter(|_| result.is_none())),
        move |(_, missing)| {
            let timer = missing.map(|input| Timeout::new(wait_ms, move || compute.emit(input)));
            move || drop(timer)
        },
    );
    result
}

/// The last result of `derive`, and whether it is that of the open playground.
#[hook]
pub fn use_derived<T, F>(app: &AppContext, derive: F) -> Option<(Rc<T>, bool)>
where
    T: 'static,
    F: Fn(&Playground) -> T + 'static,
{
    let wait_ms = if app.store().is_dragging() {
        SLIDER_REST_MS
    } else {
        0
    };
    let playground = app.store().playground().cloned();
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
