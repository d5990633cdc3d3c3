//! The time line: a lane of bars for each person, a stripe for each copy, marks, and the cursor.
//!
//! A click or a drag moves the cursor. For the keyboard and for screen readers, a slider lies over it.

use std::fmt::Write;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::promise::AnyViolation;
use replication::run::Run;
use scene::timeline::{Marker, Scale, Strip, StripBar, StripLane, Stripe};
use scene::{Hue, SceneIndex};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::marks::{marks, percent, shows_all};
use crate::app::context::{AppContext, AppProps};
use crate::paint::number;
use crate::platform;
use crate::platform::observers::use_size;

/// The most lanes for people. Their names need the height.
const LANES_MAX: usize = 4;
/// The width of the stripes in their own units.
const STRIPES_WIDTH: f64 = 1000.0;

/// The time line of a context's run, and of the one beside it.
#[component]
pub fn Timeline(props: &AppProps) -> Html {
    let app = &props.app;
    let area = use_node_ref();
    let (width, _) = use_size(&area, |_| ());
    let on_pointer = |is_press: bool| {
        let (app, area) = (app.clone(), area.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(area) = area.cast::<HtmlElement>() {
                follow(&app, &area, &event, is_press);
            }
        })
    };
    let player = app.player();
    let now = player.now();
    let place = with_scale(app, |scale| scale.place(now));
    let x = percent(place);
    html! {
        <div class="strip" aria-hidden="true" ref={area.clone()} onpointerdown={on_pointer(true)} onpointermove={on_pointer(false)}>
            <Tracks app={app.clone()} {width} markers={player.markers()}/>
            <svg class="playhead">
                <rect x={x.clone()} width={percent(1.0 - place)} height="100%"/>
                <line x1={x.clone()} x2={x.clone()} y1="8" y2="100%"/>
                <circle cx={x} cy="100%" r="5"/>
            </svg>
        </div>
    }
}

fn with_scale<T>(app: &AppContext, look: impl FnOnce(Scale<'_>) -> T) -> T {
    let end = SimTime(app.player().length_us());
    app.player()
        .with_pacing(|pacing| look(Scale::new(pacing, end)))
}

/// Moves the cursor to the pointer, from a press until it is released.
fn follow(app: &AppContext, area: &HtmlElement, event: &PointerEvent, is_press: bool) {
    let pointer = event.pointer_id();
    if is_press {
        // A mark leads to its exact moment by itself.
        if event.button() != 0 || platform::around(event, ".marks g").is_some() {
            return;
        }
        let _ = area.set_pointer_capture(pointer);
    } else if !area.has_pointer_capture(pointer) {
        return;
    }
    let width = f64::from(area.client_width().max(1)) * platform::zoom(area);
    let place = (f64::from(event.client_x()) - platform::place_of(area).left) / width;
    app.seek(with_scale(app, |scale| scale.moment(place)));
}

#[derive(Properties)]
struct TracksProps {
    app: AppContext,
    width: f64,
    /// They are new objects whenever a run is replaced, or more of it is known.
    markers: Vec<Rc<[Marker]>>,
}

/// Equal if only the cursor has moved.
impl PartialEq for TracksProps {
    fn eq(&self, other: &Self) -> bool {
        let mut markers = self.markers.iter().zip(&other.markers);
        self.app.is_of_same_intent(&other.app)
            && (self.width, self.markers.len()) == (other.width, other.markers.len())
            && markers.all(|(one, other)| Rc::ptr_eq(one, other))
    }
}

/// Everything that does not depend on the cursor.
#[component]
fn Tracks(props: &TracksProps) -> Html {
    let app = &props.app;
    with_scale(app, |scale| {
        let mut strip = strip(app, scale);
        strip.fit_labels(props.width);
        html! {
            <>
                <div class="tracks">
                    { for strip.lanes.iter().map(lane) }
                    if !strip.stripes.is_empty() { { stripes(&strip.stripes) } }
                </div>
                { marks(app, scale) }
            </>
        }
    })
}

/// The strip of a single run. Two runs get one lane each, and no stripes.
fn strip(app: &AppContext, scale: Scale<'_>) -> Strip {
    let player = app.player();
    let lanes_max = if player.is_pair() { 1 } else { LANES_MAX };
    let of_run = |run: &dyn Run, index: &SceneIndex, scale: Scale<'_>| {
        let is_shown = |violation: &AnyViolation| {
            !app.is_exam && (shows_all(app) || scene::is_about(run, violation.promise))
        };
        Strip::of(run, index, scale, lanes_max, &is_shown)
    };
    let first = player.with(|run, index| of_run(run, index, scale));
    let Some(second) = player.with_beside(|run, index| of_run(run, index, scale.of_second()))
    else {
        return first;
    };
    let sides = [(first, "First"), (second, "Second")].into_iter();
    let lanes = sides.filter_map(|(mut strip, name)| {
        let (name, bars) = (name.to_owned(), strip.lanes.pop()?.bars);
        Some(StripLane { name, bars })
    });
    Strip {
        lanes: lanes.collect(),
        stripes: Vec::new(),
    }
}

fn lane(lane: &StripLane) -> Html {
    html! {
        <div class="track">
            <span>{ &lane.name }</span>
            <svg>{ for lane.bars.iter().map(bar) }</svg>
        </div>
    }
}

fn bar(bar: &StripBar) -> Html {
    html! {
        <g class={classes!(bar.kind.class(), bar.hue.map(Hue::class))}>
            <rect x={percent(bar.from)} width={percent((bar.until - bar.from).max(0.001))} y="12%" height="76%" rx="4"/>
            if !bar.label.is_empty() {
                <text x={percent(bar.from.midpoint(bar.until))} y="50%" dy=".36em">{ &bar.label }</text>
            }
        </g>
    }
}

/// The stripes of all copies, as one path for each colour.
fn stripes(copies: &[Vec<Stripe>]) -> Html {
    let mut paths = [const { String::new() }; Hue::COUNT as usize];
    for (row, stripes) in copies.iter().enumerate() {
        for stripe in stripes {
            let [from, until] = [stripe.from, stripe.until].map(|at| number(at * STRIPES_WIDTH));
            let _ = write!(paths[usize::from(stripe.hue.0)], "M{from} {row}.5H{until}");
        }
    }
    let paths = (0..).map(Hue).zip(paths).filter(|(_, d)| !d.is_empty());
    html! {
        <div class="track stripes">
            <span>{ "Copies" }</span>
            <svg viewBox={format!("0 0 {} {}", number(STRIPES_WIDTH), copies.len())} preserveAspectRatio="none">
                { for paths.map(|(hue, d)| html! { <path class={hue.class()} {d}/> }) }
            </svg>
        </div>
    }
}
