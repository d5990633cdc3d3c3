//! How the steps of `cargo xtask test` run their programs, and read the results.

use std::fs;
use std::process::Command;

use super::counts::{self, TestCounts};
use super::sample;
use crate::project::Project;
use crate::shell::{self, Finished};
use crate::site::{self, platforms, stand_ins};
use crate::tools::{CHROMIUM, FIREFOX, has_newer_rust};
use crate::{snap, swarm};

/// What the tests that need gettext have in their names.
const WITH_GETTEXT: &str = "::with_gettext_";
/// What the tests that only `--all` runs have in their names.
const WEEKLY: &str = "::weekly_";
/// The options that skip both. Every other ignored test is in the slow tier, so that none can be forgotten.
pub const SKIP_RARE: [&str; 4] = ["--skip", WEEKLY, "--skip", WITH_GETTEXT];

/// A function that gets each line of output as soon as it comes.
pub type Hear<'a> = &'a mut dyn FnMut(&str);

/// The result of a check.
pub struct CheckResult {
    /// The counts of its test cases. If it has none, the check itself counts as one.
    pub counts: TestCounts,
    /// A short note that is always shown.
    pub note: String,
    /// The whole output, which is shown if the check fails or warns.
    pub output: String,
    /// Whether it has passed with lints or sizes that may come from a newer compiler.
    pub warns: bool,
}

impl CheckResult {
    /// The word for it in the table of steps.
    pub fn label(&self) -> &'static str {
        if self.counts.failed > 0 {
            "FAILED"
        } else if self.warns {
            "warning"
        } else {
            "ok"
        }
    }
}

impl From<Finished> for CheckResult {
    fn from(finished: Finished) -> Self {
        CheckResult {
            counts: TestCounts::one(finished.ok),
            note: String::new(),
            output: finished.output,
            warns: false,
        }
    }
}

/// Runs Cargo with these arguments.
pub fn cargo(project: &Project, arguments: &str, hear: Hear) -> CheckResult {
    shell::run(cargo_command(project, arguments), hear).into()
}

fn cargo_command(project: &Project, arguments: &str) -> Command {
    let mut command = project.command("cargo");
    command.args(words(arguments));
    command
}

/// Runs a command that begins with `cargo test`, with these options for the test programs.
fn cargo_test(mut command: Command, options: &[&str], hear: Hear) -> CheckResult {
    command
        .args(["--no-fail-fast", "--", "--quiet"])
        .args(options);
    let finished = shell::run(command, hear);
    CheckResult {
        counts: counts::of_cargo_test(&finished.output).of_runner(finished.ok),
        ..finished.into()
    }
}

pub fn crates(project: &Project, hear: Hear) -> CheckResult {
    cargo_test(cargo_command(project, "test"), &[], hear)
}

pub fn slow(project: &Project, hear: Hear) -> CheckResult {
    let options = [&["--ignored"][..], &SKIP_RARE].concat();
    cargo_test(cargo_command(project, "test --tests"), &options, hear)
}

/// It names no package, because shared crates would then get other features, and be built again.
pub fn gettext(project: &Project, hear: Hear) -> CheckResult {
    cargo_test(
        cargo_command(project, "test --tests"),
        &["--ignored", WITH_GETTEXT],
        hear,
    )
}

/// Every case of each sweep, and the tests of all tiers. Each selection has the options of Cargo that choose some test programs.
pub fn sweeps(project: &Project, selections: &[&str], hear: Hear) -> CheckResult {
    together(selections.iter().map(|selection| {
        let mut command = cargo_command(project, &format!("test {selection}"));
        // With twenty times the cases, it pays to optimise the tests too.
        command.args([
            "--config",
            "profile.dev.package.unoptimised_tests.opt-level=1",
        ]);
        command.env("SAMPLE", "all");
        cargo_test(
            command,
            &["--include-ignored", "--skip", WITH_GETTEXT],
            hear,
        )
    }))
}

/// Each of the two crates is tested alone. Together they would need other features, and another build of what they use.
pub fn own_commands(project: &Project, hear: Hear) -> CheckResult {
    let xtask = cargo_test(cargo_command(project, "test --package xtask"), &[], hear);
    let parts = cargo_test(stand_ins::cargo(project, "test"), &[], hear);
    together([xtask, parts])
}

/// The results of several runs of tests as one.
fn together(results: impl IntoIterator<Item = CheckResult>) -> CheckResult {
    let results = Vec::from_iter(results);
    CheckResult {
        counts: results.iter().map(|result| result.counts).sum(),
        note: String::new(),
        output: results.iter().map(|result| &*result.output).collect(),
        warns: false,
    }
}

// A program from the step `build`. `cargo run` leaves out the dependencies of tests. If these ask for other features of
// a shared package, it would build the core again.
fn built(project: &Project, program: &str) -> Command {
    let mut command = Command::new(project.built("debug", program));
    command.current_dir(project.root());
    command
}

/// This only names the files, because `cargo xtask fix` can correct them.
pub fn format(project: &Project, hear: Hear) -> CheckResult {
    let mut outcome = cargo(project, "fmt --all -- --check -l", hear);
    outcome.output.push_str("put right by: cargo xtask fix\n");
    outcome
}

pub fn lint(project: &Project, hear: Hear) -> CheckResult {
    let all = "--workspace --exclude web --all-targets --features replication/bench";
    clippy(project, all, hear)
}

/// This is a run of its own, because the feature `parts` would change the core for the other crates too.
pub fn lint_page(project: &Project, hear: Hear) -> CheckResult {
    let page = "--package web --features parts --target wasm32-unknown-unknown";
    clippy(project, page, hear)
}

// With `--no-deps`, the page's run does not lint the core again.
fn clippy(project: &Project, packages: &str, hear: Hear) -> CheckResult {
    let command =
        |level: &str| cargo_command(project, &format!("clippy {packages} --no-deps -- {level}"));
    lints(command, has_newer_rust(project), hear)
}

// Runs a program that finds lints. `command` gets the options that set their level.
fn lints(command: impl Fn(&str) -> Command, is_newer_rust: bool, hear: Hear) -> CheckResult {
    // Without the cap, a new lint that is denied by default would still be an error.
    let mut command = command(if is_newer_rust {
        "--cap-lints warn"
    } else {
        "-D warnings"
    });
    // A colour's code would hide how a line begins.
    command.env("CARGO_TERM_COLOR", "never");
    let finished = shell::run(command, hear);
    let has_lints = finished
        .output
        .lines()
        .any(|line| line.starts_with("warning"));
    CheckResult {
        warns: is_newer_rust && finished.ok && has_lints,
        ..finished.into()
    }
}

/// `crates/dev/fuzz` is a workspace of its own. In the project's folder for builds, it finds most of its dependencies done.
pub fn fuzz(project: &Project, hear: Hear) -> CheckResult {
    let mut command = project.command("cargo");
    command
        .args(words(
            "check --manifest-path crates/dev/fuzz/Cargo.toml --target-dir",
        ))
        .arg(project.target());
    shell::run(command, hear).into()
}

/// The swarm's first seeds, and some that are new for each change of what they test.
pub fn swarm(project: &Project, hear: Hear) -> CheckResult {
    match sample::number(project.root(), &swarm::SOURCES) {
        Ok(number) => swarm_of(project, &[swarm::TESTED, &swarm::fresh(number)], hear),
        Err(why) => verdict(Err(why)),
    }
}

/// The swarm with these ranges of seeds.
pub fn swarm_of(project: &Project, ranges: &[&str], hear: Hear) -> CheckResult {
    let commands = ranges.iter().map(|seeds| {
        let mut command = built(project, "swarm");
        command.arg(seeds);
        command
    });
    CheckResult {
        note: format!("seeds {}", ranges.join(", and ")),
        ..all(commands, hear)
    }
}

/// The result of a check that is a function of this program: its note, or why it has failed.
pub fn verdict(result: Result<String, String>) -> CheckResult {
    let counts = TestCounts::one(result.is_ok());
    let (note, output) = match result {
        Ok(note) => (note, String::new()),
        Err(why) => (String::new(), why),
    };
    CheckResult {
        counts,
        note,
        output,
        warns: false,
    }
}

fn words(text: &str) -> Vec<&str> {
    text.split(' ').collect()
}

pub fn docs(project: &Project, hear: Hear) -> CheckResult {
    let command = |level: &str| {
        let mut command = cargo_command(project, "doc --no-deps --workspace");
        command.env("RUSTDOCFLAGS", level);
        command
    };
    lints(command, has_newer_rust(project), hear)
}

/// `web/biome.json` and `web/tsconfig.json` say which files are checked, and how strictly.
pub fn lint_scripts(project: &Project, hear: Hear) -> CheckResult {
    let commands = ["biome lint --error-on-warnings", "tsc"].map(|line| {
        let mut command = project.command("npm");
        command
            .args(words("exec --offline --"))
            .args(words(line))
            .current_dir(project.npm());
        command
    });
    all(commands, hear)
}

/// One check that needs several commands. It runs each, even if another one fails.
pub fn all(commands: impl IntoIterator<Item = Command>, hear: Hear) -> CheckResult {
    let mut output = String::new();
    let mut ok = true;
    for command in commands {
        let finished = shell::run(command, &mut *hear);
        ok &= finished.ok;
        output.push_str(&finished.output);
    }
    Finished { ok, output }.into()
}

pub fn size(project: &Project, hear: Hear) -> CheckResult {
    let loaded = match site::loaded(&project.dist()) {
        Ok(loaded) => loaded,
        Err(why) => return verdict(Err(why)),
    };
    let table = site::table(&loaded);
    table.lines().for_each(hear);
    let sums = site::BUDGET.map(|(until, ..)| site::kb(site::total(&loaded, until).1));
    CheckResult {
        note: format!("{} kB", sums.join(", ")),
        ..budget(
            table,
            site::keeps_to_budget(&loaded),
            has_newer_rust(project),
        )
    }
}

fn budget(table: String, is_kept: bool, is_newer_rust: bool) -> CheckResult {
    CheckResult {
        counts: TestCounts::one(is_kept || is_newer_rust),
        note: String::new(),
        output: table,
        warns: !is_kept && is_newer_rust,
    }
}

/// Runs some of the projects of `web/e2e/playwright.config.mjs`, for the step with this name.
pub fn playwright(project: &Project, step: &str, projects: &[&str], hear: Hear) -> CheckResult {
    let mut command = project.command("npm");
    command
        .args(words("exec --offline -- playwright test --project"))
        .args(projects)
        .current_dir(project.browser_tests());
    with_report(project, step, command, hear)
}

pub fn platforms(project: &Project, hear: Hear) -> CheckResult {
    match site::dist::pack(project) {
        Ok(()) => with_report(project, "platforms", platforms::playwright(project), hear),
        Err(why) => verdict(Err(why)),
    }
}

/// Runs a command of Playwright, and counts its tests.
fn with_report(project: &Project, step: &str, mut command: Command, hear: Hear) -> CheckResult {
    let report = project.logs().join(format!("{step}.json"));
    // The report of an earlier run must not count for this one.
    let _ = fs::remove_file(&report);
    for (variable, browser, is_used) in [
        ("CHROMIUM", CHROMIUM, !step.starts_with(FIREFOX.name)),
        ("FIREFOX", FIREFOX, step.starts_with(FIREFOX.name)),
    ] {
        let Some(program) = browser.program(project) else {
            continue;
        };
        if is_used && snap::is_snap(&program) {
            // A snap can see this folder, if the tree is in the home folder.
            command.env("TMPDIR", project.logs());
        }
        command.env(variable, program);
    }
    command
        .arg("--reporter=list,json")
        .env("PLAYWRIGHT_JSON_OUTPUT_FILE", &report)
        // The tests compare this program with the page's own core.
        .env("REPLICASCOPE", project.built("debug", "replicascope"));
    let finished = shell::run(command, hear);
    let counted = fs::read_to_string(&report)
        .map_err(|error| error.to_string())
        .and_then(|report| counts::of_playwright(&report));
    match counted {
        Ok((counts, again)) => CheckResult {
            counts: counts.of_runner(finished.ok),
            note: if again.is_empty() {
                String::new()
            } else {
                format!("passed only in the second run: {}", again.join("; "))
            },
            ..finished.into()
        },
        Err(why) => verdict(Err(format!("{}\nno report: {why}", finished.output))),
    }
}

pub fn webkit(project: &Project, hear: Hear) -> CheckResult {
    let mut command = project.command("xvfb-run");
    command
        .args(words(
            "--auto-servernum node --test --test-reporter=tap webkit/stories.test.mjs",
        ))
        .current_dir(project.browser_tests());
    let finished = shell::run(command, hear);
    CheckResult {
        counts: counts::of_node_test(&finished.output).of_runner(finished.ok),
        ..finished.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_a_newer_rust_a_lint_only_warns_but_an_error_fails() {
        let folder =
            std::env::temp_dir().join(format!("replicascope-lints-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let command = |level: &str| {
            let mut rustc = Project::find().command("rustc");
            rustc.arg(folder.join("main.rs")).args(words(level));
            rustc.args(["--emit=metadata", "--out-dir"]).arg(&folder);
            rustc
        };
        for (code, expected) in [
            ("", ["ok", "ok"]),
            ("let unused = 1;", ["FAILED", "warning"]),
            ("let _denied_by_default = 256u8;", ["FAILED", "warning"]),
            ("no_such_function();", ["FAILED", "FAILED"]),
        ] {
            fs::write(folder.join("main.rs"), format!("fn main() {{ {code} }}")).unwrap();
            let label = |is_newer_rust| lints(command, is_newer_rust, &mut |_| {}).label();
            assert_eq!([false, true].map(label), expected, "{code}");
        }
        fs::remove_dir_all(&folder).unwrap();
    }

    #[test]
    fn with_a_newer_rust_an_exceeded_budget_only_warns() {
        for (is_kept, expected) in [(true, ["ok", "ok"]), (false, ["FAILED", "warning"])] {
            let label = |is_newer_rust| budget(String::new(), is_kept, is_newer_rust).label();
            assert_eq!([false, true].map(label), expected);
        }
    }
}
