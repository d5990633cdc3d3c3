//! Times the command as `cargo install` builds it, and another build of it.

use std::env;
use std::path::PathBuf;
use std::process::Command;
use std::time::Instant;

use crate::project::Project;
use crate::shell;

/// A build of the command.
pub struct Build<'a> {
    project: &'a Project,
    program: PathBuf,
}

/// How many cores a command gets.
#[derive(Clone, Copy)]
pub enum Cores {
    /// One. This needs `taskset`.
    One,
    /// All.
    All,
}

/// How long a command took.
#[derive(Clone, Copy)]
pub struct Took {
    /// On all cores together, in seconds.
    pub processor_s: f64,
    /// By the clock on the wall, in seconds.
    pub wall_s: f64,
}

impl<'a> Build<'a> {
    /// Builds what users get.
    pub fn installed(project: &'a Project) -> Result<Self, String> {
        let mut cargo = project.command("cargo");
        cargo.args(["build", "--quiet", "--release", "--package", "replicascope"]);
        let finished = shell::run(cargo, |_| {});
        let program = project.built("release", "replicascope");
        let build = finished.ok.then_some(Build { project, program });
        build.ok_or(finished.output)
    }

    /// The build that the variable `BEFORE` names, if it is set.
    pub fn before(project: &'a Project) -> Option<Self> {
        let program = env::var_os("BEFORE")?.into();
        Some(Build { project, program })
    }

    /// What it prints with these arguments, which are as for [`Build::time`].
    pub fn output(&self, arguments: &str) -> Result<String, String> {
        let mut command = Command::new(&self.program);
        command.current_dir(self.project.root());
        command.args(arguments.split(' '));
        let finished = shell::run(command, |_| {});
        if finished.ok {
            Ok(finished.output)
        } else {
            Err(format!("{arguments}: {}", finished.output))
        }
    }

    /// Runs it with these arguments, which have spaces between them and none within.
    pub fn time(&self, cores: Cores, arguments: &str) -> Result<Took, String> {
        let mut command = self.project.command("sh");
        command.args(["-c", r#""$@" > /dev/null && times"#, "sh"]);
        if let Cores::One = cores {
            command.args(["taskset", "--cpu-list", "0"]);
        }
        command.arg(&self.program).args(arguments.split(' '));
        let began = Instant::now();
        let finished = shell::run(command, |_| {});
        let wall_s = began.elapsed().as_secs_f64();
        let processor_s = children_s(&finished.output).filter(|_| finished.ok);
        let took = processor_s.map(|processor_s| Took {
            processor_s,
            wall_s,
        });
        took.ok_or_else(|| format!("{arguments}: {}", finished.output))
    }
}

/// A measurement, in seconds.
pub type Seconds<'a> = Box<dyn Fn() -> Result<f64, String> + 'a>;

/// By the clock on the wall. The shell counts processor time only in steps of 10 ms.
pub fn timed<'a>(build: &'a Build<'_>, cores: Cores, arguments: String) -> Seconds<'a> {
    Box::new(move || Ok(build.time(cores, &arguments)?.wall_s))
}

/// The shortest time of each. They take turns.
pub fn best(turns: usize, measured: &[Seconds<'_>]) -> Result<Vec<f64>, String> {
    let mut best = vec![f64::INFINITY; measured.len()];
    for _ in 0..turns {
        for (best, measure) in best.iter_mut().zip(measured) {
            *best = best.min(measure()?);
        }
    }
    Ok(best)
}

/// The processor time in what the shell's `times` prints last: "0m1.25s 0m0.02s".
fn children_s(output: &str) -> Option<f64> {
    let times = output.lines().last()?.split(' ').map(|time| {
        let (minutes, seconds) = time.strip_suffix('s')?.split_once('m')?;
        let seconds: f64 = seconds.replace(',', ".").parse().ok()?;
        Some(minutes.parse::<f64>().ok()? * 60.0 + seconds)
    });
    times.sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processor_time_is_that_of_the_command_and_of_the_system_for_it() {
        let output = "a warning\n0m0.00s 0m0.00s\n1m2.250000s 0m0,500s\n";
        assert_eq!(children_s(output), Some(62.75));
        assert_eq!(children_s("sh: 1: taskset: not found\n"), None);
    }
}
