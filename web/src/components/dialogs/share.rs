//! The Share dialog: a link to the page, and for a run also embed codes, downloadable files and a SCORM package.
//!
//! A *figure* is a run that is embedded in another page. The *cursor* is the position of playback. A SCORM package is a graded
//! module for a learning platform.

use app_logic::links::address::Theme;
use app_logic::links::sharing::{CLASS_LINK, LinkStart, Presentation, Shareable, SharedRun};
use playground::{Activity, Selection};
use replication::fixes::with_settings_from_start;
use text::{msg, tr};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::sharing;
use crate::components::dialogs::figure_choice::FigureChoice;
use crate::components::dialogs::modal::Modal;
use crate::components::dialogs::saving::Saving;
use crate::components::dialogs::scorm::Package;
use crate::components::widgets::copy_field::CopyField;
use crate::platform;

/// The colour themes that a shared link can ask for.
const THEMES: [(&str, Option<Theme>); 3] = [
    (msg!("Like the reader’s device"), None),
    (msg!("Always light"), Some(Theme::Light)),
    (msg!("Always dark"), Some(Theme::Dark)),
];

/// The dialog.
#[component]
pub fn Share(props: &AppProps) -> Html {
    let app = &props.app;
    let shareable = sharing::shareable(app);
    let current = sharing::presentation(shareable.run().map(|run| &*run.scenario));
    let theme = use_state(|| current.theme);
    let presentation = Presentation {
        theme: *theme,
        ..current
    };
    // A link opens at the cursor, so that its recipient sees what the sender sees. After the end, it opens at the start.
    let link_start = use_state(|| match app.run().end_reason() {
        None => LinkStart::Cursor,
        Some(_) => LinkStart::Start,
    });
    let ontheme = Callback::from(move |event: Event| {
        let chosen = platform::event_value::<usize>(&event);
        theme.set(
            chosen
                .and_then(|index| THEMES.get(index))
                .and_then(|(_name, theme)| *theme),
        );
    });
    let (site, (title, contents)) = (platform::page_url(), shareable.description());
    // A change of settings during the run is an entry of the script, which disappears if the change is moved to the start.
    let has_mid_run_changes = shareable.run().is_some_and(|SharedRun { scenario, .. }| {
        with_settings_from_start(scenario)
            .is_ok_and(|whole| whole.script.len() != scenario.script.len())
    });
    html! {
        <Modal app={app.clone()} class="share" {title}>
            <p>{ contents }</p>
            // A page that was opened from a disk, or from the npm package.
            if !site.starts_with("http") {
                <p>{ tr!("You have opened this page from a file, so these links work only on this computer. To share one, open the site on the web.") }</p>
            }
            if has_mid_run_changes {
                <p>{ tr!("You have changed settings during the run. If a link or a figure starts at the beginning, they apply from there. So it can end differently.") }</p>
            }
            <label class="field">
                <span>{ tr!("Colours") }</span>{ " " }
                <select onchange={ontheme}>
                    for (index, (name, value)) in THEMES.iter().enumerate() {
                        <option value={index.to_string()} selected={*value == presentation.theme}>{ tr(name) }</option>
                    }
                </select>
            </label>
            <CopyField id="share-link" name={tr!(context: "web address", "Link")} rows="2" text={shareable.link(&site, *link_start, &presentation)}/>
            if let Some(link) = shareable.class_link(&site, &presentation) {
                <CopyField id="share-class" name={tr(CLASS_LINK)} rows="2" text={link}/>
            }
            if let Some(run) = shareable.run() {
                { cursor_checkbox(run, &link_start, tr!("The link opens at this moment")) }
                <EmbedOptions app={app.clone()} run={run.clone()} {presentation}/>
            } else if matches!(shareable, Shareable::Designs(_)) {
                <Saving app={app.clone()} theme={presentation.theme} scenario={app.store().scenario.clone()}/>
            }
        </Modal>
    }
}

#[derive(PartialEq, Properties)]
struct EmbedProps {
    app: AppContext,
    run: SharedRun,
    presentation: Presentation,
}

/// The embed codes, the files and the packages of a run.
#[component]
fn EmbedOptions(
    EmbedProps {
        app,
        run,
        presentation,
    }: &EmbedProps,
) -> Html {
    // A figure for a course should not begin with its answer.
    let link_start = use_state(|| LinkStart::Start);
    let selection = use_state(|| Selection::clone(&app.store().selection));
    let is_playground = app.store().is_playground();
    // What the playground's clients do: one payment, or continuous traffic. `selection` is which of its controls the figure shows.
    let activity = is_playground
        .then(|| Activity::from_scenario(&run.scenario))
        .flatten();
    let address = run.address(*link_start).clone();
    let figure = match activity {
        Some(activity) => address.with_selection(&selection, activity),
        None => address,
    };
    let codes = run.embed_codes(figure, &platform::page_url(), presentation);
    let onselection = {
        let selection = selection.setter();
        Callback::from(move |next| selection.set(next))
    };
    let package = Package {
        element: codes.element.clone().into(),
        assignment: run.assignment(),
    };
    html! {
        <>
            <CopyField id="share-frame" name={tr!("Figure for your page")} rows="3" text={codes.frame}/>
            if let Some(activity) = activity {
                <FigureChoice selection={(*selection).clone()} {activity} url={codes.figure_url} onchange={onselection}/>
            }
            <details>
                <summary>{ tr!("Another embed code") }</summary>
                <CopyField id="share-element" name={tr!("Figure that sets its own height (needs scripts in your page)")} rows="3" text={codes.element}/>
            </details>
            { cursor_checkbox(run, &link_start, tr!("The figures start at this moment")) }
            <Saving app={app.clone()} theme={presentation.theme} scenario={run.scenario.clone()} {package}/>
            <a class="quiet" href="embedding.html" target="_blank">{ tr!("How to put a figure into a course page") }</a>
        </>
    }
}

/// The checkbox that chooses between the start of a run and the cursor, if these differ.
fn cursor_checkbox(run: &SharedRun, link_start: &UseStateHandle<LinkStart>, label: &str) -> Html {
    let (is_at_cursor, link_start) = (**link_start == LinkStart::Cursor, link_start.setter());
    let toggled = if is_at_cursor {
        LinkStart::Start
    } else {
        LinkStart::Cursor
    };
    html! {
        if run.at_cursor.is_some() {
            <label class="flip"><input type="checkbox" checked={is_at_cursor} onchange={move |_| link_start.set(toggled)}/><span>{ label }</span></label>
        }
    }
}
