//! Reads a history from a table (CSV, TSV or Markdown), as a spreadsheet saves it. A header row names the columns.
//!
//! This module has its own tokenizer because the `csv` crate forgets which cells were quoted, and here a quoted number is a text.
//! Each row is an operation. *Doubts* are warnings about a table that can be read, but may not mean what it says. A *mark* is a
//! decimal mark: a point or a comma.

use std::borrow::Cow;

use text::confusables::is_blank;

use super::error::{NO_COLUMN, NOTHING, ParseError, error_at};
use super::failures::FAILURE_FIELDS;
use super::{Unused, is_comment, prefix};
use crate::json::{self, Fields, Json, Scalar, quoted};
use crate::warnings::rounded::{all_cut_off, has_power, has_zeros};

mod count;
mod marks;
mod warnings;

/// The canonical name of each column, with the aliases that people use for it.
const COLUMNS: [(&str, &[&str]); 9] = [
    (
        "session",
        &[
            "client",
            "clientid",
            "client_id",
            "process",
            "user",
            "thread",
        ],
    ),
    ("op", &["operation", "f", "type", "kind", "cmd", "command"]),
    ("key", &["register", "row", "object"]),
    ("value", &["val"]),
    ("from", &["old", "expected"]),
    ("to", &["new"]),
    ("ok", &["success"]),
    ("invoke", &["start", "begin", "call", "invoked"]),
    ("return", &["end", "finish", "complete", "returned"]),
];

/// The characters that may separate columns. The one that the first line has most of counts.
const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];

/// The units that the name of a column with times may have, as in `invoke (ms)`.
const UNITS: [&str; 10] = [
    "ns", "us", "µs", "μs", "ms", "s", "sec", "seconds", "utc", "UTC",
];

/// The columns with times.
const TIMES: [&str; 2] = ["invoke", "return"];

/// The columns with values.
const VALUES: [&str; 3] = ["value", "from", "to"];

/// Which columns a table must have.
const REQUIRED: [&str; 4] = ["session", "op", "invoke", "return"];

/// How many lines may be above the names of the columns, such as a title or a remark by the program that exported the
/// table.
const ABOVE_MAX: usize = 20;

/// How many cells a row may have. Spreadsheets have up to 16,384.
const COLUMNS_MAX: usize = 20_000;

/// How many bytes at the start of a text show whether it is a table, and of which kind.
const HEAD_MAX: usize = 1 << 20;

/// Whether one of the first lines has the names of the needed columns.
pub fn has_header(text: &str) -> bool {
    header(text).is_some()
}

/// Whether the first line looks like names of columns, or a line soon after it has them.
pub fn is_csv(text: &str) -> bool {
    let mut lines = text.lines().map(|line| line.trim_start_matches(is_blank));
    let first = lines.find(|line| !line.is_empty() && !is_comment(line));
    let first = first.unwrap_or("");
    !first.starts_with(['{', '['])
        && (prefix(first, HEAD_MAX).contains(SEPARATORS) || header(text).is_some())
}

/// The line that has the names of all needed columns.
fn header(text: &str) -> Option<&str> {
    let mut lines = prefix(text, HEAD_MAX).lines().take(ABOVE_MAX);
    lines.find(|line| {
        let cells = line.split(SEPARATORS);
        has_required(cells.map(|cell| cell.trim().trim_matches(['"', '`', '*'])))
    })
}

fn has_required<'a>(names: impl Iterator<Item = &'a str>) -> bool {
    let columns: Vec<_> = names.map(column).collect();
    let mut required = REQUIRED.into_iter();
    required.all(|required| columns.contains(&Some(required)))
}

/// What a table says, besides its operations.
#[derive(Default)]
pub struct Table {
    /// The warnings about the table.
    pub doubts: Vec<String>,
    /// The warning about a time or a value that looks rounded.
    pub rounded: Option<String>,
    /// The columns that are ignored.
    pub unused: Unused,
}

/// Reads a table. `on_operation` gets each operation, with its line and the fields that a line of JSON would have. All of them at
/// once would need much memory.
pub fn table(
    text: &str,
    mut on_operation: impl FnMut(usize, Fields) -> Result<(), ParseError>,
) -> Result<Table, ParseError> {
    let separator = detect_separator(text);
    count::check_limits(text, separator)?;
    // The rows from the header on, each with its line, and whether every cell was in quotes.
    let (mut rows, are_quoted) = cleaned(text, separator)?;
    if rows.is_empty() {
        return Ok(Table::default());
    }
    let (line, names) = rows.remove(0);
    // For each column, its canonical name, if it has one.
    let columns = columns(line, &names)?;
    check_units(line, &names)?;
    let mut doubts = Vec::from_iter(warnings::doubled(&names, &columns));
    if !are_quoted {
        doubts.extend(drop_comments(&mut rows, &columns));
    }
    check_key_column(line, &names, &columns, &rows)?;
    doubts.extend(check_row_lengths(&rows, &columns)?);
    doubts.extend(warnings::long_quote(&rows, separator));
    doubts.extend(warnings::empty_write(&rows, &columns));
    doubts.extend(warnings::missing_value(&rows, &columns));
    let (times, values) = (
        cells_of(&rows, &columns, &TIMES),
        cells_of(&rows, &columns, &VALUES),
    );
    let time_mark = time_mark(separator, times.clone())?;
    doubts.extend(marks::guessed(separator, time_mark, times.clone()));
    if separator == ',' && !are_quoted {
        doubts.extend(warnings::parted_number(&rows, &names, &columns));
    }
    // The values use the decimal mark of the times, unless they show another one.
    let value_mark = marks::sure_mark(values.clone()).unwrap_or(time_mark);
    doubts.extend(warnings::same_number(&rows, &columns, value_mark));
    let rounded = rounding_warning(times, values);

    for (line, cells) in rows {
        on_operation(line, row_fields(cells, &columns, time_mark, value_mark))?;
    }
    let mut unused = Unused::default();
    for (name, column) in names.iter().zip(&columns) {
        if !column.is_some_and(is_known_field) && !name.text.is_empty() {
            unused.add(&name.text);
        }
    }
    Ok(Table {
        doubts,
        rounded,
        unused,
    })
}

/// The separator that the header, or else the first line, has most of.
fn detect_separator(text: &str) -> char {
    let first = prefix(text.trim_start(), HEAD_MAX)
        .lines()
        .next()
        .unwrap_or("");
    let first = header(text).unwrap_or(first);
    let separator = SEPARATORS
        .into_iter()
        .max_by_key(|separator| first.matches(*separator).count());
    separator.unwrap_or(',')
}

/// Fails if the header's columns name different units.
fn check_units(line: usize, names: &[Cell]) -> Result<(), ParseError> {
    let units = names.iter().filter(|cell| column(&cell.text).is_some());
    let mut units =
        units.filter_map(|cell| Some((canonical_unit(split_unit(&cell.text)?.1), &cell.text)));
    if let Some((unit, first)) = units.next()
        && let Some((_, other)) = units.find(|(other, _)| *other != unit)
    {
        let allowed = format!("the same unit as in {}", quoted(first));
        return Err(error_at(line, "a column", quoted(other), &allowed));
    }
    Ok(())
}

/// Fails if the table has no key column, but has a column that may be meant as one.
fn check_key_column(
    line: usize,
    names: &[Cell],
    columns: &[Option<&str>],
    rows: &[(usize, Vec<Cell>)],
) -> Result<(), ParseError> {
    if let Some(others) = maybe_keys(names, columns, rows) {
        let allowed = format!(
            "a column with the name key, for what was read or written. Is it {others}? If all lines are about one key, add a column with its name"
        );
        return Err(error_at(line, "key", NOTHING.to_owned(), &allowed));
    }
    Ok(())
}

/// Looks at the first row with more cells than the header. Fails if an extra cell is a number, and otherwise returns a warning.
fn check_row_lengths(
    rows: &[(usize, Vec<Cell>)],
    columns: &[Option<&str>],
) -> Result<Option<String>, ParseError> {
    let is_longer = |row: &&(usize, Vec<Cell>)| {
        let mut others = row.1.iter().skip(columns.len());
        others.any(|cell| !cell.text.is_empty())
    };
    let Some((line, cells)) = rows.iter().find(is_longer) else {
        return Ok(None);
    };
    let value = format!("{} cells", cells.len());
    let allowed = format!(
        "{}, as many as the table has columns. If a number has a comma, write a point, as 0.5",
        columns.len()
    );
    let is_number =
        |cell: &Cell| matches!(json::parse(&cell.text), Ok(Json::Scalar(Scalar::Number(_))));
    // A comma inside a number may have parted it. Only a remark after the last column does no harm.
    if cells.iter().skip(columns.len()).any(is_number) {
        return Err(error_at(*line, "the line", value, &allowed));
    }
    Ok(Some(format!(
        "Line {line} has more cells than the table has columns. The extra cells don't count."
    )))
}

/// The line and the text of each cell in the columns with these `names`, row by row.
fn cells_of<'a>(
    rows: &'a [(usize, Vec<Cell>)],
    columns: &[Option<&str>],
    names: &[&str],
) -> impl Iterator<Item = (usize, &'a str)> + Clone + use<'a> {
    let position = |name: &&str| columns.iter().position(|other| *other == Some(*name));
    let indices: Vec<usize> = names.iter().filter_map(position).collect();
    rows.iter().flat_map(move |(line, cells)| {
        let cells = indices
            .clone()
            .into_iter()
            .filter_map(|index| cells.get(index));
        cells.map(|cell| (*line, cell.text.trim()))
    })
}

/// The decimal mark of the times. Fails if a time can be read in two ways.
fn time_mark<'a>(
    separator: char,
    times: impl Iterator<Item = (usize, &'a str)> + Clone,
) -> Result<char, ParseError> {
    marks::decimal_mark(separator, times).map_err(|(line, time)| {
        let (name, mark) = if time.contains(',') {
            ("comma", ',')
        } else {
            ("point", '.')
        };
        let allowed = format!("all times with a point before the decimals, and nothing after the thousands. Here the {name} may be either. If decimals follow it, give whole numbers some too: 13{mark}0");
        error_at(line, "a time", quoted(time), &allowed)
    })
}

/// A sentence about the first time or value that looks rounded.
fn rounding_warning<'a>(
    times: impl Iterator<Item = (usize, &'a str)> + Clone,
    mut values: impl Iterator<Item = (usize, &'a str)>,
) -> Option<String> {
    let (line, number) = times
        .clone()
        .find(|(_, time)| has_power(time))
        .or_else(|| values.find(|(_, value)| has_power(value) || has_zeros(value)))
        .or_else(|| all_cut_off(times))?;
    Some(format!(
        "Line {line} has the number {number}, which looks rounded. If a program has rounded it, a broken promise can look kept. Then save the history again with all digits."
    ))
}

/// The fields that a line of JSON would have for this row. The marks are the decimal marks of the times and of the values.
fn row_fields(
    cells: Vec<Cell>,
    columns: &[Option<&'static str>],
    time_mark: char,
    value_mark: char,
) -> Fields {
    let mut fields = Fields::new();
    for (column, cell) in columns.iter().zip(cells) {
        let Some(name) = column else { continue };
        // Skips empty cells. But an empty `return` is an unknown outcome, and an empty value is null.
        if cell.is_empty() && *name != "return" && !VALUES.contains(name) {
            continue;
        }
        // A time is a number, even in quotes.
        let is_time = TIMES.contains(name);
        let has_comma = value_mark == ',' && VALUES.contains(name) && !cell.is_quoted;
        let mark = if is_time { time_mark } else { value_mark };
        let plain = (is_time || has_comma).then(|| marks::to_json_number(cell.text.trim(), mark));
        let cell = Cell {
            is_quoted: cell.is_quoted && !is_time,
            text: plain.flatten().unwrap_or(cell.text),
        };
        let value = match *name {
            "session" | "key" | "op" => Scalar::Text(cell.text),
            _ => cell.value(),
        };
        fields.push((Cow::Borrowed(*name), Json::Scalar(value)));
    }
    if !columns.contains(&Some("key")) {
        fields.push((
            Cow::Borrowed("key"),
            Json::Scalar(Scalar::Text("register".to_owned())),
        ));
    }
    fields
}

/// The rows of a table, each with its line.
type Rows = Vec<(usize, Vec<Cell>)>;

/// The rows from the names of the columns on, without decoration, and whether all cells were in quotes.
fn cleaned(text: &str, separator: char) -> Result<(Rows, bool), ParseError> {
    let text = match separator {
        '|' => without_frame(text),
        _ => Cow::Borrowed(text),
    };
    let mut rows = tokenize(&text, separator)?;
    rows.retain(|(_, row)| !is_decoration(row));
    if separator == '|' {
        let cells = rows.iter_mut().flat_map(|(_, row)| row);
        cells.for_each(Cell::remove_markdown);
    }
    // Skips the lines above the names.
    let mut above = rows.iter().take(ABOVE_MAX);
    let names = above.position(|(_, row)| has_required(row.iter().map(|cell| cell.text.as_str())));
    rows.drain(..names.unwrap_or(0));
    // If a program puts all cells in quotes, the quotes mean nothing.
    let are_quoted = rows
        .iter()
        .flat_map(|(_, row)| row)
        .all(|cell| cell.is_quoted);
    if are_quoted {
        let cells = rows.iter_mut().flat_map(|(_, row)| row);
        cells.for_each(|cell| cell.is_quoted = false);
    }
    Ok((rows, are_quoted))
}

/// What each column means, by the names in this line.
fn columns(line: usize, names: &[Cell]) -> Result<Vec<Option<&'static str>>, ParseError> {
    let mut columns: Vec<Option<&str>> = names.iter().map(|cell| column(&cell.text)).collect();
    // A column with the name itself counts more than one with another name for the same.
    for index in 0..columns.len() {
        let is_exact = |index: usize| {
            columns[index].is_some_and(|name| names[index].text.trim().eq_ignore_ascii_case(name))
        };
        let mut same = (0..columns.len()).filter(|other| columns[*other] == columns[index]);
        if columns[index].is_some() && !is_exact(index) && same.any(is_exact) {
            columns[index] = failure_column(&names[index].text);
        }
    }
    for required in REQUIRED {
        if !columns.contains(&Some(required)) {
            let named: Vec<&str> = names.iter().map(|cell| cell.text.as_str()).collect();
            let allowed = format!("The header has only {}", named.join(", "));
            return Err(error_at(line, required, NO_COLUMN.to_owned(), &allowed));
        }
    }
    Ok(columns)
}

/// Removes the comments between operations. Returns a sentence about one that may be an operation.
fn drop_comments(rows: &mut Vec<(usize, Vec<Cell>)>, columns: &[Option<&str>]) -> Option<String> {
    let required =
        ["op", "invoke"].map(|name| columns.iter().position(|column| *column == Some(name)));
    let is_operation = |cells: &[Cell]| {
        let mut required = required.iter().flatten().map(|index| cells.get(*index));
        required.all(|cell| cell.is_some_and(|cell| !cell.text.is_empty()))
    };
    // If all rows look like comments, their sessions have names such as #1.
    let are_all_comments = rows.iter().all(|(_, cells)| is_comment(&cells[0].text));
    let mut doubt = None;
    rows.retain(|(line, cells)| {
        let first = &cells[0];
        if first.is_quoted || !is_comment(&first.text) {
            return true;
        }
        let mark = if first.text.starts_with('#') { "#" } else { "//" };
        let rest = first.text.strip_prefix(mark);
        let may_be_name =
            rest.is_some_and(|rest| !rest.starts_with(is_blank)) && is_operation(cells);
        if may_be_name && !are_all_comments {
            doubt.get_or_insert_with(|| {
                format!("Line {line} begins with {mark}, so it does not count. If that is part of a name, put the name in quotes.")
            });
        }
        may_be_name && are_all_comments
    });
    doubt
}

/// Whether this is a row that a database's command line adds: dashes below the names, or "(3 rows)" at the end.
fn is_decoration(row: &[Cell]) -> bool {
    match row {
        [Cell { text, .. }] => {
            text.starts_with('(') && text.ends_with(')') && text.contains(" row")
        }
        _ => row
            .iter()
            .all(|cell| cell.text.starts_with('-') && cell.text.trim_matches('-').is_empty()),
    }
}

/// A table as Markdown has it, without the lines at its edges, the one below the names, and the text around it.
fn without_frame(text: &str) -> Cow<'_, str> {
    let lines = text.split('\n').map(|line| {
        let line = line.trim();
        let is_text = !line.contains('|');
        if is_text || line.chars().all(|character| "-:|+ ".contains(character)) {
            return "";
        }
        // Without a bar at its beginning, a bar at the end of a line is followed by an empty cell.
        match line.strip_prefix('|') {
            Some(line) => line.strip_suffix('|').unwrap_or(line),
            None => line,
        }
    });
    Cow::Owned(lines.flat_map(|line| [line, "\n"]).collect())
}

/// Renames the fields of an operation that have one of the other names for a column, or its name in capitals.
pub fn normalize_field_names(mut fields: Fields) -> Fields {
    let has = |fields: &Fields, name: &str| fields.iter().any(|(other, _)| other == name);
    for index in 0..fields.len() {
        let name = &fields[index].0;
        if name.bytes().any(|byte| byte.is_ascii_uppercase())
            && let Some((column, _)) = COLUMNS
                .iter()
                .find(|(column, _)| name.eq_ignore_ascii_case(column))
            && !has(&fields, column)
        {
            fields[index].0 = Cow::Borrowed(column);
        }
    }
    if REQUIRED.iter().all(|required| has(&fields, required)) {
        return fields;
    }
    let units = fields.iter();
    let mut units = units.filter_map(|(name, _)| Some(canonical_unit(split_unit(name)?.1)));
    if let Some(unit) = units.next()
        && units.any(|other| other != unit)
    {
        return fields;
    }
    for index in 0..fields.len() {
        if let Some(name) = column(&fields[index].0)
            && !has(&fields, name)
        {
            fields[index].0 = Cow::Borrowed(name);
        }
    }
    fields
}

/// If a table has no column for the key: the names of those that may be it, because they have a value on each line and no
/// known meaning. Without such a column, all operations are on one key.
fn maybe_keys(
    names: &[Cell],
    columns: &[Option<&str>],
    rows: &[(usize, Vec<Cell>)],
) -> Option<String> {
    let is_full = |index: usize| {
        let mut cells = rows.iter().map(|(_, cells)| cells.get(index));
        cells.all(|cell| cell.is_some_and(|cell| !cell.text.is_empty()))
    };
    let others = names.iter().zip(columns).enumerate();
    let others = others.filter(|(index, (_, column))| column.is_none() && is_full(*index));
    let others: Vec<String> = others.map(|(_, (name, _))| quoted(&name.text)).collect();
    (!columns.contains(&Some("key")) && !others.is_empty()).then(|| others.join(" or "))
}

/// Whether a field of an operation counts, by its canonical name.
pub fn is_known_field(name: &str) -> bool {
    COLUMNS.iter().any(|(column, _)| *column == name)
}

/// The canonical name for a column's name or alias; `None` if the column is ignored.
pub fn column(name: &str) -> Option<&'static str> {
    let named = |name: &str| {
        let name = name.trim().to_lowercase();
        let mut columns = COLUMNS.iter();
        let found = columns.find(|(column, others)| *column == name || others.contains(&&*name));
        found.map(|(column, _)| *column)
    };
    named(name)
        .or_else(|| {
            let column = named(split_unit(name)?.0);
            column.filter(|column| TIMES.contains(column))
        })
        .or_else(|| failure_column(name))
}

/// The canonical name, if this column may say that an operation has failed.
fn failure_column(name: &str) -> Option<&'static str> {
    let mut names = FAILURE_FIELDS.into_iter();
    names.find(|field| name.trim().eq_ignore_ascii_case(field))
}

/// The name of a column and its unit, as in `invoke (ms)` or `invoke_ms`. `None` if it has no unit.
fn split_unit(name: &str) -> Option<(&str, &str)> {
    let name = name.trim().trim_end_matches([')', ']']);
    let (name, unit) = name.rsplit_once(['(', '[', '_', ' '])?;
    UNITS
        .contains(&unit)
        .then(|| (name.trim_end_matches([' ', '_']), unit))
}

/// One name for units that have several.
fn canonical_unit(unit: &str) -> &str {
    match unit {
        "us" | "μs" => "µs",
        "sec" | "seconds" => "s",
        "utc" => "UTC",
        other => other,
    }
}

/// One cell.
#[derive(Default)]
struct Cell {
    text: String,
    is_quoted: bool,
}

impl Cell {
    fn is_empty(&self) -> bool {
        self.text.is_empty() && !self.is_quoted
    }

    /// Removes the marks with which Markdown shows a cell in bold, in italics or as code.
    fn remove_markdown(&mut self) {
        for mark in ["**", "*", "`"] {
            let inner = self
                .text
                .strip_prefix(mark)
                .and_then(|rest| rest.strip_suffix(mark));
            if let Some(inner) =
                inner.filter(|inner| !self.is_quoted && !inner.trim_matches('*').is_empty())
            {
                self.text = inner.to_owned();
            }
        }
    }

    /// The value of a cell. In quotes, a number is a text.
    fn value(self) -> Scalar {
        match json::parse(self.text.trim()) {
            Ok(Json::Scalar(scalar)) if !self.is_quoted => scalar,
            // Databases export a missing value as a word.
            _ if !self.is_quoted && ["", "NULL", "Null", "\\N"].contains(&&*self.text) => {
                Scalar::Null
            }
            _ => match self.text.to_lowercase().as_str() {
                "true" => Scalar::Bool(true),
                "false" => Scalar::Bool(false),
                _ => Scalar::Text(self.text),
            },
        }
    }
}

/// The rows that are not empty, with their lines.
fn tokenize(text: &str, separator: char) -> Result<Vec<(usize, Vec<Cell>)>, ParseError> {
    let mut rows = Vec::new();
    let (mut line, mut begin) = (1, 1);
    let mut row = vec![Cell::default()];
    let mut characters = text.chars().peekable();
    let mut is_in_quotes = false;
    while let Some(next) = characters.next() {
        line += usize::from(next == '\n');
        let cell = row.last_mut().expect("a row has at least one cell");
        match next {
            '"' if is_in_quotes && characters.peek() == Some(&'"') => {
                characters.next();
                cell.text.push('"');
            }
            '"' if is_in_quotes => is_in_quotes = false,
            '"' if cell.text.trim().is_empty() => {
                // Blanks before a quote mean nothing.
                cell.text.clear();
                (is_in_quotes, cell.is_quoted) = (true, true);
            }
            _ if is_in_quotes => cell.text.push(next),
            '\n' => {
                let done = std::mem::replace(&mut row, vec![Cell::default()]);
                rows.extend(trimmed(done).map(|row| (begin, row)));
                begin = line;
            }
            '\r' => {}
            // In Markdown, this is a bar inside a cell.
            '\\' if separator == '|' && characters.next_if_eq(&'|').is_some() => {
                cell.text.push('|')
            }
            next if next == separator => row.push(Cell::default()),
            _ if cell.is_quoted && is_blank(next) => {}
            _ if cell.is_quoted => {
                let allowed = "a separator or the end of the line after a closing quote. Write a quote inside a value twice";
                let rest = characters.take_while(|next| !matches!(next, '\n' | '\r'));
                let value: String = [next].into_iter().chain(rest).collect();
                return Err(error_at(line, "the line", quoted(&value), allowed));
            }
            _ => cell.text.push(next),
        }
    }
    if is_in_quotes {
        let last = row.pop().unwrap_or_default();
        return Err(error_at(
            begin,
            "the line",
            quoted(&last.text),
            "a closing quote",
        ));
    }
    rows.extend(trimmed(row).map(|row| (begin, row)));
    Ok(rows)
}

/// Removes the blanks around cells that are not in quotes. `None` if the row is empty.
fn trimmed(mut row: Vec<Cell>) -> Option<Vec<Cell>> {
    for cell in row.iter_mut().filter(|cell| !cell.is_quoted) {
        cell.text = cell.text.trim_matches(is_blank).to_owned();
    }
    row.shrink_to_fit();
    let is_something = |cell: &Cell| cell.is_quoted || !cell.text.is_empty();
    row.iter().any(is_something).then_some(row)
}
