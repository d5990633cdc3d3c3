//! Draws the knobs, which [`controls::knobs`] describes.

use std::rc::Rc;

use controls::knobs::{Choice, Knob, List, NoteKind, Slider, Switch, Words};
use yew::prelude::*;

use super::pasted_lag::PastedLag;
use crate::app::context::AppContext;
use crate::components::dialogs::terms::Prose;
use crate::components::widgets::choice::Choice as ChoiceOf;
use crate::components::widgets::slider::Slider as SliderOf;
use crate::platform;

const NEW_RUN: AttrValue = AttrValue::Static("starts a new run");

/// Draws one knob, and the knobs that belong to it.
///
/// Lists of knobs are in fragments of their own, where each has a key. Beside elements without keys, a knob that comes or
/// goes would make the browser draw the others again, and the one that is in use would lose the focus.
pub fn draw(app: &AppContext, knob: Knob) -> Html {
    let all = |knobs: Vec<Knob>| knobs.into_iter().map(|knob| draw(app, knob));
    match knob {
        Knob::Choice(choice) => draw_choice(app, choice),
        Knob::Slider(slider) => draw_slider(app, slider),
        Knob::Switch(switch) => draw_switch(app, switch),
        Knob::List(list) => draw_list(app, list),
        Knob::Locked(locked) => html! {
            <div key={locked.id.clone()} class="knob locked">
                <div class="head" id={locked.id}>
                    <span class="name">{ locked.name }<span class="tag">{ "locked" }</span></span>
                    <strong>{ locked.value }</strong>
                </div>
                <>{ for all(locked.more) }</>
            </div>
        },
        Knob::Words(words) => draw_words(words),
        Knob::Source { says, title, link } => html! {
            <p key={link} class="why">
                { says }
                <a href={link} target="_blank" rel="noopener noreferrer">{ title }</a>
                { "." }
            </p>
        },
        Knob::PastedLag => html! { <PastedLag key="pasted-lag" app={app.clone()}/> },
        Knob::Group(legend, knobs) => html! {
            <fieldset key={legend}><legend>{ legend }</legend><>{ for all(knobs) }</></fieldset>
        },
        Knob::Fold {
            name,
            is_told,
            knobs,
        } => html! {
            <details key={name} class="group" open={is_told}>
                <summary><h3>{ name }</h3>{ try_this(is_told) }</summary>
                <>{ for all(knobs) }</>
            </details>
        },
        Knob::Folds(folds) => {
            // A panel can have two such lists, and their keys must differ.
            let first = folds.iter().find_map(|fold| match fold {
                Knob::Fold { name, .. } => Some(*name),
                _ => None,
            });
            html! { <div key={first.unwrap_or_default()} class="groups">{ for all(folds) }</div> }
        }
    }
}

fn try_this(is_told: bool) -> Html {
    html! { if is_told { <span class="tag try">{ "try this" }</span> } }
}

fn draw_choice(app: &AppContext, choice: Choice) -> Html {
    let on_choose = {
        let (app, options, changes) = (app.clone(), choice.options, choice.changes);
        Callback::from(move |chosen: &'static str| {
            let place = options.iter().position(|(value, ..)| *value == chosen);
            if let Some(change) = place.and_then(|place| changes.get(place)) {
                app.change(change);
            }
        })
    };
    let more = choice.more.into_iter().map(|knob| draw(app, knob));
    html! {
        <ChoiceOf
            key={choice.id}
            id={choice.id}
            legend={choice.legend}
            tag={choice.starts_new_run.then_some(NEW_RUN)}
            options={choice.options}
            chosen={choice.chosen}
            means={choice.means.map(AttrValue::from)}
            off={choice.is_off}
            story={choice.is_told}
            {on_choose}
        >
            { for more }
        </ChoiceOf>
    }
}

fn draw_slider(app: &AppContext, slider: Slider) -> Html {
    let (first, last) = (slider.first, slider.last());
    let id = AttrValue::from(slider.id);
    let places = Rc::new(slider.places);
    let at = move |number: u32| (number.clamp(first, last) - first) as usize;
    let written = {
        let places = places.clone();
        Callback::from(move |number| places[at(number)].words.clone())
    };
    let on_turn = {
        let (app, id) = (app.clone(), id.clone());
        Callback::from(move |number| app.slide(&places[at(number)].change, Some(&id)))
    };
    html! {
        <SliderOf
            key={&*id}
            id={id.clone()}
            name={slider.name}
            tag={slider.starts_new_run.then_some(NEW_RUN)}
            value={slider.value}
            {first}
            {last}
            {written}
            {on_turn}
            is_live={app.is_live()}
            note={slider.note.map(AttrValue::from)}
            described_by={slider.described_by.map(AttrValue::Static)}
            story={slider.is_told}
            off={slider.is_off}
        />
    }
}

/// A box to tick, and what it means.
fn draw_switch(app: &AppContext, switch: Switch) -> Html {
    let note_id = (!switch.note.is_empty()).then(|| format!("{}-note", switch.id));
    let change = switch.change;
    let onchange: Callback<Event> = app.does(move |app| app.change(&change));
    html! {
        <div key={switch.id.clone()} class="knob">
            <label class="flip">
                <input type="checkbox" id={switch.id} checked={switch.is_on} aria-describedby={note_id.clone()} {onchange}/>
                <span>{ switch.name }</span>
                { try_this(switch.is_told) }
            </label>
            if note_id.is_some() { <p class="why" id={note_id}><Prose text={switch.note}/></p> }
        </div>
    }
}

fn draw_list(app: &AppContext, list: List) -> Html {
    let entries = Rc::new(list.entries);
    let onchange = {
        let (app, entries) = (app.clone(), entries.clone());
        Callback::from(move |event: Event| {
            let value = platform::changed::<String>(&event);
            let mut entries = entries.iter();
            let chosen = entries.find(|entry| value.as_ref() == Some(&entry.value));
            if let Some(change) = chosen.and_then(|entry| entry.change.as_ref()) {
                app.change(change);
            }
        })
    };
    html! {
        <div key={list.id.clone()} class="knob">
            <div class="head">
                <label for={list.id.clone()}>{ list.name }{ try_this(list.is_told) }</label>
            </div>
            <select id={list.id} {onchange}>
                for entry in entries.iter() {
                    <option key={entry.value.clone()} value={entry.value.clone()} selected={entry.value == list.chosen}>{ &entry.words }</option>
                }
            </select>
        </div>
    }
}

fn draw_words(words: Words) -> Html {
    let class = match words.role {
        NoteKind::Why => "why",
        NoteKind::Overlap => "quorum overlap",
        NoteKind::Miss => "quorum miss",
    };
    html! { <p key={class} {class} id={words.id}>{ words.text }</p> }
}
