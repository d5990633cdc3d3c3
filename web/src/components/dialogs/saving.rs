//! The rows of Share that save files. They have their own state, because Share packs the whole story into its links
//! each time that it is drawn.

use std::sync::Arc;

use app_logic::links::address::Theme;
use replication::scenario::Scenario;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::scorm::{Package, Scorm};
use crate::paint::picture::ExportOptions;
use crate::platform::{self, files};

/// The properties of the rows.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context, whose run is saved.
    pub app: AppContext,
    /// The colours of pictures.
    pub theme: Option<Theme>,
    /// The story that is shared.
    pub scenario: Arc<Scenario>,
    /// What a package would have, if there can be one.
    #[prop_or_default]
    pub package: Option<Package>,
}

/// The lists of files and packages, their options, and how the saving goes.
#[component]
pub fn Saving(props: &Props) -> Html {
    let app = &props.app;
    let file = use_node_ref();
    let has_words = use_state(|| false);
    let onwords = {
        let has_words = has_words.clone();
        Callback::from(move |_: Event| has_words.set(!*has_words))
    };
    let saved = use_state(String::new);
    let save = {
        let (file, saved, scenario) = (file.clone(), saved.setter(), props.scenario.clone());
        let options = ExportOptions {
            has_captions: *has_words,
            theme: props.theme,
        };
        app.callback(move |app| {
            let chosen = platform::value_of(&file);
            let mut offered = files::offered();
            if let Some((_, file)) = offered.find(|(name, _)| *name == chosen) {
                let saved = saved.clone();
                files::save(
                    app,
                    file,
                    &scenario,
                    options,
                    Callback::from(move |words| saved.set(words)),
                );
            }
        })
    };
    html! {
        <>
            <div class="shared">
                <label for="share-file">{ tr!(context: "label", "File") }</label>
                <select id="share-file" ref={file}>
                    for (place, (name, _)) in files::offered().enumerate() {
                        <option value={name} selected={place == 0}>{ tr(name) }</option>
                    }
                </select>
                <button type="button" onclick={save}>{ tr!(context: "button", "Save") }</button>
            </div>
            <label class="flip"><input type="checkbox" checked={*has_words} onchange={onwords}/><span>{ tr!("Add title and explanation to pictures") }</span></label>
            <label class="flip"><input type="checkbox" checked={app.is_exam} onchange={app.callback(AppContext::toggle_exam)}/><span>{ tr!("For an exam: don’t mark what went wrong") }</span></label>
            if let Some(package) = &props.package {
                <Scorm package={package.clone()} told={Callback::from({ let saved = saved.setter(); move |words| saved.set(words) })}/>
            }
            <p role="status">{ &*saved }</p>
        </>
    }
}
