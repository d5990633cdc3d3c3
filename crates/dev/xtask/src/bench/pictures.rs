//! How long the command takes for a moving picture.

use super::Row;
use super::command::{Build, Cores};
use crate::project::Project;
use crate::site;

/// The story whose GIF takes longest.
///
/// # Errors
/// If the command can't be built, or fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let build = Build::installed(project)?;
    let mut times = Vec::new();
    for file in site::files_of(&project.root().join("scenarios"))? {
        let story = file.trim_end_matches(".json").to_owned();
        let took = build.time(Cores::All, &format!("picture {story} -o target/bench.gif"))?;
        times.push((took.processor_s, story));
    }
    let slowest = times.iter().max_by(|one, other| one.0.total_cmp(&other.0));
    let (took_s, story) = slowest.ok_or("there is no story in scenarios/")?;
    let what = format!("the slowest GIF: {story}");
    Ok(vec![Row::new(&what, format!("{took_s:.1}"), "s")])
}
