//! The knobs, and what else decides how a run goes: real systems to choose from, the seed, and what one can break.

mod draw;
mod presets;

use controls::knobs::{Board, IN_A_FIGURE, entrance, others, told};
use replication::primitives::time::SimTime;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::stories;
use crate::components::dialogs::actions::verbs;
use crate::components::panels::seed::Seed;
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
pub fn knobs(desk: &AppContext) -> Html {
    let from_start = desk.player().now() == SimTime::ZERO || desk.changes_whole_run();
    let standing = Standing {
        revision: desk.store().revision,
        turns: desk.with(scene::turns_so_far),
        from_start,
        is_over: desk.is_over(),
    };
    html! { <Panel desk={desk.clone()} {standing}/> }
}

/// The knobs that the story is about. In a figure, if they are many, most of them are folded away.
pub fn told_knobs(desk: &AppContext) -> Html {
    let desk = &desk.to_renew();
    let mut knobs = desk.with(|run, _| told(&Board::of(&desk.store().scenario, run)));
    let shown = match stories::is_small() {
        true => knobs.len().min(IN_A_FIGURE),
        false => knobs.len(),
    };
    let more = knobs.split_off(shown);
    html! {
        <>
            for knob in knobs { { draw(desk, knob) } }
            if !more.is_empty() {
                <details>
                    <summary>{ "More settings" }</summary>
                    <div class="row-of-knobs">for knob in more { { draw(desk, knob) } }</div>
                </details>
            }
        </>
    }
}

#[derive(Properties)]
struct Props {
    desk: AppContext,
    standing: Standing,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.standing == other.standing && self.desk.player() == other.desk.player()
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
    let desk = &props.desk;
    let (entrance, others) = desk.with(|run, _| {
        let board = Board::of(&desk.store().scenario, run);
        (entrance(&board), others(&board))
    });
    html! {
        <>
            <p class="lead">
                { lead(props.standing) }
            </p>
            { draw(desk, entrance) }
            <Presets desk={desk.clone()}/>
            <>{ for others.into_iter().map(|knob| draw(desk, knob)) }</>
            <fieldset><legend>{ "Chance" }</legend><Seed desk={desk.clone()}/></fieldset>
            { verbs(desk) }
        </>
    }
}
