//! The controls of the Compare page that change the *world*, which all designs share: lag, traffic and the fault.
//!
//! A *design* is a replication configuration, and one row of the page's table. The *lab* is the page's model, which holds them all.

use app_logic::survey::{AddedFault, DesignTable, EnvironmentSlider};
use text::tr;
use yew::prelude::*;

use super::LabHandle;
use crate::platform;

/// The sliders, and the choice of the fault.
pub fn controls(lab: &DesignTable, handle: &LabHandle) -> Html {
    html! {
        <div class="world" role="group" aria-label={tr!("For all designs")}>
            <b aria-hidden="true">{ tr!("For all designs") }</b>
            for dial in EnvironmentSlider::ALL { { slider(lab, dial, handle) } }
            <div class="modes" role="radiogroup" aria-label={tr!("Fault")}>
                for fault in AddedFault::ALL {
                    <label title={fault.description()}>
                        <input type="radio" name="fault" checked={fault == lab.fault()} onchange={handle.callback(move |lab| lab.set_fault(fault))}/>
                        <span>{ lab.fault_name(fault) }</span>
                    </label>
                }
            </div>
            <dl class="conditions">
                for (name, description) in lab.conditions() { <div><dt>{ tr!("{term}:", term = name) }</dt>{ " " }<dd>{ description }</dd></div> }
            </dl>
        </div>
    }
}

/// A warning that the designs have different worlds, with a button that gives them the same one.
pub fn differences(handle: &LabHandle) -> Html {
    let handle = handle.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        // This button disappears.
        platform::focus_on(".world input");
        handle.try_change(DesignTable::unify_environment);
    });
    html! {
        <p class="caveat">
            <span>{ tr!("Their networks, clients or events differ.") }</span>
            <button type="button" {onclick}>{ tr!("Make them the same") }</button>
        </p>
    }
}

fn slider(lab: &DesignTable, dial: EnvironmentSlider, handle: &LabHandle) -> Html {
    let Some((position, value_text)) = lab.slider_position(dial) else {
        return html! { <small>{ dial.unavailable_reason() }</small> };
    };
    let handle = handle.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        if let Some(position) = platform::event_value(&event) {
            handle.change(|lab| lab.move_slider(dial, position));
        }
    });
    html! {
        <label class="dial">
            <span>{ dial.name() }</span>
            <b aria-hidden="true">{ &value_text }</b>
            <input type="range" min="0" max={dial.last_stop().to_string()} value={position.to_string()} aria-valuetext={value_text.clone()} {oninput}/>
        </label>
    }
}
