//! `--format` and `--output` in each command.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::common::{Given, given_by, replicascope};

/// A folder for one test, with an input for each command.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Folder {
        let folder =
            Folder(PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("output/{name}")));
        let _ = fs::remove_dir_all(&folder.0);
        fs::create_dir_all(&folder.0).expect("the folder is made");
        let printed = |line| folder.run(line).stdout;
        let story = printed("stories double-transfer");
        let part = printed("survey double-transfer --seeds 0..2 --format json");
        for (name, text) in [
            ("story", &*story),
            ("part", &part),
            ("words", &printed("catalogue es --format json")),
            (
                "figure",
                "leaderless Oslo, Lima, Pune  w 2  r 1\nAlice writes x = 1\n",
            ),
            ("stale", "A: |-Wx1-| |-Wx2-| |-Rx1-|\n"),
            (
                "rows",
                "application_name,write_lag,flush_lag,replay_lag\nb,1,2,3\n",
            ),
            ("class", "Zoë\nBo\n"),
        ] {
            fs::write(folder.0.join(name), text).expect("the file is made");
        }
        folder
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
        command.args(line.split_whitespace()).current_dir(&self.0);
        command
    }

    fn run(&self, line: &str) -> Given {
        given_by(&mut self.command(line), b"")
    }

    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).expect("the file is there")
    }
}

#[test]
fn json_is_short_for_its_format() {
    let folder = Folder::new("spellings");
    let [short, long] =
        ["--json", "--format json"].map(|it| folder.run(&format!("run story {it}")));
    assert!(short.stdout.starts_with('{'), "{short:?}");
    assert_eq!(short.stdout, long.stdout);
}

#[test]
fn a_file_gets_what_a_pipe_gets_and_no_colours() {
    let folder = Folder::new("files");
    for (line, format, file) in [
        ("run story", "text", "a.txt"),
        ("run story --log", "text", "a.log"),
        ("run story", "json", "a.json"),
        ("run story", "csv", "a.csv"),
        ("check story figure", "", "a.txt"),
        ("translate figure", "", "a.json"),
        ("survey story --seeds 0..2", "csv", "a.csv"),
        ("merge part", "text", "a"),
        ("fixes story --promise convergence", "json", "a.json"),
        ("history stale --expect linearizable", "text", "a.txt"),
        ("lag rows", "text", "a.txt"),
        ("catalogue words", "po", "a.po"),
        ("stories", "", "a"),
        ("presets postgresql", "", "a.json"),
        ("completions bash", "", "a.bash"),
        ("man", "", "a.1"),
        ("licences", "", "a.txt"),
    ] {
        let option = if format.is_empty() { "" } else { "--format" };
        let piped = folder.run(&format!("{line} {option} {format}"));
        assert!(!piped.stdout.is_empty(), "{line}: {piped:?}");
        let mut command = folder.command(&format!("{line} -o {file}"));
        let given = command.env("CLICOLOR_FORCE", "1").output().unwrap();
        assert_eq!(
            (given.status.code(), given.stdout.len()),
            (piped.exit, 0),
            "{line}"
        );
        assert!(folder.text(file) == piped.stdout, "{line}");
    }
}

#[test]
fn pictures_and_questions_take_a_format_instead_of_an_ending() {
    let folder = Folder::new("named");
    folder.run("picture story -o a.svg");
    assert_eq!(folder.run("picture story --format svg -o b").stdout, "b\n");
    assert_eq!(folder.text("b"), folder.text("a.svg"));
    let steps = folder.run("picture story --format svg -o b --steps").stdout;
    assert!(steps.starts_with("b-01\nb-02\n"), "{steps}");
    for format in ["html", "xml", "json"] {
        folder.run(&format!("questions -o a.{format}"));
        folder.run(&format!("questions -o c --format {format}"));
        let printed = folder.run(&format!("questions --format {format}")).stdout;
        assert!(folder.text(&format!("a.{format}")) == printed && folder.text("c") == printed);
    }
}

#[test]
fn no_command_writes_over_its_input() {
    let folder = Folder::new("inputs");
    for (line, input) in [
        ("run story", "story"),
        ("check story figure", "figure"),
        ("translate figure", "figure"),
        ("survey story figure", "figure"),
        ("merge part", "part"),
        ("explore story --promise read_your_writes", "story"),
        ("fixes story", "story"),
        ("history stale", "stale"),
        ("lag rows", "rows"),
        ("picture story --format svg", "story"),
        ("picture story --format svg --lang words", "words"),
        ("questions --names class --format html", "class"),
        ("catalogue words", "words"),
    ] {
        let before = folder.text(input);
        let given = folder.run(&format!("{line} -o ./{input}"));
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{line}");
        assert!(given.stderr.contains("it is the input file"), "{given:?}");
        assert!(folder.text(input) == before, "{line}");
    }
}

#[test]
fn the_licences_are_exactly_the_file_of_notices() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../THIRD-PARTY-NOTICES.txt");
    for name in ["licences", "licenses"] {
        let given = replicascope(&[name], b"");
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""));
        assert!(given.stdout == fs::read_to_string(file).unwrap(), "{name}");
    }
}
