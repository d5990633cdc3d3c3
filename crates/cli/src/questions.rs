//! `questions`: a variant for each student, as a sheet, for Moodle, or as JSON.

use std::ffi::OsStr;

use ::questions::files::{Key, json, moodle, sheet};
use ::questions::{NAMES_BYTES_MAX, Roster, numbered};
use text::escape::quoted;
use text::number::count;

use crate::arguments::questions::{QuestionFormat, QuestionsArguments};
use crate::{Outcome, bytes_of, files, shown, warn_of};

/// Writes the files, and prints whom they are for and their names.
pub fn questions(arguments: &QuestionsArguments) -> Result<Outcome, String> {
    let input = arguments.names.as_deref().unwrap_or_default();
    for (path, _) in &arguments.output {
        files::check_output(path, input)?;
    }
    let students = match &arguments.names {
        Some(file) => students_in(file)?,
        None => numbered(arguments.count),
    };
    let plan = arguments.plan();
    plan.check(students.len())?;
    let variants = plan.variants(&students);
    if arguments.json {
        return Ok(Outcome::fine(json(&plan, &variants)));
    }
    let key = if arguments.no_key {
        Key::LeftOut
    } else {
        Key::AtTheEnd
    };
    let made = arguments.output.iter().map(|(path, format)| {
        let text = match format {
            QuestionFormat::Sheet => sheet(&plan, &variants, key),
            QuestionFormat::Moodle => moodle(&plan, &variants),
            QuestionFormat::Json => json(&plan, &variants),
        };
        (path.clone(), text.into_bytes())
    });
    files::write(&Vec::from_iter(made))?;
    // The first and the last name show whether the list was read as it was meant.
    let mut outcome = Outcome::fine(format!(
        "{} of {}, from {} to {}\n",
        count(students.len() as u64, "variant", "variants"),
        count(
            (plan.kinds.len() * plan.each) as u64,
            "question",
            "questions"
        ),
        quoted(&students[0]),
        quoted(&students[students.len() - 1])
    ));
    for (path, _) in &arguments.output {
        writeln!(outcome.print, "{}", shown(path.as_os_str()));
    }
    outcome.complaints.extend(plan.doubt());
    Ok(outcome)
}

fn students_in(file: &OsStr) -> Result<Vec<String>, String> {
    let names = Roster::read(&bytes_of(file, NAMES_BYTES_MAX)?);
    let names = names.map_err(|error| format!("{}: {error}", shown(file)))?;
    warn_of(&shown(file), names.doubts);
    Ok(names.students)
}
