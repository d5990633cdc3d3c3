//! The page "Write your own": an editor for a scenario's text, and beside it a preview of its run.
//!
//! The preview has an [`AppContext`] of its own, so the run that the user came from stays as it is.
//! `Editing` has the editor's state. `texts` loads and saves its text: as the *draft*, which is kept automatically, or as a *story*,
//! which the user saves.

mod editing;
mod field;
mod texts;

use std::rc::Rc;
use std::sync::Arc;

use app_logic::storage::drafts::{self, UserStory};
use app_logic::store::{Overlay, PageState};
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
use editing::{Editing, PreviewContent};
use field::use_field_kind;

/// The page. `props.app` is the context of the run that the user came from.
#[component]
pub fn Write(props: &AppProps) -> Html {
    let app = &props.app;
    let preview = use_app(|| initial_preview(app)).read_only();
    let redraw = use_force_update();
    let editing = use_memo((), |()| {
        let redraw = Callback::from(move |()| redraw.force_update());
        Editing::new(preview.clone(), redraw)
    });
    let editing: Rc<Editing> = Rc::clone(&editing);
    // Wraps a function of the editor and the main context as a callback.
    let callback = |action: fn(&Editing, &AppContext)| {
        let editing = editing.clone();
        app.callback::<()>(move |app| action(&editing, app))
    };

    let open_first = callback(texts::open_first);
    use_effect_with((), move |()| open_first.emit(()));
    let open_link = callback(|editing, app| _ = texts::open_link(editing, app));
    use_listener(web_sys::window, "hashchange", move |_| open_link.emit(()));
    let field_kind = use_field_kind();
    let fill = callback(|editing, _| editing.fill_field());
    use_effect_with(field_kind, move |_| fill.emit(()));
    let field_container = use_node_ref();
    let on_change = callback(|editing, _| {
        if editing.sync_from_field() {
            texts::save_draft(editing);
        }
    });
    use_field_events(&field_container, &on_change);
    // The share button is in the top bar, which knows only the main context. So its request is passed on to the preview.
    let share = callback(|editing, app| {
        app.close_overlay();
        if editing.is_valid() {
            editing.preview.show_overlay(Overlay::Share);
        }
    });
    use_effect_with(app.store().overlay == Overlay::Share, move |is_requested| {
        if *is_requested {
            share.emit(());
        }
    });
    // Dragging a message's arrival in the preview's diagram edits the text.
    let on_move = use_memo((), |()| {
        let editing = editing.clone();
        OnMove(Callback::from(move |moved| {
            if editing.move_arrival(moved) {
                texts::save_draft(&editing);
            }
        }))
    });
    let open_file = {
        let editing = editing.clone();
        Callback::from(move |(name, file): (String, _)| texts::open_file(&editing, &name, file))
    };
    use_dropped_file(FILE_BYTES, open_file.clone());
    let onfile =
        Callback::from(move |event: Event| read_chosen(&event, FILE_BYTES, open_file.clone()));
    let button = |class: &'static str, label: &'static str, action| {
        html! { <button type="button" {class} onclick={callback(action).reform(|_| ())}>{ label }</button> }
    };
    let state = editing.state();
    let stories = user_stories();
    let stories = drafts::stories(&stories);
    let is_saved = stories.iter().any(|story| *story.text == *state.text) && state.notice.is_none();
    let has_error = state.problems.iter().any(|problem| problem.is_error);
    let preview_class = match state.preview_content {
        PreviewContent::Whole => None,
        PreviewContent::UpTo(..) => Some("cut-short"),
        PreviewContent::Older => Some("outdated"),
        PreviewContent::Nothing | PreviewContent::Blank => Some("undrawn"),
    };
    html! {
        <main class={classes!("write", preview_class)} id={Page::Write.name()} tabindex="-1" data-figure="">
            <h2 class="unseen" lang="en">{ heading(Page::Write) }</h2>
            <section class="source" aria-label="The text" lang="en">
                <div class="around-text" ref={field_container}>
                    if let Some(field_kind) = field_kind { { editing.field.view(field_kind, has_error) } }
                </div>
                <p class="understood">{ state.summary().unwrap_or_default() }</p>
                <div class="problems" role="status">
                    if SCENARIO_DRAFT.is_unsaved() { <p class="doubted">{ TEXT_NOT_SAVED }</p> }
                    if let Some(why) = &state.notice { <p class="refused">{ why }</p> }
                    for problem in state.problems.iter() {
                        <p class={if problem.is_error { "refused" } else { "doubted" }}>{ &problem.message }</p>
                    }
                    if is_saved && preview.store().scenario.title == UNTITLED {
                        <p class="doubted">{ "To give the story a name, add a line such as “title My story”, and save it again." }</p>
                    }
                    <div class="mend" tabindex="-1">
                        if let Some(suggestion) = &state.suggestion {
                            <p>{ suggestion.to_string() }</p>
                            { button("primary", "Make this edit", |editing, _| change_text(editing, Editing::apply_suggestion)) }
                        } else if state.before_suggestion.is_some() {
                            <p>{ "The edit is made. Check that this is still the story that you mean." }</p>
                        }
                        if state.before_suggestion.is_some() {
                            { button("", "Undo the edit", |editing, _| change_text(editing, Editing::undo_suggestion)) }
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
                { saved_stories(&stories, &editing) }
                <div class="row">
                    if SCENARIO_DRAFT.has_previous_text() { { button("link", "Show my text again", |editing, _| texts::restore_draft(editing)) } }
                    { button("link", "Example", |editing, _| texts::show_temporary(editing, EXAMPLE)) }
                    { button("link", "Text of the last run", |editing, app| texts::show_temporary(editing, &texts::text_of_run(app))) }
                    <a class="quiet" href="scenarios.html" target="_blank">{ "How to write a story" }</a>
                </div>
            </section>
            <section class="figure" aria-label={tr!("The run")}>
                <div class="heading">{ preview_heading(&state.preview_content, &preview) }</div>
                <Stage app={preview.clone()} group={RenderGroup::Stage}/>
                { verdicts(&preview) }
            </section>
            <ContextProvider<OnMove> context={(*on_move).clone()}>
                <Late app={preview.clone()} view={LateView::Diagram}/>
            </ContextProvider<OnMove>>
            if preview.store().overlay == Overlay::Share { <Share app={preview.clone()}/> }
        </main>
    }
}

/// The newest version of each of the user's stories. A click puts its text into the field.
fn saved_stories(stories: &[UserStory], editing: &Rc<Editing>) -> Html {
    let newest = drafts::newest_versions(stories);
    let item = |story: &&UserStory| {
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

/// Applies or undoes a suggestion. Its button disappears, so the focus moves to the container of the next one.
fn change_text(editing: &Editing, make: fn(&Editing)) {
    platform::focus_on(".mend");
    make(editing);
    texts::save_draft(editing);
}

/// The caption, or the line at which the preview stops.
fn preview_heading(preview_content: &PreviewContent, preview: &AppContext) -> Html {
    let (headline, line) = match preview_content {
        PreviewContent::Whole | PreviewContent::Older => {
            return per_tick(preview, RenderGroup::Caption, caption);
        }
        PreviewContent::UpTo(number, line) => {
            (format!("✗ The run stops at line {number}"), line.as_str())
        }
        PreviewContent::Nothing => ("Nothing happens before the error.".to_owned(), ""),
        PreviewContent::Blank => (
            "Begin with the copies, as in “leader A followers B, C”.".to_owned(),
            "",
        ),
    };
    html! { <div class="caption" lang="en"><div class="words"><h2>{ headline }</h2><p><s>{ line }</s></p></div></div> }
}

/// What the preview shows until a text without an error is read.
fn initial_preview(app: &AppContext) -> PageState {
    let example = writing::read(EXAMPLE).ok();
    let scenario = example.map_or_else(|| app.store().scenario.clone(), Arc::new);
    let seed = scenario.seed;
    initial_state(scenario, seed, "")
}

/// Calls `follow` when the text or the cursor of the field may have changed.
#[hook]
fn use_field_events(container: &NodeRef, on_change: &Callback<()>) {
    let target = || {
        let container = container.clone();
        move || container.cast::<Element>()
    };
    let typed = on_change.clone();
    use_listener(target(), "input", move |_| typed.emit(()));
    // A plain text box does not tell when only its cursor moves. The editor does, once it knows where the cursor is.
    let on_change = on_change.clone();
    let in_plain_box = move |event: &Event| {
        if platform::closest(event, "textarea").is_some() {
            on_change.emit(());
        }
    };
    use_listener(target(), "keyup", in_plain_box.clone());
    use_listener(target(), "click", in_plain_box);
}

/// The play button, and the promises that the whole run breaks.
fn verdicts(preview: &AppContext) -> Html {
    let broken: Vec<Html> = preview.with_run(|run, _| {
        let lamp = |first| {
            let number = run.violations().element_offset(first)?;
            Some(html! {
                <button type="button" class="lamp broken" title="Go to that moment" onclick={preview.run_callback(move |app, _| app.show_violation(number))}>
                    <i aria-hidden="true">{ "✗" }</i><small class="unseen">{ "Broken: " }</small>{ first.promise.title() }
                </button>
            })
        };
        run_index::first_violations(run).filter_map(lamp).collect()
    });
    let unsure = preview.with_run(|run, _| {
        let mut unsure = beyond_the_model(run.scenario());
        unsure.retain(|promise| is_unsure(run.scenario(), *promise, run.foreseen(*promise).state));
        unsure
    });
    let is_clean = broken.is_empty() && unsure.is_empty() && preview.run().is_fully_simulated();
    html! {
        <div class="outcome" lang="en">
            <button type="button" class="play" onclick={preview.callback(AppContext::toggle_playback)}>
                { if preview.store().playback.is_playing() { "Pause" } else { "Play" } }
            </button>
            <div class="broken-promises" role="status">
                if is_clean { <span class="lamp kept"><i aria-hidden="true">{ "✓" }</i>{ "No promise is broken" }</span> }
                <>{ for broken }</>
                for promise in unsure { <span class="lamp lucky"><i aria-hidden="true">{ "?" }</i>{ promise.title() }{ ": unsure" }</span> }
            </div>
        </div>
    }
}
