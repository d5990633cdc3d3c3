//! Runs the command for the tests.

use std::io::Write;
use std::process::{Command, Stdio};

/// What a command gave.
#[derive(Debug)]
pub struct Given {
    pub exit: Option<i32>,
    pub stdout: String,
    pub stderr: String,
}

impl Given {
    /// The lines of the standard error, without those of an excerpt from a file.
    pub fn complaints(&self) -> Vec<&str> {
        let is_excerpt = |line: &str| line.get(4..6) == Some(" |");
        self.stderr.lines().filter(|it| !is_excerpt(it)).collect()
    }
}

/// Runs the command at the root of the project, with these bytes as its standard input.
pub fn replicascope(arguments: &[&str], input: &[u8]) -> Given {
    let mut command = Command::new(env!("CARGO_BIN_EXE_replicascope"));
    command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."));
    given_by(command.args(arguments), input)
}

pub fn given_by(command: &mut Command, input: &[u8]) -> Given {
    let mut child = command
        .env_remove("CLICOLOR_FORCE")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the command starts");
    let mut stdin = child.stdin.take().expect("it was asked for");
    // The command may refuse its arguments before it reads all input, so a failed write is no error.
    let _ = stdin.write_all(input);
    drop(stdin);
    let output = child.wait_with_output().expect("the command ends");
    let text = |bytes| String::from_utf8(bytes).expect("it prints UTF-8");
    Given {
        exit: output.status.code(),
        stdout: text(output.stdout),
        stderr: text(output.stderr),
    }
}
