//! Splits text that was copied from a terminal or a database client into rows and named cells.
//!
//! Accepts tables (psql's formats, CSV, tabs) with or without a header, psql's expanded records (`\x`), and JSON. Prompts, the
//! query and psql's status lines are skipped. A "round" is one repetition of the query by `\watch`.

use std::net::IpAddr;

use serde_json::Value as Json;

use super::{LAG_COLUMNS, QUERY, interval};
use crate::scenario::read::reader;

/// What spreadsheets call a row that sums up the others, in lower case and without spaces.
const SUMMARY_LABELS: &str = "total totals subtotal grandtotal sum average avg mean median minimum maximum \
    summe gesamt ergebnis gesamtergebnis mittelwert suma promedio totalgeneral somme moyenne totale 合计 总计 汇总 平均值 合計";

/// The most columns of a table without borders.
const COLUMNS_MAX: usize = 64;

// The column indices of `application_name` and `sync_state` in the full view, since PostgreSQL 10.
const NAME_INDEX: usize = 3;
const STATE_INDEX: usize = 18;

/// One row of the view.
pub struct StandbyRow {
    /// The cells, each with the name of its column.
    cells: Vec<(String, String)>,
    /// Whether something separates it from the row before, as between two rounds of `\watch`.
    pub starts_round: bool,
}

impl StandbyRow {
    pub fn cell(&self, column: &str) -> Option<&str> {
        let found = self.cells.iter().find(|(name, _)| is_heading(name, column));
        found.map(|(_, cell)| cell.as_str())
    }

    /// Returns the row's label if it names a total or an average. A row with an address is a standby, whatever its name is.
    pub fn summary_label(&self) -> Option<&str> {
        let is_label = |cell: &str| {
            let label = cell.replace([' ', ':', '*'], "").to_lowercase();
            SUMMARY_LABELS
                .split_whitespace()
                .any(|known| known == label)
        };
        let first = self.cells.first().map(|(_, cell)| cell.as_str());
        let mut labels = first.into_iter().chain(self.cell("application_name"));
        let address = self.cell("client_addr");
        let has_address = address.is_some_and(|cell| !is_null(cell) && !is_label(cell));
        if has_address {
            return None;
        }
        labels.find(|cell| is_label(cell))
    }
}

/// Whether a cell is one of the ways in which clients show `NULL`.
pub fn is_null(cell: &str) -> bool {
    let bare = cell.trim_matches(['[', ']', '(', ')', '<', '>']);
    matches!(bare, "" | "\\N" | "∅" | "¤" | "␀") || bare.eq_ignore_ascii_case("null")
}

/// Detects the format, and returns the rows.
pub fn parse(pasted: &str) -> Result<Vec<StandbyRow>, String> {
    if LAG_COLUMNS.iter().any(|column| {
        pasted.contains(&format!("\"{column}\":")) || pasted.contains(&format!("\"{column}\" :"))
    }) {
        return parse_json(pasted);
    }
    let mut lines = Vec::new();
    // In a table without borders: the positions between the columns, from the last ruler.
    let mut gaps = Vec::new();
    // The numbers of the lines that separate two rounds.
    let mut round_breaks = Vec::new();
    for (text, number) in pasted.lines().zip(1..) {
        let line = Line::parse(text, number).split_at_gaps(text, &gaps);
        let is_first_record = text.contains("[ RECORD 1 ]") || text.trim() == "* Record 1";
        if is_ruler(text) {
            gaps = column_gaps(text);
        } else if is_decoration(text) {
            if is_first_record {
                round_breaks.push(number);
            }
        } else if is_status_line(text, &line) {
            round_breaks.push(number);
        } else {
            lines.push(line);
        }
    }
    if lines.iter().any(Line::is_expanded_lag) {
        Ok(parse_records(&lines, &round_breaks))
    } else {
        parse_table(&lines)
    }
}

/// Whether a line is a horizontal rule, such as `-----+-----`.
fn is_ruler(line: &str) -> bool {
    let is_border = |c: char| "-+=|: ".contains(c) || ('─'..='╿').contains(&c);
    line.trim().chars().all(is_border) && line.contains(['-', '─', '=', '═'])
}

/// Returns the character indices of the spaces in a ruler. With psql's `border=0`, only these show where the columns are.
fn column_gaps(ruler: &str) -> Vec<usize> {
    let is_borderless = !ruler.starts_with(' ') && ruler.chars().all(|c| "-─ ".contains(c));
    let chars = ruler.trim_end().chars().enumerate();
    let gaps = chars.filter(|(_, c)| is_borderless && *c == ' ');
    gaps.map(|(index, _)| index).collect()
}

/// Whether a line is blank, a prompt, the query, or the heading of a record.
fn is_decoration(line: &str) -> bool {
    let line = line.trim();
    let first = line.split(' ').next().unwrap_or_default();
    let is_prompt = ["=#", "=>", "-#", "->", "=*#", "=*>"]
        .iter()
        .any(|end| first.ends_with(end));
    let is_query = first.eq_ignore_ascii_case("select") || line.contains("pg_stat_replication");
    // A spreadsheet saves an empty row as its separators.
    let is_blank = line.chars().all(|c| ",;".contains(c));
    let is_heading = line.contains("[ RECORD ") || line.starts_with("* Record ");
    is_blank || is_heading || is_prompt || is_query || line.starts_with("^C")
}

/// Whether a line is a message from psql. The wording depends on the language, so only the shape counts: `(2 rows)` and the title
/// of `\watch` end with a number in brackets, `Time: 1.2 ms` has a label and a number, and the rest are sentences.
fn is_status_line(text: &str, line: &Line) -> bool {
    let text = text.trim();
    // An interval such as `00:00:01` or `PT1S`.
    let is_lag = |word: &&str| word.contains([':', 'T']) && interval::parse_us(word).is_some();
    let filled = line.cells.iter().filter(|cell| !cell.is_empty()).count();
    let has_cells = text.contains(['|', '│']) || (line.separator != ' ' && filled > 2);
    let has_lags = text.split_whitespace().filter(is_lag).count() > 1;
    if has_cells || has_lags || line.cells.iter().any(|cell| is_known_column(cell)) {
        return false;
    }
    let is_digit = |c: char| c.is_ascii_digit();
    let bracket = text.strip_suffix([')', '）']);
    let bracket = bracket.and_then(|rest| rest.rsplit_once(['(', '（']));
    let labelled = text.split_once([':', '：']);
    let ends_with_bracketed_number = bracket.is_some_and(|(_, inside)| inside.contains(is_digit));
    let is_labelled_number = labelled.is_some_and(|(label, rest)| {
        !label.contains(is_digit) && rest.trim_start().starts_with(is_digit)
    });
    let is_sentence =
        text.ends_with(['.', '。']) || (text.contains(' ') && !text.contains(is_digit));
    ends_with_bracketed_number || is_labelled_number || is_sentence
}

/// Each innermost object is a row, whatever is around it.
fn parse_json(pasted: &str) -> Result<Vec<StandbyRow>, String> {
    // psql ends a line with `+` if its cell goes on.
    let lines = pasted
        .lines()
        .map(|line| line.trim_end().trim_end_matches('+'));
    let text: String = lines.collect();
    let row = |((object, starts_round), number): ((&str, bool), usize)| {
        let Ok(Json::Object(fields)) = reader::parse(object.as_bytes()) else {
            return Err(format!("row {number} is not a whole JSON object"));
        };
        let cell = |(name, value): (String, Json)| match value {
            Json::String(text) => (name, text),
            other => (name, other.to_string()),
        };
        Ok(StandbyRow {
            cells: fields.into_iter().map(cell).collect(),
            starts_round,
        })
    };
    let objects = innermost_objects(&text);
    objects.into_iter().zip(1..).map(row).collect()
}

/// Returns each innermost JSON object, and whether it is the first of an array. The last may be cut off. Braces in strings are
/// ignored.
fn innermost_objects(text: &str) -> Vec<(&str, bool)> {
    let is_first = |start: usize| text[..start].trim_end().ends_with('[');
    let (mut objects, mut start) = (Vec::new(), None);
    let (mut depth, mut is_quoted, mut is_escaped) = (0_usize, false, false);
    for (index, byte) in text.bytes().enumerate() {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_quoted,
            b'"' if depth > 0 => is_quoted = !is_quoted,
            b'{' if !is_quoted => (depth, start) = (depth + 1, Some(index)),
            b'}' if !is_quoted => {
                depth = depth.saturating_sub(1);
                objects.extend(
                    start
                        .take()
                        .map(|start| (&text[start..=index], is_first(start))),
                );
            }
            _ => {}
        }
    }
    objects.extend(start.map(|start| (&text[start..], is_first(start))));
    objects
}

/// Parses the output of `\x`, where each line has a column name and a value. A repeated column begins the next row.
fn parse_records(lines: &[Line], mut round_breaks: &[usize]) -> Vec<StandbyRow> {
    let mut rows: Vec<StandbyRow> = Vec::new();
    for line in lines {
        let Some((column, cell)) = line.as_pair() else {
            continue;
        };
        let passed = round_breaks.partition_point(|number| *number < line.number);
        round_breaks = &round_breaks[passed..];
        let pair = (column.to_owned(), cell.to_owned());
        match rows.last_mut() {
            Some(row) if row.cell(column).is_none() => row.cells.push(pair),
            _ => rows.push(StandbyRow {
                cells: vec![pair],
                starts_round: passed > 0,
            }),
        }
    }
    rows
}

fn parse_table(lines: &[Line]) -> Result<Vec<StandbyRow>, String> {
    let mut last_number = 0;
    // A row starts a round if lines were skipped before it.
    let mut row = |line: &Line, cells| StandbyRow {
        cells,
        starts_round: std::mem::replace(&mut last_number, line.number) + 1 < line.number,
    };
    let Some(first) = lines.iter().position(Line::is_header) else {
        return lines
            .iter()
            .map(|line| Ok(row(line, line.guess_columns()?)))
            .collect();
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
        rows.push(row(line, header.cells.iter().cloned().zip(cells).collect()));
    }
    Ok(rows)
}

/// A line of the text, split into cells.
struct Line {
    number: usize,
    separator: char,
    cells: Vec<String>,
}

impl Line {
    fn parse(line: &str, number: usize) -> Self {
        let separators = ['\t', '|', '│', ',', ';'].into_iter();
        let separator = separators
            .filter(|c| *c != ',' || !has_only_decimal_commas(line))
            .find(|c| split_outside_quotes(line, *c).nth(1).is_some())
            .unwrap_or(' ');
        let cells = split_outside_quotes(line, separator)
            .map(|cell| cell.trim().trim_matches(['"', '║']).trim());
        let cells = cells.filter(|cell| separator != ' ' || !cell.is_empty());
        let mut cells: Vec<String> = cells.map(str::to_owned).collect();
        // With `\x` and `border=0`, the cell is all that follows its column.
        if let [column, rest @ ..] = &cells[..]
            && separator == ' '
            && is_known_column(column)
            && !rest.iter().any(|cell| is_lag_column(cell))
        {
            cells = vec![column.clone(), rest.join(" ")];
        }
        Self {
            number,
            separator,
            cells,
        }
    }

    /// Splits the line again at the ruler's gaps, unless it is a header or has text in a gap.
    fn split_at_gaps(mut self, text: &str, gaps: &[usize]) -> Self {
        let chars: Vec<char> = text.chars().collect();
        let is_blank = |gap: &usize| chars.get(*gap).is_none_or(|c| *c == ' ');
        if !(1..COLUMNS_MAX).contains(&gaps.len()) || self.is_header() || !gaps.iter().all(is_blank)
        {
            return self;
        }
        let mut start = 0;
        self.cells.clear();
        for end in gaps.iter().copied().chain([chars.len()]) {
            let end = end.min(chars.len());
            let cell = String::from_iter(&chars[start..end]);
            self.cells.push(cell.trim().to_owned());
            start = end;
        }
        self.separator = '|';
        self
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

    /// Names the cells of a row without a header. In a row of the full view, the lags come just before `sync_priority` and
    /// `sync_state`. Any other row must have three intervals, or end with three cells of which each is empty or an interval.
    fn guess_columns(&self) -> Result<Vec<(String, String)>, String> {
        let cells = &self.cells[..];
        let is_interval =
            |cell: &&String| cell.contains([':', ' ', 'T']) && interval::parse_us(cell).is_some();
        let intervals: Vec<&String> = cells.iter().filter(is_interval).collect();
        let is_split_decimal = |pair: &&[String; 2]| {
            let [whole, fraction] = pair;
            is_interval(&whole)
                && interval::parse_us(&pair.join(",")).is_some()
                && !fraction.is_empty()
        };
        if self.separator == ','
            && cells.array_windows().filter(is_split_decimal).count() == LAG_COLUMNS.len()
        {
            return Err(format!(
                "line {}: commas separate both its columns and its decimals. Write a point before the decimals",
                self.number
            ));
        }
        let is_state =
            |cell: &String| ["async", "potential", "sync", "quorum"].contains(&cell.as_str());
        let state_index = cells
            .iter()
            .rposition(is_state)
            .filter(|state| *state >= STATE_INDEX && self.separator != ' ');
        let is_whole_view = cells.len() > STATE_INDEX - 3 && cells.iter().any(is_state);
        let is_name = |cell: &&String| !is_null(cell) && interval::parse_us(cell).is_none();
        let (name, lags) = match (state_index, cells.last_chunk::<3>()) {
            (Some(state), _) => (
                cells.get(state - STATE_INDEX + NAME_INDEX),
                cells[state - 4..state - 1].iter().collect(),
            ),
            // Between spaces, empty cells are lost. But a whole row has none before its name.
            _ if intervals.len() == 3 && self.separator == ' ' && is_whole_view => {
                (cells.get(NAME_INDEX), intervals)
            }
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
        let address = cells.iter().find(|cell| cell.parse::<IpAddr>().is_ok());
        let named = LAG_COLUMNS
            .into_iter()
            .zip(lags)
            .chain(name.map(|name| ("application_name", name)))
            .chain(address.map(|address| ("client_addr", address)))
            .chain(state_index.map(|state| ("pid", &cells[state - STATE_INDEX])));
        Ok(named
            .map(|(column, cell)| (column.to_owned(), cell.clone()))
            .collect())
    }
}

/// Whether a cell is the heading of a column. Dashboards write `write_lag` as "Write Lag".
fn is_heading(cell: &str, column: &str) -> bool {
    cell.replace(' ', "_").eq_ignore_ascii_case(column)
}

fn is_lag_column(cell: &str) -> bool {
    LAG_COLUMNS.iter().any(|column| is_heading(cell, column))
}

fn is_known_column(cell: &str) -> bool {
    is_lag_column(cell) || is_heading(cell, "application_name")
}

/// Whether semicolons or spaces separate the cells, and each comma is inside a number.
fn has_only_decimal_commas(line: &str) -> bool {
    let mut words = line.split([';', ' ', '"']);
    line.trim().contains([';', ' '])
        && words.all(|word| {
            !word.contains(',') || !word.ends_with(',') && interval::parse_us(word).is_some()
        })
}

fn split_outside_quotes(line: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    line.split(move |c| {
        is_quoted ^= c == '"';
        c == separator && !is_quoted
    })
}
