//! What is on the page as a picture, which looks the same wherever it is opened.
//!
//! Programs for slides and print know neither style sheets nor variables. So each shape gets the look that the browser
//! gives it, as attributes. `web/js/page/picture.js` reads these, too.

use std::cell::Cell;

use controls::links::address::Theme;
use playground::live::ChartDrawing;
use playground::picture::{RoundSurround, loop_near};
use replication::primitives::time::SimTime;
use scene::Face;
use scene::diagram::DiagramView;
use scene::export::frames::{Frames, PictureStyle, SLIDE, Subject, Surround};
use scene::export::shots::{longest_span, motion, rest};
use scene::export::still::Still;
use scene::export::wrap::wrap;
use text::language::title;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CssStyleDeclaration, Element, SvgGraphicsElement, XmlSerializer};

use crate::app::context::AppContext;
use crate::app::links;
use crate::platform;

/// What of the page is in a picture, as a selector: the stage, or those of two runs.
pub const RUN: &str = ".stage:not(.with-diagram)";
/// The space-time diagram, where it is drawn.
pub const DIAGRAM: &str = ".lanes:not(.as-text)";

thread_local! {
    /// What the diagram on the page shows.
    pub static SHOWN_DIAGRAM: Cell<DiagramView> = Cell::default();
}

/// The name of each run that is compared.
const NAMES: &str = ".side .field option:checked";
/// All that is said of the parts: these names, the verdict on each, and the sentences.
const SAID: &str = ".field option:checked, .standing .lamp, .words > *, .says";

/// What decides where a shape is.
const PLACE: [&str; 11] = [
    "x",
    "y",
    "width",
    "height",
    "rx",
    "cx",
    "cy",
    "r",
    "d",
    "transform",
    "text-anchor",
];
/// What decides how a shape looks, and the value that needs not be written.
const LOOKS: [(&str, &str); 13] = [
    ("fill", "rgb(0, 0, 0)"),
    ("fill-opacity", "1"),
    ("stroke", "none"),
    ("stroke-opacity", "1"),
    ("stroke-width", "1px"),
    ("stroke-dasharray", "none"),
    ("stroke-linecap", "butt"),
    ("stroke-linejoin", "miter"),
    ("paint-order", "normal"),
    ("opacity", "1"),
    ("font-family", ""),
    ("font-weight", "400"),
    ("font-size", ""),
];
/// Those that only texts have.
const OF_TEXT: &str = "font-";
/// What the page needs and a picture does not.
const HIDDEN: &str = ".hit, .wire-hit, .buttons, title";

const SVG: &str = "http://www.w3.org/2000/svg";
/// Around what is written, in pixels.
const MARGIN: f64 = 16.0;
/// From one line to the next.
const LINE: f64 = 18.0;
/// The size of the letters.
const LETTERS: f64 = 13.0;

/// These parts of the page side by side, as SVG. With words it has the run's title above them, and below each what is said of it.
/// Without, only two runs have their names. It is as light as paper, unless the page's address asks for dark.
///
/// # Errors
/// If there is no such part, or the browser can't.
pub fn draw(app: &AppContext, parts: &str, has_words: bool) -> Result<String, JsValue> {
    let store = app.store();
    let title = title(&store.scenario.title);
    let is_dark = is_dark(app);
    if parts == DIAGRAM {
        return platform::on_paper(is_dark, || slide(app, has_words));
    }
    if store.live().is_some() {
        return platform::on_paper(is_dark, || of_traffic(app, has_words));
    }
    let drawn = || platform::on_paper(is_dark, || draw_as_seen(title, parts, has_words));
    app.player().at_rest(drawn)
}

/// Whether pictures are dark.
pub fn is_dark(app: &AppContext) -> bool {
    links::address(app, true).theme == Some(Theme::Dark)
}

/// The frames of the run's moving picture, which are those of the command. Each is on two lines: for how many milliseconds it is
/// shown, and its SVG.
pub fn frames(app: &AppContext, has_words: bool) -> String {
    let mut still = app.with(Still::again);
    let span = match app.store().live() {
        Some(_) => loop_near(still.run(), app.run().now()),
        None => longest_span(&still, None, None, app.run().now()),
    };
    let shots = motion(&mut still, span, has_words && !app.is_exam);
    let look = PictureStyle {
        has_words,
        hides_verdicts: app.is_exam,
        ..PictureStyle::default()
    };
    let surround = surround(app, &still);
    let mut frames = Frames::surrounded(still, &shots, look, surround);
    let mut all = String::new();
    for shot in &shots {
        all += &format!("{}\n{}\n", shot.ms, frames.svg(shot.at).replace('\n', ""));
    }
    all
}

/// The diagram as the command draws it for a slide, whatever its size on the page is.
fn slide(app: &AppContext, has_words: bool) -> Result<String, JsValue> {
    let (mut still, now) = (app.with(Still::again), app.run().now());
    let view = SHOWN_DIAGRAM.get();
    still.seek(SimTime(view.window.to_us));
    let look = PictureStyle {
        subject: Subject::Diagram(view),
        size: Some(SLIDE),
        has_words,
        hides_verdicts: app.is_exam,
    };
    let shot = rest(&mut still, now, false);
    of_frame(app, Frames::new(still, &[shot], look), now)
}

/// Live traffic as the command draws it for a slide, with its settings and its cards.
fn of_traffic(app: &AppContext, has_words: bool) -> Result<String, JsValue> {
    let (mut still, now) = (app.with(Still::again), app.run().now());
    let look = PictureStyle {
        subject: Subject::Stage,
        size: Some(SLIDE),
        has_words,
        hides_verdicts: app.is_exam,
    };
    let (shot, surround) = (rest(&mut still, now, false), surround(app, &still));
    of_frame(app, Frames::surrounded(still, &[shot], look, surround), now)
}

/// What stands around the stage, if the run is live traffic.
fn surround(app: &AppContext, still: &Still) -> Option<Box<dyn Surround>> {
    let store = app.store();
    let surround = RoundSurround::of(store.live()?, &store.selection, still.run(), &store.rates);
    Some(Box::new(surround))
}

/// The chart of live traffic, as SVG.
///
/// # Errors
/// If the browser can't.
pub fn of_chart(app: &AppContext, chart: &ChartDrawing, title: &str) -> Result<String, JsValue> {
    let (svg, size) = scene::export::svg::enlarged(&chart.shapes, (chart.width, chart.height));
    platform::on_paper(is_dark(app), || with_looks(&svg, size, title))
}

fn of_frame(app: &AppContext, mut frames: Frames, at: SimTime) -> Result<String, JsValue> {
    let ((width, height), store) = (frames.size(), app.store());
    let title = if app.is_exam {
        ""
    } else {
        title(&store.scenario.title)
    };
    with_looks(&frames.svg(at), (width.into(), height.into()), title)
}

/// An SVG with attributes in place of its classes.
fn with_looks(svg: &str, size: (f64, f64), title: &str) -> Result<String, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    // Shapes have looks only while they are on the page.
    let holder = document.create_element("div")?;
    holder.set_inner_html(svg);
    document
        .body()
        .ok_or(JsValue::NULL)?
        .append_child(&holder)?;
    let drawn = holder.first_element_child().ok_or(JsValue::NULL);
    let picture = drawn.and_then(|drawn| copy(&drawn, &document.create_element("div")?));
    holder.remove();
    finished(&picture?.ok_or(JsValue::NULL)?, size, title)
}

/// A picture of this size as text.
fn finished(
    picture: &Element,
    (width, height): (f64, f64),
    title: &str,
) -> Result<String, JsValue> {
    picture.set_attribute("viewBox", &format!("0 0 {width} {height}"))?;
    picture.set_attribute("role", "img")?;
    picture.set_attribute("aria-label", title)?;
    let xml = XmlSerializer::new()?.serialize_to_string(picture)?;
    Ok(scene::export::svg::well_formed(&xml))
}

fn draw_as_seen(title: &str, parts: &str, has_words: bool) -> Result<String, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let parts = document.query_selector_all(parts)?;
    let first: Element = parts.item(0).ok_or(JsValue::NULL)?.unchecked_into();
    let picture = document.create_element_ns(Some(SVG), "svg")?;
    let ground = add(&picture, "rect")?;
    ground.set_attribute("fill", &ground_of(&first)?)?;

    let mut width = 0.0;
    // From where to where something is drawn.
    let (mut first_y, mut last_y) = (f64::MAX, 0.0_f64);
    for place in 0..parts.length() {
        let part: Element = parts.item(place).ok_or(JsValue::NULL)?.unchecked_into();
        width += platform::size_of(part.unchecked_ref()).0;
        let drawn = part.query_selector(":scope > svg")?.ok_or(JsValue::NULL)?;
        let drawn = drawn.unchecked_into::<SvgGraphicsElement>().get_b_box()?;
        first_y = first_y.min(drawn.y().into());
        last_y = last_y.max((drawn.y() + drawn.height()).into());
    }
    let top = match has_words {
        true => write(&picture, title, true, (0.0, MARGIN), width)? + 0.5 * MARGIN,
        false => MARGIN - first_y,
    };
    let (mut left, mut bottom) = (0.0, top);
    for place in 0..parts.length() {
        let part: Element = parts.item(place).ok_or(JsValue::NULL)?.unchecked_into();
        let (wide, high) = platform::size_of(part.unchecked_ref());
        let layers = part.query_selector_all(":scope > svg")?;
        for place in 0..layers.length() {
            let layer: Element = layers.item(place).ok_or(JsValue::NULL)?.unchecked_into();
            if let Some(copy) = copy(&layer, &picture)? {
                copy.set_attribute("x", &left.to_string())?;
                copy.set_attribute("y", &top.to_string())?;
            }
        }
        let mut down = match has_words {
            true => top + high + 0.5 * MARGIN,
            false => top + last_y,
        };
        if let Some(around) = part.closest(".figure, .side")? {
            let said = around.query_selector_all(if has_words { SAID } else { NAMES })?;
            for place in 0..said.length() {
                let said: Element = said.item(place).ok_or(JsValue::NULL)?.unchecked_into();
                let is_bold = said.matches("h2, option")?;
                let words = said.text_content().unwrap_or_default();
                down = write(&picture, &words, is_bold, (left, down), wide)?;
            }
        }
        left += wide;
        bottom = down.max(bottom);
    }
    let size = [("width", width), ("height", bottom + MARGIN)];
    for (name, length) in size {
        ground.set_attribute(name, &length.to_string())?;
        picture.set_attribute(name, &length.to_string())?;
    }
    finished(&picture, (width, bottom + MARGIN), title)
}

/// Writes in lines below a place, and says how far down they go.
fn write(
    to: &Element,
    words: &str,
    is_bold: bool,
    (left, mut down): (f64, f64),
    width: f64,
) -> Result<f64, JsValue> {
    let body = platform::document().and_then(|document| document.body());
    let look = look_of(&body.ok_or(JsValue::NULL)?.into())?;
    let (face, weight) = match is_bold {
        true => (Face::Title, "600"),
        false => (Face::Plain, "400"),
    };
    for words in wrap(words, face, LETTERS, width - 2.0 * MARGIN) {
        down += LINE;
        let line = add(to, "text")?;
        for (name, value) in [
            ("x", &*(left + MARGIN).to_string()),
            ("y", &(down - 0.3 * LINE).to_string()),
            ("fill", &look.get_property_value("color")?),
            ("font-family", &look.get_property_value("font-family")?),
            ("font-size", &format!("{LETTERS}px")),
            ("font-weight", weight),
        ] {
            line.set_attribute(name, value)?;
        }
        line.set_text_content(Some(&words));
    }
    Ok(down)
}

/// Copies a shape, or a group with all that is in it, with its look; nothing that nobody sees.
fn copy(from: &Element, to: &Element) -> Result<Option<Element>, JsValue> {
    let look = look_of(from)?;
    if look.get_property_value("display")? == "none" || from.matches(HIDDEN)? {
        return Ok(None);
    }
    let kind = from.tag_name();
    let copied = add(to, &kind)?;
    for name in PLACE {
        if let Some(value) = from.get_attribute(name) {
            copied.set_attribute(name, &value)?;
        }
    }
    let is_text = kind == "text";
    let is_group = kind == "g" || kind == "svg";
    for (name, usual) in LOOKS {
        let is_needed = match is_group {
            true => name == "opacity",
            false => is_text || !name.starts_with(OF_TEXT),
        };
        let value = look.get_property_value(name)?;
        if is_needed && value != usual {
            copied.set_attribute(name, &value)?;
        }
    }
    if is_text {
        copied.set_text_content(from.text_content().as_deref());
        return Ok(Some(copied));
    }
    let children = from.children();
    for place in 0..children.length() {
        copy(&children.item(place).ok_or(JsValue::NULL)?, &copied)?;
    }
    Ok(Some(copied))
}

fn add(to: &Element, kind: &str) -> Result<Element, JsValue> {
    let document = to.owner_document().ok_or(JsValue::NULL)?;
    let element = document.create_element_ns(Some(SVG), kind)?;
    to.append_child(&element)?;
    Ok(element)
}

/// The colour behind an element: its own, or that of what it is in.
fn ground_of(element: &Element) -> Result<String, JsValue> {
    let colour = look_of(element)?.get_property_value("background-color")?;
    match element.parent_element() {
        Some(around) if colour == "rgba(0, 0, 0, 0)" => ground_of(&around),
        _ => Ok(colour),
    }
}

fn look_of(element: &Element) -> Result<CssStyleDeclaration, JsValue> {
    let window = web_sys::window().ok_or(JsValue::NULL)?;
    window.get_computed_style(element)?.ok_or(JsValue::NULL)
}
