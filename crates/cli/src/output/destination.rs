//! Where the result of a command goes, and who reads it.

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
    /// Without a file, it is the standard output.
    file: Option<PathBuf>,
}

impl Destination {
    /// Refuses a file that can't take the result. Call it before the work, which can take long.
    pub fn of(command: &CliCommand) -> Result<Self, String> {
        let one = slice::from_ref;
        let (is_data, file, inputs): (bool, Option<&Path>, &[OsString]) = match command {
            CliCommand::Run(it) => {
                let is_data = it.output.format != RunFormat::Text;
                (is_data, it.output.file(), one(&it.file))
            }
            CliCommand::Check { files, output } => (false, output.file(), files),
            CliCommand::Translate { file, output } => (true, output.file(), one(file)),
            CliCommand::Survey(it) => {
                let is_data = it.output.format != SurveyFormat::Text;
                (is_data, it.output.file(), &it.files)
            }
            CliCommand::Merge(it) => {
                let is_data = it.output.format != SurveyFormat::Text;
                (is_data, it.output.file(), &it.files)
            }
            CliCommand::Fixes(it) => {
                let is_data = it.output.format != ReportFormat::Text;
                (is_data, it.output.file(), one(&it.file))
            }
            CliCommand::History(it) => {
                let is_data = it.output.format != ReportFormat::Text;
                (is_data, it.output.file(), one(&it.file))
            }
            CliCommand::Lag(it) => {
                let is_data = it.output.format != ReportFormat::Text;
                (is_data, it.output.file(), one(&it.file))
            }
            CliCommand::Catalogue { file, output } => {
                let is_data = output.format != CatalogueFormat::Text;
                (is_data, output.file(), one(file))
            }
            CliCommand::Stories { name, output } | CliCommand::Presets { name, output } => {
                (name.is_some(), output.file(), &[])
            }
            CliCommand::Completions { output, .. }
            | CliCommand::Man { output }
            | CliCommand::Licences { output } => (true, output.file(), &[]),
            // These write their files themselves, and print an answer or the names of the files.
            CliCommand::Explore(it) => {
                let is_data = it.output.format != AnswerFormat::Text || it.prints_the_run();
                (is_data, None, &[])
            }
            CliCommand::Questions(it) => (it.printed().is_some(), None, &[]),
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

    pub fn deliver(&self, result: &Text) -> Result<(), String> {
        match &self.file {
            Some(file) => files::write(&[(file.clone(), result.plain(self.audience).into())]),
            None => output::print(result, self.audience),
        }
    }
}
