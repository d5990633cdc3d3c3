//! Loads a scenario from a file (JSON or the text form), a built-in story or a playground URL, and warns about likely mistakes.
//!
//! The *text form* is a line-based language for scenarios, whose lines also state what should happen. `Truth` says how much of
//! that the run confirms. A *preset* is the settings of a real system, and has numbered *editions*.

use std::ffi::OsStr;
use std::path::Path;

use replication::primitives::time::SimTime;
use replication::scenario::limits::FILE_BYTES;
use replication::scenario::presets::NEWEST_EDITION;
use replication::scenario::{Scenario, ScenarioError};
use replication::warning::{self, Warning};
use serde_json::Value as Json;
use text::file::DecodeError;
use text_form::{Compiled, Diagnostic, Truth};

use crate::arguments::SeedChoice;
use crate::input::stories::{self, EntryKind};
use crate::input::url::PlaygroundUrl;
use crate::input::{excerpt, no_effect};
use crate::{apply_changes, display_name, warn};

/// A loaded scenario, with its source text.
pub struct ScenarioFile {
    pub scenario: Scenario,
    pub text: String,
    /// The compiler's output, if the source is in the text form.
    compiled: Option<Compiled>,
    /// The older edition of its preset that the scenario runs with, if the newest one rejects it.
    pub older_preset: Option<String>,
    /// The URL fragment, if the scenario comes from the playground.
    pub fragment: Option<String>,
}

impl ScenarioFile {
    /// Returns the scenario with the changes of `--set`. `seed` is the value of `--seed`, which the caller applies.
    pub fn with_changes(
        &self,
        changes: &[(String, Json)],
        seed: Option<u64>,
    ) -> Result<Scenario, String> {
        if self.fragment.is_some() {
            PlaygroundUrl::reject_overrides(changes, seed)?;
        }
        apply_changes(&self.scenario, changes)
    }

    /// A summary of how the text form was understood.
    pub fn summary(&self) -> Option<&str> {
        Some(&self.compiled.as_ref()?.summary)
    }

    /// An error if the run contradicts an event of the text form. An unmet `expect` is part of the scenario, and is checked there.
    pub fn false_event(&self) -> Option<String> {
        let compiled = self.compiled.as_ref()?;
        let line = compiled.unmet.as_ref()?.line;
        (compiled.truth == Truth::FalseEvent).then(|| format!("line {line} is false"))
    }

    /// The line of the text form that the run contradicts, if any.
    fn false_line(&self) -> Option<LoadError> {
        self.compiled
            .as_ref()?
            .unmet
            .clone()
            .map(LoadError::TextForm)
    }

    /// The time that a picture shows, if the source is in the text form.
    pub fn picture_time(&self) -> Option<SimTime> {
        self.compiled.as_ref().map(|compiled| compiled.picture_at)
    }

    /// Prints and returns the warnings about `scenario`, which options may have changed. Call it before the slow runs.
    pub fn warn(&self, file: &str, scenario: &Scenario, seeds: &SeedChoice) -> Vec<Warning> {
        if self.fragment.is_some() {
            // The warnings are for the author of a file, and a playground URL has none.
            return Vec::new();
        }
        let events_max = u32::MAX;
        let warnings =
            warning::for_scenario(scenario, no_effect::seed_range(scenario, seeds), events_max);
        // Warnings quote the source's lines only if `--set` has changed nothing but the seed.
        let seedless =
            |scenario: &Scenario| scenario.with("/seed", 0.into()).map(|new| new.document);
        if let Some(compiled) = &self.compiled
            && seedless(scenario) == seedless(&self.scenario)
        {
            let located = |warning: &Diagnostic| excerpt::in_text_form(warning, &self.text);
            warn(file, compiled.warnings(&warnings).iter().map(located));
        } else {
            warn(file, warnings.iter().map(ToString::to_string));
        }
        warnings
    }
}

/// Reads a scenario from a file, a story or a URL of the playground.
pub fn load(file: &OsStr) -> Result<ScenarioFile, String> {
    let Some(url) = PlaygroundUrl::read(file)? else {
        return load_file(file);
    };
    warn(&display_name(file), url.warnings());
    let scenario = Scenario::clone(&url.opened.scenario);
    Ok(ScenarioFile {
        text: scenario.to_text() + "\n",
        scenario,
        compiled: None,
        older_preset: None,
        fragment: Some(url.address.to_string()),
    })
}

/// Loads a file or a built-in story. It reads no more bytes than a scenario may have.
fn load_file(file: &OsStr) -> Result<ScenarioFile, String> {
    let bytes = stories::read(file, EntryKind::Scenario, FILE_BYTES)?;
    let in_file = |why: String| format!("{}: {why}", display_name(file));
    let text = match text::file::to_text(&bytes) {
        // Such a file was not read to its end, so its last character may be cut.
        Ok(_) | Err(DecodeError::Encoding { .. }) if bytes.len() > FILE_BYTES => Err(format!(
            "the file is larger than {FILE_BYTES} bytes: a scenario has at most that many, and {} in the text form",
            text_form::BYTES_MAX
        )),
        Ok(text) if text.trim().is_empty() => Err(
            "the file is empty. For a scenario to begin with, run: replicascope stories".to_owned(),
        ),
        text => text.map_err(|why| why.message("a scenario is plain text")),
    };
    let text = text.map_err(in_file)?;
    let is_text_form = is_in_text_form(file, &text);
    if is_text_form {
        // These come before an error, since they may be its cause.
        let located = |warning: &Diagnostic| excerpt::in_text_form(warning, &text);
        warn(
            &display_name(file),
            text_form::lint(&text).iter().map(located),
        );
    }
    // If the newest edition of its preset rejects the scenario, an older edition may still open it.
    let newest = parse(&text, is_text_form);
    let newest_error = match &newest {
        Ok((source, _)) => source.false_line(),
        Err(error) => Some(error.clone()),
    };
    let parse_older = |edition| {
        let text = text_form::with_edition(&text, edition)?;
        if edition >= NEWEST_EDITION {
            return None;
        }
        let (mut source, truth) = parse(&text, is_text_form).ok()?;
        source.older_preset = text_form::preset_of(&text);
        Some((source, truth))
    };
    let good_enough = Truth::FalseVerdict;
    let source = text_form::best_edition(&text, newest, good_enough, parse_older)
        .map_err(|error| in_file(error.describe(&text)))?;
    if let Some((preset, newest_error)) = source.older_preset.as_ref().zip(newest_error) {
        let why = newest_error.describe(&text);
        warn(
            &display_name(file),
            [format!(
                "this runs with {preset}, an older edition of its preset. To keep that, write {preset} in the file. The newest edition rejects it: {why}"
            )],
        );
    }
    let warning = if is_text_form {
        source
            .false_line()
            .map(|error| error.describe(&source.text))
    } else {
        warning::for_text(&text).map(|warning| warning.to_string())
    };
    warn(&display_name(file), warning);
    Ok(source)
}

#[derive(Clone)]
enum LoadError {
    TextForm(Diagnostic),
    Json(ScenarioError),
}

impl LoadError {
    /// Formats the error with an excerpt, and with an edit that makes a false line true. The search for that edit takes time.
    fn describe(self, text: &str) -> String {
        match self {
            LoadError::Json(error) => excerpt::located(&error, text),
            LoadError::TextForm(mut error) => {
                if let Some(suggestion) = text_form::suggest(text) {
                    let full_stop = if error.message.ends_with(['.', '?']) {
                        ""
                    } else {
                        "."
                    };
                    error.message += &format!("{full_stop} {suggestion}");
                }
                excerpt::in_text_form(&error, text)
            }
        }
    }
}

fn parse(text: &str, is_text_form: bool) -> Result<(ScenarioFile, Truth), LoadError> {
    let (scenario, compiled) = if is_text_form {
        let compiled = text_form::read_playable(text).map_err(LoadError::TextForm)?;
        (compiled.scenario.clone(), Some(compiled))
    } else {
        let scenario = Scenario::from_lenient(text.as_bytes()).map_err(LoadError::Json)?;
        (scenario, None)
    };
    let truth = compiled
        .as_ref()
        .map_or(Truth::True, |compiled| compiled.truth);
    let source = ScenarioFile {
        scenario,
        text: text.to_owned(),
        compiled,
        older_preset: None,
        fragment: None,
    };
    Ok((source, truth))
}

/// Whether to parse a text as the text form. If it begins with a mistake, the extension or a line that names replicas decides.
fn is_in_text_form(file: &OsStr, text: &str) -> bool {
    let extension = Path::new(file).extension().unwrap_or_default();
    let names_replicas = |line: &str| {
        let first = line.split_whitespace().next();
        matches!(first, Some("leader" | "leaders" | "leaderless" | "chain"))
    };
    let has_hint =
        || extension.eq_ignore_ascii_case(text_form::EXTENSION) || text.lines().any(names_replicas);
    text_form::is_text_form(text) || (!begins_as_json(text) && has_hint())
}

/// Whether a brace comes first, after any comments.
fn begins_as_json(mut text: &str) -> bool {
    loop {
        text = text.trim_start();
        let end = match text.get(..2) {
            Some("//") => "\n",
            Some("/*") => "*/",
            _ => return text.starts_with('{'),
        };
        text = text[2..].split_once(end).unwrap_or_default().1;
    }
}
