//! Finds the rows in what was copied from a terminal or from a database client.

use serde_json::Value as Json;

use super::{COLUMNS, QUERY, interval};
use crate::scenario::read::reader;

/// The cells of a row, each with the name of its column.
#[derive(Default)]
pub struct StandbyRow(Vec<(String, String)>);

impl StandbyRow {
    pub fn cell(&self, column: &str) -> Option<&str> {
        let found = self
            .0
            .iter()
            .find(|(name, _)| name.eq_ignore_ascii_case(column));
        found.map(|(_, cell)| cell.as_str())
    }
}

/// Whether a cell is one of the ways in which clients show `NULL`.
pub fn is_null(cell: &str) -> bool {
    let bare = cell.trim_matches(['[', ']', '(', ')', '<', '>']);
    matches!(bare, "" | "\\N" | "∅" | "¤" | "␀") || bare.eq_ignore_ascii_case("null")
}

pub fn of(pasted: &str) -> Result<Vec<StandbyRow>, String> {
    if COLUMNS.iter().any(|column| {
        pasted.contains(&format!("\"{column}\":")) || pasted.contains(&format!("\"{column}\" :"))
    }) {
        return of_json(pasted);
    }
    let lines = pasted.trim_start_matches('\u{feff}').lines().zip(1..);
    let lines = lines.filter(|(line, _)| !is_decoration(line));
    let lines: Vec<Line> = lines.map(|(line, number)| Line::of(line, number)).collect();
    match lines.iter().any(Line::is_expanded_lag) {
        true => Ok(of_records(&lines)),
        false => of_table(&lines),
    }
}

/// Whether a line is a rule, a prompt, the query, or a remark of psql.
fn is_decoration(line: &str) -> bool {
    let line = line.trim();
    let is_drawn = |sign: char| "-+=|: ".contains(sign) || ('─'..='╿').contains(&sign);
    let is_rule = line.chars().all(is_drawn) && line.contains(['-', '─', '=', '═']);
    let first = line.split(' ').next().unwrap_or_default();
    let is_prompt = ["=#", "=>", "-#", "->", "=*#", "=*>"]
        .iter()
        .any(|end| first.ends_with(end));
    let is_query = first.eq_ignore_ascii_case("select") || line.contains("pg_stat_replication");
    let is_count = line.ends_with(" row)") || line.ends_with(" rows)");
    let is_remark = line.starts_with("Time: ") || line.starts_with("Expanded display");
    line.is_empty()
        || line.contains("[ RECORD ")
        || is_rule
        || is_prompt
        || is_query
        || is_count
        || is_remark
}

/// Each innermost object is a row, whatever is around it.
fn of_json(pasted: &str) -> Result<Vec<StandbyRow>, String> {
    // psql ends a line with `+` if its cell goes on.
    let lines = pasted
        .lines()
        .map(|line| line.trim_end().trim_end_matches('+'));
    let text: String = lines.collect();
    let objects = text
        .split_inclusive('}')
        .filter_map(|part| Some(&part[part.rfind('{')?..]));
    let row = |(object, number): (&str, usize)| {
        let Ok(Json::Object(fields)) = reader::parse(object.as_bytes()) else {
            return Err(format!("row {number} is not a whole JSON object"));
        };
        let cell = |(name, value): (String, Json)| match value {
            Json::String(text) => (name, text),
            other => (name, other.to_string()),
        };
        Ok(StandbyRow(fields.into_iter().map(cell).collect()))
    };
    objects.zip(1..).map(row).collect()
}

/// With `\x`, each line has a column and its cell. A column that comes again begins the next row.
fn of_records(lines: &[Line]) -> Vec<StandbyRow> {
    let mut rows: Vec<StandbyRow> = Vec::new();
    for (column, cell) in lines.iter().filter_map(Line::as_pair) {
        let pair = (column.to_owned(), cell.to_owned());
        match rows.last_mut() {
            Some(row) if row.cell(column).is_none() => row.0.push(pair),
            _ => rows.push(StandbyRow(vec![pair])),
        }
    }
    rows
}

fn of_table(lines: &[Line]) -> Result<Vec<StandbyRow>, String> {
    let Some(first) = lines.iter().position(Line::is_header) else {
        return lines.iter().map(Line::without_header).collect();
    };
    let mut header = &lines[first];
    let mut rows = Vec::new();
    for line in &lines[first..] {
        if line.is_header() {
            header = line;
            continue;
        }
        let (has, needs) = (line.cells.len(), header.cells.len());
        // Tabs at the end of a line are easily lost.
        if has > needs || (has < needs && header.separator != '\t') {
            return Err(format!(
                "line {}: it has {has} columns, and the header has {needs}. If the terminal has wrapped the lines, run: {QUERY}",
                line.number
            ));
        }
        let cells = line
            .cells
            .iter()
            .cloned()
            .chain(std::iter::repeat(String::new()));
        rows.push(StandbyRow(
            header.cells.iter().cloned().zip(cells).collect(),
        ));
    }
    Ok(rows)
}

struct Line {
    number: usize,
    separator: char,
    cells: Vec<String>,
}

impl Line {
    fn of(line: &str, number: usize) -> Self {
        let mut separators = ['\t', '|', '│', ',', ';'].into_iter();
        let separator = separators
            .find(|it| outside_quotes(line, *it).nth(1).is_some())
            .unwrap_or(' ');
        let cells =
            outside_quotes(line, separator).map(|cell| cell.trim().trim_matches(['"', '║']).trim());
        let cells = cells.filter(|cell| separator != ' ' || !cell.is_empty());
        Self {
            number,
            separator,
            cells: cells.map(str::to_owned).collect(),
        }
    }

    fn is_header(&self) -> bool {
        self.cells.iter().any(|cell| is_lag_column(cell))
    }

    /// The column and the cell, if that is all that the line has besides its borders.
    fn as_pair(&self) -> Option<(&str, &str)> {
        let mut cells = self.cells.iter().filter(|cell| !cell.is_empty());
        let pair = (
            cells.next()?.as_str(),
            cells.next().map_or("", String::as_str),
        );
        cells.next().is_none().then_some(pair)
    }

    fn is_expanded_lag(&self) -> bool {
        self.as_pair()
            .is_some_and(|(column, cell)| is_lag_column(column) && !is_lag_column(cell))
    }

    /// In a whole row, the lags come before `sync_priority` and `sync_state`. Any other row must have three intervals,
    /// or end with three empty cells.
    fn without_header(&self) -> Result<StandbyRow, String> {
        let cells = &self.cells[..];
        let is_interval =
            |cell: &&String| cell.contains([':', ' ', 'T']) && interval::us(cell).is_some();
        let intervals: Vec<&String> = cells.iter().filter(is_interval).collect();
        let is_state =
            |cell: &String| ["async", "potential", "sync", "quorum"].contains(&cell.as_str());
        let whole = cells
            .iter()
            .rposition(is_state)
            .filter(|state| *state >= STATE && self.separator != ' ');
        let is_name = |cell: &&String| !is_null(cell) && interval::us(cell).is_none();
        let (name, lags) = match (whole, cells.last_chunk::<3>()) {
            (Some(state), _) => (
                cells.get(state - STATE + NAME),
                cells[state - 4..state - 1].iter().collect(),
            ),
            _ if intervals.len() == 3 => (cells.iter().find(is_name), intervals),
            (_, Some(last))
                if last.iter().any(|cell| is_null(cell))
                    && last.iter().all(|cell| is_null(cell) || is_interval(&cell)) =>
            {
                (cells.iter().find(is_name), last.iter().collect())
            }
            _ => {
                return Err(format!(
                    "line {}: it does not have write_lag, flush_lag and replay_lag. Paste the answer to: {QUERY}",
                    self.number
                ));
            }
        };
        let named = COLUMNS
            .into_iter()
            .zip(lags)
            .chain(name.map(|name| ("application_name", name)));
        Ok(StandbyRow(
            named
                .map(|(column, cell)| (column.to_owned(), cell.clone()))
                .collect(),
        ))
    }
}

/// The places of `application_name` and `sync_state` in the view, since PostgreSQL 10.
const NAME: usize = 3;
const STATE: usize = 18;

fn is_lag_column(cell: &str) -> bool {
    COLUMNS
        .iter()
        .any(|column| cell.eq_ignore_ascii_case(column))
}

fn outside_quotes(line: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    line.split(move |sign| {
        is_quoted ^= sign == '"';
        sign == separator && !is_quoted
    })
}
