//! Writes `docs/reference/scenario.md`.
//!
//! `page.md.in` has the text around the tables. A line `{{POINTER}}` there becomes the table of all fields inside that
//! place, except for those that have a nearer table. `{{POINTER KIND}}` takes the fields that only this kind has.

use replication::scenario::fields::{self, Field, FieldDoc, FieldForm, Unit};

use super::{KINDS, default_of, meaning_of};

/// A longer list of names is not repeated in a row.
const NAMES_MAX: usize = 12;

pub fn page() -> String {
    let text = include_str!("page.md.in");
    let tables: Vec<&str> = text.lines().filter_map(marker).collect();
    let line = |line: &str| match marker(line) {
        Some(marker) => {
            let rows = fields::reference().filter(|row| home(row.field, &tables) == marker);
            let mut rows: Vec<&FieldDoc> = rows.collect();
            assert!(!rows.is_empty(), "no field belongs to {marker}");
            rows.sort_by_key(|row| order(row.field));
            let rows: String = rows.iter().map(|row| written(row, marker)).collect();
            format!("| Field | Meaning | Allowed | Default |\n|---|---|---|---|\n{rows}")
        }
        None => format!("{line}\n"),
    };
    text.lines().map(line).collect()
}

fn marker(line: &str) -> Option<&str> {
    line.strip_prefix("{{")?.strip_suffix("}}")
}

fn pointer_and_kind(marker: &str) -> (&str, &str) {
    marker.split_once(' ').unwrap_or((marker, ""))
}

fn kinds_of(field: &Field) -> Vec<&'static str> {
    let kinds = KINDS.into_iter().filter(|kind| field.is_for(*kind));
    kinds
        .filter_map(|kind| fields::KIND.name_of(kind))
        .collect()
}

/// The marker of the table that has this field.
fn home<'a>(field: &Field, tables: &[&'a str]) -> &'a str {
    let fitting = tables.iter().filter(|marker| {
        let (pointer, kind) = pointer_and_kind(marker);
        let is_inside = field.pointer.starts_with(&format!("{pointer}/"));
        is_inside && (kind.is_empty() || kinds_of(field) == [kind])
    });
    let nearest = fitting.max_by_key(|marker| (pointer_and_kind(marker).0.len(), marker.len()));
    nearest.expect("the top level has a table")
}

/// Fields stand in the order of their declarations, and each object is followed by what is in it.
fn order(field: &Field) -> Vec<usize> {
    let ends = field.pointer.match_indices('/').map(|(end, _)| end);
    let place =
        |end: usize| fields::reference().position(|row| row.field.pointer == &field.pointer[..end]);
    ends.chain([field.pointer.len()])
        .filter_map(place)
        .collect()
}

fn written(row: &FieldDoc, marker: &str) -> String {
    let (pointer, kind) = pointer_and_kind(marker);
    let field = row.field;
    let name = &field.pointer[pointer.len() + 1..];
    let name = name.strip_prefix("N/").unwrap_or(name);
    let nullable = if field.is_nullable { "°" } else { "" };
    let fixed = if field.is_fixed { "†" } else { "" };
    let mut meaning = meaning_of(row);
    let kinds = kinds_of(field);
    let object = fields::reference().find(|row| row.field.pointer == field.object());
    let kinds_around = object.map_or(KINDS.len(), |row| kinds_of(row.field).len());
    if kinds.len() < kinds_around && kind.is_empty() {
        meaning += &format!(" Only `{}`.", kinds.join("` and `"));
    }
    let default = match (row.default, default_of(field)) {
        _ if field.is_required => "required".to_owned(),
        ("", Some(value)) if value.is_number() => value.to_string(),
        ("", Some(value)) => format!("`{}`", value.to_string().trim_matches('"')),
        (words, _) => words.to_owned(),
    };
    let allowed = allowed(&field.form, field.unit);
    format!("| `{name}`{nullable}{fixed} | {meaning} | {allowed} | {default} |\n")
}

fn allowed(form: &FieldForm, unit: Unit) -> String {
    let ms = if unit == Unit::Ms { " ms" } else { "" };
    let inner = |form: &FieldForm| allowed(form, unit);
    let range =
        |least: &dyn ToString, most: &dyn ToString| match (least.to_string(), most.to_string()) {
            (least, most) if least == most => least,
            (least, most) if least == format!("-{most}") => format!("±{most}"),
            (least, most) => format!("{least}–{most}"),
        };
    match form {
        FieldForm::Flag => "boolean".to_owned(),
        FieldForm::Whole(least, most) => format!("{}{ms}", range(least, most)),
        FieldForm::Number(least, most) => format!("{}{ms}, decimals", range(least, most)),
        FieldForm::Choice(names) => format!("`{}`", names.join("`, `")),
        FieldForm::Named(names) if names().len() < NAMES_MAX => {
            format!("`{}`", names().join("`, `"))
        }
        FieldForm::Named(_) => "a name".to_owned(),
        FieldForm::Text(least, most) => format!("{} characters", range(least, most)),
        FieldForm::Object => "object".to_owned(),
        FieldForm::Map(FieldForm::Any) => "object".to_owned(),
        FieldForm::Map(of) => format!("map of keys to {}", inner(of)),
        FieldForm::List(least, most, FieldForm::Object) => {
            format!("list of {} objects", range(least, most))
        }
        FieldForm::List(least, most, of @ FieldForm::Text(..)) => {
            format!("list of {} strings of {}", range(least, most), inner(of))
        }
        FieldForm::List(least, most, FieldForm::Named(_)) => {
            format!("list of {} names", range(least, most))
        }
        FieldForm::List(least, most, of) => {
            format!("list of {}, each: {}", range(least, most), inner(of))
        }
        FieldForm::Either(forms) => forms.iter().map(inner).collect::<Vec<_>>().join("; or "),
        FieldForm::Like(pointer) => format!("as `{pointer}`"),
        FieldForm::Null => "`null`".to_owned(),
        FieldForm::Any => "anything".to_owned(),
        _ => panic!("no words for {form:?}"),
    }
}
