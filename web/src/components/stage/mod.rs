//! The stage: the picture of replicas, clients, the links between them (*wires*) and moving messages (*chips*).
//!
//! Yew renders the static shapes, and a [`ChipPainter`] animates the messages above them. Live traffic (the playground's
//! continuous workload) has its own component, in [`traffic`].
//! A page can have several stages, because each gets all its state from its context.
//! An *actor* is a replica or a client, and the *cursor* is the position of playback. `Late` loads a view's code on demand.

pub mod announce;
mod buttons;
pub mod caption;
mod keys;
pub mod legend;
pub mod sight;
pub mod traffic;

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::store::{Generation, Overlay};
use replication::primitives::ids::Place;
use run_index::{DisplayOptions, Subject};
use scene::Stage as Scene;
use scene::shapes::geometry::{Point, Rect};
use scene::stage::{Actor, Wire};
use text::language::tr_title;
use text::tr;
use web_sys::{Element, HtmlCanvasElement, SvggElement};
use yew::prelude::*;

use crate::app::chunks::{Late, LateView, use_common};
use crate::app::context::{AppContext, RenderGroup, TickProps, use_ticks};
use crate::app::player::NextPaint;
use crate::components::dialogs::menu::MenuOwner;
use crate::components::widgets::per_tick::per_tick;
use crate::paint::chips::ChipPainter;
use crate::paint::worker_canvas::Viewport;
use crate::paint::{render_shapes, svg_number};
use crate::platform;
use buttons::Buttons;
use sight::use_picture_size;

/// The stage's painter, which is `None` until the stage is mounted.
type SharedPainter = Rc<RefCell<Option<ChipPainter>>>;

/// The stage at the context's cursor. For live traffic, it stays empty until the lazily loaded chunk has arrived.
#[component]
pub fn Stage(props: &TickProps) -> Html {
    let app = props.app.clone();
    let is_traffic =
        DisplayOptions::for_scenario(&app.store().scenario).subject == Subject::Traffic;
    let is_chunk_loaded = use_common(is_traffic).is_some();
    if !is_traffic {
        html! { <StoryStage {app} group={props.group}/> }
    } else if is_chunk_loaded {
        html! { <Late {app} view={LateView::Traffic}/> }
    } else {
        html! { <div class="stage"/> }
    }
}

/// The stage of a hand-written scenario, or of the playground's single payment.
#[component]
fn StoryStage(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let container = use_node_ref();
    let chip_layer = use_node_ref();
    let canvas = use_node_ref();
    let painter = use_mut_ref(|| None::<ChipPainter>);
    let size = use_picture_size(app, &container);
    use_painter(app, &painter, &chip_layer, &canvas);
    let scene = Rc::new(scene_at_cursor(app, size));
    use_repaint(app, &painter, &scene);
    let menu = current_menu(app, &scene);
    let onclick = on_click(app, &container, &painter);
    let on_open = use_stable_callback(app.run_callback(AppContext::show_overlay));
    let on_open = (!app.is_read_only()).then_some(on_open);
    let on_press = use_stable_callback(app.run_callback(buttons::press));
    let store = app.store();
    let title = tr_title(&store.scenario.title);
    let [width, height] = <[f64; 2]>::from(size).map(svg_number);
    // The view box lets the stage scale when it is printed.
    let view_box = format!("0 0 {width} {height}");
    let actor_item = |index: usize, actor: &Actor| StaticItem::Actor {
        actor: actor.clone(),
        is_menu_open: store.overlay == Overlay::Menu(actor.place),
        is_tab_stop: index == 0,
    };
    html! {
        <div class="stage" ref={container} data-stage-ready={(!scene.nodes.is_empty()).then_some("")}>
            <svg
                class="scene"
                role="group"
                aria-label={tr!("Stage: {title}")}
                // The width is in pixels, not 100%. Otherwise the browser would lay out the drawing several times while
                // it computes the width of the page.
                width={width.clone()}
                height={height.clone()}
                viewBox={view_box.clone()}
                {onclick}
                onkeydown={|event: KeyboardEvent| _ = keys::move_focus(&event)}
            >
                <g class="grounds" aria-hidden="true">{ render_shapes(&scene.backgrounds) }</g>
                <StaticView on_open={on_open.clone()} item={StaticItem::Wires(scene.wires.clone())}/>
                for (index, actor) in scene.actors().enumerate() {
                    <StaticView key={Scene::key(actor.place)} on_open={on_open.clone()} item={actor_item(index, actor)}/>
                }
                <g class="signs" aria-hidden="true">{ render_shapes(&scene.signs) }</g>
                if !app.is_read_only() {
                    <g class="buttons">
                        <g aria-hidden="true">{ render_shapes(&scene.click_hint()) }</g>
                        <Buttons {on_press} buttons={scene.buttons()}/>
                    </g>
                }
            </svg>
            // Chips have their own SVG, so that moving them doesn't repaint the static shapes.
            <svg class="scene moving" aria-hidden="true" {width} {height} viewBox={view_box}>
                <g class="chips" ref={chip_layer}/>
            </svg>
            <canvas class="moving" ref={canvas} aria-hidden="true"></canvas>
            if let Some(Menu { owner, anchor }) = menu {
                <Late key={menu_key(owner)} app={app.clone()} view={LateView::Menu(owner, anchor, size)}/>
            }
            { text_alternative(&props.app) }
        </div>
    }
}

/// Returns a callback that is equal across renders, and forwards to the latest `callback`. Children that receive it
/// therefore re-render only when their shapes change.
#[hook]
fn use_stable_callback<T: 'static>(callback: Callback<T>) -> Callback<T> {
    let latest = use_mut_ref(Callback::noop);
    latest.replace(callback);
    use_callback((), move |input, ()| {
        let callback = latest.borrow().clone();
        callback.emit(input);
    })
}

/// Creates the painter on mount, and registers it with the player until the stage is unmounted.
#[hook]
fn use_painter(app: &AppContext, painter: &SharedPainter, layer: &NodeRef, canvas: &NodeRef) {
    let painter = painter.clone();
    let player = app.player().clone();
    let layer = layer.clone();
    let canvas = canvas.clone();
    use_effect_with((), move |()| {
        if let Some(layer) = layer.cast::<SvggElement>()
            && let Some(canvas) = canvas.cast::<HtmlCanvasElement>()
        {
            *painter.borrow_mut() = ChipPainter::new(layer, canvas);
        }
        player.set_paint(Some(Box::new(move |simulation, pace| {
            match painter.borrow_mut().as_mut() {
                Some(painter) => simulation.with_run(|run, index| painter.paint(run, index, pace)),
                None => NextPaint::Tick,
            }
        })));
        move || player.set_paint(None)
    });
}

/// Everything but the cursor that the chips depend on.
struct ChipInputs {
    app: AppContext,
    /// During a drag, the context's snapshot of the state stays as it was.
    generation: Generation,
    stage: Rc<Scene>,
    viewport: Viewport,
    /// The index of the highlighted violation.
    highlighted: Option<usize>,
    reduced_motion: bool,
}

/// Ignores what changes with the cursor, because the player paints those changes.
impl PartialEq for ChipInputs {
    fn eq(&self, other: &Self) -> bool {
        self.app.has_same_state(&other.app)
            && self.generation == other.generation
            && self.stage.has_same_layout(&other.stage)
            && self.viewport == other.viewport
            && self.highlighted == other.highlighted
            && self.reduced_motion == other.reduced_motion
    }
}

/// Repaints all chips whenever their [`ChipInputs`] change.
#[hook]
fn use_repaint(app: &AppContext, painter: &SharedPainter, scene: &Rc<Scene>) {
    let painter = painter.clone();
    let inputs = ChipInputs {
        app: app.clone(),
        generation: app.run().generation,
        stage: scene.clone(),
        viewport: Viewport::current(scene.width, scene.height),
        highlighted: app.highlighted_violation(),
        reduced_motion: platform::prefers_reduced_motion(),
    };
    // A memo runs during the render. On a slow machine, Yew would defer an effect to the next frame.
    use_memo(inputs, move |inputs| {
        inputs.app.with_run(|run, index| {
            if let Some(painter) = painter.borrow_mut().as_mut() {
                painter.highlighted = inputs
                    .highlighted
                    .and_then(|violation| run.violations().get(violation))
                    .cloned();
                painter.stage = inputs.stage.clone();
                painter.viewport = inputs.viewport;
                painter.reduced_motion = inputs.reduced_motion;
                painter.rebuild_chips(run, index);
            }
        });
    });
}

/// Lays out the static shapes for the cursor. In an exam, they don't reveal what went wrong.
fn scene_at_cursor(app: &AppContext, size: (f64, f64)) -> Scene {
    let (width, height) = size;
    // The stage stays empty until it has been measured. By then, the whole page has its event listeners too.
    if width <= 0.0 {
        return Scene::default();
    }
    let selected = app.selected_violation();
    app.with_highlighted(|run, index, highlighted| {
        if app.is_exam {
            let violation = selected.and_then(|violation| run.violations().get(violation));
            scene::stage::stage_without_verdicts(run, index, size, violation)
        } else {
            scene::stage(run, index, width, height, highlighted)
        }
    })
}

/// An open context menu.
struct Menu {
    /// The node, client, link or message that the menu belongs to.
    owner: MenuOwner,
    /// The area of the stage that the menu points at.
    anchor: Rect,
}

/// The menu that is open on the stage, if any.
fn current_menu(app: &AppContext, scene: &Scene) -> Option<Menu> {
    match app.store().overlay {
        Overlay::Menu(place) => Some(Menu {
            owner: MenuOwner::Place(place),
            anchor: actor_anchor(scene, place),
        }),
        Overlay::Link(from, to) => Some(Menu {
            owner: MenuOwner::Link(from, to),
            anchor: wire_anchor(scene, from, to)?,
        }),
        Overlay::Message(seq) => app.with_run(|run, index| {
            let flights = scene::flights_of(run, index, &[seq], scene, None);
            let flight = flights.first()?;
            let centre = scene::chip_position(flight, run.now().0 as f64);
            Some(Menu {
                owner: MenuOwner::Message(seq),
                anchor: Rect::around(centre, 2.0 * flight.half_width, 2.0 * flight.half_height),
            })
        }),
        _ => None,
    }
}

/// The bounds of a node or client. For a proxy that is not drawn, this is the centre of the stage.
fn actor_anchor(scene: &Scene, place: Place) -> Rect {
    let actor = scene.actors().find(|actor| actor.place == place);
    let centre = Rect::new(0.5 * scene.width, 0.5 * scene.height, 0.0, 0.0);
    actor.map_or(centre, |actor| actor.rect)
}

/// A small square around the midpoint of a wire.
fn wire_anchor(scene: &Scene, from: Place, to: Place) -> Option<Rect> {
    let wire = scene.wires.iter().find(|wire| wire.link == (from, to))?;
    Some(Rect::around(wire.curve.at(0.5), 8.0, 8.0))
}

/// The Yew key of a menu, so that a menu with another owner is mounted afresh.
fn menu_key(owner: MenuOwner) -> String {
    match owner {
        MenuOwner::Place(place) => Scene::key(place),
        MenuOwner::Link(from, to) => format!("{}-{}", Scene::key(from), Scene::key(to)),
        MenuOwner::Message(seq) => format!("message-{}", seq.0),
    }
}

/// What is open after a click on a node or client, whose menu the click toggles.
fn toggled_menu(place: Place, is_open: bool) -> Overlay {
    if is_open {
        Overlay::None
    } else {
        Overlay::Menu(place)
    }
}

/// Opens the menu of the message under the pointer, or closes the open menu. Chips move and may be on a canvas, so they
/// have no click handlers of their own.
fn on_click(
    app: &AppContext,
    container: &NodeRef,
    painter: &SharedPainter,
) -> Callback<MouseEvent> {
    let container = container.clone();
    let painter = painter.clone();
    app.run_callback(move |app, event: MouseEvent| {
        let Some(point) = pointer_position(&container, &event) else {
            return;
        };
        let message = painter
            .borrow()
            .as_ref()
            .and_then(|painter| painter.message_at(point));
        match message {
            Some(seq) if !app.is_read_only() => app.show_overlay(Overlay::Message(seq)),
            // The click has bubbled up from a wire, which has opened its own menu.
            _ if platform::closest(&event, ".wires").is_some() => {}
            _ if app.store().overlay == Overlay::None => {}
            _ => app.show_overlay(Overlay::None),
        }
    })
}

/// The pointer's position in the stage's coordinates, allowing for CSS zoom.
fn pointer_position(container: &NodeRef, event: &MouseEvent) -> Option<Point> {
    let container = container.cast::<Element>()?;
    let bounds = platform::client_rect(&container);
    let zoom = platform::zoom(&container);
    Some(Point::new(
        (f64::from(event.client_x()) - bounds.left) / zoom,
        (f64::from(event.client_y()) - bounds.top) / zoom + f64::from(container.scroll_top()),
    ))
}

/// A visually hidden description of the stage, for screen readers.
pub fn text_alternative(app: &AppContext) -> Html {
    per_tick(app, RenderGroup::ScreenReader, description)
}

fn description(app: &AppContext) -> Html {
    let lines = app.with_run(scene::text_alternative);
    html! {
        <div class="unseen" data-at-us={app.run().now().0.to_string()}>
            <p>{ tr!("On the stage now:") }</p>
            <ul>
                for line in lines { <li>{ line }</li> }
            </ul>
        </div>
    }
}

/// A part of the stage that does not move.
#[derive(Clone, PartialEq)]
enum StaticItem {
    Wires(Vec<Wire>),
    /// A node or a client.
    Actor {
        actor: Actor,
        is_menu_open: bool,
        /// Whether Tab focuses this actor. The arrow keys reach the others.
        is_tab_stop: bool,
    },
}

#[derive(PartialEq, Properties)]
struct StaticViewProps {
    item: StaticItem,
    /// Opens a menu. `None` on a read-only stage.
    on_open: Option<Callback<Overlay>>,
}

/// Renders a [`StaticItem`]. It is a component so that Yew skips the items that have not changed since the last tick.
#[component]
fn StaticView(props: &StaticViewProps) -> Html {
    let on_open = props.on_open.as_ref();
    match &props.item {
        StaticItem::Wires(wires) => html! {
            <g class="wires" aria-hidden="true">
                for wire in wires { { wire_view(wire, on_open) } }
            </g>
        },
        StaticItem::Actor {
            actor,
            is_menu_open,
            is_tab_stop,
        } => actor_view(actor, *is_menu_open, *is_tab_stop, on_open),
    }
}

/// A wire, with a wider invisible path as its click target. Keyboard users reach a link through the menu at either end.
fn wire_view(wire: &Wire, on_open: Option<&Callback<Overlay>>) -> Html {
    let (from, to) = wire.link;
    let onclick = on_open.map(|open| open.reform(move |_: MouseEvent| Overlay::Link(from, to)));
    html! {
        <g key={wire.key()} data-wire={wire.key()}>
            { render_shapes(std::slice::from_ref(&wire.line)) }
            if onclick.is_some() { <path class="wire-hit" d={wire.curve.path()} {onclick}/> }
        </g>
    }
}

/// A node or a client. Unless the stage is read-only, it is a button that toggles its menu.
fn actor_view(
    actor: &Actor,
    is_menu_open: bool,
    is_tab_stop: bool,
    on_open: Option<&Callback<Overlay>>,
) -> Html {
    let toggled = toggled_menu(actor.place, is_menu_open);
    let on_press = on_open.map(|on_open| on_open.reform(move |()| toggled));
    html! {
        <g class={classes!(on_open.is_some().then_some("actor"), actor.class.clone())} data-place={Scene::key(actor.place)}>
            <g aria-hidden="true">{ render_shapes(&actor.shapes) }</g>
            if let Some(on_press) = on_press { { hit_target(actor.rect, &actor.aria, Some(is_menu_open), is_tab_stop, on_press) } }
        </g>
    }
}

/// A transparent SVG button over a drawing, which reacts to a click, Enter and Space. Screen readers ignore the
/// drawing, so `label` must describe it. `is_menu_open` is `None` if the button has no menu.
pub fn hit_target(
    area: Rect,
    label: &str,
    is_menu_open: Option<bool>,
    is_tab_stop: bool,
    on_press: Callback<()>,
) -> Html {
    let on_mouse_press = on_press.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        on_mouse_press.emit(());
    });
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            on_press.emit(());
        }
    });
    let Rect { x, y, w, h } = area;
    html! {
        <rect
            class="hit"
            x={svg_number(x)}
            y={svg_number(y)}
            width={svg_number(w)}
            height={svg_number(h)}
            rx="10"
            role="button"
            tabindex={if is_tab_stop { "0" } else { "-1" }}
            aria-haspopup={is_menu_open.map(|_| "dialog")}
            aria-expanded={is_menu_open.map(|is_open| if is_open { "true" } else { "false" })}
            aria-label={label.to_owned()}
            {onclick}
            {onkeydown}
        />
    }
}
