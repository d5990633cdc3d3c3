//! What the visitor can do to a replica or a link, or let a client do: a small dialog next to it on the stage. On a
//! phone, the dialog is below the stage.

use app_logic::scenario_changes::commands::{self, CommandGroup};
use replication::primitives::ids::Place;
use replication::trace::Seq;
use scene::shapes::geometry::Rect;
use text::tr;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::actions::button;
use crate::components::dialogs::requests::requests;
use crate::platform;

/// How far the menu stays from the edges of the stage, in pixels.
const MARGIN: f64 = 8.0;

/// What a menu belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whose {
    /// A replica or a client.
    Place(Place),
    /// A link.
    Link(Place, Place),
    /// A message, by the record that sent it.
    Message(Seq),
}

/// What the menu belongs to, and where that is.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// What the menu belongs to.
    pub whose: Whose,
    /// The place of that, in pixels of the stage.
    pub beside: Rect,
    /// The width of the stage.
    pub width: f64,
    /// The height of the stage.
    pub height: f64,
}

/// The menu of a replica or a client.
#[component]
pub fn Menu(props: &Props) -> Html {
    let Props {
        app,
        whose,
        beside,
        width,
        height,
    } = props;
    let menu = use_node_ref();
    {
        let (menu, beside, width, height) = (menu.clone(), *beside, *width, *height);
        // This runs after each drawing, because the menu may have grown.
        use_effect(move || {
            if let Some(menu) = menu.cast::<HtmlElement>() {
                let (w, h) = platform::size_of(&menu);
                let left = left_of(beside, w, width);
                let top = (beside.centre().y - h / 2.0)
                    .min(height - h - MARGIN)
                    .max(MARGIN);
                platform::put_at(&menu, left, top);
            }
        });
    }
    {
        let menu = menu.clone();
        use_effect_with((), move |()| {
            let menu = menu.cast::<Element>();
            let opener = platform::focused();
            // On a phone the menu is below the stage. The stage is scrolled into view, so that both can be seen.
            let before = platform::scrolled();
            if let Some(stage) = menu.as_ref().and_then(|menu| menu.parent_element()) {
                platform::bring_into_sight(&stage);
            }
            let moved = platform::scrolled();
            platform::focus(menu.as_ref().and_then(|menu| {
                menu.query_selector(".body button, .body select")
                    .ok()
                    .flatten()
            }));
            // When the menu closes, the element that opened it gets the focus back, unless the focus is elsewhere by
            // then.
            move || {
                if moved != before && platform::scrolled() == moved {
                    platform::scroll_to(before);
                }
                let focused = platform::focused();
                let inside =
                    menu.is_some_and(|menu| menu.contains(focused.as_ref().map(AsRef::as_ref)));
                if inside || focused.is_none_or(|focused| focused.tag_name() == "BODY") {
                    platform::focus(opener);
                }
            }
        });
    }
    let tabs = use_mut_ref(|| false);
    let onkeydown = {
        let (app, tabs) = (app.clone(), tabs.clone());
        Callback::from(move |event: KeyboardEvent| {
            tabs.replace(event.key() == "Tab");
            if event.key() == "Escape" {
                event.stop_propagation();
                app.close_overlay();
            }
        })
    };
    let onfocusout = {
        let (app, menu) = (app.clone(), menu.clone());
        // Tab out of the menu closes it, because it would cover the element that gets the focus. A click outside closes
        // it in another way.
        Callback::from(move |event: FocusEvent| {
            let to = event.related_target().and_then(|to| to.dyn_into().ok());
            let menu = menu.cast::<Element>();
            let inside = menu.is_some_and(|menu| menu.contains(to.as_ref()));
            if tabs.take() && !inside {
                app.close_overlay();
            }
        })
    };
    let names = &app.store().scenario.names;
    let (name, body) = match *whose {
        Whose::Place(place) => {
            let groups = match place {
                Place::Node(node) => app.with(|run, _| commands::of_node(run, node)),
                Place::Client(_) => app
                    .with(|run, _| commands::of_links(run, place))
                    .into_iter()
                    .collect(),
            };
            let body = html! {
                <>
                    if let Place::Client(client) = place { { requests(app, client) } }
                    { for groups.iter().map(|each| group(app, each)) }
                    <Links app={app.clone()} {place}/>
                </>
            };
            (names.place(place).to_owned(), body)
        }
        Whose::Link(one, other) => {
            let name = format!("{} ↔ {}", names.place(one), names.place(other));
            (name, link(app, (one, other)))
        }
        Whose::Message(seq) => {
            let message = app.with(|run, index| commands::of_message(run, index, seq));
            let body = match message {
                Some(message) => group(app, &message),
                None => html! { <p>{ tr!("It is no longer on the wire.") }</p> },
            };
            (tr!("This message").to_owned(), body)
        }
    };
    html! {
        <div class="menu" ref={menu} role="dialog" aria-label={name.clone()} {onkeydown} {onfocusout}>
            <h3>
                { name }
                <button type="button" class="icon quiet" aria-label={tr!(context: "button", "Close")} onclick={app.callback(AppContext::close_overlay)}>{ "✕" }</button>
            </h3>
            <div class="body">{ body }</div>
        </div>
    }
}

/// The left edge of a menu of width `w`: to the right of what it belongs to if there is room, or else to the left, or
/// else as far to the right as possible.
fn left_of(beside: Rect, w: f64, room: f64) -> f64 {
    let (right, left) = (beside.right() + MARGIN, beside.x - w - MARGIN);
    match right + w + MARGIN <= room {
        true => right,
        false if left >= MARGIN => left,
        false => (room - w - MARGIN).max(MARGIN),
    }
}

/// What the visitor can do to a link, and to the messages on it.
fn link(app: &AppContext, ends: (Place, Place)) -> Html {
    let (own, messages) = app.with(|run, index| {
        (
            commands::of_link(run, ends),
            commands::of_messages(run, index, ends),
        )
    });
    html! {
        <>
            { group(app, &own) }
            { for messages.iter().map(|each| group(app, each)) }
        </>
    }
}

fn group(app: &AppContext, group: &CommandGroup) -> Html {
    html! {
        <div class="group">
            if !group.says.is_empty() { <p>{ &group.says }</p> }
            if !group.commands.is_empty() {
                <div class="commands">{ for group.commands.iter().map(|command| button(app, command, None)) }</div>
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct LinksProps {
    app: AppContext,
    place: Place,
}

/// The links of a place in a list, for visitors who can't point at one on the stage.
#[component]
fn Links(props: &LinksProps) -> Html {
    let LinksProps { app, place } = props;
    let chosen = use_state(|| None::<usize>);
    let names = &app.store().scenario.names;
    let others = app.with(|run, _| commands::neighbours(run, *place));
    let onchange = {
        let chosen = chosen.setter();
        Callback::from(move |event: Event| chosen.set(platform::changed(&event)))
    };
    let other = chosen.and_then(|number| others.get(number));
    html! {
        <div class="group">
            <label>
                { tr!("One of its links") }
                <select {onchange}>
                    <option key="choose" value="" selected={chosen.is_none()}>{ tr!("choose…") }</option>
                    for (number, other) in others.iter().enumerate() {
                        <option key={number} value={number.to_string()} selected={*chosen == Some(number)}>{ tr!(context: "a link to a replica or a client", "to {place}", place = names.place(*other)) }</option>
                    }
                </select>
            </label>
            { for other.map(|other| link(app, (*place, *other))) }
        </div>
    }
}
