//! Exports a run's trace as CSV (RFC 4180).

use replication::run::Run;
use serde_json::Value as Json;

use crate::row::Row;
use crate::rows::rows;

/// A line with the names of the columns, then a line for each record.
pub(crate) fn csv(run: &dyn Run) -> String {
    let mut text = Row::COLUMNS.join(",") + "\r\n";
    for row in rows(run) {
        for (index, (_, cell)) in row.cells().enumerate() {
            if index > 0 {
                text.push(',');
            }
            text += &format_cell(cell);
        }
        text += "\r\n";
    }
    text
}

/// The text of a cell. Numbers are not escaped, so they may begin with a minus sign.
fn format_cell(cell: &Json) -> String {
    match cell {
        Json::Null => String::new(),
        Json::String(text) => text::escape::csv_cell(text),
        Json::Array(items) => {
            let items: Vec<&str> = items.iter().filter_map(Json::as_str).collect();
            text::escape::csv_cell(&items.join(", "))
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn texts_are_guarded_and_numbers_are_not() {
        assert_eq!(format_cell(&json!("-1")), "'-1");
        assert_eq!(format_cell(&json!(["=1", "x"])), "\"'=1, x\"");
        assert_eq!(format_cell(&json!(-5)), "-5");
        assert_eq!(format_cell(&json!(12.5)), "12.5");
        assert_eq!(format_cell(&Json::Null), "");
    }
}
