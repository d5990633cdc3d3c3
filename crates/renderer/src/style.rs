//! Gives each shape of a drawing its look as attributes, as a browser would compute it. Programs for slides and print know
//! neither style sheets nor variables.

use std::collections::HashMap;
use std::fmt::Write;
use std::rc::Rc;

use resvg::usvg::roxmltree::{Document, Node};
use simplecss::{AttributeOperator, Element, PseudoClass, Selector};
use text::escape;

use crate::fonts::SANS;
use crate::sheets::{PropertyValues, Rule, Theme, WITHOUT, computed, rules};

/// The properties that a picture has, besides those of variables. Groups pass all of them on.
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
/// The two that groups don't pass on.
const OWN: [&str; 2] = ["opacity", "display"];

/// A drawing with its looks.
pub struct Styled {
    pub size: [f32; 2],
    /// Its groups, from the bottom up.
    pub layers: Vec<String>,
}

impl Styled {
    pub fn whole(&self) -> String {
        self.with(&self.layers.concat())
    }

    /// An SVG of this size with other content.
    pub fn with(&self, content: &str) -> String {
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
    /// From the weakest to the strongest.
    rules: Vec<Rule>,
    /// The values of elements, by the names and classes from the root down to them. No rule depends on anything else.
    known: HashMap<String, Rc<PropertyValues>>,
}

impl Styler {
    pub fn new(theme: Theme) -> Styler {
        let mut rules = rules();
        for rule in &mut rules {
            rule.declarations.retain(|(name, _)| is_needed(name));
        }
        rules.retain(|rule| !rule.declarations.is_empty());
        let mut declarations = vec![("--font", SANS)];
        declarations.extend((theme == Theme::Light).then_some(("--bg", "#ffffff")));
        let selector = "svg".to_owned();
        rules.push(Rule {
            selector,
            declarations,
        });
        rules.sort_by_cached_key(|rule| Selector::parse(&rule.selector).map(|it| it.specificity()));
        let known = HashMap::new();
        Styler {
            theme,
            rules,
            known,
        }
    }

    pub fn style(&mut self, drawing: &str) -> Result<Styled, String> {
        let document = Document::parse(drawing).map_err(|error| error.to_string())?;
        let root = document.root_element();
        let length = |name| root.attribute(name).and_then(|it| it.parse().ok());
        let (path, values) = self.values(root, "", &PropertyValues::new());
        let layers = root.children().filter(Node::is_element).map(|layer| {
            let mut out = String::new();
            self.write(layer, &path, &values, &mut out);
            out
        });
        Ok(Styled {
            layers: layers.collect(),
            size: ["width", "height"].map(|name| length(name).unwrap_or_default()),
        })
    }

    fn write(&mut self, node: Node, around: &str, inherited: &PropertyValues, out: &mut String) {
        let (path, values) = self.values(node, around, inherited);
        if values.get("display").is_some_and(|it| it == "none") {
            return;
        }
        let name = node.tag_name().name();
        let _ = write!(out, "<{name}");
        let own = node.attributes().map(|it| (it.name(), it.value()));
        let own = own.filter(|(name, _)| *name != "class" && !INHERITED.contains(name));
        let looks = values.iter().map(|(name, value)| (*name, value.as_str()));
        let looks = looks.filter(|(look, _)| {
            *look == "opacity" || !matches!(name, "g" | "title") && INHERITED.contains(look)
        });
        for (name, value) in own.chain(looks) {
            let _ = write!(out, " {name}=\"{}\"", escape::markup(portable(name, value)));
        }
        out.push('>');
        match name {
            "g" => {
                out.push('\n');
                for child in node.children().filter(Node::is_element) {
                    self.write(child, &path, &values, out);
                }
            }
            _ => *out += &escape::markup(node.text().unwrap_or_default()),
        }
        let _ = writeln!(out, "</{name}>");
    }

    /// The path of an element, and its values.
    fn values(
        &mut self,
        node: Node,
        around: &str,
        inherited: &PropertyValues,
    ) -> (String, Rc<PropertyValues>) {
        let [class, line] = ["class", "stroke-width"].map(|name| node.attribute(name));
        let path = format!("{around}>{} {class:?} {line:?}", node.tag_name().name());
        if let Some(values) = self.known.get(&path) {
            return (path, Rc::clone(values));
        }
        let matches = |rule: &&Rule| {
            Selector::parse(&rule.selector).is_some_and(|it| it.matches(&Matched(node)))
        };
        let matching = self.rules.iter().filter(matches);
        // Any rule is stronger than an attribute. Variables come first, because their names begin with a dash.
        let mut declared =
            PropertyValues::from_iter(line.map(|width| ("stroke-width", width.to_owned())));
        for (name, value) in matching.flat_map(|rule| &rule.declarations) {
            declared.insert(name, (*value).to_owned());
        }
        let mut values = inherited.clone();
        values.retain(|name, _| !OWN.contains(name));
        // A variable may use another one that comes later, so they are computed twice.
        let variables = declared.iter().filter(|(name, _)| name.starts_with("--"));
        for (name, value) in variables.chain(&declared) {
            if let Some(value) = computed(value, &values, self.theme) {
                values.insert(name, value);
            }
        }
        let values = Rc::new(values);
        self.known.insert(path.clone(), Rc::clone(&values));
        (path, values)
    }
}

fn is_needed(property: &str) -> bool {
    property.starts_with("--") || INHERITED.contains(&property) || OWN.contains(&property)
}

/// A value as programs for SVG 1.1 understand it.
fn portable<'a>(property: &str, value: &'a str) -> &'a str {
    match (property, value.parse::<u32>()) {
        ("font-weight", Ok(501..)) => "bold",
        ("font-weight", Ok(_)) => "normal",
        ("fill" | "stroke", _) if value == "transparent" => "none",
        _ => value,
    }
}

/// An element, as selectors see it.
struct Matched<'a, 'input>(Node<'a, 'input>);

impl Element for Matched<'_, '_> {
    fn parent_element(&self) -> Option<Self> {
        self.0.parent_element().map(Matched)
    }

    fn prev_sibling_element(&self) -> Option<Self> {
        None
    }

    fn has_local_name(&self, name: &str) -> bool {
        self.0.tag_name().name() == name
    }

    fn attribute_matches(&self, name: &str, operator: AttributeOperator<'_>) -> bool {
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

    fn styled(theme: Theme, shapes: &str) -> String {
        let drawing = format!("<svg class='scene'>{shapes}</svg>");
        Styler::new(theme).style(&drawing).unwrap().layers.concat()
    }

    #[test]
    fn every_rule_of_the_page_can_be_read() {
        let colours = ["--hue", "--hue-fill", "--hue-text", "--tone", "--plight"]
            .map(|name| (name, "#000".to_owned()));
        let mut styler = Styler::new(Theme::Dark);
        let root = Document::parse("<svg/>").unwrap();
        let (_, variables) = styler.values(root.root_element(), "", &PropertyValues::from(colours));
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
                let value = computed(value, &variables, Theme::Dark);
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
