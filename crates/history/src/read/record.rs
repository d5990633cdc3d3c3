//! Takes the typed fields of one operation out of a parsed line, with an error for each that is missing or wrong.
//!
//! An error has the field, the `value` that is there (or the marker `NOTHING` if the field is missing), and what is `allowed`.

use super::error::{NOTHING, ParseError, error_at, shown};
use super::time;
use crate::json::{self, Decimal, Fields, Json, Scalar, quoted};

/// What an error says that a value may be.
pub(super) const SCALAR: &str = "a string, a number, true, false or null";

/// The fields of a line that should be an operation.
pub(super) struct Record {
    pub(super) line: usize,
    pub(super) fields: Fields,
}

impl Record {
    pub(super) fn error_at(&self, field: &str, value: String, allowed: &str) -> ParseError {
        error_at(self.line, field, value, allowed)
    }

    /// Moves a field's value out of the record, and leaves `null` in its place.
    pub(super) fn take(&mut self, name: &str) -> Option<Json> {
        let index = self.fields.iter().position(|(other, _)| other == name)?;
        // The name stays, so that the field does not count as missing.
        let taken = Json::Scalar(Scalar::Null);
        Some(std::mem::replace(&mut self.fields[index].1, taken))
    }

    /// Whether a read or a write says that it has failed.
    pub(super) fn has_failed(&mut self) -> Result<bool, ParseError> {
        match self.take("ok") {
            None | Some(Json::Scalar(Scalar::Null)) => Ok(false),
            Some(ok) => match parse_ok(&ok) {
                Some(ok) => Ok(!ok),
                None => Err(self.error_at("ok", ok.to_string(), "true or false")),
            },
        }
    }

    /// The name of a field with a list of objects, for a message. Such a list may hold the real operations.
    fn list_field(&self) -> Option<String> {
        let is_list = |json: &Json| matches!(json, Json::List(parts) if matches!(parts.first(), Some(Json::Object(_))));
        let (name, _) = self.fields.iter().find(|(_, json)| is_list(json))?;
        Some(shown(name))
    }

    /// The kind of operation. The file may use one of the names that stores use.
    pub(super) fn op(&mut self) -> Result<&'static str, ParseError> {
        const OPS: &str = "\"write\", \"read\", \"cas\" or \"append\"";
        let op = self.text("op").map_err(|error| ParseError {
            allowed: match (error.value.as_str(), self.list_field()) {
                (NOTHING, Some(list)) => {
                    format!("{OPS}. If {list} is the list of operations, keep that list alone")
                }
                (NOTHING, None) => {
                    format!("{OPS}. If this is no operation but a total, for example, delete it")
                }
                _ => OPS.to_owned(),
            },
            ..error
        })?;
        match op.trim().to_lowercase().as_str() {
            _ if is_write(&op) => Ok("write"),
            "read" | "r" | "get" => Ok("read"),
            "cas" => Ok("cas"),
            "append" => Ok("append"),
            "op" | "operation" => {
                let allowed = format!("{OPS}. If this line repeats the header, delete it");
                Err(self.error_at("op", quoted(&op), &allowed))
            }
            _ => Err(self.error_at("op", quoted(&op), OPS)),
        }
    }

    fn text(&mut self, name: &str) -> Result<String, ParseError> {
        match self.take(name) {
            Some(Json::Scalar(Scalar::Text(text))) => Ok(text),
            found => {
                let value = found.map_or(NOTHING.to_owned(), |json| json.to_string());
                Err(self.error_at(name, value, "a string"))
            }
        }
    }

    /// The name in a field, which may be a string or a number.
    pub(super) fn name(&mut self, field: &str) -> Result<String, ParseError> {
        match self.take(field) {
            Some(Json::Scalar(Scalar::Text(text))) => Ok(text),
            Some(Json::Scalar(number @ Scalar::Number(_))) => Ok(number.to_string()),
            found => {
                let value = found.map_or(NOTHING.to_owned(), |json| json.to_string());
                Err(self.error_at(field, value, "a string or a number"))
            }
        }
    }

    /// The time in a field: a number, or a date as nanoseconds. `None` for `null`. `forms` records which forms of times occur.
    pub(super) fn time(
        &mut self,
        name: &str,
        allowed: &str,
        forms: &mut time::Forms,
    ) -> Result<Option<Decimal>, ParseError> {
        match self.take(name) {
            Some(Json::Scalar(Scalar::Number(time))) => {
                forms.number(self.line, &time);
                Ok(Some(time))
            }
            Some(Json::Scalar(Scalar::Null)) => Ok(None),
            found => {
                if let Some(Json::Scalar(Scalar::Text(text))) = &found
                    && let Some(date) = time::date(text)
                {
                    forms.date(self.line, &date);
                    return Ok(Some(date.ns));
                }
                let is_text = matches!(found, Some(Json::Scalar(Scalar::Text(_))));
                let value = found.map_or(NOTHING.to_owned(), |json| json.to_string());
                let date = if is_text {
                    ", or a date such as 2026-05-01T12:00:00Z"
                } else {
                    ""
                };
                Err(self.error_at(name, value, &[allowed, date].concat()))
            }
        }
    }
}

/// Whether `op` is a name for a write.
pub(super) fn is_write(op: &str) -> bool {
    ["write", "w", "put", "set"].contains(&&*op.trim().to_lowercase())
}

/// The meaning of an `ok`. Databases write 1 and 0, or t and f, for true and false.
pub(super) fn parse_ok(ok: &Json) -> Option<bool> {
    match ok {
        Json::Scalar(Scalar::Bool(ok)) => Some(*ok),
        Json::Scalar(Scalar::Null) => None,
        Json::Scalar(other) => match other.to_string().to_lowercase().trim_matches('"') {
            "1" | "true" | "t" | "yes" | "ok" | "success" => Some(true),
            "0" | "false" | "f" | "no" | "fail" | "failed" => Some(false),
            _ => None,
        },
        _ => None,
    }
}

/// Encodes a list as a text with its JSON, such as `[1,"a"]`, because values must be scalars. `None` if an item is no scalar.
pub(super) fn list_as_text(items: &[Json]) -> Option<Scalar> {
    let item = |item: &Json| match item {
        Json::Scalar(Scalar::Text(text)) => Some(json::text(text)),
        Json::Scalar(other) => Some(other.to_string()),
        Json::List(_) | Json::Object(_) => None,
    };
    let items: Vec<String> = items.iter().map(item).collect::<Option<_>>()?;
    Some(Scalar::Text(format!("[{}]", items.join(","))))
}
