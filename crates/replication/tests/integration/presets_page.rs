//! Writes `docs/reference/presets.md`.

use expect_test::expect_file;
use replication::scenario::presets::{Preset, presets};
use serde_json::Value as Json;

const HEAD: &str = "\
# Presets

<!-- Generated from presets.json, preset_texts.json and measured_presets.txt in crates/replication. -->

A [`preset`](scenario.md#preset) applies a real system's acknowledgement, timeout, failover and repair settings. It keeps your
delays and clients. `replicascope presets NAME` prints its settings, which you can [override](settings.md).

Each table lists differences from its first row. Names without a slash are fields of [`protocol`](scenario.md#protocol).

Measured presets were [compared with a real server](conformance.md). The others follow only
[documentation](../real-systems.md), so don't rely on their latencies and outages.
";

const COLUMNS: &str = "\
| Preset | Configuration | Differences | Measured against |
|---|---|---|---|
";

#[test]
fn the_page_of_presets_is_up_to_date() {
    let presets = presets();
    let mut page = HEAD.to_owned();
    page.extend(presets.chunk_by(|a, b| a.system == b.system).map(section));
    expect_file!["../../../../docs/reference/presets.md"].assert_eq(&page);
}

/// A table that compares the presets of one system, and a description of each.
fn section(presets: &[Preset]) -> String {
    let first = &presets[0];
    let mut text = format!("\n## {}\n\n{COLUMNS}", first.system);
    text.extend(presets.iter().map(|preset| row(preset, first)));
    text.extend(presets.iter().map(description));
    text
}

fn row(preset: &Preset, first: &Preset) -> String {
    let differences: Vec<String> = preset
        .changes
        .iter()
        .filter(|change| !first.changes.contains(change) && change.0 != "/protocol/system")
        .map(|(pointer, value)| setting(pointer, value))
        .collect();
    format!(
        "| `{}` | {} | {} | {} |\n",
        preset.id,
        preset.name,
        differences.join(", "),
        preset.measured_against().unwrap_or("not measured"),
    )
}

fn description(preset: &Preset) -> String {
    format!(
        "\n**`{}`**: {} ([Source]({}): {})\n\n- Model limits: {}\n",
        preset.id, preset.claims, preset.link, preset.version, preset.leaves_out,
    )
}

fn setting(pointer: &str, value: &Json) -> String {
    let name = pointer.trim_start_matches("/protocol/");
    format!("`{name}: {}`", shown(value))
}

/// A value without JSON's punctuation, as in `standbys, first 1, when applied`.
fn shown(value: &Json) -> String {
    match value {
        Json::String(text) => text.clone(),
        Json::Object(fields) => {
            let field = |(name, value): (&String, &Json)| match name.as_str() {
                "mode" => shown(value),
                name => format!("{name} {}", shown(value)),
            };
            let fields: Vec<String> = fields.iter().map(field).collect();
            fields.join(", ")
        }
        other => other.to_string(),
    }
}
