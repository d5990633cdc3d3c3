//! The files of the suite. Paths begin at the root of the repository.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::operation::ClientLogs;

pub const PAGE: &str = "docs/reference/conformance.md";
pub const MEASURED_PRESETS: &str = "crates/replication/measured_presets.txt";
pub const MISSES: &str = "crates/dev/conformance/misses.json";
pub const RESULTS: &str = "crates/dev/conformance/results.tsv";
pub const MEASURED: &str = "crates/dev/conformance/measured";

/// What the rig wrote about one system at one delay.
#[derive(Deserialize)]
pub struct Measurements {
    /// Of this format.
    pub version: u32,
    /// The version of the server.
    pub server: String,
    pub cores: u32,
    pub experiments: BTreeMap<String, Measurement>,
}

#[derive(Deserialize)]
pub struct Measurement {
    /// The highest load average of the machine at the end of a run.
    pub load: f64,
    pub runs: Vec<ClientLogs>,
}

/// What the rig found when it applied the CLI's advice to PostgreSQL.
#[derive(Deserialize)]
pub struct AdviceTrials {
    /// The version of the server.
    pub server: String,
    pub trials: Vec<AdviceTrial>,
}

#[derive(Deserialize)]
pub struct AdviceTrial {
    /// As the CLI gave it. A test compares it with what the CLI advises now.
    #[cfg(test)]
    pub advice: String,
    /// In a control trial, the part of the advice that was not followed.
    pub omitted: Option<String>,
    /// Whether a commit succeeded before the failover, and after it.
    pub commits_before: bool,
    pub commits_after: bool,
}

/// Figures that the simulator is known to get wrong.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Miss {
    pub figures: Vec<String>,
    pub delays_ms: Vec<u32>,
    pub reason: String,
}

/// The value of each figure, by its id.
pub type Predictions = BTreeMap<String, Option<f64>>;

pub fn predicted(delay_ms: u32) -> String {
    format!("crates/dev/conformance/predicted/{delay_ms}ms.json")
}

/// What was predicted before this delay was measured, if anything was.
pub fn predictions(delay_ms: u32) -> Result<Option<Predictions>, String> {
    read_if_there(&predicted(delay_ms))
}

pub fn measurements(delay_ms: u32, system: &str) -> Result<Option<Measurements>, String> {
    let path = format!("{MEASURED}/{delay_ms}ms/{system}.json");
    match read_if_there(&path)? {
        Some(Measurements { version, .. }) if version != 1 => {
            Err(format!("{path}: version {version} is not allowed: 1"))
        }
        measurements => Ok(measurements),
    }
}

/// The delays at which something was measured, in ascending order.
pub fn measured_delays() -> Result<Vec<u32>, String> {
    let folders = fs::read_dir(whole(MEASURED)).map_err(|error| format!("{MEASURED}: {error}"))?;
    let names = folders.filter_map(|folder| folder.ok()?.file_name().into_string().ok());
    let mut delays: Vec<u32> = names
        .filter_map(|name| name.strip_suffix("ms")?.parse().ok())
        .collect();
    delays.sort_unstable();
    Ok(delays)
}

pub fn advice_trials() -> Result<AdviceTrials, String> {
    read(&format!("{MEASURED}/advice.json"))
}

pub fn misses() -> Result<Vec<Miss>, String> {
    read(MISSES)
}

pub fn read<T: DeserializeOwned>(path: &str) -> Result<T, String> {
    let bytes = fs::read(whole(path)).map_err(|error| format!("{path}: {error}"))?;
    serde_json::from_slice(&bytes).map_err(|error| format!("{path}: {error}"))
}

fn read_if_there<T: DeserializeOwned>(path: &str) -> Result<Option<T>, String> {
    whole(path).exists().then(|| read(path)).transpose()
}

pub fn write(path: &str, text: &str) -> Result<(), String> {
    let file = whole(path);
    let written = fs::create_dir_all(file.with_file_name("")).and_then(|()| fs::write(&file, text));
    written.map_err(|error| format!("{path}: {error}"))
}

pub fn whole(path: &str) -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR");
    let package = package.unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    Path::new(&package).join("../../..").join(path)
}
