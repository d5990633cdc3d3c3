//! How long the command takes for a moving picture.

use super::Row;
use super::command::{Build, Cores, Seconds, best};
use crate::project::Project;
use crate::site;

/// Of so many turns, the fastest counts.
const TURNS: usize = 5;

/// The story whose GIF takes longest, and the CPU time of some GIFs against an earlier build.
///
/// # Errors
/// If the command can't be built, or fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let (build, before) = (Build::installed(project)?, Build::before(project));
    let mut times = Vec::new();
    for file in site::files_of(&project.root().join("scenarios"))? {
        let story = file.trim_end_matches(".json").to_owned();
        times.push((gif(&build, &story)()?, story));
    }
    let slowest = times.iter().max_by(|one, other| one.0.total_cmp(&other.0));
    let (took_s, story) = slowest.ok_or("there is no story in scenarios/")?;
    let what = format!("the slowest GIF: {story}");
    let mut rows = vec![Row::new(&what, format!("{took_s:.1}"), "s")];
    for source in ["playground?whatif=live", "split-brain", story] {
        let builds = [&build].into_iter().chain(&before);
        let seconds = best(
            TURNS,
            &Vec::from_iter(builds.map(|build| gif(build, source))),
        )?;
        rows.push(Row::new(source, format!("{:.2}", seconds[0]), "s"));
        if let [now, before] = seconds[..] {
            let ratio = format!("{:.2}", now / before);
            rows.push(Row::new("  against BEFORE", ratio, "times as long"));
        }
    }
    Ok(rows)
}

/// Measures the CPU time for the GIF of a story or a URL.
fn gif<'a>(build: &'a Build<'_>, source: &str) -> Seconds<'a> {
    let arguments = format!("picture {source} -o target/bench.gif");
    Box::new(move || Ok(build.time(Cores::All, &arguments)?.processor_s))
}
