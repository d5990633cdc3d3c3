//! The subcommands. Each takes its arguments, and returns an [`Outcome`] to print.

mod catalogue;
mod check;
mod explore;
mod fixes;
mod gallery;
mod history;
mod lag;
mod manual;
mod picture;
mod presets;
mod questions;
mod run;
mod survey;

use crate::Outcome;
use crate::arguments::CliCommand;
use crate::input::source::load;
use crate::input::stories;
use crate::output::Audience;

/// Our licence, and those of all that the command contains.
const NOTICES: &str = include_str!("../../../../THIRD-PARTY-NOTICES.txt");

/// Runs a command. The errors are about bad input.
pub fn execute(command: CliCommand, audience: Audience) -> Result<Outcome, Vec<String>> {
    let outcome = match command {
        CliCommand::Run(arguments) => run::run(&arguments, audience),
        CliCommand::Check { files, .. } => return check::check(&files),
        CliCommand::Translate { file, .. } => {
            load(&file).map(|source| Outcome::ok(source.scenario.to_text() + "\n"))
        }
        CliCommand::Survey(arguments) => return survey::survey(&arguments),
        CliCommand::Merge(arguments) => survey::merge(&arguments),
        CliCommand::Explore(arguments) => explore::explore(&arguments, audience),
        CliCommand::Fixes(arguments) => fixes::command::fixes(&arguments, audience),
        CliCommand::History(arguments) => history::judge(&arguments, audience),
        CliCommand::Lag(arguments) => lag::lag(&arguments),
        CliCommand::Picture(arguments) => picture::picture(&arguments),
        CliCommand::Questions(arguments) => questions::questions(&arguments),
        CliCommand::Gallery { site, files } => gallery::gallery(&site, &files),
        CliCommand::Catalogue { file, output } => catalogue::catalogue(&file, output.format),
        CliCommand::Stories { name: None, .. } => Ok(Outcome::ok(stories::list())),
        CliCommand::Stories {
            name: Some(name), ..
        } => stories::text(&name).map(|text| Outcome::ok(text.to_owned())),
        CliCommand::Presets { name: None, .. } => Ok(Outcome::ok(presets::list())),
        CliCommand::Presets {
            name: Some(name), ..
        } => presets::fields(&name).map(Outcome::ok),
        CliCommand::Completions { shell, .. } => Ok(Outcome::ok(manual::completions(shell))),
        CliCommand::Man { .. } => Ok(Outcome::ok(manual::man())),
        CliCommand::Licences { .. } => Ok(Outcome::ok(NOTICES.to_owned())),
    };
    outcome.map_err(|error| vec![error])
}
