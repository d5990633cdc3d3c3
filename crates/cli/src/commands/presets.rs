//! `replicascope presets`: lists the presets (the settings of real systems), or prints what one of them sets.

use replication::scenario::presets::{Preset, presets, without_edition};

use crate::output::Text;
use text::suggestion::did_you_mean;

pub fn names() -> Vec<String> {
    Vec::from_iter(presets().iter().map(|preset| preset.id.to_string()))
}

/// All presets by system, a line for each.
pub fn list() -> Text {
    let presets = presets();
    let describe = |preset: &Preset| match preset.measured_against() {
        Some(server) => format!("{}; measured against {server}", preset.name),
        None => format!("{}; based only on its documentation", preset.name),
    };
    let descriptions: Vec<String> = presets.iter().map(describe).collect();
    let rows = presets.iter().zip(&descriptions);
    let rows = rows.map(|(preset, description)| [&*preset.system, &preset.id, description]);
    Text::listing(&rows.collect::<Vec<_>>())
}

/// What one preset sets, as the fields of a scenario.
pub fn fields(name: &str) -> Result<String, String> {
    let presets = presets();
    let names: Vec<&str> = presets.iter().map(|preset| &*preset.id).collect();
    if !names.contains(&without_edition(name)) {
        let allowed = names.join(", ") + &did_you_mean(name, &names);
        return Err(format!("{name:?} is not a preset; allowed: {allowed}"));
    }
    let preset = Preset::named(name).map_err(|error| error.message)?;
    let text = serde_json::to_string_pretty(&preset.fields());
    Ok(text.expect("a JSON document can be written") + "\n")
}
