//! "What would fix it?": the changes that theory proposes, and the effect of each on this run and on others.

use controls::searches::fixes::WorkProgress;
use replication::fixes::Finding;
use replication::promise::PromiseId;
use scene::FixRow;
use web_sys::Element;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::platform;

/// The question.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// The promise that was broken.
    pub promise: PromiseId,
}

/// A button that starts the search, then its progress, then a row for each change.
#[component]
pub fn Fixes(props: &Props) -> Html {
    let (app, promise) = (&props.app, props.promise);
    let opened = use_state_eq(|| None::<usize>);
    let unfolded = use_state_eq(|| false);
    let button = use_node_ref();
    let list = use_node_ref();
    let shown = use_mut_ref(Vec::new);
    let next = use_mut_ref(|| None::<usize>);
    let pressed = use_mut_ref(|| false);
    let found = app.found(promise, |found| {
        let rows = scene::fix_rows(found.work());
        (found.progress(), found.status(), found.steps(), rows)
    });
    {
        // One button replaces the other. If the visitor has pressed the old one, the new one gets the focus.
        let (button, pressed) = (button.clone(), pressed.clone());
        use_effect_with(found.is_some(), move |_| {
            if pressed.take() {
                platform::focus(button.cast::<Element>());
            }
        });
    }
    {
        // The button that unfolds the rest disappears. The first row that it has shown gets the focus.
        let (list, next) = (list.clone(), next.clone());
        use_effect_with(*unfolded, move |_| {
            if let Some(place) = next.take() {
                let name = format!("li:nth-child({}) .name", place + 1);
                let list = list.cast::<Element>();
                platform::focus(list.and_then(|list| list.query_selector(&name).ok().flatten()));
            }
        });
    }
    let does = |verb: Box<dyn Fn(&AppContext)>| {
        let (app, pressed) = (app.clone(), pressed.clone());
        Callback::from(move |_: MouseEvent| {
            *pressed.borrow_mut() = true;
            verb(&app);
        })
    };
    let Some((progress, status, (done, of), rows)) = found else {
        let (opened, unfolded) = (opened.setter(), unfolded.setter());
        let onclick = does(Box::new(move |app| {
            opened.set(None);
            unfolded.set(false);
            app.search(promise);
        }));
        return html! { <button key="ask" type="button" ref={button} {onclick}>{ "What would fix it?" }</button> };
    };
    let (word, onclick) = match progress {
        WorkProgress::Going => ("Cancel", app.does(AppContext::stop_search)),
        _ => ("Close", does(Box::new(AppContext::forget_search))),
    };
    // While the visitor is in the list, nothing in it moves.
    let is_inside = platform::focused()
        .zip(list.cast::<Element>())
        .is_some_and(|(focused, list)| list.contains(Some(&focused)));
    let held = shown.take();
    let items = scene::shown_fixes(&rows, *unfolded, if is_inside { &held } else { &[] });
    shown.replace(items.clone());
    let folded = (rows.len() + 1).saturating_sub(items.len());
    let unfold = {
        let (unfolded, shown, next) = (unfolded.setter(), shown.clone(), next.clone());
        Callback::from(move |_: MouseEvent| {
            *next.borrow_mut() = shown.take().iter().position(Option::is_none);
            unfolded.set(true);
        })
    };
    let row = |row: &FixRow| {
        let number = row.number;
        let open = *opened == Some(number);
        let toggle = {
            let opened = opened.setter();
            Callback::from(move |_: MouseEvent| opened.set((!open).then_some(number)))
        };
        let beside = {
            app.does(move |app| {
                if let Some(fix) = app.found(promise, |found| found.work().fix(number).clone()) {
                    app.compare_changed(&fix);
                }
            })
        };
        view(row, open, toggle, run_it(app, promise, number), beside)
    };
    let item = |item: Option<usize>| match item {
        Some(number) => rows.iter().find(|row| row.number == number).map(row),
        None => Some(html! {
            <li key="more"><button type="button" class="link" onclick={&unfold}>{ format!("{folded} more that help") }</button></li>
        }),
    };
    html! {
        <div key="fixes" class={classes!("fixes", (progress == WorkProgress::Going).then_some("going"))}>
            <div class="fixes-head">
                <h4>{ "What would fix it?" }</h4>
                <button type="button" ref={button} {onclick}>{ word }</button>
            </div>
            // Screen readers only hear the end. Before that, the number changes faster than it can be read out.
            <p role="status" aria-live="polite">
                if progress != WorkProgress::Going { { &status } }
            </p>
            if progress == WorkProgress::Going {
                <p class="tried">{ &status }</p>
                <progress max={of.to_string()} value={done.to_string()} aria-label="Changes tried"></progress>
            }
            if !rows.is_empty() {
                <ul ref={list}>
                    { for items.into_iter().filter_map(item) }
                </ul>
            }
        </div>
    }
}

/// Opens the run with one of the changes.
fn run_it(app: &AppContext, promise: PromiseId, number: usize) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        if let Some(fix) = app.found(promise, |found| found.work().fix(number).clone()) {
            // The row disappears with its run. The next step is to play the new run, so the player gets the focus.
            let figure = platform::around(&event, "[data-figure]");
            app.run_with(&fix);
            platform::focus_on_player(figure);
        }
    })
}

fn view(
    row: &FixRow,
    open: bool,
    toggle: Callback<MouseEvent>,
    run: Callback<MouseEvent>,
    beside: Callback<MouseEvent>,
) -> Html {
    let class = match row.finding {
        Finding::Holds => "fix kept",
        Finding::HoldsBut => "fix kept but",
        Finding::Unproven => "fix",
        Finding::Luck => "fix luck but",
        Finding::Broken => "fix broken",
        Finding::Untested => "fix untested",
    };
    let helps = row.finding <= Finding::Unproven;
    html! {
        <li key={row.number} {class}>
            <span class="sign" aria-hidden="true">{ row.mark }</span>
            <button type="button" class="name" aria-expanded={if open { "true" } else { "false" }} onclick={toggle}>{ &row.name }</button>
            <span class="verdict">{ &row.verdict }</span>
            if helps || open {
                <button type="button" class="link run" aria-label={format!("Run it like this: {}", row.name)} onclick={run}>{ "Run it like this" }</button>
            }
            if !row.not_in.is_empty() { <span class="breaks">{ &row.not_in }</span> }
            for how in &row.how { <span class="how">{ how }</span> }
            if !row.breaks.is_empty() { <span class="breaks">{ &row.breaks }</span> }
            if helps { <span class="costs">{ &row.price }</span> }
            // A change that does not keep the promise may still change the data at the end. The visitor may want just
            // that.
            if let ([truth], false) = (row.truth.as_slice(), helps) { <span class="costs">{ truth }</span> }
            if open { { more(row, beside) } }
        </li>
    }
}

/// What theory says, what happened, and all measurements.
fn more(row: &FixRow, beside: Callback<MouseEvent>) -> Html {
    html! {
        <div class="more">
            <p>{ &row.why }</p>
            if let Some(still) = &row.still { <p class="again">{ still }</p> }
            if !row.also_keeps.is_empty() { <p>{ format!("Other promises are kept, too: {}.", row.also_keeps) }</p> }
            for truth in &row.truth { <p>{ truth }</p> }
            <table>
                <thead><tr><td></td><th scope="col">{ "now" }</th><th scope="col">{ "with it" }</th></tr></thead>
                <tbody>
                    for pair in &row.measured {
                        <tr class={(pair.now != pair.then).then_some("other")}>
                            <th scope="row">{ pair.name }</th><td>{ &pair.now }</td><td>{ &pair.then }</td>
                        </tr>
                    }
                </tbody>
            </table>
            <button type="button" class="link" aria-label={format!("See both side by side: {}", row.name)} onclick={beside}>{ "See both side by side" }</button>
        </div>
    }
}
