//! Applies an [`Extra`] (a preset, a fix or an edited setting) to a scenario's JSON, and diffs two scenarios into patches.
//!
//! A *preset* has the settings of a real database. A [`Setup`] is the user's replication mode with the sliders: N replicas, the
//! quorum sizes W and R, and the lag.

use replication::scenario::{Scenario, pointer};
use serde_json::{Value as Json, json};

use crate::{Extra, ExtraStatus, Mode, Playground, Setup};

/// A JSON pointer into a scenario's document, and the value to put there.
pub type Patch = (String, Json);

/// The fields of a document that hold settings.
const SETTINGS: [&str; 7] = [
    "protocol",
    "network",
    "reads",
    "writes",
    "regions",
    "backups",
    "show_clocks",
];

/// How many times the lag a sloppy quorum waits at least. The 99th percentile of the lag is three times its median.
const SLOPPY_TIMEOUT_LAGS: u64 = 4;

/// Applies an extra, unless that would contradict the mode or a slider.
pub(super) fn apply(
    playground: &Playground,
    extra: &Extra,
    scenario: &mut Scenario,
) -> ExtraStatus {
    let setup = playground.setup;
    if !extra.is_for(setup.mode) || (extra.is_preset() && !playground.fits_preset()) {
        return ExtraStatus::Off;
    }
    apply_anyway(setup, extra, scenario)
}

/// Like [`apply`], even if the extra is a preset whose real system does not offer this setup.
pub(crate) fn apply_anyway(setup: Setup, extra: &Extra, scenario: &mut Scenario) -> ExtraStatus {
    let mut document = scenario.document.clone();
    if extra.is_preset() {
        undo_simplifications(extra, &mut document);
    }
    for (field, value) in &extra.changes {
        if let Err(why) = pointer::put(&mut document, field, value.clone()) {
            return ExtraStatus::Rejected(why);
        }
    }
    if needs_coordinating_copy(&document) && !extra.sets("/protocol/coordinator", "client") {
        document["protocol"]["coordinator"] = json!("node");
    }
    if extra.is_preset() && extra.sets("/protocol/quorum", "sloppy") {
        stretch_timeout(setup, &mut document["protocol"]["doubt_after_ms"]);
    }
    // Replaces the scenario if the document is valid, and still has the user's mode and sliders.
    let mut adopt =
        |document: Json, on_success: ExtraStatus| match Scenario::from_document(document) {
            Ok(changed) if Setup::from_scenario(&changed).clamped() == setup => {
                *scenario = changed;
                on_success
            }
            Ok(_) => ExtraStatus::Off,
            Err(why) => ExtraStatus::Rejected(why),
        };
    if !extra.is_preset() {
        return adopt(document, ExtraStatus::Whole);
    }
    // A preset always gets the user's N. First attempt: it keeps its own W and R, which works if the sliders agree with them.
    setup.write_copies(&mut document["protocol"]);
    if adopt(document.clone(), ExtraStatus::Whole) == ExtraStatus::Whole {
        return ExtraStatus::Whole;
    }
    let preset_ack = document["protocol"]["ack"].clone();
    let keeps_preset_ack = setup.mode == Mode::SemiSync;
    // Second attempt: the preset's acknowledgement rule with W - 1 followers. Depending on the rule, that count has one of three
    // names.
    if keeps_preset_ack
        && let Some(count_field) = ["k", "first", "any"]
            .iter()
            .find(|name| preset_ack.get(name).is_some())
    {
        document["protocol"]["ack"][count_field] = json!(setup.w - 1);
        if adopt(document.clone(), ExtraStatus::Adapted) == ExtraStatus::Adapted {
            return ExtraStatus::Adapted;
        }
    }
    // Last attempt: the mode's own rule. Semi-sync keeps the stage at which the preset's followers acknowledge (`when`).
    setup.write_quorums(&mut document["protocol"]);
    if keeps_preset_ack && let Some(when) = preset_ack.get("when") {
        document["protocol"]["ack"]["when"] = when.clone();
    }
    adopt(document, ExtraStatus::Adapted)
}

/// Undoes the playground's defaults that a preset does not overwrite, and that are untrue of the real system.
fn undo_simplifications(preset: &Extra, document: &mut Json) {
    let mut replace = |pointer: &str, value: Json| {
        if let Some(written) = document.pointer_mut(pointer) {
            *written = value;
        }
    };
    replace("/protocol/waits_for_votes", json!(false));
    replace("/protocol/shares_leader", json!(false));
    if !preset.system.is_partitioned {
        replace("/protocol/partitions", json!(1));
    }
    replace("/protocol/near_replica", json!(false));
    // A real follower stores a write before it shows it, so a quarter of the lag passes between the two. Reads can then be stale
    // unless the system waits until followers show a write.
    replace(
        "/network/lag_split",
        json!({ "on_wire": 3, "unapplied": 1 }),
    );
}

/// Whether the document lets clients coordinate, although its settings need a replica for that: version vectors need one to number
/// the writes, and a read policy needs one to choose.
fn needs_coordinating_copy(document: &Json) -> bool {
    let protocol = &document["protocol"];
    let has_vectors = protocol
        .get("versions")
        .is_some_and(|versions| versions != "timestamps");
    protocol["coordinator"] == "client" && (has_vectors || document["reads"]["policy"] != "any")
}

/// A sloppy quorum replaces a machine that answers late. A timeout below the lag would use up the spare machines on healthy ones.
fn stretch_timeout(setup: Setup, timeout_ms: &mut Json) {
    let min_ms = SLOPPY_TIMEOUT_LAGS * u64::from(setup.lag_ms);
    if timeout_ms.as_u64().is_some_and(|ms| ms < min_ms) {
        *timeout_ms = json!(min_ms);
    }
}

/// Whether a document has, at this pointer, the timeout that the playground gives a preset in place of its own.
pub fn is_stretched_timeout(document: &Json, pointer: &str) -> bool {
    let protocol = &document["protocol"];
    let lag_ms = document["network"]["replication_lag_ms"].as_u64();
    let stretched_ms = lag_ms.map(|ms| ms.saturating_mul(SLOPPY_TIMEOUT_LAGS));
    pointer == "/protocol/doubt_after_ms"
        && protocol["quorum"] == "sloppy"
        && stretched_ms.is_some_and(|ms| protocol["doubt_after_ms"] == ms)
}

/// Whether a pointer leads to a setting of the system, and not to the clients' steps, the script or a limit.
pub fn is_system_setting(pointer: &str) -> bool {
    pointer.ends_with("/region")
        || pointer
            .split('/')
            .nth(1)
            .is_some_and(|field| SETTINGS.contains(&field))
}

/// The values that are new or different in `to`. A field that only `from` has gives no patch.
pub fn between(from: &Scenario, to: &Scenario) -> Vec<Patch> {
    let mut found = Vec::new();
    differences(&from.document, &to.document, "", &mut found);
    found
}

fn differences(from: &Json, to: &Json, pointer: &str, found: &mut Vec<Patch>) {
    match (from, to) {
        (Json::Object(old), Json::Object(new)) => {
            for (name, value) in new {
                let pointer = format!("{pointer}/{name}");
                match old.get(name) {
                    Some(old) => differences(old, value, &pointer, found),
                    None => found.push((pointer, value.clone())),
                }
            }
        }
        (Json::Array(old), Json::Array(new)) if old.len() == new.len() => {
            for (index, value) in new.iter().enumerate() {
                differences(&old[index], value, &format!("{pointer}/{index}"), found);
            }
        }
        _ if from != to => found.push((pointer.to_owned(), to.clone())),
        _ => {}
    }
}
