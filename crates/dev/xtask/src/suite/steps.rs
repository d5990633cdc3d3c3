//! The checks of `cargo xtask test`, as a list.

use super::checks::{self, CheckResult, Hear, cargo, playwright, verdict};
use super::dependencies;
use super::schedule::Holds;
use crate::project::Project;
use crate::tools::{
    CHROMIUM, CLIPPY, FIREFOX, FOR_THE_SITE, GETTEXT, HTML_PURIFIER, NODE, NPM, PIP, PYTHON,
    RUSTFMT, SANITIZE, Tool, WASM, WEBKIT, XVFB,
};
use crate::{conformance, notices, order, site};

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
    /// The smallest run that has it.
    pub tier: Tier,
    /// The job that runs it on GitHub. A test checks that the workflows have each job.
    pub job: &'static str,
    /// How long it takes in a fresh clone on two cores, beside the steps that run with it.
    pub usual_s: u64,
    /// Runs the check, and passes on each line of output as soon as it comes.
    pub check: fn(&Project, Hear) -> CheckResult,
}

/// A run of the command. Each has the steps of those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    /// `--quick`: for everyday work.
    Quick,
    /// What every change must pass.
    Ordinary,
    /// `--all`: with the full sweeps and the rare platforms.
    All,
}

/// All checks, in the order in which they start: those that take seconds, then the two long builds, then the rest.
pub const STEPS: &[TestStep] = &[
    TestStep {
        name: "format",
        what: "the code is formatted",
        needs: &[],
        tools: &[&RUSTFMT],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 4,
        check: checks::format,
    },
    TestStep {
        name: "dependencies",
        what: "no crate but the page pulls in the browser, or randomness from the machine",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 1,
        check: |project, _| verdict(dependencies::check(project)),
    },
    TestStep {
        name: "notices",
        what: "we may ship each package that we ship, and the file of notices names exactly those",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 1,
        check: |project, _| verdict(notices::check(project)),
    },
    TestStep {
        name: "order",
        what: "modules use only those before them in the reading order",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 1,
        check: |project, _| verdict(order::check(project)),
    },
    TestStep {
        name: "lint-scripts",
        what: "the page's JavaScript has no lints, and uses values as their types allow",
        needs: &[],
        tools: &[&NODE, &NPM],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 3,
        check: checks::lint_scripts,
    },
    TestStep {
        name: "lint-python",
        what: "the Python that meets real servers is formatted, has no lints, and uses values as their types allow",
        needs: &[],
        tools: &[&PYTHON, &PIP],
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "lints",
        usual_s: 1,
        check: |project, hear| checks::all(conformance::checks(project), hear),
    },
    TestStep {
        name: "site",
        what: "the site builds",
        needs: &[],
        tools: FOR_THE_SITE,
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "site",
        usual_s: 440,
        check: |project, hear| site::build(project, hear).into(),
    },
    TestStep {
        name: "build",
        what: "the crates build with their tests",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Quick,
        job: "native",
        usual_s: 210,
        check: |project, hear| cargo(project, "build --bins --tests", hear),
    },
    TestStep {
        name: "crates",
        what: "cargo test passes",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "native",
        usual_s: 90,
        check: checks::crates,
    },
    TestStep {
        name: "lint",
        what: "the crates have no lints",
        needs: &[],
        tools: &[&CLIPPY],
        holds: Holds::DevBuild,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 155,
        check: checks::lint,
    },
    TestStep {
        name: "lint-page",
        what: "the page has no lints as it is shipped: for the browser, and in parts",
        needs: &[],
        tools: &[&CLIPPY, &WASM],
        holds: Holds::DevBuild,
        tier: Tier::Quick,
        job: "lints",
        usual_s: 95,
        check: checks::lint_page,
    },
    TestStep {
        name: "xtask",
        what: "the tests of the project's own commands pass",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::Quick,
        job: "native",
        usual_s: 10,
        check: checks::own_commands,
    },
    TestStep {
        name: "languages",
        what: "the English catalogue has exactly the texts of the code, the stories and the lessons",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Quick,
        job: "native",
        usual_s: 2,
        check: |project, _| verdict(crate::languages::check(project)),
    },
    TestStep {
        name: "gettext",
        what: "gettext's programs accept the PO files that the command writes",
        needs: &["build"],
        tools: &[&GETTEXT],
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "native",
        usual_s: 5,
        check: checks::gettext,
    },
    TestStep {
        name: "swarm",
        what: "random scenarios keep what theory guarantees, and break what it does not",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "native",
        usual_s: 20,
        check: checks::swarm,
    },
    // It comes late, to use the core that the site leaves idle while it is linked.
    TestStep {
        name: "slow",
        what: "the tests that cargo test skips as slow pass",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "native",
        usual_s: 205,
        check: checks::slow,
    },
    TestStep {
        name: "size",
        what: "what the first page loads keeps to its budget",
        needs: &["site"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::Ordinary,
        job: "site",
        usual_s: 1,
        check: checks::size,
    },
    TestStep {
        name: "page",
        what: "the page does in a browser what it should, as the native core does",
        needs: &["build", "site"],
        tools: &[&NODE, &NPM, &CHROMIUM],
        holds: Holds::Machine,
        tier: Tier::Ordinary,
        job: "site",
        usual_s: 315,
        check: |project, hear| playwright(project, "page", &["desk", "phone"], hear),
    },
    TestStep {
        name: "firefox",
        what: "the page tells its story in Firefox, too",
        needs: &["site"],
        tools: &[&NODE, &NPM, &CHROMIUM, &FIREFOX],
        holds: Holds::Machine,
        tier: Tier::Ordinary,
        job: "site",
        usual_s: 15,
        check: |project, hear| playwright(project, "firefox", &["firefox"], hear),
    },
    TestStep {
        name: "webkit",
        what: "the page tells its story in WebKit, too, which is Safari's engine",
        needs: &["site"],
        tools: &[&NODE, &WEBKIT, &XVFB],
        holds: Holds::Machine,
        tier: Tier::Ordinary,
        job: "site",
        usual_s: 30,
        check: checks::webkit,
    },
    TestStep {
        name: "docs",
        what: "the documentation builds, and its links lead somewhere",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::All,
        job: "lints",
        usual_s: 60,
        check: checks::docs,
    },
    TestStep {
        name: "fuzz",
        what: "the targets of the fuzzer compile",
        needs: &[],
        tools: &[],
        holds: Holds::DevBuild,
        tier: Tier::All,
        job: "lints",
        usual_s: 40,
        check: checks::fuzz,
    },
    TestStep {
        name: "page-all",
        what: "the page is right in rare situations, on a phone, in the dark theme and on a slow machine",
        needs: &["build", "site"],
        tools: &[&NODE, &NPM, &CHROMIUM],
        holds: Holds::Machine,
        tier: Tier::All,
        job: "site",
        usual_s: 770,
        check: |project, hear| playwright(project, "page-all", &["rare-*"], hear),
    },
    TestStep {
        name: "firefox-all",
        what: "what may differ between browsers works in Firefox",
        needs: &["build", "site"],
        tools: &[&NODE, &NPM, &CHROMIUM, &FIREFOX],
        holds: Holds::Machine,
        tier: Tier::All,
        job: "site",
        usual_s: 100,
        check: |project, hear| playwright(project, "firefox-all", &["firefox-all"], hear),
    },
    TestStep {
        name: "platforms",
        what: "the teachers' recipes work with MkDocs, Quarto, Vite and the others",
        needs: &["site"],
        tools: &[&NODE, &NPM, &PYTHON, &CHROMIUM, &HTML_PURIFIER, &SANITIZE],
        holds: Holds::Machine,
        tier: Tier::All,
        job: "site",
        usual_s: 210,
        check: checks::platforms,
    },
    TestStep {
        name: "sweeps-core",
        what: "the core's tests pass with every case, the longest ones too",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::All,
        job: "native",
        usual_s: 1200,
        check: |project, hear| {
            checks::sweeps(
                project,
                &[
                    "--package replication --tests",
                    "--package unoptimised_tests --test replication-*",
                ],
                hear,
            )
        },
    },
    TestStep {
        name: "sweeps-history",
        what: "so do those of the judge of histories",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::All,
        job: "native",
        usual_s: 160,
        check: |project, hear| {
            checks::sweeps(
                project,
                &["--package unoptimised_tests --test history-*"],
                hear,
            )
        },
    },
    TestStep {
        name: "sweeps-rest",
        what: "so do those of the other crates",
        needs: &[],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::All,
        job: "native",
        usual_s: 1500,
        check: |project, hear| {
            checks::sweeps(
                project,
                &[
                    "--tests --workspace --exclude replication --exclude unoptimised_tests --exclude web --exclude xtask --exclude wasm_splitter",
                    "--package unoptimised_tests --test run-index-* --test narration-* --test scene-* --test questions-*",
                ],
                hear,
            )
        },
    },
    TestStep {
        name: "swarm-all",
        what: "the swarm finds nothing wrong with 100,000 seeds",
        needs: &["build"],
        tools: &[],
        holds: Holds::Nothing,
        tier: Tier::All,
        job: "native",
        usual_s: 720,
        check: |project, hear| checks::swarm_of(project, &["0..100000"], hear),
    },
];

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_workflows_run_the_job_of_each_step() {
        let jobs: BTreeSet<&str> = STEPS.iter().map(|step| step.job).collect();
        let matrix = format!("job: [{}]", Vec::from_iter(jobs).join(", "));
        let folder = Project::find().root().join(".github/workflows");
        for name in ["test.yml", "long-checks.yml"] {
            let workflow = std::fs::read_to_string(folder.join(name)).unwrap();
            assert!(workflow.contains(&matrix), "{name} needs '{matrix}'");
        }
    }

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
