//! Parses the web app's URL fragments: the part after the `#`.
//!
//! A fragment names a route, and may have query parameters: `practice?chapter=lag&lang=es`. All routes take the parameters
//! `lang` and `theme`. The others belong to the route, and only the route knows what their values mean.

use std::fmt;

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};

/// The name of the playground's route.
pub const PLAYGROUND: &str = "playground";
/// The prefix of a fragment that names an example history.
pub const HISTORY_EXAMPLE: &str = "history=";
/// The parameters that every route takes.
pub const SHARED_PARAMS: [&str; 2] = ["theme", "lang"];

/// The routes with a reserved name, which no story (a hand-written scenario) can have.
pub const RESERVED_ROUTES: [(&str, SiteRoute); 8] = [
    (PLAYGROUND, SiteRoute::Playground),
    ("compare", SiteRoute::Compare),
    ("puzzles", SiteRoute::Puzzles),
    Page::Write.route_entry(),
    Page::Practice.route_entry(),
    Page::History.route_entry(),
    Page::Glossary.route_entry(),
    Page::Limits.route_entry(),
];

/// Where a fragment leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SiteRoute {
    /// The playground, which is also the home page.
    Playground,
    /// Real systems under the same conditions.
    Compare,
    /// The first puzzle that the visitor has not solved.
    Puzzles,
    /// A page that is not a run.
    Page(Page),
    /// A story. If the fragment has no name, its parameters may say which.
    Story,
}

/// A page that shows no simulation run. The open run waits meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// What the simulation leaves out.
    Limits,
    /// Checks a history of operations for consistency.
    History,
    /// What the words mean.
    Glossary,
    /// Generated practice questions.
    Practice,
    /// An editor for a scenario in text form.
    Write,
}

impl Page {
    /// The page's name in a fragment, which is also the id of its HTML element.
    pub const fn name(self) -> &'static str {
        match self {
            Page::Limits => "limits",
            Page::History => "history",
            Page::Glossary => "glossary",
            Page::Practice => "practice",
            Page::Write => "write",
        }
    }

    const fn route_entry(self) -> (&'static str, SiteRoute) {
        (self.name(), SiteRoute::Page(self))
    }
}

/// The colour scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// Dark on light.
    Light,
    /// Light on dark.
    Dark,
}

impl Theme {
    /// The value of the parameter `theme`.
    pub fn name(self) -> &'static str {
        match self {
            Theme::Light => "light",
            Theme::Dark => "dark",
        }
    }
}

/// The values of the [`SHARED_PARAMS`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SharedParams {
    /// Overrides the colour scheme of the visitor's system.
    pub theme: Option<Theme>,
    /// A language tag that overrides the visitor's and the story's language.
    pub language: Option<String>,
}

/// A URL fragment without its `#`. It keeps each parameter as it was written, even one that its route will reject.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fragment(String);

impl Fragment {
    /// Parses the text after the `#`.
    pub fn parse(text: &str) -> Self {
        // Parameters without a route may lack the `?` too, as in `#mode=sync`.
        if text.contains('=') && !text.contains('?') && !text.starts_with(HISTORY_EXAMPLE) {
            return Fragment(format!("?{text}"));
        }
        Fragment(text.to_owned())
    }

    /// Parses a browser's `location.hash`. A trailing full stop is dropped, since mail programs take it from the sentence around a
    /// link. It stays if the last parameter contains a `%`, as an encoded sentence does.
    pub fn from_hash(hash: &str) -> Self {
        let text = hash.strip_prefix('#').unwrap_or(hash);
        let last_param = &text[text.rfind('&').unwrap_or_default()..];
        match text.strip_suffix('.') {
            Some(trimmed) if !last_param.contains('%') => Fragment::parse(trimmed),
            _ => Fragment::parse(text),
        }
    }

    /// The fragment as it is written.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether this is the fragment of the home page.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The text before the parameters, still percent-encoded.
    pub fn name(&self) -> &str {
        self.0.split_once('?').map_or(&self.0, |(name, _)| name)
    }

    /// Where the fragment leads.
    pub fn route(&self) -> SiteRoute {
        if self.is_empty() {
            return SiteRoute::Playground;
        }
        if self.history_example().is_some() {
            return SiteRoute::Page(Page::History);
        }
        let named = RESERVED_ROUTES
            .iter()
            .find(|(name, _)| *name == self.name());
        named.map_or(SiteRoute::Story, |(_, route)| *route)
    }

    /// The page that the fragment leads to, unless it leads to a run.
    pub fn page(&self) -> Option<Page> {
        match self.route() {
            SiteRoute::Page(page) => Some(page),
            _ => None,
        }
    }

    /// The name of the example history that the fragment asks for.
    pub fn history_example(&self) -> Option<&str> {
        self.name().strip_prefix(HISTORY_EXAMPLE)
    }

    /// The name and the value of each parameter, in order, and still percent-encoded.
    pub fn params(&self) -> impl Iterator<Item = (&str, &str)> {
        self.raw_params().map(name_and_value)
    }

    /// The parameters without the shared ones.
    pub fn route_params(&self) -> impl Iterator<Item = (&str, &str)> {
        self.params()
            .filter(|(name, _)| !SHARED_PARAMS.contains(name))
    }

    /// Whether there are parameters besides the shared ones.
    pub fn has_route_params(&self) -> bool {
        self.route_params().next().is_some()
    }

    /// The value of a parameter. If it occurs twice, the last one counts.
    pub fn param(&self, wanted: &str) -> Option<&str> {
        let named = self.params().filter(|(name, _)| *name == wanted);
        named.last().map(|(_, value)| value)
    }

    /// Parses the shared parameters. Also returns an error for each bad one, with its name, its value and what is allowed.
    pub fn shared_params(&self) -> (SharedParams, Vec<String>) {
        let (mut shared, mut problems) = (SharedParams::default(), Vec::new());
        for (name, value) in self.params() {
            match (name, value) {
                ("theme", "auto") => shared.theme = None,
                ("theme", "light") => shared.theme = Some(Theme::Light),
                ("theme", "dark") => shared.theme = Some(Theme::Dark),
                ("theme", _) => {
                    problems.push(param_error(name, value, "allowed are light, dark, auto"))
                }
                ("lang", "") => shared.language = None,
                ("lang", tag) => match crate::language::catalogues_for(tag) {
                    Ok(_) => shared.language = Some(tag.to_owned()),
                    Err(why) => problems.push(param_error(name, tag, why)),
                },
                _ => {}
            }
        }
        (shared, problems)
    }

    /// Returns a copy with a new value for a parameter, which then comes last. An empty value removes the parameter.
    #[must_use]
    pub fn with_param(&self, name: &str, value: &str) -> Self {
        let new = format!("{name}={value}");
        let others = self
            .raw_params()
            .filter(|param| name_and_value(param).0 != name);
        let params = Vec::from_iter(others.chain((!value.is_empty()).then_some(&*new)));
        if params.is_empty() {
            return Fragment(self.name().to_owned());
        }
        // With parameters, a fragment without a name would mean a story.
        let route = if self.is_empty() {
            PLAYGROUND
        } else {
            self.name()
        };
        Fragment(format!("{place}?{}", params.join("&"), place = route))
    }

    /// Returns a copy with another name and the same parameters.
    #[must_use]
    pub fn with_name(&self, name: &str) -> Self {
        Fragment(format!("{name}{}", &self.0[self.name().len()..]))
    }

    /// Returns the fragment `address`, with the shared parameters of this one.
    #[must_use]
    pub fn moved_to(&self, address: &str) -> Self {
        let shared = self
            .params()
            .filter(|(name, _)| SHARED_PARAMS.contains(name));
        shared.fold(Fragment::parse(address), |moved, (name, value)| {
            moved.with_param(name, value)
        })
    }

    fn raw_params(&self) -> impl Iterator<Item = &str> {
        let (_, params) = self.0.split_once('?').unwrap_or_default();
        params.split('&').filter(|param| !param.is_empty())
    }
}

impl fmt::Display for Fragment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

fn name_and_value(param: &str) -> (&str, &str) {
    param.split_once('=').unwrap_or((param, ""))
}

/// The error message for a parameter: its name, the start of its value, and what is `allowed`.
pub fn param_error(name: &str, value: &str, allowed: &str) -> String {
    let value = percent_decode(value).unwrap_or_else(|_| value.to_owned());
    let shown: String = value.chars().take(40).collect();
    format!("{name}={shown}: {allowed}")
}

/// The characters that are percent-encoded.
const ESCAPED: &AsciiSet = &CONTROLS
    .add(b' ')
    .add(b'"')
    .add(b'#')
    .add(b'%')
    .add(b'&')
    .add(b'+')
    .add(b'<')
    .add(b'=')
    .add(b'>')
    .add(b'?')
    .add(b'[')
    .add(b'\\')
    .add(b']')
    .add(b'^')
    .add(b'`')
    .add(b'{')
    .add(b'|')
    .add(b'}');

/// Percent-encodes a text for use as a name or a value.
pub fn percent_encode(text: &str) -> String {
    let mut encoded = String::from_iter(utf8_percent_encode(text, ESCAPED));
    // At the end of a link, a full stop is taken for that of the sentence around it.
    if encoded.ends_with('.') {
        encoded.truncate(encoded.len() - 1);
        encoded.push_str("%2E");
    }
    encoded
}

/// Decodes a percent-encoded name or value.
///
/// # Errors
/// If a `%` is not followed by two hexadecimal digits, or the bytes are not UTF-8.
pub fn percent_decode(text: &str) -> Result<String, String> {
    // The library would keep a stray `%`, which is the sign of a link that was cut off.
    let starts_with_hex_pair = |rest: &str| {
        rest.as_bytes()
            .first_chunk::<2>()
            .is_some_and(|digits| digits.iter().all(u8::is_ascii_hexdigit))
    };
    match percent_decode_str(text).decode_utf8() {
        Ok(decoded) if text.split('%').skip(1).all(starts_with_hex_pair) => {
            Ok(decoded.into_owned())
        }
        _ => Err("a percent sign must come before two digits, as in %20".to_owned()),
    }
}
