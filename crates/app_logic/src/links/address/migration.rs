//! Migrates playground links from older releases. Code after this step need not know which release wrote a link.
//!
//! A *preset* is the settings of a real system. Its *edition*, as in `postgresql@8`, is the version of those settings.

use playground::{Extra, ExtraSource, Mode, Playground};
use serde_json::{Value as Json, json};

use super::Address;
use super::parameters::{FORMAT, items, mentions_any};

const COORDINATOR: &str = "/protocol/coordinator";

/// Keeps each setting and fault of a link in force, where today's playground would turn it off.
pub(super) fn migrated(address: &Address, playground: Playground) -> Playground {
    keep_old_proxy(address, keep_old_preset(address, playground))
}

/// Before format 4, a preset applied at any N, W and R, and in format 1 in any mode. Such links name an edition before 9.
fn keep_old_preset(address: &Address, playground: Playground) -> Playground {
    let format = items(address, "v")
        .last()
        .and_then(Json::as_u64)
        .unwrap_or(FORMAT.into());
    let preset_name = items(address, "preset").last().and_then(Json::as_str);
    let Some((system, edition)) = preset_name.and_then(|name| name.split_once('@')) else {
        return playground;
    };
    let is_old = format < 4 && edition.parse().is_ok_and(|edition: u32| edition < 9);
    let has_preset = playground
        .extras
        .iter()
        .any(|extra| matches!(extra.source, ExtraSource::Preset(_)));
    if !is_old || !has_preset || playground.fits_preset() {
        return playground;
    }
    let mode = playground.setup.mode;
    match playground.other_mode_of_preset() {
        // Old releases listed this preset under Sync, although it promises only a majority.
        Some(Mode::Majority)
            if mode == Mode::Sync && system.starts_with("mysql-group-replication") =>
        {
            let moved = playground.in_mode(Mode::Majority);
            if moved.fits_preset() {
                moved
            } else {
                moved.with_preset_as_settings()
            }
        }
        // The preset was off in the old release too.
        Some(preset_mode) if format > 1 || preset_mode.kind() != mode.kind() => playground,
        _ => playground.with_preset_as_settings(),
    }
}

/// In old releases, a proxy coordinated a Leaderless payment. If a fault hits the proxy, it is kept as an extra setting.
fn keep_old_proxy(address: &Address, mut playground: Playground) -> Playground {
    let hits_proxy = items(address, "do").any(|action| mentions_any(action, &["proxy"]));
    if hits_proxy
        && playground
            .round_without_faults()
            .scenario
            .clients_coordinate()
    {
        playground.extras.push(Extra::from_settings(vec![(
            COORDINATOR.to_owned(),
            json!("proxy"),
        )]));
    }
    playground
}
