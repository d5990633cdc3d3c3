//! How many runs a second a survey makes, with the `survey` example of the core. For comparison, it also runs a plain
//! Monte Carlo routine.

use super::{Row, core};
use crate::project::Project;
use crate::shell;

/// Runs a second for three workloads, and how much faster the plain routine is than the smallest one.
///
/// # Errors
/// If the example fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let mut command = project.command("cargo");
    command.args(["run", "--quiet", "--release"]);
    command.args(["--package", "replication", "--example", "survey"]);
    let figures = core::figures(&shell::run(command, |_| {}))?;
    let baseline = core::number(&figures["baseline"])?;
    let cores = core::number(&figures["cores"])?;
    let row = |what: &str, per_s: f64| Row::new(what, format!("{per_s:.0}"), "a second");
    let mut rows = vec![row("one write and one read, plain Monte Carlo", baseline)];
    for (workload, what) in [
        ("smallest", "the same, simulated"),
        ("story", "the opening story"),
        ("twelve", "12 replicas, 12 clients, 2 s"),
    ] {
        for (asked, how) in [
            ("staleness", "staleness only"),
            ("all", "all figures"),
            ("all_on_all_cores", &format!("all figures, {cores} cores")),
        ] {
            let per_s = core::number(&figures[workload][asked])?;
            rows.push(row(&format!("{what}: {how}"), per_s));
        }
    }
    let simulated = core::number(&figures["smallest"]["staleness"])?;
    let times = format!("{:.1}", baseline / simulated);
    rows.push(Row::new("plain Monte Carlo is faster", times, "times"));
    Ok(rows)
}
