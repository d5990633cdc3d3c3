//! Play, step, speed and the scrubber, for one run or for two side by side.

use controls::speed::Speed;
use controls::violations::violations_until;
use replication::engine::time::SimTime;
use replication::run::End;
use scene::quantity::{clock, moment};
use web_sys::Element;
use yew::prelude::*;

use crate::desk::Desk;
use crate::late::{Late, View};
use crate::platform;
use crate::progress;
use crate::store::Stopped;
use crate::stories;

/// The number of places on the scrubber.
const PLACES: u64 = 2000;

/// One row of buttons and the scrubber.
pub fn transport(desk: &Desk) -> Html {
    let store = desk.store();
    let player = desk.player();
    let length_us = player.length_us();
    let mut broken = player.each(|run, _| !run.violations().is_empty());
    let is_broken = broken.any(|is_broken| is_broken);
    let now = player.now();
    let ended = player.over();
    let on_speed = {
        let desk = desk.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(step) = platform::changed(&event) {
                desk.pace(Speed::at(step));
            }
        })
    };
    let place_us = length_us.div_ceil(PLACES).max(1);
    let on_scrub = {
        let desk = desk.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(place) = platform::changed::<u64>(&event) {
                desk.seek(SimTime(place * place_us));
            }
        })
    };
    let places = length_us.div_ceil(place_us);
    let (play, picture) = match (store.playing, store.stopped, ended.is_some()) {
        (true, _, _) => ("Pause", PAUSE),
        (false, _, true) => ("Play again", AGAIN),
        (false, Some(Stopped::Violation), _) => ("Go on", PLAY),
        (false, Some(Stopped::Told), _) => ("Next", PLAY),
        _ => ("Play", PLAY),
    };
    let at_start = now == SimTime::ZERO;
    // First visitors need few buttons. Visitors who compare two runs need all of them.
    let is_whole = store.explores || store.beside.is_some();
    let is_told = desk.with(scene::is_told) && store.beside.is_none();
    let undo = {
        let desk = desk.clone();
        Callback::from(move |event: MouseEvent| {
            let figure = platform::around(&event, "[data-figure]");
            desk.undo();
            // The button disappears with its run. The next step is to play, so the player gets the focus.
            platform::focus_on_player(figure);
        })
    };
    html! {
        <div class="transport" role="group" aria-label="Player">
            <div class="row">
                <button type="button" class="primary play" onclick={desk.does(Desk::toggle)}>
                    <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true"><path d={picture} fill="currentColor"/></svg>
                    { play }
                </button>
                <button type="button" class="icon to-start" aria-label="To the start" title="To the start" aria-disabled={idle(at_start)} onclick={desk.does(Desk::restart)}>{ "|◂" }</button>
                if is_whole {
                    <button type="button" aria-disabled={idle(at_start)} onclick={desk.does(Desk::step_back)}>{ "◂ step" }</button>
                    <button type="button" aria-disabled={idle(ended.is_some())} onclick={desk.does(Desk::step)}>{ "step ▸" }</button>
                }
                if is_whole && is_broken {
                    <button type="button" class="icon" aria-label="Previous broken promise" title="Previous broken promise (Shift+N)" aria-disabled={idle(player.violation_behind().is_none())} onclick={desk.does(Desk::previous_violation)}>{ "◂ ✗" }</button>
                    <button type="button" class="icon" aria-label="Next broken promise" title="Next broken promise (N)" aria-disabled={idle(player.is_known() && player.violation_ahead().is_none())} onclick={desk.does(Desk::next_violation)}>{ "✗ ▸" }</button>
                }
                <span class="time" data-now-us={now.0.to_string()}><span class={(now.0 >= 100_000_000).then_some("long")}>{ format!("t = {}", clock(now.0)) }</span></span>
                if is_whole {
                    <span class="speed">
                        <label>
                            <span class="name">{ "Speed" }</span>
                            <input type="range" min="0" max={Speed::LAST.to_string()} step="1" value={store.speed.step().to_string()} aria-valuetext={store.speed.written()} oninput={on_speed}/>
                        </label>
                        <output>{ store.speed.written() }</output>
                    </span>
                }
                if progress::is_at_end(desk) && !stories::is_small() {
                    <Late desk={desk.clone()} view={View::Onward}/>
                }
            </div>
            <div class="scrub">
                <Late desk={desk.clone()} view={View::Marks}/>
                <input
                    type="range"
                    aria-label="Moment of the run"
                    min="0"
                    max={places.to_string()}
                    step="1"
                    value={(now.0 / place_us).to_string()}
                    aria-valuetext={moment(now.0)}
                    oninput={on_scrub}
                />
            </div>
            <div class="row notice-row">
                <Late desk={desk.clone()} view={View::Making}/>
                { status(desk, ended) }
                if let Some(notice) = &store.notice { <span class="notice-words">{ notice }</span> }
                if store.branches.parent().is_some() && store.beside.is_none() {
                    <button type="button" class="link" onclick={undo}>{ "Undo your last change" }</button>
                    <button type="button" class="link" onclick={desk.does(Desk::compare_with_parent)}>{ "Compare with the previous run" }</button>
                }
                if is_whole && is_told && !stories::is_small() {
                    <Late desk={desk.clone()} view={View::Waits}/>
                }
            </div>
            if is_whole && store.beside.is_none() { <Late desk={desk.clone()} view={View::Branches}/> }
        </div>
    }
}

const PLAY: &str = "M2 0.5L13 7L2 13.5z";
const PAUSE: &str = "M2 1h3.6v12H2zM8.4 1H12v12H8.4z";
const AGAIN: &str = "M7 1a6 6 0 1 0 6 6h-2.2A3.8 3.8 0 1 1 7 3.2V6l4.4-3.6L7-1z";

/// The value of `aria-disabled` for a button that does nothing now. The button is not really disabled: if the visitor
/// has just pressed it, that would take away the focus.
pub fn idle(is_idle: bool) -> &'static str {
    if is_idle { "true" } else { "false" }
}

/// Why the run has stopped, if that is not obvious.
fn status(desk: &Desk, ended: Option<End>) -> Html {
    match (desk.store().stopped, ended) {
        // With a single run, a card explains the violation. With two runs, there is no such card.
        (Some(Stopped::Violation), _) if desk.player().is_pair() => {
            html! { <><strong class="paused-note">{ "Paused: a promise was broken." }</strong><Late desk={desk.clone()} view={View::Over}/></> }
        }
        (Some(Stopped::Violation), _) => {
            html! { <Broken key="paused" words="Paused: a promise was broken."/> }
        }
        // The visitor has jumped to a broken promise.
        _ if desk.store().focus.is_some() && desk.store().beside.is_none() => {
            html! { <Broken key="jumped" words="Here a promise is broken."/> }
        }
        // The narrator has already said how the story ended.
        (_, Some(_)) if !desk.store().explores && desk.with(scene::is_told) => Html::default(),
        (_, Some(_)) => html! { <Late desk={desk.clone()} view={View::Over}/> },
        // The result of a change so far.
        _ if desk.store().branches.parent().is_some()
            && !desk.player().is_pair()
            && is_whole_so_far(desk) =>
        {
            html! { <strong class="kept-note">{ "So far, no promise is broken." }</strong> }
        }
        _ => Html::default(),
    }
}

/// Whether the run has started and no promise is broken up to the cursor.
fn is_whole_so_far(desk: &Desk) -> bool {
    desk.with(|run, _| run.now() > SimTime::ZERO && violations_until(run, run.now()) == 0)
}

#[derive(PartialEq, Properties)]
struct BrokenProps {
    words: &'static str,
}

/// The note that a promise is broken. It scrolls into view, because on a phone it may be below the visible part. In a
/// very low window there is no room for it and for the words above the stage. These matter more.
#[component]
fn Broken(props: &BrokenProps) -> Html {
    let note = use_node_ref();
    {
        let note = note.clone();
        use_effect_with((), move |()| {
            // Whoever has scrolled past the player is reading something else.
            let is_passed = |note: &Element| note.get_bounding_client_rect().bottom() < 0.0;
            if let Some(note) = note.cast::<Element>().filter(|note| !is_passed(note)) {
                platform::bring_into_sight(&note);
                let figure = note.closest("[data-figure]").ok().flatten();
                let words = figure.and_then(|figure| figure.query_selector(".caption").ok()?);
                let words = words.filter(|_| platform::is_low());
                words.iter().for_each(platform::bring_into_sight);
            }
        });
    }
    html! {
        <>
            <strong class="paused-note" ref={note}>{ props.words }</strong>
            // On a phone, the card with the explanation is further down.
            <a class="why-paused" href="#violation-title">{ "Why?" }</a>
        </>
    }
}
