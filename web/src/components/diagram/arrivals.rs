//! Lets an author move the arrival of a message in the space-time diagram, or drop the message: by dragging, keys or buttons.
//!
//! This is enabled only inside a Yew context of type [`OnMove`], which the story editor provides.
//! A message is identified by the `Seq` (sequence number) of the trace record in which it was sent.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::writing::arrivals::ArrivalMove;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use scene::diagram::{Axis, DiagramItem};
use scene::shapes::geometry::Point;
use text::{msg, tr};
use web_sys::Element;
use yew::prelude::*;

use super::Viewport;
use super::hands::{DRAG_THRESHOLD_PX, pointer_position, press_position};
use crate::paint::svg_number;

/// Describes the keys to screen readers.
pub const KEYS_HINT: &str = msg!("Left and Right move the arrival of a message. Delete drops it.");
/// With more messages than this, their ends can't be told apart.
const MESSAGES_MAX: usize = 120;
/// A message that is dragged this far up or down is dropped.
const DROP_DISTANCE_PX: f64 = 56.0;
/// How near to an arrival a pointer has to be, as a multiple of its usual hit radius.
const GRAB_RADIUS_FACTOR: f64 = 1.6;

/// Whether all messages of a run can be told apart in one diagram.
pub fn has_few_messages(run: &dyn Run) -> bool {
    let records = run.records().iter();
    let mut sent = records.filter(|record| matches!(record.kind, Kind::Sent { .. }));
    sent.nth(MESSAGES_MAX).is_none()
}

/// The Yew context that receives the moves.
#[derive(Clone, PartialEq)]
pub struct OnMove(pub Callback<MoveEvent>);

/// A move of an arrival.
#[derive(Clone, Copy)]
pub struct MoveEvent {
    /// The trace record in which the message was sent.
    pub sent: Seq,
    /// Where the arrival goes.
    pub to: ArrivalMove,
    /// Whether it replaces the last move, as part of the same drag.
    pub continues: bool,
}

/// An arrival that is being dragged.
pub struct DraggedArrival {
    sent: Seq,
    /// Where the pointer was pressed.
    from: Point,
    /// The last move, once the pointer has gone too far for a click.
    last_move: Option<ArrivalMove>,
    /// The time axis at the start of the drag. It is frozen, because each move changes the run.
    pub axis: Axis,
}

/// Renders the handles and buttons of a diagram's arrivals, and handles their events.
#[derive(Clone)]
pub struct Arrivals {
    pub on_move: OnMove,
    pub viewport: Viewport,
    pub area: NodeRef,
    /// The selected item, to which the keys and the buttons apply.
    pub active: UseStateHandle<Option<DiagramItem>>,
    pub dragged: Rc<RefCell<Option<DraggedArrival>>>,
    pub rerender: UseForceUpdateHandle,
}

impl Arrivals {
    /// A ring at each arrival, over the drawing.
    pub fn handles(&self, (width, height): (f64, f64)) -> Html {
        let dragged = self.dragged.borrow().as_ref().map(|dragged| dragged.sent);
        let (arrivals, chosen) = (self.visible_arrivals(), dragged.or(self.chosen()));
        let shows_all = arrivals.len() <= MESSAGES_MAX;
        let shown = arrivals
            .iter()
            .filter(|(sent, _)| shows_all || Some(*sent) == chosen);
        html! {
            <div
                class="arrivals"
                aria-hidden="true"
                onpointerdown={self.handler(Self::start_drag)}
                onpointermove={self.handler(Self::drag)}
                onpointerup={self.handler(Self::end_drag)}
                onpointercancel={self.handler(Self::end_drag)}
            >
                <svg width={svg_number(width)} height={svg_number(height)}>
                    for (sent, at) in shown {
                        <circle class={classes!((Some(*sent) == chosen).then_some("chosen"))} cx={svg_number(at.x)} cy={svg_number(at.y)} r={if Some(*sent) == chosen { "12" } else { "7" }}/>
                    }
                </svg>
            </div>
        }
    }

    /// The buttons for the chosen message, or else how to choose one.
    pub fn buttons(&self) -> Html {
        let Some(sent) = self.chosen() else {
            return html! { <p class="diagram-title">{ tr!("Drag a ring: when does that message arrive?") }</p> };
        };
        let continues_drag = false;
        let button = |label: &'static str, key: &'static str, to| {
            let onclick =
                self.handler(move |this, _: &MouseEvent| this.emit_move(sent, to, continues_drag));
            html! { <button type="button" title={key} {onclick}>{ label }</button> }
        };
        html! {
            <div class="diagram-tools moves" role="group" aria-label={tr!("Arrival of the chosen message")}>
                { button(tr!(context: "button: move a message", "Earlier"), tr!(context: "key of the keyboard", "Left arrow"), ArrivalMove::Earlier) }
                { button(tr!(context: "button: move a message", "Later"), tr!(context: "key of the keyboard", "Right arrow"), ArrivalMove::Later) }
                { button(tr!("Drop it"), tr!(context: "key of the keyboard", "Delete"), ArrivalMove::Drop) }
            </div>
        }
    }

    /// Left and Right move the chosen message's arrival, and Delete drops it. `fallback` gets all other keys.
    pub fn keys(&self, fallback: Callback<KeyboardEvent>) -> Callback<KeyboardEvent> {
        self.handler(move |this, event: &KeyboardEvent| {
            let to = match event.key().as_str() {
                _ if event.shift_key() || event.alt_key() || event.meta_key() => None,
                "ArrowLeft" => Some(ArrivalMove::Earlier),
                "ArrowRight" => Some(ArrivalMove::Later),
                "Delete" | "Backspace" => Some(ArrivalMove::Drop),
                _ => None,
            };
            let Some((sent, to)) = this.chosen().zip(to) else {
                return fallback.emit(event.clone());
            };
            event.prevent_default();
            let continues_drag = false;
            this.emit_move(sent, to, continues_drag);
        })
    }

    fn handler<E>(&self, handle: impl Fn(&Self, &E) + 'static) -> Callback<E> {
        let this = self.clone();
        Callback::from(move |event| handle(&this, &event))
    }

    /// The messages that arrive in the visible time range, with their end points.
    fn visible_arrivals(&self) -> Vec<(Seq, Point)> {
        let window = self.viewport.layout.picture.axis.window();
        let arrows = self.viewport.layout.picture.arrows.iter();
        let arrows =
            arrows.filter(|arrow| window.contains(arrow.during.to_us) && self.is_sent(arrow.seq));
        arrows.map(|arrow| (arrow.seq, arrow.to)).collect()
    }

    /// Whether a trace record is the sending of a message. An arrow can also stand for a hand-over between clients.
    fn is_sent(&self, seq: Seq) -> bool {
        self.viewport.app.with_run(|run, _| {
            let record = run.records().get(seq.index());
            record.is_some_and(|record| matches!(record.kind, Kind::Sent { .. }))
        })
    }

    fn chosen(&self) -> Option<Seq> {
        match *self.active {
            Some(DiagramItem::Message(seq)) if self.is_sent(seq) => Some(seq),
            _ => None,
        }
    }

    fn emit_move(&self, sent: Seq, to: ArrivalMove, continues: bool) {
        self.on_move.0.emit(MoveEvent {
            sent,
            to,
            continues,
        });
    }

    fn start_drag(&self, event: &PointerEvent) {
        let Some(from) = press_position(event, &self.area) else {
            return;
        };
        let distance = |at: Point| (at.x - from.x).hypot(at.y - from.y);
        let radius = GRAB_RADIUS_FACTOR * self.viewport.layout.hit_radius(event);
        let arrivals = self.visible_arrivals().into_iter();
        let near = arrivals.filter(|(_, at)| distance(*at) <= radius);
        let Some((sent, _)) = near.min_by(|a, b| distance(a.1).total_cmp(&distance(b.1))) else {
            return;
        };
        // Otherwise the drag would also pan the diagram.
        event.stop_propagation();
        let area = self.area.cast::<Element>();
        if let Some(layer) = area.and_then(|area| area.query_selector(".arrivals").ok()?) {
            let _ = layer.set_pointer_capture(event.pointer_id());
        }
        let (last_move, axis) = (None, self.viewport.layout.picture.axis.clone());
        self.dragged.replace(Some(DraggedArrival {
            sent,
            from,
            last_move,
            axis,
        }));
    }

    fn drag(&self, event: &PointerEvent) {
        let mut guard = self.dragged.borrow_mut();
        let Some((dragged, at)) = guard.as_mut().zip(pointer_position(event, &self.area)) else {
            return;
        };
        event.stop_propagation();
        let (dx, dy) = (at.x - dragged.from.x, at.y - dragged.from.y);
        if dragged.last_move.is_none() && dx.hypot(dy) <= DRAG_THRESHOLD_PX {
            return;
        }
        let x_fraction = self.viewport.layout.x_fraction(at.x);
        let us = dragged.axis.time_us(x_fraction.clamp(0.0, 1.0));
        let to = if dy.abs() > DROP_DISTANCE_PX {
            ArrivalMove::Drop
        } else {
            // People write whole milliseconds. At the right edge, it arrives after everything else.
            ArrivalMove::To(SimTime((us / 1000 + 1) * 1000))
        };
        let (sent, last_move) = (dragged.sent, dragged.last_move.replace(to));
        drop(guard);
        if last_move != Some(to) {
            self.emit_move(sent, to, last_move.is_some());
        }
    }

    fn end_drag(&self, _: &PointerEvent) {
        if let Some(dragged) = self.dragged.take() {
            self.active.set(Some(DiagramItem::Message(dragged.sent)));
            self.rerender.force_update();
        }
    }
}
