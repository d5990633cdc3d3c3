//! The context menu of a replica, client, link or message on the stage (the picture of the run).
//!
//! The menu lists commands such as crash, cut or write, and opens next to its owner, or below the stage on a phone.

use app_logic::scenario_changes::commands::{self, CommandGroup};
use replication::primitives::ids::Place;
use replication::trace::Seq;
use scene::shapes::geometry::Rect;
use text::tr;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::actions::command_button;
use crate::components::dialogs::requests::request_controls;
use crate::platform;

/// How far the menu stays from its owner and from the edges of the stage.
const MARGIN_PX: f64 = 8.0;

/// What a menu belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuOwner {
    /// A replica or a client.
    Place(Place),
    /// A link.
    Link(Place, Place),
    /// A message, by the record that sent it.
    Message(Seq),
}

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    pub owner: MenuOwner,
    /// The owner's bounds, in pixels of the stage.
    pub anchor: Rect,
    /// The width of the stage.
    pub width: f64,
    /// The height of the stage.
    pub height: f64,
}

/// The menu. It takes the focus when it opens, and gives it back when it closes.
#[component]
pub fn Menu(props: &Props) -> Html {
    let Props {
        app,
        owner,
        anchor,
        width,
        height,
    } = props;
    let menu = use_node_ref();
    {
        let (menu, anchor, width, height) = (menu.clone(), *anchor, *width, *height);
        // Positions the menu after each render, because it may have grown.
        use_effect(move || {
            if let Some(menu) = menu.cast::<HtmlElement>() {
                let (w, h) = platform::size_of(&menu);
                let left = menu_left(anchor, w, width);
                let top = (anchor.centre().y - h / 2.0)
                    .min(height - h - MARGIN_PX)
                    .max(MARGIN_PX);
                platform::set_position(&menu, left, top);
            }
        });
    }
    {
        let menu = menu.clone();
        use_effect_with((), move |()| {
            let menu = menu.cast::<Element>();
            let opener = platform::focused_element();
            // On a phone the menu is below the stage. The stage is scrolled into view, so that both can be seen.
            let scroll_before = platform::scroll_y();
            if let Some(stage) = menu.as_ref().and_then(|menu| menu.parent_element()) {
                platform::scroll_into_view(&stage);
            }
            let scroll_after = platform::scroll_y();
            let controls = ".body button, .body select";
            platform::focus(
                menu.as_ref()
                    .and_then(|menu| menu.query_selector(controls).ok()?),
            );
            // On closing, undo that scroll and return the focus to the opener, unless the user has moved either meanwhile.
            move || {
                if scroll_after != scroll_before && platform::scroll_y() == scroll_after {
                    platform::scroll_to(scroll_before);
                }
                let focused = platform::focused_element();
                let is_inside =
                    menu.is_some_and(|menu| menu.contains(focused.as_ref().map(AsRef::as_ref)));
                if is_inside || focused.is_none_or(|focused| focused.tag_name() == "BODY") {
                    platform::focus(opener);
                }
            }
        });
    }
    let was_tab_pressed = use_mut_ref(|| false);
    let onkeydown = {
        let (app, was_tab_pressed) = (app.clone(), was_tab_pressed.clone());
        Callback::from(move |event: KeyboardEvent| {
            was_tab_pressed.replace(event.key() == "Tab");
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
            let is_inside = menu.is_some_and(|menu| menu.contains(to.as_ref()));
            if was_tab_pressed.take() && !is_inside {
                app.close_overlay();
            }
        })
    };
    let names = &app.store().scenario.names;
    let (name, body) = match *owner {
        MenuOwner::Place(place) => {
            let groups = match place {
                Place::Node(node) => app.with_run(|run, _| commands::for_node(run, node)),
                Place::Client(_) => app
                    .with_run(|run, _| commands::for_all_links(run, place))
                    .into_iter()
                    .collect(),
            };
            let body = html! {
                <>
                    if let Place::Client(client) = place { { request_controls(app, client) } }
                    { for groups.iter().map(|group| group_view(app, group)) }
                    <LinkPicker app={app.clone()} {place}/>
                </>
            };
            (names.place(place).to_owned(), body)
        }
        MenuOwner::Link(from, to) => {
            let name = format!("{} ↔ {}", names.place(from), names.place(to));
            (name, link_body(app, (from, to)))
        }
        MenuOwner::Message(seq) => {
            let message = app.with_run(|run, index| commands::for_message(run, index, seq));
            let body = match message {
                Some(message) => group_view(app, &message),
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

/// The left edge of a menu of width `w`: right of the anchor if it fits, or else left of it, or else at the stage's right edge.
fn menu_left(anchor: Rect, w: f64, stage_width: f64) -> f64 {
    let (right, left) = (anchor.right() + MARGIN_PX, anchor.x - w - MARGIN_PX);
    if right + w + MARGIN_PX <= stage_width {
        right
    } else if left >= MARGIN_PX {
        left
    } else {
        (stage_width - w - MARGIN_PX).max(MARGIN_PX)
    }
}

/// The commands for a link, and for the messages on it.
fn link_body(app: &AppContext, ends: (Place, Place)) -> Html {
    let link_commands = app.with_run(|run, _| commands::for_link(run, ends));
    let messages = app.with_run(|run, index| commands::for_messages(run, index, ends));
    html! {
        <>
            { group_view(app, &link_commands) }
            { for messages.iter().map(|group| group_view(app, group)) }
        </>
    }
}

fn group_view(app: &AppContext, group: &CommandGroup) -> Html {
    html! {
        <div class="group">
            if !group.description.is_empty() { <p>{ &group.description }</p> }
            if !group.commands.is_empty() {
                <div class="commands">{ for group.commands.iter().map(|command| command_button(app, command, None)) }</div>
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct LinkPickerProps {
    app: AppContext,
    place: Place,
}

/// A list of the links of a replica or client, for users who can't point at one on the stage.
#[component]
fn LinkPicker(props: &LinkPickerProps) -> Html {
    let LinkPickerProps { app, place } = props;
    let chosen = use_state(|| None::<usize>);
    let names = &app.store().scenario.names;
    let others = app.with_run(|run, _| commands::neighbours(run, *place));
    let onchange = {
        let chosen = chosen.setter();
        Callback::from(move |event: Event| chosen.set(platform::event_value(&event)))
    };
    let other = chosen.and_then(|index| others.get(index));
    html! {
        <div class="group">
            <label>
                { tr!("One of its links") }
                <select {onchange}>
                    <option key="choose" value="" selected={chosen.is_none()}>{ tr!("choose…") }</option>
                    for (index, other) in others.iter().enumerate() {
                        <option key={index} value={index.to_string()} selected={*chosen == Some(index)}>{ tr!(context: "a link to a replica or a client", "to {place}", place = names.place(*other)) }</option>
                    }
                </select>
            </label>
            { for other.map(|other| link_body(app, (*place, *other))) }
        </div>
    }
}
