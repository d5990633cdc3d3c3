//! Inlines the page's CSS into an SVG drawing: runs the cascade as a browser would, and writes the results as attributes.
//!
//! Programs for slides and print know neither style sheets nor variables.

use std::collections::HashMap;
use std::fmt::Write;
use std::ops::Range;
use std::rc::Rc;

use resvg::tiny_skia::Transform;
use resvg::usvg::roxmltree::{Document, Node};
use simplecss::{AttributeOperator, Element, PseudoClass, Selector};
use text::escape;

use crate::fonts::SANS;
use crate::sheets::{PropertyValues, Rule, Theme, WITHOUT, evaluate, parse_rules};

/// The supported properties that an element inherits from its group.
const INHERITED: [&str; 11] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-opacity",
    "stroke-width",
    "stroke-dasharray",
    "stroke-linecap",
    "stroke-linejoin",
    "paint-order",
    "font-family",
    "font-weight",
];
/// The supported properties that are not inherited.
const NOT_INHERITED: [&str; 2] = ["opacity", "display"];

/// A drawing with its styles inlined.
pub struct StyledDrawing {
    pub size: [f32; 2],
    /// The markup inside the root.
    content: String,
    /// What can be painted on its own, in drawing order.
    shapes: Vec<Shape>,
}

/// A single shape, or a group that is painted as a whole.
struct Shape {
    /// Its markup, as a part of the drawing's content.
    range: Range<usize>,
    /// The transforms of the groups around it, the outermost first.
    transforms: Vec<Transform>,
}

impl StyledDrawing {
    pub fn to_svg(&self) -> String {
        self.svg_with(&self.content)
    }

    /// The markup and the transforms of each [`Shape`].
    pub fn shapes(&self) -> impl Iterator<Item = (&str, &[Transform])> {
        let shapes = self.shapes.iter();
        shapes.map(|shape| (&self.content[shape.range.clone()], &*shape.transforms))
    }

    /// Like [`Self::to_svg`], but each text with a halo is written twice: only its halo, and then only its letters.
    ///
    /// krilla-svg strokes and fills one letter at a time, so each letter's halo would erase a part of the letter before it.
    pub fn to_svg_with_separate_halos(&self) -> String {
        let mut content = String::new();
        for line in self.content.split_inclusive('\n') {
            match line.strip_prefix("<text") {
                // A `style` overrides the attributes that follow it.
                Some(rest) if rest.contains(" paint-order=\"stroke\"") => {
                    let _ = write!(
                        content,
                        "<text style=\"fill:none\"{rest}<text style=\"stroke:none\"{rest}"
                    );
                }
                _ => content += line,
            }
        }
        self.svg_with(&content)
    }

    /// Returns an SVG of this size with other content.
    pub fn svg_with(&self, content: &str) -> String {
        let [width, height] = self.size;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             role=\"img\">\n{content}</svg>\n"
        )
    }
}

/// Applies the page's style sheets.
pub struct Styler {
    theme: Theme,
    /// Sorted by rising specificity.
    rules: Vec<Rule>,
    /// The computed values of elements, by their path: the tag names and classes from the root down. No rule depends on anything else.
    cache: HashMap<String, Rc<PropertyValues>>,
}

impl Styler {
    pub fn new(theme: Theme) -> Styler {
        let mut rules = parse_rules();
        for rule in &mut rules {
            rule.declarations.retain(|(name, _)| is_supported(name));
        }
        rules.retain(|rule| !rule.declarations.is_empty());
        // A last rule sets the bundled font, and a white background for the light theme.
        let mut declarations = vec![("--font", SANS)];
        declarations.extend((theme == Theme::Light).then_some(("--bg", "#ffffff")));
        let selector = "svg".to_owned();
        rules.push(Rule {
            selector,
            declarations,
        });
        rules.sort_by_cached_key(|rule| {
            Selector::parse(&rule.selector).map(|parsed| parsed.specificity())
        });
        let cache = HashMap::new();
        Styler {
            theme,
            rules,
            cache,
        }
    }

    /// Parses a drawing, and inlines its styles.
    pub fn style(&mut self, drawing: &str) -> Result<StyledDrawing, String> {
        let document = Document::parse(drawing).map_err(|error| error.to_string())?;
        let root = document.root_element();
        let length = |name| root.attribute(name).and_then(|value| value.parse().ok());
        let (no_parent_path, nothing_inherited) = ("", PropertyValues::new());
        let (path, values) = self.compute_values(root, no_parent_path, &nothing_inherited);
        let mut styled = StyledDrawing {
            size: ["width", "height"].map(|name| length(name).unwrap_or_default()),
            content: String::new(),
            shapes: Vec::new(),
        };
        for child in root.children().filter(Node::is_element) {
            self.write(child, &path, &values, &mut styled);
        }
        Ok(styled)
    }

    /// Writes an element and its children, with their computed styles instead of their classes.
    fn write(
        &mut self,
        node: Node,
        parent_path: &str,
        inherited: &PropertyValues,
        styled: &mut StyledDrawing,
    ) {
        let (path, values) = self.compute_values(node, parent_path, inherited);
        if values.get("display").is_some_and(|value| value == "none") {
            return;
        }
        let tag = node.tag_name().name();
        let (start, first_shape) = (styled.content.len(), styled.shapes.len());
        let _ = write!(styled.content, "<{tag}");
        let attributes = node
            .attributes()
            .map(|attribute| (attribute.name(), attribute.value()));
        let kept = attributes.filter(|(name, _)| *name != "class" && !INHERITED.contains(name));
        // Each shape gets the inherited properties itself, so a group needs only its opacity.
        let is_shape = !matches!(tag, "g" | "title");
        let styles = values.iter().map(|(name, value)| (*name, value.as_str()));
        let styles =
            styles.filter(|(name, _)| *name == "opacity" || (is_shape && INHERITED.contains(name)));
        let (mut transform, mut is_plain_group) = (None, tag == "g");
        for (name, value) in kept.chain(styles) {
            let text = escape::markup(portable(name, value));
            let _ = write!(styled.content, " {name}=\"{text}\"");
            match name {
                "transform" => transform = parse_transform(value),
                _ => is_plain_group = false,
            }
        }
        styled.content.push('>');
        match tag {
            "g" => {
                styled.content.push('\n');
                for child in node.children().filter(Node::is_element) {
                    self.write(child, &path, &values, styled);
                }
            }
            _ => styled.content += &escape::markup(node.text().unwrap_or_default()),
        }
        let _ = writeln!(styled.content, "</{tag}>");
        // A group that only moves its shapes need not be painted as a whole.
        if is_plain_group {
            for shape in &mut styled.shapes[first_shape..] {
                shape.transforms.splice(..0, transform);
            }
        } else if tag != "title" {
            styled.shapes.truncate(first_shape);
            styled.shapes.push(Shape {
                range: start..styled.content.len(),
                transforms: Vec::new(),
            });
        }
    }

    /// Returns the path of an element, which is its key in the cache, and its computed values.
    fn compute_values(
        &mut self,
        node: Node,
        parent_path: &str,
        inherited: &PropertyValues,
    ) -> (String, Rc<PropertyValues>) {
        let [class, stroke_width] = ["class", "stroke-width"].map(|name| node.attribute(name));
        let path = format!(
            "{parent_path}>{} {class:?} {stroke_width:?}",
            node.tag_name().name()
        );
        if let Some(values) = self.cache.get(&path) {
            return (path, Rc::clone(values));
        }
        let matches = |rule: &&Rule| {
            Selector::parse(&rule.selector)
                .is_some_and(|selector| selector.matches(&SelectorTarget(node)))
        };
        let matching = self.rules.iter().filter(matches);
        // Any rule is stronger than an attribute. Variables come first, because their names begin with a dash.
        let mut declared =
            PropertyValues::from_iter(stroke_width.map(|width| ("stroke-width", width.to_owned())));
        for (name, value) in matching.flat_map(|rule| &rule.declarations) {
            declared.insert(name, (*value).to_owned());
        }
        let mut values = inherited.clone();
        values.retain(|name, _| !NOT_INHERITED.contains(name));
        // A variable may use another one that comes later, so they are computed twice.
        let variables = declared.iter().filter(|(name, _)| name.starts_with("--"));
        for (name, value) in variables.chain(&declared) {
            if let Some(value) = evaluate(value, &values, self.theme) {
                values.insert(name, value);
            }
        }
        let values = Rc::new(values);
        self.cache.insert(path.clone(), Rc::clone(&values));
        (path, values)
    }
}

fn parse_transform(text: &str) -> Option<Transform> {
    let svgtypes::Transform { a, b, c, d, e, f } = text.parse().ok()?;
    let [a, b, c, d, e, f] = [a, b, c, d, e, f].map(|number| number as f32);
    Some(Transform::from_row(a, b, c, d, e, f))
}

fn is_supported(property: &str) -> bool {
    property.starts_with("--") || INHERITED.contains(&property) || NOT_INHERITED.contains(&property)
}

/// Converts a value so that programs for SVG 1.1 understand it.
fn portable<'a>(property: &str, value: &'a str) -> &'a str {
    match (property, value.parse::<u32>()) {
        ("font-weight", Ok(501..)) => "bold",
        ("font-weight", Ok(_)) => "normal",
        ("fill" | "stroke", _) if value == "transparent" => "none",
        _ => value,
    }
}

/// An element, as selectors see it.
struct SelectorTarget<'a, 'input>(Node<'a, 'input>);

impl Element for SelectorTarget<'_, '_> {
    fn parent_element(&self) -> Option<Self> {
        self.0.parent_element().map(SelectorTarget)
    }

    fn prev_sibling_element(&self) -> Option<Self> {
        None
    }

    fn has_local_name(&self, name: &str) -> bool {
        self.0.tag_name().name() == name
    }

    fn attribute_matches(&self, name: &str, operator: AttributeOperator<'_>) -> bool {
        // A selector asks either for a class, or with `WITHOUT` for its absence.
        let has_class = operator.matches(self.0.attribute("class").unwrap_or_default());
        name == if has_class { "class" } else { WITHOUT }
    }

    fn pseudo_class_matches(&self, _: PseudoClass<'_>) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fonts::Fonts;

    fn styled(theme: Theme, shapes: &str) -> String {
        let drawing = format!("<svg class='scene'>{shapes}</svg>");
        Styler::new(theme).style(&drawing).unwrap().content
    }

    #[test]
    fn a_separate_halo_is_painted_before_all_letters_of_its_text() {
        let drawing = "<svg class='scene' width='99' height='99'><text class='wait' y='20'>waits</text><text y='50'>plain</text></svg>";
        let styled = Styler::new(Theme::Light).style(drawing).unwrap();
        let tree = Fonts::new()
            .lay_out(&styled.to_svg_with_separate_halos())
            .unwrap();
        let paints = tree.root().children().iter().map(|node| {
            let resvg::usvg::Node::Text(text) = node else {
                panic!("{node:?} is no text");
            };
            let span = &text.layouted()[0];
            (span.stroke.is_some(), span.fill.is_some())
        });
        assert_eq!(
            Vec::from_iter(paints),
            [(true, false), (false, true), (false, true)]
        );
    }

    #[test]
    fn every_rule_of_the_page_can_be_read() {
        let colours = ["--hue", "--hue-fill", "--hue-text", "--tone", "--plight"]
            .map(|name| (name, "#000".to_owned()));
        let mut styler = Styler::new(Theme::Dark);
        let root = Document::parse("<svg/>").unwrap();
        let (_, variables) =
            styler.compute_values(root.root_element(), "", &PropertyValues::from(colours));
        assert!(styler.rules.len() > 150);
        for Rule {
            selector,
            declarations,
        } in &styler.rules
        {
            let is_plain = !selector.contains([':', '+', '#']);
            assert!(
                is_plain && Selector::parse(selector).is_some(),
                "{selector}"
            );
            for (name, value) in declarations.iter().filter(|(name, _)| *name != "--shadow") {
                let value = evaluate(value, &variables, Theme::Dark);
                assert!(value.is_some(), "{selector}: {name}");
            }
        }
    }

    #[test]
    fn a_shape_gets_its_colour_from_its_group_and_the_theme() {
        let disc = "<g class='v1'><path class='disc'/></g>";
        assert!(styled(Theme::Light, disc).contains(r##"fill="#a3e0dc" stroke="#17989d""##));
        assert!(styled(Theme::Dark, disc).contains(r##"fill="#aeefee" stroke="#aeefee""##));
    }

    #[test]
    fn the_value_on_a_light_message_has_dark_ink() {
        let chip = "<g class='k-replicate v1'><text>x</text></g>";
        assert!(styled(Theme::Light, chip).contains(r##"fill="#10141a""##));
    }

    #[test]
    fn a_rule_can_ask_for_a_class_to_be_absent() {
        let is_faint = |class| {
            let cell = format!("<g class='down'><rect class='{class}'/></g>");
            styled(Theme::Light, &cell).contains(" opacity=")
        };
        assert!(is_faint("cell") && !is_faint("cell c-discarded"));
    }
}
