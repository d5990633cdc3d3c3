//! Finds the rows in what was copied from a terminal or from a database client.

use std::net::IpAddr;

use serde_json::Value as Json;

use super::{COLUMNS, QUERY, interval};
use crate::scenario::read::reader;

/// What spreadsheets call a row that sums up the others, in small letters and without blanks.
const SUMMARIES: &str = "total totals subtotal grandtotal sum average avg mean median minimum maximum \
    summe gesamt ergebnis gesamtergebnis mittelwert suma promedio totalgeneral somme moyenne totale 合计 总计 汇总 平均值 合計";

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

    /// Its label, if that names a total or an average. A row with an address is a standby, whatever its name is.
    pub fn summary_label(&self) -> Option<&str> {
        let is_label = |cell: &str| {
            let label = cell.replace([' ', ':', '*'], "").to_lowercase();
            SUMMARIES.split_whitespace().any(|known| known == label)
        };
        let first = self.cells.first().map(|(_, cell)| cell.as_str());
        let mut labels = first.into_iter().chain(self.cell("application_name"));
        let address = self.cell("client_addr");
        let has_address = address.is_some_and(|cell| !is_null(cell) && !is_label(cell));
        labels.find(|cell| !has_address && is_label(cell))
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
    let (mut lines, mut gaps) = (Vec::new(), Vec::new());
    let mut round_marks = Vec::new();
    for (text, number) in pasted.lines().zip(1..) {
        let line = Line::of(text, number).split_at_gaps(text, &gaps);
        if is_rule(text) {
            gaps = gaps_in(text);
        } else if !is_decoration(text) && !is_remark(text, &line) {
            lines.push(line);
        } else if !is_decoration(text)
            || text.contains("[ RECORD 1 ]")
            || text.trim() == "* Record 1"
        {
            round_marks.push(number);
        }
    }
    if lines.iter().any(Line::is_expanded_lag) {
        Ok(of_records(&lines, &round_marks))
    } else {
        of_table(&lines)
    }
}

fn is_rule(line: &str) -> bool {
    let is_drawn = |sign: char| "-+=|: ".contains(sign) || ('─'..='╿').contains(&sign);
    line.trim().chars().all(is_drawn) && line.contains(['-', '─', '=', '═'])
}

/// With `border=0`, only the gaps in the rule show where the columns are. Each gap is the place of a character.
fn gaps_in(rule: &str) -> Vec<usize> {
    let is_borderless = !rule.starts_with(' ') && rule.chars().all(|it| "-─ ".contains(it));
    let signs = rule.trim_end().chars().enumerate();
    let gaps = signs.filter(|(_, sign)| is_borderless && *sign == ' ');
    gaps.map(|(place, _)| place).collect()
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
    let is_blank = line.chars().all(|sign| ",;".contains(sign));
    let is_heading = line.contains("[ RECORD ") || line.starts_with("* Record ");
    is_blank || is_heading || is_prompt || is_query || line.starts_with("^C")
}

/// Whether psql says something here. Each language has other words, so only the shape counts: `(2 rows)` and the title of
/// `\watch` end with a number in brackets, `Time: 1.2 ms` has a label and a number, and the rest are sentences.
fn is_remark(text: &str, line: &Line) -> bool {
    let text = text.trim();
    let is_lag = |word: &&str| word.contains([':', 'T']) && interval::us(word).is_some();
    let filled = line.cells.iter().filter(|cell| !cell.is_empty()).count();
    let has_cells = text.contains(['|', '│']) || (line.separator != ' ' && filled > 2);
    let has_lags = text.split_whitespace().filter(is_lag).count() > 1;
    if has_cells || has_lags || line.cells.iter().any(|cell| is_read_column(cell)) {
        return false;
    }
    let is_digit = |sign: char| sign.is_ascii_digit();
    let bracket = text.strip_suffix([')', '）']);
    let bracket = bracket.and_then(|rest| rest.rsplit_once(['(', '（']));
    let labelled = text.split_once([':', '：']);
    bracket.is_some_and(|(_, inside)| inside.contains(is_digit))
        || labelled.is_some_and(|(label, rest)| {
            !label.contains(is_digit) && rest.trim_start().starts_with(is_digit)
        })
        || text.ends_with(['.', '。'])
        || (text.contains(' ') && !text.contains(is_digit))
}

/// Each innermost object is a row, whatever is around it.
fn of_json(pasted: &str) -> Result<Vec<StandbyRow>, String> {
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

/// Each with whether it is the first of an array. The last one may lack its end. Braces in a string don't count.
fn innermost_objects(text: &str) -> Vec<(&str, bool)> {
    let is_first = |begin: usize| text[..begin].trim_end().ends_with('[');
    let (mut objects, mut begin) = (Vec::new(), None);
    let (mut depth, mut is_quoted, mut is_escaped) = (0_usize, false, false);
    for (at, byte) in text.bytes().enumerate() {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = is_quoted,
            b'"' if depth > 0 => is_quoted = !is_quoted,
            b'{' if !is_quoted => (depth, begin) = (depth + 1, Some(at)),
            b'}' if !is_quoted => {
                depth = depth.saturating_sub(1);
                objects.extend(
                    begin
                        .take()
                        .map(|begin| (&text[begin..=at], is_first(begin))),
                );
            }
            _ => {}
        }
    }
    objects.extend(begin.map(|begin| (&text[begin..], is_first(begin))));
    objects
}

/// With `\x`, each line has a column and its cell. A column that comes again begins the next row.
/// `round_marks` are the numbers of the lines that stand between two rounds.
fn of_records(lines: &[Line], mut round_marks: &[usize]) -> Vec<StandbyRow> {
    let mut rows: Vec<StandbyRow> = Vec::new();
    for line in lines {
        let Some((column, cell)) = line.as_pair() else {
            continue;
        };
        let passed = round_marks.partition_point(|mark| *mark < line.number);
        round_marks = &round_marks[passed..];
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

fn of_table(lines: &[Line]) -> Result<Vec<StandbyRow>, String> {
    let mut last_number = 0;
    let mut row = |line: &Line, cells| StandbyRow {
        cells,
        starts_round: std::mem::replace(&mut last_number, line.number) + 1 < line.number,
    };
    let Some(first) = lines.iter().position(Line::is_header) else {
        return lines
            .iter()
            .map(|line| Ok(row(line, line.without_header()?)))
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

struct Line {
    number: usize,
    separator: char,
    cells: Vec<String>,
}

impl Line {
    fn of(line: &str, number: usize) -> Self {
        let separators = ['\t', '|', '│', ',', ';'].into_iter();
        let separator = separators
            .filter(|sign| *sign != ',' || !has_only_decimal_commas(line))
            .find(|sign| outside_quotes(line, *sign).nth(1).is_some())
            .unwrap_or(' ');
        let cells =
            outside_quotes(line, separator).map(|cell| cell.trim().trim_matches(['"', '║']).trim());
        let cells = cells.filter(|cell| separator != ' ' || !cell.is_empty());
        let mut cells: Vec<String> = cells.map(str::to_owned).collect();
        // With `\x` and `border=0`, the cell is all that follows its column.
        if let [column, rest @ ..] = &cells[..]
            && separator == ' '
            && is_read_column(column)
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

    /// The same line with the cells between these gaps, if it is a row that has them all.
    fn split_at_gaps(mut self, text: &str, gaps: &[usize]) -> Self {
        let signs: Vec<char> = text.chars().collect();
        let is_free = |gap: &usize| signs.get(*gap).is_none_or(|sign| *sign == ' ');
        if !(1..COLUMNS_MAX).contains(&gaps.len()) || self.is_header() || !gaps.iter().all(is_free)
        {
            return self;
        }
        let mut begin = 0;
        self.cells.clear();
        for end in gaps.iter().copied().chain([signs.len()]) {
            let end = end.min(signs.len());
            let cell = String::from_iter(&signs[begin..end]);
            self.cells.push(cell.trim().to_owned());
            begin = end;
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

    /// In a whole row, the lags come before `sync_priority` and `sync_state`. Any other row must have three intervals,
    /// or end with three empty cells.
    fn without_header(&self) -> Result<Vec<(String, String)>, String> {
        let cells = &self.cells[..];
        let is_interval =
            |cell: &&String| cell.contains([':', ' ', 'T']) && interval::us(cell).is_some();
        let intervals: Vec<&String> = cells.iter().filter(is_interval).collect();
        let is_split = |pair: &&[String]| {
            is_interval(&&pair[0]) && interval::us(&pair.join(",")).is_some() && !pair[1].is_empty()
        };
        if self.separator == ',' && cells.windows(2).filter(is_split).count() == COLUMNS.len() {
            return Err(format!(
                "line {}: commas separate both its columns and its decimals. Write a point before the decimals",
                self.number
            ));
        }
        let is_state =
            |cell: &String| ["async", "potential", "sync", "quorum"].contains(&cell.as_str());
        let whole = cells
            .iter()
            .rposition(is_state)
            .filter(|state| *state >= STATE && self.separator != ' ');
        let is_whole_view = cells.len() > STATE - 3 && cells.iter().any(is_state);
        let is_name = |cell: &&String| !is_null(cell) && interval::us(cell).is_none();
        let (name, lags) = match (whole, cells.last_chunk::<3>()) {
            (Some(state), _) => (
                cells.get(state - STATE + NAME),
                cells[state - 4..state - 1].iter().collect(),
            ),
            // Between spaces, empty cells are lost. But a whole row has none before its name.
            _ if intervals.len() == 3 && self.separator == ' ' && is_whole_view => {
                (cells.get(NAME), intervals)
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
        let named = COLUMNS
            .into_iter()
            .zip(lags)
            .chain(name.map(|name| ("application_name", name)))
            .chain(address.map(|address| ("client_addr", address)))
            .chain(whole.map(|state| ("pid", &cells[state - STATE])));
        Ok(named
            .map(|(column, cell)| (column.to_owned(), cell.clone()))
            .collect())
    }
}

/// The most columns of a table without borders.
const COLUMNS_MAX: usize = 64;

/// The places of `application_name` and `sync_state` in the view, since PostgreSQL 10.
const NAME: usize = 3;
const STATE: usize = 18;

/// Dashboards write `write_lag` as "Write Lag".
fn is_heading(cell: &str, column: &str) -> bool {
    cell.replace(' ', "_").eq_ignore_ascii_case(column)
}

fn is_lag_column(cell: &str) -> bool {
    COLUMNS.iter().any(|column| is_heading(cell, column))
}

fn is_read_column(cell: &str) -> bool {
    is_lag_column(cell) || is_heading(cell, "application_name")
}

/// Whether semicolons or spaces separate the cells, and each comma is inside a number.
fn has_only_decimal_commas(line: &str) -> bool {
    let mut words = line.split([';', ' ', '"']);
    line.trim().contains([';', ' '])
        && words
            .all(|word| !word.contains(',') || !word.ends_with(',') && interval::us(word).is_some())
}

fn outside_quotes(line: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    line.split(move |sign| {
        is_quoted ^= sign == '"';
        sign == separator && !is_quoted
    })
}
