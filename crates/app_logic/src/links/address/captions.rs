//! The URL parameter `captions`, with which the author of an embedded figure adds captions of their own.
//!
//! Each line, such as `400 /reads/policy:leader | She sees it.`, has a time in milliseconds, any changes of the scenario, and a
//! text. The caption is shown at that time, in the run that has those changes.
//! A *figure* is a run that is embedded in another page. *Live traffic* is the playground's endless stream of requests, which is
//! played as a sequence of scenarios called *rounds*.

use std::sync::Arc;

use playback::cached_run::FigureCaption;
use playground::Activity;
use replication::fixes::differs;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::Value as Json;
use text::address::param_error;

use super::changes::{NARRATIVE_FIELDS, between, patched};
use super::normalize::milliseconds;
use super::{CHANGES_MAX, LinkedMoment, format_change, format_ms, parse_change, parse_moment};

/// The most lines that are read. Each line needs a scenario of its own.
const LINES_MAX: usize = 50;

/// Parses the parameter's value. The changes in each line are applied to `scenario`. Adds an error for each bad line to
/// `problems`.
pub(super) fn read(
    scenario: &Scenario,
    text: &str,
    problems: &mut Vec<String>,
) -> Vec<FigureCaption> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let mut captions = Vec::new();
    for line in lines.by_ref().take(LINES_MAX) {
        match read_line(scenario, line) {
            Ok(caption) => captions.push(caption),
            Err(why) => problems.push(param_error("captions", line, &why)),
        }
    }
    problems.extend(lines.next().map(|line| {
        param_error(
            "captions",
            line,
            &format!("at most {LINES_MAX} lines are allowed"),
        )
    }));
    captions
}

/// When the run of a caption ends. `open` is the scenario on the screen, which a fault may have made longer than the caption's
/// own.
pub(super) fn run_end(caption: &FigureCaption, open: &Scenario) -> SimTime {
    caption.scenario.limits.time.max(open.limits.time)
}

/// A warning for each caption that comes too late to be shown.
pub(super) fn warnings(captions: &[FigureCaption], open: &Scenario) -> Vec<String> {
    let warning = |caption: &FigureCaption| {
        let end = run_end(caption, open);
        if caption.at <= end {
            return None;
        }
        let line = format!("{} | {}", format_ms(caption.at), caption.text);
        let allowed = format!(
            "a time up to {} is allowed, where this run ends",
            format_ms(end)
        );
        Some(param_error("captions", &line, &allowed))
    };
    captions.iter().filter_map(warning).collect()
}

fn read_line(scenario: &Scenario, line: &str) -> Result<FigureCaption, String> {
    const ALLOWED: &str = "a time in milliseconds, any changes, a bar and a text are allowed, as 400 /reads/policy:leader | She sees it";
    if scenario.is_puzzle() {
        return Err("a puzzle has no captions, because its player decides what happens".to_owned());
    }
    let (state, text) = line.split_once('|').ok_or(ALLOWED)?;
    let parsed = read_run_state(scenario, state).ok_or(ALLOWED)?;
    let (scenario, at) = parsed?;
    Ok(FigureCaption {
        scenario,
        at,
        text: text.trim().to_owned(),
    })
}

/// Parses a time and any changes, as in `400 /reads/policy:leader`, into the changed scenario and the time.
/// `None` if the text does not begin with a time, and an error if a change is refused.
pub(super) fn read_run_state(
    scenario: &Scenario,
    state: &str,
) -> Option<Result<(Arc<Scenario>, SimTime), String>> {
    let mut words = state.split_whitespace();
    let Ok(LinkedMoment::Time(at)) = parse_moment(&milliseconds(words.next()?)?) else {
        return None;
    };
    let mut changes = Vec::new();
    let parsed = words.try_for_each(|change| parse_change(&mut changes, change));
    Some(parsed.and_then(|()| Ok((Arc::new(patched(scenario, &changes)?), at))))
}

/// Writes the parameter's value for a link to `scenario`, whose JSON in the link is `document`. The user may have edited the
/// scenario, so each line lists the changes that turn `document` back into the caption's own scenario. A caption is left out if
/// those changes can't be expressed or are too many, or if only one of the two scenarios is live traffic.
pub(super) fn write(
    captions: &[FigureCaption],
    scenario: &Scenario,
    document: &Json,
) -> Option<String> {
    let line = |caption: &FigureCaption| {
        let mut target = caption.scenario.document.clone();
        // A caption whose scenario runs exactly like the linked one needs no changes.
        if document["seed"] == target["seed"] && !differs(scenario, &caption.scenario) {
            target = document.clone();
        }
        // Differences in the title and other prose are not written as changes.
        for field in NARRATIVE_FIELDS
            .into_iter()
            .filter(|field| document.get(field).is_some())
        {
            target[field] = document[field].clone();
        }
        let is_live =
            |scenario: &Scenario| Activity::from_scenario(scenario) == Some(Activity::Live);
        let changes = between(document, &target).filter(|changes| {
            changes.len() <= CHANGES_MAX && is_live(scenario) == is_live(&caption.scenario)
        })?;
        let changes = String::from_iter(changes.iter().map(|change| format_change(change) + " "));
        Some(format!(
            "{} {changes}| {}",
            format_ms(caption.at),
            caption.text
        ))
    };
    let lines = Vec::from_iter(captions.iter().filter_map(line));
    (!lines.is_empty()).then(|| lines.join("\n"))
}
