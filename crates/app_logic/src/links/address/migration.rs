//! Converts what only an old link of the playground says. After this, nothing knows which release wrote a link.

use playground::{Extra, ExtraSource, Mode, Playground};
use serde_json::{Value as Json, json};

use super::Address;
use super::playground::{FORMAT, items, names_any};

const COORDINATOR: &str = "/protocol/coordinator";

/// Keeps each setting and fault of a link in force, where today's playground would turn it off.
pub(super) fn migrated(address: &Address, value: Playground) -> Playground {
    with_its_proxy(address, with_its_preset(address, value))
}

/// Before format 4, a preset applied at any N, W and R, and in format 1 in any mode. Those links name an older edition.
fn with_its_preset(address: &Address, value: Playground) -> Playground {
    let format = items(address, "v")
        .last()
        .and_then(Json::as_u64)
        .unwrap_or(FORMAT.into());
    let named = items(address, "preset").last().and_then(Json::as_str);
    let Some((system, edition)) = named.and_then(|name| name.split_once('@')) else {
        return value;
    };
    let is_old = format < 4 && edition.parse().is_ok_and(|edition: u32| edition < 9);
    let has_preset = value
        .extras
        .iter()
        .any(|extra| matches!(extra.source, ExtraSource::Preset(_)));
    if !is_old || !has_preset || value.fits_preset() {
        return value;
    }
    let mode = value.setup.mode;
    match value.other_mode_of_preset() {
        // It was listed under Sync, although it promises only a majority.
        Some(Mode::Majority)
            if mode == Mode::Sync && system.starts_with("mysql-group-replication") =>
        {
            let moved = value.in_mode(Mode::Majority);
            if moved.fits_preset() {
                moved
            } else {
                moved.with_preset_as_settings()
            }
        }
        // It was off then, too.
        Some(own) if format > 1 || own.kind() != mode.kind() => value,
        _ => value.with_preset_as_settings(),
    }
}

/// A proxy used to coordinate a Leaderless payment. If a fault hits the proxy, it stays, as a setting.
fn with_its_proxy(address: &Address, mut value: Playground) -> Playground {
    let hits_proxy = items(address, "do").any(|action| names_any(action, &["proxy"]));
    if hits_proxy && value.round_without_faults().scenario.clients_coordinate() {
        value.extras.push(Extra::of_settings(vec![(
            COORDINATOR.to_owned(),
            json!("proxy"),
        )]));
    }
    value
}
