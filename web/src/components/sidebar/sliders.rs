//! The sliders for N, W, R and the lag, each with its fact.

use app_logic::edit::playground::Click;
use playground::{Control, Parameter, Setup, Status, slider_fact};
use yew::prelude::*;

use crate::app::chunks::{Late, LateView};
use crate::app::context::AppContext;
use crate::app::routing;
use crate::platform;

/// The sliders that are on offer.
pub(super) fn sliders(app: &AppContext, status: &Status) -> Html {
    let store = app.store();
    let setup = Setup::of(&store.scenario);
    let slider = |parameter: Parameter| {
        let [first, now, last] = setup.slider_range(parameter).map(|place| place.to_string());
        // Each move opens another run, and the next move may come before this is rendered again. So these outlast their run.
        let oninput = {
            let app = app.clone();
            Callback::from(move |event: InputEvent| {
                if let Some(place) = platform::changed(&event) {
                    app.click(Click::Slide(parameter, place));
                }
            })
        };
        let owner = app.clone();
        let onpointerup = Callback::from(move |event: PointerEvent| {
            let [first, now, last] = Setup::of(&owner.store().scenario).slider_range(parameter);
            if let Some(place) = place_under_finger(&event, first, last).filter(|it| *it != now) {
                owner.click(Click::Slide(parameter, place));
            }
        });
        let written = setup.written(parameter);
        html! {
            <div class="slider">
                <span aria-hidden="true" title={parameter.meaning()}>{ parameter.name() }<b>{ &written }</b></span>
                <input type="range" min={first} max={last} value={now} aria-label={parameter.name()} aria-valuetext={written.clone()} title={parameter.meaning()} {oninput} {onpointerup}/>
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

/// The position of a slider at which a finger is lifted. Browsers take a drag over one position for a tap, and Safari ignores taps.
fn place_under_finger(event: &PointerEvent, first: u32, last: u32) -> Option<u32> {
    const THUMB_PX: f64 = 18.0;
    let slider = platform::around(event, "input").filter(|_| event.pointer_type() == "touch")?;
    let track = platform::place_of(&slider);
    let thumb_px = THUMB_PX * platform::zoom(&slider);
    let x = f64::from(event.client_x()) - track.left - 0.5 * thumb_px;
    let share = (x / (track.right - track.left - thumb_px)).clamp(0.0, 1.0);
    Some(first + (share * f64::from(last - first)).round() as u32)
}
