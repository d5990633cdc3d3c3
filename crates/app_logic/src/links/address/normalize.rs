//! Rewrites a URL as people type it into the one spelling that the parser reads.
//!
//! `/?Mode=Semi sync&amp;lag=1.5s` becomes `#playground?mode=semi-sync&lag=1500`. What the app writes itself stays as it is,
//! and so does anything unknown, which the parser then reports.

use ::playground::PlaygroundScene;
use serde_json::Value as Json;
use text::address::{Fragment, PLACES, PLAYGROUND, Page, SHARED_PARTS, decoded, encoded, refusal};

use super::{MAX, PARTS, notation, playground, selection};

/// The parameters of Practice and the glossary.
const PAGE_PARAMETERS: [&str; 5] = ["q", "chapter", "kind", "version", "review"];
/// The parameters that may be given several times.
const LISTS: [&str; 6] = ["set", "beside", "fault", "fix", "with", "do"];
/// The words that `w` and `r` take in place of a number.
const QUORUMS: [&str; 2] = ["majority", "all"];
/// The screen's and the text form's words, [`folded`], for names and values that a URL spells differently.
const ALIASES: [(&str, &str); 21] = [
    ("copies", "n"),
    ("copiesn", "n"),
    ("writew", "w"),
    ("readr", "r"),
    ("asynchronous", "async"),
    ("semisynchronous", "semi-sync"),
    ("synchronous", "sync"),
    ("quorum", "majority"),
    ("theleadercrashes", "leader-crashes"),
    ("aleadercrashes", "leader-crashes"),
    ("acopylosesitsdisk", "leader-crashes"),
    ("afollowerisdown", "follower-down"),
    ("acopyisdown", "follower-down"),
    ("onepayment", "nothing-fails"),
    ("thenetworksplits", "network-splits"),
    ("twopayatonce", "two-pay"),
    ("bobreadstwice", "two-reads"),
    ("carolreadsachat", "chat"),
    ("livetraffic", "live"),
    ("allmodes", "modes"),
    ("howoften", "often"),
];

/// The normal form of a URL: the query that remains, without its `?`, and the fragment. Our parameters move from the query
/// to the fragment.
pub fn normalize(query: &str, fragment: &Fragment) -> (String, Fragment) {
    let typed = fragment.as_str();
    if typed.len() + query.len() > MAX {
        return (query.to_owned(), fragment.clone());
    }
    let (mut route, mut parts) = (
        fragment.name(),
        split(typed.split_once('?').unwrap_or_default().1),
    );
    // In `#playground&mode=sync`, the route looks like a first parameter.
    if route.is_empty()
        && parts.len() > 1
        && !parts[0].contains('=')
        && known_name(parts[0]).is_none()
    {
        route = parts.remove(0);
    }
    route = among(route, &PLACES.map(|(name, _)| name)).unwrap_or(route);
    parts.retain(|part| !is_tracking(part));

    let page = Fragment::read(route).page();
    let is_ours = |part: &&str| {
        // The app rewrites only the fragment, so a language or theme there is the newer one.
        let is_overruled = |name| {
            SHARED_PARTS.contains(&name) && parts.iter().any(|own| known_name(own) == Some(name))
        };
        known_name(part)
            .is_some_and(|name| belongs_to_app(name, value_of(part), page) && !is_overruled(name))
    };
    let (mut moved, mut foreign): (Vec<&str>, Vec<&str>) =
        split(query).into_iter().partition(is_ours);
    let has = |parts: &[&str], names: &[&str]| {
        let mut known = parts.iter().filter_map(|part| known_name(part));
        known.any(|name| names.contains(&name))
    };
    // Sites use `?v=2` to get past a cache. Beside the playground's own parameters, it is one of them.
    let sets_up_playground =
        |parts: &[&str]| has(parts, &playground::PARTS) || has(parts, &["lanes", "promise"]);
    let is_version = |part: &&str| {
        (1..=playground::FORMAT).any(|format| parameter(part) == format!("v={format}"))
    };
    if sets_up_playground(&moved)
        && !has(&parts, &["v"])
        && let Some(index) = foreign.iter().position(is_version)
    {
        moved.push(foreign.remove(index));
    }
    let query = if moved.is_empty() {
        query.to_owned()
    } else {
        foreign.join("&")
    };

    let parts = Vec::from_iter(moved.into_iter().chain(parts).map(parameter));
    if parts.is_empty() {
        return (query, Fragment::read(route));
    }
    let parts = Vec::from_iter(parts.iter().map(String::as_str));
    let implies_playground =
        typed.is_empty() || sets_up_playground(&parts) || parts.contains(&"show=modes");
    if route.is_empty() && implies_playground && !has(&parts, &["src", "story"]) {
        route = PLAYGROUND;
    }
    (
        query,
        Fragment::read(&format!("{route}?{}", parts.join("&"))),
    )
}

/// An error for each parameter that takes one value, but is given several.
pub(crate) fn repetitions(fragment: &Fragment) -> impl Iterator<Item = String> {
    names()
        .filter(|name| !LISTS.contains(name))
        .filter_map(|name| {
            let (_, last) = fragment
                .parts()
                .filter(|(own, _)| *own == name)
                .skip(1)
                .last()?;
            Some(refusal(
                name,
                last,
                "this parameter is repeated, and only its last value counts",
            ))
        })
}

fn names() -> impl Iterator<Item = &'static str> {
    PARTS
        .into_iter()
        .chain(playground::PARTS)
        .chain(PAGE_PARAMETERS)
}

fn split(parameters: &str) -> Vec<&str> {
    let parts = parameters.split('&').map(|part| {
        part.trim_start_matches("amp;")
            .trim_start_matches("amp%3B")
            .trim_start_matches('?')
    });
    parts.filter(|part| !part.is_empty()).collect()
}

fn known_name(part: &str) -> Option<&'static str> {
    among(part.split('=').next()?, &Vec::from_iter(names()))
}

fn value_of(part: &str) -> &str {
    part.split_once('=').unwrap_or_default().1
}

/// Mail programs and social networks append these, even to a fragment.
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
        ("w" | "r", _) if among(value, &QUORUMS).is_some() => true,
        ("n" | "w" | "r", _) => folded(value).parse::<u8>().is_ok(),
        ("src", _) => value.ends_with(".json") || value.ends_with(text_form::EXTENSION),
        _ => !PAGE_PARAMETERS.contains(&name),
    }
}

fn parameter(part: &str) -> String {
    let Some(name) = known_name(part) else {
        return part.to_owned();
    };
    let Some((_, typed)) = part.split_once('=') else {
        return name.to_owned();
    };
    // People type “50% of the reads” into a caption.
    let text = decoded(typed).or_else(|_| decoded(&typed.replace("%%", "%25%")));
    let normal = text.ok().and_then(|text| value(name, text.trim()));
    match normal.filter(|normal| decoded(typed).as_ref() != Ok(normal)) {
        Some(normal) => format!("{name}={}", encoded(&normal)),
        None => format!("{name}={typed}"),
    }
}

/// The normal form of a decoded value. `None` if it has none.
pub(super) fn value(name: &str, text: &str) -> Option<String> {
    let one_of = |all: &[&'static str]| among(text, all).map(str::to_owned);
    match name {
        "mode" => one_of(&playground::MODES.map(|(name, _)| name)),
        "whatif" => one_of(&PlaygroundScene::NAMED.map(|(name, _)| name)),
        "view" | "show" | "panel" | "play" | "theme" => {
            one_of(&["modes", "often"]).or_else(|| Some(joined(text, "-")))
        }
        "preset" | "chapter" | "kind" => Some(joined(text, "-")),
        "lag" | "at" => milliseconds(text).or_else(|| one_of(&["broken", "key"])),
        "w" | "r" if let Some(quorum) = one_of(&QUORUMS) => Some(quorum),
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
        "knobs" => Some(each_name(text, &selection::CONTROLS)),
        "lanes" | "promise" => Some(each_name(text, &selection::LANES.map(|(name, _)| name))),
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
        "fix" => each_item(text, |item| {
            if let Json::String(id) = item {
                *id = joined(id, "_");
            }
        }),
        "fault" => each_item(text, fault),
        "do" => each_item(text, action),
        _ => None,
    }
}

/// A list with commas, in which each item that spells one of `all` has that spelling. A JSON pointer stays as it is.
fn each_name(text: &str, all: &[&'static str]) -> String {
    let items = text.split(',').map(str::trim);
    let spelled = |item| {
        among(item, all)
            .filter(|_| !item.starts_with('/'))
            .unwrap_or(item)
    };
    Vec::from_iter(items.map(spelled)).join(",")
}

/// Only the letters and digits of a text, in lower case.
fn folded(text: &str) -> String {
    joined(&decoded(text).unwrap_or_default(), "")
}

/// The words of a text in lower case, with `separator` between them.
fn joined(text: &str, separator: &str) -> String {
    let words = text.split(|sign: char| sign.is_whitespace() || "+-_,/‐‑–—".contains(sign));
    Vec::from_iter(words.filter(|word| !word.is_empty()))
        .join(separator)
        .to_ascii_lowercase()
}

/// The one of `all` that a text spells.
pub(super) fn among(text: &str, all: &[&'static str]) -> Option<&'static str> {
    let text = folded(text);
    let is_meant = |name: &&str| {
        name.bytes().filter(|byte| *byte != b'-').eq(text.bytes())
            || ALIASES.contains(&(&text, name))
    };
    all.iter().copied().find(is_meant)
}

/// A duration such as `1.5 s`, in milliseconds.
pub(super) fn milliseconds(text: &str) -> Option<String> {
    let unit = text.trim_start_matches(|sign: char| sign.is_ascii_digit() || sign == '.');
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
        .then(|| super::in_ms(super::SimTime(scaled / divisor)))
}

/// A value in the [`notation`], without the spaces around its punctuation. Quoted text stays as it is.
fn without_padding(text: &str) -> String {
    let (mut tight, mut is_quoted, mut is_escaped) = (String::new(), false, false);
    for sign in text.chars() {
        if !is_quoted && "(),:".contains(sign) {
            tight.truncate(tight.trim_end().len());
        }
        if is_quoted || !sign.is_whitespace() || !tight.ends_with(['(', ')', ',', ':']) {
            tight.push(sign);
        }
        is_quoted ^= sign == '\'' && !is_escaped;
        is_escaped = is_quoted && sign == '!' && !is_escaped;
    }
    tight
}

/// Normalises a value, or each item of a list. Names with commas between them are a list too.
fn each_item(text: &str, normalize: fn(&mut Json)) -> Option<String> {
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
fn fault(item: &mut Json) {
    let Json::String(text) = item else { return };
    let (name, time) = text
        .split_once('@')
        .map_or((&**text, None), |(name, time)| (name, Some(time)));
    let name = value("whatif", name).unwrap_or(name.to_owned());
    *text = match time {
        Some(time) => format!(
            "{name}@{}",
            milliseconds(time.trim()).unwrap_or(time.to_owned())
        ),
        None => name,
    };
}

/// Normalises the fields of a script entry, and the names in those that don't hold the user's data.
fn action(item: &mut Json) {
    let Json::Object(fields) = item else { return };
    for (field, mut value) in std::mem::take(fields) {
        let field = joined(&field, "_");
        if field != "say" && field != "read" {
            participants(&mut value);
        }
        fields.insert(field, value);
    }
}

fn participants(value: &mut Json) {
    match value {
        Json::Array(items) => items.iter_mut().for_each(participants),
        Json::String(name) => {
            let stem = name.trim_end_matches(|sign: char| sign.is_ascii_digit() || sign == '-');
            let mut known =
                ["L", "F", "leader", "write", "read", "Alice", "Bob", "Carol"].into_iter();
            if let Some(known) = known.find(|known| known.eq_ignore_ascii_case(stem)) {
                name.replace_range(..known.len(), known);
            }
        }
        _ => {}
    }
}
