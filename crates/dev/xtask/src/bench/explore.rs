//! How many states a second the search visits, with the `explore` example of the core. For comparison, Stateright
//! takes the same steps in the same run.

use super::{Row, core};
use crate::project::Project;
use crate::shell;

/// States a second of both, on one core.
///
/// # Errors
/// If the example fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let command = core::example(project, "explore");
    let figures = core::figures(&shell::run(command, |_| {}))?;
    let states = core::number(&figures["states"])?;
    let row = |what: &str, field: &str| -> Result<Row, String> {
        let per_s = core::number(&figures[field])?;
        let what = format!("{what}: {states:.0} states");
        Ok(Row::new(&what, format!("{per_s:.0}"), "a second"))
    };
    Ok(vec![
        row("the search", "search")?,
        row("Stateright", "stateright")?,
    ])
}
