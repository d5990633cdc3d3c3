//! Copies the stages that are on the screen into one standalone SVG, side by side, with a title and captions.
//!
//! A *stage* is the picture of one run, made of several SVG layers. There are two while runs are compared.

use scene::Face;
use scene::export::wrap::wrap;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, NodeList, SvgGraphicsElement};

use super::standalone::{SVG_NAMESPACE, append_element, computed_style, copy_styled, serialize};
use crate::platform;

/// Selects the name of a run that is being compared.
const RUN_NAME_SELECTOR: &str = ".side .field option:checked";
/// Selects all text about a run: its name, its verdict and its caption.
const CAPTION_SELECTOR: &str = ".field option:checked, .standing .lamp, .words > *, .says";

const MARGIN_PX: f64 = 16.0;
const LINE_HEIGHT_PX: f64 = 18.0;
const FONT_SIZE_PX: f64 = 13.0;

/// The extent of a row of stages, in pixels.
struct Bounds {
    /// The sum of the stages' widths.
    width: f64,
    /// The smallest y at which any stage draws something.
    content_top: f64,
    /// The largest such y.
    content_bottom: f64,
}

/// A column of wrapped text that grows downwards.
struct TextColumn {
    left: f64,
    width: f64,
    /// The y below the last line.
    bottom: f64,
}

/// Exports the stages that match `selector`. Without captions, the picture is cropped vertically to its content, and
/// only runs that are being compared are labelled.
pub fn stages_svg(selector: &str, title: &str, has_captions: bool) -> Result<String, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    let stages = document.query_selector_all(selector)?;
    let svg = document.create_element_ns(Some(SVG_NAMESPACE), "svg")?;
    let background = append_element(&svg, "rect")?;
    background.set_attribute("fill", &background_colour(&element_at(&stages, 0)?)?)?;

    let bounds = measure(&stages)?;
    let stage_top = if has_captions {
        let mut heading = TextColumn {
            left: 0.0,
            width: bounds.width,
            bottom: MARGIN_PX,
        };
        heading.append(&svg, title, Face::Title)?;
        heading.bottom + 0.5 * MARGIN_PX
    } else {
        MARGIN_PX - bounds.content_top
    };

    let mut left = 0.0;
    let mut bottom = stage_top;
    for index in 0..stages.length() {
        let stage = element_at(&stages, index)?;
        let (width, height) = platform::size_of(stage.unchecked_ref());
        copy_layers(&stage, &svg, left, stage_top)?;
        let (text_top, text_selector) = if has_captions {
            (stage_top + height + 0.5 * MARGIN_PX, CAPTION_SELECTOR)
        } else {
            (stage_top + bounds.content_bottom, RUN_NAME_SELECTOR)
        };
        let mut column = TextColumn {
            left,
            width,
            bottom: text_top,
        };
        column.append_matching(&svg, &stage, text_selector)?;
        left += width;
        bottom = column.bottom.max(bottom);
    }

    let height = bottom + MARGIN_PX;
    for (name, length) in [("width", bounds.width), ("height", height)] {
        background.set_attribute(name, &length.to_string())?;
        svg.set_attribute(name, &length.to_string())?;
    }
    serialize(&svg, bounds.width, height, title)
}

fn measure(stages: &NodeList) -> Result<Bounds, JsValue> {
    let mut bounds = Bounds {
        width: 0.0,
        content_top: f64::MAX,
        content_bottom: 0.0,
    };
    for index in 0..stages.length() {
        let stage = element_at(stages, index)?;
        let (width, _) = platform::size_of(stage.unchecked_ref());
        let layer = stage.query_selector(":scope > svg")?.ok_or(JsValue::NULL)?;
        let content = layer.unchecked_into::<SvgGraphicsElement>().get_b_box()?;
        let content_bottom = content.y() + content.height();
        bounds.width += width;
        bounds.content_top = bounds.content_top.min(content.y().into());
        bounds.content_bottom = bounds.content_bottom.max(content_bottom.into());
    }
    Ok(bounds)
}

/// Copies each SVG layer of a stage into `svg`, with its top left corner at the given position.
fn copy_layers(stage: &Element, svg: &Element, left: f64, top: f64) -> Result<(), JsValue> {
    let layers = stage.query_selector_all(":scope > svg")?;
    for index in 0..layers.length() {
        if let Some(copy) = copy_styled(&element_at(&layers, index)?, svg)? {
            copy.set_attribute("x", &left.to_string())?;
            copy.set_attribute("y", &top.to_string())?;
        }
    }
    Ok(())
}

impl TextColumn {
    /// Appends the text of each element that matches `selector` in the figure that contains `stage`.
    fn append_matching(
        &mut self,
        svg: &Element,
        stage: &Element,
        selector: &str,
    ) -> Result<(), JsValue> {
        let Some(figure) = stage.closest(".figure, .side")? else {
            return Ok(());
        };
        let elements = figure.query_selector_all(selector)?;
        for index in 0..elements.length() {
            let element = element_at(&elements, index)?;
            let is_heading = element.matches("h2, option")?;
            let face = if is_heading { Face::Title } else { Face::Plain };
            self.append(svg, &element.text_content().unwrap_or_default(), face)?;
        }
        Ok(())
    }

    /// Appends a paragraph to `svg`, as one `<text>` element per line, in the page's font and colour.
    fn append(&mut self, svg: &Element, text: &str, face: Face) -> Result<(), JsValue> {
        let body = platform::document().and_then(|document| document.body());
        let style = computed_style(&body.ok_or(JsValue::NULL)?.into())?;
        let weight = if face == Face::Title { "600" } else { "400" };
        for line in wrap(text, face, FONT_SIZE_PX, self.width - 2.0 * MARGIN_PX) {
            self.bottom += LINE_HEIGHT_PX;
            let baseline = self.bottom - 0.3 * LINE_HEIGHT_PX;
            let element = append_element(svg, "text")?;
            for (name, value) in [
                ("x", &*(self.left + MARGIN_PX).to_string()),
                ("y", &baseline.to_string()),
                ("fill", &style.get_property_value("color")?),
                ("font-family", &style.get_property_value("font-family")?),
                ("font-size", &format!("{FONT_SIZE_PX}px")),
                ("font-weight", weight),
            ] {
                element.set_attribute(name, value)?;
            }
            element.set_text_content(Some(&line));
        }
        Ok(())
    }
}

/// The background colour of an element, or of its nearest ancestor that is not transparent.
fn background_colour(element: &Element) -> Result<String, JsValue> {
    let colour = computed_style(element)?.get_property_value("background-color")?;
    match element.parent_element() {
        Some(parent) if colour == "rgba(0, 0, 0, 0)" => background_colour(&parent),
        _ => Ok(colour),
    }
}

fn element_at(elements: &NodeList, index: u32) -> Result<Element, JsValue> {
    Ok(elements.item(index).ok_or(JsValue::NULL)?.unchecked_into())
}
