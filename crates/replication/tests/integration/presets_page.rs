//! Writes `docs/reference/presets.md`.

use expect_test::expect_file;
use replication::scenario::presets::{Preset, presets};
use serde_json::Value as Json;

const HEAD: &str = "\
# Presets

<!-- Generated from crates/replication/presets.json. -->

A preset's name can stand in a scenario, as [`preset`](scenario.md#preset). A setting without a prefix is a field of `protocol`.
The source is the page that the preset follows. [Every claim about these systems](../real-systems.md) has its source too, and
the page says below each preset what it leaves out.

| Preset | What it sets | Source | Version |
|---|---|---|---|
";

#[test]
fn the_table_of_presets_is_up_to_date() {
    let rows: Vec<String> = presets().iter().map(row).collect();
    let page = format!("{HEAD}{}\n", rows.join("\n"));
    expect_file!["../../../../docs/reference/presets.md"].assert_eq(&page);
}

fn row(preset: &Preset) -> String {
    let shown = |value: &Json| match value {
        Json::String(text) => text.clone(),
        Json::Null => "none".to_owned(),
        other => other.to_string(),
    };
    let set = |(pointer, value): &(String, Json)| {
        let name = pointer
            .trim_start_matches("/protocol")
            .trim_start_matches('/');
        let value = match value {
            Json::Object(fields) => {
                let field = |(name, value): (&String, &Json)| match &**name {
                    "mode" => shown(value),
                    name => format!("{name} {}", shown(value)),
                };
                let fields: Vec<String> = fields.iter().map(field).collect();
                fields.join(", ")
            }
            value => shown(value),
        };
        format!("`{name}: {value}`")
    };
    let settings: Vec<String> = preset.changes.iter().map(set).collect();
    let Preset {
        id, link, version, ..
    } = preset;
    let settings = settings.join(", ");
    format!("| `{id}` | {settings} | [page]({link}) | {version} |")
}
