//! The command's surveys, long runs and fixes. Each ratio compares measurements that were made in turns.

use super::command::{Build, Cores, best, timed};
use super::{Row, core};
use crate::project::Project;
use crate::shell;

const WORKLOADS: &str = "crates/replication/examples/survey";
const EVERYONE: &str = "scenarios/everyone-reads-and-writes.json";
/// A minute of that story, in which the leader crashes.
const CRASH: &str = r#"--set /limits/time_ms=60000 --set /script=[{"at_ms":30000,"crash":"leader"}] --set /preset=postgresql"#;

/// Each figure is the best of this many measurements, because other work on the machine can only make it slower.
const TURNS: usize = 7;
/// The same for runs a second. A shared machine is seldom quiet for long, so these turns are many and short.
const SHORT_TURNS: usize = 60;

/// Runs a second on one core, beside a plain Monte Carlo routine and the earlier build.
///
/// # Errors
/// If a program fails.
pub fn runs(project: &Project) -> Result<Vec<Row>, String> {
    let (now, before) = (Build::installed(project)?, Build::before(project));
    let mut rows = Vec::new();
    for (what, file, runs) in [
        (
            "one write and one read",
            format!("{WORKLOADS}/smallest.json"),
            30_000,
        ),
        (
            "the opening story",
            "scenarios/double-transfer.json".to_owned(),
            3_000,
        ),
        (
            "12 replicas, 12 clients, 2 s",
            format!("{WORKLOADS}/twelve.json"),
            30,
        ),
        (
            "PostgreSQL, 60 s, a crash",
            format!("{EVERYONE} {CRASH}"),
            40,
        ),
    ] {
        let mut ways = vec![
            (&now, Cores::One, " --figures stale_reads"),
            (&now, Cores::One, ""),
            (&now, Cores::All, ""),
        ];
        ways.extend(before.iter().map(|before| (before, Cores::One, "")));
        // In a short turn, starting and printing would weigh too much. So the time for a single seed is taken off.
        let mut measured = Vec::from_iter(ways.into_iter().flat_map(|(build, cores, option)| {
            [runs + 1, 1].map(|end| {
                timed(
                    build,
                    cores,
                    format!("survey {file} --seeds 0..{end}{option}"),
                )
            })
        }));
        let is_smallest = rows.is_empty();
        if is_smallest {
            measured.push(Box::new(|| {
                Ok(f64::from(runs) / monte_carlo_per_s(project)?)
            }));
        }
        let seconds = best(SHORT_TURNS, &measured)?;
        let (pairs, plain_s) = seconds.as_chunks();
        let seconds = Vec::from_iter(pairs.iter().map(|[many, one]| many - one));
        let per_s = |how: &str, seconds: f64| {
            let per_s = format!("{:.0}", f64::from(runs) / seconds);
            Row::new(&format!("{what}: {how}"), per_s, "a second")
        };
        let hows = ["staleness only", "all figures", "all figures, all cores"];
        rows.extend(hows.iter().zip(&seconds).map(|(how, s)| per_s(how, *s)));
        if before.is_some() {
            let what = format!("{what}: all figures, against BEFORE");
            rows.push(ratio(&what, seconds[3] / seconds[1], "times as many"));
        }
        if let [plain_s] = plain_s {
            rows.push(per_s("plain Monte Carlo", *plain_s));
            let what = "staleness only, against plain Monte Carlo";
            rows.push(ratio(what, seconds[0] / plain_s, "times as long"));
        }
    }
    Ok(rows)
}

/// The processor time until four designs are known to ±10 %. A build without `--precision` needs 2,400 seeds of each.
///
/// # Errors
/// If a program fails.
pub fn precision(project: &Project) -> Result<Vec<Row>, String> {
    let others =
        ["on", "any-1", "remote-apply"].map(|it| format!("--also /preset=postgresql-{it}"));
    let survey = format!("survey {EVERYONE} {CRASH} {}", others.join(" "));
    let until = format!("{survey} --figures stale_reads,lost_writes --precision 10%");
    let now_s = Build::installed(project)?
        .time(Cores::All, &until)?
        .processor_s;
    let what = "four PostgreSQL designs to ±10 %";
    let mut rows = vec![Row::new(what, format!("{now_s:.1}"), "s of processor time")];
    if let Some(before) = Build::before(project) {
        let took = before.time(Cores::All, &format!("{survey} --seeds 0..2400"))?;
        let what = "against 2,400 seeds of each with BEFORE";
        rows.push(ratio(what, now_s / took.processor_s, "times as long"));
    }
    Ok(rows)
}

/// What ten times the run costs while hints pile up.
///
/// # Errors
/// If the command fails.
pub fn hints(project: &Project) -> Result<Vec<Row>, String> {
    let now = &Build::installed(project)?;
    let run = |ms| format!("run {WORKLOADS}/hints.json --set /limits/time_ms={ms}");
    let runs = [100_000, 1_000_000].map(run);
    let seconds = best(TURNS, &runs.map(|run| timed(now, Cores::All, run)))?;
    Ok(vec![
        Row::new("hinted handoff, 100 s", format!("{:.2}", seconds[0]), "s"),
        ratio(
            "the same for 1,000 s",
            seconds[1] / seconds[0],
            "times as long",
        ),
    ])
}

/// What more cores give to `fixes`.
///
/// # Errors
/// If the command fails.
pub fn fixes(project: &Project) -> Result<Vec<Row>, String> {
    let now = &Build::installed(project)?;
    let fixes = format!("fixes {EVERYONE} --set /limits/time_ms=30000");
    let seconds = best(
        TURNS,
        &[Cores::One, Cores::All].map(|cores| timed(now, cores, fixes.clone())),
    )?;
    let mut rows = vec![
        Row::new(
            "four clients, 30 s, one core",
            format!("{:.1}", seconds[0]),
            "s",
        ),
        ratio(
            "the same on all cores",
            seconds[0] / seconds[1],
            "times as fast",
        ),
    ];
    if let Some(before) = &Build::before(project) {
        for (what, arguments) in [
            ("four clients, 10 s", "fixes everyone-reads-and-writes"),
            ("four clients", &*fixes),
            ("a stale read", "fixes double-transfer"),
            ("a failover", "fixes leader-crash-async"),
        ] {
            let seconds = best(
                TURNS,
                &[now, before].map(|it| timed(it, Cores::One, arguments.to_owned())),
            )?;
            rows.push(ratio(
                &format!("{what}, against BEFORE"),
                seconds[0] / seconds[1],
                "times as long",
            ));
        }
    }
    Ok(rows)
}

fn monte_carlo_per_s(project: &Project) -> Result<f64, String> {
    let command = core::example(project, "survey");
    core::number(&core::figures(&shell::run(command, |_| {}))?)
}

fn ratio(what: &str, ratio: f64, unit: &'static str) -> Row {
    Row::new(what, format!("{ratio:.2}"), unit)
}
