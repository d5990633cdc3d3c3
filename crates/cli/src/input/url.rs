//! Opens a playground URL that is given in place of a file. The web app's own code does it, so both give the same run.
//!
//! The *playground* is the web app's first screen, which generates a scenario from a mode and sliders.

use std::ffi::OsStr;
use std::path::Path;

use app_logic::links::address::{Address, LinkedMoment, OpenedLink, inactive_parts};
use app_logic::links::visit::open_playground;
use app_logic::store::PageState;
use serde_json::Value as Json;
use text::address::{PLAYGROUND, param_error};

use crate::{display_name, run_to_end};

/// A parsed URL, and the scenario that it opens.
pub struct PlaygroundUrl {
    pub address: Address,
    pub opened: OpenedLink,
}

impl PlaygroundUrl {
    /// Opens such a URL or its fragment, with or without the `#`. A file of the same name takes precedence.
    pub fn read(argument: &OsStr) -> Result<Option<Self>, String> {
        let url = match argument.to_str().unwrap_or_default().trim() {
            _ if Path::new(argument).is_file() => return Ok(None),
            text if text.split('?').next() == Some(PLAYGROUND) => format!("#{text}"),
            text if is_url(text) => text.to_owned(),
            _ => return Ok(None),
        };
        let (address, opened) =
            open_playground(&url).map_err(|why| format!("{}: {why}", display_name(argument)))?;
        Ok(Some(PlaygroundUrl { address, opened }))
    }

    /// Rejects `--set` and `--seed`. The playground makes its scenario from the settings and the seed, so only the URL can change them.
    pub fn reject_overrides(changes: &[(String, Json)], seed: Option<u64>) -> Result<(), String> {
        if changes.is_empty() && seed.is_none() {
            return Ok(());
        }
        Err("--set and --seed are not allowed with a URL: write set=POINTER:VALUE or seed=S into it".to_owned())
    }

    /// The state of the web app, with the cursor at the end of the run.
    pub fn state(&self) -> PageState {
        let scenario = &self.opened.scenario;
        // The web app opens a link as an edit of its state. `OPENING` stands in for a source text, which a playground lacks.
        let empty = PageState::open(scenario.clone(), scenario.seed, "".into());
        let edit = self.opened.edit(playground::OPENING.into());
        let state = edit.apply(&empty).state;
        state.run.simulate_to_end();
        state
    }

    /// A warning for each part of the URL that is not used, and for a run that differs from the one that its author saw.
    pub fn warnings(&self) -> Vec<String> {
        // The parameters `beside` and `often` describe further runs to compare with.
        let has_other_runs =
            self.address.second_run_changes.is_some() || self.address.compared_designs.is_some();
        let other_runs = has_other_runs
            .then(|| "beside and often are not used: this is the first run only".to_owned());
        let mut warnings = Vec::from_iter(other_runs);
        let OpenedLink {
            scenario,
            playground,
            at,
            ..
        } = &self.opened;
        warnings.extend_from_slice(&self.opened.warnings);
        let mut run = run_to_end(scenario, scenario.seed);
        warnings.extend(
            playground
                .iter()
                .flat_map(|playground| inactive_parts(&self.address, playground, run.as_ref())),
        );
        // The parameter `made` has a hash of the trace up to the link's moment, as its author saw it.
        if let Some(made) = self.address.fingerprint {
            run.seek(match at {
                Some(LinkedMoment::Time(at)) => *at,
                _ => playground::playback_start(scenario),
            });
            let difference = made.differs(&run.records()[..run.happened()]);
            warnings.extend(
                difference.map(|change| param_error("made", &made.to_string(), change.message())),
            );
        }
        warnings
    }
}

/// Whether a text is a URL or its fragment. Browsers show URLs without their scheme, as `localhost:8080/#playground`.
fn is_url(text: &str) -> bool {
    let has_parameters = text
        .split_once(['?', '#'])
        .is_some_and(|(site, _)| site.ends_with('/') || site.ends_with(".html"));
    text.starts_with('#') || text.contains("://") || text.contains("#playground") || has_parameters
}
