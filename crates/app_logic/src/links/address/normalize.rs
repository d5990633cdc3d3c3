//! Rewrites a URL as people type it into the one spelling that the parser reads.
//!
//! `/?Mode=Semi sync&amp;lag=1.5s` becomes `#playground?mode=semi-sync&lag=1500`. What the app writes itself stays as it is,
//! and so does anything unknown, which the parser then reports.
//! A *fragment* is `#route?parameters`, where the *route* names a page or a story. A *part* is one parameter, as `name=value`.

use playground::PlaygroundScene;
use serde_json::Value as Json;
use text::address::{
    Fragment, PLAYGROUND, Page, RESERVED_ROUTES, SHARED_PARAMS, param_error, percent_decode,
    percent_encode,
};

use super::parameters::{FORMAT, MODES, PLAYGROUND_PARAMETERS};
use super::spelling::{folded, join_words, match_name};
use super::{COMMON_PARAMETERS, MAX, notation, selection};

/// The parameters of the pages Practice and Glossary.
const PAGE_PARAMETERS: [&str; 5] = ["q", "chapter", "kind", "version", "review"];
/// The parameters that may be given several times.
const REPEATABLE: [&str; 6] = ["set", "beside", "fault", "fix", "with", "do"];
/// The words that `w` and `r` take in place of a number.
const QUORUM_WORDS: [&str; 2] = ["majority", "all"];
/// Normalizes a URL, given as its query (without the `?`) and its fragment. The app's own parameters move from the query to
/// the fragment. Returns the remaining query and the new fragment.
pub fn normalize(query: &str, fragment: &Fragment) -> (String, Fragment) {
    let typed = fragment.as_str();
    if typed.len() + query.len() > MAX {
        return (query.to_owned(), fragment.clone());
    }
    let (_, typed_parameters) = typed.split_once('?').unwrap_or_default();
    let mut route = fragment.name();
    let mut parts = split_parameters(typed_parameters);
    // In `#playground&mode=sync`, the route looks like a first parameter.
    if route.is_empty()
        && parts.len() > 1
        && !parts[0].contains('=')
        && known_name(parts[0]).is_none()
    {
        route = parts.remove(0);
    }
    route = match_name(route, &RESERVED_ROUTES.map(|(name, _)| name)).unwrap_or(route);
    parts.retain(|part| !is_tracking(part));

    // Split the query into the app's parameters and those of other software.
    let page = Fragment::parse(route).page();
    let is_ours = |part: &&str| {
        // A language or theme in the fragment overrules one in the query: it is newer, since the app writes only the fragment.
        let is_overruled = |name| {
            SHARED_PARAMS.contains(&name)
                && parts.iter().any(|other| known_name(other) == Some(name))
        };
        known_name(part)
            .is_some_and(|name| belongs_to_app(name, value_of(part), page) && !is_overruled(name))
    };
    let (mut app_parameters, mut foreign_parameters): (Vec<&str>, Vec<&str>) =
        split_parameters(query).into_iter().partition(is_ours);
    let has_any = |parts: &[&str], names: &[&str]| {
        let mut known = parts.iter().filter_map(|part| known_name(part));
        known.any(|name| names.contains(&name))
    };
    let sets_up_playground = |parts: &[&str]| {
        has_any(parts, &PLAYGROUND_PARAMETERS) || has_any(parts, &["lanes", "promise"])
    };
    // Sites use `?v=2` to get past a cache. It counts as the link's format version only if the query also sets up the playground.
    let is_version =
        |part: &&str| (1..=FORMAT).any(|format| normalize_parameter(part) == format!("v={format}"));
    if sets_up_playground(&app_parameters)
        && !has_any(&parts, &["v"])
        && let Some(index) = foreign_parameters.iter().position(is_version)
    {
        app_parameters.push(foreign_parameters.remove(index));
    }
    let query = if app_parameters.is_empty() {
        query.to_owned()
    } else {
        foreign_parameters.join("&")
    };

    let parts = Vec::from_iter(
        app_parameters
            .into_iter()
            .chain(parts)
            .map(normalize_parameter),
    );
    if parts.is_empty() {
        return (query, Fragment::parse(route));
    }
    let parts = Vec::from_iter(parts.iter().map(String::as_str));
    // A URL that names neither a route nor a story may still be meant for the playground.
    let implies_playground =
        typed.is_empty() || sets_up_playground(&parts) || parts.contains(&"show=modes");
    if route.is_empty() && implies_playground && !has_any(&parts, &["src", "story"]) {
        route = PLAYGROUND;
    }
    (
        query,
        Fragment::parse(&format!("{route}?{}", parts.join("&"))),
    )
}

/// An error for each parameter that takes one value, but is given several.
pub(crate) fn repetitions(fragment: &Fragment) -> impl Iterator<Item = String> {
    known_names()
        .filter(|name| !REPEATABLE.contains(name))
        .filter_map(|name| {
            let (_, last) = fragment
                .params()
                .filter(|(other, _)| *other == name)
                .skip(1)
                .last()?;
            Some(param_error(
                name,
                last,
                "this parameter is repeated, and only its last value counts",
            ))
        })
}

fn known_names() -> impl Iterator<Item = &'static str> {
    COMMON_PARAMETERS
        .into_iter()
        .chain(PLAYGROUND_PARAMETERS)
        .chain(PAGE_PARAMETERS)
}

/// Splits at `&`, and removes what a copied `&amp;` or a stray `?` leaves at the start of a part.
fn split_parameters(parameters: &str) -> Vec<&str> {
    let parts = parameters.split('&').map(|part| {
        part.trim_start_matches("amp;")
            .trim_start_matches("amp%3B")
            .trim_start_matches('?')
    });
    parts.filter(|part| !part.is_empty()).collect()
}

fn known_name(part: &str) -> Option<&'static str> {
    match_name(part.split('=').next()?, &Vec::from_iter(known_names()))
}

fn value_of(part: &str) -> &str {
    part.split_once('=').unwrap_or_default().1
}

/// Whether a part is a tracking parameter. Mail programs and social networks append these, even to a fragment.
fn is_tracking(part: &str) -> bool {
    ["utm_", "fbclid=", "gclid="]
        .iter()
        .any(|start| part.starts_with(start))
}

/// Whether a query parameter is meant for the app. Other sites use some of the same names, as in `?v=3` or `?src=mail`.
fn belongs_to_app(name: &str, value: &str, page: Option<Page>) -> bool {
    match (name, page) {
        ("theme" | "lang", _)
        | ("q", Some(Page::Glossary))
        | ("story" | "at", Some(Page::Write)) => true,
        ("chapter" | "kind" | "seed" | "version" | "review", Some(Page::Practice)) => true,
        ("v", _) | (_, Some(_)) => false,
        ("w" | "r", _) if match_name(value, &QUORUM_WORDS).is_some() => true,
        ("n" | "w" | "r", _) => folded(value).parse::<u8>().is_ok(),
        ("src", _) => value.ends_with(".json") || value.ends_with(text_form::EXTENSION),
        _ => !PAGE_PARAMETERS.contains(&name),
    }
}

/// The normal form of `name=value`. An unknown parameter stays as it is.
fn normalize_parameter(part: &str) -> String {
    let Some(name) = known_name(part) else {
        return part.to_owned();
    };
    let Some((_, typed)) = part.split_once('=') else {
        return name.to_owned();
    };
    // People type “50% of the reads” into a caption.
    let text = percent_decode(typed).or_else(|_| percent_decode(&typed.replace("%%", "%25%")));
    let normal = text
        .ok()
        .and_then(|text| normalize_value(name, text.trim()));
    match normal.filter(|normal| percent_decode(typed).as_ref() != Ok(normal)) {
        Some(normal) => format!("{name}={}", percent_encode(&normal)),
        None => format!("{name}={typed}"),
    }
}

/// The normal form of a decoded value. `None` if it has none.
pub(super) fn normalize_value(name: &str, text: &str) -> Option<String> {
    let one_of = |all: &[&'static str]| match_name(text, all).map(str::to_owned);
    match name {
        "mode" => one_of(&MODES.map(|(name, _)| name)),
        "whatif" => one_of(&PlaygroundScene::NAMED.map(|(name, _)| name)),
        "view" | "show" | "panel" | "play" | "theme" => {
            one_of(&["modes", "often"]).or_else(|| Some(join_words(text, "-")))
        }
        "preset" | "chapter" | "kind" => Some(join_words(text, "-")),
        "lag" | "at" => milliseconds(text).or_else(|| one_of(&["broken", "key"])),
        "w" | "r" if let Some(quorum) = one_of(&QUORUM_WORDS) => Some(quorum),
        "n" | "w" | "r" | "v" | "seed" => text
            .trim_matches('+')
            .parse::<u64>()
            .ok()
            .map(|number| number.to_string()),
        "lang" => {
            let (language, region) = text.split_at(text.find('-').unwrap_or(text.len()));
            Some(language.to_ascii_lowercase() + region)
        }
        "captions" | "print" => Some(text.to_owned()),
        "knobs" => Some(normalize_names(text, &selection::CONTROLS)),
        "lanes" | "promise" => Some(normalize_names(
            text,
            &selection::LANES.map(|(name, _)| name),
        )),
        "set" | "beside" | "with" | "choices" => {
            let is_json = text.contains(['{', '[', '"']);
            let is_prose = matches!(name, "set" | "beside") && !text.ends_with(')');
            match text.split_once(':') {
                Some((pointer, value)) if is_prose => {
                    Some(format!("{}:{}", pointer.trim(), value.trim()))
                }
                _ => (!is_json).then(|| without_padding(text)),
            }
        }
        "fix" => normalize_items(text, |item| {
            if let Json::String(id) = item {
                *id = join_words(id, "_");
            }
        }),
        "fault" => normalize_items(text, normalize_fault),
        "do" => normalize_items(text, normalize_action),
        _ => None,
    }
}

/// A list with commas, in which each item that spells one of `all` has that spelling. A JSON pointer stays as it is.
fn normalize_names(text: &str, all: &[&'static str]) -> String {
    let items = text.split(',').map(str::trim);
    let spelled = |item| match match_name(item, all) {
        Some(name) if !item.starts_with('/') => name,
        _ => item,
    };
    Vec::from_iter(items.map(spelled)).join(",")
}

/// Converts a duration such as `1.5 s` to a number of milliseconds.
pub(super) fn milliseconds(text: &str) -> Option<String> {
    let unit =
        text.trim_start_matches(|character: char| character.is_ascii_digit() || character == '.');
    let unit_us: u64 = match folded(unit).as_str() {
        "" | "ms" | "msec" | "millisecond" | "milliseconds" => 1_000,
        "s" | "sec" | "secs" | "second" | "seconds" => 1_000_000,
        "min" | "minute" | "minutes" => 60_000_000,
        _ => return None,
    };
    let number = &text[..text.len() - unit.len()];
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    let scaled = [whole, decimals]
        .concat()
        .parse::<u64>()
        .ok()?
        .checked_mul(unit_us)?;
    let divisor = 10_u64.checked_pow(decimals.len() as u32)?;
    (scaled % divisor == 0 && !unit.contains('%'))
        .then(|| super::format_ms(super::SimTime(scaled / divisor)))
}

/// A value in the [`notation`], without the spaces around its punctuation. Quoted text stays as it is.
fn without_padding(text: &str) -> String {
    let (mut tight, mut is_quoted, mut is_escaped) = (String::new(), false, false);
    for character in text.chars() {
        if !is_quoted && "(),:".contains(character) {
            tight.truncate(tight.trim_end().len());
        }
        if is_quoted || !character.is_whitespace() || !tight.ends_with(['(', ')', ',', ':']) {
            tight.push(character);
        }
        is_quoted ^= character == '\'' && !is_escaped;
        is_escaped = is_quoted && character == '!' && !is_escaped;
    }
    tight
}

/// Normalises a value, or each item of a list. Names with commas between them are a list too.
fn normalize_items(text: &str, normalize: fn(&mut Json)) -> Option<String> {
    let text = match text {
        _ if text.starts_with(['{', '[', '"']) => text.to_owned(),
        _ if text.contains(',') && !text.contains(['(', '\'', ':']) => {
            without_padding(&format!("!({text})"))
        }
        _ => without_padding(text),
    };
    let mut value = notation::read(&text).ok()?;
    match &mut value {
        Json::Array(items) => items.iter_mut().for_each(normalize),
        item => normalize(item),
    }
    Some(notation::write(&value))
}

/// Normalises a situation of live traffic, and the time after its `@`.
fn normalize_fault(item: &mut Json) {
    let Json::String(text) = item else { return };
    let (name, time) = text
        .split_once('@')
        .map_or((&**text, None), |(name, time)| (name, Some(time)));
    let name = normalize_value("whatif", name).unwrap_or(name.to_owned());
    *text = match time {
        Some(time) => format!(
            "{name}@{}",
            milliseconds(time.trim()).unwrap_or(time.to_owned())
        ),
        None => name,
    };
}

/// Normalises the fields of a script entry, and the names in those that don't hold the user's data.
fn normalize_action(item: &mut Json) {
    let Json::Object(fields) = item else { return };
    for (field, mut value) in std::mem::take(fields) {
        let field = join_words(&field, "_");
        if field != "say" && field != "read" {
            normalize_participants(&mut value);
        }
        fields.insert(field, value);
    }
}

/// Corrects the case of well-known names, such as `f1` to `F1`.
fn normalize_participants(value: &mut Json) {
    match value {
        Json::Array(items) => items.iter_mut().for_each(normalize_participants),
        Json::String(name) => {
            let stem = name
                .trim_end_matches(|character: char| character.is_ascii_digit() || character == '-');
            let mut known =
                ["L", "F", "leader", "write", "read", "Alice", "Bob", "Carol"].into_iter();
            if let Some(known) = known.find(|known| known.eq_ignore_ascii_case(stem)) {
                name.replace_range(..known.len(), known);
            }
        }
        _ => {}
    }
}
