//! Writes `docs/reference/scenario.md`.
//!
//! `page.md.in` has the text around the tables. A line `{{POINTER}}` there becomes the table of all fields inside that
//! place, except for those that have a nearer table. `{{POINTER KIND}}` takes the fields that only this kind has.
//! Fields that share a restriction get a table of their own, so that it is stated once.

use replication::scenario::fields::{self, Field, FieldDoc, FieldForm, Unit};

use super::{KINDS, default_of};

/// A longer list of names is not repeated in a row.
const NAMES_MAX: usize = 12;

/// Fewer fields with the same restriction state it in their rows.
const GROUP_MIN: usize = 3;

/// Frequent phrases, and the terms that `page.md.in` defines for them. They are replaced in this order.
const TERMS: [(&str, &str); 7] = [
    ("strings of 1–40 characters", "strings"),
    ("strings of 1–43 characters", "names"),
    ("1–40 characters", "string"),
    ("1–43 characters", "name"),
    ("name; or list of 1–32 names", "endpoints"),
    (
        "±9007199254740991; or 0–200 characters; or `null`; or list of 0–32 strings",
        "value",
    ),
    ("`/reads/policy` or a `read_policy`", "the policy"),
];

/// A row of a table.
struct Row {
    /// The field's pointer, relative to the table's.
    path: &'static str,
    /// The first cell.
    names: String,
    meaning: &'static str,
    allowed: String,
    default: String,
    /// The kinds of protocol that have the field, if they are fewer than those of its table or object.
    kinds: Option<String>,
    /// The condition under which the field has an effect.
    need: Option<String>,
}

pub fn page() -> String {
    let text = include_str!("page.md.in");
    let tables: Vec<&str> = text.lines().filter_map(marker).collect();
    let line = |line: &str| match marker(line) {
        Some(marker) => {
            let rows = fields::reference().filter(|row| home(row.field, &tables) == marker);
            let mut rows: Vec<&FieldDoc> = rows.collect();
            assert!(!rows.is_empty(), "no field belongs to {marker}");
            rows.sort_by_key(|row| order(row.field));
            tables_of(rows.iter().map(|row| Row::new(row, marker)).collect())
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

impl Row {
    fn new(row: &FieldDoc, marker: &str) -> Self {
        let (pointer, kind) = pointer_and_kind(marker);
        let field = row.field;
        let path = &field.pointer[pointer.len() + 1..];
        let path = path.strip_prefix("N/").unwrap_or(path);
        let nullable = if field.is_nullable { "°" } else { "" };
        let fixed = if field.is_fixed { "†" } else { "" };
        let kinds = kinds_of(field);
        let object = fields::reference().find(|row| row.field.pointer == field.object());
        let kinds_around = object.map_or(KINDS.len(), |row| kinds_of(row.field).len());
        let is_restricted = kinds.len() < kinds_around && kind.is_empty();
        let default = match (row.default, default_of(field)) {
            _ if field.is_required => "required".to_owned(),
            ("", Some(value)) if value.is_number() => value.to_string(),
            ("", Some(value)) => format!("`{}`", value.to_string().trim_matches('"')),
            (words, _) => words.to_owned(),
        };
        let allowed = match field.form {
            FieldForm::Like(other) if other.ends_with(&format!("/{}", field.name())) => {
                format!("as in `{}`", &other[..other.len() - field.name().len() - 1])
            }
            _ => with_terms(allowed(&field.form, field.unit)),
        };
        // A condition names the fields of the same object without their path.
        let relative = |need: String| need.replace(&format!("`{}/", field.object()), "`");
        Row {
            path,
            names: format!("`{path}`{nullable}{fixed}"),
            meaning: row.meaning.trim(),
            allowed,
            default,
            kinds: is_restricted.then(|| format!("`{}`", kinds.join("` and `"))),
            need: field.need().map(with_terms).map(relative),
        }
    }

    /// All cells but the first.
    fn cells(&self) -> String {
        let mut meaning = self.meaning.to_owned();
        if let Some(need) = &self.need {
            meaning += &format!(" Only if {need}.");
        }
        if let Some(kinds) = &self.kinds {
            meaning += &format!(" Only {kinds}.");
        }
        format!("{meaning} | {} | {}", self.allowed, self.default)
    }
}

fn with_terms(text: String) -> String {
    let replace = |text: String, (phrase, term): &(&str, &str)| text.replace(phrase, term);
    TERMS.iter().fold(text, replace)
}

/// The tables of one marker: its rows, grouped by their kinds and then by their conditions.
fn tables_of(rows: Vec<Row>) -> String {
    let mut tables = Vec::new();
    for (kinds, rows) in grouped(rows, |row| &mut row.kinds) {
        for (need, rows) in grouped(rows, |row| &mut row.need) {
            let introduction = match (&kinds, need) {
                (None, None) => String::new(),
                (None, Some(need)) => format!("Only if {need}:\n\n"),
                (Some(kinds), None) => format!("Only {kinds}:\n\n"),
                (Some(kinds), Some(need)) => format!("Only {kinds}, and only if {need}:\n\n"),
            };
            tables.push(introduction + &table(&rows));
        }
    }
    tables.join("\n")
}

/// Moves a restriction that enough rows share from these rows to a group. The other rows come first, without a restriction.
fn grouped(
    mut rows: Vec<Row>,
    restriction: fn(&mut Row) -> &mut Option<String>,
) -> Vec<(Option<String>, Vec<Row>)> {
    let all = Vec::from_iter(rows.iter_mut().map(|row| restriction(row).clone()));
    let is_shared =
        |one: &String| all.iter().flatten().filter(|it| *it == one).count() >= GROUP_MIN;
    let mut groups = vec![(None, Vec::new())];
    let mut group = 0;
    for mut row in rows {
        // A nested field stays with its object, which precedes it.
        if !row.path.contains('/') {
            let shared = restriction(&mut row).take_if(|it| is_shared(it));
            let existing = groups.iter().position(|(other, _)| *other == shared);
            group = existing.unwrap_or(groups.len());
            if existing.is_none() {
                groups.push((shared, Vec::new()));
            }
        }
        groups[group].1.push(row);
    }
    groups.retain(|(_, rows)| !rows.is_empty());
    groups
}

/// Neighbouring fields that differ only in their names share a row.
fn table(rows: &[Row]) -> String {
    let mut table = "| Field | Meaning | Allowed | Default |\n|---|---|---|---|\n".to_owned();
    for alike in rows.chunk_by(|one, other| one.cells() == other.cells()) {
        let names = Vec::from_iter(alike.iter().map(|row| row.names.as_str()));
        table += &format!("| {} | {} |\n", names.join(", "), alike[0].cells());
    }
    table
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
        FieldForm::Named(_) => "choice".to_owned(),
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
            format!("list of {} choices", range(least, most))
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
