//! The stage (the picture) of live traffic, the playground's continuous workload.
//! A [`TrafficPainter`] draws the picture, and Yew renders only the controls above it.
//!
//! The picture has a scrolling history (the *past*), the current state (the *present*), and messages (*chips*) that move along
//! *wires*. While playback is paused, dragging the picture moves the *cursor*, the position of playback.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::edit::playground::Click;
use app_logic::store::Overlay;
use replication::primitives::time::SimTime;
use scene::shapes::geometry::{Point, Rect};
use scene::traffic::{Controls, Picture, View, controls, legible_height};
use text::language::tr_title;
use text::tr;
use web_sys::Element;
use yew::prelude::*;

use super::buttons::{self, Buttons};
use super::sight::use_picture_size;
use super::{Menu, hit_target, keys, menu_key, pointer_position, text_alternative, toggled_menu};
use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, AppProps, RenderGroup, use_changes, use_ticks};
use crate::app::player::NextPaint;
use crate::components::dialogs::menu::MenuOwner;
use crate::paint::svg_number;
use crate::paint::traffic::{Layers, TrafficPainter};
use crate::platform;
use crate::platform::listeners::use_listener;

/// How far a pressed pointer must move to start a drag. A shorter movement is a click.
const DRAG_THRESHOLD_PX: f64 = 5.0;
/// The value of `MouseEvent.buttons` while only the primary button is down.
const PRIMARY_BUTTON: u16 = 1;

/// The stage's painter, which is `None` until the stage is mounted.
type SharedPainter = Rc<RefCell<Option<TrafficPainter>>>;

/// References to the SVG groups that become the painter's [`Layers`], and to its canvas.
#[derive(Default)]
struct LayerRefs {
    past: NodeRef,
    present: NodeRef,
    wires: NodeRef,
    chips: NodeRef,
    canvas: NodeRef,
}

/// A press on the paused picture, which may become a drag.
#[derive(Clone, Copy)]
struct Drag {
    start_x: f64,
    start_cursor: SimTime,
    /// Whether the pointer has passed [`DRAG_THRESHOLD_PX`].
    has_moved: bool,
}

/// Live traffic at the context's cursor.
#[component]
pub fn TrafficStage(props: &AppProps) -> Html {
    let app = &props.app;
    let store = app.store();
    let container = use_node_ref();
    let layers = use_memo((), |()| LayerRefs::default());
    let (width, available_height) = use_picture_size(app, &container);
    let view = use_changes(app, RenderGroup::Drag, move |app| {
        // The consistency guarantee that the picture is about.
        let promise = app.store().selection.chosen_promise();
        let min_height = app.with_run(|run, index| legible_height(run, index, promise, width));
        View {
            size: (width, available_height.max(min_height)),
            promise,
            selected: app.selected_violation(),
            hides_verdicts: app.is_exam,
        }
    });
    let size @ (_, height) = view.size;
    let (is_measured, scrolls) = (width > 0.0, height > available_height);
    let painter = use_painter(app, &layers, view);
    let drag = use_mut_ref(|| None::<Drag>);
    let can_drag = !store.can_pause() && store.comparison.is_none();
    let onpointerdown = on_pressed_pointer(app, &container, {
        let drag = drag.clone();
        move |app, _, point| {
            drag.replace(can_drag.then_some(Drag {
                start_x: point.x,
                start_cursor: app.run().now(),
                has_moved: false,
            }));
        }
    });
    let onpointermove = on_pressed_pointer(app, &container, {
        let drag = drag.clone();
        let painter = painter.clone();
        move |app, event, point| _ = drag_to(app, &painter, &drag, event, point.x)
    });
    let onclick = on_click(app, &container, &painter, &drag);
    let menu = with_picture(&painter, |picture| current_menu(app, picture));
    let [width, height] = [width, height].map(|length| AttrValue::from(svg_number(length)));
    // The view box lets the picture scale when it is printed.
    let view_box = AttrValue::from(format!("0 0 {width} {height}"));
    let svg_layer = |class: &'static str, groups: &[&NodeRef]| {
        html! {
            <svg class={classes!("scene", class)} aria-hidden="true" width={&width} height={&height} viewBox={&view_box}>
                for group in groups { <g ref={*group}/> }
            </svg>
        }
    };
    html! {
        <div class={classes!("stage", "of-history", can_drag.then_some("draggable"), scrolls.then_some("scrolls"))} ref={&container} data-stage-ready={is_measured.then_some("")}>
            { svg_layer("past", &[&layers.past]) }
            { svg_layer("present", &[&layers.present]) }
            { svg_layer("moving", &[&layers.wires, &layers.chips]) }
            <canvas class="moving" ref={&layers.canvas} aria-hidden="true"></canvas>
            <svg
                class="scene"
                role="group"
                aria-label={tr!("Stage: {title}", title = tr_title(&store.scenario.title))}
                width={&width}
                height={&height}
                viewBox={&view_box}
                {onclick}
                {onpointerdown}
                {onpointermove}
                onkeydown={|event: KeyboardEvent| _ = keys::move_focus(&event)}
            >
                if !app.is_read_only() && is_measured {
                    <ClickTargets app={app.clone()} {view} painter={painter.clone()}/>
                }
            </svg>
            if let Some(Menu { owner, anchor }) = menu {
                <Late key={menu_key(owner)} app={app.clone()} view={LateView::Menu(owner, anchor, size)}/>
            }
            { text_alternative(app) }
        </div>
    }
}

/// Creates the painter on mount, and registers it with the player until the stage is unmounted. Also repaints when
/// `view` changes, and before printing.
#[hook]
fn use_painter(app: &AppContext, layers: &Rc<LayerRefs>, view: View) -> SharedPainter {
    let painter = use_mut_ref(|| None::<TrafficPainter>);
    // A memo runs during the render. On a slow machine, Yew would defer an effect to the next frame.
    use_memo(view, |view| {
        let is_mounted = (painter.borrow_mut().as_mut()).map(|painter| painter.view = *view);
        if is_mounted.is_some() {
            app.player().repaint();
        }
    });
    let player = app.player().clone();
    use_listener(web_sys::window, "beforeprint", move |_| {
        player.paint_still()
    });
    // The view may change again before the mount effect runs.
    let latest_view = use_mut_ref(|| view);
    latest_view.replace(view);
    let shared = painter.clone();
    let layers = layers.clone();
    let player = app.player().clone();
    use_effect_with((), move |()| {
        if let Some((groups, canvas)) = layers.elements().zip(layers.canvas.cast()) {
            shared.replace(TrafficPainter::new(groups, canvas, *latest_view.borrow()));
        }
        player.set_paint(Some(Box::new(move |simulation, pace| {
            match shared.borrow_mut().as_mut() {
                Some(painter) => painter.paint(&mut simulation.cached_mut(), pace),
                None => NextPaint::Frame,
            }
        })));
        move || player.set_paint(None)
    });
    painter
}

impl LayerRefs {
    /// The groups' elements, once they are mounted.
    fn elements(&self) -> Option<Layers> {
        Some(Layers {
            past: self.past.cast()?,
            present: self.present.cast()?,
            wires: self.wires.cast()?,
            chips: self.chips.cast()?,
        })
    }
}

/// Queries the picture on the screen. Returns `None` before the first paint.
fn with_picture<T>(
    painter: &SharedPainter,
    query: impl FnOnce(&Picture) -> Option<T>,
) -> Option<T> {
    query(painter.borrow().as_ref()?.picture()?)
}

/// A callback that passes the pointer's position on the stage to `handle`, if the primary button is down.
fn on_pressed_pointer(
    app: &AppContext,
    container: &NodeRef,
    handle: impl Fn(&AppContext, &PointerEvent, Point) + 'static,
) -> Callback<PointerEvent> {
    let container = container.clone();
    app.run_callback(move |app, event: PointerEvent| {
        if event.buttons() == PRIMARY_BUTTON
            && let Some(point) = pointer_position(&container, &event)
        {
            handle(app, &event, point);
        }
    })
}

/// Moves the cursor so that the scrolling history follows a dragging pointer, which is now at `x`.
fn drag_to(
    app: &AppContext,
    painter: &SharedPainter,
    drag_state: &RefCell<Option<Drag>>,
    event: &PointerEvent,
    x: f64,
) -> Option<()> {
    let mut drag = (*drag_state.borrow())?;
    let distance_px = x - drag.start_x;
    if !drag.has_moved {
        if distance_px.abs() < DRAG_THRESHOLD_PX {
            return None;
        }
        drag.has_moved = true;
        drag_state.replace(Some(drag));
        let svg: Element = platform::closest(event, "svg")?;
        svg.set_pointer_capture(event.pointer_id()).ok()?;
    }
    let px_per_us = with_picture(painter, |picture| Some(picture.layout.px_per_us))?;
    let cursor_us = drag.start_cursor.0 as f64 - distance_px / px_per_us;
    app.seek(SimTime((cursor_us as u64).min(app.run().length_us())));
    Some(())
}

/// Closes the open menu. If none is open, replays the violation under the pointer or opens the menu of the message there.
fn on_click(
    app: &AppContext,
    container: &NodeRef,
    painter: &SharedPainter,
    drag: &Rc<RefCell<Option<Drag>>>,
) -> Callback<MouseEvent> {
    let container = container.clone();
    let painter = painter.clone();
    let drag = drag.clone();
    app.run_callback(move |app, event: MouseEvent| {
        // The browser also fires a click at the end of a drag.
        let was_dragged = drag.take().is_some_and(|drag| drag.has_moved);
        if was_dragged || app.is_read_only() {
            return;
        }
        let Some(point) = pointer_position(&container, &event) else {
            return;
        };
        // While the traffic plays, the worker shows a later moment than the last paint.
        app.player().catch_up();
        app.player().repaint();
        let now = app.run().now();
        let violation_at_pointer = |picture: &Picture| picture.violation_at(point, now);
        let message_at_pointer = |picture: &Picture| picture.message_at(point, now);
        if app.store().overlay != Overlay::None {
            app.close_overlay();
        } else if let Some(violation) = with_picture(&painter, violation_at_pointer) {
            replay(app, violation);
        } else if let Some(message) = with_picture(&painter, message_at_pointer) {
            app.show_overlay(Overlay::Message(message));
        }
    })
}

/// Replays the violation with this index. Saved traffic that was opened as a story has no replay, and jumps to it instead.
fn replay(app: &AppContext, violation: usize) {
    match app.store().live_traffic() {
        Some(_) => app.click(Click::Replay(violation)),
        None => app.show_violation(violation),
    }
}

/// The menu that is open, if any. It points at its owner's icon, or else at the right edge of the history, which is "now".
fn current_menu(app: &AppContext, picture: &Picture) -> Option<Menu> {
    let (owner, icon) = match app.store().overlay {
        Overlay::Menu(place) => (MenuOwner::Place(place), picture.icon(place)),
        Overlay::Link(from, to) => (MenuOwner::Link(from, to), picture.icon(to)),
        Overlay::Message(message) => (MenuOwner::Message(message), None),
        _ => return None,
    };
    let history = picture.layout.plot;
    let anchor = icon.unwrap_or(Rect::new(history.right(), history.centre().y, 0.0, 0.0));
    Some(Menu { owner, anchor })
}

#[derive(Properties)]
struct ClickTargetsProps {
    app: AppContext,
    view: View,
    painter: SharedPainter,
}

/// Skips re-rendering while the user drags the cursor, because the targets can't be used meanwhile.
/// The painter is not compared, because it never changes.
impl PartialEq for ClickTargetsProps {
    fn eq(&self, other: &Self) -> bool {
        self.view == other.view && (self.app.player().is_scrubbing() || self.app == other.app)
    }
}

/// The controls above the picture: a click target on each icon, the icons' buttons and, unless playback is running, a
/// click target on each violation.
#[component]
fn ClickTargets(props: &ClickTargetsProps) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Caption);
    let Controls { icons, buttons } = app.with_run(|run, index| controls(run, index, props.view));
    let icon_target = |(index, (place, area, label)): (usize, (_, Rect, String))| {
        let is_open = app.store().overlay == Overlay::Menu(place);
        let is_tab_stop = index == 0;
        let on_press =
            app.run_callback(move |app, ()| app.show_overlay(toggled_menu(place, is_open)));
        html! {
            <g class="actor" data-place={scene::Stage::key(place)}>{ hit_target(area, &label, Some(is_open), is_tab_stop, on_press) }</g>
        }
    };
    let is_paused = !app.store().playback.is_playing();
    let violations = with_picture(&props.painter, |picture| {
        is_paused.then(|| picture.violations(app.run().now()))
    });
    let violation_target = |(violation, area): (usize, Rect)| {
        let title =
            app.with_run(|run, _| Some(run.violations().get(violation)?.promise.title()))?;
        let label = tr!("Watch again: {promise}", promise = tr(title));
        let is_tab_stop = false;
        let area = area.grown(5.0);
        let on_press = app.run_callback(move |app, ()| replay(app, violation));
        Some(hit_target(area, &label, None, is_tab_stop, on_press))
    };
    html! {
        <>
            <g>{ for icons.into_iter().enumerate().map(icon_target) }</g>
            <g class="buttons"><Buttons on_press={app.run_callback(buttons::press)} {buttons}/></g>
            <g>{ for violations.into_iter().flatten().filter_map(violation_target) }</g>
        </>
    }
}
