//! The playground's sliders: the replica count N, the quorums W and R, and the lag. Each has a note on its effect.

use playground::{Control, Parameter, Setup, Status, slider_fact};
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::{AppContext, RenderGroup, use_changes};
use crate::app::routing;
use crate::platform;

/// All sliders, or those that the author of an embedded figure has chosen.
pub(super) fn sliders(app: &AppContext, status: &Status) -> Html {
    let store = app.store();
    let setup = Setup::from_scenario(&store.scenario);
    let slider = |parameter: Parameter| {
        html! {
            <div class="slider">
                <Slider app={app.clone()} {parameter} resting_value={setup.format_value(parameter)}/>
                // N has no such note. It gets `CopiesFact` instead, unless the playground is only a placeholder while a story loads.
                if let Some(fact) = slider_fact(parameter, status, setup, &store.rates) {
                    <small class="fact">{ fact }</small>
                } else if store.revision > 0 || routing::is_default_playground() {
                    <Late app={app.clone()} view={LateView::CopiesFact}/>
                }
            </div>
        }
    };
    let mut shown = Vec::from(Parameter::ALL);
    shown.retain(|parameter| store.selection.offers(&Control::Slider(*parameter)));
    html! { if !shown.is_empty() { <div class="sliders">{ for shown.into_iter().map(slider) }</div> } }
}

#[derive(PartialEq, Properties)]
struct SliderProps {
    app: AppContext,
    parameter: Parameter,
    /// The value before the drag. It reserves the label's room, so that a move needs no new layout of the page.
    resting_value: AttrValue,
}

/// A slider with its name and its value.
#[component]
fn Slider(props: &SliderProps) -> Html {
    let (app, parameter) = (props.app.clone(), props.parameter);
    let (range, value_text) = use_changes(&app, RenderGroup::Drag, move |app| {
        let setup = Setup::from_scenario(&app.store().scenario);
        (setup.slider_range(parameter), setup.format_value(parameter))
    });
    let [first, current, last] = range.map(|n| n.to_string());
    // `app.run_callback` would not do, because it ignores events once another run has opened. Each move opens one, and the
    // next move may come before the next render.
    let oninput = {
        let app = app.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(position) = platform::event_value(&event) {
                app.slide(parameter, position);
            }
        })
    };
    let onpointerup = Callback::from(move |event: PointerEvent| {
        let [first, current, last] =
            Setup::from_scenario(&app.store().scenario).slider_range(parameter);
        if let Some(position) = position_under_finger(&event, first, last)
            && position != current
        {
            app.slide(parameter, position);
        }
    });
    html! {
        <>
            <span aria-hidden="true" title={parameter.meaning()} data-room={&props.resting_value}>{ parameter.name() }<b>{ &value_text }</b></span>
            <input type="range" min={first} max={last} value={current} aria-label={parameter.name()} aria-valuetext={value_text.clone()} title={parameter.meaning()} {oninput} {onpointerup}/>
        </>
    }
}

/// The position of a slider at which a finger is lifted. Browsers take a drag by a single position for a tap, and
/// Safari ignores taps on a slider.
fn position_under_finger(event: &PointerEvent, first: u32, last: u32) -> Option<u32> {
    const THUMB_PX: f64 = 18.0;
    if event.pointer_type() != "touch" {
        return None;
    }
    let slider = platform::closest(event, "input")?;
    let track = platform::client_rect(&slider);
    let thumb_px = THUMB_PX * platform::zoom(&slider);
    let x = f64::from(event.client_x()) - track.left - 0.5 * thumb_px;
    let fraction = (x / (track.right - track.left - thumb_px)).clamp(0.0, 1.0);
    Some(first + (fraction * f64::from(last - first)).round() as u32)
}
