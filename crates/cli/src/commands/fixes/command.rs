//! `replicascope fixes`: reads the scenario, and chooses between short advice and the whole report.
//!
//! A *promise* is a consistency guarantee, and a *fix* is a change of settings that keeps it.

use replication::fixes::RealSystem;

use super::{Fixes, advise};
use crate::arguments::formats::ReportFormat;
use crate::arguments::{FixesArguments, SeedChoice};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::{self, Audience, Text};
use crate::{Outcome, display_name, json_line, warn};

/// Tries the known fixes for the promises that a run breaks. The command succeeds even if no fix helps.
pub fn fixes(arguments: &FixesArguments, audience: Audience) -> Result<Outcome, String> {
    let source = load(&arguments.file)?;
    let scenario = source.with_changes(&arguments.changes, arguments.seed)?;
    let seed = arguments.seed.unwrap_or(scenario.seed);
    let (file, seeds) = (display_name(&arguments.file), SeedChoice::One(seed));
    source.warn(&file, &scenario, &seeds);
    // Warns about each `--set` that changes nothing. This command has no `--also`, hence the empty list.
    let warnings = no_effect::warnings(&source.scenario, &arguments.changes, &[], &seeds);
    warn(&file, warnings);
    // Makes the scenario's texts safe to print.
    let scenario = audience.prepare(scenario)?;
    let system = RealSystem::of(&scenario);
    if arguments.output.format == ReportFormat::Text && !arguments.all {
        // Standard output gets each part of the advice at once. For a file, the parts are collected.
        let mut buffered = Text::default();
        let mut emit = |text: Text| match arguments.output.file() {
            Some(_) => {
                buffered.append(text);
                Ok(())
            }
            None => output::print(&text, audience),
        };
        // If no promise is broken, there is no advice, and the whole report follows.
        let has_advised = advise(&scenario, &system, seed, arguments.promise, &mut emit)?;
        if has_advised {
            return Ok(Outcome::ok(buffered));
        }
    }
    let fixes = Fixes::of(&scenario, &system, seed, arguments.promise);
    Ok(Outcome::ok(match arguments.output.format {
        ReportFormat::Text => fixes.text(arguments.all),
        ReportFormat::Json => json_line(&fixes).into(),
    }))
}
