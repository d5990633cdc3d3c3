//! The experiments in `crates/dev/conformance/experiments`: a scenario, and the figures that are read from its runs.
//!
//! A scenario there has three shorthands. `{ "repeat": 20, "steps": [...] }` stands for its steps, that many times.
//! `"{next}"` is a higher number each time. `{2 delay + 300}` is a time in ms, also within a title.

use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, json};

use crate::figure::Metric;
use crate::files;

/// The systems: what files and the command call them, and what people do.
pub const SYSTEMS: [(&str, &str); 8] = [
    ("postgresql", "PostgreSQL"),
    ("mysql", "MySQL"),
    ("redis", "Redis"),
    ("etcd", "etcd"),
    ("mongodb", "MongoDB"),
    ("patroni", "Patroni"),
    ("galera", "Galera with MariaDB"),
    ("group-replication", "MySQL Group Replication"),
];

/// An experiment at one delay.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    pub id: String,
    /// How often the rig plays it, each time on a new cluster.
    #[serde(default = "once")]
    pub runs: u32,
    /// Whether it only waits for long timeouts, so that the rig can start other clusters meanwhile.
    #[serde(default)]
    pub idle: bool,
    /// A whole scenario file.
    pub scenario: Json,
    pub figures: Vec<Metric>,
}

fn once() -> u32 {
    1
}

impl Experiment {
    /// Those of one system, with this delay on the way from one node to another.
    pub fn all(system: &str, delay_ms: u32) -> Result<Vec<Self>, String> {
        let path = format!("crates/dev/conformance/experiments/{system}.json");
        let mut shorthands = Shorthands {
            delay_ms: delay_ms.into(),
            next: 0,
        };
        let all = shorthands.expand(&files::read(&path)?);
        let all = all.and_then(|all| serde_json::from_value(all).map_err(|it| it.to_string()));
        let mut all: Vec<Self> = all.map_err(|why| format!("{path}: {why}"))?;
        for experiment in &mut all {
            experiment.complete(delay_ms);
        }
        Ok(all)
    }

    pub fn preset(&self) -> &str {
        self.scenario["preset"].as_str().unwrap_or_default()
    }

    /// What the lists of misses and of predictions call one of its figures.
    pub fn id_of(&self, figure: &Metric) -> String {
        let read = json!(figure.read);
        let read = read.as_str().unwrap_or_default();
        format!("{}/{}/{read}", self.id, figure.of)
    }

    /// Adds what all scenarios have in common: the network of the rig, on which clients are beside their servers.
    fn complete(&mut self, delay_ms: u32) {
        let mut common = json!({
            "version": 1,
            "title": self.id,
            "network": {
                "replication_lag_ms": delay_ms, "lag_split": { "on_wire": 1 }, "peer_ms": delay_ms, "jitter": 1,
                "client_ms": 0.3, "client_timeout_ms": 2000
            },
            "limits": { "time_ms": 120_000 }
        });
        for (name, value) in self.scenario.as_object().into_iter().flatten() {
            match (common[name].as_object_mut(), value.as_object()) {
                (Some(fields), Some(own)) => fields.extend(own.clone()),
                _ => common[name] = value.clone(),
            }
        }
        self.scenario = common;
    }
}

struct Shorthands {
    delay_ms: f64,
    next: u32,
}

impl Shorthands {
    fn expand(&mut self, json: &Json) -> Result<Json, String> {
        match json {
            Json::String(text) => self.text(text),
            Json::Array(items) => self.list(items).map(Json::Array),
            Json::Object(fields) => {
                let field = |(name, value): (&String, _)| Ok((name.clone(), self.expand(value)?));
                fields.iter().map(field).collect()
            }
            other => Ok(other.clone()),
        }
    }

    fn list(&mut self, items: &[Json]) -> Result<Vec<Json>, String> {
        let mut list = Vec::new();
        for item in items {
            match (item["repeat"].as_u64(), item["steps"].as_array()) {
                (Some(times), Some(steps)) => {
                    for _ in 0..times {
                        list.extend(self.list(steps)?);
                    }
                }
                _ => list.push(self.expand(item)?),
            }
        }
        Ok(list)
    }

    fn text(&mut self, text: &str) -> Result<Json, String> {
        let parts = text.split_once('{');
        let parts = parts.and_then(|(before, rest)| Some((before, rest.split_once('}')?)));
        Ok(match parts {
            None => text.into(),
            Some(("", ("next", ""))) => {
                self.next += 1;
                self.next.into()
            }
            Some(("", (sum, ""))) => self.ms(sum)?.into(),
            Some((before, (sum, after))) => format!("{before}{}{after}", self.ms(sum)?).into(),
        })
    }

    fn ms(&self, sum: &str) -> Result<u64, String> {
        let term = |term: &str| match term.trim().strip_suffix("delay").map(str::trim) {
            Some("") => Some(self.delay_ms),
            Some(factor) => Some(factor.parse::<f64>().ok()? * self.delay_ms),
            None => term.trim().parse().ok(),
        };
        let ms: Option<f64> = sum.split('+').map(term).sum();
        let ms = ms.ok_or_else(|| format!("{{{sum}}} is not a time such as {{2 delay + 300}}"))?;
        Ok(ms.round() as u64)
    }
}
