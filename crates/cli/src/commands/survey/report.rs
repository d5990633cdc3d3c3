//! Formats surveys as text: the same sentences, table and warnings that the web app shows. Each file is a column of the table.
//!
//! A *survey* is the statistics of one scenario file over many seeds. The sentences and the rows come from `scene::survey`.

use replication::survey::{Asked, Survey};
use scene::survey::{
    Cell, RowGroup, UNCHECKED, assumptions, mark_unsure, shows_failures, summarize, table, warnings,
};
use text::number::count;

use super::FileSurvey;
use crate::output;

/// The text for all surveys.
pub fn text(files: &[FileSurvey]) -> String {
    let surveys = Vec::from_iter(files.iter().map(|file| &file.survey));
    let numbers = Vec::from_iter((1..=files.len()).map(|number| format!("[{number}]")));
    let mut blocks: Vec<Vec<String>> = Vec::new();
    for (entry, number) in files.iter().zip(&numbers) {
        let (file, survey) = (&entry.file, &entry.survey);
        let title = match files.len() {
            1 => survey.title.clone(),
            _ => format!("{number} {} ({file})", survey.title),
        };
        let mut runs = describe_runs(survey);
        if survey.stale.estimate().is_some() && !entry.basis.reads_go_to.is_empty() {
            runs += &format!(
                " Reads go to {}.",
                output::escape_line(&entry.basis.reads_go_to)
            );
        }
        let mut lines = vec![title, runs];
        // With `--precision`: how precise the results are, if any run was complete.
        if let Some(reached) = &entry.reached
            && survey.ended.whole > 0
        {
            lines.extend(reached.sentences());
        }
        lines.extend(entry.remarks());
        // The guarantees that a survey can't check, and those that no run broke although the real system can.
        let (unjudged, unsure) = (&entry.not_shown.unjudged, entry.unsure());
        lines.extend(summarize(survey, &surveys, unjudged, &unsure));
        lines.extend(no_failure_note(survey).map(str::to_owned));
        blocks.push(lines);
    }
    let mut groups = table(&surveys, true);
    let unsure = Vec::from_iter(files.iter().map(FileSurvey::unsure));
    mark_unsure(&mut groups, &unsure);
    groups.extend(assumptions(&surveys));
    blocks.push(table_lines(&groups, &numbers, files));
    let warnings = warnings(&surveys, &numbers).into_iter();
    blocks.push(warnings.map(|text| format!("Warning: {text}")).collect());
    blocks.retain(|lines| !lines.is_empty());
    Vec::from_iter(blocks.iter().map(|lines| lines.join("\n") + "\n")).join("\n")
}

fn describe_runs(Survey { seeds, .. }: &Survey) -> String {
    let (Some(first), Some(last)) = (seeds.ranges().next(), seeds.ranges().last()) else {
        return "No run.".to_owned();
    };
    let gaps = if first == last { "" } else { ", with gaps" };
    let (runs, from, to) = (count(seeds.len(), "run", "runs"), first.start, last.end - 1);
    format!("{runs}, with the seeds {from} to {to}{gaps}.")
}

/// A note on why the table has no rows about failures, for somebody who has asked for those figures in particular.
fn no_failure_note(survey: &Survey) -> Option<&'static str> {
    let asked = &survey.asked;
    let asked_for_failures = (asked.losses || asked.outages) && *asked != Asked::all();
    (asked_for_failures && survey.ended.whole > 0 && !shows_failures(survey)).then_some(
        "Nothing fails in these runs. To see what a failure costs, add one to the script.",
    )
}

/// The lines of the table. If it has several columns, their `headings` are above them.
fn table_lines(groups: &[RowGroup], headings: &[String], files: &[FileSurvey]) -> Vec<String> {
    let mut rows: Vec<Vec<String>> = Vec::new();
    if headings.len() > 1 && !groups.is_empty() {
        rows.push([&[String::new()], headings].concat());
    }
    for group in groups {
        rows.push(vec![group.title.to_owned()]);
        for row in &group.rows {
            let pointer = row.pointer.map(|pointer| format!(" ({pointer})"));
            let name = format!("  {}{}", row.name, pointer.unwrap_or_default());
            let texts = [name].into_iter().chain(row.cells.iter().map(cell_text));
            // Escaped here, so that the width of a region's name is that of the printed text.
            rows.push(texts.map(|text| output::escape_line(&text)).collect());
        }
        // An extra row marks the columns whose times were not checked against a real server.
        if group.has_times && files.iter().any(|file| file.basis.unchecked_times) {
            let marks = files.iter().map(|file| {
                if file.basis.unchecked_times {
                    UNCHECKED
                } else {
                    ""
                }
            });
            let cells = ["  these times"].into_iter().chain(marks);
            rows.push(cells.map(str::to_owned).collect());
        }
    }
    let width = |column: usize| {
        // A title may reach into the columns.
        let rows = rows.iter().filter(|row| row.len() > 1);
        rows.map(|row| row[column].chars().count()).max()
    };
    let widths = Vec::from_iter((0..=headings.len()).filter_map(width));
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        let line = String::from_iter(cells.map(|(cell, width)| format!("{cell:width$}  ")));
        line.trim_end().to_owned()
    };
    rows.iter().map(line).collect()
}

/// "3.1 % (2.9 to 3.3 %), seed 4". The page has a button for that seed.
fn cell_text(Cell { value, range, seed }: &Cell) -> String {
    let value = if value.is_empty() { "–" } else { value };
    let range = (!range.is_empty()).then(|| format!(" ({range})"));
    let seed = seed.map(|seed| format!(", seed {seed}"));
    String::from_iter([Some(value.to_owned()), range, seed].into_iter().flatten())
}
