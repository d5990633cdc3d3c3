//! `--format`, `--json` and `--output`, which mean the same in each command. [`super::formats`] says which formats a command has.

use std::path::{Path, PathBuf};

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, ValueHint, value_parser};
use text::language::either;

use super::errors::{missing, refusal};

/// The name of the format that a command uses if nothing asks for another.
pub const TEXT: &str = "text";
/// The name of the format that also has a flag of its own.
pub const JSON: &str = "json";

/// The formats of a command.
pub trait Formats: Copy {
    fn all() -> Vec<NamedFormat<Self>>;
}

/// A format, with what users see of it.
pub struct NamedFormat<F> {
    pub format: F,
    pub name: &'static str,
    /// The endings of its files. If no format of a command has any, the name of the file says nothing.
    pub endings: Vec<&'static str>,
    pub help: &'static str,
}

/// In which format a result is wanted, and where.
#[derive(Debug, PartialEq)]
pub struct Output<F> {
    pub format: F,
    /// The value of `--output`, which may be `-`.
    pub path: Option<PathBuf>,
}

/// The same for a command that can write several files at once. There is at least one.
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
        let values = all.iter().map(|it| {
            PossibleValue::new(it.name).help(if it.endings.is_empty() {
                it.help.to_owned()
            } else {
                format!("{}; {}", it.help, endings([it]))
            })
        });
        let by_ending = all.iter().any(|it| !it.endings.is_empty());
        let default = match (by_ending, all.iter().any(|it| it.name == TEXT)) {
            (true, true) => "from the file extension, or `text`",
            (true, false) => "from the file extension",
            (false, _) => "`text`",
        };
        let format = Arg::new("format").long("format").value_name("FORMAT");
        let format = format.value_parser(PossibleValuesParser::new(values));
        let json = all.iter().any(|it| it.name == JSON).then(|| {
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
        output(matches, matches.get_one("output"))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|output| *self = output)
    }
}

impl<F: Formats> FromArgMatches for Outputs<F> {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let paths = matches.get_many("output");
        let paths = paths.map_or(vec![None], |paths| paths.map(Some).collect());
        let outputs = paths.into_iter().map(|path| output(matches, path));
        outputs.collect::<Result<_, _>>().map(Outputs)
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|outputs| *self = outputs)
    }
}

fn output<F: Formats>(
    matches: &ArgMatches,
    path: Option<&PathBuf>,
) -> Result<Output<F>, clap::Error> {
    let format = choose(&F::all(), named(matches), path);
    let format = format.map_err(|allowed| match path {
        Some(path) => refusal(format!("--output: {path:?} is not allowed: {allowed}")),
        None => missing("--output or --format"),
    })?;
    let path = path.cloned();
    Ok(Output { format, path })
}

/// The name of the format that an option asks for.
fn named(matches: &ArgMatches) -> Option<&str> {
    if matches!(matches.try_get_one(JSON), Ok(Some(true))) {
        return Some(JSON);
    }
    matches.try_get_one("format").ok()?.map(String::as_str)
}

/// The format that has this name and fits the file's ending. An error says what is allowed.
fn choose<F: Copy>(
    all: &[NamedFormat<F>],
    name: Option<&str>,
    path: Option<&PathBuf>,
) -> Result<F, String> {
    let ending = path.and_then(|path| path.extension());
    let ending = ending.filter(|_| all.iter().any(|it| !it.endings.is_empty()));
    let fits = |it: &&NamedFormat<F>| {
        ending.is_some_and(|ending| it.endings.iter().any(|it| ending.eq_ignore_ascii_case(it)))
    };
    let fitting = Vec::from_iter(all.iter().filter(fits));
    let name = name.or(ending.is_none().then_some(TEXT));
    match (all.iter().find(|it| Some(it.name) == name), &fitting[..]) {
        (Some(named), [other, ..]) if !fits(&named) => Err(format!(
            "its extension implies {}, but the format is {}. Choose a name that ends in {}",
            other.name,
            named.name,
            endings([named])
        )),
        (Some(one), _) | (None, &[one]) => Ok(one.format),
        (None, []) if all.len() == 1 => Err(format!("a name that ends in {}", endings(all))),
        (None, []) => Err(format!(
            "a name that ends in {}, or add --format with {}",
            endings(all),
            either(&Vec::from_iter(all.iter().map(|it| it.name)))
        )),
        (None, several) => Err(format!(
            "several formats have this extension. Add --format with {}",
            either(&Vec::from_iter(several.iter().map(|it| it.name)))
        )),
    }
}

fn endings<'a, F: 'a>(formats: impl IntoIterator<Item = &'a NamedFormat<F>>) -> String {
    let mut all = Vec::new();
    for ending in formats.into_iter().flat_map(|it| &it.endings) {
        if !all.contains(ending) {
            all.push(*ending);
        }
    }
    either(&Vec::from_iter(all.iter().map(|it| format!(".{it}"))))
}
