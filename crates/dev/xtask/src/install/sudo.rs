//! Whether the system's packages may be installed as root.
//!
//! If there is a terminal, the person at it decides. Without one, or in CI, nobody can answer. Then `sudo` is used if it
//! needs no password, so that a fresh machine is set up unattended.

use std::fs::OpenOptions;
use std::io::{self, BufRead, IsTerminal, Write};

use crate::project::Project;
use crate::{shell, system};

/// How a command gets the rights of root.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Root {
    /// This program has them.
    Already,
    /// With `sudo`, which needs no password now.
    BySudo,
    /// It does not.
    Refused,
}

/// Finds out how these packages can be installed. It may ask a question, and then `sudo` may ask for a password.
pub fn ask(project: &Project, packages: &[&str]) -> Root {
    if shell::ask(project.command("id").arg("-u")).as_deref() == Some("0") {
        return Root::Already;
    }
    if project.find_program(&["sudo"]).is_none() {
        return Root::Refused;
    }
    let is_attended = io::stdin().is_terminal() && !system::is_ci();
    // The question goes to the terminal itself, because the output may go to a file.
    let terminal = is_attended.then(|| OpenOptions::new().write(true).open("/dev/tty"));
    let answer = terminal
        .and_then(Result::ok)
        .map(|terminal| agrees(packages, terminal, io::stdin().lock()));
    decide(answer, |arguments| {
        let mut sudo = project.command("sudo");
        shell::ask(sudo.args(arguments)).is_some()
    })
}

/// `answer` is `None` if nobody could be asked. `sudo` runs that program, and says whether it succeeded.
fn decide(answer: Option<bool>, mut sudo: impl FnMut(&[&str]) -> bool) -> Root {
    let may = match answer {
        None => sudo(&["-n", "true"]),
        // `sudo` reads a password from the terminal itself, and remembers it for some minutes.
        Some(true) => sudo(&["true"]),
        Some(false) => false,
    };
    if may { Root::BySudo } else { Root::Refused }
}

fn agrees(packages: &[&str], mut terminal: impl Write, mut keyboard: impl BufRead) -> bool {
    let packages = packages.join(" ");
    let mut answer = String::new();
    write!(terminal, "The browser tests need these packages: {packages}\nInstall them with 'sudo apt-get install'? [y/N] ")
        .and_then(|()| keyboard.read_line(&mut answer))
        .is_ok_and(|_| ["y", "yes"].contains(&answer.trim().to_lowercase().as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_yes_agrees() {
        for (typed, is_yes) in [
            ("y\n", true),
            (" Yes\r\n", true),
            ("\n", false),
            ("no\n", false),
            ("", false),
        ] {
            let mut shown = Vec::new();
            assert_eq!(
                agrees(&["xvfb", "xauth"], &mut shown, typed.as_bytes()),
                is_yes,
                "{typed:?}"
            );
            assert!(String::from_utf8(shown).unwrap().contains("xvfb xauth"));
        }
    }

    #[test]
    fn after_a_no_sudo_is_not_even_started() {
        assert_eq!(
            decide(Some(false), |_| panic!("sudo is started")),
            Root::Refused
        );
    }

    #[test]
    fn sudo_may_ask_for_a_password_only_if_somebody_is_there() {
        let needs_a_password = |arguments: &[&str]| !arguments.contains(&"-n");
        assert_eq!(decide(Some(true), needs_a_password), Root::BySudo);
        assert_eq!(decide(None, needs_a_password), Root::Refused);
        assert_eq!(decide(None, |_| true), Root::BySudo);
    }
}
