//! The visitor's runs, as a tree below the time line. A click goes back to a run.

use scene::{BranchRow, Branches as Tree};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::paint::number;
use crate::platform;

/// Rows at deeper levels than this are not indented further.
const DEPTH_MAX: usize = 4;

/// A row for each run, if there is more than one.
#[component]
pub fn Branches(props: &AppProps) -> Html {
    let app = &props.app;
    let renamed = use_state_eq(|| None::<u32>);
    let list = use_node_ref();
    let branches = &app.store().branches;
    {
        // The current run is scrolled into view, however many runs there are.
        let list = list.clone();
        use_effect_with(branches.current().id, move |_| {
            let list = list.cast::<Element>();
            let current = list.and_then(|list| list.query_selector(".current").ok().flatten());
            if let Some(row) = current
                && let Some(list) = row.parent_element()
            {
                let below = row.get_bounding_client_rect().bottom()
                    - list.get_bounding_client_rect().bottom();
                let above =
                    row.get_bounding_client_rect().top() - list.get_bounding_client_rect().top();
                let by = below.max(0.0) + above.min(0.0);
                list.set_scroll_top(list.scroll_top() + by as i32);
            }
        });
    }
    let rows = branches.rows();
    if rows.len() < 2 {
        return Html::default();
    }
    let length_us = app.with(|run, _| scene::length_us(run));
    let lit = branches.current().id;
    let view = |row: &BranchRow| {
        let renaming = *renamed == Some(row.id);
        view(app, row, length_us, renaming, renamed.setter())
    };
    let full = rows.len() >= Tree::MAX;
    html! {
        <section class="branches" aria-label="Runs of this story" data-branch={lit.to_string()}>
            if full { <p>{ format!("{} runs are kept: the next one takes the place of the oldest.", Tree::MAX) }</p> }
            <ul ref={list}>{ for rows.iter().map(view) }</ul>
        </section>
    }
}

fn view(
    app: &AppContext,
    row: &BranchRow,
    length_us: u64,
    renaming: bool,
    renamed: UseStateSetter<Option<u32>>,
) -> Html {
    let id = row.id;
    let does = |verb: fn(&AppContext, u32)| {
        let app = app.clone();
        Callback::from(move |event: MouseEvent| {
            // The action may remove the button. The time line stays, so it gets the focus.
            let figure = platform::around(&event, "[data-figure]");
            verb(&app, id);
            platform::focus_on_player(figure);
        })
    };
    let rename = {
        let renamed = renamed.clone();
        Callback::from(move |_: MouseEvent| renamed.set(Some(id)))
    };
    let depth = format!("in-{}", row.depth.min(DEPTH_MAX));
    let about = |verb: &str| format!("{verb}: {}", row.name);
    html! {
        <li key={id} class={classes!(depth, row.current.then_some("current"))}>
            if renaming {
                <Naming app={app.clone()} {id} name={row.name.clone()} {renamed}/>
            } else {
                <button type="button" class="name" aria-current={row.current.then_some("true")} disabled={row.current} title={row.name.clone()} onclick={does(AppContext::go_to)}>
                    <span>{ &row.name }</span>
                </button>
            }
            { course(row, length_us) }
            <span class="deeds">
                if !row.current {
                    <button type="button" class="link" aria-label={about("Compare this run with")} onclick={does(AppContext::compare_with)}>{ "compare" }</button>
                }
                <button type="button" class="link" aria-label={about("Rename")} onclick={rename}>{ "rename" }</button>
                if !row.current {
                    <button type="button" class="link" aria-label={about("Remove")} onclick={does(AppContext::remove)}>{ "remove" }</button>
                }
            </span>
        </li>
    }
}

/// The line of a run: dotted up to the moment at which it was forked, then solid.
fn course(row: &BranchRow, length_us: u64) -> Html {
    let share = row.forked_at_us as f64 / length_us.max(1) as f64;
    let at = format!("{}%", number(share.clamp(0.0, 1.0) * 100.0));
    html! {
        <svg class="course" aria-hidden="true">
            <line class="shared" x1="0" x2={at.clone()} y1="50%" y2="50%"/>
            <line class="own" x1={at.clone()} x2="100%" y1="50%" y2="50%"/>
            <circle cx={at} cy="50%" r="3.5"/>
        </svg>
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
            app.rename(id, name);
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
        <input ref={field} type="text" aria-label="Name of this run" value={props.name.clone()} maxlength={Tree::NAME_MAX.to_string()} {onkeydown} {onblur}/>
    }
}
