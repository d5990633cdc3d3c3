//! A read-only text field with a button that copies it to the clipboard.

use text::tr;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::platform;

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The DOM ID of the field.
    pub id: &'static str,
    /// The label.
    pub name: &'static str,
    /// The height in lines.
    pub rows: &'static str,
    pub text: AttrValue,
}

/// The field. Its button says “Copied” until the text changes.
#[component]
pub fn CopyField(
    Props {
        id,
        name,
        rows,
        text,
    }: &Props,
) -> Html {
    let (field, copied) = (use_node_ref(), use_state_eq(|| None));
    let onclick = {
        let (field, copied, text) = (field.clone(), copied.setter(), text.clone());
        Callback::from(move |_: MouseEvent| {
            let is_copied = field.cast::<HtmlTextAreaElement>().is_some_and(|field| {
                field.select();
                platform::copy_selected()
            });
            copied.set(is_copied.then(|| text.clone()));
        })
    };
    let said = if copied.as_ref() == Some(text) {
        tr!(context: "button", "Copied")
    } else {
        tr!(context: "button", "Copy")
    };
    html! {
        <div class="shared">
            <label for={*id}>{ *name }</label>
            <textarea id={*id} ref={field} rows={*rows} readonly=true value={text}/>
            <button type="button" aria-label={tr!("{said}: {name}")} {onclick}>{ said }</button>
        </div>
    }
}
