//! The input field for a scenario's text: the code editor of `web/js/editor`, or a plain `<textarea>` if that does not load.
//!
//! Both have a `value` and a `selectionStart`, and send the event `input`.

use app_logic::writing::{Problem, hints};
use gloo_events::EventListener;
use js_sys::Reflect;
use serde_json::Value as Json;
use text::language::in_english;
use yew::prelude::*;

use crate::components::panels::topbar::is_one_file;
use crate::platform;

/// The script that defines the element `<scenario-editor>`.
const SCRIPT: &str = "editor.js";
/// The script gives its tag this attribute if the element works in this browser.
const WORKS_ATTRIBUTE: &str = "data-works";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum FieldKind {
    Editor,
    Plain,
}

/// Loads the editor. Returns `None` until it is known whether that works.
#[hook]
pub fn use_field_kind() -> Option<FieldKind> {
    let kind = use_state_eq(|| {
        // The single-file build of the app has no editor script.
        if is_one_file() {
            Some(FieldKind::Plain)
        } else {
            editor_works().then_some(FieldKind::Editor)
        }
    });
    let (is_known, set_kind) = (kind.is_some(), kind.setter());
    use_effect_with((), move |()| {
        let listeners = (!is_known).then(|| {
            let page = platform::document()?;
            let script = page.create_element("script").ok()?;
            script.set_attribute("src", SCRIPT).ok()?;
            page.body()?.append_child(&script).ok()?;
            Some(["load", "error"].map(|event| {
                let set_kind = set_kind.clone();
                EventListener::new(&script, event, move |_| {
                    set_kind.set(Some(if editor_works() {
                        FieldKind::Editor
                    } else {
                        FieldKind::Plain
                    }));
                })
            }))
        });
        move || drop(listeners)
    });
    *kind
}

fn editor_works() -> bool {
    let selector = format!("script[{WORKS_ATTRIBUTE}]");
    let script = platform::document().and_then(|page| page.query_selector(&selector).ok()?);
    script.is_some()
}

/// The field, once it is on the page.
#[derive(Clone, Default)]
pub struct EditorField(NodeRef);

impl EditorField {
    pub fn view(&self, kind: FieldKind, has_error: bool) -> Html {
        let invalid = has_error.then_some("true");
        match kind {
            FieldKind::Editor => html! { <scenario-editor class="text" ref={&self.0}/> },
            FieldKind::Plain => html! {
                <textarea class="text" ref={&self.0} aria-label="Scenario" aria-invalid={invalid} spellcheck="false" autocapitalize="off" autocomplete="off"/>
            },
        }
    }

    pub fn text(&self) -> String {
        platform::value_of(&self.0)
    }

    pub fn set_text(&self, text: &str) {
        platform::set_value(&self.0, text);
    }

    /// The caret's byte offset in `text`. The browser counts UTF-16 code units.
    pub fn cursor(&self, text: &str) -> Option<usize> {
        let offset = Reflect::get(self.0.get()?.as_ref(), &"selectionStart".into());
        Some(hints::byte_at(text, offset.ok()?.as_f64()? as usize))
    }

    /// Gives the editor the syntax highlighting, and the completions at the caret.
    pub fn hint(&self, text: &str, cursor: Option<usize>) {
        self.set("hints", &in_english(|| hints::hints(text, cursor)));
    }

    /// Has the editor mark these problems.
    pub fn mark(&self, text: &str, problems: &[Problem]) {
        self.set("problems", &hints::diagnostics(text, problems));
    }

    fn set(&self, property: &str, value: &Json) {
        if let Some(field) = self.0.get() {
            let _ = Reflect::set(&field, &property.into(), &value.to_string().into());
        }
    }
}
