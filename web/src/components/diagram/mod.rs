//! The space-time diagram: a lane for each replica or client, and time from left to right. A cursor marks the position of playback.
//!
//! There are two forms: a picture to zoom, pan and point at, and a list for the keyboard and for screen readers. Both show
//! [`DiagramItem`]s: events, messages and violations. Only this component knows which time range is visible.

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
    DiagramItem, DiagramView, PointerTarget, Window, describe_item, describe_items,
    related_records, run_us,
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
use hands::{Drag, pointer_position};
use tip::Tooltip;
use tools::tools;

/// How near to an item a mouse has to be.
const HIT_RADIUS_PX: f64 = 7.0;
const TOUCH_HIT_RADIUS_PX: f64 = 14.0;

/// The diagram, with its tools.
#[component]
pub fn Diagram(props: &TickProps) -> Html {
    html! {
        <div class="diagram">
            <DiagramContent app={props.app.clone()} group={props.group}/>
        </div>
    }
}

/// The visible part of the diagram, and the shapes that were laid out for it.
pub struct DiagramLayout {
    view: DiagramView,
    picture: Picture,
}

/// What the input handlers need: the current layout, and the state that selects another time range.
#[derive(Clone)]
pub struct Viewport {
    /// The run that the picture shows.
    pub run: Rc<OpenRun>,
    app: AppContext,
    range: UseStateHandle<DiagramRange>,
    layout: Rc<DiagramLayout>,
}

impl Viewport {
    /// The item under the pointer, unless it belongs to an earlier run.
    pub fn hovered_item(&self, hover: &Hover) -> Option<(DiagramItem, Point)> {
        self.run.accept(hover.as_ref()?).copied()
    }

    /// Zooms or pans.
    fn change_range(&self, change: RangeChange) {
        let (range, layout) = (*self.range, self.layout.view);
        let next = self
            .app
            .with_run(|run, index| range.apply(change, (run, index), layout));
        self.range.set(next);
    }
}

/// The item that the user points at, and where its tooltip appears.
type Hover = Option<Tagged<(DiagramItem, Point)>>;

/// The entries of the list: each item with its description.
type Entries = Rc<Vec<(PointerTarget, AttrValue)>>;

#[component]
fn DiagramContent(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let area = use_node_ref();
    let size = use_size(&area, |_is_visible| ());
    let range = use_state_eq(DiagramRange::default);
    let as_text = use_state_eq(|| false);
    // The item under the pointer, and the item that the keys have selected. The pointer has priority.
    let hover = use_state_eq(|| Hover::None);
    let active = use_state_eq(|| None::<DiagramItem>);
    let drag_state = use_mut_ref(|| None::<Drag>);
    let last_view = use_mut_ref(|| LastView::None);
    let diagram_id = use_memo((), |()| next_diagram_id());
    // Only the story editor provides this context. There, the author can drag the arrivals of messages.
    let on_move = use_context::<OnMove>();
    let dragged = use_mut_ref(|| None::<DraggedArrival>);
    let rerender = use_force_update();
    let (layout, now_us) = use_layout(app, size, *range, on_move.is_some(), &dragged, &last_view);
    let view = layout.view;
    let viewport = Viewport {
        app: app.clone(),
        range: range.clone(),
        layout: layout.clone(),
        run: app.run(),
    };
    let picture = &layout.picture;

    // There is no list during playback, because nobody could read that fast.
    let has_list = !app.store().playback.is_playing();
    let dependencies = (app.clone(), view, has_list, size);
    let entries = use_memo(dependencies, |(app, _, has_list, _)| {
        let targets = if *has_list {
            picture.targets(now_us)
        } else {
            Vec::new()
        };
        with_descriptions(app, targets)
    });
    let active_index = entries
        .iter()
        .position(|(target, _)| Some(target.item) == *active);
    let selected = active_index.map(|index| {
        let (target, _description) = &entries[index];
        (target.item, target.anchor)
    });
    let described = viewport.hovered_item(&hover).or(selected);
    let highlight = described.map(|(item, _)| {
        let records =
            app.with_run(|run, index| related_records(run, index, item, view.window.to_us));
        (item, records)
    });
    let tooltip = described.map(|(item, at)| {
        let text = app.with_run(|run, index| describe_item(run, index, item));
        (AttrValue::from(text), at)
    });

    let seek = seek_to_item(app);
    let onclick = on_click(&viewport, &area, &drag_state, &hover, &seek);
    let pointer = hands::pointer_handlers(&viewport, &area, &drag_state, &hover);
    hands::use_wheel(&viewport, &area);
    // The index of the selected entry. If keys are pressed faster than the page renders, this is ahead of `active`.
    let key_index = use_mut_ref(|| None);
    key_index.replace(active_index);
    let onkeydown = hands::on_keydown(&viewport, &active, &entries, &key_index, &seek);
    let arrivals = on_move.map(|on_move| Arrivals {
        on_move,
        viewport: viewport.clone(),
        area: area.clone(),
        active: active.clone(),
        dragged: dragged.clone(),
        rerender,
    });
    let onkeydown = match &arrivals {
        Some(arrivals) => arrivals.keys(onkeydown),
        None => onkeydown,
    };
    let shows_picture = !*as_text;
    let option_id = |index: usize| format!("diagram-{diagram_id}-{index}");
    use_scroll_to_active(&area, active_index, *as_text);
    html! {
        <>
            if let Some(arrivals) = &arrivals { { arrivals.buttons() } }
            { tools(&viewport, &as_text) }
            <div
                class={classes!("lanes", as_text.then_some("as-text"))}
                ref={area}
                tabindex="0"
                role={if entries.is_empty() { "group" } else { "listbox" }}
                aria-label={tr!("What happened, in order of time")}
                aria-description={arrivals.as_ref().map(|_| tr(arrivals::KEYS_HINT))}
                aria-activedescendant={active_index.map(option_id)}
                onclick={shows_picture.then_some(onclick)}
                {onkeydown}
                onpointerdown={shows_picture.then_some(pointer.down)}
                onpointermove={shows_picture.then_some(pointer.r#move)}
                onpointerleave={shows_picture.then_some(pointer.leave)}
                onpointercancel={shows_picture.then_some(pointer.cancel)}
            >
                if shows_picture {
                    <svg class="scene" viewBox={format!("0 0 {} {}", svg_number(size.0), svg_number(size.1))} width={svg_number(size.0)} height={svg_number(size.1)} aria-hidden="true">
                        <DiagramShapes layout={layout.clone()} {highlight}/>
                        { render_shapes(&picture.cursor(now_us)) }
                    </svg>
                    if let Some(arrivals) = &arrivals { { arrivals.handles(size) } }
                    if let Some((text, at)) = tooltip && dragged.borrow().is_none() { <Tooltip {text} {at} size={size}/> }
                }
                <ol class={if *as_text { "told" } else { "told unseen" }} role="presentation">
                    for (index, (target, text)) in entries.iter().enumerate() {
                        { list_entry(option_id(index), target, text, active_index == Some(index), target.at_us > now_us, as_text.then(|| seek.clone())) }
                    }
                </ol>
                if *as_text && !has_list { <p class="why">{ tr!("Pause to read what is here.") }</p> }
            </div>
        </>
    }
}

/// The view that was drawn last, with the generation of its run.
type LastView = Option<(Generation, DiagramView)>;

/// Chooses the visible part, and lays it out if it has changed. Also returns the cursor, in microseconds.
#[hook]
fn use_layout(
    app: &AppContext,
    size: (f64, f64),
    range: DiagramRange,
    is_editable: bool,
    dragged: &Rc<RefCell<Option<DraggedArrival>>>,
    last_view: &Rc<RefCell<LastView>>,
) -> (Rc<DiagramLayout>, u64) {
    let focus = app.highlighted_violation();
    let store = app.store();
    let generation = store.generation;
    let (view, last_record, now_us) = app.with_run(|run, index| {
        let last = last_view
            .take()
            .filter(|(last_run, _)| *last_run == generation)
            .map(|(_, view)| view);
        let mut range = range;
        if let Some(dragged) = &*dragged.borrow() {
            range.window = Some(dragged.axis.window());
        } else if is_editable && range.window.is_none() && arrivals::has_few_messages(run) {
            // An author sees all of a short run, so that an arrival can go anywhere.
            range.window = Some(Window::new(0, run_us(run)));
        }
        let hides_verdicts = app.is_exam;
        let view = DiagramView {
            hides_verdicts,
            has_all_messages: is_editable,
            ..range.view((run, index), size.0, focus, last)
        };
        last_view.replace(Some((generation, view)));
        (view, run.records().last().copied(), run.now().0)
    });
    LAST_DIAGRAM_VIEW.set(view);
    // The picture does not depend on the cursor.
    let is_dragging = dragged.borrow().is_some();
    let key = (generation, last_record, view, size, is_dragging);
    let memo = use_memo(key, |_| {
        let dragged = dragged.borrow();
        let axis = dragged.as_ref().map(|dragged| &dragged.axis);
        let picture = app.with_run(|run, index| space_time(run, index, size, view, axis));
        DiagramLayout { view, picture }
    });
    (memo, now_us)
}

fn with_descriptions(
    app: &AppContext,
    targets: Vec<PointerTarget>,
) -> Vec<(PointerTarget, AttrValue)> {
    let text = app.with_run(|run, index| describe_items(run, index, &targets));
    let text = text.into_iter().map(AttrValue::from);
    targets.into_iter().zip(text).collect()
}

/// Moves the cursor to an item. The second argument is the time under the pointer in microseconds, if there is one.
type SeekToItem = Callback<(DiagramItem, Option<u64>)>;

fn seek_to_item(app: &AppContext) -> SeekToItem {
    // A click on a message goes to the moment at which the message is at the pointer.
    app.run_callback(
        |app, (item, pointer_us): (DiagramItem, Option<u64>)| match item {
            DiagramItem::Violation(index) => app.show_violation(index),
            DiagramItem::Event(seq) | DiagramItem::Message(seq) => {
                let at =
                    app.with_run(|run, _| run.records().get(seq.index()).map(|record| record.at));
                let at = at.unwrap_or_default();
                let along = pointer_us.map(SimTime).filter(|along| *along > at);
                app.seek(along.unwrap_or(at));
            }
        },
    )
}

/// Moves the cursor to the item under the pointer, or else to the time there.
fn on_click(
    viewport: &Viewport,
    area: &NodeRef,
    drag_state: &Rc<RefCell<Option<Drag>>>,
    hover: &UseStateHandle<Hover>,
    seek: &SeekToItem,
) -> Callback<MouseEvent> {
    let (app, area, layout) = (viewport.app.clone(), area.clone(), viewport.layout.clone());
    let run = viewport.run.clone();
    let (drag_state, hover, seek) = (drag_state.clone(), hover.clone(), seek.clone());
    Callback::from(move |event: MouseEvent| {
        // A drag is not a click. A press that has grabbed an arrival leaves no `Drag`, so it is recognised by its target.
        let is_on_arrivals = platform::closest(&event, ".arrivals").is_some();
        let drag = drag_state.take();
        if drag.map_or(is_on_arrivals, |drag| drag.has_moved) {
            return;
        }
        let Some(at) = pointer_position(&event, &area) else {
            return;
        };
        let moment_us = layout.moment_us(at.x);
        let item = layout.picture.item_at(at, layout.hit_radius(&event));
        hover.set(item.map(|item| run.tag((item, at))));
        match item {
            Some(DiagramItem::Message(seq)) => {
                let along = layout.picture.arrows.iter().find(|line| line.seq == seq);
                let along = along.map(|line| moment_us.min(line.during.to_us));
                seek.emit((DiagramItem::Message(seq), along));
            }
            Some(item) => seek.emit((item, None)),
            None => app.seek(SimTime(moment_us)),
        }
    })
}

/// Keeps the selected entry of the list in view.
#[hook]
fn use_scroll_to_active(area: &NodeRef, active_index: Option<usize>, as_text: bool) {
    let area = area.clone();
    use_effect_with((active_index, as_text), move |(_, as_text)| {
        if *as_text
            && let Some(area) = area.cast::<Element>()
            && let Ok(Some(chosen)) = area.query_selector("[aria-selected=true]")
        {
            platform::scroll_into_view(&chosen);
        }
    });
}

impl DiagramLayout {
    /// The distance of `x` from the plot's left edge, as a fraction of the plot's width.
    fn x_fraction(&self, x: f64) -> f64 {
        let plot = self.picture.plot;
        (x - plot.x) / plot.w.max(1.0)
    }

    /// The simulated time at `x`.
    fn moment_us(&self, x: f64) -> u64 {
        self.picture
            .axis
            .time_us(self.x_fraction(x).clamp(0.0, 1.0))
    }

    /// How near to an item a pointer has to be to count as on it.
    fn hit_radius(&self, event: &MouseEvent) -> f64 {
        if hands::is_touch(event) {
            TOUCH_HIT_RADIUS_PX
        } else {
            HIT_RADIUS_PX
        }
    }
}

fn list_entry(
    id: String,
    target: &PointerTarget,
    text: &AttrValue,
    is_active: bool,
    is_after_cursor: bool,
    seek: Option<SeekToItem>,
) -> Html {
    let item = target.item;
    let onclick = seek.map(|seek| Callback::from(move |_: MouseEvent| seek.emit((item, None))));
    let broken = matches!(item, DiagramItem::Violation(_)).then_some("broken");
    let class = classes!(broken, is_after_cursor.then_some("later"));
    html! {
        <li {id} role="option" {class} aria-selected={if is_active { "true" } else { "false" }} {onclick}>{ text.clone() }</li>
    }
}

/// A number that no other diagram on the page has.
fn next_diagram_id() -> u32 {
    thread_local! {
        static NEXT: Cell<u32> = const { Cell::new(0) };
    }
    NEXT.replace(NEXT.get() + 1)
}
