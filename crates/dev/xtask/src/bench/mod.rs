//! `cargo xtask bench`: all measurements in one table.
//!
//! Each file measures one group of rows. For a new group, add a file, and its function to `NATIVE` or `OF_THE_SITE`.

mod command;
mod core;
mod explore;
mod histories;
mod large_files;
mod page;
mod pictures;
mod playground;
mod puzzles;
mod size;
mod survey;
mod typing;

use std::process::ExitCode;

use crate::project::Project;
use crate::site::dist;
use crate::{install, tools};

/// One figure.
pub struct Row {
    /// What was measured.
    pub what: String,
    /// The figure, or why there is none.
    pub value: String,
    /// Its unit.
    pub unit: &'static str,
}

impl Row {
    /// A figure.
    pub fn new(what: &str, value: impl ToString, unit: &'static str) -> Self {
        Self {
            what: what.to_owned(),
            value: value.to_string(),
            unit,
        }
    }

    /// A figure that is missing, with the reason.
    pub fn none(what: &str, why: &str) -> Self {
        Self::new(what, format!("({why})"), "")
    }
}

type Measure = fn(&Project) -> Result<Vec<Row>, String>;

/// The groups that need no site, in the table's order.
const NATIVE: &[(&str, Measure)] = &[
    ("surveys: runs", survey::runs),
    ("surveys: precision", survey::precision),
    ("long runs", survey::hints),
    ("fixes", survey::fixes),
    ("searches", explore::rows),
    ("histories", histories::rows),
    ("pictures", pictures::rows),
];

/// The groups that need the site and a browser.
const OF_THE_SITE: &[(&str, Measure)] = &[
    ("the core", core::rows),
    ("the site", size::rows),
    ("the page", page::rows),
    ("the playground: sliders", playground::sliders),
    ("the playground: drags", playground::slow_drags),
    ("the playground: traffic", playground::traffic),
    ("the playground: an hour", playground::hour),
    ("the editor: typing", typing::rows),
    ("puzzles", puzzles::rows),
    ("the largest files", large_files::rows),
];

/// Measures, and prints the table. With words in `only`, it measures the groups that have one in their name.
///
/// # Errors
/// If the site can't be built or something is missing.
pub fn bench(project: &Project, only: &[String]) -> Result<ExitCode, String> {
    let groups = || NATIVE.iter().chain(OF_THE_SITE);
    let names = || groups().map(|(name, _)| *name);
    if let Some(word) = only
        .iter()
        .find(|word| !names().any(|name| name.contains(*word)))
    {
        let names = names().collect::<Vec<_>>().join("; ");
        return Err(format!(
            "--only {word}: no group has this word. The groups: {names}"
        ));
    }
    let is_asked = |name: &str| only.is_empty() || only.iter().any(|word| name.contains(word));
    if OF_THE_SITE.iter().any(|(name, _)| is_asked(name)) {
        install::require(project, &[&tools::CHROMIUM])?;
        dist::build(project)?;
    }
    let mut code = ExitCode::SUCCESS;
    for (group, measure) in groups().filter(|(name, _)| is_asked(name)) {
        println!("\n{group}");
        match measure(project) {
            Ok(rows) => rows.iter().for_each(|row| {
                println!("  {:<58} {:>16} {}", row.what, row.value, row.unit);
            }),
            Err(why) => {
                println!("  {why}");
                code = ExitCode::FAILURE;
            }
        }
    }
    Ok(code)
}
