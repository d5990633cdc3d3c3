//! Makes a report fit the width of a terminal.
//!
//! Reports are written without a width. Blank lines divide them into blocks. In a block, the lines that have a gap of two
//! or more spaces are the rows of a table, and the others are sentences. A table that is too wide gets narrower columns.
//! If that is not enough, it is shown in parts, each with the first column. Colour codes have no width.

use std::ops::Range;

use textwrap::core::display_width;
use textwrap::{Options, WordSplitter};

const GAP: &str = "  ";
/// A table is divided before its columns get narrower than this.
const COLUMN_MIN: usize = 17;

/// Returns the text with no line wider than `width`.
pub fn fit(text: &str, width: usize) -> String {
    let blocks = text.split("\n\n").map(|block| {
        let lines: Vec<&str> = block.split('\n').collect();
        if lines.iter().all(|line| display_width(line) <= width) {
            block.to_owned()
        } else {
            fit_block(block, width)
        }
    });
    blocks.collect::<Vec<_>>().join("\n\n")
}

/// Wraps a sentence. Its further lines are indented, so that a user's text can't begin a line.
pub fn wrap_sentence(text: &str, width: usize) -> String {
    wrapped(text, width, GAP.len()).join("\n")
}

fn fit_block(block: &str, width: usize) -> String {
    let body = block.trim_end_matches('\n');
    let columns = find_columns(body);
    let rows: Vec<(&str, Option<Vec<&str>>)> = body
        .split('\n')
        .map(|line| (line, split_cells(line, &columns)))
        .collect();
    // A column can shrink to its longest word, but not below `COLUMN_MIN`.
    let min_width = |column: usize| {
        let cells = rows.iter().filter_map(|(_, cells)| cells.as_ref());
        let longest = cells.map(|cells| longest_word(cells[column])).max();
        let needed = longest.unwrap_or_default().max(COLUMN_MIN);
        needed.min(columns[column].len())
    };
    let min_widths: Vec<usize> = (0..columns.len()).map(min_width).collect();
    let parts = split_table(&min_widths, width).into_iter().map(|part| {
        let ranges = part.iter().map(|&i| min_widths[i]..columns[i].len());
        let widths = shrink_columns(ranges.collect(), width);
        let lines = rows.iter().map(|(line, cells)| match cells {
            Some(cells) => format_row(part.iter().map(|&i| cells[i]), &widths),
            None => wrap_sentence(line, width),
        });
        lines.collect::<Vec<_>>().join("\n")
    });
    parts.collect::<Vec<_>>().join("\n\n") + &block[body.len()..]
}

/// The text between two gaps of a line: its byte offsets, and its positions on the screen.
struct Piece {
    bytes: Range<usize>,
    screen: Range<usize>,
}

fn split_at_gaps(line: &str) -> Vec<Piece> {
    let (mut pieces, mut byte, mut screen) = (Vec::new(), 0, 0);
    for piece in line.split(GAP) {
        let (end, screen_end) = (byte + piece.len(), screen + display_width(piece));
        let indent = indent(piece);
        if indent < piece.len() {
            let (bytes, screen) = (byte + indent..end, screen + indent..screen_end);
            pieces.push(Piece { bytes, screen });
        }
        (byte, screen) = (end + GAP.len(), screen_end + GAP.len());
    }
    pieces
}

/// Where the columns of a block are on the screen. No row has text in the gaps between them.
fn find_columns(block: &str) -> Vec<Range<usize>> {
    let lines = block.split('\n').map(split_at_gaps);
    let rows = lines.filter(|row| row.len() > 1);
    let mut spans: Vec<Range<usize>> = rows.flatten().map(|piece| piece.screen).collect();
    spans.sort_by_key(|span| span.start);
    let mut columns: Vec<Range<usize>> = Vec::new();
    for span in spans {
        match columns.last_mut() {
            // The first column includes the indentation. Overlapping spans merge, and each column extends to the next one's gap.
            None => columns.push(0..span.end),
            Some(last) if span.start < last.end + GAP.len() => last.end = last.end.max(span.end),
            Some(last) => {
                last.end = span.start - GAP.len();
                columns.push(span);
            }
        }
    }
    columns
}

/// What a row has in each column, with the spaces that align it there. `None` for a sentence.
fn split_cells<'a>(line: &'a str, columns: &[Range<usize>]) -> Option<Vec<&'a str>> {
    let pieces = split_at_gaps(line);
    let cell = |column: &Range<usize>| {
        let mut inside = (pieces.iter()).filter(|piece| column.contains(&piece.screen.start));
        let first = inside.next()?;
        let last = inside.next_back().unwrap_or(first);
        let leading_spaces = first.screen.start - column.start;
        line.get(first.bytes.start - leading_spaces..last.bytes.end)
    };
    let cells = columns.iter().map(cell).map(Option::unwrap_or_default);
    (pieces.len() > 1 && columns.len() > 1).then(|| cells.collect())
}

/// Splits a table into parts that fit `width`, and returns the column indices of each. Every part begins with column 0.
fn split_table(min_widths: &[usize], width: usize) -> Vec<Vec<usize>> {
    let mut parts: Vec<Vec<usize>> = Vec::new();
    for column in 1..min_widths.len() {
        let used =
            |part: &[usize]| -> usize { part.iter().map(|&i| min_widths[i] + GAP.len()).sum() };
        match parts.last_mut() {
            Some(part) if used(part) + min_widths[column] <= width => part.push(column),
            _ => parts.push(vec![0, column]),
        }
    }
    // A block without a table is one part without columns.
    if parts.is_empty() {
        parts.push(Vec::new());
    }
    parts
}

/// Narrows the widest column until all fit, and returns their widths. Each range is a column's `minimum..current` width. Columns
/// that are above their minimum shrink first.
fn shrink_columns(mut columns: Vec<Range<usize>>, width: usize) -> Vec<usize> {
    let available = width.saturating_sub(GAP.len() * columns.len().saturating_sub(1));
    while columns.iter().map(|column| column.end).sum::<usize>() > available {
        let widest = columns
            .iter_mut()
            .max_by_key(|range| (range.start < range.end, range.end));
        widest.expect("only columns take room").end -= 1;
    }
    columns.into_iter().map(|column| column.end).collect()
}

fn format_row<'a>(cells: impl Iterator<Item = &'a str>, widths: &[usize]) -> String {
    let wrap = |(text, width): (&str, &usize)| wrap_cell(text, *width);
    let cells = Vec::from_iter(cells.zip(widths).map(wrap));
    let height = cells.iter().map(Vec::len).max().unwrap_or_default();
    let line = |number: usize| {
        let mut line = String::new();
        for (cell, width) in cells.iter().zip(widths) {
            let text = cell.get(number).map_or("", String::as_str);
            let padding = (width + GAP.len()).saturating_sub(display_width(text));
            line += &format!("{text}{:padding$}", "");
        }
        line.trim_end().to_owned()
    };
    (0..height).map(line).collect::<Vec<_>>().join("\n")
}

/// The lines of a cell. If it can, it keeps together what is in brackets at its end.
fn wrap_cell(text: &str, width: usize) -> Vec<String> {
    let fits = |text: &str| display_width(text) <= width;
    match text.rfind(" (").map(|at| (&text[..at], &text[at + 1..])) {
        Some((value, note)) if !fits(text) && fits(value) && fits(note) => {
            vec![value.to_owned(), note.to_owned()]
        }
        _ => wrapped(text, width, 0),
    }
}

/// Further lines are indented like the first one, but at least by `hang`.
fn wrapped(text: &str, width: usize, hang: usize) -> Vec<String> {
    if display_width(text) <= width {
        return vec![text.to_owned()];
    }
    let [first, further] = [0, hang].map(|min| " ".repeat(indent(text).max(min).min(width / 2)));
    let options = Options::new(width)
        .initial_indent(&first)
        .subsequent_indent(&further)
        .word_splitter(WordSplitter::NoHyphenation);
    let lines = textwrap::wrap(&text[indent(text)..], options);
    lines.into_iter().map(String::from).collect()
}

fn indent(text: &str) -> usize {
    text.len() - text.trim_start_matches(' ').len()
}

fn longest_word(text: &str) -> usize {
    indent(text) + text.split(' ').map(display_width).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;

    use super::*;

    const REPORT: &str = "\
A sentence about 東京 that is too long for the narrow terminal.

                               [1]                        [2]
Write latency, p50             52.9 ms (48.8 to 55.4 ms)  52.4 ms (47.2 to 55.4 ms)
Runs that break: Linearizable                             0 % (0 to 7.5)

\u{1b}[31mBROKEN\u{1b}[0m   tested once, broken once
         Alice wrote the balance, and then she did not see it.
";

    #[test]
    fn a_wide_table_gets_narrow_columns_and_then_parts() {
        let plain = REPORT.replace("\u{1b}[31m", "").replace("\u{1b}[0m", "");
        let fitted = [60, 45].map(|width| fit(&plain, width));
        expect_file!["layout.txt"].assert_eq(&fitted.join("\n----\n\n"));
    }

    #[test]
    fn at_every_width_all_lines_fit_and_no_character_is_lost() {
        let count = |text: &str, character| text.matches(character).count();
        for width in 8..=90 {
            let fitted = fit(REPORT, width);
            let fits = fitted.lines().all(|line| display_width(line) <= width);
            assert!(fits && fitted.ends_with(".\n"), "{width}:\n{fitted}");
            for character in REPORT.chars().filter(|c| !c.is_whitespace()) {
                let is_there = count(&fitted, character) >= count(REPORT, character);
                assert!(is_there, "{width}, {character}:\n{fitted}");
            }
        }
        assert_eq!(fit(REPORT, 90), REPORT);
    }
}
