//! A scenario's file, in JSON or in the text form, or a URL of the playground in its place, and what may be wrong with it.

use std::ffi::OsStr;
use std::path::Path;

use replication::primitives::time::SimTime;
use replication::scenario::limits::FILE_BYTES;
use replication::scenario::presets::NEWEST_EDITION;
use replication::scenario::{Scenario, ScenarioError};
use replication::warning::{self, Warning};
use serde_json::Value as Json;
use text::file::Unreadable;
use text_form::{Compiled, Diagnostic, Truth};

use crate::arguments::SeedChoice;
use crate::input::stories::{self, EntryKind};
use crate::input::url::PlaygroundUrl;
use crate::input::{excerpt, no_effect};
use crate::{changed, shown, warn_of};

/// What a file holds.
pub struct ScenarioFile {
    pub scenario: Scenario,
    pub text: String,
    /// If it is in the text form.
    figure: Option<Compiled>,
    /// The older edition of its preset that it runs with, if the newest one refuses it.
    pub older_preset: Option<String>,
    /// The fragment of its URL, if the playground has made it.
    pub fragment: Option<String>,
}

impl ScenarioFile {
    /// Its scenario with the changes of `--set`. `seed` is that of `--seed`, which the caller applies.
    pub fn changed(
        &self,
        changes: &[(String, Json)],
        seed: Option<u64>,
    ) -> Result<Scenario, String> {
        if self.fragment.is_some() {
            PlaygroundUrl::reject_overrides(changes, seed)?;
        }
        changed(&self.scenario, changes)
    }

    /// How it was read, if it is in the text form.
    pub fn summary(&self) -> Option<&str> {
        Some(&self.figure.as_ref()?.summary)
    }

    /// Says which event its run contradicts, if any. An unmet `expect` is part of the scenario, and is checked with that.
    pub fn false_event(&self) -> Option<String> {
        let figure = self
            .figure
            .as_ref()
            .filter(|figure| figure.truth == Truth::FalseEvent)?;
        Some(format!("line {} is false", figure.unmet.as_ref()?.line))
    }

    fn unmet(&self) -> Option<Refusal> {
        self.figure.as_ref()?.unmet.clone().map(Refusal::TextForm)
    }

    /// The moment of its still picture, if it is in the text form.
    pub fn still(&self) -> Option<SimTime> {
        self.figure.as_ref().map(|figure| figure.picture_at)
    }

    /// Says what may be wrong with its scenario, which options may have changed. Call it before the runs, which can take long.
    pub fn warn(&self, file: &str, scenario: &Scenario, seeds: &SeedChoice) -> Vec<Warning> {
        if self.fragment.is_some() {
            // These warnings are for the author of a file.
            return Vec::new();
        }
        let warnings = warning::of_scenario(scenario, no_effect::range(scenario, seeds), u32::MAX);
        // After `--set`, the lines of a text no longer tell what happens.
        let seedless = |scenario: &Scenario| scenario.with("/seed", 0.into()).map(|it| it.document);
        match self
            .figure
            .as_ref()
            .filter(|_| seedless(scenario) == seedless(&self.scenario))
        {
            Some(figure) => warn_of(
                file,
                figure
                    .warnings(&warnings)
                    .iter()
                    .map(|it| excerpt::in_text_form(it, &self.text)),
            ),
            None => warn_of(file, warnings.iter().map(ToString::to_string)),
        }
        warnings
    }
}

/// Reads a scenario from a file, a story or a URL of the playground.
pub fn load(file: &OsStr) -> Result<ScenarioFile, String> {
    let Some(url) = PlaygroundUrl::read(file)? else {
        return load_file(file);
    };
    warn_of(&shown(file), url.warnings());
    let scenario = Scenario::clone(&url.opened.scenario);
    Ok(ScenarioFile {
        text: scenario.to_text() + "\n",
        scenario,
        figure: None,
        older_preset: None,
        fragment: Some(url.address.to_string()),
    })
}

/// Reads no more bytes than a scenario may have.
fn load_file(file: &OsStr) -> Result<ScenarioFile, String> {
    let bytes = stories::read(file, EntryKind::Scenario, FILE_BYTES)?;
    let refused = |why: String| format!("{}: {why}", shown(file));
    let text = match text::file::text(&bytes) {
        // Such a file was not read to its end, so its last character may be cut.
        Ok(_) | Err(Unreadable::Encoding { .. }) if bytes.len() > FILE_BYTES => Err(format!(
            "the file is larger than {FILE_BYTES} bytes: a scenario has at most that many, and {} in the text form",
            text_form::BYTES_MAX
        )),
        Ok(text) if text.trim().is_empty() => Err(
            "the file is empty. For a scenario to begin with, run: replicascope stories".to_owned(),
        ),
        text => text.map_err(|why| why.said("a scenario is plain text")),
    };
    let text = text.map_err(refused)?;
    let is_text_form = is_in_text_form(file, &text);
    if is_text_form {
        // These come before an error, since they may be its cause.
        let lint_warnings = text_form::lint(&text);
        warn_of(
            &shown(file),
            lint_warnings
                .iter()
                .map(|it| excerpt::in_text_form(it, &text)),
        );
    }
    let newest = read(&text, is_text_form);
    let objection = match &newest {
        Ok((source, _)) => source.unmet(),
        Err(refusal) => Some(refusal.clone()),
    };
    let older = |edition| {
        let text = text_form::with_edition(&text, edition).filter(|_| edition < NEWEST_EDITION)?;
        let (mut source, truth) = read(&text, is_text_form).ok()?;
        source.older_preset = text_form::preset_of(&text);
        Some((source, truth))
    };
    let source = text_form::best_edition(&text, newest, Truth::FalseVerdict, older)
        .map_err(|refusal| refused(refusal.in_words(&text)))?;
    if let Some((preset, objection)) = source.older_preset.as_ref().zip(objection) {
        let why = objection.in_words(&text);
        warn_of(
            &shown(file),
            [format!(
                "this runs with {preset}, an older edition of its preset. To keep that, write {preset} in the file. The newest edition rejects it: {why}"
            )],
        );
    }
    let doubt = if is_text_form {
        source.unmet().map(|unmet| unmet.in_words(&source.text))
    } else {
        warning::of_text(&text).map(|doubt| doubt.to_string())
    };
    warn_of(&shown(file), doubt);
    Ok(source)
}

#[derive(Clone)]
enum Refusal {
    TextForm(Diagnostic),
    Json(ScenarioError),
}

impl Refusal {
    /// With an excerpt of the text, and with an edit that makes a false line true. The search for that takes time.
    fn in_words(self, text: &str) -> String {
        match self {
            Refusal::Json(error) => excerpt::located(&error, text),
            Refusal::TextForm(mut error) => {
                if let Some(suggestion) = text_form::suggest(text) {
                    let stop = if error.message.ends_with(['.', '?']) {
                        ""
                    } else {
                        "."
                    };
                    error.message += &format!("{stop} {suggestion}");
                }
                excerpt::in_text_form(&error, text)
            }
        }
    }
}

fn read(text: &str, is_text_form: bool) -> Result<(ScenarioFile, Truth), Refusal> {
    let (scenario, figure) = if is_text_form {
        let figure = text_form::read_playable(text).map_err(Refusal::TextForm)?;
        (figure.scenario.clone(), Some(figure))
    } else {
        (
            Scenario::from_typed(text.as_bytes()).map_err(Refusal::Json)?,
            None,
        )
    };
    let truth = figure.as_ref().map_or(Truth::True, |figure| figure.truth);
    Ok((
        ScenarioFile {
            scenario,
            text: text.to_owned(),
            figure,
            older_preset: None,
            fragment: None,
        },
        truth,
    ))
}

/// A text that begins with a mistake does not show its form. Then the ending of its file does, or a line that names replicas.
fn is_in_text_form(file: &OsStr, text: &str) -> bool {
    let ending = Path::new(file).extension().unwrap_or_default();
    let names_replicas = |line: &str| {
        let first = line.split_whitespace().next();
        matches!(first, Some("leader" | "leaders" | "leaderless" | "chain"))
    };
    let has_sign =
        || ending.eq_ignore_ascii_case(text_form::EXTENSION) || text.lines().any(names_replicas);
    text_form::is_text_form(text) || (!begins_as_json(text) && has_sign())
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
