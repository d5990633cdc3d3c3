//! How long the command takes to judge histories. The examples of the crate `history` make these, and run the other checkers.

use std::fs;
use std::process::Command;

use serde_json::Value;

use super::command::{Build, Cores};
use super::{Row, core};
use crate::project::Project;
use crate::shell;

/// Where the histories are, from the root.
const FOLDER: &str = "target/histories";
/// How many histories of each kind are like those of Jepsen, and how many operations they have.
const LIKE_JEPSEN: (u32, u32) = (20, 100);
/// Of so many runs of a quick command, the fastest counts.
const RUNS: usize = 3;
/// How many histories are checked in one call.
const MANY: u32 = 100;

/// Rows for hard histories, for many small ones, for the growth of the time, and for very long histories.
///
/// # Errors
/// If a program can't be built, or fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let build = Build::installed(project)?;
    let mut cargo = project.command("cargo");
    cargo.args([
        "build",
        "--quiet",
        "--release",
        "--package",
        "history",
        "--examples",
    ]);
    let finished = shell::run(cargo, |_| {});
    finished.ok.then_some(()).ok_or(finished.output)?;
    let folder = project.root().join(FOLDER);
    fs::create_dir_all(&folder).map_err(|error| format!("{FOLDER}: {error}"))?;
    let groups = [hard, many, growth, longest].map(|rows| rows(project, &build));
    fs::remove_dir_all(folder).map_err(|error| format!("{FOLDER}: {error}"))?;
    let groups: Result<Vec<_>, _> = groups.into_iter().collect();
    Ok(groups?.into_iter().flatten().collect())
}

/// Rows for histories like those of Jepsen, against other checkers and against an earlier build.
fn hard(project: &Project, build: &Build) -> Result<Vec<Row>, String> {
    let (count, operations) = LIKE_JEPSEN;
    let (mut rows, mut files) = (Vec::new(), Vec::new());
    let mut others = [
        ("todc-utils", "todc", 0.0),
        ("Stateright", "stateright", 0.0),
    ];
    for kind in ["fresh", "stale"] {
        let made =
            (0..count).map(|seed| made(project, &format!("jepsen {kind} {operations} {seed}")));
        let of_kind = made.collect::<Result<Vec<_>, _>>()?;
        let figures = figures(project, &format!("others {}", of_kind.join(" ")))?;
        let (ours, broken) = (core::number(&figures["ours"]["ms"])?, &figures["broken"]);
        let what = format!("{count} like Jepsen's, {kind} reads, {broken} broken: linearizable");
        rows.push(Row::new(&what, format!("{ours:.2}"), "ms, search alone"));
        for (name, field, total) in &mut others {
            let (ms, stopped) = (
                core::number(&figures[*field]["ms"])?,
                &figures[*field]["stopped"],
            );
            rows.push(ratio(&format!("{name}, stopped in {stopped}"), ms / ours));
            *total += ms;
        }
        files.extend(of_kind);
    }
    let all_ms = |build: &Build, runs: usize, option: &str| -> Result<f64, String> {
        let each = files
            .iter()
            .map(|file| ms(build, Cores::All, runs, &format!("{file}{option}")));
        each.sum()
    };
    let alone = all_ms(build, RUNS, " --promise linearizable")?;
    let what = format!("all {}, a command for each", files.len());
    rows.push(Row::new(
        &format!("{what}: linearizable"),
        format!("{alone:.0}"),
        "ms",
    ));
    rows.extend(others.map(|(name, _, ms)| ratio(&format!("{name}, search alone"), ms / alone)));
    let all = all_ms(build, 1, "")?;
    rows.push(Row::new(
        &format!("{what}: all verdicts"),
        format!("{all:.0}"),
        "ms",
    ));
    if let Some(before) = Build::before(project) {
        rows.push(ratio("before", all_ms(&before, 1, "")? / all));
    }
    Ok(rows)
}

/// Rows for many small histories in one call, against a call for each.
fn many(project: &Project, build: &Build) -> Result<Vec<Row>, String> {
    let (_, operations) = LIKE_JEPSEN;
    let files = (0..MANY).map(|seed| made(project, &format!("jepsen fresh {operations} {seed}")));
    let files = files.collect::<Result<Vec<_>, _>>()?;
    let mut rows = Vec::new();
    for (what, option) in [
        ("linearizable", " --promise linearizable"),
        ("all verdicts", ""),
    ] {
        let time = |files: &str| ms(build, Cores::All, RUNS, &format!("{files}{option}"));
        let apart: f64 = files.iter().map(|file| time(file)).sum::<Result<_, _>>()?;
        let together = time(&files.join(" "))?;
        let what = format!("{MANY} like Jepsen's, a command for each: {what}");
        rows.push(Row::new(&what, format!("{apart:.0}"), "ms"));
        let share = format!("{:.2}", together / apart);
        rows.push(Row::new("  in one command", share, "times as long"));
    }
    Ok(rows)
}

/// Rows for ten times the history, with all verdicts.
fn growth(project: &Project, build: &Build) -> Result<Vec<Row>, String> {
    let mut rows = Vec::new();
    for (what, example, operations) in [
        (
            "1,000 sessions, one stale read",
            "large crowd {} 1 1 write",
            3_000,
        ),
        (
            "1,000 sessions, one stale read",
            "large crowd {} 1 1 write",
            30_000,
        ),
        (
            "200 sessions, 1 % stale reads",
            "large pool {} 50 1 write",
            10_000,
        ),
        (
            "200 sessions, 10 % stale reads",
            "large pool {} 50 10 write",
            10_000,
        ),
        ("like Jepsen's, fresh reads", "jepsen fresh {} 0", 3_000),
        ("like Jepsen's, stale reads", "jepsen stale {} 0", 3_000),
    ] {
        let [short, long] = [operations, 10 * operations].map(|operations| {
            let file = made(project, &example.replace("{}", &operations.to_string()))?;
            Ok::<_, String>((ms(build, Cores::One, RUNS, &file)?, verdicts(build, &file)?))
        });
        let ((short, short_verdicts), (long, long_verdicts)) = (short?, long?);
        let what = format!("{what}: {operations} operations");
        rows.push(Row::new(&what, format!("{short:.0}"), "ms"));
        rows.push(ratio("ten times as many", long / short));
        rows.push(Row::new("  verdicts", short_verdicts, ""));
        rows.push(Row::new(
            "  verdicts of ten times as many",
            long_verdicts,
            "",
        ));
    }
    Ok(rows)
}

/// The verdicts on a history, in the order of a report: "no yes unknown".
fn verdicts(build: &Build, file: &str) -> Result<String, String> {
    let report = build.output(&format!("history {file}"))?;
    let headings = report.lines().filter(|line| !line.starts_with(' '));
    let words = headings.filter_map(|line| line.split(": ").nth(1)?.split(' ').next());
    let verdicts = words.filter(|word| ["yes", "no", "unknown"].contains(word));
    Ok(Vec::from_iter(verdicts).join(" "))
}

/// Rows for a million operations. The example judges them too, because it can tell its memory.
fn longest(project: &Project, build: &Build) -> Result<Vec<Row>, String> {
    let mut rows = Vec::new();
    for (what, kind, keys, faults) in [
        ("1 register, one fault", "register", 1, 1),
        ("100 registers, many faults", "register", 100, 1_000),
        ("1 lock, one fault", "lock", 1, 1),
        ("100 locks, many faults", "lock", 100, 1_000),
    ] {
        let example = format!("large {kind} 1000000 {keys} {faults}");
        let seconds = ms(
            build,
            Cores::All,
            1,
            &made(project, &format!("{example} write"))?,
        )? / 1e3;
        let value = format!(
            "{seconds:.1} s, {}",
            figures(project, &example)?["peak_mib"]
        );
        rows.push(Row::new(
            &format!("1000000 operations, {what}"),
            value,
            "MiB",
        ));
    }
    Ok(rows)
}

/// A row that compares with the last time above it.
fn ratio(what: &str, times: f64) -> Row {
    Row::new(&format!("  {what}"), format!("{times:.1}"), "times as long")
}

/// How long `history` takes with these arguments, in milliseconds.
fn ms(build: &Build, cores: Cores, runs: usize, arguments: &str) -> Result<f64, String> {
    (0..runs).try_fold(f64::INFINITY, |fastest, _| {
        let took = build.time(cores, &format!("history {arguments}"))?;
        Ok(fastest.min(took.wall_s * 1e3))
    })
}

/// Saves the history that an example prints. Returns its file.
fn made(project: &Project, words: &str) -> Result<String, String> {
    let finished = example(project, words);
    if !finished.ok {
        return Err(finished.output);
    }
    let file = format!("{FOLDER}/{}.jsonl", words.replace(' ', "-"));
    let written = fs::write(project.root().join(&file), finished.output);
    written.map_err(|error| format!("{file}: {error}"))?;
    Ok(file)
}

fn figures(project: &Project, words: &str) -> Result<Value, String> {
    core::figures(&example(project, words))
}

/// Runs an example. The words are its name and its arguments.
fn example(project: &Project, words: &str) -> shell::Finished {
    let (name, arguments) = words.split_once(' ').unwrap_or((words, ""));
    let mut command = Command::new(project.built("release/examples", name));
    command
        .current_dir(project.root())
        .args(arguments.split(' '));
    shell::run(command, |_| {})
}
