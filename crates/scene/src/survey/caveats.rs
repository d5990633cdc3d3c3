//! What a reader has to know beside the figures: what they assume, and the most important warnings.

use narration::quantity::listed;
use replication::survey::Survey;
use replication::warning::Warning;
use text::language::sentences;
use text::{msg, tr};

use super::{Cell, RowGroup, SurveyRow};

/// With more warnings than this, people read none.
const WARNINGS_MAX: usize = 3;

/// The assumptions of these surveys, as rows for their table. `None` if they have none.
pub fn assumptions(surveys: &[&Survey]) -> Option<RowGroup> {
    let mut rows: Vec<SurveyRow> = Vec::new();
    for (column, survey) in surveys.iter().enumerate() {
        for assumption in survey.assumptions() {
            let row = match rows.iter().position(|row| row.id.0 == assumption.subject) {
                Some(known) => &mut rows[known],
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

/// The most important warnings about these surveys: one for each kind, and at most three. A message that does not hold for
/// all surveys begins with the `names` of those that it is about.
pub fn warnings(surveys: &[&Survey], names: &[String]) -> Vec<Warning> {
    let mut all: Vec<(Warning, Vec<&String>)> = Vec::new();
    for (survey, name) in surveys.iter().zip(names) {
        for warning in survey.warnings(surveys) {
            match all.iter_mut().find(|(known, _)| *known == warning) {
                Some((_, about)) => about.push(name),
                None => {
                    let place = all.partition_point(|(known, _)| known.kind <= warning.kind);
                    all.insert(place, (warning, vec![name]));
                }
            }
        }
    }
    let said = |(warning, about): &(Warning, Vec<&String>)| {
        if about.len() < surveys.len() {
            tr!(
                "{designs}: {warning}",
                designs = listed(about),
                warning = warning.message
            )
        } else {
            warning.message.clone()
        }
    };
    let kinds = all.chunk_by(|one, other| one.0.kind == other.0.kind);
    let joined = kinds.take(WARNINGS_MAX).map(|of_kind| {
        let mut warning = of_kind[0].0.clone();
        warning.message = sentences(&Vec::from_iter(of_kind.iter().map(said)));
        warning
    });
    joined.collect()
}
