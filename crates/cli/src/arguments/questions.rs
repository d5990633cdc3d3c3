//! The options of `replicascope questions` as a clap type (its doc comments are the help text).
//!
//! It generates a quiz with a variant for each student. `ListRules` is how one release parsed the list of their names.

use std::ffi::OsString;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueHint::FilePath};
use questions::{
    ClassPlan, ClassSeed, ListRules, PER_KIND_MAX, QuestionKind, QuestionVersion, STUDENTS_MAX,
};

use super::formats::QuestionFormat;
use super::output::Outputs;

const DEFAULT_SEED: ClassSeed = ClassSeed {
    version: QuestionVersion::NEWEST,
    number: 1,
};

const OUTPUT: &str = "Write to this file instead of standard output. Repeatable";

#[derive(Debug, PartialEq, Args)]
#[command(mut_arg("output", |output| output.help(OUTPUT)))]
pub struct QuestionsArguments {
    /// Student list: one name per line, CSV with a header, or - for standard input
    #[arg(long, value_name = "FILE", value_hint = FilePath, conflicts_with = "count")]
    pub names: Option<OsString>,
    /// Parse the list as this release did, to reproduce its answer key
    #[arg(long, value_name = "VERSION", requires = "names", conflicts_with = "count", value_parser = list_rules())]
    names_as: Option<ListRules>,
    /// Number of anonymous variants, at most 1,000
    #[arg(long, value_name = "N", default_value = "1", value_parser = one_to(STUDENTS_MAX))]
    pub count: usize,
    #[command(flatten)]
    pub outputs: Outputs<QuestionFormat>,
    /// Question kinds, by default the first four
    #[arg(long = "kind", value_name = "NAME,...", value_delimiter = ',', value_parser = kind())]
    kinds: Vec<QuestionKind>,
    /// Questions per kind and student, at most 5
    #[arg(long, value_name = "N", default_value = "1", value_parser = one_to(PER_KIND_MAX))]
    each: usize,
    /// The seed and name determine the questions. Use `v3-NUMBER` for new quizzes; a bare number selects version 1. For
    /// exams, use a long, secret number
    #[arg(long, value_name = "S", default_value_t = DEFAULT_SEED, value_parser = str::parse::<ClassSeed>)]
    seed: ClassSeed,
    /// Sheet heading and Moodle category
    #[arg(long, value_name = "TEXT", default_value = ClassPlan::TITLE)]
    title: String,
    /// Omit the answer key from the HTML
    #[arg(long, overrides_with = "no_key")]
    pub no_key: bool,
}

impl QuestionsArguments {
    pub fn plan(&self) -> ClassPlan {
        let wanted = if self.kinds.is_empty() {
            &QuestionKind::USUAL[..]
        } else {
            &self.kinds
        };
        let is_wanted = |kind: &QuestionKind| wanted.contains(kind);
        ClassPlan {
            title: self.title.clone(),
            kinds: QuestionKind::ALL.into_iter().filter(is_wanted).collect(),
            per_kind: self.each,
            seed: self.seed,
            list_rules: self.names_as.unwrap_or_default(),
        }
    }

    /// The format to print the questions in, if they don't go to files.
    pub fn stdout_format(&self) -> Option<QuestionFormat> {
        let printed = self.outputs.0.iter().find(|output| output.file().is_none());
        printed.map(|output| output.format)
    }

    /// Checks the rules across options.
    pub fn check(&self) -> Result<(), String> {
        let outputs = &self.outputs.0;
        let has_answers = outputs
            .iter()
            .any(|output| output.format != QuestionFormat::Sheet);
        if outputs.len() > 1 && self.stdout_format().is_some() {
            Err(
                "--output: \"-\" is not allowed beside another --output: the name of a file"
                    .to_owned(),
            )
        } else if self.no_key && has_answers {
            Err(
                "--no-key is only for .html: Moodle XML and JSON always have the answers"
                    .to_owned(),
            )
        } else {
            Ok(())
        }
    }
}

fn one_to(max: usize) -> impl Fn(&str) -> Result<usize, String> + Clone {
    move |text| {
        let number = text.parse().ok().filter(|n| (1..=max).contains(n));
        number.ok_or_else(|| format!("a whole number from 1 to {max}"))
    }
}

fn kind() -> impl TypedValueParser<Value = QuestionKind> {
    PossibleValuesParser::new(QuestionKind::ALL.map(QuestionKind::name))
        .map(|name| QuestionKind::from_name(&name).expect("it is listed"))
}

fn list_rules() -> impl TypedValueParser<Value = ListRules> {
    PossibleValuesParser::new(ListRules::RELEASED.map(|(version, _)| version)).map(|given| {
        let mut releases = ListRules::RELEASED.into_iter();
        let release = releases.find(|(version, _)| *version == given);
        let (_, rules) = release.expect("it is listed");
        rules
    })
}
