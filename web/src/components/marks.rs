//! Draws the marks above the scrubber, which [`controls::marks`] names.
//!
//! A click goes to the moment of a mark. With the keyboard, visitors go from event to event, or from one broken promise
//! to the next.

use std::rc::Rc;

use controls::marks::{self, Mark};
use replication::engine::time::SimTime;
use scene::timeline::Marker;
use yew::prelude::*;

use crate::desk::Desk;
use crate::paint::number;
use crate::stories;

#[derive(Properties)]
struct Props {
    desk: Desk,
    length_us: u64,
    markers: Vec<Rc<[Marker]>>,
}

/// Equal if the markers are the same objects. There may be hundreds, and they do not change while time runs.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        let mut markers = self.markers.iter().zip(&other.markers);
        self.desk.is_of_same_intent(&other.desk)
            && (self.length_us, self.markers.len()) == (other.length_us, other.markers.len())
            && markers.all(|(one, other)| Rc::ptr_eq(one, other))
    }
}

/// The marks of a desk's run, and of the one beside it.
pub fn marks(desk: &Desk) -> Html {
    let player = desk.player();
    html! { <Line desk={desk.clone()} length_us={player.length_us()} markers={player.markers()}/> }
}

#[component]
fn Line(props: &Props) -> Html {
    let desk = &props.desk;
    let marks = marks::marks(
        desk.player(),
        &desk.store().branches,
        desk.store().explores && !stories::is_small(),
    );
    html! {
        <div class="marks" aria-hidden="true">
            <svg>{ for marks.iter().map(|each| mark(each, props.length_us, desk)) }</svg>
        </div>
    }
}

fn mark(mark: &Mark, length_us: u64, desk: &Desk) -> Html {
    let (class, d) = mark.shape.drawn();
    let share = mark.at_us as f64 / length_us.max(1) as f64;
    let x = format!("{}%", number(share * 100.0));
    let at = SimTime(mark.at_us);
    html! {
        <svg {x} overflow="visible">
            <g class={mark.below.then_some("below")} onclick={desk.does(move |desk| desk.wait_at(at))}>
                <title>{ &mark.words }</title>
                <path class="hit" d={mark.shape.hit()}/>
                <path {class} {d}/>
            </g>
        </svg>
    }
}
