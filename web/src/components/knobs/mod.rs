//! The knobs, and what else decides how a run goes: real systems to choose from, the seed, and what one can break.

mod draw;
mod pasted_lag;
mod presets;

use controls::knobs::{Board, IN_A_FIGURE, entrance, others, told, with_locks};
use replication::primitives::time::SimTime;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::stories;
use crate::components::dialogs::actions::verbs;
use crate::components::panels::seed::Seed;
use crate::components::player::branches::Branches;
use draw::draw;
use presets::Presets;

/// All that the knobs depend on, so that time that passes does not draw them again.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Standing {
    /// What the visitor did.
    revision: u32,
    /// What has been done to the run up to the cursor: settings, faults, backups.
    turns: usize,
    /// Whether a change applies from the start: there, at a broken promise, and in the playground.
    from_start: bool,
    is_over: bool,
}

/// All knobs, and what one can break.
pub fn knobs(app: &AppContext) -> Html {
    let from_start = app.player().now() == SimTime::ZERO || app.changes_whole_run();
    let standing = Standing {
        revision: app.store().revision,
        turns: app.with(scene::turns_so_far),
        from_start,
        is_over: app.is_over(),
    };
    html! { <Panel app={app.clone()} {standing}/> }
}

/// The knobs that the story is about. In a figure, if they are many, most of them are folded away.
pub fn told_knobs(app: &AppContext) -> Html {
    let app = &app.to_renew();
    let mut knobs = app.with(|run, _| {
        let board = Board::of(&app.store().scenario, run);
        with_locks(&board, told(&board))
    });
    let shown = match stories::is_small() {
        true => knobs.len().min(IN_A_FIGURE),
        false => knobs.len(),
    };
    let more = knobs.split_off(shown);
    html! {
        <>
            for knob in knobs { { draw(app, knob) } }
            if !more.is_empty() {
                <details>
                    <summary>{ "More settings" }</summary>
                    <div class="row-of-knobs">for knob in more { { draw(app, knob) } }</div>
                </details>
            }
        </>
    }
}

#[derive(Properties)]
struct Props {
    app: AppContext,
    standing: Standing,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.standing == other.standing && self.app.player() == other.app.player()
    }
}

/// From when on a knob holds.
fn lead(standing: Standing) -> &'static str {
    match standing {
        Standing {
            from_start: true, ..
        } => "Your changes apply from the start.",
        Standing { is_over: true, .. } => "The run is over: a change starts a new one.",
        _ => "A change counts from this moment on. To change the whole run, go to the start first.",
    }
}

#[component(Panel)]
fn all(props: &Props) -> Html {
    let app = &props.app;
    let (entrance, others) = app.with(|run, _| {
        let board = Board::of(&app.store().scenario, run);
        (
            with_locks(&board, vec![entrance(&board)]),
            with_locks(&board, others(&board)),
        )
    });
    html! {
        <>
            <p class="lead">
                { lead(props.standing) }
            </p>
            <>{ for entrance.into_iter().map(|knob| draw(app, knob)) }</>
            <Presets app={app.clone()}/>
            <>{ for others.into_iter().map(|knob| draw(app, knob)) }</>
            <fieldset><legend>{ "Chance" }</legend><Seed app={app.clone()}/></fieldset>
            { verbs(app) }
            <Branches app={app.clone()}/>
        </>
    }
}
