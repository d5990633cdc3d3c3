//! Everything by which a run can be taken elsewhere: a link, a figure for another page, a file.

use controls::links::address::{Address, Theme, shared};
use playground::Selection;
use replication::fixes::from_the_start;
use text::address::Page;
use text::language::in_english;
use text::{msg, tr};
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::app::url_writer;
use crate::components::dialogs::figure_choice::FigureChoice;
use crate::components::dialogs::modal::Modal;
use crate::components::dialogs::saving::Saving;
use crate::platform;

/// The colours of what is shared.
const THEMES: [(&str, Option<Theme>); 3] = [
    (msg!("Like the reader’s device"), None),
    (msg!("Always light"), Some(Theme::Light)),
    (msg!("Always dark"), Some(Theme::Dark)),
];

/// The dialog.
#[component]
pub fn Share(props: &AppProps) -> Html {
    let app = &props.app;
    let store = app.store();
    // A friend should see what the visitor sees. A figure for a course should not begin with its answer.
    let is_within = app.run().now().0 > 0 && app.run().end_reason().is_none();
    let (link_here, figure_here) = (use_state(|| is_within), use_state(|| false));
    let copied = use_state(|| None::<&'static str>);
    let theme = use_state(|| url_writer::current_address(app, false).theme);
    let selection = use_state(|| Selection::clone(&store.selection));
    let activity = store.playground().map(|playground| playground.activity());
    // A page that was opened from a disk, or from the npm package.
    let is_file = !platform::site().starts_with("http");
    let scenario = &store.scenario;
    let has_late_settings =
        from_the_start(scenario).is_ok_and(|whole| whole.script.len() != scenario.script.len());
    let is_exercise = scenario.goal.is_some();
    let address = |is_here: bool| Address {
        theme: *theme,
        ..url_writer::current_address(app, is_here)
    };
    let texts = |address: Address| {
        in_english(|| shared(&address, &platform::site(), &scenario.title, is_exercise))
    };
    let figure = texts(match activity {
        Some(activity) => address(*figure_here).with_selection(&selection, activity),
        None => address(*figure_here),
    });
    let onselection = {
        let (selection, copied) = (selection.setter(), copied.setter());
        Callback::from(move |next| {
            selection.set(next);
            copied.set(None);
        })
    };
    let link = if platform::fragment().page() == Some(Page::Write) {
        // A link from the editor leads to the editor. Its address has the text, and so no name of its own.
        format!(
            "{}#{}{}",
            platform::site(),
            Page::Write.name(),
            address(*link_here)
        )
    } else {
        texts(address(*link_here)).link
    };
    let moment = |here: &UseStateHandle<bool>, words: &'static str| {
        let (is_here, here, copied) = (**here, here.setter(), copied.setter());
        let onchange = Callback::from(move |_: Event| {
            here.set(!is_here);
            copied.set(None);
        });
        html! {
            if app.run().now().0 > 0 {
                <label class="flip"><input type="checkbox" checked={is_here} {onchange}/><span>{ words }</span></label>
            }
        }
    };
    let ontheme = {
        let (theme, copied) = (theme.setter(), copied.setter());
        Callback::from(move |event: Event| {
            let chosen = platform::changed::<usize>(&event);
            theme.set(chosen.and_then(|place| THEMES.get(place)?.1));
            copied.set(None);
        })
    };
    let text = |id: &'static str, name: &'static str, rows: &'static str, text: String| {
        let copied_setter = copied.setter();
        let onclick = Callback::from(move |_: MouseEvent| {
            if copy(id) {
                copied_setter.set(Some(id));
            }
        });
        let said = if *copied == Some(id) {
            tr!(context: "button", "Copied")
        } else {
            tr!(context: "button", "Copy")
        };
        html! {
            <div class="shared">
                <label for={id}>{ name }</label>
                <textarea {id} {rows} readonly=true value={text}/>
                <button type="button" aria-label={tr!("{said}: {name}")} {onclick}>{ said }</button>
            </div>
        }
    };
    html! {
        <Modal app={app.clone()} class="share" title={tr!("Share this run")}>
            <p>{ tr!("The link contains the story and your settings. Nothing is stored on a server.") }</p>
            if is_file {
                <p>{ tr!("You have opened this page from a file, so these links work only on this computer. To share one, open the site on the web.") }</p>
            }
            if has_late_settings {
                <p>{ tr!("You have changed settings during the run. If a link or a figure starts at the beginning, they apply from there. So it can end differently.") }</p>
            }
            <label class="field">
                <span>{ tr!("Colours") }</span>{ " " }
                <select onchange={ontheme}>
                    for (place, (name, each)) in THEMES.iter().enumerate() {
                        <option value={place.to_string()} selected={*each == *theme}>{ tr(name) }</option>
                    }
                </select>
            </label>
            { text("share-link", tr!(context: "web address", "Link"), "2", link) }
            { moment(&link_here, tr!("The link opens at this moment")) }
            { text("share-frame", tr!("Figure for your page"), "3", figure.frame) }
            if let Some(activity) = activity {
                <FigureChoice selection={(*selection).clone()} {activity} url={figure.figure_url} onchange={onselection}/>
            }
            <details>
                <summary>{ tr!("Another embed code") }</summary>
                { text("share-element", tr!("Figure that sets its own height (needs scripts in your page)"), "3", figure.element.clone()) }
            </details>
            { moment(&figure_here, tr!("The figures start at this moment")) }
            <Saving app={app.clone()} element={figure.element} has_goal={is_exercise || scenario.is_puzzle()}/>
            <a class="quiet" href="embedding.html" target="_blank">{ tr!("How to put a figure into a course page") }</a>
        </Modal>
    }
}

/// Copies what is in a field, and says whether the browser did.
fn copy(id: &str) -> bool {
    let document = platform::document();
    let field = document.and_then(|document| document.get_element_by_id(id));
    let field = field.map(|field| field.unchecked_into::<HtmlTextAreaElement>());
    field.is_some_and(|field| {
        field.select();
        platform::copy_selected()
    })
}
