//! Migrates playground links from older releases. Code after this step need not know which release wrote a link.
//!
//! The *playground* has a replication mode, sliders for N, W and R (copies, and write and read quorums), and *extras*: further
//! settings on top of those. One kind of extra is a *preset*, the settings of a real system. Its *edition*, as in `postgresql@8`,
//! is the version of those settings. A link's *format* is its parameter `v`.

use playground::{Extra, ExtraSource, Mode, Playground};
use serde_json::{Value as Json, json};

use super::Address;
use super::parameters::{FORMAT, items, mentions_any};

const COORDINATOR: &str = "/protocol/coordinator";

/// Keeps each setting and fault of a link in force, where today's playground would turn it off.
pub(super) fn migrated(address: &Address, playground: Playground) -> Playground {
    keep_old_proxy(address, keep_old_preset(address, playground))
}

/// Today a preset is off unless it fits the mode, N, W and R. Before format 4 it applied at any N, W and R, and in format 1 in any
/// mode too. For such a link, which names an edition before 9, this turns the preset into plain settings, which always apply.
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
        // The preset belongs to another mode, and the release that wrote the link turned it off too.
        Some(preset_mode) if format > 1 || preset_mode.kind() != mode.kind() => playground,
        _ => playground.with_preset_as_settings(),
    }
}

/// In old releases, a proxy coordinated the playground's leaderless requests, which clients do themselves today. If one of the
/// link's actions (the parameter `do`) names the proxy, an extra setting brings the proxy back.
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
