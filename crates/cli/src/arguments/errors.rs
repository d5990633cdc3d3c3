//! Rewrites clap's errors in the form of all our errors: one sentence with the option, the value and what is allowed.
//!
//! clap's own messages have several lines, and print what the user typed without escaping it.

use std::error::Error;
use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};

use super::NoCommand;
use text::suggestion::did_you_mean;

/// A clap error that carries a sentence of our own.
pub fn refusal(sentence: String) -> clap::Error {
    let mut error = clap::Error::new(ErrorKind::ValueValidation);
    error.insert(ContextKind::Custom, ContextValue::String(sentence));
    error
}

/// The error that a command needs these options.
pub fn missing(options: &str) -> clap::Error {
    let mut error = clap::Error::new(ErrorKind::MissingRequiredArgument);
    error.insert(
        ContextKind::InvalidArg,
        ContextValue::String(options.to_owned()),
    );
    error
}

/// Converts a clap error into the reason why no command runs: help to print, or a refusal. `first` is the first argument, which
/// may name a subcommand.
pub fn explain(error: clap::Error, root: &clap::Command, first: Option<&OsString>) -> NoCommand {
    let texts = |kind| match error.get(kind) {
        Some(ContextValue::String(text)) => vec![text.clone()],
        Some(ContextValue::Strings(texts)) => texts.clone(),
        _ => Vec::new(),
    };
    let text = |kind| texts(kind).into_iter().next().unwrap_or_default();
    // The bare name of an argument, which clap writes as `--seed <S>` or `<FILE>...`.
    let arg_name = |kind| {
        let usage = text(kind);
        let name = usage.split(' ').next().unwrap_or_default();
        name.trim_matches(['<', '>', '.']).to_owned()
    };
    let subcommand = first.and_then(|name| root.find_subcommand(name));
    let command = subcommand.unwrap_or(root);
    let name = command.get_name();
    let option = arg_name(ContextKind::InvalidArg);
    let value = text(ContextKind::InvalidValue);
    let example = example(name).map(|args| format!(", as in `replicascope {name} {args}`"));
    let example = example.unwrap_or_default();
    NoCommand::Refused(match error.kind() {
        _ if error.get(ContextKind::Custom).is_some() => text(ContextKind::Custom),
        ErrorKind::DisplayHelp
        | ErrorKind::DisplayVersion
        | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => return NoCommand::Help(error),
        ErrorKind::InvalidSubcommand => {
            let given = text(ContextKind::InvalidSubcommand);
            let commands: Vec<&str> = root.get_subcommands().map(|sub| sub.get_name()).collect();
            let allowed = list_with_hint(&given, &commands);
            format!("{given:?} is not a command; allowed: {allowed}")
        }
        ErrorKind::UnknownArgument => match text(ContextKind::InvalidArg) {
            given if given.starts_with('-') && given != "-" => {
                let options = command.get_arguments();
                let options = options.filter(|arg| !arg.is_hide_set());
                let options = options.filter_map(|arg| Some(format!("--{}", arg.get_long()?)));
                let allowed = list_with_hint(&given, &options.collect::<Vec<_>>());
                format!("{given:?} is not an option of {name}; allowed: {allowed}")
            }
            given => format!("{name}: {given:?} is one argument too many"),
        },
        ErrorKind::InvalidValue => match texts(ContextKind::ValidValue) {
            names if names.is_empty() => format!("{option} needs a value"),
            names if value.is_empty() => format!("{option} needs a value: {}", names.join(", ")),
            names => format!(
                "{option}: {value:?} is not allowed: {}",
                list_with_hint(&value, &names)
            ),
        },
        ErrorKind::ValueValidation => {
            let allowed = error.source().map(ToString::to_string).unwrap_or_default();
            format!("{option}: {value:?} is not allowed: {allowed}")
        }
        ErrorKind::TooManyValues => {
            format!("{option}: {value:?} is not allowed: it takes no value")
        }
        ErrorKind::MissingRequiredArgument => match text(ContextKind::InvalidArg) {
            usage if usage.starts_with('-') => {
                format!("{name} needs {}{example}", usage.replace(['<', '>'], ""))
            }
            _ => format!("{name} needs a {option}{example}"),
        },
        ErrorKind::ArgumentConflict => match arg_name(ContextKind::PriorArg) {
            other if other == option => format!("{option} is given twice"),
            other => format!("{option} can't be used with {other}: leave out one of the two"),
        },
        other => format!("{name}: {other}"),
    })
}

/// The arguments of a small example, for a command that needs some.
fn example(command: &str) -> Option<&'static str> {
    Some(match command {
        "run" | "check" | "survey" | "explore" | "fixes" => "double-transfer",
        "translate" => "mine.replicascope",
        "merge" => "part-1.json part-2.json",
        "history" => "history.jsonl",
        "lag" => "rows.csv",
        "picture" => "double-transfer -o figure.png",
        "questions" => "--count 30 --seed v3-7 -o quiz.html",
        "gallery" => "dist mine.json",
        "catalogue" => "es",
        "completions" => "bash",
        _ => return None,
    })
}

/// The allowed names, with a "did you mean" if one is close.
fn list_with_hint(given: &str, allowed: &[impl AsRef<str>]) -> String {
    let names: Vec<&str> = allowed.iter().map(AsRef::as_ref).collect();
    names.join(", ") + &did_you_mean(given, &names)
}
