//! Makes an SVG independent of the app's style sheets, by copying each element's computed style into attributes.
//!
//! Presentation and print software supports neither style sheets nor CSS variables. `web/js/page/picture.js` reads the
//! same attributes to draw a PNG.

use wasm_bindgen::JsValue;
use web_sys::{CssStyleDeclaration, Element, XmlSerializer};

use crate::platform;

pub const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
/// The attributes that are copied unchanged.
const GEOMETRY_ATTRIBUTES: [&str; 11] = [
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
/// The CSS properties that become attributes, each with its default value, which is omitted.
const STYLE_PROPERTIES: [(&str, &str); 13] = [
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
/// Selects the elements that only serve interaction, and are not exported: click targets, buttons and tooltips.
const INTERACTIVE_SELECTOR: &str = ".hit, .wire-hit, .buttons, title";

/// Converts SVG markup that uses the app's CSS classes into a standalone SVG document.
pub fn from_markup(markup: &str, width: f64, height: f64, title: &str) -> Result<String, JsValue> {
    let document = platform::document().ok_or(JsValue::NULL)?;
    // Elements have computed styles only while they are in the document.
    let container = document.create_element("div")?;
    container.set_inner_html(markup);
    let body = document.body().ok_or(JsValue::NULL)?;
    body.append_child(&container)?;
    let source = container.first_element_child().ok_or(JsValue::NULL);
    let copy = source.and_then(|source| copy_styled(&source, &document.create_element("div")?));
    container.remove();
    serialize(&copy?.ok_or(JsValue::NULL)?, width, height, title)
}

/// Gives an `<svg>` element its view box and accessible name, and returns it as XML.
pub fn serialize(svg: &Element, width: f64, height: f64, title: &str) -> Result<String, JsValue> {
    svg.set_attribute("viewBox", &format!("0 0 {width} {height}"))?;
    svg.set_attribute("role", "img")?;
    svg.set_attribute("aria-label", title)?;
    let xml = XmlSerializer::new()?.serialize_to_string(svg)?;
    Ok(scene::export::svg::well_formed(&xml))
}

/// Appends a deep copy of `source` to `parent`, with computed styles as attributes. Returns the copy, or `None` if
/// `source` is hidden or only serves interaction.
pub fn copy_styled(source: &Element, parent: &Element) -> Result<Option<Element>, JsValue> {
    let style = computed_style(source)?;
    if style.get_property_value("display")? == "none" || source.matches(INTERACTIVE_SELECTOR)? {
        return Ok(None);
    }
    let tag = source.tag_name();
    let copy = append_element(parent, &tag)?;
    for name in GEOMETRY_ATTRIBUTES {
        if let Some(value) = source.get_attribute(name) {
            copy.set_attribute(name, &value)?;
        }
    }
    let is_text = tag == "text";
    let is_group = tag == "g" || tag == "svg";
    for (name, default) in STYLE_PROPERTIES {
        // A child's computed style includes what it inherits from a group, and only opacity is not inherited.
        let applies = if is_group {
            name == "opacity"
        } else {
            is_text || !name.starts_with("font-")
        };
        let value = style.get_property_value(name)?;
        if applies && value != default {
            copy.set_attribute(name, &value)?;
        }
    }
    if is_text {
        copy.set_text_content(source.text_content().as_deref());
        return Ok(Some(copy));
    }
    let children = source.children();
    for index in 0..children.length() {
        copy_styled(&children.item(index).ok_or(JsValue::NULL)?, &copy)?;
    }
    Ok(Some(copy))
}

/// Creates an SVG element as the last child of `parent`.
pub fn append_element(parent: &Element, tag: &str) -> Result<Element, JsValue> {
    let document = parent.owner_document().ok_or(JsValue::NULL)?;
    let element = document.create_element_ns(Some(SVG_NAMESPACE), tag)?;
    parent.append_child(&element)?;
    Ok(element)
}

pub fn computed_style(element: &Element) -> Result<CssStyleDeclaration, JsValue> {
    let window = web_sys::window().ok_or(JsValue::NULL)?;
    window.get_computed_style(element)?.ok_or(JsValue::NULL)
}
