//! Warnings about a table that can be read but may not mean what it says. Each function returns a sentence, if its warning
//! applies.
//!
//! `rows` has each row's line and cells, `names` the header's cells, and `columns` the canonical name of each column, if it has
//! one.

use super::{Cell, TIMES, VALUES, marks};
use crate::json::{self, Json, Scalar, quoted};
use crate::read::record::is_write;

/// What programs write for a missing value, in small letters.
const MISSING: [&str; 12] = [
    "-", "–", "—", "none", "nil", "(nil)", "nan", "(null)", "<null>", "na", "n/a", "#n/a",
];

/// How many values with a point or an exponent are compared with all others.
const SPELLINGS_MAX: usize = 20;

/// A sentence about a value in quotes that has as many separators as a whole row, over several lines. A quote that nobody
/// has closed may have swallowed operations.
pub fn long_quote(rows: &[(usize, Vec<Cell>)], separator: char) -> Option<String> {
    let (line, value) = rows.iter().find_map(|(line, cells)| {
        let spans_rows = |cell: &&Cell| {
            cell.text.contains('\n') && cell.text.matches(separator).count() + 1 >= cells.len()
        };
        Some((line, &cells.iter().find(spans_rows)?.text))
    })?;
    let last = line + value.matches('\n').count();
    Some(format!(
        "Line {line} has a quote, and the next one is in line {last}. So what is between them is one value. If it is several operations, remove the quotes."
    ))
}

/// A sentence about a number that a decimal comma may have split into two cells, in a table whose columns are separated by
/// commas. The sign of that is digits in an unknown column directly after the last column of times or values.
pub fn parted_number(
    rows: &[(usize, Vec<Cell>)],
    names: &[Cell],
    columns: &[Option<&str>],
) -> Option<String> {
    let is_number = |name: &str| TIMES.contains(&name) || VALUES.contains(&name);
    let after_numbers = columns
        .iter()
        .rposition(|name| name.is_some_and(is_number))?
        + 1;
    let name = names.get(after_numbers)?;
    if columns[after_numbers].is_some() {
        return None;
    }
    let [invoke, returns] =
        TIMES.map(|name| columns.iter().position(|column| *column == Some(name)));
    let (invoke, returns) = (invoke?, returns?);
    let has_digits = |cells: &[Cell], index: usize| {
        let cell = cells
            .get(index)
            .filter(|cell| !cell.is_quoted && !cell.is_empty());
        cell.is_some_and(|cell| cell.text.bytes().all(|byte| byte.is_ascii_digit()))
    };
    // If some time has more than digits, such as a decimal point, the table does not use decimal commas.
    if !rows.iter().all(|(_, cells)| has_digits(cells, invoke)) {
        return None;
    }
    let may_be_split =
        |cells: &[Cell]| has_digits(cells, returns) && has_digits(cells, after_numbers);
    let (line, cells) = rows.iter().find(|(_, cells)| may_be_split(cells))?;
    Some(format!(
        "Line {line} begins at {} and returns at {}. Its {} in the column {} does not count. If that is part of a number with a comma, write a point, as 0.5.",
        cells[invoke].text,
        cells[returns].text,
        cells[after_numbers].text,
        quoted(&name.text)
    ))
}

/// A sentence about a write or a `cas` without a value. If a spreadsheet has merged cells, only the first of them has it.
pub fn empty_write(rows: &[(usize, Vec<Cell>)], columns: &[Option<&str>]) -> Option<String> {
    let position = |name| columns.iter().position(|column| *column == Some(name));
    let op = position("op")?;
    let [value, from, to] = VALUES.map(position);
    let writes_nothing = |(_, cells): &&(usize, Vec<Cell>)| {
        // Whether the table has this column, and the row has nothing in it.
        let is_empty = |index: &Option<usize>| {
            let cell = index.map(|index| cells.get(index));
            cell.is_some_and(|cell| cell.is_none_or(Cell::is_empty))
        };
        match cells.get(op) {
            Some(cell) if is_write(&cell.text) => is_empty(&value),
            Some(cell) if cell.text.eq_ignore_ascii_case("cas") => [from, to].iter().any(is_empty),
            _ => false,
        }
    };
    let (line, _) = rows.iter().find(writes_nothing)?;
    Some(format!(
        "Line {line} writes an empty value, which counts as null."
    ))
}

/// A sentence about a word or an empty text that stands for a missing value in other programs, and is a text here.
pub fn missing_value(rows: &[(usize, Vec<Cell>)], columns: &[Option<&str>]) -> Option<String> {
    let is_value = |column: &Option<&str>| column.is_some_and(|name| VALUES.contains(&name));
    let is_word = |text: &str| MISSING.iter().any(|word| text.eq_ignore_ascii_case(word));
    let looks_missing = |cell: &Cell| {
        if cell.is_quoted {
            cell.text.is_empty()
        } else {
            is_word(&cell.text)
        }
    };
    let (line, word) = rows.iter().find_map(|(line, cells)| {
        let mut values = cells.iter().zip(columns);
        let (cell, _) = values.find(|(cell, column)| is_value(column) && looks_missing(cell))?;
        Some((line, &cell.text))
    })?;
    Some(format!(
        "{} in line {line} counts as a text. If it means that there is no value, leave the cell empty.",
        quoted(word)
    ))
}

/// A sentence about two values that are written differently and count as one number, such as `1.1` and `1.10`. They may be
/// meant as version numbers, or a point may separate thousands. `mark` is the decimal mark.
pub fn same_number(
    rows: &[(usize, Vec<Cell>)],
    columns: &[Option<&str>],
    mark: char,
) -> Option<String> {
    let is_value = |column: &Option<&str>| column.is_some_and(|name| VALUES.contains(&name));
    let indices = columns
        .iter()
        .enumerate()
        .filter(|(_, column)| is_value(column));
    let indices: Vec<usize> = indices.map(|(index, _)| index).collect();
    let values = || {
        rows.iter().flat_map(|(line, cells)| {
            let cells = indices.iter().filter_map(|index| cells.get(*index));
            let cells = cells.filter(|cell| !cell.is_quoted);
            cells.map(|cell| (*line, cell.text.trim()))
        })
    };
    // Whole numbers are written in one way.
    let has_point_or_exponent = |text: &str| text.contains(['.', ',', 'e', 'E']);
    let parsed = |text: &str| match json::parse(text) {
        Ok(Json::Scalar(number @ Scalar::Number(_))) => Some(number),
        _ => None,
    };
    let number = |text: &str| match mark {
        ',' => parsed(&marks::to_json_number(text, mark)?),
        _ => parsed(text),
    };
    let mut spellings: Vec<(Scalar, &str)> = Vec::new();
    for (_, text) in values().filter(|(_, text)| has_point_or_exponent(text)) {
        if spellings.len() < SPELLINGS_MAX
            && spellings.iter().all(|(_, known)| *known != text)
            && let Some(number) = number(text)
        {
            spellings.push((number, text));
        }
    }
    if spellings.is_empty() {
        return None;
    }
    let (line, other, text) = values().find_map(|(line, text)| {
        let value = number(text)?;
        let mut others = spellings.iter();
        let (_, other) = others.find(|(number, other)| *number == value && *other != text)?;
        Some((line, *other, text))
    })?;
    Some(format!(
        "{} and {} (line {line}) count as one number. If they are different values, put both in quotes.",
        quoted(other),
        quoted(text)
    ))
}

/// A sentence about two columns with the same meaning, if there are any. Only the first one counts.
pub fn doubled(names: &[Cell], columns: &[Option<&str>]) -> Option<String> {
    let mut indices = 0..columns.len();
    let (first, second) = indices.find_map(|index| {
        let name = columns[index]?;
        let first = columns[..index]
            .iter()
            .position(|other| *other == Some(name))?;
        Some((first, index))
    })?;
    Some(format!(
        "Columns {} ({}) and {} ({}) of the table mean the same. Only the first one counts.",
        first + 1,
        quoted(&names[first].text),
        second + 1,
        quoted(&names[second].text)
    ))
}
