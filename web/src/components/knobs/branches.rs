//! The visitor's runs as a short list, with Undo. A click goes back to a run.

use app_logic::store::Intent;
use app_logic::store::{Branch, Branches as Runs};
use text::{tr, trn};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::panels::places;
use crate::platform;

/// So many of the newest runs are listed, until the visitor asks for all.
const LISTED: usize = 5;

/// Undo and the way to the run's text, and a row for each run if there is more than one.
#[component]
pub fn Branches(props: &AppProps) -> Html {
    let app = &props.app;
    let (renamed, has_all) = (use_state_eq(|| None::<u32>), use_state_eq(|| false));
    let (branches, current) = (&app.store().branches, app.store().branches.current().id);
    let newest = branches.all().iter().rev().enumerate();
    let listed = newest.filter(|(place, it)| *has_all || *place < LISTED || it.id == current);
    let toggle = {
        let has_all = has_all.clone();
        Callback::from(move |_: MouseEvent| has_all.set(!*has_all))
    };
    html! {
        <>
            <div class="foot">
                <a href={places::WRITE.address}>{ tr!("As text") }</a>
                if branches.parent().is_some() {
                    <button type="button" onclick={leaves_focus(app, |app, _| app.undo(), current)}>{ tr!(context: "button", "Undo") }</button>
                }
            </div>
            if branches.count() > 1 {
                <section class="branches" aria-label={tr!("Runs of this story")}>
                    <ul>
                        for (_, branch) in listed { { row(app, branch, *renamed == Some(branch.id), renamed.setter()) } }
                    </ul>
                    if branches.count() > LISTED {
                        <button type="button" class="link" aria-expanded={has_all.to_string()} onclick={toggle}>{ trn!(branches.count(), "All {n} runs", "All {n} runs", n = branches.count()) }</button>
                    }
                    if branches.count() >= Runs::MAX { <p>{ trn!(Runs::MAX, "{n} run is kept: the next one takes the place of the oldest.", "{n} runs are kept: the next one takes the place of the oldest.", n = Runs::MAX) }</p> }
                </section>
            }
        </>
    }
}

/// Calls a verb that may remove its own button. The player stays, so it gets the focus.
fn leaves_focus(app: &AppContext, verb: fn(&AppContext, u32), id: u32) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let figure = platform::around(&event, "[data-figure]");
        verb(&app, id);
        platform::focus_on_player(figure);
    })
}

fn row(
    app: &AppContext,
    branch: &Branch,
    is_renamed: bool,
    renamed: UseStateSetter<Option<u32>>,
) -> Html {
    let (id, is_current) = (branch.id, branch.id == app.store().branches.current().id);
    let does = |verb| leaves_focus(app, verb, id);
    let rename = {
        let renamed = renamed.clone();
        Callback::from(move |_: MouseEvent| renamed.set(Some(id)))
    };
    let button = |verb: &'static str, sign: &str, onclick: Callback<MouseEvent>| {
        html! {
            <button type="button" class="quiet icon" title={verb} aria-label={tr!("{verb}: {run}", run = branch.name)} {onclick}>{ sign }</button>
        }
    };
    html! {
        <li key={id}>
            if is_renamed {
                <Naming app={app.clone()} {id} name={branch.name.clone()} {renamed}/>
            } else if is_current {
                <b aria-current="true">{ &branch.name }</b>
            } else {
                <button type="button" class="link" onclick={does(AppContext::go_to_branch)}>{ &branch.name }</button>
            }
            if !is_current { { button(tr!("Compare this run with"), "⇄", does(AppContext::compare_with_branch)) } }
            { button(tr!(context: "button", "Rename"), "✎", rename) }
            if !is_current { { button(tr!(context: "button", "Remove"), "✕", does(|app, id| app.dispatch(Intent::RemoveBranch(id)))) } }
        </li>
    }
}

#[derive(PartialEq, Properties)]
struct NamingProps {
    app: AppContext,
    id: u32,
    name: String,
    renamed: UseStateSetter<Option<u32>>,
}

/// A field for a name. Enter keeps the text, and Escape restores the old name.
#[component]
fn Naming(props: &NamingProps) -> Html {
    let field = use_node_ref();
    {
        let field = field.clone();
        use_effect_with((), move |()| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                platform::focus(Some(field.clone().into()));
                field.select();
            }
        });
    }
    let leave = {
        let (app, id, renamed) = (props.app.clone(), props.id, props.renamed.clone());
        move |name: String| {
            app.dispatch(Intent::RenameBranch(id, name));
            renamed.set(None);
        }
    };
    let onkeydown = {
        let (leave, field, before) = (leave.clone(), field.clone(), props.name.clone());
        Callback::from(move |event: KeyboardEvent| {
            let kept = match event.key().as_str() {
                "Enter" => platform::value_of(&field),
                // When the field loses the focus, its text is kept. So the old name is put back first.
                "Escape" => before.clone(),
                _ => return,
            };
            platform::set_value(&field, &kept);
            let figure = platform::around(&event, "[data-figure]");
            leave(kept);
            platform::focus_on_player(figure);
        })
    };
    let onblur = {
        let field = field.clone();
        Callback::from(move |_: FocusEvent| leave(platform::value_of(&field)))
    };
    html! {
        <input ref={field} type="text" aria-label={tr!("Name of this run")} value={props.name.clone()} maxlength={Runs::NAME_MAX.to_string()} {onkeydown} {onblur}/>
    }
}
