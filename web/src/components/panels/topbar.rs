//! The top bar: the logo, the site's navigation, and a menu with the other pages and commands.
//!
//! `is_one_file` tells whether this is the single-file build, which lacks the site's static pages, such as the lessons and the gallery.

use text::address::Page;
use text::language::{tr_in, tr_title};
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
use crate::components::widgets::toggle;
use crate::platform;
use crate::platform::listeners::use_listener;
use app_logic::store::Overlay;

#[derive(Properties)]
pub struct Props {
    pub app: AppContext,
    /// Whether the page below the bar shows the open run.
    pub shows_run: bool,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.shows_run == other.shows_run && self.app.has_same_state(&other.app)
    }
}

/// The logo and the navigation.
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
            // The playground's switch between one payment and live traffic. A narrow window has no room for it beside the headline.
            if props.shows_run { { activities(&props.app) } }
            <Navigation app={props.app.clone()}/>
        </header>
    }
}

/// The main links, the language menu, Share, and a menu with the rest.
#[component]
fn Navigation(props: &AppProps) -> Html {
    let app = &props.app;
    let is_open = use_menu();
    // Fetching the list of stories makes `web/js/page/offline.js` cache the stories that the site's host has added to it.
    use_effect_with((), |()| {
        platform::read_file(&story_list::story_url("index"), Callback::noop());
    });
    // The theme is read at each render, because a link can change it too. The state only triggers a render.
    let is_dark = platform::is_dark();
    let theme_setter = use_state(|| is_dark).setter();
    let ontheme = Callback::from(move |_: MouseEvent| {
        platform::set_dark(!is_dark);
        theme_setter.set(!is_dark);
    });
    let open_overlay = |overlay| app.callback(move |app| app.show_overlay(overlay));
    let pressed = |is_on: bool| if is_on { "true" } else { "false" };
    let current_link = current_place(app);
    let is_puzzle = current_link == Some(places::PUZZLES);
    let label = |link: Link| tr_in("page of the site", link.label);
    // On a phone, the pinned link is outside the menu.
    let pinned = if is_one_file() {
        places::STORIES
    } else {
        places::LEARN
    };
    let tab = |link: Link| {
        let class = classes!("tab", (link == pinned).then_some("pinned"));
        let current = (current_link == Some(link)).then_some("page");
        // From elsewhere, the playground's link returns to the user's settings. In the playground, it resets them.
        let resets_playground = link == places::PLAYGROUND && current_link == Some(link);
        let href = match link {
            places::PLAYGROUND if !resets_playground => format!("#{}", routing::playground_url()),
            _ => link.address.to_owned(),
        };
        let onclick = match link {
            _ if resets_playground => Some(reset_playground(app)),
            places::COMPARE if current.is_some() => Some(Callback::from(prevent_reload)),
            _ => None,
        };
        html! {
            if link == places::STORIES && is_one_file() {
                <button type="button" {class} aria-haspopup="dialog">{ label(link) }</button>
            } else {
                <a {class} {href} {onclick} aria-current={current}>{ label(link) }</a>
            }
        }
    };
    let menu_link = |link: Link| html! { <a href={link.address}>{ label(link) }</a> };
    let store = app.store();
    let title = tr_title(&store.scenario.title);
    let is_available = |link: &Link| link.address.starts_with('#') || !is_one_file();
    html! {
        <nav class={classes!("ways", is_open.then_some("open"))} aria-label={tr!(context: "this web site", "Site")}>
            if current_link == Some(places::STORIES) { <span class="story" lang={language_of(app, title)}>{ title }</span> }
            { tab(pinned) }
            <button type="button" class="more-ways" aria-label={tr!("Menu")} aria-expanded={pressed(*is_open)} onclick={toggle(&is_open)}>{ "⋯" }</button>
            <div class="listed">
                <>{ for places::PLACES.into_iter().filter(|link| is_available(link) || *link == places::STORIES).map(tab) }</>
                <LanguageMenu app={app.clone()}/>
                <button type="button" class="share-it" aria-haspopup="dialog" onclick={open_overlay(Overlay::Share)}>{ tr!(context: "button", "Share") }</button>
                <div class="other-ways">
                    if !is_puzzle {
                        <button type="button" aria-pressed={pressed(app.store().comparison.is_some())} onclick={app.callback(AppContext::toggle_comparing)}>{ tr!("Side by side") }</button>
                    }
                    if !app.is_choosing_second_run() && !is_puzzle {
                        <button type="button" class="to-lecture" onclick={app.callback(AppContext::toggle_lecture)}>{ tr!(context: "view for a projector", "Lecture") }</button>
                    }
                    <>{ for places::OTHERS.into_iter().filter(is_available).map(menu_link) }</>
                    <button type="button" class="keys" aria-haspopup="dialog" onclick={open_overlay(Overlay::Keys)}>{ tr!(context: "the help of the page", "Help") }</button>
                    <button type="button" class="theme" aria-pressed={pressed(is_dark)} onclick={ontheme}>{ tr!(context: "colour theme", "Dark") }</button>
                </div>
            </div>
        </nav>
    }
}

/// Ignores a click on the link to the open page, because loading it again would restart its runs.
fn prevent_reload(event: MouseEvent) {
    if !platform::opens_elsewhere(&event) {
        event.prevent_default();
    }
}

/// A click handler that resets the playground. The link alone would do nothing if the URL does not have the user's changes yet.
fn reset_playground(app: &AppContext) -> Callback<MouseEvent> {
    let app = app.clone();
    Callback::from(move |event: MouseEvent| {
        if !platform::opens_elsewhere(&event) {
            event.prevent_default();
            routing::reset_playground(&app);
        }
    })
}

/// The main link to which the open view belongs, if any.
fn current_place(app: &AppContext) -> Option<Link> {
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

/// Whether this is the single-file build. It has no other pages, so `web/js/one-file/gallery.js` opens the gallery over this one.
pub fn is_one_file() -> bool {
    let marker = platform::document().and_then(|page| page.query_selector(".alone").ok()?);
    marker.is_some()
}

/// Whether the menu is open. Escape closes it, and so does any click except on its own button or on the language.
#[hook]
fn use_menu() -> UseStateHandle<bool> {
    let is_open = use_state_eq(|| false);
    let close = {
        let is_open = is_open.setter();
        move |event: &Event| {
            // The entry with the focus disappears. A dialog gives the focus back to where it was when it opened.
            if platform::closest(event, ".ways.open .listed").is_some() {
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
        if platform::closest(event, ".more-ways, .ways .language").is_none() {
            close(event);
        }
    });
    is_open
}
