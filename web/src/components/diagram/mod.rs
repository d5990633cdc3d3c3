//! The space-time diagram: a lane for each place, and time from left to right, with the same cursor as the stage.
//!
//! It has two forms: a picture to zoom, drag and point at, and a list of events for the keyboard and for screen
//! readers. Only this component knows which part is visible; the run and its cursor do not.

pub mod arrivals;
mod drawing;
mod hands;
mod tip;
mod tools;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use app_logic::store::{Generation, OpenRun, Tagged};
use playback::diagram_range::{DiagramRange, RangeChange};
use replication::primitives::time::SimTime;
use scene::diagram::{
    DiagramItem, DiagramView, PointerTarget, Window, describe_item, describe_items, light, run_us,
};
use scene::shapes::geometry::Point;
use scene::{Diagram as Picture, space_time};
use text::tr;
use web_sys::Element;
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::paint::picture::LAST_DIAGRAM_VIEW;
use crate::paint::{render_shapes, svg_number};
use crate::platform;
use crate::platform::observers::use_size;
use arrivals::{Arrivals, DraggedArrival, OnMove};
use drawing::DiagramShapes;
use hands::{Drag, point_of};
use tip::Tip;
use tools::tools;

/// How near to a thing a mouse has to be, in pixels.
const REACH: f64 = 7.0;
/// How near to a thing a finger has to be, in pixels.
const REACH_FINGER: f64 = 14.0;

/// The diagram, with its tools.
#[component]
pub fn Diagram(props: &TickProps) -> Html {
    html! {
        <div class="diagram">
            <Opened app={props.app.clone()} group={props.group}/>
        </div>
    }
}

/// The visible part, and its picture.
pub struct Seen {
    view: DiagramView,
    picture: Picture,
}

/// The visible part, and everything needed to show another one.
#[derive(Clone)]
pub struct Sight {
    /// The run that the picture shows.
    pub run: Rc<OpenRun>,
    app: AppContext,
    stretch: UseStateHandle<DiagramRange>,
    seen: Rc<Seen>,
}

impl Sight {
    /// What is under the pointer, unless that was in another run.
    pub fn pointed_item(&self, pointed: &Pointed) -> Option<(DiagramItem, Point)> {
        self.run.accept(pointed.as_ref()?).copied()
    }

    /// Shows another stretch.
    fn go(&self, step: RangeChange) {
        let (stretch, seen) = (*self.stretch, self.seen.view);
        let next = self
            .app
            .with(|run, index| stretch.apply(step, (run, index), seen));
        self.stretch.set(next);
    }
}

/// The thing that the visitor points at, and where the tip about it appears.
type Pointed = Option<Tagged<(DiagramItem, Point)>>;

#[component]
fn Opened(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let area = use_node_ref();
    let size = use_size(&area, |_| ());
    let stretch = use_state_eq(DiagramRange::default);
    let as_text = use_state_eq(|| false);
    // The thing under the pointer, and the thing that the keys have reached. The pointer has priority.
    let pointed = use_state_eq(|| Pointed::None);
    let active = use_state_eq(|| None::<DiagramItem>);
    let dragged = use_mut_ref(|| None::<Drag>);
    let before = use_mut_ref(|| LastView::None);
    let number_of = use_memo((), |()| next_number());
    let on_move = use_context::<OnMove>();
    let held = use_mut_ref(|| None::<DraggedArrival>);
    let redraw = use_force_update();
    let (seen, now_us) = use_picture(app, size, *stretch, on_move.is_some(), &held, &before);
    let view = seen.view;
    let sight = Sight {
        app: app.clone(),
        stretch: stretch.clone(),
        seen: seen.clone(),
        run: app.run(),
    };
    let picture = &seen.picture;

    // There is no list while time runs, because nobody could read that fast.
    let listed = !app.store().playback.is_playing();
    let key = (app.clone(), view, listed, size);
    let lines = use_memo(key, |(app, _, listed, _)| {
        let things = if *listed {
            picture.things(now_us)
        } else {
            Vec::new()
        };
        with_descriptions(app, things)
    });
    let active_at = lines
        .iter()
        .position(|(thing, _)| Some(thing.what) == *active);
    let by_key = active_at.map(|place| (lines[place].0.what, lines[place].0.at));
    let about = sight.pointed_item(&pointed).or(by_key);
    let lit = about.map(|(what, _)| {
        let light = app.with(|run, index| light(run, index, what, view.window.to_us));
        (what, light)
    });
    let words = about.map(|(what, at)| {
        let words = app.with(|run, index| describe_item(run, index, what));
        (AttrValue::from(words), at)
    });

    let go = seek_to_item(app);
    let onclick = on_click(&sight, &area, &dragged, &pointed, &go);
    let touch = hands::pointing(&sight, &area, &dragged, &pointed);
    hands::use_wheel(&sight, &area);
    // The place that the keys have reached. If keys are pressed faster than the page is drawn, it is ahead of the
    // drawing.
    let pressed_at = use_mut_ref(|| None);
    pressed_at.replace(active_at);
    let onkeydown = hands::keys(&sight, &active, &lines, &pressed_at, &go);
    let arrivals = on_move.map(|on_move| Arrivals {
        on_move,
        sight: sight.clone(),
        area: area.clone(),
        active: active.clone(),
        held: held.clone(),
        redraw,
    });
    let onkeydown = match &arrivals {
        Some(arrivals) => arrivals.keys(onkeydown),
        None => onkeydown,
    };
    let drawn = !*as_text;
    let option_id = |place: usize| format!("diagram-{number_of}-{place}");
    use_scroll_to_active(&area, active_at, *as_text);
    html! {
        <>
            if let Some(arrivals) = &arrivals { { arrivals.buttons() } }
            { tools(&sight, &as_text) }
            <div
                class={classes!("lanes", as_text.then_some("as-text"))}
                ref={area}
                tabindex="0"
                role={if lines.is_empty() { "group" } else { "listbox" }}
                aria-label={tr!("What happened, in order of time")}
                aria-description={arrivals.as_ref().map(|_| tr(arrivals::KEYS))}
                aria-activedescendant={active_at.map(option_id)}
                onclick={drawn.then_some(onclick)}
                {onkeydown}
                onpointerdown={drawn.then_some(touch.down)}
                onpointermove={drawn.then_some(touch.r#move)}
                onpointerleave={drawn.then_some(touch.leave)}
                onpointercancel={drawn.then_some(touch.cancel)}
            >
                if drawn {
                    <svg class="scene" viewBox={format!("0 0 {} {}", svg_number(size.0), svg_number(size.1))} width={svg_number(size.0)} height={svg_number(size.1)} aria-hidden="true">
                        <DiagramShapes seen={seen.clone()} {lit}/>
                        { render_shapes(&picture.cursor(now_us)) }
                    </svg>
                    if let Some(arrivals) = &arrivals { { arrivals.handles(size) } }
                    if let Some((words, at)) = words.filter(|_| held.borrow().is_none()) { <Tip {words} {at} size={size}/> }
                }
                <ol class={if *as_text { "told" } else { "told unseen" }} role="presentation">
                    for (place, (thing, words)) in lines.iter().enumerate() {
                        { option(option_id(place), thing, words, active_at == Some(place), thing.at_us > now_us, as_text.then(|| go.clone())) }
                    }
                </ol>
                if *as_text && !listed { <p class="why">{ tr!("Pause to read what is here.") }</p> }
            </div>
        </>
    }
}

/// The view that was drawn last, with the scenario and the seed of its run.
type LastView = Option<(Generation, DiagramView)>;

/// Chooses the visible part, and draws it if it has changed. Also returns the cursor, in microseconds.
#[hook]
fn use_picture(
    app: &AppContext,
    size: (f64, f64),
    stretch: DiagramRange,
    is_editable: bool,
    held: &Rc<RefCell<Option<DraggedArrival>>>,
    before: &Rc<RefCell<LastView>>,
) -> (Rc<Seen>, u64) {
    let focus = app.highlighted_violation();
    let store = app.store();
    let of_run = store.generation;
    let (view, known, now_us) = app.with(|run, index| {
        let last = before
            .take()
            .filter(|(last_run, _)| *last_run == of_run)
            .map(|(_, view)| view);
        let mut stretch = stretch;
        if let Some(held) = &*held.borrow() {
            stretch.window = Some(held.axis.window());
        } else if is_editable && stretch.window.is_none() && arrivals::are_few(run) {
            // An author sees all of a short run, so that an arrival can go anywhere.
            stretch.window = Some(Window::new(0, run_us(run)));
        }
        let hides_verdicts = app.is_exam;
        let view = DiagramView {
            hides_verdicts,
            has_all_messages: is_editable,
            ..stretch.view((run, index), size.0, focus, last)
        };
        before.replace(Some((of_run, view)));
        (view, run.records().last().copied(), run.now().0)
    });
    LAST_DIAGRAM_VIEW.set(view);
    // The picture does not depend on the cursor.
    let key = (of_run, known, view, size, held.borrow().is_some());
    let memo = use_memo(key, |_| {
        let held = held.borrow();
        let axis = held.as_ref().map(|held| &held.axis);
        let picture = app.with(|run, index| space_time(run, index, size, view, axis));
        Seen { view, picture }
    });
    (memo, now_us)
}

fn with_descriptions(
    app: &AppContext,
    things: Vec<PointerTarget>,
) -> Vec<(PointerTarget, AttrValue)> {
    let words = app.with(|run, index| describe_items(run, index, &things));
    let words = words.into_iter().map(AttrValue::from);
    things.into_iter().zip(words).collect()
}

/// Moves the cursor to a thing. It also gets the moment under the pointer, if there is one.
type SeekToItem = Callback<(DiagramItem, Option<u64>)>;

fn seek_to_item(app: &AppContext) -> SeekToItem {
    // A click on a message goes to the moment at which the message is at the pointer.
    app.run_callback(
        |app, (what, pointed_us): (DiagramItem, Option<u64>)| match what {
            DiagramItem::Violation(number) => app.show_violation(number),
            DiagramItem::Event(seq) | DiagramItem::Message(seq) => {
                let at = app.with(|run, _| run.records().get(seq.index()).map(|record| record.at));
                let at = at.unwrap_or_default();
                let along = pointed_us.map(SimTime).filter(|along| *along > at);
                app.seek(along.unwrap_or(at));
            }
        },
    )
}

/// Moves the cursor to the thing under the pointer, or else to the moment there.
fn on_click(
    sight: &Sight,
    area: &NodeRef,
    dragged: &Rc<RefCell<Option<Drag>>>,
    pointed: &UseStateHandle<Pointed>,
    go: &SeekToItem,
) -> Callback<MouseEvent> {
    let (app, area, seen) = (sight.app.clone(), area.clone(), sight.seen.clone());
    let run = sight.run.clone();
    let (dragged, pointed, go) = (dragged.clone(), pointed.clone(), go.clone());
    Callback::from(move |event: MouseEvent| {
        // A drag is not a click, and a press that has taken hold of an arrival began no drag here.
        let is_on_arrivals = platform::around(&event, ".arrivals").is_some();
        if dragged.take().map_or(is_on_arrivals, |drag| drag.moved) {
            return;
        }
        let Some(at) = point_of(&event, &area) else {
            return;
        };
        let moment_us = seen.moment_us(at.x);
        let what = seen.picture.nearest(at, seen.reach(&event));
        pointed.set(what.map(|what| run.tag((what, at))));
        match what {
            Some(DiagramItem::Message(seq)) => {
                let along = seen.picture.lines.iter().find(|line| line.seq == seq);
                let along = along.map(|line| moment_us.min(line.during.to_us));
                go.emit((DiagramItem::Message(seq), along));
            }
            Some(what) => go.emit((what, None)),
            None => app.seek(SimTime(moment_us)),
        }
    })
}

/// Keeps the entry of the list that the keys have reached in view.
#[hook]
fn use_scroll_to_active(area: &NodeRef, active_at: Option<usize>, as_text: bool) {
    let area = area.clone();
    use_effect_with((active_at, as_text), move |(_, as_text)| {
        let chosen = area
            .cast::<Element>()
            .and_then(|area| area.query_selector("[aria-selected=true]").ok().flatten());
        if let Some(chosen) = chosen.filter(|_| *as_text) {
            platform::bring_into_sight(&chosen);
        }
    });
}

impl Seen {
    /// How far a point is from the left of the plot, as a share of the plot's width.
    fn share(&self, x: f64) -> f64 {
        let plot = self.picture.plot;
        (x - plot.x) / plot.w.max(1.0)
    }

    /// The moment at a point.
    fn moment_us(&self, x: f64) -> u64 {
        self.picture.axis.us(self.share(x).clamp(0.0, 1.0))
    }

    /// How near to a thing a pointer has to be to count as on it.
    fn reach(&self, event: &MouseEvent) -> f64 {
        let finger = hands::is_finger(event);
        if finger { REACH_FINGER } else { REACH }
    }
}

/// An entry of the list.
fn option(
    id: String,
    thing: &PointerTarget,
    words: &AttrValue,
    active: bool,
    later: bool,
    go: Option<SeekToItem>,
) -> Html {
    let what = thing.what;
    let onclick = go.map(|go| Callback::from(move |_: MouseEvent| go.emit((what, None))));
    let broken = matches!(what, DiagramItem::Violation(_)).then_some("broken");
    let class = classes!(broken, later.then_some("later"));
    html! {
        <li {id} role="option" {class} aria-selected={if active { "true" } else { "false" }} {onclick}>{ words.clone() }</li>
    }
}

/// A number that no other diagram on the page has.
fn next_number() -> u32 {
    thread_local! {
        static NEXT: Cell<u32> = const { Cell::new(0) };
    }
    NEXT.replace(NEXT.get() + 1)
}

/// The entries of the list: each thing with its words.
type Lines = Rc<Vec<(PointerTarget, AttrValue)>>;
