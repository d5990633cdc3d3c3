//! The picture of live traffic. A [`TrafficPainter`] fills its layers, and Yew draws only what the visitor can act on.

use std::cell::RefCell;
use std::rc::Rc;

use controls::clicks::Click;
use controls::store::Open;
use replication::primitives::time::SimTime;
use scene::picture::geometry::{Point, Rect};
use scene::stage::traffic::{Controls, Picture, View, controls};
use text::language::title;
use text::tr;
use web_sys::Element;
use yew::prelude::*;

use super::buttons::{self, Buttons};
use super::sight::use_sight;
use super::{hit, key_of, keys, point_of, text_alternative, toggled_menu};
use crate::app::context::{AppContext, AppProps, Part, use_turns};
use crate::app::late::{Late, LateView};
use crate::app::player::Again;
use crate::components::dialogs::menu::Whose;
use crate::paint::number;
use crate::paint::traffic::{Layers, TrafficPainter};
use crate::platform;
use crate::platform::listeners::use_listener;

/// A pointer that has moved less than this, in pixels, clicks and does not drag.
const DRAG_MIN: f64 = 5.0;

/// It is `None` until its elements are in the document.
type SharedPainter = Rc<RefCell<Option<TrafficPainter>>>;

/// A pointer that is down on the paused picture.
#[derive(Clone, Copy)]
struct Drag {
    from_x: f64,
    from: SimTime,
    has_moved: bool,
}

/// The picture at the context's cursor.
#[component]
pub fn TrafficStage(props: &AppProps) -> Html {
    let (app, store) = (&props.app, props.app.store());
    let area = use_node_ref();
    let layers = use_memo((), |()| <[NodeRef; 4]>::default());
    let size = use_sight(app, &area);
    let view = View {
        size,
        selected: app.chosen(),
        hides_verdicts: app.is_exam,
    };
    let painter = use_painter(app, &layers, view);
    let drag = use_mut_ref(|| None::<Drag>);
    let can_drag = !store.is_going() && store.beside.is_none();
    let onpointerdown = on_pointer(app, &area, {
        let drag = drag.clone();
        move |app, _, at| {
            let (from_x, from, has_moved) = (at.x, app.run().now(), false);
            drag.replace(can_drag.then_some(Drag {
                from_x,
                from,
                has_moved,
            }));
        }
    });
    let onpointermove = on_pointer(app, &area, {
        let (drag, painter) = (drag.clone(), painter.clone());
        move |app, event, at| _ = drag_to(app, &painter, &drag, event, at.x)
    });
    let onclick = on_click(app, &area, &painter, &drag);
    let open = with_picture(&painter, |picture| open_menu(app, picture));
    let [width, height] = [size.0, size.1].map(|length| AttrValue::from(number(length)));
    // On paper the picture has another size.
    let view_box = AttrValue::from(format!("0 0 {width} {height}"));
    let layer = |class: &'static str, groups: &[NodeRef]| {
        html! {
            <svg class={classes!("scene", class)} aria-hidden="true" width={&width} height={&height} viewBox={&view_box}>
                for group in groups { <g ref={group}/> }
            </svg>
        }
    };
    html! {
        <div class={classes!("stage", "of-history", can_drag.then_some("draggable"))} ref={&area} data-stage-ready={(size.0 > 0.0).then_some("")}>
            { layer("past", &layers[..1]) }
            { layer("present", &layers[1..2]) }
            { layer("moving", &layers[2..]) }
            <svg
                class="scene"
                role="group"
                aria-label={tr!("Stage: {title}", title = title(&store.scenario.title))}
                width={&width}
                height={&height}
                viewBox={&view_box}
                {onclick}
                {onpointerdown}
                {onpointermove}
                onkeydown={|event: KeyboardEvent| _ = keys::move_focus(&event)}
            >
                if !app.is_only_watched() && size.0 > 0.0 {
                    <Targets app={app.clone()} {size} painter={SameCell(painter.clone())}/>
                }
            </svg>
            if let Some((whose, at)) = open {
                <Late key={key_of(whose)} app={app.clone()} view={LateView::Menu(whose, at, size)}/>
            }
            { text_alternative(app) }
        </div>
    }
}

/// Makes the painter, lets the player call it for as long as the picture is shown, and paints again when the view changes.
#[hook]
fn use_painter(app: &AppContext, layers: &Rc<[NodeRef; 4]>, view: View) -> SharedPainter {
    let painter = use_mut_ref(|| None::<TrafficPainter>);
    let paint_at_rest = {
        let (app, painter) = (app.clone(), painter.clone());
        move || {
            if let Some(painter) = painter.borrow_mut().as_mut() {
                painter.view = view;
                app.with(|run, index| painter.paint(run, index, false));
            }
        }
    };
    // This can't be an effect: on a slow machine, Yew leaves effects for the next frame.
    use_memo(view, |_| paint_at_rest());
    use_listener(web_sys::window, "beforeprint", move |_| paint_at_rest());
    let newest_view = use_mut_ref(View::default);
    newest_view.replace(view);
    let (shared, layers, player) = (painter.clone(), layers.clone(), app.player().clone());
    use_effect_with((), move |()| {
        if let [Some(past), Some(present), Some(wires), Some(chips)] =
            layers.each_ref().map(NodeRef::cast)
        {
            let mut painter = TrafficPainter::new(Layers {
                past,
                present,
                wires,
                chips,
            });
            painter
                .iter_mut()
                .for_each(|painter| painter.view = *newest_view.borrow());
            shared.replace(painter);
        }
        player.set_paint(Some(Box::new(move |run, index, pace| {
            if let Some(painter) = shared.borrow_mut().as_mut() {
                painter.paint(run, index, pace.is_some());
            }
            Again::Frame
        })));
        move || player.set_paint(None)
    });
    painter
}

fn with_picture<T>(painter: &SharedPainter, ask: impl FnOnce(&Picture) -> Option<T>) -> Option<T> {
    ask(painter.borrow().as_ref()?.picture()?)
}

/// A callback that gets the position of a pointer in the picture.
fn on_pointer(
    app: &AppContext,
    area: &NodeRef,
    handle: impl Fn(&AppContext, &PointerEvent, Point) + 'static,
) -> Callback<PointerEvent> {
    let area = area.clone();
    app.run_callback(move |app, event: PointerEvent| {
        if let Some(at) = Some(&area)
            .filter(|_| event.buttons() == 1)
            .and_then(|area| point_of(area, &event))
        {
            handle(app, &event, at);
        }
    })
}

/// Moves the cursor so that the past follows a dragging pointer.
fn drag_to(
    app: &AppContext,
    painter: &SharedPainter,
    drag: &RefCell<Option<Drag>>,
    event: &PointerEvent,
    x: f64,
) -> Option<()> {
    let start = drag
        .borrow()
        .filter(|drag| drag.has_moved || (x - drag.from_x).abs() >= DRAG_MIN)?;
    if !start.has_moved {
        drag.replace(Some(Drag {
            has_moved: true,
            ..start
        }));
        let picture: Element = platform::around(event, "svg")?;
        picture.set_pointer_capture(event.pointer_id()).ok()?;
    }
    let px_per_us = with_picture(painter, |picture| Some(picture.layout.px_per_us))?;
    let to_us = start.from.0 as f64 - (x - start.from_x) / px_per_us;
    app.seek(SimTime((to_us as u64).min(app.run().length_us())));
    Some(())
}

/// Replays the violation under the pointer, opens the menu of the message there, or closes the open menu.
fn on_click(
    app: &AppContext,
    area: &NodeRef,
    painter: &SharedPainter,
    drag: &Rc<RefCell<Option<Drag>>>,
) -> Callback<MouseEvent> {
    let (area, painter, drag) = (area.clone(), painter.clone(), drag.clone());
    app.run_callback(move |app, event: MouseEvent| {
        let was_dragged = drag.take().is_some_and(|drag| drag.has_moved);
        let Some(at) = point_of(&area, &event).filter(|_| !was_dragged && !app.is_only_watched())
        else {
            return;
        };
        let now = app.run().now();
        if app.store().open != Open::Nothing {
            app.close();
        } else if let Some(violation) =
            with_picture(&painter, |picture| picture.violation_at(at, now))
        {
            replay(app, violation);
        } else if let Some(message) = with_picture(&painter, |picture| picture.message_at(at, now))
        {
            app.show(Open::Message(message));
        }
    })
}

/// A saved round that is open as a story has no replay, and goes to the violation.
fn replay(app: &AppContext, violation: usize) {
    match app.store().live() {
        Some(_) => app.click(Click::Replay(violation)),
        None => app.show_violation(violation),
    }
}

/// Whose menu is open, and the area that it points at.
fn open_menu(app: &AppContext, picture: &Picture) -> Option<(Whose, Rect)> {
    let now_line = Rect::new(
        picture.layout.past.right(),
        picture.layout.past.centre().y,
        0.0,
        0.0,
    );
    let (whose, place) = match app.store().open {
        Open::Menu(place) => (Whose::Place(place), Some(place)),
        Open::Link(one, other) => (Whose::Link(one, other), Some(other)),
        Open::Message(message) => (Whose::Message(message), None),
        _ => return None,
    };
    Some((
        whose,
        place
            .and_then(|place| picture.icon(place))
            .unwrap_or(now_line),
    ))
}

/// A painter as a property. It is the same for as long as the picture is shown.
struct SameCell(SharedPainter);

#[derive(Properties)]
struct TargetsProps {
    app: AppContext,
    size: (f64, f64),
    painter: SameCell,
}

/// The targets wait while a slider moves or the visitor drags, because nobody can use them meanwhile.
impl PartialEq for TargetsProps {
    fn eq(&self, other: &Self) -> bool {
        let waits = self.app.player().is_sliding() || self.app.player().is_scrubbing();
        self.size == other.size && (waits || self.app == other.app)
    }
}

/// The icons and their buttons, and the red marks while they stand still.
#[component]
fn Targets(props: &TargetsProps) -> Html {
    let app = &use_turns(&props.app, Part::Said);
    let Controls { icons, buttons } = app.with(|run, index| controls(run, index, props.size));
    let icon = |(index, (place, area, words)): (usize, (_, Rect, String))| {
        let is_open = app.store().open == Open::Menu(place);
        let pressed = app.run_callback(move |app, ()| app.show(toggled_menu(place, is_open)));
        html! {
            <g class="actor" data-place={scene::Stage::key(place)}>{ hit(area, &words, Some(is_open), index == 0, pressed) }</g>
        }
    };
    let stands = !app.store().playback.is_playing();
    let marks = with_picture(&props.painter.0, |picture| {
        stands.then(|| picture.violations(app.run().now()))
    });
    let mark = |(violation, area): (usize, Rect)| {
        let title =
            app.with(|run, _| Some(run.all_violations().get(violation)?.promise.title()))?;
        let name = tr!("Watch again: {promise}", promise = tr(title));
        let pressed = app.run_callback(move |app, ()| replay(app, violation));
        Some(hit(area.grown(5.0), &name, None, false, pressed))
    };
    html! {
        <>
            <g>{ for icons.into_iter().enumerate().map(icon) }</g>
            <g class="buttons"><Buttons on_press={app.run_callback(buttons::press)} {buttons}/></g>
            <g>{ for marks.into_iter().flatten().filter_map(mark) }</g>
        </>
    }
}
