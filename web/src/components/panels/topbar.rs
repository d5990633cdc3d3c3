//! The top of the page: the ways to the playground, the stories and everything else.

use text::address::Page;
use text::language::{title, tr_in};
use text::tr;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::language::LanguageMenu;
use crate::app::routing;
use crate::app::story_list;
use crate::components::panels::activities::activities;
use crate::components::panels::places::{self, Link};
use crate::components::stage::caption::language_of;
use crate::components::widgets::after_sliding::after_sliding;
use crate::platform;
use crate::platform::listeners::use_listener;
use app_logic::store::Overlay;

/// The properties of the top of the page.
#[derive(Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// Whether the open run is below it, and no other page.
    pub shows_run: bool,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.shows_run == other.shows_run && self.app.has_same_state(&other.app)
    }
}

/// The name of the page, and the ways.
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
            // A narrow window has no room for it beside the headline.
            if props.shows_run { { activities(&props.app) } }
            { after_sliding(&props.app, |app| html! { <Ways {app}/> }) }
        </header>
    }
}

/// The six places, the language, Share, and a menu with the rest.
#[component]
fn Ways(props: &AppProps) -> Html {
    let app = &props.app;
    let is_open = use_menu();
    // When the list of stories is read, `web/js/page/offline.js` keeps the stories that the host has added to it.
    use_effect_with((), |()| {
        platform::read_file(&story_list::story_url("index"), Callback::noop());
    });
    // This is read again for each drawing, because a link can change the theme too.
    let dark = platform::is_dark();
    let chosen = use_state(|| dark).setter();
    let ontheme = Callback::from(move |_: MouseEvent| {
        platform::set_dark(!dark);
        chosen.set(!dark);
    });
    let ontoggle = {
        let is_open = is_open.clone();
        Callback::from(move |_: MouseEvent| is_open.set(!*is_open))
    };
    let shows = |open: Overlay| app.callback(move |app| app.show_overlay(open));
    let pressed = |is_on: bool| if is_on { "true" } else { "false" };
    let here = place_of(app);
    let is_puzzle = here == Some(places::PUZZLES);
    let label = |link: Link| tr_in("page of the site", link.label);
    // On a phone, it is outside the menu.
    let pinned = if is_one_file() {
        places::STORIES
    } else {
        places::LEARN
    };
    let tab = |place: Link| {
        let class = classes!("tab", (place == pinned).then_some("pinned"));
        let current = (here == Some(place)).then_some("page");
        let starts_afresh = place == places::PLAYGROUND && here == Some(place);
        let href = match place {
            places::PLAYGROUND if !starts_afresh => format!("#{}", routing::playground_url()),
            _ => place.address.to_owned(),
        };
        let onclick = match place {
            _ if starts_afresh => Some(start_afresh(app)),
            places::COMPARE if current.is_some() => Some(Callback::from(stay)),
            _ => None,
        };
        html! {
            if place == places::STORIES && is_one_file() {
                <button type="button" {class} aria-haspopup="dialog">{ label(place) }</button>
            } else {
                <a {class} {href} {onclick} aria-current={current}>{ label(place) }</a>
            }
        }
    };
    let other = |link: Link| html! { <a href={link.address}>{ label(link) }</a> };
    let store = app.store();
    let title = title(&store.scenario.title);
    let is_there = |link: &Link| link.address.starts_with('#') || !is_one_file();
    html! {
        <nav class={classes!("ways", is_open.then_some("open"))} aria-label={tr!(context: "this web site", "Site")}>
            if here == Some(places::STORIES) { <span class="story" lang={language_of(app, title)}>{ title }</span> }
            { tab(pinned) }
            <button type="button" class="more-ways" aria-label={tr!("Menu")} aria-expanded={pressed(*is_open)} onclick={ontoggle}>{ "⋯" }</button>
            <div class="listed">
                <>{ for places::PLACES.into_iter().filter(|it| is_there(it) || *it == places::STORIES).map(tab) }</>
                <LanguageMenu app={app.clone()}/>
                <button type="button" class="share-it" aria-haspopup="dialog" onclick={shows(Overlay::Share)}>{ tr!(context: "button", "Share") }</button>
                <div class="other-ways">
                    if !is_puzzle {
                        <button type="button" aria-pressed={pressed(app.store().comparison.is_some())} onclick={app.callback(AppContext::toggle_comparing)}>{ tr!("Side by side") }</button>
                    }
                    if !app.is_choosing_second_run() && !is_puzzle {
                        <button type="button" class="to-lecture" onclick={app.callback(AppContext::toggle_lecture)}>{ tr!(context: "view for a projector", "Lecture") }</button>
                    }
                    <>{ for places::OTHERS.into_iter().filter(is_there).map(other) }</>
                    <button type="button" class="keys" aria-haspopup="dialog" onclick={shows(Overlay::Keys)}>{ tr!(context: "the help of the page", "Help") }</button>
                    <button type="button" class="theme" aria-pressed={pressed(dark)} onclick={ontheme}>{ tr!(context: "colour theme", "Dark") }</button>
                </div>
            </div>
        </nav>
    }
}

/// The page that the link leads to is open, and loading it again would start its runs again.
fn stay(event: MouseEvent) {
    if !platform::opens_elsewhere(&event) {
        event.prevent_default();
    }
}

/// The link alone would do nothing if the address has not followed the visitor's changes yet.
fn start_afresh(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        if !platform::opens_elsewhere(&event) {
            event.prevent_default();
            routing::reset_playground(&app);
        }
    })
}

/// The place to which the open view belongs, if it belongs to one.
fn place_of(app: &AppContext) -> Option<Link> {
    let store = app.store();
    Some(match platform::fragment().page() {
        Some(Page::Write) => places::WRITE,
        Some(_) => return None,
        None if store.scenario.is_puzzle() => places::PUZZLES,
        None if store.shows_survey => places::COMPARE,
        None if playground::is_round(&store.scenario) => places::PLAYGROUND,
        None => places::STORIES,
    })
}

/// Whether this is the site in one file. It has no other pages, so `web/js/one-file/gallery.js` opens the gallery over this one.
pub fn is_one_file() -> bool {
    let marked = platform::document().and_then(|page| page.query_selector(".alone").ok()?);
    marked.is_some()
}

/// Whether the menu is open. Escape closes it, and so does any click except on its own button or on the language.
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
        if platform::around(event, ".more-ways, .ways .language").is_none() {
            close(event);
        }
    });
    is_open
}
