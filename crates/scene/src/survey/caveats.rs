//! The caveats of surveys (statistics over many runs): what their numbers assume, and the most important warnings.
//!
//! A *design* is one of the scenarios that are compared. Each design has one survey.

use narration::quantity::listed;
use replication::survey::Survey;
use replication::warning::Warning;
use text::language::sentences;
use text::{msg, tr};

use super::{Cell, RowGroup, SurveyRow};

/// With more warnings than this, people read none.
const WARNINGS_MAX: usize = 3;

/// Returns the assumptions of these surveys as rows for their table, with a column for each survey. `None` if they have none.
pub fn assumptions(surveys: &[&Survey]) -> Option<RowGroup> {
    let mut rows: Vec<SurveyRow> = Vec::new();
    for (column, survey) in surveys.iter().enumerate() {
        for assumption in survey.assumptions() {
            let row = match rows
                .iter()
                .position(|row| row.label() == assumption.subject)
            {
                Some(index) => &mut rows[index],
                None => rows.push_mut(SurveyRow {
                    pointer: Some(assumption.pointer),
                    ..SurveyRow::new(assumption.subject, vec![Cell::default(); surveys.len()])
                }),
            };
            row.cells[column].value = assumption.value;
        }
    }
    let title = msg!("What these numbers assume");
    (!rows.is_empty()).then_some(RowGroup {
        title,
        rows,
        has_times: false,
    })
}

/// Returns the most important warnings about these surveys: one for each kind, and at most three. `names` has the name of
/// each survey's design. A warning that applies to only some of the surveys begins with their names.
pub fn warnings(surveys: &[&Survey], names: &[String]) -> Vec<Warning> {
    // Each distinct warning with the names of its surveys, sorted by kind. Kinds are ordered by importance.
    let mut distinct: Vec<(Warning, Vec<&String>)> = Vec::new();
    for (survey, name) in surveys.iter().zip(names) {
        for warning in survey.warnings(surveys) {
            match distinct.iter_mut().find(|(known, _)| *known == warning) {
                Some((_, affected)) => affected.push(name),
                None => {
                    let index = distinct.partition_point(|(known, _)| known.kind <= warning.kind);
                    distinct.insert(index, (warning, vec![name]));
                }
            }
        }
    }
    let message_with_names = |(warning, affected): &(Warning, Vec<&String>)| {
        if affected.len() < surveys.len() {
            tr!(
                "{designs}: {warning}",
                designs = listed(affected),
                warning = warning.message
            )
        } else {
            warning.message.clone()
        }
    };
    let by_kind = distinct.chunk_by(|(a, _), (b, _)| a.kind == b.kind);
    let merged = by_kind.take(WARNINGS_MAX).map(|same_kind| {
        let (first, _) = &same_kind[0];
        let mut warning = first.clone();
        warning.message = sentences(&Vec::from_iter(same_kind.iter().map(message_with_names)));
        warning
    });
    merged.collect()
}
