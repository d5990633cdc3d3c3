//! Moving the arrival of a message: by a drag, by keys or by buttons. A diagram offers it inside of an [`OnMove`].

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

use super::Sight;
use super::hands::{STILL, point_of};
use crate::paint::svg_number;

/// The keys, for screen readers.
pub const KEYS: &str = msg!("Left and Right move the arrival of a message. Delete drops it.");
/// With more messages than this, their ends can't be told apart.
const MESSAGES_MAX: usize = 120;
/// A message that is pulled this far up or down is dropped, in pixels.
const DROPPED: f64 = 56.0;
/// How near to an arrival a pointer has to be, as a multiple of its usual reach.
const GRIP: f64 = 1.6;

/// Whether all messages of a run can be told apart in one diagram.
pub fn are_few(run: &dyn Run) -> bool {
    let mut sent = (run.records().iter()).filter(|it| matches!(it.kind, Kind::Sent { .. }));
    sent.nth(MESSAGES_MAX).is_none()
}

/// Who hears of moves.
#[derive(Clone, PartialEq)]
pub struct OnMove(pub Callback<Moved>);

/// A move of an arrival.
#[derive(Clone, Copy)]
pub struct Moved {
    /// The record of the message's sending.
    pub sent: Seq,
    /// Where the arrival goes.
    pub to: ArrivalMove,
    /// Whether it replaces the last move, as part of the same drag.
    pub continues: bool,
}

/// An arrival that a pointer holds.
pub struct DraggedArrival {
    sent: Seq,
    /// Where the pointer was pressed.
    from: Point,
    /// The last move, once the pointer has gone too far for a click.
    last: Option<ArrivalMove>,
    /// The run changes under the pointer, but each moment must stay in its place.
    pub axis: Axis,
}

/// The arrivals of a diagram.
#[derive(Clone)]
pub struct Arrivals {
    pub on_move: OnMove,
    pub sight: Sight,
    pub area: NodeRef,
    /// The thing that the keys and the buttons are about.
    pub active: UseStateHandle<Option<DiagramItem>>,
    pub held: Rc<RefCell<Option<DraggedArrival>>>,
    pub redraw: UseForceUpdateHandle,
}

impl Arrivals {
    /// A ring at each arrival, over the drawing.
    pub fn handles(&self, (width, height): (f64, f64)) -> Html {
        let held = self.held.borrow().as_ref().map(|held| held.sent);
        let (all, chosen) = (self.all(), held.or(self.chosen()));
        let are_few = all.len() <= MESSAGES_MAX;
        let shown = all
            .iter()
            .filter(|(sent, _)| are_few || Some(*sent) == chosen);
        html! {
            <div
                class="arrivals"
                aria-hidden="true"
                onpointerdown={self.hears(Self::take_hold)}
                onpointermove={self.hears(Self::drag)}
                onpointerup={self.hears(Self::let_go)}
                onpointercancel={self.hears(Self::let_go)}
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
        let button = |words: &'static str, key: &'static str, to| {
            let onclick = self.hears(move |this, _: &MouseEvent| this.step(sent, to));
            html! { <button type="button" title={key} {onclick}>{ words }</button> }
        };
        html! {
            <div class="diagram-tools moves" role="group" aria-label={tr!("Arrival of the chosen message")}>
                { button(tr!(context: "button: move a message", "Earlier"), tr!(context: "key of the keyboard", "Left arrow"), ArrivalMove::Earlier) }
                { button(tr!(context: "button: move a message", "Later"), tr!(context: "key of the keyboard", "Right arrow"), ArrivalMove::Later) }
                { button(tr!("Drop it"), tr!(context: "key of the keyboard", "Delete"), ArrivalMove::Drop) }
            </div>
        }
    }

    /// Left and Right move the chosen message's arrival, and Delete drops it. `others` gets all other keys.
    pub fn keys(&self, others: Callback<KeyboardEvent>) -> Callback<KeyboardEvent> {
        self.hears(move |this, event: &KeyboardEvent| {
            let to = match event.key().as_str() {
                _ if event.shift_key() || event.alt_key() || event.meta_key() => None,
                "ArrowLeft" => Some(ArrivalMove::Earlier),
                "ArrowRight" => Some(ArrivalMove::Later),
                "Delete" | "Backspace" => Some(ArrivalMove::Drop),
                _ => None,
            };
            let Some((sent, to)) = this.chosen().zip(to) else {
                return others.emit(event.clone());
            };
            event.prevent_default();
            this.step(sent, to);
        })
    }

    fn hears<E>(&self, hear: impl Fn(&Self, &E) + 'static) -> Callback<E> {
        let this = self.clone();
        Callback::from(move |event| hear(&this, &event))
    }

    /// The messages that end in the visible stretch, and where.
    fn all(&self) -> Vec<(Seq, Point)> {
        let window = self.sight.seen.picture.axis.window();
        let lines = self.sight.seen.picture.lines.iter();
        let lines = lines.filter(|line| window.holds(line.during.to_us) && self.is_sent(line.seq));
        lines.map(|line| (line.seq, line.to)).collect()
    }

    /// A hand-over between clients looks like a message, but is none.
    fn is_sent(&self, seq: Seq) -> bool {
        self.sight.app.with(|run, _| {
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

    fn step(&self, sent: Seq, to: ArrivalMove) {
        let continues = false;
        self.on_move.0.emit(Moved {
            sent,
            to,
            continues,
        });
    }

    fn take_hold(&self, event: &PointerEvent) {
        let is_pressed = event.button() == 0 && event.is_primary();
        let Some(from) = point_of(event, &self.area).filter(|_| is_pressed) else {
            return;
        };
        let away = |at: Point| (at.x - from.x).hypot(at.y - from.y);
        let all = self.all().into_iter();
        let near = all.filter(|(_, at)| away(*at) <= GRIP * self.sight.seen.reach(event));
        let Some((sent, _)) = near.min_by(|a, b| away(a.1).total_cmp(&away(b.1))) else {
            return;
        };
        // Otherwise the drag would also move the visible stretch.
        event.stop_propagation();
        let area = self.area.cast::<Element>();
        if let Some(layer) = area.and_then(|area| area.query_selector(".arrivals").ok()?) {
            let _ = layer.set_pointer_capture(event.pointer_id());
        }
        let (last, axis) = (None, self.sight.seen.picture.axis.clone());
        self.held.replace(Some(DraggedArrival {
            sent,
            from,
            last,
            axis,
        }));
    }

    fn drag(&self, event: &PointerEvent) {
        let mut holding = self.held.borrow_mut();
        let Some((held, at)) = holding.as_mut().zip(point_of(event, &self.area)) else {
            return;
        };
        event.stop_propagation();
        let (right, down) = (at.x - held.from.x, at.y - held.from.y);
        if held.last.is_none() && right.hypot(down) <= STILL {
            return;
        }
        let us = held.axis.us(self.sight.seen.share(at.x).clamp(0.0, 1.0));
        let to = if down.abs() > DROPPED {
            ArrivalMove::Drop
        } else {
            // People write whole milliseconds. At the right edge, it arrives after everything else.
            ArrivalMove::To(SimTime((us / 1000 + 1) * 1000))
        };
        let (sent, last) = (held.sent, held.last.replace(to));
        drop(holding);
        if last != Some(to) {
            let continues = last.is_some();
            self.on_move.0.emit(Moved {
                sent,
                to,
                continues,
            });
        }
    }

    fn let_go(&self, _: &PointerEvent) {
        if let Some(held) = self.held.take() {
            self.active.set(Some(DiagramItem::Message(held.sent)));
            self.redraw.force_update();
        }
    }
}
