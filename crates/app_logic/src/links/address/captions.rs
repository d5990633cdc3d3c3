//! The parameter `captions`: lines such as `400 /reads/policy:leader | She sees it.`

use std::sync::Arc;

use playback::cached_run::FigureCaption;
use playground::Activity;
use replication::fixes::differs;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::Value as Json;
use text::address::refusal;

use super::changes::between;
use super::normalize::milliseconds;
use super::run::{TOLD, changed};
use super::{CHANGES_MAX, LinkedMoment, add, in_ms, moment, written_change};

/// The most lines. Each needs a scenario of its own.
const LINES_MAX: usize = 50;

/// Reads the captions for a scenario and for changes of it. Adds an error for each bad line to `problems`.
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
            Err(why) => problems.push(refusal("captions", line, &why)),
        }
    }
    problems.extend(lines.next().map(|line| {
        refusal(
            "captions",
            line,
            &format!("at most {LINES_MAX} lines are allowed"),
        )
    }));
    captions
}

/// The end of the run that a caption is for. A fault may make the `open` round of live traffic longer than the usual one.
pub(super) fn end(caption: &FigureCaption, open: &Scenario) -> SimTime {
    caption.scenario.limits.time.max(open.limits.time)
}

/// A warning for each caption that comes too late to be shown.
pub(super) fn warnings(captions: &[FigureCaption], open: &Scenario) -> Vec<String> {
    let warning = |caption: &FigureCaption| {
        let end = Some(end(caption, open)).filter(|end| *end < caption.at)?;
        let line = format!("{} | {}", in_ms(caption.at), caption.text);
        let allowed = format!(
            "a time up to {} is allowed, where this run ends",
            in_ms(end)
        );
        Some(refusal("captions", &line, &allowed))
    };
    captions.iter().filter_map(warning).collect()
}

fn read_line(scenario: &Scenario, line: &str) -> Result<FigureCaption, String> {
    const ALLOWED: &str = "a time in milliseconds, any changes, a bar and a text are allowed, as 400 /reads/policy:leader | She sees it";
    if scenario.is_puzzle() {
        return Err("a puzzle has no captions, because its player decides what happens".to_owned());
    }
    let (state, text) = line.split_once('|').ok_or(ALLOWED)?;
    let (scenario, at) = read_state(scenario, state).ok_or(ALLOWED)??;
    Ok(FigureCaption {
        scenario,
        at,
        text: text.trim().to_owned(),
    })
}

/// The run and the moment that `400 /reads/policy:leader` names, or why a change is refused. `None` if it begins with no time.
pub(super) fn read_state(
    scenario: &Scenario,
    state: &str,
) -> Option<Result<(Arc<Scenario>, SimTime), String>> {
    let mut words = state.split_whitespace();
    let Ok(LinkedMoment::Time(at)) = moment(&milliseconds(words.next()?)?) else {
        return None;
    };
    let mut changes = Vec::new();
    let read = words.try_for_each(|change| add(&mut changes, change));
    Some(read.and_then(|()| Ok((Arc::new(changed(scenario, &changes)?), at))))
}

/// Writes captions for the link to a run. The visitor may have changed that since, so each line gets the changes that lead
/// back to the run that it is about. A line is left out if no changes do, since they can't remove a top-level field, or if
/// a link could not hold them.
pub(super) fn write(
    captions: &[FigureCaption],
    scenario: &Scenario,
    document: &Json,
) -> Option<String> {
    let line = |caption: &FigureCaption| {
        let mut own = caption.scenario.document.clone();
        if document["seed"] == own["seed"] && !differs(scenario, &caption.scenario) {
            own = document.clone();
        }
        for field in TOLD
            .into_iter()
            .filter(|field| document.get(field).is_some())
        {
            own[field] = document[field].clone();
        }
        let is_live = |it: &Scenario| Activity::of(it) == Some(Activity::Live);
        let changes = between(document, &own).filter(|changes| {
            changes.len() <= CHANGES_MAX && is_live(scenario) == is_live(&caption.scenario)
        })?;
        let changes = String::from_iter(changes.iter().map(|change| written_change(change) + " "));
        Some(format!("{} {changes}| {}", in_ms(caption.at), caption.text))
    };
    let lines = Vec::from_iter(captions.iter().filter_map(line));
    (!lines.is_empty()).then(|| lines.join("\n"))
}
