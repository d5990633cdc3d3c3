//! The time line: the strip with the operations around the cursor, marks, and the cursor.
//!
//! A click or a drag moves the cursor. For the keyboard and for screen readers, a slider lies over it.

use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::promise::Violation;
use replication::run::Run;
use scene::Hue;
use scene::timeline::{Marker, Strip, StripBar, StripLane, StripSource};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::marks::{marks, shows_all};
use crate::app::context::{AppContext, AppProps};
use crate::paint::svg_number;
use crate::platform;
use crate::platform::observers::use_size;

/// The time line of a context's run, and of the one beside it.
#[component]
pub fn Timeline(props: &AppProps) -> Html {
    let app = &props.app;
    let area = use_node_ref();
    let size = use_size(&area, |_| ());
    let kept = use_mut_ref(KeptStrip::default);
    let is_dragged = use_state_eq(|| false);
    kept.borrow_mut().is_dragged = *is_dragged;
    let now = app.run().now();
    let strip = kept.borrow_mut().at(StripBasis::of(app, size), now);
    let class = classes!(
        "strip",
        strip.is_before_and_after.then_some("before-and-after")
    );
    let on_pointer = |is_press: bool| {
        let (app, area, kept) = (app.clone(), area.clone(), kept.clone());
        let is_dragged = is_dragged.setter();
        Callback::from(move |event: PointerEvent| {
            let area = area.cast::<HtmlElement>();
            if let Some(x) = area.and_then(|area| dragged_to(&area, &event, is_press)) {
                is_dragged.set(true);
                let strip = kept.borrow().strip.clone();
                let at = app.run().with_pacing(|it| strip.scale.moment(it, x));
                app.seek(at);
            }
        })
    };
    let on_release = {
        let is_dragged = is_dragged.setter();
        Callback::from(move |_: PointerEvent| is_dragged.set(false))
    };
    let place = app.run().with_pacing(|it| strip.scale.x(it, now));
    let (x, future) = (svg_number(place), place.max(strip.left));
    html! {
        <div {class}
            aria-hidden="true"
            ref={area.clone()}
            onpointerdown={on_pointer(true)}
            onpointermove={on_pointer(false)}
            onpointerup={on_release.clone()}
            onpointercancel={on_release}
        >
            // The line passes behind the bars, so that it crosses no label.
            <svg class="playhead"><line x1={x.clone()} x2={x.clone()} y1="8" y2="100%"/></svg>
            <Tracks app={app.clone()} {strip}/>
            <svg class="playhead">
                <rect x={svg_number(future)} width={svg_number((size.0 - future).max(0.0))} height="100%"/>
                <circle cx={x} cy="100%" r="5"/>
            </svg>
        </div>
    }
}

/// Where the pointer is on the strip, from a press until it is released.
fn dragged_to(area: &HtmlElement, event: &PointerEvent, is_press: bool) -> Option<f64> {
    let pointer = event.pointer_id();
    if is_press {
        // A mark leads to its exact moment by itself.
        if event.button() != 0 || platform::around(event, ".marks g").is_some() {
            return None;
        }
        let _ = area.set_pointer_capture(pointer);
    } else if !area.has_pointer_capture(pointer) {
        return None;
    }
    Some((f64::from(event.client_x()) - platform::place_of(area).left) / platform::zoom(area))
}

/// Everything but the cursor that a strip depends on.
struct StripBasis {
    app: AppContext,
    size: (f64, f64),
    /// They are new objects whenever a run is replaced, or more of it is known.
    markers: Vec<Rc<[Marker]>>,
    /// Whether the cursor is in a replay that is compared with the run before a change.
    compares: bool,
}

impl StripBasis {
    fn of(app: &AppContext, size: (f64, f64)) -> Self {
        let episode = app.run().episode().filter(|_| {
            app.run()
                .baseline()
                .is_some_and(|baseline| baseline.labels.is_some())
        });
        StripBasis {
            app: app.clone(),
            size,
            markers: app.run().markers(),
            compares: episode
                .is_some_and(|episode| episode.contains(app.run().now()) && episode.is_brief()),
        }
    }

    fn is_like(&self, other: &Self) -> bool {
        let mut markers = self.markers.iter().zip(&other.markers);
        self.app.has_same_state(&other.app)
            && (self.size, self.markers.len()) == (other.size, other.markers.len())
            && self.compares == other.compares
            && markers.all(|(one, other)| Rc::ptr_eq(one, other))
    }

    fn strip(&self, cursor: SimTime) -> Rc<Strip> {
        let (app, simulation) = (&self.app, &self.app.run());
        let end = SimTime(simulation.length_us());
        let is_shown = |run: &dyn Run, violation: &Violation| {
            !app.is_exam && (shows_all(app) || run_index::is_relevant(run, violation.promise))
        };
        let strip = simulation.with_pacing(|pacing| {
            let cached = simulation.cached();
            let own = (cached.run.as_ref(), &cached.index);
            let source = StripSource {
                runs: &[own],
                pacing,
                end,
                is_shown: &is_shown,
            };
            let before_and_after = || {
                let (episode, baseline) = (
                    cached.episode.filter(|_| self.compares)?,
                    simulation.baseline()?,
                );
                let earlier = baseline.cached.borrow();
                let runs = &[own, (earlier.run.as_ref(), &earlier.index)];
                let ops = [episode.write, episode.last_read?];
                Strip::before_and_after(
                    &StripSource { runs, ..source },
                    ops,
                    baseline
                        .labels
                        .map(|labels| [labels.current, labels.baseline])?,
                    cursor,
                    self.size,
                )
            };
            let side_by_side = || {
                simulation.with_second_run(|other, index| {
                    Strip::around(
                        &StripSource {
                            runs: &[own, (other, index)],
                            ..source
                        },
                        cursor,
                        self.size,
                    )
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
struct KeptStrip {
    strip: Rc<Strip>,
    basis: Option<StripBasis>,
    /// The moment that it was made around.
    around: SimTime,
    /// Whether a pointer holds the cursor. Then the window must not move under it.
    is_dragged: bool,
}

impl KeptStrip {
    /// The strip for a cursor. Its window moves only when the cursor has left it.
    fn at(&mut self, mut basis: StripBasis, cursor: SimTime) -> Rc<Strip> {
        if let Some(old) = self.basis.as_ref().filter(|_| self.is_dragged) {
            basis.compares = old.compares;
        }
        if !self.basis.as_ref().is_some_and(|old| old.is_like(&basis)) {
            self.strip = basis.strip(self.around);
        }
        if !self.is_dragged && !self.strip.holds(cursor) {
            (self.strip, self.around) = (basis.strip(cursor), cursor);
        }
        self.basis = Some(basis);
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
            <div class="tracks">{ for strip.lanes.iter().map(|each| lane(each, strip)) }</div>
            if !strip.is_before_and_after { { marks(&props.app, strip) } }
        </>
    }
}

fn lane(lane: &StripLane, strip: &Strip) -> Html {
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
            <rect x={svg_number(bar.from)} width={svg_number((bar.until - bar.from).max(0.0))} y="6%" height="88%" rx="5"/>
            <text x={svg_number(bar.middle)} y="50%" dy=".36em">{ &bar.label }</text>
        </g>
    }
}
