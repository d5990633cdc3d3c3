//! Lists the settings behind the results of the page Compare, for readers who want to check or repeat them.
//!
//! Each row of that page is a *design*: a scenario with one choice of replication settings.

use serde_json::Value as Json;
use text::tr;

use super::DesignRow;

/// The parts of a scenario that are settings. The others tell its story, or say what happens.
const SETTING_SECTIONS: [&str; 7] = [
    "protocol", "network", "reads", "writes", "backups", "regions", "limits",
];
/// The largest number of fields that are listed for a row.
const FIELDS_MAX: usize = 60;
/// The longest value that is shown whole, in characters.
const VALUE_CHARS_MAX: usize = 60;

/// The settings that all designs share, or those that only one has.
#[derive(Clone, Debug, PartialEq)]
pub struct SettingsSummary {
    /// Which designs have these settings. `None` if there is only one design.
    pub about: Option<String>,
    /// A list of `pointer=value`.
    pub text: String,
}

/// A field, as a JSON pointer, and its value.
type Field = (String, String);

/// The settings of these rows, by their JSON pointers: first those that all rows share, then those of each row. A star in a
/// pointer stands for all clients.
pub fn summarize_settings(rows: &[DesignRow]) -> Vec<SettingsSummary> {
    let all = rows.iter().map(|row| fields(&row.scenario.document));
    let mut all: Vec<Vec<Field>> = all.collect();
    let Some((last, others)) = all.split_last_mut() else {
        return Vec::new();
    };
    // Move the fields that all rows have into `shared`. They are taken from the last row, and removed from the others.
    let mut shared = Vec::new();
    last.retain(|field| {
        let is_shared = others.iter().all(|fields| fields.contains(field));
        if is_shared {
            shared.push(field.clone());
        }
        !is_shared
    });
    for fields in others {
        fields.retain(|field| !shared.contains(field));
    }
    // Pair each heading with its fields: first the shared ones, then those of each row.
    let about_all = (rows.len() > 1).then(|| tr!("All designs").to_owned());
    let about = rows.iter().map(|row| Some(row.label.clone()));
    let named = [about_all].into_iter().chain(about);
    let summaries = named.zip([shared].into_iter().chain(all));
    let summaries = summaries.filter(|(_, fields)| !fields.is_empty());
    summaries
        .map(|(about, fields)| summary(about, fields))
        .collect()
}

fn summary(about: Option<String>, fields: Vec<Field>) -> SettingsSummary {
    let assignments = fields.into_iter().take(FIELDS_MAX);
    let assignments = assignments.map(|(name, value)| format!("{name}={value}"));
    SettingsSummary {
        about,
        text: assignments.collect::<Vec<_>>().join(", "),
    }
}

fn fields(document: &Json) -> Vec<Field> {
    let mut fields = Vec::new();
    for name in SETTING_SECTIONS {
        if let Some(part) = document.get(name) {
            collect(part, format!("/{name}"), &mut fields);
        }
    }
    // Most clients of a survey do the same, so they are listed together.
    let clients = document.get("clients").and_then(Json::as_array);
    for client in clients.into_iter().flatten() {
        if let Some(random) = client.get("random") {
            collect(random, "/clients/*/random".to_owned(), &mut fields);
        }
    }
    fields
}

fn collect(part: &Json, pointer: String, fields: &mut Vec<Field>) {
    match part {
        Json::Object(parts) => {
            for (name, part) in parts {
                collect(part, format!("{pointer}/{name}"), fields);
            }
        }
        Json::Array(parts) if parts.iter().any(Json::is_object) => {
            for (place, part) in parts.iter().enumerate() {
                collect(part, format!("{pointer}/{place}"), fields);
            }
        }
        Json::Array(parts) => {
            let values: Vec<String> = parts.iter().map(value_text).collect();
            add_field(pointer, &values.join(" "), fields);
        }
        value => add_field(pointer, &value_text(value), fields),
    }
}

fn value_text(value: &Json) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// Adds a field. If its pointer is listed already, another value is appended with "or".
fn add_field(pointer: String, value: &str, fields: &mut Vec<Field>) {
    let mut short: String = value.chars().take(VALUE_CHARS_MAX).collect();
    if short.len() < value.len() {
        short.push('…');
    }
    match fields.iter_mut().find(|(known, _)| *known == pointer) {
        Some((_, values)) if values.split(" or ").any(|value| value == short) => {}
        Some((_, values)) => *values = format!("{values} or {short}"),
        None => fields.push((pointer, short)),
    }
}

#[cfg(test)]
mod tests {
    use test_support::shipped;

    use super::*;
    use crate::survey::tests::{alone, beside};

    #[test]
    fn what_all_lines_have_is_said_once() {
        let story = shipped::one("everyone-reads-and-writes");
        assert_eq!(summarize_settings(&[]), []);
        let mut table = alone(&story);
        table.rename(0, "any");
        let summaries = summarize_settings(table.rows());
        assert_eq!((summaries.len(), &summaries[0].about), (1, &None));
        assert!(summaries[0].text.contains("/reads/policy=any"));
        let reads = ("/clients/1/random/reads_per_s", 8.into());
        beside(&mut table, &[("/reads/policy", "leader".into()), reads]);
        table.rename(1, "leader");
        let summaries = summarize_settings(table.rows());
        let own = |about: &str, words: &str| SettingsSummary {
            about: Some(about.to_owned()),
            text: words.to_owned(),
        };
        assert!(
            summaries[0]
                .text
                .contains("/network/replication_lag_ms=100")
        );
        assert!(
            summaries[0]
                .text
                .contains("/clients/*/random/writes_per_s=1")
        );
        assert!(
            summaries[0]
                .text
                .contains("/clients/*/random/reads_per_s=5 or 8")
        );
        assert_eq!(
            summaries[1..],
            [
                own("any", "/reads/policy=any"),
                own("leader", "/reads/policy=leader"),
            ]
        );
    }

    #[test]
    fn long_values_are_cut() {
        let mut fields = Vec::new();
        collect(&Json::from("ü".repeat(90)), "/a".to_owned(), &mut fields);
        assert_eq!(fields[0].1.chars().count(), VALUE_CHARS_MAX + 1);
    }
}
