//! Decides where a command's result goes (a file or standard output), and whether it is for people or for programs.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::slice;

use crate::arguments::CliCommand;
use crate::arguments::formats::{
    AnswerFormat, CatalogueFormat, ReportFormat, RunFormat, SurveyFormat,
};
use crate::output::{self, Audience, Text, files};

pub struct Destination {
    pub audience: Audience,
    /// `None` for standard output.
    file: Option<PathBuf>,
}

impl Destination {
    /// Fails if the output file can't be written or is an input. Call it before the work, which can take long.
    pub fn of(command: &CliCommand) -> Result<Self, String> {
        let single = slice::from_ref;
        // For each command: whether its result is for programs, its output file, and the input files that must not be overwritten.
        let (is_data, file, inputs): (bool, Option<&Path>, &[OsString]) = match command {
            CliCommand::Run(args) => {
                let is_data = args.output.format != RunFormat::Text;
                (is_data, args.output.file(), single(&args.file))
            }
            CliCommand::Check { files, output } => (false, output.file(), files),
            CliCommand::Translate { file, output } => (true, output.file(), single(file)),
            CliCommand::Survey(args) => {
                let is_data = args.output.format != SurveyFormat::Text;
                (is_data, args.output.file(), &args.files)
            }
            CliCommand::Merge(args) => {
                let is_data = args.output.format != SurveyFormat::Text;
                (is_data, args.output.file(), &args.files)
            }
            CliCommand::Fixes(args) => {
                let is_data = args.output.format != ReportFormat::Text;
                (is_data, args.output.file(), single(&args.file))
            }
            CliCommand::History(args) => {
                let is_data = args.output.format != ReportFormat::Text;
                (is_data, args.output.file(), &args.files)
            }
            CliCommand::Lag(args) => {
                let is_data = args.output.format != ReportFormat::Text;
                (is_data, args.output.file(), single(&args.file))
            }
            CliCommand::Catalogue { file, output } => {
                let is_data = output.format != CatalogueFormat::Text;
                (is_data, output.file(), single(file))
            }
            CliCommand::Stories { name, output } | CliCommand::Presets { name, output } => {
                (name.is_some(), output.file(), &[])
            }
            CliCommand::Completions { output, .. }
            | CliCommand::Man { output }
            | CliCommand::Licences { output } => (true, output.file(), &[]),
            // These write their files themselves, and print an answer or the names of the files.
            CliCommand::Explore(args) => {
                let is_data = args.output.format != AnswerFormat::Text || args.prints_the_run();
                (is_data, None, &[])
            }
            CliCommand::Questions(args) => (args.stdout_format().is_some(), None, &[]),
            CliCommand::Picture(_) | CliCommand::Gallery { .. } => (false, None, &[]),
        };
        if let Some(file) = file {
            files::check_output(file, inputs)?;
        }
        Ok(Destination {
            audience: if is_data {
                Audience::Programs
            } else {
                Audience::People
            },
            file: file.map(Path::to_owned),
        })
    }

    pub fn write(&self, result: &Text) -> Result<(), String> {
        match &self.file {
            Some(file) => files::write(&[(file.clone(), result.plain(self.audience).into())]),
            None => output::print(result, self.audience),
        }
    }
}
