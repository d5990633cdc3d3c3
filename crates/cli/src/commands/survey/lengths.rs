//! Guards `merge` against huge input: rejects a file with a list or a string that is longer than any that a survey writes.
//!
//! `merge` reads the JSON files that `survey` writes. A serde visitor walks through one and keeps nothing. It has to run before
//! the real parser, which expands a histogram of ten bytes to 35 kB of memory.

use std::fmt;

use replication::scenario::limits::REGIONS;
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};

/// The most bytes of a string.
const STRING_BYTES_MAX: usize = 4_096;
/// The field `file` can be longer, because it includes the value of the option `--also`.
const FILE_NAME_BYTES_MAX: usize = 1 << 18;

/// The most entries of the list in a field.
fn entries_max(field: &str) -> usize {
    match field {
        // These must be objects. serde would also accept a list for a struct, whose fields would then have no names, and so no
        // limits.
        ROOT | SURVEY | "counts" => 0,
        "surveys" => 20,
        "regions" => *REGIONS.end(),
        "seeds" => 100_000,
        _ if has_latencies(field) => 16,
        // The longest other list is a histogram.
        _ => 5_000,
    }
}

/// Whether the field has a histogram for each group of runs.
fn has_latencies(field: &str) -> bool {
    let field = field.trim_end_matches("_after_fault");
    matches!(field, "write_latency" | "read_latency" | "writes" | "reads")
}

// The root and the entries of `surveys` have no field name, so errors call them this.
const ROOT: &str = "the file";
const SURVEY: &str = "a survey";

/// Checks all lengths. What is not JSON at all passes, and the real parser rejects it.
pub fn check(bytes: &[u8]) -> Result<(), String> {
    let mut deserializer = serde_json::Deserializer::from_slice(bytes);
    match Field(ROOT).deserialize(&mut deserializer) {
        Err(error) if error.is_data() => {
            Err(format!("not what `survey --format json` prints ({error})"))
        }
        _ => Ok(()),
    }
}

/// Checks the value of the field with this name.
struct Field<'a>(&'a str);

impl<'de> DeserializeSeed<'de> for Field<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        match self.0 {
            // The computed metrics are skipped, as the real parser skips them.
            "figures" => deserializer.deserialize_ignored_any(IgnoredAny).map(drop),
            _ => deserializer.deserialize_any(self),
        }
    }
}

impl<'de> Visitor<'de> for Field<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        let (field, max) = (self.0, entries_max(self.0));
        if max == 0 {
            let error = format!("{field}: a list is not allowed: an object");
            return Err(Error::custom(error));
        }
        let entry = match field {
            "surveys" => SURVEY,
            _ if has_latencies(field) => "a histogram",
            _ => field,
        };
        for _ in 0..=max {
            if list.next_element_seed(Field(entry))?.is_none() {
                return Ok(());
            }
        }
        let error = format!("{field}: too long: at most {max} entries are allowed");
        Err(Error::custom(error))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<(), A::Error> {
        // No object of a survey has nearly as many.
        const FIELDS_MAX: usize = 200;
        for _ in 0..=FIELDS_MAX {
            let Some(name) = fields.next_key::<String>()? else {
                return Ok(());
            };
            Field("the name of a field").visit_str(&name)?;
            fields.next_value_seed(Field(&name))?;
        }
        let error = format!("{}: at most {FIELDS_MAX} fields are allowed", self.0);
        Err(Error::custom(error))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        let (field, bytes) = (self.0, text.len());
        let max = if field == "file" {
            FILE_NAME_BYTES_MAX
        } else {
            STRING_BYTES_MAX
        };
        if bytes <= max {
            Ok(())
        } else {
            Err(E::custom(format!(
                "{field}: {bytes} bytes are not allowed: at most {max}"
            )))
        }
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        Ok(())
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
}
