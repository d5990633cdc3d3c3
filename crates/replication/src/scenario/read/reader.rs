//! Typed, validating access to a JSON document, with errors that name the field, its value and what is allowed. Also a strict JSON
//! parser.
//!
//! This is written by hand instead of with serde's derive, so that an error knows its JSON pointer and the web build stays small.

use std::fmt;
use std::io;
use std::ops::RangeInclusive;

use serde::de::{DeserializeSeed, Deserializer, Error as _, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value as Json};
use text::lenient_json::{SyntaxError, too_deep_message};

use super::visible::make_visible;
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::limits;
use crate::scenario::pointer::escaped;

/// A possibly missing value of the document, with its JSON pointer. Its methods read it as a type, or return an error for that
/// pointer.
#[derive(Clone, Debug)]
pub(crate) struct Input<'a> {
    pub pointer: String,
    /// `None` if the field is missing.
    value: Option<&'a Json>,
}

impl<'a> Input<'a> {
    /// The document as a whole.
    pub fn root(document: &'a Json) -> Self {
        Self::new("", Some(document))
    }

    pub fn new(pointer: &str, value: Option<&'a Json>) -> Self {
        let pointer = pointer.to_owned();
        Self { pointer, value }
    }

    /// Builds the error for a wrong or missing value. `allowed` describes the values that would be accepted.
    pub fn refuse(&self, allowed: impl fmt::Display) -> ScenarioError {
        let message = match self.value {
            Some(value) => format!("{} is not allowed: {allowed}", shortened(value)),
            None => format!("missing: {allowed}"),
        };
        ScenarioError::new(self.pointer.clone(), message)
    }

    /// Reads an object that has no fields other than `allowed`.
    pub fn object(&self, allowed: &[&str]) -> ReadResult<Object<'a>> {
        // Formatted lazily, because a long scenario has thousands of objects.
        let description = fmt::from_fn(|f| write!(f, "an object with {}", allowed.join(", ")));
        let object = self.any_object(description)?;
        let no_hint = |_: &str| None;
        object.allow_only(allowed, no_hint)?;
        Ok(object)
    }

    /// Reads an object with any fields. `allowed` describes it in an error.
    pub fn any_object(&self, allowed: impl fmt::Display) -> ReadResult<Object<'a>> {
        match self.value {
            Some(Json::Object(fields)) => Ok(Object {
                pointer: self.pointer.clone(),
                fields,
            }),
            _ => Err(self.refuse(allowed)),
        }
    }

    /// Reads a list whose length is in `count`. `of` names its entries in an error.
    pub fn list(&self, count: RangeInclusive<usize>, of: &str) -> ReadResult<Vec<Input<'a>>> {
        let (least, most) = (*count.start(), *count.end());
        let how_many = if least == most {
            least.to_string()
        } else {
            format!("{least} to {most}")
        };
        match self.value {
            Some(Json::Array(items)) if count.contains(&items.len()) => {
                let input = |(i, value)| Input {
                    pointer: format!("{}/{i}", self.pointer),
                    value: Some(value),
                };
                Ok(items.iter().enumerate().map(input).collect())
            }
            Some(Json::Array(items)) => {
                let message = format!("{} entries are not allowed: {how_many} {of}", items.len());
                Err(ScenarioError::new(self.pointer.clone(), message))
            }
            _ => Err(self.refuse(format_args!("a list of {how_many} {of}"))),
        }
    }

    /// Reads a non-negative integer.
    pub fn uint(&self, range: RangeInclusive<u64>) -> ReadResult<u64> {
        self.uint_with_hint(range, "")
    }

    /// Like [`Input::uint`]. An error ends with `why`, which explains the range, as " (the copies)".
    pub fn uint_with_hint(&self, range: RangeInclusive<u64>, why: &str) -> ReadResult<u64> {
        let integer = self.value.and_then(as_integer);
        match integer.and_then(|integer| u64::try_from(integer).ok()) {
            Some(integer) if range.contains(&integer) => Ok(integer),
            _ if range.start() == range.end() => Err(self.refuse(format_args!(
                "only {}{}{why}",
                range.start(),
                self.quotes_hint()
            ))),
            _ => Err(self.refuse(format_args!(
                "a whole number from {} to {}{}{why}",
                range.start(),
                range.end(),
                self.quotes_hint()
            ))),
        }
    }

    /// An integer that may be negative.
    pub fn integer(&self) -> ReadResult<i64> {
        self.integer_within(limits::INTEGER_MAX as i64)
    }

    /// An integer from `-max` to `max`.
    pub fn integer_within(&self, max: i64) -> ReadResult<i64> {
        match self.value.and_then(as_integer) {
            Some(integer) if (-max..=max).contains(&integer) => Ok(integer),
            _ => Err(self.refuse(format_args!(
                "a whole number from -{max} to {max}{}",
                self.quotes_hint()
            ))),
        }
    }

    /// A number, with a fraction or without.
    pub fn number(&self, range: RangeInclusive<f64>) -> ReadResult<f64> {
        match self.value.and_then(Json::as_f64) {
            // Adding zero makes the negative zero an ordinary one.
            Some(number) if range.contains(&number) => Ok(number + 0.0),
            _ => Err(self.refuse(format_args!(
                "a number from {} to {}{}",
                format_bound(*range.start()),
                format_bound(*range.end()),
                self.quotes_hint()
            ))),
        }
    }

    /// Returns what an error adds if a number is expected but the value is a string.
    fn quotes_hint(&self) -> &'static str {
        match self.value {
            Some(Json::String(_)) => ", without quotes",
            _ => "",
        }
    }

    /// A duration given in whole milliseconds, in microseconds.
    pub fn ms_as_us(&self, range: RangeInclusive<u64>) -> ReadResult<u64> {
        Ok(self.uint(range)? * 1000)
    }

    /// A duration given in milliseconds with a fraction or without, in microseconds.
    pub fn fractional_ms_as_us(&self, range: RangeInclusive<f64>) -> ReadResult<u64> {
        Ok((self.number(range)? * 1000.0 + 0.5) as u64)
    }

    /// `true` or `false`.
    pub fn boolean(&self) -> ReadResult<bool> {
        self.value
            .and_then(Json::as_bool)
            .ok_or_else(|| self.refuse("true or false"))
    }

    /// A text of at most `chars_max` characters.
    pub fn text(&self, chars_max: usize) -> ReadResult<&'a str> {
        match self.as_str() {
            Some(text) if text.chars().count() <= chars_max => Ok(text),
            _ => Err(self.refuse(format_args!("a text of at most {chars_max} characters"))),
        }
    }

    /// A text of 1 to `chars_max` characters.
    pub fn nonempty_text(&self, chars_max: usize) -> ReadResult<&'a str> {
        match self.as_str() {
            Some(text) if (1..=chars_max).contains(&text.chars().count()) => Ok(text),
            _ => Err(self.refuse(format_args!("a text of 1 to {chars_max} characters"))),
        }
    }

    /// The name of a client, a key, a region or the like.
    pub fn name(&self) -> ReadResult<&'a str> {
        self.nonempty_text(limits::NAME_CHARS)
    }

    /// Reads one of the names in `choices`, and returns the value paired with it.
    pub fn one_of<T: Clone>(&self, choices: &[(&str, T)]) -> ReadResult<T> {
        let chosen = self
            .as_str()
            .and_then(|text| choices.iter().find(|(name, _)| *name == text));
        chosen.map(|(_, value)| value.clone()).ok_or_else(|| {
            let names: Vec<&str> = choices.iter().map(|(name, _)| *name).collect();
            self.refuse(names.join(", "))
        })
    }

    /// Returns the index of the value among `names`.
    pub fn position_in(&self, names: &[String]) -> Option<usize> {
        let text = self.as_str()?;
        names.iter().position(|name| name == text)
    }

    /// The value, if it is a string.
    pub fn as_str(&self) -> Option<&'a str> {
        self.value.and_then(Json::as_str)
    }

    /// The raw value, unless it is missing.
    pub fn json(&self) -> Option<&'a Json> {
        self.value
    }
}

/// An object in the document.
#[derive(Clone, Debug)]
pub(crate) struct Object<'a> {
    pub pointer: String,
    fields: &'a Map<String, Json>,
}

impl<'a> Object<'a> {
    /// An empty object that takes the place of a missing one.
    pub fn empty(pointer: &str, fields: &'a Map<String, Json>) -> Self {
        Self {
            pointer: pointer.to_owned(),
            fields,
        }
    }

    /// Refuses fields other than these. `hint` may say where an unknown field belongs.
    pub fn allow_only(
        &self,
        allowed: &[&str],
        hint: impl Fn(&str) -> Option<String>,
    ) -> ReadResult<()> {
        let unknown = |name: &&String| !allowed.contains(&name.as_str());
        let Some(name) = self.fields.keys().find(unknown) else {
            return Ok(());
        };
        let hint = hint(name).map_or(String::new(), |hint| format!(" {hint}"));
        let message = format!("unknown field{hint}; allowed: {}", allowed.join(", "));
        Err(ScenarioError::new(self.pointer_to(name), message))
    }

    /// Returns a field, even if it is missing.
    pub fn field(&self, name: &str) -> Input<'a> {
        Input {
            pointer: self.pointer_to(name),
            value: self.fields.get(name),
        }
    }

    /// Returns a field if it is present.
    pub fn optional(&self, name: &str) -> Option<Input<'a>> {
        self.fields.contains_key(name).then(|| self.field(name))
    }

    /// Returns a field if it is present and not `null`. A UI control can remove such a field by setting it to `null`.
    pub fn unless_null(&self, name: &str) -> Option<Input<'a>> {
        self.optional(name)
            .filter(|input| input.json() != Some(&Json::Null))
    }

    /// Reads a field, or returns the default if it is missing.
    pub fn read_or<T>(
        &self,
        name: &str,
        default: T,
        read: impl FnOnce(Input<'a>) -> ReadResult<T>,
    ) -> ReadResult<T> {
        self.optional(name).map_or(Ok(default), read)
    }

    /// Reads a boolean field that defaults to `false`.
    pub fn flag(&self, name: &str) -> ReadResult<bool> {
        self.read_or(name, false, |input| input.boolean())
    }

    /// Reads a non-negative integer field, or returns the default if it is missing.
    pub fn uint_or(&self, name: &str, default: u64, range: RangeInclusive<u64>) -> ReadResult<u64> {
        self.read_or(name, default, |input| input.uint(range))
    }

    /// Returns the only one of these fields that is present, with its name.
    pub fn exactly_one(&self, names: &[&'static str]) -> ReadResult<(&'static str, Input<'a>)> {
        let mut present = names.iter().filter(|name| self.fields.contains_key(**name));
        match (present.next(), present.next()) {
            (Some(name), None) => Ok((*name, self.field(name))),
            (Some(one), Some(other)) => Err(ScenarioError::new(
                self.pointer.clone(),
                format!(
                    "{one} and {other} together are not allowed: exactly one of {}",
                    names.join(", ")
                ),
            )),
            _ => Err(ScenarioError::new(
                self.pointer.clone(),
                format!("missing: exactly one of {}", names.join(", ")),
            )),
        }
    }

    /// Returns all fields with their names, in the order of the document.
    pub fn fields(&self) -> impl Iterator<Item = (&'a str, Input<'a>)> {
        let input = |(name, value): (&'a String, &'a Json)| {
            let pointer = self.pointer_to(name);
            let value = Some(value);
            (name.as_str(), Input { pointer, value })
        };
        self.fields.iter().map(input)
    }

    pub fn len(&self) -> usize {
        self.fields.len()
    }

    fn pointer_to(&self, name: &str) -> String {
        // An unknown name may be as long as a file.
        if name.len() > limits::POINTER_CHARS && name.chars().count() > limits::POINTER_CHARS {
            let start: String = name.chars().take(40).collect();
            return format!("{}/{}…", self.pointer, escaped(&start));
        }
        [&*self.pointer, &escaped(name)].join("/")
    }
}

/// Formats one end of a range, such as `0.001`, with at most six decimals. That is less code than for any float.
fn format_bound(number: f64) -> String {
    let millionths = (number * 1e6).round() as u64;
    let text = format!("{}.{:06}", millionths / 1_000_000, millionths % 1_000_000);
    let text = text.trim_end_matches('0').trim_end_matches('.');
    text.to_owned()
}

/// Accepts an integer, or a float without a fraction, as `2.0` or `1e3`.
fn as_integer(value: &Json) -> Option<i64> {
    let number = value.as_number()?;
    let exact = |float: f64| {
        // Beyond this a float skips integers, so it can't be told which one was meant.
        let is_precise = float.abs() <= limits::INTEGER_MAX as f64;
        let integer = float as i64;
        (is_precise && integer as f64 == float).then_some(integer)
    };
    number.as_i64().or_else(|| exact(number.as_f64()?))
}

/// How many characters of a value an error shows.
const SHOWN_CHARS: usize = 60;

/// Formats a value for an error, truncated to [`SHOWN_CHARS`].
pub(crate) fn shortened(value: &Json) -> String {
    let mut prefix = PrefixWriter(Vec::new());
    // The only error is that enough was written.
    let _ = serde_json::to_writer(&mut prefix, value);
    let text = String::from_utf8_lossy(&prefix.0);
    if text.chars().count() <= SHOWN_CHARS {
        return text.into_owned();
    }
    text.chars().take(SHOWN_CHARS).chain(['…']).collect()
}

/// A writer that keeps the first bytes, and fails once it is full.
struct PrefixWriter(Vec<u8>);

impl io::Write for PrefixWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // Four bytes for each character, and a few more, so that it shows if something was cut.
        let remaining = (SHOWN_CHARS + 2) * 4 - self.0.len();
        if remaining == 0 {
            return Err(io::ErrorKind::WriteZero.into());
        }
        let taken = bytes.len().min(remaining);
        self.0.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// The JSON document in a file's bytes.
pub(crate) fn parse(bytes: &[u8]) -> ReadResult<Json> {
    let refuse = |message: String| Err(ScenarioError::new("", message));
    if bytes.len() > limits::FILE_BYTES {
        return refuse(format!(
            "the file is larger than {} bytes: a scenario has at most that many",
            limits::FILE_BYTES
        ));
    }
    let text = match std::str::from_utf8(bytes) {
        Ok(text) => text,
        Err(error) => {
            let before = &bytes[..error.valid_up_to()];
            let line = before.iter().filter(|byte| **byte == b'\n').count() + 1;
            return refuse(format!("line {line}: not UTF-8. Save the file as UTF-8"));
        }
    };
    let text = text.trim_start_matches('\u{feff}');
    if text.trim_ascii().is_empty() {
        return refuse("the file is empty: a scenario is a JSON object".to_owned());
    }
    parse_text(text).map_err(|error| ScenarioError::new("", error.to_string()))
}

pub(super) fn parse_text(text: &str) -> Result<Json, SyntaxError> {
    let mut deserializer = serde_json::Deserializer::from_str(text);
    let strict = StrictJson {
        depth_left: limits::DEPTH,
    };
    let document = strict
        .deserialize(&mut deserializer)
        .and_then(|document| deserializer.end().map(|()| document));
    document.map_err(|error| {
        let (line, column, text) = (error.line(), error.column(), error.to_string());
        let what = text
            .strip_suffix(&format!(" at line {line} column {column}"))
            .unwrap_or(&text);
        let message = if error.is_eof() {
            format!("the file ends in the middle of the document ({what})")
        } else if error.is_data() {
            what.to_owned()
        } else {
            format!("not JSON ({what})")
        };
        SyntaxError {
            line,
            column,
            message,
            is_about_content: error.is_data(),
        }
    })
}

/// Refuses a document that is nested too deep, before anything walks through it.
pub(crate) fn within_depth(document: Json) -> ReadResult<Json> {
    fn fits(value: &Json, depth_left: usize) -> bool {
        match value {
            Json::Array(items) => {
                depth_left > 0 && items.iter().all(|item| fits(item, depth_left - 1))
            }
            Json::Object(fields) => {
                depth_left > 0 && fields.values().all(|item| fits(item, depth_left - 1))
            }
            _ => true,
        }
    }
    if fits(&document, limits::DEPTH) {
        return Ok(document);
    }
    // The document is taken apart level by level, since dropping it whole could overflow the stack.
    let mut stack = vec![document];
    while let Some(value) = stack.pop() {
        match value {
            Json::Array(items) => stack.extend(items),
            Json::Object(fields) => stack.extend(fields.into_iter().map(|(_, value)| value)),
            _ => {}
        }
    }
    Err(ScenarioError::new("", too_deep_message()))
}

/// Builds a document, and refuses two things that serde_json accepts: a field that is there twice, of which it would
/// keep the last, and more depth than any scenario needs.
struct StrictJson {
    depth_left: usize,
}

impl StrictJson {
    fn inside<E: serde::de::Error>(&self) -> Result<StrictJson, E> {
        let depth_left = self.depth_left.checked_sub(1);
        let depth_left = depth_left.ok_or_else(|| E::custom(too_deep_message()))?;
        Ok(StrictJson { depth_left })
    }
}

impl<'de> DeserializeSeed<'de> for StrictJson {
    type Value = Json;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Json, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for StrictJson {
    type Value = Json;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("any JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Json, E> {
        Ok(Json::Bool(value))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Json, E> {
        Ok(Json::Number(value.into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Json, E> {
        Ok(Json::Number(value.into()))
    }

    fn visit_f64<E: serde::de::Error>(self, value: f64) -> Result<Json, E> {
        let number = Number::from_f64(value);
        number
            .map(Json::Number)
            .ok_or_else(|| E::custom("a number out of range"))
    }

    fn visit_str<E>(self, value: &str) -> Result<Json, E> {
        Ok(Json::String(make_visible(value.to_owned())))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Json, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = seq.next_element_seed(self.inside()?)? {
            items.push(item);
        }
        Ok(Json::Array(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Json, A::Error> {
        let mut fields = Map::new();
        while let Some(name) = map.next_key()?.map(make_visible) {
            let value = map.next_value_seed(self.inside()?)?;
            if fields.contains_key(&name) {
                let name = shortened(&Json::String(name));
                return Err(A::Error::custom(format!("the field {name} is there twice")));
            }
            fields.insert(name, value);
        }
        Ok(Json::Object(fields))
    }
}
