//! "Write your own": a scenario's text, and beside it the picture of its run.
//!
//! The picture has a context of its own, so the run that the visitor came from stays as it is.

mod editing;
mod field;
mod texts;

use std::rc::Rc;
use std::sync::Arc;

use app_logic::storage::drafts::{self, Own};
use app_logic::writing::{self, EXAMPLE, EXTENSION};
use replication::scenario::limits::FILE_BYTES;
use replication::warning::{beyond_the_model, is_unsure};
use text::address::Page;
use text::language::UNTITLED;
use text::tr;
use web_sys::Element;
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps, RenderGroup, use_app};
use crate::app::player::initial_state;
use crate::app::saved_work::{SCENARIO_DRAFT, TEXT_NOT_SAVED, user_stories};
use crate::components::diagram::arrivals::OnMove;
use crate::components::dialogs::share::Share;
use crate::components::stage::Stage;
use crate::components::stage::caption::caption;
use crate::components::widgets::per_tick::per_tick;
use crate::components::widgets::text_file::{read_chosen, use_dropped_file};
use crate::pages::heading;
use crate::platform;
use crate::platform::listeners::use_listener;
use app_logic::store::{Overlay, PageState};
use editing::{DrawnPart, Editing};
use field::use_field_kind;

/// The page. Its context is that of the run that the visitor came from.
#[component]
pub fn Write(props: &AppProps) -> Html {
    let app = &props.app;
    let picture = use_app(|| first_picture(app)).read_only();
    let redraw = use_force_update();
    let editing = use_memo((), |()| {
        Editing::new(
            picture.clone(),
            Callback::from(move |()| redraw.force_update()),
        )
    });
    let editing: Rc<Editing> = Rc::clone(&editing);
    // A callback that calls a function with the text and the visitor's context.
    let does = |act: fn(&Editing, &AppContext)| {
        let editing = editing.clone();
        app.callback::<()>(move |app| act(&editing, app))
    };

    let first = does(texts::open_first);
    use_effect_with((), move |()| first.emit(()));
    let link = does(|editing, app| _ = texts::open_link(editing, app));
    use_listener(web_sys::window, "hashchange", move |_| link.emit(()));
    let kind = use_field_kind();
    let fill = does(|editing, _| editing.fill_field());
    use_effect_with(kind, move |_| fill.emit(()));
    let around_field = use_node_ref();
    let follow = does(|editing, _| {
        if editing.follow_field() {
            texts::keep(editing);
        }
    });
    use_field_events(&around_field, &follow);
    // The button is in the top bar, which knows only the visitor's context.
    let share = does(|editing, app| {
        app.close_overlay();
        if editing.is_valid() {
            editing.picture.show_overlay(Overlay::Share);
        }
    });
    use_effect_with(app.store().overlay == Overlay::Share, move |is_asked| {
        if *is_asked {
            share.emit(());
        }
    });
    let on_move = use_memo((), |()| {
        let editing = editing.clone();
        OnMove(Callback::from(move |moved| {
            if editing.move_arrival(moved) {
                texts::keep(&editing);
            }
        }))
    });
    let opened = {
        let editing = editing.clone();
        Callback::from(move |(name, file): (String, _)| texts::open_file(&editing, &name, file))
    };
    use_dropped_file(FILE_BYTES, opened.clone());
    let onfile =
        Callback::from(move |event: Event| read_chosen(&event, FILE_BYTES, opened.clone()));
    let button = |class: &'static str, words: &'static str, act| {
        html! { <button type="button" {class} onclick={does(act).reform(|_| ())}>{ words }</button> }
    };
    let state = editing.state();
    let stories = user_stories();
    let stories = drafts::stories(&stories);
    let is_saved =
        stories.iter().any(|story| *story.text == *state.text) && state.refusal.is_none();
    let has_error = state.problems.iter().any(|problem| problem.is_error);
    let drawn = match state.drawn {
        DrawnPart::Whole => None,
        DrawnPart::UpTo(..) => Some("cut-short"),
        DrawnPart::Older => Some("outdated"),
        DrawnPart::Nothing | DrawnPart::Blank => Some("undrawn"),
    };
    html! {
        <main class={classes!("write", drawn)} id={Page::Write.name()} tabindex="-1" data-figure="">
            <h2 class="unseen" lang="en">{ heading(Page::Write) }</h2>
            <section class="source" aria-label="The text" lang="en">
                <div class="around-text" ref={around_field}>
                    if let Some(kind) = kind { { editing.field.view(kind, has_error) } }
                </div>
                <p class="understood">{ state.summary().unwrap_or_default() }</p>
                <div class="problems" role="status">
                    if SCENARIO_DRAFT.is_unsaved() { <p class="doubted">{ TEXT_NOT_SAVED }</p> }
                    if let Some(why) = &state.refusal { <p class="refused">{ why }</p> }
                    for problem in state.problems.iter() {
                        <p class={if problem.is_error { "refused" } else { "doubted" }}>{ &problem.message }</p>
                    }
                    if is_saved && picture.store().scenario.title == UNTITLED {
                        <p class="doubted">{ "To give the story a name, add a line such as “title My story”, and save it again." }</p>
                    }
                    <div class="mend" tabindex="-1">
                        if let Some(mend) = &state.mend {
                            <p>{ mend.to_string() }</p>
                            { button("primary", "Make this edit", |editing, _| edit(editing, Editing::apply_mend)) }
                        } else if state.before_mend.is_some() {
                            <p>{ "The edit is made. Check that this is still the story that you mean." }</p>
                        }
                        if state.before_mend.is_some() {
                            { button("", "Undo the edit", |editing, _| edit(editing, Editing::undo_mend)) }
                        }
                    </div>
                </div>
                <div class="row">
                    { button("primary", if is_saved { "✓ Saved in Your stories" } else { "Save to Your stories" }, |editing, _| texts::save_story(editing)) }
                    { button("", "Open in the player", texts::open_in_player) }
                    <label class="file">
                        { "Open a file…" }
                        <input type="file" accept={format!(".{EXTENSION},.json,application/json,text/plain")} onchange={onfile}/>
                    </label>
                    { button("", "Save as a file", |editing, _| texts::save_as_file(editing)) }
                </div>
                { own_stories(&stories, &editing) }
                <div class="row">
                    if SCENARIO_DRAFT.has_previous_text() { { button("link", "Show my text again", |editing, _| texts::show_own(editing)) } }
                    { button("link", "Example", |editing, _| texts::show_other(editing, EXAMPLE)) }
                    { button("link", "Text of the last run", |editing, app| texts::show_other(editing, &texts::text_of_run(app))) }
                    <a class="quiet" href="scenarios.html" target="_blank">{ "How to write a story" }</a>
                </div>
            </section>
            <section class="figure" aria-label={tr!("The run")}>
                <div class="heading">{ heading_of(&state.drawn, &picture) }</div>
                <Stage app={picture.clone()} group={RenderGroup::Stage}/>
                { verdicts(&picture) }
            </section>
            <ContextProvider<OnMove> context={(*on_move).clone()}>
                <Late app={picture.clone()} view={LateView::Diagram}/>
            </ContextProvider<OnMove>>
            if picture.store().overlay == Overlay::Share { <Share app={picture.clone()}/> }
        </main>
    }
}

/// The newest version of each of the visitor's stories. A click puts its text into the field.
fn own_stories(stories: &[Own], editing: &Rc<Editing>) -> Html {
    let newest = drafts::newest_versions(stories);
    let item = |story: &&Own| {
        let (editing, text) = (Rc::clone(editing), story.text.to_owned());
        let onclick = move |_| texts::adopt(&editing, &text);
        html! { <li><button type="button" class="link" dir="auto" {onclick}>{ story.name() }</button></li> }
    };
    html! {
        if !newest.is_empty() {
            <details class="own-stories">
                <summary>{ format!("Your stories ({})", newest.len()) }</summary>
                <ul>{ for newest.iter().map(item) }</ul>
                <p>{ "They are kept in this browser. The page Stories has them too, with their earlier versions." }</p>
            </details>
        }
    }
}

/// The button that makes an edit disappears with it, so the focus goes to the place of the next one.
fn edit(editing: &Editing, make: fn(&Editing)) {
    platform::focus_on(".mend");
    make(editing);
    texts::keep(editing);
}

/// The caption, or the line at which the picture stops.
fn heading_of(drawn: &DrawnPart, picture: &AppContext) -> Html {
    let (headline, line) = match drawn {
        DrawnPart::Whole | DrawnPart::Older => {
            return per_tick(picture, RenderGroup::Caption, caption);
        }
        DrawnPart::UpTo(number, line) => {
            (format!("✗ The run stops at line {number}"), line.as_str())
        }
        DrawnPart::Nothing => ("Nothing happens before the error.".to_owned(), ""),
        DrawnPart::Blank => (
            "Begin with the copies, as in “leader A followers B, C”.".to_owned(),
            "",
        ),
    };
    html! { <div class="caption" lang="en"><div class="words"><h2>{ headline }</h2><p><s>{ line }</s></p></div></div> }
}

/// What the picture shows until a text without an error is read.
fn first_picture(app: &AppContext) -> PageState {
    let example = writing::read(EXAMPLE).ok();
    let scenario = example.map_or_else(|| app.store().scenario.clone(), Arc::new);
    let seed = scenario.seed;
    initial_state(scenario, seed, "")
}

/// Calls `follow` when the text or the cursor of the field may have changed.
#[hook]
fn use_field_events(around: &NodeRef, follow: &Callback<()>) {
    let target = || {
        let around = around.clone();
        move || around.cast::<Element>()
    };
    let typed = follow.clone();
    use_listener(target(), "input", move |_| typed.emit(()));
    // A plain text box does not tell when only its cursor moves. The editor does, once it knows where the cursor is.
    let follow = follow.clone();
    let in_plain_box = move |event: &Event| {
        if platform::around(event, "textarea").is_some() {
            follow.emit(());
        }
    };
    use_listener(target(), "keyup", in_plain_box.clone());
    use_listener(target(), "click", in_plain_box);
}

/// The main button, and the promises that the whole run breaks.
fn verdicts(picture: &AppContext) -> Html {
    let broken: Vec<Html> = picture.with(|run, _| {
        let lamp = |first| {
            let number = run.violations().element_offset(first)?;
            Some(html! {
                <button type="button" class="lamp broken" title="Go to that moment" onclick={picture.run_callback(move |app, _| app.show_violation(number))}>
                    <i aria-hidden="true">{ "✗" }</i><small class="unseen">{ "Broken: " }</small>{ first.promise.title() }
                </button>
            })
        };
        run_index::first_violations(run).filter_map(lamp).collect()
    });
    let unsure = picture.with(|run, _| {
        let mut unsure = beyond_the_model(run.scenario());
        unsure.retain(|promise| is_unsure(run.scenario(), *promise, run.foreseen(*promise).state));
        unsure
    });
    let is_clean = broken.is_empty() && unsure.is_empty() && picture.run().is_fully_simulated();
    html! {
        <div class="outcome" lang="en">
            <button type="button" class="play" onclick={picture.callback(AppContext::toggle_playback)}>
                { if picture.store().playback.is_playing() { "Pause" } else { "Play" } }
            </button>
            <div class="broken-promises" role="status">
                if is_clean { <span class="lamp kept"><i aria-hidden="true">{ "✓" }</i>{ "No promise is broken" }</span> }
                <>{ for broken }</>
                for promise in unsure { <span class="lamp lucky"><i aria-hidden="true">{ "?" }</i>{ promise.title() }{ ": unsure" }</span> }
            </div>
        </div>
    }
}
