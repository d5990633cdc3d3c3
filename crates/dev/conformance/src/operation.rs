//! What clients did and saw in one run, real or simulated.

use std::collections::BTreeMap;
use std::sync::Arc;

use replication::primitives::ids::Value;
use replication::run;
use replication::scenario::Scenario;
use replication::trace::{Kind, Outcome};
use serde::Deserialize;
use serde_json::Value as Json;

/// By client, what became of each step that it began.
pub type ClientLogs = BTreeMap<String, Vec<StepResult>>;

/// When a step began and ended in ms, whether it succeeded, and what it read. It has no end if the run ended first.
#[derive(Clone, Copy, Deserialize)]
pub struct StepResult(pub f64, pub Option<f64>, pub bool, pub Option<i64>);

/// A step of a scenario together with its entry.
pub struct MeasuredStep<'a> {
    pub client: &'a str,
    /// The step's `as`.
    pub label: &'a str,
    pub key: &'a str,
    pub is_read: bool,
    pub is_addition: bool,
    /// What it wrote, added or read. A key that was never written has 0.
    pub value: i64,
    pub began_ms: f64,
    pub ended_ms: Option<f64>,
    /// When it succeeded, if it did.
    pub answered_ms: Option<f64>,
}

/// The operations of a run, client by client. Steps that did not begin are left out.
pub fn operations<'a>(scenario: &'a Json, log: &ClientLogs) -> Vec<MeasuredStep<'a>> {
    let list = |json: &'a Json| json.as_array().into_iter().flatten();
    let text = |json: &'a Json| json.as_str().unwrap_or_default();
    let mut operations = Vec::new();
    for client in list(&scenario["clients"]) {
        let name = text(&client["name"]);
        let entries = log.get(name).into_iter().flatten();
        for (step, &StepResult(began_ms, ended_ms, is_ok, read)) in
            list(&client["does"]).zip(entries)
        {
            let change = step["write"].as_object().or(step["add"].as_object());
            let change = change.and_then(|change| change.iter().next());
            operations.push(MeasuredStep {
                client: name,
                label: text(&step["as"]),
                key: change.map_or(text(&step["read"][0]), |(key, _)| key),
                is_read: change.is_none(),
                is_addition: step["add"].is_object(),
                value: change.map_or(read, |(_, it)| it.as_i64()).unwrap_or(0),
                began_ms,
                ended_ms,
                answered_ms: ended_ms.filter(|_| is_ok),
            });
        }
    }
    operations
}

/// Runs a scenario in the simulator.
pub fn simulate(scenario: &Arc<Scenario>, seed: u64) -> ClientLogs {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(scenario.limits.time);
    let mut log = ClientLogs::new();
    for record in run.records() {
        let (Kind::Invoked { op, .. } | Kind::Saw { op, .. } | Kind::Ended { op, .. }) =
            record.kind
        else {
            continue;
        };
        let at_ms = record.at.0 as f64 / 1000.0;
        let client = scenario.names.client(op.client);
        let entries = log.entry(client.to_owned()).or_default();
        match (record.kind, entries.get_mut(op.number as usize)) {
            (Kind::Invoked { .. }, _) => entries.push(StepResult(at_ms, None, false, None)),
            (Kind::Saw { held, .. }, Some(StepResult(_, None, _, read))) => {
                if let Value::Number(number) = held.value {
                    *read = Some(number);
                }
            }
            (Kind::Ended { outcome, .. }, Some(StepResult(_, ended_ms, is_ok, _))) => {
                *ended_ms = Some(at_ms);
                *is_ok = matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
            }
            _ => {}
        }
    }
    log
}
