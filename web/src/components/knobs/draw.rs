//! Renders the control of a *knob* (one editable setting): a slider, a checkbox or a list. [`app_logic::knobs`] describes them.
//!
//! `change_setting` applies a knob's change. Its second argument is the slider that is being dragged, so other controls pass `None`.

use std::rc::Rc;

use app_logic::knobs::{Knob, KnobChange, List, Slider, Switch};
use app_logic::store::SliderId;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::widgets::slider::Slider as SliderWidget;
use crate::platform;

/// A list can be a row of radio buttons if its labels are no longer than this in total. That much fits on a phone.
const RADIO_ROW_CHARS_MAX: usize = 48;

/// The name of a setting, as the label of its control.
pub fn label(knob: &Knob) -> Html {
    match (knob, knob.id_name_value()) {
        (Knob::Locked(locked), _) => html! { <span class="name">{ &locked.name }</span> },
        (_, Some((id, name, _))) => {
            html! { <label class="name" for={id.to_owned()}>{ name }</label> }
        }
        _ => Html::default(),
    }
}

/// The control of a setting. `described_by` is the id of its explanation.
pub fn control(app: &AppContext, knob: Knob, described_by: Option<AttrValue>) -> Html {
    match knob {
        Knob::Slider(slider) => draw_slider(app, slider, described_by),
        Knob::Switch(Switch {
            id, is_on, change, ..
        }) => {
            let onchange: Callback<Event> = app.callback(move |app| app.change_setting(&change));
            html! { <input type="checkbox" {id} checked={is_on} aria-describedby={described_by} {onchange}/> }
        }
        Knob::List(list) => html! { <Select app={app.clone()} {list} {described_by}/> },
        Knob::Locked(locked) => html! {
            <span class="locked" id={locked.id}><strong>{ locked.value }</strong>{ " " }<small>{ tr!(context: "a setting", "locked") }</small></span>
        },
        _ => Html::default(),
    }
}

/// A labelled knob for the toolbar beside the stage. With `may_expand`, a short list becomes a row of radio buttons.
pub fn toolbar_knob(app: &AppContext, knob: Knob, may_expand: bool) -> Html {
    let key = knob.id().unwrap_or_default().to_owned();
    let class = match knob {
        Knob::List(list) if may_expand && fits_in_a_row(&list) => return radio_row(app, &list),
        Knob::Slider(_) => "knob dial",
        Knob::Switch(_) => "knob flip",
        _ => "knob",
    };
    html! { <div {key} {class}>{ label(&knob) }{ control(app, knob, None) }</div> }
}

fn fits_in_a_row(list: &List) -> bool {
    let lengths = list.entries.iter().map(|entry| entry.label.len());
    lengths.sum::<usize>() <= RADIO_ROW_CHARS_MAX
}

fn radio_row(app: &AppContext, list: &List) -> Html {
    let onchange = |change: Option<KnobChange>| {
        app.callback(move |app| change.iter().for_each(|to| app.change_setting(to)))
    };
    html! {
        <div key={list.id.clone()} class="knob">
            <span class="name" aria-hidden="true">{ &list.name }</span>
            <div class="modes" id={list.id.clone()} role="radiogroup" aria-label={list.name.clone()}>
                for entry in &list.entries {
                    <label key={entry.value.clone()}>
                        <input
                            type="radio"
                            name={list.id.clone()}
                            value={entry.value.clone()}
                            checked={entry.value == list.chosen}
                            onchange={onchange(entry.change.clone())}
                        />
                        <span>{ &entry.label }</span>
                    </label>
                }
            </div>
        </div>
    }
}

fn draw_slider(app: &AppContext, slider: Slider, described_by: Option<AttrValue>) -> Html {
    let (first, last) = (slider.first, slider.last());
    let id = AttrValue::from(slider.id);
    // The slider has a stop for each position from `first` to `last`, with a label and a change of settings.
    let stops = Rc::new(slider.stops);
    let index_of = move |position: u32| (position.clamp(first, last) - first) as usize;
    let value_text = {
        let stops = stops.clone();
        Callback::from(move |position| stops[index_of(position)].label.clone())
    };
    let on_change = {
        let (app, drag) = (app.clone(), SliderId::Knob(id.as_str().into()));
        Callback::from(move |position| {
            app.drag_setting(stops[index_of(position)].change.clone(), drag.clone())
        })
    };
    html! { <SliderWidget {id} value={slider.value} {first} {last} {value_text} {on_change} is_continuous={app.scope().allows_live_preview(&app.store())} {described_by}/> }
}

#[derive(PartialEq, Properties)]
struct SelectProps {
    app: AppContext,
    list: List,
    described_by: Option<AttrValue>,
}

#[component]
fn Select(props: &SelectProps) -> Html {
    let (list, field) = (&props.list, use_node_ref());
    {
        // Once the user has picked an option, the browser ignores `selected`. So the value is set by hand when it changes, as by
        // Undo, and when an error appears, as for a refused choice.
        let field = field.clone();
        let chosen = (list.chosen.clone(), props.app.store().error.is_some());
        use_effect_with(chosen, move |(chosen, _)| {
            platform::set_value(&field, chosen)
        });
    }
    let (app, entries) = (props.app.clone(), list.entries.clone());
    let onchange = Callback::from(move |event: Event| {
        let value = platform::event_value::<String>(&event);
        let chosen = entries
            .iter()
            .find(|entry| value.as_ref() == Some(&entry.value));
        if let Some(change) = chosen.and_then(|entry| entry.change.as_ref()) {
            app.change_setting(change);
        }
    });
    html! {
        <select ref={field} id={list.id.clone()} aria-describedby={props.described_by.clone()} {onchange}>
            for entry in &list.entries {
                <option key={entry.value.clone()} value={entry.value.clone()} selected={entry.value == list.chosen}>{ &entry.label }</option>
            }
        </select>
    }
}
