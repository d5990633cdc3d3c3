//! What a story's card shows. `entry` is the story's entry in `web/stories/index.json`.

use replication::primitives::time::SimTime;
use replication::scenario::{Ack, ProtocolKind, Scenario};
use scene::export::still::Still;
use serde_json::{Value as Json, json};

use super::{scenario, text};

/// The size of the stage. It is narrow enough for the layout of phones, which has the largest shapes.
/// `web/js/gallery/gallery.css` gives a picture the same shape.
const STAGE: (f64, f64) = (440.0, 320.0);

/// The story's mode and promise, and its text for the search.
///
/// The promise is the first one that the scenario expects to be broken, or else kept. The entry may name another of those.
pub fn facts(scenario: &Scenario, entry: &Json) -> Result<Json, String> {
    let broken = scenario
        .expect
        .broken
        .iter()
        .copied()
        .map(|promise| (promise, true));
    let kept = scenario
        .expect
        .kept
        .iter()
        .copied()
        .map(|promise| (promise, false));
    let named = entry["promise"].as_str();
    let mut expected = broken.chain(kept);
    let found = expected.find(|(promise, _)| named.is_none_or(|name| name == promise.name()));
    if let (Some(name), None) = (named, found) {
        return Err(format!("its scenario expects nothing of {name}"));
    }
    let (kind, mode) = mode(scenario);
    Ok(json!({
        "kind": kind,
        "mode": mode,
        "promise": found.map(|(promise, _)| promise.title()),
        "isBroken": found.is_some_and(|(_, is_broken)| is_broken),
        "story": scenario.story,
    }))
}

/// A history's rows, which are its picture, and its comments for the search.
pub fn facts_of_history(text: &str) -> Json {
    let comments = Vec::from_iter(text.lines().filter_map(|line| line.strip_prefix("# ")));
    let rows = Vec::from_iter(text.lines().filter(|line| !line.starts_with('#')));
    json!({ "rows": rows, "story": comments.join(" ") })
}

/// The kind of replication, and the mode within it.
fn mode(scenario: &Scenario) -> (&'static str, &'static str) {
    let mode = match (scenario.structure.kind, scenario.settings.ack) {
        (ProtocolKind::Leaderless, _) => return ("Leaderless", "Leaderless"),
        (ProtocolKind::MultiLeader, _) => return ("Multi-leader", "Multi-leader"),
        (_, Ack::Async) => "Async",
        (_, Ack::SemiSync { .. }) => "Semi-sync",
        (_, Ack::Sync) => "Sync",
        (_, Ack::Quorum) => "Majority",
        (_, Ack::Standbys { .. }) => "Standbys",
        (_, Ack::InSync { .. }) => "In-sync set",
    };
    ("Single-leader", mode)
}

/// A story at its key moment: the entry's `at_ms`, or else the one that its text or its run gives. A puzzle is at its
/// start, so it gives nothing away.
pub fn at_key_moment(text: &str, entry: &Json) -> Result<Still, String> {
    let (scenario, written) = scenario(text)?;
    let chosen = match &entry["at_ms"] {
        Json::Null if scenario.is_puzzle() => Some(SimTime::ZERO),
        Json::Null => written,
        at => {
            let ms = at.as_f64().filter(|ms| *ms >= 0.0);
            let ms = ms.ok_or_else(|| format!("at_ms is {at}, and not a number from 0 on"))?;
            Some(SimTime((ms * 1000.0).round() as u64))
        }
    };
    let mut still = Still::new(scenario, Some(SimTime(u64::MAX)));
    let at = chosen.unwrap_or_else(|| still.key_moment());
    still.seek(at);
    Ok(still)
}

/// The picture has only shapes with their classes: the page that shows it has the style sheets, and says in words what it is.
pub fn picture(still: &Still) -> String {
    let svg = still.svg(STAGE.0, STAGE.1);
    let is_shape = |line: &&str| !line.starts_with("<?") && !line.starts_with("<title>");
    svg.lines().filter(is_shape).collect()
}

#[test]
fn the_promise_and_the_mode_are_those_of_the_scenario() {
    let (story, _) = scenario(&text("scenarios", "quorum-overlap").unwrap()).unwrap();
    let said = |entry: Json| {
        let facts = facts(&story, &entry)?;
        Ok::<_, String>(json!([facts["mode"], facts["promise"], facts["isBroken"]]))
    };
    assert_eq!(
        said(json!({})),
        Ok(json!(["Leaderless", "Monotonic reads", true]))
    );
    assert_eq!(
        said(json!({ "promise": "read_your_writes" })),
        Ok(json!(["Leaderless", "Read your writes", false]))
    );
    assert!(said(json!({ "promise": "one_leader_at_a_time" })).is_err());
}

#[test]
fn the_entry_chooses_the_moment_of_the_picture() {
    let story = text("scenarios", "double-transfer").unwrap();
    let at = |ms: Json| at_key_moment(&story, &json!({ "at_ms": ms })).map(|it| picture(&it));
    let broken = at(Json::Null).unwrap();
    assert!(broken.starts_with("<svg ") && broken.contains("$40"));
    assert!(!at(json!(500.5)).unwrap().contains("$40"));
    assert!(at(json!("500")).is_err());
    assert!(at(json!(-1)).is_err());
}
