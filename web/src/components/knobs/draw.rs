//! Draws the control of a knob, which [`app_logic::knobs`] describes.

use std::rc::Rc;

use app_logic::knobs::{Knob, KnobChange, List, Slider, Switch};
use app_logic::store::SliderId;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::widgets::slider::Slider as SliderOf;
use crate::platform;

/// The options of a list stand side by side if their names have no more characters than this. A phone has room for so many.
const IN_A_ROW_MAX: usize = 48;

/// The name of a setting, as the label of its control.
pub fn label(knob: &Knob) -> Html {
    match (knob, knob.reading()) {
        (Knob::Locked(it), _) => html! { <span class="name">{ &it.name }</span> },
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
            let onchange: Callback<Event> =
                app.callback(move |app| app.change_setting(&change, None));
            html! { <input type="checkbox" {id} checked={is_on} aria-describedby={described_by} {onchange}/> }
        }
        Knob::List(list) => html! { <Select app={app.clone()} {list} {described_by}/> },
        Knob::Locked(it) => html! {
            <span class="locked" id={it.id}><strong>{ it.value }</strong>{ " " }<small>{ tr!(context: "a setting", "locked") }</small></span>
        },
        _ => Html::default(),
    }
}

/// A knob that stands beside the stage, as the playground's do. With `has_room`, a short list shows all its options.
pub fn in_sight(app: &AppContext, knob: Knob, has_room: bool) -> Html {
    let key = knob.id().unwrap_or_default().to_owned();
    let class = match knob {
        Knob::List(list) if has_room && fits_in_a_row(&list) => return side_by_side(app, &list),
        Knob::Slider(_) => "knob dial",
        Knob::Switch(_) => "knob flip",
        _ => "knob",
    };
    html! { <div {key} {class}>{ label(&knob) }{ control(app, knob, None) }</div> }
}

fn fits_in_a_row(list: &List) -> bool {
    list.entries
        .iter()
        .map(|entry| entry.words.len())
        .sum::<usize>()
        <= IN_A_ROW_MAX
}

fn side_by_side(app: &AppContext, list: &List) -> Html {
    let onchange = |change: Option<KnobChange>| {
        app.callback(move |app| change.iter().for_each(|it| app.change_setting(it, None)))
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
                        <span>{ &entry.words }</span>
                    </label>
                }
            </div>
        </div>
    }
}

fn draw_slider(app: &AppContext, slider: Slider, described_by: Option<AttrValue>) -> Html {
    let (first, last) = (slider.first, slider.last());
    let id = AttrValue::from(slider.id);
    let places = Rc::new(slider.places);
    let at = move |number: u32| (number.clamp(first, last) - first) as usize;
    let written = {
        let places = places.clone();
        Callback::from(move |number| places[at(number)].words.clone())
    };
    let on_turn = {
        let (app, drag) = (app.clone(), SliderId::Knob(id.as_str().into()));
        Callback::from(move |number| {
            app.change_setting(&places[at(number)].change, Some(drag.clone()))
        })
    };
    html! { <SliderOf {id} value={slider.value} {first} {last} {written} {on_turn} is_continuous={app.scope().allows_live_preview(&app.store())} {described_by}/> }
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
        // Once the visitor has chosen, the browser no longer follows the options' attributes, as after Undo or a refusal.
        let field = field.clone();
        let chosen = (list.chosen.clone(), props.app.store().error.is_some());
        use_effect_with(chosen, move |(chosen, _)| {
            platform::set_value(&field, chosen)
        });
    }
    let (app, entries) = (props.app.clone(), list.entries.clone());
    let onchange = Callback::from(move |event: Event| {
        let value = platform::changed::<String>(&event);
        let chosen = entries.iter().find(|it| value.as_ref() == Some(&it.value));
        if let Some(change) = chosen.and_then(|entry| entry.change.as_ref()) {
            app.change_setting(change, None);
        }
    });
    html! {
        <select ref={field} id={list.id.clone()} aria-describedby={props.described_by.clone()} {onchange}>
            for entry in &list.entries {
                <option key={entry.value.clone()} value={entry.value.clone()} selected={entry.value == list.chosen}>{ &entry.words }</option>
            }
        </select>
    }
}
