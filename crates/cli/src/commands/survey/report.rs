//! Surveys for people: the sentences, the table and the warnings of the page, as lines of text.

use replication::survey::{Asked, Survey};
use scene::survey::{
    Cell, RowGroup, UNCHECKED, assumptions, mark_unsure, sentences, shows_failures, table, warnings,
};
use text::number::count;

use super::OfFile;
use super::precision::Reached;
use crate::output;

/// The text for all surveys.
pub fn text(files: &[OfFile]) -> String {
    let surveys = Vec::from_iter(files.iter().map(|file| &file.survey));
    let numbers = Vec::from_iter((1..=files.len()).map(|number| format!("[{number}]")));
    let mut blocks: Vec<Vec<String>> = Vec::new();
    for (of_file, number) in files.iter().zip(&numbers) {
        let (file, survey) = (&of_file.file, &of_file.survey);
        let title = match files.len() {
            1 => survey.title.clone(),
            _ => format!("{number} {} ({file})", survey.title),
        };
        let mut runs = runs(survey);
        if survey.stale.estimate().is_some() && !of_file.basis.reads_go_to.is_empty() {
            runs += &format!(" Reads go to {}.", output::line(&of_file.basis.reads_go_to));
        }
        let mut lines = vec![title, runs];
        let reached = of_file.reached.iter().filter(|_| survey.ended.whole > 0);
        lines.extend(reached.flat_map(Reached::sentences));
        lines.extend(of_file.remarks());
        lines.extend(sentences(
            survey,
            &surveys,
            &of_file.not_shown.unjudged,
            &of_file.unsure(),
        ));
        lines.extend(without_failure(survey).map(str::to_owned));
        blocks.push(lines);
    }
    let mut groups = table(&surveys, true);
    mark_unsure(
        &mut groups,
        &Vec::from_iter(files.iter().map(OfFile::unsure)),
    );
    groups.extend(assumptions(&surveys));
    blocks.push(aligned(&groups, &numbers, files));
    let warnings = warnings(&surveys, &numbers).into_iter();
    blocks.push(warnings.map(|it| format!("Warning: {it}")).collect());
    blocks.retain(|lines| !lines.is_empty());
    Vec::from_iter(blocks.iter().map(|lines| lines.join("\n") + "\n")).join("\n")
}

fn runs(Survey { seeds, .. }: &Survey) -> String {
    let (Some(first), Some(last)) = (seeds.ranges().next(), seeds.ranges().last()) else {
        return "No run.".to_owned();
    };
    let gaps = if first == last { "" } else { ", with gaps" };
    let (runs, from, to) = (count(seeds.len(), "run", "runs"), first.start, last.end - 1);
    format!("{runs}, with the seeds {from} to {to}{gaps}.")
}

/// If nothing fails, the table has no rows about failures. Somebody who has asked only for some figures would miss them.
fn without_failure(survey: &Survey) -> Option<&'static str> {
    let asked = &survey.asked;
    let is_missed = (asked.losses || asked.outages) && *asked != Asked::all();
    (is_missed && survey.ended.whole > 0 && !shows_failures(survey)).then_some(
        "Nothing fails in these runs. To see what a failure costs, add one to the script.",
    )
}

/// The lines of the table. If it has several columns, their `heads` are above them.
fn aligned(groups: &[RowGroup], heads: &[String], files: &[OfFile]) -> Vec<String> {
    let mut rows: Vec<Vec<String>> = Vec::new();
    if heads.len() > 1 && !groups.is_empty() {
        rows.push([&[String::new()], heads].concat());
    }
    for group in groups {
        rows.push(vec![group.title.to_owned()]);
        for row in &group.rows {
            let place = row.pointer.map(|pointer| format!(" ({pointer})"));
            let name = format!("  {}{}", row.name, place.unwrap_or_default());
            let texts = [name].into_iter().chain(row.cells.iter().map(cell));
            // The name of a region is measured as it is printed.
            rows.push(texts.map(|text| output::line(&text)).collect());
        }
        if group.has_times && files.iter().any(|file| file.basis.unchecked_times) {
            let marks = files.iter().map(|file| {
                if file.basis.unchecked_times {
                    UNCHECKED
                } else {
                    ""
                }
            });
            rows.push(
                ["  these times"]
                    .into_iter()
                    .chain(marks)
                    .map(str::to_owned)
                    .collect(),
            );
        }
    }
    let width = |column: usize| {
        // A title may reach into the columns.
        let rows = rows.iter().filter(|row| row.len() > 1);
        rows.map(|row| row[column].chars().count()).max()
    };
    let widths = Vec::from_iter((0..=heads.len()).filter_map(width));
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        let line = String::from_iter(cells.map(|(cell, width)| format!("{cell:width$}  ")));
        line.trim_end().to_owned()
    };
    rows.iter().map(line).collect()
}

/// "3.1 % (2.9 to 3.3 %), seed 4". The page has a button for that seed.
fn cell(Cell { value, range, seed }: &Cell) -> String {
    let value = if value.is_empty() { "–" } else { value };
    let range = (!range.is_empty()).then(|| format!(" ({range})"));
    let seed = seed.map(|seed| format!(", seed {seed}"));
    String::from_iter([Some(value.to_owned()), range, seed].into_iter().flatten())
}
