//! The rows of the Share dialog that download files. They are a component with its own state, so that a click here does not
//! render the dialog again, which would encode the whole scenario into its links.

use std::sync::Arc;

use app_logic::links::address::Theme;
use replication::scenario::Scenario;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::dialogs::scorm::{Package, Scorm};
use crate::components::widgets::toggle;
use crate::paint::picture::ExportOptions;
use crate::platform::{self, files};

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context, whose run is saved.
    pub app: AppContext,
    /// The colour theme of exported pictures.
    pub theme: Option<Theme>,
    /// The scenario that is shared.
    pub scenario: Arc<Scenario>,
    /// The contents of a SCORM package (a graded module for a learning platform), if one can be made.
    #[prop_or_default]
    pub package: Option<Package>,
}

/// The choice of a file or package, the export options, and a status line.
#[component]
pub fn Saving(props: &Props) -> Html {
    let app = &props.app;
    let select = use_node_ref();
    let has_captions = use_state(|| false);
    let status = use_state(String::new);
    let save = {
        let (select, status, scenario) = (select.clone(), status.setter(), props.scenario.clone());
        let options = ExportOptions {
            has_captions: *has_captions,
            theme: props.theme,
        };
        app.callback(move |app| {
            let chosen = platform::value_of(&select);
            let mut offered = files::available();
            if let Some((_, file)) = offered.find(|(name, _)| *name == chosen) {
                let status = status.clone();
                let on_status = Callback::from(move |message| status.set(message));
                files::save(app, file, &scenario, options, on_status);
            }
        })
    };
    html! {
        <>
            <div class="shared">
                <label for="share-file">{ tr!(context: "label", "File") }</label>
                <select id="share-file" ref={select}>
                    for (index, (name, _)) in files::available().enumerate() {
                        <option value={name} selected={index == 0}>{ tr(name) }</option>
                    }
                </select>
                <button type="button" onclick={save}>{ tr!(context: "button", "Save") }</button>
            </div>
            <label class="flip"><input type="checkbox" checked={*has_captions} onchange={toggle(&has_captions)}/><span>{ tr!("Add title and explanation to pictures") }</span></label>
            <label class="flip"><input type="checkbox" checked={app.is_exam} onchange={app.callback(AppContext::toggle_exam)}/><span>{ tr!("For an exam: don’t mark what went wrong") }</span></label>
            if let Some(package) = &props.package {
                <Scorm package={package.clone()} on_status={Callback::from({ let status = status.setter(); move |message| status.set(message) })}/>
            }
            <p role="status">{ &*status }</p>
        </>
    }
}
