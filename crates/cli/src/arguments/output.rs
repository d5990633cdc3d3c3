//! The options `--format`, `--json` and `--output`, as one group that each command flattens into its clap arguments.
//! [`super::formats`] says which formats a command has.

use std::path::{Path, PathBuf};

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, ValueHint, value_parser};
use text::language::listed_with_or;

use super::errors::{missing, refusal};

/// The name of the default format.
pub const TEXT: &str = "text";
/// The name of the format that also has a flag of its own.
pub const JSON: &str = "json";

/// The formats of a command.
pub trait Formats: Copy {
    fn all() -> Vec<NamedFormat<Self>>;
}

/// A format, with its name and help text on the command line.
pub struct NamedFormat<F> {
    pub format: F,
    pub name: &'static str,
    /// If no format of a command has extensions, the file's name does not affect the format.
    pub extensions: Vec<&'static str>,
    pub help: &'static str,
}

/// The parsed options: the format of a result, and where it goes.
#[derive(Debug, PartialEq)]
pub struct Output<F> {
    pub format: F,
    /// The value of `--output`, which may be `-`.
    pub path: Option<PathBuf>,
}

/// The outputs of a command that can write several files at once. There is at least one.
#[derive(Debug, PartialEq)]
pub struct Outputs<F>(pub Vec<Output<F>>);

impl<F> Output<F> {
    /// The file to write, unless the result goes to the standard output.
    pub fn file(&self) -> Option<&Path> {
        self.path.as_deref().filter(|path| path.as_os_str() != "-")
    }
}

impl<F: Formats> Args for Output<F> {
    fn augment_args(command: Command) -> Command {
        let all = F::all();
        let output = Arg::new("output").short('o').long("output");
        let output = output.value_name("FILE").value_hint(ValueHint::FilePath);
        let output = output.value_parser(value_parser!(PathBuf));
        let help = "Write to this file instead of standard output";
        if all.len() == 1 {
            return command.arg(output.help(help));
        }
        let values = all.iter().map(|format| {
            PossibleValue::new(format.name).help(if format.extensions.is_empty() {
                format.help.to_owned()
            } else {
                format!("{}; {}", format.help, list_extensions([format]))
            })
        });
        let default = if all.iter().all(|format| format.extensions.is_empty()) {
            "`text`"
        } else if all.iter().any(|format| format.name == TEXT) {
            "from the file extension, or `text`"
        } else {
            "from the file extension"
        };
        let format = Arg::new("format").long("format").value_name("FORMAT");
        let format = format.value_parser(PossibleValuesParser::new(values));
        let json = all.iter().any(|format| format.name == JSON).then(|| {
            let flag = Arg::new(JSON).long(JSON).action(ArgAction::SetTrue);
            flag.overrides_with(JSON)
                .conflicts_with("format")
                .help("Short for `--format json`")
        });
        command
            .arg(format.help(format!("Output format. Default: {default}")))
            .args(json)
            .arg(output.help(help))
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<F: Formats> Args for Outputs<F> {
    fn augment_args(command: Command) -> Command {
        let several = |output: Arg| output.action(ArgAction::Append);
        Output::<F>::augment_args(command).mut_arg("output", several)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl<F: Formats> FromArgMatches for Output<F> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        parse_output(matches, matches.get_one("output"))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|output| *self = output)
    }
}

impl<F: Formats> FromArgMatches for Outputs<F> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let paths = matches.get_many("output");
        let paths = paths.map_or(vec![None], |paths| paths.map(Some).collect());
        let outputs = paths.into_iter().map(|path| parse_output(matches, path));
        outputs.collect::<Result<_, _>>().map(Outputs)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|outputs| *self = outputs)
    }
}

fn parse_output<F: Formats>(
    matches: &ArgMatches,
    path: Option<&PathBuf>,
) -> Result<Output<F>, clap::Error> {
    let format = choose(&F::all(), requested_name(matches), path);
    let format = format.map_err(|allowed| match path {
        Some(path) => refusal(format!("--output: {path:?} is not allowed: {allowed}")),
        None => missing("--output or --format"),
    })?;
    let path = path.cloned();
    Ok(Output { format, path })
}

/// The name of the format that `--json` or `--format` asks for.
fn requested_name(matches: &ArgMatches) -> Option<&str> {
    if matches!(matches.try_get_one(JSON), Ok(Some(true))) {
        return Some(JSON);
    }
    matches.try_get_one("format").ok()?.map(String::as_str)
}

/// Chooses the format by its name and the file's extension, which must agree. An error says what is allowed.
fn choose<F: Copy>(
    all: &[NamedFormat<F>],
    name: Option<&str>,
    path: Option<&PathBuf>,
) -> Result<F, String> {
    let uses_extensions = all.iter().any(|format| !format.extensions.is_empty());
    let extension = uses_extensions.then(|| path?.extension()).flatten();
    let fits = |format: &&NamedFormat<F>| {
        let mut known = format.extensions.iter();
        extension.is_some_and(|extension| known.any(|known| extension.eq_ignore_ascii_case(known)))
    };
    let fitting = Vec::from_iter(all.iter().filter(fits));
    // With neither a name nor an extension, the format is the default.
    let name = name.or(extension.is_none().then_some(TEXT));
    let by_name = all.iter().find(|format| Some(format.name) == name);
    match (by_name, &fitting[..]) {
        (Some(named), [other, ..]) if !fits(&named) => Err(format!(
            "its extension implies {}, but the format is {}. Choose a name that ends in {}",
            other.name,
            named.name,
            list_extensions([named])
        )),
        (Some(chosen), _) | (None, &[chosen]) => Ok(chosen.format),
        (None, []) if all.len() == 1 => {
            Err(format!("a name that ends in {}", list_extensions(all)))
        }
        (None, []) => Err(format!(
            "a name that ends in {}, or add --format with {}",
            list_extensions(all),
            listed_with_or(&Vec::from_iter(all.iter().map(|format| format.name)))
        )),
        (None, several) => Err(format!(
            "several formats have this extension. Add --format with {}",
            listed_with_or(&Vec::from_iter(several.iter().map(|format| format.name)))
        )),
    }
}

fn list_extensions<'a, F: 'a>(formats: impl IntoIterator<Item = &'a NamedFormat<F>>) -> String {
    let mut all = Vec::new();
    for extension in formats.into_iter().flat_map(|format| &format.extensions) {
        if !all.contains(extension) {
            all.push(*extension);
        }
    }
    let dotted = all.iter().map(|extension| format!(".{extension}"));
    listed_with_or(&Vec::from_iter(dotted))
}
