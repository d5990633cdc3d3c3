//! A URL of the playground in place of a file. The web app's own code opens it, so both give the same run.

use std::ffi::OsStr;
use std::path::Path;

use app_logic::links::address::{Address, LinkedMoment, Opened, inactive_parts};
use app_logic::links::visit::open_playground;
use app_logic::store::PageState;
use serde_json::Value as Json;
use text::address::{PLAYGROUND, refusal};

use crate::{run_to_the_end, shown};

/// What a URL names.
pub struct PlaygroundUrl {
    pub address: Address,
    pub opened: Opened,
}

impl PlaygroundUrl {
    /// Opens an argument that is such a URL, its fragment, or that without the `#`. A file of the same name comes first.
    pub fn read(argument: &OsStr) -> Result<Option<Self>, String> {
        let Some(text) = argument.to_str().filter(|_| !Path::new(argument).is_file()) else {
            return Ok(None);
        };
        let url = match text.trim() {
            text if text.split('?').next() == Some(PLAYGROUND) => format!("#{text}"),
            text if is_url(text) => text.to_owned(),
            _ => return Ok(None),
        };
        let (address, opened) =
            open_playground(&url).map_err(|why| format!("{}: {why}", shown(argument)))?;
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
        let empty = PageState::open(scenario.clone(), scenario.seed, "".into());
        let state = self
            .opened
            .edit(playground::OPENING.into())
            .apply(&empty)
            .state;
        state.run.simulate_to_end();
        state
    }

    /// What to say about each part of the URL that is not used, and about a run that is not the one that its maker saw.
    pub fn warnings(&self) -> Vec<String> {
        let has_others = self.address.beside.is_some() || self.address.often.is_some();
        let others = has_others
            .then(|| "beside and often are not used: this is the first run only".to_owned());
        let mut warnings = Vec::from_iter(others);
        let Opened {
            scenario,
            playground,
            at,
            ..
        } = &self.opened;
        warnings.extend_from_slice(&self.opened.warnings);
        let mut run = run_to_the_end(scenario, scenario.seed);
        warnings.extend(
            playground
                .iter()
                .flat_map(|value| inactive_parts(&self.address, value, run.as_ref())),
        );
        if let Some(made) = self.address.made {
            run.seek(match at {
                Some(LinkedMoment::Time(at)) => *at,
                _ => playground::start_of(scenario),
            });
            let difference = made.differs(&run.records()[..run.happened()]);
            warnings.extend(
                difference.map(|change| refusal("made", &made.to_string(), change.message())),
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
