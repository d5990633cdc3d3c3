//! Checks the table in `docs/real-systems.md` against the presets.

use std::path::Path;

use replication::scenario::presets::{Preset, presets};
use serde_json::Value as Json;

fn root() -> &'static Path {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    root.expect("a crate stands two folders deep")
}

/// Run this with `UPDATE_EXPECT=1` to write the table.
#[test]
fn every_preset_is_in_the_table_with_its_settings_its_source_and_its_version() {
    const HEAD: &str = "| Preset | What it sets | Source | Version |\n|---|---|---|---|\n";
    let path = root().join("docs/real-systems.md");
    let page = std::fs::read_to_string(&path).expect("the page");
    let (before, rest) = page.split_once(HEAD).expect("the table of presets");
    let (table, after) = rest.split_once("\n\n").expect("something after the table");
    let rows: Vec<String> = presets().iter().map(row).collect();
    let rows = rows.join("\n");
    if std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(&path, format!("{before}{HEAD}{rows}\n\n{after}")).expect("written");
        return;
    }
    assert_eq!(table, rows);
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
