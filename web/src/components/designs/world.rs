//! The controls that change all designs at once: lag, traffic and the fault.

use app_logic::survey::{Lab, WorldDial, WorldFault};
use text::tr;
use yew::prelude::*;

use super::LabHandle;
use crate::platform;

/// The sliders, and the choice of the fault.
pub fn controls(lab: &Lab, handle: &LabHandle) -> Html {
    html! {
        <div class="world" role="group" aria-label={tr!("For all designs")}>
            <b aria-hidden="true">{ tr!("For all designs") }</b>
            for dial in WorldDial::ALL { { slider(lab, dial, handle) } }
            <div class="modes" role="radiogroup" aria-label={tr!("Fault")}>
                for fault in WorldFault::ALL {
                    <label title={fault.meaning()}>
                        <input type="radio" name="fault" checked={fault == lab.fault()} onchange={handle.does(move |lab| lab.fail(fault))}/>
                        <span>{ lab.fault_name(fault) }</span>
                    </label>
                }
            </div>
            <dl class="conditions">
                for (name, words) in lab.conditions() { <div><dt>{ tr!("{term}:", term = name) }</dt>{ " " }<dd>{ words }</dd></div> }
            </dl>
        </div>
    }
}

/// Says that the designs are not in one world, and offers to put them in one.
pub fn differences(handle: &LabHandle) -> Html {
    let handle = handle.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        // This button disappears.
        platform::focus_on(".world input");
        handle.attempt(Lab::share_world);
    });
    html! {
        <p class="caveat">
            <span>{ tr!("Their networks, clients or events differ.") }</span>
            <button type="button" {onclick}>{ tr!("Make them the same") }</button>
        </p>
    }
}

fn slider(lab: &Lab, dial: WorldDial, handle: &LabHandle) -> Html {
    let Some((stop, written)) = lab.dial(dial) else {
        return html! { <small>{ dial.why_not() }</small> };
    };
    let handle = handle.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(stop) = platform::changed(&event) {
            handle.change(|lab| lab.turn(dial, stop));
        }
    });
    html! {
        <label class="dial">
            <span>{ dial.name() }</span>
            <b aria-hidden="true">{ &written }</b>
            <input type="range" min="0" max={dial.last_stop().to_string()} value={stop.to_string()} aria-valuetext={written.clone()} {oninput}/>
        </label>
    }
}
