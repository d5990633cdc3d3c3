//! Surveys as CSV, for spreadsheets and plots: one row for each figure (metric) of each file.
//!
//! A *survey* is the statistics of one scenario file over many seeds. `FigureRecord` in `records.rs` explains the columns.

use text::escape::quoted_csv_cell;

use super::FileSurvey;
use super::records::records;

/// The table as CSV, with a header.
pub fn csv(surveys: &[FileSurvey]) -> String {
    let mut text =
        "file,title,figure,after_from_us,after_to_us,value,low,high,of,seeds,region,unsure,remarks\n".to_owned();
    for entry @ FileSurvey { file, survey, .. } in surveys {
        let remarks = Some(entry.remarks().join(" ")).filter(|remarks| !remarks.is_empty());
        for record in records(survey, &entry.unsure()) {
            let number = |value: Option<f64>| value.as_ref().map_or(String::new(), f64::to_string);
            let [from, to] = match record.after_us {
                Some(after) => after.map(|us| us.to_string()),
                None => [String::new(), String::new()],
            };
            let seeds: Vec<String> = record.seeds.iter().map(u64::to_string).collect();
            let cells = [
                quoted_csv_cell(file),
                quoted_csv_cell(&survey.title),
                record.figure,
                from,
                to,
                record.value.to_string(),
                number(record.low),
                number(record.high),
                record.of.to_string(),
                seeds.join(" "),
                record
                    .region
                    .as_deref()
                    .map_or(String::new(), quoted_csv_cell),
                record.unsure.to_string(),
                remarks.as_deref().map_or(String::new(), quoted_csv_cell),
            ];
            text += &cells.join(",");
            text.push('\n');
        }
    }
    text
}
