//! `cargo xtask conformance`: measures real servers, and compares the presets with them.
//!
//! `crates/dev/conformance` plans and compares. Its folder `rig` starts the servers and plays the plan.

use std::env;
use std::path::PathBuf;
use std::process::{Command, ExitCode, Stdio};

use crate::install;
use crate::project::Project;
use crate::tools::{PIP, PYTHON};

/// The delay from one node to another, unless `--delay` gives one.
pub const DELAY_MS: u16 = 100;

/// Measures these systems or experiments, or all if there are no names.
///
/// # Errors
/// If a tool is missing or can't be started.
pub fn measure(project: &Project, delay_ms: u16, names: &[String]) -> Result<ExitCode, String> {
    install::require(project, &[&PYTHON, &PIP])?;
    let mut planning = planner(project);
    planning.args(["plan", &delay_ms.to_string()]);
    let plan = planning.stderr(Stdio::inherit()).output();
    let plan = plan.map_err(|error| format!("cargo: {error}"))?;
    if !plan.status.success() {
        return Ok(ExitCode::FAILURE);
    }
    let file = project
        .logs()
        .join(format!("conformance-{delay_ms}ms.json"));
    let opened = std::fs::create_dir_all(project.logs())
        .and_then(|()| std::fs::write(&file, plan.stdout))
        .and_then(|()| std::fs::File::open(&file));
    let plan = opened.map_err(|error| format!("{}: {error}", file.display()))?;

    let mut rig = rig(project, "rig");
    rig.args(["--out", &format!("measured/{delay_ms}ms"), "--"]);
    match run(rig.args(names).stdin(plan))? {
        ExitCode::SUCCESS => compare(project),
        failure => Ok(failure),
    }
}

/// Applies the settings that the CLI advises for PostgreSQL to real servers.
///
/// # Errors
/// If a tool is missing or can't be started.
pub fn check_advice(project: &Project) -> Result<ExitCode, String> {
    install::require(project, &[&PYTHON, &PIP])?;
    let mut build = project.command("cargo");
    if run(build.args(["build", "--bin", "replicascope"]))? != ExitCode::SUCCESS {
        return Ok(ExitCode::FAILURE);
    }
    let mut rig = rig(project, "rig.advice");
    rig.arg("--cli");
    rig.arg(project.target().join("debug/replicascope"));
    match run(rig.args(["--incidents", "advice", "--out", "measured/advice.json"]))? {
        ExitCode::SUCCESS => compare(project),
        failure => Ok(failure),
    }
}

/// Writes down what the simulator predicts for a delay that has not been measured.
///
/// # Errors
/// If Cargo can't be started.
pub fn predict(project: &Project, delay_ms: u16) -> Result<ExitCode, String> {
    run(planner(project).args(["predict", &delay_ms.to_string()]))
}

/// Writes the page from the measurements that are there. It fails if a miss is not listed.
///
/// # Errors
/// If Cargo can't be started.
pub fn compare(project: &Project) -> Result<ExitCode, String> {
    run(planner(project).arg("compare"))
}

/// The formatter, the linter and the type checker for all Python of the project.
pub fn checks(project: &Project) -> [Command; 3] {
    let check = |program: &str, arguments: &[&str]| {
        let mut command = python(project, program);
        command
            .args(arguments)
            .args([".", "../../../docs/record_history.py"]);
        command
    };
    [
        check("ruff", &["format", "--check", "--config", "ruff.toml"]),
        check("ruff", &["check", "--config", "ruff.toml"]),
        check(
            "ty",
            &["check", "--error-on-warning", "--python-platform=linux"],
        ),
    ]
}

fn planner(project: &Project) -> Command {
    let mut command = project.command("cargo");
    command.args(["run", "--quiet", "--package", "conformance", "--"]);
    command
}

fn rig(project: &Project, module: &str) -> Command {
    let servers = env::var_os("SERVERS").map_or("target/servers".into(), PathBuf::from);
    let mut rig = python(project, module);
    rig.arg("--servers").arg(project.root().join(servers));
    rig
}

fn python(project: &Project, module: &str) -> Command {
    let mut command = project.command(PYTHON.name);
    command.args(["-B", "-m", module]);
    command.current_dir(project.root().join("crates/dev/conformance"));
    command.env("PYTHONPATH", project.python_packages());
    command
}

fn run(command: &mut Command) -> Result<ExitCode, String> {
    let status = command.status();
    let status = status.map_err(|error| format!("{}: {error}", command.get_program().display()))?;
    Ok(if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}
