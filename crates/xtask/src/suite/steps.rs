//! The checks of `cargo xtask test`, as a list.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use super::counts::{self, Counts};
use super::dependencies;
use crate::project::Project;
use crate::tools::{
    CHROMIUM, CLIPPY, FIREFOX, FOR_THE_SITE, NODE, NPM, RUSTFMT, Tool, WASM, WEBKIT, XVFB,
};
use crate::{english, order, shell, site, swarm};

/// One check.
pub struct Step {
    /// Its name for `--only`.
    pub name: &'static str,
    /// What it checks.
    pub what: &'static str,
    /// The steps that have to succeed first. They come before it in the list.
    pub needs: &'static [&'static str],
    /// The tools that it needs.
    pub tools: &'static [&'static Tool],
    /// Whether it starts at once, beside the steps before it. This is for a step that takes long and keeps only one
    /// core busy. It must not need other steps.
    pub ahead: bool,
    /// Runs the check, and passes on each line of output as soon as it comes.
    pub check: fn(&Project, Hear) -> Outcome,
}

/// A function that gets each line of output as soon as it comes.
pub type Hear<'a> = &'a mut dyn FnMut(&str);

/// The result of a check.
pub struct Outcome {
    /// The counts of its test cases. If it has none, the check itself counts as one.
    pub counts: Counts,
    /// A short note that is always shown.
    pub note: String,
    /// The whole output, which is shown if the check fails.
    pub output: String,
}

/// All checks, the quick ones first.
pub const STEPS: &[Step] = &[
    Step {
        name: "format",
        what: "the code is formatted",
        needs: &[],
        tools: &[&RUSTFMT],
        ahead: false,
        check: format,
    },
    Step {
        name: "dependencies",
        what: "the crates depend on each other in the allowed directions only",
        needs: &[],
        tools: &[],
        ahead: false,
        check: |project, _| verdict(dependencies::check(project)),
    },
    Step {
        name: "order",
        what: "the modules of a crate use only those before them in its reading order",
        needs: &[],
        tools: &[],
        ahead: false,
        check: |project, _| verdict(order::check(project)),
    },
    Step {
        name: "english",
        what: "people read plain English, as far as a program can tell",
        needs: &[],
        tools: &[],
        ahead: false,
        check: |project, _| verdict(english::check(project)),
    },
    Step {
        name: "lint",
        what: "the crates have no lints",
        needs: &[],
        tools: &[&CLIPPY],
        ahead: false,
        check: |project, hear| {
            let arguments = "clippy --workspace --exclude web --all-targets -- -D warnings";
            cargo(project, &words(arguments), hear)
        },
    },
    Step {
        name: "lint-page",
        what: "the page has no lints",
        needs: &[],
        tools: &[&CLIPPY, &WASM],
        ahead: false,
        check: |project, hear| {
            // Its tests are those in a browser, so there is no other target.
            let arguments = "clippy --package web --target wasm32-unknown-unknown -- -D warnings";
            cargo(project, &words(arguments), hear)
        },
    },
    Step {
        name: "lint-scripts",
        what: "the page's JavaScript has no lints, and uses values as their types allow",
        needs: &[],
        tools: &[&NODE, &NPM],
        ahead: false,
        check: lint_scripts,
    },
    Step {
        name: "crates",
        what: "the crates' own tests pass",
        needs: &[],
        tools: &[],
        ahead: false,
        check: crates,
    },
    Step {
        name: "scenarios",
        what: "every scenario gives the verdict that it states",
        needs: &[],
        tools: &[],
        ahead: false,
        check: scenarios,
    },
    Step {
        name: "swarm",
        what: "random scenarios keep what theory guarantees, and break what it does not",
        needs: &[],
        tools: &[],
        ahead: false,
        check: |project, hear| {
            let mut command = swarm::command(project);
            command.arg(swarm::TESTED);
            let tested = outcome(command, &mut *hear);
            let fresh = swarm::fresh();
            let mut command = swarm::command(project);
            command.arg(&fresh);
            // What these new seeds find is seldom the fault of the change that is tested.
            let found = shell::run(command, hear);
            let wrong: Vec<&str> = found
                .output
                .lines()
                .filter(|line| line.starts_with("WRONG"))
                .collect();
            Outcome {
                note: match wrong.as_slice() {
                    [] => format!("seeds {}, and {fresh}", swarm::TESTED),
                    _ => format!("seeds {}; NEW: {}", swarm::TESTED, wrong.join("; ")),
                },
                ..tested
            }
        },
    },
    Step {
        name: "docs",
        what: "the documentation builds, and its links lead somewhere",
        needs: &[],
        tools: &[&WASM],
        ahead: false,
        check: docs,
    },
    Step {
        name: "site",
        what: "the site builds",
        needs: &[],
        tools: FOR_THE_SITE,
        ahead: true,
        check: |project, hear| {
            let finished = site::build(project, hear);
            Outcome {
                counts: Counts::one(finished.ok),
                note: String::new(),
                output: finished.output,
            }
        },
    },
    Step {
        name: "size",
        what: "what the first page loads keeps to its budget",
        needs: &["site"],
        tools: &[],
        ahead: false,
        check: size,
    },
    Step {
        name: "page",
        what: "the page does in a browser what it should, as the native core does",
        needs: &["scenarios", "site"],
        tools: &[&NODE, &NPM, &CHROMIUM],
        ahead: false,
        check: |project, hear| playwright(project, "page", &["desk-*", "phone"], hear),
    },
    Step {
        name: "firefox",
        what: "the page tells its story in Firefox, too",
        needs: &["site"],
        tools: &[&NODE, &NPM, &CHROMIUM, &FIREFOX],
        ahead: false,
        check: |project, hear| playwright(project, "firefox", &["firefox"], hear),
    },
    Step {
        name: "webkit",
        what: "the page tells its story in WebKit, too, which is Safari's engine",
        needs: &["site"],
        tools: &[&NODE, &WEBKIT, &XVFB],
        ahead: false,
        check: webkit,
    },
];

fn cargo(project: &Project, arguments: &[&str], hear: Hear) -> Outcome {
    let mut command = project.command("cargo");
    command.args(arguments);
    outcome(command, hear)
}

fn outcome(command: Command, hear: Hear) -> Outcome {
    let finished = shell::run(command, hear);
    Outcome {
        counts: Counts::one(finished.ok),
        note: String::new(),
        output: finished.output,
    }
}

// Examples are not built here: the lints have checked them. The project's own commands are tested without optimisation,
// because it takes long to compile their dependencies for speed. `parts` has no tests of its own: the site needs it.
fn crates(project: &Project, hear: Hear) -> Outcome {
    let commands = [
        "test --profile native --no-fail-fast --lib --bins --tests",
        "test --profile native --no-fail-fast --doc",
        "test --package xtask --no-fail-fast",
    ];
    let mut tested = Outcome {
        counts: Counts::default(),
        note: String::new(),
        output: String::new(),
    };
    for arguments in commands {
        let mut command = project.checking_cargo(arguments);
        command.args(["--", "--quiet"]);
        let finished = shell::run(command, &mut *hear);
        let counts = counts::of_cargo_test(&finished.output).of_runner(finished.ok);
        tested.counts = tested.counts + counts;
        tested.output.push_str(&finished.output);
    }
    tested
}

// This only names the files, because `cargo xtask fix` can correct them.
fn format(project: &Project, hear: Hear) -> Outcome {
    let mut outcome = cargo(project, &words("fmt --all -- --check -l"), hear);
    outcome.output.push_str("put right by: cargo xtask fix\n");
    outcome
}

fn verdict(result: Result<String, String>) -> Outcome {
    let counts = Counts::one(result.is_ok());
    let (note, output) = match result {
        Ok(note) => (note, String::new()),
        Err(why) => (String::new(), why),
    };
    Outcome {
        counts,
        note,
        output,
    }
}

fn words(text: &str) -> Vec<&str> {
    text.split(' ').collect()
}

fn scenarios(project: &Project, hear: Hear) -> Outcome {
    let files = match scenario_files(project) {
        Ok(files) => files,
        Err(why) => return verdict(Err(why)),
    };
    let note = format!("{} files", files.len());
    let mut command =
        project.checking_cargo("run --quiet --profile native --bin replicascope -- check");
    command.args(files);
    Outcome {
        note,
        ..outcome(command, hear)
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

// The page's own documentation is built for the browser.
fn docs(project: &Project, hear: Hear) -> Outcome {
    let commands = [
        "doc --no-deps --workspace --exclude web",
        "doc --no-deps --package web --target wasm32-unknown-unknown",
    ]
    .map(|arguments| {
        let mut command = project.command("cargo");
        command
            .args(words(arguments))
            .env("RUSTDOCFLAGS", "-D warnings");
        command
    });
    all(commands, hear)
}

// `web/biome.json` and `web/tsconfig.json` say which files are checked, and how strictly.
fn lint_scripts(project: &Project, hear: Hear) -> Outcome {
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
fn all(commands: impl IntoIterator<Item = Command>, hear: Hear) -> Outcome {
    let mut output = String::new();
    let mut ok = true;
    for command in commands {
        let finished = shell::run(command, &mut *hear);
        ok &= finished.ok;
        output.push_str(&finished.output);
    }
    Outcome {
        counts: Counts::one(ok),
        note: String::new(),
        output,
    }
}

fn size(project: &Project, hear: Hear) -> Outcome {
    let loaded = match site::loaded(&project.dist()) {
        Ok(loaded) => loaded,
        Err(why) => return verdict(Err(why)),
    };
    let table = site::table(&loaded);
    table.lines().for_each(hear);
    let sums = site::BUDGET.map(|(until, ..)| site::kb(site::total(&loaded, until).1));
    Outcome {
        counts: Counts::one(site::keeps_to_budget(&loaded)),
        note: format!("{} kB", sums.join(", ")),
        output: table,
    }
}

// Runs some of the projects of `web/e2e/playwright.config.mjs`, for the step with this name.
fn playwright(project: &Project, step: &str, projects: &[&str], hear: Hear) -> Outcome {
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
        // The step before has built this program. The tests compare it with the page's own core.
        .env("REPLICASCOPE", project.built("native", "replicascope"));
    let finished = shell::run(command, hear);
    let counted = fs::read_to_string(&report)
        .map_err(|error| error.to_string())
        .and_then(|report| counts::of_playwright(&report));
    match counted {
        Ok((counts, again)) => Outcome {
            counts: counts.of_runner(finished.ok),
            note: match again.is_empty() {
                true => String::new(),
                false => format!("passed only in the second run: {}", again.join("; ")),
            },
            output: finished.output,
        },
        Err(why) => verdict(Err(format!("{}\nno report: {why}", finished.output))),
    }
}

fn webkit(project: &Project, hear: Hear) -> Outcome {
    let mut run = || {
        let mut command = project.command("xvfb-run");
        command
            .args(words(
                "--auto-servernum node --test --test-reporter=tap webkit/stories.test.mjs",
            ))
            .current_dir(project.npm());
        shell::run(command, &mut *hear)
    };
    let mut finished = run();
    let mut note = String::new();
    // WebKitGTK itself sometimes crashes in a worker's thread. A fault of the page gives another message.
    if !finished.ok && finished.output.contains("invalid session id") {
        finished = run();
        "in the second run: WebKit crashed in the first".clone_into(&mut note);
    }
    Outcome {
        counts: counts::of_node_test(&finished.output).of_runner(finished.ok),
        note,
        output: finished.output,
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
            assert!(!step.ahead || step.needs.is_empty(), "{}", step.name);
        }
    }
}
