//! The `postMessage` protocol between an embedded figure and its host page. `docs/addresses.md` lists the messages for authors.
//!
//! Each message is an object with `replicascope`, which is [`VERSION`], a `type`, and the fields of that type.
//! A *figure* is a simulated run in an `<iframe>`. It plays a *story* (a scenario), and checks *promises* (consistency
//! guarantees).

use std::collections::BTreeSet;

use replication::fixes::{Attempt, AttemptOutcome};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::Run;
use replication::scenario::limits;
use replication::warning::beyond_the_model;
use serde::{Serialize, Serializer};
use serde_json::Value as Json;

use super::address::Theme;

/// The version of all messages. It goes up if an old host page would misunderstand a new figure.
pub const VERSION: u32 = 1;

/// The longest message that a figure reads, in characters.
pub const MAX: usize = 1 << 20;

/// What the page around a figure asks for.
#[derive(Clone, Debug, PartialEq)]
pub enum HostRequest {
    /// Start playback.
    Play,
    /// The slide with the figure has appeared.
    Shown,
    /// Pause playback.
    Pause,
    /// Send a picture of what the figure shows.
    Picture,
    /// Go to a moment.
    Seek(SimTime),
    /// Go to the next broken promise.
    SeekBroken,
    /// Change these settings: JSON pointers and values.
    Set(Vec<(String, Json)>),
    /// Go back to the story that the figure's address names.
    Reset,
    /// Check an exercise under this many seeds; `None` for the number that the exercise asks for.
    Run(Option<u32>),
    /// Change the colours, and leave the run as it is.
    Theme(Theme),
}

/// Parses a JSON message. `None` if it is not meant for a figure. The parser is not derived, because each error quotes the
/// wrong value, whatever its type.
///
/// # Errors
/// If a field is wrong. The error names the field, its value and what is allowed.
pub fn read(text: &str) -> Option<Result<HostRequest, String>> {
    let message: Json = serde_json::from_str(text).ok()?;
    // reveal.js sends these two texts when a slide appears or disappears.
    match message.as_str() {
        Some("slide:start") => return Some(Ok(HostRequest::Shown)),
        Some("slide:stop") => return Some(Ok(HostRequest::Pause)),
        _ => {}
    }
    let version = message.get("replicascope")?;
    let request = match version.as_u64() {
        Some(version) if version == u64::from(VERSION) => parse_request(&message),
        _ => Err(format!(
            "replicascope: {version} is not allowed. Write {VERSION}"
        )),
    };
    Some(request)
}

fn parse_request(message: &Json) -> Result<HostRequest, String> {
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
        Some("theme") => HostRequest::Theme(match message["theme"].as_str() {
            Some("light") => Theme::Light,
            Some("dark") => Theme::Dark,
            _ => {
                let theme = &message["theme"];
                return Err(format!(
                    "theme: {theme} is not allowed. Write light or dark"
                ));
            }
        }),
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
                "type: {kind} is not allowed. Write play, pause, picture, seek, set, reset, run or theme"
            ));
        }
    })
}

/// What a figure tells its host page. The names of variants and fields are public API.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[expect(missing_docs, reason = "`docs/addresses.md` describes each message")]
pub enum HostEvent {
    Ready {
        address: String,
        seed: u64,
    },
    Changed {
        address: String,
        seed: u64,
    },
    Resize {
        height: u32,
    },
    Key {
        key: String,
    },
    Cursor {
        at_ms: f64,
    },
    Broken {
        promise: &'static str,
        at_ms: f64,
    },
    Ended {
        verdicts: ByPromise<&'static str>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        unsure: Vec<Promise>,
    },
    Result {
        seeds: usize,
        reached: Option<bool>,
        promises: ByPromise<RunCounts>,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        unsure: Vec<Promise>,
        settings: Json,
        locked: Vec<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        moves: Option<usize>,
    },
    Picture {
        svg: String,
    },
    Error {
        text: String,
    },
}

/// An object with a field for each promise, in the order of [`Promise::STANDARD`].
#[derive(Clone, Debug, PartialEq)]
pub struct ByPromise<T>(Vec<T>);

impl<T> ByPromise<T> {
    fn new(value: impl Fn(Promise) -> T) -> Self {
        ByPromise(Promise::STANDARD.into_iter().map(value).collect())
    }
}

impl<T: Serialize> Serialize for ByPromise<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(
            Promise::STANDARD
                .into_iter()
                .map(Promise::name)
                .zip(&self.0),
        )
    }
}

/// How many runs tested a promise, and how many broke it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RunCounts {
    tested: usize,
    broken: usize,
}

impl HostEvent {
    /// The result of many runs, their settings, and whether the goal is reached, if there is one.
    pub fn result(attempt: &Attempt) -> Self {
        let sample = attempt.sample();
        let mut unsure = beyond_the_model(attempt.scenario());
        unsure.retain(|promise| sample.broken(*promise) == 0);
        let (outcome, locked) = (attempt.outcome(), attempt.locked().to_vec());
        HostEvent::Result {
            seeds: sample.len(),
            reached: if locked.is_empty() {
                outcome.map(|outcome| outcome == AttemptOutcome::Reached)
            } else {
                Some(false)
            },
            settings: Json::Object(attempt.settings().iter().cloned().collect()),
            locked,
            moves: None,
            unsure,
            promises: ByPromise::new(|promise| RunCounts {
                tested: sample
                    .tested_and_broken(promise)
                    .filter(|(tested, _)| *tested)
                    .count(),
                broken: sample.broken(promise),
            }),
        }
    }

    /// A puzzle is solved, after so many moves. That takes no seeds and no settings.
    pub fn solved(moves: usize) -> Self {
        HostEvent::Result {
            seeds: 0,
            reached: Some(true),
            promises: ByPromise::new(|_| RunCounts {
                tested: 0,
                broken: 0,
            }),
            settings: Json::Object(serde_json::Map::new()),
            locked: Vec::new(),
            moves: Some(moves),
            unsure: Vec::new(),
        }
    }

    /// The whole message, with its version.
    pub fn message(&self) -> impl Serialize {
        #[derive(Serialize)]
        struct Message<'a> {
            replicascope: u32,
            #[serde(flatten)]
            event: &'a HostEvent,
        }
        Message {
            replicascope: VERSION,
            event: self,
        }
    }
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
    /// The events to send now. `address` leads to the run in its current state.
    pub fn new_events(&mut self, run: &dyn Run, address: &str, has_ended: bool) -> Vec<HostEvent> {
        let (now, seed) = (run.now(), run.seed());
        let at_ms = now.0 as f64 / 1000.0;
        let mut events = Vec::new();
        if self.address.as_deref() != Some(address) {
            let address = address.to_owned();
            let before = std::mem::take(self);
            self.address = Some(address.clone());
            events.push(match before.address {
                None => HostEvent::Ready { address, seed },
                Some(_) => HostEvent::Changed { address, seed },
            });
        }
        if self.cursor.replace(now) != Some(now) {
            events.push(HostEvent::Cursor { at_ms });
        }
        let broken = Promise::STANDARD
            .into_iter()
            .filter(|promise| run.verdict(*promise).state == State::Broken);
        let broken: BTreeSet<Promise> = broken.collect();
        for promise in broken.difference(&self.broken) {
            let promise = promise.name();
            events.push(HostEvent::Broken { promise, at_ms });
        }
        self.broken = broken;
        if has_ended && !self.has_ended {
            let unsure = narration::unsure_promises(run);
            let verdicts = ByPromise::new(|promise| match run.verdict(promise).state {
                State::Broken => "broken",
                State::Unknown => "unknown",
                // Host pages know only these three verdicts.
                _ if unsure.contains(&promise) => "unknown",
                _ => "kept",
            });
            events.push(HostEvent::Ended { verdicts, unsure });
        }
        self.has_ended = has_ended;
        events
    }
}

#[cfg(test)]
mod tests {
    use replication::run;
    use serde_json::json;
    use test_support::shipped;

    use super::*;

    #[test]
    fn what_is_not_meant_for_a_figure_is_not_answered() {
        for text in ["", "5", "\"hello\"", "{}", "{\"type\":\"play\"}", "[1]"] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn requests_are_read_and_what_is_wrong_with_one_is_said() {
        let set = HostRequest::Set(vec![("/reads/policy".to_owned(), json!("leader"))]);
        for (message, request) in [
            (json!("slide:start"), Ok(HostRequest::Shown)),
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
                    "type: \"stop\" is not allowed. Write play, pause, picture, seek, set, reset, run or theme",
                ),
            ),
            (
                json!({"replicascope": 1, "type": "theme", "theme": "dark"}),
                Ok(HostRequest::Theme(Theme::Dark)),
            ),
            (
                json!({"replicascope": 1, "type": "theme", "theme": "blue"}),
                Err("theme: \"blue\" is not allowed. Write light or dark"),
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
                Some(request.map_err(str::to_owned))
            );
        }
    }

    #[test]
    fn only_what_is_new_is_said() {
        let scenario = shipped::one("double-transfer");
        let mut run = run::open(scenario.clone(), scenario.seed);
        let mut told = HostState::default();
        let mut news = |run: &dyn Run, address, has_ended| -> Vec<Json> {
            let news = told.new_events(run, address, has_ended);
            news.iter().map(|event| json!(event.message())).collect()
        };
        let kinds = |news: Vec<Json>| -> Vec<String> {
            let kind = |message: &Json| message["type"].as_str().unwrap().to_owned();
            news.iter().map(kind).collect()
        };
        assert_eq!(kinds(news(&*run, "a", false)), ["ready", "cursor"]);
        assert_eq!(kinds(news(&*run, "a", false)), [""; 0]);
        run.seek(scenario.limits.time);
        let last = news(&*run, "a", true);
        let broken = json!({"replicascope": 1, "type": "broken", "promise": "read_your_writes", "at_ms": 4000.0});
        assert_eq!(last[1], broken);
        let ended = last.last().unwrap();
        assert_eq!(ended["verdicts"]["read_your_writes"], "broken");
        assert_eq!(kinds(news(&*run, "b", true))[0], "changed");
        run.seek(SimTime::ZERO);
        assert_eq!(kinds(news(&*run, "b", false)), ["cursor"]);
    }
}
