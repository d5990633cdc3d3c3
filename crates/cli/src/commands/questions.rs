//! `questions`: a variant for each student, as a sheet, for Moodle, or as JSON.

use std::ffi::OsStr;

use ::questions::files::{Key, json, moodle, sheet};
use ::questions::{ListRules, NAMES_BYTES_MAX, Roster};
use text::escape::quoted;
use text::number::count;

use crate::arguments::formats::QuestionFormat;
use crate::arguments::questions::QuestionsArguments;
use crate::output::files;
use crate::output::progress::Progress;
use crate::{Outcome, bytes_of, shown, warn_of};

/// Prints the questions. Or it writes the files, and prints whom they are for and their names.
pub fn questions(arguments: &QuestionsArguments) -> Result<Outcome, String> {
    let outputs = arguments.outputs.0.iter();
    let outputs = Vec::from_iter(outputs.filter_map(|it| Some((it.file()?, it.format))));
    for (path, _) in &outputs {
        files::check_output(path, arguments.names.as_slice())?;
    }
    let plan = arguments.plan();
    let Roster {
        students, emails, ..
    } = match &arguments.names {
        Some(file) => roster_in(file, plan.list_rules)?,
        None => Roster::numbered(arguments.count),
    };
    plan.check(students.len())?;
    let mut progress = Progress::new(students.len() as u64, "variants");
    let variants = (0..students.len()).map(|index| {
        plan.variant(&students, index)
            .with_email(emails.get(&index))
    });
    let variants = Vec::from_iter(variants.inspect(|_| progress.add(1)));
    progress.clear();
    let key = if arguments.no_key {
        Key::LeftOut
    } else {
        Key::AtTheEnd
    };
    let text = |format| match format {
        QuestionFormat::Sheet => sheet(&plan, &variants, key),
        QuestionFormat::Moodle => moodle(&plan, &variants),
        QuestionFormat::Json => json(&plan, &variants),
    };
    if let Some(format) = arguments.printed() {
        // Scripts that read the JSON get no warning about the seed.
        let doubt = plan.doubt().filter(|_| format != QuestionFormat::Json);
        return Ok(Outcome {
            complaints: doubt.into_iter().collect(),
            ..Outcome::fine(text(format))
        });
    }
    let made = outputs
        .iter()
        .map(|(path, format)| (path.to_path_buf(), text(*format).into_bytes()));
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
    for (path, _) in &outputs {
        writeln!(outcome.print, "{}", shown(path.as_os_str()));
    }
    outcome.complaints.extend(plan.doubt());
    Ok(outcome)
}

fn roster_in(file: &OsStr, rules: ListRules) -> Result<Roster, String> {
    let names = Roster::read_by(&bytes_of(file, NAMES_BYTES_MAX)?, rules);
    let names = names.map_err(|error| format!("{}: {error}", shown(file)))?;
    warn_of(&shown(file), names.doubts.clone());
    Ok(names)
}
