//! `cargo xtask test`: runs the steps, and says at the end how many tests passed and failed.

mod checks;
mod counts;
mod dependencies;
mod sample;
mod schedule;
mod steps;

use std::collections::BTreeSet;
use std::fs;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use self::checks::CheckResult;
pub use self::checks::SKIP_RARE;
use self::counts::TestCounts;
pub use self::steps::Tier;
use self::steps::{STEPS, TestStep};
use crate::install::{self, Missing};
use crate::project::Project;
use crate::shell::said;
use crate::tools::{RUST_VERSION, Tool};

/// The options of the command.
pub struct Options {
    /// Run only these steps and those that they need. If it is empty, run those of the tier.
    pub only: Vec<String>,
    /// Leave these steps out, unless another one needs them.
    pub skip: Vec<String>,
    /// Which run this is.
    pub tier: Tier,
    /// Of the tier, run only the steps of these jobs. If it is empty, run those of all jobs.
    pub jobs: Vec<String>,
    /// Only list the steps.
    pub list: bool,
    /// Show all output, not only that of a step that failed.
    pub verbose: bool,
    /// Whether a step whose program is missing or too old is skipped. A step that was named, or whose program failed to
    /// install, never is.
    pub may_skip: bool,
}

/// Runs the steps, and prints the result and the time of each when it ends. A step runs even if another one failed, unless it needs that one.
///
/// The last line is `N passed, M failed`. It also counts the steps that were skipped.
///
/// # Errors
/// If a requested step or job does not exist.
pub fn run(project: &Project, options: &Options) -> Result<ExitCode, String> {
    if options.list {
        for step in STEPS {
            let tier = match step.tier {
                Tier::Quick => " (also with --quick)",
                Tier::Ordinary => "",
                Tier::All => " (only with --all)",
            };
            let usual = said(Duration::from_secs(step.usual_s));
            println!(
                "{:<14} {usual:>12}  {:<6}  {}{tier}",
                step.name, step.job, step.what
            );
        }
        return Ok(ExitCode::SUCCESS);
    }

    let wanted = selected(options)?;
    fs::create_dir_all(project.logs())
        .map_err(|error| format!("{}: {error}", project.logs().display()))?;
    let missing = install::ensure(project, &tools_of(&with_needs(&wanted)));
    Ok(run_steps(project, options, &wanted, &missing))
}

fn run_steps(
    project: &Project,
    options: &Options,
    wanted: &[&'static TestStep],
    missing: &[Missing],
) -> ExitCode {
    println!("{:<22} {:>12} {:>12}", "", "took", "usually");
    let (mut steps, names_none) = (
        Vec::new(),
        options.only.is_empty() && options.jobs.is_empty(),
    );
    for step in wanted {
        match missing_tool(step, missing) {
            Some(tool) if options.may_skip && names_none && !tool.has_failed => {
                println!("{}", row(step, "skipped", "", &need_of(tool)))
            }
            _ => steps.push(*step),
        }
    }
    let started = Instant::now();
    let mut counts = TestCounts::default();
    let mut warned = Vec::new();
    let work = |step: &TestStep, failed: &[&str]| {
        let started = Instant::now();
        let outcome = match obstacle(step, failed, missing) {
            Some(why) => CheckResult {
                counts: TestCounts::one(false),
                note: "not run".to_owned(),
                output: why,
                warns: false,
            },
            None => (step.check)(project, &mut |line| {
                if options.verbose {
                    println!("  {}: {line}", step.name);
                }
            }),
        };
        (outcome, started.elapsed())
    };
    let failed = schedule::run(&with_needs(&steps), work, |step, (outcome, took)| {
        counts = counts + outcome.counts;
        report(step, &outcome, took);
        warned.extend(outcome.warns.then_some(step.name));
        outcome.counts.failed == 0
    });

    println!();
    if !warned.is_empty() {
        println!("warnings: {}", warned.join(", "));
        println!("lints and sizes fail the run only with Rust {RUST_VERSION}, and yours is newer");
    }
    if !failed.is_empty() {
        println!("failed: {}", failed.join(", "));
        println!(
            "to run these again: cargo xtask test --only {}",
            failed.join(" --only ")
        );
    }
    println!("took {}", said(started.elapsed()));
    println!("{}", summary(counts, wanted.len() - steps.len()));
    if failed.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn summary(counts: TestCounts, skipped_steps: usize) -> String {
    let tests = format!("{} passed, {} failed", counts.passed, counts.failed);
    match skipped_steps {
        0 => tests,
        1 => format!("{tests}, 1 step skipped"),
        steps => format!("{tests}, {steps} steps skipped"),
    }
}

// The steps that the options ask for, in the list's order.
fn selected(options: &Options) -> Result<Vec<&'static TestStep>, String> {
    let (only, tier) = (options.only.as_slice(), options.tier);
    let jobs = &options.jobs;
    if !only.is_empty() && !jobs.is_empty() {
        return Err("give --only or --job, not both".to_owned());
    }
    if let Some(job) = jobs
        .iter()
        .find(|job| STEPS.iter().all(|step| step.job != *job))
    {
        return Err(format!(
            "there is no job '{job}': see cargo xtask test --list"
        ));
    }
    if !only.is_empty() && !options.skip.is_empty() {
        return Err("give --only or --skip, not both".to_owned());
    }
    let (wanted, skipped) = (step_names(only)?, step_names(&options.skip)?);
    let is_selected = |step: &&TestStep| match only {
        _ if skipped.contains(step.name) => false,
        [] if !jobs.is_empty() && jobs.iter().all(|job| job != step.job) => false,
        [] => step.tier <= tier,
        _ => wanted.contains(step.name),
    };
    Ok(STEPS.iter().filter(is_selected).collect())
}

fn step_names(names: &[String]) -> Result<BTreeSet<&str>, String> {
    names
        .iter()
        .map(|name| match STEPS.iter().find(|step| step.name == name) {
            Some(step) => Ok(step.name),
            None => Err(format!(
                "there is no step '{name}': see cargo xtask test --list"
            )),
        })
        .collect()
}

// These steps and those that they need, in the list's order.
fn with_needs(steps: &[&TestStep]) -> Vec<&'static TestStep> {
    let mut names: BTreeSet<&str> = steps.iter().map(|step| step.name).collect();
    // From the last to the first, because a step needs only earlier ones.
    for step in STEPS.iter().rev() {
        if names.contains(step.name) {
            names.extend(step.needs);
        }
    }
    STEPS
        .iter()
        .filter(|step| names.contains(step.name))
        .collect()
}

fn tools_of(steps: &[&'static TestStep]) -> Vec<&'static Tool> {
    let mut tools: Vec<&'static Tool> = Vec::new();
    for tool in steps.iter().flat_map(|step| step.tools) {
        if tools.iter().all(|known| known.name != tool.name) {
            tools.push(tool);
        }
    }
    tools
}

// Prints a step's result, how long it took and usually takes, and its output if it fails or warns.
fn report(step: &TestStep, outcome: &CheckResult, took: Duration) {
    let note = match outcome.note.as_str() {
        "" => outcome.counts.to_string(),
        note => note.to_owned(),
    };
    println!("{}", row(step, outcome.label(), &said(took), &note));
    if outcome.counts.failed > 0 || outcome.warns {
        for line in outcome.output.lines().filter(|line| tells(line)) {
            println!("  {line}");
        }
    }
}

fn row(step: &TestStep, verdict: &str, took: &str, note: &str) -> String {
    let (name, usual) = (step.name, said(Duration::from_secs(step.usual_s)));
    format!("{name:<14} {verdict:<7} {took:>12} {usual:>12}  {note}")
}

// Whether a line says more than that Cargo is working, that a test has passed, or that a browser has no desktop.
fn tells(line: &str) -> bool {
    const AT_WORK: &[&str] = &[
        "Blocking",
        "Checking",
        "Compiling",
        "Documenting",
        "Downloaded",
        "Downloading",
        "Finished",
        "Generated",
        "Locking",
        "Updating",
    ];
    let first = line.split_whitespace().next();
    let is_browser = first.is_some_and(|first| first.starts_with("[pid="));
    let is_cargo = line.starts_with("  ") && first.is_some_and(|first| AT_WORK.contains(&first));
    !is_browser && !is_cargo && first != Some("✓")
}

// Why a step can't run; `None` if it can.
fn obstacle(step: &TestStep, failed: &[&str], missing: &[Missing]) -> Option<String> {
    if let Some(need) = step.needs.iter().find(|need| failed.contains(need)) {
        return Some(format!("it needs the step '{need}', which failed"));
    }
    missing_tool(step, missing).map(need_of)
}

// A tool that is missing for a step, or for a step that it needs. One that failed to install comes first.
fn missing_tool<'a>(step: &TestStep, missing: &'a [Missing]) -> Option<&'a Missing> {
    let tools = tools_of(&with_needs(&[step]));
    missing
        .iter()
        .filter(|missing| tools.iter().any(|tool| tool.name == missing.tool))
        .min_by_key(|missing| !missing.has_failed)
}

fn need_of(missing: &Missing) -> String {
    format!("it needs {}: {}", missing.tool, missing.why.trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(only: &[&str]) -> Options {
        Options {
            only: only.iter().map(|name| (*name).to_owned()).collect(),
            skip: Vec::new(),
            tier: Tier::Ordinary,
            jobs: Vec::new(),
            list: false,
            verbose: false,
            may_skip: true,
        }
    }

    fn names(only: &[&str]) -> Vec<&'static str> {
        let steps = with_needs(&selected(&options(only)).unwrap());
        steps.iter().map(|step| step.name).collect()
    }

    fn without(tool: &'static str) -> [Missing; 1] {
        let why = "install it".to_owned();
        [Missing {
            tool,
            why,
            has_failed: false,
        }]
    }

    #[test]
    fn a_step_brings_along_those_it_needs() {
        assert_eq!(names(&["size"]), ["site", "size"]);
        assert_eq!(names(&["size", "format"]), ["format", "site", "size"]);
        assert_eq!(names(&["crates"]), ["build", "crates"]);
        assert!(selected(&options(&["nonsense"])).is_err());
    }

    #[test]
    fn the_jobs_divide_the_steps_of_a_run_among_them() {
        let of_job = |job: &str| {
            selected(&Options {
                jobs: vec![job.to_owned()],
                ..options(&[])
            })
        };
        let jobs = ["lints", "native", "site"].map(|job| of_job(job).unwrap());
        let mut divided = Vec::from_iter(jobs.iter().flatten().map(|step| step.name));
        let mut whole = names(&[]);
        divided.sort_unstable();
        whole.sort_unstable();
        assert_eq!(divided, whole);
        assert!(of_job("nonsense").is_err());
    }

    #[test]
    fn each_tier_has_all_that_its_steps_need() {
        for tier in [Tier::Quick, Tier::Ordinary, Tier::All] {
            let steps = selected(&Options {
                tier,
                ..options(&[])
            })
            .unwrap();
            let has = |name: &str| steps.iter().any(|step| step.name == name);
            assert!(
                steps
                    .iter()
                    .flat_map(|step| step.needs)
                    .all(|need| has(need))
            );
            let expected = [true, tier != Tier::Quick, tier == Tier::All];
            assert_eq!(["crates", "page", "sweeps-core"].map(has), expected);
        }
    }

    #[test]
    fn a_step_also_misses_the_tools_of_the_steps_that_it_needs() {
        let size = selected(&options(&["size"])).unwrap()[0];
        let why = obstacle(size, &[], &without("trunk"));
        assert_eq!(why.as_deref(), Some("it needs trunk: install it"));
        assert_eq!(obstacle(size, &[], &without("webkit")), None);
    }

    #[test]
    fn a_step_is_skipped_only_outside_ci_if_nobody_named_it_and_no_installation_failed() {
        let steps = selected(&options(&["lint-python"])).unwrap();
        for (may_skip, only, has_failed, end) in [
            (true, &[][..], false, ExitCode::SUCCESS),
            (false, &[], false, ExitCode::FAILURE),
            (true, &["lint-python"], false, ExitCode::FAILURE),
            (true, &[], true, ExitCode::FAILURE),
        ] {
            let (options, mut missing) = (
                Options {
                    may_skip,
                    ..options(only)
                },
                without("python3"),
            );
            missing[0].has_failed = has_failed;
            assert_eq!(run_steps(&Project::find(), &options, &steps, &missing), end);
        }
    }

    #[test]
    fn skip_leaves_out_only_its_step() {
        let rest = selected(&Options {
            skip: vec!["crates".to_owned()],
            ..options(&[])
        })
        .unwrap();
        let others = names(&[]).into_iter().filter(|name| *name != "crates");
        assert!(with_needs(&rest).iter().map(|step| step.name).eq(others));
    }

    #[test]
    fn the_summary_counts_skipped_steps() {
        assert_eq!(
            [0, 1, 2].map(|steps| summary(TestCounts::one(true), steps)),
            [
                "1 passed, 0 failed",
                "1 passed, 0 failed, 1 step skipped",
                "1 passed, 0 failed, 2 steps skipped"
            ]
        );
    }

    #[test]
    fn what_cargo_is_at_is_left_out_of_a_failure() {
        assert!(!tells("   Compiling syn v3.0.9"));
        assert!(!tells("    Checking replication v0.1.0"));
        assert!(!tells("  [pid=24625][err] Failed to connect to the bus"));
        assert!(!tells("  ✓   2 [desk] › start.spec.mjs:7:1 › mounts"));
        assert!(tells("error: could not compile `replication`"));
        assert!(tells("  --> crates/replication/src/lib.rs:1:1"));
        assert!(tells("     Running unittests src/lib.rs"));
    }

    #[test]
    fn a_step_is_not_run_after_one_that_it_needs_failed() {
        let page = STEPS.iter().find(|step| step.name == "page").unwrap();
        assert!(obstacle(page, &["site"], &[]).is_some());
        assert!(obstacle(page, &["size"], &[]).is_none());
    }
}
