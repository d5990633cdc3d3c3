use std::collections::BTreeMap;

use clap::builder::StyledStr;
use expect_test::expect_file;
use exports::Format;
use serde_json::json;

use super::*;

fn parsed(line: &str) -> Result<CliCommand, NoCommand> {
    read(line.split_whitespace().map(OsString::from).collect())
}

fn run(line: &str) -> RunArguments {
    match parsed(line) {
        Ok(CliCommand::Run(run)) => run,
        other => panic!("{line} gave {other:?}"),
    }
}

#[test]
fn the_definition_is_consistent() {
    definition().debug_assert();
}

#[test]
fn a_change_splits_at_the_first_equals_sign_and_is_json_or_else_text() {
    let run = run("run f --set /a=1 --set /b=any --set /c=\"x\" --set /d=e=f --set=/g=[1]");
    let changes = [
        ("/a", json!(1)),
        ("/b", json!("any")),
        ("/c", json!("x")),
        ("/d", json!("e=f")),
        ("/g", json!([1])),
    ];
    assert_eq!(
        run.changes,
        changes.map(|(pointer, value)| (pointer.to_owned(), value))
    );
}

#[test]
fn an_option_names_the_format_or_else_the_ending_of_the_file_does() {
    for (options, format) in [
        ("", RunFormat::Text),
        ("--format csv --seed 3", RunFormat::Export(Format::Csv)),
        ("--format=history", RunFormat::Export(Format::History)),
        ("--format json", RunFormat::Json),
        ("-o a.JSON", RunFormat::Json),
        ("-o a.edn", RunFormat::Export(Format::Edn)),
        (
            "-o a.jsonl --format trace",
            RunFormat::Export(Format::Trace),
        ),
        ("-o a.data --format json", RunFormat::Json),
        ("-o a.json --json", RunFormat::Json),
        ("-o a.log --log", RunFormat::Text),
        ("-o report", RunFormat::Text),
        ("-o -", RunFormat::Text),
    ] {
        assert_eq!(
            run(&format!("run f {options}")).output.format,
            format,
            "{options}"
        );
    }
}

#[test]
fn each_command_is_regular() {
    let mut root = definition().disable_help_subcommand(true);
    root.build();
    for command in root.get_subcommands() {
        let name = command.get_name();
        let option = |long| {
            command
                .get_arguments()
                .find(|arg| arg.get_long() == Some(long))
        };
        // The result of `gallery` is the site that it is given.
        assert_eq!(option("output").is_some(), name != "gallery", "{name}");
        if let Some(output) = option("output") {
            assert_eq!(output.get_short(), Some('o'), "{name}");
            assert!(output.to_string().starts_with("--output <FILE>"), "{name}");
        }
        let formats = option("format").map(clap::Arg::get_possible_values);
        let formats = Vec::from_iter(formats.iter().flatten().map(|value| value.get_name()));
        if let Some(format) = option("format") {
            assert_eq!(format.to_string(), "--format <FORMAT>", "{name}");
            assert!(formats.len() > 1, "{name}");
            assert_eq!(
                formats[0] != TEXT,
                ["picture", "questions"].contains(&name),
                "{name}"
            );
        }
        assert_eq!(
            option("json").is_some(),
            formats.contains(&"json"),
            "{name}"
        );
        // If it needs arguments, the error has an example that is right.
        if let Err(refused) = parsed(name) {
            let NoCommand::Refused(error) = refused else {
                panic!("{name} gave {refused:?}")
            };
            let (_, example) = error.split_once(", as in `replicascope ").expect(&error);
            assert!(example.starts_with(name), "{error}");
            parsed(example.trim_end_matches('`')).expect(&error);
        }
    }
}

#[test]
fn seeds_reach_up_to_the_largest_integer_of_javascript() {
    assert_eq!(run("run f").seeds(), SeedChoice::Own);
    assert_eq!(
        run("run --seed 9007199254740991 f").seeds(),
        SeedChoice::One((1 << 53) - 1)
    );
    assert_eq!(
        run("run f --seeds 9007199254740991..9007199254740992").seeds(),
        SeedChoice::Each(((1 << 53) - 1)..(1 << 53))
    );
}

#[test]
fn all_spellings_mean_the_same() {
    for (one, other) in [
        ("run --seed=3 --json -", "run - --json --seed 3"),
        ("run f --json --json", "run f --json"),
        ("run f --log --log", "run f --log"),
        ("licenses", "licences"),
        ("survey a -o b.csv", "survey a --output b.csv --format csv"),
        (
            "explore f --promise causal -o a.json",
            "explore f --promise causal -o a.json --format text",
        ),
        (
            "history -o a --format json --expect causal f",
            "history f --expect=causal --format=json --output=a",
        ),
        ("-- run -f", "run -- -f"),
        (
            "survey a --format csv b",
            "survey a b --seeds 0..1000 --format csv",
        ),
        (
            "survey a --precision 5%",
            "survey a --precision 5.0% --seeds 0..100000",
        ),
        ("explore f --lost 1 --lost 2", "explore f --lost 2"),
        ("explore f --max-mb 1 --max-mb 2", "explore f --max-mb 2"),
        (
            "explore f --promise causal --output -x",
            "explore f --promise causal_convergent --output=-x",
        ),
        (
            "history --expect causal Read-Your-Writes, f --one-primary",
            "history f --one-primary --expect=causal --expect read_your_writes",
        ),
        (
            "history causal --expect=all causal",
            "history --expect all --expect causal -- causal",
        ),
    ] {
        assert_eq!(parsed(one).unwrap(), parsed(other).unwrap(), "{one}");
    }
}

#[test]
fn a_search_has_the_bounds_that_are_given() {
    let bounds = |line| match parsed(line) {
        Ok(CliCommand::Explore(explore)) => explore.bounds(Bounds::default().seed),
        other => panic!("{line} gave {other:?}"),
    };
    assert_eq!(bounds("explore f"), Bounds::default());
    let all = bounds(
        "explore f --crashes 1 --elections 2 --lost 3 --timers-ms 4 --seed 5 --max-states 0 --max-mb 7",
    );
    let faults = all.faults;
    assert_eq!((faults.crashes, faults.elections, faults.lost), (1, 2, 3));
    assert_eq!(
        (all.time_us, all.seed, all.states, all.bytes),
        (4_000, 5, 1, 7_000_000)
    );
}

#[test]
fn what_makes_no_sense_is_refused() {
    let lines = [
        "walk f",
        "surve f",
        "--json",
        "run",
        "run f g",
        "run f --sed 1",
        "run f --fast",
        "run f --json=1",
        "run f --seed",
        "run f --seed -1",
        "run f --seed 9007199254740992",
        "run f --seed 1 --seeds 1..2",
        "run f --seeds 7",
        "run f --seeds 0..x",
        "run f --seeds 7..7",
        "run f --seeds 9..7",
        "run f --seeds 0..1000001",
        "run f --set /a",
        "run f --log --json",
        "run f --format",
        "run f --format jsno",
        "run f --format json --format csv",
        "run f --format json --json",
        "run f --format json --log",
        "run f --format csv --log",
        "run f --format csv --seeds 0..2",
        "run f -o a.csv --seeds 0..2",
        "run f -o a.json --log",
        "run f -o a.csv --format json",
        "run f -o a.jsonl",
        "run f -o a.xlsx",
        "run f -o a -o b",
        "check f -o a.json",
        "check",
        "check f --json",
        "survey",
        "survey f --format edn",
        "survey f --shard 0/3",
        "survey f --shard 1/2 --shard 2/2",
        "survey f --seeds 0..1000000001",
        "survey f --figures stale_reads,lost_write",
        "survey f --precision 10",
        "survey f --precision NaN%",
        "survey f --precision 10% --shard 1/2",
        "survey a b c d e f g --also /a=1 --also /a=2",
        "merge --json",
        "explore f --output g",
        "fixes",
        "fixes f --promise linearisable",
        "fixes f --seed 1 --seed 2",
        "history",
        "history - f -",
        "history f --expect causal linear",
        "picture f",
        "picture f -o a",
        "picture f -o - --format svg",
        "picture f -o a.png --format svg",
        "picture f -o a.png --true-time",
        "picture f -o a.jpg",
        "picture f -o a.png/",
        "picture f -o a.png --at -1",
        "picture f -o a.png --at 1 --steps",
        "picture f -o a.png --from 1",
        "picture f -o a.png --size 100000x500",
        "picture f -o a.png --scale NaN",
        "picture f -o a.svg --scale 2",
        "picture f -o a.png --theme blue",
        "questions",
        "questions --format xml -o a.xml -o a.html",
        "questions --format xml -o a.xml -o -",
        "presets a b",
        "completions sh",
    ];
    let refusals = lines.map(|line| match parsed(line) {
        Err(NoCommand::Refused(error)) => format!("{line}\n  {error}\n"),
        other => panic!("{line} gave {other:?}"),
    });
    expect_file!["refusals.txt"].assert_eq(&refusals.concat());
}

#[test]
fn shards_cover_all_seeds_once() {
    for (seeds, of) in [(0..10, 3), (5..1_000, 7), (3..5, 4)] {
        let mut next = seeds.start;
        for number in 1..=of {
            let shard: Shard = format!("{number}/{of}").parse().unwrap();
            assert_eq!(shard.part_of(&seeds).start, next);
            next = shard.part_of(&seeds).end;
        }
        assert_eq!(next, seeds.end);
    }
}

#[test]
fn the_reference_describes_the_commands_as_they_are() {
    let mut root = definition().disable_help_subcommand(true);
    root.build();
    let mut page =
        "# Commands\n<!-- Generated from crates/cli/src/arguments/mod.rs. -->\n".to_owned();
    page += &format!("\n{NOTES}\n");
    page += "\nThis page lists every option. `replicascope COMMAND --help` adds notes, limits and examples, and `--version` prints the version.\n";
    let mut users = BTreeMap::<Row, Vec<String>>::new();
    for command in root.get_subcommands() {
        for row in rows(command) {
            let name = format!("`{}`", command.get_name());
            users.entry(row).or_default().push(name);
        }
    }
    users.retain(|(name, _), commands| name.starts_with('-') && commands.len() >= COMMON_MIN);
    page += COMMON_ARGUMENTS;
    for ((name, meaning), commands) in &users {
        page += &format!("| `{name}` | {meaning} | {} |\n", commands.join(", "));
    }
    let mut others = "\n## Other commands\n\n| Command | Purpose |\n|---|---|\n".to_owned();
    for command in root.get_subcommands_mut() {
        let usage = command.render_usage().to_string();
        let usage = usage.replace("Usage: ", "").replace(" [OPTIONS]", "");
        let (name, about) = (command.get_name(), plain(command.get_about()));
        let mut own = rows(command);
        own.retain(|row| !users.contains_key(row));
        if !own.iter().any(|(name, _)| name.starts_with('-')) {
            let notes = own.iter().map(|(name, text)| format!(" `{name}`: {text}"));
            let aliases = command.get_all_aliases();
            let notes = notes.chain(aliases.map(|alias| format!(" Alias: `{alias}`.")));
            let usage = usage.trim_start_matches("replicascope ");
            others += &format!("| `{usage}` | {about}.{} |\n", String::from_iter(notes));
            continue;
        }
        let guide = GUIDES.iter().find(|(command, _)| *command == name);
        let about = match guide {
            Some((_, guide)) => format!("[{about}]({guide})"),
            None => about,
        };
        page += &format!("\n## {name}\n\n    {usage}\n\n{about}.\n");
        page += "\n| Argument | Meaning |\n|---|---|\n";
        page.extend(
            own.iter()
                .map(|(name, text)| format!("| `{name}` | {text} |\n")),
        );
    }
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../docs/reference/commands.md"
    );
    expect_file![file].assert_eq(&(page + &others));
}

const COMMON_ARGUMENTS: &str = "
## Common arguments

Unless its command says otherwise, `FILE` or `STORY` is a scenario in JSON or the text form, the name of a story,
[a URL of the playground](../exports.md#from-a-url), or - for standard input.

Without `--format`, the extension of `-o` selects the format, and otherwise it is `text`, if the command has that.
`text` (.txt or .log) is human-readable, and `json` (.json) is one object.

| Option | Meaning | Commands |
|---|---|---|
";

/// The parts of the help that `COMMON_ARGUMENTS` covers. If the help changes, the page has its new text.
const COVERED: [&str; 7] = [
    "A scenario in JSON or the text form, the name of a story, a URL of the playground, or - for standard input.",
    "Scenarios in JSON or the text form, names of stories, URLs of the playground, or - for standard input.",
    "Output format. Default: from the file extension, or `text`. ",
    "Output format. Default: from the file extension. ",
    " (Human-readable; .txt or .log)",
    " (One JSON object; .json)",
    " (One JSON object, which `merge` can read; .json)",
];

/// The page of the manual that explains each command.
const GUIDES: [(&str, &str); 9] = [
    ("run", "promises.md"),
    ("survey", "../survey.md"),
    ("merge", "../survey.md#on-many-machines"),
    ("explore", "../search.md"),
    ("fixes", "fixes.md"),
    ("history", "../histories.md"),
    ("picture", "../exports.md#pictures"),
    ("questions", "questions.md"),
    ("catalogue", "../translating.md"),
];

fn plain(text: Option<&StyledStr>) -> String {
    text.expect("everything has its help").to_string()
}

/// An argument's usage and description.
type Row = (String, String);

/// An option that this many commands share is described only once.
const COMMON_MIN: usize = 4;

fn rows(command: &clap::Command) -> Vec<Row> {
    command
        .get_arguments()
        .filter(|arg| arg.get_id() != "help" && !arg.is_hide_set())
        .map(row)
        .filter(|(_, meaning)| !meaning.is_empty())
        .collect()
}

fn row(arg: &clap::Arg) -> Row {
    let short = arg.get_short().map(|short| format!("-{short}, "));
    let name = short.unwrap_or_default() + &arg.to_string().replace(['<', '>'], "");
    let mut meaning = plain(arg.get_help()) + ".";
    if arg.get_action().takes_values() {
        let values = arg.get_possible_values().into_iter().map(|value| {
            let help = value.get_help().map(|help| format!(" ({help})"));
            format!("`{}`{}", value.get_name(), help.unwrap_or_default())
        });
        let values: Vec<String> = values.collect();
        if !values.is_empty() && !arg.is_hide_possible_values_set() {
            meaning += &format!(" One of: {}.", values.join(", "));
        }
        if let [default] = arg.get_default_values() {
            meaning += &format!(" Default: `{}`.", default.display());
        }
    }
    for part in COVERED {
        meaning = meaning.replace(part, "");
    }
    (name, meaning)
}
