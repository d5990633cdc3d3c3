//! Downloads: pictures of the stage, the diagram or a chart, the scenario as JSON, and the run in formats for other programs.
//!
//! The *stage* is the animated picture of a run, and a *story* is a scenario. *Live traffic* is the playground's continuous workload.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use ::exports::Format;
use animation::{Animation, FrameTiming};
use app_logic::storage::files::file_name;
use gloo_events::EventListener;
use js_sys::{Array, Reflect, Uint8Array};
use playground::live::ChartDrawing;
use replication::scenario::Scenario;
use text::address::Theme;
use text::language::{in_english, sentences};
use text::{msg, tr};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, Element, Event, HtmlAnchorElement, Url};
use yew::Callback;

use crate::app::context::AppContext;
use crate::paint::picture::{self, DIAGRAM_SELECTOR, ExportOptions, STAGE_SELECTOR};
use crate::platform;
use crate::workers::requests::ExportedRun;
use crate::workers::worker::{self, Worker};

thread_local! {
    /// The scenario that a survey (a table of results over many runs) simulates, if the user has added a fault to it.
    static SURVEYED: RefCell<Option<Arc<Scenario>>> = const { RefCell::new(None) };
}

/// Sets the scenario that [`Download::Story`] saves while a survey is shown.
pub fn set_surveyed(scenario: Option<&Arc<Scenario>>) {
    SURVEYED.set(scenario.cloned());
}

/// The script that rasterizes a picture as PNG or GIF, and saves it.
const RASTERIZER_SCRIPT: &str = "picture.js";

/// What a downloaded file contains.
#[derive(Clone, Copy)]
pub enum Download {
    /// The part of the page that this CSS selector matches, as SVG.
    Svg(&'static str),
    /// The part of the page that this CSS selector matches, as PNG.
    Png(&'static str),
    /// The stage from the start of the run on, or a loop of live traffic, as a GIF.
    Gif,
    /// The scenario, with the user's changes: the page can open it again.
    Story,
    /// The whole run.
    Run(Format),
}

/// All files, with their labels.
const FILES: [(&str, Download); 11] = [
    (
        msg!("Picture of the stage (SVG)"),
        Download::Svg(STAGE_SELECTOR),
    ),
    (
        msg!("Picture of the stage (PNG)"),
        Download::Png(STAGE_SELECTOR),
    ),
    (msg!("Moving picture of the stage (GIF)"), Download::Gif),
    (
        msg!("Space-time diagram (SVG)"),
        Download::Svg(DIAGRAM_SELECTOR),
    ),
    (
        msg!("Space-time diagram (PNG)"),
        Download::Png(DIAGRAM_SELECTOR),
    ),
    (msg!("The story, to open again (JSON)"), Download::Story),
    (
        msg!("All records: JSON Lines"),
        Download::Run(Format::Trace),
    ),
    (msg!("All records: table (CSV)"), Download::Run(Format::Csv)),
    (
        msg!("What clients saw: JSON Lines"),
        Download::Run(Format::History),
    ),
    (
        msg!("What clients saw: Jepsen (EDN)"),
        Download::Run(Format::Edn),
    ),
    (msg!("Log for ShiViz"), Download::Run(Format::Shiviz)),
];

/// The files that can be saved at present. A picture is offered only if its subject is on the page.
pub fn available() -> impl Iterator<Item = (&'static str, Download)> {
    let document = platform::document();
    let has = move |selector| {
        let found = document.as_ref().map(|page| page.query_selector(selector));
        matches!(found, Some(Ok(Some(_))))
    };
    FILES.into_iter().filter(move |(_, file)| match file {
        Download::Svg(selector) | Download::Png(selector) => has(selector),
        Download::Gif => has(STAGE_SELECTOR),
        Download::Story | Download::Run(_) => true,
    })
}

/// Creates and downloads a file. `scenario` is the story that is shared, and `on_status` gets messages such as "Saved.".
pub fn save(
    app: &AppContext,
    file: Download,
    scenario: &Arc<Scenario>,
    options: ExportOptions,
    on_status: Callback<String>,
) {
    let draw = |selector| picture::export_svg(app, selector, options);
    let name = file_name(&scenario.title);
    let saved = match file {
        Download::Svg(selector) | Download::Png(selector) => {
            let is_png = matches!(file, Download::Png(_));
            draw(selector).and_then(|svg| save_picture(&svg, &name, is_png, &on_status))
        }
        Download::Gif => {
            let frames = picture::gif_frames(app, options.has_captions);
            let theme = options.theme.unwrap_or(Theme::Light).name();
            let attributes = [("data-frames", &*frames), ("data-scheme", theme)];
            rasterize(&attributes, &format!("{name}.gif"), &on_status, encode_gif)
        }
        Download::Story => {
            // `in_english` switches translation off.
            let json = in_english(|| story_json(app, scenario));
            save_text(&json, &format!("{name}.json"), &on_status)
        }
        Download::Run(format) => {
            save_run(app, format, name.clone(), on_status.clone());
            Ok(())
        }
    };
    if saved.is_err() {
        on_status.emit(tr(SAVE_FAILED).to_owned());
    }
}

/// Downloads the chart of live traffic as SVG or PNG.
pub fn save_chart(chart: &ChartDrawing, title: &str, is_png: bool, on_status: &Callback<String>) {
    let svg = picture::chart_svg(chart, title);
    let saved = svg.and_then(|svg| save_picture(&svg, &file_name(title), is_png, on_status));
    if saved.is_err() {
        on_status.emit(tr(SAVE_FAILED).to_owned());
    }
}

/// Saves an SVG as it is, or as a PNG. `name` has no extension.
fn save_picture(
    svg: &str,
    name: &str,
    is_png: bool,
    on_status: &Callback<String>,
) -> Result<(), JsValue> {
    if is_png {
        let attributes = [("data-svg", svg)];
        rasterize(&attributes, &format!("{name}.png"), on_status, |_| {})
    } else {
        save_text(svg, &format!("{name}.svg"), on_status)
    }
}

fn save_text(text: &str, name: &str, on_status: &Callback<String>) -> Result<(), JsValue> {
    download(&text_blob(text)?, name)?;
    on_status.emit(tr!("Saved.").to_owned());
    Ok(())
}

/// The shared scenario as a file. While a survey is shown, it is the scenario of the survey's runs.
fn story_json(app: &AppContext, shared: &Arc<Scenario>) -> String {
    let store = app.store();
    match SURVEYED.with_borrow(Option::clone) {
        Some(surveyed) if store.shows_survey => surveyed.to_text(),
        _ if Arc::ptr_eq(shared, &store.scenario) => store.scenario_text(),
        _ => shared.to_text(),
    }
}

/// Has a worker export the whole run, and downloads the result.
fn save_run(app: &AppContext, format: Format, name: String, on_status: Callback<String>) {
    on_status.emit(tr!("Saving…").to_owned());
    let worker = Rc::new(RefCell::new(None::<Worker>));
    // The callback keeps the worker alive until it has answered.
    let running = worker.clone();
    let on_exported = Callback::from(move |exported: Option<ExportedRun>| {
        let saved = exported.and_then(|ExportedRun { gaps, file }| {
            let name = format!("{name}.{}", format.extension());
            download(&file, &name).ok()?;
            Some(sentences(&[tr!("Saved."), &gaps]))
        });
        on_status.emit(saved.unwrap_or_else(|| tr(SAVE_FAILED).to_owned()));
        running.take();
    });
    let spawned = worker::export_run(&app.store(), format, on_exported);
    if spawned.is_some() {
        worker.replace(spawned);
    }
}

const SAVE_FAILED: &str = msg!("This file can’t be made here. Choose another one.");

pub fn text_blob(text: &str) -> Result<Blob, JsValue> {
    Blob::new_with_str_sequence(&Array::of1(&text.into()))
}

/// Has the browser download a blob under this name.
pub fn download(file: &Blob, name: &str) -> Result<(), JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let url = Url::create_object_url_with_blob(file)?;
    let link: HtmlAnchorElement = document.create_element("a")?.unchecked_into();
    link.set_href(&url);
    link.set_download(name);
    link.click();
    Url::revoke_object_url(&url)
}

/// Creates a `<script>` for a file next to the page. The single-file build has its code in an element with `name` as the id.
pub fn script_element(name: &str) -> Result<Element, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = document.create_element("script")?;
    match document.get_element_by_id(name) {
        Some(inlined) => script.set_text_content(inlined.text_content().as_deref()),
        None => script.set_attribute("src", name)?,
    }
    Ok(script)
}

/// Has the script rasterize a picture, which it finds in these attributes of its own tag. `listen` gets that tag before it runs.
fn rasterize(
    attributes: &[(&str, &str)],
    name: &str,
    on_status: &Callback<String>,
    listen: fn(&Element),
) -> Result<(), JsValue> {
    on_status.emit(tr!("Saving…").to_owned());
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = script_element(RASTERIZER_SCRIPT)?;
    for (attribute, value) in attributes {
        script.set_attribute(attribute, value)?;
    }
    script.set_attribute("data-name", name)?;
    listen(&script);
    for (event, message) in [("saved", tr!("Saved.")), ("error", tr(SAVE_FAILED))] {
        let on_status = on_status.clone();
        EventListener::once(&script, event, move |_| on_status.emit(message.to_owned())).forget();
    }
    document
        .body()
        .ok_or(JsValue::NULL)?
        .append_child(&script)?;
    Ok(())
}

/// Makes a GIF of the frames that the script paints. Each `frame` event has one, and the file is attached to the `end` event.
fn encode_gif(script: &Element) {
    let animation = Rc::new(RefCell::new(Animation::new(&[])));
    let shared = Rc::clone(&animation);
    let frames = EventListener::new(script, "frame", move |frame: &Event| {
        let field = |name: &str| Reflect::get(frame, &name.into()).unwrap_or_default();
        let number = |name| field(name).as_f64().unwrap_or(1.0);
        let pixels = field("pixels").unchecked_into::<Uint8Array>().to_vec();
        let mut animation = shared.borrow_mut();
        animation.add_frame(&pixels, number("width") as usize);
        animation.add_delay(FrameTiming {
            duration_ms: number("ms") as u32,
            is_required: true,
        });
    });
    let finish = move |end: &Event| {
        drop(frames);
        if let Ok(file) = animation.replace(Animation::new(&[])).finish() {
            // Without a file, the script reports an error.
            let _ = Reflect::set(end, &"file".into(), &Uint8Array::from(&file[..]));
        }
    };
    EventListener::once(script, "end", finish).forget();
}
