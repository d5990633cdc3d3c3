//! A choice between a few options: radio buttons that look like one segmented control.

use controls::knobs::ChoiceOptions;
use yew::prelude::*;

use crate::components::dialogs::terms::Prose;

/// The choice.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// Its id in the page, which no other choice has.
    pub id: AttrValue,
    /// What is chosen.
    pub legend: AttrValue,
    /// A word next to the legend.
    #[prop_or_default]
    pub tag: Option<AttrValue>,
    /// The options.
    pub options: ChoiceOptions,
    /// The value that is chosen now.
    pub chosen: AttrValue,
    /// What the current choice means, if that depends on more than the choice.
    #[prop_or_default]
    pub means: Option<AttrValue>,
    /// Whether the story is about it.
    #[prop_or_default]
    pub story: bool,
    /// Whether it does not apply here; `means` says why.
    #[prop_or_default]
    pub off: bool,
    /// Called when the visitor chooses another option.
    pub on_choose: Callback<&'static str>,
    /// Controls that belong to it.
    #[prop_or_default]
    pub children: Html,
}

/// The legend, the options, and what the chosen one means.
#[component]
pub fn Choice(props: &Props) -> Html {
    let option = |(value, written, _): &(&'static str, &'static str, &'static str)| {
        let (on_choose, value) = (props.on_choose.clone(), *value);
        let onchange = Callback::from(move |_: Event| on_choose.emit(value));
        html! {
            <label key={value}>
                <input type="radio" name={props.id.clone()} {value} checked={props.chosen == value} disabled={props.off} {onchange}/>
                <span>{ *written }</span>
            </label>
        }
    };
    let means_id = format!("{}-means", props.id);
    let chosen = props
        .options
        .iter()
        .find(|(value, ..)| props.chosen == *value);
    let means = props.means.clone().or_else(|| {
        let means = chosen.map_or("", |(_, _, means)| means);
        (!means.is_empty()).then_some(AttrValue::Static(means))
    });
    // More than four options are in two rows.
    let columns = match props.options.len() {
        5 | 6 => Some("three"),
        7.. => Some("four"),
        _ => None,
    };
    html! {
        <fieldset id={props.id.clone()} aria-describedby={means.is_some().then(|| means_id.clone())}>
            <legend>
                { props.legend.clone() }
                if let Some(tag) = &props.tag { <span class="tag">{ tag.clone() }</span> }
                if props.story { <span class="tag try">{ "try this" }</span> }
            </legend>
            <div class={classes!("segments", columns)}>{ for props.options.iter().map(option) }</div>
            if let Some(means) = &means { <p class="means" id={means_id}><Prose text={means.clone()}/></p> }
            { props.children.clone() }
        </fieldset>
    }
}
