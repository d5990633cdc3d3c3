//! The messages between a figure and the page around it. `docs/embedding.md` lists them for authors.
//!
//! Each message is an object with `replicascope`, which is [`VERSION`], a `type`, and the fields of that type.

use std::collections::BTreeSet;

use replication::fixes::{Attempt, AttemptOutcome};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::Run;
use replication::scenario::limits;
use serde_json::{Map, Value as Json, json};

/// The version of all messages. It goes up if an old host page would misunderstand a new figure.
pub const VERSION: u32 = 1;

/// The longest message that a figure reads, in characters.
pub const MAX: usize = 1 << 20;

/// What the page around a figure asks for.
#[derive(Clone, Debug, PartialEq)]
pub enum HostRequest {
    /// Let time run.
    Play,
    /// Stop time.
    Pause,
    /// Send a picture of the stage.
    Picture,
    /// Go to a moment.
    Seek(SimTime),
    /// Go to the next broken promise.
    SeekBroken,
    /// Change these settings: JSON pointers and values.
    Set(Vec<(String, Json)>),
    /// Go back to the story that the figure's address names.
    Reset,
    /// Run the story under this many seeds; `None` for the number that its goal gives.
    Run(Option<u32>),
}

/// Reads a message, as JSON; `None` if it is not for a figure.
///
/// # Errors
/// If a field is wrong. The error names the field, its value and what is allowed.
pub fn read(text: &str) -> Option<Result<HostRequest, String>> {
    let message: Json = serde_json::from_str(text).ok()?;
    // reveal.js sends these two texts when a slide appears or disappears.
    match message.as_str() {
        Some("slide:start") => return Some(Ok(HostRequest::Play)),
        Some("slide:stop") => return Some(Ok(HostRequest::Pause)),
        _ => {}
    }
    let version = message.get("replicascope")?;
    let wish = match version.as_u64() {
        Some(version) if version == u64::from(VERSION) => wish(&message),
        _ => Err(format!(
            "replicascope: {version} is not allowed. Write {VERSION}"
        )),
    };
    Some(wish)
}

fn wish(message: &Json) -> Result<HostRequest, String> {
    let kind = &message["type"];
    Ok(match kind.as_str() {
        Some("play") => HostRequest::Play,
        Some("pause") => HostRequest::Pause,
        Some("picture") => HostRequest::Picture,
        Some("reset") => HostRequest::Reset,
        Some("seek") => match &message["at"] {
            Json::String(word) if word == "broken" => HostRequest::SeekBroken,
            at => {
                let ms = at.as_f64().filter(|ms| (0.0..1e9).contains(ms));
                let refused =
                    || format!("at: {at} is not allowed. Write a time in ms, or \"broken\"");
                HostRequest::Seek(SimTime((ms.ok_or_else(refused)? * 1000.0).round() as u64))
            }
        },
        Some("set") => match &message["set"] {
            Json::Object(set) => HostRequest::Set(set.clone().into_iter().collect()),
            set => {
                return Err(format!(
                    "set: {set} is not allowed. Write an object, as {{\"/reads/policy\": \"leader\"}}"
                ));
            }
        },
        Some("run") => match &message["seeds"] {
            Json::Null => HostRequest::Run(None),
            seeds => {
                let count = seeds
                    .as_u64()
                    .filter(|count| limits::GOAL_SEEDS.contains(count));
                let refused = || {
                    let (least, most) = (limits::GOAL_SEEDS.start(), limits::GOAL_SEEDS.end());
                    format!("seeds: {seeds} is not allowed. Write {least} to {most}")
                };
                HostRequest::Run(Some(count.ok_or_else(refused)? as u32))
            }
        },
        _ => {
            return Err(format!(
                "type: {kind} is not allowed. Write play, pause, picture, seek, set, reset or run"
            ));
        }
    })
}

/// What the page around a figure knows already, so that the figure only sends what is new.
#[derive(Default)]
pub struct HostState {
    cursor: Option<SimTime>,
    broken: BTreeSet<Promise>,
    address: Option<String>,
    has_ended: bool,
}

impl HostState {
    /// The messages to send now. `address` leads to the run in its current state.
    pub fn news(&mut self, run: &dyn Run, address: &str, has_ended: bool) -> Vec<Json> {
        let now = run.now();
        let mut news = Vec::new();
        if self.address.as_deref() != Some(address) {
            let kind = if self.address.is_none() {
                "ready"
            } else {
                "changed"
            };
            news.push(message(
                kind,
                json!({ "address": address, "seed": run.seed() }),
            ));
            *self = HostState {
                address: Some(address.to_owned()),
                ..HostState::default()
            };
        }
        if self.cursor.replace(now) != Some(now) {
            news.push(message("cursor", json!({ "at_ms": in_ms(now) })));
        }
        let broken = Promise::ALL
            .into_iter()
            .filter(|promise| run.verdict(*promise).state == State::Broken);
        let broken: BTreeSet<Promise> = broken.collect();
        for promise in broken.difference(&self.broken) {
            let fields = json!({ "promise": promise.name(), "at_ms": in_ms(now) });
            news.push(message("broken", fields));
        }
        self.broken = broken;
        if has_ended && !self.has_ended {
            let verdicts = Promise::ALL.iter().map(|promise| {
                let state = match run.verdict(*promise).state {
                    State::Broken => "broken",
                    State::Unknown => "unknown",
                    _ => "kept",
                };
                (promise.name().to_owned(), json!(state))
            });
            let verdicts: Map<String, Json> = verdicts.collect();
            news.push(message("ended", json!({ "verdicts": verdicts })));
        }
        self.has_ended = has_ended;
        news
    }
}

/// The result of many runs: how many tested each promise, how many broke it, and whether the goal is reached, if there
/// is one.
pub fn result(attempt: &Attempt) -> Json {
    let sample = attempt.sample();
    let promises = Promise::ALL.map(|promise| {
        let tested = sample.standings(promise).filter(|(tested, _)| *tested);
        let counts = json!({ "tested": tested.count(), "broken": sample.broken(promise) });
        (promise.name().to_owned(), counts)
    });
    let reached = attempt
        .outcome()
        .map(|outcome| outcome == AttemptOutcome::Reached);
    let promises: Map<String, Json> = promises.into_iter().collect();
    let fields = json!({ "seeds": sample.len(), "reached": reached, "promises": promises });
    message("result", fields)
}

/// Tells the height of the figure, in pixels.
pub fn resize(height: f64) -> Json {
    message("resize", json!({ "height": height.ceil() as u32 }))
}

/// Sends a picture of the stage, as SVG.
pub fn picture(svg: &str) -> Json {
    message("picture", json!({ "svg": svg }))
}

/// Tells why a request failed.
pub fn error(why: &str) -> Json {
    message("error", json!({ "text": why }))
}

fn message(kind: &str, fields: Json) -> Json {
    let mut message = json!({ "replicascope": VERSION, "type": kind });
    if let (Json::Object(message), Json::Object(fields)) = (&mut message, fields) {
        message.extend(fields);
    }
    message
}

fn in_ms(at: SimTime) -> f64 {
    at.0 as f64 / 1000.0
}

#[cfg(test)]
mod tests {
    use replication::run;

    use super::*;
    use crate::tests::shipped;

    #[test]
    fn what_is_not_meant_for_a_figure_is_not_answered() {
        for text in ["", "5", "\"hello\"", "{}", "{\"type\":\"play\"}", "[1]"] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn wishes_are_read_and_what_is_wrong_with_one_is_said() {
        let set = HostRequest::Set(vec![("/reads/policy".to_owned(), json!("leader"))]);
        for (message, wish) in [
            (json!("slide:start"), Ok(HostRequest::Play)),
            (json!("slide:stop"), Ok(HostRequest::Pause)),
            (
                json!({"replicascope": 1, "type": "picture"}),
                Ok(HostRequest::Picture),
            ),
            (
                json!({"replicascope": 1, "type": "reset"}),
                Ok(HostRequest::Reset),
            ),
            (
                json!({"replicascope": 1, "type": "seek", "at": 1.5}),
                Ok(HostRequest::Seek(SimTime(1500))),
            ),
            (
                json!({"replicascope": 1, "type": "seek", "at": "broken"}),
                Ok(HostRequest::SeekBroken),
            ),
            (
                json!({"replicascope": 1, "type": "set", "set": {"/reads/policy": "leader"}}),
                Ok(set),
            ),
            (
                json!({"replicascope": 2, "type": "play"}),
                Err("replicascope: 2 is not allowed. Write 1"),
            ),
            (
                json!({"replicascope": 1, "type": "stop"}),
                Err(
                    "type: \"stop\" is not allowed. Write play, pause, picture, seek, set, reset or run",
                ),
            ),
            (
                json!({"replicascope": 1, "type": "run"}),
                Ok(HostRequest::Run(None)),
            ),
            (
                json!({"replicascope": 1, "type": "run", "seeds": 20}),
                Ok(HostRequest::Run(Some(20))),
            ),
            (
                json!({"replicascope": 1, "type": "run", "seeds": 0}),
                Err("seeds: 0 is not allowed. Write 1 to 1000"),
            ),
            (
                json!({"replicascope": 1, "type": "seek", "at": -1}),
                Err("at: -1 is not allowed. Write a time in ms, or \"broken\""),
            ),
            (
                json!({"replicascope": 1, "type": "set"}),
                Err(
                    "set: null is not allowed. Write an object, as {\"/reads/policy\": \"leader\"}",
                ),
            ),
        ] {
            assert_eq!(
                read(&message.to_string()),
                Some(wish.map_err(str::to_owned))
            );
        }
    }

    #[test]
    fn only_what_is_new_is_said() {
        let scenario = shipped::one("double-transfer");
        let mut run = run::open(scenario.clone(), scenario.seed);
        let mut told = HostState::default();
        let kinds = |news: Vec<Json>| -> Vec<String> {
            let kind = |message: &Json| message["type"].as_str().unwrap().to_owned();
            news.iter().map(kind).collect()
        };
        assert_eq!(kinds(told.news(&*run, "a", false)), ["ready", "cursor"]);
        assert_eq!(kinds(told.news(&*run, "a", false)), [""; 0]);
        run.seek(scenario.limits.time);
        let news = told.news(&*run, "a", true);
        let broken = json!({"replicascope": 1, "type": "broken", "promise": "read_your_writes", "at_ms": 4000.0});
        assert_eq!(news[1], broken);
        let ended = news.last().unwrap();
        assert_eq!(ended["verdicts"]["read_your_writes"], "broken");
        assert_eq!(kinds(told.news(&*run, "b", true))[0], "changed");
        run.seek(SimTime::ZERO);
        assert_eq!(kinds(told.news(&*run, "b", false)), ["cursor"]);
    }
}
