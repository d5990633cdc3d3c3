//! The playground's sliders: the replica count N, the quorums W and R, and the lag. Each has a note on its effect.

use app_logic::edit::playground::Click;
use playground::{Control, Parameter, Setup, Status, slider_fact};
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;

/// All sliders, or those that the author of an embedded figure has chosen.
pub(super) fn sliders(app: &AppContext, status: &Status) -> Html {
    let store = app.store();
    let setup = Setup::from_scenario(&store.scenario);
    let slider = |parameter: Parameter| {
        let [first, current, last] = setup.slider_range(parameter).map(|n| n.to_string());
        // `app.run_callback` would not do, because it ignores events once another run has opened. Each move opens one, and the
        // next move may come before the next render.
        let oninput = {
            let app = app.clone();
            Callback::from(move |event: InputEvent| {
                if let Some(position) = platform::event_value(&event) {
                    app.click(Click::Slide(parameter, position));
                }
            })
        };
        let touch_app = app.clone();
        let onpointerup = Callback::from(move |event: PointerEvent| {
            let [first, current, last] =
                Setup::from_scenario(&touch_app.store().scenario).slider_range(parameter);
            if let Some(position) = position_under_finger(&event, first, last)
                && position != current
            {
                touch_app.click(Click::Slide(parameter, position));
            }
        });
        let value_text = setup.format_value(parameter);
        html! {
            <div class="slider">
                <span aria-hidden="true" title={parameter.meaning()}>{ parameter.name() }<b>{ &value_text }</b></span>
                <input type="range" min={first} max={last} value={current} aria-label={parameter.name()} aria-valuetext={value_text.clone()} title={parameter.meaning()} {oninput} {onpointerup}/>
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
