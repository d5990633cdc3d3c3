//! The stage: replicas, clients and links as SVG, and the layer in which messages move.
//!
//! A page can have several stages, because each gets everything from its context.

pub mod announce;
mod buttons;
pub mod caption;
mod keys;
pub mod legend;
pub mod sight;
pub mod traffic;

use std::cell::RefCell;
use std::rc::Rc;

use replication::primitives::ids::Place;
use scene::Stage as Scene;
use scene::options::{SceneOptions, Subject};
use scene::picture::geometry::{Point, Rect};
use scene::stage::{Actor, Wire};
use text::language::title;
use text::tr;
use web_sys::{Element, HtmlCanvasElement, SvggElement};
use yew::prelude::*;

use crate::app::context::{AppContext, Part, Turning, use_turns};
use crate::app::late::{Late, LateView, use_common};
use crate::app::player::Again;
use crate::components::dialogs::menu::Whose;
use crate::components::widgets::after_sliding::after_sliding;
use crate::components::widgets::in_turn::in_turn;
use crate::paint::{Painter, Surroundings, number, shapes};
use crate::platform;
use buttons::Buttons;
use controls::store::Open;
use sight::use_sight;

/// The stage at the context's cursor. Live traffic has a picture of its own, in a later part of the program.
#[component]
pub fn Stage(props: &Turning) -> Html {
    let (app, part) = (props.app.clone(), props.part);
    let is_traffic = SceneOptions::of(&app.store().scenario).subject == Subject::Traffic;
    match use_common(is_traffic) {
        _ if !is_traffic => html! { <RequestStage {app} {part}/> },
        Some(_) => html! { <Late {app} view={LateView::Traffic}/> },
        None => html! { <div class="stage"/> },
    }
}

/// The stage of a story or a film.
#[component]
fn RequestStage(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let area = use_node_ref();
    let layer = use_node_ref();
    let canvas = use_node_ref();
    let painter = use_mut_ref(|| None::<Painter>);
    let size = use_sight(app, &area);
    use_painter(app, &painter, &layer, &canvas);
    let scene = Rc::new(scene_at_cursor(app, size));
    use_repaint(app, &painter, &scene);
    let open = open_menu(app, &scene);
    let onclick = on_click(app, &area, &painter);
    let on_open = use_stable(app.run_callback(AppContext::show));
    let on_open = (!app.is_only_watched()).then_some(on_open);
    let on_press = use_stable(app.run_callback(buttons::press));
    let store = app.store();
    let title = title(&store.scenario.title);
    let [width, height] = [size.0, size.1].map(number);
    // On paper the stage has another size.
    let view_box = format!("0 0 {width} {height}");
    html! {
        <div class="stage" ref={area} data-stage-ready={(!scene.nodes.is_empty()).then_some("")}>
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
                <g class="grounds" aria-hidden="true">{ shapes(&scene.grounds) }</g>
                <Stands on_open={on_open.clone()} what={Standing::Wires(scene.wires.clone())}/>
                for (index, each) in scene.actors().enumerate() { <Stands key={Scene::key(each.place)} on_open={on_open.clone()} what={Standing::Actor { actor: each.clone(), is_open: app.store().open == Open::Menu(each.place), is_tab_stop: index == 0 }}/> }
                <g class="signs" aria-hidden="true">{ shapes(&scene.signs) }</g>
                if !app.is_only_watched() {
                    <g class="buttons">
                        <g aria-hidden="true">{ shapes(&scene.invitation()) }</g>
                        <Buttons {on_press} buttons={scene.buttons()}/>
                    </g>
                }
            </svg>
            // Moving messages have an SVG of their own, so that the browser does not paint the rest again for each
            // frame.
            <svg class="scene moving" aria-hidden="true" {width} {height} viewBox={view_box}>
                <g class="chips" ref={layer}/>
            </svg>
            <canvas class="moving" ref={canvas} aria-hidden="true"></canvas>
            if let Some((whose, at)) = open {
                <Late key={key_of(whose)} app={app.clone()} view={LateView::Menu(whose, at, size)}/>
            }
            { text_alternative(&props.app) }
        </div>
    }
}

/// A callback that stays equal, and calls the one of the last render. So a new run renders only the shapes that have changed.
#[hook]
fn use_stable<T: 'static>(callback: Callback<T>) -> Callback<T> {
    let latest = use_mut_ref(Callback::noop);
    latest.replace(callback);
    use_callback((), move |input, ()| {
        let callback = latest.borrow().clone();
        callback.emit(input);
    })
}

/// What paints the moving messages. It is `None` until its elements are in the document.
type SharedPainter = Rc<RefCell<Option<Painter>>>;

/// Makes the painter, and lets the player call it for as long as the stage is shown.
#[hook]
fn use_painter(app: &AppContext, painter: &SharedPainter, layer: &NodeRef, canvas: &NodeRef) {
    let (painter, player) = (painter.clone(), app.player().clone());
    let (layer, canvas) = (layer.clone(), canvas.clone());
    use_effect_with((), move |()| {
        let canvas = canvas.cast::<HtmlCanvasElement>();
        *painter.borrow_mut() = layer
            .cast::<SvggElement>()
            .zip(canvas)
            .and_then(|(layer, canvas)| Painter::new(layer, canvas));
        let painting: SharedPainter = painter.clone();
        player.set_paint(Some(Box::new(move |run, index, pace| {
            match painting.borrow_mut().as_mut() {
                Some(painter) => painter.paint(run, index, pace),
                None => Again::Turn,
            }
        })));
        move || player.set_paint(None)
    });
}

fn scene_at_cursor(app: &AppContext, size: (f64, f64)) -> Scene {
    // Nothing is placed before the size of the stage is known. By then, the whole page has its listeners too.
    if size.0 <= 0.0 {
        return Scene::default();
    }
    let chosen = app.chosen();
    app.with_lit(|run, index, focus| {
        if app.is_exam {
            let violation = chosen.and_then(|number| run.all_violations().get(number));
            scene::stage::without_verdicts(run, index, size, violation)
        } else {
            scene::stage(run, index, size.0, size.1, focus)
        }
    })
}

/// The chips are painted again if places have moved, or if the run or the highlighted violation is another one.
/// This can't be an effect: on a slow machine, Yew leaves effects for the next frame.
#[hook]
fn use_repaint(app: &AppContext, painter: &SharedPainter, scene: &Rc<Scene>) {
    let painter = painter.clone();
    let below = Below {
        app: app.clone(),
        stage: scene.clone(),
        around: Surroundings::of(scene.width, scene.height),
        focus: app.focus(),
        still: platform::prefers_still(),
    };
    use_memo(below, move |below| {
        below.app.with(|run, index| {
            if let Some(painter) = painter.borrow_mut().as_mut() {
                let focus = below.focus;
                let violation = focus.and_then(|number| run.all_violations().get(number));
                painter.focus = violation.cloned();
                painter.stage = below.stage.clone();
                painter.around = below.around;
                painter.still = below.still;
                painter.repaint(run, index);
            }
        });
    });
}

/// Whose menu is open, and the area that it points at.
fn open_menu(app: &AppContext, scene: &Scene) -> Option<(Whose, Rect)> {
    match app.store().open {
        Open::Menu(place) => Some((Whose::Place(place), area_of(scene, place))),
        Open::Link(one, other) => {
            middle_of(scene, one, other).map(|at| (Whose::Link(one, other), at))
        }
        Open::Message(seq) => app.with(|run, index| {
            let flights = scene::flights_of(run, index, &[seq], scene, None);
            let flight = flights.first()?;
            let at = scene::position(flight, run.now().0 as f64);
            let (w, h) = (2.0 * flight.half_width, 2.0 * flight.half_height);
            Some((Whose::Message(seq), Rect::around(at, w, h)))
        }),
        _ => None,
    }
}

/// Opens the menu of the message under the pointer, or closes the open menu.
fn on_click(app: &AppContext, area: &NodeRef, painter: &SharedPainter) -> Callback<MouseEvent> {
    let (area, painter) = (area.clone(), painter.clone());
    // Messages move and are not buttons. So a click or tap near one counts, and the menu gives the visitor time to
    // choose.
    app.run_callback(move |app, event: MouseEvent| {
        let Some(point) = point_of(&area, &event) else {
            return;
        };
        let message = painter
            .borrow()
            .as_ref()
            .and_then(|painter| painter.at(point));
        match message.filter(|_| !app.is_only_watched()) {
            Some(seq) => app.show(Open::Message(seq)),
            // The wire has already opened its own menu.
            None if platform::around(&event, ".wires").is_some() => {}
            None if app.store().open == Open::Nothing => {}
            None => app.show(Open::Nothing),
        }
    })
}

/// The position of a pointer in the pixels of a stage, which a style sheet may zoom.
fn point_of(area: &NodeRef, event: &MouseEvent) -> Option<Point> {
    let area = area.cast::<Element>()?;
    let (at, zoom) = (platform::place_of(&area), platform::zoom(&area));
    Some(Point::new(
        (f64::from(event.client_x()) - at.left) / zoom,
        (f64::from(event.client_y()) - at.top) / zoom,
    ))
}

/// What is open after a click on a node or a person.
fn toggled_menu(place: Place, is_open: bool) -> Open {
    if is_open {
        Open::Nothing
    } else {
        Open::Menu(place)
    }
}

/// Everything that the messages depend on.
struct Below {
    app: AppContext,
    stage: Rc<Scene>,
    around: Surroundings,
    /// The violation that is highlighted.
    focus: Option<usize>,
    still: bool,
}

/// Equal if only time can have changed the messages.
impl PartialEq for Below {
    fn eq(&self, other: &Self) -> bool {
        self.app.has_same_state(&other.app)
            && self.stage.stands_like(&other.stage)
            && self.around == other.around
            && (self.focus, self.still) == (other.focus, other.still)
    }
}

/// The stage in words.
pub fn text_alternative(app: &AppContext) -> Html {
    after_sliding(app, |app| in_turn(&app, Part::Told, described))
}

fn described(app: &AppContext) -> Html {
    let lines = app.with(scene::text_alternative);
    html! {
        <div class="unseen" data-at-us={app.run().now().0.to_string()}>
            <p>{ tr!("On the stage now:") }</p>
            <ul>
                for line in lines { <li>{ line }</li> }
            </ul>
        </div>
    }
}

/// A thing on the stage that does not move.
#[derive(Clone, PartialEq)]
enum Standing {
    Wires(Vec<Wire>),
    /// A node or a person, and whether its menu is open.
    Actor {
        actor: Actor,
        is_open: bool,
        is_tab_stop: bool,
    },
}

#[derive(PartialEq, Properties)]
struct StandsProps {
    what: Standing,
    /// Opens a menu. `None` on a read-only stage.
    on_open: Option<Callback<Open>>,
}

#[component]
fn Stands(props: &StandsProps) -> Html {
    match &props.what {
        Standing::Wires(all) => wires(all, props.on_open.as_ref()),
        Standing::Actor {
            actor: it,
            is_open,
            is_tab_stop,
        } => actor(it, *is_open, *is_tab_stop, props.on_open.as_ref()),
    }
}

fn wires(all: &[Wire], on_open: Option<&Callback<Open>>) -> Html {
    html! {
        <g class="wires" aria-hidden="true">
            for each in all { { wire(each, on_open) } }
        </g>
    }
}

/// A wire, and an invisible wider one that reacts to clicks and taps. The keyboard reaches a link through the menu at
/// either end.
fn wire(wire: &Wire, on_open: Option<&Callback<Open>>) -> Html {
    let (from, to) = wire.link;
    let onclick = on_open.map(|open| open.reform(move |_: MouseEvent| Open::Link(from, to)));
    html! {
        <g key={wire.key()} data-wire={wire.key()}>
            { shapes(std::slice::from_ref(&wire.line)) }
            if onclick.is_some() { <path class="wire-hit" d={wire.curve.path()} {onclick}/> }
        </g>
    }
}

fn key_of(whose: Whose) -> String {
    match whose {
        Whose::Place(place) => Scene::key(place),
        Whose::Link(one, other) => format!("{}-{}", Scene::key(one), Scene::key(other)),
        Whose::Message(seq) => format!("message-{}", seq.0),
    }
}

/// The middle of a wire.
fn middle_of(scene: &Scene, one: Place, other: Place) -> Option<Rect> {
    let wire = scene.wires.iter().find(|wire| wire.link == (one, other))?;
    Some(Rect::around(wire.curve.at(0.5), 8.0, 8.0))
}

/// A node or a person. If the visitor can act, it is a button that opens its menu.
fn actor(actor: &Actor, open: bool, is_tab_stop: bool, on_open: Option<&Callback<Open>>) -> Html {
    let (place, acts) = (actor.place, on_open.is_some());
    let toggled = toggled_menu(place, open);
    let pressed = on_open.map(|on_open| on_open.reform(move |()| toggled));
    html! {
        <g class={classes!(acts.then_some("actor"), actor.class.clone())} data-place={Scene::key(place)}>
            <g aria-hidden="true">{ shapes(&actor.shapes) }</g>
            if let Some(pressed) = pressed { { hit(actor.rect, &actor.aria, Some(open), is_tab_stop, pressed) } }
        </g>
    }
}

/// A transparent button over a drawing, for a click, a tap, Enter or Space. Screen readers ignore the drawing: the name
/// of the button says the same in words. If it has a menu, `is_open` says whether that is open.
pub fn hit(
    area: Rect,
    aria: &str,
    is_open: Option<bool>,
    is_tab_stop: bool,
    pressed: Callback<()>,
) -> Html {
    let clicked = pressed.clone();
    let onclick = Callback::from(move |event: MouseEvent| {
        event.stop_propagation();
        clicked.emit(());
    });
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            event.stop_propagation();
            pressed.emit(());
        }
    });
    let Rect { x, y, w, h } = area;
    html! {
        <rect
            class="hit"
            x={number(x)}
            y={number(y)}
            width={number(w)}
            height={number(h)}
            rx="10"
            role="button"
            tabindex={if is_tab_stop { "0" } else { "-1" }}
            aria-haspopup={is_open.map(|_| "dialog")}
            aria-expanded={is_open.map(|is_open| if is_open { "true" } else { "false" })}
            aria-label={aria.to_owned()}
            {onclick}
            {onkeydown}
        />
    }
}

/// The area of a place on the stage. A proxy that is not drawn has its menu in the middle.
fn area_of(scene: &Scene, place: Place) -> Rect {
    let actor = scene.actors().find(|actor| actor.place == place);
    let middle = Rect::new(0.5 * scene.width, 0.5 * scene.height, 0.0, 0.0);
    actor.map_or(middle, |actor| actor.rect)
}
