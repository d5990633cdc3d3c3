//! The page around a figure: it hears what happens here, and can ask for things. [`app_logic::links::host`] knows the words.

use app_logic::edit::common::change_setting_for_host;
use app_logic::knobs::KnobChange;
use app_logic::links::address::{Address, FigureHeight};
use app_logic::links::host::{HostEvent, HostRequest, HostState, MAX, read};
use app_logic::searches::fixes::Job;
use app_logic::writing::story_of;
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

/// Nothing that one sees.
#[component]
pub fn Host(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    use_effect_with(wanted_height(app), |wanted| {
        if let Some(wanted) = *wanted {
            ask_for(wanted);
        }
    });
    let measured = app.clone();
    use_height(".app", move |height| match wanted_height(&measured) {
        Some(wanted) => ask_for(wanted),
        None => say(&HostEvent::Resize {
            height: height.ceil() as u32,
        }),
    });
    use_listener(web_sys::window, "keydown", pass_on_page_keys);
    let attempt = use_attempt();
    {
        let (app, attempt) = (app.clone(), attempt.clone());
        use_listener(web_sys::window, "message", move |event| {
            hear(&app, &attempt, event);
        });
    }
    let address = use_memo(app.run().generation, |_| {
        let start = Address {
            at: None,
            made: None,
            ..url_writer::current_address(app, true)
        };
        start.to_string()
    });
    let told = use_mut_ref(HostState::default);
    let failure = routing::figure_error(app);
    use_effect_with(failure.clone(), |failure| {
        if let Some(text) = failure.clone() {
            say(&HostEvent::Error { text });
        }
    });
    // Else what the address names is on its way.
    let is_ready = app.store().revision > 0 || routing::is_default_playground();
    {
        let app = app.clone();
        use_effect_with(is_ready, move |is_ready| {
            if *is_ready {
                platform::early_messages()
                    .iter()
                    .for_each(|event| hear(&app, &attempt, event));
            }
        });
    }
    if !is_ready || failure.is_some() {
        return Html::default();
    }
    let has_ended = app.run().end_reason().is_some();
    let news = app.with(|run, _| told.borrow_mut().news(run, &address, has_ended));
    news.iter().for_each(say);
    Html::default()
}

/// A run fills its frame, so its own height says nothing. `None` for a page or an error, which are as high as their text.
fn wanted_height(app: &AppContext) -> Option<FigureHeight> {
    let store = app.store();
    let is_run = platform::fragment().page().is_none() && routing::figure_error(app).is_none();
    let is_exercise = store.scenario.goal.is_some();
    (is_run && routing::is_embedded())
        .then(|| FigureHeight::of(is_exercise, store.comparison.is_some()))
}

fn ask_for(wanted: FigureHeight) {
    let height = wanted.at(platform::window_size().0);
    say(&HostEvent::Resize { height });
}

/// A presenter's remote sends Page Down and Page Up. They are for the slides, whatever has the focus in the figure.
fn pass_on_page_keys(event: &Event) {
    let pressed = event.unchecked_ref::<KeyboardEvent>();
    let key = pressed.key();
    if routing::is_embedded()
        && matches!(&*key, "PageDown" | "PageUp")
        && !platform::is_shortcut(pressed)
    {
        // They would change a setting. Elsewhere, they still scroll the page.
        if platform::around(event, "input, select").is_some() {
            event.prevent_default();
        }
        say(&HostEvent::Key { key });
    }
}

/// Does what a message asks for, or says why not.
fn hear(app: &AppContext, attempt: &FixWorker<Attempt>, event: &Event) {
    if let Some(Err(text)) = heard(event).map(|request| grant(app, attempt, request?)) {
        say(&HostEvent::Error { text });
    }
}

/// What the page around this one asks for. Nobody else is listened to.
fn heard(event: &Event) -> Option<Result<HostRequest, String>> {
    let event = event.unchecked_ref::<MessageEvent>();
    let around = platform::around_the_page()?;
    if !Object::is(&event.source()?.into(), &around) {
        return None;
    }
    // Other scripts send anything, such as objects that contain themselves. Only text has a size that can be limited.
    let text = JSON::stringify(&event.data()).ok()?.as_string()?;
    (text.len() <= MAX).then(|| read(&text))?
}

fn grant(
    app: &AppContext,
    attempt: &FixWorker<Attempt>,
    request: HostRequest,
) -> Result<(), String> {
    if let Some(why) =
        routing::figure_error(app).filter(|_| !matches!(request, HostRequest::Theme(_)))
    {
        return Err(why);
    }
    match request {
        HostRequest::Shown if routing::waits_for_click() => {}
        HostRequest::Play | HostRequest::Shown => app.play(),
        HostRequest::Pause => app.pause(),
        HostRequest::Picture => {
            let app = app.clone();
            let parts = match app.store().picture {
                RunPicture::Diagram if app.store().comparison.is_none() => {
                    picture::DIAGRAM_SELECTOR
                }
                _ => picture::STAGE_SELECTOR,
            };
            // By then the page shows what was asked for before.
            let drawn =
                move || match picture::export_svg(&app, parts, picture::ExportOptions::of_url()) {
                    Ok(svg) => say(&HostEvent::Picture { svg }),
                    Err(_) => say(&HostEvent::Error {
                        text: "there is no picture of this page".to_owned(),
                    }),
                };
            Timeout::new(0, drawn).forget();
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
            let work = Attempt::at(&story_of(&app.store()), scenario, seeds);
            attempt.start(Job::new(scenario, 0, work));
        }
    }
    Ok(())
}

/// Tells the page around this one, if there is any.
pub fn say(event: &HostEvent) {
    // Host pages get plain objects, numbers and `null`.
    let message = event.message().serialize(&Serializer::json_compatible());
    if let Some((around, message)) = platform::around_the_page().zip(message.ok()) {
        // It says nothing that is secret, and can't know who is around it.
        let _ = around.post_message(&message, "*");
    }
}
