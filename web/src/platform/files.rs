//! Files that a visitor can save: what is on the page as a picture, and the run for other programs.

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
    /// What the runs do whose results are shown, if that is more than the settings say.
    static SURVEYED: RefCell<Option<Arc<Scenario>>> = const { RefCell::new(None) };
}

/// From now on, this is the story that is saved while the results of many runs are shown.
pub fn set_surveyed(scenario: Option<&Arc<Scenario>>) {
    SURVEYED.set(scenario.cloned());
}

/// Draws a picture as PNG or GIF, and saves it.
const PAINTER: &str = "picture.js";

/// What a file has in it.
#[derive(Clone, Copy)]
pub enum File {
    /// These parts of the page, as SVG.
    Svg(&'static str),
    /// The same as PNG.
    Png(&'static str),
    /// The stage from the start of the run on, or a loop of live traffic, as a GIF.
    Gif,
    /// The scenario, with the visitor's changes: the page can open it again.
    Story,
    /// The whole run.
    Run(Format),
}

/// All files, with what the page calls them.
const FILES: [(&str, File); 11] = [
    (
        msg!("Picture of the stage (SVG)"),
        File::Svg(STAGE_SELECTOR),
    ),
    (
        msg!("Picture of the stage (PNG)"),
        File::Png(STAGE_SELECTOR),
    ),
    (msg!("Moving picture of the stage (GIF)"), File::Gif),
    (
        msg!("Space-time diagram (SVG)"),
        File::Svg(DIAGRAM_SELECTOR),
    ),
    (
        msg!("Space-time diagram (PNG)"),
        File::Png(DIAGRAM_SELECTOR),
    ),
    (msg!("The story, to open again (JSON)"), File::Story),
    (msg!("All records: JSON Lines"), File::Run(Format::Trace)),
    (msg!("All records: table (CSV)"), File::Run(Format::Csv)),
    (
        msg!("What clients saw: JSON Lines"),
        File::Run(Format::History),
    ),
    (
        msg!("What clients saw: Jepsen (EDN)"),
        File::Run(Format::Edn),
    ),
    (msg!("Log for ShiViz"), File::Run(Format::Shiviz)),
];

/// Those that can be saved now: there are only pictures of what is on the page.
pub fn offered() -> impl Iterator<Item = (&'static str, File)> {
    let document = platform::document();
    let has = move |parts| {
        let found = document.as_ref().map(|page| page.query_selector(parts));
        matches!(found, Some(Ok(Some(_))))
    };
    FILES.into_iter().filter(move |(_, file)| match file {
        File::Svg(parts) | File::Png(parts) => has(parts),
        File::Gif => has(STAGE_SELECTOR),
        File::Story | File::Run(_) => true,
    })
}

/// Has the browser save a file. `scenario` is the story that is shared, and `told` hears how the saving went.
pub fn save(
    app: &AppContext,
    file: File,
    scenario: &Arc<Scenario>,
    options: ExportOptions,
    told: Callback<String>,
) {
    let draw = |parts| picture::export_svg(app, parts, options);
    let name = file_name(&scenario.title);
    let saved = match file {
        File::Svg(parts) => draw(parts).and_then(|svg| save_picture(&svg, &name, false, &told)),
        File::Png(parts) => draw(parts).and_then(|svg| save_picture(&svg, &name, true, &told)),
        File::Gif => {
            let frames = picture::gif_frames(app, options.has_captions);
            let theme = options.theme.unwrap_or(Theme::Light).name();
            let given = [("data-frames", &*frames), ("data-scheme", theme)];
            paint(&given, &format!("{name}.gif"), &told, encode_for)
        }
        File::Story => save_text(
            &in_english(|| story(app, scenario)),
            &format!("{name}.json"),
            &told,
        ),
        File::Run(format) => {
            save_run(app, format, name.clone(), told.clone());
            Ok(())
        }
    };
    if saved.is_err() {
        told.emit(tr(REFUSED).to_owned());
    }
}

/// The same for the chart of live traffic.
pub fn save_chart(chart: &ChartDrawing, title: &str, is_png: bool, told: &Callback<String>) {
    let svg = picture::chart_svg(chart, title);
    if svg
        .and_then(|svg| save_picture(&svg, &file_name(title), is_png, told))
        .is_err()
    {
        told.emit(tr(REFUSED).to_owned());
    }
}

/// Saves an SVG as it is, or as a PNG. `name` has no extension.
fn save_picture(
    svg: &str,
    name: &str,
    is_png: bool,
    told: &Callback<String>,
) -> Result<(), JsValue> {
    if is_png {
        paint(&[("data-svg", svg)], &format!("{name}.png"), told, |_| {})
    } else {
        save_text(svg, &format!("{name}.svg"), told)
    }
}

fn save_text(text: &str, name: &str, told: &Callback<String>) -> Result<(), JsValue> {
    offer(&file_of(text)?, name)?;
    told.emit(tr!("Saved.").to_owned());
    Ok(())
}

/// The shared scenario as a file. Beside the results of many runs, it is what these runs do.
fn story(app: &AppContext, shared: &Arc<Scenario>) -> String {
    let store = app.store();
    match SURVEYED.with_borrow(Option::clone) {
        Some(surveyed) if store.shows_survey => surveyed.to_text(),
        _ if Arc::ptr_eq(shared, &store.scenario) => store.scenario_text(),
        _ => shared.to_text(),
    }
}

/// Has the browser save the whole run. `told` hears how that went.
fn save_run(app: &AppContext, format: Format, name: String, told: Callback<String>) {
    told.emit(tr!("Saving…").to_owned());
    let worker = Rc::new(RefCell::new(None::<Worker>));
    let at_it = worker.clone();
    let heard = Callback::from(move |written: Option<ExportedRun>| {
        let saved = written.and_then(|ExportedRun { gaps, file }| {
            let name = format!("{name}.{}", format.ending());
            offer(&file, &name).ok()?;
            Some(sentences(&[tr!("Saved."), &gaps]))
        });
        told.emit(saved.unwrap_or_else(|| tr(REFUSED).to_owned()));
        at_it.take();
    });
    let hired = worker::write_run(&app.store(), format, heard);
    if hired.is_some() {
        worker.replace(hired);
    }
}

const REFUSED: &str = msg!("This file can’t be made here. Choose another one.");

/// A file with this text.
pub fn file_of(text: &str) -> Result<Blob, JsValue> {
    Blob::new_with_str_sequence(&Array::of1(&text.into()))
}

/// Offers a file under this name.
pub fn offer(file: &Blob, name: &str) -> Result<(), JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let address = Url::create_object_url_with_blob(file)?;
    let link: HtmlAnchorElement = document.create_element("a")?.unchecked_into();
    link.set_href(&address);
    link.set_download(name);
    link.click();
    Url::revoke_object_url(&address)
}

/// A tag for a script that stands beside the page. The page that is a single file has it in an element with this id.
pub fn script(name: &str) -> Result<Element, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = document.create_element("script")?;
    match document.get_element_by_id(name) {
        Some(inside) => script.set_text_content(inside.text_content().as_deref()),
        None => script.set_attribute("src", name)?,
    }
    Ok(script)
}

/// Has the script draw a picture, which it finds in these attributes of its own tag. `listen` gets that tag before it runs.
fn paint(
    given: &[(&str, &str)],
    name: &str,
    told: &Callback<String>,
    listen: fn(&Element),
) -> Result<(), JsValue> {
    told.emit(tr!("Saving…").to_owned());
    let document = platform::document().ok_or(JsValue::NULL)?;
    let script = script(PAINTER)?;
    for (attribute, value) in given {
        script.set_attribute(attribute, value)?;
    }
    script.set_attribute("data-name", name)?;
    listen(&script);
    for (event, words) in [("saved", tr!("Saved.")), ("error", tr(REFUSED))] {
        let told = told.clone();
        EventListener::once(&script, event, move |_| told.emit(words.to_owned())).forget();
    }
    document
        .body()
        .ok_or(JsValue::NULL)?
        .append_child(&script)?;
    Ok(())
}

/// Makes a GIF of the frames that the script paints. Each event `frame` has one, and the event `end` is given the file.
fn encode_for(script: &Element) {
    let animation = Rc::new(RefCell::new(Animation::new(&[])));
    let growing = Rc::clone(&animation);
    let frames = EventListener::new(script, "frame", move |frame: &Event| {
        let field = |name: &str| Reflect::get(frame, &name.into()).unwrap_or_default();
        let number = |name| field(name).as_f64().unwrap_or(1.0);
        let pixels = field("pixels").unchecked_into::<Uint8Array>().to_vec();
        let mut animation = growing.borrow_mut();
        animation.show(&pixels, number("width") as usize);
        animation.wait(FrameTiming {
            ms: number("ms") as u32,
            is_needed: true,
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
