//! The one reader of the site's addresses: what stands after the `#`.
//!
//! An address names a place, and may have parts: `practice?chapter=lag&lang=es`. All places share the parts `lang` and
//! `theme`. The others are the place's own, and only the place knows what their values mean.

use std::fmt;

use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};

/// The playground's name.
pub const PLAYGROUND: &str = "playground";
/// The name of a history of the library follows this.
pub const HISTORY_EXAMPLE: &str = "history=";
/// The parts that every place takes.
pub const SHARED_PARTS: [&str; 2] = ["theme", "lang"];

/// The places that have a name of their own. No story can have one of these names.
pub const PLACES: [(&str, SitePlace); 8] = [
    (PLAYGROUND, SitePlace::Playground),
    ("compare", SitePlace::Compare),
    ("puzzles", SitePlace::Puzzles),
    Page::Write.place(),
    Page::Practice.place(),
    Page::History.place(),
    Page::Glossary.place(),
    Page::Limits.place(),
];

/// Where an address leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SitePlace {
    /// The playground, which is also the home page.
    Playground,
    /// Real systems under the same conditions.
    Compare,
    /// The first puzzle that the visitor has not solved.
    Puzzles,
    /// A page that is not a run.
    Page(Page),
    /// A story. If the address has no name, its parts may say which.
    Story,
}

/// A page that is not a run. The open run waits meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    /// What the simulation leaves out.
    Limits,
    /// The judge of histories.
    History,
    /// What the words mean.
    Glossary,
    /// Questions without end.
    Practice,
    /// A text, and its run.
    Write,
}

impl Page {
    /// Its name in an address, which is also the id of its element.
    pub const fn name(self) -> &'static str {
        match self {
            Page::Limits => "limits",
            Page::History => "history",
            Page::Glossary => "glossary",
            Page::Practice => "practice",
            Page::Write => "write",
        }
    }

    const fn place(self) -> (&'static str, SitePlace) {
        (self.name(), SitePlace::Page(self))
    }
}

/// Colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Theme {
    /// Dark on light.
    Light,
    /// Light on dark.
    Dark,
}

impl Theme {
    /// Its name in an address.
    pub fn name(self) -> &'static str {
        match self {
            Theme::Light => "light",
            Theme::Dark => "dark",
        }
    }
}

/// What the [shared parts](SHARED_PARTS) of an address say.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SharedParts {
    /// Light or dark, whatever the visitor's system says.
    pub theme: Option<Theme>,
    /// The tag of the page's language, whatever the visitor and the story say.
    pub language: Option<String>,
}

/// An address without its `#`. It keeps each part as it was written, even one that its place will refuse.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fragment(String);

impl Fragment {
    /// Reads what stands after the `#`.
    pub fn read(text: &str) -> Self {
        // People who leave out the name leave out the `?` too.
        if text.contains('=') && !text.contains('?') && !text.starts_with(HISTORY_EXAMPLE) {
            return Fragment(format!("?{text}"));
        }
        Fragment(text.to_owned())
    }

    /// Reads a browser's `location.hash`, without the full stop that mail programs take from the sentence around a link.
    /// If a full stop ends a text of several words, with `%20` between them, it belongs to that text.
    pub fn of_hash(hash: &str) -> Self {
        let text = hash.strip_prefix('#').unwrap_or(hash);
        let last_part = &text[text.rfind('&').unwrap_or_default()..];
        let cut = text.strip_suffix('.').filter(|_| !last_part.contains('%'));
        Fragment::read(cut.unwrap_or(text))
    }

    /// The address as it is written.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether it is the address of the home page.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// What stands before the parts, not [decoded].
    pub fn name(&self) -> &str {
        self.0.split_once('?').map_or(&self.0, |(name, _)| name)
    }

    /// Where it leads.
    pub fn place(&self) -> SitePlace {
        if self.is_empty() {
            return SitePlace::Playground;
        }
        if self.history_example().is_some() {
            return SitePlace::Page(Page::History);
        }
        let named = PLACES.iter().find(|(name, _)| *name == self.name());
        named.map_or(SitePlace::Story, |(_, place)| *place)
    }

    /// The page to which it leads, unless it leads to a run.
    pub fn page(&self) -> Option<Page> {
        match self.place() {
            SitePlace::Page(page) => Some(page),
            _ => None,
        }
    }

    /// The name of the history of the library that it asks for.
    pub fn history_example(&self) -> Option<&str> {
        self.name().strip_prefix(HISTORY_EXAMPLE)
    }

    /// The name and the value of each part, in their order, and not [decoded].
    pub fn parts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.written_parts().map(name_and_value)
    }

    /// The same without the shared parts.
    pub fn own_parts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.parts()
            .filter(|(name, _)| !SHARED_PARTS.contains(name))
    }

    /// Whether it says more than its place and the shared parts.
    pub fn has_own_parts(&self) -> bool {
        self.own_parts().next().is_some()
    }

    /// The value of a part. If the address has it twice, the last one counts.
    pub fn part(&self, wanted: &str) -> Option<&str> {
        let named = self.parts().filter(|(name, _)| *name == wanted);
        named.last().map(|(_, value)| value)
    }

    /// What the shared parts say, and an error for each bad one, with its name, its value and what is allowed.
    pub fn shared(&self) -> (SharedParts, Vec<String>) {
        let (mut shared, mut problems) = (SharedParts::default(), Vec::new());
        for (name, value) in self.parts() {
            match (name, value) {
                ("theme", "auto") => shared.theme = None,
                ("theme", "light") => shared.theme = Some(Theme::Light),
                ("theme", "dark") => shared.theme = Some(Theme::Dark),
                ("theme", _) => {
                    problems.push(refusal(name, value, "allowed are light, dark, auto"))
                }
                ("lang", "") => shared.language = None,
                ("lang", tag) => match crate::language::catalogues_for(tag) {
                    Ok(_) => shared.language = Some(tag.to_owned()),
                    Err(why) => problems.push(refusal(name, tag, why)),
                },
                _ => {}
            }
        }
        (shared, problems)
    }

    /// The same address with another value for a part, which then comes last. An empty value removes the part.
    #[must_use]
    pub fn with(&self, name: &str, value: &str) -> Self {
        let new = format!("{name}={value}");
        let others = self
            .written_parts()
            .filter(|part| name_and_value(part).0 != name);
        let parts = Vec::from_iter(others.chain((!value.is_empty()).then_some(&*new)));
        if parts.is_empty() {
            return Fragment(self.name().to_owned());
        }
        // With parts, an address without a name means a story.
        let place = if self.is_empty() {
            PLAYGROUND
        } else {
            self.name()
        };
        Fragment(format!("{place}?{}", parts.join("&")))
    }

    /// The same parts after another name.
    #[must_use]
    pub fn named(&self, name: &str) -> Self {
        Fragment(format!("{name}{}", &self.0[self.name().len()..]))
    }

    /// Another address, with the shared parts of this one.
    #[must_use]
    pub fn moved_to(&self, address: &str) -> Self {
        let shared = self.parts().filter(|(name, _)| SHARED_PARTS.contains(name));
        shared.fold(Fragment::read(address), |moved, (name, value)| {
            moved.with(name, value)
        })
    }

    fn written_parts(&self) -> impl Iterator<Item = &str> {
        let (_, parts) = self.0.split_once('?').unwrap_or_default();
        parts.split('&').filter(|part| !part.is_empty())
    }
}

impl fmt::Display for Fragment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

fn name_and_value(part: &str) -> (&str, &str) {
    part.split_once('=').unwrap_or((part, ""))
}

/// The error for a part: its name, the start of its value, and what is `allowed`.
pub fn refusal(name: &str, value: &str, allowed: &str) -> String {
    let value = decoded(value).unwrap_or_else(|_| value.to_owned());
    let shown: String = value.chars().take(40).collect();
    format!("{name}={shown}: {allowed}")
}

/// The characters that an address writes as bytes, such as `%20`.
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

/// A text as a name or a value of an address.
pub fn encoded(text: &str) -> String {
    let mut encoded = String::from_iter(utf8_percent_encode(text, ESCAPED));
    // At the end of a link, a full stop is taken for that of the sentence around it.
    if encoded.ends_with('.') {
        encoded.truncate(encoded.len() - 1);
        encoded.push_str("%2E");
    }
    encoded
}

/// The text that a name or a value stands for.
///
/// # Errors
/// If its bytes are not written as `%20` is, or are no text.
pub fn decoded(text: &str) -> Result<String, String> {
    // The library would keep a stray `%`, which is the sign of a link that was cut off.
    let begins_with_byte = |rest: &str| {
        rest.as_bytes()
            .first_chunk::<2>()
            .is_some_and(|digits| digits.iter().all(u8::is_ascii_hexdigit))
    };
    match percent_decode_str(text).decode_utf8() {
        Ok(decoded) if text.split('%').skip(1).all(begins_with_byte) => Ok(decoded.into_owned()),
        _ => Err("a percent sign must come before two digits, as in %20".to_owned()),
    }
}
