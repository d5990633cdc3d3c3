//! What the command does only on a terminal: width, colour and progress. `script` of util-linux gives it one.

#![cfg(target_os = "linux")]

use std::process::Command;

use crate::common::{given_by, replicascope};

const LINES: [&str; 11] = [
    "--help",
    "explore --help",
    "stories",
    "presets",
    "run split-brain",
    "run double-transfer --log",
    "run double-transfer --seeds 0..3",
    "survey double-transfer --seeds 0..3 --also /reads/policy=leader --also /reads/policy=sticky",
    "explore double-transfer --promise read_your_writes",
    "history crates/history/tests/files/all-failed.edn",
    "run crates/cli/tests/survey-8ed88b4.json",
];

/// What a terminal gets from both outputs. `before` is put before the command, in a shell.
fn on_terminal(width: usize, before: &str, line: &str) -> String {
    let line = format!("stty rows 24 cols {width}; {before} \"$PROGRAM\" {line}");
    let mut script = Command::new("script");
    script.args(["--quiet", "--command", &line, "/dev/null"]);
    script.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
    script.env_clear().envs([
        ("PATH", &*std::env::var("PATH").unwrap_or_default()),
        ("PROGRAM", env!("CARGO_BIN_EXE_replicascope")),
        ("TERM", "xterm"),
    ]);
    given_by(&mut script, b"").stdout.replace("\r\n", "\n")
}

/// What stays on the screen: a progress line is written over.
fn visible(output: &str) -> Vec<String> {
    let last = output.lines().filter_map(|line| line.rsplit('\r').next());
    let plain = last.map(|line| anstream::adapter::strip_str(line).to_string());
    plain.collect()
}

#[test]
fn no_line_is_wider_than_the_terminal() {
    for width in [60, 80, 120] {
        for line in LINES {
            let screen = visible(&on_terminal(width, "", line));
            assert!(screen.len() > 2, "{line}: {screen:?}");
            let wide = screen.iter().find(|line| line.chars().count() > width);
            assert_eq!(wide, None, "{line}, {width} wide");
        }
    }
}

#[test]
fn only_a_terminal_gets_colours_and_only_if_they_are_wanted() {
    for line in ["run split-brain", "--help", "run nothing"] {
        let coloured = on_terminal(80, "", line);
        let plain = on_terminal(80, "NO_COLOR=1", line);
        assert!(coloured.contains('\u{1b}'), "{coloured}");
        assert!(!plain.contains('\u{1b}'), "{plain}");
        assert_eq!(visible(&coloured), visible(&plain));
        let piped = replicascope(&Vec::from_iter(line.split(' ')), b"");
        assert!(!(piped.stdout + &piped.stderr).contains('\u{1b}'));
    }
}

#[test]
fn a_terminal_gets_data_as_a_pipe_does() {
    for line in ["run baseball --json", "stories baseball", "man"] {
        let piped = replicascope(&Vec::from_iter(line.split(' ')), b"");
        assert_eq!(on_terminal(60, "", line), piped.stdout);
    }
}

#[test]
fn a_survey_shows_its_progress_and_removes_it() {
    let output = on_terminal(80, "", "survey double-transfer --seeds 0..7 > /dev/null");
    assert!(output.contains(" of 7 runs"), "{output:?}");
    assert_eq!(visible(&output).concat(), "");
}

#[test]
fn fixes_show_their_progress_and_remove_it() {
    let line = "fixes double-transfer --promise read_your_writes > /dev/null";
    let output = on_terminal(80, "", line);
    assert!(output.contains(" fixes are judged"), "{output:?}");
    assert_eq!(visible(&output).concat(), "");
}
