//! `replicascope questions`: generates a quiz with a variant for each student, as printable HTML, Moodle XML or JSON.

use std::ffi::OsStr;

use ::questions::files::{AnswerKey, json, moodle, sheet};
use ::questions::{ListRules, NAMES_BYTES_MAX, Roster};
use text::escape::quoted;
use text::number::count;

use crate::arguments::formats::QuestionFormat;
use crate::arguments::questions::QuestionsArguments;
use crate::output::files;
use crate::output::progress::Progress;
use crate::runner::Runner;
use crate::{Outcome, display_name, read_bytes, warn};

/// Prints the questions, or else writes them to files and prints a summary and the names of the files.
pub fn questions(arguments: &QuestionsArguments) -> Result<Outcome, String> {
    let outputs = arguments.outputs.0.iter();
    let outputs = Vec::from_iter(outputs.filter_map(|out| Some((out.file()?, out.format))));
    for (path, _) in &outputs {
        files::check_output(path, arguments.names.as_slice())?;
    }
    let plan = arguments.plan();
    let Roster {
        students, emails, ..
    } = match &arguments.names {
        Some(file) => read_roster(file, plan.list_rules)?,
        None => Roster::numbered(arguments.count),
    };
    plan.check(students.len())?;
    let mut progress = Progress::new(students.len() as u64, "variants");
    let advance = |variants| progress.add(variants);
    let variants = Runner::default().map(students.len(), advance, |index| {
        plan.variant(&students, index)
            .with_email(emails.get(&index))
    });
    progress.clear();
    let key = if arguments.no_key {
        AnswerKey::LeftOut
    } else {
        AnswerKey::AtTheEnd
    };
    let render = |format| match format {
        QuestionFormat::Sheet => sheet(&plan, &variants, key),
        QuestionFormat::Moodle => moodle(&plan, &variants),
        QuestionFormat::Json => json(&plan, &variants),
    };
    if let Some(format) = arguments.stdout_format() {
        // The warning is about the version that `--seed` selects. Scripts that read the JSON don't get it.
        let warning = if format == QuestionFormat::Json {
            None
        } else {
            plan.version_warning()
        };
        return Ok(Outcome {
            warnings: warning.into_iter().collect(),
            ..Outcome::ok(render(format))
        });
    }
    let contents = outputs
        .iter()
        .map(|(path, format)| (path.to_path_buf(), render(*format).into_bytes()));
    files::write(&Vec::from_iter(contents))?;
    // The first and the last name show whether the list was read as it was meant.
    let mut outcome = Outcome::ok(format!(
        "{} of {}, from {} to {}\n",
        count(students.len() as u64, "variant", "variants"),
        count(
            (plan.kinds.len() * plan.per_kind) as u64,
            "question",
            "questions"
        ),
        quoted(&students[0]),
        quoted(&students[students.len() - 1])
    ));
    for (path, _) in &outputs {
        writeln!(outcome.text, "{}", display_name(path.as_os_str()));
    }
    outcome.warnings.extend(plan.version_warning());
    Ok(outcome)
}

fn read_roster(file: &OsStr, rules: ListRules) -> Result<Roster, String> {
    let roster = Roster::read_with_rules(&read_bytes(file, NAMES_BYTES_MAX)?, rules);
    let roster = roster.map_err(|error| format!("{}: {error}", display_name(file)))?;
    warn(&display_name(file), roster.warnings.clone());
    Ok(roster)
}
