//! `replicascope fixes`: reads the scenario, and chooses between short advice and the whole report.

use replication::fixes::RealSystem;

use super::{Fixes, advise};
use crate::arguments::formats::ReportFormat;
use crate::arguments::{FixesArguments, SeedChoice};
use crate::input::no_effect;
use crate::input::source::load;
use crate::output::{self, Audience, Text};
use crate::{Outcome, json, shown, warn_of};

/// Tries the known fixes for the promises that a run breaks. The command succeeds even if no fix helps.
pub fn fixes(arguments: &FixesArguments, audience: Audience) -> Result<Outcome, String> {
    let source = load(&arguments.file)?;
    let loaded = &source.scenario;
    let scenario = source.changed(&arguments.changes, arguments.seed)?;
    let seed = arguments.seed.unwrap_or(scenario.seed);
    source.warn(&shown(&arguments.file), &scenario, &SeedChoice::One(seed));
    let idle = no_effect::of_changes(loaded, &arguments.changes, &[], &SeedChoice::One(seed));
    warn_of(&shown(&arguments.file), idle);
    let scenario = audience.scenario(scenario)?;
    let system = RealSystem::of(&scenario);
    if arguments.output.format == ReportFormat::Text && !arguments.all {
        // The standard output gets each fix as soon as it holds.
        let mut kept = Text::default();
        let mut say = |text: Text| match arguments.output.file() {
            Some(_) => {
                kept.append(text);
                Ok(())
            }
            None => output::print(&text, audience),
        };
        if advise(&scenario, &system, seed, arguments.promise, &mut say)? {
            return Ok(Outcome::fine(kept));
        }
    }
    let fixes = Fixes::of(&scenario, &system, seed, arguments.promise);
    Ok(Outcome::fine(match arguments.output.format {
        ReportFormat::Text => fixes.text(arguments.all),
        ReportFormat::Json => json(&fixes).into(),
    }))
}
