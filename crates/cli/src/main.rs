//! The `replicascope` command: runs scenarios and checks histories, on the same core as the web app.
//! This file has `main`, and the helpers that all commands share.
//!
//! Bad input gives a sentence on standard error and exit code 2, and nothing on standard output. Only `history` with several files
//! goes on with the other files.

#![forbid(unsafe_code)]

mod arguments;
mod commands;
mod input;
mod output;
mod runner;

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read};
use std::process::ExitCode;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use serde_json::Value as Json;

use crate::arguments::{CliCommand, NoCommand};
use crate::output::destination::Destination;
use crate::output::{Text, print_warning};

/// The result of a command: `text` for standard output or `--output`, `warnings` for standard error, and the exit code.
struct Outcome {
    text: Text,
    warnings: Vec<String>,
    exit_code: u8,
}

impl Outcome {
    fn ok(text: impl Into<Text>) -> Self {
        Self {
            text: text.into(),
            warnings: Vec::new(),
            exit_code: 0,
        }
    }
}

/// Exit code if a scenario does not give what it expects.
const EXIT_UNMET: u8 = 1;
/// Exit code for bad input.
const EXIT_BAD_INPUT: u8 = 2;
/// Exit code after Ctrl-C.
const EXIT_INTERRUPTED: u8 = 130;

fn main() -> ExitCode {
    let result = match arguments::read(std::env::args_os().skip(1).collect()) {
        Ok(command) => execute_and_print(command),
        Err(NoCommand::Help(help)) => output::ignore_broken_pipe(help.print())
            .map(|()| if help.use_stderr() { EXIT_BAD_INPUT } else { 0 })
            .map_err(|error| vec![error]),
        Err(NoCommand::Refused(error)) => Err(vec![error]),
    };
    ExitCode::from(result.unwrap_or_else(|errors| {
        errors.iter().for_each(|error| output::print_error(error));
        EXIT_BAD_INPUT
    }))
}

/// Runs a command and prints its outcome. Returns the exit code.
fn execute_and_print(command: CliCommand) -> Result<u8, Vec<String>> {
    let destination = Destination::of(&command).map_err(|error| vec![error])?;
    let outcome = commands::execute(command, destination.audience)?;
    let printed = destination.write(&outcome.text);
    for warning in &outcome.warnings {
        print_warning(warning);
    }
    printed
        .map(|()| outcome.exit_code)
        .map_err(|error| vec![error])
}

/// Prints each warning after the name of its file.
fn warn(file: &str, warnings: impl IntoIterator<Item = String>) {
    for warning in warnings {
        print_warning(&format!("{file}: {warning}"));
    }
}

fn run_to_end(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// Returns the scenario with the changes of `--set`.
fn apply_changes(scenario: &Scenario, changes: &[(String, Json)]) -> Result<Scenario, String> {
    let changes = changes.iter();
    let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
    scenario
        .with_all(changes)
        .map_err(|error| format!("--set: {error}"))
}

/// Reads a file, or standard input for `-`. It stops one byte past `bytes_max`, which shows the caller that the file is too large.
fn read_bytes(file: &OsStr, bytes_max: usize) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let limit = bytes_max as u64 + 1;
    let read = if file == "-" {
        io::stdin().lock().take(limit).read_to_end(&mut bytes)
    } else {
        File::open(file).and_then(|file| file.take(limit).read_to_end(&mut bytes))
    };
    read.map_err(|error| format!("{}: {error}", display_name(file)))?;
    Ok(bytes)
}

/// The name of a file, escaped for messages.
fn display_name(file: &OsStr) -> String {
    output::escape_line(&raw_name(file))
}

/// The name of a file, unescaped, for JSON and tables.
fn raw_name(file: &OsStr) -> String {
    match file.to_str() {
        Some("-") => "standard input".to_owned(),
        Some(text) => text.to_owned(),
        None => format!("{file:?}"),
    }
}

fn json_line(value: &impl serde::Serialize) -> String {
    let text = serde_json::to_string(value);
    text.expect("plain data with texts for names can be written as JSON") + "\n"
}
