//! What the command does only on a terminal: width, colour and progress.

#![cfg(target_os = "linux")]

use std::fs::File;
use std::io::{self, Read};
use std::process::{Command, Stdio};

use rustix::pty::{self, OpenptFlags};
use rustix::termios::{Winsize, tcsetwinsize};

use crate::common::replicascope;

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

/// What a terminal gets from both outputs. `variable` is empty, or as `NAME=value`. The line may end with `> /dev/null`.
fn on_terminal(width: usize, variable: &str, line: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
    let quiet = line.strip_suffix(" > /dev/null");
    command
        .args(quiet.unwrap_or(line).split(' '))
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
    command
        .env_clear()
        .env("TERM", "xterm")
        .envs(variable.split_once('='));
    let output =
        in_pseudoterminal(command, width as u16, quiet.is_some()).expect("a pseudoterminal");
    String::from_utf8(output)
        .expect("it prints UTF-8")
        .replace("\r\n", "\n")
}

fn in_pseudoterminal(mut command: Command, ws_col: u16, drops_stdout: bool) -> io::Result<Vec<u8>> {
    let flags = OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC;
    let screen = pty::openpt(flags)?;
    pty::unlockpt(&screen)?;
    tcsetwinsize(
        &screen,
        Winsize {
            ws_row: 24,
            ws_col,
            ws_xpixel: 0,
            ws_ypixel: 0,
        },
    )?;
    let terminal = rustix::fs::open(
        pty::ptsname(&screen, Vec::new())?,
        flags.into(),
        rustix::fs::Mode::empty(),
    )?;
    let stdout = if drops_stdout {
        Stdio::null()
    } else {
        terminal.try_clone()?.into()
    };
    let mut child = command
        .stdin(terminal.try_clone()?)
        .stdout(stdout)
        .stderr(terminal)
        .spawn()?;
    // Reading ends, with an error, once nobody has the other side open.
    drop(command);
    let mut output = Vec::new();
    let _ = File::from(screen).read_to_end(&mut output);
    child.wait().map(|_| output)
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
fn a_long_command_shows_its_progress_and_removes_it() {
    for (line, progress) in [
        ("survey double-transfer --seeds 0..7", " of 7 runs"),
        ("run double-transfer --seeds 0..7", " of 7 runs"),
        ("check baseball split-brain", " of 2 files"),
        (
            "questions --count 3 --kind quorum --format html",
            " of 3 variants",
        ),
        (
            "picture baseball --steps --size 320x200 --format gif -o /dev/null",
            " frames",
        ),
    ] {
        let output = on_terminal(80, "", &format!("{line} > /dev/null"));
        assert!(output.contains(progress), "{line}: {output:?}");
        assert_eq!(visible(&output).concat(), "", "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn fixes_show_their_progress_and_remove_it() {
    let line = "fixes double-transfer --promise read_your_writes > /dev/null";
    let output = on_terminal(80, "", line);
    let (_, from_first_finding) = output.split_once("holds     Read from the leader").unwrap();
    assert!(
        from_first_finding.contains(" fixes are judged"),
        "{output:?}"
    );
    // This progress has several lines, and moves the cursor between them.
    let mut terminal = vt100::Parser::default();
    terminal.process(output.replace('\n', "\r\n").as_bytes());
    assert_eq!(terminal.screen().contents().trim(), "");
}
