//! Users' text stays text: every command and every format, with awkward names in every place.

use std::{fs, process};

use crate::common::{Given, replicascope};
use exports::Format;
use serde_json::{Value as Json, json};

/// Each name, and how a line of text shows it. No line may begin with `FORGED`.
const NAMES: [(&str, &str); 5] = [
    ("a\nFORGED\r\nFORGED\n", r"a\nFORGED\r\nFORGED\n"),
    (
        "\u{1b}[31m\u{9b}2J\u{7}\0\u{7f}\tb",
        r"\u{1b}[31m\u{9b}2J\u{7}\u{0}\u{7f}\tb",
    ),
    (
        "c\u{2028}\u{85}\u{b}\u{ffff}",
        r"c\u{2028}\u{85}\u{b}\u{ffff}",
    ),
    ("=1+1,\"@x\",=2", "=1+1,\"@x\",=2"),
    ("@Zoë <&> 東京 \\n", "@Zoë <&> 東京 \\n"),
];

/// The commands that print for people. `SCENARIO`, `SURVEY`, `HISTORY`, `STANDBYS` and `CLASS` stand for files.
const FOR_PEOPLE: [&str; 15] = [
    "run SCENARIO",
    "run SCENARIO --log",
    "run SCENARIO --seeds 0..3",
    "check SCENARIO",
    "translate SCENARIO",
    "survey SCENARIO SCENARIO --seeds 0..3",
    "merge SURVEY",
    "explore SCENARIO --promise read_your_writes --max-states 200",
    "explore SCENARIO --results --max-states 200",
    "fixes SCENARIO --promise read_your_writes",
    "history HISTORY",
    "lag STANDBYS",
    "picture SCENARIO -o PICTURE.svg",
    "questions --names CLASS --kind read -o SHEET.html",
    "gallery SITE SCENARIO",
];

/// A client misses its own write. The name is in every place that takes one.
fn scenario(name: &str) -> Json {
    let does = json!([{ "write": { name: name }, "as": name }, { "read": [name] }]);
    json!({
        "version": 1, "title": name, "story": name,
        "regions": [{ "name": name, "nodes": 1 }, { "name": "far", "nodes": 1 }],
        "protocol": { "kind": "single_leader" },
        "network": { "replication_lag_ms": 500 }, "reads": { "policy": "nearest" },
        "clients": [
            { "name": format!("{name}!"), "region": "far", "does": does },
            { "name": "Bob", "region": name, "does": [{ "write": { "y": 1 } }] },
        ],
        // This gives a warning with a name.
        "deliveries": [{ "message": "done", "from": "F1", "to": format!("{name}!"), "lost": true }],
        "limits": { "time_ms": 1000 }, "expect": { "broken": ["read_your_writes"] },
    })
}

/// Files that have a name in them, and in their own names if the system allows it.
struct Files {
    folder: String,
    stem: String,
}

impl Files {
    fn with(name: &str, test: &str) -> Self {
        let folder = format!("{}/{test}-{}", env!("CARGO_TARGET_TMPDIR"), process::id());
        fs::create_dir_all(&folder).expect("a folder");
        // In a file's name, macOS refuses U+FFFF, and Windows refuses control characters, quotes and angle brackets.
        let takes_any_name = cfg!(target_os = "linux");
        let own = if takes_any_name { name } else { "file" };
        let stem = format!("{folder}/{}", own.replace('\0', ""));
        let files = Files { folder, stem };
        let write = |kind, text: String| fs::write(files.path(kind), text).expect("a file");
        write("SCENARIO", scenario(name).to_string());
        let operation = |op: &str, value: Json, at: u32| json!({ "session": name, "op": op, "key": name, "value": value, "invoke": at, "return": at + 1 });
        let (first, second) = (
            operation("write", name.into(), 0),
            operation("read", Json::Null, 5),
        );
        write("HISTORY", format!("{first}\n{second}\n"));
        let lag = "00:00:00.2";
        let row = json!({ "application_name": name, "write_lag": lag, "flush_lag": lag, "replay_lag": lag });
        write("STANDBYS", json!([row]).to_string());
        write(
            "CLASS",
            format!("\"{}\"\n", name.replace('"', "\"\"").replace('\0', "")),
        );
        let stories = format!("{}/scenarios", files.path("SITE"));
        fs::create_dir_all(&stories).expect("a folder");
        fs::write(stories + "/index.json", r#"{"chapters":[]}"#).expect("a file");
        let survey = files.run("survey SCENARIO --seeds 0..3 --json");
        write("SURVEY", survey.stdout);
        files
    }

    fn path(&self, word: &str) -> String {
        match word {
            "SCENARIO" | "SURVEY" | "HISTORY" | "STANDBYS" | "MISSING" | "PICTURE.svg"
            | "CLASS" | "SHEET.html" | "SITE" => {
                format!("{}.{word}", self.stem)
            }
            _ => word.to_owned(),
        }
    }

    fn try_to(&self, command: &str) -> Given {
        let words: Vec<String> = command.split(' ').map(|word| self.path(word)).collect();
        let given = replicascope(&Vec::from_iter(words.iter().map(String::as_str)), b"");
        assert_is_lines(&given.stderr, command);
        let is_ours = |line: &str| line.starts_with("replicascope: ");
        assert!(
            given.complaints().into_iter().all(is_ours),
            "{command}: {given:?}"
        );
        given
    }

    fn run(&self, command: &str) -> Given {
        let given = self.try_to(command);
        assert_eq!(given.exit, Some(0), "{command}: {given:?}");
        given
    }
}

impl Drop for Files {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn assert_is_inert(text: &str, allowed: &str, command: &str) {
    let acts = |it: char| it.is_control() || matches!(it, '\u{2028}' | '\u{202e}' | '\u{ffff}');
    let found = text.chars().find(|it| acts(*it) && !allowed.contains(*it));
    assert_eq!(found, None, "{command}: {text:?}");
    assert!(!text.contains('\u{fdd0}'), "{command}: {text:?}");
}

fn assert_is_lines(text: &str, command: &str) {
    assert_is_inert(text, "\n", command);
    assert!(!text.contains("\nFORGED"), "{command}: {text}");
}

/// The cells of all rows, as RFC 4180 reads them.
fn cells(csv: &str) -> Vec<String> {
    let (mut cells, mut cell) = (Vec::new(), String::new());
    for (number, piece) in csv.split('"').enumerate() {
        match (number % 2, piece) {
            (1, quoted) => cell += quoted,
            (_, "") if number > 0 => cell.push('"'),
            (_, plain) => plain.chars().for_each(|character| match character {
                ',' | '\n' => cells.push(std::mem::take(&mut cell)),
                '\r' => {}
                other => cell.push(other),
            }),
        }
    }
    cells
}

#[test]
fn each_command_is_tried_here() {
    let help = replicascope(&["--help"], b"").stdout;
    let names = help
        .lines()
        .filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let commands = names.filter(|name| {
        let help = replicascope(&["help", name], b"").stdout;
        help.replace("--output <FILE>", "").contains("<FILE>") || help.contains("<STORY>")
    });
    let mut tried = FOR_PEOPLE.map(|command| command.split(' ').next()).to_vec();
    tried.dedup();
    assert_eq!(Vec::from_iter(commands.map(Some)), tried);
}

#[test]
#[ignore = "slow"]
fn no_name_begins_a_line_or_controls_the_terminal() {
    for (number, (name, shown)) in NAMES.into_iter().enumerate() {
        let files = Files::with(name, "people");
        // `fixes` takes longest, so it gets only the name with line breaks.
        let is_tried = |command: &&str| number == 0 || !command.starts_with("fixes");
        for command in FOR_PEOPLE.into_iter().filter(is_tried) {
            let printed = files.run(command).stdout;
            assert_is_lines(&printed, command);
            if ["run", "survey", "merge", "fixes"]
                .iter()
                .any(|it| command.starts_with(it))
            {
                assert!(printed.contains(shown), "{command}: {printed}");
            }
        }
        let warned = files.run("check SCENARIO").stderr;
        assert!(warned.contains(&format!("to {shown}!")), "{warned}");
    }
}

#[test]
fn no_name_splits_an_error() {
    for (name, _) in NAMES {
        let files = Files::with(name, "errors");
        let typed = name.replace(['\0', ' '], "") + "\u{202e}";
        for command in [
            "run MISSING".to_owned(),
            "check HISTORY".to_owned(),
            "history SCENARIO".to_owned(),
            "merge SCENARIO".to_owned(),
            format!("run SCENARIO --{typed}"),
            format!("run SCENARIO --format {typed}"),
            format!("run SCENARIO --seed {typed}"),
            format!("run SCENARIO {typed}"),
            format!("stories {typed}"),
            typed.clone(),
            format!("run SCENARIO --set /clients/0/region={typed}"),
            format!("survey SCENARIO --also /{typed}=1"),
        ] {
            let given = files.try_to(&command);
            let lines = given.complaints().len();
            assert_eq!((given.exit, lines), (Some(2), 1), "{command}: {given:?}");
        }
    }
}

#[test]
fn the_line_that_an_error_shows_stays_text() {
    let line = "{ \"version\": 1, /* \u{1b}[2J\u{fdd1}\r\u{202e} */ \"\u{9b}\u{fdd1}FORGED\": 1 }";
    let given = replicascope(&["run", "-"], line.as_bytes());
    assert_is_lines(&given.stderr, line);
    assert_eq!(given.stderr.lines().count(), 3, "{given:?}");
    assert_eq!(given.complaints().len(), 1, "{given:?}");
}

#[test]
fn a_name_with_line_breaks_gives_the_same_run_for_people_and_for_programs() {
    let files = Files::with(NAMES[0].0, "same");
    let report: Json = serde_json::from_str(&files.run("run SCENARIO --json").stdout).unwrap();
    let fingerprint = report["fingerprint"].as_str().unwrap();
    assert!(files.run("run SCENARIO").stdout.contains(fingerprint));
}

#[test]
fn json_has_the_text_exactly() {
    for (name, _) in NAMES {
        let files = Files::with(name, "json");
        let (path, found) = (files.path("SCENARIO"), "--promise read_your_writes");
        for (command, pointer, text) in [
            ("run SCENARIO --json", "/scenario", name),
            ("run SCENARIO --seeds 0..3 --json", "/scenario", name),
            ("run SCENARIO --format trace", "/title", name),
            (
                "fixes SCENARIO --promise convergence --json",
                "/scenario",
                name,
            ),
            ("merge SURVEY --json", "/surveys/0/counts/title", name),
            ("merge SURVEY --json", "/surveys/0/file", &path),
            (
                &format!("explore SCENARIO {found} --json"),
                "/0/scenario/regions/0/name",
                name,
            ),
            (
                &format!("explore SCENARIO {found} --output -"),
                "/regions/0/name",
                name,
            ),
        ] {
            let printed = files.run(command).stdout;
            assert_is_inert(&printed, "\n", command);
            let mut documents = serde_json::Deserializer::from_str(&printed).into_iter::<Json>();
            let first = documents.next().unwrap().unwrap();
            let written = first.pointer(pointer).and_then(Json::as_str);
            assert_eq!(written, Some(text), "{command}");
        }
        let verdicts = files.run("history HISTORY --json").stdout;
        assert_is_inert(&verdicts, "\n", "history --json");
        assert!(
            serde_json::from_str::<Json>(&verdicts).is_ok(),
            "{verdicts}"
        );
    }
}

#[test]
fn no_export_controls_the_terminal_and_no_cell_is_a_formula() {
    for (name, _) in NAMES {
        let files = Files::with(name, "exports");
        let exports = Format::ALL.map(|format| format!("run SCENARIO --format {}", format.name()));
        let surveys = [
            "survey SCENARIO --seeds 0..3 --format csv",
            "merge SURVEY --format csv",
        ];
        for command in exports.iter().map(String::as_str).chain(surveys) {
            let printed = files.run(command).stdout;
            assert_is_inert(&printed.replace("\r\n", "\n"), "\n\t", command);
            if !command.ends_with("csv") {
                assert!(!printed.contains("\nFORGED"), "{command}: {printed}");
                continue;
            }
            for cell in cells(&printed) {
                let is_formula = cell.starts_with(['=', '+', '-', '@', '\t']);
                assert!(
                    !is_formula || cell.parse::<f64>().is_ok(),
                    "{command}: {cell}"
                );
            }
        }
    }
}

#[test]
fn the_table_of_a_survey_guards_file_title_and_region() {
    let survey = replicascope(
        &["survey", "-", "--seeds", "0..5", "--json"],
        include_bytes!("../formula.json"),
    );
    let survey = survey.stdout.replace("standard input", "-file");
    let table = replicascope(&["merge", "-", "--format=csv"], survey.as_bytes()).stdout;
    let is_it = |row: &str| {
        row.starts_with("\"'-file\",\"'=1+1\",") && row.ends_with(",\"'@SUM(A1)\",false,")
    };
    assert!(table.lines().any(is_it), "{table}");
}
