//! The command line, as clap types: all commands and their options.
//!
//! The doc comments on these types are for users: `--help`, the man page and `docs/reference/commands.md` are generated from them.

mod errors;
pub mod formats;
mod output;
pub mod picture;
pub mod questions;
#[cfg(test)]
mod tests;
mod values;

use std::ffi::OsString;
use std::ops::Range;
use std::path::PathBuf;

use clap::ValueHint::{DirPath, FilePath};
use clap::builder::ArgPredicate;
use clap::{Args, CommandFactory, FromArgMatches, Parser};
use clap_complete::Shell;
use replication::explore::{Bounds, SearchTarget};
use replication::promise::Promise;
use replication::scenario::limits::INTEGER_MAX;
use replication::scenario::pg_stat_replication::round_trip_us;
use replication::survey::Asked;
use serde_json::Value as Json;

use formats::{AnswerFormat, CatalogueFormat, ReportFormat, RunFormat, SurveyFormat, TextOnly};
use output::{Output, TEXT};
pub use values::{ALL_PROMISES, Precision, Shard, TWO_LEADERS};
use values::{ExpectedNames, change, expected, seed_range, up_to};

/// The largest value of `--timers-ms`.
pub const TIMERS_MS_MAX: u64 = 60_000;

/// The most seeds of `run`.
const SEEDS_MAX: u64 = 1_000_000;
/// The most seeds of `survey`, over all shards.
const SURVEY_SEEDS_MAX: u64 = 1_000_000_000;
/// The most scenarios in one survey.
const SURVEYS_MAX: usize = 20;
/// The most histories in one call.
const HISTORIES_MAX: usize = 100_000;
/// The most faults of each kind in a search.
const FAULTS_MAX: u8 = 9;

// Help texts that several commands share.
const FILE: &str = "A scenario in JSON or the text form, the name of a story, a URL of the playground, or - for standard input";
const FILES: &str = "Scenarios in JSON or the text form, names of stories, URLs of the playground, or - for standard input";
const SEED: &str = "Override the scenario's seed";
const SET: &str = "Set the field at a JSON pointer to a JSON value or string, as in `/reads/policy=leader` or \
    `/preset=mysql`. Repeatable";
const FOUND_RUN: &str = "Save the shortest run found, if any, as a JSON scenario. Requires `--promise` or `--pick`. The \
    report is still printed; with -, it goes to standard error and the run to standard output";

/// The notes that `--help` prints after the list of commands.
const NOTES: &str = "\
To begin, try `replicascope run double-transfer`. A story is an example scenario; `replicascope stories` lists the \
built-in ones. A file of the same name takes precedence.

Input: UTF-8, or UTF-16 with a byte order mark, with any line endings, optionally inside a Markdown fence.

Output: `-o FILE` writes atomically and preserves the file's mode. Only devices, pipes and files in read-only directories \
are written in place. Input files and read-only files are never overwritten. Warnings and errors go to standard error. \
Only terminals get line wrapping, progress and colours; `NO_COLOR=1` disables colours.

Exit codes: 0 on success, 1 if `--expect` or an unmodified scenario's `expect` fails, 2 for invalid input, 130 after Ctrl-C.";

/// Simulate replication and check its promises (consistency guarantees)
#[derive(Debug, PartialEq, Parser)]
#[command(name = "replicascope", bin_name = "replicascope", version)]
#[command(after_help = "To begin, try `replicascope run double-transfer`.")]
#[command(after_long_help = NOTES)]
pub enum CliCommand {
    /// Run a scenario and report which promises it keeps
    ///
    /// Runs are deterministic for a given seed. Exits with 1 if the verdicts differ from `expect`, which is checked
    /// only in the `text` and `json` formats, and not with `--seed`, `--seeds`, `--set` or `--log`.
    ///
    /// FILE can also be a URL of the playground, such as `'playground?mode=sync&n=5'`.
    Run(RunArguments),
    /// Check scenarios against their expected verdicts
    ///
    /// Each scenario uses its own seed. An exercise's answer must reach its goal; without an answer, a solution is
    /// searched for and printed. Exits with 1 if any scenario fails.
    Check {
        #[arg(value_name = "FILE", required = true, help = FILES, value_hint = FilePath)]
        files: Vec<OsString>,
        #[command(flatten)]
        output: Output<TextOnly>,
    },
    /// Convert a scenario from the text form to JSON
    ///
    /// Every command accepts the text form, so convert only to use JSON-only fields. For languages, see `catalogue`.
    Translate {
        #[arg(value_name = "FILE", help = FILE, value_hint = FilePath)]
        file: OsString,
        #[command(flatten)]
        output: Output<()>,
    },
    /// Measure stale reads, lost writes, latency and outages over many seeds
    ///
    /// Also counts broken promises. Compares up to 20 scenarios, using all CPU cores. Ctrl-C prints partial results.
    Survey(SurveyArguments),
    /// Combine the shards of a survey
    ///
    /// The result equals an unsharded survey's. Shards need the same Replicascope version, scenarios and `--figures`,
    /// and disjoint seeds.
    Merge(MergeArguments),
    /// Model-check a scenario: search every event order for violations
    ///
    /// Ctrl-C prints partial results. Without `--set`, exits with 1 if a promise that `expect` lists as kept can be
    /// broken.
    Explore(ExploreArguments),
    /// Try known fixes for broken promises
    ///
    /// Tests each fix on this run, on other seeds and timings, and with clients that keep reading and writing through the faults.
    /// Reports its cost, and what can still break the promise. With a preset, names the real setting, if any. Exits with 0 even if no fix helps.
    Fixes(FixesArguments),
    /// Check a history for linearizability, sequential and causal consistency
    ///
    /// Also checks the four session guarantees. Violations cite the lines that prove them; linearizable or sequential
    /// histories get a witness order. Verdicts affect the exit code only with `--expect`.
    ///
    /// With several files, prints one line for each, in their order: the verdicts, or with `--json` the whole report and its `file`.
    /// An invalid file does not stop the others. The exit code is the highest that any file would give alone.
    History(HistoryArguments),
    /// Derive lag settings from PostgreSQL's `pg_stat_replication`
    ///
    /// Splits each standby's lag into unsent, in transit and unapplied, and prints a `network` field. Under write load,
    /// run `psql -c "TABLE pg_stat_replication" | replicascope lag -`. With 10 or more rows for a standby, as from psql's
    /// `\watch`, it prints their median and derives `jitter`.
    Lag(LagArguments),
    /// Draw a run as SVG, PNG, PDF or animated GIF
    ///
    /// `replicascope picture double-transfer -o figure.png` draws the key moment and prints the file name. Existing
    /// files are replaced only once all output is ready.
    ///
    /// A GIF plays the story, pausing at each caption, for at most 90 seconds and 300 frames (fewer in busy runs, to
    /// limit size). Scripts other than Latin, Greek and Cyrillic need system fonts.
    ///
    /// STORY can also be a URL of the playground, such as `'playground?whatif=live&lag=800'`. A picture of live traffic
    /// has its settings and its cards, and its GIF is a loop of ten seconds.
    Picture(picture::PictureArguments),
    /// Generate a quiz and answer key for each student
    ///
    /// `replicascope questions --names class.csv --seed v3-73920184 -o quiz.html -o quiz.xml` writes printable sheets
    /// and Moodle XML. Existing files are replaced only once all output is ready.
    Questions(questions::QuestionsArguments),
    /// Add stories to a site's gallery
    ///
    /// `replicascope gallery dist stories/*` writes them as JSON to `dist/scenarios` and lists them under "Our
    /// stories". Each is named after its file, without the extension.
    Gallery {
        /// The site's directory
        #[arg(value_hint = DirPath)]
        site: PathBuf,
        /// Scenarios in JSON or the text form
        #[arg(value_name = "FILE", required = true, value_hint = FilePath)]
        files: Vec<OsString>,
    },
    /// List missing translations, or convert between JSON and PO
    ///
    /// `replicascope catalogue en -o de.po` starts a translation; `replicascope catalogue de.po -o de.json` builds it
    /// for the site.
    Catalogue {
        /// A file in JSON or PO, one of `en`, `es` and `zh`, or - for standard input
        #[arg(value_name = "CATALOGUE", value_hint = FilePath)]
        file: OsString,
        #[command(flatten)]
        output: Output<CatalogueFormat>,
    },
    /// List the built-in scenarios and histories, or print one
    ///
    /// `replicascope stories double-transfer -o mine.json` writes a file to edit. Update its `expect` if the verdicts
    /// change.
    Stories {
        /// The story to print
        name: Option<String>,
        #[command(flatten)]
        output: Output<()>,
    },
    /// List the presets for real systems, or print one
    ///
    /// The list shows which were measured against a real server. Apply one with `--set /preset=NAME`.
    Presets {
        /// The preset to print. `NAME@N` is its edition N, which never changes
        name: Option<String>,
        #[command(flatten)]
        output: Output<()>,
    },
    /// Print a shell completion script
    ///
    /// For bash, add `source <(replicascope completions bash)` to `~/.bashrc`.
    Completions {
        /// Your shell
        shell: Shell,
        #[command(flatten)]
        output: Output<()>,
    },
    /// Print the man page
    ///
    /// To read it, run `replicascope man -o replicascope.1` and then `man ./replicascope.1`.
    Man {
        #[command(flatten)]
        output: Output<()>,
    },
    /// Print Replicascope's licence and third-party notices
    ///
    /// Alias: `licenses`.
    #[command(alias = "licenses")]
    Licences {
        #[command(flatten)]
        output: Output<()>,
    },
}

#[derive(Debug, PartialEq, Args)]
#[command(mut_arg("format", |format| format.default_value_if("log", "true", TEXT)))]
pub struct RunArguments {
    #[arg(help = FILE, value_hint = FilePath)]
    pub file: OsString,
    #[arg(long, value_name = "S", help = SEED, value_parser = up_to(INTEGER_MAX))]
    seed: Option<u64>,
    /// Count verdicts over seeds A to B-1, at most 1,000,000. Text or JSON only
    #[arg(long, value_name = "A..B", value_parser = seed_range(SEEDS_MAX), conflicts_with = "seed")]
    seeds: Option<Range<u64>>,
    #[arg(long = "set", value_name = "POINTER=VALUE", help = SET, value_parser = change)]
    pub changes: Vec<(String, Json)>,
    /// Print one line per event. Text only, and not with `--seeds`
    #[arg(long, overrides_with = "log", conflicts_with = "seeds")]
    pub log: bool,
    #[command(flatten)]
    pub output: Output<RunFormat>,
}

/// The seeds to run a scenario with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SeedChoice {
    /// The scenario's own seed.
    Own,
    /// From `--seed`.
    One(u64),
    /// From `--seeds`.
    Each(Range<u64>),
}

impl RunArguments {
    pub fn seeds(&self) -> SeedChoice {
        let each = self.seeds.clone().map(SeedChoice::Each);
        each.or(self.seed.map(SeedChoice::One))
            .unwrap_or(SeedChoice::Own)
    }

    fn check(&self) -> Result<(), String> {
        let (option, format, allowed) = match self.output.format {
            RunFormat::Json if self.log => ("--log", "json", "text"),
            RunFormat::Export(format) if self.log => ("--log", format.name(), "text"),
            RunFormat::Export(format) if self.seeds.is_some() => {
                ("--seeds", format.name(), "text, json")
            }
            _ => return Ok(()),
        };
        Err(format!(
            "{option} can't be used with the format {format}; allowed: {allowed}"
        ))
    }
}

#[derive(Debug, PartialEq, Args)]
pub struct SurveyArguments {
    #[arg(value_name = "FILE", required = true, help = FILES, value_hint = FilePath)]
    pub files: Vec<OsString>,
    /// Run seeds A to B-1, at most 1,000,000,000. With `--precision`, a limit that defaults to 0..100000
    #[arg(long, value_name = "A..B", default_value = "0..1000", value_parser = seed_range(SURVEY_SEEDS_MAX))]
    #[arg(default_value_if("precision", ArgPredicate::IsPresent, "0..100000"))]
    pub seeds: Range<u64>,
    /// Measure only these metrics, which is faster: `stale_reads`, `latencies` (and failed operations), `lost_writes`,
    /// `outages`, `promises`, or a promise's name
    #[arg(long, value_name = "NAME,...", value_delimiter = ',', value_parser = values::figures(), hide_possible_values = true)]
    figures: Vec<String>,
    /// Stop each scenario when its main metrics reach this relative precision, such as `10%`. Not with `--shard`
    ///
    /// These are stale reads, median and p99 latency, and the runs with a lost write, outage or broken promise. An
    /// event that never occurs is ignored after 1,000 runs at 10%, or 100,000 at 1%.
    #[arg(long, value_name = "P%", value_parser = values::precision, conflicts_with = "shard")]
    pub precision: Option<Precision>,
    /// Run shard K of N, counting from 1. Combine shards with `merge`
    #[arg(long, value_name = "K/N", default_value = "1/1")]
    pub shard: Shard,
    #[arg(long = "set", value_name = "POINTER=VALUE", help = SET, value_parser = change)]
    pub changes: Vec<(String, Json)>,
    /// Also survey each scenario with this change, for comparison. Repeatable
    #[arg(long, value_name = "POINTER=VALUE", value_parser = change)]
    pub also: Vec<(String, Json)>,
    #[command(flatten)]
    pub output: Output<SurveyFormat>,
}

impl SurveyArguments {
    /// What to measure.
    pub fn asked(&self) -> Asked {
        values::asked(&self.figures)
    }
}

#[derive(Debug, PartialEq, Args)]
pub struct MergeArguments {
    /// Output of `survey --format json`, or - for standard input
    #[arg(value_name = "FILE", required = true, value_hint = FilePath)]
    pub files: Vec<OsString>,
    #[command(flatten)]
    pub output: Output<SurveyFormat>,
}

#[derive(Debug, PartialEq, Args)]
#[command(mut_arg("format", |format| format.help("Report format. Default: `text`")))]
#[command(mut_arg("output", |output| output.help(FOUND_RUN)))]
pub struct ExploreArguments {
    #[arg(help = FILE, value_hint = FilePath)]
    pub file: OsString,
    /// Search only for a violation of this promise, or for `two_leaders` at once. Default: every supported promise that
    /// the scenario watches
    #[arg(long = "promise", value_name = "NAME", value_parser = values::sought(), hide_possible_values = true)]
    pub sought: Option<SearchTarget>,
    /// List all possible combinations of read results, and final values, instead
    #[arg(long, overrides_with = "results")]
    pub results: bool,
    /// With `--results`: the result whose run `--output` saves
    #[arg(long, value_name = "NUMBER", value_parser = up_to(2_000_u16), overrides_with = "pick")]
    pub pick: Option<u16>,
    /// Maximum crashes. A replica can restart from disk at any later time
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = up_to(FAULTS_MAX), overrides_with = "crashes")]
    crashes: u8,
    /// Maximum elections, at any time. Only for `single_leader` with `majority` promotion
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = up_to(FAULTS_MAX), overrides_with = "elections")]
    elections: u8,
    /// Maximum lost log messages
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = up_to(FAULTS_MAX), overrides_with = "lost")]
    lost: u8,
    /// Timers fire until this time; 0 disables them. Not with `--elections`
    #[arg(long, value_name = "T", default_value_t = 0, value_parser = up_to(TIMERS_MS_MAX), overrides_with = "timers_ms")]
    timers_ms: u64,
    #[arg(long, value_name = "S", help = SEED, value_parser = up_to(INTEGER_MAX))]
    seed: Option<u64>,
    /// Stop after this many states
    #[arg(long, value_name = "N", default_value_t = Bounds::default().states)]
    #[arg(value_parser = up_to(4_000_000_000_u32), overrides_with = "max_states")]
    max_states: u32,
    /// Approximate memory limit in MB. The search also stops if allocation fails, as under `ulimit -v`. Default: 1,074
    #[arg(long, value_name = "N", value_parser = up_to(1_000_000_usize), overrides_with = "max_mb")]
    max_mb: Option<usize>,
    #[arg(long = "set", value_name = "POINTER=VALUE", help = SET, value_parser = change)]
    pub changes: Vec<(String, Json)>,
    #[command(flatten)]
    pub output: Output<AnswerFormat>,
}

impl ExploreArguments {
    /// Whether the run that is found goes to the standard output.
    pub fn prints_the_run(&self) -> bool {
        self.output.path.is_some() && self.output.file().is_none()
    }

    fn check(&self) -> Result<(), String> {
        let (saves, picks) = (self.output.path.is_some(), self.pick.is_some());
        let error = if self.results && self.sought.is_some() {
            "--results lists what can happen under any promise: leave out --promise"
        } else if picks && !(self.results && saves) {
            "--pick chooses a run to save: it needs --results and --output"
        } else if self.pick == Some(0) {
            "--pick: 0 is not allowed: the number of a result, from 1"
        } else if self.results && saves && !picks {
            "--output saves one run: it needs --pick"
        } else if !self.results && saves && self.sought.is_none() {
            "--output saves one run: it needs --promise"
        } else {
            return Ok(());
        };
        Err(error.to_owned())
    }

    /// The bounds of the search. `default_seed` applies without `--seed`.
    pub fn bounds(&self, default_seed: u64) -> Bounds {
        let mut bounds = Bounds {
            time_us: self.timers_ms * 1000,
            seed: self.seed.unwrap_or(default_seed),
            states: self.max_states.max(1),
            ..Bounds::default()
        };
        let faults = &mut bounds.faults;
        (faults.crashes, faults.elections, faults.lost) = (self.crashes, self.elections, self.lost);
        if let Some(mb) = self.max_mb {
            bounds.bytes = mb.max(1).saturating_mul(1_000_000);
        }
        bounds
    }
}

#[derive(Debug, PartialEq, Args)]
pub struct FixesArguments {
    #[arg(help = FILE, value_hint = FilePath)]
    pub file: OsString,
    /// List every fix tried for every broken promise, as JSON always does
    #[arg(long, overrides_with = "all")]
    pub all: bool,
    /// Fix only this promise
    #[arg(long, value_name = "NAME", value_parser = values::promise())]
    pub promise: Option<Promise>,
    #[arg(long, value_name = "S", help = SEED, value_parser = up_to(INTEGER_MAX))]
    pub seed: Option<u64>,
    #[arg(long = "set", value_name = "POINTER=VALUE", help = SET, value_parser = change)]
    pub changes: Vec<(String, Json)>,
    #[command(flatten)]
    pub output: Output<ReportFormat>,
}

#[derive(Debug, PartialEq, Args)]
pub struct HistoryArguments {
    /// JSON Lines, CSV, rows such as `P1: W(x)a R(x)b`, a Jepsen history or log, a built-in history's name, or - for
    /// standard input. May be gzipped
    #[arg(value_name = "FILE", required = true, value_hint = FilePath)]
    pub files: Vec<OsString>,
    /// Assume a single primary, so that write times determine write order
    #[arg(long, overrides_with = "one_primary")]
    pub one_primary: bool,
    #[arg(long, value_name = "NAME,...", value_parser = expected, help = format!(
        "Fail with exit code 1 unless the history keeps each NAME: {}, or `{ALL_PROMISES}` for those that the history tests",
        history::PROMISES.join(", "),
    ))]
    pub expect: Vec<ExpectedNames>,
    /// Check only these promises and those of `--expect`, which can be much faster
    #[arg(long, value_name = "NAME,...", value_parser = expected)]
    pub promise: Vec<ExpectedNames>,
    /// Multiply the search budget by N, at most 1,000
    #[arg(long, value_name = "N", default_value = "1", value_parser = clap::value_parser!(u64).range(1..=1_000), overrides_with = "effort")]
    pub effort: u64,
    #[command(flatten)]
    pub output: Output<ReportFormat>,
}

impl HistoryArguments {
    fn check(&self) -> Result<(), String> {
        let count = self.files.len();
        let from_stdin = self.files.iter().filter(|file| *file == "-").count();
        if count > HISTORIES_MAX {
            Err(format!(
                "history: {count} files are not allowed: at most {HISTORIES_MAX}"
            ))
        } else if from_stdin > 1 {
            Err(format!(
                "history: - is not allowed {from_stdin} times: standard input can be read only once"
            ))
        } else {
            Ok(())
        }
    }
}

#[derive(Debug, PartialEq, Args)]
pub struct LagArguments {
    /// psql output, CSV, JSON, or - for standard input
    #[arg(value_hint = FilePath)]
    pub file: OsString,
    /// Round-trip time to the standby. Default: `write_lag`, capped at 300 ms
    #[arg(long, value_name = "MS", value_parser = round_trip_us, overrides_with = "rtt")]
    pub rtt: Option<u64>,
    #[command(flatten)]
    pub output: Output<ReportFormat>,
}

/// Why parsing gave no command to run.
#[derive(Debug)]
pub enum NoCommand {
    /// The help or the version is to be printed.
    Help(clap::Error),
    /// The arguments are wrong, as this sentence says.
    Refused(String),
}

/// All commands and options.
pub fn definition() -> clap::Command {
    // The word after an option is its value. So `--seed -1` is refused as a seed, and not as an unknown option.
    let any_value = |arg: clap::Arg| {
        let has_value = !arg.is_positional() && arg.get_action().takes_values();
        arg.allow_hyphen_values(has_value)
    };
    CliCommand::command().mut_subcommands(|command| command.mut_args(any_value))
}

/// Parses the arguments that follow the program's name.
pub fn read(mut args: Vec<OsString>) -> Result<CliCommand, NoCommand> {
    normalise(&mut args);
    let mut definition = definition().no_binary_name(true);
    let matches = definition.try_get_matches_from_mut(&args);
    let command = matches.and_then(|matches| CliCommand::from_arg_matches(&matches));
    let command = command.map_err(|error| errors::explain(error, &definition, args.first()))?;
    check(&command).map_err(NoCommand::Refused)?;
    Ok(command)
}

/// Rewrites two spellings that clap does not know: `-- COMMAND`, and `history --expect NAME NAME`, which FILE may follow.
fn normalise(args: &mut [OsString]) {
    if args.len() > 1 && args[0] == "--" {
        args.swap(0, 1);
    }
    if args.first().is_none_or(|command| command != "history") {
        return;
    }
    let (mut has_file, mut list_option) = (false, None);
    let mut rest = args[1..].iter_mut().take_while(|arg| *arg != "--");
    while let Some(arg) = rest.next() {
        let text = arg.to_string_lossy().into_owned();
        if text.starts_with('-') && text != "-" {
            let name = text.split('=').next();
            list_option = ["--expect", "--promise"]
                .into_iter()
                .find(|option| name == Some(option));
            if list_option == Some(&text)
                || ["--effort", "--format", "--output", "-o"].contains(&&*text)
            {
                rest.next();
            }
        } else if let Some(list_option) = list_option
            && (has_file || expected(&text).is_ok())
        {
            *arg = format!("{list_option}={text}").into();
        } else {
            (has_file, list_option) = (true, None);
        }
    }
}

/// Checks the rules across options that need an error message of their own.
fn check(command: &CliCommand) -> Result<(), String> {
    match command {
        CliCommand::Run(run) => run.check(),
        CliCommand::Explore(explore) => explore.check(),
        CliCommand::History(history) => history.check(),
        CliCommand::Picture(picture) => picture.check(),
        CliCommand::Questions(questions) => questions.check(),
        CliCommand::Survey(SurveyArguments { files, also, .. }) => {
            let count = files.len() * (1 + also.len());
            let also = if also.is_empty() {
                ""
            } else {
                ", with those of --also,"
            };
            if count <= SURVEYS_MAX {
                Ok(())
            } else {
                Err(format!(
                    "survey: {count} files{also} are not allowed: at most {SURVEYS_MAX}"
                ))
            }
        }
        _ => Ok(()),
    }
}
