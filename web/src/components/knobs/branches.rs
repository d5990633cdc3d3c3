//! The undo history in the Settings tab: a list of *branches*, the runs that the user has tried. A click returns to one.

use app_logic::store::Intent;
use app_logic::store::{Branch, Branches};
use text::{tr, trn};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::panels::places;
use crate::components::widgets::toggle;
use crate::platform;

/// How many of the newest branches are listed until the user asks for all.
const COLLAPSED_COUNT: usize = 5;

/// A link to the run's text, the Undo button, and a row for each branch if there is more than one.
#[component]
pub fn BranchList(props: &AppProps) -> Html {
    let app = &props.app;
    // `renaming` is the ID of the branch whose name is being edited.
    let (renaming, shows_all) = (use_state_eq(|| None::<u32>), use_state_eq(|| false));
    let (branches, current) = (&app.store().branches, app.store().branches.current().id);
    let newest = branches.all().iter().rev().enumerate();
    let listed =
        newest.filter(|(age, branch)| *shows_all || *age < COLLAPSED_COUNT || branch.id == current);
    html! {
        <>
            <div class="foot">
                <a href={places::WRITE.address}>{ tr!("As text") }</a>
                if branches.parent().is_some() {
                    <button type="button" onclick={branch_action(app, |app, _| app.undo(), current)}>{ tr!(context: "button", "Undo") }</button>
                }
            </div>
            if branches.count() > 1 {
                <section class="branches" aria-label={tr!("Runs of this story")}>
                    <ul>
                        for (_, branch) in listed { { row(app, branch, *renaming == Some(branch.id), renaming.setter()) } }
                    </ul>
                    if branches.count() > COLLAPSED_COUNT {
                        <button type="button" class="link" aria-expanded={shows_all.to_string()} onclick={toggle(&shows_all)}>{ trn!(branches.count(), "All {n} runs", "All {n} runs", n = branches.count()) }</button>
                    }
                    if branches.count() >= Branches::MAX { <p>{ trn!(Branches::MAX, "{n} run is kept: the next one takes the place of the oldest.", "{n} runs are kept: the next one takes the place of the oldest.", n = Branches::MAX) }</p> }
                </section>
            }
        </>
    }
}

/// A click handler that calls `action` with a branch's ID. That may remove the button, so the focus moves to the playback
/// controls of the enclosing *figure*, the view of one run.
fn branch_action(app: &AppContext, action: fn(&AppContext, u32), id: u32) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        let figure = platform::closest(&event, "[data-figure]");
        action(&app, id);
        platform::focus_on_player(figure);
    })
}

fn row(
    app: &AppContext,
    branch: &Branch,
    is_renaming: bool,
    renaming: UseStateSetter<Option<u32>>,
) -> Html {
    let (id, is_current) = (branch.id, branch.id == app.store().branches.current().id);
    let on_branch = |action| branch_action(app, action, id);
    let rename = {
        let renaming = renaming.clone();
        Callback::from(move |_: MouseEvent| renaming.set(Some(id)))
    };
    let button = |verb: &'static str, icon: &str, onclick: Callback<MouseEvent>| {
        html! {
            <button type="button" class="quiet icon" title={verb} aria-label={tr!("{verb}: {run}", run = branch.name)} {onclick}>{ icon }</button>
        }
    };
    html! {
        <li key={id}>
            if is_renaming {
                <NameField app={app.clone()} {id} name={branch.name.clone()} {renaming}/>
            } else if is_current {
                <b aria-current="true">{ &branch.name }</b>
            } else {
                <button type="button" class="link" onclick={on_branch(AppContext::go_to_branch)}>{ &branch.name }</button>
            }
            if !is_current { { button(tr!("Compare this run with"), "⇄", on_branch(AppContext::compare_with_branch)) } }
            { button(tr!(context: "button", "Rename"), "✎", rename) }
            if !is_current { { button(tr!(context: "button", "Remove"), "✕", on_branch(|app, id| app.dispatch(Intent::RemoveBranch(id)))) } }
        </li>
    }
}

#[derive(PartialEq, Properties)]
struct NameFieldProps {
    app: AppContext,
    id: u32,
    name: String,
    renaming: UseStateSetter<Option<u32>>,
}

/// A field for a name. Enter keeps the text, and Escape restores the old name.
#[component]
fn NameField(props: &NameFieldProps) -> Html {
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
    let commit = {
        let (app, id, renaming) = (props.app.clone(), props.id, props.renaming.clone());
        move |name: String| {
            app.dispatch(Intent::RenameBranch(id, name));
            renaming.set(None);
        }
    };
    let onkeydown = {
        let (commit, field, old_name) = (commit.clone(), field.clone(), props.name.clone());
        Callback::from(move |event: KeyboardEvent| {
            let name = match event.key().as_str() {
                "Enter" => platform::value_of(&field),
                // When the field loses the focus, its text is kept. So the old name is put back first.
                "Escape" => old_name.clone(),
                _ => return,
            };
            platform::set_value(&field, &name);
            let figure = platform::closest(&event, "[data-figure]");
            commit(name);
            platform::focus_on_player(figure);
        })
    };
    let onblur = {
        let field = field.clone();
        Callback::from(move |_: FocusEvent| commit(platform::value_of(&field)))
    };
    html! {
        <input ref={field} type="text" aria-label={tr!("Name of this run")} value={props.name.clone()} maxlength={Branches::NAME_MAX.to_string()} {onkeydown} {onblur}/>
    }
}
