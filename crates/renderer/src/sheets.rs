//! Reads the page's style sheets, as far as a picture needs them.
//!
//! `resvg` knows only CSS 2. So this spells out `:is()`, and computes `var()`, `light-dark()` and `color-mix()`. Rules in
//! `@media` and those for the pointer and the keyboard are left out. A test fails if any other rule can't be read.

use std::collections::BTreeMap;

/// In the order of the page.
const SHEETS: [&str; 4] = [
    include_str!("../../../web/styles/tokens.css"),
    include_str!("../../../web/styles/stage.css"),
    include_str!("../../../web/styles/traffic.css"),
    include_str!("../../../web/styles/diagram.css"),
];

/// A picture is never in these states.
const STATES: [&str; 5] = [":hover", ":focus", ":disabled", "::", "[data-theme"];

/// The attribute that stands for `:not(.name)`: `[without~=name]`. Both count the same in the cascade.
pub const WITHOUT: &str = "without";

/// The colours of a picture.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Theme {
    /// Those of the light page, on white, as slides and paper have it.
    #[default]
    Light,
    /// Those of the dark page.
    Dark,
}

/// Properties with their values.
pub type PropertyValues = BTreeMap<&'static str, String>;

/// A rule with one selector of CSS 2.
pub struct Rule {
    pub selector: String,
    pub declarations: Vec<(&'static str, &'static str)>,
}

/// All rules, in the order in which they are written.
pub fn rules() -> Vec<Rule> {
    let mut rules = Vec::new();
    for sheet in SHEETS {
        for rule in divided(sheet, '}') {
            let Some((selectors, body)) = uncommented(rule).split_once('{') else {
                continue;
            };
            let declarations = divided(body, ';').filter_map(|it| uncommented(it).split_once(':'));
            let declarations: Vec<_> = declarations
                .map(|(name, value)| (name, value.trim()))
                .collect();
            let is_meant = |it: &&str| {
                !selectors.starts_with('@') && !STATES.iter().any(|state| it.contains(state))
            };
            for selector in divided(selectors, ',').filter(is_meant).flat_map(spelt_out) {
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

/// The selectors of CSS 2 that together match the same.
fn spelt_out(selector: &str) -> Vec<String> {
    if let Some((before, names, after)) = call(selector, ":is(") {
        let each = divided(names, ',').map(|name| format!("{before}{name}{after}"));
        return each.flat_map(|it| spelt_out(&it)).collect();
    }
    match call(selector, ":not(.") {
        Some((before, name, after)) => spelt_out(&format!("{before}[{WITHOUT}~={name}]{after}")),
        None => vec![selector.replace(":root", "svg")],
    }
}

/// A value without functions. `None` if it needs a variable that is not set.
pub fn computed(value: &str, variables: &PropertyValues, theme: Theme) -> Option<String> {
    let inner = |value: &str| computed(value, variables, theme);
    let Some((function, arguments)) = value.strip_suffix(')').and_then(|it| it.split_once('('))
    else {
        return Some(value.to_owned());
    };
    let arguments: Vec<&str> = divided(arguments, ',').collect();
    match (function, &arguments[..]) {
        ("var", [name, otherwise @ ..]) => variables
            .get(name)
            .cloned()
            .or_else(|| inner(otherwise.first()?)),
        ("light-dark", [light, dark]) => inner(if theme == Theme::Dark { dark } else { light }),
        ("color-mix", ["in srgb", first, second]) => {
            let (first, percent) = first.strip_suffix('%')?.rsplit_once(' ')?;
            let share = percent.parse::<f32>().ok()? / 100.0;
            let pairs = channels(&inner(first)?)?
                .into_iter()
                .zip(channels(&inner(second)?)?);
            let mixed =
                pairs.map(|(one, other)| (one * share + other * (1.0 - share)).round() as u8);
            Some(mixed.fold("#".to_owned(), |all, it| format!("{all}{it:02x}")))
        }
        _ => None,
    }
}

/// Red, green and blue of `#rgb` or `#rrggbb`.
fn channels(colour: &str) -> Option<[f32; 3]> {
    let digits = colour.strip_prefix('#')?;
    let all = u32::from_str_radix(digits, 16).ok()?;
    match digits.len() {
        3 => Some([8, 4, 0].map(|shift| ((all >> shift & 0xf) * 0x11) as f32)),
        6 => Some([16, 8, 0].map(|shift| (all >> shift & 0xff) as f32)),
        _ => None,
    }
}

/// What stands before a function, in it and after it.
fn call<'a>(text: &'a str, opening: &str) -> Option<(&'a str, &'a str, &'a str)> {
    let (before, rest) = text.split_once(opening)?;
    let within = divided(rest, ')').next()?;
    Some((before, within, rest.get(within.len() + 1..)?))
}

/// A text without the comments at its start.
fn uncommented(mut text: &str) -> &str {
    while let Some((_, rest)) = text.strip_prefix("/*").and_then(|it| it.split_once("*/")) {
        text = rest.trim_start();
    }
    text
}

/// The parts between the marks that are in no bracket and no comment. A closing bracket can be such a mark.
fn divided(text: &str, mark: char) -> impl Iterator<Item = &str> {
    let (mut depth, mut is_comment, mut last) = (0, false, ' ');
    let parts = text.split(move |next| {
        match (std::mem::replace(&mut last, next), next) {
            ('/', '*') => is_comment = true,
            ('*', '/') => is_comment = false,
            _ if is_comment => {}
            (_, '(' | '{') => depth += 1,
            (_, ')' | '}') => depth -= 1,
            _ => {}
        }
        // The bracket that closes a function was opened before its arguments.
        next == mark && !is_comment && depth == if mark == ')' { -1 } else { 0 }
    });
    parts.map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn newer_selectors_become_those_of_css_2() {
        assert_eq!(
            spelt_out(".a :is(.b, .c:not(.d)) :is(.e)"),
            [".a .b .e", ".a .c[without~=d] .e"]
        );
    }

    #[test]
    fn functions_are_computed() {
        let variables = PropertyValues::from([("--hue", "#0000ff".to_owned())]);
        let of = |value| computed(value, &variables, Theme::Dark);
        assert_eq!(of("var(--tone, var(--hue))").unwrap(), "#0000ff");
        assert_eq!(of("light-dark(#111, #222)").unwrap(), "#222");
        assert_eq!(
            of("color-mix(in srgb, var(--hue) 60%, #fff)").unwrap(),
            "#6666ff"
        );
        assert_eq!(of("var(--tone)"), None);
    }
}
