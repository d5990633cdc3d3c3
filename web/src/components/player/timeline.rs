//! The timeline: a [`Strip`] with a lane of bars for the clients' operations around the cursor, and marks for events.
//!
//! A click or a drag moves the *cursor*, the position of playback. For the keyboard and for screen readers, a slider lies over the
//! strip. *Pacing* maps simulated time to screen time. The *baseline* is the playground's run from before a change of settings.

use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use scene::Hue;
use scene::timeline::{Marker, Strip, StripBar, StripLane, StripSource};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::marks::{marks, shows_all_violations};
use crate::app::context::{AppContext, AppProps};
use crate::paint::svg_number;
use crate::platform;
use crate::platform::observers::use_size;

/// The timeline of the open run, and of the second run of a comparison.
#[component]
pub fn Timeline(props: &AppProps) -> Html {
    let app = &props.app;
    let area = use_node_ref();
    let size = use_size(&area, |_is_visible| ());
    let cache = use_mut_ref(StripCache::default);
    let is_dragged = use_state_eq(|| false);
    cache.borrow_mut().is_dragged = *is_dragged;
    let now = app.run().now();
    let strip = cache.borrow_mut().strip_at(StripInputs::of(app, size), now);
    let class = classes!(
        "strip",
        strip.is_before_and_after.then_some("before-and-after")
    );
    let on_pointer = |is_press: bool| {
        let (app, area, cache) = (app.clone(), area.clone(), cache.clone());
        let is_dragged = is_dragged.setter();
        Callback::from(move |event: PointerEvent| {
            let area = area.cast::<HtmlElement>();
            if let Some(x) = area.and_then(|area| drag_x(&area, &event, is_press)) {
                is_dragged.set(true);
                let strip = cache.borrow().strip.clone();
                let at = app
                    .run()
                    .with_pacing(|pacing| strip.scale.time_at(pacing, x));
                app.seek(at);
            }
        })
    };
    let (on_press, on_move) = (on_pointer(true), on_pointer(false));
    let on_release = {
        let is_dragged = is_dragged.setter();
        Callback::from(move |_: PointerEvent| is_dragged.set(false))
    };
    let cursor_x = app.run().with_pacing(|pacing| strip.scale.x(pacing, now));
    let (width, _) = size;
    // A rectangle covers the future, from `future_x` to the right edge.
    let (x, future_x) = (svg_number(cursor_x), cursor_x.max(strip.left));
    html! {
        <div {class}
            aria-hidden="true"
            ref={area.clone()}
            onpointerdown={on_press}
            onpointermove={on_move}
            onpointerup={on_release.clone()}
            onpointercancel={on_release}
        >
            // The line passes behind the bars, so that it crosses no label.
            <svg class="playhead"><line x1={x.clone()} x2={x.clone()} y1="8" y2="100%"/></svg>
            <Tracks app={app.clone()} {strip}/>
            <svg class="playhead">
                <rect x={svg_number(future_x)} width={svg_number((width - future_x).max(0.0))} height="100%"/>
                <circle cx={x} cy="100%" r="5"/>
            </svg>
        </div>
    }
}

/// The pointer's x on the strip, from a press until it is released. A press captures the pointer.
fn drag_x(area: &HtmlElement, event: &PointerEvent, is_press: bool) -> Option<f64> {
    let pointer = event.pointer_id();
    if is_press {
        // A mark has its own click handler, which seeks to its exact time.
        if event.button() != 0 || platform::closest(event, ".marks g").is_some() {
            return None;
        }
        let _ = area.set_pointer_capture(pointer);
    } else if !area.has_pointer_capture(pointer) {
        return None;
    }
    Some((f64::from(event.client_x()) - platform::client_rect(area).left) / platform::zoom(area))
}

/// Everything but the cursor that a strip depends on.
struct StripInputs {
    app: AppContext,
    size: (f64, f64),
    /// Compared by pointer: a run's markers are reallocated whenever it is replaced, or simulated further.
    markers: Vec<Rc<[Marker]>>,
    /// Whether the strip compares the current episode (a write and its reads) with the run from before a change of settings.
    shows_before_and_after: bool,
}

impl StripInputs {
    fn of(app: &AppContext, size: (f64, f64)) -> Self {
        let run = app.run();
        // A baseline has labels only if the timeline may show both runs.
        let has_labels = run
            .baseline()
            .is_some_and(|baseline| baseline.labels.is_some());
        let is_in_brief_episode = run
            .episode()
            .is_some_and(|episode| episode.contains(run.now()) && episode.is_brief());
        StripInputs {
            app: app.clone(),
            size,
            markers: run.markers(),
            shows_before_and_after: has_labels && is_in_brief_episode,
        }
    }

    fn is_same(&self, other: &Self) -> bool {
        let mut markers = self.markers.iter().zip(&other.markers);
        self.app.has_same_state(&other.app)
            && (self.size, self.markers.len()) == (other.size, other.markers.len())
            && self.shows_before_and_after == other.shows_before_and_after
            && markers.all(|(a, b)| Rc::ptr_eq(a, b))
    }

    fn strip(&self, cursor: SimTime) -> Rc<Strip> {
        let (app, simulation) = (&self.app, &self.app.run());
        let end = SimTime(simulation.length_us());
        let is_shown = |run: &dyn Run, violation: &Violation| {
            !app.is_exam
                && (shows_all_violations(app) || run_index::is_relevant(run, violation.promise))
        };
        let strip = simulation.with_pacing(|pacing| {
            let cached = simulation.cached();
            let open_run = (cached.run.as_ref(), &cached.index);
            let source = StripSource {
                runs: &[open_run],
                pacing,
                end,
                is_shown: &is_shown,
            };
            let before_and_after = || {
                if !self.shows_before_and_after {
                    return None;
                }
                let (episode, baseline) = (cached.episode?, simulation.baseline()?);
                let earlier = baseline.cached.borrow();
                let runs = &[open_run, (earlier.run.as_ref(), &earlier.index)];
                let ops = [episode.write, episode.last_read?];
                let labels = baseline.labels?;
                let labels = [labels.current, labels.baseline];
                let source = StripSource { runs, ..source };
                Strip::before_and_after(&source, ops, labels, cursor, self.size)
            };
            let side_by_side = || {
                simulation.with_second_run(|second_run, index| {
                    let runs = &[open_run, (second_run, index)];
                    Strip::around(&StripSource { runs, ..source }, cursor, self.size)
                })
            };
            before_and_after()
                .or_else(side_by_side)
                .unwrap_or_else(|| Strip::around(&source, cursor, self.size))
        });
        Rc::new(strip)
    }
}

/// The strip that is shown, and what it was made from.
#[derive(Default)]
struct StripCache {
    strip: Rc<Strip>,
    inputs: Option<StripInputs>,
    /// The time that the strip was laid out around.
    centre: SimTime,
    /// Whether the cursor is being dragged. Then the window must not move under the pointer.
    is_dragged: bool,
}

impl StripCache {
    /// The strip for a cursor. Its window moves only when the cursor has left it.
    fn strip_at(&mut self, mut inputs: StripInputs, cursor: SimTime) -> Rc<Strip> {
        if self.is_dragged
            && let Some(old) = &self.inputs
        {
            inputs.shows_before_and_after = old.shows_before_and_after;
        }
        if !self.inputs.as_ref().is_some_and(|old| old.is_same(&inputs)) {
            self.strip = inputs.strip(self.centre);
        }
        if !self.is_dragged && !self.strip.is_valid_at(cursor) {
            (self.strip, self.centre) = (inputs.strip(cursor), cursor);
        }
        self.inputs = Some(inputs);
        self.strip.clone()
    }
}

#[derive(Properties)]
struct TracksProps {
    app: AppContext,
    strip: Rc<Strip>,
}

/// Equal if only the cursor has moved, within the window.
impl PartialEq for TracksProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.strip, &other.strip)
    }
}

/// Everything but the cursor.
#[component]
fn Tracks(props: &TracksProps) -> Html {
    let strip = &props.strip;
    html! {
        <>
            <div class="tracks">{ for strip.lanes.iter().map(|lane| lane_view(lane, strip)) }</div>
            if !strip.is_before_and_after { { marks(&props.app, strip) } }
        </>
    }
}

fn lane_view(lane: &StripLane, strip: &Strip) -> Html {
    let (left, right) = (svg_number(strip.left), svg_number(strip.right));
    html! {
        <svg class="track">
            <text class="who" y="50%" dy=".36em">{ &lane.name }</text>
            <line x1={left.clone()} x2={right.clone()} y1="50%" y2="50%"/>
            <line class="later" x1={right} x2="100%" y1="50%" y2="50%"/>
            // This cuts off what would reach into the name.
            <svg x={svg_number(strip.left - 1.0)}>
                <g transform={format!("translate({})", svg_number(1.0 - strip.left))}>{ for lane.bars.iter().map(bar) }</g>
            </svg>
        </svg>
    }
}

fn bar(bar: &StripBar) -> Html {
    html! {
        <g class={classes!(bar.kind.class(), bar.hue.map(Hue::class))}>
            <rect x={svg_number(bar.left)} width={svg_number((bar.right - bar.left).max(0.0))} y="6%" height="88%" rx="5"/>
            <text x={svg_number(bar.label_x)} y="50%" dy=".36em">{ &bar.label }</text>
        </g>
    }
}
