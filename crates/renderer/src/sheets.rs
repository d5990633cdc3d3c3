//! A minimal parser for the page's CSS style sheets, as far as an exported picture needs them.
//!
//! `resvg` knows only CSS 2. So this expands `:is()`, and computes `var()`, `light-dark()` and `color-mix()`. Rules in
//! `@media` and those for the pointer and the keyboard are left out. A test fails if any other rule can't be read.

use std::collections::BTreeMap;

/// The style sheets, in the order in which the page loads them.
const SHEETS: [&str; 4] = [
    include_str!("../../../web/styles/tokens.css"),
    include_str!("../../../web/styles/stage.css"),
    include_str!("../../../web/styles/traffic.css"),
    include_str!("../../../web/styles/diagram.css"),
];

/// A selector with one of these never matches in a picture.
const IGNORED_SELECTORS: [&str; 5] = [":hover", ":focus", ":disabled", "::", "[data-theme"];

/// The made-up attribute that replaces `:not(.name)`, as `[without~=name]`. Both have the same specificity.
pub const WITHOUT: &str = "without";

/// The colours of a picture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// The colours of the light page, on white, as slides and paper have it.
    #[default]
    Light,
    /// The colours of the dark page.
    Dark,
}

/// CSS properties and variables, with their values.
pub type PropertyValues = BTreeMap<&'static str, String>;

/// A rule with one selector of CSS 2.
pub struct Rule {
    pub selector: String,
    pub declarations: Vec<(&'static str, &'static str)>,
}

/// Returns the rules of all sheets, in the order in which they are written.
pub fn parse_rules() -> Vec<Rule> {
    let mut rules = Vec::new();
    for sheet in SHEETS {
        for rule in split_top_level(sheet, '}') {
            let Some((selectors, body)) = skip_comments(rule).split_once('{') else {
                continue;
            };
            let declarations =
                split_top_level(body, ';').filter_map(|line| skip_comments(line).split_once(':'));
            let declarations: Vec<_> = declarations
                .map(|(name, value)| (name, value.trim()))
                .collect();
            let applies = |selector: &&str| {
                !selectors.starts_with('@')
                    && !IGNORED_SELECTORS
                        .iter()
                        .any(|state| selector.contains(state))
            };
            for selector in split_top_level(selectors, ',')
                .filter(applies)
                .flat_map(to_css2)
            {
                let declarations = declarations.clone();
                rules.push(Rule {
                    selector,
                    declarations,
                });
            }
        }
    }
    rules
}

/// Rewrites a selector as CSS 2 selectors that together match the same elements.
fn to_css2(selector: &str) -> Vec<String> {
    if let Some((before, names, after)) = split_call(selector, ":is(") {
        let variants = split_top_level(names, ',').map(|name| format!("{before}{name}{after}"));
        return variants.flat_map(|variant| to_css2(&variant)).collect();
    }
    match split_call(selector, ":not(.") {
        Some((before, name, after)) => to_css2(&format!("{before}[{WITHOUT}~={name}]{after}")),
        None => vec![selector.replace(":root", "svg")],
    }
}

/// Evaluates the functions in a value. Returns `None` for an unknown function, or if it needs a variable that is not set.
pub fn evaluate(value: &str, variables: &PropertyValues, theme: Theme) -> Option<String> {
    let eval = |value: &str| evaluate(value, variables, theme);
    let Some((function, arguments)) = value
        .strip_suffix(')')
        .and_then(|open| open.split_once('('))
    else {
        return Some(value.to_owned());
    };
    let arguments: Vec<&str> = split_top_level(arguments, ',').collect();
    match (function, &arguments[..]) {
        ("var", [name, fallback @ ..]) => variables
            .get(name)
            .cloned()
            .or_else(|| eval(fallback.first()?)),
        ("light-dark", [light, dark]) => eval(if theme == Theme::Dark { dark } else { light }),
        // As in `color-mix(in srgb, var(--a) 30%, var(--b))`.
        ("color-mix", ["in srgb", first, second]) => {
            let (first, percent) = first.strip_suffix('%')?.rsplit_once(' ')?;
            let share = percent.parse::<f32>().ok()? / 100.0;
            let pairs = parse_rgb(&eval(first)?)?
                .into_iter()
                .zip(parse_rgb(&eval(second)?)?);
            let mixed = pairs.map(|(a, b)| (a * share + b * (1.0 - share)).round() as u8);
            Some(mixed.fold("#".to_owned(), |hex, channel| format!("{hex}{channel:02x}")))
        }
        _ => None,
    }
}

/// Parses `#rgb` or `#rrggbb` into red, green and blue.
fn parse_rgb(colour: &str) -> Option<[f32; 3]> {
    let digits = colour.strip_prefix('#')?;
    let bits = u32::from_str_radix(digits, 16).ok()?;
    match digits.len() {
        // A single digit stands for two equal ones: `f` is `ff`.
        3 => Some([8, 4, 0].map(|shift| ((bits >> shift & 0xf) * 0x11) as f32)),
        6 => Some([16, 8, 0].map(|shift| (bits >> shift & 0xff) as f32)),
        _ => None,
    }
}

/// Splits a text at the first call that begins with `opening`: into the text before it, its arguments, and the text after it.
fn split_call<'a>(text: &'a str, opening: &str) -> Option<(&'a str, &'a str, &'a str)> {
    let (before, rest) = text.split_once(opening)?;
    let arguments = split_top_level(rest, ')').next()?;
    Some((before, arguments, rest.get(arguments.len() + 1..)?))
}

fn skip_comments(mut text: &str) -> &str {
    while let Some((_, rest)) = text
        .strip_prefix("/*")
        .and_then(|comment| comment.split_once("*/"))
    {
        text = rest.trim_start();
    }
    text
}

/// Splits a text at each `separator` outside brackets and comments, and trims the parts. A closing bracket can be the separator.
fn split_top_level(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let (mut depth, mut is_comment, mut previous) = (0, false, ' ');
    let parts = text.split(move |next| {
        match (std::mem::replace(&mut previous, next), next) {
            ('/', '*') => is_comment = true,
            ('*', '/') => is_comment = false,
            _ if is_comment => {}
            (_, '(' | '{') => depth += 1,
            (_, ')' | '}') => depth -= 1,
            _ => {}
        }
        // To split at `)`, the text starts inside a call, so the bracket that closes it takes the depth to -1.
        let top_level = if separator == ')' { -1 } else { 0 };
        next == separator && !is_comment && depth == top_level
    });
    parts.map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn newer_selectors_become_those_of_css_2() {
        assert_eq!(
            to_css2(".a :is(.b, .c:not(.d)) :is(.e)"),
            [".a .b .e", ".a .c[without~=d] .e"]
        );
    }

    #[test]
    fn functions_are_computed() {
        let variables = PropertyValues::from([("--hue", "#0000ff".to_owned())]);
        let value_of = |value| evaluate(value, &variables, Theme::Dark);
        assert_eq!(value_of("var(--tone, var(--hue))").unwrap(), "#0000ff");
        assert_eq!(value_of("light-dark(#111, #222)").unwrap(), "#222");
        assert_eq!(
            value_of("color-mix(in srgb, var(--hue) 60%, #fff)").unwrap(),
            "#6666ff"
        );
        assert_eq!(value_of("var(--tone)"), None);
    }
}
