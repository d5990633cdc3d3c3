//! The top of the page: the ways to the playground, the stories and everything else.

use controls::storage::drafts;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::app::catalogue;
use crate::app::context::{AppContext, AppProps};
use crate::app::drafts::STORIES;
use crate::app::late::{Late, LateView};
use crate::app::progress;
use crate::app::store::Open;
use crate::app::stories;
use crate::pages::Page;
use crate::platform;
use crate::platform::listeners::use_listener;

/// The list's value for a scenario that is not in it.
const OWN: &str = "own";

/// The properties of the top of the page.
#[derive(Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.is_of_same_intent(&other.app)
    }
}

/// The name of the page. The ways come with the second part of the program.
#[component]
pub fn Topbar(props: &Props) -> Html {
    html! {
        <header class="topbar">
            <h1 class="brand">
                <svg width="22" height="22" viewBox="0 0 22 22" aria-hidden="true">
                    <circle class="mark-rim" cx="11" cy="11" r="9.2"/>
                    <circle class="mark-leader" cx="11" cy="6.2" r="2.4"/>
                    <circle class="mark-follower" cx="6.6" cy="13.6" r="2.4"/>
                    <circle class="mark-stale" cx="15.4" cy="13.6" r="2.4"/>
                </svg>
                <span class="name">{ "Replicascope" }</span>
            </h1>
            <Late app={props.app.clone()} view={LateView::Ways}/>
        </header>
    }
}

/// The main ways, and a menu with the others. On a phone, only the stories are outside the menu.
#[component]
pub fn Ways(props: &AppProps) -> Html {
    let app = &props.app;
    let is_open = use_menu();
    // This is read again for each drawing, because a link can change the theme too.
    let dark = platform::is_dark();
    let redraw = use_force_update();
    let ontheme = Callback::from(move |_: MouseEvent| {
        platform::set_dark(!dark);
        redraw.force_update();
    });
    let ontoggle = {
        let is_open = is_open.clone();
        Callback::from(move |_: MouseEvent| is_open.set(!*is_open))
    };
    let shows = |open: Open| app.does(move |app| app.show(open));
    let is_here = app.store().is_playground() && Page::asked().is_none();
    let pressed = |is_on: bool| if is_on { "true" } else { "false" };
    html! {
        <nav class={classes!("ways", is_open.then_some("open"))} aria-label="Site">
            <a class="tab" href={format!("#{}", catalogue::PLAYGROUND)} aria-current={is_here.then_some("page")}>{ "Playground" }</a>
            <StoryList app={app.clone()}/>
            <button type="button" class="more-ways" aria-label="Menu" aria-expanded={pressed(*is_open)} onclick={ontoggle}>{ "⋯" }</button>
            <div class="listed">
                <a class="tab learn" href="learn.html">{ "Learn" }</a>
                <a class="tab" href="#everyone-reads-and-writes?often=designs">{ "Compare designs" }</a>
                <button type="button" class="tab" aria-haspopup="dialog" onclick={shows(Open::Document)}>{ "Open or edit…" }</button>
                <button type="button" class="share-it" aria-haspopup="dialog" onclick={shows(Open::Share)}>{ "Share" }</button>
                <div class="other-ways">
                    <button type="button" aria-pressed={pressed(app.store().beside.is_some())} onclick={app.does(AppContext::toggle_comparing)}>{ "Compare" }</button>
                    if !app.is_choosing() {
                        <button type="button" class="to-lecture" onclick={app.does(AppContext::toggle_lecture)}>{ "Lecture" }</button>
                    }
                    <a href="#history">{ "Judge a history" }</a>
                    <a href="#glossary">{ "Words" }</a>
                    <a href="#limits">{ "What is left out" }</a>
                    <button type="button" class="keys" aria-haspopup="dialog" onclick={shows(Open::Keys)}>{ "Help" }</button>
                    <button type="button" class="theme" aria-pressed={pressed(dark)} onclick={ontheme}>{ "Dark" }</button>
                </div>
            </div>
        </nav>
    }
}

/// Whether the menu is open. Escape closes it, and so does any click except on its own button.
#[hook]
fn use_menu() -> UseStateHandle<bool> {
    let is_open = use_state_eq(|| false);
    let close = {
        let is_open = is_open.setter();
        move |event: &Event| {
            // The entry with the focus disappears. A dialog gives the focus back to where it was when it opened.
            if platform::around(event, ".ways.open .listed").is_some() {
                platform::focus_on(".more-ways");
            }
            is_open.set(false);
        }
    };
    let on_key = close.clone();
    use_listener(platform::document, "keydown", move |event| {
        if event.unchecked_ref::<KeyboardEvent>().key() == "Escape" {
            on_key(event);
        }
    });
    use_listener(platform::document, "click", move |event| {
        if platform::around(event, ".more-ways").is_none() {
            close(event);
        }
    });
    is_open
}

/// The stories of the site, and the visitor's own.
#[component]
fn StoryList(props: &AppProps) -> Html {
    let app = &props.app;
    let title = &app.store().scenario.title;
    let is_playground = controls::playground::is_round(&app.store().scenario);
    let chapters = catalogue::use_chapters();
    let mut all = chapters.iter().flat_map(|chapter| &chapter.stories);
    let chosen = all.find(|story| story.title == *title);
    // A visitor may keep the title of a story of the site. Then the address says which of the two is open.
    let kept = STORIES.all();
    let own = drafts::stories(&kept);
    let is_own = chosen.is_none() || stories::shown().starts_with('?');
    let open_own = own.iter().find(|own| is_own && own.title == *title);
    let value = match (open_own, chosen) {
        _ if is_playground => OWN,
        (Some(own), _) => own.address,
        (None, Some(story)) => &story.file,
        (None, None) => OWN,
    };
    let onchange = {
        let app = app.clone();
        Callback::from(move |event: Event| {
            if let Some(file) = platform::changed::<String>(&event) {
                stories::go_to(&app, &file);
            }
        })
    };
    let select = use_node_ref();
    {
        // The attribute `selected` does nothing after the visitor has chosen an option. Safari also ignores it in a
        // chapter with a single story.
        let (select, value) = (select.clone(), value.to_owned());
        use_effect(move || {
            platform::set_value(&select, &value);
        });
    }
    html! {
        <select class={classes!("story", (!is_playground).then_some("current"))} aria-label="Story" ref={select} {onchange}>
            if is_playground { <option value={OWN} selected=true>{ "Stories" }</option> }
            for chapter in chapters.iter() {
                <optgroup label={chapter.name.clone()}>
                    for story in &chapter.stories {
                        <option value={story.file.clone()} selected={story.file == value}>
                            { if progress::is_seen(story) { "✓ " } else { "" } }{ &story.title }
                        </option>
                    }
                </optgroup>
            }
            if !own.is_empty() {
                <optgroup label="Your stories">
                    for own in &own {
                        <option value={own.address.to_owned()} selected={own.address == value}>{ own.title }</option>
                    }
                </optgroup>
            }
            if value == OWN && !is_playground { <option value={OWN} selected=true>{ title }</option> }
        </select>
    }
}
