//! The `postMessage` bridge between an embedded figure and its host page (the page around the iframe).
//!
//! The figure posts [`HostEvent`]s and executes [`HostRequest`]s. [`app_logic::links::host`] defines their format.

use app_logic::edit::common::change_setting_for_host;
use app_logic::knobs::KnobChange;
use app_logic::links::address::{Address, FigureHeight};
use app_logic::links::host::{HostEvent, HostRequest, HostState, MAX, read};
use app_logic::searches::fixes::Job;
use app_logic::writing::original_story;
use gloo_timers::callback::Timeout;
use js_sys::{JSON, Object};
use replication::fixes::Attempt;
use serde::Serialize;
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::JsCast;
use web_sys::MessageEvent;
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::routing;
use crate::app::{url_reader, url_writer};
use crate::components::panels::exercise::use_attempt;
use crate::paint::picture;
use crate::platform;
use crate::platform::listeners::use_listener;
use crate::platform::observers::use_height;
use crate::workers::fixes::FixWorker;
use app_logic::store::RunPicture;

/// Reports the figure's height, errors and progress to the host, and listens to its requests. Renders nothing.
#[component]
pub fn Host(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    use_effect_with(wanted_height(app), |wanted| {
        if let Some(wanted) = *wanted {
            request_height(wanted);
        }
    });
    let observed_app = app.clone();
    use_height(".app", move |height| match wanted_height(&observed_app) {
        Some(wanted) => request_height(wanted),
        None => post_event(&HostEvent::Resize {
            height: height.ceil() as u32,
        }),
    });
    use_listener(web_sys::window, "keydown", forward_page_keys);
    // The worker that checks the settings of an exercise under many seeds.
    let attempt = use_attempt();
    {
        let (app, attempt) = (app.clone(), attempt.clone());
        use_listener(web_sys::window, "message", move |event| {
            handle_message(&app, &attempt, event);
        });
    }
    // The URL fragment that opens the current run at its start. `generation` changes when another run opens.
    let address = use_memo(app.run().generation, |_| {
        let at_cursor = true;
        let start = Address {
            at: None,
            fingerprint: None,
            ..url_writer::current_address(app, at_cursor)
        };
        start.to_string()
    });
    let reported = use_mut_ref(HostState::default);
    let failure = routing::figure_error(app);
    use_effect_with(failure.clone(), |failure| {
        if let Some(text) = failure.clone() {
            post_event(&HostEvent::Error { text });
        }
    });
    // The app starts with the default playground. If the URL names another run, that is loading until the state first changes.
    let is_ready = app.store().revision > 0 || routing::is_default_playground();
    {
        let app = app.clone();
        use_effect_with(is_ready, move |is_ready| {
            if *is_ready {
                platform::early_messages()
                    .iter()
                    .for_each(|event| handle_message(&app, &attempt, event));
            }
        });
    }
    if !is_ready || failure.is_some() {
        return Html::default();
    }
    let has_ended = app.run().end_reason().is_some();
    let events = app.with_run(|run, _| reported.borrow_mut().new_events(run, &address, has_ended));
    events.iter().for_each(post_event);
    Html::default()
}

/// The height to ask the host for if a run is shown. A run fills any iframe, so its height can't be measured. `None` for other
/// content, such as the glossary or an error, whose height is measured instead.
fn wanted_height(app: &AppContext) -> Option<FigureHeight> {
    let store = app.store();
    let is_run = platform::fragment().page().is_none() && routing::figure_error(app).is_none();
    let is_exercise = store.scenario.goal.is_some();
    (is_run && routing::is_embedded())
        .then(|| FigureHeight::new(is_exercise, store.comparison.is_some()))
}

fn request_height(wanted: FigureHeight) {
    let (width, _) = platform::window_size();
    let height = wanted.at_width(width);
    post_event(&HostEvent::Resize { height });
}

/// A presenter's remote sends Page Down and Page Up. They are for the slides, whatever has the focus in the figure.
fn forward_page_keys(event: &Event) {
    let pressed = event.unchecked_ref::<KeyboardEvent>();
    let key = pressed.key();
    if routing::is_embedded()
        && matches!(&*key, "PageDown" | "PageUp")
        && !platform::is_shortcut(pressed)
    {
        // In a form control, these keys would change a setting. Elsewhere, they still scroll the page.
        if platform::closest(event, "input, select").is_some() {
            event.prevent_default();
        }
        post_event(&HostEvent::Key { key });
    }
}

/// Executes the request in a message, or posts an error to the host.
fn handle_message(app: &AppContext, attempt: &FixWorker<Attempt>, event: &Event) {
    if let Some(Err(text)) = parse_request(event).map(|request| execute(app, attempt, request?)) {
        post_event(&HostEvent::Error { text });
    }
}

/// Parses a message from the host. `None` for any other sender, and for a message that is not JSON or is too long.
fn parse_request(event: &Event) -> Option<Result<HostRequest, String>> {
    let event = event.unchecked_ref::<MessageEvent>();
    let host_window = platform::parent_window()?;
    if !Object::is(&event.source()?.into(), &host_window) {
        return None;
    }
    // Other scripts send anything, such as objects that contain themselves. Only text has a size that can be limited.
    let text = JSON::stringify(&event.data()).ok()?.as_string()?;
    (text.len() <= MAX).then(|| read(&text))?
}

fn execute(
    app: &AppContext,
    attempt: &FixWorker<Attempt>,
    request: HostRequest,
) -> Result<(), String> {
    if let Some(why) = routing::figure_error(app)
        && !matches!(request, HostRequest::Theme(_))
    {
        return Err(why);
    }
    match request {
        // `Shown` says that the slide with the figure has appeared.
        HostRequest::Shown if routing::waits_for_click() => {}
        HostRequest::Play | HostRequest::Shown => app.play(),
        HostRequest::Pause => app.pause(),
        HostRequest::Picture => {
            let app = app.clone();
            let selector = match app.store().picture {
                RunPicture::Diagram if app.store().comparison.is_none() => {
                    picture::DIAGRAM_SELECTOR
                }
                _ => picture::STAGE_SELECTOR,
            };
            // The export waits for a timer, so that the page has rendered the earlier requests.
            let export = move || match picture::export_svg(
                &app,
                selector,
                picture::ExportOptions::from_url(),
            ) {
                Ok(svg) => post_event(&HostEvent::Picture { svg }),
                Err(_) => post_event(&HostEvent::Error {
                    text: "there is no picture of this page".to_owned(),
                }),
            };
            Timeout::new(0, export).forget();
        }
        HostRequest::Seek(at) => app.pause_at(at),
        HostRequest::SeekBroken => app.next_violation(),
        HostRequest::Set(changes) => {
            let change = KnobChange::Set(changes);
            let edit = app.try_edit(&|state| change_setting_for_host(state, &change));
            return edit.map_err(|error| error.0);
        }
        HostRequest::Reset => routing::reopen_original_url(app),
        HostRequest::Theme(theme) => url_reader::apply_host_theme(theme),
        HostRequest::Run(seeds) => {
            let scenario = &app.store().scenario;
            let work = Attempt::for_exercise(&original_story(&app.store()), scenario, seeds);
            attempt.start(Job::new(scenario, 0, work));
        }
    }
    Ok(())
}

/// Posts an event to the host page, if there is one.
pub fn post_event(event: &HostEvent) {
    // Host pages get plain objects, numbers and `null`.
    let message = event.message().serialize(&Serializer::json_compatible());
    if let Some((host_window, message)) = platform::parent_window().zip(message.ok()) {
        // Any origin may receive it: no event is secret, and the host's origin is unknown.
        let _ = host_window.post_message(&message, "*");
    }
}
