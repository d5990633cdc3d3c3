//! Installs missing tools, several at a time.
//!
//! Programs from crates.io, npm and PyPI go into the working tree. The system's packages need root: see `sudo`.

use std::cell::LazyCell;
use std::fs;
use std::process::Command;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use crate::project::Project;
use crate::shell::{self, line, said};
use crate::tools::{self, Presence, Tool, ToolSource};

mod sudo;

use sudo::Root;

/// How often an installation reports that it is still running.
const SIGN_OF_LIFE_EVERY: Duration = Duration::from_secs(30);

/// Something that is still missing, and why.
pub struct Missing {
    /// Its name.
    pub tool: &'static str,
    /// What went wrong, and what to do.
    pub why: String,
    /// Whether its installation was tried. Otherwise a person has to install it.
    pub has_failed: bool,
}

/// Installs the missing ones of `tools`, and prints what it does. It does not mention tools that are already there.
pub fn ensure(project: &Project, tools: &[&Tool]) -> Vec<Missing> {
    let absent: Vec<(&Tool, Presence)> = tools
        .iter()
        .map(|tool| (*tool, tool.presence(project)))
        .filter(|(_, presence)| *presence != Presence::Ready)
        .filter(|(tool, _)| !tool.is_optional() || project.find_program(&["micromamba"]).is_some())
        .collect();
    // There is one question for all packages.
    let packages = absent.iter().flat_map(|(tool, _)| match tool.kind {
        ToolSource::Package { packages, .. } => packages(project.system()),
        _ => &[],
    });
    let packages: Vec<&str> = packages.copied().collect();
    let root = LazyCell::new(|| sudo::ask(project, &packages));
    let mut missing = Vec::new();
    let mut jobs = Vec::new();
    for (tool, presence) in &absent {
        match plan(project, tool, presence, || *root) {
            Ok(command) => {
                println!(
                    "installing {} ({}): {}",
                    tool.name,
                    tool.takes,
                    line(&command)
                );
                jobs.push((*tool, command));
            }
            Err(why) => missing.push(Missing {
                tool: tool.name,
                why,
                has_failed: false,
            }),
        }
    }

    // rustup and apt-get can do only one thing at a time. The others keep all cores busy.
    let (alone, together): (Vec<_>, Vec<_>) = jobs.into_iter().partition(|(tool, _)| {
        matches!(tool.kind, ToolSource::Target | ToolSource::Component { .. })
    });
    for (tool, command) in alone {
        missing.extend(install(project, tool, command));
    }
    let (packages, others): (Vec<_>, Vec<_>) = together
        .into_iter()
        .partition(|(tool, _)| matches!(tool.kind, ToolSource::Package { .. }));
    let queues = others.into_iter().map(|job| vec![job]).chain([packages]);
    let more = Mutex::new(Vec::new());
    thread::scope(|scope| {
        for queue in queues {
            let more = &more;
            scope.spawn(move || {
                for (tool, command) in queue {
                    let failure = install(project, tool, command).filter(|missing| {
                        if tool.is_optional() {
                            println!("going on without {}: {}", tool.name, missing.why);
                        }
                        !tool.is_optional()
                    });
                    more.lock().expect("no installation panics").extend(failure);
                }
            });
        }
    });
    missing.extend(more.into_inner().expect("no installation panics"));
    missing
}

/// Like `ensure`, but for tools without which the command can't continue.
///
/// # Errors
/// If something is still missing: what it is, and what to do.
pub fn require(project: &Project, tools: &[&Tool]) -> Result<(), String> {
    let missing = ensure(project, tools);
    if missing.is_empty() {
        return Ok(());
    }
    let list: Vec<String> = missing
        .iter()
        .map(|missing| format!("{} is missing: {}", missing.tool, missing.why))
        .collect();
    Err(list.join("\n"))
}

// The command that installs a tool, or what a person has to do.
fn plan(
    project: &Project,
    tool: &Tool,
    presence: &Presence,
    root: impl FnOnce() -> Root,
) -> Result<Command, String> {
    match &tool.kind {
        ToolSource::Given { remedy, .. } => Err(match presence {
            Presence::Other(found) => format!("version {found} is too old; {remedy}"),
            _ => (*remedy).to_owned(),
        }),
        ToolSource::Component { .. } => rustup(project, &["component", "add", tool.name]),
        ToolSource::Target => rustup(project, &["target", "add", tool.name]),
        ToolSource::Crate {
            version,
            arguments,
            c_flags,
            ..
        } => {
            let mut command = project.command("cargo");
            command.args(["install", tool.name, "--version", version]);
            command.args(*arguments);
            command.arg("--root").arg(project.own_tools());
            if !c_flags.is_empty() {
                let own = std::env::var("CFLAGS").unwrap_or_default();
                command.env("CFLAGS", format!("{own} {c_flags}").trim());
            }
            // These programs mostly wait for the compiler. So they are built to be ready soon, not to be fast.
            for (setting, value) in [
                ("OPT_LEVEL", "0"),
                ("LTO", "off"),
                ("DEBUG", "0"),
                ("CODEGEN_UNITS", "16"),
            ] {
                command.env(format!("CARGO_PROFILE_RELEASE_{setting}"), value);
            }
            Ok(command)
        }
        ToolSource::Faster { version, .. } => Ok(from_conda(project, tool, &version.to_string())),
        ToolSource::Npm if tools::NODE.presence(project) != Presence::Ready => {
            Err("install Node.js first".to_owned())
        }
        ToolSource::Npm => {
            let mut command = project.command("npm");
            command.args(["ci", "--ignore-scripts", "--no-audit", "--no-fund"]);
            command.arg("--loglevel=error");
            command.current_dir(project.npm());
            Ok(command)
        }
        ToolSource::Pip if tools::PYTHON.presence(project) != Presence::Ready => {
            Err("install Python first".to_owned())
        }
        ToolSource::Pip => {
            let mut command = project.command(tools::PYTHON.name);
            command.args([
                "-m",
                "pip",
                "install",
                "--no-compile",
                "--upgrade",
                "--requirement",
                tools::REQUIREMENTS,
            ]);
            command.arg("--target").arg(project.python_packages());
            Ok(command)
        }
        ToolSource::Package {
            packages, remedy, ..
        } => match packages(project.system()) {
            [] => Err((*remedy).to_owned()),
            packages => apt_get(project, packages, root()),
        },
    }
}

fn rustup(project: &Project, arguments: &[&str]) -> Result<Command, String> {
    if project.find_program(&["rustup"]).is_none() {
        return Err(format!(
            "there is no rustup here to run 'rustup {}'; get Rust from https://rustup.rs/",
            arguments.join(" ")
        ));
    }
    let mut command = project.command("rustup");
    command.args(arguments);
    Ok(command)
}

fn from_conda(project: &Project, tool: &Tool, version: &str) -> Command {
    let mut command = project.command("micromamba");
    command
        .args(["create", "--yes", "--prefix"])
        .arg(project.conda_tools(tool.name))
        .args(["--override-channels", "--channel", "conda-forge"])
        .arg(format!("{}={version}", tool.name));
    command
}

// The command that installs the system's packages.
fn apt_get(project: &Project, packages: &[&str], root: Root) -> Result<Command, String> {
    let packages = packages.join(" ");
    let mut command = match root {
        Root::Already => project.command("sh"),
        Root::BySudo => {
            let mut command = project.command("sudo");
            command.args(["-n", "env", "DEBIAN_FRONTEND=noninteractive", "sh"]);
            command
        }
        Root::Refused => return Err(format!("run 'sudo apt-get install {packages}'")),
    };
    let script =
        format!("apt-get update -qq && apt-get install --yes --no-install-recommends {packages}");
    command
        .args(["-c", &script])
        .env("DEBIAN_FRONTEND", "noninteractive");
    Ok(command)
}

/// Downloads a crate's program ready-made, if micromamba or cargo-binstall is installed and finds one. Returns whether
/// the program is there now.
fn take_ready_made(project: &Project, tool: &Tool) -> bool {
    let ToolSource::Crate { version, conda, .. } = &tool.kind else {
        return false;
    };
    let from_its_makers = || {
        let mut command = project.command("cargo");
        command.args([
            "binstall",
            "--no-confirm",
            "--disable-strategies",
            "compile",
        ]);
        command.arg("--root").arg(project.own_tools());
        command.arg(format!("{}@{version}", tool.name));
        command
    };
    let has = |name| project.find_program(&[name]).is_some();
    let is_ready = |command: Command| {
        shell::run(command, |_| {}).ok && tool.presence(project) == Presence::Ready
    };
    *conda && has("micromamba") && is_ready(from_conda(project, tool, version))
        || has("cargo-binstall") && is_ready(from_its_makers())
}

fn install(project: &Project, tool: &Tool, command: Command) -> Option<Missing> {
    let started = Instant::now();
    if take_ready_made(project, tool) {
        println!(
            "installed {}, ready-made, in {}",
            tool.name,
            said(started.elapsed())
        );
        return None;
    }
    let typed = line(&command);
    let mut spoken = started;
    let finished = shell::run(command, |latest| {
        if spoken.elapsed() >= SIGN_OF_LIFE_EVERY && !latest.trim().is_empty() {
            spoken = Instant::now();
            println!(
                "  {}, {} in: {}",
                tool.name,
                said(started.elapsed()),
                latest.trim()
            );
        }
    });
    if let Some([lock, installed]) = tool.lock(project)
        && finished.ok
    {
        // If this fails, the same is installed again next time.
        let _ = fs::copy(lock, installed);
    }
    let instead = match tool.kind {
        ToolSource::Crate { version, .. } => format!(
            "or install cargo-binstall, which downloads it ready-made, or put {} {version} on the path",
            tool.name
        ),
        _ => String::new(),
    };
    match (finished.ok, tool.presence(project)) {
        (true, Presence::Ready) => {
            println!("installed {} in {}", tool.name, said(started.elapsed()));
            None
        }
        (true, _) => Some(Missing {
            has_failed: true,
            tool: tool.name,
            why: format!(
                "it was installed, but is not found: is its folder on the path?\n  {typed}"
            ),
        }),
        (false, _) => Some(Missing {
            has_failed: true,
            tool: tool.name,
            why: format!(
                "it could not be installed; try it by hand:\n  {typed}\n{}{instead}",
                excerpt(&finished.output)
            ),
        }),
    }
}

// What went wrong. Most programs say it last. npm says it first, and then prints its whole usage.
fn excerpt(output: &str) -> String {
    const AT_EACH_END: usize = 12;
    let mut lines: Vec<&str> = output.lines().collect();
    if lines.len() > 2 * AT_EACH_END {
        lines.splice(AT_EACH_END..lines.len() - AT_EACH_END, ["…"]);
    }
    lines.iter().map(|line| format!("    {line}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::OperatingSystem;

    #[test]
    fn each_system_is_advised_what_it_really_has() {
        let advice = |tool, system| {
            plan(&Project::on(system), tool, &Presence::Missing, || {
                Root::Refused
            })
            .unwrap_err()
        };
        let apt_get = |packages: &str| format!("run 'sudo apt-get install {packages}'");
        let (ubuntu, newer) = (
            OperatingSystem::Ubuntu { year: 24 },
            OperatingSystem::Ubuntu { year: 26 },
        );
        assert_eq!(
            advice(&tools::FIREFOX, OperatingSystem::Debian),
            apt_get("firefox-esr")
        );
        assert!(advice(&tools::FIREFOX, ubuntu).contains("sudo snap install firefox"));
        assert!(advice(&tools::CHROMIUM, ubuntu).contains("sudo snap install chromium"));
        assert_eq!(advice(&tools::WEBKIT, ubuntu), apt_get("webkit2gtk-driver"));
        assert_eq!(
            advice(&tools::WEBKIT, newer),
            apt_get("webkitgtk-webdriver")
        );
        for system in [
            OperatingSystem::OtherLinux,
            OperatingSystem::MacOs,
            OperatingSystem::Windows,
        ] {
            for tool in [&tools::CHROMIUM, &tools::WEBKIT, &tools::SANITIZE] {
                assert!(!advice(tool, system).contains("apt-get"), "{system:?}");
            }
        }
    }

    #[test]
    fn programs_from_crates_io_go_into_the_working_tree_and_need_no_root() {
        let project = Project::find();
        for presence in [Presence::Missing, Presence::Other("0.1.0".to_owned())] {
            let no_root = || panic!("root is asked for");
            let command = plan(&project, &tools::TRUNK, &presence, no_root).unwrap();
            let mut arguments = command.get_args().skip_while(|word| *word != "--root");
            let folder = project.root().join("target/tools");
            assert_eq!(arguments.nth(1), Some(folder.as_os_str()));
        }
    }

    #[test]
    fn both_ends_of_a_long_output_are_shown() {
        let shown = excerpt(&format!("the cause\n{}the end\n", "usage\n".repeat(99)));
        assert!(shown.starts_with("    the cause\n") && shown.ends_with("    the end\n"));
        assert!(shown.lines().count() < 30);
        assert_eq!(excerpt("one\ntwo\n"), "    one\n    two\n");
    }

    #[test]
    fn without_root_a_person_is_told_what_to_run() {
        let planned = |root| apt_get(&Project::find(), &["xvfb", "xauth"], root);
        assert_eq!(planned(Root::Already).unwrap().get_program(), "sh");
        assert_eq!(planned(Root::BySudo).unwrap().get_program(), "sudo");
        assert_eq!(
            planned(Root::Refused).unwrap_err(),
            "run 'sudo apt-get install xvfb xauth'"
        );
    }
}
