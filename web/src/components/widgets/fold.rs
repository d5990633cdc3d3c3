//! A part of the page that is folded on a phone until the visitor opens it.

use yew::prelude::*;

/// The part.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// Its id in the page.
    pub id: AttrValue,
    /// The text of the button.
    pub name: AttrValue,
    /// Whether it is unfolded at first.
    #[prop_or_default]
    pub open: bool,
    /// The content.
    pub children: Html,
}

/// A button, which is only shown on small screens, and the content that it unfolds.
#[component]
pub fn Fold(props: &Props) -> Html {
    let folded = use_state(|| !props.open);
    let onclick = {
        let folded = folded.clone();
        Callback::from(move |_: MouseEvent| folded.set(!*folded))
    };
    html! {
        <>
            <button
                type="button"
                class="fold"
                aria-expanded={if *folded { "false" } else { "true" }}
                aria-controls={props.id.clone()}
                {onclick}
            >{ props.name.clone() }</button>
            <div id={props.id.clone()} class={classes!("unfolds", folded.then_some("folded"))}>{ props.children.clone() }</div>
        </>
    }
}
