//! The checks of `cargo xtask test`, as a list.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use super::counts::{self, TestCounts};
use super::dependencies;
use super::schedule::Holds;
use crate::project::Project;
use crate::shell::Finished;
use crate::tools::{
    CHROMIUM, CLIPPY, FIREFOX, FOR_THE_SITE, NODE, NPM, PIP, PYTHON, RUSTFMT, Tool, WASM, WEBKIT,
    XVFB,
};
use crate::{conformance, english, order, shell, site, swarm};

/// One check.
pub struct TestStep {
    /// Its name for `--only`.
    pub name: &'static str,
    /// What it checks.
    pub what: &'static str,
    /// The steps that have to succeed first. They come before it in the list.
    pub needs: &'static [&'static str],
    /// The tools that it needs.
    pub tools: &'static [&'static Tool],
    /// What it can't share with another step.
    pub holds: Holds,
    /// Which runs it belongs to.
    pub tier: Tier,
    /// Runs the check, and passes on each line of output as soon as it comes.
    pub check: fn(&Project, Hear) -> CheckResult,
}

/// Which runs of the command a step belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tier {
    /// Only the run without `--quick`.
    Full,
    /// Only the run with `--quick`. Other steps of the full run check the same, and more.
    Quick,
    /// Both runs.
    Both,
}

/// A function that gets each line of output as soon as it comes.
pub type Hear<'a> = &'a mut dyn FnMut(&str);

/// The result of a check.
pub struct CheckResult {
    /// The counts of its test cases. If it has none, the check itself counts as one.
    pub counts: TestCounts,
    /// A short note that is always shown.
    pub note: String,
    /// The whole output, which is shown if the check fails.
    pub output: String,
}

impl From<Finished> for CheckResult {
    fn from(finished: Finished) -> Self {
        CheckResult {
            counts: TestCounts::one(finished.ok),
            note: String::new(),
            output: finished.output,
        }
    }
}

/// All checks, in the order in which they start: those that take seconds, then the two long builds, then the rest.
pub const STEPS: &[TestStep] = &[
    TestStep {
        name: "format",
        what: "the code is formatted",
        needs: &[],
        tools: &[&RUSTFMT],
        holds: Holds::Nothing,
        tier: Tier::Both,
        check: format,
    },
    TestStep {
        name: "dependencies",
        what: "the crates depend on each other in the allowed directions only",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Both,
        check: |project, _| verdict(dependencies::check(project)),
    },
    TestStep {
        name: "order",
        what: "modules use only those before them in the reading order, and types have names of their own",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Both,
        check: |project, _| verdict(order::check(project)),
    },
    TestStep {
        name: "english",
        what: "people read plain English, as far as a program can tell",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Both,
        check: |project, _| verdict(english::check(project)),
    },
    TestStep {
        name: "lint-scripts",
        what: "the page's JavaScript has no lints, and uses values as their types allow",
        needs: &[],
        tools: &[&NODE, &NPM],
        holds: Holds::Nothing,
        tier: Tier::Both,
        check: lint_scripts,
    },
    TestStep {
        name: "lint-python",
        what: "the Python that meets real servers is formatted, has no lints, and uses values as their types allow",
        needs: &[],
        tools: &[&PYTHON, &PIP],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: |project, hear| all(conformance::checks(project), hear),
    },
    TestStep {
        name: "site",
        what: "the site builds",
        needs: &[],
        tools: FOR_THE_SITE,
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: |project, hear| site::build(project, hear).into(),
    },
    TestStep {
        name: "build",
        what: "the crates build with their tests, for speed and with checked arithmetic",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: |project, hear| cargo(project, "build --profile checked --bins --tests", hear),
    },
    TestStep {
        name: "crates",
        what: "the crates' own tests pass",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: |project, hear| cargo_test(project, "--profile checked --tests", &[], hear),
    },
    TestStep {
        name: "unit",
        what: "the crates' tests pass, without the long ones",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Quick,
        check: |project, hear| cargo_test(project, "--tests", LONG_TESTS, hear),
    },
    TestStep {
        name: "scenarios",
        what: "every scenario gives the verdict that it states",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: scenarios,
    },
    TestStep {
        name: "examples",
        what: "the examples in the documentation of the crates run",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: |project, hear| cargo_test(project, "--profile checked --doc", &[], hear),
    },
    TestStep {
        name: "lint",
        what: "the workspace has no lints",
        needs: &[],
        tools: &[&CLIPPY],
        holds: Holds::DevBuild,
        tier: Tier::Both,
        check: |project, hear| {
            cargo(
                project,
                "clippy --workspace --all-targets -- -D warnings",
                hear,
            )
        },
    },
    TestStep {
        name: "lint-page",
        what: "the page has no lints as it is shipped: for the browser, and in parts",
        needs: &[],
        tools: &[&CLIPPY, &WASM],
        holds: Holds::DevBuild,
        tier: Tier::Full,
        check: lint_page,
    },
    TestStep {
        name: "docs",
        what: "the documentation builds, and its links lead somewhere",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Full,
        check: docs,
    },
    TestStep {
        name: "fuzz",
        what: "the targets of the fuzzer compile",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Full,
        check: fuzz,
    },
    TestStep {
        name: "xtask",
        what: "the tests of the project's own commands pass",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Full,
        check: |project, hear| cargo_test(project, "--package xtask --package parts", &[], hear),
    },
    TestStep {
        name: "swarm",
        what: "random scenarios keep what theory guarantees, and break what it does not",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: swarm,
    },
    TestStep {
        name: "size",
        what: "what the first page loads keeps to its budget",
        needs: &["site"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Full,
        check: size,
    },
    TestStep {
        name: "page",
        what: "the page does in a browser what it should, as the native core does",
        needs: &["build", "site"],
        tools: &[&NODE, &NPM, &CHROMIUM],
        holds: Holds::Machine,
        tier: Tier::Full,
        check: |project, hear| playwright(project, "page", &["desk-*", "phone"], hear),
    },
    TestStep {
        name: "firefox",
        what: "the page tells its story in Firefox, too",
        needs: &["site"],
        tools: &[&NODE, &NPM, &CHROMIUM, &FIREFOX],
        holds: Holds::Machine,
        tier: Tier::Full,
        check: |project, hear| playwright(project, "firefox", &["firefox"], hear),
    },
    TestStep {
        name: "webkit",
        what: "the page tells its story in WebKit, too, which is Safari's engine",
        needs: &["site"],
        tools: &[&NODE, &WEBKIT, &XVFB],
        holds: Holds::Machine,
        tier: Tier::Full,
        check: webkit,
    },
];

/// `--quick` leaves out each test that has one of these in its path. Without optimisation, such tests take seconds each.
#[rustfmt::skip]
const LONG_TESTS: &[&str] = &[
    // Many random cases, often compared with a slow and simple judge.
    "agrees", "brute_force", "check::sessions::", "definition", "minimize::", "neither_model", "panic", "random",
    "tests::large::", "tests::proofs::", "too_few_configurations", "whatever_",
    // Many seeds, or every order of events.
    "best_fix::", "claims::", "corners::", "coverage::", "cures::", "each_promise::", "exercise", "explore::", "fixes::",
    "lag::", "no_luck", "quorum_staleness::", "real_runs::", "warm_up::",
    // Every story, or every size.
    "a_link_opens", "each_lamp", "every_scenario", "everything_written", "geometry::", "no_chip_leaves",
];

fn cargo(project: &Project, arguments: &str, hear: Hear) -> CheckResult {
    let mut command = project.command("cargo");
    command.args(words(arguments));
    shell::run(command, hear).into()
}

fn cargo_test(project: &Project, arguments: &str, skipped: &[&str], hear: Hear) -> CheckResult {
    let mut command = project.command("cargo");
    command
        .args(["test", "--no-fail-fast"])
        .args(words(arguments))
        .args(["--", "--quiet"])
        .args(skipped.iter().flat_map(|name| ["--skip", name]));
    let finished = shell::run(command, hear);
    CheckResult {
        counts: counts::of_cargo_test(&finished.output).of_runner(finished.ok),
        ..finished.into()
    }
}

// A program from the step `build`. `cargo run` leaves out the dependencies of tests. If these ask for other features of
// a shared package, it would build the core again.
fn built(project: &Project, program: &str) -> Command {
    let mut command = Command::new(project.built("checked", program));
    command.current_dir(project.root());
    command
}

// This only names the files, because `cargo xtask fix` can correct them.
fn format(project: &Project, hear: Hear) -> CheckResult {
    let mut outcome = cargo(project, "fmt --all -- --check -l", hear);
    outcome.output.push_str("put right by: cargo xtask fix\n");
    outcome
}

fn lint_page(project: &Project, hear: Hear) -> CheckResult {
    let arguments =
        "clippy --package web --features parts --target wasm32-unknown-unknown -- -D warnings";
    cargo(project, arguments, hear)
}

// `fuzz/` is a workspace of its own. In the project's folder for builds, it finds most of its dependencies done.
fn fuzz(project: &Project, hear: Hear) -> CheckResult {
    let mut command = project.command("cargo");
    command
        .args(words("check --manifest-path fuzz/Cargo.toml --target-dir"))
        .arg(project.target());
    shell::run(command, hear).into()
}

fn swarm(project: &Project, hear: Hear) -> CheckResult {
    let fresh = match swarm::fresh(project.root()) {
        Ok(seeds) => seeds,
        Err(why) => return verdict(Err(why)),
    };
    let commands = [swarm::TESTED, &fresh].map(|seeds| {
        let mut command = built(project, "swarm");
        command.arg(seeds);
        command
    });
    CheckResult {
        note: format!("seeds {}, and {fresh}", swarm::TESTED),
        ..all(commands, hear)
    }
}

fn verdict(result: Result<String, String>) -> CheckResult {
    let counts = TestCounts::one(result.is_ok());
    let (note, output) = match result {
        Ok(note) => (note, String::new()),
        Err(why) => (String::new(), why),
    };
    CheckResult {
        counts,
        note,
        output,
    }
}

fn words(text: &str) -> Vec<&str> {
    text.split(' ').collect()
}

fn scenarios(project: &Project, hear: Hear) -> CheckResult {
    let files = match scenario_files(project) {
        Ok(files) => files,
        Err(why) => return verdict(Err(why)),
    };
    let note = format!("{} files", files.len());
    let mut command = built(project, "replicascope");
    command.arg("check").args(files);
    CheckResult {
        note,
        ..shell::run(command, hear).into()
    }
}

// If there are no files, that is an error, because the check would check nothing.
fn scenario_files(project: &Project) -> Result<Vec<PathBuf>, String> {
    let folder = project.root().join("scenarios");
    let entries =
        fs::read_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut files: Vec<PathBuf> = entries
        .filter_map(|entry| Some(entry.ok()?.path()))
        .filter(|path| {
            path.extension()
                .is_some_and(|extension| extension == "json")
        })
        .collect();
    files.sort();
    if files.is_empty() {
        return Err("there is no scenario in scenarios/".to_owned());
    }
    Ok(files)
}

fn docs(project: &Project, hear: Hear) -> CheckResult {
    let mut command = project.command("cargo");
    command
        .args(words("doc --no-deps --workspace"))
        .env("RUSTDOCFLAGS", "-D warnings");
    shell::run(command, hear).into()
}

// `web/biome.json` and `web/tsconfig.json` say which files are checked, and how strictly.
fn lint_scripts(project: &Project, hear: Hear) -> CheckResult {
    let commands = ["biome lint --error-on-warnings", "tsc"].map(|line| {
        let mut command = project.command("npm");
        command
            .args(words("exec --offline --prefix e2e --"))
            .args(words(line))
            .current_dir(project.root().join("web"));
        command
    });
    all(commands, hear)
}

// One check that needs several commands. It runs each, even if another one fails.
fn all(commands: impl IntoIterator<Item = Command>, hear: Hear) -> CheckResult {
    let mut output = String::new();
    let mut ok = true;
    for command in commands {
        let finished = shell::run(command, &mut *hear);
        ok &= finished.ok;
        output.push_str(&finished.output);
    }
    Finished { ok, output }.into()
}

fn size(project: &Project, hear: Hear) -> CheckResult {
    let loaded = match site::loaded(&project.dist()) {
        Ok(loaded) => loaded,
        Err(why) => return verdict(Err(why)),
    };
    let table = site::table(&loaded);
    table.lines().for_each(hear);
    let sums = site::BUDGET.map(|(until, ..)| site::kb(site::total(&loaded, until).1));
    CheckResult {
        counts: TestCounts::one(site::keeps_to_budget(&loaded)),
        note: format!("{} kB", sums.join(", ")),
        output: table,
    }
}

// Runs some of the projects of `web/e2e/playwright.config.mjs`, for the step with this name.
fn playwright(project: &Project, step: &str, projects: &[&str], hear: Hear) -> CheckResult {
    let report = project.logs().join(format!("{step}.json"));
    // The report of an earlier run must not count for this one.
    let _ = fs::remove_file(&report);
    let mut command = project.command("npm");
    command
        .args(words(
            "exec --offline -- playwright test --reporter=list,json --project",
        ))
        .args(projects)
        .current_dir(project.npm())
        .env("PLAYWRIGHT_JSON_OUTPUT_FILE", &report)
        // The tests compare this program with the page's own core.
        .env("REPLICASCOPE", project.built("checked", "replicascope"));
    let finished = shell::run(command, hear);
    let counted = fs::read_to_string(&report)
        .map_err(|error| error.to_string())
        .and_then(|report| counts::of_playwright(&report));
    match counted {
        Ok((counts, again)) => CheckResult {
            counts: counts.of_runner(finished.ok),
            note: match again.is_empty() {
                true => String::new(),
                false => format!("passed only in the second run: {}", again.join("; ")),
            },
            ..finished.into()
        },
        Err(why) => verdict(Err(format!("{}\nno report: {why}", finished.output))),
    }
}

fn webkit(project: &Project, hear: Hear) -> CheckResult {
    let mut command = project.command("xvfb-run");
    command
        .args(words(
            "--auto-servernum node --test --test-reporter=tap webkit/stories.test.mjs",
        ))
        .current_dir(project.npm());
    let finished = shell::run(command, hear);
    CheckResult {
        counts: counts::of_node_test(&finished.output).of_runner(finished.ok),
        ..finished.into()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_step_comes_after_those_it_needs_and_no_name_comes_twice() {
        let mut before = BTreeSet::new();
        for step in STEPS {
            assert!(
                step.needs.iter().all(|need| before.contains(need)),
                "{}",
                step.name
            );
            assert!(before.insert(step.name), "{} twice", step.name);
        }
    }
}
